"""amqp1 against Artemis and RabbitMQ 4, with Qpid Proton's Python client at the other end."""

import contextlib
import json
import threading
import time
import uuid

import proton

import amqp1_servers
import bridge
import broker_faults
import proxy
import servers
from routes import file, numbers, route


def messages(payloads, **fields):
    return [proton.Message(body=payload, durable=True, **fields) for payload in payloads]


class Case(broker_faults.Case):
    def topic(self, **options):
        endpoint = self.server.input(self.name, **{"topic": self.name + "-topic"} | options)
        del endpoint["amqp1"]["queue"]
        return endpoint

    def templated(self, **options):
        return self.server.output(self.name, queue="${payload:to}", **options)

    def send_to(self, names, code=0, **options):
        lines = [json.dumps({"to": name}) for name in names]
        return self.send(lines, self.templated(**options), code=code)

    def assert_connects(self, source):
        result = self.check(source, None, "--connect")
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)

    def assert_cannot_connect(self, source, pattern, target=None):
        result = self.check(source, target, "--connect")
        self.assertNotEqual(result.returncode, 0, result.stdout)
        self.assertRegex(result.stdout + result.stderr, pattern)


class AnyBroker:
    def test_messages_are_durable_by_default_and_keep_their_order(self):
        self.send(numbers(300), self.server.output(self.name))
        arrived = self.server.receive(self.name, 300)
        self.assertEqual([(message.body.decode(), message.durable) for message in arrived], [(number, True) for number in numbers(300)])
        self.assert_weakened(self.append(["x"]), self.server.output(self.name, persistent=False), "persistent is false")
        self.assertFalse(self.server.receive(self.name, 1)[0].durable)

    def test_a_drain_reads_more_than_the_prefetch_and_acknowledges_all(self):
        self.send(numbers(3000), self.server.output(self.name))
        self.assert_connects(self.server.input(self.name))
        self.assertEqual(self.received(self.server.input(self.name)), numbers(3000))
        self.assertEqual(self.received(self.server.input(self.name, max_in_flight=1)), [])

    def test_large_messages_behind_small_ones_stay_at_the_broker(self):
        payloads = numbers(100) + [number.ljust(1 << 20, "x") for number in numbers(60)] + ["y" * (10 << 20)]
        self.send(payloads, self.server.output(self.name))
        running = self.stall(self.server.input(self.name), 101, max_in_flight_bytes="2 MiB", send_window=128)
        time.sleep(1)  # for the prefetch
        self.assertLess(self.memory_of(running), 48 << 10)
        running.close()
        self.assertTrue(self.drain_again(self.server.input(self.name), require=["ordered"])[0] == payloads)

    def test_a_subscription_keeps_messages_between_runs(self):
        self.send(["before"], self.topic())
        for options in ({"group": self.name + "-own"}, {"group": self.name + "-shared", "shared": True}):
            self.assert_connects(self.topic(**options))
            for payloads in (numbers(3), numbers(3, 3)):
                self.send(payloads, self.topic())
                self.assertEqual(self.drain_again(self.topic(**options)), (payloads, {}))

    def test_a_topic_without_a_subscription_delivers_while_connected(self):
        running = self.until_state(self.resume(self.topic(resume=False)))
        self.send(numbers(3), self.topic())
        self.until_delivered(running, "2")
        self.assertEqual(self.lines(), numbers(3))
        self.assertIn("at most once", running.text)

    def test_a_template_reaches_more_queues_than_it_keeps_links(self):
        names = [f"{self.name}-{number}" for number in range(self.max_links + 4)]
        self.assert_delivered(self.send_to(names + names[:1]).ledgers()["r"], len(names) + 1)
        for name, count in ((names[0], 2), (names[-1], 1)):
            self.assertEqual([json.loads(message.body) for message in self.server.receive(name, count)], [{"to": name}] * count)

    def test_a_bad_destination_affects_only_its_message(self):
        running = self.send_to([self.name, self.missing, "x" * 2000, "one-too-many", self.name], max_destinations=3)
        ledger = running.ledgers()["r"]
        self.assertEqual((ledger["delivered"], ledger["dead_lettered"]), (2, 3))
        for reason in ("amqp:not-found", "1024 bytes", "max_destinations"):
            self.assertIn(reason, json.dumps(self.dead_letters(running)))

    def test_a_missing_queue_fails_the_check(self):
        endpoint = self.server.input(self.name, queue=self.missing)
        self.assert_cannot_connect(endpoint, "cannot receive from .*amqp:not-found")
        self.assert_cannot_connect({"static": "x"}, "cannot send to .*amqp:not-found", endpoint)

    def test_a_wrong_or_empty_password_does_not_become_an_anonymous_login(self):
        for password in ("wrong", ""):
            running = self.drain(self.server.input(self.name, password=password), file("out"), code=1)
            self.assertIn("refused the login by SASL PLAIN", running.text)

    def test_a_reply_to_a_missing_queue_is_counted_and_blocks_nothing(self):
        replies = self.name + "-replies"
        self.prepare(replies)
        requests = messages(["a"], reply_to=self.server.address(str(uuid.uuid4())))
        requests += messages(["b"], reply_to=self.server.address(replies), correlation_id="second")
        self.server.send(self.name, requests)
        running = self.drain(self.server.input(self.name), {"response": {}})
        self.assertEqual(self.counts(running), {"replies_dropped": 1})
        (reply,) = self.server.receive(replies, 1)
        self.assertEqual((reply.body, reply.correlation_id), ("b", "second"))

    def test_responses_arrive_on_a_temporary_or_a_named_queue(self):
        for options in ({}, {"reply_queue": self.name + "-replies"}):
            self.write("out", "")
            target = {"request": {"to": self.server.output(self.name, request_reply=True, **options), "forward_to": file("out")}}
            running = self.host("--drain", r=route(self.append(numbers(5)), target))
            requests = self.server.receive(self.name, 5)
            with contextlib.closing(self.server.connect()) as connection:
                sender = connection.create_sender(requests[0].reply_to)
                for request in reversed(requests):
                    sender.send(proton.Message(body="re " + request.body.decode(), correlation_id=request.correlation_id))
            self.assertEqual(running.end(), 0, running.text)
            self.assertEqual(self.lines(), ["re " + number for number in numbers(5)])

    def test_an_ordered_input_waits_for_the_messages_of_a_dead_connection(self):
        link = self.enterContext(proxy.Proxy())
        link.target = self.server.port
        self.server.send(self.name, messages(numbers(20)))
        source = self.server.input(self.name, url=self.server.url(port=link.port), max_in_flight=5)
        crashed = self.stall(source, 1, require=["ordered"])
        link.silence()
        crashed.close()
        running = self.resume(self.server.input(self.name), require=["ordered"])
        self.assertTrue(running.wait_for("waiting .*pending_first: false"))
        link.cut()
        self.until_delivered(running, "19")
        self.assertEqual(self.lines(), numbers(20))

    def test_a_silent_server_is_left_for_the_next_of_the_list(self):
        link = self.enterContext(proxy.Proxy())
        link.target = self.server.port
        url = ",".join(self.server.url(port=port) for port in (servers.free_port(), link.port, self.server.port))
        running = self.resume(self.append(["first"]), self.server.output(self.name, url=url, idle_timeout="2s"))
        self.until(lambda: self.status(running).get("delivered") == 1)
        link.target = servers.free_port()
        link.silence()
        self.append(["second"])
        self.assertTrue(running.wait_for("no heartbeat within idle_timeout"))
        self.until(lambda: self.status(running).get("delivered") == 2)
        self.assertEqual(set(self.received(self.server.input(self.name))), {"first", "second"})

    def test_a_deleted_subscription_is_one_gap(self):
        source = self.topic(group=self.name)
        self.assertEqual(self.drain_again(source), ([], {}))
        self.delete_subscription()
        self.assertEqual(self.drain_again(source), ([], {"source_gaps": 1}))
        running = self.resume(source)
        self.send(["before"], self.topic())
        self.until_delivered(running, "before")
        self.delete_subscription()
        self.assertTrue(running.wait_for("was deleted, with any messages"))
        self.stop(running)
        self.assertEqual(self.counts(running), {"source_gaps": 1})


