"""ZeroMQ, through PyZMQ. The test binds and checks the password, and the bridge connects."""

import contextlib
import json

import peers
import zmq
from endpoint import NAMES_MESSAGE, SIZE_LIMIT, NotApplicable


class Pipeline(peers.Sender):
    input_row = output_row = 'zeromq: {url: "z:1"}'
    is_durable = False
    use_certificate = NotApplicable("ZeroMQ has no TLS")
    full = NotApplicable("a peer can push back only by not reading, which is a stall")
    fail_all = NotApplicable("a peer sends no responses; it can only disconnect")
    peer_types = {"input": zmq.PUSH, "output": zmq.PULL}

    def create(self):
        context = zmq.Context()
        self.cell.addCleanup(context.destroy, linger=0)
        self.logins = context.socket(zmq.REP)
        self.logins.bind("inproc://zeromq.zap.01")
        self.cell.enterContext(peers.repeating(self.authenticate))
        self.socket = context.socket(self.peer_types[self.cell.side])
        self.socket.plain_server = True
        self.socket.bind("tcp://127.0.0.1:*")
        self.link.target = int(self.socket.last_endpoint.rpartition(b":")[2])
        if self.cell.side == "input":
            self.start_sending()
        else:
            self.cell.enterContext(peers.repeating(self.receive))

    def authenticate(self):
        if self.logins.poll(50):
            version, request, *_, password = self.logins.recv_multipart()
            status = b"200" if password.decode() == self.cell.secrets["password"] else b"400"
            self.logins.send_multipart([version, request, status, b"", b"bob", b""])
        return True

    def config(self, **options):
        return {"zeromq": {"url": f"tcp://127.0.0.1:{self.link.port}", "max_message_bytes": SIZE_LIMIT} | self.login() | options}

    input = output = config

    def send(self, *frames):
        try:
            self.socket.send_multipart(frames, zmq.DONTWAIT)
        except zmq.Again:
            return False
        return True

    def deliver(self, payload):
        return self.send(payload.encode())

    def receive(self):
        if self.socket.poll(50):
            self.accept(self.socket.recv_multipart())
        return True

    def accept(self, frames):
        self.arrived.append(frames[-1])


class Acknowledged(Pipeline):
    input_row = 'zeromq: {url: "z:1", socket_type: router, ack: true}'
    output_row = 'zeromq: {url: "z:1", socket_type: dealer, ack: true}'
    is_main = is_durable = True
    peer_types = {"input": zmq.DEALER, "output": zmq.ROUTER}
    is_full = False
    last_attempt = failing = None
    long_faults = ("output_Y03_failing_message",)
    fail_all = NAMES_MESSAGE

    def input(self):
        return self.config(socket_type="router", ack=True)

    def output(self):
        return self.config(socket_type="dealer", ack=True)

    def deliver(self, payload):
        """Sends the message again after a NACK and on each new connection."""
        tag = str(json.loads(payload)["n"]).encode()
        attempt = (tag, self.link.connections)
        if attempt != self.last_attempt and self.send(tag, b"", payload.encode()):
            self.last_attempt = attempt
        while self.socket.poll(50):
            response = self.socket.recv_multipart()
            if response[0] == tag:
                self.last_attempt = None
                return response[-1] == b"ACK"
        return False

    def accept(self, frames):
        if self.is_full or json.loads(frames[-1])["n"] == self.failing:
            self.send(*frames[:3], b"NACK")
        else:
            super().accept(frames)
            self.send(*frames[:3], b"ACK")

    def fail_one(self, number):
        self.failing = number

    @contextlib.contextmanager
    def full(self):
        self.is_full = True
        yield
        self.is_full = False
