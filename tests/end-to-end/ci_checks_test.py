"""Routes are checked and tested without their secrets, a test sees rendered templates, and `~` in a path is explained."""

import json

import bridge

ROUTE = """
orders:
  batch_size: ${CI_BATCH}
  shutdown_timeout: ${CI_STOP}
  input:
    mqtt:
      url: "mqtts://app:${ci_password}@${CI_HOST}:${CI_PORT}"
      topic: orders
      qos: ${CI_QOS}
      protocol: ${CI_PROTOCOL}
      keep_alive: ${CI_SECONDS}s
      tls: {ca_file: /run/secrets/absent.pem}
  output:
    nats: {url: "${CI_NATS}", stream: orders, subject: orders.new, token: "${file:/run/secrets/absent}"}
"""
TEMPLATED = """
orders:
  input:
    mqtt: {url: "${CI_MQTT}", topic: orders, username: app, password: "${file:/run/secrets/absent}"}
  output:
    nats: {url: "nats://app:${CI_PASSWORD}@localhost", stream: orders, subject: "orders.${payload:region}"}
"""


class WithoutSecrets(bridge.Case):
    def check(self, routes, *options):
        return self.bridge("check", "--without-secrets", "--strict", *options, self.write_routes(routes).name)

    def test_variables_and_secret_files_of_every_type_may_be_absent(self):
        done = self.check(ROUTE, "--json")
        report = json.loads(done.stdout)
        self.assertEqual((done.returncode, report["findings"], report["routes"][0]["delivery"]), (0, [], "at least once"))
        names = "${CI_BATCH}, ${CI_HOST}, ${CI_NATS}, ${CI_PORT}, ${CI_PROTOCOL}, ${CI_QOS}, ${CI_SECONDS}, ${CI_STOP}"
        note = f"note: checked with placeholders for {names}, a variable in a password, ${{file:/run/secrets/absent}}"
        self.assertEqual(report["notes"], [note])
        self.assertEqual(self.bridge("check", "routes.yaml").returncode, 2)

    def test_a_mistake_in_or_beside_a_value_with_a_variable_is_the_one_error(self):
        for right, wrong, error in (
            ("mqtts://", "mqqt://", "input.mqtt.url: "),
            ("qos:", "qoss:", "input.mqtt.qoss: unknown key"),
            ("${CI_SECONDS}s", "${CI_SECONDS} lightyears", "input.mqtt.keep_alive: "),
            ("topic: orders", 'topic: "orders/#/new"', "input.mqtt.topic: "),
            ("  input:", "  require: [exactly_once]\n  input:", "requires exactly_once"),
        ):
            with self.subTest(wrong):
                done = self.check(ROUTE.replace(right, wrong), "--json")
                findings = [f"{found['path']}: {found['text']}" for found in json.loads(done.stdout)["findings"]]
                self.assertEqual((done.returncode, len(findings)), (2, 1), findings)
                self.assertIn(error, findings[0])

    def test_two_variables_do_not_seem_to_name_the_same_server(self):
        done = self.check('r: {input: {mqtt: {url: "${CI_A}", topic: t}}, output: {mqtt: {url: "${CI_B}", topic: t}}}')
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_a_key_that_the_plugin_checks_may_be_absent(self):
        done = self.check('r: {input: {file: {path: "${CI_IN}"}}, output: {file: {path: out.jsonl, encryption: {key: "${file:absent}"}}}}')
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_settings_of_the_host_may_be_absent(self):
        route = {"input": {"file": {"path": "in.jsonl"}}, "output": {"file": {"path": "out.jsonl"}}}
        settings = {"state": {"url": "${CI_STATE}"}, "log": {"level": "${CI_LEVEL}", "format": "${CI_LOG}"}, "memory_limit": "${CI_MEMORY}"}
        self.write("r.json", json.dumps({"routes": {"r": route}} | settings))
        done = self.bridge("check", "--without-secrets", "--strict", "r.json")
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_a_variable_in_the_path_of_a_secret_file_stays_an_error(self):
        done = self.check(ROUTE.replace("/run/secrets/absent}", "${CI_SECRETS}/token}"))
        self.assertEqual(done.returncode, 2)
        self.assertIn("output.nats.token: ${CI_SECRETS cannot be read", done.stderr)

    def test_a_variable_that_is_set_is_checked(self):
        done = self.check(ROUTE.replace("${CI_QOS}", "${HOME}"))
        self.assertEqual(done.returncode, 2)
        self.assertIn('input.mqtt.qos: "/nowhere" is not valid here', done.stderr)

    def test_placeholders_never_connect(self):
        done = self.check(ROUTE, "--connect")
        self.assertEqual(done.returncode, 2)
        self.assertIn("excludes", done.stderr)