class Artemis(AnyBroker, Case):
    missing = "declared.nowhere"
    max_links = 256

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(amqp1_servers.Artemis.shared())

    def delete_subscription(self):
        self.server.manage("broker", "destroyQueue", f"mqbridge.{self.name}", True, False)

    def archive_and_requeue(self):
        archive = {"file": {"path": "archive", "format": "envelope"}}
        self.drain(self.server.input(self.name), archive)
        self.drain(archive, self.server.output(self.name))

    def test_a_selector_leaves_other_messages_in_the_queue(self):
        self.server.send(self.name, [proton.Message(body=str(amount), properties={"amount": amount}) for amount in range(5)])
        self.assertEqual(self.received(self.server.input(self.name, selector="amount > 2")), ["3", "4"])
        self.assertEqual(self.received(self.server.input(self.name)), ["0", "1", "2"])
        self.assert_cannot_connect(self.server.input(self.name, selector="amount >"), "selector: .*Invalid filter")

    def test_a_changed_subscription_is_refused_and_keeps_its_messages(self):
        for shared in (False, True):
            options = {"group": self.name, "shared": shared, "selector": "amount IS NULL"}
            self.drain_again(self.topic(**options))
            self.send(["kept"], self.topic())
            for change in ({"selector": "amount > 1"}, {"topic": self.name + "-other"}):
                running = self.resume(self.topic(**options | change), None, "--drain")
                self.assertEqual(running.end(), 1, running.text)
                self.assertIn("use a new subscription", running.text)
            self.assertEqual(self.drain_again(self.topic(**options)), (["kept"], {}))

    def test_a_check_without_state_does_not_replace_a_subscription(self):
        for shared in (False, True):
            for option, value in (("topic", self.name + "-other"), ("selector", "amount > 1")):
                with self.subTest(shared=shared, option=option):
                    options = {"group": f"{self.name}-{option}", "shared": shared, "selector": "amount IS NULL"}
                    self.assert_connects(self.topic(**options))
                    self.send(["kept"], self.topic())
                    result = self.check(self.topic(**options | {option: value}), None, "--connect")
                    self.assertEqual(self.received(self.topic(**options)), ["kept"])
                    self.assertRegex(result.stdout + result.stderr, f"{option}: .* use a new subscription")

    def test_a_check_passes_beside_a_reader_with_its_client_id_and_leaves_it_connected(self):
        for endpoint, group in ((self.topic(), {"group": self.name}), (self.server.input(self.name), {})):
            with self.subTest(**group):
                self.write("out", "")
                source = {"amqp1": endpoint["amqp1"] | group | {"client_id": self.name}}
                running = self.until_state(self.resume(source, require=["ordered"]))
                self.send(["before"], endpoint)
                self.until_delivered(running, "before")
                result = self.check(source, self.server.output(self.name + "-out", client_id=self.name), "--connect")
                self.send(["after"], endpoint)
                self.until_delivered(running, "after")
                self.stop(running)
                self.assertEqual((result.returncode, self.lines()), (0, ["before", "after"]), result.stdout + result.stderr)

    def test_a_check_takes_no_response_from_a_reply_queue(self):
        replies = self.name + "-replies"
        self.server.send(replies, messages(["response"]))
        result = self.check({"static": "x"}, self.server.output(self.name, request_reply=True, reply_queue=replies), "--connect")
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        self.assertEqual([(message.body, message.delivery_count) for message in self.server.drain(replies)], [("response", 0)])

    def test_an_expired_message_is_a_dead_letter(self):
        self.append([json.dumps({"message_id": 1, "payload": "x", "metadata": {"expiry": "2001-01-01T00:00:00Z"}})])
        running = self.drain(file("in", format="envelope_text"), self.server.output(self.name), code=3)
        self.assertIn("expired at 2001-01-01T00:00:00Z", self.dead_letters(running)[0]["error"])

    def test_binary_values_and_times_of_any_year_survive_a_file(self):
        times = [-(2**63), -62135596800000, -5, 951782400120, 2**63 - 1]
        properties = {f"time{index}": proton.timestamp(ms) for index, ms in enumerate(times)} | {"binary": b"ab"}
        self.server.send(self.name, messages(["a"], properties=properties, id=b"\xff\0", correlation_id=b"\xfe"))
        self.archive_and_requeue()
        (message,) = self.server.receive(self.name, 1)
        self.assertEqual((message.id, message.correlation_id), (b"\xff\0", b"\xfe"))
        self.assertEqual(repr(message.properties), repr(properties))

    def test_duplicate_detection_discards_no_requeued_message(self):
        self.server.send(self.name, messages(["a"], properties={"_AMQ_DUPL_ID": "once"}))
        self.archive_and_requeue()
        self.assertEqual(self.received(self.server.input(self.name)), ["a"])
        self.assertEqual(json.loads((self.folder / "archive").read_text())["metadata"]["amqp1.duplicate_id"], "once")

    def test_the_check_refuses_the_bare_name_of_a_queue_on_another_address(self):
        address, queue = self.name + "-address", self.name + "-queue"
        self.server.create_queue(queue, address, "ANYCAST")
        self.assert_cannot_connect({"static": "x"}, "write ADDRESS::QUEUE", self.server.output(queue))
        self.server.create_queue(self.name + "-declared", self.name + "-declared", "ANYCAST")
        for name in (address, f"{address}::{queue}", self.name, self.name + "-declared"):
            self.server.send(name, messages(["before"]))
            result = self.check({"static": "x"}, self.server.output(name), "--connect")
            self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
            self.server.send(name, messages("ab"))
            self.assertEqual(self.received(self.server.input(name)), ["before", "a", "b"])

    def test_a_route_sends_nothing_to_a_queue_under_a_wrong_address(self):
        queue = self.name + "-queue"
        self.server.create_queue(queue, self.name, "ANYCAST")
        for name in (queue, f"{self.name}-typo::{queue}"):
            for destination, code in ((name, 1), ("${payload:to}", 3)):
                with self.subTest(name=name, destination=destination):
                    source = {"static": {"body": json.dumps({"to": name}), "raw": True, "count": 1}}
                    routes_file = self.write("wrong.json", json.dumps({"routes": {"r": route(source, self.server.output(destination))}}))
                    result = self.bridge("run", "--drain", "--strict", routes_file)
                    self.assertIn("write ADDRESS::QUEUE", result.stderr)
                    self.assertEqual(result.returncode, code)

    def test_a_multicast_queue_is_read_by_its_full_name(self):
        self.server.create_queue(self.name, self.name + "-topic", "MULTICAST")
        self.assert_cannot_connect(self.server.input(self.name), "write queue: ADDRESS::QUEUE")
        self.send(["a"], self.topic())
        self.assertEqual(self.received(self.server.input(f"{self.name}-topic::{self.name}")), ["a"])

    def test_a_requester_may_attach_to_its_named_queue_after_the_reply(self):
        self.server.send(self.name, messages(["a"], reply_to=self.name + "-replies"))
        self.drain(self.server.input(self.name), {"response": {}})
        self.assertEqual(self.server.receive(self.name + "-replies", 1)[0].body, "a")

    def test_an_unshared_subscription_that_is_in_use_is_awaited_and_left_intact(self):
        source = self.topic(group=self.name, max_in_flight=2)
        self.assert_connects(source)
        self.send(numbers(10), self.topic())
        first = self.stall(source, 2)
        second = self.host(r=route(source, file("out")))
        self.assertTrue(second.wait_for("cannot receive from"))
        first.close()
        self.until_delivered(second, "9")
        self.assertEqual(sorted(self.lines()), numbers(10))

    def test_replicas_divide_a_shared_subscription(self):
        source = self.topic(group=self.name, shared=True, max_in_flight=2)
        self.assert_connects(source)
        self.send(numbers(10), self.topic())
        self.stall(source, 2)
        self.assertEqual(self.received(source), numbers(8, 2))

    def test_a_user_without_the_right_to_send_fails_the_check(self):
        self.prepare()
        endpoint = self.server.input(self.name, username="reader", password="reader")
        self.assert_connects(endpoint)
        self.assert_cannot_connect({"static": "x"}, "amqp:unauthorized-access", endpoint)

    def test_a_uri_names_the_servers_and_the_queue(self):
        self.server.send(self.name, messages(["a"]))
        uri = f"amqp1://guest:guest@127.0.0.1:{servers.free_port()},127.0.0.1:{self.server.port}?queue={self.name}"
        result = self.bridge("transfer", uri, "file:out?format=lines", "--drain")
        self.assertEqual((result.returncode, self.lines()), (0, ["a"]), result.stderr)

    def test_contradictory_options_are_refused(self):
        self.assert_refused(
            [
                ("input", {"topic": "t"}, "cannot be combined with queue"),
                ("input", {"group": "s"}, "needs topic"),
                ("input", {"shared": True}, "needs group"),
                ("input", {"sasl_mechanism": "anonymous"}, "takes no user name"),
                ("input", {"url": "amqp://127.0.0.1/vhost"}, "takes no path"),
                ("input", {"username": ""}, "username: is empty"),
                ("input", {"azure": {}}, "exactly one of"),
                ("output", {"reply_queue": "r"}, "needs request_reply"),
            ]
        )


