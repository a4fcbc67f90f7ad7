"""Clients and listeners follow replaced secrets and certificates without a reload."""

import base64
import hmac
import json
import re

import bridge
import servers
import web
import websocket_test
import websockets
from routes import file, route
from web import ECHO, with_steps


class Clients(web.Case):
    def guarded(self, key_of, refusal=401):
        """A server that accepts only the key that is in the secret file."""
        self.accepted = []

        def script(handler):
            key = (self.folder / "secret").read_text()
            if not key_of(handler).endswith(key):
                return handler.reply(refusal)
            self.accepted.append(key)
            return handler.reply(200, b"1")

        return self.stub(script)

    def rotate(self, output):
        running = self.host_with_files(route(self.append(['{"n":1}']), output))
        self.until(lambda: self.accepted)
        self.secret("new-key")
        self.append(['{"n":2}', '{"n":3}'])
        self.until(lambda: (status := self.status(running))["received"] == 3 and status["in_flight"] == 0)
        self.stop(running)
        self.assertEqual((running.ledgers()["r"]["delivered"], self.accepted[-1]), (3, "new-key"))

    def test_a_custom_header(self):
        for prefix in ("", "${payload:n}:"):
            stub = self.guarded(lambda h: h.headers["x-api-key"])
            self.rotate({"http": {"url": stub.url, "headers": {"X-Api-Key": prefix + self.secret("old-key")}}})

    def test_a_secret_in_the_row_of_a_repeated_route(self):
        stub = self.guarded(lambda h: h.headers["x-api-key"])
        output = {"http": {"url": stub.url, "headers": {"x-api-key": "Key ${row:key}"}}}
        definition = route(self.append(['{"n":1}']), output, for_each=[{"name": "r", "key": self.secret("old-key")}])
        self.start("run", self.write("routes.json", json.dumps({"routes": {"${row:name}": definition}})))
        self.until(lambda: self.accepted)
        self.secret("new-key")
        self.append(['{"n":2}'])
        self.until(lambda: self.accepted[-1] == "new-key")

    def test_a_rotated_secret_that_the_server_quotes_is_redacted(self):
        for isolate in (False, True):
            stub = self.stub(lambda h: h.reply(int(h.seen.body), f"<{h.headers['x-api-key']}>".encode()))
            output = {"http": {"url": stub.url, "headers": {"x-api-key": self.secret("old-key")}}}
            running = self.until_state(self.host_with_files(route(self.append([], f"in{isolate}"), output, isolate=isolate)))
            self.secret("old-key-renewed")
            self.append(["400", "401"], f"in{isolate}")
            self.until(lambda host=running: self.status(host)["dead_lettered"] == 1 and "401" in str(self.status(host)["cause"]))
            texts = [str(self.status(running)), str(self.dead_letters(running)[-1])]
            running.process.terminate()
            running.end()
            self.assertEqual(stub.requests[-1].headers["x-api-key"], "old-key-renewed")
            for text in (*texts, running.text):
                self.assertIn("<***>", text)
                self.assertNotIn("renewed", text)

    def test_a_payload_that_the_server_quotes_is_only_in_the_dead_letter(self):
        stub = self.stub(lambda h: h.reply(400, b"cannot take " + h.seen.body))
        running = self.drain(self.append(['{"card":4111111111111111,"name":"Ada"}']), {"http": {"url": stub.url}}, 3)
        self.assertIn("status 400: cannot take", running.text)
        self.assertNotRegex(running.text, "4111|Ada")
        self.assertIn("Ada", self.bridge("dlq", "list", "--state-dir", running.state).stdout)

    def test_a_key_in_the_url(self):
        for path in ("/hooks/", "/${payload:n}?key="):
            stub = self.guarded(lambda h: h.path, 404)
            self.rotate({"http": {"url": stub.url + path + self.secret("old-key")}})

    def test_the_password_of_a_proxy(self):
        stub = self.guarded(lambda h: base64.b64decode(h.headers["proxy-authorization"][6:]).decode(), 407)
        proxy = stub.url.replace("//", f"//ada:{self.secret('old-key')}@")
        self.rotate({"http": {"url": stub.url, "proxy": proxy, "no_proxy": ""}})

    def test_the_headers_of_a_collector(self):
        stub = self.guarded(lambda h: h.headers["x-api-key"])
        self.rotate(with_steps(file("out"), {"otel": {"url": stub.url, "headers": "x-api-key=" + self.secret("old-key")}}))

    def test_a_polling_input(self):
        stub = self.guarded(lambda h: h.headers["x-api-key"])
        options = {"url": stub.url, "mode": "poll", "poll_interval": "100ms", "headers": {"x-api-key": self.secret("old-key")}}
        self.host_with_files(route({"http": options}, None))
        self.until(lambda: self.accepted)
        self.secret("new-key")
        seen = len(stub.requests)
        self.until(lambda: len(stub.requests) > seen + 3)
        self.assertEqual(self.accepted[-1], "new-key")

    def test_a_client_certificate_despite_a_pooled_connection(self):
        names = []
        stub = self.stub(lambda h: (names.append(h.connection.getpeercert()["subject"][0][0][1]), h.reply()), self.server_tls())
        tls = {"ca_file": "ca.pem", "cert_file": "client.both", "key_file": "client.both"}
        running = self.host(r=route(self.append("123"), {"http": {"url": stub.url, "tls": tls, "concurrency": 1}}))
        self.until(lambda: self.status(running).get("delivered") == 3)
        (self.folder / "server.both").replace(self.folder / "client.both")
        self.append("4")
        self.until(lambda: len(names) == 4)
        self.assertEqual(names, ["client", "client", "client", "server"])
        self.assertEqual(stub.requests[1].port, stub.requests[2].port)  # libcurl sends the first request, on a connection of its own

    def test_a_certificate_authority(self):
        stub = self.stub(tls=self.server_tls())
        tls = self.certificates("client") | {"ca_file": "stranger.pem"}
        running = self.host("--drain", r=route(self.append("1"), {"http": {"url": stub.url, "tls": tls}}))
        self.assertTrue(running.wait_for("certificate"))
        (self.folder / "ca.pem").replace(self.folder / "stranger.pem")
        self.assertEqual((running.end(), stub.bodies()), (0, ["1"]))


