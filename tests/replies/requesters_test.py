"""Requesters that have gone, services that are absent, and returned messages, with real clients."""

import os
from unittest import mock

import bridge
import exchange
import manual


def unchanged(body):
    return body


class Requesters:
    """The service is on RabbitMQ."""

    def setUp(self):
        super().setUp()
        self.set_up_brokers(self.type, "amqp")
        self.start_service()

    def leave_before_the_replies(self, count):
        """`count` requests lose their requester, and five of another one follow."""
        leaving, staying = map(self.add_caller, self.front.clients.STYLES)
        for _ in range(count):
            leaving.send()
        requests = self.hold_requests(count)
        leaving.close()
        self.answer(requests)
        for _ in range(5):
            staying.send()
        self.serve_until_answered()

    def assert_counted(self, route, counter, count):
        self.wait(lambda: self.route_status(route).get("counts", {}).get(counter, 0) >= count)
        self.assertEqual(self.stop_bridge()[counter], count)
        self.assert_each_reply_once()

    def test_a_requester_that_has_gone_does_not_block_an_association(self):
        self.start_bridge(manual.association(self.front, self.back, self.name, max_pending=3, when_full="wait"))
        self.leave_before_the_replies(3)
        self.assert_counted("replies", "replies_undeliverable", 3)
        self.assertEqual(len(self.dead_letters(self.running)), 3)

    def test_a_requester_that_has_gone_does_not_block_request_reply(self):
        self.start_bridge(manual.request_reply(self.front, self.back, self.name))
        self.leave_before_the_replies(1)  # a second request might wait for the batch of the first
        self.assert_counted("requests", "replies_dropped", 1)

    def test_a_returned_message_reaches_each_kind_of_requester(self):
        self.start_bridge(manual.association(self.front, self.back, self.name, dynamic_name="unregistered"))
        for style in self.front.clients.STYLES:
            self.add_caller(style).send(unchanged)
        self.wait(self.have_all_replies)
        self.assert_counted("requests", "returned_to_sender", 2)


for broker in exchange.BROKERS:
    name = f"on_{broker}"
    globals()[name] = type(name, (Requesters, exchange.Case), {"type": broker})


class AbsentService(exchange.Case):
    def assert_returned_until_it_starts(self, service):
        self.set_up_brokers("amqp", service)
        self.start_bridge(manual.association(self.front, self.back, self.name, max_pending=1))
        caller = self.add_caller("exclusive queue")
        caller.send(unchanged)
        self.wait(self.have_all_replies)
        self.start_service()
        caller.send()
        self.serve_until_answered()
        self.assertEqual(self.stop_bridge()["returned_to_sender"], 1)
        self.assertIn("returned to its sender: no target: ", self.running.text)
        self.assert_each_reply_once()
        self.assertEqual(self.dead_letters(self.running), [])

    def test_nats_has_no_responders(self):
        self.assert_returned_until_it_starts("nats")

    def test_mqtt_has_no_subscribers(self):
        self.assert_returned_until_it_starts("mqtt")

    def test_request_reply_gives_up_a_request_without_a_reply(self):
        self.set_up_brokers("mqtt", "nats")
        self.start_service()
        self.start_bridge(manual.request_reply(self.front, self.back, self.name, request_timeout="200ms"))
        caller = self.add_caller(next(iter(self.front.clients.STYLES)))
        caller.send()
        self.hold_requests(1)
        caller.send()
        self.wait(lambda: any(request.body.startswith("request 1") for request in self.service.poll()))
        self.wait(lambda: len(self.dead_letters(self.running)) == 2)


class Example(exchange.Case):
    def test_ordinary_rabbitmq_requesters_get_their_replies(self):
        self.set_up_brokers("amqp", "kafka")
        self.back.declare(self.name)
        self.start_service(self.name)
        self.enterContext(mock.patch.dict(os.environ, AMQP_URL=self.front.server.url(), KAFKA_URL=self.back.server.url()))
        example = (manual.ROOT / "examples/associations/rabbitmq-kafka.yaml").read_text()
        example = example.replace("prices", self.name).replace("group: bridge", f"group: {self.name}")
        self.running = self.start("run", self.write("routes.yaml", example))
        for caller in map(self.add_caller, self.front.clients.STYLES):
            for _ in range(50):
                caller.send()
        self.serve_until_answered()
        self.stop_bridge()
        self.assert_each_reply_once()


if __name__ == "__main__":
    bridge.main()
