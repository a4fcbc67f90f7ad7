"""The Kafka output of an exactly-once route whose input is another system. Each host reads its file from the start."""

import json
import re

import bridge
import kafka_exactly_once_test
from confluent_kafka import TopicPartition, admin
from kafka_exactly_once_test import ONCE
from routes import file, numbers, route


def payment(number, amount=1):
    return json.dumps({"id": number, "amount": amount})


class Stamps(kafka_exactly_once_test.Case):
    def with_ids(self, lines, retention="1h", name="in"):
        self.append(lines, name)
        return file(name) | {"middlewares": [{"unique_id": {"id": "${payload:id}", "retention": retention}}]}

    def assert_values(self, topic, wanted):
        self.assertEqual(self.stable_values(topic, len(wanted)), wanted)

    def state_topic(self, running):
        return re.search(r"mqbridge-state-[\w-]+", running.text)[0]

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

    def test_at_the_limit_messages_wait_until_ids_expire(self):
        out = self.topic()
        sent = [payment(number) for number in (1, 2, 3, 1)]
        running = self.drain(self.with_ids(sent, retention="1s"), self.target(out, exactly_once_max_ids=2), **ONCE)
        self.assertIn("raise exactly_once_max_ids", running.text)
        self.assert_values(out, sent)

    def test_refused_records_are_dead_letters_and_the_rest_keep_their_order(self):
        self.topic()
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
        source = self.source() | {"middlewares": [{"split": {}}]}
        for field, reason in (("a", "has only 1 partitions"), ("b", "refused at an earlier delivery")):
            self.reader.commit(offsets=[TopicPartition(self.name, 0, 0)], asynchronous=False)
            running = self.drain(source, self.target(out, exactly_once_scope="s", partition=f"${{payload:{field}}}"), **ONCE)
            (letter,) = self.dead_letters(running)
            self.assertIn(reason, json.dumps(letter))
        self.assertEqual([json.loads(value) for value in self.stable_values(out, 1)], [json.loads(first)])

    def test_a_replay_beside_the_running_route_writes_a_refused_message(self):
        self.topic()
        out = self.name + ".1"
        target = self.target(self.name + ".${payload:id}", exactly_once_scope="s", create_topic=False)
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
        slow = self.target(out) | {"middlewares": [{"limiter": {"messages_per_second": 200}}]}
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
        source = self.source() | {"middlewares": [{"split": {}}]}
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
        resource = admin.ConfigResource("topic", state, {"cleanup.policy": "delete"})
        client.alter_configs([resource])[resource].result(bridge.PATIENCE)
        self.until(lambda: client.describe_configs([resource])[resource].result()["cleanup.policy"].value == "delete")
        self.assertIn("set it to compact", self.drain(source, self.target(out), code=1, **ONCE).text)
        self.assert_values(out, [payment(1)])

    def test_a_broker_restart_repeats_nothing(self):
        out = self.topic()
        sent = [payment(number) for number in range(400)]
        slow = self.target(out) | {"middlewares": [{"limiter": {"messages_per_second": 100}}]}
        running = self.host("--drain", r=route(self.with_ids(sent), slow, batch_size=10, **ONCE))
        self.until(lambda: self.written(out) > 20)
        self.server.stop("kill")
        self.server.start()
        self.assertEqual(running.end(), 0, running.text)
        self.assert_once(self.stable_values(out, len(sent)), sent)


if __name__ == "__main__":
    bridge.main()
