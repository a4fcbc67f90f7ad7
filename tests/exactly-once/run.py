"""run.py FILE [CLASS] [-k PATTERN]: runs the tests of pairs/FILE.py."""

import importlib
import os
import pathlib
import sys

import bridge

if __name__ == "__main__":
    sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "guarantees"))
    bridge.PATIENCE = int(os.environ.get("MQB_PATIENCE", "120"))
    module = importlib.import_module("pairs." + sys.argv.pop(1))
    globals().update({name: value for name, value in vars(module).items() if getattr(value, "__module__", None) == module.__name__})
    bridge.main()
