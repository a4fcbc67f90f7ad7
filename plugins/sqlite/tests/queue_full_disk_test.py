"""Disk buffers and sled queues on a small file system that is full."""

import contextlib
import ctypes
import json
import shutil
import subprocess

import bridge
import local_queues
from local_queues import offset_of, overwrite, readings
from routes import file, route

CLONE_NEWNS = 0x20000
DISK = 24 << 20
LARGE = 100_000


class SmallDisk:
    def setUp(self):
        super().setUp()
        if ctypes.CDLL(None).unshare(CLONE_NEWNS) != 0 or subprocess.run(["mount", "--make-rprivate", "/"], check=False).returncode != 0:
            self.skipTest("this user cannot mount a file system")
        self.disk = self.folder / "disk"
        subprocess.run(["mount", "--mkdir", "-t", "tmpfs", "-o", f"size={DISK},mode=700", "tmpfs", self.disk], check=True)
        self.addCleanup(subprocess.run, ["umount", "--lazy", self.disk], check=True)
        self.queue = self.disk / "queue"

    def free(self):
        return shutil.disk_usage(self.disk).free

    def take_the_rest(self):
        with contextlib.suppress(OSError):
            (self.disk / "other").write_bytes(bytes(DISK))
        self.assertEqual(self.free(), 0)


