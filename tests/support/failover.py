"""Hosts that compete for an exclusive route, and the faults that its holder suffers. Any coordinator."""

import contextlib
import dataclasses
import json
import signal
import socket
import subprocess
import time

import bridge
import operations
import servers
from proxy import Proxy
from routes import file, numbers, route

LEASE_SECONDS = 4
IN_FLIGHT = 10  # batches: the send window, the batch that is read ahead, and a pending read


@dataclasses.dataclass
class Host:
    name: str
    port: int
    proxy: Proxy
    process: subprocess.Popen | None = None

    def status(self):
        with contextlib.suppress(OSError):
            return operations.routes_at(self.port).get("r", {})
        return {}

    def is_in(self, state):
        return self.status().get("state") == state


class Case(operations.Case):
    """A subclass sets `coordinator_port` and defines `coordinator(port)`, which returns that setting."""

    def start_etcd(self, *options, scheme="http"):
        port = servers.free_port()
        url, peers = f"{scheme}://127.0.0.1:{port}", f"http://127.0.0.1:{servers.free_port()}"
        urls = [f"--listen-client-urls={url}", f"--advertise-client-urls={url}", f"--listen-peer-urls={peers}"]
        self.spawn(
            "etcd",
            f"--data-dir=etcd{port}",
            *urls,
            f"--initial-advertise-peer-urls={peers}",
            f"--initial-cluster=default={peers}",
            *options,
        )
        return port

    def configure_host(self, host, definition):
        self.settings = {
            "metrics_addr": f"127.0.0.1:{host.port}",
            "coordinator": self.coordinator(host.proxy.port) | {"lease_seconds": LEASE_SECONDS},
        }
        self.configure({"r": definition | {"exclusive": True}}, f"{host.name}.json")

    def add_host(self, name, definition):
        host = Host(name, servers.free_port(), self.enterContext(Proxy()))
        host.proxy.target = self.coordinator_port
        self.configure_host(host, definition)
        self.restart(host)
        return host

    def restart(self, host):
        host.process = self.launch(f"{host.name}.json", "--state-dir", f"{host.name}.state", "--summary", f"{host.name}.summary")

    def holder_among(self, hosts):
        """Waits until one host runs the route and the others stand by."""
        while True:
            self.until(lambda: sorted(host.status().get("state", "") for host in hosts) == ["running"] + ["standby"] * (len(hosts) - 1))
            if holder := next((host for host in hosts if host.is_in("running")), None):
                return holder

    @contextlib.contextmanager
    def killed(self, host):
        host.process.kill()
        host.process.wait()
        yield
        self.restart(host)

    @contextlib.contextmanager
    def frozen(self, host):
        host.process.send_signal(signal.SIGSTOP)
        yield
        host.process.send_signal(signal.SIGCONT)

    @contextlib.contextmanager
    def cut_off(self, host):
        with socket.create_server(("127.0.0.1", 0)) as silent:
            host.proxy.target = silent.getsockname()[1]
            host.proxy.silence()
            yield
            host.proxy.target = self.coordinator_port

    def assert_failover(self, times):
        nats, batch = self.enterContext(servers.Nats()), 20
        source, target = self.prepare(server=nats)
        paced = target | {"steps": [{"limiter": {"messages_per_second": 500}}]}
        self.write("feed.json", json.dumps({"routes": {"feed": route(self.append([]), paced, batch_size=10)}}))
        self.launch("feed.json")
        hosts = [self.add_host(name, route(source, file(f"{name}.out"), batch_size=batch)) for name in "abc"]
        sent = 0
        for fault in (self.killed, self.frozen, self.cut_off):
            slowest = 0
            for _ in range(times):
                holder = self.holder_among(hosts)
                self.append(numbers(3000, sent))
                sent += 3000
                delivered = holder.status()["delivered"]
                self.until(lambda holder=holder, before=delivered: holder.status()["delivered"] > before)
                began = time.monotonic()
                with fault(holder):
                    self.holder_among([host for host in hosts if host is not holder])
                    slowest = max(slowest, time.monotonic() - began)
                    written = len(self.lines(f"{holder.name}.out"))
                self.until(lambda holder=holder: holder.is_in("standby"))
                # A frozen host may complete the sends that it had started.
                self.assertLessEqual(len(self.lines(f"{holder.name}.out")) - written, IN_FLIGHT * batch * (fault == self.frozen))
            print(f"{fault.__name__} {times} times: the slowest takeover took {slowest:.1f} s, with a lease of {LEASE_SECONDS} s")
            if times > 1:
                self.assertLess(slowest, LEASE_SECONDS + 5)
        outputs = [f"{host.name}.out" for host in hosts]
        self.until(lambda: set(self.lines(*outputs)) == set(numbers(sent)))
        print(f"{sent} messages, 0 missing, {len(self.lines(*outputs)) - sent} repeated")

    def assert_balanced_without_a_state_server(self):
        nats = self.enterContext(servers.Nats())
        definitions = {name: route(self.prepare(self.name + name, nats)[0], {"null": {}}, exclusive=True) for name in "rs"}
        coordinator = self.coordinator(self.coordinator_port) | {"lease_seconds": LEASE_SECONDS, "balance": True}
        ports = []

        def shares():
            return [sum(one["state"] == "running" for one in operations.routes_at(port).values()) for port in ports]

        for name, expected in (("a", [2]), ("b", [1, 1])):
            ports.append(servers.free_port())
            self.settings = {"metrics_addr": f"127.0.0.1:{ports[-1]}", "coordinator": coordinator}
            self.configure(definitions, f"{name}.json")
            self.launch(f"{name}.json", "--state-dir", f"{name}.state")
            self.until(lambda expected=expected: operations.responds(ports[-1], "/healthz") and shares() == expected)

    def assert_thawed_holder_reads_nothing(self, **keys):
        """An endless source and batches of one show any read that follows the thaw."""
        hosts = [
            self.add_host(name, route({"static": {"body": "x", "raw": True}}, file(f"{name}.out"), batch_size=1, **keys)) for name in "ab"
        ]
        holder = self.holder_among(hosts)
        [other] = [host for host in hosts if host is not holder]
        self.bridge("pause", "r", "--state-dir", f"{other.name}.state")
        with self.frozen(holder):
            self.until(lambda: other.is_in("paused"))
            written = (self.folder / f"{holder.name}.out").stat().st_size // 2
        self.until(lambda: holder.is_in("standby"))
        self.assertLessEqual(holder.status()["received"] - written, IN_FLIGHT)
        holder.process.terminate()
        self.assertEqual(holder.process.wait(bridge.PATIENCE), 0)
