"""Sources that identify a message by an id: the broker's, or one that the route declares."""

import json

import ends
import pair
import promise
import servers
import verdict
from adapters import aws, http, ibmmq


class DeclaredId:
    def input(self):
        return super().input() | {"steps": [{"unique_id": {"id": "${payload:n}"}}]}


class Webhook(DeclaredId, http.Listener):
    pass


class Steps:
    def route(self):
        """The tests of a class share a database and use the same ids."""
        route = super().route()
        if self.is_exactly_once:
            route["output"]["sqlx"]["exactly_once_scope"] = self.sink.name
        return route

    def check(self, **options):
        """Runs `check` with further options of the input."""
        route = self.route()
        next(iter(route["input"].values())).update(options)
        result = self.bridge("check", self.write("check.json", promise.route_file({"r": route})))
        return result.returncode, result.stdout + result.stderr

    def assert_check(self, is_accepted, pattern, **options):
        code, text = self.check(**options)
        self.assertEqual(code == 0, is_accepted, text)
        self.assertRegex(text, pattern)

    def arrived(self):
        return sorted(map(verdict.number_of, self.sink.read()))


class BrokerIds(Steps):
    output_kind = ends.SqliteOutput

    def test_check_prints_and_validates_the_retention(self):
        self.prepare()
        self.assert_check(True, "ids are kept for 7d")
        self.assert_check(True, "ids are kept for 12h", id_retention="12h")
        self.assert_check(False, "id_retention: write a duration", id_retention="long")
        self.assert_check(False, "id_retention: must be between", id_retention="0s")

    def test_equal_payloads_are_different_messages(self):
        self.prepare()
        for _ in range(3):
            self.source.write([verdict.payload_of(0)])
        self.drain()
        self.assertEqual(self.arrived(), [0, 0, 0])


class SqsIds(BrokerIds, pair.Harness):
    source_kind = aws.Standard


class IbmMqIds(BrokerIds, pair.Harness):
    source_kind = ibmmq.Queue

    def put(self, number, **fields):
        fields = {"id": b"reused", "put_at": b"2026010112000000"} | fields
        self.source.program.put_with_context(self.source.name, verdict.payload_of(number).encode(), **fields)

    def test_check_refuses_browsing(self):
        self.prepare()
        self.assert_check(False, "exactly_once.*input.ibmmq", browse=True)

    def test_other_fields_distinguish_messages_with_one_msgid(self):
        self.prepare()
        self.put(0)
        self.put(0, put_at=b"2026010112000001")
        self.put(0, correlation=b"other")
        self.put(0, group=b"group", flags=8)
        self.put(0, group=b"group", flags=16, sequence=2)
        self.drain()
        self.assertEqual(self.arrived(), [0] * 5, self.report())

    def test_a_second_message_with_the_same_id_is_a_dead_letter(self):
        self.prepare()
        for number in (0, 0, 1):
            self.put(number)
        self.run_route()
        self.wait("the dead letters", lambda: len(self.dead_letters()) == 2)
        self.assertIn("MQPMO_NEW_MSG_ID", json.dumps(self.dead_letters()))
        self.assertEqual(self.arrived(), [0])

    def test_a_redelivery_to_the_same_host_is_skipped(self):
        self.prepare()
        self.run_route()
        self.transfer(1)
        self.wait("the acknowledgement", lambda: self.status()["in_flight"] == 0)
        self.interrupt(20, "write", self.source.cut)
        self.wait("the redelivery", lambda: self.status().get("counts", {}).get("duplicates_skipped"))
        self.assertEqual(self.finish(), [])


class IbmMqToPostgres(pair.Pair):
    source_kind = ibmmq.Queue
    output_kind = ends.PostgresOutput


class SqsToPostgres(pair.Pair):
    source_kind = aws.Standard
    output_kind = ends.PostgresOutput


class WebhookToPostgres(Steps, pair.Pair):
    source_kind = Webhook
    output_kind = ends.PostgresOutput

    def hand_over(self):
        """The link is the load balancer."""
        self.source.link.target = servers.free_port()
        self.source.cut()

    def test_a_repeat_is_skipped_and_a_changed_or_missing_id_is_a_dead_letter(self):
        self.prepare()
        self.run_route()
        self.source.write([verdict.payload_of(0), verdict.payload_of(0), verdict.payload_of(0, 8), '{"k": 1}', verdict.payload_of(1)])
        self.wait("the responses", lambda: not self.source.outbox)
        self.assertEqual(self.arrived(), [0, 1])
        self.assertEqual(len(self.dead_letters()), 2)
