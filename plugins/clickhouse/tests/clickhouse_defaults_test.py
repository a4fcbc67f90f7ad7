"""The defaults of clickhouse, and where its input starts."""

import json
import re
from unittest import mock

import bridge
import clickhouse_server
from database_options import Case


class Defaults(Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(clickhouse_server.RelayedClickHouse())

    def setUp(self):
        super().setUp()
        self.server.sql(f"CREATE TABLE {self.name} (id Int32) ENGINE = MergeTree ORDER BY id")

    def table(self, **options):
        return {"clickhouse": {"url": self.server.url(), "database": "mqb", "table": self.name} | options}

    def cursor(self, **options):
        return self.table(cursor_column="id", single_writer=True, **options)

    def insert(self, number):
        self.server.sql(f"INSERT INTO {self.name} VALUES ({number})")
        return {"id": number}

    def test_names_and_defaults(self):
        self.assert_defaults("input", [(self.cursor(), {"group": "r"}), (self.cursor(resume=False), {"group": None})])
        outputs = [(self.table(on_unknown_field="ignore"), {"on_unknown_field": "ignore"}), (self.table(columns=["id"]), "map each column")]
        self.assert_defaults("output", outputs)

    def test_only_a_table_raises_the_send_window(self):
        for options, window in (({"table": "t"}, 64), ({"lookup_query": "SELECT 1"}, 8)):
            output = {"clickhouse": {"url": self.server.url()} | options}
            self.write("r.json", json.dumps({"routes": {"r": {"input": {"static": "x"}, "output": output}}}))
            route = json.loads(self.bridge("explain", "r.json", "--json").stdout)["routes"]["r"]
            self.assertEqual(route["max_being_sent"], 512 * window)

    def test_a_table_is_literal_text_outside_a_mirror(self):
        self.write("in.jsonl", '{"id": 1}\n')
        output = self.table(table="${metadata:x}", create=True)
        self.write("r.json", json.dumps({"routes": {"r": {"input": {"file": {"path": "in.jsonl", "format": "lines"}}, "output": output}}}))
        self.assertIn("used as literal text", self.bridge("run", "r.json", "--drain").stderr)
        self.assertEqual(self.server.sql("SELECT id FROM `${metadata:x}`"), [[1]])

    def test_a_cursor_saves_its_position(self):
        self.assert_reads_all_once(self.cursor(), self.insert)

    def test_a_cursor_that_can_skip_rows_is_refused(self):
        self.assertEqual(self.bridge("check", self.route_file(self.table(cursor_column="id"))).returncode, 2)
        self.assert_check(self.route_file(self.table(cursor_column="id"), require=["at_most_once"]))

    def test_a_cursor_first_reads_the_rows_without_a_value(self):
        self.server.sql(f"ALTER TABLE {self.name} ADD COLUMN at Nullable(DateTime)")
        self.server.sql(f"INSERT INTO {self.name} SELECT number, if(number < 2500, NULL, toDateTime(number)) FROM numbers(2600)")
        path = self.route_file(self.table(cursor_column="at", min_age="1s"))
        self.assertEqual(sorted(row["id"] for row in self.run_file(path)), list(range(2600)))
        self.assertEqual(self.run_file(path), [])

    def test_a_named_position_needs_a_place(self):
        self.insert(1)
        address = self.server.url().replace("http:", "clickhouse:")
        result = self.bridge("transfer", f"{address}?table=mqb.{self.name}&cursor_column=id&group=c", "-", "--drain")
        self.assertEqual((result.returncode, result.stdout), (1, ""), result.stderr)
        self.assertIn("no state directory", result.stderr)


class OlderServer(clickhouse_server.Case):
    def post(self, path, *request):
        """The server refuses the newer settings in its own words."""
        renamed = re.sub(r"(empty_as_default|array_of_tuples|trim_fixed_string)=", r"\1_absent=", path)
        status, headers, body = self.server.post(renamed, *request)
        return status, headers, body.replace(b"_absent", b"")

    def test_portable_values_omits_the_settings_that_the_server_lacks(self):
        self.enterContext(mock.patch.object(self.server.relay, "post", self.post))
        self.create("id UInt8", "ORDER BY id")
        rows = [{"id": number} for number in range(10)]
        self.assertEqual(self.insert(rows), [])
        lookup = self.output(lookup_query=f"SELECT id FROM {self.table} WHERE id = ${{payload:id}}")
        self.drain(input=self.server.input(self.table), steps=[{"lookup": {"from": lookup, "into": "row"}}])
        self.assertEqual(self.lines(), [row | {"row": row} for row in rows])

        own = self.server.input(self.table, settings={"output_format_trim_fixed_string": 1})
        host = self.launch("--drain", input=own)
        self.assertEqual(host.end(), 1)
        self.assertIn("output_format_trim_fixed_string", host.text)


if __name__ == "__main__":
    bridge.main()
