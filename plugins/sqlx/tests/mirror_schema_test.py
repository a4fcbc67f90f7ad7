"""A mirror's tables follow the source's catalog, and `check` and the cut-over compare them with it."""

import concurrent.futures
import json
import unittest

import bridge
import databases
import mysql_migration
import routes
import servers
from mirror_test import MySql, Postgres


def setUpModule():
    Mirror.postgres = unittest.enterModuleContext(Postgres())
    Mirror.mysql = unittest.enterModuleContext(MySql())


class Mirror(routes.Case):
    """Each test has its own schema in the source. In the target, its tables have that name as a prefix, which is `@` in statements."""

    postgres = mysql = source = target = None

    def setUp(self):
        super().setUp()
        self.source.sql(f"CREATE SCHEMA {self.name}")
        self.options = {}
        self.steps = []
        if self.source is self.postgres:
            self.source.sql(f"CREATE PUBLICATION {self.name} FOR TABLES IN SCHEMA {self.name}")
            self.addCleanup(self.source.sql, "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active")

    def sql(self, *statements):
        selection = "SET search_path =" if self.source is self.postgres else "USE"
        return self.source.sql(f"{selection} {self.name}", *statements)

    def copy(self, *statements):
        return self.target.sql(*(statement.replace("@", f"{self.name}_") for statement in statements))

    def command(self, name, *flags, code=0):
        if self.source is self.postgres:
            capture = {"postgres_cdc": {"url": self.source.url(), "publication": self.name}}
        else:
            capture = self.source.capture(tables=[f"{self.name}.*"])
        output = self.target.table(self.name + "_${metadata:cdc.table}", **{"mirror": True, "create": True} | self.options)
        route = {"input": capture, "steps": self.steps, "output": output}
        done = self.bridge(name, self.write("mirror.json", json.dumps({"routes": {self.name: route}})), *flags)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def migrate(self, *statements):
        self.sql(*statements)
        self.log = self.command("run", "--drain")

    def assert_rows(self, query, *expected):
        self.assertCountEqual(self.copy(query), expected, self.log)


class EachTarget:
    def test_tables_and_columns_follow_without_rows(self):
        self.options = {"drop_columns": True, "drop_tables": True}
        self.migrate(
            "CREATE TABLE unused (id int PRIMARY KEY, note text)",
            "CREATE TABLE t (id int PRIMARY KEY, a int, secret text)",
            "INSERT INTO t VALUES (1, 1, 'x')",
        )
        self.assert_rows("SELECT id, note FROM @unused")
        self.copy("UPDATE @t SET a = 7")  # a second copy would undo this
        self.migrate(
            r"ALTER TABLE t ADD flag boolean NOT NULL DEFAULT true, ADD word text DEFAULT 'é''s \', ADD price numeric(4,1) DEFAULT -1.5",
            "ALTER TABLE t ADD later int, DROP secret",
            "ALTER TABLE t RENAME a TO b",
            "ALTER TABLE t RENAME id TO code",
            "DROP TABLE unused",
        )
        self.assert_rows("SELECT * FROM @t WHERE code = 1 AND b = 7", (1, 7, True, "é's \\", -1.5, None))
        self.copy("CREATE TABLE @unused (id int)")

    def test_types_keys_and_exchanged_names_follow_and_nothing_is_dropped(self):
        tables = ("types", "rekeyed", "swapped", "gone")
        definition = "CREATE TABLE {0} (id int PRIMARY KEY, a int, b text); INSERT INTO {0} VALUES (1, 0, 'x'), (2, 5, 'yy')"
        self.migrate(*map(definition.format, tables))
        self.migrate(
            "ALTER TABLE types ALTER a TYPE boolean USING a = 0, ALTER b TYPE boolean USING b = 'x'",
            "ALTER TABLE rekeyed DROP id, ADD PRIMARY KEY (b)",
            "ALTER TABLE swapped RENAME id TO c; ALTER TABLE swapped RENAME a TO id; ALTER TABLE swapped RENAME c TO a",
            "DROP TABLE gone",
        )
        self.migrate("INSERT INTO rekeyed VALUES (9, 'z')", "UPDATE rekeyed SET a = 3 WHERE b = 'x'", "UPDATE swapped SET id = 5")
        self.assert_rows("SELECT id, b FROM @types WHERE a AND b", (1, True))
        self.assert_rows("SELECT id, a, b FROM @rekeyed", (1, 3, "x"), (2, 5, "yy"), (None, 9, "z"))
        self.assert_rows("SELECT id, a FROM @swapped", (5, 1), (5, 2))
        self.assert_rows("SELECT id FROM @gone", (1,), (2,))

    def test_a_dropped_required_column_and_the_cut_over(self):
        self.copy(f"CREATE TABLE @dumped (id {self.numbered_key}, a int)", "CREATE TABLE @t (id int PRIMARY KEY, a int NOT NULL)")
        self.migrate(
            "CREATE TABLE dumped (id serial PRIMARY KEY, a int NOT NULL DEFAULT 4); CREATE INDEX by_a ON dumped (a)",
            "INSERT INTO dumped (a) VALUES (1), (2), (3); DELETE FROM dumped WHERE id > 1",
            "CREATE TABLE t (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, a int NOT NULL); INSERT INTO t (a) VALUES (1)",
        )
        self.sql("ALTER TABLE t DROP a", "INSERT INTO t DEFAULT VALUES")
        self.log = self.command("verify", "--cut-over")
        self.assertIn('lacks NOT NULL on "a"; the default 4 of "a"; the index "by_a" (a)\n', self.log)
        self.copy("INSERT INTO @dumped (a) VALUES (9)", "INSERT INTO @t (a) VALUES (9)")
        self.assert_rows("SELECT * FROM @dumped", (1, 1), (4, 9))
        self.assert_rows("SELECT * FROM @t", (1, 1), (2, None), (3, 9))


