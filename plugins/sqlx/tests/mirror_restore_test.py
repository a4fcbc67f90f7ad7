"""A mirror keeps the rows of which it may have the only copy, and knows its direction."""

import copy
import json
import re
import shutil

import bridge
import databases
import mirror_states_test
import mirror_test
import restored_sources
from mirror_states_test import TEN
from mirror_verify_test import Database

BACKED_UP = [(number, 0) for number in TEN]
LATEST = [(1, 1), (2, 1), *BACKED_UP[2:], (11, 1), (12, 1), (13, 1)]


class Mirror(mirror_states_test.Mirror):
    source_type = restored_sources.Postgres
    has_gap = False  # the next drain reports it, and exits with 3

    def catch_up(self, code=0):
        has_gap, self.has_gap = self.has_gap, False
        return super().catch_up(3 if has_gap else code)

    def rows(self, table="a", database=None):
        return sorted((database or self.target).sql(f"SELECT id, n FROM {table}"))

    def saved_rows(self, table="a"):
        return sorted(row for name in restored_sources.saved_tables(self.target, table) for row in self.rows(name))

    def write_after_backup(self):
        self.source.sql("INSERT INTO a VALUES (11, 1), (12, 1), (13, 1)", "UPDATE a SET n = 1 WHERE id <= 2")
        self.catch_up()

    def restore_dump(self, **options):
        self.catch_up()
        backup = restored_sources.Dump(self.source)
        self.write_after_backup()
        self.drop_slots()
        backup.restore(**options)
        self.has_gap = self.source.is_postgres

    def restore_files(self):
        self.catch_up()
        backup = restored_sources.FileCopy(self.source, self.folder)
        self.write_after_backup()
        backup.restore()
        self.has_gap = True

    def lose_changes(self):
        self.has_gap = True
        if self.source.is_postgres:
            self.drop_slots()
        else:
            self.source.server.purge_logs(self.until)


