"""mqbridge schema: what an editor says of a route file is what check says, as far as the form decides."""
import copy
import json
import os
import pathlib
import unittest

import bridge

try:
    import jsonschema
    import yaml
except ImportError:
    if os.environ.get("CI"):
        raise
    raise unittest.SkipTest("needs the Debian packages python3-jsonschema and python3-yaml")

GALLERY = pathlib.Path(os.environ["MQB_TEST_DOCS"]).parent / "examples/gallery"
GOOD = ["{input: {file: {path: x.jsonl}}, output: null}", "{input: {file: {path: x.jsonl}}, output: 'null'}", "{input: {static: x}, output: {'null': {}}}",
        "{log: {level: debug}, routes: {r: {input: {file: {path: x.jsonl}}, output: {file: {path: y.jsonl}}, batch_size: '${SIZE:-5}'}}}",
        ("{x-steps: &s [filter: a], endpoints: {f: {file: {path: x.jsonl}}}, step_lists: {l: [filter: b]}, routes: {'r${row:value}': "
         "{for_each: [1, 2], input: {ref: f, format: lines}, steps: [*s, ref: l], output: {ref: f, path: '${row:value}.jsonl', steps: [ref: l]}}}}")]
# Mistakes of form. Those of meaning, such as two routes that write one file, are beyond a schema.
BAD = ["{output: null}", "{input: 'file://x', output: null}", "{input: {file: {path: x.jsonl}, static: x}, output: null}",
       "{input: {fiel: {path: x.jsonl}}, output: null}", "{input: {file: {}}, output: null}", "{input: {static: x}, output: null, batch_size: 0}",
       "{input: {static: x}, output: null, reconnect_interval_ms: 5}", "{input: {static: x}, output: null, reconnect_interval: 5}",
       "{input: {static: x}, output: null, required_delivery: at_most_once}", "{log_level: info, routes: {}}"]


class Loader(yaml.SafeLoader):
    """Reads keys as text, as route files do, so that `null: {}` names a type."""

    def construct_mapping(self, node, deep=False):
        return {"null" if key is None else str(key): value for key, value in super().construct_mapping(node, deep).items()}


