"""`name`, `when` and `on_error` beside the type of a step."""
import http.server
import json
import random
import signal
import socket
import threading

import bridge
from steps_case import DLQ, SOURCE, TARGET, StepsCase, route

DOUBLE = {"transform": "merge($root, {v: v * 2})"}
NUMERIC = {"json_schema": {"schema": {"properties": {"v": {"type": "number"}}}}}


def as_lines(rows):
    return "".join(json.dumps(row) + "\n" for row in rows)


def placements(steps):
    output = TARGET | {"steps": steps}
    return [route(steps=steps), route(output=output), route(output={"fanout": [output]}, isolate=True)]


class KeysCase(StepsCase):
    seen_letters = 0

    def new_errors(self):
        letters = sorted(json.loads(self.bridge("dlq", "list", "--json").stdout), key=lambda letter: letter["id"])
        errors = [letter["error"] for letter in letters[self.seen_letters:]]
        self.seen_letters = len(letters)
        return errors

    def assert_policies(self, step, changed):
        """`step` fails where `v` is a string. The step behind it fails on every tenth row."""
        draw = random.Random(72)
        rows = [{"n": n, "on": draw.random() < 0.6, "v": draw.choice([1, 2, 3, "x"])} for n in range(60)]
        later = {"name": "later", "filter": "n % 10 != 0 or error('no')"}
        for policy in ("fail", "drop", "pass"):
            failing = [row for row in rows if row["on"] and row["v"] == "x"]
            onward = [changed(row) if row["on"] and row not in failing else row for row in rows if policy == "pass" or row not in failing]
            for document in placements([step | {"name": "own", "when": "on", "on_error": policy}, later]):
                with self.subTest(document):
                    self.assertEqual(self.drain(document | {"batch_size": 7}, as_lines(rows)), [row for row in onward if row["n"] % 10])
                    names = sorted(error.split(' (step "')[1].split('"')[0] for error in self.new_errors())
                    expected = ["later" for row in onward if row["n"] % 10 == 0] + ["own"] * (len(failing) if policy == "fail" else 0)
                    self.assertEqual(names, expected)

    def assert_marks(self, step):
        """`step` fails where `v` is a string, and its condition where `on` is."""
        rows = [{"on": 1, "v": "x"}, {"on": 0, "v": "x"}, {"on": "x", "v": 1}, {"on": 1, "v": 1}]
        report = {"transform": '{step: meta["mqb.failed_step"], error: meta["mqb.step_error"]}'}
        for document in placements([step | {"name": "own", "when": "on * 2 > 0", "on_error": "pass"}, report]):
            marks = self.drain(document, as_lines(rows))
            self.assertEqual([mark["step"] for mark in marks], ["own", None, "own", None])
            self.assertRegex(marks[0]["error"], f"^{next(iter(step))}: (?!when)")
            self.assertRegex(marks[2]["error"], f"^{next(iter(step))}: when: ")


