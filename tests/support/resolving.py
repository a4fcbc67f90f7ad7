"""Reads the effective options of a route file. `case` is a bridge.Case; further arguments go to the command."""

import json


def resolved(case, path, *arguments):
    """The output of `explain --resolved`."""
    done = case.bridge("explain", "--resolved", path, *arguments)
    case.assertEqual(done.returncode, 0, done.stderr)
    return json.loads(done.stdout)
