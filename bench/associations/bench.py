"""The rate and memory of an association from RabbitMQ to Kafka and back, beside two plain routes on the same brokers.

usage: bench.py MQBRIDGE      MQB_BENCH_MESSAGES and MQB_BENCH_ROUNDS set the size
The first route forwards a backlog of requests from 100 requesters, so all are pending at once. The second reads the same Kafka topic
as their replies. The time is that of both routes, and the number of replies in each requester's queue is verified.
"""

import contextlib
import importlib
import json
import os
import pathlib
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))
real_messages = importlib.import_module("real_messages")

MESSAGES, ROUNDS = int(os.environ.get("MQB_BENCH_MESSAGES", "100000")), int(os.environ.get("MQB_BENCH_ROUNDS", "3"))
REQUESTERS = 100
SCRIPTS = pathlib.Path(__file__).resolve().parents[2] / "tests/support"

Config = dict[str, object]


@contextlib.contextmanager
def server(name: str) -> Iterator[int]:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    subprocess.run([SCRIPTS / f"start-{name}.sh", pathlib.Path(name).resolve(), str(port)], check=True)
    try:
        yield port
    finally:
        subprocess.run([SCRIPTS / "stop.sh", name, "kill"], check=True)


def drain(mqbridge: str, routes: dict[str, Config]) -> tuple[float, float]:
    """Returns the seconds and the peak memory in MiB."""
    pathlib.Path("routes.json").write_text(json.dumps({"routes": routes}))
    command = [mqbridge, "run", "routes.json", "--drain", "--strict", "--state-dir", "state", "--log-level", "error"]
    started = time.monotonic()
    done = subprocess.run(["/usr/bin/time", "--format=%M", "--output=peak", *command], capture_output=True, text=True, check=False)
    if done.returncode != 0:
        sys.exit(done.stderr)
    return time.monotonic() - started, int(pathlib.Path("peak").read_text()) / 1024


def exchange(mqbridge: str, rabbit: str, kafka: str, name: str, store: str | None) -> tuple[float, float]:
    queue: Config = {"amqp": {"url": rabbit, "queue": name}}
    drain(mqbridge, {"load": {"input": {"file": {"path": "requests", "format": "envelope_text", "resume": False}}, "output": queue}})
    to = "${metadata:mqb.src.association_to}" if store else "${metadata:reply_to}"
    service: Config = {"kafka": {"url": kafka, "topic": name, "partitions": 4}}
    requester: Config = {"amqp": {"url": rabbit, "routing_key": to}}
    if store:
        service["steps"] = [{"association": {"store": store, "reply_queue": name}}]
        requester["steps"] = [{"association_reply": {"store": store}}]
    there = drain(mqbridge, {"requests": {"input": queue, "output": service}})
    back = drain(mqbridge, {"replies": {"input": {"kafka": {"url": kafka, "topic": name, "group": name}}, "output": requester}})
    collect_replies(mqbridge, rabbit, MESSAGES // REQUESTERS)
    return there[0] + back[0], max(there[1], back[1])


def collect_replies(mqbridge: str, rabbit: str, expected: int) -> None:
    names = [f"requester{number}" for number in range(REQUESTERS)]
    queues = {name: {"amqp": {"url": rabbit, "queue": name, "create": True}} for name in names}
    drain(mqbridge, {name: {"input": queue, "output": {"file": {"path": name, "format": "lines"}}} for name, queue in queues.items()})
    for name in names:
        if [json.loads(line)["requester"] for line in pathlib.Path(name).read_text().splitlines()] != [name] * expected:
            sys.exit(f"{name} did not get its {expected} replies")
        pathlib.Path(name).unlink()


def main(mqbridge: str) -> None:
    with open("requests", "w") as requests:
        for number in range(MESSAGES):
            name = f"requester{number % REQUESTERS}"
            metadata = real_messages.pool(200)[number].headers | {"reply_to": name, "correlation_id": str(number)}
            payload = real_messages.payload(number, 200, requester=name)
            print(json.dumps({"message_id": number + 1, "payload": payload, "metadata": metadata}), file=requests)
    stores = {"plain routes": None, "association": "sqlite://{}.db?table=t", "association, durable": "sqlite://{}.db?table=t&durable=true"}
    results: dict[str, list[tuple[float, float]]] = {kind: [] for kind in stores}
    with server("rabbitmq") as rabbit_port, server("kafka") as kafka_port:
        rabbit, kafka = f"amqp://127.0.0.1:{rabbit_port}", f"127.0.0.1:{kafka_port}"
        collect_replies(mqbridge, rabbit, 0)  # declares the queues
        for round_number in range(ROUNDS):
            for position, (kind, store) in enumerate(stores.items()):
                name = f"q{round_number}-{position}"
                results[kind].append(exchange(mqbridge, rabbit, kafka, name, store and store.format(name)))
    rates = {kind: MESSAGES / statistics.median(seconds for seconds, _ in runs) for kind, runs in results.items()}
    for kind, rate in rates.items():
        peak = max(mib for _, mib in results[kind])
        print(f"{kind:22}{rate:8.0f} exchanges/s  {rate / rates['plain routes']:.2f} of plain routes  {peak:.0f} MiB")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    program = str(pathlib.Path(sys.argv[1]).resolve())
    with tempfile.TemporaryDirectory() as scratch, contextlib.chdir(scratch):
        main(program)
