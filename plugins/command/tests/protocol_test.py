"""The child protocol, with children that use Python's msgpack package."""

import json
import pathlib
import subprocess
import sys

import bridge
import routes
import spool_child
from routes import file, numbers, route


def child(path="queue", options=None, **more):
    return {"command": {"run": [sys.executable, spool_child.__file__], "protocol": 1, "options": {"path": path} | (options or {})} | more}


def queue(path="queue", **options):
    return child(path, options, guarantees=["at_least_once", "stable_ids", "keeps_position", "ordered"])


class Protocol(routes.Case):
    def fill(self, messages):
        (self.folder / "queue").mkdir()
        for message in messages:
            spool_child.store(self.folder / "queue", message)

    def stored(self, path="queue"):
        return spool_child.messages_in(self.folder / path)

    def payloads(self):
        return [message["payload"].decode() for message in self.stored()]

    def errors(self, running):
        return "\n".join(letter["error"] for letter in self.dead_letters(running))

    def test_the_example_of_the_manual(self):
        page = (pathlib.Path(__file__).resolve().parents[3] / "docs/extend/child-protocol.md").read_text()
        self.write("upper.py", page.split("```python\n")[1].split("```")[0])
        self.drain(self.append(["a", "b"]), file("out"), steps=[{"command": {"run": [sys.executable, "upper.py"], "protocol": 1}}])
        self.assertEqual(self.lines(), ["A", "B"])

    def test_payloads_and_metadata_pass_all_three_roles(self):
        metadata = {"key": b"\xff", "text": "ü", "integer": -(2**63), "real": 1.0, "flag": True, "nothing": None}
        payloads = [b"\0\xff\n", None, b"x" * 3_000_000]
        self.fill({"payload": payload, "metadata": metadata} for payload in payloads)
        self.drain(queue(), queue("target"), steps=[child("step")], require=["at_least_once", "ordered"])
        self.assertEqual([message["payload"] for message in self.stored("target")], payloads)
        for message in self.stored("target"):
            self.assertEqual(repr({key: message["metadata"][key] for key in metadata}), repr(metadata))
        self.assertEqual(self.stored(), [])

    def test_a_step_splits_filters_retries_and_refuses(self):
        source = self.append(["1,2,3,4,5", ",", "refused", "once busy", "6"])
        running = self.drain(source, queue(), steps=[child("step")], batch_size=2)
        self.assertCountEqual(self.payloads(), [*numbers(6, 1), "once busy"])
        self.assertEqual(len({message["id"] for message in self.stored()}), 7)
        self.assertEqual([running.ledgers()["r"][name] for name in ("delivered", "filtered", "dead_lettered")], [3, 1, 1])

    def test_a_step_keeps_order_across_a_retry(self):
        self.drain(self.append(["1", "once busy", "2"]), file("out"), steps=[child("step")], require=["ordered"])
        self.assertEqual(self.lines(), ["1", "once busy", "2"])

    def test_an_output_keeps_order_across_a_retry(self):
        running = self.send(["1", "once busy", "refused", "2", "3"], queue(), require=["ordered"], batch_size=4)
        self.assertEqual(self.payloads(), ["1", "once busy", "2", "3"])
        self.assertIn("the child refuses it", self.errors(running))

    def test_a_faulty_reply_confirms_nothing(self):
        faults = [f"once {fault.decode()}" for fault in (b"exit", *spool_child.FRAMES)]
        self.send(faults, queue(), reconnect_interval="10ms")
        self.assertEqual(set(self.payloads()), set(faults))

    def test_a_message_that_keeps_killing_the_child_is_a_dead_letter(self):
        lines = ["0", "1", "exit", "2", "3"]
        in_output = self.send(lines, queue(), reconnect_interval="10ms")
        self.assertEqual(set(self.payloads()), set(numbers(4)))
        in_step = self.drain(self.append(lines), file("out"), steps=[child("step")])
        self.assertEqual(self.lines(), numbers(4))
        for running in (in_output, in_step):
            self.assertRegex(self.errors(running), "^.*status 3.*other messages succeed.*$")

    def test_an_ordered_output_repeats_no_delivered_message_as_a_trial(self):
        running = self.host(r=route(self.append(["0"]), queue(), require=["ordered"], max_deliveries=1, reconnect_interval="10ms"))
        self.until(lambda: self.status(running).get("delivered") == 1)
        self.append(["exit", "1"])
        children = set()
        self.until(lambda: children.add((self.folder / "queue/pid").read_text()) or len(children) > 8 or self.payloads() != ["0"])
        self.assertEqual((self.payloads(), self.status(running)["dead_lettered"]), (["0"], 0))

    def test_a_child_that_crashes_from_the_start_uses_no_attempts(self):
        self.fill([])
        broken = self.write("queue/broken", "")
        running = self.host("--drain", r=route(self.append(["1", "2"]), queue(), max_deliveries=1, reconnect_interval="10ms"))
        self.until(lambda: len(self.lines("queue/crashes")) > 12 or running.process.poll() is not None)
        broken.unlink()
        self.assertEqual((running.end(), sorted(self.payloads())), (0, ["1", "2"]), running.text)

    def test_a_hanging_child_is_replaced(self):
        running = self.host(r=route(self.append(["hang"]), child(request_timeout="100ms"), reconnect_interval="10ms"))
        self.assertTrue(running.wait_for("did not answer within 100 ms"), running.text)

    def test_a_child_that_crashes_on_every_message_has_an_outage(self):
        running = self.host(r=route(self.append(["0"]), queue(), reconnect_interval="10ms"))
        self.until(lambda: self.status(running).get("delivered") == 1)
        broken = self.write("queue/broken", "")
        self.append(["1", "2"])
        self.until(lambda: len(self.lines("queue/crashes")) > 6)
        broken.unlink()
        self.until(lambda: self.status(running).get("delivered") == 3)
        self.assertEqual(set(self.payloads()), set(numbers(3)))

    def test_an_outage_counts_against_no_message(self):
        self.fill([])
        full = self.write("queue/full", "")
        self.write("queue/pid", "")
        running = self.host("--drain", r=route(self.append(["1"]), queue(), reconnect_interval="10ms"))
        children = set()
        self.until(lambda: children.add((self.folder / "queue/pid").read_text()) or len(children) > 5)
        full.unlink()
        self.assertEqual((running.end(), self.payloads()), (0, ["1"]), running.text)

    def test_a_new_child_repeats_what_was_not_acknowledged(self):
        self.fill({"payload": number} for number in numbers(50))
        running = self.host(r=route(queue(batch=10, exit_at_ack=2), file("out"), batch_size=3))
        self.until(lambda: not spool_child.files_in(self.folder / "queue"))
        running.process.terminate()
        code = running.end()
        self.assertEqual(code, int(" returned " in running.text), running.text)  # as for any input that lost its connection
        self.assert_all(self.lines(), numbers(50), 40)
        self.assertEqual((self.lines().count("0"), self.lines().count("10")), (1, 2))
        self.assertTrue(list((self.folder / running.state).rglob("ack")), "the child's state is the route's")

    def test_an_unreadable_record_is_a_dead_letter(self):
        self.fill([{"payload": "1", "error": "torn"}, {"payload": "2", "metadata": {"tags": []}}, {"payload": "3"}])
        errors = self.errors(self.drain(queue(), file("out")))
        self.assertEqual((self.lines(), self.stored()), (["3"], []))
        self.assertIn("torn", errors)
        self.assertIn('"tags" is a list', errors)

    def test_a_wrong_reply_to_open_fails_the_route(self):
        for reply, error in (
            ({"protocol": 2}, "with protocol 1"),
            ({"guarantees": []}, "does not confirm the guarantee at_least_once"),
            ({"error": "no such queue", "permanent": True}, "no such queue"),
        ):
            self.assertIn(error, self.drain(queue(open=reply), file("out"), code=1).text)

    def test_a_child_that_knows_no_rejections_is_not_given_any(self):
        self.fill([{"payload": b"1", "error": "torn"}])
        source = child(options={"open": {"guarantees": ["rejects"]}}, guarantees=["rejects"])
        self.assertIn("with `rejects: true`", self.drain(source, file("out"), code=1, on_error="reject").text)
        self.assertEqual(self.payloads(), ["1"])

    def test_an_older_child_may_have_own_keys_with_the_names_of_newer_ones(self):
        self.fill([{"payload": b"1"}])
        self.drain(child(options={"open": {"lag": 0.5, "rejects": 3, "reports_lag": "no"}}), file("out"))
        self.assertEqual(self.lines(), ["1"])

    def test_a_child_that_reports_no_lag_is_not_asked_for_it(self):
        self.fill([])
        running = self.until_state(self.host(r=route(queue(), file("out"))))
        self.assertIsNone(self.status(running)["lag"])
        self.stop(running)
        self.assertNotIn("WARN", running.text)

    def test_guarantees_can_depend_on_options(self):
        rules = [{"options": {"/path": "*", "/a/0": True, "/b": None}, "guarantees": ["at_least_once"]}]
        for options, delivery in (({"a": [True]}, "at least once"), ({"a": [True], "b": 0}, "at most once"), ({}, "at most once")):
            done = self.check(child(options=options, guarantees_if=rules), file("out"), "--json")
            self.assertEqual(json.loads(done.stdout)["routes"][0]["delivery"], delivery)
        self.assertIn("no effect on plain lines", self.check({"command": {"run": ["cat"], "guarantees": ["finite"]}}, file("out")).stderr)

    def test_conformance(self):
        quirks = {"keeps_null": True, "keeps_types": False, "keeps_repeated": False, "patience_ms": 15000}
        subjects = [
            {"endpoint": "command", "config": queue("${SCRATCH}/queue")["command"], "quirks": quirks},
            {"middleware": "command", "config": child("${SCRATCH}/step", {"whole": True})["command"], "quirks": quirks},
        ]
        library = json.loads(self.bridge("describe", "command", "--json").stdout)["file"]
        command = [bridge.BINARY, "conformance", library, "--config", self.write("conformance.json", json.dumps(subjects))]
        done = subprocess.run(command, cwd=self.folder, env=bridge.environment(), capture_output=True, text=True, timeout=900, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


if __name__ == "__main__":
    bridge.main()
