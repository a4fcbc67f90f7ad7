"""The websocket endpoint against the websockets library."""

import asyncio
import contextlib
import os
import socket
import threading
import time

import bridge
import web
import websockets
from routes import file, numbers, route
from web import ECHO, envelopes

HANDSHAKE = (
    b"GET / HTTP/1.1\r\nhost: bridge\r\nupgrade: websocket\r\nconnection: upgrade\r\nsec-websocket-version: 13\r\n"
    b"sec-websocket-key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n"
)


class Case(web.Case):
    """The library runs on a loop in another thread."""

    def setUp(self):
        super().setUp()
        self.loop = asyncio.new_event_loop()
        thread = threading.Thread(target=self.loop.run_forever, daemon=True)
        thread.start()
        self.addCleanup(self.loop.close)
        self.addCleanup(thread.join)
        self.addCleanup(self.loop.call_soon_threadsafe, self.loop.stop)

    def wait(self, make):
        async def run():
            return await make()

        return asyncio.run_coroutine_threadsafe(run(), self.loop).result(bridge.PATIENCE)

    def listener(self, **options):
        return {"websocket": {"url": f"127.0.0.1:{self.port}"} | options}

    def dial(self, path="/", **options):
        origin = f"wss://localhost:{self.port}" if "ssl" in options else f"ws://127.0.0.1:{self.port}"
        link = self.wait(lambda: websockets.connect(origin + path, max_size=None, close_timeout=1, **options))
        self.addCleanup(self.wait, link.close)
        return link

    def ask(self, link, message):
        self.wait(lambda: link.send(message))
        return self.wait(link.recv)

    def serve(self, handler, max_size=None, **options):
        server = self.wait(lambda: websockets.serve(handler, "127.0.0.1", self.port, max_size=max_size, close_timeout=1, **options))
        self.addCleanup(self.wait, lambda: (server.close(), server.wait_closed())[1])

    def remote(self, **options):
        return {"websocket": {"url": f"ws://127.0.0.1:{self.port}/feed?q"} | options}