class ToPostgres(EachTarget, Mirror):
    numbered_key = "serial PRIMARY KEY"

    @classmethod
    def setUpClass(cls):
        cls.source = cls.postgres
        cls.target = cls.enterClassContext(databases.Postgres())

    def test_a_new_label_keeps_its_place(self):
        mood = "CREATE TYPE public.mood AS ENUM ('low', 'high')"
        self.copy(mood)
        self.migrate(mood, "CREATE TABLE t (id int PRIMARY KEY, m public.mood)", "INSERT INTO t VALUES (1, 'high')")
        self.migrate("ALTER TYPE public.mood ADD VALUE 'o''k' AFTER 'low'", "INSERT INTO t VALUES (2, 'o''k')")
        self.assert_rows("SELECT * FROM @t WHERE m < 'high'", (2, "o'k"))

    def test_the_cut_over_sets_standalone_sequences_and_lists_other_types(self):
        self.copy("CREATE SEQUENCE @behind", "CREATE SEQUENCE @ahead START 900")
        self.sql(*(f"CREATE SEQUENCE {name}; SELECT setval('{name}', 500)" for name in ("behind", "ahead", "absent")))
        self.migrate("CREATE TABLE t (id serial PRIMARY KEY, price numeric(10,2), code varchar(9), at timestamptz, j jsonb, a int[])")
        self.sql("ALTER TABLE t ALTER price TYPE int USING price * 100, ALTER code TYPE varchar(3)")
        self.log = self.command("verify", "--cut-over")
        self.assertRegex(self.log, r'lacks the type int\w* for "price"; the type varchar\(3\) for "code"\n')
        self.assertIn("absent: the target lacks this sequence; create it with the next value 501", self.log)
        self.assertNotIn("t_id_seq", self.log)
        self.assert_rows("SELECT nextval('@behind'), nextval('@ahead')", (501, 900))

    def test_the_catalog_adds_no_column_that_a_step_removes(self):
        self.steps = [{"transform": 'omit($root, ["secret", "pin"])'}]
        self.migrate("CREATE TABLE t (id int PRIMARY KEY, secret text)", "INSERT INTO t VALUES (1, 'x')")
        self.migrate("ALTER TABLE t ADD pin int DEFAULT 1234, ADD a int DEFAULT 2")
        self.assert_rows("SELECT * FROM @t", (1, 2))
        self.migrate("ALTER TABLE t RENAME id TO code", "INSERT INTO t (code) VALUES (2)")
        self.assert_rows("SELECT code, a FROM @t", (1, 2), (2, 2))

    def test_an_ambiguous_update_behind_a_rename_changes_no_row(self):
        self.steps = [{"transform": 'rename($root, "a", "c")'}]
        self.options = {"repair": False}
        self.migrate("CREATE TABLE t AS SELECT generate_series(1, 2) a, 0 b", "ALTER TABLE t REPLICA IDENTITY FULL")
        self.sql("UPDATE t SET b = 1 WHERE a = 2")
        self.assertIn("the wrong row", self.command("run", "--drain", code=1))
        self.assert_rows("SELECT c, b FROM @t", (1, 0), (2, 0))

    @unittest.skipUnless(routes.LONG, "runs in the long form")
    def test_more_than_a_thousand_tables(self):
        self.migrate(*(f"CREATE TABLE t{n} (id int PRIMARY KEY); INSERT INTO t{n} VALUES (1)" for n in range(1050)))
        self.assert_rows("SELECT count(*) FROM pg_tables WHERE starts_with(tablename, '@')", (1050,))
        self.assert_rows("SELECT * FROM @t999", (1,))


