"""Imported Elasticsearch, S3 and MongoDB connectors on real servers. `MongoDbPeer` runs MongoDB's connector beside its routes."""

import datetime
import gzip
import json
import os
import pathlib
import subprocess
from unittest import mock

import bridge
import bson
import confluent_kafka
import databases
import debezium
import mongodb_workload as workload
import pymongo
import search_servers
import servers
from confluent_kafka.admin import AdminClient, NewTopic
from routes import Case

STRING = "org.apache.kafka.connect.storage.StringConverter"
JSON = "org.apache.kafka.connect.json.JsonConverter"
PLAIN = {"key.converter": STRING, "value.converter": JSON, "value.converter.schemas.enable": "false"}
STRINGS = {"key.converter": STRING, "value.converter": STRING}
MONGO = "com.mongodb.kafka.connect."
HANDLER = {"change.data.capture.handler": MONGO + "sink.cdc.mongodb.ChangeStreamHandler"}
PARTITIONER = "io.confluent.connect.storage.partitioner."
NEW_YEARS_EVE_MS = 1735688820000  # 2024-12-31T23:47:00Z
DECIMAL = {"type": "bytes", "name": "org.apache.kafka.connect.data.Decimal", "parameters": {"scale": "2"}}


def struct(**fields):
    """Each field is a schema and a value."""
    schemas = [schema | {"field": name, "optional": True} for name, (schema, _) in fields.items()]
    return json.dumps({"schema": {"type": "struct", "fields": schemas}, "payload": {name: value for name, (_, value) in fields.items()}})


TYPED = struct(
    _id=({"type": "int16"}, 1),
    long=({"type": "int64"}, 2),
    price=(DECIMAL, "+y4="),
    day=({"type": "int32", "name": "org.apache.kafka.connect.data.Date"}, 1),
    at=({"type": "int64", "name": "org.apache.kafka.connect.data.Timestamp"}, 1000),
    ratio=({"type": "float"}, 0.1),
    data=({"type": "bytes"}, "AP8="),
    list=({"type": "array", "items": {"type": "double"}}, [1]),
    map=({"type": "map", "keys": {"type": "string"}, "values": {"type": "int32"}}, {"a": 1}),
    nothing=({"type": "string"}, None),
    fallback=({"type": "string", "default": "x"}, None),
)


class Imported(Case):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.kafka = cls.enterClassContext(servers.Kafka.shared())

    def create(self, topic):
        admin = AdminClient({"bootstrap.servers": self.kafka.url()})
        if topic not in admin.list_topics(timeout=60).topics:
            admin.create_topics([NewTopic(topic, 1, 1, config={"retention.ms": "-1"})])[topic].result()

    def produce(self, *records, topic=None):
        self.create(topic or self.name)
        producer = confluent_kafka.Producer({"bootstrap.servers": self.kafka.url(), "enable.idempotence": True})
        for key, value in records:
            producer.produce(topic or self.name, value, key, timestamp=NEW_YEARS_EVE_MS)
        self.assertEqual(producer.flush(60), 0)

    def translate(self, settings):
        worker = self.write("worker.properties", f"bootstrap.servers={self.kafka.url()}\nkey.converter={JSON}\nvalue.converter={JSON}\n")
        connector = self.write("connector.json", json.dumps({"name": self.name} | settings))
        program = pathlib.Path(bridge.BINARY).with_name("mqbridge-connect-import")
        return subprocess.run([program, connector, "--worker", worker], capture_output=True, text=True, check=False)

    def route_file(self, settings):
        done = self.translate(settings)
        self.assertEqual(done.returncode, 0, done.stderr)
        return self.write("routes.yaml", done.stdout)

    def run_imported(self, settings, code=0):
        running = self.start("run", self.route_file(settings), "--state-dir", "state", "--drain")
        self.assert_ended(running, code)
        return running

    def assert_names_each(self, settings, unsupported):
        done = self.translate(settings | unsupported)
        self.assertEqual((done.returncode, done.stdout), (2, ""))
        for key in unsupported:
            self.assertIn(key, done.stderr)


