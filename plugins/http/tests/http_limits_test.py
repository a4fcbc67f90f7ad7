"""The listener's limits: malformed, oversized, slow and surplus requests are refused, and other requests go on."""

import concurrent.futures
import contextlib
import gzip
import os
import random
import resource
import socket
import struct
import subprocess
import threading

import bridge
import http2
import web
from routes import file

POST = b"POST / HTTP/1.1\r\nhost: bridge\r\n"
CHUNKED = POST + b"transfer-encoding: chunked\r\n"
NEXT = POST + b"content-length: 4\r\nconnection: close\r\n\r\nnext"
MIB = 1 << 20
MEASURES_MEMORY = not os.environ.get("MQB_SANITIZED")


def sockets_of(running):
    descriptors, targets = f"/proc/{running.process.pid}/fd", set()
    for name in os.listdir(descriptors):
        with contextlib.suppress(FileNotFoundError):
            targets.add(os.readlink(f"{descriptors}/{name}"))
    return {one for one in targets if one.startswith("socket:")}


class Malformed(web.Case):
    def test_expect_and_the_body_limit(self):
        running = self.listen(max_message_bytes=MIB)
        for size in (2000, MIB):
            link = self.connect()
            link.sendall(POST + b"expect: 100-continue\r\nconnection: close\r\ncontent-length: %d\r\n\r\n" % size)
            self.assertEqual(link.recv(100), b"HTTP/1.1 100 Continue\r\n\r\n")
            link.sendall(bytes(size))
            self.assertEqual(web.statuses_in(web.read_to_end(link)), [200])
        before = self.peak_memory_of(running)
        for size in (MIB + 1, 1 << 30):
            self.assertEqual(web.statuses_in(self.exchange(POST + b"expect: 100-continue\r\ncontent-length: %d\r\n\r\n" % size)), [413])
        self.assertEqual(web.statuses_in(self.exchange(POST + b"expect: magic\r\ncontent-length: 1\r\n\r\n")), [417])
        self.assertEqual(self.post(bytes(20 * MIB)).status, 413)
        self.assertLess((self.peak_memory_of(running) - before) * MEASURES_MEMORY, 4096)
        self.assertEqual(self.post(iter([bytes(MIB), b"x"])).status, 413)
        self.assertEqual(http2.Client(self.connect()).post(bytes(2 * MIB)).status, 413)

    def test_chunked_bodies_and_contradicting_lengths(self):
        running = self.listen(file("out"))
        data = self.exchange(CHUNKED + b"\r\n1\r\na\r\n1;ext=1\r\nb\r\n2\r\ncd\r\n0\r\nx-trailer: 1\r\n\r\n" + NEXT)
        self.assertEqual(web.statuses_in(data), [202, 202])
        body = b"\r\n1\r\na\r\n0\r\n\r\n"
        for request in (
            CHUNKED + b"content-length: 4\r\n" + body,
            POST + b"content-length: 4\r\ntransfer-encoding: chunked\r\n" + body,
            POST + b"content-length: 1\r\ncontent-length: 2\r\n\r\nab",
            POST + b"content-length: -1\r\n\r\n",
            POST + b"transfer-encoding: gzip\r\n\r\n",
            POST + b"transfer-encoding: gzip, chunked\r\n" + body,
            POST + b"content-length : 1\r\n\r\na",
            CHUNKED + b"\r\nzz\r\n",
            CHUNKED + b"\r\n1;" + b"e" * 200000,
            b"POST / HTTP/1.0\r\nconnection: keep-alive\r\ntransfer-encoding: chunked\r\n" + body,
            b"\x16\x03\x01\r\n\r\n",
        ):
            self.assertEqual(web.statuses_in(self.exchange(request + NEXT)), [400], request[:90])
        link = self.connect()
        link.sendall(CHUNKED + b"\r\n3\r\ncut\r\n")
        link.shutdown(socket.SHUT_WR)
        self.assertEqual(web.read_to_end(link), b"")
        self.stop(running)
        self.assertEqual((self.lines(), self.counts(running)["requests_incomplete"]), (["abcd", "next"], 3))

    def test_a_refused_body_is_not_read_as_a_request(self):
        self.listen(file("out"), method="POST")
        data = self.exchange(b"PUT / HTTP/1.1\r\ncontent-length: %d\r\n\r\n" % len(NEXT) + NEXT + NEXT)
        self.assertEqual((web.statuses_in(data), self.lines()), ([405, 202], ["next"]))

    def test_oversized_headers(self):
        self.listen()
        for extra in (b"x: " + b"y" * 70000 + b"\r\n", b"x: y\r\n" * 201):
            self.assertEqual(web.statuses_in(self.exchange(POST + extra + b"\r\n")), [431])
        self.assertEqual(web.statuses_in(self.exchange(b"GET /" + b"a" * 200000)), [431])
        self.assertEqual(self.post(b"x", {"x": "y" * 60000}).status, 200)
        client = http2.Client(self.connect())
        self.assertEqual([client.post(b"x", *[("x", "y")] * count).status for count in (201, 150)], [431, 200])

    def test_compression_bombs(self):
        limit = 32 * MIB
        running = self.listen(max_message_bytes=limit)
        bombs = {
            "gzip": gzip.compress(bytes(16 * MIB)) * 64,
            "zstd": subprocess.run(["zstd", "-c"], input=bytes(16 * MIB), capture_output=True, check=True).stdout * 64,
        }
        before = self.peak_memory_of(running)
        for coding, bomb in bombs.items():
            with concurrent.futures.ThreadPoolExecutor(10) as pool:
                seen = [pool.submit(self.post, bomb, {"content-encoding": coding}) for _ in range(10)]
                self.assertEqual(self.post(b"fine").body, b"fine")
            self.assertEqual(
                {(one.result().status, one.result().body) for one in seen}, {(413, b"The body exceeds the limit of 33554432 bytes")}
            )
        self.assertLess((self.peak_memory_of(running) - before) * MEASURES_MEMORY, 2 * limit // 1024)
        huge_window = b"\x28\xb5\x2f\xfd\x00\x88\x01\x00\x00"  # an empty frame that asks for 128 MiB
        self.assertEqual(self.post(huge_window, {"content-encoding": "zstd"}).status, 400)

    def test_mutated_requests_leave_the_listener_working(self):
        running = self.listen(receive_streamable=True)
        seeds = [
            NEXT,
            CHUNKED + b"content-type: text/event-stream\r\nexpect: 100-continue\r\n\r\n9\r\ndata: 1\n\n\r\n0\r\na: b\r\n\r\n",
            POST
            + b"content-encoding: gzip\r\ncontent-type: application/jsonl\r\ncontent-length: 22\r\n\r\n"
            + gzip.compress(b"1\n", mtime=0),
            b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
            + bytes.fromhex("000000 0400 00000000 000006 0104 00000001 838684010161 000001 0001 00000001 78"),
        ]
        chance = random.Random(22)
        for _ in range(1500):
            data = bytearray(chance.choice(seeds) + chance.choice(seeds))
            for _ in range(chance.randrange(4)):
                at = chance.randrange(len(data))
                data[at : at + chance.randrange(3)] = chance.randbytes(chance.randrange(3))
            with socket.create_connection(("127.0.0.1", self.port), bridge.PATIENCE) as link:
                link.sendall(data)
                if chance.random() < 0.3:
                    link.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))  # closes with a reset
                else:
                    link.shutdown(socket.SHUT_WR)
                    web.read_to_end(link)
        self.assertEqual(self.post(b"fine").body, b"fine")
        self.stop(running)
        self.assertNotIn("internal error", running.text)


