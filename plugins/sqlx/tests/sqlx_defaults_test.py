"""The defaults of tables and captures, and where these inputs start."""

import json

import binlog_servers
import bridge
import databases
from database_options import Case

POSTGRES, MYSQL = "postgres://127.0.0.1:1/d", "mysql://127.0.0.1:1/d"


def table(**options):
    return {"postgres": {"url": POSTGRES, "table": "t"} | options}


def postgres_cdc(**options):
    return {"postgres_cdc": {"url": POSTGRES} | options}


def mysql_cdc(**options):
    return {"mysql_cdc": {"url": MYSQL} | options}


class Options(Case):
    def test_a_cursor_that_can_skip_rows_is_refused_unless_the_route_accepts_that(self):
        cursor = table(url=MYSQL, cursor_column="id")
        refused = self.bridge("check", self.route_file(cursor))
        self.assertEqual(refused.returncode, 2, refused.stderr)
        self.assertRegex(refused.stderr, r"can lose messages .* set single_writer.* require: \[at_most_once\]")
        self.assert_check(self.route_file(cursor, require=["at_most_once"]))

    def test_such_a_cursor_of_mq_bridge_is_accepted(self):
        route = {"input": table(url=MYSQL, cursor_column="id", cursor_id="c"), "output": {"null": {}}}
        path = self.write("old.json", json.dumps({"r": route}))
        self.assert_check(path)
        self.assertIn("at_most_once", self.bridge("import", path).stdout)

    def test_inputs(self):
        snapshot = {"start": "earliest", "initial_snapshot": "beside_changes", "timestamps": "rfc3339"}
        rows = [
            (table(cursor_column="id"), {"group": "r", "timestamps": "rfc3339"}),
            (table(cursor_column="id", resume=False, url=[POSTGRES] * 2), {"group": None, "url": f"{POSTGRES},{POSTGRES}"}),
            (table(cursor_column="id", resume=False, group="g"), "cannot be combined"),
            (table(url=MYSQL, read_once=True), {"bits": "number", "group": None}),
            (table(read_once=True, encoding_warnings=False), "remove this option"),
            (table(), "delete_after_read"),
            (table(select_query="SELECT * FROM t"), "delete_after_read"),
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
        self.assert_defaults("input", [(mysql_cdc(), {"column_types": True})], target=table(create=True, key="id"))
        rows = [(postgres_cdc(tables=["t"]), "start: latest"), (postgres_cdc(tables=["t"], start="latest"), {"repair": False})]
        self.assert_defaults("input", rows, target=table(table="u", key="id"), require=["exactly_once"])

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

    def test_transfer_only_reads_a_table_with_the_columns_of_a_queue(self):
        self.server.sql(f"ALTER TABLE {self.name} ADD locked_until TIMESTAMP NULL")
        self.server.sql(f"INSERT INTO {self.name} VALUES (1, NULL), (2, '2037-06-01 00:00:00')")
        before = self.server.sql(f"SELECT * FROM {self.name} ORDER BY id")
        done = self.bridge("transfer", f"{self.server.url()}?table={self.name}", "users.jsonl", "--drain")
        self.assertEqual(self.server.sql(f"SELECT * FROM {self.name} ORDER BY id"), before)
        exported = [json.loads(line)["locked_until"] for line in self.lines("users.jsonl")]
        self.assertEqual((done.returncode, [value and value[:4] for value in exported]), (0, [None, "2037"]), done.stderr)

    def test_a_cursor_first_reads_the_rows_without_a_value(self):
        self.server.sql(f"ALTER TABLE {self.name} ADD version INT")
        self.server.sql(f"INSERT INTO {self.name} VALUES " + ", ".join(f"({n}, NULL)" for n in range(40)))
        path = self.route_file(self.server.table(self.name, cursor_column="version", single_writer=True, cursor_delay="0s"))
        self.assertEqual([row["id"] for row in self.run_file(path)], list(range(40)))
        self.server.sql(f"INSERT INTO {self.name} VALUES (40, 1), (41, NULL)")
        self.assertEqual([row["id"] for row in self.run_file(path)], [41, 40])
        self.assertEqual(self.run_file(path), [])

    def test_only_a_timestamp_with_a_zone_gets_an_offset(self):
        self.server.sql(f"ALTER TABLE {self.name} ADD wall {self.local_time}, ADD instant {self.instant}")
        insert = f"INSERT INTO {self.name} VALUES (%d, '2026-01-31 10:00:00', '2026-01-31 10:00:00')"
        self.server.sql(insert % 1)
        rows = self.run_file(self.route_file(self.server.table(self.name, read_once=True)))
        rows += self.run_file(self.route_file(self.capture()))
        self.server.sql(insert % 2)
        rows += self.run_file("routes.yaml")
        self.assertEqual([(row["wall"], row["instant"][19:]) for row in rows], [("2026-01-31T10:00:00", "Z")] * 3)

    def test_checking_and_peeking_leave_a_running_route_alone(self):
        for name, source in (("r", self.capture()), ("s", self.cursor())):
            self.server.sql(f"DELETE FROM {self.name}")
            self.write("out", "")
            path = self.route_file(source, name=name)
            running = self.start("run", path, "--state-dir", "state")
            self.insert(1)
            self.until(self.lines)
            self.assertEqual(self.bridge("check", "--connect", path).returncode, 0)
            self.assertEqual(self.bridge("peek", f"{self.server.url()}?table={self.name}").returncode, 0)
            self.insert(2)
            self.until(lambda: '{"id":2}' in self.lines())
            self.stop(running)
            self.assertNotRegex(running.text, "(?i)warn|reconnect")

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
    local_time, instant = "timestamp", "timestamptz"

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(databases.Postgres())

    def setUp(self):
        super().setUp()
        self.until(lambda: not self.server.sql("SELECT 1 FROM pg_replication_slots WHERE active"))
        self.server.sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots", "DROP PUBLICATION IF EXISTS mqb_r")

    def test_a_capture_does_not_make_the_server_refuse_updates(self):
        self.server.sql(f"ALTER TABLE {self.name} DROP CONSTRAINT {self.name}_pkey")
        self.insert(1)
        refused = self.bridge("run", self.route_file(self.capture()), "--drain", "--state-dir", "state")
        self.server.sql(f"UPDATE {self.name} SET id = 2")
        self.assertEqual((refused.returncode, self.server.sql("SELECT slot_name FROM pg_replication_slots")), (1, []))
        self.assertIn("REPLICA IDENTITY FULL", refused.stderr)
        self.assertEqual(self.run_file(self.route_file(self.capture(publish_keyless_tables=True))), [{"id": 2}])

    def test_a_mirror_reports_a_newly_named_table_that_its_publication_lacks(self):
        other = self.name + "_other"
        self.server.sql(f"CREATE TABLE {other} (id INT PRIMARY KEY)")
        target = self.server.table("copy_${metadata:cdc.table}", mirror=True, create=True)
        self.run_file(self.route_file(self.capture(), target))
        path = self.route_file(self.capture(tables=[self.name, other]), target)
        done = self.bridge("run", path, "--drain", "--state-dir", "state")
        self.assertEqual((done.returncode, "ALTER PUBLICATION" in done.stderr), (3, True), done.stderr)
        self.server.sql(f"ALTER PUBLICATION mqb_r ADD TABLE {other}")
        self.run_file(path)

    def test_the_name_of_a_zone_is_not_ignored(self):
        self.server.sql(f"ALTER TABLE {self.name} ADD at timestamp")
        self.write("in", '{"id":1,"at":"2026-01-31 10:00:00 UTC"}\n{"id":2,"at":"2026-01-31 10:00:00 CET"}\n')
        done = self.bridge("run", self.route_file(target=self.server.table(self.name)), "--drain", "--state-dir", "state")
        self.assertEqual((self.server.sql(f"SELECT id FROM {self.name}"), done.returncode), ([(1,)], 3))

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
    local_time, instant = "DATETIME", "TIMESTAMP NULL"

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(binlog_servers.LoggingServer())

    def capture(self, **options):
        return mysql_cdc(**{"url": self.server.url(), "tables": [self.name]} | options)


if __name__ == "__main__":
    bridge.main()