class Elasticsearch(Imported):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.server = cls.enterClassContext(search_servers.OpenSearch.shared())

    def sink(self):
        name = "io.confluent.connect.elasticsearch.ElasticsearchSinkConnector"
        return {"connector.class": name, "connection.url": self.server.url(), "topics": self.name}

    def test_the_key_is_the_id_the_offset_is_the_version_and_a_tombstone_deletes(self):
        self.produce(("a", '{"id":1}'), ("7", '{"id":1}'), ("7", None), ("a", '{"n":2}'))
        self.run_imported(self.sink() | PLAIN | {"behavior.on.null.values": "DELETE"})
        self.assertEqual([(hit["_id"], hit["_version"], hit["_source"]) for hit in self.server.hits(self.name)], [("a", 3, {"n": 2})])

    def test_without_keys_the_id_is_the_routed_position_and_a_decimal_is_a_number(self):
        self.produce((None, struct(price=(DECIMAL, "BNI="))))
        router = {"type": "org.apache.kafka.connect.transforms.RegexRouter", "regex": "(.*)", "replacement": "_X$1"}
        settings = self.sink() | {"transforms": "r", "key.ignore": "true"} | {f"transforms.r.{key}": text for key, text in router.items()}
        self.create(self.name + "2")
        settings["topics"] += f",{self.name}2"
        self.run_imported(settings)
        self.assertEqual(self.server.documents("x" + self.name), {f"_X{self.name}+0+0": {"price": 12.34}})

    def test_an_upsert_merges_and_a_malformed_document_stops_the_route_unless_tolerated(self):
        self.produce(("a", '{"n":1}'), ("a", '{"n":"text"}'), ("a", '{"m":2}'))
        settings = self.sink() | PLAIN | {"write.method": "upsert"}
        self.assertIn("mapper_parsing", self.run_imported(settings, code=1).text)
        self.run_imported(settings | {"behavior.on.malformed.documents": "warn"})
        self.assertEqual(self.server.documents(self.name), {"a": {"n": 1, "m": 2}})

    def test_unsupported_properties_are_named(self):
        self.assert_names_each(self.sink(), {"data.stream.type": "logs", "compact.map.entries": "false", "topic.key.ignore": "a"})


class WithS3(Imported):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.server = cls.enterClassContext(databases.Minio())

    def sink(self):
        access = self.server.service_options()
        variables = {"AWS_ACCESS_KEY_ID": access["access_key"], "AWS_SECRET_ACCESS_KEY": access["secret_key"]}
        self.enterContext(mock.patch.dict(os.environ, variables, AWS_EC2_METADATA_DISABLED="true"))
        return PLAIN | {
            "connector.class": "io.confluent.connect.s3.S3SinkConnector",
            "format.class": "io.confluent.connect.s3.format.json.JsonFormat",
            "topics": self.name,
            "s3.bucket.name": "bucket",
            "s3.region": "us-east-1",
            "store.url": access["endpoint_url"],
        }

    def stored(self, root="topics"):
        """The directory, the extension and the content of each object."""
        return [(key.rpartition("/")[0], key.partition(".")[2], data) for key, data in self.server.objects(f"{root}/{self.name}").items()]


class S3(WithS3):
    def test_a_partition_becomes_one_object_in_order_also_across_a_skipped_tombstone(self):
        records = [("k", f'{{"n":{n}}}') for n in range(3000)]
        self.produce(*records[:5], ("k", None), *records[5:])
        self.run_imported(self.sink() | {"s3.compression.type": "gzip", "behavior.on.null.values": "ignore"})
        [(directory, extension, data)] = self.stored()
        self.assertEqual((directory, extension), ("partition=0", "json.gz"))
        self.assertEqual(gzip.decompress(data).decode().splitlines(), [value for _, value in records])

    def test_each_partitioner_keeps_its_directories(self):
        value = '{"at":{"ms":1704164645000,"text":"2024-01-02T23:30:00-02:00"},"country":"de","shop":null}'
        self.produce((None, value))
        by_field = {"timezone": "UTC", "timestamp.extractor": "RecordField"}
        by_record = {"timezone": "Asia/Kolkata", "timestamp.extractor": "Record"}
        cases = [
            ("Field", {"partition.field.name": "country,shop"}, "country=de/shop=null"),
            ("Hourly", by_record, "year=2025/month=01/day=01/hour=05"),
            ("Daily", by_field | {"timestamp.field": "at.ms"}, "year=2024/month=01/day=02"),
            ("Daily", by_field | {"timestamp.field": "at.text"}, "year=2024/month=01/day=03"),
            ("Daily", {"timezone": "UTC"}, r"year=\d{4}/month=\d\d/day=\d\d"),
            ("TimeBased", by_record | {"path.format": "'dt'=YYYY-MM-dd/HHmm", "partition.duration.ms": 300000}, "dt=2025-01-01/0515"),
        ]
        for index, (name, settings, wanted) in enumerate(cases):
            with self.subTest(wanted):
                root = f"{self.name}-{index}"
                self.run_imported(
                    self.sink() | settings | {"name": root, "topics.dir": root, "partitioner.class": f"{PARTITIONER}{name}Partitioner"}
                )
                [(directory, extension, data)] = self.stored(root)
                self.assertRegex(directory, f"^{wanted}$")
                self.assertEqual((extension, data.decode()), ("json", value + "\n"))

    def test_bytes_are_stored_unchanged_and_a_tombstone_stops_the_route(self):
        settings = self.sink() | {
            "format.class": "io.confluent.connect.s3.format.bytearray.ByteArrayFormat",
            "value.converter": "org.apache.kafka.connect.converters.ByteArrayConverter",
        }
        self.produce((None, b"\xff\0"))
        self.run_imported(settings)
        self.produce(("k", None))
        self.assertIn("a tombstone cannot be stored", self.run_imported(settings, code=1).text)
        self.assertEqual(self.stored(), [("partition=0", "bin", b"\xff\0\n")])

    def test_unsupported_properties_are_named(self):
        unsupported = {
            "format.class": "io.confluent.connect.s3.format.parquet.ParquetFormat",
            "path.format": "MMM",
            "store.kafka.keys": "true",
        }
        self.assert_names_each(self.sink() | {"partitioner.class": PARTITIONER + "TimeBasedPartitioner"}, unsupported)


