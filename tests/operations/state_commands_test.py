"""`mqbridge state` with a state directory, a real PostgreSQL, and the data of each release."""

import contextlib
import hashlib
import json
import pathlib
import runpy
import shutil
import sqlite3
import struct
import subprocess

import bridge
import deployment
import operations
from routes import file, route

OLD_DATA = operations.TREE / "tests/old-data"
SOURCE = file("in", group="g")
WINDOW = {"size": "1m", "time": "at", "fields": {"n": "count"}, "partitions": 1, "idle_timeout": "0s", "on_drain": "keep"}
# An event without a time becomes a dead letter.
COUNTING = route(SOURCE, file("out"), steps=[{"window": WINDOW | {"store": "windows"}}])
RENAME = ("move", "--from-route", "r", "--to-route", "renamed")


class Case(operations.Case):
    def call(self, *words: str, code: int = 0) -> subprocess.CompletedProcess:
        done = self.bridge(*words)
        self.assert_ended(done, code)
        return done

    def state(self, action: str, *options: str, code: int = 0) -> subprocess.CompletedProcess:
        return self.call("state", action, "routes.json", *options, code=code)

    def listed(self, code: int = 0) -> set[tuple]:
        return {(row["route"], row["kind"], row["status"]) for row in json.loads(self.state("list", "--json", code=code).stdout)["state"]}

    def run_once(self, *options: str, code: int = 0) -> str:
        return self.call("run", "routes.json", "--drain", *options, code=code).stderr

    def lose(self, *names: str) -> None:
        for name in names:
            if (self.folder / name).is_dir():
                shutil.rmtree(self.folder / name)
            else:
                (self.folder / name).unlink()

    def open_window(self) -> None:
        self.configure({"r": COUNTING})
        self.append(['{"at": "2020-03-01T10:00:01Z"}'] * 100 + ["{}"])
        self.run_once()

    def assert_whole(self, name: str = "r") -> None:
        """Nothing is read again, the window has all its events, and the dead letter is there."""
        self.append(['{"at": "2020-03-01T10:05:00Z"}'] * 2)  # after a start, one event alone does not advance event time
        self.assertNotRegex(self.run_once("--summary", "counts.json"), "vanished|abandon|no route")
        self.assertEqual(json.loads((self.folder / "counts.json").read_text())["routes"][name]["dead_lettered"], 0)
        self.assertEqual([json.loads(line)["n"] for line in self.lines()], [100])
        letters = json.loads(self.call("dlq", "list", "routes.json", "--json").stdout)
        self.assertEqual([(letter["id"], letter["route"]) for letter in letters], [(1, name)])
        self.assertEqual(self.listed(), {(name, kind, "ok") for kind in ("store", "checkpoints", "dead_letters")})

    def follow_rename(self) -> None:
        self.open_window()
        self.assertIn("still exists", self.state(*RENAME, code=2).stderr)
        self.configure({"renamed": COUNTING})
        self.assertIn(("r", "dead_letters", "no_route"), self.listed())
        self.assertIn("no state", self.state("move", "--from-route", "typo", "--to-route", "renamed", code=1).stderr)
        self.state(*RENAME)
        self.assert_whole("renamed")


