"""Requests per CPU second, wall rate and p99 of the http endpoint on loopback, beside mq-bridge and Bento in the same run.

usage: bench.py MQBRIDGE [WORK...]   with the works echo, echo-h2, kafka, client and idle; the default is all
MQB_BENCH_PEERS names a directory with the programs mq-bridge-app and bento. Needs wrk and h2load.
"""

import contextlib
import dataclasses
import importlib
import json
import os
import pathlib
import re
import resource
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))
real_messages = importlib.import_module("real_messages")

ROUNDS = int(os.environ.get("MQB_BENCH_ROUNDS", "3"))
SECONDS, CONNECTIONS, FILE_LINES, IDLE_CONNECTIONS = 3, 64, 100_000, 10_000
BODY = real_messages.payload(1, 200)
BROKER_SCRIPTS = pathlib.Path(__file__).resolve().parents[2] / "tests/support"

Config = dict[str, object]


@dataclasses.dataclass
class Result:
    requests: int
    seconds: float
    p99_ms: float | None = None
    cpu_seconds: float = 0


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return int(probe.getsockname()[1])


def output_of(*command: str) -> str:
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


def number_in(text: str, pattern: str) -> float:
    found = re.search(pattern, text)
    if not found:
        sys.exit(f"expected {pattern} in:\n{text}")
    return float(found[1])


def cpu_seconds(process: subprocess.Popen[bytes]) -> float:
    fields = pathlib.Path(f"/proc/{process.pid}/stat").read_text().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def command_for(program: str, ends: Config, bento: Config) -> list[str]:
    """Writes the configuration: mqbridge and mq-bridge get the same route."""
    name, file = os.path.basename(program), f"{time.monotonic_ns()}.json"
    if name == "bento":
        pathlib.Path(file).write_text(json.dumps({"http": {"enabled": False}} | bento))
        return [program, "-c", file]
    pathlib.Path(file).write_text(json.dumps({"routes": {"r": ends}}))
    return (
        [program, "run", file, "--state-dir", file + ".state"] if name == "mqbridge" else [program, "-c", file, "--no-ui", "--no-metrics"]
    )


@contextlib.contextmanager
def serving(command: list[str], url: str) -> Iterator[subprocess.Popen[bytes]]:
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        try:
            output_of("curl", "-sfk", "--noproxy", "*", "--retry", "30", "--retry-all-errors", "--retry-delay", "1", "-d", BODY, url)
            yield process
        finally:
            process.kill()


def wrk(url: str, seconds: int) -> Result:
    text = output_of("wrk", "-t1", f"-c{CONNECTIONS}", f"-d{seconds}s", "-s", "post.lua", url)
    if "Non-2xx" in text or "Socket errors" in text:
        sys.exit(f"requests have failed:\n{text}")
    return Result(int(number_in(text, r"(\d+) requests in")), seconds, number_in(text, r"p99 (\d+)") / 1000)


def h2load(url: str, seconds: int) -> Result:
    pathlib.Path("h2load.log").write_text("")
    text = output_of("h2load", "-c4", f"-m{CONNECTIONS // 4}", f"-D{seconds}", "-d", "body", "--log-file", "h2load.log", url)
    rows = [line.split() for line in pathlib.Path("h2load.log").read_text().splitlines()]
    if "protocol: h2" not in text or {row[1] for row in rows} != {"200"}:
        sys.exit(f"requests have failed:\n{text}")
    return Result(len(rows), seconds, statistics.quantiles((int(row[2]) for row in rows), n=100)[98] / 1000)


def measure_server(program: str, output: Config, bento_output: Config, is_http2: bool = False) -> Result:
    address = f"127.0.0.1:{free_port()}"
    tls = {"cert_file": "server.pem", "key_file": "server.key"} if is_http2 else {}
    command = command_for(
        program,
        {"input": {"http": {"url": address, "tls": tls | {"required": is_http2}}}, "output": output},
        {"input": {"http_server": {"address": address, "path": "/"} | tls}, "output": bento_output},
    )
    url, load = (f"https://{address}/", h2load) if is_http2 else (f"http://{address}/", wrk)
    with serving(command, url) as process:
        load(url, 1)
        before = cpu_seconds(process)
        result = load(url, SECONDS)
        result.cpu_seconds = cpu_seconds(process) - before
    return result


def measure_client(program: str, mqbridge: str) -> Result:
    """The receiver is always mqbridge, and its CPU time does not count."""
    address = f"127.0.0.1:{free_port()}"
    url, received = f"http://{address}/", pathlib.Path("received")
    received.unlink(missing_ok=True)
    receiver = command_for(mqbridge, {"input": {"http": {"url": address}}, "output": {"file": {"path": "received", "format": "raw"}}}, {})
    command = command_for(
        program,
        {"input": {"file": {"path": "lines", "format": "raw"}}, "output": {"http": {"url": url}}},
        {"input": {"file": {"paths": ["lines"]}}, "output": {"http_client": {"url": url, "max_in_flight": 20}}},
    )
    with serving(receiver, url), subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:

        def wait_for(lines: int) -> float:
            deadline = time.monotonic() + 120
            while received.stat().st_size < (lines + 1) * (len(BODY) + 1):
                if time.monotonic() > deadline:
                    sys.exit(f"{program} has not sent all lines")
                time.sleep(0.005)
            return time.monotonic()

        try:
            began, before = wait_for(1), cpu_seconds(process)
            return Result(FILE_LINES, wait_for(FILE_LINES) - began, None, cpu_seconds(process) - before)
        finally:
            process.kill()


