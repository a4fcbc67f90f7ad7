"""An idle file input waits for a change instead of polling, and misses none."""

import pathlib
import re
import signal
import subprocess

import bridge


class FileIdle(bridge.Case):
    def watched_inodes(self, running: bridge.Running) -> set[int]:
        inodes: set[int] = set()
        for entry in pathlib.Path(f"/proc/{running.process.pid}/fdinfo").iterdir():
            try:
                inodes.update(int(number, 16) for number in re.findall(r"inotify wd:\w+ ino:(\w+)", entry.read_text()))
            except OSError:
                continue
        return inodes

    def output(self, route: str) -> str:
        path = self.folder / f"{route}.out"
        return path.read_text() if path.exists() else ""

    def test_waiting_inputs_follow_every_change_and_stop(self) -> None:
        file_system = subprocess.check_output(["stat", "-f", "-c", "%T", self.folder], text=True).strip()
        if file_system not in ("ext2/ext3", "xfs", "btrfs", "tmpfs", "overlayfs"):
            self.skipTest(f"files on {file_system} are polled")
        files = {name: self.write(name, "first\n") for name in ("appended", "renamed", "truncated", "removed", "quiet")}
        target = self.write("target", "first\n")
        (self.folder / "linked").symlink_to(target)
        sources = {name: name for name in files} | {"second_reader": "appended", "linked": "linked"}
        form = "  {0}:\n    input: {{file: {{path: {1}, format: lines}}}}\n    output: {{file: {{path: {0}.out, format: lines}}}}\n"
        self.write("routes.yaml", "routes:\n" + "".join(form.format(route, path) for route, path in sources.items()))
        running = self.start("run", "routes.yaml")
        # On overlayfs, fdinfo and stat can give one file different numbers.
        self.until(lambda: len(self.watched_inodes(running)) == len(files))

        for path in (files["appended"], target):
            with path.open("a") as file:
                file.write("new\n")
        files["renamed"].rename(self.folder / "renamed.1")
        files["removed"].unlink()
        for name in ("renamed", "truncated", "removed"):
            self.write(name, "new\n")
        expected = dict.fromkeys(sources, "first\nnew\n") | {"quiet": "first\n"}
        self.until(lambda: {route: self.output(route) for route in sources} == expected)
        running.process.send_signal(signal.SIGTERM)
        self.assertEqual(running.end(), 0, running.text)


if __name__ == "__main__":
    bridge.main()
