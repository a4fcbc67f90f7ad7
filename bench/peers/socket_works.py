"""Lines from one TCP connection to a file. Bento collects batches and writes each as one block."""

import functools
import importlib
import json
import pathlib
import socket
import sys
import time

import network
from file_works import TIMEOUT, touch_pages
from measuring import OURS, Config, Figures, Rounds, Setting, running

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))
real_messages = importlib.import_module("real_messages")


def command(setting: Setting, program: str, port: int) -> list[str]:
    if program == OURS:
        route = {"input": {"socket": {"listen": f"tcp://127.0.0.1:{port}"}}, "output": {"file": {"path": "out", "format": "raw"}}}
        pathlib.Path("route.json").write_text(json.dumps({"routes": {"lines": route}}))
        return setting.mqbridge("run", "route.json")
    server = {"socket_server": {"network": "tcp", "address": f"127.0.0.1:{port}"}}
    source: Config = {"broker": {"inputs": [server], "batching": {"count": 512, "period": "50ms"}}}
    output: Config = {"file": {"path": "out", "codec": "lines"}, "processors": [{"archive": {"format": "lines"}}]}
    return setting.bento({"input": source, "output": output})


def measure(setting: Setting, program: str, lines: list[bytes]) -> Figures:
    out = pathlib.Path("out")
    touch_pages(out)
    data = b"".join(lines)
    port = network.free_port()
    with running(command(setting, program, port)) as process:
        if not network.listens_soon(port):
            process.fail("it does not listen")
        began = time.monotonic()
        with socket.create_connection(("127.0.0.1", port), TIMEOUT) as link:
            link.sendall(data)
            while not out.exists() or out.stat().st_size < len(data):
                if process.ends_within(0.002) or time.monotonic() - began > TIMEOUT:
                    process.fail("lines are missing")
        seconds = time.monotonic() - began
    if sorted(out.read_bytes().splitlines(keepends=True)) != lines:
        process.fail("the output is not what was expected")
    return process.figures(len(lines), seconds)


def compare(setting: Setting) -> Rounds:
    lines = sorted(real_messages.line(number, 200).encode() for number in range(int(1_000_000 * setting.scale)))
    return setting.compare({program: functools.partial(measure, setting, program, lines) for program in (OURS, "Bento")})
