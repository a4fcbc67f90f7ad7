"""Expressions read and write the whole message, in transform, in templates and in eval."""

import json
import uuid

import bridge
from message_case import ID, TOMBSTONE, Case

JSON_TYPE = {"content_type": "application/json"}
ORDER = '{"country":"DE", "ref":"r-9","at":"2026-03-01T10:00:00Z"}'


class Transform(Case):
    def test_text_becomes_json(self):
        line = '192.0.2.7 - - [01/Mar/2026:10:00:00 +0000] "GET /cart HTTP/1.1" 404 512'
        step = {"transform": 'p = split($text, " "); {ip: p[0], path: p[6], status: number(p[8])}'}
        got = self.drain([(line, {"Content-Type": "text/plain"})], step)
        self.assertEqual(got, [('{"ip":"192.0.2.7","path":"/cart","status":404}', {"Content-Type": "application/json"})])

    def test_a_counter_numbers_costly_messages_in_order(self):
        step = {"transform": "[counter(), sum(map([1..200], # * a))][0]"}
        got = self.drain(['{"a":1}'] * 3000, step, batch_size=200)
        self.assertEqual([number for number, (text, _) in enumerate(got) if text != str(number)][:5], [])

    def test_only_a_new_text_key_loses_the_mark_of_a_binary_one(self):
        message = ("{}", {"key": "/wA=", "kafka.key_form": "bytes", "tenant": "acme"})
        for step, key, form in (
            ({"metadata": {"set": {"key": "${metadata:tenant}"}}}, "acme", None),
            ({"metadata": {"rename": {"tenant": "key"}}}, "acme", None),
            ({"metadata": {"set": {"key": "${metadata:key}"}}}, "/wA=", "bytes"),
            ({"metadata": {"set": {"key": "${metadata:tenant | base64}"}}}, "YWNtZQ==", "bytes"),
            ({"transform": {"metadata": {"key": "id ?? meta.key"}}}, "/wA=", "bytes"),
        ):
            with self.subTest(step):
                metadata = self.drain([message], step)[0][1]
                self.assertEqual((metadata["key"], metadata.get("kafka.key_form")), (key, form))

    def test_text_keeps_the_key_and_corrects_the_content_type(self):
        step = {"transform": {"expression": "`temp,room=$${room} value=$${c} $${d(at).timestamp()}`", "format": "text"}}
        got = self.drain([('{"room":"lab","c":21.50,"at":"2026-03-01T10:00:00Z"}', {"key": "lab"} | JSON_TYPE)], step)
        self.assertEqual(got, [("temp,room=lab value=21.50 1772359200000", {"key": "lab", "content_type": "text/plain; charset=utf-8"})])

    def test_a_field_taken_for_a_variable_gets_a_hint(self):
        self.assertIn('write "$${room}"', self.check({"transform": {"expression": "`in ${room}`"}}))

    def test_text_may_be_empty_or_json_but_not_null(self):
        got = self.drain(['{"a":""}', ('{"a":"[1]"}', JSON_TYPE), "{}"], {"transform": {"expression": "a", "format": "text"}})
        self.assertEqual(got, [("", {}), ("[1]", JSON_TYPE)])
        self.assertIn("the result is null", self.errors[0])

    def test_the_charset_follows_the_payload(self):
        for expression, form, before, after in (
            ("decodeText($bytes, 'LATIN1')", "text", 'text/csv; Charset="latin1"; a=b', "text/csv; Charset=utf-8; a=b"),
            ("[$text]", "json", "application/json;charset=latin1", "application/json;charset=utf-8"),
            ("encodeText($text, 'LATIN1')", "bytes", "text/plain; charset=utf-8", "text/plain; charset=LATIN1"),
            ("$bytes", "bytes", "text/plain; charset=latin1", "text/plain; charset=latin1"),
        ):
            got = self.drain([("a", {"content_type": before})], {"transform": {"expression": expression, "format": form}})
            self.assertEqual(got[0][1], {"content_type": after})

    def test_a_tombstone_that_gets_a_payload_loses_its_marker(self):
        self.assertEqual(self.drain([("", TOMBSTONE)], {"transform": "[$tombstone]"}), [("[true]", {})])

    def deduplicate(self, expression):
        step = {"deduplication": {"store": "s", "ttl": "99s", "key": "${expr:" + expression + "}"}}
        return [text for text, _ in self.drain(['{"x":1,"id":1}', '{"x":1,"id":2}'], step)]

    def test_a_key_built_from_a_missing_field_fails(self):
        for expression in ("[x, idd]", "sha256(toJson({x: x, id: idd}))", "x == 1 ? [x, idd] : [x]"):
            with self.subTest(expression):
                self.assertEqual(self.deduplicate(expression), [])
                self.assertEqual(['"idd" is missing or null' in error for error in self.errors], [True, True])

    def test_a_key_can_accept_a_missing_field(self):
        self.assertEqual(len(self.deduplicate("[id, region ?? null]")), 2)

    def test_no_step_takes_an_array_with_a_missing_field_for_a_key(self):
        for step in (
            {"aggregate": {"key": "${expr:[x, idd]}", "expression": "(state ?? 0) + 1", "into": "n", "store": "s"}},
            {"transform": {"metadata": {"key": "[x, idd]"}}},
        ):
            with self.subTest(step):
                self.assertEqual(self.drain(['{"x":1,"id":1}'], step), [])
                self.assertIn('"idd" is missing or null', self.errors[0])
        for step in ({"id": "${expr:[x, idd]}"}, {"metadata": {"set": {"key": "${expr:[x, idd]}"}}}):
            with self.subTest(step):
                self.assertEqual(self.drain(['{"x":1,"id":1}'], step), [('{"x":1,"id":1}', {})])

    def test_a_text_built_from_a_missing_field_fails(self):
        self.assertEqual(self.drain(['{"x":1}'], {"deduplication": {"store": "s", "ttl": "99s", "key": "${expr:sha256(`${a}`)}"}}), [])
        self.assertIn('"a" is missing or null', self.errors[0])

    def test_a_name_with_a_hyphen_gets_a_hint(self):
        self.drain(['{"ORDER-AMT":9}'], {"filter": "ORDER-AMT > 5"})
        self.assertRegex(self.log, r"ORDER-AMT.*hyphen is written as \$root")

    def test_unquoted_text_and_a_schema_for_text_are_reported_at_load(self):
        for text in ("007", "2026-10-15"):
            self.assertIn("would be read as a number", self.check({"transform": {"metadata": {"k": text}}}))
        self.assertIn("only to JSON", self.check({"transform": {"expression": "a", "format": "text", "schema": {"type": "string"}}}))

    def test_an_assigned_content_type_wins_in_every_spelling(self):
        step = {"transform": {"expression": "a", "format": "text", "metadata": {"content-type": "'text/csv'"}}}
        got = self.drain([('{"a":"1,2"}', JSON_TYPE)], step)
        self.assertEqual(got, [("1,2", {"content-type": "text/csv", "content_type": "text/csv"})])

    def test_every_expression_reads_the_id(self):
        self.assertEqual(self.drain(["7"], {"transform": {"expression": "[$id, $root]"}}), [(f'["{ID}",7]', {})])
        switch = {"switch": {"when": [{"if": f"$id == '{ID}'", "to": {"file": {"path": "out.jsonl", "format": "envelope"}}}]}}
        self.assertEqual(self.drain(["text"], {"filter": f"$id == '{ID}'"}, output=switch), [("text", {})])
        got = self.drain([ORDER], {"aggregate": {"key": "${expr:d(at).year()}", "into": "last", "expression": "$id", "store": "state"}})
        self.assertEqual(json.loads(got[0][0])["last"], ID)

    def test_metadata_changes_and_the_payload_does_not(self):
        entries = {"key": "id ?? ref", "topic": "'orders-' + lower(country) + d(at).format('-%Y.%m')", "debug": None, "priority": 5}
        got = self.drain([(ORDER, {"debug": "1", "other": "x"})], {"transform": {"metadata": entries}})
        self.assertEqual(got, [(ORDER, {"key": "r-9", "topic": "orders-de-2026.03", "priority": "5", "other": "x"})])
        self.assertNotIn("absent", self.log)

    def test_metadata_reads_the_incoming_message_and_a_failure_changes_nothing(self):
        step = {"transform": {"mapping": {"b": "a"}, "expression": "b + 1", "metadata": {"a": "a"}, "on_error": "pass"}}
        got = self.drain(['{"a":1}', '{"a":2}', '{"a":[]}'], step)
        self.assertEqual(got[:2], [("2", {"a": "1"}), ("3", {"a": "2"})])
        self.assertEqual((got[2][0], list(got[2][1])), ('{"a":[]}', ["mqb.transform_error"]))

    def test_tombstones_are_written_passed_or_filtered(self):
        messages = [('{"gone":true}', JSON_TYPE), '{"a":1}', ("", TOMBSTONE)]
        for policy, passed, filtered in (("pass", 1, 0), ("filter", 0, 1), ("transform", 0, 0)):
            got = self.drain(messages, {"transform": {"expression": "a", "tombstone": "gone == true", "on_tombstone": policy}})
            self.assertEqual(got, [("", TOMBSTONE), ("1", {})] + [("", TOMBSTONE)] * passed)
            self.assertEqual(self.ledger["filtered"], filtered)
        self.assertIn("set on_tombstone", self.errors[0])
        self.assertEqual(self.drain(["x"], {"transform": {"tombstone": True}}), [("", TOMBSTONE)])
        self.assertEqual(self.drain(["", ("", TOMBSTONE)], {"filter": "not $tombstone"}), [("", {})])

    def test_check_names_the_wrong_option(self):
        for options, error in (
            ("a +", "transform: expected a value"),
            ({"format": "text"}, "transform.format: needs expression"),
            ({"tombstone": True, "expression": "a"}, "transform.tombstone: true leaves no payload"),
            ({"tombstone": "a >"}, "transform.tombstone: expected a value"),
            ({"metadata": {"key": "a +"}}, "transform.metadata.key: expected a value"),
            ({"metadata": {"key": "${payload:a}"}}, "an expression, not a template"),
        ):
            with self.subTest(options):
                self.assertIn(error, self.check({"transform": options}))


