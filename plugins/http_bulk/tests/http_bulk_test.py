"""The requests of http_bulk and its presets, and how they read responses, on a scripted server."""

import json

import bridge
import bulk
from bulk import TOMBSTONE, calls, change, reply, rows

DELETE = {"path": "/delete"}
JOB = {"id": "/id", "poll": "/jobs/{id}", "status": "/state", "succeeded": ["ok"], "failed": ["failed"], "error": "/why"}


def output(stub, upsert=None, **options):
    return {"http_bulk": {"url": stub.url, "upsert": {"path": "/write"} | (upsert or {})} | options}


class Requests(bulk.Case):
    def test_a_payload_is_one_line_with_its_own_digits(self):
        stub = self.stub()
        messages = ['{\r\n"n":123456789012345678901234567890.10}', '{}\n{"delete":{}}', "[1]", '{"a":tru}', "{}"]
        self.deliver(messages, output(stub), *["not one JSON object"] * 3)
        self.assertEqual("".join(stub.bodies()), '{"n":123456789012345678901234567890.10}\n{}\n')
        self.assertEqual(stub.requests[0].headers["content-type"], "application/x-ndjson")

    def test_a_bad_payload_is_rejected_with_its_cause(self):
        messages = [r'{"a":"\ud800"}', '{"a":' + "[" * 1200 + "]" * 1200 + "}", "7"]
        self.deliver(messages, output(self.stub()), "half of a character, at byte 6", "deeper than 1000 levels", "it is a number")

    def test_a_value_cannot_change_the_structure_of_a_template(self):
        stub = self.stub()
        row = {"id": '"\n{document}', "tags": [1]}
        upsert = {"action": '{"id":"${payload:id}","tags":${payload:tags}}', "document": '{"id":"${payload:id}","doc":{document}}'}
        self.deliver([json.dumps(row, indent=1), {"tags": []}], output(stub, upsert), "${payload:id}")
        self.assertEqual(list(map(json.loads, stub.bodies()[0].splitlines())), [row, {"id": row["id"], "doc": row}])

    def test_requests_are_limited_by_documents_and_bytes(self):
        upsert = {"format": "json_array", "envelope": '{"d":{documents}}', "method": "put"}
        for limit, options in (({"max_documents": 2}, {}), ({}, {"max_request_bytes": 33})):
            stub = self.stub()
            self.deliver(rows(3), output(stub, upsert | limit, **options))
            self.assertEqual(calls(stub), [("PUT", "/write", '{"d":[{"id":0},{"id":1}]}'), ("PUT", "/write", '{"d":[{"id":2}]}')])

    def test_the_forms_of_a_delete(self):
        for delete, expected in (
            ({"max_ids": 1}, [("/delete", "[1]"), ("/delete", '["a/b"]')]),
            ({"envelope": '{"ids":{ids}}'}, [("/delete", '{"ids":[1,"a/b"]}')]),
            ({"line": '{"x":{id}}'}, [("/delete", '{"x":1}\n{"x":"a/b"}\n')]),
            ({"path": "/d?id=in.({ids})"}, [("/d?id=in.(1,a%2Fb)", "")]),
        ):
            stub = self.stub()
            target = output(stub, delete=DELETE | delete | {"id_field": "k"}, operation="${payload:op}")
            self.deliver([{"k": 1, "op": "d"}, {"k": "a/b", "op": "DELETE"}, {"op": "d"}], target, "id field")
            self.assertEqual([call[1:] for call in calls(stub)], expected)

    def test_auth_replaces_a_configured_header(self):
        stub = self.answering({"token": "fresh"})
        login = {"url": stub.url, "body": "{}", "token": "/token"}
        running = self.deliver(rows(1), output(stub, auth={"login": login}, headers={"Authorization": "stale"}))
        self.assertEqual(stub.requests[-1].headers.get_all("authorization"), ["Bearer fresh"])
        self.assertIn("Authorization has no effect", running.text)

    def test_bad_options_are_named(self):
        write = {"path": "/w"}
        cases = (
            ({}, "needs upsert or query"),
            ({"upsert": {"path": "w"}}, "must start with /"),
            ({"upsert": write | {"method": "get"}}, "has no body"),
            ({"upsert": write | {"envelope": "{documents}"}}, "requires format: json_array"),
            ({"upsert": write | {"result": {"items": {"error": "error"}}}}, "JSON pointer"),
            ({"upsert": write | {"result": {"job": JOB, "lines": {"success": "/s"}}}}, "only one of"),
            ({"upsert": write, "delete": write | {"line": '{"id":"{id}"}'}}, "without quotes"),
            ({"upsert": write, "query": write | {"request": "{}"}}, "excludes upsert"),
            ({"upsert": write, "on_truncate": "delete"}, "no request that deletes all"),
        )
        self.assert_check_refuses("http_bulk", [("output", {"url": "http://127.0.0.1:1"} | options, text) for options, text in cases])


