"""Opens what a release stored in the archive MQB_FIXTURES (write_fixtures.py) with today's program."""

import json
import os
import pathlib
import subprocess
from unittest import mock

import bridge
import pymongo
import servers
import write_fixtures
from bson import json_util

ARCHIVE = pathlib.Path(__file__).with_name(os.environ.get("MQB_FIXTURES", "a78fc15") + ".tar.gz")
NEW_ROW = '{"id": 4, "shop": "a", "amount": 5}\n'


class Fixtures(bridge.Case):
    def setUp(self):
        super().setUp()
        subprocess.run(["tar", "--extract", "--no-same-owner", "--file", ARCHIVE], cwd=self.folder, check=True)
        write_fixtures.write_route_files(self.folder)
        self.enterContext(mock.patch.dict(os.environ, FIXTURES=str(self.folder)))
        with open(self.folder / "rows", "a") as rows:
            rows.write(NEW_ROW)

    def succeed(self, *arguments):
        done = self.bridge(*arguments)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def output_of(self, routes):
        self.write("out", "")
        self.succeed("run", "--drain", "--strict", routes)
        return (self.folder / "out").read_text()


class Files(Fixtures):
    def assert_messages(self, text):
        """Readers may add metadata of their own; ids, payloads and the stored metadata must be unchanged."""
        stored = [json.loads(line) for line in (self.folder / "messages").read_text().splitlines()]
        read = [json.loads(line) for line in text.splitlines()]
        self.assertEqual(len(read), len(stored))
        for expected, message in zip(stored, read, strict=True):
            self.assertLessEqual(expected.pop("metadata", {}).items(), message.pop("metadata", {}).items())
            self.assertEqual(message, expected)

    def test_files_spools_and_packed_and_encrypted_data_are_read_whole(self):
        routes = sorted(self.folder.glob("read-*.json"))
        self.assertEqual(len(routes), 16)
        for path in routes:
            with self.subTest(path.name):
                self.assert_messages(self.output_of(path))

    def test_positions_checkpoints_and_deduplication_keys_skip_what_was_read(self):
        routes = sorted(self.folder.glob("resume-*.json"))
        self.assertEqual(len(routes), 6)
        for path in routes:
            with self.subTest(path.name):
                self.assertEqual(self.output_of(path), NEW_ROW)

    def test_an_aggregate_continues_from_its_stored_state(self):
        sums = [json.loads(line)["totals"]["sum"] for line in self.output_of("aggregate.json").splitlines()]
        self.assertEqual(sums, [40, 50, 60, 65])

    def test_a_directory_of_parts_gets_no_duplicates(self):
        self.output_of("parts.json")
        parts = sorted(path for path in (self.folder / "parts").iterdir() if not path.name.startswith("."))
        self.assertEqual([path.read_text() for path in parts], ["stored\n"])

    def test_dead_letters_are_shown_as_before_and_replayed(self):
        for number, expected in enumerate(json.loads((self.folder / "letters.json").read_text()), 1):
            shown = json.loads(self.succeed("dlq", "show", number, "--json"))
            self.assertEqual({key: shown[key] for key in expected}, expected)
        self.succeed("dlq", "replay", "replay.json")
        self.assert_messages((self.folder / "out").read_text())

    def test_dead_letters_can_be_edited_and_restored(self):
        for letter in json.loads((self.folder / "letters.json").read_text()):
            self.succeed("dlq", "edit", letter["id"], "--payload", "corrected")
            original = json.loads(self.succeed("dlq", "show", letter["id"], "--original", "--json"))
            self.assertEqual(original["payload_base64"], letter["payload_base64"])
            self.succeed("dlq", "edit", letter["id"], "--restore")
        self.test_dead_letters_are_shown_as_before_and_replayed()


class MongoDb(Fixtures):
    def test_deduplication_keys_skip_what_was_read(self):
        server = self.enterContext(servers.MongoDb())
        client = self.enterContext(pymongo.MongoClient(server.url()))
        client.old.mqb_dedup_r.insert_many(json_util.loads((self.folder / "mongodb-store.json").read_text()))
        os.environ["STORE"] = server.url().replace("/?", "/old?")
        self.assertEqual(self.output_of("mongodb.json"), NEW_ROW)


if __name__ == "__main__":
    bridge.main()
