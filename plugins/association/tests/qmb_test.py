"""The MessageQ bridge, from imported configuration files, between the two stand-in libraries."""

import contextlib
import os
import pathlib
import re
import subprocess

import bridge
import ibm_oracle
import mqi
import pams
import routes
import servers

IMPORT = pathlib.Path(bridge.BINARY).with_name("mqbridge-qmb-import")
HEADER = pathlib.Path(__file__).parent / "fuzz/corpus/qmb_header/definitions"
HEADING = "!LSQ       LSQ     RSQ              RSQ\n!Name      Owner   Name             Association\n!\n"
LISTING_2_3 = HEADING + "MQS_ECHO    D       MQS_ECHO_SERVER   S\n"
LISTING_2_4 = HEADING + "DMQ_ECHO   M       DMQ_ECHO_SERVER   S\n"
EVERY_KIND = "A D B S\nC M D S\nE D ? D\nF M G D\n"
VARIANTS = ([], ["--binary"], ["--ccsid", "819", "--require-rsq", "--purge-interval", "7"])
QMB, CANCEL = 9000, 9001
DATAGRAM, REQUEST, REPLY, RTS_ERROR, PURGE, REGISTER = 9001, 9002, 9003, 9004, 9103, 9104
MQMT_REQUEST, MQMT_REPLY, MQMT_DATAGRAM, MQMT_RTS = 1, 2, 8, 65537
# The fields of a descriptor that the bridge leaves at their initial values, or always sets in the same way.
PLAIN = {
    "version": 2,
    "report": 0,
    "expiry": -1,
    "feedback": 0,
    "encoding": 546,
    "ccsid": 1208,
    "format": b"MQSTR",
    "backouts": 0,
    "group": b"",
    "sequence": 1,
    "offset": 0,
    "flags": 0,
    "original_length": -1,
    "application": b"mqbridge",
    "reply_manager": b"QM1",
}


def imported(data, *options):
    return subprocess.run(
        [IMPORT, *options, "-"], input=data if isinstance(data, bytes) else data.encode(), capture_output=True, check=False
    )


class Case(routes.Case):
    def setUp(self):
        super().setUp()
        self.group, self.manager = self.enterContext(pams.Group()), self.enterContext(servers.QueueManager())
        os.environ["IBMMQ_URL"] = self.manager.url()
        self.number = {name: self.group.define(name) for name in ("MQS_ECHO", "DMQ_ECHO_SERVER", "DMQ_REPLYQ", "QMB_CONTROL")}
        for name in ("DMQ_ECHO", "MQS_ECHO_SERVER", "MQS_REPLYQ", "CLI_REPLYQ"):
            self.manager.queue(name)
        self.client = self.group.define("QMB_DMQCLIENT", pams.PRIMARY)
        self.dmq, self.mqs = (
            self.enterContext(contextlib.closing(pams.Program("QMB_DMQCLIENT"))),
            self.enterContext(contextlib.closing(mqi.Program())),
        )
        self.dmq.attach("DMQ_ECHO_SERVER")

    def tearDown(self):
        self.assertEqual(self.group.sql("SELECT * FROM violations"), [])

    def start_bridge(self, text, *options, edit=lambda text: text):
        done = imported(text, *options)
        self.assertEqual((done.returncode, done.stderr), (0, b""))
        self.write("routes.yaml", edit(done.stdout.decode()))
        self.running = self.start("run", "routes.yaml")
        self.running.state = "state"

    def dmq_get(self):
        got = []
        self.until(lambda: self.running.wait_a_moment() and (got.append(self.dmq.get()) or got[-1]))
        return got[-1]

    def mqs_get(self, queue="MQS_ECHO_SERVER", room=1 << 16):
        return self.mqs.get(queue, wait_ms=bridge.PATIENCE * 1000, room=room)

    def dmq_request(self, data=b"q", **fields):
        self.dmq.put(self.number["MQS_ECHO"], data, **{"cls": QMB, "type": REQUEST} | fields)

    def mqs_request(self, data=b"q", **fields):
        self.mqs.put("DMQ_ECHO", data, **{"type": MQMT_REQUEST, "reply_to": b"CLI_REPLYQ"} | fields)

    def dmq_reply(self, request, data=b"r", **fields):
        self.dmq.put(request["source"], data, **{"cls": request["cls"], "type": request["type"]} | fields)

    def assert_descriptor(self, got, **expected):
        self.assertRegex(got.pop("put_at"), rb"^20\d{14}$")
        self.assertEqual((got.pop("id")[:8], got), (b"MQBRIDGE", PLAIN | expected))

    def assert_fields(self, got, **expected):
        self.assertEqual({key: got[key] for key in expected}, expected)

    def assert_dead_letters(self, *patterns):
        self.until(lambda: len(self.dead_letters(self.running)) >= len(patterns))
        for letter, pattern in zip(self.dead_letters(self.running), patterns, strict=True):
            self.assertRegex(letter["error"], pattern)


