"""The Redis input and PostgreSQL behind a round trip of 40 ms."""

import contextlib
import json

import bridge
import broker_faults
import databases
import redis
from proxy import Proxy
from routes import file, numbers

BATCH = 50
SEND_WINDOW = 6
BOUND = BATCH * (SEND_WINDOW + 2)


class Distant(broker_faults.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(cls.server_type())

    def distant_url(self):
        self.proxy = self.enterContext(Proxy())
        self.proxy.target, self.proxy.round_trip = self.server.port, 0.04
        return self.server.url(port=self.proxy.port)


class Redis(Distant):
    server_type = databases.Redis

    def source(self, payloads, **options):
        self.client = self.enterContext(redis.Redis(port=self.server.port))
        self.client.xgroup_create(self.name, "g", mkstream=True)
        with self.client.pipeline() as pipeline:
            for payload in payloads:
                pipeline.xadd(self.name, {"payload": payload})
            pipeline.execute()
        return self.server.input(self.name, url=self.distant_url(), group="g", redelivery_timeout="10m", **options)

    def pending(self):
        return self.client.xpending(self.name, "g")["pending"]

    def reserved(self):
        """The pending entries that no other member may take yet."""
        entries = self.client.xpending_range(self.name, "g", "-", "+", 100_000)
        return sum(entry["time_since_delivered"] < 600_000 for entry in entries)

    def with_grown_window(self, source):
        running = self.resume(source, batch_size=BATCH, send_window=SEND_WINDOW)
        self.until(lambda: self.pending() > BOUND + BATCH)
        return running

    def test_a_stop_returns_the_window_and_duplicates_nothing(self):
        source = self.source(numbers(20_000))
        self.stop(self.with_grown_window(source))
        self.assertEqual(self.reserved(), 0)
        self.assertEqual(self.lines() + self.drain_again(source)[0], numbers(20_000))

    def test_lost_acknowledgements_stay_within_the_bound_on_duplicates(self):
        running = self.with_grown_window(self.source(numbers(20_000), request_timeout="2s"))
        self.proxy.rewrite = lambda _: b""
        self.assertTrue(running.wait_for("did not respond"))
        running.close()
        group = self.client.xinfo_groups(self.name)[0]
        acknowledged = len(self.client.xrange(self.name, "-", group["last-delivered-id"])) - group["pending"]
        self.assertLessEqual(len(self.lines()) - acknowledged, BOUND)

    def test_an_unconfirmed_acknowledgement_fails_the_stop(self):
        running = self.resume(self.source(["first"], request_timeout="2s"))
        self.until(lambda: self.lines() and self.pending() == 0)

        def lose_all_from_the_acknowledgement(data):
            if b"XACK" not in data:
                return data
            self.proxy.silence()
            return b""

        self.proxy.rewrite = lose_all_from_the_acknowledgement
        self.client.xadd(self.name, {"payload": "second"})
        self.until(lambda: "second" in self.lines())
        self.stop(running, code=1)
        self.assertEqual((self.pending(), running.ledgers()["r"]["returned"]), (1, 1))

    def test_a_route_that_stops_taking_returns_the_window_and_continues_in_order(self):
        running = self.with_grown_window(self.source(numbers(30_000)))
        self.command("pause", "r")
        self.until(lambda: self.reserved() == 0)
        self.command("resume", "r")
        self.until_delivered(running, "29999")
        self.assertEqual(self.lines(), numbers(30_000))

    def test_a_stalled_route_reserves_only_what_it_has_taken(self):
        running = self.stall(self.source(numbers(5000)), BATCH * SEND_WINDOW, batch_size=BATCH, send_window=SEND_WINDOW)
        self.until(lambda: self.reserved() == self.status(running)["in_flight"])
        self.until(lambda: self.reserved() <= BOUND)  # a read may have been on its way

    def test_entries_that_outgrow_the_byte_budget_arrive_in_order(self):
        payloads = numbers(3000) + [number.ljust(10_000, "x") for number in numbers(400)] + numbers(100)
        self.assertEqual(self.drain_again(self.source(payloads), batch_size=BATCH, max_in_flight_bytes=2_000_000), (payloads, {}))


class PostgreSql(Distant):
    server_type = databases.Postgres

    def target(self):
        self.server.sql(f"CREATE TABLE {self.name} (place serial, id int UNIQUE CHECK (id >= 0))")
        target = self.server.table(self.name)
        target["sqlx"]["url"] = self.distant_url()
        return target

    def stored(self):
        return [row[0] for row in self.server.sql(f"SELECT id FROM {self.name} ORDER BY place")]

    def test_inserts_keep_their_order_around_a_refused_row(self):
        ids = [*range(1000), -1, *range(1000, 6000)]
        running = self.send([json.dumps({"id": n}) for n in ids], self.target())
        self.assertEqual((self.stored(), len(self.dead_letters(running))), (list(range(6000)), 1))

    def test_an_insert_that_waits_for_a_lock_does_not_outlive_a_crash(self):
        target = self.target()
        sessions = "SELECT 1 FROM pg_stat_activity WHERE application_name = 'mqbridge'"
        with contextlib.closing(self.server.session()) as blocker:
            blocker.cursor().execute(f"BEGIN; INSERT INTO {self.name} (id) VALUES (1)")
            running = self.resume(self.append(['{"id":1}'], "sent"), target)
            self.until(lambda: self.server.sql(sessions + " AND wait_event_type = 'Lock' AND now() - xact_start > '0.5 s'"))
            running.process.kill()
            running.end()
        self.until(lambda: not self.server.sql(sessions))
        self.assertEqual(self.stored(), [])

    def test_a_cursor_is_saved_for_several_batches_at_once_within_the_bound_on_duplicates(self):
        self.server.sql("CREATE TABLE t (id serial PRIMARY KEY)", "INSERT INTO t SELECT generate_series(1, 5000)")
        source = self.server.table("t", cursor_column="id")
        source["sqlx"]["url"] = self.distant_url()
        before = self.server.sql("SELECT txid_current()")[0][0]
        rows, _ = self.drain_again(source, batch_size=BATCH, send_window=SEND_WINDOW)
        saves = self.server.sql("SELECT txid_current()")[0][0] - before
        self.assertEqual([json.loads(row)["id"] for row in rows], list(range(1, 5001)))
        self.assertIn(saves, range(5000 // BOUND, 5000 // BATCH // 2))
        self.assertEqual(self.drain_again(source)[0], [])

    def test_a_refused_cursor_save_fails_the_stop(self):
        self.server.sql("CREATE TABLE refused (id serial PRIMARY KEY)", "INSERT INTO refused SELECT generate_series(1, 50000)")
        source = self.server.table("refused", cursor_column="id")
        source["sqlx"]["url"] = self.distant_url()
        running = self.resume(source, file("out") | {"steps": [{"delay": {"delay": "300ms"}}]}, batch_size=BATCH)
        self.until(lambda: len(self.lines()) > 2 * BATCH)
        self.server.sql("ALTER TABLE mqb_cursors_refused ADD CONSTRAINT no_saves CHECK (false) NOT VALID")
        self.stop(running, code=1)
        self.assertGreater(running.ledgers()["r"]["returned"], 0)


if __name__ == "__main__":
    bridge.main()