class Schema(bridge.Case):
    def setUp(self):
        super().setUp()
        done = self.bridge("schema")
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.text = done.stdout
        self.schema = json.loads(self.text)
        self.validator = jsonschema.Draft202012Validator(self.schema)

    def mistakes(self, value):
        return [error.message for error in self.validator.iter_errors(value)]

    def test_it_is_a_valid_json_schema(self):
        self.assertIsNone(jsonschema.Draft202012Validator.check_schema(self.schema))

    def test_plugins_without_their_vendor_library_are_included(self):
        for name in ("ibmmq", "ibmmq_rpc", "messageq"):
            with self.subTest(name):
                self.assertTrue(f'"{name}":' in self.text)

    def assert_verdicts(self, document, is_valid):
        """The schema and `check` agree."""
        self.assertEqual(self.mistakes(document) == [], is_valid, self.mistakes(document))
        done = self.bridge("check", self.write("r.json", json.dumps(document)))
        self.assertEqual(done.returncode, 0 if is_valid else 2, done.stderr)
        return done.stderr

    def test_the_gallery_has_no_mistake(self):
        files = sorted(GALLERY.glob("*/routes.yaml"))
        self.assertGreater(len(files), 10)
        for path in files:
            with self.subTest(path.parent.name):
                self.assertEqual(self.mistakes(yaml.load(path.read_text(), Loader)), [])

    def test_the_forms_of_a_file(self):
        for text in GOOD + BAD:
            with self.subTest(text):
                self.assert_verdicts(yaml.load(text, Loader), text in GOOD)

    def test_what_check_says_of_a_key_the_schema_says_too(self):
        good = {"input": {"file": {"path": "x.jsonl"}}, "output": {"memory": {"topic": "t"}, "steps": [{"retry": {"max_attempts": 2}}]}}
        self.assert_verdicts({"routes": {"r": good}}, True)
        for path, value in ((["concurency"], 1), (["input", "file", "pth"], "x"), (["output", "memory", "capacity"], "many"),
                            (["output", "steps", 0, "retry", "tries"], 2), (["output", "steps", 0], {"rety": {}})):
            with self.subTest(path):
                bad = copy.deepcopy(good)
                at = bad
                for step in path[:-1]:
                    at = at[step]
                at[path[-1]] = value
                self.assert_verdicts({"routes": {"r": bad}}, False)

    def test_custom_is_the_long_spelling_of_endpoints_and_steps(self):
        good = {"input": {"custom": {"name": "file", "config": {"path": "x.jsonl"}}, "steps": [{"custom": {"name": "filter", "config": "a > 1"}}]},
                "output": {"file": {"path": "y.jsonl"}, "steps": [{"custom": {"name": "retry", "config": {"multiplier": 3}}}]}}
        self.assertEqual(self.assert_verdicts({"routes": {"r": good}}, True), "")
        for side in ("input", "output"):
            with self.subTest(side):
                bad = copy.deepcopy(good)
                bad[side]["steps"] = [{"custom": {"nam": "filter"}}]
                self.assert_verdicts({"routes": {"r": bad}}, False)
                bad[side]["steps"] = [{"custom": {"name": "fitler"}}]
                done = self.bridge("check", self.write("bad.json", json.dumps({"routes": {"r": bad}})))
                self.assertEqual(done.returncode, 2)
                self.assertRegex(done.stderr, rf'r\.{side}\.steps\[0\]\.custom: no plugin offers the middleware "fitler"; looked in .*'
                                              r'\(did you mean "filter"\?\)')

    def test_every_plugin_and_every_built_in_is_there(self):
        defs = self.schema["$defs"]
        offered = [o["name"] for p in json.loads(self.bridge("plugins", "--json").stdout) if p["state"] == "ok" for o in p["offers"]
                   if o["kind"] == "endpoint"]
        self.assertIn("file", offered)
        for name in [*offered, "null", "static"]:
            self.assertTrue(f"input-{name}" in defs or f"output-{name}" in defs, name)
        self.assertIn("output-middleware-retry", defs)

    def test_durations_sizes_aliases_and_joined_lists(self):
        kafka = {"url": ["a:1", "b:1"], "topic": "t", "tls": True}
        route = {"input": {"stdin": {"format": "lines", "max_message_bytes": "10MB"}}, "steps": [{"retry": {"max_interval": "1m30s"}}],
                 "output": {"fanout": [{"stdout": None}, {"kafka": kafka}]}, "reconnect_interval": "5s"}
        good = {"shutdown_timeout": "1m", "routes": {"r": route}}
        for document, is_valid in ((good, True), (good | {"shutdown_timeout": 5}, False),
                                   (route | {"input": {"stdin": {"path": "x.jsonl"}}}, False),
                                   (route | {"input": {"timer": {"every": "1s"}}}, True),
                                   (route | {"input": {"timer": {"every": 1000}}}, False),
                                   ({"routes": {"r": route | {"input": {"kafka": kafka | {"topic": "in", "group": None}}}}}, True),
                                   (route | {"output": {"kafka": kafka | {"group": "g"}}}, False)):
            with self.subTest(document):
                self.assert_verdicts(document, is_valid)

    def test_the_key_edition_takes_only_2(self):
        for edition in (1, 2, 3):
            self.assert_verdicts({"edition": edition, "input": {"static": "x"}, "output": None}, edition == 2)

    def test_the_examples_of_describe_have_no_mistake(self):
        for key in self.schema["$defs"]:
            side, *names = key.split("-")
            if names in ([], ["middleware"]):
                continue
            surface = json.loads(self.bridge("describe", names[-1], "--json").stdout)["schema"].get("x-mqb-surface", {})
            validator = jsonschema.Draft202012Validator({"$ref": f"#/$defs/{key}", "$defs": self.schema["$defs"]})
            fitting = [one for one in surface.get("examples", []) if one.get("side", side) == side and names[-1] in one.get("types", names)]
            if fitting and names[-1] not in ("stdin", "stdout"):
                self.assertEqual([error.message for error in validator.iter_errors(fitting[0]["options"])], [], key)

    def test_into_a_file(self):
        self.assertEqual(self.bridge("schema", "--output", "s.json").returncode, 0)
        self.assertEqual((self.folder / "s.json").read_text(), self.text)
        failed = self.bridge("schema", "--output", "nowhere/s.json")
        self.assertEqual((failed.returncode, failed.stderr), (1, "nowhere/s.json: cannot be written\n"))


if __name__ == "__main__":
    bridge.main()
