"""An error shows the edit that makes its part of the file valid, and the syntax of other tools is refused with ours."""

import os
import re
import textwrap
import unittest
from unittest import mock

import bridge

INPUT = "input: {static: x}\n"
OUTPUT = "output: {null: {}}\n"


class Case(bridge.Case):
    def report(self, text, code=2):
        self.write("r.yaml", textwrap.dedent(text))
        done = self.bridge("check", "r.yaml")
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stderr

    def error(self, text):
        report = self.report(text)
        self.assertEqual(len(re.findall("^r.yaml:", report, re.MULTILINE)), 1, report)
        return report


class Edits(Case):
    def test_a_type_beside_its_options_is_one_error_for_each_endpoint(self):
        report = self.report("""\
            input:
              type: mqtt
              url: mqtt://localhost
              topic: a
              client_id: c
            output: {type: file, path: out.jsonl}
            """)
        self.assertEqual(
            report,
            'r.yaml:2:3: input.type: the type is a key, with the options under it: write "mqtt:" instead of "type: mqtt"; '
            "replace lines 2 to 5 with:\n  mqtt:\n    url: mqtt://localhost\n    topic: a\n    client_id: c\n"
            'r.yaml:6:10: output.type: the type is a key, with the options under it: write "file:" instead of "type: file"; '
            "replace line 6 with:\noutput: {file: {path: out.jsonl}}\n",
        )

    def test_a_fix_has_the_indentation_of_its_file(self):
        report = self.error("""\
            routes:
                a:
                    input:
                        static: x
                        # where it goes
                        output:
                            file:
                                path: o.jsonl
            """)
        fix = '"output" is indented too far, and belongs beside "input"; replace lines 6 to 8 with:\n'
        self.assertIn(fix + "        output:\n            file:\n                path: o.jsonl\n", report)

    def test_a_wrong_kind_of_value_shows_the_right_one(self):
        for text, fix in (
            ("routes:\n  - name: telemetry\n    " + INPUT + "    " + OUTPUT, 'write "telemetry:" instead of "- name: telemetry"'),
            (INPUT + OUTPUT + "steps:\n  - transform: {id: order.id, t: total}\n", '\n  - transform: "{id: order.id, t: total}"\n'),
            (INPUT + OUTPUT + "steps: [timeout: 30]\n", "\nsteps: [{timeout: {timeout: 30s}}]\n"),
            (INPUT + OUTPUT + "steps:\n  filter: a\n  retry: {}\n", "\n  - filter: a\n  - retry: {}\n"),
            (INPUT + "output:\n  - file: {path: a.csv}\n", "\n  file: {path: a.csv}\n"),
            (INPUT + OUTPUT + "steps:\n  - filter: ${payload:total} > 100\n", '\n  - filter: "total > 100"\n'),
        ):
            with self.subTest(fix):
                self.assertIn(fix, self.error(text))

    def test_the_name_of_another_tool_shows_ours(self):
        nats = "routes:\n  r:\n    " + OUTPUT + "    input: {nats: {url: 'nats://localhost', subject: a, stream: s, %s}}\n"
        for text, name in (
            (INPUT + OUTPUT + "steps: [retry: {max_retries: 3}]\n", "max_attempts"),
            (INPUT + OUTPUT + "steps: [retry: {backoff: 1s}]\n", "initial_interval"),
            (INPUT + OUTPUT + "steps: [dead_letter: {endpoint: {file: {path: d.jsonl}}}]\n", "dlq"),
            (nats % "prefetch: 5", "max_in_flight"),
            (nats % "consumer_group: g", "group"),
        ):
            with self.subTest(name):
                self.assertRegex(self.error(text), rf'(did you mean|use) "{name}"')

    def test_a_syntax_error_does_not_hide_the_next_mistakes(self):
        report = self.report("""\
            input:
              file: {path: ${IN:-a}.csv}
            steps:
              - filter: a ? b : c
            output:
              file:
                pth: o
                 format: lines
            """)
        self.assertEqual([line.split(":")[1] for line in report.splitlines() if line.startswith("r.yaml")], ["2", "4", "7", "8"])
        for fix in ('\n  file: {path: "${IN:-a}.csv"}\n', '\n  - filter: "a ? b : c"\n', '(did you mean "path"?)', "\n    format: lines\n"):
            self.assertIn(fix, report)

    def test_a_fix_shows_no_secret(self):
        for options in ("password: pw1", "url: 'mqtt://u:pw1@localhost'", "psk: pw1", "sasl: {pass: pw1}"):
            for kind in ("mqtt", "no_such_type"):
                with self.subTest(options=options, kind=kind):
                    report = self.report(f"{INPUT}output:\n  type: {kind}\n  topic: t\n  {options}\n")
                    self.assertIn("***", report)
                    self.assertNotIn("pw1", report)

    def test_a_secret_is_hidden_in_any_place(self):
        typed = INPUT + "output:\n  type: http\n"
        for text in (
            typed + "  url: http://localhost/x?a=1&api_key=pw1\n",
            typed + "  url: http://u:p/pw1@localhost/x\n",
            typed + "  url: http://localhost\n  token: {pw1}\n",
            typed + "  url: http://localhost\n  vaultSecret: pw1\n",
            INPUT + "output: {http: {url: 'http://localhost/{{id}}?sig=pw1'}}\n",
            INPUT + "output: {http: {url: 'http://localhost/${! this.id }?token=pw1'}}\n",
            "env_vars:\n  - PART=pw1\n" + INPUT + "output: {http: {url: 'http://localhost', token: 'a${PART}'}}\n",
        ):
            with self.subTest(text):
                report = self.report(text)
                self.assertIn("***", report)
                self.assertNotIn("pw1", report)

    def test_a_setting_with_a_wrong_value_keeps_its_name(self):
        error = self.error("env_vars:\n  - A=b\n" + INPUT + OUTPUT)
        self.assertIn("env_vars: is a map, not a list", error)

    def test_a_line_that_starts_with_a_bracket_gets_its_error(self):
        self.assertRegex(self.report('[sources.in]\ntype = "file"\n'), r"^r\.yaml:2:1: .* YAML, not TOML")

    def test_options_whose_job_a_step_does_become_that_step(self):
        output = INPUT + "output:\n  http:\n    url: http://localhost\n"
        for theirs, ours in (
            ("    batching: {count: 100, period: 1s}\n", "buffer: {max_messages: 100, every: 1s}"),
            ("    batch: {max_events: 9, timeout_secs: 2}\n", "buffer: {max_messages: 9, every: 2s}"),
            ("    retry: {max_retries: 3, backoff: 1s}\n", "retry: {max_attempts: 3, initial_interval: 1s}"),
        ):
            with self.subTest(theirs):
                self.assertIn(f"\n  steps:\n    - {ours}\n", self.error(output + theirs))

    def test_assignments_become_one_expression(self):
        for step, ours in (
            ("mapping: |\n      root = this\n      root.big = this.total > 1.5", 'set($root, "big", total > 1.5)'),
            ('mapping: |\n      root.a = this.b.c\n      root.d = "this.e"', 'set({}, "a", b.c, "d", "this.e")'),
            ("mutation: root.a = deleted()", 'omit($root, "a")'),
            ("transform: |\n      .a = .b + .c\n      del(.b)", 'omit(set($root, "a", b + c), "b")'),
        ):
            with self.subTest(step):
                self.assertIn(ours, self.error(f"{INPUT}{OUTPUT}steps:\n  - {step}\n"))

    def test_assignments_that_would_change_their_meaning_get_no_fix(self):
        for step in ("transform: |\n      .a = 1\n      .b = .a", "filter: .a = 1"):
            with self.subTest(step):
                self.assertNotIn("replace", self.error(f"{INPUT}{OUTPUT}steps:\n  - {step}\n"))

    def test_a_size_of_another_tool_shows_ours(self):
        for key, theirs, ours in (("memory_limit", "512m", "512MiB"), ("batch_bytes", "16mb", "16MiB"), ("batch_bytes", "64Ki", "64KiB")):
            with self.subTest(theirs):
                self.assertIn(f"\n{key}: {ours}\n", self.error(f"{key}: {theirs}\n{INPUT}{OUTPUT}"))

    def test_an_edit_that_only_hides_an_error_is_no_fix(self):
        report = self.report(INPUT + OUTPUT + "steps:\n  - retry: {colour: red}\n  - no_such_step: {a: 1}\n")
        self.assertIn("steps[0].retry.colour: unknown key; expected", report)
        self.assertNotIn("replace", report)

    def test_a_mistake_under_an_anchor_is_fixed_there_once(self):
        routes = "".join(f"  r{number}: {{input: *in, output: null}}\n" for number in range(20))
        self.assertIn("with:\n  static:\n    body: x\n", self.error("x-in: &in\n  type: static\n  body: x\nroutes:\n" + routes))

    def test_the_search_ends_in_a_file_that_is_wrong_everywhere(self):
        routes = "".join(f"  r{number}: {{input: {{type: static, body: x}}, output: {{a: 1, b: 2}}}}\n" for number in range(500))
        report = self.report("routes:\n" + routes)
        self.assertIn("routes.r0.input.type: the type is a key", report)
        self.assertIn("routes.r499.input", report)

    def test_an_error_in_the_dialect_has_the_path_of_the_file(self):
        steps = "[limiter: {messages_per_second: x}, delay: {delay_ms: 1}]"
        text = f"r:\n  input:\n    static: x\n    middlewares: {steps}\n  output: null\n"
        self.assertIn("input.middlewares[0].limiter.messages_per_second: ", self.report(text))


