"""The rate of a route with isolate: true, divided by its rate in the host. usage: bench.py MQBRIDGE"""

import json
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile
import time

LINES, ROUNDS = 3_000_000, 7


def seconds_of(mqbridge: str, folder: pathlib.Path, is_isolated: bool) -> float:
    ends = {
        "input": {"file": {"path": "in", "format": "lines", "resume": False}},
        "output": {"file": {"path": "out", "format": "lines", "fsync": "off"}},
    }
    (folder / "routes.json").write_text(json.dumps({"routes": {"r": ends | {"isolate": is_isolated}}}))
    began = time.monotonic()
    subprocess.run([mqbridge, "run", "routes.json", "--drain", "--state-dir", "state"], cwd=folder, check=True, capture_output=True)
    seconds = time.monotonic() - began
    if (folder / "out").stat().st_size != (folder / "in").stat().st_size:
        sys.exit("the output is incomplete")
    (folder / "out").unlink()
    return seconds


def main(mqbridge: str) -> None:
    with tempfile.TemporaryDirectory(prefix="mqb-bench-") as scratch:
        folder = pathlib.Path(scratch)
        with open(folder / "in", "w") as lines:
            lines.writelines(f"{n:0199}\n" for n in range(LINES))
        ratios = [seconds_of(mqbridge, folder, False) / seconds_of(mqbridge, folder, True) for _ in range(ROUNDS)]
    print(f"isolated: {statistics.median(ratios):.0%} of the rate in the host, with the start; from {min(ratios):.0%} to {max(ratios):.0%}")


if __name__ == "__main__":
    main(os.path.abspath(sys.argv[1])) if len(sys.argv) == 2 else sys.exit(__doc__)
