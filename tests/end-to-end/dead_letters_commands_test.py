"""The `dlq` commands: a replay through the route's steps, their arguments, and the log of dead letters and replays."""

import json
import re
import sqlite3
from contextlib import closing

import bridge
from dead_letters import Letters

STRICT = "transform: {mapping: {id: id}, schema: {properties: {id: {type: integer}}}}"
LENIENT = "transform: {mapping: {id: id}}"
COUNTING = 'aggregate: {store: sums, key: "${payload:id}", into: total, fields: {n: count}}'
CARD = '{"id":"x","card":"4111"}\n'
TINY = ", max_message_bytes: 1"


class Route(Letters):
    def configure(self, steps="", output="", source="format: lines", more=""):
        """The input keeps no position, because the tests replace its file."""
        self.write_routes(
            f"r:\n{more}  input: {{file: {{path: in, resume: false, {source}}}}}\n  steps: [{steps}]\n"
            f"  output: {{file: {{path: out, format: lines{output}}}}}\n",
            "r.yaml",
        )

    def drain(self, text, code=0):
        self.write("in", text)
        done = self.bridge("run", "r.yaml", "--drain")
        self.assert_ended(done, code)
        return done.stderr

    def host(self):
        """Starts a host that has nothing to read."""
        self.write("in", "")
        running = self.start("run", "r.yaml")
        self.until(lambda: " running " in self.bridge("status").stdout)
        return running

    def stop(self, running):
        running.process.terminate()
        self.assertEqual(running.end(), 0, running.text)

    def replay(self, *options, code=0):
        done = self.bridge("dlq", "replay", "r.yaml", *options)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def output(self):
        return (self.folder / "out").read_text()


