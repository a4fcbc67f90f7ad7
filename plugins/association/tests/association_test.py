"""Associations: the index between files, which show every metadata entry, and the mapping between NATS and IBM MQ."""

import contextlib
import json
import re

import bridge
import mqi
import pams
import routes
import servers
from routes import file, route

STORE = "sqlite://index.db?table=t"
TO = "${metadata:mqb.src.association_to}"
TO_FILE = file(f"to-{TO}", format="envelope_text")


def through(endpoint, step, **options):
    return endpoint | {"steps": [{step: {"store": STORE} | options}]}


def request(number, requester="a", **more):
    return f"q{number}", {"reply_to": requester, "correlation_id": f"c{number}"} | more


def reply(forwarded, payload="r", kind=None):
    return payload, {"correlation_id": forwarded["metadata"]["correlation_id"]} | ({"mqb.message_type": kind} if kind else {})


class Case(routes.Case):
    def envelopes(self, rows, name="envelopes"):
        self.write(
            name, "".join(json.dumps({"message_id": 1, "payload": payload, "metadata": metadata}) + "\n" for payload, metadata in rows)
        )
        return file(name, format="envelope_text")

    def take(self, name):
        rows = [json.loads(line) for line in self.lines(name)]
        (self.folder / name).unlink(missing_ok=True)
        return [{"payload": row["payload"], "metadata": row.get("metadata", {})} for row in rows]

    def payloads(self, name):
        return [row["payload"] for row in self.take(name)]

    def errors(self):
        return [letter["error"] for letter in self.dead_letters(self.last)]

    def forward(self, rows, service=None, **options):
        """Each call is a new process."""
        self.last = self.drain(
            self.envelopes(rows),
            through(service or file("service", format="envelope_text"), "association", **{"reply_queue": "replies"} | options),
        )
        return self.take("service")

    def answer(self, rows, to=TO_FILE, **options):
        self.last = self.drain(self.envelopes(rows), through(to, "association_reply", **options))

    def control(self, *commands):
        self.last = self.send(commands, {"association_control": {"store": STORE}})
        return self.last.text

    def assert_errors(self, *patterns):
        """In any order."""
        errors = self.errors()
        for pattern in patterns:
            matching = [error for error in errors if re.search(pattern, error)]
            self.assertTrue(matching, (pattern, errors))
            errors.remove(matching[0])
        self.assertEqual(errors, [])


