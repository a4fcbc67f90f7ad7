"""The expiry of a dead letter, as RabbitMQ's own client sees it. The guarantee suite has the other brokers."""

import bridge
import exchange
import pika
from routes import file

REFUSES = file("refused", max_message_bytes=1)


class Expiry(exchange.Case):
    def setUp(self):
        super().setUp()
        self.set_up_brokers("amqp", "amqp")
        self.channel = self.enterContext(self.front.clients.connect(self.front.server)).channel()
        self.queue = self.name_at_service("service")
        self.destination = self.back.output({"queue": self.queue})

    def expiration_at(self, destination, **other_routes):
        failing = {"input": self.front.input({"queue": self.name}), "output": REFUSES, "dead_letters": {"endpoint": destination}}
        self.start_bridge({"r": failing} | other_routes)
        self.channel.basic_publish("", self.name, "order", pika.BasicProperties(expiration="400000"))
        self.wait(lambda: self.channel.queue_declare(self.queue, passive=True).method.message_count == 1)
        letter = self.channel.basic_get(self.queue, auto_ack=True)[1]
        return letter.expiration, letter.headers.get("mq_bridge.dlq.original.amqp.expiration")

    def test_a_dead_letter_records_its_expiration_instead_of_keeping_it(self):
        self.assertEqual(self.expiration_at(self.destination), (None, "400000"))

    def test_also_behind_a_channel(self):
        channel = {"memory": {"topic": "letters"}}
        self.assertEqual(self.expiration_at(channel, writer={"input": channel, "output": self.destination}), (None, "400000"))

    def test_also_behind_a_file(self):
        letters = self.write("letters", "")
        writer = {"input": file(letters, format="envelope_json"), "output": self.destination}
        self.assertEqual(self.expiration_at(file(letters, format="envelope_json"), writer=writer), (None, "400000"))

    def test_a_step_of_the_destination_can_set_a_new_expiration(self):
        steps = {"steps": [{"metadata": {"set": {"amqp.expiration": "900000"}}}]}
        self.assertEqual(self.expiration_at(self.destination | steps), ("900000", "400000"))


if __name__ == "__main__":
    bridge.main()
