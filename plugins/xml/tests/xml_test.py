"""The xml middleware, with expat, ElementTree and xmltodict at the other end."""

import json
import random
from xml.etree import ElementTree
from xml.parsers import expat

import bridge
import conversion
import xmltodict
from conversion import Rejected
from routes import LONG, file, route

ORDER = '<order id="7"><item>nut &amp; bolt</item><item>washer</item></order>'
ORDER_JSON = '{"order":{"@id":"7","item":["nut & bolt","washer"]}}'
PIECES = [*"ab <>&\"'\\\n\té€😀", "]]>", "&amp;", "</a>", "<!--"]
COUNT = 5000 if LONG else 200


def random_text(rng):
    return "x".join(rng.choices(PIECES, k=rng.randrange(2, 6)))


def random_element(rng, depth=0):
    attributes = {name: random_text(rng) + "\r" for name in rng.sample(["id", "é", "a"], rng.randrange(3))}
    element = ElementTree.Element(rng.choice(["a", "b", "größe", "c.d-e"]), attributes)
    element.text = rng.choice([None, random_text(rng)])
    element.tail = random_text(rng) if depth and rng.random() < 0.2 else None
    element.extend(random_element(rng, depth + 1) for _ in range(rng.randrange(5 - 2 * depth)))
    return element


def as_xmltodict_reads(document, **options):
    return xmltodict.parse(document, postprocessor=lambda _, key, value: (key, value or ""), **options)


def is_well_formed(document):
    try:
        expat.ParserCreate().Parse(document, True)
    except expat.ExpatError:
        return False
    return True