class Results(bulk.Case):
    def test_each_item_is_delivered_retried_or_dead_lettered(self):
        stored = {"index": {"status": 201}}
        refused, throttled = ({"index": {"status": status, "error": {"reason": f"reason {status}"}}} for status in (400, 429))
        stub = self.answering({"errors": True, "items": [stored, refused, throttled]}, {"items": [stored]})
        self.deliver(rows(3), bulk.search_output(stub.url, "i"), "reason 400")
        self.assertEqual(stub.bodies()[1:], ['{"index":{"_id":"2"}}\n{"id":2}\n'])

    def test_errors_are_noticed_without_the_right_result_option(self):
        stub = self.answering({"errors": True, "items": [{"create": {"status": 409, "error": {"reason": "it exists"}}}]})
        self.deliver(rows(1), output(stub), "set result.items")
        self.deliver(rows(1), output(stub, {"result": bulk.items("/index/error")}), "it exists")
        self.deliver(rows(1), output(stub, {"result": bulk.items("/create/error", accepted_statuses=[409])}))

    def test_errors_are_noticed_after_a_byte_order_mark(self):
        self.deliver(rows(1), output(self.answering(b'\xef\xbb\xbf{"errors":true}')), "set result.items")

    def test_a_retried_item_does_not_overtake_later_changes(self):
        stub = self.answering({"items": [{"error": "busy", "code": 503}, {}]}, {"items": [{}, {}]})
        messages = [{"id": 1, "v": 1}, {"id": 1, "v": 2}, change("delete", {"id": 1})]
        self.deliver(messages, output(stub, {"result": bulk.items("/error")}, delete=DELETE))
        self.assertEqual(stub.bodies(), ['{"id":1,"v":1}\n{"id":1,"v":2}\n'] * 2 + ["[1]"])

    def test_a_short_or_miscounted_response_confirms_nothing(self):
        line = b'{"ok":true}\n'
        for result, responses in (
            (bulk.items("/error"), (b'{"items":[{},{}]', {"items": [{"error": "x"}]}, {"items": [{}, {}]})),
            ({"lines": {"success": "/ok"}}, (line + b'{"ok":', line * 3, line * 2)),
        ):
            stub = self.answering(*responses)
            self.deliver(rows(2), output(stub, {"result": result}))
            self.assertEqual(stub.bodies(), ['{"id":0}\n{"id":1}\n'] * 3)

    def test_signs_of_failure_outside_the_error_pointer_confirm_nothing(self):
        by_position, listed = bulk.items("/e"), bulk.items("/e", index="/n")
        for result, response, reasons in (
            (by_position, {"items": [{"status": 400}, {"error": "no good"}]}, ["status 400", "no good"]),
            (by_position, {"errors": True, "items": [{}, {}]}, ["set result.items"] * 2),
            (by_position, {"items": [{"e": False}, {"e": []}]}, []),
            (listed, {"items": [{"n": 1}]}, ["refused an item"]),
        ):
            with self.subTest(response):
                self.deliver(rows(2), output(self.answering(response), {"result": result}), *reasons)
        for result, responses in (
            (by_position, [{"items": [{"status": 429}]}, {"items": ["failed"]}, {"items": [{}]}]),
            (listed, [{"error": "quota"}, {}]),
            ({}, [b'{"took":1,"err', b"{}\n{}\n"]),
        ):
            with self.subTest(responses):
                stub = self.answering(*responses)
                self.deliver(rows(1), output(stub, {"result": result}))
                self.assertEqual(len(stub.requests), len(responses))
        self.deliver(rows(1), output(self.stub(lambda request: request.reply(207))), "status 207")

    def test_an_item_without_a_result_confirms_nothing(self):
        for result, item in (
            (bulk.items("/error"), None),
            (bulk.items("/error"), []),
            (bulk.items("/error", status="/status"), None),
            (bulk.items("/error", status="/status"), "failed"),
            (bulk.items("/index/error"), {}),
            (bulk.items("/index/error"), {"index": None}),
        ):
            with self.subTest(result=result, item=item):
                stub = self.answering({"items": [item]}, {"items": [{"index": {"status": 201}}]})
                self.assertIn("has no result", self.deliver(rows(1), output(stub, {"result": result})).text)
                self.assertEqual(len(stub.requests), 2)
        for pointer, items in (("", [None, "no good"]), ("/1", [[0, None], [1, "no good"]])):
            self.deliver(rows(2), output(self.answering({"items": items}), {"result": bulk.items(pointer)}), "no good")

    def test_the_guarantee_of_a_write_names_late_requests(self):
        stub = self.stub()
        for kind, options, is_named in (
            ("http_bulk", {"upsert": {"path": "/w"}}, True),
            ("http_bulk", {"query": {"path": "/q", "request": "{}"}}, False),
            ("meilisearch", {"index": "i", "key": "id"}, True),
            ("elasticsearch", {"index": "i", "mirror": True}, True),
            ("elasticsearch", {"index": "i", "generate_ids": False}, True),
            ("elasticsearch", {"index": "i", "version_field": "v"}, False),
            ("elasticsearch", {"index": "i", "generate_ids": True}, False),
        ):
            with self.subTest(kind=kind, options=options):
                target = {kind: {"url": stub.url} | options}
                for text in (self.check({"static": "x"}, target).stdout, self.deliver([], target).text):
                    self.assertEqual("applies a request late" in text, is_named, text)

    def test_a_retried_404_names_the_option_that_rejects_it(self):
        responses = {"items": [{"error": "no such document", "status": 404}]}, {"items": [{}]}
        upsert = {"result": bulk.items("/error")}
        self.assertIn("reject_statuses has 404", self.deliver(rows(1), output(self.answering(*responses), upsert)).text)
        self.deliver(rows(1), output(self.answering(*responses), upsert, reject_statuses=[404]), "no such document")

    def test_a_gateway_timeout_is_reported_and_a_refusal_is_not(self):
        statuses = iter([504, 503, 429, 200])
        running = self.deliver(rows(1), output(self.stub(lambda request: request.reply(next(statuses)))))
        self.assertEqual(self.counts(running).get("writes_abandoned"), 1)

    def test_a_list_of_failures_and_a_success_state(self):
        stub = self.answering({"items": [{"at": 2, "error": "busy", "http": 429}, {"at": 0, "error": "no good"}]}, {})
        self.deliver(rows(3), output(stub, {"result": bulk.items("/error", index="/at", status="/http")}), "no good")
        self.assertEqual(stub.bodies()[1:], ['{"id":2}\n'])
        stub = self.answering({"items": [{"s": "ok"}, {"s": "skipped"}]})
        self.deliver(rows(2), output(stub, {"result": bulk.items("/error", success={"path": "/s", "equals": "ok"})}), "skipped")

    def test_a_rejected_request_is_split_on_request(self):
        stub = self.stub(lambda request: reply(request, "no good", 400 if b"2" in request.seen.body else 200))
        self.deliver(rows(5), output(stub), *["no good"] * 5)
        stub.requests.clear()
        self.deliver(rows(5), output(stub, {"split_on_reject": True}), "no good")
        self.assertEqual("".join(body for body in stub.bodies() if "2" not in body).split(), rows(2) + rows(5)[3:])

    def test_a_job_is_polled_to_its_end(self):
        full, failed = {"state": "failed", "code": "full"}, {"state": "failed", "why": "no good"}
        stub = self.answering({"id": "a/b"}, {"state": "queued"}, {"state": "busy"}, full, {"id": 2}, failed)
        self.deliver(rows(1), output(stub, {"result": {"job": JOB | {"code": "/code", "retry_codes": ["full"]}}}), "no good")
        self.assertEqual([request.target for request in stub.requests], ["/write", *["/jobs/a%2Fb"] * 3, "/write", "/jobs/2"])

    def test_a_job_that_does_not_end_is_sent_again(self):
        stub = self.stub(lambda request: reply(request, {"id": len(stub.requests), "state": "new" if request.path == "/jobs/1" else "ok"}))
        running = self.deliver(rows(1), output(stub, {"result": {"job": JOB | {"timeout": "20ms"}}}))
        self.assertEqual(self.counts(running).get("writes_abandoned"), 1)
        self.assertEqual([body for body in stub.bodies() if body], ['{"id":0}\n'] * 2)


