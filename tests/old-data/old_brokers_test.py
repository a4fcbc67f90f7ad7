"""Samples of what the release kept about RabbitMQ, MQTT and NATS. The test's server is new, so a record of the old one reveals a gap."""

import bridge
import samples
import servers


class Amqp(samples.Case):
    def test_stream_position(self):
        import pika

        server = self.enterContext(servers.Rabbit.shared())
        channel = self.enterContext(pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", server.port, heartbeat=0))).channel()
        channel.confirm_delivery()
        queue = "old-data/é stream"  # its hash names the position's file
        channel.queue_delete(queue)
        channel.queue_declare(queue, durable=True, arguments={"x-queue-type": "stream"})
        source = server.input(queue, queue_type="stream")
        for body in (b"1", b"2"):
            channel.basic_publish("", queue, body)
        self.restore(lambda: self.assertEqual(self.finish(source), ["1", "2"]))
        channel.basic_publish("", queue, b"3")
        self.assert_continues(source, "3")


class LostSource:
    position = {}  # noqa: RUF012

    def test_record(self):
        server = self.enterContext(self.kind())
        source, target = server.input("orders", **self.position), server.output("orders")

        def write():
            self.finish(source)
            self.finish(self.feed(1), target, name="fill")
            self.assertEqual((self.finish(source), self.gaps), (["1"], 0))
            return self.source_of_record()

        self.move_record(self.restore(write), server.port)
        self.finish(source)
        self.assertEqual(self.gaps, 1)
        self.assertIn(self.report, self.log)


class Mqtt(LostSource, samples.Case):
    kind, report = servers.Mosquitto, "does not have the session"


class Nats(LostSource, samples.Case):
    kind, report = servers.Nats, "was recreated or restored"
    position = samples.former_defaults(durable=None)


if __name__ == "__main__":
    bridge.main()
