"""Avro files and single records in both directions, with fastavro as the other side."""

import base64
import datetime as dt
import decimal
import io
import json
import random
import re
import uuid

import bridge
from routes import Case, file
from schema_registry_test import ORDER, SIMPLE, avro, fastavro, logical, order_from_json, random_order, record

CODECS = ["null", "deflate", "snappy", "zstandard", "bzip2", "xz", "lz4"]
ROWS = [{"n": n, "text": f"row {n * 7919}"} for n in range(300)]


def container(schema, rows, **options):
    fastavro.writer(data := io.BytesIO(), schema, rows, **options)
    return data.getvalue()


def typed_lines(messages):
    """Envelopes for pairs of a value and its types, which may be None."""
    envelopes = (
        {"message_id": n, "payload": json.dumps(value), "metadata": {"mqb.types": json.dumps(types)} if types else {}}
        for n, (value, types) in enumerate(messages, 1)
    )
    return "".join(json.dumps(envelope) + "\n" for envelope in envelopes)


class AvroCase(Case):
    def errors(self):
        return [letter["error"] for letter in self.dead_letters(self.last)]

    def read(self, data, code=0, **options):
        (self.folder / "in.avro").write_bytes(data)
        self.write("out", "")
        self.last = self.drain(file("in.avro", format="avro", **options), file("out"), code)
        return [json.loads(line, parse_float=decimal.Decimal) for line in self.lines()]

    def stored(self, name="out.avro"):
        """The types of the fields, and the records."""
        reader = fastavro.reader(io.BytesIO((self.folder / name).read_bytes()))
        return {field["name"]: field["type"] for field in json.loads(reader.metadata["avro.schema"])["fields"]}, list(reader)

    def store(self, messages, name="out.avro", **options):
        self.last = self.drain(file(self.write("in", typed_lines(messages)), format="envelope"), file(name, format="avro", **options))

    def transfer(self, source, target):
        done = self.bridge("transfer", source, target)
        self.assertEqual(done.returncode, 0, done.stderr)


class Reading(AvroCase):
    def test_every_codec_of_fastavro(self):
        chance = random.Random(70)
        orders = [random_order(chance) for _ in range(30)]
        orders[10]["note"] = "long " * 60_000
        for codec in CODECS:
            with self.subTest(codec):
                rows = self.read(container(ORDER, orders, codec=codec, sync_interval=1000))
                self.assertEqual([order_from_json(row) for row in rows], orders)

    def test_a_truncated_file_delivers_its_complete_records(self):
        for codec in CODECS:
            with self.subTest(codec):
                data = container(SIMPLE, ROWS, codec=codec, sync_interval=1500)
                *_, last_block = fastavro.block_reader(io.BytesIO(data))
                rows = self.read(data[:-70], code=1)
                self.assertEqual(rows, ROWS[: len(rows)])
                self.assertGreaterEqual(len(rows), len(ROWS) - (last_block.num_records if codec in ("zstandard", "bzip2") else 20))
                self.assertIn(f"truncated at byte {len(data) - 70}, after record {len(rows)},", self.last.text)

    def test_reading_continues_after_a_malformed_record(self):
        data = container(SIMPLE, ROWS[:6], sync_interval=20)
        data = data.replace(b"row 0", b"row \xff").replace(b"\x12row 15838", b"\x7erow 15838")
        self.assertEqual(self.read(data), [ROWS[1], *ROWS[3:6]])
        self.assertRegex("\n".join(self.errors()), "^.*not UTF-8.*\n.*records 3 to 3 of the block.*$")
        shown = self.bridge("dlq", "show", self.dead_letters(self.last)[0]["id"], "--json", "--state-dir", self.last.state)
        self.assertIn(b"row \xff", base64.b64decode(json.loads(shown.stdout)["payload_base64"]))

    def test_a_file_that_cannot_be_read_gives_the_cause(self):
        data = container(SIMPLE, ROWS, codec="snappy")
        for content, cause in (
            (b'{"n":1}', "not an Avro container file"),
            (data[:20], "inside its header"),
            (data.replace(b"snappy", b"brotli"), 'the codec "brotli"'),
            (data[:-16] + bytes(16), "sync marker"),
            (data[:-20] + bytes(4) + data[-16:], "checksum is wrong"),
            (container("string", ["a" * 10_000], codec="xz"), "raise format_options.max_block_bytes"),
        ):
            self.assertEqual(self.read(content, code=1, format_options={"max_block_bytes": 9000}), [])
            self.assertIn(cause, self.last.text)

    def test_dates_of_any_year_are_text(self):
        schema = record("Row", day=logical("int", "date"), at=logical("long", "timestamp-millis"))
        rows = self.read(container(schema, [{"day": -735160, "at": 2**63 - 1}, {"day": 2932897, "at": 2**62}]))
        self.assertEqual(rows, [{"day": "-0043-03-15", "at": "infinity"}, {"day": "+10000-01-01", "at": 2**62}])
        self.assertIn("has its underlying integer", self.last.text)

    def test_a_mixed_union_is_reported_at_its_first_value(self):
        schema = record("Row", note=["null", "string"], mixed=["null", "long", "bytes"])
        for value, warnings in ((None, 0), (1, 1)):
            self.read(container(schema, [{"note": "a", "mixed": value}] * 2), source_types=True)
            self.assertEqual(len(re.findall(r"mixed\W+is a union of several types", self.last.text)), warnings)

    def test_json_is_read_back_as_a_value_and_fits_its_own_schema(self):
        rows = [{"j": {"a": 1}}, {"j": "12"}, {"j": None}, {"j": None}]
        self.store(zip(rows, [{"j": "json"}] * 3 + [{"j": "json not null"}], strict=True))
        self.assertEqual(self.read((self.folder / "out.avro").read_bytes()), rows)
        self.write("row.avsc", json.dumps(record("Row", **self.stored()[0])))
        self.transfer("out.avro", 'again.avro?format_options={"schema_file":"row.avsc"}')
        self.assertEqual([row["j"] for row in self.stored("again.avro")[1]], ['{"a":1}', '"12"', None, "null"])