class Figures(Case):
    def test_2_1_and_2_2_a_messageq_client_and_an_ibm_mq_server(self):
        self.dmq_request(b"Request Data", priority=42, correlation=b"order 1")
        self.start_bridge(LISTING_2_3)
        request = self.mqs_get()
        self.assert_descriptor(
            dict(request),
            data=b"Request Data",
            type=MQMT_REQUEST,
            reply_to=b"MQS_REPLYQ",
            identity=b"00007.%04d" % self.client,
            origin=b"LEND",
            priority=4,
            persistence=1,
            correlation=b"order 1",
        )
        for data in (b"Reply Data", b"More Data"):
            self.mqs.put_with_context(
                request["reply_to"].decode(),
                data,
                type=MQMT_REPLY,
                identity=request["identity"],
                priority=4,
                correlation=b"order 1",
            )
            got = self.dmq_get()
            self.assertEqual(
                got,
                {
                    "data": data,
                    "target": self.client,
                    "source": got["source"],
                    "cls": QMB,
                    "type": REPLY,
                    "priority": 40,
                    "recoverable": True,
                    "endian": 0,
                    "correlation": b"order 1".ljust(24, b"\0") + b" " * 8,
                },
            )
            self.assertEqual(self.group.sql("SELECT name, type FROM queues WHERE number = ?", got["source"]), [(None, pams.PRIMARY)])
        self.stop(self.running)
        self.assertEqual((self.group.sql("SELECT * FROM messages"), self.manager.sql("SELECT * FROM messages")), ([], []))

    def test_2_3_and_2_4_an_ibm_mq_client_and_a_messageq_server(self):
        self.mqs_request(b"Request Data", priority=9, correlation=b"c" * 24)
        self.start_bridge(LISTING_2_4)
        request = self.dmq_get()
        self.assertEqual(
            request,
            {
                "data": b"Request Data",
                "target": self.number["DMQ_ECHO_SERVER"],
                "source": self.number["DMQ_REPLYQ"],
                "cls": 32769,
                "type": 1,
                "priority": 90,
                "recoverable": True,
                "endian": 0,
                "correlation": b"c" * 24 + b" " * 8,
            },
        )
        for data, kind in ((b"First Data", -1), (b"Reply Data", 1)):
            self.dmq_reply(request, data, type=kind, priority=90, correlation=request["correlation"])
            self.assert_descriptor(
                self.mqs_get("CLI_REPLYQ"),
                data=data,
                type=MQMT_REPLY,
                reply_to=b"",
                identity=b"",
                origin=b"LEND",
                priority=9,
                persistence=1,
                correlation=b"c" * 24,
            )
        self.dmq_reply(request)
        self.assert_dead_letters("repeated reply")


