"""Requests of which OpenSearch applies only a part, or which succeed without their effect."""

import json
import urllib.parse

import bridge
import bulk
import routes
import search_servers
from elasticsearch_test import Output, change, rows


class PartialWrites(Output):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(search_servers.OpenSearch.shared())

    def events(self, late, field="id"):
        """60 events, of which the late ones belong to a blocked index."""
        self.server.call("PUT", f"/{self.name}-old", {"settings": {"index.blocks.write": True}})
        self.index = self.name + "-${payload:day}"
        return [{field: number, "day": "old" if number in late else "new"} for number in range(60)]

    def assert_written_once(self, count):
        self.assertEqual([hit["_version"] for hit in self.server.hits(f"{self.name}-new")], [1] * count)

    def source(self, events):
        return routes.file(self.write("events", "".join(json.dumps(event) + "\n" for event in events)))

    def test_other_indexes_continue_while_a_late_event_waits(self):
        running = self.launch(self.events({0, 31}, "n"), {"batch_size": 3}, index=self.index, key=None)
        self.until(lambda: len(self.server.hits(f"{self.name}-new")) == 58)
        self.server.call("PUT", f"/{self.name}-old/_settings", {"index.blocks.write": None})
        self.finish(running)
        self.assert_written_once(58)
        self.assertEqual(len(self.server.hits(f"{self.name}-old")), 2)

    def test_reject_statuses_applies_to_items(self):
        self.deliver(self.events({5}), ["status 403"], index=self.index, reject_statuses=[403])
        self.assert_written_once(59)

    def test_retry_and_dlq_take_only_the_late_event(self):
        source = self.source(self.events({5}))
        steps = [{"dlq": {"endpoint": routes.file("failed")}}, {"retry": {"max_attempts": 2, "initial_interval": "1ms"}}]
        self.finish(
            self.host("--drain", r=routes.route(source, self.server.output(self.name, index=self.index), steps=steps, batch_size=10))
        )
        self.assertEqual([json.loads(line)["id"] for line in self.lines("failed")], [5])
        self.assert_written_once(59)

    def test_only_late_events_use_attempts(self):
        self.deliver(self.events({1, 5, 59}), ["status 403"] * 3, index=self.index, route={"max_deliveries": 3, "batch_size": 1})
        self.assertEqual(len(self.server.hits(f"{self.name}-new")), 57)

    def test_without_overlapping_requests_the_other_events_are_written_once(self):
        options = {"max_deliveries": 3, "batch_size": 1}
        self.deliver(self.events({1, 5, 59}), ["status 403"] * 3, index=self.index, concurrency=1, route=options)
        self.assert_written_once(57)

    def test_a_probe_shows_that_a_late_first_event_is_no_outage(self):
        self.deliver(self.events({0}), ["status 403"], index=self.index, max_request_bytes=1, route={"max_deliveries": 1})
        self.assertEqual(sorted(hit["_version"] for hit in self.server.hits(f"{self.name}-new")), [1] * 58 + [2])

    def test_http_bulk_stores_the_others_once(self):
        source = self.source(self.events({5}))
        upsert = {"path": "/_bulk", "action": json.dumps({"index": {"_index": self.index}}), "result": bulk.items("/index/error")}
        output = {"http_bulk": {"url": self.server.url(), "upsert": upsert}}
        self.finish(self.host("--drain", r=routes.route(source, output, max_deliveries=3, batch_size=10)), ["status 403"])
        self.assert_written_once(59)

    def test_http_bulk_sends_no_create_ahead_of_its_turn(self):
        gateway = self.gateway(*[lambda call: call.reply({"items": [{"create": {"status": 503, "error": "down"}}]})] * 3)
        action = json.dumps({"create": {"_index": self.name, "_id": "${payload:id}"}})
        upsert = {"path": "/_bulk", "action": action, "max_documents": 1, "result": bulk.items("/create/error")}
        source = self.source([{"id": number} for number in range(5)])
        self.finish(self.host("--drain", r=routes.route(source, {"http_bulk": {"url": gateway.url, "upsert": upsert}})))
        self.assert_stored([{"id": number} for number in range(5)])

    def test_a_block_of_every_index_uses_no_attempts(self):
        gateway = self.gateway()
        running = self.launch(self.events(range(60)), {"max_deliveries": 1, "batch_size": 10}, index=self.index, url=gateway.url)
        self.until(lambda: len(gateway.seen) >= 6)
        self.server.call("PUT", f"/{self.name}-old/_settings", {"index.blocks.write": None})
        self.finish(running)

    def test_a_later_change_of_a_failed_document_is_repeated_behind_it(self):
        def fail_first_item(call):
            result = self.server.call("POST", call.path, call.body.split(b"\n", 2)[2])
            call.reply({"items": [{"index": {"status": 503}}, *result["items"]]})

        documents = [{"id": 1, "n": 1}, {"id": 2}, {"id": 1, "n": 2}]
        self.deliver(documents, url=self.gateway(fail_first_item).url)
        self.assert_stored(documents[1:])

    def test_a_mirror_reports_an_alias_that_has_rolled_over(self):
        def roll_over(call):
            self.server.call("POST", f"/{self.name}/_rollover")
            self.server.relay(call)

        self.server.call("PUT", f"/{self.name}-000001", {"aliases": {self.name: {"is_write_index": True}}})
        self.assertNotIn("the alias", self.deliver([change("insert", {"id": 1})], mirror=True).text)
        changes = [change("insert", {"id": 2}), change("delete", {"id": 1})]
        gateway = self.gateway(self.server.relay, roll_over)
        during = self.deliver(changes, mirror=True, url=gateway.url, route={"batch_size": 1, "send_window": 1})
        for running in (during, self.deliver(changes[1:], mirror=True)):
            self.assertIn("has 2 indexes", running.text)
            self.assertEqual(self.counts(running)["aliases_with_several_indexes"], 1)

    def test_a_document_in_the_failure_store_is_reported(self):
        def divert(call):
            is_asked = "items.*.failure_store" in urllib.parse.unquote(call.path)
            call.reply({"items": [{"create": {"status": 201} | ({"failure_store": "used"} if is_asked else {})}]})

        running = self.deliver(rows(1), mode="create", url=self.gateway(divert).url)
        self.assertIn("failure store", running.text)
        self.assertEqual(self.counts(running)["documents_in_failure_store"], 1)


if __name__ == "__main__":
    bridge.main()
