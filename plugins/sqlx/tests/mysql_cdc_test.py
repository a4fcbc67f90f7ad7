"""Change capture from MariaDB, or from MySQL among the current servers."""

import contextlib
import json
import pathlib
import re
import struct
import time
import unittest
import zlib

import bridge
from binlog_servers import IS_MYSQL, LoggingServer
from routes import LONG, Case, file, route

only_mysql = unittest.skipUnless(IS_MYSQL, "runs in ./dev ci current")
SAMPLE = "'a\\\\~ é€ЖΩשกこｱ漢丂한😀'"
MANY_LABELS = ",".join(f"'l{number}'" for number in range(300))
EDGE_VALUES = {
    "YEAR": ["0", "1901", "2155"],
    "TINYINT": ["-128", "127"],
    "TINYINT UNSIGNED": ["255"],
    "BOOLEAN": ["0", "1", "5"],
    "TINYINT(1) UNSIGNED": ["1", "200"],
    "TINYINT(1) ZEROFILL": ["1", "200"],
    "SMALLINT": ["-32768"],
    "MEDIUMINT": ["-8388608"],
    "MEDIUMINT UNSIGNED": ["16777215"],
    "INT ZEROFILL": ["7", "4294967295"],
    "BIT(1)": ["0", "1"],
    "BIT(10)": ["5", "1023"],
    "BIT(64)": ["18446744073709551615"],
    "BIGINT": ["-9223372036854775808"],
    "BIGINT UNSIGNED": ["18446744073709551615"],
    "DECIMAL(65,30)": ["0", "-1e-30", "12345678901234567890123456789012345.5"],
    "DECIMAL(9,9)": ["-0.000000001"],
    "DECIMAL(18)": ["0", "-1000000000"],
    "DECIMAL(6,2) ZEROFILL": ["1.5"],
    "FLOAT": ["1234567", "52.520008", "3.4028234e38", "1e-40", "0"],
    "FLOAT(7,2)": ["1.5", "-12345.67"],
    "FLOAT ZEROFILL": ["1.5"],
    "DOUBLE": ["0.30000000000000004", "-1e300", "1e15", "1e-15", "5e-324", "-0e0"],
    "DOUBLE(10,3)": ["1.5", "1.118", "-0.1"],
    "GEOMETRY": ["ST_GeomFromText('LINESTRING(0 0, 1 1)', 4326)"],
    "POINT": ["POINT(1, 2)"],
    "CHAR(3) CHARACTER SET latin1": ["''", "'ü '"],
    "CHAR(255)": [SAMPLE],
    "VARCHAR(9) DEFAULT 'it''s'": ["' a '"],
    "VARCHAR(300)": [SAMPLE],
    "TINYTEXT": ["x'00010a'"],
    "MEDIUMTEXT": ["REPEAT('ü', 40000)"],
    "BINARY(4)": ["''", "x'ff'", "x'00000020'"],
    "VARBINARY(9)": ["x'ff00'"],
    "LONGBLOB": ["''", "x'00ff'"],
    "ENUM('web','it''s','ü') CHARACTER SET latin1": ["'it''s'", "'ü'", "'other'"],
    f"ENUM({MANY_LABELS})": ["'l299'"],
    "SET('a','b','c','d','e','f','g','h','ü') CHARACTER SET utf16": ["''", "'a,ü'"],
    "DATE": ["'0000-00-00'", "'2026-00-00'", "'9999-12-31'"],
    "JSON": [
        "'null'",
        """'{"b": [1, -70000, 2.5, 1e20, 3.0, 1e-7, true, null, {}], "": 18446744073709551615, "n": -9007199254740993}'""",
        "JSON_OBJECT('long', REPEAT('ü', 40000), 'n', 70000, 'list', JSON_ARRAY(REPEAT('x', 70000), -1))",
        "JSON_ARRAY(1.50, DATE'2026-03-04', TIME'-01:02:03.5', TIMESTAMP'2026-03-04 01:02:03', x'41', _utf8mb4 x'01080a225c2f1f')",
    ],
    "INT INVISIBLE": ["1"],
    "INT AS (id + 1) STORED": ["DEFAULT"] * 7,
    "INT AS (id + 2) VIRTUAL": ["DEFAULT"] * 7,
}
for digits in range(7):
    EDGE_VALUES[f"TIME({digits})"] = ["'-01:02:03.5'", "'838:59:59'", "'-00:00:00.123411'", "'0:0:0'"]
    EDGE_VALUES[f"DATETIME({digits})"] = ["0", "'9999-12-31 23:59:59.123411'"]
    EDGE_VALUES[f"TIMESTAMP({digits}) NULL"] = ["0", "'2038-01-19 03:14:07.012341'"]
