"""Times every step, format, function family, everyday command and language binding at a usual size and at ten times that.

Each work runs with ten times the messages, and with ten times the bytes in each message. The CPU time of a run with one message is
subtracted. The rows are sorted by their growth, so that failures and the works furthest from linear come first.
The bindings' rows need the package mqbridge in `python3` and in `node` (NODE_PATH).
"""

import argparse
import contextlib
import dataclasses
import functools
import importlib
import math
import os
import pathlib
import re
import resource
import subprocess
import sys
import tempfile

import works

BENCH = pathlib.Path(__file__).resolve().parents[1]
sys.path.append(str(BENCH))
results = importlib.import_module("results")

FACTOR, MOST_GROWTH = 10, 12
SHORTEST_SECONDS = 0.02  # below this, the growth is noise
TIMEOUT = 600
# By what grows: the usual number of messages, and their usual size.
USUAL = {"messages": (50_000, 1000), "bytes": (500, 20_000)}


@dataclasses.dataclass
class Row:
    name: str
    grows: str
    usual: float = 0  # CPU seconds
    large: float = 0
    failure: str = ""

    def growth(self) -> float:
        return math.inf if self.failure else self.large / max(self.usual, SHORTEST_SECONDS)

    def __str__(self) -> str:
        title = f"{self.name:34} {self.grows:8}"
        if self.failure:
            return f"{title} failed: {self.failure}"
        remark = "too short to tell" if self.usual < SHORTEST_SECONDS else "not linear" if self.growth() > MOST_GROWTH else ""
        return f"{title} {self.usual:7.2f} s {self.large:7.2f} s {self.growth():6.1f} times  {remark}".rstrip()


@functools.cache
def source_file(folder: pathlib.Path, messages: int, size: int) -> pathlib.Path:
    file = folder / f"{messages}-{size}.jsonl"
    subprocess.run([sys.executable, BENCH / "real_messages.py", "lines", str(size), file, str(messages)], check=True)
    return file


def children_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


@dataclasses.dataclass
class Sweep:
    programs: pathlib.Path
    folder: pathlib.Path
    scale: float
    rounds: int

    def seconds(self, work: works.Work, messages: int, size: int) -> float:
        """A drain fails if a message is not delivered."""
        with tempfile.TemporaryDirectory(dir=self.folder) as scratch, contextlib.chdir(scratch):
            os.link(source_file(self.folder, messages, size), works.SOURCE)
            command = work.prepare(works.Input(self.programs, messages))
            before = children_seconds()
            subprocess.run(command, check=True, timeout=TIMEOUT, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE)
            return children_seconds() - before

    def row(self, work: works.Work, grows: str) -> Row:
        messages, size = USUAL[grows]
        messages = max(round(messages * work.share * self.scale), 1)
        large_input = (messages * FACTOR, size) if grows == "messages" else (messages, size * FACTOR)
        try:
            rounds = [[self.seconds(work, *one) for one in ((1, 1000), (messages, size), large_input)] for _ in range(self.rounds)]
        except subprocess.CalledProcessError as error:
            lines = error.stderr.decode(errors="replace").splitlines() or [f"exit code {error.returncode}"]
            return Row(work.name, grows, failure=next((line for line in lines if re.search("error|warn", line, re.I)), lines[0]))
        except (OSError, subprocess.TimeoutExpired) as error:
            return Row(work.name, grows, failure=str(error))
        start, usual, large = map(min, zip(*rounds, strict=True))
        row = Row(work.name, grows, max(usual - start, 0), max(large - start, 0))
        results.record("sweep", f"{work.name}, {grows}", {"mqbridge": [{"usual_seconds": row.usual, "large_seconds": row.large}]})
        return row


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("programs", type=pathlib.Path, help="the directory with mqbridge and bench_embedded")
    parser.add_argument("--only", default="", metavar="PATTERN", help="measure the works whose names match this regular expression")
    parser.add_argument("--grow", choices=USUAL, help="multiply only this")
    parser.add_argument("--scale", type=float, default=1, help="multiply the number of messages (default: 1)")
    parser.add_argument("--rounds", type=int, default=1, help="take the shortest time of this many (default: 1)")
    parser.add_argument("--list", action="store_true", help="print the names of the works")
    options = parser.parse_args()
    selected = [work for work in works.all_works() if re.search(options.only, work.name)]
    if not selected:
        parser.error("no work matches --only; --list prints their names")
    if options.list:
        print(*(work.name for work in selected), sep="\n")
        return
    programs = options.programs.resolve()
    os.environ["MQB_STATE_DIR"] = "state"  # in the directory of each run
    os.environ.setdefault("MQB_PLUGIN_PATH", str(programs.parent / "plugins"))
    rows = []
    with tempfile.TemporaryDirectory(prefix="mqb-bench-") as scratch:
        sweep = Sweep(programs, pathlib.Path(scratch), options.scale, options.rounds)
        for work in selected:
            for grows in (one for one in work.grows if options.grow in (None, one)):
                rows.append(sweep.row(work, grows))
                print(rows[-1], file=sys.stderr)
    print(f"{'Work':34} {'Grows':8} {'Usual':>9} {'Tenfold':>9} {'Growth':>6}")
    print(*sorted(rows, key=Row.growth, reverse=True), sep="\n")
    sys.exit(any(row.failure for row in rows))


if __name__ == "__main__":
    main()