class Exchanges(Case):
    def test_replies_reach_their_requesters_with_their_correlation_ids(self):
        first, second, third = self.forward([request(1, other="x"), request(1, "b"), ("q", {"reply_to": "a"})])
        self.assertRegex(index := first["metadata"]["correlation_id"], r"^mqb-[\w-]{20}$")
        self.assertEqual(
            first,
            {"payload": "q1", "metadata": {"other": "x", "mqb.message_type": "request", "correlation_id": index, "reply_to": "replies"}},
        )
        self.answer([reply(second, "for b"), reply(first, "part", "partial_reply"), reply(first, "last"), reply(third, "plain")])
        self.assertEqual(self.take("to-b"), [{"payload": "for b", "metadata": {"correlation_id": "c1", "mqb.message_type": "reply"}}])
        self.assertEqual(
            [(row["payload"], *row["metadata"].values()) for row in self.take("to-a")],
            [("part", "c1", "partial_reply"), ("last", "c1", "reply"), ("plain", "reply")],
        )
        self.assertIn("pending requests: 0", self.control("dump"))

    def test_the_four_types(self):
        kept = {"priority": "5", "persistent": "true"}
        got = self.forward(
            [
                ("d", {"correlation_id": "c"} | kept),
                request(1, **{"mqb.message_type": "datagram"}),
                request(2, **kept, **{"mqb.message_type": "other"}),
                request(3, **{"mqb.message_type": "reply"}),
                ("q", {"mqb.message_type": "request"}),
                request(4, "x" * 5000),
            ]
        )
        self.assertEqual(
            [row["metadata"] | {"correlation_id": row["metadata"]["correlation_id"][:4]} for row in got],
            [
                kept | {"correlation_id": "c", "mqb.message_type": "datagram"},
                {"correlation_id": "c1", "mqb.message_type": "datagram"},
                {"correlation_id": "mqb-", "mqb.message_type": "request", "reply_to": "replies", "persistent": "false"},
            ],
        )
        self.assert_errors("type reply arrived on a request queue", "has no reply_to", "exceed 4096 bytes")
        self.assertIn("pending requests: 1", self.control("dump"))

    def test_unknown_and_repeated_replies_are_dead_letters(self):
        [one] = self.forward([request(1)])
        index = one["metadata"]["correlation_id"]
        forged = index[:-2] + ("AA" if index[-2:] != "AA" else "BB")
        part = reply(one, "part", "partial_reply")
        self.answer([("r", {}), ("r", {"correlation_id": "x"}), ("r", {"correlation_id": forged}), part, part, reply(one), reply(one)])
        self.assert_errors(
            "unknown reply: it has no correlation_id",
            "unknown reply: .* not a connection index",
            "unknown reply .*no request is pending",
            "repeated reply .*partial",
            "repeated reply .*last reply",
        )
        self.answer([part, reply(one), reply(one, "overtaken", "partial_reply")])
        self.assert_errors("repeated reply .*partial", "repeated reply .*last reply")
        self.assertEqual(self.payloads("to-a"), ["part", "r", "overtaken"])
        self.answer([("", reply(one)[1] | {"ibmmq.message_type": "4"})])
        self.assert_errors("IBM MQ report")
        self.answer([reply(one)], store="sqlite://index.db")
        self.assert_errors("set the same store and `table` in both routes")

    def test_a_purged_request_frees_its_slot_and_its_reply_is_late(self):
        [old] = self.forward([request(1)], max_pending=1, purge_interval="100ms")
        self.until(lambda: "pending requests: 0" in self.control("dump"))
        [new] = self.forward([request(2, "b")], max_pending=1)
        self.answer([reply(old), reply(new)])
        self.assert_errors("late reply .*purge_interval")
        self.assertEqual((self.payloads("to-a"), self.payloads("to-b")), ([], ["r"]))

    def test_cancellation_frees_the_slot_and_sends_nothing(self):
        [one] = self.forward([request(1)], max_pending=1)
        self.answer([reply(one, "", "cancel")])
        self.assertEqual((self.errors(), len(self.forward([request(2)], max_pending=1))), ([], 1))
        self.answer([reply(one)])
        self.assert_errors("late reply .*cancelled")
        self.assertEqual(self.take("to-a"), [])

    def test_unmarked_replies_can_keep_the_request_open(self):
        [one] = self.forward([request(1)])
        self.answer([reply(one, "1"), reply(one, "2"), reply(one, "3", "reply")], unmarked="partial")
        self.assertEqual([row["metadata"]["mqb.message_type"] for row in self.take("to-a")], ["partial_reply", "partial_reply", "reply"])

    def test_failed_sends_leak_no_slot_and_close_no_request(self):
        failing = self.scripted(*({"answer": word} for word in ("again", "unsent", "refused")))
        self.forward([request(1)], failing, max_pending=1)
        self.assertEqual((len(self.sends()), len(self.errors())), (3, 1))
        [one] = self.forward([request(2)], max_pending=1)
        self.answer([reply(one)], self.scripted({"answer": "again"}, {"answer": "refused"}))
        self.answer([reply(one)])
        self.assertEqual(self.payloads("to-a"), ["r"])


