"""A retried message must not overwrite a newer value: the order that a route keeps for that, and the warning where it cannot."""

import json

import bridge

SQL = {"url": "postgres://127.0.0.1:1/d", "table": "t"}
MONGODB = {"url": "mongodb://127.0.0.1:1", "database": "d", "collection": "c"}
SEARCH = {"url": "http://127.0.0.1:1"}
NATS = {"url": "nats://127.0.0.1:1"}
MQTT = {"url": "mqtt://127.0.0.1:1", "topic": "prices/${payload:id}"}
OBJECTS = {"url": "s3://bucket/", "format": "whole"}
UPSERT = "INSERT INTO t VALUES (${payload:id}, ${payload:v}) ON CONFLICT (id) DO UPDATE SET v = excluded.v"
KEY = {"key": "id"}
FAILED = {"endpoint": {"file": {"path": "failed.jsonl"}}}
DLQ = {"steps": [{"dlq": FAILED}]}
TIMEOUT = {"steps": [{"timeout": {"timeout": "1s"}}]}


class StaleValues(bridge.Case):
    def warns(self, output, **options):
        route = {"input": {"file": {"path": "in.jsonl"}}, "output": output} | options
        result = self.bridge("check", self.write("routes.json", json.dumps({"routes": {"r": route}})))
        self.assertEqual(result.returncode, 0, result.stderr)
        return "an old value can overwrite a newer one" in result.stderr

    def test_a_timeout_before_an_upsert_loses_order_and_a_dlq_does_not(self):
        for output in (
            {"sqlx": SQL | KEY},
            {"sqlx": SQL | {"format": "debezium"}},
            {"sqlx": {"url": SQL["url"], "table": "t", "insert_query": UPSERT}},
            {"mongodb": MONGODB | KEY},
            {"elasticsearch": SEARCH | KEY | {"index": "i"}},
            {"meilisearch": SEARCH | KEY | {"index": "i"}},
            {"clickhouse": SEARCH | KEY | {"table": "t", "create": True}},
            {"qdrant": SEARCH | KEY | {"collection": "c"}},
            {"typesense": SEARCH | KEY | {"collection": "c"}},
            {"http_bulk": SEARCH | {"upsert": {"path": "/i/_bulk", "action": '{"index": {"_id": "${payload:id}"}}'}}},
        ):
            with self.subTest(output):
                self.assertTrue(self.warns(output | TIMEOUT))
                self.assertFalse(self.warns(output | TIMEOUT, ordered=False))
                self.assertFalse(self.warns(output | DLQ))
                self.assertFalse(self.warns(output | DLQ, require=["ordered"]))
                self.assertFalse(self.warns(output, dead_letters=FAILED))

    def report(self, output, source=None, **options):
        route = {"input": source or {"file": {"path": "in.jsonl"}}, "output": output} | options
        result = self.bridge("check", "--json", self.write("routes.json", json.dumps({"routes": {"r": route}}).replace("$", "$$")))
        self.assertEqual(result.returncode, 0, result.stdout)
        return json.loads(result.stdout)

    def is_ordered(self, output, source=None, **options):
        return self.report(output, source, **options)["routes"][0]["ordered"]

    def test_an_output_that_replaces_by_key_is_ordered_by_default(self):
        for output in (
            {"nats": NATS | {"stream": "KV_prices", "subject": "$KV.prices.${payload:id}"}},
            {"mqtt": MQTT | {"retain": "always"}},
            {"object_store": OBJECTS | {"object_name": "${payload:id}"}},
            {"mongodb": MONGODB | {"find": '{"_id": "${payload:id}"}', "update": '{"$set": {"v": "${payload:v}"}}'}},
            {"fanout": [{"sqlx": SQL | KEY}, {"http": SEARCH}]},
            {"sqlx": SQL | KEY, "steps": [{"command": {"run": ["cat"]}}]},
        ):
            with self.subTest(output):
                self.assertTrue(self.is_ordered(output))
                self.assertFalse(self.is_ordered(output, ordered=False))

    def test_an_output_that_replaces_nothing_is_not_asked_for_order(self):
        for output in (
            {"nats": NATS | {"subject": "prices"}},
            {"mqtt": MQTT},
            {"object_store": OBJECTS | {"object_name": "${metadata:filename}"}},
            {"mongodb": MONGODB},
            {"sqlx": SQL | KEY | {"keep_order": False}},
            {"fanout": [{"sqlx": SQL}, {"mongodb": MONGODB}]},
        ):
            with self.subTest(output):
                self.assertFalse(self.is_ordered(output))

    def test_workers_need_a_key_before_an_upsert(self):
        options = {"steps": [{"retry": {}}], "concurrency": 4}
        report = self.report({"sqlx": SQL | KEY}, **options)
        self.assertTrue(report["routes"][0]["ordered"])
        self.assertIn("does not run the output's steps in parallel", json.dumps(report))
        self.assertNotIn("in parallel", json.dumps(self.report({"sqlx": SQL | KEY}, order_by="${payload:id}", **options)))
        self.assertFalse(self.is_ordered({"sqlx": SQL | KEY}, ordered=False, **options))

    def test_a_route_that_must_not_wait_for_a_step_is_not_called_ordered(self):
        out = {"file": {"path": "out.jsonl"}}
        listener = {"http": {"listen": "127.0.0.1:1"}}
        cannot_wait = {"nats": NATS | {"subject": "prices", "jetstream": False}}
        for step in ({"lookup": {"from": {"http": SEARCH}, "into": "found"}}, {"command": {"run": ["cat"]}}):
            with self.subTest(step):
                self.assertTrue(self.is_ordered(out, steps=[step]))
                self.assertFalse(self.is_ordered(out, steps=[step], ordered=False))
                for source in (listener, cannot_wait):
                    self.assertTrue(self.is_ordered(out, source))
                    self.assertFalse(self.is_ordered(out, source, steps=[step]))
                    self.assertTrue(self.is_ordered(out, source, steps=[step], require=["ordered"]))

    def test_a_timeout_undoes_the_order_that_the_route_asks_for(self):
        self.assertTrue(self.warns({"sqlx": SQL | KEY} | TIMEOUT, ordered=True))

    def test_an_output_that_overwrites_nothing_newer(self):
        for output in (
            {"sqlx": SQL},
            {"mongodb": MONGODB},
            {"mongodb": MONGODB | KEY | {"on_delete": None}},
            {"sqlx": SQL | KEY | {"version_column": "v"}},
            {"mongodb": MONGODB | KEY | {"on_duplicate": "ignore"}},
            {"elasticsearch": SEARCH | KEY | {"index": "i", "version_field": "v"}},
        ):
            with self.subTest(output):
                self.assertFalse(self.warns(output | TIMEOUT))


if __name__ == "__main__":
    bridge.main()
