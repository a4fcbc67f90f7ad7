"""NATS with and without JetStream, through nats-py."""

import contextlib
import importlib
import os
import signal
import sys

import bridge
import peers
import servers
from endpoint import FIRST_PASSWORD, NO_HISTORY, SIZE_LIMIT, Endpoint, NotApplicable

sys.path.append(f"{servers.CACHE}/clients")  # see install-clients.sh
nats = importlib.import_module("nats")


def serve(link):
    users = f'[{{user: test, password: test}}, {{user: bob, password: "{FIRST_PASSWORD}", permissions: {{publish: {{deny: "denied.*"}}}}}}]'
    return servers.Nats(f"max_payload: {4 * SIZE_LIMIT}\nauthorization {{users: {users}, timeout: 60}}", front=link.port)


class Nats(Endpoint):
    def create(self):
        self.run = self.cell.enterContext(peers.event_loop())
        self.connection = None
        self.connected_pid = None
        self.cell.addCleanup(self.disconnect)

    def disconnect(self):
        if self.connection:
            with contextlib.suppress(OSError):
                self.run(self.connection.close())

    def client(self):
        """Connects again after a restart of the server."""

        async def ignore(_):
            pass

        if self.connected_pid != self.server_pid():
            self.disconnect()
            url = f"nats://test:test@127.0.0.1:{self.server.port}"
            self.connection = self.run(nats.connect(url, allow_reconnect=False, connect_timeout=bridge.PATIENCE, error_cb=ignore))
            self.connected_pid = self.server_pid()
            self.on_connect()
        return self.connection

    def on_connect(self):
        pass

    def config(self, **options):
        return {"nats": {"url": self.server.url(), "subject": self.name} | self.login() | options}

    def set_password(self, password):
        for name in ("extra.conf", "nats.conf"):
            config = self.server.folder / name
            config.write_text(config.read_text().replace(self.cell.secrets["password"], password))
        reloads = self.server.log().count("Reloaded server")
        os.kill(self.server_pid(), signal.SIGHUP)
        self.cell.until(lambda: self.server.log().count("Reloaded server") > reloads)

    def negotiate_tls(self, client, server):
        client.sendall(server.recv(1 << 16).replace(b"{", b'{"tls_required":true,', 1))


class JetStream(Nats):
    input_row = "nats: {url: n, subject: s, stream: s}"
    output_row = "nats: {url: n, subject: s}"
    is_main = True

    def create(self):
        super().create()
        self.settings = {"name": self.name, "subjects": [self.name], "max_msg_size": SIZE_LIMIT}
        self.run(self.streams().add_stream(**self.settings))

    def streams(self):
        return self.client().jetstream(timeout=bridge.PATIENCE)

    def input(self):
        return self.config(stream=self.name, ack_wait="3s")

    def output(self):
        return self.config(stream=self.name)

    def write(self, payloads):
        streams = self.streams()
        for payload in payloads:
            self.run(streams.publish(self.name, payload.encode()))

    def read(self):
        streams = self.streams()
        last = self.run(streams.stream_info(self.name)).state.last_seq
        for sequence in range(len(self.arrived) + 1, last + 1):
            self.arrived.append(self.run(streams.get_msg(self.name, sequence)).data)
        return self.arrived

    def fail_one(self, number):
        """The stream of its subject is full."""
        other = self.name + "-full"
        self.run(self.streams().add_stream(name=other, subjects=[other], max_msgs=1, discard="new"))
        self.run(self.streams().publish(other, b"first"))
        self.divert(number, "subject", other, stream=None)

    def expire(self):
        self.run(self.streams().update_stream(**self.settings, max_msgs=10))
        self.run(self.streams().update_stream(**self.settings))

    def recreate(self):
        with self.stalled():  # otherwise the input might create the stream first
            self.run(self.streams().delete_stream(self.name))
            self.run(self.streams().add_stream(**self.settings))

    @contextlib.contextmanager
    def full(self):
        self.run(self.streams().update_stream(**self.settings, max_msgs=len(self.read()) + 15, discard="new"))
        yield
        self.run(self.streams().update_stream(**self.settings))


class Pipelined(JetStream):
    input_row = None
    long_faults = ("output_no_fault", "output_crash", "output_server_crash", "output_refused_login")

    def output(self):
        return self.config(stream=self.name, pipeline_ordered=True)

    def fail_one(self, number):
        """The user may not publish to its subject."""
        self.refuses_failing = True
        other = "denied." + self.name
        self.run(self.streams().update_stream(**self.settings | {"subjects": [self.name, other]}))
        self.divert(number, "subject", other)


class Core(Nats):
    input_row = output_row = "nats: {url: n, subject: s, jetstream: false}"
    is_durable = False
    oversize = 5 * SIZE_LIMIT
    expire = recreate = restore = NO_HISTORY
    full = NotApplicable("the server stores nothing, and drops a slow subscriber instead of refusing a publisher")
    fail_all = NotApplicable("the server has no retryable error for a publisher; it can only disconnect")

    def on_connect(self):
        async def collect(message):
            self.arrived.append(message.data)

        self.run(self.connection.subscribe(self.name, cb=collect))

    def input(self):
        return self.config(jetstream=False)

    output = input

    def fail_one(self, number):
        """The user may not publish to its subject."""
        self.refuses_failing = True
        self.divert(number, "subject", "denied." + self.name)
        self.read()  # subscribes

    def write(self, payloads):
        client = self.client()
        for payload in payloads:
            self.run(client.publish(self.name, payload.encode()))
        self.run(client.flush(bridge.PATIENCE))

    def read(self):
        self.run(self.client().flush(bridge.PATIENCE))
        return list(self.arrived)
