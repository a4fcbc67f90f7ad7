"""Captures of a sharded collection, and outputs to one."""

import json
import os
import random
from typing import Any

import bridge
import pymongo
import routes
import servers
from routes import LONG, route

Options = dict[str, Any]
REGIONS = ("de", "eu", "jp", "uk", "us")  # the first two start on the shard "a"
needs_upsert_by_id = routes.only_newest(servers.MongoDb)


class Sharded(routes.Case):
    @classmethod
    def setUpClass(cls) -> None:
        cls.server = cls.enterClassContext(servers.ShardedMongoDb())
        cls.client = cls.enterClassContext(pymongo.MongoClient(cls.server.url(), w="majority"))
        cls.client.admin.command("enableSharding", "d")

    def sharded(self, name: str) -> Any:
        collection = self.client.d[name]
        self.client.admin.command("shardCollection", collection.full_name, key={"region": 1})
        self.client.admin.command("split", collection.full_name, middle={"region": "f"})
        self.move_chunk(collection, "de", "a")
        self.move_chunk(collection, "us", "b")
        return collection

    def move_chunk(self, collection: Any, region: str, shard: str) -> None:
        self.client.admin.command("moveChunk", collection.full_name, find={"region": region}, to=shard, _waitForDelete=True)

    def endpoint(self, collection: Any, **options: Any) -> Options:
        return {"mongodb": {"url": self.server.url(), "database": "d", "collection": collection.name} | options}

    def contents(self, collection: Any, **query: Any) -> list[Options]:
        return sorted(collection.find(query), key=lambda document: document["_id"])

    def set_region(self, collection: Any, number: int, old: str | None, new: str, **options: Any) -> None:
        self.assertEqual(collection.update_one({"_id": number, "region": old}, {"$set": {"region": new}}, **options).modified_count, 1)

    def move_in_transaction(self, collection: Any, number: int, old: str | None, new: str, neighbour: Options) -> None:
        """It first updates `neighbour`. The driver repeats the transaction after a transient error."""

        def write(session: Any) -> None:
            collection.update_one(neighbour, {"$inc": {"v": 1}}, session=session)
            self.set_region(collection, number, old, new, session=session)

        with self.client.start_session() as session:
            session.with_transaction(write)

    def move_in_transactions(self, collection: Any) -> None:
        """The shard with fewer operations in the transaction reports its half of the move first."""
        for number, old, new, neighbour in ((1, "eu", "us", 0), (2, "eu", "us", 0), (8, "us", "eu", 9)):
            self.move_in_transaction(collection, number, old, new, {"_id": neighbour, "region": old})

    def filled(self) -> Any:
        source = self.sharded(self.name)
        source.insert_many([{"_id": number, "region": "eu" if number < 8 else "us"} for number in range(10)])
        return source

    def test_a_copy_follows_changes_of_the_shard_key(self) -> None:
        source = self.filled()
        copies = [(self.client.d[f"{self.name}_{n}"], query) for n, query in enumerate(({}, {"region": {"$ne": "de"}}))]
        ends = [
            (self.endpoint(source, group=copy.name, **({"receive_query": json.dumps(query)} if query else {})), self.endpoint(copy))
            for copy, query in copies
        ]
        definitions = {f"r{n}": route(*pair) for n, pair in enumerate(ends)}
        self.assert_ended(self.host("--drain", **definitions))
        self.move_in_transactions(source)
        self.set_region(source, 3, "eu", "de")
        self.set_region(source, 4, "eu", "us")
        source.delete_one({"_id": 5})
        if servers.MongoDb.is_newest:  # 4.2 requires the shard key in each document
            source.insert_one({"_id": 10})
            self.move_in_transaction(source, 10, None, "us", {"_id": 0, "region": "eu"})
        self.assert_ended(self.host("--drain", **definitions))
        for copy, query in copies:
            self.assertEqual(self.contents(copy), self.contents(source, **query))

    def test_only_a_real_delete_is_delivered_as_one(self) -> None:
        source = self.filled()
        self.drain(self.endpoint(source), None)
        self.move_in_transactions(source)
        source.delete_one({"_id": 5})
        source.insert_one({"_id": 5, "region": "eu"})
        rows = self.received(self.endpoint(source), "envelope_json")
        self.assertEqual([row["payload"]["_id"] for row in rows if row["metadata"]["mongodb.operation"] == "delete"], [5])

    @needs_upsert_by_id
    def test_an_output_moves_a_document_to_another_shard(self) -> None:
        target = self.sharded(self.name)
        rows = [{"id": number, "region": region} for region in ("eu", "de", "us", "eu") for number in range(3)]
        running = self.send(map(json.dumps, rows), self.endpoint(target, key="id"))
        self.assert_delivered(running.ledgers()["r"], len(rows))
        self.assertEqual(self.contents(target), [{"_id": row["id"]} | row for row in rows[-3:]])

    def test_an_output_stops_if_the_server_cannot_change_a_shard_key(self) -> None:
        target = self.sharded(self.name)
        target.insert_one({"_id": 1, "region": "eu"})
        output = self.endpoint(target, key="id", url=self.server.url() + "&retryWrites=false")
        running = self.send(['{"id":1,"region":"us"}'], output, code=1)
        self.assertIn("remove retryWrites=false" if servers.MongoDb.is_newest else "needs MongoDB 7.1", running.text)
        self.assertEqual(running.ledgers()["r"]["dead_lettered"], 0)

    def change(self, chance: random.Random, source: Any, regions: dict[int, str], session: Any = None) -> None:
        """One random write. `regions` has the shard key of each document."""
        number, region = chance.randrange(30), chance.choice(REGIONS)
        key = {"_id": number, "region": regions.get(number)}
        kind = chance.choice(("update", "replace", "move", "move", "delete")) if number in regions else "insert"
        if kind == "insert":
            source.insert_one({"_id": number, "region": region, "v": chance.random()}, session=session)
        elif kind == "update":
            region = regions[number]
            source.update_one(key, {"$set": {"v": chance.random()}}, session=session)
        elif kind == "replace":
            source.replace_one(key, {"region": region, "v": chance.random()}, session=session)
        elif kind == "move":
            source.update_one(key, {"$set": {"region": region}}, session=session)
        regions[number] = region
        if kind == "delete":
            source.delete_one(key, session=session)
            del regions[number]

    def change_in_transaction(self, chance: random.Random, source: Any, regions: dict[int, str]) -> dict[int, str]:
        """Returns the new `regions`. The driver repeats a transaction that fails after a chunk has moved."""
        seed = chance.random()

        def write(session: Any) -> dict[int, str]:
            attempt, changed = random.Random(seed), dict(regions)
            for _ in range(attempt.randint(2, 5)):
                self.change(attempt, source, changed, session)
            return changed

        with self.client.start_session() as session:
            return dict(session.with_transaction(write))

    def copy_under_random_changes(self, seed: int) -> None:
        chance, name = random.Random(seed), f"{self.name}_{seed}"
        source = self.sharded(name)
        copy = self.sharded(f"{name}_copy") if seed % 2 and servers.MongoDb.is_newest else self.client.d[f"{name}_copy"]
        regions: dict[int, str] = {}
        for _ in range(20):
            self.change(chance, source, regions)
        definition = route(self.endpoint(source), self.endpoint(copy), batch_size=chance.choice((1, 5, 100)))
        for _ in range(6 if LONG else 2):
            running = self.host(r=definition)
            steps = ["write"] * 12 + ["transaction"] * 6 + ["chunk", "progress"]
            chance.shuffle(steps)
            for step in steps:
                if step == "write":
                    self.change(chance, source, regions)
                elif step == "transaction":
                    regions = self.change_in_transaction(chance, source, regions)
                elif step == "chunk":
                    self.move_chunk(source, chance.choice(REGIONS), chance.choice("ab"))
                else:
                    source.insert_one({"_id": -1 - source.count_documents({"_id": {"$lt": 0}}), "region": "de"})
                    self.until(lambda running=running: self.status(running).get("delivered"))
            self.assertEqual(self.status(running)["dead_lettered"], 0)
            running.close()
        self.assert_ended(last := self.host("--drain", r=definition))
        self.assertEqual((self.contents(copy), last.ledgers()["r"]["dead_lettered"]), (self.contents(source), 0))

    def test_a_copy_equals_its_source_after_random_changes_and_kills(self) -> None:
        first = int(os.environ.get("MQB_SEED", "1"))
        for seed in range(first, first + (20 if LONG else 1)):
            with self.subTest(seed=seed):
                self.copy_under_random_changes(seed)


if __name__ == "__main__":
    bridge.main()
