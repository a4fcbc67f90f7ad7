"""What a broker endpoint costs while it is idle or its route is blocked, and what it still notices then."""

import contextlib
import os
import pathlib
import re
import time

import bridge
import broker_faults
import servers
from proxy import Proxy
from routes import file, numbers, route


def wake_ups(running):
    """How often each endpoint's thread has waited."""
    counts = {}
    for thread in pathlib.Path(f"/proc/{running.process.pid}/task").iterdir():
        with contextlib.suppress(OSError):
            status = (thread / "status").read_text()
            if re.match(r"Name:\s*mqb-(in|out)put", status):
                counts[thread.name] = re.search(r"\nvoluntary_ctxt_switches:\s*(\d+)", status)[1]
    return counts


def sockets_to(port):
    """The local addresses of the established connections to a port."""
    rows = (line.split() for line in pathlib.Path("/proc/net/tcp").read_text().splitlines())
    return {row[1] for row in rows if row[2].endswith(f":{port:04X}") and row[3] == "01"}


class Sleeps:
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(cls.server_class.shared())

    def until_asleep(self, running):
        def sleeps_through_many_ticks():
            before = wake_ups(running)
            time.sleep(1.2)
            return before and wake_ups(running) == before

        self.until(sleeps_through_many_ticks)

    def test_idle_endpoints_sleep_and_wake_for_a_message_and_a_stop(self):
        reader = route(self.server.input(self.name), file("out"))
        running = self.host(r=reader, writer=route(self.append([]), self.server.output(self.name)))
        self.until_state(running)
        self.until_state(running, name="writer")
        self.until_asleep(running)
        self.append(["x"])
        self.until(self.lines)
        self.until_asleep(running)
        self.stop(running)
        self.assertEqual(self.lines(), ["x"])


class Heartbeats(Sleeps):
    def test_idle_endpoints_leave_a_silent_server(self):
        links = [self.enterContext(Proxy()) for _ in range(2)]
        for link in links:
            link.target = self.server.port
        reader = route(self.server.input(self.name, **self.behind(links[0])), file("out"))
        writer = route(self.append([]), self.server.output(self.name, **self.behind(links[1])))
        running = self.host(r=reader, writer=writer)
        self.until_state(running)
        self.until_state(running, name="writer")
        sockets = set()
        for link in links:
            self.until(lambda link=link: sockets_to(link.port))
            sockets |= sockets_to(link.port)
        for link in links:
            link.silence()
        self.until(lambda: not sockets & (sockets_to(links[0].port) | sockets_to(links[1].port)))

    def behind(self, link):
        return {"url": self.server.url(port=link.port)}


class Nats(Heartbeats, broker_faults.Case):
    server_class = servers.Nats

    def observed_input(self):
        link = self.enterContext(Proxy())
        traffic = bytearray()
        link.target, link.rewrite = self.server.port, lambda piece: traffic.extend(piece) or piece
        return self.server.input(self.name, **self.behind(link)), traffic

    def test_an_idle_pull_ends_within_half_of_the_shutdown_timeout(self):
        source, traffic = self.observed_input()
        self.resume(source, shutdown_timeout="6s")
        self.until(lambda: b'"expires":3000000000}' in traffic)

    def test_a_blocked_route_reads_ahead_within_its_share_and_larger_messages_pass(self):
        payloads = [number.ljust(100_000, "x") for number in numbers(40)] + ["y" * 900_000, "last"]
        self.send(payloads, self.server.output(self.name))
        source, traffic = self.observed_input()
        running = self.stall(source, 1, max_in_flight_bytes="512KiB")
        self.until(lambda: b"+WPI" in traffic)
        running.close()
        self.assertLessEqual(len(set(re.findall(rb"\n(\d+)xxx", bytes(traffic)))), 12)
        self.assertTrue(set(self.drain_again(self.server.input(self.name), max_in_flight_bytes="512KiB")[0]) == set(payloads))


class Mqtt(Heartbeats, broker_faults.Case):
    server_class = servers.Mosquitto

    def behind(self, link):
        return super().behind(link) | {"keep_alive": "5s"}


class Rabbit(Heartbeats, broker_faults.Case):
    server_class = servers.Rabbit

    def behind(self, link):
        return {"url": self.server.url(port=link.port) + "?heartbeat=3"}

    def setUp(self):
        super().setUp()
        self.prepare()

    def test_an_idle_route_holds_no_large_buffers(self):
        def memory_with(count):
            names = [f"r{number}" for number in range(count)]
            running = self.host(**dict.fromkeys(names, route(self.server.input(self.name), self.server.output(self.name + "out"))))
            for name in names:
                self.until_state(running, name=name)
            return self.memory_of(running)

        huge_pages = pathlib.Path("/sys/kernel/mm/transparent_hugepage/enabled")
        if os.environ.get("MQB_SANITIZED") or (huge_pages.exists() and "[always]" in huge_pages.read_text()):
            self.skipTest("sanitizers and huge pages hide the size of a route")
        self.assertLess(memory_with(11) - memory_with(1), 10 * 1500)


class Artemis(Heartbeats, broker_faults.Case):
    @classmethod
    def setUpClass(cls):
        import amqp1_servers  # needs a client library that only this plugin's tests install

        cls.server_class = amqp1_servers.Artemis
        super().setUpClass()

    def behind(self, link):
        return super().behind(link) | {"idle_timeout": "5s"}


class ZeroMq(Sleeps, broker_faults.Case):
    server_class = servers.ZeroMq


if __name__ == "__main__":
    bridge.main()
