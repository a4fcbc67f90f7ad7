"""NATS through nats-py: request() and respond(). The client matches a reply to its request by the inbox subject."""

import asyncio
import collections
import importlib
import sys

import bridge
import servers

from clients import Reply, Request, take_all

sys.path.append(f"{servers.CACHE}/clients")  # see tests/support/install-clients.sh
nats = importlib.import_module("nats")

STYLES = ("shared inbox", "inbox per request")
start_server = servers.Nats


def connection(server):
    return {"url": server.url()}


def declare(server, name):
    """Subjects need no declaration."""


class Client:
    def __init__(self, server):
        self.runner = asyncio.Runner(loop_factory=asyncio.new_event_loop)
        self.link = self.runner.run(nats.connect(server.url(), connect_timeout=bridge.PATIENCE))
        self.arrived = collections.deque()

    def flush(self):
        # A ping overtakes the commands that the client has buffered, so only the second one follows them.
        for _ in range(2):
            self.runner.run(self.link.flush(bridge.PATIENCE))

    def poll(self):
        self.flush()
        return take_all(self.arrived)

    def close(self):
        self.runner.run(self.link.close())
        self.runner.close()


class Requester(Client):
    def __init__(self, server, name, style):
        super().__init__(server)
        self.subject = name
        self.is_old_style = style == "inbox per request"
        self.calls = []

    async def call(self, body, correlation_id):
        reply = await self.link.request(self.subject, body.encode(), timeout=10 * bridge.PATIENCE, old_style=self.is_old_style)
        self.arrived.append(Reply(reply.data.decode(), correlation_id))

    def send(self, body, correlation_id):
        self.calls.append(self.runner.get_loop().create_task(self.call(body, correlation_id)))
        self.flush()
        return correlation_id


class Service(Client):
    def __init__(self, server, name):
        super().__init__(server)
        self.runner.run(self.link.subscribe(name, cb=self.on_request))
        self.flush()

    async def on_request(self, message):
        self.arrived.append(Request(message.data.decode(), message))

    def respond(self, message, body):
        self.runner.run(message.respond(body.encode()))
        self.flush()
