"""The http endpoint when its server refuses requests, its route cannot deliver, or its caller has gone."""

import socket
import threading
import time

import bridge
import http2
import servers
import web
from routes import file, numbers, route

REQUEST = b"POST / HTTP/1.1\r\nconnection: close\r\ncontent-length: 1\r\n\r\nx"


class Refusals(web.Case):
    def outage(self, *refusal, burst=20, state=None, path="", **options):
        """The server refuses everything until it has seen three probes after the first requests."""
        stored, is_over = [], threading.Event()

        def script(handler):
            if not is_over.is_set():
                return handler.reply(*refusal)
            stored.append(handler.seen.body.decode())
            return handler.reply()

        stub = self.stub(script)
        source = file(self.write("in", "\n".join(numbers(200)) + "\n"))
        began = time.monotonic()
        running = self.host("--drain", r=route(source, {"http": {"url": stub.url + path} | options}))
        self.until(lambda: len(stub.requests) >= 23)
        time.sleep(0.3)  # an output that does not back off shows that in this time
        self.assertLessEqual(len(stub.requests), burst + 12 + time.monotonic() - began)
        if state:
            self.until_state(running, state)
        is_over.set()
        self.assert_ended(running)
        self.assertEqual((sorted(stored, key=int), self.dead_letters(running)), (numbers(200), []))
        self.assertIn(f"status {refusal[0]}", running.text)

    def test_throttling_slows_the_whole_output(self):
        self.outage(429)
        self.outage(503, b"", ("retry-after", "1"))
        self.outage(507, burst=40)

    def test_a_refused_login_blames_no_message(self):
        for status in (401, 403, 308):
            self.outage(status, state="reconnecting", token="t0ken")

    def test_a_backlog_with_templated_urls_or_credentials_is_not_blamed(self):
        self.outage(403, burst=40, state="reconnecting", path="/${message:id}")
        self.outage(401, burst=40, state="reconnecting", headers={"authorization": "Bearer ${message:id}"})

    def pass_failing_url(self, fail, paths, **options):
        """Returns the number of requests that /bad has had when all messages for /good have arrived."""
        stored, failed = set(), []

        def script(handler):
            if handler.path == "/bad":
                failed.append(handler.seen.body)
                return fail(handler)
            stored.add(handler.seen.body)
            return handler.reply()

        stub = self.stub(script)
        lines = "".join(f'{{"n":{number},"to":"{path}"}}\n' for number, path in enumerate(paths))
        target = {"http": {"url": stub.url + "/${payload:to}"} | options}
        running = self.host(r=route(file(self.write("in", lines)), target, batch_size=1000))
        self.until(lambda: len(stored) == paths.count("good"))
        running.close()
        return len(failed)

    def test_a_run_of_messages_for_a_refused_url_holds_up_no_others(self):
        for status in (403, 404, 503):
            self.pass_failing_url(lambda h, status=status: h.reply(status), ["bad"] * 120 + ["good"] * 40)

    def test_a_throttled_url_holds_up_no_others(self):
        requests = self.pass_failing_url(lambda h: h.reply(429, b"", ("retry-after", "3600")), ["bad", "good"] * 100, concurrency=8)
        self.assertLess(requests, 50)

    def test_a_limit_that_templated_urls_share_slows_the_whole_output(self):
        self.outage(429, burst=25, path="/${message:id}")

    def test_a_briefly_throttled_url_uses_no_attempts(self):
        statuses = [429] * 4
        stub = self.stub(lambda h: h.reply(statuses.pop() if h.path == "/0" and statuses else 200))
        running = self.send([f'{{"n":{n}}}' for n in (0, 0, 1, 2)], {"http": {"url": stub.url + "/${payload:n}"}}, max_deliveries=1)
        self.assertEqual(running.ledgers()["r"]["delivered"], 4)

    def test_a_template_can_follow_a_list_of_hosts(self):
        down, up = self.stub(lambda h: h.reply(503)), self.stub()
        self.send(['{"n":7}'], {"http": {"url": f"{down.url},127.0.0.1:{up.server_port}/${{payload:n}}"}})
        self.assertEqual([request.target for request in up.requests], ["/7"])

    def test_urls_in_a_query_are_no_list(self):
        stub = self.stub()
        self.send("1", {"http": {"url": f"{stub.url}/?to=a,{stub.url}/b"}})
        self.assertEqual(stub.requests[0].target, f"/?to=a,{stub.url}/b")

    def test_with_wait_in_outage_the_first_message_of_an_outage_is_kept(self):
        statuses = [200, 403, 408, 502, 503, 504, 507]
        target = {"http": {"url": self.stub(lambda h: h.reply(statuses.pop())).url, "wait_in_outage": True}}
        self.assertEqual(self.send("1", target, max_deliveries=1, require=["ordered"]).ledgers()["r"]["delivered"], 1)

    def test_a_dead_letter_records_an_unanswered_request_of_an_outage(self):
        bodies = set()

        def cut_then_refuse(handler):
            if handler.seen.body in bodies:
                handler.reply(409, b"", ("connection", "close"))
            bodies.add(handler.seen.body)
            handler.close_connection = True

        running = self.send("123", {"http": {"url": self.stub(cut_then_refuse).url, "wait_in_outage": True}})
        shown = [self.bridge("dlq", "show", str(letter["id"]), "--state-dir", running.state) for letter in self.dead_letters(running)]
        self.assertEqual(["ended without a response" in result.stdout for result in shown], [True] * 3)

    def test_a_url_that_cuts_connections_holds_up_no_others(self):
        self.pass_failing_url(lambda h: setattr(h, "close_connection", True), ["bad"] * 120 + ["good"] * 40)

    def test_a_url_that_times_out_does_not_occupy_all_requests(self):
        requests = self.pass_failing_url(lambda h: h.rfile.read(1), ["bad", "good"] * 200, request_timeout="1s", concurrency=8)
        self.assertLess(requests, 150)

    def test_a_message_whose_own_credential_is_wrong_is_one_dead_letter(self):
        stub = self.stub(lambda h: h.reply(401 if h.headers["authorization"] == "wrong" else 200))
        target = {"http": {"url": stub.url, "headers": {"authorization": "${payload:token}"}}}
        running = self.host(r=route(self.append(['{"token":"wrong"}']), target))
        self.until(lambda: len(stub.requests) >= 2)
        self.append(['{"token":"right"}'])
        self.until(lambda: [self.status(running)[name] for name in ("delivered", "dead_lettered")] == [1, 1])
        self.listen(target)
        self.assertEqual(self.post(b'{"token":"wrong"}').status, 422)

    def test_a_route_that_is_held_up_names_the_option_that_releases_it(self):
        for status in (401, 403):
            statuses = [407]  # an earlier outage must not hide the advice
            stub = self.stub(lambda h, first=statuses, later=status: h.reply(first.pop() if first else later))
            running = self.host("--drain", r=route(file(self.write("in", "1\n")), {"http": {"url": stub.url}}, require=["ordered"]))
            self.assertTrue(running.wait_for(rf"set `reject_statuses: \[{status}\]`"), running.text)
            self.assertEqual(self.dead_letters(running), [])
            released = self.send("1", {"http": {"url": stub.url, "reject_statuses": [status]}}, require=["ordered"])
            self.assertEqual(len(self.dead_letters(released)), 1)

    def test_refused_tokens_do_not_flood_the_issuer(self):
        issuer = self.stub(lambda h: h.reply(200, b'{"access_token":"t%d"}' % len(issuer.requests)))
        began = time.monotonic()
        self.outage(401, burst=40, oauth2={"token_url": issuer.url, "client_id": "id", "client_secret": "s3cret"})
        self.assertLessEqual(len(issuer.requests), 9 + time.monotonic() - began)

    def test_a_refused_login_or_throttling_uses_no_delivery_attempt(self):
        statuses = [401, 429, 200]
        stub = self.stub(lambda h: h.reply(statuses.pop(0)))
        self.assertEqual(self.send("1", {"http": {"url": stub.url}}, max_deliveries=1).ledgers()["r"]["delivered"], 1)

    def test_a_url_that_keeps_refusing_the_login_uses_attempts(self):
        stub = self.stub(lambda h: h.reply(401 if h.path == "/1" else 200))
        running = self.send([f'{{"n":{n}}}' for n in range(5)], {"http": {"url": stub.url + "/${payload:n}"}}, max_deliveries=1)
        self.assertEqual((running.ledgers()["r"]["delivered"], len(self.dead_letters(running))), (4, 1))

    def test_with_wait_in_outage_an_unavailable_server_dead_letters_nothing(self):
        stub = self.stub(lambda h: h.reply(503 if len(stub.requests) <= 12 else 200))
        running = self.send("123", {"http": {"url": stub.url, "wait_in_outage": True, "concurrency": 1}}, max_deliveries=2)
        self.assertEqual(running.ledgers()["r"]["delivered"], 3)

    def test_a_success_that_admits_dropped_items_is_reported(self):
        stub = self.stub(lambda h: h.reply(200, h.seen.body))
        partial = ['{"took":1,"errors": true}', '{"partialSuccess":{"rejectedSpans":"2"}}']
        whole = ['{"errors":false}', '{"partialSuccess":{}}', '{"partialSuccess":{"rejectedSpans":"0"}}', '"errors"']
        self.assertEqual(self.counts(self.send(partial + whole, {"http": {"url": stub.url}})).get("partial_responses"), 2)

    def test_request_forwards_a_refused_login_as_an_error(self):
        refusing = {"http": {"url": self.stub(lambda h: h.reply(401)).url}}
        self.send("1", {"request": {"to": refusing, "forward_to": web.envelopes(), "on_error": "pass"}})
        self.assertIn("status 401", self.messages()[0]["metadata"]["mqb.request.error"])

    def test_one_forbidden_message_is_one_dead_letter(self):
        stub = self.stub(lambda h: h.reply(403 if h.seen.body == b'{"n":3}' else 200))
        lines = [f'{{"n":{n}}}' for n in range(10)]
        for count, options in ((10, {"concurrency": 1}), (4, {"reject_statuses": [403]}), (10, {"url": stub.url + "/${payload:n}"})):
            running = self.send(lines[:count], {"http": {"url": stub.url} | options})
            self.assertEqual((running.ledgers()["r"]["delivered"], len(self.dead_letters(running))), (count - 1, 1))

    def test_dead_letters_that_follow_each_other_closely_are_all_logged(self):
        stub = self.stub(lambda h: h.reply(int(h.seen.body)))
        running = self.host(r=route(self.append([]), {"http": {"url": stub.url}}))
        for status in ("400", "409"):
            self.append([status])
            self.assertTrue(running.wait_for(f"1 message was dead-lettered.*status {status}"), running.text)
        self.append(["415"])
        self.until(lambda: self.status(running)["dead_lettered"] == 3)
        self.stop(running)
        self.assertRegex(running.text, "1 message was dead-lettered.*status 415")

    def test_a_listener_recovers_after_its_output_was_refused(self):
        statuses = [401, 401]
        stub = self.stub(lambda h: h.reply(statuses.pop() if statuses else 200))
        running = self.listen({"http": {"url": stub.url + "/in", "method": "POST", "token": "t0ken"}})
        self.assertIn(self.post().status, (500, 503))
        self.until(lambda: self.post().status == 200)
        self.until_state(running)
        self.assertEqual(self.dead_letters(running), [])


