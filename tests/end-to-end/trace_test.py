"""The journal and `mqbridge trace`, with files at both ends."""

import contextlib
import json
import os
import resource
import signal
import sqlite3
import struct
import uuid

import bridge

OUTPUT = {"file": {"path": "out", "format": "lines"}}
ENVELOPES = {"file": {"path": "in", "format": "envelope_json"}}


class Case(bridge.Case):
    def routes(self, journal=None, **keys):
        route = {"input": {"file": {"path": "in", "format": "lines"}}, "output": OUTPUT, "trace_key": "n"} | keys
        settings = {} if journal is False else {"journal": journal or {}}
        return self.write("routes.json", json.dumps(settings | {"routes": {"r": route}}))

    def feed(self, *payloads):
        with (self.folder / "in").open("a") as lines:
            lines.writelines(json.dumps(payload) + "\n" for payload in payloads)

    def drain(self, **keys):
        ended = self.bridge("run", "--drain", self.routes(**keys))
        self.assert_ended(ended)

    def trace(self, value, *options):
        return json.loads(self.bridge("trace", value, "--json", *options).stdout or '{"entries": [], "gaps": []}')

    def entries(self, value):
        return self.trace(value)["entries"]

    def outcomes(self, value):
        return [(entry["outcome"], entry["step"] and entry["step"]["path"]) for entry in self.entries(value)]

    def destinations(self, value):
        return [(one["address"], one["delivered"], one["failed"]) for one in self.entries(value)[-1]["destinations"]]

    def gaps(self):
        return " ".join(gap["reason"] for gap in self.trace("none")["gaps"])

    def connect(self):
        return sqlite3.connect(self.folder / "state/journal/journal.db", timeout=bridge.PATIENCE)


