"""The middlewares split and metadata, and the memory that large results of lookup, aggregate and weak_join take."""
import json
import os
import time

import bridge


class Case(bridge.Case):
    def run_through(self, messages, *steps, code=0, output=None, **more):
        """The messages are payloads, or payloads with metadata. Returns what the output got, as envelopes."""
        rows = [one if isinstance(one, tuple) else (one, {}) for one in messages]
        self.write("in", "".join(json.dumps({"message_id": n + 1, "payload": text, "metadata": data}) + "\n"
                                 for n, (text, data) in enumerate(rows)))
        self.write("out", "")
        ends = {"input": {"file": {"path": "in", "format": "envelope_text", "resume": False}, "steps": list(steps)},
                "output": output or {"file": {"path": "out", "format": "envelope_text"}}}
        self.running = self.start("run", self.write("routes.json", json.dumps({"routes": {"r": ends | more}})), "--drain")
        self.assert_ended(self.running, code)
        self.ledger = self.running.ledgers()["r"]
        return [json.loads(line) for line in (self.folder / "out").read_text().splitlines()]

    def errors(self):
        return sorted(letter["error"] for letter in json.loads(self.bridge("dlq", "list", "--json").stdout))


class Split(Case):
    def test_each_element_is_a_message_as_it_was_written(self):
        elements = ['{"n": 1, "a": [2]}', '"a \\" ]"', "1e999", "123456789012345678901234567890", "null", "[]"]
        batch = ('{"order": {"items": [ ' + " ,\n".join(elements) + " ]}}", {"tenant": "t"})
        got = self.run_through([batch], {"split": {"path": "order.items"}}, batch_size=4)
        self.assertEqual([(row["payload"], row["metadata"]) for row in got], [(text, {"tenant": "t"}) for text in elements])
        self.assertEqual((len({row["message_id"] for row in got}), self.ledger["delivered"]), (len(elements), 1))
        self.assertEqual(self.run_through([batch], {"split": {"path": "order.items"}}), got)

    def test_an_empty_array_is_filtered_and_anything_else_is_a_dead_letter(self):
        got = self.run_through(["[]", '{"a":1}', "[1,", "7", "[1] [2]", "", "[8]"], {"split": {}})
        self.assertEqual(([row["payload"] for row in got], self.ledger["filtered"], self.ledger["dead_lettered"]), (["8"], 1, 5))
        self.assertIn("split: the payload is not a JSON array", [bridge.without_step(error) for error in self.errors()])

    def test_a_malformed_object_does_not_end_the_array_early(self):
        payloads = ['{"a":[{[1]],2,3]}', '{"a":[{{}],2,3]}', '{"a":[{1],2,3]}', '{"a":[{ },{ "b":1}]}']
        got = self.run_through(payloads, {"split": {"path": "a"}})
        self.assertEqual(([row["payload"] for row in got], self.ledger["dead_lettered"]), (["{ }", '{ "b":1}'], 3))

    def test_lines(self):
        got = self.run_through(["a\r\n\nb\nc", "\n"], {"split": {"format": "lines"}})
        self.assertEqual(([row["payload"] for row in got], self.ledger["filtered"]), (["a", "b", "c"], 1))

    def test_lines_are_joined_into_records(self):
        got = self.run_through(["1\n a\n2\n"], {"split": {"format": "lines", "record_start": "^[0-9]"}})
        self.assertEqual([row["payload"] for row in got], ["1\n a", "2"])

    def test_a_byte_order_mark_and_cr_line_endings(self):
        for form, payload in (("lines", "\ufeff1\r2\r"), ("json", "\ufeff[1,2]")):
            self.assertEqual([row["payload"] for row in self.run_through([payload], {"split": {"format": form}})], ["1", "2"])

    def test_each_payload_is_a_csv_file_with_its_own_header(self):
        files = [('n;note\r\n1;"a\nb"\r\n2;c\r\n3;d', {"tenant": "t"}), "n,other\n", "other,n\nx,4\n"]
        got = self.run_through(files, {"split": {"format": "csv", "csv": {"types": {"n": "integer"}}}}, batch_size=2)
        self.assertEqual([json.loads(row["payload"]) for row in got],
                         [{"n": 1, "note": "a\nb"}, {"n": 2, "note": "c"}, {"n": 3, "note": "d"}, {"other": "x", "n": 4}])
        self.assertEqual((got[2]["metadata"], self.ledger["delivered"], self.ledger["filtered"]), ({"tenant": "t"}, 2, 1))

    def test_a_csv_row_with_an_extra_cell_rejects_the_payload_unless_it_is_allowed(self):
        files = ["a,b\n1,2\n3,4,5\n"]
        self.assertEqual((self.run_through(files, {"split": {"format": "csv"}}), self.ledger["dead_lettered"]), ([], 1))
        got = self.run_through(files, {"split": {"format": "csv", "on_unknown_field": "warn"}})
        self.assertEqual([row["payload"] for row in got], ['{"a":"1","b":"2"}', '{"a":"3","b":"4"}'])

    def test_a_malformed_or_oversized_file_is_one_dead_letter_and_gives_no_element(self):
        got = self.run_through(["1\nx\n3", "[\n4\n]", "5\n" * 100, "6\n7"], {"split": {"format": "jsonl", "max_decoded_bytes": 200}})
        self.assertEqual(([row["payload"] for row in got], self.ledger["dead_lettered"]), (["6", "7"], 3))
        for error, reason in zip(self.errors(), ["not JSON Lines", "record 2, at byte 2: `x`", "raise max_decoded_bytes"], strict=True):
            self.assertIn(reason, error)

    def test_the_format_of_a_plugin(self):
        def framed(*records):
            return list(b"FRM1" + b"".join(len(record).to_bytes(4, "big") + record for record in records) + b"\xff" * 4)

        files = [framed(b"a\nb", b"", b"c"), framed(b"d")[:-1], framed(b"long")]
        got = self.run_through(files, {"split": {"format": "framed", "format_options": {"max_record_bytes": 3}}})
        self.assertEqual([(row["payload"], row["metadata"]) for row in got], [("a\nb", {}), ("", {}), ("c", {})])
        for error, reason in zip(self.errors(), ["truncated", "raise format_options.max_record_bytes"], strict=True):
            self.assertIn(reason, error)

    def test_the_source_message_is_settled_after_its_last_element(self):
        self.write("script.json", json.dumps([{}, {"answer": "refused"}, {}]))
        self.run_through(["[1,2,3]"], {"split": {}}, output={"scripted": {"script": "script.json", "log": "script.log"}}, batch_size=1)
        self.assertEqual((self.ledger["delivered"], self.ledger["dead_lettered"]), (0, 1))
        self.assertIn("one of the 3 messages in it", self.errors()[0])

    def test_elements_are_not_taken_for_repeats_of_one_source_position(self):
        parts = {"file": {"path": "parts", "format": "lines", "name_by": "source_position"}}
        self.run_through(["[1,2]"], {"split": {}}, output=parts, code=1)
        self.assertIn("cannot name messages from `split`", self.running.text)


