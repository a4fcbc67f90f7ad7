"""An ordered capture from PostgreSQL to Kafka in Debezium's format, beside a warmed-up Debezium in the same run.

usage: /usr/bin/python3 bench.py MQBRIDGE [SCALE]      SCALE multiplies the row counts and the time limit; the default is 1
Both programs read the same inserts from copies of one slot, and write one partition with lz4 and without schemas. A rate counts from the
first record in Kafka, so it excludes startup and the server's decoding of a transaction before its commit. mqbridge must deliver every
row. Debezium is stopped after 30 seconds of each pass.
"""

import contextlib
import dataclasses
import importlib
import json
import os
import pathlib
import re
import subprocess
import sys
import time
import uuid
from collections.abc import Callable

sys.path += [str(pathlib.Path(__file__).resolve().parents[2] / name) for name in ("tests/support", "bench")]
results = importlib.import_module("results")
confluent_kafka, admin, databases, debezium, servers = map(
    importlib.import_module, ("confluent_kafka", "confluent_kafka.admin", "databases", "debezium", "servers")
)

DEBEZIUM_SECONDS = 30
PATIENCE_SECONDS = 600
DEBEZIUM_SETTINGS = {
    "snapshot.mode": "no_data",
    "poll.interval.ms": 20,
    "producer.override.compression.type": "lz4",
    "producer.override.batch.size": 512 << 10,
    "producer.override.linger.ms": 20,
}


@dataclasses.dataclass
class Sample:
    records: int
    seconds: float
    cpu_seconds: float
    peak_mib: float


