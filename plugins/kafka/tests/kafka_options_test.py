"""The options of kafka, their defaults, and its record keys."""

import contextlib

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
            ("output", {"key": ""}, {"key": ""}),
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
        self.assertTrue(running.wait_for('"create_topic" does not exist, and create is false'), running.text)

    def test_a_key_that_names_no_metadata_is_reported_and_counted(self):
        source = self.source_of('{"id":1}', '{"id":1}')
        target = self.endpoint(key_metadata="id", on_missing_key="message_id")
        running = self.drain_file(self.write_route(source, target, require=["ordered"]))
        self.assertEqual(running.text.count("write key: id"), 1, running.text)
        self.assertEqual(running.ledgers()[self.name]["counts"]["keys_missing"], 2)
        self.assertEqual([len(record.key()) for record in self.records(2)], [16, 16])

    def test_a_key_is_a_field_or_null(self):
        self.drain_file(self.write_route(self.source_of('{"id":1}', "{}"), self.endpoint(key="id", compression="zstd")))
        self.assertEqual([(record.key(), record.headers()) for record in self.records(2)], [(b"1", None), (None, None)])

    def test_a_missing_key_can_fail_its_message(self):
        running = self.run_file(
            self.write_route(self.source_of("{}", '{"id":1}'), self.endpoint(key="id", on_missing_key="fail")), "--drain"
        )
        running.end()
        self.assertEqual(len(self.dead_letters(running)), 1)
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


if __name__ == "__main__":
    bridge.main()
