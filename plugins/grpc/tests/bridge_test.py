"""The Bridge service against grpcio, against itself, and against mq-bridge if MQB_BENCH_PEERS names its directory."""

import contextlib
import itertools
import json
import os
import subprocess
import unittest
import uuid

import bridge
import grpc
import grpc_bridge
import web
from grpc_bridge import ACK, CONSUMER, NACK, REQUEUE, TOPIC, ack, message, proto, publish_methods, status_of
from routes import file, numbers, route

Code = grpc.StatusCode
OVERSIZE = "x" * (4 << 20)
PEERS = os.environ.get("MQB_BENCH_PEERS")


class Case(web.Case):
    def listener(self, **options):
        return {"grpc": {"url": f"127.0.0.1:{self.port}", "server_mode": True} | options}

    def remote(self, **options):
        return {"grpc": {"url": f"http://127.0.0.1:{self.port}"} | options}

    def caller(self, **options):
        return self.enterContext(contextlib.closing(grpc_bridge.Client(self.port, **options)))

    def serve(self, **handlers):
        self.port = self.enterContext(contextlib.closing(grpc_bridge.Server(**handlers))).port

    def subscribe(self, running, client, name):
        stream = client.subscribe(name)
        self.assertTrue(running.wait_for(f'subscriber "{name}" has connected'))
        return stream

    def assert_fails(self, code, function, *arguments, **options):
        with self.assertRaises(grpc.RpcError) as caught:
            function(*arguments, **options)
        self.assertEqual(caught.exception.code(), code)

    def assert_outcomes(self, running, delivered, dead_lettered=0):
        ledger = running.ledgers()["r"]
        self.assertEqual((ledger["delivered"], ledger["dead_lettered"]), (delivered, dead_lettered), running.text)


