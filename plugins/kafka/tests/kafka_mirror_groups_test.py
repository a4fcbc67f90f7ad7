"""Consumer groups that move from one Kafka cluster to its mirror."""

import contextlib
import json
import random

import confluent_kafka as kafka

import bridge
import mirroring
import routes
from routes import route

BROKER = "group.min.session.timeout.ms=500\nlog.cleaner.backoff.ms=100\nlog.cleaner.dedupe.buffer.size=4000000"
SHORT_SESSION = [["session.timeout.ms", "1000"], ["heartbeat.interval.ms", "100"]]
COMPACTED = {"cleanup.policy": "compact", "segment.ms": "200", "min.cleanable.dirty.ratio": "0"}


def client(server):
    return {"bootstrap.servers": server.url(), "log_level": 0}


def consumer(server, group, reset="error"):
    settings = {"group.id": group, "enable.auto.commit": False, "enable.partition.eof": True, "fetch.wait.max.ms": 10}
    return contextlib.closing(kafka.Consumer(client(server) | settings | {"auto.offset.reset": reset}))


class Case(routes.Case):
    @classmethod
    def setUpClass(cls):
        cls.source = cls.enterClassContext(mirroring.Cluster("A", BROKER))
        cls.target = cls.enterClassContext(mirroring.Cluster("B", BROKER))

    def setUp(self):
        super().setUp()
        self.topics = {self.source: self.name, self.target: "a." + self.name}
        self.group = self.name + ".app"
        self.partitions = 1

    def create(self, server, config=None):
        server.create(self.topics[server], self.partitions, config)

    def delete(self, server):
        cluster, name = server.admin, self.topics[server]
        cluster.delete_topics([name])[name].result(bridge.PATIENCE)
        self.until(lambda: name not in cluster.list_topics(timeout=10).topics)

    def produce(self, values, server=None, producer=None):
        """Every third record has the same key."""
        server = server or self.source
        if producer is None:
            producer = kafka.Producer(client(server) | {"max.in.flight": 1})
        producer.list_topics(self.topics[server], bridge.PATIENCE)
        for n in values:
            producer.produce(self.topics[server], str(n), str(n) if n % 3 else "same", n % self.partitions)
        self.assertEqual(producer.flush(bridge.PATIENCE), 0)

    def positions(self, server, offset=kafka.OFFSET_INVALID):
        return [kafka.TopicPartition(self.topics[server], n, offset) for n in range(self.partitions)]

    def committed(self, member, server):
        """A new cluster refuses the request until its group coordinator has loaded."""
        positions = []

        def is_fetched():
            with contextlib.suppress(kafka.KafkaException):
                positions.extend(member.committed(self.positions(server), bridge.PATIENCE))
            return positions

        self.until(is_fetched)
        return positions

    def commit(self, offset, group=None):
        with consumer(self.source, group or self.group) as member:
            self.committed(member, self.source)
            member.commit(offsets=self.positions(self.source, offset), asynchronous=False)

    def translated(self, group=None):
        with consumer(self.target, group or self.group) as member:
            return min(position.offset for position in self.committed(member, self.target))

    def remaining(self, server, group=None, reset="error"):
        """The values that a consumer of the group receives."""
        values, ended = [], set()
        with consumer(server, group or self.group, reset) as member:
            member.assign(self.committed(member, server))

            def is_read():
                for record in member.consume(100000, 0.05):
                    if record.error():
                        self.assertEqual(record.error().code(), kafka.KafkaError._PARTITION_EOF)
                        ended.add(record.partition())
                    else:
                        values.append(int(record.value()))
                return len(ended) == self.partitions

            self.until(is_read)
        return values

    def mirror(self, back=False, **options):
        source, target = (self.target, self.source) if back else (self.source, self.target)
        options = {"prefix": "a.", "groups": [f"^{self.name}.*"], "group_interval": "100ms"} | options
        output = {"kafka": {"url": target.url(), "mirror": {name: value for name, value in options.items() if value}}}
        return route(source.input(self.name, mirror={}, consumer_options=SHORT_SESSION), output, require=["ordered"])

    def catch_up(self, **options):
        """Only the pass at the end of the route can translate what it has copied."""
        running = self.host("--drain", r=self.mirror(group_interval="10m", **options))
        self.assert_ended(running)
        self.assertNotIn("not translated", running.text)
        return running

    def await_offset(self, running, offset, group=None):
        self.until(lambda: running.wait_a_moment() and self.translated(group) == offset)


