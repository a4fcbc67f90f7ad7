"""An expression in an SQL statement is a bound parameter."""

import contextlib
import sqlite3

import bridge
from message_case import Case


class Statements(Case):
    def test_results_are_bound_with_their_types(self):
        path = self.folder / "shop.db"
        database = self.enterContext(contextlib.closing(sqlite3.connect(path)))
        database.execute("CREATE TABLE t (name, twice INTEGER, note, n INTEGER)")
        query = "INSERT INTO t VALUES (${expr:lower(name) + '}'}, ${expr:n * 2}, ${expr:note}, ${payload:n})"
        options = {"url": f"sqlite://{path}", "table": "t", "insert_query": query}
        self.drain(['{"name":"O\'Neil","n":4}', '{"n":1}'], output={"sqlx": options})
        self.assertEqual(database.execute("SELECT * FROM t").fetchall(), [("o'neil}", 8, None, 4)])
        self.assertIn("cannot be evaluated", self.errors[0])
        for token, error in (("${expr:lowr(a)}", "^^^^"), ("${expr:a | raw}", "cannot have a filter"), ("'${expr:a}'", "inside quotes")):
            self.assertIn(error, self.check(output={"sqlx": options | {"insert_query": f"SELECT {token}"}}))


if __name__ == "__main__":
    bridge.main()
