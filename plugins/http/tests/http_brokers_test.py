"""The http input in front of real brokers: outages, request and reply, and kills of the bridge."""

import collections
import concurrent.futures
import contextlib
import http.client
import json
import os
import random
import socket
import threading
import time

import bridge
import http2
import servers
import web
from routes import LONG, route


class Kafka(web.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Kafka())

    def test_no_request_succeeds_while_the_broker_does_not_answer(self):
        _, topic = self.prepare()
        self.listen(topic, request_timeout="3s")
        self.until(lambda: self.post().status == 202)
        with self.server.frozen(), concurrent.futures.ThreadPoolExecutor(10) as pool:
            began = time.monotonic()
            responses = list(pool.map(self.post, [b"x"] * 10))
        self.assertEqual([(one.status, one.at - began >= 3) for one in responses], [(504, True)] * 10)
        self.until(lambda: self.post().status == 202)

    def test_every_request_with_a_success_status_survives_kills_of_the_bridge(self):
        count, kills = (200000, 50) if LONG else (6000, 5)
        source, topic = self.prepare()
        routes = self.write("routes.json", json.dumps({"routes": {"r": route(self.listener(), topic)}}))
        numbers, statuses, is_over = iter(range(count)), {}, threading.Event()

        def post_all():
            """Each number is sent once, so a lost one cannot be hidden by a retry."""
            with contextlib.closing(self.client()) as client:
                for number in numbers:
                    while client.sock is None and not is_over.is_set():
                        try:
                            client.connect()
                        except OSError:
                            time.sleep(0.02)
                    try:
                        statuses[number] = self.post(b"%d" % number, client=client).status
                    except (OSError, http.client.HTTPException):
                        statuses[number] = 0
                        client.close()

        seed = int(os.environ.get("MQB_SEED", random.randrange(1 << 30)))
        print(f"MQB_SEED={seed}")
        with concurrent.futures.ThreadPoolExecutor(16) as pool:
            try:
                clients = [pool.submit(post_all) for _ in range(16)]
                for moment in sorted(random.Random(seed).sample(range(count * 9 // 10), kills)):
                    running, least = self.start("run", routes), max(moment, len(statuses) + 32)
                    self.until(lambda least=least: len(statuses) >= min(least, count))
                    running.close()
                self.start("run", routes)
                for one in clients:
                    one.result()
            finally:
                is_over.set()
        stored = collections.Counter(map(int, self.received(source)))
        confirmed = {number for number, status in statuses.items() if status == 202}
        print(f"{len(confirmed)} confirmed, {count - len(confirmed)} cut off by {kills} kills, {len(confirmed - stored.keys())} missing")
        self.assertEqual((set(statuses.values()), confirmed - stored.keys(), max(stored.values())), ({0, 202}, set(), 1))
        self.assertGreater(len(confirmed), count * 0.9)


class Nats(web.Case):
    def respond(self, link, delays):
        """A NATS responder that answers request N after each delay in delays[N]."""
        lock = threading.Lock()

        def publish(subject, body):
            with lock, contextlib.suppress(OSError):
                link.sendall(b"PUB %s %d\r\n%s\r\n" % (subject, len(body), body))

        with contextlib.suppress(OSError), link.makefile("rb") as lines:
            for line in lines:
                words = line.split()
                if words[0] == b"HMSG":
                    body = lines.read(int(words[5]) + 2)[int(words[4]) : -2]
                    for delay in delays.get(int(body), []):
                        threading.Timer(delay, publish, (words[3], body)).start()
                elif words[0] == b"PONG":
                    self.is_subscribed.set()

    def test_replies_reach_the_right_caller_and_late_ones_reach_nobody(self):
        server, chance, self.is_subscribed = self.enterContext(servers.Nats()), random.Random(106), threading.Event()
        delays = {n: [[chance.random()], [chance.random(), 1], [], [5.2]][n % 4] for n in range(100)}
        delays |= {n: [0] for n in range(100, 10100 if LONG else 300)}
        link = self.enterContext(socket.create_connection(("127.0.0.1", server.port)))
        link.sendall(b'CONNECT {"verbose":false,"headers":true}\r\nSUB ask 1\r\nPING\r\n')
        threading.Thread(target=self.respond, args=(link, delays), daemon=True).start()
        self.assertTrue(self.is_subscribed.wait(bridge.PATIENCE))
        target = server.output("ask", subject="ask", jetstream=False, request_reply=True, request_timeout="6500ms")
        running = self.until_state(self.host(r=route(self.listener(request_timeout="4s"), target, batch_size=1, send_window=100)))

        client = http2.Client(self.connect())

        def call(numbers):
            streams = [client.send(client.begin(("correlation_id", f"c{n}"), ("message-id", str(n + 1))), b"%d" % n) for n in numbers]
            return [
                (one.status, one.body, one.headers["correlation_id"], int(one.headers["message-id"].replace("-", ""), 16))
                if one.status == 200
                else one.status
                for one in map(client.response, streams)
            ]

        def answered(n):
            return 200, b"%d" % n, f"c{n}", n + 1

        self.assertEqual(call(range(100)), [answered(n) if n % 4 < 2 else 504 for n in range(100)])
        for first in range(100, len(delays), 50):
            self.assertEqual(call(range(first, first + 50)), [answered(n) for n in range(first, first + 50)])
        self.until(lambda: self.status(running).get("in_flight") == 0)
        self.stop(running)
        self.assertEqual(
            {key: self.counts(running).get(key) for key in ("requests_timed_out", "late_replies")},
            {"requests_timed_out": 50, "late_replies": 25},
        )


if __name__ == "__main__":
    bridge.main()
