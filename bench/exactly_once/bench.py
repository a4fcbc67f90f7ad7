"""Routes between different systems with `require: [exactly_once]`, beside the same routes without it.

usage: /usr/bin/python3 bench.py MQBRIDGE [SOURCE-OUTPUT...]      such as kafka-postgres; MQB_BENCH_MESSAGES sets the size of a backlog
Both forms copy equal backlogs in turn, with default options. One pass warms up the servers, and the median of three more counts.
"""

import contextlib
import hashlib
import importlib
import json
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile
import time
import uuid
from typing import Any

sys.path += [str(pathlib.Path(__file__).resolve().parents[2] / name) for name in ("tests/support", "bench")]
confluent_kafka, databases, results, servers = map(importlib.import_module, ("confluent_kafka", "databases", "results", "servers"))

Config = dict[str, Any]

SOURCES = {
    "kafka": ("Kafka", servers.Kafka, 200_000),
    "nats": ("JetStream", servers.Nats, 80_000),
    "amqp": ("RabbitMQ", servers.Rabbit, 20_000),
}
WORKS = ["kafka-postgres", "nats-kafka", "amqp-postgres", "amqp-kafka"]
FORMS = {"mqbridge, at least once": [], "mqbridge": ["exactly_once"]}
MEASURED_PASSES = 3
PATIENCE_SECONDS = 300


class Table:
    title = "PostgreSQL"

    def __init__(self, stack: contextlib.ExitStack) -> None:
        self.server = stack.enter_context(databases.Postgres())
        self.cursor = stack.enter_context(contextlib.closing(self.server.session())).cursor()

    def create(self, name: str) -> Config:
        self.server.sql(f"CREATE TABLE {name} (entry BIGSERIAL, id BIGINT, account TEXT, amount NUMERIC, token TEXT)")
        return dict(self.server.table(name))

    def progress(self, name: str) -> int:
        self.cursor.execute(f"SELECT last_value FROM {name}_entry_seq")
        return int(self.cursor.fetchone()[0])

    def count(self, name: str) -> int:
        return int(self.server.sql(f"SELECT count(*) FROM {name}")[0][0])


class Topic:
    title = "Kafka"

    def __init__(self, stack: contextlib.ExitStack) -> None:
        self.server = stack.enter_context(servers.Kafka())
        settings = {"bootstrap.servers": self.server.url(), "group.id": "bench", "isolation.level": "read_committed"}
        self.consumer = stack.enter_context(contextlib.closing(confluent_kafka.Consumer(settings)))

    def create(self, name: str) -> Config:
        admin = importlib.import_module("confluent_kafka.admin")
        client = admin.AdminClient({"bootstrap.servers": self.server.url()})
        client.create_topics([admin.NewTopic(name, 1, 1)])[name].result()
        return {"kafka": {"url": self.server.url(), "topic": name}}

    def progress(self, name: str) -> int:
        """It includes one marker for each transaction."""
        end = confluent_kafka.TopicPartition(name, 0, confluent_kafka.OFFSET_END)
        with contextlib.suppress(confluent_kafka.KafkaException):  # a new topic has no leader yet
            return int(self.consumer.offsets_for_times([end], timeout=60)[0].offset)
        return 0

    def count(self, name: str) -> int:
        command = ["kcat", "-C", "-q", "-e", "-b", self.server.url(), "-t", name, "-X", "fetch.wait.max.ms=10", "-f", "."]
        return len(subprocess.run(command, check=True, capture_output=True).stdout)


def payment_line(number: int) -> str:
    token = hashlib.sha256(str(number).encode()).hexdigest()
    return json.dumps({"id": number, "account": f"account {number % 1000}", "amount": number % 997 + 0.25, "token": token}) + "\n"


def peak_mib(pid: int) -> float:
    return int(pathlib.Path(f"/proc/{pid}/status").read_text().partition("VmHWM:")[2].split()[0]) / 1024


