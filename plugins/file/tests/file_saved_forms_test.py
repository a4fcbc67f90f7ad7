"""Files as people save them: each gives the result of the clean file, or a message with the line, the cause and the option."""

import json
import os
import resource
import signal
import subprocess
import time

import bridge
from file_routes import BESIDE, GROUP, Files

CLEAN = 'id,name,city\n1,"bolt, long",Zürich\n2,"two\nlines",€5\n'
ROWS = [{"id": "1", "name": "bolt, long", "city": "Zürich"}, {"id": "2", "name": "two\nlines", "city": "€5"}]
BOLT = [{"id": "1", "name": "bolt"}]


def with_separator(separator):
    return CLEAN.replace(",", separator).replace(f"bolt{separator}", "bolt,")


def with_line_end(text, end):
    return text.replace("\n", end).replace(f"two{end}", "two\n")


SAVED_FORMS = {
    "CR": with_line_end(CLEAN, "\r").encode(),
    "CRLF": with_line_end(CLEAN, "\r\n").encode(),
    "CR CR LF": with_line_end(CLEAN, "\r\r\n").encode(),
    "semicolon": with_separator(";").encode(),
    "semicolon and CR": with_line_end(with_separator(";"), "\r").encode(),
    "tab": with_separator("\t").encode(),
    "pipe": with_separator("|").encode(),
    "sep=": ("sep=;\n" + with_separator(";")).encode(),
    "BOM": CLEAN.encode("utf-8-sig"),
    "UTF-32": CLEAN.encode("utf-32"),
    "UTF-16LE": with_line_end(with_separator("\t"), "\r\n").encode("utf-16"),
    "UTF-16BE": ("\ufeff" + CLEAN).encode("utf-16-be"),
    "titles": ("Stock report\nMarch\n\n" + CLEAN).encode(),
    "title without a gap": ("Stock\n" + with_separator(";")).encode(),
    "title with a comma": ("Stock, March\n\n" + CLEAN).encode(),
    "padded title": ("Stock;;\n;;\n" + with_separator(";")).encode(),
    "comments": ("# exported 2026, March\n# by the warehouse\n" + CLEAN).encode(),
    "empty rows": (",,\n" + CLEAN + " \t\n\n").encode(),
}