class Restores(Mirror):
    def assert_waits_for_operator(self):
        self.assertIn("gone back in time", self.catch_up())
        self.assertEqual(self.rows(), LATEST)
        with self.running():
            self.await_states(a="in_doubt", b="in_step")

    def test_a_restored_dump_deletes_and_overwrites_nothing_until_an_operator_asks(self):
        self.restore_dump()
        self.assert_waits_for_operator()
        report = self.command(0, "verify", "--repair")
        self.assertEqual((self.rows(), self.saved_rows()), (BACKED_UP, [(1, 1), (2, 1), (11, 1), (12, 1), (13, 1)]))
        self.target.sql(*re.findall("to put them back, .* keys: (.*)", report))
        self.target.sql(*re.findall("to discard them: (.*)", report))
        self.assertEqual((self.rows(), restored_sources.saved_tables(self.target, "a")), (LATEST, []))

    def test_restored_files_revert_no_row(self):
        self.restore_files()
        self.assert_waits_for_operator()

    def test_a_restored_source_that_also_has_a_new_state_directory_reverts_no_row(self):
        self.restore_dump()
        shutil.rmtree(self.folder / "state")
        self.has_gap = False
        self.assert_waits_for_operator()

    def test_changes_with_reused_keys_save_the_rows_that_they_replace(self):
        self.restore_files()
        self.catch_up()
        self.source.sql("INSERT INTO a VALUES (11, 2)", "UPDATE a SET n = 3 WHERE id = 11", "DELETE FROM a WHERE id = 1")
        self.source.sql("UPDATE a SET id = 12 WHERE id = 2", "INSERT INTO a VALUES (14, 2)")
        self.assertIn("are saved in", self.catch_up())
        self.assertEqual(self.rows(), [*BACKED_UP[2:], (11, 3), (12, 0), (13, 1), (14, 2)])
        self.assertEqual(self.saved_rows(), [(1, 1), (2, 1), (11, 1), (12, 1)])
        self.source.sql("TRUNCATE a")
        self.catch_up()
        self.assertEqual(self.rows(), [])
        self.assertIn((13, 1), self.saved_rows())

    def test_the_doubt_ends_when_the_source_has_the_rows_again(self):
        self.restore_dump()
        self.catch_up()
        self.write_after_backup()
        self.command(0, "verify")
        with self.running():
            self.await_states(a="in_step", b="in_step")
        self.assertEqual((self.rows(), self.saved_rows()), (LATEST, []))

    def test_a_first_snapshot_saves_the_rows_that_it_overwrites(self):
        self.target.sql("CREATE TABLE a (id INT PRIMARY KEY, n INT)", "INSERT INTO a VALUES (1, 1), (2, 0), (11, 1)")
        self.assertIn("are saved in", self.catch_up())
        self.assertEqual((self.rows(), self.saved_rows()), ([*BACKED_UP, (11, 1)], [(1, 1), (2, 0)]))
        self.assertEqual(restored_sources.saved_tables(self.target, "b"), [])

    def test_a_first_snapshot_behind_a_filter_saves_them_too(self):
        self.steps = [{"filter": "id > 0"}]
        self.target.sql("CREATE TABLE a (id INT PRIMARY KEY, n INT)", "INSERT INTO a VALUES (1, 1), (11, 1)")
        self.catch_up()
        self.source.sql("UPDATE a SET n = 5 WHERE id = 2")
        self.catch_up()
        self.assertEqual((self.rows()[:2], self.saved_rows()), ([(1, 0), (2, 5)], [(1, 1)]))
        self.assertEqual(restored_sources.saved_tables(self.target, "b"), [])

    def test_a_truncate_saves_each_version_of_a_row_once(self):
        self.catch_up()
        self.source.sql("INSERT INTO a VALUES (11, 1)", *["TRUNCATE a", "INSERT INTO a VALUES (1, 0), (2, 7)"] * 2)
        log = self.catch_up()
        self.assertEqual((self.rows(), self.saved_rows()), ([(1, 0), (2, 7)], sorted([*BACKED_UP, (2, 7), (11, 1)])))
        self.assertIn("has saved its 11 rows", log)

    def test_a_gap_without_a_restore_is_repaired_and_can_be_undone(self):
        self.catch_up()
        self.source.sql("DELETE FROM a WHERE id = 1", "UPDATE a SET n = 1 WHERE id = 2")
        self.lose_changes()
        log = self.catch_up()
        self.assertEqual((self.rows(), self.saved_rows()), ([(2, 1), *BACKED_UP[2:]], BACKED_UP[:2]))
        self.target.sql(re.search("has saved 2 rows .* To put them back, run `(INSERT .*)`. To discard", log)[1])
        self.assertEqual(self.rows(), BACKED_UP)


class RestoresOfMySql(Restores):
    source_type = restored_sources.MySql
    target_type = mirror_test.MySql

    def test_a_dump_that_is_loaded_into_the_same_database_is_a_restore(self):
        self.options = {"drop_tables": True}
        self.restore_dump(recreates_database=False)
        self.assert_waits_for_operator()

    def test_a_cascade_cannot_remove_the_only_copy_of_a_row(self):
        self.source.sql("CREATE TABLE c (id INT PRIMARY KEY, n INT, FOREIGN KEY (n) REFERENCES b (id) ON DELETE CASCADE)")
        self.source.sql("INSERT INTO c VALUES (1, 1)")
        self.catch_up()
        backup = restored_sources.FileCopy(self.source, self.folder)
        self.source.sql("INSERT INTO c VALUES (2, 2)")
        self.catch_up()
        backup.restore()
        self.catch_up(3)
        self.source.sql("DELETE FROM b WHERE id = 2")
        self.catch_up()
        self.assertEqual((self.rows("c"), self.saved_rows("c")), ([(1, 1)], [(2, 2)]))


class RestoresIntoSqlite(Mirror):
    target_type = databases.Sqlite
    assert_waits_for_operator = Restores.assert_waits_for_operator
    test_a_repair_can_be_undone = Restores.test_a_restored_dump_deletes_and_overwrites_nothing_until_an_operator_asks
    test_a_first_snapshot_saves_rows = Restores.test_a_first_snapshot_saves_the_rows_that_it_overwrites
    test_changes_save_rows = Restores.test_changes_with_reused_keys_save_the_rows_that_they_replace


