"""The rules by which CSV is read: separators, titles, skipped lines and `#Fields` directives, and agreement with Python's csv module."""

import collections
import csv
import gzip
import io
import json
import os
import random
import re
import signal

import bridge
from file_routes import BESIDE, GROUP, Files

TABLE = [["time", "kind", "state"], ["10:00", "reader", "1"], ["10:01", "writer", "0"]]
PAIRS = [["id", "name"], ["1", "bolt"], ["2", "nut"]]
# `{pad}` stands for the separators with which a spreadsheet fills a line.
TITLES = (
    "",
    "\n\n",
    "{pad}\n",
    "Stock report\n",
    "Stock report\n\n",
    "Stock\n\n",
    "Export of Mar 1, 2026\n",
    "Export of Mar 1, 2026\n\n",
    "Stock report{pad}\n",
    "Stock report{pad}\n{pad}\n",
    '"Export of Mar 1, 2026"{pad}\n{pad}\n',
    "Account:{pad}\nPeriod:{pad}\n\n",
    "Report\n2026-03-01\n\n",
    "Stock report\nMarch 2026\n",
    "Stock report\nMar 1, 2026\n",
    "# Exported: 2026-03-01\n# Source: Zürich, north\n",
    "#TYPE System.Diagnostics.Process\n",
)
# Line 1 is the header, although its names are unusual.
RECTANGLES = (
    ",count\napple,NA\npear,3\n",
    ",2025\napple,NA\npear,3\n",
    "2024,2025\nlow,high\n5,7\n",
    "country,2025\nFrance,NA\nItaly,7\n",
    "id,,note\nfirst,a,b\n2,c,d\n",
    "name,\nalice,admin\nbob,2nd\n",
    "#,name\nfirst,bolt\n",
    "Name, City\nAnn, Rome\n",
    "#name,city\nAnn,Rome\nBob,Oslo\n",
    "#id,name\n1,bolt\n2,nut\n",
    "# id,name\n1,bolt\n2,nut\n",
)
# Titles that differ between the parts of a concatenated file.
MONTHLY_TITLES = (
    "{month} report\n",
    "{month} report{pad}\n",
    "Report of {month}{pad}\r\n{pad}\r\n",
    "Export of {month} 1, 2026\n",
    '\ufeff"Export of {month} 1, 2026"{pad}\n{pad}\n',
    "Stock report{pad}\n{month} 2026{pad}\n\n",
    "Account:,12345\nPeriod:,{month}\n\n",
    "sep=,\n{month} report{pad}\n",
)
ENTRIES = [["day", "text", "sum", "currency"], ["01.03.2026", "Rent", "-500,00", "EUR"]]
STATEMENT = "Statement;Created on: 01.04.2026 10:00\n\nIBAN;DE12\nCustomer;Max\n"
AMBIGUOUS = {
    "Report\nname;city\nAnn;Rome\n": "`csv.skip_rows: 1`",
    "tags\nred;blue;green\n1;2;3\nx;y;z\n": "`csv.skip_rows: 0`",
    "Report,March\ntime,kind,state\n10:00,reader,1\n": "`csv.skip_rows: 1`",
    "Full name\nAda\nSmith,John\n": "`csv.skip_rows: 0`",
    "Country,2026\nFrance,5\n,\nSpain,NA\nItaly,7\n": "`csv.skip_rows: 0`",
    "Name, Age\nAnn,NA\nBob,5\n": "`csv.skip_rows: 0`",
    "Stock report,,\n2024,2025,2026\n5,7,9\n": "`csv.skip_rows: 1`",
    "Sales by year\n2024,2025\n5,7\n": "`csv.skip_rows: 1`",
    "Stock report\n\nid\n1\n2\n": "`csv.skip_rows: 2`",
    "# exported today\nid\n1\n2\n": "`csv.comment`",
    "Export of Mar 1, 2026\nid,name\n": "`csv.skip_rows: 1`",
    "#exported today\nid\n1\n2\n": "`csv.comment`",
    "#source,sensor\nid,name\n1,bolt\n": "`csv.skip_rows: 1`",
    "# source,sensor\n# site,north\nid,name\n1,bolt\n": "`csv.skip_rows: 2`",
    "# source,sensor\nname,city\nAnn,Rome\n": "`csv.comment`",
    "#exported today,by Bob\nname,city\nAnn,Rome\n": "`csv.skip_rows: 1`",
    "#source,sensor\n\nname,city\nAnn,Rome\n": "`csv.skip_rows: 2`",
    "Item,,Price,\nid,name,net,gross\n1,bolt,5,6\n": "`csv.skip_rows: 1`",
    "name,city\n\nAnn,Rome\n\nBob,Oslo,x\n": "`csv.skip_rows: 0`",
    "Prices\n\nid|name\n1|bolt\n": "`csv.skip_rows: 2`",
    "id;price, EUR\n1;12,50\n": '"," or ";". Set `csv.separator`',
    "a;b|c\n1;2|3\n": '";" or "|". Set `csv.separator`',
    "id;name\n1\n2;nut\n": "`csv.separator`",
}


