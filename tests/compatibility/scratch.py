"""scratch: a folder with the golden inputs, in which one row runs the program."""
import collections
import json
import shlex
import shutil
import subprocess
import textwrap

import yaml

import bridge
from config_golden_test import DIALECT, GOLDEN, without_dialect_note

INPUTS = ["in.jsonl", "more.jsonl", "env.jsonl", "semi.csv", "semi-head.csv", "schema20.json"]
IN, MORE, ENVELOPES = ((GOLDEN / name).read_text().splitlines() for name in INPUTS[:3])
KEY = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8="

Ended = collections.namedtuple("Ended", "code log")


def file(path, *middlewares, format="raw", **fields):
    """The endpoint of that name."""
    return {"file": {"path": path, "format": format, **fields}} | ({"middlewares": list(middlewares)} if middlewares else {})


class Scratch(bridge.Case):
    def __enter__(self):
        self.setUp()
        for name in INPUTS:
            shutil.copy(GOLDEN / name, self.folder)
        self.environment = bridge.environment() | {"PWD": str(self.folder)}
        self.transcript = ""  # for a row that fails
        self.output = self.log = ""  # of the last command
        return self

    def __exit__(self, *_):
        self.doCleanups()

    def put(self, name, lines):
        self.write(name, "".join(line + "\n" for line in lines))
        return name

    def bytes(self, name="out"):
        return (self.folder / name).read_bytes()

    def lines(self, name="out"):
        *lines, rest = self.bytes(name).decode().split("\n")
        assert not rest, f"{name} ends in the middle of a line: {rest}"
        return lines

    def records(self, name="out"):
        return [json.loads(line) for line in self.lines(name)]

    def names(self, folder):
        return sorted(path.name for path in (self.folder / folder).iterdir())

    def command(self, *arguments):
        done = subprocess.run([bridge.BINARY, *arguments], cwd=self.folder, env=self.environment, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=bridge.PATIENCE)
        self.output, self.log = done.stdout, without_dialect_note(done.stderr)
        self.transcript += textwrap.indent(f"$ mqbridge {shlex.join(arguments)}\n{self.log}", "    ")
        return Ended(done.returncode, self.log)

    def copy(self, source, target):
        return self.command("copy", source, target, "--drain")

    def attempt_file(self, text):
        """Drains the routes of a route file, however that ends."""
        self.write("routes.yaml", text)
        self.transcript += textwrap.indent(f"$ cat routes.yaml\n{text.rstrip()}\n", "    ")
        return self.command("run", "routes.yaml", *DIALECT, "--drain", "--summary", "summary.json")

    def attempt(self, source, target, **keys):
        """Drains the route `r`, however that ends."""
        route = {"input": source, "output": target, **keys}
        return self.attempt_file(yaml.safe_dump({"r": route}, sort_keys=False, default_flow_style=None))

    def drain(self, source, target, **keys):
        """The same where the exit code has to be 0."""
        self.assertEqual(self.attempt(source, target, **keys).code, 0, "exit code")
        return self

    def drain_imported(self, route, code, **own_keys):
        """Converts the route `r`, adds keys that only mqbridge has, and drains it."""
        self.write("old.yaml", yaml.safe_dump({"r": route}))
        self.assertEqual(self.command("import", "old.yaml").code, 0, "exit code")
        self.write("routes.yaml", yaml.safe_dump({"routes": {"r": yaml.safe_load(self.output)["routes"]["r"] | own_keys}}))
        self.assertEqual(self.command("run", "routes.yaml", "--drain", "--summary", "summary.json").code, code, "exit code")

    def golden(self, name):
        """Runs a golden route file as it is; it has to end by itself, with exit code 0."""
        shutil.copy(GOLDEN / name, self.folder)
        self.assertEqual(self.command("run", name, *DIALECT, "--summary", "summary.json").code, 0, "exit code")
        return self

    def ledger(self, route="r"):
        """The counters of the last run that are not 0."""
        ledger = json.loads(self.bytes("summary.json"))["routes"][route]
        self.assert_exact(ledger)
        return {counter: ledger[counter] for counter in bridge.COUNTERS if ledger[counter]}

    def warnings(self):
        return [line for line in self.log.splitlines() if " warning" in line]

    def dead_letters(self):
        """The reasons of those in the host's store."""
        self.assertEqual(self.command("dlq", "list", "--json").code, 0, "exit code")
        return [letter["error"] for letter in json.loads(self.output)]

    def through(self, middleware, payload):
        """What a middleware of an input makes of one message: its payload, None if it is filtered, or ("error", reason)."""
        self.write("out", "")
        self.drain(file(self.put("in", [payload]), middleware), file("out"))
        if self.ledger() == {"delivered": 1}:
            (line,) = self.lines()
            return line
        self.assertEqual(self.lines(), [])
        if self.ledger() == {"filtered": 1}:
            return None
        self.assertEqual(self.ledger(), {"dead_lettered": 1})
        return "error", self.dead_letters()[-1]
