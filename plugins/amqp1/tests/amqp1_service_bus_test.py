"""The amqp1 endpoint on the scripted Azure Service Bus."""

import json
import math
import time
import unittest
from unittest import mock

import proton

import bridge
import routes
import web
from routes import file, numbers, route
from service_bus import tokens
from service_bus.connection import LOCK_LOST, MANAGEMENT, UNAUTHORIZED, Connection
from service_bus.namespace import SERVER_BUSY, Namespace


def delayed(output, milliseconds=3_600_000):
    return output | {"steps": [{"delay": {"delay": f"{milliseconds}ms"}}]}


class Case(routes.Case):
    def setUp(self):
        super().setUp()
        self.bus = self.enterContext(Namespace())
        self.queue = self.bus.create_queue("orders")

    def endpoint(self, azure=None, **options):
        """Logs in with the namespace's connection string, unless `azure` has another login."""
        azure = azure or {}
        if azure.keys() & {"token", "oauth2"}:
            options["url"] = f"amqps://localhost:{self.bus.port}"
        else:
            azure = {"connection_string": self.bus.connection_string()} | azure
        return {"amqp1": {"azure": azure, "tls": {"ca_file": str(self.bus.folder / "ca.pem")}} | options}

    def orders(self, **azure):
        return self.endpoint(azure, queue="orders")

    def launch(self, source, target, **options):
        return self.host(r=route(source, target, reconnect_interval="100ms", **options))

    def wait(self, running, condition):
        try:
            self.until(lambda: running.wait_a_moment() and condition())
        except AssertionError as error:
            error.add_note(f"{self.bus.errors[-10:]}\n{running.text}")
            raise

    def relay(self, **azure):
        """Starts a route from `orders` to `copies`, and waits until it has moved the message "first"."""
        self.copies = self.bus.create_queue("copies")
        running = self.launch(self.orders(**azure), self.endpoint(azure, queue="copies"))
        self.assert_relays(running, "first")
        return running

    def assert_relays(self, running, body):
        self.bus.send("orders", [body])
        self.wait(running, lambda: body in self.copies.bodies() and not self.queue.messages)

    def assert_cannot_connect(self, endpoint, pattern):
        for ends in ((endpoint, None), ({"static": "x"}, endpoint)):
            result = self.check(*ends, "--connect")
            self.assertNotEqual(result.returncode, 0)
            self.assertRegex(result.stdout + result.stderr, pattern)
            self.assertNotRegex(result.stdout + result.stderr, "sig=|S3cret")


class Entities(Case):
    def test_a_queue_carries_more_messages_than_one_credit_and_more_bytes_than_one_frame(self):
        lines = [*numbers(350), "x" * 200_000]
        self.send(lines, self.orders())
        self.assertEqual(self.queue.bodies(), lines)
        self.assertEqual(self.received(self.orders()), lines)
        self.until(lambda: not self.queue.messages)
        self.assertEqual(self.bus.errors, [])

    def test_a_topic_reaches_each_subscription_and_an_input_reads_its_own(self):
        audit, billing = (self.bus.create_subscription("events", name) for name in ("audit", "billing"))
        self.send(numbers(3), self.endpoint(topic="events"))
        running = self.launch(self.endpoint(topic="events", subscription="audit"), file("out"))
        self.wait(running, lambda: not audit.messages)
        self.assertEqual((self.lines(), billing.bodies()), (numbers(3), numbers(3)))

    def test_the_entity_path_of_a_connection_string_is_the_default_queue(self):
        self.send(["x"], self.endpoint({"connection_string": self.bus.connection_string() + ";EntityPath=orders"}))
        self.assertEqual(self.queue.bodies(), ["x"])

    def test_a_missing_entity_is_named(self):
        self.assert_cannot_connect(self.endpoint(queue="missing"), "'missing' could not be found")

    def test_a_missing_entity_of_a_template_affects_its_message_alone(self):
        lines = [json.dumps({"to": name}) for name in ("orders", "missing", "orders")]
        running = self.send(lines, self.endpoint(queue="${payload:to}"))
        self.assertEqual((self.queue.bodies(), len(self.dead_letters(running))), (lines[::2], 1))

    def test_an_oversized_message_is_dead_lettered_alone(self):
        running = self.send(["a", "x" * self.bus.max_message_size, "b"], self.orders())
        self.assertEqual((self.queue.bodies(), len(self.dead_letters(running))), (["a", "b"], 1))

    def test_a_rejected_message_goes_to_the_dead_letter_queue_of_the_entity(self):
        self.bus.send("orders", ["x" * 100, "short"])
        running = self.launch(self.orders(), file("out", max_message_bytes=50), on_error="reject")
        self.wait(running, lambda: not self.queue.messages)
        rejected = [(message.body(), message.failed_deliveries) for message in self.queue.dead_letters]
        self.assertEqual((self.lines(), rejected), (["short"], [("x" * 100, 0)]))


