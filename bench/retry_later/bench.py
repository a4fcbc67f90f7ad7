"""What messages with a long backoff cost a route: the rate of its other keys, its memory, and the delay of due messages.

usage: bench.py MQBRIDGE [--sources file kafka amqp nats mqtt] [--messages N] [--waiting N] [--in-order]

It starts the brokers. The output is a child process that logs each attempt, and fails the messages that ask for it.
"""

import argparse
import contextlib
import importlib
import json
import pathlib
import random
import re
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterable, Iterator
from typing import Any

TESTS = pathlib.Path(__file__).resolve().parents[2] / "tests"
sys.path += [str(TESTS / "support"), str(TESTS / "guarantees")]
flaky_child = importlib.import_module("flaky_child")
servers = importlib.import_module("servers")

BROKERS = {"kafka": servers.Kafka, "amqp": servers.Rabbit, "nats": servers.Nats, "mqtt": servers.Mosquitto}
PAIRS = 5
PATIENCE = 1800  # seconds
Config = dict[str, Any]


class Trial:
    """One state directory and one log of attempts."""

    def __init__(self, program: pathlib.Path, parent: pathlib.Path) -> None:
        self.program = program
        self.folder = pathlib.Path(tempfile.mkdtemp(dir=parent))
        self.file = {"file": {"path": str(self.folder / "in.jsonl")}}
        self.log = self.folder / "attempts"
        self.log.touch()
        self.offset = self.successes = 0

    def append(self, messages: Iterable[Config]) -> None:
        with (self.folder / "in.jsonl").open("a") as lines:
            lines.writelines(json.dumps(message) + "\n" for message in messages)

    def save(self, route: Config) -> list[str]:
        (self.folder / "routes.json").write_text(json.dumps({"permanent_state_dir": True, "routes": {"r": route}}).replace("$", "$$"))
        return [str(self.program), "run", str(self.folder / "routes.json"), "--state-dir", str(self.folder / "state")]

    def drain(self, source: Config, target: Config) -> None:
        subprocess.run([*self.save({"input": source, "output": target}), "--drain"], check=True, capture_output=True)

    @contextlib.contextmanager
    def host(self, source: Config, backoff: int, is_in_order: bool) -> Iterator[int]:
        """Yields the process id."""
        retry = {"max_attempts": 5, "initial_interval": f"{backoff}s", "max_interval": f"{backoff}s", "jitter": 0}
        route = {"input": source, "order_by": "${payload:k}", "steps": [{"retry": retry}]}
        command = self.save(route | {"output": flaky_child.output(self.log, "failures", is_in_order)})
        with subprocess.Popen(command, stderr=subprocess.DEVNULL) as process:
            try:
                yield process.pid
            finally:
                process.terminate()

    def status(self) -> Config:
        done = subprocess.run([self.program, "status", "--json", "--state-dir", self.folder / "state"], capture_output=True, check=False)
        return json.loads(done.stdout)["routes"].get("r", {}) if done.returncode == 0 else {}

    def delivered(self) -> int:
        with self.log.open("rb") as log:
            log.seek(self.offset)
            lines = log.read().rpartition(b"\n")[0]
        self.offset += len(lines)
        self.successes += lines.count(b" ok ")
        return self.successes

    def attempts(self) -> list[Any]:
        return list(flaky_child.parse(self.log.read_bytes()))


