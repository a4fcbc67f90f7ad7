#!/usr/bin/env python3
"""bench.py MQBRIDGE PLUGIN_DIR [MESSAGES]: compares the network template with its version of 0.5.0, which used the batch interfaces.

Builds both with -O2, sends messages to the template's server and drains them. Prints the host's median processor time for each
direction, and the median of the rounds' ratios, which should be at most 1.1.
"""

import json
import os
import pathlib
import resource
import socket
import statistics
import subprocess
import sys
import tarfile
import tempfile

TREE = pathlib.Path(__file__).resolve().parents[2]
ROUNDS = 21
COMPILE = [os.environ.get("CXX", "c++"), "-std=c++23", "-O2", "-DNDEBUG", "-fPIC", "-fvisibility=hidden"]
COMPILE += [f"-I{TREE / folder}" for folder in ("plugin-api/include", "sdk/include", "sdk/lib")]
CONNECTION = ("tcp/connection.cpp", "net/client_socket.cpp", "net/tls.cpp")


def build(folder: pathlib.Path) -> None:
    with tarfile.open(TREE / "tests/old-data/811e4341-guides.tar.gz") as archive:
        released = archive.extractfile("sdk/template-network/plugin.cpp")
        assert released is not None
        sources = {"batch": released.read().decode().replace(" sdk::offer_surface,", "")}
    sources["simple"] = (TREE / "sdk/template-network/plugin.cpp").read_text()
    (folder / "tcp.cpp").write_text("".join(f'#include "{name}"\n' for name in CONNECTION))
    subprocess.run([*COMPILE, "-c", "tcp.cpp"], cwd=folder, check=True)
    for name, text in sources.items():
        (folder / f"{name}.cpp").write_text(text.replace("@NAME@", name))
        link = ["-shared", "tcp.o", "-lssl", "-lcrypto", "-o", f"libmqb_{name}.so"]
        subprocess.run([*COMPILE, f"{name}.cpp", *link], cwd=folder, check=True, umask=0o022)


def processor_seconds(command: list[str], folder: pathlib.Path, route: dict[str, object], count: int) -> float:
    (folder / "routes.json").write_text(json.dumps({"routes": {"r": route}}))
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    subprocess.run([*command, "run", "routes.json", "--drain", "--summary", "summary.json"], cwd=folder, check=True, capture_output=True)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    assert json.loads((folder / "summary.json").read_text())["routes"]["r"]["delivered"] == count
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def measure(mqbridge: str, folder: pathlib.Path, port: int, count: int) -> dict[tuple[str, str], list[float]]:
    (folder / "in.txt").write_text(("x" * 200 + "\n") * count)
    times: dict[tuple[str, str], list[float]] = {}
    for number in range(ROUNDS):
        for name in ("batch", "simple") if number % 2 else ("simple", "batch"):
            queue = {name: {"url": f"127.0.0.1:{port}", "queue": "q"}}
            routes: dict[str, dict[str, object]] = {
                "output": {"input": {"file": {"path": "in.txt", "resume": False}}, "output": queue},
                "input": {"input": queue, "output": {"null": {}}},
            }
            for side, route in routes.items():
                seconds = processor_seconds([mqbridge, "--plugin", f"./libmqb_{name}.so"], folder, route, count)
                times.setdefault((side, name), []).append(seconds)
    return times


def main() -> None:
    mqbridge, plugins = map(os.path.abspath, sys.argv[1:3])
    count = int(sys.argv[3]) if len(sys.argv) > 3 else 10_000
    os.environ.update(MQB_PLUGIN_PATH=plugins, MQB_STATE_DIR="state")
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        port = probe.getsockname()[1]
    command = [sys.executable, str(TREE / "sdk/template-network/server.py"), str(port)]
    with tempfile.TemporaryDirectory() as scratch, subprocess.Popen(command, stdout=subprocess.PIPE) as server:
        try:
            build(pathlib.Path(scratch))
            assert server.stdout is not None
            server.stdout.readline()
            times = measure(mqbridge, pathlib.Path(scratch), port, count)
        finally:
            server.kill()
    for side in ("input", "output"):
        batch, simple = (statistics.median(times[side, name]) for name in ("batch", "simple"))
        ratio = statistics.median(new / old for new, old in zip(times[side, "simple"], times[side, "batch"], strict=True))
        print(f"{side}: batch {batch:.3f} s, simple {simple:.3f} s, ratio {ratio:.2f}")


if __name__ == "__main__":
    main()
