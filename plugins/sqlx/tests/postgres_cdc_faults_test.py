"""Change capture when the server stops or is replaced, and when the publication differs from what the route asks for."""

import contextlib
import glob
import os
import shutil
import signal
import subprocess

import bridge
import databases
from routes import Case, file, route
from sqlx_faults_test import Faults


class Capture(Faults, Case):
    kind = databases.Postgres

    def setUp(self):
        super().setUp()
        self.create()

    def create(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY, v TEXT)", "CREATE PUBLICATION {t} FOR TABLE {t}")

    def source(self, **options):
        return {"postgres_cdc": {"url": self.server.url(), "publication": self.name, "slot_name": self.name} | options}

    def capture_first_row(self, **options):
        running = self.until_state(self.host(r=route(self.source(**options), file("out"), reconnect_interval="100ms")))
        self.sql("INSERT INTO {t} VALUES (1)")
        self.until(lambda: self.status(running).get("delivered") == 1)
        return running

    def test_a_paused_capture_lets_the_server_shut_down(self):
        running = self.capture_first_row()
        self.command("pause", running)
        self.until_state(running, "paused")
        self.sql("INSERT INTO {t} VALUES (2)", "INSERT INTO {t} VALUES (3)")
        pid_file = self.server.folder / "private/data/postmaster.pid"
        os.kill(int(pid_file.read_text().split()[0]), signal.SIGINT)
        try:
            self.until(lambda: not pid_file.exists())
        finally:
            self.server.stop("kill")
            self.server.start()
        self.command("resume", running)
        self.until(lambda: 3 in self.delivered())
        self.stop(running)
        self.assertEqual((self.delivered(), self.gaps(running)), ([1, 2, 3], 0))

    def replace_server(self):
        self.resume(self.source())
        self.server = self.enterContext(self.kind())
        self.create()

    def test_a_replaced_server_is_a_lost_slot(self):
        self.replace_server()
        self.sql("INSERT INTO {t} VALUES (2)")
        self.assertRegex(self.resume(self.source(), code=1).text, "upgraded.*on_gap: recreate.*mqbridge checkpoint reset r")
        self.assertEqual(self.gaps(self.resume(self.source(on_gap="recreate"))), 1)
        self.sql("INSERT INTO {t} VALUES (3)")
        self.assertEqual((self.gaps(self.resume(self.source())), self.delivered()), (0, [2, 3]))

    def drop_slot(self):
        self.until(lambda: not self.sql("SELECT 1 FROM pg_replication_slots WHERE active"))
        self.sql("SELECT pg_drop_replication_slot('{t}')")

    def test_a_slot_that_another_client_has_recreated_is_one_gap(self):
        self.resume(self.source())
        self.drop_slot()
        self.sql("INSERT INTO {t} VALUES (1)", "SELECT pg_create_logical_replication_slot('{t}', 'pgoutput')", "INSERT INTO {t} VALUES (2)")
        self.assertEqual(([self.gaps(self.resume(self.source())) for _ in range(2)], self.delivered()), ([1, 0], [2]))

    def test_check_connect_does_not_hide_a_lost_slot(self):
        source = self.source(checkpoint_store="slots.json", on_gap="recreate")
        self.resume(source)
        self.drop_slot()
        self.assertEqual(self.check(source, None, "--connect").returncode, 0)
        self.assertEqual(self.gaps(self.resume(source)), 1)

    def test_a_restored_server_may_reuse_confirmed_positions(self):
        self.resume(self.source())
        data, backup = self.server.folder / "private/data", self.server.folder / "private/backup"
        with self.server.down():
            subprocess.run(["cp", "-a", data, backup], check=True)
        self.sql("SELECT pg_switch_wal()")
        self.capture_first_row()
        with self.server.down():
            shutil.rmtree(data)
            backup.rename(data)
        self.sql(
            "INSERT INTO {t} VALUES (2)", "SELECT pg_switch_wal()", "CHECKPOINT", "SELECT pg_switch_wal()", "INSERT INTO {t} VALUES (3)"
        )
        self.until(lambda: 3 in self.delivered())
        self.assertEqual(self.delivered(), [1, 2, 3])

    def test_changes_without_a_publication_are_not_skipped_silently(self):
        running = self.capture_first_row()
        self.sql("DROP PUBLICATION {t}", "INSERT INTO {t} VALUES (2)", "CREATE PUBLICATION {t} FOR TABLE {t}", "INSERT INTO {t} VALUES (3)")
        if self.kind is databases.Postgres:
            self.assertEqual(running.end(), 1)
            self.assertIn("Drop the slot", running.text)
            return
        self.until(lambda: 3 in self.delivered())
        self.stop(running)
        self.assertEqual(self.gaps(running), 1)

    def test_a_capture_uses_the_publication_that_another_creates_at_the_same_time(self):
        self.sql("DROP PUBLICATION {t}")
        with contextlib.closing(self.server.session()) as other:
            other.cursor().execute(f"BEGIN; LOCK pg_publication IN SHARE MODE; CREATE PUBLICATION {self.name} FOR TABLE {self.name}")
            running = self.host(r=route(self.source(tables=[self.name]), file("out")))
            self.until(lambda: self.server.sql("SELECT 1 FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND query ~ '^CREATE PUB'"))
            other.cursor().execute("COMMIT")
        self.until_state(running)
        self.sql("INSERT INTO {t} VALUES (1)")
        self.until(lambda: self.delivered() == [1])
        self.stop(running)

    def test_a_diagnostic_query_that_times_out_is_reported_as_a_timeout(self):
        self.resume(self.source())
        self.sql("CREATE TABLE mqb_mirror_positions (id INT)")
        self.addCleanup(self.sql, "DROP TABLE mqb_mirror_positions")
        with contextlib.closing(self.server.session()) as other:
            other.cursor().execute("BEGIN; LOCK mqb_mirror_positions")
            running = self.host(r=route(self.source(request_timeout="2s"), file("out"), reconnect_interval="100ms"))
            self.assertTrue(running.wait_for(r"r\.input\.postgres_cdc: .*\n"))
            self.assertIn("did not respond within request_timeout (2s)", running.text)
        self.sql("INSERT INTO {t} VALUES (1)")
        self.until(lambda: self.delivered() == [1])
        self.stop(running)

    def test_a_table_that_a_migration_replaces_is_one_gap(self):
        running = self.capture_first_row(tables=[self.name], on_schema_change="warn")
        self.sql("CREATE TABLE {t}_new (LIKE {t} INCLUDING ALL)", "DROP TABLE {t}", "ALTER TABLE {t}_new RENAME TO {t}")
        self.assertTrue(running.wait_for("is no longer in the publication"))
        self.sql("ALTER PUBLICATION {t} ADD TABLE {t}", "INSERT INTO {t} VALUES (2)")
        self.until(lambda: 2 in self.delivered())
        self.stop(running)
        self.assertEqual(self.gaps(running), 1)

    def test_a_table_that_left_the_publication_between_runs_is_one_gap(self):
        self.resume(self.source())
        self.sql("ALTER PUBLICATION {t} SET TABLE {t} WHERE (id > 0)")
        self.assertEqual(self.gaps(self.resume(self.source())), 0)
        self.sql("ALTER PUBLICATION {t} DROP TABLE {t}")
        self.assertEqual([self.gaps(self.resume(self.source())) for _ in range(2)], [1, 0])

    def test_only_the_named_table_reaches_a_mirror(self):
        self.sql("DROP PUBLICATION {t}", "CREATE PUBLICATION {t} FOR ALL TABLES", "CREATE TABLE {t}_other (LIKE {t} INCLUDING ALL)")
        self.sql("INSERT INTO {t}_other VALUES (1), (2)")
        sources = [
            self.server.table(self.name, publication=self.name, slot_name=self.name + "_a"),
            self.source(slot_name=self.name + "_b", tables=[self.name]),
        ]
        self.assertEqual([self.received(source) for source in (*sources, self.source(start="latest"))], [[], [], []])
        self.sql("INSERT INTO {t} VALUES (1, 'a'), (2, 'b')", "DELETE FROM {t}_other WHERE id = 1", "UPDATE {t}_other SET v = 'x'")
        self.sql("TRUNCATE {t}_other")
        replica = self.enterContext(databases.Sqlite())
        mirror = replica.table("mirror", key="id", on_truncate="delete")
        for source in sources:
            replica.sql("DROP TABLE IF EXISTS mirror", "CREATE TABLE mirror (id INT PRIMARY KEY, v TEXT)")
            running = self.drain(source, mirror)
            self.assertEqual(replica.sql("SELECT * FROM mirror ORDER BY id"), [(1, "a"), (2, "b")])
            self.assertIn("are skipped, because the route names only", running.text)
        refused = self.dead_letters(self.drain(self.source(start="latest"), mirror))
        self.assertIn("would overwrite or delete each other's rows", refused[0]["error"])

    def test_a_named_table_includes_its_partitions(self):
        partition = "CREATE TABLE {t}_p%d PARTITION OF {t}_p FOR VALUES IN (%d)"
        self.sql("CREATE TABLE {t}_p (id INT PRIMARY KEY) PARTITION BY LIST (id)", partition % (1, 1))
        source = self.server.table(self.name + "_p", publication=self.name, slot_name=self.name)
        self.assertIn("does not list", self.drain(source, None, code=1).text)
        self.sql("ALTER PUBLICATION {t} ADD TABLE {t}_p")
        running = self.until_state(self.host(r=route(source, file("out", format="envelope_json"))))
        self.sql(partition % (2, 2), "INSERT INTO {t} VALUES (9)", "INSERT INTO {t}_p VALUES (1), (2)")
        self.until(lambda: len(self.lines()) >= 2)
        self.stop(running)
        tables = [(metadata["postgres.table"], metadata["postgres.root_table"]) for metadata in self.delivered("metadata")]
        self.assertEqual(tables, [(f"{self.name}_p{n}", self.name + "_p") for n in (1, 2)])

        self.sql("INSERT INTO {t} VALUES (8)", "ALTER PUBLICATION {t} DROP TABLE {t}")
        self.sql("DELETE FROM {t}_p WHERE id = 2", "DROP TABLE {t}_p2")
        self.assertEqual(self.received(source), ['{"id":2}'])


