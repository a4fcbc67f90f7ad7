"""RabbitMQ, through pika."""

import contextlib

import pika
import servers
from endpoint import FIRST_PASSWORD, NO_HISTORY, NO_POSITION, NO_SEQUENCE, SIZE_LIMIT, Endpoint, NotApplicable


def serve(link):
    return servers.Rabbit(f"default_user = bob\ndefault_pass = {FIRST_PASSWORD}\nmax_message_size = {SIZE_LIMIT}", front=link.port)


class Rabbit(Endpoint):
    arguments = {}
    exchange = ""
    connection = connected_pid = None

    def channel(self):
        """Connects again after a restart of the server."""
        if self.connected_pid != self.server_pid():
            self.disconnect()
            login = pika.PlainCredentials("bob", self.cell.secrets["password"])
            self.connection = pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", self.server.port, "/", login, heartbeat=0))
            self.connected_pid = self.server_pid()
            self.open_channel = self.connection.channel()
            self.open_channel.confirm_delivery()
        return self.open_channel

    def disconnect(self):
        if self.connection:
            with contextlib.suppress(pika.exceptions.AMQPError):
                self.connection.close()

    def create(self):
        self.cell.addCleanup(self.disconnect)
        self.cell.addCleanup(lambda: self.channel().queue_delete(self.name))
        self.declare()
        if self.cell.fault.method == "crash_server":
            self.server.save_new_queues()

    def declare(self):
        self.channel().queue_declare(self.name, durable=True, arguments=self.arguments)

    def input(self):
        return self.server.input(self.name, **self.login())

    def write(self, payloads):
        channel = self.channel()
        for payload in payloads:
            channel.basic_publish(self.exchange, self.name, payload, pika.BasicProperties(delivery_mode=2))

    def write_backlog(self, payloads):
        """In one transaction, because each confirmation waits for the disk."""
        self.channel()
        with self.connection.channel() as channel:
            channel.tx_select()
            for payload in payloads:
                channel.basic_publish(self.exchange, self.name, payload, pika.BasicProperties(delivery_mode=2))
            channel.tx_commit()

    def fail_one(self, number):
        other = self.name + "-full"
        self.channel().queue_declare(other, durable=True, arguments={"x-max-length": 0, "x-overflow": "reject-publish"})
        self.divert(number, "queue", other, create=False)  # the other queue has its own type

    def recreate(self):
        self.channel().queue_delete(self.name)
        self.declare()

    def set_password(self, password):
        self.server.control("change_password", "bob", password)


class Queue(Rabbit):
    input_row = output_row = "amqp: {url: a, queue: q}"
    is_main = True
    long_faults = ("input_server_crash", "input_replaced_secret", "input_pause", "input_recreated_while_stopped")
    expire = NO_SEQUENCE
    restore = NO_POSITION
    output = Rabbit.input

    def create(self):
        if self.cell.fault.method in ("full", "fail_all"):
            self.arguments = {"x-max-length": 45, "x-overflow": "reject-publish"}
        super().create()

    def read(self):
        channel = self.channel()
        while body := channel.basic_get(self.name, auto_ack=True)[2]:
            self.arrived.append(body)
        return self.arrived

    def full(self):
        """The queue fills up whenever the test does not read it."""
        return contextlib.nullcontext()


class Stream(Rabbit):
    input_row = "amqp: {url: a, queue: q, queue_type: stream}"
    output_row = Queue.output_row
    arguments = {"x-queue-type": "stream"}
    full = fail_all = NotApplicable("a full stream drops its oldest messages, and a resource alarm is a stall")
    has_sparse_offsets = True

    def create(self):
        if self.cell.fault.method == "expire":
            self.arguments = self.arguments | {"x-max-length-bytes": 10_000, "x-stream-max-segment-size-bytes": 2000}
        super().create()

    def channel(self):
        """A stream recovers after its server has started. Until then, RabbitMQ confirms and drops what is published to it."""
        if self.connected_pid not in (None, self.server_pid()):
            self.cell.until(self.is_up)
        return super().channel()

    def is_up(self):
        super().channel()
        try:
            with self.connection.channel() as probe:
                probe.queue_declare(self.name, passive=True)
        except pika.exceptions.ChannelClosedByBroker:
            return False
        return True

    def input(self):
        return self.server.input(self.name, queue_type="stream", max_in_flight=20, **self.login())

    def output(self):
        return self.server.output(self.name, queue_type="stream", **self.login())

    def read(self):
        def collect(channel, delivery, _properties, body):
            self.arrived.append(body)
            channel.basic_ack(delivery.delivery_tag)

        channel = self.channel()
        if not channel.consumer_tags:
            channel.basic_qos(prefetch_count=1000)
            channel.basic_consume(self.name, collect, arguments={"x-stream-offset": len(self.arrived)})
        self.connection.sleep(0.05)
        return self.arrived

    def expire(self):
        """The stream drops its oldest segments as it grows."""


class Subscriber(Rabbit):
    input_row = "amqp: {url: a, queue: q, resume: false}"
    is_durable = False
    expire = recreate = restore = NO_HISTORY

    def declare(self):
        self.exchange = self.name
        self.channel().exchange_declare(self.name, "fanout", durable=True)

    def input(self):
        return self.server.input(self.name, resume=False, **self.login())

    def write(self, payloads):
        """RabbitMQ refuses a message while it deletes the queue of a subscriber that has left."""
        for payload in payloads:
            with contextlib.suppress(pika.exceptions.NackError):
                super().write([payload])
