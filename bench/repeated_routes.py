"""Compares the CPU time in which `check` reads a route for 100 rows and for 1,000: repeated_routes.py BUILD.

The build directory has bin/mqbridge and the plugins file and nats. Nothing connects to a server.
"""

import pathlib
import sys
import tempfile

from load_routes import check_seconds

ROWS = (100, 1000)
RUNS = 5
MAX_RATIO = 12

ROUTE = """\
endpoints:
  bus: {nats: {url: "nats://localhost", username: bridge, password: a-long-secret}}
step_lists:
  clean:
    - filter: total > 0
    - transform: "{id: id, total: total}"
routes:
  orders-${row:tenant}:
    for_each: TABLE
    input: {ref: bus, stream: orders, subject: "orders.${row:tenant}.>"}
    steps:
      - ref: clean
      - filter: total < ${row:limit}
    output:
      fanout:
        - {ref: bus, subject: "billing.${row:tenant}"}
        - file: {path: "${row:tenant}.jsonl"}
"""


def seconds_for(build: pathlib.Path, folder: pathlib.Path, rows: int) -> float:
    table = folder / "tenants.csv"
    table.write_text("tenant,limit\n" + "".join(f"t{number},{number + 1}\n" for number in range(rows)))
    routes = folder / "routes.yaml"
    routes.write_text(ROUTE.replace("TABLE", str(table)))
    return min(check_seconds(build, routes) for _ in range(RUNS))


def main() -> int:
    with tempfile.TemporaryDirectory() as folder:
        few, many = (seconds_for(pathlib.Path(sys.argv[1]), pathlib.Path(folder), rows) for rows in ROWS)
    print(f"{ROWS[0]:,} rows: {few:.3f} s; {ROWS[1]:,} rows: {many:.3f} s; ratio {many / few:.1f} (at most {MAX_RATIO})")
    return int(many / few > MAX_RATIO)


if __name__ == "__main__":
    sys.exit(main())
