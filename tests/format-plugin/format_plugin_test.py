"""The example format in the host's commands and in each endpoint, with a Python encoder at the other end."""

import gzip
import json
import pathlib
import shutil
import struct
import subprocess

import bridge
import routes
import web
from routes import file, route

EXAMPLE = pathlib.Path(__file__).resolve().parents[2] / "examples/format-plugin"
ROWS = ['{"id":"1"}', '{"id":"2"}']
TABLE = "id\n1\n2\n"


def encoded(records):
    return b"FRM1" + b"".join(struct.pack(">I", len(record)) + record.encode() for record in records) + b"\xff" * 4


def framed(path="out.framed", **options):
    return file(path, format="framed", format_options=options)


class Commands(routes.Case):
    def setUp(self):
        super().setUp()
        self.write("in.csv", TABLE)

    def succeed(self, *arguments):
        done = self.bridge(*arguments)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def assert_one_error(self, done, text):
        self.assertEqual((done.returncode, len(done.stderr.splitlines())), (2, 1), done.stderr)
        self.assertIn(text, done.stderr)


class Host(Commands):
    def with_only(self, plugins, *arguments):
        """Runs a copy of the program that finds these plugins, without their indexes, and no others."""
        directory = self.folder / "only"
        directory.mkdir(exist_ok=True)
        for name in plugins:
            shutil.copy(bridge.PLUGINS / f"libmqb_{name}.so", directory)
        running = bridge.Running(self.folder, arguments, summary=False, binary=shutil.copy(bridge.BINARY, directory), plugins=directory)
        self.addCleanup(running.close)
        return running.end(), running.text

    def test_the_example_is_short_and_conforms(self):
        self.assertLess(sum(len((EXAMPLE / name).read_text().splitlines()) for name in ("plugin.cpp", "CMakeLists.txt")), 150)
        for options in ([], ["--config", EXAMPLE / "conformance.json"]):
            self.assertRegex(self.succeed("conformance", bridge.PLUGINS / "libmqb_framed.so", *options), "pass.*format_resume")

    def test_plugins_describe_and_schema_show_the_format(self):
        (plugin,) = [entry for entry in json.loads(self.succeed("plugins", "--json")) if entry["name"] == "framed"]
        offer = {"kind": "format", "name": "framed", "sides": ["consumer", "publisher"], "extensions": ".framed"}
        self.assertEqual(plugin["offers"], [offer])
        description = json.loads(self.succeed("describe", "framed", "--json"))
        self.assertEqual((description["kind"], description["media_type"]), ("format", "application/x-framed"))
        self.assertIn("csv", json.loads(self.succeed("describe", "file", "--json"))["schema"]["properties"]["format"]["enum"])
        self.assertIn("max_record_bytes", self.succeed("describe", "framed"))
        self.assertRegex(json.dumps(json.loads(self.succeed("schema"))["$defs"]["output-file"]), r'"enum": \[[^]]*"csv"[^]]*"framed"')

    def test_check_validates_the_name_and_the_options(self):
        self.assertEqual(self.check(file("in.csv"), framed(max_record_bytes="1 KiB")).returncode, 0)
        for target, text in (
            (file("out", format="jsonll"), 'format: "jsonll" is not a valid value (did you mean "jsonl"?)'),
            (file("out", format="framd"), "did you mean framed?"),
            (file("out", format=["framed"]), "format: takes one value, not a list"),
            (framed(max_record_byte=1), 'format_options.max_record_byte: unknown key (did you mean "max_record_bytes"?)'),
            (framed(max_record_bytes="2 GiB"), "format_options.max_record_bytes: must be at most"),
            (file("out", format="framed", format_options=5), 'format_options: "5" is not valid here'),
            (file("out", format="csv", format_options={"a": 1}), "format_options: applies only to a format from a plugin"),
            ({"fanout": [framed(size=1)]}, "format_options.size: unknown key"),
        ):
            with self.subTest(text):
                self.assert_one_error(self.check(file("in.csv"), target), text)

    def test_a_missing_plugin_names_its_package(self):
        self.write("r.json", json.dumps({"routes": {"r": route(file("in.csv"), file("out", format="parquet"))}}))
        for arguments in (["check", "r.json"], ["transfer", "in.csv", "out.parquet"], ["describe", "parquet"]):
            code, text = self.with_only(["file"], *arguments)
            self.assertEqual(code, 2, text)
            self.assertIn("is in the package mqbridge-plugin-parquet", text)
        self.assertEqual(list(self.folder.glob("out*")), [])

    def test_a_broken_plugin_fails_only_its_route_and_never_yields_plain_text(self):
        (self.folder / "only").mkdir()
        self.write("only/libmqb_framed.so", "not a library")
        self.write("r.json", json.dumps({"routes": {"a": route(file("in.csv"), framed()), "b": route(file("in.csv"), file("out"))}}))
        for arguments in (["run", "--drain", "r.json"], ["transfer", "in.csv", "out.framed"]):
            code, text = self.with_only(["file"], *arguments)
            self.assertEqual(code, 1, text)
            self.assertIn('the format "framed" cannot be used', text)
        self.assertEqual(self.lines(), TABLE.split())
        self.assertFalse((self.folder / "out.framed").exists())

    def test_an_extension_is_found_without_an_index(self):
        code, text = self.with_only(["file", "framed"], "transfer", "in.csv", "out.framed")
        self.assertEqual(code, 0, text)
        self.assertEqual((self.folder / "out.framed").read_bytes(), encoded(ROWS))