class Saving(Mirror):
    def refuse_saved_tables(self, code):
        administrator = copy.copy(self.target)
        administrator.address = administrator.server.url()
        administrator.sql(
            f"""CREATE FUNCTION refuse() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN
                IF current_query() LIKE '%mqb_saved%' THEN RAISE 'no room' USING ERRCODE = '{code}'; END IF; END $$""",
            "CREATE EVENT TRIGGER refusal ON ddl_command_start WHEN TAG IN ('CREATE TABLE') EXECUTE FUNCTION refuse()",
        )

    def assert_needs_the_flag(self, code):
        self.catch_up()
        self.refuse_saved_tables(code)
        self.source.sql("DELETE FROM a WHERE id = 1", "INSERT INTO a VALUES (11, 0)", "INSERT INTO b VALUES (11, 0)")
        self.lose_changes()
        self.assertIn("cannot be saved", self.catch_up())
        self.assertEqual((self.ids(), self.ids("b")), (TEN, [*TEN, 11]))
        self.assertIn("--no-save-rows", self.command(3, "verify", "--repair"))
        self.assertEqual(self.ids(), TEN)
        self.command(0, "verify", "--repair", "--no-save-rows")
        self.assertEqual(self.ids(), [*TEN[1:], 11])

    def test_without_the_privilege_to_save_rows_a_repair_changes_nothing(self):
        self.assert_needs_the_flag("42501")

    def test_without_the_space_to_save_rows_a_repair_changes_nothing(self):
        self.assert_needs_the_flag("53100")

    def test_a_user_who_may_not_create_tables_is_told_the_privilege_that_a_repair_needs(self):
        self.catch_up()
        self.target.sql("DELETE FROM a WHERE id = 1", "REVOKE CREATE ON SCHEMA public FROM PUBLIC, pg_database_owner")
        self.assertIn("the CREATE privilege", self.command(3, "verify", "--repair", "--no-save-rows"))
        self.target.sql("GRANT CREATE ON SCHEMA public TO bob")
        self.command(0, "verify", "--repair")
        self.assertEqual(self.ids(), TEN)

    def test_drop_columns_keeps_a_column_that_a_restored_table_lacks(self):
        self.options = {"drop_columns": True}
        self.source.sql("ALTER TABLE a ADD note INT", "ALTER TABLE b ADD note INT", "UPDATE a SET note = 1")
        self.catch_up()
        self.source.sql("UPDATE a SET note = 2 WHERE id = 1", "DROP TABLE a", "CREATE TABLE a (id INT PRIMARY KEY, n INT)")
        self.source.sql("INSERT INTO a SELECT id, n FROM b", "ALTER TABLE b DROP note", "INSERT INTO b VALUES (11, 0)")
        self.catch_up()
        self.assertEqual(self.ids("a WHERE note > 0"), TEN)
        self.assertEqual(self.target.sql("SELECT * FROM b WHERE id = 11"), [(11, 0)])

    def test_saving_can_be_turned_off(self):
        self.options = {"save_rows": False}
        self.catch_up()
        self.source.sql("DELETE FROM a WHERE id = 1")
        self.lose_changes()
        self.catch_up()
        self.assertEqual((self.ids(), restored_sources.saved_tables(self.target, "a")), (TEN[1:], []))

    def test_migrations_that_explain_their_differences_save_nothing(self):
        self.source.sql("CREATE TABLE c (id INT PRIMARY KEY) PARTITION BY LIST (id)", "CREATE TABLE c1 PARTITION OF c FOR VALUES IN (1)")
        self.source.sql("CREATE TABLE c2 PARTITION OF c DEFAULT", "INSERT INTO c SELECT id FROM a")
        self.catch_up()
        self.source.sql("ALTER TABLE a ALTER n TYPE BIGINT USING n + 1", "ALTER TABLE b ADD r FLOAT DEFAULT random()", "DROP TABLE c1")
        self.catch_up()
        self.assertEqual((self.ids("a WHERE n = 1"), self.ids("b WHERE r >= 0"), self.ids("c")), (TEN, TEN, TEN[1:]))
        self.assertEqual([name for name in restored_sources.table_names(self.target) if "saved" in name], [])

    def test_the_surplus_rows_of_a_table_without_a_key_are_saved(self):
        self.source.sql("CREATE TABLE c AS TABLE a", "ALTER TABLE c REPLICA IDENTITY FULL")
        self.catch_up()
        self.target.sql("INSERT INTO c VALUES (1, 0), (11, 0), (11, 0)")
        (_, _, table) = json.loads(self.bridge("verify", *self.arguments(), "--repair", "--json").stdout)["routes"][0]["tables"]
        self.assertEqual((self.rows("c"), self.saved_rows("c")), (BACKED_UP, [(1, 0), (11, 0), (11, 0)]))
        self.assertEqual([saved["rows"] for saved in table["saved"]], [3])


