"""The host's part of a verified mirror: the command `verify`, and the table states in `status` and the metrics."""

import json
import signal
import unittest

import bridge
import operations
from mirror_test import Postgres
from routes import file


def setUpModule():
    Mirror.server = unittest.enterModuleContext(Postgres())


class Mirror(operations.Case):
    def setUp(self):
        super().setUp()
        self.source, self.copy = f"{self.name}.t", f"{self.name}_t"
        self.server.sql(
            f"CREATE SCHEMA {self.name}",
            f"CREATE TABLE {self.source} (id int PRIMARY KEY, n int)",
            f"INSERT INTO {self.source} SELECT n, n FROM generate_series(1, 10) n",
            f"CREATE PUBLICATION {self.name} FOR TABLE {self.source}",
        )
        self.addCleanup(self.server.sql, "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active")
        self.capture = {"postgres_cdc": {"url": self.server.url(), "publication": self.name}}
        self.mirror = self.server.table(self.name + "_${metadata:cdc.table}", mirror=True, create=True)

    def define(self, **more):
        self.configure({self.name: {"input": self.capture, "output": self.mirror} | more})

    def command(self, code, name, *flags):
        done = self.bridge(name, "routes.json", *flags)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def drained_ledger(self):
        running = self.start("run", "routes.json", "--drain")
        self.assert_ended(running)
        return running.ledgers()[self.name]

    def until_table_is(self, state):
        def states():
            status = json.loads(self.bridge("status", "--json").stdout or "{}").get("routes", {}).get(self.name, {})
            return [(table["table"], table["state"]) for table in status.get("tables", [])]

        self.until(lambda: states() == [("t", state)])


