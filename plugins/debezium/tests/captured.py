"""The databases of the tests, each with the table `items`, and the options that capture it."""

import os

import binlog_servers
import databases

TABLE = "CREATE TABLE items (id int PRIMARY KEY, price decimal(10,2) DEFAULT 1, day date)"
os.environ["JDK_JAVA_OPTIONS"] = "-XX:TieredStopAtLevel=1"  # each child lives for seconds


def insert(ids):
    return "INSERT INTO items (id) VALUES " + ", ".join(f"({number})" for number in ids)


def options(connector, port, user="mqb"):
    properties = {
        "topic.prefix": "shop",
        "database.hostname": "127.0.0.1",
        "database.port": port,
        "table.include.list": r".*\.items",
        "include.schema.changes": False,
        "poll.interval.ms": 20,
    }
    own = {"mysql": {"database.server.id": 77}, "sqlserver": {"database.names": "shop"}}.get(connector, {"database.dbname": "postgres"})
    return {"connector": connector, "username": user, "connect_schema": False, "properties": properties | own}


class Postgres:
    def setUp(self):
        super().setUp()
        self.server = self.enterContext(databases.Postgres())
        self.server.sql(TABLE)
        self.options = options("postgres", self.server.port)

    def lose_position(self):
        self.until(lambda: self.server.sql("SELECT active FROM pg_replication_slots") == [(False,)])
        self.server.sql("SELECT pg_drop_replication_slot('debezium')")


class MySql:
    def setUp(self):
        super().setUp()
        self.server = self.enterContext(binlog_servers.LoggingServer())
        self.server.sql(TABLE)
        self.options = options("mysql", self.server.port, "root")

    def lose_position(self):
        self.server.purge_logs(self.until)
