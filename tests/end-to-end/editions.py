"""Reads the effective options of a route file, and upgrades it. `case` is a bridge.Case; further arguments go to the command."""

import json


def resolved(case, path, *arguments):
    """The output of `explain --resolved`."""
    done = case.bridge("explain", "--resolved", path, *arguments)
    case.assertEqual(done.returncode, 0, done.stderr)
    return json.loads(done.stdout)


def upgrade(case, path, *arguments):
    """Upgrades the file in place, asserts that it resolves as before, and returns its new text."""
    before = resolved(case, path, *arguments)
    done = case.bridge("upgrade", "--write", path, *arguments)
    case.assertEqual(done.returncode, 0, done.stderr)
    case.assertEqual(resolved(case, path, *arguments), before)
    return (case.folder / path).read_text()