class DuplicateDetection(Case):
    def setUp(self):
        super().setUp()
        self.unique = self.bus.create_queue("unique", detects_duplicates=True)

    def test_equal_payloads_have_different_ids(self):
        self.send(["same"] * 3, self.endpoint(queue="unique"))
        self.assertEqual(self.unique.bodies(), ["same"] * 3)

    def test_the_parts_of_a_split_do_not_share_the_id_of_their_message(self):
        self.bus.send("orders", ["[0,1,2]"])
        running = self.launch(self.orders() | {"steps": [{"split": {}}]}, self.endpoint(queue="unique"))
        self.wait(running, lambda: not self.queue.messages)
        self.assertEqual(self.unique.bodies(), numbers(3))

    def test_a_redelivered_message_keeps_its_id_and_is_stored_once(self):
        self.bus.send("orders", ["x"])
        running = self.launch(self.orders(), {"fanout": [self.endpoint(queue="unique"), delayed(file("out"))]})
        self.wait(running, lambda: self.unique.messages)
        running.close()
        running = self.until_state(self.launch(self.orders(), self.endpoint(queue="unique")))
        with self.bus.lock:
            self.queue.expire_locks(math.inf)
        self.wait(running, lambda: not self.queue.messages)
        self.assertEqual((len(self.unique.ids), self.unique.bodies()), (2, ["x"]))


