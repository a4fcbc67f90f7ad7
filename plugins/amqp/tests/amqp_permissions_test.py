"""The users of the page's section "Permissions" suffice, and need each of their permissions."""

import re
import shlex
import time

import bridge
import option_routes
import permissions
import pika
import proxy
import servers

NOTHING = "^$"
READER, WRITER, BINDER = ([shlex.split(line)[1:] for line in block.splitlines()] for block in permissions.permission_blocks("amqp"))
PASSIVE_DECLARATION = re.compile(rb"(\x00\x32\x00\x0a\0\0.[a-z]+|\x00\x28\x00\x0a\0\0.[a-z]+\x06direct)\x01", re.S)


class Permissions(option_routes.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Rabbit.shared())
        for commands in (READER, WRITER, BINDER):
            for command in commands:
                cls.server.control(*command)
            cls.addClassCleanup(cls.server.control, "delete_user", commands[0][1])  # the server outlives this test

    def setUp(self):
        super().setUp()
        self.port = self.server.port
        parameters = pika.ConnectionParameters("127.0.0.1", self.port, heartbeat=0, stack_timeout=bridge.PATIENCE)
        self.channel = self.enterContext(pika.BlockingConnection(parameters)).channel()
        self.channel.confirm_delivery()
        self.channel.exchange_declare("events", "topic", durable=True)
        for queue in ("orders", "audit"):
            self.channel.queue_declare(queue, durable=True, arguments={"x-queue-type": "quorum"})
            self.channel.queue_purge(queue)

    def endpoint(self, commands, **options):
        _, user, password = commands[0]
        return {"amqp": {"url": self.server.url(port=self.port), "username": user, "password": password} | options}

    def reading(self, **options):
        return self.write_route(self.endpoint(READER, **{"queue": "orders"} | options))

    def writing(self, **options):
        return self.write_route(self.source_of("order"), self.endpoint(WRITER, **{"queue": "orders"} | options))

    def binding(self):
        return self.write_route(self.endpoint(BINDER, queue="audit", exchange="events", bindings=["order.#"]))

    def drain_quietly(self, path):
        result = self.bridge("check", "--connect", "--strict", path)
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        log = self.drain_file(path).text
        self.assertNotIn("warning", log)
        self.assertEqual(log.count("without the configure permission on the queue"), 1, log)

    def assert_refused(self, path, *patterns):
        result = self.bridge("check", "--connect", path)
        running = self.run_file(path, "--drain")
        self.assertEqual(result.returncode, 1, result.stdout + result.stderr)
        for pattern in patterns:
            self.assertRegex(result.stdout + result.stderr, pattern)
            self.assertTrue(running.wait_for(pattern), running.text)
        self.assertEqual(running.end(), 1, running.text)

    def assert_users_suffice(self):
        self.drain_quietly(self.writing())
        self.drain_quietly(self.reading())
        self.drain_quietly(self.binding())
        self.channel.basic_publish("events", "order.paid", b"event")
        self.drain_file(self.binding())
        self.assertEqual(self.lines(), ["order", "event"])

    def test_the_listed_users_suffice(self):
        self.assert_users_suffice()

    def hide_queues(self):
        """As in RabbitMQ 4.2.6. The proxy clears the flag, so the broker itself refuses the declaration."""
        front = self.enterContext(proxy.Proxy())
        front.target, self.port = self.server.port, front.port
        front.rewrite = lambda data: PASSIVE_DECLARATION.sub(lambda match: match[1] + b"\0", data)
        return front

    def test_a_hidden_queue_that_is_missing_is_reported(self):
        self.hide_queues()
        running = self.run_file(self.writing(queue="misspelt"))
        self.assertTrue(running.wait_for('the queue "misspelt" does not exist'), running.text)
        running.close()
        result = self.bridge("check", "--connect", self.writing(queue="misspelt", mandatory=False))
        self.assertIn("discards every message if it does not exist", result.stdout + result.stderr)

    def test_a_stall_does_not_end_the_drain_of_a_hidden_queue(self):
        front = self.hide_queues()
        hide, stalls = front.rewrite, [3]

        def stall_once(data):
            if b"stalled" in data and stalls:
                time.sleep(stalls.pop())
            return hide(data)

        front.rewrite = stall_once
        bodies = ["first", "stalled"]
        for body in bodies:
            self.channel.basic_publish("", "orders", body.encode())
        self.drain_file(self.reading(max_in_flight=1))
        self.assertEqual(self.lines(), bodies)

    def test_they_suffice_where_a_passive_declaration_needs_configure(self):
        self.hide_queues()
        self.assert_users_suffice()
        self.drain_file(self.writing())
        source = self.endpoint(READER, queue="orders", url=self.server.url(port=self.port) + "?heartbeat=1")
        log = self.drain_file(self.write_route(source, require=["ordered"])).text
        self.assertRegex(log, "(?s)report its lag.*waiting up to 4 s for any other consumer")
        self.assertEqual(self.lines()[2:], ["order"])

    def test_each_permission_is_needed(self):
        cases = [
            (READER, self.reading, "read", "^orders$", NOTHING, "queue 'orders'"),
            (WRITER, self.writing, "write", r"^amq\.default$", NOTHING, "exchange 'amq.default'"),
            (BINDER, self.binding, "write", "^audit$", NOTHING, "queue 'audit'"),
            (BINDER, self.binding, "read", "^(audit|events)$", "^audit$", "exchange 'events'"),
            (BINDER, self.binding, "read", "^(audit|events)$", "^events$", "queue 'audit'"),
        ]
        listed = {pattern for commands in (READER, WRITER, BINDER) for pattern in commands[1][-3:]}
        self.assertEqual(listed, {case[3] for case in cases} | {NOTHING})
        for commands in (READER, WRITER, BINDER):
            self.addCleanup(self.server.control, *commands[1])
        for commands, route, permission, granted, reduced, resource in cases:
            with self.subTest(permission=permission, resource=resource):
                self.server.control(*(reduced if word == granted else word for word in commands[1]))
                self.assert_refused(route(), f"access to {resource}", f"{permission} (access|permission)")

    def test_creating_needs_configure(self):
        self.assert_refused(self.writing(queue=self.name), f'the queue "{self.name}" does not exist.*configure permission')

    def test_check_tries_the_exchange_of_a_templated_routing_key(self):
        result = self.bridge("check", "--connect", self.writing(queue=None, exchange="events", routing_key="${message:payload}"))
        self.assertIn("access to exchange 'events'", result.stdout + result.stderr)


if __name__ == "__main__":
    bridge.main()
