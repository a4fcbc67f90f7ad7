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
    serial = "BIGSERIAL PRIMARY KEY"
    timestamp = "TIMESTAMPTZ"
    stop_signal = signal.SIGINT

    @contextlib.contextmanager
    def full(self):
        self.server.sql(f"CREATE TRIGGER no_space BEFORE INSERT ON {self.name} EXECUTE FUNCTION no_space()")
        yield
        self.server.sql(f"DROP TRIGGER no_space ON {self.name}")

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
    pass


class BulkCopy(Dialect, sql_tables.Table):
    output_row = Queue.output_row

    def output(self):
        return self.table(columns="auto", bulk_copy=True)
