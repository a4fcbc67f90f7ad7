"""mqbridge schema: what an editor says of a route file is what check says, as far as the form decides."""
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

GOLDEN = pathlib.Path(os.environ["MQB_TEST_GOLDEN"])
GOOD = ["01-bare-map.yaml", "02-routes-key.yaml", "03-single-route.yaml", "04-json-form.json", "06-all-route-fields.yaml", "07-null-forms.yaml"]
# Mistakes of form; the others are of meaning: two routes that write one file, a name that is not there.
BAD = ["01-route-unknown-field.yaml", "02-no-input.yaml", "03-endpoint-unknown-field.yaml", "04-wrong-type.yaml", "05-two-types.yaml",
       "07-uri-as-endpoint.yaml", "17-batch-size-zero.yaml", "24-unknown-endpoint.yaml", "26-memory-no-topic.yaml"]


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

    def test_S15_plugins_without_their_vendor_library_are_included(self):
        for name in ("ibmmq", "ibmmq_rpc", "messageq"):
            with self.subTest(name):
                self.assertTrue(f'"{name}":' in self.text)

    def test_good_files_have_no_mistake(self):
        for name in GOOD:
            with self.subTest(name):
                self.assertEqual(self.mistakes(yaml.safe_load((GOLDEN / name).read_text())), [])

    def test_bad_files_have_one(self):
        for name in BAD:
            with self.subTest(name):
                self.assertNotEqual(self.mistakes(yaml.safe_load((GOLDEN / "bad" / name).read_text())), [])

    def test_what_check_says_of_a_key_the_schema_says_too(self):
        good = {"r": {"input": {"file": {"path": "x"}}, "output": {"memory": {"topic": "t"}, "middlewares": [{"retry": {"max_attempts": 2}}]}}}
        self.assertEqual(self.mistakes(good), [])
        for path, value in ((["r", "concurency"], 1), (["r", "input", "file", "pth"], "x"), (["r", "output", "memory", "capacity"], "many"),
                            (["r", "output", "middlewares", 0, "retry", "tries"], 2), (["r", "output", "middlewares", 0], {"rety": {}})):
            with self.subTest(path):
                bad = json.loads(json.dumps(good))
                at = bad
                for step in path[:-1]:
                    at = at[step]
                at[path[-1]] = value
                self.assertNotEqual(self.mistakes(bad), [])
                self.write("bad.json", json.dumps(bad))
                self.assertEqual(self.bridge("check", "bad.json").returncode, 2)

    def test_custom_is_the_long_spelling_of_endpoints_and_middlewares(self):
        good = {"r": {"input": {"custom": {"name": "file", "config": {"path": "x"}}, "middlewares": [{"custom": {"name": "metrics"}}]},
                      "output": {"file": {"path": "y"}, "middlewares": [{"custom": {"name": "retry", "config": {"multiplier": 3}}}]}}}
        self.assertEqual(self.mistakes(good), [])
        self.write("good.json", json.dumps(good))
        done = self.bridge("check", "good.json")
        self.assertEqual(done.returncode, 0)
        self.assertRegex(done.stderr, r"\A\S+ warning: r.input.middlewares\[0\].custom: exports nothing.*\n\Z")
        for side in ("input", "output"):
            with self.subTest(side):
                bad = json.loads(json.dumps(good))
                bad["r"][side]["middlewares"] = [{"custom": {"nam": "metrics"}}]
                self.assertNotEqual(self.mistakes(bad), [])
                bad["r"][side]["middlewares"] = [{"custom": {"name": "metrcis"}}]
                self.write("bad.json", json.dumps(bad))
                done = self.bridge("check", "bad.json")
                self.assertEqual(done.returncode, 2)
                self.assertRegex(done.stderr, rf'r\.{side}\.middlewares\[0\]\.custom: no plugin offers the middleware "metrcis"; looked in .*'
                                              r'\(did you mean "metrics"\?\)')

    def test_every_plugin_and_every_built_in_is_there(self):
        defs = self.schema["$defs"]
        offered = [o["name"] for p in json.loads(self.bridge("plugins", "--json").stdout) if p["state"] == "ok" for o in p["offers"]
                   if o["kind"] == "endpoint"]
        self.assertIn("file", offered)
        for name in [*offered, "null", "static"]:
            self.assertTrue(f"input-{name}" in defs or f"output-{name}" in defs, name)
        self.assertIn("output-middleware-retry", defs)

    def test_edition_2_and_the_common_names(self):
        kafka = {"url": ["a:1", "b:1"], "topic": "t", "tls": True, "partitioner": None}
        route = {"input": {"stdin": {"format": "lines", "max_message_bytes": "10MB"}}, "steps": [{"retry": {"max_interval": "1m30s"}}],
                 "output": {"fanout": [{"stdout": None}, {"kafka": kafka}]}, "reconnect_interval": "5s"}
        good = {"edition": 2, "shutdown_timeout": "1m", "routes": {"r": route}}
        for document, is_valid in ((good, True), (good | {"edition": 3}, False), (good | {"shutdown_timeout": 5}, False),
                                   ({"edition": 2} | route | {"input": {"stdin": {"path": "x"}}}, False),
                                   ({"edition": {"input": {"static": "x"}, "output": None}}, True)):
            with self.subTest(document):
                self.assertEqual(self.mistakes(document) == [], is_valid)
                self.assertEqual(self.bridge("check", self.write("r.json", json.dumps(document))).returncode == 0, is_valid)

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