class RouteTests(bridge.Case):
    def run_test(self, payload, expect, routes=TEMPLATED):
        self.write("routes.test.yaml", f"tests:\n- {{name: t, input: [payload: {payload}], expect: {expect}}}\n")
        return self.bridge("test", self.write_routes(routes).name)

    def test_the_rendered_subject_is_compared(self):
        done = self.run_test("{region: eu}", "{sent: {output: [rendered: {subject: orders.eu}]}}")
        self.assertEqual((done.returncode, done.stderr), (0, ""), done.stdout)
        done = self.run_test("{region: us}", "{sent: {output: [rendered: {subject: orders.eu, subjet: null}]}}")
        self.assertEqual(done.returncode, 1)
        self.assertIn("sent.output[0].rendered.subject\n        - orders.eu\n        + orders.us\n", done.stdout)
        self.assertIn("(the output has no such template; it has: subject)", done.stdout)

    def test_a_message_without_a_subject_is_a_dead_letter(self):
        for payload in ("{id: 1}", "{region: e.u}"):
            with self.subTest(payload):
                self.assertEqual(self.run_test(payload, "{settled: [delivered]}").returncode, 1)
                done = self.run_test(payload, "{dead_letters: [error: 'subject: ']}")
                self.assertEqual(done.returncode, 0, done.stdout)

    def test_another_template_without_a_value_must_be_expected(self):
        routes = 'r: {input: {queue: {}}, output: {not_installed: {key: "${payload:id}"}}}'
        done = self.run_test("{n: 1}", "{settled: [delivered]}", routes)
        self.assertEqual(done.returncode, 1)
        self.assertIn('the real output may refuse this message; if it does not, expect "rendered: {key: null}"', done.stdout)
        self.assertEqual(self.run_test("{n: 1}", "{sent: {output: [rendered: {key: null}]}}", routes).returncode, 0)

    def test_a_saved_test_has_the_outcomes_that_try_has_shown(self):
        self.write_routes(TEMPLATED)
        self.write("sample.jsonl", '{"region":"eu"}\n{"id":2}\n')
        done = self.bridge("try", "routes.yaml", "sample.jsonl", "--save", "sample")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("settled: [delivered, dead_lettered]", (self.folder / "routes.test.yaml").read_text())
        self.assertEqual(self.bridge("test", "routes.yaml").returncode, 0)

    def test_a_variable_of_a_real_part_is_required(self):
        for part in ('steps: [filter: "total > ${CI_LIMIT}"]', "batch_size: ${CI_LIMIT}"):
            with self.subTest(part):
                done = self.run_test("{region: eu}", "{settled: [delivered]}", f"{TEMPLATED}  {part}\n")
                self.assertEqual(done.returncode, 2)
                self.assertEqual(done.stderr.count("is not set"), 1, done.stderr)
                self.assertIn("the variable CI_LIMIT is not set", done.stderr)

    def run_file(self, document, expect):
        tests = [{"name": "t", "input": [{"payload": {"n": 1}}], "expect": expect}]
        route = {"input": {"queue": {}}, "output": {"null": {}}} | document.pop("route")
        return self.bridge("test", self.write("r.json", json.dumps(document | {"routes": {"r": route}, "tests": tests})).name)

    def test_a_variable_of_a_real_part_is_required_in_shared_parts_too(self):
        step = {"filter": "n > 5", "when": "n == '${CI_LIMIT}'"}
        switch = {"switch": {"metadata_key": "k", "cases": {"a": {"null": {}}}, "default": {"null": {}}}}
        for document in (
            {"step_lists": {"shared": [step]}, "route": {"steps": [{"ref": "shared"}]}},
            {"endpoints": {"shared": {"null": {}, "steps": [step]}}, "route": {"output": {"ref": "shared"}}},
            {"endpoints": {"shared": switch}, "route": {"output": {"ref": "shared", "metadata_key": "${CI_LIMIT}"}}},
        ):
            with self.subTest(str(document)):
                done = self.run_file(document, {"settled": ["delivered"]})
                self.assertEqual(done.returncode, 2, done.stdout)
                self.assertIn("the variable CI_LIMIT is not set", done.stderr)

    def test_a_mock_inside_a_real_endpoint_needs_no_secret(self):
        branches = [{"nats": {"url": "${CI_NATS}", "subject": "a", "token": "${CI_TOKEN}"}}, {"ref": "bus", "token": "${CI_OTHER}"}]
        document = {"endpoints": {"bus": {"nats": {"url": "${CI_NATS}", "subject": "b"}}}, "route": {"output": {"fanout": branches}}}
        done = self.run_file(document, {"settled": ["delivered"]})
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_a_url_is_rendered_although_its_server_is_absent(self):
        output = {"http": {"url": "${CI_API}/orders/${payload:id}"}}
        done = self.run_file({"route": {"output": output}}, {"dead_letters": [{"error": "url: ${payload:id} has no value"}]})
        self.assertEqual(done.returncode, 0, done.stdout)

    def test_a_failed_comparison_shows_no_credentials(self):
        self.write(".env", "CI_API_KEY=first-s3cret\nCI_LOGIN=second-s3cret\n")
        http = {"url": "https://h/${payload:n}?key=${CI_API_KEY}", "headers": {"Authorization": "Bearer ${CI_LOGIN} ${payload:n}"}}
        expect = {"sent": {"output": [{"rendered": {"url": "other", "headers.Authorization": "other"}}]}}
        done = self.run_file({"route": {"output": {"http": http}}}, expect)
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn("+ https://h/1?key=***\n", done.stdout)
        self.assertIn("+ (another value, which is not shown)\n", done.stdout)
        self.assertNotIn("s3cret", done.stdout)


