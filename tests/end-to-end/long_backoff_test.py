"""A message with a long backoff leaves its route, and goes on at the step or branch that has failed."""

import json

import bridge
import routes
import servers
from routes import file

HOURLY = {"retry": {"initial_interval": "1h"}}
AGAIN = {"answer": "again", "text": "not now"}


def order(name):
    """The key of an order is the first letter of its name."""
    return json.dumps({"key": name[0], "name": name}, separators=(",", ":"))


class LongBackoff(routes.Case):
    def endpoint(self, name, *steps, **options):
        self.script(name)
        return {"scripted": {"script": f"{name}.json", "log": f"{name}.log"} | options, "steps": list(steps)}

    def script(self, name, *answers):
        """For the next run. Further messages succeed."""
        self.write(f"{name}.json", json.dumps(answers))

    def sent(self, name):
        events = (line.split(" ", 2) for line in self.lines(f"{name}.log"))
        return [json.loads(words[2]) for words in events if words[1] == "send"]

    def sent_names(self, name):
        return [payload["name"] for payload in self.sent(name)]

    def configure(self, *names, **options):
        self.append(map(order, names))
        self.write("routes.json", json.dumps({"routes": {"r": {"input": file("in"), "order_by": "${payload:key}"} | options}}))

    def run_host(self, *options):
        running = self.start("run", "routes.json", "--state-dir", "state", *options)
        running.state = "state"
        return running

    def dlq(self, *words):
        done = self.bridge("dlq", *words, "--state-dir", "state")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def waiting(self):
        done = self.bridge("dlq", "waiting", "--json", "--state-dir", "state")
        return [message["attempts"] for message in json.loads(done.stdout)] if done.returncode == 0 else None

    def wait_for_store(self, running, *attempts):
        self.until(lambda: running.wait_a_moment() and self.waiting() == list(attempts))

    def store_first_attempts(self, *attempts):
        """Ends with a stop, because a kill may come before the input has saved its position."""
        running = self.run_host()
        self.wait_for_store(running, *attempts)
        self.stop(running)

    def attempt_and_kill(self, *attempts):
        self.dlq("send-now", "--all")
        running = self.run_host()
        self.wait_for_store(running, *attempts)
        running.close()

    def test_attempts_survive_kills_and_no_earlier_step_or_delivered_branch_is_repeated(self):
        lookup = {"lookup": {"from": self.endpoint("prices", responds=True), "into": "price"}}
        output = {
            "fanout": [self.endpoint("good"), self.endpoint("flaky", HOURLY)],
            "steps": [{"dlq": {"endpoint": file("dead")}}, lookup],
        }
        steps = [{"deduplication": {"store": "seen", "ttl": "1d", "key": "${payload:name}"}}]
        self.configure("a1", steps=steps, output=output)
        self.script("prices", {"response": "7"})
        self.script("flaky", AGAIN)
        self.store_first_attempts(1)
        self.attempt_and_kill(2)
        self.assertEqual(self.lines("dead"), [])
        self.attempt_and_kill()

        priced = {"key": "a", "name": "a1", "price": 7}
        self.assertEqual((len(self.sent("prices")), self.sent("good"), self.sent("flaky")), (1, [priced], [priced] * 3))
        self.assertEqual(len(self.lines("dead")), 1)
        self.assertIn("a1", self.lines("dead")[0])

    def test_a_retry_inside_a_lookup_works_like_one_above_it(self):
        for is_inside in (True, False):
            with self.subTest(is_inside=is_inside):
                self.setUp()
                prices = self.endpoint("prices", *[HOURLY] * is_inside, responds=True)
                steps = [HOURLY] * (not is_inside) + [{"lookup": {"from": prices, "into": "price"}}]
                self.configure("a1", steps=steps, output=self.endpoint("out"))
                self.script("prices", AGAIN, {"response": "1"})
                running = self.run_host()
                self.wait_for_store(running, 1)
                self.append([order("a2"), order("b1")])
                self.wait_for_store(running, 1, 0)
                self.until(lambda: self.sent_names("out") == ["b1"])
                self.stop(running)

                self.script("prices", {"response": "2"}, {"response": "3"})
                self.attempt_and_kill()
                self.assertEqual(self.sent_names("prices"), ["a1", "b1", "a1", "a2"])
                self.assertEqual(self.sent_names("out"), ["b1", "a1", "a2"])

    def test_an_optional_lookup_uses_its_attempts_before_it_lets_a_message_pass(self):
        prices = self.endpoint("prices", {"retry": {"initial_interval": "10ms"}}, responds=True)
        self.configure("a1", steps=[{"lookup": {"from": prices, "into": "price"}, "on_error": "pass"}], output=self.endpoint("out"))
        self.script("prices", AGAIN, AGAIN, AGAIN)
        self.assert_ended(self.run_host("--drain"))
        self.assertEqual((self.sent_names("prices"), self.sent("out")), (["a1"] * 3, [json.loads(order("a1"))]))

    def test_an_exhausted_message_is_replayed_without_the_steps_that_it_has_passed(self):
        steps = [
            {"deduplication": {"store": "seen", "ttl": "1d", "key": "${payload:name}"}},
            {"transform": "set($root, 'passes', (passes ?? 0) + 1)"},
            {"retry": {"max_attempts": 2, "initial_interval": "1h"}},
        ]
        self.configure("a1", steps=steps, output=self.endpoint("out"))
        self.script("out", AGAIN)
        self.store_first_attempts(1)
        self.attempt_and_kill()
        (letter,) = json.loads(self.dlq("list", "--json"))
        self.assertIn("Retries exhausted after 2 attempts", letter["error"])
        self.assertEqual(letter["attempts"], 2)
        self.script("out")
        self.dlq("replay", "routes.json")
        self.assertEqual([payload["passes"] for payload in self.sent("out")], [1, 1, 1])

    def test_a_drain_waits_in_place_while_other_keys_continue(self):
        self.configure("a1", "a2", "b1", steps=[{"retry": {"initial_interval": "5100ms", "jitter": 0}}], output=self.endpoint("out"),
                       batch_size=1)
        self.script("out", AGAIN)
        running = self.run_host("--drain")
        self.assert_ended(running)
        self.assert_delivered(running.ledgers()["r"], 3)
        self.assertIn("a message stays unacknowledged and will be retried in", running.text)
        self.assertEqual([name for name in self.sent_names("out") if name != "b1"], ["a1", "a1", "a2"])
        times = [float(line.split()[0]) for line in self.lines("out.log") if " send " in line and "a1" in line]
        self.assertGreaterEqual(times[1] - times[0], 5100)

    def test_a_request_without_a_response_is_retried_by_the_retry_of_its_lookup(self):
        with servers.Nats() as server:
            subject = {"url": server.url(), "subject": "prices", "jetstream": False}
            self.until_state(self.host(r=routes.route({"nats": subject}, file("asked"))))
            asking = {"nats": subject | {"request_reply": True, "request_timeout": "100ms"}, "steps": [{"retry": {}}]}
            self.configure("a1", steps=[{"lookup": {"from": asking, "into": "price"}}], output=file("out"))
            running = self.run_host()
            self.until(lambda: running.wait_a_moment() and len(self.lines("asked")) >= 3)


if __name__ == "__main__":
    bridge.main()
