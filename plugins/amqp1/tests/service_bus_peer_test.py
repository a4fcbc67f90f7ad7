"""Checks the scripted Service Bus with Microsoft's own client, which it installs first."""

import importlib
import math
import subprocess
import sys
from unittest import mock

import bridge
import routes
import servers
from service_bus.namespace import SERVER_BUSY, Namespace

subprocess.run([servers.HERE / "install-service-bus-client.sh"], check=True)
sys.path.insert(0, f"{servers.CACHE}/service-bus-client")
servicebus = importlib.import_module("azure.servicebus")
exceptions = importlib.import_module("azure.servicebus.exceptions")


class MicrosoftClient(routes.Case):
    def setUp(self):
        super().setUp()
        self.bus = self.enterContext(Namespace())
        # With TLS, the client ignores the port of a connection string.
        self.enterContext(mock.patch("azure.servicebus._pyamqp._connection.SECURE_PORT", self.bus.port))
        self.queue = self.bus.create_queue("orders", detects_duplicates=True)
        self.client = self.connect()

    def connect(self, key=None, retries=0):
        options = {"connection_verify": str(self.bus.folder / "ca.pem"), "retry_total": retries}
        return self.enterContext(servicebus.ServiceBusClient.from_connection_string(self.bus.connection_string(key), **options))

    def publish(self, body, sender=None, **fields):
        (sender or self.client.get_queue_sender("orders")).send_messages(servicebus.ServiceBusMessage(body, **fields))

    def receive(self, receiver):
        (message,) = receiver.receive_messages(max_wait_time=bridge.PATIENCE)
        return message

    def test_a_message_is_locked_renewed_abandoned_and_completed(self):
        self.publish("x" * 100_000, message_id="m1")
        receiver = self.client.get_queue_receiver("orders")
        message = self.receive(receiver)
        self.assertEqual((str(message), message.message_id, message.sequence_number), ("x" * 100_000, "m1", 1))
        self.assertEqual(message.lock_token, self.queue.messages[0].lock_token)
        self.assertLess(message.locked_until_utc, receiver.renew_message_lock(message))
        receiver.abandon_message(message)
        message = self.receive(receiver)
        self.assertEqual(message.delivery_count, 1)
        receiver.complete_message(message)
        self.until(lambda: not self.queue.messages)

    def test_a_subscription_dead_letters_and_defers(self):
        subscription = self.bus.create_subscription("events", "audit")
        receiver = self.client.get_subscription_receiver("events", "audit")
        for settle in (receiver.dead_letter_message, receiver.defer_message):
            self.publish(settle.__name__, self.client.get_topic_sender("events"))
            settle(self.receive(receiver))
        self.until(lambda: not subscription.messages)
        self.assertEqual((subscription.dead_letters[0].body(), subscription.deferred[0].body()), ("dead_letter_message", "defer_message"))

    def test_a_repeated_id_is_accepted_and_dropped(self):
        self.publish("first", message_id="same")
        self.publish("second", message_id="same")
        self.assertEqual(self.queue.bodies(), ["first"])

    def test_an_expired_lock_cannot_be_renewed(self):
        self.publish("x")
        receiver = self.client.get_queue_receiver("orders")
        message = self.receive(receiver)
        with self.bus.lock:
            self.queue.expire_locks(math.inf)
        self.assertRaises(exceptions.MessageLockLostError, receiver.renew_message_lock, message)

    def test_a_wrong_key_is_refused(self):
        self.assertRaises(exceptions.ServiceBusAuthenticationError, self.publish, "x", self.connect("wrong").get_queue_sender("orders"))

    def test_a_missing_entity_is_refused(self):
        self.assertRaisesRegex(exceptions.ServiceBusError, "could not be found", self.publish, "x", self.client.get_queue_sender("missing"))

    def test_a_busy_server_refuses_a_message(self):
        self.bus.send_refusal = SERVER_BUSY
        self.assertRaises(exceptions.ServiceBusServerBusyError, self.publish, "x")

    def test_an_expired_token_detaches_the_link(self):
        sender = self.client.get_queue_sender("orders")
        self.publish("before", sender)
        self.bus.expire_tokens()
        self.assertRaises(exceptions.ServiceBusError, self.publish, "after", sender)
        self.assertEqual((self.bus.errors, self.queue.bodies()), (["amqp:unauthorized-access"], ["before"]))

    def test_a_sender_recovers_from_an_idle_detach(self):
        sender = self.connect(retries=2).get_queue_sender("orders")
        self.publish("before", sender)
        self.bus.detach_idle_links()
        self.publish("after", sender)
        self.assertEqual(self.queue.bodies(), ["before", "after"])


if __name__ == "__main__":
    bridge.main()
