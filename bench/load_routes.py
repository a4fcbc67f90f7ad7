"""Compares the CPU time in which two builds check 1,000 routes: load_routes.py BASELINE_BUILD BUILD.

Each build directory has bin/mqbridge and the plugins file, kafka, nats and sqlx. Nothing connects to a server.
"""

import json
import pathlib
import resource
import subprocess
import sys
import tempfile

ROUTES = 1000
RUNS = 5


def route(number: int) -> dict[str, object]:
    name = f"r{number}"
    inputs = [
        {"file": {"path": f"in-{name}.jsonl", "format": "jsonl"}},
        {"kafka": {"url": "localhost:9092", "topic": f"in-{name}", "group": name}},
        {"nats": {"url": "nats://localhost", "stream": name, "subject": f"{name}.new"}},
    ]
    outputs = [
        {"kafka": {"url": "localhost:9092", "topic": f"out-{name}"}},
        {"sqlx": {"url": "postgres://localhost/shop", "table": name, "key": "id"}},
        {"file": {"path": f"out-{name}.jsonl", "format": "jsonl"}},
    ]
    steps = [{"filter": "total > 100"}, {"transform": "{id: id, total: total}"}] if number % 2 else []
    return {"input": inputs[number % 3], "steps": steps, "output": outputs[number % 3]}


def children_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def check_seconds(build: pathlib.Path, file: pathlib.Path) -> float:
    start = children_seconds()
    subprocess.run([build / "bin/mqbridge", "check", "--plugin-dir", build / "plugins", file], check=True, stdout=subprocess.DEVNULL)
    return children_seconds() - start


def main() -> None:
    baseline, build = (pathlib.Path(argument) for argument in sys.argv[1:])
    routes = {f"r{number}": route(number) for number in range(ROUTES)}
    with tempfile.TemporaryDirectory() as directory:
        file = pathlib.Path(directory, "routes.json")
        file.write_text(json.dumps({"routes": routes}))
        cases = {"baseline": baseline, "build": build}
        runs = [{name: check_seconds(case, file) for name, case in cases.items()} for _ in range(RUNS)]
    best = {name: min(run[name] for run in runs) for name in cases}
    for name, seconds in best.items():
        print(f"{name}: {seconds:.3f} s, ratio {seconds / best['baseline']:.2f}")


if __name__ == "__main__":
    main()
