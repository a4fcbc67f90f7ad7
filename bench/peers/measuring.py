"""Runs programs in turn and keeps the medians of what they took."""

import collections
import contextlib
import dataclasses
import json
import os
import pathlib
import re
import select
import signal
import statistics
import sys
import time
from collections.abc import Callable, Iterator, Mapping

OURS = "mqbridge"
EARLIER = "mqbridge, earlier build"
BARE = "bare client"
PEERS = ["mq-bridge", "Bento"]
PROGRAMS = [OURS, *PEERS]
COST_PROGRAMS = [OURS, EARLIER, BARE, *PEERS]  # of the table in docs/details/performance.md

Config = dict[str, object]
Figures = dict[str, float]
Rounds = dict[str, list[Figures]]  # by program; empty for one that has failed


class RunError(Exception):
    """A program has not moved all messages intact."""


def medians(rounds: list[Figures]) -> Figures:
    return {key: statistics.median(one[key] for one in rounds) for key in rounds[0]} if rounds else {}


def is_outrun(name: str, results: Rounds) -> bool:
    """Whether a peer has under half the rate of the other peer, or under a tenth of any program's."""
    rates = {program: medians(rounds).get("per_second", 0) for program, rounds in results.items()}
    return name in PEERS and any(rates[name] * (2 if other in PEERS else 10) < rate for other, rate in rates.items())


def is_clearly_costlier(name: str, results: Rounds) -> bool:
    """Whether a peer is no faster than the other peer, and takes at least 1.3 times its CPU time."""
    if name not in PEERS:
        return False
    own = medians(results[name])
    others = [medians(results[peer]) for peer in PEERS if results.get(peer)]
    return any(1.3 * own["per_cpu_second"] <= other["per_cpu_second"] and own["per_second"] <= other["per_second"] for other in others)


@dataclasses.dataclass
class Setting:
    programs: pathlib.Path  # the directory of mqbridge and bench_probe
    peers: pathlib.Path
    rounds: int
    skipped: list[str]  # programs
    scale: float = 1  # of times and backlogs
    earlier: pathlib.Path | None = None  # the directory of an earlier build of mqbridge

    def scaled(self, count: float) -> int:
        return max(1, round(count * self.scale))

    def mqbridge(self, *arguments: str, build: str = OURS) -> list[str]:
        if build == EARLIER and self.earlier:  # it may be unable to open the state of a later version
            return ["env", f"MQB_STATE_DIR={pathlib.Path.cwd()}/earlier-state", str(self.earlier / "mqbridge"), *arguments]
        return [str(self.programs / "mqbridge"), *arguments]

    def mq_bridge(self, *arguments: str) -> list[str]:
        return [str(self.peers / "mq-bridge-app"), *arguments]

    def bento(self, config: Config) -> list[str]:
        pathlib.Path("bento.json").write_text(json.dumps({"http": {"enabled": False}, "logger": {"level": "WARN"}} | config))
        return [str(self.peers / "bento"), "-c", "bento.json"]

    def compare_costs(self, runs: Mapping[str, Callable[[], Figures]]) -> Rounds:
        """For a row of docs/details/performance.md. `runs` has those of COST_PROGRAMS that can do the work."""
        return self.compare({name: run for name, run in runs.items() if name != EARLIER or self.earlier}, is_clearly_costlier)

    def compare(self, runs: Mapping[str, Callable[[], Figures]], is_beaten: Callable[[str, Rounds], bool] = is_outrun) -> Rounds:
        """Every second round runs in reverse order. A program leaves when it fails or is beaten."""
        results: Rounds = {name: [] for name in runs if name not in self.skipped}
        order = list(results)
        for _ in range(self.rounds):
            for name in order:
                try:
                    results[name].append(runs[name]())
                except RunError as error:
                    print(error, file=sys.stderr)
                    results[name] = []
            order = [name for name in reversed(order) if results[name] and not is_beaten(name, results)]
        return results

    def interleave(self, runs: dict[str, Callable[[], Figures]], rounds: int | None = None) -> dict[str, Figures]:
        """The median of each figure of each program. Every second round runs in reverse order. A peer that fails has no figures."""
        results: dict[str, list[Figures]] = {name: [] for name in runs if name not in self.skipped}
        failed: dict[str, Figures] = {}
        for number in range(rounds or self.rounds):
            for name in list(results)[:: -1 if number % 2 else 1]:
                try:
                    results[name].append(runs[name]())
                except RunError as error:
                    if name.startswith(OURS):
                        raise
                    print(error, file=sys.stderr)
                    failed[name] = {}
                    del results[name]
        return failed | {name: {key: statistics.median(one[key] for one in every) for key in every[0]} for name, every in results.items()}


class Process:
    """A program that is being measured."""

    def __init__(self, command: list[str]) -> None:
        self.command, self.began, self.cpu_seconds, self.peak_mib, self.has_ended = command, time.monotonic(), 0.0, 0.0, False
        # GNU time reports the peak of the program alone; a child of this process would inherit that of Python.
        wrapped = ["/usr/bin/time", "-f", "%M", "-o", "peak", *command]
        with open("log", "w") as log:
            self.pid = os.posix_spawn(
                wrapped[0], wrapped, os.environ, file_actions=[(os.POSIX_SPAWN_DUP2, log.fileno(), n) for n in (1, 2)]
            )

    def wait(self) -> int:
        _, status, usage = os.wait4(self.pid, 0)
        self.has_ended, self.cpu_seconds = True, usage.ru_utime + usage.ru_stime
        self.peak_mib = int(re.findall(r"\d+", pathlib.Path("peak").read_text())[-1]) / 1024
        return status

    def ends_within(self, seconds: float) -> bool:
        end = os.pidfd_open(self.pid)
        try:
            return bool(select.select([end], [], [], seconds)[0])
        finally:
            os.close(end)

    def children(self) -> list[str]:
        return pathlib.Path(f"/proc/{self.pid}/task/{self.pid}/children").read_text().split()

    def context_switches(self) -> collections.Counter[str]:
        """Voluntary and involuntary ones, for each living thread."""
        counts: collections.Counter[str] = collections.Counter()
        for child in self.children():
            for thread in pathlib.Path(f"/proc/{child}/task").iterdir():
                with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                    counts[thread.name] = sum(map(int, re.findall(r"ctxt_switches:\s*(\d+)", (thread / "status").read_text())))
        return counts

    def kill(self) -> None:
        if not self.has_ended:
            for child in self.children():
                with contextlib.suppress(ProcessLookupError):
                    os.kill(int(child), signal.SIGKILL)
            self.wait()

    def fail(self, problem: str) -> None:
        raise RunError(f"{' '.join(self.command)}: {problem}\n{pathlib.Path('log').read_text()[-1500:]}")

    def figures(self, messages: int, seconds: float) -> Figures:
        rates = {"per_second": messages / seconds, "per_cpu_second": messages / self.cpu_seconds}
        return rates | {"peak_mib": self.peak_mib, "messages": messages}


@contextlib.contextmanager
def running(command: list[str]) -> Iterator[Process]:
    process = Process(command)
    try:
        yield process
    finally:
        process.kill()