class WithMongoDb(Imported):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.server = cls.enterClassContext(servers.MongoDbChanges())
        cls.database = cls.enterClassContext(pymongo.MongoClient(cls.server.url(), w="majority")).d
        cls.uri = f"mongodb://127.0.0.1:{cls.server.port}/?replicaSet=tests"

    def source(self, prefix):
        self.create(f"{prefix}.d.{self.name}")
        place = {"connection.uri": self.uri, "database": "d", "collection": self.name}
        return {"connector.class": MONGO + "MongoSourceConnector", "topic.prefix": prefix} | place

    def sink(self):
        return {"connector.class": MONGO + "MongoSinkConnector", "connection.uri": self.uri, "database": "d", "topics": self.name}

    def records(self, prefix):
        return debezium.records(self.kafka, prefix).get(f"{prefix}.d.{self.name}", [])


class MongoDb(WithMongoDb):
    def test_a_source_and_a_sink_copy_a_collection_through_change_events(self):
        collection, topic = self.database[self.name], f"copy.d.{self.name}"
        for step in (workload.fill, workload.change):
            step(collection)
            self.run_imported(self.source("copy") | {"startup.mode": "copy_existing"})
        self.run_imported(self.sink() | HANDLER | {"topics": topic})
        self.assertEqual(workload.contents(self.database[topic]), workload.contents(collection))

    def test_a_key_has_the_escapes_of_the_java_driver(self):
        self.database[self.name].insert_one({"_id": "é\u0915\u093f\u0e31\u02b0\uffff"})
        self.run_imported(self.source("marks") | STRINGS | {"startup.mode": "copy_existing"})
        self.assertEqual([record["key"] for record in self.records("marks")], ['{"_id": "é\u0915\\u093f\\u0e31\\u02b0\\uffff"}'])

    def test_a_compound_id_replaces_the_document_that_the_connector_stored(self):
        self.database[self.name].insert_one({"_id": {"a": 2, "z": 1}, "v": "old"})
        self.produce((None, '{"_id":{"z":1,"a":2},"v":"new"}'))
        self.run_imported(self.sink() | PLAIN)
        self.assertEqual([row["v"] for row in self.database[self.name].find()], ["new"])

    def test_a_source_without_a_position_warns_and_a_quoted_token_recovers_the_gap(self):
        settings, collection = self.source("gap") | STRINGS, self.database.create_collection(self.name)
        with collection.watch() as changes:
            collection.insert_one({"_id": 1})
            position = json.dumps({"token": json.dumps(next(changes)["_id"])})
        collection.insert_one({"_id": 2})
        self.assertIn("has no saved position", self.run_imported(settings).text)
        done = self.bridge("checkpoint", "set", self.name, self.route_file(settings), "--to", position, "--state-dir", "state")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertNotIn("has no saved position", self.run_imported(settings).text)
        self.assertEqual([record["key"] for record in self.records("gap")], ['{"_id": 2}'])

    def test_events_without_effect_are_counted_and_a_key_is_never_an_operator(self):
        self.database[self.name].insert_one({"_id": 1})
        events = [
            {"operationType": "update", "documentKey": {"_id": 2}, "updateDescription": {"updatedFields": {"a": 1}}},
            {"operationType": "drop"},
            {"operationType": "delete", "documentKey": {"_id": {"$gt": 0}}},
            {"operationType": "delete", "documentKey": {}},
        ]
        running = self.send(map(json.dumps, events), self.server.output(self.name, format="change_event"))
        self.assertEqual((self.counts(running)["changes_not_applied"], len(self.dead_letters(running))), (2, 2))
        self.assertEqual(list(self.database[self.name].find()), [{"_id": 1}])

    def test_a_schema_gives_the_bson_types_and_a_tombstone_stops_the_route(self):
        self.produce((None, TYPED), (None, None))
        self.assertIn("is a tombstone", self.run_imported(self.sink(), code=1).text)
        day, second = (datetime.datetime.fromtimestamp(seconds, datetime.UTC) for seconds in (86400, 1))
        wanted = {"_id": 1, "long": bson.Int64(2), "price": bson.Decimal128("-12.34"), "day": day, "at": second}
        wanted |= {"ratio": 0.10000000149011612, "data": b"\0\xff", "list": [1.0], "map": {"a": 1}, "nothing": None, "fallback": "x"}
        self.assertEqual(workload.contents(self.database[self.name]), [bson.encode(wanted)])

    def test_a_sink_creates_its_time_series_collection(self):
        self.produce((None, '{"at":4070908801000,"sensor":"a"}'), (None, '{"at":"2099-01-01 00:00:02","sensor":"a"}'))
        series = {"timefield": "at", "metafield": "sensor", "granularity": "Minutes", "expire.after.seconds": "3600"}
        series["timefield.auto.convert"] = "true"
        self.run_imported(self.sink() | PLAIN | {f"timeseries.{name}": value for name, value in series.items()})
        options = self.database[self.name].options()
        self.assertEqual([options["timeseries"][name] for name in ("timeField", "metaField", "granularity")], ["at", "sensor", "minutes"])
        self.assertEqual(options["expireAfterSeconds"], 3600)
        self.assertEqual(sorted(row["at"].second for row in self.database[self.name].find()), [1, 2])

    def test_a_value_that_does_not_fit_is_rejected_alone(self):
        lines = ["{}", "[", struct(n=({"type": "int32"}, 2**31)), struct(n=(DECIMAL, "f" * 24)), '{"schema":null,"payload":{"n":1}}']
        running = self.send(lines, self.server.output(self.name, format="connect"))
        [stored] = self.database[self.name].find()
        self.assertEqual((len(self.dead_letters(running)), type(stored["_id"]), stored["n"]), (4, bson.ObjectId, 1))

    def test_debeziums_connector_becomes_a_capture_in_its_format(self):
        self.database[self.name].insert_one({"_id": 1})
        name = "io.debezium.connector.mongodb.MongoDbConnector"
        place = {"mongodb.connection.string": self.uri, "collection.include.list": f"d.{self.name}"}
        self.run_imported({"connector.class": name, "topic.prefix": "events"} | place | debezium.converters(False))
        [record] = self.records("events")
        self.assertEqual((record["key"], json.loads(record["value"])["after"]), ('{"id":"1"}', '{"_id": 1}'))

    def test_unsupported_properties_are_named_and_a_password_is_hidden(self):
        self.assert_names_each(self.source("p"), {"pipeline": '[{"$project": {}}]', "output.format.value": "schema", "collection": ""})
        self.assert_names_each(self.sink(), {"document.id.strategy": "my.FullKeyStrategy"})
        converting = {"timeseries.timefield": "at", "timeseries.timefield.auto.convert": "true"}
        self.assert_names_each(self.sink() | converting, {"timeseries.timefield.auto.convert.date.format": "dd.MM.yyyy"})
        self.assertNotIn("hunter2", self.route_file(self.sink() | {"connection.uri": "mongodb://ada:hunter2@127.0.0.1"}).read_text())


