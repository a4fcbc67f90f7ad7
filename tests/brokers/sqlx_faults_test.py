"""The sqlx endpoint, the SQL stores and sled when a server is slow or replaced, refuses a row or a login, or the bridge crashes."""

import contextlib
import itertools
import json
import shutil

import bridge
import databases
import durable
from routes import Case, file, numbers, route


class Faults:
    """In SQL text, {t} is the table of the test."""

    kind = None
    errors, send_envelopes = durable.Queue.errors, durable.Queue.send_envelopes

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(cls.kind())

    def sql(self, *statements):
        return self.server.sql(*(statement.replace("{t}", self.name) for statement in statements))

    def rows(self):
        return self.sql("SELECT * FROM {t} ORDER BY 1")

    def table(self, **options):
        return self.server.table(self.name, **options)

    def delivered(self, field="id"):
        return [json.loads(line)[field] for line in self.lines()]

    def resume(self, source, code=0):
        """Drains into the file out, always with the same state directory."""
        routes = self.write("kept.json", json.dumps({"routes": {"r": route(source, file("out"))}}))
        running = self.start("run", routes, "--drain", "--state-dir", "kept")
        self.assert_ended(running, code)
        return running

    def gaps(self, running):
        return self.counts(running).get("source_gaps", 0)

    def command(self, name, running):
        self.assertEqual(self.bridge(name, "r", "--state-dir", running.state).returncode, 0)


