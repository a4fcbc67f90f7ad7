"""ibmmq with the messages and headers of IBM's Java classes at the other end."""

import json
import os
import re
import shutil
import struct
import time
from unittest import mock

import bridge
import ibm_manager
import ibmmq_test
import mqi
import servers
from ibm_manager import BACK, OUT, REPLIES
from ibm_oracle import Typed
from routes import file, route

UUID = "123e4567-e89b-12d3-a456-426614174000"
PASS_CORREL_ID = 0x40
ALL_HEADERS = ["dlh", "cih", "iih", "rfh"]
STATIC_REPLY = {"static": {"body": "done"}}


def pick(dictionary, *names):
    return tuple(map(dictionary.get, names))


def payload_of(row):
    return bytes(row["payload"]) if isinstance(row.get("payload"), list) else ibmmq_test.payload_of(row)


def id_text(identifier):
    return "ID:" + identifier.ljust(24, b"\0").hex()


class Case(ibm_manager.Case):
    def put_jms(self, body, queue=None, descriptor=None, **fields):
        """Returns the JMSMessageID."""
        message = self.oracle.write_jms(body, **fields) | (descriptor or {})
        return id_text(self.program.put(queue or self.name, **message)["id"])

    def get(self, queue=OUT):
        return self.program.get(queue, wait_ms=60000)

    def get_jms(self, queue=OUT):
        return self.oracle.read_jms(self.get(queue))

    def read(self, **options):
        """Returns the messages of the queue and the host that read them."""
        self.write("out", "")
        host = self.drain(self.server.input(self.name, **options), file("out", format="envelope_text"))
        return list(map(json.loads, self.lines())), host

    def publish(self, payload, *metadata, **options):
        """Sends one message to OUT for each set of metadata."""
        lines = [json.dumps({"message_id": UUID, "payload": payload, "metadata": entries}) + "\n" for entries in metadata or [{}]]
        return self.drain(file(self.write("in", "".join(lines)), format="envelope_text"), self.server.output(OUT, **options))

    def forward(self, **options):
        return self.drain(self.source, self.server.output(OUT, **options))


