"""The sqlx output commits stamps with its rows. Each host reads the whole input again."""

import contextlib
import json
import os
import re
import signal
import time
from unittest import mock

import bridge
import databases
import durable
from routes import Case, file, route
from sqlx_changes_test import change
from sqlx_drivers_test import Pooler

ADD = "UPDATE {t} SET n = n + ${payload:n}"


def records(*values):
    return [{"n": value} for value in values]


def by_id(retention="1h"):
    return {"unique_id": {"id": "${payload:id}", "retention": retention}}


class Stamps:
    """In SQL text, {t} is the table of the test. It has no key."""

    errors = durable.Queue.errors

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(cls.kind())

    def setUp(self):
        super().setUp()
        self.sql("DROP TABLE IF EXISTS mqb_exactly_once", "DROP TABLE IF EXISTS mqb_exactly_once_ids")
        self.sql("CREATE TABLE {t} (id INT, n INT CHECK (n >= 0))")

    def sql(self, *statements):
        return self.server.sql(*(text.replace("{t}", self.name) for text in statements))

    def values(self):
        return [value for (value,) in self.sql("SELECT n FROM {t} ORDER BY n")]

    def definition(self, objects, *steps, query=None, form="lines", **options):
        self.append(map(json.dumps, objects))
        if query:
            options["insert_query"] = query.replace("{t}", self.name)
        source = file("in", format=form, resume=False) | {"steps": steps}
        return route(source, self.server.table(self.name, **options), require=["exactly_once"], batch_size=100)

    def load(self, *arguments, code=0, **options):
        """These hosts share a state directory, with which the input recognizes a file that has grown."""
        with mock.patch.object(self, "hosts", iter(["shared"])):
            running = self.host("--drain", r=self.definition(*arguments, **options))
        self.assert_ended(running, code)
        return running

    def skipped(self, running):
        return sum(count for name, count in self.counts(running).items() if name.endswith("duplicates_skipped"))

    def send_at_least_once(self, values, query, **options):
        output = self.server.table(self.name, insert_query=query.replace("{t}", self.name), **options)
        return self.send(map(json.dumps, records(*values)), output)

    def check_connection(self, **options):
        self.write("check.json", json.dumps({"routes": {"r": self.definition([], **options)}}))
        result = self.bridge("check", "check.json", "--connect", "--strict")
        return result.returncode, result.stdout + result.stderr

    def test_messages_that_match_no_row_are_counted_and_logged_once(self):
        """The message 1 matches a row without changing it, and 2 is refused, which repeats the others."""
        self.sql("INSERT INTO {t} VALUES (1, 0), (2, 0)")
        query = "UPDATE {t} SET n = 1 - id WHERE id = ${payload:n}"
        for running in (self.load(records(7, 1, 2, 8), query=query), self.send_at_least_once([7, 1, 2, 8], query)):
            self.assertEqual((self.counts(running).get("unmatched_messages"), running.text.count("matched no row")), (2, 1))
        query = "INSERT INTO {t} SELECT id, 5 FROM {t} WHERE id = ${payload:n}"
        self.assertEqual(self.counts(self.send_at_least_once([1, 7], query))["unmatched_messages"], 1)
        self.assertNotIn("matched no row", self.send_at_least_once([7], "DELETE FROM {t} WHERE id = ${payload:n}").text)

    def test_redelivered_rows_are_skipped_counted_and_logged_once(self):
        self.load(records(*range(250)))
        running = self.load(records(250, 251))
        self.assertEqual(self.values(), list(range(252)))
        self.assertEqual((self.skipped(running), running.text.count("has already committed")), (250, 1))

    def test_hosts_that_read_the_same_messages_add_each_to_a_balance_once(self):
        self.sql("INSERT INTO {t} VALUES (1, 0)")
        self.append(json.dumps({"id": number, "n": 1}) for number in range(1000))
        for steps, balance in (([], 1000), ([by_id()], 2000)):
            definition = self.definition([], *steps, query=ADD)
            for running in [self.host("--drain", r=definition) for _ in range(3)]:
                self.assertEqual(running.end(), 0, running.text)
            self.assertEqual(self.values(), [balance])

    def test_a_state_row_has_the_time_of_its_last_write(self):
        self.load(records(1))
        self.sql("UPDATE mqb_exactly_once SET written_ms = 0")
        before = int(time.time() * 1000)
        self.load(records(2))
        self.assertTrue(before <= self.sql("SELECT written_ms FROM mqb_exactly_once")[0][0] <= time.time() * 1000)

    def test_another_scope_writes_again(self):
        self.load(records(1))
        self.load([], exactly_once_scope="r")
        self.load([], exactly_once_scope="again")
        self.assertEqual(self.values(), [1, 1])

    def test_a_replaced_source_is_not_skipped(self):
        self.load(records(1, 2))
        (self.folder / "in").rename(self.folder / "old")
        self.assertIn("was recreated or replaced", self.load(records(3, 4)).text)
        self.assertEqual(self.values(), [1, 2, 3, 4])

    def test_refused_parts_leave_their_siblings_written_once(self):
        for objects in ([{"items": records(1, -1, 2)}], [{"items": records(3)}]):
            running = self.load(objects, {"split": {"path": "items"}})
        self.assertEqual((self.skipped(running), running.ledgers()["r"]["dead_lettered"]), (2, 1))
        self.assertEqual(self.values(), [1, 2, 3])

    def test_a_refused_debit_is_written_by_its_replay_and_not_by_a_redelivery(self):
        self.sql("INSERT INTO {t} VALUES (1, 0)")
        self.load(records(-3, 10), query=ADD)
        running = self.load([], query=ADD)
        self.assertEqual((self.values(), len(self.errors(running))), ([10], 1))
        replay = self.bridge("dlq", "replay", f"{running.state}.json", "--state-dir", running.state)
        self.assertEqual((replay.returncode, self.values()), (0, [7]), replay.stderr)

    def test_a_message_at_which_the_route_stops_is_tried_again(self):
        self.load(records(1, -1), stop_at_refusal=True, code=1)
        self.sql("DROP TABLE {t}", "CREATE TABLE {t} (n INT)")
        self.load([], stop_at_refusal=True)
        self.assertEqual(self.values(), [-1])

    def test_a_written_message_that_no_longer_suits_the_table_is_no_dead_letter(self):
        self.load([{"id": 1, "n": 1}])
        self.sql("ALTER TABLE {t} DROP COLUMN id")
        running = self.load([{"id": 2, "n": 2}])
        self.assertEqual((self.skipped(running), len(self.errors(running))), (1, 1))

    def test_a_known_id_is_skipped_or_with_another_payload_rejected(self):
        objects = [{"id": key, "n": value} for key, value in ((1, 1), (1, 1), (1, 9), (2, -1), (2, 2))]
        running = self.load(objects, by_id())
        self.assertEqual(sorted("different payload" in error for error in self.errors(running)), [False, True])
        self.assertEqual(self.skipped(running), 1)
        self.assertEqual(self.skipped(self.load([], by_id())), 3)
        self.assertEqual(self.values(), [1, 2])

    def test_expired_ids_are_deleted_and_can_be_used_again(self):
        """The id 0 expires last, so the first purge leaves its row."""
        self.load([{"id": 0, "n": 1}], by_id("2h"))
        self.load([{"id": number, "n": 0} for number in range(1, 5101)], by_id())
        self.sql("UPDATE mqb_exactly_once_ids SET expires_ms = expires_ms - 7200001")
        self.write("in", "")
        self.load([{"id": 0, "n": 2}], by_id())
        self.load([], by_id())
        self.assertEqual(self.values()[-3:], [0, 1, 2])
        self.assertEqual(self.sql("SELECT count(*) FROM mqb_exactly_once_ids"), [(1,)])

    def test_redelivered_changes_do_not_touch_a_reused_key(self):
        self.sql("DROP TABLE {t}", "CREATE TABLE {t} (id INT PRIMARY KEY, n INT)")
        changes = [change("insert", "t", {"id": 1, "n": 1}), change("update", "t", {"id": 2, "n": 2}, old_key={"id": 1})]
        self.append(json.dumps({"message_id": 1} | entry) for entry in [*changes, change("insert", "mqb_exactly_once", {"id": 9})])
        for scope, options in (("key", {"key": "id"}), ("mirror", {"mirror": True})):
            self.sql("DELETE FROM {t}")
            self.load([], form="envelope_text", exactly_once_scope=scope, **options)
            self.sql("INSERT INTO {t} VALUES (1, 7)")
            self.assertEqual(self.skipped(self.load([], form="envelope_text", exactly_once_scope=scope, **options)), 2)
            self.assertEqual(self.values(), [2, 7])

    def back_up(self):
        self.sql("CREATE TABLE {t}d AS SELECT * FROM {t}", "CREATE TABLE {t}s AS SELECT * FROM mqb_exactly_once")

    def restore(self):
        self.sql("DELETE FROM {t}", "INSERT INTO {t} SELECT * FROM {t}d")
        self.sql("DELETE FROM mqb_exactly_once", "INSERT INTO mqb_exactly_once SELECT * FROM {t}s")

    def test_a_loss_that_cannot_be_read_again_stops_the_route_until_it_is_accepted(self):
        self.load(records(1))
        self.back_up()
        self.load(records(2))
        self.restore()
        self.write("new", "")
        (self.folder / "new").replace(self.folder / "in")
        error = self.load(records(3), code=1).text
        self.assertRegex(error, r"lacks file/\S*in after position 9 up to 18. These messages cannot be read again")
        self.assertEqual(self.values(), [1])
        accepted = re.search(r'accept_loss_until: "(.+?)"', error)[1]
        self.assertIn("continuing without", self.load([], accept_loss_until=accepted).text)
        self.assertEqual(self.values(), [1, 3])

        self.restore()
        self.assertIn("reading these messages again", self.load([], accept_loss_until=accepted).text)
        self.assertEqual(self.values(), [1, 3])

    def test_going_back_repeats_no_dead_letter_and_a_filtered_tail_is_no_gap(self):
        small = {"filter": "n < 9"}
        self.load(records(1), small)
        self.back_up()
        self.load(records(-1, 9, 2, -2, 9), small)
        self.assertNotIn("lost commits", self.load([], small).text)
        self.restore()
        running = self.load([], small)
        self.assertIn("reading these messages again", running.text)
        self.assertEqual((self.values(), len(self.errors(running))), ([1, 2], 2))

    def test_a_target_without_positions_is_written_again_only_if_it_is_empty_or_on_request(self):
        def resume(objects, code=0, **options):
            definition = self.definition(objects, **options)
            definition["input"]["file"]["resume"] = True
            with mock.patch.object(self, "hosts", iter(["shared"])):
                running = self.host("--drain", r=definition)
            self.assertEqual(running.end(), code, running.text)
            return dict(re.findall(r'`(\w+_until): "(.+?)"`', running.text))

        resume(records(1))
        self.sql("DROP TABLE mqb_exactly_once", "DELETE FROM {t}")
        resume([])
        self.assertEqual(self.values(), [1])

        self.sql("DROP TABLE mqb_exactly_once", "UPDATE {t} SET n = 0")
        first = resume(records(2), code=1)["read_again_until"]
        self.assertEqual(self.values(), [0])
        resume([], read_again_until=first)
        self.assertEqual(self.values(), [0, 1, 2])

        self.sql("DROP TABLE mqb_exactly_once")
        second = resume(records(3), code=1, read_again_until=first)["accept_loss_until"]
        resume([], accept_loss_until=second)
        self.assertEqual(self.values(), [0, 1, 2, 3])

    def test_damaged_positions_stop_the_route(self):
        self.load(records(1))
        self.sql("UPDATE mqb_exactly_once SET positions = 'x'")
        self.assertIn("is damaged", self.load([], code=1).text)
        self.assertEqual(self.values(), [1])


