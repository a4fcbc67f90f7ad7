"""A mirror follows migrations, maintenance tools and gaps in the log without an operator."""

import contextlib
import itertools
import json
import shutil
import subprocess
import unittest

import bridge
import maintenance_workload
import mirror_test
import psycopg2
import routes
import servers


def rows(first, last):
    return "VALUES " + ", ".join(f"({key}, {key})" for key in range(first, last + 1))


PLAIN = "CREATE TABLE {t} (id INT PRIMARY KEY, n INT)"
FILL = "INSERT INTO {t} " + rows(1, 9)
WRITE = "UPDATE {t} SET n = n + 1 WHERE id = 1"
ALTER = "ALTER TABLE {t} "
# Statements by the name of their table, which begins as PLAIN and FILL.
EDITS = {
    "constant": [WRITE, ALTER + "ADD a BOOLEAN NOT NULL DEFAULT false", "UPDATE {t} SET a = true WHERE id = 2"],
    "undone_default": [ALTER + "ADD a VARCHAR(9) DEFAULT 'it''s' NOT NULL", ALTER + "ALTER a DROP DEFAULT"],
    "two_steps": [ALTER + "ADD a INT DEFAULT -5", WRITE, ALTER + "RENAME COLUMN n TO m", "UPDATE {t} SET m = 0 WHERE id = 2"],
    "renamed_key": [WRITE, ALTER + "RENAME COLUMN id TO k", "DELETE FROM {t} WHERE k = 2"],
    "dropped": [WRITE, ALTER + "DROP n", "INSERT INTO {t} VALUES (10)"],
    "nullable": [ALTER + "ADD a INT"],
}
REPAIRS = {
    "recreated": [WRITE, "DROP TABLE {t}", PLAIN, "INSERT INTO {t} " + rows(9, 10)],
    "late_key": ["DROP TABLE IF EXISTS {t}", "CREATE TABLE {t} (id INT NOT NULL, n INT)", ALTER + "ADD PRIMARY KEY (id)", FILL, WRITE],
    "swapped": [
        "CREATE TABLE {t}_2 (id INT PRIMARY KEY, n INT)",
        "INSERT INTO {t}_2 " + rows(8, 12),
        "DROP TABLE {t}",
        "ALTER TABLE {t}_2 RENAME TO {t}",
    ],
    "new_key": [
        ALTER + "ADD big BIGINT",
        "UPDATE {t} SET big = id + 5",
        ALTER + "DROP id",
        ALTER + "RENAME COLUMN big TO id",
        ALTER + "ADD PRIMARY KEY (id)",
        "DELETE FROM {t} WHERE id = 6",
    ],
    "there_and_back": [ALTER + "RENAME COLUMN n TO m", "UPDATE {t} SET m = 0 WHERE id = 2", ALTER + "RENAME COLUMN m TO n"],
    "away_and_back": [ALTER + "RENAME TO {t}_2", "DELETE FROM {t}_2 WHERE id = 2", "ALTER TABLE {t}_2 RENAME TO {t}"],
    "added_again": [WRITE, ALTER + "DROP n", ALTER + "ADD n INT DEFAULT 3", WRITE],
    "rounded": [ALTER + "ADD a DECIMAL(4,1) DEFAULT 1.25"],
}


