"""What filter, transform and templates do with misspelt field names, empty cells and values in JSON templates."""

import json

import bridge
from middleware_case import Case

JSON_TYPE = {"content-type": "application/json"}


class Fields(Case):
    def test_transform_lists_the_spellings_of_a_boolean(self):
        schema = {"properties": {"paid": {"type": "boolean"}}}
        got = self.drain(["id,paid", "1,TRUE", "2,true"], {"transform": {"schema": schema}}, source="csv")
        self.assertEqual(got, ['{"id":"2","paid":true}'])
        self.assertIn(
            "$.paid [coercion]: cannot convert this string to boolean; the accepted spellings are true, false, 1 and 0", self.errors[0]
        )

    def test_a_name_in_another_case_is_logged_once(self):
        rows = ["id,Qty"] + [f"{n},5" for n in range(3000)]
        for middleware, first in (
            ({"filter": "qty > 1"}, None),
            ({"transform": {"schema": {"properties": {"qty": {"type": "integer"}}}}}, '{"id":"0","Qty":"5"}'),
            ({"transform": {"schema": {"required": ["qty"]}, "on_error": "drop"}}, None),
            ({"transform": {"mapping": {"id": "id", "n": "qty"}}}, '{"id":"0"}'),
            ({"transform": {"expression": "{n: qty}"}}, '{"n":null}'),
        ):
            for side in ("input", "output"):
                with self.subTest(middleware=middleware, side=side):
                    got = self.drain(rows, middleware, side=side, source="csv")
                    self.assertEqual((got[:1], len(got)), ([first], 3000) if first else ([], 0))
                    self.assertEqual(self.log.count("the field `qty` is missing, and the message has `Qty`"), 1, self.log)

    def test_nested_and_non_ascii_names(self):
        schema = {"properties": {"rows": {"items": {"properties": {"größe": {"type": "integer"}}}}}}
        self.drain([r'{"rows":[{"GR\u00d6\u00dfe":"1"}]}'], {"transform": {"schema": schema}})
        self.assertIn("the field `rows[0].größe` is missing, and the message has `rows[0].GRÖße`", self.log)

    def test_no_warning_if_the_field_is_present_or_simply_missing(self):
        self.assertEqual(self.drain(['{"qty":2,"Qty":0}', '{"n":1}'], {"filter": "qty > 1"}), ['{"qty":2,"Qty":0}'])
        self.assertNotIn("is missing", self.log)

    def test_an_empty_cell_names_the_options_that_accept_it(self):
        transform = {"schema": {"properties": {"qty": {"type": "integer"}}}}
        self.assertEqual(self.drain(["id,qty", "1,"], {"transform": transform}, source="csv"), [])
        self.assertIn("the value is empty; to read it as null, set coerce_empty_as_null: true and add nullable: true", self.errors[0])
        transform = {"schema": {"properties": {"qty": {"type": "integer", "nullable": True}}}, "coerce_empty_as_null": True}
        self.assertEqual(self.drain(["id,qty", "1,"], {"transform": transform}, source="csv"), ['{"id":"1","qty":null}'])


class Templates(Case):
    def ask(self, static):
        request = {"to": {"static": static}, "forward_to": {"file": {"path": "r.out", "format": "lines"}}}
        self.routes({"r": {"input": {"file": {"path": "r.in", "format": "lines"}}, "output": {"request": request}}})

    def test_a_token_outside_quotes_is_one_json_value(self):
        values = [("n/a", "n/a"), (None, None), ("5", 5), (1.5, 1.5), ("", ""), ('1, "x": 2', '1, "x": 2'), ({"a": [1]}, {"a": [1]})]
        self.write("r.in", '{"name":"nut"}\n' + "".join(json.dumps({"name": 'a"b', "qty": given}) + "\n" for given, _ in values))
        self.ask({"body": '{"name": "${payload:name}", "qty": ${payload:qty}}', "metadata": JSON_TYPE})
        self.assertEqual(self.bridge("run", "r.yaml", "--drain").returncode, 0)
        expected = [{"name": "nut", "qty": None}] + [{"name": 'a"b', "qty": value} for _, value in values]
        self.assertEqual([json.loads(line) for line in self.delivered()], expected)

    def test_a_json_body_escapes_its_values_without_a_content_type(self):
        name = 'a", "admin": "yes'
        self.write("r.in", json.dumps({"name": name}) + "\n")
        self.ask('{"name": "${payload:name}"}')
        self.assertEqual(self.bridge("run", "r.yaml", "--drain").returncode, 0)
        self.assertEqual([json.loads(line) for line in self.delivered()], [{"name": name}])

    def test_the_json_body_of_an_input_escapes_its_values_too(self):
        source = {"static": {"body": '{"text": "${expr:toJson({a: 1})}"}', "count": 1}}
        self.routes({"r": {"input": source, "output": {"file": {"path": "r.out", "format": "lines"}}}})
        self.assertEqual(self.bridge("run", "r.yaml", "--drain").returncode, 0)
        self.assertEqual([json.loads(line) for line in self.delivered()], [{"text": '{"a":1}'}])

    def test_check_refuses_a_body_that_could_be_json_or_text(self):
        body = "[${payload:name}]"
        for static, is_refused in (
            (body, True),
            ({"body": body, "metadata": JSON_TYPE}, False),
            ({"body": body, "metadata": {"Content-Type": "text/plain"}}, False),
            ("[${gen:counter}]", False),
            ("[info] ${payload:name}", False),
        ):
            with self.subTest(static):
                self.ask(static)
                done = self.bridge("check", "r.yaml")
                self.assertEqual((done.returncode, "could be JSON or text" in done.stderr), (2 * is_refused, is_refused), done.stderr)


if __name__ == "__main__":
    bridge.main()
