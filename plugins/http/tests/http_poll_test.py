"""The http input as a client: polling a URL and reading server-sent events."""

import json

import bridge
import web
from routes import file, numbers, route
from web import envelopes

SSE = ("content-type", "text/event-stream")


def source(stub, mode, **options):
    return {"http": {"url": stub.url + "/feed", "mode": mode, "poll_interval": "100ms"} | options}


class Polling(web.Case):
    def test_a_changed_resource_is_a_message_and_an_outage_is_waited_out(self):
        steps = [(200, b"1", ("etag", '"a"'), ("set-cookie", "s=1")), (304,), (503,), (404,), (200, b"2", ("etag", '"b"'))]
        stub = self.stub(lambda h: h.reply(*(steps.pop(0) if steps else (304,))))
        running = self.host(r=route(source(stub, "poll", token="t0ken", headers={"X-A": "b"}), envelopes()))
        self.until(lambda: len(stub.requests) > 5)
        self.until_state(running)
        self.stop(running)
        self.assertEqual(
            [(one["payload"], one["metadata"]["etag"], one["metadata"].get("set-cookie")) for one in self.messages()],
            [(1, '"a"', None), (2, '"b"', None)],
        )
        self.assertEqual([one.headers["if-none-match"] for one in stub.requests[:6]], [None, *['"a"'] * 4, '"b"'])
        self.assertEqual(
            {(one.method, one.target, one.headers["authorization"], one.headers["x-a"]) for one in stub.requests},
            {("GET", "/feed", "Bearer t0ken", "b")},
        )
        self.assertIn("status 503", running.text)

    def test_a_drain_fetches_once_and_can_split_the_body(self):
        lines = [json.dumps("x" * 100 + n) for n in numbers(100000)]
        stub = self.stub(lambda h: h.reply(200, "\n".join(lines).encode(), ("content-type", "application/x-ndjson")))
        self.assertTrue(self.received(source(stub, "poll", receive_streamable=True, max_response_bytes=1 << 20)) == lines)
        self.assertEqual(len(stub.requests), 1)

    def test_a_response_that_ends_inside_its_header_is_a_transport_error(self):
        stub = self.stub(lambda h: (h.wfile.write(b"HTTP/1.1 200 OK\r\nx: y\r\n"), setattr(h, "close_connection", True)))
        self.assertTrue(self.host(r=route(source(stub, "poll"), None)).wait_for(stub.url + r": \w"))

    def test_a_url_that_has_never_worked_fails_the_route(self):
        for mode, reply, text in (
            ("poll", (404, b"gone"), "status 404: gone"),
            ("sse", (200, b"<html>"), "is not an event stream"),
            ("poll", (200, bytes(2000)), "raise max_response_bytes"),
        ):
            running = self.host(r=route(source(self.stub(lambda h, reply=reply: h.reply(*reply)), mode, max_response_bytes=1000), None))
            self.assertEqual(running.end(), 1)
            self.assertIn(text, running.text)


class Events(web.Case):
    def test_a_broken_stream_resumes_after_its_last_complete_event(self):
        steps = [b"id: 1\ndata: 10\n\nid: 2\nevent: e\ndata: 20\n\nid: 3\ndata: cut", b"id: 3\ndata: 30\n\n"]
        stub = self.stub(lambda h: h.reply(200, steps.pop(0), SSE, length=False) if steps else h.hang())
        running = self.host(r=route(source(stub, "sse"), envelopes()))
        self.until(lambda: len(stub.requests) == 3 and len(self.lines()) == 3)
        self.stop(running)
        self.assertEqual(
            [(one["payload"], one["metadata"]["sse_id"], one["metadata"].get("sse_event")) for one in self.messages()],
            [(10, "1", None), (20, "2", "e"), (30, "3", None)],
        )
        self.assertEqual([one.headers["last-event-id"] for one in stub.requests], [None, "2", "3"])

    def test_a_restart_resumes_after_the_last_settled_event(self):
        def events(handler):
            first = int(handler.headers.get("last-event-id", 0)) + 1
            handler.reply(200, b"".join(b"id: %d\ndata: %d\n\n" % (n, n) for n in range(first, 6)), SSE, length=False)
            handler.hang()

        stub, backend = self.stub(events), self.stub(lambda h: h.hang() if h.seen.body == b"3" else h.reply())

        def start(output, *options):
            routes = json.dumps({"routes": {"r": route(source(stub, "sse"), output, batch_size=1)}})
            return self.start("run", self.write("routes.json", routes), *options)

        running = start({"http": {"url": backend.url}})
        self.until(
            lambda: len(backend.requests) == 5 and any(one.read_text().endswith("\n2\n") for one in self.folder.rglob("last-event-id"))
        )
        running.close()
        self.assertEqual(start(file("out"), "--drain").end(), 0)
        self.assertEqual(self.lines(), ["3", "4", "5"])

    def test_a_silent_stream_is_reopened_and_events_without_ids_are_reported(self):
        stub = self.stub(lambda h: (h.reply(200, b"data: 1\n\n", SSE, length=False), h.hang()))
        running = self.host(r=route(source(stub, "sse", request_timeout="500ms"), file("out")))
        self.until(lambda: len(self.lines()) >= 2)
        self.assertTrue(running.wait_for("delivery is not at least once: the server sends events without an id"))


