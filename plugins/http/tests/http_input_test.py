"""The http input as a listener: statuses, metadata, authentication, TLS, compression and streamed bodies."""

import base64
import concurrent.futures
import gzip
import hashlib
import hmac
import json
import os
import shutil
import socket
import ssl
import subprocess
import threading
import time

import bridge
import http2
import servers
import web
from routes import file, route
from web import ECHO, envelopes, with_steps

NDJSON = {"content-type": "application/x-ndjson"}
ID = "01234567-89ab-cdef-0123-456789abcdef"


class Requests(web.Case):
    def test_a_path_may_omit_its_leading_slash(self):
        self.listen(envelopes(), path="test")
        self.assertEqual([self.post(b"{}", {}, path).status for path in ("/test", "/other")], [202, 404])
        client = route({"static": {"body": "x", "count": 1}}, {"http": {"url": f"http://127.0.0.1:{self.port}", "path": "test"}})
        done = self.bridge(
            "run", "--drain", "--strict", "--state-dir", "client", self.write("client.json", json.dumps({"routes": {"c": client}}))
        )
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual([message["metadata"]["http_path"] for message in self.messages()], ["/test", "/test"])

    def test_a_request_becomes_a_message_and_gets_202_once_it_is_written(self):
        self.listen(envelopes())
        headers = {"X-Req": "a", "Authorization": "secret", "Cookie": "s=1", "Message-Id": ID, "http_path": "/forged", "mqb.error": "x"}
        response = self.post(b'{"n":1}', headers, "/orders/1?a=b%20c", "PUT")
        self.assertEqual((response.status, response.body, response.headers["message-id"]), (202, b"Message processed", ID))
        self.assertEqual(
            self.messages(),
            [
                {
                    "message_id": ID,
                    "payload": {"n": 1},
                    "metadata": {
                        "host": f"127.0.0.1:{self.port}",
                        "accept-encoding": "identity",
                        "content-length": "7",
                        "x-req": "a",
                        "message-id": ID,
                        "http.header.http_path": "/forged",
                        "http.header.mqb.error": "x",
                        "http_method": "PUT",
                        "http_path": "/orders/1",
                        "http_query": "a=b%20c",
                        "http_version": "HTTP/1.1",
                    },
                }
            ],
        )

    def test_golden_32_echoes_the_body_but_not_the_headers(self):
        golden = (servers.HERE / "../golden/32-http-echo.yaml").read_text().replace("18032", str(self.port))
        running = self.start("run", self.write("golden.yaml", golden))
        running.state = "state"
        self.until_state(running, name="echo")
        headers = {"Authorization": "Basic dXNlcjpwYXNz", "Content-Type": "text/x", "X-Req": "a", "Accept-Encoding": "gzip", "X-Id": ID}
        response = self.post(b"y" * 200, headers, "/echo")
        self.assertEqual((response.status, gzip.decompress(response.body)), (200, b"y" * 200))
        self.assertEqual(
            [response.headers[name] for name in ("content-type", "x-req", "x-served-by", "x-id")], ["text/x", None, "golden", ID]
        )
        self.assertEqual(self.post(b"small", headers, "/echo").body, b"small")
        refused = [
            self.post(b"x", headers, "/other"),
            self.post(None, headers, "/echo", "GET"),
            self.post(b"x", {}, "/echo"),
            self.post(b"x" * 10001, headers, "/echo"),
        ]
        self.assertEqual([one.status for one in refused], [404, 405, 401, 413])
        self.assertEqual((refused[1].headers["allow"], refused[2].headers["www-authenticate"]), ("POST", 'Basic realm="mqbridge"'))

    def test_a_reply_sets_status_headers_cookies_and_trailers_but_cannot_add_a_line(self):
        metadata = {
            "http_status_code": "201",
            "X-A": "b",
            "set-cookie": "a=1\nb=2",
            "http_trailer.sum": "7",
            "x-bad": "a\r\nx-evil: 1",
            "content-length": "1",
            "content_type": "text/html",
        }
        running = self.listen({"static": {"body": "made", "raw": True, "metadata": metadata}})
        head, body = self.exchange(b"POST / HTTP/1.1\r\nconnection: close\r\n\r\n").split(b"\r\n\r\n", 1)
        lines = [line for line in head.decode().split("\r\n") if not line.startswith(("date: ", "message-id: "))]
        self.assertEqual(
            sorted(lines),
            [
                "HTTP/1.1 201 Created",
                "connection: close",
                "content-type: text/html",
                "set-cookie: a=1",
                "set-cookie: b=2",
                "transfer-encoding: chunked",
                "x-a: b",
            ],
        )
        self.assertEqual(body, b"4\r\nmade\r\n0\r\nsum: 7\r\n\r\n")
        response = http2.Client(self.connect()).post(b"x")
        self.assertEqual((response.status, response.body, response.trailers), (201, b"made", {"sum": "7"}))
        self.assertTrue(running.wait_for('the header "x-bad" was dropped'))

    def test_head_http_1_0_and_pipelining(self):
        self.listen()
        data = self.exchange(
            b"HEAD / HTTP/1.1\r\ncontent-length: 3\r\n\r\nabc\r\nPOST / HTTP/1.1\r\ncontent-length: 3\r\n\r\ndef"
            b"POST http://other/x HTTP/1.0\r\ncontent-length: 3\r\n\r\nghi"
        )
        self.assertEqual([part.split(b"\r\n\r\n")[1] for part in data.split(b"HTTP/1.1 200 OK")[1:]], [b"", b"def", b"ghi"])

    def test_a_dead_letter_gets_422(self):
        running = self.listen(file("out.csv", format="csv"))
        self.assertEqual([self.post(body).status for body in (b"notjson", b'{"a":1}')], [422, 202])
        self.assertEqual(len(self.dead_letters(running)), 1)

    def test_deep_nesting_is_a_dead_letter(self):
        running = self.listen(with_steps(file("out"), {"filter": "a > 0"}))
        self.assertEqual([self.post(body).status for body in (b"[" * 100000 + b"]" * 100000, b'{"a":1}')], [422, 202])
        self.assertIn("nested deeper than 1000 levels", self.dead_letters(running)[0]["error"])

    def test_a_failing_request_does_not_block_the_others(self):
        stub = self.stub(lambda h: h.hang() if h.seen.body == b"hang" else h.reply(500 if h.seen.body == b"fail" else 200, h.seen.body))
        self.listen({"http": {"url": stub.url, "request_timeout": "10m"}}, request_timeout="10m")
        stuck = self.connect()
        stuck.sendall(b"POST / HTTP/1.1\r\ncontent-length: 4\r\n\r\nhang")
        self.until(lambda: stub.requests)
        self.assertEqual({self.post(b"fail").status for _ in range(150)}, {500})  # more than concurrency
        with concurrent.futures.ThreadPoolExecutor(20) as pool:
            self.assertEqual(
                [(one.status, one.body) for one in pool.map(self.post, (b"B%d" % n for n in range(20)))],
                [(200, b"B%d" % n) for n in range(20)],
            )
        self.assertEqual(stub.bodies().count("fail"), 150)

    def test_only_the_delivered_messages_of_a_batch_succeed(self):
        def answer(h):
            if int(h.seen.body) % 2:
                return h.reply(200)
            # Retry-After suspends the output, so the good requests must have started by then.
            self.until(lambda: set("13579") <= set(stub.bodies()))
            return h.reply(503, b"", ("retry-after", "7"))

        stub = self.stub(answer)
        self.listen({"http": {"url": stub.url}}, pass_through_status=True)
        client = http2.Client(self.connect())
        responses = [client.response(stream) for stream in [client.send(client.begin(), b"%d" % n) for n in range(10)]]
        self.assertEqual([one.status for one in responses], [502, 200] * 5)
        self.assertEqual(responses[0].headers["retry-after"], "7")

    def test_concurrent_requests_share_batches(self):
        stub = self.stub()
        self.listen({"http": {"url": stub.url, "batch_format": "ndjson"}})
        client = http2.Client(self.connect())
        streams = [client.begin() for _ in range(50)]
        for stream in streams:
            client.connection.send_data(stream, b"1", end_stream=True)
        client.flush()
        self.assertEqual({client.response(stream).status for stream in streams}, {202})
        self.assertEqual(stub.bodies(), ["1\n" * 50])

    def test_fire_and_forget_answers_at_once_and_a_stop_delivers_the_queue(self):
        release = threading.Event()
        stub = self.stub(lambda h: (release.wait(), h.reply()))
        running = self.listen({"http": {"url": stub.url}}, fire_and_forget=True)
        self.assertEqual({self.post(b"%d" % n).status for n in range(50)}, {202})
        running.process.terminate()
        self.assertTrue(running.wait_for("SIGTERM"))
        release.set()
        self.assertEqual(running.end(), 0, running.text)
        self.assertEqual(sorted(map(int, stub.bodies())), list(range(50)))
        self.assertIn("at most once", running.text)

    def test_a_stop_refuses_new_connections_and_answers_the_waiting_request(self):
        stub = self.stub(web.Handler.hang)
        running = self.until_state(self.host(r=route(self.listener(), {"http": {"url": stub.url}}, shutdown_timeout="3s")))
        idle, waiting, client = self.connect(), self.connect(), http2.Client(self.connect())
        client.receive()  # the listener sends GOAWAY only if it has read the HTTP/2 preface
        waiting.sendall(b"POST / HTTP/1.1\r\ncontent-length: 1\r\n\r\nx")
        self.until(lambda: stub.requests)
        running.process.terminate()
        self.assertEqual(web.read_to_end(idle), b"")
        self.assertRaises(ConnectionRefusedError, self.connect)
        while not client.has_goaway:
            client.receive()
        self.assertIn(web.statuses_in(web.read_to_end(waiting)), ([500], [503]))
        self.assertEqual((running.end(), running.ledgers()["r"]["delivered"]), (1, 0), running.text)

    def test_a_drain_ends_without_requests(self):
        self.assertEqual(self.drain(self.listener(), None).ledgers()["r"]["state"], "completed")

    def test_mistakes_in_the_configuration(self):
        address = {"url": "127.0.0.1:1"}
        self.assert_check_refuses(
            "http",
            [
                ("input", {"url": "https://example.com/feed"}, "To read from a remote URL, set `mode`"),
                ("input", address | {"path": "http://host/orders"}, "path: expected a path such as /orders"),
                ("input", address | {"tls": {"required": True}}, "a listener with TLS needs cert_file and key_file"),
                ("input", address | {"basic_auth": ["ada"]}, "expected [user, password]"),
                ("input", address | {"headers": {"a b": "c"}}, "is not a valid header name"),
                ("input", address | {"hmac": {"secret": "top"}, "receive_streamable": True}, "hmac cannot be used with receive_streamable"),
                ("input", address | {"hmac": {"secret": "top", "scheme": "standard_webhooks"}}, "needs a base64 secret"),
            ],
        )
        warned = self.check({"http": address | {"proxy": "http://p"}}, None).stderr
        self.assertRegex(warned, "proxy: .*has no effect on a listener")