class Tables(Faults):
    truncate = "TRUNCATE TABLE {t}"

    def test_an_upsert_leaves_a_row_with_another_key_alone(self):
        self.sql(f"CREATE TABLE {{t}} (id {self.serial}, e VARCHAR(9) UNIQUE, v INT)", "INSERT INTO {t} VALUES (1, 'a', 1)")
        for key, colliding in (("id", '{"id":2,"e":"a","v":2}'), ("e", '{"id":1,"e":"b","v":2}')):
            running = self.send(['{"id":3,"e":"c","v":0}', colliding, '{"id":3,"e":"c","v":3}'], self.table(key=key))
            self.assertEqual(self.rows(), [(1, "a", 1), (3, "c", 3)])
            self.assertEqual(["unique" in error.lower() for error in self.errors(running)], [True])

    def test_an_older_version_never_wins(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY, a TEXT, n INT, z TEXT)", "INSERT INTO {t} (id) VALUES (2)")
        target = self.table(key="id", version_column="n")
        changes = [(1, 2, "created"), (1, 10, "billed"), (1, 10, "paid"), (1, 9, "late"), (2, 1, "first"), (1, None, "none")]
        running = self.send((json.dumps({"id": key, "a": text, "n": version, "z": text}) for key, version, text in changes), target)
        self.assertEqual(self.rows(), [(1, "paid", 10, "paid"), (2, "first", 1, "first")])
        self.assertEqual(["no value for the version column" in error for error in self.errors(running)], [True])

        delete = {"postgres.operation": "delete"}
        partial = {"postgres.operation": "update", "postgres.unchanged": '["z"]'}
        captured = [(partial, '{"id":1,"n":11,"a":"sent"}'), (partial, '{"id":1,"n":3,"a":"late"}')]
        captured += [(delete, '{"id":1,"n":3}'), (delete, '{"id":2}')]
        self.send_envelopes(({"metadata": metadata, "payload": payload} for metadata, payload in captured), target)
        self.assertEqual(self.rows(), [(1, "sent", 11, "paid")])
        running = self.send(['{"id":1,"a":9}'], self.table(key="id", version_column="a"))
        self.assertIn("give it a numeric type", self.errors(running)[0])

    def test_an_ordered_queue_delivers_leased_rows_first(self):
        source = self.server.input(self.name, lease="2s")
        self.send(numbers(5), self.server.output(self.name))
        running = self.host(r=route(source, self.scripted(*[{"answer": "again"}] * 1000)))
        self.until(self.sends)
        self.send(numbers(100, 5), self.server.output(self.name))
        running.close()
        self.sql("INSERT INTO {t} (payload) VALUES ('105')")
        self.drain(source, file("out"), require=["ordered"], batch_size=7)
        self.assertEqual(self.lines(), numbers(106))

    def test_replicas_that_ask_for_order_share_a_queue(self):
        renewals = (f"UPDATE {{t}} SET locked_until = '2037-01-01 00:00:{second:02}' WHERE id = 1" for second in itertools.cycle(range(60)))
        self.send(["held", "a"], self.server.output(self.name))
        self.sql(next(renewals))
        running = self.host(r=route(self.server.input(self.name, pending_first=False), file("out"), require=["ordered"]))
        self.until(self.lines)
        self.stop(running)
        self.assertIn("not ordered", running.text)

        self.send(["b"], self.server.output(self.name))
        running = self.host(r=route(self.server.input(self.name), file("out"), require=["ordered"]))
        self.assertTrue(running.wait_for("to keep the order.*pending_first: false"))
        self.until(lambda: self.sql(next(renewals)) or len(self.lines()) > 1)
        self.stop(running)
        self.assertEqual(self.lines(), ["a", "b"])
        self.assertIn("another input reads", running.text)

    def test_check_connect_names_the_tables_that_it_creates(self):
        cursor = self.server.table(self.name, cursor_column="id", single_writer=True)
        for ends, table in ((({"static": "x"}, self.server.output(self.name)), self.name), ((cursor, None), "mqb_cursors_" + self.name)):
            self.assertIn(f"the table '{table}'", self.check(*ends, "--connect").stdout)
            self.assertNotIn("the table '", self.check(*ends, "--connect").stdout)

    def test_a_recreated_table_is_one_gap_and_a_new_column_is_none(self):
        create = "CREATE TABLE {t} (id INT PRIMARY KEY, v TEXT)"
        source = self.server.table(self.name, cursor_column="id", single_writer=True)
        self.sql(create, "INSERT INTO {t} VALUES (1, 'a'), (2, 'b'), (3, 'c')")
        self.resume(source)
        self.sql("ALTER TABLE {t} ADD w INT")
        self.assertEqual(self.gaps(self.resume(source)), 0)
        self.sql("DROP TABLE {t}", create, "INSERT INTO {t} VALUES (1, 'n')")
        self.assertEqual(self.gaps(self.resume(source)), 1)
        self.sql("INSERT INTO {t} VALUES (2, 'd')")
        self.assertEqual((self.gaps(self.resume(source)), self.delivered("v")), (0, list("abcnd")))

    def read_three_rows(self):
        source = self.server.table(self.name, cursor_column="id", single_writer=True)
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY, v TEXT)", "INSERT INTO {t} VALUES (1, 'a'), (2, 'b'), (3, 'c')")
        self.resume(source)
        return source

    def assert_no_gap_after_each(self, source, *changes):
        for statements in changes:
            self.sql(*statements)
            self.assertEqual(self.gaps(self.resume(source)), 0, statements)

    def test_deleting_rows_that_were_read_is_no_gap(self):
        self.assert_no_gap_after_each(
            self.read_three_rows(),
            ["DELETE FROM {t} WHERE id = 3", self.rewrite],
            ["DELETE FROM {t} WHERE id = 1", self.rewrite, "INSERT INTO {t} VALUES (4, 'd')"],
            ["DELETE FROM {t} WHERE id = 4", self.rewrite, "INSERT INTO {t} VALUES (5, 'e')"],
            ["DELETE FROM {t}", self.rewrite, "INSERT INTO {t} VALUES (6, 'f')"],
            [self.truncate],
            ["INSERT INTO {t} VALUES (5, 'e'), (6, 'f')"],
            [self.truncate, "INSERT INTO {t} VALUES (7, 'g')"],
        )
        self.assertEqual(self.delivered("v"), list("abcdefg"))

    def test_new_rows_with_the_numbers_of_deleted_ones_are_read(self):
        self.assert_no_gap_after_each(
            self.read_three_rows(), [self.truncate], ["INSERT INTO {t} VALUES (1, 'd')"], ["INSERT INTO {t} VALUES (2, 'e')"]
        )
        self.assertEqual(self.delivered("v"), list("abcde"))

    def test_a_purge_beside_a_running_cursor_is_no_gap(self):
        running = self.host(r=route(self.read_three_rows(), file("out")))
        for number, purge in enumerate(("DELETE FROM {t} WHERE id = 4", "DELETE FROM {t} WHERE id < 3", self.truncate, self.truncate), 4):
            self.sql(f"INSERT INTO {{t}} VALUES ({number}, 'x')")
            self.until(lambda number=number: number in self.delivered())
            self.sql(purge, self.rewrite)
        self.stop(running)
        self.assertEqual((self.gaps(running), self.delivered()), (0, list(range(1, 8))))