class ToMySql(EachTarget, Mirror):
    numbered_key = "int AUTO_INCREMENT PRIMARY KEY"

    @classmethod
    def setUpClass(cls):
        cls.source, cls.target = cls.postgres, cls.mysql

    def test_allowing_null_does_not_round_the_values_of_a_migration_that_it_waited_for(self):
        self.copy("CREATE TABLE @t (id int PRIMARY KEY, n int NOT NULL, exact decimal(20,2) NOT NULL DEFAULT 1.5)")
        self.migrate("CREATE TABLE t (id int PRIMARY KEY, n int NOT NULL)", "INSERT INTO t VALUES (1, 1)")
        clauses = "DROP n, CHANGE exact n decimal(20,2) NOT NULL"
        with concurrent.futures.ThreadPoolExecutor() as pool, mysql_migration.running(self, self.target, f"{self.name}_t", clauses):
            run = pool.submit(self.migrate, "ALTER TABLE t DROP n", "INSERT INTO t VALUES (2)")
        run.result()
        self.assert_rows("SELECT id, n FROM @t", (1, 1.5), (2, None))

    def test_the_cut_over_keeps_the_comment_of_a_key_that_it_numbers(self):
        self.copy("CREATE TABLE @t (id int PRIMARY KEY COMMENT 'order number')")
        self.migrate("CREATE TABLE t (id serial PRIMARY KEY)", "INSERT INTO t DEFAULT VALUES")
        self.command("verify", "--cut-over")
        self.assertIn("AUTO_INCREMENT COMMENT 'order number'", self.copy("SHOW CREATE TABLE @t")[0][1])

    def test_a_column_of_a_new_type_keeps_its_comment(self):
        self.copy(r"CREATE TABLE @t (id int PRIMARY KEY, n text COMMENT 'it''s a \ b')")
        self.migrate("CREATE TABLE t (id int PRIMARY KEY, n text)", "INSERT INTO t VALUES (1, '1')")
        self.migrate("ALTER TABLE t ALTER n TYPE int USING n::int", "INSERT INTO t VALUES (2, 2)")
        search = "SELECT data_type, column_comment FROM information_schema.columns WHERE table_name = '@t' AND column_name = 'n'"
        self.assert_rows(search, ("int", r"it's a \ b"))

    def test_the_cut_over_says_why_it_cannot_number_a_column(self):
        self.migrate("CREATE TABLE t (id int PRIMARY KEY, n serial)", "INSERT INTO t VALUES (1)")
        self.assertIn('cannot number "n": it is not the whole primary key', self.command("verify", "--cut-over"))


class ToSqlite(EachTarget, Mirror):
    numbered_key = "INTEGER PRIMARY KEY AUTOINCREMENT"

    @classmethod
    def setUpClass(cls):
        cls.source = cls.postgres
        cls.target = cls.enterClassContext(databases.Sqlite())


