"""Bodies in the built-in formats, with Python's csv and json modules at the other end."""

import csv
import gzip
import hmac
import io
import json

import bridge
import web
from routes import file, route

ROWS = [{"id": str(n), "note": note} for n, note in enumerate(["a,b", 'say "é"', "two\nlines", ""])]
MANY = [{"id": str(n), "note": "x" * 50} for n in range(100_000)]
TYPED = {"format": "csv", "csv": {"types": {"id": "integer"}}}


def as_csv(rows, **dialect):
    text = io.StringIO()
    writer = csv.DictWriter(text, list(rows[0]), **dialect)
    writer.writeheader()
    writer.writerows(rows)
    return text.getvalue().encode()


def rows_of(body):
    return list(csv.DictReader(io.StringIO(body.decode(), newline="")))


def poll(stub, **options):
    return {"http": {"url": stub.url, "mode": "poll", "poll_interval": "100ms", "format": "csv"} | options}


class Listener(web.Case):
    def test_each_record_is_stored_before_the_response(self):
        for name, body in (
            ("csv", as_csv(ROWS)),
            ("tsv", as_csv(ROWS, delimiter="\t")),
            ("json_array", json.dumps(ROWS, indent=2).encode()),
            ("jsonl", "\n".join(map(json.dumps, ROWS)).encode()),
            ("raw", "\n".join(map(json.dumps, ROWS)).encode()),
        ):
            running = self.listen(web.envelopes(name), format=name)
            response = self.post(body, {"x-shop": "7"})
            self.assertEqual((response.status, response.body), (202, b"4 messages processed"))
            self.assertEqual([message["payload"] for message in self.messages(name)], ROWS)
            metadata = self.messages(name)[3]["metadata"]
            self.assertEqual([metadata[key] for key in ("x-shop", "http_stream_index", "http_stream_format")], ["7", "3", name])
            self.stop(running)

    def test_a_large_compressed_upload_arrives_in_order(self):
        self.listen(file("out"), format="csv")
        self.assertEqual(self.post(gzip.compress(as_csv(MANY)), {"content-encoding": "gzip"}).status, 202)
        self.assertTrue(self.messages() == MANY)

    def test_fire_and_forget_delivers_every_record(self):
        running = self.listen(file("out"), format="csv", fire_and_forget=True)
        self.assertEqual(self.post(as_csv(MANY)).status, 202)
        self.stop(running)
        self.assertTrue(self.messages() == MANY)

    def test_a_malformed_record_is_one_dead_letter(self):
        running = self.listen(file("out"), **TYPED)
        response = self.post(b"id\n1\nx\n3\n")
        self.assertEqual((response.status, response.body[:6]), (422, b"1 of 3"))
        self.assertEqual(self.messages(), [{"id": 1}, {"id": 3}])
        self.stop(running)
        (letter,) = self.dead_letters(running)
        self.assertIn("the request body: line 3, record 2", str(letter))

    def test_a_refused_body_gives_no_message(self):
        self.listen(file("out"), format="csv", max_message_bytes=1000)
        large = as_csv(MANY[:100])
        for status, body, headers in (
            (413, large, {}),
            (413, gzip.compress(large), {}),
            (400, gzip.compress(as_csv(ROWS))[:-9], {}),
            (400, gzip.compress(as_csv(ROWS)) + b"more,rows\n", {}),
            (400, b'"id\n1\n', {}),
            (415, as_csv(ROWS), {"content-type": "multipart/form-data; boundary=x"}),
            (202, b"", {}),
            (202, b"id\nlast\n", {}),
        ):
            self.assertEqual(self.post(body, headers).status, status, body)
        self.assertEqual(self.messages(), [{"id": "last"}])

    def test_a_truncated_array_is_not_a_success(self):
        self.listen(file("out"), format="json_array")
        for body in (b'[{"a":1},{"a"', b'[{"a":1},', b'[{"a":1}'):
            self.assertIn(self.post(body).status, (400, 422), body)

    def test_the_signature_is_verified_before_the_first_record(self):
        self.listen(file("out"), format="csv", hmac={"secret": "key"})
        for key, status in ((b"other", 401), (b"key", 202)):
            signature = hmac.new(key, as_csv(ROWS), "sha256").hexdigest()
            self.assertEqual(self.post(as_csv(ROWS), {"x-hub-signature-256": signature}).status, status)
        self.assertEqual(self.messages(), ROWS)

    def test_a_repeated_upload_has_the_same_ids(self):
        self.listen(web.envelopes(), format="csv")
        for name in "aab":
            self.post(as_csv(ROWS), {"message-id": name})
        ids = [message["message_id"] for message in self.messages()]
        self.assertEqual((ids[:4], len(set(ids))), (ids[4:8], 8))

    def test_replies_to_a_body_in_another_encoding_are_lines(self):
        self.listen(format="csv", encoding="windows-1251")
        self.assertEqual(self.post("a\nЖ\nЯ\n".encode("cp1251")).body.decode(), '{"a":"Ж"}\n{"a":"Я"}\n')


