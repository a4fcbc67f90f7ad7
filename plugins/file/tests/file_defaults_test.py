"""The defaults of the file endpoint, and its warnings of options that contradict each other."""

import gzip
import json
import os

import bridge
import resolving

ROW = '{"n":1}\n'
SOURCE = {"file": {"path": "in", "format": "lines"}}
TARGET = {"file": {"path": "out", "format": "lines"}}


def file(path, **options):
    return {"file": {"path": path} | options}


class Case(bridge.Case):
    def routes(self, source=SOURCE, target=TARGET, **options):
        document = {"routes": {"r": {"input": source, "output": target} | options}}
        return self.write("routes.json", json.dumps(document, indent=2))

    def drain(self, path):
        result = self.bridge("run", path, "--drain", "--summary", "summary.json")
        self.assert_ended(result)
        return result

    def append(self, name, text):
        with (self.folder / name).open("a") as stream:
            stream.write(text)

    def text(self, name="out"):
        return (self.folder / name).read_text()


class Defaults(Case):
    def test_each_default_suits_the_other_options(self):
        saved = {"resume": True, "group": "r", "position_in_state_dir": True}
        unsaved = {"group": None, "position_in_state_dir": False}
        rows = [
            ("input", file("logs/*.log"), saved | {"format": "lines"}),
            ("input", file("a.JSON"), saved | {"format": "json_array"}),
            ("input", file("a.json", start="latest"), {"format": "jsonl"}),
            ("input", file("a.tsv", group="g"), saved | {"format": "tsv", "group": "g"}),
            ("input", file("a.ndjson.zst"), saved | {"format": "jsonl", "compression": "auto"}),
            ("input", file("a.txt", delete=True), unsaved),
            ("input", file("a.txt", resume=False), unsaved),
            ("input", {"stdin": {}}, unsaved | {"format": "lines"}),
            ("output", file("a.json"), {"format": "json_array"}),
            ("output", file("a.json.gz"), {"format": "jsonl"}),
            ("output", file("a.json", rolling={"every": "1h"}), {"format": "jsonl"}),
            ("output", file("by/${payload:n}.csv"), {"format": "csv"}),
            ("output", file("a.jsonl", format="envelope"), {"format": "envelope"}),
        ]
        for side, endpoint, expected in rows:
            with self.subTest(endpoint):
                path = self.routes(source=endpoint) if side == "input" else self.routes(target=endpoint)
                options = resolving.resolved(self, path)["routes"]["r"][side]["options"]
                self.assertEqual({name: options.get(name) for name in expected}, expected)
                self.assertEqual(self.bridge("check", path).stderr, "")

    def test_an_unclear_choice_is_refused_with_its_fix(self):
        for source, advice in (
            (file("a.dat"), "set it to lines, jsonl"),
            (file("a.json", format="json"), "format: envelope_json"),
            (file("a.log", mode="consume"), "resume: false"),
            (file("a.log", mode="subscribe", resume=True), "remove one of them"),
            (file("a.csv", on_unknown_field="warn", csv={"on_mismatch": "warn"}), "remove one of them"),
            (file("a.log", max_message_bytes=0), "at least 1"),
            (file("a.log.gz", start="latest"), "cannot be read from its end"),
            (file("a.log", start="earliest", read_from_tail=True), "contradicts"),
        ):
            with self.subTest(source):
                result = self.bridge("check", self.routes(source))
                self.assertEqual(result.returncode, 2)
                self.assertIn(advice, result.stderr)

    def test_files_and_the_terminal_get_payloads(self):
        self.write("in", ROW)
        result = self.drain(self.routes(target={"fanout": [file("a.jsonl"), file("a.json"), file("a.jsonl.gz"), {"stdout": {}}]}))
        self.assertEqual((result.stdout, self.text("a.jsonl")), (ROW, ROW))
        self.assertEqual(json.loads(self.text("a.json")), [{"n": 1}])
        self.assertEqual(gzip.decompress((self.folder / "a.jsonl.gz").read_bytes()).decode(), ROW)
        self.assertNotIn("warning", result.stderr)

    def test_a_row_with_extra_cells_becomes_a_dead_letter_in_an_envelope(self):
        self.write("in.csv", "n\n1\n2,3\n")
        self.drain(self.routes(file("in.csv", csv={"skip_rows": 0}), dead_letters={"endpoint": file("dead.jsonl")}))
        self.assertEqual(self.text(), '{"n":"1"}\n')
        self.assertEqual(json.loads(self.text("dead.jsonl"))["payload"], "2,3")

    def test_formulas_are_escaped_counted_and_logged_once(self):
        self.write("in", '{"a":"-5","b":"=1"}\n{"a":"@x","b":"y"}\n')
        log = self.drain(self.routes(target=file("out.csv"))).stderr
        self.assertEqual(self.text("out.csv"), "a,b\n-5,'=1\n'@x,y\n")
        self.assertEqual(log.count("csv.escape_formulas: false"), 1)
        self.assertIn("column 'b' (record 1)", log)
        self.assertEqual(json.loads(self.text("summary.json"))["routes"]["r"]["counts"], {"formulas_escaped": 2})

    def test_two_stars_match_any_depth(self):
        (self.folder / "logs/b/c").mkdir(parents=True)
        for name in ("a", "b/b", "b/c/c"):
            self.write(f"logs/{name}.log", name[-1] + "\n")
        for pattern in ("logs/**/*.log", "logs/**"):
            result = self.drain(self.routes(file(pattern), file("-")))
            self.assertEqual((result.stdout, "warning" in result.stderr), ("a\nb\nc\n", False), result.stderr)

    def test_contradictions_get_a_warning(self):
        for source, target, advice in (
            (SOURCE, file("a.parquet", format="jsonl"), "differs from the extension"),
            (SOURCE, file("a.csv", format="jsonl"), "contradicts the extension"),
            (SOURCE, file("a.gz", format="lines", compression="zstd"), "compression: auto"),
            (file("a.csv", format="envelope"), TARGET, "format: csv"),
            (file("in.log", group="g", resume=False), TARGET, "resume: true"),
            (file("in.jsonl", group="g"), file("a.jsonl", format="envelope"), ""),
            (file("in.log", group_id="g"), file("a.csv.gz", format="lines", compression="gzip"), ""),
            (SOURCE, TARGET | {"steps": [{"dlq": {"endpoint": file("dead.jsonl")}}]}, ""),
        ):
            with self.subTest(source=source, target=target):
                result = self.bridge("check", self.routes(source, target))
                self.assertEqual((result.returncode, result.stderr.count("warning")), (0, 1 if advice else 0), result.stderr)
                self.assertIn(advice, result.stderr)


