"""The protobuf middleware, with protoc and Python's protobuf at the other end."""

import json
import shutil
import subprocess

import bridge
import conversion
from conversion import Rejected
from google.protobuf import descriptor_pb2, json_format, message_factory
from routes import file

SHOP = """syntax = "proto3"; package shop; import "money.proto";
import "google/protobuf/struct.proto"; import "google/protobuf/timestamp.proto"; import "google/protobuf/wrappers.proto";
message Item { int64 id = 1; int32 stock = 2; bool in_stock = 3; }
message Order {
  uint64 id = 1; bytes raw = 2; repeated Money prices = 3; map<int64, float> rates = 4; google.protobuf.Timestamp paid_at = 5;
  optional int32 rank = 6; google.protobuf.Int64Value boxed = 7; google.protobuf.Struct extra = 8; Order parent = 9;
  optional string total = 10;
}"""
ORDER = {"id": 2**64 - 1, "raw": "AP8=", "prices": [{"cents": -(2**63)}, {"cents": 0}], "rates": {"-1": 0.5}}
ORDER |= {"paid_at": "2026-01-31T10:00:00.000000001Z", "rank": 0, "boxed": 0, "extra": {"a": None}}
SCHEMA = {"schema_file": "shop.proto", "import_paths": ["lib"], "record_name": "shop.Order"}
ITEM = SCHEMA | {"record_name": "shop.Item"}


