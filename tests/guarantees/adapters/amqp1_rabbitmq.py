"""RabbitMQ 4 over AMQP 1.0, with pika on the far side."""

import amqp1_servers

from adapters import amqp, amqp1


def serve(link):
    amqp1_servers.Rabbit4.require_newest()
    return amqp.serve(link)


class Classic(amqp.Queue):
    input_row = output_row = amqp1.Queue.input_row

    def input(self):
        return {"amqp1": {"url": self.server.url(), "queue": self.name} | self.login()}

    output = input


class Quorum(Classic):
    is_main = False
    accepts_when_full = True  # it exceeds its limit by the messages that are in flight

    def declare(self):
        self.arguments = self.arguments | {"x-queue-type": "quorum"}
        super().declare()
