"""What earlier releases accepted is refused with one error that has the text to write, before the host connects or stores anything."""

import functools
import json
import pathlib
import select
import socket
import subprocess

import bridge
import resolving
from cli_case import CliCase

TREE = pathlib.Path(__file__).resolve().parents[2]
TABLE = json.loads((TREE / "host/config/retired_names.json").read_text())
ROWS = [(kind, name, row) for name, rows in TABLE["options"].items() for row in rows for kind in row["types"] if kind != "route"]
SIDES = {"consumer": "input", "publisher": "output"}
UPGRADE_STEP = r"`mqbridge upgrade (FILE )?--write` (with|of) version 0\.5\.0"


@functools.cache
def components_named(name):
    """The endpoint, step, format and store of this name, as `describe` shows them."""
    commands = ([bridge.BINARY, "describe", selector, "--json"] for selector in (name, f"step:{name}", f"format:{name}", f"{name}://"))
    results = (
        subprocess.run(command, env=bridge.environment(), capture_output=True, timeout=bridge.PATIENCE, check=False) for command in commands
    )
    return list({one["kind"]: one for one in (json.loads(done.stdout) for done in results if done.returncode == 0)}.values())


def option_in(component, path):
    """The schema of an option, which may be named by an alias. None if there is no such option."""
    schema = component["schema"]
    for part in path:
        options = schema.get("properties", {})
        schema = options.get(part) or next((one for one in options.values() if part in one.get("x-mqb-aliases", [])), None)
        if schema is None:
            return None
    return schema


def successor_of(name, row):
    """The path of the option that the row tells the user to set."""
    *parents, own = name.split(".")
    return [*parents, row.get("write", own)]


def sides_of(component, path):
    """The sides on which an option exists."""
    levels = [option_in(component, path[:depth]) or {} for depth in range(1, len(path) + 1)]
    return [side for side in component["sides"] if all(side in level.get("x-mqb-sides", [side]) for level in levels)]


def old_value(row, successor):
    """A value that the retired name took."""
    if "write" not in row:
        return None if "null" in row else True
    if "values" in row:
        return next(iter(row["values"]))
    if "x-mqb-duration" in successor:
        return 5000
    if "if_contains" in row:
        return "${payload:id}"
    kind = successor["type"] if isinstance(successor["type"], str) else successor["type"][0]
    return successor.get("default", {"string": "text", "integer": 4096, "boolean": True, "array": ["text"], "object": {"a": "b"}}[kind])


class Table(CliCase):
    def test_every_type_exists(self):
        for name in sorted({kind for kind, _, _ in ROWS}.union(TABLE["aliases"], *TABLE["aliases"].values())):
            with self.subTest(name):
                self.assertNotEqual(components_named(name), [])

    def test_every_row_names_an_option_that_exists(self):
        for kind, name, row in ROWS:
            with self.subTest(kind=kind, name=name):
                options = [option for one in components_named(kind) if (option := option_in(one, successor_of(name, row))) is not None]
                if "advice" in row:
                    self.assertEqual(options, [], "the option still exists")
                    continue
                self.assertNotEqual(options, [])
                for value in row.get("values", {}).values():
                    self.assertIn(value, options[0].get("enum", [True, False]))

    def test_every_row_gives_one_error(self):
        for kind, name, row in ROWS:
            for component in components_named(kind):
                successor = option_in(component, successor_of(name, row))
                if component["kind"] not in ("endpoint", "middleware") or (successor is None) != ("advice" in row):
                    continue
                side = SIDES[sides_of(component, successor_of(name, row))[-1]]
                with self.subTest(kind=kind, name=name):
                    self.check_row(component, side, name, row, successor)

    def check_row(self, component, side, name, row, successor):
        examples = component["schema"]["x-mqb-surface"]["examples"]
        fitting = (one for one in examples if one.get("side", side) == side and component["name"] in one.get("types", [component["name"]]))
        options = json.loads(json.dumps(next(fitting)["options"]))
        *parents, own = name.split(".")
        block = functools.reduce(lambda outer, key: outer.setdefault(key, {}), parents, options)
        block[own] = block.pop(row["write"]) if row.get("write") in block and "values" not in row else old_value(row, successor)

        route = {"input": {"file": {"path": "in.jsonl"}}, "output": {"file": {"path": "out.jsonl"}}}
        entry = {component["name"]: options}
        route[side] = entry if component["kind"] == "endpoint" else route[side] | {"steps": [entry]}
        done = self.bridge("check", "--json", self.write("r.json", json.dumps({"routes": {"orders": route}})))
        errors = [one for one in json.loads(done.stdout)["findings"] if one["severity"] == "error"]
        self.assertEqual([one["path"].rpartition(f".{component['name']}.")[2] for one in errors], [name], errors)
        advice = row.get("advice") or row.get("null", "").replace("{route}", "orders") or f'write "{row["write"]}'
        self.assertIn(advice, errors[0]["text"])


