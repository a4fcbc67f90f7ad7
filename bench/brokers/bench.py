#!/usr/bin/env python3
"""bench.py BIN_DIR [kafka|nats|amqp|mqtt|mongodb|zeromq|ibmmq…]: from one queue of a real broker to another, 199 bytes a message, with default settings, beside a
bare client. Medians of rounds that run in turn; wall time is that of the whole process.

The floor of Kafka needs librdkafka 2.2: MQB_BENCH_RDKAFKA names a folder with one, for the floor alone. MQB_BENCH_PEERS names one with bento,
mq-bridge-app and rdkafka_performance, which then run too, at their best known tuning. With --memory: the peak at two backlogs instead.
With --templated: an output with a template against one with a fixed destination."""
import concurrent.futures
import itertools
import json
import os
import pathlib
import signal
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.parse

TOP = pathlib.Path(__file__).resolve().parents[2]
sys.path.append(str(TOP / "tests/support"))
import servers  # noqa: E402

BIN = pathlib.Path(sys.argv[1]).resolve()
ROUNDS = int(os.environ.get("MQB_BENCH_ROUNDS", 5))
PEERS = os.environ.get("MQB_BENCH_PEERS")
LIMIT = 60  # seconds, for a peer
COUNTS = {"kafka": 1_000_000, "nats": 200_000, "amqp": 30_000, "mqtt": 100_000, "mongodb": 300_000, "zeromq": 3_000_000, "ibmmq": 50_000}
NAMES = (f"q{n}" for n in itertools.count())


def measure(*command, until=None, end_by=signal.SIGKILL, **environ):
    """Wall seconds, CPU seconds, peak MiB. until: of a program that does not end, whether its work is done."""
    with tempfile.TemporaryFile() as said:
        began = time.monotonic()
        child = subprocess.Popen(list(map(str, command)), env=os.environ | environ, stdout=said, stderr=said)
        while until and not until() and time.monotonic() - began < LIMIT:
            time.sleep(0.02)
        if until:
            os.kill(child.pid, end_by)
        _, status, usage = os.wait4(child.pid, 0)
        wall = time.monotonic() - began
        if wall >= LIMIT if until else status:
            sys.exit(os.pread(said.fileno(), 4000, 0).decode())
    return wall, usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024


