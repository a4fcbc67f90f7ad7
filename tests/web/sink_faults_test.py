"""The same server faults against every output that is built on http_sink. Each class at the end describes one protocol."""

import gzip
import itertools
import json
import os
import re
import socket
import time
import urllib.parse
from unittest import mock

import bridge
import web
from routes import route

IDS = list(range(12))
BACKLOG = list(range(300))


def documents(ids=IDS):
    return [json.dumps({"id": number, "text": f"document-{number}"}) for number in ids]


def refusal(status, *headers):
    return lambda request, _: request.reply(status, b"not now", *headers)


def disconnect(request, _):
    request.close_connection = True


class Faults:
    """A fault is a function of the request and the ids in it."""

    def response(self, ids):
        return b""

    def answers_preparation(self, request):
        return False

    def accept(self, request, ids):
        self.stored += ids
        request.reply(200, self.response(ids))

    def serve(self, faults=(), tls=None):
        """Each write meets the next fault. Once there are none left, it is stored."""
        self.stored, self.writes, remaining = [], [], iter(faults)

        def script(request):
            is_compressed = request.headers["content-encoding"] == "gzip"
            request.text = (gzip.decompress(request.seen.body) if is_compressed else request.seen.body).decode()
            if not self.answers_preparation(request):
                self.writes.append(request.seen)
                next(remaining, self.accept)(request, [int(number) for number in re.findall(r"document-(\d+)", request.text)])

        return self.stub(script, tls).url

    def deliver(self, output, **options):
        running = self.send(documents(), output, **options)
        self.assertEqual((sorted(self.stored), self.dead_letters(running)), (IDS, []), running.text)
        return running

    def refuse_document(self, status, bad):
        return lambda request, ids: request.reply(status) if bad in ids else self.accept(request, ids)

    def test_an_outage_loses_nothing(self):
        self.deliver(self.output(self.serve([refusal(500), disconnect, refusal(503)])))

    def test_throttling_and_a_refused_login_do_not_use_up_deliveries(self):
        self.deliver(self.output(self.serve([refusal(429), refusal(401)])), max_deliveries=1)

    def test_with_wait_in_outage_cut_connections_use_no_attempts(self):
        self.deliver(self.output(self.serve([disconnect] * 4), wait_in_outage=True), max_deliveries=1)

    def test_a_list_of_servers_fails_over(self):
        closed = self.enterContext(socket.socket())
        closed.bind(("127.0.0.1", 0))
        down = f"http://127.0.0.1:{closed.getsockname()[1]}"
        running = self.deliver(self.output([down, self.serve()]), max_deliveries=1)
        self.assertIn("requests now go to", running.text)
        unavailable = self.stub(lambda request: request.reply(503))
        self.deliver(self.output(f"{unavailable.url}/, {self.serve()}"))
        self.assertEqual(len(unavailable.requests), 1)
        for url in (f"{down},", f"{down},{down}/path", f"{down},{down.replace('http', 'https')}"):
            self.assertIn("only in host and port", self.check({"static": "x"}, self.output(url)).stderr)

    def test_retry_after_is_obeyed(self):
        self.deliver(self.output(self.serve([refusal(429, ("retry-after", "1"))])))
        self.assertGreaterEqual(self.writes[1].at - self.writes[0].at, 1)

    def test_a_silent_server_times_out(self):
        self.send(documents(), self.output(self.serve([lambda request, _: request.hang()]), request_timeout="500ms"))
        self.assertEqual(set(self.stored), set(IDS))

    def test_a_redirect_is_not_followed(self):
        elsewhere = self.stub()
        self.deliver(self.output(self.serve([refusal(308, ("location", elsewhere.url))])))
        self.assertEqual(elsewhere.requests, [])

    def test_halving_isolates_the_message_that_is_too_large(self):
        url = self.serve(itertools.repeat(self.refuse_document(413, 7)))
        running = self.host("--drain", r=route(self.append(documents()), self.output(url)))
        running.end()
        self.assertEqual(self.stored, IDS[:7] + IDS[8:])
        (letter,) = self.dead_letters(running)
        self.assertIn("413", json.dumps(letter))

    def test_a_shutdown_cancels_the_request_and_the_messages_stay_at_the_source(self):
        output = self.output(self.serve([lambda request, _: request.hang()]))
        running = self.host(r=route(self.append(documents(), "sent"), output, shutdown_timeout="200ms"))
        self.until(lambda: self.writes)
        running.process.terminate()
        self.assertGreaterEqual(running.end(), 0)
        self.assertEqual((self.dead_letters(running), self.stored), ([], []))
        self.assertNotIn("misuse", running.text)
        self.send([], output)
        self.assertEqual(self.stored, IDS)

    def test_a_rotated_secret_ends_an_outage(self):
        def check_key(request, ids):
            return self.accept(request, ids) if request.headers["x-key"] == "new-key" else request.reply(401)

        output = self.output(self.serve(itertools.repeat(check_key)), **{self.headers: {"x-key": self.secret("old-key")}})
        running = self.until_state(self.host_with_files(route(self.append(documents()), output)), "reconnecting")
        self.secret("new-key")
        self.until(lambda: sorted(self.stored) == IDS)
        self.until_state(running)

    def test_mutual_tls(self):
        url = self.serve(tls=self.server_tls())
        self.deliver(self.output(url, tls=self.certificates("client") | {"ca_file": "ca.pem"}))


