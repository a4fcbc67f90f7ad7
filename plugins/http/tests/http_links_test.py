"""A request's URL comes from its message, within the allowed hosts."""

import json

import bridge
import option_routes
import servers

LINK = {"url_from": "${payload:link}"}


def serve(request):
    path, _, argument = request.path.partition("?")
    if path in ("/to", "/loop"):
        request.reply(302, b"moved", ("location", argument or path))
    elif path == "/status":
        request.reply(int(argument))
    else:
        request.reply(200, request.path.encode())


class Links(option_routes.Case):
    def setUp(self):
        super().setUp()
        self.own, self.listed, self.other = (self.stub(serve) for _ in range(3))
        self.options = LINK | {"url": self.own.url, "allowed_hosts": [self.listed.url]}

    def look_up(self, links, keys=None, **options):
        """The text of each delivered link, and the errors of the others."""
        step = {"lookup": {"from": {"http": self.options | options}, "into": "text"}} | (keys or {})
        running = self.drain_file(self.write_route(self.source_of(*(json.dumps({"link": link}) for link in links)), steps=[step]))
        return {row["link"]: row.get("text") for row in self.messages()}, [letter["error"] for letter in self.dead_letters(running)]

    def test_listed_hosts_are_fetched_and_only_the_configured_one_gets_credentials(self):
        wanted = {
            self.own.url + "/a?x=1%202#part": "/a?x=1%202",
            "/b": "/b",
            self.listed.url + "/c d": "/c%20d",
            f"/to?{self.listed.url}/e": "/e",
            f"{self.listed.url}/to?{self.own.url}/f": "/f",
        }
        self.assertEqual(self.look_up(wanted, token="S3cr3t", headers={"x-key": "K3y", "accept": "text/plain"}), (wanted, []))
        for server, sent in ((self.own, ("Bearer S3cr3t", "K3y", "text/plain")), (self.listed, (None, None, "text/plain"))):
            self.assertEqual({tuple(one.headers[name] for name in ("authorization", "x-key", "accept")) for one in server.requests}, {sent})

    def test_credentials_in_the_url_stay_with_its_server(self):
        self.look_up([f"/to?{self.listed.url}/a?x=1"], url=self.own.url.replace("//", "//ada:S3cr3t@") + "?api_key=K3y")
        self.assertRegex(self.own.requests[0].headers["authorization"], "^Basic ")
        self.assertEqual([(one.target, one.headers["authorization"]) for one in self.listed.requests], [("/a?x=1", None)])

    def test_any_other_url_fails_its_message_alone(self):
        other = self.other.url.removeprefix("http://")
        unlisted = [self.other.url, f"//{other}/", f"{self.listed.url}@{other}/", f"/to?{self.other.url}"]
        unlisted += [self.listed.url.replace("http:", "https:"), f"{self.other.url}#@{self.listed.url}"]
        invalid = [f"file://{self.folder}/in", "no link", "", None, "/a\r\nx: y", "/loop", self.listed.url + "/status?401"]
        texts, errors = self.look_up([*unlisted, *invalid, "/good"])
        self.assertEqual((texts, len(errors), self.other.requests), ({"/good": "/good"}, len(unlisted + invalid), []))
        self.assertEqual(sum("is not in allowed_hosts" in error for error in errors), len(unlisted), errors)

    def test_a_host_that_is_down_does_not_affect_the_others(self):
        down = f"http://127.0.0.1:{servers.free_port()}"
        wanted = {down: None, self.listed.url + "/status?503": None} | {f"/{n}": f"/{n}" for n in range(30)}
        self.assertEqual(self.look_up(wanted, {"on_error": "pass"}, allowed_hosts=[down, self.listed.url], concurrency=1), (wanted, []))

    def test_a_wildcard_matches_only_subdomains(self):
        hosts = ("A.b.shop.test", "shop.test", "myshop.test", "a.shop.test.other.test", "a.shop.test:81")
        proxy = {"proxy": self.other.url, "no_proxy": ""}
        texts, _ = self.look_up([f"http://{host}/" for host in hosts], allowed_hosts=["http://*.shop.test"], **proxy)
        self.assertEqual((list(texts), len(self.other.requests)), (["http://A.b.shop.test/"], 1))

    def test_invalid_options(self):
        cases = [("output", LINK | {"allowed_hosts": [host]}, "is not a host such as") for host in ("*", "", "a.test/x", "ftp://a.test")]
        cases += [
            ("output", {"allowed_hosts": ["a.test"]}, "needs url_from"),
            ("output", {"url": "${payload:link}"}, "the template in url_from"),
            ("output", {"url_from": "link"}, "expected a template"),
            ("output", LINK | {"path": "/public"}, "any path of the server"),
            ("output", LINK | {"batch_format": "lines"}, "url_from cannot be used with"),
        ]
        self.assert_cases("http", {"url": self.own.url}, cases)


if __name__ == "__main__":
    bridge.main()