class Outcomes(Case):
    def test_an_isolated_route_and_a_replay_record_no_payload(self):
        self.feed({"n": 1, "v": "1"}, {"n": 2, "v": "private"})
        self.drain(isolate=True, steps=[{"name": "parse", "transform": {"expression": "{v: number(v)}"}}])
        self.assertEqual(self.destinations(1), [("out", 1, 0)])
        (failed,) = self.entries(2)
        self.assertEqual((failed["outcome"], failed["step"]["name"], failed["dead_letter"]["id"]), ("dead_lettered", "parse", 1))
        self.assertEqual(failed["position"]["file_record"], "1")
        self.assertEqual(self.entries(uuid.UUID(failed["id"])), [failed])
        self.assertEqual(self.trace(2, "--route", "other")["entries"], [])
        self.assertEqual(self.bridge("dlq", "replay", "--id", 1, self.routes()).returncode, 0)
        self.assertEqual(
            [(one["outcome"], one["replay"], one["dead_letter"]) for one in self.entries(2)],
            [("dead_lettered", False, None), ("delivered", True, None)],
        )
        self.assertNotIn(b"private", b"".join(file.read_bytes() for file in (self.folder / "state/journal").iterdir()))
        self.assertEqual(self.gaps(), "")

    def test_the_route_sees_the_same_metadata_with_the_journal(self):
        self.feed({"message_id": 1, "payload": {"n": 1}, "metadata": {"a": "b"}})
        for journal in (False, {}):
            self.drain(
                journal=journal,
                input={"file": {"path": "in", "format": "envelope_json", "resume": False, "source_metadata": False}},
                steps=[{"transform": {"expression": "[meta.a, meta['mqb.src.file_record']]"}}],
            )
        self.assertEqual((self.folder / "out").read_text(), '["b",null]\n' * 2)
        self.assertEqual(self.entries(1)[0]["position"]["file_record"], "0")

    def test_branches_workers_and_messages_with_one_id(self):
        self.feed(*({"message_id": "same", "payload": {"n": n}} for n in (1, 2, 3)))
        branches = [OUTPUT, {"file": {"path": "out-${payload:n}", "format": "lines"}, "steps": [{"filter": "n == 1"}]}]
        self.drain(input=ENVELOPES, concurrency=2, output={"fanout": branches, "steps": [{"filter": "n < 3"}]})
        self.assertCountEqual(self.destinations(1), [("out", 1, 0), ("out-1", 1, 0)])
        self.assertEqual(self.destinations(2), [("out", 1, 0)])
        self.assertEqual(self.outcomes(3), [("filtered", "output.steps[0]")])
        self.assertEqual(len(self.entries("same")), 3)

    def test_a_message_that_is_retried_is_in_flight_and_a_kill_leaves_a_gap(self):
        self.feed({"n": 1})
        failing = {"allow_fault_injection": True, "output": OUTPUT | {"steps": [{"random_panic": {"mode": "timeout"}}]}}
        running = self.start("run", self.routes(**failing))
        self.until(lambda: self.outcomes(1) == [("in_flight", "output.steps[0]")])
        running.close()
        self.assertRegex(self.bridge("trace", 1).stdout, r"Entries may be missing from \S+: a process ended")
        self.drain(max_deliveries=2, **failing)
        self.assertEqual([(one["outcome"], one["attempts"]) for one in self.entries(1)[1:]], [("dead_lettered", 2)])
        self.assertRegex(self.bridge("trace", 1).stdout, r"Entries may be missing from \S+ until \S+: a process ended")

    def test_retries_are_attempts_and_a_dlq_step_is_a_destination(self):
        self.feed({"n": 1})
        steps = [{"dlq": {"endpoint": {"file": {"path": "dead"}}}}, {"retry": {"max_attempts": 2, "on_exhausted": "fail"}}]
        self.drain(allow_fault_injection=True, output=OUTPUT | {"steps": [*steps, {"random_panic": {"mode": "timeout"}}]})
        self.assertEqual(self.outcomes(1), [("dead_lettered", "output.steps[2]")])
        self.assertEqual((self.entries(1)[0]["attempts"], self.destinations(1)), (2, [("dead", 1, 0)]))

    def test_ids_stay_text(self):
        self.feed({"n": "a\x1b[2J\nb"})
        self.drain()
        shown = self.bridge("trace", "a\x1b[2J\nb")
        self.assertEqual(shown.returncode, 0)
        self.assertNotIn("\x1b", shown.stdout)

    def test_wrong_settings_are_errors_and_a_route_may_be_named_journal(self):
        for keys, text in (
            ({"journal": {"max_bytes": 5}}, "journal.max_bytes"),
            ({"journal": True}, "journal: {}"),
            ({"trace_key": "a +"}, "trace_key"),
        ):
            checked = self.bridge("check", self.routes(**keys))
            self.assertEqual(checked.returncode, 2)
            self.assertIn(text, checked.stderr)
        self.feed({})
        route_of_mq_bridge = {"input": {"file": {"path": "in", "format": "raw"}}, "output": {"null": {}}}
        bare = dict.fromkeys(("journal", "otel"), route_of_mq_bridge)
        self.assertEqual(self.bridge("run", "--drain", self.write("bare.json", json.dumps(bare))).returncode, 0)
        self.assertIn("has no journal", self.bridge("trace", 1).stderr)

    def test_a_missing_key_and_a_wrong_route_are_named(self):
        self.feed({"n": 1})
        self.assertIn("trace_key gave no", self.bridge("run", "--drain", self.routes(trace_key="typo")).stderr)
        self.feed({"n": 1})
        self.assertNotIn("trace_key", self.bridge("run", "--drain", self.routes()).stderr)
        self.assertRegex(self.bridge("trace", 1, "--route", "zz").stdout, r'(?s)of the route "zz".*entries for it: r\.')

    def test_a_failure_that_is_passed_on_is_recorded(self):
        self.feed({"n": "a"}, {"n": 2})
        self.drain(steps=[{"name": "parse", "on_error": "pass", "transform": "{n: number(n)}"}])
        self.assertRegex(self.bridge("trace", "a").stdout, r'failed at +steps\[0\] \(transform "parse"\), and was passed on')
        self.assertEqual(self.entries(2)[0]["passed_failures"], [])

    def refuse(self, *values, secret="s3cret-0123456789"):
        self.write("token", secret)
        self.feed(*({"n": value} for value in values))
        steps = [{"transform": "{n: number(n)}"}, {"metadata": {"set": {"k": "${file:token}"}}}]
        return self.bridge("run", "--drain", self.routes(steps=steps)).stderr

    def test_a_secret_is_masked_where_it_is_cut_and_in_a_key(self):
        secret = "s3cret" + "0123456789" * 5
        values = [secret, "y" * 25 + secret, "y" * 240 + secret]
        log = self.refuse(*values, secret=secret)
        found = [self.entries(value) for value in values]
        self.assertEqual([entry["key"].lstrip("y") for (entry,) in found], ["***", "***", "***…"])
        self.assertNotIn("s3cret", log + str(found) + self.bridge("dlq", "list").stdout)

    def test_controls_stay_out_of_the_log_and_are_escaped_by_commands(self):
        value = "a\x9b\u202e"
        self.assertNotRegex(self.refuse(value), "[\x9b\u202e]")  # the log hides the value
        for text in (self.bridge("trace", value).stdout, self.bridge("dlq", "list").stdout):
            self.assertIn(r"a\x9b\u202e", text)
            self.assertNotRegex(text, "[\x9b\u202e]")

    def test_a_search_resolves_escapes_and_ignores_case(self):
        self.refuse("y" * 50 + "MÜLLER gehéimnis", secret="gehéimnis")
        found = ["refused" in self.bridge("dlq", "list", "--search", text, "routes.json").stdout for text in ("müller", "u00dc", "gehéim")]
        self.assertEqual(found, [True, True, False])

    def test_a_credential_is_masked_in_a_raw_copy_of_the_headers(self):
        entries = [
            (1, b"copy", b"\xffhunter22"),
            (128, b"table", b"\x06cookieS\0\0\0\x01x"),
            (128, b"other", b"\x03numI\0\0\0\x01"),
            (2, b"authorization", b"hunter22"),
        ]
        block = b"".join(struct.pack("<HHI", kind, len(key), len(value)) + key + value for kind, key, value in entries)
        self.refuse("a")
        with contextlib.closing(sqlite3.connect(self.folder / "state/letters.db")) as store, store:
            store.execute("UPDATE letters SET metadata = ?", (block,))
        shown = json.loads(self.bridge("dlq", "show", 1, "--json").stdout)["metadata"]
        self.assertEqual([entry["value"] == "***" for entry in shown], [True, True, False, True])


