"""The defaults and hints of the built-in steps and endpoints."""

import json

import bridge
import resolving

SOURCE = {"file": {"path": "in.txt", "format": "lines"}}
TARGET = {"file": {"path": "out.txt", "format": "lines"}}
RETRY = {"retry": {"max_attempts": 3, "initial_interval": "1ms"}}
DLQ = {"dlq": {"endpoint": {"null": {}}}}
TOTALS = {"key": "${payload:id}", "into": "t", "fields": {"s": "sum(a.b[0])"}, "consistency": "single_writer"}


class Case(bridge.Case):
    def route(self, *steps, output=TARGET, **options):
        route = {"input": SOURCE, "output": output | {"steps": steps}} | options
        self.write("r.json", json.dumps({"routes": {"r": route}}))

    def diagnostics(self, code=0):
        done = self.bridge("check", "r.json")
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stderr

    def drain(self, *lines):
        self.write("in.txt", "".join(line + "\n" for line in lines))
        running = self.start("run", "r.json", "--drain")
        self.assert_ended(running)
        return running.ledgers()["r"]

    def written(self):
        return (self.folder / "out.txt").read_text().splitlines()


class Defaults(Case):
    def output(self):
        return resolving.resolved(self, "r.json")["routes"]["r"]["output"]

    def test_steps(self):
        schema = {"schema": {"properties": {"n": {"minimum": 1}}}}
        for step, options, name, value in (
            (RETRY, {}, "on_exhausted", "fail"),
            (RETRY, {"max_deliveries": 2}, "on_exhausted", "redeliver"),
            (DLQ, {}, "keep_order", False),
            (DLQ, {"require": ["ordered"]}, "keep_order", True),
            ({"transform": schema}, {}, "validate", True),
            ({"transform": {"schema": {"type": "object", "required": ["minimum"]}}}, {}, "validate", False),
            ({"transform": schema | {"on_error": "pass"}}, {}, "validate", False),
            ({"transform": {"expression": "a"}}, {}, "on_error", "fail"),
            ({"aggregate": TOTALS | {"on_error": "pass"}}, {}, "on_error", "pass"),
            ({"buffer": {"max_messages": 5, "every": "2s"}}, {}, "every", 2000),
        ):
            with self.subTest(step=step, options=options):
                self.route(step, **options)
                (resolved,) = (one for one in self.output()["steps"] if one["type"] in step)
                self.assertEqual(resolved["options"][name], value)

    def test_a_request_does_not_forward_failures_and_static_responds_with_its_text(self):
        self.route(RETRY, output={"request": {"to": {"static": "yes"}, "forward_to": TARGET}})
        self.drain("x")
        self.assertEqual((self.output()["options"]["on_error"], self.written()), ("fail", ["yes"]))


class Retries(Case):
    def test_the_last_attempt_makes_a_dead_letter_and_later_messages_keep_their_order(self):
        fault = {"random_panic": {"mode": "nack", "trigger_on_message": 2}}
        self.route({"retry": {"max_attempts": 1}}, fault, allow_fault_injection=True, batch_size=1, require=["ordered"])
        self.assertEqual(self.drain(*"abcd")["dead_lettered"], 1)
        self.assertEqual(self.written(), list("acd"))

    def test_the_log_names_the_setting_that_ends_the_retries(self):
        self.write("in.txt", "a\n")
        retry = {"retry": RETRY["retry"] | {"on_exhausted": "redeliver"}}
        self.route(retry, {"random_panic": {"mode": "nack"}}, allow_fault_injection=True)
        self.assertTrue(self.start("run", "r.json").wait_for("Retries exhausted.*set on_exhausted: fail"))


class Spellings(Case):
    def test_a_variable_that_is_never_read(self):
        self.route({"transform": "customer = sha256(customer); $root"})
        self.assertIn('set($root, "customer", …)', self.diagnostics(2))
        self.route({"transform": "n = 1; _ = number(a); map(items, (x, i) => n)"})
        self.assertEqual(self.diagnostics(), "")

    def test_tokens_of_other_tools(self):
        for text, code, advice in (
            ("${GROUP:billing}", 2, 'write "${GROUP:-" instead of "${GROUP:"'),
            ("${payload.id}", 2, "${payload:id}"),
            ("${! this.id }", 2, "${payload:id}"),
            ("${meta.k}", 2, "${metadata:k}"),
            ("${! uuid_v4() }", 2, "${gen:uuid4}"),
        ):
            self.route({"metadata": {"set": {"k": text}}})
            self.assertIn(advice, self.diagnostics(code))

    def test_meta_is_a_token_and_paths_take_indexes(self):
        template = "${meta:k} ${payload:a.b[1][0].c} ${payload:x[0]} ${payload:t.s}"
        steps = [{"aggregate": TOTALS}, {"metadata": {"set": {"k": "v"}}}, {"metadata": {"set": {"all": template}}}]
        self.route(*steps, {"transform": {"expression": "meta.all", "format": "text"}})
        self.drain(json.dumps({"id": 1, "a": {"b": [1.5, [{"c": "deep"}]]}, "x": ["element"], "x[0]": "member"}))
        self.assertEqual(self.written(), ["v deep member 1.5"])


if __name__ == "__main__":
    bridge.main()