class OtherExplanations(Mirror):
    def arguments(self):
        arguments = super().arguments()
        content = json.loads((self.folder / "r.json").read_text())
        content["routes"] |= getattr(self, "other_routes", {})
        self.write("r.json", json.dumps(content))
        return arguments

    def add_loader(self):
        self.write("rows.jsonl", '{"id": 11, "n": 1}\n')
        output = {"sqlx": {"url": self.target.url(), "table": "a"}}
        self.other_routes = {"loader": {"input": {"file": {"path": "rows.jsonl"}}, "output": output}}

    def test_the_rows_of_a_second_route_stay_and_check_names_it(self):
        self.catch_up()
        self.add_loader()
        self.assertIn("the route loader also writes to the table a", self.command(0, "check", "--strict"))
        self.assertIn("public.a: the route loader also writes", self.command(0, "check", "--connect"))
        self.catch_up()
        self.source.sql("INSERT INTO a VALUES (12, 0)")
        self.lose_changes()
        self.assertIn("another writer", self.catch_up())
        self.assertEqual(self.ids(), [*TEN, 11, 12])
        self.options = {"table": "a"}
        self.assertIn("would delete that route's rows", self.command(2, "check", "--strict"))

    def test_a_second_route_may_write_to_an_excluded_table(self):
        self.add_loader()
        self.capture_options = {"exclude_tables": ["a"]}
        self.assertNotIn("would delete", self.command(0, "check", "--strict"))

    def test_a_snapshot_at_each_start_is_not_the_decision_of_an_operator(self):
        self.restore_dump()
        self.capture_options = {"snapshot_at_start": True}
        self.catch_up()
        self.catch_up()
        self.assertEqual(self.rows(), LATEST)

    def test_a_new_row_filter_deletes_no_row(self):
        self.source.sql("CREATE PUBLICATION p FOR TABLE a, b")
        self.capture_options = {"publication": "p"}
        self.catch_up()
        self.source.sql("ALTER PUBLICATION p SET TABLE a WHERE (id > 3), b")
        self.assertIn("row filter", self.catch_up())
        self.assertEqual(self.ids(), TEN)
        self.command(0, "verify", "--repair")
        self.source.sql("DELETE FROM a WHERE id = 4")
        self.lose_changes()
        self.catch_up()
        self.assertEqual(self.ids(), TEN[4:])

    def test_a_server_that_refuses_a_diagnostic_query_is_compared(self):
        self.source.sql(
            "ALTER FUNCTION pg_last_wal_replay_lsn RENAME TO withheld",
            """CREATE FUNCTION pg_catalog.pg_last_wal_replay_lsn() RETURNS pg_lsn LANGUAGE plpgsql
               AS $$ BEGIN RAISE 'not supported' USING ERRCODE = '0A000'; END $$"""
        )
        self.catch_up()
        self.target.sql("DELETE FROM a WHERE id = 1")
        with self.source.server.down():
            pass
        self.source.sql("INSERT INTO b VALUES (11, 0)")
        self.catch_up()
        self.assertEqual((self.ids(), self.ids("b")), (TEN, [*TEN, 11]))
        with self.running():
            self.await_states(a="in_step", b="in_step")

    def test_a_foreign_key_that_blocks_a_new_key_sets_only_its_table_aside(self):
        self.catch_up()
        self.target.sql("CREATE TABLE notes (id INT REFERENCES a)")
        self.source.sql("ALTER TABLE a DROP CONSTRAINT a_pkey, ADD PRIMARY KEY (id, n)", "INSERT INTO b VALUES (11, 0)")
        self.assertRegex(self.catch_up(code=1), "public.a is set aside.*cannot drop constraint")
        self.assertEqual(self.ids("b"), [*TEN, 11])


