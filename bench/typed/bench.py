"""Avro from Kafka to Parquet beside Bento, a large XML file, and the instructions that types cost.

usage: bench.py MQBRIDGE [avro] [xml] [instructions]
MQB_BENCH_PEERS names a directory with the program bento, and MQB_BENCH_BASELINE another mqbridge for the untyped routes.
MQB_BENCH_MESSAGES and MQB_BENCH_ROUNDS set the size of `avro`. `instructions` needs Valgrind. Run this with Debian's Python.
"""

import contextlib
import functools
import importlib
import io
import json
import os
import pathlib
import random
import re
import shutil
import subprocess
import sys
import tempfile
import time
import uuid
from collections.abc import Callable, Iterator

ROOT = pathlib.Path(__file__).resolve().parents[2]
if len(sys.argv) < 2 or set(sys.argv[2:]) - {"avro", "xml", "instructions"}:
    sys.exit(__doc__)
MQBRIDGE = pathlib.Path(sys.argv[1]).resolve()
BUILD = MQBRIDGE.parents[1]
os.environ.update(MQB_BINARY=str(MQBRIDGE), MQB_TEST_BUILD=str(BUILD), MQB_TEST_PLUGINS=str(BUILD / "plugins"))
sys.path += [str(ROOT / name) for name in ("tests/support", "tests/brokers", "bench/peers")]
measuring = importlib.import_module("measuring")
oracles = importlib.import_module("parquet_oracles")
registries = importlib.import_module("schema_registry_test")

MESSAGES = int(os.environ.get("MQB_BENCH_MESSAGES", "1000000"))
PEERS = os.environ.get("MQB_BENCH_PEERS", "")
BASELINE = pathlib.Path(os.environ["MQB_BENCH_BASELINE"]).resolve() if os.environ.get("MQB_BENCH_BASELINE") else None
ROUNDS = int(os.environ.get("MQB_BENCH_ROUNDS", "3"))
SETTING = measuring.Setting(MQBRIDGE.parent, pathlib.Path(PEERS).resolve(), ROUNDS, [] if PEERS else ["Bento"])
COLUMNS = {"id": "long", "customer": "string", "quantity": "int", "price": "double", "note": "string"}
SCHEMA = registries.record("Order", **COLUMNS)
COUNTED_SIZES = (10_000, 60_000)

Config = dict[str, object]


def orders(count: int) -> Iterator[Config]:
    generator = random.Random(1)
    words = [generator.randbytes(4).hex() for _ in range(2000)]
    for number in range(count):
        note = " ".join(generator.choices(words, k=14))
        values = (number, generator.choice(words), number % 97, generator.randrange(100_000) / 100, note)
        yield dict(zip(COLUMNS, values, strict=True))


def clear() -> None:
    for directory in ("out", "state"):
        shutil.rmtree(directory, ignore_errors=True)
    os.mkdir("out")


def route_command(route: Config, program: pathlib.Path = MQBRIDGE) -> list[str]:
    pathlib.Path("routes.json").write_text(json.dumps({"routes": {"r": route}}))
    return [str(program), "run", "routes.json", "--drain", "--state-dir", "state", "--plugin-dir", str(program.parents[1] / "plugins")]


def fill_topic(kafka: str, schema_id: int) -> None:
    admin = importlib.import_module("confluent_kafka.admin")
    client = admin.AdminClient({"bootstrap.servers": kafka})
    client.create_topics([admin.NewTopic("orders", 1, 1)])["orders"].result()
    producer = importlib.import_module("confluent_kafka").Producer({"bootstrap.servers": kafka, "queue.buffering.max.messages": MESSAGES})
    schema = registries.fastavro.parse_schema(SCHEMA)
    for order in orders(MESSAGES):
        body = io.BytesIO()
        registries.fastavro.schemaless_writer(body, schema, order)
        producer.produce("orders", registries.framed(schema_id, body.getvalue()))
    producer.flush()


def our_archive(kafka: str, registry: str, **options: str) -> list[str]:
    source = {"url": kafka, "topic": "orders", "group": uuid.uuid4().hex, "start": "earliest"}
    target = {"url": f"file://{os.getcwd()}/out", "format": "parquet", "compression": "zstd"}
    return route_command(
        {"input": {"kafka": source, "steps": [{"schema_registry": {"url": registry}}]}, "output": {"object_store": target}, **options}
    )


def bento_archive(kafka: str, registry: str) -> list[str]:
    source = {"seed_brokers": [kafka], "topics": ["orders"], "consumer_group": uuid.uuid4().hex, "checkpoint_limit": 50_000}
    names = {"long": "INT64", "int": "INT32", "double": "DOUBLE", "string": "UTF8"}
    encoding = {"schema": [{"name": name, "type": names[kind]} for name, kind in COLUMNS.items()], "default_compression": "zstd"}
    config = {
        "input": {"kafka_franz": source | {"batching": {"count": 10_000, "period": "200ms"}}},
        "pipeline": {"processors": [{"schema_registry_decode": {"url": registry}}, {"parquet_encode": encoding}]},
        "output": {"file": {"path": "out/${! uuid_v4() }.parquet", "codec": "all-bytes"}},
    }
    return list(SETTING.bento(config))


