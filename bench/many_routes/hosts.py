"""One process of mqbridge, mq-bridge or Bento that runs many routes."""

import contextlib
import dataclasses
import json
import pathlib
import re
import subprocess
import tempfile
import threading
import time
from collections.abc import Iterator

Config = dict[str, object]
BINARIES = {"mqbridge": "mqbridge", "mq-bridge": "mq-bridge-app", "Bento": "bento"}


def connections_to(port: int) -> int:
    return pathlib.Path("/proc/net/tcp").read_text().count(f":{port:04X} 01 ")


class Host:
    def __init__(self, process: subprocess.Popen[bytes]) -> None:
        self.process = process
        self.peak_mib = 0.0
        self.is_capped = False

    def status(self, field: str) -> int:
        """0 once the process has ended."""
        found = re.search(rf"{field}:\s*(\d+)", pathlib.Path(f"/proc/{self.process.pid}/status").read_text())
        return int(found[1]) if found else 0

    def is_running(self) -> bool:
        return self.status("VmRSS") > 0

    def enforce_cap(self, cap_mib: int, end: threading.Event) -> None:
        while not self.is_capped and not end.wait(0.1):
            self.peak_mib = max(self.peak_mib, self.status("VmHWM") / 1024)
            self.is_capped = self.peak_mib > cap_mib
        if self.is_capped:
            self.process.kill()

    def core_percent(self, seconds: float) -> float:
        clock = (~self.process.pid << 3) | 2  # as clock_getcpuclockid returns it
        cpu_before, began = time.clock_gettime(clock), time.monotonic()
        time.sleep(seconds)
        return 100 * (time.clock_gettime(clock) - cpu_before) / (time.monotonic() - began)

    def wait_until_grown(self, interval: float) -> None:
        """Until its memory grows by under 2 % in an interval, or for five of them."""
        for _ in range(5):
            before = self.peak_mib
            time.sleep(interval)
            if self.is_capped or self.peak_mib < 1.02 * before:
                return

    def wait_until_connected(self, port: int, routes: int) -> None:
        """Until its connections stop growing. With fewer than routes, it may be slow or may share them."""
        most, changed = 0, time.monotonic()
        while self.is_running():
            time.sleep(0.5)
            count = connections_to(port)
            if count > most:
                most, changed = count, time.monotonic()
            patience = 1.5 if most >= routes else 5 if most else 60
            if time.monotonic() - changed >= patience:
                return


@dataclasses.dataclass
class Program:
    name: str
    binary: pathlib.Path
    cap_mib: int

    @property
    def is_ours(self) -> bool:
        return self.name.startswith("mqbridge")

    def arguments(self, folder: pathlib.Path, routes: dict[str, Config], settings: Config) -> list[str]:
        file = folder / "config.json"
        if self.name == "Bento":
            file.write_text(json.dumps({"http": {"enabled": False}, "logger": {"level": "WARN"}}))
            for name, route in routes.items():
                (folder / f"{name}.yaml").write_text(json.dumps(route))
            return ["-c", str(file), "streams", "--no-api", f"{folder}/*.yaml"]
        if self.name == "mq-bridge":
            file.write_text(json.dumps({"routes": routes}))
            return ["-c", str(file), "--no-ui", "--no-metrics"]
        file.write_text(json.dumps({"edition": 2, **settings, "routes": routes}))  # an earlier build needs the key
        return ["run", str(file), "--state-dir", f"{folder}/state"]

    @contextlib.contextmanager
    def running(self, routes: dict[str, Config], settings: Config | None = None) -> Iterator[Host]:
        """`settings` are for mqbridge. Raises RuntimeError if the process has ended by itself."""
        folder = pathlib.Path(tempfile.mkdtemp(dir=pathlib.Path.cwd()))
        command = [str(self.binary), *self.arguments(folder, routes, settings or {})]
        with open(folder / "log", "wb") as log, subprocess.Popen(command, cwd=folder, stdout=log, stderr=log) as process:
            host, end = Host(process), threading.Event()
            guard = threading.Thread(target=host.enforce_cap, args=(self.cap_mib, end))
            guard.start()
            try:
                yield host
                if not host.is_running() and not host.is_capped:
                    raise RuntimeError(f"it has ended:\n{(folder / 'log').read_text()[-1500:]}")
            finally:
                end.set()
                guard.join()
                process.kill()
