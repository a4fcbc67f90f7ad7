"""`verify` tells differences from changes in flight, and its digests miss no value."""

import concurrent.futures
import contextlib
import json
import random
import subprocess
import threading

import bridge
import mirror_test
import routes
import servers

ACCOUNTS, COMPARISONS, RATE = (200_000, 10, 300) if routes.LONG else (3000, 2, 50)
# TPC-B on the even accounts, so that it does not overwrite the differences that are planted in the odd ones.
TRANSFER = rf"""\set aid 2 * random(1, {ACCOUNTS // 2})
\set delta random(-5000, 5000)
BEGIN;
SET LOCAL synchronous_commit = off;
UPDATE pgbench_accounts SET abalance = abalance + :delta WHERE aid = :aid;
UPDATE pgbench_branches SET bbalance = bbalance + :delta;
INSERT INTO pgbench_history (aid, delta, mtime) VALUES (:aid, :delta, now());
END;
"""
CASCADE = "ON DELETE CASCADE ON UPDATE CASCADE"


class Common:
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.source = cls.enterClassContext(cls.server())
        cls.target = cls.enterClassContext(cls.server())

    def copy(self, **options):
        source = self.source.capture(**options)
        target = self.target.table("${metadata:cdc.table}", mirror=True, create=True)
        self.file = self.write("mirror.json", json.dumps({"routes": {"r": routes.route(source, target, require=["ordered"])}}))
        done = self.bridge("run", self.file, "--drain")
        self.assert_ended(done)

    def verify(self, code, *options):
        done = self.bridge("verify", self.file, "--json", *options)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return {table["table"]: table for table in json.loads(done.stdout)["routes"][0]["tables"]}

    def assert_differences(self, expected):
        tables = self.verify(3 if expected else 0)
        self.assertEqual([table for table in tables.values() if table["outcome"] == "unknown"], [])
        listed = [(name, row["what"], *row["key"].values()) for name, table in tables.items() for row in table.get("listed", [])]
        self.assertCountEqual(listed, expected)
        return tables

    def fill(self, name, definition, row, count):
        rows = ", ".join(f"({row.format(number)})" for number in range(1, count + 1))
        self.source.sql(f"CREATE TABLE {name} ({definition})", f"INSERT INTO {name} VALUES {rows}")

    def saved_state(self):
        return {path: path.read_bytes() for path in (self.folder / "state").rglob("*.json")}

    def test_a_backlog_is_in_flight_and_stays_unread(self):
        self.fill("items", "shelf VARCHAR(9), id INT, n INT, PRIMARY KEY (shelf, id)", "'it''s', {}, 0", 2600)
        self.fill("notes", "n INT", "{} % 3", 9)
        self.fill("emptied", "id INT PRIMARY KEY", "{}", 5)
        if self.source.dialect == "postgres":
            self.source.sql("ALTER TABLE notes REPLICA IDENTITY FULL")
        self.copy()
        self.source.sql("UPDATE items SET n = 1 WHERE id = 1", "UPDATE items SET id = 0 WHERE id = 2", "DELETE FROM items WHERE id = 3")
        self.source.sql("UPDATE notes SET n = 7 WHERE n = 1", "TRUNCATE emptied", "INSERT INTO emptied VALUES (9)")
        before = self.saved_state()
        self.assertEqual(self.assert_differences([])["items"]["in_flight"], 4)
        self.target.sql("UPDATE items SET n = 5 WHERE id = 1000", "DELETE FROM items WHERE id = 2501", "INSERT INTO notes VALUES (2)")
        self.assert_differences([("items", "different", "it's", 1000), ("items", "missing", "it's", 2501), ("notes", "extra", 2)])
        self.assertEqual(self.saved_state(), before)

    def test_a_commit_that_waits_for_a_standby_is_no_difference(self):
        self.fill("items", "id INT PRIMARY KEY", "{}", 3)
        self.copy()
        with concurrent.futures.ThreadPoolExecutor() as writers, contextlib.ExitStack() as standby:
            standby.callback(self.require_standby, False)
            self.require_standby(True)
            writers.submit(self.source.sql, "INSERT INTO items VALUES (4)")
            self.until(lambda: self.source.sql(self.waiting_commits))
            self.copy()
            self.assertEqual(self.target.sql("SELECT count(*) FROM items"), [(4,)])
            self.assertIn("synchronous standby", self.verify(1)["items"]["reason"])
        self.verify(0)

    def test_digests_miss_no_value(self):
        for number, (declared, value, _) in enumerate(self.near_values):
            self.fill(f"t{number}", f"id INT PRIMARY KEY, v {declared}", f"1, {value}", 1)
        self.fill("swapped", "id INT PRIMARY KEY, v INT", "{0}, {0}", 2)
        self.copy()
        before = self.target.sql(self.created_tables)
        self.assert_differences([])
        self.assertEqual(self.target.sql(self.created_tables), before, "equal digests need no work table")
        for number, (_, _, other) in enumerate(self.near_values):
            self.target.sql(f"UPDATE t{number} SET v = {other}")
        self.target.sql("UPDATE swapped SET v = 3 - v")
        expected = [(f"t{number}", "different", 1) for number in range(len(self.near_values))]
        self.assert_differences([*expected, ("swapped", "different", 1), ("swapped", "different", 2)])

    def test_a_migration_or_a_lost_log_leaves_the_outcome_unknown(self):
        for name in ("altered", "written", "idle"):
            self.fill(name, "id INT PRIMARY KEY", "{}", 3)
        self.copy()
        self.source.sql("ALTER TABLE altered ADD n INT DEFAULT 7", "DELETE FROM written")
        tables = self.verify(1)
        self.assertEqual([tables[name]["outcome"] for name in ("altered", "written", "idle")], ["unknown", "equal", "equal"])
        self.assertIn("migration", tables["altered"]["reason"])
        self.lose_log()
        tables = self.verify(1)
        self.assertEqual([tables[name]["outcome"] for name in ("written", "idle")], ["unknown", "equal"])
        self.assertIn("the route's position", tables["written"]["reason"])