class Migrations:
    @classmethod
    def setUpClass(cls):
        cls.source = cls.enterClassContext(cls.source_type())
        cls.target = cls.enterClassContext(mirror_test.Postgres())
        cls.source.sql(*cls.user)

    def setUp(self):
        super().setUp()
        self.target.sql("DROP SCHEMA public CASCADE", "CREATE SCHEMA public")
        self.reset_source()
        self.configure()

    def configure(self, output=None, **options):
        source = self.source.capture(**{"url": self.source.url(user="bob:not-secret")} | options)
        target = self.target.table("${metadata:cdc.table}", mirror=True, create=True, **output or {})
        route = {"input": source, "output": target, "require": ["ordered"]}
        self.path = self.write("mirror.json", json.dumps({"routes": {"r": route}}))

    def launch(self, *options):
        return self.start("run", self.path, "--state-dir", "state", *options)

    def catch_up(self, succeeds=True):
        running = self.launch("--drain")
        self.assert_ended(running, 0 if succeeds else 1)
        self.log = running.text

    def apply(self, table, *statements):
        self.source.sql(*(statement.format(t=table) for statement in statements))

    def assert_equal(self, *tables):
        self.assertEqual(maintenance_workload.differences(self.source, self.target, tables), {}, self.log)

    def await_equal(self, running, *tables):
        def is_equal():
            running.wait_a_moment()
            with contextlib.suppress(psycopg2.ProgrammingError):
                return not maintenance_workload.differences(self.source, self.target, tables)

        try:
            self.until(is_equal)
        except AssertionError:
            self.log = running.text
            self.assert_equal(*tables)
            raise

    def target_tables(self):
        return {name for (name,) in self.target.sql("SELECT tablename FROM pg_tables WHERE schemaname = 'public' AND tablename !~ '^mqb_'")}

    def migrate(self, migrations, definition=(PLAIN, FILL)):
        """Applies each while the route is stopped, on PostgreSQL also in one transaction, and statement by statement while it runs."""
        stopped = dict(migrations)
        if self.source.dialect == "postgres":
            stopped |= {f"{name}_atomic": ["BEGIN", *statements, "COMMIT"] for name, statements in migrations.items()}
        live = {f"{name}_live": statements for name, statements in migrations.items()}
        for table in stopped | live:
            self.apply(table, *definition)
        self.apply("beats", PLAIN, FILL)
        self.catch_up()
        for table, statements in stopped.items():
            self.apply(table, *statements)
        running = self.launch()
        for step in itertools.zip_longest(*live.values(), fillvalue="SELECT 1"):
            self.apply("beats", WRITE)
            self.await_equal(running, "beats")
            for table, statement in zip(live, step, strict=True):
                self.apply(table, statement)
        self.await_equal(running, *stopped, *live)
        self.stop(running)
        self.catch_up()
        self.log = running.text + self.log
        self.assert_equal(*stopped, *live)
        return {*stopped, *live, "beats"}

    def test_instant_migrations_read_no_rows(self):
        self.configure({"drop_columns": True})
        for table in self.migrate(EDITS):
            source_columns, target_columns = (maintenance_workload.read_table(server, table)[0] for server in (self.source, self.target))
            self.assertEqual(source_columns, target_columns, f"{table}\n{self.log}")
        self.assertNotIn("the snapshot", self.log)

    def test_other_migrations_are_repaired(self):
        self.configure({"drop_tables": True})
        self.assertEqual(self.migrate(REPAIRS), self.target_tables(), self.log)

    def test_partitions_come_and_go(self):
        self.migrate(self.partition_jobs, self.partitioned)

    def test_an_archive_keeps_a_dropped_partition(self):
        self.configure({"on_partition_drop": "keep"})
        self.apply("t", *self.partitioned)
        self.catch_up()
        self.apply("t", *self.partition_jobs["retention"])
        self.catch_up()
        self.assertEqual(self.target.sql("SELECT count(*) FROM t"), [(9,)])

    def test_tables_are_excluded_by_pattern(self):
        self.configure(exclude_tables=["tmp_*"])
        for suffix in ("old", "new"):
            self.apply(f"tmp_{suffix}", PLAIN, FILL)
            self.apply(f"t_{suffix}", PLAIN, FILL)
            self.catch_up()
        self.assertEqual(self.target_tables(), {"t_old", "t_new"})

    def test_a_gap_is_repaired_but_a_rewound_source_deletes_nothing(self):
        self.apply("t", PLAIN, FILL)
        self.catch_up()
        self.apply("t", "DELETE FROM t WHERE id = 9", WRITE)
        self.lose_position()
        self.catch_up()
        self.assert_equal("t")
        self.apply("t", "DELETE FROM t WHERE id = 8")
        self.look_restored()
        self.catch_up()
        self.assertIn("gone back in time", self.log)
        self.assertEqual(self.target.sql("SELECT count(*) FROM t"), [(8,)])

    def test_check_warns_of_a_short_log_retention(self):
        self.apply("t", PLAIN)
        self.source.sql(*self.short_retention)
        checked = self.bridge("check", self.path, "--connect")
        self.assertRegex(checked.stdout + checked.stderr, "warning.*the source retains .*(512MB|60 minutes)")

    def run_tool(self, *command):
        done = subprocess.run(command, capture_output=True, text=True, timeout=bridge.PATIENCE, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


class Postgres(Migrations, routes.Case):
    source_type = mirror_test.Postgres
    user = ("CREATE USER bob REPLICATION PASSWORD 'not-secret'",)
    short_retention = ("ALTER SYSTEM SET max_slot_wal_keep_size = '512MB'", "SELECT pg_reload_conf()")
    partitioned = (
        PLAIN + " PARTITION BY RANGE (id)",
        "CREATE TABLE {t}_a PARTITION OF {t} FOR VALUES FROM (0) TO (8)",
        "CREATE TABLE {t}_b PARTITION OF {t} FOR VALUES FROM (8) TO (10)",
        FILL,
    )
    bounds = "FOR VALUES FROM (10) TO (20)"
    partition_jobs = {  # noqa: RUF012
        "retention": [WRITE, "DROP TABLE {t}_a"],
        "truncated": ["TRUNCATE {t}_a"],
        "loaded": ["CREATE TABLE {t}_c (LIKE {t})", "INSERT INTO {t}_c " + rows(10, 12), ALTER + "ATTACH PARTITION {t}_c " + bounds],
        "brief": ["CREATE TABLE {t}_c PARTITION OF {t} " + bounds, "INSERT INTO {t} " + rows(10, 12), "DROP TABLE {t}_c"],
        "widened": [WRITE, ALTER + "ADD a INT DEFAULT 4", WRITE],
    }

    def reset_source(self):
        self.lose_position()
        self.source.sql(
            "DROP PUBLICATION IF EXISTS mirror; DROP SCHEMA public CASCADE; CREATE SCHEMA public; GRANT USAGE ON SCHEMA public TO bob",
            "ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT SELECT ON TABLES TO bob",
            "CREATE PUBLICATION mirror FOR ALL TABLES WITH (publish_via_partition_root)",
        )

    def lose_position(self):
        self.until(lambda: not self.source.sql("SELECT 1 FROM pg_replication_slots WHERE active"))
        self.source.sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots")

    def look_restored(self):
        self.lose_position()
        self.source.stop()
        self.source.start()

    def test_one_transaction_hides_no_rows_from_a_route_without_repair(self):
        source = self.source.capture()
        target = self.target.table("${metadata:cdc.table}", mirror=True, create=True, repair=False)
        self.write("mirror.json", json.dumps({"routes": {"r": {"input": source, "output": target, "require": ["ordered"]}}}))
        self.apply("t", *self.partitioned)
        self.apply("quiet", *self.partitioned, ALTER + "ALTER id SET DEFAULT 1, ALTER n SET DEFAULT 1")
        self.catch_up()
        self.apply("t", "BEGIN", *self.partition_jobs["loaded"], "COMMIT")
        self.apply("parent", "BEGIN", *self.partitioned, *self.partition_jobs["loaded"], "COMMIT")
        self.apply("draft", "BEGIN", PLAIN, FILL, ALTER + "RENAME TO renamed", "COMMIT")
        self.apply("edited", "BEGIN", PLAIN, FILL, ALTER + "RENAME n TO m", "COMMIT")
        self.apply("quiet", *self.partition_jobs["brief"][:2])
        self.apply("quiet", "CREATE TABLE {t}_d (LIKE {t}); ALTER TABLE {t} ATTACH PARTITION {t}_d DEFAULT")
        self.catch_up()
        self.assert_equal("t", "parent", "renamed", "edited", "quiet")
        self.assertNotRegex(self.log, "snapshot of .*quiet")

    @unittest.skipIf(servers.CURRENT, "pg_repack is installed for Debian's server")
    def test_pg_repack(self):
        self.apply("t", PLAIN, FILL, "CREATE EXTENSION pg_repack")
        running = self.launch()
        self.await_equal(running, "t")
        self.run_tool("/usr/lib/postgresql/15/bin/pg_repack", "-h127.0.0.1", f"-p{self.source.port}", "-Umqb", "-dpostgres", "-tt")
        self.apply("t", WRITE)
        self.await_equal(running, "t")
        self.assertEqual(self.target_tables(), {"t"})

    def test_a_table_with_hidden_rows_or_columns_is_set_aside_until_they_are_visible(self):
        for table in ("t", "secured", "partial"):
            self.apply(table, PLAIN, FILL)
        self.catch_up()
        rewrite = ALTER + "ADD a FLOAT DEFAULT floor(9 * random())"
        self.apply("secured", ALTER + "ENABLE ROW LEVEL SECURITY", "CREATE POLICY p ON {t} USING (id > 1)", rewrite)
        self.apply("partial", "REVOKE SELECT ON {t} FROM bob", "GRANT SELECT (id) ON {t} TO bob", rewrite)
        self.apply("later", PLAIN, "REVOKE SELECT ON {t} FROM bob", FILL, ALTER + "ADD a INT DEFAULT 1")
        self.apply("t", WRITE)
        self.catch_up(succeeds=False)
        self.assert_equal("t")
        for pattern in ("secured.*set aside.*BYPASSRLS", "partial.*set aside.*grant SELECT", "later.*set aside.*grant SELECT"):
            self.assertRegex(self.log, pattern)
        self.assertEqual(self.target.sql("SELECT count(*) FROM secured"), [(9,)])
        self.source.sql("GRANT SELECT ON partial, later TO bob", "ALTER TABLE secured DISABLE ROW LEVEL SECURITY")
        self.catch_up()
        self.assert_equal("secured", "partial", "later")

    def test_a_target_from_a_schema_dump(self):
        for server in (self.source, self.target):
            server.sql("CREATE TYPE mood AS ENUM ('a')", "CREATE TABLE t (id INT PRIMARY KEY, m mood, n INT NOT NULL)")
        running = self.launch()
        for statements in (
            ["INSERT INTO t VALUES (1, 'a', 1)"],
            ["ALTER TABLE t DROP n", "INSERT INTO t VALUES (2, 'a')"],
            ["ALTER TYPE mood ADD VALUE 'b'", "INSERT INTO t VALUES (3, 'b')"],
        ):
            self.source.sql(*statements)
            self.await_equal(running, "t")

    def test_a_replaced_table_joins_the_publication_if_the_user_may_add_it(self):
        self.apply("t", PLAIN, FILL, "DROP PUBLICATION mirror", "CREATE PUBLICATION mirror FOR TABLE t")
        self.configure(tables=["t"])
        self.catch_up()
        self.apply("t", *REPAIRS["swapped"])
        self.catch_up(succeeds=False)
        self.assertIn("ALTER PUBLICATION", self.log)
        self.source.sql("ALTER TABLE t OWNER TO bob", "ALTER PUBLICATION mirror OWNER TO bob")
        self.catch_up()
        self.assert_equal("t")

    def test_restored_files_are_told_from_a_restart(self):
        self.restore_files("SELECT pg_switch_wal()", WRITE)

    def test_restored_files_are_noticed_after_they_have_passed_the_position(self):
        self.restore_files("SELECT pg_switch_wal()", WRITE, "CHECKPOINT", restarts=True)

    def test_a_write_of_checkpoints_is_no_evidence_of_a_restore(self):
        self.addCleanup(self.source.sql, "DROP PUBLICATION IF EXISTS narrow")
        self.apply("t", PLAIN, FILL, "CREATE PUBLICATION narrow FOR TABLE t")
        self.apply("mqb_checkpoints", PLAIN)
        self.catch_up()
        self.apply("t", WRITE)
        self.apply("mqb_checkpoints", FILL)
        self.catch_up()
        with self.source.down("kill"):
            self.configure(publication="narrow")
        self.catch_up()
        self.assertNotIn("back in time", self.log)

    def test_a_narrower_publication_is_no_evidence_of_a_restore(self):
        self.addCleanup(self.source.sql, "DROP PUBLICATION IF EXISTS narrow")
        self.apply("t", PLAIN, FILL, "CREATE PUBLICATION narrow FOR TABLE t")
        self.apply("other", PLAIN)
        self.catch_up()
        self.apply("other", FILL)
        self.catch_up()
        with self.source.down("kill"):
            self.configure(publication="narrow")
        self.catch_up()
        self.assertNotIn("back in time", self.log)

    def test_a_logical_message_is_skipped(self):
        self.configure(logical_messages=True)
        self.apply("t", PLAIN)
        self.catch_up()
        self.apply("t", "SELECT pg_logical_emit_message(true, 'p', 'x'), pg_logical_emit_message(false, 'p', '')", FILL)
        self.catch_up()
        self.assert_equal("t")

    def lose_in_restore(self, statement):
        """The server has passed the route's position before it starts for the last time."""
        files = (self.source.folder / "private").resolve()
        with self.source.down():
            self.run_tool("cp", "-a", files, self.folder / "backup")
        self.apply("t", statement)
        self.catch_up()
        with self.source.down():
            shutil.rmtree(files)
            self.run_tool("cp", "-a", self.folder / "backup", files)
        self.apply("t", WRITE, "SELECT pg_switch_wal()", WRITE)
        self.source.stop()
        self.source.start()

    def test_a_restored_source_drops_no_column(self):
        self.configure({"drop_columns": True})
        self.apply("t", PLAIN, FILL)
        self.catch_up()
        self.lose_in_restore("ALTER TABLE t ADD a INT; INSERT INTO t VALUES (10, 10, 7)")
        self.catch_up()
        self.assertEqual(self.target.sql("SELECT * FROM t WHERE id = 10"), [(10, 10, 7)], self.log)

    def test_a_delete_after_an_unnoticed_restore_is_reported(self):
        self.apply("t", PLAIN, FILL)
        self.catch_up()
        (checkpoints,) = self.folder.glob("state/**/slots.json")
        earlier = checkpoints.read_bytes()
        self.lose_in_restore("INSERT INTO t VALUES (10, 10)")
        checkpoints.write_bytes(earlier)
        self.catch_up()
        self.lose_position()
        self.catch_up()
        self.assertRegex(self.log, "a repair deletes 1 rows.*10")

    def restore_files(self, *statements, restarts=False):
        self.configure({"drop_tables": True})
        self.apply("t", PLAIN, FILL)
        self.catch_up()
        files = (self.source.folder / "private").resolve()
        with self.source.down("kill"):
            self.run_tool("cp", "-a", files, self.folder / "backup")
        self.apply("t", "INSERT INTO t " + rows(10, 900))
        self.apply("later", PLAIN, FILL)
        self.catch_up()
        self.assertNotIn("back in time", self.log)
        with self.source.down():
            shutil.rmtree(files)
            self.run_tool("cp", "-a", self.folder / "backup", files)
        self.apply("t", *statements)
        if restarts:
            self.source.stop()
            self.source.start()
        self.catch_up()
        self.assertIn("891 rows that the source lacks were kept", self.log)
        self.assertIn("later", self.target_tables())

    def test_a_partition_that_is_published_by_itself_leaves_a_doubt(self):
        self.apply("t", "ALTER PUBLICATION mirror SET (publish_via_partition_root = false)", *self.partitioned)
        self.catch_up()
        self.apply("t", *self.partition_jobs["widened"])
        self.catch_up()
        self.assert_equal("t")
        self.apply("t", "DROP TABLE t_a")
        self.catch_up()
        self.assertRegex(self.log, "in doubt.*publish_via_partition_root")

    def test_no_publication_makes_the_source_refuse_writes(self):
        self.apply("t", "DROP PUBLICATION mirror", "CREATE TABLE t (id INT, n INT)", FILL)
        self.configure(url=self.source.url())
        self.catch_up(succeeds=False)
        self.assertIn("publish_keyless_tables", self.log)
        self.apply("t", WRITE)
        self.configure(url=self.source.url(), publish_keyless_tables=True)
        self.catch_up()
        self.assert_equal("t")


class MySql(Migrations, routes.Case):
    source_type = mirror_test.MySql
    user = (
        "CREATE USER bob IDENTIFIED BY 'not-secret'",
        "GRANT REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO bob",
    )
    short_retention = ("SET GLOBAL binlog_expire_logs_seconds = 3600",)
    partitioned = (PLAIN + " PARTITION BY RANGE (id) (PARTITION a VALUES LESS THAN (8), PARTITION b VALUES LESS THAN (10))", FILL)
    partition_jobs = {  # noqa: RUF012
        "retention": [WRITE, ALTER + "DROP PARTITION a"],
        "truncated": [ALTER + "TRUNCATE PARTITION a"],
        "exchanged": ["CREATE TABLE {t}_c (id INT PRIMARY KEY, n INT)", ALTER + "EXCHANGE PARTITION a WITH TABLE {t}_c"],
    }

    def reset_source(self):
        self.source.sql("DROP DATABASE mqb", "CREATE DATABASE mqb", "GRANT SELECT ON mqb.* TO bob")

    def lose_position(self):
        newest = self.source.sql("FLUSH BINARY LOGS", "SHOW BINARY LOGS")[-1][0]
        self.until(lambda: len(self.source.sql(f"PURGE BINARY LOGS TO '{newest}'", "SHOW BINARY LOGS")) == 1)

    def look_restored(self):
        self.source.sql("RESET BINARY LOGS AND GTIDS" if servers.CURRENT else "RESET MASTER")

    def test_the_steps_of_gh_ost(self):
        steps = [
            "CREATE TABLE _{t}_gho LIKE {t}",
            "ALTER TABLE _{t}_gho ADD flag INT NOT NULL DEFAULT 1",
            "INSERT IGNORE INTO _{t}_gho (id, n) SELECT * FROM {t} WHERE id < 8",
            "RENAME TABLE {t} TO _{t}_del, _{t}_gho TO {t}",
            "DROP TABLE _{t}_del",
        ]
        self.assertEqual(self.migrate({"orders": steps}), self.target_tables())

    def test_pt_online_schema_change_of_a_parent(self):
        self.apply("t", PLAIN, FILL)
        self.apply("child", PLAIN, FILL, ALTER + "ADD FOREIGN KEY (n) REFERENCES t (id) ON DELETE CASCADE")
        running = self.launch()
        self.await_equal(running, "t", "child")
        options = ["--execute", "--no-version-check", "--recursion-method=none", "--alter-foreign-keys-method=rebuild_constraints"]
        table = f"h=127.0.0.1,P={self.source.port},u=root,D=mqb,t=t"
        self.run_tool("pt-online-schema-change", *options, "--set-vars=sql_mode=''", "--alter=ADD INDEX (n), ADD a INT DEFAULT 2", table)
        for key in (2, 3):
            self.source.sql(f"DELETE FROM t WHERE id = {key}")
            self.await_equal(running, "t", "child")
        self.assertEqual(self.target_tables(), {"t", "child"})

    def test_a_dump_file_and_a_dropped_key_column(self):
        self.apply("t", PLAIN, FILL)
        self.catch_up()
        self.apply("p", *REPAIRS["late_key"])
        self.apply("t", ALTER + "DROP id", "INSERT INTO t VALUES (1)", "DELETE FROM t WHERE n = 2")
        self.catch_up()
        self.assert_equal("p", "t")

    def test_changes_that_are_logged_without_their_rows_are_repaired(self):
        self.apply("t", PLAIN, FILL)
        for setting in ("binlog_format = ROW", "binlog_row_image = MINIMAL", "binlog_format = STATEMENT"):
            self.apply("t", f"SET {setting}", WRITE)
            self.catch_up()
            self.assert_equal("t")

    def test_a_table_with_hidden_columns_is_set_aside_until_they_are_visible(self):
        self.configure(tables=["t", "part", "hidden"])
        for table in ("t", "part", "hidden"):
            self.apply(table, PLAIN, FILL)
        self.catch_up()
        self.source.sql("REVOKE SELECT ON mqb.* FROM bob", "GRANT SELECT ON t TO bob", "GRANT SELECT (id) ON part TO bob")
        for table in ("t", "part", "hidden"):
            self.apply(table, ALTER + "ADD a INT NOT NULL", WRITE)
        self.catch_up(succeeds=False)
        self.assert_equal("t")
        self.assertRegex(self.log, "part.*set aside")
        self.assertRegex(self.log, "hidden.*set aside")
        self.source.sql("GRANT SELECT ON mqb.* TO bob")
        self.catch_up()
        self.assert_equal("part", "hidden")


if __name__ == "__main__":
    bridge.main()
