"""The rate of commits, topics that are created or missing, inputs without a group, and connection errors."""

import contextlib
import socket
import struct
import subprocess
import time
from typing import Any

import bridge
import option_routes
import servers
from confluent_kafka import Producer, admin

Options = dict[str, Any]
FAST_REFRESH = {"topic.metadata.refresh.interval.ms": "200", "topic.metadata.propagation.max.ms": "200"}


def string(text: str) -> bytes:
    return struct.pack(">h", len(text)) + text.encode()


class Operation(option_routes.Case):
    server: servers.Kafka
    client: admin.AdminClient
    producer: Producer

    @classmethod
    def setUpClass(cls) -> None:
        cls.server = cls.enterClassContext(servers.Kafka("num.partitions=3"))
        settings = {"bootstrap.servers": cls.server.url(), "log_level": 0}
        cls.client, cls.producer = admin.AdminClient(settings), Producer(settings | {"linger.ms": 0})

    def endpoint(self, **options: Any) -> Options:
        return {"kafka": {"url": self.server.url(), "topic": self.name} | options}

    def create(self, topic: str) -> None:
        self.client.create_topics([admin.NewTopic(topic, 1, 1)], operation_timeout=bridge.PATIENCE)[topic].result()
        self.until(lambda: self.producer.list_topics(topic, bridge.PATIENCE).topics[topic].partitions)

    def produce(self, topic: str, value: str, partition: int = 0) -> None:
        subprocess.run(["kcat", "-P", "-b", self.server.url(), "-t", topic, "-p", str(partition)], input=value, text=True, check=True)

    def assert_arrives(self, topic: str, value: str, partition: int = 0) -> None:
        self.produce(topic, value, partition)
        self.until(lambda: value in self.lines())

    def commits(self) -> int:
        """The key of a stored offset has the group and then the topic."""
        command = ["kcat", "-Ceq", "-X", "fetch.wait.max.ms=10", "-b", self.server.url(), "-t", "__consumer_offsets", "-f", "%k"]
        return subprocess.run(command, capture_output=True, check=True).stdout.count(string(self.name) * 2)

    def assert_commit_rate(self, running: Any, per_second: int) -> None:
        """Sends 100 records a second, and stops the route."""
        started, earlier = time.monotonic(), self.commits()
        for number in range(200):
            self.producer.produce(self.name, str(number))
            time.sleep(0.01)
        self.until(lambda: "199" in self.lines())
        self.stop(running)
        self.assertIn(self.commits() - earlier, range(1, 3 + int(per_second * (time.monotonic() - started))))

    def limit_bytes(self, client_id: str, per_second: float) -> None:
        """Debian's client has no call for it, so this is the request AlterClientQuotas, version 0."""
        entity = struct.pack(">i", 1) + string("client-id") + string(client_id)
        change = struct.pack(">i", 1) + string("consumer_byte_rate") + struct.pack(">d?", per_second, False)
        request = struct.pack(">hhihi", 49, 0, 1, -1, 1) + entity + change + b"\0"
        with socket.create_connection(("127.0.0.1", self.server.port), bridge.PATIENCE) as link, link.makefile("rb") as response:
            link.sendall(struct.pack(">i", len(request)) + request)
            self.assertEqual(struct.unpack(">iiiih", response.read(18))[-1], 0)

    def test_commit_interval_limits_the_commits_and_a_stop_commits_the_rest(self) -> None:
        self.create(self.name)
        path = self.write_route(self.endpoint(commit_interval="1s"))
        running = self.run_file(path)
        self.assert_arrives(self.name, "first")
        self.assert_commit_rate(running, 1)
        self.drain_file(path)
        self.assertEqual(len(self.lines()), 201)

    def test_a_long_commit_interval_does_not_stop_reading_at_max_uncommitted(self) -> None:
        self.create(self.name)
        self.produce(self.name, "x\n" * 3000)
        self.drain_file(self.write_route(self.endpoint(commit_interval="1h", max_uncommitted=100)))
        self.assertEqual(len(self.lines()), 3000)

    def test_a_crash_within_the_first_commit_interval_skips_nothing(self) -> None:
        self.create(self.name)
        self.produce(self.name, "old")
        source = self.endpoint(start="latest", commit_interval="1h", consumer_options={"group.instance.id": "only"})
        path = self.write_route(source)
        running = self.run_file(path)
        self.assertTrue(running.wait_for("partitions assigned"), running.text)
        self.until(self.commits)
        running.process.kill()
        running.end()
        self.produce(self.name, "while down")
        self.drain_file(path)
        self.assertEqual(self.lines(), ["while down"])

    def limit_commit_size(self, size: int) -> None:
        resource = admin.ConfigResource("topic", "__consumer_offsets", {"cleanup.policy": "compact", "max.message.bytes": str(size)})
        self.client.alter_configs([resource])[resource].result()
        self.until(lambda: self.client.describe_configs([resource])[resource].result()["max.message.bytes"].value == str(size))

    def test_failed_commits_do_not_pause_reading_for_a_long_commit_interval(self) -> None:
        self.create(self.name)
        running = self.run_file(self.write_route(self.endpoint(commit_interval="1h", max_uncommitted=10)))
        self.assertTrue(running.wait_for("partitions assigned"), running.text)
        self.produce(self.name, "x\n" * 10)
        self.until(self.commits)
        self.addCleanup(self.limit_commit_size, 1_000_000)
        self.limit_commit_size(14)
        self.produce(self.name, "x\n" * 100)
        self.assertTrue(running.wait_for("an offset commit failed"), running.text)
        self.limit_commit_size(1_000_000)
        self.assert_arrives(self.name, "last")

    def test_a_throttled_input_commits_once_a_second(self) -> None:
        self.create(self.name)
        self.limit_bytes(self.name, 50_000)
        self.produce(self.name, "x" * 510_000)
        running = self.run_file(self.write_route(self.endpoint(consumer_options={"client.id": self.name})))
        self.assertTrue(running.wait_for("the brokers throttle this input"), running.text)
        self.limit_bytes(self.name, 1e9)
        self.assert_arrives(self.name, "first")
        self.assert_commit_rate(running, 1)

    def test_options_without_an_effect_are_reported(self) -> None:
        cases = [
            ("input", {"consumer_options": {"auto.commit.interval.ms": "5000"}}, "set commit_interval"),
            ("input", {"commit_interval": "1s", "resume": False}, "has no effect without a group"),
            ("input", {"topic": "orders-*"}, "regular expression that begins with ^"),
            ("output", {"topic_settings": {"retention.ms": 1}, "create": False}, "has no effect"),
            ("output", {"partitions": 0}, "-1 for the broker's default"),
        ]
        self.assert_cases("kafka", self.endpoint()["kafka"], cases)

    def test_a_topic_is_created_with_its_settings_and_the_partitions_of_the_broker(self) -> None:
        settings = {"retention.ms": 3600000, "cleanup.policy": "compact,delete", "preallocate": False}
        target = self.endpoint(partitions=-1, replication_factor=1, topic_settings=settings, key="id")
        self.assertIn("with 3 partitions", self.drain_file(self.write_route(self.source_of('{"id": 1}'), target)).text)
        (result,) = self.client.describe_configs([admin.ConfigResource("topic", self.name)]).values()
        self.assertEqual([result.result()[name].value for name in settings], ["3600000", "compact,delete", "false"])

    def test_replication_factor_applies_to_the_reply_topic_and_the_state_topic(self) -> None:
        self.create(self.name)
        source = {"file": {"path": str(self.write("in", "a\n")), "format": "lines"}}
        for topic, options, guarantee in ((".replies", {"request_reply": True}, "at_least_once"), ("mqbridge-state-", {}, "exactly_once")):
            running = self.run_file(self.write_route(source, self.endpoint(replication_factor=2, **options), require=[guarantee]))
            self.assertTrue(running.wait_for(f"{topic}.*[Rr]eplication factor"), running.text)
            running.process.terminate()
            running.end()

    def test_a_refused_topic_setting_stops_the_route_and_blames_no_message(self) -> None:
        for topic in (self.name, "${payload:topic}"):
            target = self.endpoint(topic=topic, topic_settings={"retention": "1"})
            running = self.run_file(self.write_route(self.source_of(f'{{"topic": "{self.name}"}}'), target), "--drain")
            self.assertEqual(running.end(), 1, running.text)
            self.assertRegex(running.text, "topic_settings: .*retention")
            self.assertEqual(self.dead_letters(running), [])

    def test_a_missing_topic_and_a_pattern_without_topics_are_reported(self) -> None:
        running = self.run_file(self.write_route(self.endpoint()), "--drain")
        self.assertEqual(running.end(), 1)
        self.assertIn(f'the topic "{self.name}" does not exist; create it', running.text)
        running = self.run_file(self.write_route(self.endpoint(topic=f"^{self.name}")))
        self.assertTrue(running.wait_for("no topic matches"), running.text)

    def test_an_input_without_a_group_follows_topics_and_partitions(self) -> None:
        first, second = self.name + "-a", self.name + "-b"
        self.create(first)
        source = self.endpoint(topic=f"^{self.name}-[[:alpha:]]", resume=False, consumer_options=FAST_REFRESH)
        running = self.run_file(self.write_route(source))
        self.assert_arrives(first, "old topic")
        self.create(second)
        self.assert_arrives(second, "new topic")
        self.client.create_partitions([admin.NewPartitions(first, 2)], operation_timeout=bridge.PATIENCE)[first].result()
        self.until(lambda: len(self.client.list_topics(first, bridge.PATIENCE).topics[first].partitions) == 2)
        self.assert_arrives(first, "new partition", 1)
        self.client.delete_topics([second], operation_timeout=bridge.PATIENCE)[second].result()
        self.assertTrue(running.wait_for("partitions deleted: 1"), running.text)
        self.create(second)
        self.assert_arrives(second, "recreated topic")
        self.stop(running)
        self.assertEqual(self.lines(), ["old topic", "new topic", "new partition", "recreated topic"])
        self.assertNotIn("abandoned", running.text)

    def test_an_input_without_a_group_reports_its_deleted_topic_and_reads_the_next(self) -> None:
        self.create(self.name)
        running = self.run_file(self.write_route(self.endpoint(resume=False, consumer_options=FAST_REFRESH)))
        self.assert_arrives(self.name, "old")
        self.client.delete_topics([self.name], operation_timeout=bridge.PATIENCE)[self.name].result()
        self.assertTrue(running.wait_for(f'the topic "{self.name}" does not exist'), running.text)
        self.create(self.name)
        self.assert_arrives(self.name, "new")
        self.stop(running)
        self.assertNotIn("abandoned", running.text)

    def test_a_wrong_port_is_reported_plainly_and_delays_no_stop(self) -> None:
        url = f"127.0.0.1:{servers.free_port()}"
        for side in ("input", "output"):
            running = self.run_file(self.write_endpoint(side, self.endpoint(url=url, connect_timeout="1s")))
            self.assertTrue(running.wait_for(f"cannot connect to {url}: Connection refused"), running.text)
            self.assertNotIn("after 0ms", running.text)
            self.stop(running)
            with contextlib.closing(socket.create_server(("127.0.0.1", 0))) as silent:
                silent.settimeout(bridge.PATIENCE)
                endpoint = self.endpoint(url=f"127.0.0.1:{silent.getsockname()[1]}", connect_timeout="10m")
                running = self.run_file(self.write_endpoint(side, endpoint))
                with silent.accept()[0]:
                    self.stop(running)

    def test_an_outage_of_the_only_broker_names_it(self) -> None:
        self.create(self.name)
        running = self.run_file(self.write_route(self.endpoint(resume=False)))
        self.assert_arrives(self.name, "before")
        with self.server.down("kill"):
            self.assertTrue(running.wait_for(f"cannot connect to {self.server.url()}: Connection refused"), running.text)
        self.assert_arrives(self.name, "after")
        self.assertNotIn("brokers are down", running.text)
        self.assertEqual(self.lines(), ["before", "after"])


if __name__ == "__main__":
    bridge.main()
