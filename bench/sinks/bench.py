"""JSON documents from a file to each batching output, beside mq-bridge and Bento in the same run.

usage: bench.py MQBRIDGE [elasticsearch] [http_bulk] [clickhouse] [grpc] [grpc_call]
MQB_BENCH_PEERS names a directory with the programs mq-bridge-app and bento. MQB_BENCH_MESSAGES and MQB_BENCH_ROUNDS set the size.

Each program runs to the end of the file, and the target must then hold every document. mqbridge runs `transfer`, and mq-bridge `copy`.
"""

import contextlib
import dataclasses
import functools
import importlib
import json
import os
import pathlib
import random
import socket
import subprocess
import sys
import tempfile
import time
import urllib.parse
from collections.abc import Callable, Iterator

ROOT = pathlib.Path(__file__).resolve().parents[2]
if len(sys.argv) < 2:
    sys.exit(__doc__)
MQBRIDGE = pathlib.Path(sys.argv[1]).resolve()
BUILD = MQBRIDGE.parents[1]
os.environ.update(MQB_SEARCH_HEAP="1g", MQB_BINARY=str(MQBRIDGE), MQB_TEST_BUILD=str(BUILD), MQB_TEST_PLUGINS=str(BUILD / "plugins"))
sys.path += [str(ROOT / name) for name in ("tests/support", "bench/peers", "bench")]
measuring = importlib.import_module("measuring")
results = importlib.import_module("results")

MESSAGES = int(os.environ.get("MQB_BENCH_MESSAGES", "200000"))
ROUNDS = int(os.environ.get("MQB_BENCH_ROUNDS", "3"))
PEERS = os.environ.get("MQB_BENCH_PEERS", "")
SETTING = measuring.Setting(MQBRIDGE.parent, pathlib.Path(PEERS).resolve(), ROUNDS, [] if PEERS else ["mq-bridge", "Bento"])
COLUMNS = {"id": "Int64", "customer": "String", "quantity": "Int64", "price": "Float64", "note": "String"}
BENTO_BATCHES = {"batching": {"count": 1024, "period": "20ms"}}

Config = dict[str, object]
Figures = dict[str, float]


@dataclasses.dataclass
class Work:
    uri: str
    bento: Config | None  # its output
    clear: Callable[[], object]
    count: Callable[[], int]
    source: str = "orders"
    own_options: str = ""  # appended to the URI for mqbridge alone


def write_sources() -> None:
    generator = random.Random(1)
    words = [generator.randbytes(4).hex() for _ in range(2000)]
    with open("orders", "w") as orders, open("calls", "w") as calls:
        for number in range(MESSAGES):
            note = " ".join(generator.choices(words, k=14))
            values = (number, generator.choice(words), generator.randrange(100), generator.randrange(100_000) / 100, note)
            print(json.dumps(dict(zip(COLUMNS, values, strict=True)), separators=(",", ":")), file=orders)
            print(json.dumps({"id": str(number), "payload": "e30=", "metadata": {"mq_bridge.topic": "t", "note": note}}), file=calls)


def uri(scheme: str, port: int, **options: object) -> str:
    fields = {name: value if isinstance(value, str) else json.dumps(value) for name, value in options.items()}
    query = urllib.parse.urlencode({"url": f"http://127.0.0.1:{port}"} | fields, quote_via=urllib.parse.quote)
    return f"{scheme}://?{query}"


@contextlib.contextmanager
def search_work(scheme: str, own_options: str = "", **options: object) -> Iterator[Work]:
    with importlib.import_module("search_servers").OpenSearch() as server:

        def clear() -> None:
            server.request("DELETE", "/orders")
            server.call("PUT", "/orders", {"settings": {"number_of_replicas": 0}})

        def count() -> int:
            server.call("POST", "/orders/_refresh")
            return int(server.call("GET", "/orders/_count")["count"])

        bento = {"urls": [server.url()], "index": "orders", "action": "index", "id": '${! json("id") }'} | BENTO_BATCHES
        yield Work(uri(scheme, server.port, **options), {"opensearch": bento}, clear, count, own_options=own_options)


