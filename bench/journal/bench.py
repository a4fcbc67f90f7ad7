"""What the journal costs a route from RabbitMQ to Kafka, and how long a search among 5 million entries takes.

usage: bench.py MQBRIDGE [MESSAGES [ENTRIES]]

It starts both brokers. Each message has a random id and a correlation id, and the route has a trace_key.
"""

import contextlib
import importlib
import json
import os
import pathlib
import sqlite3
import statistics
import subprocess
import sys
import tempfile
import time
import uuid

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))
real_messages = importlib.import_module("real_messages")

PROGRAM = pathlib.Path(sys.argv[1]).resolve()
MESSAGES = int(sys.argv[2]) if len(sys.argv) > 2 else 50_000
ENTRIES = int(sys.argv[3]) if len(sys.argv) > 3 else 5_000_000
RATE_SECONDS = 130  # no pair of runs starts later
MAX_PAIRS = 9


def drain(state: pathlib.Path, route: dict[str, object], count: int, has_journal: bool) -> tuple[float, float]:
    """The wall and CPU seconds of the whole process."""
    file, summary = state.with_suffix(".json"), state.with_suffix(".summary")
    file.write_text(json.dumps({"journal": {"enabled": has_journal}, "routes": {"r": route | {"trace_key": "order"}}}))
    before, start = os.times(), time.monotonic()
    subprocess.run([PROGRAM, "run", "--drain", "--state-dir", state, "--summary", summary, file], check=True, capture_output=True)
    wall, after = time.monotonic() - start, os.times()
    assert json.loads(summary.read_text())["routes"]["r"]["delivered"] == count
    return wall, after.children_user + after.children_system - before.children_user - before.children_system


def contents(state: pathlib.Path) -> str:
    file = state / "journal/journal.db"
    with contextlib.closing(sqlite3.connect(file)) as journal:
        stored, omitted = journal.execute("SELECT sum(count), (SELECT total(omitted) FROM gaps) FROM blocks").fetchone()
    is_complete = not list(file.parent.glob("writer-*"))
    return f"{stored} entries of {file.stat().st_size / stored:.0f} bytes, {omitted:.0f}{'' if is_complete else ' or more'} omitted"


def write_orders(file: pathlib.Path) -> None:
    with file.open("w") as lines:
        for number in range(MESSAGES):
            payload = json.loads(real_messages.payload(number, 200, order=number))
            print(
                json.dumps({"message_id": str(uuid.uuid4()), "payload": payload, "metadata": {"correlation_id": f"cart-{number}"}}),
                file=lines,
            )


def measure_rate(folder: pathlib.Path) -> None:
    deadline = time.monotonic() + RATE_SECONDS
    os.environ.update(MQB_KAFKA_HEAP="1g", MQB_TEST_BUILD=str(PROGRAM.parents[1]))
    sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "tests/support"))
    servers = importlib.import_module("servers")
    write_orders(folder / "orders")
    runs: dict[bool, list[tuple[float, float]]] = {False: [], True: []}
    with servers.Rabbit("") as rabbit, servers.Kafka("") as kafka:

        def hop(has_journal: bool) -> tuple[float, float]:
            orders = {"file": {"path": str(folder / "orders"), "format": "envelope", "resume": False}}
            drain(folder / "fill", {"input": orders, "output": rabbit.output("orders")}, MESSAGES, False)
            route = {"input": rabbit.input("orders"), "output": kafka.output("orders")}
            return drain(folder / ("on" if has_journal else "off"), route, MESSAGES, has_journal)

        hop(False)  # warms the brokers up
        for pair in range(MAX_PAIRS):
            for has_journal in (pair % 2 == 0, pair % 2 != 0):
                runs[has_journal].append(hop(has_journal))
            if time.monotonic() > deadline:
                break
    print(f"RabbitMQ to Kafka, {MESSAGES} messages, median of {len(runs[True])}")
    for has_journal, results in runs.items():
        wall, cpu = (statistics.median(column) for column in zip(*results, strict=True))
        print(f"  journal {'on ' if has_journal else 'off'} {MESSAGES / wall:8.0f} /s {cpu / MESSAGES * 1e6:6.1f} CPU µs a message")
    ratios = [off[0] / on[0] for off, on in zip(runs[False], runs[True], strict=True)]
    print(f"  rate with the journal: {statistics.median(ratios):.0%} ({min(ratios):.0%} to {max(ratios):.0%})")
    print(f"  {contents(folder / 'on')}", flush=True)


def measure_search(folder: pathlib.Path) -> None:
    with (folder / "keys").open("w") as lines:
        lines.writelines(f'{{"order":"order-{number}"}}\n' for number in range(ENTRIES))
    state = folder / "search"
    keys = {"file": {"path": str(folder / "keys"), "format": "lines", "resume": False}}
    wall, _ = drain(state, {"input": keys, "output": {"null": {}}}, ENTRIES, True)
    print(f"file to null, {ENTRIES / wall:.0f} /s: {contents(state)}")
    seconds, found = [], 0
    for number in range(0, ENTRIES, ENTRIES // 20):
        start = time.monotonic()
        search = subprocess.run([PROGRAM, "trace", f"order-{number}", "--state-dir", state], capture_output=True, check=False)
        seconds.append(time.monotonic() - start)
        found += search.returncode == 0
    print(f"  trace, whole process: median {statistics.median(seconds) * 1000:.0f} ms, at most {max(seconds) * 1000:.0f} ms")
    print(f"  found {found} of {len(seconds)}")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        measure_rate(pathlib.Path(scratch))
        measure_search(pathlib.Path(scratch))
