"""A dead letter has its address and position with default options, although the route does not see them."""

import json

import bridge
import databases
import routes
import servers
from routes import file

LINES = ['{"n":0}', "bad", '{"n":2}', "worse"]
SHOW_METADATA = {"transform": "{n: n + 1, metadata: $meta}"}


class Origins:
    """A subclass has a `server_type`, and `origin_of`, which returns what the message with that index in a new queue must have."""

    def test_a_dead_letter_has_its_origin(self):
        self.server = self.enterContext(self.server_type())
        source, target = self.prepare()
        self.send(LINES, target)
        running = self.drain(source, file("out"), steps=[SHOW_METADATA])
        letters = sorted(self.dead_letters(running), key=lambda letter: letter["size"])
        for index, letter in zip((1, 3), letters, strict=True):
            expected = self.origin_of(index)
            self.assertEqual({name: letter["source"].get(f"mqb.src.{name}") for name in expected}, expected)
            shown = json.loads(self.bridge("dlq", "show", str(letter["id"]), "--json", "--state-dir", running.state).stdout)
            self.assertNotIn("mqb.src.topic", [entry["key"] for entry in shown["metadata"]], "a replay would see it")

        self.send(["bad"], target)
        self.send(LINES[:1], target)
        self.drain(source, file("out"), steps=[SHOW_METADATA], dead_letters={"endpoint": file("dead", format="envelope_json")})
        (forwarded,) = map(json.loads, self.lines("dead"))
        self.assertEqual(forwarded["metadata"]["mq_bridge.dlq.source.topic"], self.origin_of(1)["topic"])
        self.assertEqual(["mqb.src.topic" in json.loads(line)["metadata"] for line in self.lines()], [False] * 3)


class Kafka(Origins, routes.Case):
    server_type = servers.Kafka

    def prepare(self):
        source, target = super().prepare()
        return source, {"kafka": target["kafka"] | {"partition": 0}}

    def origin_of(self, index):
        return {"topic": self.name, "kafka_topic": self.name, "kafka_partition": "0", "kafka_offset": str(index)}


class Rabbit(Origins, routes.Case):
    server_type = servers.Rabbit

    def origin_of(self, index):
        return {"topic": self.name, "amqp_routing_key": self.name, "amqp_exchange": "", "amqp_delivery_tag": str(index + 1)}


class JetStream(Origins, routes.Case):
    server_type = servers.Nats

    def origin_of(self, index):
        return {"topic": f"{self.name}.all", "nats_subject": f"{self.name}.all", "nats_stream_sequence": str(index + 1)}


class Mqtt(Origins, routes.Case):
    server_type = servers.Mosquitto

    def origin_of(self, _index):
        return {"topic": self.name, "mqtt_topic": self.name}


class Redis(Origins, routes.Case):
    server_type = databases.Redis

    def origin_of(self, index):
        entry_id, _fields = self.server.command("XRANGE", self.name, "-", "+")[index]
        return {"topic": self.name, "redis_stream": self.name, "redis_id": entry_id.decode()}


if __name__ == "__main__":
    bridge.main()