class Isolation:
    """For outputs whose server does not say which message has made a request fail."""

    def test_only_the_message_that_fails_its_requests_uses_attempts(self):
        for status, bad in ((500, 7), (503, 7), (503, 0)):
            with self.subTest(status=status, bad=bad):
                url = self.serve(itertools.repeat(self.refuse_document(status, bad)))
                running = self.host("--drain", r=route(self.append(documents(), f"in{status}{bad}"), self.output(url), max_deliveries=2))
                running.end()
                self.assertEqual((set(self.stored), len(self.dead_letters(running))), (set(IDS) - {bad}, 1), running.text)
                self.assertLessEqual(len(self.stored), len(IDS), "only a probe may be repeated")


class BulkFaults(Faults):
    """For outputs that keep order and read the response."""

    headers = "headers"
    in_order = ()  # the options with which the output keeps the order of all messages

    def ordered_output(self, url, **options):
        return self.output(url, **dict(self.in_order), **options)

    def test_a_missing_or_unavailable_target_blames_no_message(self):
        self.deliver(self.output(self.serve([refusal(404), refusal(403), refusal(503)])), max_deliveries=1)

    def test_a_cut_or_foreign_response_confirms_nothing(self):
        def cut(request, ids):
            body = self.response(ids)
            request.wfile.write(b"HTTP/1.1 200 OK\r\ncontent-length: %d\r\n\r\n%s" % (len(body) + 1, body))
            request.close_connection = True

        self.deliver(self.output(self.serve([cut, lambda request, _: request.reply(200, b"<html>Welcome</html>\n")])))

    def test_later_batches_do_not_overtake_a_retry(self):
        url = self.serve([self.accept, refusal(500), self.accept, refusal(413), refusal(429), self.accept, disconnect])
        self.send(documents(BACKLOG), self.ordered_output(url), batch_size=2, concurrency=4)
        self.assertEqual(self.stored, BACKLOG)

    def send_combined(self, faults):
        """Only requests with several batches meet the faults."""

        def script(request, ids):
            return faults.pop(0)(request, ids) if faults and len(ids) > 4 else self.accept(request, ids)

        self.send(documents(BACKLOG), self.ordered_output(self.serve(itertools.repeat(script))), batch_size=2, send_window=8)
        self.assertEqual((self.stored, faults), (BACKLOG, []))

    def test_combined_batches_keep_their_order_through_failures(self):
        self.send_combined([self.accept, refusal(413), refusal(500), disconnect, refusal(429)])

    def test_a_rejection_does_not_spread_to_combined_batches(self):
        output = self.ordered_output(self.serve(itertools.repeat(self.refuse_document(410, 100))), reject_statuses=[410])
        running = self.host("--drain", r=route(self.append(documents(BACKLOG)), output, batch_size=2))
        running.end()
        self.assertEqual((self.stored, len(self.dead_letters(running))), (BACKLOG[:100] + BACKLOG[102:], 2))

    def test_a_shutdown_cancels_combined_batches(self):
        held = []

        def hold_once(request, ids):
            if held or len(ids) <= 2:
                return self.accept(request, ids)
            held.extend(ids)
            return request.hang()

        output = self.ordered_output(self.serve(itertools.repeat(hold_once)))
        running = self.host(r=route(self.append(documents(BACKLOG), "sent"), output, batch_size=2, shutdown_timeout="200ms"))
        self.until(lambda: held)
        running.process.terminate()
        self.assertGreaterEqual(running.end(), 0)
        self.assertNotIn("misuse", running.text)
        self.send([], output)
        self.assertEqual(list(dict.fromkeys(self.stored)), BACKLOG)

    def test_requests_are_limited_before_they_are_compressed(self):
        self.deliver(self.output(self.serve(), max_request_bytes=250, compression="gzip"))
        self.assertGreater(len(self.writes), 1)
        self.assertLess(max(len(gzip.decompress(write.body)) for write in self.writes), 300)