class Limits(Case):
    def test_a_full_index_returns_requests_but_forwards_datagrams(self):
        got = self.forward([request(1), request(2), request(3, "b"), ("d", {})], max_pending=2, return_to=TO_FILE)
        self.assertEqual([row["payload"] for row in got], ["q1", "q2", "d"])
        self.assertEqual(
            self.take("to-b"),
            [
                {
                    "payload": "q3",
                    "metadata": {
                        "correlation_id": "c3",
                        "mqb.message_type": "returned",
                        "mqb.return_reason": "no free slot: the connection index is full (max_pending is 2)",
                    },
                }
            ],
        )
        self.answer([reply(got[1])])
        self.assertEqual([row["payload"] for row in self.forward([request(4), request(5)], max_pending=2)], ["q4"])
        self.assert_errors("index is full.*set return_to")

    def test_a_full_index_can_hold_requests_back(self):
        running = self.host(
            r=route(
                self.envelopes(map(request, range(3)), "requests"),
                through(file("service", format="envelope_text"), "association", reply_queue="r", max_pending=2, when_full="wait"),
            )
        )
        self.assertTrue(running.wait_for("index is full"))
        self.until(lambda: len(self.lines("service")) == 2)
        self.answer([reply(json.loads(self.lines("service")[0]))])
        self.until(lambda: running.wait_a_moment() and len(self.lines("service")) == 3)

    def test_hosts_share_the_limit_exactly_beyond_one_page_of_slots(self):
        hosts = [
            self.host(
                "--drain",
                r=route(
                    self.envelopes((request(n, name) for n in range(4000)), name),
                    through(
                        file(f"service-{name}", format="envelope_text"),
                        "association",
                        reply_queue="r",
                        max_pending=9000,
                        return_to=file("returned-" + name),
                    ),
                    batch_size=200,
                ),
            )
            for name in "abc"
        ]
        for host in hosts:
            self.assert_ended(host)
        forwarded = {name: self.take(f"service-{name}") for name in "abc"}
        self.assertEqual((sum(map(len, forwarded.values())), len(self.lines("returned-a", "returned-b", "returned-c"))), (9000, 3000))
        self.answer([reply(row, name + row["payload"]) for name, rows in forwarded.items() for row in rows])
        for name, rows in forwarded.items():
            self.assertEqual(self.payloads("to-" + name), [name + row["payload"] for row in rows])

    def test_a_send_that_hangs_is_retried_before_its_slot_expires(self):
        self.forward([request(1)], self.scripted({"answer": "never"}), purge_interval="2s")
        self.assertEqual((len(self.sends()), self.errors()), (2, []))

    def test_a_cancelled_send_frees_the_slots_of_unsent_requests(self):
        group = self.enterContext(pams.Group())
        full = through(group.output("Q"), "association", reply_queue="r", max_pending=2)
        group.sql("UPDATE queues SET max_depth = 1")
        full["steps"].insert(0, {"timeout": {"timeout": "500ms"}})
        self.last = self.drain(self.envelopes(map(request, range(2))), full, max_deliveries=3)
        self.assertNotIn("index is full", str(self.errors()))
        self.assertIn(f"pending requests: {group.depth('Q')}", self.control("dump"))

    def test_options_without_effect_are_errors(self):
        known = {"class": 500, "request": 9002}
        for options, text in (
            ({}, "reply_queue: is required"),
            ({"reply_queue": "r", "store": None}, "store: is required"),
            ({"reply_queue": "r", "initial_target": "x"}, "needs dynamic_name"),
            ({"qmb": {"requesters": "ibmmq"}}, "qmb.numbers.class: is missing"),
            ({"qmb": {"requesters": "ibmmq", "numbers": known}, "max_pending": 1001}, "at most 1000"),
            ({"qmb": {"requesters": "messageq", "numbers": known}, "max_pending": 5}, "use no index"),
            ({"qmb": {"requesters": "ibmmq", "numbers": known, "priority_levels": [0, 1]}}, "10 ascending numbers"),
            ({"qmb": {"requesters": "ibmmq", "numbers": known | {"reply": 9002}}}, "must differ"),
        ):
            with self.subTest(text):
                done = self.check({"static": "x"}, through(file("out"), "association", **options))
                self.assertEqual((done.returncode, text in done.stderr), (2, True), done.stderr)