class Tables(Case):
    def test_from_messageq_clients(self):
        self.dmq_request(b"datagram", type=DATAGRAM, recoverable=False, priority=99, correlation=b"c" * 24 + b"lost")
        self.group.sql("UPDATE messages SET endian = 1")
        self.start_bridge(LISTING_2_3)
        self.assert_fields(self.mqs_get(), type=MQMT_DATAGRAM, persistence=0, priority=9, origin=b"BEND", correlation=b"c" * 24)
        self.assertTrue(self.running.wait_for("correlation id was truncated"))
        for fields in ({"cls": 5}, {"type": 5}):
            self.dmq_request(priority=50, **fields)
            self.assert_fields(self.mqs_get(), type=MQMT_REQUEST, persistence=0, priority=0, reply_to=b"MQS_REPLYQ")
        self.dmq_request(type=PURGE)
        self.assert_dead_letters("control message arrived on a request queue")
        self.mqs.put("MQS_REPLYQ", b"without context", type=MQMT_REPLY)
        self.assert_dead_letters("control message", "unknown reply: its ApplIdentityData")

    def test_blank_padding_is_no_truncation_and_a_temporary_queue_gets_its_reply(self):
        temporary = self.dmq.attach("", pams.SECONDARY)
        self.dmq_request(source=temporary, correlation=b"c".ljust(32))
        self.start_bridge(LISTING_2_3)
        self.mqs.put_with_context("MQS_REPLYQ", b"r", type=MQMT_REPLY, identity=self.mqs_get()["identity"])
        self.assert_fields(self.dmq_get(), target=temporary, recoverable=False, correlation=b"")
        self.stop(self.running)
        self.assertNotIn("truncated", self.running.text)

    def test_from_ibm_mq_clients(self):
        self.start_bridge(LISTING_2_4)
        self.mqs_request(type=MQMT_DATAGRAM, persistence=0)
        self.assert_fields(self.dmq_get(), cls=QMB, type=DATAGRAM, recoverable=False, correlation=b"")
        self.mqs_request(type=70000, priority=5, id=b"its id")
        undefined = self.dmq_get()
        self.assert_fields(undefined, cls=32769, type=1, recoverable=False, priority=0)
        self.dmq_reply(undefined, recoverable=False)
        self.assert_fields(self.mqs_get("CLI_REPLYQ"), correlation=b"its id", persistence=0)
        self.dmq_reply(undefined, cls=QMB), self.dmq_reply(undefined, type=1001)
        self.assert_dead_letters("not a connection index", "not a connection index")

    def test_the_index_holds_1000_and_a_reused_slot_rejects_the_old_reply(self):
        for _ in range(1000):
            self.mqs_request(persistence=0)
        self.mqs_request(b"one more", id=b"last", format=b"OWN", priority=0)
        self.start_bridge(LISTING_2_4)
        pending = [self.dmq_get() for _ in range(1000)]
        self.assertEqual([one["type"] for one in pending], list(range(1, 1001)))
        self.assert_fields(self.mqs_get("CLI_REPLYQ"), data=b"one more", type=MQMT_RTS, correlation=b"last", format=b"OWN", persistence=1)
        self.dmq_reply(pending[6], b"", cls=CANCEL)
        self.until(lambda: self.group.depth("DMQ_REPLYQ") == 0)
        self.mqs_request()
        again = self.dmq_get()
        self.assertEqual((again["type"], again["cls"] > pending[6]["cls"]), (7, True))
        self.dmq_reply(pending[6], b"old"), self.dmq_reply(again, b"new")
        self.assertEqual(self.mqs_get("CLI_REPLYQ")["data"], b"new")
        self.assert_dead_letters("late reply .*cancelled")

    def test_a_requester_whose_queue_is_full_holds_up_no_other(self):
        self.manager.queue("FULL"), self.mqs.put("FULL", b"x")
        self.manager.sql("UPDATE queues SET max_depth = 1 WHERE name = 'FULL'")
        full = self.group.define("FULL")
        self.group.sql("UPDATE queues SET max_depth = 1 WHERE name = 'FULL'"), self.dmq.put(full, b"x")
        self.start_bridge(LISTING_2_3 + LISTING_2_4, "--store", "sqlite://other.db")
        for queue in (b"FULL", b"CLI_REPLYQ"):
            self.mqs_request(reply_to=queue)
            self.dmq_reply(self.dmq_get(), queue)
        self.assertEqual(self.mqs_get("CLI_REPLYQ")["data"], b"CLI_REPLYQ")
        self.assert_dead_letters("MQRC_Q_FULL")
        for queue in (full, self.client):
            self.mqs.put_with_context("MQS_REPLYQ", b"r", type=MQMT_REPLY, identity=b"00007.%04d" % queue)
        self.assertEqual(self.dmq_get()["target"], self.client)
        self.assert_dead_letters("MQRC_Q_FULL", "status -56")

    def test_both_priority_schemes(self):
        def levels(text):
            return text.replace("ccsid: 1208", "priority_levels: [0, 1, 2, 3, 4, 5, 6, 7, 8, 50]")

        for options, edit, to_ibm_mq, to_messageq in (
            (["--priorities", "0-1"], str, {0: 0, 1: 1}, {0: 0, 1: 1, 9: 1}),
            ([], str, {0: 0, 9: 0, 10: 1, 89: 8, 99: 9}, {0: 0, 1: 10, 9: 90}),
            ([], levels, {3: 3, 49: 8, 50: 9}, {3: 3, 9: 50}),
        ):
            with self.subTest(options):
                self.start_bridge(LISTING_2_3 + LISTING_2_4, *options, edit=edit)
                self.assertEqual({n: (self.dmq_request(priority=n), self.mqs_get()["priority"])[1] for n in to_ibm_mq}, to_ibm_mq)
                self.assertEqual({n: (self.mqs_request(priority=n), self.dmq_get()["priority"])[1] for n in to_messageq}, to_messageq)
                self.running.close()
                self.group.sql("DELETE FROM messages"), self.manager.sql("DELETE FROM messages")

    def test_code_pages(self):
        self.start_bridge(LISTING_2_3 + LISTING_2_4, "--ccsid", "819")
        self.mqs_request("Grüße".encode("cp500"), format=b"MQSTR", ccsid=500)
        self.assertEqual(self.dmq_get()["data"], "Grüße".encode("latin-1"))
        self.dmq_request("Grüße".encode("latin-1"))
        self.assert_fields(self.mqs_get(), data="Grüße".encode("latin-1"), ccsid=819, format=b"MQSTR")

    def test_line_ends_and_byte_order_marks_of_jms(self):
        self.start_bridge(LISTING_2_4)
        for ccsid in (37, 1047, 1200):
            self.mqs.put("DMQ_ECHO", **ibm_oracle.shared().write_jms("A\nü", ccsid=ccsid, target="mq"))
            self.assertEqual(self.dmq_get()["data"].decode(), "A\nü")

    def test_a_jms_requester_gets_its_whole_correlation_id(self):
        self.start_bridge(LISTING_2_4)
        for text in ("123e4567-e89b-12d3-a456-426614174000", "order-17"):
            self.mqs.put("DMQ_ECHO", **ibm_oracle.shared().write_jms("q", correlation_id=text, reply_to="CLI_REPLYQ"))
            request = self.dmq_get()
            self.assertEqual(request["correlation"], text[:24].encode().ljust(24, b"\0") + b" " * 8)
            self.dmq_reply(request, correlation=request["correlation"])
            self.assertEqual(ibm_oracle.shared().read_jms(self.mqs_get("CLI_REPLYQ"))["correlation_id"], text)

    def test_fml_buffers_are_opaque_up_to_4_mib(self):
        buffer = bytes(range(256)) * (1 << 14)
        self.manager.sql("UPDATE queues SET max_length = 5000000")
        self.start_bridge(LISTING_2_3 + LISTING_2_4, "--binary")
        self.dmq_request(buffer)
        got = self.mqs_get(room=4 << 20)
        self.assertEqual((got["data"] == buffer, got["format"]), (True, b""))
        self.mqs_request(buffer + b"x"), self.mqs_request(buffer, ccsid=500, format=b"MQSTR")
        self.assertTrue(self.dmq_get()["data"] == buffer)
        self.assert_dead_letters("4194305 bytes exceed")

    def test_dynamic_associations_return_messages_until_their_registration(self):
        self.start_bridge("MQS_ECHO D ? D\nDMQ_ECHO M ? D\n")
        self.dmq_request(b"early", priority=3, correlation=b"c" * 32)
        self.assert_fields(self.dmq_get(), data=b"early", target=self.client, cls=QMB, type=RTS_ERROR, priority=3, correlation=b"c" * 32)
        self.mqs_request(b"early")
        self.assert_fields(self.mqs_get("CLI_REPLYQ"), data=b"early", type=MQMT_RTS)
        for names in ((b"MQS_ECHO", b"MQS_ECHO_SERVER"), (b"DMQ_ECHO", b"DMQ_ECHO_SERVER")):
            self.dmq.put(self.number["QMB_CONTROL"], b"".join(name.ljust(48, b"\0") for name in names), QMB, REGISTER)
        self.assertTrue(self.running.wait_for('"DMQ_ECHO" is now'))
        self.dmq_request(b"a"), self.mqs_request(b"b")
        self.assertEqual((self.mqs_get()["data"], self.dmq_get()["data"]), (b"a", b"b"))


