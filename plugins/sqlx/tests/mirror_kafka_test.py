"""A mirror through Kafka ends equal to its source, or its route reports the difference and names the settings that it needs."""

import contextlib
import json
import os
import re
import shutil
import sqlite3
from unittest import mock

import bridge
import databases
import routes
import servers
from mirror_test import MySql, Postgres

FAMILY = (
    "CREATE TABLE parent (id INT PRIMARY KEY)",
    "CREATE TABLE child (id INT PRIMARY KEY, p INT, FOREIGN KEY (p) REFERENCES parent (id) ON DELETE CASCADE)",
)
ROWS = ", ".join(f"({number})" for number in range(300))


class Case(routes.Case):
    @classmethod
    def setUpClass(cls):
        cls.kafka = cls.enterClassContext(servers.Kafka.shared())

    def setUp(self):
        super().setUp()
        self.target = self.enterContext(databases.Sqlite())

    def delete_parents(self, source):
        for key in range(20):
            source.sql(f"INSERT INTO parent VALUES ({key})", f"INSERT INTO child VALUES ({key}, {key})")
            source.sql(f"DELETE FROM parent WHERE id = {key} AND id > 0")


class Guide(Case):
    def prepare_pair(self, source_type):
        self.source = self.enterContext(source_type())
        urls = {"SOURCE_URL": self.source.url(), "TARGET_URL": self.target.url(), "KAFKA_URL": self.kafka.url()}
        self.enterContext(mock.patch.dict(os.environ, urls))
        page = (servers.HERE / "../../docs/tasks/mirror-a-database.md").read_text()
        section = page.partition("\n## Mirror a database through Kafka\n")[2]
        pair = re.search(r"```yaml\n(.*?)```", section, re.S)[1].replace("shop-changes", self.name)
        self.pair = pair.replace("postgres_cdc", f"{self.source.dialect}_cdc").replace("  load:", f"  {self.name}:")
        self.write("mirror.yaml", self.pair)
        self.source.sql(*FAMILY, "CREATE TABLE unused (id INT PRIMARY KEY)", "CREATE TABLE t (id INT PRIMARY KEY, a INT)")
        self.source.sql("CREATE TABLE history (n INT)", f"INSERT INTO history VALUES {ROWS}", "INSERT INTO t VALUES (1, 1), (2, 2)")

    def command(self, *arguments, code=0):
        result = self.bridge(*arguments, "--state-dir", "state")
        self.assertEqual(result.returncode, code, result.stdout + result.stderr)
        return result.stderr

    def drain_route(self, name, code=0):
        head, capture, load = re.split(r"(?m)^(?=  \w)", (self.folder / "mirror.yaml").read_text())
        self.write("one.yaml", head + (capture if name == "capture" else load))
        return self.command("run", "one.yaml", "--drain", code=code)

    def migrate(self):
        self.delete_parents(self.source)
        self.source.sql("ALTER TABLE t ADD COLUMN c INT NOT NULL DEFAULT 7", "ALTER TABLE t RENAME COLUMN a TO b")
        self.source.sql("INSERT INTO history VALUES (1), (1)", "DELETE FROM history WHERE n = 2", "INSERT INTO t VALUES (3, 3, 3)")

    def assert_equal(self):
        for query in ("* FROM parent", "* FROM child", "* FROM history", "* FROM unused", "id, b, c FROM t"):
            self.assertCountEqual(self.target.sql("SELECT " + query), self.source.sql("SELECT " + query), query)

    def test_postgres_ends_equal_and_verify_repairs_the_pair(self):
        self.prepare_pair(Postgres)
        self.source.sql("ALTER TABLE history REPLICA IDENTITY FULL")
        self.drain_route("capture")
        self.migrate()
        self.drain_route("capture")
        self.drain_route(self.name)
        self.assert_equal()
        self.target.sql("INSERT INTO history VALUES (-1)", "DELETE FROM t WHERE id = 1")
        running = self.start("run", "mirror.yaml", "--state-dir", "state")
        running.state = "state"
        for name in ("capture", self.name):
            self.until_state(running, name=name)
        self.command("verify", "mirror.yaml", code=3)
        self.until(lambda: running.wait_a_moment() and "is in doubt: a comparison" in running.text)
        self.command("verify", "mirror.yaml", "--repair")
        self.target.sql("DELETE FROM history WHERE n = 5")
        self.source.sql("DELETE FROM history WHERE n = 5")
        self.until(lambda: running.wait_a_moment() and re.search("history is in doubt: (?!a comparison).*\n", running.text))
        self.assertNotIn("asks its capture", running.text)
        self.command("verify", "mirror.yaml", "--cut-over")
        self.stop(running)
        self.assert_equal()
        self.source.sql("TRUNCATE t")
        self.drain_route("capture")
        self.assertIn("is cut over", self.drain_route(self.name, code=1))

    def test_mysql_ends_equal_although_the_capture_repeats_its_changes(self):
        self.prepare_pair(MySql)
        self.write("mirror.yaml", self.pair.replace(", key_metadata: cdc.schema", ""))
        self.assertIn("set key_metadata: cdc.schema", self.drain_route("capture", code=2))
        self.write("mirror.yaml", self.pair.replace("trust_topic_order: true", ""))
        self.drain_route("capture")
        self.assertIn("set trust_topic_order", self.drain_route(self.name, code=1))
        self.write("mirror.yaml", self.pair)
        shutil.copytree(self.folder / "state", self.folder / "earlier")
        self.migrate()
        self.drain_route("capture")
        shutil.copytree(self.folder / "earlier", self.folder / "state", dirs_exist_ok=True)
        self.drain_route("capture")
        self.drain_route(self.name)
        self.assert_equal()