class ServerInput(Case):
    def test_trap1_topics_share_a_port_and_an_unknown_one_is_a_nack(self):
        running = self.host(r=route(self.listener(), file("out")), s=route(self.listener(topic="echo"), web.ECHO))
        self.until_state(self.until_state(running), name="s")
        requests = [message("lost", "1", {TOPIC: "none"}), message(b"\xff\0", "2", {TOPIC: "echo", "k": "ü"}), message("kept", "3")]
        unknown, echoed, stored = self.caller().publish_batch(requests)
        self.assertEqual((unknown.ack.id, status_of(unknown)), ("1", NACK))
        self.assertIn('"none"', unknown.ack.reason)
        self.assertEqual(echoed.reply, requests[1])
        self.assertEqual((status_of(stored), self.lines()), (ACK, ["kept"]))

    def test_trap2_trap3_responses_repeat_any_id_and_the_route_keeps_it(self):
        self.listen(web.envelopes())
        ids = [str(uuid.uuid4()), "order-1", "order-1", "", ""]
        responses = self.caller().publish_batch(message("{}", identity, {"mqb.src.offset": "1"}) for identity in ids)
        self.assertEqual([(response.ack.id, status_of(response)) for response in responses], [(identity, ACK) for identity in ids])
        stored = [envelope["message_id"] for envelope in self.messages()]
        self.assertEqual((stored[0], stored[1], len(set(stored))), (ids[0], stored[2], 4))
        self.assertEqual(self.messages()[1]["metadata"], {"grpc.id": "order-1"})

    def test_trap3_acknowledge_needs_the_consumer_id_and_a_nack_redelivers(self):
        client = self.caller()
        stream = self.subscribe(self.listen(file("out")), client, "c")
        client.publish("x")
        received = next(stream)
        self.assertIn(CONSUMER, client.call("Acknowledge", proto.Ack(id=received.id)).error)
        self.assertTrue(client.acknowledge(received, "c", REQUEUE).success)
        self.assertEqual(next(stream), received)
        self.assertEqual([client.acknowledge(received, name).success for name in ("other", "c", "c")], [False, True, False])

    def test_trap4_a_subscriber_keeps_more_than_1024_messages_across_a_reconnect(self):
        client = self.caller()
        running = self.listen(file("out"))
        stream = self.subscribe(running, client, "c")
        self.send(numbers(1100), self.remote(), concurrency=1, batch_size=2000)
        stream.cancel()
        client.publish("1100")
        self.assertEqual([received.payload.decode() for received in itertools.islice(client.subscribe("c"), 1101)], self.lines())
        self.stop(running)
        self.assertIn("1101 unacknowledged messages", running.text)

    def test_trap4_a_slow_subscriber_holds_publishers_back_until_it_leaves(self):
        client = self.caller()
        running = self.listen({"null": {}})
        stream = self.subscribe(running, client, "c")
        self.assertEqual([status_of(client.publish(bytes(3 << 20))) for _ in range(12)], [ACK] * 11 + [NACK])
        stream.cancel()
        self.assertTrue(running.wait_for("11 unacknowledged messages"))
        self.assertEqual(status_of(client.publish("x")), ACK)
        self.assertEqual(self.status(running)["counts"]["subscriber_copies_discarded"], 11)
        self.assertEqual(self.counts(self.drain(self.remote(consumer_id="c"), file("out"))), {"source_gaps": 1})
        self.assertEqual(self.counts(self.drain(self.remote(consumer_id="c"), file("out"))), {})

    def test_trap5_gzip_is_accepted_and_bad_requests_get_a_status(self):
        self.listen(file("out"))
        client = self.caller()
        self.assert_fails(Code.OUT_OF_RANGE, client.publish, OVERSIZE)
        for malformed in (b"\x0a\x05x", b"\x12\x01\xff", b"\x08\x01", b"\x80" * 11):
            self.assert_fails(Code.INVALID_ARGUMENT, client.call, "Publish", malformed)
        self.assert_fails(Code.INVALID_ARGUMENT, client.call, "Acknowledge", b"\x0a")
        self.assert_fails(Code.NOT_FOUND, next, client.subscribe("c", "none"))
        self.assert_fails(Code.UNIMPLEMENTED, client.channel.unary_unary("/other.Service/Method"), b"")
        client.publish("z" * 1000, compression=grpc.Compression.Gzip)
        self.assertEqual(self.lines(), ["z" * 1000])

    def test_a_message_that_is_not_delivered_in_time_gets_a_nack(self):
        self.listen(web.with_steps(file("out"), {"delay": {"delay": "1h"}}), request_timeout="100ms")
        self.assertIn("request_timeout", self.caller().publish("x").ack.reason)

    def test_a_dead_letter_is_acknowledged_with_a_reason(self):
        running = self.listen(file("out"))
        response = self.caller().publish("x", "1", dict.fromkeys(numbers(5000), ""))
        self.assertEqual((status_of(response), response.ack.reason, len(self.dead_letters(running))), (ACK, "dead_lettered", 1))

    def test_credentials_belong_to_a_topic(self):
        running = self.host(r=route(self.listener(token="t"), file("out")), s=route(self.listener(topic="s", api_key="k"), web.ECHO))
        self.until_state(self.until_state(running), name="s")
        other = self.caller(metadata=[("x-api-key", "k")])
        for client in (self.caller(), other):
            self.assert_fails(Code.UNAUTHENTICATED, client.publish, "refused")
            self.assert_fails(Code.UNAUTHENTICATED, next, client.subscribe("c"))
        self.assertEqual(other.publish("x", "", {TOPIC: "s"}).reply.payload, b"x")
        for token, is_accepted in (("wrong", False), ("t", True)):
            for ends in (({"static": "x"}, self.remote(token=token)), (self.remote(token=token), None)):
                done = self.check(*ends, "--connect")
                self.assertEqual(done.returncode == 0, is_accepted, done.stdout + done.stderr)
        self.assertEqual(self.lines(), [])

    def test_a_token_follows_its_file(self):
        self.until_state(self.host_with_files(route(self.listener(token=self.secret("old")), file("out"))))
        self.secret("new")
        self.send(["x"], self.remote(token="new"))
        self.assert_fails(Code.UNAUTHENTICATED, self.caller(metadata=[("authorization", "Bearer old")]).publish, "y")
        self.assertEqual(self.lines(), ["x"])
        (self.folder / "secret").unlink()
        self.until(lambda: "UNAUTHENTICATED" in self.check({"static": "x"}, self.remote(token="new"), "--connect").stdout)

    def test_endpoints_on_one_port_must_agree(self):
        for options, text in (({}, "set another topic"), ({"topic": "s", "max_message_bytes": 9}, "make them equal")):
            running = self.host(r=route(self.listener(), web.ECHO), s=route(self.listener(**options), web.ECHO))
            self.assertTrue(running.wait_for(text), running.text)
            running.close()


