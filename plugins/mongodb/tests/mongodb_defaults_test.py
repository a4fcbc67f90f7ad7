"""The defaults of mongodb, and where its input starts."""

import json

import bridge
import pymongo
import servers
from bson import Decimal128
from database_options import Case
from routes import file, route


class Defaults(Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.MongoDb())

    def setUp(self):
        super().setUp()
        self.database = self.enterContext(pymongo.MongoClient(self.server.url(), w="majority")).d
        self.collection = self.database.create_collection(self.name)

    def endpoint(self, **options):
        return {"mongodb": {"url": self.server.url(), "database": "d", "collection": self.name} | options}

    def insert(self, number):
        self.collection.insert_one({"_id": number})
        return {"_id": number}

    def test_names_and_defaults(self):
        unnamed = {"mongodb": {"url": self.server.url(), "database": "d"}}
        inputs = [
            (self.endpoint(), {"group": "r"}),
            (self.endpoint(start="latest", resume=False), {"group": None, "start": "latest"}),
            (self.endpoint(consume="delete"), {"group": None}),
            (unnamed, "collection"),
            (self.endpoint(start="latest", consume="snapshot"), "cannot be combined with consume"),
        ]
        self.assert_defaults("input", inputs)
        outputs = [
            (self.endpoint(), {"format": "raw", "on_delete": None}),
            (self.endpoint(key="id"), {"key": "id", "on_delete": "delete"}),
            (self.endpoint(key="id", format="envelope"), {"on_delete": None}),
            (self.endpoint(key="id", on_duplicate="ignore"), {"on_delete": None}),
            (self.endpoint(mirror=True), {"on_delete": "delete"}),
            (self.endpoint(ttl="1h"), "created_at"),
        ]
        self.assert_defaults("output", outputs)

    def test_the_input_saves_its_position(self):
        self.assert_reads_all_once(self.endpoint(), self.insert)

    def test_a_capture_takes_the_snapshot_that_it_omitted(self):
        self.assert_takes_omitted_snapshot(self.endpoint, self.insert)

    def test_messages_merge_only_by_a_declared_key(self):
        events = [{"id": 7, "state": "created"}, {"id": 7, "state": "paid"}]
        for options, expected in (({}, events), ({"key": "id"}, events[1:])):
            self.collection.delete_many({})
            self.store(events, self.endpoint(**options))
            self.assertCountEqual(self.collection.find({}, {"_id": False}), expected)

    def test_an_output_behind_a_capture_applies_its_changes(self):
        self.collection.insert_many([{"_id": 1}, {"_id": 2}])
        path = self.route_file(self.endpoint(), self.endpoint(collection="copy"))
        self.run_file(path)
        self.collection.replace_one({"_id": 1}, {"v": 5})
        self.collection.delete_one({"_id": 2})
        self.run_file(path)
        self.assertEqual(list(self.database["copy"].find()), [{"_id": 1, "v": 5}])

    def test_a_message_with_a_correlation_id_is_stored_as_its_document(self):
        envelope = {"message_id": 1, "metadata": {"correlation_id": "a", "reply_to": "b"}, "payload": '{"n":1}'}
        self.drain(file(self.write("in", json.dumps(envelope) + "\n"), format="envelope_text"), self.endpoint())
        self.assertEqual(list(self.collection.find({}, {"_id": False})), [{"n": 1}])

    def test_a_number_that_a_double_would_change_is_a_decimal_or_fails(self):
        decimals = ["12345678901234567.89", "9007199254740993.0", "1e-400", "1e400", "1" + "0" * 21 + "1"]
        doubles = ["0.1", "19.90", "1e23", "5e-324", "0.30000000000000004", "1234567890123456774144.0"]
        texts = [*decimals, *doubles, "0." + "1" * 35, "1e7000"]
        lines = "".join(f'{{"_id":{number},"v":{text}}}\n' for number, text in enumerate(texts))
        for options in ({}, {"key": "_id"}):
            self.collection.delete_many({})
            running = self.host("--drain", r=route(file(self.write("in", lines)), self.endpoint(**options)))
            code = running.end()
            stored = [document["v"] for document in self.collection.find().sort("_id")]
            self.assertEqual(stored, [*map(Decimal128, decimals), *map(float, doubles)])
            self.assertEqual(code, 3, running.text)
            self.assertEqual(["BSON decimal" in letter["error"] for letter in self.dead_letters(running)], [True, True])

    def test_an_envelope_returns_a_long_number_unchanged(self):
        payload = '{"v":12345678901234567.89}'
        self.send([payload], self.endpoint(format="envelope_json"))
        self.assertEqual(self.received(self.endpoint(consume="delete")), [payload])

    def test_reading_leaves_a_collection_with_the_fields_of_a_queue_unchanged(self):
        documents = [{"_id": 1, "locked_until": 2**40, "claim_token": "t"}, {"_id": 2}]
        self.collection.insert_many(documents)
        done = self.bridge("transfer", f"{self.server.url()}&database=d&collection={self.name}", "out.jsonl", "--drain")
        self.assertEqual([json.loads(line) for line in self.lines("out.jsonl")], documents, done.stderr)
        self.assertEqual((list(self.collection.find()), list(self.collection.index_information())), (documents, ["_id_"]))
        self.assertNotIn("mqb_cursors_" + self.name, self.database.list_collection_names())

    def test_a_check_creates_no_index_that_deletes_documents(self):
        done = self.check({"static": "x"}, self.endpoint(ttl="1h", format="envelope"), "--connect")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(list(self.collection.index_information()), ["_id_"])

    def test_a_route_that_requires_at_least_once_reports_a_collection_that_discards(self):
        self.collection.create_index("at", expireAfterSeconds=60)
        self.database.create_collection(self.name + "c", capped=True, size=4096)
        for name, limit in ((self.name, "has expireAfterSeconds"), (self.name + "c", "is capped")):
            self.assertIn(limit, self.send(["{}"], self.endpoint(collection=name), require=["at_least_once"]).text)


if __name__ == "__main__":
    bridge.main()
