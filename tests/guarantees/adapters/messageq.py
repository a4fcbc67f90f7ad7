"""The stand-in for MessageQ in tests/pams, through the PAMS calls."""

import contextlib

import pams
import verdict
from endpoint import NO_POSITION, NO_RETENTION, SIZE_LIMIT, Endpoint, NotApplicable


def serve(_link):
    return pams.Group()


class Queue(Endpoint):
    input_row = output_row = "messageq: {queue: Q}"
    is_main = True
    expire = NO_RETENTION
    recreate = restore = NO_POSITION
    stalled = server_pid = NotApplicable("the stand-in is a library without a process or a socket")
    change_login = use_certificate = NotApplicable("PAMS has no login")

    def create(self):
        self.number = self.server.define(self.name)

    def input(self):
        return self.server.input(self.name, max_message_bytes=SIZE_LIMIT)

    output = input

    def write(self, payloads):
        with contextlib.closing(pams.Program()) as program:
            for payload in payloads:
                program.put(self.number, payload.encode())

    def read(self):
        with contextlib.closing(pams.Program()) as program:
            program.attach(self.name)
            while message := program.get():
                self.arrived.append(message["data"])
        return self.arrived

    def fail_one(self, number):
        other = self.name + "_full"
        address = self.server.define(other)
        self.server.sql("UPDATE queues SET max_depth = 1 WHERE name = ?", other)
        with contextlib.closing(pams.Program()) as program:
            program.put(address, b"first")
        self.divert(number, "queue", other)

    def cut(self):
        self.server.sql("UPDATE programs SET is_broken = 1")

    def disconnect_at(self, numbers):
        """It adds before it deletes, so that a message in both sets never passes."""
        self.cell.addCleanup(self.server.sql, "DELETE FROM fatal_contents")
        texts = [verdict.text_of(number).encode() for number in numbers]
        for text in texts:
            self.server.sql("INSERT INTO fatal_contents VALUES (?)", text)
        self.server.sql(f"DELETE FROM fatal_contents WHERE bytes NOT IN ({', '.join('?' * len(texts))})", *texts)

    @contextlib.contextmanager
    def full(self):
        self.server.sql("UPDATE queues SET max_depth = 15 WHERE name = ?", self.name)
        yield
        self.server.sql("UPDATE queues SET max_depth = 0 WHERE name = ?", self.name)


class SecondaryQueue(Queue):
    input_row = "messageq: {queue: Q, queue_type: secondary}"
    output_row = None
    is_main = False

    def create(self):
        self.number = self.server.define(self.name, pams.SECONDARY)

    def input(self):
        return self.server.input(self.name, queue_type="secondary", max_message_bytes=SIZE_LIMIT)
