"""P03: named payload fields, lists and Pub/Sub, with redis-py at the other end."""

import bridge
import databases
import redis
import servers
from routes import Case, file, numbers, route

STALLED = {"null": {}, "steps": [{"delay": {"delay": "1h"}}]}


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

    def test_a_list_without_a_hash_tag_works_on_a_cluster_of_one_shard(self):
        shard = self.enterContext(databases.Redis(f"cluster-enabled yes\ncluster-port {servers.free_port()}"))
        shard.command("CLUSTER ADDSLOTSRANGE", 0, 16383)
        self.until(lambda: shard.command("CLUSTER INFO")["cluster_state"] == "ok")
        for name in ("jobs", "{jobs}"):
            shard.command("RPUSH", name, "a", "b")
            self.assertEqual(self.received(self.queue(url=shard.url(), list=name)), ["a", "b"])
        self.assertEqual(shard.command("DBSIZE"), 0)

    def test_a_wildcard_in_a_key_gets_a_warning(self):
        for source in (self.queue(list="jobs-*"), self.server.input("ev-*")):
            done = self.check(source, None)
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertRegex(done.stdout + done.stderr, "matches only itself.*fanin")

    def test_an_input_logs_the_stream_that_it_creates(self):
        self.assertIn(f"created the stream '{self.name}'", self.drain(self.server.input(self.name), file("out")).text)

    def test_an_input_without_a_group_warns_of_a_missing_stream(self):
        source = {"redis_streams": {"url": self.server.url(), "stream": self.name, "resume": False}}
        self.assertIn(f'the stream "{self.name}" does not exist', self.drain(source, None).text)
        self.client.xadd(self.name, {"payload": "x"})
        self.assertNotIn("does not exist", self.drain(source, None).text)

    def test_replicas_are_accepted_instead_of_an_append_only_file_on_request(self):
        primary = self.enterContext(databases.Redis("appendonly no\nrepl-diskless-sync-delay 0"))
        target = self.queue(url=primary.url(), accept_replication=True)
        self.assertIn("neither a replica nor", self.send(["a"], target, require=["at_least_once"]).text)
        self.enterContext(databases.Redis(f"replicaof 127.0.0.1 {primary.port}"))
        self.until(lambda: primary.command("WAIT", 1, 100) == 1)
        self.assertNotIn("warning", self.send(["b"], target, require=["at_least_once"]).text)
        self.assertEqual(primary.command("LLEN", self.name), 2)

    def test_another_host_gets_the_elements_of_a_killed_one_in_order(self):
        self.client.rpush(self.name, *numbers(30))
        first = self.host(r=route(self.queue(redelivery_timeout="1s"), STALLED))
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
