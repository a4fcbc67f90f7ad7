"""RabbitMQ through pika."""

import pika
import rules
from clients import amqp
from parts import Message

from peers import byte_pairs

start_server = amqp.start_server


class Client(amqp.Client):
    def __init__(self, server, name):
        super().__init__(server)
        self.queue = name
        self.channel.queue_declare(name, durable=True)
        self.channel.confirm_delivery()
        self.input = self.output = {"amqp": {"url": server.url(), "queue": name}}


class Sender(Client):
    stores = True

    def send(self, message):
        headers = {name: value.decode() if rules.is_text(value) else value for name, value in message.headers}
        properties = pika.BasicProperties(headers=headers, timestamp=message.time_ms and message.time_ms // 1000)
        self.channel.basic_publish("", self.queue, message.payload, properties)


class Receiver(Client):
    def poll(self):
        while (delivery := self.channel.basic_get(self.queue, auto_ack=True))[0]:
            _, properties, body = delivery
            headers = byte_pairs((properties.headers or {}).items())
            yield Message(body, headers, time_ms=properties.timestamp and properties.timestamp * 1000)
