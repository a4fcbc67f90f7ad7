"""Imported converters and transforms beside Connect's. With MQB_RECORD=1, RealClasses renews the recording of Connect's results."""

import datetime
import json
import lzma
import os
import pathlib
import subprocess
import uuid

import bridge
import databases
import debezium
import scenarios
import servers
import web
import yaml
from routes import file
from scenarios import SCENARIOS, chain, step

HERE = pathlib.Path(__file__).parent
RECORDING = HERE / "results.json.xz"
IMPORTER = pathlib.Path(bridge.BINARY).with_name("mqbridge-connect-import")
SOURCE = {"connector.class": "io.debezium.connector.postgresql.PostgresConnector", "plugin.name": "pgoutput", "topic.prefix": "shop"}
SOURCE |= {"database.hostname": "127.0.0.1", "database.user": "mqb", "database.dbname": "postgres"}
SINK = {"connector.class": "FileStreamSink", "topics": "orders", "file": "out"}
AVRO = {f"{part}.converter": "io.confluent.connect.avro.AvroConverter" for part in ("key", "value")}
AVRO |= {f"{part}.converter.schema.registry.url": "http://127.0.0.1:8081" for part in ("key", "value")}


def comparable(result):
    """Only the order of a value's members may differ. An envelope file writes a null header as an empty one."""
    if isinstance(result, str):
        return result
    try:
        value = json.dumps(json.loads(result["value"]), sort_keys=True)
    except (TypeError, ValueError):
        value = result["value"]
    headers = {name: text or "" for name, text in result["headers"].items() if not name.startswith(("cdc.", "__debezium.", "mq_bridge."))}
    return result | {"value": value, "headers": headers}


class Case(web.Case):
    maxDiff = None

    def run_importer(self, config, *options):
        path = self.write("connector.json", json.dumps({"name": "r"} | config))
        return subprocess.run([IMPORTER, path, *options], capture_output=True, text=True, check=False)

    def imported(self, config, *options):
        done = self.run_importer(config, *options)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.write("imported.yaml", done.stdout)
        return yaml.safe_load(done.stdout)["routes"]["r"]

    def drain_imported(self, config, kafka):
        self.imported(config, "--worker", self.write("worker.properties", f"bootstrap.servers={kafka.url()}\n"))
        done = self.bridge("run", "imported.yaml", "--drain", "--state-dir", "state")
        self.assert_ended(done)

    def transform(self, steps, records, topic="${metadata:cdc.topic}"):
        messages = []
        for n, record in enumerate(records):
            time = (
                datetime.datetime.fromtimestamp(record["timestamp"] / 1000, datetime.UTC)
                .isoformat(timespec="milliseconds")
                .replace("+00:00", "Z")
            )
            metadata = record["headers"] | {"key": record["key"], "timestamp": time, "cdc.topic": record["topic"], "n": str(n)}
            if record["value"] is None:
                metadata["mqb.kafka.tombstone"] = "true"
            messages.append({"message_id": n + 1, "payload": list((record["value"] or "").encode()), "metadata": metadata})
        self.write("in", "".join(json.dumps(message) + "\n" for message in messages))
        self.write("out", "")
        route = {"input": file("in", format="envelope"), "steps": [*steps, {"metadata": {"set": {"topic": topic}}}]}
        route["output"] = file("out", format="envelope")
        running = self.host("--drain", r=json.loads(json.dumps(route).replace("$$", "$")))
        running.end()
        self.log = running.text
        self.assertIn("completed", self.log)
        results = ["dropped"] * len(records)
        self.letters = self.dead_letters(running) if running.ledgers()["r"]["dead_lettered"] else []
        for letter in self.letters:
            results[uuid.UUID(letter["source"]["message_id"]).int - 1] = "failed"
        for message in self.messages():
            headers = message["metadata"]
            key = headers.pop("key")
            results[int(headers.pop("n"))] = {
                "key": None if headers.pop("kafka.key_form", "") == "null" else key,
                "value": None if headers.pop("mqb.kafka.tombstone", False) else message["payload"],
                "topic": headers.pop("topic"),
                "timestamp": round(datetime.datetime.fromisoformat(headers.pop("timestamp")).timestamp() * 1000),
                "headers": headers,
            }
        return results


