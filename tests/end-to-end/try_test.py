"""`mqbridge try` shows each message after each step, connects to nothing, and saves tests."""
import json
import os
import pathlib
import re
import subprocess

import bridge

PAGE = pathlib.Path(os.environ["MQB_TEST_DOCS"], "start/developing-a-mapping.md").read_text()
LOOKUP = {"name": "customer", "lookup": {"from": {"service": {}}, "into": "customer"}}


def captured(metadata=(), **parts):
    entries = [{"key": key, "type": kind, "value": value} for key, kind, value in metadata]
    return json.dumps({"id": "1", "size": 1, "truncated": False, "metadata": entries} | parts) + "\n"


def results(message):
    return [(step["path"], step["result"]) for step in message["steps"]]


class Trying(bridge.Case):
    def route(self, *steps, **keys):
        route = {"input": {"source": {}}, "steps": steps, "output": {"sink": {}}} | keys
        self.write("r.yaml", json.dumps({"routes": {"r": route}}))

    def attempt(self, sample, *options, name="sample.jsonl", code=0):
        (self.folder / name).write_bytes(sample if isinstance(sample, bytes) else sample.encode())
        done = self.bridge("try", "r.yaml", name, *options)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def report(self, sample, *options, **how):
        return json.loads(self.attempt(sample, "--json", *options, **how).stdout)

    def delivered(self, sample, *options, **how):
        return [message["steps"][-1].get("payload") for message in self.report(sample, *options, **how)["messages"]]

    def assert_tests_pass(self, count):
        done = self.bridge("test", "r.yaml")
        self.assertIn(f"{count} passed, 0 failed", done.stdout, done.stderr)


