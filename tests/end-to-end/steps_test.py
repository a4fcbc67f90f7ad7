"""`steps` on routes and endpoints, and the diagnostics for steps in the wrong order and for the names of other tools."""
import json

import bridge
import jsonschema
from steps_case import DLQ, SOURCE, TARGET, StepsCase, route

TOTAL = {"transform": {"expression": "merge($root, {total: price * qty})"}}
LARGE = {"filter": "total > 100"}
RETRY = {"retry": {"max_attempts": 2, "initial_interval": "1ms"}}


def transform(expression):
    return {"transform": {"expression": expression}}


def digits(*numbers):
    """Steps that each append one digit to `n`."""
    return [transform(f"{{n: n * 10 + {number}}}") for number in numbers]


class Order(StepsCase):
    def test_steps_run_from_top_to_bottom_in_every_place(self):
        steps = {"steps": [TOTAL, LARGE]}
        for document in (route(**steps), route(input=SOURCE | steps), route(output=steps | TARGET), {"routes": {"steps": route(**steps)}},
                         route(output={"fanout": [TARGET | steps]}), route(isolate=True, **steps)):
            with self.subTest(document):
                rows = self.drain(document, '{"price":60,"qty":2}\n{"price":1,"qty":2}\n')
                self.assertEqual(rows, [{"price": 60, "qty": 2, "total": 120}])

    def test_all_lists_join_from_the_source_to_the_destination(self):
        document = route(endpoints={"a": SOURCE | {"steps": digits(1, 2)}, "b": TARGET | {"steps": digits(9, 0)}},
                         input={"ref": "a", "steps": digits(3, 4)}, steps=[*digits(5), RETRY, *digits(6)],
                         output={"ref": "b", "steps": digits(7, 8)})
        self.assertEqual(self.drain(document), [{"n": 1234567890}])

    def test_a_route_takes_steps_for_inputs_and_for_outputs(self):
        steps = [{"split": {}}, {"deduplication": {"store": "seen", "ttl": "10m", "key": "${payload:n}"}}, *digits(1), DLQ, RETRY,
                 {"buffer": {"max_messages": 2, "every": "0s"}}]
        document = route(steps=steps, output={"file": TARGET["file"] | {"max_message_bytes": 10}})
        self.assertEqual(self.drain(document, '[{"n":1},{"n":1},{"n":99999}]\n'), [{"n": 11}])
        self.assertEqual(self.rows("dead"), [{"n": 999991}])

    def test_validation_follows_its_transform(self):
        step = {"transform": {"validate": True, "schema": {"properties": {"n": {"type": "integer", "minimum": 2}}}}}
        self.assertEqual(self.drain(route(steps=[step, *digits(1)]), '{"n":"1"}\n{"n":"2"}\n'), [{"n": 21}])

    def test_a_replay_applies_each_step_once(self):
        for before in ([], [RETRY]):
            with self.subTest(before):
                steps = [*digits(1), *before, *digits(2)]
                self.assertEqual(self.drain(route(steps=[*steps, transform("n + absent")])), [])
                self.command("dlq replay", route(steps=[*steps, *digits(3)]))
                self.assertEqual(self.rows(), [{"n": 123}])

    def test_state_survives_moving_steps_between_the_input_and_the_route(self):
        self.write("stock", "1\n2\n3\n4\n")
        stock = {"path": "stock", "format": "lines", "group": "g"}
        steps = [{"lookup": {"from": {"reader": {"file": stock}}, "into": "item"}},
                 {"aggregate": {"store": "sums", "key": "${payload:n}", "into": "sum", "expression": "(state ?? 0) + item"}},
                 {"transform": {"validate": True, "schema": {"type": "object"}}}]
        forms = (route(input=SOURCE | {"steps": steps}), route(steps=steps), route(input=SOURCE | {"steps": steps[:1]}, steps=steps[1:]))
        self.assertEqual([(row["item"], row["sum"]) for form in forms for row in self.drain(form)], [(1, 1), (2, 3), (3, 6)])

    def test_variables_override_and_define_steps(self):
        self.write(".env", "MQB__STEPS__0__TRANSFORM__EXPRESSION='{n: 7}'\n")
        self.assertEqual(self.drain(route(steps=digits(1, 2))), [{"n": 72}])
        self.assertEqual(self.drain(route()), [{"n": 7}])

    def test_a_reload_applies_changed_steps(self):
        source = {"file": SOURCE["file"] | {"resume": True}}
        self.write("in", '{"n":0}\n')
        self.write("out", "")
        self.write("r.yaml", json.dumps(route(input=source, steps=digits(1, 2))))
        self.start("run", "r.yaml")
        self.until(self.rows)
        self.write("r.yaml", json.dumps(route(input=source, steps=digits(2, 1))))
        self.assertEqual(self.bridge("reload").returncode, 0)
        with (self.folder / "in").open("a") as file:
            file.write('{"n":0}\n')
        self.until(lambda: len(self.rows()) == 2)
        self.assertEqual(self.rows(), [{"n": 12}, {"n": 21}])

    def test_mocks_are_named_as_the_steps_are_written(self):
        case = {"name": "t", "input": [{"payload": {"n": 0}}], "mocks": {"output": [{"fail": "retryable"}]},
                "expect": {"sent": {"steps[1].dlq.endpoint": [{"payload": {"n": 1}}]}}}
        self.command("test", route(steps=[*digits(1), DLQ, RETRY], tests=[case]))


