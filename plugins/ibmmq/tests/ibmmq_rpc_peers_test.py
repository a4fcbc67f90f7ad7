"""The RPC server with many waiting callers, with the records of C and COBOL programs, and with requesters and services that use JMS."""

import base64
import contextlib
import http.client
import json

import bridge
import ibm_oracle
import ibmmq_rpc_test
import mqi

UUID = "123e4567-e89b-12d3-a456-426614174000"
FOREVER_MS = 3_600_000
PATIENCE_MS = bridge.PATIENCE * 1000
MQMT_REQUEST, MQMT_REPLY, MQRO_PASS_CORREL_ID = 1, 2, 64


class Case(ibmmq_rpc_test.Case):
    def received_parameters(self, data, **fields):
        self.program.put("IN", data, **fields)
        return self.ok("receive")["parameters"]


class WaitingCallers(Case):
    def start_waits(self, count, **keys):
        callers = []
        for _ in range(count):
            caller = self.enterContext(contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=bridge.PATIENCE)))
            caller.request("POST", "/", json.dumps({"operation": "receive", "wait_ms": FOREVER_MS} | keys))
            callers.append(caller)
        return callers

    def test_waiting_gets_hold_up_nothing_else(self):
        self.serve(max_wait=f"{FOREVER_MS}ms")
        callers = self.start_waits(20)
        self.until(lambda: self.status(self.running)["received"] == 20)
        self.ok("send", parameters="alone")
        for ending in ("backout", "commit"):
            conversation = self.open()
            self.ok("send", parameters=ending, **conversation)
            self.ok(ending, **conversation)
        self.assertEqual(self.visible("OUT"), [b"alone", b"commit"])
        self.assertEqual(self.rpc("receive", wait_ms=50)["status"], "empty")
        for number in range(20):
            self.program.put("IN", b"%d" % number)
        self.assertEqual(sorted(int(json.load(caller.getresponse())["parameters"]) for caller in callers), list(range(20)))

    def test_max_waiting_refuses_only_waits(self):
        self.serve(max_wait=f"{FOREVER_MS}ms", max_connections=1, max_waiting=2)
        callers = self.start_waits(2)
        self.assertTrue(self.running.wait_for("further waits are queued"))
        self.assert_error(self.rpc("call", parameters="refused"), 429, "too_many_waiting")
        self.ok("send", parameters="sent")
        self.assertEqual((self.rpc("receive")["status"], self.visible("OUT")), ("empty", [b"sent"]))
        for caller in callers:
            caller.close()
        self.until(lambda: self.status(self.running)["in_flight"] == 0)
        self.assert_error(self.rpc("call", parameters="accepted", wait_ms=1), 504, "timeout")

    def test_a_backout_ends_the_wait_of_its_conversation(self):
        self.serve(max_wait=f"{FOREVER_MS}ms")
        conversation = self.open()
        [caller] = self.start_waits(1, **conversation)
        self.until(lambda: self.status(self.running)["received"] == 2)
        self.ok("backout", **conversation)
        self.assertEqual(json.load(caller.getresponse()), {"status": "empty"})


