"""mongodb stores declared types, and its lookups are cached by their filters."""

import datetime
import json
import unittest
import uuid

import bridge
import bson
import pymongo
import servers
from routes import Case, file

TIME = datetime.datetime(2026, 1, 31, 10, 0, 0, 500_000, tzinfo=datetime.UTC)
TEXT = "2026-01-31T11:00:00.5+01:00"


class WithServer(Case):
    def setUp(self):
        super().setUp()
        client = self.enterContext(pymongo.MongoClient(self.server.url(), w="majority", uuidRepresentation="standard", tz_aware=True))
        self.collection = client.d[self.name]

    def endpoint(self, **options):
        return {"mongodb": {"url": self.server.url(), "database": "d", "collection": self.name} | options}


def setUpModule():
    WithServer.server = unittest.enterModuleContext(servers.MongoDb())


class Types(WithServer):
    def store(self, documents, steps, **options):
        self.collection.drop()
        lines = [one if isinstance(one, str) else json.dumps(one) for one in documents]
        self.running = self.send(lines, self.endpoint(**options), steps=steps)
        return list(self.collection.find())

    def test_each_declared_type_becomes_its_bson_type(self):
        identity = uuid.uuid4()
        rows = {
            "ts": ("timestamp", TEXT, TIME),
            "counted": ("timestamp(ms) as ms", int(TIME.timestamp() * 1000), TIME),
            "local": ("local_timestamp", "2026-01-31T10:00:00.5", TIME),
            "in_utc": ("timestamp as utc", "2026-01-31 10:00:00.5", TIME),
            "day": ("date", "2026-01-31", TIME.replace(hour=0, microsecond=0)),
            "wrapped": ("timestamp", {"$date": TEXT}, TIME),
            "endless": ("timestamp", "infinity", "infinity"),
            "nothing": ("timestamp", None, None),
            "small": ("int32", "-7", -7),
            "large": ("int64", 7, bson.Int64(7)),
            "whole": ("int32", 70.0, 70),
            "zero": ("uint8", 0, 0),
            "real": ("double", 20, 20.0),
            "price": ("decimal(9,2)", "19.90", bson.Decimal128("19.90")),
            "bytes": ("binary", "AAE=", b"\0\1"),
            "uuid": ("uuid", str(identity), identity),
            "lines": ([{"at": "timestamp"}], [{"at": TEXT, "other": TEXT}], [{"at": TIME, "other": TEXT}]),
        }
        (stored,) = self.store([{name: row[1] for name, row in rows.items()}], [{"types": {name: row[0] for name, row in rows.items()}}])
        self.assertEqual(
            {name: (type(stored[name]), stored[name]) for name in rows}, {name: (type(row[2]), row[2]) for name, row in rows.items()}
        )
        self.assertNotIn("has no effect", self.running.text)

    def test_types_do_not_change_the_id(self):
        steps = [{"types": {"ts": "timestamp", "_id": "timestamp"}}]
        for options, identity in (({"key": "${payload:machine}-${payload:ts}"}, f"m-{TEXT}"), ({"key": "ts"}, TEXT), ({}, TEXT)):
            for more in ({}, {"on_duplicate": "ignore"}):
                with self.subTest(options | more):
                    document = {"machine": "m", "ts": TEXT} | ({} if options else {"_id": TEXT})
                    self.assertEqual(self.store([document], steps, **options, **more), [{"_id": identity, "machine": "m", "ts": TIME}])

    def test_an_encoded_id_is_not_decoded(self):
        count = int(TIME.timestamp() * 1000)
        steps = [{"types": {"_id": "timestamp(ms) as ms", "ts": "timestamp(ms) as ms"}}]
        self.assertEqual(self.store([{"ts": count, "_id": count}], steps), [{"_id": count, "ts": TIME}])

    def test_a_parsed_date_is_stored_as_a_date(self):
        steps = [{"transform": '{_id: 1, day: parseDate(day, "%d.%m.%Y")}'}, {"types": {"day": "timestamp"}}]
        self.assertEqual(self.store([{"day": "31.01.2026"}], steps), [{"_id": 1, "day": TIME.replace(hour=0, microsecond=0)}])

    def test_a_value_that_does_not_fit_fails_alone(self):
        bad = [{"ts": "soon"}, {"ts": "2026-01-31T10:00:00"}, {"ts": 5}, {"n": 128}, {"n": 1.5}, {"d": "x"}, {"u": "1"}]
        steps = [{"types": {"ts": "timestamp", "n": "int8", "d": "decimal", "u": "uuid"}}]
        self.assertEqual(self.store([*bad, {"_id": 1, "n": -128}], steps), [{"_id": 1, "n": -128}])
        self.assertEqual(self.running.ledgers()["r"]["dead_lettered"], len(bad))
        letters = self.bridge("dlq", "list", "--json", "--state-dir", self.running.state)
        for text in ("is not an ISO 8601 time", "has no offset", "name its unit", "does not fit its type int8"):
            self.assertIn(text, letters.stdout, letters.stderr)

    def test_removing_the_types_keeps_the_json_values(self):
        steps = [{"types": {"ts": "timestamp"}}, {"metadata": {"remove": ["mqb.types"]}}]
        self.assertEqual(self.store([{"_id": 1, "ts": TEXT}], steps), [{"_id": 1, "ts": TEXT}])


class LookupCache(WithServer):
    def test_a_filter_is_sent_once_for_each_value(self):
        self.collection.insert_many([{"_id": 7, "name": "number"}, {"_id": "7", "name": "text"}])
        self.collection.database.command("profile", 2)
        self.addCleanup(self.collection.database.command, "profile", 0)
        step = {"lookup": {"from": self.endpoint(find='{"_id": {"$eq": ${expr:c}}}'), "into": "customer", "cache_ttl": "1h"}}
        self.send([json.dumps({"id": n, "c": key}) for n, key in enumerate([7, "7"] * 3)], file("out"), steps=[step], batch_size=1)
        self.assertEqual([json.loads(line)["customer"]["name"] for line in self.lines()], ["number", "text"] * 3)
        self.assertEqual(self.collection.database.system.profile.count_documents({"command.find": self.name}), 2)


if __name__ == "__main__":
    bridge.main()
