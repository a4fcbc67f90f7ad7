"""The http output: requests, statuses, templates, batches, credentials and streamed responses."""

import base64
import gzip
import json
import os
import re
import socket
import struct
import threading
import urllib.parse

import bridge
import servers
import web
from routes import file, numbers, route
from web import envelopes, with_steps


def http(stub, path="", **options):
    return {"http": {"url": stub.url + path} | options}


def asked(target, **options):
    return {"request": {"to": target, "forward_to": envelopes()} | options}


class Case(web.Case):
    def errors(self, running):
        return [letter["error"] for letter in sorted(self.dead_letters(running), key=lambda letter: letter["id"])]


class Requests(Case):
    def test_messages_are_posted_over_pooled_connections(self):
        stub = self.stub()
        self.send(numbers(300), http(stub, "/in", concurrency=4))
        self.assertEqual(sorted(stub.bodies(), key=int), numbers(300))
        self.assertEqual({(one.method, one.target) for one in stub.requests}, {("POST", "/in")})
        self.assertLessEqual(len({one.port for one in stub.requests}), 4)

    def test_one_request_at_a_time_keeps_the_order(self):
        stub = self.stub()
        self.send(numbers(100), http(stub, concurrency=1), batch_size=7)
        self.assertEqual(stub.bodies(), numbers(100))

    def test_a_key_that_repeats_the_message_id_is_left_out_without_a_warning(self):
        for key, warns in (("\x01" * 16, False), ("\x02" * 16, True)):
            record = {"message_id": "01010101-0101-0101-0101-010101010101", "payload": "x", "metadata": {"key": key}}
            running = self.drain(file(self.write("keyed", json.dumps(record) + "\n"), format="envelope"), http(self.stub()))
            self.assertEqual('the header "key" was dropped' in running.text, warns, running.text)

    def test_metadata_becomes_headers_but_cannot_add_a_line(self):
        stub = self.stub()
        metadata = {
            "X-A": "1",
            "x-b": "theirs",
            "host": "evil",
            "content-length": "1",
            "authorization": "theirs",
            "x-bad": "a\r\nx-evil: 1",
            "bad name": "1",
            "http_version": "HTTP/1.0",
            "content_type": "text/x",
            "x-empty": "",
        }
        target = http(stub, headers={"X-B": "ours ${payload:n}"}, token="t0ken")
        running = self.drain(self.from_messages(({"n": 1}, metadata), ({"n": "\r\nx-evil: 1"}, {})), target)
        (request,) = stub.requests
        self.assertEqual(
            {name.lower(): value for name, value in request.headers.items()},
            {
                "host": stub.url[7:],
                "user-agent": "mqbridge",
                "accept": "*/*",
                "content-length": "7",
                "x-a": "1",
                "x-b": "ours 1",
                "x-empty": "",
                "authorization": "Bearer t0ken",
                "content-type": "text/x",
                "message-id": "00000000-0000-0000-0000-000000000001",
            },
        )
        self.assertEqual(self.counts(running), {"headers_left_out": 3})
        self.assertIn("headers.x-b: the value contains a control character", self.errors(running)[0])
        self.drain(self.from_messages(({}, metadata)), http(stub, metadata_headers=False, message_id_header=""))
        self.assertEqual([stub.requests[1].headers[name] for name in ("x-a", "message-id", "content-type")], [None, None, "text/x"])

    def test_template_values_are_encoded_and_cannot_climb_the_path(self):
        stub = self.stub()
        values = ["a b/ü?#@", "..", "../x", "..;", "a\\..", ""]
        running = self.send([json.dumps({"id": one}) for one in values], http(stub, "/orders/${payload:id}?q=${payload:id}", method="put"))
        encoded = "a%20b%2F%C3%BC%3F%23%40"
        self.assertEqual([(one.method, one.target) for one in stub.requests], [("PUT", f"/orders/{encoded}?q={encoded}")])
        self.assertEqual(["segment" in error for error in self.errors(running)], [True] * 4 + [False])
        running = self.send(['{"id":"a/b"}', '{"id":"a/../../b"}'], http(stub, "/orders/${payload:id | raw}"))
        self.assertEqual((stub.requests[-1].target, len(stub.requests), len(self.errors(running))), ("/orders/a/b", 2, 1))

    def test_metadata_fills_only_what_the_configuration_leaves_open(self):
        stub = self.stub()
        source = self.from_messages(({}, {"http_method": "DELETE", "http_path": "//evil/a b", "http_query": "x=1#y"}))
        for target in (
            http(stub, forward_method=True),
            http(stub, "/ours?q", method="PUT"),
            {"http": {"url": stub.url, "path": "/ours", "forward_method": True}},
            http(stub, "/ours?q", method="PUT", allow_metadata_override=True),
        ):
            self.drain(source, target)
        theirs = ("DELETE", "/evil/a%20b?x=1%23y")  # the stub merges leading slashes
        self.assertEqual(
            [(one.method, one.target) for one in stub.requests], [theirs, ("PUT", "/ours?q"), ("DELETE", "/ours"), theirs]
        )
        bad = [{"http_path": "@evil/"}, {"http_path": "/a/%2e%2e/b"}, {"http_query": "%zz"}, {"http_method": "GET / HTTP/1.1\r\n"}]
        running = self.drain(self.from_messages(*[({}, one) for one in bad]), http(stub, forward_method=True))
        self.assertEqual((len(self.errors(running)), len(stub.requests)), (4, 4))

    def test_compression(self):
        stub = self.stub()
        self.send(["x" * 2000, "small"], http(stub, compression_enabled=True, concurrency=1))
        self.assertEqual([one.headers["content-encoding"] for one in stub.requests], ["gzip", None])
        self.assertEqual((gzip.decompress(stub.requests[0].body), stub.requests[1].body), (b"x" * 2000, b"small"))

    def test_a_batch_is_one_request_for_each_target(self):
        stub = self.stub()
        lines = ['{"t":"a"}', '{"t":"a","n":2}', '{"t":"a"},{"t":"forged"}', '{"t":"b"}']
        for form, bodies in (
            ("ndjson", ['{"t":"a"}\n{"t":"a","n":2}\n', '{"t":"b"}\n']),
            ("json_array", ['[{"t":"a"},{"t":"a","n":2}]', '[{"t":"b"}]']),
        ):
            stub.requests.clear()
            running = self.send(lines, http(stub, "/${payload:t}", batch_format=form, concurrency=1))
            self.assertEqual((stub.bodies(), [one.target for one in stub.requests], len(self.errors(running))), (bodies, ["/a", "/b"], 1))

    def test_a_batch_of_lines_refuses_what_would_be_divided_or_dropped(self):
        stub = self.stub()
        lines = [json.dumps({"text": text}) for text in ("a", "b\nc", "", "d\n")]
        step = {"steps": [{"transform": {"expression": "text", "format": "bytes"}}]}
        for options, body, errors in (({}, "a\nd\n", 2), ({"verbatim": True}, "a\nb\nc\n\nd\n", 0)):
            stub.requests.clear()
            running = self.send(lines, http(stub, batch_format="lines", concurrency=1, **options) | step)
            self.assertEqual(("".join(stub.bodies()), len(self.errors(running))), (body, errors))

    def test_a_rejected_batch_is_halved_until_the_bad_message_is_alone(self):
        stored = []
        stub = self.stub(lambda h: h.reply(400) if 13 in (rows := json.loads(h.seen.body)) else (stored.extend(rows), h.reply()))
        running = self.send(numbers(64), http(stub, batch_format="json_array"))
        self.assertEqual((sorted(stored), len(self.errors(running)), len(stub.requests)), ([n for n in range(64) if n != 13], 1, 13))

    def test_transfer_takes_a_url(self):
        stub = self.stub()
        done = self.bridge("transfer", self.write("in.jsonl", '{"a":1}\n'), stub.url + "/in?key=1&method=PUT")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(
            [(one.method, one.target, one.headers["content-type"], one.body) for one in stub.requests],
            [("PUT", "/in?key=1", "application/json", b'{"a":1}')],
        )

    def test_mistakes_in_the_configuration(self):
        url = {"url": "http://127.0.0.1:1/a"}
        self.assert_check_refuses(
            "http",
            [
                ("output", {"url": "example.com/a"}, "expected a URL such as"),
                ("output", {"url": "http://${payload:host}/a"}, "a token cannot set the scheme, host or port"),
                ("output", {"url": "http://example.com${payload:path}"}, "a token cannot set the scheme, host or port"),
                ("output", url | {"path": "/b"}, "url already has a path"),
                ("output", url | {"tls": {"required": True}}, "the URL has no TLS scheme"),
                ("output", url | {"basic_auth": ["ada", "pass"], "token": "t0ken"}, "set only one of"),
                ("output", url | {"headers": {"Content-Length": "77"}}, "is set by the endpoint"),
            ],
        )

    def test_check_connect_sends_no_request(self):
        stub = self.stub()
        self.assertEqual((self.check({"static": "x"}, http(stub), "--connect").returncode, stub.requests), (0, []))
        done = self.check({"static": "x"}, {"http": {"url": f"http://127.0.0.1:{self.port}"}}, "--connect")
        self.assertEqual(done.returncode, 1)
        self.assertIn("Connection refused", done.stdout + done.stderr)


