"""Change capture from MariaDB, or from MySQL among the current servers, through PyMySQL."""

import contextlib
import time

import sql_tables
from binlog_servers import LoggingServer
from endpoint import FIRST_PASSWORD

from adapters import mariadb


@contextlib.contextmanager
def serve(link):
    with LoggingServer(is_secure=True) as server:
        server.front = link.port
        server.sql(f"CREATE USER bob IDENTIFIED BY '{FIRST_PASSWORD}'", "GRANT SELECT, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO bob")
        yield server


class Capture(mariadb.Dialect, sql_tables.Table):
    input_row = 'mysql_cdc: {url: "mysql://m/d"}'
    is_main = True
    stops_at_gap = "on_gap"
    snapshot_end = "the snapshot has read"
    extra_repeats = 50  # the position is saved every 100 ms, and the crash cells send 500 messages a second

    def input(self):
        return {"mysql_cdc": {"url": self.server.url(user="bob"), "tables": [self.name]} | self.login()}

    def expire(self):
        """The cut discards what the server has already sent."""
        self.cut()
        self.server.purge_logs(self.cell.until)

    def recreate(self):
        time.sleep(1)  # MariaDB logs whole seconds
        self.server.reset_logs()
