"""The rate and the disk space with which disk_buffer and dir_spool store readings of 46 bytes, each with its topic.

usage: bench.py MQBRIDGE [READINGS]

The files are in the working directory, because /tmp may not sync. Times include the start of the process.
"""

import json
import pathlib
import statistics
import subprocess
import sys
import tempfile
import time

PROGRAM = pathlib.Path(sys.argv[1]).resolve()
READINGS = int(sys.argv[2]) if len(sys.argv) > 2 else 20_000
ROUNDS = 3


def drain(folder: pathlib.Path, route: dict[str, object]) -> float:
    """Messages a second."""
    (folder / "routes.json").write_text(json.dumps({"routes": {"r": route}}))
    start = time.monotonic()
    command = [str(PROGRAM), "run", "routes.json", "--drain", "--state-dir", "state", "--summary", "summary"]
    subprocess.run(command, cwd=folder, check=True, capture_output=True)
    seconds = time.monotonic() - start
    assert json.loads((folder / "summary").read_text())["routes"]["r"]["delivered"] == READINGS
    return READINGS / seconds


def measure(kind: str, batch_size: int) -> tuple[float, float, float]:
    """The rates of writing and reading, and the allocated bytes for each reading."""
    with tempfile.TemporaryDirectory(dir=".") as scratch:
        folder = pathlib.Path(scratch)
        (folder / "in").write_text("".join(f"{number:046}\n" for number in range(READINGS)))
        source = {"file": {"path": "in", "format": "lines"}, "steps": [{"metadata": {"set": {"topic": "sensors/hall"}}}]}
        queue = {kind: {"path": "queue"}}
        written = drain(folder, {"input": source, "output": queue, "batch_size": batch_size})
        size = sum(path.stat().st_blocks * 512 for path in (folder / "queue").rglob("*"))
        read = drain(folder, {"input": queue, "output": {"null": {}}, "batch_size": batch_size})
    return written, read, size / READINGS


def main() -> None:
    for batch_size in (512, 20):
        print(f"{READINGS} readings in batches of {batch_size}, median of {ROUNDS}")
        rates = []
        for kind in ("disk_buffer", "dir_spool"):
            rounds = [measure(kind, batch_size) for _ in range(ROUNDS)]
            written, read, size = (statistics.median(column) for column in zip(*rounds, strict=True))
            rates.append(written)
            print(f"  {kind:12} writes {written:8.0f} /s, reads {read:8.0f} /s, {size:5.0f} bytes each", flush=True)
        print(f"  disk_buffer writes {rates[0] / rates[1]:.1f} times as fast")


if __name__ == "__main__":
    main()
