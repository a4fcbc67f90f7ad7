"""With `mirror`, SELECT … FINAL equals the source, and `verify` finds and repairs damage."""

import json
import threading
from unittest import mock

import binlog_servers
import bridge
import clickhouse_server
import databases
from routes import WITHOUT_DELETES

LARGE = "(SELECT string_agg(md5(n::text), '') FROM generate_series({0}, {0} + 300) n)"
ENGINE = "version UInt64, gone UInt8) ENGINE = ReplacingMergeTree(version, gone)"


class Mirror(clickhouse_server.Case):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.postgres = cls.enterClassContext(databases.Postgres())

    def setUp(self):
        super().setUp()
        self.server.sql(f"CREATE DATABASE {self.table}")
        self.source = self.postgres
        slots = "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active"
        self.source.sql(slots, "DROP SCHEMA public CASCADE", "CREATE SCHEMA public", f"CREATE PUBLICATION {self.table} FOR ALL TABLES")
        self.configure()

    def configure(self, capture=None, source=None, steps=(), ordered=True, **options):
        slot = {"url": self.source.url(), "slot_name": self.table, "publication": self.table} | (capture or {})
        output = {"url": self.server.url(), "database": self.table, "table": "${metadata:cdc.table}", "mirror": True, "create": True}
        output = {name: value for name, value in (output | options).items() if value is not None}
        route = {"input": source or {"postgres_cdc": slot}, "steps": steps, "output": {"clickhouse": output}}
        route |= {"ordered": ordered, "reconnect_interval": "50ms"}
        self.write("routes.json", json.dumps({"routes": {"r": route}}))

    def sql(self, statement):
        return [tuple(row) for row in self.server.sql(statement, database=self.table)]

    def command(self, name, *flags, code=0):
        result = self.bridge(name, "routes.json", *flags)
        self.assertEqual(result.returncode, code, result.stdout + result.stderr)
        return result.stdout if "--json" in flags else result.stdout + result.stderr

    def follow(self, *statements, code=0):
        self.source.sql(*statements, "SELECT 1")
        return self.command("run", "--drain", code=code)

    def verify(self, *flags, code=0):
        (table,) = json.loads(self.command("verify", "--json", *flags, code=code))["routes"][0]["tables"]
        return table

    def assert_equal_rows(self, columns="id, v", table="t"):
        self.assertCountEqual(self.sql(f"SELECT {columns} FROM {table} FINAL"), self.source.sql(f"SELECT {columns} FROM {table}"))

    def fill(self):
        self.source.sql("CREATE TABLE t (id int PRIMARY KEY, v int NOT NULL)", "INSERT INTO t SELECT n, n FROM generate_series(1, 20) n")

    def test_an_existing_table_follows_deletes(self):
        self.fill()
        self.sql("CREATE TABLE t (id Int32, v Int32) ENGINE = ReplacingMergeTree ORDER BY id")
        self.configure(table="t", create=None, mirror=None)
        self.assertIn("To keep a copy, set mirror: true", self.command("check", code=2))
        self.configure(table="t", create=None, repair=False)
        self.assertIn("ReplacingMergeTree(_version, _deleted)", self.command("check", "--connect", code=1))
        self.sql(f"CREATE OR REPLACE TABLE t (id Int32, v Int32, CONSTRAINT small CHECK v < 99, {ENGINE} PARTITION BY v % 2 ORDER BY id")
        self.command("check", "--connect")
        self.follow()
        self.assertIn("the mirror stops", self.follow("DELETE FROM t WHERE id = 1", "UPDATE t SET v = 99 WHERE id = 2", code=1))
        self.sql("ALTER TABLE t DROP CONSTRAINT small")
        self.follow()
        self.assert_equal_rows()

    def test_an_output_without_mirror_ignores_markers(self):
        self.fill()
        self.sql("CREATE TABLE t (id Nullable(Int32)) ENGINE = MergeTree ORDER BY tuple()")
        self.configure({"repair": True}, steps=[WITHOUT_DELETES], table="t", mirror=None, create=None, columns={"id": "${payload:id}"})
        self.follow()
        self.assertEqual((self.sql("SELECT count() FROM t"), self.reasons()), ([(20,)], []))

    def check_changes(self):
        self.fill()
        self.follow(
            'CREATE TABLE "a.b" (id int, at timestamptz, body text, raw bytea, price numeric(10,2), day date, doc jsonb)',
            'ALTER TABLE "a.b" ADD PRIMARY KEY (at, id)',
            "CREATE TABLE empty (id uuid PRIMARY KEY, _version int)",
            f"""INSERT INTO "a.b" SELECT k, '2026-01-31 10:00:00.5+01', {LARGE.format("k")}, decode({LARGE.format("k")}, 'hex'), 1.25,
                '2026-02-01', 'null' FROM generate_series(1, 4) k""",
        )
        log = self.follow(
            'UPDATE "a.b" SET price = 2.5',
            'DELETE FROM "a.b" WHERE id = 1',
            'UPDATE "a.b" SET id = 1 WHERE id = 2',
            'UPDATE "a.b" SET id = 2 WHERE id = 3',
            "UPDATE t SET v = 0",
            "TRUNCATE t",
            "INSERT INTO t VALUES (1, 7)",
        )
        self.assertNotIn("in doubt", log)
        self.assert_equal_rows()
        self.assert_equal_rows("id, body", '"a.b"')
        self.assert_equal_rows("id, _version", "empty")
        values = self.sql('SELECT DISTINCT at, lower(hex(raw)) = body, price, day, doc FROM "a.b" FINAL')
        self.assertEqual(values, [("2026-01-31T09:00:00.500000Z", 1, 2.5, "2026-02-01", "null")])
        self.command("verify")

    def test_created_tables_follow_all_changes(self):
        self.configure({"unchanged_values": "omit"})
        self.check_changes()

    def test_also_in_the_format_of_debezium(self):
        self.configure({"format": "debezium"}, format="debezium")
        self.check_changes()

    def test_an_input_reads_no_replaced_rows(self):
        self.server.sql(f"CREATE TABLE {self.table} (id Int32, {ENGINE} ORDER BY id")
        self.server.sql(f"SYSTEM STOP MERGES {self.table}")
        for rows in ("(1, 1, 0), (2, 1, 0)", "(1, 2, 0), (2, 2, 1)"):
            self.server.sql(f"INSERT INTO {self.table} VALUES {rows}")
        self.drain(input=self.server.input(self.table))
        self.assertEqual(self.lines(), [{"id": 1, "version": 2, "gone": 0}])

    def test_a_snapshot_behind_a_filter_and_a_truncate_save_rows(self):
        def saved_rows():
            names = [name for (name,) in self.sql("SHOW TABLES LIKE 'mqb_saved_%'")]
            return sorted(row for name in names for row in self.sql(f"SELECT id, v FROM {name}"))

        self.source.sql("CREATE TABLE t (id int PRIMARY KEY, v int NOT NULL)", "INSERT INTO t VALUES (1, 1), (2, 2)")
        self.sql(f"CREATE TABLE t (id Int32, v Int32, {ENGINE} ORDER BY id")
        self.sql("INSERT INTO t VALUES (1, 9, 1, 0)")
        self.configure(steps=[{"filter": "id != 0"}])
        self.follow()
        self.assertEqual(saved_rows(), [(1, 9)])
        self.follow("TRUNCATE t", "INSERT INTO t VALUES (1, 1)")
        self.assert_equal_rows()
        self.assertEqual(saved_rows(), [(1, 1), (1, 9), (2, 2)])

    def kill_at_insert(self, is_stored):
        has_arrived, is_killed = threading.Event(), threading.Event()

        def post(path, body, headers):
            if not body.startswith(b"INSERT INTO `t`"):
                return self.server.post(path, body, headers)
            if is_stored:
                self.server.post(path, body, headers)
            has_arrived.set()
            is_killed.wait(bridge.PATIENCE)
            raise OSError

        with mock.patch.object(self.server.relay, "post", post):
            host = self.start("run", "routes.json")
            self.until(lambda: host.wait_a_moment() and has_arrived.is_set())
            host.close()
            is_killed.set()
        self.until(lambda: not self.source.sql("SELECT 1 FROM pg_replication_slots WHERE active"))

    def test_a_change_is_applied_once_whether_or_not_its_insert_has_survived_a_kill(self):
        self.configure(compression="none", repair=False)
        self.follow("CREATE TABLE t (id int PRIMARY KEY, v text)", f"INSERT INTO t VALUES (1, {LARGE.format(1)})")
        for key, is_stored in ((2, True), (3, False)):
            self.source.sql(f"UPDATE t SET id = {key} WHERE id = 1; INSERT INTO t VALUES (1, {LARGE.format(key)})")
            self.kill_at_insert(is_stored)
            self.follow()
            self.assert_equal_rows()

    def test_a_repeated_key_change_that_omits_a_value_is_repaired(self):
        self.configure(compression="none")
        self.sql(f"CREATE TABLE t (id Int32, v String, {ENGINE} PARTITION BY id % 2 ORDER BY id")
        self.follow("CREATE TABLE t (id int PRIMARY KEY, v text)", f"INSERT INTO t VALUES (1, {LARGE.format(1)})")
        # The capture fetches the value itself, unless the row has moved again.
        self.source.sql(f"UPDATE t SET id = 2; UPDATE t SET id = 3; INSERT INTO t VALUES (1, {LARGE.format(2)})")
        self.kill_at_insert(is_stored=True)
        self.assertIn("in doubt: an interrupted key change", self.follow())
        self.assert_equal_rows()
        self.configure(ordered=False, repair=False)
        self.assertIn("in doubt: a key change omits", self.follow("UPDATE t SET id = id + 10", "UPDATE t SET id = id + 10"))

    def test_a_table_that_keeps_failing_is_set_aside_but_an_outage_is_retried(self):
        self.configure(compression="none")
        self.fill()
        outage = [243] * 6

        def post(path, body, headers):
            if body.startswith(b"INSERT INTO `broken`"):
                return 500, {"X-ClickHouse-Exception-Code": 40}, b"CHECKSUM_DOESNT_MATCH"
            if body.startswith(b"INSERT INTO `t`") and outage:
                return 500, {"X-ClickHouse-Exception-Code": outage.pop()}, b"NOT_ENOUGH_SPACE"
            return self.server.post(path, body, headers)

        self.follow("CREATE TABLE broken (id int PRIMARY KEY)")
        self.source.sql("INSERT INTO broken VALUES (1)", "DELETE FROM t WHERE id = 1")
        with mock.patch.object(self.server.relay, "post", post):
            host = self.start("run", "routes.json")
            self.until(lambda: host.wait_a_moment() and "broken is set aside" in host.text)
            self.until(lambda: host.wait_a_moment() and not self.sql("SELECT 1 FROM t FINAL WHERE id = 1"))
            self.assertNotIn("public.t is set aside", host.text)
            host.close()

    def test_verify_finds_and_repairs_damage(self):
        self.fill()
        self.follow()
        self.sql("INSERT INTO t VALUES (1, 1, 9e18, 1), (2, NULL, 9e18, 0), (50, 1, 1, 0)")
        self.source.sql("UPDATE t SET id = 60 WHERE id = 4")
        table = self.verify(code=3)
        listed = [(row["what"], row["key"]["id"], row.get("columns", [])) for row in table["listed"]]
        self.assertEqual((listed, table["in_flight"]), ([("missing", 1, []), ("different", 2, ["v"]), ("extra", 50, [])], 2))
        untouched = self.sql("SELECT * FROM t WHERE id = 3")
        self.verify("--repair")
        self.assertEqual(self.sql("SELECT * FROM t WHERE id = 3"), untouched)
        self.follow("UPDATE t SET v = 5 WHERE id = 2")
        self.assert_equal_rows()
        self.sql("INSERT INTO t SELECT number + 100, 0, 1, 0 FROM numbers(30)")
        self.assertIn("--allow-mass-delete", self.command("verify", "--repair", code=3))
        saved = self.verify("--repair", "--allow-mass-delete")["saved"]
        self.assert_equal_rows()
        self.assertEqual([table["rows"] for table in saved], [2, 30])
        for table in saved:
            self.sql(table["remove"])
        self.assertEqual(self.sql("SHOW TABLES"), [("mqb_mirror_positions",), ("t",)])
        self.verify("--cut-over")
        self.source.sql("TRUNCATE t")
        self.assertIn("is cut over", self.command("run", "--drain", code=1))

    def test_a_repair_keeps_the_default_of_an_omitted_field(self):
        self.fill()
        self.sql(f"CREATE TABLE t (id Int32, v Nullable(Int32) DEFAULT -7, {ENGINE} ORDER BY id")
        self.configure(steps=[{"transform": 'id % 2 == 0 ? $root : omit($root, ["v"])'}])
        self.follow()
        self.sql("INSERT INTO t VALUES (3, 0, 9e18, 1)")
        self.verify("--repair")
        self.assertEqual(self.sql("SELECT count() FROM t FINAL WHERE v = -7"), [(10,)])

    def test_a_repair_does_not_compute_a_default_again(self):
        self.fill()
        self.sql(f"CREATE TABLE t (id Int32, v Nullable(Int64) DEFAULT rand(), {ENGINE} ORDER BY id")
        for omitted in (1, 20):
            self.configure(steps=[{"transform": f'id != {omitted} ? $root : omit($root, ["v"])'}])
            self.follow()
            before = self.sql("SELECT id, v FROM t FINAL")
            result = self.bridge("verify", "routes.json", "--repair")
            self.assertCountEqual(self.sql("SELECT id, v FROM t FINAL"), before)
            self.assertIn("whose default a comparison cannot repeat", result.stdout + result.stderr)

    def test_after_a_restore_of_the_source_each_replaced_row_is_saved_and_can_be_put_back(self):
        self.fill()
        self.follow()
        self.follow("INSERT INTO t VALUES (21, 0), (22, 0)", "UPDATE t SET v = 0 WHERE id = 1")
        latest = self.sql("SELECT id, v FROM t FINAL ORDER BY id")
        self.until(lambda: not self.source.sql("SELECT 1 FROM pg_replication_slots WHERE active"))
        self.source.sql(f"SELECT pg_drop_replication_slot('{self.table}')", "DROP TABLE t")
        self.fill()
        self.assertIn("gone back in time", self.follow(code=3))
        self.assertEqual(self.sql("SELECT id, v FROM t FINAL ORDER BY id"), latest)
        self.follow("INSERT INTO t VALUES (21, 1)", "UPDATE t SET v = 2 WHERE id = 21")
        saved = self.verify("--repair")["saved"]
        self.assert_equal_rows()
        self.assertEqual([table["rows"] for table in saved], [1, 2])
        for table in saved:
            self.sql(table["restore"])
            self.sql(table["remove"])
        self.assertEqual(self.sql("SELECT id, v FROM t FINAL ORDER BY id"), latest)
        self.assertEqual(self.verify(code=3)["saved"], [])

    def test_a_logical_message_is_skipped(self):
        self.configure({"logical_messages": True})
        self.fill()
        self.follow()
        self.follow("SELECT pg_logical_emit_message(true, 'p', 'x')", "DELETE FROM t WHERE id = 1")
        self.assert_equal_rows()

    def test_migrations_need_no_operator(self):
        self.fill()
        self.follow()
        additions = r"""ALTER TABLE t ADD note text DEFAULT 'it''s', ADD raw bytea DEFAULT '\x00ff', ADD doc json DEFAULT '{"a":1,"a":2}'"""
        self.follow(additions, "ALTER TABLE t RENAME v TO w", "INSERT INTO t VALUES (21, 21, NULL)")
        self.assert_equal_rows("id, w, note")
        self.assertEqual(self.sql("SELECT DISTINCT hex(raw), doc FROM t FINAL"), [("00FF", '{"a":1,"a":2}')])
        self.follow("ALTER TABLE t ALTER id TYPE bigint, ALTER w TYPE text", "INSERT INTO t VALUES (5000000000, 'x')")
        self.assert_equal_rows("id, w, note")
        self.follow("ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (w)", "UPDATE t SET id = 1", "DELETE FROM t WHERE w = '3'")
        self.assert_equal_rows("id, w, note")

    def test_a_dropped_or_restored_target_is_filled_again(self):
        self.fill()
        self.follow()
        self.sql("DROP TABLE t")
        self.follow("INSERT INTO t VALUES (21, 1)")
        self.assert_equal_rows()
        for table in ("t", "mqb_mirror_positions"):
            self.sql(f"CREATE TABLE old_{table} CLONE AS {table}")
        self.follow("DELETE FROM t WHERE id = 1")
        for table in ("t", "mqb_mirror_positions"):
            self.sql(f"EXCHANGE TABLES old_{table} AND {table}")
        self.assertRegex(self.follow(), r'(?s)as after a restore.*deletes 1 rows .*: {"id":1}')
        self.assert_equal_rows()

    def test_cascades_are_repaired_and_a_table_without_a_key_is_set_aside(self):
        self.source = self.enterContext(binlog_servers.LoggingServer())
        self.configure(source={"mysql_cdc": {"url": self.source.url()}})
        self.follow(
            "CREATE TABLE p (id int PRIMARY KEY, v tinyint(1))",
            "CREATE TABLE t (id int PRIMARY KEY, v int, FOREIGN KEY (v) REFERENCES p (id) ON DELETE CASCADE ON UPDATE CASCADE)",
            "CREATE TABLE u (id int PRIMARY KEY, v int, FOREIGN KEY (v) REFERENCES t (id) ON DELETE SET NULL)",
            *(f"INSERT INTO {table} VALUES (1, 1), (2, 2), (3, 2)" for table in "ptu"),
        )
        self.follow("DELETE FROM p WHERE id = 2")
        self.assert_equal_rows(table="u")
        log = self.follow("CREATE TABLE bag (v int)", "INSERT INTO bag VALUES (1)", "UPDATE p SET id = 9 WHERE id = 1", code=1)
        self.assertRegex(log, "bag is set aside.*no primary key")
        for table in "ptu":
            self.assert_equal_rows(table=table)
        self.assertIn("bag: the source table has no primary key", self.command("check", "--connect", code=1))

    def test_a_child_that_arrives_after_the_delete_of_its_parent_is_in_doubt(self):
        self.source = self.enterContext(binlog_servers.LoggingServer())
        capture = {"mysql_cdc": {"url": self.source.url(), "column_types": True}}
        recording = {"input": capture, "output": {"file": {"path": "changes", "format": "envelope_json"}}}
        self.write("routes.json", json.dumps({"routes": {"c": recording}}))
        self.source.sql("CREATE TABLE p (id int PRIMARY KEY)")
        self.follow("CREATE TABLE t (id int PRIMARY KEY, FOREIGN KEY (id) REFERENCES p (id) ON DELETE CASCADE)")
        self.follow("INSERT INTO p VALUES (1)", "INSERT INTO t VALUES (1)", "DELETE FROM p")
        changes = (self.folder / "changes").read_text().splitlines(keepends=True)
        for table in "pt":
            self.write(table, "".join(line for line in changes if json.loads(line)["metadata"]["cdc.table"] == table))
            place = {"mqb.src.kafka_topic": table, "mqb.src.kafka_partition": "0"}
            self.configure(source={"file": {"path": table, "format": "envelope_json"}}, steps=[{"metadata": {"set": place}}], ordered=False)
            log = self.follow()
        self.assertIn(".t is in doubt: a foreign key's cascade", log)


if __name__ == "__main__":
    bridge.main()
