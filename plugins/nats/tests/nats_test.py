"""nats against nats-server, with and without JetStream."""
import datetime
import json
import os
import socket
import time
from unittest import mock

import bridge
import contract
import routes
import servers
from routes import LONG, file, numbers, route


class Nats(contract.Contract, routes.Case):
    takes_locked_keys = False
    forbidden_values = ("a.b", "*", ">", "a b")

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Nats())

    def subscriber(self, number):
        return self.server.input(self.name, jetstream=False, resume=False)

    def asker(self, **more):
        return self.server.output(self.name, jetstream=False, **more)

    def request(self, subject, body="", headers=""):
        head = f"NATS/1.0\r\n{headers}\r\n" if headers else ""
        with socket.create_connection(("127.0.0.1", self.server.port), bridge.PATIENCE) as link, link.makefile("rb") as lines:
            link.sendall(f'CONNECT {{"verbose":false,"headers":true}}\r\nSUB me 1\r\nHPUB {subject} me {len(head)} {len(head + body)}\r\n{head}{body}\r\n'.encode())
            return json.loads(lines.read(int(next(line for line in lines if line.startswith(b"MSG")).split()[-1])))

    def consumer(self):
        return self.request(f"$JS.API.CONSUMER.INFO.{self.name}.d")

    def test_C018_nothing_counts_as_sent_before_the_server_has_answered(self):
        reader = self.until_state(self.host(r=route(self.subscriber(1), file("out"))))
        running = self.until_state(self.host(r=route(self.append([]), self.asker(connect_timeout="1s"))))
        with self.server.frozen():
            self.append(numbers(3))
            self.assertEqual(self.status(self.until_state(running, "reconnecting"))["delivered"], 0)
        self.until(lambda: self.status(running)["delivered"] == 3)
        self.stop(reader)
        self.assert_all(self.lines(), numbers(3), most_repeats=3)

    def test_C020_deadlines_are_in_their_unit_and_are_extended(self):
        self.send(numbers(5), self.server.output(self.name))
        source = self.server.input(self.name, group="d", ack_wait="20s")
        self.assertEqual(self.received(source), numbers(5))
        self.assertEqual(self.consumer()["config"]["ack_wait"], 20 * 10**9)
        self.request(f"$JS.API.CONSUMER.DELETE.{self.name}.d")
        config = {"durable_name": "d", "ack_policy": "explicit", "backoff": [2 * 10**9, 5 * 10**9], "max_deliver": 9}
        config["filter_subject"] = f"{self.name}.all"
        self.request(f"$JS.API.CONSUMER.DURABLE.CREATE.{self.name}.d", json.dumps({"stream_name": self.name, "config": config}))
        running = self.drain(source, self.scripted({"delay_ms": 20000 if LONG else 4000}))
        self.assertIn("its backoff overrides ack_wait", running.text)
        self.assertEqual(([payload for _, payload in self.sends()], self.consumer()["delivered"]["consumer_seq"]), (numbers(5), 5))

    def test_C021_attempts_are_spaced_and_hold_nobody_up(self):
        self.send(numbers(6), self.server.output(self.name))
        target = {"switch": {"when": [{"if": "$root == 0", "to": self.scripted(*[{"answer": "again"}] * 9)}], "default": file("out")}}
        running = self.drain(self.server.input(self.name, group="d", source_metadata=True), target, max_deliveries=5)
        times = [at for at, _ in self.sends()]
        self.assertEqual((len(times), self.lines()), (5, numbers(5, 1)))
        for n in range(4):
            self.assertGreaterEqual(times[n + 1] - times[n], 100 * (n + 1))
        (letter,) = self.dead_letters(running)
        self.assertEqual(letter["attempts"], 5)
        self.assertIn(f"{self.name}.all", self.bridge("dlq", "show", letter["id"], "--json", "--state-dir", running.state).stdout)
        self.until(lambda: self.consumer()["num_ack_pending"] == 0)

    def test_C023_a_payload_over_the_limit_fails_alone(self):
        for size, ids in ((1048577, "never"), (1048570, "always")):
            running = self.send(["a", "x" * size, "b"], self.server.output(self.name, message_id_header=ids))
            (letter,) = self.dead_letters(running)
            self.assertRegex(letter["error"], f"{size} bytes.*1048576")
            self.assertEqual(self.received(self.server.input(self.name)), ["a", "b"])
        self.assertNotIn("aximum payload", self.server.log())

    def test_an_empty_header_leaves_the_others_intact(self):
        source, _ = self.prepare()
        blocks = ["a: \r\nb: x:y \r\n", "b:x:y\r\na:\r\n", "a: \r\nc: \r\nb: x:y\r\nd: \r\n"]
        for body in ("", "x"):  # the client library parses the headers of an empty message before the input does
            for block in blocks:
                self.request(f"{self.name}.all", body, block)
        usual = {"a": "", "b": "x:y", "timestamp": None}
        got = [row["metadata"] | {"timestamp": None} for row in self.received(source, "envelope_text")]
        self.assertCountEqual(got, [usual, usual, usual | {"c": "", "d": ""}] * 2)

    def test_deduplicate_and_headers_that_cannot_cross(self):
        self.append([json.dumps({"message_id": 7, "payload": "x", "metadata": {"a": "1", "b": "two\nlines", "c d": "3"}})] * 2)
        running = self.drain(file("in", format="envelope_text"), self.server.output(self.name, deduplicate=True))
        self.assertEqual(running.ledgers()["r"]["duplicate"], 1)
        self.assertEqual(running.text.count("was dropped"), 1, running.text)
        self.assertEqual(running.ledgers()["r"]["counts"], {"headers_left_out": 4})
        self.assertEqual([row["metadata"] for row in self.received(self.server.input(self.name), "envelope_text")], [{"a": "1", "timestamp": mock.ANY, "nats.msg_id": f"{7:032}@{self.name}.all"}])

    def test_a_copy_within_one_stream_is_no_duplicate_whatever_its_headers(self):
        source, _ = self.prepare()
        self.request(f"{self.name}.all", "a", "Nats-Msg-Id: 1\r\n")
        self.request(f"{self.name}.all", "b", ": no name\r\n")
        self.drain(source, {"fanout": [self.server.output(self.name, subject=f"{self.name}.to.{n}", deduplicate=n > 0) for n in range(3)]})
        self.assertEqual(sorted(self.received(self.server.input(self.name, group="copies", subject=f"{self.name}.to.*"))), list("aaabbb"))

    def test_a_durable_that_does_not_fit_says_why(self):
        self.send(["x" * 2000], self.server.output(self.name))
        config = {"durable_name": "d", "ack_policy": "explicit", "filter_subject": f"{self.name}.all", "max_bytes": 1000}
        self.request(f"$JS.API.CONSUMER.DURABLE.CREATE.{self.name}.d", json.dumps({"stream_name": self.name, "config": config}))
        self.assertIn("reads the subject", self.drain(self.server.input(self.name, group="d", subject=f"{self.name}.other"), None, code=1).text)
        self.assertTrue(self.host(r=route(self.server.input(self.name, group="d"), None)).wait_for("larger than its max_bytes"))

    def test_a_reply_that_is_not_permitted_does_not_end_the_route(self):
        server = self.enterContext(servers.Nats('authorization {users: [{user: a, password: b, permissions: {publish: {deny: secret}}}]}\nno_auth_user: a'))
        self.append([json.dumps({"message_id": 1, "payload": "x", "metadata": {"reply_to": "secret"}})])
        self.drain(file("in", format="envelope_text"), server.output(self.name))
        self.assertIn("a reply is dropped: Permissions Violation", self.drain(server.input(self.name), {"response": {}}).text)

    def test_a_queue_group_shares_and_a_stop_keeps_what_has_come(self):
        slow = {"steps": [{"delay": {"delay": "5s"}}]}
        hosts = [self.until_state(self.host(r=route(self.server.input(self.name, jetstream=False), file(name) | slow, batch_size=10))) for name in "ab"]
        self.send(numbers(5000), self.asker())
        for running in hosts:
            self.stop(running)
        self.assert_all(self.lines("a", "b"), numbers(5000))
        self.assertTrue(self.lines("a") and self.lines("b"))

    def test_tokens_and_permissions(self):
        for extra, fields, error in (("authorization {token: sesame}", {"token": "sesame", "username": "loses"}, None),
                                     ('authorization {users: [{user: a, password: b, permissions: {publish: {deny: ">"}}}]}',
                                      {"username": "a", "password": "b"}, "Permissions Violation for Publish")):
            with servers.Nats(extra) as server:
                running = self.send(["x"], server.output(self.name, jetstream=False, **fields), code=1 if error else 0)
                self.assertIn(error or "", running.text)
                self.assertEqual(running.ledgers()["r"]["delivered"], 0 if error else 1)

    def test_an_older_server_is_named(self):
        with servers.Nats("no_header_support: true") as server:
            with_header = server.output(self.name, jetstream=False, message_id_header="always")
            self.assertIn("need NATS 2.2", self.send(["x"], with_header, code=1).text)

    def templated_output(self, **more):
        return self.server.output(self.name, subject=self.name + ".${payload:app}", **more)

    def prepare_destination(self, value):
        return self.server.input(self.name, group=value, subject=f"{self.name}.{value}")

    def create_stream(self, **config):
        self.assertNotIn("error", self.request(f"$JS.API.STREAM.CREATE.{self.name}", json.dumps({"name": self.name, "subjects": [self.name + ".>"]} | config)))

    def create_consumer(self, **config):
        body = {"stream_name": self.name, "config": {"durable_name": "d", "ack_policy": "explicit"} | config}
        self.assertNotIn("error", self.request(f"$JS.API.CONSUMER.DURABLE.CREATE.{self.name}.d", json.dumps(body)))

    def test_F01_no_message_chooses_a_system_subject_or_one_outside_the_stream(self):
        source, _ = self.prepare()
        subjects = [f"$JS.API.STREAM.DELETE.{self.name}", "elsewhere", f"{self.name}.*", f"{self.name}.all"]
        running = self.send(subjects, self.server.output(self.name, subject="${message:payload}"))
        self.assertEqual((len(self.dead_letters(running)), self.received(source)), (3, subjects[3:]))
        self.assertTrue(any("set stream_subjects" in letter["error"] for letter in self.dead_letters(running)))

    def test_P06_the_refusal_of_a_push_consumer_says_how_to_continue(self):
        self.create_stream()
        self.create_consumer(deliver_subject="pushed." + self.name)
        self.assertIn("a new name with start: 1", self.drain(self.server.input(self.name, group="d"), None, code=1).text)

    def test_M06_a_consumer_without_payloads_is_refused(self):
        self.create_stream(retention="workqueue")
        self.create_consumer(headers_only=True)
        self.send(numbers(3), self.server.output(self.name))
        self.assertIn("headers_only", self.drain(self.server.input(self.name, group="d"), None, code=1).text)
        self.assertEqual(self.request(f"$JS.API.STREAM.INFO.{self.name}")["state"]["messages"], 3)

    @routes.only_newest(servers.Nats)
    def test_M06_several_filters_and_a_subject_transform(self):
        self.create_stream(subject_transform={"src": self.name + ".>", "dest": "stored.>"})
        for token in "abc":
            self.request(f"{self.name}.{token}", token)
        self.create_consumer(filter_subjects=["stored.b", "stored.c"])
        self.assertIn("reads the subject", self.drain(self.server.input(self.name, group="d", subject="stored.a"), None, code=1).text)
        self.assertEqual(self.received(self.server.input(self.name, group="d", subject=["stored.c", "stored.b"])), ["b", "c"])
        self.assertEqual(self.received(self.server.input(self.name, subject=["stored.a", "stored.c"])), ["a", "c"])
        self.assertIn('stores "stored.>"', self.drain(self.server.input(self.name, group="other", subject=self.name + ".a"), None, code=1).text)

    def test_several_subjects(self):
        subjects = [self.name + ".a", self.name + ".b"]
        running = self.until_state(self.host(r=route(self.server.input(self.name, jetstream=False, subject=subjects), file("out"))))
        self.send("acb", self.asker(subject=self.name + ".${message:payload}"))
        self.until(lambda: sorted(self.lines()) == ["a", "b"])
        self.stop(running)
        if not self.server.is_newest:
            self.assertIn("needs NATS 2.10", self.drain(self.server.input(self.name, subject=subjects), None, code=1).text)

    @routes.only_newest(servers.Nats)
    def test_M11_a_ttl_that_the_target_does_not_allow_is_left_out(self):
        self.create_stream(allow_msg_ttl=True)
        for payload, headers in (("a", ""), ("b", "Nats-TTL: 1h\r\n"), ("c", "")):
            self.request(self.name + ".all", payload, headers)
        running = self.drain(self.server.input(self.name), self.server.output(self.name + "-out"), require=["ordered"])
        self.assertEqual((self.counts(running), self.received(self.server.input(self.name + "-out"))), ({"headers_left_out": 1}, list("abc")))
        self.append([json.dumps({"message_id": 1, "payload": "x", "metadata": {"Nats-TTL": "soon"}})])
        self.assertEqual(len(self.dead_letters(self.drain(file("in", format="envelope_text"), self.server.output(self.name)))), 1)

    def test_M13_a_tls_handshake_that_stalls_is_given_up(self):
        with socket.create_server(("127.0.0.1", 0)) as stub:
            stub.settimeout(bridge.PATIENCE)
            url = f"tls://127.0.0.1:{stub.getsockname()[1]}"
            running = self.host(r=route(self.append([]), self.asker(url=url, connect_timeout="1200ms")))
            for _ in range(2):
                self.enterContext(stub.accept()[0]).sendall(b'INFO {"tls_required":true,"max_payload":1000}\r\n')
            self.stop(running)
        self.assertIn("the handshake did not complete", running.text)

    def test_M17_a_connection_that_ends_during_the_tls_handshake_is_retried(self):
        with socket.create_server(("127.0.0.1", 0)) as stub:
            stub.settimeout(bridge.PATIENCE)
            running = self.host(r=route(self.append([]), self.asker(url=f"tls://127.0.0.1:{stub.getsockname()[1]}")))
            for _ in range(2):
                with stub.accept()[0] as link:
                    link.sendall(b'INFO {"tls_required":true,"max_payload":1000}\r\n')
                    link.recv(4096)
                self.assertTrue(running.wait_for("cannot connect"))
                self.assertIsNone(running.process.poll(), running.text)
            self.stop(running)

    def test_a_server_that_demands_tls_gets_it_unasked(self):
        keys = self.enterContext(servers.Nats(is_secure=True)).folder
        server = self.enterContext(servers.Nats(f'tls {{cert_file: "{keys}/server.pem", key_file: "{keys}/server.key", timeout: 20}}'))
        self.enterContext(mock.patch.dict(os.environ, SSL_CERT_FILE=f"{keys}/ca.pem"))
        self.send(numbers(2000), server.output(self.name, url=server.url("localhost")))
        self.assertEqual(self.received(server.input(self.name, url=server.url("localhost"))), numbers(2000))

    def test_M18_the_limits_of_the_library_are_named(self):
        done = self.check({"static": "x"}, self.asker(tls={"required": True}), "--connect")
        self.assertIn("optional TLS", done.stdout + done.stderr)

    def test_start_and_the_time_of_the_stream(self):
        self.send(numbers(3), self.server.output(self.name))
        middle = datetime.datetime.now(datetime.UTC)
        time.sleep(0.01)
        self.send(numbers(2, 3), self.server.output(self.name))
        for start, first in (("earliest", 0), (3, 2), (middle.isoformat(), 3), ("latest", 5)):
            self.assertEqual(self.received(self.server.input(self.name, group=f"d{first}", start=start)), numbers(5 - first, first))
        stamped = self.received(self.server.input(self.name), "envelope_text")
        self.assertEqual([datetime.datetime.fromisoformat(row["metadata"]["timestamp"]) > middle for row in stamped], [False] * 3 + [True] * 2)

    def test_E06_messages_that_a_limit_discarded_are_counted(self):
        self.create_stream(subjects=[self.name + ".all"], max_msgs=3)
        self.send(["first"], self.server.output(self.name))
        self.received(self.server.input(self.name))
        self.send(numbers(5), self.server.output(self.name))
        running = self.drain(self.server.input(self.name), file("out"))
        self.assertEqual((self.lines(), self.counts(running)), (numbers(3, 2), {"source_gaps": 1, "messages_missed": 2}))

    def test_settings_of_a_stream_or_consumer_weaken_the_guarantee(self):
        self.create_stream(retention="interest")
        self.assert_weakened(self.append(["x"]), self.server.output(self.name), "interest retention and no consumer")
        self.create_consumer(filter_subject=f"{self.name}.all", max_deliver=3)
        self.assert_weakened(self.server.input(self.name, group="d"), None, "after 3 deliveries")
        self.name += "m"
        self.create_stream(storage="memory")
        self.assert_weakened(self.server.input(self.name), None, "stored in memory")

    def test_sizes_around_the_limit(self):
        server = self.enterContext(servers.Nats("max_payload: 2000"))
        self.assert_sizes_around(2000, *self.prepare(server=server), overhead=120)

    def test_bad_input(self):
        self.assert_refused([("output", {"subject": "a.*"}, '"a.*" is not a valid subject'), ("input", {"subject": "a b"}, '"a b" is not a valid subject'),
                             ("input", {"stream": None}, "is required on an input"), ("input", {"url": "http://a"}, "nats:// tls://")])
        self.prepare()
        self.assertIn(f'"other" is not in the stream "{self.name}"', self.drain(self.server.input(self.name, group="other", subject="other"), None, code=1).text)
        running = self.send(["x"], self.server.output(self.name, subject="other", stream=None), max_deliveries=1)
        self.assertIn('no stream stores the subject "other"', self.dead_letters(running)[0]["error"])


if __name__ == "__main__":
    bridge.main()
