"""The header matrix: what each protocol's usual client receives from each other's."""

import contextlib
import dataclasses
import itertools
import re

import bridge
import option_routes
import exchange
import pika
import proton
from clients import take_all

HEADERS = {"region": "EU", "type": "invoice", "priority": "5", "timestamp": "yesterday", "aws.region": "eu-west-1"}
GENERATED = "a generated id"


@dataclasses.dataclass
class Message:
    """A protocol without a field for the key or the id carries them in the headers `key` and `message_id`."""

    payload: bytes
    headers: dict = dataclasses.field(default_factory=dict)
    key: str | None = None
    id: str | None = None
    fields: dict = dataclasses.field(default_factory=dict)  # those that a header must not set

    def all_headers(self, key="key", id="message_id"):
        return self.headers | {name: value for name, value in ((key, self.key), (id, self.id)) if name and value}


def received(payload, pairs, **fields):
    pairs = list(pairs)
    headers = dict(pairs)
    assert len(headers) == len(pairs), f"a header is repeated: {pairs}"
    key = fields.pop("key") if "key" in fields else headers.pop("key", None)
    id = fields.pop("id") if "id" in fields else headers.pop("message_id", None)
    is_generated = id and re.fullmatch("[0-9a-f-]{36}", id)
    return Message(payload, headers, key, GENERATED if is_generated else id, {name: value for name, value in fields.items() if value})


class Broker:
    """A sender to `source` and a receiver from `target`."""

    option = "topic"
    has_id_field = False

    def __init__(self, case):
        self.broker = exchange.broker(type(self).__name__.lower())
        self.source, self.target = f"{case.name}-in", f"{case.name}-out"
        self.broker.declare(self.source)
        self.broker.declare(self.target)
        self.client = case.enterContext(contextlib.closing(self.connect()))
        self.input, self.output = self.endpoint(self.source), self.endpoint(self.target)

    def connect(self):
        return self.broker.clients.Service(self.broker.server, self.target)

    def endpoint(self, name):
        return self.broker.output({self.option: name})


class Kafka(Broker):
    def send(self, message):
        self.client.producer.produce(self.source, message.payload, message.key, headers=message.all_headers(key=None))
        assert self.client.producer.flush(bridge.PATIENCE) == 0

    def poll(self):
        for record in self.client.consumer.consume(100, 0):
            headers = [(name, value.decode()) for name, value in record.headers() or []]
            yield received(record.value(), headers, key=record.key() and record.key().decode())


class Amqp(Broker):
    option = "queue"
    has_id_field = True

    def send(self, message):
        properties = pika.BasicProperties(headers=message.all_headers(id=None), message_id=message.id, delivery_mode=2, **message.fields)
        self.client.channel.basic_publish("", self.source, message.payload, properties)

    def poll(self):
        for body, head in self.client.take():
            yield received(body.encode(), (head.headers or {}).items(), id=head.message_id, type=head.type, priority=head.priority)


class Amqp1(Broker):
    option = "queue"
    has_id_field = True

    def connect(self):
        return self.broker.server.connect()

    def send(self, message):
        native = proton.Message(message.payload.decode(), id=message.id, properties=message.all_headers(id=None), durable=True)
        with contextlib.closing(self.broker.server.sender(self.client, self.source)) as sender:
            sender.send(native)

    def poll(self):
        for native in self.broker.server.drain(self.target):
            payload = native.body.encode() if isinstance(native.body, str) else bytes(native.body)
            yield received(payload, (native.properties or {}).items(), id=native.id, type=native.subject, priority=native.priority != 4)


class Nats(Broker):
    def endpoint(self, name):
        return self.broker.output({"subject": name, "stream": name})

    def send(self, message):
        headers = message.all_headers(id="Nats-Msg-Id") or None
        self.client.runner.run(self.client.link.publish(self.source, message.payload, headers=headers))
        self.client.flush()

    def poll(self):
        return [received(request.message.data, (request.message.headers or {}).items()) for request in self.client.poll()]


class Mqtt(Broker):
    def send(self, message):
        pairs = list(message.all_headers().items())
        self.client.publish(self.source, message.payload, **({"UserProperty": pairs} if pairs else {}))

    def poll(self):
        return [received(native.payload, getattr(native.properties, "UserProperty", [])) for native in take_all(self.client.arrived)]


