"""A route from one source to one output, the faults that it must survive, and the count of what arrived."""

import collections
import contextlib
import itertools
import json
import os
import random
import signal
import subprocess
import sys
import threading
import time
import types

import bridge
import promise
import verdict
from cell import SEED, Cell
from commit_link import CommitLink, Trap
from endpoint import FIRST_PASSWORD
from link import Link
from routes import WITHOUT_DELETES, is_capture


class Side:
    """What an adapter knows as its cell. Each end has its own server, link and secrets, and shares the rest with the pair."""

    fault = types.SimpleNamespace(name="", method=None)
    save_secrets = Cell.save_secrets
    write = bridge.Case.write

    def __init__(self, case, side, kind, link):
        self.pair = None
        self.side = side
        self.kind = kind
        self.link = case.enterClassContext(link)
        self.secrets = {"password": FIRST_PASSWORD}
        self.server = None
        modules = [sys.modules[base.__module__] for base in kind.__mro__]
        if adapter := next((module for module in modules if hasattr(module, "serve")), None):
            self.server = case.enterClassContext(adapter.serve(link))
            link.target = link.target or self.server.port

    def __getattr__(self, name):
        return getattr(self.pair, name)

    def create_endpoint(self, pair):
        self.pair = pair
        self.folder = pair.folder / self.side
        self.folder.mkdir()
        self.link.reset()
        self.save_secrets()
        endpoint = self.kind(self)
        endpoint.create()
        return endpoint


