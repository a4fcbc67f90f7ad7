"""The store mongodb, and lookups in a collection, against mongod."""
import json

import pymongo

import bridge
import routes
import servers
import stateful
from routes import file, numbers, route
from stateful import once, through


class MongoDb(stateful.Shared, routes.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.MongoDb())

    def setUp(self):
        super().setUp()
        self.store = self.server.url().replace("/?", f"/{self.name}?")
        self.db = self.enterContext(pymongo.MongoClient(self.server.url()))[self.name]

    def test_a_crash_of_the_server_loses_no_key(self):
        running = self.host(r=route(through(self.append(numbers(3000)), once(self.store)), file("out"), batch_size=50))
        self.until(self.lines)
        with self.server.down("kill"):
            self.append(numbers(3100))
            self.until_state(running, "reconnecting")
        self.until(lambda: (now := self.status(running))["delivered"] + now["duplicate"] == 6100)
        self.assertEqual((self.lines(), self.db.mqb_dedup_r.count_documents({"value": ""})), (numbers(3100), 3100))

    def test_a_batch_of_lookups_is_one_query(self):
        def ask(collection, ids):
            source = {"mongodb": {"url": self.server.url(), "database": self.name, "collection": collection, "find": '{"n": {"$in": [${payload:id}]}}'}}
            got = self.received(through(self.append(f'{{"id":{n}}}' for n in ids), {"lookup": {"from": source, "into": "c"}}))
            return [row["c"] and row["c"]["_id"] for row in map(json.loads, got)]

        self.db.plain.insert_many({"_id": f"c{n}", "n": n} for n in range(0, 400, 2))
        self.db.odd.insert_many([{"_id": "list", "n": [1, 2]}, {"_id": "double", "n": 3.0}, {"_id": "plain", "n": 4}])
        self.db.command("profile", 2)
        self.assertEqual(ask("plain", [*range(400), 2]), [None if n % 2 else f"c{n}" for n in [*range(400), 2]])
        self.assertLessEqual(self.db.system.profile.count_documents({"command.find": "plain"}), 3)
        self.assertEqual(ask("odd", range(1, 6)), ["list", "list", "double", "plain", None])


if __name__ == "__main__":
    bridge.main()
