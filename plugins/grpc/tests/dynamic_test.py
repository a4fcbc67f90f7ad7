"""Calls described by descriptors, with grpcio as the server and Python's protobuf as the reference for values."""

import itertools
import json
import threading
import unittest

import bridge
import grpc
import shop
import web
from google.protobuf import descriptor_pb2, json_format
from routes import LONG, file, route
from shop import Order, orders

TYPE = "type.googleapis.com/"
VALUES = [
    {},
    {"n": -(2**31), "orderId": str(-(2**63)), "u64": 2**64 - 1, "u32": 2**32 - 1, "s32": -(2**31)},
    {"order_id": 2**53 + 1, "f32": 2**32 - 1, "f64": str(2**64 - 1), "sf32": -1, "sf64": -(2**63), "n": 2.0, "u64": 1e18},
    {"weight": 0.1, "rate": 5e-324, "flag": True, "raw": "AP8=", "state": "PAID", "text": 'é😀\0"<\u2028' * 9000},
    {"weight": "-Infinity", "rate": 2**60, "raw": "-_8", "state": 7, "text": None, "rank": 0, "person": "", "other": "x"},
    {"counts": [0, -1, 300] * 50, "children": [{}, {"children": [{"text": "x" * 20000}]}], "names": {"-1": "a", "0": ""}},
    {"price": {"cents": -(2**63), "parts": [1, 2]}, "choices": {"true": {"cents": 0}}, "boxed": 0, "mask": "orderId,price.cents"},
    {"at": "1969-12-31T23:59:59.123456789+02:00", "took": "-0.000000001s"},
    {"extra": {"a": None, "b": [1.5, None, [], {}, "x", False]}},
    {"any": {"cents": 2, "@type": "example.com/types/shop.Money"}},
    {"any": {"cents": 1, "@type": TYPE + "shop.Money"}},
    {"any": {"@type": TYPE + "google.protobuf.Duration", "value": "1.5s"}},
]
REFUSED = {
    '{"n":2147483648}': "/n: expected an integer",
    '{"u32":-1}': "/u32: expected an integer",
    '{"n":1.5}': "/n: expected an integer",
    '{"orderId":9007199254740993.0}': "/orderId: the number would be rounded",
    '{"orderId":-9223372036854775809}': "/orderId: the number would be rounded",
    '{"extra":{"id":9007199254740993}}': "/extra/id: a double would round",
    '{"weight":16777217}': "/weight: a float would round",
    '{"weight":1e39}': "range of a float",
    '{"weight":1e-60}': "range of a float",
    '{"counts":[1,null]}': "/counts/1: a list or map cannot hold null",
    '{"counts":[[1]]}': "/counts/0: expected a number",
    '{"children":[{"typo":1}]}': "/children/0/typo: shop.Order has no such field",
    '{"orderId":1,"order_id":2}': "set twice",
    '{"names":{"1":"a","01":"b"}}': "this key twice",
    '{"person":"a","company":"b"}': "same oneof",
    '{"state":"LOST"}': "shop.State has no such value",
    '{"price":{}}': "`cents` is missing",
    '{"at":"2026-02-30T00:00:00Z"}': "/at: expected a timestamp",
    '{"at":"2026-01-01T00:00:00.0000000001Z"}': "nanosecond",
    '{"raw":"!"}': "base64",
    '{"any":{"@type":"x/y"}}': "known type",
    '{"children":[' * 101 + "{}" + "]}" * 101: "/children/0",
    "text": "JSON",
}


def parsed(value):
    return json_format.ParseDict(value, Order(), descriptor_pool=shop.POOL)


def parsed_lines(lines):
    return [parsed(json.loads(line)) for line in lines]


def wait_for_end(context):
    ended = threading.Event()
    if context.add_callback(ended.set):
        ended.wait(bridge.PATIENCE)


