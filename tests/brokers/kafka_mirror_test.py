"""The mirror option between two real clusters. `Takeover` runs the real MirrorMaker 2."""

import json
import os
import signal

import bridge
import mirroring

QUICK = {"refresh_interval_ms": 100}


class Clusters(bridge.Case):
    @classmethod
    def setUpClass(cls):
        cls.a = cls.enterClassContext(mirroring.Cluster("A", "log.retention.hours=1000"))
        cls.b = cls.enterClassContext(mirroring.Cluster("B"))

    def route(self, topic, reading=None, **writing):
        return mirroring.route(self.a, self.b, topic, self.id(), reading, **writing)

    def run_routes(self, *options, **routes):
        return self.start("run", self.write("r.json", json.dumps(routes)), *options)

    def drain(self, route):
        running = self.run_routes("--drain", r=route)
        self.assertEqual(running.end(), 0, running.text)
        return running

    def assert_fails(self, route, text):
        running = self.run_routes("--drain", r=route)
        self.assertNotEqual(running.end(), 0)
        self.assertIn(text, running.text)

    def stop(self, running):
        running.process.send_signal(signal.SIGTERM)
        self.assertEqual(running.end(), 0, running.text)
        return running.ledgers()


class Mirror(Clusters):
    def test_TP2_topics_keep_their_partitions_settings_and_records(self):
        copied = {"cleanup.policy": "compact", "max.message.bytes": "4000000"}
        self.a.create("src.wide", 12, copied | {"segment.ms": "9000000", "message.timestamp.type": "LogAppendTime"})
        for name in ("src.old", "src.empty", "src.tmp1", "src.x.internal"):
            self.a.create(name, 2)
        self.a.produce(
            "src.wide", *({"partition": n % 12, "key": str(n), "value": os.urandom(2_000_000 if n == 50 else 9)} for n in range(99))
        )
        names = ("mq_bridge.message_id", "message_id", "mqb.src.kafka_topic", "key", "twice", "twice")
        headers = [(name, b"x") for name in names] + [("null", None), ("bytes", b"\xff")]
        self.a.produce("src.old", {"value": b"", "headers": headers}, {"key": b"\xff", "value": None}, {"key": b"", "value": b"v"})
        options = {"prefix": "a.", "rename": {"src.old": "src-new"}, "exclude_settings": ["segment.*"], "origin_header": False}
        self.drain(self.route("^src", {"exclude": [r".*tmp\d"]}, **options))
        created = {name: count for name, count in self.b.topics().items() if "src" in name}
        self.assertEqual(created, {"a.src.wide": 12, "src-new": 2, "a.src.empty": 2})
        self.assertEqual(self.b.settings("a.src.wide"), copied | {"retention.ms": "3600000000"})
        self.assertTrue(self.b.records("a.src.wide") == self.a.records("src.wide"))
        self.assertEqual(self.b.records("src-new"), self.a.records("src.old"))

    def test_TP2_a_template_that_keeps_the_partition_gets_a_warning(self):
        route = {"input": self.a.input("t", source_metadata=True)}
        route["output"] = {"kafka": {"url": self.b.url(), "topic": "t", "partition": "${metadata:mqb.src.kafka_partition}"}}
        result = self.bridge("check", self.write("r.json", json.dumps({"r": route})))
        self.assertEqual(result.returncode, 0)
        self.assertIn("the option mirror copies", result.stdout + result.stderr)

    def test_new_topics_partitions_and_settings_follow_without_traffic(self):
        running = self.run_routes(r=self.route("^idle", QUICK, **QUICK))
        self.assertTrue(running.wait_for("no topic of the source is selected"), running.text)
        self.a.create("idle", 2, {"cleanup.policy": "compact"})
        self.b.await_topic("idle", 2)
        self.a.extend("idle", 3)
        self.b.await_topic("idle", 3)
        self.b.configure("idle", self.b.settings("idle") | {"segment.ms": "9000000"})
        self.a.configure("idle", {"retention.ms": "-1"})
        self.until(lambda: self.b.settings("idle") == {"retention.ms": "-1", "segment.ms": "9000000"})

    def test_a_record_does_not_wait_for_the_refresh_of_the_target(self):
        self.a.create("grow")
        self.a.produce("grow", {"value": b"1"})
        running = self.run_routes(r=self.route("^grow", QUICK, refresh_interval_ms=3_600_000))
        self.until(lambda: self.b.values("grow") == [b"1"])
        self.a.extend("grow", 4)
        self.a.produce("grow", {"value": b"2", "partition": 2})
        self.until(lambda: self.b.values("grow") == [b"1", b"2"])
        self.a.create("grow2", 3)
        self.a.produce("grow2", {"value": b"3"})
        self.until(lambda: self.b.values("grow2") == [b"3"])
        self.assertEqual([record[0] for record in self.b.records("grow")], [0, 2])
        self.assertEqual((self.b.topics()["grow"], self.b.topics()["grow2"]), (4, 3))
        self.assertEqual(self.stop(running)["r"]["delivered"], 3)

    def test_both_directions_do_not_loop(self):
        for cluster, value in ((self.a, b"a"), (self.b, b"b")):
            cluster.create("both")
            cluster.produce("both", {"value": value})
        self.b.produce("both", {"value": b"derived", "headers": {"mqbridge.origin": f"{self.a.id}/other,{self.b.id}/other"}})
        forth, back = self.route("both"), mirroring.route(self.b, self.a, "both", "back")
        ledgers = [self.drain(route).ledgers()["r"] for route in (forth, back, forth)]
        self.assertEqual([(ledger["delivered"], ledger["filtered"]) for ledger in ledgers], [(1, 0), (2, 1), (0, 2)])
        self.assertEqual(self.b.values("both"), [b"b", b"derived", b"a"])
        origin = [("mqbridge.origin", f"{self.b.id}/both,{self.a.id}/both".encode())]
        self.assertEqual([record[2::2] for record in self.a.records("both")], [(b"a", []), (b"b", origin), (b"derived", origin)])

    def test_prefixes_in_both_directions_do_not_multiply_topics(self):
        self.a.create("ring")
        self.b.create("ring")
        forth, back = self.route("^.*ring", prefix="a."), mirroring.route(self.b, self.a, "^.*ring", "ring", prefix="b.")
        for cluster, route in ((self.a, forth), (self.b, back), (self.a, forth)):
            cluster.produce("ring", {"value": b"1"})
            self.drain(route)
        self.assertEqual({name for name in self.b.topics() if "ring" in name}, {"ring", "a.ring", "a.b.ring"})
        self.assertEqual((self.a.values("b.a.ring"), self.b.values("a.b.ring")), ([], []))

    def test_records_wait_for_a_topic_that_cannot_be_created(self):
        self.a.create("held")
        self.a.produce("held", {"value": b"1"})
        running = self.run_routes("--drain", r=self.route("held", replication_factor=3))
        self.assertTrue(running.wait_for('r.output.kafka: cannot create the topic "held"'), running.text)
        self.b.create("held")
        self.assertEqual(running.end(), 0, running.text)
        self.assertEqual(self.b.values("held"), [b"1"])

    def test_an_existing_topic_keeps_its_settings_and_a_refused_record_can_be_replayed(self):
        values = [b"1", os.urandom(5000), b"3"]
        self.a.create("small")
        self.a.produce("small", *({"value": value} for value in values))
        self.b.create("small", 1, {"max.message.bytes": "2000"})
        running = self.run_routes("--drain", r=self.route("small"))
        running.end()
        self.assertIn("keeps its max.message.bytes, which is 2000 here and the default in the source", running.text)
        self.assertEqual(self.b.values("small"), [b"1", b"3"])
        self.b.configure("small", {"max.message.bytes": "9000"})
        self.until(lambda: self.b.settings("small") == {"max.message.bytes": "9000"})
        result = self.bridge("dlq", "replay", "r.json")
        self.assertEqual(result.returncode, 0, result.stderr)
        first, _, replayed = self.b.records("small")
        self.assertEqual(replayed[2::2], (values[1], first[4]))

    def test_a_connection_check_creates_nothing(self):
        self.a.create("checked")
        result = self.bridge("check", "--connect", self.write("r.json", json.dumps({"r": self.route("checked")})))
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        self.assertNotIn("checked", self.b.topics())

    def test_mistakes_are_named(self):
        self.a.create("bad")
        self.a.produce("bad", {"value": b"1"})
        for route, text in (
            (self.route("bad") | {"require": []}, "needs require: [ordered]"),
            (self.route("bad") | {"input": self.a.input("bad")}, "input must be a kafka endpoint with mirror"),
            (self.route("bad", {"prefix": "a."}), "is an option of the output"),
            (self.route("bad", {"exclude": ["("]}), "not a valid regular expression"),
            (self.route("bad", rename={"x": "z", "y": "z"}), "two topics are renamed"),
            (self.route("bad", rename={"x": "bad"}), 'is the copy of "x"'),
            (mirroring.route(self.a, self.a, "bad", "self"), "is the same topic"),
            (mirroring.route(self.a, self.b, "bad", "new", {"mirrormaker_alias": "a"}), 'no position of "a"'),
        ):
            with self.subTest(text):
                self.assert_fails(route, text)
        self.assertEqual((self.a.values("bad"), self.b.values("bad")), ([b"1"], []))


class Takeover(Clusters):
    def test_the_mirror_continues_where_mirrormaker_stopped(self):
        def produce(numbers, partitions):
            self.a.produce("orders", *({"value": str(n), "partition": n % partitions, "headers": {"h": "v"}} for n in numbers))

        self.a.create("orders", 3)
        produce(range(100), 2)
        with mirroring.MirrorMaker(self.a, self.b, "orders"):
            self.until(lambda: self.b.values("mm2-offsets.a.internal").count(b'{"offset":49}') == 2)
        self.assert_fails(self.route("orders", {"mirrormaker_alias": "x", "mirrormaker_topic": "mm2-offsets.a.internal"}), "no position")
        for first in (100, 200):
            produce(range(first, first + 100), 3)
            self.drain(self.route("orders", {"mirrormaker_alias": "a"}, prefix="a.", origin_header=False))
            self.assertEqual(self.b.records("a.orders"), self.a.records("orders"))


if __name__ == "__main__":
    bridge.main()
