"""Aliases of commands, the place of shared options, and what `new route`, `graph` and `explain` write."""
import json
import re

import bridge
from cli_case import CliCase

ROUTE = "routes: {r: {input: {file: {path: in, format: lines}}, output: {file: {path: out, format: lines}}}}\n"


class GeneratedRoutes(CliCase):
    def generate(self, source, target):
        done = self.succeed("new", "route", "r", "-", "--from", source, "--to", target)
        return self.write("r.yaml", done.stdout).read_text()

    def test_a_generated_route_is_at_least_once_or_says_that_it_is_not(self):
        for kind in ("amqp", "amqp1", "dir_spool", "file", "ibmmq", "kafka", "memory", "mongodb", "mqtt", "nats", "zeromq", "socket"):
            with self.subTest(kind):
                self.require_plugin(kind)
                text = self.generate(kind, kind)
                report = json.loads(self.succeed("check", "r.yaml", "--json").stdout)
                self.assertEqual(report["findings"], [])
                is_lossy = report["routes"][0]["delivery"] == "at most once"
                self.assertEqual((is_lossy, "# A crash can lose messages" in text), (kind == "socket",) * 2, text)

    def test_a_generated_file_output_escapes_formulas_as_csv(self):
        text = self.generate("file", "file")
        source, target = re.findall(r"path: (\S+)", text)
        self.write(source, '{"a":"=1+1"}\n')
        self.write("r.yaml", text.replace(target, "out.csv"))
        self.succeed("run", "r.yaml", "--drain")
        self.assertEqual(self.text("out.csv"), "a\n'=1+1\n")

    def test_a_plugin_without_an_example_gets_its_required_options_and_comments(self):
        duration = {"type": "string", "x-mqb-duration": 1}
        options = {"tube": {"type": "string"}, "lease": duration, "mode": {"type": "string", "enum": ["single", "batched"]},
                   "batched": {"type": "object", "properties": {"linger": duration | {"default": "2s"}}}}
        schema = {"type": "object", "required": ["tube", "lease"], "properties": options}
        manifest = {"protocol": 1, "version": "1.0.0", "licence": "MIT", "run": ["true"], "schema": schema, "output": {}}
        plugin = ("--plugin", self.write("jobs.plugin.json", json.dumps(manifest)))
        text = self.succeed("new", "route", "r", "-", "--to", "jobs", *plugin).stdout
        self.succeed("check", self.write("r.yaml", text), *plugin)
        self.assertIn("jobs:  # at most once with these options", text)
        self.assertRegex(text, r"# mode: .*One of: single, batched\.")
        self.assertIn('#   linger: "2s"', text)


class Commands(CliCase):
    def test_help_version_and_validate(self):
        self.write("r.yaml", ROUTE)
        for alias, command in (("help", "--help"), ("help dlq list", "dlq list --help"), ("help conformance", "conformance --help"),
                               ("version", "--version"), ("validate r.yaml", "check r.yaml")):
            self.assertEqual(self.succeed(*alias.split()).stdout, self.succeed(*command.split()).stdout)

    def test_graph_refuses_image_types_that_it_cannot_write(self):
        self.write("r.yaml", ROUTE)
        for name in ("g.png", "g.PDF"):
            self.refuse("the formats are svg (.svg), mermaid (.mmd) and dot (.dot)", "graph", "r.yaml", "--output", name)
            self.assertFalse((self.folder / name).exists())
        for name, options, start in (("g.SVG", [], "<svg"), ("g.gv", [], "digraph"), ("g.png", ["--format", "dot"], "digraph")):
            self.succeed("graph", "r.yaml", "--output", name, *options)
            self.assertTrue(self.text(name).startswith(start), name)

    def test_shared_options_may_precede_the_command(self):
        self.write("in", "a\n")
        library = bridge.PLUGINS / "libmqb_file.so"
        for options in (["--plugin", library], [f"--plugin={library}"], ["--log-level", "error", "--plugin-dir", bridge.PLUGINS]):
            self.assertEqual(self.succeed(*options, "transfer", "in", "-").stdout, "a\n")
        self.succeed("--state-dir", "elsewhere", "transfer", "in", "-")
        self.assertTrue((self.folder / "elsewhere").is_dir())

    def test_explain_uses_standard_terms_and_states_its_assumption(self):
        self.write("r.yaml", ROUTE)
        text = " ".join(self.succeed("explain", "r.yaml").stdout.split())
        for expected in ("pipeline 1. file in", "transient errors are retried indefinitely",
                         "no messages are lost, provided that the output has stored those that it confirmed"):
            self.assertIn(expected, text)
        self.assertIn("usable as: input and output", self.succeed("describe", "file").stdout)
        self.assertIn("an option that takes a store", self.succeed("describe", "memory://").stdout)


if __name__ == "__main__":
    bridge.main()
