"""Route files and .env files as people save them, and the diagnostics for common mistakes in them."""
import json
import unittest

import bridge

ROUTE = """\
# Zürich
routes:
  r:
    input:
      static:
        count: 1
        body: |-
          ${A}
          ü

    output:
      file: {path: out, format: lines, verbatim: true}
"""
JSON_ROUTE = json.dumps(
    {"routes": {"r": {"input": {"static": {"count": 1, "body": "${A}\nü"}},
                      "output": {"file": {"path": "out", "format": "lines", "verbatim": True}}}}},
    indent="\t", ensure_ascii=False)
DOTENV = "# Zürich\nB=y\n\nexport A=é\t# a comment\nC=z\n"
SAVED_AS = {
    "CRLF": lambda text: text.replace("\n", "\r\n").encode(),
    "CR": lambda text: text.replace("\n", "\r").encode(),
    "CRCRLF": lambda text: text.replace("\n", "\r\r\n").encode(),
    "BOM": lambda text: text.encode("utf-8-sig"),
    "two BOMs": lambda text: ("\ufeff\n" + text).encode("utf-8-sig"),
    "empty lines": lambda text: f"\n \n{text}\n\n".encode(),
    "UTF-16 with CRLF": lambda text: text.replace("\n", "\r\n").encode("utf-16"),
    "UTF-16BE": lambda text: ("\ufeff" + text).encode("utf-16-be"),
    "UTF-32": lambda text: text.encode("utf-32"),
}
STATIC = {"static": "x"}
NULL = {"null": {}}
needs_kafka = unittest.skipUnless((bridge.PLUGINS / "libmqb_kafka.so").exists(), "needs the kafka plugin")


class Case(bridge.Case):
    def check(self, text, code=0, name="r.yaml"):
        self.write(name, text if isinstance(text, str) else json.dumps({"routes": {"r": text}}))
        done = self.bridge("check", name)
        self.assertEqual(done.returncode, code, done.stderr)
        return done

    def written(self, name="r.yaml"):
        (self.folder / "out").unlink(missing_ok=True)
        done = self.bridge("run", name, "--drain")
        self.assertEqual(done.returncode, 0, done.stderr)
        return (self.folder / "out").read_text()


class Encodings(Case):
    def test_line_endings_and_encodings_give_the_result_of_the_clean_file(self):
        for name, text in (("r.yaml", ROUTE), ("r.json", JSON_ROUTE)):
            for form, save in SAVED_AS.items():
                with self.subTest(name, form=form):
                    (self.folder / name).write_bytes(save(text))
                    (self.folder / ".env").write_bytes(save(DOTENV))
                    self.assertEqual(self.bridge("check", name).stderr, "")
                    self.assertEqual(self.written(name), "é\nü\n")

    def test_other_mixed_and_truncated_encodings_are_refused_with_their_place(self):
        for data, error in ((b"# \xc3\xbc\n# \xfc\n", "r.yaml:2:3: the text is not valid UTF-8; save the file as UTF-8\n"),
                            (ROUTE.encode("cp1252"), "r.yaml:1:4: the text is not valid UTF-8"),
                            (ROUTE.encode("utf-16-le"),
                             "r.yaml:1:2: the text has a NUL character, as UTF-16 without a byte order mark has"),
                            ("a:\nb:".encode("utf-16")[:-1], "r.yaml:2:2: the text is not valid UTF-16LE")):
            (self.folder / "r.yaml").write_bytes(data)
            done = self.bridge("check", "r.yaml")
            self.assertEqual((done.returncode, done.stderr[:len(error)]), (2, error))

    def test_a_repeated_name_and_an_unexpanded_variable_warn(self):
        self.write(".env", "A=${B}/x\nA=second\nC='${B}'\nD=\"\\${B}\"\nE=\"${B}\"\n")
        lines = self.check(ROUTE).stderr.splitlines()
        self.assertEqual([line.split(";")[0] for line in lines],
                         [".env:1:1: warning: A: ${…} is not expanded in this file",
                          ".env:2:1: warning: A: is already set in line 1, so this line is ignored",
                          ".env:5:1: warning: E: ${…} is not expanded in this file"])

    def test_a_backslash_that_escapes_nothing_is_kept(self):
        self.write(".env", 'A="C:\\temp\\"x"\n')
        self.write("r.yaml", ROUTE)
        self.assertEqual(self.written(), 'C:\\temp"x\nü\n')

    def test_letter_case_is_named(self):
        self.assertIn('Input: unknown key (did you mean "input"?)', self.check("Input: {static: x}\nOutput: {memory: {}}", 2).stderr)
        (self.folder / "routes").mkdir()
        for name in ("a.yaml", "B.YAML"):
            self.write(f"routes/{name}", "input: {static: x}\noutput: null\n")
        self.assertRegex(self.bridge("check", "routes").stderr, r"\Aroutes/B.YAML: warning: is not loaded .* rename it to \*.yaml\n\Z")


