"""The sqlx output applies changes: key changes, deletions, Debezium events and mirrors."""

import contextlib
import json
import time

import bridge
import confluent_kafka
import databases
import durable
import servers
from routes import Case, route

CASCADE = "ON UPDATE CASCADE ON DELETE CASCADE"
ANY_TABLE = "${metadata:postgres.table}"


def change(operation, table, row, server="postgres", **more):
    entries = {"operation": operation, "schema": "public", "table": table} | {name: json.dumps(value) for name, value in more.items()}
    return {"metadata": {f"{server}.{name}": value for name, value in entries.items()}, "payload": json.dumps(row)}


def event(operation, key, before=None, after=None, **headers):
    metadata = {"key": json.dumps({"id": key})} | {f"__debezium.{name}": json.dumps({"id": value}) for name, value in headers.items()}
    source = {"connector": "postgresql", "schema": "public", "table": "t"}
    return {"metadata": metadata, "payload": json.dumps({"op": operation, "before": before, "after": after, "source": source})}


def tombstone(key):
    return {"metadata": {"key": json.dumps({"id": key}), "mqb.kafka.tombstone": "true"}, "payload": ""}


class Changes:
    """In SQL text, {t} is the table of the test."""

    errors, send_envelopes = durable.Queue.errors, durable.Queue.send_envelopes
    quote, trigger_body = '"', "BEGIN DELETE FROM {t}c; END"

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(cls.kind())

    def sql(self, *statements):
        return self.server.sql(*(text.replace("{t}", self.name).replace('"', self.quote) for text in statements))

    def rows(self, suffix=""):
        return self.sql(f'SELECT * FROM "{{t}}{suffix}" ORDER BY 1')

    def table(self, name=None, **options):
        return self.server.table(name or self.name, **options)

    def apply(self, changes, target):
        running = self.send_envelopes(changes, target)
        self.assertEqual(self.errors(running), [])
        return running

    def create_family(self):
        self.sql(
            "CREATE TABLE {t} (id INT PRIMARY KEY, note TEXT)",
            f"CREATE TABLE {{t}}c (id INT PRIMARY KEY, parent INT, FOREIGN KEY (parent) REFERENCES {{t}} (id) {CASCADE})",
            "INSERT INTO {t} VALUES (1, 'own')",
            "INSERT INTO {t}c VALUES (7, 1)",
        )

    def test_a_key_change_keeps_dependent_rows_and_can_be_repeated(self):
        self.create_family()
        changes = [change("insert", "t", {"id": 1}), change("update", "t", {"id": 2}, old_key={"id": 1})]
        self.apply(changes * 2, self.table(key="id"))
        self.assertEqual((self.rows(), self.rows("c")), ([(2, "own")], [(7, 2)]))

    def test_a_key_change_that_arrives_as_delete_and_create(self):
        self.create_family()
        events = [event("d", 1, before={"id": 1}, newkey=2), tombstone(1), event("c", 2, after={"id": 2}, oldkey=1)]
        self.apply(events, self.table(format="debezium", on_delete="delete"))
        self.assertEqual((self.rows(), self.rows("c")), ([(2, "own")], [(7, 2)]))

    def test_a_key_that_changes_only_in_case(self):
        self.sql("CREATE TABLE {t} (id VARCHAR(9) PRIMARY KEY, note TEXT)", "INSERT INTO {t} VALUES ('a', 'own')")
        self.apply([change("update", "t", {"id": "A"}, old_key={"id": "a"})], self.table(key="id"))
        self.assertEqual(self.rows(), [("A", "own")])

    def test_a_mirror_warns_of_the_triggers_and_cascades_of_its_target(self):
        self.create_family()
        self.sql("CREATE TRIGGER {t}audit BEFORE UPDATE ON {t} FOR EACH ROW " + self.trigger_body)
        self.assertIn(self.name + "audit", self.check({"static": "x"}, self.table(ANY_TABLE, mirror=True), "--connect").stderr)
        self.assertRegex(self.apply([change("delete", "t", {"id": 1})], self.table(mirror=True)).text, "(?s)triggers.*cascade a delete")

    def test_a_truncate_from_mysql_does_not_cascade(self):
        self.create_family()
        self.apply([change("truncate", "t", {}, "mysql"), change("insert", "t", {"id": 1}, "mysql")], self.table(mirror=True))
        self.assertEqual((self.rows(), self.rows("c")), ([(1, None)], [(7, 1)]))

    def test_each_table_has_its_own_key_and_any_name(self):
        keys = {"": "id", "-items": "sku", ".v2; it's": "n"}
        changes = []
        for suffix, key in keys.items():
            self.sql(f'CREATE TABLE "{{t}}{suffix}" ({key} INT PRIMARY KEY, v INT)')
            changes += [change("insert", self.name + suffix, {key: 1, "v": value}) for value in (1, 2)]
        running = self.send_envelopes([*changes, change("insert", "x" * 200, {"id": 1})], self.table(ANY_TABLE, key="auto"))
        self.assertEqual([self.rows(suffix) for suffix in keys], [[(1, 2)]] * 3)
        self.assertEqual(["has more than" in error for error in self.errors(running)], [True])
        self.send(['{"sku":1,"v":3}'], self.table(self.name + "-items", key="sku"))
        self.assertEqual(self.rows("-items"), [(1, 3)])

    def test_a_tombstone_deletes_unless_on_delete_is_null_or_ignore(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY)", "INSERT INTO {t} VALUES (1), (2)")
        self.apply([tombstone(1)], self.table(key="id"))
        self.assertIn("on_delete: delete", self.errors(self.send_envelopes([tombstone(2)], self.table(key="id", on_delete=None)))[0])
        self.assertIn("set on_delete", self.apply([tombstone(2)], self.table(mirror=True, format="debezium", on_delete=None)).text)
        self.apply([tombstone(2)], self.table(key="id", on_delete="ignore"))
        self.assertEqual(self.rows(), [(2,)])

    def test_debezium_events_are_applied(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY, day DATE, body TEXT NOT NULL)")
        omitted = {"day": 2, "body": "__debezium_unavailable_value"}
        events = [event("r", key, after={"id": key, "day": 1, "body": "long"}) for key in (1, 2)]
        events += [event("u", 1, after={"id": 1} | omitted), event("d", 2, before={"id": 2}), event("c", 3, after={"id": 3} | omitted)]
        running = self.send_envelopes(events, self.table(format="debezium"))
        self.assertEqual([(key, str(day), body) for key, day, body in self.rows()], [(1, "1970-01-03", "long")])
        self.assertEqual(["REPLICA IDENTITY FULL" in error for error in self.errors(running)], [True])

    def test_a_key_change_whose_unchanged_value_is_gone_is_dead_lettered(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY, body TEXT)", "INSERT INTO {t} VALUES (1, 'long')")
        self.apply([event("d", 1, before={"id": 1}, newkey=2)], self.table(format="debezium"))
        creation = event("c", 2, after={"id": 2, "body": "__debezium_unavailable_value"}, oldkey=1)
        running = self.send_envelopes([creation], self.table(format="debezium"))
        self.assertEqual((self.rows(), ["REPLICA IDENTITY FULL" in error for error in self.errors(running)]), ([], [True]))

    def test_an_incomplete_update_of_a_missing_row_is_reported(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY, body TEXT)", "INSERT INTO {t} VALUES (1, 'long')")
        for key, is_reported in ((1, False), (2, True)):
            update = event("u", key, after={"id": key, "body": "__debezium_unavailable_value"})
            self.assertEqual("lacks its row" in self.apply([update], self.table(format="debezium")).text, is_reported)
        self.assertEqual(self.rows(), [(1, "long")])

    def test_a_moved_row_keeps_its_unchanged_value_and_the_output_warns_of_redeliveries(self):
        self.create_family()
        self.apply([event("d", 1, before={"id": 1}, newkey=2)], self.table(format="debezium"))
        creation = event("c", 2, after={"id": 2, "note": "__debezium_unavailable_value"}, oldkey=1)
        self.assertIn("another row's value", self.apply([creation], self.table(format="debezium")).text)
        self.assertEqual(self.rows(), [(2, "own")])

    def test_a_partial_row_updates_its_columns(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY, customer TEXT NOT NULL, total INT)", "INSERT INTO {t} VALUES (1, 'ada', 1)")
        for key, total in (("id", 98), (["id"], 99)):
            running = self.send([json.dumps({"id": 1, "total": total}), '{"id":1}', '{"id":2,"total":1}'], self.table(key=key))
            self.assertEqual(self.rows(), [(1, "ada", total)])
            self.assertEqual(["customer" in error for error in self.errors(running)], [True])

    def test_a_mirror_changes_one_of_the_equal_rows_of_a_table_without_a_key(self):
        self.sql("CREATE TABLE {t} (n INT, s VARCHAR(9), f FLOAT, j JSON, z INT)")
        row = {"n": 1, "s": "a", "f": 0.1, "j": {"a": 1}, "z": None}
        changes = [change("insert", "t", row | {"s": text}) for text in "Aaaa"]
        changes += [change("delete", "t", row), change("update", "t", row | {"n": 2}, old_row=row), change("delete", "t", row | {"n": 9})]
        running = self.apply(changes, self.table(mirror=True))
        self.assertEqual(sorted(self.sql("SELECT n, s FROM {t}")), [(1, "A"), (1, "a"), (2, "a")])
        self.assertEqual(self.counts(running)["changes_without_row"], 1)

    def test_a_mirror_takes_a_row_before_the_one_that_it_refers_to(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY, boss INT, FOREIGN KEY (boss) REFERENCES {t} (id) ON DELETE CASCADE)")
        running = self.apply(
            [change("insert", "t", {"id": key, "boss": boss}) for key, boss in ((1, 2), (3, None), (4, 3))]
            + [change("delete", "t", {"id": 3})],
            self.table(mirror=True),
        )
        self.assertEqual(self.rows(), [(1, 2)])
        self.assertEqual(self.counts(running)["foreign_key_checks_skipped"], 1)

    def test_a_mirror_stops_at_a_refused_change(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY, e VARCHAR(9) UNIQUE)", "INSERT INTO {t} VALUES (9, 'b')")
        rows = [json.dumps({"id": key, "e": unique}) for key, unique in enumerate("abc")]
        running = self.send(rows, self.table(mirror=True), code=1)
        self.assertIn("the mirror stops", running.text)
        self.assertEqual((self.rows(), self.errors(running)), ([(0, "a"), (9, "b")], []))
        self.sql("DELETE FROM {t} WHERE id = 9")
        self.send([], self.table(mirror=True))
        self.assertEqual(self.rows(), list(enumerate("abc")))


