"""The rate and memory of a route with `require: [ordered]`, beside the same route without it.

usage: bench.py MQBRIDGE [OUTPUT…]      MQB_BENCH_ROUNDS sets the number of rounds
The input is a file, which is one lane, of JSON lines of 200 bytes with 1,000 keys. A third route asks only for order by key.
"""

import dataclasses
import importlib
import json
import os
import pathlib
import statistics
import subprocess
import sys
import time
import uuid
from typing import Protocol

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))
real_messages = importlib.import_module("real_messages")

ROUNDS = int(os.environ.get("MQB_BENCH_ROUNDS", "3"))
KEYS = 1000
KEY = "${payload:key}"

Config = dict[str, object]


class Server(Protocol):
    """The part of tests/support/servers.py that is used here."""

    folder: pathlib.Path

    def output(self, name: str, **more: object) -> Config: ...


@dataclasses.dataclass
class Work:
    server: str  # MODULE.CLASS in tests/support
    messages: int
    server_settings: str = ""
    output_options: Config = dataclasses.field(default_factory=dict)


@dataclasses.dataclass
class Run:
    seconds: float
    peak_mib: float


WORKS = {
    "kafka": Work("servers.Kafka", 1_000_000, output_options={"key": KEY}),
    "nats": Work("servers.Nats", 100_000),
    "nats-pipelined": Work("servers.Nats", 100_000, output_options={"pipeline_ordered": True}),
    "amqp": Work("servers.Rabbit", 10_000),
    "amqp-stream": Work("servers.Rabbit", 50_000, output_options={"queue_type": "stream"}),
    "mqtt": Work("servers.Mosquitto", 100_000, "set_tcp_nodelay true"),
    "mqtt-v3": Work("servers.Mosquitto", 100_000, "set_tcp_nodelay true", {"protocol": "v3", "envelope": True}),
    "redis_streams": Work("databases.Redis", 200_000, "appendfsync everysec"),
    "mongodb": Work("servers.MongoDb", 50_000),
    "ibmmq": Work("servers.QueueManager", 20_000),
}
ROUTES: dict[str, Config] = {
    "unordered": {},
    "ordered": {"require": ["ordered"]},
    "by key": {"require": ["ordered"], "order_by": KEY, "concurrency": 4},
}


def drain(program: pathlib.Path, server: Server, work: Work, route_options: Config) -> Run:
    name = "q" + uuid.uuid4().hex
    source = {"file": {"path": "lines", "format": "lines", "resume": False}}
    ends: Config = {"input": source, "output": server.output(name, **work.output_options)}
    (server.folder / "routes.json").write_text(json.dumps({"routes": {"r": ends | route_options}}))
    # This creates the destination, which is not part of the measurement.
    subprocess.run([program, "check", "--connect", "routes.json"], cwd=server.folder, check=True, stdout=subprocess.DEVNULL)
    command = [str(program), "run", "--drain", "--log-level", "error", "--state-dir", name, "--summary", "summary", "routes.json"]
    start = time.monotonic()
    process = subprocess.run(["/usr/bin/time", "-f", "%M", "-o", "peak", *command], cwd=server.folder, stderr=subprocess.PIPE, check=False)
    seconds = time.monotonic() - start
    if process.returncode != 0:
        sys.exit(process.stderr.decode())
    delivered = json.loads((server.folder / "summary").read_text())["routes"]["r"]["delivered"]
    if delivered != work.messages:
        sys.exit(f"{delivered} of {work.messages} messages were delivered")
    return Run(seconds, int((server.folder / "peak").read_text()) / 1024)


def compare(program: pathlib.Path, server: Server, work: Work) -> None:
    with open(server.folder / "lines", "w") as lines:
        lines.writelines(real_messages.payload(number, 199, key=f"{number % KEYS:03}") + "\n" for number in range(work.messages))
    drain(program, server, work, {})  # warms the server up
    runs: dict[str, list[Run]] = {name: [] for name in ROUTES}
    for number in range(ROUNDS):
        for name in reversed(ROUTES) if number % 2 else ROUTES:
            runs[name].append(drain(program, server, work, ROUTES[name]))
    for name, results in runs.items():
        rate = work.messages / statistics.median(run.seconds for run in results)
        ratio = statistics.median(plain.seconds / run.seconds for plain, run in zip(runs["unordered"], results, strict=True))
        peak_mib = max(run.peak_mib for run in results)
        print(f"  {name:10} {rate:9.0f} /s  {ratio:4.0%} of unordered  peak {peak_mib:.0f} MiB", flush=True)


def main(program: pathlib.Path, outputs: list[str]) -> None:
    sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "tests/support"))
    os.environ.update(MQB_KAFKA_HEAP="1g", MQB_TEST_BUILD=str(program.parents[1]))
    for output in outputs:
        work = WORKS[output]
        module, name = work.server.split(".")
        server_type = getattr(importlib.import_module(module), name)
        print(f"file -> {output}, {work.messages} messages, median of {ROUNDS}")
        with server_type(work.server_settings) as server:
            compare(program, server, work)


if __name__ == "__main__":
    if len(sys.argv) < 2 or not set(sys.argv[2:]) <= set(WORKS):
        sys.exit(f"{__doc__}The outputs are: {' '.join(WORKS)}")
    main(pathlib.Path(sys.argv[1]).resolve(), sys.argv[2:] or list(WORKS))