class Directory(Case):
    def test_a_backup_includes_a_store_outside_the_state_directory(self) -> None:
        self.open_window()
        self.state("backup", "--to", "backup")
        self.state("backup", "--to", "backup", code=2)
        self.lose("state", "windows")
        self.state("restore", "--from", "backup")
        self.assert_whole()

    def test_a_backup_includes_a_queue(self) -> None:
        queue = {"sled": {"path": "queues"}}
        self.configure({"r": route(self.append(["1", "2"]), queue)})
        self.run_once()
        self.assertIn("group is not in the backup", self.state("backup", "--to", "backup").stderr)
        self.lose("state", "queues")
        self.state("restore", "--from", "backup")
        self.assertEqual(self.received({"sled": {"path": "queues", "start": "earliest"}}), ["1", "2"])

    def test_a_restore_refuses_damage_a_running_host_and_existing_state(self) -> None:
        self.open_window()
        self.state("backup", "--to", "backup")
        whole = (self.folder / "backup").read_bytes()
        stray = b"mqbridge-backup 1\n" + struct.pack("<c3Qc3Q", b"P", 0, 0, 0, b"b", 0, 5, 0) + b"/../x"
        flipped = whole[:500] + bytes([whole[500] ^ 1]) + whole[501:]
        for damaged in (b"", whole[:-1], flipped, stray + hashlib.sha256(stray).hexdigest().encode()):
            (self.folder / "bad").write_bytes(damaged)
            self.assertIn("damaged", self.state("restore", "--from", "bad", "--force", code=1).stderr)
        self.assertIn("--force", self.state("restore", "--from", "backup", code=1).stderr)
        self.assert_whole()
        running = self.serve({"r": COUNTING})
        self.assertIn("in use", self.state("restore", "--from", "backup", "--force", code=1).stderr)
        self.stop(running)
        self.state("restore", "--from", "backup", "--force")
        self.write("out", "")
        self.assert_whole()

    def test_a_vanished_store_is_reported_once(self) -> None:
        self.open_window()
        self.lose("windows")
        self.assertIn(("r", "store", "vanished"), self.listed(code=1))
        self.assertIn('"windows" has vanished', self.run_once())
        self.assertNotIn("vanished", self.run_once())

    def test_state_follows_a_renamed_route(self) -> None:
        self.follow_rename()

    def test_a_rename_without_a_move_is_reported(self) -> None:
        self.open_window()
        self.configure({"renamed": COUNTING})
        self.assertIn("--from-route r --to-route renamed", self.run_once(code=2))
        self.configure({"renamed": COUNTING | {"input": file("in", group="other")}})
        self.assertIn("--from-route r --to-route renamed", self.run_once())
        self.configure({"renamed": COUNTING})
        self.assertIn("--force", self.state(*RENAME, code=1).stderr)
        self.call("dlq", "purge", "--route", "renamed")
        self.state(*RENAME, "--force")
        self.assert_whole("renamed")

    def test_a_rename_that_abandons_a_position_is_refused_or_reported(self) -> None:
        source = {"path": "in", "format": "lines"}
        self.append(["1"])
        self.configure({"r": {"input": {"file": source}, "output": file("out")}})
        self.run_once()
        self.configure({"renamed": {"input": {"file": source}, "output": file("out")}})
        self.assertIn('"group: r"', self.state(*RENAME, code=2).stderr)
        record = (self.folder / "state/readers.json").read_text()
        self.lose("state/readers.json")
        self.assertIn("not recorded", self.state(*RENAME, code=2).stderr)
        self.write("state/readers.json", record)
        self.configure({"renamed": {"input": {"file": source | {"group": "other"}}, "output": file("out")}})
        self.assertIn('abandons the position "r"', self.state(*RENAME).stderr)


