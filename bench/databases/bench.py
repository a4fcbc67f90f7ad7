"""Messages per CPU second, wall rate and peak memory of the database endpoints, beside psql, mq-bridge and Bento in the same run.

usage: bench.py MQBRIDGE [WORK...]   with the works pg-out, pg-in, cdc, redis-out, redis-in, redis-list-out,
redis-list-in, s3-out and s3-in; the default is all
MQB_BENCH_PEERS names a directory with the programs mq-bridge-app and bento. MQB_BENCH_MESSAGES and MQB_BENCH_ROUNDS set the size.
Only the CPU time of the bridge counts, not that of the server. Every result is verified.
"""

import contextlib
import dataclasses
import json
import os
import pathlib
import re
import select
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator

MESSAGES, ROUNDS = int(os.environ.get("MQB_BENCH_MESSAGES", "500000")), int(os.environ.get("MQB_BENCH_ROUNDS", "3"))
SCRIPTS = pathlib.Path(__file__).resolve().parents[2] / "tests/support"
SOURCE, TARGET = "file://in?format=raw", "file://out?format=raw"
COLUMNS = ["id", "name", "amount", "note"]

Config = dict[str, object]


@dataclasses.dataclass
class Work:
    source: str
    target: str
    bento: Config | None  # its input or output, whichever is not the file
    reset: Callable[[], object] = lambda: None
    stored: Callable[[], int] | None = None  # counts what an output has written
    baseline: list[str] | None = None
    in_mq_bridge: bool = True
    # Appended to the source, where the defaults of the two programs differ.
    own_options: str = ""
    mq_bridge_options: str = ""


@dataclasses.dataclass
class Result:
    seconds: float
    cpu_seconds: float
    peak_mib: float


def output_of(*command: str) -> str:
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout.strip()


@contextlib.contextmanager
def server(name: str) -> Iterator[int]:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    pathlib.Path(name).mkdir()
    pathlib.Path(name, "extra.conf").write_text(
        {"redis": "appendfsync everysec\nauto-aof-rewrite-percentage 0\n", "postgres": "max_wal_size = 20GB\n"}.get(name, "")
    )
    subprocess.run([SCRIPTS / f"start-{name}.sh", name, str(port)], check=True)
    try:
        yield port
    finally:
        private = pathlib.Path(name, "private").resolve()
        subprocess.run([SCRIPTS / "stop.sh", name], check=True)
        shutil.rmtree(private, ignore_errors=True)


def postgres_works(port: int, mqbridge: str) -> dict[str, Work]:
    url = f"postgres://mqb@127.0.0.1:{port}/postgres"

    def sql(*statements: str) -> str:
        return output_of("psql", "-qAt", url, *(word for statement in statements for word in ("-c", statement)))

    def renew_slot() -> None:
        sql("SELECT pg_terminate_backend(active_pid, 5000) FROM pg_replication_slots WHERE active")
        sql(
            "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = 's'",
            "SELECT pg_copy_logical_replication_slot('base', 's')",
        )

    definition = "(id BIGINT PRIMARY KEY, name TEXT, amount FLOAT8, note TEXT)"
    sql(f"CREATE TABLE source {definition}; CREATE TABLE target {definition}; CREATE PUBLICATION p FOR TABLE source")
    sql("SELECT pg_create_logical_replication_slot('base', 'pgoutput')")
    output_of(mqbridge, "transfer", SOURCE, f"{url}?table=source&columns=auto&bulk_copy=true", "--drain")
    sql("VACUUM ANALYZE source", "\\copy source TO 'in.tsv'")
    bento: Config = {"driver": "postgres", "dsn": f"{url}?sslmode=disable", "columns": COLUMNS}
    capture = f"{url.replace('postgres:', 'postgres-cdc:')}?publication=p&slot_name=s"
    mapping = "root = [" + ", ".join(f"this.{name}" for name in COLUMNS) + "]"
    return {
        "pg-out": Work(
            SOURCE,
            f"{url}?table=target&columns=auto&bulk_copy=true",
            {"sql_insert": bento | {"table": "target", "args_mapping": mapping, "batching": {"count": 1024, "period": "20ms"}}},
            lambda: sql("TRUNCATE target", "CHECKPOINT"),
            lambda: int(sql("SELECT count(*) FROM target")),
            ["psql", url, "-c", "\\copy target FROM 'in.tsv'"],
        ),
        "pg-in": Work(f"{url}?table=source&cursor_column=id", TARGET, {"sql_select": bento | {"table": "source"}}),
        "cdc": Work(capture, TARGET, None, renew_slot, own_options="&start=latest"),
    }


