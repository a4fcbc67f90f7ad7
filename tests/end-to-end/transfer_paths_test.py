"""`mqbridge transfer` with plain paths, and with the URIs of brokers."""

import gzip
import json
import os

import bridge
from cli_case import CliCase

CSV = "id,name\n1,bolt\n2,nut\n"
JSONL = '{"id":"1","name":"bolt"}\n{"id":"2","name":"nut"}\n'


class PlainPaths(CliCase):
    def setUp(self):
        super().setUp()
        self.write("a.csv", CSV)

    def test_a_filter_is_refused_on_each_source_that_deletes_what_is_read(self):
        for source in (
            "a.csv?delete=true",
            "dir_spool:spool",
            "disk_buffer:buffer",
            "sled:queues?delete_after_read=true",
            "sqlite://shop.db?table=jobs&delete_after_read=true",
            "s3://bucket/in/?format=whole&delete=true&endpoint_url=http://127.0.0.1:9",
            "amqp://127.0.0.1:9?queue=q",
            "amqp1://127.0.0.1:9?queue=q",
            "aws://q?region=us-east-1&endpoint_url=http://127.0.0.1:9",
            "ibmmq://127.0.0.1:9?queue_manager=QM1&channel=C&queue=Q",
            "mongodb://127.0.0.1:9?database=d&collection=c&consume=delete",
            "redis_list:?url=redis://127.0.0.1:9&list=l",
        ):
            with self.subTest(source):
                self.refuse("--discard-unmatched", "transfer", source, "-", "--filter", "id == 7")
        self.refuse("--discard-unmatched", "transfer", "dir_spool:spool", "-?format=lines|filter?expression=id>1")

    def test_the_first_copy_ends_without_a_warning(self):
        done = self.succeed("transfer", "a.csv", "b.jsonl")
        self.assertEqual(self.text("b.jsonl"), JSONL)
        self.assertNotIn("warning", done.stderr)

    def test_extensions_select_formats_in_any_letter_case(self):
        for name, parse, expected in (
            ("b.TSV", str, CSV.replace(",", "\t")),
            ("b.Csv", str, CSV),
            ("b.NDJSON", str, JSONL),
            ("b.JSON", json.loads, [json.loads(line) for line in JSONL.splitlines()]),
            ("b.txt", str, JSONL),
            ("b", str, JSONL),
        ):
            with self.subTest(name):
                self.succeed("transfer", "a.csv", name)
                self.assertEqual(parse(self.text(name)), expected)
                self.assertEqual(self.succeed("transfer", name, "-?format=csv").stdout, CSV)

    def test_compression_suffixes(self):
        for name in ("b.csv.gz", "c.CSV.GZ", "b.jsonl.zst", "b.tsv.LZ4"):
            with self.subTest(name):
                self.succeed("transfer", "a.csv", name)
                self.assertNotIn((self.folder / name).read_bytes()[:1], (b"i", b"{"))
                self.assertEqual(self.succeed("transfer", name, "-").stdout, JSONL)
        self.assertEqual(gzip.decompress((self.folder / "c.CSV.GZ").read_bytes()).decode(), CSV)

    def test_a_standard_stream_opposite_a_path_carries_payloads(self):
        self.pipe(JSONL, "-", "b.csv")
        self.pipe("plain\n", "-", "b.log")
        self.pipe(CSV, "-?format=csv", "b.jsonl")
        self.assertEqual([self.text(name) for name in ("b.csv", "b.log", "b.jsonl")], [CSV, "plain\n", JSONL])
        self.assertEqual(self.succeed("transfer", "b.log", "-").stdout, "plain\n")
        self.assertEqual(self.pipe("plain\n", "-", "-"), "plain\n")

    def test_a_file_uri_adds_to_its_target(self):
        self.write("b.jsonl", "kept\n")
        self.succeed("transfer", "file:a.csv", "file:b.jsonl", "--drain")
        self.assertEqual(self.text("b.jsonl"), "kept\n" + JSONL)

    def test_dotted_parameters_and_steps(self):
        self.write("a.txt", "id;name\n1;bolt\n2;nut\n")
        for source in ("a.txt", "file:a.txt"):
            done = self.succeed(
                "transfer", source + "?format=csv&csv.separator=;&csv.types.id=integer|filter?expression=id>1", "-?format=lines", "--drain"
            )
            self.assertEqual(done.stdout, '{"id":2,"name":"nut"}\n')
        self.refuse('"file.csv" has no parameter "seperator" (did you mean "separator"?)', "transfer", "a.csv?csv.seperator=;", "-")

    def test_a_path_is_literal(self):
        for name in ("100% #1 & $HOME.csv", "./12:30.csv", "a|b?c=d.csv", "ü%41.csv"):
            with self.subTest(name):
                self.write(name, CSV)
                self.assertEqual(self.succeed("transfer", name, "-").stdout, JSONL)
        self.succeed("transfer", self.folder / "a.csv", self.folder / "50% $x.jsonl")
        self.assertEqual(self.text("50% $x.jsonl"), JSONL)

    def test_patterns_and_templates(self):
        self.write("b.csv", "id,name\n3,pin\n")
        self.succeed("transfer", "?.csv", "out/${payload:name}.csv")
        self.assertEqual(sorted(path.name for path in (self.folder / "out").iterdir()), ["bolt.csv", "nut.csv", "pin.csv"])
        self.assertEqual(self.text("out/pin.csv"), "id,name\n3,pin\n")

    def test_an_existing_target_is_kept(self):
        self.write("b.csv", "id,name\n0,cap\n")
        self.refuse('"b.csv" already exists and was not changed; remove it first, or use --append', "transfer", "a.csv", "b.csv")
        self.assertEqual(self.text("b.csv"), "id,name\n0,cap\n")
        self.succeed("transfer", "a.csv", "b.csv", "--append")
        self.assertEqual(self.text("b.csv"), "id,name\n0,cap\n1,bolt\n2,nut\n")
        self.write("empty.jsonl", "")
        self.succeed("transfer", "a.csv", "empty.jsonl")
        self.assertEqual(self.text("empty.jsonl"), JSONL)

    def test_a_file_is_not_copied_onto_itself(self):
        os.link(self.folder / "a.csv", self.folder / "hard.csv")
        os.symlink("a.csv", self.folder / "soft.csv")
        for target in ("a.csv", "./a.csv", "hard.csv", "soft.csv"):
            self.refuse("the same route", "transfer", "a.csv", target, "--append")
        for source in ("*.csv", "./", f"{self.folder}/a*"):
            self.refuse("would read its own output", "transfer", source, "all.csv", "--append")
        self.assertEqual((self.text("a.csv"), (self.folder / "all.csv").exists()), (CSV, False))

    def test_an_unusable_path_creates_no_target(self):
        (self.folder / "days").mkdir()
        self.refuse('SOURCE: cannot read "b.csv": No such file or directory', "transfer", "b.csv", "c.json")
        self.refuse("'days/*.csv'", "transfer", "days", "c.json")
        self.refuse('TARGET: "c.XLSX": .xlsx files are not supported', "transfer", "a.csv", "c.XLSX")
        self.assertEqual(sorted(path.name for path in self.folder.iterdir()), ["a.csv", "days"])

    def test_wait_follows_a_path(self):
        self.succeed("transfer", "a.csv", "b.jsonl", "--wait", "0.2", "--summary", "s.json")
        self.assert_delivered(json.loads(self.text("s.json"))["routes"]["copy"], 2, "stopped")

    def test_a_table_target_escapes_formulas(self):
        self.write("f.jsonl", '{"a":"=1+1","b":-5}\n')
        for target in ("b.csv", "b.tsv", "c.csv?csv.escape_formulas=false", "file:d.csv?format=csv"):
            self.succeed("transfer", "f.jsonl", target)
        self.assertEqual(
            [self.text(name) for name in ("b.csv", "b.tsv", "c.csv", "d.csv")],
            ["a,b\n'=1+1,-5\n", "a\tb\n'=1+1\t-5\n", "a,b\n=1+1,-5\n", "a,b\n'=1+1,-5\n"],
        )