def cpu_seconds(pid: int) -> float:
    ticks = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:13]
    return sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK")


class Benchmark:
    def __init__(self, stack: contextlib.ExitStack, program: str, work: str) -> None:
        source, output = work.split("-")
        title, server, size = SOURCES[source]
        self.program = program
        self.size = int(os.environ.get("MQB_BENCH_MESSAGES", size))
        self.source = stack.enter_context(server())
        self.output: Table | Topic = Table(stack) if output == "postgres" else Topic(stack)
        self.title = f"{title} to {self.output.title}, {self.size:,} messages"
        self.folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        (self.folder / "backlog").write_text("".join(map(payment_line, range(self.size))))

    def command(self, name: str, route: Config) -> list[str]:
        path = self.folder / "routes.json"
        path.write_text(json.dumps({"routes": {name: route}}))
        return [self.program, "run", str(path), "--log-level", "error", "--state-dir", str(self.folder / name)]

    def write_backlog(self, name: str) -> None:
        backlog = {"file": {"path": str(self.folder / "backlog"), "format": "lines", "resume": False}}
        route = {"input": backlog, "output": self.source.output(name)}
        subprocess.run([*self.command(name, route), "--drain"], check=True, capture_output=True)

    def wait(self, name: str, minimum: int, process: subprocess.Popen[bytes]) -> int:
        deadline = time.monotonic() + PATIENCE_SECONDS
        while (progress := self.output.progress(name)) < minimum:
            if process.poll() is not None or time.monotonic() > deadline:
                sys.exit(f"{self.title}: only {progress} arrived")
            time.sleep(0.01)
        return progress

    def verify(self, name: str) -> None:
        deadline = time.monotonic() + PATIENCE_SECONDS
        while (count := self.output.count(name)) != self.size:
            if count > self.size or time.monotonic() > deadline:
                sys.exit(f"{self.title}: {count} arrived")

    def measure(self, requirements: list[str]) -> dict[str, float]:
        """The rate counts from the first messages in the output."""
        name = "q" + uuid.uuid4().hex[:12]
        route = {"require": requirements, "input": self.source.input(name), "output": self.output.create(name)}
        if requirements and self.source.type == "amqp":
            route["input"]["steps"] = [{"unique_id": {"id": "${payload:id}"}}]
        self.write_backlog(name)
        with subprocess.Popen(self.command(name, route), stdout=subprocess.DEVNULL) as process:
            try:
                first = self.wait(name, 2, process)
                began = time.monotonic()
                self.wait(name, self.size, process)
                rate = (self.size - first) / (time.monotonic() - began)
                self.verify(name)
                return {"per_second": rate, "per_cpu_second": self.size / cpu_seconds(process.pid), "peak_mib": peak_mib(process.pid)}
            finally:
                process.kill()

    def run(self) -> None:
        print(self.title, flush=True)
        rounds: dict[str, list[dict[str, float]]] = {form: [] for form in FORMS}
        for number in range(1 + MEASURED_PASSES):
            for form, requirements in FORMS.items():
                figures = self.measure(requirements)
                print(f"  {form:24}{figures['per_second']:10,.0f} /s  peak {figures['peak_mib']:4.0f} MiB", flush=True)
                if number > 0:
                    rounds[form].append(figures)
        results.record("exactly_once", self.title, rounds)
        at_least_once, exactly_once = (statistics.median(figures["per_second"] for figures in passes) for passes in rounds.values())
        print(f"  exactly once has {exactly_once / at_least_once:.0%} of the rate", flush=True)


if __name__ == "__main__":
    if len(sys.argv) < 2 or set(sys.argv[2:]) - set(WORKS):
        sys.exit(f"{__doc__}The routes are {', '.join(WORKS)}.")
    for chosen in sys.argv[2:] or WORKS:
        with contextlib.ExitStack() as cleanup:
            Benchmark(cleanup, os.path.abspath(sys.argv[1]), chosen).run()
