"""The stand-in for IBM MQ in tests/mqi, through the MQI."""

import contextlib

import mqi
import servers
import verdict
from endpoint import NO_HISTORY, NO_POSITION, NO_SEQUENCE, SIZE_LIMIT, Endpoint, NotApplicable


def serve(_link):
    return servers.QueueManager()


class Queue(Endpoint):
    input_row = "ibmmq: {queue_manager: Q, bindings: true, queue: Q}"
    output_row = "ibmmq: {queue_manager: Q, bindings: true, queue: Q, target: mq}"
    is_main = True
    expire = NO_SEQUENCE
    recreate = restore = NO_POSITION
    stalled = server_pid = use_certificate = NotApplicable("the stand-in is a library without a process, a socket or TLS")

    def create(self):
        self.server.sql("INSERT INTO queues (name, max_length) VALUES (?, ?)", self.name, SIZE_LIMIT)
        self.connect()

    def connect(self):
        """The test's own program does not log in."""
        self.server.sql("UPDATE manager SET login = ''")
        self.program = self.cell.enterContext(contextlib.closing(mqi.Program()))
        ((self.own_connection,),) = self.server.sql("SELECT max(id) FROM connections")
        self.set_password(self.cell.secrets["password"])

    def input(self):
        return self.server.input(self.name, **self.login())

    def output(self):
        return self.server.output(self.name, properties=False, **self.login())

    def write(self, payloads):
        for payload in payloads:
            self.program.put(self.name, payload.encode())

    def read(self):
        ((depth,),) = self.server.sql("SELECT count(*) FROM messages WHERE queue = ? AND unit = 0", self.name)
        self.arrived += [self.program.get(self.name)["data"] for _ in range(depth)]
        return self.arrived

    def fail_one(self, number):
        other = self.name + ".full"
        self.server.sql("INSERT INTO queues (name, max_depth) VALUES (?, 1)", other)
        self.program.put(other, b"first")
        self.divert(number, "queue", other)

    def cut(self):
        self.server.sql("UPDATE connections SET is_broken = 1 WHERE id != ?", self.own_connection)

    def disconnect_at(self, numbers):
        """The next call of the connection that has put such a message fails, and its unit of work is backed out."""
        self.server.sql(f"DROP TRIGGER IF EXISTS {self.name}")
        if numbers:
            is_fatal = " OR ".join(f"instr(NEW.data, CAST('{verdict.text_of(number)}' AS BLOB))" for number in numbers)
            action = "UPDATE connections SET is_broken = 1 WHERE id = NEW.unit"
            event = f"AFTER INSERT ON messages WHEN NEW.queue = '{self.name}' AND ({is_fatal})"
            self.server.sql(f"CREATE TRIGGER {self.name} {event} BEGIN {action}; END")

    def crash_server(self):
        super().crash_server()
        self.server.sql("UPDATE connections SET is_broken = 0 WHERE id = ?", self.own_connection)

    @contextlib.contextmanager
    def full(self):
        self.server.sql("UPDATE queues SET max_depth = 15 WHERE name = ?", self.name)
        yield
        self.server.sql("UPDATE queues SET max_depth = 0 WHERE name = ?", self.name)

    def set_password(self, password):
        self.server.sql("UPDATE manager SET login = ?", f"bob:{password}")


class ExclusiveQueue(Queue):
    input_row = "ibmmq: {queue_manager: Q, bindings: true, queue: Q, open_exclusive: true}"
    output_row = None
    is_main = False

    def input(self):
        return self.server.input(self.name, open_exclusive=True, **self.login())


class Topic(Queue):
    input_row = "ibmmq: {queue_manager: Q, bindings: true, topic: t, resume: false}"
    output_row = None
    is_main = is_durable = False
    expire = recreate = restore = NO_HISTORY

    def input(self):
        options = super().input()["ibmmq"]
        options["topic"] = options.pop("queue")
        return {"ibmmq": options | {"resume": False}}

    def write(self, payloads):
        """Publishing puts a copy on the queue of each subscription, which may end at any time."""
        for (queue,) in self.server.sql("SELECT queue FROM subscriptions WHERE topic = ?", self.name):
            with contextlib.suppress(mqi.Failed):
                for payload in payloads:
                    self.program.put(queue, payload.encode())