class Fields(Case):
    def test_an_input_reads_the_whole_correlation_id_and_the_type(self):
        for identifier in (UUID, "x" + "ü" * 20, id_text(b"\1\2"), b"bytes"):
            self.put_jms("x", correlation_id=identifier, type="order", encoding=546)
        rows, _ = self.read()
        self.assertEqual(
            [pick(row["metadata"], "correlation_id", "type") for row in rows],
            [(identifier, "order") for identifier in (UUID, "x" + "ü" * 20, id_text(b"\1\2"), "bytes")],
        )

    def test_jms_reads_what_an_output_writes_for_it(self):
        identifiers = [UUID, "order-17", "<&>" + "ü" * 20, id_text(b"\1\2")]
        for properties in (True, False):
            metadata = [{"correlation_id": identifier, "type": "order", "region": "EU"} for identifier in identifiers]
            self.publish("ü", *metadata, target="jms", properties=properties)
            messages = [self.get() for _ in identifiers]
            self.assertEqual(messages[0]["correlation"], UUID[:24].encode())
            for identifier, message in zip(identifiers, map(self.oracle.read_jms, messages), strict=True):
                self.assertEqual(pick(message, "correlation_id", "type", "body"), (identifier, "order", "ü"))
                self.assertEqual(
                    pick(message["properties"], "correlation_id", "type", "region"), (None, None, "EU" if properties else None)
                )
        self.publish("x", {"content_type": "application/octet-stream"}, {"content_type": "application/json"}, target="jms")
        self.assertEqual([self.get_jms()["body"] for _ in range(2)], [b"x", "x"])
        self.publish("x", {"amqp1.body_type": "bytes"}, target="jms")
        self.assertEqual(self.get_jms()["body"], b"x")

    def test_each_jms_name_gives_the_descriptor_that_jms_writes(self):
        expiration = int(time.time() * 1000) + 3_600_000
        identifiers = (UUID, id_text(b"\1"))
        rows = [
            *(({name: value}, {"correlation_id": value}) for name in ("JMSCorrelationID", "correlation_id") for value in identifiers),
            ({"JMSReplyTo": "queue://QM2/BACK?persistence=1"}, {"reply_to": "queue://QM2/BACK?persistence=1"}),
            ({"JMSPriority": "7", "JMSDeliveryMode": "1"}, {"priority": 7, "persistent": False}),
            ({"JMSExpiration": str(expiration), "JMSType": "order"}, {"expiration": expiration, "type": "order"}),
            ({"JMSXGroupID": UUID, "JMSXGroupSeq": "2"}, {"properties": {"JMSXGroupID": UUID, "JMSXGroupSeq": 2}}),
        ]
        fields = ("correlation", "reply_to", "reply_manager", "type", "persistence", "group", "sequence", "flags")
        for metadata, jms_fields in rows:
            with self.subTest(metadata):
                self.publish("x", metadata, target="jms")
                actual, expected = self.get(), self.oracle.write_jms("x", **jms_fields)
                expected["reply_manager"] = expected["reply_manager"] or self.connection["queue_manager"].encode()  # as MQPUT sets it
                compared = fields + (("priority",) if "priority" in jms_fields else ())
                self.assertEqual(pick(actual, *compared), pick(expected, *compared))
                self.assertEqual(actual["expiry"] > 0, expected["expiry"] > 0)
                views = [pick(self.oracle.read_jms(message), "correlation_id", "type", "persistent") for message in (actual, expected)]
                self.assertEqual(*views)

    def test_a_changed_jms_correlation_id_reaches_the_descriptor(self):
        steps = [{"metadata": {"set": {"JMSCorrelationID": "new"}}}]
        for target in ("mq", "jms"):
            self.put_jms("x", correlation_id=UUID)
            self.drain(self.source, self.server.output(OUT, target=target) | {"steps": steps})
            message = self.get()
            self.assertEqual((message["correlation"], self.oracle.read_jms(message)["correlation_id"]), (b"new", "new"))

    def test_other_programs_get_no_new_header_and_a_lost_id_is_reported(self):
        self.publish("x", {"correlation_id": "order-17"})
        self.assertEqual(pick(self.get(), "format", "correlation", "data"), (b"", b"order-17", b"x"))
        self.assertNotIn("warning", self.publish("x", {"correlation_id": UUID}).text)
        self.assertEqual(self.get_jms()["properties"]["correlation_id"], UUID)
        self.assertIn('"correlation_id" was dropped', self.publish("x", {"correlation_id": UUID}, properties=False).text)
        self.assertEqual(self.get()["data"], b"x")
        self.put_jms("x", correlation_id=UUID)
        self.assertIn("only 24 bytes", self.forward(properties=False).text)
        self.assertEqual(pick(self.get(), "correlation", "data"), (UUID[:24].encode(), b"x"))

    def test_the_id_of_another_provider_does_not_make_a_message_unreadable(self):
        identifier = f"ID:{UUID}:1:1-1"
        self.assertIn('"JMSCorrelationID" was dropped', self.publish("x", {"correlation_id": identifier}, target="jms").text)
        self.assertEqual(self.get_jms()["properties"]["correlation_id"], identifier)

    def test_a_stored_message_with_a_cut_id_keeps_the_whole_one(self):
        self.publish("x", {"correlation_id": UUID[:24], "ibmmq.property.jms.Cid": UUID})
        self.assertEqual(self.get_jms()["correlation_id"], UUID)

    def test_changed_metadata_replaces_the_jms_copy(self):
        stale = {
            "ibmmq.property.jms." + name: value for name, value in {"Cid": UUID, "Rto": "queue:///OLD", "Pri": "7", "Dlv": "2"}.items()
        }
        self.publish("x", stale | {"correlation_id": "new", "reply_to": BACK, "priority": "2", "persistent": "false"})
        message = self.get_jms()
        self.assertEqual(pick(message, "correlation_id", "priority", "persistent"), ("new", 2, False))
        self.assertIn("/" + BACK, message["reply_to"])

    def complete_message(self, **properties):
        return self.oracle.write_jms(
            "ü",
            correlation_id=UUID,
            type="order",
            reply_to=self.uri_of(BACK),
            priority=7,
            timestamp=1700000000123,
            properties={"JMSXGroupID": "group", "JMSXGroupSeq": 2, "note": '>"😀'} | properties,
        )

    def assert_same_jms_message(self, actual, expected):
        self.assertEqual(actual["correlation"], expected["correlation"])
        actual, expected = map(self.oracle.read_jms, (actual, expected))
        fields = ("body", "correlation_id", "type", "reply_to", "priority", "persistent", "timestamp", "destination")
        self.assertEqual(pick(actual, *fields), pick(expected, *fields))
        properties = ("JMSXGroupID", "JMSXGroupSeq", "note", "type", "correlation_id")
        self.assertEqual(pick(actual["properties"], *properties), pick(expected["properties"], *properties))

    def test_metadata_does_not_depend_on_propctl(self):
        results = []
        for forces_rfh2 in (0, 1):
            self.alter(forces_rfh2=forces_rfh2)
            self.program.put(self.name, **self.complete_message() | {"id": b"same"})
            (row,), _ = self.read()
            results.append(row["metadata"] | {"timestamp": None})
        self.assertEqual(*results)
        self.assertEqual(pick(results[0], "ibmmq.property.jms.Tms", "ibmmq.property.jms.Dst"), ("1700000000123", "queue:///Q"))

    def test_a_route_reads_the_synonyms_of_jms_fields(self):
        self.program.put(self.name, **self.complete_message())
        (row,), _ = self.read()
        values = pick(row["metadata"], "JMSType", "JMSCorrelationID", "JMSXGroupID", "JMSXGroupSeq", "JMSTimestamp")
        self.assertEqual(list(map(str, values)), ["order", UUID, "group", "2", "1700000000123"])

    def test_a_jms_field_is_written_once_from_the_key_that_changed(self):
        for change, element, expected in (
            ({"set": {"JMSType": "${metadata:JMSType}s"}}, b"Type", [b"orders"]),
            ({"set": {"ibmmq.property.mcd.Type": "new"}}, b"Type", [b"new"]),
            ({"set": {"JMSCorrelationID": "new"}}, b"Cid", [b"new"]),
            ({"set": {"correlation_id": "new"}}, b"Cid", [b"new"]),
            ({"set": {"reply_to": REPLIES}}, b"Rto", []),
            ({"remove": ["JMSReplyTo"]}, b"Rto", []),
            ({"rename": {"JMSType": "type"}}, b"type", [b"order"]),
        ):
            with self.subTest(change):
                self.program.put(self.name, **self.complete_message())
                host = self.drain(self.source, self.server.output(OUT) | {"steps": [{"metadata": change}]})
                data = self.get()["data"]
                self.assertEqual(re.findall(b"<%s>([^<]*)" % element, data), expected)
                self.assertNotIn(b"<JMS", data)
                self.assertNotIn("headers_left_out", str(self.counts(host)))

    def test_numbers_keep_their_jms_types(self):
        numbers = {"b": Typed("byte", -2), "s": Typed("short", 3), "l": Typed("long", 4), "f": Typed("float", 0.1), "i": 5}
        sent = self.oracle.write_jms(b"x", properties=numbers)
        self.program.put(self.name, **sent)
        host = self.forward(target="jms", ccsid=500)
        actual, expected = self.get_jms(), self.oracle.read_jms(sent)
        for part in ("properties", "property_types"):
            self.assertEqual(pick(actual[part], *numbers), pick(expected[part], *numbers))
        self.assertEqual(self.dead_letters(host), [])

    def test_the_group_of_another_jms_provider_is_kept(self):
        self.publish("x", {"amqp1.group_id": UUID, "amqp1.group_sequence": "2"}, target="jms")
        self.assertEqual(pick(self.get_jms()["properties"], "JMSXGroupID", "JMSXGroupSeq"), (UUID, 2))

    def test_forwarding_keeps_the_jms_fields(self):
        messages = [
            self.complete_message(),
            self.complete_message() | {"correlation": b"another"},
            self.complete_message(type="order"),
            self.complete_message(type="own", correlation_id="own" * 20),
        ]
        for target in ({}, {"target": "jms"}):
            for message in messages:
                self.program.put(self.name, **message)
            self.assertNotIn("headers_left_out", str(self.counts(self.forward(**target))))
            for message in messages:
                self.assert_same_jms_message(self.get(), message)

    def test_the_backout_queue_gets_the_jms_fields(self):
        self.alter(backout_queue=OUT, backout_threshold=1)
        self.program.put(self.name, **self.complete_message())
        self.program.get(self.name, mqi.SYNCPOINT)
        self.program.call("MQBACK", self.program.handle)
        self.assertEqual(self.read()[0], [])
        self.assert_same_jms_message(self.get(), self.complete_message())


