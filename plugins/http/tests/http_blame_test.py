"""Which statuses count against a message, at an output and in a lookup."""

import collections
import json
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

    def test_an_outage_of_a_lookup_uses_no_attempts(self):
        ways = {
            "input": lambda stub: (file("out"), {"steps": [lookup(stub)], "max_deliveries": 1}),
            "ordered": lambda stub: (file("out"), {"steps": [lookup(stub)], "max_deliveries": 1, "require": ["ordered"]}),
            "output": lambda stub: (web.with_steps(file("out"), lookup(stub)), {"max_deliveries": 1}),
        }
        for way, status in (("input", 404), ("input", 503), ("ordered", 500), ("output", 503)):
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

    def test_an_ordered_lookup_finds_out_that_its_last_message_is_unknown(self):
        stub = self.stub(lambda call: call.reply(200, b"1") if call.path == "/known" else call.reply(404))
        running = self.host(r=route(self.append(documents(["known"])), file("out"), steps=[lookup(stub)], require=["ordered"]))
        self.until(self.lines)
        self.append(documents(["unknown"]))
        self.until(lambda: self.dead_letters(running))
        self.assertEqual([one.target for one in stub.requests], ["/known", "/unknown", "/known", "/unknown"])

    def test_the_stall_report_names_a_message_that_no_success_follows(self):
        stub = self.stub(lambda call: call.reply(404))
        bad = documents(["bad"])
        running = self.host(
            "--drain",
            output=route(self.append(bad, "first"), {"http": {"url": stub.url}}),
            step=route(self.append(bad, "second"), file("out"), steps=[lookup(stub)], max_deliveries=1),
        )
        for name in ("output", "step"):
            self.until(lambda name=name: (self.status(running, name).get("stall") or {}).get("can_skip"))
            stall = self.status(running, name)["stall"]
            self.assertEqual((stall["waits_for"], stall["message_size"]), (name, len(bad[0])))
            self.assertIn("reject_statuses: [404]", stall["error"])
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