class Server(Case):
    def test_each_frame_is_a_message_with_the_metadata_of_its_connection(self):
        running = self.listen(envelopes(), message_id_header="x-id")
        link = self.dial("/in?key=1", extra_headers={"X-A": "b", "Authorization": "secret", "X-Id": "7"})
        for message in ("1", b"2", ["3", "4"]):
            self.wait(lambda message=message: link.send(message))
        self.until(lambda: len(self.lines()) == 3)
        messages = self.messages()
        self.assertEqual(
            [(one["payload"], one["metadata"]["ws_message_type"]) for one in messages], [(1, "text"), (2, "binary"), (34, "text")]
        )
        self.assertEqual(
            [messages[0]["metadata"].get(key) for key in ("ws_path", "ws_peer_addr", "ws_header.x-a", "ws_header.authorization")],
            ["/in", f"127.0.0.1:{link.local_address[1]}", "b", None],
        )
        self.assertEqual((messages[0]["message_id"][-3:], len({one["message_id"] for one in messages})), ("007", 3))
        self.stop(running)
        self.wait(link.wait_closed)
        self.assertEqual(link.close_code, 1001)
        self.assertIn("at most once", running.text)

    def test_handshake_headers_neither_leak_nor_control_an_output(self):
        for options, jwt in (({}, None), ({"keep_names": ["jwt"]}, "kept")):
            self.write("out", "")
            running = self.listen(envelopes(), **options)
            link = self.dial(extra_headers={"Token": "S3cr3t", "api_key": "S3cr3t", "jwt": "kept", "Timestamp": "1"})
            self.wait(lambda link=link: link.send("1"))
            self.until(self.lines)
            self.stop(running)
            metadata = self.messages()[0]["metadata"]
            self.assertNotIn("S3cr3t", self.lines()[0])
            self.assertEqual([metadata.get(key) for key in ("ws_header.jwt", "ws_header.timestamp", "timestamp")], [jwt, "1", None])

    def test_an_empty_password_matches_no_handshake(self):
        self.listen(basic_auth=["u", ""])
        self.assertRaises(websockets.InvalidStatusCode, self.dial, extra_headers={"authorization": "Basic dTo="})

    def test_nothing_is_read_for_a_client_that_has_gone(self):
        running = self.listen({"reader": self.append([])})
        link = self.dial()
        self.wait(lambda: link.send("next"))
        self.until(lambda: self.status(running)["in_flight"] == 1)
        self.wait(link.close)
        self.until(lambda: self.status(running)["in_flight"] == 0)
        self.append(["kept"])
        self.assertEqual(self.ask(self.dial(), "next"), "kept")

    def test_replies_return_on_their_own_connection_in_order(self):
        self.listen(ECHO, routed_queue_capacity=5)
        links = [self.dial() for _ in range(5)]

        async def converse(name, link):
            for n in range(300):
                await link.send(f"{name} {n}")
            return [await link.recv() for _ in range(300)]

        self.assertEqual(
            self.wait(lambda: asyncio.gather(*(converse(*one) for one in enumerate(links)))),
            [[f"{name} {n}" for n in range(300)] for name in range(5)],
        )
        for message in ("", b"", "ü" * 70000, os.urandom(5 << 20)):
            self.assertTrue(self.ask(links[0], message) == message)

    def test_the_path_may_be_a_pattern(self):
        self.listen(path="/rooms/*")
        self.assertEqual(self.ask(self.dial("/rooms/7?q"), "x"), "x")
        with self.assertRaisesRegex(websockets.InvalidStatusCode, "404"):
            self.dial("/rooms/7/more")

    def test_handshakes_that_are_refused(self):
        self.listen(path="/ws", basic_auth=["ada", "pass"], allowed_origins=["https://a"], max_connections=1, subprotocol="v1")
        known = {"extra_headers": {"authorization": "Basic YWRhOnBhc3M="}}

        def refusal(*path, **options):
            with self.assertRaises(websockets.InvalidStatusCode) as raised:
                self.dial(*path, **options)
            return raised.exception.status_code

        self.assertEqual([refusal("/other", **known), refusal("/ws"), refusal("/ws", origin="https://b", **known)], [404, 401, 403])
        self.assertEqual(web.statuses_in(self.exchange(b"GET /ws HTTP/1.1\r\nauthorization: Basic YWRhOnBhc3M=\r\n\r\n")), [400])
        self.assertEqual(self.dial("/ws", origin="https://a", subprotocols=["v0", "v1"], **known).subprotocol, "v1")
        self.assertEqual(refusal("/ws", **known), 503)

    def test_a_foreign_web_page_cannot_connect(self):
        self.listen()
        with self.assertRaises(websockets.InvalidStatusCode) as raised:
            self.dial(origin="https://other.example")
        self.assertEqual(raised.exception.status_code, 403)
        self.assertEqual(self.ask(self.dial(origin=f"http://127.0.0.1:{self.port}"), "own"), "own")

    def test_an_oversized_message_closes_only_its_connection(self):
        self.listen(max_message_bytes=1000)
        link, other = self.dial(), self.dial()
        self.assertEqual(self.ask(link, "x" * 1000), "x" * 1000)
        self.assertRaises(websockets.ConnectionClosed, self.ask, link, "x" * 1001)
        self.assertEqual((link.close_code, self.ask(other, "fine")), (1009, "fine"))

    def test_silent_clients_are_pinged_and_dropped(self):
        self.listen(ping_interval="1s", connect_timeout="2s")
        alive, mute, idle = self.dial(ping_interval=None), self.connect(), self.connect()
        mute.sendall(HANDSHAKE)
        self.assertTrue(web.read_to_end(mute).endswith(b"\r\n\r\n\x89\x00"))
        self.assertEqual((web.read_to_end(idle), self.ask(alive, "fine")), (b"", "fine"))

    def test_an_endless_handshake_and_an_endless_message_are_dropped(self):
        self.listen(ping_interval="300ms", connect_timeout="10m")
        for start, piece, pause in ((b"GET / HTTP/1.1\r\nx", b": " + b"y" * 1000 + b"\r\nx", 0.001), (HANDSHAKE, b"\x8a\x80mask", 0.05)):
            link = self.connect()
            link.sendall(start)
            if start == HANDSHAKE:
                link.recv(1000)
                link.sendall(b"\x02\x81maskx")  # a first fragment, followed only by pongs
            with self.assertRaises(ConnectionError):
                for _ in range(1000):
                    link.sendall(piece)
                    time.sleep(pause)

    def test_a_blocked_route_stops_the_reading(self):
        release = threading.Event()
        backend = self.stub(lambda h: (release.wait(), h.reply()))
        self.until_state(self.host(r=route(self.listener(routed_queue_capacity=2), {"http": {"url": backend.url}}, batch_size=1)))
        link = self.connect()
        link.sendall(HANDSHAKE)
        link.recv(1000)
        frame = b"\x82\xfe\xff\xff" + bytes(4 + 65535)
        data = memoryview(frame * 1000)
        link.settimeout(1)
        with self.assertRaises(TimeoutError):
            while data:
                data = data[link.send(data) :]
        release.set()
        link.settimeout(bridge.PATIENCE)
        link.sendall(data)
        self.until(lambda: len(backend.requests) == 1000)

    def test_tls_with_a_client_certificate(self):
        self.listen(tls=self.certificates("server") | {"ca_file": "ca.pem"})
        self.assertEqual(self.ask(self.dial(ssl=self.client_tls("client")), "safe"), "safe")
        self.assertRaises((OSError, websockets.InvalidMessage), self.dial, ssl=self.client_tls())

    def test_mistakes_in_the_configuration(self):
        self.assert_check_refuses(
            "websocket",
            [
                ("input", {"url": "wss://example.com/feed"}, "To read from a remote URL, set `mode`"),
                ("output", {"url": "http://example.com"}, "expected a URL such as wss://"),
                ("output", {"url": "ws://ada:S3cr3t@example.com"}, "move the user and password to the options username and password"),
                ("output", {"url": "ws://example.com", "tls": {"required": True}}, "the URL has no TLS scheme"),
            ],
        )


