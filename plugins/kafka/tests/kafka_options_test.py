"""The options of kafka, their defaults, and its record keys."""

import contextlib
import datetime
import time

import bridge
import confluent_kafka
import option_routes
import resolving
import servers
from confluent_kafka import admin

SERVER = {"url": "localhost:9092"}
TOPIC = SERVER | {"topic": "t"}
LOGIN = {"username": "ada", "password": "sesame"}


class Surface(option_routes.Case):
    def test_names_and_defaults(self):
        cases = [
            ("input", {}, {"group": self.name, "plain_headers": True}),
            ("input", {"url": ["localhost:1", "localhost:2"], "group": "g"}, {"url": "localhost:1,localhost:2", "group": "g"}),
            ("input", {"group_id": "g"}, {"group": "g"}),
            ("input", {"resume": True, "group": None}, {"group": self.name}),
            ("input", {"resume": False}, {"group": None}),
            ("input", {"resume": False, "group": "g"}, "remove one of them"),
            ("input", LOGIN | {"sasl_mechanism": "SCRAM-SHA-512"}, {"sasl_mechanism": "SCRAM-SHA-512"}),
            ("input", LOGIN | {"sasl_mechanism": "scram"}, "must be plain, scram-sha-256 or scram-sha-512"),
            ("input", {"sasl_mechanism": "plain"}, "needs username and password"),
            ("output", {}, {"partitioner": "murmur2", "on_missing_key": "no_key", "plain_headers": True}),
            ("output", {"key": "user.id"}, {"key": "${payload:user.id}"}),
            ("output", {"key": ""}, {"key": "", "on_missing_key": "no_key"}),
            ("output", {"key_metadata": "id"}, {"on_missing_key": "fail"}),
            ("output", {"key": "u-${metadata:user}"}, {"key": "u-${metadata:user}"}),
            ("output", {"partition_key": "id"}, "key_metadata"),
            ("output", {"key": "id", "key_metadata": "id"}, "remove one of them"),
            ("output", {"key": "{{ id }}"}, "another tool"),
            ("output", {"key": "%{id}"}, "another tool"),
            ("output", {"compression": "zstd", "producer_options": {"compression.type": "lz4"}}, "remove one of them"),
        ]
        self.assert_cases("kafka", TOPIC, cases)
        self.assert_cases("kafka", SERVER, [("input", {}, "name the topic")])
        self.assert_reported(self.write_endpoint("output", {"kafka": TOPIC}, require=["ordered"]), "set a key")

    def test_a_dead_letter_keeps_all_metadata_and_needs_no_key(self):
        path = self.write_route(self.source_of(), require=["ordered"], dead_letters={"endpoint": {"kafka": TOPIC}})
        self.assertIn("'plain_headers': False", str(resolving.resolved(self, path)))


class Records(option_routes.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Kafka.shared())
        cls.settings = {"bootstrap.servers": cls.server.url(), "log_level": 0}

    def setUp(self):
        super().setUp()
        client = admin.AdminClient(self.settings)
        client.create_topics([admin.NewTopic(self.name, 1, 1)], operation_timeout=bridge.PATIENCE)[self.name].result()

    def endpoint(self, **options):
        return {"kafka": {"url": self.server.url(), "topic": self.name} | options}

    def produce(self, value):
        producer = confluent_kafka.Producer(self.settings)
        producer.produce(self.name, value)
        self.assertEqual(producer.flush(bridge.PATIENCE), 0)

    def records(self, count):
        with contextlib.closing(confluent_kafka.Consumer(self.settings | {"group.id": "unused", "enable.auto.commit": False})) as consumer:
            consumer.assign([confluent_kafka.TopicPartition(self.name, 0, 0)])
            return consumer.consume(count, bridge.PATIENCE)

    def test_a_missing_topic_is_reported(self):
        target = self.endpoint(topic="${payload:topic}", create=False)
        running = self.run_file(self.write_route(self.source_of('{"topic":"create_topic"}'), target))
        self.assertTrue(running.wait_for(r'topic: "\*{3}" does not exist, and create is false'), running.text)  # a value of the payload

    def test_a_key_that_names_no_metadata_is_reported_and_counted(self):
        source = self.source_of('{"id":1}', '{"id":1}')
        target = self.endpoint(key_metadata="id", on_missing_key="message_id")
        running = self.drain_file(self.write_route(source, target, require=["ordered"]))
        self.assertEqual(running.text.count("write key: id"), 1, running.text)
        self.assertEqual(running.ledgers()[self.name]["counts"]["keys_missing"], 2)
        self.assertEqual([len(record.key()) for record in self.records(2)], [16, 16])

    def test_a_key_is_a_field_or_null(self):
        target = self.endpoint(key="id", on_missing_key="no_key", compression="zstd")
        self.drain_file(self.write_route(self.source_of('{"id":1}', "{}"), target))
        self.assertEqual([(record.key(), record.headers()) for record in self.records(2)], [(b"1", None), (None, None)])

    def test_a_missing_key_fails_its_message(self):
        running = self.run_file(self.write_route(self.source_of("{}", '{"id":1}'), self.endpoint(key="id")), "--drain")
        self.assertEqual(running.end(), 3, running.text)
        (letter,) = self.dead_letters(running)
        self.assertIn("on_missing_key: no_key", letter["error"])
        self.assertEqual(self.records(1)[0].key(), b"1")

    def test_a_group_resumes_and_logs_where_it_starts(self):
        path = self.write_route(self.endpoint(start="earliest"))
        first = self.drain_file(path).text
        for value in ("before", "after"):
            self.produce(value)
            last = self.drain_file(path).text
        self.assertEqual(self.lines(), ["before", "after"])
        self.assertIn("has no saved position, so the input starts at earliest", first)
        self.assertIn("resumes at its saved position, which overrides start", last)


