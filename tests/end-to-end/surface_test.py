"""Each endpoint and step of the plugin in MQB_DESCRIBED has a summary, common options and valid examples.

Every component declares its options under the names that route files use, so none needs the adapter for released plugins.
"""

import json
import os
import re
import textwrap

import bridge

SIDES = {"consumer": "input", "publisher": "output"}
OPPOSITES = {"input": "output: {file: {path: opposite.jsonl}}\n", "output": "input: {file: {path: opposite.jsonl, resume: false}}\n"}
MAX_COMMON = 12
UNIT_IN_NAME = r"_(ms|seconds|secs)$"


def selector_of(component):
    """Its argument for `describe`; components of different kinds can have one name."""
    name = component["name"]
    return {"middleware": f"step:{name}", "format": f"format:{name}", "store": f"{name}://"}.get(component["kind"], name)


def options_of(schema):
    """The names and schemas of its options at every depth."""
    for name, option in schema.get("properties", {}).items():
        yield name, option
        yield from options_of(option)
    for inner in (schema.get("items"), schema.get("additionalProperties")):
        if isinstance(inner, dict):
            yield from options_of(inner)


def rows_of(text):
    """The lines of an option table, by option."""
    table = text.partition(" description\n")[2].partition("\n\n")[0]
    return {line.split()[0]: line for line in table.splitlines() if not line.startswith("  *")}


class Surface(bridge.Case):
    def setUp(self):
        super().setUp()
        self.plugin = os.environ["MQB_DESCRIBED"]
        # The examples name these files.
        self.write("order.avsc", '"string"')
        self.write("shop.proto", 'syntax = "proto3"; package shop; message Order {}')

    def succeed(self, *arguments):
        done = self.bridge(*arguments)
        self.assertEqual(done.returncode, 0, done.stderr + done.stdout)
        return done.stdout

    def offers(self):
        return json.loads((bridge.PLUGINS / f"libmqb_{self.plugin}.json").read_text())["offers"]

    def types(self):
        if self.plugin != "host":
            return [selector_of(offer) for offer in self.offers() if offer["kind"] in ("endpoint", "middleware")]
        offered = {offer["name"] for plugin in json.loads(self.succeed("plugins", "--json")) for offer in plugin["offers"]}
        listed = "".join(self.succeed("plugins").split("\n\n")[:2])
        built_in = set(re.findall(r"(?m)^  (\w+)", listed)) - offered - {"stdin", "stdout"}
        self.assertLess({"filter", "switch"}, built_in)
        return sorted(built_in)

    def test_every_component(self):
        for name in self.types():
            with self.subTest(name):
                self.check_component(json.loads(self.succeed("describe", name, "--json")))

    def test_no_component_uses_the_adapter_for_released_plugins(self):
        # A plugin without offers is a service, which has the plugin's name.
        for name in self.types() if self.plugin == "host" else list(map(selector_of, self.offers())) or [self.plugin]:
            with self.subTest(name):
                component = json.loads(self.succeed("describe", name, "--json"))
                surface = component["schema"].get("x-mqb-surface", {})
                self.assertEqual(component["common_names"], [])
                self.assertEqual({"names", "without_effect"} & set(surface), set())
                self.assertEqual([rule for rule in surface.get("rules", []) if {"edition", "effect"} & set(rule)], [])
                for option, schema in options_of(component["schema"]):
                    if not schema.get("x-mqb-template"):  # a template gives a number for each message
                        self.assertNotRegex(option, UNIT_IN_NAME)
                    self.assertNotIn("compatibility with mq-bridge", json.dumps(schema), option)

    def check_component(self, component):
        name, surface = component["name"], component["schema"].get("x-mqb-surface", {})
        self.assertRegex(surface.get("summary", ""), r"^[A-Z].{9,110}\.$")
        common, known = set(surface.get("common", [])), set()
        for side in map(SIDES.get, component["sides"]):
            page = self.succeed("describe", selector_of(component), f"--{side}", "--all")
            rows = rows_of(page)
            known |= set(rows)
            with self.subTest(f"the common options of {name} as an {side}"):
                self.assertTrue(0 < len(common & set(rows)) <= MAX_COMMON or not rows, common)
            if component["kind"] == "middleware" and "on_error" in rows:
                self.assertLessEqual(set(re.findall(r"\[(.*?)\]", rows["on_error"])[-1].split(", ")), {"fail", "drop", "pass"})
            with self.subTest(f"the example of {name} as an {side}"):
                self.check_example(component, side, page.split("\n\n")[1] + "\n")
        self.assertEqual(common - known, set(), "these common options do not exist")
        if component["kind"] == "endpoint" and self.plugin != "host":
            self.check_new_routes(name, component["sides"])
            if "consumer" in component["sides"]:
                self.check_peek(component["schema"])

    def check_peek(self, schema):
        rules = schema["x-mqb-surface"].get("peek", [])
        self.assertTrue(any({"settle", "effect", "refuse"} & set(rule) for rule in rules), "the input does not say how it is peeked")
        for rule in rules:
            self.assertLessEqual(set(rule), {"when", "set", "compute", "remove", "settle", "live", "needs_path", "effect", "refuse"})
            self.assertLessEqual({*rule.get("set", {}), *rule.get("compute", {})}, set(schema["properties"]))
            for name in rule.get("remove", []):
                option = schema
                for part in name.split("."):
                    option = option["properties"][part]
                self.assertNotIn("default", option, name)

    def check_example(self, component, side, example):
        self.assertIn(component["name"], example)
        if component["name"] == "types":  # its output must use them
            route = example + OPPOSITES["output"] + "output: {memory: {topic: typed}}\n"
        elif example.startswith("steps:"):
            route = example + "".join(OPPOSITES.values()).replace("opposite", "other", 1)
        elif component["kind"] == "middleware":
            route = example + "  file: {path: other.jsonl}\n" + OPPOSITES[side]
        elif component["name"] in ("reader", "response"):  # their input must take replies
            route = example + "input: {http: {listen: '127.0.0.1:8080'}}\n"
        elif side == "input" and re.search(r"cdc|mongo", component["name"]):  # their output must be able to mark a delete
            route = example + "output: {file: {path: opposite.jsonl, format: envelope}}\n"
        else:
            route = example + OPPOSITES[side]
        self.write("example.yaml", "routes:\n  example:\n" + textwrap.indent(route, "    "))
        self.succeed("check", "--strict", "example.yaml")

    def check_new_routes(self, name, sides):
        flags = ["--from" if side == "consumer" else "--to" for side in sides]
        for chosen in dict.fromkeys([(flags[0],), (flags[-1],), tuple(flags)]):
            with self.subTest(f"new route {' '.join(chosen)} {name}"):
                text = self.succeed("new", "route", "orders", "-", *(f"{flag}={name}" for flag in chosen))
                self.assertLess(text.count("\n"), 45, text)
                self.write("new.yaml", text)
                self.succeed("check", "--strict", "new.yaml")
                self.succeed("test", "new.yaml")


if __name__ == "__main__":
    bridge.main()
