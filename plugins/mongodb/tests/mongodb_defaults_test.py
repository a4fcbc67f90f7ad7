"""The defaults of mongodb, and where its input starts."""

import bridge
import pymongo
import servers
from database_options import Case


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


if __name__ == "__main__":
    bridge.main()
