"""Errors of expressions name their place; expressions come from files; `eval` and `describe` help to write them."""
import json
import os
import pathlib
import re

import bridge

ORDER = '{"id":1,"items":[{"qty":1,"price":5},{"qty":"3","price":4}]}\n'
PRODUCT = "map(items, #.qty * #.price)"
MISMATCH = '"*" does not work with the types string and number'
HEAD = "routes:\n  r:\n    input: {file: {path: in.jsonl}}\n    output: {file: {path: out.jsonl}}\n    steps:\n"


class Failures(bridge.Case):
    def test_a_dead_letter_names_line_operands_and_element_wherever_expressions_run(self):
        self.write("in.jsonl", ORDER)
        source = f"len(\n{PRODUCT}\n) > 0"
        outputs = [{"null": {}, "steps": [step]} for step in (
            {"filter": source}, {"transform": source}, {"transform": {"metadata": {"k": source}}}, {"transform": {"tombstone": source}},
            {"when": source, "transform": "1"}, {"metadata": {"set": {"k": "${expr:" + source + "}"}}},
            {"aggregate": {"key": "${payload:id}", "into": "a", "consistency": "single_writer", "expression": source}})]
        outputs.append({"switch": {"when": [{"if": source, "to": {"null": {}}}]}})
        routes = {f"r{i}": {"input": {"file": {"path": "in.jsonl", "format": "lines"}}, "steps": output.pop("steps", []), "output": output}
                  for i, output in enumerate(outputs)}
        done = self.bridge("run", self.write("r.json", json.dumps({"routes": routes})), "--drain")
        self.assertEqual(done.returncode, 3, done.stderr)
        errors = [letter["error"] for letter in json.loads(self.bridge("dlq", "list", "--json").stdout)]
        self.assertEqual(len(errors), len(routes), done.stderr)
        for error in errors:
            self.assertIn(MISMATCH + " (line 2 of the expression, in `#.qty * #.price`, at items[1])", error)

    def test_elements_of_nested_arrays_and_of_library_functions_are_named(self):
        for source, context in (
                ("map(all, map(#.items, (#.price + 1) * #.qty))", "in `(#.price + 1) * #.qty`, at all[0].items[1]"),
                ("sumBy(all[0].items, #.qty)", "at all[0].items[1]"),
                ("reduce(all[0].items, 0, (sum, x) => sum - x['qty'])", "in `sum - x['qty']`, at all[0].items[1]"),
                ("map(all, #.id + (true and ['a secret'] == 1))", 'in `#.id + (true and ["…"] == 1)`, at all[0]'),
                ("find(all, #.id)", "at all[0]"),
                ("map(all, hmac('a', 'a secret' + #.id))", 'in `"…" + #.id`, at all[0]')):
            with self.subTest(source):
                self.assertEqual(self.bridge("eval", source, f'{{"all":[{ORDER}]}}').stderr.splitlines()[-1].strip(), context)

    def test_a_caught_error_keeps_its_text(self):
        self.assertEqual(json.loads(self.bridge("eval", f"try({PRODUCT}, reason => reason)", ORDER).stdout), MISMATCH)

    def test_a_compile_error_in_a_block_has_its_own_line(self):
        block = "\n\n            1 <\n              lenn(a)\n"
        for step in ("- transform: |", "- filter: &f |- # note", "- filter:\n          expression: |",
                     "- transform:\n          expression: |", "- transform: a\n        when: |"):
            with self.subTest(step):
                text = HEAD + "      " + step + block
                self.assertIn(f"r.yaml:{len(text.splitlines())}:15: ", self.bridge("check", self.write("r.yaml", text)).stderr)


class Files(bridge.Case):
    def test_a_host_that_watches_reloads_a_changed_expression_file(self):
        self.write("in.jsonl", '{"a":0}\n{"a":1}\n')
        self.write("keep.expr", "\ufeffa > 0\r\n")
        self.write("map.expr", "`old ${a}`\n")
        self.write("r.yaml", HEAD + "      - filter: {expression_file: keep.expr}\n      - transform: {expression_file: map.expr}\n")
        output = self.write("out.jsonl", "")
        host = self.start("run", "r.yaml", "--watch")
        self.until(lambda: output.read_text() == '"old 1"\n')
        self.write("map.expr", "`new ${a}`\n")
        self.assertTrue(host.wait_for(r"(?s)1 changed.*reloaded"), host.text)
        with open(self.folder / "in.jsonl", "a") as source:
            source.write('{"a":2}\n')
        self.until(lambda: output.read_text() == '"old 1"\n"new 2"\n')

    def test_each_mistake_with_an_expression_file_is_one_error(self):
        self.write("bad.expr", "1 <\n  lenn(a)\n")
        self.write("good.expr", "true")
        for kind in ("filter", "transform"):
            for options, error in (("bad.expr", "bad.expr:2:3: "), ("none.expr", "none.expr cannot be read"), (".", "is not a file"),
                                   ("[a]", "must be the path"), ("good.expr, expression: a", "not both")):
                with self.subTest(kind=kind, options=options):
                    done = self.bridge("check", self.write("r.yaml", HEAD + f"      - {kind}: {{expression_file: {options}}}\n"))
                    self.assertIn(error, done.stderr)
                    self.assertEqual((done.returncode, done.stderr.count("steps[0]")), (2, 1), done.stderr)


class Tools(bridge.Case):
    def test_eval_takes_json_lines(self):
        lines = '{"a":1}\r\n\n{"a":"x"}\n{"a":3}\n'
        done = self.bridge("eval", "a * 2", lines)
        self.assertEqual((done.returncode, done.stdout), (1, "2\n6\n"))
        self.assertIn("input line 3: " + MISMATCH, done.stderr)
        self.assertEqual(self.bridge("eval", "len($text)", lines).stdout, f"{len(lines)}\n")
        self.assertEqual(self.bridge("eval", "--lines", "--template", "${payload:a}", lines).stdout, "1\nx\n3\n")

    def test_describe_knows_functions(self):
        self.assertIn('lower("ÀB") => "àb"', self.bridge("describe", "lower").stdout)
        self.assertRegex(self.bridge("describe", "filter").stdout, r"(?s)^filter: step.*describe function:filter")
        self.assertIn('did you mean "lower"', self.bridge("describe", "function:lowr").stderr)
        for page in pathlib.Path(os.environ["MQB_TEST_DOCS"], "components/functions").iterdir():
            example = re.search(r"^(\w+)\(.* => .*", page.read_text(), flags=re.M)
            self.assertTrue(json.loads(self.bridge("describe", f"function:{example[1]}", "--json").stdout)["examples"], example[0])


if __name__ == "__main__":
    bridge.main()