class ServerOutput(Case):
    def test_a_message_waits_for_a_subscriber_that_acknowledges_it(self):
        running = self.host("--drain", r=route(self.append([OVERSIZE, "a"]), self.listener()))
        client = self.caller()
        anonymous = client.subscribe("")
        first = client.subscribe("c")
        received = next(first)
        self.assertEqual((received.payload, next(anonymous)), (b"a", received))
        self.assertEqual(status_of(client.publish("x")), NACK)
        second = client.subscribe("c")
        self.assert_fails(Code.ABORTED, next, first)
        client.acknowledge(next(second), "c", NACK)
        self.assertEqual(next(second), received)
        self.assertEqual(self.status(running)["delivered"], 0)
        self.assertTrue(client.acknowledge(received, "c").success)
        self.assertEqual(running.end(), 3, running.text)
        self.assert_outcomes(running, 1, 1)

    def test_a_listed_subscriber_gets_what_it_missed_before_a_crash_or_a_cancelled_send(self):
        output = self.listener(subscribers=["present", "absent"], request_timeout="100ms")
        source = self.append(["a"])
        client = self.caller()
        running = self.host(r=route(source, web.with_steps(output, {"timeout": {"timeout": "500ms"}})))
        stream = client.subscribe("present")
        for _attempt in range(2):
            client.acknowledge(next(stream), "present")
        self.assertTrue(running.wait_for('waits for acknowledgements from .*"absent"'), running.text)
        self.assertEqual(self.status(running)["delivered"], 0)
        running.close()
        running = self.host("--drain", r=route(source, output))
        client = self.caller()
        for name, status in (("unlisted", NACK), ("unlisted", ACK), ("present", ACK), ("absent", ACK)):
            stream = client.subscribe(name)
            received = next(stream)
            self.assertEqual((received.payload, self.status(running)["delivered"]), (b"a", 0))
            self.assertTrue(client.acknowledge(received, name, status).success)
        self.assertEqual(running.end(), 0, running.text)
        self.assert_outcomes(running, 1)

    def test_an_unlisted_subscriber_is_not_durable_and_its_absence_is_reported(self):
        source = self.append(["a"])
        self.assertIn("at least one subscriber", self.check(source, self.listener()).stdout)
        self.assertNotIn("at least one subscriber", self.check(source, self.listener(subscribers=["c"])).stdout)
        running = self.host(r=route(source, self.listener()))
        client = self.caller()
        self.subscribe(running, client, "absent").cancel()
        stream = client.subscribe("present")
        client.acknowledge(next(stream), "present")
        self.assertTrue(running.wait_for('without the disconnected subscriber "absent"'), running.text)
        self.assert_weakened(self.remote(consumer_id="c"), file("copies"), "subscribers")

    def test_a_subscribers_drain_ends_with_that_of_the_server(self):
        server = self.host("--drain", r=route(self.append(numbers(50)), self.listener()))
        self.until(lambda: self.status(server).get("in_flight"))
        self.drain(self.remote(consumer_id="c"), file("out"))
        self.assertEqual((server.end(), self.lines()), (0, numbers(50)))

    def test_two_hosts_copy_in_order_over_mutual_tls(self):
        trust = {"ca_file": "ca.pem"}
        server = self.listener(tls=self.certificates("server") | trust)
        self.host(r=route(self.remote(url=f"grpcs://localhost:{self.port}", tls=self.certificates("client") | trust), file("out")))
        self.send(numbers(1500), server)
        self.assertEqual(self.lines(), numbers(1500))


