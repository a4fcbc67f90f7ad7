"""Change capture from PostgreSQL: table definitions and their changes, server settings, and what a publication leaves out."""

import datetime
import hashlib
import json
import re
import struct

import bridge
import databases
import proxy
from routes import Case, file, route
from sqlx_faults_test import Faults


class Capturing(Faults):
    def setUp(self):
        super().setUp()
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY, v TEXT)", "CREATE PUBLICATION {t} FOR TABLE {t}")

    def source(self, **options):
        return {"postgres_cdc": {"url": self.server.url(), "publication": self.name, "slot_name": self.name} | options}

    def read(self, code=0, **options):
        """The new messages. `self.log` is the log of the run."""
        self.write("out", "")
        self.log = self.drain(self.source(checkpoint_store="saved.json", **options), file("out", format="envelope_json"), code).text
        return [json.loads(line) for line in self.lines()]

    def payloads(self, **options):
        return [message["payload"] for message in self.read(**options)]

    def assert_increasing(self, messages):
        positions = [message["metadata"]["cdc.position"] for message in messages]
        self.assertEqual(positions, sorted(set(positions)))


class Capture(Capturing, Case):
    kind = databases.Postgres

    def create_user(self, attributes):
        self.sql(f"CREATE USER bob PASSWORD 'not-secret' {attributes}")
        self.addCleanup(self.sql, "DROP OWNED BY bob", "DROP USER bob")
        return self.server.url(user="bob:not-secret")

    def findings(self, is_valid=True, **options):
        result = self.check(self.source(**options), None, "--connect")
        self.assertEqual(result.returncode == 0, is_valid, result.stdout + result.stderr)
        return (result.stdout + result.stderr).replace(self.name, "t")

    def test_the_snapshot_and_the_stream_have_the_same_column_types(self):
        self.sql(
            "CREATE TYPE {t}_e AS ENUM ('b', 'a'); CREATE DOMAIN {t}_d AS NUMERIC(10,2); CREATE DOMAIN {t}_dd AS {t}_d",
            "ALTER TABLE {t} ADD e {t}_e[], ADD d {t}_dd, ALTER v TYPE VARCHAR(9), ALTER v SET DEFAULT 'it''s'",
            "ALTER TABLE {t} DROP CONSTRAINT {t}_pkey, ADD PRIMARY KEY (v, id); INSERT INTO {t} VALUES (1)",
        )
        messages = self.read(column_types=True)
        self.sql("INSERT INTO {t} VALUES (2)", "ALTER TABLE {t} DROP d")
        messages += self.read(column_types=True)
        copied, streamed = (json.loads(message["metadata"]["cdc.columns"].replace(self.name, "t")) for message in messages)
        self.assertEqual((copied, copied["key"]), (streamed, ["v", "id"]))
        wanted = [
            {"name": "v", "type": "character varying(9)", "nullable": False, "default": "'it''s'::character varying"},
            {"name": "e", "type": "t_e[]", "nullable": True, "base_type": "enum[]", "labels": ["b", "a"]},
            {"name": "d", "type": "t_dd", "nullable": True, "base_type": "numeric(10,2)"},
        ]
        self.assertEqual(copied["columns"][1:], wanted)
        self.assert_increasing(messages)

    def test_message_ids_are_those_that_deduplication_stores_hold(self):
        self.sql("ALTER TABLE {t} DROP CONSTRAINT {t}_pkey, ADD PRIMARY KEY (v, id); INSERT INTO {t} VALUES (1, 'a')")
        [copied] = self.read(id_hash="sha256")
        self.sql("DELETE FROM {t}")
        [deleted] = self.read(id_hash="sha256")
        row = b'{"id":1,"v":"a"}'
        commit_us = round(datetime.datetime.fromisoformat(deleted["metadata"]["timestamp"]).timestamp() * 1e6)
        for message, ending in ((copied, row), (deleted, struct.pack("<qq", 0, commit_us))):
            start = f"public.{self.name} {message['metadata']['postgres.operation']}{message['metadata']['postgres.lsn']}"
            self.assertEqual(message["message_id"].replace("-", ""), hashlib.sha256(start.encode() + row + ending).hexdigest()[:32])

    def test_a_truncate_names_children_before_their_parents(self):
        self.sql("CREATE TABLE {t}_b (id INT PRIMARY KEY REFERENCES {t}); CREATE TABLE {t}_c (id INT PRIMARY KEY REFERENCES {t}_b)")
        self.sql("ALTER PUBLICATION {t} ADD TABLE {t}_b, {t}_c")
        self.read()
        self.sql("TRUNCATE {t} CASCADE")
        messages = self.read()
        self.assertEqual([message["metadata"]["postgres.table"].removeprefix(self.name) for message in messages], ["_c", "_b", ""])
        self.assert_increasing(messages)

    def test_old_rows_transactions_and_logical_messages_are_delivered(self):
        options = {"logical_messages": True, "old_row": True, "transaction_id": True}
        self.sql("ALTER TABLE {t} REPLICA IDENTITY FULL; INSERT INTO {t} VALUES (1, 'a')")
        self.read(**options)
        emit = "SELECT pg_logical_emit_message(%s, 'outbox', '[%d]');"
        [(transaction,)] = self.sql(emit % (True, 2) + "UPDATE {t} SET v = 'b';" + emit % (False, 1) + "SELECT txid_current()::text")
        messages = self.read(**options)
        self.assertEqual([message["payload"] for message in messages], [[1], [2], {"id": 1, "v": "b"}])
        names = ("operation", "prefix", "transaction", "old_row")
        wanted = [("message", "outbox", None, None), ("message", "outbox", transaction, None)]
        wanted.append(("update", None, transaction, '{"id":1,"v":"a"}'))
        self.assertEqual([tuple(message["metadata"].get(f"postgres.{name}") for name in names) for message in messages], wanted)
        self.assert_increasing(messages)
        self.assertEqual(self.read(**options), [])

    def test_only_the_added_table_gets_a_snapshot(self):
        options = {"tables": [self.name]}
        self.sql("INSERT INTO {t} VALUES (9); CREATE TABLE {t}_b (id INT PRIMARY KEY); INSERT INTO {t}_b VALUES (1), (2), (3)")
        self.read(**options)
        options["tables"].append(self.name + "_b")
        self.assertIn('does not list "t_b"', self.findings(**options))
        self.sql("INSERT INTO {t}_b VALUES (4)", "ALTER PUBLICATION {t} ADD TABLE {t}_b", "INSERT INTO {t}_b VALUES (5)")
        self.assertEqual({row["id"] for row in self.payloads(**options)}, {1, 2, 3, 4, 5})
        self.assertEqual(self.read(**options), [])

    def test_a_table_is_read_unless_the_stream_had_it_from_its_creation(self):
        self.sql("CREATE SCHEMA {t}; ALTER PUBLICATION {t} SET TABLES IN SCHEMA {t}; INSERT INTO {t} VALUES (1)")
        self.read()
        self.sql("CREATE TABLE {t}.new (id INT PRIMARY KEY)", "INSERT INTO {t}.new VALUES (2)", "ALTER TABLE {t} SET SCHEMA {t}")
        self.assertCountEqual([row["id"] for row in self.payloads()], [1, 2])

    def test_an_existing_slot_needs_no_snapshot_and_a_later_table_waits_for_its_privilege(self):
        options = {"url": self.create_user("REPLICATION"), "on_schema_change": "warn"}  # this user cannot read the altered table again
        self.sql("INSERT INTO {t} VALUES (1); CREATE TABLE {t}_b (id INT PRIMARY KEY); INSERT INTO {t}_b VALUES (3)")
        self.sql("SELECT pg_create_logical_replication_slot('{t}', 'pgoutput')")
        for statement, ids in (
            ("INSERT INTO {t} VALUES (2)", [2]),
            ("ALTER TABLE {t} ADD w INT DEFAULT 1; ALTER PUBLICATION {t} ADD TABLE {t}_b; INSERT INTO {t}_b VALUES (4)", [4]),
            ("GRANT SELECT ON {t}, {t}_b TO bob", [3, 4]),
        ):
            self.sql(statement)
            self.assertEqual([row["id"] for row in self.payloads(**options)], ids)
            self.assertEqual("_b; grant SELECT" in self.log, ids == [4], self.log)

    def test_check_connect_names_what_is_left_out(self):
        self.assertNotIn("warning", self.findings(tables=[self.name]))
        self.sql(
            "ALTER TABLE {t} ADD g INT GENERATED ALWAYS AS (id) STORED; CREATE TABLE {t}_keyless (v INT); CREATE TABLE {t}_other ()",
            "CREATE TABLE {t}_p (id INT PRIMARY KEY) PARTITION BY LIST (id); CREATE UNLOGGED TABLE {t}_u PARTITION OF {t}_p DEFAULT",
            "ALTER PUBLICATION {t} SET (publish = 'insert, update', publish_via_partition_root)",
            "ALTER PUBLICATION {t} SET TABLE {t} (id) WHERE (id > 0), {t}_keyless, {t}_p",
        )
        findings = self.findings()
        patterns = ["operations delete, truncate;", "rows of t\n", "leaves out t.v\n", "generated columns t.g;", "unlogged.* t_u\n"]
        patterns += ["single partition of t_p\n", "no key.* for t_keyless;", "replica identity: t_keyless;", "the tables .*t_other"]
        for pattern in patterns:
            self.assertRegex(findings, pattern)

    def test_check_connect_names_missing_privileges(self):
        options = {"url": self.create_user("")}
        self.assertRegex(self.findings(False, **options), "replication role|REPLICATION attribute")
        self.sql("ALTER USER bob REPLICATION")
        self.assertIn("run CREATE PUBLICATION", self.findings(False, publication="new", create_publication=True, **options))
        self.assertIn("from t; grant SELECT", self.findings(False, **options))
        self.sql("GRANT SELECT ON {t} TO bob; ALTER TABLE {t} ENABLE ROW LEVEL SECURITY")
        self.assertIn("from t; give the user BYPASSRLS", self.findings(False, **options))
        self.assertEqual(self.sql("SELECT 1 FROM pg_replication_slots WHERE slot_name LIKE '{t}%'"), [])

    def test_check_connect_names_a_wrong_setting(self):
        self.server = self.enterContext(self.kind("max_wal_senders = 0"))
        self.assertIn("max_wal_senders is 0, but must be", self.findings(False))

    def test_the_settings_of_a_role_change_no_value(self):
        options = {"url": self.create_user("REPLICATION"), "column_types": True}
        settings = "intervalstyle=iso_8601 datestyle=german timezone=japan bytea_output=escape extra_float_digits=-9 search_path=''"
        settings += " default_transaction_read_only=on quote_all_identifiers=on idle_in_transaction_session_timeout=1"
        self.sql(*(f"ALTER USER bob SET {setting}" for setting in settings.split()), "GRANT SELECT ON {t} TO bob")
        row = {"id": 1, "v": "x", "i": "-1 days +02:00:00", "at": "2026-01-02T03:00:00Z", "b": "AP8=", "f": 0.123456789012}
        insert = "INSERT INTO {t} VALUES (%d, 'x', '-1 days +2 hours', '2026-01-02 03:00Z', '\\x00ff', 0.123456789012)"
        self.sql("ALTER TABLE {t} ADD i INTERVAL, ADD at TIMESTAMPTZ, ADD b BYTEA, ADD f FLOAT8")
        for key in (1, 2):
            self.sql(insert % key)
            self.assertEqual(self.payloads(**options), [row | {"id": key}])

    def test_a_table_is_read_again_if_a_statement_changes_its_rows_without_logging_them(self):
        self.sql("CREATE TYPE {t}_e AS ENUM ('a'); INSERT INTO {t} VALUES (1, 'x')")
        self.read(column_types=True)
        for statement, rows in (
            ("ALTER TABLE {t} ALTER v TYPE TEXT USING upper(v), ALTER id TYPE BIGINT", [{"id": 1, "v": "X"}]),
            ("ALTER TABLE {t} RENAME v TO w", [{"id": 1, "w": "X"}]),
            ("VACUUM FULL {t}", []),
            ("ALTER TABLE {t} DROP w, ADD n INT", []),
            ("ALTER TABLE {t} DROP n, ADD w INT", [{"id": 1, "w": None}]),
            ("ALTER TABLE {t} DROP w, ADD e {t}_e DEFAULT 'a'", [{"id": 1, "e": "a"}]),
            ("ALTER TYPE {t}_e RENAME VALUE 'a' TO 'b'", [{"id": 1, "e": "b"}]),
            ("ALTER TABLE {t} DROP e, ADD s SERIAL", [{"id": 1, "s": 1}]),
        ):
            self.sql(statement)
            self.assertEqual(self.payloads(), rows, statement)

    def test_the_rows_of_an_attached_partition_are_read(self):
        self.sql("CREATE TABLE {t}_p (LIKE {t} INCLUDING ALL) PARTITION BY LIST (id); INSERT INTO {t} VALUES (1, 'a')")
        self.sql("ALTER PUBLICATION {t} SET TABLE {t}_p; ALTER PUBLICATION {t} SET (publish_via_partition_root)")
        self.read()
        self.sql("ALTER TABLE {t}_p ATTACH PARTITION {t} FOR VALUES IN (1)")
        self.assertEqual(self.payloads(), [{"id": 1, "v": "a"}])
        self.sql("CREATE TABLE {t}_2 PARTITION OF {t}_p FOR VALUES IN (2)")
        self.assertEqual(self.read(), [])

    def test_a_schema_change_that_cannot_be_followed_stops_the_route_at_its_position(self):
        self.read()
        self.sql("ALTER TABLE {t} ALTER id TYPE INT USING id + 1", "INSERT INTO {t} VALUES (1, 'a')")
        for policy in ("snapshot", "fail"):
            self.assertEqual(self.read(code=1, on_schema_change=policy), [])
            self.assertRegex(self.log, "id.* was rewritten.*position is kept")
        self.assertEqual(self.payloads(on_schema_change="warn"), [{"id": 1, "v": "a"}])
        self.assertIn("out of date", self.log)
        self.assertEqual(self.read(on_schema_change="fail"), [])

    def test_a_replaced_table_is_reported(self):
        create = "CREATE TABLE {t}.a (id INT PRIMARY KEY)"
        self.sql("CREATE SCHEMA {t}; ALTER PUBLICATION {t} SET TABLES IN SCHEMA {t}")
        self.read()
        self.sql(create, "INSERT INTO {t}.a VALUES (1)", "DROP TABLE {t}.a", create)
        self.assertEqual(self.payloads(column_types=True, on_schema_change="warn"), [{"id": 1}])
        self.assertIn("was dropped or renamed", self.log)
        self.sql("DROP TABLE {t}.a", create)
        self.read(code=1)
        self.assertIn("replaced by another table", self.log)

    def test_a_migration_that_is_undone_and_repeated_between_two_runs_is_noticed(self):
        self.sql("CREATE SCHEMA {t}; ALTER PUBLICATION {t} ADD TABLES IN SCHEMA {t}")
        self.read()
        self.sql("ALTER TABLE {t} ADD y INT", "INSERT INTO {t} VALUES (1, 'a', 1)", "ALTER TABLE {t} DROP y, ADD y INT")
        self.assertEqual([row["y"] for row in self.payloads()], [1, None])
        create = "CREATE TABLE {t}.a (id INT PRIMARY KEY)"
        self.sql(create, "INSERT INTO {t}.a VALUES (1)", "DROP TABLE {t}.a", create)
        self.assertEqual(self.read(code=1), [])
        self.assertIn("replaced by another table", self.log)
        self.assertEqual(self.payloads(on_schema_change="warn"), [{"id": 1}])
        self.assertEqual(self.read(), [])

    def test_a_table_that_returns_to_its_name_stops_the_route(self):
        self.read()
        self.sql("ALTER TABLE {t} RENAME TO {t}_b")
        self.read()
        self.sql("ALTER TABLE {t}_b RENAME TO {t}")
        self.read(code=1)
        self.assertIn("had another name", self.log)

    def test_a_table_that_may_have_been_unlogged_is_reported(self):
        self.sql("CREATE SCHEMA {t}; ALTER PUBLICATION {t} ADD TABLES IN SCHEMA {t}; CREATE TABLE {t}.a (id INT PRIMARY KEY)")
        self.read()
        self.sql("ALTER TABLE {t}.a SET UNLOGGED; INSERT INTO {t}.a VALUES (1); ALTER TABLE {t}.a SET LOGGED; TRUNCATE {t}")
        self.read()
        self.assertEqual(re.findall(r"(\w+) has changed.*SET UNLOGGED", self.log), ["a"])

    def test_check_connect_names_a_table_with_keys_only_on_partitions(self):
        self.sql(
            "CREATE TABLE {t}_p (LIKE {t}) PARTITION BY LIST (id); ALTER TABLE {t}_p ATTACH PARTITION {t} DEFAULT",
            "CREATE TABLE {t}_keyless PARTITION OF {t}_p FOR VALUES IN (1)",
            "ALTER PUBLICATION {t} SET TABLE {t}_p; ALTER PUBLICATION {t} SET (publish_via_partition_root)",
        )
        findings = self.findings()
        self.assertRegex(findings, "identify no row.* for t_p;")
        self.assertIn("replica identity: t_keyless;", findings)

    def test_a_locked_table_does_not_hold_back_the_others(self):
        self.sql("CREATE TABLE {t}_b (id INT PRIMARY KEY); ALTER PUBLICATION {t} ADD TABLE {t}_b")
        self.read()
        self.sql("INSERT INTO {t} VALUES (1, 'a')")
        migration = self.server.session()
        self.addCleanup(migration.close)
        migration.cursor().execute(f"BEGIN; LOCK {self.name}_b")
        self.assertEqual(self.payloads(), [{"id": 1, "v": "a"}])

    def test_an_unknown_event_stops_the_route_at_its_position(self):
        self.read()
        self.sql("INSERT INTO {t} VALUES (1, 'a')")
        with proxy.Proxy() as relay:
            relay.target = self.server.port
            relay.rewrite = lambda data: re.sub(rb"(?s)(d\0\0\0.w.{24})I", rb"\1?", data)
            self.assertEqual(self.read(code=1, url=self.server.url(port=relay.port)), [])
        self.assertIn("its type 63 is unknown", self.log)
        self.assertEqual(self.payloads(), [{"id": 1, "v": "a"}])

    def test_a_slot_that_was_left_during_its_snapshot_needs_no_checkpoint(self):
        self.sql("INSERT INTO {t} VALUES (1, 'a'), (2, 'b')", "SELECT pg_create_logical_replication_slot('{t}_snapshot', 'pgoutput')")
        self.sql("DELETE FROM {t} WHERE id = 1")
        self.assertCountEqual(self.payloads(), [{"id": 1}, {"id": 2, "v": "b"}])
        self.assertEqual(self.sql("SELECT slot_name FROM pg_replication_slots WHERE slot_name LIKE '{t}%'"), [(self.name,)])
        self.assertEqual(self.read(), [])