class Recorded(Case):
    def results_of(self, name, config, records):
        """Runs the imported steps between files. A sink's are changed to keep the schema, so that it is compared too."""
        route = self.imported((SINK if name.startswith("sink") else SOURCE) | config)
        steps = route["input"]["steps"]
        if not name.startswith("sink"):
            return self.transform(steps, records, route["output"]["kafka"]["topic"])
        steps[0]["connect"] |= {"value_to": "connect_json", "typed_nulls": True, "topic": "${metadata:cdc.topic}"}
        return self.transform(steps[:1], records, "${metadata:mqb.src.connect_topic}" if "route" in name else "${metadata:cdc.topic}")

    def test_each_transform_gives_the_records_of_connect(self):
        recording = json.loads(lzma.decompress(RECORDING.read_bytes()))
        for name, scenario in SCENARIOS.items():
            with self.subTest(name):
                self.assertTrue(any(isinstance(result, dict) for result in recording[name]))
                for n, (ours, theirs) in enumerate(zip(self.results_of(name, **scenario), recording[name], strict=True)):
                    with self.subTest(name, record=n):
                        self.assertEqual(comparable(ours), comparable(theirs))

    def test_what_cannot_be_honoured_is_named(self):
        for config, key in (
            (chain(step("com.example.Filter")), "t0.type"),
            (chain(step("RegexRouter", regex="(?!a).*", replacement="b")), "t0.regex"),
            (chain(step("RegexRouter", regex="[a-z&&[^b]]", replacement="b")), "t0.regex"),
            (chain(step("RegexRouter", regex="(a)", replacement="$2")), "t0.replacement"),
            (chain(step("TimestampConverter$Value", target_type="string", format="EEE")), "t0.format"),
            (chain(step("InsertHeader", header="h", value_literal="007")), "t0.value.literal"),
            (chain(step("InsertField$Value", offset_field="o")), "t0.type"),
            (chain(step("Filter", predicate="absent")), "t0.predicate"),
            (chain(step(scenarios.UNWRAP, drop_fields_header_name="h")), "t0.drop.fields.header.name"),
            (chain(step(scenarios.OUTBOX, table_fields_additional_placement="p:partition")), "t0.table.fields.additional.placement"),
            ({"key.converter": "org.apache.kafka.connect.converters.LongConverter"}, "key.converter"),
            ({"header.converter": scenarios.JSON}, "header.converter"),
            (AVRO | {"value.converter": "io.confluent.connect.protobuf.ProtobufConverter"}, "value.converter"),
        ):
            with self.subTest(config):
                done = self.run_importer(SOURCE | config)
                self.assertEqual((done.returncode, done.stdout), (2, ""))
                self.assertIn(key + ":", done.stderr)

    def test_converters_that_match_the_endpoint_add_no_step(self):
        for config in (SOURCE | chain(), SOURCE | chain() | scenarios.NO_SCHEMAS):
            self.assertNotIn("steps", self.imported(config)["input"])

    def test_avro_is_encoded_for_the_routed_topic_without_showing_the_login(self):
        config = SOURCE | chain(step(scenarios.OUTBOX)) | AVRO
        for part in ("key", "value"):
            config[f"{part}.converter.basic.auth.credentials.source"] = "USER_INFO"
            config[f"{part}.converter.basic.auth.user.info"] = "app:hunter2"
        options = {"url": "http://127.0.0.1:8081", "username": "${R_REGISTRY_USER}", "password": "${R_REGISTRY_PASSWORD}"}
        options |= {"connect_schema": True, "auto_register": True, "topic": "${metadata:mqb.src.connect_topic}", "parts": "both"}
        self.assertEqual(self.imported(config)["output"]["steps"], [{"schema_registry": options}])

    def test_a_cast_leaves_no_outdated_types(self):
        typed = {"schema": {"type": "struct", "fields": [{"field": "n", "type": "int32", "optional": True}]}, "payload": {"n": 1}}
        metadata = {"mqb.types": '{"n":"date as days"}', "cdc.encodings": '{"n":"date"}'}
        for form, payload, wanted in (("connect_json", typed, {"mqb.types": '{"n":"string"}'}), ("json", {"n": 1}, {})):
            self.write("in", json.dumps({"message_id": 1, "payload": payload, "metadata": metadata}) + "\n")
            steps = [{"connect": {"value": form, "value_to": "json", "transforms": [step("Cast$Value", spec="n:string")]}}]
            [message] = self.received(file("in", format="envelope_json") | {"steps": steps}, "envelope_json")
            self.assertEqual({name: text for name, text in message["metadata"].items() if name in metadata}, wanted)

    def test_a_failure_names_its_transform_and_a_narrow_cast_warns(self):
        steps = [{"connect": {"value": "connect_json", "value_to": "json", "transforms": [step("Cast$Value", spec="int8")]}}]
        kept, _ = self.transform(steps, [scenarios.record(None, 300, **{"cdc.exact": "{}"}), scenarios.record(None, "x")])
        self.assertEqual(kept["value"], "44")
        self.assertNotIn("cdc.exact", kept["headers"])
        self.assertIn("Cast changed a number", self.log)
        self.assertIn("Cast$Value): a string is not a valid int8", self.letters[0]["error"])

    def test_a_key_whose_order_is_uncertain_warns(self):
        to_key = step("ValueToKey", fields="a,b")
        for form, more, count in (
            ("json", [], 0),
            ("string", [], 1),
            ("json", [step("Flatten$Key")], 1),
            ("string", [step("ExtractField$Key", field="a")], 0),
        ):
            steps = [{"connect": {"value": "connect_json", "key_to": form, "transforms": [to_key, *more]}}]
            self.transform(steps, [scenarios.record(None, {"a": 1, "b": 2})] * 2)
            self.assertEqual(self.log.count("their order can differ"), count)

    def test_a_map_with_several_entries_in_a_key_warns(self):
        steps = [{"connect": {"value": "connect_json", "key_to": "json", "transforms": [step("ValueToKey", fields="m")]}}]
        for keys, entries, count in (("int32", [[1, 2]], 0), ("int32", [[2, 2], [1, 1]], 1), ("string", {"b": 1, "a": 2}, 1)):
            schema = scenarios.struct("Row", m=scenarios.TAGS | {"keys": scenarios.typed(keys)})
            self.transform(steps, [scenarios.record(schema, {"m": entries})] * 2)
            self.assertEqual(self.log.count("a key contains a map"), count)

    def test_elasticsearch_gets_named_map_entries_unless_it_ignores_the_schema(self):
        sink = chain() | {"connector.class": "ElasticsearchSinkConnector", "topics": "t", "connection.url": "http://127.0.0.1:9200"}
        inner = scenarios.typed("map", keys=scenarios.typed("int32"), values=scenarios.typed("string"))
        record = scenarios.record(scenarios.struct("Row", m=inner | {"values": inner}), {"m": [[1, [[2, "x"]]]]})
        for ignores, entries in ((False, [{"key": 1, "value": [{"key": 2, "value": "x"}]}]), (True, [[1, [[2, "x"]]]])):
            (result,) = self.transform(self.imported(sink | {"schema.ignore": ignores})["input"]["steps"], [record])
            self.assertEqual(json.loads(result["value"]), {"m": entries})

    def test_check_reports_a_wrong_transform(self):
        for transform, text in (
            ({"type": "Cast"}, "transforms[0]: type needs the suffix"),
            ({"type": "Filter", "when": {"type": "HasHeaderKey"}}, "transforms[0].when: name is required"),
            ({"type": "Filter", "negate": True}, "negate is not a supported property"),
            ({"type": "TimestampRouter"}, "set `topic`"),
        ):
            done = self.check({"static": "x", "steps": [{"connect": {"transforms": [transform]}}]}, None)
            self.assertEqual(done.returncode, 2, done.stderr)
            self.assertIn(text, done.stderr)


