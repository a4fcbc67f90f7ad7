"""The states of a mirror's tables, and what a repair refuses to do."""

import contextlib
import json
import re
import shutil

import bridge
import databases
import mirror_test
import routes
from mirror_verify_test import Database, rows

TEN = list(range(1, 11))


class Mirror(routes.Case):
    """The source has ten rows in each of the tables `a` and `b`."""

    source_type = mirror_test.Postgres
    target_type = mirror_test.Postgres

    def setUp(self):
        super().setUp()
        self.source = self.new_source(self.name)
        if self.target_type is databases.Sqlite:
            self.target = self.enterContext(databases.Sqlite())
        else:
            self.target = Database(self.target_type, f"{self.name}_copy", is_target=True)
        self.drop_slots()
        self.options = {}
        self.steps = []
        self.capture_options = {}
        self.route_options = {}
        self.route_name = "r"

    def new_source(self, name):
        source = Database(self.source_type, name, is_target=False)
        for table in "ab":
            source.sql(f"CREATE TABLE {table} (id INT PRIMARY KEY, n INT)", f"INSERT INTO {table} VALUES {rows(10, '({}, 0)')}")
        return source

    def drop_slots(self):
        if self.source.is_postgres:
            self.until(lambda: not self.source.sql("SELECT 1 FROM pg_replication_slots WHERE active"))
            self.source.sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots")

    def lose_position(self):
        self.drop_slots()
        shutil.rmtree(self.folder / "state")

    def arguments(self):
        capture = {"url": self.source.url()} | self.capture_options
        source = {"postgres_cdc": {"tables": []} | capture} if self.source.is_postgres else {"mysql_cdc": capture}
        target = {"url": self.target.url(), "table": "${metadata:cdc.table}", "mirror": True, "create": True} | self.options
        route = {"input": source, "steps": self.steps, "output": {"sqlx": target}, "reconnect_interval": "100ms"} | self.route_options
        return [self.write("r.json", json.dumps({"routes": {self.route_name: route}})), "--state-dir", "state"]

    def command(self, code, name, *options):
        done = self.bridge(name, *self.arguments(), *options)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def catch_up(self, code=0):
        return self.command(code, "run", "--drain")

    def running(self):
        return contextlib.closing(self.start("run", *self.arguments()))

    def await_states(self, **expected):
        def states():
            listed = json.loads(self.bridge("status", "--state-dir", "state", "--json").stdout or "{}").get("routes", {}).values()
            return {table["table"]: table["state"] for route in listed for table in route.get("tables", [])}

        self.until(lambda: states() == expected)

    def ids(self, table="a"):
        return [number for (number,) in self.target.sql(f"SELECT id FROM {table} ORDER BY id")]


