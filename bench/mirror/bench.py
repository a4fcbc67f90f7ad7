"""A mirror between two Kafka clusters, beside a warmed-up MirrorMaker 2 in the same run.

usage: /usr/bin/python3 bench.py MQBRIDGE [SCALE]      SCALE multiplies the record count of each pass; the default is 1
Both programs keep running, and copy the same backlogs of keyed JSON records in six partitions, with lz4 and idempotent producers.
Each is suspended while a backlog is written and while the other works. Two passes warm up the JVMs, and the median of three more counts.
"""

import contextlib
import hashlib
import importlib
import json
import os
import pathlib
import signal
import statistics
import subprocess
import sys
import time

sys.path += [str(pathlib.Path(__file__).resolve().parents[2] / name) for name in ("tests/support", "bench")]
results = importlib.import_module("results")
confluent_kafka, mirroring = map(importlib.import_module, ("confluent_kafka", "mirroring"))

RECORDS = 1_500_000
PARTITIONS = 6
WARM_UP_PASSES = 2
MEASURED_PASSES = 3
PATIENCE_SECONDS = 300
SESSION_MS = 600_000  # a suspended program must stay in its group
MIRRORMAKER_SETTINGS = f"""tasks.max=2
b.producer.compression.type=lz4
b.producer.batch.size={512 << 10}
b.producer.linger.ms=20
b.producer.enable.idempotence=true
a.consumer.max.poll.records=5000
b.session.timeout.ms={SESSION_MS}
b.rebalance.timeout.ms={SESSION_MS}
offset.lag.max=10000
"""


def cpu_seconds(pid: int) -> float:
    ticks = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:13]
    return sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK")


def peak_mib(pid: int) -> float:
    return int(pathlib.Path(f"/proc/{pid}/status").read_text().partition("VmHWM:")[2].split()[0]) / 1024


def record_line(number: int) -> str:
    digest = hashlib.sha256(str(number).encode()).hexdigest()
    order = {"id": number, "customer": f"customer {number % 1000}", "amount": number % 997 + 0.25, "token": digest[:32]}
    return f"{number}|{json.dumps(order | {'status': 'paid', 'created': '2026-01-31T10:00:00Z', 'note': 'leave it at the door'})}\n"


