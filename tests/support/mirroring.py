"""Kafka clusters with distinct ids, as Confluent's client sees them, and the real MirrorMaker 2."""

import contextlib
import functools
import time

import confluent_kafka
from confluent_kafka import admin

import servers


def end_offset(consumer, partition):
    """A broker lists a new partition before it leads it, and the client does not retry this request."""
    transient = (confluent_kafka.KafkaError.NOT_LEADER_FOR_PARTITION, confluent_kafka.KafkaError.LEADER_NOT_AVAILABLE)
    deadline = time.monotonic() + 60
    while True:
        try:
            return consumer.get_watermark_offsets(partition, 60)[1]
        except confluent_kafka.KafkaException as error:
            if error.args[0].code() not in transient or time.monotonic() > deadline:
                raise
        time.sleep(0.05)


class Cluster(servers.Kafka):
    def __init__(self, letter, extra=""):
        super().__init__(extra)
        self.id = f"MQBridgeMirrorTest_{letter}AA"
        self.environ["MQB_KAFKA_CLUSTER"] = self.id
        self.client = {"bootstrap.servers": self.url(), "log_level": 2}

    @functools.cached_property
    def admin(self):
        return admin.AdminClient(self.client)

    def topics(self):
        return {name: len(topic.partitions) for name, topic in self.admin.list_topics(timeout=60).topics.items()}

    def await_topic(self, topic, partitions):
        deadline = time.monotonic() + 60
        while self.topics().get(topic) != partitions:
            assert time.monotonic() < deadline, self.topics()
            time.sleep(0.05)

    def create(self, topic, partitions=1, settings=None):
        self.admin.create_topics([admin.NewTopic(topic, partitions, 1, config=settings or {})])[topic].result()
        self.await_topic(topic, partitions)

    def extend(self, topic, partitions):
        self.admin.create_partitions([admin.NewPartitions(topic, partitions)])[topic].result()
        self.await_topic(topic, partitions)

    def settings(self, topic):
        """Those that are set on the topic itself."""
        (future,) = self.admin.describe_configs([admin.ConfigResource("topic", topic)]).values()
        source = admin.ConfigSource.DYNAMIC_TOPIC_CONFIG.value
        return {name: entry.value for name, entry in future.result().items() if entry.source == source}

    def configure(self, topic, settings):
        (future,) = self.admin.alter_configs([admin.ConfigResource("topic", topic, set_config=settings)]).values()
        future.result()

    def produce(self, topic, *records):
        errors = []
        producer = confluent_kafka.Producer(self.client | {"message.max.bytes": 1 << 24, "max.in.flight": 1})
        producer.list_topics(topic, 60)
        for record in records:
            producer.produce(topic, **record, on_delivery=lambda error, _: errors.append(error))
        assert producer.flush(60) == 0 and not any(errors), errors

    def consumer(self):
        options = {"group.id": "unused", "enable.auto.commit": False, "enable.partition.eof": True, "fetch.wait.max.ms": 10}
        return contextlib.closing(confluent_kafka.Consumer(self.client | options))

    def records(self, topic):
        """(partition, key, value, timestamp, headers) of each record, by partition and offset."""
        unread = set(range(self.topics().get(topic, 0)))
        found = []
        with self.consumer() as consumer:
            consumer.list_topics(topic, 60)
            consumer.assign([confluent_kafka.TopicPartition(topic, number, 0) for number in unread])
            while unread:
                record = consumer.poll(60)
                if record.error():
                    assert record.error().name() == "_PARTITION_EOF", record.error()
                    unread.discard(record.partition())
                else:
                    found.append((record.partition(), record.key(), record.value(), record.timestamp()[1], record.headers() or []))
        return sorted(found, key=lambda record: record[0])

    def values(self, topic):
        return [record[2] for record in self.records(topic)]


class MirrorMaker(servers.Server):
    """Copies TOPIC to a.TOPIC."""

    type, script, program = "mirrormaker", "mirrormaker", "mvn"

    def __init__(self, source, target, topic, extra=""):
        clusters = f"clusters=a,b\na.bootstrap.servers={source.url()}\nb.bootstrap.servers={target.url()}\n"
        super().__init__(f"{clusters}a->b.enabled=true\na->b.topics={topic}\n{extra}")


def route(source, target, topic, group, reading=None, **writing):
    return {
        "require": ["ordered"],
        "input": {"kafka": {"url": source.url(), "topic": topic, "group": group, "mirror": reading or {}}},
        "output": {"kafka": {"url": target.url(), "mirror": writing}},
    }