class Command(Mirror):
    def setUp(self):
        super().setUp()
        del self.settings["admin"]

    def test_an_isolated_route_shows_a_difference_until_it_is_repaired(self):
        self.define(isolate=True)
        self.command(0, "run", "--drain")
        running = self.start("run", "routes.json")
        self.until_table_is("in_step")
        self.server.sql(f"UPDATE {self.copy} SET id = 11 WHERE id = 1", f"UPDATE {self.copy} SET n = 0 WHERE id = 2")
        listing = self.command(3, "verify").stdout
        for line in (r'missing {"id": ?1}', r'extra {"id": ?11}', r'different {"id": ?2} in n', "tables: 1 different"):
            self.assertRegex(listing, f": {line}\n")
        self.until_table_is("in_doubt")
        self.assertIn(f"tables: 1 in doubt\n{self.name}: the table {self.source} is in doubt", self.command(0, "status").stdout)
        (table,) = json.loads(self.command(0, "verify", "--repair", "--json").stdout)["routes"][0]["tables"]
        self.assertEqual([table[key] for key in ("outcome", "missing", "extra", "different")], ["repaired", 1, 1, 1])
        self.until_table_is("in_step")
        self.stop(running)

    def test_a_stopped_route_is_repaired_through_its_steps(self):
        self.define(steps=[{"filter": "id > 7"}, {"transform": "{id: id, twice: n * 2}"}, {"limiter": {"messages_per_second": 1000}}])
        self.command(0, "run", "--drain")
        self.command(0, "verify", "--table", self.source)
        self.server.sql(f"DELETE FROM {self.copy} WHERE id = 9")
        self.assertIn("tables: 1 repaired", self.command(0, "verify", "--repair").stdout)
        self.assertCountEqual(self.server.sql(f"SELECT * FROM {self.copy}"), [(8, 16), (9, 18), (10, 20)])

    def test_a_comparison_follows_the_keys_of_steps(self):
        step = {"when": "id > 8", "on_error": "pass", "transform": "{id: id, n: id == 9 ? error('no') : n * 2}"}
        self.define(steps=[step])
        self.command(0, "run", "--drain")
        self.assertCountEqual(self.server.sql(f"SELECT * FROM {self.copy} WHERE id > 7"), [(8, 8), (9, 9), (10, 20)])
        self.command(0, "verify")
        self.server.sql(f"UPDATE {self.copy} SET n = 16 WHERE id = 8")
        self.command(3, "verify")
        self.define(steps=[step | {"when": "rand(9) > 4"}])
        self.assertIn("a random value", self.bridge("verify", "routes.json").stderr)

    def test_repair_is_no_default_if_a_row_can_go_around_a_change(self):
        transform, limiter = {"transform": "{id: id}"}, {"limiter": {"messages_per_second": 1000}}
        for step, is_default in (
            (transform | {"name": "a"}, True),
            (limiter | {"when": "id > 1"}, True),
            (transform | {"when": "id > 1"}, False),
            (transform | {"on_error": "drop"}, False),
        ):
            self.define(steps=[step])
            explanation = self.command(0, "explain", "--resolved").stdout
            self.assertEqual('"repair": true' in explanation, is_default, explanation)

    def test_a_repair_says_what_it_waits_for_and_can_be_interrupted(self):
        self.define()
        ledger = self.drained_ledger()
        self.assertGreater(ledger["received"], 10)
        self.assertEqual(ledger["discarded"], 0)
        self.server.sql(f"DELETE FROM {self.copy} WHERE id = 9")
        self.define(steps=[{"limiter": {"messages_per_second": 0.01}}], batch_size=1)
        running = bridge.Running(self.folder, ["verify", "routes.json", "--repair"], summary=False)
        self.addCleanup(running.close)
        self.assertTrue(running.wait_for("repaired 0 of 1 tables; waiting for"), running.text)
        running.process.send_signal(signal.SIGINT)
        self.assertEqual(running.end(), 1, running.text)
        self.assertIn("interrupted", running.text)
        self.define()
        self.command(0, "verify", "--repair")
        self.assertEqual(self.server.sql(f"SELECT count(*) FROM {self.copy}"), [(10,)])

    def test_another_branch_gets_no_markers(self):
        self.define(output={"fanout": [self.mirror, file("out", format="envelope")]})
        ledger = self.drained_ledger()
        self.assert_delivered(ledger, 10)

    def test_a_step_that_cannot_repeat_rows_prevents_automatic_repairs(self):
        self.mirror["sqlx"]["repair"] = True
        join = {"weak_join": {"group_by": "a", "expected_count": 2, "timeout": "1s"}}
        for step, is_repeatable in (
            ({"transform": "{id: id}"}, True),
            ({"metadata": {"set": {"cdc.table": "${payload:n}"}}}, False),
            ({"deduplication": {"store": "memory://seen", "ttl": "1h"}}, False),
            (join, False),
        ):
            with self.subTest(step):
                self.define(steps=[step])
                self.assertEqual("repair: has no effect" not in self.command(0, "check").stderr, is_repeatable)
        self.capture["postgres_cdc"]["repair"] = True
        self.define(steps=[join])
        self.assertIn("would count twice", self.command(2, "check").stderr)

    def test_what_cannot_be_compared_is_named(self):
        self.define()
        self.assertIn("run the route first", self.command(1, "verify").stderr)
        self.command(0, "run", "--drain")
        self.assertIn('no route "other"', self.command(1, "verify", "--route", "other").stderr)
        self.assertIn("absent", self.command(1, "verify", "--table", "absent").stderr)
        for change, text in (
            ({"input": file("in")}, "its input (file) is not a change capture"),
            ({"output": file("out", format="envelope")}, "its output (file) is not a mirror"),
            ({"steps": [{"transform": "{id: id, at: now()}"}]}, "steps[0] (transform) prevents a comparison: it uses the clock"),
            ({"steps": [{"metadata": {"set": {"a": "${gen:uuid}"}}}]}, "(metadata) prevents a comparison: it uses the clock"),
            ({"steps": [{"filter": "meta['postgres.operation'] != 'delete'"}]}, "it depends on the kind or the position of a change"),
            ({"steps": [{"lookup": {"from": {"static": "1"}, "into": "a"}}]}, "(lookup) prevents a comparison: it uses another endpoint"),
        ):
            with self.subTest(text):
                self.define(**change)
                self.assertIn(text, self.command(1, "verify").stderr)


class Metrics(Mirror):
    def test_a_doubt_is_exported_and_its_reason_needs_the_token(self):
        self.define()
        self.command(0, "run", "--drain")
        self.server.sql(f"DELETE FROM {self.copy} WHERE id = 1")
        self.command(3, "verify")
        self.wait_until_serving(self.start("run", "routes.json"))
        self.until_table_is("in_doubt")
        series = f'mqbridge_table_state{{route="{self.name}",schema="{self.name}",table="t",state="%s"}}'
        self.assertEqual([self.metrics()[series % state] for state in ("in_step", "in_doubt")], [0, 1])
        self.assertEqual(self.route_status(self.name)["tables"][0]["reason"], "")


if __name__ == "__main__":
    bridge.main()