class Steps(Trying):
    def test_the_example_of_the_manual_prints_what_it_shows_and_writes_nothing(self):
        route, sample, session = re.findall(r"```\w+\n(.*?)```", PAGE, flags=re.S)[:3]
        files = {self.write("orders.yaml", route), self.write("sample.jsonl", sample)}
        command, expected = session.split("\n", 1)
        done = self.bridge(*command.split()[2:])
        self.assertEqual((done.stdout, done.stderr, done.returncode), (expected, "", 0))
        self.assertEqual(set(self.folder.iterdir()), files)

    def test_step_keys_lookups_and_branches_are_shown(self):
        self.route({"when": "a > 5", "transform": "1"}, {"on_error": "pass", "transform": "a / 0"}, LOOKUP,
                   output={"switch": {"metadata_key": "region", "cases": {"eu": {"sink": {}}}, "default": {"sink": {}}}})
        message, = self.report('{"a":1}', "--reply", 'customer={"q":"a=b"}', "--metadata", "region=eu")["messages"]
        self.assertEqual(results(message), [
            ("input", "received"), ("steps[0]", "skipped"), ("steps[1]", "failed_and_passed"), ("steps[2]", "changed"),
            ("steps[2].lookup.from", "delivered"), ("output", "routed"), ("output.switch.cases.eu", "delivered")])
        self.assertEqual(json.loads(message["steps"][-1]["payload"]), {"a": 1, "customer": {"q": "a=b"}})
        self.assertIn("--reply 'steps[2].lookup.from=PAYLOAD'", self.attempt('{"a":1}').stdout)

    def test_swapped_arguments_are_shown_their_order(self):
        self.route({"filter": "id > 1"})
        self.write("orders.csv", "id\n2\n")
        done = self.bridge("try", "orders.csv", "r.yaml")
        self.assertEqual(done.returncode, 2)
        self.assertIn("the route file comes first: mqbridge try FILE SAMPLE", done.stderr)

    def test_a_misspelled_field_is_reported_for_a_single_message(self):
        self.route({"filter": "amuont > 1"})
        self.assertIn("`amuont` was absent from the first message (did you mean `amount`?)", self.attempt('{"amount":2}').stdout)

    def test_absent_fields_of_a_transform_and_a_condition_are_reported(self):
        self.route({"when": "contry == 1", "transform": "$root"}, {"transform": "{id: order_id, note: note ?? 0}"})
        transform, condition = sorted(self.report('{"id":1,"country":1}')["warnings"], reverse=True)
        self.assertIn("did you mean `country`", condition)
        self.assertIn("`order_id` was absent", transform)
        self.assertNotIn("note", transform)

    def test_mistakes_in_step_keys_get_fitting_advice(self):
        self.route({"transform": "{country: a}"}, {"when": "contry == 1", "transform": "1"})
        self.assertIn('did you mean "country"', self.attempt('{"a":1}').stderr)
        self.route({"name": "total"})
        self.assertIn("the step has no type", self.attempt("1", code=2).stderr)

    def test_the_value_that_leads_to_a_default_branch_is_shown(self):
        sink = {"sink": {}}
        for rule, note in (({"when": [{"if": "a.b == 'de'", "to": sink}]}, 'a.b is "DE"'),
                           ({"metadata_key": "k", "cases": {"eu": sink}}, 'meta["k"] is "EU"')):
            self.route(output={"switch": rule | {"default": sink}})
            self.assertIn("no match: " + note, self.attempt('{"a":{"b":"DE"}}', "--metadata", "k=EU").stdout)

    def test_templates_of_an_output_are_rendered(self):
        self.route(output={"file": {"path": "out/${payload:region}.jsonl"}})
        report = self.report('{"region":"eu"}\n{}\n{"region":"a/b"}')
        self.assertEqual(report["messages"][0]["steps"][-1]["notes"], "path: out/eu.jsonl")
        self.assertEqual([message["outcome"] for message in report["messages"]], ["delivered", "dead_lettered", "dead_lettered"])
        self.route(output={"sink": {"key": "${payload:region}"}})
        report = self.report('{"region":"eu"}\n{}')
        self.assertEqual([message["outcome"] for message in report["messages"]], ["delivered", "delivered"])
        self.assertIn("may refuse 1 of the messages: key: ${payload:region}", report["warnings"][0])
        self.route(output={"sink": {"url_from": "${payload:url}"}})
        self.assertIn("not checked against allowed_hosts", self.attempt('{"url":"a"}').stdout)

    def test_a_destination_without_a_value_suggests_the_field(self):
        suggestions = {"payload:regoin": "region", "payload:l.0.idd": "l[0].id", "metadata:tennant": "tenant", "expr:regoin": "region"}
        for token, name in suggestions.items():
            with self.subTest(token):
                self.route(output={"file": {"path": "out/${" + token + "}.jsonl"}})
                shown = self.attempt('{"region":"eu","l":[{"id":1}]}', "--metadata", "tenant=a").stdout
                self.assertRegex(shown, rf"path: \$\{{{token}}} has no value.* \(did you mean `{re.escape(name)}`\?\)")
                self.assertNotIn("delivered", shown)

    def test_a_dlq_step_takes_the_message_that_has_no_destination(self):
        self.route(output={"file": {"path": "out/${payload:region}.jsonl"}, "steps": [{"dlq": {"endpoint": {"sink": {}}}}]})
        (message,) = self.report("{}")["messages"]
        self.assertEqual(message["outcome"], "dead_lettered")
        self.assertEqual(results(message)[-3:-1], [("output", "failed"), ("output.steps[0].dlq.endpoint", "delivered")])

    def test_secrets_and_control_characters_reach_neither_the_terminal_nor_a_test(self):
        self.write("token", "a-long-secret")
        self.route({"transform": "set($root, 'token', '${file:token}')"})
        sample = captured([("authorization", "text", "Bearer other-secret"), ("k\x1b", "text", "\x9b")], payload='{"a":"\x9b\x7f"}')
        sample += "\x1b[2J\n"
        texts = [self.attempt(sample, *options).stdout for options in (["--full"], ["--json"], ["--save", "t"])]
        for text in [*texts, (self.folder / "r.test.yaml").read_text()]:
            self.assertNotRegex(text, "secret|[\x1b\x7f\x9b]")
        self.assert_tests_pass(1)

    def test_credentials_in_variables_are_masked(self):
        self.write(".env", "API_TOKEN=a-long-secret\nUNUSED_PASSWORD=postgres\n")
        self.write("more.env", "DB_PASSWORD='other\"secret'\n")
        self.route({"transform": "{a: a, b: '${API_TOKEN}', c: env('DB_PASSWORD')}"})
        self.assertEqual(self.delivered('{"a":"postgres"}', "--env-file", "more.env", "--save", "t"),
                         ['{"a":"postgres","b":"***","c":"***"}'])
        self.assertNotIn("secret", (self.folder / "r.test.yaml").read_text())

    def test_a_wait_beyond_the_end_is_reported(self):
        self.route({"delay": {"delay": "2h"}})
        self.assertIn("still holds messages", self.attempt("a").stdout)

    def test_watching_survives_an_error_and_keeps_standard_input(self):
        self.route({"transform": {"expression_file": "a.expr"}})
        output = self.write("output", "")
        with open(self.write("sample", '{"a":21}')) as source, open(output, "a") as sink:
            process = subprocess.Popen([bridge.BINARY, "try", "r.yaml", "-", "--watch"], cwd=self.folder, env=bridge.environment(),
                                       stdin=source, stdout=sink, stderr=sink)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        self.until(lambda: "a.expr cannot be read" in output.read_text())
        self.write("a.expr", "a * 2")
        self.until(lambda: "→ 42" in output.read_text())
        self.route({"transform": "a * 3"})
        self.until(lambda: "→ 63" in output.read_text())


