"""Ports on loopback, and a proxy that puts one of them at a distance."""

import contextlib
import pathlib
import random
import socket
import subprocess
import time
from collections.abc import Iterator

# Below the kernel's range for outgoing connections, which could take a port before its server does.
UNUSED_PORTS = iter(random.sample(range(10000, 30000), 20000))


def free_port() -> int:
    for port in UNUSED_PORTS:
        with contextlib.suppress(OSError), socket.create_server(("127.0.0.1", port)):
            return port
    raise RuntimeError("no port is free")


def listens_soon(port: int) -> bool:
    for _ in range(500):
        with contextlib.suppress(ConnectionRefusedError), socket.create_connection(("127.0.0.1", port)):
            return True
        time.sleep(0.01)
    return False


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