class Control(Case):
    def test_a_dynamic_target_follows_its_registration(self):
        def forward(number):
            self.forward([request(number)], file(TO), dynamic_name="prices", return_to=TO_FILE)

        forward(1)
        self.control("register prices x")
        forward(2)
        self.control("register prices y", "register others z")
        forward(3)
        self.control("register prices ..")
        forward(4)
        self.control("deregister prices")
        forward(5)
        self.assertEqual([self.lines(name) for name in "xyz"], [["q2"], ["q3"], []])
        self.assertEqual(
            [(row["payload"], row["metadata"]["mqb.return_reason"][:9]) for row in self.take("to-a")],
            [(f"q{n}", "no target") for n in (1, 4, 5)],
        )
        self.assertRegex(self.control("dump"), r'(?s)pending requests: 2.*"others" is "z".*"prices" is unset')

    def test_commands_are_plain_messages_outside_the_control_route(self):
        self.forward([request(1)])
        self.assertEqual([row["payload"] for row in self.forward([("purge", {"mqb.message_type": "control"})])], ["purge"])
        self.assertIn("pending requests: 1", self.control("dump"))

    def test_purge_trace_and_bad_commands(self):
        self.control("trace")
        [one] = self.forward([request(1)])
        self.assertRegex(self.last.text, r'trace: request of 2 bytes, index "mqb-.*", requester "a"')
        self.assertIn("purged requests: 1", self.control("trace", "purge", "terminate", "register x", "x" * 2000))
        self.assert_errors("unknown command", "unknown command", "at most 1024 bytes")
        self.answer([reply(one)])
        self.assert_errors("unknown reply")
        self.forward([request(2)])
        self.assertNotIn("trace:", self.last.text)


class NatsAndIbmMq(Case):
    def setUp(self):
        super().setUp()
        self.nats, self.manager = self.enterContext(servers.Nats()), self.enterContext(servers.QueueManager())
        self.program = self.enterContext(contextlib.closing(mqi.Program()))

    def subject(self, subject, **more):
        return {"nats": {"url": self.nats.url(), "jetstream": False, "subject": subject} | more}

    def run_routes(self, **all_routes):
        running = self.host(**all_routes)
        for name in all_routes:
            self.until_state(running, name=name)

    def test_ibm_mq_requesters_and_a_nats_service(self):
        self.manager.queue("MINE")
        self.manager.sql("UPDATE queues SET owner = 1 WHERE name = 'MINE'")  # temporary, so it refuses persistent replies
        to_requester = {
            "ibmmq": self.manager.output("X")["ibmmq"]
            | {"queue": TO, "target_queue_manager": "${metadata:mqb.src.association_queue_manager}"}
        }
        self.run_routes(
            service=route(self.subject("prices", stream="group"), {"static": {"body": "price"}}),
            requests=route(self.manager.input("PRICES"), through(self.subject("prices"), "association", reply_queue="replies.{index}")),
            replies=route(
                self.subject("replies.*", stream="group", source_metadata=True),
                through(to_requester, "association_reply", index_key="mqb.src.nats_subject"),
            ),
        )
        for report, expected in ((0, b"its id"), (0x40, b"its correlation")):
            self.program.put("PRICES", b"q", type=1, reply_to=b"MINE", id=b"its id", correlation=b"its correlation", report=report)
            got = self.program.get("MINE", mqi.NO_SYNCPOINT | 0x4000000, wait_ms=bridge.PATIENCE * 1000)
            self.assertEqual((got["data"], got["type"], got["correlation"], got["persistence"]), (b"price", 2, expected, 0))

    def test_nats_requesters_and_an_ibm_mq_service_with_either_convention(self):
        self.run_routes(
            requests=route(
                self.subject("prices", stream="group"),
                through(self.manager.output("PRICES", properties=False), "association", reply_queue="REPLIES"),
            ),
            replies=route(self.manager.input("REPLIES"), through(self.subject(TO), "association_reply")),
        )
        asking = self.host(
            "--drain",
            r=route(
                self.append(["id", "correlation"]),
                {"request": {"to": self.subject("prices", request_reply=True), "forward_to": file("out")}},
            ),
        )
        for _ in range(2):
            got = self.program.get("PRICES", wait_ms=bridge.PATIENCE * 1000)
            self.assertEqual((got["type"], got["reply_to"], got["report"]), (1, b"REPLIES", 0x40))
            self.program.put("REPLIES", b"by " + got["data"], type=2, correlation=got[got["data"].decode()])
        self.assertEqual((asking.end(), self.lines()), (0, ["by id", "by correlation"]))


if __name__ == "__main__":
    bridge.main()
