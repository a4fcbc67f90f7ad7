"""WebSocket clients and servers of the websockets package."""

import contextlib
import functools
import http
import json
import logging

import peers
import websockets
from endpoint import SIZE_LIMIT, NotApplicable, Peer

logging.getLogger("websockets").setLevel(logging.CRITICAL)

INTERNAL_ERROR = 1011  # a close code


class Protocol(websockets.WebSocketServerProtocol):
    """It checks each message as it is read, so it answers a ping only if it has accepted the messages before it."""

    def __init__(self, endpoint, *arguments, **options):
        super().__init__(*arguments, **options)
        self.endpoint = endpoint

    async def read_data_frame(self, max_size):
        frame = await super().read_data_frame(max_size)
        if frame is None:
            return None
        number = json.loads(frame.data)["n"]
        if number in self.endpoint.fatal:
            self.transport.abort()
        elif self.endpoint.is_failing or number == self.endpoint.failing:
            self.fail_connection(INTERNAL_ERROR)
        else:
            return frame
        return None


class Listener(peers.Caller):
    input_row = 'websocket: {listen: "w:1"}'
    is_main = True
    is_durable = False
    connection = None

    def create(self):
        self.run = self.cell.enterContext(peers.event_loop())
        super().create()

    def input(self):
        return {"websocket": self.address()}

    def deliver(self, payload):
        return self.run(self.send(payload))

    async def send(self, payload):
        try:
            if not self.connection:
                self.connection = await websockets.connect(f"ws://127.0.0.1:{self.link.port}")
            await self.connection.send(payload)
        except (OSError, websockets.WebSocketException):
            self.connection = None
            return False
        return True


class Client(Peer):
    input_row = 'websocket: {url: "ws://w", mode: connect}'
    output_row = 'websocket: {url: "ws://w"}'
    is_main = True
    is_durable = False
    full = NotApplicable("a server can push back only by not reading, which is a stall")
    long_faults = ("output_Y03_failing_message",)
    failure_needs_witness = repeats_at_failure = True
    failing = None
    fatal = ()
    is_failing = False

    def create(self):
        self.run = self.cell.enterContext(peers.event_loop())
        self.run(self.listen())
        self.cell.addCleanup(lambda: self.run(self.close()))

    async def listen(self):
        options = {"create_protocol": functools.partial(Protocol, self), "process_request": self.authenticate, "max_size": SIZE_LIMIT}
        self.listener = await websockets.serve(self.collect, "127.0.0.1", 0, **options)
        self.link.target = self.listener.sockets[0].getsockname()[1]

    async def close(self):
        self.listener.close()
        await self.listener.wait_closed()

    async def authenticate(self, _path, headers):
        if headers.get("authorization") != "Bearer " + self.cell.secrets["password"]:
            return http.HTTPStatus.UNAUTHORIZED, [], b""
        return None

    async def collect(self, connection):
        with contextlib.suppress(websockets.ConnectionClosed):
            async for message in connection:
                self.arrived.append(message)

    async def broadcast(self, payloads):
        for payload in payloads:
            websockets.broadcast(self.listener.websockets, payload)

    def output(self):
        return {"websocket": {"url": f"{'wss' if self.tls else 'ws'}://127.0.0.1:{self.link.port}", "token": self.secret()} | self.tls}

    def input(self):
        return {"websocket": self.output()["websocket"] | {"mode": "connect"}}

    def fail_one(self, number):
        self.failing = number

    def disconnect_at(self, numbers):
        """Frames are masked, so the link cannot recognize a message."""
        self.fatal = numbers

    @contextlib.contextmanager
    def fail_all(self):
        self.is_failing = True
        yield
        self.is_failing = False

    def write(self, payloads):
        self.run(self.broadcast(payloads))