def wait(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < deadline, "the route does not finish"
        time.sleep(0.25)


def rate(trial: Trial, server: Any, count: int, failing: set[int], is_in_order: bool) -> float:
    """The pace at which the route passes through the source, from its first attempt to the last delivery of a key that never waits."""
    keys = count // 10
    trial.append({"n": number, "k": number % keys, "failures": 2 * (number in failing)} for number in range(count))
    source = trial.file
    if server:
        name = "q" + trial.folder.name.replace("_", "-")
        source = server.input(name)
        if server.type == "mqtt":  # creates the session
            trial.drain(source, {"null": {}})
        trial.drain(trial.file, server.output(name, **({"key": "k"} if server.type == "kafka" else {})))
    waiting_keys = {number % keys for number in failing}
    others = {number for number in range(count) if number % keys not in waiting_keys}
    first_failing = {number % keys: number for number in sorted(failing, reverse=True)}
    flowing = sum(number < first_failing.get(number % keys, count) for number in range(count))
    with trial.host(source, backoff=20, is_in_order=is_in_order):
        wait(lambda: trial.delivered() >= flowing and others <= {one.number for one in trial.attempts() if one.has_succeeded})
    attempts = trial.attempts()
    return float(count / (max(one.at for one in attempts if one.number in others) - attempts[0].at))


def measure_rate(new_trial: Callable[[], Trial], source: str, count: int, is_in_order: bool) -> None:
    failing = set(random.Random(1).sample(range(count), count // 100))
    rates: dict[bool, list[float]] = {False: [], True: []}
    with BROKERS[source]() if source in BROKERS else contextlib.nullcontext() as server:
        for pair in range(PAIRS):
            for fails in (pair % 2 == 0, pair % 2 != 0):
                rates[fails].append(rate(new_trial(), server, count, failing if fails else set(), is_in_order))
    ratios = [slow / fast for fast, slow in zip(rates[False], rates[True], strict=True)]
    print(
        f"{source}: {statistics.median(rates[False]):.0f} /s without failures; if 1% fail, other keys keep "
        f"{statistics.median(ratios):.0%} of their rate ({min(ratios):.0%} to {max(ratios):.0%})",
        flush=True,
    )


def peak_mib(pid: int) -> float:
    return int(re.findall(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{pid}/status").read_text())[0]) / 1024


def memory_after(trial: Trial, count: int, failures: int) -> float:
    """The peak of a host through which `count` messages of different keys have passed, or in whose store they wait."""
    trial.append({"n": number, "k": number, "failures": failures} for number in range(count))
    with trial.host(trial.file, backoff=36_000, is_in_order=False) as pid:
        wait(lambda: (trial.status().get("waiting") or {}).get("count") == count if failures else trial.delivered() == count)
        return peak_mib(pid)


def measure_store(new_trial: Callable[[], Trial], count: int) -> None:
    backoff, due = 6, 1000
    baseline = memory_after(new_trial(), count, failures=0)
    trial = new_trial()
    print(f"{count} waiting messages add {memory_after(trial, count, failures=1) - baseline:.0f} MiB to {baseline:.0f} MiB", flush=True)
    trial.log.write_text("")
    with trial.host(trial.file, backoff, is_in_order=False) as pid:
        for first in range(count, count + due, due // 10):
            trial.append({"n": number, "k": number, "failures": 1} for number in range(first, first + due // 10))
            time.sleep(0.37)  # so that they are due at different points between two polls
        wait(lambda: trial.delivered() == due)
        print(f"after a restart, they add {peak_mib(pid) - baseline:.0f} MiB")
    failed_at = {one.number: one.at for one in trial.attempts() if not one.has_succeeded}
    delays = [one.at - failed_at[one.number] - backoff for one in trial.attempts() if one.has_succeeded]
    print(f"beside them, {due} messages start {min(delays):.2f} to {max(delays):.2f} s after they are due")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=pathlib.Path)
    parser.add_argument("--sources", nargs="*", choices=["file", *BROKERS], default=["file", *BROKERS])
    parser.add_argument("--messages", type=int, default=100_000)
    parser.add_argument("--waiting", type=int, default=1_000_000)
    parser.add_argument("--in-order", action="store_true", help="the output stops at each failure, and leaves the rest of its batch")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch:

        def new_trial() -> Trial:
            return Trial(options.program.resolve(), pathlib.Path(scratch))

        for source in options.sources:
            measure_rate(new_trial, source, options.messages, options.in_order)
        if options.waiting:
            measure_store(new_trial, options.waiting)


if __name__ == "__main__":
    main()