class BuiltIn(KeysCase):
    def test_pass_records_the_step_and_the_error(self):
        self.assert_marks(DOUBLE)
        self.assert_marks({"lookup": {"from": {"static": "1", "steps": [DOUBLE]}, "into": "one"}})

    def test_a_stage_handles_only_its_own_failures(self):
        self.assert_policies(DOUBLE, lambda row: row | {"v": row["v"] * 2})

    def test_a_failure_names_the_step_and_its_line(self):
        self.write("in", as_lines([{"a": "x", "b": 1}, {"a": 1, "b": "x"}]))
        text = f"input: {json.dumps(SOURCE)}\nsteps:\n- transform: '{{a: a * 2, b: b}}'\n- name: total\n  transform: b * 2\noutput: null\n"
        log = self.command("run", text, "--drain").stderr
        places = [error[error.index("(step "):] for error in self.new_errors()]
        self.assertEqual(places, ["(step at steps[0], r.yaml:3)", '(step "total" at steps[1], r.yaml:5)'])
        self.assertIn(places[1], log)

    def test_a_condition_without_a_result_is_a_failure_of_the_step(self):
        for step in (DOUBLE, {"limiter": {"messages_per_second": 1000}}):
            for document in placements([step | {"when": "v > 1"}])[:2]:
                self.assertEqual(self.drain(document, 'text\n{"v":1}\n'), [{"v": 1}])
                self.assertRegex("".join(self.new_errors()), r"^\w+: when: the payload is not structured JSON.*\(step at ")

    def test_a_tombstone_skips_a_step_whose_condition_reads_the_payload(self):
        tombstone = {"message_id": 1, "payload": "", "metadata": {"mqb.kafka.tombstone": "true"}}
        document = {"input": {"file": {"path": "in", "format": "envelope"}}, "steps": [DOUBLE | {"when": "on"}],
                    "output": {"file": {"path": "out", "format": "envelope"}}}
        self.assertEqual(len(self.drain(document, as_lines([tombstone]))), 1)

    def test_options_of_the_step_apply_first(self):
        step = {"on_error": "pass", "filter": {"expression": "error('no')", "on_error": "drop"}}
        self.assertEqual(self.drain(route(steps=[step])), [])

    def test_check_refuses_keys_that_cannot_work(self):
        join = {"weak_join": {"group_by": "k", "expected_count": 2, "timeout": "10ms"}}
        for steps, error in (
            ([{"when": "a", "retry": {}}], 'steps[0].when: cannot be used, because "retry" handles the failures'),
            ([DLQ | {"on_error": "drop"}], 'steps[0].on_error: cannot be used, because "dlq"'),
            ([join | {"when": "a"}], '"weak_join" holds messages'),
            ([{"on_error": "drop", "timeout": {"timeout": "5ms"}}], "use retry and dlq"),
            ([DOUBLE | {"when": "a >"}], "steps[0].when: expected a value"),
            ([DOUBLE | {"when": None}], "steps[0].when: must be an expression"),
            ([DOUBLE | {"on_error": "skip"}], "must be fail, drop or pass"),
            ([DOUBLE | {"if": "a"}], 'did you mean "when"'),
            ([DOUBLE | {"filter": "a"}], '"filter" needs a list item of its own'),
            ([DOUBLE | {"name": "steps[1]"}], "must have 1 to 64 letters"),
            ([DOUBLE | {"name": "a"}] * 2, 'steps[1].name: "a" is also the name of steps[0]'),
        ):
            with self.subTest(steps):
                self.assertIn(error, self.diagnostics(route(steps=steps), code=2))

    def test_check_follows_fields_around_a_step(self):
        self.assertNotIn("removed", self.diagnostics(route(steps=[{"when": "a > 1", "transform": "{b: a}"}, {"filter": "a > 0"}])))
        self.assertIn('steps[1].when: reads the field "a"',
                      self.diagnostics(route(steps=[{"transform": "{v: a}"}, DOUBLE | {"when": "a > 0"}])))

    def test_the_tools_know_the_keys(self):
        document = route(input=SOURCE | {"steps": [DOUBLE | {"name": "double", "when": "v == 1", "on_error": "pass"}]})
        for tool in ("explain", "graph"):
            self.assertRegex(self.command(tool, document).stdout, r"double: transform.*\[when v == 1\] \[on_error pass\]")

    def test_a_reload_restarts_a_route_for_a_changed_key_but_not_for_a_moved_line(self):
        def write(condition, margin):
            source = {"file": {"path": "in", "format": "lines"}}
            return self.write("r.yaml", margin + json.dumps({"routes": {"r": route(input=source, steps=[DOUBLE | {"when": condition}])}}))

        self.write("in", "")
        running = self.start("run", write("v > 1", ""))
        self.until(lambda: running.wait_a_moment() and self.bridge("status").returncode == 0)
        for condition, restarted in (("v > 1", []), ("v > 2", ["r"])):
            write(condition, "\n\n")
            done = self.bridge("reload", "--json")
            running.wait_a_moment()
            self.assertEqual(done.returncode, 0, done.stderr + running.text)
            self.assertEqual(json.loads(done.stdout)["changed"], restarted)

    def test_deduplication_sees_only_matching_messages(self):
        rows = [{"k": n % 3, "n": n} for n in range(30)]
        step = {"when": "k != 1", "deduplication": {"key": "$${payload:k}", "store": "memory://", "ttl": "1m"}}
        self.assertEqual(self.drain(route(steps=[step]), as_lines(rows)), [row for row in rows if row["n"] < 3 or row["k"] == 1])


