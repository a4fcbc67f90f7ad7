"""Finds messages that pika has sent, by their own ids."""

import json
import signal
import uuid

import pika

import bridge
import servers
import trace_test


class Rabbit(trace_test.Case):
    def test_each_of_four_messages_is_found_also_after_a_restart(self):
        server = self.enterContext(servers.Rabbit.shared())
        client = self.enterContext(pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", server.port, heartbeat=0)))
        channel = client.channel()
        channel.confirm_delivery()
        queue = uuid.uuid4().hex
        for name in (queue, queue + "-eu"):
            channel.queue_declare(name, durable=True)
        orders = [{"total": 5, "region": "eu"}, {"total": 0, "region": "eu"}, {"region": "eu"}, {"total": 5, "region": "test"}]
        for number, order in enumerate(orders):
            headers = {"tenant": "Acme", "authorization": "Bearer hidden"}
            properties = pika.BasicProperties(message_id=f"order-{number}", correlation_id=f"cart-{number}", headers=headers)
            channel.basic_publish("", queue, json.dumps(order), properties)
        route = {
            "input": {"amqp": {"url": server.url(), "queue": queue}},
            "steps": [
                {"transform": {"schema": {"type": "object", "required": ["total"]}}},
                {"filter": "total > 0"},
                {"filter": "region != 'test'"},
            ],
            "output": {"amqp": {"url": server.url(), "queue": queue + "-${payload:region}"}},
        }
        file = self.write("routes.json", json.dumps({"journal": {}, "routes": {"orders": route}}))
        expected = [[("delivered", None)], [("filtered", "steps[1]")], [("dead_lettered", "steps[0]")], [("filtered", "steps[2]")]]
        for _ in range(2):
            running = self.start("run", file)
            self.until(lambda: self.bridge("status").returncode == 0)
            self.until(lambda: [self.outcomes(f"order-{number}") for number in range(4)] == expected)
            running.process.send_signal(signal.SIGTERM)
            self.assertEqual(running.end(), 0, running.text)

        self.assertEqual([self.outcomes(f"cart-{number}") for number in range(4)], expected)
        self.assertEqual(self.destinations("order-0"), [(queue + "-eu", 1, 0)])
        self.assertEqual(self.gaps(), "")
        shown = self.bridge("trace", "cart-2").stdout
        for text in ("order-2", f"from amqp {queue}", "amqp_delivery_tag=3", "mqbridge dlq show 1"):
            self.assertIn(text, shown)
        _, received, _ = channel.basic_get(queue + "-eu", auto_ack=True)
        self.assertEqual((received.message_id, received.headers), ("order-0", headers))
        searches = {"order-2": 1, "cart-2": 1, "acme": 1, self.entries("order-2")[0]["id"]: 1, "order-1": 0, "hidden": 0}
        self.assertEqual({text: self.bridge("dlq", "list", "--search", text).stdout.count("refused") for text in searches}, searches)


if __name__ == "__main__":
    bridge.main()