class AnyDistantBroker:
    def test_a_pause_returns_the_excess_in_order_without_counting_a_delivery(self):
        link = self.enterContext(proxy.Proxy())
        link.target, link.round_trip = self.server.port, 0.2
        payloads = numbers(25_000)
        out, is_paused = self.write("out", ""), threading.Event()
        size_at_pause = sum(len(payload) + 1 for payload in payloads[:8000])

        def hold_until_paused(data):
            """The route could otherwise empty the queue before the command has reached it."""
            if out.stat().st_size >= size_at_pause:
                is_paused.wait(bridge.PATIENCE)
            return data

        link.rewrite = hold_until_paused
        self.declare_plain_queue()
        self.send(payloads, self.server.output(self.name))
        running = self.resume(self.server.input(self.name, url=self.server.url(port=link.port)), max_deliveries=1)
        self.until(lambda: len(self.lines()) >= 8000)
        self.command("pause", "r")
        is_paused.set()
        self.until(lambda: self.waiting_messages() + len(self.lines()) == len(payloads) - 1000)
        self.command("resume", "r")
        self.until(lambda: len(self.lines()) >= len(payloads))
        self.stop(running)
        self.assertTrue(self.lines() == payloads)


class DistantRabbit(AnyDistantBroker, Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(amqp1_servers.Rabbit4.shared())

    def declare_plain_queue(self):
        self.server.declare(self.name, {"x-queue-type": "classic"})

    def waiting_messages(self):
        with self.server.channel() as channel:
            return channel.queue_declare(self.name, passive=True).method.message_count

    def test_the_lag_includes_the_messages_that_arrive_during_its_request(self):
        link = self.enterContext(proxy.Proxy())
        link.target, link.round_trip = self.server.port, 0.05
        total = 25_000
        self.declare_plain_queue()
        self.send(numbers(total), self.server.output(self.name))
        running = self.resume(self.server.input(self.name, url=self.server.url(port=link.port)))
        self.assert_lag_omits_nothing(running, total)


class DistantArtemis(AnyDistantBroker, Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(amqp1_servers.Artemis.shared())

    def stall_after(self, count, **options):
        """The output takes `count` messages and blocks, with 6000 more in the queue."""
        link = self.enterContext(proxy.Proxy())
        link.target, link.round_trip = self.server.port, 0.2
        self.send([json.dumps({"n": number}) for number in range(count + 6000)], self.server.output(self.name))
        blocked = file("blocked") | {"steps": [{"delay": {"delay": "10m"}}]}
        target = {"switch": {"when": [{"if": f"n >= {count}", "to": blocked}], "default": file("out")}}
        self.resume(self.server.input(self.name, url=self.server.url(port=link.port), **options), target, send_window=128)
        self.until(lambda: len(self.lines()) == count)

    def declare_plain_queue(self):
        """Artemis creates it with the first message."""

    def waiting_messages(self):
        return self.server.manage(f"queue.{self.name}", "getMessageCount") - self.outstanding()

    def outstanding(self):
        return self.server.manage(f"queue.{self.name}", "getDeliveringCount")

    def test_the_window_grows_and_stays_bounded_after_a_sudden_stall(self):
        self.stall_after(8000)
        self.until(lambda: self.outstanding() > 1000)
        self.assertLessEqual(self.outstanding(), 5000)

    def test_a_join_is_refused_if_a_group_exceeds_the_window(self):
        for options, window in (({}, 1000), ({"max_in_flight": 2000}, 2000), ({"azure": {"token": "t"}}, 100)):
            for count in (window, window + 1):
                join = {"weak_join": {"group_by": "key", "expected_count": count, "timeout": "1s"}}
                result = self.check({"amqp1": {"url": self.server.url(), "queue": self.name} | options, "steps": [join]}, None)
                self.assertEqual("hold more unsettled messages" in result.stdout + result.stderr, count > window, result)

    def test_a_configured_window_is_obeyed(self):
        self.stall_after(2000, max_in_flight=500)
        self.assertLessEqual(self.outstanding(), 500)

    def test_a_stalled_route_leaves_the_backlog_to_others(self):
        self.stall_after(0)
        self.until(lambda: self.outstanding() >= 1000)
        self.assertEqual(self.outstanding(), 1000)


class LimitedArtemis(Case):
    def test_an_output_warns_if_it_cannot_test_the_address_of_its_queue(self):
        server = self.enterContext(amqp1_servers.Artemis("acceptorConfigurations.plain.params.connectionsAllowed=1"))
        running = self.send(["a"], server.output("limited"))
        self.assertIn("cannot test whether the queue", running.text)
        self.assertEqual(running.ledgers()["r"]["delivered"], 1)


class SecureArtemis(Case):
    """Its TLS listener accepts only certificates, and closes a connection after three seconds of silence."""

    @classmethod
    def setUpClass(cls):
        properties = [
            "authenticationCacheSize=0",
            "authorizationCacheSize=0",
            "acceptorConfigurations.extra.extraParams.amqpIdleTimeout=3000",
            'addressSettings."small.#".maxSizeMessages=5',
            'addressSettings."small.#".addressFullMessagePolicy=BLOCK',
        ]
        cls.server = cls.enterClassContext(amqp1_servers.Artemis("\n".join(properties), is_secure=True, has_certificate_login=True))

    def secure(self, host="localhost", authority="ca", **options):
        folder = self.server.folder
        tls = {"ca_file": f"{folder}/{authority}.pem", "cert_file": f"{folder}/client.pem", "key_file": f"{folder}/locked.key"}
        return {"amqp1": {"url": self.server.url(host), "queue": self.name, "tls": tls | {"cert_password": servers.PASSWORD}} | options}

    def test_a_client_certificate_logs_in(self):
        payloads = ["small", "x" * (5 << 20), "last"]
        self.send(payloads, self.secure())
        self.assertTrue(self.received(self.secure()) == payloads)

    def test_the_name_and_the_issuer_of_the_server_are_verified(self):
        self.assert_cannot_connect(self.secure(host="127.0.0.1"), "IP address mismatch")
        self.assert_cannot_connect(self.secure(authority="stranger"), "certificate verify failed")

    def test_a_mechanism_that_is_not_offered_is_not_replaced(self):
        self.assert_cannot_connect(self.secure(username="ada", password=servers.PASSWORD), "does not offer a login by SASL PLAIN")
        self.assert_cannot_connect(
            {"amqp1": {"url": self.server.url(port=self.server.port), "queue": self.name}}, "Unable to validate user"
        )

    def test_a_paused_input_keeps_its_connection(self):
        running = self.until_state(self.resume(self.secure()))
        self.command("pause", "r")
        connections = self.server.manage("broker", "getTotalConnectionCount")
        time.sleep(4)
        self.command("resume", "r")
        self.server.send(self.name, messages(["after"]))
        self.until_delivered(running, "after")
        self.assertEqual(self.server.manage("broker", "getTotalConnectionCount"), connections + 2, "only the test has connected")

    def test_a_changed_password_dead_letters_no_message_of_a_template(self):
        secret = self.write("password", self.server.password)
        target = self.templated(url=self.server.url(port=self.server.port), password=f"${{file:{secret}}}")
        running = self.resume(self.append([json.dumps({"to": self.name})]), target)
        self.until(lambda: self.status(running).get("delivered") == 1)
        self.server.change_password("changed")
        self.append([json.dumps({"to": name}) for name in (self.name, self.name + "-new")])
        self.assertTrue(running.wait_for("no longer accepts the login|refused the login"))
        secret.write_text("changed")
        self.until(lambda: self.status(running).get("delivered") == 3)

    def test_a_queue_that_grants_no_credit_is_reported_and_stops_no_other(self):
        full = "small." + self.name
        self.server.send(full, messages(numbers(10)))
        fixed = self.host(r=route(self.append(["held"]), self.secure(queue=full)))
        self.resume(self.append([json.dumps({"to": name}) for name in (full, self.name)], "mixed"), self.secure(queue="${payload:to}"))
        self.assertEqual(json.loads(self.server.receive(self.name, 1)[0].body), {"to": self.name})
        self.assertTrue(fixed.wait_for("grants no credit"))
        self.assertEqual(len(self.server.receive(full, 10)), 10)
        self.assertEqual({message.body.decode() for message in self.server.receive(full, 2)}, {"held", json.dumps({"to": full})})


class Rabbit(AnyBroker, Case):
    missing = "/queues/nowhere"
    max_links = 48

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(amqp1_servers.Rabbit4.shared())

    def delete_subscription(self):
        with self.server.channel() as channel:
            channel.queue_delete(self.name)

    def test_O09_the_lag_is_known_before_the_output_connects(self):
        source, target = self.prepare()
        self.send(numbers(5), target)
        self.until_early_lag(source, lambda lag: lag == {"messages": 5})
        self.assertEqual(self.received(source), numbers(5))

    def test_the_check_reports_the_queue_that_it_declares(self):
        self.assert_reports_creating(self.server.input(self.name, queue=self.name + " ü/1"), None, f'the queue "{self.name} ü/1"')

    def test_the_binding_of_an_earlier_topic_is_reported(self):
        for topic, is_changed in (("first", False), ("first", False), ("second", True)):
            running = self.resume(self.topic(group=self.name, topic=f"{self.name}-{topic}"), None, "--drain")
            self.assertEqual((running.end(), "was read with another topic" in running.text), (0, is_changed), running.text)

    def test_a_selector_that_the_server_ignores_is_refused(self):
        self.assert_cannot_connect(self.server.input(self.name, selector="a = 1"), "does not apply it")

    def test_a_stream_is_refused(self):
        self.server.declare(self.name + "-stream", {"x-queue-type": "stream"})
        self.assert_cannot_connect(self.server.input(self.name, queue=self.name + "-stream"), "is a stream")

    def test_an_unroutable_message_is_not_delivered(self):
        running = self.resume(self.append(["a"]), self.server.output(self.name, queue=f"/exchanges/amq.direct/{self.name}"))
        self.assertTrue(running.wait_for("no queue took it"))
        with self.server.channel() as channel:
            channel.queue_bind(self.name, "amq.direct", self.name)
        self.assertEqual(self.server.receive(self.name, 1)[0].body, b"a")


if not servers.Rabbit.is_newest:
    del Rabbit

if __name__ == "__main__":
    bridge.main()
