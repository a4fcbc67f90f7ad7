"""contract: what holds on every broker. The test of each mixes it into a routes.Case and says how its protocol shares and broadcasts."""
import base64
import json
import os
import socket
import time
import urllib.parse
from unittest import mock

import bridging
import servers
from routes import LONG, file, numbers, route


class Queues(bridging.Destinations):
    def competitor(self, number):
        """An input that shares the queue with those of other numbers."""
        return self.server.input(self.name)

    def subscriber(self, number):
        """An input that gets every question."""
        raise NotImplementedError

    def asker(self, **more):
        return self.server.output(self.name, **more)

    def test_check_connect_moves_nothing(self):
        source, target = self.prepare()
        self.send(numbers(10), target)
        self.assertEqual(self.check(source, target, "--connect").returncode, 0)
        self.assert_all(self.received(source), numbers(10))
        self.assertEqual(self.received(source), [])

    def test_payloads_around_the_size_limit_for_copying_arrive_intact(self):
        source, target = self.prepare()
        sizes = (2047, 2048, 2049, 20, 70_000)
        payloads = [(f"{n}," * size)[:size] for n, size in enumerate(sizes * 40)]
        self.send(payloads, target)
        self.assert_all(self.received(source), payloads)

    def test_no_metadata_holds_up_or_removes_a_message(self):
        source, target = self.prepare()
        names = ["content_type", "correlation_id", "reply_to", "expiry", "priority", "timestamp", "key", "a\nb", "n" * 300, "CC", "Nats-Rollup",
                 "amqp.expiration", "mqtt.payload_format", f"{self.server.type}.header."]
        rows = [{name: value} for name in names for value in ("", " ", "all", "-1", "a\r\nb", "\0", "\uffff", "+/#", "a/" * 300, "v" * 70000)]
        self.append(json.dumps({"message_id": n + 1, "payload": str(n), "metadata": row}) for n, row in enumerate(rows))
        dead = self.dead_letters(self.drain(file("in", format="envelope_text"), target))
        self.assertEqual([one["error"] for one in dead if "header size exceeds" not in one["error"]], [])  # 64 KiB in JetStream
        got = self.received(source)
        self.assertEqual((len(got), len(set(got))), (len(rows) - len(dead),) * 2)

    def test_no_reply_address_holds_up_its_question(self):
        source, target = self.prepare()
        addresses = ["", "nobody", "a b", "a/" * 300, "amq.rabbitmq.reply-to.x.y", "$JS.API.STREAM.DELETE." + self.name]
        self.append(json.dumps({"message_id": n + 1, "payload": "x", "metadata": {"reply_to": to}}) for n, to in enumerate(addresses))
        self.drain(file("in", format="envelope_text"), target)
        running = self.host(r=route(source, {"response": {}}))
        self.assertTrue(running.wait_for('a reply to topic "nobody" is dropped' if self.server.type == "kafka" else "a reply was dropped"))
        self.until(lambda: self.status(running)["replied"] == len(addresses))
        self.stop(running)
        self.assertEqual(self.received(source), [])

    def test_C006_a_clean_stop_repeats_nothing(self):
        source, target = self.prepare()
        self.send(numbers(10000), target)
        for _ in range(4):
            before = len(self.lines())
            running = self.host(r=route(source, file("out") | {"steps": [{"delay": {"delay": "50ms"}}]}, batch_size=20))
            self.until(lambda: len(self.lines()) > before)
            self.stop(running)
        self.assertLess(len(self.lines()), 10000)
        self.assert_all(self.lines() + self.received(source), numbers(10000))

    def test_C034_nothing_is_acknowledged_before_the_output_has_it(self):
        source, target = self.prepare()
        self.send(numbers(20), target)
        running = self.host(r=route(source, self.scripted(*[{"answer": "again"}] * 1000)))
        self.until(lambda: [payload for _, payload in self.sends()].count("0") > 3)
        running.close()
        self.assert_all(self.received(source), numbers(20))

    def test_C001_competing_hosts_join_leave_and_are_killed(self):
        _, target = self.prepare()
        sent, hosts = [], {}

        def has_grown(name, size=0):
            sent.extend(more := numbers(10, len(sent)))
            self.append(more)
            return len(self.lines(name)) > size

        for name in "abc":
            hosts[name] = self.until_state(self.host(r=route(self.competitor(name), file(name))))
            writer = self.host(w=route(self.append([]), target)) if name == "a" else writer
            self.until(lambda: has_grown(name))
        self.stop_competitor(hosts["b"])
        hosts["c"].close()
        size = len(self.lines("a"))
        self.until(lambda: has_grown("a", size + 200))
        self.after_competitors("bc")
        self.until(lambda: len(set(self.lines(*"abc"))) == len(sent))
        self.stop(writer)
        self.stop_competitor(hosts["a"])
        self.assert_all(self.lines(*"abc"), sent, most_repeats=len(sent) // 2)

    def stop_competitor(self, running):
        self.stop(running)

    def after_competitors(self, names):
        pass

    def test_C106_nothing_grows_with_the_calls(self):
        def memory_after(calls):
            for _ in range(calls // 5000):
                self.append(numbers(5000))
                wanted.extend(numbers(5000))
                self.until(lambda: len(self.lines()) >= len(wanted))
            return self.memory_of(asker)

        self.assertEqual(self.check({"static": "x"}, self.asker(), "--connect").returncode, 0)
        self.until_subscribed(self.until_state(self.host(r=route(self.subscriber(1), {"response": {}}))), ["r"])
        ask, wanted = {"to": self.asker(request_reply=True), "forward_to": file("out")}, []
        asker = self.host(r=route(self.append([]), {"request": ask}, batch_size=50))
        before, after = memory_after(5000), memory_after(50000 if LONG else 10000)
        self.stop(asker)
        self.assertEqual((sorted(self.lines()), asker.ledgers()["r"].get("counts")), (sorted(wanted), None))
        self.assertLess(after - before, 4096, "KiB")

    def until_subscribed(self, responders, names):
        pass

    def test_C016_a_stop_with_the_broker_down_ends_and_loses_nothing(self):
        source, target = self.prepare()
        running = self.until_state(self.host(r=route(self.append([]), target, shutdown_timeout="10s" if LONG else "3s")))
        with self.server.down():
            self.append(numbers(100))
            self.until(lambda: self.status(running)["in_flight"] == 100)
            self.until_state(running, "reconnecting")
            self.stop(running, code=1)
            self.assertEqual(running.ledgers()["r"]["returned"], 100, running.text)
        self.drain(self.append([]), target)
        self.assert_all(self.received(source), numbers(100))


class Contract(Queues, bridging.Maintenance):
    """And where there is a socket, and questions can be broadcast."""
    takes_locked_keys = True

    def test_C106_answers_reach_their_caller_and_late_ones_nobody(self):
        def responder(number, condition, *more):
            return route(self.subscriber(number) | {"steps": [{"filter": condition}]},
                         {"response": {}, "steps": [*more, {"transform": {"expression": "{echo: n}"}}]})

        self.assertEqual(self.check({"static": "x"}, self.asker(), "--connect").returncode, 0)
        responders = self.host(once=responder(1, "n % 10 > 1"), twice=responder(2, "n % 10 > 7"),
                               late=responder(3, "n == 1", {"delay": {"delay": "4s"}}))
        for name in ("once", "twice", "late"):
            self.until_state(responders, name=name)
        self.until_subscribed(responders, ("once", "twice", "late"))
        self.append(json.dumps({"message_id": n + 1, "payload": f'{{"n":{n}}}', "metadata": {"correlation_id": f"c{n % 2}"}}) for n in range(100))
        ask = {"to": self.asker(request_reply=True, request_timeout="3s"), "on_error": "pass", "forward_to": file("out", format="envelope_text")}
        asker = self.host(r=route(file("in", format="envelope_text"), {"request": ask}, batch_size=1, send_window=100))
        self.assertTrue(asker.wait_for("dropped a response that arrived after request_timeout"))
        self.until(lambda: len(self.lines()) == 100)
        self.stop(asker)
        self.assertEqual(asker.ledgers()["r"]["counts"], {"answers_late": 1, "answers_repeated": 20})
        for row in map(json.loads, self.lines()):
            n = int(row["message_id"].replace("-", ""), 16) - 1
            self.assertEqual((json.loads(row["payload"]), row["metadata"]["correlation_id"]), ({"echo" if n % 10 > 1 else "n": n}, f"c{n % 2}"))
            self.assertEqual("no response within 3000 ms" in row["metadata"].get("mqb.request.error", ""), n % 10 <= 1, row)

    def test_E02_a_request_that_times_out_uses_up_its_attempts(self):
        self.assertEqual(self.check({"static": "x"}, self.asker(), "--connect").returncode, 0)
        self.until_subscribed(self.until_state(self.host(r=route(self.subscriber(1), file("asked")))), ["r"])
        steps = [{"dlq": {"endpoint": file("dead")}}, {"retry": {"max_attempts": 2}}]
        self.send(["x"], self.asker(request_reply=True, request_timeout="300ms") | {"steps": steps})
        self.until(lambda: len(self.lines("asked")) >= 2)
        self.assertEqual((self.lines("asked"), self.lines("dead")), (["x", "x"], ["x"]))

    def test_Q05_Q12_an_unanswered_request_is_a_dead_letter_and_an_unwanted_reply_is_no_warning(self):
        self.assertEqual(self.check({"static": "x"}, self.asker(), "--connect").returncode, 0)
        responder = self.host(r=route(self.subscriber(1) | {"steps": [{"filter": "n == 1"}]}, {"response": {}}))
        self.until_subscribed(self.until_state(responder), ["r"])
        self.send(['{"n":1}'], self.asker())
        asker = self.send(['{"n":2}'], self.asker(request_reply=True, request_timeout="300ms"))
        self.assertEqual([letter["error"] for letter in self.dead_letters(asker)], ["no response within 300 ms"])
        self.until(lambda: self.status(responder)["replied"] == 1)
        self.stop(responder)
        self.assertNotIn("a reply was dropped", responder.text)

    def test_C036_a_stop_does_not_wait_for_a_server_that_never_answers(self):
        with socket.create_server(("127.0.0.1", 0)) as mute:
            url = self.server.url(port=mute.getsockname()[1])
            running = self.host(r=route(self.server.input(self.name, url=url), self.server.output(self.name, url=url)))
            mute.settimeout(60)
            with mute.accept()[0]:
                began = time.monotonic()
                self.stop(running)
                self.assertLess(time.monotonic() - began, 5)

    def test_C107_tls_and_passwords_are_checked_and_never_shown(self):
        server = self.enterContext(type(self.server)(is_secure=True))
        tls = {"ca_file": f"{server.folder}/ca.pem", "cert_file": f"{server.folder}/client.pem", "key_file": f"{server.folder}/client.key"}
        right = {"url": server.url("localhost"), "username": "ada", "password": servers.PASSWORD, "tls": tls}
        locked = tls | {"key_file": f"{server.folder}/locked.key", "cert_password": servers.PASSWORD}
        stranger = tls | {"ca_file": f"{server.folder}/stranger.pem"}
        quoted = urllib.parse.quote(servers.PASSWORD, safe="")
        rows = [({}, None), ({"tls": stranger | {"accept_invalid_certs": True}}, None),
                ({"tls": locked}, None if self.takes_locked_keys else "does not support encrypted keys"),
                ({"url": server.url(f"ada:{quoted}@localhost"), "username": None, "password": None}, "must not contain credentials" if server.type == "kafka" else None),
                ({"password": servers.PASSWORD + "x"}, "(?i)authentication|authoriz"),
                ({"tls": stranger}, "(?i)verif|certificate"),
                ({"tls": tls | {"ca_file": None}}, "(?i)verif|certificate"),
                ({"url": server.url("127.0.0.1")}, "(?i)verif|mismatch"),
                ({"tls": tls | {"ca_file": "nowhere.pem"}}, "cannot read 'nowhere.pem'"),
                ({"tls": {"ca_file": tls["ca_file"]}, "connect_timeout": "1s"}, f"localhost:{server.front}"),
                ({"url": server.url(port=1), "connect_timeout": "500ms"}, "127.0.0.1:1")]
        said = ""
        for fields, error in rows:
            with self.subTest(fields):
                done = self.check({"static": "x"}, server.output(self.name, **right | fields), "--connect")
                said += done.stdout + done.stderr
                self.assertEqual(done.returncode == 0, error is None, done.stdout + done.stderr)
                self.assertRegex(done.stdout + done.stderr, error or ".")
        with self.subTest("ca_file replaces the system's authorities"), mock.patch.dict(os.environ, SSL_CERT_FILE=tls["ca_file"]):
            done = self.check({"static": "x"}, server.output(self.name, **right | {"tls": stranger}), "--connect")
            self.assertNotEqual(done.returncode, 0)
            self.assertRegex(done.stdout + done.stderr, "(?i)verif|certificate")
        self.assert_rereads_secrets(server, right)
        running = self.host("--log-level", "debug", r=route(server.input(self.name, **right), file("out")), w=route(self.append([]), server.output(self.name, **right)))
        self.until_state(running)
        self.append(numbers(3000))
        self.until(lambda: len(self.lines()) == 3000)
        server.stop("kill")
        said += json.dumps(self.status(self.until_state(running, "reconnecting")))
        running.process.terminate()
        running.end()
        for form in (servers.PASSWORD, quoted, urllib.parse.unquote(servers.PASSWORD), base64.b64encode(servers.PASSWORD.encode()).decode()):
            self.assertNotIn(form, said + running.text)