class ItemFaults(BulkFaults, Isolation):
    """For outputs with a result for each item, and with the option `auth`."""

    def response(self, ids, throttled=None):
        busy = {"status": 429, "error": {"type": "es_rejected_execution_exception", "reason": "busy"}}
        items = [{"index": busy if number == throttled else {"status": 201}} for number in ids]
        return json.dumps({"errors": throttled is not None, "items": items}).encode()

    def test_the_search_for_a_failing_message_blames_none_in_an_outage(self):
        self.deliver(self.output(self.serve([refusal(503)] * 9)), max_deliveries=1)

    def test_a_wrong_number_of_items_confirms_nothing(self):
        def too_few(request, ids):
            request.reply(200, self.response(ids[1:]))

        def too_many(request, ids):
            request.reply(200, self.response([*ids, 99]))

        self.deliver(self.output(self.serve([too_few, too_many])))

    def test_a_throttled_item_is_sent_again_with_those_behind_it(self):
        url = self.serve([lambda request, ids: request.reply(200, self.response(ids, throttled=5))])
        self.send(documents(), self.output(url), max_deliveries=1)
        self.assertEqual(self.stored, IDS[5:])

    def test_a_throttled_item_is_sent_again_with_the_combined_batches_behind_it(self):
        def throttle_fourth(request, ids):
            self.stored += ids[:3]
            request.reply(200, self.response(ids, throttled=ids[3]))

        self.send_combined([throttle_fourth])

    def token_server(self, response_for):
        """Its first response is an error."""

        def script(request):
            count = len(stub.requests)
            request.reply(503 if count == 1 else 200, json.dumps(response_for(f"token{count}")).encode())

        stub = self.stub(script)
        return stub

    def assert_token_is_renewed_once(self, auth):
        self.deliver(self.output(self.serve([refusal(401)]), auth=auth), batch_size=6, send_window=1, max_deliveries=1)
        self.assertEqual([write.headers["authorization"] for write in self.writes], ["Bearer token2", "Bearer token3", "Bearer token3"])

    def test_oauth2_renews_a_refused_token(self):
        tokens = self.token_server(lambda token: {"access_token": token})
        self.assert_token_is_renewed_once({"oauth2": {"token_url": tokens.url, "client_id": "id", "client_secret": "s3cret"}})

    def test_login_renews_a_refused_token(self):
        tokens = self.token_server(lambda token: {"data": [token], "until": time.time() + 3600})
        login = {"url": tokens.url, "body": '{"user":"u"}', "token": "/data/0", "expires_at": "/until"}
        self.assert_token_is_renewed_once({"login": login})
        self.assertEqual(set(tokens.bodies()), {'{"user":"u"}'})

    def test_login_renews_an_expired_token(self):
        tokens = self.token_server(lambda token: {"token": token, "seconds": "0.000001"})
        login = {"url": tokens.url, "body": "{}", "token": "/token", "expires_in": "/seconds"}
        self.deliver(self.output(self.serve(), auth={"login": login}), batch_size=6, send_window=1)
        self.assertEqual([write.headers["authorization"] for write in self.writes], ["Bearer token2", "Bearer token3"])

    def test_signatures_equal_those_of_botocore(self):
        from botocore import auth, awsrequest, credentials

        environment = {"AWS_ACCESS_KEY_ID": "ENV", "AWS_SECRET_ACCESS_KEY": "s3cret", "AWS_SESSION_TOKEN": "t0ken"}
        self.enterContext(mock.patch.dict(os.environ, environment, AWS_EC2_METADATA_DISABLED="true"))
        for key, options in (("ENV", {}), ("OPTION", {"access_key": "OPTION", "secret_key": "s3cret", "session_token": "t0ken"})):
            url = self.serve([refusal(403)])
            signing = {"region": "eu-west-1", "service": "es"} | options
            self.deliver(self.output(url + "/a%20b", compression="gzip", auth={"aws_sigv4": signing}))
            write = self.writes[-1]
            path, _, query = write.target.partition("?")
            headers = {name: write.headers[name] for name in ("host", "x-amz-date", "x-amz-security-token")}
            request = awsrequest.AWSRequest("POST", url + path, headers, write.body, params=dict(urllib.parse.parse_qsl(query)))
            request.context["timestamp"] = headers["x-amz-date"]
            signer = auth.SigV4Auth(credentials.Credentials(key, "s3cret"), "es", "eu-west-1")
            request.headers["x-amz-content-sha256"] = signer.payload(request)
            signature = signer.signature(signer.string_to_sign(request, signer.canonical_request(request)), request)
            self.assertRegex(write.headers["authorization"], f"Credential={key}/.*Signature={signature}$")

    def test_invalid_credential_options_are_refused(self):
        url = self.serve()
        login, scope = {"url": url, "body": "{}", "token": "/token"}, {"region": "r", "service": "es"}
        for options, text in (
            ({"auth": {"login": login, "aws_sigv4": scope}}, "set only one of"),
            ({"auth": {"login": login}, "token": "t0ken"}, "also sets the Authorization header"),
            ({"auth": {"login": login | {"token": "token"}}}, "expected a JSON pointer"),
            ({"auth": {"login": login | {"body": "{"}}}, "invalid JSON"),
            ({"auth": {"aws_sigv4": scope | {"access_key": "KEY"}}}, "must be set together"),
            ({"headers": {"x-key": "a\r\nb: c"}}, "control character"),
        ):
            self.assertIn(text, self.check({"static": "x"}, self.output(url, **options)).stderr)


class Http(Faults, Isolation, web.Case):
    headers = "headers"

    def output(self, url, **options):
        return {"http": {"url": url, "batch_format": "ndjson", "concurrency": 1} | options}


class HttpBulk(ItemFaults, web.Case):
    def output(self, url, **options):
        items = {"path": "/items", "error": "/index/error/reason", "status": "/index/status"}
        return {"http_bulk": {"url": url, "upsert": {"path": "/bulk?z=1&a=b%2Fc", "result": {"items": items}}} | options}


class Elasticsearch(ItemFaults, web.Case):
    in_order = (("concurrency", 1),)  # by default, only each document keeps its order, which e2e.search_overlap tests

    def output(self, url, **options):
        return {"elasticsearch": {"url": url, "index": "orders", "key": "id"} | options}


class ClickHouse(BulkFaults, web.Case):
    def output(self, url, **options):
        return {"clickhouse": {"url": url, "table": "orders", "compression": "none"} | options}

    def answers_preparation(self, request):
        is_description = request.text.startswith("DESCRIBE")
        if is_description:
            request.reply(200, b'["id","UInt32",""]\n["text","String",""]\n')
        return is_description


if __name__ == "__main__":
    bridge.main()
