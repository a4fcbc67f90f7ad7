"""The warning for a route in which a retried message can overwrite a newer value."""

import json

import bridge

SQL = {"url": "postgres://127.0.0.1:1/d", "table": "t"}
MONGODB = {"url": "mongodb://127.0.0.1:1", "database": "d", "collection": "c"}
SEARCH = {"url": "http://127.0.0.1:1"}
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