class Replies(Case):
    def request(self, body="request", report=0, correlation_id=UUID):
        return self.put_jms(body, correlation_id=correlation_id, reply_to=self.uri_of(BACK), descriptor={"report": report}, encoding=546)

    def serve(self, field="correlation_id"):
        """A JMS service, which copies one field of the request to the JMSCorrelationID of its reply."""
        request = self.get_jms()
        queue = request["reply_to"].split("?")[0].split("/")[-1]
        self.assertNotEqual(queue, BACK, "the reply would bypass the bridge")
        self.put_jms("done", queue, correlation_id=request[field], persistent=request["persistent"])

    def start_association(self, input_options, **reply_options):
        store = {"store": "sqlite://index.db?table=requests"}
        service = self.server.output(OUT) | {"steps": [{"association": store | {"reply_queue": REPLIES}}]}
        requester = self.server.output(BACK, **reply_options) | {"steps": [{"association_reply": store}]}
        requester["ibmmq"]["queue"] = "${metadata:mqb.src.association_to}"
        return self.host(
            r=route(self.server.input(self.name, **input_options), service), replies=route(self.server.input(REPLIES), requester)
        )

    def test_a_direct_reply_follows_the_report_options(self):
        expected = [self.request(), UUID]
        self.request(report=PASS_CORREL_ID)
        host = self.drain(self.source, STATIC_REPLY)
        self.assertEqual([self.get_jms(BACK)["correlation_id"] for _ in expected], expected)
        self.assertIn("reply_correlation: correlation_id", host.text)

    def test_a_direct_reply_can_prefer_the_correlation_id(self):
        expected = [self.request(correlation_id=None), UUID, id_text(b"bytes")]
        self.request()
        self.request(correlation_id=b"bytes")
        self.drain(self.server.input(self.name, reply_correlation="correlation_id"), STATIC_REPLY)
        self.assertEqual([self.get_jms(BACK)["correlation_id"] for _ in expected], expected)

    def test_an_echo_keeps_both_ids(self):
        message_id = self.request()
        self.drain(self.source, {"response": {}})
        reply = self.get(BACK)
        self.assertEqual((id_text(reply["correlation"]), self.oracle.read_jms(reply)["correlation_id"]), (message_id, UUID))

    def test_request_reply_reaches_a_jms_service(self):
        self.host(r=route(self.source, self.server.output(OUT, request_reply=True)))
        self.request(report=PASS_CORREL_ID)
        self.serve()
        self.assertEqual(pick(self.get_jms(BACK), "correlation_id", "body"), (UUID, "done"))

    def test_an_association_restores_the_correlation_id(self):
        for options, report in (({}, PASS_CORREL_ID), ({"reply_correlation": "correlation_id"}, 0)):
            host = self.start_association(options)
            for field in ("correlation_id", "message_id"):
                self.request(report=report)
                self.serve(field)
                self.assertEqual(pick(self.get_jms(BACK), "correlation_id", "body"), (UUID, "done"))
            message_id = self.request(correlation_id=None)
            self.serve()
            self.assertEqual(self.get_jms(BACK)["correlation_id"], message_id)
            self.stop(host)

    def test_the_reply_of_an_association_has_the_format_of_its_request(self):
        for options, text in (({}, "done"), ({"reply_format": "none"}, b"done"), ({"target": "jms"}, "done")):
            host = self.start_association({}, **options)
            for request, reply, expected in (("text", b"done", text), (b"bytes", b"done", b"done"), ("text", b"\xff", b"\xff")):
                self.request(request, correlation_id=None)
                self.program.put(REPLIES, reply, correlation=self.get()["correlation"])
                self.assertEqual(self.get_jms(BACK)["body"], expected)
            self.stop(host)


