"""messageq against the stand-in library of tests/pams."""

import concurrent.futures
import contextlib
import json
import os
import subprocess
from unittest import mock

import bridge
import pams
import routes
import servers
from routes import file, numbers, route


class Case(routes.Case):
    def setUp(self):
        super().setUp()
        self.server = self.enterContext(pams.Group())
        self.sql, self.program = self.server.sql, self.enterContext(contextlib.closing(pams.Program()))
        self.queue, self.endpoint = self.server.define(self.name), self.server.input(self.name)

    def tearDown(self):
        self.assertEqual(self.sql("SELECT * FROM violations"), [])

    def put(self, *bodies, **fields):
        for body in bodies:
            self.program.put(self.queue, body.encode(), **fields)

    def envelopes(self, *rows):
        self.write(
            "envelopes",
            "".join(json.dumps({"message_id": 1, "payload": payload, "metadata": metadata}) + "\n" for payload, metadata in rows),
        )
        return file("envelopes", format="envelope_text")


class StandIn(Case):
    def test_it_refuses_what_the_api_forbids(self):
        other = self.enterContext(concurrent.futures.ThreadPoolExecutor())
        for status, call in (
            (-186, lambda: other.submit(self.put, "x").result()),
            (-58, lambda: self.put("x", priority=100)),
            (-224, lambda: self.put("x", source=self.queue)),
            (-186, lambda: self.program.get(self.queue)),
            (-288, lambda: self.program.attach(self.name, pams.SECONDARY)),
            (-166, lambda: self.program.attach("NONE")),
            (-106, lambda: self.program.attach("", pams.PRIMARY)),
            (-188, lambda: self.program.put(self.program.primary, b"x")),
        ):
            with self.subTest(status), self.assertRaisesRegex(pams.Failed, str(status)):
                call()
        self.assertEqual(len(self.sql("DELETE FROM violations RETURNING 1")), 4)


class Messages(Case):
    def test_attributes_become_metadata(self):
        self.put("a", cls=40000, type=-7, priority=42, correlation=b"c" * 32)
        self.put("b", recoverable=False)
        self.sql("UPDATE messages SET endian = 1 WHERE is_recoverable")
        shared = {"reply_to": f"7.{self.program.primary}"}
        self.assertEqual(
            [row["metadata"] for row in self.received(self.endpoint, "envelope_text")],
            [
                shared
                | {
                    "messageq.class": "40000",
                    "messageq.type": "-7",
                    "priority": "42",
                    "persistent": "true",
                    "messageq.endian": "big",
                    "correlation_id": "c" * 32,
                },
                shared | {"messageq.class": "1", "messageq.type": "1", "priority": "0", "persistent": "false", "messageq.endian": "little"},
            ],
        )
        self.assertEqual(self.server.depth(self.name), 0)

    def test_metadata_becomes_attributes(self):
        replies = self.server.define("REPLIES")
        full = {"messageq.class": "65535", "messageq.type": "-1", "priority": "250", "persistent": "false", "correlation_id": "c" * 32}
        source = self.envelopes(("a", full), ("b", {"correlation_id": "c" * 33, "other": "x"}), ("c", {"messageq.type": "32768"}))
        running = self.drain(source, self.server.output(self.name, reply_queue="REPLIES", type=9))
        self.program.attach(self.name)
        shared = {"target": self.queue, "source": replies, "endian": 0}
        self.assertEqual(
            [self.program.get() for _ in range(3)],
            [
                shared | {"data": b"a", "cls": 65535, "type": -1, "priority": 99, "recoverable": False, "correlation": b"c" * 32},
                shared | {"data": b"b", "cls": 1, "type": 9, "priority": 0, "recoverable": True, "correlation": b""},
                None,
            ],
        )
        self.assertEqual(sum(count for name, count in self.counts(running).items() if name.endswith("headers_left_out")), 2)
        self.assertIn("messageq.type must be an integer", self.dead_letters(running)[0]["error"])

    def test_sizes_around_the_small_and_the_large_limit(self):
        bodies = ["x" * size for size in (32767, 32768, 4 << 20, (4 << 20) + 1)]
        self.assertIn("exceed the maximum message size", self.dead_letters(self.send(bodies, self.endpoint))[0]["error"])
        self.assertEqual(list(map(len, self.received(self.endpoint))), list(map(len, bodies[:3])))

    def test_older_versions_get_no_later_arguments(self):
        for version, delivered in ((3, 1), (4, 2)):
            with self.subTest(version):
                self.sql("UPDATE bus SET version = ?", version)
                endpoint = self.server.input(self.name, version=version)
                self.drain(self.envelopes(("a", {"priority": "9", "correlation_id": "c"}), ("x" * 40000, {})), endpoint)
                got = self.received(endpoint, "envelope_text")
                self.assertEqual(
                    (len(got), got[0]["metadata"]["priority"], got[0]["metadata"].get("correlation_id")), (delivered, "1", None)
                )

    def test_unconfirmed_constants_are_options(self):
        self.sql("UPDATE bus SET large_marker = -9, correlation_offset = 90, select_mode = -20")
        self.assertIn("the unconfirmed options", self.drain(self.endpoint, None, code=1).text)
        right = {"large_message_marker": -9, "correlation_id_offset": 90}
        self.drain(
            self.envelopes(("x" * 40000, {"correlation_id": "c"})), self.server.output(self.name, recoverable_delivery_mode=25, **right)
        )
        [got] = self.received(self.server.input(self.name, select_mode=-20, **right), "envelope_text")
        self.assertEqual((len(got["payload"]), got["metadata"]["correlation_id"]), (40000, "c"))

    def test_a_request_needs_a_reply_queue(self):
        running = self.drain(self.envelopes(("q", {"mqb.message_type": "request"})), self.endpoint)
        self.assertIn("set reply_queue", self.dead_letters(running)[0]["error"])

    def test_a_reply_goes_to_the_source(self):
        self.put("question", cls=5, type=6, correlation=b"c")
        self.drain(self.endpoint, {"response": {}})
        got = self.program.get()
        self.assertEqual([got[key] for key in ("data", "cls", "type", "correlation")], [b"question", 5, 6, b"c"])

    def test_a_templated_target_dead_letters_what_has_no_queue(self):
        targets = [self.name, f"7.{self.queue}", "NONE", "7.100", "8.1", "a b"]
        running = self.send([json.dumps({"to": to}) for to in targets], {"messageq": {"queue": "${payload:to}"}})
        self.assertEqual((self.server.depth(self.name), len(self.dead_letters(running))), (2, 4))