class Output(shop.Case):
    def test_requests_and_replies_have_the_values_of_pythons_protobuf(self):
        self.serve()
        self.send(map(json.dumps, VALUES), {"request": {"to": self.endpoint(), "forward_to": file("out")}})
        expected = list(map(parsed, VALUES))
        self.assertCountEqual(self.seen, expected)
        self.assertCountEqual(parsed_lines(self.lines()), expected)

    def test_replies_can_have_the_canonical_json_of_pythons_protobuf(self):
        self.serve()
        canonical = self.endpoint(default_values=False, proto_names=False, int64_numbers=False)
        self.send(map(json.dumps, VALUES), {"request": {"to": canonical, "forward_to": file("out")}})
        replies = [json_format.MessageToDict(parsed(value), descriptor_pool=shop.POOL) for value in VALUES]
        self.assertCountEqual(map(json.loads, self.lines()), replies)

    def test_a_value_that_would_change_is_a_dead_letter_that_names_its_field(self):
        self.serve()
        errors = self.errors(self.send([*REFUSED, *orders(1)], self.endpoint()))
        self.assertEqual(self.seen, [Order(n=1)])
        for error, text in zip(errors, REFUSED.values(), strict=True):
            self.assertIn(text, error)

    def test_trap_1_each_status_under_http_200_decides_its_own_message(self):
        codes = {code.value[0]: code for code in grpc.StatusCode}

        def put(request, context):
            if code := codes.pop(request.n, None):
                if request.n % 2:
                    context.send_initial_metadata([("early", "headers")])
                context.abort(code, "100% défaut ")
            return self.echo(request, context)

        self.serve(put)
        errors = self.errors(self.send(orders(17), self.endpoint()))
        self.assertEqual(self.seen_numbers(), [1, 2, 4, 7, 8, 10, 12, 13, 14, 15, 16, 17])
        self.assertEqual(len(errors), 5)
        self.assertIn("INVALID_ARGUMENT: 100% défaut", errors[0])

    def test_trap_5_an_expired_token_keeps_messages_until_it_is_replaced(self):
        metadata = {}

        def put(request, context):
            metadata.update(context.invocation_metadata())
            if dict(context.invocation_metadata())["authorization"] != "Bearer fresh-token":
                context.abort(grpc.StatusCode.UNAUTHENTICATED, "expired")
            return self.echo(request, context)

        self.serve(put)
        output = self.endpoint(token=self.secret("stale-token"), headers={"Tenant": "a"}, binary_metadata={"id-bin": [0, 255]})
        running = self.host_with_files(route(self.append(orders(3)), output))
        self.assertTrue(running.wait_for("UNAUTHENTICATED"), running.text)
        self.secret("fresh-token")
        self.until(lambda: self.seen_numbers() == [1, 2, 3])
        self.assertEqual((metadata["tenant"], metadata["id-bin"], self.errors(running)), ("a", b"\0\xff", []))

    def test_a_server_that_is_unavailable_for_every_message_has_an_outage(self):
        failures = list(range(20))

        def put(request, context):
            if failures:
                context.abort(grpc.StatusCode.UNAVAILABLE, str(failures.pop()))
            return self.echo(request, context)

        self.serve(put)
        running = self.send(orders(2), self.endpoint(), max_deliveries=1, reconnect_interval="20ms")
        self.assertEqual((self.seen_numbers(), self.errors(running)), ([1, 2], []))

    def test_trap_5_oversized_messages_fail_alone(self):
        self.serve(options=[("grpc.max_receive_message_length", 2000)])
        lines = [json.dumps({"text": "x" * size}) for size in (3500, 2500, 1500, 500)]
        errors = self.errors(self.send(lines, self.endpoint(max_encoding_message_size=3000, max_message_bytes=1000)))
        for error, text in zip(errors, ("max_encoding_message_size", "RESOURCE_EXHAUSTED", "max_message_bytes"), strict=True):
            self.assertIn(text, error)
        self.assertCountEqual([len(order.text) for order in self.seen], [1500, 500])

    def test_a_rejected_stream_is_halved_until_the_cause_is_alone(self):
        sizes = []

        def load(requests, context):
            batch = list(requests)
            sizes.append(len(batch))
            if Order(n=7) in batch:
                context.abort(grpc.StatusCode.INVALID_ARGUMENT, "seven")
            self.seen += batch
            return Order()

        self.serve(load)
        running = self.send(["bad", *orders(20)], self.endpoint("Load"))
        self.assertEqual([order.n for order in self.seen], [n for n in range(1, 21) if n != 7])
        self.assertEqual((sizes[0], len(self.errors(running))), (20, 2))

    def test_an_early_ok_confirms_no_message_of_a_stream(self):
        self.serve(lambda requests, context: self.echo(next(requests), context), options=[("grpc.http2.bdp_probe", 0)])
        running = self.send([json.dumps({"n": n, "text": "x" * 200_000}) for n in range(40)], self.endpoint("Load"))
        self.assertEqual(set(self.seen_numbers()), set(range(40)))
        self.assertIn("before the end of a request stream", running.text)

    @unittest.skipUnless(LONG, "runs with MQB_LONG, because the server has to respond within 250 ms")
    def test_an_early_ok_is_detected_in_a_stream_that_fits_the_window(self):
        self.serve(lambda requests, _: self.seen.extend(itertools.islice(requests, 5)) or Order())
        self.send(orders(20), self.endpoint("Load"))
        self.assertEqual(set(self.seen_numbers()), set(range(1, 21)))

    def test_check_and_the_log_say_what_the_ok_of_a_stream_confirms(self):
        meaning = "OK is taken to confirm every message"
        self.serve(lambda requests, context: self.echo(list(requests).pop(), context))
        self.assertIn(meaning, self.check(file("in"), self.endpoint("Load")).stdout)
        self.assertNotIn(meaning, self.check(self.endpoint("Watch"), file("out")).stdout)
        running = self.send(orders(6), self.endpoint("Load"), batch_size=2)
        self.assertEqual(running.text.count("takes a stream, and its " + meaning), 1, running.text)

    def test_a_batch_size_of_one_loses_nothing_to_a_server_that_reads_one_message(self):
        self.serve(lambda requests, context: self.echo(next(requests), context))
        self.send(orders(6), self.endpoint("Load"), batch_size=1)
        self.assertEqual(self.seen_numbers(), [1, 2, 3, 4, 5, 6])

    def test_calls_that_are_cancelled_or_cut_off_are_repeated(self):
        attempts = []

        def hang(request, context):
            attempts.append(request.n)
            wait_for_end(context)
            return request

        server = self.serve(hang, reflection="v1")
        output = web.with_steps(self.endpoint(reflection=True), {"timeout": {"timeout": "500ms"}})
        running = self.host("--drain", r=route(self.append(orders(3)), output))
        self.until(lambda: attempts.count(1) > 1)
        server.stop(0).wait()
        self.serve(reflection="v1")
        self.assertEqual((running.end(), set(self.seen_numbers())), (0, {1, 2, 3}), running.text)

    def test_order_on_request_survives_a_retry(self):
        failures = {3}

        def put(request, context):
            if request.n in failures:
                failures.clear()
                context.abort(grpc.StatusCode.UNAVAILABLE, "busy")
            return self.echo(request, context)

        self.serve(put)
        self.send(orders(30), self.endpoint(), require=["ordered"])
        self.assertEqual([order.n for order in self.seen], list(range(1, 31)))