class Csv(Files):
    def test_saved_forms_equal_the_clean_file(self):
        for name, content in SAVED_FORMS.items():
            with self.subTest(name):
                self.assertEqual(self.read(content), ROWS, self.log)
                self.assertEqual(len(self.warnings()), int("title" in name), self.log)

    def test_saved_forms_are_detected_in_a_pipe_that_delivers_single_bytes(self):
        for name, content in SAVED_FORMS.items():
            with (
                self.subTest(name),
                subprocess.Popen(
                    [bridge.BINARY, "transfer", "-?format=csv", "-?format=lines", "--drain"],
                    cwd=self.folder,
                    env=bridge.environment(),
                    stdin=subprocess.PIPE,
                    stdout=subprocess.PIPE,
                    stderr=subprocess.DEVNULL,
                ) as process,
            ):
                for byte in content:
                    os.write(process.stdin.fileno(), bytes([byte]))
                    time.sleep(0.001)
                self.assertEqual([json.loads(line) for line in process.communicate(timeout=bridge.PATIENCE)[0].splitlines()], ROWS)

    def test_a_group_resumes_every_saved_form_after_each_row(self):
        for number, (name, content) in enumerate(SAVED_FORMS.items()):
            encoding = {"UTF-16LE": "utf-16-le", "UTF-16BE": "utf-16-be", "UTF-32": "utf-32-le"}.get(name, "ascii")
            first_row_end = content.index('"two'.encode(encoding)) - len("2,".encode(encoding))
            with self.subTest(name):
                group = {"group": f"g{number}"}
                self.assertEqual(self.read(content[:first_row_end], **group), ROWS[:1], self.log)
                self.assertEqual(self.read(content, **group), ROWS[1:], self.log)
                self.assertEqual(self.read(content, **group), [], self.log)

    def test_a_subscriber_starts_at_the_end_of_every_kind_of_file(self):
        for start, row, encoding in (
            ("Stock\n\nid;name\n0;old\n", "1;bolt\n", "utf-8"),
            ("id;name\n", "1;bolt\n", "utf-8"),
            ("id,name\r0,old\r", "1,bolt\r", "utf-8"),
            ("\ufeffid,name\n0,old\n", "1,bolt\n", "utf-16-le"),
        ):
            with self.subTest(start):
                (self.folder / "in").write_bytes(start.encode(encoding))
                (self.folder / "out").unlink(missing_ok=True)
                running = self.start("run", self.routes({"format": "csv", "mode": "subscribe"}))
                self.until(lambda: '"state":"running"' in self.bridge("status", "--json").stdout)
                with open(self.folder / "in", "ab") as file:
                    file.write(row.encode(encoding))
                self.until(self.rows)
                running.process.send_signal(signal.SIGTERM)
                self.assertEqual((running.end(), self.rows()), (0, BOLT))

    def test_a_growing_file_waits_for_the_row_that_confirms_its_header(self):
        self.write("in", "Stock report\nid,name\n")
        running = self.start("run", self.routes({"format": "csv"}))
        self.assertTrue(running.wait_for("waiting for more data"), running.text)
        with open(self.folder / "in", "a") as file:
            file.write("1,bolt\n")
        self.until(self.rows)
        self.assertEqual(self.rows(), BOLT)

    def test_delete_keeps_the_header_of_a_detected_form(self):
        self.assertEqual(self.read(SAVED_FORMS["UTF-16LE"], delete=True), ROWS)
        self.assertEqual((self.folder / "in").read_bytes().decode("utf-16"), "id\tname\tcity\r\n")

    def test_one_column_files_are_read_as_they_are(self):
        for text in (
            "name\nbolt\nnut\n",
            "tags\na;b\nc;d\n",
            "my tags\na|b\nc|d\n",
            "a|b\nx\ny\n",
            "note\ngood\n\nfine; thanks\nok; bye\n",
        ):
            with self.subTest(text):
                name, *values = [line for line in text.split("\n") if line]
                self.assertEqual(self.read(text), [{name: value} for value in values])

    def test_rows_that_look_like_a_header_are_not_taken_for_one(self):
        """A file with two readings stops, and continues at its position once the option is set."""
        for text, stops in (
            ("tags\nred\ngreen\nblue;cyan\nvideo;4k\nblack\nwhite\n", False),
            ("my tags\nred\ngreen\nblue;cyan\nvideo;4\nblack\n", True),
            ("comment\nfine\n\nok;thanks\nlate;sorry\ngood\n", False),
            ("your comment\nfine\n\nok;thanks\nlate;sorry\ngood\n", True),
            (",count\napple,NA\npear,3\nplum,4\n", False),
            ("name,\nalice,admin\nbob,2nd\n", False),
            ("full name,\nalice,admin\nbob,2\n", True),
            ("id,name\n\nal,x,\nbo,y,\n", False),
            ("#tags\na;b\nc;d\n", True),
        ):
            with self.subTest(text):
                names, *lines = [line.split(",") for line in text.split("\n") if line]
                rows = [dict(zip(names, line, strict=False)) for line in lines]
                self.assertEqual((self.read(text), self.code), ([], 1) if stops else (rows, 0))
                self.assertEqual("`csv.skip_rows: 0`" in self.log, stops)
                self.write("in.g.offset", f"{len(text):020}")
                (self.folder / "in.g.offset.fingerprint").unlink(missing_ok=True)
                grown = text + text.splitlines(keepends=True)[-1]
                if stops:
                    self.assertEqual((self.read(grown, **BESIDE), self.code), ([], 1))
                self.assertEqual(self.read(grown, csv={"skip_rows": 0} if stops else {}, **BESIDE), rows[-1:])

    def test_decoding_takes_linear_time_with_small_batches(self):
        def cpu_seconds(codec):
            (self.folder / "a.csv").write_bytes(("id\n" + "1\n" * 100_000).encode(codec))
            before = resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime
            self.assertEqual(self.bridge("transfer", "a.csv", "-", "--batch-size", "1").stdout.count("1"), 100_000)
            return resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime - before

        self.assertLess(cpu_seconds("utf-16"), 5 * cpu_seconds("utf-8") + 0.5)

    def test_a_configured_delimiter_is_not_overridden(self):
        self.assertEqual(self.read("id,name\r1,bolt\r", delimiter="\n"), [])

    def test_detection_is_logged_and_never_overrides_or_guesses(self):
        self.assertEqual(self.read("id;price\n1;12,50\n"), [{"id": "1", "price": "12,50"}])
        self.assertEqual(self.log.count('detected the CSV separator ";"'), 1, self.log)
        self.assertEqual(self.read("id;name\n1;bolt\n", csv={"separator": ","}), [{"id;name": "1;bolt"}])

    def test_the_sep_line_sets_an_automatic_separator_only(self):
        self.assertEqual(self.read("sep=;\nid;name\n1;bolt\n", csv={"separator": "auto"}), BOLT)
        self.assertEqual(self.read("sep=;\nid,name\n1,bolt\n", csv={"separator": ","}), BOLT)

    def test_an_unclosed_quote_is_a_broken_record(self):
        self.assertEqual(self.read('id,name\n1,"bolt\n2,nut\n3,"pin"\n4,cap\n'), [{"id": "4", "name": "cap"}])
        self.assert_rejected(1, "line 2,", "the quote that opens field 2 is not closed")

    def test_quotes_that_may_be_data_give_a_warning(self):
        for text, line in (('id\tsize\n1\t"Big" screen\n', "line 2"), ('id\tsize\n1\tx\n2\t"5 inch\n3\tpipe 3"\n', "line 3")):
            self.read(text, "tsv")
            self.assert_warns(line, "csv.quote: none")
            self.assertEqual(self.read(text, "tsv", csv={"quote": "none"})[-1]["size"], text.split("\t")[-1].strip())

    def test_lines_with_a_mark_are_text(self):
        (self.folder / "a.txt").write_bytes("a\nZoë\n".encode("utf-16"))
        self.assertEqual(self.bridge("transfer", "a.txt", "-").stdout, "a\nZoë\n")

    def test_encodings(self):
        for option, codec in (("windows-1252", "cp1252"), ("utf-16", "utf-16-le"), ("utf-16be", "utf-16-be"), ("utf-32be", "utf-32-be")):
            self.assertEqual((self.read(CLEAN.encode(codec), encoding=option), self.warnings()), (ROWS, []), codec)
        self.assertEqual(self.read(b"a\n\xfc\x80\n", encoding="latin-1"), [{"a": "ü\x80"}])
        for content, name in (
            (CLEAN.encode("cp1252"), "line 2, record 1, at byte 13: the text is not valid UTF-8; set `encoding`"),
            (b"a,\xe4\n\xc3\xbc,x\n", "line 1, the header: the text is not valid UTF-8; set `encoding`"),
            (CLEAN.encode("utf-16-le"), "encoding: utf-16le"),
            (CLEAN.encode("utf-32-be"), "encoding: utf-32be"),
            (b"PK\3\4\24\0", "ZIP"),
        ):
            self.assertEqual((self.read(content), self.code), ([], 1))
            self.assertIn(name, self.log)

    def test_dropped_cells_are_counted(self):
        text = 'id,name\n"0\n",a,\n1,bolt, long\n2,nut,big\n'
        self.assertEqual(len(self.read(text, on_unknown_field="warn")), 3)
        self.assert_warns("line 4", "on_unknown_field")
        self.assertEqual(self.ledger["counts"], {"rows_with_lost_cells": 2})
        self.assertEqual(len(self.read(text)), 1)
        self.assert_rejected(2, "line 5,", "3 fields instead of 2")
        self.drain(
            '{"id":1}\n{"id":2,"note":"urgent"}\n{"id":3,"note":"late","more":1}\n',
            {"format": "lines"},
            {"format": "csv", "on_unknown_field": "warn"},
        )
        self.assert_warns("'more'", "record 3")
        self.assert_warns("'note'", "record 2")
        self.assertEqual(self.ledger["counts"], {"rows_with_lost_cells": 2})

    def test_line_numbers_hold_across_blocks(self):
        rows = "".join({0: '1,"a\nb"\n', 1: "\n", 2: " \r\n"}.get(n % 7000, "12345,bolt\n") for n in range(60_000))
        text = "Stock\n\nid,name\n" + rows + "x,nut\n" + rows + "y,nut\n"
        self.drain(text, {"format": "csv", "csv": {"types": {"id": "integer"}}})
        self.assert_rejected(2, *(f"line {text.split(chr(10)).index(row) + 1}," for row in ("x,nut", "y,nut")))

    def test_strict_fails_only_when_cells_are_lost(self):
        for text, source, target, code in (
            ("id,name\n1,bolt, long\n", "csv&on_unknown_field=warn", "lines", 3),
            ('{"id":1}\n{"id":2,"note":"x"}\n', "lines", "csv&on_unknown_field=warn", 3),
            ("id,name\n1\n", "csv&on_unknown_field=warn", "lines", 0),
            ('{"id":1,"a":2}\n{"id":2}\n', "lines", "csv&on_unknown_field=warn", 0),
        ):
            self.write("in", text)
            done = self.bridge("transfer", f"file:in?format={source}", f"-?format={target}", "--drain", "--strict")
            self.assertEqual(done.returncode, code, done.stderr)

    def test_title_lines(self):
        self.assertEqual(self.read("Stock report\n\nid,name\n1,bolt\n"), BOLT)
        self.assertEqual(self.log.count("skipped 2 line(s)"), 1, self.log)
        self.assert_warns("skipped 2 line(s)", "csv.skip_rows: 2")
        self.assertEqual(self.read("Report\nname;city\nAnn;Rome\n", csv={"skip_rows": 1}), [{"name": "Ann", "city": "Rome"}])
        self.assertEqual(
            self.read("Stock\n\nid,name\n1,bolt\n", csv={"skip_rows": 0, "on_mismatch": "warn"}), [{"Stock": "id"}, {"Stock": "1"}]
        )

    def test_spaces_after_separators(self):
        text = 'id , name\t\n 1, " bolt,\nlong " \n'
        self.read(text)
        self.assert_warns("csv.trim")
        self.assertEqual((self.read(text, csv={"trim": True}), self.warnings()), ([{"id": "1", "name": " bolt,\nlong "}], []))

    def test_empty_rows_and_columns(self):
        text = "id,name,\n1,bolt,\n,,\n  \n"
        self.assertEqual(self.read(text), [BOLT[0] | {"": ""}])
        self.assertEqual(len(self.warnings()), 1, self.log)
        self.assert_warns("csv.drop_empty")
        self.assertEqual((self.read(text, csv={"drop_empty": True}), self.warnings()), (BOLT, []))
        self.assertEqual(
            self.read(",id,,name\n,1,,bolt\n", csv={"drop_empty": True, "types": {"id": "integer"}}), [{"id": 1, "name": "bolt"}]
        )

    def test_drop_empty_counts_the_data_that_it_drops(self):
        self.assertEqual(
            self.read("a,,b\n1,,3\n , , , \n4,5,6\n7,,9\n", csv={"drop_empty": True}),
            [{"a": "1", "b": "3"}, {"a": "4", "b": "6"}, {"a": "7", "b": "9"}],
        )
        self.assertEqual(len(self.warnings()), 1, self.log)
        self.assert_warns("line 4", "csv.drop_empty")
        self.assertEqual(self.ledger["counts"], {"rows_with_lost_cells": 1})
        self.assertEqual(self.bridge("transfer", "file:in?format=csv&csv.drop_empty=true", "-", "--drain", "--strict").returncode, 3)

    def test_booleans_in_any_case(self):
        self.assertEqual(self.read("paid\nTRUE\nFalse\n", csv={"types": {"paid": "boolean"}}), [{"paid": True}, {"paid": False}])

    def test_numbers(self):
        self.assertEqual(self.read("qty\n12.0\n12.5\n1.000\n", csv={"types": {"qty": "integer"}}), [{"qty": 12}])
        self.assert_rejected(2, "line 3, record 2", "\"12.5\" in column 'qty' is not an integer")
        text, types = "id;price\n1;12,50\n2;n/a\n3;1.234\n", {"types": {"price": "number"}}
        self.assertEqual(self.read(text, csv=types), [{"id": "3", "price": 1.234}])
        self.assert_rejected(2, "csv.decimal_mark", "csv.null_values")
        self.assertEqual(
            self.read(text, csv=types | {"decimal_mark": ",", "null_values": ["n/a"]}),
            [{"id": "1", "price": 12.5}, {"id": "2", "price": None}],
        )

    def test_formulas(self):
        record = '{"a":"=1+1","b":"+41 00","c":"-x","d":"\\u0040SUM(A1)","=e":-5,"f":"-5","g":"-1.5e-3"}\n'
        row = "{0}=1+1,{0}+41 00,{0}-x,{0}@SUM(A1),-5,-5,-1.5e-3\n"
        unchanged = {"format": "csv", "csv": {"escape_formulas": False}}
        self.assertEqual(self.drain(record, {"format": "lines"}, unchanged), "a,b,c,d,=e,f,g\n" + row.format(""))
        self.assertEqual(self.warnings(), [])
        escaping = {"format": "csv"}
        self.drain(record, {"format": "lines"}, escaping)
        self.assertEqual(self.drain(record, {"format": "lines"}, escaping, keep=True), "a,b,c,d,'=e,f,g\n" + row.format("'") * 2)
        self.assertEqual(self.warnings(), [])

    def test_repeated_names_of_a_wide_sheet(self):
        (row,) = self.read("id,_3" + "," * 100_000 + "\n1,x" + "," * 100_000 + "\n")
        self.assertEqual(list(row), ["id", "_3", "", "_2"] + [f"_{n}" for n in range(4, 100_002)])

    def test_tsv(self):
        self.assertEqual(self.drain("id\tname\n1\ta,b\n", {"format": "tsv"}, {"format": "tsv"}), "id\tname\n1\ta,b\n")
        self.assertEqual(self.read("id\tname\n1\tbolt\n", "tsv"), BOLT)