class SharedPort(web.Case):
    def reply(self, text, **options):
        return route(self.listener(**options), {"static": {"body": text, "raw": True}})

    def test_routes_are_chosen_by_path_and_method(self):
        down = {"memory": {"topic": "unix:///nowhere/socket"}}
        running = self.host(
            get=self.reply("get", path="/a", method="get"),
            any=self.reply("any", path="/a"),
            put=self.reply("put", path="/b", method="PUT"),
            rest=self.reply("rest"),
            down=route(self.listener(path="/down"), down),
        )
        for name in ("get", "any", "put", "rest"):
            self.until_state(running, name=name)
        self.until(lambda: self.status(running, "down").get("cause"))  # it registers its path before its output fails to connect
        seen = [
            self.post(None, {}, path, method)
            for method, path in (("GET", "/a?x"), ("POST", "/a"), ("PUT", "/b"), ("PUT", "/c"), ("GET", "/b"), ("POST", "/down"))
        ]
        self.assertEqual([one.body.decode() if one.status == 200 else one.status for one in seen], ["get", "any", "put", "rest", 405, 503])

    def test_conflicting_routes_fail(self):
        for options, text in (({}, "already listens on"), ({"path": "/b", "server_protocol": "http1_only"}, "different `server_protocol`")):
            running = self.host(a=self.reply("a"), b=self.reply("b", **options))
            self.assertTrue(running.wait_for(text))
            running.close()

    def test_a_port_in_use_is_retried(self):
        with socket.create_server(("127.0.0.1", self.port)):
            running = self.host(r=self.reply("a"))
            self.assertTrue(running.wait_for(f"cannot listen on 127.0.0.1:{self.port}: Address already in use"))
        self.until_state(running)
        self.assertEqual(self.post().body, b"a")