class Descriptors(shop.Case):
    def test_reflection_in_both_versions_fetches_imports(self):
        for version in ("v1", "v1alpha"):
            server = self.serve(reflection=version)
            self.drain(self.endpoint(reflection=True, request={"price": {"cents": 5}}), file(version))
            self.assertEqual([json.loads(line)["price"] for line in self.lines(version)], [{"cents": 5, "parts": []}])
            server.stop(0).wait()

    def test_failed_reflection_names_the_cause(self):
        for version, text in ((None, "set descriptor_set_path"), ("v1", "does not describe the service 'Orders'")):
            server = self.serve(reflection=version)
            running = self.host(r=route(self.endpoint(reflection=True, service_name="Orders"), file("out")))
            self.assertTrue(running.wait_for(text), running.text)
            server.stop(0).wait()

    def test_errors_name_the_fix(self):
        partial = descriptor_pb2.FileDescriptorSet(file=[shop.FILES["shop.proto"]]).SerializeToString()
        self.write("shop.proto", shop.SOURCES["shop.proto"])
        for options, text in (
            ({"service_name": "Orders"}, "they have shop.Orders"),
            ({"method_name": "put"}, "it has Put, Load, Watch"),
            ({"method_name": "Watch"}, "use it as an input"),
            ({"descriptor_set_path": "absent"}, "descriptor_set_path: cannot read"),
            ({"descriptor_set_path": "shop.proto"}, "--descriptor_set_out"),
            ({"descriptor_set_bytes": list(partial)}, "lack the imported file 'money.proto'"),
        ):
            with self.subTest(text):
                self.assertIn(text, self.send(orders(1), self.endpoint(**options), code=1).text)