class Syntax(Case):
    def test_a_syntax_error_names_its_cause(self):
        for name, text, place, cause in (
            ("r.yaml", "r:\n\tinput: {static: x}\n", "2:1", "tab in indentation"),
            ("r.yaml", "r:\n  input:\n    static: x\n\toutput: null\n", "4:1", "tab in indentation"),
            ("r.yaml", "r:\n  input:\u00a0{static: x}\n  output: null\n", "2:3", "no-break space"),
            ("r.yaml", "r:\n  batch_size:\u00a02\n  input: {static: x}\n", "2:14", "no-break space"),
            ("r.yaml", "```yaml\nr: {}\n```\n", "1:1", "Markdown code fence"),
            ("r.json", '{"r": {"batch_size": NaN}}', "1:22", "does not allow NaN"),
            ("r.yaml", "r:\n\u00a0\u00a0input: {static: x}\n", "2:1", "no-break space"),
            ("r.yaml", "r: {input: {file: {path: ${IN}}}}\n", "1:27", "in quotes"),
            ("r.yaml", "r: {input: {file: {path: *.csv}}}\n", "1:26", "put the whole value in quotes"),
            ("r.yaml", "r:\n  description: @home\n", "2:16", "put the whole value in quotes"),
            ("r.yaml", "r:\n  description: note: x\n", "2:20", "in quotes"),
            ("r.yaml", 'r:\n  description: "C:\\data"\n', "2:21", "single quotes"),
            ("r.yaml", 'r:\n  description: "a" == b\n', "2:20", "put the whole value in quotes"),
            ("r.yaml", "r:\n  description: 'a' in b\n", "2:20", "put the whole value in quotes"),
            ("r.json", '// routes\n{"r": {}}', "1:1", "does not allow comments"),
            ("r.json", '{"r": {"description": "a \\" // b",\n}}', "1:34", "trailing comma"),
            ("r.json", "{'r': {}}", "1:2", "double quotes"),
        ):
            with self.subTest(text):
                self.assertRegex(self.check(text, 2, name).stderr, rf"{name}:{place}: .*{cause}")

    def test_typographic_quotes_warn_unless_they_are_quoted(self):
        self.assertIn("r.yaml:1:17: warning: typographic quotes", self.check("input: {static: “x”}\noutput: null\n").stderr)
        self.assertEqual(self.check("input: {static: '“x”'}\noutput: null\n").stderr, "")


