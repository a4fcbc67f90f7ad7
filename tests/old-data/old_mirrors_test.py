"""Samples of the table states that a mirror keeps in its target. The source is MariaDB, where the same statements get the same GTIDs."""

import contextlib
import re
import sqlite3
import unittest

import binlog_servers
import bridge
import clickhouse_server
import databases
import samples
from old_databases_test import dump_postgres

TABLE = {"table": "${metadata:cdc.table}", "mirror": True, "create": True}


def setUpModule():
    TableStates.source = unittest.enterModuleContext(binlog_servers.LoggingServer())


class TableStates:
    """`dump` returns the statements that `load` runs to create the target again."""

    def change_source(self, *statements):
        self.source.sql("SET timestamp = 1700000000", *statements)

    def source_address(self):
        """The capture and the mirror recognize the server by it."""
        return self.source.sql("SELECT concat(@@hostname, ':', @@port)")[0][0]

    def call(self, command, *options, code=0):
        done = self.bridge(command, "route.json", *options)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def until_tables_are(self, running, **states):
        def current():
            return {table["table"]: table["state"] for table in self.status(running, "orders").get("tables", [])}

        self.until(lambda: running.wait_a_moment() and current() == states)

    def prepare_source(self):
        self.source.sql("DROP DATABASE mqb", "CREATE DATABASE mqb", "RESET MASTER")
        for table in ("equal", "damaged"):
            self.change_source(f"CREATE TABLE {table} (id INT PRIMARY KEY)", f"INSERT INTO {table} VALUES (1), (2), (3)")
        self.define({"mysql_cdc": {"url": self.source.url()}}, self.output())

    def load_sample(self, sample):
        self.load(statement.replace(sample["address"], self.source_address()) for statement in sample["statements"])
        self.replace_in_state("positions.json", sample["address"], self.source_address())

    def test_table_states(self):
        """A comparison has found a row missing in one table, which therefore stays in doubt. The other is not copied again."""
        self.prepare_source()

        def write():
            self.call("run", "--drain")
            self.remove_row("damaged", 3)
            self.call("verify", code=3)
            self.call("run", "--drain")
            return {"address": self.source_address(), "statements": self.dump()}

        self.load_sample(self.restore(write))
        self.change_source("INSERT INTO equal VALUES (4)")
        running = self.start("run", "route.json")
        running.state = "state"
        self.until(lambda: running.wait_a_moment() and self.ids("equal") == [1, 2, 3, 4])
        self.until_tables_are(running, equal="in_step", damaged="in_doubt")
        self.stop(running)
        self.assertEqual((running.ledgers()["orders"]["delivered"], self.ids("damaged")), (1, [1, 2]), running.text)
        self.call("verify", "--repair")
        self.assertEqual(self.ids("damaged"), [1, 2, 3])


class SqliteTarget(TableStates, samples.Case):
    def output(self):
        return {"sqlx": {"url": "sqlite://data.db"} | TABLE}

    def remove_row(self, table, key):
        self.sqlite(f"DELETE FROM {table} WHERE id = {key}")

    def ids(self, table):
        return [key for (key,) in self.sqlite(f"SELECT id FROM {table} ORDER BY id")]

    def dump(self):
        with contextlib.closing(sqlite3.connect(self.folder / "data.db")) as database:
            statements = list(database.iterdump())
        (self.folder / "data.db").unlink()
        return statements

    def load(self, statements):
        self.sqlite("".join(statements))


class SavedRows(SqliteTarget):
    test_table_states = None

    def test_saved_rows(self):
        """A repair has removed a row that only the target had. `verify` still gives the statement that puts it back."""
        self.prepare_source()

        def write():
            self.call("run", "--drain")
            self.sqlite("INSERT INTO damaged (id) VALUES (9)")
            self.call("verify", "--repair")
            return {"address": self.source_address(), "statements": self.dump()}

        self.load_sample(self.restore(write))
        self.assertEqual(self.ids("damaged"), [1, 2, 3])
        self.sqlite(re.search(r"to put them back.*?: (.*?);?\n", self.call("verify"))[1])
        self.assertEqual(self.ids("damaged"), [1, 2, 3, 9])


class ServerTarget(TableStates):
    def setUp(self):
        super().setUp()
        self.target = self.enterContext(self.kind())

    def remove_row(self, table, key):
        self.target.sql(f"DELETE FROM {table} WHERE id = {key}")

    def load(self, statements):
        for statement in statements:
            self.target.sql(statement)


class PostgresTarget(ServerTarget, samples.Case):
    kind = databases.Postgres

    def output(self):
        return {"sqlx": {"url": self.target.url()} | TABLE}

    def ids(self, table):
        return [key for (key,) in self.target.sql(f"SELECT id FROM {table} ORDER BY id")]

    def dump(self):
        return dump_postgres(self.target)


class ClickHouseTarget(ServerTarget, samples.Case):
    kind = clickhouse_server.ClickHouse

    def output(self):
        return {"clickhouse": {"url": self.target.url(), "database": "mqb"} | TABLE}

    def ids(self, table):
        return [key for (key,) in self.target.sql(f"SELECT id FROM {table} FINAL ORDER BY id")]

    def dump(self):
        statements = []
        for table, definition in self.target.sql("SELECT name, create_table_query FROM system.tables WHERE database = 'mqb'"):
            _, _, rows = self.target.post("/", f"SELECT * FROM mqb.`{table}` FORMAT JSONEachRow".encode())
            statements += [definition, f"INSERT INTO `{table}` FORMAT JSONEachRow {rows.decode()}"]
        return statements


if __name__ == "__main__":
    bridge.main()
