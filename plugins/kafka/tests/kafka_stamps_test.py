"""The Kafka output of an exactly-once route whose input is another system. Each host reads its file from the start."""

import contextlib
import json
import re
import resource
import time

import bridge
import kafka_exactly_once_test
import mirroring
import replay_cases
from confluent_kafka import OFFSET_BEGINNING, Consumer, TopicPartition, admin
from kafka_exactly_once_test import ONCE
from routes import file, numbers, route

LOSS = "was deleted or has lost records"


def payment(number, amount=1):
    return json.dumps({"id": number, "amount": amount})


class Stamps(kafka_exactly_once_test.Case):
    def source(self, **more):
        """With the default session timeout, so that a stall causes no redelivery."""
        return self.server.input(self.name, **more)

    def with_ids(self, lines, retention="1h", name="in"):
        self.append(lines, name)
        return file(name, resume=False) | {"steps": [{"unique_id": {"id": "${payload:id}", "retention": retention}}]}

    def assert_values(self, topic, wanted):
        self.assertEqual(self.stable_values(topic, len(wanted)), wanted)

    def state_topic(self, running):
        return re.search(r"mqbridge-state-[\w-]+", running.text)[0]

    def drain_again(self, earlier):
        """With the same route and state directory."""
        running = self.start("run", f"{earlier.state}.json", "--state-dir", earlier.state, "--drain")
        self.assert_ended(running)
        return running

    def delete_topic(self, name):
        self.until(lambda: self.is_stable(name))
        client = admin.AdminClient(self.client)
        client.delete_topics([name])[name].result(bridge.PATIENCE)
        self.until(lambda: name not in client.list_topics(timeout=10).topics)

    def live_host(self, out, retention="1h"):
        """Has written the first payment, and waits for more from the test's topic."""
        self.topic()
        source = self.source() | {"steps": [{"unique_id": {"id": "${payload:id}", "retention": retention}}]}
        target = self.target(out, producer_options=[["transaction.timeout.ms", "5000"]])
        running = self.host(r=route(source, target, **ONCE))
        self.produce([payment(0)])
        self.assertTrue(running.wait_for("records what this output has written"))
        self.assert_committed(1, {out: [payment(0)]})
        return running

    def test_a_repeated_id_is_skipped_and_another_payload_is_a_dead_letter(self):
        out = self.topic()
        source = self.with_ids([payment(1), payment(1), payment(1, amount=2), payment(2)])
        for skipped in (1, 3):
            running = self.drain(source, self.target(out), **ONCE)
            self.assertEqual(self.counts(running)["duplicates_skipped"], skipped)
            (letter,) = self.dead_letters(running)
            self.assertIn("different payload", json.dumps(letter))
        self.assert_values(out, [payment(1), payment(2)])

    def test_another_scope_writes_again_and_has_a_stable_topic_name(self):
        out = self.topic(".1")
        source = self.with_ids([payment(1)])
        template = self.name + ".${payload:id}"
        self.drain(source, self.target(template), **ONCE)
        running = self.drain(source, self.target(template, exactly_once_scope="read again"), **ONCE)
        self.assertEqual(self.state_topic(running), "mqbridge-state-read-again-9338b99c1dfb")
        self.assert_values(out, [payment(1)] * 2)

    def test_an_idle_route_deletes_expired_ids(self):
        out = self.topic(".out")
        running = self.live_host(out, retention="1s")
        reader = Consumer(self.client | {"group.id": "state", "enable.auto.commit": False})
        self.addCleanup(reader.close)
        reader.assign([TopicPartition(self.state_topic(running), 0, OFFSET_BEGINNING)])
        self.until(lambda: any(record.key().startswith(b"I") and record.value() is None for record in reader.consume(10, 0.1)))
        self.produce([payment(0)])
        self.assert_committed(2, {out: [payment(0)] * 2})

    def test_an_index_that_is_stale_damaged_or_missing_is_restored(self):
        out = self.topic()
        first = self.drain(self.with_ids([payment(1)]), self.target(out), **ONCE)
        self.drain(self.with_ids([payment(2)]), self.target(out), **ONCE)
        (index,) = (self.folder / first.state).rglob("ids.sqlite")
        for change in (index.touch, lambda: index.write_text("damaged" * 1000), index.unlink):
            change()
            running = self.drain_again(first)
            self.assertEqual(self.counts(running)["duplicates_skipped"], 2)
            self.assertNotIn(LOSS, running.text)
        self.assert_values(out, [payment(1), payment(2)])

    def test_an_index_that_cannot_grow_is_reported_and_loses_no_id(self):
        out = self.topic(".out")
        running = self.live_host(out)
        limits = resource.prlimit(running.process.pid, resource.RLIMIT_FSIZE, (100_000, resource.RLIM_INFINITY))
        sent = [payment(number) for number in range(5000)]
        self.produce(sent)
        self.assertTrue(running.wait_for("cannot use the index of ids"), running.text)
        self.produce(sent)
        resource.prlimit(running.process.pid, resource.RLIMIT_FSIZE, limits)
        self.until(lambda: self.committed() == 1 + 2 * len(sent))
        self.assert_once(self.stable_values(out, len(sent)), sent)

    def test_a_state_topic_that_is_deleted_while_running_is_reported(self):
        out = self.topic(".out")
        running = self.live_host(out)
        self.delete_topic(self.state_topic(running))
        self.produce([payment(1)])
        self.assertTrue(running.wait_for(LOSS), running.text)
        self.produce([payment(1), payment(0)])
        self.assert_committed(4, {out: [payment(0), payment(1), payment(0)]})

    def test_a_state_topic_that_is_deleted_between_runs_is_reported(self):
        for kind, source in (("ids", self.with_ids([payment(1)])), ("positions", file("in", resume=False))):
            with self.subTest(kind):
                out = self.topic("." + kind)
                first = self.drain(source, self.target(out), **ONCE)
                self.delete_topic(self.state_topic(first))
                self.assertEqual(self.drain_again(first).text.count(LOSS), 1)

                # Another host creates the topic, and fills it beyond the old offsets.
                self.delete_topic(self.state_topic(first))
                self.drain(self.with_ids([payment(2)], name=kind), self.target(out), **ONCE)
                self.assertEqual(self.drain_again(first).text.count(LOSS), 1)
                self.assertNotIn(LOSS, self.drain_again(first).text)
                self.assert_values(out, [payment(number) for number in (1, 1, 2, 1)])

    def test_refused_records_are_dead_letters_and_the_rest_keep_their_order(self):
        self.topic(message_timestamp_after_max_ms=str(2**62))  # the default of Kafka 4 is an hour
        out = self.topic(".out", cleanup_policy="compact", max_message_bytes="10000", message_timestamp_after_max_ms="3600000")
        self.produce(numbers(20))
        self.produce(["without a key"] * 3, key=None)
        self.produce(["from the future"], timestamp=9 * 10**12)
        self.produce(["x" * 20000, *numbers(20, 20)])
        running = self.drain(self.source(), self.target(out, exactly_once_scope="s"), require=["exactly_once", "ordered"])
        self.assert_committed(45, {out: numbers(40)})
        self.assertEqual(len(self.dead_letters(running)), 5)

    def test_a_redelivery_has_the_outcome_of_the_first_delivery(self):
        self.topic()
        out = self.topic(".out")
        first, second = json.dumps({"a": 0, "b": 9}), json.dumps({"a": 9, "b": 0})
        self.produce([f"[{first},{second}]"])
        source = self.source() | {"steps": [{"split": {}}]}
        for field, reason in (("a", "has only 1 partitions"), ("b", "refused at an earlier delivery")):
            self.reader.commit(offsets=[TopicPartition(self.name, 0, 0)], asynchronous=False)
            running = self.drain(source, self.target(out, exactly_once_scope="s", partition=f"${{payload:{field}}}"), **ONCE)
            (letter,) = self.dead_letters(running)
            self.assertIn(reason, json.dumps(letter))
        self.assertEqual([json.loads(value) for value in self.stable_values(out, 1)], [json.loads(first)])

    def test_a_replay_beside_the_running_route_writes_a_refused_message(self):
        self.topic()
        out = self.name + ".1"
        target = self.target(self.name + ".${payload:id}", exactly_once_scope="s", create=False)
        running = self.host(r=route(self.source(), target, **ONCE))
        self.assertTrue(running.wait_for("create the topic .* with one partition"))
        client = admin.AdminClient(self.client)
        state = admin.NewTopic(self.state_topic(running), 1, 1, config={"cleanup.policy": "compact"})
        client.create_topics([state])[state.topic].result(bridge.PATIENCE)
        self.produce([payment(1)])
        self.until(lambda: self.committed() == 1)

        self.topic(".1")
        replay = self.bridge("dlq", "replay", "1", f"{running.state}.json", "--state-dir", running.state)
        self.assertEqual(replay.returncode, 0, replay.stderr)
        self.assert_values(out, [payment(1)])
        self.stop(running)

    def test_replicas_with_the_same_messages_take_turns(self):
        out = self.topic()
        sent = [payment(number) for number in range(600)]
        slow = self.target(out) | {"steps": [{"limiter": {"messages_per_second": 200}}]}
        sources = [self.with_ids(sent[first:] + sent[:first], name=f"in{first}") for first in (0, 200, 400)]
        hosts = [self.host("--drain", r=route(source, slow, batch_size=10, **ONCE)) for source in sources]
        for running in hosts:
            self.assertEqual(running.end(), 0, running.text)
        self.assertIn("take turns", "".join(running.text for running in hosts))
        self.assert_once(self.stable_values(out, len(sent)), sent)

    def test_branches_of_a_switch_do_not_fence_each_other(self):
        self.topic()
        topics = {kind: self.topic("." + kind) for kind in "ab"}
        for kind in "abab":
            self.produce([json.dumps([1, 2])] * 10, headers={"kind": kind})
        cases = {kind: self.target(topic, exactly_once_scope="s") for kind, topic in topics.items()}
        source = self.source() | {"steps": [{"split": {}}]}
        running = self.drain(source, {"switch": {"metadata_key": "kind", "cases": cases}}, **ONCE)
        self.assertNotIn("fenced", running.text)
        self.assert_committed(40, {topic: ["1", "2"] * 20 for topic in topics.values()})

    def test_state_that_is_unreadable_or_not_compacted_stops_the_route(self):
        out = self.topic()
        source = self.with_ids([payment(1)])
        state = self.state_topic(self.drain(source, self.target(out), **ONCE))
        self.producer.produce(state, "value", "unknown")
        self.producer.flush(bridge.PATIENCE)
        self.assertIn("a later version or another program", self.drain(source, self.target(out), code=1, **ONCE).text)

        client = admin.AdminClient(self.client)
        topic = admin.ConfigResource("topic", state, {"cleanup.policy": "delete"})
        client.alter_configs([topic])[topic].result(bridge.PATIENCE)
        self.until(lambda: client.describe_configs([topic])[topic].result()["cleanup.policy"].value == "delete")
        self.assertIn("set it to compact", self.drain(source, self.target(out), code=1, **ONCE).text)
        self.assert_values(out, [payment(1)])

    def test_another_group_stops_the_route_or_skips_what_is_written(self):
        self.topic()
        out = self.topic(".out")
        self.produce(numbers(5))
        self.drain(self.source(), self.target(out, exactly_once_scope="s"), **ONCE)
        self.produce(numbers(5, 5))
        renamed = self.source(group=self.name + "/2")
        stopped = self.drain(renamed, self.target(out, exactly_once_scope="s", on_new_reader="stop"), code=1, **ONCE)
        self.assertRegex(stopped.text, "on_new_reader: skip.* new exactly_once_scope")
        for source in (renamed, self.source()):
            self.drain(source, self.target(out, exactly_once_scope="s"), **ONCE)
        self.produce(["10"])
        self.drain(self.source(group=self.name + "/3", start="10"), self.target(out, exactly_once_scope="s"), **ONCE)
        self.assert_values(out, numbers(11))

    def test_a_cluster_that_is_restored_under_an_idle_route_gets_the_lost_records(self):
        out = self.topic()
        source = file("in")
        self.append(numbers(5))
        self.drain(source, self.target(out), **ONCE)
        self.assert_values(out, numbers(5))
        partitions = list(self.server.folder.glob(f"*/*{out}*-0"))
        self.assertEqual(len(partitions), 2)
        self.until(lambda: all(self.is_stable(partition.name.removesuffix("-0")) for partition in partitions))
        backup = {segment: segment.read_bytes() for partition in partitions for segment in partition.glob("*.log")}
        running = self.host(r=route(source, self.target(out), **ONCE))
        self.append(numbers(5, 5))
        self.assert_values(out, numbers(10))
        self.await_mark(20)
        self.until(lambda: all(self.is_stable(partition.name.removesuffix("-0")) for partition in partitions))
        self.server.stop("kill")
        for segment, content in backup.items():
            segment.write_bytes(content)
        self.server.start()
        self.assertTrue(running.wait_for("reading these messages again"), running.text)
        self.assert_values(out, numbers(10))

    def test_a_partition_that_loses_its_tail_is_reported(self):
        out = self.topic()
        self.append(numbers(20))
        running = self.host(r=route(file("in"), self.target(out), **ONCE))
        self.assert_values(out, numbers(20))
        self.await_mark(50)
        self.server.stop("kill")
        (segment,) = self.server.folder.glob(f"*/{out}-0/*.log")
        segment.write_bytes(b"")
        self.server.start()
        self.append(["20"])
        self.assertTrue(running.wait_for(f'"{out}", partition 0, offsets '), running.text)

    def test_a_tail_that_is_lost_while_the_route_is_stopped_is_reported(self):
        """Another producer writes behind the route in the topics `refilled` and `intact`."""
        self.topic()
        self.produce(numbers(5))
        sources = {name: self.append(numbers(5), name) for name in ("cut", "refilled", "intact")} | {"within": self.source()}
        topics = {name: self.topic(name) for name in sources}
        first = self.host("--drain", **{name: route(source, self.target(topics[name]), **ONCE) for name, source in sources.items()})
        self.assertEqual(first.end(), 0, first.text)
        self.until(lambda: all(map(self.is_stable, topics.values())))
        self.server.stop("kill")
        for name in ("cut", "refilled", "within"):
            (segment,) = self.server.folder.glob(f"*/{topics[name]}-0/*.log")
            segment.write_bytes(b"")
        self.server.start()
        for name in ("refilled", "intact") * 20:
            self.producer.produce(topics[name], "other")
        self.assertEqual(self.producer.flush(bridge.PATIENCE), 0)
        log = self.drain_again(first).text
        self.assertCountEqual(re.findall(rf'lost confirmed records.*"{self.name}(\w+)"', log), ["cut", "refilled", "within"], log)

    def test_a_replay_keeps_its_timestamp_unless_retention_would_soon_remove_it(self):
        self.topic()
        two_hours_ago = int(time.time() - 7200) * 1000
        self.produce(["event"], timestamp=two_hours_ago)
        failed = self.drain(self.source(), file("refused", max_message_bytes=1))
        keeps_time = {self.topic("week"): True, self.topic("hour", retention_ms="3600000"): False}
        corrected = route(self.source(), {"fanout": [self.target(topic) for topic in keeps_time]})
        path = self.write("corrected.json", json.dumps({"routes": {"r": corrected}}))
        replay = self.bridge("dlq", "replay", path, "--state-dir", failed.state)
        self.assertEqual(replay.returncode, 0, replay.stderr)
        for topic, is_kept in keeps_time.items():
            self.reader.assign(self.partitions[topic])
            self.assertEqual(self.reader.poll(bridge.PATIENCE).timestamp()[1] == two_hours_ago, is_kept, topic)

    def await_mark(self, size):
        """The host knows that this many bytes of its file are committed."""
        self.until(lambda: any(f'"end":"{size}"' in path.read_text() for path in self.folder.rglob("marks.jsonl")))

    def is_stable(self, topic):
        """No transaction is waiting for its marker."""
        with contextlib.closing(Consumer(self.client | {"group.id": "stable"})) as committed:
            return len({mirroring.end_offset(reader, TopicPartition(topic, 0)) for reader in (committed, self.reader)}) == 1

    def test_a_broker_restart_repeats_nothing(self):
        out = self.topic()
        sent = [payment(number) for number in range(400)]
        slow = self.target(out) | {"steps": [{"limiter": {"messages_per_second": 100}}]}
        running = self.host("--drain", r=route(self.with_ids(sent), slow, batch_size=10, **ONCE))
        self.until(lambda: self.written(out) > 20)
        self.server.stop("kill")
        self.server.start()
        self.assertEqual(running.end(), 0, running.text)
        self.assert_once(self.stable_values(out, len(sent)), sent)


class Replays(replay_cases.ReplayCases, kafka_exactly_once_test.Case):
    def setUp(self):
        super().setUp()
        self.out = self.topic()

    def ledger(self, strict, scope):
        return self.target(self.out, exactly_once_scope=scope, **({"partition": "${payload:bad}"} if strict else {}))

    def written(self, count):
        return [json.loads(value)["n"] for value in self.stable_values(self.out, count)]


if __name__ == "__main__":
    bridge.main()
