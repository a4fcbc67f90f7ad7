"""How the file output carries an inferred Parquet schema through rewrites and restarts. DuckDB reads the files."""

import json

import bridge
from file_plugin_formats_test import GROUP, Routes, rows
from parquet_oracles import query


class Parquet(Routes):
    FORMAT = "parquet"

    def select(self, columns, pattern):
        return query(f"select {columns} from read_parquet(?)", str(self.folder / pattern))

    def test_late_rows_widen_one_file_also_after_a_kill(self):
        self.feed([*rows(20_000), '{"id":0.5}', *rows(20_000), '{"late":true}'])
        self.writes(GROUP, format_options={"row_group_bytes": 65536})
        running = self.run_until_acknowledged()
        self.assertTrue(running.wait_for("encoded again"))
        running.close()
        self.drain()
        self.assertEqual(self.select("count(*), sum(id), count(late)", "out.parquet"), [(40_002, 2 * sum(range(20_000)) + 0.5, 1)])

    def test_a_series_keeps_its_schema_over_a_restart(self):
        targets = {
            "a/*": {"path": "a/out.parquet", "rolling": {"every": "1h"}},
            "b/*": {"path": "b/${payload:key}.parquet"},
            "c/*": {"path": "c", "name_by": "source_position"},
        }
        for pattern, target in targets.items():
            with self.subTest(pattern):
                self.write("in", "")
                self.writes(GROUP | {"group_id": pattern[0], "source_metadata": True}, **target)
                self.feed(['{"key":"x","value":1}'])
                self.drain()
                self.feed(json.dumps({"key": "y", "value": value}) for value in (1.6, 3))
                self.assertEqual(self.drain()["dead_lettered"], 1)
                self.assertEqual(sorted(self.select("value", pattern)), [(1,), (3,)])


if __name__ == "__main__":
    bridge.main()
