"""Compares our MQI declarations, the queue manager and the ibmmq plugin with IBM's Java classes. See docs/components/ibm-mq.md."""
import ast
import base64
import concurrent.futures
import contextlib
import ctypes
import json
import os
import pathlib
import re
import struct
import subprocess
import sys
import time
import unittest

import bridge
import ibm_manager
import ibm_oracle
import mqi
import servers
from ibm_manager import CONVERT, IN, OUT
from ibm_oracle import Typed
from routes import LONG, file, route

ROOT = pathlib.Path(__file__).resolve().parents[3]
HEADERS = "".join(path.read_text() for path in sorted((ROOT / "plugins/ibmmq/include/mqb/ibmmq").glob("*.h")))
UUID = "123e4567-e89b-12d3-a456-426614174000"
BODIES = {"text": "Grüße <&>", "bytes": bytes(range(256)), "map": {"a b": 1, "c": b"\0"}, "stream": [1.5, "é"], "object": "x", "none": None}
PROPERTIES = {"text": "<&>\"' é😀", "empty": "", "flag": True, "number": -3, "large": 2**53 + 1, "real": 1.5e20, "nothing": None}
NARROW_PROPERTIES = {"tiny": Typed("byte", -1), "small": Typed("short", 7), "single": Typed("float", 0.5)}

# The reason codes of events, of the administration interface, of services and exits, and of calls that the plugin does not make.
FOREIGN_REASONS = """
2020 2040 2075-2078 2107-2108 2121-2122 2125-2126 2128 2134 2143-2146 2210-2212 2216 2222-2227 2229 2233-2234 2261-2264 2279-2296
2299-2329 2356-2359 2361-2363 2367-2372 2377 2379 2397 2410-2413 2418-2419 2426 2430 2437-2438 2444-2446 2448 2481 2483-2489 2494
2501 2507 2529-2530 2535 2552 2571-2572 2577-2582 2599
"""


def payload_of(row):
    return base64.b64decode(row["payload_base64"]) if "payload_base64" in row else row["payload"].encode()


def declared_structures():
    """For each structure of our headers: its highest version, its C layout, and the initial value of each field."""
    types = {"char": ctypes.c_char, "unsigned char": ctypes.c_ubyte, "MQLONG": ctypes.c_int32, "MQHMSG": ctypes.c_int64,
             "void": ctypes.c_uint64}
    bodies = dict(re.findall(r"typedef struct (MQ\w+) \{(.*?)\n\}", HEADERS, re.S))
    for name in sorted(bodies, key=lambda name: name != "MQCHARV"):
        rows = re.findall(r"(unsigned char|\w+)[ *]+(\w+)(?:\[(\d+)\])? MQI_INITIAL\((.*?)\);", bodies[name], re.S)
        assert len(rows) == bodies[name].count(";"), name
        fields = [(field, types[kind] * int(count) if count else types[kind]) for kind, field, count, _ in rows]
        types[name] = type(name, (ctypes.Structure,), {"_fields_": fields})
        initial = {field: ast.literal_eval(f"[{text.strip('{}').replace('nullptr', '0')}]") for _, field, _, text in rows}
        yield max(map(int, re.findall(r"version (\d+)", bodies[name])), default=1), types[name], initial


