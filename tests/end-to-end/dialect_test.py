"""How a file comes to be read in mq-bridge's dialect, what the translation states, and `import`."""

import json
import os
import pathlib
import shutil
import subprocess

import bridge
import yaml

GOLDEN = pathlib.Path(os.environ["MQB_TEST_GOLDEN"])
ENDS = "input: {file: {path: in, format: raw}}, output: {file: {path: out}}"
MARKED = "r: {" + ENDS + "}"
UNMARKED = "routes: {" + MARKED + "}"
# From mq-bridge's ARCHITECTURE.md.
IPC_TO_KAFKA = """\
ipc_ingest:
  input:
    memory:
      url: "ipc:///run/mq-bridge/orders.sock"
      capacity: 256
  output:
    kafka:
      topic: "orders"
      url: "localhost:9092"
"""


class DialectCase(bridge.Case):
    def setUp(self):
        super().setUp()
        self.write("in", "a\n")

    def call(self, *arguments, code=0, **variables):
        done = subprocess.run(
            [bridge.BINARY, *arguments],
            cwd=self.folder,
            env=bridge.environment() | variables,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=bridge.PATIENCE,
            check=False,
        )
        self.assertEqual(done.returncode, code, done.stderr)
        return done

    def on_text(self, text, command, *options, **how):
        self.write("r.yaml", text)
        return self.call(command, "r.yaml", *options, **how)

    def imported(self, text, **variables):
        return yaml.safe_load(self.on_text(text, "import", **variables).stdout)