class File(Commands):
    def test_transfer_converts_in_both_directions(self):
        self.succeed("transfer", "in.csv", "out.FRAMED?format_options.max_record_bytes=1KiB")
        self.assertEqual((self.folder / "out.FRAMED").read_bytes(), encoded(ROWS))
        self.assertEqual(self.succeed("transfer", "out.FRAMED", "-").split(), ROWS)
        self.succeed("transfer", "out.FRAMED", "back.csv")
        self.assertEqual(self.lines("back.csv"), TABLE.split())

    def test_transfer_neither_appends_nor_replaces(self):
        target = self.folder / "out.framed"
        target.write_bytes(encoded(["old"]))
        self.assert_one_error(self.bridge("transfer", "in.csv", target), "remove it first, or choose another name")
        self.assert_one_error(self.bridge("transfer", "in.csv", target, "--append"), "--append is not possible")
        self.assertEqual(target.read_bytes(), encoded(["old"]))

    def test_a_parameter_can_set_a_nested_option(self):
        for parameter in ("max_record_bytes.a.b=1", 'max_record_bytes={"a":1}'):
            self.assert_one_error(
                self.bridge("transfer", "in.csv", f"out.framed?format_options.{parameter}"), "max_record_bytes: a map is not"
            )

    def test_a_file_that_cannot_be_finished_at_the_end_fails_the_route(self):
        for name, target in (("a", framed("a")), ("b", {"fanout": [file("out"), framed("b")]})):
            self.write("r.json", json.dumps({"routes": {"r": route(file("/dev/stdin"), target)}}))
            pipes = {"stdin": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True}
            with subprocess.Popen([bridge.BINARY, "run", "r.json"], cwd=self.folder, env=bridge.environment(), **pipes) as process:
                process.state = "state"
                self.until_state(process)
                self.write(name, "other\n")
                _, log = process.communicate(timeout=bridge.PATIENCE)
            self.assertEqual((process.returncode, self.lines(name)), (1, ["other"]), log)

    def test_options_reach_the_format_of_an_isolated_route(self):
        running = self.send(["a", "too long", "b"], framed(max_record_bytes=1), isolate=True)
        self.assertEqual((self.folder / "out.framed").read_bytes(), encoded(["a", "b"]))
        (letter,) = self.dead_letters(running)
        self.assertIn("the record has 8 bytes", str(letter))


class ObjectStore(Commands):
    def test_objects_are_written_and_read(self):
        store = {"object_store": {"url": f"file://{self.folder}/store", "format": "framed"}}
        self.send(ROWS, store)
        self.assertEqual([path.read_bytes() for path in self.folder.glob("store/**/*.framed")], [encoded(ROWS)])
        self.assertEqual(self.received(store), ROWS)

    def test_a_built_in_extension_of_a_prefix_selects_the_format(self):
        url = f"local-store://{self.folder}/archive.jsonl"
        self.succeed("transfer", "in.csv", url)
        (stored,) = self.folder.glob("archive.jsonl/**/*.jsonl")
        self.assertEqual(stored.read_text().split(), ROWS)
        self.assertEqual(self.succeed("transfer", url, "-?format=lines", "--drain").split(), ROWS)

    def test_transfer_takes_the_format_from_the_name_of_an_object_and_ends(self):
        url = f"local-store://{self.folder}/a.framed"
        self.succeed("transfer", "in.csv", url)
        self.assertEqual([path.read_bytes() for path in self.folder.glob("a.framed/**/*.framed")], [encoded(ROWS)])
        self.assertEqual(self.succeed("transfer", url, "-").split(), ROWS)

    def test_transfer_takes_the_format_from_a_pattern_and_ends(self):
        (self.folder / "a.csv.gz").write_bytes(gzip.compress(TABLE.encode()))
        self.assertEqual(self.succeed("transfer", f"local-store://{self.folder}/*.csv.gz", "-").split(), ROWS)


class Http(web.Case):
    def test_a_request_body_is_read(self):
        self.listen(file("out"), format="framed")
        self.assertEqual(self.post(encoded(ROWS)).status, 202)
        self.assertEqual(self.lines(), ROWS)

    def test_a_request_body_is_written(self):
        service = self.stub()
        self.send(ROWS, {"http": {"url": service.url, "format": "framed"}})
        requests = [(request.headers["content-type"], request.body) for request in service.requests]
        self.assertEqual(requests, [("application/x-framed", encoded(ROWS))])

    def test_the_extension_of_a_url_selects_no_format(self):
        service = self.stub()
        done = self.bridge("transfer", self.write("in.csv", TABLE), service.url.rstrip("/") + "/a.framed")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertCountEqual(service.bodies(), ROWS)


if __name__ == "__main__":
    bridge.main()