class Positions(Case):
    def test_a_pattern_resumes_and_a_connection_check_moves_nothing(self):
        self.write("a.log", "1\n")
        path = self.routes(file("*.log"))
        checked = self.bridge("check", "--connect", "--strict", path)
        self.assertEqual(checked.returncode, 0, checked.stdout + checked.stderr)
        self.assertIn("starts at the beginning, because the group 'r' has no saved position", self.drain(path).stderr)
        self.append("a.log", "2\n")
        self.assertIn("resumes at the saved positions", self.drain(path).stderr)
        self.assertEqual(self.text(), "1\n2\n")
        self.assertEqual(list(self.folder.glob("*offset*")), [])

    def test_nothing_is_read_if_the_position_has_no_state_directory(self):
        self.write("in", "1\n")
        result = self.bridge("transfer", "in?format=lines&group=g&position_in_state_dir=true", "-")
        self.assertEqual((result.returncode, result.stdout), (1, ""))
        self.assertIn("without a state directory", result.stderr)

    def test_a_saved_position_overrides_start(self):
        self.write("a.log", "1\n")
        self.assertIn("existing records are skipped", self.drain(self.routes(file("a.log", start="latest", resume=False))).stderr)
        self.assertIn("starts at the end", self.drain(self.routes(file("a.log", start="latest"))).stderr)
        self.append("a.log", "2\n")
        self.assertRegex(self.drain(self.routes(file("a.log", start="earliest"))).stderr, "resumes at byte 2.*overrides `start`")
        self.assertEqual(self.text(), "2\n")

    def test_a_followed_pattern_without_a_position_gets_a_hint(self):
        running = self.start("run", self.routes(file("*.log", resume=False)))
        self.assertTrue(running.wait_for("each start repeats all records; set `resume: true`"), running.text)


class Pipes(Case):
    PIPE = file("-", format="lines")
    ENDS = ((PIPE, TARGET), (SOURCE, PIPE), (SOURCE, {"fanout": [TARGET, file("/dev/stdout", format="lines")]}))

    def test_check_prints_at_most_once(self):
        for ends in self.ENDS:
            result = self.bridge("check", "--strict", self.routes(*ends))
            self.assertEqual(result.returncode, 0, result.stderr)
            self.assertRegex(result.stdout, r"at most once \(.* a pipe")

    def test_a_requirement_is_refused_unless_the_loss_is_accepted(self):
        for ends in (*self.ENDS, ({"stdin": {}}, TARGET), (SOURCE, {"stdout": {"accept_pipe_loss": False}})):
            result = self.bridge("check", self.routes(*ends, require=["at_least_once"]))
            self.assertEqual(result.returncode, 2)
            self.assertIn("a pipe is at most once", result.stderr)
        accepted = self.routes(SOURCE, {"stdout": {"accept_pipe_loss": True}}, require=["at_least_once"])
        self.assertEqual(self.bridge("check", "--strict", accepted).returncode, 0)

    def test_a_named_pipe_is_refused(self):
        self.write("in", ROW)
        os.mkfifo(self.folder / "pipe.log")
        for ends in ((file("pipe.log"), TARGET), (SOURCE, file("pipe.log"))):
            result = self.bridge("run", self.routes(*ends), "--drain")
            self.assertEqual(result.returncode, 1)
            self.assertIn("is a FIFO", result.stderr)


class Envelopes(Case):
    def test_plain_payloads_after_envelopes_are_refused(self):
        self.write("in", ROW)
        source = file("in", format="lines", resume=False)
        for name in ("out.jsonl", "out.jsonl.gz"):
            self.drain(self.routes(source, file(name, format="envelope")))
            before = (self.folder / name).read_bytes()
            result = self.bridge("run", self.routes(source, file(name)), "--drain")
            self.assertIn("holds envelopes, but the route writes plain payloads", result.stderr)
            self.assertEqual((result.returncode, (self.folder / name).read_bytes()), (1, before))

    def test_copied_envelopes_are_not(self):
        self.write("in", ROW)
        self.drain(self.routes(SOURCE, file("first", format="envelope")))
        for _ in range(2):
            self.assertNotIn("warning", self.drain(self.routes(file("first", format="lines", resume=False), TARGET)).stderr)


if __name__ == "__main__":
    bridge.main()
