"""The types of a message through steps, dead letters and channels, and the warnings of `check` about inference."""

import json

import bridge

DAY, PRICE, MIXED = "date as days", "decimal(38,10)", "unknown as mixed"
LINE = {"sku": "string", "qty": "int16"}
HOME = {"zip": "int32", "since": DAY}
TYPES = {"id": "uint64", "price": PRICE, "ratio": "double", "day": DAY, "name": "string"}
TYPES |= {"home": HOME, "lines": [LINE], "tags": {"*": "float"}}
ROW = (
    '{"id":18446744073709551615,"price":1234567890123456789012345678.0123456780,"ratio":-0.0,"day":19000,"name":"7",'
    '"home":{"zip":1,"since":2},"lines":[{"sku":"a","qty":2}],"tags":{"a":0.0}}'
)
SOURCE = {"file": {"path": "in", "format": "envelope_text", "resume": False}}
SINK = {"file": {"path": "out", "format": "envelope_text"}}


def without(*names):
    return {name: kind for name, kind in TYPES.items() if name not in names}


class Case(bridge.Case):
    def give(self, *messages):
        """Each is a payload, its types or None, and optionally more metadata."""
        rows = [
            {"message_id": number, "payload": text, "metadata": dict(*more) | ({"mqb.types": json.dumps(types)} if types else {})}
            for number, (text, types, *more) in enumerate(messages, 1)
        ]
        self.write("in", "".join(json.dumps(row) + "\n" for row in rows))

    def drain(self, routes):
        result = self.bridge("run", self.write("routes.json", json.dumps({"routes": routes})), "--drain")
        self.assert_ended(result)
        return result.stderr

    def taken(self, name="out"):
        rows = [json.loads(line) for line in (self.folder / name).read_text().splitlines()]
        (self.folder / name).unlink()
        return [(row["payload"], json.loads(row["metadata"].get("mqb.types", "null"))) for row in rows]

    def through(self, steps, *messages):
        self.give(*(messages or [(ROW, TYPES)]))
        self.log = self.drain({"r": {"input": SOURCE, "steps": steps, "output": SINK}})
        return self.taken()

    def assert_types(self, step, cases):
        """Each case has the options of the step, and the types that it makes of TYPES."""
        self.give((ROW, TYPES))
        outputs = [{"file": {"path": f"out{n}", "format": "envelope_text"}} for n in range(len(cases))]
        log = self.drain({f"r{n}": {"input": SOURCE, "steps": [{step: case[0]}], "output": outputs[n]} for n, case in enumerate(cases)})
        self.assertNotIn("dead letter", log)
        for n, (options, expected) in enumerate(cases):
            with self.subTest(options):
                self.assertEqual([types for _, types in self.taken(f"out{n}")], [expected])

    def check(self, steps, output, source=None, **options):
        route = {"input": source or {"file": {"path": "in.jsonl"}}, "steps": steps, "output": output} | options
        result = self.bridge("check", self.write("routes.json", json.dumps({"routes": {"r": route}})))
        return result.stdout + result.stderr


