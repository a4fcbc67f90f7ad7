"""Conversions between files, with `copy` and its defaults. Bento reads batches and writes each as one block."""

import dataclasses
import functools
import json
import pathlib
import re
import subprocess
import sys
import time
from collections.abc import Iterator

from measuring import OURS, PEERS, Config, Figures, Rounds, Setting, running

FLOORS = pathlib.Path(__file__).resolve().parents[1] / "floors"
ROWS = 1_000_000
PEER_SECONDS, TIMEOUT = 3, 60
SCHEMA = {"type": "object", "properties": {"id": {"type": "integer"}, "amount": {"type": "number"}, "active": {"type": "boolean"}}}
MAPPING = "root = this\nroot.id = this.id.number()\nroot.amount = this.amount.number()\nroot.active = this.active.bool()"


@dataclasses.dataclass
class Work:
    source: str
    bento: Config
    messages: int
    ids: list[int]  # that the output must have
    id_pattern: bytes = rb'"id":(\d+)'
    options: tuple[str, ...] = ()


def touch_pages(path: pathlib.Path) -> None:
    """A virtual machine may have returned free memory to its host, and the first program to use it again would pay for that."""
    with path.open("wb") as file:
        file.writelines([bytes(1 << 20)] * 400)
    path.unlink()


def measure(work: Work, command: list[str], time_limit: float | None) -> Figures:
    """At a time limit, the program is stopped and rated by what it has written."""
    out = pathlib.Path("out")
    touch_pages(out)
    with running(command) as process:
        has_ended = process.ends_within(time_limit or TIMEOUT)
        seconds = time.monotonic() - process.began
        if (has_ended and process.wait() != 0) or not out.exists():
            process.fail("the copy has failed")
    ids = sorted(map(int, re.findall(work.id_pattern + rb"\D", out.read_bytes())))
    out.unlink()
    expected = sorted(set(ids).intersection(work.ids)) if time_limit and not has_ended else work.ids
    if not ids or ids != expected:
        process.fail("the output is not what was expected")
    return process.figures(work.messages * len(ids) // len(work.ids), seconds)


def compare(setting: Setting, work: Work) -> Rounds:
    copy = ["copy", work.source, "file://out?format=raw", "--drain", *work.options]
    output = {"file": {"path": "out", "codec": "lines"}, "processors": [{"archive": {"format": "lines"}}]}
    commands = {
        OURS: setting.mqbridge(*copy),
        "mq-bridge": setting.mq_bridge(*copy),
        "Bento": setting.bento(work.bento | {"output": output}),
    }
    limits = dict.fromkeys(PEERS, PEER_SECONDS * setting.scale)
    return setting.compare({name: functools.partial(measure, work, command, limits.get(name)) for name, command in commands.items()})


def csv_works() -> Iterator[tuple[str, Work]]:
    subprocess.run([sys.executable, FLOORS / "gen_csv.py", str(ROWS), "in"], check=True)
    pathlib.Path("schema.json").write_text(json.dumps(SCHEMA))
    bento: Config = {"input": {"csv": {"paths": ["in"], "batch_count": 512}}}
    ids = list(range(1, ROWS + 1))
    yield "CSV to JSON Lines", Work("file://in?format=csv", bento, ROWS, ids, rb'"id":"(\d+)')
    typed = bento | {"pipeline": {"processors": [{"mapping": MAPPING}]}}
    yield "CSV through a `transform` schema", Work("file://in?format=csv|transform?schema_file=schema.json", typed, ROWS, ids)


def line_works(label: str, size: int) -> Iterator[tuple[str, Work]]:
    count = 200 * ROWS // size
    with open("in", "w") as lines:
        for n in range(count):
            start = f'{{"id":{n},"user":"u{n % 50021:05}","kind":"order","amount":{n * 37 % 100000 / 100:.2f},"pad":"'
            lines.write(start.ljust(size - 3, "x") + '"}\n')
    file = {"file": {"paths": ["in"], "scanner": {"lines": {"max_buffer_size": 2 * size + 65536}}}}
    bento: Config = {"input": {"broker": {"inputs": [file], "batching": {"count": 512, "byte_size": 1 << 20, "period": "50ms"}}}}
    yield f"Lines to lines, {label}", Work("file://in?format=raw", bento, count, list(range(count)))
    if size == 200:
        filtered = bento | {"pipeline": {"processors": [{"mapping": "root = if this.amount <= 500 { deleted() }"}]}}
        ids = [n for n in range(count) if n * 37 % 100000 > 50000]
        yield "Lines through `amount > 500`", Work("file://in?format=raw", filtered, count, ids, options=("--filter", "amount > 500"))


def results(setting: Setting, payloads: dict[str, int]) -> Iterator[tuple[str, Rounds]]:
    for label, size in payloads.items():
        for works in (csv_works() if size == 200 else iter(()), line_works(label, size)):
            for title, work in works:
                yield title, compare(setting, work)