def redis_works(port: int, mqbridge: str) -> dict[str, Work]:
    url = f"redis://127.0.0.1:{port}"

    def redis(*words: str) -> str:
        return output_of("redis-cli", "-p", str(port), *words)

    output_of(mqbridge, "transfer", SOURCE, f"{url}?stream=source", "--drain")
    lists = f"redis-list://127.0.0.1:{port}?list="
    output_of(mqbridge, "transfer", SOURCE, lists + "elements", "--drain")
    bento: Config = {"url": url, "body_key": "payload"}
    reader = {"streams": ["source"], "consumer_group": "g", "client_id": "c", "limit": 1024, "start_from_oldest": True}
    return {
        "redis-out": Work(
            SOURCE,
            f"{url}?stream=target",
            {"redis_streams": bento | {"stream": "target", "batching": {"count": 1024, "period": "20ms"}}},
            lambda: redis("DEL", "target"),
            lambda: int(redis("XLEN", "target")),
        ),
        "redis-in": Work(
            f"{url}?stream=source&group=g",
            TARGET,
            {"redis_streams": bento | reader},
            lambda: redis("XGROUP", "DESTROY", "source", "g"),
            mq_bridge_options="&read_from_start=true",
        ),
        "redis-list-out": Work(
            SOURCE,
            lists + "target",
            {"redis_list": {"url": url, "key": "target", "batching": {"count": 1024, "period": "20ms"}}},
            lambda: redis("DEL", "target"),
            lambda: int(redis("LLEN", "target")),
            in_mq_bridge=False,
        ),
        "redis-list-in": Work(
            lists + "jobs",
            TARGET,
            {"redis_list": {"url": url, "key": "jobs"}},
            lambda: (redis("DEL", "mqb_readers:jobs"), redis("COPY", "elements", "jobs", "REPLACE")),
            in_mq_bridge=False,
        ),
    }


def s3_works(port: int, mqbridge: str) -> dict[str, Work]:
    endpoint = f"http://127.0.0.1:{port}"
    os.environ.update(AWS_ENDPOINT=endpoint, AWS_ENDPOINT_URL=endpoint, AWS_ALLOW_HTTP="true", AWS_REGION="us-east-1")
    output_of(
        "curl",
        "-fsS",
        "--noproxy",
        "*",
        "--aws-sigv4",
        "aws:amz:us-east-1:s3",
        "-u",
        "testkey:testsecret",
        "-X",
        "PUT",
        f"{endpoint}/bucket",
    )
    output_of(mqbridge, "transfer", SOURCE, "s3://bucket/source?format=raw", "--drain")

    def stored() -> int:
        pathlib.Path("out").write_text("")
        output_of(mqbridge, "transfer", "s3://bucket/target?format=raw", TARGET, "--drain")
        return pathlib.Path("out").read_bytes().count(b"\n")

    bento: Config = {"bucket": "bucket", "endpoint": endpoint, "force_path_style_urls": True, "region": "us-east-1"}
    batching = {"count": 4096, "period": "50ms", "processors": [{"archive": {"format": "lines"}}]}
    return {
        "s3-out": Work(
            SOURCE,
            "s3://bucket/target?format=raw&name_by=write_time",
            {"aws_s3": bento | {"path": "target/${!uuid_v4()}", "batching": batching}},
            lambda: shutil.rmtree("minio/data/bucket/target", ignore_errors=True),
            stored,
        ),
        "s3-in": Work("s3://bucket/source?format=raw", TARGET, {"aws_s3": bento | {"prefix": "source/", "scanner": {"lines": {}}}}),
    }