class Failures(Case):
    def test_which_answers_are_retried(self):
        def reset(handler):
            handler.connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            handler.rfile.close()
            handler.connection.close()
            handler.close_connection = True

        def cut(handler):
            handler.wfile.write(b"HTTP/1.1 200 OK\r\ncontent-length: 100\r\n\r\nshort")
            handler.close_connection = True

        steps = {
            b"1": [
                lambda h: h.reply(408),
                lambda h: h.reply(429, b"", ("retry-after", "2")),
                lambda h: h.reply(503),
                reset,
                web.Handler.reply,
            ],
            b"2": [lambda h: h.reply(400, b"e" * 1024 + b"TAIL")],
            b"3": [lambda h: h.reply(404)],
            b"4": [lambda h: h.reply(302)],
            b"5": [cut],
        }
        stub = self.stub(lambda h: steps[h.seen.body].pop(0)(h))
        running = self.send(
            "12345",
            with_steps(http(stub, "/secret-path", reject_statuses=[302, 404]), {"retry": {"max_attempts": 6, "initial_interval": "10ms"}}),
        )
        self.assertEqual(sorted(stub.bodies()), list("111112345"))
        first = [one.at for one in stub.requests if one.body == b"1"]
        self.assertGreaterEqual(first[2] - first[1], 2)
        self.assertEqual(running.ledgers()["r"]["delivered"], 2)
        self.assertEqual(
            sorted(error.split(f"{stub.url}: ")[1] for error in self.errors(running)),
            ["status 302 (redirects are not followed)", "status 400: " + "e" * 1024, "status 404"],
        )
        self.assertNotIn("secret-path", running.text)

    def test_retry_statuses_and_pass_through_status(self):
        answers = [404, 200, 503]
        stub = self.stub(lambda h: h.reply(answers.pop(0)))
        self.assertEqual(self.send("1", http(stub, retry_statuses=[404])).ledgers()["r"]["delivered"], 1)
        self.drain({"static": {"body": "x", "count": 1}}, asked(http(stub, pass_through_status=True)))
        self.assertEqual(self.messages()[0]["metadata"]["http_status_code"], "503")

    def test_a_server_that_is_down_loses_nothing(self):
        running = self.host("--drain", r=route(self.append(numbers(50)), {"http": {"url": f"http://127.0.0.1:{self.port}"}}))
        self.assertTrue(running.wait_for(r"cannot connect to 127.0.0.1:\d+: Connection refused"))
        server = self.listen(file("out"))
        self.assertEqual(running.end(), 0, running.text)
        self.stop(server)
        self.assert_all(self.lines(), numbers(50))

    def test_a_server_that_closes_pooled_connections(self):
        stub = self.stub(lambda h: (h.reply(), setattr(h, "close_connection", True)))
        self.send(numbers(40), http(stub, concurrency=2))
        self.assert_all(stub.bodies(), numbers(40))

    def test_responses_are_framed_and_matched_to_their_requests(self):
        responses = {
            b"chunked": b"HTTP/1.1 400 Bad\r\ntransfer-encoding: chunked\r\n\r\n2;x=y\r\nab\r\n1\r\nc\r\n0\r\ntrailer: 1\r\n\r\n",
            b"interim": b"HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Hints\r\nlink: x\r\n\r\nHTTP/1.1 404 No\r\ncontent-length: 1\r\n\r\nd",
            b"surplus": b"HTTP/1.1 204 None\r\n\r\nHTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n",
            b"until the end": b"HTTP/1.0 410 Gone\r\n\r\nef",
            b"x" * 8_000_000: b"HTTP/1.1 201 Created\r\ncontent-length: 0\r\n\r\n",
        }

        def script(handler):
            data = responses[handler.seen.body]
            for part in [data] if handler.seen.body == b"surplus" else re.findall(b".{1,7}", data, re.S):
                handler.wfile.write(part)
            handler.close_connection = data.startswith(b"HTTP/1.0")

        stub = self.stub(script)
        running = self.send([body.decode() for body in responses], http(stub, concurrency=1, reject_statuses=[404, 410]))
        self.assertEqual(
            [error.split(f"{stub.url}: ")[1] for error in self.errors(running)], ["status 400: abc", "status 404: d", "status 410: ef"]
        )
        self.assertEqual((running.ledgers()["r"]["delivered"], len(stub.requests)), (2, 5))

    def test_a_server_with_sloppy_responses_still_gets_everything(self):
        for response, repeats in ((b"HTTP/1.1 200\r\ncontent-length: 0\r\n\r\n", 0), (b"HTTP/1.1 200 OK\ncontent-length: 0\n\n", 1)):
            with self.subTest(response):
                stub = self.stub(lambda h, response=response: h.wfile.write(response))
                self.send(numbers(20), http(stub, concurrency=1, request_timeout="2s"))
                self.assert_all(stub.bodies(), numbers(20), repeats)

    def test_a_success_that_arrives_early_does_not_cut_the_request_short(self):
        server, size = self.enterContext(socket.create_server(("127.0.0.1", self.port))), 12_000_000
        server.settimeout(bridge.PATIENCE)
        running = self.host("--drain", r=route(self.append(["#" * size]), {"http": {"url": f"http://127.0.0.1:{self.port}"}}))
        link = self.enterContext(server.accept()[0])
        head = link.recv(1000)
        link.sendall(b"HTTP/1.1 202 Accepted\r\ncontent-length: 0\r\n\r\n")
        self.assertEqual(self.status(running)["delivered"], 0)
        self.assertEqual((head + web.read_to_end(link)).count(b"#"), size)
        self.assertEqual(running.end(), 0, running.text)

    def test_endless_responses_that_nobody_reads_are_cut_off(self):
        starts = {b"body": b"\r\n", b"headers": b"", b"chunk": b"transfer-encoding: chunked\r\n\r\n1;"}

        def script(handler):
            handler.wfile.write(b"HTTP/1.1 200 OK\r\n" + starts[handler.seen.body])
            while True:
                handler.wfile.write(b"x" * 6000 if handler.seen.body == b"chunk" else b"x: y\r\n" * 1000)

        running = self.send(["body", "headers", "chunk"], http(self.stub(script), max_response_bytes=100000))
        self.assertEqual(running.ledgers()["r"]["delivered"], 2)
        self.assertRegex("".join(self.errors(running)), "more than 1000 headers or 256 KiB")

    def test_a_server_that_never_answers_or_never_ends(self):
        def script(handler):
            if handler.seen.body == b"silent":
                return handler.hang()
            if handler.seen.body == b"bomb":
                return handler.reply(200, gzip.compress(bytes(1 << 24)), ("content-encoding", "gzip"))
            handler.wfile.write(b"HTTP/1.1 200 OK\r\n" + (b"\r\n" if handler.seen.body == b"body" else b""))
            while True:
                handler.wfile.write(b"x: y\r\n" * 1000)

        target = asked(http(self.stub(script), request_timeout="2s", max_response_bytes=100000), on_error="pass")
        self.send(["silent", "bomb", "body", "headers"], target)
        self.assertEqual(
            [one["metadata"]["mqb.request.error"].rsplit(": ", 1)[1] for one in self.messages()],
            [
                "no complete response within 2000 ms",
                *["the response exceeds the limit of 100000 bytes"] * 2,
                "the response has more than 1000 headers or 256 KiB of them",
            ],
        )

    def test_a_stop_cancels_requests_that_are_never_answered(self):
        stub = self.stub(web.Handler.hang)
        running = self.host(r=route(self.append(numbers(50)), http(stub, request_timeout="10m"), shutdown_timeout="3s"))
        self.until(lambda: len(stub.requests) == 20)
        self.stop(running, 1)
        self.assertEqual((running.ledgers()["r"]["returned"], len(stub.requests)), (50, 20))


