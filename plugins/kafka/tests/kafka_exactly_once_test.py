"""Routes with `require: [exactly_once]` against Apache Kafka, as a read_committed consumer sees them."""

import collections
import json
import os
import random
import signal

import confluent_kafka as kafka
from confluent_kafka import admin

import bridge
import mirroring
import routes
import servers
from routes import LONG, file, numbers, route

SHORT_SESSION = [["session.timeout.ms", "2000"], ["heartbeat.interval.ms", "100"]]
ONCE = {"require": ["exactly_once"]}


def order(n):
    """Most orders have items, some of which are filtered out. One in 50 has none and is dead-lettered."""
    return json.dumps(
        {"broken": n} if n % 50 == 49 else {"items": [{"id": f"{n}.{k}", "keep": (n + k) % 7 != 0} for k in range(n % 3 + 1)]}
    )


def kept_items(orders):
    return [item["id"] for text in orders for item in json.loads(text).get("items", []) if item["keep"]]


class Case(routes.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Kafka("group.min.session.timeout.ms=1000"))
        cls.client = {"bootstrap.servers": cls.server.url(), "log_level": 0}

    def setUp(self):
        super().setUp()
        self.producer = kafka.Producer(self.client | {"enable.idempotence": True, "queue.buffering.max.messages": 1000000})
        self.reader = kafka.Consumer(
            self.client | {"group.id": self.name, "enable.auto.commit": False, "isolation.level": "read_uncommitted"}
        )
        self.addCleanup(self.reader.close)
        self.partitions = {}

    def topic(self, suffix="", partitions=1, **config):
        name, client = self.name + suffix, admin.AdminClient(self.client)
        wanted = admin.NewTopic(name, partitions, 1, config={key.replace("_", "."): value for key, value in config.items()})
        client.create_topics([wanted])[name].result(bridge.PATIENCE)
        self.until(lambda: name in client.list_topics(timeout=10).topics)
        self.partitions[name] = [kafka.TopicPartition(name, n, kafka.OFFSET_BEGINNING) for n in range(partitions)]
        return name

    def produce(self, values, **fields):
        count = len(self.partitions[self.name])
        for n, value in enumerate(values):
            self.producer.produce(self.name, value, **{"partition": n % count, "key": "k"} | fields)
        self.assertEqual(self.producer.flush(bridge.PATIENCE), 0)

    def values(self, topic, isolation="read_committed"):
        settings = {"group.id": "reader", "enable.auto.commit": False, "enable.partition.eof": True, "fetch.wait.max.ms": 10}
        consumer, found, ended = kafka.Consumer(self.client | settings | {"isolation.level": isolation}), [], set()
        consumer.assign(self.partitions[topic])

        def is_read():
            while len(ended) < len(self.partitions[topic]) and (records := consumer.consume(10000, 0.05)):
                ended.update(one.partition() for one in records if one.error() and one.error().code() == kafka.KafkaError._PARTITION_EOF)
                found.extend(one.value().decode() for one in records if not one.error())
            return len(ended) == len(self.partitions[topic])

        self.until(is_read)
        consumer.close()
        return found

    def written(self, topic):
        """The sum of the end offsets, which includes open transactions."""
        return sum(mirroring.end_offset(self.reader, one) for one in self.partitions[topic])

    def committed(self):
        return sum(max(one.offset, 0) for one in self.reader.committed(self.partitions[self.name], bridge.PATIENCE))

    def source(self, **more):
        return self.server.input(self.name, consumer_options=SHORT_SESSION, **more)

    def target(self, topic, **more):
        return {"kafka": {"url": self.server.url(), "topic": topic} | more}

    def stable_values(self, topic, count):
        """The broker writes a transaction's markers after it has confirmed the commit."""
        found = []
        self.until(lambda: found.clear() or found.extend(self.values(topic)) or len(found) >= count)
        return found

    def assert_committed(self, offsets, topics):
        self.until(lambda: self.committed() >= offsets)
        self.assertEqual(self.committed(), offsets)
        self.assertEqual({topic: self.stable_values(topic, len(wanted)) for topic, wanted in topics.items()}, topics)

    def assert_once(self, got, wanted):
        extra, missing = collections.Counter(got) - collections.Counter(wanted), collections.Counter(wanted) - collections.Counter(got)
        self.assertEqual({"missing": missing.total(), "repeated": extra.total()}, {"missing": 0, "repeated": 0})


