"""ActiveMQ Artemis, through Qpid Proton's Python client."""

import contextlib

import amqp1_servers
import proton
import proton.utils
from endpoint import ACCEPTS_ALL, FIRST_PASSWORD, NO_HISTORY, NO_POSITION, NO_SEQUENCE, Endpoint

ROUTING_TYPES = {"queue": "ANYCAST", "topic": "MULTICAST"}
PROPERTIES = """authenticationCacheSize=0
addressSettings."small.#".maxSizeMessages=45
addressSettings."small.#".addressFullMessagePolicy=FAIL"""


def serve(link):
    server = amqp1_servers.Artemis(PROPERTIES, front=link.port)
    server.use_login("bob", FIRST_PASSWORD)
    return server


class Artemis(Endpoint):
    node = None  # "queue" or "topic"
    expire = NO_SEQUENCE
    restore = NO_POSITION
    oversize = ACCEPTS_ALL

    def create(self):
        if self.cell.fault.method in ("full", "fail_all"):
            self.name = "small." + self.name
        if self.cell.side == "output":
            self.server.create_queue(self.name, self.name, ROUTING_TYPES[self.node])

    def config(self, **options):
        return {"amqp1": {"url": self.server.url(), self.node: self.name} | self.login() | options}

    input = output = config

    def write(self, payloads):
        with contextlib.closing(self.server.connect()) as connection:
            sender = connection.create_sender(self.name, options=amqp1_servers.Capability(self.node))
            amqp1_servers.send_all(connection, sender, [proton.Message(body=payload, durable=True) for payload in payloads])

    def read(self):
        self.arrived += [message.body for message in self.server.drain(f"{self.name}::{self.name}", self.node)]
        return self.arrived

    def fail_one(self, number):
        other = "small." + self.name
        self.server.create_queue(other, other, ROUTING_TYPES[self.node])
        with contextlib.closing(self.server.connect()) as connection, contextlib.suppress(proton.utils.SendException):
            sender = connection.create_sender(other, options=amqp1_servers.Capability(self.node))
            for _ in range(100):
                sender.send(proton.Message(body="filler"))
        self.divert(number, self.node, other)

    def full(self):
        """The address fills up whenever the test does not read it."""
        return contextlib.nullcontext()

    def recreate(self):
        (queue,) = self.server.manage(f"address.{self.name}", "getQueueNames")
        self.server.manage("broker", "destroyQueue", queue, True, False)
        self.server.create_queue(queue, self.name, ROUTING_TYPES[self.node])

    def set_password(self, password):
        self.server.change_password(password)


class Queue(Artemis):
    input_row = output_row = "amqp1: {url: a, queue: q}"
    is_main = True
    long_faults = ("input_server_crash", "input_recreated_while_stopped")
    node = "queue"


class Subscription(Artemis):
    input_row = "amqp1: {url: a, topic: t}"
    output_row = "amqp1: {url: a, topic: t}"
    node = "topic"

    def input(self):
        return self.config(group=self.name)


class Subscriber(Artemis):
    input_row = "amqp1: {url: a, topic: t, resume: false}"
    is_durable = False
    expire = recreate = restore = NO_HISTORY
    node = "topic"

    def input(self):
        return self.config(resume=False)
