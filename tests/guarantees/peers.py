"""Helpers for adapters whose client runs in the background."""

import asyncio
import collections
import contextlib
import ssl
import threading

import bridge
import servers
from endpoint import NotApplicable, Peer, tls_context


@contextlib.contextmanager
def repeating(step):
    """Calls `step` on a thread until the context ends. A step that returns false is followed by a short wait."""
    ended = threading.Event()

    def repeat():
        while not ended.is_set():
            if not step():
                ended.wait(0.03)

    thread = threading.Thread(target=repeat, daemon=True)
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join()


@contextlib.contextmanager
def event_loop():
    """Yields a function that runs a coroutine on a background loop and returns its result."""
    with asyncio.Runner() as runner:
        loop = runner.get_loop()
        thread = threading.Thread(target=loop.run_forever, daemon=True)
        thread.start()
        try:
            yield lambda coroutine: asyncio.run_coroutine_threadsafe(coroutine, loop).result(bridge.PATIENCE)
        finally:
            loop.call_soon_threadsafe(loop.stop)
            thread.join()


class Sender(Peer):
    """An application that sends one message at a time, and repeats it until `deliver` returns true."""

    def start_sending(self):
        self.outbox = collections.deque()
        self.cell.enterContext(repeating(self.send_next))

    def write(self, payloads):
        self.outbox.extend(payloads)

    def send_next(self):
        if not self.outbox or not self.deliver(self.outbox[0]):
            return False
        self.outbox.popleft()
        return True


class Caller(Sender):
    """The bridge listens, and the application connects to it through the link."""

    change_login = NotApplicable("a listener does not log in")

    def create(self):
        self.link.target = servers.free_port()
        self.start_sending()

    def address(self):
        return {"listen": f"127.0.0.1:{self.link.target}"} | self.tls

    def use_certificate(self, certificate, key):
        context = tls_context(ssl.PROTOCOL_TLS_CLIENT, certificate, key)
        self.link.handshake = lambda client, server: (client, context.wrap_socket(server, server_hostname="localhost"))
