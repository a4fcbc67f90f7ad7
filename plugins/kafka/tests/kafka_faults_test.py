"""Order, gaps, refusals and replaced secrets on Apache Kafka."""

import contextlib
import itertools
import json
import signal
import socket
import struct
import threading
import time
from unittest import mock

import confluent_kafka as kafka
from confluent_kafka import admin

import bridge
import kafka_exactly_once_test as exactly_once
import proxy
import servers
from kafka_exactly_once_test import ONCE
from routes import LONG, file, numbers, route

ORDERED = {"require": ["ordered"]}
LONG_SESSION = [["session.timeout.ms", "60000"]]
SMALL_BATCHES = [["batch.num.messages", "20"], ["compression.type", "none"]]


def is_one_frame(data):
    return int.from_bytes(data[:4], "big") == len(data) - 4


class Faults(exactly_once.Case):
    @classmethod
    def setUpClass(cls):
        """The listener behind the proxy requires a login."""
        cls.proxy = cls.enterClassContext(proxy.Proxy())
        server = servers.Kafka("group.min.session.timeout.ms=1000").also_behind(cls.proxy)
        settings = server.folder / "extra.conf"
        login = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_ada="sesame-1";'
        settings.write_text(
            settings.read_text().replace("PROXIED:PLAINTEXT", "PROXIED:SASL_PLAINTEXT")
            + f"sasl.enabled.mechanisms=PLAIN\nlistener.name.proxied.plain.sasl.jaas.config={login}\n"
        )
        cls.server = cls.enterClassContext(server)
        cls.client = {"bootstrap.servers": server.url(), "log_level": 0}

    def proxied(self, *options, password="sesame-1"):
        login = {"url": self.server.url(port=self.proxy.port), "username": "ada", "password": password}
        return login | {"producer_options": [["security.protocol", "sasl_plaintext"], *options]}

    def rewrite(self, function, **more):
        self.enterContext(mock.patch.multiple(self.proxy, rewrite=function, **more))

    def batches_in(self, topic):
        """Of partition 0. A batch begins with its offset and its length."""
        log = (self.server.folder / "data" / f"{topic}-0" / f"{0:020}.log").read_bytes()
        position = count = 0
        while position < len(log):
            position += 12 + int.from_bytes(log[position + 8 : position + 12], "big")
            count += 1
        return count

    def assert_in_order(self, topic, lines):
        """The key of a line is its last character."""
        self.assertTrue(sorted(self.values(topic), key=lambda line: line[-1]) == sorted(lines, key=lambda line: line[-1]))

    def keyed(self, lines):
        self.append(json.dumps({"message_id": n + 1, "payload": line, "metadata": {"key": line[-1]}}) for n, line in enumerate(lines))
        return file("in", format="envelope_text")

    def test_order_is_kept_with_many_records_in_flight(self):
        running = self.send(numbers(2000), self.target(self.topic(), partition=0), **ORDERED)
        self.assertNotIn("CONFWARN", running.text)
        self.assertEqual(self.values(self.name), numbers(2000))
        self.assertLess(self.batches_in(self.name), 1000)

    def test_order_without_idempotence_sends_records_singly(self):
        for n, option in enumerate((["enable.idempotence", "false"], ["max.in.flight", "6"], ["message.timeout.ms", "200000"])):
            topic = self.topic(f".{n}")
            running = self.drain(self.append(numbers(20), topic), self.target(topic, partition=0, producer_options=[option]), **ORDERED)
            self.assertEqual((self.values(topic), self.batches_in(topic)), (numbers(20), 20))
            self.assertIn(f"with {'='.join(option)} in producer_options", running.text)

    def test_order_survives_the_failure_of_each_partitions_first_batch(self):
        topic, lines = self.topic(partitions=3).encode(), [f"record-{n:03}" for n in range(60)]
        failing = {line.encode() for line in lines[:10]}

        def fail_once(data):
            for line in [line for line in failing if line in data]:
                failing.remove(line)
                start = data.rindex(topic, 0, data.index(line))
                data = data[:start] + topic.upper() + data[start + len(topic) :]
            return data

        self.rewrite(fail_once, delay=0.01)
        options = self.proxied(["batch.num.messages", "1"], ["compression.type", "none"], ["retry.backoff.ms", "10"])
        self.drain(self.keyed(lines), self.target(self.name, key_metadata="key", **options), **ORDERED)
        self.assertEqual(failing, set())
        self.assert_in_order(self.name, lines)

    def test_order_survives_a_lost_connection_a_timeout_and_a_restart(self):
        lines, restart = [f"record-{n:04}" for n in range(4000)], threading.Event()
        faults = {b"record-100": self.proxy.cut, b"record-200": self.proxy.silence, b"record-300": restart.set}

        def disturb(data):
            for marker in [marker for marker in faults if marker in data]:
                faults.pop(marker)()
            if restart.is_set():
                self.proxy.silence()
            return data

        self.rewrite(disturb)
        target = self.target(self.topic(partitions=3), key_metadata="key", **self.proxied(*SMALL_BATCHES, ["socket.timeout.ms", "2000"]))
        running = self.host("--drain", r=route(self.keyed(lines), target, **ORDERED))
        self.until(lambda: running.wait_a_moment() and restart.is_set())
        with self.server.down("kill") if LONG else contextlib.nullcontext():
            restart.clear()
            self.proxy.cut()
        self.assertEqual((running.end(), faults), (0, {}), running.text)
        self.assert_in_order(self.name, lines)

    def test_reading_continues_after_metadata_without_brokers(self):
        """A fenced broker omits itself. Unpatched, librdkafka survives that only by a race, so the fault is repeated."""
        broker_list = b"\x02" + struct.pack(">ib9sih", 1, 10, b"127.0.0.1", self.proxy.port, 0)
        turns, omissions = itertools.cycle([False, False, True]), []

        def omit_broker(data):
            if not is_one_frame(data) or broker_list not in data or len(omissions) >= 20 or not next(turns):
                return data
            omissions.append(data)
            body = data[4:].replace(broker_list, b"\x01")
            return struct.pack(">i", len(body)) + body

        self.topic()
        self.produce(numbers(10))
        options = [["topic.metadata.refresh.interval.ms", "50"], ["metadata.max.age.ms", "60000"]]
        running = self.host(r=route(self.server.input(self.name, consumer_options=options, **self.proxied()), file("out")))
        self.until(lambda: running.wait_a_moment() and self.committed() == 10)
        self.rewrite(omit_broker)
        self.until(lambda: running.wait_a_moment() and len(omissions) >= 20)
        self.produce(numbers(10, 10))
        self.until(lambda: running.wait_a_moment() and self.committed() == 20)
        self.assertEqual(set(self.lines()), set(numbers(20)))

    def test_reading_continues_after_the_coordinator_refuses_an_offset_fetch(self):
        name = bytes([len(self.name) + 1]) + self.topic().encode()
        group_and_topic = name + b"\x02" + name
        not_coordinator = struct.pack(">h", kafka.KafkaError.NOT_COORDINATOR)
        errors = []

        def refuse(data):
            if errors and is_one_frame(data) and group_and_topic in data:
                return data[:-4] + errors.pop() + data[-2:]
            return data

        self.rewrite(refuse)
        for first in range(0, 50, 10):  # under load, the second error can miss librdkafka's request
            errors[:] = [not_coordinator] * 2  # for the plugin's request, and then librdkafka's
            self.produce(numbers(10, first))
            running = self.drain(self.source(**self.proxied()), file("out"))
            self.assertEqual(self.lines(), numbers(first + 10))
            if "Failed to fetch committed offsets" in running.text:
                return
        self.fail("librdkafka's request was never refused")

    def test_an_offset_lookup_answered_after_a_rebalance_does_not_move_the_partition(self):
        held, released = threading.Event(), threading.Event()
        self.addCleanup(released.set)
        list_offsets = struct.pack(">h", 2)

        def hold_lookup(data):
            if data[4:6] == list_offsets and b"mqbridge" in data:
                held.set()
                released.wait()
            return data

        self.topic()
        self.produce(numbers(10))
        other_topic = self.topic(".other")
        self.rewrite(hold_lookup)
        options = [["partition.assignment.strategy", "range"], ["debug", "topic"]]
        source = self.server.input(self.name, consumer_options=options, **self.proxied())
        running = self.host("--log-level", "debug", r=route(source, file("out")))
        self.until(lambda: running.wait_a_moment() and held.is_set())
        self.reader.subscribe([other_topic])
        self.until(lambda: running.wait_a_moment() and not self.reader.poll(0.05) and self.reader.assignment())
        self.reader.commit(offsets=[kafka.TopicPartition(self.name, 0, 5)], asynchronous=False)
        self.reader.unsubscribe()
        self.until(lambda: running.wait_a_moment() and not self.reader.poll(0.05) and "start fetching at offset 5" in running.text)
        released.set()
        self.until(lambda: running.wait_a_moment() and self.committed() == 10)
        self.produce(numbers(10, 10))
        self.until(lambda: running.wait_a_moment() and self.committed() == 20)
        self.assertEqual(self.lines(), numbers(15, 5))

    def test_order_survives_refused_records(self):
        self.topic()
        out = self.topic(".out", 3, cleanup_policy="compact", min_compaction_lag_ms="3600000")
        refused = {"100", "103", "1500"}
        for line in numbers(1700):
            self.producer.produce(self.name, line, None if line in refused else line[-1])
        self.producer.flush(bridge.PATIENCE)
        running = self.drain(self.source(), self.target(out, producer_options=SMALL_BATCHES), max_deliveries=1, **ORDERED)
        self.assert_in_order(out, [line for line in numbers(1700) if line not in refused])
        self.assertEqual([letter["class"] for letter in self.dead_letters(running)], ["refused"] * 3)

    def test_each_record_without_a_key_is_one_dead_letter(self):
        self.topic()
        out, count = self.topic(".out", cleanup_policy="compact"), 300 if LONG else 60
        for line in numbers(count):
            self.producer.produce(self.name, line, None if line.endswith("9") else line)
        self.producer.flush(bridge.PATIENCE)
        running = self.drain(self.source(), self.target(out), **ONCE)
        self.assert_committed(count, {out: [line for line in numbers(count) if not line.endswith("9")]})
        self.assertEqual(len(self.dead_letters(running)), count // 10)
        self.assertLess(self.counts(running)["transactions_aborted"], 5)

    def test_progress_is_committed_before_the_next_refusal(self):
        self.topic()
        out = self.topic(".out", message_timestamp_before_max_ms="3600000")
        for line in numbers(20):
            self.producer.produce(self.name, line, timestamp=int(time.time() - (7200 if line.endswith("5") else 0)) * 1000)
        self.producer.flush(bridge.PATIENCE)
        self.drain(self.source(), self.target(out), dead_letters={"endpoint": file("dead")}, **ONCE)
        self.assert_committed(20, {out: [line for line in numbers(20) if not line.endswith("5")]})
        self.assertEqual(self.lines("dead"), ["5", "15"])

    def test_an_abort_does_not_store_an_earlier_dead_letter_again(self):
        self.topic()
        out = self.topic(".out", cleanup_policy="compact", max_message_bytes="2000")
        self.produce(["x" * 3000, "good"])
        self.produce(["without a key"], key=None)
        running = self.drain(self.source(), self.target(out), **ONCE)
        self.assert_committed(3, {out: ["good"]})
        self.assertEqual(len(self.dead_letters(running)), 2)

    def test_a_slow_route_commits(self):
        count, options = (5000, {}) if LONG else (250, {"transaction_timeout": "2s"})
        self.topic()
        out = self.topic(".out")
        self.produce(numbers(count))
        slow = self.target(out) | {"steps": [{"limiter": {"messages_per_second": 100}}]}
        running = self.host(r=route(self.source(**options), slow, **ONCE, **({} if LONG else {"batch_size": 10})))
        for offset in range(0, count, 1000):
            self.until(lambda offset=offset: running.wait_a_moment() and self.committed() > offset)
        self.assert_committed(count, {out: numbers(count)})

    def test_check_reports_the_topic_that_it_creates(self):
        outputs = [self.check({"static": "x"}, self.target(self.name), "--connect").stdout for _ in range(2)]
        self.assertEqual([f"the topic '{self.name}'" in output for output in outputs], [True, False], outputs)

    def start_with_secrets(self, **routes):
        return self.start("run", self.write("routes.json", json.dumps({"routes": routes})), "--state-dir", "state")

    def test_transactions_and_replies_use_a_replaced_password(self):
        self.topic()
        out, replies = self.topic(".out"), self.topic(".replies")
        login = self.proxied(password=f"${{file:{self.write('password', 'sesame-1')}}}")
        running = self.start_with_secrets(
            r=route(self.source(), self.target(out, **login), **ONCE),
            responder=route(self.source(group=replies, **login), {"response": {}}),
        )
        self.assertTrue(running.wait_for("responder.*partitions assigned"))
        self.until(lambda: running.wait_a_moment() and running.text.count("partitions assigned") >= 2)
        self.write("password", "sesame-2")
        self.rewrite(lambda data: data.replace(b"sesame-1", b"sesame-0").replace(b"sesame-2", b"sesame-1"))
        self.produce(["1"], headers={"reply_to": replies})
        self.until(lambda: running.wait_a_moment() and "1" in self.values(replies))
        self.proxy.cut()
        self.produce(["2"], headers={"reply_to": replies})
        self.assert_committed(2, {out: ["1", "2"]})

    def recreate(self, lines):
        client = admin.AdminClient(self.client)
        client.delete_topics([self.name])[self.name].result(bridge.PATIENCE)
        self.until(lambda: self.name not in client.list_topics(timeout=10).topics)
        self.topic(partitions=len(self.partitions[self.name]))
        self.producer = kafka.Producer(self.client)
        self.produce(lines)

    @contextlib.contextmanager
    def frozen(self, running):
        running.process.send_signal(signal.SIGSTOP)
        servers.wait_until_stopped(running.process.pid)
        time.sleep(0.3)  # the input trusts its last commit for 250 ms
        yield
        running.process.send_signal(signal.SIGCONT)

    def reading(self, partitions, **options):
        """A host that has read and committed ten records."""
        self.topic(partitions=partitions)
        self.produce(numbers(10))
        running = self.host(r=route(self.server.input(self.name, **options), file("out")))
        self.until(lambda: self.committed() == 10 and self.status(running).get("lag") == {"messages": 0})
        return running

    def test_a_recreated_topic_is_one_gap_and_is_read_from_its_beginning(self):
        running = self.reading(2)
        for gaps, lines in enumerate((numbers(30, 100), numbers(4, 200)), 1):
            with self.frozen(running):
                self.recreate(lines)
            self.until(lambda lines=lines: set(lines[-2:]) <= set(self.lines()) and self.committed() == len(lines))
            self.assertEqual(sorted(self.lines()[-len(lines) :]), lines)
            self.assertEqual(self.status(running)["counts"], {"source_gaps": gaps})

    def commit_as_member(self, offset):
        """For partition 0. No client can commit for another member, so this is the request OffsetCommit, version 2."""
        (group,) = admin.AdminClient(self.client).list_groups(self.name, timeout=bridge.PATIENCE)
        name, member = (struct.pack(">h", len(text)) + text.encode() for text in (self.name, group.members[0].id))
        request = struct.pack(">hhih", 8, 2, 1, -1) + name + struct.pack(">i", 1) + member  # the group's first generation
        request += struct.pack(">qi", -1, 1) + name + struct.pack(">iiqh", 1, 0, offset, 0)
        with socket.create_connection(("127.0.0.1", self.server.port), bridge.PATIENCE) as link, link.makefile("rb") as response:
            link.sendall(struct.pack(">i", len(request)) + request)
            self.assertEqual(response.read(int.from_bytes(response.read(4), "big"))[-2:], b"\0\0", "the error code")

    def test_a_late_commit_into_a_recreated_topic_skips_nothing(self):
        running = self.reading(2, consumer_options=LONG_SESSION)
        with self.frozen(running):
            self.recreate([])
            self.produce(numbers(30, 100), partition=0)
            self.commit_as_member(5)
        self.until(lambda: self.lines()[-1] == "129")
        self.assertEqual(self.lines()[10:], numbers(30, 100))

    def test_a_group_whose_offset_is_restored_under_a_member_continues_there(self):
        running = self.reading(1, consumer_options=LONG_SESSION)
        with self.frozen(running):
            self.commit_as_member(4)
            self.produce(["10"])
        self.until(lambda: self.lines()[-1] == "10")
        self.assertEqual(self.lines(), numbers(10) + numbers(7, 4))

    def test_a_recreated_topic_is_read_although_its_leader_epoch_is_lower(self):
        self.topic()
        self.server.stop()  # a restart raises the epoch
        self.server.start()
        self.produce(numbers(10))
        without_group = {"kafka": {"url": self.server.url(), "topic": self.name, "resume": False}}
        running = self.host(r=route(self.server.input(self.name), file("out")), other=route(without_group, file("other")))
        self.until(lambda: self.committed() == 10 and len(self.lines("other")) == 10)
        with self.frozen(running):
            self.recreate(numbers(4, 10))
        for name, path in (("r", "out"), ("other", "other")):
            self.until(lambda path=path: running.wait_a_moment() and self.lines(path) == numbers(14))
            self.assertEqual(self.status(running, name)["counts"], {"source_gaps": 1})

    def test_a_topic_that_is_recreated_while_the_host_is_down_is_one_gap(self):
        running = self.reading(2)
        self.stop(running)
        self.recreate(numbers(4, 10))
        for counts in ({"source_gaps": 1}, {}):
            again = self.start("run", f"{running.state}.json", "--state-dir", running.state, "--drain")
            self.assertEqual((again.end(), self.counts(again)), (3 if counts else 0, counts), again.text)
        self.assert_all(self.lines(), numbers(14))

    def test_retention_overtakes_a_paused_reader_that_then_skips_to_the_end(self):
        options = [["queued.min.messages", "1"], ["fetch.message.max.bytes", "1"], ["auto.offset.reset", "latest"]]
        running = self.reading(1, start="earliest", consumer_options=options)
        self.assertEqual(self.bridge("pause", "r", "--state-dir", running.state).returncode, 0)
        self.until_state(running, "paused")
        for first in range(10, 100, 10):
            self.produce(numbers(10, first))
        self.server.delete_records(self.name, 80)
        self.bridge("resume", "r", "--state-dir", running.state)
        self.until(lambda: self.committed() == 100)
        self.stop(running)
        self.assertEqual(self.counts(running), {"source_gaps": 1, "messages_missed": 100 - len(self.lines())})

    def test_an_abort_does_not_report_a_gap_again(self):
        self.stop(self.reading(1))
        self.produce(numbers(10, 10))
        self.server.delete_records(self.name, 15)
        target = self.target(self.topic(".out")) | {"steps": [{"random_panic": {"mode": "timeout", "trigger_on_message": 1}}]}
        counts = self.counts(self.drain(self.source(), target, allow_fault_injection=True, **ONCE))
        self.assertEqual((counts["source_gaps"], counts["messages_missed"], counts["transactions_aborted"] > 0), (1, 5, True))


if __name__ == "__main__":
    bridge.main()