class States(Mirror):
    def test_a_refusing_table_is_set_aside_while_the_others_continue(self):
        self.catch_up()
        self.target.sql("ALTER TABLE a ADD CONSTRAINT small CHECK (n < 5)")
        self.source.sql("INSERT INTO a VALUES (11, 9)", "INSERT INTO b VALUES (11, 9)", "DELETE FROM a WHERE id < 9")
        self.assertRegex(self.catch_up(code=1), "failed: .*set aside.*drop the target's constraint")
        self.assertEqual((self.ids(), self.ids("b")), (TEN, [*TEN, 11]))
        with self.running():
            self.await_states(a="set_aside", b="in_step")
            self.target.sql("ALTER TABLE a DROP CONSTRAINT small")
            self.await_states(a="in_step", b="in_step")
        self.assertEqual(self.ids(), [9, 10, 11])

    def test_a_lost_position_is_repaired_without_emptying_a_table(self):
        self.source.sql("CREATE TABLE c AS SELECT id FROM a")
        if self.source.is_postgres:
            self.source.sql("ALTER TABLE c REPLICA IDENTITY FULL")
        self.catch_up()
        self.target.sql("ALTER TABLE c ADD own INT", "UPDATE c SET own = 1")
        self.lose_position()
        self.source.sql("DELETE FROM a WHERE id = 1", "DELETE FROM c WHERE id = 1")
        self.catch_up()
        self.assertEqual((self.ids(), self.ids("c"), self.ids("c WHERE own = 1")), (TEN[1:],) * 3)

    def test_another_source_is_refused(self):
        self.catch_up()
        self.source = self.new_source(f"{self.name}_other")
        self.source.sql("UPDATE a SET id = 11 WHERE id = 1")
        self.lose_position()
        self.assertIn("another source", self.command(1, "check", "--connect"))
        self.assertIn("another source", self.catch_up(code=1))
        self.command(1, "verify", "--repair", "--allow-mass-delete")
        self.assertEqual(self.ids(), TEN)

    def test_a_cut_over_keeps_later_writes_until_an_operator_resumes(self):
        self.catch_up()
        with self.running() as host:
            self.await_states(a="in_step", b="in_step")
            advice = self.command(0, "verify", "--cut-over")
            self.target.sql("INSERT INTO a VALUES (11, 0)")
            self.source.sql("ALTER TABLE a ALTER n TYPE BIGINT" if self.source.is_postgres else "ALTER TABLE a MODIFY n BIGINT")
            host.wait_for("is cut over")
        if self.source.is_postgres:
            self.until(lambda: not self.source.sql("SELECT 1 FROM pg_replication_slots WHERE active"))
        self.assertIn("is cut over", self.catch_up(code=1))
        self.assertEqual(self.ids(), [*TEN, 11])
        self.target.sql(re.search("(DELETE FROM .*) in the target", advice)[1])
        self.command(0, "verify", "--repair")
        self.assertEqual(self.ids(), TEN)

    def test_no_cast_changes_a_row_that_only_the_target_has(self):
        self.options = {"on_delete": "ignore"}
        self.source.sql("CREATE TABLE c (id INT PRIMARY KEY, price TEXT)", "INSERT INTO c VALUES (1, '1.26'), (2, '2.5')")
        self.catch_up()
        change = "ALTER price TYPE DECIMAL(3,1) USING price::decimal" if self.source.is_postgres else "MODIFY price DECIMAL(3,1)"
        self.source.sql("DELETE FROM c WHERE id = 1", f"ALTER TABLE c {change}")
        log = self.catch_up()
        self.assertCountEqual(self.target.sql("SELECT price FROM c"), [("1.26",), ("2.5",)])
        self.assertIn("a cast could change the rows that only the target has", log)

    def test_a_repair_keeps_the_default_of_an_omitted_field(self):
        self.steps = [{"transform": 'id % 2 == 0 ? $root : omit($root, ["n"])'}]
        self.target.sql("CREATE TABLE a (id INT PRIMARY KEY, n INT DEFAULT -7)")
        self.target.sql("CREATE TABLE b (id INT PRIMARY KEY, n INT DEFAULT (extract(YEAR FROM now())))")
        self.catch_up()
        self.target.sql("DELETE FROM a WHERE id = 3")
        report = self.bridge("verify", *self.arguments(), "--repair").stdout
        self.assertEqual((self.ids("a WHERE n = -7"), self.ids("b WHERE n > 0")), (TEN[::2],) * 2)
        self.assertIn('some rows omit the column "n"', report)


class StatesOfMySql(States):
    source_type = mirror_test.MySql
    target_type = mirror_test.MySql

    def test_a_corrected_url_resumes_the_mirror(self):
        self.catch_up()
        first, self.source = self.source, self.new_source(f"{self.name}_other")
        self.catch_up(code=1)
        self.source = first
        self.source.sql("DELETE FROM a WHERE id = 1")
        self.assertNotIn("several sources", self.catch_up())
        self.assertEqual(self.ids(), TEN[1:])

    def test_a_child_gets_the_cascades_that_its_parent_has_missed(self):
        self.source.sql("ALTER TABLE b ADD FOREIGN KEY (id) REFERENCES a (id) ON DELETE CASCADE")
        self.catch_up()
        self.target.sql("ALTER TABLE a ADD CONSTRAINT small CHECK (n < 5)")
        self.source.sql("INSERT INTO a VALUES (11, 9)", "INSERT INTO b VALUES (11, 9)", "DELETE FROM a WHERE id > 2")
        self.catch_up()
        self.assertEqual((self.ids(), self.ids("b")), ([1, 2], [1, 2]))


