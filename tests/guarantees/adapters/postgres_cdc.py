"""Change capture from PostgreSQL, through psycopg2."""

import contextlib

import psycopg2
import sql_tables

from adapters import postgres

serve = postgres.serve


class Capture(postgres.Dialect, sql_tables.Table):
    input_row = 'postgres_cdc: {url: "postgres://p/d", publication: p}'
    is_main = True
    stops_at_gap = "on_gap|mqbridge checkpoint"

    def create(self):
        super().create()
        self.server.sql(f"CREATE PUBLICATION {self.name} FOR TABLE {self.name}")

    def input(self):
        return {"postgres_cdc": {"url": self.server.url(user="bob"), "publication": self.name, "slot_name": self.name} | self.login()}

    def expire(self):
        """The server invalidates a slot that retains more WAL than its limit."""

        def is_slot_lost():
            self.server.sql("SELECT pg_logical_emit_message(false, 'test', '')", "SELECT pg_switch_wal()", "CHECKPOINT")
            return self.server.sql(f"SELECT 1 FROM pg_replication_slots WHERE slot_name = '{self.name}' AND wal_status = 'lost'")

        self.server.sql("ALTER SYSTEM SET max_slot_wal_keep_size = 0", "SELECT pg_reload_conf()")
        self.cell.addCleanup(self.server.sql, "ALTER SYSTEM RESET max_slot_wal_keep_size", "SELECT pg_reload_conf()")
        self.cell.until(is_slot_lost)

    def recreate(self):
        """Drops the slot, as a major upgrade does."""

        def drop_slot():
            self.server.sql(f"SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE slot_name = '{self.name}'")
            with contextlib.suppress(psycopg2.errors.ObjectInUse):
                return self.server.sql(f"SELECT pg_drop_replication_slot('{self.name}')")

        with self.stalled():
            self.cell.until(drop_slot)