class Client(Case):
    def collect(self, **options):
        self.seen, self.links = [], []

        async def handler(link):
            self.links.append(link)
            with contextlib.suppress(websockets.ConnectionClosedError):
                async for message in link:
                    self.seen.append(message)

        self.serve(handler, **options)

    def test_the_output_sends_text_or_binary_in_order(self):
        self.collect()
        self.send(numbers(2000), self.remote(on_connect=["hello"], token="t0ken", headers={"X-A": "b"}))
        (self.folder / "bytes").write_bytes(b"\xff\n")
        self.drain(file("bytes"), self.remote())
        self.drain(self.from_messages((1, {"ws_message_type": "binary"})), self.remote())
        self.until(lambda: len(self.seen) == 2003)
        self.assertEqual(self.seen, ["hello", *numbers(2000), b"\xff", b"1"])
        first = self.links[0]
        self.assertEqual(
            (first.path, first.request_headers["authorization"], first.request_headers["x-a"]), ("/feed?q", "Bearer t0ken", "b")
        )

    def test_a_drain_ends_only_when_a_slow_server_has_read_everything(self):
        seen = []

        async def handler(link):
            await asyncio.sleep(1.5)
            async for message in link:
                seen.append(message)

        self.serve(handler, max_queue=1, read_limit=1024, ping_interval=0.1, ping_timeout=None)
        self.send(["x" * 1000] * 500, self.remote())
        self.assertGreaterEqual(len(seen), 498)
        self.until(lambda: len(seen) == 500)

    def test_a_message_that_is_too_large_is_the_only_one_that_fails(self):
        self.collect(max_size=32 << 10)
        running = self.send([*numbers(5), "x" * 40000, *numbers(100, 5)], self.remote())
        self.assertEqual(["code 1009" in letter["error"] for letter in self.dead_letters(running)], [True])
        self.until(lambda: len(self.seen) >= 105)
        self.assertEqual((self.seen, running.ledgers()["r"]["delivered"]), (numbers(105), 105))

    def serve_closing(self, code, is_fatal):
        """The server answers a ping only if it has accepted the messages before it, and closes at one that `is_fatal`."""
        self.seen, self.links = [], []
        case = self

        class Closing(websockets.WebSocketServerProtocol):
            async def read_data_frame(self, max_size):
                frame = await super().read_data_frame(max_size)
                if frame and is_fatal(frame.data.decode()):
                    self.fail_connection(code)
                    return None
                if frame:
                    case.seen.append(frame.data.decode())
                return frame

        async def handler(link):
            self.links.append(link)
            with contextlib.suppress(websockets.ConnectionClosedError):
                async for _ in link:
                    pass

        self.serve(handler, create_protocol=Closing)

    def assert_outage_blames_nothing(self, code):
        self.serve_closing(code, lambda _: len(self.links) <= 30)
        running = self.send("12", self.remote(), max_deliveries=2, reconnect_interval="20ms")
        self.assertEqual((self.dead_letters(running), sorted(self.seen)), ([], ["1", "2"]))

    def test_a_server_that_asks_to_try_again_later_has_an_outage(self):
        self.assert_outage_blames_nothing(1013)

    def test_a_server_that_fails_at_every_message_has_an_outage(self):
        self.assert_outage_blames_nothing(1011)

    def test_a_message_at_which_the_server_fails_uses_attempts_alone(self):
        self.serve_closing(1011, lambda text: text == "bad")
        for batch_size in (100, 1):
            self.seen.clear()
            running = self.send(["1", "bad", "2", "3"], self.remote(), max_deliveries=2, batch_size=batch_size)
            self.assertEqual([(letter["size"], letter["attempts"]) for letter in self.dead_letters(running)], [(3, 2)])
            self.assertEqual(set(self.seen), {"1", "2", "3"})

    def test_in_order_no_message_passes_one_at_which_the_server_fails(self):
        self.serve_closing(1011, lambda text: text == "bad" and len(self.links) <= 10)
        running = self.send(["1", "bad", "2"], self.remote(), max_deliveries=1, require=["ordered"], reconnect_interval="20ms")
        self.assertEqual((self.dead_letters(running), self.seen), ([], ["1", "bad", "2"]))

    def test_a_late_rejection_does_not_blame_the_next_message(self):
        seen = []

        async def handler(link):
            async for message in link:
                seen.append(message)
                if seen == ["bad"]:
                    link.pong = lambda data: asyncio.sleep(0)  # the next message stays unconfirmed
                elif seen == ["bad", "innocent"]:
                    await link.close(1003)
                    return

        async def after_first_pong(link):
            await may_handle.wait()
            await handler(link)

        may_handle = asyncio.Event()
        self.serve(after_first_pong)
        running = self.host(r=route(self.append(["bad"]), self.remote()))
        self.until(lambda: self.status(running).get("delivered") == 1)
        self.loop.call_soon_threadsafe(may_handle.set)
        self.until(lambda: seen)
        self.append(["innocent"])
        self.until(lambda: self.status(running)["delivered"] == 2)
        self.assertTrue(running.wait_for("may have discarded its latest messages.*1003"))
        self.stop(running)
        self.assertEqual(self.dead_letters(running), [])

    def test_without_pongs_a_failed_confirmation_fails_the_drain(self):
        self.collect(max_size=100)
        running = self.send(["1", "x" * 200], self.remote(wait_for_pong=False), code=1)
        self.assertIn("the last messages may not have arrived", running.text)

    def test_the_output_waits_for_the_server_and_reconnects(self):
        running = self.host(r=route(self.append("1"), self.remote()))
        self.assertTrue(running.wait_for("Connection refused"))
        self.collect()
        self.until(lambda: self.seen == ["1"])
        self.wait(self.links[0].close)
        self.append("2")
        self.until(lambda: self.seen == ["1", "2"])

    def test_the_input_subscribes_again_after_a_reconnect_and_replies(self):
        seen = []

        async def handler(link):
            seen.append(await link.recv())
            await link.send(f"event {len(seen)}")
            seen.append(await link.recv())

        self.serve(handler)
        running = self.host(r=route(self.remote(mode="connect", on_connect=["subscribe"]), ECHO))
        self.until(lambda: len(seen) >= 4)
        self.assertEqual(seen[:4], ["subscribe", "event 1", "subscribe", "event 3"])
        self.stop(running)

    def test_wrong_credentials_fail_the_route(self):
        self.collect(create_protocol=websockets.basic_auth_protocol_factory(realm="r", credentials=("ada", "right-one")))
        running = self.send("1", self.remote(basic_auth=["ada", "wrong-one"]), code=1)
        self.assertIn("the server answered the handshake with status 401", running.text)

    def test_tls_verifies_the_certificate_and_the_name(self):
        self.collect(ssl=self.server_tls())
        tls = self.certificates("client") | {"ca_file": "ca.pem"}
        for host, more in (("127.0.0.1", {}), ("localhost", {"ca_file": "stranger.pem"})):
            running = self.drain(self.append(""), self.remote(url=f"wss://{host}:{self.port}", tls=tls | more), code=1)
            self.assertIn("the certificate is not trusted", running.text)
        self.send("1", self.remote(url=f"wss://localhost:{self.port}", tls=tls))
        self.until(lambda: self.seen == ["1"])

    def test_a_stop_cancels_a_handshake_that_is_never_answered(self):
        with socket.create_server(("127.0.0.1", self.port)) as silent:
            running = self.host(r=route(self.append("1"), self.remote(connect_timeout="10m")))
            with silent.accept()[0]:
                self.stop(running)


if __name__ == "__main__":
    bridge.main()