class ClientOutput(Case):
    def test_trap1_trap5_only_an_ack_delivers_and_no_outage_makes_a_dead_letter(self):
        failures = {
            b"nack": lambda request, _: ack(request, NACK),
            b"requeue": lambda request, _: ack(request, REQUEUE),
            b"error": lambda *_: proto.PublishResponse(error="down"),
            b"empty": lambda *_: proto.PublishResponse(),
            b"other id": lambda *_: ack(message("", "other")),
        }
        for code in (Code.UNAUTHENTICATED, Code.NOT_FOUND, Code.RESOURCE_EXHAUSTED, Code.INTERNAL):
            failures[code.name.encode()] = lambda _, context, code=code: context.abort(code, "not now")
        attempts = []

        def respond(request, context):
            attempts.append(request.payload)
            return ack(request) if attempts.count(request.payload) > 2 else failures[request.payload](request, context)

        self.serve(**publish_methods(respond))
        definitions = {f"r{n}": route(self.append([name.decode()], f"in{n}"), self.remote()) for n, name in enumerate(failures)}
        running = self.host("--drain", **definitions)
        self.assertEqual(running.end(), 0, running.text)
        self.assertCountEqual(attempts, 3 * list(failures))
        self.assertEqual({ledger["delivered"] for ledger in running.ledgers().values()}, {1})

    def test_trap2_replies_are_matched_by_id_also_if_ids_repeat(self):
        def reverse(requests, _context):
            return (proto.PublishResponse(reply=message(request.payload.upper(), request.id)) for request in reversed(list(requests)))

        self.serve(PublishBatch=reverse)
        lines = [f'{{"message_id":{identity},"payload":"{text}"}}\n' for identity, text in zip("1213", "abcd", strict=True)]
        self.drain(
            file(self.write("in", "".join(lines)), format="envelope_json"), {"request": {"to": self.remote(), "forward_to": file("out")}}
        )
        self.assertEqual([line.strip('"') for line in self.lines()], list("ABCD"))

    def test_trap5_only_the_oversized_message_is_a_dead_letter(self):
        self.listen(file("out"), max_message_bytes=1000)
        for options in ({}, {"max_encoding_message_size": 1000}):
            self.assert_outcomes(self.drain(file(self.write("in", f"a\n{'x' * 2000}\nb\n")), self.remote(**options)), 2, 1)
            self.assertEqual(set(self.lines()), {"a", "b"})

    def test_headers_and_metadata_reach_a_server_that_has_only_publish(self):
        seen = []

        def respond(request, context):
            headers = dict(context.invocation_metadata())
            seen.append((dict(request.metadata), headers["tenant"], headers["x-bin"], headers["x-api-key"]))
            return ack(request)

        self.serve(Publish=respond)
        target = self.remote(topic="t", headers={"Tenant": "a"}, binary_metadata={"x-bin": [0, 255]}, api_key="k", compression="gzip")
        self.drain(self.from_messages(("x", {"k": "v", TOPIC: "earlier"})), target)
        self.assertEqual(seen, [({"k": "v", TOPIC: "t"}, "a", b"\0\xff", "k")])

    def test_a_tombstone_stays_distinct_from_an_empty_payload(self):
        self.listen(web.with_steps(file("out"), {"filter": "$tombstone"}))
        self.caller().publish("")
        self.assertEqual(self.lines(), [])
        self.send(["{}"], web.with_steps(self.remote(), {"transform": {"tombstone": "true"}}))
        self.assertEqual(self.lines(), [""])

    def test_transfer_takes_uris(self):
        self.start("transfer", f"grpc://127.0.0.1:{self.port}?server_mode=true&topic=t", "file:out?format=lines")
        self.write("in", "a\n")
        self.caller().publish("first", "", {TOPIC: "t"})
        done = self.bridge("transfer", "file:in?format=lines", f"grpc://127.0.0.1:{self.port}?topic=t", "--drain", "--state-dir", "sender")
        self.assertEqual((done.returncode, self.lines()), (0, ["first", "a"]), done.stderr)

    def test_check_names_the_wrong_option(self):
        rows = [
            ({"url": "h", "server_mode": True}, "address to listen on"),
            ({"headers": {"k": "a\nb"}}, "printable ASCII"),
            ({"headers": {"te": "x"}}, "reserved"),
            ({"binary_metadata": {"k": [1]}}, "-bin"),
            ({"method_name": "M"}, "descriptor_set_path"),
            ({"reflection": True}, "service_name"),
            ({"server_mode": True, "subscribers": [""]}, "each name must have"),
            ({"server_mode": True, "subscribers": numbers(65)}, "at most 64"),
            ({"server_mode": True, "method_name": "M"}, "only mqbridge.Bridge"),
        ]
        self.assert_check_refuses("grpc", [("output", {"url": "127.0.0.1:1"} | options, text) for options, text in rows])