class Authentication(web.Case):
    def test_basic_and_bearer(self):
        self.listen(basic_auth={"0": "ada", "1": "pass:word"}, token="t0ken")
        values = ["Basic " + base64.b64encode(b"ada:pass:word").decode(), "bearer t0ken", "Bearer T0KEN", "Bearer t0ken2", "Basic", "t0ken"]
        self.assertEqual([self.post(b"x", {"authorization": value}).status for value in values], [200, 200, 401, 401, 401, 401])

    def test_the_example_of_the_github_documentation(self):
        self.listen(file("out"), hmac={"secret": "It's a Secret to Everybody"})
        signed = {"X-Hub-Signature-256": "sha256=757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e17"}
        attempts = [(b"Hello, World!", signed), (b"Hello, World?", signed), (b"Hello, World!", {})]
        self.assertEqual([self.post(*one).status for one in attempts], [202, 401, 401])
        self.assertEqual(self.lines(), ["Hello, World!"])

    def test_the_other_signature_schemes(self):
        def digest(text, algorithm=hashlib.sha256):
            return hmac.digest(b"key bytes", text.encode(), algorithm)

        def b64(data):
            return base64.b64encode(data).decode()

        schemes = {
            "stripe": ({}, lambda t: {"stripe-signature": f"t={t},v1=00,v1={digest(f'{t}.body').hex()},v0=00"}),
            "slack": ({}, lambda t: {"x-slack-request-timestamp": t, "x-slack-signature": "v0=" + digest(f"v0:{t}:body").hex()}),
            "standard_webhooks": (
                {"secret": "whsec_" + b64(b"key bytes")},
                lambda t: {"webhook-id": "m1", "webhook-timestamp": t, "webhook-signature": "v1,AA== v1," + b64(digest(f"m1.{t}.body"))},
            ),
            "body": (
                {"header": "X-Sig", "algorithm": "sha512", "encoding": "base64"},
                lambda _: {"x-sig": b64(digest("body", hashlib.sha512))},
            ),
        }
        running = self.host(
            **{
                name: route(self.listener(path=f"/{name}", hmac={"secret": "key bytes", "scheme": name} | options), ECHO)
                for name, (options, _) in schemes.items()
            }
        )
        now, old = str(int(time.time())), str(int(time.time()) - 400)
        for name, (_, sign) in schemes.items():
            self.until_state(running, name=name)
            seen = [self.post(body, sign(at), f"/{name}").status for body, at in ((b"body", now), (b"other", now), (b"body", old))]
            self.assertEqual(seen, [200, 401, 200 if name == "body" else 401], name)