class Positions(web.Case):
    def feed(self, *bodies):
        steps = list(bodies)
        return self.stub(lambda h: h.reply(200, steps.pop(0) if steps else b"", SSE))

    def read(self, url, code=0):
        running = self.host_with_files(route({"http": {"url": url, "mode": "sse"}}, file("out")), "--drain")
        self.assert_ended(running, code)
        return running.text

    def ids(self, stub):
        return [request.headers["last-event-id"] for request in stub.requests]

    def test_an_id_without_data_sets_the_position(self):
        stub = self.feed(b"id: 6\ndata: 6\n\nid: 7\n\n", b"id: 8\n\n")
        self.read(stub.url + "/feed")
        self.host_with_files(route(source(stub, "sse"), file("out")))
        self.until(lambda: len(stub.requests) >= 3)
        self.assertEqual((self.ids(stub)[:3], self.lines()), ([None, "7", "8"], ["6"]))

    def kill_before_the_first_settlement(self, stub):
        backend = self.stub(lambda h: h.hang())
        running = self.host_with_files(route(source(stub, "sse", poll_interval="10m"), {"http": {"url": backend.url}}))
        self.until(lambda: backend.requests)
        running.close()

    def test_a_run_without_a_position_is_resumed_after_its_first_event(self):
        stub = self.feed(b"id: 1\ndata: 1\n\n", b"id: 3\ndata: 3\n\n", b"id: 2\ndata: 2\n\nid: 3\ndata: 3\n\n")
        self.kill_before_the_first_settlement(stub)
        self.assertIn("may be missing", self.read(stub.url + "/feed"))
        self.assertNotIn("may be missing", self.read(stub.url + "/feed"))
        self.assertEqual((self.ids(stub), self.lines()), ([None, None, "1", "3"], ["2", "3"]))

    def test_a_server_that_repeats_the_first_event_leaves_no_gap(self):
        stub = self.feed(b"id: 1\ndata: 1\n\n", b"id: 1\ndata: 1\n\n")
        self.kill_before_the_first_settlement(stub)
        self.assertNotIn("may be missing", self.read(stub.url + "/feed"))
        self.assertEqual((self.ids(stub), self.lines()), ([None, None], ["1"]))

    def test_the_position_survives_a_new_token(self):
        stub = self.feed(b"id: 1\ndata: 1\n\n")
        for token in ("old-token", "new-token"):
            self.read(f"{stub.url}/e?k={self.secret(token)}&access_token={token}")
        self.assertEqual(self.ids(stub), [None, "1"])

    def test_status_204_ends_the_input(self):
        stub = self.stub(lambda h: h.reply(204))
        running = self.host(r=route(source(stub, "sse"), None))
        self.until(lambda: running.process.poll() is not None or len(stub.requests) > 1)
        self.assertEqual(len(stub.requests), 1)
        self.assertEqual(running.end(), 0, running.text)
        self.host(r=route(source(stub, "sse", reconnect_after_204=True), None))
        self.until(lambda: len(stub.requests) > 3)

    def test_a_foreign_or_damaged_position_stops_the_route_until_it_is_replaced(self):
        def checkpoint(action, *options):
            done = self.bridge("checkpoint", action, "r", "routes.json", "--state-dir", "state", *options)
            self.assertEqual(done.returncode, 0, done.stderr)
            return done.stdout

        stub = self.feed(b"id: 1\ndata: 1\n\n")
        self.read(stub.url + "/a")
        self.assertRegex(self.read(stub.url + "/b", 1), "saved for another URL.*mqbridge checkpoint reset r")
        checkpoint("set", "--to", "event-5")
        self.assertIn("event-5", checkpoint("show"))
        self.read(stub.url + "/b")
        next(self.folder.rglob("last-event-id")).write_text("")
        self.assertRegex(self.read(stub.url + "/b", 1), "is damaged.*mqbridge checkpoint reset r")
        checkpoint("reset")
        self.read(stub.url + "/b")
        self.assertEqual(self.ids(stub), [None, "event-5", None])

    def test_a_position_in_the_older_form_is_adopted_or_reported(self):
        older_form = "4473c93d-b455-453e-d577-b031305fa0ea\n1\n"  # as the release wrote it for the token `one`
        proxy = self.feed(b"id: 1\ndata: 1\n\n")

        def read(token, code=0):
            options = {"url": f"http://127.0.0.1:1/e?token={token}", "mode": "sse", "proxy": proxy.url, "no_proxy": ""}
            running = self.host_with_files(route({"http": options}, None), "--drain")
            self.assertEqual(running.end(), code, running.text)
            return running.text

        read("one")
        next(self.folder.rglob("last-event-id")).write_text(older_form)
        self.assertIn("is not used, so events may be missed", read("two", code=3))
        read("one")
        read("two")
        self.assertEqual(self.ids(proxy), [None, None, "1", "1"])


if __name__ == "__main__":
    bridge.main()