def text_of(table, separator=","):
    return "".join(separator.join(row) + "\n" for row in table)


def records_of(table):
    return [dict(zip(table[0], row, strict=True)) for row in table[1:]]


def exports():
    """Pairs of a file and its records."""
    for table in (TABLE, PAIRS):
        for separator in ",;\t":
            for title in TITLES:
                yield title.format(pad=separator * (len(table[0]) - 1)) + text_of(table, separator), records_of(table)
        yield text_of(table, "|"), records_of(table)
        yield "sep=:\n" + text_of(PAIRS, ":"), records_of(PAIRS)
    yield "tags\nred|blue|green\n1|2|3\nx|y|z\n", [{"tags": tags} for tags in ("red|blue|green", "1|2|3", "x|y|z")]
    yield "Full name\nAda Lovelace\nAlan Turing\n", [{"Full name": "Ada Lovelace"}, {"Full name": "Alan Turing"}]
    yield '#TYPE Selected.System.ServiceProcess.ServiceController\n"Name"\n"Fax"\n"Dhcp"\n', [{"Name": "Fax"}, {"Name": "Dhcp"}]
    for rest in ("\n", "Balance;1,00;EUR\n\nOrder;Date\n\nThese are all entries, as booked.\n\n"):
        yield STATEMENT + rest + text_of(ENTRIES, ";"), records_of(ENTRIES)
    yield "Sales report,,March 2026\n,,\n" + text_of(TABLE), records_of(TABLE)
    yield text_of(PAIRS).replace("\n", "\n\n"), records_of(PAIRS)
    for table in (TABLE, PAIRS):
        pad = "," * (len(table[0]) - 1)
        for title in MONTHLY_TITLES:
            parts = (title.format(month=month, pad=pad) + text_of(table) for month in ("March", "April", "May"))
            yield "".join(parts), records_of(table) * 3
    # These rows have the form of the title, but are not in its place.
    sparse = [["name", "age"], ["Ann", "5"], ["Bob", ""], ["Eve", "7"], ["Max", ""]]
    yield "March report,\n" + text_of(sparse) + "April report,\n" + text_of(sparse[:-1]), records_of(sparse + sparse[1:-1])
    for text in RECTANGLES:
        yield text, records_of([line.split(",") for line in text.splitlines()])


class Folder(Files):
    def put(self, texts):
        (self.folder / "files").mkdir(exist_ok=True)
        for number, text in enumerate(texts):
            (self.folder / f"files/{number:05}.csv").write_bytes(text.encode())

    def read_folder(self, count, **options):
        """The records of each file, from one run of the program."""
        source = {"path": "files/*.csv", "format": "csv", "source_metadata": True} | options
        route = {"input": {"file": source}, "output": {"file": {"path": "out", "format": "envelope_text"}}}
        (self.folder / "out").unlink(missing_ok=True)
        step = {"transform": {"metadata": {"file": "$meta['mqb.src.file_path']"}}}
        running = self.start("run", "--drain", self.write("r.json", json.dumps({"routes": {"r": route | {"steps": [step]}}})))
        self.code, self.log, self.ledger = running.end(), running.text, running.ledgers()["r"]
        found = collections.defaultdict(list)
        for envelope in self.rows():
            found[int(envelope["metadata"]["file"][-9:-4])].append(json.loads(envelope["payload"]))
        return [found[number] for number in range(count)]