class AppliedFixes(Case):
    """Each file has one mistake. Its fix is applied as it is printed, and must give a valid file."""

    def assert_fix(self, text, expected):
        error = self.error(text)
        fix = re.search(r"replace lines? (\d+)(?: to (\d+))? with[^\n]*:\n((?:.*\n)+)", error)
        self.assertIsNotNone(fix, error)
        self.assertIn(expected, fix[3])
        lines = text.splitlines(keepends=True)
        lines[int(fix[1]) - 1 : int(fix[2] or fix[1])] = [fix[3]]
        self.report("".join(lines), 0)

    @staticmethod
    def tenants(rows, topic="${row:tenant}"):
        route = f"    input: {{mqtt: {{url: 'mqtt://localhost', topic: 'o/{topic}'}}}}\n    {OUTPUT}"
        return f"routes:\n  r-${{row:tenant}}:\n    {rows}\n{route}"

    def test_a_template_in_a_repeated_route_reads_the_row(self):
        for theirs in ("{{ .tenant }}", "{{ item.tenant }}", "${each.value.tenant}", "${tenant}", "${row.tenant}"):
            with self.subTest(theirs):
                self.assert_fix(self.tenants("for_each: [{tenant: a}, {tenant: b}]", theirs), "o/${row:tenant}")

    def test_a_name_that_is_no_column_reads_the_payload(self):
        output = "{mqtt: {url: 'mqtt://localhost', topic: '{{ .tenant }}/{{ .id }}'}}"
        route = f"routes:\n  r-${{row:tenant}}:\n    for_each: [{{tenant: a}}]\n    {INPUT}    output: {output}\n"
        self.assert_fix(route, "${row:tenant}/${payload:id}")

    def test_rows_in_another_shape_become_a_list(self):
        for rows, ours in (
            ("for_each: {a: {region: eu}, b: {region: us}}", "[{tenant: a, region: eu}, {tenant: b, region: us}]"),
            ("for_each: [a, b]", "[{tenant: a}, {tenant: b}]"),
            ("for_each: {tenant: [a, b]}", "[{tenant: a}, {tenant: b}]"),
            ("with_items: [{tenant: a}]", "for_each: [{tenant: a}]"),
        ):
            with self.subTest(rows):
                self.assert_fix(self.tenants(rows), ours)

    def test_a_fix_keeps_the_field_of_the_user(self):
        for theirs in ("invoice", ".invoice", "this.invoice"):
            with self.subTest(theirs):
                self.assert_fix(f"{INPUT}{OUTPUT}steps:\n  - id: {theirs}\n", "${payload:invoice}")
        self.write("t.csv", "id,name\n1,a\n")
        for field in ("item", "customer_id"):
            with self.subTest(field):
                lookup = f"{{from: {{file_table: {{path: t.csv, find: {{id: '%{{{field}}}'}}}}}}, into: c}}"
                self.assert_fix(f"{INPUT}{OUTPUT}steps:\n  - lookup: {lookup}\n", f"${{payload:{field}}}")

    def test_a_fix_keeps_the_default_of_the_user(self):
        for theirs in ("${OUT_NAME:a}", "${OUT_NAME-a}"):
            with self.subTest(theirs):
                self.assert_fix(f"{INPUT}output: {{file: {{path: '{theirs}.csv'}}}}\n", "${OUT_NAME:-a}.csv")

    def test_a_json_file_gets_the_token_in_its_error(self):
        self.write("r.json", '{"input": {"static": "x"}, "steps": [{"id": "invoice"}], "output": null}')
        self.assertIn("; write ${payload:invoice}\n", self.bridge("check", "r.json").stderr)

    def test_a_secret_default_is_hidden(self):
        for options in (
            "url: 'http://localhost', token: '${T:pw1}'",
            "url: 'http://localhost/${API_TOKEN:pw1}'",
            "url: '${ADDRESS:http://u:pw1@localhost}'",
            "url: 'http://u:${P:pw1}@localhost'",
            "url: 'http://localhost', headers: {X-A: '${A:pw1}'}",
        ):
            with self.subTest(options):
                self.assertNotIn("pw1", self.report(f"{INPUT}output: {{http: {{{options}}}}}\n"))

    def test_advice_that_would_be_refused_is_not_given(self):
        error = self.error("routes:\n  r:\n    input: {mqtt: {url: 'mqtt://localhost', topic: 'o/{{ id }}'}}\n    " + OUTPUT)
        self.assertIn("{{ id }} is a template of another tool, and ours is refused here too", error)
        self.assertNotIn("${payload:id}", error)

    def test_the_name_of_a_header_is_no_secret(self):
        headers = "[{name: X-Source, value: pw1}, {name: Authorization, value: pw2}]"
        text = f"{INPUT}output: {{http: {{url: 'http://localhost', headers: {headers}}}}}\n"
        self.assert_fix(text, '{X-Source: "***", Authorization: "***"}')
        self.assertNotRegex(self.error(text), "pw[12]")

    def test_the_structure_of_another_tool_is_one_edit(self):
        a, b = "{file: {path: a.csv}}", "{file: {path: b.csv}}"
        for theirs, ours in (
            (f"switch: {{cases: [{{check: n > 1, output: {a}}}, {{output: {b}}}]}}", f"{{when: [{{if: n > 1, to: {a}}}], default: {b}}}"),
            (f"broker: {{pattern: fan_out, outputs: [{a}, {b}]}}", f"fanout: [{a}, {b}]"),
            (f"fallback: [{a}, {b}]", f"endpoint: {b}"),
            ("http: {url: 'http://localhost', auth: {strategy: basic, user: u, password: p}}", "username: u, password:"),
            ("http: {url: 'http://localhost', basic_auth: {enabled: true, username: u, password: p}}", "username: u, password:"),
            ("http: {url: 'https://localhost', tls: {verify_certificate: false}}", "accept_invalid_certs: true"),
        ):
            with self.subTest(theirs):
                self.assert_fix(f"{INPUT}output:\n  {theirs}\n", ours)

    def test_a_guarantee_that_the_endpoint_lacks_is_not_called_its_default(self):
        for option in ("ack: true", "acks: all", "durable: true", "tls: {enabled: true}", "tls: {enabled: true, verify_certificate: true}"):
            with self.subTest(option):
                self.assertNotIn("happens anyway", self.report(f"{INPUT}output: {{file: {{path: a.csv, {option}}}}}\n"))

    def test_a_disabled_feature_is_not_moved_to_its_route(self):
        report = self.report(f"{INPUT}output:\n  file:\n    path: a.csv\n    enabled: false\n")
        self.assertNotIn('beside "output"', report)

    @mock.patch.dict(os.environ, TOKEN="t")
    def test_a_variable_in_parentheses_is_not_blamed_on_braces(self):
        report = self.report(f"input:\n  http:\n    listen: 127.0.0.1:8080\n    token: $(TOKEN)\n{OUTPUT}")
        self.assertIn("${env:TOKEN}", report)
        self.assertNotIn("braces", report)

    def test_a_fix_shows_no_parameter_of_a_login(self):
        login = "    auth:\n      strategy: bearer\n      value: hunter2\n"
        self.assertNotIn("hunter2", self.report(f"{INPUT}output:\n  http:\n    url: https://localhost/x\n{login}"))

    def test_a_value_in_the_notation_of_another_tool_is_rewritten(self):
        for theirs, ours in (
            ("shutdown_timeout: 30", "30s"),
            ("shutdown_timeout: 5000", "5000ms"),
            ("steps: [filter: .a == ' .b']", "a == ' .b'"),
        ):
            with self.subTest(theirs):
                self.assert_fix(f"{theirs}\n{INPUT}{OUTPUT}", ours)

    def test_listed_inputs_get_names(self):
        inputs = "[{static: a}, {static: b}]"
        for theirs in (f"fanin: {inputs}", f"broker: {{inputs: {inputs}}}"):
            with self.subTest(theirs):
                self.assert_fix(f"input:\n  {theirs}\n{OUTPUT}", "static2: {static: b}")

    def test_a_resource_is_a_reference(self):
        error = self.error(f"step_lists: {{clean: [filter: a]}}\nroutes:\n  r:\n    steps: [resource: clean]\n    {INPUT}    {OUTPUT}")
        self.assertIn('(did you mean "ref"?)', error)


