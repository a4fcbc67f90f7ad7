"""Fills, watches and verifies queues through bench_probe."""

import contextlib
import dataclasses
import json
import pathlib
import subprocess
import sys
import uuid
from collections.abc import Iterator
from typing import IO, NamedTuple

from measuring import Figures, Process
from network import free_port

GENERATOR = pathlib.Path(__file__).resolve().parents[1] / "real_messages.py"
TIMEOUT = 120
UNSTORED = ("mqtt", "zeromq", "ipc", "http", "https", "http-crowd")  # these kinds have no backlog
REREADABLE = ("kafka", "nats", "redis", "postgres", "mongodb", "lines", "rows")


class Sample(NamedTuple):
    time: float  # on the monotonic clock
    messages: int


@dataclasses.dataclass
class Queue:
    programs: pathlib.Path
    kind: str
    port: int
    name: str

    def command(self, *arguments: object) -> list[str]:
        if arguments[0] in ("send", "receive", "watch") and not (pool := pathlib.Path(f"messages-{arguments[2]}")).exists():
            # In a child, because the programs that this process starts inherit its peak memory.
            subprocess.run([sys.executable, GENERATOR, "pool", str(arguments[2]), pool], check=True)
        return [str(word) for word in (self.programs / "bench_probe", self.kind, self.port, self.name, *arguments)]

    def do(self, *arguments: object) -> bytes:
        return subprocess.run(self.command(*arguments), check=True, timeout=TIMEOUT, stdout=subprocess.PIPE).stdout

    @contextlib.contextmanager
    def doing(self, action: str, *arguments: object) -> Iterator[IO[bytes]]:
        """The output of a probe that runs in the background, once it is ready."""
        with subprocess.Popen(self.command(action, *arguments), stdout=subprocess.PIPE) as probe:
            try:
                if not probe.stdout or (action != "send" and probe.stdout.readline() != b"ready\n"):
                    raise RuntimeError(f"bench_probe cannot {action}")
                yield probe.stdout
            finally:
                probe.kill()

    def distinct(self, process: Process, arrived: int, size: int, sent: int) -> int:
        """Verifies the messages that have arrived, and counts them without repeats. For unstored ones, the watch has done both."""
        if self.kind in UNSTORED:
            return arrived
        with self.doing("receive", arrived, size, sent) as output:
            return arrived - int(read_report(output, process)["repeated"])


@dataclasses.dataclass
class Queues:
    """A context manager that makes the queues of one row. A backlog that can be read again is filled once for each length."""

    programs: pathlib.Path
    kind: str
    port: int
    backlogs: dict[int, Queue] = dataclasses.field(default_factory=dict)  # by length

    def __enter__(self) -> "Queues":
        return self

    def __exit__(self, *_: object) -> None:
        for backlog in self.backlogs.values():
            backlog.do("remove")

    def create(self) -> Queue:
        name = str(free_port()) if self.kind.startswith(("http", "zeromq")) else f"q{uuid.uuid4().hex[:8]}"
        queue = Queue(self.programs, self.kind, self.port, name)
        queue.do("create")
        return queue

    @contextlib.contextmanager
    def empty(self) -> Iterator[Queue]:
        queue = self.create()
        try:
            yield queue
        finally:
            queue.do("remove")

    @contextlib.contextmanager
    def source(self, count: int, size: int) -> Iterator[Queue]:
        """It is empty if the kind has no backlog."""
        if self.kind in REREADABLE:
            if count not in self.backlogs:
                self.backlogs[count] = self.create()
                self.backlogs[count].do("send", count, size, 0, 0)
            self.backlogs[count].do("rewind")
            yield self.backlogs[count]
            return
        with self.empty() as queue:
            if self.kind not in UNSTORED:
                queue.do("send", count, size, 0, 0)
            yield queue


def last_line(output: IO[bytes], process: Process) -> bytes:
    line = output.read().strip().rpartition(b"\n")[2]
    if not line.startswith(b"{"):
        process.fail("its output could not be verified")
    return line


def read_report(output: IO[bytes], process: Process) -> Figures:
    report: Figures = json.loads(last_line(output, process))
    if report["missing"] or report["damaged"]:
        process.fail(str(report))
    return report


def read_samples(output: IO[bytes], process: Process) -> list[Sample]:
    report = json.loads(last_line(output, process))
    if report["damaged"]:
        process.fail(f"{report['damaged']} messages are damaged")
    if not report["samples"]:
        process.fail("no message has arrived")
    return [Sample(nanoseconds / 1e9, messages) for nanoseconds, messages in report["samples"]]