class Json(Files):
    def test_json_lines_in_saved_forms(self):
        clean = '{"a":"ü"}\n \n[2]\n'
        for content in (
            clean.encode(),
            clean.encode("utf-8-sig"),
            clean.encode("utf-16"),
            clean.replace("\n", "\r").encode(),
            clean.replace("\n", "\r\n").encode(),
            clean.rstrip().encode(),
        ):
            self.assertEqual(self.drain(content, {"format": "jsonl"}), '{"a":"ü"}\n[2]\n', content)

    def test_a_lone_cr_in_a_file_with_line_feeds_is_data(self):
        for first in ("[INFO] 10%\r[INFO] 100%", "[1]\r[2]", "[INFO] 10%\r" + "." * 5000):
            text = first + "\nline two\nline three\n"
            self.assertEqual((self.drain(text, {}), self.ledger["delivered"]), (text, 3))

    def test_delete_keeps_a_byte_order_mark_that_decides_the_encoding(self):
        for codec, options in (("utf-16-be", "lines"), ("utf-16-le", "jsonl"), ("utf-8", "lines&encoding=windows-1252")):
            with self.subTest(codec):
                second = '"日"\n' if options == "jsonl" else "日本\n"
                (self.folder / "in").write_bytes(f'\ufeff"a"\n{second}"ü"\n'.encode(codec))
                command = ("transfer", f"file:in?delete=true&format={options}", "-?format=lines", "--drain")
                self.assertEqual(self.bridge(*command, "--limit", "1", "--batch-size", "1").stdout, '"a"\n')
                self.assertEqual(self.bridge(*command).stdout, second + '"ü"\n')
                self.assertEqual((self.folder / "in").read_bytes(), "\ufeff".encode(codec))

    def test_a_deleting_subscriber_leaves_whole_utf16_characters(self):
        old = "\ufeff1\n".encode("utf-16-le")
        (self.folder / "in").write_bytes(old)
        running = self.start("run", self.routes({"format": "jsonl", "mode": "subscribe", "delete": True}, require=["at_most_once"]))
        self.until(lambda: '"state":"running"' in self.bridge("status", "--json").stdout)
        with open(self.folder / "in", "ab") as file:
            file.write("2\n".encode("utf-16-le"))
        self.until(self.rows)
        running.process.send_signal(signal.SIGTERM)
        self.assertEqual((running.end(), self.rows(), (self.folder / "in").read_bytes()), (0, [2], old))

    def test_a_group_resumes_a_short_array_after_an_append(self):
        for path in ("in", "i?"):
            with self.subTest(path):
                for text, new in (("[\n]\n", []), ("[\n 1\n]\n", [1]), ("[\n 1\n,2\n]\n", [2]), ("[\n 7\n,2\n]\n", [7, 2])):
                    self.assertEqual(self.read(text, "json_array", path=path, **GROUP), new, self.log)

    def test_a_group_warns_about_an_array_that_is_still_open(self):
        for text, new in (('[\n {"a":1}\n', [{"a": 1}]), ('[\n {"a":1}\n', []), ('[\n {"a":1}\n,2\n', [2])):
            self.assertEqual((self.read(text, "json_array", **GROUP), self.ledger["dead_lettered"]), (new, 0))
            self.assert_warns("no closing bracket")

    def test_an_array_is_appended_to_correctly_or_refused(self):
        long = list(range(30_000))
        for text, elements in (
            ('[\n {"a":1}\n]\n\n', [{"a": 1}]),
            ('[\n  {"a":1}\n] \n', [{"a": 1}]),
            ("[\n\n]\n", []),
            ("[]", []),
            ("[\n", []),
            ("[\n [1]\n", [[1]]),
            ("[\n 1\n,[2]\n", [1, [2]]),
            (f"[\n 1\n,{long}\n", [1, long]),
            ('[\n {"a":1}]\n', None),
            ("[\n 1\n,[2]]\n", None),
            ("[\n 1,\n", None),
            ("[\n [\n  1\n", None),
            ("[\n 1\n ]\n", None),
            ("[\n 1", None),
            ("[", None),
        ):
            with self.subTest(text[:30]):
                self.write("out", text)
                output = self.drain("3\n", {"format": "lines"}, {"format": "json_array"}, keep=True)
                if elements is None:
                    self.assertEqual((self.code, output), (1, text))
                else:
                    self.assertEqual((self.code, json.loads(output)), (0, [*elements, 3]))

    def test_a_target_that_an_append_would_damage_is_refused(self):
        self.write("a.jsonl", '{"a":3}\n')
        for name, content, cause in (
            ("o.jsonl", '{"a":1}\n'.encode("utf-16"), "UTF-16"),
            ("o.csv", "a\n1\n".encode("utf-16-be"), "UTF-16"),
            ("o.txt", "a\n".encode("utf-16"), "UTF-16"),
            ("o.jsonl", b'{"a":1}\r{"a":2}\r', "CR line endings"),
            ("o.csv", b"a,b\r1,2\r", "CR line endings"),
        ):
            with self.subTest(content):
                (self.folder / name).write_bytes(content)
                done = self.bridge("transfer", "a.jsonl", name, "--append")
                self.assertEqual((done.returncode, (self.folder / name).read_bytes()), (1, content))
                self.assertIn(cause, done.stderr)

    def test_appends_that_give_a_correct_file_are_not_refused(self):
        wide = "a\n".encode("utf-16-be")
        for before, new, target, added in (
            (b"\xfe\xff" + wide, wide, {}, wide),
            (b"[1]\r", b"[2]\n", {"format": "jsonl"}, b"\n[2]\n"),
            (b"[1]\r[2]\r", b"[3]\n", {"format": "jsonl", "delimiter": "0x0d"}, b"[3]\r"),
        ):
            (self.folder / "in").write_bytes(new)
            (self.folder / "out").write_bytes(before)
            done = self.bridge("run", "--drain", self.routes({"format": "lines"}, target))
            self.assertEqual((done.returncode, (self.folder / "out").read_bytes()), (0, before + added), done.stderr)

    def test_a_document_is_named_and_has_a_format(self):
        document = '[\n  {"id": 1, "s": "a ]\\" }"},\n  {"id": [2, {}]}, 3, "x"\n]\n'
        self.read(document.replace("  ", ""), "json_array")
        self.assertEqual(self.output(), '{"id":1,"s":"a ]\\" }"}\n{"id":[2,{}]}\n3\n"x"\n')
        self.assertEqual(self.read('{\n "id": 1\n}\n{"id": 2}', "json_array"), [{"id": 1}, {"id": 2}])
        self.drain(document, {"format": "envelope_json"})
        self.assert_warns("JSON document, not JSON Lines", "format: json_array")
        self.assertEqual((self.read(document, "jsonl"), self.code), ([], 1))
        self.assertIn("format: json_array", self.log)

    def test_an_array_with_an_invalid_element_or_no_end(self):
        self.assertEqual(self.read('[{"a":1},\n{"a":NaN},\n{"a":3},\n{"a"', "json_array"), [{"a": 1}, {"a": 3}])
        self.assert_rejected(2, "line 2,", "NaN", "line 4,", "the file looks truncated")
        self.assertEqual(self.read('[{"a":1},', "json_array"), [{"a": 1}])
        self.assert_rejected(1)

    def test_an_array_larger_than_a_block_is_resumed_by_a_group(self):
        elements, group = [{"id": n, "list": [n] * 9} for n in range(20_000)], {"group": "g"}
        text = json.dumps(elements, indent=1)
        self.write("in", text[: text.index('{\n  "id": 15000')])
        running = self.start("run", self.routes({"format": "json_array"} | group))
        self.until(lambda: self.output().count("\n") == 15_000)
        running.process.send_signal(signal.SIGTERM)
        self.assertEqual(running.end(), 0)
        self.drain(text, {"format": "json_array"} | group, keep=True)
        self.assertEqual(self.rows(), elements)

    def test_an_array_output_is_valid_after_each_run_and_after_a_crash(self):
        def append(text):
            return json.loads(self.drain(text, {"format": "lines"}, {"format": "json_array"}, keep=True))

        self.assertEqual(append(""), [])
        self.assertEqual(append("[1]\nnot json\n"), [[1]])
        self.assert_rejected(1, "is not valid JSON")
        self.assertEqual(append(""), [[1]])
        self.write("in", "[2]\n")
        running = self.start("run", self.routes({"format": "lines"}, {"format": "json_array"}))
        self.until(lambda: "[2]" in self.output())
        running.close()
        self.assertEqual(append('{"a":3}\n'), [[1], [2], {"a": 3}])
        self.write("out", "[1, 2]")
        self.assertEqual((self.drain("3\n", {"format": "lines"}, {"format": "json_array"}, keep=True), self.code), ("[1, 2]", 1))

    def test_each_json_problem_has_its_cause(self):
        causes = {
            "  ": "only white space",
            '{"id":NaN}': "NaN or Infinity",
            '{"id":1,}': "a trailing comma",
            '{"id":1} // x': "a comment",
            "[1]": "it is an array",
            '{"id":1}\r{"id":2}': "CR line ending",
            "[" * 1100: "1000 levels",
            '{"id":': "ends before",
        }
        text = '{"id":1}\n' + "".join(line + "\n" for line in causes)
        self.assertEqual(self.drain(text, {"format": "lines"}, {"format": "csv"}), "id\n1\n")
        self.assert_rejected(len(causes), '`{"id":NaN}`', *causes.values())
        self.assertEqual(self.read('{"id":1}\n\n{"id":1,}\n', "jsonl"), [{"id": 1}])
        self.assert_rejected(1, "line 3,")

    def test_ignored_keys_of_an_envelope(self):
        self.assertEqual(self.drain('{"message_id":"m-1","payload":"ok","customer":7,"x":1}\n' * 2, {}), "ok\nok\n")
        self.assert_warns("'customer', 'x'", "format: lines")

    def test_a_payload_with_the_delimiter(self):
        line = json.dumps({"message_id": "1", "payload": '{\n "id": 1\n}'}) + "\n"
        self.assertEqual(self.drain(line * 2, {}, {"verbatim": True}), '{\n "id": 1\n}\n' * 2)
        self.assertEqual(self.drain(line, {}, {"format": "jsonl"}), '{"id":1}\n')
        for payload in ("x" * 15 + "\n", "\n" + "x" * 40, "x" * 20 + "\n" + "y" * 20, "x" * 40 + "\n"):
            lines = "".join(json.dumps({"message_id": "1", "payload": text}) + "\n" for text in ("first", payload))
            self.assertEqual(self.drain(lines, {}), "first\n")
            self.assert_rejected(1, "contains the delimiter")


