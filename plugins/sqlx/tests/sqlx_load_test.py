"""Set-up statements (P08) and load_mode."""

import contextlib
import json
import os

import bridge
import databases
from routes import Case, file, route


class Loads:
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(cls.kind())

    def setUp(self):
        super().setUp()
        self.server.sql(f"CREATE TABLE {self.name} (id INTEGER PRIMARY KEY)", f"INSERT INTO {self.name} VALUES (1)")

    def rows(self, *ids):
        return file(self.write("rows", "".join(json.dumps({"id": number}) + "\n" for number in ids)), resume=False)

    def target(self, mode="replace", **options):
        return self.server.table(self.name, load_mode=mode, **options)

    def stored(self):
        return [number for (number,) in self.server.sql(f"SELECT id FROM {self.name} ORDER BY id")]

    def assert_unchanged(self, source, target, reason):
        self.assertIn(reason, self.drain(source, target, code=1, batch_size=1, send_window=1).text)
        self.assertEqual(self.stored(), [1])

    def test_statements_run_before_the_first_write(self):
        self.name += "_new"
        statements = ["SELECT 1", f"CREATE TABLE IF NOT EXISTS {self.name} (id INTEGER NOT NULL)"]
        query = f"INSERT INTO {self.name} (id) VALUES (${{payload:id}})"
        for number in (2, 3):
            self.drain(self.rows(number), self.server.table(self.name, init_statements=statements, insert_query=query))
        self.assertEqual(self.stored(), [2, 3])

    def test_check_connect_runs_no_statement_that_changes_rows(self):
        target = self.target("append", init_statements=[f"DELETE FROM {self.name}"])
        done = self.check(self.rows(2), target, "--connect")
        self.assertEqual((done.returncode, self.stored()), (0, [1]), done.stdout + done.stderr)

    def test_a_refused_statement_is_named(self):
        self.assert_unchanged(self.rows(2), self.target("append", init_statements=["SELECT 1", "CREATE TABEL t"]), "init_statements[1]")

    def test_a_complete_run_commits(self):
        self.drain(self.rows(2, 3), self.target("atomic_append"), batch_size=1)
        self.assertEqual(self.stored(), [1, 2, 3])
        self.drain(self.rows(3, 4), self.target(), batch_size=1)
        self.assertEqual(self.stored(), [3, 4])

    def test_a_load_creates_its_table(self):
        self.name += "_new"
        self.drain(self.rows(2, 3), self.target(create=True))
        self.assertEqual(self.stored(), [2, 3])

    def test_a_refused_row_undoes_the_earlier_ones(self):
        for mode in ("atomic_append", "replace"):
            self.assert_unchanged(self.rows(2, 3, 2), self.target(mode), "nothing was committed")

    def test_a_dead_letter_that_the_output_never_saw_prevents_the_commit(self):
        source = self.rows(2, "x" * 2000, 3)
        source["file"]["max_message_bytes"] = 1024
        self.assert_unchanged(source, self.target(), "1 of the messages became dead letters")

    def test_an_empty_run_replaces_nothing(self):
        self.assert_unchanged(self.rows(), self.target(), "had no rows")

    def test_replace_does_not_cascade(self):
        self.server.sql(f"CREATE TABLE {self.name}_child (id INTEGER, FOREIGN KEY (id) REFERENCES {self.name} (id) ON DELETE CASCADE)")
        self.assert_unchanged(self.rows(2), self.target(), "a foreign key refers to")

    def begin_long_load(self):
        source = self.rows(*range(2, 10_000)) | {"steps": [{"limiter": {"messages_per_second": 20}}]}
        running = self.host("--drain", r=route(source, self.target(), batch_size=1))
        self.until(lambda: self.status(running).get("delivered"))
        self.assertEqual(self.stored(), [1])
        return running

    def test_the_run_after_a_crash_starts_at_the_first_row(self):
        running = self.begin_long_load()
        running.close()
        self.assertEqual(self.stored(), [1])
        routes = self.write("again.json", json.dumps({"routes": {"r": route(file(self.folder / "rows", resume=False), self.target())}}))
        again = self.start("run", routes, "--drain", "--state-dir", running.state)
        self.assertEqual(again.end(), 0, again.text)
        self.assertEqual(self.stored(), list(range(2, 10_000)))

    def test_a_stop_rolls_back(self):
        running = self.begin_long_load()
        self.stop(running, code=1)
        self.assertIn("nothing was committed", running.text)
        self.assertEqual(self.stored(), [1])


