"""Measures the Kafka output's index of ids: kafka_ids.py MQBRIDGE BROKERS COUNT. It leaves its topics behind."""

import json
import os
import pathlib
import subprocess
import sys
import tempfile
import time


def run(label: str, folder: pathlib.Path, ids: range, state: str) -> None:
    with (folder / "in").open("w") as lines:
        lines.writelines(f'{{"id":{number}}}\n' for number in ids)
    command = [sys.argv[1], "run", "route.json", "--drain", "--state-dir", state, "--summary", "summary.json"]
    start = time.monotonic()
    with subprocess.Popen(command, cwd=folder) as host:
        _, status, usage = os.wait4(host.pid, 0)
    seconds = time.monotonic() - start
    if status != 0:
        sys.exit(f"{label}: the host failed")
    disk = sum(path.stat().st_size for path in (folder / state).rglob("ids.sqlite*"))
    print(f"{label}: {seconds:.1f} s, {usage.ru_utime + usage.ru_stime:.1f} s of CPU, {usage.ru_maxrss >> 10} MiB resident")
    print(f"{disk >> 20} MiB on disk", (folder / "summary.json").read_text(), flush=True)


def main() -> None:
    count = int(sys.argv[3])
    with tempfile.TemporaryDirectory() as scratch:
        folder = pathlib.Path(scratch)
        source = {"file": {"path": "in", "format": "lines", "resume": False}, "steps": [{"unique_id": {"id": "$${payload:id}"}}]}
        target = {"kafka": {"url": sys.argv[2], "topic": folder.name}}
        route = {"input": source, "output": target, "require": ["exactly_once"]}
        (folder / "route.json").write_text(json.dumps({"routes": {"ids": route}}))
        run("write", folder, range(count), "first")
        run("restart", folder, range(0, count, 1000), "first")
        run("rebuild", folder, range(0, count, 1000), "second")


if __name__ == "__main__":
    main()