class Transform(Case):
    def test_a_mixed_encoding_stays_marked_until_it_is_declared(self):
        mix = {"transform": "{a: day ?? home.since, b: home ?? undeclared}"}
        for step, expected in (
            ({"transform": "{c: b.since, d: a}"}, {"c": MIXED, "d": DAY}),
            ({"transform": "b"}, MIXED),
            ({"transform": "omit($root, 'b')"}, {"a": DAY}),
            ({"types": {"b": HOME}}, {"a": DAY, "b": HOME}),
            ({"types": {"b": "unknown"}}, {"a": DAY, "b": "unknown"}),
        ):
            with self.subTest(step):
                self.assertEqual(self.through([mix, step])[0][1], expected)
                self.assertNotIn("encoded", self.log)

    def test_kept_and_renamed_fields_keep_their_types(self):
        cases = {
            "{key: id, zip: home.zip, line: lines[0], tag: tags.a}": {"key": "uint64", "zip": "int32", "line": LINE, "tag": "float"},
            "h = home; {a: h.since, b: $root['day'], c: get($root, 'lines[-1].qty', 0)}": {"a": DAY, "b": DAY, "c": "int16"},
            "rename($root, 'id', 'day', 'day', 'id', 'absent', 'x')": TYPES | {"id": DAY, "day": "uint64"},
            "rename($root, 'price', 'home.price')": without("price") | {"home": HOME | {"price": PRICE}},
            "omit($root, ['id', '**.zip'], 'lines.sku', 'tags.a')": without("id") | {"home": {"since": DAY}, "lines": [{"qty": "int16"}]},
            "pick($root, 'home.zip', 'lines[*].qty')": {"home": {"zip": "int32"}, "lines": [{"qty": "int16"}]},
            "merge(omit($root, 'home'), home, {id: name})": without("home") | HOME | {"id": "string"},
            "merge([{ratio: 0}, $root])": TYPES,
            "mergeDeep($root, {home: {zip: name}})": TYPES | {"home": HOME | {"zip": "string"}},
            "update($root, 'lines[*]', rename(#, 'qty', 'n'))": TYPES | {"lines": [{"sku": "string", "n": "int16"}]},
            "map(filter(lines, #.qty > 0), (x, i) => {i: i, n: x.qty, day: day})": [{"i": "int64", "n": "int16", "day": DAY}],
            "first(sortBy(concat(lines ?? [], lines), #.qty))": LINE,
            "explode($root, 'lines')": [TYPES | {"lines": LINE}],
            "[day > 0 ? day : home.since, null]": [DAY],
            "{a: price ?? 0.5, b: ratio ?? 0, c: name ?? ''}": {"a": PRICE, "b": "double", "c": "string"},
            "day > 0 ? removeNulls($root) : set($root, 'price', 0)": TYPES,
            "mapKeys(filterKeys(home, # != 'zip'), k => upper(k))": {"SINCE": DAY},
            "flattenKeys({h: home}, '_')": {"h_zip": "int32", "h_since": DAY},
        }
        self.assert_types("transform", list(cases.items()))

    def test_a_computed_field_never_keeps_its_old_type(self):
        doubling = "a0 = $root; " + "".join(f"a{n + 1} = {{x: a{n}, y: a{n}}}; " for n in range(40)) + "{id: id, b: a40 == null}"
        cases = {
            "set($root, 'day', day / 7, 'id', string(id), 'ok', day > 1)": TYPES | {"day": "unknown", "id": "string", "ok": "boolean"},
            "update($root, 'lines[0].qty', # / 4)": TYPES | {"lines": [LINE | {"qty": "unknown"}]},
            "set($root, 'tags.b', name)": TYPES | {"tags": {"*": "unknown"}},
            "{a: day ?? id, b: home.zip ?? 0.5, c: id ?? -1, d: null}": {"a": MIXED} | dict.fromkeys("bcd", "unknown"),
            "day > 0 ? set($root, 'day', name) : $root": TYPES | {"day": MIXED},
            "set($root, name, 1)": None,
            "merge($root, parseJson(toJson(home)))": None,
            "mapValues(home, # / 3)": None,
            "mapKeys(home, # + name)": None,
            doubling: None,
        }
        self.assert_types("transform", list(cases.items()))

    def test_mappings_schemas_and_formats(self):
        coerced = {"id": {"type": "string"}, "name": {"type": "integer"}, "price": {"type": "number"}, "ratio": {"default": "none"}}
        cases = [
            ({"mapping": {"a.b": "day", "n": {"path": "lines[0].qty", "default": 0}}}, {"a": {"b": DAY}, "n": "int16"}),
            ({"mapping": {"d": "day"}, "expression": "{e: d}"}, {"e": DAY}),
            ({"schema": {"type": "object", "properties": coerced}}, TYPES | {"id": "string", "name": "unknown", "ratio": "unknown"}),
            ({"expression": "name", "format": "text"}, None),
            ({"expression": "{a: error('no')}", "on_error": "pass"}, TYPES),
            ({"metadata": {"key": "name"}}, TYPES),
        ]
        self.assert_types("transform", cases)

    def test_kept_values_stay_exact(self):
        steps = ["rename($root, 'tags', 't')", "merge($root, {id: id, price: price ?? 0, ratio: ratio})", "mapKeysDeep($root, #)"]
        self.assertEqual(self.through([{"transform": text} for text in steps])[0][0], ROW.replace("tags", "t"))

    def test_a_json_null_is_kept_or_reported(self):
        marked = "json not null"
        message = '{"j":null,"l":[null],"m":{"a":null},"k":"x"}', {"j": marked, "l": [marked], "m": {"*": marked}, "k": "string"}
        for expression in ("flattenKeys($root)", "{j: l[0]}", "{j: m.a}", "{j: k == 'x' ? j : null}", "explode($root, 'l')"):
            self.through([{"transform": expression}], message)
            self.assertIn("JSON null", self.log, expression)
        for expression, kind in (("{j: j}", marked), ("omit($root, string(k))", marked), ("{j: j ?? 1}", "json")):
            self.assertEqual(self.through([{"transform": expression}], message)[0][1]["j"], kind)
            self.assertNotIn("JSON null", self.log, expression)

    def test_each_schema_has_its_own_result(self):
        required = {"a": "int8 not null", "o": {"x": "int8 not null"}}
        schemas = [required, None, {"a": "bigint"}, {"a": "float"}, required]
        derived = {"b": "int8 not null", "x": "int8"}
        got = self.through([{"transform": "{b: a, x: o.x}"}], *[('{"a":1}', types) for types in schemas])
        self.assertEqual([types for _, types in got], [derived, None, {"a": "bigint"}, {"b": "float", "x": "unknown"}, derived])


