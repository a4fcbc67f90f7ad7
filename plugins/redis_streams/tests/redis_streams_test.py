"""The redis_streams endpoint and the Redis store."""

import json

import bridge
import databases
import durable
from routes import Case, file, numbers, route


class Streams(durable.Database, Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(databases.Redis())

    def configure(self, name, value):
        before = self.server.command("CONFIG", "GET", name)[1]
        self.addCleanup(self.server.command, "CONFIG", "SET", name, before)
        self.server.command("CONFIG", "SET", name, value)

    def test_an_entry_has_the_payload_the_id_and_the_metadata(self):
        running = self.send_envelopes([{"payload_base64": "AP8=", "metadata": {"k": "v", "payload": "x"}}], self.server.output(self.name))
        fields = self.server.command("XRANGE", self.name, "-", "+")[0][1]
        self.assertEqual(fields, {b"payload": b"\0\xff", b"mqb_message_id": b"%032x" % 1, b"k": b"v"})
        self.assertEqual(self.counts(running), {"headers_left_out": 1})

    def test_an_entry_of_another_program_becomes_json(self):
        self.server.command("XADD", self.name, "1767225600000-0", "celsius", "19")
        (got,) = self.received(self.server.input(self.name), "envelope_json")
        self.assertEqual((got["payload"], got["metadata"]), ({"celsius": "19"}, {"celsius": "19", "timestamp": "2026-01-01T00:00:00Z"}))

    def test_a_group_and_a_subscriber_begin_where_start_says(self):
        for second in range(3):
            self.server.command("XADD", self.name, f"{1767225600 + second}000-0", "payload", second)
        for n, (start, wanted) in enumerate(
            {"earliest": "012", "latest": "", "2026-01-01T00:00:01Z": "12", "1767225601000-0": "2"}.items()
        ):
            for how in ({"group": f"g{n}"}, {"resume": False}):
                self.assertEqual(self.received(self.server.input(self.name, start=start, **how)), list(wanted))

    def test_a_restart_redelivers_at_once_and_a_slow_member_keeps_its_entries(self):
        _, target = self.prepare()
        self.send(numbers(10), target)
        named = self.server.input(self.name, consumer_name="one", redelivery_timeout="0s")
        self.assertEqual(self.lag_while_stalled(named)["messages"], 9)
        self.assertEqual(self.received(named), numbers(10))
        self.send(numbers(10), target)
        source, slow = self.server.input(self.name), file("slow") | {"steps": [{"delay": {"delay": "4s"}}]}
        self.server.command("CONFIG", "RESETSTAT")
        first = self.host(r=route(source, slow))
        self.until(lambda: self.status(first).get("in_flight") == 10)
        self.assertEqual(self.received(source), [])
        self.assertEqual(self.lines("slow"), numbers(10))
        self.assertIn("cmdstat_xclaim", self.server.command("INFO", "commandstats"))

    def test_trimming_is_reported_as_a_gap(self):
        source, target = self.prepare()
        self.send(numbers(5), target)
        self.received(source)
        self.send(numbers(20, 5), self.server.output(self.name, maxlen=8, approx_trim=False))
        running = self.drain(source, file("out"))
        self.assertEqual((self.lines(), self.counts(running)), (numbers(8, 17), {"source_gaps": 1, "messages_missed": 12}))

    def test_a_deleted_stream_is_read_from_its_new_start(self):
        _, target = self.prepare()
        running = self.until_state(self.host(r=route(self.server.input(self.name, start="latest"), file("out"))))
        self.server.command("DEL", self.name)
        self.send(numbers(3), target)
        self.until(lambda: running.wait_a_moment() and self.lines() == numbers(3))

    def test_a_full_server_is_retried_and_an_oversized_message_fails_alone(self):
        source, target = self.prepare()
        self.configure("proto-max-bulk-len", 1 << 20)
        self.configure("maxmemory", 1)
        running = self.host("--drain", r=route(self.append(["a", "x" * (2 << 20), "z"]), target))
        self.assertTrue(running.wait_for("OOM"))
        self.server.command("CONFIG", "SET", "maxmemory", 0)
        self.assertEqual((running.end(), sorted(self.received(source))), (3, ["a", "z"]))
        self.assertRegex(self.errors(running)[0], "the server accepts 1048576")

    def test_a_key_of_another_type_fails_the_route_or_the_templated_message(self):
        self.server.command("SET", self.name + "_a", "x")
        self.assert_fails(self.append(["x"]), self.server.output(self.name + "_a"), "WRONGTYPE")
        self.assertEqual(self.check({"static": "x"}, self.server.output(self.name + "_a"), "--connect").returncode, 1)
        running = self.send([json.dumps({"app": app}) for app in "ab"], self.templated_output())
        self.assertEqual((len(self.errors(running)), self.server.command("XLEN", self.name + "_b")), (1, 1))

    def test_a_replica_is_skipped_and_a_server_without_a_log_weakens_the_guarantee(self):
        other = self.enterContext(databases.Redis("appendonly no"))
        self.assert_weakened(self.append(["x"]), other.output(self.name), "appendonly yes")
        other.command("REPLICAOF", "127.0.0.1", self.server.port)
        self.send(["y"], self.server.output(self.name, url=f"{other.url()},{self.server.url()}"))
        self.assertEqual(self.received(self.server.input(self.name)), ["y"])

    def test_transfer_takes_a_uri_with_a_database_or_a_socket(self):
        local = self.enterContext(databases.Redis(f"unixsocket {self.folder}/socket"))
        self.write("in", "a\nb\n")
        self.transfer("file://in?format=lines", f"{local.url()}/3?stream=s")
        self.assertEqual(self.transfer(f"redis+unix://{self.folder}/socket?db=3&stream=s&start=earliest", "-"), ["a", "b"])


if __name__ == "__main__":
    bridge.main()
