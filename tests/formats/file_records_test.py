"""Binary records, the encodings of iconv, and CSV files with a quoted comma or a preamble."""

import gzip
import json
import signal
import struct

import bridge
from file_routes import BESIDE, GROUP, Files

FIXED = {"format": "fixed", "record_bytes": 4}
RDW = {"format": "rdw"}
RECORDS = [b"\xef\xbb\xbf\n", b"\r\n\r\n", b"\0\0\0\0", b"\xff\xfe a"]


def with_rdw(records, counted=4):
    return b"".join(struct.pack(">HH", len(record) + counted, 0) + record for record in records)


class Text(Files):
    def test_a_quoted_comma_is_no_evidence(self):
        for title, separator in (("", ";"), ("", "\t"), ("", "|"), ("Preise\n\n", ";")):
            text = title + '"Name";"Preis, netto, EUR"\n"Schraube";12,50\n'.replace(";", separator)
            self.assertEqual(self.read(text), [{"Name": "Schraube", "Preis, netto, EUR": "12,50"}])
            self.assertEqual(len(self.warnings()), int(bool(title)), self.log)
        self.assertEqual(self.read('"Name";"Preis, netto"\n"Schraube";12,50\n'), [{"Name": "Schraube", "Preis, netto": "12,50"}])
        self.assertEqual(self.read('id,"a;b"\n1,"c;d"\n'), [{"id": "1", "a;b": "c;d"}])

    def test_a_group_resumes_in_the_encodings_of_iconv(self):
        words = {"windows-1251": "Болт", "Shift_JIS": "表ｿ\\~", "gb18030": "螺😀", "euc_kr": "볼트", "cp1258": "ăa", "ibm037": "Zoë"}
        for encoding, word in words.items():
            with self.subTest(encoding):
                rows = [{"id": str(number), word: word * (number % 5)} for number in range(20_000 if encoding == "gb18030" else 4)]
                content = (f"id,{word}\n" + "".join(",".join(row.values()) + "\n" for row in rows)).encode(encoding)
                group = BESIDE | {"group": encoding, "encoding": encoding}
                self.assertTrue(self.read(content, **group) == rows, self.log)
                self.assertEqual(int((self.folder / f"in.{encoding}.offset").read_text()), len(content))
                self.assertEqual(self.read(content + f"x,{word}".encode(encoding), **group), [{"id": "x", word: word}])
                self.assertEqual(self.warnings(), [])

    def test_invalid_bytes_and_unusable_encodings_are_reported(self):
        self.assertEqual(self.read(b"a\n\x81\nb\n", encoding="shift_jis"), [{"a": "b"}])
        self.assert_rejected(1, "line 2,", "not valid shift_jis", "`encoding`")
        for encoding, problem in (
            ("klingon", "iconv -l"),
            ("iso-2022-jp", "shift"),
            ("ibm930", "shift"),
            ("utf-7", "shift"),
            ("ucs-2", "line feed"),
        ):
            result = self.bridge("check", self.routes({"format": "csv", "encoding": encoding}))
            self.assertIn(problem, result.stdout + result.stderr, encoding)

    def test_a_tombstone_that_jsonl_cannot_hold_is_named(self):
        self.write("in", '{"message_id":1,"payload":"","metadata":{"mqb.kafka.tombstone":"true"}}\n')
        route = {"input": {"file": {"path": "in", "format": "envelope"}}, "output": {"file": {"path": "out", "format": "jsonl"}}}
        self.bridge("run", "--drain", self.write("r.json", json.dumps({"routes": {"r": route}})))
        self.assertIn("on_tombstone", self.bridge("dlq", "list", "--json").stdout)

    def test_the_tail_of_ebcdic_text_is_found(self):
        source = GROUP | {"format": "lines", "encoding": "ibm1047", "read_from_tail": True}
        self.assertEqual(self.drain(b"\xc1\x15", source), "")
        self.assertEqual(self.drain(b"\xc1\x15\xc2\x15\xc3\x25", source), "B\nC\n")

    def test_a_preamble_of_labelled_values_is_skipped(self):
        table = "date,text,amount,unit\n2026-03-01,rent,-900,EUR\n"
        rows = [{"date": "2026-03-01", "text": "rent", "amount": "-900", "unit": "EUR"}]
        for preamble in (
            "Account:,12345,,\nPeriod:,March,,\n,,,\n",
            "Account,12345\nPeriod,March\n\n",
            "Bank:,X\nPeriod:,March\n",
            "Account:,12345\nPeriod:,March\n\n",
        ):
            for separator in ",;":
                self.assertEqual(self.read((preamble + table).replace(",", separator)), rows, preamble)
                self.assert_warns("skipped", "csv.skip_rows")
        # Earlier releases saved a position after each of these lines.
        for position in (len(preamble) - 1, len(preamble) + table.index("\n") + 1):
            self.write(f"in.g{position}.offset", f"{position:020}")
            self.assertEqual(self.read(preamble + table, **BESIDE | {"group": f"g{position}"}), rows)
        self.assertEqual(self.read("Land:,2026\nDE,1\n\nFR,2\n"), [{"Land:": "DE", "2026": "1"}, {"Land:": "FR", "2026": "2"}])