class Steps(Case):
    def test_declarations_merge_into_the_types(self):
        cases = [
            ({"ratio": "decimal(9, 2)", "password": "string"}, TYPES | {"ratio": "decimal(9,2)", "password": "string"}),
            ({"home.zip": "string", "home": {"x": "uuid"}}, TYPES | {"home": HOME | {"zip": "string", "x": "uuid"}}),
            ({"lines.qty": "int8", "more[*].a": "json"}, TYPES | {"lines": [LINE | {"qty": "int8"}], "more": [{"a": "json"}]}),
            ({"day": "date not null", "\\a.b": ["int8"]}, TYPES | {"day": DAY + " not null", "a.b": ["int8"]}),
        ]
        self.assert_types("types", cases)

    def test_a_misspelt_declaration_is_reported(self):
        self.assertEqual(self.through([{"types": {"prize": "double"}}], (ROW, None)), [(ROW, {"prize": "double"})])
        self.assertIn("did you mean `price`", self.log)

    def test_check_reports_wrong_and_useless_declarations(self):
        report = self.check([{"types": {"a": "bigint", "b..c": "date", "d": "int8", "d.e": "int8"}}], {"null": {}})
        for text in ('types.a: unknown type "bigint"', "is not a path", "d is declared twice"):
            self.assertIn(text, report)
        self.assertIn("needs a field", self.check([{"types": {}}], {"null": {}}))
        self.assertIn("has no effect", self.check([{"types": {"a": "date"}}], {"file": {"path": "out.csv", "format": "jsonl"}}))
        self.assertNotIn("has no effect", self.check([{"types": {"a": "date"}}], {"memory": {"topic": "t"}}))

    def test_check_reports_a_declaration_that_a_merge_may_outdate(self):
        declaration, channel = {"types": {"day": DAY, "home.zip": "int32"}}, {"memory": {"topic": "t"}}
        merge = {"transform": "merge(omit($root, 'home'), home)"}
        self.assertIn("declared types of day even if", self.check([declaration, merge], channel))
        for steps in [merge, declaration], [declaration, {"transform": "merge({a: 0}, $root, {b: day})"}]:
            self.assertNotRegex(self.check(steps, channel), "even if|error")

    def test_patterns_and_meta_leave_the_types_out(self):
        self.assert_types("metadata", [({"remove": ["*"]}, TYPES), ({"remove": ["mqb.types"]}, None)])
        self.assertEqual(self.through([{"transform": "$meta"}]), [("{}", None)])

    def test_an_enriched_field_is_unknown(self):
        service = {"from": {"static": "x"}}
        self.assert_types("lookup", [(service | {"into": "day"}, TYPES | {"day": "unknown"}), (service | {"into": "$"}, None)])
        count = {"key": "${payload:name}", "into": "home.zip", "fields": {"n": "count"}, "consistency": "single_writer"}
        self.assert_types("aggregate", [(count, TYPES | {"home": HOME | {"zip": "unknown"}})])

    def test_a_join_has_the_types_of_its_members(self):
        join = {"group_by": "g", "expected_count": 2, "timeout": "10m"}
        members = ("{}", HOME, {"g": "1", "b": "home"}), ("{}", {"zip": "string"}, {"g": "1", "b": "*"})
        self.assertEqual(self.through([{"weak_join": join}], *members)[0][1], [HOME | {"zip": "unknown"}])
        self.assertEqual(self.through([{"weak_join": join | {"branch_by": "b"}}], *members)[0][1], {"home": HOME, "\\*": {"zip": "string"}})

    def test_types_survive_a_dead_letter_and_its_replay(self):
        self.assertEqual(self.through([{"transform": "error('no')"}]), [])
        self.write("routes.json", json.dumps({"routes": {"r": {"input": SOURCE, "steps": [{"transform": "home"}], "output": SINK}}}))
        result = self.bridge("dlq", "replay", "routes.json")
        self.assertEqual([types for _, types in self.taken()], [HOME], result.stderr)

    def test_a_dead_letter_endpoint_gets_the_types_of_its_payload(self):
        self.give((ROW, TYPES))
        failing = {"null": {}, "steps": [{"transform": "error('no')"}]}
        route = {"input": SOURCE, "steps": [{"transform": "home"}], "output": failing}
        self.drain({"r": route | {"dead_letters": {"endpoint": SINK}}})
        self.assertEqual(self.taken(), [(ROW, TYPES)])
        failing["steps"].insert(0, {"dlq": {"endpoint": SINK}})
        self.drain({"r": route})
        self.assertEqual(self.taken()[0][1], HOME)

    def test_types_pass_an_isolated_route_and_a_channel(self):
        self.give((ROW, TYPES))
        route = {"input": SOURCE, "steps": [{"transform": "home"}, {"types": {"zip": "int8"}}], "output": SINK}
        channel = {"memory": {"topic": "t"}}
        self.drain({"r": route | {"isolate": True}})
        self.drain({"a": route | {"output": channel}, "b": {"input": channel, "output": SINK}})
        self.assertEqual([types for _, types in self.taken()], [HOME | {"zip": "int8"}] * 2)


