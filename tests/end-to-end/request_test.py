"""request and response in routes: whose answer it is, where it goes, what becomes of questions that fail; C106."""
import json
import os
import pathlib
import random
import shutil
import signal
import uuid

import asking
import bridge

GOLDEN = pathlib.Path(os.environ["MQB_TEST_GOLDEN"])
ORDERS = [b'{"id":1,"name":"Ada","country":"DE","amount":150}', b'{"id":2,"name":"Bo","country":"FR","amount":60}',
          b'{"id":"3","name":"Cy","amount":20.5}', b'{"id":4,"country":"US","amount":120}', b'{"id":5,"name":"A\\"a","amount":"99"}']
ASKED = "{scripted: {script: asked.json, log: asked.log, responds: true}}"


class Request(asking.Asking):
    def ask(self, answers, lines, more="", forward_to="{file: {path: out.jsonl, format: envelope}}", code=0):
        """Lines to a scripted endpoint and what it answers to a file; what the ledger counts."""
        self.answers(answers, "asked")
        return self.counts(self.run_routes(f"""
r:
  exit_on_empty: true
  input: {{file: {{path: in.jsonl, format: lines}}}}
  output:
    request: {{to: {ASKED}, forward_to: {forward_to}{more}}}
""", code, **{"in": lines})["r"])

    def test_golden(self):
        shutil.copy(GOLDEN / "17-request-static.yaml", self.folder / "routes.yaml")
        (self.folder / "in.jsonl").write_bytes(b"\n".join(ORDERS) + b"\n")
        running = self.start("run", "routes.yaml")
        self.assertEqual(running.end(), 0, running.text)
        self.assert_delivered(running.ledgers()["ask"], len(ORDERS))
        rows = self.rows("out17.jsonl")
        for row, amount, name in zip(rows, (150, 60, 20.5, 120, 99), ("Ada", "Bo", "Cy", "", 'A"a'), strict=True):
            payload = row["payload"] if isinstance(row["payload"], dict) else json.loads(row["payload"])
            self.assertEqual(payload, {"seen": row["message_id"], "amount": amount, "name": name})
            self.assertEqual(row["metadata"], {"content-type": "application/json", "x-from": "static"})
        self.assertEqual(len({row["message_id"] for row in rows}), len(ORDERS))

    def test_a_question_that_the_answering_route_refuses_has_failed(self):
        ledgers = self.run_routes("""
ask:
  exit_on_empty: true
  input: {file: {path: in.jsonl, format: lines}}
  output: {request: {to: {memory: {topic: q, request_reply: true}}, forward_to: {file: {path: out.jsonl, format: envelope_text}}, on_error: pass}}
answer:
  exit_on_empty: true
  input: {memory: {topic: q}}
  output: {response: {}, steps: [{transform: {expression: 'a + 1'}}]}
""", **{"in": [b'{"a":1}', b"no JSON"]})
        self.assertEqual(self.counts(ledgers["answer"]), {"replied": 1, "dead_lettered": 1})
        self.assertEqual([(row["payload"], "rejected the request" in row["metadata"].get("mqb.request.error", "")) for row in self.rows()],
                         [("2", False), ("no JSON", True)])

    def test_what_is_sent_again_is_told_with_its_own_reason(self):
        self.ask([{"answer": "refused", "text": "never"}, {"answer": "again", "text": "busy"}, {"response": "b"}], [b"1", b"2"])
        self.assertRegex(self.said, r"a message will be (retried|redelivered): .*busy")

    def test_with_on_error_pass_a_question_that_fails_goes_on_itself_with_the_reason_in_its_place(self):
        answers = [{"response": "one"}, {"answer": "refused", "text": "no"}, {"answer": "again", "text": "busy"}, {"response": "four"},
                   {"answer": "uncertain"}]
        self.assertEqual(self.ask(answers, [b"q%d" % i for i in range(5)], ", on_error: pass"), {"delivered": 5})
        self.assertEqual([(row["payload"], row["metadata"].get("mqb.request.error")) for row in self.rows()],
                         [("one", None), ("q1", "no"), ("q2", "busy"), ("four", None), ("q4", "output.request.to: may or may not have received the message")])
        self.assertEqual(self.sent("asked"), [f"q{i}" for i in range(5)])

    def test_a_question_that_fails_goes_the_way_of_failures(self):
        answers = [{"response": "one"}, {"answer": "refused", "text": "no"}, {"answer": "again", "text": "busy"}, {"response": "at last"}]
        self.assertEqual(self.ask(answers, [b"q0", b"q1", b"q2"]), {"delivered": 2, "dead_lettered": 1})
        self.assertEqual([row["payload"] for row in self.rows()], ["one", "at last"])
        self.assertEqual(self.sent("asked"), ["q0", "q1", "q2", "q2"])
        self.assertEqual([letter["error"] for letter in self.dlq("list")], ["output.request.to: no"])
        self.assertEqual(self.payloads(), [b"q1"])

    def test_what_takes_a_question_without_an_answer_is_told_once_and_nothing_goes_on(self):
        self.assertEqual(self.ask([{"response": "one"}], [b"q0", b"q1", b"q2"]), {"delivered": 3})
        self.assertEqual([row["payload"] for row in self.rows()], ["one"])
        self.assertEqual(self.said.count("accepted a message without responding, so nothing is forwarded for it"), 1, self.said)
        self.assertIn("2 messages were accepted without a response", self.said)

    def test_what_forward_to_fails_at_is_asked_again(self):
        self.write("next.json", json.dumps([{"answer": "again", "text": "full"}]))
        counts = self.ask([{"response": "one"}, {"response": "two"}, {"response": "one again"}], [b"q0", b"q1"],
                          forward_to="{scripted: {script: next.json, log: next.log}}")
        self.assertEqual(counts, {"delivered": 2})
        self.assertEqual(self.sent("asked"), ["q0", "q1", "q0"])
        self.assertEqual(self.sent("next"), ["one", "two", "one again"])
        self.assertIn("output.request.forward_to: full", self.said)

    def test_a_branch_of_a_fanout_may_fail(self):
        self.answers([{"answer": "refused"}] * 2, "asked")
        ledger = self.run_routes("""
r:
  exit_on_empty: true
  input: {file: {path: in.jsonl, format: lines}}
  output:
    fanout:
      - file: {path: out.txt, format: lines}
      - request: {to: {scripted: {script: asked.json, log: asked.log}}, forward_to: {null: {}}, on_error: pass}
""", **{"in": [b"a", b"b", b"c"]})["r"]
        self.assertEqual(self.counts(ledger), {"delivered": 3})
        self.assertEqual((self.folder / "out.txt").read_text(), "a\nb\nc\n")
        self.assertEqual(self.sent("asked"), ["a", "b", "c"])
        self.assertNotIn("warning", self.said)

    def test_a_question_that_a_shutdown_cancels_is_no_failure(self):
        self.answers([{"answer": "never"}] * 2, "asked")
        (self.folder / "in.jsonl").write_bytes(b"q0\nq1\n")
        self.write_routes(f"""
r:
  shutdown_timeout: 100ms
  batch_size: 1
  input: {{file: {{path: in.jsonl, format: lines}}}}
  output: {{request: {{to: {ASKED}, forward_to: {{file: {{path: out.jsonl, format: envelope}}}}, on_error: pass}}}}
""")
        running = self.start("run", "routes.yaml")
        self.until(lambda: self.sent("asked") == ["q0", "q1"])
        running.process.send_signal(signal.SIGTERM)
        running.end()
        self.assertEqual(self.rows(), [])
        self.assertEqual(set(self.counts(running.ledgers()["r"])), {"returned"})
        self.answers([{"response": "zero"}, {"response": "one"}], "asked")
        (self.folder / "asked.log").unlink()
        self.write("routes.yaml", (self.folder / "routes.yaml").read_text().replace("  batch_size: 1\n", "  exit_on_empty: true\n"))
        again = self.start("run", "routes.yaml")
        self.assertEqual(again.end(), 0, again.text)
        self.assertEqual(self.sent("asked"), ["q0", "q1"])
        self.assertEqual([row["payload"] for row in self.rows()], ["zero", "one"])

    def test_a_check_says_what_is_guaranteed_and_what_is_wrong(self):
        self.write_routes("""
r: {input: {file: {path: a.txt}}, output: {request: {to: {static: x}, forward_to: {file: {path: o.txt}}}}}
""")
        done = self.bridge("check", "routes.yaml")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("r: file to request, at least once, not ordered\n", done.stdout)
        self.assertIn("the order can change: output.request may receive a retried message", self.bridge("explain", "routes.yaml").stdout)
        for output, said in (
                ("{request: {to: {static: x}}}", "2:36: routes.r.output.request.forward_to: missing"),
                ("{request: {forward_to: null}}", "2:36: routes.r.output.request.to: missing"),
                ("{request: {to: {static: x}, forward_to: null, on_eror: fail}}", '2:81: routes.r.output.request.on_eror: unknown key (did you mean "on_error"?)'),
                ("{request: {to: {static: x}, forward_to: null, on_error: no}}",
                 '2:91: routes.r.output.request.on_error: "no" is not a valid value; expected fail or pass'),
                ("{request: {to: {memory: {topic: t}}, forward_to: {file: {path: o.txt}}}}",
                 '2:46: routes.r.output.request.to: "memory" returns no responses as configured, so forward_to would receive nothing: use an endpoint that responds, or set '
                 '"forward_to: null"'),
                ("{reader: null}", '2:36: routes.r.output.reader: "null" cannot be used on an input: it is for outputs'),
                ("{reader: {fanout: []}}", '2:45: routes.r.output.reader.fanout: "fanout" cannot be used on an input: it is for outputs')):
            with self.subTest(output):
                self.write_routes(f"r: {{input: {{static: x}}, output: {output}}}\n")
                done = self.bridge("check", "routes.yaml")
                self.assertEqual(done.stderr.splitlines()[0], "routes.yaml:" + said)
                self.assertEqual(done.returncode, 2)
        self.write_routes("r: {input: {request: {to: {static: x}, forward_to: null}}, output: {null: {}}}\n")
        self.assertIn('r.input.request: "request" cannot be used on an input: it is for outputs', self.bridge("check", "routes.yaml").stderr)

    def test_c106_each_caller_gets_its_own_answer_or_an_error_and_late_ones_reach_nobody(self):
        ids = [str(uuid.UUID(int=0x0197_0000_0000_7000_8000_0000_0000_0000 + n)) for n in range(100)]
        lines = [json.dumps({"message_id": ids[n], "payload": json.dumps({"n": n}), "metadata": {"correlation_id": f"c{n}"}}).encode()
                 for n in range(100)]
        answered = [n for n in range(100) if n % 10 != 9]
        late = {n for n in answered if n % 10 == 3}
        pauses = random.Random(106)
        self.write("pauses.json", json.dumps([{"delay_ms": 4000 if n in late else pauses.randrange(1000)} for n in answered]))
        ledgers = self.run_routes("""
callers:
  exit_on_empty: true
  batch_size: 1
  send_window: 100
  input: {file: {path: in.jsonl, format: envelope}}
  output:
    request:
      to: {memory: {topic: questions, request_reply: true, request_timeout: 2500ms}}
      forward_to: {file: {path: out.jsonl, format: envelope}}
      on_error: pass
responder:
  exit_on_empty: true
  batch_size: 1
  send_window: 100
  input: {memory: {topic: questions}}
  output:
    switch:
      when: [{if: "n % 10 == 9", to: null}]
      default:
        fanout:
          - {response: {}, steps: [{transform: {expression: "{answer: n}"}}]}
          - scripted: {script: pauses.json, log: pauses.log}
""", **{"in": lines})
        self.assertEqual(self.counts(ledgers["callers"]), {"delivered": 100})
        self.assertEqual(self.counts(ledgers["responder"]), {"replied": 90, "delivered": 10})
        rows = self.rows()
        self.assertEqual([row["message_id"] for row in rows], [ids[n] for n in answered])
        for n, row in zip(answered, rows, strict=True):
            payload = row["payload"] if isinstance(row["payload"], dict) else json.loads(row["payload"])
            self.assertEqual(payload, {"n": n} if n in late else {"answer": n})
            self.assertEqual(row["metadata"]["correlation_id"], f"c{n}")
            self.assertEqual(row["metadata"].get("mqb.request.error"), "no response within request_timeout (2500 ms)" if n in late else None)
        self.assertEqual(self.said.count("a response arrived after its request had timed out or been cancelled, and is dropped"), 1, self.said)
        self.assertIn('topic "questions": 10 responses arrived too late', self.said)
        self.assertEqual(self.said.count("accepted a message without responding"), 1, self.said)

    def test_an_output_that_only_responds_is_refused_behind_an_input_without_replies(self):
        self.write("in.jsonl", "a\n")
        for output in ("{response: {}}", "{reader: {static: x}}", "{request: {to: {static: x}, forward_to: {response: {}}}}"):
            with self.subTest(output):
                done = self.bridge("run", self.write_routes(f"r: {{input: {{file: {{path: in.jsonl}}}}, output: {output}}}\n"), "--drain")
                self.assertEqual(done.returncode, 2, done.stderr)
                self.assertIn("would discard every message, because input.file does not accept replies", done.stderr)


if __name__ == "__main__":
    bridge.main()