class Callers(web.Case):
    def assert_unavailable(self):
        for _ in range(2):
            response = self.post(b"refused")
            self.assertEqual((response.status, response.headers["retry-after"]), (503, "1"))

    def test_a_paused_route_responds_with_503(self):
        running = self.listen(file("out"))
        self.bridge("pause", "r", "--state-dir", running.state)
        self.until_state(running, "paused")
        self.assert_unavailable()
        self.bridge("resume", "r", "--state-dir", running.state)
        self.until(lambda: self.post(b"taken").status == 202)
        self.assertEqual(self.lines(), ["taken"])

    def test_a_route_without_its_broker_responds_with_503(self):
        server = self.enterContext(servers.Nats())
        self.listen(server.output(self.name))
        self.assertEqual(self.post().status, 202)
        server.stop()
        self.assert_unavailable()
        server.start()
        self.until(lambda: self.post().status == 202)

    def test_a_caller_that_has_closed_its_sending_side_gets_the_response(self):
        stub = self.stub(lambda h: (time.sleep(0.4), h.reply(200, b"late")))
        self.listen({"http": {"url": stub.url}})
        link = self.connect()
        link.sendall(REQUEST)
        link.shutdown(socket.SHUT_WR)
        self.assertTrue(web.read_to_end(link).endswith(b"late"))

    def test_nothing_is_read_for_a_caller_that_has_gone(self):
        def close_connection():
            link = self.connect()
            link.sendall(REQUEST)
            return link.close

        def reset_stream():
            client = http2.Client(self.connect())
            stream = client.send(client.begin(), b"x")
            return lambda: (client.connection.reset_stream(stream), client.flush())

        running = self.listen({"reader": self.append([])}, request_timeout="10m")
        for call in (close_connection, reset_stream):
            leave = call()
            self.until(lambda: self.status(running)["in_flight"] == 1)
            leave()
            self.until(lambda: self.status(running)["in_flight"] == 0)
            self.append([call.__name__])
            self.assertEqual(self.post().body.decode(), call.__name__)

    def test_nothing_is_read_for_a_request_that_has_timed_out(self):
        running = self.listen({"reader": self.append([])}, request_timeout="500ms")
        self.assertEqual(self.post().status, 504)
        self.until(lambda: self.status(running)["in_flight"] == 0)
        self.assertEqual(self.status(running)["replied"], 0)


class Repeats(web.Case):
    def test_a_request_that_a_reused_connection_swallows_is_a_possible_duplicate(self):
        def script(request):
            if request.seen.body == b"c" and request.server.bodies().count("c") == 1:
                request.close_connection = True
            else:
                request.reply()

        # With the header, libcurl sends the requests, and repeats them by itself.
        for options in ({}, {"headers": {"accept-encoding": "gzip"}}):
            with self.subTest(options):
                stub = self.stub(script)
                source = self.append("abcd", f"in{len(options)}")
                running = self.drain(source, {"http": {"url": stub.url, "concurrency": 1} | options})
                self.assertEqual((stub.bodies(), self.counts(running).get("possible_duplicates")), (list("abccd"), 1))
                self.assertIn("is sent again", running.text)

    def test_a_first_request_without_a_response_is_a_possible_duplicate(self):
        stub = self.stub(lambda call: call.reply() if len(call.server.requests) > 1 else setattr(call, "close_connection", True))
        running = self.send("a", {"http": {"url": stub.url}})
        self.assertEqual((stub.bodies(), self.counts(running).get("possible_duplicates")), (["a", "a"], 1))


if __name__ == "__main__":
    bridge.main()