class Groups(Case):
    def test_offsets_are_exact_and_follow_the_source_across_restarts(self):
        self.create(self.source)
        self.produce(range(1000))
        self.source.delete_records(self.name, 100)
        others = ["other." + self.name, self.group + ".excluded"]
        for group in (self.group, *others):
            self.commit(700, group)
        self.catch_up(exclude_groups=[r"^.*\.excluded"])
        self.assertEqual(self.remaining(self.target), list(range(700, 1000)))
        self.assertEqual([self.translated(group) for group in (self.name, *others)], [kafka.OFFSET_INVALID] * 3)
        running = self.host(r=self.mirror(groups=[self.group]))
        for offset, expected in ((1000, 900), (300, 200), (50, 0)):
            self.commit(offset)
            self.await_offset(running, expected)
        self.target.delete_records(self.topics[self.target], 40)
        self.await_offset(running, 40)
        self.stop(running)
        self.assertNotIn("mirror.groups", running.text)

    def test_a_group_on_the_target_is_left_alone_and_not_rewound_later(self):
        self.create(self.source)
        self.produce(range(100))
        self.commit(10)
        self.catch_up()
        with consumer(self.target, self.group) as member:
            member.subscribe([self.topics[self.target]])
            self.assertEqual(member.poll(bridge.PATIENCE).value(), b"10")
            self.commit(50)
            self.assertIn("is active on the target", self.catch_up().text)
            self.assertEqual(self.translated(), 10)
            member.commit(offsets=self.positions(self.target, 80), asynchronous=False)
        self.commit(5)
        self.catch_up()
        self.assertEqual(self.translated(), 80)

    def test_passing_the_records_of_another_producer_is_reported(self):
        self.create(self.source)
        self.create(self.target)
        for first, foreign, text in ((0, 3, "from offset 0 to 8, past 3 records"), (10, 4, "from offset 8 to 22, past 4 records")):
            self.produce(range(foreign), self.target)
            self.produce(range(first, first + 10))
            self.commit(first + 5)
            self.assertIn(text, self.catch_up().text)
        self.commit(20)
        self.assertNotIn("unknown origin", self.catch_up().text)

    def test_another_producers_record_beside_a_transaction_marker_is_reported(self):
        self.create(self.source)
        producer = kafka.Producer(client(self.source) | {"transactional.id": self.name})
        producer.init_transactions(bridge.PATIENCE)
        running = self.host(r=self.mirror())
        for offset in (5, 11):
            producer.begin_transaction()
            self.produce(range(5), producer=producer)
            producer.commit_transaction(bridge.PATIENCE)
            self.commit(offset)
            self.await_offset(running, offset)
            self.produce([0], self.target)
        self.until(lambda: "unexpected records in partition 0 from offset 5" in running.text)

    def test_check_commits_nothing_and_names_bad_options(self):
        self.create(self.source)
        self.create(self.target)
        self.commit(0)

        def check(mirror):
            return self.bridge("check", "--connect", self.write("check.json", json.dumps({"routes": {"r": mirror}})))

        self.assertEqual(check(self.mirror()).returncode, 0)
        self.assertEqual(self.translated(), kafka.OFFSET_INVALID)
        unsafe = self.mirror()
        unsafe["output"]["kafka"]["producer_options"] = [["enable.idempotence", "false"]]
        for mirror in (unsafe, self.mirror(groups=["^("]), self.mirror(groups=None)):
            result = check(mirror)
            self.assertEqual(result.returncode, 2)
            self.assertIn("mirror.group", result.stdout + result.stderr)

    def test_markers_and_aborted_records_are_not_counted(self):
        self.create(self.source)
        producer = kafka.Producer(client(self.source) | {"transactional.id": self.name})
        producer.init_transactions(bridge.PATIENCE)
        for n, finish in enumerate((producer.commit_transaction, producer.abort_transaction, producer.commit_transaction)):
            producer.begin_transaction()
            self.produce(range(10 * n, 10 * n + 10), producer=producer)
            finish(bridge.PATIENCE)
        running = self.host(r=self.mirror())
        for offset, expected in ((10, 10), (25, 13), (15, 10), (33, 20)):
            self.commit(offset)
            self.await_offset(running, expected)