class ClientInput(Case):
    def test_the_copies_of_an_input_are_not_at_least_once(self):
        self.listen(file("out"))
        source = self.remote(consumer_id="c")
        self.assertIn("only if the server is durable", self.check(source, file("copies")).stdout)
        self.assert_weakened(source, file("copies"), "durable")

    def test_a_check_leaves_the_subscriber_of_its_group_alone(self):
        client = self.caller()
        stream = self.subscribe(self.listen(file("out")), client, "c")
        done = self.check(self.remote(group="c"), file("copies"), "--connect")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        client.publish("x")
        self.assertEqual(next(stream).payload, b"x")

    def test_an_output_is_at_least_once(self):
        self.until_state(self.host(r=route(self.append(["a"]), self.listener(subscribers=["c"]))))
        running = self.host(r=route(self.remote(consumer_id="c"), file("out"), require=["at_least_once"]))
        self.until(lambda: self.lines() == ["a"])
        self.stop(running)
        self.assertNotIn("not at least once", running.text)

    def test_a_crash_of_an_input_is_a_gap_and_a_resumed_subscription_is_not(self):
        server = self.listen(file("out"))
        running = self.host(r=route(self.remote(consumer_id="c"), file("copies")))
        self.assertTrue(server.wait_for("has connected"))
        self.assert_fails(Code.ABORTED, next, self.caller().subscribe("c"))
        self.assertNotIn("source_gaps", self.status(running).get("counts", {}))
        server.close()
        self.assertTrue(self.listen(file("out")).wait_for("has connected"))
        self.stop(running)
        self.assertEqual(self.counts(running)["source_gaps"], 1)

    def test_trap3_trap4_an_ack_follows_delivery_and_a_refusal_is_reported(self):
        subscriptions = []
        acks = []

        def subscribe(request, context):
            subscriptions.append((request.topic, request.consumer_id))
            if not acks:
                yield message("x", "order-1")
            self.until(lambda: not context.is_active())

        def acknowledge(request, context):
            if not request.id:
                context.abort(Code.INVALID_ARGUMENT, "no id")
            acks.append((request.id, request.status, request.metadata[CONSUMER], self.lines()[:1]))
            return proto.AckResponse(error="evicted")

        self.serve(Subscribe=subscribe, Acknowledge=acknowledge)
        running = self.host(r=route(self.remote(topic="t", idle_stream_timeout="500ms"), file("out")))
        self.assertTrue(running.wait_for("refused an acknowledgement .evicted"))
        self.until(lambda: len(subscriptions) > 1)
        ((topic, consumer),) = set(subscriptions)
        self.assertEqual((topic, acks[0]), ("t", ("order-1", ACK, consumer, ["x"])))


