"""The route of the guide gives an empty target the cascades that MySQL does not log."""

import contextlib
import json
import random

import bridge
import pymysql
import routes
from mirror_test import SEED, MySql, Postgres
from mirror_workload import CASCADE, violates_constraint

SET_NULL = "ON UPDATE SET NULL ON DELETE SET NULL"


def link(parent, actions=CASCADE, columns="a", referenced="id"):
    return f'FOREIGN KEY ({columns}) REFERENCES "{parent}" ({referenced}) {actions}'


class Cascades:
    """Each test has its own database in the source, for which the route creates a schema. All tables have the columns id, a and b."""

    target_type = None

    @classmethod
    def setUpClass(cls):
        cls.source = cls.enterClassContext(MySql())
        cls.target = cls.enterClassContext(cls.target_type())

    def setUp(self):
        super().setUp()
        self.source.sql(f"CREATE DATABASE {self.name}")
        self.tables = []
        self.options = {}

    def sql(self, *statements):
        return self.source.sql(f"USE {self.name}", *statements)

    def create(self, table, *constraints, rows="", key="id"):
        self.sql(f'CREATE TABLE "{table}" (id INT, a INT, b INT, {", ".join([f"PRIMARY KEY ({key})", *constraints])})')
        if rows:
            self.sql(f'INSERT INTO "{table}" VALUES {rows}')
        self.tables.append(table)

    def run_route(self, code=0):
        capture = self.source.capture(tables=[f"{self.name}.*"])
        table = "${metadata:cdc.schema}.${metadata:cdc.table}"
        output = self.target.table(table, schemas=[self.name], mirror=True, create=True, **self.options)
        route = routes.route(capture, output, require=["effectively_once", "ordered"])
        running = self.start("run", self.write("mirror.json", json.dumps({"routes": {"r": route}})), "--drain")
        self.assert_ended(running, code)
        return running.text

    def assert_mirrored(self, *statements):
        self.sql(*statements)
        log = self.run_route()
        for table in self.tables:
            query = f'SELECT id, a, b FROM {self.name}."{table}"'
            self.assertCountEqual(self.target.sql(query), self.source.sql(query), f"{table}, MQB_SEED={SEED}\n{log}")

    def change_at_random(self, generator):
        with contextlib.closing(self.source.session()) as session:
            cursor = session.cursor()
            cursor.execute("BEGIN")
            for _ in range(600):
                table = f'{self.name}."{generator.choice(self.tables)}"'
                key, first, second = (generator.randrange(12) for _ in range(3))
                insert = f"INSERT INTO {table} VALUES ({key}, {first}, {generator.choice([first, second, 'NULL'])})"
                update = f"UPDATE {table} SET {generator.choice(['id', 'a', 'b'])} = {first} WHERE id = {key}"
                try:
                    cursor.execute(generator.choice([insert] * 5 + [update] * 4 + [f"DELETE FROM {table} WHERE id = {key}"]))
                except pymysql.Error as error:
                    if not violates_constraint(error):
                        raise
            cursor.execute("COMMIT")

    def test_each_kind_of_key_follows_random_changes(self):
        rows = ", ".join(f"({key}, {key}, {key})" for key in range(8))
        self.create("Parent", "UNIQUE (b)", "UNIQUE (a, id)", rows=rows)
        self.create("child", link("Parent"), key="a, id", rows=rows)
        self.create("composite", link("child", columns="a, b", referenced="a, id"), rows=rows)
        self.create("nulled", link("Parent", SET_NULL), link("Parent", columns="b", referenced="b"), rows=rows)
        self.create("pair", link("Parent", SET_NULL, "a, b", "a, id"), rows=rows)
        self.create("tree", link("tree"), link("tree", SET_NULL, "b"), rows=rows)
        self.assert_mirrored("UPDATE tree SET a = id + 1 WHERE id < 3")
        generator = random.Random(SEED)
        for _ in range(30 if routes.LONG else 2):
            self.change_at_random(generator)
            self.assert_mirrored()

    def test_empty_parents_get_their_own_primary_keys(self):
        self.create("p")
        self.create("q", "UNIQUE (b)")
        self.create("c", link("p"), link("q", columns="b", referenced="b"), rows="(1, NULL, NULL)")
        self.run_route()
        self.sql("INSERT INTO p VALUES (1, 0, 0)", "INSERT INTO q VALUES (1, 0, 5), (2, 0, NULL)")
        self.assert_mirrored("INSERT INTO c VALUES (2, 1, NULL), (3, NULL, 5)", "DELETE FROM p", "UPDATE q SET b = 6 WHERE id = 1")

    def test_a_key_is_added_changed_and_dropped(self):
        rows = "(1, 1, 0), (2, 2, 0), (3, 3, 0), (4, 4, 0)"
        self.create("p", rows=rows)
        self.create("c", rows=rows)
        add, drop = "ALTER TABLE c ADD CONSTRAINT k ", "ALTER TABLE c DROP FOREIGN KEY k"
        self.assert_mirrored()
        self.assert_mirrored(add + link("p"), "DELETE FROM p WHERE id = 1")
        self.assert_mirrored(drop, "REPLACE INTO p VALUES (2, 0, 0)", add + link("p"))
        self.assert_mirrored("UPDATE c SET b = 1", drop, add + link("p", SET_NULL), "DELETE FROM p WHERE id = 2")
        self.assert_mirrored("UPDATE c SET b = 2", "DELETE FROM p WHERE id = 3", drop, "DELETE FROM p WHERE id = 4")

    def test_a_key_follows_a_renamed_parent(self):
        self.options = {"repair": False}
        rows = "(1, 1, 0), (2, 2, 0)"
        self.create("p", rows=rows)
        self.create("c", link("p"), rows=rows)
        self.assert_mirrored()
        self.sql("RENAME TABLE p TO q")
        self.tables = ["q", "c"]
        self.assertRegex(self.run_route(), r"a parent of \S+c was renamed")
        self.assert_mirrored("DELETE FROM q WHERE id = 1")

    def test_a_key_follows_a_renamed_column(self):
        rows = "(1, 1, 0), (2, 2, 0)"
        self.create("p", rows=rows)
        self.create("c", link("p"), rows=rows)
        self.assert_mirrored()
        self.sql("ALTER TABLE c RENAME COLUMN a TO parent")
        self.run_route()
        self.sql("UPDATE c SET parent = 2", "DELETE FROM p WHERE id = 1")
        self.run_route()
        self.assertCountEqual(self.target.sql(f"SELECT id, parent FROM {self.name}.c"), [(1, 2), (2, 2)])

    def test_keys_that_change_twice_give_a_warning(self):
        self.options = {"repair": False}
        self.create("p", rows="(1, 0, 0)")
        self.create("c", rows="(1, 1, 0)")
        self.assert_mirrored()
        self.sql(f"ALTER TABLE c ADD CONSTRAINT k {link('p')}", "DELETE FROM p", "ALTER TABLE c DROP FOREIGN KEY k")
        self.assertIn("changed twice", self.run_route())

    def test_keys_that_change_between_connections_give_a_warning(self):
        self.options = {"repair": False}
        self.create("p", rows="(1, 0, 0)")
        self.create("c", rows="(1, 1, 0)")
        self.assert_mirrored()
        self.sql(f"ALTER TABLE c ADD {link('p')}")
        self.assertIn("changed before the capture connected", self.run_route())

    def test_only_a_renamed_column_gives_a_warning(self):
        self.options = {"repair": False}
        self.create("p", rows="(1, 0, 0)")
        self.assert_mirrored()
        self.sql("ALTER TABLE p RENAME COLUMN a TO z", "ALTER TABLE p CHANGE b b BIGINT")
        log = self.run_route()
        self.assertRegex(log, "the column a of .* was renamed")
        self.assertNotIn("the column b of", log)

    def test_a_key_is_added_after_orphans_are_repaired(self):
        self.create("p", rows="(1, 0, 0), (2, 0, 0)")
        self.create("c", rows="(1, 9, 0), (2, 9, 0)")
        self.assert_mirrored()
        self.assert_mirrored("UPDATE c SET a = id", f"ALTER TABLE c ADD {link('p')}", "DELETE FROM p WHERE id = 1")

    def test_two_tables_refer_to_each_other(self):
        self.create("p", rows="(1, 2, 0), (2, 1, 0)")
        self.create("c", link("p"), rows="(1, 1, 0), (2, 2, 0)")
        self.assert_mirrored(f"ALTER TABLE p ADD {link('c', SET_NULL)}")
        self.assert_mirrored("DELETE FROM p WHERE id = 1")

    def create_parent_with_duplicates(self):
        self.create("p", "INDEX (b)", rows="(1, 0, 5)")
        self.create("c", rows="(1, 5, 0)")
        self.assert_mirrored("/*!80400 SET restrict_fk_on_non_standard_key = OFF */", f"ALTER TABLE c ADD {link('p', referenced='b')}")
        self.sql("INSERT INTO p VALUES (2, 0, 5)")

    def widen_the_key(self):
        self.create("p", rows="(1, 0, 0)")
        self.create("c", f"CONSTRAINT k {link('p')}", rows="(1, 1, 0)")
        self.assert_mirrored()
        statements = ["ALTER TABLE p MODIFY id BIGINT", "ALTER TABLE c MODIFY a BIGINT", f"ALTER TABLE c ADD {link('p')}"]
        self.sql("ALTER TABLE c DROP FOREIGN KEY k", *statements, f"INSERT INTO p VALUES ({2**40}, 0, 0)", f"UPDATE c SET a = {2**40}")
        return statements


class IntoPostgres(Cascades, routes.Case):
    target_type = Postgres

    def test_duplicates_in_a_referenced_column_stop_the_route(self):
        self.options = {"repair": False}
        self.create_parent_with_duplicates()
        self.assertIn("duplicate key", self.run_route(code=1))

    def test_the_columns_of_a_key_are_widened(self):
        self.widen_the_key()
        self.assert_mirrored()


class IntoMySql(Cascades, routes.Case):
    target_type = MySql

    def test_duplicates_in_a_referenced_column_stay_apart(self):
        self.create_parent_with_duplicates()
        self.assert_mirrored()

    def test_the_route_resumes_once_the_columns_of_a_key_are_widened(self):
        self.options = {"repair": False}
        statements = self.widen_the_key()
        query = f"SELECT constraint_name FROM information_schema.referential_constraints WHERE constraint_schema = '{self.name}'"
        [(name,)] = self.target.sql(query)
        self.assertRegex(self.run_route(code=1), f'"id".*must become bigint.*{name}.*drop that key')
        self.target.sql(f"USE {self.name}", f"ALTER TABLE c DROP FOREIGN KEY {name}", *statements)
        self.assert_mirrored()


if __name__ == "__main__":
    bridge.main()
