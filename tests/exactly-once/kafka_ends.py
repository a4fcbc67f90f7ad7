"""Kafka as the source and as the output of a pair."""

import bridge
import commit_link
import confluent_kafka
import verdict
from adapters import kafka


class KafkaSource(kafka.Group):
    def input(self):
        """Each host is a static member, which loses its partitions soon after it is frozen."""
        member = {"group.instance.id": self.cell.host_name, "session.timeout.ms": "6000", "heartbeat.interval.ms": "500"}
        return self.config("consumer", member, topic=self.name, group=self.name)

    def create_topic(self, name):
        self.target = None  # no size limit
        super().create_topic(name)


class KafkaOutput(kafka.Group):
    def create(self):
        super().create()
        self.protocol = commit_link.Kafka(self.cell.is_exactly_once)
        self.numbers = set()
        settings = {"group.id": "test", "enable.auto.commit": False, "isolation.level": "read_committed", "fetch.wait.max.ms": 50}
        self.consumer = confluent_kafka.Consumer(self.settings | settings)
        self.cell.addCleanup(self.consumer.close)
        self.consumer.assign([confluent_kafka.TopicPartition(self.name, number, 0) for number in range(self.partitions)])
        self.end_markers = 0

    def create_topic(self, name):
        self.target = None  # no size limit
        super().create_topic(name)
        self.target = name

    def distinct(self):
        for record in self.consumer.consume(10_000, 0.02):
            self.cell.assertIsNone(record.error())
            if record.value() == b"end":
                self.end_markers += 1
            else:
                self.arrived.append(record.value())
                self.numbers.add(verdict.number_of(record.value()))
        return len(self.numbers)

    def read(self):
        """A marker in each partition shows that no transaction is open and that nothing is unread."""

        def is_at_end():
            self.distinct()
            return self.end_markers == self.partitions

        self.end_markers = 0
        producer = confluent_kafka.Producer(self.settings)
        for number in range(self.partitions):
            producer.produce(self.name, b"end", partition=number)
        producer.flush(bridge.PATIENCE)
        self.cell.until(is_at_end)
        return self.arrived
