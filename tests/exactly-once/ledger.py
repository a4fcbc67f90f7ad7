"""Scenarios in which the database of the gallery's ledger loses commits, or its reader is renamed."""

import collections
import json
import os
import re
import shutil
import subprocess

import databases
import ends
import promise
import yaml
from routes import WITHOUT_DELETES, is_capture

EXAMPLE = promise.ROOT / "examples/gallery/ledger"
TABLES = ("balances", "mqb_exactly_once", "mqb_exactly_once_ids")
LOSS = "has lost commits"


class Balances(ends.PostgresOutput):
    def create(self):
        self.urls = [self.server.url(port=self.server.port)]
        definition = re.search("CREATE TABLE .*", (EXAMPLE / "README.md").read_text())[0]
        self.server.sql(f"DROP TABLE IF EXISTS {', '.join(TABLES)}", definition)

    def read(self):
        return dict(self.server.sql("SELECT account, cents FROM balances"))

    def distinct(self):
        return sum(self.read().values())

    def run(self, program, *arguments):
        subprocess.run([os.path.join(self.server.programs, program), "-d", self.urls[0], *arguments], check=True)

    def back_up(self):
        self.run("pg_dump", "--format=custom", "--table=balances|mqb_*", "--file", self.path)

    def restore(self):
        self.server.sql(f"DROP TABLE IF EXISTS {', '.join(TABLES)}")
        self.run("pg_restore", self.path)


class Ledger:
    """Combine it with `pair.Harness`, and define `input`. The route is the example's, with a filter for postings of 0 cents."""

    output_kind = Balances
    first_position = None  # a pattern for the error that says where a trimmed source begins

    def setUp(self):
        super().setUp()
        self.prepare()
        self.balances = collections.Counter()
        self.input_options = {}
        self.output_options = {}

    def route_file(self):
        document = yaml.safe_load((EXAMPLE / "routes.yaml").read_text())
        route = document["routes"].pop("ledger")
        route["input"] = {name: options | self.input_options for name, options in self.input().items()}
        route["steps"] += [WITHOUT_DELETES] if is_capture(route["input"]) else []
        route["steps"].append({"filter": "cents != 0"})
        route["output"]["postgres"] |= {"url": ",".join(self.sink.urls)} | self.output_options
        document["routes"]["r"] = route | {"batch_size": self.batch_size}
        return json.dumps(document)

    def postings(self, count, keys=2):
        """The key selects a partition."""
        postings = [{"k": n % keys, "account": f"a{n % 20}", "cents": n + 1} for n in range(self.written, self.written + count)]
        self.written += count
        for posting in postings:
            self.balances[posting["account"]] += posting["cents"]
        return list(map(json.dumps, postings))

    def send(self, count, keys=2):
        self.source.write(self.postings(count, keys))

    def send_unwritten(self):
        """For each partition: one that is filtered, one that the schema refuses, and one that the database refuses."""
        cases = [("a0", 0), ("a0", "many"), ("\0", 1)]
        self.source.write([json.dumps({"k": key, "account": account, "cents": cents}) for key in (0, 1) for account, cents in cases])

    def settle(self):
        self.wait("the postings", lambda: self.sink.distinct() >= self.balances.total())
        self.wait("the acknowledgements", lambda: self.status().get("in_flight") == 0)

    def assert_drain_is_exact(self, has_loss=False):
        self.launch("--drain")
        self.assertNotEqual(self.host.end(), 2, self.report())
        ledger = self.host.ledgers()["r"]
        self.assertEqual(ledger["state"], "completed", self.report())
        self.assertEqual(self.sink.read(), self.balances, self.report())
        self.assertEqual(LOSS in self.host.text, has_loss, self.report())
        self.assertEqual(ledger.get("counts", {}).get("source_gaps", 0), 0, self.report())

    def deliver(self, count):
        self.send(count)
        self.assert_drain_is_exact()

    def assert_stops_before_writing(self, reason):
        before = self.sink.read()
        self.launch("--drain")
        self.assertNotEqual(self.host.end(), 0, self.report())
        self.assertRegex(self.host.text, r"lacks \S+ after position \S+ up to \S+.*cannot be read again: .*" + reason)
        self.assertEqual(self.sink.read(), before)

    def lose_postings(self):
        self.deliver(100)
        self.sink.back_up()
        self.deliver(100)
        self.sink.restore()

    def promote_lagging_standby(self, *host_names):
        primary = self.sink.server
        standby = self.enterContext(databases.standby_of(primary))
        self.sink.urls.append(standby.url())
        for self.host_name in host_names:
            self.run_route()
        self.transfer(1000)
        self.wait("the standby", lambda: standby.sql("SELECT sum(cents) FROM balances") == [(self.balances.total(),)])
        standby.sql("ALTER SYSTEM SET primary_conninfo = ''", "SELECT pg_reload_conf()")
        self.wait("the end of replication", lambda: not primary.sql("SELECT 1 FROM pg_stat_replication"))
        self.send_unwritten()
        self.transfer(100)
        with primary.down():
            self.sink.server = standby
            self.assertLess(self.sink.distinct(), self.balances.total())
            standby.sql("SELECT pg_promote()")
            self.send(900, keys=1)
            self.settle()
            for host in self.running_hosts():
                host.process.terminate()
                host.end()
            self.assert_drain_is_exact()

    def test_the_balances_are_exact_after_a_lagging_standby_is_promoted(self):
        self.promote_lagging_standby("first")

    def test_the_balances_are_exact_after_a_dump_is_restored(self):
        self.send_unwritten()
        self.lose_postings()
        self.send(100, keys=1)
        self.assert_drain_is_exact(has_loss=True)
        self.assertEqual(len(self.dead_letters()), 4)
        self.sink.restore()
        shutil.rmtree(self.folder / self.host_name)
        self.assert_drain_is_exact(has_loss=True)

    def test_a_host_without_any_mark_reports_what_the_target_lacks(self):
        """Marks belong to the table's name, so another spelling leaves none, like a crash before the source has them."""
        self.lose_postings()
        self.output_options["table"] = "public.balances"
        self.send(10)
        self.drain()
        self.assertRegex(self.host.text, r"the target has \S+ up to position \S+, but the input continues at")

    def test_a_dump_from_before_the_first_posting_is_filled_again(self):
        self.sink.back_up()
        self.deliver(100)
        self.sink.restore()
        self.assert_drain_is_exact(has_loss=True)

    def test_the_route_stops_and_names_what_retention_has_removed(self):
        self.lose_postings()
        self.source.expire()
        self.balances = collections.Counter(self.sink.read())
        self.send(10)
        self.assert_stops_before_writing(self.first_position)
        self.output_options["accept_loss_until"] = re.search(r'accept_loss_until: "(.*?)"', self.host.text)[1]
        self.drain()
        self.assertEqual(self.sink.read(), self.balances)

    def test_filtered_and_dead_lettered_postings_are_no_gap(self):
        self.send(20)
        self.send_unwritten()
        self.assert_drain_is_exact()
        self.deliver(20)
        self.assertEqual(len(self.dead_letters()), 4)

    def test_a_renamed_reader_repeats_no_posting(self):
        self.deliver(100)
        self.input_options["group"] = self.source.name + "-renamed"
        self.deliver(20)