class Protocols(web.Case):
    def curl(self, *words):
        done = subprocess.run(
            ["curl", "-s", "--noproxy", "*", "-w", " %{http_version}", *words], cwd=self.folder, capture_output=True, text=True, check=False
        )
        return done.stdout if done.returncode == 0 else None

    def test_tls_with_client_certificates_and_both_versions(self):
        self.listen(envelopes(), tls=self.certificates("server") | {"ca_file": "ca.pem"})
        words = ["--cacert", "ca.pem", "-d", "1", f"https://localhost:{self.port}/"]
        self.assertEqual(
            [self.curl(*words, *more) for more in (["-E", "client.both"], ["-E", "client.both", "--http1.1"], [], ["-E", "stranger.both"])],
            ["Message processed 2", "Message processed 1.1", None, None],
        )
        self.assertEqual(
            [
                (one["metadata"]["http_version"], one["metadata"]["tls_protocol_version"], one["metadata"]["tls_cipher_suite"][:4])
                for one in self.messages()
            ],
            [("HTTP/2.0", "TLSv1.3", "TLS_"), ("HTTP/1.1", "TLSv1.3", "TLS_")],
        )

    def test_a_renewed_certificate_is_used_without_a_restart(self):
        running = self.listen(tls=self.certificates("server"))
        large = os.urandom(3 << 20)
        self.assertEqual(self.post(large, tls=self.client_tls()).body, large)
        shutil.copy(self.folder / "stranger.pem", self.folder / "server.pem")
        self.assertTrue(running.wait_for("the previous certificate stays in use"))
        self.assertEqual(self.post(tls=self.client_tls()).status, 200)
        shutil.copy(self.folder / "stranger.key", self.folder / "server.key")
        renewed = (self.folder / "stranger.pem").read_text()
        self.until(lambda: ssl.get_server_certificate(("127.0.0.1", self.port)) == renewed)

    def test_server_protocol_restricts_the_versions(self):
        for only, expected in (("auto", ["1 1.1", "1 2"]), ("http1_only", ["1 1.1", None]), ("http2_only", [None, "1 2"])):
            running = self.listen(server_protocol=only)
            self.assertEqual(
                [self.curl("-d", "1", version, f"http://127.0.0.1:{self.port}/") for version in ("--http1.1", "--http2-prior-knowledge")],
                expected,
            )
            self.stop(running)

    def test_http2_echoes_large_bodies_on_concurrent_streams(self):
        self.listen()
        client, bodies = http2.Client(self.connect()), [os.urandom(size) for size in (0, 1, 70000, 3 << 20, 5)]
        streams = [client.send(client.begin(), body) for body in bodies]
        self.assertEqual([client.response(stream).body for stream in streams], bodies)


