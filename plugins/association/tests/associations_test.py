"""100 requesters get 1 to 3 replies to each request while the bridge is killed: every reply reaches its own requester and no other."""

import collections
import contextlib
import functools
import os
import random
import time
from unittest import mock

import bridge
import confluent_kafka
import mqi
import pams
import pika
import qmb_test
import routes
import servers
from routes import LONG

SEED = int(os.environ.get("MQB_SEED", random.randrange(1 << 32)))
REQUESTERS, WINDOW = 100, 400
REQUESTS, KILLS = (100_000, 30) if LONG else (1500, 3)


def parts_of(request):
    """The payloads of its replies, each with whether it is the last. A request is its number."""
    count = 1 + int(request) % 3
    return [(b"%s %d" % (request, part), part == count - 1) for part in range(count)]


class Chaos(routes.Case):
    def exchange(self, request, serve, collect):
        """request(number) sends one, and serve() answers. collect() yields (requester, correlation id, payload, is_returned)."""
        chance = random.Random(SEED)
        kills = sorted((chance.randrange(REQUESTS - WINDOW) for _ in range(KILLS)), reverse=True)
        missing, counts, sent = {}, collections.Counter(), 0
        running, progressed = self.start("run", "routes.yaml"), time.monotonic()
        while sent < REQUESTS or missing:
            while sent < REQUESTS and len(missing) < WINDOW:
                request(sent)
                missing[sent] = {payload for payload, _ in parts_of(b"%d" % sent)}
                sent += 1
            serve()
            if kills and sent - len(missing) >= kills[-1]:
                kills.pop()
                time.sleep(chance.random() / 100)
                running.close()
                running = self.start("run", "routes.yaml")
            for requester, correlation, payload, is_returned in collect():
                number = int(payload.split()[0])
                self.assertEqual((requester, correlation), (number % REQUESTERS, b"c%d" % number), payload)
                if is_returned:
                    counts["returned"] += 1
                    request(number)
                    continue
                counts["replies" if payload in missing.get(number, ()) else "duplicates"] += 1
                missing.get(number, set()).discard(payload)
                if missing.get(number) == set():
                    del missing[number]
                    progressed = time.monotonic()
            running.wait_a_moment()
            self.assertLess(time.monotonic() - progressed, bridge.PATIENCE, f"seed {SEED}: missing {missing}\n{running.text[-3000:]}")
        self.assertEqual((kills, counts["replies"]), ([], sum(1 + number % 3 for number in range(REQUESTS))))
        print(f"{self.id()}: seed {SEED}, {REQUESTS} requests, {KILLS} kills, {dict(counts)}")


class RabbitMqAndKafka(Chaos):
    def test_the_example(self):
        rabbit, kafka = self.enterContext(servers.Rabbit.shared()), self.enterContext(servers.Kafka.shared())
        self.enterContext(mock.patch.dict(os.environ, AMQP_URL=rabbit.url(), KAFKA_URL=kafka.url()))
        example = (servers.HERE / "../../examples/associations/rabbitmq-kafka.yaml").read_text()
        example = example.replace("prices", self.name)
        # A static member takes its partitions over without waiting for a session timeout.
        member = f"group: {self.name}, consumer_options: {{group.instance.id: one}}"
        self.write("routes.yaml", example.replace("group: bridge", member))
        for topic in (self.name, f"{self.name}.replies"):
            self.prepare(topic, kafka)
        channel = self.enterContext(pika.BlockingConnection(pika.URLParameters(rabbit.url() + "/?heartbeat=0"))).channel()
        channel.queue_declare(self.name, durable=True)
        arrived = collections.deque()
        for requester in range(REQUESTERS):
            channel.queue_declare(f"{self.name}.{requester}")
            channel.basic_consume(
                f"{self.name}.{requester}",
                lambda _, __, fields, body, requester=requester: arrived.append((requester, fields, body)),
                auto_ack=True,
            )
        settings = {"bootstrap.servers": kafka.url()}
        service = self.enterContext(
            contextlib.closing(confluent_kafka.Consumer(settings | {"group.id": self.name + "s", "auto.offset.reset": "earliest"}))
        )
        service.subscribe([self.name])
        producer, partitions = confluent_kafka.Producer(settings), random.Random(SEED)

        def request(number):
            fields = pika.BasicProperties(reply_to=f"{self.name}.{number % REQUESTERS}", correlation_id=f"c{number}")
            channel.basic_publish("", self.name, b"%d" % number, fields)

        def serve():
            for message in service.consume(WINDOW, 0.005):
                headers = dict(message.headers())
                for payload, is_last in parts_of(message.value()):
                    reply = {"correlation_id": headers["correlation_id"], "mqb.message_type": "reply" if is_last else "partial_reply"}
                    # Random partitions let a last reply overtake the others.
                    producer.produce(headers["reply_to"].decode(), payload, headers=reply, partition=partitions.randrange(4))
            producer.poll(0)

        def collect():
            channel.connection.process_data_events(0.005)
            while arrived:
                requester, fields, body = arrived.popleft()
                yield requester, fields.correlation_id.encode(), body, fields.headers["mqb.message_type"] == "returned"

        self.exchange(request, serve, collect)


