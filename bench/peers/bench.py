"""Runs mqbridge beside mq-bridge and Bento, interleaved and with every output verified, and prints a Markdown table.

An option that selects rows can be repeated, and its default is all. The rounds are also appended to the file MQB_BENCH_RESULTS.
"""

import argparse
import contextlib
import importlib
import itertools
import os
import pathlib
import resource
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Iterator

import broker_works
import brokers
import distance_works
import file_works
import socket_works
from commands import EXACTLY_ONCE
from measuring import OURS, PEERS, PROGRAMS, Figures, Rounds, Setting, medians

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))
results = importlib.import_module("results")

PAYLOADS = {"200 B": 200, "10 kB": 10_000, "1 MB": 1_000_000}
WORKS = ["files", "socket", *brokers.BROKERS]
ROWS = ["rates", "tls", "latency", "reading", "writing"]

Row = tuple[str, str, Rounds]  # the table, the title and the figures


def rounded(rate: float) -> str:
    return f"{float(f'{rate:.3g}'):,.0f}"


def speeds(rounds: list[Figures]) -> list[float]:
    return [one["per_second"] if "per_second" in one else 1 / one["p50_ms"] for one in rounds]


def cell(rounds: list[Figures] | None) -> str:
    if not rounds:
        return "" if rounds is None else "Failed"
    figures, values = medians(rounds), speeds(rounds)
    spread = f" ±{(max(values) - min(values)) / 2 / statistics.median(values):.0%}" if len(rounds) > 1 else ""
    if "p50_ms" in figures:
        return f"p50 {figures['p50_ms']:.2f} ms{spread}; p99 {figures['p99_ms']:.2f} ms; {figures['switches']:.1f} switches"
    return f"{rounded(figures['per_second'])}/s{spread}; {rounded(figures['per_cpu_second'])}/CPU s; {figures['peak_mib']:.0f} MiB"


def advantage(rounds: Rounds) -> str:
    """Above 1, mqbridge is faster than the better peer. It is a tie if the ranges of their rounds overlap."""
    ours = speeds(rounds.get(OURS, []))
    best = max((speeds(rounds[name]) for name in PEERS if rounds.get(name)), key=statistics.median, default=None)
    if not ours or not best:
        return ""
    is_tie = min(ours) <= max(best) and min(best) <= max(ours)
    return f"{statistics.median(ours) / statistics.median(best):.2f}{', a tie' if is_tie else ''}"


def queue_rows(options: argparse.Namespace, bench: broker_works.Bench) -> Iterator[Row]:
    broker = brokers.BROKERS[bench.kind]
    for label in options.payload if "rates" in options.rows else ():
        rounds = bench.rates(PAYLOADS[label])
        once = rounds.pop(EXACTLY_ONCE, None)
        yield "rates", f"{broker.title}, {label}", rounds
        if once is not None:
            yield "rates", f"{broker.title}, {label}, exactly once", {OURS: once}
    if "200 B" not in options.payload:
        return
    if "tls" in options.rows and bench.kind in ("kafka", "http"):
        yield "rates", f"{broker.title}, 200 B, TLS", broker_works.Bench(bench.setting, bench.kind, bench.ports, has_tls=True).rates(200)
    if "latency" in options.rows:
        for rate in options.rate or (broker_works.LOW_RATE, broker.busy_rate):
            yield "latency", f"{broker.title}, {rate:,} per second", bench.latencies(rate)


def rows(options: argparse.Namespace, setting: Setting, work: str) -> Iterator[Row]:
    if work == "socket":
        if "rates" in options.rows and "200 B" in options.payload:
            yield "files", "TCP lines to a file, 200 B", socket_works.compare(setting)
        return
    if work == "files":
        payloads = {label: PAYLOADS[label] for label in options.payload if "rates" in options.rows}
        yield from (("files", title, rounds) for title, rounds in file_works.results(setting, payloads))
        return
    broker = brokers.BROKERS[work]
    directions = [name for name in ("reading", "writing") if name in options.rows and "200 B" in options.payload]
    with brokers.server(work, options.keep_servers) as ports:
        if broker.messages:
            yield from queue_rows(options, broker_works.Bench(setting, work, ports))
        for direction, round_trip in itertools.product(directions, options.round_trip or (0, 40)):
            bench = distance_works.Bench(setting, work, ports, direction == "reading", round_trip)
            yield "distance", f"{broker.title}, {direction}, {round_trip} ms", bench.rates()


def run_work(options: argparse.Namespace, setting: Setting, work: str) -> Iterator[str]:
    """Prints and records its rows, and yields the titles of those in which mqbridge has failed."""
    with tempfile.TemporaryDirectory(prefix="mqb-bench-") as scratch, contextlib.chdir(scratch):
        os.environ["MQB_STATE_DIR"] = f"{scratch}/state"
        for table, title, rounds in rows(options, setting, work):
            results.record(table, title, rounds)
            print("|", " | ".join([title, *(cell(rounds.get(name)) for name in PROGRAMS), advantage(rounds)]), "|", flush=True)
            if rounds.get(OURS) == []:
                yield title


def absolute(path: str) -> pathlib.Path:
    return pathlib.Path(path).resolve()


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=absolute, help="the directory of mqbridge, bench_probe and bench_delay")
    parser.add_argument("peers", type=absolute, help="a directory with the programs mq-bridge-app and bento")
    parser.add_argument("--work", action="append", choices=WORKS)
    parser.add_argument("--rows", action="append", choices=ROWS)
    parser.add_argument("--payload", action="append", choices=PAYLOADS, help="rows other than rates have only 200 B")
    parser.add_argument("--round-trip", action="append", type=int, metavar="MS", help="of reading and writing; by default 0 and 40")
    parser.add_argument("--rate", action="append", type=int, help="the messages per second of a latency row")
    parser.add_argument("--skip", action="append", choices=PROGRAMS, default=[])
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--scale", type=float, default=1, help="multiplies the time limits and the servers' backlogs")
    parser.add_argument("--keep-servers", type=absolute, metavar="DIR", help="reuses them, until tests/support/stop.sh DIR/WORK clean")
    options = parser.parse_args()
    options.rows = options.rows or ROWS
    options.payload = options.payload or list(PAYLOADS)
    if min(options.rounds, options.scale, *options.rate or ()) <= 0:
        parser.error("--rounds, --scale and --rate must be positive")
    for name, program in zip(PEERS, ("mq-bridge-app", "bento"), strict=True):
        if name not in options.skip and not os.access(options.peers / program, os.X_OK):
            parser.error(f"{options.peers} has no program {program}; add it, or pass --skip {name}")
    return options


def main() -> None:
    options = parse_options()
    setting = Setting(options.programs, options.peers, options.rounds, options.skip, options.scale)
    most_files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))  # for the connections of HTTP
    print("| Work | mqbridge | mq-bridge | Bento | Against the better peer |\n|---|---|---|---|---|")
    failures: list[str] = []
    for work in options.work or WORKS:
        if not brokers.is_installed(work):
            print(f"skipped {work}: run tests/support/install-current.sh", file=sys.stderr)
            continue
        try:
            failures += run_work(options, setting, work)
        except (subprocess.SubprocessError, RuntimeError) as error:
            failures.append(f"{work} ({error})")
    if failures:
        sys.exit(f"failed: {'; '.join(failures)}")


if __name__ == "__main__":
    main()