class Delivery(Case):
    def test_a_message_is_confirmed_only_after_it_is_delivered(self):
        self.put(*numbers(5))
        self.server.define("FULL")
        self.sql("UPDATE queues SET max_depth = 2 WHERE name = 'FULL'")
        running = self.host(r=route(self.endpoint, self.server.output("FULL"), batch_size=2))
        self.until(lambda: "status -56" in json.dumps(self.status(running)) and self.server.depth(self.name) == 3)
        running.close()
        self.assertEqual((self.received(self.server.input("FULL")), self.received(self.endpoint)), (numbers(2), numbers(3, 2)))

    def test_a_stop_leaves_waiting_messages_in_the_queue(self):
        self.put("kept", recoverable=False)
        self.send(["x"], self.server.output("OTHER", reply_queue=self.name))
        self.assertEqual(self.received(self.endpoint), ["kept"])

    def test_routes_share_the_process_attachments_and_survive_a_restart_of_the_group(self):
        self.server.define("PRIMARY", pams.PRIMARY), self.server.define("SECONDARY", pams.SECONDARY)
        self.sql("UPDATE queues SET max_unconfirmed = 7")
        running = self.host(
            a=route(self.append(numbers(100)), self.server.output(self.name)),
            b=route(self.endpoint, self.server.output("PRIMARY")),
            c=route(self.server.input("PRIMARY", queue_type="primary"), self.server.output("SECONDARY")),
            d=route(self.server.input("SECONDARY", queue_type="secondary"), file("out")),
        )
        self.until(lambda: running.wait_a_moment() and len(set(self.lines())) == 100)
        self.server.stop()
        running.wait_for("status -138")
        self.server.start()
        self.append(numbers(100, 100))
        self.until(lambda: running.wait_a_moment() and len(set(self.lines())) == 200)

    def test_a_put_that_did_not_store_its_message_is_repeated(self):
        for status in (-14, 11, 19, -280):
            self.sql("INSERT INTO faults (call, status) VALUES ('pams_put_msg', ?)", status)
        self.send(["a"], self.endpoint)
        self.assertEqual((self.received(self.endpoint), self.sql("SELECT sum(times) FROM faults")), (["a"], [(0,)]))

    def test_a_multireader_queue_is_not_ordered(self):
        self.put("created", "paid")
        self.program.attach(self.name)
        self.program.get(confirms=False)
        self.assertIn("not ordered", self.drain(self.endpoint, file("out"), require=["ordered"]).text)
        self.assertEqual(self.lines(), ["paid"])

    def test_a_check_leaves_the_queue_to_the_running_route(self):
        self.server.define("SECONDARY", pams.SECONDARY)
        source = self.server.input("SECONDARY", queue_type="secondary")
        self.until_state(self.host(r=route(source, None)))
        done = self.check(source, None, "--connect")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertEqual(self.check({"messageq": source["messageq"] | {"queue": "NONE"}}, None, "--connect").returncode, 1)

    def test_a_secondary_queue_waits_for_the_old_attachment(self):
        self.queue = self.server.define("SECONDARY", pams.SECONDARY)
        self.program.attach("SECONDARY", pams.SECONDARY)
        self.put("created", "paid")
        self.program.get(confirms=False)
        running = self.host(r=route(self.server.input("SECONDARY", queue_type="secondary"), file("out"), require=["ordered"]))
        self.assertTrue(running.wait_for("pams_attach_q"), running.text)
        self.program.close()
        self.program.attach("", pams.PRIMARY)
        self.until(lambda: len(self.lines()) == 2)
        self.stop(running)
        self.assertEqual(self.lines(), ["created", "paid"])
        self.assertNotIn("not ordered", running.text)

    def test_order_by_keeps_the_order_across_failed_puts(self):
        for status in (-14, 11, 19, -280):
            self.sql("INSERT INTO faults (call, status) VALUES ('pams_put_msg', ?)", status)
        self.assertNotIn("not ordered", self.send(numbers(50), self.endpoint, order_by="${lane}", batch_size=10).text)
        self.assertEqual(self.received(self.endpoint), numbers(50))

    def test_an_unreachable_target_leaves_the_input_attached(self):
        self.put("a")
        self.sql("INSERT INTO faults (call, status) VALUES ('pams_put_msg', -206)")
        self.drain(self.endpoint, self.server.output("OUT"))
        self.assertEqual(self.received(self.server.input("OUT")), ["a"])

    def test_a_refused_confirmation_redelivers(self):
        self.put(*numbers(3))
        self.sql("INSERT INTO faults (call, status) VALUES ('pams_confirm_msg', -208)")
        self.drain(self.endpoint, file("out"), code=1)  # a drain reports messages that went back to their source
        self.assertEqual((self.lines(), self.server.depth(self.name)), (numbers(3) * 2, 0))

    def test_non_recoverable_messages_weaken_the_guarantee(self):
        self.put("a", recoverable=False)
        self.assertIn("not at least once", self.drain(self.endpoint, file("out"), require=["at_least_once"]).text)