class MissingTargets(Case):
    def test_a_request_for_a_missing_static_rsq_returns_to_its_sender(self):
        self.start_bridge("MQS_ECHO D LATER S\nDMQ_ECHO M LATER S\n")
        for moment in (b"before it exists", b"after it is deleted"):
            self.dmq_request(moment, correlation=b"c" * 32)
            self.assert_fields(self.dmq_get(), data=moment, target=self.client, cls=QMB, type=RTS_ERROR, correlation=b"c" * 32)
            self.mqs_request(moment, id=b"its id")
            self.assert_fields(self.mqs_get("CLI_REPLYQ"), data=moment, type=MQMT_RTS, correlation=b"its id")
            self.manager.queue("LATER")
            self.group.define("LATER")
            self.dmq_request(b"delivered")
            self.mqs_request(b"delivered")
            self.assertEqual(self.mqs_get("LATER")["data"], b"delivered")
            self.until(lambda: self.group.depth("LATER") == 1)
            self.group.sql("DELETE FROM messages WHERE queue = ?", self.group.define("LATER"))
            for system in (self.manager, self.group):
                system.sql("DELETE FROM queues WHERE name = 'LATER'")
        self.assertEqual(self.dead_letters(self.running), [])

    def test_require_rsq_keeps_the_request_queued(self):
        self.dmq_request()
        self.start_bridge("MQS_ECHO D LATER S\n", "--require-rsq")
        self.assertTrue(self.running.wait_for("MQRC_UNKNOWN_OBJECT_NAME"))
        self.assertEqual((self.group.depth("MQS_ECHO"), self.dmq.get()), (1, None))


