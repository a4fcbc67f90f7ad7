"""Imported file and IBM MQ connectors on a broker. `Peers` compares imported routes with real Connect and MirrorMaker."""

import contextlib
import json
import uuid

import confluent_kafka
from confluent_kafka import admin

import bridge
import debezium
import mirroring
import mqi
import servers
from connect_importing import BYTES, JSON, STRINGS, Case

MQ = "com.ibm.eventstreams.connect."
LINES = 'one\r\n\n"é"\n'.encode()


class Broker(Case):
    @classmethod
    def setUpClass(cls):
        cls.kafka = cls.enterClassContext(servers.Kafka.shared())

    def setUp(self):
        super().setUp()
        self.name = f"t{uuid.uuid4().hex}"
        self.client = {"bootstrap.servers": self.kafka.url()}

    def produce(self, topic, *values):
        client = admin.AdminClient(self.client)
        if topic not in client.list_topics(timeout=bridge.PATIENCE).topics:
            client.create_topics([admin.NewTopic(topic, 1, 1)])[topic].result()
        self.until(lambda: topic in client.list_topics(timeout=bridge.PATIENCE).topics)
        producer = confluent_kafka.Producer(self.client | {"max.in.flight": 1})
        producer.list_topics(topic, bridge.PATIENCE)
        for value in values:
            producer.produce(topic, value, b"key", headers={"priority": "9"})
        self.assertEqual(producer.flush(bridge.PATIENCE), 0)

    def records(self, suffix):
        found = debezium.records(self.kafka, self.name).get(f"{self.name}.{suffix}", [])
        return [(record["key"], record["value"], record["headers"]) for record in found]

    def replace(self, connector, code=0):
        self.imported({"name": self.name} | connector, self.client | STRINGS)
        self.drain_routes(code)