class Harness(bridge.Case):
    """The steps of a test. Messages are numbered from 0, and `host` is the host that was started last."""

    source_kind = output_kind = None
    options = {}  # of the route
    is_exactly_once = True
    batch_size = 50

    @classmethod
    def setUpClass(cls):
        cls.sides = [Side(cls, "input", cls.source_kind, Link()), Side(cls, "output", cls.output_kind, CommitLink())]

    def prepare(self):
        self.random = random.Random(SEED)
        self.written = 0
        self.hosts = []
        self.host_name = "first"  # also its directory, which has its state
        self.source, self.sink = (side.create_endpoint(self) for side in self.sides)

    # The hosts

    def route(self):
        route = {"input": self.source.input(), "output": self.sink.output(), "batch_size": self.batch_size, "reconnect_interval": "300ms"}
        if is_capture(route["input"]):
            route["steps"] = [WITHOUT_DELETES]  # the outputs have no key
        return route | {"require": ["exactly_once"] if self.is_exactly_once else []} | self.options

    def route_file(self):
        return promise.route_file({"r": self.route()})

    def launch(self, *arguments):
        folder = self.folder / self.host_name
        folder.mkdir(exist_ok=True)
        (folder / "routes.json").write_text(self.route_file())
        self.host = bridge.Running(folder, ["run", "routes.json", *arguments])
        self.addCleanup(self.host.close)
        self.hosts.append(self.host)

    def run_route(self):
        self.launch()
        self.wait("the start", lambda: self.status().get("state") == "running")

    def restart(self):
        self.host.process.kill()
        self.assertEqual(self.host.end(), -signal.SIGKILL, self.report())
        self.run_route()

    def running_hosts(self):
        return [host for host in self.hosts if not host.process.stderr.closed]

    def stop(self):
        for host in self.running_hosts():
            host.process.terminate()
            code = host.end()
            ledger = host.ledgers()["r"]
            self.assert_exact(ledger)
            self.assertEqual(code, 1 if ledger["returned"] and code else 0, self.report())

    def drain(self):
        self.launch("--drain")
        self.assertEqual(self.host.end(), bridge.drain_code(self.host.text), self.report())

    def command(self, *words, host=None):
        folder = (host or self.host).summary_file.parent
        arguments = [bridge.BINARY, *words]
        return subprocess.run(arguments, cwd=folder, env=bridge.environment(), capture_output=True, timeout=bridge.PATIENCE, check=False)

    def status(self, host=None):
        result = self.command("status", "--json", host=host)
        return json.loads(result.stdout)["routes"].get("r", {}) if result.returncode == 0 else {}

    def dead_letters(self, host=None):
        return json.loads(self.command("dlq", "list", "--json", host=host).stdout)

    def wait(self, event, condition):
        started = time.monotonic()
        while not condition():
            for host in self.running_hosts():
                with contextlib.suppress(AssertionError):  # it has ended
                    host.wait_a_moment()
                if host.process.poll() not in (None, -signal.SIGKILL):
                    self.fail(f"a host ended with {host.end()} before {event}\n{self.report()}")
            waited = time.monotonic() - started
            if waited > bridge.PATIENCE:
                self.fail(f"waited in vain for {event}\n{self.report()}")
            time.sleep(min(0.02 + waited / 5, 1))

    def report(self):
        logs = [f"--- {host.summary_file.parent.name} host\n{host.text[-2000:]}" for host in self.hosts[-3:]]
        return "\n".join([f"MQB_SEED={SEED}, {self.written} written, {self.sink.distinct()} arrived", *logs])

    # The messages

    def send(self, count):
        first = self.written
        self.written += count
        self.source.write([verdict.payload_of(number) for number in range(first, self.written)])

    def settle(self):
        self.wait("the missing messages", lambda: self.sink.distinct() >= self.written)

    def transfer(self, count):
        self.send(count)
        self.settle()

    def finish(self):
        """Ends the hosts, checks that nothing is missing, and returns the messages that arrived more than once."""
        self.settle()
        self.wait("the acknowledgements", lambda: all(self.status(host).get("in_flight") == 0 for host in self.running_hosts()))
        self.stop()
        if self.source.can_drain:
            self.drain()  # delivers what the source would redeliver later
        for host in (self.hosts[0], self.host):
            self.assertEqual(self.dead_letters(host), [], self.report())
        counts = collections.Counter(map(verdict.number_of, self.sink.read()))
        self.assertEqual(verdict.ranges(sorted(counts)), verdict.ranges(range(self.written)), self.report())
        print(f"{self.written} written, 0 missing, {counts.total() - self.written} repeated", file=sys.stderr)
        return sorted(number for number, count in counts.items() if count > 1)

    # The faults. Each sends `count` messages.

    def interrupt(self, count, moment, action):
        if self.sink.protocol is None:
            self.interrupt_without_link(count, moment, action)
            return
        trap = Trap(self.sink.protocol, moment, action)
        self.sink.link.trap = trap
        self.send(count)
        self.wait(f"a {moment}", lambda: trap.has_fired)
        self.sink.link.trap = None

    def interrupt_without_link(self, count, moment, action):
        """A lock delays the write until the source's link withholds the acknowledgements."""
        with contextlib.ExitStack() as stall:
            before = self.sink.distinct()
            with self.sink.full():
                self.send(count)
                self.wait("a write", lambda: self.status().get("in_flight"))
                if moment == "write":
                    action()
                    return
                stall.enter_context(self.source.link.stalled())
            self.wait("a commit", lambda: self.sink.distinct() > before or self.status().get("in_flight") == 0)
            action()
            self.source.link.cut()

    def kill_after_commit(self, count):
        self.interrupt(count, "commit", self.host.process.kill)
        self.restart()

    def kill_during_write(self, count):
        self.interrupt(count, "write", self.host.process.kill)
        self.restart()

    def kill_at_random(self, count):
        timer = threading.Timer(self.random.uniform(0, 0.05), self.host.process.kill)
        self.interrupt(count, "write", timer.start)
        timer.join()
        self.restart()

    def lose_commit_response(self, count):
        self.interrupt(count, "commit", self.sink.link.cut)

    def freeze(self, count):
        """A host is frozen in the middle of a write. It continues after a second host has delivered its messages, and then both run."""
        frozen = self.host.process
        self.interrupt(count, "write", self.suspend)
        self.host_name = "second"
        self.hand_over()
        self.launch()
        self.settle()
        frozen.send_signal(signal.SIGCONT)

    def suspend(self):
        self.host.process.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, self.host.process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)

    def hand_over(self):
        """Makes the source give up the frozen host, as it would after missed heartbeats."""
        if callable(self.source.cut):
            self.source.cut()


class Pair(Harness):
    messages = 2000
    kills = 3
    lost_responses = 2
    freezes = True

    def faults(self):
        kills = itertools.cycle([self.kill_after_commit, self.kill_during_write, self.kill_at_random])
        faults = list(itertools.islice(kills, self.kills))
        if self.sink.protocol:
            faults += [self.lose_commit_response] * self.lost_responses
        self.random.shuffle(faults)
        return [*faults, self.freeze] if self.freezes else faults

    def run_faults(self):
        self.prepare()
        faults = self.faults()
        share = self.messages // (len(faults) + 2)
        self.run_route()
        self.transfer(share)
        for fault in faults:
            fault(share)
            self.settle()
        self.send(self.messages - self.written)
        return self.finish()

    def test_each_message_arrives_once(self):
        repeated = self.run_faults()
        self.assertEqual(verdict.ranges(repeated), "", self.report())

    def test_control_without_the_requirement_has_duplicates(self):
        self.is_exactly_once = False
        self.assertTrue(self.run_faults(), "these faults cause no duplicate, so the pair proves nothing")


class LongRun(Pair):
    messages = 100_000
    kills = 20
    lost_responses = 5
    batch_size = 500
