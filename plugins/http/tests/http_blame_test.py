"""Which statuses count against a message, at an output and in a lookup."""

import collections
import json
import re
import threading

import bridge
import web
from routes import file, numbers, route

RETRY = {"retry": {"max_attempts": 2, "initial_interval": "1ms"}}


def documents(values):
    return [json.dumps({"n": value}) for value in values]


def lookup(stub, **options):
    return {"lookup": {"from": {"http": {"url": stub.url + "/${payload:n}"}}, "into": "found"} | options}


class Blame(web.Case):
    def assert_outage_blames_nothing(self, status, define):
        """The server fails until one message has failed more often than any limit allows."""
        is_over = threading.Event()
        stub = self.stub(lambda call: call.reply(200 if is_over.is_set() else status, b"1"))
        target, options = define(stub)
        running = self.host("--drain", r=route(self.append(documents(range(2)), f"in{next(self.hosts)}"), target, **options))

        def has_failed_often():
            return any(count > 4 for count in collections.Counter((one.target, one.body) for one in stub.requests).values())

        self.until(lambda: has_failed_often() or running.process.poll() is not None)
        is_over.set()
        self.assertEqual((running.end(), running.ledgers()["r"]["delivered"]), (0, 2), running.text)

    def test_a_status_that_every_message_gets_makes_no_dead_letter(self):
        for status, path in ((404, ""), (404, "/${payload:n}"), (405, ""), (500, "")):
            with self.subTest(status=status, path=path):
                self.assert_outage_blames_nothing(
                    status, lambda stub, path=path: ({"http": {"url": stub.url + path}, "steps": [RETRY]}, {})
                )

    def test_a_404_for_every_message_makes_no_dead_letter_with_default_options(self):
        self.assert_outage_blames_nothing(404, lambda stub: ({"http": {"url": stub.url}}, {}))

    def test_an_outage_of_a_lookup_uses_no_attempts(self):
        """A failure that is still on its way when the other message succeeds may use one attempt."""
        ways = {
            "input": lambda stub: (file("out"), {"steps": [lookup(stub)], "max_deliveries": 2}),
            "ordered": lambda stub: (file("out"), {"steps": [lookup(stub)], "max_deliveries": 2, "require": ["ordered"]}),
            "output": lambda stub: (web.with_steps(file("out"), lookup(stub)), {"max_deliveries": 2}),
        }
        for way, status in (("input", 503), ("ordered", 503), ("output", 503)):
            with self.subTest(way=way, status=status):
                self.assert_outage_blames_nothing(status, ways[way])

    def test_a_status_that_names_the_message_needs_no_success(self):
        stub = self.stub(lambda call: call.reply(int(call.seen.body)))
        statuses = ["400", "409", "413", "415", "422"]
        running = self.send(statuses, {"http": {"url": stub.url}})
        self.assertEqual((len(self.dead_letters(running)), sorted(stub.bodies())), (5, statuses))

    def test_a_message_that_fails_while_others_succeed_is_a_dead_letter(self):
        for status, steps in ((404, []), (500, [RETRY])):
            stub = self.stub(lambda call, status=status: call.reply(status if call.seen.body == b"0" else 200))
            running = self.send(numbers(4), {"http": {"url": stub.url}, "steps": steps})
            (letter,) = self.dead_letters(running)
            self.assertIn(f"status {status}", letter["error"])
            self.assertEqual(running.ledgers()["r"]["delivered"], 3)

    def assert_good_messages_pass_a_long_run(self, status, steps):
        """The run is longer than a batch, and makes the output back off. A good message is added whenever the last has arrived."""
        bad = 70
        stub = self.stub(lambda call: call.reply(status if int(call.seen.body) < bad else 200))
        name = f"in{status}"
        good = [bad]
        output = {"http": {"url": stub.url}, "steps": steps}
        running = self.host(r=route(self.append(range(bad), name), output, ordered=False, batch_size=50))
        self.assertTrue(running.wait_for("all requests back off"))
        self.append(good, name)

        def has_blamed_the_run():
            running.wait_a_moment()
            if str(good[-1]) in stub.bodies():
                good.append(good[-1] + 1)
                self.append(good[-1:], name)
            return len(self.dead_letters(running)) >= bad

        self.until(has_blamed_the_run)
        self.until(lambda: self.status(running).get("delivered") == len(good))
        self.stop(running)
        self.assertEqual(running.ledgers()["r"]["dead_lettered"], bad)

    def test_good_messages_pass_a_long_run_of_bad_ones_in_an_unordered_route(self):
        for status, steps in ((500, [RETRY]), (503, [RETRY]), (404, [])):
            with self.subTest(status=status):
                self.assert_good_messages_pass_a_long_run(status, steps)

    def test_an_ordered_lookup_finds_out_that_its_last_message_is_unknown(self):
        stub = self.stub(lambda call: call.reply(200, b"1") if call.path == "/known" else call.reply(404))
        running = self.host(r=route(self.append(documents(["known"])), file("out"), steps=[lookup(stub)], require=["ordered"]))
        self.until(self.lines)
        self.append(documents(["unknown"]))
        self.until(lambda: self.dead_letters(running))
        self.assertEqual([one.target for one in stub.requests], ["/known", "/unknown", "/known", "/unknown"])

    def test_a_lookup_that_cannot_test_its_server_believes_a_404(self):
        stub = self.stub(lambda call: call.reply(404))
        for options in ({}, {"payload": "${payload:n}", "from": {"http": {"url": stub.url}}}):
            running = self.send(documents(["unknown"]), file("out"), steps=[lookup(stub, **options)])
            self.assertIn("status 404", self.dead_letters(running)[-1]["error"])
        self.assertEqual([one.method for one in stub.requests], ["GET", "POST"])

    def test_a_404_for_a_url_that_has_worked_makes_no_dead_letter_of_a_lookup(self):
        is_down = threading.Event()
        stub = self.stub(lambda call: call.reply(404 if is_down.is_set() else 200, b"1"))
        running = self.host(r=route(self.append(documents([0])), file("out"), steps=[lookup(stub)], reconnect_interval="10ms"))
        self.until(self.lines)
        is_down.set()
        self.append(documents([1]))
        self.until(lambda: len(stub.requests) > 12)
        is_down.clear()
        self.until(lambda: len(self.lines()) == 2)
        self.assertEqual(self.dead_letters(running), [])

    def test_an_ordered_output_gets_past_one_failing_message(self):
        ways = ((404, [], {}), (403, [], {}), (500, [], {"max_deliveries": 3}), (500, [RETRY], {}))
        for status, steps, options in ways:
            with self.subTest(status=status, options=options):
                stub = self.stub(lambda call, status=status: call.reply(status if call.path == "/1" else 200))
                output = {"http": {"url": stub.url + "/${payload:n}"}, "steps": steps}
                running = self.send(documents(range(4)), output, require=["ordered"], **options)
                self.assertEqual([one.target for one in stub.requests if one.target != "/1"], ["/0", "/2", "/3"])
                self.assertEqual(running.ledgers()["r"]["dead_lettered"], 1)

    def without_witness(self, stub, status, count):
        """Routes in which no message can pass a failing one. The path of each request begins with the route's name."""
        get = {"lookup": {"from": {"http": {"url": stub.url + "/get/${payload:n}"}}, "into": "found"}}
        post = {"lookup": {"from": {"http": {"url": stub.url + "/post"}}, "into": "found", "payload": "${payload:n}"}}
        shapes = {
            "ordered": ({"http": {"url": stub.url + "/ordered/${payload:n}"}}, {"require": ["ordered"]}),
            "joined": ({"http": {"url": stub.url + "/joined", "batch_format": "lines"}}, {"order_by": "${payload:n}"}),
            "get": (file("get.out"), {"steps": [get], "require": ["ordered"]}),
            "post": (web.with_steps(file("post.out"), post), {}),
        }
        limit = {"max_deliveries": 1} if status == 500 else {}
        return {
            name: route(self.append(documents(range(count)), f"{name}{next(self.hosts)}"), target, **limit, **options)
            for name, (target, options) in shapes.items()
        }

    def assert_outage_blames_few(self, status):
        is_over = threading.Event()
        stub = self.stub(lambda call: call.reply(200 if is_over.is_set() else status, b"1"))
        definitions = self.without_witness(stub, status, 40)
        running = self.host("--drain", **definitions)

        def routes_that_wait():
            counts = collections.Counter((one.target, one.body) for one in stub.requests)
            return {target.split("/")[1] for (target, _body), count in counts.items() if count > 2}

        # A joined request is halved instead of repeated.
        self.until(lambda: routes_that_wait() >= set(definitions) - {"joined"} or running.process.poll() is not None)
        is_over.set()
        running.end()
        for name in definitions:
            ledger = running.ledgers()[name]
            self.assertEqual(ledger["delivered"] + ledger["dead_lettered"], 40, name)
            self.assertLess(ledger["dead_lettered"], 35, name)  # 20 failures can be on their way when the outage ends

    def test_an_outage_does_not_dead_letter_the_backlog_where_no_message_can_pass(self):
        for status in (404, 500):
            with self.subTest(status=status):
                self.assert_outage_blames_few(status)

    def test_a_run_of_bad_messages_blocks_no_route(self):
        for status in (404, 500):

            def refuse_first_five(call, status=status):
                named = re.findall(r"\d+", call.path + call.seen.body.decode())
                call.reply(status if min(map(int, named)) < 5 else 200, b"1")

            running = self.host("--drain", **self.without_witness(self.stub(refuse_first_five), status, 7))
            running.end()
            outcomes = [(ledger["dead_lettered"], ledger["delivered"]) for ledger in running.ledgers().values()]
            self.assertEqual(outcomes, [(5, 2)] * 4, running.text)

    def test_an_output_repeats_no_earlier_get_after_a_404(self):
        stub = self.stub(lambda call: call.reply(404 if call.path == "/1" else 200))
        self.send(documents(range(3)), {"http": {"url": stub.url + "/${payload:n}", "method": "GET", "concurrency": 1}})
        self.assertEqual([one.target for one in stub.requests if one.target != "/1"], ["/0", "/2"])

    def test_a_404_uses_attempts_without_wait_in_outage(self):
        stub = self.stub(lambda call: call.reply(404))
        running = self.send(numbers(1), {"http": {"url": stub.url, "wait_in_outage": False}}, max_deliveries=2)
        self.assertEqual((len(self.dead_letters(running)), len(stub.requests)), (1, 2))

    def test_a_lookup_gets_past_a_message_that_fails_alone_in_its_batch(self):
        for status, options in ((403, {}), (405, {}), (500, {"max_deliveries": 2})):
            stub = self.stub(lambda call, status=status: call.reply(status if call.path == "/1" else 200, b"1"))
            for output, steps in ((file("out"), [lookup(stub)]), (web.with_steps(file("out"), lookup(stub)), [])):
                with self.subTest(status=status, is_on_input=bool(steps)):
                    ledger = self.send(documents(range(3)), output, steps=steps, batch_size=1, **options).ledgers()["r"]
                    self.assertEqual((ledger["delivered"], ledger["dead_lettered"]), (2, 1))

    def test_the_stall_report_names_a_message_that_no_success_follows(self):
        resources = {"/old": 200}  # it is deleted by its first request
        stub = self.stub(lambda call: call.reply(503 if call.path == "/bad" else resources.pop(call.path, 404), b"1"))
        bad = documents(["bad"])
        ordered = {"require": ["ordered"], "batch_size": 1, "max_deliveries": 1}
        running = self.host(
            "--drain",
            output=route(self.append(bad, "first"), {"http": {"url": stub.url}}, max_deliveries=1),
            step=route(self.append(bad, "second"), file("out"), steps=[lookup(stub)], max_deliveries=1),
            many=route(self.append(bad * 12, "third"), {"http": {"url": stub.url}}, max_deliveries=1),
            late=route(self.append(bad, "fourth"), web.with_steps(file("late"), lookup(stub)), **ordered),
            deleted=route(self.append(documents(["old", "new"]), "fifth"), web.with_steps(file("deleted"), lookup(stub)), **ordered),
        )
        for name, status in (("output", 404), ("step", 503), ("many", 404), ("late", 503), ("deleted", 404)):
            self.until(lambda name=name: (self.status(running, name).get("stall") or {}).get("can_skip"))
            stall = self.status(running, name)["stall"]
            self.assertIn(stall["waits_for"], [name] if name in ("output", "step") else ["output", "step"])
            self.assertEqual(stall["message_size"], len(bad[0]))
            self.assertIn(f"reject_statuses: [{status}]", stall["error"])
            self.assertIn(f"mqbridge skip {name} {stall['message_id']}", stall["remedy"])

    def test_a_lookup_keeps_the_metadata_of_its_response(self):
        stub = self.stub(lambda call: call.reply(201, b"1", ("etag", "v7")))
        step = lookup(stub, response_metadata_prefix="quote.", payload="{}", cache_ttl="1m")
        step["lookup"]["from"] = {"http": {"url": stub.url}}
        stale = {"metadata": {"set": {"quote.stale": "x", "own": "y"}}}
        self.send(documents(range(3)), web.envelopes(), steps=[stale, step], batch_size=1)
        keys = ("quote.etag", "quote.http_status_code", "quote.stale", "own")
        self.assertEqual([[one["metadata"].get(key) for key in keys] for one in self.messages()], [["v7", "201", None, "y"]] * 3)
        self.assertEqual(len(stub.requests), 1)


if __name__ == "__main__":
    bridge.main()
