"""Kafka requests and replies, with confluent-kafka at the other end and, in the long form, Spring Kafka."""

import struct
import subprocess
import unittest

import confluent_kafka
from confluent_kafka import admin

import bridge
import reply_routes
import routes
import servers
from reply_routes import TO
from routes import route

SPRING = {"reply_headers": "spring"}


class Kafka(reply_routes.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Kafka.shared())

    def setUp(self):
        super().setUp()
        self.settings = {"bootstrap.servers": self.server.url()}
        self.admin = admin.AdminClient(self.settings)
        self.producer = confluent_kafka.Producer(self.settings)
        self.service, self.replies, self.inbox = (f"{self.name}-{suffix}" for suffix in ("service", "replies", "inbox"))
        self.partitions = {self.name: 1, self.service: 1, self.replies: 1, self.inbox: 3}
        for created in self.admin.create_topics([admin.NewTopic(name, count, 1) for name, count in self.partitions.items()]).values():
            created.result()
        self.until(lambda: self.partitions.keys() <= self.topics())

    def topics(self):
        return self.admin.list_topics(timeout=bridge.PATIENCE).topics.keys()

    def produce(self, topic, value, **headers):
        self.producer.list_topics(topic, bridge.PATIENCE)  # or the client waits for its next scan
        self.producer.produce(topic, value, headers=headers)
        self.assertEqual(self.producer.flush(bridge.PATIENCE), 0)

    def read(self, topic, count):
        consumer = confluent_kafka.Consumer(self.settings | {"group.id": "unused", "enable.auto.commit": False, "fetch.wait.max.ms": 20})
        self.addCleanup(consumer.close)
        consumer.assign([confluent_kafka.TopicPartition(topic, number, 0) for number in range(self.partitions[topic])])
        for _ in range(count):
            record = consumer.poll(bridge.PATIENCE)
            self.assertIsNotNone(record, topic)
            yield record, {name: value for name, value in record.headers() if not name.startswith("mq")}

    def ask_as_spring(self, number, partition):
        headers = {"kafka_replyTopic": self.inbox.encode(), "kafka_correlationId": b"\xff\0%d" % number, "kafka_replyPartition": partition}
        self.produce(self.name, b"%d" % number, **headers)
        return headers

    def start_association(self, **style):
        source, replies = (self.server.input(topic, **style) for topic in (self.name, self.replies))
        return self.associate(source, self.server.output(self.service, **style), self.replies, replies, self.server.output(TO))

    def start_request_reply(self):
        service = self.server.output(self.service, request_reply=True, reply_topic=self.replies, request_timeout="10m", **SPRING)
        return self.run_routes(r=route(self.server.input(self.name, **SPRING), service))

    def exchange_spring_headers(self):
        """Two requests with invalid partitions, six valid ones, and one with the standard headers."""
        self.ask_as_spring(8, b"1")
        self.ask_as_spring(9, struct.pack(">i", 3))
        for number in range(6):
            self.ask_as_spring(number, struct.pack(">i", number % 3))
        self.produce(self.name, b"standard", reply_to=self.inbox, correlation_id="id")
        for request, headers in self.read(self.service, 9):
            self.assertEqual(headers.keys(), {"kafka_replyTopic", "kafka_correlationId"})
            self.produce(headers["kafka_replyTopic"].decode(), request.value(), **headers)
        got = {reply.value(): (reply.partition(), headers) for reply, headers in self.read(self.inbox, 7)}
        self.assertEqual(got.pop(b"standard")[1], {"correlation_id": b"id"})
        self.assertEqual(got, {b"%d" % n: (n % 3, {"kafka_correlationId": b"\xff\0%d" % n}) for n in range(6)})

    def test_a_reply_creates_no_topic(self):
        running = self.start_association()
        for topic in (self.name + "-missing", self.inbox):
            self.produce(self.name, b"q", reply_to=topic, correlation_id=b"\xff")
        for _, headers in self.read(self.service, 2):
            self.produce(headers["reply_to"].decode(), b"a", correlation_id=headers["correlation_id"])
        self.assertEqual(next(self.read(self.inbox, 1))[1], {"correlation_id": b"\xff"})
        self.assertNotIn(self.name + "-missing", self.topics())
        self.assert_dead_letters(running, "a reply creates no topic")

    def test_a_deleted_reply_topic_stays_deleted(self):
        running = self.start_association()
        for _ in range(2):
            self.produce(self.name, b"q", reply_to=self.inbox)
        first, second = (headers["correlation_id"] for _, headers in self.read(self.service, 2))
        self.produce(self.replies, b"a", correlation_id=first)
        self.until(lambda: self.status(running, "replies")["delivered"] == 1)
        self.admin.delete_topics([self.inbox])[self.inbox].result()
        self.until(lambda: self.inbox not in self.topics())
        self.produce(self.replies, b"a", correlation_id=second)
        self.assert_dead_letters(running, self.inbox)
        self.assertNotIn(self.inbox, self.topics())

    def test_spring_headers_through_an_association(self):
        running = self.start_association(**SPRING)
        self.exchange_spring_headers()
        self.assert_dead_letters(running, "four big-endian bytes", "has only 3 partitions")

    def test_spring_headers_through_request_reply(self):
        running = self.start_request_reply()
        self.exchange_spring_headers()
        self.assert_dropped_replies(running, 2)

    def test_a_mirror_keeps_spring_headers(self):
        headers = self.ask_as_spring(1, struct.pack(">i", 2))
        running = self.drain(self.server.input(self.name), self.server.output(self.service))
        self.assertEqual(next(self.read(self.service, 1))[1], headers)
        self.assertIn("set reply_headers: spring", running.text)

    def assert_spring_gets_its_replies(self):
        subprocess.run([servers.HERE / "install-spring-kafka.sh"], check=True)
        java = ["java", "-XX:TieredStopAtLevel=1", "-cp", f"{servers.CACHE}/spring-kafka/*", servers.HERE / "SpringKafka.java"]
        command = [*java, self.server.url(), self.name, self.inbox, self.service]
        done = subprocess.run(command, capture_output=True, text=True, timeout=600, check=False)
        self.assertEqual(done.stdout.split(), [f"Q{n}" for n in range(100)], done.stderr)

    @unittest.skipUnless(routes.LONG, "runs in ./dev ci long")
    def test_spring_classes_through_an_association(self):
        self.start_association(**SPRING)
        self.assert_spring_gets_its_replies()

    @unittest.skipUnless(routes.LONG, "runs in ./dev ci long")
    def test_spring_classes_through_request_reply(self):
        self.start_request_reply()
        self.assert_spring_gets_its_replies()


if __name__ == "__main__":
    bridge.main()
