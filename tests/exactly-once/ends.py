"""The sources and outputs that several pairs use: adapters of the guarantee suite, with what a pair needs in addition."""

import importlib

import commit_link
import sql_tables
from adapters import mariadb, postgres, sqlite

ELSEWHERE = {"KafkaSource": "kafka_ends", "KafkaOutput": "kafka_ends", "JetStreamSource": "nats_ends"}


def __getattr__(name):
    """A broker's client is installed only for the tests of its plugin, so it is imported on first use."""
    if name not in ELSEWHERE:
        raise AttributeError(name)
    return getattr(importlib.import_module(ELSEWHERE[name]), name)


class TableOutput(sql_tables.Table):
    """No key of the table prevents a duplicate."""

    def table(self, **options):
        timeout = {"stall_timeout": "2s"} if self.cell.is_exactly_once else {}
        return super().table(**timeout | options)

    def distinct(self):
        return self.server.sql(f"SELECT count(DISTINCT n) FROM {self.name}")[0][0]


class PostgresOutput(postgres.Dialect, TableOutput):
    protocol = commit_link.Postgres()


class MariaDbOutput(mariadb.Dialect, TableOutput):
    protocol = commit_link.MySql()

    def table(self, **options):
        """The link has to read the traffic."""
        return super().table(url=self.server.url(user="bob") + "?ssl-mode=disabled", **options)


class SqliteOutput(sqlite.Dialect, TableOutput):
    protocol = None
