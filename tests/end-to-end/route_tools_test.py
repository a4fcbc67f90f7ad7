"""The commands test, explain, graph and new route."""
import json
import os
import shutil
import subprocess
import xml.etree.ElementTree as xml

import bridge

PLAIN = "r: {input: {queue: {url: '${URL:-}'}}, output: {sink: {}}}\n"
RICH = """
r:
  batch_size: 10
  input:
    dir_spool: {path: "spool <&\\">"}
    steps: [filter: a > 1, deduplication: {store: "memory://?max_bytes=8MiB", ttl: 1s}]
  output:
    switch: {when: [{if: 'b == "x"', to: {file: {path: "${file:secret}", format: lines}}}], default: {file: {path: rest.txt}}}
    steps: [dlq: {endpoint: {file: {path: failed}}}, retry: {}]
"""


class Test(bridge.Case):
    def tried(self, tests, *options, routes=PLAIN):
        self.write_routes(routes, "r.yaml"), self.write("r.test.yaml", tests)
        return self.bridge("test", "r.yaml", *options)

    def test_a_difference_has_its_place_on_the_screen_and_in_junit(self):
        done = self.tried("""tests:
- {name: good, input: [payload: '{"b":1.0,"a":"${x}"}'], expect: {sent: {output: [payload: {a: "${x}", b: 1}]}}}
- name: bad <1>
  input: [{payload: {a: [1, 2], b: 3}, metadata: {k: v}}, payload: "\\x01", payload: {no: 1}]
  mocks: {output: [{when: no == 1, fail: permanent, error: why}, {when: "false"}]}
  expect:
    sent: {output: [{payload: {a: [1, "2"]}, metadata: {k: w}, at_ms: 1}]}
    replies: [payload: r]
""", "--junit", "report.xml")
        lines = ["r.test.yaml:7:39: sent.output[0].payload.a[1]", '  - "2"', "  + 2", "r.test.yaml:7:31: sent.output[0].payload.b", "  - (nothing)", "  + 3",
                 "r.test.yaml:7:57: sent.output[0].metadata.k", "  - w", "  + v", "r.test.yaml:7:64: sent.output[0].at_ms", "  - 1", "  + 0",
                 "r.test.yaml:7:12: sent.output[1]", "  - (nothing)", "  + \\x01", "r.test.yaml:8:15: replies[0]", '  - {"payload":"r"}', "  + (nothing)",
                 "r.test.yaml:7:5: dead_letters[0]", "  - (nothing)", '  + (why) {"no":1}', "r.test.yaml:5:66: mocks.output: this mock response was never used"]
        self.maxDiff = None
        self.assertEqual((done.returncode, done.stdout.splitlines()),
                         (1, ["pass  r: good", "FAIL  r: bad <1>", *("      " + line for line in lines), "1 passed, 1 failed"]))
        suite, = xml.parse(self.folder / "report.xml").getroot()
        self.assertEqual((suite.get("tests"), suite.get("failures")), ("2", "1"))
        self.assertEqual([(one.get("name"), one.findtext("failure")) for one in suite], [("good", None), ("bad <1>", "\n".join(lines))])
        self.assertEqual([self.bridge("test", name, "--only", only).returncode for name, only in (("r.test.yaml", "good"), (".", "good"), (".", "x"))], [0, 0, 2])

    def test_unknown_fields_and_what_can_never_happen_are_errors(self):
        for more, text in (({"expekt": 1}, 'expekt: unknown key (did you mean "expect"?)'), ({"route": "s"}, "route: unknown route"),
                           ({"expect": {}}, "expect: is empty"), ({"expect": {"sent": {"outptu": []}}}, 'unknown mocked output (did you mean "output"?)'),
                           ({"expect": {"settled": []}}, "needs one entry per input message; expected 1"),
                           ({"expect": {"replies": [{"at_ms": 9}]}, "until": "8ms"}, "replies[0].at_ms: is never reached"),
                           ({"mocks": {"output": [{}, {}]}}, "output[1]: is never reached"), ({"mocks": {"output": [{"when": "a >"}]}}, "when: expected a value, but the expression ends"),
                           ({"input": [{"metadata": {"": "x"}}]}, "input[0].metadata: ")):
            with self.subTest(text):
                done = self.tried(json.dumps({"tests": [{"name": "t", "input": [{}], "expect": {"settled": ["delivered"]}} | more]}))
                self.assertEqual((done.returncode, done.stdout), (2, ""))
                self.assertRegex(done.stderr, r"^r\.test\.yaml:1:\d+: tests\[0\]\.")
                self.assertIn(text, done.stderr)

    def test_a_route_that_fails_or_never_settles_fails_its_test(self):
        for fail, text in (("permanent", "+ failed: "), ("retryable", "+ unsettled")):
            done = self.tried(f"tests: [{{name: t, input: [{{}}], mocks: {{output: [fail: {fail}]}}, expect: {{replies: []}}}}]", routes=PLAIN.replace("{input", "{on_error: stop, input"))
            self.assertEqual(done.returncode, 1)
            self.assertIn(text, done.stdout)

    def test_it_needs_no_plugin_and_leaves_nothing(self):
        alone = shutil.copy(bridge.BINARY, self.folder)
        self.write_routes("r: {input: {sequence: {endpoints: [a: {url: '${URL}'}, b: {}], group: c, checkpoint_store: 'file:///c'}}, output: {file: {path: o.txt}}}", "r.yaml")
        self.write("r.test.yaml", "env_vars: {URL: u}\ntests: [{name: t, input: [{payload: 2, from: 'input.sequence.endpoints[1]'}, payload: 1],"
                                  " expect: {sent: {output: [payload: 1, payload: 2]}}}]")
        done = subprocess.run([alone, "test", "r.yaml"], cwd=self.folder, env={}, capture_output=True, text=True)
        self.assertEqual((done.stdout + done.stderr, len(os.listdir(self.folder))), ("pass  r: t\n1 passed, 0 failed\n", 3))


