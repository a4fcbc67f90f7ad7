"""A mongodb output applies changes, and a capture writes Debezium's events."""

import json
import uuid

import bridge
import bson
import mongodb_workload as workload
import pymongo
import servers
from routes import Case, file, route

UNAVAILABLE = "__debezium_unavailable_value"


def message(payload, **metadata):
    """A line of an envelope file. None is a tombstone."""

    def text(value):
        return value if isinstance(value, str) else json.dumps(value)

    if payload is None:
        payload, metadata = "", metadata | {"mqb.kafka.tombstone": "true"}
    return json.dumps({"message_id": uuid.uuid4().hex, "payload": text(payload), "metadata": {k: text(v) for k, v in metadata.items()}})


def change(operation, key, row=None, **more):
    entries = {"operation": operation, "table": "t", "key": {"id": key}} | more
    return message({"id": key} | (row or {}), **{f"postgres.{name}": value for name, value in entries.items()})


def event(code, key, row=None, lsn=None, **headers):
    payload = {"op": code, "after": row and {"id": key} | row, "source": {"connector": "postgresql", "table": "t", "lsn": lsn}}
    return message(payload, key={"id": key}, **{f"__debezium.{name}": value for name, value in headers.items()})


def key_change(old, new, lsn):
    return [event("d", old, lsn=lsn, newkey={"id": new}), event("c", new, {"large": UNAVAILABLE}, lsn, oldkey={"id": old})]