class Poll(web.Case):
    def test_a_drain_reads_a_large_file_once(self):
        body = as_csv(MANY)
        for reply in ((body,), (gzip.compress(body),), (gzip.compress(body), ("content-encoding", "gzip"))):
            stub = self.stub(lambda handler, reply=reply: handler.reply(200, *reply))
            self.assertTrue([json.loads(line) for line in self.received(poll(stub))] == MANY)
            self.assertEqual([request.headers["accept"] for request in stub.requests], ["text/csv, */*;q=0.1"])

    def test_a_damaged_version_is_reported_and_requested_again(self):
        steps = [(200, b"id\n1\nx\n", ("etag", "a")), (200, b'"id', ("etag", "b")), (200, b"id\n2\n", ("etag", "b"))]
        stub = self.stub(lambda handler: handler.reply(*(steps.pop(0) if steps else (304,))))
        running = self.host(r=route(poll(stub, **TYPED), file("out")))
        self.until(lambda: len(stub.requests) > 3)
        self.stop(running)
        self.assertEqual((self.messages(), len(self.dead_letters(running))), ([{"id": 1}, {"id": 2}], 1))
        self.assertEqual([request.headers["if-none-match"] for request in stub.requests[:4]], [None, "a", "a", "b"])
        self.assertIn("the response is not valid csv", running.text)

    def test_a_file_that_grows_is_reported_once(self):
        steps = [(200, b"id\n" + b"1\n" * count) for count in (1, 2, 3)]
        stub = self.stub(lambda handler: handler.reply(*(steps.pop(0) if steps else (304,))))
        running = self.host(r=route(poll(stub), file("out")))
        self.until(lambda: len(self.lines()) == 6)
        self.stop(running)
        self.assertEqual(running.text.count("the polled file has grown"), 1)

    def test_a_stop_inside_a_file_is_reported(self):
        stub = self.stub(lambda handler: handler.reply(200, as_csv(MANY)))
        slow = web.with_steps(file("out"), {"delay": {"delay": "200ms"}})
        running = self.host(r=route(poll(stub), slow, batch_size=10))
        self.until(self.lines)
        self.stop(running)
        self.assertIn("stopped before the last record", running.text)
        self.assertEqual(len(stub.requests), 1)

    def test_an_unreadable_response_fails_a_drain(self):
        for body, error in ((b'"id', "not valid csv"), (gzip.compress(as_csv(MANY[:100])), "raise max_response_bytes")):
            stub = self.stub(lambda handler, body=body: handler.reply(200, body))
            self.assertIn(error, self.drain(poll(stub, max_response_bytes=1000), file("out"), 1).text)