class Server(Case, deployment.Case):
    def run_once(self, *options: str, code: int = 0) -> str:
        """A host does not wait long for the removal of its registration."""
        log = super().run_once(*options, code=code)
        if "hosts" in self.stored():
            self.postgres.sql("DELETE FROM mqb_state WHERE table_name = 'hosts'")
        return log

    def open_local_window(self) -> None:
        self.settings = {}
        self.open_window()
        self.settings = self.shared
        self.configure({"r": COUNTING})

    def test_a_local_store_must_be_moved(self) -> None:
        self.open_local_window()
        self.assertIn("state move --to server", self.run_once(code=2))
        self.assertIn(("r", "store", "not_moved"), self.listed(code=1))
        self.state("move", "--to", "server")
        self.run_once()
        self.write("local.json", json.dumps({"routes": {"r": COUNTING}}))
        self.assertIn("--to directory", self.call("run", "local.json", "--drain", code=2).stderr)
        self.lose("state", "windows")
        self.assert_whole()

    def test_a_move_from_the_wrong_deployment_is_refused(self) -> None:
        self.open_local_window()
        self.state("move", "--to", "server")
        self.assertIn("(deployment typo)", self.state("move", "--to", "directory", "--state-deployment", "typo", code=1).stderr)
        self.assertIn("only the local directory", self.call("dlq", "list", "--state-dir", "state").stderr)
        self.assert_whole()

    def test_a_running_host_reports_vanished_state(self) -> None:
        self.append([])
        self.add_host("a", {"r": COUNTING})
        self.until(lambda: "hosts" in self.stored())  # a host reads the record before it registers
        self.postgres.sql(f"DELETE FROM mqb_state WHERE deployment = '{self.deployment}' AND table_name = 'host'")
        self.until(lambda: any("has vanished from" in line for line in self.lines("host.log")))

    def test_an_interrupted_move_keeps_hosts_out_and_can_be_repeated(self) -> None:
        self.open_local_window()
        letters = self.folder / "state/letters.db"
        with contextlib.closing(sqlite3.connect(letters, isolation_level=None)) as database:
            database.execute("PRAGMA user_version = 99")
            self.state("move", "--to", "server", code=1)
            database.execute("PRAGMA user_version = 1")
        self.assertIn("has not finished", self.run_once("--state-dir", "other", code=2))
        self.state("move", "--to", "server")
        self.assert_whole()

    def test_a_backup_beside_a_running_host_restores_a_lost_server(self) -> None:
        self.open_window()
        running = self.serve({"r": COUNTING})
        self.until(lambda: "hosts" in self.stored())
        self.state("backup", "--to", "backup")
        self.assertIn("is running", self.state("restore", "--from", "backup", "--force", "--state-dir", "other", code=1).stderr)
        self.stop(running)
        self.postgres.sql(f"DELETE FROM mqb_state WHERE deployment = '{self.deployment}'")
        self.assertIn((None, "deployment", "vanished"), self.listed(code=1))
        self.lose("state")
        self.state("restore", "--from", "backup")
        self.assert_whole()

    def test_state_follows_a_renamed_route(self) -> None:
        self.follow_rename()

    def test_a_rename_keeps_the_scope_of_exactly_once(self) -> None:
        table = {"sqlx": {"url": "sqlite://data.db", "table": "t"}}
        self.configure({"renamed": route(self.append([]), table, require=["exactly_once"])})
        self.assertIn('"exactly_once_scope: r"', self.state(*RENAME, code=2).stderr)

    def test_a_parked_queue_neither_replaces_a_newer_one_nor_is_lost(self) -> None:
        reader = {"sled": {"path": "queues", "start": "earliest"}}
        lines = ["1" * 100_000, "2"]
        self.configure({"r": route(self.append(lines[:1]), {"sled": {"path": "queues"}})})
        self.run_once()
        self.state("move", "--to", "server")
        self.append(lines[1:])
        self.run_once()
        self.state("move", "--to", "directory")
        self.assertNotIn("parked/path/queues", self.stored())

        self.state("move", "--to", "server")
        self.lose("state", "queues")
        self.append(["3"])
        self.run_once()
        self.assertIn("parked/path/queues stays", self.state("move", "--to", "directory").stderr)
        self.assertIn((None, "file", "parked"), self.listed())
        self.lose("queues")
        self.state("move", "--to", "directory")
        self.assertEqual(self.received(reader), lines)


def content_of(directory: pathlib.Path) -> dict:
    paths = [path for path in directory.glob("instances/**/*") if path.is_file() and path.suffix != ".lock"]
    content: dict = {str(path.relative_to(directory)): path.read_bytes() for path in paths}
    with contextlib.closing(sqlite3.connect(directory / "letters.db")) as database:
        tables = database.execute("SELECT name FROM sqlite_schema WHERE name IN ('letters', 'originals', 'totals')").fetchall()
        for (table,) in tables:
            if rows := database.execute(f"SELECT * FROM {table} ORDER BY 1").fetchall():
                content[table] = rows
    return content


