"""MariaDB, or MySQL among the current servers, with the binary log that change capture needs."""

import databases
import servers

IS_MYSQL = bool(servers.CURRENT)


class LoggingServer(databases.MySql if IS_MYSQL else databases.MariaDb):
    def __init__(self, server_id=1, **options):
        log = "--log-bin=HOME/data/bin --binlog-format=ROW --binlog-row-metadata=FULL --sync-binlog=1"
        gtids = "--gtid-mode=ON --enforce-gtid-consistency" if IS_MYSQL else "--log-slave-updates"
        super().__init__(f"{log} {gtids} --server-id={server_id} --default-time-zone=+05:45 ", **options)

    def gtids(self):
        return self.sql("SELECT @@global.gtid_executed" if IS_MYSQL else "SELECT @@global.gtid_binlog_pos")[0][0]

    def log_files(self):
        return [row[0] for row in self.sql("SHOW BINARY LOGS")]

    def purge_logs(self, until):
        """The server keeps a file while it sends it or needs it for recovery."""

        def is_purged():
            self.sql("FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS", f"PURGE BINARY LOGS TO '{self.log_files()[-1]}'")
            return len(self.log_files()) == 1

        self.sql("FLUSH BINARY LOGS")
        until(is_purged)

    def reset_logs(self):
        self.sql("RESET BINARY LOGS AND GTIDS" if IS_MYSQL else "RESET MASTER")

    def follow(self, primary):
        """Prepares it to replicate the primary's next transactions, after START REPLICA."""
        self.reset_logs()
        link = f"SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = {primary.port}, SOURCE_USER = 'root'"
        if IS_MYSQL:
            self.sql(f"SET GLOBAL gtid_purged = '{primary.gtids()}'", f"CHANGE REPLICATION {link}, SOURCE_AUTO_POSITION = 1")
        else:
            self.sql(*(f"SET GLOBAL {name} = '{primary.gtids()}'" for name in ("gtid_binlog_state", "gtid_slave_pos")))
            self.sql(f"CHANGE {link.replace('SOURCE', 'MASTER')}, MASTER_USE_GTID = slave_pos")
