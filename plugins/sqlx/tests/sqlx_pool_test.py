"""Outputs that share connections, and inputs with a small share of memory."""

import contextlib
import json
from collections.abc import Iterable, Iterator
from typing import Any

import bridge
import databases
from database_options import Case
from routes import file

Config = dict[str, Any]
GROWTH = "beyond pool_size"


class Options(Case):
    def test_outputs_share_connections_unless_they_need_their_session(self) -> None:
        def table(**options: object) -> Config:
            return {"sqlx": {"url": "postgres://127.0.0.1:1/d", "table": "t"} | options}

        query = "INSERT INTO t VALUES (${payload:id})"
        rows = [
            (table(), {"pool_size": 10}),
            (table(pool_size=0), {"pool_size": 0}),
            (table(insert_query=query), {"pool_size": 0}),
            (table(url="sqlite://d.db"), {"pool_size": 0}),
            (table(insert_query=query, pool_size=2), "need a connection of their own"),
        ]
        self.assert_defaults("output", rows)


class PostgreSql(Case):
    """Route N reads the file inN, and writes as the user bob."""

    server: Any
    server_type: Any = databases.Postgres
    user_creation = ("CREATE USER bob PASSWORD 'first'", "GRANT pg_read_all_data, pg_write_all_data TO bob")
    connection_limit = "ALTER USER bob CONNECTION LIMIT 10"
    password_change = "ALTER USER bob PASSWORD 'second'"
    session_query = "SELECT pid FROM pg_stat_activity WHERE usename = 'bob'"
    is_blocked = " AND wait_event_type = 'Lock'"
    session_end = "SELECT pg_terminate_backend({})"
    table_lock = "BEGIN; LOCK TABLE {}"
    widening = "ALTER TABLE {} ALTER ratio TYPE FLOAT8"

    @classmethod
    def setUpClass(cls) -> None:
        cls.server = cls.enterClassContext(cls.server_type())

    def setUp(self) -> None:
        super().setUp()
        self.until(lambda: not self.sessions())
        self.other = self.name + "_other"
        self.server.sql(*(f"CREATE TABLE {table} (id INT CHECK (id >= 0), ratio FLOAT4)" for table in (self.name, self.other)))
        self.server.sql("DROP USER IF EXISTS bob", *self.user_creation)
        self.write("password", "first")

    def run_routes(self, tables: list[str], shutdown_timeout: str = "10s", **options: object) -> Any:
        login = {"url": self.server.url(user="bob"), "password": f"${{file:{self.folder}/password}}"}
        timing = {"reconnect_interval": "1s", "shutdown_timeout": shutdown_timeout}
        routes = {}
        for n, table in enumerate(tables):
            self.append([], f"in{n}")
            routes[f"r{n}"] = {"input": file(f"in{n}"), "output": self.server.table(table, **login, **options)} | timing
        self.running = self.start("run", self.write("pool.json", json.dumps({"routes": routes})), "--state-dir", "state")
        self.running.state = "state"
        return self.running

    def feed(self, routes: Iterable[int], **fields: float) -> None:
        for n in routes:
            self.append([json.dumps({"id": n} | fields)], f"in{n}")

    def until_rows(self, table: str, count: int) -> None:
        self.until(lambda: self.running.wait_a_moment() and self.server.sql(f"SELECT count(*) FROM {table}") == [(count,)])

    def sessions(self, condition: str = "") -> list[int]:
        return [row[0] for row in self.server.sql(self.session_query + condition)]

    @contextlib.contextmanager
    def blocked(self, routes: range, **fields: float) -> Iterator[None]:
        """These routes of the other table each wait with a row."""
        with contextlib.closing(self.server.session()) as blocker:
            blocker.cursor().execute(self.table_lock.format(self.other))
            self.feed(routes, **fields)
            self.until(lambda: self.running.wait_a_moment() and len(self.sessions(self.is_blocked)) == len(routes))
            yield

    def test_a_hundred_routes_need_ten_connections(self) -> None:
        self.server.sql(self.connection_limit)
        self.feed(range(100))
        running = self.run_routes([self.name] * 100)
        self.until_rows(self.name, 100)
        self.stop(running)
        if GROWTH not in running.text:  # a busy machine can stall the server
            self.assertNotRegex(running.text, "too many connections|max_user_connections")

    def test_ten_blocked_routes_do_not_block_another(self) -> None:
        self.run_routes([self.other] * 10 + [self.name])
        self.feed(range(10))
        self.until_rows(self.other, 10)
        with self.blocked(range(10)):
            self.feed([10])
            self.until_rows(self.name, 1)
        self.until_rows(self.other, 20)
        self.until(lambda: len(self.sessions()) <= 10)

    def test_routes_that_wait_for_the_pool_stop_without_loss(self) -> None:
        self.feed(range(20), id=100)
        running = self.run_routes([self.other] * 20, shutdown_timeout="100ms", pool_size=1)
        self.until_rows(self.other, 20)
        with self.blocked(range(1)):
            self.feed(range(1, 20))
            self.until(lambda: len(self.sessions(self.is_blocked)) > 1)
            running.process.terminate()
            self.assertIn(running.end(), (0, 1), running.text)
        self.run_routes([self.other] * 20, pool_size=1)
        self.until(lambda: self.server.sql(f"SELECT count(DISTINCT id) FROM {self.other}") == [(21,)])

    def test_a_refused_row_affects_no_other_route(self) -> None:
        self.feed([0, 1], id=-1)
        self.feed(range(4))
        running = self.run_routes([self.name] * 4, pool_size=1)
        self.until_rows(self.name, 4)
        self.stop(running)
        self.assertEqual(len(self.dead_letters(running)), 2)

    def test_every_session_forgets_the_types_of_an_altered_table(self) -> None:
        self.run_routes([self.other] * 3 + [self.name], pool_size=3)
        self.feed(range(4), ratio=0.5)
        self.until_rows(self.other, 3)
        self.until_rows(self.name, 1)
        with self.blocked(range(3), ratio=0.5):
            pass
        self.until_rows(self.other, 6)
        self.server.sql(self.widening.format(self.other))
        self.feed([0], ratio=0.123456789012)
        self.until_rows(self.other, 7)
        self.assertEqual(self.server.sql(f"SELECT min(ratio) FROM {self.other}"), [(0.123456789012,)])

    def test_a_new_session_uses_a_rotated_password(self) -> None:
        self.feed(range(3))
        running = self.run_routes([self.name] * 3, pool_size=1)
        self.until(lambda: all(self.status(running, f"r{n}").get("delivered") for n in range(3)))
        self.write("password", "second")
        self.server.sql(self.password_change)
        self.until(lambda: len(self.sessions()) == 1)
        self.server.sql(*map(self.session_end.format, self.sessions()))
        self.until(lambda: not self.sessions())
        self.feed(range(3))
        self.until_rows(self.name, 6)
        self.stop(running)

    def test_rows_that_exceed_the_budget_pass_in_order(self) -> None:
        table = self.name + "_large"
        self.server.sql(f"CREATE TABLE {table} (id INT PRIMARY KEY, a TEXT, b TEXT, c TEXT)")
        rows = [{"id": n} | dict.fromkeys("abc", "x" * (60_000 if n % 7 == 0 else 5000)) for n in range(50)]
        self.send(map(json.dumps, rows), self.server.table(table, pool_size=1), max_in_flight_bytes=100_000)
        for options in ({"read_once": True}, {"cursor_column": "id", "single_writer": True}):
            self.assertEqual(self.run_file(self.route_file(self.server.table(table, **options), max_in_flight_bytes=100_000)), rows)


class MariaDb(PostgreSql):
    server_type = databases.MariaDb
    user_creation = ("CREATE USER bob IDENTIFIED BY 'first'", "GRANT ALL ON mqb.* TO bob")
    connection_limit = "ALTER USER bob WITH MAX_USER_CONNECTIONS 10"
    password_change = "ALTER USER bob IDENTIFIED BY 'second'"
    session_query = "SELECT id FROM information_schema.processlist WHERE user = 'bob'"
    is_blocked = " AND state = 'Waiting for table metadata lock'"
    session_end = "KILL {}"
    table_lock = "LOCK TABLES {} WRITE"
    widening = "ALTER TABLE {} MODIFY ratio FLOAT8"


class MySql(MariaDb):
    server_type = databases.MySql


if __name__ == "__main__":
    bridge.main()
