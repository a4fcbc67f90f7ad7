"""Saves one text in each form of encoding_table.py for each reader of text. A class is one plugin, and a test is one reader.

Each cell gives the right text or the reader's named error, and never other characters."""

import json
import pathlib
import shutil
import subprocess

import bridge
from encoding_table import Form, forms
from routes import file

SAVE_AS_UTF8 = r"text\b.*\d: .*; save the file as UTF-8"
NAMES_THE_OPTION = r"`encoding|encoding: |UTF-32"
ONE_MESSAGE = {"static": {"body": "{}", "count": 1}}
WHOLE_FILE = file("text", format="whole", stable_for="0s")
RECORD = '{"a":"WORD"}'


def static(body):
    return {"static": {"body": body, "count": 1}}


def routes_text(source, *steps):
    route = {"input": source, "steps": steps, "output": file("out", verbatim=True), "on_error": "stop"}
    return json.dumps({"routes": {"r": route}})


class Case(bridge.Case):
    unsupported = ()  # the encodings that a reader of records refuses

    def run_routes(self, *arguments):
        """Returns the delivered bytes and the log."""
        log = self.bridge("run", *arguments, "--drain").stderr
        output = self.folder / "out"
        return output.read_bytes().removesuffix(b"\n") if output.exists() else b"", log

    def drain(self, source, *steps, arguments=()):
        self.write("routes.json", routes_text(source, *steps))
        return self.run_routes("routes.json", *arguments)

    def word_in(self, form, done):
        """For a command that prints a report: the word if it is shown, else all that was printed."""
        return (form.word if form.word in done.stdout else done.stdout).encode(), done.stderr

    def run_tool(self, name, *arguments):
        tool = pathlib.Path(bridge.BINARY).with_name(name)
        return subprocess.run([tool, *arguments], cwd=self.folder, capture_output=True, text=True, check=False, timeout=bridge.PATIENCE)

    def cells(self, template, name="text", has_option=False):
        """Yields each form, with only its file in the folder."""
        for form in forms(has_option):
            shutil.rmtree(self.folder)
            (self.folder / name).parent.mkdir(parents=True)
            (self.folder / name).write_bytes(form.save(template))
            yield form

    def assert_cell(self, form, outcome, expected, error):
        """`expected` is None where the reader must refuse."""
        delivered, log = outcome
        with self.subTest(form):
            self.assertEqual(delivered, b"" if expected is None else expected.replace("WORD", form.word).encode(), log)
            if expected is None:
                self.assertRegex(log, error)

    def assert_reads_file(self, template, read, expected="WORD", name="text", error=SAVE_AS_UTF8):
        """For a file of the configuration, which has no option `encoding`."""
        for form in self.cells(template, name):
            self.assert_cell(form, read(form), expected if form.is_readable else None, error)

    def assert_reads_data(self, template, read, expected=RECORD, name="text"):
        """For records, whose reader has the option `encoding`."""
        for form in self.cells(template, name, has_option=True):
            is_readable = form.is_readable and form.encoding not in self.unsupported
            self.assert_cell(form, read(form.options), expected if is_readable else None, NAMES_THE_OPTION)

    def assert_reads_format(self, name, template, expected=RECORD):
        self.assert_reads_data(template, lambda options: self.drain(file("text", format=name, **options)), expected)


class Host(Case):
    def test_a_yaml_route_file(self):
        text = "routes:\n  r:\n    input: {static: {body: WORD, count: 1}}\n    output: {file: {path: out, format: lines}}\n"
        self.assert_reads_file(text, lambda _: self.run_routes("text.yaml"), name="text.yaml")

    def test_a_json_route_file(self):
        self.assert_reads_file(routes_text(static("WORD")), lambda _: self.run_routes("text.json"), name="text.json")

    def test_dotenv(self):
        error = SAVE_AS_UTF8.replace("text", r"\.env", 1)
        self.assert_reads_file("A=WORD\n", lambda _: self.drain(static("${A}")), name=".env", error=error)

    def test_an_env_file(self):
        self.assert_reads_file("A=WORD\n", lambda _: self.drain(static("${A}"), arguments=("--env-file", "text")))

    def test_a_secret_file(self):
        self.assert_reads_file("WORD\n", lambda _: self.drain(static("${file:text}")))

    def test_an_expression_file(self):
        step = {"transform": {"expression_file": "text"}}
        self.assert_reads_file('{a: "WORD"}\n', lambda _: self.drain(ONE_MESSAGE, step), RECORD)

    def test_a_sample_of_try(self):
        def read(form):
            self.write("routes.json", routes_text(file("in.jsonl", format="jsonl", **form.options), {"transform": "a"}))
            return self.word_in(form, self.bridge("try", "routes.json", "text.jsonl"))

        for form in self.cells(RECORD + "\n", "text.jsonl", has_option=True):
            self.assert_cell(form, read(form), "WORD" if form.is_readable else None, SAVE_AS_UTF8)