def archived_rows(counts: dict[pathlib.Path, int]) -> int:
    for path in set(pathlib.Path("out").rglob("*.parquet")) - counts.keys():
        with contextlib.suppress(OSError, ValueError):  # still being written
            counts[path] = oracles.pq.read_metadata(path).num_rows
    return sum(counts.values())


def measure_archive(command: Callable[[], list[str]]) -> dict[str, float]:
    """From the start of the process until its files hold every record."""
    clear()
    counts: dict[pathlib.Path, int] = {}
    with measuring.running(command()) as process:
        has_ended = False
        while archived_rows(counts) < MESSAGES:
            if has_ended or time.monotonic() > process.began + 600:
                process.fail("records are missing")
            has_ended = process.ends_within(0.05)
        seconds = time.monotonic() - process.began
    if oracles.query("SELECT count(*), count(DISTINCT id) FROM 'out/**/*.parquet'") != [(MESSAGES, MESSAGES)]:
        process.fail("the files have other records")
    return dict(process.figures(MESSAGES, seconds))


def avro() -> None:
    with importlib.import_module("servers").Kafka() as kafka, registries.Registry() as registry:
        fill_topic(kafka.url(), registry.register("orders-value", SCHEMA))
        commands: dict[str, Callable[[str, str], list[str]]] = {
            measuring.OURS: our_archive,
            f"{measuring.OURS}, 24 MiB in flight": functools.partial(our_archive, max_in_flight_bytes="24 MiB"),
            "Bento": bento_archive,
        }
        bound = {name: functools.partial(command, kafka.url(), registry.url()) for name, command in commands.items()}
        medians = SETTING.interleave({name: functools.partial(measure_archive, command) for name, command in bound.items()})
    print("| Avro from Kafka to Parquet | Messages per second | Per CPU second | Peak MiB |\n" + "|---" * 4 + "|")
    for program, figures in medians.items():
        print(f"| {program} | {' | '.join(f'{value:,.0f}' for value in figures.values()) or 'Failed | |'} |", flush=True)


def xml() -> None:
    count = 1_300_000
    with open("orders.xml", "w") as document:
        document.write('<?xml version="1.0"?>\n<orders>\n')
        for order in orders(count):
            document.write(f"<order>{''.join(f'<{name}>{value}</{name}>' for name, value in order.items())}</order>\n")
        document.write("</orders>\n")
    clear()
    with measuring.running(SETTING.mqbridge("transfer", "orders.xml", "out/orders.jsonl")) as process:
        status = process.wait()
    seconds = time.monotonic() - process.began
    if status != 0 or pathlib.Path("out/orders.jsonl").read_bytes().count(b"\n") != count:
        process.fail("records are missing")
    print(f"XML of {os.path.getsize('orders.xml') / 1e6:.0f} MB: {seconds:.1f} s, peak {process.peak_mib:.0f} MiB", flush=True)


def instructions_per_message(program: pathlib.Path, source: Config, steps: list[Config]) -> float:
    """The difference between two sizes, which leaves out the start."""
    totals = []
    for count in COUNTED_SIZES:
        clear()
        file = source | {"path": f"{count}.{source['format']}", "resume": False}
        route: Config = {"input": {"file": file}, "steps": steps, "output": {"file": {"path": "out/lines", "format": "lines"}}}
        valgrind = ["valgrind", "--tool=cachegrind", "--cache-sim=no", "--cachegrind-out-file=counts"]
        report = subprocess.run(valgrind + route_command(route, program), capture_output=True, text=True, check=True).stderr
        if pathlib.Path("out/lines").read_bytes().count(b"\n") != count:
            sys.exit(f"records are missing:\n{report}")
        totals.append(int(re.findall(r"refs:\s+([\d,]+)", report)[0].replace(",", "")))
    return (totals[1] - totals[0]) / (COUNTED_SIZES[1] - COUNTED_SIZES[0])


def print_change(title: str, before: float, after: float) -> None:
    print(f"{title}: {before:,.0f} to {after:,.0f} instructions for each message, {after / before - 1:+.1%}", flush=True)


def instructions() -> None:
    for count in COUNTED_SIZES:
        pathlib.Path(f"{count}.lines").write_text("".join(json.dumps(order) + "\n" for order in orders(count)))
        oracles.pq.write_table(oracles.pa.Table.from_pylist(list(orders(count))), f"{count}.parquet")
    works: dict[str, list[Config]] = {"copy": [], "filter": [{"filter": "id >= 0"}], "rename": [{"transform": "{order: id, cost: price}"}]}
    works["fused steps"] = [{"filter": "id >= 0"}, {"filter": "quantity < 97"}, {"filter": "price >= 0"}, *works["rename"]]
    for name, steps in works.items():
        if BASELINE:
            counts = [instructions_per_message(program, {"format": "lines"}, steps) for program in (BASELINE, MQBRIDGE)]
            print_change(f"{name} of lines, against the baseline", *counts)
        counts = [instructions_per_message(MQBRIDGE, {"format": "parquet", "source_types": is_typed}, steps) for is_typed in (False, True)]
        print_change(f"{name} of Parquet rows, with types", *counts)


def main() -> None:
    works = {"avro": avro, "xml": xml, "instructions": instructions}
    with tempfile.TemporaryDirectory(prefix="mqb-bench-") as scratch, contextlib.chdir(scratch):
        for name in sys.argv[2:] or works:
            works[name]()


if __name__ == "__main__":
    main()
