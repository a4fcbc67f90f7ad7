"""Change capture through faults, and from servers whose positions go back."""

import fcntl
import shutil
import subprocess
import unittest

import binlog_servers
import ends
import pair
import verdict
from adapters import mysql_cdc, postgres_cdc


class Changes:
    """All hosts share the checkpoints. The payload lacks the key, with which the output's table would hide duplicates."""

    options = {}

    def create(self):
        super().create()
        self.server.sql(f"ALTER TABLE {self.name} DROP COLUMN id")
        self.checkpoints = self.cell.folder / "checkpoints.json"

    def input(self):
        shared = {"checkpoint_store": f"file://{self.checkpoints}"}
        if "consume" not in self.options:
            shared["start"] = "latest"
        return {name: settings | shared | self.options for name, settings in super().input().items()}

    def write(self, payloads):
        """Some transactions are smaller than a batch, and one is larger."""
        for part in filter(None, (payloads[:1], payloads[1:5], payloads[5:])):
            super().write(part)


class PostgresChanges(Changes, postgres_cdc.Capture):
    def create(self):
        super().create()
        self.server.sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active")


class MySqlChanges(Changes, mysql_cdc.Capture):
    def input(self):
        """`exactly_once` requires an explicit group."""
        return {"mysql_cdc": {"group": "changes"} | super().input()["mysql_cdc"]}


