"""Cuts the power under a file output. All that no sync has covered is dropped, but the input keeps its saved position."""

import gzip
import json
import os
import shutil
import signal
from unittest import mock

import bridge
import routes

COUNT = 120
RECORDS = {json.dumps({"n": n, "k": n % 5}) for n in range(COUNT)}
ROLLING = {"rolling": {"max_bytes": 500}}
RESUMING = {"file": {"path": "in.jsonl", "resume": True}}
REREADING = {"file": {"path": "in.jsonl", "resume": False}}
ONE_FILE = {"file": {"path": "disk/out.jsonl"}}


class PowerFailure(routes.Case):
    def prepare_folder(self):
        self.setUp()
        for name in ("disk", "image"):
            (self.folder / name).mkdir()
        self.write("in.jsonl", "".join(record + "\n" for record in sorted(RECORDS)))
        self.write("empty.jsonl", "")
        (self.folder / "power.so").symlink_to(bridge.BUILD / "tests/libpower_failure.so")  # LD_PRELOAD cannot name a path with a space

    def run_until_sync(self, failing_sync, *arguments):
        """Returns whether the run has ended before that sync."""
        disk = self.folder.resolve() / "disk"
        shim = {"LD_PRELOAD": str(self.folder / "power.so"), "MQB_DISK": str(disk), "MQB_DISK_IMAGE": str(self.folder / "image")}
        with mock.patch.dict(os.environ, shim, MQB_FAILING_SYNC=str(failing_sync)):
            done = self.bridge(*arguments)
        self.assertIn(done.returncode, (0, -signal.SIGKILL), done.stderr)
        return done.returncode == 0

    def run_until_power_fails(self, failing_sync, *arguments):
        """The same. If the run has ended, the power fails after it."""
        has_ended = self.run_until_sync(failing_sync, *arguments)
        disk = self.folder / "disk"
        root = disk.stat().st_ino
        shutil.rmtree(disk)
        self.restore(disk, root, is_directory=True)
        return has_ended

    def restore(self, path, inode, is_directory):
        image = self.folder / "image" / str(inode)
        content = image.read_bytes() if image.exists() else b""
        if not is_directory:
            path.write_bytes(content)
            return
        path.mkdir()
        for child, kind, name in (line.split(" ", 2) for line in content.decode().splitlines()):
            self.restore(path / name, child, kind == "d")

    def stored(self):
        files = [path for path in (self.folder / "disk").rglob("*") if path.is_file() and path.suffix not in (".writing", ".tmp")]
        contents = [gzip.decompress(path.read_bytes()) if path.suffix == ".gz" else path.read_bytes() for path in files]
        return {line for content in contents for line in content.decode().splitlines()}

    def prepare_drain(self, source, target, batch_size=5):
        """Returns the arguments of the run."""
        self.prepare_folder()
        plan = json.dumps({"routes": {"r": routes.route(source, target, batch_size=batch_size)}})
        self.write("routes.json", plan.replace("FOLDER", str(self.folder)))
        return ("run", "routes.json", "--drain", "--state-dir", "state")

    def missing_after(self, failing_sync, source, target):
        """The records that have neither survived nor been read again, and whether the first run has ended by itself."""
        run = self.prepare_drain(source, target)
        has_ended = self.run_until_power_fails(failing_sync, *run)
        again = self.bridge(*run)
        self.assertEqual(again.returncode, 0, again.stderr)
        self.assertLessEqual(self.stored(), RECORDS)
        return RECORDS - self.stored(), has_ended

    def assert_loses_nothing(self, **output):
        for failing_sync in range(100) if os.environ.get("MQB_LONG") else (0, 3, 4, 9):
            with self.subTest(failing_sync=failing_sync):
                self.assertEqual(len(self.missing_after(failing_sync, RESUMING, {"file": output})[0]), 0)

    def test_one_file(self):
        self.assert_loses_nothing(path="disk/out.jsonl")

    def test_a_compressed_file(self):
        self.assert_loses_nothing(path="disk/out.jsonl.gz")

    def test_rolled_files(self):
        self.assert_loses_nothing(path="disk/out.jsonl", **ROLLING)

    def test_a_template_with_new_directories(self):
        self.assert_loses_nothing(path="disk/a/${payload:k}/out.jsonl")

    def test_a_template_with_more_files_than_may_be_open(self):
        self.assert_loses_nothing(path="disk/${payload:k}.jsonl", max_open_files=2)
        self.assert_loses_nothing(path="disk/${payload:k}.jsonl", max_open_files=3, **ROLLING)

    def test_parts(self):
        self.assert_loses_nothing(path="disk/parts", format="jsonl", name_by="source_position")

    def test_a_file_for_each_message(self):
        self.assert_loses_nothing(path="disk/${payload:k}/${payload:n}", format="whole")

    def test_a_flushed_position_is_not_set_back(self):
        source = {"file": {"path": "disk/in.jsonl", "group": "g", "position_in_state_dir": False}}
        run = self.prepare_drain(source, {"file": {"path": "out.jsonl"}})
        (self.folder / "in.jsonl").rename(self.folder / "disk/in.jsonl")
        self.assertTrue(self.run_until_sync(0, *run))
        for path in (self.folder / "disk/in.jsonl.g.offset", self.folder / "disk/in.jsonl.g.offset.fingerprint"):
            self.restore(path, path.stat().st_ino, is_directory=False)
        again = self.bridge(*run)
        self.assertEqual((again.returncode, len(self.lines("out.jsonl"))), (0, COUNT), again.stderr)
        self.assertNotIn("damaged", again.stderr)

    def test_the_checkpoint_of_a_sequence_is_the_only_position(self):
        checkpoint = {"group": "g", "checkpoint_store": "file://FOLDER/checkpoint"}
        sequence = {"sequence": {"endpoints": [REREADING, {"file": {"path": "empty.jsonl", "resume": False}}]} | checkpoint}
        self.assertEqual(self.missing_after(1, sequence, ONE_FILE), (set(), False))

    def test_a_run_with_a_store_does_not_leave_its_syncs_to_the_end(self):
        steps = [{"aggregate": {"key": "${payload:k}", "into": "stats", "fields": {"n": "count"}, "store": "./stats"}}]
        self.assertFalse(self.run_until_sync(1, *self.prepare_drain(REREADING | {"steps": steps}, ONE_FILE)))
        self.assertLess(len(self.stored()), COUNT)

    def test_a_periodic_sync_loses_what_it_has_not_covered(self):
        output = {"path": "disk/out.jsonl", "fsync": "periodic", "fsync_interval": "1h"}
        missing, has_ended = self.missing_after(3, RESUMING, {"file": output})
        self.assertEqual((len(missing), has_ended), (COUNT, False))

    def test_a_transfer_is_on_the_disk_when_it_ends(self):
        for target, syncs in (("disk/out.jsonl", 2), ("disk/${payload:k}.jsonl", 6)):
            with self.subTest(target):
                self.prepare_folder()
                self.assertTrue(self.run_until_power_fails(syncs + 1, "transfer", "in.jsonl", target, "--batch-size", "10"))
                self.assertEqual(self.stored(), RECORDS)

    def test_a_run_without_a_position_syncs_nothing_before_its_end(self):
        outputs = (
            {"path": "disk/a/${payload:k}/out.jsonl"},
            {"path": "disk/a/${payload:k}/${payload:n}", "format": "whole"},
        )
        for output in outputs:
            with self.subTest(output):
                self.assertFalse(self.run_until_sync(1, *self.prepare_drain(REREADING, {"file": output})))
                self.assertEqual(self.stored(), RECORDS)
                self.assertTrue(self.run_until_power_fails(0, *self.prepare_drain(REREADING, {"file": output})))
                self.assertEqual(self.stored(), RECORDS)

    def test_the_parts_of_a_run_without_a_position_share_the_sync_of_their_names(self):
        parts = {"file": {"path": "disk/a/parts", "format": "jsonl", "name_by": "source_position"}}
        run = self.prepare_drain(REREADING, parts, batch_size=COUNT // 10)
        self.assertTrue(self.run_until_power_fails(20, *run))
        self.assertEqual(self.stored(), RECORDS)


if __name__ == "__main__":
    bridge.main()