class Changes(bulk.Case):
    def test_a_key_change_deletes_the_old_document_in_order(self):
        stub = self.stub()
        messages = [{"id": 1}, change("update", {"id": 2}, old_key={"id": 1}, key={"id": 2}), {"id": 1}]
        self.deliver(messages, output(stub, delete=DELETE))
        self.assertEqual("".join(stub.bodies()), '{"id":1}\n[1]{"id":2}\n{"id":1}\n')

    def test_a_change_that_cannot_be_applied_is_a_dead_letter(self):
        stub = self.stub()
        messages = [change("delete", {"id": 1}), change("truncate", {}), change("update", {"id": 1}, unchanged=["text"]), ("", TOMBSTONE)]
        self.deliver(messages, output(stub), *["captured delete or truncate"] * 2, "REPLICA IDENTITY", "is a tombstone")
        self.deliver(messages[:2], output(stub, on_delete="ignore"), "on_truncate")
        self.deliver(messages, output(stub, on_delete="ignore", on_truncate="ignore", update={"path": "/merge"}))
        self.assertEqual(calls(stub), [("POST", "/merge", '{"id":1}\n')])

    def test_a_merge_that_may_create_an_incomplete_document_is_reported_once(self):
        messages = [change("update", {"id": key}, unchanged=["text"]) for key in (1, 2)]
        running = self.deliver(messages, output(self.stub(), update={"path": "/merge"}))
        self.assertEqual(running.text.count("create one without that value"), 1)

    def test_an_id_that_is_part_of_the_key_is_reported(self):
        for key, is_reported in (({"t": 1, "id": 1}, True), ({"id": "a,b"}, False)):
            running = self.deliver([change("insert", key, key=key)], output(self.stub(), delete=DELETE))
            self.assertEqual("only a part of" in running.text, is_reported)

    def test_a_debezium_update_of_the_id_deletes_the_old_document(self):
        stub = self.stub()
        messages = [{"op": "u", "before": {"id": 1}, "after": {"id": key}} for key in (1, 3)]
        self.deliver(messages, output(stub, delete=DELETE, format="debezium"))
        self.assertEqual(stub.bodies(), ['{"id":1}\n', "[1]", '{"id":3}\n'])

    def test_debezium_events_and_tombstones(self):
        stub = self.stub()
        messages = [{"op": "c", "after": {"id": 1}}, {"ts_ms": 1}, {"op": "d", "before": {"id": 1}}, ("", TOMBSTONE | {"key": "k"})]
        self.deliver(messages, output(stub, {"action": "[${payload:id}]"}, delete=DELETE, format="debezium", on_delete="delete"))
        self.assertEqual(stub.bodies(), ['[1]\n{"id":1}\n', '[1,"k"]'])


