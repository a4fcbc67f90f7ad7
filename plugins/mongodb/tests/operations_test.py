"""A captured change keeps its operation on the way through a filter and into an output."""

import json
import unittest

import bridge
import bson
import databases
import pymongo
import servers
from database_options import Case
from routes import LONG, file

BINLOG = "--log-bin=HOME/data/bin --binlog-format=ROW --binlog-row-metadata=FULL --server-id=1"
PAID = [{"filter": "state == 'paid'"}]
FIRST_ROWS = "INSERT INTO {t} VALUES (1, 'paid'), (2, 'paid'), (3, 'paid'), (4, 'new'), (5, 'paid')"
CHANGES = (
    "DELETE FROM {t} WHERE id = 1",
    "UPDATE {t} SET state = 'refunded' WHERE id = 2",
    "UPDATE {t} SET state = 'paid' WHERE id = 4",
    "UPDATE {t} SET id = 6, state = 'refunded' WHERE id = 5",
)
KEPT = [(3, "paid"), (4, "paid")]
only_long = unittest.skipUnless(LONG, "runs with MQB_LONG=1")


def change(operation, key, state=None, table="t"):
    metadata = {"postgres.operation": operation, "postgres.table": table, "postgres.key": json.dumps({"id": key})}
    return {"payload": json.dumps({"id": key} | ({"state": state} if state else {})), "metadata": metadata}