@unittest.skipIf(servers.CURRENT, "MySQL lacks these types and sequences")
class WithinMariaDb(Mirror):
    @classmethod
    def setUpClass(cls):
        cls.source = cls.target = cls.mysql

    def assert_types(self, table, *expected):
        self.assertEqual(tuple(column[1] for column in self.copy(f"SHOW COLUMNS FROM @{table}")), expected, self.log)

    def test_its_own_types_stay(self):
        definition = "CREATE TABLE {} (id uuid PRIMARY KEY, a inet4, b inet6)"
        insertion = "INSERT INTO {} VALUES (uuid(), '192.0.2.1', '2001:db8::1')"
        self.copy(definition.format("@dumped"))
        self.options = {"repair": False}
        self.migrate(*(text.format(table) for table in ("dumped", "early") for text in (definition, insertion)))
        self.options = {}
        self.migrate(
            "ALTER TABLE dumped MODIFY a inet4 NOT NULL",
            definition.format("created"),
            insertion.format("created"),
            "CREATE TABLE child (id uuid PRIMARY KEY REFERENCES early (id) ON DELETE CASCADE) SELECT id FROM early",
        )
        self.assert_types("dumped", "uuid", "inet4", "inet6")
        self.assert_types("created", "uuid", "inet4", "inet6")
        self.assert_types("child", "varchar(36)")
        self.command("verify")

    def test_the_cut_over_sets_a_sequence_and_keeps_the_key_zero(self):
        self.copy("CREATE SEQUENCE @s")
        self.migrate(
            "CREATE SEQUENCE s START 500",
            "CREATE TABLE t (id int AUTO_INCREMENT PRIMARY KEY, u uuid, a inet6, j json, b boolean, e enum('x'), word text)",
            "INSERT INTO t (id) VALUES (1)",
            "UPDATE t SET id = 0",
        )
        self.log = self.command("verify", "--cut-over")
        self.assertNotIn("lacks", self.log)
        self.assert_rows("SELECT id, nextval(@s) FROM @t", (0, 500))


class FromMySql(Mirror):
    @classmethod
    def setUpClass(cls):
        cls.source, cls.target = cls.mysql, cls.postgres
        cls.target.sql("CREATE USER app", "GRANT CREATE ON SCHEMA public TO app")

    def setUp(self):
        super().setUp()
        self.options = {"url": self.target.url() + "?options=-crole%3Dapp"}

    def mirror_cycle(self):
        self.migrate(
            "SET foreign_key_checks = 0",
            "CREATE TABLE staff (id int PRIMARY KEY, store int, FOREIGN KEY (store) REFERENCES store (id) ON UPDATE CASCADE)",
            "CREATE TABLE store (id int PRIMARY KEY, boss int, FOREIGN KEY (boss) REFERENCES staff (id) ON UPDATE CASCADE)",
            "INSERT INTO staff VALUES (1, 10), (2, 10)",
            "INSERT INTO store VALUES (10, 1)",
        )
        self.migrate("UPDATE store SET id = 11", "UPDATE staff SET id = 3 WHERE id = 1")
        self.assert_rows("SELECT id, store FROM @staff", (3, 11), (2, 11))
        self.assert_rows("SELECT id, boss FROM @store", (11, 3))
        self.migrate("ALTER TABLE staff DROP FOREIGN KEY staff_ibfk_1", "UPDATE store SET id = 12")
        self.assert_rows("SELECT store FROM @staff", (11,), (11,))

    def test_tables_that_refer_to_each_other_need_no_privilege(self):
        self.mirror_cycle()

    def test_tables_that_refer_to_each_other_in_sqlite(self):
        self.target = self.enterContext(databases.Sqlite())
        self.options = {}
        self.mirror_cycle()

    def test_check_lists_what_would_stop_the_run(self):
        self.sql(
            "CREATE TABLE posts (id int PRIMARY KEY, posted datetime NOT NULL DEFAULT '0000-00-00 00:00:00')",
            "INSERT INTO posts (id) VALUES (1)",
            "CREATE TABLE wide (id int PRIMARY KEY, a int, b int)",
        )
        self.options |= {"max_destinations": 1, "max_columns": 2}
        text = self.command("check", "--connect", code=1)
        for finding in ('"posted" has a zero date', "wide: it needs 3 columns", "raise max_destinations"):
            self.assertIn(finding, text)
        self.options |= {"max_destinations": 2, "max_columns": 3, "on_invalid_value": "replace"}
        self.log = self.command("check", "--connect")
        self.assert_rows("SELECT 1 FROM pg_tables WHERE starts_with(tablename, '@')")
        self.migrate()
        self.assert_rows("SELECT * FROM @posts", (1, None))


if __name__ == "__main__":
    bridge.PATIENCE *= 8 if routes.LONG else 1
    bridge.main()
