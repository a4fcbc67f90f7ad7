"""A state disk that is full before the host starts."""

import contextlib
import ctypes
import json
import shutil
import subprocess

import bridge
import operations
from operations import copying, with_steps
from routes import file, route

CLONE_NEWNS = 0x20000


class FullDisk(operations.Case):
    def setUp(self):
        super().setUp()
        if ctypes.CDLL(None).unshare(CLONE_NEWNS) != 0 or subprocess.run(["mount", "--make-rprivate", "/"], check=False).returncode != 0:
            self.skipTest("this user cannot mount a file system")
        self.disk = self.folder / "state"
        subprocess.run(["mount", "--mkdir", "-t", "tmpfs", "-o", "size=8m,mode=700", "tmpfs", self.disk], check=True)
        self.addCleanup(subprocess.run, ["umount", "--lazy", self.disk], check=True)
        rejecting = with_steps({"null": {}}, {"transform": {"expression": "amount + 1"}})
        self.definitions = {"r": route(self.append([]), file("out")), "bad": route(self.append(["not JSON"], "bad"), rejecting)}

    def fill(self):
        with contextlib.suppress(OSError):
            (self.disk / "fill").write_bytes(bytes(9 << 20))
        self.assertEqual(shutil.disk_usage(self.disk).free, 0)

    def store_a_letter(self):
        self.configure(self.definitions)
        done = self.bridge("run", "routes.json", "--drain")
        self.assert_ended(done)

    def dlq(self, *arguments):
        done = self.bridge("dlq", *arguments, "--json")
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)

    def assert_only_one_route_waits(self):
        self.fill()
        running = self.serve(self.definitions)
        self.assertTrue(running.wait_for("the file system is full"))
        self.wait_for_route("bad", state="paused")
        self.append(["x"])
        self.until(lambda: self.lines() == ["x"])
        (self.disk / "fill").unlink()
        self.wait_for_route("bad", state="running", dead_lettered=1)

    def test_a_restart_pauses_only_the_route_with_a_dead_letter(self):
        self.store_a_letter()
        self.append(["not JSON either"], "bad")
        self.assert_only_one_route_waits()
        self.assertEqual(len(self.dlq("list")), 2)

    def test_dead_letters_on_a_tmpfs_warn_only_if_delivery_is_required(self):
        self.append(["x"])
        source = file("in", group="g")
        for options in ({}, {"require": ["at_least_once"]}):
            self.configure({"r": route(source, file("out"), **options)})
            done = self.bridge("run", "routes.json", "--drain", "--state-dir", "state")
            self.assertEqual((done.returncode, "is on a tmpfs" in done.stderr), (0, bool(options)), done.stderr)

    def test_a_first_start_creates_the_store_later(self):
        self.assert_only_one_route_waits()
        self.assertEqual(len(self.dlq("list")), 1)

    def test_a_route_whose_position_is_on_that_disk_continues_when_there_is_space(self):
        self.append(["x"])
        self.fill()
        running = self.serve({"r": copying()})
        self.assertTrue(running.wait_for("No space left"), running.text)
        (self.disk / "fill").unlink()
        self.until(lambda: running.wait_a_moment() and self.lines() == ["x"])
        self.stop(running)
        self.assertEqual(self.bridge("run", "routes.json", "--drain").returncode, 0)
        self.assertEqual(self.lines(), ["x"])

    def test_a_stall_on_a_full_disk_waits_for_space(self):
        definitions = {"bad": self.definitions["bad"], "r": route(self.append([]), file("state/out"))}
        count = {"aggregate": {"key": "${payload:k}", "into": "seen", "fields": {"n": "count"}, "store": "./state/counts"}}
        definitions["store"] = route(self.append([], "keys"), file("counted"), steps=[count])
        self.store_a_letter()
        self.serve(definitions)
        for name in definitions:
            self.wait_for_route(name, state="running")
        self.fill()
        self.append([json.dumps({"k": key}) for key in range(3000)], "keys")
        self.append(["x" * 10_000])
        self.append(["not JSON " * 10_000], "bad")
        for name in definitions:
            self.until(lambda name=name: self.route_status(name).get("stall"))
            stall = self.route_status(name)["stall"]
            self.assertEqual(stall["waits_for"], "space", stall)
            self.assertNotIn("skip", stall["remedy"])
        self.assertFalse(self.route_status("bad")["stall"]["can_skip"])

    def test_dead_letters_are_listed_and_purged(self):
        self.store_a_letter()
        self.fill()
        self.assertEqual(len(self.dlq("list")), 1)
        self.assertEqual(self.dlq("purge", "--all"), {"purged": 1})
        self.assertEqual(self.dlq("list"), [])
        self.assertEqual((self.disk / "reserve").stat().st_size, 512 << 10)


if __name__ == "__main__":
    bridge.main()
