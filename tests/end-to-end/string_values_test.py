"""Strings that stand for numbers, booleans or times, and text in the wrong one of the notations path, expression and template."""
import json

import bridge

STOCK = "stock,minimum,active\n9,10,true\n100,20,false\n"
LOW = {"stock": "9", "minimum": "10", "active": "true"}
SHORT = "stock < minimum"
TARGET = {"file": {"path": "out.jsonl"}}


class Routes(bridge.Case):
    def route(self, *steps, source="in.csv", output=TARGET, **options):
        definition = {"input": {"file": {"path": source, "resume": False} | options}, "steps": steps, "output": output}
        return self.write("r.json", json.dumps({"routes": {"r": definition}}))

    def results(self, *arguments):
        target = self.write("out.jsonl", "")
        self.done = self.bridge(*arguments)
        self.assert_ended(self.done)
        return [json.loads(line) for line in target.read_text().splitlines()]

    def drain(self, *steps, **options):
        return self.results("run", self.route(*steps, **options), "--drain")

    def refusal(self, *steps, **options):
        done = self.bridge("check", self.route(*steps, **options))
        self.assertEqual(done.returncode, 2, done.stderr)
        return done.stderr

    def errors(self):
        return [letter["error"] for letter in json.loads(self.bridge("dlq", "list", "--json").stdout)]


class TextSources(Routes):
    def setUp(self):
        super().setUp()
        self.write("in.csv", STOCK)

    def test_transfer_orders_numeric_cells_as_numbers(self):
        done = self.bridge("transfer", "in.csv", "low.jsonl", "--filter", SHORT)
        self.assertEqual((done.returncode, json.loads((self.folder / "low.jsonl").read_text())), (0, LOW), done.stderr)

    def test_peek_selects_the_rows_that_the_route_would(self):
        self.write("in.jsonl", json.dumps(LOW) + "\n")
        for source, rows in (("in.csv", [LOW]), ("in.jsonl", [])):
            done = self.bridge("peek", source, "--when", SHORT)
            self.assertEqual((done.returncode, list(map(json.loads, done.stdout.splitlines()))), (0, rows), done.stderr)

    def test_every_place_of_an_expression_orders_numeric_cells_as_numbers(self):
        steps = [{"metadata": {"set": {"template": "${expr:(stock) < minimum}"}}},
                 {"transform": {"mapping": {"a": "stock", "b": "$.minimum"}, "metadata": {"computed": SHORT}}},
                 {"when": "a < b", "transform": "set($root, 'when', true)"},
                 {"transform": "merge($root, $meta, {all: [a <= b, a > b, a >= '10', asText(a < b)]})"}]
        output = {"switch": {"when": [{"if": "a < b", "to": TARGET}], "default": {"null": {}}}}
        (row,) = self.drain(*steps, output=output)
        self.assertEqual([row[name] for name in ("a", "template", "computed", "when")], ["9", "true", "true", True])
        self.assertEqual(row["all"], [True, False, False, False])

    def test_a_step_can_be_the_source_and_json_strings_stay_text(self):
        self.write("in.jsonl", json.dumps(LOW) + "\n")
        self.assertEqual(self.drain({"filter": SHORT}, source="in.jsonl"), [])
        self.assertEqual(self.drain({"transform": "stock + minimum"}, source="in.jsonl"), ["910"])
        self.assertEqual(self.drain({"split": {"format": "csv"}}, {"filter": SHORT}, format="whole"), [LOW])

    def test_a_sum_of_two_cells_is_refused_with_both_ways(self):
        for steps in ([{"transform": "{total: stock + minimum}"}], [{"filter": "(stock ?? 0) + minimum > 5"}],
                      [{"transform": "set($root, 'a', 1)"}, {"metadata": {"set": {"k": "${expr:stock + minimum}"}}}],
                      [{"transform": {"mapping": {"stock": "minimum", "minimum": "stock"}, "expression": "x = stock; x + minimum"}}]):
            with self.subTest(steps):
                self.assertRegex(self.refusal(*steps), r"number\(stock\) \+ number\(minimum\) to add .* string\(stock\) \+ .* to join")

    def test_a_sum_with_a_stated_meaning_is_accepted(self):
        ways = "[number(stock) + number(minimum), string(stock) + string(minimum), stock + '-' + minimum]"
        self.assertEqual(self.drain({"transform": ways})[0], [19, "910", "9-10"])
        total = {"transform": "stock + minimum"}
        self.assertEqual(self.drain(total, csv={"types": {"stock": "integer", "minimum": "integer"}}), [19, 120])
        self.assertEqual(self.drain({"transform": "{stock: number(stock), minimum: number(minimum)}"}, total), [19, 120])

    def test_a_comparison_that_can_never_hold_fails_and_names_the_conversion(self):
        for step in ({"filter": "active == true"}, {"transform": "stock == 9"}, {"transform": "stock in [9, 100]"}):
            self.assertEqual(self.drain(step), [])
        self.assertEqual(sorted(error.split("string with ")[1].split("(")[0] for error in self.errors()), ["bool"] * 2 + ["number"] * 4)

    def test_timestamps_are_ordered_as_times(self):
        self.write("in.csv", "a,b\n2026-03-01T12:00:00+02:00,2026-03-01T11:00:00Z\n")
        self.assertEqual(self.drain({"transform": "[a < b, max(a, b) == b, sortBy([b, a], #)[0] == a]"}), [[True, True, True]])

    def test_a_file_of_mq_bridge_keeps_its_rules(self):
        middlewares = [{"transform": {"expression": "{sum: stock + minimum, same: stock == 9}"}}, {"filter": "active != true"}]
        source = {"file": {"path": "in.csv", "format": "csv"}, "middlewares": middlewares}
        self.write("old.json", json.dumps({"r": {"input": source, "output": {"file": {"path": "out.jsonl", "format": "raw"}}}}))
        expected = [{"sum": "910", "same": False}, {"sum": "10020", "same": False}]
        self.assertEqual(self.results("run", "old.json", "--drain"), expected)
        self.write("new.yaml", self.bridge("import", "old.json").stdout)
        self.assertEqual(self.results("run", "new.yaml", "--drain"), expected)