class Transactions(Case):
    def held_open(self, out, **options):
        """A host that has written to its transaction and whose remaining batches keep it open for a few seconds."""
        slow = {"steps": [{"limiter": {"messages_per_second": 15}}]}
        running = self.host(r=route(self.source(**options), self.target(out) | slow, batch_size=10, **ONCE))
        self.until(lambda: running.wait_a_moment() and self.written(out) > 0)
        return running

    def test_a_drain_commits_records_and_offsets(self):
        self.topic()
        out = self.topic(".out")
        self.produce(numbers(5000))
        running = self.drain(self.source(), self.target(out), require=["exactly_once", "ordered"])
        self.assertIn("exactly once, ordered", running.text)
        self.assertGreater(self.counts(running)["transactions_committed"], 0)
        self.assert_committed(5000, {out: numbers(5000)})
        self.drain(self.source(), self.target(out), **ONCE)
        self.assertEqual(self.values(out), numbers(5000))

    def test_a_batch_that_is_filtered_completely_commits_its_offsets(self):
        self.topic()
        self.produce(['{"a": 1}'] * 10)
        self.drain(self.source() | {"steps": [{"filter": "a > 1"}]}, self.target(self.topic(".out")), **ONCE)
        self.until(lambda: self.committed() == 10)

    def test_an_idle_route_commits_without_waiting_for_the_interval(self):
        self.topic()
        out = self.topic(".out")
        source = self.source(transaction_interval="400s", transaction_timeout="800s")
        running = self.host(r=route(source, self.target(out), **ONCE))
        self.produce(["1"])
        self.until(lambda: self.values(out) == ["1"])
        self.stop(running)

    def test_a_stop_commits_what_was_delivered(self):
        self.topic()
        out = self.topic(".out")
        self.produce(numbers(3000))
        source = self.source(transaction_interval="400s", transaction_timeout="800s")
        slow = {"steps": [{"delay": {"delay": "100ms"}}]}
        running = self.host(r=route(source, self.target(out) | slow, batch_size=5, **ONCE))
        self.until(lambda: self.written(out) > 0)
        self.stop(running)
        delivered = running.ledgers()["r"]["delivered"]
        self.assert_committed(delivered, {out: numbers(delivered)})

    def test_switch_branches_and_templated_topics_share_the_transaction(self):
        self.topic()
        topics = [self.topic(suffix) for suffix in (".a", ".b", ".rest")]
        for kind in "abc":
            self.produce([kind] * 100, headers={"kind": kind})
        templated = self.target(self.name + ".${metadata:kind}")
        choice = {"switch": {"metadata_key": "kind", "cases": {"a": templated, "b": templated}, "default": self.target(topics[2])}}
        self.drain(self.source(), choice, **ONCE)
        self.assert_committed(300, {topic: [kind] * 100 for topic, kind in zip(topics, "abc", strict=True)})

    def test_a_record_that_the_broker_refuses_is_one_dead_letter(self):
        self.topic()
        out, dead = self.topic(".out", cleanup_policy="compact", max_message_bytes="10000"), self.topic(".dead")
        self.produce(numbers(20))
        self.produce(["without a key"], key=None)
        self.produce(["x" * 20000, *numbers(20, 20)])
        running = self.drain(self.source(), self.target(out), dead_letters={"endpoint": self.target(dead)}, **ONCE)
        self.assert_committed(42, {out: numbers(40), dead: ["without a key", "x" * 20000]})
        self.assertGreater(self.counts(running)["transactions_aborted"], 0)

    def test_timeouts_above_that_of_the_transaction_are_shortened_and_named(self):
        self.topic()
        out = self.topic(".out")
        self.produce(numbers(3))
        names = ["delivery.timeout.ms", "socket.timeout.ms"]
        running = self.drain(self.source(), self.target(out, producer_options=[[name, "120000"] for name in names]), **ONCE)
        self.assert_committed(3, {out: numbers(3)})
        for name in names:
            self.assertRegex(running.text, f"producer_options of output.*{name} is shortened")
        running = self.drain(self.source(), self.target(out, producer_options=[["enable.idempotence", "false"]]), code=1, **ONCE)
        self.assertRegex(running.text, "options of output.*enable.idempotence")

    def test_a_fenced_producer_aborts_and_resumes(self):
        self.topic()
        out = self.topic(".out")
        self.produce(numbers(60))
        running = self.held_open(out, transactional_id=self.name)
        kafka.Producer(self.client | {"transactional.id": self.name}).init_transactions(bridge.PATIENCE)
        self.assertTrue(running.wait_for("fenced|old epoch"))
        self.assert_committed(60, {out: numbers(60)})
        self.assertGreater(len(self.values(out, "read_uncommitted")), 60)

    def test_a_transaction_that_times_out_says_what_to_change(self):
        self.topic()
        out = self.topic(".out")
        self.produce(numbers(60))
        running = self.held_open(out, transaction_timeout="1s")
        self.assertTrue(running.wait_for("did not finish its messages within transaction_timeout; raise that"))
        running.close()
        self.drain(self.source(), self.target(out), **ONCE)
        self.assert_committed(60, {out: numbers(60)})

    def test_a_frozen_host_cannot_commit_after_its_partitions_have_moved(self):
        self.topic()
        out = self.topic(".out")
        self.produce(numbers(60))
        zombie = self.held_open(out)
        zombie.process.send_signal(signal.SIGSTOP)
        self.drain(self.source(), self.target(out), **ONCE)
        zombie.process.send_signal(signal.SIGCONT)
        self.assertTrue(zombie.wait_for("the transaction is aborted"))
        self.stop(zombie)
        self.assert_committed(60, {out: numbers(60)})

    def test_a_failed_delivery_is_not_repeated_inside_the_transaction(self):
        self.topic()
        out = self.topic(".out")
        self.produce([json.dumps([n, -n - 1]) for n in range(50)])
        fault = {"steps": [{"random_panic": {"mode": "timeout", "trigger_on_message": 3}}]}
        source = self.source() | {"steps": [{"split": {}}]}
        running = self.drain(source, self.target(out) | fault, batch_size=7, allow_fault_injection=True, **ONCE)
        self.assertIn("the transaction is aborted", running.text)
        self.assert_committed(50, {out: [str(part) for n in range(50) for part in (n, -n - 1)]})

    def test_start_latest_skips_nothing_after_an_abort(self):
        self.topic()
        out = self.topic(".out")
        self.produce(["old"])
        fault = {"steps": [{"random_panic": {"mode": "timeout", "trigger_on_message": 1}}]}
        # Without a fetch that finds nothing, the end of the partition is not committed before the first record arrives.
        source = self.server.input(self.name, start="latest", consumer_options=[["fetch.wait.max.ms", "10000"]])
        running = self.host(r=route(source, self.target(out) | fault, allow_fault_injection=True, **ONCE))
        sent = []

        def is_aborted():
            sent.append(str(len(sent)))
            self.produce(sent[-1:])
            return running.wait_a_moment() and "the transaction is aborted" in running.text

        self.until(is_aborted)
        self.until(lambda: self.committed() == len(sent) + 1 and self.written(out) > 0)
        running.close()
        self.until(lambda: sent[-1] in self.values(out))  # the last transaction's marker may follow its offsets
        got = self.stable_values(out, 1)
        self.assertEqual(got, sent[-len(got) :])

    def check_connections(self, target, **options):
        self.write("check.json", json.dumps({"routes": {"r": route(self.source(), target, **ONCE, **options)}}))
        return self.bridge("check", "check.json", "--connect")

    def test_check_needs_no_state_topic_within_one_cluster(self):
        self.topic()
        target = self.server.output(self.topic("-out"), create=False)
        checked = self.check_connections(target, dead_letters={"endpoint": target})
        self.assertEqual(checked.returncode, 0, checked.stdout + checked.stderr)

    def test_another_cluster_is_refused_when_connecting(self):
        self.topic()
        other = servers.Kafka()
        other.environ["MQB_KAFKA_CLUSTER"] = "MQBridgeTestCluster_BBA"
        with other:
            running = self.drain(self.source(), other.output(self.name), code=1, **ONCE)
            checked = self.check_connections(other.output(self.name))
        self.assertIn("set exactly_once_scope on the output", checked.stdout + checked.stderr)
        self.assertIn("all kafka endpoints of the route in one cluster", running.text)
        self.assertIn("set exactly_once_scope on the output", running.text)

    def test_check_names_what_prevents_it(self):
        source, target = self.source(), self.target("t")
        uncommitted = self.server.input("t", consumer_options=[["isolation.level", "read_uncommitted"]])
        both = {"fanout": [target, self.target("u")]}
        for wrong, reason in (
            (route(file("in", delete=True), target), "input.file gives messages no lasting position"),
            (route(self.target("t", resume=False), target), "group is not set"),
            (route(uncommitted, target), "input.kafka gives messages no lasting position"),
            (route(source, file("out")), "output.file cannot write .* in one transaction"),
            (route(source, self.target("t", producer_options=[["acks", "1"]])), "output.kafka cannot write .* with these options"),
            (route(source, both), "output.fanout cannot write"),
            (route(source, target, dead_letters={"endpoint": both}), "dead_letters.endpoint.fanout cannot write"),
            (route(source, target | {"steps": [{"retry": {}}]}), r"output.steps\[0\].retry may keep state"),
            (route(source, target | {"steps": [{"pack": {}}]}), "pack may keep state"),
            (route(source | {"steps": [{"deduplication": {"ttl": "1s", "sled_path": "d"}}]}, target), "deduplication may keep"),
            (route(source, target, max_deliveries=3), "max_deliveries has no effect"),
        ):
            with self.subTest(reason):
                done = self.bridge("check", self.write("wrong.json", json.dumps({"routes": {"r": wrong | ONCE}})))
                self.assertEqual(done.returncode, 2, done.stdout + done.stderr)
                self.assertRegex(done.stderr, "requires exactly_once, but .*" + reason)
        fine = route(source | {"steps": [{"compression": {}}, {"unpack": {}}]}, target, dead_letters={"endpoint": file("dead")})
        done = self.bridge("check", self.write("fine.json", json.dumps({"routes": {"r": fine | ONCE}})))
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("exactly once", done.stdout)

    def test_two_hosts_with_kills_and_broker_restarts(self):
        total, kills, restarts = (1_000_000, 50, 5) if LONG else (40_000, 4, 1)
        seed = int(os.environ.get("MQB_SEED", "1"))
        chance = random.Random(seed)
        self.topic(partitions=4)
        out, dead = self.topic(".out", 4), self.topic(".dead")
        source = self.source() | {"steps": [{"split": {"path": "items"}}, {"filter": "keep"}]}
        definition = route(source, self.target(out), dead_letters={"endpoint": self.target(dead)}, **ONCE)
        self.write("routes.json", json.dumps({"routes": {"r": definition}}))
        hosts = [self.start("run", "routes.json", "--state-dir", f"host{n}") for n in range(2)]

        def until(holds):
            self.until(lambda: all(host.wait_a_moment() for host in hosts) and holds())

        orders, step = [order(n) for n in range(total)], total // kills
        for turn in range(kills):
            # Both hosts are frozen while a backlog builds up, so that the fault meets open transactions.
            for host in hosts:
                host.process.send_signal(signal.SIGSTOP)
            self.produce(orders[turn * step : (turn + 1) * step])
            before = self.written(out)
            for host in hosts:
                host.process.send_signal(signal.SIGCONT)
            until(lambda before=before: self.written(out) > before + chance.randrange(step // 2))
            if turn % (kills // restarts) == 1:
                self.server.stop("kill")
                self.server.start()
            victim = chance.randrange(2)
            hosts[victim].close()
            hosts[victim] = self.start("run", "routes.json", "--state-dir", f"host{victim}")
        until(lambda: self.committed() == total)
        for host in hosts:
            self.assertTrue(host.wait_for("exactly once"))
            self.stop(host)
        wanted, broken = kept_items(orders), [text for text in orders if "broken" in text]
        items, aborted = self.stable_values(out, len(wanted)), len(self.values(out, "read_uncommitted"))
        print(f"seed {seed}: {len(items)} items committed, {aborted - len(items)} aborted")
        self.assert_once([json.loads(item)["id"] for item in items], wanted)
        self.assert_once(self.stable_values(dead, len(broken)), broken)


if __name__ == "__main__":
    bridge.main()
