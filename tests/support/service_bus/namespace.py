"""The listener, and what a test can script."""

import contextlib
import math
import pathlib
import select
import shutil
import socket
import ssl
import tempfile
import threading
import time
import uuid

import proton
import servers

from . import tokens
from .connection import CBS, Connection
from .entities import Queue

SERVER_BUSY = "com.microsoft:server-busy"


class Namespace:
    """A context manager. Each connection has a thread, which holds `lock` while it uses any state.

    Tokens and locks expire on time only with `follows_clock`. Otherwise the test expires them, so that load cannot change its result."""

    def __init__(self, follows_clock=False, has_tls=True):
        self.follows_clock = follows_clock
        self.has_tls = has_tls
        self.port = servers.free_port()
        self.key = "c2NyaXB0ZWQ+cGVlcj8/a2V5=="
        self.web_tokens = set()  # the valid ones
        self.max_message_size = 256 * 1024
        self.link_refusal = self.send_refusal = self.renewal_refusal = None  # error conditions
        self.busy_audience = None  # the path for which no token can be put at present
        self.sources = {}  # the queue or subscription by path
        self.targets = {}  # the queues that a message reaches, by path
        self.accepted_tokens = []
        self.errors = []  # the conditions that were reported to clients
        self.connection_count = 0
        self.lock = threading.RLock()
        self._connections = []
        self._violations = []

    def __enter__(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="mqb-service-bus-"))
        if self.has_tls:
            servers.make_certificates(self.folder)
            self._tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            self._tls.load_cert_chain(self.folder / "server.both")
        self._listener = socket.create_server(("127.0.0.1", self.port))
        threading.Thread(target=self._accept, daemon=True).start()
        return self

    def __exit__(self, *_):
        self._listener.shutdown(socket.SHUT_RDWR)
        self._listener.close()
        shutil.rmtree(self.folder)
        if self._violations:
            raise self._violations[0]

    def connection_string(self, key=None, port=None):
        text = f"Endpoint=sb://localhost:{port or self.port}/;SharedAccessKeyName={tokens.KEY_NAME};SharedAccessKey={key or self.key}"
        return text if self.has_tls else text + ";UseDevelopmentEmulator=true"

    def create_queue(self, name, **options):
        return self._create(name, name, options)

    def create_subscription(self, topic, name, **options):
        return self._create(topic, f"{topic}/subscriptions/{name}", options)

    def send(self, name, bodies):
        with self.lock:
            for body in bodies:
                encoded = proton.Message(body=body.encode(), inferred=True, id=uuid.uuid4().hex).encode()
                for queue in self.targets[name]:
                    queue.add(encoded)

    def verify(self, token_type, token, audience):
        """The token's expiry, or None if it is not valid."""
        assert token_type in ("jwt", tokens.SAS_TYPE), token_type
        if token_type == "jwt" and not token.startswith(tokens.SAS_PREFIX):  # Microsoft's client also calls a signature "jwt"
            return math.inf if token in self.web_tokens else None
        expiry = tokens.expiry_of(token, audience, self.key)
        has_expired = expiry and self.follows_clock and expiry <= time.time()
        return None if has_expired else expiry

    def expire_tokens(self):
        with self.lock:
            for connection in self._connections:
                connection.expire_tokens(math.inf)

    def detach_idle_links(self, suffix=""):
        """As after ten minutes without traffic on the links whose address has this suffix."""
        with self.lock:
            for connection in self._connections:
                for link in list(connection.links.values()):
                    if link.path.endswith(suffix) and (suffix or link.path != CBS):
                        connection.detach(link, "amqp:link:detach-forced", "IdleTimerExpired: the link was idle for 00:10:00")

    def _create(self, target, source, options):
        queue = Queue(**options)
        with self.lock:
            self.sources[source] = queue
            self.targets.setdefault(target, []).append(queue)
        return queue

    def _accept(self):
        with contextlib.suppress(OSError):
            while True:
                client, _ = self._listener.accept()
                self.connection_count += 1
                threading.Thread(target=self._serve, args=(client,), daemon=True).start()

    def _serve(self, client):
        connection = Connection(self)
        with self.lock:
            self._connections.append(connection)
        try:
            with contextlib.suppress(OSError), self._tls.wrap_socket(client, server_side=True) if self.has_tls else client as stream:
                stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                self._exchange(stream, connection)
        except Exception as violation:
            self._violations.append(violation)
        finally:
            with self.lock:
                self._connections.remove(connection)

    def _exchange(self, stream, connection):
        while not connection.is_closed:
            data = b""
            if select.select([stream], [], [], 0.02)[0]:
                data = stream.recv(1 << 16)
                if not data:
                    return
            with self.lock:
                connection.receive(data)
                if self.follows_clock:
                    connection.expire_tokens(time.time())
                    for queue in self.sources.values():
                        queue.expire_locks(time.time())
                connection.tick()
                output, connection.output = connection.output, b""
            stream.sendall(output)
