"""A mirror without `repair` of tables without a key, whose source fails over or whose target loses commits."""

import contextlib
import json
import re
import shutil
import unittest

import bridge
import databases
import routes
from binlog_servers import IS_MYSQL, LoggingServer

LOSS = "has lost commits"
OTHER_SOURCE = "another server, slot"


class Mirror(routes.Case):
    """The source's tables `a` and `b` get consecutive numbers."""

    def setUp(self):
        super().setUp()
        self.source = self.server
        self.target = self.enterContext(databases.Sqlite())
        self.input_options = {"start": "latest"}
        self.output_options = {}
        self.steps = []
        self.other_outputs = []
        self.written = 0
        self.create_tables(self.source)

    def create_tables(self, server):
        server.sql("DROP TABLE IF EXISTS a, b", "CREATE TABLE a (n INT)", "CREATE TABLE b (n INT)")

    def insert(self, count, table="a"):
        rows = ", ".join(f"({n})" for n in range(self.written, self.written + count))
        self.source.sql(f"INSERT INTO {table} VALUES {rows}")
        self.written += count

    def mirror_into(self, target):
        return target.table("${metadata:cdc.table}", mirror=True, create=True, repair=False, **self.output_options)

    def launch(self, *options):
        output = self.mirror_into(self.target)
        if self.other_outputs:
            output = {"fanout": [output, *self.other_outputs]}
        route = routes.route(self.capture() | {"steps": self.steps}, output, require=["ordered"], batch_size=50)
        return self.start("run", self.write("r.json", json.dumps({"routes": {"r": route}})), "--state-dir", "state", *options)

    def catch_up(self, code=0):
        running = self.launch("--drain")
        self.assert_ended(running, code)
        return running.text

    def mirrored(self, target=None):
        target = target or self.target
        tables = target.sql("SELECT name FROM sqlite_master WHERE name IN ('a', 'b')")
        return sorted(n for (table,) in tables for (n,) in target.sql(f"SELECT n FROM {table}"))

    def assert_in_step(self):
        log = self.catch_up()
        self.assert_all(self.mirrored(), [n for (n,) in self.source.sql("SELECT n FROM a UNION ALL SELECT n FROM b")])
        self.assertNotIn(OTHER_SOURCE, log)
        return log

    @contextlib.contextmanager
    def lost_in_target(self):
        """SQLite restores a backup under open connections."""
        with databases.Sqlite() as backup, contextlib.closing(backup.session()) as copy, contextlib.closing(self.target.session()) as live:
            live.backup(copy)
            yield
            copy.backup(live)

    @contextlib.contextmanager
    def unacknowledged(self):
        shutil.copytree(self.folder / "state", self.folder / "earlier", ignore=shutil.ignore_patterns("admin.sock"))
        yield
        shutil.rmtree(self.folder / "state")
        (self.folder / "earlier").rename(self.folder / "state")

    def lose_changes(self):
        self.catch_up()
        self.insert(10)
        self.catch_up()
        with self.lost_in_target():
            self.insert(10, "b")
            self.insert(10)
            self.catch_up()

    def assert_stops_before_writing(self, reason):
        before = self.mirrored()
        self.insert(1)
        log = self.catch_up(code=1)
        self.assertRegex(log, rf"lacks \S+ after position \S+ up to .*cannot be read again: .*{reason}.*mqbridge verify --repair")
        self.assertEqual(self.mirrored(), before)
        self.output_options["accept_loss_until"] = re.search(r'accept_loss_until: "(.*?)"', log)[1]
        self.catch_up()
        self.assertEqual(self.mirrored(), [*before, self.written - 1])


