"""Channels, stream buffers and Unix sockets. Their client is another route, which reads or writes a file."""

import contextlib

import bridge
import promise
from endpoint import ACCEPTS_ALL, NO_HISTORY, Endpoint, Local, NotApplicable, append_lines, complete_lines
from link import Link
from routes import file


class Channel(Local):
    input_row = "memory: {topic: t}"
    output_row = "memory: {topic: out, ack: false}"
    is_main = True
    is_durable = False
    can_drain = False
    expire = recreate = restore = NO_HISTORY
    oversize = ACCEPTS_ALL
    options = {}
    output_options = {"ack": False}  # of the output under test
    client_state = "state"

    def create(self):
        self.path.touch()

    def input(self):
        return {"memory": {"topic": self.name, "capacity": 2} | self.options}

    def output(self):
        return {"memory": self.input()["memory"] | (self.output_options if self.cell.side == "output" else {})}

    def other_routes(self):
        if self.cell.side == "input":
            return {"client": {"input": file(self.path), "output": self.output(), "batch_size": 10}}
        return {"client": {"input": self.input(), "output": file(self.path)}}

    def write(self, payloads):
        append_lines(self.path, payloads)

    def read(self):
        return complete_lines(self.path)

    @contextlib.contextmanager
    def full(self):
        self.cell.command("pause", "client", "--state-dir", self.client_state)
        yield
        self.cell.command("resume", "client", "--state-dir", self.client_state)


class Subscribers(Channel):
    input_row = "memory: {topic: t, subscribe_mode: true}"
    output_row = "memory: {topic: out, subscribe_mode: true, ack: false}"
    is_main = False
    options = {"subscribe_mode": True}


class Acknowledged(Channel):
    input_row = None
    output_row = "memory: {topic: out}"
    is_durable = True
    output_options = {}


class StreamBuffer(Channel):
    input_row = "stream_buffer: {topic: t, correlation_id: a}"
    output_row = "stream_buffer: {topic: out}"
    is_main = False
    expire = NotApplicable("a partition expires only while it has no input")

    def input(self):
        return {"stream_buffer": {"topic": self.name, "capacity": 20, "correlation_id": "a"}}

    def output(self):
        return {"stream_buffer": {"topic": self.name, "capacity": 20}, "steps": [{"metadata": {"set": {"correlation_id": "a"}}}]}


class Socket(Channel):
    input_row = None
    output_row = 'memory: {topic: "unix:///run/out.sock", ack: false}'
    is_main = False
    accepts_when_full = True  # the kernel buffers the messages
    client_state = "client-state"
    disconnect_at = Endpoint.disconnect_at

    def create(self):
        self.address = f"{self.path}.sock"
        if self.cell.fault.method == "disconnect_at":
            self.link = self.cell.enterContext(Link(f"{self.path}.link"))
            self.link.target = self.address
            self.output = lambda: self.config(f"{self.path}.link", **self.output_options)
        self.start_reader()

    def start_reader(self):
        routes = self.cell.write("client.json", promise.route_file(super().other_routes()))
        self.reader = bridge.Running(self.cell.folder, ["run", routes, "--state-dir", self.client_state], summary=False)
        self.cell.addCleanup(self.reader.close)

    def config(self, address, **options):
        return {"memory": {"topic": f"unix://{address}"} | options}

    def input(self):
        return self.config(self.address)

    def other_routes(self):
        return {}

    def cut(self):
        self.reader.close()
        self.start_reader()

    stalled = NotApplicable("there is no network; a reader that stalls is a full destination")


class AcknowledgedSocket(Socket):
    output_row = 'memory: {topic: "unix:///run/out.sock"}'
    is_durable = True
    accepts_when_full = False
    output_options = {}
