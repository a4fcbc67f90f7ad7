"""flaky_child.py LOG FIELD [in-order]: a step or an output of the child protocol that fails some messages for a while.

A JSON message fails as often as its member FIELD says, and then for as long as the file LOG.held exists. Each attempt is a line of LOG,
so several children can share the counts, also across a kill. With `in-order`, a failure leaves the rest of its request untried.
"""

import collections
import fcntl
import json
import os
import socket
import struct
import sys
import time
from typing import Any, BinaryIO, NamedTuple

import msgpack

FAILURE = {"error": "the child is busy"}


class Attempt(NamedTuple):
    child: int
    at: float  # seconds since 1970
    number: int
    has_succeeded: bool
    message_id: str


def parse(lines: bytes) -> list[Attempt]:
    rows = (line.split() for line in lines.decode().split("\n")[:-1])
    return [Attempt(int(child), float(at), int(number), result == "ok", identity) for child, at, number, result, identity in rows]


class Child:
    def __init__(self, log: BinaryIO, field: str, is_in_order: bool) -> None:
        self.log, self.field, self.is_in_order = log, field, is_in_order
        self.failures: collections.Counter[int] = collections.Counter()
        self.offset = 0

    def results(self, messages: list[dict[str, Any]]) -> list[dict[str, str] | None]:
        fcntl.flock(self.log, fcntl.LOCK_EX)
        self.log.seek(self.offset)
        logged = self.log.read()
        if cut := len(logged) - logged.rfind(b"\n") - 1:  # a kill has ended another child within a line
            self.log.truncate(self.offset + len(logged) - cut)
        self.failures.update(attempt.number for attempt in parse(logged) if not attempt.has_succeeded)
        is_held = os.path.exists(f"{self.log.name}.held")
        prefix = f"{os.getpid()} {time.time():.6f}"
        results: list[dict[str, str] | None] = []
        lines = []
        for message in messages:
            fields = json.loads(message["payload"])
            number, planned = fields["n"], fields.get(self.field, 0)
            fails = planned > 0 and (is_held or self.failures[number] < planned)
            lines.append(f"{prefix} {number} {'failed' if fails else 'ok'} {message['id'].hex()}\n")
            results.append(FAILURE if fails else None)
            if fails:
                self.failures[number] += 1
                if self.is_in_order:
                    break
        self.log.write("".join(lines).encode())
        self.log.flush()
        self.offset = self.log.seek(0, os.SEEK_END)
        fcntl.flock(self.log, fcntl.LOCK_UN)
        return results + [FAILURE] * (len(messages) - len(results))


def config(log: object, field: str, is_in_order: bool = False, **options: object) -> dict[str, Any]:
    """Of the step, or with `guarantees` of the output."""
    run = [sys.executable, "-B", __file__, str(log), field, *["in-order"] * is_in_order]
    return {"command": {"run": run, "protocol": 1} | options}


def output(log: object, field: str, is_in_order: bool) -> dict[str, Any]:
    return config(log, field, is_in_order, guarantees=["at_least_once", *["ordered"] * is_in_order])


def main() -> None:
    with open(sys.argv[1], "a+b") as log, socket.socket(fileno=3) as link, link.makefile("rwb") as host:
        child = Child(log, sys.argv[2], "in-order" in sys.argv[3:])
        while length := host.read(4):
            request = msgpack.unpackb(host.read(struct.unpack(">I", length)[0]))
            if request["op"] == "open":
                reply = {"protocol": 1, "guarantees": request.get("guarantees", [])}
            else:
                reply = {"results": child.results(request["messages"])}
            frame = msgpack.packb(reply)
            host.write(struct.pack(">I", len(frame)) + frame)
            host.flush()


if __name__ == "__main__":
    main()
