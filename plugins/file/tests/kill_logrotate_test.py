"""The real logrotate rotates a log in each of its usual modes, under a writer and kills of the reader."""

import contextlib
import fcntl
import gzip
import json
import os
import random
import shutil
import subprocess
import threading
import time
import unittest

import bridge
from other_user import OtherUser
from routes import LONG, Case

LOGROTATE = shutil.which("logrotate", path="/usr/sbin:/usr/bin:/sbin")
ROTATIONS = 20 if LONG else 3
BATCH = 20
DATES = ["dateext", "dateformat -%Y%m%d-%s"]
MODES = {
    "create": ["create"],
    "copytruncate": ["copytruncate"],
    "compress": ["create", "compress"],
    "delaycompress": ["create", "compress", "delaycompress"],
    "dateext": ["create", *DATES],
    "dateext-compress": ["create", "compress", *DATES],
    "copytruncate-compress": ["copytruncate", "compress"],
    "copytruncate-delaycompress": ["copytruncate", "compress", "delaycompress"],
}


def open_once_created(path: str, flags: int) -> int:
    """Leaves it to logrotate to create the file. It keeps only the last of the files that a writer creates within one hour."""
    deadline = time.monotonic() + bridge.PATIENCE
    while time.monotonic() < deadline:
        with contextlib.suppress(FileNotFoundError):
            return os.open(path, flags & ~os.O_CREAT)
        time.sleep(0.001)
    raise TimeoutError(f"logrotate has not created {path}")


