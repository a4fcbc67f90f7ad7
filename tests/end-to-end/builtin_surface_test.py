"""The names, defaults and hints of the built-in steps and endpoints, in both editions."""

import json

import bridge
import editions

SOURCE = {"file": {"path": "in.txt", "format": "raw"}}
TARGET = {"file": {"path": "out.txt", "format": "raw"}}
RETRY = {"retry": {"max_attempts": 3, "initial_interval": "1ms"}}
DLQ = {"dlq": {"endpoint": {"null": {}}}}
TOTALS = {"key": "${payload:id}", "into": "t", "fields": {"s": "sum(a.b[0])"}, "consistency": "single_writer"}


class Case(bridge.Case):
    def route(self, edition, *steps, output=TARGET, **options):
        route = {"input": SOURCE, "output": output | {"steps": steps}} | options
        self.write("r.json", json.dumps({"edition": edition, "routes": {"r": route}}))

    def diagnostics(self, code=0):
        done = self.bridge("check", "r.json")
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stderr

    def drain(self, *lines):
        self.write("in.txt", "".join(line + "\n" for line in lines))
        running = self.start("run", "r.json", "--drain")
        self.assertEqual(running.end(), 0, running.text)
        return running.ledgers()["r"]

    def written(self):
        return (self.folder / "out.txt").read_text().splitlines()


class Defaults(Case):
    def output(self):
        return editions.resolved(self, "r.json")["routes"]["r"]["output"]

    def test_steps(self):
        schema = {"schema": {"properties": {"n": {"minimum": 1}}}}
        for step, options, name, values in (
            (RETRY, {}, "on_exhausted", ["redeliver", "fail"]),
            (RETRY, {"max_deliveries": 2}, "on_exhausted", ["redeliver"] * 2),
            ({"dlq": {"endpoint": {"null": {}}}}, {}, "keep_order", [False] * 2),
            ({"dlq": {"endpoint": {"null": {}}}}, {"require": ["ordered"]}, "keep_order", [False, True]),
            ({"transform": schema}, {}, "validate", [False, True]),
            ({"transform": {"schema": {"type": "object", "required": ["minimum"]}}}, {}, "validate", [False] * 2),
            ({"transform": schema | {"on_error": "pass"}}, {}, "validate", [False] * 2),
            ({"transform": {"expression": "a", "on_error": "fail"}}, {}, "on_error", ["reject"] * 2),
            ({"aggregate": TOTALS | {"on_error": "pass"}}, {}, "on_error", ["skip"] * 2),
            ({"buffer": {"max_messages": 5, "every": "2s"}}, {}, "max_delay_ms", [2000] * 2),
        ):
            for edition, value in enumerate(values, 1):
                with self.subTest(step=step, edition=edition):
                    self.route(edition, step, **options)
                    (resolved,) = (one for one in self.output()["steps"] if one["type"] in step)
                    self.assertEqual(resolved["options"][name], value)

    def test_request_and_static_change_in_edition_2_but_not_by_an_upgrade(self):
        request = {"request": {"to": {"static": "yes"}, "forward_to": TARGET}}
        for edition, on_error, body in ((1, "forward", '"yes"'), (2, "fail", "yes")):
            self.setUp()
            self.route(edition, RETRY, output=request)
            if edition == 1:
                editions.upgrade(self, "r.json")
            self.drain("x")
            self.assertEqual((self.output()["options"]["on_error"], self.written()), (on_error, [body]))

    def test_metrics_is_refused(self):
        self.route(2, {"metrics": {}})
        self.assertIn("has no effect", self.diagnostics(2))


class Retries(Case):
    def test_the_last_attempt_makes_a_dead_letter_and_later_messages_keep_their_order(self):
        fault = {"random_panic": {"mode": "nack", "trigger_on_message": 2}}
        self.route(2, {"retry": {"max_attempts": 1}}, fault, allow_fault_injection=True, batch_size=1, require=["ordered"])
        self.assertEqual(self.drain(*"abcd")["dead_lettered"], 1)
        self.assertEqual(self.written(), list("acd"))

    def test_edition_1_names_the_missing_setting(self):
        self.write("in.txt", "a\n")
        self.route(1, RETRY, {"random_panic": {"mode": "nack"}}, allow_fault_injection=True)
        self.assertIn("retry.max_attempts: does not end the retries", self.diagnostics())
        self.assertTrue(self.start("run", "r.json").wait_for("Retries exhausted.*set on_exhausted: fail"))
        for steps, options in (([DLQ, RETRY], {}), ([RETRY], {"max_deliveries": 1}), ([{"retry": {}}], {})):
            self.route(1, *steps, **options)
            self.assertEqual(self.diagnostics(), "")


class Spellings(Case):
    def test_a_variable_that_is_never_read(self):
        for edition, code in ((1, 0), (2, 2)):
            self.route(edition, {"transform": "customer = sha256(customer); $root"})
            self.assertIn('set($root, "customer", …)', self.diagnostics(code))
            self.route(edition, {"transform": "n = 1; _ = number(a); map(items, (x, i) => n)"})
            self.assertEqual(self.diagnostics(), "")

    def test_tokens_of_other_tools(self):
        for text, code, advice in (
            ("${GROUP:billing}", 0, "${GROUP:-…}"),
            ("${payload.id}", 2, "${payload:id}"),
            ("${! this.id }", 2, "${payload:id}"),
            ("${meta.k}", 2, "${metadata:k}"),
            ("${! uuid_v4() }", 2, "${expr:EXPRESSION}"),
        ):
            self.route(1, {"metadata": {"set": {"k": text}}})
            self.assertIn(advice, self.diagnostics(code))

    def test_meta_is_a_token_from_edition_2_and_indexes_work_in_both(self):
        template = "${meta:k} ${payload:a.b[1][0].c} ${payload:x[0]} ${payload:t.s}"
        steps = [{"aggregate": TOTALS}, {"metadata": {"set": {"k": "v"}}}, {"metadata": {"set": {"all": template}}}]
        for edition, meta in ((1, "${meta:k}"), (2, "v")):
            self.setUp()
            self.route(edition, *steps, {"transform": {"expression": "meta.all", "format": "text"}})
            self.drain(json.dumps({"id": 1, "a": {"b": [1.5, [{"c": "deep"}]]}, "x": ["element"], "x[0]": "member"}))
            self.assertEqual(self.written(), [f"{meta} deep member 1.5"])


if __name__ == "__main__":
    bridge.main()
