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


def differences(before, after, component="route", option=None):
    """Compares two results of `resolved`. Returns a set of (component type, option, new value), with lists and maps as JSON."""
    if before == after:
        return set()
    if isinstance(before, list) and isinstance(after, list) and len(before) == len(after):
        parts = [(old, new, component, option) for old, new in zip(before, after, strict=True)]
    elif isinstance(before, dict) and isinstance(after, dict):
        parts = [(before.get(key), after.get(key), after.get("type", component), key) for key in before | after]
    else:
        return {(component, option, json.dumps(after) if isinstance(after, list | dict) else after)}
    return set().union(*(differences(*part) for part in parts))
