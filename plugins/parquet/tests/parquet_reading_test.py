"""Reading the Parquet files that DuckDB and pyarrow write."""

import base64
import datetime
import json
import random
import struct
from decimal import Decimal

import bridge
from parquet_oracles import pa, pq, query

# An expression of DuckDB, and its JSON.
DUCKDB_VALUES = {
    "true": "true",
    "NULL": "null",
    "(-128)::TINYINT": "-128",
    "4294967295::UINTEGER": "4294967295",
    "(-9223372036854775808)::BIGINT": "-9223372036854775808",
    "18446744073709551615::UBIGINT": "18446744073709551615",
    "1::DECIMAL(4,2)": "1.00",
    "-0.000000000001::DECIMAL(18,12)": "-0.000000000001",
    "-123456789012345678901234567890123456.78": "-123456789012345678901234567890123456.78",
    "0.1::FLOAT": "0.1",
    "100000::DOUBLE": "100000.0",
    "['nan', 'inf', '-inf', '-0.0', '1e300']::DOUBLE[]": '["NaN","Infinity","-Infinity",-0.0,1e+300]',
    "'é\"' || chr(10) || chr(0)": r'"é\"\n\u0000"',
    r"'\xFF\x00'::BLOB": '"/wA="',
    "'b'::ENUM('a', 'b')": '"b"',
    "'f0112233-4455-6677-8899-aabbccddeeff'::UUID": '"f0112233-4455-6677-8899-aabbccddeeff"',
    """'{"a":\n1.10,"a":123456789012345678901}'::JSON""": '{"a":1.10,"a":123456789012345678901}',
    "['0001-01-01', '0044-03-15 (BC)', '100000-02-29', 'infinity']::DATE[]": '["0001-01-01","-0043-03-15","+100000-02-29","infinity"]',
    "['01:02:03.5', '24:00:00']::TIME[]": '["01:02:03.500","24:00:00"]',
    "['1969-12-31 23:59:59.999999', '-infinity']::TIMESTAMP[]": '["1969-12-31T23:59:59.999999","-infinity"]',
    "'2024-01-02 03:04:05.123456789'::TIMESTAMP_NS": '"2024-01-02T03:04:05.123456789"',
    "'2024-01-02 03:04:05+02'::TIMESTAMPTZ": '"2024-01-02T01:04:05Z"',
    "INTERVAL '14 months 2 days 3 seconds'": '{"months":14,"days":2,"milliseconds":3000}',
    "MAP {1: [{'a': 1}, NULL], 2: [], 3: NULL}": '{"1":[{"a":1},null],"2":[],"3":null}',
}


def random_type(dice, depth):
    kind = dice.choice(["list", "struct", "map"]) if depth else None
    if kind is None:
        return dice.choice([pa.int64(), pa.string(), pa.bool_(), pa.float64()])
    fields = [pa.field(name, random_type(dice, dice.randrange(depth)), nullable=dice.random() < 0.7) for name in "ab"]
    return {"list": pa.list_(fields[0]), "struct": pa.struct(fields), "map": pa.map_(pa.string(), fields[0])}[kind]


def random_value(dice, field):
    kind = field.type
    if field.nullable and dice.random() < 0.2:
        return None
    if pa.types.is_map(kind):
        return {f"k{index}": random_value(dice, kind.item_field) for index in range(dice.randrange(3))}
    if pa.types.is_list(kind):
        return [random_value(dice, kind.value_field) for _ in range(dice.randrange(4))]
    if pa.types.is_struct(kind):
        return {member.name: random_value(dice, member) for member in kind}
    number = dice.getrandbits(64) - 2**63
    return {"int64": number, "string": f"ü{number % 50}", "bool": number > 0, "double": number / 7 ** (number % 40)}[str(kind)]


