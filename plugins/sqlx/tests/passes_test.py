"""A capture's passes: what lies between two markers gives the source's table, whatever interrupts it."""

import collections
import concurrent.futures
import contextlib
import json
import shutil
import threading

import bridge
import databases
import mirror_test
import routes


class Passes:
    """In statements, {t} stands for the test's name."""

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(cls.server_type())

    def sql(self, *statements):
        return self.server.sql(*(statement.replace("{t}", self.name) for statement in statements))

    def create(self, count, key="PRIMARY KEY"):
        rows = ", ".join(f"({number}, 0)" for number in range(count))
        self.sql(f"CREATE TABLE {{t}} (id INT {key}, v INT)", "INSERT INTO {t} VALUES " + rows)

    def run_route(self, *flags, suffixes=("",), target=None, rate=None, **options):
        source = self.capture([self.name + suffix for suffix in suffixes], **options)
        if rate:
            source["steps"] = [{"limiter": {"messages_per_second": rate}}]
        route = routes.route(source, target or routes.file("out", format="envelope_json"), batch_size=50, require=["ordered"])
        running = self.start("run", self.write("r.json", json.dumps({"routes": {"r": route}})), "--state-dir", "state", *flags)
        running.state = "state"
        return running

    def finish(self, **options):
        running = self.run_route("--drain", **options)
        self.assert_ended(running)

    def messages(self):
        for message in map(json.loads, self.lines()):
            yield message.get("payload"), message["metadata"], json.loads(message["metadata"].get("mqb.marker", "null"))

    def markers(self, kind):
        return [marker for _, _, marker in self.messages() if marker and marker.get("kind") == kind]

    def table_status(self, running):
        running.wait_a_moment()
        return (self.status(running).get("tables") or [{}])[0]

    def request(self, running):
        self.until_state(running)
        result = self.bridge("snapshot", "r", "--state-dir", "state")
        self.assertEqual(result.returncode, 0, result.stderr)

    def since_last_begin(self):
        rows = []
        for row, _, marker in self.messages():
            if marker is None:
                rows.append((row["id"], row["v"]))
            elif marker.get("kind") == "begin":
                rows.clear()
        return rows

    def kill_a_repair(self, is_far_enough):
        self.finish(repair=True)
        self.write("out", "")
        running = self.run_route(repair=True, rate=100)
        self.request(running)
        self.until(lambda: is_far_enough(running))
        running.close()
        self.finish(repair=True)

    def mirror(self):
        self.target = self.enterContext(databases.Sqlite())
        return self.target.table("t", mirror=True, create=True)

    def test_each_table_is_announced_once_and_after_its_parent(self):
        self.sql("CREATE TABLE {t}a (id INT PRIMARY KEY)", "CREATE TABLE {t}b (id INT PRIMARY KEY)")
        self.sql("ALTER TABLE {t}a ADD FOREIGN KEY (id) REFERENCES {t}b (id)")
        for _ in range(2):
            self.finish(suffixes="ab", repair=True, format="debezium")
        markers = [(marker["kind"], metadata["cdc.table"][-1]) for _, metadata, marker in self.messages()]
        self.assertEqual(markers, [("begin", "b"), ("begin", "a"), ("end", "b"), ("end", "a")])
        positions = [metadata["cdc.position"] for _, metadata, _ in self.messages()]
        self.assertEqual(positions, sorted(set(positions)))

    def test_turning_repair_on_defines_the_tables_and_copies_nothing(self):
        self.create(2)
        self.finish()
        self.finish(repair=True)
        self.assertEqual([marker and marker.get("kind", "define") for _, _, marker in self.messages()], [None, None, "define"])

    def test_a_killed_repair_resumes_under_its_id(self):
        self.create(3000)
        # The status can be 100 ms ahead of the saved progress, so wait beyond the limiter's first burst.
        self.kill_a_repair(lambda running: self.table_status(running).get("rows_read", 0) > 256)
        [begin] = self.markers("begin")
        self.assertEqual([end["pass"] for end in self.markers("end")], [begin["pass"]])
        self.assertEqual({metadata["cdc.pass"] for row, metadata, _ in self.messages() if row}, {begin["pass"]})
        copies = collections.Counter(self.since_last_begin())
        self.assertEqual((len(copies), copies[0, 0]), (3000, 1))

    def test_a_killed_repair_without_a_key_begins_again(self):
        self.create(3000, key="")
        self.sql(self.full_identity)
        self.kill_a_repair(lambda _: len(self.lines()) > 60)
        first, second = self.markers("begin")
        self.assertLess(first["pass"], second["pass"])
        self.assertCountEqual(self.since_last_begin(), self.sql("SELECT * FROM {t}"))

    def test_a_pass_has_the_rows_that_change_while_it_begins(self):
        self.create(300)
        has_ended = threading.Event()

        def write():
            with contextlib.closing(self.server.session()) as session:
                number = 0
                while not has_ended.wait(0.002):
                    number += 1
                    session.cursor().execute(f"UPDATE {self.name} SET v = {number} WHERE id = {number % 300}")

        running = self.run_route(repair=True)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            writer = pool.submit(write)
            try:
                for count in range(1, 6):
                    self.until(lambda count=count: len(self.markers("end")) == count)
                    self.request(running)
            finally:
                has_ended.set()
            writer.result()
        self.stop(running)
        keys = set()
        for row, _, marker in self.messages():
            if marker is None:
                keys.add(row["id"])
            elif marker["kind"] == "begin":
                keys.clear()
            else:
                self.assertEqual(len(keys), 300)

    def test_a_lost_state_directory_leaves_no_deleted_row(self):
        self.create(100)
        target = self.mirror()
        self.finish(target=target)
        shutil.rmtree(self.folder / "state")
        self.sql("DELETE FROM {t} WHERE id < 10")
        self.target.sql("INSERT INTO t VALUES (-1, 0)")
        self.finish(target=target)
        self.assertCountEqual(self.target.sql("SELECT * FROM t"), self.sql("SELECT * FROM {t}"))

    def test_a_schedule_outlasts_restarts_and_repairs(self):
        self.create(10)
        options = {"target": self.mirror(), "verify_interval": "1s"}
        self.finish(**options)
        self.target.sql("DELETE FROM t WHERE id = 1")

        def is_repaired():
            self.finish(**options)
            return self.target.sql("SELECT id FROM t WHERE id = 1")

        self.until(is_repaired)

    def test_a_comparison_does_not_count_as_the_first_snapshot(self):
        self.create(1)
        running = self.run_route(start="latest", verify_interval="1s")
        self.until(lambda: self.markers("end"))
        self.stop(running)
        self.finish()
        self.assertEqual([row for row, metadata, _ in self.messages() if row and "cdc.pass" not in metadata], [{"id": 0, "v": 0}])

    def test_changes_pass_a_slow_comparison(self):
        self.create(1000)
        running = self.run_route(verify_interval="1s", verify_rows_per_second=2)
        self.until(lambda: self.markers("begin"))
        self.sql("UPDATE {t} SET v = 1 WHERE id = 999")
        self.until(lambda: (999, 1) in self.since_last_begin())
        self.stop(running)
        self.assertEqual([marker["purpose"] for marker in self.markers("begin") + self.markers("end")], ["compare"])


