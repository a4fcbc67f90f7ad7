"""A Kafka input that is 40 ms from its broker: fetch sizes, memory and uncommitted records."""

import json
import os
import pathlib
import re
import signal
import struct
import subprocess

import bridge
import confluent_kafka
import confluent_kafka.admin
import proxy
import routes
import servers
from routes import file, route

MIB = 1 << 20


def records(count, size):
    return [str(number).ljust(size, "x") for number in range(count)]


class Distance(routes.Case):
    @classmethod
    def setUpClass(cls):
        cls.proxy = cls.enterClassContext(proxy.Proxy())
        cls.proxy.round_trip = 0.04
        cls.server = cls.enterClassContext(servers.Kafka().also_behind(cls.proxy))
        cls.client = {"bootstrap.servers": cls.server.url(), "log_level": 0}

    def setUp(self):
        super().setUp()
        admin = confluent_kafka.admin.AdminClient(self.client)
        admin.create_topics([confluent_kafka.admin.NewTopic(self.name, 2, 1)])[self.name].result()
        self.until(lambda: admin.list_topics(self.name, bridge.PATIENCE).topics[self.name].partitions)
        # The producer can lose its first record to a partition whose leader is not ready.
        for number in range(2):
            query = ["kcat", "-Q", "-b", self.server.url(), "-t", f"{self.name}:{number}:-1"]
            self.until(lambda query=query: b"offset 0" in subprocess.run(query, capture_output=True, check=False).stdout)

    def produce(self, payloads, codec="none", batch_size=1_000_000):
        producer = confluent_kafka.Producer(self.client | {"compression.type": codec, "enable.idempotence": True, "batch.size": batch_size})
        for number, payload in enumerate(payloads):
            producer.produce(self.name, payload, partition=number % 2)
        self.assertEqual(producer.flush(bridge.PATIENCE), 0)

    def source(self, **options):
        return self.server.input(self.name, url=self.server.url(port=self.proxy.port), **options)

    def committed(self):
        consumer = confluent_kafka.Consumer(self.client | {"group.id": self.name})
        self.addCleanup(consumer.close)
        partitions = [confluent_kafka.TopicPartition(self.name, number) for number in range(2)]
        return sum(max(0, partition.offset) for partition in consumer.committed(partitions, bridge.PATIENCE))

    def protocol_log(self, properties, **options):
        sent = records(20000, 500)
        self.produce(sent)
        source = self.source(consumer_options={"debug": "protocol"} | properties, **options)
        running = self.host("--drain", "--log-level", "debug", r=route(source, file("out")))
        self.assertEqual(running.end(), 0, running.text)
        self.assert_all(self.lines(), sent)
        self.assertEqual(self.committed(), len(sent))
        return running.text

    def largest_fetch(self, properties):
        return max(map(int, re.findall(r"Received FetchResponse \(v\d+, (\d+) bytes", self.protocol_log(properties))))

    def test_fetches_grow(self):
        self.assertGreater(self.largest_fetch({}), 2 * MIB)

    def test_a_fetch_size_is_obeyed(self):
        self.assertLess(self.largest_fetch({"fetch.max.bytes": str(MIB)}), MIB + 1000)

    def test_a_jump_in_compression_keeps_memory_bounded_and_skips_nothing(self):
        self.produce(records(3000, 1000))
        self.produce(records(20000, 10000), "zstd")
        source = self.source() | {"steps": [{"limiter": {"messages_per_second": 10000}}]}
        running = self.host(r=route(source, None))
        self.until(lambda: self.status(running).get("delivered", 0) >= 23000)
        status = pathlib.Path(f"/proc/{running.process.pid}/status").read_text()
        self.stop(running)
        self.assertEqual(running.ledgers()["r"]["delivered"], 23000)
        if not os.environ.get("MQB_SANITIZED"):
            larger_code = 8 if os.environ.get("MQB_TEST_BUILD_TYPE") == "Debug" else 0  # MiB, without optimisation
            self.assertLess(int(re.search(r"VmHWM:\s*(\d+)", status)[1]), (100 + larger_code) * 1024)

    def test_overlapping_commits_keep_the_bound_on_duplicates(self):
        self.addCleanup(setattr, self.proxy, "round_trip", self.proxy.round_trip)
        self.proxy.round_trip = 0.2  # so that the window limits the rate on a busy machine too
        self.produce(records(90000, 8))
        running = self.host(r=route(self.source(max_uncommitted=1000), file("out"), batch_size=10))
        self.until(lambda: len(self.lines()) > 10000)
        running.process.send_signal(signal.SIGSTOP)
        self.proxy.cut()  # loses the commits that are on their way
        running.process.kill()
        running.process.wait()
        self.assertIn(len(self.lines()) - self.committed(), range(1000 + 10 * (8 + 2) + 1))

    def test_the_bound_on_duplicates_grows_to_its_ceiling(self):
        self.addCleanup(setattr, self.proxy, "round_trip", self.proxy.round_trip)
        self.proxy.round_trip = 0.2  # so that the window limits the rate on a busy machine too
        self.produce(records(90000, 8))
        source = self.source(max_uncommitted=20, uncommitted_ceiling=200)
        running = self.until_state(self.host(r=route(source, file("out"), batch_size=2)))
        in_flight = 2 * (8 + 2)
        consumer = confluent_kafka.Consumer(self.client | {"group.id": self.name})
        self.addCleanup(consumer.close)
        partitions = [confluent_kafka.TopicPartition(self.name, number) for number in range(2)]

        def uncommitted():
            written = len(self.lines())  # first, so that a delay can only lower the result
            return written - sum(max(0, partition.offset) for partition in consumer.committed(partitions, bridge.PATIENCE))

        self.until(lambda: len(self.lines()) > 1500 and uncommitted() > 20 + in_flight)
        running.process.send_signal(signal.SIGSTOP)
        self.proxy.cut()
        running.close()
        self.assertLessEqual(uncommitted(), 200 + in_flight)

    def test_explain_prints_the_ceilings(self):
        def crash(**options):
            ends = {"input": {"kafka": {"url": "k", "topic": "a"} | options}, "output": {"kafka": {"url": "k", "topic": "b"}}}
            path = self.write("r.json", json.dumps({"routes": {"r": ends}}))
            return " ".join(json.loads(self.bridge("explain", path, "--json").stdout)["routes"]["r"]["crash"])

        self.assertRegex(crash(), "from 32 to at most 128 batches.*at most 40000")
        self.assertNotIn("40000", crash(max_uncommitted=500))

    def test_fetches_follow_a_small_budget(self):
        sent = records(20, 100_000)
        self.produce(sent, batch_size=110_000)
        source = self.source(consumer_options={"debug": "protocol"})
        running = self.host("--drain", "--log-level", "debug", r=route(source, file("out"), max_in_flight_bytes="256KiB"))
        self.assertEqual(running.end(), 0, running.text)
        self.assert_all(self.lines(), sent)
        self.assertLess(max(map(int, re.findall(r"Received FetchResponse \(v\d+, (\d+) bytes", running.text))), 128 << 10)

    def test_fetches_wait_longer_only_while_the_input_is_quiet(self):
        waits = []

        def note_wait(data):
            # A Fetch request has its wait before the minimum and the maximum of its size.
            end = data.find(struct.pack(">ii", 1, MIB))
            if end >= 4:
                waits.append(int.from_bytes(data[end - 4 : end], "big"))
            return data

        self.addCleanup(setattr, self.proxy, "rewrite", self.proxy.rewrite)
        self.proxy.rewrite = note_wait
        running = self.host(r=route(self.source(consumer_options={"fetch.max.bytes": str(MIB)}), file("out")))
        self.until(lambda: waits and waits[-1] > 50)
        waits.clear()
        self.until(lambda: self.produce(["record"]) or 50 in waits)
        self.until(self.lines)
        self.stop(running)


if __name__ == "__main__":
    bridge.main()