class WorkTables(Mirror):
    def test_a_pass_is_complete_after_a_kill(self):
        self.catch_up()
        self.capture_options = {"verify_interval": "1s", "verify_rows_per_second": 4}
        with self.running():
            self.until(lambda: self.target.sql("SELECT 1 FROM mqb_mirror_positions WHERE source_table ~ 'pass_rows.:([5-9]|10)'"))
        self.capture_options = {}
        self.until(lambda: not self.source.sql("SELECT 1 FROM pg_replication_slots WHERE active"))
        self.assertNotIn("not arrived", self.catch_up())

    def test_an_orphan_is_dropped(self):
        self.catch_up()
        listing = "SELECT tablename FROM pg_tables WHERE tablename LIKE 'mqb_work%' ORDER BY 1"
        self.source.sql("ALTER TABLE a ALTER n TYPE INT USING n + 1")
        with contextlib.closing(self.target.session()) as blocker:
            blocker.cursor().execute("BEGIN; SELECT * FROM a FOR UPDATE")
            with self.running():
                self.until(lambda: self.target.sql(listing))
                self.target.sql(f"CREATE TABLE {self.target.sql(listing)[0][0]}0 (id INT)")
                blocker.close()
                self.until(lambda: not self.target.sql(listing))


class Skips(Mirror):
    def test_a_skipped_change_puts_its_table_in_doubt(self):
        def stall():
            status = json.loads(self.bridge("status", "--state-dir", "state", "--json").stdout or "{}")
            return status.get("routes", {}).get("r", {}).get("stall")

        self.options["repair"] = False
        self.catch_up()
        self.target.sql(
            "CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END'",
            "CREATE TRIGGER one BEFORE INSERT ON a FOR EACH ROW WHEN (NEW.id = 12) EXECUTE FUNCTION fail()",
        )
        self.source.sql(*(f"INSERT INTO a VALUES ({number}, 0)" for number in (11, 12, 13)))
        with self.running():
            self.until(stall)
            done = self.bridge("skip", "r", stall()["message_id"], "--state-dir", "state")
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertIn('"id":12', done.stdout)
            self.until(lambda: self.ids() == [*TEN, 11, 13])
            self.await_states(a="in_doubt", b="in_step")