def compare(title: str, programs: list[str], measure: Callable[[str], Result]) -> None:
    rounds = [[measure(program) for program in programs] for _ in range(ROUNDS)]
    print(f"{title}, median of {ROUNDS}")
    rows = []
    for program, results in zip(programs, zip(*rounds, strict=True), strict=True):
        rows.append(
            [
                statistics.median(values)
                for values in zip(
                    *((one.requests / one.cpu_seconds, one.requests / one.seconds, one.p99_ms or 0) for one in results), strict=True
                )
            ]
        )
        per_cpu, rate, p99 = rows[-1]
        print(
            f"  {os.path.basename(program):14} {per_cpu:9.0f} per CPU second {rate:9.0f} per second"
            + (f"   p99 {p99:6.2f} ms" if p99 else "")
        )
    if len(rows) > 1:
        print(
            f"  against the better one: {rows[0][0] / max(row[0] for row in rows[1:]):.2f} per CPU second, "
            f"{rows[0][1] / max(row[1] for row in rows[1:]):.2f} per second",
            flush=True,
        )


def compare_kafka(programs: list[str]) -> None:
    port, folder = free_port(), os.path.abspath("kafka")
    subprocess.run([BROKER_SCRIPTS / "start-kafka.sh", folder, str(port)], check=True)
    try:
        ours: Config = {"kafka": {"url": f"127.0.0.1:{port}", "topic": "bench"}}
        bento: Config = {"kafka_franz": {"seed_brokers": [f"127.0.0.1:{port}"], "topic": "bench", "max_in_flight": CONNECTIONS}}
        compare("HTTP/1.1 to Kafka", programs, lambda program: measure_server(program, ours, bento))
    finally:
        subprocess.run([BROKER_SCRIPTS / "stop.sh", folder, "kill"], check=True)


def measure_idle(mqbridge: str) -> None:
    port = free_port()
    command = command_for(mqbridge, {"input": {"http": {"url": f"127.0.0.1:{port}"}}, "output": {"response": {}}}, {})
    with serving(command, f"http://127.0.0.1:{port}/") as process, contextlib.ExitStack() as links:
        for _ in range(IDLE_CONNECTIONS):
            link = links.enter_context(socket.create_connection(("127.0.0.1", port)))
            link.sendall(f"POST / HTTP/1.1\r\nhost: bench\r\ncontent-length: {len(BODY)}\r\n\r\n{BODY}".encode())
            if not link.recv(1000).startswith(b"HTTP/1.1 200"):
                sys.exit("a request has failed")
        resident = number_in(pathlib.Path(f"/proc/{process.pid}/status").read_text(), r"VmRSS:\s*(\d+)")
        print(f"{IDLE_CONNECTIONS} idle connections, each after one request: {resident / 1024:.0f} MiB resident")


def main() -> None:
    mqbridge, peers = os.path.abspath(sys.argv[1]), os.environ.get("MQB_BENCH_PEERS")
    programs = [mqbridge, *(os.path.abspath(f"{peers}/{name}") for name in ("mq-bridge-app", "bento") if peers)]
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    echo: tuple[Config, Config] = {"response": {}}, {"sync_response": {}}
    works: dict[str, Callable[[], None]] = {
        "echo": lambda: compare("echo, HTTP/1.1", programs, lambda program: measure_server(program, *echo)),
        "echo-h2": lambda: compare("echo, HTTP/2 with TLS", programs, lambda program: measure_server(program, *echo, is_http2=True)),
        "kafka": lambda: compare_kafka(programs),
        "client": lambda: compare("file to HTTP/1.1", programs, lambda program: measure_client(program, mqbridge)),
        "idle": lambda: measure_idle(mqbridge),
    }
    with tempfile.TemporaryDirectory(prefix="mqb-bench-") as scratch, contextlib.chdir(scratch):
        pathlib.Path("body").write_text(BODY)
        pathlib.Path("lines").write_text("".join(real_messages.line(number, len(BODY) + 1) for number in range(FILE_LINES)))
        pathlib.Path("post.lua").write_text(
            f'wrk.method = "POST"\nwrk.body = [[{BODY}]]\nfunction done(summary, latency) print("p99 " .. latency:percentile(99)) end\n'
        )
        output_of(
            "openssl",
            "req",
            "-x509",
            "-newkey",
            "rsa:2048",
            "-nodes",
            "-subj",
            "/CN=localhost",
            "-keyout",
            "server.key",
            "-out",
            "server.pem",
        )
        for name in sys.argv[2:] or works:
            works[name]()


if __name__ == "__main__":
    main()