class DeferredKeys:
    def test_a_row_that_fails_at_the_commit_leaves_no_stamp(self):
        self.sql("DROP TABLE {t}", "CREATE TABLE {t}p (n INT PRIMARY KEY)", "INSERT INTO {t}p VALUES (1), (3)")
        self.sql("CREATE TABLE {t} (id INT, n INT REFERENCES {t}p DEFERRABLE INITIALLY DEFERRED)")
        running = self.load([{"id": number, "n": number} for number in (1, 2, 3)], by_id())
        self.assertEqual(len(self.errors(running)), 1)
        self.sql("INSERT INTO {t}p VALUES (2)")
        self.load([], by_id())
        self.assertEqual(self.values(), [1, 2, 3])


class ServerStamps(Stamps):
    def test_a_host_that_is_frozen_in_a_transaction_loses_its_locks(self):
        self.sql("INSERT INTO {t} VALUES (1, 0)")
        definition = self.definition(records(5), query=ADD, stall_timeout="2s")
        with contextlib.closing(self.server.session()) as blocker:
            blocker.cursor().execute("BEGIN")
            blocker.cursor().execute(f"SELECT * FROM {self.name} FOR UPDATE")
            frozen = self.host("--drain", r=definition)
            self.until(lambda: self.sql(self.waiting_updates))
            frozen.process.send_signal(signal.SIGSTOP)
            os.waitid(os.P_PID, frozen.process.pid, os.WSTOPPED)
        self.load([], query=ADD, stall_timeout="1s")
        frozen.process.send_signal(signal.SIGCONT)
        self.assertEqual(frozen.end(), 0, frozen.text)
        self.assertEqual((self.values(), self.skipped(frozen)), ([5], 1))

    def test_check_connect_needs_each_privilege_on_the_state(self):
        self.load([])
        self.sql(self.user_creation, "GRANT ALL ON {t} TO bob")
        login = {"username": "bob", "password": "secret"}
        for privileges in ("SELECT", "INSERT", "UPDATE", "DELETE"):
            code, text = self.check_connection(**login)
            self.assertNotEqual(code, 0)
            self.assertIn("SELECT, INSERT, UPDATE and DELETE", text)
            self.sql(f"GRANT {privileges} ON mqb_exactly_once TO bob", f"GRANT {privileges} ON mqb_exactly_once_ids TO bob")
        code, text = self.check_connection(**login)
        self.assertEqual(code, 0, text)

    def test_a_server_that_does_not_flush_commits_is_reported(self):
        self.addCleanup(self.set_flushing, 1)
        self.set_flushing(0)
        code, text = self.check_connection()
        self.assertIn("can lose acknowledged messages", text)
        self.assertNotEqual(code, 0)
        self.assertIn("can lose acknowledged messages", self.send_at_least_once([1], ADD).text)

    def test_a_table_without_durable_transactions_is_refused(self):
        self.sql(self.weakening)
        for query in (None, ADD):
            self.assertIn("needs durable transactions", self.load(records(1), query=query, code=1).text)
        templated = self.load([{"t": self.name, "n": 1}], table="${payload:t}", fields=["n"], code=1)
        self.assertIn("needs durable transactions", templated.text)
        self.assertEqual(self.values(), [])


