"""How the file output carries an inferred Parquet schema through rewrites and restarts. DuckDB reads the files."""

import csv
import json
from pathlib import Path

import bridge
from file_plugin_formats_test import GROUP, Routes, rows
from parquet_oracles import query


class Parquet(Routes):
    FORMAT = "parquet"

    def select(self, columns, pattern):
        return query(f"select {columns} from read_parquet(?)", str(self.folder / pattern))

    def create(self, name, columns):
        query(f"copy (select {columns} from range(3) t(i)) to '{self.folder / name}'")

    def transfer(self, *arguments):
        result = self.bridge("transfer", *arguments)
        self.assertEqual(result.returncode, 0, result.stderr)
        return result.stderr

    def test_late_rows_widen_one_file_also_after_a_kill(self):
        self.feed([*rows(20_000), '{"id":0.5}', *rows(20_000), '{"late":true}'])
        self.writes(GROUP, format_options={"row_group_bytes": 65536})
        running = self.run_until_acknowledged()
        self.assertTrue(running.wait_for("encoded again"))
        running.close()
        self.drain()
        self.assertEqual(self.select("count(*), sum(id), count(late)", "out.parquet"), [(40_002, 2 * sum(range(20_000)) + 0.5, 1)])

    def test_the_journal_keeps_each_records_types_over_a_kill(self):
        records = [({"v": 1}, {"mqb.types": '{"v":"date as days"}'}), ({"w": 2}, {}), ({"x": 3}, {"mqb.types": '{"x":"float"}'})]
        self.feed(json.dumps({"message_id": 1, "payload": payload, "metadata": metadata}) for payload, metadata in records)
        self.writes(GROUP | {"format": "envelope_json"})
        self.run_until_acknowledged().close()
        self.drain()
        self.assertEqual(self.select("max(columns(*))::varchar", "out.parquet"), [("1970-01-02", "2", "3.0")])

    def test_many_late_fields_share_a_few_rewrites(self):
        self.feed(rows(20_000))
        for number in range(60):
            self.feed([*rows(49), json.dumps({f"f{number}": number})])
        self.writes(GROUP, {"batch_size": 50}, format_options={"row_group_bytes": 1024}, fsync="off")
        running = self.run_until_acknowledged()
        bytes_read = int(Path(f"/proc/{running.process.pid}/io").read_text().split()[1])
        self.assertLess(bytes_read, 20 * len(self.content("in")))
        self.stop(running)
        self.assertEqual(self.select("count(*), sum(f1), sum(f59)", "out.parquet"), [(23_000, 1, 59)])

    def test_a_transfer_that_fails_on_a_row_leaves_the_name_free(self):
        self.feed(['{"a":1}', '{"a":"x"}', '{"a":3}'])
        result = self.bridge("transfer", "in?format=lines", "out.parquet")
        self.assertEqual(result.returncode, 1)
        self.assertIn('record 2: the field "a"', result.stderr)
        self.assertEqual(self.select("a", "out.parquet.interrupted-*"), [(1,), (3,)])
        self.assert_no_hidden_files()
        result = self.bridge("transfer", "in?format=lines", "out.parquet|retry|buffer?max_messages=2&every=1ms", "--state-dir", "state")
        self.assertEqual(result.returncode, 3, result.stderr)
        self.assertEqual(self.select("a", "out.parquet"), [(1,), (3,)])

    def test_a_transfer_that_starts_again_infers_its_own_schema(self):
        self.feed(rows(2))
        self.writes(GROUP)
        self.run_until_acknowledged().close()
        self.write("in.csv", "id\na\nb\n")
        self.transfer("in.csv", "out.parquet", "--limit", "1")
        self.assertEqual(self.select("*", "out.parquet"), [("a",)])
        self.assertEqual(self.select("id", "out.parquet.interrupted-*"), [(0,), (1,)])

    def test_csv_gets_every_nested_value(self):
        self.create("in.parquet", "case when i > 0 then {'a': i} end s, map{'k' || i: i} m")
        self.transfer("in.parquet", "out.csv", "--strict")
        cells = list(csv.reader(self.content("out.csv").decode().splitlines()))
        self.assertEqual(cells, [["s", "m"], ["", '{"k0":0}'], ['{"a":1}', '{"k1":1}'], ['{"a":2}', '{"k2":2}']])
        self.assertIn("`csv.nested: json`", self.bridge("transfer", "in.parquet", "flat.csv?csv.nested=flatten").stderr)

    def test_parquet_to_parquet_keeps_the_types_or_warns(self):
        (self.folder / "t/a/b").mkdir(parents=True)
        source = "t/a/b/in.parquet"
        columns = """i::decimal(18,2) "${d}", 0.1::float f, 'inf'::double n, timestamp '2026-01-31' t, map{'k' || i: i} m, null::text s"""
        self.create(source, columns)
        for pattern, target in ((source, "a.parquet"), ("t/**/*.parquet", "b.parquet")):
            self.assertNotIn("warning", self.transfer(pattern, target))
            self.assertEqual(self.select("*, typeof(columns(*))", target), self.select("*, typeof(columns(*))", source))
        self.create("t/other.parquet", "i")
        self.assertNotIn("warning", self.transfer("t/**/*.parquet", "c.parquet"))
        self.assertEqual(self.select("distinct typeof(\"${d}\"), typeof(f)", "c.parquet"), [("DECIMAL(18,2)", "FLOAT")])
        self.assertIn("inferred again", self.transfer("t/**/*.parquet?source_types=false", "e.parquet"))
        self.assertIn("its own output", self.bridge("transfer", "t/**/*.parquet", "t/d.parquet").stderr)

    def test_a_stopped_conversion_fails_and_leaves_the_name_free(self):
        self.feed(rows(100_000))
        running = bridge.Running(self.folder, ["transfer", "in?format=lines|delay?delay=20ms", "out.parquet", "--batch-size", "1"])
        self.addCleanup(running.close)
        self.until(lambda: running.wait_a_moment() and self.content(".out.parquet.journal"))
        running.process.terminate()
        self.assertEqual(running.end(), 1, running.text)
        self.assertFalse((self.folder / "out.parquet").exists())
        self.assertEqual(self.select("min(id)", "out.parquet.interrupted-*"), [(0,)])

    def test_a_uri_declares_a_column(self):
        self.write("in.csv", "id\n7\n")
        for name, parameter in (("a", "schema.id=int8"), ("b", 'schema={"id":"int8"}')):
            self.transfer("in.csv", f"{name}.parquet?format_options.{parameter}")
            self.assertEqual(self.select("id, typeof(id)", f"{name}.parquet"), [(7, "TINYINT")])

    def test_parquet_is_not_read_as_text(self):
        self.create("in.parquet", "1 id")
        for name in ("csv", "lines", "jsonl"):
            self.assertIn("set `format: parquet`", self.bridge("transfer", f"in.parquet?format={name}", f"{name}.jsonl").stderr)

    def test_a_series_keeps_its_schema_over_a_restart(self):
        targets = {
            "a/*": {"path": "a/out.parquet", "rolling": {"every": "1h"}},
            "b/*": {"path": "b/${payload:key}.parquet"},
            "c/*": {"path": "c", "name_by": "source_position"},
        }
        for pattern, target in targets.items():
            with self.subTest(pattern):
                self.write("in", "")
                self.writes({"group": pattern[0]}, **target)
                self.feed(['{"key":"x","value":1}'])
                self.drain()
                self.feed(json.dumps({"key": "y", "value": value}) for value in (1.6, 3))
                self.assertEqual(self.drain()["dead_lettered"], 1)
                self.assertEqual(sorted(self.select("value", pattern)), [(1,), (3,)])


if __name__ == "__main__":
    bridge.main()
