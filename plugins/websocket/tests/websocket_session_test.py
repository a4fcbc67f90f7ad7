"""Heartbeats, close reasons and handshake queries of the websocket endpoint."""

import contextlib

import bridge
import web
import websocket_test
import websockets
from routes import file, numbers, route

HEARTBEAT = {"message": "ping", "interval": "100ms", "reply": "pong"}


class Session(websocket_test.Case):
    def record(self, *replies):
        """Starts a server that responds to each heartbeat, and returns the list of the messages that it receives."""
        received = []

        async def handle(link):
            with contextlib.suppress(websockets.ConnectionClosed):
                async for message in link:
                    received.append(message)
                    for reply in replies if message == "ping" else ():
                        await link.send(reply)

        self.serve(handle)
        return received

    def test_an_input_sends_heartbeats_and_discards_their_replies(self):
        received = self.record("pong", "event")
        self.host(r=route(self.remote(mode="connect", on_connect=["subscribe"], heartbeat=HEARTBEAT), file("out")))
        self.until(lambda: len(self.lines()) >= 3)
        self.assertEqual((received[:3], self.lines()[:3]), (["subscribe", "ping", "ping"], ["event"] * 3))

    def test_heartbeats_continue_while_the_route_is_blocked(self):
        received = self.record(*["event"] * 100)
        blocked = self.stub(web.Handler.hang)
        source = self.remote(mode="connect", heartbeat=HEARTBEAT, routed_queue_capacity=1)
        self.host(r=route(source, {"http": {"url": blocked.url}}, batch_size=1))
        self.until(lambda: blocked.requests)
        before = len(received)
        self.until(lambda: len(received) >= before + 5)
        self.assertEqual(set(received), {"ping"})

    def test_messages_that_a_stop_leaves_unread_are_lost_unless_a_limit_excludes_them(self):
        arrived = []

        async def feed(link):
            with contextlib.suppress(websockets.ConnectionClosed):
                for payload in numbers(50):
                    await link.send(payload)
                arrived.append(await (await link.ping()))
                await link.wait_closed()

        self.serve(feed)
        stalled = file("out") | {"steps": [{"delay": {"delay": "10m"}}]}
        running = self.host(r=route(self.remote(mode="connect"), stalled, batch_size=1, shutdown_timeout="2s"))
        self.until(lambda: arrived)
        running.process.terminate()
        running.end()
        self.assertEqual(running.ledgers()["r"]["received"] + self.counts(running)["messages_lost"], 50)
        done = self.bridge("transfer", f"ws://127.0.0.1:{self.port}/feed?mode=connect", "first.txt", "--limit", "2")
        self.assertEqual((done.returncode, self.lines("first.txt")), (0, numbers(2)), done.stderr)

    def test_the_heartbeats_of_an_output_confirm_no_message(self):
        received = self.record("pong")
        source = file(self.write("in", "".join(f"{number}\n" for number in numbers(20))))
        target = web.with_steps(self.remote(heartbeat=HEARTBEAT), {"delay": {"delay": "50ms"}})
        self.drain(source, target, batch_size=1, concurrency=1, send_window=1)
        self.assertIn("ping", received)
        self.assertEqual([message for message in received if message != "ping"], numbers(20))

    def test_a_check_neither_takes_nor_sends_a_message(self):
        sessions = []

        async def feed(link):
            with contextlib.suppress(websockets.ConnectionClosed):
                sessions.append([message async for message in link])

        self.serve(feed)
        done = self.check(self.remote(mode="connect"), self.remote(on_connect=["hello"]), "--connect")
        self.assertEqual((done.returncode, "input.websocket: not tried" in done.stdout), (0, True), done.stdout + done.stderr)
        self.until(lambda: sessions)
        self.assertEqual(sessions, [[]])

    def test_a_client_logs_the_reason_of_a_close(self):
        async def refuse(link):
            await link.close(1008, "invalid api\nkey")

        self.serve(refuse)
        running = self.host(r=route(self.remote(mode="connect"), file("out")))
        running.wait_for("code 1008")
        self.stop(running)
        self.assertIn("code 1008: invalid api key", running.text)

    def test_a_server_keeps_the_query_and_masks_its_credentials(self):
        self.listen(web.envelopes(), keep_names=["sig"])
        link = self.dial("/x?device=17&token=secret&sig=kept")
        self.wait(lambda: link.send("1"))
        self.until(self.lines)
        metadata = self.messages()[0]["metadata"]
        self.assertEqual((metadata["ws_path"], metadata.get("ws_query")), ("/x", "device=17&token=***&sig=kept"))


if __name__ == "__main__":
    bridge.main()
