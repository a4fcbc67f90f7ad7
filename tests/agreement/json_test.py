"""Runs the JSON texts through each step and output that reads JSON. A class is one plugin or server, and a test is one reader."""

import base64
import concurrent.futures
import json
import os
import re
import resource
import uuid

import bridge
import clickhouse_server
import databases
import search_servers
import servers
import web
from json_table import DELIVERED, JSON_TEXTS, MANY_NUMBERS, MARK
from routes import file, route
from tables import Refused, Row

FIRST = 10  # every row's number has two digits, so positions do not depend on it
ROWS = [*JSON_TEXTS, MANY_NUMBERS, JSON_TEXTS[0]]
SLOW_CALLS = {"shutdown_timeout": "1m"}  # a drain waits this long for one call, which is slow for MANY_NUMBERS if unoptimised
NUMBER = r'"(?:n|\\u006e)" ?: ?(\d\d)'


def limit_memory():
    if not os.environ.get("MQB_SANITIZED"):
        resource.setrlimit(resource.RLIMIT_DATA, (512 << 20, 512 << 20))


def numbers_in(text, pattern=NUMBER):
    return [int(number) for number in re.findall(pattern, text)]


def with_member(row, member):
    """Puts one more member before the others, which moves each position."""
    result = row.result
    if isinstance(result, Refused):
        size = len(member.replace("N", str(FIRST)))
        result = Refused(re.sub(r"\d+$", lambda position: str(int(position[0]) + size), result.message))
    return Row(row.text.replace("{", "{" + member, 1), result, *row.differences)


class Case(web.Case):
    def written(self, pattern=NUMBER):
        return numbers_in((self.folder / "out").read_text(errors="replace"), pattern)

    def errors_of(self, rows, output, steps):
        """Returns the error of each dead letter by its number."""
        with open(self.folder / "in", "w") as source:
            for n, row in enumerate(rows, FIRST):
                payload = base64.b64encode(row.text.replace("N", str(n)).encode(errors="surrogateescape")).decode()
                print(json.dumps({"message_id": str(uuid.UUID(int=n)), "payload_base64": payload}), file=source)
        plan = route(file("in", format="envelope", max_message_bytes=32 << 20), output, steps=list(steps), **SLOW_CALLS)
        routes = self.write("routes.json", json.dumps({"routes": {"r": plan}}))
        running = bridge.Running(self.folder, ["run", routes, "--drain", "--state-dir", "state"], preexec_fn=limit_memory)
        self.addCleanup(running.close)
        running.state = "state"
        self.assert_ended(running)
        return {uuid.UUID(letter["source"]["message_id"]).int: letter["error"] for letter in self.dead_letters(running)}

    def assert_agrees(self, reader, *steps, output=None, stored=None, rows=ROWS):
        """`stored()` returns the numbers that have reached the output."""
        errors = self.errors_of(rows, output or file("out"), steps)
        for n, row in enumerate(rows, FIRST):
            expected = row.expected_of(reader)
            if len(row.text) > 1 << 20 and "memory" in errors.get(n, ""):
                expected = Refused()  # it may fail alone; how much of the limit is free depends on the number of threads
            with self.subTest(reader=reader, text=ascii(row.text[:40]), n=n):
                self.assertEqual(n in errors, isinstance(expected, Refused), errors.get(n))
                if n in errors:
                    self.assertIn(expected.message, errors[n])
        self.assertCountEqual([*(stored or self.written)(), *errors], range(FIRST, FIRST + len(rows)))


class Host(Case):
    def test_filter(self):
        self.assert_agrees("filter", {"filter": "n > 0"})

    def test_expression(self):
        self.assert_agrees("transform", {"transform": "{n: n, x: x}"})

    def test_mapping(self):
        self.assert_agrees("transform", {"transform": {"mapping": {"n": "$.n", "x": "$.x"}}})

    def test_schema(self):
        self.assert_agrees("transform", {"transform": {"schema": {"properties": {"n": {"type": "integer"}}}}})

    def test_template(self):
        self.assert_agrees("template", output=file("n${payload:n}"), stored=lambda: [int(one.name[1:]) for one in self.folder.glob("n??")])

    def test_aggregate(self):
        step = {"consistency": "single_writer", "key": "${payload:s}", "into": "sum", "fields": {"total": "sum(n)"}}
        self.assert_agrees("aggregate", {"aggregate": step})
        self.assertNotIn(MARK, "".join(self.lines()))

    def test_lookup(self):
        self.assert_agrees("lookup", {"lookup": {"from": {"static": "7"}, "into": "found"}})
        self.assertNotIn(MARK, "".join(self.lines()))

    def test_jsonl(self):
        self.assert_agrees("jsonl", output=file("out", format="jsonl"))
        self.assertNotIn(MARK, "".join(self.lines()))

    def test_a_byte_order_mark_can_start_each_of_several_joined_files(self):
        for form, line in (("jsonl", "[1]"), ("envelope_json", json.dumps({"message_id": str(uuid.uuid4()), "payload": [1]}))):
            self.assertEqual(self.received(file(self.write(form, f"{MARK}{line}\n" * 2), format=form)), ["[1]"] * 2)

    def test_csv(self):
        output = file("out", format="csv", csv={"columns": ["n", "s", "x"]}, on_unknown_field="warn")  # most rows lack a column
        self.assert_agrees("csv", output=output, stored=lambda: self.written(r"\n(\d\d),"))


