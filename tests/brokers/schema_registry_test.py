"""The schema_registry step against Apicurio Registry, with fastavro and Python's protobuf as the other side."""

import base64
import datetime as dt
import decimal
import http.server
import io
import json
import random
import struct
import subprocess
import sys
import threading
import time
import urllib.request
import uuid

from google.protobuf import any_pb2, descriptor_pb2, descriptor_pool, json_format, message_factory, wrappers_pb2

import bridge
import routes
import servers
from routes import file, route

sys.path.append(servers.CACHE + "/registry/python")
import fastavro  # noqa: E402

DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))
EPOCH = dt.datetime(1970, 1, 1, tzinfo=dt.UTC)


def record(name, **fields):
    return {"type": "record", "name": name, "fields": [{"name": key, "type": value} for key, value in fields.items()]}


def logical(base, name, /, **more):
    return {"type": base, "logicalType": name} | more


ADDRESS = record("shop.Address", city="string")
ORDER = record(
    "shop.Order",
    id="long",
    count="int",
    ratio="double",
    paid="boolean",
    note=["null", "string"],
    raw="bytes",
    state={"type": "enum", "name": "State", "symbols": ["NEW", "DONE"]},
    tags={"type": "map", "values": {"type": "array", "items": "float"}},
    price=logical("bytes", "decimal", precision=30, scale=4),
    fee=logical("fixed", "decimal", name="Fee", size=8, precision=10, scale=2),
    day=logical("int", "date"),
    clock=logical("long", "time-micros"),
    at=logical("long", "timestamp-millis"),
    local=logical("long", "local-timestamp-micros"),
    key=logical("string", "uuid"),
    parent=["null", "Order"],
)
SIMPLE = record("Simple", n="int", text="string")
PROTO = """syntax = "proto3"; package shop;
import "money.proto"; import "google/protobuf/timestamp.proto";
message First { string a = 1; }
message Order {
  map<string, int32> counts = 1;
  message Line { int64 line_id = 1; Money price = 2; repeated string tags = 3; bytes raw = 4; google.protobuf.Timestamp at = 5; }
  repeated Line lines = 2;
}"""
MONEY = 'syntax = "proto3"; package shop; message Money { sint32 cents = 1; }'


def random_order(chance, depth=0):
    moment = EPOCH + dt.timedelta(microseconds=chance.randrange(-(10**15), 4 * 10**15))
    return {
        "id": chance.choice([-(2**63), 2**63 - 1, 0, chance.randrange(10**12)]),
        "count": chance.randrange(-(2**31), 2**31),
        "ratio": chance.uniform(-1, 1) * 10 ** chance.randrange(-30, 30),
        "paid": chance.random() < 0.5,
        "note": chance.choice([None, "", 'é"\n\U0001f600']),
        "raw": chance.randbytes(chance.randrange(9)),
        "state": chance.choice(["NEW", "DONE"]),
        "tags": {f"k{n}": [0.5, -2.25][:n] for n in range(chance.randrange(4))},
        "price": decimal.Decimal(f"{chance.randrange(-(10**27), 10**27) // 10 ** chance.randrange(28)}e-4"),
        "fee": decimal.Decimal(chance.choice([-128, -129, 127, 128, 0, 10**10 - 1])).scaleb(-2),
        "day": moment.date(),
        "clock": moment.time(),
        "at": moment.replace(microsecond=moment.microsecond // 1000 * 1000),
        "local": moment.replace(tzinfo=None),
        "key": uuid.UUID(int=chance.getrandbits(128)),
        "parent": random_order(chance, depth + 1) if depth < 2 and chance.random() < 0.3 else None,
    }


def order_from_json(fields):
    readers = {
        "ratio": float,
        "raw": base64.b64decode,
        "day": dt.date.fromisoformat,
        "clock": dt.time.fromisoformat,
        "at": dt.datetime.fromisoformat,
        "local": dt.datetime.fromisoformat,
        "key": uuid.UUID,
        "parent": lambda parent: parent and order_from_json(parent),
    }
    return {name: readers.get(name, lambda same: same)(value) for name, value in fields.items()}


def framed(schema_id, body):
    return struct.pack(">bI", 0, schema_id) + body


def avro(schema, value, **named):
    fastavro.schemaless_writer(body := io.BytesIO(), fastavro.parse_schema(schema, named), value)
    return body.getvalue()


class Registry(servers.Server):
    type, script, program = "registry", "registry", "java"

    def url(self, host="127.0.0.1", port=None):
        return f"http://{host}:{port or self.port}/apis/ccompat/v6"

    def register(self, subject, schema, kind="AVRO", references=()):
        text = schema if isinstance(schema, str) else json.dumps(schema)
        body = {"schema": text, "schemaType": kind, "references": [{"name": n, "subject": s, "version": 1} for n, s in references]}
        request = urllib.request.Request(
            f"{self.url()}/subjects/{subject}/versions", json.dumps(body).encode(), {"content-type": "application/json"}
        )
        with DIRECT.open(request) as response:
            return json.load(response)["id"]


class Gateway(http.server.ThreadingHTTPServer):
    """Stands in front of the registry, checks credentials, counts requests and can be slow or down."""

    delay = 0

    def __init__(self, registry, authorization=None):
        self.paths, self.is_down, self.authorization = [], False, authorization
        gateway = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                gateway.paths.append(self.path)
                time.sleep(gateway.delay)
                if gateway.is_down or self.headers["authorization"] != gateway.authorization:
                    return self.send_error(503 if gateway.is_down else 401)
                with DIRECT.open(registry.url() + self.path) as response:
                    self.send_response(200)
                    self.end_headers()
                    return self.wfile.write(response.read())

            def log_message(self, *_):
                pass

        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, daemon=True).start()


