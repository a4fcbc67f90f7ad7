"""The rate of messages of 200 bytes through an echo child, and the peak memory of the host.

usage: bench.py MQBRIDGE [MESSAGES]

The interpreter needs the package msgpack. Times include the start of both processes.
"""

import importlib
import json
import pathlib
import resource
import statistics
import subprocess
import sys
import tempfile
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))
real_messages = importlib.import_module("real_messages")

PROGRAM = pathlib.Path(sys.argv[1]).resolve()
MESSAGES = int(sys.argv[2]) if len(sys.argv) > 2 else 1_000_000
ROUNDS = 5


def rate(folder: str) -> float:
    command = [str(PROGRAM), "run", "routes.json", "--drain", "--state-dir", "state", "--summary", "-"]
    start = time.monotonic()
    done = subprocess.run(command, cwd=folder, check=True, capture_output=True)
    seconds = time.monotonic() - start
    assert json.loads(done.stdout)["routes"]["r"]["delivered"] == MESSAGES
    return MESSAGES / seconds


def main() -> None:
    step = {"command": {"run": [sys.executable, str(pathlib.Path(__file__).resolve().with_name("echo.py"))], "protocol": 1}}
    route = {"input": {"file": {"path": "in", "format": "lines", "resume": False}}, "steps": [step], "output": {"null": {}}}
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "routes.json").write_text(json.dumps({"routes": {"r": route}}))
        with pathlib.Path(folder, "in").open("w") as lines:
            lines.writelines(real_messages.line(number, 201) for number in range(MESSAGES))
        rates = [rate(folder) for _ in range(ROUNDS)]
    print(f"{MESSAGES} messages of 200 bytes through a Python echo step, median of {ROUNDS}")
    print(f"  {statistics.median(rates):.0f} /s ({min(rates):.0f} to {max(rates):.0f})")
    print(f"  {resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss / 1024:.0f} MiB in the larger of the host and the child")


if __name__ == "__main__":
    main()