class BrokerUris(CliCase):
    """Each transfer has an invalid batch size, so that it ends after planning and connects to nothing."""

    def diagnostics(self, source):
        done = self.bridge("transfer", source, "null:", "--batch-size", "0")
        self.assertEqual(done.returncode, 2)
        return [line for line in done.stderr.splitlines() if not line.startswith("--batch-size")]

    def test_the_path_of_a_kafka_uri_is_the_topic(self):
        self.require_plugin("kafka")
        self.assertEqual(self.diagnostics("kafka://localhost/orders?group=g"), [])
        self.assertEqual(self.diagnostics("kafka://localhost/orders?topic=other"), ['SOURCE: "topic" is set twice'])

    def test_a_retired_name_is_not_passed_to_the_server(self):
        self.require_plugin("mongodb")
        (error,) = self.diagnostics("mongodb://localhost/?database=d&collection=c&polling_interval_ms=50")
        self.assertIn('write "poll_interval: 50ms"', error)

    def test_a_path_that_selects_no_destination_names_the_parameter(self):
        for plugin, uri, option in (
            ("amqp", "amqp://localhost/orders?", "queue"),
            ("mongodb", "mongodb://localhost/orders?database=d&", "collection"),
        ):
            with self.subTest(plugin):
                self.require_plugin(plugin)
                self.assertIn(f"add ?{option}=NAME", "".join(self.diagnostics(uri)))
                self.assertEqual(self.diagnostics(f"{uri}{option}=orders"), [])


if __name__ == "__main__":
    bridge.main()
