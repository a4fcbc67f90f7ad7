"""A plugin that was written for an earlier release, with `names` and options in `_ms`, takes the names of the manual."""

import json
import os
import pathlib
import sys
from unittest import mock

import bridge
from cli_case import CliCase

# An output that saves the options with which it is opened.
CHILD = """
import pathlib, socket, struct, msgpack
host = socket.socket(fileno=3).makefile("rwb")
while length := host.read(4):
    request = msgpack.unpackb(host.read(struct.unpack(">I", length)[0]))
    if request["op"] == "open":
        pathlib.Path("options.json").write_text(request["config"])
    frame = msgpack.packb({"protocol": 1} if request["op"] == "open" else {})
    host.write(struct.pack(">I", len(frame)) + frame)
    host.flush()
"""
SCHEMA = {
    "description": "Saves its options.",
    "type": "object",
    "additionalProperties": False,
    "properties": {
        "url": {"type": "string", "description": "The servers."},
        "bearer_token": {"type": "string", "description": "The credential."},
        "linger_ms": {"type": "integer", "default": 2000, "description": "The time to wait."},
        "skip_checks": {"type": "boolean", "description": "Whether to skip the checks."},
        "tube": {"type": "string", "description": "The destination."},
    },
    "x-mqb-surface": {
        "summary": "Saves its options.",
        "names": [{"name": "url", "option": "url", "list": True},
                  {"name": "check", "option": "skip_checks", "values": {"true": "false", "false": "true"}}],
        "rules": [{"edition": 1, "option": "tube", "value": "old", "effect": "it sends elsewhere"},
                  {"edition": 2, "option": "tube", "expression": "route.name", "effect": "it sends elsewhere"}],
    },
}


class ReleasedPlugin(CliCase):
    def setUp(self):
        super().setUp()
        self.addCleanup(os.umask, os.umask(0o022))
        self.enterContext(mock.patch.dict(os.environ, PATH=f"{pathlib.Path(sys.executable).parent}:{os.environ['PATH']}"))
        self.write("child.py", CHILD)
        manifest = {
            "protocol": 1,
            "version": "1.0.0",
            "licence": "MIT",
            "run": ["python3", "-B", "./child.py"],
            "schema": SCHEMA,
            "output": {},
        }
        self.plugin = self.write("released.plugin.json", json.dumps(manifest))

    def routes(self, **options):
        route = {"input": {"static": {"body": "x", "count": 1}}, "output": {"released": options}}
        return self.write("routes.json", json.dumps({"routes": {"orders": route}}))

    def test_it_receives_its_own_names_and_units(self):
        self.succeed("run", self.routes(url=["a", "b"], token="t", linger="1m", check=False), "--drain", "--plugin", self.plugin)
        self.assertEqual(json.loads(self.text("options.json")),
                         {"url": "a,b", "bearer_token": "t", "linger_ms": 60000, "skip_checks": True, "tube": "orders"})

    def test_a_route_file_does_not_take_the_names_of_its_schema(self):
        self.refuse('linger_ms: is a retired name; write "linger: 5s"', "check", self.routes(linger_ms=5000), "--plugin", self.plugin)
        self.refuse('skip_checks: is a retired name; write "check: false"', "check", self.routes(skip_checks=True), "--plugin", self.plugin)

    def test_describe_shows_what_a_route_file_writes(self):
        self.assertRegex(self.succeed("describe", "released", "--all", "--plugin", self.plugin).stdout, r"\n  linger +duration +2s ")
        component = json.loads(self.succeed("describe", "released", "--json", "--plugin", self.plugin).stdout)
        self.assertCountEqual([one["name"] for one in component["common_names"]], ["url", "token", "linger", "check"])


if __name__ == "__main__":
    bridge.main()
