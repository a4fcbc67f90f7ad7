"""Middleware in exactly-once routes. Each run reads a whole file again, and writes to an SQLite table without a key."""

import contextlib
import json
import sqlite3

import bridge

UNIQUE_ID = {"unique_id": {"id": "${payload:id}"}}


class Middleware(bridge.Case):
    def setUp(self):
        super().setUp()
        self.database = self.enterContext(contextlib.closing(sqlite3.connect(self.folder / "out.db")))
        self.database.execute("CREATE TABLE entries (body TEXT)")

    def feed(self, *messages):
        self.write("in", "".join(json.dumps(message) + "\n" for message in messages))

    def route(self, *steps, form="lines", **options):
        query = "INSERT INTO entries VALUES (${message:payload})"
        route = {
            "require": ["exactly_once"],
            "exit_on_empty": True,
            "batch_size": 2,
            "input": {"file": {"path": "in", "format": form, "resume": False}, "steps": steps},
            "output": {"sqlx": {"url": "sqlite://out.db", "table": "entries", "insert_query": query}},
        }
        return self.write("routes.json", json.dumps({"routes": {"ledger": route | options}}))

    def run_route(self, route):
        running = self.start("run", route)
        running.end()
        return running

    def rows(self):
        return sorted(body for (body,) in self.database.execute("SELECT body FROM entries"))

    def assert_written_once(self, route, count):
        for _ in range(2):
            running = self.run_route(route)
            self.assertEqual(running.process.returncode, 0, running.text)
            self.assertGreater(running.ledgers()["ledger"]["received"], 0)
            self.assertEqual(len(self.rows()), count, running.text)

    def test_nested_split(self):
        self.feed([[1, 1, 1], [1]], [[1], [1, 1]])
        self.assert_written_once(self.route({"split": {}}, {"split": {}}), 7)

    def test_partly_written_message_is_completed(self):
        self.feed([{"n": n} for n in range(5)])
        self.assert_written_once(self.route({"split": {}}, {"filter": "n == 1 or n == 3"}), 2)
        self.assert_written_once(self.route({"split": {}}), 5)
        self.assertEqual([json.loads(row)["n"] for row in self.rows()], list(range(5)))

    def test_parts_are_refused_only_if_an_option_changes_them(self):
        self.feed({"old": [1, 2], "new": [3, 4, 5]})
        self.assert_written_once(self.route({"split": {"path": "old"}}), 2)
        self.assert_written_once(self.route({"split": {"on_error": "drop", "format": "json", "path": "old"}}), 2)
        self.assertIn("by different steps", self.run_route(self.route({"split": {"path": "new"}})).text)
        self.assertEqual(self.rows(), ["1", "2"])

    def test_unpack(self):
        self.write("plain", "1\n" * 5)
        source = {"file": {"path": "plain", "format": "lines"}}
        packed = {"file": {"path": "in", "format": "envelope"}, "steps": [{"pack": {}}, {"compression": {}}]}
        self.run_route(self.route(require=[], input=source, output=packed))
        self.assert_written_once(self.route({"compression": {}}, {"unpack": {}}, form="envelope"), 5)

    def test_line_protocol_points(self):
        self.feed([{"measurement": "m", "fields": {"v": 1}}] * 3)
        self.assert_written_once(self.route({"line_protocol": {"to": "line_protocol"}}, {"line_protocol": {"to": "json"}}), 3)

    def test_rewriting_keeps_the_stamp(self):
        self.write("in", "<a><b>1</b></a>\n" * 3)
        steps = [
            {"xml": {"to": "json"}},
            {"json_schema": {"schema": {"type": "object"}}},
            {"connect": {"value": "json", "transforms": [{"type": "HoistField$Value", "field": "row"}]}},
            {"transform": {"expression": "{headers: $meta}"}},
            {"id": "${message:payload}"},
        ]
        self.assert_written_once(self.route(*steps), 3)
        self.assertNotIn("mqb.src.stamp", self.rows()[0])

    def test_removing_all_metadata_keeps_the_stamp(self):
        self.feed(1, 1)
        self.assert_written_once(self.route({"metadata": {"remove": ["*"]}}), 2)

    def test_id_before_split(self):
        self.feed(*({"id": name, "items": [1, 1, 1]} for name in "aaba"))
        self.assert_written_once(self.route(UNIQUE_ID, {"split": {"path": "items"}}), 6)

    def test_id_after_split(self):
        self.feed([{"id": 1}, {"id": 2}], [{"id": 2}, {"id": 3}])
        self.assert_written_once(self.route({"split": {}}, UNIQUE_ID), 3)

    def test_missing_empty_and_conflicting_ids_are_dead_letters(self):
        self.feed({"id": 1}, {}, {"id": None}, {"id": ""}, {"id": 1, "changed": True})
        self.run_route(self.route(UNIQUE_ID, dead_letters={"endpoint": {"file": {"path": "dead", "format": "lines"}}}))
        self.assertEqual(self.rows(), ['{"id": 1}'])
        self.assertEqual(len((self.folder / "dead").read_text().splitlines()), 4)

    def test_partly_missing_id_is_rejected(self):
        self.feed({"shop": 1})
        running = self.run_route(self.route({"unique_id": {"id": "${payload:shop}/${payload:id}"}}))
        self.assertIn("the message has no id", running.text)
        self.assertEqual(self.rows(), [])

    def test_generated_id_is_refused(self):
        self.feed(1)
        result = self.bridge("run", self.route({"unique_id": {"id": "${gen:uuid}"}}), "--drain")
        self.assertIn("does not identify a message", result.stderr)
        self.assertEqual((result.returncode, self.rows()), (2, []))

    def test_id_without_the_requirement_warns(self):
        self.feed({"id": 1}, {"id": 1}, {})
        self.assertIn("unique_id has no effect", self.run_route(self.route(UNIQUE_ID, require=[])).text)
        self.assertEqual(len(self.rows()), 3)

    def test_check(self):
        self.feed()
        for options, text in [
            ({}, "ids are kept for 7d"),
            ({"id": "order_id"}, "the same for every message"),
            ({"id": "${gen:now}"}, "changes at each delivery"),
            ({"id": "${message:id}"}, "the host generates an id"),
            ({"retention": "0s"}, "must be between"),
        ]:
            with self.subTest(options):
                result = self.bridge("check", self.route({"unique_id": UNIQUE_ID["unique_id"] | options}))
                self.assertIn(text, result.stdout + result.stderr)


if __name__ == "__main__":
    bridge.main()
