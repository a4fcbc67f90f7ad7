"""Runs programs in turn and keeps the medians of what they took."""

import contextlib
import dataclasses
import json
import os
import pathlib
import re
import signal
import statistics
import sys
import time
from collections.abc import Callable, Iterator

OURS = "mqbridge"

Config = dict[str, object]
Figures = dict[str, float]


class RunError(Exception):
    """A program has not moved all messages intact."""


@dataclasses.dataclass
class Setting:
    programs: pathlib.Path  # the directory of mqbridge and bench_probe
    peers: pathlib.Path
    rounds: int
    skipped: list[str]  # programs

    def mqbridge(self, *arguments: str) -> list[str]:
        return [str(self.programs / "mqbridge"), *arguments]

    def mq_bridge(self, *arguments: str) -> list[str]:
        return [str(self.peers / "mq-bridge-app"), *arguments]

    def bento(self, config: Config) -> list[str]:
        pathlib.Path("bento.json").write_text(json.dumps({"http": {"enabled": False}, "logger": {"level": "WARN"}} | config))
        return [str(self.peers / "bento"), "-c", "bento.json"]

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

    def kill(self) -> None:
        if not self.has_ended:
            for child in pathlib.Path(f"/proc/{self.pid}/task/{self.pid}/children").read_text().split():
                os.kill(int(child), signal.SIGKILL)
            self.wait()

    def fail(self, problem: str) -> None:
        raise RunError(f"{' '.join(self.command)}: {problem}\n{pathlib.Path('log').read_text()[-1500:]}")

    def figures(self, messages: int, seconds: float) -> Figures:
        return {"per_second": messages / seconds, "per_cpu_second": messages / self.cpu_seconds, "peak_mib": self.peak_mib}


@contextlib.contextmanager
def running(command: list[str]) -> Iterator[Process]:
    process = Process(command)
    try:
        yield process
    finally:
        process.kill()
