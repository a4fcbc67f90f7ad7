"""The sources and outputs that several pairs use: adapters of the guarantee suite, with what a pair needs in addition."""

import asyncio

import bridge
import commit_link
import confluent_kafka
import sql_tables
import verdict
from adapters import kafka, mariadb, nats, postgres, sqlite


class KafkaSource(kafka.Group):
    def input(self):
        """Each host is a static member, which loses its partitions soon after it is frozen."""
        member = {"group.instance.id": self.cell.host_name, "session.timeout.ms": "6000", "heartbeat.interval.ms": "500"}
        return self.config("consumer", member, topic=self.name, group_id=self.name)

    def create_topic(self, name):
        self.target = None  # no size limit
        super().create_topic(name)


class JetStreamSource(nats.JetStream):
    def write(self, payloads):
        streams = self.streams()

        async def publish(part):
            await asyncio.gather(*(streams.publish(self.name, payload.encode()) for payload in part))

        for first in range(0, len(payloads), 500):
            self.run(publish(payloads[first : first + 500]))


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


class TableOutput(sql_tables.Table):
    """No key of the table prevents a duplicate."""

    def table(self, **options):
        timeout = {"stall_timeout_ms": 2000} if self.cell.is_exactly_once else {}
        return super().table(**timeout | options)

    def distinct(self):
        return self.server.sql(f"SELECT count(DISTINCT n) FROM {self.name}")[0][0]


class PostgresOutput(postgres.Dialect, TableOutput):
    protocol = commit_link.Postgres()


class MariaDbOutput(mariadb.Dialect, TableOutput):
    protocol = commit_link.MySql()

    def table(self, **options):
        """The link has to read the traffic."""
        return super().table(url=self.server.url(user="bob") + "?ssl-mode=disabled", **options)


class SqliteOutput(sqlite.Dialect, TableOutput):
    protocol = None