class PostgreSql(ServerStamps, DeferredKeys, Case):
    kind = databases.Postgres
    waiting_updates = "SELECT 1 FROM pg_stat_activity WHERE wait_event_type = 'Lock'"
    weakening = "ALTER TABLE {t} SET UNLOGGED"
    user_creation = "CREATE USER bob PASSWORD 'secret'"
    commit_level = "INSERT INTO {t} VALUES (${payload:n}, array_position('{off,local,on}', current_setting('synchronous_commit')))"

    def set_flushing(self, setting):
        self.sql(f"ALTER SYSTEM SET fsync = {setting}", "SELECT pg_reload_conf()")
        self.until(lambda: self.sql("SELECT current_setting('fsync')::bool") == [(bool(setting),)])

    def test_a_row_that_keeps_failing_can_be_skipped_and_replayed_once(self):
        self.sql(
            "CREATE FUNCTION {t}() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END'",
            "CREATE TRIGGER one BEFORE INSERT ON {t} FOR EACH ROW WHEN (NEW.n = 2) EXECUTE FUNCTION {t}()",
        )
        source = self.append(map(json.dumps, records(1, 2, 3)))
        running = self.host(r=route(source, self.server.table(self.name), require=["exactly_once"]))
        self.until(lambda: self.status(running).get("stall"))
        done = self.bridge("skip", "r", self.status(running)["stall"]["message_id"], "--state-dir", running.state)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn('{"n": 2}', done.stdout)
        self.until(lambda: self.values() == [1, 3])
        self.sql("DROP TRIGGER one ON {t}")
        done = self.bridge("dlq", "replay", "--state-dir", running.state)
        self.assertEqual((done.returncode, self.values()), (0, [1, 2, 3]), done.stdout + done.stderr)

    def test_commits_are_synchronous_whatever_the_default(self):
        self.addCleanup(self.sql, "ALTER SYSTEM RESET synchronous_commit", "SELECT pg_reload_conf()")
        self.sql("ALTER SYSTEM SET synchronous_commit = off", "SELECT pg_reload_conf()")
        self.until(lambda: self.sql("SHOW synchronous_commit") == [("off",)])
        self.load(records(1), query=self.commit_level)
        self.send_at_least_once([2], self.commit_level)
        self.assertEqual(self.sql("SELECT n FROM {t} ORDER BY id"), [(3,), (2,)])

    def test_only_at_least_once_obeys_a_url_with_asynchronous_commits(self):
        url = self.server.url() + "?options=-csynchronous_commit%3Doff"
        self.load(records(1), query=self.commit_level, url=url)
        self.assertIn("can lose acknowledged", self.send_at_least_once([2], self.commit_level, url=url).text)
        self.assertEqual(self.sql("SELECT n FROM {t} ORDER BY id"), [(3,), (1,)])

    def test_a_procedure_that_commits_writes_nothing(self):
        self.sql("CREATE PROCEDURE {t}(amount INT) LANGUAGE plpgsql AS 'BEGIN INSERT INTO {t} VALUES (1, amount); COMMIT; END'")
        self.assertIn("remove COMMIT", self.load(records(1), query="CALL {t}(${payload:n})", code=1).text)
        self.assertEqual(self.values(), [])

    def test_an_indirect_write_to_an_unlogged_table_stops_the_route(self):
        self.sql("CREATE UNLOGGED TABLE {t}a (n INT)")
        self.load(records(1), query="INSERT INTO {t} SELECT count(*), ${payload:n} FROM {t}a")
        self.sql("CREATE RULE copy AS ON INSERT TO {t} DO ALSO INSERT INTO {t}a VALUES (1)")
        self.assertIn(f"unlogged or foreign table {self.name}a", self.load(records(2), code=1).text)
        self.sql("ALTER TABLE {t}a SET LOGGED")
        self.load([])
        self.assertEqual((self.values(), len(self.sql("SELECT n FROM {t}a"))), ([1, 2], 1))

    def test_bulk_copy(self):
        self.load(records(1, -1, 2), bulk_copy=True)
        self.load(records(3), bulk_copy=True)
        self.assertEqual(self.values(), [1, 2, 3])

    def test_a_failure_to_store_stamps_rejects_no_message(self):
        self.load([])
        self.sql("ALTER TABLE mqb_exactly_once_ids ADD CHECK (expires_ms = 0)")
        running = self.load([{"id": 1, "n": 1}], by_id(), code=1)
        self.assertIn("cannot use the tables", running.text)
        self.assertEqual((self.values(), self.errors(running)), ([], []))