class File(Case):
    def test_csv(self):
        self.assert_reads_format("csv", "a\nWORD\n")

    def test_a_csv_header(self):
        self.assert_reads_format("csv", "WORD,b\nx,y\n", '{"WORD":"x","b":"y"}')

    def test_tsv(self):
        self.assert_reads_format("tsv", "a\tb\nWORD\tx\n", '{"a":"WORD","b":"x"}')

    def test_jsonl(self):
        self.assert_reads_format("jsonl", RECORD + "\n")

    def test_json_array(self):
        self.assert_reads_format("json_array", f"[{RECORD}]\n")

    def test_envelope(self):
        line = f'{{"message_id":"01890000-0000-7000-8000-000000000001","payload":{RECORD}}}'
        for form in self.cells(line, has_option=True):
            outcome = self.drain(file("text", format="envelope", **form.options))
            if form == Form("ibm037", is_marked=False, is_configured=False):
                self.assertEqual(outcome[0], form.save(line))  # nothing in it resembles an envelope, so it is a line of bytes
            else:
                self.assert_cell(form, outcome, RECORD if form.is_readable else None, NAMES_THE_OPTION)

    def test_lines_pass_bytes_unless_an_encoding_is_marked_or_set(self):
        for form in self.cells("WORD", has_option=True):
            delivered, log = self.drain(file("text", **form.options))
            if form.is_marked or form.is_configured:
                self.assert_cell(form, (delivered, log), "WORD" if form.is_readable else None, NAMES_THE_OPTION)
            else:
                with self.subTest(form):
                    self.assertEqual(delivered, form.save("WORD"), log)

    def test_whole_passes_every_byte(self):
        for form in self.cells("WORD"):
            with self.subTest(form):
                self.assertEqual(self.drain(WHOLE_FILE)[0], form.save("WORD"))


class Split(Case):
    def assert_splits(self, name, template):
        self.assert_reads_data(template, lambda options: self.drain(WHOLE_FILE, {"split": {"format": name} | options}))

    def test_csv(self):
        self.assert_splits("csv", "a\nWORD\n")

    def test_jsonl(self):
        self.assert_splits("jsonl", RECORD + "\n")


class ObjectStore(Case):
    def test_csv(self):
        def read(options):
            return self.drain({"object_store": {"url": f"file://{self.folder}/bucket", "format": "csv"} | options})

        self.assert_reads_data("a\nWORD\n", read, name="bucket/text")


class Xml(Case):
    unsupported = ("utf-32le", "utf-32be")

    def test_the_step(self):
        self.assert_reads_data("<a>WORD</a>", lambda options: self.drain(WHOLE_FILE, {"xml": {"to": "json"} | options}))

    def test_the_format(self):
        document = "<list><r><a>WORD</a></r></list>"
        self.assert_reads_data(document, lambda options: self.drain(file("text", format="xml", format_options=options)))


class Command(Case):
    def test_a_plugin_manifest(self):
        manifest = {"protocol": 1, "version": "1", "licence": "MIT", "run": ["true"], "schema": {"description": "WORD"}, "step": {}}

        def read(form):
            return self.word_in(form, self.bridge("describe", "text", "--plugin-dir", "."))

        self.assert_reads_file(json.dumps(manifest), read, name="text.plugin.json")


class JsonSchema(Case):
    def test_a_schema_file(self):
        def read(form):
            return self.drain(static(RECORD.replace("WORD", form.word)), {"json_schema": {"schema_file": "text"}})

        self.assert_reads_file('{"properties": {"a": {"const": "WORD"}}}', read, RECORD)

    def test_the_schema_file_of_transform(self):
        schema = '{"type": "object", "properties": {"a": {"type": "string", "default": "WORD"}}}'
        self.assert_reads_file(schema, lambda _: self.drain(ONE_MESSAGE, {"transform": {"schema_file": "text"}}), RECORD)


class Avro(Case):
    def test_a_schema_file(self):
        schema = {"type": "record", "name": "r", "fields": [{"name": "a", "type": "string", "default": "WORD"}]}
        steps = [{"avro": {"to": target, "schema_file": "text"}} for target in ("avro", "json")]
        self.assert_reads_file(json.dumps(schema), lambda _: self.drain(ONE_MESSAGE, *steps), RECORD)


class Protobuf(Case):
    def test_a_proto_file(self):
        schema = 'syntax = "proto3"; message R { string a = 1 [json_name = "WORD"]; }'
        options = {"schema_file": "text.proto", "record_name": "R"}
        steps = [{"protobuf": options | {"to": "protobuf"}}, {"protobuf": options | {"to": "json", "proto_names": False}}]
        self.assert_reads_file(schema, lambda _: self.drain(static('{"a":"x"}'), *steps), '{"WORD":"x"}', name="text.proto")


class Copybook(Case):
    def test_a_layout_file(self):
        layout = "       01 R.\n          05 A PIC X(20) VALUE 'WORD'.\n"
        steps = [{"copybook": {"to": target, "layout_file": "text", "encoding": "utf-8"}} for target in ("copybook", "json")]
        self.assert_reads_file(layout, lambda _: self.drain(ONE_MESSAGE, *steps), '{"A":"WORD"}')


class Connect(Case):
    SINK = (("name", "out"), ("connector.class", "FileStreamSink"), ("topics", "orders"), ("file", "WORD"))

    def imported(self, form, name):
        return self.word_in(form, self.run_tool("mqbridge-connect-import", name))

    def test_json(self):
        self.assert_reads_file(json.dumps(dict(self.SINK)), lambda form: self.imported(form, "text.json"), name="text.json")

    def test_properties_are_latin1_without_a_mark_as_java_specifies(self):
        for form in self.cells("".join(f"{key}={value}\n" for key, value in self.SINK)):
            outcome = self.imported(form, "text")
            if form.is_marked or form.encoding.startswith(("utf-16", "utf-32", "ibm")):
                self.assert_cell(form, outcome, "WORD" if form.is_readable else None, f"{SAVE_AS_UTF8}|has no connector.class")
            else:
                with self.subTest(form):
                    self.assertIn("file was read as ISO 8859-1", outcome[0].decode() + outcome[1])


class Qmb(Case):
    def test_a_configuration_file(self):
        def read(form):
            """Names are ASCII, so only the error about another name shows the text."""
            log = self.run_tool("mqbridge-qmb-import", "text").stderr
            return (form.word.encode() if f'the LSQ "{form.word}"' in log else b""), log

        self.assert_reads_file("WORD D B S\n", read)


if __name__ == "__main__":
    bridge.main()
