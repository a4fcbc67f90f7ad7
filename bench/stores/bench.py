#!/usr/bin/env python3
"""bench.py MQBRIDGE PLUGIN_DIR FLOOR [MESSAGES]: deduplication and aggregate on the embedded store, and bare loops on SQLite, in turn.

By the wall clock, since both wait for the disk. The route reads JSON lines from a file and finds the key in each; the loop is given keys.
"""
import json
import os
import pathlib
import random
import shutil
import statistics
import subprocess
import sys
import tempfile
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
import side_by_side  # noqa: E402

ONCE = {"deduplication": {"store": "store", "ttl": "1h", "key": "${payload:id}"}}
SUMS = {"aggregate": {"store": "store", "key": "${payload:id}", "into": "all", "fields": {"n": "count", "sum": "sum(amount)"}}}


def seconds_of(command):
    shutil.rmtree("store", ignore_errors=True)
    os.mkdir("store")
    began = time.monotonic()
    with open("keys") as keys:
        subprocess.run(command, stdin=keys, check=True, capture_output=True)
    return time.monotonic() - began


def main():
    mqbridge, plugins, floor = map(os.path.abspath, sys.argv[1:4])
    count, chance = int(sys.argv[4]) if len(sys.argv) > 4 else 1_000_000, random.Random(1)
    with tempfile.TemporaryDirectory() as scratch:
        os.chdir(scratch)
        for title, step, loop, numbers in (
                ("deduplication, new ids that rise", ONCE, "put", range(count)),
                ("deduplication, new ids at random", ONCE, "put", [chance.getrandbits(64) for _ in range(count // 4)]),
                ("aggregate, 1,000 keys", SUMS, "update", [chance.randrange(1000) for _ in range(count)]),
                ("aggregate, 100,000 keys", SUMS, "update", [chance.randrange(100_000) for _ in range(count // 4)])):
            pathlib.Path("keys").write_text("".join(f"{n:016x}\n" for n in numbers))
            pathlib.Path("in").write_text("".join(f'{{"id":"{n:016x}","amount":12.5}}\n' for n in numbers))
            source = {"file": {"path": "in", "format": "lines", "resume": False}, "steps": [step]}
            route = json.dumps({"routes": {"r": {"input": source, "output": {"null": {}}}}})
            command = side_by_side.route_command(mqbridge, plugins, scratch, route) + ["--summary", "summary"]
            rounds = [(seconds_of(command), seconds_of([floor, "store/floor", loop])) for _ in range(side_by_side.ROUNDS)]
            if json.loads(pathlib.Path("summary").read_text())["routes"]["r"]["delivered"] != len(numbers):
                sys.exit("not all were delivered")
            ours, bare = (len(numbers) / statistics.median(times) for times in zip(*rounds))
            print(f"{title:34} {ours / 1e3:6.0f} k/s, bare loop {bare / 1e3:6.0f} k/s: {ours / bare:.0%}", flush=True)


if __name__ == "__main__":
    main()