@unittest.skipUnless(LOGROTATE, "needs logrotate")
class Logrotate(Case):
    def prepare_logs(self, modes: list[str]) -> None:
        """Each mode has a directory. As a server does, the writer has left the old file when `postrotate` returns."""
        blocks = []
        for mode in modes:
            (self.folder / mode).mkdir(mode=0o755)
            (self.folder / mode / "app.log").touch(0o644)
            directives = "\n".join(["rotate 100", *MODES[mode], "postrotate", f"flock {self.folder}/writer true", "endscript"])
            blocks.append(f"{self.folder}/{mode}/app.log {{\n{directives}\n}}\n")
        self.write("logrotate.conf", "".join(blocks)).chmod(0o644)
        self.modes, self.count = modes, 0

    def write_lines(self, count: int) -> None:
        text = "".join(f"{number:08} {'x' * (number % 60)}\n" for number in range(self.count, self.count + count))
        with open(self.folder / "writer", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            for mode in self.modes:
                with open(self.folder / mode / "app.log", "a", opener=open_once_created) as log:
                    log.write(text)
        self.count += count

    def rotate(self) -> None:
        if "dateext" in self.modes:
            time.sleep(1.05 - time.time() % 1)  # each name needs its own second
        subprocess.run([str(LOGROTATE), "--force", "--state", "logrotate.state", "logrotate.conf"], cwd=self.folder, check=True)

    def write_routes(self, paths: dict[str, str]) -> None:
        routes = {
            name: {"batch_size": BATCH, "input": {"file": {"path": path, "format": "lines"}}, "output": {"file": {"path": f"{name}.txt"}}}
            for name, path in paths.items()
        }
        self.write("routes.json", json.dumps({"routes": routes}))

    def readers(self) -> dict[str, tuple[str, str]]:
        """The mode and the path of each route."""
        spellings = {"path": "app.log", "extension": "*.log", "prefix": "app.log*"}
        return {f"{mode}_{name}": (mode, path) for mode in self.modes for name, path in spellings.items()}

    def stored_lines(self, mode: str) -> set[str]:
        """The complete ones. `copytruncate` drops what is written between its copy and its truncation."""
        paths = (self.folder / mode).iterdir()
        texts = [gzip.decompress(path.read_bytes()) if path.suffix == ".gz" else path.read_bytes() for path in paths]
        return {line for text in texts for line in text.decode().split("\n")[:-1]}

    def test_a_compressed_or_copied_rotation_is_not_delivered_again(self) -> None:
        paths = {mode: f"{mode}/app.log*" for mode in ("compress", "copytruncate", "copytruncate-delaycompress")}
        paths["delaycompress"] = "delaycompress/"
        self.prepare_logs(list(paths))
        self.write_routes(paths)
        running = self.start("run", "routes.json")
        for turn in range(5):
            self.write_lines(100)
            if turn == 2:
                self.stop(running)
                self.write_lines(100)
            else:
                self.until(lambda: all(len(self.lines(f"{name}.txt")) >= self.count for name in paths))
            self.rotate()
            if turn == 2:
                running = self.start("run", "routes.json")
        self.stop(running)
        self.assertEqual(self.bridge("run", "--drain", "routes.json").returncode, 0)
        for name in paths:
            self.assertEqual(sorted(self.lines(f"{name}.txt")), sorted(self.stored_lines(name)), name)

    def test_a_writer_that_creates_the_log_during_a_rotation_loses_no_line(self) -> None:
        self.prepare_logs(["create"])
        self.write_routes({"r": "create/app.log"})
        self.write_lines(1)
        self.assertEqual(self.bridge("run", "--drain", "routes.json").returncode, 0)
        is_done = threading.Event()

        def reopen_for_each_line() -> None:
            while not is_done.is_set():
                with open(self.folder / "create/app.log", "a") as log:
                    log.write(f"{self.count:08} \n")
                self.count += 1

        writer = threading.Thread(target=reopen_for_each_line)
        writer.start()
        self.addCleanup(writer.join)
        self.addCleanup(is_done.set)
        for _ in range(50):
            time.sleep(0.02)  # each file needs its own time
            with contextlib.suppress(subprocess.CalledProcessError):  # the writer can win twice, and logrotate then gives up
                self.rotate()
            if list(self.folder.glob("create/*.backup")):
                break
        is_done.set()
        writer.join()
        drained = self.bridge("run", "--drain", "routes.json")
        self.assertEqual(drained.returncode, 0, drained.stderr)
        self.assertEqual(self.lines("r.txt"), sorted(self.stored_lines("create")))
        if not list(self.folder.glob("create/*.backup")):
            self.skipTest("the writer never ran in the middle of a rotation")

    def test_each_spelling_finishes_the_rotated_files_without_a_gap(self) -> None:
        self.prepare_logs(list(MODES))
        readers = self.readers()
        self.write_routes({name: f"{mode}/{path}" for name, (mode, path) in readers.items()})
        for rotations in (0, 1, 2):
            for _ in range(rotations):
                self.write_lines(3)
                self.rotate()
            self.write_lines(10)
            drained = self.bridge("run", "--drain", "routes.json")
            self.assertEqual((drained.returncode, "warning" in drained.stderr), (0, False), drained.stderr)
        for name, (mode, _) in readers.items():
            self.assertEqual(self.lines(f"{name}.txt"), sorted(self.stored_lines(mode)), name)

    def test_no_line_is_missing_after_rotations_and_kills(self) -> None:
        self.prepare_logs(list(MODES))
        readers = self.readers()
        self.write_routes({name: f"{mode}/{path}" for name, (mode, path) in readers.items()})
        is_done = threading.Event()

        def keep_writing() -> None:
            while not is_done.wait(0.01):
                self.write_lines(5)

        writer = threading.Thread(target=keep_writing)
        writer.start()
        self.addCleanup(writer.join)
        self.addCleanup(is_done.set)
        generator = random.Random(97)
        running = self.start("run", "routes.json")
        self.until(lambda: all(self.lines(f"{name}.txt") for name in readers))
        kills = 0
        for turn in range(ROTATIONS):
            running.wait_a_moment()
            self.rotate()
            if turn % 4 == 3:
                continue
            time.sleep(generator.random() * 0.3)
            running.process.kill()
            running.end()
            kills += 1
            if turn % 4 == 1:
                self.rotate()  # while nothing reads
            running = self.start("run", "routes.json")
        is_done.set()
        writer.join()
        running.process.kill()
        running.end()
        drained = self.start("run", "--drain", "routes.json")
        self.assert_ended(drained)
        for name, (mode, _) in readers.items():
            with self.subTest(name):
                stored, delivered = self.stored_lines(mode), self.lines(f"{name}.txt")
                repeats = len(delivered) - len(set(delivered))
                print(f"{name}: {kills + 1} kills, {self.count} lines written, {len(stored)} stored, {repeats} repeated")
                self.assertEqual(sorted(stored - set(delivered)), [])
                self.assertLessEqual(repeats, (kills + 1) * 10 * BATCH)
                # A killed run can have seen lines that `copytruncate` has dropped, which leaves that gap to the drain.
                ledger = drained.ledgers()[name]
                self.assert_delivered(ledger, ledger["received"])
                self.assertTrue(len(stored) < self.count or "source_gaps" not in ledger.get("counts", {}), drained.text)
                if "copytruncate" not in MODES[mode]:
                    self.assertEqual((len(stored), len(set(delivered))), (self.count, self.count))


class LogrotateOfAnotherUser(OtherUser, Logrotate):
    """As the packaged service reads logs."""


if __name__ == "__main__":
    bridge.main()