class Records(Case):
    FIELDS = ({"name": "n", "length": 8}, {"name": "v", "length": 5, "type": "integer"})

    def test_lengths_in_bytes_and_integers(self):
        self.serve(fields=self.FIELDS, ccsid=1208)
        for value, record in ((42, "Müller 00042"), (-42, "Müller -0042"), (0, "Müller 00000"), (None, "Müller      ")):
            self.ok("send", parameters={"n": "Müller", "v": value})
            self.assertEqual(self.program.get("OUT")["data"], record.encode())
            self.assertEqual(self.received_parameters(record.encode(), format=b"MQSTR", ccsid=1208), {"n": "Müller", "v": value})
        for data, fields in (
            ("Müller  00042".encode("cp500"), {"ccsid": 500, "format": b"MQSTR"}),
            ("Müller\0\0  +42".encode("latin-1"), {"ccsid": 819}),
        ):
            self.assertEqual(self.received_parameters(data, **fields), {"n": "Müller", "v": 42})
        for parameters, error in (({"n": "Müllerin"}, "longer than 8 bytes"), ({"v": -12345}, "longer"), ({"v": 1.5}, "not an integer")):
            self.assert_error(self.rpc("send", parameters=parameters), 400, "bad_request", error)
        for record, error in (("1234567ü0042", '"n"'), ("Müller 0004{", "not an integer"), ("Müller 0004", "cut off")):
            self.program.put("IN", record.encode(), format=b"MQSTR", ccsid=1208)
            response = self.rpc("receive")
            self.assert_error(response, 502, "unreadable_message", error)
            self.assertEqual(base64.b64decode(response["body_base64"]), record.encode())

    def test_each_field_has_its_own_shift_bytes(self):
        self.serve(fields=[{"name": "a", "length": 6}, {"name": "b", "length": 5}], ccsid=939)
        record = ibm_oracle.shared().encode("日本", 939) + ibm_oracle.shared().encode("語 ", 939)
        self.ok("send", parameters={"a": "日本", "b": "語"})
        message = self.program.get("OUT")
        self.assertEqual((message["data"], message["ccsid"]), (record, 939))
        self.assertEqual(self.received_parameters(record, format=b"MQSTR", ccsid=939), {"a": "日本", "b": "語"})

    def test_lengths_count_characters_with_a_warning_if_the_byte_order_mark_is_kept(self):
        self.serve(fields=[{"name": "n", "length": 8}, {"name": "v", "length": 5}], byte_order_mark="keep")
        self.assertEqual(self.received_parameters("Müller 00042".encode(), ccsid=1208), {"n": "Müller 0", "v": "0042"})
        self.stop(self.running)
        self.assertIn("set length_unit: bytes", self.running.text)

    def test_text_without_a_format_is_read_by_its_mark_or_else_its_ccsid(self):
        self.serve()
        for text, codec, ccsid in (
            ("Grüße", "cp500", 500),
            ("Ok", "cp500", 500),
            ("No  ", "cp500", 500),
            ("   ", "cp500", 500),
            ("Grüße", "latin-1", 819),
            ("plain", "utf-16-le", 1200),
            ("plain", "utf-8", 819),
            ("Grüße", "utf-8", 1208),
            ("Grüße", "utf-8-sig", 500),
            ("Grüße", "utf-16", 819),
        ):
            self.assertEqual(self.received_parameters(text.encode(codec), ccsid=ccsid), text)
        self.program.put("IN", b"\xff", ccsid=9)
        self.assert_error(self.rpc("receive"), 502, "unreadable_message", "code page 9")

    def test_text_without_a_format_that_has_two_readings_needs_unformatted_ccsid(self):
        messages = (("Grüße", "utf-8", 819), ("plain", "utf-8", 500), ("Ok.", "cp500", 500))
        self.serve()
        for text, codec, ccsid in messages:
            self.program.put("IN", text.encode(codec), ccsid=ccsid)
            response = self.rpc("receive")
            self.assert_error(response, 502, "unreadable_message", "set unformatted_ccsid")
            self.assertEqual(base64.b64decode(response["body_base64"]), text.encode(codec))
        for text, codec, ccsid in messages:
            self.stop(self.running)
            self.serve(unformatted_ccsid=1208 if codec == "utf-8" else ccsid)
            self.assertEqual(self.received_parameters(text.encode(codec), ccsid=ccsid), text)
        self.assertEqual(self.received_parameters("Grüße".encode(), format=b"MQSTR", ccsid=1208), "Grüße")

    def test_xml_without_a_format(self):
        self.serve(payload="xml")
        for name, codec in (
            ("windows-1252", "cp1252"),
            ("IBM037", "cp037"),
            ("latin1", "latin-1"),
            ("UTF-16", "utf-16"),
            ("UTF-16", "utf-8"),
        ):
            document = f"<?xml version='1.0' encoding = '{name}'?>\n<a>\n<b>ü!</b></a>"
            self.assertEqual(self.received_parameters(document.encode(codec), ccsid=1208), {"b": "ü!"})
        self.assertEqual(self.received_parameters("<a>ü!</a>".encode("cp500"), ccsid=500), "ü!")
        self.program.put("IN", b'<?xml version="1.0" encoding="other"?><a>\xfc</a>', ccsid=819)
        self.assert_error(self.rpc("receive"), 502, "unreadable_message", '"other", which is not known')