class Bench:
    def __init__(self, server, count):
        self.server, self.count = server, count
        self.lines, self.out = server.folder / "lines", server.folder / "out"
        subprocess.run([sys.executable, TOP / "bench/real_messages.py", "lines", "200", self.lines, str(self.count)], check=True, stdout=subprocess.DEVNULL)

    def routes(self, source, target):
        (self.server.folder / "routes.json").write_text(json.dumps({"routes": {"r": {"input": source, "output": target or {"null": {}}}}}))
        return self.server.folder / "routes.json"

    def drain(self, source, target):
        summary = self.server.folder / "summary"
        result = measure(BIN / "mqbridge", "run", "--drain", "--state-dir", self.server.folder / "state", "--summary", summary, self.routes(source, target))
        assert json.loads(summary.read_text())["routes"]["r"]["delivered"] == self.count
        return result

    def write(self, name, **fields):
        return self.drain({"file": {"path": str(self.lines), "format": "lines", "resume": False}}, self.server.output(name, **fields))

    def loop(self, work, name="-"):
        return measure(BIN / "floor_loop", work, self.server.url(), name, self.count, self.lines)

    def empty(self):
        name = next(NAMES)
        for ends in (({"static": "x"}, self.server.output(name)), (self.server.input(name), None)):
            measure(BIN / "mqbridge", "check", "--connect", self.routes(*ends))
        if self.server.type == "mqtt":  # only a run creates the session
            measure(BIN / "mqbridge", "run", "--drain", "--state-dir", self.server.folder / "state", self.routes(*ends))
        return name

    def full(self, name=None):
        name = name or self.empty()
        if self.server.type == "kafka":
            measure("kcat", "-P", "-b", self.server.url(), "-t", name, "-l", self.lines)
        else:
            self.write(name)
        return name

    def fresh_file(self):
        self.out.unlink(missing_ok=True)
        return str(self.out)

    def compare(self, title, **runs):
        rounds = [{name: run() for name, run in runs.items() if run} for _ in range(ROUNDS + 1)][1:]  # the first one warms the server up
        print(f"{title}, {self.count} messages, median of {ROUNDS}")
        for name in rounds[0]:
            wall, cpu, peak = map(statistics.median, zip(*(one[name] for one in rounds)))
            ratio = statistics.median(one[name][0] / one["mqbridge"][0] for one in rounds)
            print(f"  {name:20} {self.count / wall:9.0f} /s {self.count / cpu:9.0f} /CPU s  peak {peak:5.1f} MiB   ours is {ratio:.0%} of it", flush=True)

    def hop(self):
        server = self.server
        self.compare(f"{server.type} -> {server.type}", mqbridge=lambda: self.drain(server.input(self.full()), server.output(self.empty())),
                     floor=lambda: measure(BIN / "floor_hop", server.type, server.port, self.full(), self.empty(), self.count))

    def mongodb(self):
        self.compare("file -> mongodb", mqbridge=lambda: self.write(next(NAMES)), floor=lambda: self.loop("insert", next(NAMES)),
                     host_alone=lambda: self.drain({"file": {"path": str(self.lines), "format": "lines", "resume": False}}, None))

    def ibmmq(self):
        full = []

        def filled():
            return full.append(self.empty()) or full[-1]

        self.compare("file -> ibmmq", mqbridge=lambda: self.write(filled()), floor=lambda: self.loop("put", filled()))
        self.compare("ibmmq -> null", mqbridge=lambda: self.drain(self.server.input(full.pop()), None), floor=lambda: self.loop("get", full.pop()))

    def zeromq(self):
        def pair(read, write):
            with concurrent.futures.ThreadPoolExecutor() as other:
                reading, written = other.submit(read), write()
                return reading.result()[0], reading.result()[1] + written[1], max(reading.result()[2], written[2])

        def pull():
            return measure(BIN / "mqbridge", "transfer", f"zmq://127.0.0.1:{self.server.port}?bind=true&format=raw", "null:", "--limit", self.count, MQB_STATE_DIR=f"{self.server.folder}/puller")

        self.compare("push -> pull, two processes", mqbridge=lambda: pair(pull, lambda: self.write("-", format="raw")),
                     floor=lambda: pair(lambda: self.loop("pull"), lambda: self.loop("push")))

    def templated(self):
        """A template over 100 destinations against a fixed one. The destinations exist after the first round."""
        server, name = self.server, next(NAMES)
        more = {"kafka": {"partitions": 1}, "nats": {"stream": name}}.get(server.type, {})

        def write(suffix):
            subject = {"subject": f"{name}.{suffix}"} if server.type == "nats" else {}
            return lambda: self.write(f"{name}_{suffix}", **more, **subject)

        self.compare(f"file -> {server.type}, 100 destinations", mqbridge=write("${expr:id % 100}"), fixed=write("all"),
                     floor=server.type == "kafka" and (lambda: self.loop("spread", name)))

    def memory(self):
        """Of the first ten seconds at each backlog."""
        name = self.empty()
        for times in (1, 5):
            for _ in range(times):
                self.full(name)
            routes, end = self.routes(self.server.input(name), self.server.output(self.empty())), time.monotonic() + 10
            _, cpu, peak = measure(BIN / "mqbridge", "run", "--state-dir", self.server.folder / "state", routes, until=lambda: time.monotonic() > end, end_by=signal.SIGTERM)
            print(f"{self.server.type}, a backlog of at least {times * self.count}: peak {peak:.1f} MiB, in {cpu:.1f} CPU s", flush=True)

    def peers_of_kafka(self, topic):
        """Those into Kafka, and those into a file."""
        import confluent_kafka
        url = self.server.url()
        client = confluent_kafka.Consumer({"bootstrap.servers": url, "group.id": "ends", "log_level": 0})

        def into_topic(command):
            name = self.empty()
            ends = [confluent_kafka.TopicPartition(name, n, confluent_kafka.OFFSET_END) for n in range(4)]
            return measure(*command(name), until=lambda: sum(one.offset for one in client.offsets_for_times(ends, LIMIT)) >= self.count)

        def into_file(command):
            return measure(*command(self.fresh_file()), until=lambda: self.out.exists() and self.out.stat().st_size >= self.lines.stat().st_size)

        def bento(output, period, **tuning):
            source = {"seed_brokers": [url], "topics": [topic], "consumer_group": next(NAMES), "batching": {"count": 1024, "period": period}} | tuning
            (config := self.server.folder / "bento.yaml").write_text(json.dumps({"http": {"enabled": False}, "input": {"kafka_franz": source}, "output": output}))
            return f"{PEERS}/bento", "-c", config

        def option(name, value):
            return urllib.parse.quote(json.dumps([[name, value]]))

        def rust(*more):
            return f"{PEERS}/mq-bridge-app", "copy", f"kafka://{url}?topic={topic}&group_id={next(NAMES)}&consumer_options={option('fetch.queue.backoff.ms', '10')}", *more

        return {
            "bento": lambda: into_topic(lambda to: bento({"kafka_franz": {"seed_brokers": [url], "topic": to, "max_in_flight": 256}}, "5ms", checkpoint_limit=100000, fetch_max_wait="100ms")),
            "mq-bridge-app": lambda: into_topic(lambda to: rust(f"kafka://{url}?topic={to}&partitions=4&producer_options={option('linger.ms', '5')}", "--batch-size", 10000)),
            "rdkafka_performance": lambda: measure(f"{PEERS}/rdkafka_performance", "-P", "-b", url, "-t", self.empty(), "-s", 199, "-c", self.count, "-a", -1),
        }, {
            "bento": lambda: into_file(lambda to: bento({"file": {"path": to, "codec": "lines"}, "processors": [{"archive": {"format": "lines"}}]}, "20ms", checkpoint_limit=8192)),
            "mq-bridge-app": lambda: into_file(lambda to: rust(f"file://{to}?format=raw")),
        }

    def kafka(self):
        server, topic, library = self.server, self.full(), os.environ.get("MQB_BENCH_RDKAFKA")

        def floor(work, target):
            return library and (lambda: measure(BIN / "floor_h_kafka", work, server.url(), topic, target(), self.count, LD_LIBRARY_PATH=library))

        def ours(target):
            return lambda: self.drain(server.input(topic, group=next(NAMES)), target())

        into_kafka, into_file = self.peers_of_kafka(topic) if PEERS else ({}, {})
        self.compare("kafka -> kafka", mqbridge=ours(lambda: server.output(self.empty())), floor=floor("k2k", self.empty), **into_kafka)
        self.compare("kafka -> file", mqbridge=ours(lambda: {"file": {"path": self.fresh_file(), "format": "lines", "fsync": "off"}}), floor=floor("k2f", self.fresh_file), **into_file)


if __name__ == "__main__":
    os.environ.update(MQB_KAFKA_HEAP="1g", MQB_TEST_BUILD=str(BIN.parent))
    modes = {"--memory", "--templated"} & set(sys.argv)
    for kind in (*servers.ALL, servers.ZeroMq):
        if kind.type in (set(sys.argv[2:]) - modes or ("kafka nats amqp mqtt".split() if modes else COUNTS)):
            with kind("set_tcp_nodelay true" if kind.type == "mqtt" else "") as running:
                if "--memory" in sys.argv:
                    Bench(running, 1_000_000).memory()
                elif "--templated" in sys.argv:
                    Bench(running, COUNTS[kind.type]).templated()
                else:
                    getattr(Bench, kind.type, Bench.hop)(Bench(running, COUNTS[kind.type]))
