"""A grpcio server for a service that the bridge knows only from descriptors."""

import concurrent.futures
import functools
import json
import pathlib
import subprocess
import tempfile

import grpc
import web
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

SOURCES = {
    "money.proto": 'syntax = "proto2"; package shop; message Money { required sint64 cents = 1; repeated int32 parts = 2; }',
    "shop.proto": """syntax = "proto3"; package shop; import "money.proto";
        import "google/protobuf/any.proto"; import "google/protobuf/duration.proto"; import "google/protobuf/field_mask.proto";
        import "google/protobuf/struct.proto"; import "google/protobuf/timestamp.proto"; import "google/protobuf/wrappers.proto";
        enum State { NEW = 0; PAID = 1; }
        message Order {
          int32 n = 1; string text = 2; int64 order_id = 3; uint64 u64 = 4; uint32 u32 = 5; sint32 s32 = 6; fixed32 f32 = 7;
          fixed64 f64 = 8; sfixed32 sf32 = 9; sfixed64 sf64 = 10; float weight = 11; double rate = 12; bool flag = 13; bytes raw = 14;
          State state = 15; repeated int32 counts = 16; repeated Order children = 17; map<int32, string> names = 18; Money price = 19;
          oneof payer { string person = 20; string company = 21; }
          optional int32 rank = 22; google.protobuf.Timestamp at = 23; google.protobuf.Duration took = 24;
          google.protobuf.Struct extra = 25; google.protobuf.Any any = 26; google.protobuf.FieldMask mask = 27;
          google.protobuf.Int64Value boxed = 28; map<bool, Money> choices = 29; string alias = 30 [json_name = "other"];
        }
        service Orders {
          rpc Put(Order) returns (Order); rpc Load(stream Order) returns (Order); rpc Watch(Order) returns (stream Order);
        }""",
    "mirror.proto": """syntax = "proto3"; package shop;
        message ReflectionRequest { string file = 3; string symbol = 4; }
        message ReflectionResponse { message Files { repeated bytes file = 1; } Files files = 4; Files error = 7; }""",
}


def compile_sources():
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        for source, text in SOURCES.items():
            (folder / source).write_text(text)
        subprocess.run(["protoc", "--include_imports", "-oset", *SOURCES], cwd=folder, check=True)
        return (folder / "set").read_bytes()


DESCRIPTORS = compile_sources()
FILES = {file.name: file for file in descriptor_pb2.FileDescriptorSet.FromString(DESCRIPTORS).file}
POOL = descriptor_pool.DescriptorPool()
for descriptor in FILES.values():
    POOL.Add(descriptor)


@functools.cache
def message_type(name):
    return message_factory.MessageFactory(POOL).GetPrototype(POOL.FindMessageTypeByName("shop." + name))


Order = message_type("Order")


def orders(count):
    return [json.dumps({"n": n + 1}, separators=",:") for n in range(count)]


def serialize(message):
    return message if isinstance(message, bytes) else message.SerializeToString()


def reflect(requests, _context):
    """Sends no import that the client has not asked for."""
    for request in requests:
        file = FILES.get("shop.proto" if request.symbol == "shop.Orders" else request.file)
        yield message_type("ReflectionResponse")(**({"files": {"file": [serialize(file)]}} if file else {"error": {}}))


class Case(web.Case):
    def setUp(self):
        super().setUp()
        (self.folder / "shop.pb").write_bytes(DESCRIPTORS)
        self.seen = []

    def echo(self, request, _context):
        self.seen.append(request)
        return request

    def seen_numbers(self):
        return sorted(order.n for order in self.seen)

    def serve(self, handler=None, reflection=None, credentials=None, **settings):
        kinds = {"Put": grpc.unary_unary_rpc_method_handler, "Load": grpc.stream_unary_rpc_method_handler}
        kinds["Watch"] = grpc.unary_stream_rpc_method_handler
        services = {"shop.Orders": {name: kind(handler or self.echo, Order.FromString, serialize) for name, kind in kinds.items()}}
        if reflection:
            method = grpc.stream_stream_rpc_method_handler(reflect, message_type("ReflectionRequest").FromString, serialize)
            services[f"grpc.reflection.{reflection}.ServerReflection"] = {"ServerReflectionInfo": method}
        handlers = [grpc.method_handlers_generic_handler(*service) for service in services.items()]
        server = grpc.server(concurrent.futures.ThreadPoolExecutor(4), handlers, **settings)
        address = f"127.0.0.1:{self.port}"
        self.assertTrue(server.add_secure_port(address, credentials) if credentials else server.add_insecure_port(address))
        server.start()
        self.addCleanup(lambda: server.stop(0).wait())
        return server

    def endpoint(self, method="Put", **options):
        source = {} if {"reflection", "descriptor_set_bytes"} & set(options) else {"descriptor_set_path": "shop.pb"}
        return {"grpc": {"url": f"http://127.0.0.1:{self.port}", "service_name": "shop.Orders", "method_name": method} | source | options}

    def errors(self, running):
        return [letter["error"] for letter in sorted(self.dead_letters(running), key=lambda letter: letter["id"])]