class Setup(Case):
    def test_errors_name_their_fix(self):
        self.server.define("P", pams.PRIMARY)
        for name, text in (("NONE", "not defined in this group"), ("P", "set queue_type")):
            self.assertIn(text, self.drain({"messageq": {"queue": name}}, None, code=1).text)
        for library, text in (("", "set MQB_MESSAGEQ_LIBRARY"), ("libm.so.6", "lacks pams_attach_q")):
            with mock.patch.dict(os.environ, MQB_MESSAGEQ_LIBRARY=library):
                self.assertIn(text, self.drain(self.endpoint, None, code=1).text)
        self.assert_refused(
            [
                ("output", {"delivery_mode": 39}, "must be a PDEL_MODE_WF mode"),
                ("output", {"reply_queue": self.name}, "must differ"),
                ("input", {"queue": "a b"}, "without blanks"),
            ]
        )


class Conformance(bridge.Case):
    def test_suite(self):
        group = self.enterContext(pams.Group())
        text = (servers.HERE / "../../plugins/messageq/conformance.json").read_text()
        config = self.write("conformance.json", text.replace("${CLEAR_QUEUE}", f"{servers.HERE}/start-pams.sh {group.folder} 0"))
        done = subprocess.run(
            [bridge.BINARY, "conformance", bridge.PLUGINS / "libmqb_messageq.so", "--config", config, "--limit", "90000"],
            cwd=self.folder,
            env=bridge.environment(),
            stdout=subprocess.PIPE,
            text=True,
            check=False,
        )
        self.assertEqual((done.returncode, group.sql("SELECT * FROM violations")), (0, []), done.stdout)
        self.assertGreaterEqual(done.stdout.count("\npass"), 30, done.stdout)


if __name__ == "__main__":
    bridge.main()
