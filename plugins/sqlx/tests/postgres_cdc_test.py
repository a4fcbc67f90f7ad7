"""Change capture from PostgreSQL."""

import contextlib
import json
import pathlib
import re

import bridge
import databases
import durable
from routes import LONG, Case, file, route

LARGE = "(SELECT string_agg(md5(n::text), '') FROM generate_series(1, 400) n)"  # too large and random to stay in its row


class Capture(Case):
    transfer, assert_fails = durable.Queue.transfer, durable.Queue.assert_fails

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(databases.Postgres("logical_decoding_work_mem = 1MB"))

    def setUp(self):
        super().setUp()
        self.sql("CREATE TABLE {t} (id INT PRIMARY KEY, v TEXT)", "CREATE PUBLICATION {t} FOR TABLE {t}")

    def sql(self, *statements):
        return self.server.sql(*(statement.replace("{t}", self.name) for statement in statements))

    def source(self, **more):
        return {"postgres_cdc": {"url": self.server.url(), "publication": self.name, "slot_name": self.name} | more}

    def changes(self, **more):
        return [(one["metadata"]["postgres.operation"], one["payload"]) for one in self.received(self.source(**more), "envelope_json")]

    def slots(self):
        return [name[len(self.name) :] for (name,) in self.sql("SELECT slot_name FROM pg_replication_slots WHERE slot_name LIKE '{t}%'")]

    def mirror(self, **more):
        return self.server.table(self.name + "_copy", key="id", **more)

    def assert_mirrored(self):
        self.assertEqual(self.sql("SELECT * FROM {t}_copy ORDER BY id"), self.sql("SELECT * FROM {t} ORDER BY id"))

    def test_a_snapshot_is_followed_by_the_changes_once(self):
        self.sql("INSERT INTO {t} VALUES (1, 'old')")
        self.assertEqual(self.changes(), [("insert", {"id": 1, "v": "old"})])
        self.sql("INSERT INTO {t} VALUES (2, NULL)", "UPDATE {t} SET id = 3 WHERE id = 1", "DELETE FROM {t} WHERE id = 2", "TRUNCATE {t}")
        got = self.received(self.source(), "envelope_json")
        self.assertEqual([one["payload"] for one in got], [{"id": 2, "v": None}, {"id": 3, "v": "old"}, {"id": 2}, {}])
        self.assertEqual([one["metadata"]["postgres.operation"] for one in got], ["insert", "update", "delete", "truncate"])
        wanted = {"postgres.schema": "public", "postgres.table": self.name, "postgres.key": '{"id":3}', "postgres.old_key": '{"id":1}'}
        self.assertEqual({name: got[1]["metadata"][name] for name in wanted}, wanted)
        self.assertEqual((self.changes(), self.slots()), ([], [""]))

    def test_the_snapshot_and_the_changes_have_the_same_form(self):
        self.sql(
            "CREATE DOMAIN {t}_d AS NUMERIC",
            "ALTER TABLE {t} ADD a {t}_d, ADD b BYTEA, ADD j JSON, ADD f BOOL",
            "ALTER TABLE {t} ADD at TIMESTAMPTZ, ADD l INT[], ADD x FLOAT8, ADD secret INT",
            "ALTER PUBLICATION {t} SET TABLE {t} (id, v, a, b, j, f, at, l, x) WHERE (id < 10)",
        )
        self.changes()
        row = "'é', 12345678901234567890.120, '\\x00ff', E'{\"k\":\\n1}', true, '2026-01-31 11:00:00.5+01', '{1,2}', 'NaN', 7"
        self.sql(f"INSERT INTO {{t}} VALUES (1, {row}), (10, {row})")
        wanted = '{"id":1,"v":"é","a":12345678901234567890.120,"b":"AP8=","j":{"k": 1},'
        wanted += '"f":true,"at":"2026-01-31T10:00:00.5Z","l":"{1,2}","x":"NaN"}'
        for options in ({}, {"consume": "snapshot"}):
            self.assertEqual(self.received(self.source(**options)), [wanted])

    def test_a_delete_during_an_interrupted_snapshot_reaches_the_mirror(self):
        self.sql("CREATE TABLE {t}_copy (LIKE {t} INCLUDING ALL)", "INSERT INTO {t} SELECT n, 'x' FROM generate_series(1, 2000) n")
        slow = self.source() | {"steps": [{"limiter": {"messages_per_second": 50}}]}
        running = self.host(r=route(slow, self.mirror(), batch_size=5))
        self.until(lambda: self.sql("SELECT 1 FROM {t}_copy WHERE id = 1"))
        running.close()
        self.assertEqual(self.slots(), ["_snapshot"])
        self.sql("DELETE FROM {t} WHERE id = 1", "UPDATE {t} SET v = 'y' WHERE id % 2 = 0")
        self.drain(self.source(), self.mirror())
        self.assert_mirrored()

    def test_the_lag_is_known_before_the_output_connects(self):
        self.changes()
        self.sql("INSERT INTO {t} VALUES (1, 'a'), (2, 'b')")
        self.until_early_lag(self.source(), lambda lag: lag["bytes"] > 0)
        self.assertEqual(len(self.changes()), 2)

    def test_nothing_is_confirmed_before_it_is_settled_and_ids_are_stable(self):
        self.changes()
        self.sql("INSERT INTO {t} VALUES (1, 'a'), (2, 'b')", "SELECT pg_copy_logical_replication_slot('{t}', '{t}_again')")
        ((end,),) = self.sql("SELECT pg_current_wal_flush_lsn()")
        running = self.host(r=route(self.source(status_interval="10ms"), self.scripted(*[{"answer": "again"}] * 1000)))
        self.until(lambda: self.sql(f"SELECT 1 FROM pg_stat_replication WHERE write_lsn >= '{end}'"))
        self.until(lambda: "bytes" in (self.status(running)["lag"] or {}))
        running.close()
        first, second = (self.received(self.source(slot_name=self.name + suffix), "envelope_json") for suffix in ("", "_again"))
        for message in second:
            message["metadata"]["cdc.source"] = message["metadata"]["cdc.source"].removesuffix("_again")
        self.assertEqual((len({one["message_id"] for one in first}), first), (2, second))

    def test_a_clean_stop_inside_a_transaction_repeats_nothing(self):
        source = self.source(checkpoint_store="saved.json")
        self.received(source)
        self.sql("INSERT INTO {t} SELECT generate_series(1, 3000)")
        for _ in range(2):
            before = len(self.lines())
            running = self.host(r=route(source, file("out") | {"steps": [{"delay": {"delay": "50ms"}}]}, batch_size=20))
            self.until(lambda count=before: len(self.lines()) > count)
            self.stop(running)
        self.assertLess(len(self.lines()), 3000)
        self.assertEqual([json.loads(line)["id"] for line in self.lines() + self.received(source)], list(range(1, 3001)))

    def test_an_idle_table_does_not_retain_wal(self):
        self.until_state(self.host(r=route(self.source(status_interval="100ms"), file("out"))))
        self.sql("CREATE TABLE {t}_other AS SELECT generate_series(1, 20000)")
        position = self.sql("SELECT pg_current_wal_lsn()")[0][0]
        self.until(
            lambda: self.sql(f"SELECT 1 FROM pg_replication_slots WHERE slot_name = '{{t}}' AND confirmed_flush_lsn >= '{position}'")
        )

    def test_unchanged_large_values_are_omitted_or_fetched_and_never_erased(self):
        self.sql("ALTER TABLE {t} ADD n INT, ALTER v SET NOT NULL", "CREATE TABLE {t}_copy (LIKE {t} INCLUDING ALL)")
        for slot in ("", "_omit", "_fetch"):
            self.changes(slot_name=self.name + slot)
        self.sql(f"INSERT INTO {{t}} VALUES (1, {LARGE}, 0), (2, {LARGE}, 0)", "UPDATE {t} SET n = 1 WHERE id = 1")
        self.sql("UPDATE {t} SET id = 3 WHERE id = 2", "UPDATE {t} SET id = 4 WHERE id = 3")
        self.assertEqual(self.dead_letters(self.drain(self.source(unchanged_values="omit"), self.mirror())), [])
        self.assert_mirrored()
        omitted = self.received(self.source(slot_name=self.name + "_omit", unchanged_values="omit"), "envelope_json")[2]
        self.assertEqual((omitted["payload"], omitted["metadata"]["postgres.unchanged"]), ({"id": 1, "n": 1}, '["v"]'))
        self.assertEqual(len(self.changes(slot_name=self.name + "_fetch")[2][1]["v"]), 12800)

    def test_an_unchanged_value_needs_its_privilege_and_stays_omitted_once_its_column_or_table_is_gone(self):
        self.sql("ALTER TABLE {t} ADD n INT", f"INSERT INTO {{t}} VALUES (1, {LARGE}, 0)")
        self.sql("CREATE USER bob PASSWORD 'not-secret' REPLICATION")
        self.addCleanup(self.sql, "DROP USER bob")
        slots = [self.name + suffix for suffix in ("_denied", "_column", "_table")]
        for slot in slots:
            self.changes(slot_name=slot, start="latest")
        self.sql("UPDATE {t} SET n = 1")
        denied = self.source(slot_name=slots[0], start="latest", url=self.server.url(user="bob:not-secret"))
        self.assert_fails(denied, None, "cannot fetch unchanged values: .*; grant SELECT")
        for slot, removal in zip(slots[1:], ("ALTER TABLE {t} DROP v", "ALTER TABLE {t} RENAME TO {t}_old"), strict=True):
            self.sql(removal)
            self.assertEqual(self.changes(slot_name=slot, start="latest"), [("update", {"id": 1, "n": 1})])

    def test_too_few_free_slots_name_the_setting(self):
        take_free_slots = (
            "SELECT pg_create_physical_replication_slot('taken_' || n, false, true) FROM generate_series(1, "
            "current_setting('max_replication_slots')::int - (SELECT count(*) FROM pg_replication_slots)) n"
        )
        with contextlib.closing(self.server.session()) as holder:
            holder.cursor().execute(take_free_slots)
            running = self.host(r=route(self.source(start="latest"), None))
            self.assertTrue(running.wait_for("drop an unused slot, or raise max_replication_slots"))
            self.stop(running)
            holder.cursor().execute("SELECT pg_drop_replication_slot('taken_1')")
            self.assert_fails(self.source(), None, "needs a second replication slot")

    def test_a_full_replica_identity_keeps_the_primary_key_and_a_key_change_can_be_split(self):
        self.sql("ALTER TABLE {t} REPLICA IDENTITY FULL", "INSERT INTO {t} VALUES (1, 'a')")
        self.changes()
        self.sql("UPDATE {t} SET v = 'b'", "UPDATE {t} SET id = 2", "DELETE FROM {t}")
        row = {"id": 2, "v": "b"}
        wanted = [("update", row | {"id": 1}), ("delete", {"id": 1}), ("update", row), ("delete", row)]
        self.assertEqual(self.changes(split_key_change=True, id_hash="sha256"), wanted)

    def test_schema_changes_and_a_truncate_reach_the_mirror(self):
        self.sql("CREATE TABLE {t}_copy (LIKE {t} INCLUDING ALL)")
        running = self.until_state(self.host(r=route(self.source(), self.mirror(on_truncate="delete"))))
        self.sql("INSERT INTO {t} VALUES (1, 'a')", "TRUNCATE {t}", "INSERT INTO {t} VALUES (2, 'b')")
        self.until(lambda: self.status(running)["delivered"] == 3)
        self.sql(*(f"ALTER TABLE {table} ADD w INT, DROP v" for table in ("{t}_copy", "{t}")), "INSERT INTO {t} VALUES (3, 7)")
        self.until(lambda: self.status(running)["delivered"] == 4)
        self.stop(running)
        self.assert_mirrored()
        self.sql("TRUNCATE {t}")
        self.assertRegex(self.dead_letters(self.drain(self.source(), self.mirror()))[0]["error"], "set on_truncate")

    def test_a_transaction_may_be_larger_than_memory(self):
        self.changes()
        rows = 10000 if LONG else 1500
        self.sql(f"INSERT INTO {{t}} SELECT n, repeat('x', 100000) FROM generate_series(1, {rows}) n")
        running = self.host(r=route(self.source(), None))
        self.until(lambda: self.status(running).get("delivered") == rows)
        peak = int(re.search(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{running.process.pid}/status").read_text())[1])
        if bridge.BUILD.name not in ("asan", "tsan"):
            self.assertLess(peak, 100 << 10, "KiB")

    def test_a_dropped_slot_fails_the_route_until_the_gap_is_accepted(self):
        record = {"checkpoint_store": str(self.folder / "slots.json")}
        self.changes(**record)
        self.until(lambda: not self.sql("SELECT 1 FROM pg_replication_slots WHERE active"))
        self.sql("SELECT pg_drop_replication_slot('{t}')")
        self.assert_fails(self.source(**record), None, "was dropped.*on_gap: recreate to continue")
        self.assertEqual(self.counts(self.drain(self.source(**record, on_gap="recreate"), None)), {"source_gaps": 1})
        running = self.until_state(self.host(r=route(self.source(), None)))
        with self.server.down(), contextlib.suppress(FileNotFoundError):
            slot = self.server.folder / "private/data/pg_replslot" / self.name
            (slot / "state").unlink()
            slot.rmdir()
        self.assertEqual((running.end(), "was dropped" in running.text), (1, True), running.text)

    def test_check_connect_leaves_no_slot_and_mistakes_are_named(self):
        for start in ("latest", "earliest"):
            done = self.check(self.source(start=start), None, "--connect")
            self.assertEqual((done.returncode, self.slots()), (0, []), done.stdout + done.stderr)
        self.assertEqual(self.check(self.source(publication="none", tables=[self.name]), None, "--connect").returncode, 0)
        self.assert_fails(self.source(publication="none"), None, 'publication "none" does not exist')
        self.assert_fails(self.source(create_slot=False), None, "create_slot is false")
        self.assertEqual(self.slots(), [])

    def test_partitions_and_foreign_keys_reach_their_mirrors(self):
        parted = "CREATE TABLE {t}_p (id INT PRIMARY KEY) PARTITION BY HASH (id);"
        parted += "CREATE TABLE {t}_p0 PARTITION OF {t}_p FOR VALUES WITH (MODULUS 1, REMAINDER 0)"
        self.sql(
            parted, "ALTER TABLE {t} ADD FOREIGN KEY (id) REFERENCES {t}_p", "INSERT INTO {t}_p VALUES (1); INSERT INTO {t} VALUES (1)"
        )
        options = {"publication": self.name + "_b", "tables": [f"{self.name},{self.name}_p"]}
        got = self.received(self.source(**options), "envelope_json")
        self.assertEqual([one["metadata"]["postgres.table"] for one in got], [self.name + "_p", self.name])
        self.assert_fails(self.source(**options | {"publication": "new"}), None, "give each route a slot of its own")
        self.assertIn("does not list", self.drain(self.source(**options | {"publication": self.name}), None, code=3).text)
        self.sql("CREATE TABLE {t}_copy (id INT PRIMARY KEY); ALTER PUBLICATION {t} SET TABLE {t}_p", "TRUNCATE {t}_p0 CASCADE")
        self.assertRegex(self.dead_letters(self.drain(self.source(), self.mirror(on_truncate="delete")))[0]["error"], "a partition")

    def test_a_created_publication_is_logged_once(self):
        source = self.source(publication=self.name + "_new", tables=[self.name])
        for count in (1, 0):
            self.assertEqual(self.drain(source, None).text.count(f'created the publication "{self.name}_new"'), count)

    def test_two_publications_cannot_share_a_slot(self):
        self.sql("CREATE PUBLICATION {t}_b")
        other = self.source(publication=self.name + "_b", url=self.server.url("localhost"))  # the loader would refuse an equal URL
        running = self.host(a=route(self.source(), None), b=route(other, None))
        self.assertTrue(running.wait_for("give each route a slot of its own"))

    def test_the_sqlx_form_and_a_uri_create_the_publication(self):
        source = self.server.table(self.name, publication=self.name + "_p", slot_name=self.name, create_publication=True)
        self.received(source)
        self.sql("INSERT INTO {t} VALUES (1, 'a')")
        uri = self.server.url().replace("postgres:", "postgres-cdc:") + f"?publication={self.name}_p&slot_name={self.name}"
        self.assertEqual([json.loads(line) for line in self.transfer(uri, "-")], [{"id": 1, "v": "a"}])


if __name__ == "__main__":
    bridge.main()
