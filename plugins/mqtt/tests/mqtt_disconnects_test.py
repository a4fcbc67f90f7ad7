"""Brokers that refuse a request by closing the connection, and outages that look the same."""

import collections
import json

from paho.mqtt import client as paho

import bridge
import proxy
import routes
import servers
from routes import file, numbers, route

PUBACK, SUBSCRIBE = 0x40, 0x82
OVERSIZED = "x" * 2000


class Case(routes.Case):
    def subscribe(self, port, topic):
        """Returns the list to which the payloads are added."""
        client, granted, payloads = paho.Client(), [], []
        client.on_message = lambda _client, _data, message: payloads.append(message.payload.decode())
        client.on_subscribe = lambda *_: granted.append(True)
        client.connect("127.0.0.1", port)
        client.subscribe(topic, 1)
        client.loop_start()
        self.addCleanup(client.loop_stop)
        self.addCleanup(client.disconnect)
        self.until(lambda: granted)
        return payloads

    def assert_one_refusal(self, running, arrived, others):
        (letter,) = self.dead_letters(running)
        self.assertEqual(letter["class"], "refused")
        self.assertIn("too large for the broker or have a forbidden topic", letter["error"])
        self.until(lambda: set(arrived) == set(others))
        self.assertLessEqual(max(collections.Counter(arrived).values()), 3, "copies of one message")


class Mosquitto(Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Mosquitto("max_packet_size 1000"))

    def setUp(self):
        super().setUp()
        self.link = self.enterContext(proxy.Proxy())
        self.link.target = self.server.port
        self.url = self.server.url(port=self.link.port)

    def test_a_protocol_error_at_every_message_is_an_outage(self):
        arrived = self.subscribe(self.server.port, self.name)
        self.link.rewrite = lambda data: b"\0\0" if data[0] == PUBACK else data
        target = self.server.output(self.name, url=self.url)
        running = self.host("--drain", r=route(self.append(numbers(5)), target, max_deliveries=1, reconnect_interval="20ms"))
        self.until(lambda: self.link.accepted > 30 or running.process.poll() is not None)
        self.link.rewrite = bytes
        self.assertEqual((running.end(), self.dead_letters(running)), (0, []), running.text)
        self.until(lambda: set(arrived) == set(numbers(5)))

    def test_a_message_at_which_the_broker_disconnects_is_one_dead_letter(self):
        arrived = self.subscribe(self.server.port, self.name)
        target = self.server.output(self.name, protocol="v3")
        running = self.send([*numbers(10), OVERSIZED, *numbers(10, 10)], target)
        self.assert_one_refusal(running, arrived, numbers(20))

    def test_an_ordered_route_waits_at_that_message_and_stops_repeating_the_earlier_ones(self):
        arrived = self.subscribe(self.server.port, self.name)
        source = self.append([*numbers(10), OVERSIZED, *numbers(10, 10)])
        target = self.server.output(self.name, url=self.url, protocol="v3")
        running = self.host(r=route(source, target, require=["ordered"], max_deliveries=1, reconnect_interval="20ms"))
        self.until(lambda: self.link.accepted > 20 and set(arrived) >= set(numbers(10)))
        self.assertEqual((set(arrived), self.dead_letters(running)), (set(numbers(10)), []))
        self.assertLessEqual(max(collections.Counter(arrived).values()), 4, "copies of one message")

    def test_a_disconnect_that_names_the_size_needs_no_other_message(self):
        announced_limit = b"\x27" + (1000).to_bytes(4, "big")
        self.link.rewrite = lambda data: data.replace(announced_limit, b"\x27\0\1\0\0")
        (letter,) = self.dead_letters(self.send([OVERSIZED], self.server.output(self.name, url=self.url)))
        self.assertIn("Packet too large", letter["error"])

    def test_a_confirmation_that_names_the_size_needs_no_other_message(self):
        if servers.Mosquitto.is_newest:
            self.use_current_library("libmosquitto.so.1")
        server = self.enterContext(servers.Mosquitto("message_size_limit 1000"))
        (letter,) = self.dead_letters(self.send([OVERSIZED], server.output(self.name), require=["ordered"]))
        self.assertIn("Packet too large", letter["error"])

    def test_a_broker_that_names_another_server_for_now_is_tried_again(self):
        connack, refusals = 0x20, [bytes([0x20, 3, 0, 0x9C, 0])]
        self.link.rewrite = lambda data: refusals.pop() if refusals and data[0] == connack else data
        running = self.send(["x"], self.server.output(self.name, url=self.url))
        self.assertIn("Use another server", running.text)
        self.assertEqual(running.ledgers()["r"]["delivered"], 1)

    def test_no_subscribe_packet_has_more_than_eight_filters(self):
        requests = bytearray()

        def record(data):
            if data[0] == SUBSCRIBE:
                requests.extend(data)
            return data

        self.link.rewrite = record
        topics = [f"f/{letter}" for letter in "abcdefghijklmnopq"]
        self.until_state(self.host(r=route(self.server.input(self.name, url=self.url, topic=topics), file("out"))))
        sizes = []
        while requests:
            end = 2 + requests[1]
            sizes.append(requests[:end].count(b"f/"))
            del requests[:end]
        self.assertEqual(sizes, [8, 8, 1])
        self.send(topics, self.server.output(self.name, topic="${message:payload | raw}"))
        self.until(lambda: sorted(self.lines()) == topics)


class RabbitMq(Case):
    def test_a_forbidden_topic_is_one_dead_letter(self):
        port = servers.free_port()
        server = servers.Rabbit(f"mqtt.listeners.tcp.1 = 127.0.0.1:{port}")
        server.environ = {"MQB_RABBITMQ_PLUGINS": "rabbitmq_mqtt"}
        self.enterContext(server).control("set_topic_permissions", "guest", "amq.topic", "^open", ".*")
        lines = [json.dumps({"to": "closed" if n == 10 else "open", "n": n}) for n in range(21)]
        for protocol in ("v3", "v5") if server.is_newest else ("v3",):
            arrived = self.subscribe(port, f"+/{protocol}")
            target = {"url": f"mqtt://127.0.0.1:{port}", "topic": "${payload:to}/" + protocol, "protocol": protocol}
            running = self.send(lines, {"mqtt": target})
            self.assert_one_refusal(running, arrived, lines[:10] + lines[11:])


if __name__ == "__main__":
    bridge.main()
