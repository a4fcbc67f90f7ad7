"""`verify` finds exactly the rows that differ in each kind of SQL target, and `--repair` changes only those."""

import functools
import json
import unittest

import bridge
import databases
import mirror_columns
import mirror_test
import psycopg2
import routes


@functools.cache
def shared(server_type):
    server = unittest.enterModuleContext(server_type())
    server.sql(f"CREATE USER bob {'PASSWORD' if server.dialect == 'postgres' else 'IDENTIFIED BY'} 'hunter2'")
    return server


class Database:
    """A new database on a shared server. The user of a target is no superuser."""

    sql = databases.Sql.sql

    def __init__(self, server_type, name, is_target):
        self.server = shared(server_type)
        self.name = name
        self.is_postgres = self.server.dialect == "postgres"
        grant = f"ALTER DATABASE {name} OWNER TO bob" if self.is_postgres else f"GRANT ALL ON {name}.* TO bob"
        self.server.sql(f"CREATE DATABASE {name}", grant)
        self.address = self.server.url(user="bob:hunter2") if is_target else self.server.url()

    def url(self):
        return f"{self.address.rpartition('/')[0]}/{self.name}"

    def session(self):
        if self.is_postgres:
            link = psycopg2.connect(self.url())
            link.autocommit = True
        else:
            link = self.server.session()
            link.select_db(self.name)
        return link


def rows(count, form):
    return ", ".join(form.format(number) for number in range(1, count + 1))


class Case(routes.Case):
    source_type = mirror_test.Postgres
    target_type = mirror_test.Postgres

    def setUp(self):
        super().setUp()
        self.source = Database(self.source_type, self.name, is_target=False)
        if self.target_type is databases.Sqlite:
            self.target = self.enterContext(databases.Sqlite())
        else:
            self.target = Database(self.target_type, f"{self.name}_copy", is_target=True)
        if self.source.is_postgres:
            self.source.sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active")

    def create(self, name, definition, values):
        self.source.sql(f"CREATE TABLE {name} ({definition})", f"INSERT INTO {name} VALUES {values}")
        if self.source.is_postgres and "PRIMARY KEY" not in definition:
            self.source.sql(f"ALTER TABLE {name} REPLICA IDENTITY FULL")

    def mirror(self, steps=(), **options):
        self.write_mirror(steps, **options)
        self.catch_up()

    def write_mirror(self, steps=(), **options):
        capture = {"url": self.source.url()}
        slot = {"slot_name": self.name, "publication": "mirror", "create_publication": True}
        source = {"postgres_cdc": capture | slot} if self.source.is_postgres else {"mysql_cdc": capture}
        output = {"url": self.target.url(), "table": "${metadata:cdc.table}", "mirror": True, "create": True}
        route = routes.route(source | {"steps": list(steps)}, {"sqlx": output | options}, require=["ordered"])
        self.config = self.write("mirror.json", json.dumps({"routes": {"r": route}}))

    def catch_up(self):
        done = self.bridge("run", self.config, "--drain")
        self.assert_ended(done)

    def verify(self, code, *options):
        done = self.bridge("verify", self.config, "--json", *options)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return {table["table"]: table for table in json.loads(done.stdout)["routes"][0]["tables"]}

    def assert_counts(self, table, **expected):
        self.assertEqual({name: table[name] for name in ("missing", "extra", "different", "kept") if table.get(name)}, expected, table)

    def assert_same(self, *queries):
        for query in queries:
            self.assertCountEqual(self.target.sql(query), self.source.sql(query))


