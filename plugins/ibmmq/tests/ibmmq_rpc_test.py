"""The RPC server for IBM MQ, called with curl, and MQRFH2 headers in the body of a message."""

import base64
import concurrent.futures
import contextlib
import http.client
import json
import os
import struct
import subprocess
import xml.etree.ElementTree
from unittest import mock

import bridge
import mqi
import routes
import servers
from routes import file, route


class Case(routes.Case):
    def setUp(self):
        super().setUp()
        self.server = self.enterContext(servers.QueueManager())
        self.sql, self.program = self.server.sql, self.enterContext(contextlib.closing(mqi.Program()))
        self.background = self.enterContext(concurrent.futures.ThreadPoolExecutor(8))
        self.server.queue("IN"), self.server.queue("OUT"), self.server.queue("EMPTY")
        self.port = servers.free_port()

    def tearDown(self):
        self.assertEqual(
            self.sql("SELECT * FROM calls WHERE reason IN (2018, 2019, 2026, 2044, 2046, 2173, 2186, 2460)"), [], "rules of the MQI"
        )

    def endpoint(self, **more):
        return {
            "ibmmq_rpc": {
                "url": self.server.url(),
                "queue_manager": "QM1",
                "channel": "APP.SVRCONN",
                "input_queue": "IN",
                "output_queue": "OUT",
            }
            | more
        }

    def serve(self, *options, steps=(), **more):
        output = self.endpoint(**more) | {"steps": list(steps)}
        self.running = self.until_state(self.host(*options, r=route({"http": {"url": f"127.0.0.1:{self.port}"}}, output, batch_size=1)))

    def post(self, body):
        done = subprocess.run(
            [
                "curl",
                "--silent",
                "--noproxy",
                "*",
                "--max-time",
                str(bridge.PATIENCE),
                "--write-out",
                "%{http_code}",
                "--data-binary",
                "@-",
                f"http://127.0.0.1:{self.port}/orders",
            ],
            input=body.encode(),
            capture_output=True,
            check=True,
        )
        return {"http": int(done.stdout[-3:])} | (json.loads(done.stdout[:-3]) if done.stdout.startswith(b"{") else {})

    def rpc(self, operation, **keys):
        return self.post(json.dumps({"operation": operation} | keys))

    def ok(self, operation, **keys):
        answer = self.rpc(operation, **keys)
        self.assertEqual((answer["http"], answer["status"]), (200, "ok"), answer)
        return answer

    def open(self):
        return {"conversation": self.ok("open")["conversation"]}

    def assert_error(self, answer, http, code, text=""):
        self.assertEqual((answer["http"], answer.get("code")), (http, code), answer)
        self.assertIn(text, answer["error"])

    def visible(self, queue):
        """Takes what another program can get."""
        got = []
        with contextlib.suppress(mqi.Failed):
            self.program.get("EMPTY")  # an empty get makes the queue manager back out dead programs
        with contextlib.suppress(mqi.Failed):
            while True:
                got.append(self.program.get(queue)["data"])
        return got


class DepartedCallers(Case):
    def hang_up(self, operation, **keys):
        """Starts a long wait, disconnects, and waits until the route has settled the request."""
        before = self.status(self.running)["received"]
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port)) as caller:
            caller.request("POST", "/orders", json.dumps({"operation": operation, "wait_ms": 600_000} | keys))
            self.until(lambda: self.status(self.running)["received"] > before)
        self.until(lambda: self.status(self.running)["in_flight"] == 0)

    def test_receive_and_call_take_nothing_for_a_caller_that_has_gone(self):
        self.serve(max_wait="10m")
        self.hang_up("receive")
        self.hang_up("call", parameters="question")
        question = self.program.get("OUT")
        self.program.put("IN", b"reply", format=b"MQSTR", correlation=question["correlation"])
        self.assertEqual(self.ok("receive")["parameters"], "reply")
        self.stop(self.running)
        self.assertEqual(self.counts(self.running)["rpc_abandoned"], 2)
        self.assertEqual([self.running.ledgers()["r"][name] for name in ("discarded", "delivered", "replied")], [1, 1, 1])

    def test_a_conversation_whose_receive_was_abandoned_cannot_be_committed(self):
        self.serve(max_wait="10m")
        conversation = self.open()
        self.ok("send", parameters="uncommitted", **conversation)
        self.hang_up("receive", **conversation)
        self.assert_error(self.rpc("commit", **conversation), 410, "conversation_ended", "had gone")
        self.assertEqual(self.visible("OUT"), [])