class Probe(shop.Case):
    def assert_check_fails(self, source, target, text):
        done = self.check(source, target, "--connect")
        self.assertNotEqual(done.returncode, 0)
        self.assertIn(text, done.stdout + done.stderr)

    def test_it_runs_no_method(self):
        self.serve(reflection="v1")
        done = self.check(self.endpoint(reflection=True), self.endpoint("Load"), "--connect")
        self.assertEqual((done.returncode, self.seen), (0, []), done.stdout + done.stderr)

    def test_it_checks_the_route_against_reflected_descriptors(self):
        self.serve(reflection="v1")
        self.assert_check_fails({"static": "x"}, self.endpoint("Watch", reflection=True), "use it as an input")
        self.assert_check_fails(self.endpoint("put", reflection=True), None, "it has Put, Load, Watch")
        self.assert_check_fails(self.endpoint(reflection=True, request={"typo": 1}), None, "/typo")

    def test_it_finds_a_wrong_token_and_a_missing_method(self):
        server = {"grpc": {"url": f"127.0.0.1:{self.port}", "server_mode": True, "token": "right-token"}}
        self.until_state(self.host(r=route(server, file("out"))))
        self.assert_check_fails({"static": "x"}, self.endpoint(token="wrong-token"), "UNAUTHENTICATED")
        self.assert_check_fails(self.endpoint("Watch", token="right-token"), None, "UNIMPLEMENTED")