class Text(Case):
    def test_newlines_and_byte_order_marks_on_input(self):
        text = '{\n"a":1\n}'
        unchanged = [text.replace("\n", "\x85"), "\ufeff" + text, text]
        for options, expected in (
            ({}, unchanged),
            ({"target": "mq"}, unchanged),
            ({"ebcdic_newline": "nel", "byte_order_mark": "keep"}, unchanged),
            ({"ebcdic_newline": "lf", "byte_order_mark": "remove"}, [text] * 3),
            ({"target": "jms"}, [text] * 3),
        ):
            self.put_jms(text, ccsid=37, target="mq")
            self.put_jms(text, ccsid=1200, target="mq")
            self.put(b"\xff\xfe" + text.encode("utf-16-le"), format=b"MQSTR", ccsid=1200, encoding=273)
            rows, host = self.read(**options)
            self.assertEqual([row["payload"] for row in rows], expected)
            self.assertEqual([fix in host.text for fix in ("ebcdic_newline: lf", "byte_order_mark: remove")], [not options] * 2)

    def test_newlines_on_output(self):
        self.assertNotIn("ebcdic_newline", self.publish("a\nb", format="MQSTR", ccsid=1047).text)
        self.assertEqual(self.get()["data"], b"\x81\x25\x82")
        for options in (
            {"ccsid": 1047, "format": "MQSTR", "ebcdic_newline": "lf"},
            {"ccsid": 1047, "target": "jms"},
            {"ccsid": 1200, "target": "jms"},
        ):
            self.publish("a\nb", **options)
            self.assertEqual(self.get_jms()["body"], "a\nb")

    def test_ccsid_implies_text(self):
        for options in ({}, {"format": "MQSTR"}):
            self.assertNotIn("warning", self.publish("Grüße [ação] 5!", ccsid=500, **options).text)
            self.assertEqual(pick(self.get(), "format", "ccsid", "data"), (b"MQSTR", 500, bytes.fromhex("c799dc5985404a814846965a40f54f")))

    def test_a_message_is_not_sent_in_another_code_page_than_ccsid(self):
        self.put(b"binary")
        self.put(b"record", format=b"SITE")
        self.put(b"latin", format=b"MQSTR", ccsid=819)
        self.put(b"\xc1", format=b"MQSTR", ccsid=500)
        host = self.drain(self.server.input(self.name, convert=False), self.server.output(OUT, ccsid=500))
        self.assertEqual([message["data"] for message in self.program.receive_all(OUT)], [b"\xc1"])
        self.assertEqual(["code page 500" in letter["error"] for letter in self.dead_letters(host)], [True] * 3)
        self.assert_refused([("output", {"ccsid": 500, "format": "SITE"}, "only text in the format MQSTR")])

    def test_an_unknown_code_page_is_named(self):
        self.put(b"\xc1", format=b"MQSTR", ccsid=9)
        self.put(b"\xc1", format=b"MQSTR", ccsid=500)
        rows, host = self.read()
        self.assertEqual(list(map(payload_of, rows)), [b"\xc1", b"A"])
        self.assertIn("code page 9", host.text)
        self.assertIn("code page 9", rows[0]["metadata"]["ibmmq.unconverted_reason"])

    def test_the_queue_manager_converts(self):
        self.sql("INSERT INTO conversion_exits VALUES ('SITE')")
        text = "ü" * 60000
        ebcdic = self.oracle.encode(text, 500)
        for name in (b"MQSTR", b"SITE", b"OTHER", b""):
            self.put(ebcdic, format=name, ccsid=500, encoding=785)
        rows, _ = self.read(convert="queue_manager")
        self.assertTrue(list(map(payload_of, rows)) == [text.encode()] * 2 + [ebcdic] * 2)
        self.assertEqual(["ibmmq.unconverted" in row["metadata"] for row in rows], [False, False, True, False])
        self.assertIn("MQRC_FORMAT_ERROR", rows[2]["metadata"]["ibmmq.unconverted_reason"])

    def test_a_map_message_becomes_json(self):
        plain = {"a & b": " <\r\n\0😀", "empty": "", "blank": " ", "null": None, "flag": True, "long": -(2**63), "double": 1e30}
        typed = {"char": Typed("char", "<"), "float": Typed("float", 0.1), "short": Typed("short", -5), "nan": Typed("double", "NaN")}
        self.put_jms(plain | typed | {"bytes": b"\xff\0"})
        self.put_jms({})
        for ccsid in (37, 1200):
            self.put_jms({"text": "ü\n"}, ccsid=ccsid)
        truncated = self.oracle.write_jms({"a": 1})
        self.program.put(self.name, **truncated | {"data": truncated["data"][:-3]})
        host = self.drain(self.server.input(self.name, map_messages="json"), self.server.output(OUT))
        expected = plain | {name: entry.value for name, entry in typed.items()} | {"bytes": "/wA="}
        self.assertEqual([json.loads(self.get_jms()["body"]) for _ in range(4)], [expected, {}, {"text": "ü\n"}, {"text": "ü\n"}])
        (letter,) = self.dead_letters(host)
        self.assertIn("malformed JMS MapMessage", letter["error"])


