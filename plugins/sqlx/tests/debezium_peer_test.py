"""Our captures beside real Debezium, through Kafka. With MQB_RECORD=1, it also renews the recordings in debezium_records/."""

import json
import lzma
import os

import bridge
import databases
import debezium
import debezium_comparison
import debezium_workload
import servers

PARTITIONS = 3
ORDERS = "SELECT id, name, price, due, CAST(seen AS {timestamp}), note FROM {table} ORDER BY id"


class RealDebezium(debezium_comparison.Comparison):
    @classmethod
    def setUpClass(cls):
        cls.kafka = cls.enterClassContext(servers.Kafka())
        cls.target = cls.enterClassContext(databases.Postgres("timezone = UTC"))
        cls.connect = cls.enterClassContext(debezium.Connect(cls.kafka))

    def test_postgres(self):
        self.compare(databases.Postgres())

    def test_mariadb(self):
        self.compare(databases.MariaDb(debezium_workload.MARIADB_OPTIONS))

    def compare(self, server):
        self.use(self.enterContext(server))
        self.run_workload()
        ours, theirs = self.records("our"), self.records("their")
        if os.environ.get("MQB_RECORD"):
            self.recording.write_bytes(lzma.compress(json.dumps(theirs).encode()))
        self.assert_same_records(ours, theirs, has_same_log=True)
        for check in (self.assert_same_partitions, self.assert_sink_applies_ours, self.assert_we_apply_theirs):
            with self.subTest(check.__name__):
                check()

    def topic(self, writer, name):
        return f"{writer}{self.name}.{name}"

    def records(self, writer):
        found = debezium.records(self.kafka, writer + self.name)
        return {topic.partition(".")[2]: records for topic, records in found.items()}

    def run_workload(self):
        def output(_):
            return self.kafka.output(self.topic("our", "${metadata:cdc.topic}"), partitions=1)

        self.server.sql(*self.workload.setup)
        renaming = {"transforms": "rename", "transforms.rename.type": "org.apache.kafka.connect.transforms.RegexRouter"}
        renaming |= {"transforms.rename.regex": r"(.*\..*)", "transforms.rename.replacement": self.topic("their", "$1")}
        for prefix, variant in self.variants.items():
            settings = variant.settings | renaming | {"topic.prefix": prefix}
            self.connect.capture(self.name + prefix, self.server, "connect_schema" in variant.options, settings)
        self.drain_captures(output)
        self.server.sql(*self.workload.changes)
        self.drain_captures(output)
        for prefix in self.variants:
            self.connect.until(lambda last=f"{prefix}.{self.schema}.zz_end": self.records("their").get(last))
            self.connect.remove(self.name + prefix)

    def assert_same_partitions(self):
        """Both take another snapshot, into topics with several partitions."""
        self.connect.capture(self.name, self.server, True, {"topic.creation.default.partitions": PARTITIONS})
        self.variants[self.name] = self.variants["schemas"]
        output = self.kafka.output("spread.${metadata:cdc.topic}", partitions=PARTITIONS)
        self.drain(self.capture(self.name), output)

        def partitions(prefix):
            return {record["key"]: record["partition"] for topic in debezium.records(self.kafka, prefix).values() for record in topic}

        ours = partitions(f"spread.{self.name}")
        self.connect.until(lambda: len(partitions(self.name)) >= len(ours))
        self.connect.remove(self.name)
        self.assertEqual(ours, partitions(self.name))
        self.assertEqual(len(set(ours.values())), PARTITIONS)

    def assert_orders(self, table):
        wanted = self.server.sql(ORDERS.format(table="orders", timestamp="timestamp" if self.is_postgres else "datetime(6)"))
        self.assertEqual(self.target.sql(ORDERS.format(table=table, timestamp="timestamp")), wanted)

    def assert_sink_applies_ours(self):
        topic = self.topic("our", f"schemas.{self.schema}.orders")
        table = topic.replace(".", "_")
        self.connect.sink("sink", [topic], self.target)
        self.addCleanup(self.connect.remove, "sink")
        self.connect.until(lambda: self.target.sql(f"SELECT to_regclass('{table}')")[0][0])
        self.connect.until(lambda: self.target.sql(f"SELECT 1 FROM {table} t WHERE to_jsonb(t) ->> 'note' = 'new'"))
        self.assert_orders(table)

    def assert_we_apply_theirs(self):
        """Without a schema the table must exist, and the scale of a decimal is that of its column."""
        columns = "id int PRIMARY KEY, name text, price numeric(10,2), due date, seen timestamp, note text"
        self.target.sql(f"CREATE TABLE {self.name}plain ({columns})")
        for prefix, options in (("plain", {"on_unknown_encoding": "guess"}), ("schemas", {"create": True})):
            output = self.target.table(self.name + prefix, format="debezium", mirror=True, **options)
            self.drain(self.kafka.input(self.topic("their", f"{prefix}.{self.schema}.orders")), output)
            self.assert_orders(self.name + prefix)


if __name__ == "__main__":
    bridge.main()
