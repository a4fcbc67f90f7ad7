"""Redirects and compressed streams in the http client."""

import gzip
import zlib

import bridge
import listings
from listings import link, page, poll
from routes import file, route

SSE = ("content-type", "text/event-stream")
NDJSON = ("content-type", "application/x-ndjson")
GZIP = ("content-encoding", "gzip")


def redirect(target, status=307):
    return (status, b"moved", ("location", target))


class Redirects(listings.Case):
    def test_redirects_keep_credentials_only_within_the_origin(self):
        for options, response in (
            ({}, page(1)),
            ({"mode": "sse"}, (200, b"id: 1\ndata: 1\n\n", SSE)),
            ({"pages": {"cursor": {"link": True}}}, page(1)),
        ):
            other = self.script(response)
            stub = self.script(redirect("/b"), redirect(other.url + "/c", 302))
            self.assertEqual(self.received(poll(stub.url, token="t", headers={"X-Own": "o"}, **options)), ["1"])
            self.assertEqual(
                [(seen.target, seen.headers["authorization"], seen.headers["x-own"]) for seen in stub.requests + other.requests],
                [("/", "Bearer t", "o"), ("/b", "Bearer t", "o"), ("/c", None, None)],
            )

    def test_a_login_in_the_url_stays_in_its_origin_and_303_changes_the_method(self):
        other = self.script(page(1))
        stub = self.script(redirect("/b", 308), redirect(other.url.removeprefix("http:"), 303))
        self.assertEqual(self.received(poll(stub.url.replace("//", "//u:p%40@"), method="POST")), ["1"])
        self.assertEqual(
            [(seen.method, seen.headers["authorization"]) for seen in stub.requests + other.requests],
            [("POST", "Basic dTpwQA==")] * 2 + [("GET", None)],
        )

    def test_a_redirect_that_is_not_followed_gives_the_reason(self):
        for target, options, text in (
            ("/", {}, "more than 10 times"),
            (self.write("local", "1").as_uri(), {}, "the scheme file"),
            ("/", {"follow_redirects": False}, "status 307"),
        ):
            self.assertIn(text, self.drain(poll(self.script(redirect(target)).url, **options), None, 1).text)

    def test_a_redirect_neither_leaves_tls_nor_takes_the_certificate_along(self):
        tls = self.certificates("client") | {"ca_file": "ca.pem"}
        for other, text in ((self.stub(), "does not use TLS"), (self.stub(tls=self.server_tls()), "the client certificate")):
            stub = self.stub(lambda handler, url=other.url: handler.reply(*redirect(url)), self.server_tls())
            self.assertIn(text, self.drain(poll(stub.url, tls=tls), None, 1).text)
            self.assertEqual(other.requests, [])

    def test_an_unread_next_page_gives_a_warning(self):
        for response in (page([1], link("/2")), page({"items": [1], "next": "/2"})):
            self.assertIn("only the first page is read", self.drain(poll(self.script(response).url), None).text)
        self.assertNotIn("first page", self.drain(poll(self.script(page({"next": "Monday"})).url), None).text)


class Compression(listings.Case):
    def test_compressed_lines_survive_backpressure(self):
        lines = [f"{number:0500}" for number in range(20000)]
        stub = self.script((200, gzip.compress("\n".join(lines).encode(), 1), NDJSON, GZIP))
        self.assertTrue(self.received(poll(stub.url, receive_streamable=True)) == lines)

    def test_an_output_relays_compressed_lines(self):
        lines = [f"{number:0500}" for number in range(2000)]
        stub = self.script((200, gzip.compress("\n".join(lines).encode()), NDJSON, GZIP))
        self.drain(self.from_messages(("x", {})), {"http": {"url": stub.url, "stream_response_to": file("out", verbatim=True)}})
        self.assertTrue(self.lines() == [*lines, ""])

    def test_compressed_events_arrive_while_the_stream_is_open(self):
        def respond(handler):
            handler.reply(200, b"", SSE, GZIP, length=False)
            encoder = zlib.compressobj(wbits=31)
            handler.wfile.write(b"".join(encoder.compress(b"data: %d\n\n" % n) + encoder.flush(zlib.Z_SYNC_FLUSH) for n in range(20)))
            handler.hang()

        self.assertEqual(self.read(poll(self.stub(respond).url, mode="sse")), list(range(20)))

    def test_a_body_that_is_not_split_is_decoded_and_a_cut_one_is_repeated(self):
        stub = self.script((200, gzip.compress(b"[1]")[:-4], GZIP), (200, gzip.compress(b"[2]"), GZIP))
        [message] = self.received(poll(stub.url, receive_streamable=True), "envelope_json")
        self.assertEqual((message["payload"], message["metadata"].get("content-encoding")), ([2], None))

    def test_a_body_that_cannot_be_decoded_fails_the_route(self):
        for response, text in (
            ((200, b"1\n", NDJSON, ("content-encoding", "br")), "Content-Encoding .br."),
            ((200, b"not compressed\n", NDJSON, GZIP), "not valid gzip"),
            ((200, gzip.compress(bytes(100000)), GZIP), "raise max_response_bytes"),
        ):
            running = self.host("--drain", r=route(poll(self.script(response).url, receive_streamable=True, max_response_bytes=1000), None))
            self.assertEqual(running.end(), 1, running.text)
            self.assertRegex(running.text, text)


if __name__ == "__main__":
    bridge.main()