class Compression(web.Case):
    def test_each_coding_is_decoded_and_negotiated(self):
        self.listen(compression_enabled=True)
        body = os.urandom(1 << 19).hex().encode()
        for tool in ("gzip", "zstd", "lz4"):
            packed = subprocess.run([tool, "-c"], input=body, capture_output=True, check=True).stdout
            response = self.post(packed, {"content-encoding": tool, "accept-encoding": f"br, {tool};q=0.5"})
            self.assertEqual(response.headers["content-encoding"], tool)
            self.assertEqual(subprocess.run([tool, "-dc"], input=response.body, capture_output=True, check=True).stdout, body)
        self.assertEqual(self.post(body, {"accept-encoding": "gzip;q=0"}).body, body)
        self.assertEqual(self.post(body, {"content-encoding": "br"}).status, 415)

    def test_members_padding_garbage_and_truncation(self):
        self.listen()
        both = gzip.compress(b"hello\n") + gzip.compress(b"world\n")
        seen = [
            self.post(body, {"content-encoding": "gzip"}) for body in (both, both + bytes(9), both + b"garbage", both[:-5], b"plain text")
        ]
        self.assertEqual([one.body if one.status == 200 else one.status for one in seen], [b"hello\nworld\n"] * 2 + [400] * 3)


class Streams(web.Case):
    def test_items_are_delivered_while_the_body_is_open(self):
        self.listen(envelopes(), receive_streamable=True)
        link = self.connect()
        link.sendall(
            b"POST / HTTP/1.1\r\ncontent-type: text/event-stream\r\ncorrelation_id: c1\r\nconnection: close\r\ncontent-length: 33\r\n\r\n"
            b"id: 7\nevent: e\ndata: 1\n\ndat"
        )
        self.until(self.lines)
        link.sendall(b"a: 2\n\n")
        self.assertTrue(web.read_to_end(link).endswith(b"2 messages processed"))
        shared = {
            "correlation_id": "c1",
            "http_stream_id": "c1",
            "http_stream_format": "sse",
            "connection": "close",
            "http_method": "POST",
            "http_path": "/",
            "http_query": "",
            "http_version": "HTTP/1.1",
        }
        self.assertEqual(
            [(one["payload"], one["metadata"]) for one in self.messages()],
            [(1, shared | {"http_stream_index": "0", "sse_id": "7", "sse_event": "e"}), (2, shared | {"http_stream_index": "1"})],
        )

    def test_a_long_stream_arrives_whole_and_in_order(self):
        self.listen(file("out"), receive_streamable=True, max_message_bytes=1000)
        lines = [json.dumps({"n": n, "pad": "x" * 40}) for n in range(30000)]
        body = "\n".join(lines).encode()
        for data, headers in ((body, NDJSON), (gzip.compress(body), NDJSON | {"content-encoding": "gzip"})):
            self.assertEqual(self.post(data, headers).body, b"30000 messages processed")
            self.assertEqual(http2.Client(self.connect()).post(data, *headers.items()).body, b"30000 messages processed")
        self.assertTrue(self.lines() == lines * 4)

    def test_replies_return_in_order_and_other_bodies_are_one_message(self):
        self.listen(receive_streamable=True)
        self.assertEqual(self.post(b"1\n\n2\r\n3", NDJSON).body, b"1\n2\n3\n")
        self.assertEqual(self.post(b"1\n2", NDJSON | {"accept": "text/event-stream"}).body, b"data: 1\n\ndata: 2\n\n")
        self.assertEqual(self.post(b"1\n\n2").body, b"1\n\n2")

    def test_a_bad_item_or_a_broken_body_is_no_success(self):
        self.listen(file("out.csv", format="csv"), receive_streamable=True, max_message_bytes=100)
        response = self.post(b'{"a":1}\nnotjson\n{"a":3}\n', NDJSON)
        self.assertEqual((response.status, response.body), (422, b"1 of 3 messages were dead-lettered or rejected"))
        self.assertEqual(self.lines("out.csv"), ["a", "1", "3"])
        self.assertEqual(self.post(b"1" * 101, NDJSON).status, 413)
        self.assertEqual(self.post(gzip.compress(b'{"a":4}\n')[:-3], NDJSON | {"content-encoding": "gzip"}).status, 400)


if __name__ == "__main__":
    bridge.main()
