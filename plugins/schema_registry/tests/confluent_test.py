"""The step schema_registry with Confluent's serializers and Kafka client at the other end."""

# ruff: noqa: E402
import base64
import contextlib
import decimal
import importlib
import json
import lzma
import pkgutil
import sys

import bridge
import databases
import servers
from routes import file, route

sys.path.insert(0, servers.CACHE + "/confluent/python")
sys.modules.pop("google", None)  # Debian's protobuf claims the name at startup
import confluent_kafka
import google.type
from confluent_kafka.admin import AdminClient, NewTopic
from confluent_kafka.schema_registry import SchemaRegistryClient, topic_subject_name_strategy
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.serialization import SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory

from schema_registry_test import SIMPLE, RegistryCase, record

BY_TOPIC = {"subject.name.strategy": topic_subject_name_strategy}
DERIVED = {"connect_schema": True, "auto_register": True}


class ConfluentCase(RegistryCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.kafka = cls.enterClassContext(servers.Kafka.shared())
        cls.client = SchemaRegistryClient({"url": cls.server.url()})

    def serialize(self, schema, value, part="value"):
        return AvroSerializer(self.client, json.dumps(schema), conf=BY_TOPIC)(value, SerializationContext(self.name, part))

    def deserialize(self, data):
        return AvroDeserializer(self.client, conf=BY_TOPIC)(data)

    def consume(self, topic, count):
        with contextlib.closing(confluent_kafka.Consumer({"bootstrap.servers": self.kafka.url(), "group.id": "unused"})) as consumer:
            consumer.assign([confluent_kafka.TopicPartition(topic, 0, 0)])
            return [(self.deserialize(item.key()), self.deserialize(item.value())) for item in consumer.consume(count, 120)]


class Serializers(ConfluentCase):
    def assert_protobuf(self, name, fields, **declarations):
        source = descriptor_pb2.FileDescriptorProto(name=self.name + ".proto", **declarations)
        descriptor_pool.Default().Add(source)
        kind = message_factory.GetMessageClass(descriptor_pool.Default().FindMessageTypeByName(name))
        serializer = ProtobufSerializer(kind, self.client, BY_TOPIC)
        theirs = serializer(json_format.ParseDict(fields, kind()), SerializationContext(self.name, "value"))
        self.assertEqual(list(map(json.loads, self.decode([theirs]))), [fields])
        self.assertEqual(self.encode([json.dumps(fields)], topic=self.name, record_name=name), [theirs])

    def test_a_descriptor_imports_the_known_types(self):
        modules = [module.name for module in pkgutil.iter_modules(google.type.__path__, "google.type.")]
        modules += [f"confluent_kafka.schema_registry.confluent.{name}_pb2" for name in ("meta", "type.decimal", "type.variant")]
        imports = [importlib.import_module(name).DESCRIPTOR.name for name in modules]
        fields = [
            {"name": "day", "number": 1, "type": "TYPE_MESSAGE", "type_name": ".google.type.Date"},
            {"name": "price", "number": 2, "type": "TYPE_MESSAGE", "type_name": ".confluent.type.Decimal"},
        ]
        pair = [{"name": name, "number": number, "type": "TYPE_STRING"} for number, name in enumerate(("key", "value"), 1)]
        nested = [{"name": "TagsEntry", "field": pair, "options": {"map_entry": True}}, {"name": "Line", "field": fields}]
        tags = {"name": "tags", "number": 1, "label": "LABEL_REPEATED", "type": "TYPE_MESSAGE", "type_name": ".Sale.TagsEntry"}
        sale = {"name": "Sale", "field": [tags], "nested_type": nested}
        value = {"day": {"year": 2026, "month": 1, "day": 2}, "price": {"value": "BNI=", "precision": 4, "scale": 2}}
        self.assert_protobuf("Sale.Line", value, syntax="proto3", dependency=imports, message_type=[sale])

    def test_an_edition(self):
        fields = [{"name": name, "number": number, "type": "TYPE_INT32"} for number, name in enumerate(("zero", "absent", "list"), 1)]
        fields[2] |= {"label": "LABEL_REPEATED", "options": {"features": {"repeated_field_encoding": "EXPANDED"}}}
        messages = [{"name": "Modern", "field": fields}]
        self.assert_protobuf("Modern", {"zero": 0, "list": [1, 2]}, syntax="editions", edition="EDITION_2023", message_type=messages)

    def test_bytes_have_no_length(self):
        values = [b"hello", b"\2x"]
        theirs = [self.serialize("bytes", value) for value in values]
        lines = self.decode(theirs)
        self.assertEqual([base64.b64decode(json.loads(line)) for line in lines], values)
        self.assertEqual(self.decode(theirs[1:]), lines[1:])
        self.assertEqual(self.encode(lines, topic=self.name), theirs)
        unset = {"avro_bytes_length": None}
        self.assertEqual(self.decode(theirs, **unset), lines)
        self.assertEqual(self.decode(self.encode(lines, topic=self.name, **unset), **unset), lines)
        self.assertIn("set avro_bytes_length", self.last.text)

    def test_keys_are_converted_also_of_tombstones(self):
        value = {"n": 1, "text": "a"}
        records = [({"id": 1000}, value), ({"id": 1}, value), (None, value), ({"id": 1000}, None)]
        admin = AdminClient({"bootstrap.servers": self.kafka.url()})
        admin.create_topics([NewTopic(self.name, 1)])[self.name].result()
        producer = confluent_kafka.Producer({"bootstrap.servers": self.kafka.url()})
        for key, content in records:
            producer.produce(self.name, self.serialize(SIMPLE, content), self.serialize(record("Key", id="long"), key, "key"), partition=0)
        producer.produce(self.name, None, b"plain", partition=0)
        self.assertEqual(producer.flush(120), 0)
        self.drain(self.kafka.input(self.name, group=self.name + "-raw"), file("raw", format="envelope"))
        self.last = self.drain(file("raw", format="envelope") | self.registry_step(parts="key"), file("out", format="envelope"))
        self.assertEqual([json.loads(line)["metadata"]["key"] for line in self.lines()], ['{"id":1000}', '{"id":1}', "", '{"id":1000}'])
        self.assert_errors("key: the record does not begin with a zero byte")
        target = self.kafka.output(self.name + "-copy", partitions=1) | self.registry_step(parts="both", topic=self.name)
        self.drain(self.kafka.input(self.name) | self.registry_step(parts="both"), target)
        self.assertEqual(self.consume(self.name + "-copy", 4), records)

    def test_the_records_of_debezium_survive_avro_with_their_schemas(self):
        events = []
        for name in ("postgres", "mariadb"):
            topics = json.loads(lzma.decompress((servers.HERE / f"debezium_records/{name}.json.xz").read_bytes()))
            texts = [item[part] for items in topics.values() for item in items for part in ("key", "value")]
            events += [text for text in texts if text and text.startswith('{"schema"')]
        valid = [event for event in events if '"field":"a b"' not in event]
        self.assertGreater(len(valid), 100)
        encoded = self.encode(events, subject_strategy="record_name", **DERIVED)
        self.assert_errors(*["`a b` is not a valid Avro name"] * (len(events) - len(valid)))
        for event, line in zip(valid, self.decode(encoded, connect_schema=True), strict=True):
            self.assertEqual(json.loads(line), json.loads(event))

    def test_without_auto_register_a_derived_schema_is_awaited(self):
        source = self.append(['{"n":1}', '{"payload": "x", "schema": {"type":"string"}}'])
        running = self.host(r=route(source, file("encoded", format="envelope") | self.registry_step(topic=self.name, connect_schema=True)))
        self.assertTrue(running.wait_for("does not have this schema"))
        self.server.register(self.name + "-value", '"string"')
        self.until(self.encoded)
        self.stop(running)
        self.assertEqual(list(map(self.deserialize, self.encoded())), ["x"])
        self.last = running
        self.assert_errors("`schema` and `payload`")


class Capture(ConfluentCase):
    def test_a_captured_table_is_read_by_confluent_and_applied_to_a_copy(self):
        database = self.enterContext(databases.Postgres())
        database.sql("create table t (id int primary key, price numeric(10,2), day date)", "insert into t values (1, -12.34, '2024-01-02')")
        options = {"url": database.url(), "format": "debezium", "topic_prefix": "shop", "connect_schema": True}
        source = {"postgres_cdc": options | {"slot_name": "s", "publication": "p", "create_publication": True}}
        topic = "${metadata:cdc.topic}"
        target = self.kafka.output(topic, partitions=1) | self.registry_step(topic=topic, parts="both", **DERIVED)
        self.drain(source, target)
        database.sql("alter table t add note text", "insert into t values (2, 0.5, '2024-01-03', 'new')", "delete from t where id = 1")
        self.drain(source, target)
        keys, values = zip(*self.consume("shop.public.t", 4), strict=True)
        self.assertEqual([key["id"] for key in keys], [1, 2, 1, 1])
        self.assertEqual([value and value["op"] for value in values], ["r", "c", "d", None])
        self.assertEqual(values[0]["after"], {"id": 1, "price": decimal.Decimal("-12.34"), "day": 19724})
        self.assertEqual(values[1]["after"]["note"], "new")
        self.assertEqual([self.client.get_versions(f"shop.public.t-{part}") for part in ("key", "value")], [[1], [1, 2]])
        database.sql("create table replica (like t including all)")
        sink = {"sqlx": {"url": database.url(), "table": "replica", "columns": "auto", "mirror": True, "format": "debezium"}}
        self.drain(self.kafka.input("shop.public.t") | self.registry_step(parts="both", connect_schema=True), sink)
        self.assertEqual(database.sql("select * from replica"), database.sql("select * from t"))


if __name__ == "__main__":
    bridge.main()
