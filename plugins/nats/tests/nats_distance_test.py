"""The JetStream input behind a round trip of 40 ms, observed at the server with nats-py."""

import asyncio
import importlib
import json
import sys
import threading

import bridge
import broker_faults
import servers
from proxy import Proxy
from routes import file, numbers, route

sys.path.append(f"{servers.CACHE}/clients")
nats = importlib.import_module("nats")

BATCH = 20


class Distance(broker_faults.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Nats())

    def setUp(self):
        super().setUp()
        self.lock = threading.Lock()
        self.link = self.enterContext(Proxy())
        self.link.target, self.link.round_trip, self.link.rewrite = self.server.port, 0.04, self.observe
        self.pulls_at_once = self.pending = self.max_pending = self.extensions = self.pulls = self.full_pulls = 0

    def observe(self, piece):
        self.pulls_at_once = max(self.pulls_at_once, piece.count(b'{"batch":'))
        with self.lock:
            self.pending += piece.count(f"MSG {self.name}.all ".encode()) - piece.count(b"+ACK")
            self.max_pending = max(self.max_pending, self.pending)
        self.extensions += piece.count(b"+WPI")
        self.pulls += piece.count(b'{"batch":')
        self.full_pulls += piece.count(b"Exceeds MaxBytes")
        return piece

    def ask(self, request):
        async def connected():
            async with await nats.connect(self.server.url(), connect_timeout=bridge.PATIENCE) as client:
                return await request(client.jetstream(timeout=bridge.PATIENCE))

        return asyncio.run(connected())

    def add_consumer(self, **config):
        self.ask(lambda api: api.add_consumer(self.name, durable_name="d", filter_subject=f"{self.name}.all", **config))

    def consumer(self):
        return self.ask(lambda api: api.consumer_info(self.name, "d"))

    def backlog(self, payloads, **options):
        self.send(payloads, self.server.output(self.name))
        return self.server.input(self.name, url=self.server.url(port=self.link.port), group="d", **{"ack_wait": "30s"} | options)

    def assert_copies(self, source, payloads, **settings):
        running = self.drain(source, file("out"), batch_size=BATCH, **settings)
        self.assertTrue(self.lines() == payloads, "the messages arrive once and in order")
        self.assertEqual(self.consumer().delivered.consumer_seq, len(payloads))
        self.assertNotIn("reconnect", running.text)

    def test_a_fast_route_keeps_several_pulls_open_and_stays_in_order(self):
        self.assert_copies(self.backlog(numbers(2000)), numbers(2000), require=["ordered"])
        self.assertGreater(self.pulls_at_once, 1)

    def test_the_window_stays_within_the_bound_on_duplicates(self):
        self.assert_copies(self.backlog(numbers(1000)), numbers(1000), send_window=1)
        self.assertLessEqual(self.max_pending, 4 * BATCH)  # a full route still fetches one batch, which it has not sent

    def test_the_lag_includes_the_messages_that_arrive_during_its_request(self):
        running = self.resume(self.backlog(numbers(6000)), batch_size=BATCH)
        self.assert_lag_omits_nothing(running, 6000)

    def test_max_in_flight_limits_the_window(self):
        self.assert_copies(self.backlog(numbers(300), max_in_flight=BATCH), numbers(300))
        self.assertEqual(self.pulls_at_once, 1)

    def test_a_consumer_that_allows_one_pull_gets_one(self):
        source = self.backlog(numbers(300))
        self.add_consumer(max_waiting=1)
        self.assert_copies(source, numbers(300))
        self.assertEqual(self.pulls_at_once, 1)

    def test_a_consumer_that_limits_deliveries_gets_one_pull(self):
        source = self.backlog(numbers(600))
        self.add_consumer(max_deliver=3)
        self.assert_copies(source, numbers(600))
        self.assertEqual(self.pulls_at_once, 1)

    def test_messages_that_outgrow_the_open_pulls_arrive(self):
        self.server = self.enterContext(servers.Nats("max_payload: 4000000"))
        self.link.target = self.server.port
        payloads = numbers(1000) + [letter * 3_000_000 for letter in "abcd"] + numbers(100, 1000)
        self.assert_copies(self.backlog(payloads), payloads)

    def test_an_output_that_fills_up_causes_neither_hoarding_nor_redelivery(self):
        source = self.backlog(numbers(2000), ack_wait="3s")
        target = self.server.output(self.name + "full", stream_retention="work_queue", stream_max_messages=1000)
        self.resume(source, target, batch_size=BATCH)
        max_held = 11 * BATCH  # those of the route, and one batch
        self.until(lambda: self.extensions > 5 * max_held)  # three extensions span one ack_wait
        consumer = self.consumer()
        self.assertLessEqual(consumer.num_ack_pending, max_held)
        self.assertEqual(consumer.delivered.consumer_seq, consumer.delivered.stream_seq)

    def test_a_stop_returns_what_was_pulled_ahead(self):
        source = self.backlog(numbers(10_000), ack_wait="10m")
        running = self.resume(source, batch_size=BATCH)
        self.until_delivered(running, "1000")
        self.stop(running)
        self.assert_all(self.lines() + self.received(self.server.input(self.name, group="d")), numbers(10_000))

    def abandon(self, count, *, returns=False, **limits):
        """Another client fetches so many messages, and leaves without acknowledging them."""

        async def fetch(api):
            await api.add_consumer(self.name, durable_name="d", filter_subject=f"{self.name}.all", ack_wait=600, max_ack_pending=10_000)
            reader = await api.pull_subscribe_bind("d", self.name)
            held = []
            while len(held) < count:
                held += await reader.fetch(min(count - len(held), 100), timeout=bridge.PATIENCE)
            for message in held if returns else []:
                await message.nak()
            config = {"durable_name": "d", "ack_policy": "explicit", "ack_wait": 600 * 10**9, "max_ack_pending": 10_000} | limits
            config["filter_subject"] = f"{self.name}.all"
            return json.dumps({"stream_name": self.name, "config": config}).encode()

        async def configure(request):
            async with await nats.connect(self.server.url(), connect_timeout=bridge.PATIENCE) as client:
                return await client.request(f"$JS.API.CONSUMER.DURABLE.CREATE.{self.name}.d", request, timeout=bridge.PATIENCE)

        self.assertNotIn(b'"error"', asyncio.run(configure(self.ask(fetch))).data)

    def test_an_ordered_route_recovers_whole_batches(self):
        source = self.backlog(numbers(3000))
        self.abandon(3000)
        self.drain(source, file("out"), require=["ordered"])
        self.assertEqual(self.lines(), numbers(3000))
        self.assertLess(self.pulls, 30)

    def test_recovery_keeps_the_order_when_a_pull_overflows(self):
        payloads = numbers(100) + [number + "x" * 30_000 for number in numbers(20, 100)] + numbers(200, 120)
        source = self.backlog(payloads)
        self.abandon(300, max_bytes=100_000)
        self.drain(source, file("out"), require=["ordered"])
        self.assertTrue(self.lines() == payloads, "the messages arrive once and in order")
        self.assertEqual(self.full_pulls, 1)

    def test_returned_messages_arrive_once_under_the_consumers_max_bytes(self):
        payloads = [number + "x" * 200 for number in numbers(1500)]
        source = self.backlog(payloads)
        self.abandon(1000, returns=True, max_bytes=100_000)
        running = self.resume(source)
        self.until_delivered(running, payloads[-1])
        self.assertTrue(self.lines() == payloads, "the messages arrive once and in order")

    def test_returned_messages_of_mixed_sizes_arrive_once(self):
        payloads = numbers(100) + [number + "x" * 100_000 for number in numbers(120, 100)] + numbers(100, 220)
        source = self.backlog(payloads)
        self.abandon(300, returns=True)
        running = self.resume(source)
        self.until_delivered(running, payloads[-1])
        self.assertTrue(self.lines() == payloads, "the messages arrive once and in order")

    def pause_midway(self, source):
        running = self.resume(source, batch_size=BATCH)
        self.until_delivered(running, "1000")
        self.command("pause", "r")
        return running

    def test_a_paused_route_leaves_all_but_one_batch_to_a_competitor(self):
        self.pause_midway(self.backlog(numbers(10_000), ack_wait="10m"))
        competitor = {"r": route(self.server.input(self.name, group="d"), file("other"))}
        self.start("run", self.write("other.json", json.dumps({"routes": competitor})), "--state-dir", "other-state")
        self.until(lambda: len(self.lines() + self.lines("other")) >= 10_000 - BATCH)
        self.command("resume", "r")
        self.until(lambda: len(self.lines() + self.lines("other")) >= 10_000)
        self.assertCountEqual(self.lines() + self.lines("other"), numbers(10_000))

    def test_a_consumer_that_delivers_once_gives_up_one_batch_with_a_warning(self):
        source = self.backlog(numbers(10_000))
        self.add_consumer(max_deliver=1)
        running = self.pause_midway(source)
        self.stop(running)
        lost = self.consumer().delivered.stream_seq - len(self.lines())
        self.assertLessEqual(lost, BATCH)
        self.assertIn(f" {lost} unacknowledged messages have reached the max_deliver", running.text)

    def backlog_with_status(self):
        """nats.c takes the second message for the server's "no responders"."""
        source = self.backlog(["before"], ack_wait="1s")
        self.ask(lambda api: api.publish(f"{self.name}.all", b"", headers={"Status": "503"}))
        self.ask(lambda api: api.publish(f"{self.name}.all", b"after"))
        return source

    def test_a_message_that_looks_like_a_status_arrives_in_order(self):
        running = self.resume(self.backlog_with_status(), require=["ordered"])
        self.until(lambda: "after" in self.lines() or self.link.accepted > 3)
        self.assertEqual(list(dict.fromkeys(self.lines())), ["before", "", "after"], running.text)

    def test_a_message_that_looks_like_a_status_needs_no_second_delivery_under_a_limit(self):
        source = self.backlog_with_status()
        self.add_consumer(max_deliver=1, ack_wait=3)
        self.assert_copies(source, ["before", "", "after"])

    def test_a_silent_link_is_reported_with_a_reason(self):
        running = self.resume(self.backlog(numbers(1), connect_timeout="1s"))
        self.until_delivered(running, numbers(1)[0])
        self.link.silence()
        self.until(lambda: running.wait_a_moment() and self.link.accepted > 1)
        self.stop(running)
        self.assertIn(f'stream "{self.name}": JetStream does not respond', running.text)


if __name__ == "__main__":
    bridge.main()
