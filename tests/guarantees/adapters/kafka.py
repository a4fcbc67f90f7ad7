"""Kafka, through confluent-kafka. The bridge logs in on a listener of its own."""

import contextlib
import functools
import math
import os
import re
import socket
import struct

import bridge
import confluent_kafka
import confluent_kafka.admin
import servers
from endpoint import FIRST_PASSWORD, NO_HISTORY, SIZE_LIMIT, Endpoint, key_of

BROKER_PASSWORD = "x" * len(FIRST_PASSWORD)


def accept_password(link, password):
    """A broker reads PLAIN passwords only at its start, so the link translates the valid one. The broker refuses any other."""
    link.rewrite = lambda data: data.replace(password.encode(), BROKER_PASSWORD.encode())


def serve(link):
    server = servers.Kafka().also_behind(link)
    module = "org.apache.kafka.common.security.plain.PlainLoginModule"
    with open(server.folder / "extra.conf", "a") as config:
        config.write(f"""listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,PROXIED:SASL_PLAINTEXT
log.cleaner.backoff.ms=500
sasl.enabled.mechanisms=PLAIN
listener.name.proxied.plain.sasl.jaas.config={module} required user_bob="{BROKER_PASSWORD}";
""")
    accept_password(link, FIRST_PASSWORD)
    return server


def wire_string(text):
    return struct.pack(">h", len(text)) + text.encode()


def compact_string(text):
    return bytes([len(text) + 1]) + text.encode()


@functools.cache
def register_absent_broker(server, cluster):
    """Broker 2 can then hold replicas, which are never in sync. This is the request BrokerRegistration, version 2."""
    features = ("metadata", "kraft", "group", "transaction", "eligible.leader.replicas", "share", "streams")
    request = struct.pack(">hhihxi", 62, 2, 1, -1, 2) + compact_string(cluster) + os.urandom(16)
    request += b"\2" + compact_string("PLAINTEXT") + compact_string("127.0.0.1") + struct.pack(">Hhx", server.port, 0)
    request += bytes([len(features) + 1]) + b"".join(compact_string(name + ".version") + struct.pack(">hhx", 0, 99) for name in features)
    request += b"\0\0\2" + os.urandom(16) + b"\0"  # no rack, no migration, one log directory
    port = re.search(r"CONTROLLER://[\d.]+:(\d+)", (server.folder / "server.properties").read_text())[1]
    with socket.create_connection(("127.0.0.1", int(port)), bridge.PATIENCE) as connection, connection.makefile("rb") as stream:
        connection.sendall(struct.pack(">i", len(request)) + request)
        error = stream.read(15)[13:]
    assert error == b"\0\0", error