class Calls(Case):
    def test_send_receive_and_an_empty_queue(self):
        self.serve()
        sent = self.ok("send", parameters="Grüße", correlation_id="c")
        got = self.program.get("OUT")
        self.assertEqual(
            [got[key] for key in ("data", "format", "ccsid", "type", "persistence", "correlation")],
            ["Grüße".encode("latin-1"), b"MQSTR", 819, 8, 1, b"c"],  # the code page of the queue manager
        )
        self.assertEqual(sent["message_id"], "ID:" + got["id"].ljust(24, b"\0").hex())
        self.assertEqual(self.rpc("receive", wait_ms=250), {"http": 200, "status": "empty"})
        waiting = self.background.submit(self.ok, "receive", wait_ms=20000, correlation_id="wanted")
        self.ok("send", parameters="is not held up")
        self.program.put("IN", b"other"), self.program.put("IN", "é".encode("cp500"), format=b"MQSTR", ccsid=500, correlation=b"wanted")
        self.assertEqual((waiting.result()["parameters"], self.ok("receive")["parameters"]), ("é", "other"))
        self.running.close()
        self.assertEqual(self.visible("IN"), [])

    def test_concurrent_calls_get_their_own_replies(self):
        self.serve()
        calls = [self.background.submit(self.ok, "call", parameters=str(n), wait_ms=25000) for n in range(5)]
        requests = [self.program.get("OUT", wait_ms=25000) for _ in calls]
        self.assertEqual(
            ({(one["type"], one["reply_to"]) for one in requests}, len({one["correlation"] for one in requests})), ({(1, b"IN")}, 5)
        )
        for one in reversed(requests):
            self.program.put("IN", b"re " + one["data"], type=2, correlation=one["correlation"])
        self.assertEqual([one.result()["parameters"] for one in calls], [f"re {n}" for n in range(5)])
        late = self.rpc("call", parameters="slow", wait_ms=1)
        self.assert_error(late, 504, "timeout")
        self.program.put("IN", b"late", correlation=self.program.get("OUT")["correlation"])
        self.assertEqual(self.ok("receive", correlation_id=late["correlation_id"])["parameters"], "late")

    def test_bad_requests(self):
        self.serve(max_message_bytes=10)
        for body, text in (
            ("{", "not valid JSON"),
            ("[]", "operation must be"),
            ('{"operation":"send"}', "need parameters"),
            ('{"operation":"send","parameters":{}}', "must be a string"),
            ('{"operation":"commit"}', "need a conversation"),
            ('{"operation":"send","parameters":"x","conversaton":"1"}', 'no key "conversaton"'),
            ('{"operation":"send","parameters":"x","conversation":null}', "conversation must be a string"),
            ('{"operation":"receive","wait_ms":25001}', "max_wait"),
            ('{"operation":"call","parameters":"x","conversation":"1"}', "cannot be part"),
        ):
            self.assert_error(self.post(body), 400, "bad_request", text)
        self.assert_error(self.rpc("send", parameters="x" * 11), 422, "rejected", "max_message_bytes")
        self.assertEqual(self.visible("OUT"), [])

    def test_failures_of_the_queue_manager(self):
        self.serve()
        self.ok("send", parameters="a")
        self.sql("UPDATE connections SET is_broken = 1 WHERE id != ?", self.program.handle.value)
        self.ok("send", parameters="b")
        self.sql("INSERT INTO faults (verb, reason) VALUES ('MQPUT', 2053)")
        self.assert_error(self.rpc("send", parameters="full"), 503, "unavailable", "MQRC_Q_FULL")
        self.sql("INSERT INTO faults (verb, reason, is_behind) VALUES ('MQCMIT', 2009, 1)")
        self.assert_error(self.rpc("send", parameters="c"), 503, "outcome_unknown")
        self.assertEqual(self.visible("OUT"), [b"a", b"b", b"c"])

    def test_other_inputs(self):
        self.program.put("IN", b"kept")
        running = self.send(['{"operation":"send","parameters":"a"}', '{"operation":"receive"}', "x"], self.endpoint())
        self.assertEqual((len(self.dead_letters(running)), self.visible("OUT")), (2, [b"a"]))
        self.server.queue("MINE")
        self.server.queue("RPC"), self.program.put("RPC", b'{"operation":"receive"}', type=1, reply_to=b"MINE")
        self.drain(self.server.input("RPC", properties=False), self.endpoint())
        self.assertEqual(json.loads(self.program.get("MINE")["data"])["parameters"], "kept")

    def test_a_queued_request_without_a_reply_address_is_not_lost(self):
        self.server.queue("RPC"), self.program.put("IN", b"kept")
        for body in (b'{"operation":"send","parameters":"a"}', b'{"operation":"receive"}'):
            self.program.put("RPC", body)
        self.sql("INSERT INTO faults (verb, reason) VALUES ('MQPUT', 2053)")
        running = self.drain(self.server.input("RPC"), self.endpoint())
        self.assertEqual((len(self.dead_letters(running)), self.visible("OUT"), self.visible("IN")), (1, [b"a"], [b"kept"]))

    def test_an_input_that_replies_on_its_connection_and_request_ids(self):
        self.program.put("IN", b"in")
        asking = {"request": {"to": {"memory": {"topic": "t", "request_reply": True}}, "forward_to": file("out")}}
        running = self.host(
            r=route({"memory": {"topic": "t"}}, self.endpoint(replies_on_connection=True)),
            caller=route(self.append(['{"operation":"receive","id":"a"}', '{"operation":"x","id":"b"}']), asking),
        )
        self.until(lambda: running.wait_a_moment() and len(self.lines()) == 2)
        self.assertEqual([(row["id"], row["status"]) for row in map(json.loads, self.lines())], [("a", "ok"), ("b", "error")])

    def test_user_exits_apply(self):
        self.serve("--plugin-dir", bridge.BUILD / "examples/ibmmq-exit", exit="transaction_code", exit_data="ORDERS01", input_queue="OUT")
        self.program.put("OUT", b"of others")
        self.ok("send", parameters="a"), self.ok("send", parameters="b")
        self.assert_error(self.rpc("send", parameters=""), 422, "rejected", "a transaction needs data")
        self.assertEqual((self.ok("receive", **self.open())["parameters"], self.visible("OUT")), ("a", [b"of others", b"ORDERS01b"]))


