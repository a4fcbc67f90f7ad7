"""Runs the recipes of docs/tasks/reshape-messages.md and the function table of docs/migrate/from-bento-and-vector.md."""

import base64
import json
import os
import pathlib
import re
import subprocess
import uuid

import bridge

DOCS = pathlib.Path(__file__).resolve().parents[2] / "docs"
COOKBOOK = (DOCS / "tasks/reshape-messages.md").read_text()
EQUIVALENTS = (DOCS / "migrate/from-bento-and-vector.md").read_text()
RECIPES = dict(section.split("\n", 1) for section in COOKBOOK.split("\n### ")[1:])
CASES = {
    "Remove and rename fields": "T01",
    "Restructure with defaults": "T02",
    "Filter, map and sum an array": "T03",
    "Group and sort": "T04",
    "Replace, join and pad": "T05",
    "Parse a local time": "T06",
    "Keep microseconds": "T07",
    "Parse a log line": "T08",
    "Hash and mask": "T09",
    "Decode base64 JSON": "T10",
    "Read XML": "T11",
    "Produce text": "T12",
    "Decode a COBOL record": "T13",
    "Unwrap Debezium events": "T14",
    "Wrap in a CloudEvent": "T15",
    "Compute a key and a destination": "T16",
    "Aggregate by minute": "T17",
    "Poll on a schedule": "T18",
    "Fall back after an error": "T19",
    "Remember the last value for a key": "T20",
}
ENDPOINTS = "input: {file: {path: in, format: envelope}}\noutput: {file: {path: out, format: envelope}}\n"


def block(text, language):
    return re.search(rf"```{language}\n(.*?)```", text, flags=re.S)[1]


def samples(recipe):
    """The envelopes that a recipe lists under each label."""
    envelopes = {"in": [], "out": [], "dead": []}
    envelope = {}
    for line in block(recipe, "text").splitlines():
        label, text = line.split(maxsplit=1)
        if label == "metadata":
            envelope["metadata"] = json.loads(text)
        elif label == "id":
            envelope["message_id"] = text
        else:
            is_binary = text.startswith("hex ")
            envelope = {"payload_base64": base64.b64encode(bytes.fromhex(text[4:])).decode()} if is_binary else {"payload": text}
            envelope["message_id"] = str(uuid.uuid4())
            envelopes[label].append(envelope)
    return envelopes


def content(payload):
    """Ignores the order of keys, but not the digits of numbers."""
    try:
        return ("json", json.loads(payload, parse_float=lambda digits: ("number", digits)))
    except ValueError:
        return ("text", payload)


class Page(bridge.Case):
    def output_of(self, *command, stdin=""):
        process = subprocess.run(
            command,
            cwd=self.folder,
            env=bridge.environment(),
            input=stdin,
            capture_output=True,
            text=True,
            timeout=bridge.PATIENCE,
            check=False,
        )
        self.assertEqual(process.returncode, 0, process.stdout + process.stderr)
        return process.stdout


class Cookbook(Page):
    def test_the_introduction(self):
        (self.folder / "routes.yaml").write_text(block(COOKBOOK, "yaml"))
        (self.folder / "users.jsonl").write_text('{"active":true,"password":"x"}\n{"active":false}\n')
        self.output_of(bridge.BINARY, "run", "routes.yaml", "--drain", "--strict")
        self.assertEqual((self.folder / "clean.jsonl").read_text(), '{"active":true}\n')

    def check_route_file(self, routes):
        (self.folder / "routes.yaml").write_text(routes)
        self.output_of(bridge.BINARY, "check", "routes.yaml")
        self.assertIn("1 passed", self.output_of(bridge.BINARY, "test", "routes.yaml"))

    def check_steps(self, steps, envelopes):
        self.assertLessEqual(steps.count("\n  - "), 2)
        (self.folder / "routes.yaml").write_text(ENDPOINTS + steps)
        (self.folder / "in").write_text("".join(json.dumps(envelope) + "\n" for envelope in envelopes["in"]))
        done = self.bridge("run", "routes.yaml", "--drain", "--state-dir", "state", "--strict")
        self.assertEqual(done.returncode, 3 if envelopes["dead"] else 0, done.stderr)
        results = [json.loads(line) for line in (self.folder / "out").read_text().splitlines()]
        for result, expected in zip(results, envelopes["out"], strict=True):
            self.assertEqual(content(result["payload"]), content(expected["payload"]))
            self.assertLessEqual(expected.get("metadata", {}).items(), result.get("metadata", {}).items())
        for letter in envelopes["dead"]:
            self.assertIn(letter["payload"], self.output_of(bridge.BINARY, "dlq", "list", "--state-dir", "state", "--json"))


def add_recipe_test(title):
    def test(self):
        source = block(RECIPES[title], "yaml")
        if re.search(r"(?m)^tests:", source):
            self.check_route_file(source)
        else:
            self.check_steps(source, samples(RECIPES[title]))

    name = re.sub(r"\W+", "_", f"test {CASES.get(title, '')} {title.lower()}")
    setattr(Cookbook, name, test)


for recipe_title in CASES | RECIPES:
    add_recipe_test(recipe_title)


class Equivalents(Page):
    payload = block(EQUIVALENTS, "json").strip()
    rows = re.findall(r"(?m)^\| `([^`]+)` \|.*\| `([^`]+)` \| `([^`]+)` \|$", EQUIVALENTS.split("## Functions")[1])

    def assert_result(self, output, expected):
        self.assertRegex(output, "^" + re.escape(expected).replace("…", ".+") + "$")

    def test_each_expression_gives_its_result(self):
        self.assertGreater(len(self.rows), 20)
        for _, expression, expected in self.rows:
            with self.subTest(expression):
                self.assert_result(self.output_of(bridge.BINARY, "eval", expression, self.payload), expected)

    def test_bento_gives_the_same_results(self):
        if "MQB_BENCH_PEERS" not in os.environ:
            self.skipTest("set MQB_BENCH_PEERS to a directory with bento")
        bento = pathlib.Path(os.environ["MQB_BENCH_PEERS"]) / "bento"
        for mapping, _, expected in self.rows:
            with self.subTest(mapping):
                self.assert_result(self.output_of(bento, "blobl", f"root = [{mapping}]", stdin=self.payload), f"[{expected}]")


if __name__ == "__main__":
    bridge.main()