class Slow(web.Case):
    def test_slow_and_idle_clients_are_dropped(self):
        self.listen(header_read_timeout="300ms", idle_timeout="1500ms", request_timeout="1s")
        silent, header, body, client = self.connect(), self.connect(), self.connect(), http2.Client(self.connect())
        header.sendall(POST)
        body.sendall(CHUNKED + b"\r\n1\r\na\r\n")
        stream = client.begin()
        self.assertEqual([web.statuses_in(web.read_to_end(one)) for one in (silent, header, body)], [[], [408], [408]])
        self.assertEqual(client.response(stream).status, 408)
        while not client.has_goaway:
            client.receive()

    def test_a_silent_tls_client_is_dropped(self):
        self.listen(header_read_timeout="200ms", tls=self.certificates("server"))
        self.assertEqual(web.read_to_end(self.connect()), b"")

    def test_a_client_that_does_not_read_is_dropped(self):
        running = self.listen(idle_timeout="1s")
        request, before = POST + b"content-length: %d\r\n\r\n" % (40 * MIB) + bytes(40 * MIB), sockets_of(running)
        link = self.connect()
        link.sendall(request)
        link.recv(1)
        self.until(lambda: sockets_of(running) <= before)
        self.assertLess(len(web.read_to_end(link)), 40 * MIB)