class Faults(Case):
    def test_a_recreated_source_topic_gets_a_new_map(self):
        self.create(self.source)
        self.produce(range(100))
        self.catch_up()
        self.delete(self.source)
        self.create(self.source)
        self.produce(range(1000, 1200))
        self.commit(50)
        self.catch_up()
        self.assertEqual(self.remaining(self.target), list(range(1050, 1200)))

    def test_a_topic_that_is_written_on_both_sides_is_read_from_its_beginning(self):
        self.topics[self.target] = self.name
        for server, values in ((self.source, range(10)), (self.target, range(10, 20))):
            self.create(server)
            self.produce(values, server)
        self.commit(5)
        running = self.host(forth=self.mirror(prefix=None), back=self.mirror(back=True, prefix=None))
        self.assertTrue(running.wait_for("forth.*reads it from the beginning"), running.text)
        self.await_offset(running, 0)

    def test_translation_resumes_after_an_outage_of_the_source(self):
        self.create(self.source)
        self.produce(range(100))
        self.commit(10)
        running = self.host(r=self.mirror())
        self.await_offset(running, 10)
        with self.source.frozen():
            self.assertTrue(running.wait_for("offsets are not translated"), running.text)
            self.assertEqual(self.remaining(self.target), list(range(10, 100)))
        self.commit(60)
        self.await_offset(running, 60)
        with self.source.frozen():
            self.stop(running)

    def survive_kills(self, config):
        self.partitions, count = 2, 30000
        self.create(self.source, config)
        self.create(self.target, config)
        self.produce(range(count))

        def is_compacted():
            self.produce([count, count + 3])
            return len(self.remaining(self.source, "all", "earliest")) < 0.7 * count

        if config:
            self.until(is_compacted)
        groups = {f"{self.group}{offset}": offset for offset in [*range(333, 7000, 555), 14000]}
        for group, offset in groups.items():
            self.commit(offset, group)
        slow = self.mirror() | {"batch_size": 50}
        slow["output"]["steps"] = [{"limiter": {"messages_per_second": 2000}}]
        observer = self.enterContext(consumer(self.target, "observer"))

        def written():
            return sum(mirroring.end_offset(observer, position) for position in self.positions(self.target))

        generator, moves = random.Random(1), []
        for kill in range(10):
            goal = written() + generator.randrange(300, 1500)
            running = self.host(r=slow)
            self.until(lambda running=running, goal=goal: running.wait_a_moment() and written() >= goal)
            running.process.kill()
            running.end()
            # A copy of one group stands for a consumer that moves at this moment.
            group = list(groups)[kill]
            with consumer(self.target, group) as member, consumer(self.target, "moved." + group) as moved:
                offsets = self.committed(member, self.target)
                if all(position.offset >= 0 for position in offsets):
                    moved.commit(offsets=offsets, asynchronous=False)
                    moves.append((group, "moved." + group))
        self.catch_up()
        self.assertTrue(moves)
        for group, moved in moves + [(group, group) for group in groups]:
            # Compaction may remove an overwritten value from either cluster first.
            wanted = {n for n in self.remaining(self.source, group) if not config or n % 3 or n >= count}
            received = set(self.remaining(self.target, moved))
            self.assertEqual(wanted - received, set(), moved)
        self.assertLess(len(received), count / 2)

    def test_no_record_is_missed_after_ten_kills(self):
        self.survive_kills({})

    def test_no_record_of_a_compacted_topic_is_missed_after_ten_kills(self):
        self.survive_kills(COMPACTED)


if __name__ == "__main__":
    bridge.main()
