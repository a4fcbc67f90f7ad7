"""The child's end of the connection to the host: version 1 of the child protocol."""

import contextlib
import io
import json
import socket
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from ._errors import NonRetryableError
from ._msgpack import decode, encode
from ._roles import ContractError, Frame, Input, Output, Role, Step, failure

Factory = Callable[[str, dict[str, Any]], object]

_ROLES: dict[str, type[Role]] = {"input": Input, "output": Output, "step": Step}
_opening: Frame = {}


def state_dir() -> Path:
    """The directory whose files are part of the route's state. Call it from a factory or a method."""
    if not _opening.get("state_dir"):
        raise ContractError("the plugin needs a state directory; run the host with --state-dir")
    return Path(_opening["state_dir"])


def serve(*, input: Factory | None = None, output: Factory | None = None, step: Factory | None = None) -> None:
    """Creates one object with `factory(route_name, config)`, and calls it on this thread until the host is done or the object fails."""
    try:
        host = socket.socket(fileno=3)
    except OSError:
        sys.exit("This program is an mqbridge plugin. Start it with: mqbridge run ROUTES --plugin NAME.plugin.json")
    host.set_inheritable(False)
    host.settimeout(None)  # the plugin may have set a default for its own sockets
    if isinstance(sys.stdout, io.TextIOWrapper):
        sys.stdout.reconfigure(line_buffering=True)
    with host, contextlib.suppress(ConnectionError):
        if report := _answer_requests(host, {"input": input, "output": output, "step": step}):
            _send(host, report)


def _answer_requests(host: socket.socket, factories: dict[str, Factory | None]) -> Frame | None:
    """Returns a failure only after closing the object, because the host may kill a child that has reported one."""
    role: Role | None = None
    try:
        for request in _requests(host):
            try:
                if role is None:
                    role = _open(request, factories.get(request["role"]))
                    reply: Frame = {"protocol": 1, "guarantees": request["guarantees"]}
                else:
                    reply = role.answer(request)
            except Exception as error:
                is_wrong_config = role is None and isinstance(error, TypeError | LookupError | ValueError)
                return failure(error, is_wrong_config or isinstance(error, NonRetryableError))
            _send(host, reply)
    finally:
        try:
            if role is not None:
                role.close()
        except Exception as error:
            print("closing has failed:", failure(error, False)["error"], file=sys.stderr)
    return None


def _open(request: Frame, factory: Factory | None) -> Role:
    if factory is None:
        raise ContractError(f"the plugin has no {request['role']}; pass one as mqbridge.serve({request['role']}=...)")
    _opening.update(request)
    target = factory(request["route"], json.loads(request["config"]) or {})
    return _ROLES[request["role"]](target, request)


def _requests(host: socket.socket) -> Iterator[Frame]:
    with host.makefile("rb") as stream:
        while len(header := stream.read(4)) == 4:
            length = int.from_bytes(header, "big")
            frame = stream.read(length)
            if len(frame) < length:
                return
            yield decode(frame)


def _send(host: socket.socket, reply: Frame) -> None:
    frame = encode(reply)
    host.sendall(len(frame).to_bytes(4, "big") + frame)