class Benchmark:
    def __init__(self, stack: contextlib.ExitStack, program: str, scale: float) -> None:
        self.source = stack.enter_context(mirroring.Cluster("A"))
        self.target = stack.enter_context(mirroring.Cluster("B"))
        self.consumer = stack.enter_context(self.target.consumer())
        self.lines = [record_line(number) for number in range(max(1, int(RECORDS * scale) // PARTITIONS))]
        self.backlog = self.source.folder / "backlog"
        self.backlog.write_text("".join(self.lines))
        self.end_offset = 0
        self.source.create("orders", PARTITIONS)
        self.ours = self.start_mqbridge(stack, program)
        mirrormaker = stack.enter_context(mirroring.MirrorMaker(self.source, self.target, "orders", MIRRORMAKER_SETTINGS))
        self.theirs = int((mirrormaker.folder / "pid").read_text().split()[0])
        for pid, topic in ((self.ours, "m.orders"), (self.theirs, "a.orders")):
            self.target.await_topic(topic, PARTITIONS)
            os.kill(pid, signal.SIGSTOP)

    def start_mqbridge(self, stack: contextlib.ExitStack, program: str) -> int:
        route = mirroring.route(self.source, self.target, "orders", "mirror", prefix="m.")
        route["input"]["kafka"]["consumer_options"] = [[name, str(SESSION_MS)] for name in ("session.timeout.ms", "max.poll.interval.ms")]
        (self.source.folder / "routes.json").write_text(json.dumps({"routes": {"r": route}}))
        command = [program, "run", "routes.json", "--log-level", "error", "--state-dir", "state"]
        process = stack.enter_context(subprocess.Popen(command, cwd=self.source.folder, stdout=subprocess.DEVNULL))
        stack.callback(process.kill)
        return process.pid

    def write_backlog(self) -> None:
        command = ["kcat", "-P", "-b", self.source.url(), "-t", "orders", "-z", "lz4", "-K", "|", "-X", "enable.idempotence=true"]
        for partition in range(PARTITIONS):
            subprocess.run([*command, "-p", str(partition), "-l", self.backlog], check=True)
        self.end_offset += len(self.lines)

    def wait(self, topic: str, minimum: int) -> int:
        """Returns the number of records in the topic, once it has reached the minimum."""
        partitions = [confluent_kafka.TopicPartition(topic, number, confluent_kafka.OFFSET_END) for number in range(PARTITIONS)]
        deadline = time.monotonic() + PATIENCE_SECONDS
        while time.monotonic() < deadline:
            count: int = sum(end.offset for end in self.consumer.offsets_for_times(partitions, timeout=60))
            if count >= minimum:
                return count
            time.sleep(0.02)
        sys.exit(f"the records did not arrive in {topic} within {PATIENCE_SECONDS} seconds")

    def verify(self, topic: str) -> None:
        """Without gaps or duplicates, each partition's last record has the offset that it has in the source."""
        for partition in range(PARTITIONS):
            self.consumer.assign([confluent_kafka.TopicPartition(topic, partition, self.end_offset - 1)])
            record = self.consumer.poll(60)
            self.consumer.unassign()
            if record.key() + b"|" + record.value() + b"\n" != self.lines[-1].encode():
                sys.exit(f"partition {partition} of {topic} differs from the source")

    def measure(self, title: str, pid: int, topic: str) -> dict[str, float]:
        """The rate counts from the first record in the target."""
        total = self.end_offset * PARTITIONS
        size = len(self.lines) * PARTITIONS
        cpu_before = cpu_seconds(pid)
        os.kill(pid, signal.SIGCONT)
        first = self.wait(topic, total - size + 1)
        began = time.monotonic()
        last = self.wait(topic, total)
        rate = (last - first) / (time.monotonic() - began)
        cpu_rate = size / max(cpu_seconds(pid) - cpu_before, 0.01)
        time.sleep(0.5)  # for the last confirmations
        os.kill(pid, signal.SIGSTOP)
        print(f"  {title:16}{rate:10,.0f} /s{cpu_rate:10,.0f} /CPU s  peak {peak_mib(pid):4.0f} MiB", flush=True)
        return {"per_second": rate, "per_cpu_second": cpu_rate, "peak_mib": peak_mib(pid)}

    def run(self) -> None:
        ours, theirs = [], []
        for number in range(WARM_UP_PASSES + MEASURED_PASSES):
            print(f"{len(self.lines) * PARTITIONS:,} records{', warming up' if number < WARM_UP_PASSES else ''}", flush=True)
            self.write_backlog()
            theirs.append(self.measure("MirrorMaker 2", self.theirs, "a.orders"))
            ours.append(self.measure("mqbridge", self.ours, "m.orders"))
        self.verify("a.orders")
        self.verify("m.orders")
        rounds = {"mqbridge": ours[WARM_UP_PASSES:], "MirrorMaker 2": theirs[WARM_UP_PASSES:]}
        results.record("mirror", f"{len(self.lines) * PARTITIONS:,} records", rounds)
        our_rate, their_rate = (statistics.median(figures["per_second"] for figures in passes) for passes in rounds.values())
        ratio = our_rate / max(their_rate, 1)
        print(f"mqbridge has {ratio:.2f} times MirrorMaker's rate, within {peak_mib(self.ours):.0f} MiB")


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    os.environ.setdefault("MQB_KAFKA_HEAP", "1g")
    os.environ.setdefault("MQB_CONNECT_JAVA", "-Xmx1g -XX:+UseParallelGC")
    with contextlib.ExitStack() as cleanup:
        Benchmark(cleanup, os.path.abspath(sys.argv[1]), float(sys.argv[2]) if sys.argv[2:] else 1).run()
