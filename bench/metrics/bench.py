"""The CPU time that metrics cost: CSV to JSON Lines with and without a scraped listener, and one scrape of 200 routes.

usage: bench.py MQBRIDGE [ROWS]
"""

import contextlib
import json
import os
import pathlib
import socket
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.request

ROUNDS, ROUTES, SCRAPES = 7, 200, 100
GENERATOR = pathlib.Path(__file__).resolve().parents[1] / "floors/gen_csv.py"
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def free_address() -> str:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return f"127.0.0.1:{probe.getsockname()[1]}"


def fetch(address: str, path: str) -> bytes:
    with contextlib.suppress(OSError), OPENER.open(f"http://{address}{path}", timeout=10) as response:
        return bytes(response.read())
    return b""


def convert(mqbridge: str, address: str | None) -> float:
    """CPU seconds. With an address, the host is scraped four times a second."""
    pathlib.Path("out").unlink(missing_ok=True)
    command = [mqbridge, "run", "csv.json", "--drain", "--state-dir", "state", *(["--metrics-addr", address] if address else [])]
    process = subprocess.Popen(command, stderr=subprocess.DEVNULL)
    while not (ended := os.wait4(process.pid, os.WNOHANG))[0]:
        time.sleep(0.25)
        if address:
            fetch(address, "/metrics")
    if ended[1] != 0:
        sys.exit("the conversion has failed")
    return ended[2].ru_utime + ended[2].ru_stime


def cost_ratio(mqbridge: str) -> float:
    """The symmetric order cancels the effect that one run's page cache has on the next."""
    first, second, third, fourth = (convert(mqbridge, address) for address in (None, free_address(), free_address(), None))
    return (second + third) / (first + fourth)


def cpu_seconds(pid: int) -> float:
    fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def measure_scrape(mqbridge: str) -> None:
    address = free_address()
    routes = {f"route-{n}": {"input": {"memory": {"topic": f"t{n}"}}, "output": {"null": {}}} for n in range(ROUTES)}
    pathlib.Path("many.json").write_text(json.dumps({"metrics_addr": address, "routes": routes}))
    with subprocess.Popen([mqbridge, "run", "many.json", "--state-dir", "state"], stderr=subprocess.DEVNULL) as process:
        try:
            while not fetch(address, "/readyz") and process.poll() is None:
                time.sleep(0.1)
            before = cpu_seconds(process.pid)
            series = min(fetch(address, "/metrics").count(b"\nmqbridge_") for _ in range(SCRAPES))
            print(f"a scrape of {ROUTES} routes, {series} series: {(cpu_seconds(process.pid) - before) / SCRAPES * 1000:.1f} ms of CPU")
        finally:
            process.kill()


def main() -> None:
    mqbridge, rows = os.path.abspath(sys.argv[1]), sys.argv[2] if len(sys.argv) > 2 else "3000000"
    with tempfile.TemporaryDirectory(prefix="mqb-bench-") as scratch, contextlib.chdir(scratch):
        subprocess.run([sys.executable, GENERATOR, rows, "rows.csv"], check=True)
        route = {"input": {"file": {"path": "rows.csv", "resume": False}}, "output": {"file": {"path": "out", "format": "lines"}}}
        pathlib.Path("csv.json").write_text(json.dumps(route))
        ratios = [cost_ratio(mqbridge) for _ in range(ROUNDS)]
        print(f"CSV, CPU time with metrics against without: {statistics.median(ratios):.3f} ({min(ratios):.3f} to {max(ratios):.3f})")
        measure_scrape(mqbridge)


if __name__ == "__main__":
    main()