class Templates(Case):
    def test_a_path_is_computed_and_stays_in_its_directory(self):
        output = {"file": {"path": "${expr:lower(country)}/${expr:d(at).format('%Y-%m')}.txt", "format": "lines"}}
        self.drain([ORDER, ORDER.replace("DE", "a/b"), "{}"], output=output)
        self.assertEqual((self.folder / "de/2026-03.txt").read_text(), ORDER + "\n")
        self.assertIn("the value contains a /", str(self.errors))
        self.assertIn("${expr:lower(country)} cannot be evaluated", str(self.errors))

    def test_braces_quotes_and_bars_pass_the_route_file(self):
        template = "${expr:{a: '}'}.a} ${ expr : `${ref}$$` } ${expr:false || true} ${expr:'| raw'} ${expr:1 | base64} ${UNSET:-x}"
        self.assertEqual(self.drain([ORDER], {"metadata": {"set": {"k": template}}})[0][1], {"k": "} r-9$$ true | raw MQ== x"})

    def test_json_templates_keep_types_and_escape_strings(self):
        static = {"body": '[${expr:a}, "${expr:[a]}", ${expr:a == "5"}]', "metadata": JSON_TYPE}
        values = ["5", '", "x', None, {"b": 1}]
        output = {"request": {"to": {"static": static}, "forward_to": {"file": {"path": "out.jsonl", "format": "envelope"}}}}
        got = self.drain([json.dumps({"a": value}) for value in values], output=output)
        self.assertEqual([json.loads(text) for text, _ in got], [[value, json.dumps([value]), value == "5"] for value in values])

    def test_a_payload_that_is_not_utf8_fails_in_metadata(self):
        self.assertEqual(self.drain([list(b"caf\xe9")], {"metadata": {"set": {"k": "${message:payload}"}}}), [])
        self.assertIn("the payload is not UTF-8; add | base64", self.errors[0])

    def test_a_failed_evaluation_is_always_reported(self):
        template, reason = "${payload:none}${expr:lower(a)}", "${expr:lower(a)} cannot be evaluated"
        for step in (
            {"metadata": {"set": {"k": template}}},
            {"lookup": {"from": {"static": "1"}, "payload": template, "into": "b"}},
            {"lookup": {"from": {"static": template}, "into": "b"}},
        ):
            with self.subTest(step):
                self.assertEqual(self.drain(["{}"], step), [])
                self.assertIn(reason, self.errors[0])
        workers = {"file": {"path": "out.jsonl", "format": "envelope"}, "steps": [{"filter": "true"}]}
        for options in ({"step": {"id": template}}, {"order_by": template, "concurrency": 2, "output": workers}):
            self.assertEqual(len(self.drain(["{}"] * 2, **options)), 2)
            self.assertEqual(self.log.count(reason), 1, self.log)
        self.assertEqual(self.drain([], input={"static": template}, code=1), [])
        self.assertIn(reason, self.log)

    def test_expression_warnings_reach_the_log(self):
        template = "${expr:d(at).year()}"
        for options in (
            {"step": {"id": template}},
            {"step": {"metadata": {"set": {"k": template}}}},
            {"step": {"lookup": {"from": {"static": "1"}, "payload": template, "into": "b"}}},
            {"step": {"lookup": {"from": {"static": template}, "into": "b"}}},
            {"step": {"aggregate": {"key": "${payload:at}", "expression": "d(at)", "into": "b", "consistency": "single_writer"}}},
            {"output": {"file": {"path": f"years/{template}.jsonl", "format": "envelope"}}},
        ):
            with self.subTest(options):
                self.drain(['{"at":"2026-03-01T10:00:00.123456Z"}'] * 2, **options)
                self.assertEqual(self.log.count("cut a time to milliseconds"), 1, self.log)
        aggregate = {"key": "${payload:k}", "expression": "this.a", "into": "b", "consistency": "single_writer"}
        self.assertIn("write $root", self.check({"aggregate": aggregate}))

    def test_check_warns_of_a_mistyped_token(self):
        for prefix, meant in (("metdata", "metadata"), ("exp", "expr"), ("paylod", "payload")):
            self.assertIn(f'did you mean "{meant}"', self.check({"metadata": {"set": {"k": "${" + prefix + ":b}"}}}, code=0))
        self.assertNotIn("not a token", self.check({"metadata": {"set": {"k": "${other:b} $$${metdata:b} ${metadata:b}"}}}, code=0))

    def test_check_marks_the_error_inside_the_token(self):
        self.assertIn("\n  a ${expr:lowr(b)}\n           ^^^^", self.check({"id": "a ${expr:lowr(b)}"}))
        self.assertIn("check the quotes and braces", self.check({"id": "${expr:'a}"}))
        self.assertIn("the same for all messages", self.check({"id": "${expr:1}"}))
        self.assertIn("when a message is redelivered", self.check(order_by="${expr:a + rand(9)}"))
        self.assertIn("HOME is not expanded", self.check({"id": "${expr:a + '${HOME}'}"}, code=0))

    def test_random_uuids_share_no_tail(self):
        ids = [text for text, _ in self.drain([], input={"static": {"body": "${gen:uuid4}", "count": 50}})]
        self.assertEqual({uuid.UUID(text).version for text in ids}, {4})
        self.assertEqual(len({text[-12:] for text in ids}), 50)


class Eval(Case):
    def test_eval_takes_and_prints_every_part(self):
        (self.folder / "binary").write_bytes(b"\xff\0")
        for arguments, code, printed in (
            (["$id", "--id", ID, "--format", "text"], 0, ID + "\n"),
            (["$id", "--id", "7"], 2, ""),
            (["$tombstone", "--filter"], 0, "true\n"),
            (["$bytes", "a b", "--format", "bytes"], 0, "a b"),
            (["$bytes", "@binary", "--format", "text"], 1, ""),
            (["1", "--format", "bytes"], 1, ""),
            (["--template", "${expr:$bytes | base64}", "@binary"], 0, "/wA=\n"),
            (["--template", "${expr:$bytes}", "@binary"], 1, ""),
        ):
            done = self.bridge("eval", *arguments)
            self.assertEqual((done.returncode, done.stdout), (code, printed), (arguments, done.stderr))


if __name__ == "__main__":
    bridge.main()