class OtherSyntax(Case):
    @staticmethod
    def output(option):
        return INPUT + f"output: {{nats: {{url: 'nats://localhost', jetstream: false, {option}}}}}\n"

    def test_a_template_is_shown_in_our_syntax(self):
        for theirs, ours in (
            ("m.{{id}}", "m.${payload:id}"),
            ("{{ .a.b }}.%{[c][d]}", "${payload:a.b}.${payload:c.d}"),
            ('m.${! meta("k") }', "m.${metadata:k}"),
            ('m.${! json("a.b") }', "m.${payload:a.b}"),
            ("${P:-p}.{{id}}", "${P:-p}.${payload:id}"),
            ("m.%Y-%m.x", "m.${expr:formatDate(now(), '%Y-%m')}.x"),
            ("$MY_SUBJECT", "${MY_SUBJECT}"),
            ("$(MY_SUBJECT)", "${env:MY_SUBJECT}"),
            ("{{ .Values.nats.subject }}", "${env:NATS_SUBJECT}"),
        ):
            with self.subTest(theirs):
                self.assertIn(f'write "{ours}"', self.error(self.output(f"subject: '{theirs}'")))

    def test_an_option_without_templates_says_so(self):
        self.assertIn("is the same for all messages", self.error(self.output("subject: a, username: 'q-{{ status }}'")))

    def test_a_secret_store_is_refused_without_its_path(self):
        error = self.error(self.output("subject: a, username: u, password: '${vault:secret/nats#password}'"))
        self.assertIn('the secret store "vault" is not supported; put the secret into a file or a variable', error)
        self.assertNotIn("secret/nats", error)

    def test_a_key_after_the_path_of_a_secret_file_is_explained(self):
        self.write("secrets.properties", "nats=x\n")
        error = self.error(self.output("subject: a, username: u, password: '${file:secrets.properties:nats}'"))
        self.assertIn('secrets.properties is followed by a key or a default, but "${file:PATH}" gives a whole file', error)

    def test_a_field_in_square_brackets_is_refused_but_an_array_is_not(self):
        self.assertIn("write the field as a.b\n", self.error(INPUT + OUTPUT + "steps: [filter: '[a][b] == 1']\n"))
        self.assertEqual(self.report(INPUT + OUTPUT + "steps: [filter: '[a] == b or [a, b][c] == 1 or 1 in [a]']\n", 0), "")

    def test_a_wildcard_is_shown_as_the_broker_spells_it(self):
        for kind, options, ours in (
            ("nats", "jetstream: false, subject: 'orders.#'", "orders.>"),
            ("nats", "jetstream: false, subject: [a, 'orders/+/new']", "orders.*.new"),
            ("mqtt", "topic: 'plant/*/temp/>'", "plant/+/temp/#"),
        ):
            with self.subTest(options):
                route = f"routes:\n  r:\n    input: {{{kind}: {{url: '{kind}://localhost', {options}}}}}\n    {OUTPUT}"
                self.assertIn(f'write "{ours}"', self.error(route))

    def test_metadata_of_the_source_is_named_with_its_prefix(self):
        route = "routes:\n  r:\n    input: {mqtt: {url: 'mqtt://localhost', topic: a}}\n    steps: [filter: meta.mqtt_topic == 'a']\n"
        self.assertIn('write meta["mqb.src.topic"]', self.report(route + "    output: {file: {path: o.jsonl}}\n", 0))

    def test_literal_text_stays_valid(self):
        for text in (
            "input: {static: 'Hello {{name}}, %{x} costs $PRICE_EUR'}\n" + OUTPUT,
            "input: {static: '{{name}}'}\n" + OUTPUT,
            """input: {static: {body: '{"a": {"b": "{{c}}"}}'}}\n""" + OUTPUT,
            INPUT + OUTPUT + "steps:\n  - filter: matches(a, '^x{{1}}$') and $root.b == '%{c}'\n",
            self.output("subject: '$KV.bucket.key', username: u, password: 'a{{b}}$SE_CRET'"),
            self.output("subject: '$$MY_SUBJECT'"),
            "env_vars: {NAME: 'm.{{id}}'}\n" + self.output("subject: '${NAME}'"),
        ):
            with self.subTest(text):
                self.assertEqual(self.report(text, 0), "")

    def test_a_variable_that_is_set_needs_braces(self):
        with mock.patch.dict(os.environ, {"REGION": "eu"}):
            self.assertIn('write "${REGION}"', self.error(self.output("subject: a.$REGION")))


if __name__ == "__main__":
    unittest.main()