class Refusal(CliCase):
    """The first route is valid, and would connect to a server and save a position."""

    def setUp(self):
        super().setUp()
        self.server = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        self.write("in.jsonl", '{"id":1}\n')

    def routes(self, top="", output="file: {path: out.jsonl}"):
        url = f"nats://127.0.0.1:{self.server.getsockname()[1]}"
        return self.write("routes.yaml", f"""{top}
routes:
  sender: {{input: {{file: {{path: in.jsonl}}}}, output: {{nats: {{url: "{url}", subject: orders}}}}}}
  other: {{input: {{file: {{path: in.jsonl}}}}, output: {{{output}}}}}
""")

    def has_connection(self, patience=0):
        return bool(select.select([self.server], [], [], patience)[0])

    def stored(self):
        return {path: path.read_bytes() for path in self.folder.rglob("*") if path.is_file() and path.name != "routes.yaml"}

    def assert_refusals(self):
        before = self.stored()
        for top, output, error in (
            ("edition: 1", "file: {path: out.jsonl}", rf"edition: 1 is no longer supported; .*{UPGRADE_STEP}"),
            ("log_level: debug", "file: {path: out.jsonl}", r'log_level: is a retired name; write "log: \{level: debug\}"'),
            ("", "file: {path: out.jsonl, fsync_interval_ms: 2000}", r'fsync_interval_ms: is a retired name; write "fsync_interval: 2s"'),
            ("", "file: {path: out.jsonl, format: normal}", r'format: has a retired value; write "format: envelope"'),
            ("", "file: {path: out.csv, csv: {escape_formulas: null}}", r'null no longer selects .*; write "escape_formulas: false"'),
            ("", "file: {path: out.jsonl}, steps: [metrics: {}]", r"metrics: is a retired step that had no effect; remove it"),
            ("", "file: {path: out.jsonl}, steps: [parallel: {}]", r"parallel: is a retired step that had no effect; remove it"),
        ):
            for command in (["run"], ["check", "--connect"]):
                with self.subTest(error=error, command=command):
                    done = self.bridge(*command, self.routes(top, output))
                    self.assertEqual(done.returncode, 2, done.stderr)
                    self.assertRegex(done.stderr, rf"\A\S*routes.yaml:\d+:\d+: [^\n]*{error}[^\n]*\n\Z")
                    self.assertFalse(self.has_connection())
                    self.assertEqual(self.stored(), before)

    def test_a_first_run_creates_nothing(self):
        self.assert_refusals()
        self.assertFalse((self.folder / "state").exists())

    def test_the_state_of_an_earlier_run_stays_as_it_is(self):
        running = self.start("run", self.routes())
        self.assertTrue(self.has_connection(bridge.PATIENCE), running.text)
        self.until(lambda: (self.folder / "out.jsonl").exists() and self.text("out.jsonl"))
        running.process.terminate()
        running.end()
        while self.has_connection():
            self.server.accept()[0].close()
        self.assertTrue(any(path.is_relative_to(self.folder / "state") for path in self.stored()))
        self.assert_refusals()


class Editions(CliCase):
    ROUTES = "routes: {r: {input: {file: {path: in.csv}}, steps: [retry: {}], output: {file: {path: out.jsonl}}}}\n"

    def test_edition_2_changes_nothing(self):
        self.write("in.csv", "id\n1\n")
        results = []
        for text in (self.ROUTES, "edition: 2\n" + self.ROUTES):
            path = self.write("r.yaml", text)
            checked = self.succeed("check", "--strict", path)
            results.append((resolving.resolved(self, path), checked.stdout, checked.stderr))
            self.assertNotIn("edition", self.succeed("run", "--drain", "--strict", path).stderr)
        self.assertEqual(results[0], results[1])
        self.assertEqual(self.text("out.jsonl"), '{"id":"1"}\n')  # the second run continues at the position of the first

    def test_upgrade_prints_the_step_of_the_changelog_and_changes_no_file(self):
        self.write("r.yaml", self.ROUTES)
        done = self.bridge("upgrade", "r.yaml", "--write")
        self.assertEqual(done.returncode, 2)
        self.assertRegex(done.stderr, UPGRADE_STEP)
        self.assertEqual(self.text("r.yaml"), self.ROUTES)

    def test_no_command_takes_an_edition(self):
        self.assertNotIn("edition", self.succeed("manual", "markdown").stdout)
        self.refuse('unknown option "--edition"', "transfer", "in.csv", "-", "--edition=1")


if __name__ == "__main__":
    bridge.main()