class Servers(Tables):
    def assert_slow_rows_are_written_once(self, **options):
        self.sql("CREATE TABLE {t} (id INT)", *self.slow_trigger)
        running = self.send((json.dumps({"id": n}) for n in range(128)), self.table(**options), reconnect_interval="50ms", max_deliveries=1)
        self.assertEqual((self.rows(), self.errors(running)), ([(n,) for n in range(128)], []))

    def test_a_cursor_that_does_not_fit_its_column_is_refused(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY, at TIMESTAMP)")
        for column, valid, invalid in (("id", "7", "text:abc"), ("at", "text:2026-01-31", "1500")):
            source = self.server.table(self.name, cursor_column=column, group=column, checkpoint_store=column + ".json", single_writer=True)
            self.resume(source)
            for position, code in ((invalid, 2), (valid, 0)):
                done = self.bridge("checkpoint", "set", "r", "kept.json", "--to", position, "--state-dir", "kept")
                self.assertEqual((done.returncode, "does not fit" in done.stderr), (code, code != 0), done.stderr)
        self.write("at.json", (self.folder / "at.json").read_text().replace("2026-01-31", "banana"))
        self.assertRegex(self.resume(source, code=1).text, "does not fit.*mqbridge checkpoint reset r")

    def test_a_slow_batch_is_retried_in_parts(self):
        self.assert_slow_rows_are_written_once(request_timeout="1s")

    def test_a_session_that_times_out_on_a_lock_is_ended(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY)")
        with contextlib.closing(self.server.session()) as link:
            link.cursor().execute("BEGIN")
            link.cursor().execute(f"INSERT INTO {self.name} VALUES (1)")
            running = self.host("--drain", r=route(self.append(['{"id":1}']), self.table(request_timeout="1s"), reconnect_interval="50ms"))
            seen = []
            self.until(lambda: seen.extend(self.sql(self.inserting)) or len(set(seen)) > 1)
            self.until(lambda: seen.extend(self.sql(self.inserting)) or seen[0] not in self.sql(self.inserting) or len(set(seen)) > 4)
            self.assertNotIn(seen[0], self.sql(self.inserting))
        self.assertEqual((running.end(), self.rows(), self.errors(running)), (0, [(1,)], []))