class Capture18(Capture):
    kind = databases.Postgres18

    def replace_server(self):
        """With pg_upgrade, from Debian's version."""
        self.server = old = self.enterContext(databases.Postgres("wal_level = logical"))
        self.create()
        # PostgreSQL 15.20 gives each column the option pg_attver, which 18.6 cannot restore.
        self.sql("UPDATE pg_attribute SET attoptions = NULL WHERE attrelid = '{t}'::regclass")
        self.resume(self.source())
        old.stop()
        self.server = new = self.enterContext(self.kind())
        old_home, new_home = ((server.folder / "private").resolve() for server in (old, new))
        old_programs = os.path.dirname(glob.glob("/usr/lib/postgresql/*/bin/postgres")[0])
        how = {"cwd": new_home, "user": new_home.stat().st_uid}
        with new.down():
            for home in (old_home, new_home):
                with open(home / "data/pg_hba.conf", "a") as rules:
                    rules.write("local all mqb trust\n")
            subprocess.run([f"{new.programs}/pg_checksums", "--disable", "-N", "data"], check=True, **how)
            subprocess.run(
                [f"{new.programs}/pg_upgrade", "-N", "-U", "mqb", "-b", old_programs, "-d", old_home / "data", "-D", "data"],
                check=True,
                **how,
            )


if __name__ == "__main__":
    bridge.main()
