"""The defaults of tables and captures, and where these inputs start."""

import json

import binlog_servers
import bridge
import databases
from database_options import TARGET, Case

POSTGRES, MYSQL = "postgres://127.0.0.1:1/d", "mysql://127.0.0.1:1/d"


def table(**options):
    return {"postgres": {"url": POSTGRES, "table": "t"} | options}


def postgres_cdc(**options):
    return {"postgres_cdc": {"url": POSTGRES} | options}


def mysql_cdc(**options):
    return {"mysql_cdc": {"url": MYSQL} | options}


class Options(Case):
    def test_the_loss_of_a_mysql_cursor_names_its_remedy(self):
        route = {"input": table(url=MYSQL, cursor_column="id"), "output": TARGET}
        path = self.write("cursor.json", json.dumps({"routes": {"r": route}}))
        self.assertRegex(self.bridge("check", path).stderr, "can lose messages .* set single_writer")

    def test_inputs(self):
        snapshot = {"start": "earliest", "initial_snapshot": "beside_changes", "timestamps": "rfc3339"}
        rows = [
            (table(cursor_column="id"), {"group": "r", "timestamps": "rfc3339"}),
            (table(cursor_column="id", resume=False, url=[POSTGRES] * 2), {"group": None, "url": f"{POSTGRES},{POSTGRES}"}),
            (table(cursor_column="id", resume=False, group="g"), "cannot be combined"),
            (table(url=MYSQL, read_once=True), {"bits": "number", "group": None}),
            (table(read_once=True, connect_record="with_schema"), {"encoding_warnings": False}),
            (table(read_once=True, encoding_warnings=False), "is set by the host"),
            (table(), "delete_after_read"),
            (table(publication="p"), "postgres_cdc"),
            (postgres_cdc(tables=["t"]), snapshot | {"group": "mqb_r", "publication": "mqb_r", "create_publication": True}),
            (postgres_cdc(tables=["t"], group="g", start="latest"), {"publication": "g", "start": "latest"}),
            (postgres_cdc(publication="p", format="debezium"), {"group": "mqb_r", "create_publication": False}),
            (postgres_cdc(publication="p", resume=False), {"resume": False}),
            (postgres_cdc(publication="p", create_slot=False), {"start": "latest"}),
            (postgres_cdc(), "list the tables"),
            (mysql_cdc(), snapshot),
            (mysql_cdc(start_gtids="0-1-5"), {"start": "latest"}),
            (mysql_cdc(consume="snapshot"), {"group": None}),
            (mysql_cdc(consume="snapshot", start="latest"), "cannot be combined with consume"),
            (table(cursor_column="id", resume=True, group=None), "cannot be combined with group: null"),
            (postgres_cdc(publication="p", slot_name="s"), {"group": "s"}),
        ]
        self.assert_defaults("input", rows)
        self.assert_defaults("input", [(postgres_cdc(tables=["t"]), {"group": "mqb_a_b_b05dd069"})], name="A-b")
        self.assert_defaults("input", [(mysql_cdc(), {"column_types": True})], target=table(create=True))
        rows = [(postgres_cdc(tables=["t"]), "start: latest"), (postgres_cdc(tables=["t"], start="latest"), {"repair": False})]
        self.assert_defaults("input", rows, target=table(table="u"), require=["exactly_once"])

    def test_outputs(self):
        rows = [
            (table(), {"on_rounding": "reject", "date_order": "iso", "on_delete": None}),
            (table(key="id"), {"on_delete": "delete"}),
            (table(columns=None), {"columns": None, "date_order": None}),
            (table(insert_query="INSERT INTO t VALUES (${payload:id})"), {"columns": None}),
            (table(table="${metadata:cdc.table}"), {"schemas": [], "keep_order": False}),
            (table(table="${metadata:cdc.table}", key="id"), {"keep_order": True}),
            (table(table="copy.${metadata:cdc.table}"), {"schemas": ["copy"]}),
            (table(table="${metadata:cdc.schema}.t"), "list the schemas"),
            (table(columns=["id", "name"]), 'list them in "fields"'),
        ]
        self.assert_defaults("output", rows)

    def test_one_slot_cannot_serve_two_publications(self):
        routes = {name: {"input": postgres_cdc(publication=name, group="shared_slot"), "output": {"null": {}}} for name in "ab"}
        self.assert_check(self.write("two.json", json.dumps({"routes": routes})), "shared_slot")


