"""Parquet files keep the types of their sources. DuckDB and pyarrow write the sources and compare the results."""

import datetime
import json
import struct
from decimal import Decimal

import bridge
from parquet_oracles import pa, pq, query
from parquet_reading_test import DUCKDB_VALUES


class Types(bridge.Case):
    def setUp(self):
        super().setUp()
        self.source = self.folder / "in.parquet"
        self.target = self.folder / "out.parquet"
        self.lake = self.folder / "lake"
        self.lake.mkdir()

    def succeed(self, *arguments):
        result = self.bridge(*arguments)
        self.assertEqual(result.returncode, 0, result.stderr)
        return result.stderr

    def convert(self, source=None, output=None):
        route = {
            "input": source or {"file": {"path": "in*.parquet", "resume": False}},
            "steps": [{"filter": "id >= 0"}],
            "output": output or {"file": {"path": self.target.name}},
        }
        return self.succeed("run", "--drain", "--strict", self.write("r.json", json.dumps({"routes": {"r": route}})))

    def create(self, columns, name="in.parquet"):
        query(f"COPY (SELECT id, {columns} FROM range(-1, 2) t(id)) TO '{self.folder / name}'")

    def described(self, path):
        return query(f"SELECT typeof(columns(*)), columns(*)::VARCHAR FROM '{path}' WHERE id >= 0")

    def objects(self, **options):
        return {"object_store": {"url": f"file://{self.lake}", "format": "parquet", "name_by": "write_time"} | options}

    def test_the_types_of_duckdb_pass_a_filter(self):
        values = [value for value in DUCKDB_VALUES if not value.endswith("JSON")]
        values += ["'[1.10]'::JSON", "'10:00:00+00'::TIMETZ", "NULL::DECIMAL(9,3)", "NULL::STRUCT(a DATE[])", "'infinity'::TIMESTAMP_NS"]
        values += ["MAP {DATE '2026-01-31': MAP {true: 0.0::DOUBLE}}", "MAP {1.5: 1}", "[]::UUID[]", "{'*': 1}", "3.4028235e38::FLOAT"]
        self.create(", ".join(f"{value} AS c{index}" for index, value in enumerate(values)))
        self.assertNotIn("warn", self.convert().lower())
        self.assertEqual(self.described(self.target), self.described(self.source))

    def test_the_types_of_pyarrow_pass_a_filter(self):
        arrays = [
            pa.array([Decimal("-" + "9" * 70 + ".000001"), Decimal(0)], pa.decimal256(76, 6)),
            pa.array([struct.pack("<e", value) for value in (2**-24, -65504)], pa.binary(2)).view(pa.float16()),
            pa.array([b"abc", b"\0\0\xff"], pa.binary(3)),
            pa.array([-(2**31), 2**31 - 2], pa.date32()),
            pa.array([[(b"\xff", [1])], []], pa.map_(pa.binary(), pa.list_(pa.uint8()))),
            pa.nulls(2),
            *(pa.array([1, None], kind) for kind in (pa.time32("ms"), pa.time64("us"), pa.time64("ns"))),
            *(pa.array([-(2**63), 2**63 - 2], pa.timestamp(unit, zone)) for unit in ("ms", "us", "ns") for zone in (None, "UTC")),
        ]
        pq.write_table(pa.table({"id": [0, 1]} | {f"c{index}": array for index, array in enumerate(arrays)}), self.source)
        self.convert({"object_store": {"url": f"file://{self.source}"}})
        self.assertEqual(pq.read_schema(self.target), pq.read_schema(self.source))
        self.assertTrue(pq.read_table(self.target).equals(pq.read_table(self.source)))

    def test_int96_gets_the_unit_that_its_values_need(self):
        table = pa.table({"id": [0, 1], "far": [datetime.datetime.max] * 2, "fine": pa.array([1000, 1001], pa.timestamp("ns"))})
        pq.write_table(table, self.source, use_deprecated_int96_timestamps=True)
        self.convert()
        self.assertEqual(pq.read_table(self.target), table)

    def test_an_empty_cell_of_a_declared_type_is_null(self):
        self.write("in.csv", "id,price,note\n1,,\n")
        steps = [{"types": {"price": "decimal(9,2)", "note": "string"}}]
        self.convert({"file": {"path": "in.csv", "csv": {"types": {"id": "integer"}}}, "steps": steps})
        self.assertEqual(pq.read_table(self.target).to_pylist(), [{"id": 1, "price": None, "note": ""}])

    def test_a_type_that_messages_lack_is_reported(self):
        self.create("MAP {[1]: 2} AS m, 1::VARIANT AS v")
        self.assertIn('columns "m.key", "v.metadata" are passed on as', self.convert())

    def test_a_changed_schema_widens_each_partition_and_outlasts_a_restart(self):
        outputs = {
            "o": self.objects(key_prefix="o${payload:id}"),
            "f": {"file": {"path": "lake/f${payload:id}/rows.parquet"}},
        }
        for prefix, output in outputs.items():
            self.create("1::INTEGER AS v", "in1.parquet")
            self.create("0.5::DECIMAL(4,2) AS v, INTERVAL 1 DAY AS w", "in2.parquet")
            self.create("2::INTEGER AS v", "in3.parquet")
            self.assertIn('widen the Parquet columns "v"', self.convert(output=output))
            earlier = set(self.lake.rglob("*.parquet"))
            self.convert({"file": {"path": "in1.parquet", "resume": False}}, output)
            for path in set(self.lake.rglob("*.parquet")) - earlier:
                self.assertEqual(query(f"SELECT typeof(v), typeof(w) FROM '{path}'"), [("DECIMAL(12,2)", "INTERVAL")])
            files = f"read_parquet('{self.lake}/{prefix}*/**/*.parquet', union_by_name=true)"
            self.assertEqual(query(f"SELECT count(*), sum(v), count(w) FROM {files}"), [(8, 9, 2)])

    def test_a_transfer_with_steps_keeps_the_types_unless_that_is_turned_off(self):
        self.create("DATE '2026-01-31' AS v")
        self.succeed("transfer", "in.parquet?source_types=false|delay?delay=1ms", "untyped.parquet")
        self.assertEqual(pq.read_schema(self.folder / "untyped.parquet").field("v").type, pa.string())
        self.assertNotIn("warning", self.succeed("transfer", "in.parquet|delay?delay=1ms", "out.parquet"))
        self.assertEqual(self.described(self.target), self.described(self.source))

    def test_declared_columns_keep_the_offset_of_a_local_timestamp_in_utc(self):
        schema = {"instant": "timestamp", "text": "string"}
        row = {"id": 1} | dict.fromkeys(schema, "1970-01-01T00:00:01Z")
        types = dict.fromkeys(schema, "local_timestamp as utc")
        self.write("in", json.dumps({"message_id": 1, "payload": json.dumps(row), "metadata": {"mqb.types": json.dumps(types)}}) + "\n")
        output = {"file": {"path": self.target.name, "format_options": {"schema": schema, "on_unknown_field": "ignore"}}}
        self.convert({"file": {"path": "in", "format": "envelope"}}, output)
        self.assertEqual(query(f"SELECT epoch_ms(instant), text FROM '{self.target}'"), [(1000, row["text"])])

    def test_an_untyped_output_gets_no_types(self):
        self.create("1 AS v")
        self.convert(output={"file": {"path": "out", "format": "envelope"}})
        self.assertNotIn("mqb.types", (self.folder / "out").read_text())

    def test_a_transfer_that_passes_no_row_keeps_the_types(self):
        self.create("INTERVAL 1 DAY AS v, MAP {1: 1.5} AS m")
        self.succeed("transfer", "in.parquet", "out.parquet", "--filter", "id > 5")
        self.assertEqual(query(f"DESCRIBE '{self.target}'"), query(f"DESCRIBE '{self.source}'"))

    def test_whole_prices_can_be_inferred_as_fractions(self):
        for price in (20, 19.99):
            self.write("in.jsonl", json.dumps({"id": 1, "price": price}) + "\n")
            self.convert({"file": {"path": "in.jsonl", "resume": False}}, self.objects(format_options={"infer_fractions": True}))
        self.assertEqual(query(f"SELECT price FROM '{self.lake}/**/*.parquet' ORDER BY 1"), [(19.99,), (20.0,)])


if __name__ == "__main__":
    bridge.main()
