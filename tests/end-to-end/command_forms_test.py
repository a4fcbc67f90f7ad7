"""Aliases of commands, the place of shared options, and what `new route`, `graph` and `explain` write."""
import json

import bridge
from cli_case import CliCase

ROUTE = "routes: {r: {input: {file: {path: in, format: lines}}, output: {file: {path: out, format: lines}}}}\n"


class GeneratedRoutes(CliCase):
    def generate(self, source, target):
        done = self.succeed("new", "route", "r", "-", "--from", source, "--to", target)
        return self.write("r.yaml", done.stdout).read_text()

    def test_a_generated_route_is_at_least_once_or_says_that_it_is_not(self):
        for kind in ("amqp", "amqp1", "dir_spool", "file", "ibmmq", "kafka", "memory", "mongodb", "mqtt", "nats", "zeromq"):
            with self.subTest(kind):
                self.require_plugin(kind)
                text = self.generate(kind, kind)
                report = json.loads(self.succeed("check", "r.yaml", "--json").stdout)
                # A ZeroMQ socket has no destination name, so both ends get the same suggested address.
                self.assertEqual(["feeds its own input" in one["text"] for one in report["findings"]], [True] * (kind == "zeromq"))
                self.assertEqual(report["routes"][0]["delivery"], "at most once" if kind == "zeromq" else "at least once")
                self.assertEqual("# at most once with these options" in text, kind == "zeromq")
                self.assertEqual('\n        group_id: "r_in"' in text, kind == "kafka")

    def test_a_generated_file_output_escapes_formulas_as_csv(self):
        self.write("r_in", '{"a":"=1+1"}\n')
        text = self.generate("file", "file")
        self.assertNotIn("`csv`", self.succeed("run", "r.yaml", "--drain").stderr)
        (self.folder / "r_out").unlink()
        self.write("r.yaml", text.replace('# format: "envelope"', "format: jsonl", 1).replace('# format: "envelope"', "format: csv"))
        self.succeed("run", "r.yaml", "--drain")
        self.assertEqual(self.text("r_out"), "a\n'=1+1\n")

    def test_comments_list_allowed_values_and_nested_options(self):
        text = self.generate("file", "file")
        self.assertRegex(text, r"# mode: .*One of: consume, subscribe, group_subscribe\.")
        self.assertRegex(text, r"#   separator:")
        self.assertNotIn("README", text)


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