class PostgreSql(Servers, Case):
    kind, serial = databases.Postgres, "SERIAL PRIMARY KEY"
    rewrite = "CLUSTER {t} USING {t}_pkey"
    slow_trigger = (
        "CREATE FUNCTION {t}() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(0.01); RETURN NEW; END'",
        "CREATE TRIGGER slow BEFORE INSERT ON {t} FOR EACH ROW EXECUTE FUNCTION {t}()",
    )
    inserting = "SELECT pid FROM pg_stat_activity WHERE application_name = 'mqbridge' AND query LIKE 'INSERT%{t}%'"

    def test_the_statement_timeout_of_the_server_splits_a_copy(self):
        self.assert_slow_rows_are_written_once(url=self.server.url() + "?options=-cstatement_timeout%3D1000", bulk_copy=True)

    def test_the_transaction_of_a_killed_bridge_is_not_committed_later(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY, v TEXT)")
        with contextlib.closing(self.server.session()) as link:
            link.cursor().execute(f"BEGIN; INSERT INTO {self.name} VALUES (1, 'paid')")
            running = self.host(r=route(self.append(['{"id":1,"v":"created"}']), self.table(key="id")))
            self.until(lambda: self.sql(self.inserting + " AND wait_event_type = 'Lock'"))
            running.close()
            link.cursor().execute("COMMIT")
        self.until(lambda: not self.sql(self.inserting))
        self.assertEqual(self.rows(), [(1, "paid")])

    def test_deleting_the_newest_row_causes_no_warning(self):
        source = self.read_three_rows()
        self.sql("DELETE FROM {t} WHERE id = 3")
        self.assertNotIn("beyond all rows", self.resume(source).text)

    def test_an_exhausted_sequence_blames_no_message(self):
        self.sql("CREATE TABLE {t} (id INT GENERATED ALWAYS AS IDENTITY (MAXVALUE 2), v INT)")
        running = self.host("--drain", r=route(self.append(['{"v":1}'] * 3), self.table(), reconnect_interval="50ms", max_deliveries=1))
        self.assertTrue(running.wait_for("reached maximum value"))
        self.sql("ALTER TABLE {t} ALTER id SET MAXVALUE 1000")
        self.assertEqual((running.end(), len(self.rows()), self.errors(running)), (0, 3, []))

    def test_a_schema_from_a_message_is_reported_or_refused(self):
        self.sql("CREATE SCHEMA hr", "CREATE TABLE hr.pay (t TEXT)", "CREATE TABLE {t} (t TEXT)")
        lines = [json.dumps({"t": name}) for name in ("hr.pay", "public." + self.name, self.name, "information_schema.sql_parts")]
        running = self.send(lines, self.server.table("${payload:t}", schemas=None))
        self.assertIn('"hr.pay", which names a schema', running.text)
        self.assertEqual(["system schema" in error for error in self.errors(running)], [True])
        running = self.send(lines, self.server.table("${payload:t}", schemas=["public"]))
        self.assertEqual((len(self.errors(running)), len(self.rows()), self.sql("SELECT count(*) FROM hr.pay")), (2, 4, [(1,)]))

    def test_after_a_failover_a_cursor_misses_nothing_or_reports_a_gap(self):
        self.server = primary = self.enterContext(databases.Postgres())
        insert = "INSERT INTO {t} (v) SELECT generate_series(%d, %d)"
        self.sql("CREATE TABLE {t} (id SERIAL PRIMARY KEY, v INT)", insert % (0, 99))
        cursor = {"cursor_column": "id", "group": "c"}
        self.drain(primary.table(self.name, **cursor), file("out"))
        standby = databases.standby_of(primary)
        (standby.folder / "private/data/postgresql.auto.conf").write_text("")  # it receives no further rows
        self.enterContext(standby)
        cursor["url"] = f"{primary.url()},{standby.url()}?target_session_attrs=primary"
        running = self.host(
            inside=route(primary.table(self.name, **cursor), file("out"), require=["at_least_once"]),
            r=route(primary.table(self.name, **cursor, checkpoint_store="cursor.json"), file("outside")),
        )
        self.sql(insert % (100, 199))
        self.until(lambda: [self.status(running, name).get("delivered") for name in ("inside", "r")] == [100, 200])
        primary.stop("kill")
        self.server = standby
        self.sql("SELECT pg_promote()", insert % (200, 299))
        self.sql(insert % (300, 300))
        self.until(lambda: all('"v":300' in self.lines(name)[-1] for name in ("out", "outside")))
        self.stop(running)
        self.assertEqual(self.delivered("v"), list(range(301)))
        self.assertEqual((self.gaps(running), running.ledgers()["inside"].get("counts", {})), (1, {}))

    def test_a_store_waits_for_its_replaced_password(self):
        self.sql("CREATE USER bob SUPERUSER PASSWORD 'old-secret'")
        secret = self.write("password", "old-secret")
        store = {"store": self.server.url(user="bob:SECRET"), "key": "${message:payload}", "ttl": "10m"}
        routes = json.dumps({"routes": {"r": route(self.append(["a"]) | {"steps": [{"deduplication": store}]}, file("out"))}})
        running = self.start("run", self.write("routes.json", routes.replace("$", "$$").replace("SECRET", f"${{file:{secret}}}")))
        self.until(self.lines)
        self.sql(
            "ALTER USER bob PASSWORD 'new-secret'", "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE usename = 'bob'"
        )
        self.append(["b"])
        self.until(lambda: 'authentication failed for user "bob"' in self.server.log())
        secret.write_text("new-secret")
        self.until(lambda: len(self.lines()) == 2 or running.process.poll() is not None)
        self.stop(running)
        self.assertEqual(self.lines(), ["a", "b"])