class Notations(Routes):
    def test_a_mapping_refuses_what_is_not_a_path(self):
        for value in ("upper(status)", "total * 2", "$.net + $.tax", "uper(status)", "'shop'", "a ?? b", {"path": "net - tax"}):
            with self.subTest(value):
                self.assertIn("is an expression, not a path; replace mapping with expression: '{n: ",
                              self.refusal({"transform": {"mapping": {"n": value}}}))
        self.assertIn("is a template, not a path", self.refusal({"transform": {"mapping": {"n": "${payload:total}"}}}))

    def test_a_mapping_reads_names_with_signs(self):
        names = ["first-name", "km/h", "Price (EUR)", "Sales in USD", "net - tax", "a.b"]
        self.write("in.jsonl", json.dumps(dict.fromkeys(names, 1)) + "\n")
        mapping = dict(zip("abcdef", names[:4] + [f'$["{name}"]' for name in names[4:]], strict=True))
        self.assertEqual(self.drain({"transform": {"mapping": mapping}}, source="in.jsonl"), [dict.fromkeys("abcdef", 1)])

    def test_a_message_without_any_source_field_of_a_mapping_fails(self):
        self.write("in.jsonl", '{"id":1}\n{"total":5}\n')
        mapping = {"n": "total", "src": {"path": "source", "default": "shop"}}
        self.assertEqual(self.drain({"transform": {"mapping": mapping}}, source="in.jsonl"), [{"n": 5, "src": "shop"}])
        self.assertIn("none of the mapping's source fields", self.errors()[0])

    def test_other_places_of_a_name_refuse_an_expression(self):
        aggregate = {"key": "${payload:k}", "into": "s", "consistency": "single_writer", "fields": {"total": "sum(price * qty)"}}
        for step, text in (({"metadata": {"set": {"k": "${payload:upper(status)}"}}}, "takes a path, not an expression"),
                           ({"metadata": {"set": {"k": "${payload:$.status}"}}}, "begins with a name"),
                           ({"metadata": {"set": {"k": "${metadata:a ?? b}"}}}, "takes a key, not an expression"),
                           ({"aggregate": aggregate}, "expected sum(path)"),
                           ({"weak_join": {"group_by": "lower(customer)", "expected_count": 2, "timeout": "1s"}},
                            "name of a metadata key")):
            with self.subTest(step):
                self.assertIn(text, self.refusal(step))
        self.assertIn("name of a metadata key", self.refusal(output={"switch": {"metadata_key": "lower(kind)", "cases": {"a": TARGET}}}))

    def test_an_expression_that_would_do_something_else_is_refused(self):
        for source, text in (("day == 2026-10-15", "put quotes"), ("{code: 007}", "put quotes"), (r"replace(a, '\d+', 'x')", "literally"),
                             (r"replacePattern(a, '(b)', '\1')", "write $1")):
            with self.subTest(source):
                self.assertIn(text, self.refusal({"transform": source}))


if __name__ == "__main__":
    bridge.main()