class Samples(Trying):
    def test_each_kind_of_sample_gives_the_same_messages(self):
        self.route({"transform": "a * 2"}, input={"file": {"path": "in.csv", "csv": {"separator": ";", "types": {"a": "integer"}}}})
        for name, sample in (("s.jsonl", '\ufeff{"a":1}\r\n\r\n{"a":2}'), ("s.json", '[\n{"a":1},\n{"a":2}\n]'),
                             ("s", '{\n"a":1\n}\n{\n"a":2\n}'),
                             ("s.txt", '{"a":1}\n{"a":2}\n'.encode("utf-16")), ("s.csv", "a;b\n1;x\n2;y\n"),
                             ("tap.json", captured(payload='{"a":1}') + captured(payload_base64="eyJhIjoyfQ=="))):
            with self.subTest(name):
                self.assertEqual(self.delivered(sample, name=name), ["2", "4"])
                self.assertEqual(self.delivered(sample, "--limit", 1, name=name), ["2"])
                (self.folder / name).unlink()
                self.assertEqual(os.listdir(self.folder), ["r.yaml"])

    def test_an_unreadable_record_does_not_hide_the_others(self):
        self.route({"transform": "a"})
        report = self.report("a,b\n1,x\n2\n3,z\n", name="s.csv")
        self.assertEqual([message["steps"][-1]["payload"] for message in report["messages"]], ['"1"', '"3"'])
        warning, = report["warnings"]
        self.assertIn("line 3", warning)
        self.assertIn("line 3", self.attempt("a,b\n1,x\n" + "2\n" * 2000, name="s.csv", code=2).stderr)

    def test_an_input_of_json_lines_refuses_a_malformed_line(self):
        self.route(input={"file": {"path": "in.jsonl"}})
        messages = self.report("1\n{bad\n3", "--save", "t")["messages"]
        self.assertEqual([(message["number"], message["outcome"]) for message in messages],
                         [("1", "delivered"), ("2", "dead_lettered"), ("3", "delivered")])
        self.assertIn("r: 1 dead_lettered", self.attempt("{bad").stdout)

    def test_records_have_the_metadata_that_the_input_adds(self):
        self.route({"transform": "meta['mqb.src.file_path']"}, input={"file": {"path": "in.csv", "source_metadata": True}})
        self.assertIn("s.csv", self.delivered("a\n1\n", name="s.csv")[0])

    def test_captured_metadata_keeps_its_types(self):
        self.route({"transform": "[meta.n + 1, meta.b, meta.key, $tombstone]"})
        sample = captured([("n", "int64", "-7"), ("b", "bool", "true"), ("key", "bytes", "azE=")], payload=None)
        self.assertEqual(self.delivered(sample, "--save", "t"), ['[-6,true,"k1",true]'])
        self.assert_tests_pass(1)

    def test_bad_input_gets_one_error(self):
        self.route(LOOKUP)
        for sample, options, error in (
                ("\n", [], "has no messages"), ('[\n{"a":}\n]', [], "line 2 is not valid JSON"), (b"\x81\x90\xff", [], "--format whole"),
                (captured(payload="a", truncated=True), [], "--max-bytes"), (captured([("n", "int64", "x")], payload=""), [], "int64"),
                ('a,b\n1,"2\n', ["--format", "csv"], "sample.jsonl"), ("a", ["--format", "cvs"], "csv"),
                ("a", ["--route", "x"], "one of: r"), ("a", ["--metadata", "x"], "KEY=VALUE"),
                ("a", ["--reply", "x=1"], "steps[0].lookup.from"), ("a", ["--skip", "x"], "customer")):
            with self.subTest(error):
                done = self.attempt(sample, *options, code=2)
                self.assertIn(error, done.stderr)
                self.assertEqual((done.stdout, done.stderr.count("\n")), ("", 1))


class Saving(Trying):
    def test_a_saved_test_passes_until_the_route_changes(self):
        source = "{id: uuid(), at: now(), a: a, tier: customer.tier}"
        self.route(LOOKUP, {"transform": source})
        self.attempt('{"a":"it\'s ${x}"}\nbroken\n', "--reply", '{"tier":1.50}', "--save", "t")
        self.assert_tests_pass(1)
        self.route(LOOKUP, {"transform": source.replace("a: a", "a: 1")})
        self.assertEqual(self.bridge("test", "r.yaml").returncode, 1)

    def test_saving_only_appends(self):
        self.route()
        own = "# mine\ntests:\n- {name: own, input: [payload: a], expect: {settled: [delivered]}}"
        path = self.write("r.test.yaml", own)
        self.attempt(b"\xff\x00", "--format", "whole", "--save", "binary")
        self.assertTrue(path.read_text().startswith(own))
        self.assert_tests_pass(2)
        for text, name in ((own, "own"), (own + "\nenv_vars: {A: b}\n", "t"), ("tests: [", "t"), ("tests: []", "t")):
            path.write_text(text)
            self.assertIn("was not saved", self.attempt("a", "--save", name, code=2).stderr)
            self.assertEqual(path.read_text(), text)


if __name__ == "__main__":
    bridge.main()