class RealClasses(Case):
    def test_the_recording_is_what_connect_writes(self):
        subprocess.run([servers.HERE / "install-debezium.sh"], check=True)
        results = {}
        for jars in ("plugins/postgres", "legacy"):
            chosen = {name: scenario for name, scenario in SCENARIOS.items() if name.startswith("legacy") == (jars == "legacy")}
            path = ":".join(f"{servers.CACHE}/debezium/{folder}/*" for folder in ("worker", jars))
            command = ["java", "-XX:TieredStopAtLevel=1", "-Xmx256m", "-Duser.language=en", "-Duser.country=US", "-cp", path]
            results |= json.loads(subprocess.check_output([*command, HERE / "Reference.java"], input=json.dumps(chosen).encode()))
        if os.environ.get("MQB_RECORD"):
            RECORDING.write_bytes(lzma.compress(json.dumps(results).encode()))
        recording = json.loads(lzma.decompress(RECORDING.read_bytes()))
        for name, records in results.items():
            self.assertEqual(list(map(comparable, records)), list(map(comparable, recording[name])), name)


class RealWorker(Case):
    def test_a_debezium_connector_and_its_imported_route_write_the_same_topics(self):
        kafka = self.enterContext(servers.Kafka())
        postgres = self.enterContext(databases.Postgres())
        connect = self.enterContext(debezium.Connect(kafka))
        postgres.sql(
            "CREATE TABLE orders (id int PRIMARY KEY, email text, state text DEFAULT 'new', price numeric(10,2), seen timestamp)",
            "CREATE TABLE outbox (id int PRIMARY KEY, aggregatetype text, aggregateid text, payload jsonb)",
            "INSERT INTO orders VALUES (1, 'a@example.com', NULL, 12.34, '2024-01-02 03:04:05')",
        )

        def settings(writer):
            config = chain(
                step(scenarios.OUTBOX, predicate="p", table_expand_json_payload="true"),
                step(scenarios.UNWRAP, add_fields="op,table", add_headers="op"),
                step("Cast$Value", spec="price:float64"),
                step("TimestampConverter$Value", field="seen", target_type="Timestamp", unix_precision="microseconds"),
                step("ReplaceField$Value", exclude="email"),
                step("RegexRouter", regex=".*", replacement=writer + ".$0"),
            )
            config |= scenarios.predicate("TopicNameMatches", pattern=".*outbox")
            config |= {"key.converter": scenarios.STRING, "slot.name": writer, "database.port": postgres.port}
            return SOURCE | config | {"topic.creation.default.partitions": 3, "topic.creation.default.replication.factor": 1}

        def topics(writer):
            return {name.removeprefix(writer): list(map(comparable, found)) for name, found in debezium.records(kafka, writer).items()}

        connect.add("theirs", settings("theirs"))
        connect.until(lambda: "Processing messages" in connect.log())
        self.drain_imported(settings("ours"), kafka)
        postgres.sql(
            "INSERT INTO orders (id) SELECT generate_series(2, 9)",
            "UPDATE orders SET price = -0.5 WHERE id = 2",
            "DELETE FROM orders WHERE id = 1",
            """INSERT INTO outbox VALUES (1, 'Order', '2', '{"lines": [{"n": 1}], "note": null}')""",
        )
        self.drain_imported(settings("ours"), kafka)
        connect.until(lambda: sum(map(len, topics("theirs").values())) >= 12)
        self.assertEqual(topics("ours"), topics("theirs"))

        position = step("InsertField$Value", topic_field="t", partition_field="p", offset_field="o")
        self.drain_imported(SINK | chain(position) | {"topics": "theirs.outbox.event.Order"}, kafka)
        partition = topics("theirs")[".outbox.event.Order"][0]["partition"]
        self.assertEqual(self.lines("out"), [f"Struct{{lines=[Struct{{n=1}}],t=theirs.outbox.event.Order,p={partition},o=0}}"])


if __name__ == "__main__":
    bridge.main()