class Credentials(Case):
    def test_a_redirect_is_not_followed(self):
        other = self.stub()
        stub = self.stub(lambda h: h.reply(307, b"", ("location", other.url)))
        running = self.send("1", http(stub, basic_auth=["ada", "S3cr3t"], reject_statuses=[307]))
        self.assertEqual((stub.requests[0].headers["authorization"], other.requests), ("Basic YWRhOlMzY3IzdA==", []))
        self.assertNotRegex(running.text + self.errors(running)[0], "S3cr3t|YWRh")

    def test_a_caller_s_credentials_are_not_forwarded(self):
        stub = self.stub(lambda h: h.reply(201, b"made", ("x-made", "1")))
        self.listen(http(stub, forward_method=True))
        response = self.post(b"x", {"authorization": "a", "cookie": "b", "x-api-key": "c", "x-other": "d"}, "/p?q", "PATCH")
        self.assertEqual((response.status, response.body, response.headers["x-made"]), (201, b"made", "1"))
        (request,) = stub.requests
        self.assertEqual((request.method, request.target), ("PATCH", "/p?q"))
        self.assertEqual([request.headers[name] for name in ("authorization", "cookie", "x-api-key", "x-other")], [None, None, None, "d"])
        self.assertNotIn("mqb.src", str(request.headers))

    def test_an_oauth2_token_is_shared_and_renewed_when_it_is_rejected(self):
        def issue(handler):
            count = len(issuer.requests)
            handler.reply(*((500, b'{"error":"busy"}') if count == 1 else (200, b'{"access_token":"t%d","expires_in":"600"}' % count)))

        issuer = self.stub(issue)
        stub = self.stub(lambda h: h.reply(200 if h.headers["authorization"] == "Bearer t3" else 401))
        oauth2 = {"token_url": issuer.url, "client_id": "id 1", "client_secret": "s&cret", "scope": "a b", "parameters": {"audience": "x"}}
        running = self.send(numbers(60), http(stub, oauth2=oauth2))
        self.assertEqual((running.ledgers()["r"]["delivered"], len(issuer.requests)), (60, 3))
        self.assertIn("cannot get an OAuth2 token: status 500: busy", running.text)
        self.assertEqual(base64.b64decode(issuer.requests[0].headers["authorization"][6:]), b"id%201:s%26cret")
        self.assertEqual(
            urllib.parse.parse_qs(issuer.bodies()[0]), {"grant_type": ["client_credentials"], "scope": ["a b"], "audience": ["x"]}
        )

    def test_a_rotated_token_file_is_read_after_a_401(self):
        token = self.write("token", "old-token")
        stub = self.stub(
            lambda h: h.reply() if h.headers["authorization"] == "Bearer new-token" else (token.write_text("new-token"), h.reply(401))
        )
        routes = json.dumps({"routes": {"r": route(self.append("1"), http(stub, token=f"${{file:{token}}}"))}})
        running = self.start("run", "--drain", self.write("routes.json", routes))
        self.assertEqual((running.end(), running.ledgers()["r"]["delivered"], len(stub.requests)), (0, 1, 2))

    def test_a_proxy(self):
        proxy = self.stub()
        self.send(
            "1", {"http": {"url": f"http://127.0.0.1:{self.port}/in", "proxy": proxy.url.replace("//", "//ada:pass@"), "no_proxy": ""}}
        )
        self.assertEqual(
            [(one.target, one.headers["proxy-authorization"]) for one in proxy.requests],
            [(f"http://127.0.0.1:{self.port}/in", "Basic YWRhOnBhc3M=")],
        )

    def test_tls_with_a_client_certificate(self):
        stub = self.stub(tls=self.server_tls())
        tls = {"ca_file": "ca.pem", "cert_file": "client.pem", "key_file": "locked.key", "cert_password": servers.PASSWORD}
        self.send("1", http(stub, tls=tls))
        running = self.host(r=route(self.append("2"), http(stub, tls=tls | {"ca_file": "stranger.pem"}), max_deliveries=1))
        running.wait_for("a message will be retried.*certificate is not trusted.*ca_file")
        self.assertEqual(stub.bodies(), ["1"])
        self.assertIn("tls.ca_file: cannot use 'none.pem'", self.send("3", http(stub, tls={"ca_file": "none.pem"}), code=1).text)

    def test_http2_over_tls(self):
        server = self.listen(envelopes(), tls=self.certificates("server"))
        self.send(numbers(200), {"https": {"url": f"https://localhost:{self.port}", "tls": {"ca_file": "ca.pem"}}})
        self.stop(server)
        self.assertEqual(
            sorted((one["payload"], one["metadata"]["http_version"]) for one in self.messages()), [(n, "HTTP/2.0") for n in range(200)]
        )