class Kafka(Endpoint):
    has_lane_per_key = True
    accepts_when_full = True
    consumer = None

    def create(self):
        self.settings = {"bootstrap.servers": self.server.url(), "log_level": 0, "reconnect.backoff.max.ms": 300}
        self.partitions = 1 if self.cell.fault.method in ("expire", "recreate", "restore") else 2  # each partition has its own gaps
        self.target = self.name
        self.create_topic(self.name)

    def create_topic(self, name):
        admin = confluent_kafka.admin.AdminClient(self.settings)
        limits = {"max.message.bytes": str(SIZE_LIMIT)} if name == self.target else {}
        topic = confluent_kafka.admin.NewTopic(name, self.partitions, 1, config=limits)
        if self.cell.fault.method == "fail_all":
            register_absent_broker(self.server, admin.list_topics(timeout=bridge.PATIENCE).cluster_id)
            topic = confluent_kafka.admin.NewTopic(name, self.partitions, replica_assignment=[[1, 2]] * self.partitions)
        admin.create_topics([topic])[name].result()
        self.cell.until(lambda: admin.list_topics(name, bridge.PATIENCE).topics[name].partitions)

    def config(self, role, properties, **options):
        properties = properties | {"security.protocol": "sasl_ssl" if self.tls else "sasl_plaintext"}
        return {"kafka": {"url": self.server.url(port=self.link.port), f"{role}_options": properties} | self.login() | options}

    def input(self):
        """A static member gets its partitions back at once after a crash. It would also inherit those of the previous cell in one group."""
        return self.config("consumer", {"group.instance.id": "only"}, topic=self.name, group=self.name)

    def output(self):
        options = {"compression": "none"} if self.needs_plain_traffic() else {}
        return self.config("producer", {}, topic=self.target, key="k", **options)

    def write(self, payloads):
        errors = []
        producer = confluent_kafka.Producer(self.settings | {"max.in.flight": 1, "linger.ms": 20, "batch.size": SIZE_LIMIT // 2})
        producer.list_topics(self.name, bridge.PATIENCE)
        for payload in payloads:
            key = key_of(payload)
            producer.produce(self.name, payload, key, int(key) % self.partitions, on_delivery=lambda error, _: errors.append(error))
        producer.flush(bridge.PATIENCE)
        self.cell.assertEqual(errors, [None] * len(payloads))

    def read(self):
        if self.consumer is None:
            self.consumer = confluent_kafka.Consumer(self.settings | {"group.id": "test", "enable.auto.commit": False})
            self.cell.addCleanup(self.consumer.close)
            self.consumer.assign([confluent_kafka.TopicPartition(self.target, number, 0) for number in range(self.partitions)])
        self.arrived += [record.value() for record in self.consumer.consume(1000, 0.02) if not record.error()]
        return self.arrived

    def restore(self):
        """`read` starts again."""
        super().restore()
        self.consumer = None
        self.arrived = []

    def expire(self):
        self.server.delete_records(self.name, self.cell.written - 10)

    def recreate(self):
        admin = confluent_kafka.admin.AdminClient(self.settings)
        admin.delete_topics([self.name])[self.name].result()
        self.cell.until(lambda: self.name not in admin.list_topics(timeout=bridge.PATIENCE).topics)
        self.create_topic(self.name)

    def fail_one(self, number):
        self.refuses_failing = True
        self.divert(number, "topic", "missing", create=False)

    def block_destination(self, number):
        """Its topic has too few replicas."""
        other = self.name + "-blocked"
        admin = confluent_kafka.admin.AdminClient(self.settings)
        register_absent_broker(self.server, admin.list_topics(timeout=bridge.PATIENCE).cluster_id)
        topic = confluent_kafka.admin.NewTopic(other, 1, replica_assignment=[[1, 2]], config={"min.insync.replicas": "2"})
        admin.create_topics([topic])[other].result()
        self.repeats_at_failure = True
        self.divert(number, "topic", other)

    def require_replicas(self, count):
        admin = confluent_kafka.admin.AdminClient(self.settings)
        topic = confluent_kafka.admin.ConfigResource("topic", self.target, {"min.insync.replicas": str(count)})
        admin.alter_configs([topic])[topic].result()

    @contextlib.contextmanager
    def fail_all(self):
        """The topic has too few replicas."""
        self.require_replicas(2)
        yield
        self.require_replicas(1)

    def set_quota(self, is_removed):
        """Debian's client has no call for it, so this is the request AlterClientQuotas, version 0."""
        request = struct.pack(">hhihii", 49, 0, 1, -1, 1, 1) + wire_string("user") + wire_string("bob")
        request += struct.pack(">i", 1) + wire_string("producer_byte_rate") + struct.pack(">d??", 800, is_removed, False)
        with socket.create_connection(("127.0.0.1", self.server.port), bridge.PATIENCE) as connection, connection.makefile("rb") as stream:
            connection.sendall(struct.pack(">i", len(request)) + request)
            self.cell.assertEqual(stream.read(18)[16:], b"\0\0", "the error code")

    @contextlib.contextmanager
    def full(self):
        self.set_quota(is_removed=False)
        try:
            yield
        finally:
            self.set_quota(is_removed=True)

    def set_password(self, password):
        accept_password(self.link, password)


class Group(Kafka):
    input_row = "kafka: {url: k, topic: t}"
    output_row = "kafka: {url: k, topic: t, key: id}"
    is_main = True
    long_faults = ("input_server_crash", "input_pause", "input_replaced_secret", "output_full_ordered", "output_Y03_blocked_destination")


class NoGroup(Kafka):
    input_row = "kafka: {url: k, topic: t, resume: false}"
    is_durable = False
    extra_repeats = math.inf  # each run reads the whole topic
    expire = recreate = restore = NO_HISTORY

    def input(self):
        return self.config("consumer", {}, topic=self.name, resume=False)


class ExactlyOnce(Kafka):
    """It is both ends of the route."""

    output_row = "kafka: {url: k, topic: t, key: id}"
    requires = ("exactly_once",)

    def create(self):
        super().create()
        self.name += "-source"
        self.create_topic(self.name)