class Storage(Case):
    def test_the_size_is_bounded_and_old_blocks_are_indexed(self):
        self.feed(*({"n": n} for n in range(70_000)))
        self.drain()
        self.assertEqual(len(self.entries(1)), 1)
        with contextlib.closing(self.connect()) as journal:
            self.assertNotEqual(journal.execute("SELECT * FROM runs").fetchall(), [])
        self.write("in", "{}\n")
        self.drain(journal={"max_bytes": "1536KiB"})
        self.assertLessEqual((self.folder / "state/journal/journal.db").stat().st_size, 1536 << 10)
        self.assertEqual([len(self.entries(n)) for n in (1, 64_000, 69_999)], [0, 1, 1])

    def test_reloads_turn_it_on_and_off_and_old_entries_expire(self):
        self.feed({"n": 1})
        running = self.start("run", self.routes(journal=False))
        self.until(lambda: running.wait_a_moment() and self.bridge("status").returncode == 0)
        for journal, holds in (
            ({}, lambda: self.entries(1)),
            ({"max_age": "1s"}, lambda: not self.entries(1)),
            ({"enabled": False}, lambda: "without the journal" in self.gaps()),
        ):
            self.routes(journal=journal)
            self.assertEqual(self.bridge("reload").returncode, 0)
            self.feed({"n": 1})
            self.until(holds)

    def test_a_damaged_file_is_reported_and_replaced(self):
        self.feed({"n": 1})
        self.drain()
        (self.folder / "state/journal/journal.db").write_bytes(os.urandom(8192))
        self.assertIn("is damaged", self.gaps())
        self.feed({"n": 1})
        self.drain()
        self.assertEqual(self.outcomes(1), [("delivered", None)])
        self.assertIn("has been replaced", self.gaps())

    def test_a_file_that_cannot_grow_costs_entries_and_no_message(self):
        self.feed({"n": 1})
        running = self.start("run", self.routes())
        self.until(lambda: self.outcomes(1) == [("delivered", None)])
        usual = resource.getrlimit(resource.RLIMIT_FSIZE)
        resource.prlimit(running.process.pid, resource.RLIMIT_FSIZE, (1000, usual[1]))
        self.feed({"n": 2})
        self.assertTrue(running.wait_for("the journal omits entries"))
        self.assertIn("has not been able to write", self.gaps())
        resource.prlimit(running.process.pid, resource.RLIMIT_FSIZE, usual)
        self.feed({"n": 3})
        self.until(lambda: self.outcomes(3) == [("delivered", None)])
        running.process.send_signal(signal.SIGTERM)
        self.assertEqual(running.end(), 0)
        self.assert_delivered(running.ledgers()["r"], 3, "stopped")
        self.assertGreater(sum(gap["omitted"] for gap in self.trace(2)["gaps"]), 0)


class Split(Case):
    def test_parts_count_for_their_message_and_are_found_by_their_keys(self):
        self.feed({"n": "all", "rows": [[{"n": 1, "to": "a"}, {"n": 2}], [{"n": 3, "to": "b"}, {"n": 4, "to": "a"}]]})
        steps = [{"split": {"path": "rows"}}, {"split": {}}, {"filter": "n != 2"}]
        self.drain(steps=steps, output={"file": {"path": "out-${payload:to}", "format": "lines"}})
        self.assertEqual(self.destinations("all"), [("out-a", 2, 0), ("out-b", 1, 0)])
        self.assertEqual(self.outcomes(2), [("filtered", "steps[2]")])
        self.assertEqual(self.destinations(3), [("out-b", 1, 0)])


if __name__ == "__main__":
    bridge.main()
