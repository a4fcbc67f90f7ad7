"""RabbitMQ's own reply addresses, empty names and exchange arguments, with pika at the other end."""

import pika

import bridge
import reply_routes
import servers
from reply_routes import TO
from routes import route

DIRECT = "amq.rabbitmq.reply-to"


class Rabbit(reply_routes.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Rabbit.shared())

    def setUp(self):
        super().setUp()
        self.client = self.enterContext(pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", self.server.port, heartbeat=0)))
        self.channel = self.new_channel()
        self.channel.queue_declare(self.name, durable=True)

    def new_channel(self):
        channel = self.client.channel()
        channel.confirm_delivery()
        return channel

    def output(self, **fields):
        return {"amqp": {"url": self.server.url()} | fields}

    def temporary_queue(self, arguments=None):
        return self.channel.queue_declare("", exclusive=True, arguments=arguments).method.queue

    def listen(self, queue):
        received = []
        self.channel.basic_consume(queue, lambda _, *delivery: received.append(delivery), auto_ack=True)
        return received

    def wait(self, received, count):
        self.until(lambda: self.client.process_data_events() or len(received) >= count)
        return received

    def ask(self, reply_to, text, channel=None):
        properties = pika.BasicProperties(reply_to=reply_to, correlation_id="id " + text)
        (channel or self.channel).basic_publish("", self.name, text.encode(), properties)

    def ask_and_leave(self):
        with self.new_channel() as channel:
            channel.basic_consume(DIRECT, print, auto_ack=True)
            self.ask(DIRECT, "gone", channel)
        queue = self.temporary_queue()
        self.channel.queue_delete(queue)
        for address in (queue, self.name + "-missing", DIRECT + ".x.y"):
            self.ask(address, "gone")

    def start_association(self, service, **to_requester):
        replies = self.name + "-replies"
        self.channel.queue_declare(replies, durable=True)
        return self.associate(self.server.input(self.name), service, replies, self.server.input(replies), self.output(**to_requester))

    def start_service(self):
        def serve(channel, _, request, body):
            channel.basic_publish("", request.reply_to, body, pika.BasicProperties(correlation_id=request.correlation_id))

        self.channel.queue_declare(self.name + "-service", durable=True)
        self.channel.basic_consume(self.name + "-service", serve, auto_ack=True)
        return self.server.output(self.name + "-service")

    def assert_both_addresses_get(self, message_type):
        for address in (self.temporary_queue(), DIRECT):
            received = self.listen(address)
            for text in "abc":
                self.ask(address, text)
            got = [(body, sent.correlation_id, (sent.headers or {}).get("mqb.message_type")) for _, sent, body in self.wait(received, 3)]
            self.assertEqual(got, [(text.encode(), "id " + text, message_type) for text in "abc"])

    def test_replies_reach_server_named_queues_and_direct_reply_to(self):
        running = self.start_association(self.start_service(), routing_key=TO)
        self.assert_both_addresses_get("reply")
        self.stop(running)
        self.assertEqual((running.ledgers()["replies"]["delivered"], self.dead_letters(running)), (6, []))

    def test_returned_messages_reach_both_addresses(self):
        self.start_association(self.output(routing_key="missing-${metadata:correlation_id}"), routing_key=TO)
        self.assert_both_addresses_get("returned")

    def test_a_reply_for_a_gone_or_full_requester_is_dead_lettered_alone(self):
        self.ask_and_leave()
        self.ask(self.temporary_queue({"x-max-length": 0, "x-overflow": "reject-publish"}), "full")
        running = self.start_association(self.start_service(), queue=TO)
        self.assert_both_addresses_get("reply")
        self.assert_dead_letters(running, "has no consumer", "has no consumer", "NO_ROUTE", "NO_ROUTE", "basic.nack")

    def test_an_input_counts_the_replies_whose_requesters_have_gone(self):
        self.ask_and_leave()
        running = self.host(r=route(self.server.input(self.name), {"response": {}}))
        self.assert_both_addresses_get(None)
        self.assert_dropped_replies(running, 4)

    def test_other_reserved_names_are_refused(self):
        self.assert_dead_letters(self.send(['{"to":"amq.other"}'], self.output(queue="${payload:to}")), "is reserved by the broker")

    def test_a_shovel_keeps_every_routing_key(self):
        target = self.temporary_queue()
        for exchange, queue in ((self.name + "-from", self.name), (self.name + "-to", target)):
            self.channel.exchange_declare(exchange, "fanout")
            self.channel.queue_bind(queue, exchange)
        keys = ["", "$price", "a.b"]
        for key in keys:
            self.channel.basic_publish(self.name + "-from", key, b"x")
        output = self.output(exchange=self.name + "-to", routing_key="${metadata:mqb.src.amqp_routing_key}")
        self.assert_dead_letters(self.drain(self.server.input(self.name, source_metadata=True), output))
        self.assertEqual([method.routing_key for method, _, _ in self.wait(self.listen(target), 3)], keys)

    def test_an_empty_exchange_is_the_default_one_but_a_missing_value_is_not(self):
        running = self.send(['{"to":""}', "{}"], self.output(exchange="${payload:to}", routing_key=self.name))
        self.assert_dead_letters(running, "no valid value")
        self.assertEqual(self.wait(self.listen(self.name), 1)[0][2], b'{"to":""}')

    def test_exchange_arguments(self):
        arguments = {"alternate-exchange": self.name + "-rest"}
        self.channel.exchange_declare(self.name + "-rest", "fanout")
        self.channel.queue_bind(self.name, self.name + "-rest")
        self.send(["x"], self.output(exchange=self.name, exchange_type="direct", exchange_arguments=arguments, routing_key="unbound"))
        self.assertEqual(self.wait(self.listen(self.name), 1)[0][2], b"x")
        self.assert_refused([("output", {"exchange": "e", "exchange_arguments": arguments}, "needs exchange_type")])


if __name__ == "__main__":
    bridge.main()
