"""ibmmq against the queue manager of tests/mqi."""
import base64
import concurrent.futures
import contextlib
import json
import os
import signal
import time
from unittest import mock

import bridge
import contract
import mqi
import routes
import servers
from routes import LONG, file, numbers, route


def payload_of(row):
    return base64.b64decode(row["payload_base64"]) if "payload_base64" in row else row["payload"].encode()


class Case(routes.Case):
    def setUp(self):
        super().setUp()
        self.server = self.enterContext(servers.QueueManager())
        self.sql, self.program = self.server.sql, self.enterContext(contextlib.closing(mqi.Program()))
        self.source, self.target = self.server.input(self.name), self.server.output(self.name)

    def tearDown(self):
        self.assertEqual(self.sql("SELECT * FROM calls WHERE reason IN (2018, 2019, 2026, 2044, 2046, 2173, 2186, 2460)"), [], "rules of the MQI")

    def alter(self, queue=None, **attributes):
        self.server.queue(queue or self.name)
        for name, value in attributes.items():
            self.sql(f"UPDATE queues SET {name} = ? WHERE name = ?", value, queue or self.name)

    def put(self, *bodies, **fields):
        for body in bodies:
            self.program.put(self.name, body if isinstance(body, bytes) else body.encode(), **fields)

    def inject(self, verb, reason, code=2, skip=0, times=1, is_behind=False):
        self.sql("INSERT INTO faults VALUES (?, ?, ?, ?, ?, ?)", verb, reason, code, skip, times, is_behind)

    def depth(self, queue=None):
        return self.sql("SELECT count(*) FROM messages WHERE queue = ?", queue or self.name)[0][0]


class QueueManager(Case):
    def test_it_refuses_what_a_real_one_does(self):
        self.alter(max_length=10)
        self.put("ten bytes!")
        other = self.enterContext(concurrent.futures.ThreadPoolExecutor())
        for reason, call in ((2046, lambda: self.put("x", options=6)), (2026, lambda: self.put("x", version=3)), (2027, lambda: self.put("x", type=1)),
                             (2013, lambda: self.put("x", expiry=0)), (2030, lambda: self.put("x" * 11)), (2095, lambda: self.put("x", options=0x804)),
                             (2334, lambda: self.put("x", format=b"MQHRF2")), (2085, lambda: self.program.get("NONE")), (2002, mqi.Program),
                             (2080, lambda: self.program.get(self.name, room=9)), (2036, lambda: self.program.get(self.name, 0x10)),
                             (2460, lambda: self.program.get(self.name, 0x8000004)), (2018, lambda: other.submit(self.put, "x").result())):
            with self.subTest(reason), self.assertRaisesRegex(mqi.Failed, str(reason)):
                call()
        self.sql("DELETE FROM calls")
        self.assertEqual(self.depth(), 1)


