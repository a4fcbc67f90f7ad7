"""MQTT 5 requests with binary correlation data, with Paho as requester and service."""

import queue

from paho.mqtt import client as paho
from paho.mqtt.packettypes import PacketTypes

import bridge
import reply_routes
import servers
from reply_routes import TO
from routes import route

IDS = (b"\xff\x00\xfe", b"\0\0\0\n", b"text")


class Mosquitto(reply_routes.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Mosquitto())

    def setUp(self):
        super().setUp()
        self.client = paho.Client(protocol=paho.MQTTv5)
        self.client.connect("127.0.0.1", self.server.port)
        self.client.loop_start()
        self.addCleanup(self.client.loop_stop)
        self.addCleanup(self.client.disconnect)
        self.inbox = self.name + "/inbox"
        self.replies = queue.Queue()
        self.subscribe(self.inbox, self.replies.put)

    def subscribe(self, topic, handle):
        self.client.message_callback_add(topic, lambda _, __, message: handle(message))
        self.client.subscribe(topic, 1)

    def publish(self, topic, correlation, response_topic=None):
        properties = paho.Properties(PacketTypes.PUBLISH)
        properties.CorrelationData = correlation
        if response_topic:
            properties.ResponseTopic = response_topic
        self.client.publish(topic, b"x", 1, properties=properties)

    def assert_ids_return(self, message_type=None):
        for correlation in IDS:
            self.publish(self.name, correlation, self.inbox)
            properties = self.replies.get(timeout=bridge.PATIENCE).properties
            headers = dict(getattr(properties, "UserProperty", []))
            self.assertEqual((properties.CorrelationData, headers.get("mqb.message_type")), (correlation, message_type))
            self.assertNotIn("mq_bridge.binary_correlation_id", headers)

    def test_an_association_notices_an_absent_service_and_a_gone_requester(self):
        service, replies = self.name + "/service", self.name + "/replies"
        running = self.associate(
            self.server.input(self.name), self.server.output(service), replies, self.server.input(replies), self.server.output(TO)
        )
        self.assert_ids_return("returned")
        self.subscribe(service, lambda request: self.publish(request.properties.ResponseTopic, request.properties.CorrelationData))
        self.publish(self.name, b"id", "gone")
        self.assert_ids_return("reply")
        self.assert_dead_letters(running, "the requester has gone")

    def test_an_input_counts_a_reply_whose_requester_has_gone(self):
        running = self.run_routes(r=route(self.server.input(self.name), {"response": {}}))
        self.publish(self.name, b"id", "gone")
        self.assert_ids_return()
        self.assert_dropped_replies(running, 1)

    def assert_ids_cross(self, server, output_fields=None, **fields):
        self.run_routes(
            there=route(self.server.input(self.name), server.output(self.name + "-via", **fields | (output_fields or {}))),
            back=route(server.input(self.name + "-via", **fields), self.server.output(self.inbox)),
        )
        self.assert_ids_return()

    def test_binary_correlation_data_crosses_nats(self):
        self.assert_ids_cross(self.enterContext(servers.Nats()))

    def test_binary_correlation_data_crosses_an_envelope(self):
        self.assert_ids_cross(self.server, {"envelope": True}, protocol="v3")


if __name__ == "__main__":
    bridge.main()