class Conversations(Case):
    def test_commit_and_backout(self):
        self.serve()
        for ending, visible in (("backout", ([], [b"in"])), ("commit", ([b"a", b"b"], []))):
            self.program.put("IN", b"in")
            talk = self.open()
            self.assertRegex(talk["conversation"], "^[0-9a-f]{32}$")
            self.ok("send", parameters="a", **talk), self.ok("send", parameters="b", **talk)
            self.assertEqual(
                (self.ok("receive", **talk)["parameters"], self.rpc("receive")["status"], self.visible("OUT")), ("in", "empty", [])
            )
            self.ok(ending, **talk)
            self.assertEqual((self.visible("OUT"), self.visible("IN")), visible)
            self.assert_error(self.rpc("commit", **talk), 410, "conversation_ended", ending)

    def test_a_backed_out_message_is_received_again(self):
        self.serve()
        self.program.put("IN", b"in")
        for backouts in range(3):
            talk = self.open()
            got = self.ok("receive", **talk)
            self.assertEqual((got["parameters"], got["backout_count"]), ("in", backouts))
            self.ok("backout", **talk)

    def begin(self):
        self.program.put("IN", b"in")
        talk = self.open()
        self.ok("send", parameters="out", **talk), self.ok("receive", **talk)
        return talk

    def assert_backed_out(self):
        self.assertEqual((self.visible("OUT"), self.visible("IN"), self.sql("SELECT * FROM messages")), ([], [b"in"], []))

    def test_a_kill_or_a_stop_loses_and_publishes_nothing(self):
        self.serve()
        for end in (bridge.Running.close, self.stop):
            talk = self.begin()
            end(self.running)
            self.assert_backed_out()
            self.serve()
            self.assert_error(self.rpc("commit", **talk), 404, "unknown_conversation")

    def test_an_idle_conversation_expires(self):
        self.serve(conversation_timeout="3s", max_conversations=1)
        talk = self.begin()
        self.until(lambda: self.sql("SELECT count(*) FROM messages WHERE unit != 0") == [(0,)])
        self.assert_error(self.rpc("commit", **talk), 410, "conversation_expired", "conversation_timeout (3s)")
        self.assert_backed_out()
        self.open()

    def test_conversations_are_bounded(self):
        self.serve(max_conversations=2)
        first, _ = self.open(), self.open()
        self.assert_error(self.rpc("open"), 429, "too_many_conversations")
        self.ok("send", parameters="outside"), self.ok("commit", **first), self.open()

    def test_a_lost_connection_ends_the_conversation_but_a_full_queue_does_not(self):
        self.serve()
        talk = self.begin()
        self.sql("INSERT INTO faults (verb, reason) VALUES ('MQPUT', 2053), ('MQGET', 2009)")
        self.assert_error(self.rpc("send", parameters="x", **talk), 503, "unavailable")
        self.assert_error(self.rpc("receive", **talk), 410, "conversation_ended", "MQRC_CONNECTION_BROKEN")
        self.assert_error(self.rpc("send", parameters="x", **talk), 410, "conversation_ended")
        self.assert_backed_out()

    def test_a_repeated_commit_reports_the_failure_of_the_first(self):
        self.serve()
        talk = self.begin()
        self.sql("INSERT INTO faults (verb, reason) VALUES ('MQCMIT', 2009)")
        for _ in range(2):
            self.assert_error(self.rpc("commit", **talk), 503, "outcome_unknown")
        self.assert_backed_out()

    def test_a_cancelled_call_backs_out(self):
        self.serve(steps=[{"timeout": {"timeout": "3s"}}])
        talk = self.begin()
        self.assertEqual(self.rpc("receive", wait_ms=25000, **talk)["http"], 500)
        self.until(lambda: self.sql("SELECT count(*) FROM messages WHERE unit != 0") == [(0,)])
        self.assert_error(self.rpc("commit", **talk), 410, "conversation_ended", "cancelled")
        self.assert_backed_out()