class Binary(Files):
    def output(self):
        return (self.folder / "out").read_bytes() if (self.folder / "out").exists() else b""

    def test_records_keep_every_byte(self):
        records = [b"\x1f\x8b12", *RECORDS * 10_000]
        self.assertEqual(self.drain(b"".join(RECORDS), FIXED, RDW), with_rdw(RECORDS))
        self.assertEqual(self.drain(gzip.compress(with_rdw(records)), RDW | {"compression": "gzip"}, FIXED), b"".join(records))
        self.assertEqual(self.drain(records[0], FIXED, FIXED, keep=True), b"".join(records) + records[0])
        records = [b"a", b"", b"x" * 65531, b"b"]
        for runs in (1, 2):
            self.assertEqual(
                self.drain(with_rdw(records, 0), RDW | {"length_includes_rdw": False}, RDW, keep=runs > 1), with_rdw(records) * runs
            )

    def test_a_record_of_the_wrong_size_is_one_dead_letter(self):
        self.assertEqual(self.drain(gzip.compress(b"abcdef"), FIXED | {"compression": "gzip"}), b"abcd\n")
        self.assert_rejected(1, "record 2, at byte 4", "2 of 4 bytes")
        self.assertEqual(self.drain(b"abc\nabcd\n", {"format": "lines"}, FIXED), b"abcd")
        self.assert_rejected(1, "`record_bytes` is 4")
        self.assertEqual(self.drain(b"x" * 65532, {"format": "lines"}, RDW), b"")
        self.assert_rejected(1, "at most 65531")
        self.assertEqual(self.drain(with_rdw([b"abc", b"d"]), RDW | {"max_message_bytes": 2}), b"d\n")
        self.assert_rejected(1, "max_message_bytes")

    def test_a_header_and_a_footer_are_skipped(self):
        margins = {"header_bytes": 3, "footer_bytes": 6}
        for source, frame in ((FIXED, b"".join), (RDW, with_rdw)):
            content = b"HDR" + frame([b"abcd", b"efgh"]) + b"FOOTER"
            for number, (options, first) in enumerate((({}, b"abcd\n"), ({"read_from_tail": True}, b""), ({"path": "i?"}, b"abcd\n"))):
                with self.subTest(source=source, options=options):
                    group = source | margins | GROUP | options | {"group": f"{source['format']}{number}"}
                    self.assertEqual(self.drain(content[: -len(frame([b"efgh"]))], group), first)
                    self.assertEqual(self.warnings(), [])
                    self.assertEqual(self.drain(content, group), b"efgh\n")
        self.assertEqual(self.drain(b"HDRFOOT", FIXED | margins), b"")
        self.assert_rejected(1, "shorter than `header_bytes`")

    def test_the_wrong_size_is_reported_before_the_first_record(self):
        self.assertEqual(self.drain(b"HDRabcd", FIXED), b"")
        self.assertRegex(self.log, "shifted.*header_bytes")
        self.assertNotEqual(self.code, 0)

    def test_other_length_prefixes(self):
        records = [b"a", b"", b"x" * 300]
        for prefix, layout in {"rdw_le": "<xxH", "uint16": ">H", "uint16_le": "<H", "uint32": ">I", "uint32_le": "<I"}.items():
            options = RDW | {"length_prefix": prefix, "length_includes_rdw": False}
            content = b"".join(struct.pack(layout, len(record)) + record for record in records)
            self.assertEqual(self.drain(content, options, options), content)
            self.assertEqual(self.ledger["delivered"], 3)

    def test_a_plain_length_counts_its_prefix_only_on_request(self):
        for prefix, layout in {"uint16": ">H", "uint16_le": "<H", "uint32": ">I", "uint32_le": "<I"}.items():
            plain = RDW | {"length_prefix": prefix}
            written = self.drain(struct.pack(layout, 3) + b"abc", plain, plain | {"length_includes_rdw": True})
            self.assertEqual(written, struct.pack(layout, 3 + struct.calcsize(layout)) + b"abc")

    def test_an_invalid_rdw_stops_the_route_after_the_records_before_it(self):
        self.assertEqual(self.drain(with_rdw([b"a"]) + b"text", RDW | GROUP), b"a\n")
        self.assertNotEqual(self.code, 0)
        self.assertIn("record 2, at byte 5: the record descriptor word is invalid", self.log)

    def test_a_position_is_never_inside_a_record(self):
        content = with_rdw([b"abcd", b"efgh"])
        for number, (options, first) in enumerate((({}, b"abcd\n"), ({"read_from_tail": True}, b""), ({"path": "i?"}, b"abcd\n"))):
            with self.subTest(options=options):
                group = RDW | options | {"group": f"g{number}"}
                self.assertEqual(self.drain(content[:-1], group), first)
                self.assert_warns("partial record")
                self.assertEqual(self.drain(content, group), b"efgh\n")
        self.assertEqual(self.drain(content[:-1], RDW | {"delete": True}), b"abcd\n")
        self.assertEqual((self.folder / "in").read_bytes(), content[len(content) // 2 : -1])

    def test_a_followed_file_of_fixed_records_has_no_position_inside_a_record(self):
        """A drain would refuse this file, because of its size."""
        for options in ({"group": "one"}, {"group": "many", "path": "i?"}, {"delete": True}):
            with self.subTest(options=options):
                self.write("in", "abcdefg")
                self.write("out", "")
                running = self.start("run", self.routes(FIXED | options))
                self.until(self.output)
                running.process.terminate()
                self.assertEqual((running.end(), self.output()), (0, b"abcd\n"))
                rest = (self.folder / "in").read_bytes()
                self.assertEqual(rest, b"efg" if "delete" in options else b"abcdefg")
                self.assertEqual(self.drain(rest + b"h", FIXED | options), b"efgh\n")
        tail = FIXED | {"group": "tail", "read_from_tail": True}
        self.assertEqual(self.drain(b"abcdefg", tail), b"")
        self.assertEqual(self.drain(b"abcdefgh", tail), b"efgh\n")

    def test_each_file_of_a_pattern_keeps_its_partial_record(self):
        (self.folder / "iz").write_bytes(with_rdw([b"z"]))
        content, source = with_rdw([b"a", b"bc"]), RDW | GROUP | {"path": "i?"}
        self.assertEqual(self.drain(content[:-1], source), b"a\nz\n")
        self.assertEqual(self.drain(content, source), b"bc\n")

    def test_an_output_removes_its_own_partial_record_and_refuses_another(self):
        for target, record in ((FIXED, b"ab\nd"), (RDW, with_rdw([b"ab\nd"]))):
            self.write("in", "ab\nd")
            self.write("out", "")
            running = self.start("run", self.routes(FIXED, target))
            self.until(self.output)
            running.signal_until_end(signal.SIGKILL)
            (self.folder / "out").write_bytes(record + record[:-1])
            self.assertEqual(self.drain("ab\nd", FIXED, target, keep=True), record * 2)
            (self.folder / "out").write_bytes(record[:-1])
            self.assertEqual(self.drain("ab\nd", FIXED, target, keep=True), record[:-1])
            self.assertIn("partial or invalid record at byte 0", self.log)

    def test_contradicting_options_fail_the_check(self):
        for source, problem in (
            ({"format": "fixed"}, "needs `record_bytes`"),
            ({"record_bytes": 4}, "needs `format: fixed`"),
            (RDW | {"encoding": "ibm037"}, "copybook"),
        ):
            result = self.bridge("check", self.routes(source))
            self.assertIn(problem, result.stdout + result.stderr)


class Objects(bridge.Case):
    def drain(self, source, target):
        result = self.bridge("run", "--drain", self.write("r.json", json.dumps({"routes": {"r": {"input": source, "output": target}}})))
        self.assert_ended(result)
        return result.stdout

    def test_an_object_of_the_wrong_size_gives_no_record(self):
        (self.folder / "bucket").mkdir()
        self.write("bucket/a", "HEADERabcdF")
        self.write("bucket/b", "HDRefghF")
        source = FIXED | {"url": f"file://{self.folder}/bucket", "header_bytes": 3, "footer_bytes": 1}
        route = {"input": {"object_store": source}, "output": {"file": {"path": "-", "format": "lines"}}}
        self.assertEqual(self.bridge("run", "--drain", self.write("r.json", json.dumps({"routes": {"r": route}}))).stdout, "efgh\n")
        self.assertIn("shifted", self.bridge("dlq", "list", "--json").stdout)

    def test_objects_have_the_formats_and_encodings_of_files(self):
        (self.folder / "bucket").mkdir()
        (self.folder / "in").write_bytes("Болт\nГайк\n".encode("cp1251"))
        bucket = {"url": f"file://{self.folder}/bucket"}
        fixed = {"format": "fixed", "record_bytes": 5}
        self.drain({"file": fixed | {"path": "in"}}, {"object_store": bucket | fixed})
        self.drain({"object_store": bucket | fixed}, {"file": RDW | {"path": "out"}})
        self.assertEqual((self.folder / "out").read_bytes(), with_rdw((self.folder / "in").read_bytes().splitlines(keepends=True)))
        text = self.drain(
            {"object_store": bucket | {"format": "lines", "encoding": "cp1251", "resume": False}},
            {"file": {"path": "-", "format": "lines"}},
        )
        self.assertEqual(text, "Болт\nГайк\n")


if __name__ == "__main__":
    bridge.main()