class Queries(bulk.Case):
    def test_numbered_entries_inside_a_string(self):
        stub = self.answering({"text": json.dumps([{"n": 2, "v": "[2]"}, {"n": "1", "v": "[1]"}, {"n": 3, "v": "["}])})
        query = {"path": "/q", "request": '"{index}: ${payload:id}"', "format": "json_array"}
        query |= {"responses_text": "/text", "index": "/n", "value": "/v", "parse_value": True}
        self.assertEqual(self.look_up(rows(3), stub.url, query, "not JSON"), {0: [1], 1: [2]})
        self.assertEqual(stub.bodies(), ['["1: 0","2: 1","3: 2"]'])

    def test_missing_entries_are_never_matched_by_position(self):
        stub = self.stub(lambda request: reply(request, {"stop": "length", "all": [n for n in json.loads(request.seen.body) if n != 1]}))
        query = {"path": "/q", "request": "${payload:id}", "format": "json_array", "responses": "/all", "stop_reason": "/stop"}
        self.assertEqual(self.look_up(rows(4), stub.url, query | {"split_on_reject": True}, "ended with"), {0: 0, 2: 2, 3: 3})

    def test_a_missing_index_is_waited_for(self):
        stub = self.answering([{"error": {"type": "index_not_found_exception", "reason": "no such index"}}], [7])
        query = {"path": "/q", "request": "{}", "responses": "", "error": "/error/reason"}
        self.assertEqual(self.look_up(rows(1), stub.url, query), {0: 7})

    def test_requests_per_message_run_concurrently(self):
        def echo(request):
            self.until(lambda: len(stub.requests) >= 3)
            reply(request, {"error": "no good"} if b"1" in request.seen.body else request.seen.body)

        stub = self.stub(echo)
        query = {"path": "/q", "request": '{"v":${payload:id}}', "per_message": True, "value": "/v", "error": "/error"}
        self.assertEqual(self.look_up(rows(3), stub.url, query, "no good"), {0: 0, 2: 2})