class Payloads(Case):
    def test_the_example_escapes_xml(self):
        self.server.queue("ORDERS"), self.server.queue("ORDERS.REPLIES")
        with mock.patch.dict(os.environ, LISTEN=f"127.0.0.1:{self.port}", IBMMQ_URL=self.server.url()):
            running = self.start("run", servers.HERE / "../../examples/associations/rpc.yaml")
        running.state = "state"
        self.until_state(running, name="rpc")
        hostile = "</note><x a='1'>&amp; \"]]>\r\n\t"
        self.ok("send", parameters={"@id": hostile, "note": hostile, "item": [{"n": 1.50}, {"@a": True, "#text": "t"}], "none": None})
        data = self.program.get("ORDERS")["data"]
        root = xml.etree.ElementTree.fromstring(data)
        self.assertEqual(
            (root.tag, root.get("id"), root.findtext("note"), [one.tag for one in root]),
            ("order", hostile, hostile, ["note", "item", "item", "none"]),
        )
        self.program.put("ORDERS.REPLIES", data, format=b"MQSTR")
        self.assertEqual(
            self.ok("receive")["parameters"],
            {"@id": hostile, "note": hostile, "item": [{"n": "1.5"}, {"@a": "true", "#text": "t"}], "none": ""},
        )
        for parameters, text in (({"a><b": 1}, "not an XML name"), ({"a": "\0"}, "does not allow"), ({"a": [[1]]}, "cannot be an array")):
            self.assert_error(self.rpc("send", parameters=parameters), 400, "bad_request", text)

    def test_xml_in_another_encoding_and_unreadable_documents(self):
        self.serve(payload="xml", ccsid=819, input_queue="OUT")
        self.ok("send", parameters={"a": "é"}), self.ok("send", parameters={"a": "é"})
        got = self.program.get("OUT")
        self.assertEqual((got["data"], got["ccsid"]), (b'<?xml version="1.0" encoding="ISO-8859-1"?><message><a>\xe9</a></message>', 819))
        self.assertEqual(self.ok("receive")["parameters"], {"a": "é"})
        self.assert_error(self.rpc("send", parameters="€"), 422, "rejected", "code page 819 has no character U+20AC")
        secret = self.write("secret", "classified")
        for document, text in (
            (f'<!DOCTYPE a [<!ENTITY e SYSTEM "file://{secret}">]><a>&e;</a>', "DOCTYPE"),
            ('<!DOCTYPE a [<!ENTITY e "xx">]><a>&e;</a>', "DOCTYPE"),
            ("<a>", "not well-formed"),
            ("<a>" * 100000 + "</a>" * 100000, "nested more than"),
        ):
            self.program.put("OUT", document.encode())
            answer = self.rpc("receive")
            self.assert_error(answer, 502, "unreadable_message", text)
            self.assertEqual(base64.b64decode(answer["body_base64"]).decode(), document)

    def test_xml_loses_nothing_but_padding(self):
        self.serve(payload="xml", input_queue="OUT")
        for encoding in ("utf-8", "utf-16"):
            for document, text in (
                ("<a>1&#0;2</a>", "continues after &#0;"),
                ('<a><b c="&#x00;&#50;"/></a>', "continues after &#0;"),
                ("<a/>2", "text outside"),
                ("é<a/>", "text outside"),
            ):
                self.program.put("OUT", document.encode(encoding), ccsid=1208)
                self.assert_error(self.rpc("receive"), 502, "unreadable_message", text)
            for document, value in (
                ("\n<a>1&#0;&#x0; </a> \x85\x1a\0\0", "1"),
                ("<a>&#049;&amp;#0;<![CDATA[&#0;2]]></a><!-- &#0;3 -->", "1&#0;&#0;2"),
            ):
                self.program.put("OUT", document.encode(encoding), ccsid=1208)
                self.assertEqual(self.ok("receive")["parameters"], value)

    def test_fixed_width_text_and_bytes(self):
        self.serve(fields=[{"name": "name", "length": 6}, {"name": "amount", "length": 4}], ccsid=37, input_queue="OUT")
        for _ in range(2):
            self.ok("send", parameters={"amount": 12, "name": "Zoë"})
        self.assertEqual(
            (self.program.get("OUT")["data"], self.ok("receive")["parameters"]),
            ("Zoë   12  ".encode("cp037"), {"name": "Zoë", "amount": "12"}),
        )
        for parameters, text in (({"amount": 12345}, "longer than 4"), ({"other": 1}, "not in `fields`")):
            self.assert_error(self.rpc("send", parameters=parameters), 400, "bad_request", text)
        self.stop(self.running)
        self.serve(payload="bytes", input_queue="OUT")
        self.ok("send", parameters="AP8="), self.ok("send", parameters="AP8=")
        self.assertEqual((self.program.get("OUT")["data"], self.ok("receive")["parameters"]), (b"\0\xff", "AP8="))


