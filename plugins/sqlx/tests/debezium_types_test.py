"""The values of Debezium's events keep their meaning without a Connect schema."""

import datetime
import decimal
import json

import bridge
import databases
import debezium_workload as workload
import routes
import servers

MOMENT = datetime.datetime(2024, 1, 2, 3, 4, 5)
MOMENT_MS = 1704164645000
PRICE = decimal.Decimal("12.34")
ROW = "(1, '2024-01-02 03:04:05', 12.34)"
STRINGS = {"decimal_handling": "string", "binary_handling": "hex"}


class Case(routes.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(databases.Postgres())

    def setUp(self):
        super().setUp()
        self.server.sql(f"CREATE TABLE {self.name} (id int PRIMARY KEY, at timestamp, price numeric(12,4))")

    def run_route(self, source, target, *steps, code=0):
        config = {"routes": {"r": {"input": source, "steps": steps, "output": target}}}
        running = self.start("run", self.write("r.json", json.dumps(config)), "--drain", "--state-dir", f"state{next(self.hosts)}")
        self.assert_ended(running, code)
        self.assertEqual(running.ledgers()["r"]["dead_lettered"], 0, running.text)
        return running.text

    def snapshot(self, server, table, **options):
        kind = "postgres_cdc" if server is self.server else "mysql_cdc"
        return {kind: {"url": server.url(), "tables": [table], "consume": "snapshot", "format": "debezium"} | options}

    def mirror(self, **options):
        return {"sqlx": {"url": self.server.url(), "table": self.name, "format": "debezium", "mirror": True} | options}

    def rows(self):
        return self.server.sql(f"SELECT * FROM {self.name} ORDER BY 1")

    def create_source(self, server, time_type):
        server.sql(f"CREATE TABLE source (id int PRIMARY KEY, at {time_type}, price decimal(9,2))", f"INSERT INTO source VALUES {ROW}")


class OwnEvents(Case):
    def assert_mirrors_each_type(self, server, columns, create_copy, query):
        server.sql(*workload.typed_table("types", columns).setup, create_copy)
        for options in ({}, STRINGS, STRINGS | {"connect_schema": True}, {"source_types": True}):
            with self.subTest(**options):
                server.sql("DELETE FROM copied")
                target = self.mirror(url=server.url(), table="copied")
                self.assertNotIn("of a Debezium event", self.run_route(self.snapshot(server, "types", **options), target))
                self.assertEqual(server.sql(query.format("copied")), server.sql(query.format("types")))

    def test_from_mariadb(self):
        mariadb = self.enterContext(databases.MariaDb(workload.MARIADB_OPTIONS))
        self.create_source(mariadb, "datetime")
        self.run_route(self.snapshot(mariadb, "source"), self.mirror())
        self.assertEqual(self.rows(), [(1, MOMENT, PRICE)])
        self.assert_mirrors_each_type(mariadb, workload.MYSQL_TYPES, "CREATE TABLE copied LIKE types", "SELECT * FROM {} ORDER BY id")

    def test_from_postgres(self):
        self.server.sql(*(text for text in workload.POSTGRES.setup if text.split()[1] in ("EXTENSION", "TYPE", "DOMAIN")))
        columns = workload.POSTGRES_TYPES + workload.POSTGRES_ODD
        create_copy = "CREATE TABLE copied (LIKE types INCLUDING ALL)"
        self.assert_mirrors_each_type(self.server, columns, create_copy, "SELECT to_json(t) FROM {} t ORDER BY id")

    def test_an_exact_mirror_of_intervals_and_bits_has_no_warning(self):
        self.server.sql("CREATE TABLE spans (id int PRIMARY KEY, i interval, b bit(9))", "INSERT INTO spans VALUES (1, '1s', '000000001')")
        source = self.snapshot(self.server, "spans", publication=self.name)
        log = self.run_route(source, self.mirror(table="spans_copy", create=True))
        self.assertEqual(self.server.sql("TABLE spans EXCEPT TABLE spans_copy"), [])
        self.assertNotIn("an output without", log)

    def test_without_types_a_text_key_matches_the_rows_of_other_events(self):
        self.server.sql("CREATE TABLE days (day date PRIMARY KEY, n int)", "INSERT INTO days VALUES ('1970-01-03', 1)")
        self.server.sql("CREATE TABLE texts (day text PRIMARY KEY, n int)", "INSERT INTO texts VALUES ('2', 0)")
        log = self.run_route(self.snapshot(self.server, "days", publication=self.name, source_types=False), self.mirror(table="texts"))
        self.assertEqual(self.server.sql("SELECT * FROM texts"), [("2", 1)])
        self.assertIn("is a text key", log)

    def test_a_renamed_field_gets_a_column_of_its_type(self):
        self.server.sql(f"INSERT INTO {self.name} VALUES {ROW}")
        step = {"transform": "merge($root, {after: {id: after.id, moment: after.at}})"}
        source = self.snapshot(self.server, self.name, publication=self.name)
        self.run_route(source, self.mirror(table="renamed", create=True), step)
        self.assertEqual(self.server.sql("SELECT moment FROM renamed"), [(MOMENT,)])

    def test_an_unwrapped_infinity_stays_infinite(self):
        self.server.sql(
            "CREATE TABLE ends (d date PRIMARY KEY, ms timestamp(3), us timestamp)",
            "INSERT INTO ends SELECT d, d, d FROM unnest('{-infinity,infinity}'::date[]) d",
        )
        target = {"sqlx": {"url": self.server.url(), "table": "unwrapped", "create": True}}
        self.run_route(self.snapshot(self.server, "ends", publication=self.name), target, {"transform": "after"})
        self.assertEqual(self.server.sql("TABLE ends EXCEPT TABLE unwrapped"), [])


class OtherProducers(Case):
    def messages(self, *payloads):
        return {"file": {"path": str(self.write("in.jsonl", "".join(json.dumps(one) + "\n" for one in payloads))), "format": "lines"}}

    def event(self, **row):
        return self.messages({"op": "c", "after": {"id": 1} | row, "source": {"connector": "mysql"}})

    def test_a_mirror_stops_at_a_suspect_time_until_it_is_declared(self):
        source = self.event(at=MOMENT_MS)
        self.assertIn('types: {after: {"at": "local_timestamp(ms) as ms"}}', self.run_route(source, self.mirror(), code=1))
        self.assertEqual(self.rows(), [])
        self.assertIn("early 1970", self.run_route(source, self.mirror(on_unknown_encoding="guess")))
        self.run_route(source, self.mirror(), {"types": {"after": {"at": "local_timestamp(ms) as ms"}}})
        self.assertEqual(self.rows(), [(1, MOMENT, None)])

    def test_a_mirror_guesses_only_on_request(self):
        for row in ({"at": MOMENT_MS * 1000}, {"price": "BNI="}):
            self.assertIn("must be the source's", self.run_route(self.event(**row), self.mirror(on_unknown_encoding="guess")))
            self.assertIn("declare the source's type", self.run_route(self.event(**row), self.mirror(), code=1))
        self.run_route(self.event(price="BNI="), self.mirror(), {"types": {"after": {"price": "decimal(9,2) as unscaled"}}})
        self.assertEqual(self.rows(), [(1, MOMENT, PRICE)])

    def test_a_created_table_has_the_declared_types(self):
        self.server.sql(f"DROP TABLE {self.name}")
        declared = {"id": "int32", "at": "local_timestamp(ms) as ms", "price": "decimal(9,2) as unscaled"}
        target = self.mirror(mirror=False, create=True, key="id")
        self.run_route(self.event(at=MOMENT_MS, price="BNI="), target, {"types": {"after": declared}})
        self.assertEqual(self.rows(), [(1, MOMENT, PRICE)])

    def test_the_placeholder_in_a_flattened_record(self):
        self.server.sql(f"ALTER TABLE {self.name} DROP at, DROP price, ADD txt text NOT NULL, ADD doc jsonb, ADD n int")
        omitted = dict.fromkeys(("txt", "doc"), "__debezium_unavailable_value")
        source = self.messages({"id": 1, "txt": "long", "doc": "[1]", "n": 1}, *({"id": 1, "n": n} | omitted for n in (2, 3)))
        query = {"sqlx": {"url": self.server.url(), "table": self.name, "insert_query": f"UPDATE {self.name} SET txt = $${{payload:txt}}"}}
        for target in (self.mirror(mirror=False, format="row", key="id"), query):
            self.assertEqual(self.run_route(source, target).count("flattened: true"), 1)
        self.run_route(source, self.mirror(mirror=False, key="id", flattened=True))
        self.assertEqual(self.rows(), [(1, "long", [1], 3)])


class ThroughKafka(Case):
    def test_the_encodings_pass_with_plain_headers(self):
        kafka = self.enterContext(servers.Kafka.shared())
        self.create_source(self.server, "timestamp(0)")
        self.run_route(self.snapshot(self.server, "source"), kafka.output(self.name, partitions=1))
        self.run_route(kafka.input(self.name), self.mirror())
        self.assertEqual(self.rows(), [(1, MOMENT, PRICE)])


class ToParquet(Case):
    def test_an_unwrapped_row_keeps_its_types(self):
        self.create_source(self.server, "timestamp(0)")
        unwrap = {"value": "connect_json", "value_to": "json", "transforms": [{"type": "ExtractNewRecordState"}]}
        table = {"sqlx": {"url": self.server.url(), "table": "source", "read_once": True, "connect_record": "without_schema"}}
        for name, source, steps, time_type in (
            ("after", self.snapshot(self.server, "source"), [{"transform": "after"}], "local_timestamp(ms)"),
            ("connect", self.snapshot(self.server, "source", connect_schema=True), [{"connect": unwrap}], "local_timestamp(ms)"),
            ("jdbc", table, [], "timestamp(ms)"),
        ):
            with self.subTest(name):
                self.run_route(source, {"file": {"path": f"{name}.parquet"}}, *steps)
                [row] = self.received(routes.file(f"{name}.parquet", format="parquet", source_types=True), "envelope_json")
                types = [text.split()[0] for text in json.loads(row["metadata"]["mqb.types"]).values()]
                self.assertEqual(types, ["int32", time_type, "decimal(9,2)"])
                self.assertEqual((row["payload"]["at"][:19], str(row["payload"]["price"])), (MOMENT.isoformat(), "12.34"))


if __name__ == "__main__":
    bridge.main()