class PostgreSql(Common, routes.Case):
    server = mirror_test.Postgres
    created_tables = "SELECT last_value, is_called FROM audit.creations"
    waiting_commits = "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
    near_values = (
        ("bigint", "1", "4294967296"),
        ("int", "0", "NULL"),
        ("numeric", "1.5", "-1.5"),
        ("text", "''", "NULL"),
        ("char(3)", "'a'", "'A'"),
        ("bytea", "''", "NULL"),
        ("boolean", "false", "NULL"),
        ("float8", "0.3", "0.30000000000000004"),
        ("real", "1", "1.0000001"),
        ("date", "'infinity'", "NULL"),
        ("uuid", "repeat('0', 32)::uuid", "NULL"),
        ("timestamp(3)", "'2000-01-01'", "NULL"),
        ("timestamptz", "'2000-01-01 00:00:00.000001Z'", "'2000-01-01 01:11:34.967296Z'"),
        ("int[]", "ARRAY[1, 2]", "ARRAY[2, 1]"),
    )

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.target.sql(
            "CREATE SCHEMA audit CREATE SEQUENCE creations",
            "CREATE FUNCTION audit.count() RETURNS event_trigger LANGUAGE plpgsql AS $$BEGIN PERFORM nextval('audit.creations'); END$$",
            "CREATE EVENT TRIGGER audit ON ddl_command_end EXECUTE FUNCTION audit.count()",
        )

    def setUp(self):
        super().setUp()
        self.lose_log()
        for server in (self.source, self.target):
            server.sql("DROP PUBLICATION IF EXISTS mirror", "DROP SCHEMA public CASCADE", "CREATE SCHEMA public")

    def require_standby(self, is_required):
        name = "absent" if is_required else ""
        self.source.sql(f"ALTER SYSTEM SET synchronous_standby_names = '{name}'", "SELECT pg_reload_conf()")
        self.until(lambda: self.source.sql("SHOW synchronous_standby_names") == [(name,)])
        self.source.sql("CHECKPOINT", "CHECKPOINT")  # the checkpointer applies the setting between two of them

    def await_idle_slots(self):
        self.until(lambda: not self.source.sql("SELECT 1 FROM pg_replication_slots WHERE active"))

    def lose_log(self):
        self.await_idle_slots()
        self.source.sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots")

    def saved_state(self):
        self.await_idle_slots()
        return super().saved_state(), self.source.sql("SELECT slot_name, confirmed_flush_lsn FROM pg_replication_slots")

    def plant(self, key):
        what, key, statement = [
            ("missing", key, "DELETE FROM pgbench_accounts WHERE aid = {}"),
            ("extra", -key, "INSERT INTO pgbench_accounts (aid) VALUES ({})"),
            ("different", key, "UPDATE pgbench_accounts SET abalance = 1 WHERE aid = {}"),
        ][key % 3]
        self.target.sql(statement.format(key))
        return "pgbench_accounts", what, key

    def test_under_pgbench_comparisons_find_exactly_the_planted_differences(self):
        subprocess.run(["pgbench", "-i", "-Idtp", self.source.url()], check=True, capture_output=True)
        self.source.sql(f"INSERT INTO pgbench_accounts SELECT generate_series(1, {ACCOUNTS}), 1, 0, ''")
        self.source.sql("INSERT INTO pgbench_branches VALUES (1, 0)", "DROP TABLE pgbench_tellers")
        self.source.sql("ALTER TABLE pgbench_history REPLICA IDENTITY FULL", "INSERT INTO pgbench_history (aid) VALUES (0)")
        self.copy()
        running = self.start("run", self.file)
        command = ["pgbench", "-n", "-c2", "-T3600", f"-R{RATE}", "-f", self.write("transfer.sql", TRANSFER), self.source.url()]
        writers = self.enterContext(subprocess.Popen(command, stdout=subprocess.DEVNULL))
        self.addCleanup(writers.kill)
        self.until(lambda: running.wait_a_moment() and self.target.sql("SELECT 1 FROM pgbench_history WHERE aid > 0"))
        self.assert_differences([])
        planted = [self.plant(key) for key in random.Random(1).sample(range(1, ACCOUNTS, 2), 100)]
        for _ in range(COMPARISONS):
            self.assert_differences(planted)
            running.wait_a_moment()
        self.assertIsNone(writers.poll())

    def test_keys_in_another_order_partitions_and_row_filters_cause_no_difference(self):
        self.fill("words", "id TEXT PRIMARY KEY", "chr(65 + {0} % 2 * 32 + {0} % 25) || {0}", 3000)
        self.target.sql('CREATE TABLE words (id TEXT COLLATE "und-x-icu" PRIMARY KEY)')
        self.fill("filtered", "id INT PRIMARY KEY", "{}", 9)
        self.source.sql("CREATE TABLE parts (id INT PRIMARY KEY) PARTITION BY LIST (id)")
        for key in (1, 2):
            self.source.sql(f"CREATE TABLE part{key} PARTITION OF parts FOR VALUES IN ({key})", f"INSERT INTO parts VALUES ({key})")
        self.source.sql("CREATE PUBLICATION mirror FOR TABLE words, parts, filtered WHERE (id > 5)")
        self.copy()
        self.target.sql("DELETE FROM parts WHERE id = 2", "DELETE FROM words WHERE id = 'b1'")
        self.assert_differences([("parts", "missing", 2), ("words", "missing", "b1")])

    def test_it_waits_for_a_running_route_to_follow_a_migration(self):
        self.fill("items", "id INT PRIMARY KEY, n INT", "{0}, {0}", 3)
        self.copy()
        running = self.start("run", self.file)
        self.source.sql("INSERT INTO items VALUES (4, 4)")
        self.until(lambda: running.wait_a_moment() and self.target.sql("SELECT 1 FROM items WHERE id = 4"))
        self.source.sql("ALTER TABLE items RENAME n TO amount")
        self.assert_differences([])

    def test_hidden_rows_leave_the_outcome_unknown(self):
        self.fill("secrets", "id INT PRIMARY KEY", "{}", 3)
        self.source.sql("CREATE USER bob REPLICATION PASSWORD 'builder'", "GRANT pg_read_all_data TO bob")
        self.source.sql("CREATE PUBLICATION mirror FOR TABLE secrets")
        self.copy(url=self.source.url(user="bob:builder"), tables=["secrets", "unpublished"])
        self.verify(0)
        self.source.sql("ALTER TABLE secrets ENABLE ROW LEVEL SECURITY", "CREATE TABLE unpublished (id INT)")
        tables = self.verify(1)
        self.assertIn("security", tables["secrets"]["reason"])
        self.assertIn("ALTER PUBLICATION", tables["unpublished"]["reason"])