class Tokens(Case):
    def test_a_wrong_key_is_reported_without_the_secret(self):
        self.assert_cannot_connect(self.orders(connection_string=self.bus.connection_string("S3cret")), "InvalidSignature")

    def test_an_untrusted_server_gets_no_token(self):
        self.assert_cannot_connect(self.endpoint(queue="orders", tls={"ca_file": str(self.bus.folder / "stranger.pem")}), "certificate")
        self.assertEqual(self.bus.accepted_tokens, [])

    def test_a_signature_for_one_entity_works_as_a_token_and_in_a_connection_string(self):
        token = tokens.sign("sb://localhost/orders", int(time.time()) + 3600, self.bus.key)
        self.drain(self.append(["a"], "a"), self.orders(token=token))
        text = f"Endpoint=sb://localhost:{self.bus.port}/;SharedAccessSignature={token}"
        self.drain(self.append(["b"], "b"), self.orders(connection_string=text))
        self.assertEqual(self.queue.bodies(), ["a", "b"])

    def test_idle_endpoints_renew_their_tokens_on_the_same_connections(self):
        running = self.relay(token_lifetime="1s")
        for entity in ("orders", "copies"):
            self.wait(running, lambda entity=entity: len({token for token in self.bus.accepted_tokens if entity in token}) >= 2)
        self.assertEqual((self.bus.connection_count, self.bus.errors), (2, []))

    def test_a_route_recovers_when_its_tokens_have_expired(self):
        running = self.relay()
        self.bus.expire_tokens()
        self.assert_relays(running, "second")
        self.assertIn(UNAUTHORIZED, self.bus.errors)

    def test_an_expired_token_does_not_dead_letter_the_messages_of_a_template(self):
        line = json.dumps({"to": "orders"})
        running = self.launch(self.append([line]), self.endpoint(queue="${payload:to}"))
        self.wait(running, lambda: self.status(running).get("delivered"))
        self.bus.expire_tokens()
        self.append([line])
        self.wait(running, lambda: len(self.queue.messages) == 2 or self.dead_letters(running))
        self.assertEqual(self.dead_letters(running), [])

    def test_a_replaced_key_does_not_dead_letter_the_messages_of_a_template(self):
        valid_key = self.bus.key
        running = self.until_state(self.launch(self.append([]), self.endpoint(queue="${payload:to}")))
        self.bus.key = "replaced"
        self.bus.expire_tokens()
        self.append([json.dumps({"to": "orders"})])
        self.wait(running, lambda: UNAUTHORIZED in self.bus.errors)
        self.bus.key = valid_key
        self.wait(running, lambda: self.queue.messages or self.dead_letters(running))
        self.assertEqual(self.dead_letters(running), [])

    def test_a_replaced_token_file_is_put_on_the_same_connection(self):
        self.bus.web_tokens = {"old.jwt", "new.jwt"}
        path = self.write("token", "old.jwt\n")
        source = self.orders(token=f"${{file:{path}}}")
        source["amqp1"] |= source["amqp1"].pop("azure")  # the short form
        config = {"routes": {"r": route(source, file("out"))}}
        running = self.start("run", self.write("routes.json", json.dumps(config)))
        self.wait(running, lambda: self.bus.accepted_tokens)
        self.write("replacement", "new.jwt\n").rename(path)
        self.wait(running, lambda: "new.jwt" in self.bus.accepted_tokens)
        self.assertEqual(self.bus.connection_count, 1)

    def test_oauth2_fetches_a_token_with_the_scope_of_service_bus(self):
        self.bus.web_tokens = {"fetched.jwt"}
        response = json.dumps({"access_token": "fetched.jwt", "token_type": "Bearer", "expires_in": 3600}).encode()
        issuer = web.Stub(lambda request: request.reply(200, response))
        self.addCleanup(issuer.close)
        self.send(["x"], self.orders(oauth2={"token_url": issuer.url, "client_id": "bridge", "client_secret": "S3cret"}))
        self.assertEqual((self.queue.bodies(), self.bus.accepted_tokens), (["x"], ["fetched.jwt"]))
        self.assertRegex(issuer.bodies()[0], r"scope=[^&]*servicebus\.azure\.net")

    def test_a_refused_client_secret_fails_the_route_after_one_request(self):
        issuer = web.Stub(lambda request: request.reply(401, b'{"error": "invalid_client"}'))
        self.addCleanup(issuer.close)
        login = {"token_url": issuer.url, "client_id": "bridge", "client_secret": "S3cret"}
        self.assertIn("status 401: invalid_client", self.drain(self.orders(oauth2=login), None, code=1).text)
        self.assertEqual(len(issuer.bodies()), 1)