class Routes(Broker):
    def test_a_file_source_writes_each_line_once_without_key_or_headers(self):
        (self.folder / "in").write_bytes(LINES)
        self.replace({"connector.class": "FileStreamSource", "file": "in", "topic": f"{self.name}.a"})
        self.drain_routes()
        self.assertEqual(self.records("a"), [(None, value, {}) for value in ("one", "", '"é"')])

    def test_a_file_source_resumes_between_empty_lines(self):
        content = b""
        for addition in (b"\n\r\n", b"\na\n\n", b"b"):
            content += addition
            (self.folder / "in").write_bytes(content)
            self.replace({"connector.class": "FileStreamSource", "file": "in", "topic": f"{self.name}.a"})
        self.assertEqual([value for _, value, _ in self.records("a")], ["", "", "", "a", "", "b"])

    def test_empty_lines_are_kept_only_as_lines_without_delete(self):
        for options, text in (("format=csv", "needs `format: lines`"), ("format=lines&delete=true", "cannot be combined with `delete`")):
            done = self.bridge("transfer", f"file://{self.write('in', '')}?keep_empty_lines=true&{options}", "null:", "--drain")
            self.assertEqual(done.returncode, 2)
            self.assertIn(text, done.stderr)

    def test_a_pattern_matches_whole_topic_names(self):
        for suffix in ("1", "22-a", "1x"):
            self.produce(f"{self.name}.{suffix}", suffix)
        sink = {"name": self.name, "connector.class": "FileStreamSink", "file": "out"}
        self.imported(sink | {"topics.regex": self.name + r"\.\d{1,2}(?:[\-\.]\w)?"}, self.client | STRINGS)
        output = self.write("out", "")
        self.start("run", "routes.yaml")
        self.until(lambda: {"1", "22-a"} <= set(output.read_text().split()))
        self.produce(f"{self.name}.1", "end")
        self.until(lambda: "end" in output.read_text())
        self.assertCountEqual(output.read_text().split(), ["1", "22-a", "end"])

    def test_a_bad_record_stops_the_route_or_goes_to_the_dead_letter_topic(self):
        self.produce(self.name, "{bad", '"good"')
        sink = {"connector.class": "FileStreamSink", "file": "out", "topics": self.name, "value.converter": JSON}
        sink |= {"value.converter.schemas.enable": False, "errors.deadletterqueue.topic.name": f"{self.name}.dead"}
        self.replace(sink, code=1)
        self.assertEqual(self.records("dead"), [])
        self.replace(sink | {"errors.tolerance": "all"})
        self.assertEqual([record[:2] for record in self.records("dead")], [("key", "{bad")])
        self.assertEqual((self.folder / "out").read_text(), "good\n")

    def test_a_stop_names_the_record_and_writes_nothing_after_it(self):
        self.produce(self.name, '"first"', "{bad", '"later"')
        sink = {"name": self.name, "connector.class": "FileStreamSink", "file": "out", "topics": self.name, "value.converter": JSON}
        self.imported(sink | {"value.converter.schemas.enable": False}, self.client | STRINGS)
        output = self.write("out", "")
        running = self.start("run", "routes.yaml", "--drain")
        self.assertEqual(running.end(), 1)
        self.assertIn(f"topic {self.name}, partition 0, offset 1: ", running.text)
        self.assertNotIn("later", output.read_text())
        self.replace(sink | {"value.converter.schemas.enable": False, "errors.tolerance": "all"})
        self.assertEqual(set(output.read_text().split()), {"first", "later"})

    def test_a_stop_commits_only_written_records_and_its_advice_loses_none(self):
        numbers = [str(n) for n in range(5000)]
        self.produce(self.name, *numbers[:4321], "{bad", *numbers[4321:])
        sink = {"name": self.name, "connector.class": "FileStreamSink", "file": "out", "topics": self.name, "value.converter": JSON}
        routes = self.imported(sink | {"value.converter.schemas.enable": False}, self.client | STRINGS)
        group = {"group.id": routes[self.name]["input"]["kafka"]["group"]}
        consumer = self.enterContext(contextlib.closing(confluent_kafka.Consumer(self.client | group)))
        output = self.write("out", "")
        running = self.start("run", "routes.yaml", "--drain")
        self.assertEqual(running.end(), 1)
        [position] = consumer.committed([confluent_kafka.TopicPartition(self.name, 0)], bridge.PATIENCE)
        written = output.read_text().split()
        self.assertEqual(written, numbers[:4321][: len(written)])
        self.assertLessEqual(position.offset, len(written))
        self.assertRegex(running.text, "offset 4321: .*`on_error: dead_letter`; moving the offset can skip")
        routes[self.name]["on_error"] = "dead_letter"
        self.write("routes.yaml", json.dumps({"routes": routes}))
        self.drain_routes()
        self.assertEqual(output.read_text().split(), written + numbers[max(position.offset, 0) :])

    def test_a_stop_at_a_record_that_is_not_avro_gives_the_same_advice(self):
        self.produce(self.name, "text")
        sink = {"name": self.name, "connector.class": "FileStreamSink", "file": "out", "topics": self.name}
        sink["value.converter"] = "io.confluent.connect.avro.AvroConverter"
        sink["value.converter.schema.registry.url"] = f"http://{self.kafka.url()}"  # never asked, because the record has no schema id
        self.imported(sink, self.client | STRINGS)
        running = self.start("run", "routes.yaml", "--drain")
        self.assertEqual(running.end(), 1)
        self.assertRegex(running.text, "schema_registry: .*offset 0: .*`on_error: dead_letter`")

    def test_a_sink_reads_aborted_records_unless_told_otherwise(self):
        self.produce(self.name, "first")
        producer = confluent_kafka.Producer(self.client | {"transactional.id": self.name})
        producer.init_transactions(bridge.PATIENCE)
        producer.begin_transaction()
        producer.produce(self.name, "aborted")
        self.assertEqual(producer.flush(bridge.PATIENCE), 0)
        producer.abort_transaction(bridge.PATIENCE)
        sink = {"connector.class": "FileStreamSink", "topics": self.name}
        self.replace(sink | {"file": "all"})
        self.replace(sink | {"name": self.name + "c", "file": "committed", "consumer.override.isolation.level": "read_committed"})
        self.assertEqual([(self.folder / name).read_text() for name in ("all", "committed")], ["first\naborted\n", "first\n"])

    def queue(self):
        manager = self.enterContext(servers.QueueManager())
        manager.queue("Q")
        self.program = self.enterContext(contextlib.closing(mqi.Program()))
        return {"mq.queue.manager": "QM1", "mq.connection.name.list": manager.url(), "mq.channel.name": "APP.SVRCONN", "mq.queue": "Q"}

    def test_an_mq_source_converts_text_only_as_jms(self):
        source = self.queue() | {"connector.class": "MQSource", "topic": f"{self.name}.a"}
        source["mq.record.builder"] = MQ + "mqsource.builders.DefaultRecordBuilder"
        for settings in ({"value.converter": BYTES}, {"mq.message.body.jms": True}):
            self.program.put("Q", b"K", format=b"MQSTR", ccsid=37, correlation=b"c")
            self.replace(source | settings)
        self.assertEqual(self.records("a"), [(None, "K", {}), (None, ".", {})])

    def test_an_mq_sink_writes_text_or_bytes_without_the_headers(self):
        sink = self.queue() | {"connector.class": "MQSink", "topics": self.name, "mq.persistent": False, "mq.reply.queue": "queue:///R"}
        sink["mq.message.builder"] = MQ + "mqsink.builders.DefaultMessageBuilder"
        for settings, expected_format in (({}, b"MQSTR"), ({"value.converter": BYTES}, b"")):
            self.produce(self.name, "body")
            self.replace(sink | settings)
            message = self.program.get("Q")
            fields = [message[field] for field in ("data", "format", "persistence", "reply_to", "priority")]
            self.assertEqual(fields, [b"body", expected_format, 0, b"R", 0])
        for settings, domain in (({}, b"jms_text"), ({"value.converter": BYTES}, b"jms_bytes")):
            self.produce(self.name, "body")
            self.replace(sink | settings | {"mq.message.body.jms": True})
            self.assertIn(domain, self.program.get("Q")["data"])

    def test_an_mq_login_becomes_variables(self):
        sink = self.queue() | {"name": "mq", "connector.class": "MQSink", "topics": "t", "mq.user.name": "app", "mq.password": "sesame"}
        sink["mq.message.builder"] = MQ + "mqsink.builders.JsonMessageBuilder"
        sink["mq.ssl.cipher.suite"] = "SSL_ECDHE_RSA_WITH_AES_128_GCM_SHA256"
        endpoint = self.imported(sink)["mq"]["output"]["ibmmq"]
        tls = {"cipher_spec": "ECDHE_RSA_AES_128_GCM_SHA256", "key_repository": "${MQ_KEY_REPOSITORY}"}
        self.assertEqual((endpoint["password"], endpoint["tls"]), ("${MQ_MQ_PASSWORD}", tls))