class ManagerCodePage(Case):
    def test_text_and_records_are_sent_in_it(self):
        self.sql("UPDATE manager SET ccsid = 500")
        record = {"fields": [{"name": "a", "length": 5}]}
        for options, parameters, foreign in (({}, "Grüße", "語"), (record, {"a": "Grüße"}, {"a": "語"})):
            self.serve(**options)
            self.assertIn(self.rpc("send", parameters=foreign)["http"], (400, 422))
            self.ok("send", parameters=parameters)
            message = self.program.get("OUT")
            self.assertEqual((message["data"], message["ccsid"]), ("Grüße".encode("cp500"), 500))
            self.stop(self.running)

    def test_an_unknown_one_fails_the_route(self):
        self.sql("UPDATE manager SET ccsid = 9")
        done = self.check({"static": "x"}, self.endpoint(), "--connect")
        self.assertIn("code page 9; set ccsid", done.stdout + done.stderr)


class RemoteRequester(Case):
    """It waits on OUT at QM2, and QM1 has a queue of the same name."""

    def setUp(self):
        super().setUp()
        self.sql("INSERT INTO queues (name, is_transmission) VALUES ('QM2', 1)")
        self.program.put("IN", b"text", type=MQMT_REQUEST, id=b"its id", reply_to=b"OUT", reply_manager=b"QM2", format=b"MQSTR")

    def assert_transmitted(self):
        data = self.program.get("QM2")["data"]
        self.assertEqual((data[:4], data[8:104].split(), data[428:]), (b"XQH ", [b"OUT", b"QM2"], b"text"))
        reply = mqi.fields_of(data[104:428].ljust(364))
        self.assertEqual((reply["type"], reply["correlation"], self.visible("OUT")), (MQMT_REPLY, b"its id", []))

    def test_a_route_replies(self):
        self.drain(self.server.input("IN"), {"response": {}})
        self.assert_transmitted()

    def test_a_caller_replies(self):
        self.serve(reply_queues=["OUT"])
        address = self.ok("receive")["reply_address"]
        unknown = address | {"queue_manager": "QM3"}
        self.assert_error(self.rpc("reply", parameters="text", reply_address=unknown), 422, "rejected", "2087")
        self.ok("reply", parameters="text", reply_address=address)
        self.assert_transmitted()