class AnyTypes:
    def test_no_type_gives_a_false_difference_or_hides_one(self):
        values = self.source_type.workload.values
        if self.source.is_postgres:
            self.source.sql(*mirror_columns.POSTGRES_TYPES)
        names = [f"c{number}" for number in range(len(values))]
        columns = ", ".join(f"{name} {declared}" for name, declared in zip(names, values, strict=True))
        edges = [f"({key}, {', '.join(cells[key % len(cells)] for cells in values.values())})" for key in range(27)]
        self.create("keyed", f"id INT PRIMARY KEY, {columns}", ", ".join(edges[:9]))
        self.create("keyless", f"id INT, {columns}", ", ".join(edges[:9]))
        self.mirror(on_invalid_value="replace")
        tables = ("keyed", "keyless")
        self.source.sql(*(f"INSERT INTO {table} VALUES {', '.join(edges[9:18])}" for table in tables))
        self.catch_up()
        self.source.sql(*(f"INSERT INTO {table} VALUES {', '.join(edges[18:])}" for table in tables))
        counts = self.target.sql(f"SELECT {', '.join(f'count({name})' for name in names)} FROM keyed WHERE id = 0")[0]
        for table in tables:
            self.target.sql(f"UPDATE {table} SET {' = NULL, '.join(names)} = NULL WHERE id = 0", f"DELETE FROM {table} WHERE id = 1")
        self.target.sql("INSERT INTO keyless SELECT * FROM keyless WHERE id = 2")
        found = self.verify(3)
        self.assert_counts(found["keyed"], missing=1, different=1)
        self.assert_counts(found["keyless"], missing=2, extra=2)
        self.assertEqual(found["keyed"]["listed"][0]["columns"], [name for name, count in zip(names, counts, strict=True) if count])
        self.verify(0, "--repair")