class MariaDb(Servers, Case):
    kind, serial = databases.MariaDb, "INT AUTO_INCREMENT PRIMARY KEY"
    rewrite = "ALTER TABLE {t} FORCE"
    slow_trigger = ("CREATE TRIGGER {t} BEFORE INSERT ON {t} FOR EACH ROW SET @slept = SLEEP(0.01)",)
    inserting = "SELECT id FROM information_schema.processlist WHERE info LIKE 'INSERT%{t}%'"

    def refuse_second_row(self, code, op="="):
        signal = f"SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = {code}"
        self.sql(
            "CREATE TABLE {t} (id INT)", f"CREATE TRIGGER {{t}} BEFORE INSERT ON {{t}} FOR EACH ROW IF NEW.id {op} 2 THEN {signal}; END IF"
        )
        return self.host(
            "--drain", r=route(self.append(['{"id":1}', '{"id":2}', '{"id":3}']), self.table(), reconnect_interval="50ms", max_deliveries=1)
        )

    def test_an_emoji_in_a_three_byte_column_fails_alone(self):
        self.sql("CREATE TABLE {t} (v VARCHAR(9) CHARACTER SET utf8mb3)")
        running = self.send((json.dumps({"v": text}) for text in "a😀b"), self.table())
        self.assertEqual((self.rows(), len(self.errors(running))), ([("a",), ("b",)], 1))

    def test_an_unknown_error_fails_its_row_alone(self):
        running = self.refuse_second_row(6136)
        self.assertEqual((running.end(), self.rows(), len(self.errors(running))), (3, [(1,), (3,)], 1))

    def test_a_full_table_blames_no_message(self):
        running = self.refuse_second_row(1114, ">=")
        self.assertTrue(running.wait_for("error 1114"))
        self.sql("DROP TRIGGER {t}")
        self.assertEqual((running.end(), self.rows(), self.errors(running)), (0, [(1,), (2,), (3,)], []))


class MySql(MariaDb):
    kind = databases.MySql