class ServerChanges(Changes):
    def test_debezium_bits_are_exact_or_refused(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY, b BIT(16))")
        marks = [{"__debezium.context.connectorName": "mysql"}, {"mqb.types": '{"b":"binary"}'}]
        rows = [{"metadata": mark, "payload": json.dumps({"id": key, "b": "AQI="})} for key, mark in enumerate(marks)]
        self.apply([*rows, event("c", 2, after={"id": 2, "b": "AQI="})], self.table(format="debezium", flattened=True, key="id"))
        exact = "SELECT count(*) FROM {t} WHERE b = b'0000001000000001'"
        self.assertEqual(self.sql(exact), [(3,)])
        running = self.send_envelopes(rows, self.table(key="id", on_unknown_encoding="reject"))
        self.assertEqual((self.sql(exact), ["byte order" in error for error in self.errors(running)]), ([(3,)], [True, True]))
        self.assertIn("byte order", self.apply(rows, self.table(key="id")).text)
        self.assertNotIn("byte order", self.apply(rows, self.table(key="id", on_unknown_encoding="guess")).text)

    def test_rows_with_different_fields_share_statements(self):
        names = [f"c{bit}" for bit in range(9)]
        self.sql(f"CREATE TABLE {{t}} (id {self.serial}, n INT, {', '.join(f'{name} INT DEFAULT 7' for name in names)})")
        objects = [{"n": n} | {name: n % 3 or None for bit, name in enumerate(names) if n >> bit & 1} for n in range(512)]
        objects[3]["id"] = -1
        count_inserts = self.watch_inserts()
        self.send(map(json.dumps, objects), self.table(bulk_copy=self.kind is databases.Postgres))
        self.assertEqual(sorted(row[1:] for row in self.rows()), [(row["n"], *(row.get(name, 7) for name in names)) for row in objects])
        self.assertEqual(self.sql("SELECT n FROM {t} WHERE id <= 0"), [(3,)])
        self.assertLess(count_inserts(), 64)