class Presets(bulk.Case):
    def test_typesense(self):
        stub = self.answering(b'{"success":true}\n{"success":false,"code":400,"error":"no good"}', {"success": True})
        deletes = [change("delete", {"id": key}) for key in (1, "a,b", "*", "a`,`b")]
        messages = [*rows(2), change("update", {"id": "0"}, unchanged=["text"]), *deletes, change("truncate", {})]
        target = {"url": stub.url, "collection": "c", "key": "id", "api_key": "test-key", "on_truncate": "delete"}
        self.deliver(messages, {"typesense": target}, "no good", *["other documents"] * 2)
        expected = [
            ("POST", "/collections/c/documents/import?action=upsert", '{"id":"0"}\n{"id":"1"}\n'),
            ("POST", "/collections/c/documents/import?action=emplace", '{"id":"0"}\n'),
            ("DELETE", "/collections/c/documents?filter_by=id:[1,%60a%2Cb%60]", ""),
            ("DELETE", "/collections/c/documents?truncate=true", ""),
        ]
        self.assertEqual(calls(stub), expected)
        headers = [stub.requests[0].headers[name] for name in ("x-typesense-api-key", "content-type", "authorization")]
        self.assertEqual(headers, ["test-key", "text/plain", None])

    def test_meilisearch_refuses_a_compression_that_it_cannot_read(self):
        options = {"url": "http://127.0.0.1:1", "index": "i", "key": "id", "compression": "zstd"}
        self.assert_check_refuses("meilisearch", [("output", options, "none or gzip")])

    def test_qdrant(self):
        stub = self.stub()
        messages = [{"id": 1, "vector": [0.5]}, {"id": 2, "vector": [0.5], "title": "x"}]
        messages += [change("delete", {"id": 1}), change("truncate", {})]
        output = {"qdrant": {"url": stub.url, "collection": "c", "key": "id", "api_key": "test-key", "on_truncate": "delete"}}
        self.deliver(messages, output, "does not store the top-level field")
        expected = [
            ("PUT", "/collections/c/points?wait=true", '{"points":[{"id":1,"vector":[0.5]}]}'),
            ("POST", "/collections/c/points/delete?wait=true", '{"points":[1]}'),
            ("POST", "/collections/c/points/delete?wait=true", '{"filter":{}}'),
        ]
        self.assertEqual((calls(stub), stub.requests[0].headers["api-key"]), (expected, "test-key"))

    def test_qdrant_is_read_by_scrolling(self):
        stub = self.answering(*({"result": {"points": [{"id": n}], "next_page_offset": offset}} for n, offset in ((0, 1), (1, None))))
        self.assertEqual(self.received({"qdrant": {"url": stub.url, "collection": "c"}}), rows(2))
        pages = [(method, target, json.loads(body)["offset"]) for method, target, body in calls(stub)]
        self.assertEqual(pages, [("POST", "/collections/c/points/scroll", offset) for offset in (None, 1)])

    def test_a_missing_collection_is_waited_for(self):
        stub = self.stub(lambda request: request.reply(404 if len(stub.requests) == 1 else 200))
        self.deliver(rows(1), {"qdrant": {"url": stub.url, "collection": "c", "key": "id"}})
        self.assertEqual(stub.bodies(), ['{"points":[{"id":0}]}'] * 2)

    def test_transfer_takes_the_index_from_the_path(self):
        stub = self.answering({"taskUid": 7, "status": "succeeded"})
        self.write("in.jsonl", '{"k":1}\n')
        done = self.bridge("transfer", "file:in.jsonl?format=lines", f"meilisearch://127.0.0.1:{stub.server_port}/i?key=k", "--drain")
        self.assertEqual(calls(stub), [("POST", "/indexes/i/documents?primaryKey=k", '{"k":1}\n'), ("GET", "/tasks/7", "")], done.stderr)

    def test_a_uri_takes_options_from_a_document(self):
        stub = self.stub(lambda handler: handler.reply())
        self.write("in.jsonl", '{"k":1}\n')
        self.write("bulk.yaml", "url: http://127.0.0.1:1\nupsert: {path: /file, method: PUT}\n")
        base = f"http-bulk://?url=http://127.0.0.1:{stub.server_port}&"
        for parameters, request in (
            ("config_file=bulk.yaml", ("PUT", "/file")),
            ("config_file=bulk.yaml&upsert.path=/own", ("PUT", "/own")),
            ('config={"upsert":{"path":"/json"}}', ("POST", "/json")),
            ("config=http_bulk: {upsert: {path: /typed}}", ("POST", "/typed")),
            ("config=upsert:%0A%20path:%20/yaml", ("POST", "/yaml")),
        ):
            done = self.bridge("transfer", "file:in.jsonl?format=lines", base + parameters, "--drain")
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertEqual(calls(stub)[-1][:2], request)
        for parameters, text in (
            ("config_file=absent.yaml", "absent.yaml.*cannot be read"),
            ("config=", "expected a map"),
            ("config={typo: 1}", "config:1:2.*typo"),
            ("config={}&config_file=bulk.yaml", "only one"),
        ):
            done = self.bridge("transfer", "file:in.jsonl?format=lines", base + parameters, "--drain")
            self.assertEqual(done.returncode, 2, done.stderr)
            self.assertRegex(done.stderr, text)


if __name__ == "__main__":
    bridge.main()
