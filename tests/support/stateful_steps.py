"""Runs the steps that keep state between files, and in route tests."""

import json
import pathlib
import re

from routes import Case, file


def with_steps(endpoint, *steps):
    return endpoint | {"steps": list(steps)}


def compact(message):
    return message if isinstance(message, str) else json.dumps(message, separators=(",", ":"))


class StepCase(Case):
    def run_steps(self, messages, *steps, side="input", **options):
        """Drains the messages and returns the output's lines. The host stays in `self.running`."""
        self.write("in", "".join(compact(message) + "\n" for message in messages))
        self.write("out", "")
        ends = {"input": file("in"), "output": file("out")}
        ends[side] = with_steps(ends[side], *steps)
        self.running = self.drain(ends["input"], ends["output"], **options)
        self.assert_exact(self.ledger())
        return self.lines()

    def ledger(self):
        return self.running.ledgers()["r"]

    def assert_dead_letters(self, *reasons):
        errors = [letter["error"] for letter in self.dead_letters(self.running)]
        self.assertEqual(len(errors), len(reasons), errors)
        for reason, error in zip(reasons, errors, strict=True):
            self.assertIn(reason, error)

    def assert_route_test(self, steps, side="input", **test):
        ends = {"input": file("in"), "output": file("out")}
        ends[side] = with_steps(ends[side], *steps)
        done = self.bridge("test", self.write("r.yaml", json.dumps({"routes": {"r": ends}, "tests": [{"name": "t"} | test]})))
        self.assertIn("1 passed, 0 failed", done.stdout, done.stderr)

    def assert_invalid(self, step, reason):
        done = self.check(with_steps(file("in"), step), file("out"))
        self.assertEqual(done.returncode, 2, done.stdout)
        self.assertIn(reason, done.stderr)

    def run_readme_example(self, plugin):
        readme = pathlib.Path(__file__).parents[2] / "plugins" / plugin / "README.md"
        example = re.search(r"```yaml\n(.*?)```", readme.read_text(), re.S)[1]
        running = self.start("run", self.write("example.yaml", example), "--drain")
        self.assert_ended(running)