class FullDisk(SmallDisk):
    def test_a_queue_that_has_filled_its_disk_passes_everything_on(self):
        sent = readings(400, size=LARGE)
        writer = self.host(r=route(self.append(sent), self.writer()))
        self.assertTrue(writer.wait_for("is full"))
        reader = self.host(r=route(self.reader(), file("out")))
        self.until(lambda: self.status(reader).get("delivered") == len(sent))
        self.assertTrue(self.lines() == sent)

    def test_it_leaves_room_for_dead_letters_and_returns_its_space(self):
        writer = self.host(r=route(self.append(readings(400, size=LARGE)), self.writer(), batch_size=5))
        self.assertTrue(writer.wait_for("is full"))
        self.assertGreater(self.free(), DISK // 20)
        self.stop(writer, code=1)
        self.take_the_rest()
        received = self.empty()[0]
        self.assertTrue(received == readings(writer.ledgers()["r"]["delivered"], size=LARGE))
        self.assertGreater(self.free(), DISK // 2)

    def test_acknowledgements_are_stored_on_a_disk_that_others_have_filled(self):
        self.send(readings(5000), self.writer())
        self.take_the_rest()
        slow = file("out") | {"steps": [{"limiter": {"messages_per_second": 1000}}]}
        reader = self.host(r=route(self.reader(), slow, batch_size=100, send_window=1))
        self.until(lambda: len(self.lines()) >= 500)
        self.stop(reader)
        first = self.lines()
        self.assertEqual(first + self.empty()[0], readings(5000))

    def fill_with_released_log(self, sent):
        source = self.folder / "released" / self.database_name
        with contextlib.closing(local_queues.write_released_queue(source, self.tree, [])) as connection:
            connection.execute("PRAGMA wal_checkpoint(TRUNCATE)")
            connection.execute("PRAGMA wal_autocheckpoint = 0")
            local_queues.insert_released_rows(connection, self.tree, sent)
            shutil.copytree(source.parent, self.queue, dirs_exist_ok=True)
        self.take_the_rest()

    def test_a_file_of_release_0_4_whose_log_fits_nowhere_is_emptied(self):
        sent = readings(150, size=LARGE)
        self.fill_with_released_log(sent)
        received, counts, _ = self.empty()
        self.assertEqual((received == sent, counts), (True, {}))
        self.assertGreater(self.free(), DISK // 2)
        self.send(["new"], self.writer())
        self.assertEqual(self.empty()[:2], (["new"], {}))

    def fill_and_damage(self, count, size):
        """Takes more than half of the disk, and returns the messages that are still intact."""
        sent = [f"<{number:06}>".ljust(size, ".") for number in range(count)]
        source = {"file": self.append(sent, "sent")["file"] | {"source_metadata": False}}  # a buffer would store it too
        self.drain(source, self.writer(), batch_size=500_000 // size)
        self.assertGreater(self.database.stat().st_size, DISK // 2)
        overwrite(self.database, offset_of(self.database, sent.pop(10)[:8]), b"<broken>")
        return sent

    def assert_delivers_all_but_one(self, intact):
        received, counts, log = self.empty()
        self.assertTrue(list(dict.fromkeys(received)) == intact, log)
        self.assertEqual(counts, {"source_gaps": 1, "messages_missed": 1})
        self.assertIn(b"<broken>", (self.queue / f"{self.database_name}.damaged-1").read_bytes())
        self.assertGreater(self.free(), DISK // 4)

    def test_a_damaged_queue_without_room_for_a_copy_is_delivered(self):
        self.assert_delivers_all_but_one(self.fill_and_damage(170, LARGE))

    def test_a_damaged_queue_is_delivered_from_a_disk_that_others_have_filled(self):
        intact = self.fill_and_damage(50_000, 200)
        self.take_the_rest()
        received, counts, log = self.empty()
        self.assertTrue(list(dict.fromkeys(received)) == intact, log)
        self.assertEqual(counts, {"source_gaps": 1, "messages_missed": 1})

    def test_an_interrupted_move_continues_and_counts_its_loss_once(self):
        intact = self.fill_and_damage(1700, 10_000)
        overwrite(self.database, 0)
        routes = self.write("reader.json", json.dumps({"routes": {"r": route(self.reader(), file("out"))}}))
        for limit in (4 << 20, 9 << 20):
            reader = local_queues.start_with_size_limit(self, limit, "run", routes)
            self.assertTrue(reader.wait_for("cannot be rebuilt yet"))
            reader.close()
            self.assertGreater(self.database.with_suffix(".moving").stat().st_size, limit // 2)
        self.assert_delivers_all_but_one(intact)

    def test_a_rebuild_without_room_for_one_message_waits_and_says_so(self):
        sent = readings(5, size=10 * LARGE)
        self.send(sent, self.writer())
        overwrite(self.database, 0)
        self.take_the_rest()
        reader = self.host(r=route(self.reader(), file("out"), reconnect_interval="50ms"))
        self.assertTrue(reader.wait_for("cannot be rebuilt yet: .* MiB; free space"))
        (self.disk / "other").unlink()
        self.until(lambda: self.status(reader).get("delivered") == len(sent))
        self.assertTrue(self.lines() == sent)


class Buffer(FullDisk, local_queues.Buffer, local_queues.Case):
    def test_a_start_warns_only_if_max_bytes_exceeds_the_disk(self):
        self.assertIn("max_bytes exceeds the 2", self.send(["a"], self.writer()).text)
        self.assertNotIn("max_bytes", self.send(["b"], self.writer(max_bytes=DISK // 2)).text)

    def test_a_limit_that_just_fits_is_reached(self):
        target = self.writer(max_bytes=DISK - (6 << 20), when_full="drop_oldest")
        self.assertIn("buffer_dropped", self.counts(self.send(readings(400, size=LARGE), target, batch_size=5)))


class Sled(FullDisk, local_queues.Sled, local_queues.Case):
    def test_removing_an_emptied_file_does_not_repeat_the_gap_of_another_queue(self):
        self.send(["first", "last"], self.writer(tree="other"))
        overwrite(self.database, offset_of(self.database, "last"), b"x")
        self.assertEqual(self.empty(tree="other")[:2], (["first"], {"source_gaps": 1, "messages_missed": 1}))
        self.database.with_suffix(".reserve").unlink()
        self.fill_with_released_log(readings(150, size=LARGE))
        self.assertNotIn("damaged", self.empty()[2])
        self.assertEqual(self.empty(tree="other")[:2], ([], {}))


class DeadLetters(SmallDisk, local_queues.LetterCase):
    def test_a_recovery_without_room_changes_nothing_and_lets_the_host_start(self):
        (self.disk / "state").mkdir(mode=0o700)
        (self.folder / "state").symlink_to(self.disk / "state")
        self.reject_300(size=20_000)
        self.damage_one_page()
        (self.disk / "other").write_bytes(bytes(self.free() - (4 << 20)))
        running = self.start("run", self.routes(["waits"]))
        self.assertTrue(running.wait_for(r"paused: .*recovery needs \d+ MiB"), running.text)
        self.assertGreater(self.free(), 3 << 20)
        running.close()
        self.write("lines.txt", "one\n")
        copied = self.bridge("transfer", "lines.txt", "copied.txt", "--state-dir", "state")  # another process knows of the damage too
        self.assertEqual(copied.returncode, 0, copied.stderr)
        (self.disk / "other").unlink()
        self.assertIn("299 were recovered", self.reject([]))
        self.assertEqual(self.ids()[-2:], [300, 301])


if __name__ == "__main__":
    bridge.main()
