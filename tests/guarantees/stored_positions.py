"""The faults of an exactly-once route whose output stores the positions of a log."""

import importlib
import types

import bridge
import databases
import sql_tables
from adapters import sqlite
from endpoint import Endpoint

LOGS = ("kafka", "nats", "redis_streams", "file")
OUTPUTS = ("sqlx", "kafka")


class SqliteTable(sqlite.Dialect, sql_tables.Table):
    pass


def other_end(cell, kind, server):
    """An endpoint on a server of its own."""
    shared = {name: getattr(cell, name) for name in ("link", "folder", "stopped", "enterContext")}
    endpoint = kind(types.SimpleNamespace(server=cell.enterContext(server), **shared))
    endpoint.login = dict
    endpoint.create()
    return endpoint


def require_plugin(cell, name):
    if not (bridge.PLUGINS / f"libmqb_{name}.so").exists():
        cell.skipTest(f"runs if the {name} plugin is built")


def require_exactly_once(cell):
    types_with_positions = LOGS if cell.side == "input" else OUTPUTS
    has_positions = any(name in types_with_positions and not options.get("delete") for name, options in cell.config().items())
    if not has_positions or not cell.endpoint.is_durable or cell.is_transactional:
        cell.skipTest("does not apply: it is neither a log of messages nor an output that stores their positions")
    cell.options = cell.options | {"require": ["exactly_once"]}
    if cell.side == "input":
        require_plugin(cell, "sqlx")
        cell.sink = other_end(cell, SqliteTable, databases.Sqlite())


def with_options(config, changes):
    return {name: options | changes for name, options in config.items()}


def verify_once(cell):
    cell.transfer(20)
    cell.stop()
    arrived = cell.arrived()
    cell.assertEqual(len(arrived), len(set(arrived)), "duplicates")
    cell.assertEqual(cell.dead_letters(), [])


def target_restored(cell):
    """The target goes back to a backup while the route runs. The source delivers what the backup lacks again."""
    require_exactly_once(cell)
    cell.run_route()
    cell.transfer(20)
    cell.sink.back_up()
    cell.transfer(40)
    if callable(cell.sink.restore):
        cell.sink.restore()
    else:  # it does not apply to the endpoint as an input
        Endpoint.restore(cell.sink)
    verify_once(cell)


def transactional_reader_renamed(cell):
    """The group's offsets are the only state, so the host can only report the change."""
    cell.run_route()
    cell.transfer(20)
    cell.stop()
    cell.launch(input=with_options(cell.source.input(), {"group": cell.source.name + "-renamed"}))
    cell.wait("the warning", lambda: "does not know which records are written" in cell.host.text)


def reader_renamed(cell):
    """The route skips what is written, unless it is told to stop. A file's messages have never had a reader."""
    if cell.is_transactional:
        transactional_reader_renamed(cell)
        return
    require_exactly_once(cell)
    if cell.side == "output":
        require_plugin(cell, "redis_streams")
        cell.source = other_end(cell, importlib.import_module("adapters.redis_streams").Stream, databases.Redis())
    ((name, options),) = cell.source.input().items()
    if name == "file" and options.get("resume") is False:
        cell.skipTest("does not apply: the reader has no name")
    cell.run_route()
    cell.transfer(20)
    cell.stop()
    renamed = with_options(cell.source.input(), {"group": cell.source.name + "-renamed"})
    if name != "file":
        cell.launch("--drain", input=renamed, output=with_options(cell.sink.output(), {"on_new_reader": "stop"}))
        cell.assertNotEqual(cell.host.end(), 0, "the exit code")
        cell.assertRegex(cell.host.text, "on_new_reader: skip.*exactly_once_scope")
    cell.run_route(input=renamed)
    verify_once(cell)
