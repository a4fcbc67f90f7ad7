"""JSON Lines to Parquet beside mq-bridge and Bento, and CSV and lines beside another build of mqbridge.

usage: bench.py MQBRIDGE [parquet] [large] [text]
MQB_BENCH_PEERS names a directory with the programs mq-bridge-app and bento, and MQB_BENCH_BASELINE the other mqbridge.
MQB_BENCH_MESSAGES and MQB_BENCH_ROUNDS set the size. `large` is Parquet at ten times that size.

Each program writes a directory of Parquet files with zstd, and DuckDB must find every row. The peers write one file for each batch.
Bento needs a declared schema; the others infer it. Run this with Debian's Python.
"""

import contextlib
import functools
import importlib
import os
import pathlib
import random
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable

ROOT = pathlib.Path(__file__).resolve().parents[2]
if len(sys.argv) < 2 or set(sys.argv[2:]) - {"parquet", "large", "text"}:
    sys.exit(__doc__)
MQBRIDGE = pathlib.Path(sys.argv[1]).resolve()
sys.path += [str(ROOT / name) for name in ("tests/support", "bench/peers", "bench")]
measuring = importlib.import_module("measuring")
results = importlib.import_module("results")

MESSAGES = int(os.environ.get("MQB_BENCH_MESSAGES", "1000000"))
ROUNDS = int(os.environ.get("MQB_BENCH_ROUNDS", "3"))
PEERS = os.environ.get("MQB_BENCH_PEERS", "")
BASELINE = os.environ.get("MQB_BENCH_BASELINE", "")
BUILDS = {measuring.OURS: MQBRIDGE} | ({"baseline": pathlib.Path(BASELINE).resolve()} if BASELINE else {})
SETTING = measuring.Setting(MQBRIDGE.parent, pathlib.Path(PEERS).resolve(), ROUNDS, [])
COLUMNS = {"id": "INT64", "customer": "UTF8", "quantity": "INT64", "price": "DOUBLE", "note": "UTF8"}
PEER_BATCH = 10_000

Rounds = dict[str, list[dict[str, float]]]


def write_orders(count: int) -> tuple[int, ...]:
    """Returns the totals that has_totals expects."""
    generator = random.Random(1)
    words = [generator.randbytes(4).hex() for _ in range(2000)]
    total_cents = 0
    note_bytes = 0
    with open("orders", "w") as orders:
        for number in range(count):
            note = " ".join(generator.choices(words, k=14))
            cents = generator.randrange(100_000)
            customer = generator.choice(words)
            orders.write(f'{{"id":{number},"customer":"{customer}","quantity":{cents % 97},"price":{cents / 100},"note":"{note}"}}\n')
            total_cents += cents
            note_bytes += len(note)
    return count, count * (count - 1) // 2, total_cents, note_bytes


def has_totals(totals: tuple[int, ...]) -> bool:
    sql = "SELECT count(*), sum(id), sum((price * 100)::BIGINT), sum(strlen(note)) FROM 'out/**/*.parquet'"
    return bool(importlib.import_module("parquet_oracles").query(sql) == [totals])


def has_lines(count: int) -> bool:
    with open("out/text", "rb") as lines:
        return sum(1 for _ in lines) == count


def measure(command: list[str], count: int, is_complete: Callable[[], bool]) -> dict[str, float]:
    for directory in ("out", "state"):
        shutil.rmtree(directory, ignore_errors=True)
    os.mkdir("out")
    os.sync()
    with measuring.running(["timeout", "--foreground", "900", *command]) as process:
        status = process.wait()
    seconds = time.monotonic() - process.began
    if status != 0 or not is_complete():
        process.fail(f"status {status}, or the output is not what was expected")
    return dict(process.figures(count, seconds))


def compare(title: str, commands: dict[str, list[str]], count: int, is_complete: Callable[[], bool]) -> Rounds:
    runs = {name: functools.partial(measure, command, count, is_complete) for name, command in commands.items()}
    rounds: Rounds = SETTING.compare(runs)
    for program, figures in rounds.items():
        cells = " | ".join(f"{value:,.0f}" for value in measuring.medians(figures).values())
        print(f"| {title} | {count:,} | {program} | {cells or 'Failed | |'} |", flush=True)
    if not all(figures for program, figures in rounds.items() if program.startswith(measuring.OURS)):
        sys.exit(f"{title}: mqbridge has failed")
    return rounds


def bento_command() -> list[str]:
    schema = [{"name": name, "type": kind} for name, kind in COLUMNS.items()]
    config = {
        "input": {"broker": {"inputs": [{"file": {"paths": ["orders"]}}], "batching": {"count": PEER_BATCH, "period": "200ms"}}},
        "pipeline": {"processors": [{"parquet_encode": {"schema": schema, "default_compression": "zstd"}}]},
        "output": {"file": {"path": "out/${! uuid_v4() }.parquet", "codec": "all-bytes"}},
    }
    return list(SETTING.bento(config))


def compare_parquet(count: int) -> None:
    totals = write_orders(count)
    source = ["--drain", "file://orders?format=raw"]
    directory = f"local-store://{os.getcwd()}/out?format=parquet&compression=zstd"
    commands = {
        measuring.OURS: SETTING.mqbridge("transfer", *source, directory),
        f"{measuring.OURS}, one file": SETTING.mqbridge("transfer", *source, "file://out/orders.parquet?format=parquet&compression=zstd"),
    }
    if PEERS:
        commands["mq-bridge"] = SETTING.mq_bridge("copy", *source, directory)
        commands[f"mq-bridge, batches of {PEER_BATCH:,}"] = SETTING.mq_bridge("copy", *source, directory, "--batch-size", str(PEER_BATCH))
    if PEERS and count == MESSAGES:  # the slower peer takes minutes for the large file
        commands["Bento"] = bento_command()
    rounds = compare("JSON Lines to Parquet", commands, count, functools.partial(has_totals, totals))
    results.record("parquet", f"{count:,} rows", rounds)


def compare_text() -> None:
    write_orders(MESSAGES)
    subprocess.run([sys.executable, ROOT / "bench/floors/gen_csv.py", str(MESSAGES), "table"], check=True)
    for title, source, target, lines in (
        ("Lines to lines", "orders?format=raw", "raw", MESSAGES),
        ("CSV to JSON Lines", "table?format=csv", "raw", MESSAGES),
        ("JSON Lines to CSV", "orders?format=raw", "csv", MESSAGES + 1),
    ):
        copy = ["transfer", "--drain", f"file://{source}", f"file://out/text?format={target}"]
        compare(title, {name: [str(program), *copy] for name, program in BUILDS.items()}, MESSAGES, functools.partial(has_lines, lines))


def main() -> None:
    parts = sys.argv[2:] or ["parquet", "large", "text"]
    os.environ["MQB_STATE_DIR"] = "state"
    print(f"Median of {ROUNDS}\n")
    print("| Work | Rows | Program | Rows per second | Per CPU second | Peak MiB |\n" + "|---" * 6 + "|")
    with tempfile.TemporaryDirectory(prefix="mqb-bench-") as scratch, contextlib.chdir(scratch):
        if "parquet" in parts or "large" in parts:
            subprocess.run([ROOT / "tests/support/install-parquet-oracles.sh"], check=True)
        if "parquet" in parts:
            compare_parquet(MESSAGES)
        if "large" in parts:
            compare_parquet(10 * MESSAGES)
        if "text" in parts:
            compare_text()


if __name__ == "__main__":
    main()