class Changes(Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.MongoDbChanges())
        cls.database = cls.enterClassContext(pymongo.MongoClient(cls.server.url(), w="majority")).d

    def setUp(self):
        super().setUp()
        self.collection = self.database[self.name]

    def apply(self, lines, code=0, **options):
        self.write("in", "\n".join(lines) + "\n")
        return self.drain(file("in", format="envelope_text"), self.server.output(self.name, **options), code)

    def documents(self):
        return list(self.collection.find({}, {"id": 0}).sort("_id"))

    def test_a_mirror_stops_at_a_second_table_for_one_collection(self):
        lines = [change("insert", 1, {"v": schema}, schema=schema, table=self.name) for schema in "ab"]
        self.assertIn("several tables", self.apply(lines, code=1, mirror=True, collection="${metadata:postgres.table}").text)
        self.assertEqual(self.documents(), [{"_id": 1, "v": "a"}])

    def test_a_mirror_warns_of_a_second_schema_in_a_later_run(self):
        for schema in ("public", "shop"):
            lines = [change("insert", 1, {"v": schema}, schema=schema, table=self.name)]
            log = self.apply(lines, mirror=True, collection="${metadata:postgres.table}").text
            self.assertEqual("omits the source's schema" in log, schema == "shop", log)

    def test_the_values_of_a_captured_event_are_decoded(self):
        row = {"id": 1, "at": 1704164645000, "price": "BNI=", "doc": "[1]"}
        encodings = {"id": "plain", "at": "timestamp(3)", "price": "decimal(2)", "doc": "json"}
        lines = [message({"op": "c", "after": row}, key={"id": 1}, **{"cdc.encodings": encodings})]
        self.assertIn("set decode_values: true", self.apply(lines, format="debezium", decode_values=False).text)
        self.assertEqual(self.collection.find_one({}, {"_id": 0}), row)
        self.assertNotIn("of a Debezium event", self.apply(lines, format="debezium").text)
        self.assertEqual(self.documents(), [{"_id": 1, "at": "2024-01-02 03:04:05", "price": 12.34, "doc": [1]}])

    def test_the_placeholder_in_a_flattened_record(self):
        rows = [{"id": 1, "txt": "long"}, {"id": 1, "txt": UNAVAILABLE, "n": 2}]
        lines = [message(row, key={"id": 1}) for row in rows]
        self.assertIn("flattened: true", self.apply(lines, mirror=True).text)
        self.apply(lines, format="debezium", flattened=True)
        self.assertEqual(self.documents(), [{"_id": 1, "txt": "long", "n": 2}])
        self.assertIn("flattened: true", self.apply([message({"schema": None, "payload": rows[1]})], format="connect").text)

    def test_a_tombstone_of_debezium_deletes_if_its_event_is_gone(self):
        self.apply([event("c", 1, {"v": 1}), event("c", 2, {"v": 2}), message(None, key={"id": 1})], format="debezium")
        self.assertEqual(self.documents(), [{"_id": 2, "v": 2}])

    def test_a_tombstone_deletes_only_with_on_delete(self):
        self.collection.insert_many({"_id": key} for key in (1, 2, "3", "a", {"a": 1, "b": 2}, "kept"))
        tombstones = [message(None, key=key) for key in ({"id": 1}, "2", "3", "a", {"b": 2, "a": 1}, {"id": {"$ne": 0}})]
        self.assertIn("set on_delete", json.dumps(self.dead_letters(self.apply(tombstones, format="raw"))))
        self.assertIn("set on_delete", self.apply(tombstones, code=1, mirror=True, on_delete=None).text)
        self.apply([*tombstones, change("delete", 1)], format="raw", on_delete="ignore")
        self.assertEqual(len(self.documents()), 6)
        running = self.apply([*tombstones, message(None), message(None, key={})], format="raw", on_delete="delete")
        self.assertEqual((self.documents(), running.ledgers()["r"]["dead_lettered"]), ([{"_id": "kept"}], 3))
        for reason in ("$ne", "identifies no row", "has no key"):
            self.assertIn(reason, " ".join(letter["error"] for letter in self.dead_letters(running)))

    def test_a_collection_follows_a_compacted_topic(self):
        lines = [message(value and {"id": key, "v": value}, key=key) for key, value in (("a", 1), ("b", 1), ("a", 2), ("b", None))]
        for key in ("id", "${metadata:key}"):
            self.collection.drop()
            self.apply(lines, format="raw", key=key)
            self.assertEqual(self.documents(), [{"_id": "a", "v": 2}])

    def test_a_change_of_the_key_field_moves_the_document(self):
        lines = [change("insert", 1, {"sku": "a"}), change("update", 1, {"sku": "b"}, old_row={"id": 1, "sku": "a"})]
        self.apply(lines, mirror=True, key="sku")
        self.assertEqual(self.documents(), [{"_id": "b", "sku": "b"}])

    def test_an_unchanged_value_survives_updates_key_changes_and_replays(self):
        rows = [
            change("insert", 1, {"large": "x", "v": 1}),
            change("update", 1, {"v": 2}, unchanged=["large"]),
            change("update", 2, {"v": 2}, unchanged=["large"], old_key={"id": 1}),
            change("insert", 1, {"large": "y"}),
        ]
        events = [
            event("r", 1, {"large": "x", "v": 1}),
            event("u", 1, {"large": UNAVAILABLE, "v": 2}),
            event("d", 1, newkey={"id": 2}),
            message(None, key={"id": 1}),
            message({"ts_ms": 1}),
            event("c", 2, {"large": UNAVAILABLE, "v": 2}, oldkey={"id": 1}),
            event("c", 1, {"large": "y"}),
        ]
        for form, lines in (("raw", rows), ("debezium", events)):
            self.collection.drop()
            for first in (0, 1):
                self.apply(lines[first:], format=form, mirror=True)
                self.assertEqual(self.documents(), [{"_id": 1, "large": "y"}, {"_id": 2, "large": "x", "v": 2}])
        self.collection.drop()
        self.assertEqual(self.counts(self.apply(rows[1:2], mirror=True))["rows_with_lost_cells"], 1)

    def test_a_restart_inside_a_key_change_keeps_an_unchanged_value(self):
        self.collection.insert_one({"_id": 1, "large": "x"})
        for line in key_change(1, 2, 7):
            self.apply([line], format="debezium")
        self.assertEqual(self.documents(), [{"_id": 2, "large": "x"}])
        self.assertEqual(self.database.mqb_key_changes.index_information()["saved_at_1"]["expireAfterSeconds"], 7 * 86400)

    def test_repeated_key_changes_keep_each_unchanged_value_with_its_row(self):
        self.collection.insert_many({"_id": key, "large": key} for key in (1, 2))
        swap = key_change(1, 9, 1) + key_change(2, 1, 2) + key_change(9, 2, 3)
        for first in (0, *range(len(swap))):
            self.apply(swap[first:], format="debezium", mirror=True)
            self.assertEqual(self.documents(), [{"_id": 1, "large": 2}, {"_id": 2, "large": 1}], first)

    def test_the_halves_of_key_changes_may_arrive_in_any_order(self):
        self.collection.insert_many({"_id": key, "large": key} for key in range(3))
        deletes, creates = zip(*(key_change(key, key + 10, key) for key in range(3)), strict=True)
        self.apply([creates[0], *deletes, *creates[1:]], format="debezium", mirror=True)
        self.assertEqual(self.documents(), [{"_id": key + 10, "large": key} for key in range(3)])

    def test_an_output_that_may_not_save_key_changes_warns(self):
        self.collection.insert_one({"_id": 1, "large": "x"})
        failure = {"failCommands": ["insert"], "appName": "mqbridge", "errorCode": 13}
        self.database.client.admin.command("configureFailPoint", "failCommand", mode="alwaysOn", data=failure)
        self.addCleanup(self.database.client.admin.command, "configureFailPoint", "failCommand", mode="off")
        self.assertIn("cannot use the collection mqb_key_changes", self.apply(key_change(1, 2, 7), format="debezium", mirror=True).text)
        self.assertEqual(self.documents(), [{"_id": 2, "large": "x"}])

    def test_a_refused_change_stops_a_mirror_and_otherwise_fails_alone(self):
        self.database.create_collection(self.name, validator={"v": {"$ne": 0}})
        for refused in (event("c", 2, {"v": 0}), event("x", 2), event("c", 2, {"$v": 1})):
            self.collection.delete_many({})
            lines = [event("c", 1, {"v": 1}), refused, event("c", 3, {"v": 1})]
            self.assertEqual(self.apply(lines, code=1, format="debezium", mirror=True).ledgers()["r"]["dead_lettered"], 0)
            self.assertEqual(self.collection.distinct("_id"), [1])
            self.assertEqual(self.apply(lines, format="debezium").ledgers()["r"]["dead_lettered"], 1)
            self.assertEqual(self.collection.distinct("_id"), [1, 3])

    def test_a_truncate_is_applied_only_on_request(self):
        for options, left, failed in (({}, 1, 1), ({"on_truncate": "ignore"}, 1, 0), ({"mirror": True}, 0, 0)):
            running = self.apply([event("c", 1, {"v": 1}), event("t", None)], format="debezium", **options)
            self.assertEqual((len(self.documents()), running.ledgers()["r"]["dead_lettered"]), (left, failed))

    def test_changes_keep_their_order_through_a_failure(self):
        failure = {"failCommands": ["delete"], "appName": "mqbridge", "errorCode": 16500}
        self.database.client.admin.command("configureFailPoint", "failCommand", mode={"times": 1}, data=failure)
        lines = [change("insert", 1), change("insert", 2), change("delete", 1), change("delete", 2), change("insert", 1, {"v": 2})]
        self.assertIn("16500", self.apply(lines, mirror=True).text)
        self.assertEqual(self.documents(), [{"_id": 1, "v": 2}])

    def test_the_values_of_a_row_keep_their_digits(self):
        row = '{"v":[1.50,9007199254740993,18446744073709551615,0.12345678901234567890,1e999],"j":{"$date":1}}'
        self.apply([message(row, **{"mysql.operation": "insert", "mysql.key": {"id": 1}})], mirror=True)
        decimals = map(bson.Decimal128, ("18446744073709551615", "0.12345678901234567890", "1e999"))
        self.assertEqual(self.documents(), [{"_id": 1, "v": [1.5, 9007199254740993, *decimals], "j": {"$date": 1}}])
        too_long = message('{"v":' + "1" * 35 + "}", **{"mysql.operation": "insert", "mysql.key": {"id": 2}})
        self.assertIn("make it a string", self.apply([too_long], code=1, mirror=True).text)

    def test_a_collection_is_mirrored_in_each_format(self):
        variants = [({}, {}), ({"deletes": "tombstone"}, {})]
        variants += [({"format": "debezium", "connect_schema": schema}, {"format": "debezium"}) for schema in (False, True)]
        for step in (workload.fill, workload.change):
            step(self.collection)
            for number, (reading, writing) in enumerate(variants):
                name = f"{self.name}_{number}"
                source = self.server.input(self.name, start="earliest", group=name, **reading)
                self.drain(source, self.server.output(name, mirror=True, **writing), require=["effectively_once", "ordered"])
                self.assertEqual(workload.contents(self.database[name]), workload.contents(self.collection), reading)

    def test_a_tombstone_is_redelivered_if_only_its_delete_was_settled(self):
        source = self.server.input(self.name, format="debezium")
        self.collection.insert_one({"_id": "a"})
        self.received(source)
        self.collection.delete_one({})
        refusing = self.server.output("refusing", mirror=True, on_delete=None)
        target = {"switch": {"when": [{"if": "$tombstone", "to": refusing}], "default": file("out", verbatim=True)}}
        self.assertEqual(self.host("--drain", r=route(source, target, batch_size=1, send_window=1)).end(), 1)
        self.assertEqual([json.loads(line)["op"] for line in self.lines()], ["d"])
        deletion, tombstone = self.received(source, "envelope_text")
        self.assertNotEqual(deletion["message_id"], tombstone["message_id"])
        wanted = {"key": r'{"id":"\"a\""}', "cdc.topic": f"d.d.{self.name}", "mqb.kafka.tombstone": "true"}
        self.assertLessEqual(wanted.items(), tombstone["metadata"].items())
        self.assertEqual(self.received(source), [])

    def test_an_update_that_is_too_large_for_its_description_is_delivered(self):
        source = self.server.input(self.name, format="debezium")
        self.collection.insert_one({"_id": 1})
        self.received(source)
        self.collection.update_one({}, {"$set": {"v": b"x" * 8_500_000}})
        steps = {"steps": [{"transform": "[op, updateDescription]"}]}
        self.assertEqual(self.received(source | steps), ['["u",null]'])

    def test_options_without_an_effect_are_refused(self):
        self.assert_refused(
            [
                ("input", {"format": "debezium", "start": None, "consume": "delete"}, "needs a capture"),
                ("input", {"connect_schema": True}, "needs format: debezium"),
                ("output", {"on_delete": "delete"}, "needs format: raw"),
                ("output", {"on_truncate": "delete"}, "needs mirror"),
                ("output", {"mirror": True, "find": "{}"}, "cannot be combined"),
            ]
        )


if __name__ == "__main__":
    bridge.main()