class Layouts(Folder):
    def test_ordinary_exports_read_like_a_clean_file(self):
        texts, expected = zip(*exports(), strict=True)
        self.put(texts)
        for text, records, wanted in zip(texts, self.read_folder(len(texts)), expected, strict=True):
            with self.subTest(text):
                self.assertEqual(records, wanted)
        self.assertEqual((self.code, self.ledger["dead_lettered"]), (0, 0), self.log)

    def test_a_growing_file_gives_the_messages_of_a_complete_one(self):
        """Each file gets one more line, and the line of a last file shows that the input has seen them all."""
        cases = [(text, records) for text, records in exports() if not text.startswith("Full name")]
        lines = [text.splitlines(keepends=True) for text, _ in cases]
        self.put([""] * len(cases) + ["round\n"])
        running = self.start("run", self.routes({"path": "files/*.csv", "format": "csv"} | GROUP))
        for turn in range(max(map(len, lines))):
            for number, added in enumerate([*(each[turn : turn + 1] for each in lines), [f"{turn}\n"]]):
                with open(self.folder / f"files/{number:05}.csv", "a") as file:
                    file.writelines(added)
            self.until(lambda turn=turn: {"round": str(turn)} in self.rows())
        expected = sorted(json.dumps(record) for _, records in cases for record in records)
        delivered = lambda: sorted(json.dumps(row) for row in self.rows() if "round" not in row)  # noqa: E731
        self.until(lambda: len(delivered()) >= len(expected))
        running.process.send_signal(signal.SIGTERM)
        self.assertEqual((running.end(), delivered(), running.ledgers()["r"]["dead_lettered"]), (0, expected, 0))

    def test_a_followed_file_says_why_its_first_lines_wait(self):
        self.write("in", "Full name\nAda Lovelace\n")
        running = self.start("run", self.routes({"format": "csv"}))
        self.assertTrue(running.wait_for("Set `csv.skip_rows: 0` if line 1 is the header"), running.text)
        self.assertEqual(self.rows(), [])
        with open(self.folder / "in", "a") as file:
            file.write("Alan Turing\n" * 19)
        self.until(lambda: len(self.rows()) == 20)

    def test_a_file_with_two_readings_delivers_nothing_and_stays_in_its_inbox(self):
        self.put([*AMBIGUOUS, text_of(PAIRS)])
        found = self.read_folder(len(AMBIGUOUS) + 1, move_to="done", stable_for="0s")
        self.assertEqual((found, self.ledger["dead_lettered"]), ([[]] * len(AMBIGUOUS) + [records_of(PAIRS)], 0))
        self.assertEqual((self.code, len(os.listdir(self.folder / "done"))), (1, 1))
        for number, (text, advice) in enumerate(AMBIGUOUS.items()):
            with self.subTest(text):
                self.assertEqual((self.folder / f"files/{number:05}.csv").read_text(), text)
                self.assertRegex(self.log, rf"{number:05}\.csv.*{re.escape(advice)}")

    def test_the_named_options_decide_the_reading(self):
        text = "Report\nname;city\nAnn;Rome\n"
        self.assertEqual((self.read(text, **GROUP), self.code), ([], 1))
        self.assertEqual(self.read(text, csv={"skip_rows": 1}, **GROUP), [{"name": "Ann", "city": "Rome"}])
        self.assertEqual(self.read(text, csv={"skip_rows": 0}), [{"Report": "name;city"}, {"Report": "Ann;Rome"}])
        self.assertEqual(self.read("Prices\n\nid|name\n1|bolt\n", csv={"separator": "|"}), records_of(PAIRS)[:1])
        self.assertEqual(self.read("# exported today\nid\n1\n", csv={"comment": "#"}), [{"id": "1"}])

    def test_the_advice_for_one_column_with_commas_works(self):
        for text in ("Betrag\n12,50\n13,00\n7\n", "Full name\nLee, Bob\nKim, Jo\n"):
            self.assertEqual(self.read(text), [])
            self.assertIn("`csv.skip_rows: 0` and `csv.separator: tab` for the first", self.log)
            expected = records_of([[line] for line in text.splitlines()])
            self.assertEqual(self.read(text, csv={"skip_rows": 0, "separator": "tab"}), expected)

    def test_rows_that_are_wider_than_a_missed_title_name_skip_rows(self):
        self.read("Statement;Giro\nIBAN;DE12\n\n" + text_of(TABLE, ";"))
        self.assert_rejected(3, "3 fields instead of 2", "`csv.skip_rows`")

    def test_delete_does_not_cut_rows_from_below_detected_titles(self):
        text = "Stock report\n" + text_of(PAIRS)
        self.assertEqual((self.read(text, delete=True), self.code, (self.folder / "in").read_text()), ([], 1, text))
        self.assertIn("`csv.skip_rows: 1`", self.log)
        self.assertEqual(self.read(text, delete=True, csv={"skip_rows": 1}), records_of(PAIRS))
        self.assertEqual((self.folder / "in").read_text(), "Stock report\nid,name\n")

    def test_a_stored_position_after_any_line_continues(self):
        lines = ["Export of Mar 1, 2026\n", "\n", *text_of(TABLE).splitlines(keepends=True), "time,kind,state\n", "10:02,reader,1\n"]
        records = [*records_of(TABLE), {"time": "10:02", "kind": "reader", "state": "1"}]
        for count, first in enumerate((0, 0, 0, 1, 2, 2, 3), 1):
            self.write(f"in.g{count}.offset", f"{len(''.join(lines[:count])):020}")
            self.assertEqual(self.read("".join(lines), **BESIDE | {"group": f"g{count}"}), records[first:], self.log)


