"""From one queue, table or HTTP port to another: the rate with a backlog, and the latency of an open loop."""

import dataclasses
import functools
import time
from typing import IO

from brokers import BROKERS, Ports
from commands import EXACTLY_ONCE, Route
from measuring import OURS, PROGRAMS, Figures, Process, Rounds, Setting, running
from probing import TIMEOUT, UNSTORED, Queue, Queues, read_report, read_samples

LOW_RATE = 100
LATENCY_SECONDS = 1.5
# So long after its first message, a peer is stopped and rated by what it has moved. Large messages arrive in few, slow batches.
PEER_SECONDS, LARGE_PEER_SECONDS = 2, 5


def warm_up(source: Queue, size: int, receiver: IO[bytes], process: Process) -> None:
    with source.doing("send", 1000, size, 20, -1000):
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

    def rate(self, queues: Queues, count: int, size: int, program: str) -> Figures:
        """With a backlog, the time includes the program's start."""
        peer_seconds = LARGE_PEER_SECONDS if size > 200 else PEER_SECONDS
        limit = TIMEOUT if program == OURS else peer_seconds * self.setting.scale
        with queues.source(count, size) as source, queues.empty() as target:
            with target.doing("watch", count, size, int(limit * 1000)) as watch, running(self.command(program, source, target)) as process:
                if self.kind in UNSTORED:
                    warm_up(source, size, watch, process)
                    began = time.monotonic()
                    with source.doing("send", count, size, 0, 0):
                        last = read_samples(watch, process)[-1]
                else:
                    began = process.began
                    last = read_samples(watch, process)[-1]
            arrived = target.distinct(process, last.messages, size, count)
            if program == OURS and arrived < count:
                process.fail(f"{arrived} of {count} messages have arrived")
        return process.figures(arrived, last.time - began)

    def exactly_once(self, queues: Queues, count: int, size: int) -> Figures:
        """It ends with the drain, because the size of a topic includes uncommitted records."""
        with queues.source(count, size) as source, queues.empty() as target:
            with running(self.command(EXACTLY_ONCE, source, target)) as process:
                if not process.ends_within(TIMEOUT) or process.wait() != 0:
                    process.fail("the drain has failed")
                seconds = time.monotonic() - process.began
            if target.distinct(process, count, size, count) != count:
                process.fail("messages are repeated")
        return process.figures(count, seconds)

    def rates(self, size: int) -> Rounds:
        count = BROKERS[self.kind].messages
        if size > 200:
            count = max(100, min(count * 1000 // (size + 800), 100_000_000 // size))
        count = max(1, int(count * self.setting.scale))
        with self.queues() as queues:
            runs = {program: functools.partial(self.rate, queues, count, size, program) for program in PROGRAMS}
            if self.kind == "kafka" and size == 200:
                runs[OURS]()  # warms the JVM up
                if not self.has_tls and OURS not in self.setting.skipped:
                    runs[EXACTLY_ONCE] = functools.partial(self.exactly_once, queues, count, size)
            return self.setting.compare(runs)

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
