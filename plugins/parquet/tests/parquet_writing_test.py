"""DuckDB and pyarrow read the Parquet files that mqbridge writes."""

import json
import random
import unittest
from decimal import Decimal

from bridge import Case
from parquet_oracles import pq, query


class Writing(Case):
    def setUp(self):
        super().setUp()
        self.file = str(self.folder / "out.parquet")

    def run_route(self, rows, output, command=("run", "--drain")):
        self.write("in.jsonl", "".join((row if isinstance(row, str) else json.dumps(row)) + "\n" for row in rows))
        dead_letters = {"steps": [{"dlq": {"endpoint": {"file": {"path": "dead.jsonl", "format": "envelope_text"}}}}]}
        route = {"input": {"file": {"path": "in.jsonl", "format": "lines", "resume": False}}, "output": output | dead_letters}
        return self.bridge(*command, self.write("routes.json", json.dumps({"routes": {"archive": route}})))

    def output(self, options, **settings):
        return {"file": {"path": self.file, "format": "parquet", "format_options": options} | settings}

    def convert(self, rows, **options):
        result = self.run_route(rows, self.output(options))
        self.assert_ended(result)

    def select(self, columns="*"):
        return query(f"SELECT {columns} FROM read_parquet(?)", self.file)

    def assert_dead_letters(self, *reasons):
        lines = (self.folder / "dead.jsonl").read_text().splitlines()
        self.assertEqual(len(lines), len(reasons), lines)
        for line, reason in zip(lines, reasons, strict=True):
            self.assertIn(reason, str(json.loads(line)["metadata"]))

    def test_inference_keeps_numbers_exact_whenever_a_type_widens(self):
        columns = {
            "signed": ["1", "-9223372036854775808", "9223372036854775807"],
            "unsigned": ["1", "18446744073709551615", "0"],
            "both": ["18446744073709551615", "-1", "9" * 38],
            "double": ["-3", "0.30000000000000004", "1e300"],
            "mixed": ["-0.1", "9007199254740993", "-12345678901234567.89"],
        }
        rows = ["{" + ",".join(f'"{name}":{values[index]}' for name, values in columns.items()) + "}" for index in range(3)]
        for size in (1, 1 << 20):
            self.file = str(self.folder / f"{size}.parquet")
            self.convert(rows, row_group_bytes=size)
            for name, values in columns.items():
                self.assertEqual([Decimal(str(value)) for (value,) in self.select(f'"{name}"')], list(map(Decimal, values)))

    def test_strings_nulls_and_empty_containers_keep_their_values(self):
        self.convert([{"at": "2024-01-02T03:04:05+02:00", "zip": "007", "null": None, "object": {}, "list": [], "a.b": "é\n\0"}])
        self.assertEqual(self.select(), [("2024-01-02T03:04:05+02:00", "007", None, "{}", [], "é\n\0")])

    def test_random_nested_rows_are_equal_in_both_readers(self):
        generator = random.Random(1)

        def value(shape):
            if generator.random() < 0.25:
                return None
            if isinstance(shape, list):
                return [value(shape[0]) for _ in range(generator.randrange(4))]
            if isinstance(shape, dict):
                return {name: value(shape[name]) for name in generator.sample(list(shape), len(shape))}
            return shape(generator.choice([0, generator.random() * 1e9]))

        shape = {"a": [[int]], "b": [{"c": str, "d": [{"e": bool}], "f": {"g": float}}]}
        rows = [{"id": index, "v": value(shape)} for index in range(40_000)]
        self.convert(rows, row_group_bytes=1 << 20)  # later groups are encoded in slices
        self.assertGreater(pq.read_metadata(self.file).num_row_groups, 2)
        self.assertTrue(pq.read_table(self.file).to_pylist() == rows)
        self.assertTrue(self.select() == [(row["id"], row["v"]) for row in rows])

    def test_each_declared_type_has_its_value_and_type_in_duckdb(self):
        identifier = "01234567-89ab-cdef-0123-456789abcdef"
        cases = [
            ("boolean", "true", "true"),
            ("boolean", "0", "false"),
            ("int32", " +007", "7"),
            ("int32", " ", "NULL::INTEGER"),
            ("double", "-.5", "-0.5::DOUBLE"),
            ("float", "inf", "'inf'::FLOAT"),
            ("int8 not null", -128, "'-128'::TINYINT"),
            ("int32", "", "NULL::INTEGER"),
            ("uint32", 2**32 - 1, "4294967295::UINTEGER"),
            ("int64", "9007199254740993", "9007199254740993"),
            ("float", 0.1, "0.1::FLOAT"),
            ("double", "0.10000000000000001", "0.1::DOUBLE"),
            ("double", "-Infinity", "'-inf'::DOUBLE"),
            ("decimal(4,2)", -99.99, "'-99.99'::DECIMAL(4,2)"),
            ("decimal(18,2)", "1.500", "1.5::DECIMAL(18,2)"),
            ("decimal(38,10)", "-12345678901234567.89", "'-12345678901234567.89'::DECIMAL(38,10)"),
            ("string", "", "''"),
            ("json", {"a": [1, "b"]}, """'{"a": [1, "b"]}'::JSON"""),
            ("binary", "AP8=", "unhex('00ff')"),
            ("uuid", identifier, f"'{identifier}'::UUID"),
            ("date", "1969-12-31", "DATE '1969-12-31'"),
            ("time", "23:59:59.5", "TIME '23:59:59.5'"),
            ("timestamp", "2024-01-02T03:04:05.123456000+02:00", "TIMESTAMPTZ '2024-01-02 01:04:05.123456+00'"),
            ("timestamp(ms)", 1704164645123, "TIMESTAMPTZ '2024-01-02 03:04:05.123+00'"),
            ("local_timestamp(ns)", "1969-12-31 23:59:59.123456789", "'1969-12-31 23:59:59.123456789'::TIMESTAMP_NS"),
            ([{"n": "int32 not null"}], [{"n": 1}, None], "[{n: 1}, NULL]"),
            ({"*": ["int32"]}, {"k": [1], "": None}, "MAP {'k': [1], '': NULL}"),
        ]
        columns = {f"c{index}": case for index, case in enumerate(cases)}
        self.convert([{name: case[1] for name, case in columns.items()}], schema={name: case[0] for name, case in columns.items()})
        self.assertEqual(pq.read_schema(self.file).names, list(columns))
        for name, (_, _, literal) in columns.items():
            [row] = self.select(f"typeof({name}), {name}::VARCHAR, typeof({literal}), ({literal})::VARCHAR")
            self.assertEqual(row[:2], row[2:])

    def test_a_row_that_does_not_fit_is_one_dead_letter_that_names_the_field(self):
        rows = [{"id": 1}, {"id": 2, "lines": [{"n": 1}, {"n": 300}]}, {"id": 3, "extra": 1}, {}, "[1]", {"id": 4, "lines": [{"n": 5}]}]
        self.convert(rows, schema={"id": "int64 not null", "lines": [{"n": "int8"}]})
        self.assertEqual(self.select(), [(1, None), (4, [{"n": 5}])])
        self.assert_dead_letters('"lines[1].n" is out of range', '"extra" is not in', '"id" is missing', "not a JSON object")

    def test_unknown_fields_can_be_inferred_or_ignored(self):
        for policy, row in {"infer": (1, "x"), "ignore": (1,)}.items():
            self.file = str(self.folder / f"{policy}.parquet")
            self.convert([{"extra": "x", "id": "1"}], schema={"id": "int32"}, on_unknown_field=policy)
            self.assertEqual(self.select(), [row])

    def test_types_stay_the_same_after_a_restart(self):
        (self.folder / "lake").mkdir()
        output = {"object_store": {"url": f"file://{self.folder}/lake", "format": "parquet", "name_by": "write_time"}}
        self.assertIn('get the type json: "later"', self.run_route([{"v": 1, "later": {}}], output).stderr)
        self.assertIn('lack the new columns "w"', self.run_route([{"v": 1.6}, {"v": 2, "later": 1.6, "w": "x"}], output).stderr)
        rows = query("SELECT v, later, w FROM read_parquet(?, union_by_name=true) ORDER BY v", f"{self.folder}/lake/**/*.parquet")
        self.assertEqual(rows, [(1, "{}", None), (2, "1.6", "x")])
        self.assert_dead_letters('"v" has a fraction')

    def test_the_first_value_gives_a_type_to_a_column_that_was_null_in_earlier_files(self):
        (self.folder / "lake").mkdir()
        output = {"object_store": {"url": f"file://{self.folder}/lake", "format": "parquet", "name_by": "write_time"}}
        rows = [
            {"id": 1, "text": None, "number": None, "list": [], "struct": None},
            {"id": 2, "text": "007", "number": None, "list": ["x"], "struct": {"a": None}},
            {"id": 3, "text": None, "number": 1.6, "list": [], "struct": {"a": True}},
        ]
        for row in [*rows, {"text": 7}]:
            self.run_route([row], output)
        found = query("FROM read_parquet(?, union_by_name=true) ORDER BY id", f"{self.folder}/lake/**/*.parquet")
        self.assertEqual(found, [tuple(row.values()) for row in rows])
        self.assert_dead_letters('"text" is a number')

    def test_an_inferred_double_takes_the_strings_of_the_reader(self):
        self.convert([{"v": value} for value in (42.0, "NaN", "-Infinity")])
        self.assertEqual(self.select("v::VARCHAR"), [("42.0",), ("nan",), ("-inf",)])

    def test_the_types_of_an_initial_state_take_every_float_that_the_reader_gives(self):
        source = self.folder / "source.parquet"
        numbers = "SELECT 'nan'::DOUBLE AS d UNION ALL SELECT pow(1.1, i) FROM range(-900, 900) t(i)"
        query(f"COPY (SELECT d, d::FLOAT AS f FROM ({numbers})) TO '{source}'")
        rows = self.bridge("transfer", source.name, "-").stdout.splitlines()
        self.convert(rows, initial_state=json.dumps({"schema": {"d": "double", "f": "float"}}))
        self.assertEqual(query(f"FROM '{source}' EXCEPT FROM '{self.file}'"), [])

    def test_a_declared_type_that_differs_from_earlier_files_is_reported(self):
        for policy in ("infer", "reject"):
            lake = self.folder / policy
            (lake / "objects").mkdir(parents=True)
            endpoints = {
                "object_store": {"url": f"file://{lake}/objects", "format": "parquet", "name_by": "write_time"},
                "file": {"path": f"{lake}/rows.parquet", "format": "parquet", "rolling": {"every": "1h"}},
            }
            declared = {"format_options": {"schema": {"id": "int64", "s": {"p": "double"}}, "on_unknown_field": policy}}
            for name, settings in endpoints.items():
                self.run_route([{"id": 1, "s": {"p": 10}}], {name: settings})
                result = self.run_route([{"id": 2, "s": {"p": 1.6}}], {name: settings | declared})
                self.assertRegex(result.stderr, 'declares for "s.p";.*union_by_name')

    def test_only_columns_with_repeated_values_get_a_dictionary(self):
        self.convert([{"id": index, "key": str(index), "count": index % 500, "name": str(index % 500)} for index in range(2000)])
        found = query("SELECT path_in_schema FROM parquet_metadata(?) WHERE encodings LIKE '%DICTIONARY%'", self.file)
        self.assertEqual(found, [("count",), ("name",)])

    def test_each_compression_is_the_codec_of_the_columns(self):
        codecs = {None: "SNAPPY", "none": "UNCOMPRESSED", "gzip": "GZIP", "zstd": "ZSTD", "lz4": "LZ4_RAW", "brotli": "BROTLI"}
        for name, codec in codecs.items():
            self.file = str(self.folder / f"{codec}.parquet")
            result = self.run_route([{"v": "hello"}], self.output({}, compression=name) if name else self.output({}))
            self.assertEqual(result.returncode, 0, result.stderr)
            self.assertEqual(query("SELECT compression FROM parquet_metadata(?)", self.file), [(codec,)])
            self.assertEqual(self.select(), [("hello",)])

    def test_pages_have_checksums(self):
        self.convert([{"v": "hello"}])
        damaged = self.folder / "damaged.parquet"
        damaged.write_bytes((self.folder / "out.parquet").read_bytes().replace(b"hello", b"jello", 1))
        with self.assertRaisesRegex(OSError, "CRC"):
            pq.read_table(damaged, page_checksum_verification=True)

    def test_check_names_the_column_with_an_invalid_type(self):
        for kind, error in [
            ("text", "schema.a.b: unknown type"),
            ("decimal(77,0)", "precision P from 1 to 76"),
            ([], "must be a type name"),
        ]:
            result = self.run_route([], self.output({"schema": {"a": {"b": kind}}}), command=["check"])
            self.assertEqual(result.returncode, 2)
            self.assertIn(error, result.stdout + result.stderr)

    def test_transfer_converts_csv_to_parquet_and_back(self):
        text = 'id,name,price\n007,"Doe, Jane",1.50\n8,,2\n'
        self.write("in.csv", text)
        for names in (("in.csv", "out.parquet"), ("out.parquet", "back.csv")):
            result = self.bridge("transfer", *names)
            self.assertEqual(result.returncode, 0, result.stderr)
        self.assertEqual(self.select(), [("007", "Doe, Jane", "1.50"), ("8", "", "2")])
        self.assertEqual((self.folder / "back.csv").read_text(), text)


if __name__ == "__main__":
    unittest.main()