@contextlib.contextmanager
def clickhouse_work() -> Iterator[Work]:
    with importlib.import_module("clickhouse_server").ClickHouse() as server:
        columns = ", ".join(f"{name} {kind}" for name, kind in COLUMNS.items())
        server.sql(f"CREATE TABLE orders ({columns}) ENGINE = MergeTree ORDER BY id")
        statement = urllib.parse.quote("INSERT INTO mqb.orders FORMAT JSONEachRow")
        batching = {"count": 10_000, "period": "100ms", "processors": [{"archive": {"format": "lines"}}]}
        yield Work(
            uri("clickhouse", server.port, database="mqb", table="orders"),
            {"http_client": {"url": f"{server.url()}/?query={statement}", "batching": batching}},
            lambda: server.sql("TRUNCATE TABLE orders"),
            lambda: int(server.sql("SELECT count() FROM orders")[0][0]),
        )


@contextlib.contextmanager
def grpc_work(is_dynamic: bool) -> Iterator[Work]:
    """The server is mq-bridge, or mqbridge without peers. The dynamic call is the unary Publish of the same service."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = listener.getsockname()[1]
    received = pathlib.Path("received")
    received.touch()
    program, verb = (SETTING.mq_bridge, "copy") if PEERS else (SETTING.mqbridge, "transfer")
    command = program(verb, uri("grpc", port, url=f"127.0.0.1:{port}", server_mode=True, topic="t"), f"file://{received}?format=raw")
    work = Work(uri("grpc", port, topic="t"), None, lambda: os.truncate(received, 0), lambda: received.read_bytes().count(b"\n"))
    if is_dynamic:
        definition = ROOT / "plugins/grpc/bridge.proto"
        subprocess.run(["protoc", f"-I{definition.parent}", "-obridge.pb", definition], check=True)
        work.source = "calls"
        work.uri = uri("grpc", port, descriptor_set_path="bridge.pb", service_name="mqbridge.Bridge", method_name="Publish")
        method = {"service": "mqbridge.Bridge", "method": "Publish", "proto_files": [str(definition)]}
        work.bento = {"grpc_client": {"address": f"127.0.0.1:{port}"} | method}
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as server:
        try:
            yield work
        finally:
            server.kill()


def measure(work: Work, command: list[str]) -> Figures:
    work.clear()
    with measuring.running(["timeout", "--foreground", "300", *command]) as process:
        status = process.wait()
    seconds = time.monotonic() - process.began
    if status != 0 or work.count() != MESSAGES:
        process.fail(f"status {status}, {work.count()} of {MESSAGES} documents")
    return dict(process.figures(MESSAGES, seconds))


def compare(work: Work) -> dict[str, list[Figures]]:
    source = f"file://{work.source}?format=raw"
    commands = {
        measuring.OURS: SETTING.mqbridge("transfer", source, work.uri + work.own_options, "--drain"),
        "mq-bridge": SETTING.mq_bridge("copy", source, work.uri, "--drain"),
    }
    if work.bento:
        commands["Bento"] = SETTING.bento({"input": {"file": {"paths": [work.source]}}, "output": work.bento})
    measure(work, commands[measuring.OURS])  # warms up the server
    return dict(SETTING.compare({name: functools.partial(measure, work, command) for name, command in commands.items()}))


def main() -> None:
    result = {"items": {"path": "/items", "error": "/index/error/reason"}}
    upsert = {"path": "/orders/_bulk", "format": "ndjson", "action": '{"index":{"_id":"${payload:id}"}}', "result": result}
    works = {
        "elasticsearch": search_work("elasticsearch", "&key=id", index="orders"),
        "http_bulk": search_work("http-bulk", config={"upsert": upsert}),
        "clickhouse": clickhouse_work(),
        "grpc": grpc_work(is_dynamic=False),
        "grpc_call": grpc_work(is_dynamic=True),
    }
    if set(sys.argv[2:]) - works.keys():
        sys.exit(__doc__)
    print(f"{MESSAGES:,} documents, median of {ROUNDS}\n")
    print("| Output | Program | Messages per second | Per CPU second | Peak MiB |\n" + "|---" * 5 + "|")
    with tempfile.TemporaryDirectory(prefix="mqb-bench-") as scratch, contextlib.chdir(scratch):
        write_sources()
        for name in sys.argv[2:] or works:
            with works[name] as work:
                rounds = compare(work)
                results.record("sinks", f"`{name}`, {MESSAGES:,} documents", rounds)
                for program, figures in rounds.items():
                    cells = " | ".join(f"{value:,.0f}" for value in measuring.medians(figures).values())
                    print(f"| {name} | {program} | {cells or 'Failed | |'} |", flush=True)
                if not rounds[measuring.OURS]:
                    sys.exit(f"{name}: mqbridge has failed")


if __name__ == "__main__":
    main()
