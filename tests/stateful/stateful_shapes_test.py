"""The steps that keep something, between every shape of a source and of a sink, while sends fail and lanes are taken away."""
import itertools
import json

import bridge
import routes
import shape_broker
from routes import file, route
from stateful import counted, once, through

COUNT = 240
WANTED = sorted(f"{n % shape_broker.LANES}:{n // shape_broker.LANES}" for n in range(COUNT))
AS_JSON = {"lookup": {"from": {"response": {}, "steps": [{"delay": {"delay": "1ms"}}]}, "payload": '{"k":0,"m":"${message:payload}"}', "into": "$"}}
GROUPED = {"metadata": {"set": {"group": "all"}}}
PAIRS = {"weak_join": {"group_by": "group", "expected_count": 2, "timeout": "300ms"}}


class Shapes(shape_broker.Case, routes.Case):
    def setUp(self):
        super().setUp()
        self.start_broker()

    def end(self, factory, queue, shape, **more):
        return {factory: {"socket": self.broker.path, "queue": queue, "shape": shape, "lanes": shape_broker.LANES} | more}

    def source(self, name, shape, count=COUNT, **more):
        self.broker.tell(f"fill in-{name} {count} {shape_broker.LANES}")
        return self.end(shape_broker.INPUTS[shape][0], f"in-{name}", shape, **more)

    def arrivals(self, sources, at_input=(), at_output=(), roams=False):
        """Of each pair: the shape of its sink, and what that has got."""
        plan = {}
        for source, sink in itertools.product(sources, ("plain", "pipelined", "ordered")):
            name = f"{source}-{sink}"
            plan[name] = route(through(self.source(name, source), *at_input),
                               through(self.end(shape_broker.OUTPUTS[sink], f"out-{name}", sink), *at_output), batch_size=15)
            for nth in (2, 5):
                self.broker.tell(f"refuse out-{name} send {nth} retry")
            if roams and source == "prefix":
                self.broker.tell(f"roam in-{name} 0.2 50")
        running = self.host("--drain", **plan)
        self.assertIn(running.end(), (0, int(roams)), running.text)
        for name, ledger in running.ledgers().items():
            self.assertEqual(ledger["state"], "completed", running.text)
            self.assert_exact(ledger)
            self.assert_source_is_empty(name, COUNT)
        return [(name.split("-")[1], self.broker.tell(f"log out-{name}").splitlines()) for name in plan]

    def test_deduplication_holds_back_what_comes_again_with_a_lane(self):
        for _, got in self.arrivals(shape_broker.INPUTS, [once("keys", key=None), {"otel": {}}], roams=True):
            self.assertEqual(sorted(got), WANTED)

    def assert_counted_once(self, arrivals):
        for sink, got in arrivals:
            rows = list(map(json.loads, got))
            self.assertEqual((sorted(row["m"] for row in rows), sorted(row["s"]["n"] for row in rows)), (WANTED, list(range(1, COUNT + 1))))
            if sink == "ordered":
                self.assert_lanes_in_order(tuple(map(int, row["m"].split(":"))) for row in rows)

    def test_lookup_and_aggregate_at_an_input(self):
        self.assert_counted_once(self.arrivals(shape_broker.INPUTS, [AS_JSON, counted("sums")]))

    def test_lookup_and_aggregate_at_an_output(self):
        self.assert_counted_once(self.arrivals(["message", "prefix"], at_output=[AS_JSON, counted("sums")]))

    def test_weak_join_over_deduplication_joins_each_message_once(self):
        for _, got in self.arrivals(set(shape_broker.INPUTS) - {"batch"}, [once("keys"), GROUPED, PAIRS], roams=True):
            self.assertEqual(sorted(member for line in got for member in json.loads(line)), WANTED)

    def test_a_group_that_the_source_cannot_give_out_is_refused(self):
        for source in (self.source("a", "batch"), self.source("b", "gated", max_unsettled_messages=1)):
            self.assertIn("hold more unsettled messages than", self.check(through(source, PAIRS), None).stderr)

    def test_groups_that_fill_the_window_or_the_memory_time_out(self):
        alone = {"id": "${message:payload}"}, {"weak_join": {"group_by": "mqb.id", "expected_count": 2, "timeout": "20ms"}}
        for name, window, more in (("a", 50, {}), ("b", 1000, {"max_in_flight_bytes": 5000})):
            running = self.drain(through(self.source(name, "gated", max_unsettled_messages=window), *alone), file(name), **more)
            self.assertEqual(sorted(json.loads(line)[0] for line in self.lines(name)), WANTED)
            self.assertIn("groups are timing out while no more messages can be read", running.text)

    def test_a_stop_gives_open_groups_back_or_sends_what_is_acknowledged(self):
        for ack, code, sent, left in (("on_join", 1, 1, 1), ("on_receive", 0, 2, 0)):
            slow = {"weak_join": PAIRS["weak_join"] | {"timeout": "10m", "ack": ack}}
            running = self.host(r=route(through(self.source(ack, "message", 3), once(ack + "-keys"), GROUPED, slow), file(ack)))
            self.until(lambda: self.lines(ack) and self.status(running)["received"] == 3)
            self.stop(running, code)
            self.assertEqual((len(self.lines(ack)), running.ledgers()["r"]["returned"]), (sent, left))

    def test_a_paused_route_still_sends_what_is_acknowledged_when_it_stops(self):
        early = {"weak_join": PAIRS["weak_join"] | {"timeout": "10m", "ack": "on_receive"}}
        running = self.host(r=route(through(self.append("1"), GROUPED, early), file("out")))
        self.until(lambda: self.status(running).get("received"))
        self.assertEqual(self.bridge("pause", "r", "--state-dir", running.state).returncode, 0)
        self.stop(running)
        self.assertEqual(self.lines(), ["[1]"])

    def test_a_join_after_a_filter_continues_after_a_pause(self):
        """A group is larger than the filter's read-ahead, so the pause leaves one open."""
        join = {"weak_join": {"group_by": "group", "expected_count": 2000, "timeout": "10m"}}
        source = through(self.append(['{"n":1}'] * 40_000), GROUPED, {"filter": "n == 1"}, join)
        running = self.host(r=route(source, through(file("out"), {"delay": {"delay": "100ms"}}), batch_size=64))
        self.until(self.lines)
        self.until_state(running)
        self.assertEqual(self.bridge("pause", "r", "--state-dir", running.state).returncode, 0)
        self.until_state(running, "paused")
        self.until(lambda: self.status(running)["in_flight"] < 2000)
        self.assertEqual(self.bridge("resume", "r", "--state-dir", running.state).returncode, 0)
        self.until(lambda: len(self.lines()) == 20)

    def test_the_end_of_a_drain_waits_for_a_member_that_comes_again(self):
        service = self.scripted({"response": "1"}, {"answer": "again"}, {"response": "2"})
        service["scripted"]["responds"] = True
        slow = {"weak_join": PAIRS["weak_join"] | {"timeout": "10m"}}
        self.assertEqual(self.received(through(self.append("ab"), {"lookup": {"from": service, "into": "$"}}, GROUPED, slow)), ["[1,2]"])

    def packed(self, lines, *later):
        self.send(lines, through(file("packs", format="envelope"), {"pack": {}}))
        return through(file("packs", format="envelope"), {"unpack": {}}, *later)

    def test_a_packed_message_with_two_copies_of_what_is_refused_comes_to_an_end(self):
        self.drain(self.packed("aab", once("keys")), through(file("out"), {"dlq": {"endpoint": file("aside")}}, {"filter": "n > 1"}))
        self.assertEqual(self.lines("aside"), list("aba"))
        source = through(file("packs", format="envelope"), {"unpack": {}}, once("keys"), counted("sums"))
        self.assertEqual(self.drain(source, None, batch_size=1).ledgers()["r"]["dead_lettered"], 1)

    def test_the_rest_of_a_packed_message_is_read_beyond_the_budget_and_given_back_at_a_stop(self):
        source = self.packed(routes.numbers(100))
        self.drain(source, file("out"), batch_size=7, max_in_flight_bytes=300)
        self.assertEqual(self.lines(), routes.numbers(100))
        running = self.host(r=route(source, through(file("slow"), {"delay": {"delay": "500ms"}}), batch_size=1))
        self.until(lambda: self.lines("slow"))
        self.stop(running, 1)
        self.assertEqual([running.ledgers()["r"][name] for name in ("state", "returned", "in_flight")], ["stopped", 1, 0], running.text)


if __name__ == "__main__":
    bridge.main()
