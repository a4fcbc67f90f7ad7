"""ZeroMQ through pyzmq, with PUSH and PULL sockets."""

import servers
import zmq
from parts import Message

start_server = zmq.Context


class Sender:
    stores = False

    def __init__(self, context, name):
        url = f"tcp://127.0.0.1:{servers.free_port()}"
        self.socket = context.socket(zmq.PUSH)
        self.socket.connect(url)
        self.input = {"zeromq": {"listen": url}}

    def send(self, message):
        self.socket.send(message.payload)

    def close(self):
        self.socket.close(linger=0)


class Receiver:
    def __init__(self, context, name):
        url = f"tcp://127.0.0.1:{servers.free_port()}"
        self.socket = context.socket(zmq.PULL)
        self.socket.bind(url)
        self.output = {"zeromq": {"url": url}}

    def poll(self):
        while self.socket.poll(0):
            (payload,) = self.socket.recv_multipart()
            yield Message(payload)

    def close(self):
        self.socket.close(linger=0)