class Headers(Case):
    def test_the_bridge_uses_the_numbers_of_the_header(self):
        self.start_bridge(LISTING_2_3, "--header", HEADER)
        self.dmq_request(cls=500, type=-702)
        request = self.mqs_get()
        self.assert_fields(request, type=MQMT_REQUEST, persistence=1)
        self.mqs.put_with_context("MQS_REPLYQ", b"r", type=MQMT_REPLY, identity=request["identity"])
        self.assert_fields(self.dmq_get(), cls=500, type=-703)

    def test_forms_of_a_header(self):
        text = HEADER.read_text()
        for data in (text.encode(), text.replace("\n", " \r\n").encode("utf-16"), text.replace("\n", "\r").encode("utf-8-sig")):
            path = self.write("site.h", "")
            path.write_bytes(data)
            output = imported(LISTING_2_3, "--header", path).stdout.decode()
            numbers = [int(number) for number in re.findall(r": (-?\d+)  # (?:MSG|A placeholder)", output)]
            self.assertEqual(numbers, [500, 501, -701, -702, -703, 9102, 15, 9104, 9103, -710, 9105])
            self.assertIn("choose one of MSG_TYPE_PURGE_NEW_CI MSG_TYPE_PURGE_OLD_CI", output)

    def test_an_invalid_header_gets_one_error_with_its_line(self):
        for old, new, error in (
            ("MSG_TYPE_DATAGRAM", "OTHER", " has no `#define MSG_TYPE_DATAGRAM`"),
            ("-701L", "", ":16: .*incomplete"),
            ("-701L", "1 << 2", ':16: .*"<" is not understood'),
            ("-701L", "UNKNOWN", ':16: .*"UNKNOWN"'),
            ("-701L", "MSG_TYPE_DATAGRAM", ":16: .*refers to itself"),
            ("-701L", "(" * 100_000, ":16: .*256 tokens"),
            ("-701L", "40000", ":16: .*from -32768 to 32767"),
            ("-701L", "/*", ":16: the comment has no end"),
            ("-701L", "-702", ":17: MSG_TYPE_REQUEST must differ from MSG_TYPE_DATAGRAM"),
            ("#if 0", "#ifdef VMS", ":10: .*lines 10 and 12"),
        ):
            done = imported(LISTING_2_3, "--header", self.write("site.h", HEADER.read_text().replace(old, new)))
            self.assertEqual((done.returncode, done.stdout, done.stderr.count(b"\n")), (2, b"", 1))
            self.assertRegex(done.stderr.decode(), "site.h" + error)