class Retention(option_routes.Case):
    DAY_MS = 86_400_000

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Kafka.shared())
        cls.settings = {"bootstrap.servers": cls.server.url(), "log_level": 0}
        cls.admin = admin.AdminClient(cls.settings)

    def endpoint(self, suffix, **options):
        return {"kafka": {"url": self.server.url(), "topic": self.name + suffix} | options}

    def create(self, suffix, settings, ages_in_days=()):
        """Returns the timestamps of the records."""
        name = self.name + suffix
        self.admin.create_topics([admin.NewTopic(name, 1, 1, config=settings)])[name].result(bridge.PATIENCE)
        self.until(lambda: name in self.admin.list_topics(timeout=bridge.PATIENCE).topics)
        times = [(int(time.time()) * 1000) - age * self.DAY_MS for age in ages_in_days]
        producer = confluent_kafka.Producer(self.settings | {"enable.idempotence": True})
        for timestamp in times:
            producer.produce(name, "event", "key", partition=0, timestamp=timestamp)
        self.assertEqual(producer.flush(bridge.PATIENCE), 0)
        return times

    def setting(self, suffix, name="retention.ms"):
        (result,) = self.admin.describe_configs([admin.ConfigResource("topic", self.name + suffix)]).values()
        return result.result(bridge.PATIENCE)[name].value

    def records(self, suffix, count):
        name = self.name + suffix
        partitions = self.admin.list_topics(name, timeout=bridge.PATIENCE).topics[name].partitions
        settings = self.settings | {"group.id": "unused", "enable.auto.commit": False, "fetch.wait.max.ms": 10}
        with contextlib.closing(confluent_kafka.Consumer(settings)) as consumer:
            consumer.assign([confluent_kafka.TopicPartition(name, number, 0) for number in partitions])
            return [(record.timestamp()[1], record.headers()) for record in consumer.consume(count, bridge.PATIENCE)]

    def test_a_created_topic_takes_the_retention_of_its_source_and_keeps_old_times(self):
        times = self.create("", {"retention.ms": "-1"}, [30, 1])
        self.drain_file(self.write_route(self.endpoint(""), self.endpoint("-copy")))
        self.assertEqual((self.setting("-copy"), self.records("-copy", 2)), ("-1", [(timestamp, None) for timestamp in times]))

    def test_a_check_creates_the_topic_with_the_longest_retention_of_the_sources(self):
        self.create("-day", {"retention.ms": str(self.DAY_MS)})
        self.create("-year", {"retention.ms": str(365 * self.DAY_MS)})
        self.create("-compacted", {"cleanup.policy": "compact"})
        step = {"steps": [{"dlq": {"endpoint": self.endpoint("-letters")}}]}
        routes = {
            "both": {"input": self.endpoint("", topic=f"^{self.name}-(day|year)$"), "output": self.endpoint("-both")},
            "table": {"input": self.endpoint("-compacted"), "output": self.endpoint("-table")},
            "own": {"input": self.endpoint("-year"), "output": self.endpoint("-own", topic_settings={"retention.ms": 1000})},
            "short": {"input": self.endpoint("-day"), "output": self.endpoint("-short") | step},
        }
        done = self.bridge("check", "--connect", self.write_routes(routes))
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        days = {"-both": 365, "-short": 7, "-letters": 7}
        expected = {suffix: str(count * self.DAY_MS) for suffix, count in days.items()} | {"-table": "-1", "-own": "1000"}
        self.assertEqual({suffix: self.setting(suffix) for suffix in expected}, expected)
        self.assertEqual(self.setting("-table", "cleanup.policy"), "delete")

    def test_an_output_names_the_missing_source_and_creates_its_topic_once_that_exists(self):
        running = self.run_file(self.write_route(self.endpoint(""), self.endpoint("-copy")))
        self.assertTrue(running.wait_for(f'retention.ms: the topic "{self.name}" does not exist'), running.text)
        self.create("", {"retention.ms": "-1"})
        self.until(lambda: self.name + "-copy" in self.admin.list_topics(timeout=bridge.PATIENCE).topics)
        self.assertEqual(self.setting("-copy"), "-1")

    def test_routes_that_feed_each_other_create_their_topics(self):
        self.create("", {})
        both = self.endpoint("", topic=[self.name, self.name + "-retry"])
        routes = {
            "main": {"input": both, "output": self.endpoint("-failed")},
            "retry": {"input": self.endpoint("-failed"), "output": self.endpoint("-retry")},
        }
        self.run_file(self.write_routes(routes))
        self.until(lambda: self.name + "-retry" in self.admin.list_topics(timeout=bridge.PATIENCE).topics)

    def test_a_time_that_would_expire_on_arrival_is_replaced_and_kept_in_a_header(self):
        old, recent = self.create("", {"retention.ms": "-1"}, [30, 5])
        self.create("-week", {})
        running = self.drain_file(self.write_route(self.endpoint(""), self.endpoint("-week")))
        (now, headers), kept = self.records("-week", 2)
        self.assertGreater(now, recent + 4 * self.DAY_MS)
        ((name, original),) = headers
        self.assertEqual(name, "mq_bridge.original.timestamp")
        self.assertEqual(datetime.datetime.fromisoformat(original.decode()).timestamp() * 1000, old)
        self.assertEqual((kept, running.ledgers()[self.name]["counts"]), ((recent, None), {"timestamps_replaced": 1}))
        self.assertEqual(self.setting("-week"), str(7 * self.DAY_MS))

    def test_at_least_once_reports_the_limits_of_an_existing_topic(self):
        self.create("", {"retention.ms": "60000", "retention.bytes": "1000000"})
        for source, target in ((self.endpoint(""), option_routes.LINES), (self.source_of(), self.endpoint(""))):
            done = self.bridge("check", "--connect", self.write_route(source, target, require=["at_least_once"]))
            self.assertRegex(done.stdout + done.stderr, "(?s)retention.bytes=1000000.*retention.ms=60000")

    def test_a_check_and_a_peek_leave_a_static_member_and_its_transactions_alone(self):
        self.create("", {}, [0])
        source = self.endpoint("", consumer_options={"group.instance.id": "one"}, transactional_id=self.name)
        path = self.write_route(source, self.endpoint("-copy"), require=["exactly_once"])
        running = self.run_file(path)
        self.assertTrue(running.wait_for("partitions assigned"))
        self.assertEqual(self.bridge("check", "--connect", path).returncode, 0)
        self.assertEqual(self.bridge("peek", f"kafka://{self.server.url()}?topic={self.name}&group={self.name}").stdout, "event\n")
        producer = confluent_kafka.Producer(self.settings)
        producer.produce(self.name, "later")
        self.assertEqual(producer.flush(bridge.PATIENCE), 0)
        self.assertEqual(len(self.records("-copy", 2)), 2)
        self.stop(running)
        self.assertEqual(running.text.count("partitions assigned"), 1, running.text)
        self.assertNotIn("transactions_aborted", running.ledgers()[self.name].get("counts", {}))


if __name__ == "__main__":
    bridge.main()