class HomePaths(bridge.Case):
    def test_a_tilde_in_any_path_is_one_error_with_the_fix(self):
        plain = {"input": {"file": {"path": "in.jsonl"}}, "output": {"file": {"path": "out.jsonl"}}}
        mqtt = {"url": "mqtts://localhost", "topic": "~/set"}
        for change, error in (
            ({"input": {"file": {"path": "~/in.jsonl"}}}, 'input.file.path: "~" is not expanded; write "${HOME}/in.jsonl"'),
            ({"output": {"file": {"path": "~ada/out.jsonl"}}}, 'output.file.path: "~" is not expanded; write the full path'),
            ({"input": {"file": {"path": "in/*.csv", "move_to": "~/done"}}}, 'move_to: "~" is not expanded; write "${HOME}/done"'),
            ({"output": {"mqtt": mqtt | {"tls": {"ca_file": "~/ca.pem"}}}}, 'tls.ca_file: "~" is not expanded; write "${HOME}/ca.pem"'),
            ({"output": {"mqtt": mqtt | {"username": "u", "password": "${file:~/key}"}}}, '"~" is not expanded; write the full path'),
            ({"state_dir": "~/state"}, 'state_dir: "~" is not expanded; write "${HOME}/state"'),
        ):
            with self.subTest(change):
                done = self.bridge("check", self.write("r.json", json.dumps(plain | change)).name)
                self.assertEqual((done.returncode, len(done.stderr.splitlines())), (2, 1), done.stderr)
                self.assertIn(error, done.stderr)
        other = {"input": {"file": {"path": "~in.jsonl"}}, "output": {"mqtt": mqtt}}
        self.assertEqual(self.bridge("check", self.write("r.json", json.dumps(other))).returncode, 0)


if __name__ == "__main__":
    bridge.main()
