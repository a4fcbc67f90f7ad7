"""An error names the user's mistake and its fix, and not only the rule that it breaks."""

import unittest

import bridge

INPUT = "input: {static: x}\n"
OUTPUT = "output: {null: {}}\n"


class Mistakes(bridge.Case):
    def errors(self, route):
        self.write("r.yaml", route)
        done = self.bridge("check", "r.yaml")
        self.assertEqual(done.returncode, 2, done.stderr)
        return [line for line in done.stderr.splitlines() if line.startswith("r.yaml:")]

    def test_options_level_with_their_type_give_one_error(self):
        for route, advice in (
            (INPUT + "output:\n  file:\n  path: a\n  format: csv\n", 'r.yaml:4:3: output: indent "path" and "format" under "file"'),
            (INPUT + "output:\n  fanout:\n    - file:\n      path: a.csv\n", 'output.fanout[0]: indent "path" under "file"'),
            (INPUT + OUTPUT + "steps:\n  - name: a\n    retry:\n    max_attempts: 3\n", 'steps[0]: indent "max_attempts" under "retry"'),
        ):
            with self.subTest(advice):
                (error,) = self.errors(route)
                self.assertIn(advice, error)

    def test_a_key_level_with_its_map_is_to_be_indented(self):
        for route, advice in (
            (INPUT + "output:\nfile: {path: a.csv}\n", 'file: indent "file" under "output"'),
            (INPUT + OUTPUT + "dead_letters:\nmax_age: 1d\n", 'max_age: indent "max_age" under "dead_letters"'),
            (INPUT + "output:\n  file:\n    path: a.csv\n    csv:\n    nested: json\n", 'nested: indent "nested" under "csv"'),
        ):
            with self.subTest(advice):
                self.assertIn(advice, "\n".join(self.errors(route)))

    def test_a_second_type_names_the_list_of_steps(self):
        (error,) = self.errors(INPUT + "output:\n  file: {path: a, format: jsonl}\n  colour: red\n")
        self.assertIn('optionally, "steps"; if one is an option, indent it under the type', error)

    def test_a_mode_of_an_endpoint_points_to_that_endpoint(self):
        advice = 'no plugin offers the endpoint "ipc"; use memory: {topic: "ipc://NAME"}'
        self.assertIn(advice, self.errors(INPUT + "output: {ipc: {}}\n")[0])
        self.assertIn(advice, self.bridge("describe", "ipc").stderr)
        self.assertNotIn("memory", self.errors(INPUT + OUTPUT + "steps: [{ipc: {}}]\n")[0].partition("ooked in")[0])


if __name__ == "__main__":
    unittest.main()
