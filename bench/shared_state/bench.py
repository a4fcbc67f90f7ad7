"""What a state server costs a route that has only a checkpoint.

usage: bench.py MQBRIDGE [ROWS]

It starts PostgreSQL, and copies a table by its cursor column to a file. The checkpoint is in an embedded store, which `state` replaces.
"""

import importlib
import json
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))
real_messages = importlib.import_module("real_messages")

PROGRAM = pathlib.Path(sys.argv[1]).resolve()
ROWS = int(sys.argv[2]) if len(sys.argv) > 2 else 1_000_000
PAIRS = 5
NOTES = 20_000  # different ones


def rate(url: str, settings: dict[str, object]) -> float:
    """Rows per second, over the whole process."""
    source = {"url": url, "table": "orders", "cursor_column": "id", "group": "c", "checkpoint_store": "embedded://positions"}
    route = {"input": {"sqlx": source}, "output": {"file": {"path": "out", "format": "lines"}}}
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "routes.json").write_text(json.dumps(settings | {"routes": {"r": route}}))
        command = [str(PROGRAM), "run", "routes.json", "--drain", "--state-dir", "state", "--summary", "-"]
        start = time.monotonic()
        done = subprocess.run(command, cwd=folder, check=True, capture_output=True)
        seconds = time.monotonic() - start
    assert json.loads(done.stdout)["routes"]["r"]["delivered"] == ROWS
    return ROWS / seconds


def main() -> None:
    os.environ.update(MQB_TEST_BUILD=str(PROGRAM.parents[1]))
    sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "tests/support"))
    rates: dict[bool, list[float]] = {False: [], True: []}
    notes = ",".join(f"({number}, '{real_messages.payload(number, 200)}')" for number in range(NOTES))
    with importlib.import_module("databases").Postgres() as server:
        server.sql(
            "CREATE TABLE orders (id bigserial PRIMARY KEY, note text)",
            f"INSERT INTO orders (note) SELECT note FROM generate_series(0, {ROWS - 1}) n"
            f" JOIN (VALUES {notes}) v(i, note) ON i = n % {NOTES}",
            "VACUUM ANALYZE orders",
            "CHECKPOINT",
        )
        for pair in range(PAIRS):
            shared: dict[str, object] = {"state": {"url": server.url(), "deployment": f"pair{pair}"}}
            for is_shared in (pair % 2 == 0, pair % 2 != 0):
                rates[is_shared].append(rate(server.url(), shared if is_shared else {}))
    ratios = [remote / local for local, remote in zip(rates[False], rates[True], strict=True)]
    print(f"PostgreSQL to a file, {ROWS} rows, median of {PAIRS}")
    print(f"  local state  {statistics.median(rates[False]):8.0f} /s")
    print(f"  shared state {statistics.median(rates[True]):8.0f} /s")
    print(f"  rate with shared state: {statistics.median(ratios):.0%} ({min(ratios):.0%} to {max(ratios):.0%})")


if __name__ == "__main__":
    main()
