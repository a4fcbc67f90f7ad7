"""Samples of what the release kept in and about databases. The test creates a new server and puts the release's rows back."""

import contextlib
import json
import re
import shutil

import binlog_servers
import bridge
import clickhouse_server
import databases
import samples
import servers
from samples import BY_ID, HERE, ONCE, former_defaults, group, through

KEEP_IDS = "UPDATE mqb_exactly_once_ids SET expires_ms = expires_ms + 2000000000000"  # by 63 years


def dump_postgres(server):
    """The statements that create all tables and rows."""
    statements = []
    for (table,) in server.sql("SELECT tablename::text FROM pg_tables WHERE schemaname = 'public'"):
        parts = server.sql(f"""SELECT quote_ident(attname) || ' ' || format_type(atttypid, atttypmod) FROM pg_attribute
            WHERE attrelid = '{table}'::regclass AND attnum > 0 ORDER BY attnum""")
        parts += server.sql(f"SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = '{table}'::regclass")
        statements.append(f"CREATE TABLE {table} ({', '.join(part for (part,) in parts)})")
        rows = server.sql(f"SELECT quote_literal(r::text) FROM {table} r")
        statements += [f"INSERT INTO {table} SELECT ({row}::{table}).*" for (row,) in rows]
    return statements


class Sqlite(samples.Case):
    target = {"sqlx": {"url": "sqlite://data.db", "table": "t", "columns": "auto"}}  # noqa: RUF012

    def test_cursors(self):
        cursor = {"url": "sqlite://data.db", "table": "t", "cursor_column": "id", "group": "c"}
        sources = [{"sqlx": cursor | place} for place in ({}, {"checkpoint_store": "saved.json"}, {"checkpoint_store": "embedded://saved"})]

        def write():
            self.sqlite("CREATE TABLE t (id TEXT PRIMARY KEY); INSERT INTO t VALUES ('a'), ('b é')")
            for source in sources:
                self.assertEqual(len(self.finish(source)), 2)

        self.restore(write)
        self.sqlite("INSERT INTO t VALUES ('c')")
        for source in sources:
            self.assert_continues(source, '{"id":"c"}')

    def test_position_stamps(self):
        source = group(f"{HERE}/in")

        def write():
            """The input's position is set back, as after a crash between the commit and the acknowledgement."""
            self.sqlite("CREATE TABLE t (id INT)")
            self.feed({"id": 1})
            self.finish(source, self.target, **ONCE)
            positions = {path: path.read_bytes() for path in self.folder.glob("in.g.*")}
            self.feed({"id": 2}, {"id": 3})
            self.finish(source, self.target, **ONCE)
            for path, content in positions.items():
                path.write_bytes(content)

        self.restore(write)
        self.feed({"id": 4})
        self.finish(source, self.target, **ONCE)
        self.assertEqual(self.sqlite("SELECT id FROM t"), [(1,), (2,), (3,), (4,)])

    def test_id_stamps(self):
        def write():
            self.sqlite("CREATE TABLE t (id INT)")
            self.finish(through(self.feed({"id": 1}, {"id": 2}), BY_ID), self.target, **ONCE)
            self.sqlite(KEEP_IDS)

        self.restore(write)
        self.finish(through(self.feed({"id": 3}), BY_ID), self.target, **ONCE)
        self.assertEqual(self.sqlite("SELECT id FROM t"), [(1,), (2,), (3,)])


class SqlServer:
    """`dump` returns the statements that create all tables and rows."""

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(cls.kind())

    def load(self, statements):
        self.server.sql(*statements)

    def test_store(self):
        self.assert_store_continues(self.server.url(), self.dump, self.load)

    def test_id_stamps(self):
        target = self.server.table("t", columns="auto")

        def write():
            self.server.sql("CREATE TABLE t (id INT)")
            self.finish(through(self.feed({"id": 1}, {"id": 2}), BY_ID), target, **ONCE)
            self.server.sql(KEEP_IDS)
            return self.dump()

        self.load(self.restore(write))
        self.finish(through(self.feed({"id": 3}), BY_ID), target, **ONCE)
        self.assertEqual(self.server.sql("SELECT id FROM t ORDER BY id"), [(1,), (2,), (3,)])

    def test_snapshot_progress(self):
        self.server.sql("CREATE TABLE t (id INT PRIMARY KEY)", "INSERT INTO t VALUES " + ",".join(f"({n})" for n in range(3000)))
        source = self.capture()

        def write():
            running = self.launch(through(source, {"limiter": {"messages_per_second": 200}}), batch_size=50)
            self.until(lambda: running.wait_a_moment() and len(self.lines()) >= 600)
            self.stop(running)
            return {"delivered": len(self.lines()), "facts": self.facts()}

        result = self.restore(write)
        self.adapt(result["facts"])
        self.server.sql("INSERT INTO t VALUES (-1)")
        ids = sorted(json.loads(line)["id"] for line in self.finish(source))
        self.assertEqual(ids, [-1, *range(ids[1], 3000)])
        self.assertIn(ids[1], range(1, result["delivered"] + 1))