class Rows(Files):
    def test_concatenated_exports_give_only_their_rows(self):
        quoted = '"id","name"\n"1","bolt"\n"2","nut"\n'
        padded = "Stock report,\n,\n" + text_of(PAIRS) + ",\n,\n"
        for export in (text_of(PAIRS), quoted, "\ufeffsep=;\r\nid;name\r\n1;bolt\r\n2;nut\r\n", padded):
            self.assertEqual((self.read(export * 2), self.ledger["dead_lettered"]), (records_of(PAIRS) * 2, 0))
            self.assertEqual(self.log.count("csv.keep_all_rows"), 1, self.log)

    def test_the_lines_of_skip_rows_are_skipped_where_they_are_repeated(self):
        export = "Stock report,\n,\n" + text_of(PAIRS)
        self.assertEqual((self.read(export * 2, csv={"skip_rows": 2}), self.warnings()), (records_of(PAIRS) * 2, []))

    def test_a_later_title_is_skipped_with_a_warning_and_counts_as_a_line(self):
        text = "".join(f"Export of Mar {day}, 2026\n" + text_of(PAIRS) for day in (1, 2)) + "3\n"
        for options in ({}, {"skip_rows": 1}):
            self.assertEqual(self.read(text, csv=options), records_of(PAIRS) * 2)
            self.assert_warns("line 5", "skipped a line above a repeated CSV header")
            self.assertNotIn("repeated without its first titles", self.log)
            self.assert_rejected(1, "line 9,")
        self.assertIn({"id": "Export of Mar 2", "name": " 2026"}, self.read(text, csv={"keep_all_rows": True}))

    def test_a_row_in_the_place_of_a_title_is_rejected_if_it_has_no_word_of_the_first_title(self):
        rows = self.read("Customer list,\nname,age\nAnn,5\nBob,\nname,age\nEve,7\n")
        self.assertEqual([row["name"] for row in rows], ["Ann", "Eve"])
        self.assert_rejected(1, "line 4,", "csv.keep_all_rows")

    def test_a_last_row_with_the_form_of_the_title_is_delivered(self):
        self.assertEqual(self.read("Stock report,\nname,age\nAnn,5\nBob,\n", **GROUP)[1:], [{"name": "Bob", "age": ""}])

    def test_later_titles_are_skipped_across_blocks(self):
        count = 20_000
        text = "".join(f"Report {part},\nPage {part},\n,\nname,age\nAnn,{part}\nBob,\n" for part in range(count))
        expected = [row for part in range(count) for row in ({"name": "Ann", "age": str(part)}, {"name": "Bob", "age": ""})]
        self.assertTrue(self.read(text) == expected, self.log)

    def test_a_header_that_is_repeated_below_a_title_of_another_form_is_reported(self):
        self.read("Stock report\n" + text_of(PAIRS) + "Stock,April\n" + text_of(PAIRS))
        self.assert_warns("line 6", "repeated without its first titles")

    def test_a_repeated_header_is_skipped_with_and_without_quotes(self):
        quoted = '"id","name"\n"1","bolt"\n"2","nut"\n'
        for text in (quoted + text_of(PAIRS), text_of(PAIRS) + quoted):
            self.assertEqual(self.read(text), records_of(PAIRS) * 2)
        self.write("out", quoted)
        written = self.drain('{"id":"id","name":"name"}\n', {"format": "jsonl"}, {"format": "csv"}, keep=True)
        self.assertEqual(self.read(written), [*records_of(PAIRS), {"id": "id", "name": "name"}])

    def test_a_repeated_header_of_numbers_is_rejected_because_it_may_be_data(self):
        self.assertEqual(self.read("0,1\n1,1\n0,1\n"), [{"0": "1", "1": "1"}])
        self.assert_rejected(1, "line 3,", "csv.keep_all_rows")

    def test_a_header_that_is_repeated_in_another_order_stops_the_file(self):
        for second in ("name,id\nnut,2\n", "\ufeffname,id\r\nnut,2\r\n"):
            for options in ({}, {"types": {"id": "integer"}}):
                rows = self.read("id,name\n1,bolt\n" + second, csv=options)
                self.assertEqual(([row["name"] for row in rows], self.code, self.ledger["dead_lettered"]), (["bolt"], 1, 0))
                self.assertIn("name,id` repeats the CSV header in another order", self.log)
        self.assertEqual(self.read("a,b\nb,a\n", csv={"keep_all_rows": True}), [{"a": "b", "b": "a"}])

    def test_an_output_marks_a_row_that_reorders_the_header_as_data(self):
        written = self.drain('{"a":"b","b":"a"}\n', {"format": "jsonl"}, {"format": "csv"})
        self.assertEqual(self.read(written), [{"a": "b", "b": "a"}])

    def test_a_json_output_says_how_to_wrap_text(self):
        self.drain("GET /\n", {"format": "lines"}, {"format": "jsonl"})
        self.assert_rejected(1, 'transform: "{message: $text}"')
        route = self.routes({"format": "lines"}, {"format": "jsonl"}, steps=[{"transform": "{message: $text}"}])
        self.assertEqual((self.start("run", "--drain", route).end(), self.rows()), (0, [{"message": "GET /"}]))

    def test_keep_all_rows_delivers_empty_rows_and_repeated_headers(self):
        table = [["a", "b"], ["", ""], ["a", "b"]]
        self.assertEqual(self.read(text_of(table), csv={"keep_all_rows": True}), records_of(table))

    def test_a_repeated_header_of_one_column_is_rejected_because_it_may_be_a_value(self):
        self.assertEqual(self.read("word\napple\nword\nzebra\n"), [{"word": "apple"}, {"word": "zebra"}])
        self.assert_rejected(1, "line 3,", "csv.keep_all_rows")

    def test_comments_are_skipped_anywhere_only_on_request(self):
        text = '# one,"two\nid,name\n# three\n1,bolt\n\n#4,"x\n"#2",nut\n# end'
        self.assertEqual(self.read(text, csv={"comment": "#"}), [{"id": "1", "name": "bolt"}, {"id": "#2", "name": "nut"}])
        self.assertEqual((self.ledger["dead_lettered"], self.warnings()), (0, []))
        self.assertEqual(self.read("#id,name\n#1,bolt\n"), [{"#id": "#1", "name": "bolt"}])

    def test_the_escape_of_formulas_is_removed_unless_it_is_turned_off(self):
        text = "a,b\n'+49 30 1234,'tis\n"
        self.assertEqual(self.read(text), [{"a": "+49 30 1234", "b": "'tis"}])
        self.assertEqual(self.read(text, csv={"escape_formulas": False}), [{"a": "'+49 30 1234", "b": "'tis"}])


