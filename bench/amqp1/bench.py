"""Durable 200-byte messages over AMQP 1.0, beside Bento in the same run: from a file to a queue, to a second queue, and back to a file.

usage: bench.py MQBRIDGE [artemis] [rabbitmq]
MQB_BENCH_PEERS names a directory with the program bento. MQB_BENCH_MESSAGES and MQB_BENCH_ROUNDS set the size.
The servers come from install-artemis.sh and install-rabbitmq.sh in tests/support.

A program's output is measured only on a server where its messages survive a kill of that server. Bento 1.20 cannot mark a message as
durable, so that leaves RabbitMQ's quorum queues, which store every message. The clock starts at the first message that arrives.
"""

import contextlib
import dataclasses
import functools
import importlib
import json
import os
import pathlib
import statistics
import sys
import tempfile
import time
import uuid
from collections.abc import Callable, Iterator

ROOT = pathlib.Path(__file__).resolve().parents[2]
os.environ.update(MQB_ARTEMIS_HEAP="1g")
sys.path += [str(ROOT / "tests/support"), str(ROOT / "bench"), str(ROOT / "bench/peers")]
amqp1_servers = importlib.import_module("amqp1_servers")
measuring = importlib.import_module("measuring")
real_messages = importlib.import_module("real_messages")

MESSAGES = int(os.environ.get("MQB_BENCH_MESSAGES", "50000"))
ROUNDS = int(os.environ.get("MQB_BENCH_ROUNDS", "3"))
LINE_SIZE = 201
BENTO_WINDOW = 1000  # messages in flight, as with the default max_in_flight of mqbridge
OURS, BENTO = "mqbridge", "Bento"
WORKS = ("File to queue", "Queue to queue", "Queue to file")
SOURCE, TARGET = pathlib.Path("in"), pathlib.Path("out")

Figures = dict[str, float]


class Artemis:
    title, installation = "Artemis", "artemis"
    poll_seconds = 0.1  # each count opens a connection

    def __init__(self) -> None:
        self.server = amqp1_servers.Artemis()

    def create(self, queue: str) -> None:
        self.server.create_queue(queue, queue, "ANYCAST")

    @contextlib.contextmanager
    def counter(self) -> Iterator[Callable[[str], int]]:
        yield lambda queue: self.server.manage(f"queue.{queue}", "getMessageCount")

    def delete(self, queue: str) -> None:
        self.server.manage("broker", "destroyQueue", queue, True, True)


class Rabbit:
    title, installation = "RabbitMQ 4, quorum queues", "rabbitmq"
    poll_seconds = 0.02

    def __init__(self) -> None:
        self.server = amqp1_servers.Rabbit4("vm_memory_high_watermark.absolute = 2GB")

    def create(self, queue: str) -> None:
        self.server.declare(queue, {"x-queue-type": "quorum"})

    @contextlib.contextmanager
    def counter(self) -> Iterator[Callable[[str], int]]:
        with self.server.channel() as channel:
            yield lambda queue: channel.queue_declare(queue, passive=True).method.message_count

    def delete(self, queue: str) -> None:
        with self.server.channel() as channel:
            channel.queue_delete(queue)


def write_source(messages: int) -> None:
    SOURCE.write_text("".join(real_messages.line(number, LINE_SIZE) for number in range(messages)))


def rate_of(arrived: Callable[[], int], interval: float) -> float:
    """Messages per second, between the first poll that sees a message and the one that sees all. Zero if they never arrive."""
    started = time.monotonic()
    first_count = 0
    while (count := arrived()) < MESSAGES:
        if count and not first_count:
            started, first_count = time.monotonic(), count
        if time.monotonic() > started + 300:
            return 0
        time.sleep(interval)
    return (MESSAGES - first_count) / (time.monotonic() - started)


