"""The names and defaults of the options of http."""

import bridge
import option_routes

LISTENER = {"listen": "127.0.0.1:8080"}
ORIGIN = {"url": "http://localhost:8081"}
RESOURCE = {"url": "http://localhost:8081/events"}


class Surface(option_routes.Case):
    def test_names_and_defaults(self):
        cases = [
            ("input", LISTENER, {"url": "127.0.0.1:8080", "answer_head_and_options": True}),
            ("input", LISTENER | {"token": None}, "the listener has none"),
            ("input", LISTENER | {"mode": "poll"}, "makes the input a client"),
            ("input", RESOURCE | {"mode": "poll", "poll_interval": "1m"}, {"poll_interval": 60000, "answer_head_and_options": None}),
            ("output", ORIGIN, {"forward_method": False, "forward_credentials": False, "plain_headers": True}),
            ("output", RESOURCE | {"format": "lines"}, {"format": "lines"}),
            ("output", RESOURCE | {"concurrency": 10001}, "at most 10000"),
            ("output", RESOURCE | {"username": "ada"}, "username and password must be set together"),
            ("output", RESOURCE | {"username": "ada", "password": "sesame", "basic_auth": ["ada", "sesame"]}, "cannot be combined"),
            ("input", RESOURCE | {"mode": "poll", "group": "a", "pages": {"group": "b"}}, "is another name for"),
        ]
        self.assert_cases("http", {}, cases)

    def test_batches_cannot_replace_each_other_with_put(self):
        cases = [
            ("output", {"format": "csv"}, "would replace the one before"),
            ("output", {"batch_format": "ndjson"}, "would replace the one before"),
            ("output", {"format": "csv", "url": "http://localhost:8081/$${gen:uuid}.csv"}, {"method": "PUT"}),
        ]
        self.assert_cases("http", RESOURCE | {"method": "PUT"}, cases)

    def test_only_a_proxy_passes_on_methods_and_probes(self):
        for target, is_proxy in ((ORIGIN | {"forward_method": True}, True), (ORIGIN, False), (RESOURCE, False)):
            path = self.write_route({"http": LISTENER}, {"http": target})
            self.assert_options(path, "input", {"answer_head_and_options": None if is_proxy else True, "method": "*" if is_proxy else None})
            self.assert_options(path, "output", {"forward_method": is_proxy})


class Requests(option_routes.Case):
    def test_username_and_password_are_basic_authentication(self):
        api = self.stub()
        self.drain_file(self.write_route(self.source_of("1"), {"http": {"url": api.url, "username": "ada", "password": "pass"}}))
        self.assertEqual(api.requests[0].headers["authorization"], "Basic YWRhOnBhc3M=")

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


if __name__ == "__main__":
    bridge.main()
