"""The rates of Bento's components in the bento plugin and in Bento itself, from file to file with JSON lines of 200 bytes.

usage: bench.py MQBRIDGE BENTO [MESSAGES]

MQBRIDGE must find the plugin. Times include the start of the processes.
The plugin should keep 70 % of the rate, and the host stay within 64 MiB.
"""

import importlib
import json
import pathlib
import re
import statistics
import subprocess
import sys
import tempfile
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))
real_messages = importlib.import_module("real_messages")

MQBRIDGE, BENTO = (str(pathlib.Path(word).resolve()) for word in sys.argv[1:3])
MESSAGES = int(sys.argv[3]) if len(sys.argv) > 3 else 500_000
ROUNDS = 3
WITHOUT_CLOUD = ["bash", "-c", '. "$0" && exec "$@"', str(pathlib.Path(__file__).resolve().parents[2] / "plugins/bento/environment.sh")]

INPUT = {"file": {"paths": ["in"], "scanner": {"lines": {}}, "auto_replay_nacks": False}}
OUTPUT = {"file": {"path": "out", "codec": "lines"}}
MAPPING = {"mapping": "root = this\nroot.twice = this.n * 2"}
NATIVE: dict[str, object] = {
    "input": {"file": {"path": "in", "format": "lines", "resume": False}},
    "output": {"file": {"path": "out", "format": "lines"}},
}
WORKS: dict[str, object] = {"input": {"bento": INPUT}, "steps": [{"bento": MAPPING}], "output": {"bento": OUTPUT}}


def measure(folder: pathlib.Path, command: list[str], config: object) -> tuple[float, float]:
    """Messages a second, and the peak MiB of the process without its children."""
    (folder / "config.json").write_text(json.dumps(config))
    (folder / "out").unlink(missing_ok=True)
    peak = 0.0
    start = time.monotonic()
    with (
        (folder / "log").open("w") as log,
        subprocess.Popen([*WITHOUT_CLOUD, *command, "config.json"], cwd=folder, stdout=log, stderr=log) as process,
    ):
        while process.poll() is None:
            if found := re.search(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{process.pid}/status").read_text()):
                peak = int(found[1]) / 1024
            time.sleep(0.01)
    seconds = time.monotonic() - start
    assert process.returncode == 0, (folder / "log").read_text()
    with (folder / "out").open() as lines:
        assert sorted(json.loads(line)["n"] for line in lines) == list(range(MESSAGES))
    return MESSAGES / seconds, peak


def main() -> None:
    with tempfile.TemporaryDirectory() as scratch:
        folder = pathlib.Path(scratch)
        (folder / "in").write_text("".join(real_messages.payload(number, 200, n=number) + "\n" for number in range(MESSAGES)))
        for place, component in WORKS.items():
            alone = {
                "http": {"enabled": False},
                "input": INPUT,
                "pipeline": {"processors": [MAPPING] * (place == "steps")},
                "output": OUTPUT,
            }
            routes = {"routes": {"r": NATIVE | {place: component}}}
            rounds = []
            for _ in range(ROUNDS):
                rate, peak = measure(folder, [MQBRIDGE, "run", "--drain", "--state-dir", "state"], routes)
                rounds.append((rate, peak, measure(folder, [BENTO, "-c"], alone)[0]))
            ours, memory, theirs = (statistics.median(column) for column in zip(*rounds, strict=True))
            print(f"{place:6} plugin {ours:7.0f} /s, Bento {theirs:7.0f} /s, {ours / theirs:4.0%}; host {memory:.0f} MiB", flush=True)


if __name__ == "__main__":
    main()