class Selection(DialectCase):
    def test_check_and_the_log_name_the_dialect_first(self):
        for text, options, reason in (
            (MARKED, [], "its routes are at the top level"),
            (UNMARKED.replace("out}", "out}, middlewares: []"), [], 'it has the key "middlewares"'),
            (UNMARKED, ["--dialect", "mq-bridge"], "that dialect was requested"),
        ):
            with self.subTest(reason):
                note = f"r.yaml: read in mq-bridge's dialect, because {reason}"
                note += '; a file of mqbridge has "routes" and "steps", and other defaults'
                self.assertEqual(self.on_text(text, "check", *options).stderr.splitlines()[0], note)
                self.assertEqual(json.loads(self.on_text(text, "check", "--json", "--strict", *options).stdout)["notes"], [note])
                self.assertIn("info " + note, self.on_text(text, "run", "--drain", *options).stderr.splitlines()[0])
                first = json.loads(self.on_text(text, "run", "--drain", "--log-format", "json", *options).stderr.splitlines()[0])
                self.assertLessEqual({"info", note}, set(first.values()))
        self.assertEqual({json.loads(line)["payload"] for line in (self.folder / "out").read_text().splitlines()}, {"a"})

    def test_each_command_that_reads_route_files_takes_the_flag(self):
        self.write("r.yaml", UNMARKED)
        for command in (
            ["explain", "r.yaml"],
            ["graph", "r.yaml"],
            ["try", "r.yaml", "in"],
            ["state", "list", "r.yaml"],
            ["checkpoint", "show", "r.yaml"],
            ["dlq", "list", "r.yaml"],
        ):
            with self.subTest(command):
                self.call("run", "r.yaml", "--drain", "--dialect", "mq-bridge")
                self.call(*command, "--dialect", "mq-bridge")
        self.assertIn("mq-bridge", self.call("check", "r.yaml", "--dialect", "bento", code=2).stderr)

    def test_each_file_has_its_own_dialect(self):
        self.write("ours.yaml", "routes: {ours: {input: {file: {path: in, format: lines}}, output: {file: {path: plain.txt}}}}")
        self.on_text(MARKED, "run", "ours.yaml", "--drain")
        self.assertEqual(((self.folder / "plain.txt").read_text(), json.loads((self.folder / "out").read_text())["payload"]), ("a\n", "a"))

    def test_a_route_with_a_position_does_not_slip_into_the_dialect(self):
        ours = "routes: {r: {input: {file: {path: in, format: raw}}, output: {file: {path: out.jsonl, format: raw}%s}}}"
        self.on_text(ours % "", "run", "--drain")
        refused = self.on_text(ours % ", middlewares: []", "run", "--drain", code=2)
        self.assertRegex(refused.stderr, 'now in mq-bridge.s dialect.*abandon the position "r".*write "steps"')
        self.on_text(ours % ", steps: []", "run", "--drain")
        self.assertEqual((self.folder / "out.jsonl").read_text(), "a\n")

    def test_an_old_name_selects_nothing_and_advises_import_only_for_a_file_that_translates(self):
        text = "routes: {r: {input: {file: {path: in.jsonl}}, output: {file: {path: out.jsonl}}, reconnect_interval_ms: 5000%s}}"
        self.assertRegex(
            self.on_text(text % "", "check", code=2).stderr, r'\A.*write "reconnect_interval: 5s".*: mqbridge import r.yaml\n\Z'
        )
        self.assertNotIn("import", self.on_text(text % ", max_deliveries: 3", "check", code=2).stderr)

    def test_the_advice_to_import_does_not_part_a_fix_from_its_line(self):
        text = "routes: {r: {input: {file: {path: in, format: text}}, output: {file: {path: out.jsonl}}}}"
        self.assertRegex(self.on_text(text, "check", code=2).stderr, r"mqbridge import r.yaml; replace line 1 with:\nroutes:")

    def test_the_dialect_has_no_option_of_mqbridge(self):
        for text in (f"r: {{{ENDS}, steps: []}}", "state_dir: s\n" + MARKED, MARKED.replace("raw", "lines")):
            self.assertIn("mqbridge import FILE", self.on_text(text, "check", code=2).stderr)

    def test_an_unknown_top_level_key_is_ignored_as_in_mq_bridge(self):
        done = self.on_text("x-file: &in {path: in}\nr: {input: {file: *in}, output: null}", "check")
        self.assertIn("warning: x-file: unknown key, which mq-bridge ignores", done.stderr)

    def test_overrides_address_the_file_as_it_is_written(self):
        text = "r: {input: {file: {path: in}, middlewares: [{filter: 'false'}, {delay: {delay_ms: x}}]}, output: {file: {path: out}}}"
        self.on_text(
            text,
            "run",
            "--drain",
            MQB__R__INPUT__MIDDLEWARES__0__FILTER="true",
            MQB__R__INPUT__MIDDLEWARES__1__DELAY__DELAY_MS="1",
            MQB__R__OUTPUT__FILE__FORMAT="raw",
            MQB__LOG_LEVEL="warn",
            MQB__MEMORY_LIMIT="1GiB",
        )
        self.assertEqual((self.folder / "out").read_text(), "a\n")