class Xml(conversion.Case):
    middleware = "xml"

    def test_listed_elements_are_objects_without_attributes_too(self):
        document = "<a><d>x</d><e>y</e></a>"
        self.assert_converts([(document, '{"d":{"#text":"x"},"e":"y"}')], to="json", root="a", objects=["a/d"])
        self.assert_converts([(document, '{"d":{"#text":"x"},"e":{"#text":"y"}}')], to="json", root="a", objects=["*"])

    def test_both_ways_on_both_sides(self):
        for side in ("input", "output"):
            self.assert_converts([("<order>", Rejected("xml: line 1")), (ORDER, ORDER_JSON)], side=side, to="json")
            self.assert_converts([("{", Rejected("not valid JSON")), (ORDER_JSON, ORDER)], side=side, to="xml")

    def test_the_readme(self):
        self.assert_readme_examples()

    def test_generated_documents_agree_with_xmltodict_and_survive_a_round_trip(self):
        rng = random.Random(1)
        documents = [ElementTree.tostring(random_element(rng), rng.choice(["utf-8", "latin1", "utf-16", "cp1252"])) for _ in range(COUNT)]
        for trim in (False, True):
            for document, result in zip(documents, self.convert(documents, to="json", trim=trim, mixed_content="group"), strict=True):
                self.assertEqual(json.loads(result), as_xmltodict_reads(document, strip_whitespace=trim))
        copies = self.convert(self.convert(documents, to="json", mixed_content="keep"), to="xml")
        for document, copy in zip(documents, copies, strict=True):
            self.assertEqual(ElementTree.canonicalize(copy), ElementTree.canonicalize(document))
            self.assertNotIn(b"\n", copy)

    def test_damaged_documents_are_rejected_exactly_if_expat_rejects_them(self):
        rng = random.Random(2)
        pieces = [*"<>/&;#\"'= -?![]x1\0\r\n×", "", "", "<a>", "</a>", "]]>", "--", "&#0;", '<?xml version="1.0"?>']
        documents = []
        for _ in range(10 * COUNT):
            document = '<?p q?><a x="1" y=\'&lt;\'><b>t&#65;&#xe9;</b><!-- c --><c><![CDATA[<&]]></c><d/></a>'
            for _ in range(rng.randrange(1, 3)):
                start = rng.randrange(len(document) + 1)
                document = document[:start] + rng.choice(pieces) + document[start + rng.choice([0, 0, 1, 1, 3, 99]) :]
            documents.append(document.lstrip().encode())
        results = self.convert(documents, to="json", trim=True, mixed_content="group", on_error="drop")
        for document, result in zip(documents, results, strict=True):
            self.assertEqual(result and json.loads(result), as_xmltodict_reads(document) if is_well_formed(document) else None, document)

    def test_an_error_names_its_place_and_cause(self):
        rows = [
            ("<a>\n é&nbsp;</a>", 'line 2, column 3: "&nbsp;" is not one of'),
            ("<a>AT&T</a>", 'must be written as "&amp;"'),
            ("<a>1&#0;2</a>", "not a character"),
            ("<a>&#xd800;</a>", "not a character"),
            ("<a>&#4294967361;</a>", "not a character"),
            ("<a/>\0<b/>", "column 5: XML 1.0 does not allow"),
            ("<a/>x", "text outside the root"),
            ("<a/><a/>", "second root"),
            ('<a x="1" x="2"/>', 'repeats an attribute: "x" of "a"'),
            ("<?xml?><a/>", "declaration is malformed"),
            ("", "no root element"),
            ("<a>" * 5000 + "</a>" * 5000, "column 182: the element is nested deeper than max_depth (60)"),
            ("<a>" + " " * 40000 + "</a>", "max_bytes (40000)"),
        ]
        self.assert_converts([(document, Rejected(reason)) for document, reason in rows], to="json", max_bytes=40000)

    def test_no_entity_is_expanded_and_no_dtd_is_fetched(self):
        server = self.stub()
        entities = [f'SYSTEM "{self.write("entity", "text").as_uri()}"', f'SYSTEM "{server.url}"', '"text"']
        documents = [f"<!DOCTYPE a [<!ENTITY e {entity}>]><a>&e;</a>" for entity in entities]
        self.assert_converts([(document, Rejected("DOCTYPE")) for document in documents], to="json")
        rows = [(document, Rejected("no other is expanded")) for document in documents]
        self.assert_converts([*rows, (f'<!DOCTYPE a SYSTEM "{server.url}"><a>1</a>', '{"a":"1"}')], to="json", ignore_doctype=True)
        self.assertEqual(server.requests, [])

    def test_encodings(self):
        def document(declared, real=None):
            return f'<?xml version="1.0" encoding="{declared}"?><a>§°</a>'.encode(real or declared)

        result = '{"a":"§°"}'
        readable = [document(name) for name in ("utf-8", "UTF-16", "UTF-16BE", "UTF-16LE", "ISO-8859-15", "Shift_JIS", "IBM037", "IBM500")]
        readable += [document("utf-8", "utf-8-sig"), document("utf-16", "utf-8"), document("IBM037", "utf-8"), b"\n" + document("latin1")]
        doubtful = [document("ISO-8859-1", "utf-8"), document("other", "utf-8")]
        rows = [(data, result) for data in readable] + [(data, Rejected("set `encoding`")) for data in (*doubtful, b"<a>\xa7</a>")]
        self.assert_converts(rows, to="json")
        self.assert_converts([(data, result) for data in doubtful], to="json", encoding="UTF-8")
        self.assert_converts([(result, document("UTF-16"))], to="xml", encoding="UTF-16")
        self.assert_converts([(result, document("IBM037")), ('{"a":"€"}', Rejected("U+20AC"))], to="xml", encoding="IBM037")

    def test_indentation_is_dropped_and_a_lost_order_fails(self):
        rows = [
            ("<a>\r\n <b> </b>\r\n <c>1\r\n<!-- --> 2</c>\r\n</a>\r\n", '{"a":{"b":" ","c":"1\\n 2"}}'),
            ('<a xml:space="preserve"><b> <c/></b></a>', '{"a":{"@xml:space":"preserve","b":{"#text":" ","c":""}}}'),
            ("<a><p><b/>x</p></a>", Rejected('"/a/p" loses its order')),
            ("<a><b/><c/><b/></a>", Rejected('"/a" loses its order')),
        ]
        self.assert_converts(rows, to="json")
        self.assert_converts([("<a><b/><c/><b/></a>", '{"a":{"b":["",""],"c":""}}')], to="json", mixed_content="group")

    def test_paths_select_arrays_after_namespaces_are_stripped(self):
        rows = [
            ("<n:a><n:b/><c><b/><d/></c><xa><b/></xa></n:a>", '{"b":[""],"c":{"b":"","d":[""]},"xa":{"b":""}}'),
            ('<a m:x="1" n:x="2"/>', Rejected("namespaces: keep")),
            ("<fault/>", Rejected('the root element is "fault"')),
        ]
        self.assert_converts(rows, to="json", namespaces="strip", root="a", arrays=["/a/b", "c.d"])

    def test_json_that_has_no_xml_form_is_rejected(self):
        rows = [
            ('{"a":{"b><c":1}}', 'the key "b><c" is not an XML name'),
            ('{"a":{"@x y":1}}', "not an XML name"),
            ('{"€×":1}', "not an XML name"),
            ('{"a":"\\u0000"}', "does not allow"),
            ('{"a":{"b":[[1]]}}', "cannot be an array"),
            ('{"a":{"@x":1,"@x":2}}', 'repeats the key "@x"'),
            ('{"a":1,"b":2}', "set `root`"),
            ('{"a":1}],[2', "not valid JSON"),
            ("[]", "is an array"),
            ('{"a":' * 61 + "1" + "}" * 61, "max_depth"),
            (json.dumps({"a": {"b" * 100: [1] * 100}}), "exceed max_bytes"),
        ]
        self.assert_converts([(text, Rejected(reason)) for text, reason in rows], to="xml", max_bytes=1000)

    def test_the_content_type_follows_the_payload_and_replies_pass(self):
        server = self.stub(lambda handler: handler.reply(200, b"thanks"))
        self.until_state(self.host(r=route(self.step(self.listener(), to="json"), {"http": {"url": server.url}})))
        self.assertEqual(self.post(ORDER, {"Content-Type": "text/xml"}).body, b"thanks")
        self.assertEqual(self.post("<a>").status, 422)
        self.assertEqual((server.bodies(), server.requests[0].headers["content-type"]), ([ORDER_JSON], "application/json"))

    def test_a_whole_file_is_one_document(self):
        self.write("order.xml", ORDER.replace("><", ">\n<") + "\n")
        self.drain(self.step(file("*.xml", delimiter="0x00"), to="json"), file("out"))
        self.assertEqual(self.lines(), [ORDER_JSON])

    def test_a_watched_directory_delivers_each_file(self):
        (self.folder / "orders").mkdir()
        self.write("orders/b.xml", "<a>\n<b/></a>\n")
        source = {"dir_spool": {"path": "orders", "payload_extension": "xml", "metadata_extension": "", "drain_on_read": False}}
        self.write("out", "")
        self.host(r=route(self.step(source, to="json"), file("out")))
        self.until(lambda: self.lines() == ['{"a":{"b":""}}'])
        (self.folder / "new").write_bytes(ORDER.encode("utf-16"))
        (self.folder / "new").rename(self.folder / "orders/a.xml")
        self.until(lambda: self.lines()[1:] == [ORDER_JSON])

    def test_a_followed_file_without_a_delimiter_is_delivered_when_it_has_no_writer(self):
        self.write("a.xml", ORDER)
        self.write("b.xml", ORDER)
        self.host(r=route(self.step(file("*.xml", delimiter="0x00"), to="json"), file("out")))
        self.until(lambda: self.lines() == [ORDER_JSON] * 2)

    def test_a_character_is_not_replaced_by_a_similar_one(self):
        for encoding in ("euc-jp", "Shift_JIS", "cp932"):
            rows = [('{"a":"¥"}', Rejected("U+00A5")), ('{"a":"円\\\\~"}', "<a>円\\~</a>".encode(encoding))]
            self.assert_converts(rows, to="xml", encoding=encoding, declaration=False)

    def test_deliberate_spaces_are_kept(self):
        rows = [(f"<a>{space}<b/></a>", '{"a":{"#text":" ","b":""}}') for space in ("&#32;", "<![CDATA[ ]]>")]
        rows.append(("<a>&#13;\n <b/> <!-- -->\n</a>", '{"a":{"b":""}}'))
        self.assert_converts(rows, to="json")
        rows.append(("<p><b>a</b> <i>b</i></p>", '{"p":{"#content":[{"b":"a"}," ",{"i":"b"}]}}'))
        self.assert_converts(rows, to="json", mixed_content="keep")

    def test_an_empty_root_with_arrays_is_an_object(self):
        self.assert_converts([("<o/>", "{}"), ("<o>\n</o>", "{}"), ("<o>x</o>", '"x"')], to="json", root="o", arrays=["i"])

    def test_mistaken_prefixes_are_reported(self):
        self.convert(['<o xmlns:s="u"><s:i/></o>'], to="json", arrays=["i"])
        self.assertIn('"i" does not match "s:i"', self.log)
        self.convert(['{"s:a":{"s:b":[1],"@xml:lang":"en","@xmlns:s":"u"}}', '{"a":{"b":{"@xmlns:s":"u"},"s:c":1}}'], to="xml")
        self.assertIn('the prefix of "s:c" is not declared', self.log)

    def test_check(self):
        self.assert_check_reports(2, "not an XML name", to="xml", root="a b")
        self.assert_check_reports(2, "is not known", to="xml", encoding="other")
        self.assert_check_reports(2, "order/item", to="json", arrays=["//item"])
        self.assert_check_reports(0, "has no effect", to="xml", arrays=["item"])


if __name__ == "__main__":
    bridge.main()