class SharedCheckpoints:
    def suspend(self):
        """A host that is frozen while it has locked the checkpoint file would hold up the other one."""
        with open(f"{self.source.checkpoints}.lock", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            super().suspend()


class PostgresCdcToMariaDb(SharedCheckpoints, pair.Pair):
    source_kind = PostgresChanges
    output_kind = ends.MariaDbOutput


class MySqlCdcToPostgres(SharedCheckpoints, pair.Pair):
    source_kind = MySqlChanges
    output_kind = ends.PostgresOutput


class Histories:
    output_kind = ends.PostgresOutput

    def setUp(self):
        super().setUp()
        self.prepare()
        self.server = self.source.server
        self.drain()

    def deliver(self, count):
        self.send(count)
        self.drain()
        self.assertEqual(sorted(map(verdict.number_of, self.sink.read())), list(range(self.written)), self.report())

    def back_up(self):
        with self.server.down():
            subprocess.run(["cp", "-a", "data", "backup"], cwd=self.server.folder / "private", check=True)

    def restore(self):
        with self.server.down():
            shutil.rmtree(self.server.folder / "private/data")
            (self.server.folder / "private/backup").rename(self.server.folder / "private/data")

    def commit_without_acknowledging(self):
        self.run_route()
        self.interrupt(1, "commit", self.host.process.kill)
        self.host.end()

    def change_checkpoint(self, action, *arguments):
        result = self.command("checkpoint", action, "r", "routes.json", *arguments)
        self.assertEqual(result.returncode, 0, result.stderr)

    def assert_fails(self, pattern):
        self.launch("--drain")
        self.assertNotEqual(self.host.end(), 0, self.report())
        self.assertRegex(self.host.text, pattern)

    def test_a_server_that_is_restored_with_the_checkpoint_stops_the_route(self):
        self.deliver(10)
        checkpoints = self.source.checkpoints.read_bytes()
        self.back_up()
        for _ in range(3):
            self.deliver(100)
        self.restore()
        self.source.checkpoints.write_bytes(checkpoints)
        self.drain()  # a restored slot can repeat old changes, which are skipped
        self.send(10)
        self.assert_fails("new messages at old positions")
        self.options = {"output": {"sqlx": self.sink.output()["sqlx"] | {"exactly_once_scope": "restored"}}}
        self.deliver(10)

    def test_snapshots_are_refused(self):
        self.run_route()
        self.assertIn(b"requires exactly_once", self.command("snapshot", "r").stderr)
        self.stop()
        for options in ({"start": "earliest"}, {"consume": "snapshot"}, {"on_schema_change": "snapshot"}):
            self.source.options = options
            self.assert_fails(r"exactly_once.*input\.\w+_cdc")


class PostgresHistories(Histories, pair.Harness):
    source_kind = PostgresChanges

    def test_a_restored_server_repeats_old_changes_and_reuses_positions(self):
        self.send(100)
        self.back_up()
        self.server.sql("SELECT pg_switch_wal()")
        self.deliver(100)
        self.restore()
        self.change_checkpoint("reset")
        self.deliver(100)
        self.assertIn("the server was restored", self.host.text)
        self.commit_without_acknowledging()
        self.deliver(100)
        self.assertNotIn("the server was restored", self.host.text)

    def test_a_new_timeline_keeps_the_stamps_of_earlier_changes(self):
        self.commit_without_acknowledging()
        with self.server.down():
            (self.server.folder / "private/data/standby.signal").touch()
        self.server.sql("SELECT pg_promote()")
        self.source.checkpoints.unlink()
        self.deliver(100)

    def test_a_logical_message_outside_a_transaction_is_a_dead_letter(self):
        self.source.options = {"logical_messages": True}
        self.server.sql(f"SELECT pg_logical_emit_message(false, 'p', '{verdict.payload_of(99)}')")
        self.send(1)
        self.run_route()
        self.settle()
        self.wait("the dead letter", self.dead_letters)
        self.assertIn("stamp", str(self.dead_letters()))


class MySqlHistories(Histories, pair.Harness):
    source_kind = MySqlChanges

    def test_only_a_new_capture_logs_where_it_begins(self):
        self.assertIn("a new capture begins after", self.host.text)
        self.deliver(1)
        self.assertNotIn("a new capture begins after", self.host.text)

    def test_a_held_checkpoint_lock_is_reported_and_retried(self):
        self.run_route()
        with open(f"{self.source.checkpoints}.lock", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.send(10)
            self.host.wait_for("another process has held")
        self.assertEqual(self.finish(), [])

    def test_hosts_that_begin_at_one_transaction_agree_without_a_checkpoint(self):
        self.source.options = {"start_gtids": self.server.gtids()}
        for _ in range(2):
            self.source.checkpoints.unlink()
            self.deliver(10)

    def test_a_log_that_was_reset_is_new(self):
        self.deliver(100)
        self.source.recreate()
        self.assert_fails("on_gap")
        self.source.options = {"on_gap": "start_from_now"}
        self.drain()
        self.deliver(100)

    def test_a_restore_is_noticed_ahead_of_the_saved_position(self):
        self.deliver(10)
        gtids = self.server.gtids()
        self.back_up()
        self.deliver(10)
        self.restore()
        self.send(10)
        self.change_checkpoint("set", "--to", gtids)
        self.deliver(10)

    def test_a_lost_transaction_that_was_not_acknowledged_stops_the_route(self):
        self.back_up()
        self.commit_without_acknowledging()
        self.restore()
        self.send(1)
        self.assert_fails("restored or reset")

    def test_a_position_that_is_set_back_repeats_nothing(self):
        gtids = self.server.gtids()
        self.deliver(100)
        self.change_checkpoint("set", "--to", gtids)
        self.deliver(100)

    @unittest.skipIf(binlog_servers.IS_MYSQL, "MySQL identifies a server by its UUID")
    def test_stamps_survive_a_change_of_the_server_id(self):
        self.commit_without_acknowledging()
        self.server.sql("SET GLOBAL server_id = 2")
        self.deliver(100)

    @unittest.skipIf(binlog_servers.IS_MYSQL, "only MariaDB can reuse a GTID")
    def test_transactions_out_of_order_stop_the_route(self):
        self.run_route()
        self.transfer(10)
        self.server.sql("SET server_id = 9, gtid_seq_no = 1", f"INSERT INTO {self.source.name} (n) VALUES (-1)")
        self.assertEqual(self.host.end(), 1, self.report())
        self.assertIn("gtid_strict_mode", self.host.text)
        self.change_checkpoint("set", "--to", "0-9-1")
        self.deliver(10)
