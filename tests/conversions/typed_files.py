"""Formats, written and read by their usual libraries. `columns` maps names to logical types, and a row maps them to values."""

import base64
import io
import json
import re
import struct
import subprocess
import uuid

from google.protobuf import descriptor_pb2, message_factory
from type_table import NESTED, READ, json_text

from parquet_oracles import pa, pq
from schema_registry_test import DIRECT, avro, fastavro, framed, logical, record


def records_input(path, payloads):
    envelopes = [{"message_id": str(uuid.uuid4()), "payload_base64": base64.b64encode(payload).decode()} for payload in payloads]
    path.write_text("".join(json.dumps(envelope) + "\n" for envelope in envelopes))
    return {"file": {"path": str(path), "format": "envelope", "resume": False}}


class Parquet:
    name = "Parquet"
    never_null = ()

    @staticmethod
    def array(kind, values):
        if kind == "uuid":
            return pa.array([value and value.bytes for value in values], pa.uuid())
        if kind == "json":
            return pa.array([None if value is None else json_text(value) for value in values], pa.json_())
        without_alias = {
            "decimal(38,10)": pa.decimal128(38, 10),
            "timestamp": pa.timestamp("us", "UTC"),
            "[int64]": pa.list_(pa.int64()),
            '{"*": string}': pa.map_(pa.string(), pa.string()),
            "{n: int32}": pa.struct({"n": pa.int32()}),
        }
        return pa.array(values, without_alias.get(kind) or pa.type_for_alias(READ["Parquet"][kind]))

    def source(self, path, columns, rows):
        pq.write_table(pa.table({name: self.array(kind, [row[name] for row in rows]) for name, kind in columns.items()}), path)
        return {"file": {"path": str(path), "format": "parquet", "resume": False}}

    def output(self, path):
        return {"file": {"path": str(path), "format": "parquet"}}

    def read(self, path, _columns):
        table = pq.read_table(path)
        types = {field.name: re.sub(r"element: | \('\w+'\)", "", str(field.type)) for field in table.schema}
        return types, table.to_pylist(maps_as_pydicts="strict")


def avro_schema(columns):
    compound = {
        "decimal(38,10)": logical("bytes", "decimal", precision=38, scale=10),
        "uuid": logical("string", "uuid"),
        "date": logical("int", "date"),
        "json": {"type": "string", "sqlType": "JSON", "mqb.type": "json"},
        "[int64]": {"type": "array", "items": "long"},
        '{"*": string}': {"type": "map", "values": "string"},
        "{n: int32}": record("Inner", n="int"),
    }
    times = {kind: logical("long", name) for kind, name in READ["Avro"].items() if name.endswith("micros")}
    schemas = READ["Avro"] | compound | times
    return record("Row", **{name: ["null", schemas[kind]] for name, kind in columns.items()})


def avro_row(columns, row):
    return row | {name: json_text(row[name]) for name, kind in columns.items() if kind == "json" and row[name] is not None}


def avro_name(schema):
    if isinstance(schema, str):
        return schema
    if isinstance(schema, list):
        (branch,) = (branch for branch in schema if branch != "null")
        return avro_name(branch)
    if schema.get("logicalType") == "decimal":
        return f"decimal({schema['precision']},{schema['scale']})"
    inner = schema["fields"][0]["type"] if "fields" in schema else schema.get("items") or schema.get("values")
    return f"{schema['type']}<{avro_name(inner)}>" if inner else schema.get("logicalType", schema["type"])


def avro_types(schema):
    return {field["name"]: avro_name(field["type"]) for field in schema["fields"]}


class AvroFile:
    name = "Avro"
    never_null = ()

    def source(self, path, columns, rows):
        with path.open("wb") as stream:
            fastavro.writer(stream, avro_schema(columns), [avro_row(columns, row) for row in rows])
        return {"file": {"path": str(path), "format": "avro", "resume": False}}

    def output(self, path):
        return {"file": {"path": str(path), "format": "avro"}}

    def read(self, path, _columns):
        reader = fastavro.reader(io.BytesIO(path.read_bytes()))
        return avro_types(reader.writer_schema), list(reader)


class RegisteredAvro:
    name = "Avro"
    never_null = ()

    def __init__(self, registry):
        self.registry = registry

    def source(self, path, columns, rows):
        schema = avro_schema(columns)
        schema_id = self.registry.register(path.name, schema)
        records = records_input(path, [framed(schema_id, avro(schema, avro_row(columns, row))) for row in rows])
        return records | {"steps": [{"schema_registry": {"url": self.registry.url()}}]}

    def output(self, path):
        step = {"url": self.registry.url(), "subject": path.name, "auto_register": True}
        return {"file": {"path": str(path), "format": "envelope"}, "steps": [{"schema_registry": step}]}

    def read(self, path, _columns):
        envelopes = map(json.loads, path.read_bytes().splitlines())
        records = [one["payload"].encode() if "payload" in one else base64.b64decode(one["payload_base64"]) for one in envelopes]
        (schema_id,) = {int.from_bytes(one[1:5]) for one in records}
        with DIRECT.open(f"{self.registry.url()}/schemas/ids/{schema_id}") as response:
            schema = json.loads(json.load(response)["schema"])
        return avro_types(schema), [fastavro.schemaless_reader(io.BytesIO(one[5:]), schema) for one in records]


class Protobuf:
    name = "Protobuf"
    never_null = NESTED

    def source(self, path, columns, rows):
        fields = [
            f"{'' if kind in NESTED else 'optional'} {READ[self.name][kind]} {name} = {number};"
            for number, (name, kind) in enumerate(columns.items(), 1)
        ]
        definition = path.with_suffix(".proto")
        definition.write_text(f'syntax = "proto3"; message Row {{ {" ".join(fields)} }}')
        subprocess.run(["protoc", f"-I{path.parent}", f"-o{path}", definition], check=True)
        message = message_factory.GetMessages(descriptor_pb2.FileDescriptorSet.FromString(path.read_bytes()).file)["Row"]
        records = records_input(path, [message(**row).SerializeToString() for row in rows])
        return records | {"steps": [{"protobuf": {"to": "json", "schema_file": str(definition), "record_name": "Row"}}]}


class Copybook:
    name = "Copybook"
    never_null = tuple(READ[name])

    @staticmethod
    def field(kind, value):
        if kind == "string":
            return value.encode().ljust(16)
        if kind == "decimal(38,10)":
            return bytes.fromhex(f"{value.copy_abs():040.10f}".replace(".", "") + ("d" if value < 0 else "c"))
        return struct.pack({"int16": ">h", "int32": ">i", "int64": ">q", "uint64": ">Q"}[kind], value)

    def source(self, path, columns, rows):
        layout = "01 R.\n" + "".join(f"05 {name} PIC {READ[self.name][kind]}.\n" for name, kind in columns.items())
        records = records_input(path, [b"".join(self.field(kind, row[name]) for name, kind in columns.items()) for row in rows])
        return records | {"steps": [{"copybook": {"to": "json", "layout": layout, "encoding": "utf-8"}}]}
