"""The http_bulk input. The cursor styles that it shares with http are in http_pages_test.py."""

import gzip
import time

import bridge
import listings
from listings import link, page, rows
from routes import file, route


def source(stub, path, **read):
    return {"http_bulk": {"url": stub.url, "headers": {"X-Own": "o"}, "read": {"path": path, "poll_interval": "100ms"} | read}}


class Read(listings.Case):
    def test_an_offset_is_saved_for_each_group(self):
        stub = self.stub(lambda handler: handler.reply(*page(rows(3)[int(listings.query(handler.seen)["o"]) :][:2])))
        for options, expected in (({}, rows(3)), ({}, []), ({"group": "c"}, rows(3)), ({"group": "c"}, [])):
            self.assertEqual(self.read(source(stub, "/d?o={cursor}&n={limit}", **options), batch_size=2), expected)
        self.assertEqual(self.targets(stub)[:3], ["/d?o=0&n=2", "/d?o=1&n=2", "/d?o=2&n=2"])

    def test_a_finished_scan_stays_finished_and_headers_stay_in_their_origin(self):
        other = self.script(page([2]))
        stub = self.script(page([1], link(other.url)))
        scan = source(stub, "/", cursor={"link": True}, group="c", checkpoint_store=f"sqlite://{self.folder}/c.db")
        self.assertEqual([self.read(scan), self.read(scan)], [[1, 2], []])
        self.assertEqual([seen.headers["x-own"] for seen in stub.requests + other.requests], ["o", None])
        self.checkpoint("reset")
        self.assertEqual(self.read(scan), [1, 2])

    def test_an_item_without_a_payload_is_a_dead_letter(self):
        stub = self.script(page([{"p": "MQ=="}, {"p": "?"}, {}, {"p": "Mg=="}]), page([]))
        encoded = source(stub, "/{cursor}", payload="/p", payload_encoding="base64", cursor={"stable": True})
        running = self.host(r=route(encoded, file("out")))
        self.until(lambda: self.messages() == [1, 2])
        self.stop(running)
        self.assertRegex(running.text, "2 messages were dead-lettered.*read.payload")

    def test_a_cursor_that_confirms_items_waits_for_their_delivery(self):
        def count_requests(handler):
            time.sleep(0.3)
            counts.append(len(stub.requests))
            handler.reply()

        counts = []
        stub = self.script(page([{"id": 7}]), page([]))
        self.drain(
            source(stub, "/{cursor}", cursor={"item": "/id", "add": 1, "start": 0}), {"http": {"url": self.stub(count_requests).url}}
        )
        self.assertEqual((counts, self.targets(stub)), ([1], ["/0", "/8"]))

    def test_events_resume_after_the_last_id(self):
        stub = self.script((200, b"id: a\ndata: 1\n\nid: b\n\nid: c\ndata: cut", ("content-type", "text/event-stream")), page({}))
        events = source(stub, "/", stream="sse", group="c")
        self.assertEqual([self.read(events), self.read(events, 1)], [[1], []])
        self.assertIn("not an event stream", self.log)
        self.assertEqual([seen.headers["last-event-id"] for seen in stub.requests], [None, "b"])

    def test_a_line_that_a_closed_connection_cuts_is_not_delivered(self):
        def respond(handler):
            handler.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + (b'{"id":1}\n{"id":' if len(stub.requests) == 1 else b'{"id":2}'))
            handler.close_connection = True

        stub = self.stub(respond)
        self.assertEqual(self.read(source(stub, "/", stream="ndjson")), rows(2))

    def test_compressed_lines_resume_after_the_last_item(self):
        body = b"\n".join(b'{"id":%d,"x":"%s"}' % (number, b"x" * 4000) for number in range(3000))
        stub = self.script((200, gzip.compress(body), ("content-encoding", "gzip")), (200,))
        lines = source(stub, "/?s={cursor}", stream="ndjson", cursor={"item": "/id"}, group="c")
        self.assertEqual([row["id"] for row in self.read(lines) + self.read(lines)], list(range(3000)))
        self.assertEqual(self.targets(stub), ["/", "/?s=2999"])


if __name__ == "__main__":
    bridge.main()