class Rfh2(Case):
    def setUp(self):
        super().setUp()
        self.sql("UPDATE queues SET forces_rfh2 = 1")

    def test_headers_in_the_body_become_metadata(self):
        first = mqi.rfh2(
            "<mcd><Msd>jms_text</Msd></mcd>",
            "<usr><n dt='i4'>-7</n><b dt='boolean'>1</b><s> a&lt;&amp;&e; </s><g><h>1</h></g></usr>",
            format=b"MQHRF2",
        )
        folder = "<usr><second>é</second></usr>".encode("utf-16-be").ljust(60, b"\0")
        second = struct.pack(">4s4i8s3i", "RFH ".encode("cp500"), 2, 100, 785, 500, "MQSTR   ".encode("cp500"), 0, 1200, 60) + folder
        body = first[:12] + struct.pack("<2i", 785, 500) + first[20:] + second + "Grüße".encode("cp500")
        self.program.put("IN", body, format=b"MQHRF2")
        [got] = self.received(self.server.input("IN"), "envelope_text")
        wanted = {
            "ibmmq.property.mcd.Msd": "jms_text",
            "n": "-7",
            "b": "true",
            "s": " a<&&e; ",
            "ibmmq.property.g.h": "1",
            "second": "é",
            "ibmmq.format": "MQSTR",
            "ibmmq.ccsid": "1208",
        }
        self.assertEqual((got["payload"], {key: got["metadata"].get(key) for key in wanted}), ("Grüße", wanted))
        self.program.put("IN", body, format=b"MQHRF2")
        self.drain(self.server.input("IN", parse_rfh2=False), self.server.output("OUT", properties=False))
        self.assertEqual(self.program.get("OUT")["data"], body)

    def test_a_malformed_header_is_a_dead_letter(self):
        good = mqi.rfh2("<usr><a>1</a></usr>")
        bad = [
            good[:20],
            b"XFH " + good[4:],
            good[:8] + struct.pack("<i", 1 << 30) + good[12:],
            good[:36] + struct.pack("<i", -4) + good[40:],
            mqi.rfh2("<usr><a></usr>"),
        ]
        for body in (*bad, good + b"text"):
            self.program.put("IN", body, format=b"MQHRF2")
        running = self.drain(self.server.input("IN"), file("out"))
        self.assertEqual(
            (["malformed MQRFH2" in letter["error"] for letter in self.dead_letters(running)], self.lines()), ([True] * 5, ["text"])
        )


if __name__ == "__main__":
    bridge.main()
