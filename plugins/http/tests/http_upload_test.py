"""The http output and servers that respond before they have read the body."""

import json

import bridge
import h2.config
import h2.connection
import h2.events
import web
from routes import route


class Expectant(web.Handler):
    """Responds to an expectation with the next of the server's `refusals`, if there is one."""

    def handle_expect_100(self):
        if not self.server.refusals:
            return super().handle_expect_100()
        self.reply(self.server.refusals.pop(0), b"", ("connection", "close"))
        return False


class Resetting(web.Handler):
    """Over HTTP/2, it lets the server's `on_stream` respond as soon as a request's header has arrived."""

    def handle(self):
        if self.request.selected_alpn_protocol() != "h2":
            super().handle()
            return
        connection = h2.connection.H2Connection(h2.config.H2Configuration(client_side=False))
        connection.initiate_connection()
        while data := self.request.recv(1 << 16):
            for event in connection.receive_data(data):
                if isinstance(event, h2.events.RequestReceived):
                    self.server.on_stream(connection, event.stream_id)
            self.request.sendall(connection.data_to_send())


class Uploads(web.Case):
    def expectant(self, *refusals):
        stub = self.stub()
        stub.RequestHandlerClass, stub.refusals = Expectant, list(refusals)
        return stub

    def http2_output(self, on_stream, http1_script):
        tls = self.server_tls()
        tls.set_alpn_protocols(["h2", "http/1.1"])
        stub = self.stub(http1_script, tls)
        stub.RequestHandlerClass, stub.on_stream = Resetting, on_stream
        return {"http": {"url": stub.url, "tls": self.certificates("client") | {"ca_file": "ca.pem"}}}

    def assert_too_large(self, output):
        running = self.host("--drain", r=route(self.append(["x" * 500_000]), output, max_deliveries=3))
        running.end()
        (letter,) = self.dead_letters(running)
        self.assertIn("status 413", json.dumps(letter))

    def test_a_small_request_expects_continue_on_request(self):
        stub = self.expectant()
        for is_on in (True, False):
            self.send(["x"], {"http": {"url": stub.url, "expect_continue": is_on}})
        self.assertEqual([(seen.headers["expect"], seen.body) for seen in stub.requests], [("100-continue", b"x"), (None, b"x")])
        self.assert_check_refuses("http", [("output", {"url": stub.url, "headers": {"Expect": "100-continue"}}, "expect_continue")])

    def test_a_refusal_instead_of_continue_decides_the_outcome(self):
        self.assert_too_large({"http": {"url": self.expectant(413).url, "expect_continue": True}})

    def test_an_unsupported_expectation_blames_no_message(self):
        stub = self.expectant(417)
        running = self.send(["x"], {"http": {"url": stub.url, "expect_continue": True}})
        self.assertEqual(stub.bodies(), ["x"])
        self.assertIn("remove expect_continue", running.text)

    def test_a_refusal_that_a_reset_hides_is_one_dead_letter(self):
        def refuse(connection, stream):
            connection.send_headers(stream, [(":status", "413")])
            connection.send_data(stream, b"too large", end_stream=True)
            connection.reset_stream(stream)

        self.assert_too_large(self.http2_output(refuse, lambda request: request.reply(413)))

    def test_a_server_without_http1_is_reached_again_after_a_reset(self):
        attempts = []

        def fail_once(connection, stream):
            attempts.append("h2")
            if len(attempts) == 1:
                connection.reset_stream(stream, 2)
            else:
                connection.send_headers(stream, [(":status", "200")], end_stream=True)

        def refuse_version(request):
            attempts.append("http/1.1")
            request.reply(426)

        self.send(["x"], self.http2_output(fail_once, refuse_version))
        self.assertEqual(attempts, ["h2", "http/1.1", "h2"])


if __name__ == "__main__":
    bridge.main()