class AnyTarget(AnyTypes):
    def test_damage_is_listed_and_repaired_and_changes_in_flight_are_not_damage(self):
        self.target.sql("CREATE TABLE t (id INT PRIMARY KEY, v VARCHAR(9) UNIQUE, own INT)", "CREATE TABLE bag (v VARCHAR(9), own INT)")
        self.create("t", "id INT PRIMARY KEY, v VARCHAR(9)", rows(100, "({0}, 'a{0}')"))
        self.create("bag", "v VARCHAR(9)", "('a'), ('a'), ('A'), ('a '), (''), (NULL), ('x'), ('y')")
        self.create("emptied", "id INT PRIMARY KEY", "(1)")
        self.mirror()
        self.target.sql("UPDATE t SET own = id", "UPDATE bag SET own = 1")
        self.source.sql("DELETE FROM t WHERE id = 90", "UPDATE t SET id = 191 WHERE id = 91", "UPDATE t SET v = 'new' WHERE id = 92")
        self.source.sql("DELETE FROM bag WHERE v = 'x'", "UPDATE bag SET v = 'z' WHERE v = 'y'", "TRUNCATE emptied")
        self.assertEqual({name: table["in_flight"] for name, table in self.verify(0).items()}, {"t": 4, "bag": 3, "emptied": 1})

        changed = [(11, "'A11'"), (12, "'a12 '"), (13, "NULL"), (14, "''"), (15, "'a14'"), (14, "'a15'")]
        self.target.sql(*(f"UPDATE t SET v = {value} WHERE id = {key}" for key, value in changed))
        self.target.sql("DELETE FROM t WHERE id <= 10", "INSERT INTO t VALUES (200, 'a1', 0)")
        self.target.sql("DELETE FROM bag WHERE v IS NULL", "INSERT INTO bag VALUES ('a', 1), ('', 1)")
        found = self.verify(3)
        expected = [("missing", key) for key in range(1, 11)] + [("different", key) for key in range(11, 16)] + [("extra", 200)]
        self.assertEqual([(row["what"], row["key"]["id"]) for row in found["t"]["listed"]], expected)
        listed = [(row["what"], row["key"]["v"]) for row in found["bag"]["listed"]]
        self.assertCountEqual(listed, [("missing", None), ("extra", "a"), ("extra", "")])

        self.verify(0, "--repair")
        self.catch_up()
        self.assert_same("SELECT id, v FROM t", "SELECT v FROM bag")
        self.assertEqual(self.target.sql("SELECT count(own) FROM t UNION ALL SELECT count(own) FROM bag"), [(89,), (6,)])

    def test_a_repair_does_not_cascade_into_rows_that_the_source_has(self):
        child = "id INT PRIMARY KEY, p INT, FOREIGN KEY (p) REFERENCES parent (id) ON DELETE CASCADE"
        self.target.sql("CREATE TABLE parent (id INT PRIMARY KEY)", f"CREATE TABLE child ({child})")
        self.create("parent", "id INT PRIMARY KEY", rows(10, "({0})"))
        self.create("child", child, rows(10, "({0}, {0})"))
        self.mirror()
        self.target.sql("INSERT INTO parent VALUES (11)", "INSERT INTO child VALUES (11, 11)", "UPDATE child SET p = 11 WHERE id = 1")
        self.verify(0, "--repair", "--table", "parent")
        self.assert_same("SELECT id FROM parent", "SELECT id FROM child WHERE id <= 10")
        self.target.sql("DELETE FROM child WHERE id = 2", "DELETE FROM parent WHERE id = 2")
        self.verify(0, "--repair", "--table", "child")
        self.verify(0, "--repair")
        self.assert_same("SELECT * FROM parent", "SELECT * FROM child")
        if self.target_type is mirror_test.Postgres:
            keys = self.target.sql("SELECT convalidated, obj_description(oid) FROM pg_constraint WHERE contype = 'f'")
            self.assertEqual(keys, [(True, None)])

    def test_rows_are_matched_by_a_key_that_the_target_has_lost(self):
        self.create("t", "id INT PRIMARY KEY, v INT", rows(10, "({0}, 0)"))
        self.mirror()
        self.target.sql("DROP TABLE t", "CREATE TABLE t (id INT, v INT)", f"INSERT INTO t VALUES {rows(8, '({0}, 0)')}, (9, 1), (11, 0)")
        self.assert_counts(self.verify(3)["t"], missing=1, extra=1, different=1)
        self.target.sql("INSERT INTO t VALUES (1, 0), (NULL, 0)")
        self.assert_counts(self.verify(3)["t"], missing=2, extra=4)
        self.verify(0, "--repair")
        self.assert_same("SELECT * FROM t")

    def test_the_own_columns_survive_a_new_key(self):
        self.create("t", "code INT PRIMARY KEY", rows(10, "({0})"))
        self.mirror()
        self.target.sql("ALTER TABLE t ADD own INT", "UPDATE t SET own = code")
        old_key = "CONSTRAINT t_pkey" if self.source.is_postgres else "PRIMARY KEY"
        self.source.sql(f"ALTER TABLE t DROP {old_key}, ADD id SERIAL PRIMARY KEY")
        self.catch_up()
        self.assertCountEqual(self.target.sql("SELECT id, own FROM t"), self.source.sql("SELECT id, code FROM t"))


