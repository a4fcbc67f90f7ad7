"""The arm64 program under qemu, where char is unsigned and the SSE2 code is replaced. arm64.sh runs these tests."""

import csv
import json
import pathlib
import resource
import signal
import subprocess

import bridge

QUICK_START = pathlib.Path(__file__).resolve().parents[2] / "examples/quick-start"


def records_in(path):
    return [json.loads(line) for line in path.read_bytes().splitlines()]


class Arm64(bridge.Case):
    def test_the_quick_start_runs(self):
        variables = bridge.environment() | {"TMPDIR": str(self.folder)}
        done = subprocess.run([QUICK_START / "run.sh", bridge.BINARY], env=variables, capture_output=True, text=True,
                              timeout=4 * bridge.PATIENCE, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        with open(QUICK_START / "orders.csv", newline="") as source:
            orders = [row | {"id": int(row["id"]), "total": float(row["total"])} for row in csv.DictReader(source)]
        oversized = orders.pop(4)
        [output] = self.folder.glob("*/orders.jsonl")
        self.assertEqual(records_in(output), orders)
        self.assertIn(oversized["note"], done.stdout.partition("mqbridge dlq show")[2])

    def test_special_bytes_survive_at_each_position_of_a_chunk(self):
        rows = [{"text": "x" * offset + character + "y" * 20, "next": "z"}
                for offset in range(33) for character in '\x01\x1f\x7f"\\,\n\x80ÿ日😀']
        with open(self.folder / "in.csv", "w", newline="") as source:
            writer = csv.DictWriter(source, rows[0])
            writer.writeheader()
            writer.writerows(rows)
        self.write("routes.yaml", "routes: {r: {input: {file: {path: in.csv}}, output: {file: {path: out, format: lines}}}}")
        done = self.bridge("run", "routes.yaml", "--drain", "--strict")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(records_in(self.folder / "out"), rows)

    def test_a_trap_is_reported_as_a_crash(self):
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        self.write("in", "a\n")
        self.write("routes.yaml", "routes: {r: {input: {file: {path: in, format: lines}}, output: {file: {path: out, format: lines}}}}")
        running = self.start("run", "routes.yaml")
        self.until(lambda: running.wait_a_moment() and (self.folder / "out").exists())
        running.process.send_signal(signal.SIGTRAP)
        self.assertEqual(running.end(), -signal.SIGTRAP)
        self.assertIn("mqbridge: SIGTRAP", running.text)
