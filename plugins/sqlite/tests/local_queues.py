"""What the tests of damaged and full local queues share."""

import gzip
import pathlib
import shutil
import sqlite3

import routes
from routes import file, route

RELEASED = pathlib.Path(__file__).with_name("release-0.4.0")


def readings(count, first=0, size=46):
    return [f"{number:0{size}}" for number in range(first, first + count)]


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
        running = self.drain(self.reader(**options), file("out"), batch_size=100, reconnect_interval_ms=50)
        return self.lines(), self.counts(running), running.text

    def save(self):
        """Returns a function that puts the queue back as it is now."""
        saved = shutil.copytree(self.queue, self.folder / f"saved{next(self.hosts)}")

        def restore():
            shutil.rmtree(self.queue)
            shutil.copytree(saved, self.queue)

        return restore
