"""The avro format, in files and behind an imported S3 sink. Apache's Python library reads the results."""

import datetime
import decimal
import io
import json

import avro.datafile
import avro.io
import bridge
import connect_sinks_test as sinks
import schema_registry_test as registry
from routes import Case, file

AVRO = {"format.class": "io.confluent.connect.s3.format.avro.AvroFormat", "value.converter.schemas.enable": "true"}


def reader(data):
    return avro.datafile.DataFileReader(io.BytesIO(data), avro.io.DatumReader())


def number(value, kind="int32"):
    return sinks.struct(n=({"type": kind}, value))


class Files(Case):
    def convert(self, lines, name="out.avro", **options):
        source = self.write("in", "".join(line + "\n" for line in lines))
        self.last = self.drain(file(source), file(name, format="avro", **options))
        return reader((self.folder / name).read_bytes())

    def test_each_codec_over_several_blocks(self):
        values = [f"{n:0100}" for n in range(2000)]
        for compression, codec in {"none": "null", "gzip": "deflate", "snappy": "snappy"}.items():
            with self.subTest(codec):
                result = self.convert([number(value, "string") for value in values], codec + ".avro", compression=compression)
                self.assertEqual(result.codec, codec)
                self.assertEqual([row["n"] for row in result], values)

    def test_another_codec_is_refused(self):
        done = self.check(file("in"), file("out.avro", format="avro", compression="lz4"))
        self.assertIn("must be none, snappy, zstd, or gzip", done.stdout + done.stderr)

    def test_rejected_records_leave_the_file_valid(self):
        result = self.convert([number("x", "int64"), number(1), '{"n":2}', number("3", "string"), number(4)])
        self.assertEqual(list(result), [{"n": 1}, {"n": 4}])
        self.assertIn("the schema has changed", self.last.text)

    def test_plain_json_is_rejected_with_the_fix(self):
        self.assertEqual(list(self.convert([number(1), '{"n":2}'])), [{"n": 1}])
        self.assertIn("set connect_schema", self.last.text)

    def test_plain_json_before_the_first_connect_record_is_rejected_too(self):
        self.assertEqual(list(self.convert(['{"n":0}', number(1), number(2)], format_options={})), [{"n": 1}, {"n": 2}])
        self.assertIn("set format_options.infer_schema", self.last.text)

    def test_a_schema_is_inferred_by_default(self):
        self.assertEqual(list(self.convert(['{"n":0}', number(1)])), [{"n": 0}])

    def test_a_new_schema_starts_a_rolling_file(self):
        self.send([number(1), number("2", "string")], file("out.avro", format="avro", rolling={"every": "1h"}))
        self.assertCountEqual([list(reader(path.read_bytes())) for path in self.folder.glob("out*.avro")], [[{"n": 1}], [{"n": "2"}]])

    def test_bytes_have_a_length_unlike_in_a_topic(self):
        self.assertEqual(list(self.convert([json.dumps({"schema": {"type": "bytes"}, "payload": "AP8="})] * 2)), [b"\0\xff"] * 2)


class S3(sinks.WithS3):
    def objects(self, root="topics"):
        return [(directory, extension, list(reader(data))) for directory, extension, data in self.stored(root)]

    def test_registered_records_keep_their_values_and_a_new_schema_starts_an_object(self):
        server = self.enterContext(registry.Registry())
        fields = {
            "id": ("long", 2**63 - 1),
            "price": ({"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}, decimal.Decimal("-12.34")),
            "at": ({"type": "long", "logicalType": "timestamp-millis"}, datetime.datetime(2024, 1, 2, tzinfo=datetime.UTC)),
            "state": ({"type": "enum", "name": "State", "symbols": ["NEW", "PAID"]}, "PAID"),
            "hash": ({"type": "fixed", "name": "Hash", "size": 2}, b"\0\xff"),
            "either": (["null", "int", "string"], "ü"),
            "note": (["null", "string"], None),
            "lines": ({"type": "array", "items": registry.record("Line", x={"type": "map", "values": "double"})}, [{"x": {"a": 0.1}}]),
        }
        wanted = []
        for version in (fields, fields | {"added": ("boolean", True)}, fields):
            schema = registry.record("shop.Order", **{name: kind for name, (kind, _) in version.items()})
            row = {name: value for name, (_, value) in version.items()}
            record = registry.framed(server.register(self.name + "-value", schema), registry.avro(schema, row))
            self.produce((None, record), ("k", None), (None, record))
            wanted.append(("partition=0", "avro", [row, row]))
        converter = {"value.converter": "io.confluent.connect.avro.AvroConverter", "value.converter.schema.registry.url": server.url()}
        settings = self.sink() | AVRO | converter | {"avro.codec": "snappy", "behavior.on.null.values": "ignore"}
        for group in ("first", "replay"):
            self.run_imported(settings | {"consumer.override.group.id": self.name + group})
            self.assertEqual(self.objects(), wanted)
        result = reader(self.stored()[0][2])
        self.assertEqual((result.codec, result.datum_reader.writers_schema.fullname), ("snappy", "shop.Order"))

    def test_partitioners_see_the_transformed_value(self):
        self.produce((None, number(sinks.NEW_YEARS_EVE_MS, "int64")))
        settings = self.sink() | AVRO | {"transforms": "t", "transforms.t.type": "org.apache.kafka.connect.transforms.InsertField$Value"}
        settings |= {"transforms.t.static.field": "shop", "transforms.t.static.value": "a:b", "partition.field.name": "shop"}
        settings |= {"timezone": "UTC", "timestamp.extractor": "RecordField", "timestamp.field": "n", "avro.codec": "deflate"}
        for name, directory in {"Field": "shop=a:b", "Hourly": "year=2024/month=12/day=31/hour=23"}.items():
            root = self.name + name
            self.run_imported(settings | {"name": root, "topics.dir": root, "partitioner.class": f"{sinks.PARTITIONER}{name}Partitioner"})
            self.assertEqual(self.objects(root), [(directory, "avro", [{"n": sinks.NEW_YEARS_EVE_MS, "shop": "a:b"}])])

    def test_unsupported_properties_are_named(self):
        unsupported = {"avro.codec": "bzip2", "enhanced.avro.schema.support": "true", "value.converter": sinks.STRING}
        self.assert_names_each(self.sink() | AVRO, unsupported)


if __name__ == "__main__":
    bridge.main()
