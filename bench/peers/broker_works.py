"""From one queue, table or HTTP port to another: the rate with a backlog, and the latency of an open loop."""

import contextlib
import dataclasses
import functools
import itertools
import json
import os
import pathlib
import select
import shutil
import socket
import subprocess
import time
import urllib.parse
from collections.abc import Callable, Iterator

from measuring import OURS, Config, Figures, Process, Setting, running

SCRIPTS = pathlib.Path(__file__).resolve().parents[2] / "tests/brokers"
NAMES = (f"q{n}" for n in itertools.count())
LOW_RATE, LATENCY_SECONDS, TIMEOUT = 100, 4, 40
EXACTLY_ONCE = "mqbridge, exactly once"

Command = Callable[[str, str], list[str]]  # from the names of the source and the target


@dataclasses.dataclass
class Broker:
    title: str
    script: str  # empty if there is no server
    messages: int  # of 200 bytes
    extra_config: str = ""


BROKERS = {
    "kafka": Broker("Kafka", "kafka", 1_000_000, "message.max.bytes=4000000"),
    "nats": Broker("JetStream", "nats", 100_000, "max_payload: 4000000"),
    "amqp": Broker("AMQP", "rabbitmq", 20_000),
    "mqtt": Broker("MQTT", "mosquitto", 30_000, "set_tcp_nodelay true"),
    "redis": Broker("Redis", "redis", 100_000, "appendfsync everysec\nauto-aof-rewrite-percentage 0"),
    "postgres": Broker("PostgreSQL", "postgres", 100_000, "max_wal_size = 20GB"),
    "http": Broker("HTTP", "", 20_000),
}


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return int(probe.getsockname()[1])


