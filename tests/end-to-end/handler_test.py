"""handler in routes: what a handler decides, beside retry, dlq and dead letters, in order and beside others, and what is said of wrong ones."""
import json

import bridge

ROUTE = """
r:
  exit_on_empty: true
  %s
  handler: {name: errand, config: {mark: "%s"}}
  input: {file: {path: in.txt, resume: false}}
  output: {file: {path: out.txt}%s}
"""


class Handler(bridge.Case):
    def run_route(self, lines, keys="batch_size: 64", mark="", steps="", code=0):
        self.write("in.txt", "".join(line + "\n" for line in lines))
        self.write_routes(ROUTE % (keys, mark, f", steps: [{steps}]" if steps else ""))
        running = self.start("run", "routes.yaml")
        self.assert_ended(running, code)
        ledger = running.ledgers()["r"]
        self.assert_exact(ledger)
        return running, ledger

    def lines(self, name="out.txt"):
        return (self.folder / name).read_text().splitlines()

    def dead_letters(self):
        return [(one["error"], one["attempts"]) for one in json.loads(self.bridge("dlq", "list", "--json").stdout)]

    def test_what_it_answers_is_published_in_order(self):
        _, ledger = self.run_route(["publish a b", "ack", "publish c", "duplicate", "later d", "publish e"], "batch_size: 1", mark="+")
        self.assertEqual(self.lines(), ["+a", "+b", "+c", "+d", "+e"])
        self.assertEqual((ledger["received"], ledger["delivered"], ledger["filtered"], ledger["duplicate"]), (6, 4, 1, 1))

    def test_order_holds_over_many_batches(self):
        count = 20_000
        _, ledger = self.run_route([f"publish {i}" if i % 3 else "ack" for i in range(count)], "batch_size: 7")
        self.assertEqual(self.lines(), [str(i) for i in range(count) if i % 3])
        self.assertEqual(ledger["filtered"], len(range(0, count, 3)))

    def test_by_workers_everything_is_published_once(self):
        count = 5_000
        _, ledger = self.run_route([f"publish {i}" for i in range(count)], "batch_size: 16\n  concurrency: 4")
        self.assertEqual(sorted(map(int, self.lines())), list(range(count)))
        self.assertEqual(ledger["delivered"], count)

    def test_refused_is_a_dead_letter_and_neither_retry_nor_dlq_sees_it(self):
        _, ledger = self.run_route(["publish a", "refuse", "publish b"],
                                   steps="{dlq: {endpoint: {file: {path: dlq.txt}}}}, {retry: {}}")
        self.assertEqual(self.lines(), ["a", "b"])
        self.assertEqual((ledger["delivered"], ledger["dead_lettered"]), (2, 1))
        self.assertFalse((self.folder / "dlq.txt").exists() and self.lines("dlq.txt"))
        self.assertEqual(self.dead_letters(), [("handler: not my errand", 1)])

    def test_a_rejection_that_is_thrown_fails_its_message_alone(self):
        self.run_route(["publish a", "reject", "publish b"], "max_deliveries: 1")
        self.assertEqual((self.lines(), self.dead_letters()), (["a", "b"], [("handler: it is malformed", 1)]))

    def test_again_give_back_and_an_exception_come_again(self):
        for what in ("again", "give_back", "throw"):
            with self.subTest(what):
                (self.folder / "out.txt").unlink(missing_ok=True)
                running, ledger = self.run_route(["publish a", what, "publish b"])
                self.assertEqual(sorted(self.lines()), ["a", "b", "late"])
                self.assertEqual(ledger["delivered"], 3)
                if what == "throw":
                    self.assertIn("it slipped", running.text)

    def test_in_order_what_is_behind_a_failure_waits_for_it(self):
        _, ledger = self.run_route(["publish a", "again", "publish b", "throw", "publish c"], "require: [ordered]")
        self.assertEqual(self.lines(), ["a", "late", "b", "late", "c"])
        self.assertEqual(ledger["delivered"], 5)

    def test_an_exception_that_comes_each_time_is_dead_after_max_deliveries(self):
        self.write("in.txt", "boom\npublish a\n")
        self.write_routes(ROUTE % ("max_deliveries: 3", "", ""))
        running = self.start("run", "routes.yaml")
        self.assertEqual(running.end(), 3, running.text)
        ledger = running.ledgers()["r"]
        self.assertEqual((ledger["delivered"], ledger["dead_lettered"]), (1, 1))
        self.assertEqual(self.dead_letters(), [("handler: it explodes", 3)])
        self.assertEqual(self.lines(), ["a"])

    def test_answers_of_one_send_are_bounded(self):
        _, ledger = self.run_route(["publish a", "crowd 200", "crowd 2"], "max_in_flight_bytes: 100 KiB")
        self.assertEqual(self.lines(), ["a", "x" * 1024, "x" * 1024])
        self.assertEqual(self.dead_letters(), [("handler: the output for this batch exceeds 102400 bytes (max_in_flight_bytes)", 1)])

    def test_a_replay_goes_through_the_handler(self):
        self.run_route(["refuse"])
        self.write("in.txt", "")
        done = self.bridge("dlq", "replay", "routes.yaml")
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn("handler: not my errand", done.stderr + self.bridge("dlq", "list", "--json").stdout)

    def test_the_answer_of_a_request_is_what_the_handler_publishes(self):
        self.write("requests.json", json.dumps([{"payload": "publish one"}, {"payload": "ack"}, {"payload": "publish two"}]))
        self.write_routes("r:\n  exit_on_empty: true\n  handler: {name: errand, config: {mark: ok-}}\n"
                                  "  input: {scripted: {script: requests.json, log: consumer.log}}\n  output: {static: {body: done}}\n")
        running = self.start("run", "routes.yaml")
        self.assertEqual(running.end(), 0, running.text)
        ledger = running.ledgers()["r"]
        self.assert_exact(ledger)
        self.assertEqual((ledger["replied"], ledger["filtered"]), (2, 1))

    def test_wrong_handlers_are_told_with_their_place(self):
        for keys, said in [("handler: {name: errant}", '3:5: routes.r.handler: no plugin offers the handler "errant"; did you mean errand? Looked in '),
                           ("handler: {config: {}}", "3:5: routes.r.handler.name: missing"),
                           ("handler: {name: errand, config: {makr: x}}", '3:38: routes.r.handler.config.makr: unknown key (did you mean "mark"?)'),
                           ("handler: {name: errand, conf: {}}", '3:29: routes.r.handler.conf: unknown key (did you mean "config"?)'),
                           ("handler: errand", '3:14: routes.r.handler: takes a map of options; put this value under "name"')]:
            with self.subTest(keys):
                self.write_routes(f"r:\n  {keys}\n  input: {{file: {{path: in.txt}}}}\n  output: {{null: {{}}}}\n")
                done = self.bridge("check", "routes.yaml")
                self.assertEqual(done.returncode, 2)
                self.assertIn(said, done.stderr)

    def test_describe_says_where_it_stands(self):
        said = self.bridge("describe", "errand").stdout
        self.assertTrue(said.startswith("errand: handler, "), said)
        self.assertIn("usable as: a route's handler", said)
        self.assertIn("Stands before each word.", said)


if __name__ == "__main__":
    bridge.main()
