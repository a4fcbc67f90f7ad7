"""Conversions between files, with the defaults of `transfer` and of mq-bridge's `copy`. Bento reads batches and writes each as one block.

An input repeats one block of different records, so that it is quick to generate and every field of the output can be compared.
"""

import collections
import csv
import dataclasses
import functools
import importlib
import json
import os
import pathlib
import shutil
import subprocess
import sys
import time
from collections.abc import Callable

from measuring import BARE, EARLIER, OURS, PROGRAMS, Config, Figures, Rounds, Setting, running

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))
real_messages = importlib.import_module("real_messages")

FLOORS = pathlib.Path(__file__).resolve().parents[1] / "floors"
TIMEOUT = 60
CSV_BLOCK_ROWS, LINE_BLOCK_BYTES = 50_000, 10_000_000
SCHEMA = {"type": "object", "properties": {"id": {"type": "integer"}, "amount": {"type": "number"}, "active": {"type": "boolean"}}}
MAPPING = "root = this\nroot.id = this.id.number()\nroot.amount = this.amount.number()\nroot.active = this.active.bool()"


@dataclasses.dataclass
class Work:
    source: str
    bento: Config
    block: bytes
    messages: int  # in a block
    expected: list[Config]  # the output of a block
    header: bytes = b""
    options: tuple[str, ...] = ()
    own_options: str = ""  # appended to the source for mqbridge alone
    floor: str = ""  # the baseline program, if there is one
    steps: list[Config] = dataclasses.field(default_factory=list)  # with them, mqbridge runs a route file, and mq-bridge is left out
    bento_environment: tuple[str, ...] = ()
    blocks: tuple[int, int] = (80, 8)  # of the input, and of Bento's, which takes about ten times as long for each

    def write_input(self, path: pathlib.Path, blocks: int) -> None:
        with path.open("wb") as file:
            file.writelines([self.header, *[self.block] * blocks])
            file.flush()
            os.fsync(file.fileno())  # otherwise the kernel writes it during a round

    def is_output(self, path: pathlib.Path, blocks: int) -> bool:
        """Records and their keys may have any order."""
        expected = {record["id"]: record for record in self.expected}
        with path.open("rb") as file:
            lines = collections.Counter(file)
        seen: collections.Counter[object] = collections.Counter()
        for line, times in lines.items():
            try:
                record = json.loads(line)
                if record != expected[record["id"]]:
                    return False
            except (ValueError, KeyError, TypeError):
                return False
            seen[record["id"]] += times
        return seen == dict.fromkeys(expected, blocks)


def touch_pages(path: pathlib.Path, mebibytes: int = 400) -> None:
    """A virtual machine may have returned free memory to its host, and the first program to use it again would pay for that."""
    with path.open("wb") as file:
        file.writelines([bytes(1 << 20)] * mebibytes)
    path.unlink()


def measure(work: Work, command: list[str], blocks: int) -> Figures:
    out = pathlib.Path("out")
    for state in ("state", "earlier-state"):
        shutil.rmtree(state, ignore_errors=True)
        pathlib.Path(state).mkdir(mode=0o700)
    touch_pages(out, 200 + (2 * blocks * len(work.block) >> 20))
    with running(command) as process:
        has_ended = process.ends_within(TIMEOUT)
        seconds = time.monotonic() - process.began
        if not has_ended or process.wait() != 0 or not out.exists():
            process.fail("the copy has failed")
    is_intact = work.is_output(out, blocks)
    out.unlink()
    if not is_intact:
        process.fail("the output is not what was expected")
    return process.figures(work.messages * blocks, seconds)


def route_commands(setting: Setting, work: Work) -> dict[str, list[str]]:
    source, target = ({"file": {"path": path, "format": "lines"}} for path in (work.source, "out"))
    route = {"input": source, "steps": work.steps, "output": target}
    pathlib.Path("routes.json").write_text(json.dumps({"edition": 2, "routes": {"r": route}}))  # an earlier build needs the key
    return {name: setting.mqbridge("run", "routes.json", "--drain", build=name) for name in (OURS, EARLIER)}


