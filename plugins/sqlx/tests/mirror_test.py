"""A mirror ends equal to its source after a random workload, kills of the bridge and restarts of both servers."""

import contextlib
import json
import os
import random
import re
import subprocess
import unittest
from unittest import mock

import bridge
import databases
import mirror_columns
import mirror_workload
import psycopg2
import pymysql
import routes
import servers
from routes import LONG

SEED = int(os.environ.get("MQB_SEED", random.randrange(1 << 32) if LONG else 1))
ROWS, SNAPSHOT_KILLS, STREAM_KILLS, RESTARTS = (6000, 6, 14, 3) if LONG else (600, 2, 2, 0)


class Postgres(databases.Postgres18 if servers.CURRENT else databases.Postgres):
    workload = mirror_workload.PostgresWorkload
    dialect = "postgres"

    def __init__(self):
        settings = "timezone='Asia/Kathmandu' datestyle='SQL,DMY' intervalstyle=sql_standard bytea_output=escape extra_float_digits=-3"
        super().__init__(settings.replace(" ", "\n"))

    def capture(self, **options):
        return {"postgres_cdc": {"url": self.url(), "slot_name": "mirror", "publication": "mirror", "create_publication": True} | options}

    def client(self, query):
        settings = "SET timezone = UTC; SET extra_float_digits = 3; SET intervalstyle = postgres; SET datestyle = ISO"
        settings += "; SET bytea_output = hex"
        return ["psql", "-Xq", self.url(), "-c", settings, "-c", f"COPY ({query}) TO STDOUT"]


class MySql(databases.MySql if servers.CURRENT else databases.MariaDb):
    workload = mirror_workload.MySqlWorkload
    dialect = "mysql"

    def __init__(self):
        binlog = "--log-bin=HOME/data/bin --binlog-format=ROW --binlog-row-metadata=FULL --server-id=1 --sync-binlog=1"
        gtids = "--gtid-mode=ON --enforce-gtid-consistency" if servers.CURRENT else ""
        characters = "--character-set-server=utf8mb4 --collation-server=utf8mb4_general_ci"
        sessions = "--default-time-zone=+05:45 --sql-mode=ANSI_QUOTES,NO_BACKSLASH_ESCAPES"
        super().__init__(f"{binlog} {gtids} {characters} {sessions}")

    def capture(self, **options):
        return {"mysql_cdc": {"url": self.url()} | options}

    def client(self, query):
        script = f"SET time_zone = '+00:00'; {query}"
        return ["mariadb", "--no-defaults", "-BN", "-h127.0.0.1", f"-P{self.port}", "-uroot", "mqb", "-e", script]


def printed_rows(server, table, expressions):
    command = server.client(f'SELECT {", ".join(expressions)} FROM "{table}"')
    output = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True, timeout=bridge.PATIENCE).stdout
    return {tuple(line.split("\t")) for line in output.splitlines()}


def rows_from_postgres(server, table, columns):
    return printed_rows(server, table, [f'"{column}"' for column in columns])


def rows_from_mysql(server, table, columns):
    forms = [mirror_columns.MYSQL.get(declared, [mirror_columns.TEXT])[0] for declared in columns.values()]
    return comparable_rows(server, table, columns, forms)


def form_on_mysql(declared):
    """For a type of PostgreSQL. The values that MySQL lacks are expected as NULL."""
    if declared == "date" or declared.startswith("timestamp"):
        return mirror_columns.INSTANT._replace(
            postgres="CASE WHEN {0} BETWEEN '0001-01-01' AND '9999-12-31' THEN to_char({0}, 'YYYYMMDDHH24MISSUS') END"
        )
    real = "nullif({}, 'Infinity')::float8"
    if not servers.CURRENT:
        real += " + 0"  # MariaDB has no negative zero; MySQL keeps it
    forms = {
        ("real",): mirror_columns.FLOAT._replace(postgres=real),
        ("double precision",): mirror_columns.DOUBLE._replace(postgres="nullif({}, 'NaN')"),
        ("boolean", "bit(1)", "bit(10)"): mirror_columns.BIT,
        ("bytea", "picture"): mirror_columns.BYTES,
        ("json", "jsonb"): mirror_columns.JSON,
        ("time",): mirror_columns.DURATION,
    }
    printed = "CASE WHEN {0}::text IS NOT NULL THEN encode(convert_to(concat({0}), 'UTF8'), 'hex') END"
    return next((form for types, form in forms.items() if declared in types), mirror_columns.TEXT._replace(postgres=printed))


def rows_for_mysql(server, table, columns):
    return comparable_rows(server, table, columns, list(map(form_on_mysql, columns.values())))


def comparable_rows(server, table, columns, forms):
    expressions = [getattr(form, server.dialect).format(f'"{column}"') for column, form in zip(columns, forms, strict=True)]
    return {
        tuple(None if text in ("NULL", r"\N") else form.parse(text) for form, text in zip(forms, row, strict=True))
        for row in printed_rows(server, table, expressions)
    }