class Delivery(contract.Queues, Case):
    def subscriber(self, number):
        return self.source

    def test_O09_the_lag_is_known_before_the_output_connects(self):
        source, target = self.prepare()
        self.send(numbers(5), target)
        self.until_early_lag(source, lambda lag: lag == {"messages": 5})
        self.assertEqual(self.received(source), numbers(5))

    def test_a_batch_is_one_unit_of_work_on_one_thread(self):
        self.sql("UPDATE manager SET logs = 1")
        self.send(numbers(25), self.target, batch_size=10)
        self.drain(self.source, file("out"), batch_size=10)
        for verb in ("MQPUT", "MQGET"):
            calls = self.sql("SELECT verb, thread, options & 2 FROM calls WHERE connection IN (SELECT connection FROM calls WHERE verb = ?)", verb)
            self.assertEqual([one[0] for one in calls if one[0] == "MQCMIT" or one[::2] == (verb, 2)], [word for n in (10, 10, 5) for word in [verb] * n + ["MQCMIT"]])
            self.assertEqual((len({one[1] for one in calls}), [one[0] for one in calls[-2:]]), (1, ["MQBACK", "MQDISC"]))

    def test_N02_only_an_exclusive_input_is_ordered_and_it_waits_for_an_old_connection(self):
        self.put("created", "shared")
        self.program.get(self.name, mqi.SYNCPOINT)
        running = self.drain(self.source, file("shared"), require=["ordered"])
        self.assertEqual(self.lines("shared"), ["shared"])
        self.assertIn("not ordered", running.text)
        self.assertIn("set open_exclusive: true", running.text)
        self.put("paid")
        running = self.host(r=route(self.server.input(self.name, open_exclusive=True), file("out"), require=["ordered"]))
        self.assertTrue(running.wait_for("OBJECT_IN_USE"), running.text)
        self.sql("UPDATE connections SET is_broken = 1")
        self.until(lambda: len(self.lines()) == 2)
        self.stop(running)
        self.assertEqual(self.lines(), ["created", "paid"])
        self.assertNotIn("not ordered", running.text)

    def test_a_check_passes_beside_a_route_that_has_its_source_exclusively(self):
        for options in ({"open_exclusive": True}, {"queue": None, "topic": "prices", "group": "kept"}):
            source = self.server.input(self.name, **options)
            running = self.until_state(self.host(r=route(source, None)))
            done = self.check(source, None, "--connect")
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
            self.stop(running)

    def test_an_expiry_is_never_moved_forward_and_a_passed_one_is_a_dead_letter(self):
        rows = [{"message_id": 1, "payload": year, "metadata": {"expiry": f"{year}-01-01T00:00:00Z"}} for year in ("2020", "2099")]
        self.write("backup", "".join(json.dumps(row) + "\n" for row in rows))
        running = self.drain(file("backup", format="envelope_text"), self.target, code=3)
        self.assertIn("expired at 2020", str(self.dead_letters(running)))
        got = self.program.get(self.name)
        self.assertEqual((got["data"][-4:], got["expiry"], self.depth()), (b"2099", -1, 0))

    def test_an_ordered_route_commits_whole_batches_and_keeps_its_order_across_failures(self):
        self.sql("UPDATE manager SET logs = 1")
        self.inject("MQPUT", 2053, skip=30)
        self.inject("MQCMIT", 2009, skip=3)
        output = self.server.output(self.name, properties=False)  # or a retried message has its attempt in an MQRFH2
        target = {"fanout": [output], "steps": [{"retry": {}}]}
        self.send(numbers(200), target, batch_size=20, require=["ordered"])
        self.assertLess(self.sql("SELECT count(*) FROM calls WHERE verb = 'MQCMIT'")[0][0], 20)
        self.assertEqual([self.program.get(self.name)["data"].decode() for _ in range(200)], numbers(200))

    def test_a_unit_of_work_that_is_too_large_is_cut(self):
        self.sql("UPDATE manager SET max_uncommitted = 7")
        back = self.server.input("BACK")
        self.send(numbers(20), self.server.output(self.name, reply_queue="BACK"))
        self.assertEqual(self.drain(self.source, {"response": {}}, code=1).ledgers()["r"]["returned"], 7)
        self.assertEqual(self.received(back), numbers(20))

    def put_poison(self):
        self.put(mqi.rfh2("<usr><n dt='i2'>7</n></usr>") + b"bad", format=b"MQHRF2", id=b"its id", correlation=b"its correlation")
        self.put(*numbers(5))
        return self.program.get(self.name, mqi.SYNCPOINT), self.program.call("MQBACK", self.program.handle)

    def test_C054_after_three_backouts_it_is_in_the_backout_queue_as_it_was(self):
        self.alter(backout_threshold=3, backout_queue="Q.BO"), self.alter("Q.BO"), self.alter("ALIAS", base=self.name)
        bad, _ = self.put_poison()
        for _ in range(2):
            self.write("script.log", "")
            running = self.host(r=route(self.source, self.scripted({"delay_ms": 60000})))
            self.until(self.sends)
            running.close()
        self.assertEqual(self.received(self.server.input("ALIAS")), numbers(5))
        self.assertEqual((self.program.get("Q.BO"), self.depth("Q.BO"), self.depth()), (bad, 0, 0))

    def test_O02_a_message_does_not_expire_in_the_backout_queue(self):
        backout_queue = self.name + ".BO"
        self.alter(backout_queue=backout_queue)
        self.alter(backout_queue)
        self.put("order", expiry=36000)
        self.drain(self.source, file("refused", max_message_bytes=1), on_error="reject")
        self.assertEqual(self.program.get(backout_queue)["expiry"], -1)

    def test_C054_what_always_fails_goes_to_the_backout_queue_or_the_dead_letters_or_waits(self):
        def failing():
            self.write("script.log", ""), self.write("out", "")
            return {"switch": {"metadata_key": "n", "cases": {"7": self.scripted(*[{"answer": "again"}] * 99)}, "default": file("out")}}

        self.alter(backout_threshold=3, backout_queue="Q.BO"), self.alter("Q.BO")
        bad, _ = self.put_poison()
        self.drain(self.source, failing(), on_error="reject", max_deliveries=3)
        self.assertEqual((self.program.get("Q.BO"), self.lines()), (bad, numbers(5)))
        self.alter(backout_threshold=0, backout_queue="")
        self.put_poison()
        self.assertEqual((len(self.dead_letters(self.drain(self.source, failing(), max_deliveries=3))), self.lines()), (1, numbers(5)))
        self.put_poison()
        running = self.host(r=route(self.source, failing(), on_error="reject", max_deliveries=1))
        self.until(lambda: len(self.sends()) >= 3 and "no backout queue" in (self.status(running)["cause"] or ""))
        running.close()
        self.assertGreaterEqual(self.sends()[2][0] - self.sends()[0][0], 2000)
        self.assertEqual(self.depth(), 6)

    def test_C055_the_buffer_grows_and_what_is_over_the_limit_is_a_dead_letter(self):
        self.alter(max_length=10 << 20)
        bodies = [b"a" * 100, bytes(range(256)) * 20480, b"", b"b" * 100]
        self.put(*bodies)
        self.assertTrue(list(map(payload_of, self.received(self.server.input(self.name, max_message_bytes="10 MiB"), "envelope"))) == bodies)
        self.put(*bodies)
        self.assertEqual(([one["error"] for one in self.dead_letters(self.drain(self.source, file("out")))], len(self.lines())),
                         (["5242880 bytes exceed max_message_bytes (4194304)"], 3))

    def test_C058_the_queue_manager_ends_at_any_moment_and_no_connection_is_left(self):
        self.program.close()
        running = self.host(r=route(self.source, file("out")), w=route(self.append([]), self.target))
        for n in range(10):
            self.inject("MQCMIT", (2009, 2162, 2003)[n % 3], code=1 if n % 3 == 2 else 2, skip=n % 2, is_behind=n == 9)
            self.append(numbers(10, 10 * n))
            self.until(lambda: len(set(self.lines())) == 10 * n + 10 and self.depth() == 0)
            with self.server.down(*["kill"] * (n % 2)):
                self.until_state(running, "reconnecting")
                time.sleep(20 if LONG and n == 0 else 0)
        self.append(["100"])
        self.until(lambda: "100" in self.lines())
        self.assertEqual(self.sql("SELECT count(*) FROM connections"), [(2,)])
        self.assert_all(self.lines(), numbers(101), most_repeats=110)

    def test_each_reason_has_its_class(self):
        passing = [("MQCONNX", n) for n in (2059, 2537, 2538)] + [("MQPUT", n) for n in (2009, 2051, 2053, 2161, 2162, 2195)] + [("MQGET", n) for n in (2009, 2016, 2079, 2195)]
        for verb, reason in passing + [("MQGET", 2080), ("MQGET", 2110), ("MQGET", 2120)]:
            with self.subTest(verb=verb, reason=reason):
                self.write("out", "")
                self.inject(verb, reason, code=1 if reason in (2079, 2080, 2110, 2120) else 2, skip=verb != "MQCONNX", times=1 + (reason in (2051, 2053)), is_behind=reason in (2079, 2110, 2120))
                said = self.send(numbers(3), self.target).text + self.drain(self.source, file("out")).text
                self.assertEqual((self.lines(), f"{reason} MQRC_" in said, "unconverted 1" in said), (numbers(3), (verb, reason) in passing or reason in (2110, 2120), reason in (2110, 2120)), said)
        self.put("before", "too long"), self.inject("MQGET", 2010, skip=1, times=4)
        self.assertEqual(("MAXMSGL of the channel" in self.drain(self.source, file("some"), code=1).text, self.lines("some")), (True, ["before"]))
        for reason in (2035, 2085):
            self.inject("MQOPEN", reason)
            self.assertIn(f"MQOPEN queue {self.name}: {reason} MQRC_", self.drain(self.source, None, code=1).text)

    def test_a_permanent_reason_fails_the_route_or_the_message(self):
        for reason in (2001, 2091, 2092, 2196, 2401, 2594):
            self.inject("MQOPEN", reason)
            self.assertIn(f"{reason} MQRC_", self.drain(self.source, None, code=1).text)
        for reason in (2435, 2436, 2509):
            self.inject("MQSUB", reason)
            self.assertIn(f"{reason} MQRC_", self.drain(self.server.input(self.name, queue=None, topic="t"), None, code=1).text)
        for reason in (2228, 2338, 2527):
            self.inject("MQPUT", reason)
            (letter,) = self.dead_letters(self.send(["refused", "sent"], self.target))
            self.assertIn(f"{reason} MQRC_", letter["error"])
        self.assertEqual(self.received(self.source), ["sent"] * 3)

    def test_the_subscription_of_another_user_fails_the_route_and_its_check(self):
        first, second = (self.server.input(self.name, queue=None, topic="t", username=name, password="p") for name in ("ada", "bob"))
        self.drain(first, None)
        self.assertIn("belongs to another user", self.drain(second, None, code=1).text)
        self.assertIn("belongs to another user", self.check(second, None, "--connect").stdout)

    def test_the_host_leaves_the_signal_handlers_of_the_library_in_place(self):
        self.put("x")
        running = self.host(r=route(self.source, self.server.output("OUT")))
        self.until(lambda: self.status(running).get("delivered") == 1)
        running.process.send_signal(signal.SIGFPE)
        self.assertNotEqual(running.end(), 0)
        self.assertEqual((self.sql("SELECT * FROM calls WHERE verb = 'sigaction'"), "changed the handler" in running.text), ([], False))
        self.assertIn("mqbridge: SIGFPE", running.text)

    def test_an_input_on_an_alias_needs_inq_on_the_base_queue(self):
        inquire, source = 32, self.server.input("ALIAS")
        self.alter("ALIAS", base=self.name, denied=inquire)
        self.assertNotIn("without +inq", self.drain(source, None).text)
        self.alter(denied=inquire)
        self.assertIn(f"without +inq for the queue {self.name}", self.drain(source, None).text)

    def test_a_full_queue_holds_the_route_up_in_order_and_a_long_message_fails_alone(self):
        self.alter(max_depth=5, max_length=100)
        writer = self.host("--drain", r=route(self.append(numbers(9) + ["x" * 101] + numbers(9, 9)), self.target, max_deliveries=1))
        self.assertIn("2053 MQRC_Q_FULL", self.status(self.until_state(writer, "reconnecting"))["cause"])
        self.assertEqual([self.program.get(self.name, wait_ms=60000)["data"].decode() for _ in range(18)], numbers(18))
        self.assertEqual(writer.end(), 3)
        self.assertRegex(self.dead_letters(writer)[0]["error"], "101 bytes.*2030")

    def test_browsing_leaves_all_and_a_durable_subscription_keeps_all(self):
        self.put(*numbers(600))
        self.assertEqual((self.received(self.server.input(self.name, browse=True)), self.depth()), (numbers(600), 600))
        durable, passing = (self.server.input(self.name, queue=None, topic="prices/+", **more) for more in ({"group": "kept"}, {"resume": False}))
        self.assertEqual(self.received(durable) + self.received(passing), [])
        for topic in ("prices/a", "other", "prices/b"):
            self.send([topic], self.server.output(self.name, queue=None, topic=topic))
        self.assertEqual((self.received(durable), self.received(passing)), (["prices/a", "prices/b"], []))
        self.assertIn("belongs to another topic", self.drain(self.server.input(self.name, queue=None, topic="x", group="kept"), None, code=1).text)

    def test_M09_browsing_finds_a_message_that_arrives_before_its_cursor(self):
        self.put("low", priority=0)
        running = self.host(r=route(self.server.input(self.name, browse=True), file("out")))
        self.until(self.lines)
        self.put("high", priority=5)
        self.until(lambda: len(self.lines()) > 1)
        self.stop(running)
        self.assertEqual(self.lines(), ["low", "high"])

    def test_M23_id_and_correlation_id_cross_a_topic(self):
        source = self.server.input(self.name, queue=None, topic="t/#", group="kept")
        self.received(source)
        sent = [{"message_id": f"0199f3ab-0000-7000-8000-00000000000{n}", "payload": "x", "metadata": more} for n, more in ((1, {"correlation_id": "c"}), (2, {}))]
        self.append(map(json.dumps, sent))
        self.drain(file("in", format="envelope_text"), self.server.output(self.name, queue=None, topic="t/${message:payload}"))
        self.assertEqual([(row["message_id"], row["metadata"].get("correlation_id")) for row in self.received(source, "envelope_text")],
                         [(sent[0]["message_id"], "c"), (sent[1]["message_id"], None)])

    def test_M23_a_reason_that_a_message_causes_fails_it_alone(self):
        for reason in (2236, 2237, 2238, 2239, 2258, 2443):
            self.inject("MQPUT", reason)
            (letter,) = self.dead_letters(self.send(["bad", "good"], self.target))
            self.assertEqual((str(reason) in letter["error"], self.received(self.source)), (True, ["good"]))