class PgBouncer(PostgreSql):
    # This pooler has one user, and refuses `options`.
    test_check_connect_needs_each_privilege_on_the_state = None
    test_only_at_least_once_obeys_a_url_with_asynchronous_commits = None

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.server = cls.enterClassContext(Pooler(cls.server, "default_pool_size = 4"))


class MariaDb(ServerStamps, Case):
    kind = databases.MariaDb
    waiting_updates = "SELECT 1 FROM information_schema.processlist WHERE info LIKE 'UPDATE%' AND command = 'Execute'"
    weakening = "ALTER TABLE {t} ENGINE = MyISAM"
    user_creation = "CREATE USER bob IDENTIFIED BY 'secret'"

    def set_flushing(self, setting):
        self.sql(f"SET GLOBAL innodb_flush_log_at_trx_commit = {setting}")

    def procedure(self, body):
        self.sql("DROP PROCEDURE IF EXISTS {t}", f"CREATE PROCEDURE {{t}}(amount INT) BEGIN {body}; END")
        return "CALL {t}(${payload:n})"

    def add_myisam_trigger(self):
        self.sql("CREATE TABLE {t}a (n INT) ENGINE = MyISAM")
        self.sql("CREATE TRIGGER {t} AFTER INSERT ON {t} FOR EACH ROW INSERT INTO {t}a VALUES (NEW.n)")

    def test_a_trigger_that_writes_without_a_transaction_blocks_the_route(self):
        self.add_myisam_trigger()
        for value in (1, 2):
            text = self.load(records(value), code=1).text
            self.assertIn("has changed a table without them", text)
            self.assertEqual(self.sql("SELECT n FROM {t}a"), [(1,)])
        self.sql("ALTER TABLE {t}a ENGINE = InnoDB", re.search(r"DELETE FROM \w+ WHERE id = '\w+'", text)[0])
        self.load([])
        self.assertEqual((self.values(), self.sql("SELECT n FROM {t}a ORDER BY n")), ([1, 2], [(1,), (2,)]))

    def test_an_incomplete_rollback_blocks_the_route(self):
        self.add_myisam_trigger()
        self.append(['{"n": 1}'])
        call = self.procedure("INSERT INTO {t} VALUES (1, amount), (2, -1)")
        for scope, query in (("call", call), ("plain", "INSERT INTO {t} VALUES (1, ${payload:n}), (2, -1)")):
            self.sql("DELETE FROM {t}a")
            for _ in range(2):
                text = self.load([], query=query, exactly_once_scope=scope, code=1).text
            self.assertEqual((self.values(), self.sql("SELECT n FROM {t}a")), ([], [(1,)]))
            self.assertIn("undo the failed batch", text)

    def test_a_procedure_that_commits_writes_nothing(self):
        self.append(map(json.dumps, records(1, -1, 2)))
        insert = "INSERT INTO {t} VALUES (1, amount)"
        hidden = f"DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN END; START TRANSACTION; {insert}; COMMIT"
        for body in (f"{insert}; COMMIT", f"{insert}; ROLLBACK", f"{insert}; CREATE TABLE {{t}}a (n INT)", hidden):
            running = self.load([], query=self.procedure(body), code=1)
            self.assertEqual(self.values(), [])
            self.assertIn("remove COMMIT", running.text)
        query = self.procedure(f"CREATE TEMPORARY TABLE IF NOT EXISTS scratch (n INT); {insert}")
        self.load([], query=query)
        running = self.load([], query=query)
        self.assertEqual((self.values(), len(self.errors(running))), ([1, 2], 1))

    def test_a_procedure_is_retried_after_a_deadlock(self):
        """The server rolls back the transaction that has written less."""
        self.sql("CREATE TABLE {t}a (id INT PRIMARY KEY, n INT)", "INSERT INTO {t}a VALUES (1, 0), (2, 0)")
        self.append(['{"n": 5}'])
        updates = "UPDATE {t}a SET n = n + amount WHERE id = 1; UPDATE {t}a SET n = n + amount WHERE id = 2"
        for balance, handler in ((5, ""), (10, "DECLARE CONTINUE HANDLER FOR SQLEXCEPTION BEGIN END; ")):
            definition = self.definition([], query=self.procedure(handler + updates), exactly_once_scope=f"s{balance}")
            with contextlib.closing(self.server.session()) as blocker:
                blocker.cursor().execute("BEGIN")
                blocker.cursor().execute(f"INSERT INTO {self.name} VALUES " + ",".join(["(0, 0)"] * 100))
                blocker.cursor().execute(f"UPDATE {self.name}a SET n = 99 WHERE id = 2")
                running = self.host("--drain", r=definition)
                self.until(lambda: self.sql("SELECT 1 FROM information_schema.processlist WHERE info LIKE 'UPDATE%id = 2'"))
                blocker.cursor().execute(f"UPDATE {self.name}a SET n = 99 WHERE id = 1")
            self.assertEqual(running.end(), 0, running.text)
            self.assertEqual(self.sql("SELECT n FROM {t}a"), [(balance,), (balance,)])


