"""P03: named payload fields, lists and Pub/Sub, with redis-py at the other end."""

import bridge
import databases
import redis
from routes import Case, file, numbers, route

STALLED = {"null": {}, "middlewares": [{"delay": {"delay_ms": 3_600_000}}]}


class Structures(Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(databases.Redis())
        cls.client = cls.enterClassContext(redis.Redis("127.0.0.1", cls.server.port, decode_responses=True))

    def queue(self, **options):
        return {"redis_list": {"url": self.server.url(), "list": self.name} | options}

    def channel(self, **options):
        return {"redis_pubsub": {"url": self.server.url(), "channel": self.name} | options}

    def test_the_payload_field_is_named_on_both_sides(self):
        self.send(["a"], self.server.output(self.name, payload_field="body"))
        fields = self.client.xrange(self.name)[0][1]
        self.assertEqual((fields["body"], fields.get("payload")), ("a", None))
        self.client.xadd(self.name, {"body": "b"})
        self.assertEqual(self.received(self.server.input(self.name, payload_field="body")), ["a", "b"])
        self.assert_refused([("output", {"payload_field": "mqb_message_id"}, "holds the message id")])

    def test_a_list_is_a_queue_from_either_end(self):
        for push, stored in (("right", ["a", "a", "b"]), ("left", ["b", "a", "a"])):
            self.send(["a", "a", "b"], self.queue(push=push))
            self.assertEqual(self.client.lrange(self.name, 0, -1), stored)
            self.assertEqual(self.received(self.queue(push=push)), ["a", "a", "b"])
            self.assertEqual(self.client.keys(f"*{self.name}*"), [])

    def test_another_host_gets_the_elements_of_a_killed_one_in_order(self):
        self.client.rpush(self.name, *numbers(30))
        first = self.host(r=route(self.queue(redelivery_timeout_ms=1000), STALLED))
        self.until(lambda: self.client.llen(self.name) == 0)
        first.process.kill()
        first.end()
        self.client.rpush(self.name, "30")
        self.drain(self.queue(), file("out"), require=["ordered"])
        self.assertEqual(self.lines(), numbers(31))

    def test_a_full_server_can_be_emptied(self):
        self.client.rpush(self.name, "a")
        self.addCleanup(self.client.config_set, "maxmemory", 0)
        self.client.config_set("maxmemory", 1)
        self.assertEqual(self.received(self.queue()), ["a"])

    def test_a_refused_command_leaves_the_element_in_the_list(self):
        self.client.rpush(self.name, "a")
        self.client.execute_command("ACL", "SETUSER", "limited", "on", ">secret", "~*", "+@all", "-hset")
        self.drain(self.queue(username="limited", password="secret"), file("out"), code=1)
        self.assertEqual(self.client.lrange(self.name, 0, -1), ["a"])

    def test_patterns_select_channels(self):
        self.until_state(self.host(r=route(self.channel(channel=["a.*", "b"], patterns=True), file("out"))))
        for name in ("a.1", "c", "b"):
            self.client.publish(name, name)
        self.until(lambda: self.lines() == ["a.1", "b"])

    def test_a_message_without_a_subscriber_is_reported(self):
        running = self.send(["a", "b"], self.channel())
        self.assertEqual(self.counts(running), {"messages_without_subscriber": 2})


if __name__ == "__main__":
    bridge.main()
