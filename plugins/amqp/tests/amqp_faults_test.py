"""RabbitMQ under retention, dead connections and full queues, with pika at the other end."""

import json
import struct

import pika

import bridge
import broker_faults
import proxy
import servers
from routes import file, numbers, route


class Rabbit(broker_faults.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Rabbit.shared())

    def setUp(self):
        super().setUp()
        self.client = self.enterContext(pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", self.server.port, heartbeat=0)))
        self.channel = self.client.channel()
        self.channel.confirm_delivery()
        self.stream = self.server.input(self.name, queue_type="stream", max_in_flight=5)

    def publish(self, payloads):
        for payload in payloads:
            self.channel.basic_publish("", self.name, payload.encode())

    def create_stream(self, payloads, limits=None):
        self.channel.queue_delete(self.name)
        self.channel.queue_declare(self.name, durable=True, arguments={"x-queue-type": "stream"} | (limits or {}))
        self.publish(payloads)

    def first_offset(self):
        with self.client.channel() as channel:
            channel.basic_qos(prefetch_count=1)
            offsets = []
            channel.basic_consume(
                self.name, lambda *delivery: offsets.append(delivery[2].headers["x-stream-offset"]), arguments={"x-stream-offset": "first"}
            )
            self.until(lambda: self.client.process_data_events() or offsets)
            return offsets[0]

    def test_retention_overtakes_a_connected_reader(self):
        self.create_stream(["first"], {"x-max-length-bytes": 20_000, "x-stream-max-segment-size-bytes": 5000})
        running = self.resume(self.stream)
        self.until_delivered(running, "first")
        self.command("pause", "r")
        self.publish([number.ljust(1000) for number in numbers(100)] + ["last"])
        self.until(lambda: self.first_offset() > 70)
        self.command("resume", "r")
        self.until_delivered(running, "last")
        self.stop(running)
        self.assertEqual(self.counts(running)["source_gaps"], 1)
        lost = 102 - len(self.lines())
        self.assertIn(self.counts(running)["messages_missed"], range(lost, lost + 25), "each segment uses one offset for itself")

    def test_a_recreated_stream_is_reported_whether_it_is_longer_or_shorter(self):
        self.create_stream(numbers(5))
        self.assertEqual(self.drain_again(self.stream), (numbers(5), {}))
        for payloads in (numbers(8, 10), numbers(2, 20)):
            self.create_stream(payloads)
            self.assertEqual(self.drain_again(self.stream), (payloads, {"source_gaps": 1}))
        self.assertEqual(self.drain_again(self.stream), ([], {}))

    def test_a_position_without_a_fingerprint_is_adopted(self):
        self.create_stream(numbers(5))
        self.drain_again(self.stream)
        self.assertEqual(self.state_file("stream-*").read_text()[:32], "offset 5".ljust(31) + "\n")
        self.state_file("stream-*").write_text("offset 3".ljust(31) + "\n")
        self.assertEqual(self.drain_again(self.stream), (numbers(2, 3), {}))

    def test_checkpoint_shows_sets_and_resets_the_offset(self):
        self.send(numbers(500), self.server.output(self.name, queue_type="stream"), require=["ordered"])
        self.assertEqual(self.drain_again(self.stream), (numbers(500), {}))
        self.assertIn("offset 500", self.checkpoint("show"))
        self.assert_damage_stops_the_route(self.stream, "stream-*")
        self.assertIn("offset N", self.checkpoint("set", "--to", "soon", code=1))
        self.checkpoint("set", "--to", "498")
        self.assertEqual(self.drain_again(self.stream), (numbers(2, 498), {}))
        self.checkpoint("reset")
        self.assertNotIn("offset", self.checkpoint("show"))

    def test_an_ordered_route_waits_for_the_messages_of_an_old_connection(self):
        self.channel.queue_declare(self.name, durable=True)
        self.publish(numbers(30))
        self.channel.basic_qos(prefetch_count=10)
        self.channel.basic_consume(self.name, lambda *_: None)
        source = self.server.input(self.name, url=self.server.url() + "?heartbeat=60")
        running = self.resume(source, require=["ordered"])
        self.until(lambda: running.wait_a_moment() and ("to keep the order" in running.text or self.lines()))
        with self.assertRaises(pika.exceptions.ChannelClosedByBroker):
            self.channel.queue_declare(self.name + "-absent", passive=True)
        self.until(lambda: len(self.lines()) >= 30)
        self.assertEqual(self.lines(), numbers(30))
        self.assertIn("not ordered", self.check(source, file("out")).stdout)

    def hold_two_of_five(self):
        self.channel.queue_declare(self.name, durable=True)
        self.publish(numbers(5))
        self.channel.basic_qos(prefetch_count=2)
        self.channel.basic_consume(self.name, lambda *_: None)

    def test_a_replica_without_pending_first_does_not_wait(self):
        self.hold_two_of_five()
        self.assert_competes(self.server.input(self.name, pending_first=False), numbers(3, 2))

    def test_a_replica_waits_for_a_live_competitor_only_once(self):
        self.hold_two_of_five()
        for heartbeat, waits in ((1, True), (600, False)):
            running = self.resume(self.server.input(self.name, url=f"{self.server.url()}?heartbeat={heartbeat}"), require=["ordered"])
            self.publish([f"last {heartbeat}"])
            self.until_delivered(running, f"last {heartbeat}")
            self.stop(running)
            self.assertEqual("to keep the order" in running.text, waits)
            self.assertRegex(running.text, "has another consumer.*pending_first: false")

    def test_a_queue_that_is_deleted_between_runs_is_one_gap(self):
        source = self.server.input(self.name, create=True)
        self.assertEqual(self.drain_again(source), ([], {}))
        self.publish(["lost"])
        self.channel.queue_delete(self.name)
        self.assertEqual(self.drain_again(source), ([], {"source_gaps": 1}))
        self.assertEqual(self.drain_again(source), ([], {}))
        self.state_file("source-*").write_text("damaged")
        self.channel.queue_delete(self.name)
        self.assertEqual(self.drain_again(source), ([], {"source_gaps": 1}))

    def test_the_consumer_timeout_of_a_quorum_queue_is_no_gap(self):
        """RabbitMQ 4.3 sends basic.cancel and requeues the messages. Here that frame takes the place of a delivery."""
        method = struct.pack(">HHB1sB", 60, 30, 1, b"2", 1)
        cancels = [struct.pack(">BHI", 1, 1, len(method)) + method + b"\xce"]

        def replace_delivery(data):
            """One piece can also have the frames before the delivery."""
            start = data.find(struct.pack(">HH", 60, 60)) - 7
            return data[:start] + cancels.pop() if cancels and start >= 0 else data

        link = self.enterContext(proxy.Proxy())
        link.target, link.rewrite = self.server.port, replace_delivery
        self.channel.queue_declare(self.name, durable=True, arguments={"x-queue-type": "quorum"})
        running = self.until_state(self.resume(self.server.input(self.name, url=self.server.url(port=link.port))))
        self.until(lambda: self.channel.queue_declare(self.name, passive=True).method.consumer_count == 1)
        self.publish(["kept"])
        self.until_delivered(running, "kept")
        self.stop(running)
        self.assertIn("consumer timeout", running.text)
        self.assertEqual(self.counts(running), {})

    def test_a_queue_that_another_client_recreates_at_once_is_one_gap(self):
        self.channel.queue_declare(self.name, durable=True)
        self.publish(["old"])
        running = self.resume(self.server.input(self.name))
        self.until_delivered(running, "old")
        self.channel.queue_delete(self.name)
        self.channel.queue_declare(self.name, durable=True)
        self.publish(["new"])
        self.until_delivered(running, "new")
        self.stop(running)
        self.assertEqual(self.counts(running), {"source_gaps": 1})

    def test_queue_arguments_that_lose_messages_are_named(self):
        limits = {"x-expires": 600_000, "x-message-ttl": 500_000, "x-max-length": 50}
        for remedy, count in (({}, 3), ({"x-overflow": "reject-publish"}, 2), ({"x-dead-letter-exchange": "failed"}, 1)):
            queue = self.server.input(f"{self.name}-{count}", queue_arguments=limits | remedy)
            for log in (self.send(["x"], queue, require=["at_least_once"]).text, self.drain(queue, None).text):
                named = [name for name, limit in limits.items() if f"has {name}: {limit}, so" in log]
                self.assertEqual(named, list(limits)[:count], log)

    def test_at_least_once_reports_the_limits_of_an_existing_queue(self):
        limits = {"x-message-ttl": 500_000, "x-max-length": 50}
        for remedy, count in (({}, 2), ({"x-overflow": "reject-publish"}, 1), ({"x-dead-letter-exchange": "5"}, 0)):
            name = f"{self.name}-{count}"
            self.channel.queue_declare(name, durable=True, arguments=limits | remedy)
            for ends in ((self.append(["x"]), self.server.output(name)), (self.server.input(name), None)):
                log = self.drain(*ends, require=["at_least_once"]).text
                self.assertEqual([key for key, limit in limits.items() if f"has {key}: {limit}, so" in log], list(limits)[:count], log)

    def test_an_expired_message_is_a_dead_letter_unless_it_has_its_own_expiration(self):
        self.channel.queue_declare(self.name, durable=True)
        past = {"expiry": "2001-01-01T00:00:00Z"}
        rows = {"expired": past, "restored": {"amqp.expiration": "3600000"} | past}
        self.append(json.dumps({"message_id": 1, "payload": payload, "metadata": metadata}) for payload, metadata in rows.items())
        running = self.drain(file("in", format="envelope_text"), self.server.output(self.name), code=3)
        (letter,) = self.dead_letters(running)
        self.assertIn("expired at 2001-01-01T00:00:00Z", letter["error"])
        self.assertEqual(self.received(self.server.input(self.name)), ["restored"])

    def test_a_check_adds_no_binding_to_the_queue_of_a_running_route(self):
        source = self.server.input(self.name, exchange=self.name, exchange_type="topic", bindings=["old"])
        running = self.resume(source)
        self.until_state(running)
        self.until(lambda: self.channel.queue_declare(self.name, passive=True).method.consumer_count == 1)
        for change in ({"bindings": ["new"]}, {"resume": False}):
            done = self.check({"amqp": source["amqp"] | change}, None, "--connect")
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        for key in ("new", "old"):
            self.channel.basic_publish(self.name, key, key.encode())
        self.until_delivered(running, "old")
        self.assertEqual(self.lines(), ["old"])

    def test_check_connect_reports_what_it_creates(self):
        source = self.server.input(self.name, exchange=self.name, exchange_type="topic", bindings=["#"])
        created = (f"the queue '{self.name}'", f"the exchange '{self.name}'", f"the queue '{self.name}-out'")
        self.assert_reports_creating(source, self.server.output(self.name + "-out"), *created)

    def test_a_full_queue_blames_no_message(self):
        queue = self.server.input(self.name, queue_arguments={"x-max-length": 20, "x-overflow": "reject-publish"})
        writer = self.host("--drain", r=route(self.append(numbers(100)), queue, max_deliveries=1))
        self.assertTrue(writer.wait_for("basic.nack"))
        self.resume(queue)
        self.assertEqual((writer.end(), len(self.dead_letters(writer))), (0, 0))
        self.until(lambda: len(self.lines()) >= 100)
        self.assert_all(self.lines(), numbers(100))

    def test_a_deleted_queue_is_declared_again_by_either_side(self):
        writer = self.until_state(self.host(r=route(self.append([]), self.server.output(self.name))))
        self.channel.queue_delete(self.name)
        self.append(["x"])
        self.until(lambda: self.status(writer)["delivered"] == 1)
        reader = self.resume(self.server.input(self.name, create=True))
        self.until_delivered(reader, "x")
        self.channel.queue_delete(self.name)
        self.assertTrue(reader.wait_for("is declared again"))
        self.stop(reader)
        self.assertEqual(self.counts(reader), {"source_gaps": 1})


if __name__ == "__main__":
    bridge.main()
