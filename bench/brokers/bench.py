#!/usr/bin/env python3
"""bench.py BIN_DIR [kafka|nats|amqp|mqtt…]: from one queue of a real broker to another, 199 bytes a message, with default settings, beside a
bare client. Medians of rounds that run in turn; wall time is that of the whole process.

The floor of Kafka needs librdkafka 2.2: MQB_BENCH_RDKAFKA names a folder with one, for the floor alone."""
import itertools
import json
import os
import pathlib
import statistics
import subprocess
import sys
import time

TOP = pathlib.Path(__file__).resolve().parents[2]
sys.path.append(str(TOP / "tests/brokers"))
import servers  # noqa: E402

BIN = pathlib.Path(sys.argv[1]).resolve()
ROUNDS = int(os.environ.get("MQB_BENCH_ROUNDS", 5))
COUNTS = {"kafka": 1_000_000, "nats": 200_000, "amqp": 30_000, "mqtt": 100_000}
NAMES = (f"q{n}" for n in itertools.count())


def measure(*command, **environ):
    """Wall seconds, CPU seconds, peak MiB."""
    began = time.monotonic()
    child = subprocess.Popen(list(map(str, command)), env=os.environ | environ, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE)
    said = child.stderr.read()
    _, status, usage = os.wait4(child.pid, 0)
    if status:
        sys.exit(said.decode())
    return time.monotonic() - began, usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024


class Bench:
    def __init__(self, server):
        self.server, self.count = server, COUNTS[server.type]
        self.lines, self.out = server.folder / "lines", server.folder / "out"
        subprocess.run([sys.executable, TOP / "bench/floors/gen_lines.py", str(self.count), self.lines], check=True, stdout=subprocess.DEVNULL)

    def routes(self, source, target):
        (self.server.folder / "routes.json").write_text(json.dumps({"r": {"input": source, "output": target}}))
        return self.server.folder / "routes.json"

    def drain(self, source, target):
        summary = self.server.folder / "summary"
        result = measure(BIN / "mqbridge", "run", "--drain", "--state-dir", self.server.folder / "state", "--summary", summary, self.routes(source, target))
        assert json.loads(summary.read_text())["routes"]["r"]["delivered"] == self.count
        return result

    def empty(self):
        name = next(NAMES)
        for ends in (({"static": "x"}, self.server.output(name)), (self.server.input(name), None)):
            measure(BIN / "mqbridge", "check", "--connect", self.routes(*ends))
        return name

    def full(self):
        name = self.empty()
        if self.server.type == "kafka":
            measure("kcat", "-P", "-b", self.server.url(), "-t", name, "-l", self.lines)
        else:
            self.drain({"file": {"path": str(self.lines), "format": "raw"}}, self.server.output(name))
        return name

    def fresh_file(self):
        self.out.unlink(missing_ok=True)
        return str(self.out)

    def compare(self, title, **runs):
        rounds = [{name: run() for name, run in runs.items() if run} for _ in range(ROUNDS)]
        print(f"{title}, {self.count} messages, median of {ROUNDS}")
        for name in rounds[0]:
            wall, cpu, peak = map(statistics.median, zip(*(one[name] for one in rounds)))
            ratio = statistics.median(one[name][0] / one["mqbridge"][0] for one in rounds)
            print(f"  {name:12} {self.count / wall:9.0f} /s {self.count / cpu:9.0f} /CPU s  peak {peak:5.1f} MiB   ours is {ratio:.0%} of it", flush=True)

    def hop(self):
        server = self.server
        self.compare(f"{server.type} -> {server.type}", mqbridge=lambda: self.drain(server.input(self.full()), server.output(self.empty())),
                     floor=lambda: measure(BIN / "floor_hop", server.type, server.port, self.full(), self.empty(), self.count))

    def kafka(self):
        server, topic, library = self.server, self.full(), os.environ.get("MQB_BENCH_RDKAFKA")

        def floor(work, target):
            return library and (lambda: measure(BIN / "floor_h_kafka", work, server.url(), topic, target(), self.count, LD_LIBRARY_PATH=library))

        def ours(target):
            return lambda: self.drain(server.input(topic, group_id=next(NAMES)), target())

        self.compare("kafka -> kafka", mqbridge=ours(lambda: server.output(self.empty())), floor=floor("k2k", self.empty))
        self.compare("kafka -> file", mqbridge=ours(lambda: {"file": {"path": self.fresh_file(), "format": "raw", "fsync": "off"}}), floor=floor("k2f", self.fresh_file))


if __name__ == "__main__":
    os.environ["MQB_KAFKA_HEAP"] = "1g"
    for kind in servers.ALL:
        if kind.type in (sys.argv[2:] or COUNTS):
            with kind("set_tcp_nodelay true" if kind.type == "mqtt" else "") as running:
                Bench(running).kafka() if kind.type == "kafka" else Bench(running).hop()