class MySql(MariaDb):
    kind = databases.MySql


class Sqlite(Stamps, DeferredKeys, Case):
    kind = databases.Sqlite

    def test_commits_also_flush_the_directory(self):
        self.load(records(1), query="INSERT INTO {t} SELECT ${payload:n}, synchronous FROM pragma_synchronous")
        self.assertEqual(self.values(), [3])

    def test_a_loss_during_a_drain_is_repaired_before_it_ends(self):
        """The trigger restores the backup once, when a commit has stored the positions of the message 1."""
        self.load(records(0))
        self.back_up()
        self.sql(
            "CREATE TRIGGER {t}r AFTER UPDATE OF written_ms ON mqb_exactly_once "
            "WHEN 1 IN (SELECT n FROM {t}) AND EXISTS (SELECT 1 FROM {t}s) BEGIN "
            "DELETE FROM {t} WHERE n > 0; UPDATE mqb_exactly_once SET positions = (SELECT positions FROM {t}s); DELETE FROM {t}s; END"
        )
        self.assertIn("reading these messages again", self.load(records(*range(1, 3000))).text)
        self.assertEqual(self.values(), list(range(3000)))

    def test_a_mirror_does_not_warn_of_redeliveries(self):
        self.addCleanup(self.sql, "DROP TABLE mqb_mirror_positions")
        self.sql("DROP TABLE {t}", "CREATE TABLE {t} (id INT PRIMARY KEY, n INT)")
        definition = self.definition([{"message_id": 1} | change("insert", "t", {"id": 1, "n": 1})], form="envelope_text", mirror=True)
        definition["input"]["file"]["resume"] = True
        running = self.host("--drain", r=definition)
        self.assertEqual((running.end(), self.values()), (0, [1]))
        self.assertNotIn("applies them again", running.text)

    def test_a_route_without_the_requirement_stores_no_stamps(self):
        running = self.send(['{"n": 1}'], self.server.table(self.name, exactly_once_scope="s"))
        self.assertIn("have no effect without", running.text)
        self.assertEqual(self.sql("SELECT name FROM sqlite_master WHERE name LIKE 'mqb%'"), [])


if __name__ == "__main__":
    bridge.main()