class Postgres(Passes, routes.Case):
    server_type = mirror_test.Postgres
    full_identity = "ALTER TABLE {t} REPLICA IDENTITY FULL"

    def capture(self, tables, **options):
        return self.server.capture(slot_name=self.name, publication=self.name, tables=tables, **options)

    def test_a_snapshot_forms_no_deadlock_with_a_migration_of_two_tables(self):
        for suffix in "ab":
            self.sql(f"CREATE TABLE {{t}}{suffix} (id INT PRIMARY KEY)", f"INSERT INTO {{t}}{suffix} VALUES (1)")
        self.sql("CREATE PUBLICATION {t} FOR TABLE {t}a, {t}b")
        with contextlib.closing(self.server.session()) as migration:
            migration.cursor().execute(f"SET deadlock_timeout = '500ms'; BEGIN; ALTER TABLE {self.name}b ADD v INT DEFAULT 2")
            running = self.run_route("--drain", suffixes="ab", consume="snapshot")
            self.until(lambda: self.sql("SELECT 1 FROM pg_locks WHERE relation = '{t}a'::regclass"))
            migration.cursor().execute(f"ALTER TABLE {self.name}a ADD v INT DEFAULT 1; COMMIT")
        self.assertEqual(running.end(), 0, running.text)
        self.assertEqual(self.since_last_begin(), [(1, 1), (1, 2)])


class MySql(Passes, routes.Case):
    server_type = mirror_test.MySql
    full_identity = "DO 0"

    def capture(self, tables, **options):
        return self.server.capture(tables=tables, **options)


if __name__ == "__main__":
    bridge.main()
