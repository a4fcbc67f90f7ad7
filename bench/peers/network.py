"""Ports on loopback, and a proxy that puts one of them at a distance."""

import contextlib
import pathlib
import socket
import subprocess
from collections.abc import Iterator


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return int(probe.getsockname()[1])


@contextlib.contextmanager
def delayed(programs: pathlib.Path, target: int, round_trip_ms: int, port: int | None = None) -> Iterator[int]:
    """A port that leads to `target` after the round trip. Without a round trip there is no proxy."""
    if not round_trip_ms:
        yield target
        return
    port = port or free_port()
    with subprocess.Popen([programs / "bench_delay", str(port), str(target), str(round_trip_ms)], stdout=subprocess.PIPE) as proxy:
        try:
            if not proxy.stdout or proxy.stdout.readline() != b"ready\n":
                raise RuntimeError("bench_delay has not started")
            yield port
        finally:
            proxy.kill()