class Headers(Case):
    def dlh(self, encoding=546, ccsid=1208, **fields):
        usual = {"Reason": 2053, "DestQName": "ORDERS", "DestQMgrName": "QM1", "Format": "MQSTR", "Encoding": 785, "CodedCharSetId": 500}
        return self.oracle.write_header("MQDLH", encoding, ccsid, **usual | fields)

    def test_each_header_becomes_metadata(self):
        headers = [
            (
                "MQDLH",
                b"MQDEAD",
                {"Reason": 2053, "DestQName": "ORDERS", "DestQMgrName": "QM2", "PutApplName": "mca", "PutTime": "12000000"},
                {
                    "dlh.reason": "2053",
                    "dlh.queue": "ORDERS",
                    "dlh.queue_manager": "QM2",
                    "dlh.application": "mca",
                    "dlh.put_time": "12000000",
                },
            ),
            (
                "MQCIH",
                b"MQCICS",
                {"ReturnCode": 5, "AbendCode": "ASRA", "TransactionId": "PAY1", "NextTransactionId": "PAY2", "Authenticator": "SECRET"},
                {"cih.return_code": "5", "cih.abend_code": "ASRA", "cih.transaction_id": "PAY1", "cih.next_transaction_id": "PAY2"},
            ),
            (
                "MQIIH",
                b"MQIMS",
                {"LTermOverride": "TERM", "ReplyToFormat": "MQIMSVS", "CommitMode": Typed("char", "1"), "Authenticator": "SECRET"},
                {"iih.lterm_override": "TERM", "iih.reply_to_format": "MQIMSVS", "iih.commit_mode": "1"},
            ),
            (
                "MQRFH",
                b"MQHRF",
                {"pairs": {"MQPSCommand": "Publish", "Blank": "a b", "Quoted": '"a ""b"" c" Quoted d'}},
                {"rfh.MQPSCommand": "Publish", "rfh.Blank": "a b", "rfh.Quoted": 'a "b" c', "rfh.Quoted.2": "d"},
            ),
        ]
        expectations = []
        for name, format_name, fields, expected in headers:
            for encoding, ccsid in ((546, 1208), (273, 819), (785, 500)):
                header = self.oracle.write_header(name, encoding, ccsid, Format="MQSTR", **fields)
                self.put(header + self.oracle.encode("Grüße", ccsid), format=format_name, encoding=encoding, ccsid=ccsid)
                expectations.append(expected | {"format": "MQSTR", "ccsid": "1208"})
        rows, host = self.read(parse_headers=ALL_HEADERS)
        self.assertEqual(self.dead_letters(host), [])
        for row, expected in zip(rows, expectations, strict=True):
            self.assertEqual((row["payload"], {key: row["metadata"].get("ibmmq." + key) for key in expected}), ("Grüße", expected))
        self.assertNotIn("SECRET", str(rows))

    def test_a_chain_is_followed_as_far_as_it_is_selected(self):
        text = self.oracle.encode("ü", 500)
        cics = self.oracle.write_header("MQCIH", 785, 500, Format="MQSTR") + text
        rfh2 = self.oracle.write_header(
            "MQRFH2", 273, 819, folders=[f"<jms><Cid>{UUID}</Cid></jms>"], Format="MQCICS", Encoding=785, CodedCharSetId=500
        )
        chain = self.dlh(Format="MQHRF2", Encoding=273, CodedCharSetId=819) + rfh2 + cics
        for options, payload, metadata in (
            ({}, chain, ("MQDEAD", "true", None)),
            ({"parse_headers": ["dlh"]}, cics, ("MQCICS", "true", UUID)),
            ({"parse_headers": ALL_HEADERS}, "ü".encode(), ("MQSTR", None, UUID)),
        ):
            self.put(chain, format=b"MQDEAD")
            (row,), _ = self.read(**options)
            self.assertEqual(
                (payload_of(row), pick(row["metadata"], "ibmmq.format", "ibmmq.unconverted", "correlation_id")), (payload, metadata)
            )

    def test_a_malformed_chain_affects_one_message_and_keeps_its_bytes(self):
        def looping(length):
            header = self.oracle.write_header("MQCIH", Format="MQCICS")
            return self.dlh(Format="MQCICS", Encoding=546, CodedCharSetId=1208) + header[:8] + struct.pack("<i", length) + header[12:]

        malformed = {
            "MQDLH header at byte 0: it is truncated": self.dlh()[:100],
            "MQCIH header at byte 172: its StrucLength 0": looping(0),
            "its StrucLength -172": looping(-172),
            "its StrucLength 9999": looping(9999),
            "more than 32 headers": self.dlh(Format="MQDEAD", Encoding=546, CodedCharSetId=1208) * 40,
            "code page 9": self.dlh(Format="MQDEAD", CodedCharSetId=9) + self.dlh(785, 500),
            "its Version": self.dlh(273),
        }
        self.put(*malformed.values(), self.dlh() + b"\xc1", format=b"MQDEAD")
        rows, host = self.read(parse_headers=ALL_HEADERS)
        self.assertEqual([row["payload"] for row in rows], ["A"])
        for letter, (cause, data) in zip(self.dead_letters(host), malformed.items(), strict=True):
            self.assertIn(cause, letter["error"])
            shown = self.bridge("dlq", "show", letter["id"], "--json", "--state-dir", host.state)
            self.assertEqual(payload_of(json.loads(shown.stdout)), data)

    def test_a_stop_of_the_gallery_example_at_a_full_queue_repeats_nothing(self):
        queue = "SYSTEM.DEAD.LETTER.QUEUE"
        self.alter(queue)
        self.alter("ORDERS", max_depth=2)
        for _ in range(3):
            self.program.put(queue, self.dlh() + b"x", format=b"MQDEAD")
        shutil.copy(servers.HERE / "../../examples/gallery/ibmmq-requeue/routes.yaml", self.folder)
        with mock.patch.dict(os.environ, IBMMQ_URL=self.server.url()):
            host = self.start("run", "routes.yaml", "--state-dir", "state")
        self.assertTrue(host.wait_for("MQRC_Q_FULL"))
        host.process.kill()
        host.end()
        self.get(queue)
        self.assertEqual((self.depth("ORDERS"), self.depth(queue)), (2, 0))

    def test_the_gallery_example_requeues_dead_letters(self):
        queue = "SYSTEM.DEAD.LETTER.QUEUE"
        self.alter(queue)
        self.alter("ORDERS")
        cics = self.oracle.write_header("MQCIH", 785, 500, Format="MQSTR") + b"\xc1\x15"
        jms = self.oracle.write_jms("ü", correlation_id=UUID)
        descriptor = {"id": b"id", "correlation": b"\1", "application": b"sender", "put_at": b"2026010212000000", "priority": 6}
        for body in (
            self.dlh(Format="MQCICS") + cics,
            self.dlh(Format="MQHRF2", Encoding=273, CodedCharSetId=1208) + jms["data"],
            self.dlh(Reason=2051, DestQName=OUT, DestQMgrName="") + b"\xc1",
            self.dlh(Reason=2030) + b"long",
            self.dlh(DestQName="GONE") + b"x",
        ):
            self.program.put_with_context(queue, body, format=b"MQDEAD", **descriptor)
        shutil.copy(servers.HERE / "../../examples/gallery/ibmmq-requeue/routes.yaml", self.folder)
        with mock.patch.dict(os.environ, IBMMQ_URL=self.server.url()):
            host = self.start("run", "routes.yaml", "--drain", "--state-dir", "state")
        host.state = "state"
        self.assertEqual((host.end(), self.depth(queue)), (3, 0), host.text)
        expected = descriptor | {"format": b"MQCICS", "encoding": 785, "ccsid": 500, "data": cics}
        self.assertEqual(pick(self.get("ORDERS"), *expected), tuple(expected.values()))
        self.assertEqual(pick(self.get_jms("ORDERS"), "body", "correlation_id"), ("ü", UUID))
        self.assertEqual(pick(self.get(), "format", "ccsid", "data"), (b"MQSTR", 500, b"\xc1"))
        self.assertEqual([json.loads(line)["metadata"]["ibmmq.dlh.reason"] for line in self.lines("parked.jsonl")], ["2030"])
        (letter,) = self.dead_letters(host)
        self.assertIn("GONE", letter["error"])