def copy_commands(setting: Setting, work: Work) -> dict[str, list[str]]:
    rest = ["file://out?format=raw", "--drain", *work.options]
    commands = {name: setting.mqbridge("transfer", work.source + work.own_options, *rest, build=name) for name in (OURS, EARLIER)}
    if work.floor:
        commands[BARE] = [str(setting.programs / work.floor), "in", "out"]
    return commands | {"mq-bridge": setting.mq_bridge("copy", work.source, *rest)}


def runs(setting: Setting, work: Work) -> dict[str, Callable[[], Figures]]:
    blocks, bento_blocks = map(setting.scaled, work.blocks)
    work.write_input(pathlib.Path("in"), blocks)
    work.write_input(pathlib.Path("bento-in"), bento_blocks)
    output = {"file": {"path": "out", "codec": "lines"}, "processors": [{"archive": {"format": "lines"}}]}
    commands = route_commands(setting, work) if work.steps else copy_commands(setting, work)
    commands["Bento"] = ["env", *work.bento_environment, *setting.bento(work.bento | {"output": output})]
    return {
        name: functools.partial(measure, work, command, bento_blocks if name == "Bento" else blocks) for name, command in commands.items()
    }


def costs(setting: Setting, create_work: Callable[[], Work]) -> Rounds:
    return setting.compare_costs(runs(setting, create_work()))


def rates(setting: Setting, create_work: Callable[[], Work]) -> Rounds:
    return setting.compare({name: run for name, run in runs(setting, create_work()).items() if name in PROGRAMS})


def csv_to_json() -> Work:
    subprocess.run([sys.executable, FLOORS / "gen_csv.py", str(CSV_BLOCK_ROWS), "block"], check=True)
    header, _, block = pathlib.Path("block").read_bytes().partition(b"\n")
    with open("block", newline="", encoding="utf-8") as file:
        rows: list[Config] = [dict(row) for row in csv.DictReader(file)]
    bento: Config = {"input": {"csv": {"paths": ["bento-in"], "batch_count": 512}}}
    return Work("file://in?format=csv", bento, block, len(rows), rows, header + b"\n", floor="floor_c_csv")


def typed_csv() -> Work:
    pathlib.Path("schema.json").write_text(json.dumps(SCHEMA))
    plain = csv_to_json()
    return dataclasses.replace(
        plain,
        source=f"{plain.source}|transform?schema_file=schema.json",
        own_options="&validate=false",  # the peers only convert
        bento=plain.bento | {"pipeline": {"processors": [{"mapping": MAPPING}]}},
        expected=[row | {name: json.loads(str(row[name])) for name in SCHEMA["properties"]} for row in plain.expected],
        floor="",
    )


def lines(size: int = 200) -> Work:
    # At 200 bytes the last line passes the filter, or mq-bridge's drain would never end.
    texts = [real_messages.line(n, size) for n in range(LINE_BLOCK_BYTES // size)]
    file = {"file": {"paths": ["bento-in"], "scanner": {"lines": {"max_buffer_size": 2 * size + 65536}}}}
    bento: Config = {"input": {"broker": {"inputs": [file], "batching": {"count": 512, "byte_size": 1 << 20, "period": "50ms"}}}}
    records = [json.loads(text) for text in texts]
    return Work("file://in?format=raw", bento, "".join(texts).encode(), len(texts), records, floor="floor_c_lines")


def filtered_lines() -> Work:
    plain = lines()
    return dataclasses.replace(
        plain,
        bento=plain.bento | {"pipeline": {"processors": [{"mapping": "root = if this.amount <= 500 { deleted() }"}]}},
        expected=[record for record in plain.expected if float(str(record["amount"])) > 500],
        options=("--filter", "amount > 500"),
        floor="",
    )
