"""Four recipes of "Reshape messages" from file to file, beside Bento in the same run. Both programs must write the expected messages.

usage: bench.py MQBRIDGE
MQB_BENCH_PEERS names a directory with the program bento. MQB_BENCH_MESSAGES and MQB_BENCH_ROUNDS set the size.
"""

import contextlib
import dataclasses
import functools
import importlib
import json
import os
import pathlib
import sys
import tempfile
import time
from collections.abc import Mapping

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "peers"))
measuring = importlib.import_module("measuring")

MESSAGES = int(os.environ.get("MQB_BENCH_MESSAGES", "1000000"))
ROUNDS = int(os.environ.get("MQB_BENCH_ROUNDS", "3"))
OURS, BENTO = "mqbridge", "Bento"
SOURCE, TARGET = pathlib.Path("in"), pathlib.Path("out")


@dataclasses.dataclass
class Task:
    title: str
    payload: str
    result: str
    step: Mapping[str, object]
    mapping: str  # Bloblang


TASKS = [
    Task(
        "Remove and rename fields",
        '{"uid":9007199254740993,"password":"x","card":{"cvv":"123","exp":"12/29"},"fee":1.10}',
        '{"card":{"exp":"12/29"},"fee":1.10,"user_id":9007199254740993}',
        {"transform": 'rename(omit($root, "password", "card.cvv"), "uid", "user_id")'},
        'root = this.without("password", "card.cvv", "uid")\nroot.user_id = this.uid',
    ),
    Task(
        "Replace, join and pad",
        '{"topic":"plant/3/line/7/temp","tags":["hot","new"],"no":42}',
        '{"subject":"plant.3.line.7.temp","tags":"hot,new","ref":"000042"}',
        {"transform": '{subject: replace(topic, "/", "."), tags: join(tags, ","), ref: padStart(no, 6, "0")}'},
        'root = {"subject": this.topic.replace_all("/", "."), "tags": this.tags.join(","), "ref": "%06d".format(this.no.int64())}',
    ),
    Task(
        "Hash and mask",
        '{"email":"User@Example.org","card":"4000123412341234"}',
        '{"email":"d159ef624ed86697b4f1f3ff086aacddfdfd42d463a8003694f775e1e2d95e2c","card":"************1234"}',
        {"transform": 'set($root, "email", sha256(lower(email)), "card", mask(card, 4))'},
        'root = {"email": this.email.lowercase().hash("sha256").encode("hex"), "card": "************" + this.card.slice(-4)}',
    ),
    Task(
        "Read XML",
        '<order id="7"><item>nut &amp; bolt</item><item>washer</item></order>',
        '{"order":{"@id":"7","item":["nut & bolt","washer"]}}',
        {"xml": {"to": "json", "arrays": ["item"]}},
        "root = content().parse_xml()",
    ),
]


def route_file(task: Task) -> str:
    route = {
        "input": {"file": {"path": str(SOURCE), "format": "lines", "resume": False}},
        "steps": [task.step],
        "output": {"file": {"path": str(TARGET), "format": "lines"}},
    }
    pathlib.Path("routes.json").write_text(json.dumps({"routes": {"task": route}}))
    return "routes.json"


def bento_config(task: Task) -> dict[str, object]:
    """Reads and writes 512 lines at once, which is much faster than Bento's default of one."""
    scanner = {"chunker": {"size": 512 * (len(task.payload) + 1)}}
    splitting = [{"mapping": "root = content().trim()"}, {"unarchive": {"format": "lines"}}]
    return {
        "input": {"file": {"paths": [str(SOURCE)], "scanner": scanner}},
        "pipeline": {"processors": [*splitting, {"mapping": task.mapping}, {"archive": {"format": "lines"}}]},
        "output": {"file": {"path": str(TARGET), "codec": "lines"}},
    }


def measure(task: Task, command: list[str]) -> dict[str, float]:
    TARGET.unlink(missing_ok=True)
    with measuring.running(command) as process:
        if process.wait() != 0:
            process.fail("failed")
        seconds = time.monotonic() - process.began
        lines = TARGET.read_text().splitlines()
        results = [json.loads(line.replace('"-id"', '"@id"')) for line in set(lines)]  # Bento's prefix for attributes
        if len(lines) != MESSAGES or results != [json.loads(task.result)]:
            process.fail(f"wrote {len(lines)} lines such as {lines[:1]}")
        return dict(process.figures(MESSAGES, seconds))


def main() -> None:
    peers = os.environ.get("MQB_BENCH_PEERS")
    programs = pathlib.Path(sys.argv[1]).resolve().parent
    setting = measuring.Setting(programs, pathlib.Path(peers or ".").resolve(), ROUNDS, [] if peers else [BENTO])
    print("| Recipe | Messages per second | Peak memory | Against Bento | Bento's memory |\n|---|---|---|---|---|")
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        for task in TASKS:
            SOURCE.write_text(f"{task.payload}\n" * MESSAGES)
            commands = {
                OURS: setting.mqbridge("run", route_file(task), "--drain", "--state-dir", "state"),
                BENTO: setting.bento(bento_config(task)),
            }
            medians = setting.interleave({name: functools.partial(measure, task, command) for name, command in commands.items()})
            ours, peer = medians[OURS], medians.get(BENTO)
            comparison = f"{ours['per_second'] / peer['per_second']:.1f} times | {peer['peak_mib']:.0f} MiB" if peer else "|"
            print(f"| {task.title} | {round(ours['per_second'], -4):,.0f} | {ours['peak_mib']:.0f} MiB | {comparison} |", flush=True)


if __name__ == "__main__":
    main()
