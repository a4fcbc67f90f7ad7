"""Each form of deletion, from each input that delivers it, in each target that can delete by key."""

import json
import subprocess

import bridge
import confluent_kafka
import databases
import debezium
import pymongo
import servers
from routes import Case, file

BINLOG = "--log-bin=HOME/data/bin --binlog-format=ROW --binlog-row-metadata=FULL --server-id=1"
CUSTOMERS = ['{"id":1}', '{"id":2}', '{"id":1,"deleted":true}']
TOMBSTONES = {"transform": {"tombstone": "deleted == true", "metadata": {"key": "id"}}}


class Deletions(Case):
    @classmethod
    def setUpClass(cls):
        cls.kafka = cls.enterClassContext(servers.Kafka.shared())
        cls.mongodb = cls.enterClassContext(servers.MongoDbChanges())
        cls.mqtt = cls.enterClassContext(servers.Mosquitto())
        cls.redis = cls.enterClassContext(databases.Redis())
        cls.sqlite = cls.enterClassContext(databases.Sqlite())
        cls.documents = cls.enterClassContext(pymongo.MongoClient(cls.mongodb.url(), w="majority")).d

    def cache(self, name, **options):
        store = {"redis": {"url": self.redis.url(), "plain": True}}
        return {"cache": {"store": store, "key": name + ":${metadata:key}", "set": options}}

    def topic(self, name, **options):
        return self.kafka.output(name + ".t", partitions=1, **options)

    def records(self, name):
        return [(record["key"], record["value"]) for record in debezium.records(self.kafka, name)[name + ".t"]]

    def retained(self, name):
        """A marker that is subscribed to last ends the list."""
        address = ["-h", "127.0.0.1", "-p", str(self.mqtt.port)]
        subprocess.run(["mosquitto_pub", *address, "-t", "end", "-m", "end", "-r", "-q", "1"], check=True)
        command = ["mosquitto_sub", *address, "-t", name + "/#", "-t", "end", "-F", "%t", "-C", "2", "-W", str(int(bridge.PATIENCE))]
        return subprocess.run(command, check=True, capture_output=True, text=True).stdout.split()

    def assert_deletes_everywhere(self, capture, write, key):
        """`write` inserts the rows 1 and 2, and deletes the first."""
        forms = {"row": {"deletes": "event"}, "tombstone": {"deletes": "tombstone"}, "debezium": {"format": "debezium"}}
        sources = {form: capture(self.name + form, **options) for form, options in forms.items()}
        for source in sources.values():
            self.drain(source, None)
        write()
        for form, source in sources.items():
            with self.subTest(form):
                name = self.name + form
                options = {"format": "debezium"} if form == "debezium" else {}
                self.sqlite.sql(f"CREATE TABLE {name} ({key} INTEGER PRIMARY KEY, v TEXT)")
                table = self.sqlite.table(name, key=key, on_removed_field="clear", **options)
                targets = [table, self.mongodb.output(name, **{"format": "raw"} | options), self.topic(name)]
                running = self.drain(source, {"fanout": targets}, steps=[self.cache(name)], require=["ordered"])
                self.assertEqual(running.ledgers()["r"]["dead_lettered"], 0, running.text)
                self.assertEqual(self.sqlite.sql(f"SELECT * FROM {name}"), [(2, "b")])
                self.assertEqual(list(self.documents[name].find()), [{"_id": 2, key: 2, "v": "b"}])
                compacted = dict(self.records(name))
                self.assertEqual([value is None for value in compacted.values()], [form != "row", False])
                self.assertEqual(self.redis.command("KEYS", name + ":*"), [f"{name}:{list(compacted)[1]}".encode()])

    def assert_sql_deletes(self, server, capture):
        server.sql("CREATE TABLE t (id int PRIMARY KEY, v text)")
        statements = ("INSERT INTO t VALUES (1, 'a'), (2, 'a')", "UPDATE t SET v = 'b'", "DELETE FROM t WHERE id = 1")
        self.assert_deletes_everywhere(capture, lambda: server.sql(*statements), "id")

    def test_a_delete_from_postgres(self):
        server = self.enterContext(databases.Postgres())
        common = {"url": server.url(), "publication": "p", "create_publication": True}
        self.assert_sql_deletes(server, lambda name, **options: {"postgres_cdc": common | {"slot_name": name} | options})

    def test_a_delete_from_mysql(self):
        server = self.enterContext(databases.MariaDb(BINLOG))

        def capture(name, **options):
            position = {"group": name, "checkpoint_store": f"file://{self.folder}/{name}"}
            return {"mysql_cdc": {"url": server.url()} | position | options}

        self.assert_sql_deletes(server, capture)

    def test_a_delete_from_mongodb(self):
        operations = [pymongo.InsertOne({"_id": 1, "v": "a"}), pymongo.InsertOne({"_id": 2, "v": "b"}), pymongo.DeleteOne({"_id": 1})]
        self.assert_deletes_everywhere(
            lambda name, **options: self.mongodb.input(self.name, group=name, **options),
            lambda: self.documents[self.name].bulk_write(operations),
            "_id",
        )

    def test_one_output_writes_values_and_tombstones_in_order(self):
        self.send(CUSTOMERS * 20, self.topic(self.name), steps=[TOMBSTONES], require=["ordered"])
        self.assertEqual(self.records(self.name), [("1", CUSTOMERS[0]), ("2", CUSTOMERS[1]), ("1", None)] * 20)

    def test_null_an_empty_string_and_the_marker_remain_values(self):
        step = {"transform": {"expression": "v", "metadata": {"key": "'1'", "mqb.kafka.tombstone": "'true'"}}}
        self.send(['{"v":null}', '{"v":""}'], self.topic(self.name), steps=[step], require=["ordered"])
        self.assertEqual(self.records(self.name), [("1", "null"), ("1", '""')])

    def test_a_tombstone_from_kafka_is_recognized_and_deletes(self):
        self.send(CUSTOMERS[:2], self.topic(self.name), steps=[TOMBSTONES])
        producer = confluent_kafka.Producer({"bootstrap.servers": self.kafka.url()})
        producer.produce(self.name + ".t", None, "1")
        self.assertEqual(producer.flush(bridge.PATIENCE), 0)
        self.sqlite.sql(f"CREATE TABLE {self.name} (id INTEGER PRIMARY KEY)")
        targets = [
            {"switch": {"when": [{"if": "$tombstone", "to": file("deleted", format="envelope_text")}], "default": file("out")}},
            self.sqlite.table(self.name, key="id"),
            self.mongodb.output(self.name, format="raw", key="id"),
            self.mqtt.output(self.name + "/${metadata:key}", retain="always"),
        ]
        self.drain(self.kafka.input(self.name + ".t"), {"fanout": targets}, require=["ordered"])
        self.assertEqual([json.loads(line)["metadata"]["key"] for line in self.lines("deleted")], ["1"])
        self.assertEqual(self.lines(), CUSTOMERS[:2])
        self.assertEqual(self.sqlite.sql(f"SELECT * FROM {self.name}"), [(2,)])
        self.assertEqual(self.documents[self.name].distinct("_id"), [2])
        self.assertEqual(self.retained(self.name), [self.name + "/2", "end"])

    def test_mqtt_3_clears_a_retained_message_or_warns(self):
        for envelope in (True, False):
            target = self.mqtt.output(self.name + "/${metadata:key}", retain="always", protocol="v3", envelope=envelope)
            running = self.send(CUSTOMERS, target, steps=[TOMBSTONES], require=["ordered"])
            self.assertEqual("retained as an envelope" in running.text, envelope)
        self.assertEqual(self.retained(self.name), [self.name + "/2", "end"])

    def test_a_cache_deletes_unless_it_is_told_to_store(self):
        marked, captured = ("", {"mqb.kafka.tombstone": "true"}), ('{"id":1}', {"mysql.operation": "delete"})
        condition = {"when": "${expr:v != null}", "field": "v"}
        cases = (
            (marked, {}, 0),
            (marked, condition, 0),
            (captured, {}, 0),
            (captured, condition, 0),
            (captured, {"on_delete": "store"}, 1),
        )
        for (payload, metadata), options, left in cases:
            self.redis.command("SET", self.name + ":1", "old")
            self.write("in", json.dumps({"message_id": 1, "payload": payload, "metadata": metadata | {"key": "1"}}) + "\n")
            self.drain(file("in", format="envelope_text"), None, steps=[self.cache(self.name, **options)])
            self.assertEqual(self.redis.command("EXISTS", self.name + ":1"), left)


if __name__ == "__main__":
    bridge.main()