class Paths(Files):
    def test_values_in_file_names(self):
        self.drain('{"k":"a\\nb"}\n{"k":"\\u001b"}\n{"k":"N/A"}\n{}\n{"k":"ok"}\n', {"format": "lines"}, {"path": "to/${payload:k}"})
        self.assertEqual(os.listdir(self.folder / "to"), ["ok"])
        self.assert_rejected(4, "${payload:k}")
        self.assertEqual([self.letters().count(reason) for reason in ("control character", "contains a /")], [2, 1], self.letters())

    def test_a_csv_path_without_a_format(self):
        self.write("a.CSV", "id\n1\n")
        self.assertEqual(self.bridge("transfer", "file:a.CSV", "-", "--drain").stdout, '{"id":"1"}\n')
        running = self.start("transfer", "file:a.CSV?format=csv", "null:")
        self.assertTrue(running.wait_for("waiting for more data"), running.text)

    def test_a_position_in_the_state_directory(self):
        self.write("in", "a\n")
        for path in ("in", "i?"):
            group = {"path": path, "format": "lines", "resume": True}
            self.assertEqual([self.drain("a\n", group), self.drain("a\nb\n", group)], ["a\n", "b\n"])
        self.assertEqual(list(self.folder.glob("*.offset")) + list(self.folder.glob(".g.*")), [])

    def test_the_error_names_the_option(self):
        self.write("n" * 228, "a\n")  # a file beside it gets too long a name, which even root cannot write
        self.drain("", {"path": "n" * 228, "group": "group", "position_in_state_dir": False})
        self.assertIn("position_in_state_dir", self.log)

    def test_a_transfer_that_stops_at_a_record_names_the_state_directory(self):
        self.write("a.jsonl", "x\n")
        self.assertIn("pass --state-dir", self.bridge("transfer", "a.jsonl", "null:").stderr)

    def test_no_file_matches(self):
        self.assertIn("no file matches", self.bridge("transfer", "file:*.cvs?format=csv", "-", "--drain").stderr)


if __name__ == "__main__":
    bridge.main()
