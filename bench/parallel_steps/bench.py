"""usage: bench.py MQBRIDGE      compares ordered `json_schema` and `xml` steps on two cores and on one

With MQB_BENCH_PEERS, Bento does the same work on two cores, with the single pipeline thread that keeps its order.
"""

import json
import os
import pathlib
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass

ROUNDS = 3
MESSAGES = 300_000
PEER_MESSAGES = 20_000
ITEM_SCHEMA = {"type": "object", "properties": {"sku": {"type": "string"}, "qty": {"type": "integer"}}}
SCHEMA = {"type": "object", "required": ["id"], "properties": {"id": {"type": "string"}, "items": {"type": "array", "items": ITEM_SCHEMA}}}


@dataclass(frozen=True)
class Work:
    step: str
    options: object
    bento_options: object
    line: str  # with %d for the message's number


WORKS = [
    Work(
        "json_schema",
        {"schema": SCHEMA},
        {"schema": json.dumps(SCHEMA)},
        json.dumps({"id": "order-%d", "items": [{"sku": "a1", "qty": 3, "price": 1.5}] * 4}),
    ),
    Work(
        "xml",
        {"to": "json"},
        {"operator": "to_json"},
        '<o id="order-%d">' + "<item><sku>a1</sku><qty>3</qty><price>1.5</price></item>" * 4 + "</o>",
    ),
]


def measure_rate(work: Work, command: list[str], cores: list[int], count: int) -> float:
    pathlib.Path("in").write_text("".join(work.line % number + "\n" for number in range(count)))
    pathlib.Path("out").unlink(missing_ok=True)
    shutil.rmtree("state", ignore_errors=True)
    began = time.monotonic()
    subprocess.run(["taskset", "--cpu-list", ",".join(map(str, cores)), *command], check=True, capture_output=True)
    seconds = time.monotonic() - began
    numbers = re.findall(rb"order-(\d+)", pathlib.Path("out").read_bytes())
    if list(map(int, numbers)) != list(range(count)):
        sys.exit(f"{command[0]}: the output of {work.step} is incomplete or out of order")
    return count / seconds


def compare(work: Work, program: str, bento: str | None, cores: list[int]) -> None:
    source = {"file": {"path": "in", "format": "lines", "resume": False}, "steps": [{work.step: work.options}]}
    route = {"input": source, "output": {"file": {"path": "out", "format": "lines"}}}
    pathlib.Path("routes.json").write_text(json.dumps({"routes": {"r": route}}))
    ours = [program, "run", "routes.json", "--drain", "--state-dir", "state"]
    runs = {"two cores": (ours, cores, MESSAGES), "one core": (ours, cores[:1], MESSAGES)}
    if bento:
        stream = {
            "http": {"enabled": False},
            "input": {"file": {"paths": ["in"]}},
            "pipeline": {"threads": 1, "processors": [{work.step: work.bento_options}]},
            "output": {"file": {"path": "out"}},
        }
        pathlib.Path("bento.yaml").write_text(json.dumps(stream))
        runs["Bento"] = ([bento, "-c", "bento.yaml"], cores, PEER_MESSAGES)
    rounds = [{name: measure_rate(work, *run) for name, run in runs.items()} for _ in range(ROUNDS)]
    print(f"{work.step}, median of {ROUNDS}")
    for name in runs:
        rate = statistics.median(rates[name] for rates in rounds)
        ratio = statistics.median(rates[name] / rates["one core"] for rates in rounds)
        print(f"  {name:10} {rate:9,.0f} /s   {ratio:.2f} of one core", flush=True)


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    cores = sorted(os.sched_getaffinity(0))[:2]
    if len(cores) < 2:
        sys.exit("this benchmark needs two cores")
    program = os.path.abspath(sys.argv[1])
    peers = os.environ.get("MQB_BENCH_PEERS")
    bento = os.path.abspath(f"{peers}/bento") if peers else None
    with tempfile.TemporaryDirectory(prefix="mqb-bench-") as scratch:
        os.chdir(scratch)
        for work in WORKS:
            compare(work, program, bento, cores)


if __name__ == "__main__":
    main()