@unittest.skipUnless(PEERS, "runs if MQB_BENCH_PEERS names the directory of mq-bridge-app")
class MqBridge(Case):
    def peer(self, source, target, *options):
        config = self.write("peer.json", json.dumps({"routes": {"r": {"input": source, "output": target}}}))
        command = [f"{PEERS}/mq-bridge-app", "-c", config, "--no-ui", "--no-metrics", *options]
        process = self.enterContext(subprocess.Popen(command, cwd=self.folder, env={"HOME": self.folder}, stdout=subprocess.DEVNULL))
        self.addCleanup(process.kill)
        return process

    def test_it_publishes_to_us(self):
        self.listen(file("out"), topic="t")
        self.append(numbers(3000))
        self.assertEqual(self.peer(file("in"), self.remote(topic="t"), "--drain").wait(bridge.PATIENCE), 0)
        self.assert_all(self.lines(), numbers(3000))

    def test_it_subscribes_to_us(self):
        running = self.host("--drain", r=route(self.append(numbers(3000)), self.listener(topic="t")))
        self.until(lambda: self.status(running).get("in_flight"))
        self.peer(self.remote(topic="t"), file("out"))
        self.assertEqual(running.end(), 0, running.text)
        self.assert_all(self.lines(), numbers(3000))

    def test_trap5_we_publish_to_it_around_an_oversized_message(self):
        self.peer(self.listener(topic="t"), file("out"))
        self.assert_outcomes(self.send([*numbers(2990), OVERSIZE, *numbers(10, 2990)], self.remote(topic="t")), 3000, 1)
        self.assert_all(self.lines(), numbers(3000))

    def test_trap1_trap5_an_unknown_topic_and_gzip_make_no_dead_letter(self):
        self.peer(self.listener(topic="default"), file("out"))
        for options, text in (({"topic": "none"}, "NACK"), ({"compression": "gzip"}, "UNIMPLEMENTED")):
            running = self.host(r=route(file(self.write("in", "a\nb\n")), self.remote(**options)))
            self.assertTrue(running.wait_for(text), running.text)
            self.assertEqual((self.status(running)["delivered"], self.dead_letters(running)), (0, []))

    def test_trap4_its_evictions_are_reported(self):
        self.peer(self.listener(topic="default"), {"null": None})
        client = self.caller()
        client.publish("ready")
        self.assert_weakened(self.remote(consumer_id="other"), file("other"), "durable")
        slow_output = web.with_steps(file("out"), {"delay": {"delay": "1s"}})
        running = self.host(r=route(self.remote(consumer_id="c"), slow_output))
        self.until(lambda: client.publish("probe") and self.lines())
        self.send(numbers(3000), self.remote())
        self.assertTrue(running.wait_for("refused an acknowledgement"), running.text)

    def test_we_get_its_replies_and_subscribe_to_it(self):
        self.peer(self.listener(topic="default"), web.ECHO)
        client = self.caller()
        running = self.host(r=route(self.remote(consumer_id="c"), file("out")))
        self.until(lambda: client.publish("probe") and self.lines())
        self.send(numbers(900), {"request": {"to": self.remote(), "forward_to": file("replies")}})
        self.assert_all(self.lines("replies"), numbers(900))
        self.until(lambda: set(self.lines()) == {"probe", *numbers(900)})
        self.stop(running)
        self.assertNotIn("acknowledgements_refused", self.counts(running))


if __name__ == "__main__":
    bridge.main()