class MySql(Common, routes.Case):
    server = mirror_test.MySql
    created_tables = "SHOW GLOBAL STATUS LIKE 'Com_create%table'"
    waiting_commits = "SELECT 1 FROM information_schema.processlist WHERE state LIKE '%semi-sync ACK%'"
    near_values = (
        ("INT", "0", "NULL"),
        ("FLOAT", "1", "1.0000001"),
        ("DOUBLE", "0.3", "0.30000000000000004"),
        ("DECIMAL(40, 30)", "1", "1.000000000000000000000000000001"),
        ("VARCHAR(5)", "'a'", "'a '"),
        ("TEXT CHARACTER SET latin1", "'a'", "'A'"),
        ("BLOB", "X'fe'", "X'ff'"),
        ("BIT(64)", "18446744073709551615", "18446744073709551614"),
        ("DATETIME(6)", "'2000-01-01'", "'2000-01-01 00:00:00.000001'"),
        ("JSON", "'null'", "NULL"),
    )

    def setUp(self):
        super().setUp()
        for server in (self.source, self.target):
            server.sql("DROP DATABASE mqb", "CREATE DATABASE mqb")

    def lose_log(self):
        def is_purged():
            newest = self.source.sql("SHOW BINARY LOGS")[-1][0]
            return len(self.source.sql(f"PURGE BINARY LOGS TO '{newest}'", "SHOW BINARY LOGS")) == 1

        self.source.sql("FLUSH BINARY LOGS")
        self.until(is_purged)

    def require_standby(self, is_required):
        if servers.CURRENT:
            self.skipTest("MySQL needs a plugin for it")
        self.source.sql("SET GLOBAL rpl_semi_sync_master_wait_point = AFTER_SYNC, GLOBAL rpl_semi_sync_master_timeout = 600000")
        self.source.sql(f"SET GLOBAL rpl_semi_sync_master_enabled = {is_required}")

    def replace_families(self, stop):
        with contextlib.closing(self.source.session()) as session:
            while not stop.wait(0.03):
                key = random.randint(3, 200)
                session.cursor().execute(f"DELETE FROM parents WHERE id = {key}")
                session.cursor().execute(f"INSERT INTO parents VALUES ({key})")

    def test_cascades_need_a_running_route(self):
        self.fill("parents", "id INT PRIMARY KEY", "{}", 200)
        for name, parent in (("children", "parents"), ("grandchildren", "children")):
            self.fill(name, f"id INT PRIMARY KEY, up INT, FOREIGN KEY (up) REFERENCES {parent} (id) {CASCADE}", "{0}, {0}", 200)
        self.copy()
        self.source.sql("DELETE FROM parents WHERE id = 2")
        self.assertIn("cascaded", self.verify(1, "--table", "grandchildren")["grandchildren"]["reason"])
        running = self.start("run", self.file)
        self.until(lambda: running.wait_a_moment() and not self.target.sql("SELECT 1 FROM parents WHERE id = 2"))
        self.target.sql("DELETE FROM grandchildren WHERE id = 1")
        stop = threading.Event()
        writer = self.enterContext(concurrent.futures.ThreadPoolExecutor()).submit(self.replace_families, stop)
        self.addCleanup(stop.set)
        self.assert_differences([("grandchildren", "missing", 1)])
        stop.set()
        writer.result()


if __name__ == "__main__":
    bridge.main()