class Import(bridge.Case):
    def test_the_example_and_unusual_names_pass_check_without_warnings(self):
        example = (servers.HERE / "../../examples/associations/qmb.cfg").read_text()
        for text in (example, "A$B d A/B s ! comment\nA.B D A%B d\nA_B D - D\n12 M 007 S\nnull M true S\n"):
            self.write("routes.yaml", imported(text, "--control-queue", "C$1", "--header", HEADER).stdout.decode())
            done = self.bridge("check", "routes.yaml")
            self.assertEqual((done.returncode, [line for line in done.stderr.splitlines() if "library" not in line]), (0, []))

    def test_every_kind_of_association_passes_check_without_warnings_in_each_variant(self):
        for options in VARIANTS:
            self.write("routes.yaml", imported(EVERY_KIND, "--header", HEADER, *options).stdout.decode())
            done = self.bridge("check", "routes.yaml")
            self.assertEqual((done.returncode, [line for line in done.stderr.splitlines() if "library" not in line]), (0, []))

    def test_49_queues_share_their_settings_and_placeholders_are_reported(self):
        text = imported("".join(f"LSQ{n} M RSQ{n} S\n" for n in range(49))).stdout.decode()
        self.assertEqual([text.count(key) for key in (" url:", " version:", "# username:", "# password:", "# tls:")], [1] * 5)
        self.assertLess(text.count("\n"), 420)
        self.write("routes.yaml", re.sub(r"# (username|password|tls)(.*)\$\{\w+\}", r"\1\2value", text))
        done = self.bridge("check", "routes.yaml")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertRegex(done.stderr, "is a placeholder.*--header")

    def test_encodings_and_line_endings_give_the_same_routes(self):
        text = LISTING_2_3 + LISTING_2_4
        for data in (
            text.replace("\n", "\r\n") + "\x1a",
            text.replace("\n", "\r"),
            "\ufeff" + text,
            text.encode("utf-16"),
            ("\ufeff" + text).encode("utf-16-be"),
            text.replace("   ", "\t").rstrip(),
            "!Grüße\n" + text,
        ):
            self.assertEqual(imported(data).stdout, imported(text).stdout)

    def test_each_malformed_line_is_reported_by_its_number(self):
        rows = [
            ("A D B", "expected 4 columns"),
            ("A X B S", "the owner is"),
            ("A D B static", "the association is"),
            ("A D ? S", "not an IBM MQ name"),
            ("A/B D B S", "not a MessageQ name"),
            ("MQS_ECHO D B S", "already defined in line 4"),
            ("MQS_REPLYQ M B S", "--reply-name"),
        ]
        done = imported(LISTING_2_3 + "\r\n".join(line for line, _ in rows))
        self.assertEqual((done.returncode, done.stdout), (2, b""))
        for number, (line, (_, text)) in enumerate(zip(done.stderr.decode().splitlines(), rows, strict=True), 5):
            self.assertRegex(line, f"^-:{number}: .*{text}")

    def test_bad_arguments(self):
        for data, options, text in (
            (HEADING, [], "has no association"),
            (LISTING_2_3, ["--ccsid", "x"], "must be a number"),
            (LISTING_2_3, ["--other"], "not an option"),
            (LISTING_2_3, ["second"], "one configuration file"),
        ):
            done = imported(data, *options)
            self.assertEqual((done.returncode, text in done.stderr.decode()), (2, True), done.stderr)


class Stores(bridge.Case):
    def test_every_kind_of_store_gets_one_table(self):
        for url in ("index", "sqlite://a.db?durable=true", "redis://127.0.0.1:1", "postgres://127.0.0.1:1/d", "mongodb://127.0.0.1:1/d"):
            text = self.write("routes.yaml", imported(LISTING_2_4, "--store", url).stdout.decode()).read_text()
            done = self.bridge("check", "routes.yaml")
            self.assertEqual((done.returncode, text.count("table=qmb") + text.count("table: qmb")), (0, 2), done.stderr)


if __name__ == "__main__":
    bridge.main()