class KeyedByRow(Case):
    """Each test reads one partition, and then gets earlier changes from another."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.source = cls.enterClassContext(MySql())

    def capture(self, *tables):
        source = self.source.capture(tables=tables, format="debezium", truncates="event", column_types=True)
        path = self.write("capture.json", json.dumps({"routes": {"r": routes.route(source, routes.file("out", format="envelope_json"))}}))
        result = self.bridge("run", path, "--drain", "--state-dir", "state")
        self.assert_ended(result)
        return self.lines()

    def publish(self, lines, partition):
        self.write("records", "".join(line + "\n" for line in lines))
        self.drain(
            routes.file("records", format="envelope_json"), self.kafka.output(self.name, partition=partition, message_id_header="never")
        )

    def load(self, first, second, restarts=False):
        self.publish(first, 0)
        target = self.target.table("${metadata:cdc.table}", format="debezium", mirror=True, create=True)
        route = routes.route(self.kafka.input(self.name), target, require=["ordered"])
        path = self.write("load.json", json.dumps({"routes": {"r": route}}))
        running = self.start("run", path, "--state-dir", "load", "--on-route-failure", "exit")
        running.state = "load"
        self.until(lambda: running.wait_a_moment() and self.status(running).get("received") == len(first))
        if restarts:
            self.stop(running)
            running = self.start("run", path, "--state-dir", "load")
        self.publish(second, 1)
        return running

    def assert_stops(self, first, second, problem):
        running = self.load(first, second)
        self.assertEqual(running.end(), 1, running.text)
        self.assertRegex(running.text, problem + ".*key_metadata: cdc.schema")

    def load_until(self, first, second, query, rows, restarts=False):
        """Returns the log."""
        running = self.load(first, second, restarts)

        def has_rows():
            running.wait_a_moment()
            with contextlib.suppress(sqlite3.OperationalError):  # the table may not exist yet
                return self.target.sql(query) == rows

        self.until(has_rows)
        self.stop(running)
        return running.text

    def create_family(self):
        self.source.sql("DROP TABLE IF EXISTS child, parent", *FAMILY)
        self.capture("parent", "child")

    def capture_family(self):
        lines = self.capture("parent", "child")
        parents = [line for line in lines if json.loads(line)["metadata"]["cdc.table"] == "parent"]
        return parents, [line for line in lines if line not in parents]

    def test_the_first_row_of_a_table_without_a_key_does_not_remove_the_others(self):
        self.source.sql("CREATE TABLE history (n INT)", "INSERT INTO history VALUES (1), (2), (3)")
        lines = self.capture("history")
        self.assert_stops(lines[1:], lines[:1], "history has no key")

    def test_a_repeated_row_without_a_key_leaves_a_doubt(self):
        self.source.sql("CREATE TABLE visits (n INT)")
        self.capture("visits")
        self.source.sql("INSERT INTO visits VALUES (1), (2)")
        lines = self.capture("visits")
        log = self.load_until(lines, lines, "SELECT count(*) FROM visits", [(4,)])
        self.assertRegex(log, "in doubt.*has repeated a change.*trust_topic_order")

    def test_so_does_one_that_is_repeated_after_a_restart(self):
        self.source.sql("CREATE TABLE clicks (n INT)")
        self.capture("clicks")
        self.source.sql("INSERT INTO clicks VALUES (1)")
        lines = self.capture("clicks")
        self.assertRegex(self.load_until(lines, lines, "SELECT count(*) FROM clicks", [(2,)], restarts=True), "in doubt.*may repeat")

    def test_a_partition_that_lags_across_a_restart_leaves_no_doubt(self):
        self.source.sql("CREATE TABLE views (n INT)")
        self.capture("views")
        self.source.sql("INSERT INTO views VALUES (1), (2)")
        lines = self.capture("views")
        self.assertNotIn("in doubt", self.load_until(lines[1:], lines[:1], "SELECT count(*) FROM views", [(2,)], restarts=True))

    def test_a_partition_is_stored_as_its_fnv_hash(self):
        self.source.sql("CREATE TABLE hashed (id INT PRIMARY KEY)", "INSERT INTO hashed VALUES (1), (2)")
        lines = self.capture("hashed")
        self.load_until(lines[1:], lines[:1], "SELECT count(*) FROM hashed", [(2,)])
        number = 0x6C62272E07BB014262B821756295C58D
        for byte in f"0/{self.name}".encode():
            number = (number ^ byte) * (2**88 + 0x13B) % 2**128
        folded = int.from_bytes((number >> 64 ^ number % 2**64).to_bytes(8, "big"), "little")
        self.assertIn(f'"partition":{folded}', str(self.target.sql("SELECT * FROM mqb_mirror_positions")))

    def test_a_row_behind_a_truncate_leaves_a_doubt_also_after_a_restart(self):
        self.source.sql("CREATE TABLE t (id INT PRIMARY KEY)", "INSERT INTO t VALUES (1), (2)")
        self.capture("t")
        self.source.sql("TRUNCATE t")
        lines = self.capture("t")
        log = self.load_until(lines[1:], lines[:1], "SELECT id FROM t", [(1,)], restarts=True)
        self.assertRegex(log, "in doubt.*t was truncated.*key_metadata: cdc.schema")

    def test_a_child_that_outlives_its_parent_leaves_a_doubt_also_after_a_restart(self):
        self.create_family()
        self.delete_parents(self.source)
        log = self.load_until(*self.capture_family(), "SELECT count(*) FROM child", [(20,)], restarts=True)
        self.assertRegex(log, "in doubt.*child takes part in a cascade.*key_metadata: cdc.schema")

    def test_a_child_that_a_truncate_removes_does_not_stop_the_route(self):
        self.create_family()
        self.source.sql("INSERT INTO parent VALUES (1), (2)", "INSERT INTO child VALUES (1, 1)", "TRUNCATE child")
        self.source.sql("DELETE FROM parent WHERE id = 1", "INSERT INTO child VALUES (2, 2)")
        self.load_until(*self.capture_family(), "SELECT id FROM child", [(2,)])

    def test_a_delete_that_cascades_to_no_row_can_overtake_children(self):
        self.create_family()
        self.source.sql("INSERT INTO parent VALUES (1), (2)", "INSERT INTO child VALUES (1, 1), (2, 2), (3, 1)")
        self.source.sql("DELETE FROM child WHERE p = 2", "DELETE FROM parent WHERE id = 2", "INSERT INTO child VALUES (4, 1)")
        self.load_until(*self.capture_family(), "SELECT id FROM child ORDER BY id", [(1,), (3,), (4,)])

    def test_changes_of_different_rows_without_a_key_can_cross(self):
        self.source.sql("CREATE TABLE marks (n INT)")
        self.capture("marks")
        self.source.sql("INSERT INTO marks VALUES (1), (2)", "UPDATE marks SET n = 3 WHERE n = 2")
        lines = self.capture("marks")
        log = self.load_until(lines[1:], lines[:1], "SELECT n FROM marks ORDER BY n", [(1,), (3,)])
        self.assertNotIn("in doubt", log)


if __name__ == "__main__":
    bridge.main()
