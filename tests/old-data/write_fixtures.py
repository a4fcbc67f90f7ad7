"""Writes an archive with a small sample of every stored format, using the program in MQB_BINARY. Run it once for each release:

    PYTHONPATH=tests/support MQB_TEST_BUILD=BUILD MQB_BINARY=BUILD/bin/mqbridge MQB_TEST_PLUGINS=BUILD/plugins \
        /usr/bin/python3 tests/old-data/write_fixtures.py tests/old-data/COMMIT.tar.gz

The archive also holds the route files that read the data again, and what that release's program read."""

import base64
import json
import pathlib
import subprocess
import sys
import tarfile
import tempfile

import bridge
import pymongo
import servers
from bson import json_util

KEY = base64.b64encode(bytes(range(32))).decode()
CENTURY = 100 * 365 * 86400
MESSAGES = [
    {"message_id": "01900000-0000-7000-8000-000000000001", "payload": '{"id":1,"name":"Zoë"}', "metadata": {"tenant": "a"}},
    {"message_id": "01900000-0000-7000-8000-000000000002", "payload_base64": "AP/+gA==", "metadata": {"tenant": "b", "k": "€"}},
    {"message_id": "01900000-0000-7000-8000-000000000003", "payload": "two\nlines"},
]
CIPHERS = ("xchacha20poly1305", "aes256gcm")
ALGORITHMS = ("gzip", "lz4", "zstd")


def file(path, form="raw", **options):
    return {"file": {"path": path, "format": form, **options}}


def through(endpoint, *middlewares):
    return endpoint | {"middlewares": list(middlewares)}


def containers():
    """Endpoints that store messages, by name. The same configuration writes and reads."""
    for form in ("normal", "json", "text"):
        yield f"file-{form}", file(f"file-{form}", form)
    for algorithm in ALGORITHMS:
        yield f"file-{algorithm}", file(f"file-{algorithm}", "normal", compression=algorithm)
        yield f"payload-{algorithm}", through(file(f"payload-{algorithm}", "normal"), {"compression": {"algorithm": algorithm}})
    for cipher in CIPHERS:
        encryption = {"key": KEY, "key_id": "old", "cipher": cipher}
        yield f"file-{cipher}", file(f"file-{cipher}", "normal", compression="zstd", encryption=encryption)
        yield f"payload-{cipher}", through(file(f"payload-{cipher}", "normal"), {"encryption": encryption})
    yield "spool", {"dir_spool": {"path": "spool"}}
    yield "spool-sharded", {"dir_spool": {"path": "spool-sharded", "shard_depth": 2, "shard_width": 3}}


def deduplicating(store):
    return through(file("rows"), {"deduplication": {"store": store, "key": "${payload:id}", "ttl_seconds": CENTURY}})


def resuming():
    """Inputs that remember which rows they have read, by name."""
    yield "position", file("rows", mode="group_subscribe", group_id="g")
    yield "positions", file("row*s", mode="group_subscribe", group_id="many")
    yield "embedded", deduplicating("embedded://seen")
    yield "sqlite", deduplicating("sqlite://seen.db")
    for name, store in (("checkpoint-file", "file://${FIXTURES}/marks.json"), ("checkpoint-store", "embedded://marks")):
        phases = [file("backlog"), file("rows", mode="group_subscribe", group_id=name)]
        yield name, {"sequence": {"endpoints": phases, "cursor_id": "c", "checkpoint_store": store}}


class Writer:
    def __init__(self, folder):
        self.folder = folder

    def call(self, *arguments):
        environment = bridge.environment() | {"FIXTURES": str(self.folder)}
        return subprocess.run([bridge.BINARY, *arguments], cwd=self.folder, env=environment, check=True, stdout=subprocess.PIPE).stdout

    def save(self, name, source, target):
        (self.folder / name).write_text(json.dumps({"r": {"input": source, "output": target}}))

    def run(self, source, target, name="scratch.json"):
        self.save(name, source, target)
        self.call("run", "--drain", name)

    def container(self, name, output, source):
        self.run(file("messages", "normal"), output)
        self.save(f"read-{name}.json", source, file("out", "normal"))

    def write(self):
        (self.folder / "messages").write_text("".join(json.dumps(message) + "\n" for message in MESSAGES))
        # The long id is stored as its SHA-256 digest.
        (self.folder / "rows").write_text("".join(json.dumps({"id": n, "shop": "a", "amount": 10}) + "\n" for n in (1, 2, "x" * 300)))
        (self.folder / "backlog").write_text('{"id": 0}\n')
        for name, endpoint in containers():
            self.container(name, endpoint, endpoint)
        self.container("pack", through(file("pack", "normal"), {"pack": {}}), through(file("pack", "normal"), {"unpack": {}}))
        for name, source in resuming():
            self.run(source, file("out"), f"resume-{name}.json")
        totals = {"aggregate": {"store": "embedded://totals", "key": "${payload:shop}", "into": "totals", "fields": {"sum": "sum(amount)"}}}
        self.run(through(file("rows"), totals), file("out"), "aggregate.json")
        position = {"mqb.src.kafka_topic": "orders", "mqb.src.kafka_partition": "3", "mqb.src.kafka_offset": "42"}
        parts = file("parts", name_by="source_position")
        self.run({"static": {"body": "stored", "count": 1, "metadata": position}}, parts)
        self.save("parts.json", {"static": {"body": "redelivered", "count": 1, "metadata": position}}, parts)
        self.run(file("messages", "normal"), file("out", "normal", max_message_bytes=1))
        self.save("replay.json", file("messages", "normal"), file("out", "normal"))
        letters = [json.loads(self.call("dlq", "show", str(n + 1), "--json")) for n in range(len(MESSAGES))]
        (self.folder / "letters.json").write_text(json.dumps(letters))
        with servers.MongoDb() as server, pymongo.MongoClient(server.url()) as client:
            self.run(deduplicating(server.url().replace("/?", "/old?")), file("out"))
            documents = json_util.dumps(client.old.mqb_dedup_r.find(), json_options=json_util.CANONICAL_JSON_OPTIONS)
        (self.folder / "mongodb-store.json").write_text(documents)
        self.save("mongodb.json", deduplicating("${STORE}"), file("out"))
        for name in ("scratch.json", "out"):
            (self.folder / name).unlink()


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch, tarfile.open(sys.argv[1], "x:gz") as archive:
        Writer(pathlib.Path(scratch)).write()
        archive.add(scratch, ".")