class Translation(DialectCase):
    def test_the_example_of_mq_bridge_states_what_kafka_clients_see(self):
        self.on_text(IPC_TO_KAFKA, "check", "--strict")
        self.assertEqual(
            self.imported(IPC_TO_KAFKA)["routes"]["ipc_ingest"]["output"]["kafka"],
            {
                "topic": "orders",
                "url": "localhost:9092",
                "plain_headers": False,
                "message_id_header": "always",
                "partitioner": "crc32",
                "on_missing_key": "message_id",
            },
        )

    def test_the_spellings_of_its_sample_files(self):
        text = 'logger: plain\nlog_level: "warn,mq_bridge=trace"\nr: {input: {file: {path: in}}, output: {http: {url: "127.0.0.1:9/p"}}}'
        self.on_text(text, "check")
        result = self.imported(text)
        self.assertEqual((result["log"], result["routes"]["r"]["output"]["http"]["url"]), ({"level": "warning"}, "http://127.0.0.1:9/p"))

    def test_names_on_servers_are_those_of_mq_bridge(self):
        internal_name = "ui_collector_route_" + b"b75064a7-9f31-88b0-b3ed-6d16791b07f6".hex()  # from its log for the route "r"
        for kind, options, expected in (
            ("nats", "stream: orders, subject: orders.*.>", {"durable": "mq-bridge-orders-orders-_any_-_all_"}),
            ("mqtt", "topic: t", {"client_id": f"mq-bridge-{internal_name}"}),
            ("amqp", "", {"queue": internal_name}),
            ("kafka", "topic: t", {"resume": False, "start": "latest"}),
            ("redis_streams", "stream: s", {"group": "mq-bridge-s", "start": "latest"}),
            ("postgres_cdc", "publication: p", {"slot_name": "mq_bridge_slot", "start": "latest"}),
        ):
            with self.subTest(kind):
                result = self.imported("r: {input: {" + kind + ": {url: u, " + options + "}}, output: null}")["routes"]["r"]["input"][kind]
                self.assertEqual({name: result.get(name) for name in expected}, expected)

    def test_a_subscriber_that_deletes_its_file_is_accepted(self):
        self.on_text("r: {input: {file: {path: in, mode: subscribe, delete: true}}, output: {file: {path: out}}}", "check")

    def test_a_capture_still_writes_its_deletes_as_rows(self):
        route = self.imported("r: {input: {postgres_cdc: {url: u, publication: p}, middlewares: [{filter: a > 1}]}, output: null}")
        first, second = route["routes"]["r"]["input"]["steps"]
        self.assertEqual((first, list(second)), ({"metadata": {"rename": {"postgres.operation": "postgres.operation"}}}, ["filter"]))


class Proxies(DialectCase):
    LISTENER = {"http": {"url": "127.0.0.1:8080"}}
    LOGIN = {"basic_auth": ["ada", "secret"]}
    REFUSAL = "that an anonymous caller of"

    def backend(self, **options):
        return {"http": {"url": "http://127.0.0.1:8081"} | options}

    def assert_refused(self, parts, *ends):
        text = json.dumps({f"r{number}": {"input": source, "output": target} for number, (source, target) in enumerate(ends)})
        for command in ("check", "import"):
            done = self.on_text(text, command, code=2 if parts and command == "check" else 0)
            self.assertEqual(f"the {parts} {self.REFUSAL} r0.input" in done.stderr, bool(parts), done.stderr)

    def test_an_anonymous_caller_cannot_use_the_credentials_of_an_output(self):
        locked = self.backend(**self.LOGIN)
        for parts, source, target in (
            ("method and path", self.LISTENER, locked),
            ("method and path", self.LISTENER, self.backend(custom_headers={"X-Tenant": "secret"})),
            ("method and path", self.LISTENER, self.backend(url="http://ada:secret@127.0.0.1:8081")),
            ("method and path", self.LISTENER, self.backend() | {"middlewares": [{"cookie_jar": {}}]}),
            ("method and path", self.LISTENER, {"fanout": [{"file": {"path": "out"}}, locked]}),
            ("method and path", {"zeromq": {"url": "tcp://127.0.0.1:8080", "bind": True}}, locked),
            ("method", self.LISTENER, self.backend(url="http://127.0.0.1:8081/hook?code=secret")),
            ("path", self.LISTENER, self.backend(method="POST", **self.LOGIN)),
            ("path", {"http": self.LISTENER["http"] | {"method": "POST"}}, locked),
        ):
            with self.subTest(source=source, target=target):
                self.assert_refused(parts, (source, target))
        channel = {"memory": {"topic": "requests"}}
        self.assert_refused("method and path", (self.LISTENER, channel), (channel, locked))
        uris = "http://127.0.0.1:8080", 'http://127.0.0.1:8081?basic_auth=["ada","secret"]'
        self.assertIn(self.REFUSAL, self.call("copy", *uris, code=1).stderr)

    def test_other_proxies_stay(self):
        locked = self.backend(**self.LOGIN)
        lookup = {"lookup": {"from": locked, "into": "user", "metadata": {"http_path": "/users/${payload:id}"}}}
        for source, target in (
            (self.LISTENER, self.backend(custom_headers={"Accept": "text/plain"})),
            (self.LISTENER, self.backend(method="POST", path="/hook", **self.LOGIN)),
            (self.LISTENER, {"response": {}, "middlewares": [lookup]}),
            ({"http": self.LISTENER["http"] | self.LOGIN}, locked),
            ({"http": self.LISTENER["http"] | {"method": "POST", "path": "/hook"}}, locked),
            ({"file": {"path": "in"}}, locked),
        ):
            with self.subTest(source=source, target=target):
                self.assert_refused("", (source, target))

    def test_a_route_that_reads_something_else_stays(self):
        for written, read in (({"memory": {"topic": "requests"}}, {"memory": {"topic": "jobs"}}), ({"static": "ok"}, {"static": "ping"})):
            with self.subTest(read):
                self.assert_refused("", (self.LISTENER, written), (read, self.backend(**self.LOGIN)))

    def test_import_states_the_proxy(self):
        text = json.dumps({"r": {"input": self.LISTENER, "output": self.backend(**self.LOGIN)}})
        self.assertIs(self.imported(text)["routes"]["r"]["output"]["http"]["forward_method"], True)


