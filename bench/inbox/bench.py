#!/usr/bin/env python3
"""bench.py MQBRIDGE PLUGIN_DIR [FILES]: drains an inbox of gzipped CSV files, and one with a tenth of them.

Prints the median times and their ratio, which should be at most 12.
"""

import gzip
import json
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile
import time

ROWS = 20
ROUNDS = 3
ROUTE = {"input": {"file": {"path": "in/*.csv.gz", "move_to": "done", "stable_for": "0s"}}, "output": {"file": {"path": "out.jsonl"}}}


def drain_seconds(mqbridge: str, plugins: str, files: int) -> float:
    with tempfile.TemporaryDirectory() as scratch:
        folder = pathlib.Path(scratch)
        (folder / "in").mkdir()
        for number in range(files):
            text = "file,row\n" + "".join(f"{number},{row}\n" for row in range(ROWS))
            (folder / f"in/{number:06}.csv.gz").write_bytes(gzip.compress(text.encode()))
        (folder / "routes.json").write_text(json.dumps({"routes": {"inbox": ROUTE}}))
        environment = os.environ | {"MQB_PLUGIN_PATH": plugins, "MQB_STATE_DIR": "state"}
        start = time.monotonic()
        subprocess.run([mqbridge, "run", "--drain", "routes.json"], cwd=folder, env=environment, check=True, capture_output=True)
        seconds = time.monotonic() - start
        if (folder / "out.jsonl").read_text().count("\n") != files * ROWS or any((folder / "in").iterdir()):
            sys.exit("the result is wrong")
        return seconds


def main() -> None:
    mqbridge, plugins = map(os.path.abspath, sys.argv[1:3])
    files = int(sys.argv[3]) if len(sys.argv) > 3 else 10_000
    few, many = (statistics.median(drain_seconds(mqbridge, plugins, count) for _ in range(ROUNDS)) for count in (files // 10, files))
    print(f"inbox of gzipped CSV files: {files // 10} in {few:.2f} s, {files} in {many:.2f} s, ratio {many / few:.1f}")


if __name__ == "__main__":
    main()
