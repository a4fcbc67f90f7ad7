"""What amqp creates, accepts and reports on a broker whose queues and exchanges others have declared."""

import socket
import threading

import bridge
import option_routes
import pika
import proxy
import servers


class Topology(option_routes.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Rabbit.shared())

    def setUp(self):
        super().setUp()
        parameters = pika.ConnectionParameters("127.0.0.1", self.server.port, heartbeat=0, stack_timeout=bridge.PATIENCE)
        self.channel = self.enterContext(pika.BlockingConnection(parameters)).channel()
        self.channel.confirm_delivery()

    def endpoint(self, **options):
        return {"amqp": {"url": self.server.url(), "queue": self.name} | options}

    def connect(self, side, **options):
        result = self.bridge("check", "--connect", "--strict", self.write_endpoint(side, self.endpoint(**options)))
        return result.returncode, result.stdout + result.stderr

    def test_an_existing_queue_is_used_with_its_type_and_arguments(self):
        kinds = [{"x-queue-type": "quorum"}, {"x-queue-type": "stream"}, {"x-dead-letter-exchange": "failed"}]
        for number, arguments in enumerate(kinds):
            with self.subTest(arguments):
                queue = f"{self.name}-{number}"
                self.channel.queue_declare(queue, durable=True, arguments=arguments)
                log = self.drain_file(self.write_route(self.source_of(queue), self.endpoint(queue=queue))).text
                log += self.drain_file(self.write_route(self.source_of(queue), self.endpoint(queue="${message:payload}"))).text
                log += self.drain_file(self.write_route(self.endpoint(queue=queue, create=True))).text
                self.assertEqual(self.lines()[2 * number :], [queue, queue])
                self.assertNotRegex(log, "warning|created the")

    def test_explicit_settings_must_match_and_a_transient_queue_is_reported(self):
        self.channel.queue_declare(self.name)
        self.assertIn("is not durable", self.connect("output")[1])
        self.assertRegex(self.connect("output", queue_type="quorum")[1], "406.*create: false")

    def test_an_existing_exchange_must_have_only_the_configured_type(self):
        self.channel.exchange_declare(self.name, "topic", arguments={"alternate-exchange": "other"})
        self.assertEqual(self.connect("output", exchange=self.name, exchange_type="topic", routing_key="k", queue=None)[0], 0)
        self.assertRegex(self.connect("input", exchange=self.name, resume=False)[1], "current is 'topic'.*set bindings")

    def test_a_run_logs_what_it_creates(self):
        path = self.write_route(self.endpoint(exchange=self.name, exchange_type="topic", bindings=["a.#"]))
        first, second = (self.drain_file(path).text for _ in range(2))
        for text in (f"created the queue '{self.name}'", f"created the exchange '{self.name}'", 'with the key "a.#"'):
            self.assertEqual((first.count(text), second.count(text)), (1, 0), first)

    def test_a_missing_queue_or_exchange_is_reported(self):
        self.assertIn(f'the queue "{self.name}" does not exist', self.connect("input")[1])
        self.assertIn(f'the queue "{self.name}" does not exist', self.connect("output", create=False)[1])
        self.assertIn(f'the exchange "{self.name}" does not exist', self.connect("input", exchange=self.name, bindings=["a"])[1])

    def test_a_wildcard_that_is_taken_literally_gets_a_warning(self):
        cases = [
            ("input", {"queue": "orders.*"}, "taken literally"),
            ("input", {"exchange": "events.#", "bindings": ["a"]}, "taken literally"),
            ("input", {"exchange_type": "direct", "bindings": ["a", "order.#"]}, "takes * and # literally"),
            ("input", {"bindings": ["order*"]}, "only as whole words"),
        ]
        self.assert_cases("amqp", {"url": "amqp://localhost", "queue": "q", "exchange": "e", "bindings": ["a"]}, cases)
        for kind in ("direct", "topic", "fanout"):
            self.channel.exchange_declare(self.name + kind, kind)
            code, text = self.connect("input", exchange=self.name + kind, bindings=["order.*.#"])
            self.assertEqual((code != 0, "is a direct exchange" in text), (kind == "direct",) * 2, text)

    def test_a_binding_that_has_left_the_file_is_reported_once_and_stays(self):
        def run(**options):
            return self.drain_file(self.write_route(self.endpoint(**options))).text

        self.channel.exchange_declare(self.name, "direct")
        self.assertNotIn("has left", run(exchange=self.name, bindings=["a", "b"]))
        self.channel.basic_publish(self.name, "a", b"still routed")
        log = run(exchange=self.name, bindings=["b", "c"])
        self.assertEqual(log.count("has left"), 1, log)
        self.assertIn('with the key "a" has left the route file', log)
        self.channel.basic_publish(self.name, "a", b"not removed")
        self.assertNotIn("has left", run(exchange=self.name, bindings=["c", "b"]))
        self.assertEqual(self.lines(), ["still routed", "not removed"])
        self.assertEqual(run().count("has left"), 2)

    def test_announced_capabilities_are_obeyed(self):
        front = self.enterContext(proxy.Proxy())
        front.target = self.server.port
        url = self.server.url(port=front.port)
        front.rewrite = lambda data: data.replace(b"publisher_confirmst\1", b"publisher_confirmst\0")
        self.assertIn("has no publisher_confirms", self.connect("output", url=url)[1])
        front.rewrite = lambda data: data.replace(b"\x0ccapabilities", b"\x0ccapabilitieS")
        self.drain_file(self.write_route(self.source_of("unannounced"), self.endpoint(url=url)))
        log = self.drain_file(self.write_route(self.endpoint(url=url))).text
        self.assertEqual((self.lines(), log.count("does not announce consumer_cancel_notify")), (["unannounced"], 1), log)

    def test_a_port_of_another_protocol_is_named(self):
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        threading.Thread(target=lambda: listener.accept()[0].close(), daemon=True).start()
        address = f"127.0.0.1:{listener.getsockname()[1]}"
        running = self.run_file(self.write_route(self.endpoint(url=f"amqp://{address}")))
        self.assertTrue(running.wait_for(f"cannot connect to {address}: the AMQP handshake failed.*check the port"))

    def test_a_mechanism_that_the_broker_does_not_offer_stops_the_route(self):
        running = self.run_file(self.write_route(self.endpoint(sasl_mechanism="external")))
        self.assertEqual(running.end(), 1)
        self.assertIn("does not offer the authentication mechanism EXTERNAL", running.text)


if __name__ == "__main__":
    bridge.main()
