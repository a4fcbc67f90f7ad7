"""The xml format, with ElementTree and xmltodict at the other end."""

import gzip
import json
import os
import re
import signal
from xml.etree import ElementTree

import bridge
import web
import xmltodict
from routes import file

ORDERS = '<?xml version="1.0"?>\n<orders>\n<order id="1"><item>nut</item></order>\n<order id="2"><item>é</item></order>\n</orders>\n'
ROWS = [{"@id": "1", "item": "nut"}, {"@id": "2", "item": "é"}]


class Records(web.Case):
    def transfer(self, *arguments):
        done = self.bridge("transfer", *arguments)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def read(self, document, code=0, **options):
        (self.folder / "in.xml").write_bytes(document.encode() if isinstance(document, str) else document)
        self.write("out", "")
        self.last = self.drain(file("in.xml", format="xml", format_options=options), file("out"), code=code)
        return self.messages()

    def errors(self):
        return "\n".join(letter["error"] for letter in self.dead_letters(self.last))

    def test_transfer_converts_in_both_directions(self):
        (self.folder / "orders.xml.gz").write_bytes(gzip.compress(ORDERS.encode()))
        self.transfer("orders.xml.gz", "orders.jsonl")
        self.assertEqual(self.messages("orders.jsonl"), ROWS)
        self.transfer("orders.jsonl", "back.xml")
        self.assertEqual(xmltodict.parse((self.folder / "back.xml").read_bytes()), {"records": {"record": ROWS}})
        for arguments in (["back.xml", "-"], ["back.xml?format_options.record=record", "-"]):
            self.assertEqual(list(map(json.loads, self.transfer(*arguments).splitlines())), ROWS)

    def test_the_step_converts_a_file_that_is_read_as_text(self):
        self.write("orders.xml", ORDERS)
        self.transfer("orders.xml?format=lines&delimiter=0x00|xml?to=json", "whole.jsonl")
        self.transfer("whole.jsonl", "line.xml?format=lines|xml?to=xml")
        self.assertEqual(self.lines("line.xml"), ["".join(ORDERS.split("\n")[1:])])

    def test_a_path_selects_records_and_nothing_is_guessed_silently(self):
        feed = "<rss><channel><title>t</title><g:item><tag>a</tag></g:item><x><item>b</item></x></channel><item/></rss>"
        self.assertEqual(self.read(feed, record="item", arrays=["channel/g:item/tag"]), [{"tag": ["a"]}, {"#text": "b"}, {}])
        self.assertEqual(self.read(feed * 2, record="/rss/*/item"), [{"tag": "a"}] * 2)
        self.assertEqual(self.read(feed, record="entry"), [])
        self.assertRegex(self.last.text, "gave no records.*/rss/channel/g:item")
        self.assertEqual(len(self.read(feed, record="/*/*")), 2)
        self.assertEqual(len(self.read(feed, code=1)), 1)
        self.assertRegex(self.last.text, "both .channel. and .item.")

    def test_the_attributes_of_the_root_are_no_failure(self):
        usual = "xmlns='a=b' xmlns:xsi='x' xsi:schemaLocation='a b' xml:lang='en' version='2.0'"
        for attributes, options, warnings in (("day='1'", {}, 1), ("day='1'", {"record": "r"}, 0), (usual, {}, 0)):
            self.assertEqual(self.read(f"<l {attributes}><r/></l>", **options), [{}])
            self.assertEqual(self.last.text.count("attributes of the root"), warnings)

    def test_a_route_stops_while_it_skips_data(self):
        self.write("r.yaml", "routes: {r: {input: {file: {path: sparse.xml}}, output: {file: {path: out.jsonl}}}}")
        self.write("sparse.xml", "<l>stray<r>")
        os.truncate(self.folder / "sparse.xml", 1 << 38)
        run = self.start("run", "r.yaml")
        run.wait_for("text in the root")
        run.process.send_signal(signal.SIGTERM)
        self.assertEqual(run.end(), 0, run.text)

    def test_markup_and_characters_may_cross_blocks_in_each_encoding(self):
        for encoding, text in (("UTF-8", "é😀"), ("UTF-16", "😀" * 20000), ("Shift_JIS", "表"), ("ISO-8859-1", "é"), ("IBM037", "é")):
            count = 3000 // len(text) + 4
            record = f"<r a='/>'><!-- </r> --><?p <r> ?><r><![CDATA[</r>]]>{text}</r ></r>\r\n"
            document = f'<?xml version="1.0" encoding="{encoding}"?><!DOCTYPE l [<!-- \' --><!ENTITY e "]>">]><l>{record * count}</l>'
            with self.subTest(encoding):
                self.assertTrue(self.read(document.encode(encoding), ignore_doctype=True) == [{"@a": "/>", "r": "</r>" + text}] * count)

    def test_a_truncated_file_delivers_its_complete_records(self):
        for end, count, place in (("</orders>", 2, "line 5, column 1"), ("é", 1, "line 4, column 21"), ('2"', 1, "line 4, column 12")):
            self.assertEqual(self.read(ORDERS.partition(end)[0], code=1), ROWS[:count])
            self.assertRegex(self.last.text, f"truncated.* ends at {place}, inside")

    def test_a_bad_record_fails_alone_with_its_place(self):
        bad = ["a & b", "<b></c>", "1 < 2 it's", "x" * 300000]
        document = "<l>\n" + "".join(f"<r>{content}</r><r/>\n" for content in bad) + "</l>"
        self.assertEqual(self.read(document, max_bytes=1000), [{}] * 4)
        self.assertEqual(sorted(re.findall(r"line (\d)", self.errors())), list("2345"))
        self.assertIn("300007 bytes", self.errors())

    def test_a_group_resumes_inside_a_file(self):
        self.write("orders.xml", ORDERS)
        self.write("r.yaml", "routes: {r: {input: {file: {path: orders.xml}}, output: {file: {path: out.jsonl}}}}")
        for arguments in (["run", "r.yaml", "--drain"], ["checkpoint", "set", "r", "r.yaml", "--to", "1"], ["run", "r.yaml", "--drain"]):
            done = self.bridge(*arguments)
            self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(self.messages("out.jsonl"), ROWS + ROWS[1:])

    def test_the_writer_nests_records_and_refuses_bad_ones_alone(self):
        self.write("in", '{"g:id":1}\n{"a b":2}\n[3]\n{"g:id":"<4>"}\n')
        options = {"record": "rss/channel/item", "root_attributes": {"xmlns:g": "urn:a/b&c"}}
        self.last = self.drain(file("in"), file("out.xml", format="xml", format_options=options))
        ids = ElementTree.parse(self.folder / "out.xml").findall("channel/item/{urn:a/b&c}id")
        self.assertEqual([element.text for element in ids], ["1", "<4>"])
        self.assertEqual(len(self.dead_letters(self.last)), 2)
        self.assertNotIn("not declared", self.last.text)

    def test_describe_tells_the_step_from_the_format(self):
        for name, kind in (("xml", "middleware"), ("middleware:xml", "middleware"), ("format:xml", "format")):
            self.assertEqual(json.loads(self.bridge("describe", name, "--json").stdout)["kind"], kind)


if __name__ == "__main__":
    bridge.main()
