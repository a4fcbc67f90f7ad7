"""reader in routes: each message is answered with one that is read from an input."""
import json
import signal
import uuid

import asking
import bridge


class Reader(asking.Asking):
    ROUTES = """
callers:
  exit_on_empty: true
  batch_size: 2
  input: {{file: {{path: in.jsonl, format: lines, resume: false}}}}
  output:
    request:
      to: {{memory: {{topic: pulls, request_reply: true{more}}}}}
      forward_to: {{file: {{path: out.jsonl, format: envelope}}}}
      on_error: pass
pull:
  exit_on_empty: true
  input: {{memory: {{topic: pulls}}}}
  output:
    reader: {{file: {{path: stock.jsonl, {stock}}}}}
{steps}"""

    def pull(self, triggers, stock, more="", options="format: envelope", steps=""):
        text = self.ROUTES.format(more=more, stock=options, steps=steps)
        return self.run_routes(text, **{"in": [b"pull"] * triggers, "stock": stock})

    def test_each_message_is_answered_with_one_that_is_read_in_order(self):
        stock = [json.dumps({"message_id": str(uuid.UUID(int=(7 << 76) | (2 << 62) | n)), "payload": f"s{n}", "metadata": {"n": str(n)}}).encode() for n in range(7)]
        ledgers = self.pull(5, stock)
        self.assertEqual(self.counts(ledgers["callers"]), {"delivered": 5})
        self.assertEqual(self.counts(ledgers["pull"]), {"replied": 5})
        rows = self.rows()
        self.assertEqual([row["payload"] for row in rows], [f"s{n}" for n in range(5)])
        self.assertEqual([row["metadata"]["n"] for row in rows], [str(n) for n in range(5)])
        read = [json.loads(line)["message_id"] for line in stock]
        self.assertEqual([row["metadata"]["mqb.reader.message_id"] for row in rows], read[:5])
        self.assertFalse({row["message_id"] for row in rows} & set(read))
        # What was read is acknowledged, and nothing else.
        (self.folder / "out.jsonl").unlink()
        self.pull(2, stock)
        self.assertEqual([row["payload"] for row in self.rows()], ["s5", "s6"])

    def test_a_timeout_bounds_the_wait_and_loses_nothing(self):
        ledgers = self.pull(1, [], steps="    steps: [{timeout: {timeout: 100ms}}]\n  max_deliveries: 2\n")
        self.assertEqual(self.counts(ledgers["callers"]), {"delivered": 1})
        self.assertEqual(self.counts(ledgers["pull"]), {"dead_lettered": 1})
        self.assertEqual([(row["payload"], "mqb.request.error" in row["metadata"]) for row in self.rows()], [("pull", True)])
        self.assertIn("timeout: the send did not complete within 100 ms", self.said)
        (self.folder / "out.jsonl").unlink(missing_ok=True)
        self.pull(1, [b'{"message_id":"%s","payload":"late","metadata":{}}' % str(uuid.uuid4()).encode()])
        self.assertEqual([row["payload"] for row in self.rows()], ["late"])

    def test_a_request_that_waits_in_vain_gets_an_empty_response(self):
        for options, status in (("wait: 50ms", "204"), ("wait: 50ms, empty_status: 408", "408")):
            self.write("stock.jsonl", "")
            routes = self.ROUTES.format(more="", stock="format: lines", steps="").replace("stock.jsonl, format: lines}", f"stock.jsonl, format: lines, group: g{status}}}, {options}")
            ledgers = self.run_routes(routes, **{"in": [b"pull"] * 4, "stock": [b"only"]})
            self.assertEqual(self.counts(ledgers["pull"]), {"replied": 4})
            responses = [(row["payload"], row["metadata"].get("http_status_code")) for row in self.rows()]
            self.assertCountEqual(responses, [("only", None)] + [("", status)] * 3)
            self.assertNotIn("will be retried", self.said)
            (self.folder / "out.jsonl").unlink()

    def check(self, route, *options):
        document = {"routes": {"r": {"input": {"memory": {"topic": "pulls"}}} | route}}
        return self.bridge("check", self.write("r.json", json.dumps(document)), *options)

    def test_a_status_without_a_waiting_time_is_refused(self):
        done = self.check({"output": {"reader": {"memory": {"topic": "t"}, "empty_status": 408}}})
        self.assertIn("output.reader.empty_status: has no effect without `wait`", done.stderr)

    def test_a_nested_endpoint_that_loses_messages_weakens_the_guarantee(self):
        reader, lossy, safe = {"reader": {"memory": {"topic": "t"}}}, {"memory": {"topic": "u", "ack": False}}, {"file": {"path": "o.jsonl"}}
        for route, cause in (
            ({"output": reader}, "output.reader acknowledges"),
            ({"output": {"fanout": [safe, reader]}}, "reader acknowledges"),
            ({"steps": [{"lookup": {"from": reader, "into": "next"}}], "output": safe}, "reader acknowledges"),
            ({"output": {"request": {"to": lossy, "forward_to": None}}}, "to.memory does not confirm"),
            ({"steps": [{"dlq": {"endpoint": lossy}}], "output": safe}, "endpoint.memory does not confirm"),
            ({"dead_letters": {"endpoint": lossy}, "output": safe}, "dead_letters.endpoint.memory does not confirm"),
        ):
            with self.subTest(route):
                done = self.check(route, "--json", "--strict")
                self.assertEqual((done.returncode, json.loads(done.stdout)["routes"][0]["delivery"]), (0, "at most once"), done.stdout)
                done = self.check(route | {"require": ["at_least_once"]})
                self.assertEqual(done.returncode, 2, done.stderr)
                self.assertRegex(done.stderr, f"requires at_least_once, but the route is at most once: .*{cause}")

    def test_a_broken_record_refuses_its_message_and_is_passed_over(self):
        ledgers = self.pull(3, [b"short", b"x" * 100, b"last"], options="format: lines, max_message_bytes: 50")
        self.assertEqual(self.counts(ledgers["pull"]), {"replied": 2, "dead_lettered": 1})
        letters = self.dlq("list")
        self.assertEqual(len(letters), 1)
        self.assertRegex(letters[0]["error"], r"^output\.reader: file source 'stock\.jsonl': line 2, record 2, .* has 100 bytes, more than max_message_bytes \(50\)")
        self.assertIn("short", [row["payload"] for row in self.rows()])
        self.assertIn("last", [row["payload"] for row in self.rows()])

    def test_an_input_that_has_ended_refuses_what_is_left(self):
        ledgers = self.run_routes(self.ROUTES.format(more="", stock="format: lines", steps="").replace(
            "file: {path: stock.jsonl, format: lines}", "static: {body: x, count: 3}"), **{"in": [b"pull"] * 4})
        self.assertEqual(self.counts(ledgers["pull"]), {"replied": 3, "dead_lettered": 1})
        self.assertEqual([letter["error"] for letter in self.dlq("list")], ["output.reader: the input has ended"])

    def test_a_shutdown_does_not_wait_for_a_message_that_does_not_come(self):
        self.write("stock.jsonl", "")
        self.write("pulls.json", json.dumps([{"payload": "first"}]))
        self.write_routes("""
pull:
  shutdown_timeout: 1m
  input: {scripted: {script: pulls.json, log: pulls.log}}
  output: {reader: {file: {path: stock.jsonl}}}
""")
        running = self.start("run", "routes.yaml")
        self.until(lambda: self.received("pull") == 1)
        running.process.send_signal(signal.SIGTERM)
        self.assertEqual(running.end(), 1, running.text)  # something came back
        self.assertNotIn("the shutdown timeout expired", running.text)
        self.assertEqual(self.counts(running.ledgers()["pull"]), {"returned": 1})

    def received(self, route):
        """How many messages a running route has received."""
        done = self.bridge("status", "--json")
        return json.loads(done.stdout)["routes"][route]["received"] if done.returncode == 0 else 0


if __name__ == "__main__":
    bridge.main()
