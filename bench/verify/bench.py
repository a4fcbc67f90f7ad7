"""Copies a table between two PostgreSQL servers with a mirror, and then verifies the equal tables three times.

usage: /usr/bin/python3 bench.py MQBRIDGE [ROWS [TABLE...]]      the default is 5,000,000 rows of accounts and of orders
The target is a fifth of the time of the copy, within 100 MiB. Both servers are vacuumed before they are read, so that autovacuum does not
run during a measurement. A last comparison must find one planted difference.
"""

import importlib
import json
import os
import pathlib
import statistics
import subprocess
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "tests/support"))
databases = importlib.import_module("databases")

ROUNDS = 3
TABLES = {
    "accounts": ("id int PRIMARY KEY, branch int, amount int, filler char(84)", "n, n / 100000, n % 997, ''"),  # as in pgbench
    "orders": (
        "id bigint PRIMARY KEY, customer text, amount numeric(12, 2), quantity int, created timestamptz",
        "n, 'customer ' || n % 1000, n % 997 + 0.25, n % 7, now() - n * interval '1 second'",
    ),
}


def measure(title: str, command: list[str], folder: pathlib.Path, expected_code: int = 0) -> tuple[float, float]:
    """Returns the seconds and the peak memory in MiB."""
    began = time.monotonic()
    options = ["mirror.json", "--state-dir", "state"]
    with subprocess.Popen(command + options, cwd=folder, stdout=subprocess.DEVNULL) as process:
        _, status, usage = os.wait4(process.pid, 0)
    seconds = time.monotonic() - began
    code = os.waitstatus_to_exitcode(status)
    if code != expected_code:
        sys.exit(f"{title}: the exit code is {code} instead of {expected_code}")
    peak_mib = usage.ru_maxrss / 1024
    print(f"  {title:24}{seconds:7.2f} s  peak {peak_mib:4.0f} MiB", flush=True)
    return seconds, peak_mib


def run(program: str, table: str, rows: int) -> None:
    columns, values = TABLES[table]
    print(f"{rows:,} rows of {table}", flush=True)
    with databases.Postgres() as source, databases.Postgres() as target:
        source.sql(f"CREATE TABLE {table} ({columns})", f"INSERT INTO {table} SELECT {values} FROM generate_series(1, {rows}) n")
        source.sql("VACUUM ANALYZE", "CHECKPOINT")
        route = {
            "input": {"postgres_cdc": {"url": source.url(), "tables": [table]}},
            "output": target.table("${metadata:cdc.table}", mirror=True, create=True),
            "require": ["ordered"],
        }
        (source.folder / "mirror.json").write_text(json.dumps({"routes": {"mirror": route}}))
        copy_seconds, _ = measure("copy", [program, "run", "--drain", "--log-level", "error"], source.folder)
        target.sql("VACUUM ANALYZE", "CHECKPOINT")
        rounds = [measure("verify", [program, "verify"], source.folder) for _ in range(ROUNDS)]
        target.sql(f"UPDATE {table} SET amount = -1 WHERE id = {rows // 2}")
        measure("verify, one row differs", [program, "verify"], source.folder, expected_code=3)
    share = statistics.median(seconds for seconds, _ in rounds) / copy_seconds
    print(f"verifying takes {share:.2f} of the time of copying, within {max(peak for _, peak in rounds):.0f} MiB")


if __name__ == "__main__":
    if not sys.argv[1:] or not set(sys.argv[3:]) <= TABLES.keys():
        sys.exit(__doc__)
    for name in sys.argv[3:] or TABLES:
        run(os.path.abspath(sys.argv[1]), name, int(sys.argv[2]) if sys.argv[2:] else 5_000_000)
