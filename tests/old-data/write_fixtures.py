"""Writes an archive with a small sample of every stored format, using the program in MQB_BINARY. Run it once for each release:

    PYTHONPATH=tests/support MQB_TEST_BUILD=BUILD MQB_BINARY=BUILD/bin/mqbridge MQB_TEST_PLUGINS=BUILD/plugins \
        /usr/bin/python3 tests/old-data/write_fixtures.py tests/old-data/COMMIT-fixtures.tar.gz

The archive also holds what that release's program read. `write_route_files` gives the routes that read the data again."""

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
MESSAGES = [
    {"message_id": "01900000-0000-7000-8000-000000000001", "payload": '{"id":1,"name":"Zoë"}', "metadata": {"tenant": "a"}},
    {"message_id": "01900000-0000-7000-8000-000000000002", "payload_base64": "AP/+gA==", "metadata": {"tenant": "b", "k": "€"}},
    {"message_id": "01900000-0000-7000-8000-000000000003", "payload": "two\nlines"},
]
CIPHERS = ("xchacha20poly1305", "aes256gcm")
ALGORITHMS = ("gzip", "lz4", "zstd")
POSITION = {"mqb.src.kafka_topic": "orders", "mqb.src.kafka_partition": "3", "mqb.src.kafka_offset": "42"}


def file(path, form="lines", **options):
    return {"file": {"path": path, "format": form, **options}}


def whole(path, form="lines", **options):
    return file(path, form, resume=False, **options)


def group(path, name):
    return file(path, group=name, position_in_state_dir=False)


def through(endpoint, *steps):
    return endpoint | {"steps": list(steps)}


def stored_file(name, form="envelope", steps=(), **options):
    return name, through(file(name, form, **options), *steps), through(whole(name, form, **options), *steps)


def containers():
    """The name, the output and the input of each place that stores messages."""
    for suffix, form in (("normal", "envelope"), ("json", "envelope_json"), ("text", "envelope_text")):
        yield stored_file(f"file-{suffix}", form)
    for algorithm in ALGORITHMS:
        yield stored_file(f"file-{algorithm}", compression=algorithm)
        yield stored_file(f"payload-{algorithm}", steps=[{"compression": {"algorithm": algorithm}}])
    for cipher in CIPHERS:
        encryption = {"key": KEY, "key_id": "old", "cipher": cipher}
        yield stored_file(f"file-{cipher}", compression="zstd", encryption=encryption)
        yield stored_file(f"payload-{cipher}", steps=[{"encryption": encryption}])
    for name, options in (("spool", {}), ("spool-sharded", {"shard_depth": 2, "shard_width": 3})):
        spool = {"dir_spool": {"path": name} | options}
        yield name, spool, spool
    yield "pack", through(file("pack", "envelope"), {"pack": {}}), through(whole("pack", "envelope"), {"unpack": {}})


def deduplicating(store):
    return through(whole("rows"), {"deduplication": {"store": store, "key": "${payload:id}", "ttl": "36500d"}})


def resuming():
    """Inputs that remember which rows they have read, by name."""
    yield "position", group("rows", "g")
    yield "positions", group("row*s", "many")
    yield "embedded", deduplicating("embedded://seen")
    yield "sqlite", deduplicating("sqlite://seen.db")
    for name, store in (("checkpoint-file", "file://${FIXTURES}/marks.json"), ("checkpoint-store", "embedded://marks")):
        yield name, {"sequence": {"endpoints": [whole("backlog"), group("rows", name)], "group": "c", "checkpoint_store": store}}


def positioned(body):
    return {"static": {"body": body, "count": 1, "metadata": POSITION}}, file("parts", name_by="source_position")


def save(path, source, target):
    """The key `edition` lets the route start although an earlier release has run it."""
    path.write_text(json.dumps({"edition": 2, "routes": {"r": {"input": source, "output": target}}}))


def write_route_files(folder):
    for name, _, source in containers():
        save(folder / f"read-{name}.json", source, file("out", "envelope"))
    for name, source in resuming():
        save(folder / f"resume-{name}.json", source, file("out"))
    totals = {"aggregate": {"store": "embedded://totals", "key": "${payload:shop}", "into": "totals", "fields": {"sum": "sum(amount)"}}}
    save(folder / "aggregate.json", through(whole("rows"), totals), file("out"))
    save(folder / "parts.json", *positioned("redelivered"))
    save(folder / "replay.json", whole("messages", "envelope"), file("out", "envelope"))
    save(folder / "mongodb.json", deduplicating("${STORE}"), file("out"))


class Writer:
    def __init__(self, folder):
        self.folder = folder

    def call(self, *arguments):
        environment = bridge.environment() | {"FIXTURES": str(self.folder)}
        done = subprocess.run([bridge.BINARY, *arguments], cwd=self.folder, env=environment, check=False, stdout=subprocess.PIPE)
        assert done.returncode in (0, 3), arguments  # one drain is there to make dead letters
        return done.stdout

    def run(self, source, target):
        save(self.folder / "scratch.json", source, target)
        self.call("run", "--drain", "scratch.json")

    def write(self):
        (self.folder / "messages").write_text("".join(json.dumps(message) + "\n" for message in MESSAGES))
        # The long id is stored as its SHA-256 digest.
        (self.folder / "rows").write_text("".join(json.dumps({"id": n, "shop": "a", "amount": 10}) + "\n" for n in (1, 2, "x" * 300)))
        (self.folder / "backlog").write_text('{"id": 0}\n')
        write_route_files(self.folder)
        for _, output, _ in containers():
            self.run(whole("messages", "envelope"), output)
        for path in [*sorted(self.folder.glob("resume-*.json")), self.folder / "aggregate.json"]:
            self.call("run", "--drain", path.name)
        self.run(*positioned("stored"))
        self.run(whole("messages", "envelope"), file("out", "envelope", max_message_bytes=1))
        letters = [json.loads(self.call("dlq", "show", str(n + 1), "--json")) for n in range(len(MESSAGES))]
        (self.folder / "letters.json").write_text(json.dumps(letters))
        with servers.MongoDb() as server, pymongo.MongoClient(server.url()) as client:
            self.run(deduplicating(server.url().replace("/?", "/old?")), file("out"))
            documents = json_util.dumps(client.old.mqb_dedup_r.find(), json_options=json_util.CANONICAL_JSON_OPTIONS)
        (self.folder / "mongodb-store.json").write_text(documents)
        for name in ("scratch.json", "out", "state/readers.json"):  # the last has the paths of this machine
            (self.folder / name).unlink()


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch, tarfile.open(sys.argv[1], "x:gz") as archive:
        Writer(pathlib.Path(scratch)).write()
        archive.add(scratch, ".")