class Declarations(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.oracle = ibm_oracle.shared()

    def image(self, layout, version, **fields):
        if layout.__name__ == "MQRFH2":
            return self.oracle.write_header("MQRFH2", **fields)
        return self.oracle.structure(layout.__name__, **fields, **({"Version": version} if version > 1 else {}))

    def test_every_constant_has_ibms_value(self):
        ours = {name: int(value.strip("()"), 0) for name, value in re.findall(r"^#define (MQ(?!B_|I_)\w+) (\S+)", HEADERS, re.M)}
        theirs = self.oracle.constants()
        theirs["MQENC_NATIVE"] = theirs["MQENC_REVERSED"]  # Java is big-endian
        self.assertGreater(len(ours), 270)
        differences = {name: theirs.get(name) for name, value in ours.items() if theirs.get(name) != value}
        self.assertEqual(differences, {"MQCNO_LOCAL_BINDING": None, "MQCNO_CLIENT_BINDING": None})

    def test_every_reason_of_our_calls_has_a_class(self):
        theirs = {name: value for name, value in self.oracle.constants().items() if name.startswith("MQRC_")}
        grouped = re.findall(r'\{(\d+), "(MQRC_\w+)"\}', (ROOT / "plugins/ibmmq/reason_groups.hpp").read_text())
        self.assertEqual([name for number, name in grouped if theirs[name] != int(number)], [])
        single = re.findall(r"MQB_NAMED\((MQRC_\w+)\)", (ROOT / "plugins/ibmmq/reason.cpp").read_text())
        known = {theirs[name] for name in single} | {int(number) for number, _ in grouped}
        spans = [span.split("-") for span in FOREIGN_REASONS.split()]
        known |= {number for span in spans for number in range(int(span[0]), int(span[-1]) + 1)}
        self.assertEqual([name for name, number in theirs.items() if 2000 < number < 3000 and number not in known], [])

    def test_every_structure_has_ibms_size_and_initial_values(self):
        differences = set()
        for version, layout, initial in declared_structures():
            if layout.__name__ == "MQCHARV":
                continue  # Java writes it only inside other structures
            image = self.image(layout, version)
            self.assertEqual(len(image), ctypes.sizeof(layout), layout.__name__)
            structure = layout.from_buffer_copy(image)
            for field, values in initial.items():
                theirs = getattr(structure, field)
                if isinstance(theirs, bytes):
                    is_equal = theirs.decode().rstrip() == "".join(values).rstrip()
                elif isinstance(theirs, int):
                    is_equal = theirs == (max(version, *values) if field == "Version" else values[0])
                elif isinstance(theirs, ctypes.Array):
                    is_equal = list(theirs) == (values or [0] * len(theirs))
                else:
                    is_equal = (theirs.VSPtr, theirs.VSLength) == (0, 0)
                if not is_equal:
                    differences.add(f"{layout.__name__}.{field}")
        self.assertEqual(differences, {
            # Java is big-endian.
            "MQMD.Encoding", "MQIMPO.RequestedEncoding", "MQIMPO.ReturnedEncoding", "MQSMPO.ValueEncoding",
            # Java computes these when it writes the structure. In MQSCO it also omits the padding that C has before the pointer.
            "MQCD.StrucLength", "MQCSP.CSPUserIdOffset", "MQCSP.CSPPasswordOffset", "MQCSP.InitialKeyOffset", "MQCSP.TokenOffset",
            "MQSCO.KeyRepoPasswordPtr",
            # Java leaves these zero.
            "MQCD.ExitNameLength", "MQCD.ExitDataLength", "MQGMO.GroupStatus", "MQGMO.SegmentStatus", "MQGMO.Segmentation",
            "MQGMO.Reserved1", "MQGMO.ReturnedLength", "MQPMO.Timeout", "MQRFH2.Encoding", "MQRFH2.CodedCharSetId",
            # Ours are IBM's initial values for C.
            "MQCD.SeqNumberWrap", "MQCD.SharingConversations", "MQSD.AlternateSecurityId"})

    def test_every_field_that_java_sets_is_at_our_offset(self):
        misplaced, compared = [], 0
        for version, layout, _ in declared_structures():
            for field, kind in layout._fields_:
                position = getattr(layout, field)
                element = kind._type_ if issubclass(kind, ctypes.Array) else None
                if layout.__name__ == "MQCHARV" or field in ("Version", "StrucLength", "RecsPresent"):
                    continue
                if kind in (ctypes.c_int32, ctypes.c_int64):
                    value, expected = 1200, struct.pack("<q", 1200)[:position.size]
                elif element in (ctypes.c_char, ctypes.c_ubyte):
                    expected = b"X" * position.size
                    value = expected.decode() if element is ctypes.c_char else expected
                else:
                    continue
                try:
                    image = self.image(layout, version, **{field: value})
                except ibm_oracle.Refused as refusal:
                    self.assertIn("NoSuchMethod", str(refusal))
                    continue
                if image.count(expected) == self.image(layout, version).count(expected):
                    continue  # Java does not write output fields
                compared += 1
                if not image.startswith(expected, position.offset):
                    misplaced.append(f"{layout.__name__}.{field}")
        self.assertEqual(misplaced, [])
        self.assertGreaterEqual(compared, 144)


class JmsCase(ibm_manager.Case):
    maxDiff = None

    def put_jms(self, body, kind=None, **fields):
        message = self.oracle.write_jms(body, kind, destination=IN, **fields)
        self.program.put(IN, **message)
        return message

    def put_every_kind(self, properties):
        """Puts each body type in several encodings, with all header fields."""
        fields = {"correlation_id": UUID, "reply_to": OUT, "type": "order", "priority": 7, "properties": properties,
                  "expiration": int(time.time() * 1000) + 3_600_000}
        forms = ((1208, 273), (1208, 546), (500, 785), (1200, 273))
        return [self.put_jms(body, kind, ccsid=ccsid, encoding=encoding, **fields)
                for kind, body in BODIES.items() for ccsid, encoding in forms]

    def seen_by_jms(self, message):
        """Without what the queue manager assigns."""
        view = self.oracle.read_jms(message)
        properties = {name: (value, view["property_types"][name]) for name, value in view["properties"].items() if name[:3] != "JMS"}
        fields = ("kind", "body", "correlation_id", "type", "priority", "persistent", "timestamp")
        return {field: view[field] for field in fields} | {"properties": properties, "reply_to": view["reply_to"].rpartition("/")[2]}

    def assert_same_for_jms(self, received, sent):
        for actual, expected in zip(received, sent, strict=True):
            self.assertEqual(self.seen_by_jms(actual), self.seen_by_jms(expected))


class QueueManager(JmsCase):
    """Without the plugin. A failure on a real queue manager shows that the simulated one is wrong."""

    def test_jms_reads_what_jms_wrote(self):
        sent = self.put_every_kind(PROPERTIES | NARROW_PROPERTIES)
        self.assert_same_for_jms(self.program.receive_all(IN), sent)

    def test_mqinqmp_returns_jms_names_and_decoded_values(self):
        self.put_jms("text", correlation_id=UUID, reply_to="BACK", type="order", priority=7, timestamp=5, properties=PROPERTIES)
        message = self.program.receive_with_properties(IN)
        self.assertEqual((message["format"], message["data"]), (b"MQSTR", b"text"))
        self.assertEqual(message["properties"], PROPERTIES | {
            "mcd.Msd": "jms_text", "JMSCorrelationID": UUID, "JMSReplyTo": "queue:///BACK", "JMSType": "order", "JMSPriority": 7,
            "JMSTimestamp": 5, "JMSDeliveryMode": 2, "JMSDestination": "queue:///" + IN})

    def test_only_five_jms_names_can_be_set(self):
        names = {"JMSCorrelationID": UUID, "JMSReplyTo": "queue:///BACK", "JMSType": "order", "JMSXGroupID": "g", "JMSXGroupSeq": "2"}
        self.program.put_with_properties(IN, b"x", names | {"mcd.Msd": "jms_text", "jms.Dst": "queue:///D"}, format=b"MQSTR")
        view = self.oracle.read_jms(self.program.receive(IN))
        self.assertEqual([view["correlation_id"], view["reply_to"], view["type"], view["destination"]],
                         [UUID, "queue:///BACK", "order", "queue:///D"])
        self.assertEqual((view["properties"]["JMSXGroupID"], view["properties"]["JMSXGroupSeq"]), ("g", 2))
        for name in ("JMSDestination", "JMSTimestamp", "JMSDeliveryMode", "JMS_IBM_Format", "usr.JMSType"):
            with self.subTest(name), self.assertRaisesRegex(mqi.Failed, "2442"):
                self.program.put_with_properties(IN, b"x", {name: "1"})

    def test_a_folder_without_properties_stays_in_the_data(self):
        folders = ['<usr><a><b dt="i4">1</b></a></usr>', "<own content='properties'><c>2</c></own>", "<site><d>3</d></site>"]
        header = self.oracle.write_header("MQRFH2", 785, 500, folders=folders, Format="MQSTR", Encoding=546, CodedCharSetId=1208)
        self.program.put(IN, header + b"text", format=b"MQHRF2", encoding=785, ccsid=500)
        message = self.program.receive_with_properties(IN)
        fields, rest = self.oracle.read_header("MQRFH2", message["data"], message["encoding"], message["ccsid"])
        self.assertEqual((message["properties"], fields["folders"], rest), ({"usr.a.b": 1, "own.c": "2"}, folders[2:], b"text"))

    def test_a_selector_chooses_messages(self):
        for selector, expected in (("colour = 'it''s'", "c"), ("size BETWEEN 2 AND 3 AND colour NOT LIKE 'R%'", "c"), ("absent <> 1", ""),
                                   ("colour IN ('red', 'x') OR JMSType = 'b'", "ab"), (f"JMSCorrelationID = '{UUID}b'", "b")):
            for size, (body, colour) in enumerate({"a": "red", "b": "Red", "c": "it's"}.items(), 1):
                self.put_jms(body, type=body, correlation_id=UUID + body, properties={"colour": colour, "size": size})
            chosen = "".join(self.oracle.read_jms(message)["body"] for message in self.program.receive_all(IN, selector=selector))
            self.assertEqual((chosen, len(self.program.receive_all(IN))), (expected, 3 - len(expected)), selector)
        for selector in ("colour =", "colour == 'red'", "colour = 'red", "(size = 1"):
            with self.subTest(selector), self.assertRaisesRegex(mqi.Failed, "2459"):
                self.program.receive(IN, selector=selector)

    def test_mqgmo_convert_converts_headers_and_text(self):
        following = {"Encoding": 785, "CodedCharSetId": 500}
        for form, name, fields in ((b"MQDEAD", "MQDLH", following | {"Reason": 2053, "DestQName": "Q", "PutApplType": 6, "PutTime": "1"}),
                                   (b"MQCICS", "MQCIH", {"TaskEndStatus": 4, "Facility": b"12345678", "Function": "F", "ErrorOffset": 9}),
                                   (b"MQIMS", "MQIIH", {"LTermOverride": "T", "TranInstanceId": b"\xc1" * 16, "TranState": "C"}),
                                   (b"MQHRF", "MQRFH", following | {"pairs": {"a": "b"}})):
            header = self.oracle.write_header(name, 785, 500, Format="MQSTR", **fields)
            self.program.put(IN, header + self.oracle.encode("é\n", 500), format=form, encoding=785, ccsid=500)
            message = self.program.receive(IN, CONVERT)
            expected, _ = self.oracle.read_header(name, header, 785, 500)
            if "Encoding" in fields:
                expected |= {"Encoding": 546, "CodedCharSetId": 1208}
            self.assertEqual((message["warning"], message["encoding"], message["ccsid"]), (0, 546, 1208), name)
            self.assertEqual(self.oracle.read_header(name, message["data"]), (expected, "é\n".encode()))

    def test_mqgmo_convert_warns_and_returns_the_original(self):
        for warning, form, ccsid, wanted in ((2110, b"", 500, {}), (2110, b"NOEXIT", 500, {}), (2111, b"MQSTR", 9, {}),
                                             (2115, b"MQSTR", 500, {"ccsid": 9}), (2120, b"MQSTR", 500, {"room": 2})):
            self.program.put(IN, b"\x51\x51", format=form, ccsid=ccsid)
            message = self.program.receive(IN, CONVERT, **wanted)
            self.assertEqual((message["warning"], message["ccsid"], message["data"]), (warning, ccsid, b"\x51\x51"))

    def put_as(self, **login):
        """A thread has one connection, so this uses another."""
        def put():
            with contextlib.closing(ibm_manager.Client(**self.connection | login)) as client:
                client.put(IN, b"x")
        with concurrent.futures.ThreadPoolExecutor() as pool:
            pool.submit(put).result()
        return self.program.receive(IN)

    def test_a_message_has_the_application_name_of_its_connection(self):
        self.assertEqual(self.put_as(application="orders")["application"], b"orders")

    def test_a_token_replaces_the_password(self):
        self.sql("UPDATE manager SET token = 'a.b.c'")
        self.assertEqual(self.put_as(token="a.b.c")["data"], b"x")
        for reason, login in ((2035, {"token": "other"}), (2035, {}), (2595, {"token": "a.b.c", "username": "u"})):
            with self.assertRaisesRegex(mqi.Failed, str(reason)):
                self.put_as(**login)


class Plugin(JmsCase):
    def test_a_forwarded_message_is_the_same_for_jms(self):
        for options in ({}, {"target": "jms"}):
            with self.subTest(options):
                sent = self.put_every_kind(PROPERTIES)
                self.drain(self.server.input(IN, byte_order_mark="remove"), self.server.output(OUT, **options))
                self.assert_same_for_jms(self.program.receive_all(OUT), sent)

    def test_the_whole_correlation_id_is_read(self):
        self.put_jms("text", correlation_id=UUID, properties={"text": PROPERTIES["text"]})
        (row,) = self.received(self.server.input(IN), "envelope_text")
        self.assertEqual((row["payload"], row["metadata"]["correlation_id"], row["metadata"]["text"]), ("text", UUID, PROPERTIES["text"]))

    def test_the_text_behind_each_header_is_converted(self):
        for form, name in ((b"MQDEAD", "MQDLH"), (b"MQCICS", "MQCIH"), (b"MQIMS", "MQIIH"), (b"MQHRF", "MQRFH")):
            header = self.oracle.write_header(name, 785, 500, Format="MQSTR", Encoding=785, CodedCharSetId=500)
            self.program.put(IN, header + self.oracle.encode("Grüße", 500), format=form, encoding=785, ccsid=500)
        self.assertEqual(self.received(self.server.input(IN, parse_headers=["dlh", "cih", "iih", "rfh"])), ["Grüße"] * 4)


def documented_differences():
    """From the manual: for each CCSID, the characters of Java's table that are read as others."""
    differences = {}
    for pages, points in re.findall(r"^\| ([\d, ]+) \| (U\+.*?) \|", (ROOT / "docs/components/ibm-mq.md").read_text(), re.M):
        spans = re.findall(r"U\+(\w+)(?: to U\+(\w+))?", points)
        characters = {chr(point) for first, last in spans for point in range(int(first, 16), int(last or first, 16) + 1)}
        differences |= dict.fromkeys(map(int, pages.split(",")), characters)
    return differences


class CodePages(ibm_manager.Case):
    """Every character of each Java charset. Further CCSIDs of a large charset get a sample, unless MQB_LONG is set."""
    UNSUPPORTED = (806, 948, 2022)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.oracle = ibm_oracle.shared()
        differences = documented_differences()
        tables, cls.texts, cls.first_of_charset = {}, {}, []
        for ccsid, charset in cls.oracle.code_pages().items():
            if ccsid == 0 or ccsid in cls.UNSUPPORTED:
                continue
            if charset not in tables:
                characters = "Aé€日😀" if charset.startswith("UTF") else cls.oracle.characters(ccsid)
                excluded = differences.get(ccsid, set()) | set("\n\x85")
                tables[charset] = [character for character in characters if character not in excluded]
                cls.first_of_charset.append(ccsid)
            characters = [character for character in tables[charset] if character not in differences.get(ccsid, ())]
            if not LONG and ccsid not in cls.first_of_charset:
                characters = characters[:256] + characters[256::50]
            # Spaces keep iconv from composing a letter with the following accent.
            cls.texts[ccsid] = (" " if charset.startswith("windows") else "").join(characters)

    def assert_same_text(self, actual, expected):
        changed = [f"U+{ord(wanted):04X} became U+{ord(got):04X}" for got, wanted in zip(actual, expected, strict=False) if got != wanted]
        self.assertEqual((changed[:10], len(actual)), ([], len(expected)))

    def assert_read(self, texts, **options):
        for ccsid, text in texts.items():
            self.program.put(IN, self.oracle.encode(text, ccsid), format=b"MQSTR", ccsid=ccsid, encoding=273)
        for (ccsid, text), row in zip(texts.items(), self.received(self.server.input(IN, **options), "envelope"), strict=True):
            with self.subTest(ccsid):
                self.assertNotIn("ibmmq.unconverted", row["metadata"])
                self.assert_same_text(payload_of(row).decode(), text)

    def test_what_ibm_writes_is_read(self):
        self.assertGreater(len(self.texts), 200)
        self.assert_read({ccsid: text for ccsid, text in self.texts.items() if ccsid not in (1200, 13488, 17584)})

    def test_lines_are_read_in_every_page(self):
        self.assert_read(dict.fromkeys(self.texts, "A\nB"), ebcdic_newline="lf", byte_order_mark="remove")

    def test_jms_reads_what_is_written(self):
        pages = list(self.texts) if LONG else [*self.first_of_charset, 5026, 5035, 5050]
        # The manual names these three characters of CCSID 954.
        texts = self.texts | {954: re.sub(r"[\\~№]", "", self.texts[954])}
        for start in range(0, len(pages), 32):  # each route has its own connection
            routes = {}
            for ccsid in pages[start:start + 32]:
                envelope = {"message_id": UUID, "payload": texts[ccsid] + "\n", "metadata": {}}
                source = self.write(f"{ccsid}.jsonl", json.dumps(envelope) + "\n")
                target = self.server.output(OUT, format="MQSTR", ccsid=ccsid, ebcdic_newline="lf", properties=False)
                routes[f"r{ccsid}"] = route(file(source, format="envelope_text"), target)
            running = self.host("--drain", **routes)
            self.assertEqual(running.end(), 0, running.text)
            self.assertEqual([letter["error"] for letter in self.dead_letters(running)], [])
        messages = {message["ccsid"]: message for message in self.program.receive_all(OUT)}
        for ccsid in pages:
            with self.subTest(ccsid):
                self.assert_same_text(self.oracle.read_jms(messages[ccsid])["body"], texts[ccsid] + "\n")

    def test_a_missing_character_is_not_replaced(self):
        (letter,) = self.dead_letters(self.send(["café", "cafe"], self.server.output(OUT, format="MQSTR", ccsid=939)))
        self.assertIn("code page 939 has no character U+00E9", letter["error"])
        self.assertEqual([self.oracle.read_jms(message)["body"] for message in self.program.receive_all(OUT)], ["cafe"])

    def test_an_unsupported_page_keeps_its_bytes(self):
        for ccsid in self.UNSUPPORTED:
            self.program.put(IN, b"A\xa4", format=b"MQSTR", ccsid=ccsid)
        rows = self.received(self.server.input(IN), "envelope")
        self.assertEqual([(payload_of(row), "ibmmq.unconverted" in row["metadata"]) for row in rows], [(b"A\xa4", True)] * 3)


@unittest.skipIf(ibm_manager.IS_EXTERNAL, "the variables are already set")
class Variables(unittest.TestCase):
    """Selects the simulated queue manager in the way that a user selects a real one."""

    def setUp(self):
        self.server = self.enterContext(servers.QueueManager())
        self.server.sql("UPDATE manager SET name = 'SITE', channel = 'SITE.SVRCONN', login = 'tester:secret'")
        self.server.sql("INSERT INTO queues (name) VALUES ('DEV.IN'), ('DEV.OUT'), ('DEV.BACK'), ('DEV.REPLIES')")
        self.connection = {"url": self.server.url(), "queue_manager": "SITE", "channel": "SITE.SVRCONN", "username": "tester",
                           "password": "secret"}

    def run_tests(self, script, *selection):
        variables = {ibm_manager.PREFIX + name.upper(): value for name, value in (self.connection | {"queue_prefix": "DEV."}).items()}
        command = [sys.executable, ROOT / "plugins/ibmmq/tests" / script, *selection]
        return subprocess.run(command, env=os.environ | variables, capture_output=True, text=True, check=False).stderr

    def test_the_tests_use_the_selected_queue_manager(self):
        runs = [["ibmmq_oracle_test.py"], ["ibmmq_jms_test.py"]] if LONG else [["ibmmq_oracle_test.py", "QueueManager", "Plugin"]]
        for arguments in runs:
            self.assertRegex(self.run_tests(*arguments), r"\nOK \(skipped=\d+\)")
        self.assertGreater(self.server.sql("SELECT seq FROM sqlite_sequence WHERE name = 'messages'")[0][0], 100)
        self.assertEqual(self.server.sql("SELECT count(*) FROM messages"), [(0,)])

    def test_a_queue_with_messages_is_left_alone(self):
        with contextlib.closing(ibm_manager.Client(**self.connection)) as program:
            program.put("DEV.OUT", b"precious")
            self.assertIn("DEV.OUT must be empty", self.run_tests("ibmmq_oracle_test.py", "Plugin"))
            self.assertEqual(program.get("DEV.OUT")["data"], b"precious")


if __name__ == "__main__":
    bridge.main()