class Writing(AvroCase):
    def test_transfer_infers_from_all_rows(self):
        self.write("in.json", '{"a":1,"b":null,"c":1}\n{"a":0.5,"b":[{"long":true}],"c":18446744073709551615,"d":"x"}\n')
        self.transfer("in.json", "out.avro")
        types, rows = self.stored()
        self.assertEqual((types["a"][1], types["c"][1]), ("double", logical("bytes", "decimal", precision=38, scale=0)))
        self.assertEqual(rows, [{"a": 1, "b": None, "c": 1, "d": None}, {"a": 0.5, "b": [{"long": True}], "c": 2**64 - 1, "d": "x"}])
        self.transfer("out.avro", "out.jsonl")
        self.assertEqual([json.loads(line) for line in self.lines("out.jsonl")], rows)

    def test_transfer_keeps_types_also_beyond_the_year_9999(self):
        types = {"ratio": "double", "note": ["null", "string"], "day": logical("int", "date"), "at": logical("long", "timestamp-micros")}
        schema = record("Row", **types)
        rows = [{"ratio": 0.0, "note": None, "day": day, "at": at} for day, at in ((1, 1), (2**31 - 1, 2**63 - 1), (-(2**31), -(2**63)))]
        (self.folder / "in.avro").write_bytes(container(schema, rows))
        self.transfer("in.avro", "out.avro")
        result = fastavro.block_reader(io.BytesIO((self.folder / "out.avro").read_bytes()))
        self.assertEqual({field["name"]: field["type"] for field in result.writer_schema["fields"]}, types)
        self.assertEqual(next(result).bytes_.read(), b"".join(avro(schema, row) for row in rows))

    def test_each_type_gets_the_nearest_that_loses_nothing(self):
        interval = {"months": 14, "days": -2, "milliseconds": 3}
        cases = [
            ("uint32", "4294967295", 2**32 - 1),
            ("uint64", 2**64 - 1, decimal.Decimal(2**64 - 1)),
            ("float", "-inf", float("-inf")),
            ("decimal", 1.5, "1.5"),
            ("json", {"a b": 1}, '{"a b": 1}'),
            ("binary(2) as hex", "00ff", b"\0\xff"),
            ("uuid", str(uuid.UUID(int=1)), uuid.UUID(int=1)),
            ("time(ns)", "10:00:00.000000001", "10:00:00.000000001"),
            ("timestamp(ms)", "2026-01-31 10:00:00+02", dt.datetime(2026, 1, 31, 8, tzinfo=dt.UTC)),
            ("interval", interval, interval),
            ({"*": ["date as days"]}, {"a b": [1, None]}, {"a b": [dt.date(1970, 1, 2), None]}),
        ]
        types, given, wanted = ({f"f{n}": case[part] for n, case in enumerate(cases)} for part in range(3))
        self.store([(given, types)], compression="zstd")
        self.assertEqual(repr(self.stored()[1]), repr([wanted]))

    def test_a_value_that_does_not_fit_is_one_dead_letter(self):
        types = {"n": "float not null"}
        self.store([({"n": 0.5}, types), ({"n": 0.123456789, "extra": 1}, types), ({"n": 1}, {"n": "real"}), ({}, types)])
        self.assertEqual(self.stored(), ({"n": ["null", "float"]}, [{"n": 0.5}, {"n": None}]))
        self.assertRegex("\n".join(self.errors()), '^.*"n" has a number .*float.*\n.*unknown type "real".*$')

    def test_alternating_schemas_settle_in_one_file(self):
        self.store([({"n": 1}, {"n": "int32"}), ({"n": "2026-01-31"}, {"n": "date"})] * 10, rolling={"every": "1d"})
        files = [self.stored(path.name)[1] for path in self.folder.glob("out*.avro")]
        self.assertCountEqual(files, [[{"n": 1}], [{"n": dt.date(2026, 1, 31)}], [{"n": "1"}, {"n": "2026-01-31"}] * 9])
        self.assertIn("is written as text", self.last.text)

    def test_names_change_only_on_request(self):
        messages = [({"unit price": 1}, None), ({"unit_price": 2}, None)]
        self.store(messages, format_options={"infer_schema": True})
        self.assertEqual(self.stored()[1], [{"unit_price": 2}])
        self.assertIn("set sanitize_names", self.errors()[0])
        self.store(messages, "sanitized.avro", format_options={"sanitize_names": True})
        self.assertEqual(self.stored("sanitized.avro")[1], [{"unit_price": 1}])
        self.assertIn("the same name", self.errors()[0])

    def test_a_schema_file_takes_precedence(self):
        fields = {"nothing": "null", "n": "long", "raw": "bytes", "at": "long"}
        self.write("row.avsc", json.dumps(record("Row", **fields)))
        message = ({"n": "7", "raw": "00ff", "at": 5}, {"n": "int32", "raw": "binary as hex", "at": "timestamp as ms"})
        self.store([message], format_options={"schema_file": "row.avsc"})
        self.assertEqual(self.stored(), (fields, [{"nothing": None, "n": 7, "raw": b"\0\xff", "at": 5}]))

    def test_a_local_timestamp_in_utc_fits_a_declared_timestamp(self):
        self.write("row.avsc", json.dumps(record("Row", at=logical("long", "timestamp-millis"))))
        self.store([({"at": "2026-01-31T10:00:00Z"}, {"at": "local_timestamp as utc"})], format_options={"schema_file": "row.avsc"})
        self.assertEqual(self.stored()[1], [{"at": dt.datetime(2026, 1, 31, 10, tzinfo=dt.UTC)}])


class Step(AvroCase):
    def step(self, to, schema=SIMPLE, **options):
        return {"steps": [{"avro": {"to": to, "schema_file": str(self.write("s.avsc", json.dumps(schema)))} | options}]}

    def test_single_records_in_both_directions(self):
        data = base64.b64encode(avro(SIMPLE, ROWS[200])).decode()
        self.write("in", "".join(json.dumps({"message_id": 1, "payload_base64": one}) + "\n" for one in (data, "AAAAAAEC")))
        self.last = self.drain(file("in", format="envelope") | self.step("json", source_types=True), file("out.avro", format="avro"))
        self.assertEqual(self.stored(), ({"n": "int", "text": "string"}, [ROWS[200]]))
        self.assertIn("use the `schema_registry` step", self.errors()[0])
        self.drain(file("out.avro", format="avro"), file("out", format="envelope") | self.step("avro"))
        self.assertEqual([json.loads(line)["payload_base64"] for line in self.lines()], [data])

    def test_check_reads_the_schema(self):
        done = self.check(file("in") | self.step("json", "Missing"), file("out"))
        self.assertIn("is not an Avro schema: the type `Missing` is not defined", done.stderr)


if __name__ == "__main__":
    bridge.main()
