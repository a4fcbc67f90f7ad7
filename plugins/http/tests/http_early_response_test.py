"""Requests to which a listener responds without the route: early refusals, HEAD and OPTIONS."""

import subprocess

import bridge
import http2
import web
from routes import file, route


class Refusals(web.Case):
    def test_curl_sees_each_early_refusal_over_http2(self):
        self.listen(file("out"), tls=self.certificates("server"), max_message_bytes=1000, token="right")
        curl = ["curl", "-sS", "--http2", "--noproxy", "*", "--cacert", self.folder / "ca.pem", "--data-binary", "@-", "-o", "/dev/null"]
        curl += ["-w", "%{http_version} %{http_code}", f"https://localhost:{self.port}/"]
        for token, size, status in [("right", 500_000, 413), ("right", 8 << 20, 413), ("wrong", 1, 401)] * 5:
            command = [*curl, "--oauth2-bearer", token]
            done = subprocess.run(command, input=bytes(size), capture_output=True, timeout=bridge.PATIENCE, check=False)
            self.assertEqual((done.stdout.decode(), done.stderr), (f"2 {status}", b""), size)

    def test_the_discarded_rest_of_a_body_is_bounded(self):
        self.listen(file("out"), max_message_bytes=1000)
        client = http2.Client(self.connect())
        stream = client.begin(("content-length", str(1 << 30)))
        state = client.connection.streams[stream]
        self.assertEqual(client.response(stream).status, 413)
        sent = 0
        while not state.closed and sent < 8 << 20:
            size = min(client.connection.local_flow_control_window(stream), 16384)
            if size == 0:
                client.receive()
                continue
            client.connection.send_data(stream, bytes(size))
            client.flush()
            sent += size
        self.assertTrue(0 < sent < 5 << 20, sent)
        self.assertEqual((client.post(b"next").status, self.lines()), (202, ["next"]))


class Probes(web.Case):
    def statuses(self, *methods, headers=None):
        return [self.post(None, headers, method=method).status for method in methods]

    def test_a_preflight_gets_the_headers_of_the_route_that_it_asks_about(self):
        origin = "access-control-allow-origin"
        routes = {
            method: route(self.listener(method=method, token="token", headers={origin: method}), file(method))
            for method in ("POST", "PUT")
        }
        running = self.host(r=routes["POST"], other=routes["PUT"])
        self.until_state(running)
        self.until(lambda: self.statuses("POST", "PUT") == [401, 401])
        for method in routes:
            response = self.post(None, {"access-control-request-method": method}, method="OPTIONS")
            self.assertEqual((response.status, response.headers[origin], self.lines(method)), (204, method, []))
            self.assertEqual(set(response.headers["allow"].split(", ")), {"POST", "PUT"})
        self.assertEqual(self.statuses("HEAD", "DELETE"), [401, 405])

    def test_a_route_for_get_responds_to_head(self):
        self.listen(web.envelopes(), method="GET", token="token")
        self.assertEqual(self.statuses("HEAD"), [401])
        response = self.post(None, {"authorization": "Bearer token"}, method="HEAD")
        self.assertEqual((response.status, response.headers["content-length"], self.lines()), (200, None, []))

    def test_a_listener_for_any_method_responds_itself(self):
        self.listen(web.envelopes())
        self.assertEqual((self.statuses("HEAD", "OPTIONS", "POST"), len(self.lines())), ([200, 204, 202], 1))

    def test_they_are_messages_on_request(self):
        running = self.listen(web.envelopes(), answer_head_and_options=False)
        self.assertEqual(self.statuses("HEAD", "OPTIONS"), [202, 202])
        self.stop(running)
        self.assertEqual([message["metadata"]["http_method"] for message in self.messages()], ["HEAD", "OPTIONS"])

    def test_a_proxy_passes_them_on(self):
        stub = self.stub()
        running = self.listen({"http": {"url": stub.url, "forward_method": True}})
        self.assertEqual(self.statuses("HEAD", "OPTIONS"), [200, 200])
        self.stop(running)
        self.assertEqual([request.method for request in stub.requests], ["HEAD", "OPTIONS"])

    def test_a_route_for_options_gets_the_preflight(self):
        running = self.host(r=route(self.listener(method="OPTIONS"), web.ECHO), other=route(self.listener(method="POST"), file("out")))
        self.until_state(running)
        self.until(lambda: self.statuses("POST") == [202])
        self.assertEqual(self.post(b"routed", method="OPTIONS").body, b"routed")


if __name__ == "__main__":
    bridge.main()