@dataclasses.dataclass
class Bench:
    """A source or target of None is the file."""

    broker: Artemis | Rabbit
    programs: dict[str, pathlib.Path]

    def command(self, program: str, source: str | None, target: str | None) -> list[str]:
        server = self.broker.server
        config: dict[str, object]
        if program == OURS:
            login = {"url": server.url(), "username": server.username, "password": server.password}
            file = {"path": str(SOURCE), "format": "lines", "resume": False}
            config = {
                "input": {"amqp1": login | {"queue": source}} if source else {"file": file},
                "output": {"amqp1": login | {"queue": target}} if target else {"file": {"path": str(TARGET), "format": "lines"}},
            }
            arguments = ["run", "--drain", "--state-dir", uuid.uuid4().hex]
        else:
            login = {"urls": [server.url()], "sasl": {"mechanism": "plain", "user": server.username, "password": server.password}}
            reader = {"source_address": server.address(source), "credit": BENTO_WINDOW}
            # Bento would otherwise send its metadata as annotations.
            writer = {"target_address": server.address(target), "max_in_flight": BENTO_WINDOW, "metadata": {"exclude_prefixes": [""]}}
            config = {
                "http": {"enabled": False},
                "input": {"amqp_1": login | reader} if source else {"file": {"paths": [str(SOURCE)]}},
                "output": {"amqp_1": login | writer} if target else {"file": {"path": str(TARGET)}},
            }
            arguments = ["-c"]
        pathlib.Path("config.json").write_text(json.dumps(config))
        return [str(self.programs[program]), *arguments, "config.json"]

    @contextlib.contextmanager
    def queue(self) -> Iterator[str]:
        name = uuid.uuid4().hex
        self.broker.create(name)
        yield name
        self.broker.delete(name)

    def fill(self, program: str, queue: str) -> None:
        with measuring.running(self.command(program, None, queue)) as process:
            if process.wait() != 0:
                process.fail("it could not fill the queue")

    def durable_programs(self) -> list[str]:
        """Those whose messages survive a kill of the server."""
        probes = 100
        write_source(probes)
        with contextlib.ExitStack() as stack:
            queues = {program: stack.enter_context(self.queue()) for program in self.programs}
            if isinstance(self.broker, Rabbit):
                self.broker.server.save_new_queues()
            for program, queue in queues.items():
                self.fill(program, queue)
            self.broker.server.stop("kill")
            self.broker.server.start()
            count = stack.enter_context(self.broker.counter())
            deadline = time.monotonic() + 60
            while count(queues[OURS]) != probes:
                if time.monotonic() > deadline:
                    sys.exit(f"{OURS} has lost messages in a kill of {self.broker.title}")
                time.sleep(0.2)
            time.sleep(1)  # the other queue may still be recovering
            return [program for program, queue in queues.items() if count(queue) == probes]

    def move(self, program: str, source: str | None, target: str | None) -> Figures:
        TARGET.write_text("")
        with self.broker.counter() as count, measuring.running(self.command(program, source, target)) as process:
            if target:
                rate = rate_of(functools.partial(count, target), self.broker.poll_seconds)
            else:
                rate = rate_of(lambda: TARGET.stat().st_size // LINE_SIZE, 0.005)
            if not rate:
                process.fail("messages are missing")
        return {"rate": rate, "cpu_rate": MESSAGES / process.cpu_seconds, "peak": process.peak_mib}

    def run_round(self, program: str, is_durable: bool) -> dict[str, Figures]:
        """The figures of each work."""
        results = {}
        with self.queue() as first, self.queue() as second:
            if is_durable:
                results["File to queue"] = self.move(program, None, first)
                results["Queue to queue"] = self.move(program, first, second)
            else:
                self.fill(OURS, second)
            results["Queue to file"] = self.move(program, second, None)
        if sorted(TARGET.read_text().splitlines()) != sorted(SOURCE.read_text().splitlines()):
            sys.exit(f"{program} has lost, repeated or changed messages")
        return results

    def run(self) -> None:
        durable = self.durable_programs()
        write_source(MESSAGES)
        if isinstance(self.broker, Artemis):
            self.run_round(OURS, is_durable=True)  # warms up the JVM
        rounds: dict[str, list[dict[str, Figures]]] = {program: [] for program in self.programs}
        for number in range(ROUNDS):
            for program in sorted(self.programs, reverse=number % 2 == 1):
                rounds[program].append(self.run_round(program, program in durable))
        for work in WORKS:
            runs = {program: [result[work] for result in results if work in result] for program, results in rounds.items()}
            print_rows(f"{self.broker.title} | {work}", runs)


def print_rows(title: str, runs: dict[str, list[Figures]]) -> None:
    def median(program: str, figure: str) -> float:
        return statistics.median(figures[figure] for figures in runs[program])

    for program, results in runs.items():
        if not results:
            print(f"| {title} | {program} | Not durable | | | |", flush=True)
            continue
        rate = median(program, "rate")
        peak = max(figures["peak"] for figures in results)
        ratio = f"{rate / median(BENTO, 'rate'):.2f}" if program == OURS and runs.get(BENTO) else ""
        print(f"| {title} | {program} | {rate:,.0f} | {median(program, 'cpu_rate'):,.0f} | {peak:.0f} | {ratio} |", flush=True)


def main() -> None:
    brokers: dict[str, type[Artemis | Rabbit]] = {"artemis": Artemis, "rabbitmq": Rabbit}
    if len(sys.argv) < 2 or set(sys.argv[2:]) - brokers.keys():
        sys.exit(__doc__)
    programs = {OURS: pathlib.Path(sys.argv[1]).resolve()}
    if peers := os.environ.get("MQB_BENCH_PEERS"):
        programs[BENTO] = pathlib.Path(peers, "bento").resolve()
    print(f"AMQP 1.0, {MESSAGES:,} durable messages, median of {ROUNDS}\n")
    print("| Server | Work | Program | Messages per second | Per CPU second | Peak MiB | Rate against Bento |\n" + "|---" * 7 + "|")
    for name in sys.argv[2:] or brokers:
        kind = brokers[name]
        if not pathlib.Path(amqp1_servers.servers.CACHE, f"{kind.installation}.done").exists():
            print(f"skipped {name}: run tests/support/install-{kind.installation}.sh", file=sys.stderr)
            continue
        broker = kind()
        with broker.server, tempfile.TemporaryDirectory(prefix="mqb-bench-") as scratch, contextlib.chdir(scratch):
            Bench(broker, programs).run()


if __name__ == "__main__":
    main()