class Plugins(KeysCase):
    def test_pass_records_the_step_and_the_error(self):
        self.assert_marks(NUMERIC)

    def test_the_step_of_a_plugin_handles_only_its_own_failures(self):
        self.assert_policies(NUMERIC, lambda row: row)

    def test_the_failure_of_a_plugin_names_the_step(self):
        for document in placements([{"json_schema": {"schema": {"type": "object"}}}, NUMERIC]):
            self.drain(document, '{"v":"x"}\n')
            self.assertRegex("".join(self.new_errors()), r"json_schema: failed at [^(]*\(step at \S*steps\[1\], r.yaml:1\)$")

    def test_the_parts_of_a_split_keep_their_place(self):
        rows = [{"on": n % 3 != 0, "items": list(range(n)) if n % 4 else n} for n in range(20)]
        expected = [part for row in rows for part in (row["items"] if row["on"] and isinstance(row["items"], list) else [row])]
        step = {"when": "on", "on_error": "pass", "split": {"path": "items"}}
        self.assertEqual(self.drain(route(steps=[step], batch_size=4), as_lines(rows)), expected)

    def test_packed_and_plain_messages_share_a_stream(self):
        rows = [{"n": n} for n in range(40)]
        packed = {"file": {"path": "packed", "format": "envelope"}}
        self.drain(route(output=packed | {"steps": [{"when": "n % 5 > 1", "pack": {}}]}), as_lines(rows))
        self.assertEqual(len(self.rows("packed")), 24)
        self.assertEqual(self.drain(route(input=packed | {"steps": [{"on_error": "pass", "unpack": {}}]})), rows)

    def test_a_transform_and_its_validation_are_one_step(self):
        # The result no longer meets the condition. The first schema fails in the transform, and the second in the validation.
        for rule in ({"type": "number"}, {"maxLength": 0}):
            options = {"expression": "merge($root, {on: false})", "schema": {"properties": {"v": rule}}, "validate": True}
            self.assert_policies({"transform": options}, lambda row: row | {"on": False})


class StatusEcho(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.send_response(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["link"])
        self.send_header("Content-Length", "2")
        self.end_headers()
        self.wfile.write(b"ok")

    def log_message(self, *_):
        pass


class Lookup(KeysCase):
    def setUp(self):
        super().setUp()
        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), StatusEcho, bind_and_activate=False)
        self.server.request_queue_size = socket.SOMAXCONN
        self.server.server_bind()
        self.addCleanup(self.server.server_close)
        service = {"http": {"url": f"http://127.0.0.1:{self.server.server_port}/", "method": "POST"}}
        self.step = {"when": "link != null", "on_error": "pass", "lookup": {"from": service, "into": "text"}}

    def serve(self):
        self.server.server_activate()
        threading.Thread(target=self.server.serve_forever, args=(0.05,), daemon=True).start()
        self.addCleanup(self.server.shutdown)

    def test_a_message_continues_without_the_result(self):
        self.serve()
        rows = [{"link": 200}, {}, {"link": 404}, {"link": 400}, {"link": 500}]
        for document in placements([self.step])[:2]:
            self.assertEqual(self.drain(document, as_lines(rows)), [{"link": 200, "text": "ok"}, *rows[1:]])

    def test_a_route_does_not_wait_for_an_optional_service(self):
        rows = [{"link": 200}] * 50
        for document in placements([self.step])[:2]:
            self.assertEqual(self.drain(document | {"batch_size": 5}, as_lines(rows)), rows)

    def test_a_route_does_not_wait_for_the_backoff_of_a_failing_service(self):
        self.serve()
        rows = [{"link": 503}] * 1000
        self.assertEqual(self.drain(route(steps=[self.step]), as_lines(rows)), rows)

    def test_lookups_resume_when_the_service_is_back(self):
        source = {"static": {"body": '{"link":200}'}}
        output = self.write("out", "")
        document = route(input=source, steps=[{"delay": {"delay": "20ms"}}, self.step], batch_size=1)
        running = self.start("run", self.write("r.yaml", json.dumps(document)))
        self.assertTrue(running.wait_for("continues unchanged"), running.text)
        self.serve()
        self.until(lambda: '"ok"' in (self.folder / output).read_text())
        running.process.send_signal(signal.SIGTERM)
        self.assertEqual(running.end(), 0, running.text)


if __name__ == "__main__":
    bridge.main()
