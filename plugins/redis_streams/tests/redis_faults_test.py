"""Redis streams under trimming, crashes and a full server, with redis-py at the other end."""

import redis

import bridge
import broker_faults
import databases
from routes import numbers, route


class Redis(broker_faults.Case):
    server_type = databases.Redis

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(cls.server_type())
        cls.client = cls.enterClassContext(redis.Redis(port=cls.server.port))

    def add(self, payloads, maxlen=None):
        with self.client.pipeline() as transaction:
            for payload in payloads:
                transaction.xadd(self.name, {"payload": payload}, maxlen=maxlen, approximate=False)
            transaction.execute()

    def source(self, **options):
        return self.server.input(self.name, **{"group": "g", "start": "latest"} | options)

    def create_group(self):
        self.client.xgroup_create(self.name, "g", mkstream=True)

    def login(self, *rules):
        self.client.execute_command("ACL", "SETUSER", self.name, "on", ">secret", "~*", "+@all", *rules)
        return {"username": self.name, "password": "secret"}

    def fill_memory(self):
        self.addCleanup(self.client.config_set, "maxmemory", 0)
        self.client.config_set("maxmemory", 1)

    def read_two(self):
        self.create_group()
        self.add(numbers(2))
        self.assertEqual(self.drain_again(self.source()), (numbers(2), {}))

    def test_a_stream_that_was_deleted_between_runs_is_read_from_its_start(self):
        self.read_two()
        self.client.delete(self.name)
        self.add(numbers(5, 2))
        self.assertEqual(self.drain_again(self.source()), (numbers(5, 2), {"source_gaps": 1}))
        self.assertEqual(self.drain_again(self.source()), ([], {}))

    def test_a_restored_stream_is_reported_although_it_has_grown_again(self):
        self.read_two()
        backup = self.client.dump(self.name)
        self.add(["lost"])
        self.drain_again(self.source())
        self.client.restore(self.name, 0, backup, replace=True)
        self.add(numbers(5, 2))
        self.assertEqual(self.drain_again(self.source()), (numbers(5, 2), {"source_gaps": 1}))

    def assert_counts_each_gap_once(self, drain):
        self.create_group()
        counts = []
        for entries in (100, 100, 100, 5):
            self.add(numbers(entries), maxlen=10)
            counts.append(drain())
        self.assertEqual(counts, [{"source_gaps": 1, "messages_missed": 90}] * 3 + [{}])

    def test_each_gap_is_counted_once_by_a_user_without_scripts(self):
        source = self.source(**self.login("-eval"))
        self.assert_counts_each_gap_once(lambda: self.drain_again(source)[1])

    def test_each_gap_is_counted_once_by_different_hosts(self):
        self.assert_counts_each_gap_once(lambda: self.counts(self.drain(self.source(), None)))

    def test_a_new_group_on_a_trimmed_stream_has_no_gap(self):
        self.add(numbers(100), maxlen=10)
        source, _ = self.prepare()
        self.assertEqual(self.drain_again(source), (numbers(10, 90), {}))

    def test_a_restart_of_the_server_is_no_gap(self):
        self.create_group()
        for _ in range(3):
            self.add(numbers(40), maxlen=50)
            self.assertEqual(self.drain_again(self.source()), (numbers(40), {}))
        self.server.stop("kill")
        self.server.start()
        self.add(numbers(5), maxlen=50)
        self.assertEqual(self.counts(self.drain(self.source(), None)), {})
        self.assertEqual(self.drain_again(self.source()), ([], {}))

    def test_trimming_overtakes_a_waiting_reader(self):
        running = self.resume(self.source(block="500ms"))
        self.until(lambda: self.client.info("clients")["blocked_clients"] == 1)
        self.add(numbers(100), maxlen=10)
        self.assertTrue(running.wait_for("90 entries were trimmed"))
        self.until_delivered(running, "99")
        self.stop(running)
        self.assertEqual(self.counts(running), {"source_gaps": 1, "messages_missed": 90})

    def test_a_stalled_reader_warns_and_counts_what_a_crash_then_loses(self):
        self.create_group()
        self.add(numbers(50))
        running = self.stall(self.source(), 1, batch_size=5, max_in_flight_bytes=1)
        self.add(["50"], maxlen=50)
        self.assertTrue(running.wait_for("near its limit of 50 entries"))
        self.until(lambda: '"vanished":1' in self.state_file("source-*").read_text())
        running.close()
        self.assertEqual(self.drain_again(self.source()), (numbers(50, 1), {"source_gaps": 1, "messages_missed": 1}))

    def test_the_entries_of_a_dead_member_come_first(self):
        self.create_group()
        self.add(numbers(100))
        for member in ("dead", "also dead"):
            self.client.xreadgroup("g", member, {self.name: ">"}, count=30)
        self.assertEqual(self.drain_again(self.source(), require=["ordered"]), (numbers(100), {}))

    def test_a_replica_without_pending_first_does_not_wait(self):
        self.create_group()
        self.add(numbers(5))
        self.client.xreadgroup("g", "replica", {self.name: ">"}, count=2)
        source = self.source(pending_first=False)
        source["redis_streams"]["redelivery_timeout"] = "10m"
        self.assert_competes(source, numbers(3, 2))

    def test_an_ordered_route_warns_of_a_competitor(self):
        self.create_group()
        self.add(["own"])
        running = self.resume(self.source(block="100ms"), require=["ordered"])
        self.until_delivered(running, "own")
        self.client.pipeline().xadd(self.name, {"payload": "x"}).xreadgroup("g", "replica", {self.name: ">"}).execute()
        self.assertTrue(running.wait_for("another member reads.*pending_first: false"))

    def test_a_paused_member_takes_no_entry(self):
        self.create_group()
        running = self.until_state(self.resume(self.source(block="10m")))
        self.until(lambda: self.client.info("clients")["blocked_clients"] == 1)
        self.command("pause", "r")
        self.until(lambda: self.client.info("clients")["blocked_clients"] == 0)
        self.add(["x"])
        self.assertEqual(self.client.xpending(self.name, "g")["pending"], 0)
        self.command("resume", "r")
        self.until_delivered(running, "x")

    def test_an_input_starts_on_a_full_server(self):
        self.create_group()
        for login in ({}, self.login("-xinfo")):
            self.client.config_set("maxmemory", 0)
            self.add(numbers(5))
            self.fill_memory()
            self.assertEqual(self.drain_again(self.source(**login)), (numbers(5), {}))

    def test_check_connect_reports_what_it_creates(self):
        self.assert_reports_creating(self.source(), None, f"the stream '{self.name}'", "the group 'g'")

    def test_order_survives_a_full_server_and_no_message_is_blamed(self):
        for login, count in (({}, 3000), (self.login("-multi"), 20)):
            self.client.delete(self.name)
            self.client.config_resetstat()
            self.fill_memory()
            source = self.append(numbers(count), f"in{count}")
            running = self.host("--drain", r=route(source, self.server.output(self.name, **login), require=["ordered"], max_deliveries=1))
            self.assertTrue(running.wait_for("OOM"))
            self.client.config_set("maxmemory", 0)
            self.assertEqual(running.end(), 0, running.text)
            self.assertEqual([fields[b"payload"].decode() for _, fields in self.client.xrange(self.name)], numbers(count))
            if not login:
                self.assertIn(self.client.info("commandstats")["cmdstat_exec"]["calls"], range(2, count // 10))

    def test_a_forbidden_key_fails_alone_in_a_transaction(self):
        login = self.login("resetkeys", f"~{self.name}a")
        running = self.send("aabaa", self.server.output(self.name + "${message:payload}", **login), require=["ordered"])
        self.assertEqual((len(self.dead_letters(running)), self.client.xlen(self.name + "a")), (1, 4))

    def test_the_store_uses_a_replaced_password(self):
        secret = self.write("password", "secret")
        store = {"redis": {"url": self.server.url()} | self.login() | {"password": f"${{file:{secret}}}"}}
        running = self.resume(self.append(["a"]) | {"steps": [{"deduplication": {"store": store, "ttl": "10m"}}]})
        self.until_delivered(running, "a")
        self.client.acl_log_reset()
        self.login("resetpass", ">replaced")
        self.client.client_kill_filter(user=self.name)
        self.append(["b"])
        self.until(self.client.acl_log)
        secret.write_text("replaced")
        self.until_delivered(running, "b")

    def test_checkpoint_shows_and_resets_the_record(self):
        self.read_two()
        self.assertIn(self.client.xrevrange(self.name)[0][0].decode(), self.checkpoint("show"))
        self.assertIn("the server keeps the position", self.checkpoint("set", "--to", "0-0", code=1))
        self.assert_damage_stops_the_route(self.source(), "source-*")
        self.checkpoint("reset")
        self.add(["2"])
        self.assertEqual(self.drain_again(self.source()), (["2"], {}))


class Valkey(Redis):
    server_type = databases.Valkey


if __name__ == "__main__":
    bridge.main()