class Releases(Case, deployment.Case):
    def extract(self, release: str, *options: str) -> None:
        archive = OLD_DATA / f"{release}.tar.gz"
        subprocess.run(["tar", "--extract", "--no-same-owner", "--file", archive, *options], cwd=self.folder, check=True)

    def define(self, **definitions: dict) -> None:
        """The key `edition` lets a route start although an earlier release has run it."""
        self.write("routes.json", json.dumps({"edition": 2, "routes": definitions}))

    def round_trip(self, routes: str, *stores: str, directory: str = "state") -> None:
        """The disk is lost while the state is on the server."""
        before = content_of(self.folder / directory)
        move = ("state", "move", routes, "--state-dir", directory, *self.state_options, "--to")
        self.call(*move, "server")
        self.lose(directory, *stores)
        self.call(*move, "directory")
        self.assertEqual(content_of(self.folder / directory), before)
        self.assertEqual([table for table in self.stored() if table == "letters" or table.startswith(("files/", "store/", "parked/"))], [])

    def output_of(self, routes: str) -> list[dict]:
        self.write("out", "")
        self.call("run", routes, "--drain")
        return [json.loads(line) for line in self.lines()]

    def move_fixtures_of(self, release: str) -> None:
        self.extract(release)
        runpy.run_path(str(OLD_DATA / "write_fixtures.py"))["write_route_files"](self.folder)
        self.assertEqual(len(content_of(self.folder / "state")["letters"]), 3)
        row = {"id": 4, "shop": "a", "amount": 5}
        self.append([json.dumps(row)], "rows")
        for routes, store in (("resume-embedded.json", "seen"), ("resume-checkpoint-store.json", "marks")):
            self.round_trip(routes, store)
            self.assertEqual(self.output_of(routes), [row])
        with contextlib.closing(sqlite3.connect(self.folder / "seen/store.sqlite")) as database:
            self.assertEqual(database.execute("SELECT count(*) FROM mqb_entries WHERE expires = 0").fetchall(), [(0,)])
        self.round_trip("aggregate.json", "totals")
        self.assertEqual([line["totals"]["sum"] for line in self.output_of("aggregate.json")], [40, 50, 60, 65])

    def test_a78fc15(self) -> None:
        self.move_fixtures_of("a78fc15")

    def test_ee04f1f(self) -> None:
        self.move_fixtures_of("ee04f1f")

    def test_811e4341(self) -> None:
        self.move_fixtures_of("811e4341-fixtures")

    def test_ee04f1f_checkpoints_of_plugins(self) -> None:
        """This fixture has only checkpoint files, so the test arranges them as a state directory."""
        self.configure({"r": route(file("in"), file("out"))})
        (self.folder / "state").mkdir(mode=0o700)
        for plugin, fixture in json.loads((OLD_DATA / "checkpoints-ee04f1f.json").read_text()).items():
            for name, text in fixture["files"].items():
                path = self.folder / "state/instances" / plugin / "input" / name
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_text(text)
        self.round_trip("routes.json")

    def test_ee04f1f_checkpoint_file(self) -> None:
        fixture = json.loads((OLD_DATA / "checkpoints-ee04f1f.json").read_text())["sqlx"]
        self.write("saved.json", fixture["files"]["saved.json"])
        with contextlib.closing(sqlite3.connect(self.folder / "data.db")) as database:
            database.executescript("CREATE TABLE t (id INTEGER PRIMARY KEY); INSERT INTO t VALUES (1), (2), (3)")
        cursor = {"url": "sqlite://data.db", "table": "t", "cursor_column": "id", "group": "c", "checkpoint_store": "saved.json"}
        self.write("routes.json", json.dumps({"routes": {"path": route({"sqlx": cursor}, file("out"))}}))
        (self.folder / "state").mkdir(mode=0o700)
        self.round_trip("routes.json", "saved.json")
        self.assertEqual(self.output_of("routes.json"), [{"id": 3}])

    def test_02685801_queue(self) -> None:
        self.extract("02685801", "--strip-components=1", "Sqlite.sled_queue")
        queue = {"sled": {"path": "queues", "tree": "é", "delete_after_read": True}}
        self.define(orders=route(queue, file("out", format="envelope")))
        self.round_trip("routes.json", "queues")
        self.assertEqual([line["payload_base64"] for line in self.output_of("routes.json")], ["AP/+gA=="])

    def test_02685801(self) -> None:
        self.configure({"orders": route(file("in"), file("out"))})
        self.extract("02685801")
        directories = [path for path in sorted(self.folder.glob("*/state")) if content_of(path)]
        self.assertGreater(len(directories), 20)
        for directory in directories:
            with self.subTest(directory.parent.name):
                self.round_trip("routes.json", directory=str(directory))

    def test_02685801_store(self) -> None:
        self.extract("02685801", "--strip-components=1", "Sqlite.embedded_store")
        seen = {"deduplication": {"store": "store", "key": "${payload:id}", "ttl": "36500d"}}
        totals = {"aggregate": {"store": "store", "key": "${payload:shop}", "into": "totals", "fields": {"sum": "sum(amount)"}}}
        self.define(orders=route(operations.with_steps(file("in", resume=False), seen, totals), file("out")))
        self.round_trip("routes.json", "store")
        self.append([json.dumps({"id": 4, "shop": "Zoë", "amount": 5})])
        self.assertEqual([line["totals"] for line in self.output_of("routes.json")], [{"sum": 35.75}])


if __name__ == "__main__":
    bridge.main()
