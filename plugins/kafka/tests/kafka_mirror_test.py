"""The mirror option between two real clusters. `Takeover` runs the real MirrorMaker 2."""

import json
import os
import re
import signal
import threading

import bridge
import mirroring

QUICK = {"refresh_interval": "100ms"}


class Clusters(bridge.Case):
    @classmethod
    def setUpClass(cls):
        cls.a = cls.enterClassContext(mirroring.Cluster("A", "log.retention.hours=1000"))
        cls.b = cls.enterClassContext(mirroring.Cluster("B"))

    def route(self, topic, reading=None, **writing):
        return mirroring.route(self.a, self.b, topic, self.id(), reading, **writing)

    def route_from(self, start, topic, **options):
        route = self.route(topic, QUICK)
        route["input"]["kafka"] |= {"start": start, "group": topic} | options
        return route

    def fill(self, topic, *values):
        self.a.create(topic)
        self.a.produce(topic, *({"value": value} for value in values))

    def run_routes(self, *options, **routes):
        return self.start("run", self.write("r.json", json.dumps({"routes": routes})), *options)

    def drain(self, route):
        running = self.run_routes("--drain", r=route)
        self.assert_ended(running)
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
    def test_topics_keep_their_partitions_settings_and_records(self):
        copied = {"cleanup.policy": "compact", "max.message.bytes": "4000000"}
        self.a.create("src.wide", 12, copied | {"segment.ms": "9000000", "message.timestamp.type": "LogAppendTime"})
        for name in ("src.old", "src.empty", "src.tmp1", "src.x.internal"):
            self.a.create(name, 2)
        self.a.produce(
            "src.wide", *({"partition": n % 12, "key": str(n), "value": os.urandom(2_000_000 if n == 50 else 9)} for n in range(99))
        )
        names = ("mq_bridge.message_id", "message_id", "mqb.src.kafka_topic", "key", "twice", "twice", "", "kafka.header.")
        headers = [(name, b"x") for name in names] + [("null", None), ("bytes", b"\xff")]
        self.a.produce("src.old", {"value": b"", "headers": headers}, {"key": b"\xff", "value": None}, {"key": b"", "value": b"v"})
        options = {"prefix": "a.", "rename": {"src.old": "src-new"}, "exclude_settings": ["segment.*"], "origin_header": False}
        self.drain(self.route("^src", {"exclude": [r".*tmp\d"]}, **options))
        created = {name: count for name, count in self.b.topics().items() if "src" in name}
        self.assertEqual(created, {"a.src.wide": 12, "src-new": 2, "a.src.empty": 2})
        self.assertEqual(self.b.settings("a.src.wide"), copied | {"retention.ms": "3600000000"})
        self.assertTrue(self.b.records("a.src.wide") == self.a.records("src.wide"))
        self.assertEqual(self.b.records("src-new"), self.a.records("src.old"))

    def test_a_copy_gets_kafkas_default_retention_from_its_source(self):
        self.b.create("week")
        self.b.produce("week", {"value": b"1"})
        self.drain(mirroring.route(self.b, self.a, "week", self.id()))
        self.assertEqual(self.a.settings("week"), {"retention.ms": "604800000"})

    def test_a_plain_copy_keeps_a_longer_default_retention_of_its_broker(self):
        self.b.create("fortnight", 1, {"retention.ms": "1209600000"})
        self.drain({"input": self.b.input("fortnight"), "output": self.a.output("fortnight")})
        self.assertEqual(self.a.settings("fortnight"), {})

    def test_a_template_that_keeps_the_partition_gets_a_warning(self):
        route = {"input": self.a.input("t", source_metadata=True)}
        route["output"] = {"kafka": {"url": self.b.url(), "topic": "t", "partition": "${metadata:mqb.src.kafka_partition}"}}
        result = self.bridge("check", self.write("r.json", json.dumps({"routes": {"r": route}})))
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
        running = self.run_routes(r=self.route("^grow", QUICK, refresh_interval="1h"))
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

    def test_start_skips_nothing_of_what_appears_while_the_mirror_is_stopped(self):
        for topic, start in (("by-end", "latest"), ("by-offset", "1"), ("by-time", "2100-01-01T00:00:00Z")):
            with self.subTest(start):
                self.fill(topic, b"old")
                route = self.route_from(start, "^" + topic)
                first = self.drain(route)
                self.a.extend(topic, 2)
                self.a.produce(topic, {"value": b"1", "partition": 0}, {"value": b"2", "partition": 1})
                self.fill(topic + "2", b"3")
                self.drain(route)
                self.assertEqual((self.b.values(topic), self.b.values(topic + "2")), ([b"1", b"2"], [b"3"]))
                self.assertIn("skips up to 1 records", first.text)

    def test_start_skips_nothing_of_a_topic_that_the_mirror_waits_for(self):
        for topic, selection, text in (("matched", "^matched", "is selected yet"), ("named", "named", "does not exist")):
            with self.subTest(selection):
                running = self.run_routes(r=self.route_from("latest", selection))
                self.assertTrue(running.wait_for(text), running.text)
                running.process.send_signal(signal.SIGSTOP)
                self.fill(topic, b"1")
                running.process.send_signal(signal.SIGCONT)
                self.assertTrue(running.wait_for("partitions assigned"), running.text)
                self.a.produce(topic, {"value": b"2"})
                self.until(lambda topic=topic: b"2" in self.b.values(topic))
                self.stop(running)
                self.assertEqual(self.b.values(topic), [b"1", b"2"])

    def test_start_does_not_hide_lost_offsets(self):
        self.fill("forgotten", b"old")
        route = self.route_from("latest", "forgotten")
        self.drain(route)
        self.a.admin.delete_topics(["forgotten"])["forgotten"].result()
        self.a.await_topic("forgotten", None)
        self.fill("forgotten", b"new")
        running = self.run_routes("--drain", r=route)
        running.end()
        self.assertIn('the offsets of the group "forgotten" are gone', running.text)

    def test_start_of_a_plain_input_reports_what_it_skips_in_a_new_partition(self):
        self.fill("plain", b"old")
        source = {"url": self.a.url(), "topic": "plain", "group": "plain", "start": "latest"}
        route = {"input": {"kafka": source}, "output": {"file": {"path": "out.log"}}}
        self.assertNotIn("is new to the group", self.drain(route).text)
        self.a.extend("plain", 2)
        self.a.produce("plain", {"value": b"1", "partition": 1})
        self.assertIn("partition 1 is new to the group, and start: latest skips its records before offset 1", self.drain(route).text)

    def test_a_missing_timestamp_is_reported(self):
        self.a.create("timeless", 1, {"retention.ms": "-1"})
        self.a.produce("timeless", *({"value": b"v", "timestamp": timestamp} for timestamp in (1, -1, -1)))
        running = self.drain(self.route("timeless"))
        self.assertEqual(running.text.count('"timeless": a record gets the current time'), 1, running.text)
        self.assertEqual(running.ledgers()["r"]["counts"], {"timestamps_replaced": 2})
        self.assertEqual([min(record[3], 2) for record in self.b.records("timeless")], [1, 2, 2])

    def test_any_output_reports_the_timestamp_0(self):
        rows = [{"message_id": 1, "payload": "x", "metadata": metadata} for metadata in ({"timestamp": "1970-01-01T00:00:00Z"}, {})]
        self.write("in", "".join(json.dumps(row) + "\n" for row in rows))
        running = self.drain({"input": {"file": {"path": "in", "format": "envelope_text"}}, "output": self.b.output("epoch")})
        self.assertEqual(running.ledgers()["r"].get("counts"), {"timestamps_replaced": 1})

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
        self.assertIn("with mirror.replication_factor 3", running.text)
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
        result = self.bridge("check", "--connect", self.write("r.json", json.dumps({"routes": {"r": self.route("checked")}})))
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        self.assertNotIn("checked", self.b.topics())

    def test_a_connection_check_does_not_depend_on_which_end_finishes_first(self):
        """The pause lets the input finish; the test passes however long that takes."""
        self.a.create("paired")
        route = self.route("paired") | {"startup_timeout": "1m"}
        route["output"]["kafka"]["connect_timeout"] = "1m"
        broker = int((self.b.folder / "pid").read_text())
        os.kill(broker, signal.SIGSTOP)
        threading.Timer(2, os.kill, (broker, signal.SIGCONT)).start()
        result = self.bridge("check", "--connect", self.write("r.json", json.dumps({"routes": {"r": route}})))
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)

    def test_a_target_that_loses_records_is_reported(self):
        self.fill("lossy", b"1", b"2", b"3")
        running = self.run_routes(r=self.route("lossy", **QUICK))
        self.until(lambda: "lossy" in self.b.topics() and len(self.b.values("lossy")) == 3)
        self.b.admin.delete_topics(["lossy"])["lossy"].result()

        def is_reported():
            """The broker may still append to the old topic."""
            self.a.produce("lossy", {"value": b"4"})
            return running.wait_a_moment() and "lost confirmed records" in running.text

        self.until(is_reported)
        running.wait_for('"lossy", partition 0, offsets 0 to')

    def test_a_recreated_target_has_lost_every_copy_although_it_has_records(self):
        counts = {"refilled.partly": 2, "refilled.beyond": 5}
        for topic in (*counts, "refilled.never"):
            self.fill(topic, b"1", b"2", b"3")
        route = self.route(r"^refilled\..*")
        self.drain(route)
        for topic, count in counts.items():
            self.b.admin.delete_topics([topic])[topic].result()
            self.until(lambda topic=topic: topic not in self.b.topics())
            self.b.create(topic)
            self.b.produce(topic, *[{"value": b"other"}] * count)
            self.a.produce(topic, {"value": b"4"})
        losses = re.findall(r'lost confirmed records.*"(.+)", partition 0, (offsets \d+ to \d+).* (offset \d+)', self.drain(route).text)
        self.assertCountEqual(losses, [(topic, "offsets 0 to 2", "offset 0") for topic in counts])
        self.assertNotIn("has lost", self.drain(route).text)

    def test_a_truncated_target_stops_the_mirror_until_the_loss_is_accepted(self):
        """One restart of the broker serves three routes. In `cut`, the source's offsets are one above the target's."""
        for topic in ("cut", "live", "expired"):
            self.fill(topic, b"0", b"1", b"2")
        self.a.delete_records("cut", 1)
        routes = {topic: self.route_from("earliest", topic) for topic in ("cut", "live", "expired")}
        for route in routes.values():
            route["output"]["kafka"]["connect_timeout"] = "30s"

        def drain(topic, code=0):
            drained = self.run_routes("--drain", **{topic: routes[topic]})
            self.assertEqual(drained.end(), code, drained.text)
            return drained.text

        drain("cut")
        drain("expired")
        running = self.start("run", self.write("live.json", json.dumps({"routes": {"live": routes["live"]}})), "--state-dir", "live")
        self.until(lambda: any('"end":"3"' in path.read_text() for path in (self.folder / "live").rglob("marks.jsonl")))
        (cut,) = self.b.folder.glob("*/cut-0/*.log")
        (live,) = self.b.folder.glob("*/live-0/*.log")
        backup = cut.read_bytes()
        self.a.produce("cut", {"value": b"3"}, {"value": b"4"})
        drain("cut")
        with self.b.down("kill"):
            cut.write_bytes(backup)
            live.write_bytes(b"")
        self.assertEqual(self.b.values("cut"), [b"1", b"2"])

        self.a.produce("cut", {"value": b"5"})
        report = drain("cut", code=1)
        self.assertIn("kafka:cut/0 after position 3 up to 5", report)
        self.assertIn("back to offset 3, or further back if another producer has written", report)
        self.assertIn("of each range, or further back if another producer has written", report)
        (time,) = set(re.findall('accept_loss_until: "(.+?)"', drain("cut", code=1)))
        routes["cut"]["output"]["kafka"]["accept_loss_until"] = time
        drain("cut")
        self.assertEqual(self.b.values("cut"), [b"1", b"2", b"5"])

        self.a.produce("live", {"value": b"3"})
        self.assertTrue(running.wait_for('"live", partition 0, offsets 0 to 2'), running.text)
        self.a.produce("live", {"value": b"4"})
        self.assertTrue(running.wait_for("kafka:live/0 after position 0 up to 3"), running.text)

        self.b.delete_records("expired", 3)
        self.assertNotIn("has lost", drain("expired"))
        self.b.admin.delete_topics(["expired"])["expired"].result()
        self.until(lambda: "expired" not in self.b.topics())
        self.assertIn('"expired", partition 0, offsets 0 to 2', drain("expired"))

    def test_mistakes_are_named(self):
        self.a.create("bad")
        self.a.produce("bad", {"value": b"1"})
        for route, text in (
            (self.route("bad") | {"require": []}, "needs require: [ordered]"),
            (self.route("bad") | {"input": self.a.input("bad")}, "input must be a kafka endpoint with mirror"),
            (self.route_from("earliest", "bad", consumer_options={"auto.offset.reset": "latest"}), "set start: latest instead"),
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
