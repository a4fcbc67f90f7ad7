"""Tombstones, binary values and computed keys between two Kafka topics, with confluent-kafka at both ends."""

import json
import uuid

import confluent_kafka
from confluent_kafka import admin

import bridge
import servers

UPDATE = b'{"payload":{"op":"u","before":{"id":1,"n":1},"after":{"id":1,"n":2}}}'
DELETE = b'{"payload":{"op":"d","before":{"id":1,"n":2},"after":null}}'
KEY = b"\xff\0"


class Kafka(bridge.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Kafka.shared())

    def transfer(self, values, step, **options):
        """Returns the keys and values that arrive, and sets `ledger`."""
        settings = {"bootstrap.servers": self.server.url()}
        source, target = (f"t{uuid.uuid4().hex}" for _ in range(2))
        client = admin.AdminClient(settings)
        for created in client.create_topics([admin.NewTopic(name, 1, 1) for name in (source, target)]).values():
            created.result()
        self.until(lambda: {source, target} <= client.list_topics(timeout=bridge.PATIENCE).topics.keys())
        producer = confluent_kafka.Producer(settings)
        producer.list_topics(source, bridge.PATIENCE)
        for value in values:
            producer.produce(source, value, KEY)
        self.assertEqual(producer.flush(bridge.PATIENCE), 0)
        route = {"input": self.server.input(source) | {"steps": [step]}, "output": self.server.output(target, **options)}
        self.write("r.json", json.dumps({"routes": {"r": route}}))
        running = self.start("run", "r.json", "--drain")
        self.assert_ended(running)
        self.ledger = running.ledgers()["r"]
        consumer = confluent_kafka.Consumer(settings | {"group.id": "unused", "enable.auto.commit": False, "fetch.wait.max.ms": 20})
        self.addCleanup(consumer.close)
        consumer.assign([confluent_kafka.TopicPartition(target, 0, 0)])
        return [(record.key(), record.value()) for record in consumer.consume(self.ledger["delivered"], bridge.PATIENCE)]

    def test_debezium_events_are_unwrapped_and_the_tombstone_is_filtered(self):
        expression = 'merge(payload.after ?? payload.before, {__deleted: payload.op == "d"})'
        got = self.transfer([UPDATE, DELETE, None], {"transform": {"expression": expression, "on_tombstone": "filter"}})
        self.assertEqual(got, [(KEY, b'{"id":1,"n":2,"__deleted":false}'), (KEY, b'{"id":1,"n":2,"__deleted":true}')])
        self.assertEqual((self.ledger["filtered"], self.ledger["dead_lettered"]), (1, 0))

    def test_tombstones_and_bytes_are_written(self):
        key = "len($bytes) == 1 ? $bytes : 'gone'"
        options = {"expression": "$bytes", "format": "bytes", "tombstone": "len($bytes) > 1", "on_tombstone": "pass"}
        got = self.transfer([b"\xfe", b"delete", None], {"transform": options | {"metadata": {"key": key}}})
        self.assertEqual(got, [(b"\xfe", b"\xfe"), (b"gone", None), (KEY, None)])

    def test_a_text_key_that_replaces_a_binary_one_is_not_decoded(self):
        self.assertEqual(self.transfer([b"1234"], {"metadata": {"set": {"key": "${message:payload}"}}}), [(b"1234", b"1234")])

    def test_a_failed_key_expression_is_named(self):
        got = self.transfer([b'{"a":"X"}', b"{}"], {"filter": "true"}, key="${expr:lower(a)}", on_missing_key="fail")
        self.assertEqual(got, [(b"x", b'{"a":"X"}')])
        self.assertIn("${expr:lower(a)} cannot be evaluated", self.bridge("dlq", "list", "--json").stdout)


if __name__ == "__main__":
    bridge.main()
