"""Tables of MariaDB, or of MySQL among the current servers, through PyMySQL."""

import contextlib
import shutil

import databases
import servers
import sql_tables
from endpoint import FIRST_PASSWORD


@contextlib.contextmanager
def serve(link):
    kind = databases.MySql if servers.CURRENT else databases.MariaDb
    with kind(is_secure=True) as server:
        server.front = link.port
        server.sql(f"CREATE USER bob IDENTIFIED BY '{FIRST_PASSWORD}'", "GRANT ALL ON *.* TO bob")
        yield server


class Dialect:
    failure_needs_witness = True
    serial = "BIGINT AUTO_INCREMENT PRIMARY KEY"
    timestamp = "DATETIME(6)"
    long_faults = ("input_server_crash",)
    sensitive_columns = {
        "code": ("CHAR(5) DEFAULT 'a'", "a"),
        "blank": ("VARCHAR(5) DEFAULT ''", ""),
        "moment": ("TIMESTAMP NULL DEFAULT '2026-03-04 01:00:00'", "2026-03-04 01:00:00"),
        "word": ("VARCHAR(9) CHARACTER SET utf8mb4 DEFAULT 'üЖ'", r"üЖ\n"),
    }

    def table(self, **options):
        if self.needs_plain_traffic():
            options["url"] = self.server.url(user="bob") + "?ssl-mode=disabled"
        return super().table(**options)

    def unusual_session(self):
        modes = "ANSI,NO_BACKSLASH_ESCAPES,PAD_CHAR_TO_FULL_LENGTH" + ("" if servers.CURRENT else ",EMPTY_STRING_IS_NULL")
        settings = {"sql_mode": modes, "time_zone": "+05:45", "character_set_results": "latin1", "init_connect": "SET NAMES latin1"}
        (usual,) = self.server.sql("SELECT " + ", ".join(f"@@GLOBAL.{name}" for name in settings))
        resets = [f"SET GLOBAL {name} = '{value}'" for name, value in zip(settings, usual, strict=True)]
        self.cell.addCleanup(self.server.sql, "SET sql_mode = 'ANSI'", *resets)
        self.server.sql(*(f"SET GLOBAL {name} = '{value}'" for name, value in settings.items()))

    @contextlib.contextmanager
    def full(self):
        error = "SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = 1114, MESSAGE_TEXT = 'The table is full'"
        self.server.sql(f"CREATE TRIGGER {self.name} BEFORE INSERT ON {self.name} FOR EACH ROW {error}")
        yield
        self.server.sql(f"DROP TRIGGER {self.name}")

    def fail_one(self, number):
        action = f"IF NEW.n = {number} THEN SIGNAL SQLSTATE '70100' SET MYSQL_ERRNO = 1105; END IF"
        self.server.sql(f"CREATE TRIGGER {self.name}_one BEFORE INSERT ON {self.name} FOR EACH ROW {action}")

    def apply_in_part(self):
        self.server.sql(f"ALTER TABLE {self.name} ENGINE = MyISAM")

    def set_password(self, password):
        self.server.sql(f"ALTER USER bob IDENTIFIED BY '{password}'")

    def use_certificate(self, certificate, key):
        """TLS begins in the middle of the login, so the server terminates it itself."""
        for name, source in (("ca.pem", certificate), ("server.pem", certificate), ("server.key", key)):
            shutil.copyfile(source, self.server.folder / "private" / name)
        self.server.sql("ALTER INSTANCE RELOAD TLS" if servers.CURRENT else "FLUSH SSL")


class Queue(Dialect, sql_tables.Queue):
    pass


class Cursor(Dialect, sql_tables.Cursor):
    def input(self):
        return self.table(cursor_column="id", single_writer=True)


class UpsertByMessage(Dialect, sql_tables.UpsertByMessage):
    pass


class UpsertByKey(Dialect, sql_tables.UpsertByKey):
    pass


class CursorWithManyWriters(Dialect, sql_tables.Cursor):
    input_row = 'sqlx: {url: "mysql://m/d", table: t, cursor_column: id}'
    requires = ("at_most_once",)

    def input(self):
        return self.table(cursor_column="id", cursor_delay="50ms")


class Pooled(Dialect, sql_tables.Pooled):
    pass
