"""Real Debezium connectors and Debezium's JDBC sink, in a Kafka Connect worker."""

import contextlib
import http.client
import itertools
import json
import time

import databases
from servers import Server

REPLICA_IDS = itertools.count(5400)


def converters(has_schemas):
    """By default the converter would replace NULL with the column's default."""
    settings = {}
    for side in ("key", "value"):
        settings[f"{side}.converter"] = "org.apache.kafka.connect.json.JsonConverter"
        settings[f"{side}.converter.schemas.enable"] = str(has_schemas).lower()
        settings[f"{side}.converter.replace.null.with.default"] = "false"
    return settings


class Connect(Server):
    """A worker. Its connectors do not survive a restart, but their offsets do."""

    type, script, program = "connect", "connect", "mvn"

    def __init__(self, kafka, extra=""):
        super().__init__(f"bootstrap.servers={kafka.url()}\n{extra}")
        self.kafka = kafka

    def request(self, method, path, body=None):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=300)) as link:
            link.request(method, path, body and json.dumps(body), {"Content-Type": "application/json"})
            response = link.getresponse()
            text = response.read()
        assert response.status < 300, text
        return json.loads(text) if text else None

    def add(self, name, settings):
        self.request("PUT", f"/connectors/{name}/config", {key: str(value) for key, value in settings.items()})

    def remove(self, name):
        self.request("DELETE", f"/connectors/{name}")

    def until(self, condition, seconds=300):
        """Waits for a true result, and fails as soon as a connector's task does."""
        deadline = time.monotonic() + seconds
        while not (result := condition()):
            for connector in self.request("GET", "/connectors?expand=status").values():
                for task in connector["status"]["tasks"]:
                    assert task["state"] != "FAILED", task["trace"]
            assert time.monotonic() < deadline, self.log()[-4000:]
            time.sleep(0.5)
        return result

    def capture(self, name, database, has_schemas=False, settings=None):
        """Returns when the snapshot is read and the stream is open. `name` is also the topic prefix and the slot."""
        common = {
            "topic.prefix": name,
            "database.hostname": "127.0.0.1",
            "database.port": database.port,
            "topic.creation.default.partitions": 1,
            "topic.creation.default.replication.factor": 1,
        }
        if isinstance(database, databases.Postgres):
            ready = "Processing messages"
            specific = {
                "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
                "plugin.name": "pgoutput",
                "slot.name": name,
                "database.user": "mqb",
                "database.dbname": "postgres",
            }
        else:
            ready = "Keepalive thread is running"
            connector = "mysql.MySqlConnector" if isinstance(database, databases.MySql) else "mariadb.MariaDbConnector"
            specific = {
                "connector.class": f"io.debezium.connector.{connector}",
                "database.user": "root",
                "database.server.id": next(REPLICA_IDS),
                "database.include.list": "mqb",
                "schema.history.internal.kafka.bootstrap.servers": self.kafka.url(),
                "schema.history.internal.kafka.topic": f"history-{name}",
            }
        streams = self.log().count(ready)
        self.add(name, common | specific | converters(has_schemas) | (settings or {}))
        self.until(lambda: self.log().count(ready) > streams)

    def sink(self, name, topics, postgres, database="postgres", settings=None):
        """Applies events with schemas to tables that it creates. The topic `a.b.c` becomes the table `a_b_c`."""
        sink = {
            "connector.class": "io.debezium.connector.jdbc.JdbcSinkConnector",
            "topics": ",".join(topics),
            "insert.mode": "upsert",
            "primary.key.mode": "record_key",
            "delete.enabled": "true",
            "schema.evolution": "basic",
            "connection.url": f"jdbc:postgresql://127.0.0.1:{postgres.port}/{database}",
            "connection.username": "mqb",
            "connection.password": "unused",
        }
        self.add(name, sink | converters(True) | (settings or {}))


def records(kafka, prefix):
    """The records that the topics `PREFIX.…` have now, as lists by topic. Key, value and headers are text or None."""
    import confluent_kafka

    def text(data):
        return None if data is None else data.decode()

    settings = {"bootstrap.servers": kafka.url(), "group.id": "unused", "enable.auto.commit": False, "enable.partition.eof": True}
    with contextlib.closing(confluent_kafka.Consumer(settings | {"fetch.wait.max.ms": 10})) as consumer:
        topics = {name: topic for name, topic in consumer.list_topics(timeout=60).topics.items() if name.startswith(prefix + ".")}
        unread = {(name, partition) for name, topic in topics.items() for partition in topic.partitions}
        consumer.assign([confluent_kafka.TopicPartition(*place, confluent_kafka.OFFSET_BEGINNING) for place in unread])
        found = {name: [] for name in sorted(topics)}
        while unread:
            record = consumer.poll(120)
            assert record is not None, unread
            if record.error():
                assert record.error().name() == "_PARTITION_EOF", record.error()
                unread.discard((record.topic(), record.partition()))
                continue
            headers = {name: text(value) for name, value in record.headers() or []}
            fields = {"partition": record.partition(), "key": text(record.key()), "value": text(record.value()), "headers": headers}
            found[record.topic()].append(fields)
    return {name: sorted(items, key=lambda item: item["partition"]) for name, items in found.items()}