class Operations(Case):
    @classmethod
    def setUpClass(cls):
        cls.postgres = cls.enterClassContext(databases.Postgres())
        cls.sqlite = cls.enterClassContext(databases.Sqlite())
        cls.mongodb = cls.enterClassContext(servers.MongoDb())
        cls.documents = cls.enterClassContext(pymongo.MongoClient(cls.mongodb.url(), w="majority")).d

    def setUp(self):
        super().setUp()
        self.sqlite.sql(f"CREATE TABLE {self.name} (id INTEGER PRIMARY KEY, state TEXT)")
        self.copy = self.sqlite.table(self.name, key="id")

    def copied_rows(self):
        return self.sqlite.sql(f"SELECT * FROM {self.name} ORDER BY id")

    def capture(self, **options):
        return {"postgres_cdc": {"url": self.postgres.url(), "tables": [self.name]} | options}

    def collection(self, name=None, **options):
        return {"mongodb": {"url": self.mongodb.url(), "database": "d", "collection": name or self.name} | options}

    def follow(self, server, source, target, key="PRIMARY KEY", changes=CHANGES, **options):
        """Drains the route after the first rows, and again after the changes."""
        server.sql(f"CREATE TABLE {self.name} (id int {key}, state text)", FIRST_ROWS.format(t=self.name))
        if not key:
            server.sql(f"ALTER TABLE {self.name} REPLICA IDENTITY FULL")
        path = self.route_file(source, target, self.name, **options)
        self.run_file(path)
        server.sql(*(statement.format(t=self.name) for statement in changes))
        return self.run_file(path)

    def follow_documents(self, source, target, **options):
        collection = self.documents[self.name]
        collection.insert_many({"_id": n, "state": "new" if n == 4 else "paid"} for n in range(1, 6))
        path = self.route_file(source, target, **options)
        self.run_file(path)
        collection.delete_one({"_id": 1})
        collection.update_one({"_id": 2}, {"$set": {"state": "refunded"}})
        collection.update_one({"_id": 4}, {"$set": {"state": "paid"}})
        collection.replace_one({"_id": 5}, {"state": "refunded"})
        self.run_file(path)
        return [(document["_id"], document["state"]) for document in self.documents[self.name + "c"].find().sort("_id")]

    def replay(self, changes, target, code=0, **options):
        """The changes come from a broker or a file, so `check` cannot know of them."""
        self.write("in", "".join(json.dumps(one | {"message_id": number}) + "\n" for number, one in enumerate(changes, 1)))
        return self.drain(file("in", format="envelope_text"), target, code, **options)

    def test_a_filtered_table_loses_the_rows_that_stop_matching(self):
        self.follow(self.postgres, self.capture(), self.copy, steps=PAID)
        self.assertEqual(self.copied_rows(), KEPT)

    @only_long
    def test_a_filtered_copy_of_mysql_does_too(self):
        server = self.enterContext(databases.MariaDb(BINLOG))
        self.follow(server, {"mysql_cdc": {"url": server.url(), "tables": [self.name]}}, self.copy, steps=PAID)
        self.assertEqual(self.copied_rows(), KEPT)

    @only_long
    def test_a_filtered_mirror_of_a_table_without_a_key_does_too(self):
        target = self.postgres.table("m" + self.name, mirror=True, create=True)
        self.follow(self.postgres, self.capture(), target, key="", steps=PAID)
        self.assertEqual(self.postgres.sql(f"SELECT * FROM m{self.name} ORDER BY id"), KEPT)

    def test_a_filter_of_debezium_events_does_too(self):
        target = self.sqlite.table(self.name, key="id", format="debezium")
        self.follow(self.postgres, self.capture(format="debezium"), target, steps=[{"filter": "after.state == 'paid'"}])
        self.assertEqual(self.copied_rows(), KEPT)

    @only_long
    def test_a_row_leaves_the_copy_if_its_new_key_is_excluded(self):
        target = self.sqlite.table(self.name, key="id", format="debezium")
        self.follow(self.postgres, self.capture(format="debezium"), target, steps=[{"filter": "after.id in [1, 3, 5]"}])
        self.assertEqual(self.copied_rows(), [(3, "paid")])

    @only_long
    def test_a_filtered_collection_does_too(self):
        self.assertEqual(self.follow_documents(self.collection(), self.collection(self.name + "c"), steps=PAID), KEPT)

    def test_a_collection_that_a_query_selects_does_too(self):
        source = self.collection(receive_query='{"state": "paid"}')
        self.assertEqual(self.follow_documents(source, self.collection(self.name + "c")), KEPT)

    @only_long
    def test_a_query_of_ids_deletes_no_document_of_another_route(self):
        self.documents[self.name + "c"].insert_one({"_id": 5, "state": "other"})
        source = self.collection(receive_query='{"_id": {"$lt": 5}, "state": "paid"}')
        self.assertEqual(self.follow_documents(source, self.collection(self.name + "c")), [*KEPT, (5, "other")])

    def test_a_filter_deletes_no_row_that_its_key_or_metadata_excludes(self):
        changes = [change("delete", 1), change("update", 2, "refunded"), change("delete", 3, table="u"), change("update", 4, "new", "u")]
        for condition, left in (
            ("meta['postgres.table'] == 't' and state == 'paid'", [3, 4]),
            ("not (meta['postgres.table'] != 't' or id == 1 or state != 'paid')", [1, 3, 4]),
            ("meta['postgres.operation'] != 'delete' and state == 'paid'", [1, 2, 3, 4]),
            ("meta['postgres.operation'] == 'insert' and state == 'paid'", [1, 2, 3, 4]),
            ("id > 10", [1, 2, 3, 4]),
        ):
            with self.subTest(condition):
                self.sqlite.sql(f"REPLACE INTO {self.name} VALUES (1, 'paid'), (2, 'paid'), (3, 'paid'), (4, 'paid')")
                self.replay(changes, self.copy, steps=[{"filter": condition}])
                self.assertEqual(self.copied_rows(), [(key, "paid") for key in left])

    def test_a_filter_in_another_branch_turns_nothing_into_a_delete(self):
        log = file("out", format="envelope_text") | {"steps": PAID}
        self.replay([change("update", 1, "new"), change("delete", 2)], {"fanout": [self.copy, log]})
        self.assertEqual((self.copied_rows(), self.lines()), ([(1, "new")], []))

    def test_branches_that_fill_one_table_delete_no_row_of_each_other(self):
        branches = [self.copy | {"steps": [{"filter": f"state == '{state}'"}]} for state in ("paid", "sent")]
        running = self.replay([change("insert", 1, "paid"), change("update", 1, "sent")], {"fanout": branches}, code=3)
        self.assertIn("another route or branch", self.dead_letters(running)[0]["error"])
        self.assertEqual([key for key, _ in self.copied_rows()], [1])

    def test_check_refuses_routes_that_would_delete_each_others_rows(self):
        def check(text, first, second):
            routes = {name: {"output": self.copy} | route for name, route in (("a", first), ("b", second))}
            self.assert_check(self.write("two.json", json.dumps({"routes": routes})), text)

        def filtered(condition):
            return {"input": self.capture(), "steps": [{"filter": condition}]}

        refusal = "would delete the rows that the route b keeps"
        check(refusal, filtered("state == 'paid'"), filtered("state == 'sent'"))
        check(refusal, *({"input": self.collection(receive_query=json.dumps({"state": state}))} for state in ("paid", "sent")))
        check(None, filtered("id < 5 and state == 'paid'"), filtered("id >= 5"))

    def test_a_filter_deletes_no_row_that_it_cannot_judge(self):
        def event(**after):
            return {"payload": json.dumps({"op": "u", "before": {"id": 1, "state": "paid"}, "after": {"id": 1} | after, "source": {}})}

        omitting = change("update", 1)
        omitting["metadata"]["postgres.unchanged"] = '["state"]'
        events = self.sqlite.table(self.name, key="id", format="debezium")
        self.sqlite.sql(f"INSERT INTO {self.name} VALUES (1, 'paid')")
        for update, target, steps in (
            (event(state="paid"), events, [{"filter": "before.state != after.state"}]),
            (event(state="__debezium_unavailable_value"), events, [{"filter": "after.state == 'paid'"}]),
            (omitting, self.copy, PAID),
            (change("update", 1, "new"), self.copy, [*PAID, {"metadata": {"remove": ["postgres.operation"]}}]),
        ):
            with self.subTest(steps):
                self.replay([update], target, steps=steps)
                self.assertEqual(self.copied_rows(), [(1, "paid")])

    def test_check_refuses_an_output_that_cannot_represent_a_delete(self):
        files = [{"file": {"path": "out." + extension}} for extension in ("jsonl", "csv")]
        keyed = self.sqlite.table(self.name, key="id", on_removed_field="clear")
        for source in (self.capture(), self.collection(), {"mysql_cdc": {"url": "mysql://u@127.0.0.1/d", "tables": ["t"]}}):
            for target in (*files, {"fanout": [keyed, self.sqlite.table("plain")]}):
                with self.subTest(source=source, target=target):
                    self.assert_check(self.route_file(source, target), "format: debezium")
        self.assert_check(self.route_file(self.capture(), self.sqlite.table("plain")), "set key or mirror: true")

    def test_check_accepts_a_route_that_says_what_a_delete_means(self):
        target = {"file": {"path": "out.jsonl"}}
        for step in (
            {"filter": "meta['postgres.operation'] != 'delete' and state == 'paid'"},
            {"metadata": {"remove": ["postgres.*"]}},
            {"transform": {"expression": "merge($root, {op: meta['postgres.operation']})"}},
        ):
            self.assert_check(self.route_file(self.capture(), target, steps=[step]))
        self.assert_check(self.route_file(self.capture(consume="snapshot"), target))

    def test_check_refuses_a_filter_that_would_hide_deletes_from_a_reader(self):
        self.assert_check(self.route_file(self.capture(), file("out", format="envelope"), steps=PAID), "test the operation")

    def test_check_refuses_a_filter_that_would_hide_deletes_among_change_events(self):
        log, paid = file("out", format="envelope"), "after.state == 'paid'"
        mysql = {"mysql_cdc": {"url": "mysql://u@127.0.0.1/d", "tables": ["t"], "format": "debezium"}}
        for source, condition, advice in (
            (self.capture(format="debezium"), paid, '$tombstone or op in ["d", "t"] or'),
            (mysql, "payload." + paid, "$tombstone or payload.op in"),
            (self.collection(format="debezium"), "after != null", "$tombstone or op in"),
            (self.collection(format="change_event"), "fullDocument.state == 'paid'", "$tombstone or operationType in"),
        ):
            with self.subTest(source=source, condition=condition):
                self.assert_check(self.route_file(source, log, steps=[{"filter": condition}]), advice)
        for conditions in (["$tombstone or op in ['d', 't'] or " + paid], ["op == 'c'", paid], ["before.state != after.state"]):
            steps = [{"filter": condition} for condition in conditions]
            self.assert_check(self.route_file(self.capture(format="debezium"), log, steps=steps))
        self.assert_check(self.route_file(self.capture(format="debezium", consume="snapshot"), log, steps=[{"filter": paid}]))

    def test_a_delete_that_check_cannot_foresee_fails(self):
        changes = [change("insert", 1, "paid"), change("delete", 1), change("truncate", 1)]
        for target in (file("out", format="jsonl"), self.sqlite.table(self.name)):
            errors = [letter["error"] for letter in self.dead_letters(self.replay(changes, target, code=3))]
            self.assertEqual(["format: debezium" in error for error in errors], [True, True])
        self.assertEqual((len(self.lines()), self.copied_rows()), (1, [(1, "paid")]))

    @only_long
    def test_a_file_records_debezium_events_without_tombstones(self):
        events = self.follow(self.postgres, self.capture(format="debezium"), file("out", format="jsonl"), changes=CHANGES[:2])
        self.assertEqual([event["op"] for event in events], ["d", "u"])

    def test_two_tables_do_not_overwrite_each_other_in_one_collection(self):
        running = self.replay([change("insert", 1, "a"), change("insert", 1, "b", "u")], self.collection(key="id"), code=3)
        self.assertIn("several tables", self.dead_letters(running)[0]["error"])
        self.assertEqual(self.documents[self.name].distinct("state"), ["a"])

    def test_two_tables_share_an_sql_table_only_under_one_name(self):
        changes = [change("insert", 1, "a"), change("insert", 1, "b", "u")]
        running = self.replay(changes, self.copy, code=3)
        self.assertIn("cdc.table", self.dead_letters(running)[0]["error"])
        self.assertEqual(self.copied_rows(), [(1, "a")])
        shards = [change("insert", 2, "b"), change("insert", 3, "c", "u")]
        self.replay(shards, self.copy, steps=[{"metadata": {"set": {"cdc.schema": "all", "cdc.table": "all"}}}])
        self.assertEqual(self.copied_rows(), [(1, "a"), (2, "b"), (3, "c")])

    def test_a_removed_field_becomes_null(self):
        collection = self.documents[self.name]
        collection.insert_many({"_id": n, "name": "a", "phone": "123"} for n in (1, 2, 3))
        copies = [
            (self.postgres, {}, {"key": "_id"}),
            (self.postgres, {}, {"key": "_id", "mirror": True}),
            (self.sqlite, {"format": "debezium"}, {"format": "debezium"}),
        ]
        logs = []

        def drain(number, server, source, target):
            table = f"{self.name}{number}"
            path = self.route_file(self.collection(**source), server.table(table, create=True, **target), table)
            done = self.bridge("run", path, "--drain", "--state-dir", table)
            self.assertEqual(done.returncode, 0, done.stderr)
            logs.append(done.stderr)
            return table

        for number, (server, source, target) in enumerate(copies):
            table = drain(number, server, source, target)
            server.sql(f"ALTER TABLE {table} ADD own text DEFAULT 'new'", f"UPDATE {table} SET own = 'kept'")
        collection.update_one({"_id": 1}, {"$unset": {"phone": ""}})
        collection.replace_one({"_id": 2}, {"name": "b"})
        for number, (server, source, target) in enumerate(copies):
            with self.subTest(target):
                rows = server.sql(f"SELECT name, phone, own FROM {drain(number, server, source, target)} ORDER BY _id")
                self.assertEqual(rows, [("a", None, "kept"), ("b", None, "kept"), ("a", "123", "kept")])
        self.assertNotIn("as input a capture", "".join(logs))

    def test_a_route_into_an_existing_table_chooses_what_a_removed_field_means(self):
        collection = self.documents[self.name]
        collection.insert_one({"_id": 1, "name": "a", "phone": "123"})
        choices = [
            ({}, {"on_removed_field": "clear"}, 0, ("b", None, None)),
            ({}, {"on_removed_field": "keep"}, 0, ("b", "123", "other")),
            ({}, {"fields": ["_id", "name", "phone"]}, 0, ("b", None, "other")),
            ({"format": "debezium"}, {"format": "debezium"}, 3, ("a", "123", "other")),
        ]
        done = self.check(self.collection(), self.postgres.table(self.name, key="_id"))
        self.assertEqual((done.returncode, "on_removed_field: is missing" in done.stderr), (2, True), done.stderr)

        def drain(table, source, target):
            path = self.route_file(self.collection(**source), self.postgres.table(table, key="_id", **target), table)
            return self.bridge("run", path, "--drain", "--state-dir", table)

        for number, (source, target, _, _) in enumerate(choices):
            table = f"{self.name}{number}"
            self.postgres.sql(f"CREATE TABLE {table} (_id int PRIMARY KEY, name text, phone text, own text)")
            self.assertEqual(drain(table, source, target).returncode, 0)
            self.postgres.sql(f"UPDATE {table} SET own = 'other'")
        collection.update_one({"_id": 1}, {"$unset": {"phone": ""}, "$set": {"name": "b"}})
        for number, (source, target, code, row) in enumerate(choices):
            with self.subTest(target):
                done = drain(f"{self.name}{number}", source, target)
                rows = self.postgres.sql(f"SELECT name, phone, own FROM {self.name}{number}")
                self.assertEqual((done.returncode, rows), (code, [row]), done.stderr)

    def test_a_plain_decimal_widens_its_column(self):
        self.documents[self.name].insert_many([{"_id": 1, "n": 1}, {"_id": 2, "n": bson.Decimal128("19.90")}])
        target = self.postgres.table(self.name, create=True, key="_id")
        self.run_file(self.route_file(self.collection(extended_json="plain"), target))
        self.assertEqual(self.postgres.sql(f"SELECT n::text FROM {self.name} ORDER BY _id"), [("1",), ("19.90",)])


if __name__ == "__main__":
    bridge.main()
