"""Files of JSON lines."""

import fcntl
import json
import math
import shutil

from endpoint import NO_HISTORY, NO_RETENTION, SIZE_LIMIT, Directory, append_lines, complete_lines


class File(Directory):
    options = {}

    def create(self):
        super().create()
        self.file = self.path / "log"
        self.file.touch()

    def input(self):
        return {"file": {"path": str(self.file), "format": "lines"} | self.options}

    def output(self):
        return {"file": {"path": str(self.file), "format": "lines", "max_message_bytes": SIZE_LIMIT}}

    def write(self, payloads):
        append_lines(self.file, payloads)

    grow = write

    def touch(self):
        self.file.touch()
        self.file.chmod(0o600)

    def read(self):
        return complete_lines(self.file)

    def fail_one(self, number):
        self.refuses_failing = True
        (self.path / "directory").mkdir()
        self.file = self.path / f"${{expr:n == {number} ? 'directory' : 'log'}}"
        self.read = lambda: complete_lines(self.path / "log")

    def block_destination(self, number):
        """Another writer has its file open, and a compressed file allows only one."""
        claim = self.cell.enterContext((self.path / "locked.gz.writing").open("w"))
        fcntl.flock(claim, fcntl.LOCK_EX)
        path = self.path / f"${{expr:n == {number} ? 'locked.gz' : 'log'}}"
        self.output = lambda: {"file": {"path": str(path), "format": "lines", "compression": "auto"}}

    def fail_all(self):
        """Without a template, a file that cannot grow is an outage too."""
        return super().fail_all() if self.cell.fault.method == "fail_one" else self.full()

    def expire(self):
        self.file.write_text("")

    def recreate(self):
        self.file.unlink()
        self.file.touch()


class Group(File):
    input_row = "file: {path: in.jsonl}"
    output_row = "file: {path: out.jsonl}"
    is_main = True


class Consume(File):
    input_row = "file: {path: in.jsonl, resume: false}"
    options = {"resume": False}
    can_drain = False  # each run reads the whole file
    extra_repeats = math.inf


class Subscribe(File):
    input_row = "file: {path: in.jsonl, start: latest, resume: false}"
    options = {"start": "latest", "resume": False}
    is_durable = False
    expire = recreate = restore = NO_HISTORY


class Delete(File):
    input_row = "file: {path: in.jsonl, delete: true}"
    options = {"delete": True}
    expire = NO_RETENTION


class Parts(Directory):
    output_row = "file: {path: parts, format: jsonl, name_by: source_position}"

    def output(self):
        return {"file": {"path": str(self.path), "format": "lines", "name_by": "source_position", "max_message_bytes": SIZE_LIMIT}}

    def read(self):
        return [line for part in sorted(self.path.glob("part-*")) for line in complete_lines(part)]


class Whole(Directory):
    input_row = "file: {path: inbox/, format: whole, delete: true}"
    output_row = "file: {path: out.bin, format: whole}"
    is_main = True
    expire = NO_RETENTION

    def input(self):
        return {"file": {"path": f"{self.path}/", "format": "whole", "delete": True, "stable_for": "20ms"}}

    def output(self):
        """The names sort by time, so they show duplicates and the order."""
        return {"file": {"path": str(self.path / "${gen:uuid}.bin"), "format": "whole", "max_message_bytes": SIZE_LIMIT}}

    def write(self, payloads):
        for payload in payloads:
            self.cell.write("staged", payload).rename(self.path / f"{json.loads(payload)['n']:09}.bin")

    def read(self):
        return [path.read_text() for path in sorted(self.path.glob("*.bin"))]

    def recreate(self):
        shutil.rmtree(self.path, ignore_errors=True)  # the input may be deleting a file
        self.path.mkdir(exist_ok=True)