class Output(web.Case):
    def send_rows(self, rows, stub, **options):
        return self.send([json.dumps(row) for row in rows], {"http": {"url": stub.url, "format": "csv", "concurrency": 1} | options})

    def test_each_request_is_a_complete_file(self):
        stub, rows = self.stub(), ROWS + MANY[:20_000]
        self.send_rows(rows, stub, compression="gzip", compression_threshold_bytes=0)
        self.assertGreater(len(stub.requests), 1)
        self.assertTrue([row for request in stub.requests for row in rows_of(gzip.decompress(request.body))] == rows)
        types = {(request.headers["content-type"], request.headers["content-encoding"]) for request in stub.requests}
        self.assertEqual(types, {("text/csv; charset=utf-8", "gzip")})

    def test_a_put_can_be_repeated_but_does_not_replace_an_earlier_batch(self):
        stub = self.stub(lambda handler: handler.reply(503 if len(stub.requests) == 1 else 200))
        target = {"http": {"url": stub.url + "/${payload:day}.csv", "method": "PUT", "format": "csv", "concurrency": 1}}
        rows = [{"day": day, "n": str(n)} for n, day in enumerate(("mon", "mon", "tue", "mon"))]
        running = self.send([json.dumps(row) for row in rows], target, code=3)
        stored = {request.target: rows_of(request.body) for request in stub.requests[1:]}
        letters = self.dead_letters(running)
        self.assertEqual(sorted(request.target for request in stub.requests[1:]), ["/mon.csv", "/tue.csv"])
        self.assertEqual(len(stored["/mon.csv"]) + len(stored["/tue.csv"]) + len(letters), len(rows))
        self.assertIn("this PUT would replace it", str(letters))

    def test_rows_that_the_format_or_the_server_refuses_fail_alone(self):
        stored = []

        def script(handler):
            if len(stub.requests) == 1:
                return handler.reply(503)
            if b"bad" in handler.seen.body:
                return handler.reply(422)
            stored.extend(rows_of(handler.seen.body))
            return handler.reply()

        stub = self.stub(script)
        rows = [7, *ROWS[:2], {"other": 1}, {"id": "bad", "note": ""}, *ROWS[2:], 8]
        running = self.send_rows(rows, stub, csv={"columns": ["id", "note"], "on_mismatch": "fail"})
        self.assertCountEqual(stored, ROWS)
        self.assertEqual(len(self.dead_letters(running)), 4)

    def test_each_url_gets_its_own_file(self):
        stub = self.stub()
        self.send_rows([{"to": name} for name in "aab"], stub, format="json_array", url=stub.url + "/${payload:to}")
        files = [(request.target, json.loads(request.body)) for request in stub.requests]
        self.assertEqual(files, [("/a", [{"to": "a"}] * 2), ("/b", [{"to": "b"}])])


class Options(web.Case):
    def test_a_query_parameter_with_the_name_of_an_option_reaches_the_server(self):
        stub = self.stub(lambda handler: handler.reply(200, b"a\n1"))
        uri = stub.url + "/x?format=csv&encoding=x&csv=1&mode=poll"
        self.assertEqual(self.bridge("transfer", uri, "-", "--drain").stdout, "a\n1\n")
        self.assertEqual(self.bridge("transfer", uri + "&option.format=csv", "-", "--drain").stdout, '{"a":"1"}\n')
        self.assertEqual({request.target for request in stub.requests}, {"/x?format=csv&encoding=x&csv=1"})

    def test_check_refuses_contradicting_options(self):
        url = {"url": f"http://127.0.0.1:{self.port}"}
        base = url | {"format": "csv"}
        rows = [
            ("input", base | {"mode": "sse"}, "mode: sse"),
            ("input", base | {"mode": "poll", "pages": {"items": ""}}, "with pages"),
            ("input", base | {"receive_streamable": True}, "both split"),
            ("input", base | {"csv": {"separator": "ab"}}, "csv.separator"),
            ("input", url | {"format": "envelope"}, "envelope"),
            ("input", url | {"format": "cvs"}, "cvs"),
            ("output", base | {"batch_format": "lines"}, "both join"),
            ("output", base | {"method": "get"}, "has a body"),
            ("output", base | {"compression": "snappy"}, "use gzip"),
            ("output", url | {"compression": "snappy"}, "use gzip"),
            ("output", url | {"format_options": {"a": 1}}, "format_options"),
        ]
        self.assert_check_refuses("http", rows)


if __name__ == "__main__":
    bridge.main()