class Metadata(Case):
    def test_set_rename_and_remove(self):
        rules = {"set": {"app": "${payload:app}", "was": "${metadata:x-b}"}, "rename": {"x-a": "a", "absent": "kept"},
                 "remove": ["x-*", "secret"]}
        given = {"x-a": "1", "x-b": "2", "a": "replaced", "secret": "s", "kept": "k"}
        got = self.run_through([('{"app":"web"}', given), ("{}", {"x-b": "3"})], {"metadata": rules})
        self.assertEqual([row["metadata"] for row in got], [{"a": "1", "kept": "k", "app": "web", "was": "2"}, {"was": "3"}])
        self.assertIn('"app" is not set', self.running.text)

    def test_an_echo_guard_filters_only_its_own_name(self):
        got = self.run_through([("a", {}), ("b", {"mqb.via": "ab,other"}), ("c", {"mqb.via": "other,a"})], {"echo_guard": {"name": "a"}})
        self.assertEqual([(row["payload"], row["metadata"]["mqb.via"]) for row in got], [("a", "a"), ("b", "ab,other,a")])


class LargeResults(Case):
    """600 results of 500 kB are 300 MB, under a budget of 8 MiB."""
    LARGE = "x" * 500000

    def assert_bounded(self, middleware, side, payload="{}", count=600, before=()):
        self.write("in", (payload + "\n") * count)
        ends = {
            "input": {"file": {"path": "in", "format": "lines", "resume": False}},
            "output": {"null": {}},
            "max_in_flight_bytes": "8MiB",
        }
        ends[side]["steps"] = [*before, middleware]
        running = self.start("run", self.write("routes.json", json.dumps({"routes": {"r": ends}})), "--drain")
        peak_kib = 0
        while running.process.poll() is None:
            with open(f"/proc/{running.process.pid}/status") as status:
                peak_kib = max([peak_kib] + [int(line.split()[1]) for line in status if line.startswith("VmHWM")])
            time.sleep(0.005)
        self.assertEqual(running.end(), 0, running.text)
        self.assert_delivered(running.ledgers()["r"], count)
        if not os.environ.get("MQB_SANITIZED"):
            self.assertLess(peak_kib, 100 << 10)

    def test_lookup(self):
        for side in ("input", "output"):
            self.assert_bounded({"lookup": {"from": {"static": self.LARGE}, "into": "found"}}, side)

    def test_aggregate(self):
        options = {"key": "${payload:k}", "into": "all", "expression": f"[{','.join(['part'] * 100)}]", "consistency": "single_writer"}
        for side in ("input", "output"):
            self.assert_bounded({"aggregate": options}, side, json.dumps({"k": 1, "part": self.LARGE[:5000]}))

    def test_weak_join(self):
        join = {"group_by": "group", "expected_count": 10, "timeout": "1s"}
        self.assert_bounded({"weak_join": join}, "input", f'"{self.LARGE[:50000]}"', 4000, [{"metadata": {"set": {"group": "all"}}}])


if __name__ == "__main__":
    bridge.main()