class Cache(Case):
    def test_it_agrees_with_the_table(self):
        self.assert_agrees("cache", {"cache": {"store": "store", "key": "k", "get": {"into": "found", "default": 7}}})


class Connect(Case):
    def test_it_agrees_with_the_table(self):
        transforms = [{"type": "InsertField$Value", "static.field": "f", "static.value": "v"}]
        self.assert_agrees("connect", {"connect": {"value": "json", "transforms": transforms}})


class Copybook(Case):
    def test_it_agrees_with_the_table(self):
        layout = "01 R.\n 05 n PIC 9(2).\n 05 s PIC X(4).\n"
        self.assert_agrees("copybook", *({"copybook": {"to": to, "layout": layout}} for to in ("copybook", "json")))


class JsonSchema(Case):
    def test_it_agrees_with_the_table(self):
        self.assert_agrees("json_schema", {"json_schema": {"schema": {"required": ["n"]}}})


class LineProtocol(Case):
    def test_it_agrees_with_the_table(self):
        step = {"line_protocol": {"to": "line_protocol", "measurement": "m"}}
        self.assert_agrees("line_protocol", step, stored=lambda: self.written(r"n=(\d\d)"))


class MessagePack(Case):
    def test_it_agrees_with_the_table(self):
        self.assert_agrees("msgpack", *({"msgpack": {"to": to}} for to in ("msgpack", "json")))


class Protobuf(Case):
    def test_it_agrees_with_the_table(self):
        self.write("row.proto", 'syntax = "proto3"; message Row { int32 n = 1; string s = 2; repeated int32 x = 3; }')
        self.assert_agrees("protobuf_step", *({"protobuf": {"to": to, "schema_file": "row.proto"}} for to in ("protobuf", "json")))


class Split(Case):
    def test_it_agrees_with_the_table(self):
        self.assert_agrees("split", {"split": {"path": "items"}}, rows=[with_member(row, '"items":[{"n":N}],') for row in ROWS])


class Window(Case):
    def test_it_agrees_with_the_table(self):
        window = {"group_by": ["n"], "partitions": 1, "in_memory": True, "size": "1d", "fields": {"events": "count"}}
        self.assert_agrees("window", {"window": window})


class Xml(Case):
    def test_from_json(self):
        self.assert_agrees("xml", {"xml": {"to": "xml", "root": "r"}}, stored=lambda: self.written(r"<n>(\d\d)"))

    def test_16_mb_of_empty_elements_pass_or_fail_alone(self):
        small, document = Row("<r><n>N</n></r>", DELIVERED), "<r><n>N</n>{}</r>"
        alike = Row(document.format("<a/>" * 4_000_000), DELIVERED)
        with_text = Row(document.format("<a/>.<b/>." * 1_600_000), DELIVERED)
        rows = [small, alike, alike, with_text, small]
        self.assert_agrees("xml", {"xml": {"to": "json"}}, rows=rows, stored=lambda: self.written(r'"n":"(\d\d)'))


class Parquet(Case):
    def test_it_agrees_with_the_table(self):
        output = file("out.parquet", format="parquet", format_options={"schema": {"n": "int32", "s": "string", "x": "json"}})
        self.assert_agrees(
            "parquet", output=output, stored=lambda: numbers_in("".join(self.received(file("out.parquet", format="parquet"))))
        )


class Requests(Case):
    def assert_requests_agree(self, kind, **options):
        stub = self.stub()
        self.assert_agrees(kind, output={kind: {"url": stub.url} | options}, stored=lambda: numbers_in("".join(stub.bodies())))
        self.assertNotIn(MARK, "".join(stub.bodies()))


class Http(Requests):
    def test_it_agrees_with_the_table(self):
        self.assert_requests_agree("http", batch_format="ndjson")


class HttpBulk(Requests):
    def test_it_agrees_with_the_table(self):
        self.assert_requests_agree("http_bulk", upsert={"path": "/write"})

    def test_opensearch(self):
        server = self.enterContext(search_servers.OpenSearch.shared())
        server.call("PUT", f"/{self.name}", {"mappings": {"enabled": False}})
        self.addCleanup(server.request, "DELETE", f"/{self.name}")

        def ids():
            server.call("POST", f"/{self.name}/_refresh")
            return [int(hit["_id"]) for hit in server.call("GET", f"/{self.name}/_search?size=99&_source=false")["hits"]["hits"]]

        self.assert_agrees("opensearch", output=server.output(self.name, key="n"), stored=ids)


