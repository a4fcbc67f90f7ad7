"""The options of amqp and their defaults."""

import bridge
import option_routes
import pika
import servers

SERVER = {"url": "amqp://localhost"}


class Surface(option_routes.Case):
    def test_names_and_defaults(self):
        cases = [
            ("input", {"queue": "q"}, {"create": False, "plain_headers": True}),
            ("input", {"queue": "q", "create": True, "max_in_flight": 5}, {"create": True, "max_in_flight": 5}),
            ("input", {"queue": "q", "exchange": "e", "bindings": ["#"]}, {"create": True}),
            ("input", {"exchange": "e", "resume": False}, {"resume": False, "create": True}),
            ("input", {"exchange": "e", "resume": False, "subscribe_mode": True}, "remove one of them"),
            ("input", {}, "name the queue"),
            ("output", {"queue": "q", "persistent": False}, {"create": True, "persistent": False}),
            ("output", {"exchange": "e", "routing_key": "k"}, {"queue": None}),
            ("output", {"queue": "q", "url": "amqp://localhost?auth_mechanism=plain", "sasl_mechanism": "external"}, "remove one of them"),
        ]
        self.assert_cases("amqp", SERVER, cases)


class Queues(option_routes.Case):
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

    def publish(self, body, **properties):
        self.channel.basic_publish("", self.name, body, pika.BasicProperties(**properties))

    def test_a_missing_queue_is_reported(self):
        self.assertTrue(self.run_file(self.write_route(self.endpoint())).wait_for("no queue.*set create: true"))

    def test_a_stream_resumes_and_logs_where_it_starts(self):
        path = self.write_route(self.endpoint(queue_type="stream", start="earliest", create=True))
        first = self.drain_file(path).text
        for body in ("before", "after"):
            self.publish(body)
            last = self.drain_file(path).text
        self.assertEqual(self.lines(), ["before", "after"])
        self.assertIn("has no saved position, so the input starts at earliest", first)
        self.assertIn("resumes at its saved position, offset 1, which overrides start", last)

    def test_an_http_response_is_a_reply_only_if_the_message_asks_for_one(self):
        api = self.stub(lambda request: request.reply(200, b"done", ("region", "EU")))
        self.channel.queue_declare(self.name, durable=True)
        replies = self.channel.queue_declare("", exclusive=True).method.queue
        self.publish("event")
        self.publish("request", reply_to=replies)
        running = self.drain_file(self.write_route(self.endpoint(), {"http": {"url": f"{api.url}/events", "ignore_response": False}}))
        ledger = running.ledgers()[self.name]
        self.assertEqual((ledger["delivered"], ledger["replied"], ledger.get("counts", {}).get("replies_dropped", 0)), (1, 1, 0))
        self.assertNotIn("warn", running.text.lower())
        _, properties, body = next(self.channel.consume(replies, auto_ack=True, inactivity_timeout=bridge.PATIENCE))
        self.assertEqual((body, properties.headers), (b"done", {"region": "EU"}))


if __name__ == "__main__":
    bridge.main()
