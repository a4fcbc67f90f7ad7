"""One direction at a time, between a local file and a server that is a round trip away: the steady rate of 200-byte messages."""

import contextlib
import dataclasses
import functools
import itertools

from brokers import BROKERS, Ports
from commands import Route
from measuring import PROGRAMS, Figures, Process, Rounds, Setting, running
from network import delayed, listens_soon
from probing import UNSTORED, Queue, Queues, Sample, read_samples

SIZE = 200
NEAR_SECONDS, FAR_SECONDS = 0.75, 1.5  # from the first message; windows take several round trips to grow


def steady_rate(samples: list[Sample]) -> float:
    """Leaves out the first third of the time. Messages arrive in bursts, so it measures from one arrival to another, unless they cease."""
    first, last = samples[0], samples[-1]
    arrivals = [first, *(later for earlier, later in itertools.pairwise(samples) if later.messages > earlier.messages)]
    warm = first.time + (last.time - first.time) / 3
    start = max(one for one in arrivals if one.time <= warm)
    longest_gap = max((later.time - earlier.time for earlier, later in itertools.pairwise(arrivals)), default=0)
    end = arrivals[-1] if last.time - arrivals[-1].time <= longest_gap else last
    return (end.messages - start.messages) / (end.time - start.time) if end != start else 0


@dataclasses.dataclass
class Bench:
    setting: Setting
    kind: str
    ports: Ports
    is_reading: bool
    round_trip_ms: int

    @property
    def count(self) -> int:
        return int(BROKERS[self.kind].one_way_messages * self.setting.scale)

    def distant_listener(self, stack: contextlib.ExitStack, queue: Queue) -> Queue:
        port = stack.enter_context(delayed(self.setting.programs, int(queue.name), self.round_trip_ms))
        return dataclasses.replace(queue, name=str(port))

    def route(self, stack: contextlib.ExitStack, source: Queue, target: Queue) -> Route:
        port = self.ports.plain
        if self.kind == "http":
            target = target if self.is_reading else self.distant_listener(stack, target)
        elif self.round_trip_ms:
            port = stack.enter_context(delayed(self.setting.programs, self.ports.behind_proxy, self.round_trip_ms, self.ports.proxy))
        return Route(self.kind, port, source, target)

    def start_sender(self, stack: contextlib.ExitStack, source: Queue, process: Process) -> None:
        if self.kind == "http":
            if not listens_soon(int(source.name)):
                process.fail("it does not listen")
            source = self.distant_listener(stack, source)
        stack.enter_context(source.doing("send", self.count, SIZE, 0, 0))

    def rate(self, sources: Queues, targets: Queues, program: str) -> Figures:
        seconds = (FAR_SECONDS if self.round_trip_ms else NEAR_SECONDS) * self.setting.scale
        with sources.source(self.count, SIZE) as source, targets.empty() as target:
            with contextlib.ExitStack() as stack:
                command = self.route(stack, source, target).command(self.setting, program)
                watch = stack.enter_context(target.doing("watch", self.count, SIZE, int(seconds * 1000)))
                process = stack.enter_context(running(command))
                if source.kind in UNSTORED:
                    self.start_sender(stack, source, process)
                samples = read_samples(watch, process)
            last = samples[-1]
            distinct = target.distinct(process, last.messages, SIZE, self.count)
        figures = process.figures(distinct, last.time - process.began)
        # A program that delivers everything in one early burst has no steady rate.
        return figures | {"per_second": steady_rate(samples) * distinct / last.messages or figures["per_second"]}

    def rates(self) -> Rounds:
        programs = [name for name in PROGRAMS if (name, self.kind) != ("mq-bridge", "amqp1")]  # it has no AMQP 1.0
        with (
            Queues(self.setting.programs, "http-crowd" if self.kind == "http" else self.kind, self.ports.plain) as queues,
            Queues(self.setting.programs, "rows" if self.kind == "postgres" else "lines", 0) as files,
        ):
            sources, targets = (queues, files) if self.is_reading else (files, queues)
            return self.setting.compare({program: functools.partial(self.rate, sources, targets, program) for program in programs})
