"""Snapshots in key ranges: they resume, run beside the stream, and cover tables that are added later or requested."""

import collections
import concurrent.futures
import contextlib
import json
import pathlib
import random
import re
import shutil
import threading
import unittest

import bridge
import databases
import routes
import servers

only_long = unittest.skipUnless(routes.LONG, "runs in ./dev ci long")


class Snapshots:
    """In statements, {t} stands for the test's name."""

    def sql(self, *statements):
        return self.server.sql(*(statement.replace("{t}", self.name) for statement in statements))

    def tables(self, suffixes):
        return [self.name + suffix for suffix in suffixes]

    def create(self, suffix, count, definition="id INT PRIMARY KEY, v INT", row="({0}, 0)"):
        table = self.name + suffix
        self.sql(f"CREATE TABLE {table} ({definition})", f"INSERT INTO {table} VALUES {', '.join(map(row.format, range(count)))}")

    def run_route(self, source, *options, rate=None, target=None, **more):
        if rate:
            source = source | {"steps": [{"limiter": {"messages_per_second": rate}}]}
        route = routes.route(source, target or routes.file("out", format="envelope_json"), batch_size=50, **more)
        running = self.start("run", self.write("r.json", json.dumps({"routes": {"r": route}})), "--state-dir", "state", *options)
        running.state = "state"
        return running

    def finish(self, source, **more):
        running = self.run_route(source, "--drain", **more)
        self.assert_ended(running)
        return running.text

    def until_delivered(self, running, count):
        def is_delivered():
            running.wait_a_moment()
            return len(self.lines()) >= count

        self.until(is_delivered)

    def interrupt(self, source, count, kills=False):
        running = self.run_route(source, rate=500)
        self.until_delivered(running, count)
        if kills:
            running.close()
        else:
            self.stop(running)

    def messages(self, suffix=""):
        """Pairs of a row and its metadata, without the server's prefix."""
        for message in map(json.loads, self.lines()):
            metadata = {key.removeprefix(self.prefix): text for key, text in message["metadata"].items()}
            if metadata["table"] == self.name + suffix:
                yield message["payload"], metadata | {"id": message["message_id"]}

    def ids(self, suffix=""):
        return [row["id"] for row, _ in self.messages(suffix)]

    def assert_replays_to_the_source(self):
        rows = {}
        for row, metadata in self.messages():
            if metadata["operation"] == "truncate":
                rows.clear()
                continue
            previous = rows.pop(json.loads(metadata.get("old_key", metadata["key"]))["id"], None)
            if "snapshot" in metadata and previous is not None:
                self.assertEqual(row["v"], previous, f"{row} does not fit its place in the stream")
            if metadata["operation"] != "delete":
                rows[row["id"]] = row["v"]
        self.assertEqual(set(rows.items()), set(self.sql("SELECT id, v FROM {t}")))

    def assert_replays_without_a_key(self):
        copies = collections.Counter()
        for row, metadata in self.messages():
            if "cdc.snapshot_restart" in metadata:
                copies.clear()
            copies[row["id"]] += -1 if metadata["operation"] == "delete" else 1
        self.assertEqual(copies, dict(self.sql("SELECT id, count(*) FROM {t} GROUP BY id")))

    @contextlib.contextmanager
    def writers(self, statements):
        """Two sessions run `statements(generator)` again and again."""
        stop = threading.Event()

        def write(seed):
            generator = random.Random(seed)
            with contextlib.closing(self.server.session()) as session:
                while not stop.wait(0.01):
                    for statement in statements(generator):
                        with contextlib.suppress(session.IntegrityError):
                            session.cursor().execute(statement.replace("{t}", self.name))

        with concurrent.futures.ThreadPoolExecutor() as pool:
            sessions = [pool.submit(write, seed) for seed in range(2)]
            try:
                yield
            finally:
                stop.set()
            for session in sessions:
                session.result()

    def test_a_killed_snapshot_resumes_with_the_same_ids(self):
        self.create("", 5000)
        self.interrupt(self.source(""), 900, kills=True)
        self.finish(self.source(""))
        self.assertEqual(set(self.ids()), set(range(5000)))
        self.assertEqual(self.ids().count(0), 1)
        self.assertEqual(len({metadata["id"] for _, metadata in self.messages()}), 5000)

    def test_a_table_that_is_added_later_gets_its_rows(self):
        self.create("a", 2)
        self.create("b", 3)
        self.finish(self.source("a"))
        self.sql("INSERT INTO {t}b VALUES (3, 0)")
        self.publish("b")
        self.sql("INSERT INTO {t}b VALUES (4, 0)")
        self.finish(self.source("a", "b"))
        self.assertEqual((self.ids("a"), set(self.ids("b"))), ([0, 1], set(range(5))))

    def test_a_run_of_wide_rows_takes_little_memory(self):
        self.create("a", 1520, f"id INT PRIMARY KEY, v {self.long_text}")
        self.sql("UPDATE {t}a SET v = repeat('x', 1000000) WHERE id >= 1400", "CREATE TABLE {t}b AS SELECT * FROM {t}a ORDER BY id")
        running = self.run_route(self.source("a", "b"), target={"null": {}})
        self.until(lambda: self.status(running).get("delivered", 0) >= 3040)
        peak = int(re.search(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{running.process.pid}/status").read_text())[1])
        self.assertLess(peak, 120 << 10)
        self.stop(running)
        self.assertEqual(running.ledgers()["r"]["delivered"], 3040)

    def test_rows_fit_their_place_under_constant_writes(self):
        def statements(generator):
            key = generator.randrange(5000)
            yield f"UPDATE {{t}} SET v = v + 1 WHERE id = {key}"
            yield generator.choice(["UPDATE {t} SET id = -id", "DELETE FROM {t}"]) + f" WHERE id = {key + 1}"

        self.create("", 5000)
        source = self.source("")
        with self.writers(statements):
            running = self.run_route(source, rate=1500)
            running.wait_for("the snapshot has read")
        self.stop(running)
        self.finish(source)
        self.assertRegex("".join("r" if "snapshot" in metadata else "c" for _, metadata in self.messages()), "rc+r")
        self.assert_replays_to_the_source()

    def test_the_server_orders_the_keys(self):
        for number, (declared, values) in enumerate(self.keys.items()):
            rows = ", ".join(f"({value}, {{0}})" for value in values)
            self.create(str(number), 100, f"k {declared}, id INT, PRIMARY KEY (k, id)", rows)
        self.finish(self.source(*map(str, range(len(self.keys)))))
        for number, (declared, values) in enumerate(self.keys.items()):
            self.assertEqual(self.ids(str(number)), list(range(100)) * len(values), declared)

    @only_long
    def test_a_table_starts_again_if_its_key_has_changed(self):
        self.create("", 5000, row="({0}, -{0})")
        self.interrupt(self.source(""), 200)
        self.sql(f"ALTER TABLE {{t}} DROP {self.primary_key}, ADD PRIMARY KEY (v)")
        self.finish(self.source("", on_schema_change="warn"))  # otherwise a changed key stops the route
        self.assertEqual(set(self.ids()), set(range(5000)))

    def test_a_lost_record_and_a_truncate_skip_no_rows(self):
        self.create("", 5000)
        self.interrupt(self.source(""), 200)
        shutil.rmtree(self.folder / "state")
        self.interrupt(self.source(""), len(self.lines()) + 200)
        self.assertEqual(self.ids().count(0), 2)
        self.sql("TRUNCATE {t}", "INSERT INTO {t} VALUES (1, 1), (4999, 1)")
        self.finish(self.source(""))
        self.assert_replays_to_the_source()

    def test_a_child_is_pending_until_its_parent_is_copied(self):
        self.create("z", 5000)
        self.create("a", 1, f"id INT PRIMARY KEY, v INT, FOREIGN KEY (v) REFERENCES {self.name}z (id)")
        self.interrupt(self.source("a", "z"), 100)
        self.sql("UPDATE {t}a SET v = 4999")
        self.finish(self.source("a", "z"))
        self.assertEqual([metadata.get("cdc.snapshot_pending") for _, metadata in self.messages("a")], ["true", None])
        self.assertEqual(json.loads(self.lines()[-1])["payload"], {"id": 0, "v": 4999})

    def test_a_running_route_takes_a_snapshot_on_request(self):
        self.create("a", 2)
        self.create("b", 2, "id INT, v INT")
        for isolate, options, count in ((False, ["--table", self.name + "b"], 2), (True, [], 6)):
            running = self.until_state(self.run_route(self.source("a", "b", start="latest"), isolate=isolate))
            refused = self.bridge("snapshot", "r", "--state-dir", "state", "--table", "absent")
            self.assertNotEqual(refused.returncode, 0)
            self.assertRegex(refused.stderr, "does not capture a table .absent.")
            self.sql(self.rotate_log)
            accepted = self.bridge("snapshot", "r", "--state-dir", "state", *options)
            self.assertEqual(accepted.returncode, 0, accepted.stderr)
            self.until_delivered(running, count)
            self.stop(running)
        self.assertEqual((self.ids("a"), self.ids("b")), ([0, 1], [0, 1, 0, 1]))
        self.assertEqual([metadata.get("cdc.snapshot_restart") for _, metadata in self.messages("b")], ["true", None] * 2)
        self.assertEqual(len({metadata["id"] for _, metadata in self.messages("b")}), 4)


class Postgres(Snapshots, routes.Case):
    prefix, long_text, primary_key, rotate_log = "postgres.", "TEXT", "CONSTRAINT {t}_pkey", "SELECT pg_switch_wal()"
    keys = {  # noqa: RUF012
        "mood": ["'sad'", "'ok'"],
        "pair": ["'(1,b)'", "'(2,a)'"],
        'text COLLATE "en-x-icu"': ["''", "'a'", "'B'"],
        "bytea": [r"'\x00'", r"'\xff'"],
        "real": ["0.1", "'NaN'"],
        "char(3)": ["'ab'", "'ac'"],
    }

    @classmethod
    def setUpClass(cls):
        kind = databases.Postgres18 if servers.CURRENT else databases.Postgres
        cls.server = cls.enterClassContext(kind("synchronous_standby_names = absent\nsynchronous_commit = local"))
        cls.server.sql("CREATE TYPE mood AS ENUM ('sad', 'ok')", "CREATE TYPE pair AS (n int, t text)")

    def source(self, *suffixes, **more):
        options = {"url": self.server.url(), "slot_name": self.name, "publication": self.name, "publish_keyless_tables": True}
        return {"postgres_cdc": options | {"tables": self.tables(suffixes)} | more}

    def publish(self, suffix):
        self.sql("ALTER PUBLICATION {t} ADD TABLE {t}" + suffix)

    @routes.only_current
    def test_a_transaction_timeout_does_not_end_a_snapshot(self):
        self.create("", 5000, "id INT, v INT")
        self.sql("ALTER DATABASE postgres SET transaction_timeout = '2s'")
        self.addCleanup(self.sql, "SET transaction_timeout = 0", "ALTER DATABASE postgres RESET transaction_timeout")
        self.finish(self.source(""), rate=700)
        self.assertEqual(self.ids(), list(range(5000)))

    def test_a_snapshot_gives_way_to_a_vacuum_of_the_catalog(self):
        self.create("", 300, "id INT, v TEXT", "({0}, repeat('x', 100000))")  # more than the input reads ahead
        running = self.run_route(self.source(""), rate=1)
        scanning = "SELECT 1 FROM pg_stat_activity WHERE state = 'idle in transaction' AND query ~ ' mqb_snapshot$'"
        self.until(lambda: self.sql(scanning))
        self.sql("SET lock_timeout = '30s'", "VACUUM FULL pg_class", "RESET lock_timeout")
        self.assertTrue(running.wait_for("lock timeout"))
        running.close()
        self.finish(self.source(""))
        self.assert_replays_without_a_key()

    def commit_invisibly_during_the_snapshot(self, source, change):
        """The commit is streamed while it waits for a standby. `change` ends with a delete."""
        running = self.run_route(source, rate=1000)
        self.until_delivered(running, 1)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            pool.submit(self.sql, "SET synchronous_commit = on", change)
            try:
                self.until(lambda: any(metadata["operation"] == "delete" for _, metadata in self.messages()))
            finally:
                self.until(lambda: self.sql("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'"))
        running.wait_for(f'the snapshot has read .*{self.name}"')
        self.stop(running)
        self.finish(source)

    def test_a_commit_that_is_streamed_before_it_is_visible_is_not_overwritten(self):
        self.create("", 3000, "id INT PRIMARY KEY, v INT, large TEXT", "({0}, 0, '')")
        self.sql("ALTER TABLE {t} ALTER large SET STORAGE EXTERNAL", "UPDATE {t} SET large = repeat('x', 3000) WHERE id % 100 = 0")
        source = self.source("", unchanged_values="omit")
        self.commit_invisibly_during_the_snapshot(source, "UPDATE {t} SET v = 1 WHERE id % 50 = 0; DELETE FROM {t} WHERE id % 50 = 1")
        self.assert_replays_to_the_source()
        self.assertEqual({row["id"] for row, _ in self.messages() if row.get("large")}, set(range(0, 3000, 100)))

    @only_long
    def test_a_table_without_a_key_includes_a_commit_that_is_not_visible_yet(self):
        self.create("a", 3000, "id INT, v INT")
        self.create("", 2, "id INT, v INT", "({0}, 0), ({0}, 0)")
        self.sql("ALTER TABLE {t} REPLICA IDENTITY FULL")
        source = self.source("a", "")
        self.commit_invisibly_during_the_snapshot(source, "INSERT INTO {t} VALUES (1, 0), (2, 0); DELETE FROM {t} WHERE ctid = '(0,1)'")
        self.assert_replays_without_a_key()

    def mirror_a_key_that_moves_twice(self, payload_format):
        self.create("", 3000, "id INT PRIMARY KEY, large TEXT NOT NULL", "({0}, '')")
        self.sql("ALTER TABLE {t} ALTER large SET STORAGE EXTERNAL", "UPDATE {t} SET large = repeat(id::text, 800) WHERE id > 2990")
        self.sql("CREATE TABLE {t}_copy (LIKE {t} INCLUDING ALL)")
        source = self.source("", format=payload_format)
        target = self.server.table(self.name + "_copy", mirror=True, format=payload_format)
        running = self.run_route(source, rate=300, target=target)
        self.until(lambda: self.sql("SELECT 1 FROM {t}_copy WHERE id = 200"))
        self.stop(running)
        moves = [(2999, -1), (-1, -2), (2998, -3), (-3, 4000), (2997, -4), (-4, -5), (2996, -4), (2995, -6)]
        self.sql(*(f"UPDATE {{t}} SET id = {new} WHERE id = {old}" for old, new in moves), "DELETE FROM {t} WHERE id = -6")
        self.assertIn("resuming the snapshot", self.finish(source, target=target))
        self.assertEqual(set(self.sql("SELECT id, md5(large) FROM {t}_copy")), set(self.sql("SELECT id, md5(large) FROM {t}")))

    def test_a_large_value_follows_its_key_through_a_finished_range(self):
        self.mirror_a_key_that_moves_twice("row")

    def test_a_large_value_follows_its_key_through_a_finished_range_in_debeziums_format(self):
        self.mirror_a_key_that_moves_twice("debezium")

    def test_an_added_table_waits_for_a_transaction_that_wrote_before_it_was_published(self):
        self.create("a", 1)
        self.create("b", 1)
        self.finish(self.source("a"))
        with contextlib.closing(self.server.session()) as session:
            session.cursor().execute(f"BEGIN; INSERT INTO {self.name}b VALUES (1, 0)")
            self.publish("b")
            running = self.run_route(self.source("a", "b"))
            for number in (1, 2):
                self.sql(f"INSERT INTO {{t}}a VALUES ({number}, 0)")
                self.until_delivered(running, number + 1)
            self.assertEqual(self.ids("b"), [])
            session.cursor().execute("COMMIT")
        self.until(lambda: set(self.ids("b")) == {0, 1})


class MySql(Snapshots, routes.Case):
    prefix, long_text, primary_key, rotate_log = "mysql.", "LONGTEXT", "PRIMARY KEY", "FLUSH BINARY LOGS"
    keys = {  # noqa: RUF012
        "ENUM('z', 'a')": ["'z'", "'a'"],
        "VARCHAR(5) CHARACTER SET latin1": ["''", "'a'", "'B'", "'ü'"],
        "VARBINARY(5)": ["x'00'", "x'ff'"],
        "FLOAT": ["0.1", "1234567"],
        "DECIMAL(30,1)": ["10000000000000000000000.1", "10000000000000000000000.2"],
        "BIGINT UNSIGNED": ["18446744073709551614", "18446744073709551615"],
        "BIT(9)": ["1", "256"],
        "TIMESTAMP(6)": ["'2026-01-01 00:00:00.000001'", "'2026-01-01 00:00:00.000002'"],
    }

    @classmethod
    def setUpClass(cls):
        binlog = "--log-bin=HOME/data/bin --binlog-format=ROW --binlog-row-metadata=FULL --server-id=1"
        server = databases.MySql(binlog + " --gtid-mode=ON --enforce-gtid-consistency") if servers.CURRENT else databases.MariaDb(binlog)
        cls.server = cls.enterClassContext(server)

    def source(self, *suffixes, **more):
        return {"mysql_cdc": {"url": self.server.url(), "tables": self.tables(suffixes)} | more}

    def publish(self, _suffix):
        """The binlog has all tables."""

    def test_rows_that_an_unlogged_cascade_moves_are_read(self):
        self.create("a", 5000)
        for child, parent in ("ba", "cb"):
            self.create(child, 5000, f"id INT PRIMARY KEY, v INT, FOREIGN KEY (id) REFERENCES {self.name}{parent} (id) ON UPDATE CASCADE")
        self.finish(self.source("a", "b"))
        self.interrupt(self.source("a", "b", "c"), 10200)
        self.sql("UPDATE {t}a SET id = -1 WHERE id = 4999", "UPDATE {t}a SET id = -2 WHERE id = -1")
        self.finish(self.source("a", "b", "c"))
        self.assertEqual(set(self.ids("c")), {-2, *range(4999)})

    def test_a_cascade_within_a_table_waits_for_its_snapshot_or_is_reported(self):
        self.create("", 3000, f"id INT PRIMARY KEY, v INT, FOREIGN KEY (v) REFERENCES {self.name} (id) ON DELETE CASCADE")
        self.interrupt(self.source(""), 100)
        self.sql("DELETE FROM {t} WHERE id = 2999")
        delivered = len(self.lines())
        running = self.run_route(self.source(""), rate=1200)
        running.wait_for("a mirror may keep outdated rows")
        self.until_delivered(running, delivered + 2)
        self.sql("DELETE FROM {t} WHERE id = 2998")
        self.until(lambda: self.ids()[-2:] == [2998, 2998])

    @routes.only_current
    def test_a_table_without_a_key_is_exact_while_a_commit_is_always_under_way(self):
        self.create("", 100, "id INT, v INT")
        self.sql("SET GLOBAL sync_binlog = 1, GLOBAL binlog_group_commit_sync_delay = 50000")
        self.addCleanup(self.sql, "SET GLOBAL binlog_group_commit_sync_delay = 0")
        with self.writers(lambda _: ["INSERT INTO {t} VALUES (1, 0)"]):
            self.finish(self.source(""))
        self.finish(self.source(""))
        self.assert_replays_without_a_key()


if __name__ == "__main__":
    bridge.main()