FIRST_BLOCK = "#Version: 1.0\r\n#Fields: date time c-ip sc-status\r\n"
SECOND_BLOCK = "#Version: 1.0\r\n#Fields: date time sc-status c-ip \r\n"
FIRST_ROW, SECOND_ROW = "2026-03-01 10:00:00 192.0.2.1 200\r\n", "2026-03-01 11:00:00 404 192.0.2.2\r\n"
IIS_LOG = FIRST_BLOCK + FIRST_ROW + SECOND_BLOCK + SECOND_ROW
FIRST = {"date": "2026-03-01", "time": "10:00:00", "c-ip": "192.0.2.1", "sc-status": "200"}
SECOND = {"date": "2026-03-01", "time": "11:00:00", "sc-status": "404", "c-ip": "192.0.2.2"}


class Directives(Files):
    def test_the_columns_follow_each_directive(self):
        for options in ({}, {"separator": "space"}, {"skip_rows": 1}):
            self.assertEqual((self.read(IIS_LOG, csv=options), self.ledger["dead_lettered"], self.warnings()), ([FIRST, SECOND], 0, []))
        self.assertEqual([row["sc-status"] for row in self.read(IIS_LOG, csv={"types": {"sc-status": "integer"}})], [200, 404])

    def test_quotes_between_spaces_count_only_around_a_value_on_one_line(self):
        values = {'"x': '"x', "-": "-", 'y"': 'y"', '"a"b': '"a"b', '"a ""b"" c"': 'a "b" c', '"': '"'}
        for line_end in ("\n", "\r\n"):
            log = line_end.join(["#Fields: query status last", *(f"{value} 200 -" for value in values), '- 200 "z'])
            expected = [{"query": value, "status": "200", "last": "-"} for value in values.values()]
            self.assertEqual(self.read(log), [*expected, {"query": "-", "status": "200", "last": '"z'}])

    def test_cloudfront_and_zeek_separate_by_tabs_and_do_not_quote(self):
        cloudfront = '#Version: 1.0\n#Fields: time cs(User-Agent)\n10:00:00\t"a b\n'
        self.assertEqual(self.read(cloudfront), [{"time": "10:00:00", "cs(User-Agent)": '"a b'}])
        zeek = '#separator \\x09\n#set_separator\t,\n#fields\tts\turi\n#types\ttime\tstring\n1.5\t"/a, b\n#close\t2026-03-01-10-00-00\n'
        for name in ("csv", "tsv"):
            self.assertEqual((self.read(zeek, name), self.ledger["dead_lettered"]), ([{"ts": "1.5", "uri": '"/a, b'}], 0))

    def test_a_restart_continues_with_the_columns_of_its_position(self):
        """In the long log, the second directive is far from both the start and the position."""
        padding = ("#Remark: " + "x" * 1000 + "\r\n") * 1100
        for number, (gap, codec, path) in enumerate((("", "utf-8", "in"), (padding, "utf-8", "in"), (padding, "utf-16", "i?"))):
            with self.subTest(number):
                log = FIRST_BLOCK + FIRST_ROW + gap + SECOND_BLOCK + gap + SECOND_ROW
                options = {"group": f"g{number}", "path": path}
                self.assertEqual(self.read(log.encode(codec), **options), [FIRST, SECOND])
                self.assertEqual(self.read((log + SECOND_ROW).encode(codec), **options), [SECOND])

    def test_growing_logs_of_a_pattern_each_keep_their_columns(self):
        padding = ("#Remark: " + "x" * 1000 + "\r\n") * 1100
        self.write("a.log", SECOND_BLOCK + padding + FIRST_BLOCK)
        self.write("b.log", FIRST_BLOCK + padding + SECOND_BLOCK)
        self.start("run", self.routes({"path": "*.log", "format": "csv"}))
        added = (("a.log", FIRST_ROW), ("b.log", SECOND_ROW)) * 2 + (
            ("a.log", SECOND_BLOCK + SECOND_ROW),
            ("b.log", SECOND_ROW),
            ("a.log", SECOND_ROW),
        )
        for count, (name, text) in enumerate(added, 1):
            with open(self.folder / name, "a") as file:
                file.write(text)
            self.until(lambda count=count: len(self.rows()) == count)
        self.assertEqual(self.rows(), [FIRST, SECOND] * 2 + [SECOND] * 3)

    def test_a_compressed_file_continues_with_the_columns_of_its_position(self):
        log = gzip.compress((FIRST_BLOCK + ("#Remark: " + "x" * 1000 + "\n") * 900 + FIRST_ROW * 9000 + SECOND_BLOCK + SECOND_ROW).encode())
        options = GROUP | {"path": "i?", "compression": "gzip"}
        self.assertEqual(self.read(log, **options)[-1], SECOND)
        self.assertEqual(self.read(log + gzip.compress(SECOND_ROW.encode()), **options), [SECOND])

    def test_a_change_that_an_option_contradicts_stops_the_file(self):
        rows = self.read(IIS_LOG, csv={"columns": list("abcd")})
        self.assertEqual((rows, self.code), ([dict(zip("abcd", FIRST.values(), strict=True))], 1))
        self.assertIn("`csv.columns` no longer fits", self.log)
        self.assertEqual((self.read(IIS_LOG, delete=True), self.code), ([FIRST], 1))
        self.assertIn(SECOND_BLOCK + SECOND_ROW, (self.folder / "in").read_bytes().decode())