class PostgreSql(Loads, Case):
    kind = databases.Postgres

    def test_a_function_that_another_host_creates_at_the_same_time_is_replaced(self):
        statement = f"CREATE OR REPLACE FUNCTION {self.name}() RETURNS int LANGUAGE sql AS 'SELECT 1'"
        with contextlib.closing(self.server.session()) as other:
            other.cursor().execute(f"BEGIN; {statement}")
            running = self.host("--drain", r=route(self.rows(2), self.target("append", init_statements=[statement])))
            self.until(lambda: self.server.sql("SELECT 1 FROM pg_stat_activity WHERE wait_event_type = 'Lock'"))
            other.cursor().execute("COMMIT")
        self.assertEqual((running.end(), self.stored()), (0, [1, 2]), running.text)

    def test_an_error_within_a_transaction_is_named(self):
        statement = f"BEGIN; CREATE OR REPLACE VIEW {self.name}_v AS SELECT 1; CREATE TABLE {self.name} (id INT); COMMIT"
        self.assert_unchanged(self.rows(2), self.target("append", init_statements=[statement]), "already exists")

    def test_copy_is_a_part_of_the_load(self):
        self.assert_unchanged(self.rows(2, 3, 2), self.target(bulk_copy=True), "nothing was committed")

    def test_a_load_does_not_continue_on_a_new_connection(self):
        running = self.begin_long_load()
        self.server.sql(f"SELECT pg_terminate_backend(pid) FROM pg_locks WHERE relation = '{self.name}'::regclass")
        self.assertEqual((running.end(), self.stored()), (1, [1]))


class MariaDb(Loads, Case):
    kind = databases.MariaDb

    def test_a_table_without_transactions_is_refused(self):
        self.server.sql(f"ALTER TABLE {self.name} ENGINE = MyISAM")
        self.assert_unchanged(self.rows(2), self.target(), "InnoDB")

    def test_a_new_column_does_not_commit_the_load(self):
        source = file(self.write("rows", '{"id":2}\n{"id":3,"extra":1}\n'), resume=False)
        self.assert_unchanged(source, self.target(create=True), "within a transaction")


class Sqlite(Loads, Case):
    kind = databases.Sqlite

    def test_the_input_must_end_and_keep_its_messages(self):
        rows = self.rows(2)
        os.mkfifo(self.folder / "fifo")
        phases = {"endpoints": [rows, file("more", resume=False)], "group": "c", "checkpoint_store": f"file://{self.folder}/phase"}
        for source, reason in (
            (rows, "needs an input that ends"),
            (self.append(['{"id":2}']), "saves a position"),
            (file("rows", delete=True), "consumes its messages"),
            (file("-"), "a pipe cannot be read again"),
            (file("fifo", resume=False), "a pipe cannot be read again"),
            ({"sequence": phases}, "keeps state between runs"),
        ):
            done = self.check(source, self.target())
            self.assertEqual(done.returncode, 2, source)
            self.assertIn(reason, done.stderr)
        self.assertIn("a route of its own", self.check(rows, {"fanout": [self.target(), file("out")]}).stderr)

    def test_check_accepts_a_load_that_ends_and_changes_nothing(self):
        routes = self.write("load.json", json.dumps({"routes": {"r": route(self.rows(2), self.target(), exit_on_empty=True)}}))
        done = self.bridge("check", "--connect", routes)
        self.assertEqual((done.returncode, self.stored()), (0, [1]), done.stdout + done.stderr)

    def test_a_limited_transfer_is_refused(self):
        source = self.write("rows.jsonl", '{"id":2}\n{"id":3}\n')
        done = self.bridge("transfer", source, f"{self.server.url()}?table={self.name}&load_mode=replace", "--limit", "1")
        self.assertIn("remove --limit", done.stderr)
        self.assertEqual(self.stored(), [1])

    def test_a_query_that_stores_no_row_replaces_nothing(self):
        target = self.server.table(self.name, load_mode="replace", insert_query=f"UPDATE {self.name} SET id = ${{payload:id}}")
        self.assert_unchanged(self.rows(2), target, "no row has reached")

    def test_check_warns_of_a_queue_table_for_other_columns(self):
        for column, warns in (("name", True), ("payload", False)):
            target = self.server.table("t", create=True, insert_query=f"INSERT INTO t ({column}) VALUES (${{payload:id}})")
            self.assertEqual("init_statements" in self.check(self.rows(2), target).stderr, warns)


if __name__ == "__main__":
    bridge.main()
