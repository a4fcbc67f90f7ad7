"""Tables of PostgreSQL, through psycopg2."""

import contextlib
import signal

import databases
import servers
import sql_tables
from endpoint import FIRST_PASSWORD


@contextlib.contextmanager
def serve(link):
    kind = databases.Postgres18 if servers.CURRENT else databases.Postgres
    with kind(front=link.port) as server:
        server.sql(
            f"CREATE USER bob SUPERUSER PASSWORD '{FIRST_PASSWORD}'",
            "CREATE FUNCTION no_space() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END'",
        )
        yield server


class Dialect:
    failure_needs_witness = True
    serial = "BIGSERIAL PRIMARY KEY"
    timestamp = "TIMESTAMPTZ"
    stop_signal = signal.SIGINT
    sensitive_columns = {
        "span": ("INTERVAL DEFAULT '-1 day -2 hours'", "-1 2:00:00"),
        "moment": ("TIMESTAMPTZ DEFAULT '2026-03-04 01:00Z'", "2026-03-04 01:00:00"),
        "days": ("DATE[] DEFAULT '{2026-03-04,NULL}'", "{2026-03-04,NULL}"),
        "ratio": ("FLOAT8 DEFAULT 0.30000000000000004", 0.1 + 0.2),
        "bytes": (r"BYTEA DEFAULT '\x00ff'", "AP8="),
        "word": (r"TEXT DEFAULT 'ü€\n'", r"ü€\n"),
    }

    def unusual_session(self):
        settings = """IntervalStyle=sql_standard DateStyle='SQL,DMY' TimeZone='Asia/Kathmandu' extra_float_digits=-3 bytea_output=escape
            client_encoding=LATIN1 standard_conforming_strings=off array_nulls=off"""
        self.server.sql(*(f"ALTER USER bob SET {setting}" for setting in settings.split()))
        self.cell.addCleanup(self.server.sql, "ALTER USER bob RESET ALL")

    @contextlib.contextmanager
    def full(self):
        self.server.sql(f"CREATE TRIGGER no_space BEFORE INSERT ON {self.name} EXECUTE FUNCTION no_space()")
        yield
        self.server.sql(f"DROP TRIGGER no_space ON {self.name}")

    def fail_one(self, number):
        trigger = f"CREATE TRIGGER one BEFORE INSERT ON {self.name} FOR EACH ROW WHEN (NEW.n = {number})"
        self.server.sql(trigger + " EXECUTE FUNCTION no_space()")

    def set_password(self, password):
        self.server.sql(f"ALTER USER bob PASSWORD '{password}'")

    def negotiate_tls(self, client, server):
        client.recv(8)  # SSLRequest
        client.sendall(b"S")


class Queue(Dialect, sql_tables.Queue):
    pass


class Cursor(Dialect, sql_tables.Cursor):
    pass


class UpsertByMessage(Dialect, sql_tables.UpsertByMessage):
    pass


class UpsertByKey(Dialect, sql_tables.UpsertByKey):
    def fail_one(self, number):
        """For every row, this error would stop the route."""
        self.refuses_failing = True
        self.server.sql(
            f"CREATE FUNCTION {self.name}() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE insufficient_privilege; END'",
            f"CREATE TRIGGER one BEFORE INSERT ON {self.name} FOR EACH ROW WHEN (NEW.n = {number}) EXECUTE FUNCTION {self.name}()",
        )


class Unordered(Dialect, sql_tables.Table):
    output_row = 'sqlx: {url: "postgres://p/d", table: t, keep_order: false}'
    holds_behind_failure = False

    def output(self):
        return self.table(keep_order=False)


class BulkCopy(Dialect, sql_tables.Table):
    output_row = Queue.output_row

    def output(self):
        return self.table(bulk_copy=True)


class Pooled(Dialect, sql_tables.Pooled):
    is_main = True