class Messages(Case):
    def test_C056_text_is_converted_and_binary_is_not(self):
        rows = [(b"MQSTR", 500, bytes.fromhex("C4D6E3C2C3E3D6D5")), (b"", 500, bytes.fromhex("00002514919F0F0F")), (b"MQSTR", 1208, "Zoë".encode()), (b"MQSTR", 1252, b"a\x81")]
        for converts in (True, False):
            for form, ccsid, body in rows:
                self.put(body, format=form, ccsid=ccsid, encoding=785)
            got = self.received(self.server.input(self.name, convert=converts), "envelope")
            self.assertEqual([(row["metadata"]["ibmmq.format"].encode(), int(row["metadata"]["ibmmq.ccsid"]), payload_of(row)) for row in got],
                             [(b"MQSTR", 1208, b"DOTBCTON") if converts else rows[0]] + rows[1:])
            self.assertEqual([(row["metadata"]["ibmmq.encoding"], "ibmmq.unconverted" in row["metadata"]) for row in got], [("785", False)] * 3 + [("785", converts)])
        (letter,) = self.dead_letters(self.send(["DOTBCTON", "5 €"], self.server.output(self.name, format="MQSTR", ccsid=500)))
        self.assertEqual((tuple(map(self.program.get(self.name).get, ("format", "ccsid", "data"))), "code page 500" in letter["error"]), (rows[0], True))

    def test_descriptor_and_properties_go_through_with_their_types(self):
        typed = "<i dt='i4'>-3</i><l dt='i8'>9007199254740993</l><d dt='r8'>0.1</d><b dt='boolean'>1</b><x dt='bin.hex'>FF00</x><n xsi:nil='true'></n>"
        body = mqi.rfh2("<mcd><Msd>jms_text</Msd></mcd>", f"<usr>{typed}<a_HYPHEN_b>&lt;{'v' * 2000}</a_HYPHEN_b></usr>") + b"text"
        self.put(body, format=b"MQHRF2", type=1, report=64, priority=7, persistence=0, expiry=6000, correlation=b"\1\0\2", reply_to=b"BACK", reply_manager=b"FAR")
        sent = self.program.get(self.name, mqi.SYNCPOINT)
        self.program.call("MQBACK", self.program.handle)
        self.drain(self.source, {"fanout": [self.server.output("OUT", pass_context=True), file("out", format="envelope_text")]})
        got, row = self.program.get("OUT"), json.loads(self.lines()[0])
        self.assertEqual((got | {"expiry": 0}, got["data"], 5000 < got["expiry"] < 6000), (sent | {"expiry": 0}, body, True))
        self.assertEqual([row["payload"], *map(row["metadata"].get, ("i", "x", "a-b", "ibmmq.property.mcd.Msd", "priority", "persistent", "reply_to", "correlation_id"))],
                         ["text", "-3", "/wA=", "<" + "v" * 2000, "jms_text", "7", "false", "BACK", "ID:010002" + "00" * 21])

    def test_two_messages_with_one_msgid_have_two_ids_which_stay(self):
        self.put("a", "b", id=b"used again")
        first, again = ([row["message_id"] for row in self.received(self.server.input(self.name, browse=True), "envelope_text")] for _ in range(2))
        self.assertEqual((len(set(first)), first), (2, again))

    def test_groups_come_whole_and_in_order_and_segments_are_put_together(self):
        self.alter(max_length=64)
        for group, sequence, flags in ((b"open", 1, 8), (b"g", 3, 16), (b"g", 1, 8), (b"g", 2, 8)):
            self.put(group + b"%d" % sequence, group=group, sequence=sequence, flags=flags)
        self.send(["0123456789" * 20], self.server.output(self.name, segmentation=True))
        source = self.server.input(self.name, logical_order=True, complete_messages=True)
        self.assertIn("raise batch_size", self.drain(source, None, code=1, batch_size=2).text)
        self.assertEqual((self.depth(), self.received(source), self.depth()), (8, ["g1", "g2", "g3", "0123456789" * 20], 1))

    def test_reports_are_asked_for_sent_and_read(self):
        back = self.server.input("BACK")
        self.send(["x"], self.server.output(self.name, reply_queue="BACK", report=["coa", "cod", "pan"]))
        (row,) = self.received(self.server.input(self.name, action_reports=True), "envelope_text")
        self.assertEqual([tuple(map(one["metadata"].get, ("ibmmq.message_type", "ibmmq.feedback", "correlation_id"))) for one in self.received(back, "envelope_text")],
                         [("4", feedback, row["metadata"]["ibmmq.message_id"]) for feedback in ("259", "260", "275")])

    def test_a_responder_does_what_the_report_options_ask(self):
        self.alter("BACK")
        for report in (0, 64, 128, 0x4000):
            self.put("x", type=1, report=report, id=b"id", correlation=b"correlation", reply_to=b"BACK", expiry=6000, format=b"MQSTR")
        self.drain(self.source, {"response": {}})
        got = [self.program.get("BACK") for _ in range(4)]
        self.assertEqual([(one["correlation"], one["id"] == b"id", one["expiry"] > 0) for one in got], [(b"id", False, False), (b"correlation", False, False), (b"id", True, False), (b"id", False, True)])
        self.assertEqual({(one["type"], one["format"], one["data"], one["reply_to"]) for one in got}, {(2, b"MQSTR", b"x", b"")})

    def test_C106_answers_find_their_questions_and_those_of_others_stay(self):
        self.alter("SHARED")
        self.program.put("SHARED", b"of another program", correlation=b"other")
        for fields, key in (({"reply_queue": "SHARED"}, "correlation"), ({"reply_queue": "SHARED", "correlation": "message_id"}, "id"), ({}, "correlation")):
            with self.subTest(fields):
                self.write("out", "")
                ask = {"to": self.asker_of(fields), "forward_to": file("out"), "on_error": "pass"}
                asker = self.host(r=route(self.append(numbers(10)), {"request": ask}))
                questions = [self.program.get(self.name, wait_ms=60000) for _ in range(10)]
                self.assertEqual({(one["type"], one["report"], 0 < one["expiry"] <= 31, one["reply_manager"]) for one in questions}, {(1, 0x4000 + 64 * (key != "id"), True, b"QM1")})

                def answer(to):
                    self.program.put(to["reply_to"].decode(), b"re " + to["data"], type=2, correlation=to[key], persistence=to["persistence"])

                for one in questions[:0:-1]:
                    answer(one)
                self.until(lambda: len(self.lines()) == 10)
                self.assertEqual(self.lines(), ["0"] + [f"re {n}" for n in range(1, 10)])
                if not fields:
                    answer(questions[0]), answer(questions[1])
                    self.until(lambda: self.status(asker).get("counts") == {"answers_late": 1, "answers_repeated": 1})
                self.stop(asker)
                self.assertEqual(self.depth("SHARED"), 1)

    def asker_of(self, fields):
        return self.server.output(self.name, request_reply=True, request_timeout="3s", **fields)

    def test_exits_of_another_plugin_change_descriptor_options_and_message(self):
        def drain(*ends, code=0):
            running = self.host("--drain", "--plugin-dir", bridge.BUILD / "examples/ibmmq-exit", r=route(*ends))
            self.assert_ended(running, code)
            return running

        self.append(json.dumps({"message_id": 1, "payload": text}) for text in ("a", "", "b"))
        both = self.server.input(self.name, exit="transaction_code", exit_data="ORDERS01", target="mq")
        self.assertIn("exit transaction_code: a transaction needs data", self.dead_letters(drain(file("in", format="envelope_text"), both))[0]["error"])
        got = self.program.get(self.name)
        self.assertEqual((got["data"], got["correlation"], got["id"][:4]), (b"ORDERS01a", b"ORDERS01", b"AMQ "))
        self.put("of others"), self.put("no code", correlation=b"ORDERS01")
        self.assertIn("does not begin with its code", self.dead_letters(drain(both, file("out")))[0]["error"])
        self.assertEqual((self.lines(), self.received(self.source)), (["b"], ["of others"]))
        for name, text in (("transaction_code", "eight characters"), ("file", 'no plugin "file" offers the table')):
            self.assertIn(text, drain(self.server.input(self.name, exit=name), None, code=1).text)