class Outlines(bridge.Case):
    def said(self, command, *options):
        self.write_routes(RICH, "r.yaml"), self.write("secret", "hunter2-hunter2")
        done = self.bridge(command, "r.yaml", *options)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertNotIn("hunter2", done.stdout)
        return done.stdout

    def test_explain(self):
        route = json.loads(self.said("explain", "--json"))["routes"]["r"]
        self.assertEqual([one["type"] for one in route["way"]], ["dir_spool", "filter", "deduplication", "dlq", "retry", "switch"])
        self.assertEqual((route["delivery"], route["max_bytes"], route["max_being_sent"]), ("at least once", (64 + 8) << 20, 80))
        self.assertRegex(self.said("explain"), r"(?s)2\. filter a > 1 .* - failed: file failed .*72 MiB in total.*no messages are lost.*deduplication\.store: its contents are lost")

    def test_the_three_forms_of_graph_have_the_same_boxes_and_arrows(self):
        self.said("graph", "--output", "r.svg")
        ours, dot, mermaid = xml.parse(self.folder / "r.svg"), self.said("graph"), self.said("graph", "--format", "mermaid")
        self.assertEqual(len({(box.get("x"), box.get("y")) for box in ours.iterfind("{*}rect[@class]")}), 11)
        self.assertEqual((len(ours.findall("{*}path")), dot.count(" -> "), mermaid.count("->")), (10, 10, 10))
        self.assertIn('r0_0["dir_spool<br>spool #60;#38;#34;#62;"]', mermaid)
        if not shutil.which("dot"):
            self.skipTest("needs dot: ./dev setup")
        theirs = xml.fromstring(subprocess.run(["dot", "-Tsvg"], input=dot.encode(), capture_output=True, check=True).stdout)
        self.assertCountEqual(*([text.text for text in one.iterfind(".//{*}text")] for one in (ours, theirs)))


class NewRoute(bridge.Case):
    def test_it_passes_check_and_its_own_test_with_every_endpoint(self):
        for kind in ("amqp", "dir_spool", "file", "http", "ibmmq", "kafka", "memory", "mongodb", "mqtt", "nats", "websocket", "zeromq"):
            if (bridge.PLUGINS / f"libmqb_{kind}.so").exists():
                with self.subTest(kind):
                    for command in (("new", "route", kind, "--from", kind, "--to", kind), ("check", f"{kind}.yaml"), ("test", f"{kind}.yaml")):
                        done = self.bridge(*command)
                        self.assertEqual(done.returncode, 0, done.stderr + done.stdout)

    def test_it_overwrites_nothing(self):
        self.write("r.yaml", "mine")
        self.assertEqual([self.bridge("new", "route", *words).returncode for words in (["r"], ["a b"], ["s", "--to", "nothing"])], [1, 2, 2])
        self.assertEqual([one.read_text() for one in self.folder.iterdir()], ["mine"])


if __name__ == "__main__":
    bridge.main()
