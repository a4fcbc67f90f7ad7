"""What the tests of damaged and full local queues share."""

import gzip
import json
import pathlib
import resource
import shutil
import sqlite3

import bridge
import routes
from routes import file, route

PAGE = 4096
RELEASED = pathlib.Path(__file__).with_name("release-0.4.0")


def readings(count, first=0, size=46):
    return [f"{number:0{size}}" for number in range(first, first + count)]


def overwrite(path, offset, content=bytes(PAGE)):
    with path.open("r+b") as target:
        target.seek(offset)
        target.write(content)


def offset_of(path, payload):
    return path.read_bytes().rindex(payload.encode())


def start_with_size_limit(case, size, *arguments):
    """No file of this host can grow beyond the size, which interrupts a copy at a known place."""
    running = bridge.Running(case.folder, arguments, preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (size, size)))
    case.addCleanup(running.close)
    return running


def insert_released_rows(connection, tree, payloads):
    rows = ((tree.encode(), number.to_bytes(16), payload.encode()) for number, payload in enumerate(payloads, 1))
    with connection:
        connection.executemany("INSERT INTO mqb_messages(tree, id, metadata, is_null, payload) VALUES (?, ?, x'', 0, ?)", rows)


def write_released_queue(database, tree, payloads):
    """Adds rows to a copy of an empty file that release 0.4.0 has created, and returns the connection."""
    database.parent.mkdir(exist_ok=True)
    database.write_bytes(gzip.decompress((RELEASED / f"{database.name}.gz").read_bytes()))
    connection = sqlite3.connect(database)
    insert_released_rows(connection, tree, payloads)
    return connection


class Buffer:
    database_name = "buffer.sqlite"
    tree = "b"

    def writer(self, **options):
        return {"disk_buffer": {"path": str(self.queue)} | options}

    reader = writer


class Sled:
    database_name = "queues.sqlite"
    tree = "default"

    def writer(self, **options):
        return {"sled": {"path": str(self.queue)} | options}

    def reader(self, **options):
        return self.writer(**{"delete_after_read": True} | options)


class LetterCase(routes.Case):
    def setUp(self):
        super().setUp()
        self.database = self.folder / "state/letters.db"

    def routes(self, payloads):
        rejecting = {"null": {}, "steps": [{"transform": {"expression": "amount + 1"}}]}
        return self.write("routes.json", json.dumps({"routes": {"r": route(self.append(payloads), rejecting, batch_size=20)}}))

    def reject(self, payloads):
        done = self.bridge("run", self.routes(payloads), "--drain")
        self.assert_ended(done)
        return done.stderr

    def ids(self):
        return [letter["id"] for letter in json.loads(self.bridge("dlq", "list", "--json").stdout)]

    def reject_300(self, size=0):
        self.reject([f"bad {number:03}".ljust(size, ".") for number in range(300)])

    def damage_one_page(self):
        overwrite(self.database, offset_of(self.database, "bad 150") // PAGE * PAGE)

    def assert_recovers(self, at_least, at_most):
        """Returns the log."""
        log = self.reject(["new"])
        *recovered, new = self.ids()
        self.assertIn(f"dead letters may be lost; {len(recovered)} were recovered", log)
        self.assertIn(len(recovered), range(at_least, at_most + 1))
        self.assertEqual(new, 301)
        self.assertNotIn("damaged", self.reject([]))
        return log


class Case(routes.Case):
    def setUp(self):
        super().setUp()
        self.queue = self.folder / "queue"

    @property
    def database(self):
        return self.queue / self.database_name

    @property
    def log(self):
        return self.queue / f"{self.database_name}-wal"

    def fill_and_kill(self, payloads, **options):
        """Leaves the write-ahead log behind."""
        source = self.append(payloads, f"in{next(self.hosts)}")
        running = self.host(r=route(source, self.writer(**options), batch_size=100))
        self.until(lambda: self.status(running).get("delivered") == len(payloads))
        running.close()

    def empty(self, **options):
        """The payloads, the counts and the log of a drain."""
        self.write("out", "")
        running = self.drain(self.reader(**options), file("out"), batch_size=100, reconnect_interval="50ms")
        return self.lines(), self.counts(running), running.text

    def save(self):
        """Returns a function that puts the queue back as it is now."""
        saved = shutil.copytree(self.queue, self.folder / f"saved{next(self.hosts)}")

        def restore():
            shutil.rmtree(self.queue)
            shutil.copytree(saved, self.queue)

        return restore
