"""The common names of http, and its defaults in edition 2."""

import json

import bridge
import edition_routes

LISTENER = {"listen": "127.0.0.1:8080"}
ORIGIN = {"url": "http://localhost:8081"}
RESOURCE = {"url": "http://localhost:8081/events"}


class Surface(edition_routes.Case):
    def test_names_and_defaults(self):
        cases = [
            ("input", LISTENER, {"url": "127.0.0.1:8080", "answer_head_and_options": True, "require_credentials": False}),
            ("input", LISTENER | {"token": None}, "the listener has none"),
            ("input", LISTENER | {"mode": "poll"}, "makes the input a client"),
            ("input", RESOURCE | {"mode": "poll", "poll_interval": "1m"}, {"interval_ms": 60000, "answer_head_and_options": None}),
            ("output", ORIGIN, {"forward_method": False, "forward_credentials": False, "plain_headers": True}),
            ("input", LISTENER, {"limit_read_ahead": True}),
            ("output", {"url": "https://localhost/events"}, {"fast_https": True}),
            ("output", RESOURCE | {"format": "lines"}, {"format": "raw"}),
        ]
        self.assert_cases("http", {}, cases)

    def test_only_a_proxy_passes_on_methods_and_probes(self):
        for target, is_proxy in ((ORIGIN, True), (RESOURCE, False)):
            path = self.write_route({"http": LISTENER}, {"http": target})
            self.assert_options(path, "input", {"answer_head_and_options": None if is_proxy else True})
            self.assert_options(path, "output", {"forward_method": is_proxy})

    def test_an_upgrade_keeps_the_options(self):
        inputs = [("input", options) for options in ({}, {"bearer_token": None}, {"mode": "poll", "interval_ms": 500, "format": "csv"})]
        outputs = [("output", options) for options in ({}, {"method": "PUT", "format": "csv"}, {"basic_auth": ["ada", "sesame"]})]
        self.assert_upgrades("http", ORIGIN, inputs + outputs)


class Requests(edition_routes.Case):
    def test_a_lookup_is_a_get_unless_it_has_a_payload_and_leaves_no_headers(self):
        api = self.stub(lambda request: request.reply(200, b"1"))
        customer = {"from": {"http": {"url": api.url + "/customers/${payload:id}"}}, "into": "customer"}
        score = {"from": {"http": {"url": api.url + "/scores"}}, "into": "score", "payload": "${payload:id}"}
        steps = [{"lookup": customer}, {"lookup": score}]
        running = self.drain_file(self.write_route(self.source_of('{"id":7}'), {"http": {"url": api.url + "/events"}}, steps=steps))
        self.assertEqual(
            [(request.method, request.target, request.body) for request in api.requests],
            [("GET", "/customers/7", b""), ("POST", "/scores", b"7"), ("POST", "/events", b'{"id":7,"customer":1,"score":1}')],
        )
        self.assertEqual([name for request in api.requests for name in request.headers if "." in name], [])
        self.assertNotIn("warn", running.text.lower())

    def test_the_headers_of_a_web_server_are_not_passed_on(self):
        source = self.stub(lambda request: request.reply(200, b"1", ("region", "EU")))
        target = self.stub()
        self.drain_file(self.write_route({"http": {"url": source.url, "mode": "poll"}}, {"http": {"url": target.url}}))
        self.assertEqual([target.requests[0].headers[name] for name in ("region", "server", "date")], ["EU", None, None])

    def test_csv_escapes_formulas(self):
        api = self.stub()
        self.drain_file(self.write_route(self.source_of('{"a":"=1+1"}'), {"http": {"url": api.url, "format": "csv"}}))
        self.assertIn("'=1+1", api.bodies()[0])

    def test_a_listing_resumes_after_an_upgrade(self):
        items = []
        api = self.stub(lambda request: request.reply(200, json.dumps(items[int(request.path.partition("=")[2]) :]).encode()))
        pages = {"items": "", "cursor": {"item": "/id", "start": "0"}, "payload": "/text"}
        source = {"http": {"url": api.url + "/items?after={cursor}", "mode": "poll", "pages": pages}}
        self.assert_resumes_after_upgrade(source, lambda text: items.append({"id": len(items) + 1, "text": text}))


if __name__ == "__main__":
    bridge.main()