class MessageQAndIbmMq(qmb_test.Case, Chaos):
    def setUp(self):
        super().setUp()
        self.mqs.open = functools.cache(self.mqs.open)

    def import_routes(self, listing):
        # A kill strands the slots of the requests that were stored but not yet sent, until they are purged.
        self.write("routes.yaml", qmb_test.imported(listing, "--purge-interval", "40").stdout.decode())

    def mqs_messages(self, queue):
        with contextlib.suppress(mqi.Failed):
            while True:
                yield self.mqs.get(queue, room=64)

    def test_ibm_mq_requesters(self):
        self.import_routes(qmb_test.LISTING_2_4)
        for requester in range(REQUESTERS):
            self.manager.queue(f"R.{requester}")

        def request(number):
            self.mqs_request(b"%d" % number, reply_to=b"R.%d" % (number % REQUESTERS), id=b"c%d" % number)

        def serve():
            time.sleep(0.005)
            for got in iter(self.dmq.get, None):
                for payload, is_last in parts_of(got["data"]):
                    self.dmq_reply(got, payload, type=got["type"] if is_last else -got["type"])

        def collect():
            for (queue,) in self.manager.sql("SELECT DISTINCT queue FROM messages WHERE unit = 0 AND queue LIKE 'R.%'"):
                for got in self.mqs_messages(queue):
                    yield int(queue[2:]), got["correlation"], got["data"], got["type"] == qmb_test.MQMT_RTS

        self.exchange(request, serve, collect)

    def test_messageq_requesters(self):
        self.import_routes(qmb_test.LISTING_2_3)
        queues = [(self.group.define(f"R{n}", pams.SECONDARY), self.dmq.attach(f"R{n}", pams.SECONDARY))[1] for n in range(REQUESTERS)]

        def request(number):
            self.dmq_request(b"%d" % number, source=queues[number % REQUESTERS], correlation=b"c%d" % number)

        def serve():
            time.sleep(0.005)
            for got in self.mqs_messages("MQS_ECHO_SERVER"):
                for payload, _ in parts_of(got["data"]):
                    self.mqs.put_with_context("MQS_REPLYQ", payload, type=2, identity=got["identity"], correlation=got["correlation"])

        def collect():
            for (queue,) in self.group.sql("SELECT DISTINCT queue FROM messages WHERE holder = 0 AND queue >= ?", queues[0]):
                for got in iter(functools.partial(self.dmq.get, queue), None) if queue in queues else ():
                    yield queues.index(queue), got["correlation"].rstrip(b" \0"), got["data"], False

        self.exchange(request, serve, collect)


if __name__ == "__main__":
    bridge.main()
