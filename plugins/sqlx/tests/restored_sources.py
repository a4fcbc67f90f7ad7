"""Backups of a mirror's source that can be restored, and a checker that finds rows in a table or among its saved rows."""

import collections
import os
import re
import shutil
import subprocess
import time

import binlog_servers
import bridge
import maintenance_workload
import mirror_test


class Postgres(mirror_test.Postgres):
    """Not the server of any target, which a physical restore would take back too."""


class MySql(binlog_servers.LoggingServer):
    dialect = "mysql"


def run(command, text=None):
    return subprocess.run(command, input=text, stdout=subprocess.PIPE, text=True, check=True, timeout=bridge.PATIENCE).stdout


class Dump:
    def __init__(self, database):
        self.database = database
        self.login = ["--no-defaults", "-h127.0.0.1", f"-P{database.server.port}", "-uroot", database.name]
        self.second = int(time.time())
        if database.is_postgres:
            program = os.path.join(database.server.programs, "pg_dump")  # an older one refuses the server
            self.text = run([program, database.url()])
        else:
            self.text = run(["mariadb-dump", *self.login])

    def restore(self, recreates_database=True):
        """A replication slot must be dropped first."""
        if not self.database.is_postgres:
            time.sleep(max(0, self.second + 1.1 - time.time()))  # MySQL records the creation of a table in whole seconds
        if recreates_database:
            self.database.server.sql(f"DROP DATABASE {self.database.name}", f"CREATE DATABASE {self.database.name}")
        psql = ["psql", "-Xq", "-vON_ERROR_STOP=1", self.database.url()]
        run(psql if self.database.is_postgres else ["mariadb", *self.login], self.text)


class FileCopy:
    def __init__(self, database, folder):
        self.server = database.server
        self.data = self.server.folder / "private/data"
        self.copy = folder / "backup"
        with self.server.down():
            run(["cp", "-a", self.data, self.copy])

    def restore(self):
        with self.server.down():
            shutil.rmtree(self.data)
            run(["mv", self.copy, self.data])


def table_names(database):
    if "sqlite" in database.url():
        return [name for (name,) in database.sql("SELECT name FROM sqlite_master WHERE type = 'table'")]
    schema = "current_schema()" if database.is_postgres else "database()"
    return [name for (name,) in database.sql(f"SELECT table_name FROM information_schema.tables WHERE table_schema = {schema}")]


def saved_tables(target, table):
    return sorted(name for name in table_names(target) if re.fullmatch(rf"mqb_saved_{table}_\d{{14}}_\w{{4}}", name))


def projected(names, rows, wanted):
    result = collections.Counter()
    for row, count in rows.items():
        result[tuple(row[names.index(name)] for name in wanted)] += count
    return result


def rows_only_in_target(source, target):
    """By table: its columns, the rows that the source lacks or has with other values, and the saved tables that it has so far."""
    found = {}
    in_source = table_names(source)
    for table in table_names(target):
        if table.startswith("mqb_"):
            continue
        names, rows = maintenance_workload.read_table(target, table)
        source_names, source_rows = maintenance_workload.read_table(source, table) if table in in_source else (names, collections.Counter())
        shared = [name for name in names if name in source_names]
        unmatched = projected(source_names, source_rows, shared)
        own = collections.Counter()
        for row in rows.elements():
            values = tuple(row[names.index(name)] for name in shared)
            unmatched[values] -= 1
            if unmatched[values] < 0:
                own[row] += 1
        found[table] = names, own, saved_tables(target, table)
    return found


def lost_rows(target, expected):
    """Of the result of rows_only_in_target, those that are neither in their table nor have been saved since."""
    lost = {}
    for table, (names, rows, earlier) in expected.items():
        missing = rows.copy()
        for place in {table, *saved_tables(target, table)}.difference(earlier):
            missing -= projected(*maintenance_workload.read_table(target, place), names)
        if missing:
            lost[table] = names, list(missing)
    return lost