class Import(DialectCase):
    def resolved(self, *arguments):
        return json.loads(self.call("explain", "--resolved", *arguments, PWD=str(self.folder)).stdout)

    def test_each_golden_file_means_the_same_afterwards(self):
        shutil.copytree(GOLDEN, self.folder, dirs_exist_ok=True)
        for name in (line.split("\t")[0] for line in (GOLDEN / "EXPECT.tsv").read_text().splitlines() if "\tfirst\t" in line):
            with self.subTest(name):
                imported = name.rpartition(".")[0] + ".yml"  # a route without a name is named after its file
                self.write(imported, self.call("import", name, PWD=str(self.folder)).stdout)
                self.assertNotIn("dialect", self.call("check", imported, PWD=str(self.folder)).stderr)
                self.assertEqual(self.resolved(imported), self.resolved(name, "--dialect", "mq-bridge"))

    def test_variables_stay_unexpanded(self):
        text = 'r: {input: {kafka: {url: "${URL}", topic: "${TOPIC:-t}"}}, '
        text += 'output: {"null": {}, middlewares: [{delay: {delay_ms: "${PAUSE}"}}]}}'
        route = self.imported(text, URL="set")["routes"]["r"]
        self.assertEqual((route["input"]["kafka"]["url"], route["input"]["kafka"]["topic"]), ("${URL}", "${TOPIC:-t}"))
        self.assertEqual(route["output"]["steps"], [{"delay": {"delay": "${PAUSE}ms"}}])

    def test_a_variable_that_decides_the_translation_must_be_set(self):
        text = 'r: {input: {nats: {url: u, stream: s, subject: "${SUBJECT}"}}, output: null}'
        refused = self.on_text(text, "import", code=2)
        self.assertEqual((refused.stdout, "set its variables for the import" in refused.stderr), ("", True), refused.stderr)
        done = self.on_text(text, "import", SUBJECT="a.b")
        self.assertIn("holds only for its current variables", done.stderr)
        self.assertEqual(yaml.safe_load(done.stdout)["routes"]["r"]["input"]["nats"]["durable"], "mq-bridge-s-a-b")

    def test_nothing_is_printed_for_a_file_that_does_not_translate(self):
        for text, expected in (("", "must be a map of routes"), ("r: {", "r.yaml:"), (f"r: {{{ENDS}, nope: 1}}", "r.nope: unknown key")):
            done = self.on_text(text, "import", code=2)
            self.assertEqual((done.stdout, expected in done.stderr), ("", True), done.stderr)


if __name__ == "__main__":
    bridge.main()
