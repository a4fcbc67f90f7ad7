"""Runs the broker part of docs/getting-started.md as printed, except that the ports are those of the test's own servers."""
import re

import bridge
import confluent_kafka
import first_use_manual_test as manual
import servers


def await_producer_ids(port):
    """A new broker refuses its first request for a producer id, which the client logs as a warning."""
    producer = confluent_kafka.Producer({"bootstrap.servers": f"127.0.0.1:{port}", "transactional.id": "getting-started"})
    producer.init_transactions(bridge.PATIENCE)


class WithBrokers(manual.Tutorial):
    def test_rabbitmq_to_kafka_with_a_filter(self):
        ports = {"5672": self.enterContext(servers.Rabbit.shared()).port, "9092": self.enterContext(servers.Kafka.shared()).port}
        await_producer_ids(ports["9092"])
        section = re.sub(r"(?<=127\.0\.0\.1:)\d+", lambda port: str(ports[port[0]]), manual.SECTIONS[manual.BRIDGE_SECTION])
        self.assertNotIn("localhost", section)
        checked, published, _ = self.follow(section)
        self.assertIn("at least once", checked.stdout)
        self.assertNotIn("warning", checked.stderr + published.stderr)
        self.assertEqual(self.dead_letters(), [])

    def test_the_route_of_the_concepts_page_is_valid(self):
        [(_, route, _)] = manual.BLOCK.findall((manual.ROOT / "docs/concepts.md").read_text())
        done = self.bridge("check", self.write("concepts.yaml", route))
        self.assertEqual((done.returncode, done.stderr), (0, ""))


if __name__ == "__main__":
    bridge.main()