NAME_PARTS = ("id", "name", "Total", "Zürich", "net price", "2026", "#", "-", "a,b", '"', ":", " ", "\n", "'", "=")
CELL_PARTS = (*NAME_PARTS, ",", ", ", ";", "|", "\t", "\r\n", "\r", "\\", "1", "12,50", "x", "日本", "😀", "+", "@", "sep=", "\ufeff")
SIGNED_NUMBER = re.compile(r"[+-][0-9.,]+([eE](?=.)[+-]?[0-9]*)?", re.DOTALL)


def without_escape(cell):
    rest = cell.lstrip("'")
    is_formula = rest.startswith(tuple("=+-@\t\r")) and not SIGNED_NUMBER.fullmatch(rest)
    return cell[1:] if is_formula and rest != cell else cell


def random_file(chance):
    """A valid file as Python writes it. Its names differ. Only the first can be empty, because empty cells at the end pad a title."""

    def text(parts, most):
        return "".join(chance.choices(parts, k=chance.randint(0, most)))

    names = [text(NAME_PARTS, 2) for _ in range(chance.randint(1, 6))]
    header = list({without_escape(name): name for name in names if name.strip()}.values()) or ["id"]
    if chance.random() < 0.2:
        header.insert(0, "")
    rows = [[text(CELL_PARTS, 3) for _ in header] for _ in range(chance.randint(0, 8))]
    output = io.StringIO()
    quoting = chance.choice((csv.QUOTE_MINIMAL, csv.QUOTE_MINIMAL, csv.QUOTE_ALL))
    line_end = chance.choice(("\r\n", "\n"))
    for row in (header, *rows):
        line = io.StringIO()
        csv.writer(line, quoting=quoting).writerow(row)
        output.write(line.getvalue().removesuffix("\r\n") + line_end)
    return output.getvalue() if chance.random() < 0.8 else output.getvalue().removesuffix(line_end)


