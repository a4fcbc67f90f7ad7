"""A step that reads a field that no message has says so."""

import bridge
from message_case import Case

ORDER = ('{"total":150,"card":{"cvv":"1"}}', {"region": "eu"})
FILE = {"file": {"path": "out.jsonl", "format": "envelope"}}


class AbsentFields(Case):
    def assert_one_warning(self, pattern):
        self.assertRegex(self.log, pattern)
        self.assertEqual(self.log.count("was absent"), 1, self.log)

    def test_one_warning_names_the_field_and_strict_fails(self):
        for condition, pattern in (
            ("totl > 100", "field `totl` .*did you mean `total`"),
            ("root.total > 100", "field `root.total` .*without `root.`"),
            ("total > 1 and card.cv == '1'", "did you mean `card.cvv`"),
            ("meta.regoin == 'eu'", "metadata key `regoin` .*did you mean `region`"),
            ("total == Ada", "field `Ada` .*put strings in quotes"),
            ("amount > 100", "field `amount` was absent from all (2|100) messages so far;"),
        ):
            for count in (2, 2000):
                with self.subTest(condition=condition, count=count):
                    self.assertEqual(self.drain([ORDER] * count, {"filter": condition}, strict=True, code=3), [])
                    self.assert_one_warning(pattern)

    def test_the_warning_comes_while_the_route_runs(self):
        steps = [{"limiter": {"messages_per_second": 100}}, {"filter": "totl > 100"}]
        self.route(input={"static": ORDER[0], "steps": steps}, batch_size=10)
        running = self.start("run", "r.json")
        self.assertTrue(running.wait_for("`totl` was absent"), running.text)
        self.assertIsNone(running.process.poll())

    def test_workers_nested_outputs_and_switches_report_once(self):
        filtered = FILE | {"steps": [{"filter": "totl > 100"}, {"transform": "$root"}]}
        for options in (
            {"output": filtered, "concurrency": 4, "batch_size": 1},
            {"output": filtered, "isolate": True},
            {"output": {"fanout": [filtered, {"null": {}}]}},
            {"output": {"switch": {"when": [{"if": "totl > 100", "to": FILE}], "default": {"null": {}}}}},
            {"output": {"switch": {"metadata_key": "Region", "cases": {"eu": FILE}, "default": {"null": {}}}}},
        ):
            with self.subTest(options):
                self.drain([ORDER] * 8, strict=True, code=0 if "switch" in options["output"] else 3, **options)
                self.assert_one_warning("all 8 messages .*did you mean")

    def test_transform_warns_and_strict_passes(self):
        for options, pattern in (
            ('omit($root, "card.cvc")', "did you mean `card.cvv`"),
            ("{n: root.total}", "without `root.`"),
            ({"metadata": {"origin": "shop"}}, "field `shop`"),
        ):
            with self.subTest(options):
                self.drain([ORDER], {"transform": options}, strict=True)
                self.assert_one_warning(pattern)

    def test_a_mistyped_field_of_an_element_is_reported(self):
        order = '{"items":[{"qty":1,"price":{"net":2}}]}'
        for condition, meant in (("some(items, #.qyt > 0)", "qty"), ("all(items, x => x.price.nett > 0)", "price.net")):
            self.drain([order], {"filter": condition})
            self.assert_one_warning(rf"did you mean `items\[0\].{meant}`")

    def test_a_comparison_of_the_wrong_types_fails(self):
        row = '{"v":1,"ok":"true","a":"2026-01-01T10:00:00Z","b":"2026-01-01T10:00:00.5Z"}'
        for condition, conversion in (("ok == true", "bool"), ("v == '1'", "number"), ("d(a) == a", "parseDate")):
            self.assertEqual(self.drain([row] * 2, {"filter": condition}), [])
            self.assertIn(f"with {conversion}(x)", self.log)
        self.assertEqual(len(self.drain([row], {"filter": "a < b"})), 1)
        self.drain([row], {"filter": "v == 'none' or ok == null or a < a or b > '2027-01-01T00:00:00Z'"})
        self.assertNotIn("convert", self.log)

    def test_optional_and_rare_fields_are_no_error(self):
        for condition in ("(amount ?? 0) > 1", "user != null and user.age > 1", "rare > 1"):
            self.drain([ORDER] * 50 + ['{"rare":null}'], {"filter": condition}, strict=True)
            self.assertNotIn("absent", self.log)
        self.assertEqual(len(self.drain([ORDER] * 11_000 + ['{"rare":2}'], {"filter": "rare > 1"}, strict=True)), 1)


if __name__ == "__main__":
    bridge.main()
