"""The http output gives the same reply through libcurl and through a plain connection."""

import gzip
import random
import zlib

import bridge
import web

LIMIT = 100_000
TEXT = random.Random(1).randbytes(LIMIT // 2).hex().encode()
PACKED = gzip.compress(TEXT)
BROTLI_OK = b"\x8b\x00\x80ok\x03"
ZSTD_OK = b"\x28\xb5\x2f\xfd\x20\x02\x11\x00\x00ok"
GZIP = b"Content-Encoding: gzip"


def head(*headers, status=b"200 OK"):
    return b"\r\n".join([b"HTTP/1.1 " + status, *headers, b"", b""])


def sized(body, *headers, status=b"200 OK"):
    return head(b"Content-Length: %d" % len(body), *headers, status=status) + body


def chunked(body, *headers):
    parts = [body[:1], body[1:-3], body[-3:]]
    chunks = b"".join(b"%x;a=b\r\n%s\r\n" % (len(part), part) for part in parts)
    return head(b"Transfer-Encoding: chunked", *headers) + chunks + b"0\r\nX-Trailer: 1\r\n\r\n"


# Each response has the body of its reply, or None if it fails.
RESPONSES = {
    "repeated headers": (sized(b"ok", b"X-A: 1", b"x-a:\t2 ", b"X-Empty:", b"X-Bytes: \xe9"), b"ok"),
    "folded header": (sized(b"ok", b"X-A: 1", b" 2"), b"ok"),
    "cookies": (sized(b"ok", b"Set-Cookie: a=1; Path=/", b"Set-Cookie: b=2, 3"), b"ok"),
    "redirect": (sized(b"moved", b"Location: /other", status=b"307 Moved"), b"moved"),
    "interim": (head(b"X-Early: 1", status=b"103 Hints") + sized(b"ok"), b"ok"),
    "no content": (head(GZIP, status=b"204 Empty"), b""),
    "until closed": (head(b"Connection: close") + TEXT, TEXT),
    "cut body": (sized(TEXT, b"Connection: close")[:-1], None),
    "chunked": (chunked(TEXT), TEXT),
    "identity": (sized(b"ok", b"Content-Encoding: identity"), b"ok"),
    "gzip": (sized(PACKED, GZIP), TEXT),
    "chunked gzip": (chunked(PACKED, b"Content-Encoding: X-GZIP"), TEXT),
    "gzip without its end": (sized(PACKED[:-8], GZIP), None),
    "half a gzip stream until closed": (head(GZIP, b"Connection: close") + PACKED[:20000], None),
    "empty gzip body": (sized(b"", GZIP), b""),
    "text behind gzip": (sized(PACKED + b"text", GZIP), None),
    "gzip for the transfer": (chunked(PACKED).replace(b"chunked", b"gzip, chunked", 1), TEXT),
    "unknown coding": (sized(b"ok", b"Content-Encoding: other"), None),
    "bare LF": (sized(b"ok", b"X-A: 1").replace(b"\r", b""), b"ok"),
    "bad name": (sized(b"ok", b"Bad Name: 1"), b"ok"),
    "no reason": (sized(b"ok", status=b"200"), b"ok"),
    "damaged gzip": (sized(PACKED[:-8] + bytes(8), GZIP), None),
    "two gzip members": (sized(gzip.compress(b"a") * 2, GZIP), b"aa"),
    "large body": (sized(TEXT + b"x"), None),
    "large chunks": (chunked(TEXT + b"x"), None),
    "large gzip": (sized(gzip.compress(TEXT + b"x"), GZIP), None),
    "most headers": (sized(b"ok", *[b"Keep-Alive: 1"] * 1021), b"ok"),
    "too many headers": (sized(b"ok", *[b"Keep-Alive: 1"] * 1022), None),
}
ENCODED = [
    (b"deflate", zlib.compress(TEXT), TEXT),
    (b"deflate", zlib.compress(TEXT)[2:-4], TEXT),
    (b"br", BROTLI_OK, b"ok"),
    (b"zstd", ZSTD_OK, b"ok"),
    (b"br, gzip", gzip.compress(BROTLI_OK), b"ok"),
]
BARE_CHUNKS = head(b"Transfer-Encoding: chunked") + b"2\nok\n0\r\n\r\n"


def echo_as_response(handler):
    handler.close_connection = b"Connection: close" in handler.seen.body
    handler.wfile.write(handler.seen.body)


class Replies(web.Case):
    def relay(self, *responses, **options):
        """The replies of a new output to these responses, and the requests that the server saw."""
        stub = self.stub(echo_as_response)
        running = self.listen({"http": {"url": stub.url, "pass_through_status": True, "max_response_bytes": LIMIT} | options})
        try:
            return [self.post(response) for response in responses], stub.requests
        finally:
            running.close()

    def test_both_paths_give_the_same_reply(self):
        def headers(seen):
            return [(name, value) for name, value in seen.headers.items() if name.lower() not in ("date", "message-id")]

        for name, (response, body) in RESPONSES.items():
            with self.subTest(name):
                first = sized(b"", b"Set-Cookie: first=1")
                (_, curl), curl_requests = self.relay(first, response, headers={"Accept-Encoding": "gzip"})
                (_, plain), requests = self.relay(first, response)
                self.assertEqual(len({one.port for one in curl_requests}), 1)
                self.assertEqual(len({one.port for one in requests}), 2, "the second request must leave libcurl's connection")
                self.assertEqual(len(requests), 2)
                self.assertEqual(requests[1].headers["accept-encoding"], "gzip")
                self.assertNotIn("cookie", requests[1].headers)
                self.assertEqual((plain.status, headers(plain), plain.body), (curl.status, headers(curl), curl.body))
                self.assertEqual(plain.body if plain.status < 400 else None, body)

    def on_both_paths(self, response):
        replies, requests = self.relay(sized(b""), response)
        self.assertEqual(len(requests), 2)
        return [replies[1], self.relay(response)[0][0]]

    def test_a_folded_header_keeps_its_continuation(self):
        for reply in self.on_both_paths(sized(b"ok", b"X-A: 1 ", b"  2", b"\tb:3", b"X-B:", b" 4")):
            self.assertEqual((reply.headers["x-a"], reply.headers["x-b"]), ("1 2 b:3", "4"))

    def test_an_unrequested_coding_is_decoded_only_with_its_end(self):
        for coding, packed, text in ENCODED:
            with self.subTest(coding):
                header = b"Content-Encoding: " + coding
                self.assertEqual([one.body for one in self.on_both_paths(chunked(packed, header))], [text] * 2)
                self.assertEqual([one.status >= 500 for one in self.on_both_paths(sized(packed[:-1], header))], [True] * 2)

    def test_a_lenient_server_stays_with_libcurl(self):
        for name in ("bare LF", "bad name"):
            replies, _ = self.relay(RESPONSES[name][0], sized(b"ok"), BARE_CHUNKS)
            self.assertEqual([one.body for one in replies], [b"ok"] * 3)

    def test_a_server_that_turns_to_malformed_chunks_fails_once(self):
        replies, _ = self.relay(sized(b"ok"), BARE_CHUNKS, sized(b"ok"), BARE_CHUNKS)
        self.assertEqual([one.status == 200 for one in replies], [True, False, True, True])
        self.assertEqual(replies[-1].body, b"ok")


if __name__ == "__main__":
    bridge.main()
