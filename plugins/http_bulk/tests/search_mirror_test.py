"""Indexes end equal to their PostgreSQL tables after a random workload, kills of the bridge and a period of 429 responses."""

import contextlib
import json
import os
import random

import bridge
import databases
import psycopg2
import routes
import search_servers

SEED = int(os.environ.get("MQB_SEED", random.randrange(1 << 32)))
ROWS, SNAPSHOT_KILLS, STREAM_KILLS = 2000, 5, 15
SCHEMA = f"""
CREATE TABLE orders (number INT PRIMARY KEY, total FLOAT8, details JSONB, notes TEXT);
ALTER TABLE orders ALTER notes SET STORAGE EXTERNAL;
CREATE TABLE items (parent INT REFERENCES orders ON UPDATE CASCADE ON DELETE CASCADE, line TEXT, amount INT, PRIMARY KEY (parent, line));
INSERT INTO orders SELECT 2 * n, 0.5, '{{}}', repeat(md5(n::text), CASE WHEN n < 20 THEN 100 ELSE 1 END) FROM generate_series(0, {ROWS}) n;
INSERT INTO items SELECT number, 'a', 0 FROM orders
"""


class Mirror(routes.Case):
    def setUp(self):
        super().setUp()
        print(f"MQB_SEED={SEED}", flush=True)
        self.random = random.Random(SEED)
        self.server = self.enterContext(search_servers.OpenSearch.shared())
        self.source = self.enterContext(databases.Postgres())
        self.source.sql(SCHEMA)
        for table in ("orders", "items"):
            self.server.call("PUT", f"/{self.name}-{table}", {"settings": {"number_of_shards": 2}})
            self.addCleanup(self.server.call, "DELETE", f"/{self.name}-{table}")

    def statement(self):
        key, other = self.random.sample(range(self.random.choice([40, 2 * ROWS])), 2)
        statements = [
            f"INSERT INTO orders VALUES ({key}, {other}.25, NULL, repeat(md5('{other}'), 100))",
            f"UPDATE orders SET total = total + 1 WHERE number BETWEEN {key} AND {key + 5}",
            f"UPDATE orders SET details = jsonb_build_object('k{other % 5}', {other}) WHERE number = {key}",
            f"UPDATE orders SET notes = repeat(md5('{other}') || chr(10), 100) WHERE number = {key}",
            f"UPDATE orders SET number = {other} WHERE number = {key}",
            f"DELETE FROM orders WHERE number = {key}",
            f"INSERT INTO items VALUES ({key}, 'é\"{other % 3}', 1)",
            f"UPDATE items SET amount = amount + 1 WHERE parent BETWEEN {key} AND {key + 9}",
        ]
        return self.random.choice(statements)

    def change_rows(self, count):
        with contextlib.closing(self.source.session()) as session:
            for _ in range(count):
                with contextlib.suppress(psycopg2.IntegrityError):
                    session.cursor().execute(self.statement())

    def start_bridge(self, *options, steps=()):
        capture = {"url": self.source.url(), "slot_name": "s", "publication": "p", "create_publication": True}
        target = self.server.output(self.name + "-${metadata:cdc.table}", mirror=True)
        source = {"postgres_cdc": capture, "steps": list(steps)}
        route = routes.route(source, target, require=["effectively_once", "ordered"], batch_size=50)
        self.running = self.start("run", self.write("mirror.json", json.dumps({"routes": {"r": route}})), "--state-dir", "state", *options)
        self.running.state = "state"

    def await_row(self, number):
        self.source.sql(f"INSERT INTO orders VALUES ({number})")
        self.until(lambda: self.running.wait_a_moment() and self.server.request("GET", f"/{self.name}-orders/_doc/{number}")[0] == 200)

    def kill_during_the_snapshot(self):
        for _ in range(SNAPSHOT_KILLS):
            self.start_bridge(steps=[{"limiter": {"messages_per_second": 300}}])
            self.until(lambda: self.status(self.running).get("delivered", 0) >= 200)
            self.change_rows(20)
            self.running.close()

    def endure_429(self):
        """Only one index refuses, so that requests fail in part."""
        with self.server.blocked(f"{self.name}-orders"):
            self.change_rows(200)
            self.until(lambda: self.running.wait_a_moment() and "status 429" in self.running.text)
            self.change_rows(200)

    def assert_equal(self, table, id_of):
        expected = {id_of(row): row for (row,) in self.source.sql(f"SELECT to_json(t) FROM {table} t")}
        actual = self.server.documents(f"{self.name}-{table}")
        self.assertTrue(expected)
        different = [key for key in expected.keys() | actual.keys() if expected.get(key) != actual.get(key)]
        self.assertEqual([f"{key}: {expected.get(key)!s:.150} != {actual.get(key)!s:.150}" for key in different], [])

    def test_the_indexes_end_equal(self):
        self.kill_during_the_snapshot()
        for kill in range(STREAM_KILLS):
            self.start_bridge()
            self.await_row(-1 - kill)
            if kill == STREAM_KILLS // 2:
                self.source.sql("TRUNCATE items")
                self.endure_429()
                self.await_row(-100)
            self.change_rows(self.random.randint(20, 200))
            self.running.close()
            self.change_rows(30)
        self.start_bridge("--drain")
        self.assertEqual(self.running.end(), 0, self.running.text)
        self.assertEqual(self.dead_letters(self.running), [])
        self.assert_equal("orders", lambda row: str(row["number"]))
        self.assert_equal("items", lambda row: f'{{"line":{json.dumps(row["line"], ensure_ascii=False)},"parent":{row["parent"]}}}')


if __name__ == "__main__":
    bridge.main()
