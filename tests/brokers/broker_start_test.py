"""Broker outputs before they connect: familiar option names, the send window, and the reason reported when no broker listens."""

import json
import socket

import bridge


class Brokers(bridge.Case):
    def require(self, plugin):
        if not (bridge.PLUGINS / f"libmqb_{plugin}.so").exists():
            self.skipTest(f"the {plugin} plugin is not built")

    def assert_reason(self, plugin, url, reason="Connection refused", **options):
        """Runs a route whose output connects to a port that is bound but not listening."""
        self.require(plugin)
        with socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            address = f"127.0.0.1:{closed.getsockname()[1]}"
            route = {"input": {"static": "x"}, "output": {plugin: {"url": url.format(address), **options}}}
            running = self.start("run", self.write("r.json", json.dumps({"routes": {"r": route}})))
            self.assertTrue(running.wait_for(f"{address}.*{reason}"), running.text)
            running.close()

    def test_amqp_accepts_routing_key(self):
        self.require("amqp")
        self.write("r.yaml", 'input: {memory: {topic: t}}\noutput: {amqp: {url: "amqp://127.0.0.1", exchange: e, routing_key: a.b}}\n')
        done = self.bridge("check", "r.yaml")
        self.assertEqual((done.returncode, done.stderr), (0, ""))

    def test_amqp_reports_a_refused_connection(self):
        self.assert_reason("amqp", "amqp://{}", queue="q")
        self.assert_reason("amqp", "amqps://{}", queue="q")

    def test_kafka_reports_a_refused_connection(self):
        self.assert_reason("kafka", "{}", topic="t", connect_timeout="500ms")

    def test_mongodb_reports_a_refused_connection(self):
        self.assert_reason("mongodb", "mongodb://{}", "[Cc]onnection refused", database="d", collection="c", connect_timeout="500ms")

    def test_mqtt_reports_a_refused_connection(self):
        self.assert_reason("mqtt", "mqtt://{}", topic="t")
        self.assert_reason("mqtt", "mqtts://{}", topic="t", connect_timeout="500ms")

    def test_nats_reports_a_refused_connection(self):
        self.assert_reason("nats", "nats://{}", subject="s", jetstream=False)

    def test_zeromq_reports_a_refused_connection(self):
        self.assert_reason("zeromq", "tcp://{}")


class SendWindow(bridge.Case):
    def test_a_templated_kafka_topic_raises_the_default(self):
        def window(topic, more=""):
            self.write(
                "r.yaml", f"routes:\n  r: {{input: {{static: x}}, output: {{kafka: {{url: '127.0.0.1:1', topic: '{topic}'}}}}{more}}}"
            )
            return json.loads(self.bridge("explain", "r.yaml", "--json").stdout)["routes"]["r"]["max_being_sent"] // 512

        growth = 4  # up to send_window_ceiling, unless send_window is set
        windows = [window("t_${payload:k}"), window("t"), window("t_${payload:k}", ", send_window: 4")]
        self.assertEqual(windows, [128 * growth, 32 * growth, 4])


if __name__ == "__main__":
    bridge.main()