class Diagnostics(StepsCase):
    def test_a_misplaced_step_gets_one_error(self):
        for document, text in (
            (route(steps=[{"retry": {}}, {"split": {}}]), 'steps[1].split: "split" works on the input; move it above "retry"'),
            (route(steps=[{"compression": {}}]), "decompresses on an input and compresses on an output; move it"),
            (route(steps=[{"encryption": {}}]), "decrypts on an input and encrypts on an output; move it"),
            (route(input=SOURCE | {"steps": [RETRY, LARGE]}), 'input.steps[0].retry: "retry" cannot be used on an input'),
            (route(output={"steps": [LARGE]}), 'use "steps" beside the type of an endpoint'),
            (route(steps=LARGE), "steps: must be a list"),
            ("input: {static: x}\nsteps:\n  - filter: a\n  - retry\noutput: null\n", "r.yaml:4:5: steps[1]: a type is a key"),
        ):
            with self.subTest(text):
                (line,) = [line for line in self.diagnostics(document, 2).splitlines() if line.startswith("r.yaml")]
                self.assertIn(text, line)

    def test_a_dlq_below_a_retry_warns(self):
        self.assertIn("move dlq above retry", self.diagnostics(route(steps=[RETRY, DLQ])))
        self.assertEqual(self.diagnostics(route(steps=[DLQ, RETRY])), "")

    def test_the_json_schema_knows_steps(self):
        validator = jsonschema.Draft202012Validator(json.loads(self.bridge("schema").stdout))
        validator.validate(route(input=SOURCE | {"steps": [LARGE]}, steps=[{"split": {}}, DLQ], output=TARGET | {"steps": [RETRY]}))
        for document in (route(steps=[{"filtre": "a"}]), route(steps=[{"compression": {}}]), route(input=SOURCE | {"steps": [RETRY]}),
                         route(input={"steps": []})):
            self.assertFalse(validator.is_valid(document), document)

    def test_a_filter_reads_a_field_that_a_later_step_creates(self):
        for creator in (TOTAL, {"transform": {"mapping": {"total": "price"}}}, transform("t = price; {total: t}"),
                        {"transform": 'set($root, "total", price)'}, transform('rename($root, "sum", "total")'),
                        {"lookup": {"from": {"static": "1"}, "into": "total"}}):
            with self.subTest(creator):
                self.assertRegex(self.diagnostics(route(input=SOURCE | {"steps": [LARGE, creator]})),
                                 r'\[0\].filter: reads the field "total", which input.steps\[1\].\w+ creates later')
                self.assertIn("creates later. The order is filter -> ", self.diagnostics(route(steps=[LARGE, creator])))

    def test_this_is_not_the_message(self):
        for step in ({"filter": "this.total > 100"}, transform("{a: this.total}")):
            line, *_ = self.diagnostics(route(input=SOURCE | {"steps": [step]}), 2).splitlines()
            self.assertIn('"this" is not defined; write $root', line)
        self.assertIn('"this" is not', self.diagnostics(route(output={"file": {"path": "out/${expr:this.name}.txt"}}), 2))
        self.assertEqual(self.diagnostics(route(steps=[{"filter": "$root.this.total > 100"}])), "")

    def test_fields_that_messages_may_have_do_not_warn(self):
        for steps in ([TOTAL, LARGE, TOTAL], [LARGE, transform("{total: round(total)}")], [{"filter": "total == null"}, TOTAL],
                      [LARGE, transform("merge($root, {total: 0, b: a})")], [LARGE, {"transform": {"mapping": {"total": "$.total"}}}],
                      [transform('omit($root, "total.a", "b")'), LARGE], [transform('pick($root, "*")'), LARGE],
                      [transform("{[name]: 1}"), LARGE], [transform('set({a: b}, name, 1)'), LARGE],
                      [transform("merge({a: b}, $root)"), LARGE], [transform("{a: b}"), {"split": {"path": "a"}}, LARGE]):
            with self.subTest(steps):
                self.assertEqual(self.diagnostics(route(steps=steps)), "")

    def test_a_filter_reads_a_field_that_an_expression_removed(self):
        for expression in ("{a: total}", 'omit($root, "total")', 'pick($root, "a")', 'rename($root, "total", "sum")'):
            self.assertIn("the expression of steps[0].transform has already removed",
                          self.diagnostics(route(steps=[transform(expression), LARGE])))

    def test_an_association_within_one_broker_is_no_cycle(self):
        server = {"url": "nats://127.0.0.1", "stream": "s"}
        for key, is_cycle in (("mqb.src.association_to", False), ("subject", True)):
            document = route(input={"nats": server | {"subject": "replies.*", "group": "g"}},
                             output={"nats": server | {"subject": f"${{metadata:{key}}}"}})
            self.assertEqual("feeds its own input" in self.diagnostics(document), is_cycle)