class PostgreSql(ServerChanges, Case):
    kind, serial = databases.Postgres, "INT GENERATED ALWAYS AS IDENTITY"
    trigger_body = "EXECUTE FUNCTION suppress_redundant_updates_trigger()"

    def watch_inserts(self):
        return lambda: self.sql("SELECT count(DISTINCT (xmin::text, cmin::text)) FROM {t}")[0][0]

    def test_debezium_intervals_are_exact_or_refused(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY, i INTERVAL)")
        row = {"metadata": {"__debezium.context.connectorName": "postgresql"}, "payload": '{"id":1,"i":1000000}'}
        self.apply([row], self.table(format="debezium", flattened=True, key="id"))
        self.assertEqual(self.sql("SELECT i::text FROM {t}"), [("00:00:01",)])
        running = self.send_envelopes([row], self.table(key="id", on_unknown_encoding="reject"))
        self.assertEqual(["without a unit" in error for error in self.errors(running)], [True])

    def test_an_upsert_leaves_an_identity_column_alone(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY, n INT GENERATED ALWAYS AS IDENTITY, v INT)")
        self.send(['{"id":1,"n":5,"v":1}', '{"id":1,"n":5,"v":2}'], self.table(key="id"))
        self.assertEqual(self.rows(), [(1, 5, 2)])

    def test_an_invalid_value_names_its_column(self):
        self.sql("CREATE TABLE {t} (id INT, total NUMERIC, address INET)")
        errors = self.errors(self.send(['{"id":1,"total":"abc"}', '{"id":1,"address":"abc"}'], self.table()))
        self.assertEqual(sorted(('"total"' in error, '"address"' in error) for error in errors), [(False, True), (True, False)])

    def test_a_mirror_names_the_privilege_for_a_row_ahead_of_its_parent(self):
        self.sql("CREATE USER {t}", "CREATE SCHEMA AUTHORIZATION {t} CREATE TABLE {t} (id INT PRIMARY KEY, boss INT REFERENCES {t})")
        self.sql("DROP TABLE IF EXISTS mqb_mirror_positions")
        target = self.table(mirror=True, url=f"{self.server.url()}?options=-crole%3D{self.name}")
        self.assertIn("GRANT SET ON PARAMETER", self.check({"static": "x"}, target, "--connect").stderr)
        self.assertIn("GRANT SET ON PARAMETER", self.send(['{"id":1,"boss":2}'], target, code=1).text)
        self.sql("GRANT SET ON PARAMETER session_replication_role TO {t}")
        self.send([], target)
        self.assertEqual(self.sql("SELECT * FROM {t}.{t}"), [(1, 2)])

    def test_a_mirror_stops_at_row_level_security(self):
        self.sql("CREATE USER {t}", "CREATE SCHEMA AUTHORIZATION {t} CREATE TABLE {t} (id INT PRIMARY KEY)")
        self.sql("ALTER TABLE {t}.{t} ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY", "DROP TABLE IF EXISTS mqb_mirror_positions")
        target = self.table(mirror=True, format="debezium", url=f"{self.server.url()}?options=-crole%3D{self.name}")
        self.assertIn("row-level security", self.send([event("d", 1, before={"id": 1})["payload"]], target, code=1).text)

    def test_a_mirror_in_the_replica_role_runs_no_cascade(self):
        self.create_family()
        target = self.table(mirror=True, url=self.server.url() + "?options=-csession_replication_role%3Dreplica")
        self.assertNotIn("cascade a delete", self.apply([change("delete", "t", {"id": 1})], target).text)
        self.assertEqual((self.rows(), self.rows("c")), ([], [(7, 1)]))

    def test_a_mirror_leaves_inheriting_tables_alone(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY)", "CREATE TABLE {t}c () INHERITS ({t})")
        self.sql("INSERT INTO {t} VALUES (1), (2)", "INSERT INTO {t}c VALUES (1)")
        self.apply([change("delete", "t", {"id": 1}), change("truncate", "t", {})], self.table(mirror=True))
        self.assertEqual((self.sql("TABLE ONLY {t}"), self.rows("c")), ([], [(1,)]))

    def plain_mirror(self, name, **options):
        """Without repair, only the changes and their positions decide what the table holds."""
        return self.table(name, mirror=True, repair=False, **options)

    def test_a_mirror_finds_rows_by_the_replica_identity(self):
        self.publish_table("id INT PRIMARY KEY, v TEXT NOT NULL UNIQUE")
        self.sql("ALTER TABLE {t} REPLICA IDENTITY USING INDEX {t}_v_key", "CREATE TABLE m{t} (LIKE {t} INCLUDING ALL)")
        self.sql("INSERT INTO {t} VALUES (1, 'a'), (2, 'b')", "DELETE FROM {t} WHERE id = 2")
        self.sql("UPDATE {t} SET id = 5", "UPDATE {t} SET v = 'x'")
        self.drain(self.capture(), self.plain_mirror("m" + self.name), require=["ordered"])
        self.assertEqual(self.sql("TABLE m{t}"), [(5, "x")])

    def test_a_mirror_stops_at_a_restored_target(self):
        self.publish_table()
        target = self.plain_mirror("m" + self.name, create=True)
        routes = self.write("r.json", json.dumps({"routes": {"r": route(self.capture(), target, require=["ordered"])}}))
        steps = [
            ("INSERT INTO {t} VALUES (1)", False),
            ("CREATE TABLE {t}backup AS TABLE mqb_mirror_positions; DELETE FROM {t}", False),
            ("TRUNCATE mqb_mirror_positions; INSERT INTO mqb_mirror_positions TABLE {t}backup", True),
        ]
        for step, stops in steps:
            self.sql(step)
            done = self.bridge("run", routes, "--drain", "--state-dir", "kept")
            self.assertEqual((done.returncode, "has lost commits" in done.stderr), (int(stops), stops), done.stderr)

    def test_a_mirror_stops_at_a_target_that_was_replaced_after_its_snapshot(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY)", "INSERT INTO {t} VALUES (1)", "CREATE PUBLICATION {t} FOR TABLE {t}")
        self.addCleanup(self.drop_slot)
        target = self.plain_mirror("m" + self.name, create=True)
        routes = self.write("r.json", json.dumps({"routes": {"r": route(self.capture(), target, require=["ordered"])}}))
        self.assertNotIn("has lost commits", self.bridge("run", routes, "--drain").stderr)
        self.sql("DROP TABLE m{t}, mqb_mirror_positions")
        self.assertIn("rows of a snapshot", self.bridge("run", routes, "--drain").stderr)

    def test_a_mirror_remembers_the_source_of_a_table(self):
        self.publish_table()
        self.sql("INSERT INTO {t} VALUES (1)")
        target = self.plain_mirror("m" + ANY_TABLE, create=True)
        self.drain(self.capture(), target, require=["ordered"])
        self.assertIn("another server, slot", self.drain(self.capture(slot_name=self.name + "old"), target, require=["ordered"]).text)
        self.sql("CREATE SCHEMA {t} CREATE TABLE {t} (id INT PRIMARY KEY)", "ALTER PUBLICATION {t} ADD TABLE {t}.{t}")
        self.sql("INSERT INTO {t}.{t} VALUES (2)")
        self.assertIn("tells them apart", self.drain(self.capture(), target, code=1, require=["ordered"]).text)
        self.assertEqual(self.sql("TABLE m{t}"), [(1,)])

    def capture(self, **options):
        return {
            "postgres_cdc": {"url": self.server.url(), "slot_name": self.name, "publication": self.name, "column_types": True} | options
        }

    def drop_slot(self):
        self.until(lambda: self.sql("SELECT 1 FROM pg_replication_slots WHERE slot_name = '{t}' AND NOT active"))
        self.sql("SELECT pg_drop_replication_slot('{t}')")

    def rewind_slot(self):
        self.drop_slot()
        self.sql("SELECT pg_copy_logical_replication_slot('{t}old', '{t}')")

    def publish_table(self, columns="id INT PRIMARY KEY"):
        self.sql(f"CREATE TABLE {{t}} ({columns})", "CREATE PUBLICATION {t} FOR TABLE {t}")
        self.drain(self.capture(), None)
        self.sql("SELECT pg_copy_logical_replication_slot('{t}', '{t}old')")
        self.addCleanup(self.sql, "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active")

    def test_a_mirror_with_only_order_by_skips_nothing(self):
        """The filter stands for a send that a later one has overtaken before a crash."""
        self.publish_table()
        self.sql("INSERT INTO {t} VALUES (1), (2)")
        target = self.plain_mirror("m" + self.name, create=True)
        self.drain(self.capture() | {"steps": [{"filter": "id == 2"}]}, target, order_by="${metadata:key}")
        self.rewind_slot()
        running = self.drain(self.capture(), target, order_by="${metadata:key}")
        self.assertCountEqual(self.sql("TABLE m{t}"), [(1,), (2,)])
        self.assertIn("cannot recognize redelivered changes", running.text)

    def test_two_mirrors_get_each_element_of_a_split_change_once(self):
        self.publish_table("items JSON")
        self.sql("CREATE TABLE a{t} (n INT)", "CREATE TABLE b{t} (n INT)", """INSERT INTO {t} VALUES ('[{"n":1},{"n":1},{"n":2}]')""")
        source = self.capture() | {"steps": [{"split": {"path": "items"}}]}
        targets = {"fanout": [self.plain_mirror(prefix + self.name) for prefix in "ab"]}
        for _ in range(2):
            self.drain(source, targets, require=["ordered"], batch_size=2)
            self.assertEqual([self.sql(f"TABLE {prefix}{{t}}") for prefix in "ab"], [[(1,), (1,), (2,)]] * 2)
            self.rewind_slot()

    def test_a_mirror_reports_a_dropped_table_and_fills_a_new_one(self):
        self.publish_table()
        self.sql("INSERT INTO {t} VALUES (1), (2)")
        for prefix, was_dropped in (("a", False), ("a", True), ("b", False)):
            running = self.drain(self.capture(), self.plain_mirror(prefix + self.name, create=True), require=["ordered"])
            self.assertEqual((self.sql(f"TABLE {prefix}{{t}}"), "was dropped" in running.text), ([(1,), (2,)], was_dropped))
            self.sql(f"DROP TABLE {prefix}{{t}}")
            self.rewind_slot()

    def test_a_snapshot_behind_the_stored_position_survives_a_lost_connection(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY)", "INSERT INTO {t} VALUES (1), (2)", "CREATE PUBLICATION {t} FOR TABLE {t}")
        source, target = self.capture(), self.plain_mirror("m" + self.name, create=True)
        self.drain(source, target, require=["ordered"])
        self.drop_slot()
        self.sql(
            "UPDATE mqb_mirror_positions SET last_position = 'f' WHERE strpos(target, '{t}') > 0",  # as after a restore of the source
            "TRUNCATE m{t}",
            "CREATE SEQUENCE {t}n",
            "ALTER TABLE m{t} ADD CHECK (nextval('{t}n') > 1 OR pg_terminate_backend(pg_backend_pid()))",
        )
        self.drain(source, target, require=["ordered"], reconnect_interval="50ms")
        self.assertEqual(self.sql("TABLE m{t}"), [(1,), (2,)])

    def test_a_mirror_resumes_between_the_halves_of_a_key_change(self):
        self.publish_table("id INT PRIMARY KEY, v INT")
        self.sql("CREATE TABLE m{t} (id INT PRIMARY KEY, v INT CONSTRAINT low CHECK (v < 2), own SERIAL)")
        self.sql("INSERT INTO {t} VALUES (1, 1)", "UPDATE {t} SET id = 2, v = 2")
        source, target = self.capture(split_key_change=True), self.plain_mirror("m" + self.name)
        self.drain(source, target, code=1, require=["ordered"])
        [(own,)] = self.sql("SELECT own FROM m{t}")
        self.sql("ALTER TABLE m{t} DROP CONSTRAINT low")
        self.rewind_slot()
        self.drain(source, target, require=["ordered"])
        self.assertEqual(self.sql("TABLE m{t}"), [(2, 2, own)])

    def test_a_row_whose_new_key_is_filtered_out_is_deleted(self):
        self.publish_table()
        self.sql("CREATE TABLE m{t} (id INT PRIMARY KEY)", "INSERT INTO {t} VALUES (1), (2)", "UPDATE {t} SET id = 9 WHERE id = 2")
        self.drain(self.capture(split_key_change=True) | {"steps": [{"filter": "id < 5"}]}, self.table("m" + self.name, key="id"))
        self.assertEqual(self.sql("TABLE m{t}"), [(1,)])

    def test_changes_that_the_cascade_of_the_mirror_has_applied(self):
        for prefix in ("{t}", "m{t}"):
            self.sql(
                f"CREATE TABLE {prefix} (id INT PRIMARY KEY)",
                f"CREATE TABLE {prefix}c (id INT PRIMARY KEY REFERENCES {prefix} ON UPDATE CASCADE, v INT)",
                f"CREATE TABLE {prefix}g (n INT PRIMARY KEY, id INT REFERENCES {prefix}c ON UPDATE CASCADE)",
            )
        self.sql("CREATE PUBLICATION {t} FOR TABLE {t}, {t}c, {t}g")
        steps = [
            "SELECT 1",
            "INSERT INTO {t} VALUES (2), (3); INSERT INTO {t}c VALUES (2, 2), (3, 3); INSERT INTO {t}g TABLE {t}c",
            "UPDATE {t} SET id = id - 1",
            "TRUNCATE {t} CASCADE",
        ]
        for step in steps:
            self.sql(step)
            running = self.drain(self.capture(), self.plain_mirror("m" + ANY_TABLE), require=["effectively_once", "ordered"])
            self.assertNotIn("foreign_key_checks_skipped", self.counts(running))
            for suffix in ("", "c", "g"):
                self.assertEqual(self.sql(f"SELECT * FROM m{{t}}{suffix} ORDER BY 1"), self.rows(suffix))

    def test_a_mirror_stops_at_changes_that_it_has_caused(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY)", "CREATE PUBLICATION {t} FOR ALL TABLES")
        self.addCleanup(self.sql, "DROP PUBLICATION {t}")
        self.drain(self.capture(), None)
        self.sql("INSERT INTO {t} VALUES (1)")
        for name in (ANY_TABLE, "m" + ANY_TABLE):
            running = self.host(r=route(self.capture(), self.plain_mirror(name, create=True), require=["ordered"]))
            with contextlib.closing(running):
                self.assertTrue(running.wait_for("both captures and writes"))

    def test_a_mirror_skips_redelivered_changes(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY, e TEXT UNIQUE)", "CREATE TABLE m{t} (LIKE {t} INCLUDING ALL)")
        self.sql("CREATE TABLE {t}k (n INT)", "ALTER TABLE {t}k REPLICA IDENTITY FULL", "CREATE PUBLICATION {t} FOR TABLE {t}, {t}k")
        self.drain(self.capture(), None)
        self.sql("SELECT pg_copy_logical_replication_slot('{t}', '{t}old')")
        self.sql("INSERT INTO {t} VALUES (1, 'a')", "DELETE FROM {t}", "INSERT INTO {t} VALUES (2, 'a')")
        self.sql("INSERT INTO {t}k VALUES (1), (1)", "UPDATE {t}k SET n = 2")
        target = self.plain_mirror("m" + ANY_TABLE, create=True)
        self.drain(self.capture(), target, require=["ordered"])
        self.rewind_slot()
        running = self.drain(self.capture(), target, require=["ordered"])
        self.assertEqual((self.sql("TABLE m{t}"), self.sql("TABLE m{t}k")), ([(2, "a")], [(2,), (2,)]))
        self.assertEqual(self.counts(running)["changes_already_applied"], 7)
        self.assertRegex(running.text, "warning .*skipping changes")

    def test_a_replay_does_not_undo_later_changes(self):
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY)", "CREATE TABLE m{t} (id INT PRIMARY KEY)", "CREATE PUBLICATION {t} FOR TABLE {t}")
        self.drain(self.capture(), None)
        self.sql("INSERT INTO {t} VALUES (1)", "DELETE FROM {t}")
        target = self.plain_mirror("m" + self.name)
        fails_inserts = {"steps": [{"transform": {"expression": "meta['postgres.operation'] == 'insert' ? absent + 1 : $root"}}]}
        running = self.drain(self.capture() | fails_inserts, target, require=["ordered"])
        routes = self.write("replay.json", json.dumps({"routes": {"r": route(self.capture(), target, require=["ordered"])}}))
        replay = self.bridge("dlq", "replay", routes, "--state-dir", running.state)
        self.assertIn("has later changes", replay.stdout + replay.stderr)
        self.assertEqual((self.sql("TABLE m{t}"), len(self.errors(running))), ([], 1))


