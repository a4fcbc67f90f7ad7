"""The markers of a mirror keep their place among the rows that pass a step."""

import json

import bridge

SOURCE = {"file": {"path": "in", "format": "envelope", "resume": False}}
TARGET = {"file": {"path": "out", "format": "envelope"}}


class Markers(bridge.Case):
    def assert_passes(self, step, is_reshaped=False, sides=("input", "output")):
        row = {"payload": {"a": [1]}}
        marker = {"payload": "", "metadata": {"mqb.marker": "{}", "mqb.kafka.tombstone": "true"}}
        self.write("in", "".join(json.dumps({"message_id": number} | one) + "\n" for number, one in enumerate([row, marker, row], 1)))
        for side in sides:
            with self.subTest(step=step, side=side):
                output = self.write("out", "")
                route = {"input": dict(SOURCE), "output": dict(TARGET), "on_error": "stop"}
                route[side]["steps"] = [step]
                done = self.bridge("run", self.write("r.json", json.dumps({"routes": {"r": route}})), "--drain")
                self.assertEqual(done.returncode, 0, done.stderr)
                sent = [json.loads(line).get("metadata", {}) for line in output.read_text().splitlines()]
                self.assertEqual([one.get("mqb.marker") for one in sent], [None, "{}", None])
                self.assertEqual("mqb.reshaped" in sent[1], is_reshaped)


class BuiltIn(Markers):
    def test_a_marker_passes_the_built_in_steps(self):
        self.assert_passes({"filter": "a[0] == 1"})
        self.assert_passes({"metadata": {"set": {"b": "${expr:a[0] + 1}"}, "remove": ["mqb.m*"]}})
        self.assert_passes({"transform": {"mapping": {"b": "$.a"}, "on_tombstone": "filter"}}, is_reshaped=True)
        self.assert_passes({"lookup": {"from": {"static": "1"}, "into": "b"}}, is_reshaped=True)

    def test_a_marker_enters_a_step_whatever_its_condition(self):
        self.assert_passes({"when": "a[0] == 2", "transform": "{b: a}"}, is_reshaped=True)
        self.assert_passes({"when": "a[0] == 2", "limiter": {"messages_per_second": 1000}})

    def test_the_rows_of_a_repair_are_no_duplicates(self):
        rows = [{"message_id": number, "payload": {"a": 1}} for number in (1, 2, 3)]
        rows[2]["metadata"] = {"cdc.pass": "1"}
        self.write("in", "".join(json.dumps(row) + "\n" for row in rows))
        output = self.write("out", "")
        step = {"deduplication": {"key": "${payload:a}", "store": "memory://seen", "ttl": "1h"}}
        route = {"input": SOURCE, "steps": [step], "output": TARGET}
        done = self.bridge("run", self.write("r.json", json.dumps({"routes": {"r": route}})), "--drain")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertCountEqual(["cdc.pass" in line for line in output.read_text().splitlines()], [False, True])


class Split(Markers):
    def test_a_marker_is_not_split(self):
        self.assert_passes({"split": {"path": "a"}}, is_reshaped=True, sides=["input"])


class Cache(Markers):
    def test_a_marker_is_no_tombstone_for_a_cache(self):
        self.assert_passes({"cache": {"store": "memory://markers", "key": "${payload:a}", "set": {}}})


if __name__ == "__main__":
    bridge.main()
