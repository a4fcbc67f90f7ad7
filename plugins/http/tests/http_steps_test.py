"""What a server sees of the steps `limiter` and `retry`."""

import json
import time

import bridge
import web
from routes import file, numbers

RETRY = {"retry": {"max_attempts": 3, "initial_interval": "1ms", "on_exhausted": "fail"}}


class Steps(web.Case):
    def test_requests_are_spread_whatever_the_batch_size(self):
        for side in ("input", "output"):
            stub = self.stub()
            ends = {"input": self.append(numbers(20), side), "output": {"http": {"url": stub.url}}}
            ends[side] = ends[side] | {"steps": [{"limiter": {"messages_per_second": 10}}]}
            self.drain(*ends.values())
            self.assertCountEqual(stub.bodies(), numbers(20))
            self.assertGreater(stub.requests[-1].at - stub.requests[0].at, 1, side)

    def test_the_third_failure_makes_a_dead_letter(self):
        stub = self.stub(lambda handler: handler.reply(409 if handler.seen.body == b"b" else 200))
        running = self.send("abc", {"http": {"url": stub.url, "retry_statuses": [409]}, "steps": [RETRY]})
        self.assertCountEqual(stub.bodies(), "abbbc")
        (letter,) = self.dead_letters(running)
        self.assertRegex(letter["error"], "after 3 attempts.*status 409")

    def test_an_outage_uses_no_attempts(self):
        self.append("abc")
        retry = {"retry": {"max_attempts": 2, "initial_interval": "1ms"}}
        target = {"http": {"url": f"http://127.0.0.1:{self.port}"}, "steps": [retry]}
        outputs = {"sink": target, "asker": {"request": {"to": target, "forward_to": {"null": {}}}}}
        routes = {name: {"input": file("in"), "output": output} for name, output in outputs.items()}
        sender = self.start("run", self.write("r.json", json.dumps({"routes": routes})), "--drain")
        self.assertTrue(sender.wait_for("cannot connect"), sender.text)
        time.sleep(1.5)  # several reconnects
        self.listen()
        self.assertEqual(sender.end(), 0, sender.text)
        self.assertEqual([(one["received"], one["dead_lettered"]) for one in sender.ledgers().values()], [(3, 0)] * 2)


if __name__ == "__main__":
    bridge.main()
