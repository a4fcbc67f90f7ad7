"""The base of tests that open what the release in MQB_RELEASE stored. Each test has one sample: a directory in its archive.

A test passes the function that writes its sample to `restore`. That function runs only for write_samples.py, with the release's program."""

import contextlib
import json
import os
import pathlib
import shutil
import sqlite3
import subprocess
from unittest import mock

import bridge
import routes

RELEASE = os.environ["MQB_RELEASE"]
# The scratch directory as the program sees it, under a name that is the same on every machine.
HERE = "/proc/self/cwd"
SCRATCH = "@SCRATCH@"  # stands for its real path in a sample
BY_ID = {"unique_id": {"id": "${payload:id}"}}
ONCE = {"require": ["exactly_once"]}


def through(endpoint, *steps):
    return endpoint | {"steps": list(steps)}


def whole(path, **options):
    """An input that reads its file again in each run."""
    return routes.file(path, resume=False, **options)


def group(path, **options):
    """An input with a named position, by default beside its file."""
    return routes.file(path, **{"group": "g", "position_in_state_dir": False} | options)


def former_defaults(**options):
    """The options, if the release wrote its samples with defaults that have changed since."""
    return options if RELEASE in ("02685801", "4fd0147c") else {}


def fnv1a(text):
    """The hash in the names of source records and in event positions."""
    value = 0x6C62272E07BB014262B821756295C58D
    for byte in text.encode():
        value = (value ^ byte) * 0x1000000000000000000013B % 2**128
    return f"{value:032x}"


def fnv1a_64(data):
    value = 0xCBF29CE484222325
    for byte in data:
        value = (value ^ byte) * 0x100000001B3 % 2**64
    return value


class Case(routes.Case):
    archive = pathlib.Path(__file__).with_name(f"{RELEASE}.tar.gz")
    settings = {}  # noqa: RUF012  # the top-level keys of the route file

    def restore(self, write, sample=None):
        """Unpacks the files that `write` left in the scratch directory, and returns its result. `sample` borrows another test's."""
        name = sample or self._testMethodName.removeprefix("test_")
        if "." not in name:
            name = f"{type(self).__name__}.{name}"
        if staging := os.environ.get("MQB_WRITE_SAMPLES"):
            if sample:
                self.skipTest("has no sample of its own")
            self.write("result.json", json.dumps(write()))
            self.replace_in_host_records(str(self.folder), SCRATCH)
            transient = shutil.ignore_patterns("route.json", "summary.json", "out", "admin.sock", "*-shm")
            shutil.copytree(self.folder, pathlib.Path(staging, name), ignore=transient)
            self.skipTest("wrote the sample")
        subprocess.run(
            ["tar", "--extract", "--no-same-owner", "--strip-components=1", "--file", self.archive, name], cwd=self.folder, check=True
        )
        self.replace_in_host_records(SCRATCH, str(self.folder))
        return json.loads((self.folder / "result.json").read_text())

    def replace_in_host_records(self, old, new):
        """The host records route files and buffers by their absolute paths."""
        for path in (self.folder / "state/readers.json", self.folder / "state/buffers", self.folder / "state/route-files.json"):
            if path.exists():
                path.write_text(path.read_text().replace(old, new))

    @contextlib.contextmanager
    def in_sixty_years(self):
        """For a sample with a deadline: the program's clock is that far ahead, so the sample does not expire."""
        days = self.write("days", "." * 365 * 61)
        with mock.patch.dict(os.environ, LD_PRELOAD=str(bridge.BUILD / "tests/stateful/libsurroundings.so")):
            yield
        days.unlink()

    def define(self, source, target=None, name="orders", **more):
        """Writes route.json. The key `edition` lets the route start although an earlier release has run it."""
        definition = {name: routes.route(source, target or routes.file("out"), **more)}
        return self.write("route.json", json.dumps({"edition": 2} | self.settings | {"routes": definition}))

    def launch(self, source, target=None, *options, **more):
        """Runs one route with the state directory `state`. The default output is the file `out`, which starts empty."""
        self.write("out", "")
        running = self.start("run", self.define(source, target, **more), *options)
        running.state = "state"
        return running

    def finish(self, source, target=None, code=0, **more):
        """Drains the route and returns the lines of `out`. `self.log` has its log."""
        running = self.launch(source, target, "--drain", **more)
        self.assert_ended(running, code)
        self.log = running.text
        self.gaps = sum(ledger.get("counts", {}).get("source_gaps", 0) for ledger in running.ledgers().values())
        return self.lines()

    def assert_continues(self, source, *lines, **more):
        """The input delivers only these lines, without a gap, and then has nothing left."""
        for expected in (list(lines), []):
            self.assertEqual(self.finish(source, **more), expected, self.log)
            self.assertEqual(self.gaps, 0, self.log)

    def feed(self, *rows, name="in", **options):
        """Appends JSON rows, and returns an input that reads the whole file."""
        self.append((json.dumps(row, separators=(",", ":")) for row in rows), name)
        return whole(name, **options)

    def sqlite(self, script):
        """Runs statements in data.db, and returns the rows of the last."""
        *changes, query = script.split(";")
        with contextlib.closing(sqlite3.connect(self.folder / "data.db", isolation_level=None)) as database:
            database.executescript(";".join(changes))
            return database.execute(query).fetchall()

    def query(self, *arguments):
        done = self.bridge(*arguments, "--json")
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)

    def replace_in_state(self, pattern, old, new):
        """Adapts the one file that matches to a fact of today's server, such as its identifier."""
        (path,) = (self.folder / "state").rglob(pattern)
        self.assertIn(old, path.read_text())
        path.write_text(path.read_text().replace(old, new))

    def source_of_record(self):
        """For a sample: the text whose hash names the input's source record."""
        (source,) = [
            entry["source"] for entry in self.query("checkpoint", "show", "route.json")["checkpoints"] if entry["name"] == "source"
        ]
        return source

    def move_record(self, source, port):
        """The name of a source record depends on the server's port, which is another in each run."""
        (path,) = (self.folder / "state").rglob("source-" + fnv1a(source))
        old_port = source.rpartition(":")[2].partition("/")[0]
        path.rename(path.with_name("source-" + fnv1a(source.replace(f":{old_port}", f":{port}"))))

    def assert_store_continues(self, store, save=lambda: None, load=lambda _: None):
        """Deduplication keys and aggregates. `save` returns the content of a store on a server, and `load` puts it back."""
        seen = {"deduplication": {"store": store, "key": "${payload:id}", "ttl": "36500d"}}
        totals = {"aggregate": {"store": store, "key": "${payload:shop}", "into": "totals", "fields": {"sum": "sum(amount)"}}}
        source = through(whole("in"), seen, totals)

        def write():
            self.feed(*({"id": key, "shop": "Zoë", "amount": 10.25} for key in (1, "é/2", "x" * 300)))
            self.assertEqual(len(self.finish(source)), 3)
            return save()

        load(self.restore(write))
        self.feed({"id": 4, "shop": "Zoë", "amount": 5})
        self.assertEqual([json.loads(line)["totals"] for line in self.finish(source)], [{"sum": 35.75}])
