"""The scenarios of the simulation, against the real program and file system. The host's user owns none of the files."""

import collections
import gzip
import json
import os
import pathlib
import re
import signal
import subprocess
import time
from typing import Any

import bridge
from other_user import OtherUser
from routes import LONG

FIRST_SEED = int(os.environ.get("MQB_SEED", "1"))
SEEDS = int(os.environ.get("MQB_SEEDS", "200" if LONG else "8"))
FINAL_CLOSING, BRIEF_CLOSING = 0, 2
GAP = re.compile(r"was truncated|was replaced|removed before the input|rotation is missing|after its deletion")


def complete_lines(data: bytes) -> list[str]:
    return data.decode().split("\n")[:-1]


class Player:
    """Takes the steps of one scenario. Each run of the host has its own output file."""

    def __init__(self, case: OtherUser, folder: pathlib.Path, script: dict[str, Any]) -> None:
        self.case, self.folder, self.script = case, folder, script
        self.handles: dict[int, int] = {}
        self.running: bridge.Running | None = None
        self.runs: list[bridge.Running] = []
        self.killed: set[int] = set()
        self.spare_gaps = 0
        self.unsaved_removals = 0

    def play(self) -> None:
        previous = ""
        for action, handle, path, text, number in self.script["steps"]:
            if action == "remove" and previous == "sync":
                self.unsaved_removals += 1
            previous = action
            if not self.change_files(action, handle, self.folder / path, text, number):
                self.control_host(action, number)
        self.control_host("drain", 0)

    def change_files(self, action: str, handle: int, path: pathlib.Path, text: str, number: int) -> bool:
        match action:
            case "open":
                self.handles[handle] = os.open(path, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o644)
                self.signal_host(signal.SIGCONT)
            case "write":
                os.write(self.handles[handle], text.encode())
            case "pack":
                packed = gzip.compress(text.encode(), mtime=0)
                os.write(self.handles[handle], packed[len(packed) // 2 :] if number else packed[: len(packed) // 2])
            case "close":
                if number == BRIEF_CLOSING:  # so that the host cannot see a longer one on a busy machine
                    self.signal_host(signal.SIGSTOP)
                if number == FINAL_CLOSING and self.script["is_inbox"]:  # as if the quiet time had passed
                    os.utime(self.handles[handle], (time.time() - 120,) * 2)
                os.close(self.handles.pop(handle))
            case "rename":
                path.rename(self.folder / text)
            case "remove":
                path.unlink()
            case "truncate":
                os.truncate(path, 0)
            case "copy_time":
                original = (self.folder / text).stat()
                os.utime(path, ns=(original.st_atime_ns, original.st_mtime_ns))
            case _:
                return False
        return True

    def signal_host(self, number: signal.Signals) -> None:
        if self.running is not None:
            self.running.process.send_signal(number)

    def control_host(self, action: str, number: int) -> None:
        match action:
            case "sleep":
                time.sleep(min(number, 150) / 1000)
            case "start":
                self.running = self.start()
                self.running.wait_for("starts at|resumes at|waits for new files|No such file")
            case "drain":
                drain = self.start("--drain")
                code = drain.end()
                self.case.assertTrue(code in (0, 3) or "No such file" in drain.text, drain.text)
            case "sync":
                self.case.until(lambda: self.running.wait_a_moment() and self.stored() <= set(self.delivered()))
            case _:
                self.running.process.send_signal(signal.SIGKILL if action == "kill" else signal.SIGTERM)
                self.running.end()
                # A file that was removed just after its delivery may not have been acknowledged.
                if action == "kill":
                    self.killed.add(len(self.runs) - 1)
                    self.spare_gaps += self.unsaved_removals
                self.unsaved_removals = 0

    def start(self, *options: str) -> bridge.Running:
        source = {"path": self.script["path"], "format": "lines"} | ({"delete": True} if self.script["is_inbox"] else {})
        target = {"path": f"out-{len(self.runs)}", "format": "lines"}
        route = {"batch_size": 2, "input": {"file": source}, "output": {"file": target}}
        (self.folder / "routes.json").write_text(json.dumps({"routes": {"r": route}}))
        self.runs.append(self.case.start("run", "routes.json", *options, folder=self.folder))
        return self.runs[-1]

    def stored(self) -> set[str]:
        paths = [path for path in (self.folder / "in").rglob("*") if path.is_file()]
        texts = [gzip.decompress(path.read_bytes()) if path.suffix == ".gz" else path.read_bytes() for path in paths]
        return {line for text in texts for line in complete_lines(text)} - set(self.script["forbidden"])

    def delivered(self) -> dict[str, list[int]]:
        """The runs that have delivered each record."""
        runs = collections.defaultdict(list)
        for run in range(len(self.runs)):
            path = self.folder / f"out-{run}"
            for line in complete_lines(path.read_bytes()) if path.exists() else []:
                runs[line].append(run)
        return runs


class Scenarios(OtherUser):
    def check_outcome(self, player: Player) -> None:
        script, delivered = player.script, player.delivered()
        log = "".join(running.text for running in player.runs)
        self.assertEqual(set(delivered) - set(script["written"]), set(), "cut")
        self.assertEqual(set(script["expected"]) - set(delivered), set(), f"missing\n{log}")
        self.assertEqual(set(script["forbidden"]) & set(delivered), set(), "older than the input")
        repeated = {line[:20]: runs for line, runs in delivered.items() if len(set(runs)) < len(runs) or set(runs[:-1]) - player.killed}
        self.assertEqual(repeated, {}, f"repeated\n{log}")
        gaps = len(GAP.findall(log))
        self.assertLessEqual(gaps, script["max_gaps"] + player.spare_gaps, log)
        if set(script["watched"]) - set(delivered):
            self.assertGreater(gaps, 0, log)
        if script["is_inbox"]:
            self.assertEqual(os.listdir(player.folder / "in"), ["old"])

    def test_no_record_is_missing_cut_or_repeated(self) -> None:
        for seed in range(FIRST_SEED, FIRST_SEED + SEEDS):
            with self.subTest(seed=seed):
                script = json.loads(subprocess.check_output([bridge.BUILD / "tests/file_simulation", "script", str(seed)]))
                folder = self.folder / str(seed)
                (folder / "in/old").mkdir(parents=True)
                player = Player(self, folder, script)
                try:
                    player.play()
                    self.check_outcome(player)
                finally:
                    for running in player.runs:
                        running.close()


if __name__ == "__main__":
    bridge.main()