def read_by_python(text, skips_rows=False):
    """`skips_rows` omits the lines that are bare separators or repeat the header."""
    lines = io.StringIO(text, newline="").readlines()
    reader = csv.reader(lines, strict=True)
    table, written, start = [], [], 0
    for row in reader:
        line, start = "".join(lines[start : reader.line_num]).rstrip("\r\n"), reader.line_num
        is_skipped = table and (line.removeprefix("\ufeff") == written[0] or not line.strip(","))
        if not (skips_rows and is_skipped):
            table.append([without_escape(cell) for cell in row])
            written.append(line)
    return records_of(table)


def may_start_with_title(text):
    """Whether the header is a single name, a sentence, a comment or a label."""
    header = next(csv.reader(io.StringIO(text, newline="")))
    is_sentence = all(name.startswith(" ") for name in header[1:])
    is_label = header[0].rstrip().endswith(":") or (len(header) == 2 and re.match(r"[ +-]*[0-9]", header[1]) is not None)
    return len(header) == 1 or is_sentence or is_label or header[0].startswith("#")


class Python(Folder):
    def test_the_csv_module_agrees_on_valid_files(self):
        """With three options, every file agrees. With default options, the manual states these differences:

        - Rows of bare separators and repeated headers are skipped. With one column or numbers as names, the latter are rejected.
        - A file whose header can be a title is refused if a wider table seems to follow.
        """
        chance = random.Random(int(os.environ.get("MQB_SEED", "4180")))
        texts = [random_file(chance) for _ in range(10_000 if os.environ.get("MQB_LONG") else 500)]
        self.put(texts)
        exact = self.read_folder(len(texts), resume=False, csv={"skip_rows": 0, "separator": ",", "keep_all_rows": True})
        self.assertEqual((self.code, self.ledger["dead_lettered"]), (0, 0))
        by_default = self.read_folder(len(texts), resume=False)
        self.assertEqual(self.ledger["dead_lettered"], self.letters().count("repeats the header of a file with"))
        stopped = {int(number) for number in re.findall(r"(\d{5})\.csv'?: the CSV (?:header|separator) can be", self.log)}
        print(f"{len(texts)} files, of which {len(stopped)} have a second reading")
        self.assertLess(len(stopped), len(texts) / 200)
        for number, text in enumerate(texts):
            expected = read_by_python(text)
            self.assertEqual(exact[number], expected, repr(text))
            if number in stopped:
                self.assertEqual((by_default[number], may_start_with_title(text)), ([], True), repr(text))
            else:
                self.assertEqual(by_default[number], read_by_python(text, skips_rows=True), repr(text))


if __name__ == "__main__":
    bridge.main()
