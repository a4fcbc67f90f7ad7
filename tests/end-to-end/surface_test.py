"""Each endpoint and step of the plugin in MQB_DESCRIBED has a summary, common options, valid examples and the common names."""

import json
import os
import re
import textwrap

import bridge

SIDES = {"consumer": "input", "publisher": "output"}
OPPOSITES = {"input": "output: {file: {path: opposite.jsonl}}\n", "output": "input: {file: {path: opposite.jsonl, resume: false}}\n"}
MAX_COMMON = 12
# Each common name, and the own options that show that a component has its concept. A prefix limits one to a side or a plugin.
CONCEPTS = {
    "url": "otel:endpoint",
    "listen": "input:server_mode input:http:mode input:websocket:mode",
    "username": "basic_auth",
    "password": "basic_auth",
    "token": "bearer_token",
    "oauth2": "auth.oauth2 azure.oauth2",
    "sasl_mechanism": "kafka:url amqp:url",
    "headers": "custom_headers grpc:metadata",
    "group": "input:group_id durable cursor_id consumer_id subscription slot_name input:mqtt:client_id",
    "resume": "input:subscribe_mode subscriber_mode temporary_slot input:clean_session input:group_id cursor_id consumer_id",
    "start": "deliver_policy read_from_start read_from_tail consume",
    "on_gap": "on_slot_lost on_history_lost",
    "request_timeout": "request_timeout_ms query_timeout_ms command_timeout_ms grpc:timeout_ms messageq:timeout_ms",
    "poll_interval": "polling_interval_ms poll_interval_ms http:interval_ms",
    "max_message_bytes": "max_message_size max_record_bytes max_body_bytes max_decoding_message_size",
    "max_in_flight": "prefetch_count max_inflight queue_capacity",
    "concurrency": "batch_concurrency max_requests max_concurrent_uploads concurrency_limit",
    "every": "max_delay_ms",
    "key": "partition_key output:id_field output:primary_key message_group_id",
    "tables": "publication_tables",
    "create": "create_topic auto_create_table no_declare_queue",
    "persistent": "no_persistence",
    "jetstream": "no_jetstream",
    "on_unknown_field": "skip_unknown_fields unknown_fields ignore_unknown_keys csv.on_mismatch",
}
# Components whose option only resembles the concept, by type and common name.
EXEMPT = {
    ("memory", "resume"): "a channel has no position; subscribe_mode makes it a broadcast, on both sides",
    ("mysql_cdc", "resume"): "it always saves its position, and cursor_id only names it",
    ("sequence", "resume"): "each of its inputs has its own",
}


def selector_of(component):
    """Its argument for `describe`; a format can have the name of a middleware."""
    return ("middleware:" if component["kind"] == "middleware" else "") + component["name"]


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

    def types(self):
        if self.plugin != "host":
            offers = json.loads((bridge.PLUGINS / f"libmqb_{self.plugin}.json").read_text())["offers"]
            return [selector_of(offer) for offer in offers if offer["kind"] in ("endpoint", "middleware")]
        offered = {offer["name"] for plugin in json.loads(self.succeed("plugins", "--json")) for offer in plugin["offers"]}
        listed = "".join(self.succeed("plugins").split("\n\n")[:2])
        built_in = set(re.findall(r"(?m)^  (\w+)", listed)) - offered - {"stdin", "stdout"}
        self.assertLess({"filter", "switch"}, built_in)
        return sorted(built_in)

    def test_every_component(self):
        for name in self.types():
            with self.subTest(name):
                self.check_component(json.loads(self.succeed("describe", name, "--json")))

    def check_component(self, component):
        name, surface = component["name"], component["schema"].get("x-mqb-surface", {})
        self.assertRegex(surface.get("summary", ""), r"^[A-Z].{9,110}\.$")
        if surface.get("without_effect"):
            return
        common, known = set(surface.get("common", [])), set()
        for side in map(SIDES.get, component["sides"]):
            page = self.succeed("describe", selector_of(component), f"--{side}", "--all")
            rows = rows_of(page)
            known |= set(rows)
            with self.subTest(f"the common options of {name} as an {side}"):
                self.assertTrue(0 < len(common & set(rows)) <= MAX_COMMON or not rows, common)
            with self.subTest(f"the names of {name} as an {side}"):
                self.check_names(component, side, rows)
            with self.subTest(f"the example of {name} as an {side}"):
                self.check_example(component, side, page.split("\n\n")[1] + "\n")
        self.assertEqual(common - known, set(), "these common options do not exist in edition 2")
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

    def check_names(self, component, side, rows):
        own = rows_of(self.succeed("describe", selector_of(component), f"--{side}", "--edition", "1"))
        effective = [name for name, line in own.items() if "no effect" not in line or "mq-bridge" not in line]
        present = {prefix + name for name in effective for prefix in ("", f"{side}:", f"{self.plugin}:", f"{side}:{self.plugin}:")}
        missing = [name for name, options in CONCEPTS.items() if present & set(options.split()) and name not in rows]
        self.assertEqual([name for name in missing if (component["name"], name) not in EXEMPT], [])
        for name in rows:
            if duration := re.fullmatch(r"(.*)_(ms|seconds|secs)", name):
                self.assertIn(duration[1], rows, f"{name} has no form with a unit")
        if component["kind"] == "middleware" and "on_error" in rows:
            self.assertLessEqual(set(re.findall(r"\[(.*?)\]", rows["on_error"])[-1].split(", ")), {"fail", "drop", "pass"})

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
        else:
            route = example + OPPOSITES[side]
        self.write("example.yaml", "edition: 2\nroutes:\n  example:\n" + textwrap.indent(route, "    "))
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
