"""Seeded writes, migrations and damage for a mirror, and a checker that reads both databases with their own clients."""

import collections
import contextlib

import mirror_workload
import psycopg2
import pymysql

KEYS = 120


def read_table(server, table, columns="*"):
    """The names of the columns, and the multiset of the rows."""
    with contextlib.closing(server.session()) as session:
        cursor = session.cursor()
        cursor.execute(f"SELECT {columns} FROM {table}")
        return [column[0] for column in cursor.description], collections.Counter(map(tuple, cursor.fetchall()))


def differences(source, target, tables):
    """By table: some missing and some extra rows. The target may keep columns that the source has dropped."""
    found = {}
    for table in tables:
        names, expected = read_table(source, table)
        _, actual = read_table(target, table, ", ".join(names))
        if expected != actual:
            found[table] = {"columns": names, "missing": list(expected - actual)[:3], "extra": list(actual - expected)[:3]}
    return found


class Maintenance:
    """`tables` maps each table to its integer columns, of which the first identifies a row. Every table also has the text `note`."""

    def __init__(self, cursor, is_postgres, generator):
        self.cursor = cursor
        self.is_postgres = is_postgres
        self.random = generator
        self.history = []
        self.tables = {"parents": ["id", "n"], "children": ["id", "parent"], "keyless": ["id", "n"], "events": ["id", "n"]}
        self.migrated = []
        self.partitions = [0, 1, 2]
        self.names = 0

    def run(self, *statements):
        for statement in statements:
            self.history.append(statement[:160])
            self.cursor.execute(statement)

    def new_name(self, prefix):
        self.names += 1
        return f"{prefix}{self.names}"

    def populate(self):
        reference = f"FOREIGN KEY (parent) REFERENCES parents (id) {mirror_workload.CASCADE}"
        events = "CREATE TABLE events (id INT PRIMARY KEY, n INT, note TEXT) PARTITION BY RANGE (id)"
        self.run(
            "CREATE TABLE parents (id INT PRIMARY KEY, n INT, note TEXT)",
            f"CREATE TABLE children (id INT PRIMARY KEY, parent INT, note TEXT, {reference})",
            "CREATE TABLE keyless (id INT, n INT, note TEXT)",
        )
        if self.is_postgres:
            self.run("ALTER TABLE keyless REPLICA IDENTITY FULL", events)
            self.run(*(f"CREATE TABLE p{number} PARTITION OF events {self.bounds(number)}" for number in self.partitions))
        else:
            self.run(f"{events} ({', '.join(map(self.bounds, self.partitions))})")
        for table in [*self.tables, "keyless"]:
            self.fill(table)
        self.create_table()
        self.create_table()

    def bounds(self, partition):
        if self.is_postgres:
            return f"FOR VALUES FROM ({partition * KEYS}) TO ({(partition + 1) * KEYS})"
        return f"PARTITION p{partition} VALUES LESS THAN ({(partition + 1) * KEYS})"

    def keys(self, table):
        return range(self.partitions[0] * KEYS, (self.partitions[-1] + 1) * KEYS) if table == "events" else range(KEYS)

    def insertion(self, table, keys, into=None):
        columns = self.tables[table]
        rows = ", ".join(f"({', '.join([str(key)] * len(columns))}, {self.note()})" for key in keys)
        return f"INSERT INTO {into or table} ({', '.join(columns)}, note) VALUES {rows}"

    def note(self):
        return self.random.choice(["NULL", "''", "'a'", "'A'", "'a '", "'é'"])

    def fill(self, table, step=2):
        self.run(self.insertion(table, self.keys(table)[::step]))

    def row_change(self):
        table = self.random.choice(list(self.tables))
        identifier, *others = self.tables[table]
        key, other = self.random.sample(self.keys(table), 2)
        statements = [
            self.insertion(table, [key]),
            f"UPDATE {table} SET {self.random.choice(others)} = {other} WHERE {identifier} BETWEEN {key} AND {key + 3}",
            f"UPDATE {table} SET note = {self.note()} WHERE {identifier} = {key}",
            f"UPDATE {table} SET {identifier} = {other} WHERE {identifier} = {key}",
            f"DELETE FROM {table} WHERE {identifier} = {key}",
        ]
        return self.random.choice(statements)

    def write(self):
        for _ in range(self.random.randint(1, 12)):
            self.cursor.execute("SAVEPOINT s")
            try:
                self.run(self.row_change())
            except (psycopg2.Error, pymysql.Error) as error:
                if not mirror_workload.violates_constraint(error):
                    raise
                if self.is_postgres:
                    self.cursor.execute("ROLLBACK TO SAVEPOINT s")

    def damage(self, target):
        """The table or the column may not have arrived yet."""
        for _ in range(6):
            statement = self.row_change()
            self.history.append(f"target: {statement}")
            with contextlib.suppress(psycopg2.Error, pymysql.Error):
                target.sql(statement)

    def create_table(self, table=None):
        table = table or self.new_name("t")
        self.tables[table] = ["id", "n"]
        self.migrated = sorted({*self.migrated, table})
        self.run(f"DROP TABLE IF EXISTS {table}", f"CREATE TABLE {table} (id INT NOT NULL, n INT, note TEXT)")
        self.run(f"ALTER TABLE {table} ADD PRIMARY KEY (id)")
        if self.random.random() < 0.8:
            self.fill(table, self.random.choice([2, 3, 7]))

    def add_table(self, _table):
        self.create_table()

    def add_column(self, table):
        column = self.new_name("c")
        self.run(f"ALTER TABLE {table} ADD {column} INT {self.random.choice(['', 'DEFAULT 5', 'NOT NULL DEFAULT 7'])}")
        self.tables[table].append(column)

    def rename_column(self, table):
        columns = self.tables[table]
        index = self.random.randrange(len(columns))
        name = self.new_name("c")
        self.run(f"ALTER TABLE {table} RENAME COLUMN {columns[index]} TO {name}")
        columns[index] = name

    def drop_column(self, table):
        columns = self.tables[table]
        self.run(f"ALTER TABLE {table} DROP COLUMN {columns[-1]}")
        if len(columns) == 2 or self.random.random() < 0.3:
            self.run(f"ALTER TABLE {table} ADD {columns[-1]} INT")
        else:
            columns.pop()

    def widen_column(self, table):
        column = self.tables[table][-1]
        change = f"ALTER {column} TYPE BIGINT USING {column} + 1" if self.is_postgres else f"MODIFY {column} BIGINT"
        self.run(f"ALTER TABLE {table} {change}")

    def replace_table(self, table):
        successor = self.new_name("next")
        self.run(f"CREATE TABLE {successor} (LIKE {table} {'INCLUDING ALL' if self.is_postgres else ''})")
        self.run(f"INSERT INTO {successor} SELECT * FROM {table} WHERE mod({self.tables[table][0]}, 5) <> {self.random.randrange(5)}")
        self.run(f"DROP TABLE {table}", f"ALTER TABLE {successor} RENAME TO {table}")

    def truncate(self, table):
        self.run(f"TRUNCATE TABLE {table}")
        self.fill(table, 3)

    def rotate_partitions(self, _table):
        oldest = self.partitions.pop(0)
        newest = self.partitions[-1] + 1
        self.partitions.append(newest)
        keys = self.keys("events")[-KEYS::4]
        if self.is_postgres:
            self.run(f"CREATE TABLE p{newest} (LIKE events INCLUDING ALL)", self.insertion("events", keys, f"p{newest}"))
            self.run(f"ALTER TABLE events ATTACH PARTITION p{newest} {self.bounds(newest)}", f"DROP TABLE p{oldest}")
        else:
            self.run(f"ALTER TABLE events ADD PARTITION ({self.bounds(newest)})", self.insertion("events", keys))
            self.run(f"ALTER TABLE events DROP PARTITION p{oldest}")

    def transaction(self):
        """MySQL also commits at each migration."""
        column_migrations = [self.add_column, self.rename_column, self.drop_column, self.widen_column]
        table_migrations = [self.create_table, self.add_table, self.replace_table, self.truncate, self.rotate_partitions]
        self.run("BEGIN")
        for _ in range(self.random.randint(1, 4)):
            if self.random.random() < 0.3:
                migration = self.random.choice(column_migrations + table_migrations)
                migration(self.random.choice(self.migrated))
            else:
                self.write()
        self.run("COMMIT")
