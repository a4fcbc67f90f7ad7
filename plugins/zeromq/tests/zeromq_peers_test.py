"""Routes between pyzmq peers that use the patterns of the ZeroMQ guide, and know nothing of the bridge."""

import json
import random
from typing import Any

import zmq

import bridge
import routes
import servers
from routes import file

Options = dict[str, Any]

# Among them are frames that other formats would take for metadata or envelopes.
MESSAGES = [
    [b"Hello"],
    [b""],
    [b"\x00\xff\n"],
    [b"[]"],
    [b'[{"message_id":"1","payload":"inner"}]'],
    [b'{"a":"1"}', b"body"],
    [b"one", b"", b"\xfe", b"four"],
]


FEED = [b"tx", b'{"id":"7"}', b"\x29\0\0\xff"]  # a topic, a body and a sequence number


def plain(kind: str, **options: Any) -> Options:
    return {"zeromq": {"socket_type": kind} | options}


class Peers(routes.Case):
    def setUp(self) -> None:
        super().setUp()
        self.context = zmq.Context()
        self.addCleanup(self.context.destroy, 0)
        self.front, self.back = (f"tcp://127.0.0.1:{servers.free_port()}" for _ in range(2))

    def peer(self, kind: int, *, bind: str = "", connect: str = "") -> Any:
        socket = self.context.socket(kind)
        self.addCleanup(socket.close, 0)
        socket.rcvtimeo = socket.sndtimeo = 1000 * bridge.PATIENCE
        if bind:
            socket.bind(bind)
        else:
            socket.connect(connect)
        return socket

    def route_file(self, source: Options, target: Options, **settings: Any) -> Any:
        return self.write("r.json", json.dumps({"routes": {"r": {"input": source, "output": target, **settings}}}))

    def run_route(self, source: Options, target: Options, **settings: Any) -> Any:
        running = self.start("run", self.route_file(source, target, **settings), "--state-dir", "state")
        running.state = "state"
        return running

    def publish_until(self, publisher: Any, subscriber: Any, *messages: list[bytes]) -> list[bytes]:
        """A publisher drops messages until the subscription has reached it. Returns the first that arrives."""

        def has_arrived() -> bool:
            for frames in messages:
                publisher.send_multipart(frames)
            return bool(subscriber.poll(50))

        self.until(has_arrived)
        return list(subscriber.recv_multipart())

    def test_a_ventilator_reaches_a_sink(self) -> None:
        ventilator, sink = self.peer(zmq.PUSH, bind=self.front), self.peer(zmq.PULL, bind=self.back)
        self.run_route(plain("pull", url=self.front), plain("push", url=self.back))
        for frames in MESSAGES:
            ventilator.send_multipart(frames)
            self.assertEqual(sink.recv_multipart(), frames)

    def test_large_payloads_arrive_intact_after_waiting_for_a_slow_sink(self) -> None:
        sizes = (8191, 8192, 100, 70_000)
        messages = [[b"part"] * (n % 3) + [random.Random(n).randbytes(sizes[n % len(sizes)])] for n in range(600)]
        ventilator = self.peer(zmq.PUSH, bind=self.front)
        self.run_route(plain("pull", url=self.front), plain("push", url=self.back, high_water_mark=2))
        for frames in messages:
            ventilator.send_multipart(frames)
        sink = self.peer(zmq.PULL, bind=self.back)
        for number, frames in enumerate(messages):
            self.assertTrue(sink.recv_multipart() == frames, number)

    def test_a_websocket_output_leaves_a_large_payload_intact_for_the_next_output(self) -> None:
        if not zmq.has("WS"):
            self.skipTest("libzmq has no ws://")
        addresses = [f"ws://127.0.0.1:{servers.free_port()}" for _ in range(2)]
        ventilator = self.peer(zmq.PUSH, bind=self.front)
        sinks = [self.peer(zmq.PULL, bind=address) for address in addresses]
        self.run_route(plain("pull", url=self.front), {"fanout": [plain("push", url=address) for address in addresses]})
        payload = random.Random(1).randbytes(70_000)
        ventilator.send(payload)
        self.assertEqual([sink.recv() == payload for sink in sinks], [True, True])

    def test_a_worker_gets_the_payload_alone(self) -> None:
        worker = self.peer(zmq.PULL, connect=self.back)
        self.write("jobs", json.dumps({"message_id": 1, "payload": '{"job":1}', "metadata": {"a": "b"}}) + "\n")
        self.run_route(file("jobs", format="envelope"), plain("push", listen=self.back))
        self.assertEqual(worker.recv_multipart(), [b'{"job":1}'])

    def test_updates_of_one_frame_are_selected_by_their_prefix(self) -> None:
        server, client = self.peer(zmq.PUB, bind=self.front), self.peer(zmq.SUB, connect=self.back)
        client.subscribe(b"1000")
        self.run_route(plain("sub", url=self.front, topic="10001"), plain("pub", listen=self.back))
        self.assertEqual(self.publish_until(server, client, [b"10002 50 20"], [b"10001 72 40"]), [b"10001 72 40"])

    def test_an_envelope_keeps_its_topic_and_its_frames(self) -> None:
        server, client = self.peer(zmq.PUB, bind=self.front), self.peer(zmq.SUB, connect=self.back)
        client.subscribe(b"B")
        self.run_route(plain("sub", url=self.front), plain("pub", listen=self.back, topic="${metadata:mqb.src.topic}"))
        self.publish_until(server, client, [b"A", b"unwanted"], [b"B", b"ready"])
        for frames in MESSAGES:
            server.send_multipart([b"B.1", *frames])
            while (received := client.recv_multipart()) == [b"B", b"ready"]:
                pass
            self.assertEqual(received, [b"B.1", *frames])

    def test_multipart_forwards_binary_topics_and_single_frames_unchanged(self) -> None:
        server, client = self.peer(zmq.PUB, bind=self.front), self.peer(zmq.SUB, connect=self.back)
        client.subscribe(b"")
        self.run_route(plain("sub", url=self.front, format="multipart"), plain("pub", listen=self.back, format="multipart"))
        self.publish_until(server, client, [b"ready"])
        for frames in [[b"\xff\x00", b"body"], *MESSAGES]:
            server.send_multipart(frames)
            while (received := client.recv_multipart()) == [b"ready"]:
                pass
            self.assertEqual(received, frames)

    def test_check_warns_of_a_wildcard_in_a_prefix(self) -> None:
        wildcards: list[Any] = ["*", "EUR*", "#", "rates.>", "rates/+/bid", ["USD", "EUR.*"]]
        prefixes: list[Any] = [None, "", "EUR.", "#general", "<quote>", "C#", ["EUR", "USD"]]
        for topic in wildcards + prefixes:
            with self.subTest(topic):
                source = plain("sub", url=self.front, topic=topic)
                done = self.bridge("check", self.route_file(source, file("out"), require=["at_most_once"]))
                text = done.stdout + done.stderr
                self.assertEqual((done.returncode, "wildcard is taken literally" in text), (0, topic in wildcards), text)

    def test_sub_gives_the_topic_in_every_format(self) -> None:
        for form in ("plain", "raw", "raw_framed", "multipart", "json"):
            with self.subTest(form), self.peer(zmq.PUB, bind=f"ipc://{self.folder}/{form}") as server:
                client = self.peer(zmq.SUB, connect=self.back)
                client.subscribe(b"")
                target = plain("pub", listen=self.back, topic="ticks.${metadata:mqb.src.topic}", format="raw")
                running = self.run_route(plain("sub", url=f"ipc://{self.folder}/{form}", format=form), target)
                frame = b'{"message_id":"1","payload":"1.1"}' if form == "json" else b"1.1"
                self.assertEqual(self.publish_until(server, client, [b"EUR", frame]), [b"ticks.EUR", b"1.1"])
                running.close()

    def test_a_client_and_a_server_exchange_requests_and_replies(self) -> None:
        client, server = self.peer(zmq.REQ, connect=self.front), self.peer(zmq.REP, bind=self.back)
        self.run_route(plain("rep", listen=self.front), plain("req", url=self.back))
        for request, reply in zip(MESSAGES, reversed(MESSAGES), strict=True):
            client.send_multipart(request)
            self.assertEqual(server.recv_multipart(), request)
            server.send_multipart(reply)
            self.assertEqual(client.recv_multipart(), reply)

    def test_a_client_gets_the_payload_of_a_response_or_an_empty_frame(self) -> None:
        client = self.peer(zmq.REQ, connect=self.front)
        self.run_route(plain("rep", listen=self.front), {"response": {}}, steps=[{"filter": "total > 0"}])
        for request, reply in ((b'{"total":0}', b""), (b'{"total":4}', b'{"total":4}')):
            client.send(request)
            self.assertEqual(client.recv_multipart(), [reply])

    def test_a_router_replies_to_a_dealer_and_to_a_req_client(self) -> None:
        self.run_route(plain("router", listen=self.front, payload_frame=-1), {"response": {}})
        for kind in (zmq.DEALER, zmq.REQ):
            client = self.peer(kind, connect=self.front)
            for frames in MESSAGES:
                client.send_multipart(frames)
                self.assertEqual(client.recv_multipart(), frames)

    def test_check_notes_what_an_ordinary_peer_does_not_expect(self) -> None:
        def at(kind: str, **options: Any) -> Options:
            return {"zeromq": {"url": self.front, "socket_type": kind} | options}

        source, response = {"static": "x"}, {"response": {}}
        rows: list[tuple[Options, Options, str]] = [
            (source, at("push"), ""),
            (source, at("push", format="raw_framed"), ""),
            (source, at("dealer", ack=True), ""),
            (at("pull"), file("out"), ""),
            (at("router"), response, ""),
            (at("rep"), response, ""),
            (at("rep", format="raw"), response, "array of envelopes"),
        ]
        for row_input, row_output, note in rows:
            with self.subTest(input=row_input, output=row_output):
                done = self.bridge("check", self.route_file(row_input, row_output, require=["at_most_once"]), "--strict")
                self.assertEqual((done.returncode, "set format: plain" in done.stdout), (0, bool(note)), done.stdout + done.stderr)
                self.assertIn(note, done.stdout)

    def feed(self, *messages: list[bytes]) -> None:
        publisher = self.peer(zmq.XPUB, connect=self.front)
        publisher.recv()
        for frames in messages:
            publisher.send_multipart(frames)

    def errors_of(self, running: Any, count: int) -> list[str]:
        self.until(lambda: self.status(running).get("dead_lettered") == count)
        return [letter["error"] for letter in self.dead_letters(running)]

    def test_a_message_with_several_frames_of_data_is_not_cut(self) -> None:
        running = self.run_route(plain("sub", listen=self.front), file("out"))
        self.feed(FEED, [b"tx", b"body"])
        self.assertIn("3 frames; set payload_frame", self.errors_of(running, 1)[0])
        self.until(lambda: self.lines() == ["body"])
        letter = self.bridge("dlq", "show", self.dead_letters(running)[0]["id"], "--json", "--state-dir", running.state)
        self.assertEqual(json.loads(letter.stdout)["source"].get("mqb.src.topic"), FEED[0].decode())

    def test_payload_frame_names_the_payload_and_an_output_rebuilds_the_frames(self) -> None:
        running = self.run_route(plain("sub", listen=self.front, payload_frame=1), file("out", format="envelope"))
        self.feed(FEED, [b"short"])
        self.assertIn("only 1 frame", self.errors_of(running, 1)[0])
        self.until(self.lines)
        self.stop(running)
        parts = {"zeromq.parts": "2", "zeromq.payload_part": "0", "zeromq.part.1": "KQAA/w==", "zeromq.binary_parts": "1"}
        self.assertEqual([(row["payload"], row["metadata"]) for row in map(json.loads, self.lines())], [('{"id":"7"}', parts)])

        sink, link = self.peer(zmq.PULL, bind=self.back), f"ipc://{self.folder}/link"
        check = {"filter": 'id == "7"'}
        self.host(
            near=routes.route(file("out", format="envelope"), plain("dealer", url=link, ack=True)),
            far=routes.route(plain("router", listen=link, ack=True), plain("push", url=self.back), steps=[check]),
        )
        self.assertEqual(sink.recv_multipart(), FEED[1:])

    def test_the_binary_parts_that_an_earlier_release_has_stored_are_sent(self) -> None:
        sink = self.peer(zmq.PULL, bind=self.back)
        metadata = {"zeromq.parts": "2", "zeromq.part.0.base64": "AP8="}
        self.write("in", json.dumps({"message_id": 1, "payload": "x", "metadata": metadata}) + "\n")
        self.run_route(file("in", format="envelope"), plain("push", url=self.back))
        self.assertEqual(sink.recv_multipart(), [b"\0\xff", b"x"])

    def test_frames_that_do_not_have_the_format_are_not_read_as_data(self) -> None:
        for form, frames in (("raw_framed", [b"header", b"body"]), ("json", [b"body"])):
            for is_strict in (True, False):
                with self.subTest(form, is_strict=is_strict):
                    url = f"ipc://{self.folder}/{form}{is_strict}"
                    source = plain("pull", listen=url, format=form, **({} if is_strict else {"strict_frames": False}))
                    running = self.host(r=routes.route(source, file(form)))
                    self.peer(zmq.PUSH, connect=url).send_multipart(frames)
                    if is_strict:
                        self.assertIn("set the same format on both ends", self.errors_of(running, 1)[0])
                    else:
                        self.until(lambda form=form: self.lines(form) == ["body"])
                    self.stop(running)

    def test_an_output_counts_the_headers_and_frames_that_its_format_lacks(self) -> None:
        self.peer(zmq.PULL, bind=self.back)
        metadata = {"a": "1", "b": "2", "zeromq.parts": "2", "zeromq.part.0": "first"}
        self.write("in", json.dumps({"message_id": 1, "payload": "x", "metadata": metadata}) + "\n")
        for form, count in ((None, 2), ("raw", 3), ("json", 1), ("raw_framed", None)):
            running = self.drain(file("in", format="envelope"), plain("push", url=self.back, **({"format": form} if form else {})))
            self.assertEqual(self.counts(running).get("headers_left_out"), count, form)

    def test_a_file_of_mq_bridge_keeps_its_metadata_frame(self) -> None:
        sink = self.peer(zmq.PULL, bind=self.back)
        self.write("in", "x\n")
        definition = {"r": {"input": {"file": {"path": "in", "format": "raw"}}, "output": {"zeromq": {"url": self.back}}}}
        self.start("run", self.write("old.json", json.dumps(definition)))
        self.assertEqual(sink.recv_multipart(), [b"{}", b"x"])

    def test_a_peer_that_exits_is_reported_with_the_reason_of_the_system(self) -> None:
        address = self.front.removeprefix("tcp://")
        with self.peer(zmq.PUSH, bind=self.front) as ventilator:
            running = self.run_route(plain("pull", url=self.front), file("out"))
            ventilator.send(b"x")
            self.until(lambda: self.lines() == ["x"])
        self.assertTrue(running.wait_for(f"the connection to {address} has ended"), running.text)
        self.until(lambda: f"cannot connect to {address}: Connection refused" in json.dumps(self.status(running)))
        self.assertNotRegex(running.text, "max_message|socket_type")

    def test_a_missing_ipc_path_is_named(self) -> None:
        address = f"ipc://{self.folder}/nobody"
        done = self.bridge("check", self.route_file(plain("pull", url=address), file("out")), "--connect")
        self.assertIn(f"cannot connect to {address}: No such file or directory", done.stdout + done.stderr)


if __name__ == "__main__":
    bridge.main()
