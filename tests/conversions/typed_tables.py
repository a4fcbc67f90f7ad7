"""Tables, written and read by their usual clients. They have the interface of typed_files.py; a table is named after its path."""

import contextlib
import datetime as dt
import io
import re
import urllib.parse

from type_table import NESTED, READ, json_text
from typed_files import Parquet

from parquet_oracles import pq


class SqlTables:
    never_null = ()
    placeholder = "%s"
    table_options = ""

    def __init__(self, server):
        self.server = server

    def parameter(self, kind, value):
        if value is None:
            return None
        if kind == "json":
            return json_text(value)
        return str(value) if kind == "uuid" else value

    def create(self, path, columns):
        declarations = [f"{name} {READ[self.name][kind]} {'PRIMARY KEY' if name == 'id' else 'NULL'}" for name, kind in columns.items()]
        self.server.sql(f"CREATE TABLE {path.name} ({', '.join(declarations)}) {self.table_options}")

    def insert(self, path, columns, rows):
        statement = f"INSERT INTO {path.name} VALUES ({', '.join([self.placeholder] * len(columns))})"
        with contextlib.closing(self.server.session()) as session:
            session.cursor().executemany(statement, [[self.parameter(kind, row[name]) for name, kind in columns.items()] for row in rows])

    def source(self, path, columns, rows):
        self.create(path, columns)
        self.insert(path, columns, rows)
        return {self.endpoint: {"url": self.server.url(), "table": path.name, "read_once": True}}

    def capture(self, path):
        return {f"{self.endpoint}_cdc": {"url": self.server.url(), "tables": [path.name]}}

    def output(self, path):
        return {self.endpoint: {"url": self.server.url(), "table": path.name, "create": True}}

    def selection(self, name, _declaration):
        return name

    def read(self, path, _columns):
        types = self.types(path.name)
        rows = self.server.sql(f"SELECT {', '.join(self.selection(*column) for column in types.items())} FROM {path.name}")
        return types, [dict(zip(types, row, strict=True)) for row in rows]


class Postgres(SqlTables):
    name = "PostgreSQL"
    endpoint = "postgres"

    def selection(self, name, declaration):
        """The client would read a JSON null as None."""
        return f"{name}::text" if declaration == "jsonb" else name

    def types(self, table):
        columns = f"pg_attribute WHERE attrelid = '{table}'::regclass AND attnum > 0"
        return dict(self.server.sql(f"SELECT attname, replace(format_type(atttypid, atttypmod), '(6)', '') FROM {columns}"))


class MariaDb(SqlTables):
    name = "MariaDB"
    endpoint = "mysql"
    table_options = "CHARSET utf8mb4"
    zone = dt.timezone(dt.timedelta(hours=5, minutes=45))  # of the server

    def parameter(self, kind, value):
        return value.astimezone(self.zone) if value and kind == "timestamp" else super().parameter(kind, value)

    def selection(self, name, declaration):
        """The server prints only six digits of a float."""
        return {"float": f"{name} + 0e0", "timestamp(6)": f"CONVERT_TZ({name}, '+05:45', '+00:00')"}.get(declaration, name)

    def types(self, table):
        columns = self.server.sql(f"SHOW COLUMNS FROM {table}")
        return {name: re.sub(r"(?<!tiny)int\(\d+\)", "int", kind).replace("json", "longtext") for name, kind, *_ in columns}


class Sqlite(SqlTables):
    name = "SQLite"
    endpoint = "sqlite"
    placeholder = "?"

    def parameter(self, kind, value):
        """SQLite would store a bound NaN as NULL."""
        return "NaN" if value != value else super().parameter(kind, value)

    def types(self, table):
        return dict(self.server.sql(f"SELECT name, lower(type) FROM pragma_table_info('{table}')"))


class ClickHouse:
    """Rows pass in the server's own Parquet, which has exact values."""

    name = "ClickHouse"
    never_null = NESTED

    def __init__(self, server):
        self.server = server

    def post(self, query, body):
        status, _, response = self.server.post("/?" + urllib.parse.urlencode({"database": "mqb", "query": query}), body)
        assert status == 200, response
        return response

    def table(self, path, **options):
        return {"clickhouse": {"url": self.server.url(), "database": "mqb", "table": path.name} | options}

    def source(self, path, columns, rows):
        own = READ[self.name]
        declarations = [f"{name} {own[kind]} {'' if name == 'id' or kind in NESTED else 'NULL'}" for name, kind in columns.items()]
        self.server.sql(f"CREATE TABLE {path.name} ({', '.join(declarations)}) ENGINE = MergeTree ORDER BY id")
        (uuid_name,) = (name for name, kind in columns.items() if kind == "uuid")
        Parquet().source(path, columns | {uuid_name: "string"}, [row | {uuid_name: row[uuid_name] and str(row[uuid_name])} for row in rows])
        self.post(f"INSERT INTO {path.name} FORMAT Parquet", path.read_bytes())
        return self.table(path, cursor_column="id", single_writer=True)

    def output(self, path):
        return self.table(path, create=True)

    def read(self, path, columns):
        declared = self.server.sql(f"SELECT name, type FROM system.columns WHERE table = '{path.name}'")
        types = {name: re.sub(r"Nullable\((\w+(\(.*?\))?)\)", r"\1", kind) for name, kind in declared}
        functions = {"uuid": "toString", "binary": "hex"}
        selections = [f"{functions.get(kind, '')}({name}) AS {name}" for name, kind in columns.items()]
        body = self.post("", f"SELECT {', '.join(selections)} FROM {path.name} FORMAT Parquet".encode())
        rows = pq.read_table(io.BytesIO(body)).to_pylist(maps_as_pydicts="strict")
        for row in rows:
            row.update({name: bytes.fromhex(row[name]) for name, kind in columns.items() if kind == "binary" and row[name] is not None})
        return types, rows