class SchemaRegistry(Case):
    @classmethod
    def setUpClass(cls):
        from schema_registry_test import Registry  # it needs the Avro and Protobuf clients, which the other classes do not

        cls.server = cls.enterClassContext(Registry())

    def assert_codec_agrees(self, reader, schema, kind):
        server = self.server
        server.register(self.name, schema, kind)
        encoded = file("encoded", format="envelope")
        output = encoded | {"steps": [{"schema_registry": {"url": server.url(), "subject": self.name}}]}
        source = encoded | {"steps": [{"schema_registry": {"url": server.url()}}]}
        self.assert_agrees(reader, output=output, stored=lambda: numbers_in("".join(self.received(source, **SLOW_CALLS))))

    def test_avro(self):
        numbers = {"name": "x", "type": {"type": "array", "items": "double"}, "default": []}
        fields = [{"name": "n", "type": "int"}, {"name": "s", "type": "string"}, numbers]
        self.assert_codec_agrees("avro", {"type": "record", "name": "Row", "fields": fields}, "AVRO")

    def test_json(self):
        self.assert_codec_agrees("json_schema", {"$schema": "http://json-schema.org/draft-07/schema#", "required": ["n"]}, "JSON")

    def test_protobuf(self):
        self.assert_codec_agrees(
            "protobuf", 'syntax = "proto3"; message Row { int32 n = 1; string s = 2; repeated int32 x = 3; }', "PROTOBUF"
        )


class Grpc(Case):
    def test_it_agrees_with_the_table(self):
        import grpc
        from google.protobuf import descriptor_pb2, text_format

        definition = """file { name: "row.proto" syntax: "proto3"
            message_type { name: "Row"
                field { name: "n" number: 1 type: TYPE_INT32 }
                field { name: "s" number: 2 type: TYPE_STRING }
                field { name: "x" number: 3 type: TYPE_INT32 label: LABEL_REPEATED } }
            service { name: "Rows" method { name: "Put" input_type: ".Row" output_type: ".Row" } } }"""
        (self.folder / "row.pb").write_bytes(text_format.Parse(definition, descriptor_pb2.FileDescriptorSet()).SerializeToString())
        seen = []

        def put(request, _context):
            seen.append(request[1])  # the value of the first field
            return request

        service = grpc.method_handlers_generic_handler("Rows", {"Put": grpc.unary_unary_rpc_method_handler(put)})
        server = grpc.server(concurrent.futures.ThreadPoolExecutor(1), [service])
        url = f"http://127.0.0.1:{server.add_insecure_port('127.0.0.1:0')}"
        server.start()
        self.addCleanup(server.stop, None)
        output = {"grpc": {"url": url, "descriptor_set_path": "row.pb", "service_name": "Rows", "method_name": "Put"}}
        self.assert_agrees("grpc", output=output, stored=lambda: seen)


class MongoDb(Case):
    def test_it_agrees_with_the_table(self):
        import pymongo

        server = self.enterContext(servers.MongoDb())
        collection = self.enterContext(pymongo.MongoClient(server.url())).d[self.name]
        self.assert_agrees("mongodb", output=server.output(self.name, format="raw"), stored=lambda: collection.distinct("n"))


class Amqp1(Case):
    def test_it_agrees_with_the_table(self):
        import amqp1_servers

        server = self.enterContext(amqp1_servers.Artemis.shared())
        output = server.output(self.name, body_type="map")
        source = server.input(self.name)
        self.assert_agrees("amqp1", output=output, stored=lambda: numbers_in("".join(self.received(source))))


class Tables(Case):
    def assert_table_agrees(self, reader, server, definition, output, rows=ROWS):
        server.sql(f"CREATE TABLE {self.name} {definition}")
        self.assert_agrees(reader, output=output, rows=rows, stored=lambda: [n for (n,) in server.sql(f"SELECT n FROM {self.name}")])


class ClickHouse(Tables):
    def test_it_agrees_with_the_table(self):
        server = self.enterContext(clickhouse_server.RelayedClickHouse())
        definition = "(n UInt8, s String, x Array(Float64)) ENGINE = MergeTree ORDER BY n"
        self.assert_table_agrees("clickhouse", server, definition, server.output(self.name))


class Sqlx(Tables):
    def assert_sql_agrees(self, reader, server_type, text="TEXT", rows=ROWS, **options):
        server = self.enterContext(server_type())
        self.assert_table_agrees(reader, server, f"(n INT PRIMARY KEY, s TEXT, x {text})", server.table(self.name, **options), rows)

    def test_postgres(self):
        self.assert_sql_agrees("postgres", databases.Postgres)

    def test_mariadb(self):
        self.assert_sql_agrees("mariadb", databases.MariaDb, "LONGTEXT")

    def test_sqlite(self):
        self.assert_sql_agrees("sqlite", databases.Sqlite)

    def test_query(self):
        query = f"INSERT INTO {self.name} VALUES (${{payload:n}}, ${{payload:s}}, ${{payload:x}})"
        self.assert_sql_agrees("sql_query", databases.Sqlite, insert_query=query)

    def test_debezium(self):
        rows = [with_member(row, '"op":"c","source":{},"after":{"n":N},') for row in ROWS]
        self.assert_sql_agrees("debezium", databases.Sqlite, rows=rows, key="n", format="debezium")


if __name__ == "__main__":
    bridge.main()
