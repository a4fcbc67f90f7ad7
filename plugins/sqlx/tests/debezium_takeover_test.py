"""A route takes over the position and the topic of a Debezium connector."""

import collections
import json

import bridge
import databases
import debezium
import debezium_workload
import servers
from routes import Case, route


class Takeover(Case):
    def insert(self):
        self.server.sql(*["INSERT INTO orders SELECT FROM generate_series(1, 5)"] * 4)

    def take_over(self, kafka, connect, name, end_debezium):
        def records():
            return debezium.records(kafka, name).get(f"{name}.public.orders", [])

        def missing_keys():
            keys = {f'{{"id":{key}}}' for (key,) in self.server.sql("SELECT id FROM orders")}
            return keys - {record["key"] for record in records()}

        self.insert()
        connect.capture(name, self.server, settings={"topic.creation.default.partitions": 3})
        self.insert()
        connect.until(lambda: not missing_keys())
        source = {"url": self.server.url(), "slot_name": name, "publication": "dbz_publication", "create_slot": False}
        source |= {"format": "debezium", "topic_prefix": name}
        target = {"url": kafka.url(), "topic": "${metadata:cdc.topic}"}
        running = self.host(r=route({"postgres_cdc": source}, {"kafka": target}, require=["at_least_once", "ordered"]))
        self.assertTrue(running.wait_for("is active"), running.text)

        spanning = self.server.session()
        self.addCleanup(spanning.close)
        spanning.cursor().execute("BEGIN; INSERT INTO orders DEFAULT VALUES")
        self.server.sql("INSERT INTO orders SELECT FROM generate_series(1, 3000)")
        end_debezium()
        self.insert()
        spanning.cursor().execute("COMMIT")
        self.server.sql("UPDATE orders SET id = id WHERE id <= 20")
        self.until(lambda: sum(json.loads(record["value"])["op"] == "u" for record in records()) == 20)
        self.stop(running)
        self.assertEqual((missing_keys(), self.counts(running).get("source_gaps", 0)), (set(), 0))
        partitions = collections.Counter(key for key, _ in {(record["key"], record["partition"]) for record in records()})
        self.assertEqual(set(partitions.values()), {1}, "each key stays in its partition")

    def test_no_change_is_missing_after_debezium_is_stopped_or_killed(self):
        self.server = self.enterContext(databases.Postgres())
        self.server.sql("CREATE TABLE orders (id SERIAL PRIMARY KEY)")
        kafka = self.enterContext(servers.Kafka.shared())
        connect = self.enterContext(debezium.Connect(kafka))
        self.take_over(kafka, connect, self.name + "a", lambda: connect.remove(self.name + "a"))
        self.take_over(kafka, connect, self.name + "b", lambda: connect.stop("kill"))

    def test_an_offset_inside_a_mysql_transaction_repeats_that_transaction(self):
        server = self.enterContext(databases.MariaDb(debezium_workload.MARIADB_OPTIONS))
        server.sql("CREATE TABLE orders (id INT PRIMARY KEY)", "INSERT INTO orders VALUES (1)")
        connect = self.enterContext(debezium.Connect(self.enterContext(servers.Kafka.shared()), "offset.flush.interval.ms=500"))
        connect.capture(self.name, server, settings={"skipped.operations": "u"})
        # The connector skips the update, so its offset stays before the end of the transaction.
        server.sql("BEGIN", "INSERT INTO orders VALUES (2), (3)", "UPDATE orders SET id = 4 WHERE id = 1", "COMMIT")

        def inner_offsets():
            entries = connect.request("GET", f"/connectors/{self.name}/offsets")["offsets"]
            return [entry["offset"] for entry in entries if "row" in entry["offset"]]

        [offset] = connect.until(inner_offsets)
        connect.stop("kill")
        source = {"mysql_cdc": {"url": server.url(), "start_gtids": offset["gtids"]}}
        self.assertEqual([json.loads(row)["id"] for row in self.received(source)], [2, 3, 4], offset)


if __name__ == "__main__":
    bridge.main()
