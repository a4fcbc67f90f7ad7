"""A Python handler between two files, beside mq-bridge's package, and the memory over ten million messages.

Run it with an interpreter that has both packages: pip install ./bindings/python mq-bridge
"""

import importlib
import json
import mmap
import pathlib
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from typing import Any

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))
real_messages = importlib.import_module("real_messages")

MESSAGES, ROUNDS, LONG_RUN = 300_000, 5, 10_000_000
HANDLERS: dict[str, Callable[[Any], object]] = {
    "returns the message": lambda message: message,
    "returns a new payload": lambda message: message.payload.upper(),
    "parses and returns JSON": lambda message: message.json() | {"seen": True},
}


def measure(package: str, handler: str) -> float:
    """Messages per second, until the output has all of them."""
    out = pathlib.Path("out")
    out.write_text("")
    source: dict[str, object] = {"path": "in", "format": "raw"}
    if package == "mqbridge":
        source["resume"] = False  # as in mq-bridge
    config = {"input": {"file": source}, "output": {"file": {"path": "out", "format": "raw"}}}
    route = importlib.import_module(package).Route.from_config({"routes": {"r": config}}, "r").with_handler(HANDLERS[handler])
    began, lines = time.monotonic(), 0
    with route, out.open("rb") as written:
        while lines < MESSAGES:
            if time.monotonic() - began > 300:
                sys.exit(f"{package} has written {lines} of {MESSAGES} lines")
            time.sleep(0.01)
            lines += written.read().count(b"\n")
        seconds = time.monotonic() - began
    if sorted(json.loads(line.lower())["id"] for line in out.read_bytes().splitlines()) != list(range(MESSAGES)):
        sys.exit(f"the output of {package} is not what was expected")
    return MESSAGES / seconds


def print_memory() -> None:
    config = {"input": {"static": {"body": real_messages.payload(1, 200)}}, "output": {"null": {}}}
    with importlib.import_module("mqbridge").Route.from_config(config).with_handler(HANDLERS["returns a new payload"]) as route:
        for count in (LONG_RUN // 10, LONG_RUN // 2, LONG_RUN):
            while route.status()["delivered"] < count:
                time.sleep(0.05)
            pages = int(pathlib.Path("/proc/self/statm").read_text().split()[1])
            print(f"after {count:,} messages: {pages * mmap.PAGESIZE / 2**20:.1f} MiB resident")


def main() -> None:
    with tempfile.TemporaryDirectory(prefix="mqb-bench-") as scratch:
        rows = (real_messages.line(n, 200) for n in range(MESSAGES))
        pathlib.Path(scratch, "in").write_text("".join(rows))
        for handler in HANDLERS:
            commands = [[sys.executable, pathlib.Path(__file__).resolve(), package, handler] for package in ("mqbridge", "mq_bridge")]
            rounds = [[float(subprocess.check_output([*map(str, one)], cwd=scratch)) for one in commands] for _ in range(ROUNDS)]
            ours, theirs = (statistics.median(rates) for rates in zip(*rounds, strict=True))
            print(f"{handler}: {ours:,.0f} per second, mq-bridge {theirs:,.0f}, ratio {ours / theirs:.2f}", flush=True)
    print_memory()


if __name__ == "__main__":
    print(measure(*sys.argv[1:])) if len(sys.argv) > 1 else main()