def sample(pid: int, records: int) -> Sample:
    ticks = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:13]
    peak = re.search(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{pid}/status").read_text())
    if not peak:
        sys.exit("the capture has ended early")
    return Sample(records, time.monotonic(), sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK"), int(peak[1]) / 1024)


class Benchmark:
    def __init__(self, stack: contextlib.ExitStack, program: str, scale: float) -> None:
        self.program = program
        self.scale = scale
        self.rows = 0
        self.postgres = stack.enter_context(databases.Postgres("max_wal_size = 20GB\ncheckpoint_timeout = 1h\nautovacuum = off"))
        self.kafka = stack.enter_context(servers.Kafka())
        self.connect = stack.enter_context(debezium.Connect(self.kafka))
        client = {"bootstrap.servers": self.kafka.url(), "log_level": 2}
        self.admin = admin.AdminClient(client)
        self.consumer = confluent_kafka.Consumer(client | {"group.id": "unused", "enable.auto.commit": False, "fetch.wait.max.ms": 10})
        stack.callback(self.consumer.close)
        columns = "id BIGINT PRIMARY KEY, name TEXT, amount NUMERIC(10,2), created TIMESTAMPTZ, note TEXT"
        self.postgres.sql(f"CREATE TABLE orders ({columns})", "CREATE PUBLICATION dbz_publication FOR TABLE orders")

    def insert(self, transactions: int, size: int) -> None:
        """Leaves the rows waiting in the slot `base`."""
        self.rows = transactions * size
        print(f"{transactions:,} transaction(s) of {size:,} rows", flush=True)
        self.postgres.sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active", "TRUNCATE orders")
        self.postgres.sql("SELECT pg_create_logical_replication_slot('base', 'pgoutput')")
        insert = "INSERT INTO orders SELECT n, 'customer ' || n % 1000, n % 997 + 0.25, clock_timestamp(), md5(n::text)"
        self.postgres.sql(*(f"{insert} FROM generate_series({first}, {first + size - 1}) n" for first in range(0, self.rows, size)))

    def measure(self, title: str, start: Callable[[str, contextlib.ExitStack], int], limit: float = float("inf")) -> dict[str, float]:
        """`start` gets the name of the slot and the topic prefix, and returns the process id."""
        name = "b" + uuid.uuid4().hex[:8]
        topic = f"{name}.public.orders"
        self.admin.create_topics([admin.NewTopic(topic, 1, 1)])[topic].result()
        self.postgres.sql(f"SELECT pg_copy_logical_replication_slot('base', '{name}')")
        began = time.monotonic()
        with contextlib.ExitStack() as stack:
            pid = start(name, stack)
            first = self.wait(pid, topic, lambda now: now.records > 0)
            last = self.wait(pid, topic, lambda now: now.records >= self.rows or now.seconds - first.seconds > limit)
        self.verify(topic, last.records)
        records = last.records - first.records
        rate = records / (last.seconds - first.seconds)
        cpu_rate = records / max(last.cpu_seconds - first.cpu_seconds, 0.01)
        figures = f"  {title:22}{rate:9,.0f} /s{cpu_rate:10,.0f} /CPU s  peak {last.peak_mib:4.0f} MiB"
        print(f"{figures}{last.records:11,} records, the first after {first.seconds - began:.1f} s", flush=True)
        return {"per_second": rate, "per_cpu_second": cpu_rate, "peak_mib": last.peak_mib}

    def wait(self, pid: int, topic: str, condition: Callable[[Sample], bool]) -> Sample:
        deadline = time.monotonic() + PATIENCE_SECONDS
        while time.monotonic() < deadline:
            time.sleep(0.05)
            with contextlib.suppress(confluent_kafka.KafkaException):  # a new topic has no leader at first
                now = sample(pid, self.consumer.get_watermark_offsets(confluent_kafka.TopicPartition(topic, 0), timeout=60)[1])
                if condition(now):
                    return now
        sys.exit(f"the records did not arrive in {topic} within {PATIENCE_SECONDS} seconds")

    def verify(self, topic: str, records: int) -> None:
        """Without gaps, duplicates or reordering, each row's id is its offset. Eleven records are checked."""
        for offset in ((records - 1) * tenth // 10 for tenth in range(11)):
            self.consumer.assign([confluent_kafka.TopicPartition(topic, 0, offset)])
            event = json.loads(self.consumer.poll(60).value())
            self.consumer.unassign()
            if event["after"]["id"] != offset:
                sys.exit(f"the record at offset {offset} is {event}")

    def start_mqbridge(self, name: str, stack: contextlib.ExitStack) -> int:
        source = {"url": self.postgres.url(), "publication": "dbz_publication", "slot_name": name, "topic_prefix": name}
        target = {"url": self.kafka.url(), "topic": "${metadata:cdc.topic}"}
        route = {
            "require": ["at_least_once", "ordered"],
            "send_window": 16,  # the default for a templated topic, 128, takes over 100 MiB while the broker lags
            "input": {"postgres_cdc": source | {"format": "debezium"}},
            "output": {"kafka": target},
        }
        (self.kafka.folder / "routes.json").write_text(json.dumps({"routes": {"r": route}}))
        command = [self.program, "run", "routes.json", "--log-level", "error", "--state-dir", name]
        process = stack.enter_context(subprocess.Popen(command, cwd=self.kafka.folder, stdout=subprocess.DEVNULL))
        stack.callback(process.terminate)
        return process.pid

    def start_debezium(self, name: str, stack: contextlib.ExitStack) -> int:
        self.connect.capture(name, self.postgres, settings=DEBEZIUM_SETTINGS)
        stack.callback(self.connect.remove, name)
        # An orderly stop would read the rest of the transaction.
        stack.callback(self.postgres.sql, "SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE active")
        return int((self.connect.folder / "pid").read_text().split()[0])

    def compare(self, work: str) -> None:
        ours = self.measure("mqbridge", self.start_mqbridge)
        theirs = self.measure("Debezium", self.start_debezium, DEBEZIUM_SECONDS * self.scale)
        print(f"  mqbridge has {ours['per_second'] / max(theirs['per_second'], 1):.1f} times Debezium's rate", flush=True)
        results.record("debezium", f"{self.rows:,} rows in {work}", {"mqbridge": [ours], "Debezium": [theirs]})

    def run(self) -> None:
        self.insert(int(1000 * self.scale), 1000)
        self.measure("Debezium, warming up", self.start_debezium, DEBEZIUM_SECONDS * self.scale)
        self.measure("mqbridge, warming up", self.start_mqbridge)  # for the broker's JVM
        self.compare("transactions of 1,000")
        self.insert(1, int(5_000_000 * self.scale))
        self.compare("one transaction")


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    os.environ.setdefault("MQB_KAFKA_HEAP", "1g")
    os.environ.setdefault("MQB_CONNECT_JAVA", "-Xmx1g -XX:+UseParallelGC")
    with contextlib.ExitStack() as cleanup:
        Benchmark(cleanup, os.path.abspath(sys.argv[1]), float(sys.argv[2]) if sys.argv[2:] else 1).run()