class Peers(Broker):
    def test_the_file_connectors_write_the_same_and_the_sink_keeps_its_position(self):
        (self.folder / "in").write_bytes(LINES)
        output = self.write("out", "")
        source = {"connector.class": "FileStreamSource", "file": str(self.folder / "in"), "key.converter": JSON, "value.converter": JSON}
        source |= {"topic.creation.default.partitions": 1, "topic.creation.default.replication.factor": 1}
        sink = {"connector.class": "FileStreamSink", "file": str(output), "topics": self.name} | STRINGS
        values = ("one", None, "", "two\nlines", "last")
        self.produce(self.name, *values)
        with debezium.Connect(self.kafka) as connect:
            connect.add("source", source | {"topic": f"{self.name}.theirs"})
            connect.add(self.name, sink)
            connect.until(lambda: len(self.records("theirs")) == 3 and output.read_text().endswith("last\n"))
            connect.remove(self.name)
        written = output.read_text()
        self.replace(source | {"topic": f"{self.name}.ours"})
        self.assertEqual(self.records("ours"), self.records("theirs"))
        self.produce(self.name, *values)
        self.replace(sink)
        self.assertEqual(output.read_text(), written * 2)

    def test_an_imported_mirror_continues_after_mirrormaker(self):
        target = self.enterContext(mirroring.Cluster("b"))
        self.produce(self.name, "1", "2")
        with mirroring.MirrorMaker(self.kafka, target, self.name) as original:
            self.until(lambda: b'{"offset":1}' in target.values("mm2-offsets.a.internal"))
            self.imported((original.folder / "mm2.properties").read_text())
        self.produce(self.name, "3")
        self.drain_routes()
        copies = [(key, value, headers) for _, key, value, _, headers in target.records(f"a.{self.name}")]
        self.assertEqual(copies, [(b"key", value, [("priority", b"9")]) for value in (b"1", b"2", b"3")])


if __name__ == "__main__":
    bridge.main()
