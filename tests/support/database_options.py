"""What the tests of the options of databases and search engines share: one route, `r`, that keeps its state directory."""

import json

import resolving
import routes

SOURCE = {"file": {"path": "in", "format": "lines", "resume": False}}
TARGET = routes.file("out")


class Case(routes.Case):
    def route_file(self, source=SOURCE, target=TARGET, name="r", **options):
        entries = {"input": source, "output": routes.payloads_of(source, target)} | options
        lines = ["routes:", f"  {name}:", *(f"    {key}: {json.dumps(value)}" for key, value in entries.items())]
        return self.write("routes.yaml", "\n".join(lines) + "\n")

    def run_file(self, path):
        """Returns the documents that this run wrote to TARGET."""
        self.write("out", "")
        self.running = self.start("run", path, "--drain", "--state-dir", "state")
        self.assert_ended(self.running)
        return [json.loads(line) for line in self.lines()]

    def store(self, documents, target):
        self.write("in", "".join(json.dumps(document) + "\n" for document in documents))
        self.run_file(self.route_file(target=target))

    def assert_check(self, path, text=None, *flags):
        """`check --strict` fails with the text, or passes without one."""
        result = self.bridge("check", "--strict", *flags, path)
        self.assertEqual(result.returncode, 2 if text else 0, result.stdout + result.stderr)
        self.assertIn(text or "", result.stderr)
        return result.stdout

    def assert_defaults(self, side, rows, **route):
        """A row has an endpoint, and either some of its effective options or a part of its error."""
        for endpoint, expected in rows:
            with self.subTest(endpoint):
                path = self.route_file(**{"source" if side == "input" else "target": endpoint}, **route)
                if isinstance(expected, str):
                    self.assert_check(path, expected)
                    continue
                self.assert_check(path)
                (resolved,) = resolving.resolved(self, path)["routes"].values()
                self.assertEqual({name: resolved[side]["options"].get(name) for name in expected}, expected)

    def assert_reads_all_once(self, source, insert):
        first = insert(1)
        path = self.route_file(source)
        self.assert_check(path, None, "--connect")
        self.assertEqual(self.run_file(path), [first])
        self.assertRegex(self.running.text, "starts (at|with) the|a new capture begins")
        self.assertNotRegex(self.running.text, "(?i)warn")
        second = insert(2)
        self.assertEqual(self.run_file(path), [second])
        self.assertIn("continues from", self.running.text)

    def assert_takes_omitted_snapshot(self, capture, insert):
        """`capture(**options)` returns the input."""
        row = insert(1)
        self.assertEqual(self.run_file(self.route_file(capture(start="latest"))), [])
        self.assertIn("start: earliest", self.running.text)
        for start, expected in (("latest", []), ("earliest", [row]), ("latest", []), ("earliest", [])):
            self.assertEqual(self.run_file(self.route_file(capture(start=start))), expected)
            self.assertNotIn("no record", self.running.text)