class Http:
    has_id_field = True
    OF_EVERY_REQUEST = ("host", "accept", "accept-encoding", "user-agent", "content-length", "content-type", "message-id")

    def __init__(self, case):
        self.case = case
        self.server = case.stub()
        self.input = {"http": {"listen": f"127.0.0.1:{case.port}"}}
        self.output = {"http": {"url": f"{self.server.url}/events"}}

    def send(self, message):
        headers = message.all_headers(id="message-id") | {"User-Agent": "test", "Accept": "*/*"}
        self.case.assertLess(self.case.post(message.payload, headers).status, 300)

    def poll(self):
        while self.server.requests:
            request = self.server.requests.pop(0)
            headers = [pair for pair in request.headers.items() if pair[0].lower() not in self.OF_EVERY_REQUEST]
            yield received(request.body, headers, id=request.headers["message-id"])


class Matrix(option_routes.Case):
    maxDiff = None

    def connect_all(self, *kinds, steps=()):
        """One route from each protocol to all of them."""
        ends = [kind(self) for kind in kinds]
        output = {"fanout": [end.output for end in ends]}
        routes = {self.name + type(end).__name__: {"input": end.input, "steps": list(steps), "output": output} for end in ends}
        self.running = self.run_file(self.write_routes(routes))
        for name in routes:
            self.until_state(self.running, name=name)
        return ends

    def receive(self, end, count):
        messages = {}

        def has_all():
            self.assertTrue(self.running.wait_a_moment(), self.running.text)
            messages.update((message.payload, message) for message in end.poll())
            return len(messages) >= count

        self.until(has_all)
        return messages

    def test_each_receiver_gets_what_each_sender_sent(self):
        ends = self.connect_all(Kafka, Amqp, Amqp1, Nats, Mqtt, Http)
        sent = []
        for end in ends:
            name = type(end).__name__
            for message in (Message(f"bare from {name}".encode()), Message(f"5 € from {name}".encode(), HEADERS, "k1", f"ID:{name}-1")):
                end.send(message)
                sent.append((end, message))
        arrived = {end: self.receive(end, len(sent)) for end in ends}
        for (source, message), target in itertools.product(sent, ends):
            expected = dataclasses.replace(message)
            if target.has_id_field and not message.id:
                expected.id = GENERATED
            elif target.has_id_field and isinstance(source, Kafka | Mqtt):
                expected.headers = message.all_headers(key=None)  # `message_id` was one of the sender's headers
            actual = arrived[target][message.payload]
            if isinstance(target, Amqp) and isinstance(source, Kafka | Nats) and not message.id:
                expected.id = None  # an id that is derived from a position is not sent
            with self.subTest(payload=message.payload.decode(), target=type(target).__name__):
                self.assertEqual(actual, expected)
        self.stop(self.running)

    def test_a_header_of_an_http_caller_cannot_delete_or_expire_data_behind_a_broker(self):
        http, amqp, mqtt = self.connect_all(Http, Amqp, Mqtt)
        past = "2001-01-01T00:00:00Z"
        headers = {"postgres.operation": "delete", "mqb.kafka.tombstone": "true", "expiry": past, "timestamp": past}
        headers |= {"kafka.header.postgres.operation": "delete", "http_method": "DELETE", "mqb.src.topic": "other"}
        http.send(Message(b"x", headers))
        for end in (amqp, mqtt):
            self.assertEqual(self.receive(end, 1)[b"x"].headers, {f"http.header.{name}": value for name, value in headers.items()})

    def test_a_header_keeps_its_name_beside_a_field_of_that_name(self):
        amqp, mqtt = self.connect_all(Amqp, Mqtt)
        message = Message(b"x", {"type": "header"}, id="1", fields={"type": "field"})
        amqp.send(message)
        self.assertEqual(self.receive(amqp, 1)[b"x"], message)
        self.assertEqual(self.receive(mqtt, 1)[b"x"], dataclasses.replace(message, fields={}))
        self.assertTrue(self.running.wait_for('the header "type" was dropped'))

    def test_a_step_sets_a_field_and_the_parts_of_a_split_have_their_own_ids(self):
        steps = [{"split": {"format": "lines"}}, {"metadata": {"set": {"type": "part", "origin": "${metadata:mqb.src.topic}"}}}]
        amqp, mqtt = self.connect_all(Amqp, Mqtt, steps=steps)
        mqtt.send(Message(b"a\nb", {"type": "whole"}, id="order-1"))
        for part in self.receive(amqp, 2).values():
            self.assertEqual((part.id, part.fields, part.headers["origin"]), (GENERATED, {"type": "part"}, mqtt.source))
        self.assertEqual(len({part.headers["mq_bridge.message_id"] for part in self.receive(mqtt, 2).values()}), 2)


if __name__ == "__main__":
    bridge.main()
