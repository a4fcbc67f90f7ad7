"""zeromq against the sockets of pyzmq, and against itself."""
import concurrent.futures
import json
import socket
import time

import zmq

import bridge
import routes
import servers
from routes import LONG, file, numbers, route

MULTIPART = [[b"topic", b"", b"\0\xff\x10"], [b"single"], [b""], [bytes([n * 13]) for n in range(20)]]


class Case(routes.Case):
    def setUp(self):
        super().setUp()
        self.server, self.context = self.enterContext(servers.ZeroMq()), zmq.Context()
        self.addCleanup(self.context.destroy, 0)

    def at(self, kind, **more):
        return {"zeromq": {"url": self.server.url(), "socket_type": kind} | more}


class ZeroMq(Case):
    def peer(self, kind, binds=False, url=None, **options):
        made = self.context.socket(kind)
        self.addCleanup(made.close)
        for name, value in ({"rcvtimeo": 1000 * bridge.PATIENCE, "sndtimeo": 1000 * bridge.PATIENCE, "linger": 0, "reconnect_ivl": 10} | options).items():
            setattr(made, name, value)
        (made.bind if binds else made.connect)(url or self.server.url())
        return made

    def rows(self, count):
        self.until(lambda: len(self.lines()) >= count)
        return [(row["payload"], row.get("metadata", {})) for row in map(json.loads, self.lines())]

    def test_M08_check_connect_leaves_the_ipc_address_of_a_running_route(self):
        url = f"ipc://{self.folder}/socket"
        source = self.at("pull", url=url, bind=True, format="raw")
        self.until_state(self.host(r=route(source, file("out"))))
        done = self.check(source, None, "--connect")
        self.assertIn("already in use", done.stdout + done.stderr)
        self.peer(zmq.PUSH, url=url).send(b"x")
        self.until(lambda: self.lines() == ["x"])

    def test_F01_F07_a_topic_per_message_and_lists_of_addresses_and_prefixes(self):
        urls = f"tcp://127.0.0.1:{servers.free_port()},{self.server.url()}"
        reader = self.host(r=route(self.at("sub", url=urls, topic=["a", "c"], format="raw"), file("out")))
        self.send(["a1", "b2", "c3"], self.at("pub", bind=True, topic="${message:payload}", format="raw", wait_for_subscribers=2))
        self.until(lambda: reader.wait_a_moment() and {"a1", "c3"} <= set(self.lines()))
        self.assertNotIn("b2", self.lines())

    def test_C050_a_publisher_waits_for_its_subscriber_or_counts_what_nobody_heard(self):
        ledger = self.drain({"static": {"body": "x", "count": 3}}, self.at("pub", bind=True), code=3).ledgers()["r"]
        self.assertEqual((ledger["delivered"], ledger["counts"]), (0, {"sent_without_subscriber": 3, "messages_lost": 3}))
        ledger = self.send(numbers(3), self.at("pub", bind=True, wait_for_subscribers=0)).ledgers()["r"]
        self.assertEqual((ledger["delivered"], ledger["discarded"], ledger["counts"]), (0, 3, {"sent_without_subscriber": 3}))
        self.peer(zmq.SUB, subscribe=b"another topic", reconnect_ivl=1)
        subscriber = self.peer(zmq.SUB, subscribe=b"t")
        for _ in range(50 if LONG else 10):
            running = self.host("--drain", r=route(self.append(numbers(3)), self.at("pub", bind=True, topic="to")))
            self.assertEqual(([subscriber.recv_multipart() for _ in range(3)], running.end()), ([[b"to", b"%d" % n] for n in range(3)], 0))

    def test_C052_the_high_water_mark_pushes_back_or_its_drops_are_counted(self):
        lines = [f"{n:0200}" for n in range(100000)]
        for policy in ("wait", "drop"):
            with self.peer(zmq.SUB, subscribe=b"", rcvbuf=1 << 16) as subscriber:
                running = self.host(r=route(self.append(lines), self.at("pub", bind=True, format="raw", wait_for_subscribers=1, on_full=policy)))
                got = [time.sleep(0.001) or subscriber.recv_string() for _ in range(500)]
                if policy == "wait":
                    self.assertLess(self.status(running)["received"], len(lines) // 2)
                    self.assertLess(self.memory_of(running), 50 << 10)
                else:
                    self.until(lambda: (now := self.status(running))["delivered"] + now["discarded"] == len(lines))
                dropped = self.status(running).get("counts", {}).get("dropped_at_high_water_mark", 0)
                got += [subscriber.recv_string() for _ in range(len(lines) - dropped - len(got))]
                self.stop(running)
                self.assertEqual((got == sorted(set(got)), dropped > 0, subscriber.poll(100)), (True, policy == "drop", 0))

    def test_C053_parts_are_neither_cut_nor_glued(self):
        out = f"ipc://{self.folder}/out.sock"
        reader, target = self.peer(zmq.PULL, True, out, rcvhwm=0), self.at("push", url=out, format="multipart")
        running = self.host(r=route(self.at("pull", bind=True, format="multipart"), {"fanout": [target, file("out", format="envelope")]}))
        senders = [self.peer(zmq.PUSH), self.peer(zmq.PUSH)]
        for parts in MULTIPART * 250:
            for sender in senders:
                sender.send_multipart(parts)
        self.assertEqual(sorted(got := [reader.recv_multipart() for _ in range(2000)]), sorted(MULTIPART * 500))
        self.stop(running)
        self.host(r=route(file("out", format="envelope"), target))
        self.assertEqual([reader.recv_multipart() for _ in range(2000)], got)

    def test_the_formats_on_the_wire_and_a_drain_flushes(self):
        row = {"message_id": "0199f3ab-0000-7000-8000-000000000001", "payload": '{"v":[1,"]"]}', "metadata": {"order": "o1"}}
        self.append([json.dumps(row)])
        with self.peer(zmq.PULL, True) as reader:
            for form, frames in (("raw_framed", [row["metadata"], {"v": [1, "]"]}]), ("raw", [{"v": [1, "]"]}]), ("json", [[row]])):
                done = self.bridge("transfer", "file:in?format=envelope_text", f"zmq://127.0.0.1:{self.server.port}?format={form}", "--drain")
                self.assertEqual((done.returncode, list(map(json.loads, reader.recv_multipart()))), (0, frames))
        opened = row["payload"], row["metadata"]
        for form, sent, wanted in (("raw_framed", [['{"a":"1"}', "x"], ["y"], ["{}", "m", "z"]], [("x", {"a": "1"}), ("y", {}), ("z", {"zeromq.parts": "2", "zeromq.part.0": "m"})]),
                                   ("raw", [["a", "b"]], [("a", {}), ("b", {})]),
                                   ("json", [[json.dumps([row] * 5000)], ["[]"], [json.dumps(row)]], [opened] * 5001)):
            self.write("out", "")
            running = self.host(r=route(self.at("sub", bind=True, topic="t", format=form), file("out", format="envelope_text")))
            with self.peer(zmq.XPUB) as writer:
                self.assertEqual(writer.recv(), b"\1t")
                for frames in sent:
                    writer.send_multipart([b"topic", *map(str.encode, frames)])
                self.assertEqual(self.rows(len(wanted)), wanted)
            self.stop(running)

    def test_C106_req_and_rep_speak_with_those_of_libzmq_and_a_late_answer_reaches_nobody(self):
        running = self.host(r=route(self.at("rep", bind=True, format="raw_framed") | {"steps": [{"filter": "n > 0"}]}, {"response": {}}))
        with self.peer(zmq.REQ) as asker:
            for question, answers in (('{"n":1}', ['{"n":1}']), ('{"n":0}', [])):
                asker.send_string(question)
                self.assertEqual([one["payload"] for one in asker.recv_json()], answers)
        self.stop(running)
        responder, ask = self.peer(zmq.REP, True), {"to": self.at("req", format="raw", request_timeout="3s"), "forward_to": file("out"), "on_error": "pass"}
        running = self.host(r=route(self.append(numbers(3)), {"request": ask}))
        responder.send_json([{"message_id": "1", "payload": "re " + responder.recv_string()}])
        responder.send(b"plain " + responder.recv())
        self.until(lambda: len(self.lines()) == 3)
        responder.send(b"late " + responder.recv())
        self.append(["3"])
        responder.send(b"plain " + responder.recv())
        self.until(lambda: len(self.lines()) == 4)
        self.assertEqual((self.lines(), self.status(running)["counts"]["answers_late"]), (["re 0", "plain 1", "2", "plain 3"], 1))

    def test_a_probe_of_the_port_repeats_no_question(self):
        running, responder = self.host(r=route(self.append(["x"]), self.at("req", bind=True))), self.peer(zmq.REP)
        responder.recv_multipart()
        socket.create_connection(("127.0.0.1", self.server.port)).close()
        self.until(lambda: "peers_gone" in self.status(running).get("counts", {}))
        responder.send(b"[]")
        self.until(lambda: self.status(running)["delivered"] == 1)

    def test_a_router_answers_and_addresses_by_routing_id(self):
        out = f"ipc://{self.folder}/out.sock"
        self.host(r=route(self.at("router", bind=True, format="raw"), {"fanout": [self.at("router", url=out, bind=True), {"response": {}}]}),
                  **{name: route(self.at("dealer", url=out, routing_id=name), file(name)) for name in "ab"})
        for name in (b"a", b"b"):
            (dealer := self.peer(zmq.DEALER, routing_id=name)).send(b"of " + name)
            self.assertEqual(dealer.recv_multipart(), [b"of " + name])
        self.until(lambda: (self.lines("a"), self.lines("b")) == (["of a"], ["of b"]))

    def test_C107_curve_and_plain_let_only_the_right_ones_in(self):
        (server, server_secret), (client, secret), (stranger, other) = ([key.decode() for key in zmq.curve_keypair()] for _ in range(3))
        plain = {"username": "ada", "password": servers.PASSWORD}
        for own, right, wrong in (({"curve": {"secret_key": server_secret, "client_keys": [client]}}, {"curve": {"secret_key": secret, "server_key": server}},
                                   [({"curve": {"secret_key": other, "server_key": server}}, "refused"), ({"curve": {"secret_key": secret, "server_key": stranger}}, "handshake")]),
                                  (plain, plain, [(plain | {"password": servers.PASSWORD * 2}, "refused"), ({}, "handshake")])):
            self.write("out", "")
            running, said = self.until_state(self.host("--log-level", "debug", r=route(self.at("pull", bind=True, **own), file("out")))), ""
            for fields, text in wrong:
                done = self.check({"static": "x"}, self.at("push", **fields), "--connect")
                self.assertEqual((done.returncode, text in (said := done.stdout + done.stderr)), (1, True), said)
            self.send(["x"], self.at("push", **right))
            self.until(lambda: self.lines() == ["x"])
            self.stop(running)
            self.assertGreaterEqual(running.ledgers()["r"]["counts"]["peers_refused"], 2)
            self.assertFalse([text for text in (server_secret, secret, servers.PASSWORD) if text in said + running.text])

    def test_nothing_counts_as_sent_without_a_peer_of_the_right_pattern(self):
        with self.peer(zmq.PUB, True):
            running = self.host(r=route(self.append(numbers(3)), self.at("push", format="raw")))
            self.assertTrue(running.wait_for("check that socket_type"))
            self.assertEqual(self.status(running)["delivered"], 0)
        reader = self.host(r=route(self.at("pull", bind=True), file("out")))
        self.until(lambda: self.lines() == numbers(3))
        self.until_state(running), self.stop(reader), self.until_state(running, "reconnecting"), self.stop(running)

    def test_what_is_too_large_is_told_and_the_rest_goes_on(self):
        writer, megabyte = self.peer(zmq.PUSH, True), bytes(1 << 20)
        running = self.host(r=route(self.at("pull", max_message_bytes="2 MiB"), file("out")))
        count = 1024 if LONG else 32
        for parts in ([megabyte] * count, [b""] * 2000, [megabyte * 3], [b"behind"]):
            writer.send_multipart(parts, copy=False)
        self.until(lambda: self.status(running).get("dead_lettered") == 3 and self.lines() == ["behind"])
        self.assertIn(f"{count << 20} bytes exceeds max_message_bytes (2097152)", str(self.dead_letters(running)))
        writer.send(megabyte * 67)
        self.assertTrue(running.wait_for("a frame far above max_message_bytes"))
        self.until(lambda: writer.send(b"again") or "again" in self.lines())

    def test_a_drain_confirms_only_what_a_slow_worker_gets(self):
        for url, size, count in ((self.server.url(), 20_000, 600), (f"ipc://{self.folder}/jobs", 100, 3000)):
            with self.subTest(url), self.peer(zmq.PULL, url=url, rcvhwm=1, rcvbuf=1 << 16) as worker:
                jobs = [f"{n:0{size}}" for n in range(count)]
                definition = route(self.append(jobs), self.at("push", url=url, bind=True, format="plain"), shutdown_timeout="2s", batch_size=10)
                running = self.host("--drain", r=definition)
                got = [worker.recv_string() for _ in range(30)]
                while not self.status(running).get("delivered"):
                    got.append(worker.recv_string())
                running.process.terminate()
                running.end()
                delivered = running.ledgers()["r"]["delivered"]
                self.assertLess(delivered, count // 2 if size > 100 else count)
                if url.startswith("tcp"):
                    got += [worker.recv_string() for _ in range(delivered - len(got))]
                running, arrived = self.host("--drain", r=definition), set(got)
                while len(arrived) < count:
                    arrived.add(worker.recv_string())
                self.assertEqual((arrived == set(jobs), running.end()), (True, 0), running.text)

    def test_the_queue_of_a_worker_that_leaves_goes_to_the_next(self):
        with self.peer(zmq.PULL, rcvhwm=1, rcvbuf=1 << 16) as worker:
            jobs = [f"{n:020000}" for n in range(500)]
            running = self.host("--drain", r=route(self.append(jobs), self.at("push", bind=True, format="plain")))
            worker.recv()
            self.until(lambda: self.status(running).get("received") == len(jobs))
        worker = self.peer(zmq.PULL)
        while worker.recv_string() != jobs[-1]:
            pass
        self.assertEqual(running.end(), 0, running.text)

    def test_what_waits_in_the_kernel_for_a_worker_that_leaves_goes_to_the_next(self):
        jobs = [f"{n:01000}" for n in range(300)]
        with self.peer(zmq.PULL, rcvhwm=1, rcvbuf=4096) as worker:
            running = self.host("--drain", r=route(self.append(jobs), self.at("push", bind=True, format="plain")))
            worker.recv()
            self.until(lambda: self.status(running).get("received") == len(jobs))
        worker, arrived = self.peer(zmq.PULL), set()
        while jobs[-1] not in arrived and (running.process.poll() is None or worker.poll(1000)):
            if worker.poll(10):
                arrived.add(worker.recv_string())
        self.assertEqual((len(set(jobs[50:]) - arrived), running.end()), (0, 0), running.text)

    def test_a_drain_ends_if_its_peer_takes_the_last_message_and_leaves(self):
        """If the output's thread is suspended from before the write until the peer has left, it cannot know, and needs another peer."""
        repeats = 0
        for kind, peer_kind, options in (("push", zmq.PULL, {}), ("pub", zmq.SUB, {"subscribe": b""})) * (50 if LONG else 3):
            running = self.host("--drain", r=route(self.append(numbers(3)), self.at(kind, bind=True, format="plain")))
            with self.peer(peer_kind, **options) as peer:
                self.assertEqual([peer.recv_string() for _ in range(3)], numbers(3))
            if running.wait_for("a peer disconnected before it had taken"):
                repeats += 1
                with self.peer(peer_kind, **options):
                    self.until(lambda running=running: running.process.poll() is not None)
            self.assertEqual(running.end(), 0, running.text)
        self.assertLessEqual(repeats, 3 if LONG else 1)

    def test_check_says_that_a_peer_which_leaves_loses_messages(self):
        for kind, options in ((None, {}), ("push", {}), ("pub", {}), ("router", {}), ("dealer", {}), ("dealer", {"ack": True}), ("req", {})):
            with self.subTest(kind, **options):
                done = self.check(self.append([]), self.at(kind, **options))
                self.assertEqual((done.returncode, "lost if that peer then leaves" in done.stdout), (0, kind != "req" and not options))

    def test_a_check_takes_no_message_from_a_peer(self):
        for binds in (True, False):
            with self.subTest(binds=binds), self.peer(zmq.PUSH, binds, f"ipc://{self.folder}/{binds}", reconnect_ivl=1) as ventilator:
                source = self.at("pull", url=f"ipc://{self.folder}/{binds}", bind=not binds, format="plain")
                sender = self.enterContext(concurrent.futures.ThreadPoolExecutor()).submit(ventilator.send, b"job")
                done = self.check(source, None, "--connect")
                self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
                self.write("out", "")
                running = self.host(r=route(source, file("out")))
                self.until(lambda: self.lines() == ["job"])
                sender.result()
                self.stop(running)

    def test_the_check_of_an_input_still_finds_a_refused_login(self):
        self.until_state(self.host(r=route(self.append([]), self.at("push", bind=True, username="ada", password="right"))))
        for password, code in (("right", 0), ("wrong", 1)):
            done = self.check(self.at("pull", username="ada", password=password), None, "--connect")
            self.assertEqual((done.returncode, "the login is refused" in done.stdout), (code, code == 1), done.stdout + done.stderr)

    def test_the_end_waits_for_a_peer_that_reads_nothing_only_as_long_as_linger(self):
        self.peer(zmq.PULL, True, rcvhwm=1, rcvbuf=4096)
        running = self.drain(self.append(["x" * 100000] * 200), self.at("push", linger="300ms"), code=3)
        self.assertEqual(self.counts(running), {"messages_lost": 1})
        self.assertIn("within linger (300 ms) are lost", running.text)
        self.assertIn("raise linger and the route's shutdown_timeout", running.text)

    def test_an_input_counts_the_messages_that_a_stop_leaves_unread(self):
        stalled = self.at("push", url=f"ipc://{self.folder}/nobody", bind=True)
        running = self.host(r=route(self.at("pull", bind=True, format="plain"), stalled, batch_size=1, shutdown_timeout="2s"))
        with self.peer(zmq.PUSH) as sender:
            for payload in numbers(50):
                sender.send_string(payload)
            self.until(lambda: self.status(running).get("received"))
            running.process.terminate()
            running.end()
        self.assertEqual(running.ledgers()["r"]["received"] + self.counts(running)["messages_lost"], 50)

    def test_bad_input(self):
        self.assert_refused([("input", {"socket_type": "push"}, "an input must be"), ("output", {"ack": True}, "needs socket_type: dealer"),
                             ("output", {"curve": {"secret_key": "short"}}, "40 characters"), ("output", {"on_full": "drop"}, "need socket_type: pub")])
        self.assertIn("cannot connect to http://a", self.drain(self.at("pull", url="http://a"), None, code=1).text)


if __name__ == "__main__":
    bridge.main()
