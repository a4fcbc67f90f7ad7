"""From one queue, table or HTTP port to another: the rate with a backlog, and the latency of an open loop."""

import dataclasses
import functools
import time
from typing import IO

from brokers import BROKERS, PAYLOADS, Ports
from commands import EXACTLY_ONCE, Route
from measuring import BARE, COST_PROGRAMS, OURS, PROGRAMS, Figures, Process, Rounds, Setting, running
from probing import TIMEOUT, UNSTORED, Queue, Queues, read_report, read_samples

LOW_RATE, BUSY_RATE = 100, 5000
LATENCY_SECONDS = 1.5
WARM_UP_MESSAGES = 1000  # at most
BARE_WINDOW_BYTES = 16 << 20


def warm_up(source: Queue, size: int, receiver: IO[bytes], process: Process) -> None:
    with source.doing("send", WARM_UP_MESSAGES, size, 20, -WARM_UP_MESSAGES):
        if receiver.readline() != b"first\n":
            process.fail("no message has arrived")


@dataclasses.dataclass
class Bench:
    setting: Setting
    kind: str
    ports: Ports
    has_tls: bool = False

    def queues(self) -> Queues:
        return Queues(self.setting.programs, "https" if self.has_tls and self.kind == "http" else self.kind, self.ports.plain)

    def command(self, program: str, source: Queue, target: Queue, is_loaded: bool = True) -> list[str]:
        port = self.ports.tls if self.has_tls else self.ports.plain
        return Route(self.kind, port, source, target, is_loaded, self.has_tls).command(self.setting, program)

    def bare_command(self, source: Queue, target: Queue, count: int, size: int) -> list[str]:
        if not BROKERS[self.kind].bare_window:
            return [str(self.setting.programs / "bench_relay"), self.kind, str(self.ports.plain), source.name, target.name]
        window = min(BROKERS[self.kind].bare_window, BARE_WINDOW_BYTES // size)
        most = count + WARM_UP_MESSAGES if self.kind in UNSTORED else count
        return [
            str(word) for word in (self.setting.programs / "floor_hop", self.kind, self.ports.plain, source.name, target.name, most, window)
        ]

    def rate(self, queues: Queues, payload: str, program: str) -> Figures:
        """The program runs until its last message has arrived. With a backlog, the time includes its start."""
        count, size = self.setting.scaled(BROKERS[self.kind].backlog(program, payload)), PAYLOADS[payload]
        with queues.source(count, size) as source, queues.empty() as target:
            command = self.bare_command(source, target, count, size) if program == BARE else self.command(program, source, target)
            with target.doing("watch", count, size, TIMEOUT * 1000) as watch, running(command) as process:
                if self.kind in UNSTORED:
                    warm_up(source, size, watch, process)
                    began = time.monotonic()
                    with source.doing("send", count, size, 0, 0):
                        last = read_samples(watch, process)[-1]
                else:
                    began = process.began
                    last = read_samples(watch, process)[-1]
            arrived = target.distinct(process, last.messages, size, count)
            if arrived < count:
                process.fail(f"{arrived} of {count} messages have arrived")
        return process.figures(arrived, last.time - began)

    def transactional_rate(self, queues: Queues, count: int, size: int) -> Figures:
        """It ends with the drain, because the size of a topic includes uncommitted records."""
        with queues.source(count, size) as source, queues.empty() as target:
            with running(self.command(EXACTLY_ONCE, source, target)) as process:
                if not process.ends_within(TIMEOUT) or process.wait() != 0:
                    process.fail("the drain has failed")
                seconds = time.monotonic() - process.began
            if target.distinct(process, count, size, count) != count:
                process.fail("messages are repeated")
        return process.figures(count, seconds)

    def warm_server(self, queues: Queues, payload: str) -> None:
        if self.kind == "kafka":  # its JVM compiles while it runs
            self.rate(queues, payload, OURS)

    def costs(self, payload: str) -> Rounds:
        with self.queues() as queues:
            self.warm_server(queues, payload)
            return self.setting.compare_costs({name: functools.partial(self.rate, queues, payload, name) for name in COST_PROGRAMS})

    def rates(self, payload: str) -> Rounds:
        with self.queues() as queues:
            self.warm_server(queues, payload)
            return self.setting.compare({name: functools.partial(self.rate, queues, payload, name) for name in PROGRAMS})

    def exactly_once(self, payload: str) -> Rounds:
        count = self.setting.scaled(BROKERS[self.kind].backlog(OURS, payload))
        with self.queues() as queues:
            self.warm_server(queues, payload)
            return self.setting.compare({OURS: functools.partial(self.transactional_rate, queues, count, PAYLOADS[payload])})

    def latency(self, rate: int, program: str) -> Figures:
        count = int(rate * LATENCY_SECONDS * self.setting.scale)
        with (
            self.queues().empty() as source,
            self.queues().empty() as target,
            target.doing("receive", count, 200) as receiver,
            running(self.command(program, source, target, is_loaded=rate > LOW_RATE)) as process,
        ):
            warm_up(source, 200, receiver, process)
            earlier_switches = process.context_switches()
            with source.doing("send", count, 200, rate, 0):
                report = read_report(receiver, process)
            switches = (process.context_switches() - earlier_switches).total()
        return {"p50_ms": report["p50_ns"] / 1e6, "p99_ms": report["p99_ns"] / 1e6, "switches": switches / count}

    def latencies(self, rate: int) -> Rounds:
        programs = [name for name in PROGRAMS if (name, self.kind) != ("Bento", "postgres")]  # it reads a table only once
        return self.setting.compare({program: functools.partial(self.latency, rate, program) for program in programs})