class Warnings(Case):
    def test_a_missing_or_empty_output_is_refused(self):
        for rest in (
            "",
            "    output:\n",
            "    output:",
            "    output: {}\n",
            "    output:\n  nullable: {input: {static: x}, output: null}\n",
            "    output: {ref: sink}\nendpoints:\n  sink:\n",
        ):
            with self.subTest(rest):
                self.assertRegex(
                    self.check("routes:\n  r:\n    input: {static: x}\n" + rest, 2).stderr,
                    r"\A\S+ routes.r.output: is missing or empty.*\n\Z",
                )

    def test_an_explicit_null_does_not_warn(self):
        for rest in ("output: {null: {}}", "output: null", "output: ~", "output: 'null'"):
            with self.subTest(rest):
                self.assertEqual(self.check(f"routes:\n  r:\n    input: {{static: x}}\n    {rest}\n").stderr, "")

    def test_a_filter_after_a_mapping_that_removed_its_field(self):
        self.write("in", '{"a":5}\n')
        done = self.bridge("transfer", 'file:in?format=lines|filter?expression=a>1|transform?mapping={"b":"a"}', "-", "--drain")
        self.assertEqual((done.returncode, done.stdout), (0, ""))
        self.assertRegex(done.stderr, r'reads the field "a", which the mapping of \S+ has already removed.* transform -> filter\.')

    def test_the_input_runs_before_the_output(self):
        route = {"input": STATIC | {"steps": [{"transform": {"mapping": {"who.name": "name"}}}]},
                 "output": NULL | {"steps": [{"retry": {}}, {"filter": "who.age > 1"}]}}
        self.assertRegex(self.check(route).stderr,
                         r'r.output.steps\[1\].filter: reads the field "who.age".* transform -> retry -> filter')

    def test_fields_that_may_exist_do_not_warn(self):
        mapping = {"mapping": {"b.c": "a"}}
        for steps in (
            [{"filter": "a > 1"}, {"transform": mapping}],
            [{"transform": mapping}, {"filter": "b.c.d > 1 and b != null and b['c'] == meta.a"}],
            [{"transform": mapping | {"on_error": "pass"}}, {"filter": "a > 1"}],
            [{"transform": mapping | {"schema": {"properties": {"a": {"default": 2}}}}}, {"filter": "a > 1"}],
            [{"transform": mapping}, {"transform": {"expression": "{a: b.c}"}}, {"filter": "a > 1"}],
        ):
            with self.subTest(steps):
                self.assertEqual(self.check({"input": STATIC | {"steps": steps}, "output": NULL}).stderr, "")

    def test_the_steps_of_mq_bridge_that_have_no_effect_are_refused(self):
        for name in ("parallel", "metrics"):
            done = self.check({"input": STATIC, "steps": [{name: {}}], "output": NULL}, 2)
            self.assertRegex(done.stderr, rf"routes.r.steps\[0\].{name}: .*no effect")


@needs_kafka
class Kafka(Case):
    """`check` without --connect opens no connection."""

    def kafka(self, code=0, **options):
        return self.check({"input": {"kafka": {"url": "broker.invalid:9092", "topic": "t"} | options}, "output": NULL}, code)

    def test_client_options_may_be_a_map(self):
        self.assertEqual(self.kafka(consumer_options={"auto.offset.reset": "earliest", "fetch.min.bytes": 10}).stderr, "")
        self.assertIn("no.such.property", self.kafka(2, consumer_options={"no.such.property": "1"}).stderr)

    def test_familiar_keys_point_to_their_place(self):
        for key in ("bootstrap_servers", "bootstrap.servers", "host"):
            self.assertIn(f'{key}: unknown key (did you mean "url"?)\n', self.kafka(2, **{key: "x"}).stderr)
        self.assertIn("consumer_options: {fetch.min.bytes: 1}", self.kafka(2, **{"fetch.min.bytes": 1}).stderr)

    def test_an_alias_takes_a_list_like_its_option(self):
        done = self.check({"input": {"kafka": {"brokers": ["broker.invalid:9092"], "topic": "t"}}, "output": NULL})
        self.assertEqual(done.stderr, "")

    def test_at_most_once_names_the_missing_group(self):
        self.assertIn("at most once (input.kafka does not acknowledge messages because group is not set)", self.kafka(group=None).stdout)
        self.assertNotIn("at most once", self.kafka().stdout)


if __name__ == "__main__":
    bridge.main()