def commands_for(work: Work, mqbridge: str) -> dict[str, list[str]]:
    peers = os.environ.get("MQB_BENCH_PEERS")
    commands = {"mqbridge": [mqbridge, "transfer", work.source + work.own_options, work.target, "--drain"]}
    if work.baseline:
        commands["psql"] = work.baseline
    if peers and work.in_mq_bridge:
        commands["mq-bridge"] = [f"{peers}/mq-bridge-app", "copy", work.source + work.mq_bridge_options, work.target, "--drain"]
    if peers and work.bento:
        reads = {"input": work.bento, "output": {"file": {"path": "out", "codec": "lines"}}}
        writes = {"input": {"file": {"paths": ["in"]}}, "output": work.bento}
        pathlib.Path("bento.json").write_text(json.dumps({"http": {"enabled": False}} | (writes if work.stored else reads)))
        commands["Bento"] = [f"{peers}/bento", "-c", "bento.json"]
    return commands


def measure(work: Work, command: list[str]) -> Result:
    """An output is timed until the program ends, and an input until the file has all lines."""
    work.reset()
    pathlib.Path("out").write_text("")
    began, lines, peak_kib = time.monotonic(), 0, 0
    with open("log", "w") as log, open("out", "rb") as out:
        pid = os.posix_spawnp(command[0], command, os.environ, file_actions=[(os.POSIX_SPAWN_DUP2, log.fileno(), n) for n in (1, 2)])
        ended = os.pidfd_open(pid)
        while lines < MESSAGES and time.monotonic() - began < 300:
            peak = re.search(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{pid}/status").read_text())
            lines += sum(part.count(b"\n") for part in iter(lambda: out.read(1 << 20), b""))
            if not peak:
                break
            peak_kib = int(peak[1])
            select.select([ended], [], [], 0.05 if work.stored else 0.005)
        os.close(ended)
    seconds = time.monotonic() - began
    os.kill(pid, signal.SIGKILL)
    usage = os.wait4(pid, 0)[2]
    if (moved := work.stored() if work.stored else lines) != MESSAGES:
        sys.exit(f"{' '.join(command)} moved {moved} of {MESSAGES} messages:\n{pathlib.Path('log').read_text()[-1000:]}")
    return Result(seconds, usage.ru_utime + usage.ru_stime, peak_kib / 1024)


def compare(name: str, work: Work, mqbridge: str) -> None:
    commands = commands_for(work, mqbridge)
    results: dict[str, list[Result]] = {program: [] for program in commands}
    for number in range(ROUNDS):
        for program in list(commands)[:: -1 if number % 2 else 1]:
            results[program].append(measure(work, commands[program]))
    print(f"{name}, {MESSAGES:,} messages, median of {ROUNDS}")
    wall = {program: MESSAGES / statistics.median(run.seconds for run in runs) for program, runs in results.items()}
    cpu = {program: MESSAGES / statistics.median(run.cpu_seconds for run in runs) for program, runs in results.items()}
    for program, runs in results.items():
        figures = f"  {program:10}{wall[program]:11,.0f} /s{cpu[program]:12,.0f} /CPU s{max(run.peak_mib for run in runs):6.0f} MiB"
        print(f"{figures}   mqbridge: {wall['mqbridge'] / wall[program]:.2f} wall, {cpu['mqbridge'] / cpu[program]:.2f} CPU", flush=True)


def main(mqbridge: str, chosen: list[str]) -> None:
    for name in [name for name in os.environ if name.startswith("AWS_")]:
        del os.environ[name]
    os.environ.update(AWS_ACCESS_KEY_ID="testkey", AWS_SECRET_ACCESS_KEY="testsecret", AWS_EC2_METADATA_DISABLED="true")
    with open("in", "w") as rows:
        rows.writelines(f'{{"id":{n},"name":"customer {n % 1000}","amount":{n % 997}.25,"note":"{n:0130}"}}\n' for n in range(MESSAGES))
    for name, prefixes, works in (("postgres", ("pg", "cdc"), postgres_works), ("redis", "redis", redis_works), ("minio", "s3", s3_works)):
        if not chosen or any(one.startswith(prefixes) for one in chosen):
            with server(name) as port:
                for title, work in works(port, mqbridge).items():
                    if not chosen or title in chosen:
                        compare(title, work, mqbridge)


if __name__ == "__main__":
    binary = os.path.abspath(sys.argv[1]) if len(sys.argv) > 1 else sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as scratch, contextlib.chdir(scratch):
        main(binary, sys.argv[2:])
