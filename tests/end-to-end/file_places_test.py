"""Places that a file input cannot read or write, and paths that mean another file elsewhere: nothing is passed over in silence."""
import os
import subprocess

import bridge


class Places(bridge.Case):
    def copy(self, source, target="file:out?format=raw", inside="."):
        """As somebody for whom permissions count, also as root."""
        bound = ["setpriv", "--bounding-set=-dac_override,-dac_read_search"] if os.geteuid() == 0 else []
        return subprocess.run([*bound, bridge.BINARY, "copy", source, target, "--drain"], cwd=self.folder / inside, env=bridge.environment(),
                              capture_output=True, text=True, timeout=bridge.PATIENCE)

    def folder_with_file(self, name, mode=0o700):
        (self.folder / name).mkdir(parents=True)
        self.write(f"{name}/a.log", f"{name}\n")
        (self.folder / name).chmod(mode)
        self.addCleanup((self.folder / name).chmod, 0o700)

    def assert_fails(self, source, text):
        done = self.copy(source)
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertRegex(done.stderr, text)

    def test_the_folder_of_a_pattern_has_to_be_readable(self):
        self.folder_with_file("in", 0o000)
        self.assert_fails("file:in/*.log?format=raw", "cannot read the folder 'in' .*Permission denied")

    def test_what_a_pattern_cannot_read_is_told_once(self):
        self.folder_with_file("in/closed", 0o000)
        self.folder_with_file("in/open")
        os.mkfifo(self.folder / "in/open/b.log")
        done = self.copy("file:in/*/*.log?format=raw")
        self.assertEqual((done.returncode, (self.folder / "out").read_text()), (0, "in/open\n"), done.stderr)
        for text in ("'in/closed' is not read: Permission denied", "'in/open/b.log' is not read: it is not a regular file"):
            self.assertEqual(done.stderr.count(text), 1, done.stderr)

    def test_a_position_that_may_not_be_written_fails_the_route(self):
        self.folder_with_file("in", 0o500)
        for path in ("in/a.log", "in/*.log"):
            self.assert_fails(f"file:{path}?format=raw&mode=group_subscribe&group_id=g", "cannot write 'in/.*Permission denied")

    def test_a_file_of_the_kernel_is_refused(self):
        self.assert_fails("file:/proc/meminfo?format=raw", "is made by the kernel")

    def test_parts_know_a_file_by_its_absolute_path(self):
        self.folder_with_file("x")
        self.folder_with_file("y")
        for inside, path in (("x", "a.log"), ("y", "a.log"), (".", "./x/a.log")):
            done = self.copy(f"file:{path}?format=raw&source_metadata=true", f"file:{self.folder}/parts?format=raw&name_by=source_position", inside)
            self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(sorted(part.read_text() for part in (self.folder / "parts").glob("part-*")), ["x\n", "y\n"])


if __name__ == "__main__":
    bridge.main()
