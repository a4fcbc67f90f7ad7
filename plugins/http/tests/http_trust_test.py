"""What the caller of a listener can control, and where its credentials go."""

import base64
import contextlib
import hashlib
import json
import sqlite3

import bridge
import servers
import web
from routes import route
from web import envelopes, with_steps

SECRET = "S3cr3t-value"
CREDENTIALS = dict.fromkeys(("token", "api_key", "x-auth-key", "x-functions-key", "ocp-apim-subscription-key"), SECRET)


class Credentials(web.Case):
    def test_forward_headers_limits_the_metadata(self):
        headers = {"x-kind": "a", "x-trace-id": "b", "x-other": "c", "api_key": SECRET}
        for names, kept in ((["X-Kind", "x-trace-*", "api_key"], {"x-kind": "a", "x-trace-id": "b", "api_key": "***"}), ([], {})):
            running = self.listen(envelopes(), forward_headers=names)
            self.post(b"1", headers)
            self.stop(running)
            metadata = self.messages()[-1]["metadata"]
            self.assertEqual({name: metadata[name] for name in headers if name in metadata}, kept)
            self.assertEqual(metadata["http_method"], "POST")

    def test_a_verified_credential_is_not_stored(self):
        running = self.listen({"http": {"url": self.stub(lambda h: h.reply(400)).url}}, token=SECRET)
        self.assertEqual(self.post(b"the payload", {"authorization": f"Bearer {SECRET}"}).status, 422)
        self.stop(running)
        stored = b"".join(path.read_bytes() for path in (self.folder / running.state).glob("letters.db*"))
        self.assertEqual((b"the payload" in stored, SECRET.encode() in stored), (True, False))

    def test_credentials_do_not_reach_an_output(self):
        stub = self.stub()
        running = self.listen({"fanout": [{"http": {"url": stub.url + "/orders"}}, envelopes()]})
        self.post(b"1", CREDENTIALS, f"/hook?a=1&Token={SECRET}&page_token=2")
        self.assertEqual(stub.requests[0].target, "/orders")
        self.assertEqual([name for name in CREDENTIALS if name in stub.requests[0].headers], [])
        self.assertNotIn(SECRET, self.lines()[0])
        self.assertEqual(self.messages()[0]["metadata"]["http_query"], "a=1&Token=***&page_token=2")
        self.assertTrue(running.wait_for("add the name to keep_names"))

    def test_a_proxy_forwards_credentials_only_on_request(self):
        stub = self.stub()
        for options, forwards in (({}, False), ({"forward_credentials": True}, True)):
            proxy = {"http": {"url": stub.url, "forward_method": True} | options}
            running = self.listen(with_steps(proxy, {"metadata": {"remove": ["api_key"]}}))
            self.post(b"1", CREDENTIALS, f"/p?token={SECRET}")
            self.stop(running)
            request = stub.requests.pop()
            self.assertEqual((request.target, request.headers["token"]), (f"/p?token={SECRET}", SECRET) if forwards else ("/p", None))
            self.assertEqual((request.headers["api_key"], "forward_credentials" in running.text), (None, False))

    def test_credentials_that_a_reverse_proxy_adds_reach_only_an_output_that_forwards_them(self):
        stub = self.stub()
        headers = {"cf-access-jwt-assertion": SECRET, "x-amzn-oidc-data": SECRET, "x-original-uri": f"/p?a=1&token={SECRET}"}
        for options, expected in (({}, [None, None, "/p?a=1&token=***"]), ({"forward_credentials": True}, list(headers.values()))):
            running = self.listen({"http": {"url": stub.url} | options})
            self.post(b"1", headers, "/p")
            self.stop(running)
            self.assertEqual([stub.requests[-1].headers[name] for name in headers], expected)

    def test_a_url_gets_the_query_of_a_caller_only_on_request(self):
        stub = self.stub()
        for options in ({}, {"forward_credentials": True}):
            running = self.listen({"http": {"url": stub.url + "/hook"} | options})
            self.post(target="/?code=1&key=2")
            self.stop(running)
        self.assertEqual([request.target for request in stub.requests], ["/hook", "/hook?code=1&key=2"])

    def test_a_file_of_mq_bridge_leaks_no_credentials_and_refuses_foreign_pages(self):
        stub = self.stub()
        for path, target in (("", "/p?code=1"), ("/hook", "/hook")):
            ends = {"input": {"http": {"url": f"127.0.0.1:{self.port}"}}, "output": {"http": {"url": stub.url + path}}}
            running = self.start("run", self.write("old.json", json.dumps({"r": ends})), "--state-dir", f"old{len(path)}")
            running.state = f"old{len(path)}"
            self.until_state(running)
            self.assertEqual(self.post(headers={"origin": "https://other.example"}).status, 403)
            self.assertEqual(self.post(b"1", CREDENTIALS, f"/p?code=1&token={SECRET}", "DELETE").status, 200)
            self.stop(running)
            request = stub.requests.pop()
            self.assertEqual((request.method, request.target), ("DELETE", target))
            self.assertNotIn(SECRET, str(request.headers))

    def test_a_listener_beyond_loopback_starts_with_a_warning_unless_it_has_credentials(self):
        cases = {"open": ("0.0.0.0", {}), "guarded": ("0.0.0.0", {"token": SECRET}), "local": ("127.0.0.1", {})}
        ports, routes = {}, {}
        for kind in ("http", "websocket", "grpc"):
            for case, (address, options) in cases.items():
                name = f"{kind}_{case}"
                ports[name] = servers.free_port()
                routes[name] = route({kind: {"listen": f"{address}:{ports[name]}"} | options}, None)
        running = self.host(**routes)
        for name in routes:
            self.until_state(running, name=name)
        self.stop(running)
        warned = [name for name, port in ports.items() if f":{port} requires no credentials" in running.text]
        self.assertEqual(warned, ["http_open", "websocket_open", "grpc_open"])

    def test_the_caller_of_a_reader_gets_no_credentials_of_the_message(self):
        self.listen({"reader": self.from_messages(({}, {"authorization": SECRET, "region": "EU"}))})
        headers = self.post().headers
        self.assertEqual((headers["region"], headers["authorization"]), ("EU", None))

    def test_a_caller_can_neither_switch_off_persistence_nor_choose_a_reply_address(self):
        running = self.listen(envelopes())
        for value in ("false", "true"):
            self.post(b"1", {"reply_to": "other", "persistent": value})
        names = ("persistent", "reply_to", "http.header.reply_to")
        seen = [[message["metadata"].get(name) for name in names] for message in self.messages()]
        self.assertEqual(seen, [[None, None, "other"], ["true", None, "other"]])
        self.assertTrue(running.wait_for('"reply_to" chooses where'))

    def test_a_blank_credential_is_an_error_unless_the_listener_has_another(self):
        for name in ("token", "password", "basic_auth", "hmac"):
            done = self.check(self.listener(**{name: None}), None)
            self.assertEqual((done.returncode, "the listener has none" in done.stderr), (2, True))
        done = self.check(self.listener(token=None, hmac={"secret": SECRET}), None)
        self.assertEqual(done.returncode, 0)
        self.assertRegex(done.stderr, "token: .*has no value")

    def test_an_empty_password_matches_no_request(self):
        for login in ({"basic_auth": ["u", ""]}, {"username": "u", "password": ""}):
            running = self.listen(**login)
            self.assertEqual([self.post(b"x", {"authorization": value}).status for value in ("Basic dTo=", "Basic ", "")], [401] * 3)
            self.stop(running)
            self.assertIn("matches no request", running.text)