class PostgresToPostgres(AnyTarget, Case):
    def test_equal_rows_are_not_written_and_no_work_table_stays(self):
        self.create("t", "id INT PRIMARY KEY, v INT", rows(10, "({0}, 0)"))
        self.mirror()
        self.target.sql("UPDATE t SET v = 1 WHERE id = 1", "CREATE TABLE heir () INHERITS (t)", "INSERT INTO heir VALUES (11, 0)")
        versions = "SELECT id, xmin::text FROM t WHERE id > 1"
        before = self.target.sql(versions)
        self.verify(0, "--repair")
        self.assertCountEqual(self.target.sql(versions), before)
        self.assertEqual(self.target.sql("SELECT tablename FROM pg_tables WHERE tablename LIKE 'mqb_work%'"), [])

    def test_a_missing_table_or_column_is_a_difference(self):
        for name in ("a", "b"):
            self.create(name, "id INT PRIMARY KEY, v INT", "(1, 1)")
        self.mirror()
        self.target.sql("DROP TABLE a", "ALTER TABLE b DROP v")
        found = self.verify(3)
        self.assertIn("has no table", found["a"]["reason"])
        self.assertIn('has no column "v"', found["b"]["reason"])
        self.verify(0, "--repair")
        self.assert_same("SELECT * FROM a", "SELECT * FROM b")

    def test_ignored_deletes_are_kept(self):
        self.create("t", "id INT PRIMARY KEY", rows(10, "({0})"))
        self.mirror(on_delete="ignore")
        self.source.sql("DELETE FROM t WHERE id = 1")
        self.catch_up()
        self.assert_counts(self.verify(0)["t"], kept=1)
        self.target.sql("DELETE FROM t WHERE id = 2")
        self.verify(0, "--repair")
        self.assertEqual(self.target.sql("SELECT count(*) FROM t"), [(10,)])

    def test_only_what_the_steps_produce_is_compared(self):
        self.create("t", "id INT PRIMARY KEY, v INT, secret INT", rows(10, "({0}, {0}, 1)"))
        self.mirror(steps=[{"transform": {"expression": "{id: id, doubled: v * 2}"}}])
        self.target.sql("ALTER TABLE t ADD secret INT DEFAULT 7", "UPDATE t SET doubled = 0 WHERE id = 3")
        self.assertEqual(self.verify(3)["t"]["listed"], [{"what": "different", "key": {"id": 3}, "columns": ["doubled"]}])
        self.verify(0, "--repair")
        self.assertEqual(self.target.sql("SELECT sum(doubled), sum(secret) FROM t"), [(110, 70)])

    def test_hidden_rows_and_several_sources_cannot_be_compared(self):
        self.create("t", "id INT PRIMARY KEY", "(1)")
        self.mirror(repair=False)  # with repair, a table refuses a second source
        self.target.sql("ALTER TABLE t ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY")
        self.assertIn("row-level security", self.verify(1)["t"]["reason"])
        self.target.sql("ALTER TABLE t DISABLE ROW LEVEL SECURITY")
        self.name += "_other"
        self.source = Database(self.source_type, self.name, is_target=False)
        self.create("t", "id INT PRIMARY KEY", "(2)")
        self.mirror(repair=False)
        self.assertEqual(self.verify(1)["t"]["outcome"], "unknown")


class MySqlToMySql(AnyTarget, Case):
    source_type = mirror_test.MySql
    target_type = mirror_test.MySql


class PostgresToSqlite(AnyTarget, Case):
    target_type = databases.Sqlite


class PostgresToMySql(AnyTypes, Case):
    target_type = mirror_test.MySql

    def test_keys_that_the_collation_merges_stop_a_snapshot(self):
        self.target.sql("CREATE TABLE t (id VARCHAR(9) PRIMARY KEY)", "INSERT INTO t VALUES ('b')")
        self.create("t", "id VARCHAR(9) PRIMARY KEY", "('a'), ('A')")
        self.write_mirror()
        done = self.bridge("run", self.config, "--drain")
        self.assertEqual((done.returncode, "differs only in case" in done.stderr), (1, True), done.stderr)

    def test_keys_that_the_collation_merges_are_a_difference(self):
        self.target.sql("CREATE TABLE t (id VARCHAR(9) PRIMARY KEY)")
        self.create("t", "id VARCHAR(9) PRIMARY KEY", "('a')")
        self.mirror()
        self.source.sql("INSERT INTO t VALUES ('A')")
        done = self.bridge("run", self.config, "--drain")
        self.assertEqual((done.returncode, "differs only in case" in done.stderr), (1, True), done.stderr)
        self.assertIn("merges 2 rows", self.verify(3)["t"]["reason"])


class MySqlToPostgres(AnyTarget, Case):
    source_type = mirror_test.MySql


class MySqlToSqlite(AnyTypes, Case):
    source_type = mirror_test.MySql
    target_type = databases.Sqlite


if __name__ == "__main__":
    bridge.main()