class Protobuf(conversion.Case):
    middleware = "protobuf"

    def setUp(self):
        super().setUp()
        (self.folder / "lib").mkdir()
        self.write("lib/money.proto", 'syntax = "proto3"; package shop; message Money { sint64 cents = 1; }')
        self.write("shop.proto", SHOP)

    def types(self, **options):
        steps = [{"protobuf": {"to": "json", "source_types": True} | options}, {"transform": {"expression": "{t: meta['mqb.types']}"}}]
        self.write("in", '{"message_id":1,"payload":""}\n')
        self.drain(file("in", format="envelope") | {"steps": steps}, file("out"))
        return json.loads(self.messages()[-1]["t"])

    def test_both_directions_agree_with_python(self):
        subprocess.run(["protoc", "-I.", "-Ilib", "--include_imports", "-oshop.pb", "shop.proto"], cwd=self.folder, check=True)
        files = descriptor_pb2.FileDescriptorSet.FromString((self.folder / "shop.pb").read_bytes()).file
        record = json_format.ParseDict(ORDER, message_factory.GetMessages(files)["shop.Order"]()).SerializeToString()
        for side, schema in (("input", SCHEMA), ("output", {"schema_file": "shop.pb", "record_name": "shop.Order"})):
            self.assertEqual(json.loads(self.convert([record], side, to="json", **schema)[0]), ORDER)
            self.assert_converts([(json.dumps(ORDER), record), ('{"id":0}', b"")], side=side, to="protobuf", **schema)

    def test_an_unset_field_with_presence_is_omitted_in_every_syntax(self):
        for header, label in (('syntax = "proto2";', "optional"), ('syntax = "proto3";', "optional"), ('edition = "2023";', "")):
            with self.subTest(header):
                self.write("p.proto", f"{header} message M {{ {label} string name = 1; {label} uint64 alias = 2; repeated bool on = 3; }}")
                rows = [(b"\x10\x01", '{"alias":1,"on":[]}'), (b"\x0a\x00\x10\x00", '{"name":"","alias":0,"on":[]}')]
                self.assertEqual([json.loads(text) for text in self.convert([row[0] for row in rows], to="json", schema_file="p.proto")],
                                 [json.loads(row[1]) for row in rows])

    def test_an_unknown_enum_number_returns_from_a_string_column(self):
        self.write("state.proto", 'syntax = "proto3"; enum State { NEW = 0; } message Row { State state = 1; }')
        self.assert_converts([('{"state":"7"}', b"\x08\7")], to="protobuf", schema_file="state.proto", record_name="Row")

    def test_each_option_changes_one_thing(self):
        for options, result in (
            ({}, '{"id":7,"stock":0,"in_stock":false}'),
            ({"default_values": False}, '{"id":7}'),
            ({"proto_names": False}, '{"id":7,"stock":0,"inStock":false}'),
            ({"int64_numbers": False}, '{"id":"7","stock":0,"in_stock":false}'),
        ):
            self.assert_converts([(b"\x08\7", result)], to="json", **ITEM, **options)

    def test_bad_records_fail_alone_and_unknown_fields_are_reported(self):
        zeros = '{"id":0,"stock":0,"in_stock":false}'
        rows = [(b"\x08", Rejected("truncated")), (b"\0\0\0\0\1\0", Rejected("schema_registry")), (b"", zeros), (b"\x78\1", zeros)]
        self.assert_converts(rows, to="json", **ITEM)
        self.assertIn("omits fields that shop.Item lacks", self.log)
        self.assert_converts([('{"stock":1.5}', Rejected("/stock: expected an integer")), ("{", Rejected("JSON"))], to="protobuf", **ITEM)

    def test_check_names_the_fault_in_a_schema(self):
        self.write("bad.proto", 'syntax = "proto3";\nmessage {')
        self.write("loop.proto", 'import "loop.proto";')
        for options, text in (
            ({"import_paths": []}, "cannot find the import 'money.proto'"),
            ({"record_name": "Order"}, "it has shop.Item, shop.Order"),
            ({"schema_file": "bad.proto"}, "'bad.proto': line 2"),
            ({"schema_file": "loop.proto"}, "cycle"),
            ({"source_types": True, "default_values": False}, "as null"),
        ):
            self.assert_check_reports(2, text, to="json", **(SCHEMA | options))

    def test_messages_have_the_types_of_their_schema(self):
        types = {"id": "uint64", "raw": "binary", "prices": [{"cents": "int64"}], "rates": {"*(int64)": "float"}}
        types |= {"paid_at": "timestamp(ns)", "rank": "int32", "boxed": "int64", "extra": "json", "parent": "json", "total": "string"}
        self.assertEqual(self.types(**SCHEMA), types)
        levels = "".join(f"message M{n} {{ M{n + 1} a = 1; M{n + 1} b = 2; }}" for n in range(40))
        self.write("tree.proto", f'edition = "2023"; {levels} message M40 {{}}')
        self.assertLess(len(str(self.types(schema_file="tree.proto", record_name="M0"))), 16000)

    def test_an_encoded_value_takes_the_form_of_its_field(self):
        types = {"id": "timestamp(ms) as ms", "paid_at": "timestamp(ms) as ms", "raw": "binary as hex", "total": "decimal(9,2)"}
        self.write("in", '{"id":1000,"paid_at":1000,"raw":"00ff","total":1.50,"rates":{"1":"inf"}}\n')
        steps = [{"types": types}, {"protobuf": SCHEMA | {"to": "protobuf"}}, {"protobuf": SCHEMA | {"to": "json", "source_types": False}}]
        self.drain(file("in") | {"steps": steps}, file("out", format="envelope_json"))
        (message,) = self.messages()
        values = {"id": 1000, "raw": "AP8=", "prices": [], "rates": {"1": "Infinity"}, "paid_at": "1970-01-01T00:00:01Z", "total": "1.50"}
        self.assertEqual(message["payload"], values)
        self.assertNotIn("mqb.types", message.get("metadata", {}))

    def test_a_users_plugin_of_this_name_wins(self):
        directory = self.folder / "mqbridge/plugins"
        directory.mkdir(parents=True)
        environment = bridge.environment() | {"MQB_PLUGIN_PATH": "", "XDG_DATA_HOME": str(self.folder)}
        for name in ("libmqb_mine.so", "libmqb_protobuf.so"):
            shutil.copy(bridge.PLUGINS / "libmqb_protobuf.so", directory / name)
            description = subprocess.check_output([bridge.BINARY, "describe", "protobuf", "--json"], env=environment)
            self.assertEqual(json.loads(description)["file"], str(directory / name))
            (directory / name).unlink()


if __name__ == "__main__":
    bridge.main()
