"""Kafka through confluent-kafka."""

import bridge
from clients import kafka
from parts import Message

start_server = kafka.start_server


class Client(kafka.Client):
    def __init__(self, server, name):
        kafka.declare(server, name)
        super().__init__(server, name)
        self.input = self.output = {"kafka": {"url": server.url(), "topic": name}}


class Sender(Client):
    stores = True

    def __init__(self, server, name):
        super().__init__(server, name)
        self.input["kafka"]["group"] = name  # other tests share the broker

    def send(self, message):
        self.producer.produce(self.topic, message.payload, message.key, headers=message.headers, timestamp=message.time_ms or 0)
        assert self.producer.flush(bridge.PATIENCE) == 0


class Receiver(Client):
    def poll(self):
        records = [record for record in self.consumer.consume(100, 0) if not record.error()]
        return [Message(record.value(), record.headers() or [], record.key(), record.timestamp()[1]) for record in records]