class Locks(Case):
    def hold(self, count):
        """Starts a route that confirms nothing, so messages wait both in the route and in its input."""
        self.queue.lock_seconds = 0.5
        self.bus.send("orders", numbers(count))
        running = self.launch(self.orders(), delayed(file("out")), batch_size=1, send_window=1)
        self.wait(running, lambda: self.status(running).get("in_flight"))
        self.held = [message for message in self.queue.messages if message.lock_token]
        self.await_renewal(running)
        return running

    def await_renewal(self, running):
        with self.bus.lock:
            for message in self.held:
                message.renewals = 0
        self.wait(running, lambda: all(message.renewals for message in self.held))

    def test_a_lost_lock_is_counted_and_the_others_are_still_renewed(self):
        running = self.hold(20)
        self.assertGreater(len(self.held), 1)
        with self.bus.lock:
            self.queue.abandon(self.held.pop())
        self.wait(running, lambda: self.status(running).get("counts", {}).get("locks_lost") == 1)
        self.await_renewal(running)
        self.assertEqual((set(self.bus.errors), self.bus.connection_count), ({LOCK_LOST}, 1))

    def test_renewal_continues_after_a_busy_server_and_an_idle_management_link(self):
        running = self.hold(3)
        self.bus.renewal_refusal = SERVER_BUSY
        self.wait(running, lambda: SERVER_BUSY in self.bus.errors)
        self.bus.renewal_refusal = None
        self.await_renewal(running)
        self.bus.detach_idle_links(MANAGEMENT)
        self.await_renewal(running)
        self.assertEqual(self.bus.connection_count, 1)

    def test_a_stop_unlocks_a_message_that_is_in_transit(self):
        self.bus.send("orders", ["first"])
        running = self.launch(self.orders(), file("out"))
        self.wait(running, lambda: not self.queue.messages)
        on_flow = Connection.on_flow

        def send_before_drain(connection, frame):
            if frame.drain:
                self.bus.send("orders", ["late"])
            on_flow(connection, frame)

        with mock.patch.object(Connection, "on_flow", send_before_drain):
            self.stop(running)
        self.until(lambda: not any(message.lock_token for message in self.queue.messages))
        self.assertEqual((self.lines(), self.queue.bodies()), (["first"], ["late"]))

    def test_a_stop_unlocks_the_messages_that_were_not_delivered(self):
        self.bus.send("orders", numbers(200))
        running = self.launch(self.orders(), delayed(file("out"), 100), batch_size=1, send_window=1)
        self.wait(running, self.lines)
        self.stop(running)
        self.until(lambda: not any(message.lock_token for message in self.queue.messages))
        self.assertEqual(self.lines() + self.queue.bodies(), numbers(200))

    @unittest.skipUnless(routes.LONG, "runs with MQB_LONG=1")
    def test_locks_and_tokens_are_renewed_before_they_expire(self):
        self.bus.follows_clock = True
        self.queue.lock_seconds = 8
        self.bus.send("orders", ["x"])
        running = self.launch(self.orders(token_lifetime="8s"), delayed(file("out"), 22_000))
        self.wait(running, lambda: not self.queue.messages)
        self.stop(running)
        self.assertEqual((self.lines(), self.bus.errors), (["x"], []))


class Outages(Case):
    def test_a_route_recovers_from_idle_detaches(self):
        running = self.relay()
        for suffix in ("$cbs", ""):
            self.bus.detach_idle_links(suffix)
        self.assert_relays(running, "second")
        self.assertEqual(self.copies.bodies(), ["first", "second"])

    def test_messages_wait_while_the_entity_is_busy_full_or_disabled(self):
        running = self.relay()
        conditions = [SERVER_BUSY, "amqp:resource-limit-exceeded", "com.microsoft:timeout", "com.microsoft:entity-disabled"]
        for condition in conditions:
            self.bus.send_refusal = condition
            self.bus.send("orders", [condition])
            self.wait(running, lambda condition=condition: condition in self.bus.errors)
            self.bus.send_refusal = None
            self.wait(running, lambda: not self.queue.messages)
        self.assertEqual(self.copies.bodies(), ["first", *conditions])

    def test_a_route_starts_once_a_busy_server_accepts_its_link(self):
        self.bus.link_refusal = SERVER_BUSY
        running = self.launch(self.append(["x"]), self.orders())
        self.wait(running, lambda: SERVER_BUSY in self.bus.errors)
        self.bus.link_refusal = None
        self.wait(running, lambda: self.queue.bodies() == ["x"])


class Replies(Case):
    def assert_reply_outlasts(self, fault, value):
        replies = self.bus.create_queue("replies")
        self.queue.add(proton.Message(body="x", reply_to="replies").encode())
        setattr(self.bus, fault, value)
        running = self.launch(self.orders(), {"response": {}})
        self.wait(running, lambda: self.bus.errors)
        with self.bus.lock:
            setattr(self.bus, fault, None)
        self.wait(running, lambda: self.bus.connection_count > 1 or not self.queue.messages)
        with self.bus.lock:
            self.queue.expire_locks(math.inf)
        self.wait(running, lambda: not self.queue.messages)
        self.assertEqual(replies.bodies(), ["x"])

    def test_a_timeout_of_the_service_drops_no_reply(self):
        self.assert_reply_outlasts("send_refusal", "com.microsoft:timeout")

    def test_a_busy_token_node_drops_no_reply(self):
        self.assert_reply_outlasts("busy_audience", "replies")


if __name__ == "__main__":
    bridge.main()