class Replies(Case):
    def test_a_caller_answers_a_request(self):
        self.server.queue("APP.REPLIES")
        self.serve(reply_queues=["APP.*"])
        for report, expected in ((0, b"its id"), (MQRO_PASS_CORREL_ID, b"\xff\x01")):
            self.program.put(
                "IN", b"q", type=MQMT_REQUEST, reply_to=b"APP.REPLIES", id=b"its id", correlation=b"\xff\x01", report=report, priority=7
            )
            conversation = self.open()
            request = self.ok("receive", **conversation)
            self.assertEqual((request["message_type"], request["reply_to"]), ("request", "APP.REPLIES"))
            gone = request["reply_address"] | {"queue": "APP.GONE"}
            self.assert_error(self.rpc("reply", parameters="r", reply_address=gone, **conversation), 422, "rejected", "APP.GONE")
            self.ok("reply", parameters="r", reply_address=request["reply_address"], **conversation)
            self.assertEqual(self.visible("APP.REPLIES"), [])
            self.ok("commit", **conversation)
            reply = self.program.get("APP.REPLIES")
            self.assertEqual([reply[key] for key in ("data", "type", "correlation", "priority")], [b"r", MQMT_REPLY, expected, 7])
        self.stop(self.running)
        self.assertEqual(self.counts(self.running)["replies_undeliverable"], 2)

    def test_only_listed_queues_take_replies(self):
        for queue, options in ((b"OUT", {}), (b"SYSTEM.ADMIN.COMMAND.QUEUE", {"reply_queues": ["*"]})):
            self.serve(**options)
            self.program.put("IN", b"q", type=MQMT_REQUEST, reply_to=queue)
            address = self.ok("receive")["reply_address"]
            self.assert_error(self.rpc("reply", parameters="r", reply_address=address), 400, "bad_request", "reply_queues")
            self.assert_error(self.rpc("reply", parameters="r", reply_address="OUT"), 400, "bad_request", "unchanged")
            self.stop(self.running)


class Jms(Case):
    def jms_put(self, body, **headers):
        self.program.put("IN", **ibm_oracle.shared().write_jms(body, **headers))

    def jms_get(self):
        return ibm_oracle.shared().read_jms(self.program.get("OUT", wait_ms=PATIENCE_MS))

    def test_a_uuid_is_sent_and_matched_whole(self):
        self.serve()
        self.ok("send", parameters="sent", correlation_id=UUID)
        message = self.jms_get()
        self.assertEqual((message["body"], message["correlation_id"]), ("sent", UUID))
        similar = UUID[:-1] + "1"
        self.jms_put("other", correlation_id=similar)
        self.assertEqual(self.rpc("receive", correlation_id=UUID, wait_ms=50)["status"], "empty")
        self.jms_put("mine", correlation_id=UUID)
        self.program.put("IN", b"only CorrelId", correlation=UUID[:24].encode())
        self.assertEqual([self.ok("receive", correlation_id=UUID)["parameters"] for _ in range(2)], ["mine", "only CorrelId"])
        other = self.ok("receive")
        self.assertEqual((other["correlation_id"], other["backout_count"]), (similar, 0))

    def test_jms_services(self):
        self.serve(target="jms", max_wait=f"{PATIENCE_MS}ms")
        self.ok("send", parameters="sent", correlation_id="order-17")
        self.assertEqual(self.jms_get()["correlation_id"], "order-17")
        for returned in ("message_id", "correlation_id"):
            call = self.background.submit(self.ok, "call", parameters="question", wait_ms=PATIENCE_MS)
            request = self.jms_get()
            self.assertEqual(request["body"], "question")
            self.assertIn("/IN", request["reply_to"])
            self.jms_put(returned, correlation_id=request[returned])
            self.assertEqual(call.result()["parameters"], returned)

    def test_jms_requesters(self):
        self.serve(reply_queues=["OUT"])
        for correlation_id in (UUID, "order-17", None):
            own = {"correlation_id": correlation_id} if correlation_id else {}
            self.jms_put("question", reply_to="OUT", **own)
            request = self.ok("receive")
            self.assertEqual(request.get("correlation_id"), correlation_id)
            self.ok("reply", parameters="reply", reply_address=request["reply_address"], **own)
            reply = self.jms_get()
            self.assertEqual((reply["body"], reply["correlation_id"]), ("reply", correlation_id or request["message_id"]))

    def test_line_ends_and_byte_order_marks(self):
        self.serve(ccsid=1047, ebcdic_newline="lf", byte_order_mark="remove")
        self.ok("send", parameters="A\nü")
        self.assertEqual(self.jms_get()["body"], "A\nü")
        for ccsid in (37, 1200):
            self.jms_put("A\nü", ccsid=ccsid)
            self.assertEqual(self.ok("receive")["parameters"], "A\nü")


if __name__ == "__main__":
    bridge.main()