class Connecting(Case):
    def test_a_selector_leaves_other_messages(self):
        for region in ("US", "EU", "US"):
            self.put_jms(region, properties={"region": region})
        rows, _ = self.read(selector="region = 'EU'")
        self.assertEqual(([row["payload"] for row in rows], self.depth()), (["EU"], 2))
        self.assertIn(
            "not a valid message selector", self.drain(self.server.input(self.name, selector="region ="), file("out"), code=1).text
        )

    def test_a_subscription_has_a_selector(self):
        topic = {"queue": None, "topic": "prices"}
        subscription = topic | {"group": "eu", "selector": "region = 'EU'"}
        self.read(**subscription)
        self.publish("x", {"region": "US"}, {"region": "EU", "correlation_id": UUID}, target="jms", **topic)
        self.assertEqual([pick(row["metadata"], "region", "correlation_id") for row in self.read(**subscription)[0]], [("EU", UUID)])

    def test_application_name_and_token(self):
        self.sql("UPDATE manager SET token = 'right.token'")
        self.publish("x", application_name="billing", token="right.token")
        self.assertEqual(self.get()["application"], b"billing")
        host = self.drain(self.server.input(self.name, token="wrong.token"), file("out"), code=1)
        self.assertIn("MQRC_NOT_AUTHORIZED", host.text)
        self.assertNotIn("wrong.token", host.text)

    def test_the_library_variable_of_mq_bridge(self):
        with mock.patch.dict(os.environ):
            os.environ["MQB_IBM_MQ_LIB"] = os.environ.pop("MQB_IBMMQ_LIBRARY")
            self.publish("x")
        self.assertEqual(self.get()["data"], b"x")

    def test_invalid_options_are_refused(self):
        self.assert_refused(
            [
                ("input", {"token": ""}, "is empty"),
                ("input", {"token": "a.b.c", "username": "u"}, "cannot be combined"),
                ("input", {"convert": "yes"}, "queue_manager"),
                ("input", {"application_name": "x" * 29}, "28 bytes"),
                ("input", {"map_messages": "json", "convert": "false"}, "needs UTF-8"),
                ("input", {"parse_headers": ["xqh"]}, "dlh"),
            ]
        )


if __name__ == "__main__":
    bridge.main()