class Replay(Route):
    def as_stored_by_the_first_release(self, error=None):
        """That release wrote the same rows, without the key `unreadable`."""
        with closing(sqlite3.connect(self.folder / "state/letters.db")) as store, store:
            store.execute("UPDATE letters SET source = json_remove(source, '$.unreadable'), error = coalesce(?, error)", (error,))

    def test_an_invalid_message_stays_until_the_steps_accept_it(self):
        self.configure(STRICT)
        self.drain(CARD)
        self.assertEqual(self.replay(code=1), "r: 0 of 1 replayed, 1 left: see mqbridge dlq list\n")
        self.assertEqual((self.output(), [record["attempts"] for record in self.dlq("list")]), ("", [2]))
        self.configure(LENIENT)
        self.assertEqual(self.replay(), "r: 1 of 1 replayed\n")
        self.assertEqual((self.output(), self.dlq("list")), ('{"id":"x"}\n', []))

    def test_a_message_that_the_output_rejected_is_transformed_exactly_once(self):
        nesting = "transform: {mapping: {id: order.id}}"  # finds nothing in its own result
        self.configure(nesting, TINY)
        self.drain('{"order":{"id":7},"card":"4111"}\n')
        self.configure(nesting)
        self.replay()
        self.assertEqual(self.output(), '{"id":7}\n')

    def test_unchanged_bypasses_the_steps(self):
        self.configure(STRICT)
        self.drain(CARD)
        self.replay("--unchanged", "--force", code=2)
        self.replay("--unchanged")
        self.assertEqual(self.output(), CARD)

    def test_a_running_host_applies_the_steps_and_the_options(self):
        self.configure(STRICT)
        self.drain(CARD * 2)
        self.configure(LENIENT)
        running = self.host()
        self.replay("--id", "1")
        self.replay("--unchanged")
        self.assertEqual(self.output(), '{"id":"x"}\n' + CARD)
        self.stop(running)

    def test_unparsable_records_stay_untouched_and_the_others_are_replayed(self):
        source = "format: lines, max_message_bytes: 5"
        self.configure(output=TINY, source=source)
        self.drain("too long\nalso too long\nok\n")
        unreadable = self.dlq("list", "--endpoint", "input")
        self.assertEqual([record["source"]["unreadable"] for record in unreadable], [True, True])
        self.configure(source=source)
        self.assertRegex(self.replay(code=1), "^r: 1 of 3 replayed, 2 left: skipped dead letter 1 and 1 more: .*not parse.*--unchanged")
        running = self.host()
        (result,) = self.dlq("replay", code=1)
        self.assertEqual((result["replayed"], result["left"], result["skipped"]), (0, 2, 2))
        self.assertIn("could not parse", result["cause"])
        self.stop(running)
        self.assertEqual((self.output(), self.dlq("list")), ("ok\n", unreadable))

    def test_records_of_the_first_release_are_replayed_if_their_stage_is_known(self):
        self.configure(STRICT)
        self.drain(CARD)
        self.configure(LENIENT)
        for error, reason in (("csv: file source 'in': record 2, at byte 9: bad", "could not parse"), ("odd", "an earlier version")):
            self.as_stored_by_the_first_release(error)
            self.assertIn(reason, self.replay(code=1))
        self.as_stored_by_the_first_release("transform: transform failed at $.id")
        self.replay()
        self.assertEqual(self.output(), '{"id":"x"}\n')

    def test_an_aggregate_counts_a_message_twice_only_with_force(self):
        self.configure(COUNTING, TINY)
        self.drain('{"id":1}\n')
        self.configure(COUNTING)
        self.assertIn("may have counted it already", self.replay(code=1))
        self.replay("--force")
        self.assertEqual(json.loads(self.output())["total"]["n"], 2)

    def test_an_aggregate_that_the_message_never_reached_counts_it_in_the_table_of_the_route(self):
        for transform in (LENIENT, STRICT):
            self.configure(f"{transform}, {COUNTING}")
            self.drain(CARD)
        self.configure(f"{LENIENT}, {COUNTING}")
        running = self.host()
        self.replay()
        self.stop(running)
        self.assertEqual([json.loads(line)["total"]["n"] for line in self.output().splitlines()], [1, 2])

    def test_a_single_writer_aggregate_needs_the_host_stopped(self):
        counting = COUNTING.replace("store:", "consistency: single_writer, store:")
        self.configure(f"{STRICT}, {counting}")
        self.drain(CARD)
        self.configure(f"{LENIENT}, {counting}")
        running = self.host()
        self.assertIn("stop the host", self.replay(code=1))
        self.stop(running)
        self.replay()

    def test_deduplication_passes_a_dead_letter_once(self):
        unique = 'deduplication: {store: seen, key: "${payload:id}", ttl: 10m}'
        self.configure(unique, TINY)
        self.drain(CARD * 2)
        self.configure(unique)
        running = self.host()
        self.assertEqual(self.replay(), "r: 2 of 2 replayed (1 filtered, duplicate or discarded)\n")
        self.stop(running)
        self.assertEqual(self.output(), CARD)

    def test_a_replay_to_an_output_that_the_running_route_has_locked_fails_and_resumes_the_route(self):
        for options in ("path: a, format: json_array", "path: b.jsonl.gz", 'path: "${payload:id}", format: json_array'):
            with self.subTest(options):
                self.configure(output=TINY)
                self.drain(CARD)
                source = "{file: {path: in, format: lines, resume: false}}"
                self.write_routes(f"r: {{input: {source}, output: {{file: {{{options}}}}}}}\n", "r.yaml")
                running = self.start("run", "r.yaml")
                self.until(lambda: re.search(r" running +\S+ +1 +1 ", self.bridge("status").stdout))
                self.assertIn("stop the host and replay with the route file", self.replay(code=1))
                self.until(lambda: " running " in self.bridge("status").stdout)
                self.stop(running)
                self.assertEqual(self.payloads(), [CARD.strip().encode()])
                self.assertEqual(self.replay(), "r: 1 of 1 replayed\n")