class MongoDbPeer(WithMongoDb):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        subprocess.run([servers.HERE / "install-debezium.sh"], check=True)
        # This connector has no service manifest, so the worker must scan for it.
        plugins = f"plugin.path={servers.CACHE}/debezium/scanned\nplugin.discovery=only_scan\n"
        cls.connect = cls.enterClassContext(debezium.Connect(cls.kafka, plugins))

    def add(self, settings):
        self.connect.add("peer" + self.name, settings)
        self.addCleanup(self.connect.remove, "peer" + self.name)

    def compare_sources(self, settings, more_ids=()):
        collection = self.database[self.name]
        workload.fill(collection)
        started = self.connect.log().count("Started MongoDB source task")
        self.add(self.source("theirs") | settings)
        self.run_imported(self.source("ours") | settings)
        self.connect.until(lambda: self.connect.log().count("Started MongoDB source task") > started)
        self.connect.until(lambda: len(self.records("theirs")) >= len(self.records("ours")))
        collection.insert_one({"_id": 4} | workload.VALUES)
        for key in more_ids:
            collection.insert_one({"_id": key})
        workload.change(collection)
        self.run_imported(self.source("ours") | settings)
        self.connect.until(lambda: any("end" in record["key"] for record in self.records("theirs")))
        for ours, theirs in zip(self.records("ours"), self.records("theirs"), strict=True):
            self.assertEqual(ours, theirs)

    def test_the_initial_copy_and_the_events_are_equal(self):
        self.compare_sources({"startup.mode": "copy_existing"})

    def test_each_character_of_a_key_is_escaped_alike(self):
        starts = [start for start in range(0, 0x10100, 256) if not 0xD800 <= start < 0xE000]
        self.compare_sources(STRINGS, ["".join(map(chr, range(start, start + 256))) for start in starts])

    def test_simplified_documents_and_tombstones_are_equal(self):
        only = {"publish.full.document.only": "true", "publish.full.document.only.tombstone.on.delete": "true"}
        self.compare_sources(only | {"output.json.formatter": MONGO + "source.json.formatter.SimplifiedJson"})

    def test_filtered_canonical_events_with_lookups_are_equal(self):
        selection = {"pipeline": "[{'$match': {'operationType': {'$ne': 'delete'}}}]", "change.stream.full.document": "updateLookup"}
        self.compare_sources(STRINGS | selection | {"output.json.formatter": MONGO + "source.json.formatter.ExtendedJson"})

    def test_a_route_continues_at_the_connectors_offset(self):
        settings, path = self.source("moved") | STRINGS, f"/connectors/peer{self.name}"
        self.database.create_collection(self.name)
        started = self.connect.log().count("Started MongoDB source task")
        self.add(settings)
        self.connect.until(lambda: self.connect.log().count("Started MongoDB source task") > started)
        self.database[self.name].insert_one({"_id": 1})
        [entry] = self.connect.until(lambda: self.connect.request("GET", path + "/offsets")["offsets"])
        self.connect.request("PUT", path + "/stop")
        self.connect.until(lambda: not self.connect.request("GET", path + "/status")["tasks"])
        self.database[self.name].insert_one({"_id": 2})
        position = json.dumps({"token": entry["offset"]["_id"]})
        done = self.bridge("checkpoint", "set", self.name, self.route_file(settings), "--to", position, "--state-dir", "state")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.run_imported(settings)
        self.assertEqual([record["key"] for record in self.records("moved")], ['{"_id": 1}', '{"_id": 2}'])

    def compare_sinks(self, settings, *records):
        """The last record has the field `end`. Connect does not keep the order of fields without a schema."""
        ours, theirs = self.database[self.name], self.database["peer" + self.name]
        self.produce(*records)
        self.add(self.sink() | settings | {"collection": theirs.name})
        self.run_imported(self.sink() | settings)
        self.connect.until(lambda: theirs.find_one({"end": 1}))
        typed = [
            [{name: bson.encode({"v": value}) for name, value in row.items()} for row in side.find().sort("_id")] for side in (ours, theirs)
        ]
        self.assertEqual(*typed)

    def test_documents_from_schemas_are_equal(self):
        self.compare_sinks({}, (None, TYPED), (None, struct(_id=({"type": "string"}, "z"), end=({"type": "int8"}, 1))))

    def test_documents_from_plain_json_are_equal(self):
        values = ['{"_id":1,"old":1}', '{"_id":1,"a":[1,1.0,null,{"b":true}],"at":{"$date":1}}', '{"_id":2,"end":1}']
        values.insert(0, '{"_id":{"z":1,"a":{"region":1,"id":2,"day":3}},"list":[{"z":1,"a":2}]}')
        self.compare_sinks(PLAIN, *(("k", value) for value in values))

    def compare_keyed_sinks(self, strategy, overwrites):
        settings = {"document.id.strategy": f"{MONGO}sink.processor.id.strategy.{strategy}", "delete.on.null.values": "true"}
        settings["document.id.strategy.overwrite.existing"] = overwrites
        records = [(1, '{"_id":9,"n":1,"at":{"$date":1}}'), (2, "{}"), (2, None), (3, '{"end":1}')]
        self.compare_sinks(STRINGS | settings, *((json.dumps({"_id": key}), value) for key, value in records))

    def test_ids_from_a_field_of_the_key_are_equal(self):
        self.compare_keyed_sinks("ProvidedInKeyStrategy", "true")

    def test_ids_from_the_whole_key_are_equal(self):
        self.compare_keyed_sinks("FullKeyStrategy", "false")


if __name__ == "__main__":
    bridge.main()