class Guards(Mirror):
    target_type = databases.Sqlite

    def test_a_doubt_lasts_until_a_comparison_clears_it(self):
        self.options["repair"] = False
        self.catch_up()
        self.target.sql("DELETE FROM a WHERE id = 1")
        self.command(3, "verify")
        with self.running():
            self.await_states(a="in_doubt", b="in_step")
        with self.running():
            self.await_states(a="in_doubt", b="in_step")
            self.target.sql("INSERT INTO a VALUES (1, 0)")
            self.command(0, "verify")
            self.await_states(a="in_step", b="in_step")

    def test_a_dropped_table_and_a_missing_row_are_repaired(self):
        self.source.sql("CREATE TABLE c AS SELECT id FROM a", "ALTER TABLE c REPLICA IDENTITY FULL")
        self.catch_up()
        self.target.sql("DROP TABLE a", "DELETE FROM c WHERE id < 3")
        self.source.sql("UPDATE a SET n = 1 WHERE id = 1", "DELETE FROM c WHERE id = 1")
        self.catch_up()
        self.assertEqual((self.ids(), self.ids("c")), (TEN, TEN[1:]))
        self.assertFalse(self.target.sql("SELECT name FROM sqlite_master WHERE name LIKE 'mqb_work%'"))

    def test_a_restored_target_is_repaired_once(self):
        self.catch_up()
        with databases.Sqlite() as backup, contextlib.closing(backup.session()) as copy, contextlib.closing(self.target.session()) as live:
            live.backup(copy)
            self.source.sql("DELETE FROM a WHERE id = 1", "CREATE TABLE c (id INT PRIMARY KEY)", "INSERT INTO c VALUES (1)")
            self.catch_up()
            copy.backup(live)
        self.assertIn("lost commits", self.catch_up())
        self.assertEqual((self.ids(), self.ids("c")), (TEN[1:], [1]))
        self.assertNotIn("lost commits", self.catch_up())

    def test_only_an_operator_deletes_rows_from_before_the_mirror(self):
        self.target.sql("CREATE TABLE a (id INT PRIMARY KEY, n INT)", f"INSERT INTO a VALUES {rows(21, '({}, 0)')}")
        self.assertIn("held rows before", self.catch_up())
        self.source.sql("ALTER TABLE a ALTER n TYPE BIGINT USING n + 1")
        self.catch_up()
        self.assertEqual(self.ids("a WHERE n = 1"), TEN)
        refusal = self.command(3, "verify", "--repair")
        self.assertIn("--allow-mass-delete", refusal)
        self.assertNotIn("repaired 1 of", refusal)
        self.assertEqual(len(self.ids()), 21)
        self.command(0, "verify", "--repair", "--allow-mass-delete")
        self.assertEqual(self.ids(), TEN)

    def test_a_table_of_several_sources_is_not_repaired(self):
        self.catch_up()
        first = self.source
        self.source, self.route_name = self.new_source(f"{self.name}_other"), "other"
        self.source.sql("INSERT INTO a VALUES (11, 0)")
        self.catch_up()
        self.source.sql("ALTER TABLE a ALTER n TYPE BIGINT USING id")
        self.catch_up()
        self.assertEqual(self.ids("a WHERE n = 11"), [11])
        self.source, self.route_name = first, "r"
        self.assertIn("several sources", self.command(1, "verify", "--repair", "--allow-mass-delete"))
        self.assertEqual(self.ids(), [*TEN, 11])

    def test_a_filter_can_select_the_table(self):
        self.options["table"] = "b"
        self.steps = [{"filter": "meta['cdc.table'] == 'b'"}]
        self.catch_up()
        self.assertEqual(self.ids("b"), TEN)

    def test_no_repair_deletes_if_deletes_are_ignored(self):
        self.options = {"on_delete": "ignore", "drop_tables": True}
        self.catch_up()
        self.target.sql("DELETE FROM a WHERE id = 1")
        self.source.sql("DELETE FROM a WHERE id = 2", "DROP TABLE b")
        self.catch_up()
        self.command(0, "verify", "--repair", "--allow-mass-delete")
        self.assertEqual((self.ids(), self.ids("b")), (TEN, TEN))

    def test_an_archive_keeps_extra_rows_only_where_rows_were_removed(self):
        self.options = {"on_truncate": "ignore", "on_partition_drop": "keep"}
        self.source.sql("CREATE TABLE c (id INT PRIMARY KEY) PARTITION BY RANGE (id)", "CREATE TABLE c1 PARTITION OF c DEFAULT")
        self.source.sql("INSERT INTO c SELECT id FROM a")
        self.catch_up()
        self.source.sql("TRUNCATE b", "DROP TABLE c1")
        self.catch_up()
        self.target.sql("INSERT INTO a VALUES (11, 0)")
        self.command(0, "verify", "--repair", "--allow-mass-delete")
        self.assertEqual([self.ids(table) for table in "abc"], [TEN] * 3)

    def test_a_requested_repair_keeps_a_partition_that_was_just_dropped(self):
        self.options = {"on_partition_drop": "keep"}
        self.source.sql("CREATE TABLE c (id INT PRIMARY KEY) PARTITION BY LIST (id)", "CREATE TABLE c1 PARTITION OF c FOR VALUES IN (1)")
        self.source.sql("CREATE TABLE c2 PARTITION OF c DEFAULT", "INSERT INTO c SELECT id FROM a")
        with self.running() as host:
            self.await_states(a="in_step", b="in_step", c="in_step")
            self.target.sql("DELETE FROM c WHERE id = 2")
            self.source.sql("DROP TABLE c1")
            self.assertEqual(self.bridge("snapshot", "r", "--table", "c", "--state-dir", "state").returncode, 0)
            host.wait_for("was repaired")
        self.assertEqual(self.ids("c"), TEN)

    def test_a_row_that_a_step_rejects_is_not_deleted(self):
        self.steps = [{"transform": "{id: id, n: 100 % (n - 5)}"}]
        self.route_options = {"on_error": "dead_letter"}
        self.catch_up()
        self.source.sql("ALTER TABLE a ALTER n TYPE BIGINT USING id", "ALTER TABLE b ALTER n TYPE BIGINT USING id - 5")
        log = self.bridge("run", *self.arguments(), "--drain").stderr
        self.assertEqual((self.ids(), self.ids("b")), (TEN, TEN))
        self.assertIn("rows of a pass have not arrived", log)

    def test_only_an_operator_deletes_the_rows_of_a_known_other_writer(self):
        self.catch_up()
        self.target.sql("INSERT INTO a VALUES (11, 0)")
        self.command(3, "verify")
        self.catch_up()
        self.source.sql("ALTER TABLE a ALTER n TYPE BIGINT USING n + 1")
        self.assertIn("another writer", self.catch_up())
        self.assertEqual((self.ids(), self.ids("a WHERE n = 1")), ([*TEN, 11], TEN))
        self.command(0, "verify", "--repair")
        self.assertEqual(self.ids(), TEN)

    def test_maintenance_that_removes_no_rows_deletes_none_and_other_deletes_are_listed(self):
        self.source.sql("CREATE TABLE c (id INT PRIMARY KEY)", "INSERT INTO c SELECT id FROM a")
        self.catch_up()
        self.target.sql("INSERT INTO a VALUES (11, 0)", "INSERT INTO b VALUES (11, 0)")
        self.source.sql("ALTER TABLE a ALTER n TYPE BIGINT USING n + 1", "VACUUM FULL b")
        self.assertIn("another writer", self.catch_up())
        self.source.sql("DELETE FROM c WHERE id < 3")
        self.drop_slots()
        self.assertRegex(self.catch_up(3), r'deletes 2 rows of the table public.c .*: {"id":1}, {"id":2}\n')
        self.assertEqual((self.ids(), self.ids("b"), self.ids("a WHERE n = 1")), ([*TEN, 11], [*TEN, 11], TEN))

    def test_a_rewrite_without_a_key_is_repaired_but_does_not_double_an_archive(self):
        rewrite = "ALTER TABLE c ALTER n TYPE INT USING n + 1"
        self.source.sql("CREATE TABLE c AS TABLE a", "ALTER TABLE c REPLICA IDENTITY FULL")
        self.catch_up()
        self.source.sql(rewrite, "DELETE FROM c WHERE id = 1")
        self.catch_up()
        self.options = {"on_delete": "ignore"}
        self.source.sql(rewrite)
        log = self.catch_up()
        self.assertEqual((self.ids("c"), self.ids("c WHERE n = 1")), (TEN[1:],) * 2)
        self.assertIn("c is in doubt: it has no key", log)
        self.command(3, "verify", "--repair")
        self.target.sql("UPDATE c SET n = 2")
        self.command(0, "verify")

    def test_a_working_route_without_repair_passes_its_check(self):
        self.options = {"repair": False, "max_columns": 2}
        self.source.sql("CREATE TABLE unused (id INT PRIMARY KEY, a INT, b INT)")
        self.catch_up()
        self.lose_position()
        self.assertIn("raise max_columns", self.command(0, "check", "--connect", "--strict"))


