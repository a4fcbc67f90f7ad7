"""What a build makes of a route file: its diagnostics, its guarantees, its resolved options and its positions."""

import contextlib
import functools
import json
import os
import re
import subprocess
import tempfile
import time
from pathlib import Path

EDITION_LINE = re.compile(r"^edition: 2\b.*$", re.M)
SEARCHED_DIRECTORIES = re.compile(r'; looked in [^"]*')
START_SECONDS = 20


def without_edition(case):
    """The line stays, so that no other line changes its number."""
    return case | {"files": {name: EDITION_LINE.sub("#", text) for name, text in case["files"].items()}}


@contextlib.contextmanager
def prepared(case):
    with tempfile.TemporaryDirectory(prefix="mqb-oracle-") as scratch:
        for name, text in case["files"].items():
            path = Path(scratch, name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
        # In 0.5.0, a route without a name is called "route". It still is if it has state under that name.
        Path(scratch, "state").mkdir(mode=0o700)
        Path(scratch, "state/instances/route").mkdir(parents=True)
        Path(scratch, "state/route-origins").mkdir()
        Path(scratch, "state/route-origins/route").touch()
        variables = {"PATH": os.environ["PATH"], "HOME": scratch, "PWD": scratch, "MQB_STATE_DIR": "state", "MQB_CONTAINER_MEMORY": "none"}
        yield scratch, variables | case.get("variables", {})


def positions(program, case, scratch, variables):
    """No command prints them, but a host records them before it connects. It runs in a network namespace without any interface."""
    record = Path(scratch, "state/readers.json")
    command = ["unshare", "--map-root-user", "--net", program, "run", case["main"]]
    nowhere = subprocess.DEVNULL
    with subprocess.Popen(command, cwd=scratch, env=variables, stdin=nowhere, stdout=nowhere, stderr=nowhere) as host:
        deadline = time.monotonic() + START_SECONDS
        while not record.exists() and host.poll() is None and time.monotonic() < deadline:
            time.sleep(0.01)
        host.kill()
    routes = json.loads(record.read_text())["routes"] if record.exists() else {}
    named = {name: [one for one in found if one["name"]] for name, found in routes.items()}
    return {name: [{key: one[key] for key in ("source", "name", "local")} for one in found] for name, found in named.items() if found}


def outcome_of(program, case):
    with prepared(case) as (scratch, variables):

        def ask(*arguments):
            done = subprocess.run(
                [program, *arguments, case["main"]], cwd=scratch, env=variables, input=b"", capture_output=True, check=False
            )
            return json.loads(SEARCHED_DIRECTORIES.sub("", done.stdout.decode(errors="replace").replace(scratch, "DIRECTORY")))

        outcome = {"check": ask("check", "--json")}
        if outcome["check"]["ok"]:
            outcome["resolved"] = ask("explain", "--resolved")
            if case.get("has_positions"):
                outcome["positions"] = positions(program, case, scratch, variables)
        return outcome


def declared_defaults(schema, path=""):
    for name, option in schema.get("properties", {}).items():
        if "default" in option:
            yield path + name, option["default"]
        yield from declared_defaults(option, f"{path}{name}.")


@functools.cache
def schema_defaults(program, component):
    """By their dotted names. The resolved options lack those within a map that is not written."""
    done = subprocess.run([program, "describe", "--json", component], capture_output=True, check=False)
    return dict(declared_defaults(json.loads(done.stdout)["schema"])) if done.returncode == 0 else {}
