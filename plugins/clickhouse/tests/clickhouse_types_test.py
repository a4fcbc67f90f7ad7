"""The types of messages in ClickHouse: those that the input gives, and the values and tables that the output makes of them."""

import json
from decimal import Decimal

import bridge
import clickhouse_server


class Types(clickhouse_server.Case):
    def insert_typed(self, rows, **options):
        """Each row is a pair of types and a payload. Returns the reasons of all dead letters."""
        self.append({"payload": json.dumps(row), "metadata": {"mqb.types": json.dumps(types)}, "message_id": 1} for types, row in rows)
        source = {"file": {"path": "in.jsonl", "format": "envelope"}}
        self.log = self.drain(input=source, output=self.output(**options)).text
        return self.reasons()

    def columns(self, table="$T"):
        return dict(self.sql(f"SELECT name, type FROM system.columns WHERE table = '{table}'"))

    def assert_reasons(self, reasons, *patterns):
        self.assertEqual(len(reasons), len(patterns), reasons)
        for pattern in patterns:
            self.assertRegex("\n".join(reasons), pattern)

    def test_a_table_is_copied_with_its_types(self):
        columns = {
            "id": ("UInt64", "18446744073709551615", "UInt64"),
            "wide": ("Int128", "toInt128('-170141183460469231731687303715884105728')", "Nullable(Decimal(39, 0))"),
            "f": ("Float32", "-inf", "Nullable(Float32)"),
            "d": ("Nullable(Decimal(18, 2))", "NULL", "Nullable(Decimal(18, 2))"),
            "t": ("DateTime64(9, 'Asia/Tokyo')", "'2026-01-31 10:00:00.000000001'", "Nullable(DateTime64(9, 'UTC'))"),
            "e": ("Enum8('a' = 1)", "'a'", "Nullable(String)"),
            "m": ("Map(Int8, Array(Date))", "{1: ['2026-01-31']}", "Map(Int8, Array(Nullable(Date32)))"),
            "o": ("Tuple(`a b` Bool, u UUID)", "(true, generateUUIDv4())", "Tuple(`a b` Nullable(Bool), u Nullable(UUID))"),
        }
        self.create(", ".join(f"{name} {column[0]}" for name, column in columns.items()))
        self.sql(f"INSERT INTO $T VALUES ({', '.join(column[1] for column in columns.values())})")
        source = self.output(cursor_column="id", single_writer=True)
        target = self.server.output(self.table + "c", create=True, key="id")
        path = self.write("copy.json", json.dumps({"routes": {"r": {"input": source, "output": target}}}))
        for command in (("check", "--connect"), ("run", "--drain")):
            result = self.bridge(*command, path)
            self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        self.assertEqual(self.columns("$Tc"), {name: column[2] for name, column in columns.items()})
        self.assertEqual(self.sql("SELECT *, toString(f) FROM $Tc FINAL"), self.sql("SELECT *, toString(f) FROM $T"))

    def test_the_types_of_the_input_follow_the_table(self):
        self.create("id UInt8")
        self.sql("INSERT INTO $T VALUES (1)")
        self.launch(input=self.server.input(self.table, source_types=True), output={"file": {"path": "out.jsonl", "format": "envelope"}})
        self.until(self.lines)
        self.sql("ALTER TABLE $T ADD COLUMN t Nullable(DateTime)")
        self.sql("INSERT INTO $T VALUES (2, 0)")
        self.until(lambda: len(self.lines()) > 1)
        notations = [json.loads(line["metadata"]["mqb.types"]) for line in self.lines()[:2]]
        self.assertEqual(notations, [{"id": "uint8 not null"}, {"id": "uint8 not null", "t": "timestamp(ms)"}])

    def test_a_binary_string_is_reported_and_a_view_copies_it(self):
        self.create("id UInt8, data String")
        self.sql("INSERT INTO $T VALUES (1, 'a'), (2, unhex('FF00'))")
        self.assertIn("not UTF-8 at the cursor value 2", self.drain(input=self.server.input(self.table)).text)
        self.sql("CREATE VIEW $Tv AS SELECT * REPLACE (hex(data) AS data) FROM $T")
        target = self.server.output(self.table + "c", create=True)
        self.drain(input=self.server.input(self.table + "v"), steps=[{"types": {"data": "binary as hex"}}], output=target)
        self.assertEqual(self.sql("SELECT hex(data) FROM $Tc ORDER BY id"), [["61"], ["FF00"]])

    def test_a_list_of_structs_is_one_column_that_can_grow(self):
        old = {"n": "int8", "l": [{"a": "int8"}]}
        new = {"n": "int8", "l": [{"b": "string", "a": "int16"}], "m": [{"c": "int8"}]}
        rows = [(old, {"n": 1, "l": [{"a": 1}]}), (new, {"n": 2, "l": [{"b": "x", "a": 300}], "m": [{"c": 3}]})]
        self.assertEqual(self.insert_typed(rows, create=True), [])
        self.assertEqual(self.sql("SELECT l.a, l.b, m.c FROM $T ORDER BY n"), [[[1], [None], []], [[300], ["x"], [3]]])

    def test_types_decide_how_a_value_is_read(self):
        self.create("b Array(String), f FixedString(2), t DateTime64(6, 'Asia/Tokyo'), u DateTime('Asia/Tokyo'), j String, n UInt8")
        types = {"b": ["binary"], "f": "binary as hex", "t": "timestamp(ms) as ms", "u": "timestamp as utc", "j": "json", "n": "int32"}
        row = {"b": ["/wAiXA=="], "f": "\\xfe00", "t": 1500, "u": "2026-01-31 10:00:00", "j": "1"}
        reasons = self.insert_typed([(types, row), (types, {"n": 300}), (types, {"f": "fe"}), ({"n": "tiny"}, {"n": 1})])
        self.assert_reasons(reasons, r'"n" \(UInt8\).*int32', '"f".*has 1 bytes', 'unknown type "tiny"')
        stored = ["FF00225C", "FE00", "1970-01-01T00:00:01.500000Z", "2026-01-31T10:00:00Z", '"1"']
        self.assertEqual(self.sql("SELECT hex(b[1]), hex(f), t, u, j FROM $T"), [stored])

    def test_a_changed_schema_extends_the_table(self):
        old = {"id": "int8", "n": "uint8", "o": {"a": "int8"}}
        new = {"id": "int64", "n": "int8", "o": {"b": "date", "a": "int8"}, "l": ["double"]}
        rows = [
            (old, {"id": 1, "n": 255, "o": {"a": 1}}),
            (new, {"id": 2, "n": -1, "o": {"b": "2026-01-31"}, "l": [0.5]}),
            (new, {"id": 300}),
            (new, {"n": 1}),
            (new, {"id": 3, "o": None, "l": None}),
        ]
        self.assert_reasons(self.insert_typed(rows, create=True, key=["id"]), "key column id from type Int8 to type Int64", "key: ")
        stored = [[255, 1, None, []], [-1, None, "2026-01-31", [0.5]], [None, None, None, []]]
        self.assertEqual(self.sql("SELECT n, o.a, o.b, l FROM $T ORDER BY id"), stored)
        self.assertIn("a null is stored as an empty value", self.log)

    def test_columns_without_types_are_inferred(self):
        rows = ["[]", {"": 1}, {"n": 1, "`o": None}, {"n": 1.5}, {"n": "x"}, {"_row_exists": 1}, {"n": 2, "`o": {"a": 1}}, {"x": 1}]
        reasons = self.insert(rows, create=True, max_columns=2)
        self.assert_reasons(reasons, "not a JSON object", "Syntax error", "not a number", "_row_exists", "max_columns")
        self.assertEqual(self.sql("SELECT * FROM $T ORDER BY n"), [[1, None], [Decimal("1.5"), None], [2, '{"a":1}']])
        self.assertIn("no writable column", "".join(self.insert([{"y": 1}], create=True, table_changes=["create"])))

    def test_a_dropped_table_is_created_again(self):
        self.launch(output=self.output(create=True))
        for number in (1, 2):
            self.append([{"n": number}])
            self.until(lambda expected=number: self.columns() and self.sql("SELECT n FROM $T") == [[expected]])
            self.sql("DROP TABLE $T")

    def test_lossless_forms_and_rounding_of_one_column(self):
        self.create("day Date, t DateTime, m Map(String, String), e Array(Enum8('a' = 1)), lat Float32, price Decimal(9, 2)")
        row = {"day": 20484, "t": "2026-01-31 10:00:00 UTC", "m": {"a": None}, "e": [None], "lat": 52.5200066}
        self.assert_reasons(self.insert([row, {"price": 1.239}], null_as_default=True, round_columns=["lat"]), '"price".*round_columns')
        self.assertEqual(self.sql("SELECT * FROM $T"), [["2026-01-31", "2026-01-31T10:00:00Z", {"a": ""}, ["a"], Decimal("52.520008"), 0]])


if __name__ == "__main__":
    bridge.main()