class Responses(Case):
    def test_request_forwards_the_response(self):
        stub = self.stub(
            lambda h: h.reply(201, gzip.compress(b'{"ok":1}'), ("X-A", "b"), ("content-encoding", "gzip"), ("http_status_code", "500"))
        )
        self.drain(self.from_messages(({}, {"correlation_id": "c1"})), asked(http(stub)))
        (message,) = self.messages()
        metadata = {key: value for key, value in message["metadata"].items() if key not in ("date", "server")}
        self.assertEqual(
            (message["payload"], metadata),
            (
                {"ok": 1},
                {
                    "x-a": "b",
                    "http.header.http_status_code": "500",
                    "http_status_code": "201",
                    "http_version": "HTTP/1.1",
                    "correlation_id": "c1",
                },
            ),
        )

    def test_lookup(self):
        stub = self.stub(lambda h: h.reply(200, b'{"name":"Ada"}') if h.path == "/users/1" else h.reply(404, b"no"))
        lookup = {"lookup": {"from": http(stub, "/users/${payload:id}", method="GET", pass_through_status=True), "into": "user"}}
        self.send(['{"id":1}', '{"id":2}'], with_steps(file("out"), lookup))
        self.assertEqual(self.messages(), [{"id": 1, "user": {"name": "Ada"}}, {"id": 2, "user": None}])
        self.assertEqual(stub.bodies(), ["", ""])

    def test_cookie_jar(self):
        stub = self.stub(lambda h: h.reply(200, b"", ("set-cookie", "a=1; Path=/"), ("set-cookie", "b=2")))
        self.send("12", with_steps(http(stub), {"cookie_jar": {}}), batch_size=1, send_window=1)
        self.assertEqual([one.headers["cookie"] for one in stub.requests], [None, "a=1; b=2"])

    def streaming(self, script, target):
        return http(self.stub(script), stream_response_to=target)

    def test_a_streamed_response_reaches_a_stream_buffer_item_by_item(self):
        def script(handler):
            handler.reply(200, b"id: 1\ndata: 10\n\n", ("content-type", "text/event-stream"), length=False)
            self.until(self.lines)
            handler.wfile.write(b"data: 20\n\n")

        running = self.host(
            "--drain",
            r=route(self.from_messages(({}, {"correlation_id": "c1"})), self.streaming(script, {"stream_buffer": {"topic": "s"}})),
            reader=route({"stream_buffer": {"topic": "s", "correlation_id": "c1"}}, envelopes()),
        )
        self.assertEqual(running.end(), 0, running.text)
        self.assertEqual(
            [
                (one["payload"], *(one["metadata"].get(key) for key in ("http_stream_index", "http_stream_end", "sse_id")))
                for one in self.messages()
            ],
            [(10, "0", "false", "1"), (20, "1", "false", None), ([], "2", "true", None)],
        )

    def test_a_busy_target_pauses_the_response(self):
        line, count, is_blocked, release = b'"' + b"x" * 65533 + b'"\n', 1000, threading.Event(), threading.Event()

        def script(handler):
            handler.reply(200, b"", ("content-type", "application/x-ndjson"), length=False)
            data = memoryview(line * count)
            while data:
                handler.connection.settimeout(None if is_blocked.is_set() else 1)
                try:
                    data = data[handler.connection.send(data) :]
                except TimeoutError:
                    is_blocked.set()

        target = self.stub(lambda h: (release.wait(), h.reply()))
        running = self.host("--drain", r=route(self.append("1"), self.streaming(script, http(target))))
        self.assertTrue(is_blocked.wait(bridge.PATIENCE))
        self.assertLess(self.memory_of(running) * (not os.environ.get("MQB_SANITIZED")), 32 << 10)
        release.set()
        self.assertEqual(running.end(), 0, running.text)
        self.assertEqual(sorted(len(one.body) for one in target.requests), [0] + [len(line) - 1] * count)

    def test_a_broken_stream_is_marked_and_retried_only_if_nothing_was_delivered(self):
        bodies = [b"", b"1\n2"]

        def script(handler):
            handler.wfile.write(b"HTTP/1.1 200 OK\r\ncontent-type: application/x-ndjson\r\ncontent-length: 99\r\n\r\n" + bodies.pop(0))
            handler.close_connection = True

        running = self.send("1", self.streaming(script, envelopes()))
        self.assertEqual(
            [(one["metadata"].get("http_stream_error"), one["metadata"]["http_stream_end"]) for one in self.messages()],
            [(None, "false"), ("true", "false"), (None, "true")],
        )
        self.assertEqual((self.messages()[0]["payload"], len(self.errors(running)), bodies), (1, 1, []))

    def test_a_stop_cancels_a_stream_whose_target_is_blocked(self):
        target = self.stub(web.Handler.hang)
        output = self.streaming(lambda h: h.reply(200, b"1\n2\n", ("content-type", "application/x-ndjson")), http(target))
        running = self.host(r=route(self.append("1"), output, shutdown_timeout="3s"))
        self.until(lambda: target.requests)
        self.stop(running, 1)
        self.assertEqual(running.ledgers()["r"]["returned"], 1)


if __name__ == "__main__":
    bridge.main()