class Plugins(Case):
    def test_split_gives_the_types_of_the_elements(self):
        self.assert_types("split", [({"path": "lines"}, LINE), ({"format": "lines"}, None), ({"format": "jsonl"}, None)])

    def test_a_mixed_encoding_stays_marked_through_split(self):
        for types in (MIXED, {"a": MIXED}, {"a": [MIXED]}):
            with self.subTest(types):
                self.assertEqual(self.through([{"split": {"path": "a"}}], ('{"a":[1]}', types)), [("1", MIXED)])

    def test_a_cached_value_is_unknown(self):
        def get(**target):
            return {"store": "memory://", "key": "k", "get": {"default": "x"} | target}

        nested = TYPES | {"home": HOME | {"zip": "unknown"}}
        self.assert_types("cache", [(get(into="home.zip"), nested), (get(into="$"), None), (get(into_metadata="m"), TYPES)])

    def test_a_window_has_no_types(self):
        self.assert_types("window", [({"size": "1h", "fields": {"day": "count"}, "in_memory": True}, None)])

    def test_types_pass_a_packed_and_compressed_spool(self):
        messages = [(ROW, TYPES), ("{}", None), ("{}", HOME)]
        spool = {"dir_spool": {"path": "spool"}}
        self.give(*messages)
        for outward, inward in ([], []), ([{"pack": {}}], [{"unpack": {}}]):
            self.drain({"a": {"input": SOURCE, "output": spool | {"steps": [*outward, {"compression": {}}]}}})
            self.drain({"b": {"input": spool | {"steps": [{"compression": {}}, *inward]}, "output": SINK}})
            self.assertEqual(self.taken(), messages)


class Inference(Case):
    def test_check_warns_of_inference_in_a_continuous_route(self):
        table = {"file": {"path": "out.parquet", "format": "parquet"}}
        self.assertIn("infers the types of all fields", self.check([], table))
        typed = {"file": {"path": "in.parquet"}}
        steps = [{"transform": "set(update($root, 'n', # * 2), 'total', price * n, 'a', b ?? 0, 'c', upper(c))"}, {"filter": "n > 0"}]
        self.assertIn("infers the types of n, total from", self.check(steps, table, typed))
        for report in (
            self.check([], table, exit_on_empty=True),
            self.check([{"types": {"price": "double"}}], table),
            self.check([{"split": {"format": "parquet"}}], table),
            self.check([*steps, {"types": {"n": "int64", "total": "double"}}], table, typed),
        ):
            self.assertNotRegex(report, "infers|error")

    def test_split_gives_the_types_of_a_parquet_payload(self):
        self.give(('{"n":1}', {"n": "uint8"}))
        (self.folder / "spool").mkdir()
        self.drain({"a": {"input": SOURCE, "output": {"file": {"path": "one.parquet", "format": "parquet"}}}})
        (self.folder / "one.parquet").rename(self.folder / "spool" / "1.bin")
        source = {"dir_spool": {"path": "spool", "payload_extension": "bin", "metadata_extension": ""}}
        self.drain({"b": {"input": source, "steps": [{"split": {"format": "parquet", "source_types": True}}], "output": SINK}})
        self.assertEqual(self.taken(), [('{"n":1}', {"n": "uint8"})])


if __name__ == "__main__":
    bridge.main()