class MariaDb(ServerChanges, Case):
    kind, serial, quote = databases.MariaDb, "INT AUTO_INCREMENT PRIMARY KEY", "`"

    def watch_inserts(self):
        def total():
            return int(self.sql("SHOW GLOBAL STATUS LIKE 'Com_insert'")[0][1])

        before = total()
        return lambda: total() - before


class MySql(MariaDb):
    kind = databases.MySql


class Sqlite(Changes, Case):
    kind = databases.Sqlite


class FromKafka(Case):
    @classmethod
    def setUpClass(cls):
        cls.kafka = cls.enterClassContext(servers.Kafka())

    def setUp(self):
        super().setUp()
        self.database = self.enterContext(databases.Sqlite())
        self.database.sql("CREATE TABLE t (id INT PRIMARY KEY, e TEXT UNIQUE)")
        self.assertEqual(self.check({"static": "x"}, self.kafka.output(self.name), "--connect").returncode, 0)
        self.producer = confluent_kafka.Producer({"bootstrap.servers": self.kafka.url()})
        self.start_ms = int(time.time() * 1000)

    def produce(self, partition, operation, key, unique=None, position=None, delay=0):
        row = {"id": key, "e": unique}
        payload = event(operation, key, **{"before" if operation == "d" else "after": row})["payload"]
        headers = {"cdc.source": "s", "cdc.position": position} if position else {}
        self.producer.produce(self.name, payload, partition=partition, headers=headers, timestamp=self.start_ms + delay)

    def topic(self, group):
        self.assertEqual(self.producer.flush(bridge.PATIENCE), 0)
        return self.kafka.input(self.name, group=self.name + group)

    def mirror(self, group, **options):
        target = self.database.table("t", format="debezium", mirror=True, **options)
        return self.counts(self.drain(self.topic(group), target, require=["ordered"]))

    def keys(self):
        return [key for (key,) in self.database.sql("SELECT id FROM t ORDER BY 1")]

    def test_a_mirror_skips_only_what_it_has_applied(self):
        for operation, key in (("c", 1), ("d", 1), ("c", 2)):
            self.produce(0, operation, key, "a")
        self.produce(1, "c", 3, "b", "8")
        self.mirror("first")
        self.produce(2, "c", 4, "late partition", "5")
        self.produce(1, "c", 5, "overtaken", "7")
        self.produce(1, "c", 6, "reset source", "1", delay=1)
        counts = self.mirror("again")
        self.assertEqual(self.keys(), [2, 3, 4, 5, 6])
        self.assertEqual((counts["changes_already_applied"], counts["changes_out_of_order"]), (4, 1))

    def test_a_mirror_that_trusts_the_topic_skips_what_the_capture_repeats(self):
        for operation, key, position in (("c", 1, "1"), ("d", 1, "2"), ("c", 2, "3")) * 2:
            self.produce(0, operation, key, "a", position)
        self.mirror("first", trust_topic_order=True)
        self.assertEqual(self.keys(), [2])

    def test_a_rewound_topic_fills_a_mirror_that_started_late_or_was_emptied(self):
        self.produce(0, "c", 1)
        self.drain(self.topic("late"), None)
        self.produce(0, "c", 2)
        self.mirror("late")
        self.assertEqual(self.keys(), [2])
        self.mirror("rewound")
        self.assertEqual(self.keys(), [1, 2])
        self.database.sql("DELETE FROM t")
        self.mirror("emptied")
        self.assertEqual(self.keys(), [1, 2])


class Description(Case):
    def test_options_that_depend_on_mirror_show_their_usual_defaults(self):
        options = json.loads(self.bridge("describe", "sqlx", "--json").stdout)["schema"]["properties"]
        defaults = {"on_delete": "delete", "on_truncate": "reject", "on_unknown_field": "reject"}
        self.assertEqual({name: options[name].get("default") for name in defaults}, defaults)


if __name__ == "__main__":
    bridge.main()
