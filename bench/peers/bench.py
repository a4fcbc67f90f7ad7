"""Runs mqbridge beside mq-bridge and Bento, interleaved and with every output verified, and prints the figures of each row.

By default it measures the table of docs/details/performance.md, which also has the bare client libraries. An option that selects rows
can be repeated. Each row is appended to the file MQB_BENCH_RESULTS as soon as it ends, and replaces an earlier one in the report.
"""

import argparse
import contextlib
import functools
import importlib
import itertools
import os
import pathlib
import resource
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Generator, Iterator

import broker_works
import brokers
import distance_works
import file_works
import relay_works
import socket_works
import step_works
from brokers import PAYLOADS
from measuring import BARE, OURS, PEERS, Rounds, RunError, Setting

BENCH = pathlib.Path(__file__).resolve().parents[1]
sys.path += [str(BENCH), str(BENCH / "report")]
results = importlib.import_module("results")
report_rows = importlib.import_module("rows")
tables = importlib.import_module("tables")

ROWS = ["cost", "rates", "tls", "latency", "reading", "writing"]
IDLE = "idle"  # the work that bench/many_routes measures and records
ERRORS = (OSError, RunError, RuntimeError, subprocess.SubprocessError)

Row = tuple[str, str, Callable[[], Rounds]]  # the table, the title and the measurement
Rows = Generator[Row, None, None]  # closing it stops its servers


def cost_of_file(title: str, create_work: Callable[[], file_works.Work], options: argparse.Namespace, setting: Setting) -> Rows:
    if "cost" in options.rows and "200 B" in options.payload:
        yield "cost", title, functools.partial(file_works.costs, setting, create_work)


def step_rows(options: argparse.Namespace, setting: Setting) -> Rows:
    for title, task in step_works.TASKS.items() if "cost" in options.rows else ():
        yield "cost", title, functools.partial(file_works.costs, setting, functools.partial(step_works.work, task))


def other_file_rows(options: argparse.Namespace, setting: Setting) -> Rows:
    for payload in options.payload if "rates" in options.rows else ():
        if payload == "200 B":
            yield "files", "CSV through a `transform` schema", functools.partial(file_works.rates, setting, file_works.typed_csv)
        else:
            create_work = functools.partial(file_works.lines, PAYLOADS[payload])
            yield "files", f"Lines to lines, {payload}", functools.partial(file_works.rates, setting, create_work)


def socket_rows(options: argparse.Namespace, setting: Setting) -> Rows:
    if "rates" in options.rows and "200 B" in options.payload:
        yield "files", "TCP lines to a file, 200 B", functools.partial(socket_works.compare, setting)


def queue_rows(options: argparse.Namespace, bench: broker_works.Bench) -> Rows:
    broker = brokers.BROKERS[bench.kind]
    for payload in broker.payloads(options.payload) if "cost" in options.rows else ():
        yield "cost", f"{broker.title}, {payload}", functools.partial(bench.costs, payload)
    if "200 B" not in options.payload:
        return
    if "rates" in options.rows and bench.kind == "kafka":
        yield "rates", f"{broker.title}, 200 B, exactly once", functools.partial(bench.exactly_once, "200 B")
    if "tls" in options.rows and bench.kind in ("kafka", "http"):
        encrypted = broker_works.Bench(bench.setting, bench.kind, bench.ports, has_tls=True)
        yield "rates", f"{broker.title}, 200 B, TLS", functools.partial(encrypted.rates, "200 B")
    if "latency" in options.rows:
        for rate in options.rate or (broker_works.LOW_RATE, broker_works.BUSY_RATE):
            yield "latency", f"{broker.title}, {rate:,} per second", functools.partial(bench.latencies, rate)


def broker_rows(kind: str, options: argparse.Namespace, setting: Setting) -> Rows:
    """The server runs while the rows are iterated."""
    broker = brokers.BROKERS[kind]
    if set(options.rows) == {"cost"} and not broker.backlogs:
        return
    if not brokers.is_installed(kind):
        print(f"skipped {kind}: run tests/support/install-rabbitmq.sh", file=sys.stderr)
        return
    directions = [name for name in ("reading", "writing") if name in options.rows and "200 B" in options.payload]
    with brokers.server(kind, options.keep_servers) as ports:
        if broker.backlogs:
            yield from queue_rows(options, broker_works.Bench(setting, kind, ports))
        for direction, round_trip in itertools.product(directions, options.round_trip or (40,)):
            bench = distance_works.Bench(setting, kind, ports, direction == "reading", round_trip)
            yield "distance", f"{broker.title}, {direction}, {round_trip} ms", bench.rates


def relay_rows(kind: str, options: argparse.Namespace, setting: Setting) -> Rows:
    broker = brokers.BROKERS[kind]
    payloads = broker.payloads(options.payload)
    if "cost" not in options.rows or not payloads:
        return
    with brokers.server(kind, options.keep_servers) as ports:
        for payload in payloads:
            yield "cost", f"{broker.title}, {payload}", functools.partial(relay_works.Bench(setting, kind, ports).costs, payload)