class Cascades(Mirror):
    source_type = mirror_test.MySql

    def test_a_child_is_in_doubt_without_its_parent_and_repaired_when_that_joins(self):
        self.source.sql("ALTER TABLE b ADD FOREIGN KEY (id) REFERENCES a (id) ON DELETE CASCADE")
        for deleted in (1, 2):  # the parent is new, and then it returns
            self.capture_options = {"exclude_tables": ["a"]}
            self.assertIn(".a is not captured", self.catch_up())
            if deleted == 1:
                with self.running():
                    self.await_states(b="in_doubt")
            self.source.sql(f"DELETE FROM a WHERE id = {deleted}")
            self.catch_up()
            self.capture_options = {}
            log = self.catch_up()
            self.assertEqual(self.ids("b"), TEN[deleted:], log)


class JsonNulls(Mirror):
    def test_a_change_without_a_key_tells_a_json_null_from_null(self):
        self.source.sql("CREATE TABLE c (id INT, j JSON)", "ALTER TABLE c REPLICA IDENTITY FULL")
        self.source.sql("INSERT INTO c SELECT id, j::json FROM a, unnest(ARRAY[NULL, 'null']) j WHERE id < 4")
        self.catch_up()
        self.source.sql(
            "DELETE FROM c WHERE id = 1 AND j IS NOT NULL",
            "UPDATE c SET j = '2' WHERE id = 2 AND j IS NOT NULL",
            "UPDATE c SET j = 'null' WHERE id = 3 AND j IS NULL",
        )
        self.assertNotIn("doubt", self.catch_up())
        self.assertCountEqual(self.target.sql("SELECT id, j::text FROM c"), self.source.sql("SELECT id, j::text FROM c"))


class DebeziumJsonNulls(JsonNulls):
    def setUp(self):
        super().setUp()
        self.options = self.capture_options = {"format": "debezium"}


if __name__ == "__main__":
    bridge.main()