class Control(web.Case):
    def test_only_a_proxy_lets_its_callers_choose_the_method_and_the_path(self):
        stub = self.stub()
        for options, status in (({}, 405), ({"forward_method": True}, 200)):
            running = self.listen({"http": {"url": stub.url, "token": SECRET} | options})
            self.assertEqual([self.post(target="/customers/7", method=method).status for method in ("DELETE", "PUT")], [status, 200])
            self.stop(running)
        seen = [(request.method, request.target) for request in stub.requests]
        self.assertEqual(seen, [("POST", "/"), ("DELETE", "/customers/7"), ("PUT", "/customers/7")])

    def test_a_listener_that_does_not_reply_takes_only_requests_that_carry_data(self):
        methods = ("GET", "DELETE", "POST", "PUT", "PATCH")
        for output, options, statuses in (
            (envelopes(), {}, [405, 405, 202, 202, 202]),
            (envelopes(), {"method": "*"}, [202] * 5),
            (web.ECHO, {}, [200] * 5),
        ):
            running = self.listen(output, **options)
            responses = [self.post(method=method) for method in methods]
            self.stop(running)
            self.assertEqual([response.status for response in responses], statuses)
            self.assertEqual(responses[0].headers["allow"], "POST, PUT, PATCH" if statuses[0] == 405 else None)

    def test_a_foreign_web_page_cannot_write_to_a_listener(self):
        origins = (f"http://127.0.0.1:{self.port}", "https://app.example", "https://other.example", "null")
        for options, statuses in (
            ({}, [202, 403, 403, 403]),
            ({"allowed_origins": ["https://app.example"]}, [403, 202, 403, 403]),
            ({"headers": {"Access-Control-Allow-Origin": "https://app.example"}}, [202, 202, 403, 403]),
            ({"allowed_origins": ["*"]}, [202] * 4),
        ):
            running = self.listen(envelopes(), **options)
            self.assertEqual([self.post(b"1", {"origin": origin, "content-type": "text/plain"}).status for origin in origins], statuses)
            self.stop(running)

    def test_a_header_deletes_a_row_only_if_the_listener_keeps_its_name(self):
        database = self.enterContext(contextlib.closing(sqlite3.connect(self.folder / "data.db")))
        database.executescript("CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT); INSERT INTO t (id) VALUES (1), (2)")
        table = {"sqlx": {"url": f"sqlite://{self.folder}/data.db", "table": "t", "columns": "auto", "key": "id"}}
        for options, rows in (({}, [1, 2, 9]), ({"keep_names": ["postgres.*"]}, [9])):
            running = self.listen(table, **options)
            self.assertEqual(self.post(b'{"id":1}', {"postgres.operation": "delete"}).status, 202)
            self.assertEqual(self.post(b'{"id":9}', {"postgres.operation": "update", "postgres.old_key": '{"id":2}'}).status, 202)
            self.stop(running)
            self.assertEqual([row[0] for row in database.execute("SELECT id FROM t ORDER BY id")], rows)
            database.executescript("DELETE FROM t WHERE id = 9")

    def test_only_a_trusted_caller_sets_types_and_no_response_has_them(self):
        steps = [{"transform": "[meta['mqb.types']]"}, {"types": {"a": "int8"}}]
        for options, body in (({}, b"[null]"), ({"keep_names": ["mqb.types"]}, b'["{}"]')):
            running = self.listen({"response": {}, "steps": steps}, **options)
            response = self.post(b"{}", {"mqb.types": "{}"})
            self.assertEqual((response.body, response.headers.get("mqb.types")), (body, None))
            self.stop(running)

    def test_names_that_expire_or_delete_data_get_a_prefix(self):
        names = ("timestamp", "expiry", "amqp.expiration", "mqtt.retain", "kafka.header.postgres.operation")
        names += ("mysql.operation", "cdc.position", "__debezium.oldkey")
        names += ("amqp1.ttl", "amqp1.annotation.x-opt-delivery-time")
        headers = dict.fromkeys(names, "1") | {"Key": "k", "Connection": "X-Hop", "x-hop": "1"}
        self.listen(envelopes())
        self.post(b"1", headers)
        stub = self.stub(lambda h: h.reply(200, b"1", *headers.items()))
        for (message,) in (self.messages(), self.received({"http": {"url": stub.url, "mode": "poll"}}, "envelope_json")):
            metadata = message["metadata"]
            self.assertEqual({(metadata.get(name), metadata.get("http.header." + name)) for name in names}, {(None, "1")})
            self.assertEqual((metadata["key"], metadata.get("x-hop")), ("k", None))

    def test_a_digest_is_forwarded_only_with_its_body(self):
        body, stub = b'{"a":1}', self.stub()
        md5, sha256 = (base64.b64encode(hashlib.new(name, body).digest()).decode() for name in ("md5", "sha256"))
        headers = {"content-md5": md5, "content-digest": f"sha-256=:{sha256}:", "timestamp": "1"}
        for steps in ([], [{"transform": {"mapping": {"b": "$.a"}}}]):
            running = self.listen(with_steps({"http": {"url": stub.url}}, *steps))
            self.post(body, headers)
            self.stop(running)
        self.assertEqual(
            [[request.headers[name] for name in headers] for request in stub.requests], [[*headers.values()], [None, None, "1"]]
        )


if __name__ == "__main__":
    bridge.main()