class Input(shop.Case):
    def test_a_stream_is_read_in_order_and_ends_the_route(self):
        self.serve(lambda request, _: (Order(n=n + 1) for n in range(request.n)))
        running = self.host(r=route(self.endpoint("Watch", request={"n": 300}), web.envelopes()))
        self.assertEqual(running.end(), 0, running.text)
        self.assertEqual([message["payload"]["n"] for message in self.messages()], list(range(1, 301)))
        metadata = {"grpc.service": "shop.Orders", "grpc.method": "Watch", "grpc.response_index": "299", "grpc.ack_guarantee": "none"}
        self.assertEqual(self.messages()[-1]["metadata"], metadata)

    def test_responses_keep_zeros_names_and_numbers(self):
        self.serve(lambda *_: iter([Order(n=1), Order(order_id=-(2**63), u64=2**64 - 1)]))
        fields = "{n: n, id: order_id, u64: u64, type: parseJson(meta['mqb.types']).u64}"
        steps = [{"filter": "n == 0"}, {"transform": {"expression": fields}}]
        definition = {"input": self.endpoint("Watch", source_types=True), "steps": steps, "output": file("out", format="jsonl")}
        done = self.bridge("run", self.write("r.json", json.dumps({"routes": {"r": definition}})), "--drain")
        self.assertEqual(self.messages(), [{"n": 0, "id": -(2**63), "u64": 2**64 - 1, "type": "uint64"}], done.stderr)
        self.assertIn("default_values: true", self.check(self.endpoint("Watch", source_types=True, default_values=False), None).stderr)

    def test_trap_4_the_input_does_not_claim_acknowledgements(self):
        running = self.drain(self.endpoint("Watch"), file("out"), code=2, require=["at_least_once"])
        self.assertRegex(running.text, "at.most.once")

    def test_malformed_responses_and_unknown_fields_are_reported(self):
        self.serve(lambda *_: iter([b"\x12\x09cut", b"\x08\x01\xf8\x07\x01", Order(n=2)]))
        running = self.drain(self.endpoint("Watch"), file("out"))
        self.assertEqual(parsed_lines(self.lines()), parsed_lines(orders(2)))
        self.assertRegex("".join(self.errors(running)), "not a valid shop.Order")
        self.assertIn("update the descriptors", running.text)

    def test_a_response_that_is_too_deep_says_so(self):
        request = '{"children":[' * 70 + "{}" + "]}" * 70
        self.serve(lambda *_: parsed(json.loads(request)))
        self.assertIn("deeper than 64 levels", self.errors(self.drain(self.endpoint(), file("out")))[0])

    def test_values_without_an_exact_json_form_are_counted(self):
        responses = [Order(mask={"paths": [path]}) for path in ("order_id", "line_1")]
        responses += [parsed({"extra": {"x": number}}) for number in (1, float("inf"))]
        self.serve(lambda *_: iter(responses))
        self.assertEqual(list(self.counts(self.drain(self.endpoint("Watch"), file("out"))).values()), [2])

    def test_a_failed_or_silent_stream_is_called_again(self):
        def watch(request, context):
            self.seen.append(request)
            number = len(self.seen)
            yield Order(n=number)
            if number == 1:
                context.abort(grpc.StatusCode.UNAVAILABLE, "restarting")
            if number == 2:
                wait_for_end(context)

        self.serve(watch)
        running = self.host(r=route(self.endpoint("Watch", idle_stream_timeout="1500ms"), file("out")))
        self.assertEqual((running.end(), parsed_lines(self.lines())), (0, parsed_lines(orders(3))), running.text)

    def test_a_stop_does_not_wait_for_the_server(self):
        def watch(_, context):
            yield Order(n=1)
            wait_for_end(context)

        def start(name):
            return self.host(r=route(self.endpoint("Watch"), file(name)))

        server = self.serve(watch)
        connected, disconnected = start("first"), start("second")
        self.until(lambda: len(self.lines("first", "second")) == 2)
        self.stop(connected)
        server.stop(0).wait()
        self.stop(self.until_state(disconnected, "reconnecting"))
        unconnected = start("third")
        self.assertTrue(unconnected.wait_for("cannot connect"))
        self.stop(unconnected)

    def test_responses_that_a_stop_leaves_unread_are_counted(self):
        sent = threading.Event()

        def watch(context):
            yield from (Order(n=number) for number in range(1, 101))
            sent.set()
            wait_for_end(context)

        self.serve(lambda request, context: wait_for_end(context) if request.n else watch(context))
        running = self.host(r=route(self.endpoint("Watch"), self.endpoint("Put"), batch_size=1, shutdown_timeout="2s"))
        self.until(lambda: sent.is_set() and self.status(running).get("received"))
        running.process.terminate()
        running.end()
        self.assertIn("messages_lost", self.counts(running), running.text)

    def test_a_rejected_request_fails_the_route(self):
        self.serve(lambda _, context: context.abort(grpc.StatusCode.INVALID_ARGUMENT, "no filter"))
        self.assertIn("INVALID_ARGUMENT: no filter", self.drain(self.endpoint(), file("out"), code=1).text)

    def test_a_slow_output_holds_the_server_back(self):
        release, ahead = threading.Event(), []
        stub = self.stub(lambda handler: release.wait(bridge.PATIENCE) and handler.reply())

        def watch(*_):
            for n in range(60):
                ahead.append(n - len(stub.requests))
                yield Order(raw=bytes(500_000))

        self.serve(watch)
        running = self.host(r=route(self.endpoint("Watch"), {"http": {"url": stub.url}}, batch_size=1))
        self.until(lambda: len(ahead) > 6)
        release.wait(0.5)
        release.set()
        self.assertEqual((running.end(), len(stub.requests)), (0, 60))
        self.assertLess(max(ahead), 40)


if __name__ == "__main__":
    bridge.main()
