"""What `plugins`, `describe` and `new route` print about components."""

import json
import re
import shutil
import subprocess

import bridge
from cli_case import QuietCase


class Describe(QuietCase):
    def test_plugins_has_a_line_for_each_component_and_problem(self):
        def listing(*flags):
            command = [program, "plugins", "--plugin", bridge.PLUGINS / "libmqb_file.so", "--plugin", broken, *flags]
            environment = bridge.environment() | {"MQB_PLUGIN_PATH": ""}
            return subprocess.run(command, env=environment, capture_output=True, text=True, timeout=bridge.PATIENCE, check=True).stdout

        program = shutil.copy(bridge.BINARY, self.folder)  # finds no other plugins
        broken = self.write("libmqb_cut.so", "\x7fELF")
        text = listing()
        for name in ("file", "stdin", "stdout", "switch", "filter", "transform", "retry"):
            self.assertEqual(len(re.findall(rf"(?m)^  {name} +(?:in|out|in out) +[A-Z].*\.$", text)), 1, name)
        self.assertRegex(text, r"Problems:\n  \S+libmqb_cut.so: unusable: ")
        self.assertNotIn("libmqb_file.so", text)
        self.assertRegex(listing("--all"), r"(?s)libmqb_file.so\n    ok\n.*sha256")

    def test_describe_shows_one_side_with_its_example_and_defaults(self):
        text = self.succeed("describe", "file", "--input")
        for expected in (r"\ninput:\n  file:\n    path: ", r"\n  format +string +jsonl\*", r"\n  resume +boolean +true\*"):
            self.assertRegex(text, expected)
        self.assertNotRegex(text, r"\noutput:|rolling|\n  delimiter")
        self.assertRegex(self.succeed("describe", "file", "--all"), r"\n  fsync_interval +duration +1s ")
        self.assertRegex(self.succeed("describe", "stdout"), r"(?s)\n  stdout: {}\n.*\n  format +string +lines")
        self.refuse("has no output side", "describe", "stdin", "--output")

    def test_describe_calls_a_step_a_step_except_in_json(self):
        for name in ("filter", "step:filter", "middleware:filter"):
            self.assertRegex(self.succeed("describe", name), r"^filter: step, built in\n.*\nusable as: a step of a route, or of its input")
            self.assertEqual(json.loads(self.succeed("describe", name, "--json"))["kind"], "middleware")
        self.refuse("file is not a step", "describe", "step:file")

    def test_describe_states_each_default_as_a_value(self):
        text = self.succeed("describe", "file", "--input", "--all")
        self.assertRegex(self.succeed("describe", "file", "--output", "--all"), r"\n  csv.escape_formulas +boolean +true\b")
        self.assertRegex(text, r"\n  source_metadata +boolean +true\* .* It is off by default only for standard input, ")

    def test_describe_does_not_show_an_exception_as_the_default(self):
        self.assertRegex(self.succeed("describe", "dlq", "--all"), r"\n  keep_order +boolean +false\* ")
        self.assertRegex(self.succeed("describe", "file", "--input", "--all"), r"\n  detect_replacement +boolean +false\* ")

    def test_describe_writes_the_default_of_a_duration_with_its_unit(self):
        self.assertRegex(self.succeed("describe", "route", "--all"), r"\n  shutdown_timeout +duration +10s ")
        self.assertRegex(self.succeed("describe", "retry"), r"\n  initial_interval +duration +100ms ")
        self.assertRegex(self.succeed("describe", "redis://"), r'\n  connect_timeout +duration +"\d+s" ')

    def test_the_example_of_a_route_runs(self):
        self.write("r.yaml", self.succeed("describe", "route").split("\n\n")[1])
        orders = [{"id": total, "total": total, "status": "paid", "customer": {"name": "Ann"}} for total in (99, 100)]
        self.write("orders.jsonl", "".join(json.dumps(order) + "\n" for order in orders))
        self.succeed("check", "--strict", "r.yaml")
        self.succeed("run", "r.yaml", "--drain", "--state-dir", "state")
        self.assertEqual((self.folder / "large-shop.jsonl").read_text(), '{"id":100,"customer":"ann","source":"shop"}\n')

    def test_a_new_route_takes_the_standard_streams_and_its_test_takes_durations(self):
        text = self.succeed("new", "route", "r", "-", "--from", "stdin", "--to", "stdout")
        self.assertTrue(text.startswith("routes:\n"), text)
        self.write("r.yaml", text.replace("# steps:", "steps:").replace("#   - filter", "  - filter"))
        self.succeed("check", "--strict", "r.yaml")
        self.succeed("test", "r.yaml")
        self.write("r.yaml", text + "            at_ms: 2000\n    mocks: {output: [delay: 2s]}\n    until: 1m\n")
        self.succeed("test", "r.yaml")


if __name__ == "__main__":
    bridge.main()