WORKS: dict[str, Callable[[argparse.Namespace, Setting], Rows]] = {
    **{kind: functools.partial(relay_rows if kind in relay_works.KINDS else broker_rows, kind) for kind in brokers.BROKERS},
    "csv": functools.partial(cost_of_file, "CSV to JSON Lines", file_works.csv_to_json),
    "lines": functools.partial(cost_of_file, "Lines to lines", file_works.lines),
    "filter": functools.partial(cost_of_file, "Lines through a filter", file_works.filtered_lines),
    "steps": step_rows,
    "files": other_file_rows,
    "socket": socket_rows,
}


def run_row(setting: Setting, table: str, title: str, measure: Callable[[], Rounds]) -> list[str]:
    """Prints and records it, and returns its failures."""
    began = time.monotonic()
    try:
        rounds = measure()
    except ERRORS as error:
        print(f"{title}: {error}", file=sys.stderr)
        return [title]
    versions = results.versions(setting.programs, setting.earlier)
    if OURS in rounds:
        results.record(table, title, rounds, versions)
    row = report_rows.Row(table, title, results.machine(), rounds, versions)
    print(f"{title} ({time.monotonic() - began:.0f} s)", *tables.console_lines(row), sep="\n  ", flush=True)
    return [f"{title} ({program})" for program, figures in rounds.items() if not figures and (table == "cost" or program == OURS)]


def run_idle_routes(options: argparse.Namespace, setting: Setting) -> None:
    if "cost" not in options.rows or OURS in options.skip:
        return
    command = [sys.executable, str(BENCH / "many_routes/bench.py"), str(options.programs), str(options.peers), "--part=nats"]
    command += [f"--routes={setting.scaled(1000)}", *(f"--skip={name}" for name in options.skip if name in PEERS)]
    command += [f"--earlier={options.earlier}"] if options.earlier else []
    command += [f"--keep-servers={options.keep_servers}"] if options.keep_servers else []
    subprocess.run(command, check=True)


def run_work(options: argparse.Namespace, setting: Setting, work: str) -> Iterator[str]:
    """Yields its failures."""
    try:
        if work == IDLE:
            run_idle_routes(options, setting)
            return
        with tempfile.TemporaryDirectory(prefix="mqb-bench-") as scratch, contextlib.chdir(scratch):
            os.environ["MQB_STATE_DIR"] = f"{scratch}/state"
            with contextlib.closing(WORKS[work](options, setting)) as rows:
                for row in rows:
                    yield from run_row(setting, *row)
    except ERRORS as error:
        yield f"{work} ({error})"


def absolute(path: str) -> pathlib.Path:
    return pathlib.Path(path).resolve()


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=absolute, help="the directory of mqbridge, bench_probe, bench_delay and the floor_ programs")
    parser.add_argument("peers", type=absolute, help="a directory with the programs mq-bridge-app and bento")
    parser.add_argument("--earlier", type=absolute, metavar="DIR", help="the directory of an earlier mqbridge, which runs in the cost rows")
    parser.add_argument("--work", action="append", choices=[*WORKS, IDLE], help="by default all")
    parser.add_argument("--rows", action="append", choices=ROWS, help="by default cost; the others are those of bench/README.md")
    parser.add_argument("--payload", action="append", choices=PAYLOADS, help="by default all; only cost and rates have more than 200 B")
    parser.add_argument("--round-trip", action="append", type=int, metavar="MS", help="of reading and writing; by default 40")
    parser.add_argument("--rate", action="append", type=int, help="the messages per second of a latency row")
    parser.add_argument("--skip", action="append", choices=[OURS, BARE, *PEERS], default=[])
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--scale", type=float, default=1, help="multiplies the backlogs, the idle routes and the length of timed rounds")
    parser.add_argument("--keep-servers", type=absolute, metavar="DIR", help="reuses them, until tests/support/stop.sh DIR/WORK clean")
    options = parser.parse_args()
    options.rows = options.rows or ["cost"]
    options.payload = options.payload or list(PAYLOADS)
    if min(options.rounds, options.scale, *options.rate or ()) <= 0:
        parser.error("--rounds, --scale and --rate must be positive")
    for name, program in zip(PEERS, ("mq-bridge-app", "bento"), strict=True):
        if name not in options.skip and not os.access(options.peers / program, os.X_OK):
            parser.error(f"{options.peers} has no program {program}; add it, or pass --skip {name}")
    for directory in (options.programs, options.earlier):
        if directory and not os.access(directory / "mqbridge", os.X_OK):
            parser.error(f"{directory} has no program mqbridge")
    return options


def main() -> None:
    options = parse_options()
    setting = Setting(options.programs, options.peers, options.rounds, options.skip, options.scale, options.earlier)
    most_files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))  # for the connections of HTTP
    os.environ["MONGOC_DISABLE_SHM"] = "1"  # otherwise each probe leaves a file in /dev/shm
    if failures := [failure for work in options.work or [*WORKS, IDLE] for failure in run_work(options, setting, work)]:
        sys.exit(f"failed: {'; '.join(failures)}")


if __name__ == "__main__":
    main()
