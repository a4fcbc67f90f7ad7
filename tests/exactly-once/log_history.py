"""Scenarios for a source whose log is recreated, rewound or restored."""

import json

import ends
import verdict

MAX_EVIDENCE_BYTES = 1642
MAX_HISTORY_BYTES = 20 + 64 * 32


class History:
    """Combine it with `pair.Harness`. The source needs `rewind`."""

    output_kind = ends.SqliteOutput
    scope = None
    steps = ()

    def route(self):
        route = super().route()
        route["input"]["steps"] = self.steps
        if self.scope:
            (output,) = route["output"].values()
            output["exactly_once_scope"] = self.scope
        return route

    def deliver(self, count):
        self.send(count)
        self.drain()

    def restore_older_log(self):
        self.prepare()
        self.deliver(20)
        self.source.back_up()
        self.deliver(40)
        self.source.restore()

    def assert_stops_until_scope_changes(self):
        for _ in range(2):
            self.launch("--drain")
            self.assertNotEqual(self.host.end(), 0, self.report())
            self.assertIn("has new messages at old positions", self.host.text)
        self.assertEqual(self.sink.distinct(), 60)
        for record in self.folder.rglob("stamped-*"):  # of the Redis input
            record.unlink()
        self.scope = "restored"
        self.drain()
        self.assertEqual(self.finish(), [])

    def test_a_log_that_is_recreated_under_a_running_route_is_read_whole(self):
        self.prepare()
        self.deliver(20)
        self.run_route()
        self.transfer(20)
        self.source.recreate()
        self.send(100)
        self.assertEqual(self.finish(), [])

    def test_a_host_without_state_recognizes_a_recreated_log(self):
        self.prepare()
        self.deliver(40)
        self.source.recreate()
        self.host_name = "second"
        self.deliver(100)
        self.assertEqual(self.finish(), [])

    def test_a_rewound_log_is_skipped_also_after_a_restart_of_its_server(self):
        self.prepare()
        self.deliver(100)
        self.source.crash_server()
        self.run_route()
        for _ in range(2):  # the second half carries a floor
            self.transfer(50)
            self.wait("the acknowledgements", lambda: self.status().get("in_flight") == 0)
        self.stop()
        self.source.rewind()
        self.deliver(20)
        self.assertEqual(self.host.ledgers()["r"]["counts"]["duplicates_skipped"], 200)
        self.assertGreater(self.host.ledgers()["r"]["counts"]["skipped_below_floor"], 0)
        self.assertRegex(self.host.text, rf"skipped \d+ messages of \w+:{self.source.name}\S+ at positions .* exactly_once_scope")
        self.assertEqual(self.finish(), [])

    def test_reused_positions_stop_the_route_until_the_scope_changes(self):
        self.restore_older_log()
        self.send(80)
        self.assert_stops_until_scope_changes()

    def test_a_host_without_state_stops_at_reused_positions(self):
        self.restore_older_log()
        self.host_name = "second"
        self.send(80)
        self.assert_stops_until_scope_changes()

    def test_the_stored_positions_of_filtering_replicas_shrink(self):
        def is_small():
            self.source.write([json.dumps({"n": -1, "k": key, "text": ""}) for key in (0, 1)])
            return (
                self.sink.server.sql("SELECT max(length(positions)) FROM mqb_exactly_once")[0][0]
                < 1000 + MAX_EVIDENCE_BYTES + MAX_HISTORY_BYTES
            )

        self.prepare()
        self.steps = [{"filter": "k < 2"}]
        for self.host_name in ("first", "second"):
            self.run_route()
        self.send(4000)
        self.wait("the selected messages", lambda: self.sink.distinct() == 2000)
        arrived = sorted(map(verdict.number_of, self.sink.read()))
        self.assertEqual(arrived, [number for number in range(4000) if number % verdict.KEYS < 2])
        self.wait("the floor", is_small)