class Postgres(SqlServer, samples.Case):
    kind = databases.Postgres

    def setUp(self):
        super().setUp()
        self.server.sql("DROP SCHEMA public CASCADE", "CREATE SCHEMA public")

    def dump(self):
        return dump_postgres(self.server)

    def capture(self):
        self.server.sql("CREATE PUBLICATION p FOR TABLE t")
        options = {"slot_name": "s", "publication": "p"} | former_defaults(on_schema_change="warn")
        return {"postgres_cdc": {"url": self.server.url()} | options}

    def facts(self):
        """The numbers by which the input recognizes the server, the table and its place in the publication."""
        query = """SELECT system_identifier::text, prrelid::text, prpubid::text, p.oid::text, a.xmin::text
            FROM pg_control_system(), pg_publication_rel p JOIN pg_attribute a ON attrelid = prrelid AND attnum = 1"""
        return self.server.sql(query)[0]

    def adapt(self, facts):
        self.server.sql("SELECT pg_create_logical_replication_slot('s', 'pgoutput')")
        today = dict(zip(facts, self.facts(), strict=True))
        for path in (self.folder / "state").rglob("*.json"):
            path.write_text(re.sub(r"(?<!int:)\b\d+", lambda number: today.get(number[0], number[0]), path.read_text()))


class MariaDb(SqlServer, samples.Case):
    kind = binlog_servers.LoggingServer

    def setUp(self):
        """The same statements then get the same GTIDs as in the sample."""
        super().setUp()
        self.server.sql("DROP DATABASE mqb", "CREATE DATABASE mqb", "RESET MASTER")

    def dump(self):
        statements = []
        with contextlib.closing(self.server.session()) as session:
            for (table,) in self.server.sql("SHOW TABLES"):
                statements.append(self.server.sql(f"SHOW CREATE TABLE {table}")[0][1])
                for row in self.server.sql(f"SELECT * FROM {table}"):
                    cells = (f"x'{cell.hex()}'" if isinstance(cell, bytes) else session.escape(cell) for cell in row)
                    statements.append(f"INSERT INTO {table} VALUES ({', '.join(cells)})")
        return statements

    def capture(self):
        return {"mysql_cdc": {"url": self.server.url()} | former_defaults(on_schema_change="warn")}

    def facts(self):
        return None

    def adapt(self, _):
        pass

    def test_mirror_positions(self):
        source = {"mysql_cdc": {"url": self.server.url(), "start_gtids": "0-1-1", "column_types": True}}
        target = {"sqlx": {"url": "sqlite://data.db", "table": "t", "columns": "auto", "mirror": True, "create": True, "repair": False}}

        def insert(number):
            self.server.sql(f"SET timestamp = {1_700_000_000 + number}", f"INSERT INTO t VALUES ({number})")

        def write():
            """The capture's position is set back. The table has no key, so only the mirror's position prevents duplicates."""
            self.finish(source, target, require=["ordered"])
            shutil.copytree(self.folder / "state", self.folder / "earlier", ignore=shutil.ignore_patterns("admin.sock"))
            insert(2)
            self.finish(source, target, require=["ordered"])
            shutil.rmtree(self.folder / "state")
            (self.folder / "earlier").rename(self.folder / "state")

        self.server.sql("CREATE TABLE t (id INT)")
        insert(1)
        self.restore(write)
        insert(2)
        insert(3)
        self.finish(source, target, require=["ordered"])
        self.assertEqual(self.sqlite("SELECT id FROM t"), [(1,), (2,), (3,)])
        self.assertIn("records as applied", self.log)


class Redis(samples.Case):
    def setUp(self):
        super().setUp()
        self.server = self.enterContext(databases.Redis())

    def test_store(self):
        def save():
            return {key.hex(): self.server.command("GET", key).hex() for key in self.server.command("KEYS", "*")}

        def load(entries):
            for key, value in entries.items():
                self.server.command("SET", bytes.fromhex(key), bytes.fromhex(value))

        self.assert_store_continues(self.server.url(), save, load)

    def test_record_of_a_group(self):
        """The new server lacks the group, which only the record can reveal."""
        source = self.server.input("é", **former_defaults(group=None))

        def write():
            self.finish(self.feed(1), self.server.output("é"))
            self.assertEqual(self.finish(source), ["1"])
            return self.source_of_record()

        self.move_record(self.restore(write), self.server.port)
        self.finish(self.feed(2, name="new"), self.server.output("é"), name="fill")
        self.assertEqual(self.finish(source), ["2"])
        self.assertIn("was lost and is recreated", self.log)


class MongoDb(samples.Case):
    def test_snapshot_position(self):
        import pymongo
        from bson import json_util

        server = self.enterContext(servers.MongoDb())
        database = self.enterContext(pymongo.MongoClient(server.url(), w="majority")).d
        database.t.insert_many([{"_id": 1}, {"_id": 2}])
        sources = [server.input("t", consume="snapshot", group="c", checkpoint_store=place) for place in (None, "saved.json")]

        def write():
            for source in sources:
                self.assertEqual(len(self.finish(source)), 2)
            return json_util.dumps(database.mqb_cursors_t.find(), json_options=json_util.CANONICAL_JSON_OPTIONS)

        database.mqb_cursors_t.insert_many(json_util.loads(self.restore(write)))
        database.t.insert_one({"_id": 3})
        for source in sources:
            self.assert_continues(source, '{"_id":3}')


class ClickHouse(samples.Case):
    def test_cursor(self):
        server = self.enterContext(clickhouse_server.ClickHouse())
        server.sql("CREATE TABLE t (id Int32) ENGINE = MergeTree ORDER BY id")
        server.sql("INSERT INTO t VALUES (1), (2)")
        source = server.input("t", **former_defaults(group="c"))
        self.restore(lambda: self.assertEqual(len(self.finish(source)), 2))
        server.sql("INSERT INTO t VALUES (3)")
        self.assert_continues(source, '{"id":3}')


if __name__ == "__main__":
    bridge.main()