class Log(Route):
    def test_a_dead_letter_is_logged_with_its_reason(self):
        self.configure(STRICT)
        self.assertRegex(self.drain(CARD), r"warning r.input: 1 message was dead-lettered \(see `mqbridge dlq list`\): transform.*\$\.id")

    def test_many_dead_letters_give_one_warning_and_a_failure_with_the_last_reason(self):
        self.configure(STRICT, more="  batch_size: 10\n  dead_letters: {stop_after: 50}\n")
        log = self.drain(CARD * 100, code=1)
        self.assertEqual(log.count("mqbridge dlq list"), 1, log)
        self.assertRegex(log, r"failed: \d+ messages in a row were dead-lettered .*last reason: transform.*\$\.id")

    def json_lines(self, *arguments, code=0):
        done = self.bridge(*arguments)
        self.assertEqual(done.returncode, code, done.stderr)
        return [json.loads(line) for line in done.stderr.splitlines()]

    def test_the_summary_of_run_and_transfer_is_json(self):
        self.configure()
        self.write("in", "a\n")
        for command in (["run", "r.yaml"], ["transfer", "file:in?format=lines", "-"], ["transfer", "file:in?format=lines", "null:"]):
            with self.subTest(command):
                (line,) = (
                    line
                    for line in self.json_lines(*command, "--drain", "--log-format", "json")
                    if line["level"] != "info" or "summary" in line
                )
                self.assertEqual((line["summary"]["state"], line["summary"]["delivered"]), ("completed", 1))

    def test_errors_before_the_start_are_json(self):
        self.configure('filter: "amount >"')
        for command, text in ((["run", "r.yaml"], "amount >"), (["transfer", "fiel:in", "null:"], "fiel")):
            with self.subTest(command):
                (line,) = self.json_lines(*command, "--log-format", "json", code=2)
                self.assertEqual(line["level"], "error")
                self.assertIn(text, line["text"])

    def test_state_changes_are_logged_in_order_and_a_replay_is_not_a_second_writer(self):
        self.configure(output=TINY)
        self.drain(CARD)
        self.configure()
        running = self.host()
        for command, line in (("pause", "r: paused"), ("resume", "r: resumed")):
            self.assertEqual(self.bridge(command, "r").returncode, 0)
            self.assertTrue(running.wait_for(line))
        self.replay()
        self.until(lambda: " running " in self.bridge("status").stdout)
        self.stop(running)
        self.assertEqual(re.findall(r" r: (paused|resumed|stopped)", running.text), ["paused", "resumed", "paused", "resumed", "stopped"])
        self.assertNotIn("warning r (replay)", running.text)


class Arguments(Route):
    def test_dlq_commands_take_ids(self):
        self.configure(output=TINY)
        self.drain("one\ntwo\nthree\n")
        self.configure()
        self.assertEqual([record["id"] for record in self.dlq("list", "1", "3")], [1, 3])
        self.replay("2")
        self.assertEqual(self.dlq("purge", "3"), {"purged": 1})
        self.assertEqual((self.output(), self.payloads()), ("two\n", [b"one"]))
        self.assertIn("use --route r", self.dlq("replay", "r", code=2))
        self.assertIn("pass the route file", self.dlq("replay", "1", code=2))

    def test_status_takes_route_names(self):
        self.configure()
        self.write("r.yaml", (self.folder / "r.yaml").read_text() + "  other: {input: {memory: {topic: t}}, output: {null: {}}}\n")
        running = self.host()
        for words in (["other"], ["--route", "other"], ["other", "r.yaml"]):
            self.assertEqual(list(json.loads(self.bridge("status", *words, "--json").stdout)["routes"]), ["other"])
        first_words = [line.split()[0] for line in self.bridge("status", "r").stdout.splitlines()]
        self.assertEqual([word for word in first_words if word != "r:"], ["mqbridge", "route", "r"])  # further lines follow the table
        unknown = self.bridge("status", "othre")
        self.assertEqual(
            (unknown.returncode, unknown.stderr), (1, 'mqbridge status: the host has no route "othre" (did you mean "other"?)\n')
        )
        self.assertEqual(self.bridge("status", "missing.yaml").returncode, 2)
        self.stop(running)


if __name__ == "__main__":
    bridge.main()
