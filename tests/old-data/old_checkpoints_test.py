"""Continues from the checkpoints that the release ee04f1f saved.

That release wrote checkpoints-ee04f1f.json by running this script with MQB_WRITE_FIXTURES=1. Never rewrite the file.
"""

import contextlib
import json
import os
import pathlib
import re
import sqlite3
import time

import bridge
import databases
import servers
from routes import Case, file, route

FIXTURES = pathlib.Path(__file__).with_name("checkpoints-ee04f1f.json")


class OldCheckpoints(Case):
    def run_inputs(self, inputs):
        """The new lines of each input."""
        running = self.host("--drain", **{name: route(source, file(self.write(name + ".out", ""))) for name, source in inputs.items()})
        self.assert_ended(running)
        self.assertNotIn("source_gaps", json.dumps(running.ledgers()))
        return {name: self.lines(name + ".out") for name in inputs}

    def restore(self, name, inputs, paths, dump=lambda: None):
        """Writes the files that the release left at `paths` after a drain, and returns what `dump` found on the server then."""
        fixtures = json.loads(FIXTURES.read_text())
        if os.environ.get("MQB_WRITE_FIXTURES"):
            self.run_inputs(inputs)
            fixtures[name] = {"files": {path: (self.folder / path).read_text() for path in paths}, "server": dump()}
            FIXTURES.write_text(json.dumps(fixtures, indent=1, sort_keys=True) + "\n")
            self.skipTest("wrote the fixture")
        for path, text in fixtures[name]["files"].items():
            self.write(path, text)
        return fixtures[name]["server"]

    def assert_continues(self, inputs, line):
        self.assertEqual(self.run_inputs(inputs), {name: [line] for name in inputs})
        self.assertEqual(self.run_inputs(inputs), {name: [] for name in inputs})

    def test_file(self):
        (self.folder / "days").mkdir()
        self.append("12", "days/a")
        inputs = {"single": self.append("12"), "pattern": file("days/*", group="g", position_in_state_dir=False)}
        self.restore("file", inputs, ["in.g.offset", "in.g.offset.fingerprint", "days/.g.offsets"])
        self.append("3")
        self.append("3", "days/a")
        self.assert_continues(inputs, "3")

    def test_sqlx(self):
        database = self.enterContext(contextlib.closing(sqlite3.connect(self.folder / "data.db", isolation_level=None)))
        database.executescript("CREATE TABLE t (id INTEGER PRIMARY KEY); INSERT INTO t VALUES (1), (2)")
        cursor = {"url": "sqlite://data.db", "table": "t", "cursor_column": "id", "group": "c"}
        inputs = {"table": {"sqlx": cursor}, "path": {"sqlx": cursor | {"checkpoint_store": "saved.json"}}}
        statements = self.restore("sqlx", inputs, ["saved.json"], lambda: [line for line in database.iterdump() if "mqb_cursors" in line])
        database.executescript("".join(statements) + "INSERT INTO t VALUES (3)")
        self.assert_continues(inputs, '{"id":3}')
        self.assertIn("database data.db", (self.folder / "saved.json").read_text())

    def test_postgres_cdc(self):
        server = self.enterContext(databases.Postgres())
        server.sql("CREATE TABLE t (id int PRIMARY KEY)", "CREATE PUBLICATION p FOR TABLE t")
        system = server.sql("SELECT system_identifier::text FROM pg_control_system()")[0][0]
        options = {"url": server.url(), "publication": "p", "slot_name": "s", "checkpoint_store": "saved.json", "start": "latest"}
        inputs = {"capture": {"postgres_cdc": options}}
        old_system = self.restore("postgres_cdc", inputs, ["saved.json"], lambda: system)
        self.write("saved.json", (self.folder / "saved.json").read_text().replace(old_system, system))
        self.assertIn("on_gap", self.drain(inputs["capture"], None, code=1).text, "the record says that the slot existed")
        server.sql("SELECT pg_create_logical_replication_slot('s', 'pgoutput')", "INSERT INTO t VALUES (3)")
        self.assert_continues(inputs, '{"id":3}')

    def test_object_store(self):
        server = self.enterContext(databases.Minio())
        server.put("in/b", "1\n2\n")
        places = {"path": "saved.json", "bucket": "s3://bucket/positions"}
        inputs = {name: server.input("in", format="lines", checkpoint_store=place) for name, place in places.items()}

        def dump():
            return {key: content.decode() for key, content in server.objects("positions").items()}

        def with_current_times(text):
            """The object that was read has been uploaded again just now, so the times in milliseconds move with it."""
            pattern = r"\b\d{13}\b"
            shift = int(time.time() * 1000) - max(map(int, re.findall(pattern, text)))
            return re.sub(pattern, lambda match: str(int(match[0]) + shift), text)

        for key, text in self.restore("object_store", inputs, ["saved.json"], dump).items():
            server.put("positions/" + key, with_current_times(text))
        self.write("saved.json", with_current_times((self.folder / "saved.json").read_text()))
        server.put("in/c", "3\n")
        self.assert_continues(inputs, "3")
        self.assertIn("object_store:s3://bucket/in", (self.folder / "saved.json").read_text())

    def test_mongodb(self):
        import pymongo
        from bson import json_util

        server = self.enterContext(servers.MongoDb())
        database = self.enterContext(pymongo.MongoClient(server.url(), w="majority")).d
        database.t.insert_many([{"_id": 1}, {"_id": 2}])
        places = {"collection": None, "path": "saved.json", "neighbour": "saved.json"}
        inputs = {name: server.input("t", consume="snapshot", group=name, checkpoint_store=place) for name, place in places.items()}

        def dump():
            return json_util.dumps(database.mqb_cursors_t.find(), json_options=json_util.CANONICAL_JSON_OPTIONS)

        database.mqb_cursors_t.insert_many(json_util.loads(self.restore("mongodb", inputs, ["saved.json"], dump)))
        database.t.insert_one({"_id": 3})
        neighbour = {"neighbour": inputs.pop("neighbour")}
        self.assert_continues(inputs, '{"_id":3}')
        self.assert_continues(neighbour, '{"_id":3}')
        self.assertEqual(database.mqb_cursors_t.find_one()["identity"], "replica set tests")


if __name__ == "__main__":
    bridge.main()
