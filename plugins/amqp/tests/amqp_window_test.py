"""The adaptive prefetch count of an amqp input, 40 ms away from RabbitMQ."""

import json
import re
import time

import pika

import bridge
import broker_faults
import proxy
import servers
import web
from routes import file

BASIC_QOS = re.compile(rb"\x01\x00\x01\x00\x00\x00\x0b\x00\x3c\x00\x0a\x00{4}(..)\x00\xce", re.DOTALL)
BASIC_REJECT = b"\x01\x00\x01\x00\x00\x00\x0d\x00\x3c\x00\x5a"


def joined(source, count, timeout="1s"):
    return source | {"steps": [{"weak_join": {"group_by": "key", "expected_count": count, "timeout": timeout}}]}


def slow_from(number, delay_ms):
    slow = file("slow") | {"steps": [{"delay": {"delay": f"{delay_ms}ms"}}]}
    return {"switch": {"when": [{"if": f"n >= {number}", "to": slow}], "default": file("out")}}


class Window(broker_faults.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Rabbit.shared())

    def setUp(self):
        super().setUp()
        self.client = self.enterContext(pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", self.server.port, heartbeat=0)))
        self.channel = self.client.channel()
        self.addCleanup(self.channel.queue_delete, self.name)
        self.prefetch_counts = []
        self.has_asked_for_type = self.has_rejected = False
        self.link = self.enterContext(proxy.Proxy())
        self.link.target, self.link.round_trip, self.link.rewrite = self.server.port, 0.04, self.record_prefetch

    def record_prefetch(self, data):
        self.prefetch_counts += [int.from_bytes(count) for count in BASIC_QOS.findall(data)]
        self.has_asked_for_type |= b"classic" in data
        self.has_rejected |= BASIC_REJECT in data
        return data

    def fill(self, count, queue_type="classic", arguments=None, **properties):
        self.channel.queue_declare(self.name, durable=True, arguments={"x-queue-type": queue_type} | (arguments or {}), **properties)
        payloads = [json.dumps({"n": number}) for number in range(count)]
        self.send(payloads, self.server.output(self.name, create=False))
        return payloads

    def source(self, **options):
        return self.server.input(self.name, url=self.server.url(port=self.link.port), **options)

    def queue(self):
        return self.channel.queue_declare(self.name, passive=True).method

    def assert_drains(self, payloads, source, **settings):
        self.assertTrue(self.drain_again(source, **settings) == (payloads, {}))
        self.assertEqual(self.link.accepted, 1)

    def test_it_grows_on_a_quorum_queue_without_a_redelivery(self):
        payloads = self.fill(6000, "quorum")
        self.assert_drains(payloads, self.source(queue_type="quorum", create=True), max_deliveries=1)
        self.assertGreater(max(self.prefetch_counts), 100)
        self.assertEqual(self.received(self.source()), [])

    def test_it_grows_on_a_stream_without_a_duplicate(self):
        self.assert_drains(self.fill(12_000, "stream"), self.source(), require=["ordered"])
        self.assertGreater(max(self.prefetch_counts), 100)

    def test_growing_does_not_delete_an_auto_delete_queue(self):
        self.assert_drains(self.fill(6000, auto_delete=True), self.source(queue_type="classic"), require=["ordered"])
        self.assertGreater(max(self.prefetch_counts), 100)

    def test_it_stays_within_the_bound_on_duplicates(self):
        self.assert_drains(self.fill(4000), self.source(), batch_size=50, send_window=1)
        self.assertEqual(max(self.prefetch_counts), 150)

    def test_a_configured_count_is_obeyed(self):
        self.assert_drains(self.fill(1500), self.source(max_in_flight=100))
        self.assertEqual(self.prefetch_counts, [100])

    def test_an_ordered_route_keeps_one_consumer_on_a_quorum_queue(self):
        self.assert_drains(self.fill(1500, "quorum"), self.source(), require=["ordered"])
        self.assertEqual(self.prefetch_counts, [100])

    def test_a_single_active_consumer_keeps_its_role(self):
        payloads = self.fill(1500, "quorum", {"x-single-active-consumer": True})
        self.assert_drains(payloads, self.source(queue_type="quorum"))
        self.assertEqual(max(self.prefetch_counts), 100)

    def test_a_stalled_route_leaves_the_backlog_to_others(self):
        self.fill(1000)
        self.stall(self.source(), 1)
        self.until(lambda: self.queue().message_count == 900)

    def test_it_shrinks_after_a_sudden_slowdown_and_a_stop_loses_nothing(self):
        payloads = self.fill(9000, "quorum")
        running = self.resume(self.source(), slow_from(5000, 300), batch_size=50, send_window=1)
        self.until(lambda: self.lines("slow") and max(self.prefetch_counts) > 100 and self.prefetch_counts[-1] == 100)
        self.until(lambda: self.queue().consumer_count == 1 and 9000 - self.queue().message_count - len(self.lines("out", "slow")) <= 100)
        self.stop(running)
        self.assertEqual(self.link.accepted, 1)
        self.assert_all(self.lines("out", "slow") + self.received(self.source()), payloads)

    def test_a_stop_after_a_sudden_slowdown_finishes_the_window_without_repeats(self):
        self.stop_after_slowdown()

    def test_also_in_an_isolated_route(self):
        self.stop_after_slowdown(isolate=True)

    def stop_after_slowdown(self, **settings):
        payloads = self.fill(3000)
        seen, pause = [], [0.2]

        def respond(handler):
            seen.append(handler.seen.body.decode())
            time.sleep(pause[0])
            handler.reply()

        stub = web.Stub(respond)
        self.addCleanup(stub.close)
        slow = {"http": {"url": stub.url, "concurrency": 4}}
        target = {"switch": {"when": [{"if": "n >= 1000", "to": slow}], "default": file("out")}}
        running = self.resume(self.source(max_in_flight=500), target, batch_size=50, send_window=32, **settings)
        self.until(lambda: seen and self.status(running)["in_flight"] > 250)
        running.process.terminate()
        beyond_timeout = len(seen) + 220
        self.until(lambda: len(seen) >= beyond_timeout or running.process.poll() is not None)
        pause[0] = 0
        self.assertEqual(running.end(), 0, running.text)
        self.assert_all(self.lines() + seen + self.received(self.source()), payloads)

    def test_a_stall_after_a_fast_phase_keeps_little_more_than_the_route_has_taken(self):
        self.fill(20_000)
        running = self.resume(self.source(), slow_from(10_000, 600_000))
        self.until(lambda: len(self.lines()) > 9000)
        self.assertGreater(max(self.prefetch_counts), 200)

        def only_prefetched():
            status = self.status(running)
            return 20_000 - self.queue().message_count - status["delivered"] - status["in_flight"]

        self.until(lambda: only_prefetched() <= 200)
        self.assertLessEqual(self.status(running)["in_flight"], 512 * (8 + 2))

    def test_a_pause_returns_the_excess_to_a_classic_queue_in_order(self):
        payloads = self.fill(30_000)
        running = self.resume(self.source(queue_type="classic"), require=["ordered"], max_deliveries=1)
        self.until(lambda: max(self.prefetch_counts, default=0) > 500)
        self.command("pause", "r")
        self.until(lambda: self.prefetch_counts[-1] == 100 and self.queue().message_count + len(self.lines()) == 29_900)
        self.command("resume", "r")
        self.until(lambda: len(self.lines()) >= len(payloads))
        self.stop(running)
        self.assertTrue(self.lines() == payloads)
        self.assertEqual(self.link.accepted, 1)

    def test_a_pause_neither_counts_a_delivery_nor_deletes_the_queue(self):
        for properties in ({"queue_type": "quorum"}, {"auto_delete": True}):
            self.prefetch_counts.clear()
            self.write("out", "")
            payloads = self.fill(15_000, **properties)
            running = self.resume(self.source(), max_deliveries=1)
            self.until(lambda: max(self.prefetch_counts, default=0) > 500)
            self.has_asked_for_type = False
            self.command("pause", "r")
            self.until(lambda: self.has_asked_for_type)
            self.command("resume", "r")
            self.until(lambda: len(self.lines()) >= 15_000)
            self.stop(running)
            self.assertTrue(self.lines() == payloads)
            self.assertFalse(self.has_rejected)
            self.channel.queue_delete(self.name)

    def test_a_join_is_refused_if_a_group_exceeds_the_count(self):
        for source in (self.source(), {"sequence": {"endpoints": [self.source()]}}):
            result = self.check(joined(source, 101), None)
            self.assertIn("hold more unsettled messages", result.stdout + result.stderr)
        self.fill(300)
        source = joined(self.source(max_in_flight=150), 150, timeout="10m")
        source["steps"].insert(0, {"metadata": {"set": {"key": "all"}}})
        groups = self.received(source)
        self.assertEqual([len(json.loads(group)) for group in groups], [150, 150])

    def test_a_join_warns_if_open_groups_use_up_the_count(self):
        self.fill(0)
        for number in range(150):
            self.channel.basic_publish("", self.name, "{}", pika.BasicProperties(headers={"key": str(number)}))
        self.until(lambda: self.queue().message_count == 150)
        running = self.resume(joined(self.source(), 2), None, "--drain")
        self.assertEqual(running.end(), 0, running.text)
        self.assertIn("groups are timing out while no more messages can be read", running.text)

    def test_a_crash_returns_the_messages_of_a_replaced_consumer(self):
        payloads = self.fill(7000, "quorum")
        running = self.resume(self.source(), slow_from(5000, 600), batch_size=50, send_window=1)
        self.until(lambda: self.lines("slow") and max(self.prefetch_counts) > 100 and self.prefetch_counts[-1] == 100)
        running.close()
        self.until(lambda: self.queue().consumer_count == 0)
        self.assert_all(self.lines("out", "slow") + self.received(self.source()), payloads, most_repeats=150)

    def test_large_messages_behind_small_ones_stay_at_the_broker(self):
        self.fill(3000, "quorum")
        self.send([json.dumps({"n": 3000, "text": "x" * 200_000})] * 300, self.server.output(self.name, create=False))
        running = self.resume(self.source(), slow_from(3000, 100), max_in_flight_bytes="2 MiB")
        self.until(lambda: self.status(running).get("delivered", 0) > 3050)
        self.assertLess(self.memory_of(running), 40 << 10)


if __name__ == "__main__":
    bridge.main()
