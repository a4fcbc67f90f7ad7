"""amqp against RabbitMQ."""
import datetime
import decimal
import json
import struct
import time
from unittest import mock

import pika

import bridge
import bridging
import contract
import proxy
import routes
import servers
from routes import LONG, file, numbers, route


class Wire(bytes):
    """A field as it stands in a frame: pika chooses the width of a number itself."""


class Amqp(contract.Contract, routes.Case):
    forbidden_values = ("a.b", "#", "*")

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Rabbit("max_message_size = 2000000"))

    def subscriber(self, number):
        return self.server.input(self.name, resume=False)

    def asker(self, **more):
        return self.server.output(self.name, subscribe_mode=True, **more)

    def channel(self):
        channel = self.enterContext(pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", self.server.port, heartbeat=0))).channel()
        channel.confirm_delivery()
        return channel

    def test_C025_what_is_unroutable_fails_until_something_is_bound(self):
        channel = self.channel()
        channel.exchange_declare(self.name)
        running = self.host("--drain", r=route(self.append(numbers(3)), self.server.output(self.name, exchange=self.name)))
        self.assertTrue(running.wait_for(f'312 NO_ROUTE: exchange "{self.name}", routing key "{self.name}"'))
        self.assertEqual(self.status(running)["delivered"], 0)
        channel.queue_bind(self.name, self.name)
        self.assertEqual(running.end(), 0, running.text)
        self.assert_all(self.received(self.server.input(self.name)), numbers(3))

    def test_C027_tags_of_a_closed_connection_never_reach_the_next(self):
        self.send(numbers(30), self.server.output(self.name))
        self.host(r=route(self.server.input(self.name, max_in_flight=10), self.scripted(*[{"delay_ms": 5000}] * 10), batch_size=1, send_window=10))
        self.until(self.sends)
        self.server.control("close_all_connections", "test")
        self.until(lambda: len({payload for _, payload in self.sends()}) == 30)
        channel = self.channel()
        self.until(lambda: channel.queue_declare(self.name, passive=True).method.consumer_count == 1)
        self.assert_all([payload for _, payload in self.sends()], numbers(30), most_repeats=10)
        self.assertNotIn("unknown delivery tag", self.server.log())

    def test_a_single_active_consumer_preserves_order_while_an_old_connection_holds_messages(self):
        queue = self.server.input(self.name, queue_arguments={"x-single-active-consumer": True})
        self.send(numbers(30), queue)
        old = self.channel()
        old.basic_qos(prefetch_count=10)
        old.basic_consume(self.name, lambda *_: None)
        self.until(lambda: old.queue_declare(self.name, passive=True).method.message_count == 20)
        self.host(r=route(queue, file("out")))
        self.until(lambda: old.queue_declare(self.name, passive=True).method.consumer_count == 2)
        with self.assertRaises(pika.exceptions.ChannelClosedByBroker):  # close() would cancel the consumer before its messages are requeued
            old.queue_declare(self.name + "-absent", passive=True)
        self.until(lambda: len(self.lines()) >= 30)
        self.assertEqual(self.lines(), numbers(30))

    def test_C028_a_queue_of_other_arguments_is_named_and_can_be_taken_as_it_is(self):
        self.channel().queue_declare(self.name, durable=True, arguments={"x-message-ttl": 600000})
        running = self.host("--drain", r=route(self.server.input(self.name, queue_type="classic", create=True), None),
                            w=route(self.append(["x"]), self.server.output(self.name, create=False)))
        self.assertEqual(running.end(), 1)
        self.assertRegex(running.text, f"x-message-ttl' for queue '{self.name}'.*received none but current is.*600000.*create: false")
        self.assertEqual(self.received(self.server.input(self.name)), ["x"])

    def test_C030_heartbeats_go_on_while_the_output_takes_long(self):
        heartbeat, stall = (5, 50000) if LONG else (1, 5000)
        self.send(["x"], self.server.output(self.name))
        running = self.drain(self.server.input(self.name, url=f"{self.server.url()}?heartbeat={heartbeat}"), self.scripted({"delay_ms": stall}))
        self.assert_delivered(running.ledgers()["r"], 1)
        self.assertEqual(self.received(self.server.input(self.name)), [])

    def test_C031_all_types_of_headers_go_through(self):
        channel, encode, decode = self.channel(), pika.data.encode_value, pika.data.decode_value
        channel.exchange_declare(self.name, "fanout")
        for queue in (self.name, self.name + "-copy"):
            channel.queue_declare(queue, durable=True)
            channel.queue_bind(queue, self.name)
        channel.queue_declare(self.name + "-first", arguments={"x-dead-letter-exchange": self.name, "x-message-ttl": 0})
        headers = {"void": None, "bool": True, "i8": Wire(b"b\xff"), "i16": Wire(b"s\xff\xfe"), "i32": -3, "i64": Wire(b"l" + struct.pack(">q", -4)),
                   "double": Wire(b"d" + struct.pack(">d", 0.1)), "time": datetime.datetime(2020, 1, 2), "bytes": b"\xff\0", "priority": "a header",
                   "decimal": decimal.Decimal("1.25"), "table": {"a": {"b": "c"}, b"\xff": "d"}, "array": [None, None]}
        properties = pika.BasicProperties(headers=headers, expiration="60000", priority=5, timestamp=1700000000, type="t", delivery_mode=2, message_id="m", app_id="a")
        with mock.patch("pika.data.encode_value", lambda pieces, value: pieces.append(value) or len(value) if isinstance(value, Wire) else encode(pieces, value)):
            channel.basic_publish(self.name, "", b"straight", properties)
            channel.basic_publish("", self.name + "-first", b"dead once", properties)
        self.until(lambda: channel.queue_declare(self.name, passive=True).method.message_count == 2)
        self.drain(self.server.input(self.name), {"fanout": [self.server.output(self.name + "-out"), file("out", format="envelope_text")]})
        with mock.patch("pika.data.decode_value", lambda data, at: (data[at:(end := decode(data, at)[1])], end)):
            for _ in range(2):
                self.assertEqual(vars(channel.basic_get(self.name + "-out", True)[1]), vars(channel.basic_get(self.name + "-copy", True)[1]))
        texts = json.loads(self.lines()[1])["metadata"]
        self.assertEqual([texts["amqp.header.priority" if name == "priority" else name] for name in headers],
                         ["", "true", "-1", "-2", "-3", "-4", "0.1", "2020-01-02T00:00:00Z", "/wA=", "a header", "125e-2", '{"a":{"b":"c"},"/w==":"d"}', "[null,null]"])
        self.assertEqual(json.loads(texts["x-death"])[0]["reason"], "expired")

    def test_C033_a_message_that_always_fails_starves_nobody(self):
        self.send(["bad"] + numbers(5), self.server.output(self.name))
        running = self.drain(self.server.input(self.name, max_in_flight=1), self.scripted(*[{"answer": "again"}] * 5), max_deliveries=5)
        self.assertEqual([payload for _, payload in self.sends()], ["bad"] * 5 + numbers(5))
        self.assertGreater(self.sends()[4][0] - self.sends()[0][0], 500)
        self.assertEqual(([letter["attempts"] for letter in self.dead_letters(running)], running.ledgers()["r"]["received"]), ([5], 6))

    def test_CC_routes_nothing_again_and_headers_that_the_broker_has_enlarged_are_read(self):
        (source, _), channel = self.prepare(), self.channel()
        channel.basic_publish("", self.name, b"once", pika.BasicProperties(headers={"CC": [self.name]}))
        self.assert_delivered(self.drain(source, self.server.output(self.name + "-out")).ledgers()["r"], 1)
        channel.queue_declare(self.name + "-first", arguments={"x-dead-letter-exchange": "", "x-dead-letter-routing-key": self.name, "x-message-ttl": 0})
        channel.basic_publish("", self.name + "-first", b"large", pika.BasicProperties(headers={"h": "x" * 131000}))
        self.until(lambda: channel.queue_declare(self.name, passive=True).method.message_count == 1)
        self.assertEqual(self.received(source), ["large"])

    def test_on_error_reject_uses_the_dead_letters_of_the_broker(self):
        dead, _ = self.prepare(self.name + "-dead")
        self.channel().queue_declare(self.name, arguments={"x-dead-letter-exchange": "", "x-dead-letter-routing-key": self.name + "-dead"})
        self.send(numbers(3), self.server.output(self.name, create=False))
        self.drain(self.server.input(self.name), self.scripted({}, {"answer": "refused"}), on_error="reject")
        self.assertEqual(self.received(dead), ["1"])

    def test_what_is_too_large_fails_alone(self):
        rows = [("a", {"priority": "999", "amqp.expiration": "soon", "CC": "x"}), ("x" * 2000001, {}), ("h", {"h": "x" * 140000}), ("b", {})]
        self.append(json.dumps({"message_id": n + 1, "payload": payload, "metadata": metadata}) for n, (payload, metadata) in enumerate(rows))
        running = self.drain(file("in", format="envelope_text"), self.server.output(self.name))
        self.assertRegex("|".join(sorted(letter["error"] for letter in self.dead_letters(running))), r"^2000001 bytes.*\(2000000\)\|its headers exceed[^|]*$")
        self.assert_all(self.received(self.server.input(self.name)), ["a", "b"], most_repeats=1)

    def test_a_size_limit_is_forgotten_with_the_connection_that_followed_it(self):
        def set_limit(size):
            self.server.control("eval", f"application:set_env(rabbit, max_message_size, {size}), persistent_term:put(max_message_size, {size}).")

        running = self.host(r=route(self.append(["x" * 2000001]), self.server.output(self.name)))
        self.until(lambda: self.status(running).get("dead_lettered") == 1)
        self.addCleanup(set_limit, 2000000)
        set_limit(3000000)
        old = set(self.server.control("list_connections", "name").splitlines())
        self.server.control("close_all_connections", "test")
        self.until(lambda: old.isdisjoint(self.server.control("list_connections", "name").splitlines()))
        self.append(["y" * 2000001])
        self.until(lambda: (status := self.status(running))["delivered"] + status["dead_lettered"] == 2)
        self.assertEqual(self.status(running)["delivered"], 1)

    def test_a_broker_without_disk_holds_the_route_up_and_no_stop(self):
        lines = [f"{n:0100000}" for n in range(200)]
        self.server.control("set_disk_free_limit", "1000000GB")
        try:
            running = self.host(r=route(self.append(lines), self.server.output(self.name), shutdown_timeout="5s"))
            self.until(lambda: "low on disk" in (self.status(running).get("cause") or ""))
            self.stop(running, code=1)
            self.assertEqual(running.ledgers()["r"]["state"], "stopped", running.text)
        finally:
            self.server.control("set_disk_free_limit", "50MB")
        self.drain(self.append([]), self.server.output(self.name))
        self.assert_all(self.received(self.server.input(self.name)), lines, most_repeats=200)

    def drain_in_one_state(self, source, **more):
        self.write("received", "")
        config = self.write("kept.json", json.dumps({"routes": {"r": route(source, file("received"), **more)}}))
        done = self.bridge("run", config, "--drain", "--state-dir", "kept")
        self.assert_ended(done)
        return self.lines("received")

    def test_M02_a_stop_costs_one_delivery_and_the_count_reaches_max_deliveries(self):
        source, channel = self.server.input(self.name, queue_type="quorum"), self.channel()
        self.send(["x"], self.server.output(self.name, queue_type="quorum"))
        for _ in range(3):
            self.write("script.log", "")
            running = self.host(r=route(source, self.scripted(*[{"answer": "again"}] * 1000)))
            self.until(self.sends)
            self.stop(running, code=1)
        self.assertIn("has been delivered 2 times before", running.text)
        self.write("script.log", "")
        running = self.drain(source, self.scripted(*[{"answer": "again"}] * 1000), max_deliveries=5)
        self.assertEqual((len(self.sends()), len(self.dead_letters(running))), (2, 1))
        self.until(lambda: channel.queue_declare(self.name, passive=True).method.message_count == 0)

    def test_M04_F03_a_stream_is_read_from_its_beginning_and_resumed(self):
        self.channel().queue_declare(self.name, durable=True, arguments={"x-queue-type": "stream"})
        source, target = self.server.input(self.name), self.server.output(self.name, create=False)
        for first in (0, 250):
            self.send(numbers(250, first), target)
            self.assertEqual(self.drain_in_one_state(source, require=["at_least_once"]), numbers(250, first))
        self.assertEqual(self.received(self.server.input(self.name, queue_type="stream", start=497)), numbers(3, 497))

    def test_M04_a_stream_from_latest_misses_nothing_that_follows_its_first_run(self):
        source, target = self.server.input(self.name, queue_type="stream", start="latest"), self.server.output(self.name, queue_type="stream")
        self.send(["old"], target)
        time.sleep(1)  # the stored time has whole seconds
        self.assertEqual(self.drain_in_one_state(source), [])
        self.send(["new"], target)
        self.assertEqual(self.drain_in_one_state(source), ["new"])

    def test_M15_without_mandatory_an_unroutable_message_is_not_retried(self):
        target = self.server.output(self.name, queue=None, exchange=self.name, exchange_type="topic", routing_key="k", mandatory=False)
        running = self.send(["x"], target)
        self.assert_delivered(running.ledgers()["r"], 1)
        self.assertIn("at most once (output.amqp does not confirm delivery because mandatory is false)", running.text)

    def test_M19_any_frame_max_connects(self):
        for size in (0, 4096):
            self.send(["x" * 20000], self.server.output(self.name, url=f"{self.server.url()}?frame_max={size}"))
        self.assertEqual(len(self.received(self.server.input(self.name))), 2)

    @routes.only_newest(servers.Rabbit)
    def test_M19_a_broker_without_transient_queues_gets_a_durable_one(self):
        server = self.enterContext(servers.Rabbit("deprecated_features.permit.transient_nonexcl_queues = false"))
        self.send(["x"], server.output(self.name, persistent=False))
        self.assertEqual(self.received(server.input(self.name, persistent=False)), ["x"])

    def test_F02_an_input_binds_its_queue(self):
        channel = self.channel()
        channel.exchange_declare(self.name, "topic", durable=True)
        source = self.server.input(self.name, exchange=self.name, bindings=["order.#", "refund.*"], queue_arguments={"x-max-priority": 3})
        self.assertEqual(self.received(source), [])
        lines = bridging.orders("order", "stock", "refund")
        running = self.send(lines, self.server.output(self.name, queue=None, exchange=self.name, routing_key="${payload:app}.created"))
        self.assertIn('routing key "stock.created"', self.dead_letters(running)[0]["error"])
        self.assertEqual(self.received(source), [lines[0], lines[2]])
        done = self.check(self.server.input(self.name + "-2", exchange="none", bindings=["a"]), None, "--connect")
        self.assertEqual((done.returncode, "no exchange 'none'" in done.stdout + done.stderr), (1, True))
        self.assertIn("exchange: has no effect on an input without bindings", self.check(self.server.input(self.name, exchange="e"), None).stderr)

    def test_F02_a_headers_exchange_and_a_temporary_queue_on_an_existing_exchange(self):
        source = self.server.input(self.name, exchange=self.name, exchange_type="headers", binding_arguments={"x-match": "all", "kind": "a"})
        self.assertEqual(self.received(source), [])
        running = self.until_state(self.host(r=route(self.server.input(self.name, exchange="amq.topic", resume=False, bindings=[self.name]), file("out"))))
        channel = self.channel()
        for kind in "ab":
            channel.basic_publish(self.name, "", kind.encode(), pika.BasicProperties(headers={"kind": kind}))
        channel.basic_publish("amq.topic", self.name, b"broadcast")
        self.until(self.lines)
        self.stop(running)
        self.assertEqual((self.received(source), self.lines()), (["a"], ["broadcast"]))

    def test_F01_a_missing_or_internal_exchange_fails_its_message_alone(self):
        source, channel = self.server.input(self.name, exchange=self.name + "_web", exchange_type="fanout", bindings=[""]), self.channel()
        channel.exchange_declare(self.name + "_internal", internal=True)
        self.received(source)
        lines = bridging.orders("web", "none", "internal", "web")
        running = self.send(lines, self.server.output(self.name, queue=None, exchange=self.name + "_${payload:app}", routing_key=""))
        self.assertEqual((len(self.dead_letters(running)), self.received(source)), (2, [lines[0], lines[3]]))

    def test_F07_no_password_of_a_list_reaches_another_server_or_the_log(self):
        url = f"{self.server.url()}/%2f,amqp://ada:second-secret@127.0.0.1:1"
        running = self.send(["x"], self.server.output(self.name, url=url))
        self.assertNotIn("second-secret", self.server.log() + running.text)

    def test_E14_a_request_is_redelivered_until_its_reply_is_confirmed(self):
        (replies, _), channel, front = self.prepare(self.name + "-replies"), self.channel(), self.enterContext(proxy.Proxy())
        self.prepare()
        swallowed, front.target = [], self.server.port

        def swallow_first_reply(data):
            return b"" if b"the reply" in data and not swallowed and not swallowed.append(data) else data

        front.rewrite = swallow_first_reply
        channel.basic_publish("", self.name, b'"request"', pika.BasicProperties(reply_to=self.name + "-replies"))
        source = self.server.input(self.name, url=self.server.url(port=front.port), connect_timeout="2s")
        running = self.host(r=route(source, {"static": {"body": "the reply"}}))
        self.until(lambda: running.wait_a_moment() and channel.queue_declare(self.name + "-replies", passive=True).method.message_count)
        self.assertEqual((len(swallowed), self.received(replies)), (1, ["the reply"]))

    def test_a_queue_that_is_not_durable_weakens_the_guarantee(self):
        self.channel().queue_declare(self.name)
        self.assert_weakened(self.append(["x"]), self.server.output(self.name, create=False), "is not durable")
        self.assert_weakened(self.server.input(self.name), None, "is not durable")

    def test_sizes_around_the_limit(self):
        self.assert_sizes_around(2000000, *self.prepare(), overhead=0)

    def test_bad_input(self):
        self.assert_refused([("input", {"url": "amqp://a?hartbeat=1"}, 'unknown parameter "hartbeat"'), ("output", {"queue": "q" * 256}, "255 bytes")])
        for fields, text in (({"exchange": "none"}, "no exchange 'none'"), ({"url": self.server.url() + "/none"}, "vhost none not found")):
            done = self.check({"static": "x"}, self.server.output(self.name, **fields), "--connect")
            self.assertIn(text, done.stdout + done.stderr)


if __name__ == "__main__":
    bridge.main()