class Overload(web.Case):
    def blocked_output(self):
        self.release = threading.Event()
        self.backend = self.stub(lambda h: (self.release.wait(), h.reply()))
        self.addCleanup(self.release.set)
        return {"http": {"url": self.backend.url}}

    def test_requests_beyond_the_queue_get_503_and_are_not_delivered(self):
        self.listen(self.blocked_output(), concurrency=2, internal_buffer_size=3)
        client = http2.Client(self.connect())
        streams = [client.send(client.begin(), b"%d" % n) for n in range(8)]
        self.assertEqual(
            [(client.response(one).status, client.response(one).headers["retry-after"]) for one in streams[5:]], [(503, "1")] * 3
        )
        self.release.set()
        self.assertEqual([client.response(one).status for one in streams[:5]], [200] * 5)
        self.assertEqual(sorted(self.backend.bodies()), list("01234"))

    def test_a_timeout_gives_504_and_a_vanished_client_does_no_harm(self):
        running = self.listen(self.blocked_output(), request_timeout="2s", concurrency=1)
        with self.connect() as gone:
            gone.sendall(POST + b"content-length: 4\r\n\r\ngone")
            self.until(lambda: self.backend.requests)
        self.assertEqual(self.post(b"queued").status, 504)
        self.assertEqual(self.post(b"x", {"expect": "magic"}).status, 417)  # the listener has finished handling the timeout
        self.release.set()
        self.assertEqual(self.post(b"later").status, 200)
        self.stop(running)
        self.assertEqual(self.backend.bodies(), ["gone", "later"])
        self.assertEqual(
            self.counts(running), {"requests_timed_out": 2, "requests_refused": 1, "late_replies": 1, "replies_undeliverable": 1}
        )

    def test_bodies_in_progress_share_a_memory_budget(self):
        self.listen(None, max_message_bytes=40 * MIB)
        first = self.connect()
        first.sendall(POST + b"connection: close\r\ncontent-length: %d\r\n\r\n" % (40 * MIB) + bytes(40 * MIB - 1))
        self.until(lambda: self.post(bytes(30 * MIB)).status == 503)
        self.assertEqual(self.post().status, 202)
        first.sendall(b"x")
        self.assertEqual(web.statuses_in(web.read_to_end(first)), [202])

    def test_connections_beyond_the_limit_get_503(self):
        self.listen(max_connections=2)
        held = [self.connect(), self.connect()]
        self.assertEqual((self.post().status, http2.Client(self.connect()).post(b"x").status), (503, 503))
        for link in held:
            link.close()
        self.until(lambda: self.post().status == 200)

    def test_the_listener_recovers_from_a_lack_of_descriptors(self):
        running = self.listen()
        resource.prlimit(running.process.pid, resource.RLIMIT_NOFILE, (80, 80))
        held = [self.connect() for _ in range(100)]
        self.assertTrue(running.wait_for("Raise the limit on open files"))
        for link in held:
            link.close()
        self.assertEqual(self.post().status, 200)


if __name__ == "__main__":
    bridge.main()
