"""suite.py ADAPTER [-k PATTERN]: applies each fault to each endpoint of adapters/ADAPTER.py."""

import importlib
import os
import sys
import unittest

import bridge
from cell import Cell
from endpoint import FIRST_PASSWORD, Endpoint, NotApplicable
from faults import FAULTS
from link import Link
from routes import LONG


def endpoints_of(adapter):
    classes = [value for value in vars(adapter).values() if isinstance(value, type) and value.__module__ == adapter.__name__]
    return [kind for kind in classes if issubclass(kind, Endpoint)]


def cells_of(adapter):
    for kind in endpoints_of(adapter):
        for fault in FAULTS:
            for side in fault.sides:
                if getattr(kind, side + "_row"):
                    yield kind, side, fault


def is_short(kind, side, fault):
    if side not in fault.short_sides or f"{side}_{fault.name}" in kind.long_faults:
        return False
    return kind.is_main or fault.name.startswith("crash")


def test_of(kind, side, fault):
    def test(cell):
        open_case = kind.known_failures.get(f"{side}_{fault.name}")
        cell.prepare(kind, side, fault)
        try:
            fault.apply(cell)
        except Exception as error:
            if open_case and isinstance(error, AssertionError):
                cell.skipTest(f"known failure: {open_case}")
            error.add_note(cell.report())
            raise
        cell.assertIsNone(open_case, "the cell passes, so remove it from known_failures")

    method = fault.method and getattr(kind, fault.method)
    if isinstance(method, NotApplicable):
        return unittest.skip(f"does not apply: {method.reason}")(test)
    return test


def table_of(adapter):
    class Table(Cell):
        @classmethod
        def setUpClass(cls):
            cls.link = cls.enterClassContext(Link())
            cls.secrets = {"password": FIRST_PASSWORD}
            if hasattr(adapter, "serve"):
                cls.server = cls.enterClassContext(adapter.serve(cls.link))
                cls.link.target = cls.link.target or cls.server.port

        def __str__(self):
            return self.id().rpartition(".test_")[2]

    for kind, side, fault in cells_of(adapter):
        if LONG or is_short(kind, side, fault):
            setattr(Table, f"test_{kind.__name__}_{side}_{fault.name}", test_of(kind, side, fault))
    return Table


if __name__ == "__main__":
    bridge.PATIENCE = int(os.environ.get("MQB_PATIENCE", "120"))
    if os.environ.get("MQB_SMALL_BUDGET"):
        os.environ["MQB__MEMORY_LIMIT"] = "34MiB"  # gives a route the smallest share
    Guarantees = table_of(importlib.import_module("adapters." + sys.argv.pop(1)))
    bridge.main()