class OnServer:
    def setUp(self):
        super().setUp()
        self.server.sql(f"CREATE TABLE {self.name} (id INT PRIMARY KEY)")

    def insert(self, number):
        self.server.sql(f"INSERT INTO {self.name} VALUES ({number})")
        return {"id": number}

    def cursor(self, **options):
        return self.server.table(self.name, cursor_column="id", single_writer=True, **options)

    def test_a_cursor_saves_its_position(self):
        self.assert_reads_all_once(self.cursor(), self.insert)

    def test_a_capture_needs_only_its_tables(self):
        self.assert_reads_all_once(self.capture(), self.insert)

    def test_a_capture_takes_the_snapshot_that_it_omitted(self):
        self.assert_takes_omitted_snapshot(self.capture, self.insert)

    def test_a_requested_snapshot_counts_only_for_its_table(self):
        row, other = self.insert(1), self.name + "_other"
        self.server.sql(f"CREATE TABLE {other} (n INT PRIMARY KEY)", f"INSERT INTO {other} VALUES (7)")
        running = self.start("run", self.route_file(self.capture(tables=[self.name, other], start="latest")), "--state-dir", "state")
        self.until(lambda: self.bridge("snapshot", "r", "--table", other, "--state-dir", "state").returncode == 0)
        self.until(self.lines)
        self.stop(running)
        self.run_file("routes.yaml")
        self.assertEqual(self.run_file(self.route_file(self.capture(tables=[self.name, other]))), [row])

    def test_a_key_is_enough_to_upsert_and_nothing_is_guessed(self):
        self.server.sql(f"ALTER TABLE {self.name} ADD day DATE, ADD price DECIMAL(4,1)")
        refused = [{"id": 2, "day": "03/04/2026"}, {"id": 3, "price": 1.25}, {"id": 4, "colour": "red"}]
        self.store([{"id": 1, "price": 1}, {"id": 1, "price": 2, "day": "2026-04-03"}, *refused], self.server.table(self.name, key="id"))
        self.assertEqual(list(self.server.sql(f"SELECT id, price FROM {self.name}")), [(1, 2)])
        self.assertIn("needs a date in ISO 8601", self.bridge("dlq", "list", "--json", "--state-dir", "state").stdout)

    def test_a_mirror_creates_its_table_with_the_types_of_the_source(self):
        copy = self.name + "_copy"
        self.server.sql(
            f"ALTER TABLE {self.name} ADD at TIMESTAMP(6) NULL", f"INSERT INTO {self.name} VALUES (1, '2026-04-03 10:00:00.25')"
        )
        self.run_file(self.route_file(self.capture(), self.server.table(copy, mirror=True, create=True)))
        self.assertEqual(self.server.sql(f"SELECT * FROM {copy}"), self.server.sql(f"SELECT * FROM {self.name}"))


class PostgreSql(OnServer, Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(databases.Postgres())

    def setUp(self):
        super().setUp()
        self.until(lambda: not self.server.sql("SELECT 1 FROM pg_replication_slots WHERE active"))
        self.server.sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots", "DROP PUBLICATION IF EXISTS mqb_r")

    def test_a_json_column_is_one_csv_column(self):
        self.server.sql(f"ALTER TABLE {self.name} ADD j jsonb", f"""INSERT INTO {self.name} VALUES (1, NULL), (2, '{{"a":1}}')""")
        expected = {
            "whole.csv": ["id,j", "1,", '2,"{""a"":1}"'],
            "flat.csv?csv.columns=id&csv.columns=j.a&csv.on_mismatch=warn": ["id,j.a", "1,", "2,1"],
        }
        for target, lines in expected.items():
            done = self.bridge("transfer", f"{self.server.url()}?table={self.name}", target, "--drain")
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertEqual(self.lines(target.partition("?")[0]), lines)

    def test_the_current_time_fits_a_timestamp_column(self):
        self.server.sql(f"ALTER TABLE {self.name} ADD at timestamptz")
        self.store([{"id": 1}, {"id": 2}], self.server.table(self.name) | {"steps": [{"transform": "{id: id, at: now()}"}]})
        self.assertEqual(self.server.sql(f"SELECT count(at) FROM {self.name}"), [(2,)])

    def capture(self, **options):
        return postgres_cdc(**{"url": self.server.url(), "tables": [self.name]} | options)

    def test_transfer_reads_the_rows_and_keeps_no_slot(self):
        row = self.insert(1)
        source = self.server.url().replace("postgres:", "pgcdc:") + f"?tables={self.name}"
        result = self.bridge("transfer", source, "out.jsonl", "--drain")
        self.assertEqual([json.loads(line) for line in self.lines("out.jsonl")], [row], result.stderr)
        self.assertFalse(self.server.sql("SELECT 1 FROM pg_replication_slots WHERE NOT temporary"))


class MariaDb(OnServer, Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(binlog_servers.LoggingServer())

    def capture(self, **options):
        return mysql_cdc(**{"url": self.server.url(), "tables": [self.name]} | options)


if __name__ == "__main__":
    bridge.main()
