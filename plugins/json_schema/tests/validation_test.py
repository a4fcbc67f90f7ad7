"""Schema validation: `validate` in transform, and the json_schema step."""

import json
import pathlib

import bridge
from middleware_case import Case

SUITE = pathlib.Path("/usr/share/json-schema-test-suite/tests")
MINIMUM = {"properties": {"qty": {"type": "integer", "minimum": 0}}}


class Validation(Case):
    def test_check_lists_the_keywords_that_are_not_enforced(self):
        schema = {"title": "t", "properties": {"qty": {"minimum": 0}, "maximum": {"items": {"pattern": "a", "default": {"const": 1}}}}}
        self.write("schema.json", json.dumps(schema))
        for option in ({"schema": schema}, {"schema_file": "schema.json"}):
            self.assertIn(
                f"transform.{next(iter(option))}: these keywords are not enforced: minimum, pattern. "
                "Messages that violate them are delivered; set validate: true to enforce them\n",
                self.check({"transform": option | {"validate": False}}),
            )
            self.assertNotIn("enforced", self.check({"transform": option}))
        self.assertNotIn("enforced", self.check({"transform": {"schema": {"type": "object", "additionalProperties": True}}}))
        self.assertIn("not enforced: format. ", self.check({"transform": {"schema": {"format": "date", "minimum": 1}, "validate": True}}))

    def test_transform_enforces_the_schema_after_coercion(self):
        rows, valid = ["qty", "3", "-5", "0"], ['{"qty":3}', '{"qty":0}']
        for side in ("input", "output"):
            with self.subTest(side):
                transform = {"schema": MINIMUM}
                self.assertEqual(self.drain(rows, {"transform": transform}, side=side, source="csv"), valid)
                self.assertEqual(len(self.errors), 1)
                expected = "json_schema: failed at $.qty: expected number greater than or equal to 0"
                self.assertTrue(bridge.without_step(self.errors[0]).endswith(expected), self.errors)
                self.assertEqual(self.drain(rows, {"transform": transform | {"on_error": "drop"}}, side=side, source="csv"), valid)
                self.assertEqual((self.ledger["discarded"], self.ledger["dead_lettered"]), (1, 0))

    def test_with_validate_off_the_message_is_delivered_with_a_warning(self):
        self.assertEqual(self.drain(['{"qty":-5}'], {"transform": {"schema": MINIMUM, "validate": False}}), ['{"qty":-5}'])
        self.assertEqual(self.log.count("not enforced: minimum"), 1, self.log)

    def test_validate_agrees_with_the_extensions_of_transform(self):
        content = {
            "type": "string",
            "nullable": True,
            "contentMediaType": "application/json",
            "contentSchema": MINIMUM | {"type": "object"},
        }
        schema = {"properties": {"o": content, "n": {"type": "integer", "nullable": True}, "no": False, "l": {"items": [{"const": 1}]}}}
        lines = [r'{"o":"{\"qty\":\"1\"}"}', r'{"o":"{\"qty\":-1}"}', '{"o":null,"n":null,"l":[1,2]}', '{"no":1}', '{"l":[2]}']
        self.assertEqual(self.drain(lines, {"transform": {"schema": schema, "validate": True}}), ['{"o":{"qty":1}}', lines[2]])

    def test_values_that_the_library_alone_gets_wrong_and_later_drafts(self):
        cases = [
            ({"multipleOf": 0.01}, ["19.99", "1e300", '"0.001"'], ["19.999"]),
            ({"multipleOf": 2}, ["4.0", "-8", "0"], ["4.5", "9007199254740993"]),
            ({"type": "integer", "minimum": 0}, ["1.0", "18446744073709551615"], ["1.5", "-1"]),
            ({"maxLength": 2}, ['"éé"'], [r'"a\u0000bc"']),
            ({"pattern": "^(a+)+$"}, [json.dumps("a" * 200_000)], [json.dumps("a" * 200_000 + "b")]),
            ({"pattern": r"^\u00e9"}, ['"é"'], ['"e"']),
            ({"uniqueItems": True}, [json.dumps(list(range(50_000))), '[1,"1",-1]'], ["[10,1e1]", '[{"a":1,"b":2},{"b":2,"a":1}]']),
            ({"format": "date"}, ["{}", '"x"'], []),
            ({"prefixItems": [{"type": "string"}], "items": {"type": "null"}}, ['["a",null]'], ["[null]", '["a","b"]']),
            ({"dependentRequired": {"a": ["b"]}, "dependentSchemas": {"c": False}}, ['{"a":1,"b":1}'], ['{"a":1}', '{"c":1}']),
            ({"$ref": "#/$defs/n", "maximum": 5, "$defs": {"n": {"minimum": 1}}}, ["3"], ["0", "6"]),
        ]
        self.assert_verdicts(cases)

    def assert_verdicts(self, cases):
        """Runs one route for each (schema, valid lines, invalid lines)."""
        routes = {}
        for n, (schema, valid, invalid) in enumerate(cases):
            self.write(f"r{n}.json", json.dumps(schema))
            self.write(f"r{n}.in", "".join(line + "\n" for line in invalid + valid))
            routes[f"r{n}"] = self.route({"json_schema": {"schema_file": f"r{n}.json", "on_error": "drop"}}, name=f"r{n}")
        self.routes(routes)
        done = self.bridge("run", "r.yaml", "--drain")
        self.assert_ended(done)
        for n, (schema, valid, _) in enumerate(cases):
            with self.subTest(schema):
                self.assertEqual(self.delivered(f"r{n}"), valid)

    def test_the_json_schema_test_suite(self):
        for draft in (4, 6, 7):
            cases = []
            for path in sorted((SUITE / f"draft{draft}").glob("*.json")):
                for group in json.loads(path.read_text()):
                    schema, text = group["schema"], json.dumps(group["schema"])
                    if path.stem == "refRemote" or '"$ref": "http:' in text or '"$ref": "node"' in text:
                        continue  # other documents are refused
                    if isinstance(schema, dict):
                        schema["$schema"] = f"http://json-schema.org/draft-0{draft}/schema#"
                    lines = {ok: [json.dumps(one["data"]) for one in group["tests"] if one["valid"] == ok] for ok in (True, False)}
                    cases.append((schema, lines[True], lines[False]))
            self.assertGreater(len(cases), 70, "install the package json-schema-test-suite")
            self.setUp()
            self.assert_verdicts(cases)

    def test_the_reason_names_the_field(self):
        schema = {
            "$defs": {"row": {"properties": {"id": {"anyOf": [{"type": "null"}, {"type": "integer"}]}}, "required": ["id"]}},
            "properties": {"rows": {"items": {"$ref": "#/$defs/row"}}},
            "additionalProperties": False,
        }
        self.drain(['{"rows":[{"id":1},{"id":"x"}]}', '{"rows":[{}]}', '{"extra":1}', "{secret"], {"json_schema": {"schema": schema}})
        self.assertCountEqual(
            [bridge.without_step(error).split("json_schema: ")[1] for error in self.errors],
            [
                "failed at $.rows[1].id: the value matches none of the schemas in anyOf",
                "failed at $.rows[0]: missing required property 'id'",
                "failed at $.extra: the schema allows no value here",
                "the payload is not valid JSON: it has a syntax error at byte 1",
            ],
        )

    def test_the_first_of_many_wrong_members_is_named(self):
        schema = {"properties": {"order": {"properties": {"rows": {"items": {"additionalProperties": {"type": "integer"}}}}}}}
        rows = [{"id": 1}] + [{"id": "x"}] * 7000
        self.drain([json.dumps({"order": {"rows": rows}})], {"json_schema": {"schema": schema}})
        self.assertIn("failed at $.order.rows[1].id: expected an integer, found a string", self.errors[0])

    def test_the_reason_names_what_was_expected_and_what_was_found(self):
        cases = {
            "a": ({"type": "string", "enum": ["x"]}, 1, "expected a string, found a number"),
            "b": ({"type": ["null", "object"]}, [], "expected an object or null, found an array"),
            "c": ({"type": "integer"}, 1.5, "expected an integer, found a number with a fraction"),
            "d": ({"type": "integer"}, "1", "expected an integer, found a string"),
            "e": ({"enum": ["eu", 2]}, "secret", 'expected one of ["eu",2]'),
            "f": ({"const": True}, 1, "expected true"),
            "g": ({"oneOf": [{"type": "null"}, {"type": "array"}]}, 1, "the value matches none of the schemas in oneOf"),
            "h": ({"oneOf": [{"type": "number"}, {"minimum": 0}]}, 1, "the value matches more than one of the schemas in oneOf"),
            "i": ({"not": {"type": "null"}}, None, "the value matches the schema in 'not'"),
            "j": ({"contains": {"const": 1}}, [2], "no element matches the schema in 'contains'"),
        }
        schema = {"properties": {name: case[0] for name, case in cases.items()}}
        self.drain([json.dumps({name: case[1]}) for name, case in cases.items()], {"json_schema": {"schema": schema}})
        self.assertCountEqual([bridge.without_step(error).split("json_schema: ")[1] for error in self.errors],
                              [f"failed at $.{name}: {case[2]}" for name, case in cases.items()])

    def test_work_and_depth_are_bounded(self):
        twice = {"items": {"allOf": [{"$ref": "#"}, {"$ref": "#"}]}}
        deep = {"items": {"allOf": [{"allOf": [{"allOf": [{"allOf": [{"$ref": "#"}]}]}]}]}}
        for schema, line, reason in (
            (twice, "[" * 60 + "]" * 60, "needs too many steps"),
            (deep, "[" * 128 + "]" * 128, "is nested too deeply"),
            (deep, "[" * 100_000, "is nested deeper than 1000 levels"),
            (deep, "[" + "0," * 1_000_001 + "0]", "has more than 1000000 values"),
        ):
            with self.subTest(reason):
                self.assertEqual(self.drain([line, "[[]]"], {"json_schema": {"schema": schema}}), ["[[]]"])
                self.assertIn(reason, self.errors[0])

    def test_references_that_multiply_the_work_on_a_large_member_are_bounded(self):
        for keyword, depth, element, rows, reason in (
            ("allOf", 12, "integer", 16_000, "needs too many steps"),
            ("anyOf", 9, "string", 50, "too large to locate"),
        ):
            with self.subTest(keyword):
                levels = {str(level): {keyword: [{"$ref": f"#/$defs/{level + 1}"}] * 2} for level in range(depth)}
                levels[str(depth)] = {"properties": {"rows": {"prefixItems": [{"type": element}] * 50}}}
                schema = {"$defs": levels, "$ref": "#/$defs/0"}
                self.assertEqual(self.drain([json.dumps({"rows": [0] * rows})], {"json_schema": {"schema": schema}}), [])
                self.assertIn(reason, self.errors[0])

    def test_check_refuses_what_cannot_be_enforced(self):
        for schema, reason in (
            ({"$ref": "other.json#/a"}, "#/$ref: refers to another document, which is never fetched"),
            ({"$ref": "#/$defs/none"}, "#/$ref: must be a JSON pointer to a part of this schema"),
            ({"allOf": [{"$ref": "#"}]}, "#: its $ref leads into a cycle"),
            ({"items": {"$id": "inner", "$ref": "#"}}, "#/items/$ref: is inside a nested $id"),
            ({"items": {"unevaluatedProperties": False}}, "#/items/unevaluatedProperties: this keyword is not supported"),
            ({"pattern": "(?=a)"}, "#/pattern: is not a valid RE2 pattern"),
            ({"multipleOf": 0}, "#/multipleOf: must be a number greater than 0"),
            ({"minimum": "1"}, "#/minimum: must be a number"),
            ({"$schema": "draft-03"}, "#/$schema: must name draft 4"),
        ):
            with self.subTest(schema):
                said = self.check({"transform": {"schema": schema, "validate": True}}, code=2)
                self.assertIn("r.input.steps[0].transform.schema: " + reason, said)
        self.assertIn("validate: needs schema or schema_file", self.check({"transform": {"validate": True}}, code=2))
        transform = {"schema": MINIMUM, "validate": True, "on_error": "pass"}
        self.assertIn("validate: cannot be combined with on_error: pass", self.check({"transform": transform}, code=2))
        self.assertEqual(self.check({"transform": {"schema_file": "none.json", "validate": True}}, code=2).count("none.json"), 1)


if __name__ == "__main__":
    bridge.main()
