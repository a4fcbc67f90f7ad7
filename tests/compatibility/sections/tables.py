"""The SQLite files of the golden route files 29 and 30, and the rows of behaviour.md that they show."""

import contextlib
import json
import sqlite3

from rows import Row
from scratch import IN


def sql(s, name, statement):
    with contextlib.closing(sqlite3.connect(s.folder / name, isolation_level=None)) as link:
        return link.execute(statement).fetchall()


def prepare(s):
    for name in ("g29b.db", "g30.db"):
        sql(s, name, "CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT, v REAL)")
    sql(s, "g30.db", "CREATE TABLE u (id INTEGER PRIMARY KEY, amount REAL, rest TEXT)")
    sql(s, "g30.db", "INSERT INTO t VALUES (1, 'a', 1.5), (2, NULL, NULL), (3, 'c', 2)")
    return s


def queue_table(s):
    columns = sql(s, "g29.db", "SELECT name, type FROM pragma_table_info('rows')")
    indexes = sql(s, "g29.db", "SELECT name FROM pragma_index_list('rows')")
    return (
        [name for name, _ in columns],
        columns[1][1],
        indexes,
        [payload.decode() for (payload,) in sql(s, "g29.db", "SELECT payload FROM rows")],
    )


def cursor(s):
    saved = json.loads(json.loads(s.bytes("c30.json"))["t:c30"])
    return [record["payload"] for record in s.records("out30.jsonl")], saved


def columns(s):
    return [(number, amount, json.loads(rest)) for number, amount, rest in sql(s, "g30.db", "SELECT * FROM u")]


QUEUE_TABLE = (["id", "payload", "locked_until", "created_at"], "BLOB", [("idx_rows_locked_until",)], IN)
CURSOR = (
    ['{"id":1,"name":"a","v":1.5}', '{"id":2,"name":null,"v":null}', '{"id":3,"name":"c","v":2.0}'],
    {"mqb_checkpoint": 1, "source": "sqlx:t:id", "identity": "database g30.db", "value": "int:3"},
)
COLUMNS = [(int(row.pop("id")), float(row.pop("amount")), row) for row in map(json.loads, IN)]

ROWS = [
    Row("sqlite auto_create_table", lambda s: queue_table(prepare(s).golden("29-sqlite.yaml")), QUEUE_TABLE),
    Row("sqlite cursor", lambda s: cursor(prepare(s).golden("30-sqlite-source.yaml")), CURSOR),
    Row("sqlite columns auto", lambda s: columns(prepare(s).golden("30-sqlite-source.yaml")), COLUMNS),
]