class FromMySql(Mirror):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(LoggingServer())
        cls.replica = cls.enterClassContext(LoggingServer(server_id=2))

    def capture(self):
        return {"mysql_cdc": {"url": self.source.url()} | self.input_options}

    def prepare_replica(self):
        self.create_tables(self.replica)
        self.replica.follow(self.server)

    def fail_over(self):
        self.replica.sql("START REPLICA")
        self.until(lambda: self.replica.gtids() == self.server.gtids())
        self.replica.sql("STOP REPLICA")
        self.source = self.replica

    def test_a_failover_inside_a_transaction_repeats_no_row(self):
        self.prepare_replica()
        self.catch_up()
        self.target.sql("CREATE TABLE a (n INT)", "CREATE TRIGGER t BEFORE INSERT ON a WHEN new.n = 300 BEGIN SELECT raise(ABORT, ''); END")
        self.insert(10, "b")
        self.insert(500)
        self.catch_up(code=1)
        self.assertEqual(len(self.mirrored()), 300)
        self.target.sql("DROP TRIGGER t")
        self.fail_over()
        self.insert(10, "b")
        self.assertNotIn("records as applied", self.assert_in_step())

    def test_the_parts_of_a_change_are_written_once(self):
        self.steps = [{"transform": {"expression": "{items: [{n: n}, {n: n + 10}]}"}}, {"split": {"path": "items"}}]
        self.prepare_replica()
        self.catch_up()
        self.target.sql("CREATE TABLE a (n INT)", "CREATE TRIGGER t BEFORE INSERT ON a WHEN new.n = 11 BEGIN SELECT raise(ABORT, ''); END")
        self.insert(3)
        self.catch_up(code=1)
        self.target.sql("DROP TRIGGER t")
        self.fail_over()
        self.catch_up()
        self.assertEqual(self.mirrored(), [0, 1, 2, 10, 11, 12])

    @unittest.skipIf(IS_MYSQL, "only MariaDB has domains")
    def test_a_replica_may_log_transactions_in_another_order(self):
        self.prepare_replica()
        self.catch_up()
        with self.unacknowledged():
            self.insert(10)
            self.catch_up()
        self.replica.sql("SET gtid_domain_id = 7, timestamp = 1700000000", "INSERT INTO a VALUES (-1)", "START REPLICA")
        self.until(lambda: self.server.gtids() in self.replica.gtids())
        self.replica.sql("STOP REPLICA")
        self.source = self.replica
        self.assert_in_step()

    def test_the_capture_goes_back_across_a_failover(self):
        self.prepare_replica()
        self.catch_up()
        self.insert(10)
        self.catch_up()
        with self.lost_in_target():
            self.insert(10, "b")
            self.catch_up()
            self.fail_over()
            with self.lost_in_target():
                self.source.sql("DELETE FROM a WHERE n = 3")
                self.catch_up()
            self.assertIn(LOSS, self.assert_in_step())
        self.assertIn(LOSS, self.assert_in_step())
        self.assertNotIn(LOSS, self.assert_in_step())

    def test_a_running_mirror_repairs_its_target(self):
        self.insert(10)
        del self.input_options["start"]
        self.catch_up()
        with self.lost_in_target():
            running = self.launch()
            self.insert(10)
            self.until(lambda: len(self.mirrored()) == 20)
        self.insert(10)
        self.until(lambda: 29 in self.mirrored())
        self.assertEqual(self.mirrored(), list(range(30)))
        running.wait_for(LOSS)

    def test_another_host_repairs_one_of_two_mirrors(self):
        second = self.enterContext(databases.Sqlite())
        self.other_outputs = [self.mirror_into(second)]
        self.input_options["checkpoint_store"] = f"file://{self.folder}/checkpoints.json"
        self.lose_changes()
        shutil.rmtree(self.folder / "state")
        self.assert_in_step()
        self.assertEqual(self.mirrored(second), self.mirrored())

    def test_it_stops_if_another_output_would_get_repeats(self):
        self.other_outputs = [routes.file("out", format="envelope")]
        self.lose_changes()
        self.assert_stops_before_writing("would get them twice")
        self.assertEqual(len(self.lines()), self.written)

    def test_it_stops_if_only_the_positions_may_be_lost(self):
        self.catch_up()
        self.insert(10)
        self.catch_up()
        self.target.sql("DROP TABLE mqb_mirror_positions")
        log = self.catch_up(code=1)
        self.assertEqual(self.mirrored(), list(range(10)))
        self.target.sql("DROP TABLE a")
        self.output_options["read_again_until"] = re.search(r'accept_loss_until.*read_again_until: "(.*?)"', log)[1]
        self.assert_in_step()

    def test_it_stops_if_the_log_has_expired(self):
        self.lose_changes()
        self.source.purge_logs(self.until)
        self.assert_stops_before_writing("the binary log does not continue")

    def test_it_stops_if_snapshot_rows_are_lost(self):
        self.insert(10)
        del self.input_options["start"]
        with self.lost_in_target():
            self.catch_up()
        self.assert_stops_before_writing("rows of a snapshot")

    def test_filtered_changes_and_deleted_table_positions_are_no_gap(self):
        self.steps = [{"filter": "n % 3 == 1"}]
        for _ in range(3):
            self.assertNotIn(LOSS, self.catch_up())
            self.target.sql("DELETE FROM mqb_mirror_positions WHERE route = 'r'")
            self.insert(3)
        self.assertEqual(self.mirrored(), [1, 4])


class FromPostgres(Mirror):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(databases.Postgres())

    def capture(self):
        names = {"slot_name": self.name, "publication": self.name, "publish_keyless_tables": True}
        return {"postgres_cdc": {"url": self.source.url(), "create_publication": True} | names | self.input_options}

    def test_a_new_snapshot_fills_a_new_target(self):
        self.insert(5)
        for slot in ("first_copy", "second_copy"):
            self.input_options = {"slot_name": slot}
            self.target = self.enterContext(databases.Sqlite())
            self.assert_in_step()
        self.insert(5)
        self.assert_in_step()

    def test_a_new_snapshot_into_a_restored_target_warns_of_lost_deletions(self):
        self.lose_changes()
        self.input_options = {"slot_name": "later_copy"}
        self.assertIn("does not remove what was deleted", self.catch_up())

    def test_a_host_without_marks_reports_the_range_that_it_cannot_verify(self):
        self.lose_changes()
        shutil.rmtree(self.folder / "state")
        self.insert(1)
        self.assertIn("but the input continues at", self.catch_up())

    def test_it_stops_because_a_slot_cannot_go_back(self):
        self.lose_changes()
        self.assert_stops_before_writing("a replication slot cannot go back")

    def test_a_promotion_with_a_lagging_slot_repeats_no_row(self):
        self.catch_up()
        self.source.sql(f"SELECT pg_copy_logical_replication_slot('{self.name}', 'lagging')")
        with self.unacknowledged():
            self.insert(10)
            self.catch_up()
        with self.source.down():
            (self.source.folder / "private/data/standby.signal").touch()
        self.source.sql("SELECT pg_promote()", f"SELECT pg_drop_replication_slot('{self.name}')")
        self.source.sql(f"SELECT pg_copy_logical_replication_slot('lagging', '{self.name}')")
        self.insert(10)
        self.assertIn("records as applied", self.assert_in_step())


if __name__ == "__main__":
    bridge.main()