class Listeners(web.Case):
    def test_a_token_and_a_signing_secret(self):
        def status(key):
            return self.post(
                b"x", {"authorization": f"Bearer {key}", "x-hub-signature-256": hmac.digest(key.encode(), b"x", "sha256").hex()}
            ).status

        reference = self.secret("")
        for options in ({"token": reference}, {"hmac": {"secret": reference}}):
            self.secret("old-key")
            running = self.until_state(self.host_with_files(route(self.listener(**options), ECHO)))
            self.assertEqual(status("old-key"), 200)
            self.secret("new-key")
            self.assertEqual((status("new-key"), status("old-key")), (200, 401))
            self.stop(running)

    def test_an_emptied_or_deleted_file_revokes_its_credential(self):
        def statuses(key):
            headers = {"authorization": f"Bearer {key}", "x-hub-signature-256": hmac.digest(key.encode(), b"x", "sha256").hex()}
            return [self.post(b"x", headers, target).status for target in ("/token", "/hmac")]

        token = self.listener(path="/token", token=self.secret("old-key", "token"))
        signed = self.listener(path="/hmac", hmac={"secret": self.secret("old-key", "hmac")})
        definition = {"routes": {"r": route(token, ECHO), "s": route(signed, ECHO)}}
        routes = self.write("routes.json", re.sub(r"\$(?!\{file:)", "$$", json.dumps(definition)))
        running = self.start("run", routes, "--state-dir", "state")
        running.state = "state"
        self.until_state(self.until_state(running), name="s")
        self.assertEqual(statuses("old-key"), [200, 200])
        self.secret("", "token")
        (self.folder / "hmac").unlink()
        self.assertTrue(running.wait_for("is empty; after 3 seconds, callers are refused"), running.text)  # without a caller
        self.assertEqual(statuses(""), [401, 401])
        self.until(lambda: statuses("old-key") == [401, 401])
        for name in ("token", "hmac"):
            self.secret("old-key", name)
        self.assertEqual(statuses("old-key"), [200, 200])

    def test_the_password_of_a_key(self):
        def subject():
            with self.client_tls().wrap_socket(self.connect(), server_hostname="localhost") as link:
                return link.getpeercert()["subject"][0][0][1]

        tls = self.certificates("server") | {"cert_password": self.secret("old-password")}
        self.until_state(self.host_with_files(route(self.listener(tls=tls), ECHO)))
        self.assertEqual(subject(), "server")
        (self.folder / "client.pem").replace(self.folder / "server.pem")
        (self.folder / "locked.key").replace(self.folder / "server.key")
        self.secret(servers.PASSWORD)
        self.until(lambda: subject() == "client")


class WebSockets(websocket_test.Case):
    def test_the_token_of_a_server(self):
        running = self.host_with_files(route(self.listener(token=self.secret("old-key")), ECHO))
        self.until_state(running)
        self.secret("new-key")
        self.assertRaises(websockets.InvalidStatusCode, self.dial, extra_headers={"authorization": "Bearer old-key"})
        self.assertEqual(self.ask(self.dial(extra_headers={"authorization": "Bearer new-key"}), "x"), "x")

        def is_refused():
            try:
                self.wait(self.dial(extra_headers={"authorization": "Bearer new-key"}).close)
            except websockets.InvalidStatusCode as refusal:
                return refusal.status_code == 401
            return False

        self.secret("")
        self.assertTrue(running.wait_for("callers are refused"), running.text)  # without a caller
        self.until(is_refused)

    def test_a_client_waits_for_the_key_of_its_new_certificate(self):
        links = []

        async def handler(link):
            links.append(link)
            await link.wait_closed()

        self.serve(handler, ssl=self.server_tls())
        tls = self.certificates("client") | {"ca_file": "ca.pem"}
        source = self.remote(url=f"wss://localhost:{self.port}", mode="connect", tls=tls)
        running = self.until_state(self.host(r=route(source, None, reconnect_interval="200ms")))
        self.until(lambda: links)
        (self.folder / "server.pem").replace(self.folder / "client.pem")
        self.wait(links[0].close)
        self.assertTrue(running.wait_for("warning .*key"), running.text)
        (self.folder / "server.key").replace(self.folder / "client.key")
        self.until(lambda: len(links) == 2)
        self.stop(running)

    def test_a_custom_header_of_a_client(self):
        keys = []

        async def handler(link):
            keys.append(link.request_headers["x-api-key"])
            self.secret("new-key")

        self.serve(handler)
        self.host_with_files(route(self.remote(mode="connect", headers={"x-api-key": self.secret("old-key")}), None))
        self.until(lambda: len(keys) >= 2)
        self.assertEqual(keys[:2], ["old-key", "new-key"])


if __name__ == "__main__":
    bridge.main()
