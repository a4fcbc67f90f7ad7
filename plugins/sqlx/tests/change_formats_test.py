"""The formats of captured changes. Debezium's records come from a recording, which debezium_peer_test.py makes."""

import collections
import json

import bridge
import databases
import debezium_comparison
import debezium_workload
import resolving
import servers
from routes import Case, file


def is_tombstone(message):
    return "mqb.kafka.tombstone" in message["metadata"]


class RecordedDebezium(debezium_comparison.Comparison):
    def compare(self, server):
        """Returns the streamed rows of the table `odd` with their exact values, by variant, and the host's log."""
        self.use(self.enterContext(server))
        for statements in self.workload:
            server.sql(*statements)
            running = self.drain_captures(lambda prefix: file(prefix, format="envelope_json"))
        ours, odd = collections.defaultdict(list), collections.defaultdict(list)
        for message in map(json.loads, self.lines(*self.variants)):
            headers = message["metadata"]
            value = None if is_tombstone(message) else json.dumps(message["payload"])
            ours[headers["cdc.topic"]].append({"key": headers["key"] or None, "value": value, "headers": headers})
            if headers.get("cdc.table") == "odd" and "cdc.snapshot" not in headers:
                event = message["payload"].get("payload", message["payload"])
                odd[event["source"]["name"]].append((event["after"], json.loads(headers.get("cdc.exact", "{}"))))
        self.assert_same_records(ours, self.recorded(), has_same_log=False)
        if self.is_postgres:
            self.assertEqual(ours["plain.public.large"][1]["headers"]["cdc.unchanged"], '["t","b","l"]')
        self.assertIn(f"a truncate of {self.schema}.pairs was skipped", running.text)
        return odd, running.text

    def test_events_from_postgres_equal_those_of_debezium(self):
        odd, log = self.compare(databases.Postgres())
        row, exact = odd["plain"][0]
        wanted = [11, None, "DA==", [[1, 2], [3, 4]], 2146033979, "-0043-03-15T00:00:00.000000Z", -63517824000000000]
        self.assertEqual(list(row.values()), [*wanted, "<(1,2),3>", "AQ==", ["AP8="], [3600000000]])
        self.assertEqual(exact, {"c0": "NaN", "c3": "infinity", "c7": "001"})
        self.assertEqual(odd["plain"][1][1], {"c0": "Infinity", "c1": "NaN", "c2": "[0:1]={1,2}", "c5": "294276-12-31 00:00:00"})
        self.assertEqual([values["c2"] for values in odd["schemas"][0]], [None, "{{1,2},{3,4}}"])
        self.assertIn('cannot hold a value of the column "c0" of public.odd, so the event has null', log)

    def test_events_from_mariadb_equal_those_of_debezium(self):
        odd, log = self.compare(databases.MariaDb(debezium_workload.MARIADB_OPTIONS))
        row, exact = odd["plain"][0]
        self.assertEqual(list(row.values()), [11, 2**64 - 1, None, None, None, "a,b", '{"a": [1, 2.50]}'])
        self.assertEqual(exact, {"c1": "0000-00-00", "c2": "0000-00-00 00:00:00", "c3": "0000-00-00 00:00:00"})
        self.assertEqual(odd["plain"][2][0]["c1"], -719162)
        self.assertIn('cannot hold a value of the column "c1" of mqb.odd', log)