class Reading(bridge.Case):
    def setUp(self):
        super().setUp()
        self.file = self.folder / "in.parquet"

    def run_route(self, **options):
        self.write("out", "")
        source = {"path": self.file.name, "resume": False, "format_options": options}
        route = {"input": {"file": source}, "output": {"file": {"path": "out", "format": "lines"}}}
        result = self.bridge("run", "--drain", "--strict", self.write("r.json", json.dumps({"routes": {"r": route}})))
        return result, (self.folder / "out").read_text().splitlines()

    def lines(self):
        result, lines = self.run_route()
        self.assertEqual(result.returncode, 0, result.stderr)
        return lines

    def assert_rows(self, expected):
        for line, row in zip(self.lines(), expected, strict=True):
            self.assertEqual(json.loads(line), row)

    def assert_refused(self, reason, **options):
        result, lines = self.run_route(**options)
        self.assertGreater(result.returncode, 0, result.stderr)
        self.assertRegex(result.stderr, rf"in\.parquet.*{reason}")
        return lines

    def test_every_type_of_duckdb_is_exact(self):
        columns = ", ".join(f"{expression} AS c{index}" for index, expression in enumerate(DUCKDB_VALUES))
        query(f"COPY (SELECT {columns}) TO '{self.file}'")
        members = ",".join(f'"c{index}":{text}' for index, text in enumerate(DUCKDB_VALUES.values()))
        self.assertEqual(self.lines(), ["{" + members + "}"])

    def test_the_further_types_of_pyarrow_are_exact(self):
        wide = "-" + "9" * 70 + ".000001"
        values = [
            (pa.array([Decimal(wide)], pa.decimal256(76, 6)), wide),
            (pa.array([struct.pack("<e", 1.5)], pa.binary(2)).view(pa.float16()), "1.5"),
            (pa.array([b"abc"], pa.binary(3)), '"YWJj"'),
            (pa.array(["a"]).dictionary_encode(), '"a"'),
            (pa.array([1], pa.time32("ms")), '"00:00:00.001"'),
            (pa.array([-1], pa.timestamp("ms", "Asia/Tokyo")), '"1969-12-31T23:59:59.999Z"'),
            (pa.array([-(2**63)], pa.timestamp("ns")), '"1677-09-21T00:12:43.145224192"'),
            (pa.array([5], pa.duration("ms")), "5"),
            (pa.nulls(1), "null"),
        ]
        for array, text in values:
            with self.subTest(str(array.type)):
                pq.write_table(pa.table({'a."b': array}), self.file)
                self.assertEqual(self.lines(), [r'{"a.\"b":' + text + "}"])

    def test_a_geometry_with_a_coordinate_system_is_binary(self):
        query(f"COPY (SELECT 'POINT(1 2)'::GEOMETRY('OGC:CRS83') AS g) TO '{self.file}' (GEOPARQUET_VERSION 'V2')")
        self.assert_rows([{"g": base64.b64encode(struct.pack("<BIdd", 1, 1, 1, 2)).decode()}])

    def test_json_in_metadata_is_not_parsed(self):
        # Arrow would parse it with the host's simdjson, which is incompatible with its own.
        for text in ('{"crs":{"id":{"authority":"EPSG","code":3857}},"shape":[1]}', '{"crs":['):
            names = ["geoarrow.wkb", "arrow.json", "arrow.opaque", "arrow.fixed_shape_tensor", "arrow.variable_shape_tensor"]
            fields = [
                pa.field(name, pa.string(), metadata={"ARROW:extension:name": name, "ARROW:extension:metadata": text}) for name in names
            ]
            rows = [dict.fromkeys(names, "x")]
            pq.write_table(pa.Table.from_pylist(rows, pa.schema(fields, {"geo": text, "pandas": text})), self.file)
            self.assert_rows(rows)

    def test_null_arrays_of_fixed_size_from_duckdb(self):
        array = "(CASE WHEN i = 1 THEN [1, NULL, 3] END)::INTEGER[3]"
        columns = f"{array} AS a, [a, a] AS l, CASE WHEN i > 0 THEN {{'a': a}} END AS s"
        query(f"COPY (SELECT {columns} FROM range(3) t(i)) TO '{self.file}'")
        self.assert_rows([{"a": a, "l": [a, a], "s": {"a": a} if i else None} for i, a in enumerate([None, [1, None, 3], None])])

    def test_int96_timestamps_do_not_wrap(self):
        times = ["0001-01-01T00:00:00", "1969-12-31T23:59:59.000001", "9999-12-31T23:59:59.999999"]
        table = pa.table({"t": [datetime.datetime.fromisoformat(text) for text in times]})
        pq.write_table(table, self.file, use_deprecated_int96_timestamps=True)
        self.assert_rows([{"t": text} for text in times])

    def test_each_compression_and_version_of_both_writers(self):
        rows = [{"id": number, "name": f"n{number}", "half": number / 2} for number in range(5000)]
        select = "SELECT range AS id, 'n' || range AS name, range / 2 AS half FROM range(5000)"
        for codec in ["uncompressed", "snappy", "gzip", "zstd", "lz4", "brotli"]:
            for version in [1, 2]:
                with self.subTest(codec=codec, version=version):
                    query(f"COPY ({select}) TO '{self.file}' (COMPRESSION {codec}, ROW_GROUP_SIZE 2048, PARQUET_VERSION V{version})")
                    self.assert_rows(rows)
                    options = {"compression": codec.replace("uncompressed", "none"), "data_page_version": f"{version}.0"}
                    pq.write_table(pa.Table.from_pylist(rows), self.file, row_group_size=1500, **options)
                    self.assert_rows(rows)

    def test_random_nesting_across_pages_and_row_groups(self):
        for seed in range(4):
            dice = random.Random(seed)
            schema = pa.schema([(f"c{index}", random_type(dice, index % 7)) for index in range(21)])
            rows = [{field.name: random_value(dice, field) for field in schema} for _ in range(500)]
            options = {
                "data_page_size": 200,
                "write_batch_size": 16,
                "use_dictionary": seed < 2,
                "use_compliant_nested_type": seed % 2 == 0,
            }
            pq.write_table(pa.Table.from_pylist(rows, schema), self.file, row_group_size=400, **options)
            self.assert_rows(rows)
            pq.write_table(pa.Table.from_pylist(rows, schema), self.folder / "source.parquet")
            query(f"COPY (FROM '{self.folder}/source.parquet') TO '{self.file}'")
            self.assert_rows(rows)

    def test_a_file_without_rows_is_valid(self):
        query(f"COPY (FROM range(0)) TO '{self.file}'")
        self.assertEqual(self.lines(), [])
        pq.write_table(pa.table({"a": pa.array([], pa.string())}), self.file)
        self.assertEqual(self.lines(), [])

    def test_an_invalid_value_is_one_dead_letter(self):
        columns = {
            "text": pa.array([b"\xff", b"a", b"a", b"a"]).view(pa.string()),
            "json": pa.array(["1", '1,"x":2', "1", "1"], pa.json_()),
            "time": pa.array([0, 0, -1, 0], pa.int32()).view(pa.time32("ms")),
        }
        pq.write_table(pa.table(columns), self.file)
        self.assertEqual(self.run_route()[1], ['{"text":"a","json":1,"time":"00:00:00"}'])
        letters = self.bridge("dlq", "list", "--json").stdout
        for row, name in enumerate(columns, 1):
            self.assertIn(rf"record {row}: the value in column \"{name}\"", letters)

    def test_a_damaged_page_is_not_returned_as_data(self):
        options = {"compression": "none", "write_page_checksum": True, "write_statistics": False}
        pq.write_table(pa.table({"word": ["first", "hello"]}), self.file, row_group_size=1, **options)
        self.file.write_bytes(self.file.read_bytes().replace(b"hello", b"jello"))
        lines = self.assert_refused("damaged in row group 2 of 2.*word.*CRC")
        self.assertIn(lines, ([], ['{"word":"first"}']))  # a failed route abandons the rows in flight

    def test_unreadable_files_are_reported_by_name(self):
        pq.write_table(pa.table({"a": range(1000)}), self.file)
        self.assertEqual(self.assert_refused("raise format_options.max_row_group_bytes", max_row_group_bytes=1000), [])
        whole = self.file.read_bytes()
        pq.write_table(pa.table([[1], [2]], names=["a", "a"]), self.file)
        contents = {
            "two columns are named": self.file.read_bytes(),
            "truncated": whole[:-1],
            "only 0 bytes": b"",
            "not Parquet": b"id,name\n1,Ada\n",
            "encrypted": whole[:-4] + b"PARE",
            "damaged in its footer": whole[:100] + whole[3000:],
        }
        for reason, content in contents.items():
            with self.subTest(reason):
                self.file.write_bytes(content)
                self.assertEqual(self.assert_refused(reason), [])

    def test_a_row_that_expands_beyond_the_limit_is_refused(self):
        words = pa.DictionaryArray.from_arrays([0] * 10_000, [b"x" * 500_000])
        pq.write_table(pa.table({"a": pa.ListArray.from_arrays([0, len(words)], words)}), self.file)
        self.assert_refused("a row is larger than 128 MiB")


if __name__ == "__main__":
    bridge.main()