class Connecting(Case):
    def test_tls_without_a_peer_name_gets_a_warning(self):
        for tls, warns in (({"required": True}, True), ({"key_repository": "/k"}, True), (True, True), (None, False),
                           ({"required": False}, False), ({"required": True, "peer_name": "CN=QM1"}, False)):
            with self.subTest(tls):
                done = self.check(self.server.input(self.name, tls=tls), None)
                self.assertEqual((done.returncode, "has no peer_name" in done.stdout + done.stderr), (0, warns), done.stderr)

    def test_C107_every_way_to_connect_and_no_secret_in_its_errors(self):
        self.sql("UPDATE manager SET login = 'ada:' || ?1, cipher = 'ANY_TLS13', keys = '/k:' || ?1 || ':label:CN=QM1', ccdt = 'file:///t.json'", servers.PASSWORD)
        tls = {"cipher_spec": "ANY_TLS13", "key_repository": "/k", "key_repository_password": servers.PASSWORD, "certificate_label": "label", "peer_name": "CN=QM1"}
        right, elsewhere = {"username": "ada", "password": servers.PASSWORD, "tls": tls}, {"url": None, "channel": None, "tls": None}
        self.alter("CLOSED", denied=1)
        for fields, reason in (({}, 0), ({"url": f"standby, 127.0.0.1:{self.server.front}"}, 0), (elsewhere | {"bindings": True}, 0), ({"url": "other(1)"}, 2538),
                               ({"password": servers.PASSWORD + "x"}, 2035), ({"queue": "CLOSED"}, 2035), ({"channel": "X"}, 2540), ({"queue_manager": "X"}, 2058),
                               ({"tls": None}, 2393), ({"tls": tls | {"key_repository": "/x"}}, 2381), (elsewhere | {"ccdt_url": "file:///x"}, 2600),
                               (elsewhere | {"ccdt_url": "file:///t.json", "queue_manager": "*ANY"}, 0)):
            with self.subTest(fields):
                self.sql("UPDATE manager SET cipher = '' WHERE ?", "ccdt_url" in fields)
                said = self.drain(self.server.input(self.name, **right | fields), None, code=int(reason != 0), **{"startup_timeout": "2s"} if reason == 2538 else {}).text
                self.assertEqual((f"{reason} MQRC_" in said, servers.PASSWORD in said), (reason != 0, False), said)

    def test_without_a_client_library_plugins_says_so_and_other_routes_run(self):
        def listed():
            return next(one for one in json.loads(self.bridge("plugins", "--json").stdout) if one["name"] == "ibmmq")

        self.assertEqual(listed()["state"], "ok")
        with mock.patch.dict(os.environ, MQB_IBMMQ_LIBRARY="libm.so.6"):
            self.assertIn("lacks MQCONNX", listed()["why"])
        with mock.patch.dict(os.environ, MQB_IBMMQ_LIBRARY="/nowhere/libmqic_r.so"):
            self.assertRegex("{state}: {why}".format(**listed()), "incomplete: the IBM MQ client library is missing.*/nowhere/libmqic_r.so")
            running = self.host("--drain", r=route(self.source, None), other=route(self.append(numbers(3)), file("out")))
            self.assertEqual((running.end(), self.lines(), "is missing" in running.ledgers()["r"]["cause"]), (1, numbers(3), True))
        (self.folder / "lib64").symlink_to(bridge.BUILD / "tests/mqi")
        with mock.patch.dict(os.environ, MQB_IBMMQ_LIBRARY="", MQ_INSTALLATION_PATH=str(self.folder)):
            done = self.bridge("transfer", "file:in?format=lines", f"ibm-mq://127.0.0.1:{self.server.front}/{self.name}?queue_manager=QM1&channel=APP.SVRCONN&target=mq", "--drain")
            self.assertEqual(self.received(self.source), numbers(3), done.stderr)

    def test_bad_input(self):
        self.assert_refused([("input", {"queue": "a-b"}, '"a-b" is not a valid IBM MQ name'), ("input", {"channel": "c" * 21}, "at most 20"), ("input", {"bindings": True}, "needs exactly one of"),
                             ("output", {"report": ["coa"]}, "needs reply_queue"), ("output", {"ccsid": 9}, "code page 9"), ("input", {"topic": "t"}, "cannot be combined")])


if __name__ == "__main__":
    bridge.main()