class Capture18(Capture):
    kind = databases.Postgres18

    def test_the_snapshot_has_the_generated_columns_of_the_stream(self):
        self.sql("ALTER TABLE {t} DROP v, ADD g INT GENERATED ALWAYS AS (id * 2) STORED, ADD h INT GENERATED ALWAYS AS (id) VIRTUAL")
        self.sql("ALTER PUBLICATION {t} SET (publish_generated_columns = stored)")
        for key in (1, 2):
            self.sql(f"INSERT INTO {{t}} VALUES ({key})")
            self.assertEqual(self.payloads(), [{"id": key, "g": 2 * key}])
        self.assertIn(f"generated columns {self.name}.h;", self.log)

    def test_a_transaction_timeout_does_not_end_a_snapshot(self):
        source = self.source(url=self.create_user("SUPERUSER"))
        self.sql("ALTER USER bob SET transaction_timeout = '1s'; INSERT INTO {t} SELECT generate_series(1, 9000)")
        self.drain(source | {"steps": [{"limiter": {"messages_per_second": 3000}}]}, file("out"), batch_size=50)
        self.assertEqual(len(self.lines()), 9000)
        self.assertEqual(self.delivered(), list(range(1, 9001)))


class Standby18(Capturing, Case):
    kind = databases.Postgres18

    def test_the_slot_continues_on_a_promoted_standby(self):
        self.sql("SELECT pg_create_physical_replication_slot('standby', true)", "INSERT INTO {t} VALUES (1)")
        standby = databases.standby_of(self.server)
        with open(standby.folder / "private/data/postgresql.auto.conf", "a") as settings:
            settings.write("primary_slot_name = standby\nhot_standby_feedback = on\nsync_replication_slots = on\n")
        self.enterContext(standby)
        self.assertEqual(self.payloads(consume="snapshot", url=standby.url()), [{"id": 1, "v": None}])
        options = {"url": f"{standby.url()},{self.server.url()}"}
        messages = self.read(**options)
        self.assertEqual(self.sql("SELECT failover FROM pg_replication_slots WHERE slot_name = '{t}'"), [(True,)])

        running = self.until_state(self.host(r=route(self.source(status_interval="100ms"), None)))
        synchronized = f"SELECT 1 FROM pg_replication_slots WHERE slot_name = '{self.name}' AND synced AND NOT temporary"
        self.until(lambda: self.sql("SELECT pg_log_standby_snapshot()") and standby.sql(synchronized))
        self.stop(running)
        self.sql("INSERT INTO {t} VALUES (2)")
        self.server.stop()
        self.server = standby
        self.sql("SELECT pg_promote()", "INSERT INTO {t} VALUES (3)")
        messages += self.read(**options)
        self.assertEqual([message["payload"]["id"] for message in messages], [1, 2, 3])
        self.assertEqual([int(message["metadata"]["cdc.position"][:8]) for message in messages], [1, 1, 2], "timelines")


if __name__ == "__main__":
    bridge.main()