class RegistryCase(routes.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(Registry())

    def gateway(self, authorization=None):
        gateway = self.enterContext(Gateway(self.server, authorization))
        self.addCleanup(gateway.shutdown)
        return gateway

    def registry_step(self, **options):
        return {"steps": [{"schema_registry": {"url": self.server.url()} | options}]}

    def records_file(self, payloads):
        lines = (json.dumps({"message_id": str(uuid.uuid4()), "payload": list(one), "metadata": {}}) + "\n" for one in payloads)
        return file(self.write("records", "".join(lines)), format="envelope")

    def decode(self, payloads, **options):
        self.write("out", "")
        self.last = self.drain(self.records_file(payloads) | self.registry_step(**options), file("out"))
        return self.lines()

    def encode(self, lines, **options):
        self.write("encoded", "")
        self.write("json", "".join(line + "\n" for line in lines))
        self.last = self.drain(file("json"), file("encoded", format="envelope") | self.registry_step(**options))
        return self.encoded()

    def encoded(self):
        envelopes = map(json.loads, self.lines("encoded"))
        return [base64.b64decode(one["payload_base64"]) if "payload_base64" in one else one["payload"].encode() for one in envelopes]

    def assert_errors(self, *patterns):
        errors = [letter["error"] for letter in self.dead_letters(self.last)]
        self.assertEqual(len(errors), len(patterns), errors)
        for error, pattern in zip(errors, patterns, strict=True):
            self.assertRegex(error, pattern)


class SchemaRegistry(RegistryCase):
    def test_avro_values_equal_those_of_fastavro_in_both_directions(self):
        chance, schema_id = random.Random(26), self.server.register(self.name + "-value", ORDER)
        orders = [random_order(chance) for _ in range(500)]
        lines = self.decode(framed(schema_id, avro(ORDER, one)) for one in orders)
        self.assertEqual([order_from_json(json.loads(line, parse_float=decimal.Decimal)) for line in lines], orders)
        ours = self.encode(lines, topic=self.name)
        self.assertEqual({one[:5] for one in ours}, {framed(schema_id, b"")})
        self.assertEqual([fastavro.schemaless_reader(io.BytesIO(one[5:]), ORDER) for one in ours], orders)

    def test_values_are_encoded_and_a_tombstone_passes_with_its_key(self):
        schema_id, value = self.server.register(self.name + "-value", SIMPLE), {"n": 1, "text": "a"}
        step = {"transform": {"tombstone": "deleted == true", "metadata": {"key": "n"}}}
        target = file("encoded", format="envelope") | self.registry_step(topic=self.name)
        self.send([json.dumps(value), '{"n":1,"deleted":true}'], target, steps=[step])
        self.assertEqual(self.encoded(), [framed(schema_id, avro(SIMPLE, value)), b""])
        metadata = json.loads(self.lines("encoded")[1])["metadata"]
        self.assertEqual((metadata["key"], metadata["mqb.kafka.tombstone"]), ("1", "true"))

    def test_avro_defaults_references_and_errors(self):
        self.server.register(self.name + "-address", ADDRESS)
        schema = record(
            "shop.Parcel", to="Address", note=["null", "string"], mark="bytes", price=logical("bytes", "decimal", precision=4, scale=2)
        )
        schema["fields"][2]["default"], schema["fields"][3]["default"] = "\u00ff", "\u0001"
        self.server.register(self.name, schema, references=[("shop.Address", self.name + "-address")])
        wrong = ['{"to": {"city": 1}}', "{}", '{"to": {"city": ""}, "other": 1}', '{"to": {"city": ""}, "price": 1.005}', "{", "1] [2"]
        encoded = self.encode(['{"to": {"city": "Ulm"}}', *wrong], subject=self.name)
        self.assert_errors(
            r"\$.to.city: .*not a valid string",
            r"\$.to: .*missing",
            r"\$.other: .*no such field",
            r"\$.price: .*decimal",
            *["not valid JSON"] * 2,
        )
        self.assertEqual(self.decode(encoded), ['{"to":{"city":"Ulm"},"note":null,"mark":"/w==","price":0.01}'])

    def test_a_union_prefers_the_branch_that_keeps_the_value(self):
        self.server.register(self.name, record("R", n=["float", "double", "long"]))
        lines = ['{"n":9223372036854775807}', '{"n":0.123456789012}', '{"n":"NaN"}']
        self.assertEqual(self.decode(self.encode(lines, subject=self.name)), lines)

    def convert(self, records, *steps):
        self.write("encoded", "")
        source = self.records_file(records) | {"steps": [*self.registry_step()["steps"], *steps]}
        self.drain(source, file("encoded", format="envelope") | self.registry_step(subject=self.name))
        return self.encoded()

    def test_avro_unions_keep_their_branch(self):
        events = [record("Created", id="string"), record("Cancelled", id="string")]
        schema = record("Event", e=events, v=["string", "bytes", "long", "double"])
        schema_id = self.server.register(self.name, schema)
        values = [{"e": ("Created", {"id": "1"}), "v": b"\xff\0"}, {"e": ("Cancelled", {"id": "1"}), "v": 2.0}]
        records = [framed(schema_id, avro(schema, value)) for value in values]
        self.assertEqual(self.convert(records), records)
        self.assertNotIn("schema_", (self.folder / "encoded").read_text())
        self.assertEqual(self.convert(records, {"filter": 'contains(meta["schema_registry.types"], "Cancelled")'}), records[1:])
        self.write("encoded", "")
        self.drain(self.records_file(records) | self.registry_step(), file("between", format="envelope"))
        self.drain(file("between", format="envelope"), file("encoded", format="envelope") | self.registry_step(subject=self.name))
        self.assertEqual(self.encoded(), records)
        lines = self.decode(records)
        self.assertEqual(lines, ['{"e":{"id":"1"},"v":"/wA="}', '{"e":{"id":"1"},"v":2}'])
        self.assertEqual(self.encode(lines[:1], subject=self.name), [])
        self.assert_errors('"/e" fits both Created and Cancelled')
        self.assertEqual(len(self.encode(lines, subject=self.name, ambiguous_union="first")), 2)

    def test_protobuf_has_the_json_options_and_types_of_grpc(self):
        text = 'syntax = "proto3"; message Item { uint64 item_id = 1; int32 stock = 2; }'
        body = wrappers_pb2.UInt64Value(value=2**64 - 1).SerializeToString()
        records = [framed(self.server.register(self.name, text, "PROTOBUF"), b"\0" + body)]
        lines = self.decode(records, default_values=False, proto_names=False)
        self.assertEqual(lines, ['{"itemId":18446744073709551615}'])
        self.assertEqual(self.encode(lines, subject=self.name), records)
        steps = [{"transform": {"expression": "parseJson(meta['mqb.types'])"}}]
        self.drain(self.records_file(records) | self.registry_step(source_types=True), file("types"), steps=steps)
        self.assertEqual(self.lines("types"), ['{"item_id":"uint64","stock":"int32"}'])

    def test_protobuf_records_keep_their_type_and_absent_fields(self):
        fields = "{ optional string id = 1; optional int32 n = 2; }"
        text = f'syntax = "proto2"; package shop; message Created {fields} message Cancelled {fields}'
        schema_id = self.server.register(self.name, text, "PROTOBUF")
        body = wrappers_pb2.StringValue(value="1").SerializeToString()
        records = [framed(schema_id, indexes + body) for indexes in (b"\0", b"\2\2")]
        self.assertEqual(self.convert(records), records)
        condition = f'meta["mqb.src.schema_name"] == "shop.Cancelled" and meta["mqb.src.schema_id"] == {schema_id}'
        self.assertEqual(self.convert(records, {"filter": condition}), records[1:])

    def test_a_replaced_token_is_used_without_a_reload(self):
        gateway = self.gateway("Bearer new-token")
        token = f"${{file:{self.write('token', 'old-token')}}}"
        source = self.records_file([framed(self.server.register(self.name, SIMPLE), b"\2\0")])
        definition = route(source | self.registry_step(url=gateway.url, token=token), file("out"))
        running = self.start("run", self.write("routes.json", json.dumps({"routes": {"r": definition}})), "--drain")
        self.assertTrue(running.wait_for("status 401"))
        self.write("token", "new-token")
        self.assertEqual((running.end(), self.lines()), (0, ['{"n":1,"text":""}']))

    def test_nested_any_values_are_bounded(self):
        text = 'syntax = "proto3"; import "google/protobuf/any.proto"; message Box { google.protobuf.Any any = 1; }'
        value = any_pb2.Any()
        for _ in range(2000):
            value = any_pb2.Any(type_url="type.googleapis.com/google.protobuf.Any", value=value.SerializeToString())
        field = wrappers_pb2.BytesValue(value=value.SerializeToString()).SerializeToString()
        self.assertEqual(self.decode([framed(self.server.register(self.name, text, "PROTOBUF"), b"\0" + field)]), [])
        self.assert_errors("nested deeper")

    def test_protobuf_values_equal_those_of_python_in_both_directions(self):
        self.write("order.proto", PROTO), self.write("money.proto", MONEY)
        subprocess.run(["protoc", "--include_imports", "-oset", "order.proto"], cwd=self.folder, check=True)
        pool = descriptor_pool.DescriptorPool()
        for one in descriptor_pb2.FileDescriptorSet.FromString((self.folder / "set").read_bytes()).file:
            pool.Add(one)
        self.server.register(self.name + "-money", MONEY, "PROTOBUF")
        schema_id = self.server.register(self.name, PROTO, "PROTOBUF", [("money.proto", self.name + "-money")])
        line = {"line_id": -(2**63), "price": {"cents": -5}, "tags": ["é", ""], "raw": "AP8=", "at": "2026-01-02T03:04:05.000006Z"}
        for name, indexes, fields in (
            ("First", b"\0", {"a": ""}),
            ("Order", b"\2\2", {"counts": {"x": 1}, "lines": [line]}),
            ("Order.Line", b"\4\2\0", line),
        ):
            with self.subTest(name):
                kind = message_factory.MessageFactory(pool).GetPrototype(pool.FindMessageTypeByName("shop." + name))
                message = json_format.ParseDict(fields, kind())
                lines = self.decode([framed(schema_id, indexes + message.SerializeToString())])
                self.assertEqual(list(map(json.loads, lines)), [fields])
                (ours,) = self.encode(lines, subject=self.name, record_name="shop." + name)
                self.assertEqual(ours[: 5 + len(indexes)], framed(schema_id, indexes))
                self.assertEqual(kind.FromString(ours[5 + len(indexes) :]), message)
        self.assertEqual(self.decode(framed(schema_id, body) for body in (b"\0\n\x09ab", b"\2\x10", b"\xfe\xff\xff\x7f")), [])
        self.assert_errors("truncated or is not a valid shop.First", "no message with the index 8", "truncated")
        self.assertEqual(self.encode(['{"b": 1}'], subject=self.name), [])
        self.assert_errors("not a valid shop.First")

    def test_json_schema_validates_through_references(self):
        self.server.register(
            self.name + "-n",
            {
                "$schema": "http://json-schema.org/draft-07/schema#",
                "allOf": [{"$ref": "#/definitions/n"}],
                "definitions": {"n": {"type": "integer"}},
            },
            "JSON",
        )
        schema = {"type": "object", "properties": {"n": {"$ref": "n.json"}}}
        schema_id = self.server.register(self.name, schema, "JSON", [("n.json", self.name + "-n")])
        self.assertEqual(self.encode(['{"n": 1}', '{"n": "1"}'], subject=self.name), [framed(schema_id, b'{"n": 1}')])
        self.assert_errors(r"\$.n")
        self.assertEqual(self.decode([framed(schema_id, b'{"n": 1}'), framed(schema_id, b'{"n": ')]), ['{"n": 1}'])
        self.assert_errors("not valid JSON")

    def test_each_bad_record_is_one_dead_letter(self):
        simple, nulls = (
            self.server.register(self.name, SIMPLE),
            self.server.register(self.name + "-nulls", {"type": "array", "items": "null"}),
        )
        good = framed(simple, avro(SIMPLE, {"n": 1, "text": "abc"}))
        absurd = b"\xfe" + b"\xff" * 8 + b"\x01"
        bad = [
            b"{}",
            framed(999999, b""),
            framed(2**32 - 1, b""),
            good[:-1],
            good + b"x",
            framed(simple, b"\2" + absurd),
            framed(nulls, absurd),
            framed(simple, b"\2\2\xff"),
        ]
        self.assertEqual(self.decode([good, *bad, good]), ['{"n":1,"text":"abc"}'] * 2)
        self.assert_errors(
            "zero byte",
            "id 999999: the registry does not have it",
            "id 4294967295",
            "truncated",
            "1 bytes follow",
            "invalid length",
            "claims",
            "UTF-8",
        )

    def test_subject_strategies_versions_and_registration(self):
        ids = {
            subject: self.server.register(subject, record("R", **{f"f{n}": ["null", "int"]}))
            for n, subject in enumerate(["a.R", "t-a.R", "t-value"])
        }
        newer = self.server.register("t-value", record("R", newer=["null", "int"]))
        self.write("own.avsc", json.dumps(record("R", f2=["null", "int"])))
        for options, wanted in (
            ({"subject_strategy": "record_name", "record_name": "a.R"}, ids["a.R"]),
            ({"subject_strategy": "topic_record_name", "record_name": "a.R", "topic": "t"}, ids["t-a.R"]),
            ({"topic": "t"}, newer),
            ({"topic": "t", "version": 1}, ids["t-value"]),
            ({"topic": "t", "schema_file": "own.avsc"}, ids["t-value"]),
        ):
            self.assertEqual(self.encode(["{}"], **options), [framed(wanted, b"\0")], options)
        self.write("own.avsc", json.dumps(record("Own", topic="string")))
        encoded = self.encode([json.dumps({"topic": self.name})], topic="${payload:topic}", schema_file="own.avsc", auto_register=True)
        self.assertEqual(self.encode([json.dumps({"topic": name}) for name in ("unknown", self.name)], topic="${payload:topic}"), encoded)
        self.assert_errors('subject "unknown-value": the registry does not have it')

    def test_an_output_waits_for_its_subject_and_follows_the_latest_version(self):
        target = file("out") | self.registry_step(subject=self.name, refresh="1s")
        running = self.host(r=route(self.append(["{}"]), target))
        self.assertTrue(running.wait_for("the registry does not have it"))
        for field in ("first", "second"):
            wanted = framed(self.server.register(self.name, record("R", **{field: ["null", "int"]})), b"\0")
            self.until(lambda wanted=wanted: self.append(["{}"]) and wanted in (self.folder / "out").read_bytes())
        self.stop(running)
        self.assertEqual(self.dead_letters(running), [])

    def test_a_new_version_is_looked_up_before_a_payload_is_refused(self):
        gateway = self.gateway()
        first = framed(self.server.register(self.name, record("R", id="int")), b"\2\n")
        self.write("out", "")
        running = self.host(r=route(self.append(['{"id":1}']), file("out") | self.registry_step(url=gateway.url, subject=self.name)))
        self.until(lambda: (self.folder / "out").read_bytes() == first)
        second = framed(self.server.register(self.name, record("R", id="int", note=["null", "string"])), b"\4\2\2x\n")
        gateway.is_down = True
        self.append(['{"id":2,"note":"x"}'])
        self.assertTrue(running.wait_for("status 503"))
        gateway.is_down = False
        self.until(lambda: (self.folder / "out").read_bytes() == first + second)
        self.stop(running)
        self.assertEqual(self.dead_letters(running), [])
        gateway.paths.clear()
        self.assertEqual(self.encode([json.dumps({f"f{n}": 1}) for n in range(300)], url=gateway.url, subject=self.name), [])
        self.assert_errors(*["no such field"] * 300)
        self.assertLess(sum(path.endswith("latest") for path in gateway.paths), 100)

    def test_an_unusable_schema_stops_the_route_without_a_dead_letter(self):
        schema_id = self.server.register(self.name, 'syntax = "proto3"; enum OnlyAnEnum { A = 0; }', "PROTOBUF")
        running = self.drain(self.records_file([framed(schema_id, b"\0")]) | self.registry_step(), file("out"), code=1)
        self.assertIn(f"schema id {schema_id} cannot be used: it declares no message", running.text)
        self.assertEqual(self.dead_letters(running), [])

    def test_a_registry_that_is_down_is_retried(self):
        gateway = self.gateway()
        payloads = [framed(self.server.register(self.name, SIMPLE), b"\2\0")] * 3
        gateway.is_down = True
        source = self.records_file(payloads) | self.registry_step(url=gateway.url)
        running = self.host("--drain", r=route(source, file("out") | self.registry_step(url=gateway.url, subject=self.name)))
        self.assertTrue(running.wait_for("status 503"))
        gateway.is_down = False
        self.assertEqual(running.end(), 0, running.text)
        self.assertEqual((self.folder / "out").read_bytes(), b"".join(one + b"\n" for one in payloads))

    def test_wrong_credentials_or_a_wrong_url_lose_nothing(self):
        source = self.records_file([framed(self.server.register(self.name, SIMPLE), b"\2\0")])
        for url, text in (
            (self.gateway("Bearer right").url, "check username, password or token"),
            (f"http://127.0.0.1:{self.server.port}/wrong", "check url"),
            (f"http://127.0.0.1:{servers.free_port()}", "schema id"),
        ):
            running = self.host(r=route(source | self.registry_step(url=url, token="s3cr3t-token"), file("out")))
            self.assertTrue(running.wait_for(text))
            running.process.terminate()
            running.end()
            self.assertEqual((self.dead_letters(running), self.lines()), ([], []))
            self.assertNotIn("s3cr3t", running.text)

    def test_authentication_and_the_bounded_cache(self):
        a, b = (framed(self.server.register(self.name + name, record(name, n="int")), b"\2") for name in "AB")
        for authorization, options, requests in (
            ("Bearer t0ken", {"token": "t0ken"}, 2),
            ("Basic YWRhOnB3", {"username": "ada", "password": "pw", "cache_size": 1}, 3),
        ):
            gateway = self.gateway(authorization)
            self.assertEqual(self.decode([a, a, b, b, a], url=gateway.url, **options), ['{"n":1}'] * 5)
            self.assertEqual(len(gateway.paths), requests)

    def test_a_batch_with_many_schemas_passes_a_slow_registry(self):
        records = [framed(self.server.register(f"{self.name}{n}", record(f"Slow{n}", n="int")), b"\2") for n in range(40)]
        gateway = self.gateway()
        gateway.delay = 0.3
        self.assertEqual(self.decode(records, url=gateway.url, cache_size=2), ['{"n":1}'] * 40)

    def derived(self, source):
        """For each record that the output derives a schema for: the id, the types without null, and the value."""
        self.write("encoded", "")
        self.last = self.drain(source, file("encoded", format="envelope") | self.registry_step(topic=self.name, auto_register=True))
        for data in self.encoded():
            schema_id = int.from_bytes(data[1:5])
            with DIRECT.open(f"{self.server.url()}/schemas/ids/{schema_id}") as response:
                schema = json.loads(json.load(response)["schema"])
            types = {field["name"]: field["type"][1] for field in schema["fields"]}
            yield schema_id, types, fastavro.schemaless_reader(io.BytesIO(data[5:]), schema)

    def test_decoded_types_reach_a_registered_schema(self):
        types = {"discount": "double", "price": logical("bytes", "decimal", precision=18, scale=2), "day": logical("int", "date")}
        row = {"discount": 0.0, "price": decimal.Decimal("1.50"), "day": EPOCH.date()}
        schema = record("Sale", **types | {"day": {"type": "int", "connect.name": "io.debezium.time.Date"}})
        first = framed(self.server.register(self.name + "-avro", schema), avro(schema, row | {"day": 0}))
        json_schema = {"type": "object", "properties": {"ratio": {"type": ["number", "null"]}}}
        second = framed(self.server.register(self.name + "-json", json_schema, "JSON"), b'{"ratio":1}')
        results = list(self.derived(self.records_file([first, second, first]) | self.registry_step(source_types=True)))
        self.assertEqual([result[1:] for result in results[:2]], [(types, row), ({"ratio": "double"}, {"ratio": 1})])
        self.assertEqual(results[0], results[2])
        self.assertNotIn("mqb.types", "".join(self.lines("encoded")))

    def test_inferred_versions_stay_compatible_after_a_restart(self):
        results = list(self.derived(file(self.write("in", '{"n":1}\n{"n":0.5,"note":"x"}\n{"n":9007199254740993}\n'))))
        self.assertEqual([result[1] for result in results], [{"n": "long"}, {"n": "double", "note": "string"}])
        self.assert_errors('"n" has a number .*double')
        restarted = list(self.derived(file(self.write("in", '{"n":2,"note":null}\n'))))
        self.assertEqual(restarted, [(*results[1][:2], {"n": 2, "note": None})])

    def test_only_an_incompatible_derived_schema_is_a_dead_letter(self):
        self.assertEqual(len(list(self.derived(file(self.write("in", '{"n":1}\n'))))), 1)
        url, headers = f"{self.server.url()}/config/{self.name}-value", {"content-type": "application/json"}
        DIRECT.open(urllib.request.Request(url, b'{"compatibility":"BACKWARD"}', headers, method="PUT")).close()
        # The last message is inferred as long, and must adopt the double that was registered after the subject was cached.
        messages = [(2, ""), (0.5, '{"n":"double"}'), (True, '{"n":"boolean"}'), (3, '{"note":"string"}')]
        lines = (json.dumps({"message_id": 1, "payload": json.dumps({"n": n}), "metadata": {"mqb.types": types}}) for n, types in messages)
        results = self.derived(file(self.write("in", "\n".join(lines) + "\n"), format="envelope"))
        self.assertEqual([row["n"] for _, _, row in results], [2, 0.5, 3])
        self.assert_errors("the registry refuses it")

    def test_check_names_wrong_options(self):
        for options, text in (
            ({}, "needs topic or subject"),
            ({"url": "registry:8081", "topic": "t"}, "must begin with http"),
            ({"subject_strategy": "record_name"}, "needs record_name"),
            ({"topic": "t", "auto_register": True, "schema_type": "json"}, "need schema_file"),
            ({"topic": "t", "auto_register": True, "parts": "both"}, "is not derived from types"),
            ({"topic": "t", "schema_file": "missing"}, "No such file"),
            ({"subject": "s", "parts": "both"}, "describe one part"),
            ({"topic": "t", "connect_schema": True, "version": 1}, "derives the schema"),
        ):
            done = self.check(file("in"), file("out") | self.registry_step(**options))
            self.assertEqual((done.returncode, text in done.stderr), (2, True), done.stderr)


if __name__ == "__main__":
    bridge.main()
