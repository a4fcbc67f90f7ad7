"""The commands that a new user tries first: copy with plain paths, aliases, and generated routes."""
import gzip
import json
import os
import subprocess

import bridge

CSV = "id,name\n1,bolt\n2,nut\n"
JSONL = '{"id":"1","name":"bolt"}\n{"id":"2","name":"nut"}\n'
ROUTE = "r: {input: {file: {path: in, format: raw}}, output: {file: {path: out, format: raw}}}\n"


class CliCase(bridge.Case):
    def succeed(self, *arguments):
        done = self.bridge(*arguments)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done

    def refuse(self, expected, *arguments):
        done = self.bridge(*arguments)
        self.assertEqual(done.returncode, 2, done.stderr)
        self.assertIn(expected, done.stderr)

    def text(self, name):
        return (self.folder / name).read_text()

    def pipe(self, data, *arguments):
        done = subprocess.run([bridge.BINARY, "copy", *arguments], cwd=self.folder, env=bridge.environment(), input=data, text=True,
                              capture_output=True, timeout=bridge.PATIENCE, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def require_plugin(self, name):
        if not (bridge.PLUGINS / f"libmqb_{name}.so").exists():
            self.skipTest(f"the {name} plugin is not built")


class PlainPaths(CliCase):
    def setUp(self):
        super().setUp()
        self.write("a.csv", CSV)

    def test_U28_the_first_copy_ends_without_a_warning(self):
        done = self.succeed("copy", "a.csv", "b.jsonl")
        self.assertEqual(self.text("b.jsonl"), JSONL)
        self.assertNotIn("warning", done.stderr)

    def test_U28_extensions_select_formats_in_any_letter_case(self):
        for name, parse, expected in (("b.TSV", str, CSV.replace(",", "\t")), ("b.Csv", str, CSV), ("b.NDJSON", str, JSONL),
                                      ("b.JSON", json.loads, [json.loads(line) for line in JSONL.splitlines()]),
                                      ("b.txt", str, JSONL), ("b", str, JSONL)):
            with self.subTest(name):
                self.succeed("copy", "a.csv", name)
                self.assertEqual(parse(self.text(name)), expected)
                self.assertEqual(self.succeed("copy", name, "-?format=csv").stdout, CSV)

    def test_U28_compression_suffixes(self):
        for name in ("b.csv.gz", "c.CSV.GZ", "b.jsonl.zst", "b.tsv.LZ4"):
            with self.subTest(name):
                self.succeed("copy", "a.csv", name)
                self.assertNotIn((self.folder / name).read_bytes()[:1], (b"i", b"{"))
                self.assertEqual(self.succeed("copy", name, "-").stdout, JSONL)
        self.assertEqual(gzip.decompress((self.folder / "c.CSV.GZ").read_bytes()).decode(), CSV)

    def test_U28_a_standard_stream_opposite_a_path_carries_payloads(self):
        self.pipe(JSONL, "-", "b.csv")
        self.pipe("plain\n", "-", "b.log")
        self.pipe(CSV, "-?format=csv", "b.jsonl")
        self.assertEqual([self.text(name) for name in ("b.csv", "b.log", "b.jsonl")], [CSV, "plain\n", JSONL])
        self.assertEqual(self.succeed("copy", "b.log", "-").stdout, "plain\n")
        self.assertEqual(json.loads(self.pipe("plain\n", "-?format=raw", "-"))["payload"], "plain")

    def test_U28_file_uris_keep_their_defaults(self):
        self.write("b.jsonl", "kept\n")
        self.succeed("copy", "file:a.csv", "file:b.jsonl", "--drain")
        first, *envelopes = self.text("b.jsonl").splitlines()
        self.assertEqual((first, [json.loads(line)["payload"] for line in envelopes]), ("kept", CSV.splitlines()))

    def test_U28_dotted_parameters_and_middlewares(self):
        self.write("a.txt", "id;name\n1;bolt\n2;nut\n")
        for source in ("a.txt", "file:a.txt"):
            done = self.succeed("copy", source + "?format=csv&csv.separator=;&csv.types.id=integer|filter?expression=id>1", "-?format=raw",
                                "--drain")
            self.assertEqual(done.stdout, '{"id":2,"name":"nut"}\n')
        self.refuse('"file.csv" has no parameter "seperator" (did you mean "separator"?)', "copy", "a.csv?csv.seperator=;", "-")

    def test_U28_a_path_is_literal(self):
        for name in ("100% #1 & $HOME.csv", "./12:30.csv", "a|b?c=d.csv", "ü%41.csv"):
            with self.subTest(name):
                self.write(name, CSV)
                self.assertEqual(self.succeed("copy", name, "-").stdout, JSONL)
        self.succeed("copy", self.folder / "a.csv", self.folder / "50% $x.jsonl")
        self.assertEqual(self.text("50% $x.jsonl"), JSONL)

    def test_U28_patterns_and_templates(self):
        self.write("b.csv", "id,name\n3,pin\n")
        self.succeed("copy", "?.csv", "out/${payload:name}.csv")
        self.assertEqual(sorted(path.name for path in (self.folder / "out").iterdir()), ["bolt.csv", "nut.csv", "pin.csv"])
        self.assertEqual(self.text("out/pin.csv"), "id,name\n3,pin\n")

    def test_U28_an_existing_target_is_kept(self):
        self.write("b.csv", "id,name\n0,cap\n")
        self.refuse('"b.csv" already exists and was not changed; remove it first, or use --append', "copy", "a.csv", "b.csv")
        self.assertEqual(self.text("b.csv"), "id,name\n0,cap\n")
        self.succeed("copy", "a.csv", "b.csv", "--append")
        self.assertEqual(self.text("b.csv"), "id,name\n0,cap\n1,bolt\n2,nut\n")
        self.write("empty.jsonl", "")
        self.succeed("copy", "a.csv", "empty.jsonl")
        self.assertEqual(self.text("empty.jsonl"), JSONL)

    def test_U28_a_file_is_not_copied_onto_itself(self):
        os.link(self.folder / "a.csv", self.folder / "hard.csv")
        os.symlink("a.csv", self.folder / "soft.csv")
        for target in ("a.csv", "./a.csv", "hard.csv", "soft.csv"):
            self.refuse("the same route", "copy", "a.csv", target, "--append")
        for source in ("*.csv", "./", f"{self.folder}/a*"):
            self.refuse("would read its own output", "copy", source, "all.csv", "--append")
        self.assertEqual((self.text("a.csv"), (self.folder / "all.csv").exists()), (CSV, False))

    def test_U28_an_unusable_path_creates_no_target(self):
        (self.folder / "days").mkdir()
        self.refuse('SOURCE: cannot read "b.csv": No such file or directory', "copy", "b.csv", "c.json")
        self.refuse("'days/*.csv'", "copy", "days", "c.json")
        self.refuse('TARGET: "c.XLSX": .xlsx files are not supported', "copy", "a.csv", "c.XLSX")
        self.assertEqual(sorted(path.name for path in self.folder.iterdir()), ["a.csv", "days"])

    def test_U28_wait_follows_a_path(self):
        self.succeed("copy", "a.csv", "b.jsonl", "--wait", "0.2", "--summary", "s.json")
        self.assert_delivered(json.loads(self.text("s.json"))["routes"]["copy"], 2, "stopped")

    def test_U18_a_plain_table_target_escapes_formulas(self):
        self.write("f.jsonl", '{"a":"=1+1","b":-5}\n')
        for target in ("b.csv", "b.tsv", "c.csv?csv.escape_formulas=false", "file:d.csv?format=csv"):
            self.succeed("copy", "f.jsonl", target)
        self.assertEqual([self.text(name) for name in ("b.csv", "b.tsv", "c.csv", "d.csv")],
                         ["a,b\n'=1+1,-5\n", "a\tb\n'=1+1\t-5\n", "a,b\n=1+1,-5\n", "a,b\n=1+1,-5\n"])


class BrokerUris(CliCase):
    """Each copy has an invalid batch size, so that it ends after planning and connects to nothing."""

    def diagnostics(self, source):
        done = self.bridge("copy", source, "null:", "--batch-size", "0")
        self.assertEqual(done.returncode, 2)
        return [line for line in done.stderr.splitlines() if not line.startswith("--batch-size")]

    def test_U26_the_path_of_a_kafka_uri_is_the_topic(self):
        self.require_plugin("kafka")
        self.assertEqual(self.diagnostics("kafka://localhost/orders?group_id=g"), [])
        self.assertEqual(self.diagnostics("kafka://localhost/orders?topic=other"), ['SOURCE: "topic" is set twice'])

    def test_U26_a_path_that_selects_no_destination_names_the_parameter(self):
        for plugin, uri, option in (("amqp", "amqp://localhost/orders?", "queue"),
                                    ("mongodb", "mongodb://localhost/orders?database=d&", "collection")):
            with self.subTest(plugin):
                self.require_plugin(plugin)
                self.assertIn(f"add ?{option}=NAME", "".join(self.diagnostics(uri)))
                self.assertEqual(self.diagnostics(f"{uri}{option}=orders"), [])


class GeneratedRoutes(CliCase):
    def generate(self, source, target):
        done = self.succeed("new", "route", "r", "-", "--from", source, "--to", target, "--edition", "1")
        return self.write("r.yaml", done.stdout).read_text()

    def test_U31_a_generated_route_is_at_least_once_or_says_that_it_is_not(self):
        for kind in ("amqp", "amqp1", "dir_spool", "file", "ibmmq", "kafka", "memory", "mongodb", "mqtt", "nats", "zeromq"):
            with self.subTest(kind):
                self.require_plugin(kind)
                text = self.generate(kind, kind)
                report = json.loads(self.succeed("check", "r.yaml", "--json").stdout)
                # A ZeroMQ socket has no destination name, so both ends get the same suggested address.
                self.assertEqual(["feeds its own input" in one["text"] for one in report["findings"]], [True] * (kind == "zeromq"))
                self.assertEqual(report["routes"][0]["delivery"], "at most once" if kind == "zeromq" else "at least once")
                self.assertEqual("# at most once with these options" in text, kind == "zeromq")
                self.assertEqual('\n        group_id: "r_in"' in text, kind == "kafka")

    def test_U18_a_generated_file_output_escapes_formulas_as_csv(self):
        self.write("r_in", '{"a":"=1+1"}\n')
        text = self.generate("file", "file")
        self.assertNotIn("`csv`", self.succeed("run", "r.yaml", "--drain").stderr)
        (self.folder / "r_out").unlink()
        self.write("r.yaml", text.replace('# format: "normal"', "format: jsonl", 1).replace('# format: "normal"', "format: csv"))
        self.succeed("run", "r.yaml", "--drain")
        self.assertEqual(self.text("r_out"), "a\n'=1+1\n")

    def test_U36_comments_list_allowed_values_and_nested_options(self):
        text = self.generate("file", "file")
        self.assertRegex(text, r"# mode: .*One of: consume, subscribe, group_subscribe\.")
        self.assertRegex(text, r"#   separator:")
        self.assertNotIn("README", text)


class Commands(CliCase):
    def test_U36_help_version_and_validate(self):
        self.write("r.yaml", ROUTE)
        for alias, command in (("help", "--help"), ("help dlq list", "dlq list --help"), ("help conformance", "conformance --help"),
                               ("version", "--version"), ("validate r.yaml", "check r.yaml")):
            self.assertEqual(self.succeed(*alias.split()).stdout, self.succeed(*command.split()).stdout)

    def test_U36_graph_refuses_image_types_that_it_cannot_write(self):
        self.write("r.yaml", ROUTE)
        for name in ("g.png", "g.PDF"):
            self.refuse("the formats are svg (.svg), mermaid (.mmd) and dot (.dot)", "graph", "r.yaml", "--output", name)
            self.assertFalse((self.folder / name).exists())
        for name, options, start in (("g.SVG", [], "<svg"), ("g.gv", [], "digraph"), ("g.png", ["--format", "dot"], "digraph")):
            self.succeed("graph", "r.yaml", "--output", name, *options)
            self.assertTrue(self.text(name).startswith(start), name)

    def test_U39_shared_options_may_precede_the_command(self):
        self.write("in", "a\n")
        library = bridge.PLUGINS / "libmqb_file.so"
        for options in (["--plugin", library], [f"--plugin={library}"], ["--log-level", "error", "--plugin-dir", bridge.PLUGINS]):
            self.assertEqual(self.succeed(*options, "copy", "in", "-").stdout, "a\n")
        self.succeed("--state-dir", "elsewhere", "copy", "in", "-")
        self.assertTrue((self.folder / "elsewhere").is_dir())

    def test_U37_U40_explain_uses_standard_terms_and_states_its_assumption(self):
        self.write("r.yaml", ROUTE)
        text = " ".join(self.succeed("explain", "r.yaml").stdout.split())
        for expected in ("pipeline 1. file in", "transient errors are retried indefinitely",
                         "no messages are lost, provided that the output has stored those that it confirmed"):
            self.assertIn(expected, text)
        self.assertIn("usable as: input and output", self.succeed("describe", "file").stdout)
        self.assertIn("an option that takes a store", self.succeed("describe", "memory://").stdout)


if __name__ == "__main__":
    bridge.main()