if not IS_MYSQL:
    EDGE_VALUES |= {
        "UUID": ["'a0eebc99-9c0b-1ef8-bb6d-6bb9bd380000'", "'a0eebc99-9c0b-7ef8-bb6d-6bb9bd380a11'"],
        "INET4": ["'192.0.2.0'"],
        "INET6": ["'::'", "'::ffff:192.0.2.1'", "'2001:db8:0:1:2:3:4:5'", "'2001:db8:1:1:2:3:4:0'", "'2001:db8::1'", "'::1'"],
        "TEXT COMPRESSED": ["''", "'a'", "REPEAT('ü', 1000)"],
        "VARCHAR(255) COMPRESSED CHARACTER SET latin1": ["REPEAT('ü', 255)"],
        "TEXT COLLATE utf8mb4_uca1400_ai_ci UNIQUE": ["'ü'"],
    }


class Capture(Case):
    """Each test has its own database with the table t, and one state directory for all its runs."""

    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(LoggingServer())

    def setUp(self):
        super().setUp()
        self.server.sql(f"CREATE DATABASE {self.name} CHARACTER SET utf8mb4")
        self.sql("CREATE TABLE t (id INT PRIMARY KEY, v TEXT)")

    def sql(self, *statements):
        return self.server.sql(f"USE {self.name}", *statements)

    def set_global(self, name, value):
        previous = self.sql(f"SELECT @@global.{name}")[0][0]
        self.addCleanup(self.sql, f"SET GLOBAL {name} = {previous!r}")
        self.sql(f"SET GLOBAL {name} = {value}")

    def source(self, user="root", **options):
        return {"mysql_cdc": {"url": self.server.url(user=user).removesuffix("mqb") + self.name} | options}

    def launch(self, source, *flags):
        self.write("out", "")
        running = self.start(
            "run",
            self.write("r.json", json.dumps({"routes": {"r": route(source, file("out", format="envelope_json"))}})),
            "--state-dir",
            "state",
            *flags,
        )
        running.state = "state"
        return running

    def delivered(self):
        """Fractions stay text, so that their digits are compared."""
        return [json.loads(line, parse_float=str) for line in self.lines()]

    def messages(self, code=0, **options):
        running = self.launch(self.source(**options), "--drain")
        self.assert_ended(running, code)
        self.log = running.text
        return self.delivered()

    def rows(self, **options):
        return [message["payload"] for message in self.messages(**options)]

    def ids(self, **options):
        return [row.get("id") for row in self.rows(**options)]

    def insert(self, *ids):
        self.sql("INSERT INTO t (id) VALUES " + ",".join(f"({number})" for number in ids))

    def checkpoint(self, action, *flags, code=0):
        done = self.bridge("checkpoint", action, "r", "r.json", "--state-dir", "state", *flags)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def connect_check(self, **options):
        routes = {"r": route(self.source(**options), None, require=["at_least_once"])}
        done = self.bridge("check", self.write("check.json", json.dumps({"routes": routes})), "--connect")
        return done.returncode != 0, done.stdout + done.stderr

    def assert_stops(self, cause, reason):
        """Earlier changes are delivered, each run stops at the same place, and the advised command skips one transaction."""
        self.messages()
        self.insert(1)
        cause()
        self.insert(9)
        for wanted in ([1], []):
            self.assertEqual(self.ids(code=1), wanted)
            self.assertIn(reason, self.log)
        self.checkpoint("set", "--to", re.search(r"--to (\S+)`", self.log)[1])
        self.assertEqual(self.ids(), [9])

    def assert_stream_equals_snapshot(self, columns):
        self.sql(f"CREATE TABLE typed (id INT PRIMARY KEY, {', '.join(f'c{n} {declared}' for n, declared in enumerate(columns))})")
        self.messages()
        count = max(map(len, columns.values()))
        for row in range(count):
            cells = [f"c{n} = {values[row]}" for n, values in enumerate(columns.values()) if row < len(values)]
            self.sql("SET sql_mode = ''", f"INSERT INTO typed SET id = {row}, {', '.join(cells)}")
        streamed = self.messages(column_types=True)
        copied = self.messages(column_types=True, consume="snapshot")
        self.assertEqual(len(streamed), count)
        differences = [
            (declared, change["payload"][f"c{n}"], row["payload"][f"c{n}"])
            for change, row in zip(streamed, copied, strict=True)
            for n, declared in enumerate(columns)
            if repr(change["payload"][f"c{n}"]) != repr(row["payload"][f"c{n}"])
        ]
        self.assertEqual(differences, [])
        for definitions in zip(*(json.loads(side[0]["metadata"]["cdc.columns"])["columns"] for side in (streamed, copied)), strict=True):
            self.assertEqual(*definitions)
        return {declared: [change["payload"][f"c{n}"] for change in streamed] for n, declared in enumerate(columns)}

    # Messages

    def test_a_snapshot_is_followed_by_the_changes_once(self):
        self.sql("INSERT INTO t VALUES (1, 'old')")
        (row,) = self.messages()
        self.assertEqual((row["payload"], row["metadata"]["mysql.snapshot"]), ({"id": 1, "v": "old"}, "true"))
        self.sql("INSERT INTO t VALUES (2, NULL)", "UPDATE t SET id = 3 WHERE id = 1", "DELETE FROM t WHERE id = 2", "TRUNCATE t")
        changes = self.messages()
        self.assertEqual([change["payload"] for change in changes], [{"id": 2, "v": None}, {"id": 3, "v": "old"}, {"id": 2, "v": None}, {}])
        self.assertEqual([change["metadata"]["mysql.operation"] for change in changes], ["insert", "update", "delete", "truncate"])
        wanted = {"mysql.schema": self.name, "mysql.table": "t", "mysql.key": '{"id":3}', "mysql.old_key": '{"id":1}'}
        self.assertEqual({name: changes[1]["metadata"][name] for name in wanted}, wanted)
        positions = [message["metadata"]["cdc.position"] for message in (row, *changes)]
        self.assertEqual(positions, sorted(set(positions)))
        self.assertEqual(self.messages(), [])

    def test_every_type_has_the_value_of_the_snapshot(self):
        values = self.assert_stream_equals_snapshot(EDGE_VALUES)
        self.assertEqual(values["TIME(1)"][:3], ["-01:02:03.5", "838:59:59.0", "-00:00:00.1"])
        self.assertEqual(values["TIMESTAMP(3) NULL"][1], "2038-01-18T21:29:07.012Z")
        self.assertEqual(values["FLOAT"][:2], [1234567, "52.520008"])
        self.assertEqual(values["DOUBLE"][:5], ["0.30000000000000004", "-1e300", "1e15", "0.000000000000001", "5e-324"])

    def test_every_character_set_has_the_text_of_the_snapshot(self):
        all_bytes = f"x'{bytes(range(256)).hex()}'"
        columns = {}
        for name, _, _, size in self.sql("SHOW CHARACTER SET"):
            columns[f"TEXT CHARACTER SET {name}"] = [SAMPLE] + [all_bytes] * (size == 1)
            columns[f"CHAR(20) CHARACTER SET {name}"] = [SAMPLE]
        values = self.assert_stream_equals_snapshot(columns)
        self.assertEqual(values["TEXT CHARACTER SET latin1"][0], "a\\~ é€??????????")

    def test_the_debezium_format_has_both_rows(self):
        self.insert(1)
        self.messages()
        self.sql("UPDATE t SET v = 'new'")
        (event,) = self.rows(format="debezium")
        self.assertEqual((event["op"], event["before"], event["after"]), ("u", {"id": 1, "v": None}, {"id": 1, "v": "new"}))
        self.assertEqual((event["source"]["db"], event["source"]["file"]), (self.name, self.server.log_files()[-1]))

    def test_only_selected_tables_are_delivered(self):
        tables = ["t", f"mqb.{self.name}"]
        self.messages(tables=tables)
        self.assertIn(f"there is no table mqb.{self.name}", self.log)
        self.sql("CREATE TABLE other SELECT 1 AS id", f"CREATE TABLE mqb.{self.name} SELECT 2 AS id", "TRUNCATE other")
        self.insert(3)
        self.assertEqual(self.ids(tables=tables), [2, 3])

    def test_a_cascade_is_not_logged_and_both_commands_say_so(self):
        self.sql("CREATE TABLE child (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES t (id) ON DELETE CASCADE)")
        self.insert(1, 2)
        self.sql("INSERT INTO child VALUES (1), (2)")
        self.messages()
        for text in (self.log, self.connect_check()[1]):
            self.assertRegex(text, r"cascade from \w+\.t to \w+\.child .*the same foreign key")
        self.sql("DELETE FROM t WHERE id = 1", "SET foreign_key_checks = 0", "DELETE FROM t")
        got = [(message["metadata"]["mysql.table"], message["metadata"].get("mysql.foreign_key_checks")) for message in self.messages()]
        self.assertEqual(got, [("t", None), ("t", "false")])

    # Transactions

    def test_compressed_events_and_files_without_checksums_are_read(self):
        self.messages()
        self.set_global("binlog_checksum", "NONE")
        self.set_global("binlog_transaction_compression" if IS_MYSQL else "log_bin_compress", 1)
        self.sql("INSERT INTO t VALUES (1, REPEAT('a', 60000))", "UPDATE t SET id = 2", "DELETE FROM t", f"TRUNCATE /* {'x' * 300} */ t")
        self.assertRegex(str(self.sql(f"SHOW BINLOG EVENTS IN '{self.server.log_files()[-1]}'")), "Transaction_payload|rows_compressed")
        self.assertEqual(self.rows(), [{"id": number, "v": "a" * 60000} for number in (1, 2, 2)] + [{}])

    def test_xa_rows_are_delivered_at_their_commit_also_after_a_restart(self):
        def prepare(name, number, ending="PREPARE '{}'"):
            session = self.enterContext(contextlib.closing(self.server.session())).cursor()
            for statement in ("XA START '{}'", f"INSERT INTO {self.name}.t (id) VALUES ({number})", "XA END '{}'", f"XA {ending}"):
                session.execute(statement.format(name))
            return session

        early = prepare("early", 0)
        self.messages()
        kept = prepare("kept", 1)
        undone = prepare("undone", 2)
        prepare("direct", 3, "COMMIT '{}' ONE PHASE")
        self.assertEqual(self.ids(), [3])
        undone.execute("XA ROLLBACK 'undone'")
        self.insert(4)
        kept.execute("XA COMMIT 'kept'")
        self.assertEqual(self.ids(), [4, 1])
        early.execute("XA COMMIT 'early'")
        self.assertEqual(self.ids(), [])
        self.assertIn("was prepared before the capture began", self.log)

    @unittest.skipIf(IS_MYSQL, "MySQL refuses such a transaction when it has GTIDs")
    def test_logged_rows_behind_a_rolled_back_savepoint_are_dropped(self):
        self.sql("CREATE TABLE plain (id INT) ENGINE = MyISAM", "FLUSH BINARY LOGS")
        self.messages()
        undone = ["SAVEPOINT `a b`", "INSERT INTO t (id) VALUES (2)", "INSERT INTO plain VALUES (0)", "ROLLBACK TO `A B`"]
        self.sql("BEGIN", "INSERT INTO t (id) VALUES (1)", *undone, "INSERT INTO t (id) VALUES (3)", "COMMIT")
        self.sql("BEGIN", *undone, "INSERT INTO t (id) VALUES (4)", "COMMIT")
        self.assertIn("ROLLBACK TO", str(self.sql(f"SHOW BINLOG EVENTS IN '{self.server.log_files()[-1]}'")))
        self.assertEqual(self.ids(), [0, 1, 3, 0, 4])

    def test_a_transaction_is_larger_than_the_memory_that_it_takes(self):
        count = 16000 if LONG else 1600
        running = self.host(r=route(self.source(), {"null": {}}))
        self.until_state(running)
        self.sql("INSERT INTO t VALUES " + ",".join(f"({number}, REPEAT('x', 65000))" for number in range(count)), "FLUSH BINARY LOGS")
        self.until(lambda: self.status(running).get("delivered") == count)
        peak_kib = int(re.search(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{running.process.pid}/status").read_text())[1])
        self.assertLess(peak_kib, 100_000)

    def test_a_stop_inside_a_transaction_resumes_at_the_next_row(self):
        self.messages()
        self.insert(*range(5000))
        running = self.launch(self.source() | {"steps": [{"limiter": {"messages_per_second": 500}}]})
        self.until(self.lines)
        self.stop(running)
        first = [message["payload"]["id"] for message in self.delivered()]
        self.assertLess(len(first), 5000)
        self.assertEqual(first + self.ids(), list(range(5000)))

    def test_transactions_of_other_origins_are_resumed(self):
        origin = "SET gtid_next = 'AUTOMATIC:batch'" if IS_MYSQL else "SET gtid_domain_id = 7"
        self.messages()
        for number in (1, 3):
            self.sql(origin, f"INSERT INTO t (id) VALUES ({number})")
            self.insert(number + 1)
            self.assertEqual(self.ids(), [number, number + 1])

    # What cannot be captured

    def test_a_change_in_statement_format_stops_the_route(self):
        def write():
            self.sql(f"CREATE TABLE mqb.{self.name} (id INT)", "SET binlog_format = MIXED", f"INSERT INTO mqb.{self.name} VALUES (1)")
            self.sql("SET binlog_format = MIXED", "INSERT INTO t VALUES (2, 'private')")

        self.assert_stops(write, f"{self.name}.t was logged as a statement")

    def test_a_minimal_row_image_stops_the_route(self):
        self.assert_stops(lambda: self.sql("SET binlog_row_image = MINIMAL", "UPDATE t SET v = 'a'"), "binlog_row_image = FULL")

    def test_rows_without_column_names_stop_the_route(self):
        statements = ["SET GLOBAL binlog_row_metadata = MINIMAL", "DELETE FROM t", "SET GLOBAL binlog_row_metadata = FULL"]
        self.assert_stops(lambda: self.sql(*statements), "binlog_row_metadata = FULL")

    @only_mysql
    def test_a_partial_json_update_stops_the_route(self):
        self.sql("CREATE TABLE documents SELECT JSON_ARRAY(1, REPEAT('x', 100)) AS j")
        statements = ["SET binlog_row_value_options = PARTIAL_JSON", "UPDATE documents SET j = JSON_SET(j, '$[0]', 2)"]
        self.assert_stops(lambda: self.sql(*statements), "binlog_row_value_options")

    def test_an_unknown_event_stops_the_route(self):
        def write():
            self.sql("FLUSH BINARY LOGS", "DELETE FROM t", "FLUSH BINARY LOGS")
            name = self.server.log_files()[-2]
            begin, end = next((row[1], row[4]) for row in self.sql(f"SHOW BINLOG EVENTS IN '{name}'") if row[2].startswith("Delete_rows"))
            path = self.server.folder / "private/data" / name
            log = bytearray(path.read_bytes())
            log[begin + 4] = 22
            struct.pack_into("<I", log, end - 4, zlib.crc32(log[begin : end - 4]))
            path.write_bytes(log)

        self.assert_stops(write, "the unknown type 22")

    def test_check_names_all_wrong_settings(self):
        settings = {"binlog_format": "MIXED", "binlog_row_image": "MINIMAL", "binlog_row_metadata": "MINIMAL"}
        for name, value in settings.items():
            self.set_global(name, value)
        has_failed, text = self.connect_check()
        self.assertTrue(has_failed)
        for name, value in settings.items():
            self.assertRegex(text, rf"{name} = \w+ \(it is {value}\)")

    def test_check_names_missing_privileges_and_what_is_left_out(self):
        self.sql("CREATE USER ada", "GRANT SELECT ON t TO ada")
        self.sql("CREATE TABLE keyless (id INT, FOREIGN KEY (id) REFERENCES t (id) ON UPDATE SET NULL)")
        if not IS_MYSQL:
            self.sql("CREATE TABLE history (id INT) WITH SYSTEM VERSIONING")
        for privilege in (
            "REPLICATION CLIENT ON *.*" if IS_MYSQL else "BINLOG MONITOR ON *.*",
            f"SELECT ON {self.name}.*",
            "REPLICATION SLAVE ON *.*",
        ):
            has_failed, text = self.connect_check(user="ada")
            self.assertTrue(has_failed, text)
            self.assertIn(privilege.removesuffix(" ON *.*"), text)
            self.sql(f"GRANT {privilege} TO ada")
        has_failed, text = self.connect_check(user="ada")
        self.assertFalse(has_failed, text)
        for warning in ["keyless has no primary key", "ON UPDATE SET NULL"] + ["history is not captured"] * (not IS_MYSQL):
            self.assertIn(warning, text)
        self.insert(1)
        self.assertIn(1, self.ids(user="ada"))

    def test_invalid_options_are_refused(self):
        for name, value in (("start_gtids", "bin.000001:4"), ("tables", ["order*"]), ("url", "postgres://127.0.0.1/d")):
            done = self.check(self.source(**{name: value}), None)
            self.assertEqual(done.returncode, 2)
            self.assertIn(f"{name}: ", done.stderr)

    # Definitions

    def test_rows_have_the_columns_of_their_time(self):
        self.messages()
        self.sql("INSERT INTO t VALUES (1, 'a')", "ALTER TABLE t DROP v, ADD w INT FIRST", "INSERT INTO t VALUES (7, 2)", "DROP TABLE t")
        self.assertEqual(self.rows(), [{"id": 1, "v": "a"}, {"w": 7, "id": 2}])
        self.assertIn("t was dropped or renamed", self.log)

    def test_a_truncate_is_recognised_in_any_spelling(self):
        self.sql("CREATE TABLE `ü ``x` (id INT)")
        self.messages()
        self.server.sql(f"/* a */ truncate -- b\n table {self.name} . `ü ``x`")
        self.sql("SET sql_mode = ANSI_QUOTES", '/*!40000 TRUNCATE "ü `x" */', "SET NAMES latin1", "TRUNCATE `ü ``x`".encode("latin1"))
        self.assertEqual([message["metadata"]["mysql.table"] for message in self.messages()], ["ü `x"] * 3)

    def test_only_an_alter_that_changes_rows_repeats_the_snapshot(self):
        self.insert(1)
        self.messages()
        self.sql(
            "ALTER TABLE t ADD a DECIMAL(5,2) DEFAULT NULL COMMENT 'NOT NULL', ADD INDEX (a, id)", "ANALYZE TABLE t", "OPTIMIZE TABLE t"
        )
        self.sql("CREATE TABLE IF NOT EXISTS t (id INT)", "CREATE VIEW w AS SELECT 1")
        self.assertEqual(self.rows(), [])
        self.sql("ALTER TABLE t DROP INDEX a, ADD b INT DEFAULT 42")
        self.assertEqual(self.rows(code=1, on_schema_change="fail"), [])
        self.assertEqual(self.rows(), [{"id": 1, "v": None, "a": None, "b": 42}])
        self.sql("RENAME TABLE t TO u")
        self.assertEqual({message["metadata"]["cdc.table"] for message in self.messages()}, {"u"})

    def test_a_column_with_the_name_of_a_former_one_repeats_the_snapshot(self):
        self.insert(1)
        self.messages()
        for alteration, ids in (
            ("DROP COLUMN v, ADD a INT", []),
            ("ADD (b DECIMAL(5,2), `V` INT)", [1]),
            ("DROP a, ADD a INT", [1]),
            ("CHANGE b c INT", [1]),
            ("ADD COLUMN b INT", [1]),
        ):
            self.sql("ALTER TABLE t " + alteration)
            self.assertEqual(self.ids(), ids, alteration)

    def test_a_change_that_a_snapshot_cannot_repair_stops_a_mirror(self):
        self.sql("ALTER TABLE t PARTITION BY HASH (id) PARTITIONS 2", "CREATE TABLE gone (id INT)")
        self.messages()
        self.sql("DROP TABLE gone")
        self.messages(on_schema_change="snapshot")
        for statement, reason in (
            ("CREATE TABLE gone (id INT)", "gone was replaced"),
            ("ALTER TABLE t TRUNCATE PARTITION p0", "has removed or exchanged rows"),
            ("ALTER TABLE t DROP PRIMARY KEY", "the primary key of"),
        ):
            self.sql(statement)
            for policy, code in (("snapshot", 1), ("warn", 0)):
                self.messages(code=code, on_schema_change=policy)
                self.assertIn(reason, self.log)

    # Positions

    def test_a_route_starts_after_a_given_gtid_set_without_a_snapshot(self):
        self.insert(1)
        takeover = {"start_gtids": self.server.gtids(), "start": "earliest"}
        self.insert(2)
        self.assertEqual((self.ids(**takeover), self.ids(**takeover)), ([2], []))

    def test_a_zero_date_in_a_debezium_key_stops_the_route_at_its_position(self):
        self.sql("CREATE TABLE days (id DATE PRIMARY KEY)")
        self.messages(format="debezium")
        self.sql("SET sql_mode = ''", "INSERT INTO days VALUES ('1970-01-01'), ('0000-00-00')")
        self.messages(code=1, format="debezium")
        self.assertRegex(self.log, "cannot hold the key .0000-00-00.*set format: row")
        self.assertEqual(self.ids(), ["1970-01-01", "0000-00-00"])

    def test_the_checkpoint_can_be_shown_set_and_reset(self):
        self.insert(1)
        self.messages()
        (saved,) = json.loads(self.checkpoint("show", "--json"))["checkpoints"]
        self.insert(2)
        first = self.messages()
        self.checkpoint("set", "--to", "yesterday", code=2)
        self.checkpoint("set", "--to", saved["position"])
        self.assertEqual(self.messages(), first)
        self.checkpoint("reset")
        self.assertEqual(self.ids(), [1, 2])

    def test_check_saves_no_position_and_a_store_on_the_source_is_not_captured(self):
        options = {"checkpoint_store": self.source()["mysql_cdc"]["url"], "start": "latest"}
        self.assertFalse(self.connect_check(**options)[0])
        self.insert(1)
        self.assertEqual(self.ids(**options), [])
        self.insert(2)
        self.assertEqual((self.ids(**options), self.ids(**options)), ([2], []))

    def test_an_expired_log_stops_the_route_until_the_gap_is_accepted(self):
        self.messages()
        self.insert(1)
        self.messages()
        self.server.purge_logs(self.until)
        self.assertEqual(self.ids(), [], "nothing unread has expired")
        self.insert(2)
        self.server.purge_logs(self.until)
        self.insert(3)
        for _ in range(2):
            self.assertEqual(self.ids(code=1), [])
            self.assertIn("on_gap", self.log)
        self.assertEqual(self.ids(on_gap="start_from_now"), [1, 2, 3])
        self.assertIn("changes are missing", self.log)

    def test_a_log_that_repeats_the_saved_gtids_is_not_continued(self):
        self.server.reset_logs()
        self.messages()
        self.insert(1)
        self.assertEqual(self.ids(), [1])
        time.sleep(1)  # MariaDB logs whole seconds
        self.server.reset_logs()
        self.insert(2)
        self.insert(3)
        self.assertEqual(self.ids(code=1), [])
        self.assertIn("restored or reset", self.log)

    def test_the_lag_is_the_unread_part_of_the_log(self):
        running = self.launch(self.source())
        self.until(lambda: self.status(running).get("lag") == {"bytes": 0})
        self.bridge("pause", "r", "--state-dir", "state")
        self.until_state(running, "paused")
        self.sql(*(f"INSERT INTO t VALUES ({number}, REPEAT('x', 60000))" for number in range(60)))
        self.until(lambda: self.status(running)["lag"]["bytes"] > 60000)

    @unittest.skipUnless(LONG, "starts a second server")
    def test_a_replica_continues_the_position(self):
        replica = self.enterContext(LoggingServer(server_id=2))
        replica.sql(f"CREATE DATABASE {self.name} CHARACTER SET utf8mb4", f"CREATE TABLE {self.name}.t (id INT PRIMARY KEY, v TEXT)")
        replica.follow(self.server)
        on_replica = {"url": replica.url().removesuffix("mqb") + self.name}
        self.messages()
        self.insert(1)
        self.assertEqual(self.ids(), [1])
        self.assertEqual(self.ids(code=1, **on_replica), [], "the replica is behind")
        self.insert(2)
        replica.sql("START REPLICA")
        self.until(lambda: replica.gtids() == self.server.gtids())
        replica.sql("STOP REPLICA", f"INSERT INTO {self.name}.t (id) VALUES (3)")
        self.assertEqual(self.ids(**on_replica), [2, 3])


if __name__ == "__main__":
    bridge.main()
