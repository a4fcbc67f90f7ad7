"""Files as the source of the ledger."""

import shutil

import pair
from adapters import file
from ledger import Ledger


class FileLedger(Ledger, pair.Harness):
    source_kind = file.Group
    first_position = "was removed, truncated or changed"

    def input(self):
        return {"file": {"path": str(self.source.file), "format": "lines"}}

    def restore_after_rotations(self, rotate):
        self.deliver(50)
        self.sink.back_up()
        for day in (1, 2):
            self.deliver(50)
            rotate(self.source.file, f"{self.source.file}-2026010{day}")
            self.source.file.write_text("")
        self.deliver(50)
        self.sink.restore()
        self.assert_drain_is_exact(has_loss=True)
        self.deliver(10)

    def test_renamed_files_are_read_again(self):
        self.restore_after_rotations(shutil.move)

    def test_copies_of_a_truncated_file_are_read_again(self):
        self.restore_after_rotations(shutil.copy)

    def test_the_files_of_a_pattern_are_read_again(self):
        self.input_options["path"] = f"{self.source.file}*"
        self.restore_after_rotations(shutil.move)

    def test_renamed_files_are_read_again_without_a_group(self):
        self.input_options["resume"] = False
        self.restore_after_rotations(shutil.move)
