"""A Kafka input that is 40 ms from its broker: fetch sizes, memory and uncommitted records."""

import os
import pathlib
import re
import signal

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

    def produce(self, payloads, codec="none"):
        producer = confluent_kafka.Producer(self.client | {"compression.type": codec, "enable.idempotence": True})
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
        source = self.source() | {"middlewares": [{"limiter": {"messages_per_second": 10000}}]}
        running = self.host(r=route(source, None))
        self.until(lambda: self.status(running).get("delivered", 0) >= 23000)
        status = pathlib.Path(f"/proc/{running.process.pid}/status").read_text()
        self.stop(running)
        self.assertEqual(running.ledgers()["r"]["delivered"], 23000)
        if not os.environ.get("MQB_SANITIZED"):
            larger_code = 8 if os.environ.get("MQB_TEST_BUILD_TYPE") == "Debug" else 0  # MiB, without optimisation
            self.assertLess(int(re.search(r"VmHWM:\s*(\d+)", status)[1]), (100 + larger_code) * 1024)

    def test_overlapping_commits_keep_the_bound_on_duplicates(self):
        self.produce(records(90000, 8))
        running = self.host(r=route(self.source(max_uncommitted=1000), file("out"), batch_size=10))
        self.until(lambda: len(self.lines()) > 10000)
        running.process.send_signal(signal.SIGSTOP)
        self.proxy.cut()  # loses the commits that are on their way
        running.process.kill()
        running.process.wait()
        self.assertIn(len(self.lines()) - self.committed(), range(1000 + 10 * (8 + 2) + 1))


if __name__ == "__main__":
    bridge.main()