class Direction(Mirror):
    """Both users own their databases, so that either can be captured."""

    def setUp(self):
        super().setUp()
        self.target = Database(self.source_type, f"{self.name}_mirror", is_target=False)

    def mirror_one_table_without_repair(self):
        self.options = {"table": "a", "key": "id", "create": False, "repair": False}
        self.capture_options = {"tables": ["a"]}
        self.target.sql("CREATE TABLE a (id INT PRIMARY KEY, n INT)")

    def swap(self):
        self.source, self.target = self.target, self.source
        self.lose_position()

    def assert_refused(self):
        self.catch_up()
        self.source.sql("INSERT INTO a VALUES (11, 1), (12, 1), (13, 1)", "UPDATE a SET n = 1 WHERE id <= 2")
        self.swap()
        for command in (["check", "--connect"], ["run", "--drain"], ["verify"], ["verify", "--repair"]):
            with self.subTest(command):
                self.assertIn("probably swapped", self.command(1, *command))
        self.assertEqual(self.rows(), LATEST)

    def test_swapped_urls_are_refused(self):
        self.assert_refused()

    def test_swapped_urls_are_refused_without_repair(self):
        self.mirror_one_table_without_repair()
        self.assert_refused()

    def test_a_mirror_may_be_reversed_after_its_cut_over(self):
        self.catch_up()
        self.command(0, "verify", "--cut-over")
        self.swap()
        self.source.sql("UPDATE a SET n = 1")
        self.catch_up()
        self.assertEqual(self.ids("a WHERE n = 1"), TEN)
        self.assertNotIn("mqb_mirror_positions", self.command(0, "verify"))
        self.command(0, "verify", "--cut-over")

    def test_a_mirror_may_feed_a_third_database(self):
        self.catch_up()
        self.source, self.target = self.target, Database(self.source_type, f"{self.name}_third", is_target=False)
        self.lose_position()
        self.catch_up()
        self.assertEqual(self.rows(), BACKED_UP)

    def test_an_operator_can_repair_a_mirror_without_repair(self):
        self.mirror_one_table_without_repair()
        self.catch_up()
        self.target.sql("DELETE FROM a WHERE id = 1", "UPDATE a SET n = 1 WHERE id = 2", "INSERT INTO a VALUES (11, 1)")
        self.command(0, "verify", "--repair")
        self.assertEqual((self.rows(), self.saved_rows()), (BACKED_UP, [(2, 1), (11, 1)]))


class UncheckedDirection(Mirror):
    def test_positions_that_the_capture_may_not_read_are_reported_once_and_no_row_is_lost(self):
        self.target = Database(self.source_type, f"{self.name}_mirror", is_target=False)
        self.catch_up()
        self.source.sql("UPDATE a SET n = 1 WHERE id <= 2")
        self.source, self.target = self.target, self.source
        self.lose_position()
        self.source.sql("ALTER ROLE bob REPLICATION", "GRANT SELECT ON a, b TO bob", "CREATE PUBLICATION p FOR TABLE a, b")
        self.source.address = self.source.server.url(user="bob:hunter2")
        self.capture_options = {"publication": "p"}
        self.assertIn("cannot check the direction", self.command(0, "check", "--connect"))
        self.assertEqual(self.catch_up().count("cannot check the direction"), 1)
        self.assertEqual(self.saved_rows(), [(1, 1), (2, 1), *BACKED_UP[2:]])


class DirectionOfMySql(Direction):
    source_type = restored_sources.MySql


if __name__ == "__main__":
    bridge.main()
