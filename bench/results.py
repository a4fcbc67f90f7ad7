"""The results of a run: a file of JSON lines, named by MQB_BENCH_RESULTS, that each benchmark appends its rows to."""

import json
import os
import pathlib
import platform
import re

Figures = dict[str, float]
Rounds = dict[str, list[Figures]]  # by program; a program that failed has an empty list


def machine() -> str:
    model = re.search(r"model name\s*: (.*)", pathlib.Path("/proc/cpuinfo").read_text())
    return f"{len(os.sched_getaffinity(0))} cores ({model[1] if model else platform.machine()})"


# Resolved on import, because benchmarks change their directory.
PATH = pathlib.Path(os.environ["MQB_BENCH_RESULTS"]).resolve() if os.environ.get("MQB_BENCH_RESULTS") else None


def record(table: str, work: str, rounds: Rounds) -> None:
    """A later row with the same table and work replaces this one in the report."""
    if PATH:
        with PATH.open("a") as file:
            print(json.dumps({"table": table, "work": work, "machine": machine(), "rounds": rounds}), file=file)