class Bench:
    def __init__(self, setting: Setting, kind: str, port: int) -> None:
        self.setting, self.kind, self.port, self.address = setting, kind, port, f"127.0.0.1:{port}"

    def probe(self, name: str, *arguments: object) -> list[str]:
        return [str(word) for word in (self.setting.programs / "bench_probe", self.kind, self.port, name, *arguments)]

    def do(self, name: str, *arguments: object) -> None:
        subprocess.run(self.probe(name, *arguments), check=True, timeout=TIMEOUT)

    def new_queue(self) -> str:
        self.do(name := str(free_port()) if self.kind == "http" else next(NAMES), "create")
        return name

    def copy(self, source: str, target: str) -> list[str]:
        if self.kind == "http":
            return ["copy", f"http://127.0.0.1:{source}", f"http://127.0.0.1:{target}/"]
        if self.kind == "postgres":
            url = f"postgres://mqb@{self.address}/postgres"
            return ["copy", f"{url}?table={source}&cursor_column=id", f"{url}?table={target}&columns=auto&bulk_copy=true"]
        fields = {
            "kafka": (f"topic={source}&group_id={target}", f"topic={target}&partitions=4"),
            "nats": tuple(f"stream={name}&subject={name}.all" for name in (source, target)),
            "amqp": (f"queue={source}", f"queue={target}"),
            "mqtt": tuple(f"topic={name}&client_id={name}" for name in (source, target)),
            "redis": (f"stream={source}&group=g&read_from_start=true", f"stream={target}"),
        }[self.kind]
        return ["copy", *(f"{self.kind}://{self.address}?{query}" for query in fields)]

    def mq_bridge(self, is_loaded: bool, source: str, target: str) -> list[str]:
        copy = self.copy(source, target)
        if self.kind == "kafka":
            batching = [["linger.ms", "5"]] if is_loaded else []
            copy[1] += "&consumer_options=" + urllib.parse.quote('[["fetch.queue.backoff.ms","10"]]')
            copy[2] += "&producer_options=" + urllib.parse.quote(json.dumps([["message.max.bytes", "1048588"], *batching]))
            copy += ["--batch-size", "10000"]
        return self.setting.mq_bridge(*copy)

    def bento(self, is_loaded: bool, source: str, target: str) -> list[str]:
        if self.kind == "http":
            client: Config = {"url": f"http://127.0.0.1:{target}/", "max_in_flight": 64}
            return self.setting.bento(
                {"input": {"http_server": {"address": f"127.0.0.1:{source}", "path": "/"}}, "output": {"http_client": client}}
            )
        urls = [f"{'tcp' if self.kind == 'mqtt' else self.kind}://{self.address}"]
        batching: Config = {"batching": {"count": 1024, "byte_size": 1 << 20, "period": "5ms"}} if is_loaded else {}
        group: Config = {"consumer_group": target, "checkpoint_limit": 100000, "fetch_max_wait": "100ms"}
        stream: Config = {"url": urls[0], "body_key": "payload"}
        table: Config = {"driver": "postgres", "dsn": f"postgres://mqb@{self.address}/postgres?sslmode=disable", "columns": ["id", "body"]}
        ends: dict[str, tuple[str, Config, Config]] = {
            "kafka": (
                "kafka_franz",
                {"seed_brokers": [self.address], "topics": [source]} | group | batching,
                {"seed_brokers": [self.address], "topic": target, "max_message_bytes": "2MB"},
            ),
            "nats": (
                "nats_jetstream",
                {"urls": urls, "subject": f"{source}.all", "durable": target},
                {"urls": urls, "subject": f"{target}.all"},
            ),
            "amqp": (
                "amqp_0_9",
                {"urls": urls, "queue": source, "prefetch_count": 100},
                {"urls": urls, "exchange": "", "key": target, "persistent": True},
            ),
            "mqtt": (
                "mqtt",
                {"urls": urls, "topics": [source], "client_id": source, "clean_session": False},
                {"urls": urls, "topic": target, "client_id": target},
            ),
            "redis": (
                "redis_streams",
                stream | {"streams": [source], "consumer_group": "g", "client_id": "c", "limit": 1024, "start_from_oldest": True},
                stream | {"stream": target} | batching,
            ),
            "postgres": (
                "sql_select",
                table | {"table": source},
                table | {"table": target, "args_mapping": "root = [this.id, this.body]"} | batching,
            ),
        }
        name, reader, writer = ends[self.kind]
        return self.setting.bento({"input": {name: reader}, "output": {name.replace("select", "insert"): writer | {"max_in_flight": 256}}})

    def exactly_once(self, source: str, target: str) -> list[str]:
        ends = {
            "input": {"kafka": {"url": self.address, "topic": source, "group_id": target}},
            "output": {"kafka": {"url": self.address, "topic": target}},
        }
        pathlib.Path("routes.json").write_text(json.dumps({"r": {"require": ["exactly_once"], **ends}}))
        return self.setting.mqbridge("run", "routes.json", "--drain")

    def commands(self, is_loaded: bool) -> dict[str, Command]:
        return {
            OURS: lambda source, target: self.setting.mqbridge(*self.copy(source, target)),
            "mq-bridge": functools.partial(self.mq_bridge, is_loaded),
            "Bento": functools.partial(self.bento, is_loaded),
        }

    def verified(self, report: str, process: Process) -> Figures:
        figures: Figures = json.loads(report.splitlines()[-1])
        if figures["missing"] or figures["damaged"]:
            process.fail(report)
        return figures

    def drain(self, command: Command, backlog: str | None, count: int, size: int) -> Figures:
        """The time includes the program's start. It ends when the target has all messages, or with a drain."""
        source, target = backlog or self.full_queue(count, size), self.new_queue()
        arguments = command(source, target)
        with running(arguments) as process:
            if "--drain" not in arguments:
                self.wait_for(target, count, process)
            elif process.wait() != 0:
                process.fail("the drain has failed")
            seconds = time.monotonic() - process.began
        report = subprocess.run(self.probe(target, "receive", count, size), check=True, capture_output=True, text=True).stdout
        self.verified(report, process)
        return process.figures(count, seconds)

    def wait_for(self, name: str, count: int, process: Process) -> None:
        with subprocess.Popen(self.probe(name, "wait", count)) as probe:
            ends = [os.pidfd_open(pid) for pid in (probe.pid, process.pid)]
            ended = select.select(ends, [], [], TIMEOUT)[0]
            with contextlib.suppress(subprocess.TimeoutExpired):
                probe.wait(2)  # a program may end as soon as it has moved everything
            probe.kill()
        for end in ends:
            os.close(end)
        if probe.returncode != 0:
            process.fail("it ended before the target was complete" if ended else f"the target is not complete after {TIMEOUT} s")

    def full_queue(self, count: int, size: int) -> str:
        self.do(name := self.new_queue(), "send", count, size, 0, 0)
        return name

    def stream(self, command: Command, count: int, size: int, rate: int) -> Figures:
        """Sends once the program has forwarded a warm-up message."""
        source, target = self.new_queue(), self.new_queue()
        with subprocess.Popen(self.probe(target, "receive", count, size), stdout=subprocess.PIPE) as receiver:
            assert receiver.stdout and receiver.stdout.readline() == b"ready\n"
            with running(command(source, target)) as process:
                with subprocess.Popen(self.probe(source, "send", 1000, size, 20, -1000)) as warm_up:
                    first = receiver.stdout.readline()
                    warm_up.kill()
                if first != b"first\n":
                    process.fail("no message has arrived")
                began = time.monotonic()
                self.do(source, "send", count, size, rate, 0)
                report = receiver.stdout.read().decode()
                seconds = time.monotonic() - began
        figures = self.verified(report, process)
        return {"p50_ms": figures["p50_ns"] / 1e6, "p99_ms": figures["p99_ns"] / 1e6} if rate else process.figures(count, seconds)

    def rates(self, size: int) -> dict[str, Figures]:
        count = (
            max(100, min(BROKERS[self.kind].messages * 1000 // (size + 800), 100_000_000 // size))
            if size > 200
            else BROKERS[self.kind].messages
        )
        commands = self.commands(is_loaded=True) | ({EXACTLY_ONCE: self.exactly_once} if self.kind == "kafka" else {})
        if self.kind in ("mqtt", "http"):  # they have no backlog
            return self.setting.interleave({name: functools.partial(self.stream, one, count, size, 0) for name, one in commands.items()})
        backlog = self.full_queue(count, size) if self.kind == "kafka" else None
        self.drain(commands[OURS], backlog, count, size)  # warms the server up
        return self.setting.interleave({name: functools.partial(self.drain, one, backlog, count, size) for name, one in commands.items()})

    def latencies(self, rate: int) -> dict[str, Figures]:
        commands = self.commands(is_loaded=rate > LOW_RATE)
        if self.kind == "postgres":
            del commands["Bento"]  # it reads a table only once
        runs: dict[str, Callable[[], Figures]] = {
            name: functools.partial(self.stream, one, rate * LATENCY_SECONDS, 200, rate) for name, one in commands.items()
        }
        return self.setting.interleave(runs, min(self.setting.rounds, 3))


@contextlib.contextmanager
def server(broker: Broker) -> Iterator[int]:
    port = free_port()
    if not broker.script:
        yield port
        return
    pathlib.Path(broker.script).mkdir()
    pathlib.Path(broker.script, "extra.conf").write_text(broker.extra_config + "\n")
    subprocess.run([SCRIPTS / f"start-{broker.script}.sh", broker.script, str(port)], check=True, env=os.environ | {"MQB_KAFKA_HEAP": "1g"})
    try:
        yield port
    finally:
        private = pathlib.Path(broker.script, "private").resolve()
        subprocess.run([SCRIPTS / "stop.sh", broker.script, *([] if broker.script == "postgres" else ["kill"])], check=True)
        shutil.rmtree(private, ignore_errors=True)


def results(setting: Setting, kind: str, payloads: dict[str, int]) -> Iterator[tuple[str, dict[str, Figures]]]:
    title = BROKERS[kind].title
    with server(BROKERS[kind]) as port:
        bench = Bench(setting, kind, port)
        for label, size in payloads.items():
            rates = bench.rates(size)
            yield f"{title}, {label}", rates
            if size == 200:
                for rate in (LOW_RATE, int(min(one["per_second"] for one in rates.values() if one) / 2)):
                    yield f"{title}, {label} at {rate:,} per second", bench.latencies(rate)
