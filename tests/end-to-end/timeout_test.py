"""timeout in routes: sends that are never answered, or late, with and without a retry, and what is said of wrong settings."""
import json

import bridge

ROUTE = """
r:
  exit_on_empty: true
  input: {scripted: {script: requests.json, log: consumer.log}}
  output:
    scripted: {script: answers.json, log: publisher.log}
    steps: [%s]
"""


class Timeout(bridge.Case):
    def run_script(self, answers, steps, requests=2, code=0):
        self.write("requests.json", json.dumps([{"payload": f"m{i}"} for i in range(requests)]))
        self.write("answers.json", json.dumps(answers))
        self.write_routes(ROUTE % steps)
        running = self.start("run", "routes.yaml")
        self.assert_ended(running, code)
        ledger = running.ledgers()["r"]
        self.assert_exact(ledger)
        return running, ledger

    def sent(self):
        lines = (line.split(" ", 1)[1] for line in (self.folder / "publisher.log").read_text().splitlines())
        return [what.removeprefix("send ") for what in lines if what.startswith("send ")]

    def test_a_send_that_is_never_answered_is_sent_again_by_retry(self):
        _, ledger = self.run_script([{"answer": "never"}], "{retry: {initial_interval: 1ms}}, {timeout: {timeout: 100ms}}")
        self.assertEqual(ledger["delivered"], 2)
        self.assertEqual(sorted(self.sent()), ["m0", "m0", "m1"])

    def test_without_retry_it_comes_again_from_the_source(self):
        running, ledger = self.run_script([{"answer": "never"}], "{timeout: {timeout: 100ms}}")
        self.assertEqual(ledger["delivered"], 2)
        self.assertEqual(self.sent().count("m0"), 2)
        self.assertIn("timeout: the send did not complete within 100 ms; the message may have been delivered", running.text)

    def test_when_retry_gives_up_the_dlq_has_it_with_the_reason(self):
        _, ledger = self.run_script([{"answer": "never"}] * 9, "{dlq: {endpoint: {file: {path: dead.jsonl}}}}, "
                                    "{retry: {max_attempts: 2, initial_interval: 1ms}}, {timeout: {timeout: 30ms}}", requests=1)
        self.assertEqual((ledger["delivered"], ledger["dead_lettered"]), (0, 1))
        letter = json.loads((self.folder / "dead.jsonl").read_text())
        self.assertEqual(bridge.without_step(letter["metadata"]["mq_bridge.dlq.error"]),
                         "non-retryable error: Retries exhausted after 2 attempts: retryable error: timeout: the send did not complete within 30 ms; the message may have been delivered")
        self.assertEqual(self.sent(), ["m0", "m0"])

    def test_a_late_answer_is_told_and_changes_nothing(self):
        running, ledger = self.run_script([{"delay_ms": 30_000}], "{retry: {initial_interval: 1ms}}, {timeout: {timeout: 50ms}}",
                                          requests=1)
        self.assertEqual((ledger["received"], ledger["delivered"]), (1, 1))
        self.assertIn("timeout: a send completed after its timeout", running.text)

    def test_wrong_places_and_settings(self):
        for side, what, said in [("input", "timeout: {timeout: 1ms}", '8:11: routes.r.input.steps[0].timeout: "timeout" cannot be used on an input: it is for outputs'),
                                 ("output", "timeout: {timeout: 0s}", "8:21: routes.r.output.steps[0].timeout.timeout: must be at least 1ms"),
                                 ("output", "timeout: {}", "8:11: routes.r.output.steps[0].timeout.timeout: missing")]:
            with self.subTest(what):
                other = "output" if side == "input" else "input"
                self.write_routes(f"r:\n  {other}:\n    file: {{path: a.txt}}\n  {side}:\n    file: {{path: b.txt}}\n    steps:\n      - {what}\n")
                done = self.bridge("check", "routes.yaml")
                self.assertEqual((done.returncode, done.stderr), (2, f"routes.yaml:{said}\n"))

    def test_the_order_is_not_promised_behind_it(self):
        self.write_routes("r:\n  require: [ordered]\n  input: {file: {path: a.txt}}\n  output: {file: {path: b.txt}, steps: [timeout: {timeout: 5ms}]}\n")
        done = self.bridge("check", "routes.yaml")
        self.assertEqual(done.returncode, 2)
        self.assertIn("routes.yaml:3:15: routes.r.require: requires ordered, but the route is not ordered: output.steps[0].timeout does not preserve order", done.stderr)


if __name__ == "__main__":
    bridge.main()
