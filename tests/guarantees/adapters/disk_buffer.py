"""The two sides of a disk buffer. tests/operations/disk_buffer_test.py has them together."""

from endpoint import complete_lines
from routes import file

from adapters import sled


class Buffer(sled.Queue):
    input_row = output_row = "disk_buffer: {path: b}"

    def input(self):
        return {"disk_buffer": {"path": str(self.path)}}

    output = input

    def read(self):
        copy = self.cell.write("read", "")
        self.copy({"disk_buffer": {"path": str(self.path), "delete_after_read": False}}, file(copy))
        return complete_lines(copy)
