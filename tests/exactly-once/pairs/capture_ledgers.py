"""The gallery's ledger, with postings that are captured from a table."""

import contextlib
import json

import pair
from adapters import mysql_cdc, postgres_cdc
from ledger import Ledger


class Postings:
    columns = "account TEXT, cents INT"

    def write(self, payloads):
        """An amount that is no number becomes NULL, which the schema refuses too."""
        rows = [(posting["account"], posting["cents"] if posting["cents"] != "many" else None) for posting in map(json.loads, payloads)]
        with contextlib.closing(self.server.session()) as session:
            for part in (rows[:1], rows[1:]):
                session.cursor().executemany(f"INSERT INTO {self.name} (account, cents) VALUES (%s, %s)", part)


class MySqlPostings(Postings, mysql_cdc.Capture):
    pass


class PostgresPostings(Postings, postgres_cdc.Capture):
    pass


class CaptureLedger(Ledger):
    def setUp(self):
        super().setUp()
        self.server = self.source.server
        self.input_options |= {"start": "latest", "checkpoint_store": f"file://{self.folder}/checkpoints.json"}

    def assert_asks_before_skipping(self):
        self.output_options["on_new_reader"] = "stop"
        self.launch("--drain")
        self.assertNotEqual(self.host.end(), 0, self.report())
        self.assertRegex(self.host.text, "on_new_reader: skip.*exactly_once_scope")
        del self.output_options["on_new_reader"]
        self.deliver(20)


class MySqlLedger(CaptureLedger, pair.Harness):
    source_kind = MySqlPostings
    first_position = "the binary log does not continue"

    def setUp(self):
        super().setUp()
        self.input_options |= {"group": "first", "start_gtids": self.server.gtids()}

    def input(self):
        return {"mysql_cdc": {"url": self.server.url(), "tables": [self.source.name]}}

    def test_a_renamed_reader_repeats_no_posting(self):
        self.deliver(100)
        gtids = self.server.gtids()
        self.deliver(100)
        self.input_options |= {"group": "second", "start_gtids": gtids}
        self.assert_asks_before_skipping()

    def test_a_new_cursor_in_a_new_store_stops_before_it_repeats_postings(self):
        self.deliver(20)
        self.input_options |= {"group": "second", "checkpoint_store": f"file://{self.folder}/other.json"}
        self.launch("--drain")
        self.assertEqual(self.host.end(), 1, self.report())
        self.assertRegex(self.host.text, "under another name.*start after transaction.*exactly_once_scope")
        self.input_options |= {"group": "third", "start_gtids": self.server.gtids()}
        self.deliver(20)

    def test_a_new_cursor_without_a_snapshot_does_not_hide_a_loss(self):
        self.lose_postings()
        self.input_options |= {"group": "second", "start_gtids": self.server.gtids()}
        self.send(10)
        self.assert_stops_before_writing("checkpoint or options have changed")


class PostgresLedger(CaptureLedger, pair.Harness):
    source_kind = PostgresPostings
    # A slot cannot go back, and a table cannot hold the postings that the ledger's database refuses.
    test_the_balances_are_exact_after_a_lagging_standby_is_promoted = None
    test_the_balances_are_exact_after_a_dump_is_restored = None
    test_a_dump_from_before_the_first_posting_is_filled_again = None
    test_the_route_stops_and_names_what_retention_has_removed = None
    test_filtered_and_dead_lettered_postings_are_no_gap = None

    def setUp(self):
        super().setUp()
        self.drain()

    def input(self):
        return {"postgres_cdc": {"url": self.server.url(), "publication": self.source.name, "group": self.source.name}}

    def test_the_route_stops_on_any_host(self):
        self.lose_postings()
        self.send(10)
        for name in ("first", "second"):
            self.host_name = name
            self.assert_stops_before_writing("a replication slot cannot go back")

    def test_a_renamed_reader_repeats_no_posting(self):
        self.server.sql(f"SELECT pg_copy_logical_replication_slot('{self.source.name}', 'copied')")
        self.deliver(100)
        self.input_options["group"] = "copied"
        self.assert_asks_before_skipping()