class OtherTools(StepsCase):
    def test_a_comment_that_cuts_an_expression(self):
        start = "output: null\ninput:\n  static: x\n  steps:\n    "
        for rest in ("- filter: some(items, #.n > 2)", "- filter: tag == 'a #1'", "- transform:\n        expression: map(a, # + 1)",
                     "[filter: some(items, #.n > 2)]"):
            with self.subTest(rest):
                self.assertIn('" #" starts a YAML comment', self.diagnostics(start + rest + "\n", 2))
        self.assertEqual(self.diagnostics(start + "- filter: len(a) > 2 # a comment\n"), "")

    def test_types_and_keys_name_their_equivalent(self):
        for document, text in (
            (route(input={"http_server": {}}), "did you mean http?"),
            (route(input={"nats_jetstream": {}}), "did you mean nats?"),
            (route(output={"sql_insert": {}}), '"sqlx"?'),
            (route(input=SOURCE | {"steps": [{"bloblang": "a"}]}), 'use "transform"'),
            (route(pipeline={"processors": []}), 'did you mean "steps"?'),
            (route(input=SOURCE | {"processors": []}), 'did you mean "steps"?'),
            ({"sources": {"a": {"type": "stdin"}}}, 'did you mean "input"?'),
            (route(input={"kafka": {"url": "127.0.0.1", "consumer_group": "g"}}), 'did you mean "group"?'),
        ):
            with self.subTest(document):
                self.assertIn(text, self.diagnostics(document, 2))
        self.assertEqual(self.diagnostics({"routes": {"pipeline": route()}}), "")

    def test_commands_name_their_equivalent(self):
        for words, text in (("lint r.yaml", '"check"'), ("list", '"plugins"'), ("run -c r.yaml", "mqbridge run FILE"),
                            ("-c r.yaml", "mqbridge run FILE"), ("check --config=r.yaml", "mqbridge check FILE"), ("dlq rm", '"purge"')):
            with self.subTest(words):
                done = self.bridge(*words.split())
                self.assertEqual(done.returncode, 2)
                self.assertIn(text, done.stderr)

    def test_a_new_route_explains_a_built_in_endpoint(self):
        done = self.bridge("new", "route", "load", "-", "--to", "switch")
        self.assertEqual(done.returncode, 2)
        self.assertIn('"switch" is built in', done.stderr)

    def test_a_new_route_is_short(self):
        text = self.bridge("new", "route", "load", "-", "--from", "nats", "--to", "postgres").stdout
        self.assertLess(text.count("\n"), 45, text)
        self.assertNotIn("no effect", text)
        self.assertIn('\n        table: orders', text)
        self.assertEqual(self.diagnostics(text), "")
        self.command("test", text.replace("# steps:", "steps:").replace("#   - filter", "  - filter"))


class KeysInTheSchema(StepsCase):
    def test_a_step_has_one_type_and_any_of_the_keys(self):
        validator = jsonschema.Draft202012Validator(json.loads(self.bridge("schema").stdout))
        steps = (TOTAL | {"name": "a", "when": "b", "on_error": "pass"}, {"name": "a"}, TOTAL | LARGE)
        self.assertEqual([validator.is_valid({"routes": {"r": route(steps=[step])}}) for step in steps], [True, False, False])


if __name__ == "__main__":
    bridge.main()