class Options(Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(databases.Postgres())

    def setUp(self):
        super().setUp()
        self.sql("CREATE TABLE {t} (id int PRIMARY KEY, n numeric(5,2))", "INSERT INTO {t} VALUES (1, 1.5)")
        self.sql("CREATE PUBLICATION {t} FOR TABLE {t}", "SELECT pg_create_logical_replication_slot('{t}', 'pgoutput')")

    def sql(self, *statements):
        return self.server.sql(*(statement.replace("{t}", self.name) for statement in statements))

    def source(self, **options):
        return {"postgres_cdc": {"url": self.server.url(), "publication": self.name, "slot_name": self.name} | options}

    def test_a_change_has_its_old_row_and_its_transaction(self):
        [(transaction,)] = self.sql("ALTER TABLE {t} REPLICA IDENTITY FULL", "UPDATE {t} SET n = 2 RETURNING xmin::text")
        [update] = self.received(self.source(old_row=True, transaction_id=True), "envelope_json")
        self.assertEqual(update["payload"], {"id": 1, "n": 2})
        self.assertEqual(update["metadata"]["postgres.old_row"], '{"id":1,"n":1.50}')
        self.assertEqual(update["metadata"]["postgres.transaction"], transaction)

    def test_an_old_row_that_the_server_does_not_log_is_reported(self):
        self.sql("UPDATE {t} SET n = 2")
        self.assertIn("set REPLICA IDENTITY FULL", self.drain(self.source(old_row=True), file("out")).text)

    def test_a_deleted_key_and_a_replaced_key_become_tombstones(self):
        self.sql("UPDATE {t} SET id = 2", "DELETE FROM {t}")
        messages = self.received(self.source(deletes="tombstone"), "envelope_json")
        found = [(message["metadata"]["key"], is_tombstone(message)) for message in messages]
        self.assertEqual(found, [('{"id":1}', True), ('{"id":2}', False), ('{"id":2}', True)])

    def test_each_message_of_a_change_has_its_own_id_and_position(self):
        self.sql("UPDATE {t} SET id = 2", "DELETE FROM {t}")
        messages = self.received(self.source(deletes="both"), "envelope_json")
        self.assertEqual(list(map(is_tombstone, messages)), [False, True, False, False, True])
        positions = [message["metadata"]["cdc.position"] for message in messages]
        self.assertEqual(positions, sorted(set(positions)))
        self.assertEqual(len({message["message_id"] for message in messages}), 5)

    def mirror_events(self, code=0, **options):
        """Applies the new events to {t}_copy, and returns the log."""
        target = self.server.table(self.name + "_copy", format="debezium", mirror=True, repair=False)
        return self.drain(self.source(format="debezium", column_types=True, **options), target, code).text

    def test_a_key_that_debeziums_format_cannot_hold_stops_the_route_at_its_position(self):
        self.sql("ALTER TABLE {t} DROP id, ADD PRIMARY KEY (n)", "CREATE TABLE {t}_copy (LIKE {t} INCLUDING ALL)")
        self.sql("INSERT INTO {t} VALUES (0), ('NaN')", "DELETE FROM {t} WHERE n = 'NaN'")
        self.assertRegex(self.mirror_events(code=1), "cannot hold the key .NaN.*set decimal_handling: string")
        self.mirror_events(decimal_handling="string")
        self.assertEqual(self.sql("SELECT n::text FROM {t}_copy"), [("0.00",)])

    def test_an_option_that_rounds_keys_gives_a_warning(self):
        self.sql("ALTER TABLE {t} DROP id, ADD at timestamp DEFAULT now(), ADD PRIMARY KEY (n, at)")
        for number, options in enumerate([{}, {"decimal_handling": "double"}, {"time_precision": "connect"}]):
            self.sql(f"INSERT INTO {{t}} VALUES ({number})")
            log = self.drain(self.source(format="debezium", **options), None).text
            self.assertEqual("can round the key" in log, bool(options), log)

    def test_a_delete_without_a_key_finds_its_row_by_the_exact_values(self):
        self.sql("ALTER TABLE {t} DROP id, ALTER n TYPE numeric, REPLICA IDENTITY FULL", "CREATE TABLE {t}_copy (LIKE {t})")
        self.sql("INSERT INTO {t} VALUES (NULL), ('NaN'), (1.0)", "DELETE FROM {t} WHERE n IN ('NaN', 1)")
        self.mirror_events()
        self.assertEqual(self.sql("SELECT n::text FROM {t}_copy"), [(None,)])

    def test_an_option_of_the_other_format_is_reported(self):
        self.assertIn("no effect without format: debezium", self.check(self.source(connect_schema=True), None).stderr)
        self.assertIn("no effect with format: debezium", self.check(self.source(format="debezium", old_row=True), None).stderr)


class KafkaDefaults(Case):
    def resolved(self, kind, options):
        address = f"127.0.0.1:{servers.free_port()}"
        source = {"url": f"mysql://{address}/d"} if kind == "mysql_cdc" else {"url": f"postgres://{address}/d", "publication": "p"}
        definition = {"input": {kind: source | options}, "output": {"kafka": {"url": address, "topic": "t"}}}
        return resolving.resolved(self, self.write("r.json", json.dumps({"routes": {"r": definition}})))["routes"]["r"]

    def test_a_key_stays_in_its_partition(self):
        for kind in ("postgres_cdc", "mysql_cdc"):
            for options, is_split in (({}, True), ({"format": "row"}, True), ({"format": "debezium"}, False)):
                definition = self.resolved(kind, options)
                self.assertEqual(definition["input"]["options"]["split_key_change"], is_split)
                self.assertEqual(definition["output"]["options"]["partitioner"], "murmur2")


if __name__ == "__main__":
    bridge.main()
