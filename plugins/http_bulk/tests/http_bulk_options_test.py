"""The names and defaults for bulk APIs and search engines, and what identifies a document."""

import json

import bridge
import listings
import search_servers
import web
from database_options import Case

EVENTS = [{"@timestamp": "2026-04-03T10:00:00Z", "id": 7, "state": state} for state in ("created", "paid", "shipped")]


def endpoint(kind, **options):
    return {kind: {"url": "http://127.0.0.1:1"} | options}


class Options(Case):
    def test_names_and_defaults(self):
        inputs = [
            (endpoint("meilisearch", index="i"), {"group": "r"}),
            (endpoint("meilisearch"), "index"),
            (endpoint("qdrant", collection="c", resume=False), {"group": None}),
            (endpoint("http_bulk", read={"path": "/", "stream": "ndjson"}), {}),
        ]
        self.assert_defaults("input", inputs)
        outputs = [
            (endpoint("opensearch", index="i"), {"infer_id": False, "on_delete": None}),
            (endpoint("elasticsearch", index="i", key="sku"), {"key": "sku", "on_delete": "delete"}),
            (endpoint("elasticsearch", index="i", generate_ids=True), {"on_delete": None}),
            (endpoint("meilisearch", index="i", key="sku"), {"key": "sku", "on_delete": "delete"}),
            (endpoint("meilisearch", index="i"), "would guess"),
            (endpoint("typesense", collection="c", key="id"), {"on_delete": "delete"}),
            (endpoint("typesense", collection="c", key="sku"), "not a valid value"),
            (endpoint("qdrant", collection="c"), "key: id"),
            (endpoint("http_bulk", upsert={"path": "/"}), {"on_delete": None}),
            (endpoint("http_bulk", upsert={"path": "/"}, delete={"path": "/d"}), {"on_delete": "delete"}),
        ]
        self.assert_defaults("output", outputs)

    def test_requests_overlap_only_where_the_documents_are_known(self):
        def search(action, **options):
            return endpoint("http_bulk", upsert={"path": "/i/_bulk", "action": json.dumps(action)}, **options)

        keyed = {"_id": "${payload:id}"}
        outputs = [
            (endpoint("opensearch", index="i"), {"concurrency": 4}),
            (endpoint("opensearch", index="i", pipeline="p"), {"concurrency": None}),
            (endpoint("opensearch", index="i", pipeline="p", concurrency=2), "has no effect"),
            (search({"index": keyed}), {"concurrency": 4}),
            (search({"create": keyed}), {"concurrency": None}),
            (search({"index": {}}, concurrency=2), "has no effect"),
        ]
        self.assert_defaults("output", outputs)
        for target, expected in outputs:
            if isinstance(expected, dict):
                path = self.route_file(target=target)
                report = self.assert_check(path) + self.bridge("explain", path).stdout
                self.assertIn("only the order of each key" if expected["concurrency"] else ", ordered", report)
        for written, order in ((None, ", ordered"), (1, ", ordered"), (2, ", not ordered")):
            self.assertIn(order, self.assert_check(self.route_file(target=endpoint("opensearch", index="i", concurrency=written))))
        self.assertIn(", ordered", self.assert_check(self.route_file(target=outputs[0][0], require=["ordered"])))
        ordered = [(outputs[0][0], {"concurrency": None}), (endpoint("opensearch", index="i", concurrency=2), "asks for order")]
        self.assert_defaults("output", ordered, require=["ordered"])

    def test_check_names_the_field_that_merges_messages(self):
        targets = [
            endpoint("opensearch", index="i", infer_id=True),
            endpoint("meilisearch", index="i", key=None),
            endpoint("typesense", collection="c", key="id"),
        ]
        for target in targets:
            self.assertIn("`id`", self.assert_check(self.route_file(target=target)))


class Listing(Case, web.Case):
    def setUp(self):
        super().setUp()
        self.rows = []
        self.url = self.stub(self.answer).url

    def answer(self, handler):
        offset = int(listings.query(handler.seen).get("offset", 0))
        handler.reply(200, json.dumps({"results": self.rows[offset:]}).encode())

    def insert(self, number):
        self.rows.append({"id": number})
        return self.rows[-1]

    def listing(self, **options):
        return endpoint("http_bulk", url=self.url, read={"path": "/?offset={cursor}&limit={limit}", "items": "/results"} | options)

    def test_a_listing_saves_its_position(self):
        self.assert_reads_all_once(self.listing(), self.insert)

    def test_group_and_read_group_name_the_same_position(self):
        for number, source in enumerate((self.listing(group="c"), endpoint("http_bulk", **self.listing()["http_bulk"], group="c"))):
            row = self.insert(number)
            self.assertEqual(self.run_file(self.route_file(source)), [row])

    def test_a_named_position_needs_a_place(self):
        self.insert(1)
        result = self.bridge("transfer", self.url.replace("http:", "meilisearch:") + "/i?group=c", "-", "--drain")
        self.assertEqual((result.returncode, result.stdout), (1, ""), result.stderr)
        self.assertIn("state directory", result.stderr)


class OpenSearch(Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(search_servers.OpenSearch.shared())

    def test_messages_merge_by_a_declared_key_or_are_counted(self):
        self.addCleanup(self.server.request, "DELETE", f"/{self.name}*")
        unkeyed = [*EVENTS, {"id": None}]
        rows = [
            ({}, unkeyed, unkeyed, 0),
            ({"mode": "create"}, EVENTS, EVENTS, 0),
            ({"key": "id"}, EVENTS, EVENTS[2:], 0),
            ({"infer_id": True}, EVENTS, EVENTS[2:], 2),
            ({"infer_id": True, "mode": "create"}, EVENTS, EVENTS[:1], 2),
        ]
        for number, (options, sent, stored, merged) in enumerate(rows):
            with self.subTest(options=options):
                index = f"{self.name}-{number}"
                self.store(sent, endpoint("opensearch", url=self.server.url(), index=index, **options))
                self.assertCountEqual(self.server.documents(index).values(), stored)
                self.assertEqual(self.counts(self.running).get("messages_merged", 0), merged)
                self.assertEqual("the field `id` merges messages" in self.running.text, merged > 0)


if __name__ == "__main__":
    bridge.main()