class Sqlite(Tables, Case):
    kind, serial = databases.Sqlite, "INTEGER PRIMARY KEY"
    rewrite, truncate = "VACUUM", "DELETE FROM {t}"

    def apply_changes(self, *changes):
        """Each has the operation, the WAL position, the id and further metadata."""
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY)")
        envelopes = (
            {"metadata": {"postgres.operation": operation, "postgres.lsn": position} | more, "payload": json.dumps({"id": key})}
            for operation, position, key, more in changes
        )
        return self.send_envelopes(envelopes, self.table(key="id", on_truncate="delete"))

    def test_a_late_truncate_deletes_no_newer_row(self):
        repeated = [("truncate", "0/9", 0, {}), ("insert", "1/A", 1, {})] * 2
        running = self.apply_changes(*repeated, ("truncate", "0/FF", 0, {}), ("insert", "0/8", 2, {}))
        self.assertEqual(self.rows(), [(1,), (2,)])
        self.assertEqual(["behind later changes" in error for error in self.errors(running)], [True])
        self.assertIn("the change at 0/8 arrived behind a later truncate", running.text)

    def test_a_late_half_of_a_split_key_change_deletes_no_newer_row(self):
        split = {"postgres.old_key": '{"id":1}', "postgres.old_key_deleted": "true"}
        self.apply_changes(("delete", "0/1", 1, {}), ("insert", "0/2", 1, {}), ("update", "0/1", 2, split))
        self.assertEqual(self.rows(), [(1,), (2,)])

    def test_a_delete_from_mongodb_removes_its_row(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY)", "INSERT INTO {t} VALUES (1)")
        delete = {"metadata": {"mongodb.operation": "delete"}, "payload": '{"id":1}'}
        self.send_envelopes([delete], self.table(key="id"))
        self.assertEqual(self.rows(), [])

    def test_a_replaced_file_is_reopened(self):
        self.sql("CREATE TABLE {t} (id INTEGER PRIMARY KEY)")
        running = self.host(r=route(self.server.table(self.name, cursor_column="id"), file("out"), reconnect_interval="50ms"))
        self.sql("INSERT INTO {t} VALUES (1)", f"VACUUM INTO '{self.server.folder}/copy.db'")
        self.until(self.lines)
        self.until(lambda: self.sql("SELECT 1 FROM mqb_cursors_{t}"))  # SQLite does not allow renaming a file during a write
        (self.server.folder / "copy.db").rename(self.server.folder / "data.db")
        self.sql("INSERT INTO {t} VALUES (2)")
        self.until(lambda: 2 in self.delivered())
        self.stop(running)
        self.assertEqual(self.gaps(running), 0)


class ThroughKafka(Case):
    def test_check_warns_of_truncates_that_span_partitions(self):
        topic = {"url": "127.0.0.1:1", "topic": "t"}
        capture = {"url": "postgres://127.0.0.1:1/d", "publication": "p"}
        mirror = {"sqlx": {"url": capture["url"], "table": "t", "key": "id", "on_truncate": "delete"}}
        self.assertIn("in one partition", self.check({"kafka": topic}, mirror).stderr)
        self.assertNotIn("in one partition", self.check({"postgres_cdc": capture}, mirror).stderr)


class Sled(Faults, Case):
    kind = databases.Sled

    def test_an_output_does_not_confirm_into_a_removed_file(self):
        running = self.host(r=route(self.append(["a"]), self.server.output(self.name), reconnect_interval="50ms"))
        self.until(lambda: self.status(running).get("delivered") == 1)
        shutil.rmtree(self.server.folder / "queues")
        self.append(["b"])
        self.until(lambda: self.status(running).get("delivered") == 2)
        self.assertEqual(self.received(self.server.input(self.name)), ["b"])

    def test_an_input_reads_a_recreated_file_from_its_start(self):
        self.send(["a", "b"], self.server.output(self.name))
        running = self.host(r=route(self.server.input(self.name), file("out"), reconnect_interval="50ms"))
        self.until(lambda: self.status(running).get("delivered") == 2)
        self.command("pause", running)
        self.until_state(running, "paused")
        self.send(["missed"], self.server.output(self.name))
        shutil.rmtree(self.server.folder / "queues")
        self.send(["c"], self.server.output(self.name))
        self.command("resume", running)
        self.until(lambda: "c" in self.lines())
        self.stop(running)
        self.assertEqual((self.lines(), self.counts(running)), (list("abc"), {"source_gaps": 1, "messages_missed": 1}))


if __name__ == "__main__":
    bridge.main()
