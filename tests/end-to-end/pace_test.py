"""limiter and delay in routes: how long it takes, that a stop does not wait and loses nothing, and what is said of wrong settings."""
import json
import os
import signal
import time

import bridge


class Pace(bridge.Case):
    def route(self, input="", output="", more="  exit_on_empty: true\n", lines=12):
        (self.folder / "in.jsonl").write_text("".join(f'{{"n":{i}}}\n' for i in range(lines)))
        self.write_routes(f"r:\n{more}  input: {{file: {{path: in.jsonl, resume: false}}, steps: [{input}]}}\n"
                                  f"  output: {{file: {{path: out.jsonl, format: lines}}, steps: [{output}]}}\n")

    def out(self):
        path = self.folder / "out.jsonl"
        return path.read_text().splitlines() if path.exists() else []

    def seconds(self, code=0):
        running = self.start("run", "routes.yaml")
        self.assert_ended(running, code)
        ledger = running.ledgers()["r"]
        self.assertEqual(ledger["received"], sum(ledger[name] for name in bridge.COUNTERS), ledger)
        self.assertEqual(ledger["delivered"], 12)
        self.assertEqual(self.out(), [f'{{"n":{i}}}' for i in range(12)])
        return ledger["seconds"]

    def is_in_the_wait(self, reads):
        done = self.bridge("status", "--json")
        route = json.loads(done.stdout)["routes"]["r"] if done.returncode == 0 else {}
        return route.get("state") == "running" and (route["in_flight"] == 12 or not reads)

    def test_a_limit_takes_its_time_on_both_sides_whatever_the_batches_are(self):
        for side in ("input", "output"):
            for batch in (1, 5, 512):
                with self.subTest(side=side, batch=batch):
                    (self.folder / "out.jsonl").unlink(missing_ok=True)
                    self.route(**{side: "limiter: {messages_per_second: 30}"}, more=f"  exit_on_empty: true\n  batch_size: {batch}\n")
                    self.assertGreaterEqual(self.seconds(), 11 / 30)

    def test_a_delay_comes_before_each_call(self):
        for side in ("input", "output"):
            with self.subTest(side):
                (self.folder / "out.jsonl").unlink(missing_ok=True)
                self.route(**{side: "delay: {delay: 40ms}"}, more="  exit_on_empty: true\n  batch_size: 3\n")
                self.assertGreaterEqual(self.seconds(), 4 * 0.04)

    def test_workers_have_one_limit(self):
        self.route(output="limiter: {messages_per_second: 30}", more="  exit_on_empty: true\n  batch_size: 1\n  concurrency: 4\n")
        running = self.start("run", "routes.yaml")
        self.assertEqual(running.end(), 0, running.text)
        self.assertGreaterEqual(running.ledgers()["r"]["seconds"], 11 / 30)
        self.assertEqual(sorted(self.out()), sorted(f'{{"n":{i}}}' for i in range(12)))

    def test_a_stop_does_not_wait_for_a_delay_and_what_was_read_arrives(self):
        for side in ("input", "output"):
            with self.subTest(side=side):
                (self.folder / "out.jsonl").unlink(missing_ok=True)
                self.route(**{side: "delay: {delay: 1h}"}, more="")
                running = self.start("run", "routes.yaml")
                self.until(lambda: self.is_in_the_wait(reads=side == "output"))
                begin = time.monotonic()
                running.process.send_signal(signal.SIGTERM)
                self.assertEqual(running.end(), 0, running.text)
                self.assertLess(time.monotonic() - begin, 30)
                ledger = running.ledgers()["r"]
                self.assertEqual(ledger["received"], ledger["delivered"])
                self.assertEqual(len(self.out()), ledger["delivered"])

    def test_Q02_a_stop_keeps_the_limit_and_the_next_run_delivers_the_rest_once(self):
        lines = [str(n) for n in range(1000)]
        for side in ("input", "output"):
            for rate in (0.001, 10):
                with self.subTest(side=side, rate=rate):
                    self.setUp()
                    self.write("in.txt", "\n".join(lines) + "\n")
                    route = {"input": {"file": {"path": "in.txt"}},
                             "output": {"file": {"path": "out.jsonl", "format": "lines"}}}
                    self.write("free.json", json.dumps({"routes": {"r": route}}))
                    route[side]["steps"] = [{"limiter": {"messages_per_second": rate}}]
                    self.write("limited.json", json.dumps({"routes": {"r": route}}))
                    running = self.start("run", "limited.json")
                    self.until(self.out)
                    running.process.send_signal(signal.SIGTERM)
                    self.assertEqual(running.end(), 0, running.text)
                    self.assertNotIn("sent again", running.text)
                    self.assertLessEqual(len(self.out()), 1 + rate * running.ledgers()["r"]["seconds"])
                    self.assertEqual(self.bridge("run", "free.json", "--drain").returncode, 0)
                    self.assertEqual(self.out(), lines)

    def test_a_stop_at_the_limiter_of_a_worker_a_branch_or_an_isolated_route_is_clean(self):
        output = {"file": {"path": "out.jsonl", "format": "lines"}, "steps": [{"limiter": {"messages_per_second": 5}}]}
        for options in ({"concurrency": 3}, {"output": {"fanout": [output]}}, {"isolate": True}):
            with self.subTest(options):
                self.setUp()
                self.write("r.json", json.dumps({"routes": {"r": {"input": {"static": "x"}, "output": output} | options}}))
                running = self.start("run", "r.json")
                self.until(self.out)
                running.process.send_signal(signal.SIGTERM)
                self.assertEqual(running.end(), 0, running.text)
                self.assertLess(len(self.out()), 512)

    def test_a_stop_lifts_the_limit_for_standard_input(self):
        self.write("r.yaml", "{input: {file: {path: '-'}}, "
                             "output: {file: {path: out.jsonl, format: lines}, steps: [limiter: {messages_per_second: 0.001, burst: 2}]}}")
        reader, writer = os.pipe()
        self.addCleanup(os.close, reader)
        self.addCleanup(os.close, writer)
        os.write(writer, b"a\nb\nc\nd\n")
        running = bridge.Running(self.folder, ["run", "r.yaml"], stdin=reader)
        self.addCleanup(running.close)
        self.until(lambda: self.out() == list("ab"))
        running.process.send_signal(signal.SIGTERM)
        self.assertEqual((running.end(), self.out()), (0, list("abcd")), running.text)

    def test_wrong_settings_are_named_with_their_place(self):
        for what, said in [("limiter: {messages_per_second: 0}", "42: routes.r.output.steps[0].limiter.messages_per_second: must be at least 1e-09"),
                           ("limiter: {}", "11: routes.r.output.steps[0].limiter.messages_per_second: missing"),
                           ("limiter: {messages_per_second: .inf}", None),
                           ("limiter: {messages_per_second: many}", "42: routes.r.output.steps[0].limiter.messages_per_second: \"many\" is not valid here; expected number"),
                           ("delay: {delay: -1ms}", "19: routes.r.output.steps[0].delay.delay: must be at least 0s"),
                           ("delay: {delay: 1}", "19: routes.r.output.steps[0].delay.delay: must be a duration with a unit")]:
            with self.subTest(what):
                self.write_routes(f"r:\n  input: {{file: {{path: in.jsonl}}}}\n  output:\n    file: {{path: out.jsonl, format: envelope}}\n    steps:\n      - {what}\n")
                done = self.bridge("check", "routes.yaml")
                self.assertEqual(done.returncode, 2)
                if said:
                    self.assertIn("routes.yaml:7:" + said, done.stderr)
                else:
                    self.assertRegex(done.stderr, r"routes.yaml:7:\d+: routes.r.output.steps\[0\].limiter")


if __name__ == "__main__":
    bridge.main()