class Mirror(routes.Case):
    def prepare_servers(self, source_type, target_type, is_empty):
        self.random = random.Random(SEED)
        print(f"MQB_SEED={SEED}", flush=True)
        self.source = self.enterContext(source_type())
        self.target = self.enterContext(target_type())
        if source_type is Postgres:
            self.source.sql(*mirror_columns.POSTGRES_TYPES)
        if source_type is target_type is Postgres:
            self.target.sql(*mirror_columns.POSTGRES_TYPES)
        if not is_empty:
            with contextlib.closing(self.target.session()) as session:
                mirror_workload.create_related_tables(session.cursor())
        self.workload = source_type.workload(self.source, self.random, ROWS)
        self.workload.populate()
        self.initial_snapshot = self.random.choice(["before_changes", "beside_changes"])

    def start_bridge(self, *options, steps=()):
        source = self.source.capture(initial_snapshot=self.initial_snapshot)
        source["steps"] = steps
        target = self.target.table("${metadata:cdc.table}", mirror=True, create=True, **self.output_options)
        route = routes.route(source, target, require=["effectively_once", "ordered"], batch_size=50, reconnect_interval="200ms")
        self.running = self.start("run", self.write("mirror.json", json.dumps({"routes": {"r": route}})), *options)

    def mirrored_count(self, table, condition="true"):
        self.running.wait_a_moment()
        try:
            return self.target.sql(f'SELECT count(*) FROM "{table}" WHERE {condition}')[0][0]
        except (psycopg2.errors.UndefinedTable, pymysql.ProgrammingError):
            return 0

    def snapshot_progress(self):
        return sum(map(self.mirrored_count, self.workload.tables)) / (7 * ROWS)

    def kill_during_the_snapshot(self):
        def has_copied(share):
            self.workload.run(2)
            return self.snapshot_progress() >= share

        early_kills = 0
        for kill in range(SNAPSHOT_KILLS):
            self.start_bridge(steps=[{"limiter": {"messages_per_second": 3000}}])
            share = 0.8 * (kill + self.random.random()) / SNAPSHOT_KILLS
            self.until(lambda share=share: has_copied(share))
            early_kills += self.snapshot_progress() < 0.9
            self.running.close()
            self.workload.run(10)
        if LONG:  # a short snapshot can end between two polls on a busy machine
            self.assertGreaterEqual(early_kills, 3)

    def interrupt_the_stream(self):
        victims = [None] * STREAM_KILLS + [self.source, self.target, self.source][:RESTARTS]
        self.random.shuffle(victims)
        self.start_bridge()
        for number, victim in enumerate(victims, 1):
            self.workload.run(20)
            self.source.sql(f"INSERT INTO archive VALUES (-{number})")
            self.until(lambda number=number: self.mirrored_count("archive", f"id = -{number}"))
            if number % 2:
                self.workload.add_column()
            else:
                self.workload.add_table()
            self.workload.run(self.random.randint(1, 60))
            if victim:
                victim.stop(*self.random.choice([[], ["kill"]]))
                victim.start()
            else:
                self.running.close()
                self.workload.run(20)
                self.start_bridge()
        self.running.close()

    def assert_equal_tables(self, read_rows):
        for table, columns in self.workload.tables.items():
            expected = read_rows(self.source, table, columns)
            actual = read_rows(self.target, table, columns)
            self.assertTrue(expected, table)
            missing = sorted(expected - actual, key=str)
            extra = sorted(actual - expected, key=str)
            if missing and extra:
                cells = zip(columns.values(), missing[0], extra[0], strict=True)
                self.fail(f"{table}, key {missing[0][0]}: {[cell for cell in cells if cell[1] != cell[2]]!s:.2000}")
            self.assertFalse(missing[:3] or extra[:3], f"{table}: {len(missing)} missing, {len(extra)} extra")

    def mirror(self, source_type, target_type, read_rows, is_empty=False, **output_options):
        self.output_options = output_options
        self.prepare_servers(source_type, target_type, is_empty)
        self.kill_during_the_snapshot()
        self.interrupt_the_stream()
        self.start_bridge("--drain")
        self.assert_ended(self.running)
        self.assertEqual(json.loads(self.bridge("dlq", "list", "--json").stdout), [])
        self.assert_equal_tables(read_rows)

    def test_postgres_to_postgres(self):
        self.mirror(Postgres, Postgres, rows_from_postgres)

    def test_mysql_to_mysql(self):
        self.mirror(MySql, MySql, rows_from_mysql)

    def test_mysql_to_postgres(self):
        self.mirror(MySql, Postgres, rows_from_mysql)

    @unittest.skipUnless(LONG, "runs with MQB_LONG=1")
    def test_mysql_to_empty_mysql(self):
        self.mirror(MySql, MySql, rows_from_mysql, is_empty=True)

    @unittest.skipUnless(LONG, "runs with MQB_LONG=1")
    def test_mysql_to_empty_postgres(self):
        self.mirror(MySql, Postgres, rows_from_mysql, is_empty=True)

    def test_postgres_to_empty_mysql(self):
        self.mirror(Postgres, MySql, rows_for_mysql, is_empty=True, on_invalid_value="replace")


class Guide(routes.Case):
    def follow(self, source_type, route_file):
        source = self.enterContext(source_type())
        target = self.enterContext(databases.Sqlite())
        self.enterContext(mock.patch.dict(os.environ, SOURCE_URL=source.url(), TARGET_URL=target.url()))
        self.write("mirror.yaml", route_file)
        source.sql("CREATE TABLE orders (id INT PRIMARY KEY, total INT)")
        for statement in ("INSERT INTO orders VALUES (1, 10), (2, 20)", "UPDATE orders SET id = 3 WHERE id = 2"):
            source.sql(statement)
            for command, option in (("check", "--connect"), ("run", "--drain")):
                result = self.bridge(command, "mirror.yaml", option)
                self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        self.assertEqual(target.sql("SELECT * FROM orders ORDER BY id"), [(1, 10), (3, 20)])

    def test_both_route_files_mirror_a_table(self):
        page = (servers.HERE / "../../docs/tasks/mirror-a-database.md").read_text()
        route_file, mysql_input = re.findall(r"```yaml\n(.*?)```", page.partition("\n## What is copied\n")[0], re.S)
        self.follow(Postgres, route_file)
        self.follow(MySql, re.sub(r"    input:.*(?=    output:)", mysql_input, route_file, flags=re.S))


if __name__ == "__main__":
    bridge.PATIENCE *= 4 if LONG else 1
    bridge.main()
