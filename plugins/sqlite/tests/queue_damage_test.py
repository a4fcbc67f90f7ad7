"""Disk buffers, sled queues and dead letters whose files are damaged."""

import contextlib
import pathlib
import random
import re
import sqlite3

import bridge
import local_queues
import routes
from local_queues import PAGE, offset_of, overwrite, readings
from routes import file, route

COUNT = 5000
MAX_LOSS = 200  # the messages of two pages, or of a last transaction


def seeded_damage(number, database, log):
    """A file, an offset and the bytes to write there."""
    chance = random.Random(number)
    path = (database, log)[number % 2]
    size = path.stat().st_size
    place = number // 2 % 3
    if place == 0:
        offset = chance.randrange(size // PAGE) * PAGE
        return path, offset, chance.choice([bytes(PAGE), chance.randbytes(PAGE), b"\xff" * PAGE])
    if place == 1:
        return path, chance.randrange(size - 512), chance.randbytes(chance.choice([1, 16, 512]))
    return path, chance.randrange(100 if path == database else 32), chance.randbytes(chance.choice([1, 4, 32]))


class Damage:
    def assert_accounted_for(self, sent, max_loss=MAX_LOSS):
        """Returns the number of lost messages."""
        received, counts, log = self.empty()
        arrived = set(received)
        self.assertEqual(list(dict.fromkeys(received)), [payload for payload in sent if payload in arrived], log)
        lost = len(sent) - len(arrived)
        self.assertEqual((counts.get("messages_missed", 0), "source_gaps" in counts), (lost, lost != 0), log)
        self.assertLessEqual(lost, max_loss, log)
        return lost

    def assert_works(self):
        self.send(["new"], self.writer())
        self.assertEqual(self.empty()[:2], (["new"], {}))

    def test_seeded_damage_costs_a_few_messages_which_are_reported(self):
        self.send(readings(COUNT // 2), self.writer(), batch_size=100)
        self.fill_and_kill(readings(COUNT // 2, COUNT // 2))
        restore = self.save()
        for number in range(50 if routes.LONG else 6):
            restore()
            path, offset, content = seeded_damage(number, self.database, self.log)
            with self.subTest(number=number, file=path.name, offset=offset, size=len(content)):
                overwrite(path, offset, content)
                self.assert_accounted_for(readings(COUNT))
                self.assert_works()

    def test_the_messages_behind_a_damaged_frame_of_the_log_arrive(self):
        self.fill_and_kill(readings(COUNT))
        overwrite(self.log, offset_of(self.log, readings(1, COUNT // 2)[0]))
        damaged = self.log.read_bytes()
        self.assertGreater(self.assert_accounted_for(readings(COUNT)), 0)
        self.assertEqual((self.queue / f"{self.database_name}.damaged-1-wal").read_bytes(), damaged)
        self.assert_works()

    def test_the_messages_behind_a_damaged_page_arrive(self):
        self.send(readings(COUNT), self.writer(), batch_size=100)
        overwrite(self.database, offset_of(self.database, readings(1, COUNT // 2)[0]) // PAGE * PAGE)
        self.assertGreater(self.assert_accounted_for(readings(COUNT)), 0)
        self.assertIn(readings(1, COUNT - 1)[0].encode(), (self.queue / f"{self.database_name}.damaged-1").read_bytes())
        self.assert_works()

    def test_a_destroyed_header_costs_no_message_and_repeats_none(self):
        self.send(readings(COUNT), self.writer())
        self.empty()
        self.send(readings(50, COUNT, size=10_000), self.writer())
        overwrite(self.database, 0)
        self.assert_accounted_for(readings(50, COUNT, size=10_000), max_loss=0)

    def test_a_changed_payload_is_not_delivered(self):
        sent = ["a" * 9000, "b" * 9000, "c" * 9000]
        self.send(sent, self.writer())
        overwrite(self.database, offset_of(self.database, "b" * 100), b"x")
        self.assertEqual(self.assert_accounted_for(sent), 1)

    def test_a_message_that_the_index_hides_arrives(self):
        self.send(readings(10), self.writer())
        with contextlib.closing(sqlite3.connect(self.database)) as connection:
            (page,) = connection.execute("SELECT rootpage FROM sqlite_schema WHERE name = 'mqb_trees'").fetchone()
        overwrite(self.database, (page - 1) * PAGE + 3, (7).to_bytes(2))  # the number of its cells
        self.assert_accounted_for(readings(10), max_loss=0)

    def test_an_empty_or_missing_file_is_a_loss_only_if_it_held_messages(self):
        for remove in (lambda: self.database.write_bytes(b""), self.database.unlink):
            self.send(readings(7), self.writer())
            remove()
            self.assertEqual(self.assert_accounted_for(readings(7)), 7)
            self.assert_works()
            remove()
            self.assert_works()

    def test_the_log_of_an_empty_file_is_read(self):
        self.fill_and_kill(readings(300))
        self.database.write_bytes(b"")
        self.assert_accounted_for(readings(300), max_loss=0)

    def test_the_warning_names_the_log_if_only_that_was_left(self):
        self.fill_and_kill(readings(300))
        self.database.unlink()
        self.assertIn(f"is kept as '{self.database}.damaged-1-wal'", self.empty()[2])

    def test_a_file_that_cannot_be_opened_is_not_taken_for_an_empty_one(self):
        self.fill_and_kill(readings(300))
        self.database.write_bytes(b"")
        log = self.log.rename(self.folder / "log")
        self.log.symlink_to(self.log)  # unlike a missing permission, this also stops root
        reader = self.host(r=route(self.reader(), file("out")))
        self.assertTrue(reader.wait_for("cannot be opened|rebuilt with"))
        reader.close()
        log.rename(self.log)
        self.assert_accounted_for(readings(300), max_loss=0)

    def test_a_loss_is_not_reported_again_after_further_damage(self):
        self.send(readings(7), self.writer())
        self.database.write_bytes(b"")
        self.assertEqual(self.assert_accounted_for(readings(7)), 7)
        overwrite(self.database, 0)
        self.assert_accounted_for([])

    def test_a_loss_that_the_writer_finds_is_reported_by_the_route_even_after_a_peek(self):
        self.send(readings(7), self.writer())
        self.database.write_bytes(b"")
        self.assertIn("was damaged", self.send(["new"], self.writer()).text)
        peek = self.bridge("peek", f"{next(iter(self.reader()))}:{self.queue}")
        self.assertIn("new", peek.stdout)
        self.assertEqual(self.assert_accounted_for([*readings(7), "new"]), 7)

    def test_a_running_writer_moves_to_the_rebuilt_file(self):
        self.send(readings(COUNT), self.writer())
        writer = self.host(r=route(self.append(["before"]), self.writer(), reconnect_interval="50ms"))
        self.until(lambda: self.status(writer).get("delivered") == 1)
        self.change_one_payload()
        self.assertEqual(self.assert_accounted_for([*readings(COUNT), "before"]), 1)
        self.append(["after"])
        self.until(lambda: self.status(writer).get("delivered") == 2)
        self.assertEqual(self.empty()[:2], (["after"], {}))

    def change_one_payload(self):
        overwrite(self.database, offset_of(self.database, readings(1, COUNT // 2)[0]), b"x")

    def test_a_damaged_progress_file_costs_nothing(self):
        self.send(readings(7), self.writer())
        overwrite(self.database.with_suffix(".progress"), 8, b"\x55" * 16)
        self.assert_accounted_for(readings(7), max_loss=0)

    def test_a_file_of_release_0_4_is_adopted(self):
        local_queues.write_released_queue(self.database, self.tree, readings(COUNT)).close()
        self.send(["new"], self.writer())
        restore = self.save()
        self.assertEqual(self.empty()[:2], ([*readings(COUNT), "new"], {}))
        restore()
        overwrite(self.database, offset_of(self.database, readings(1, COUNT // 2)[0]) // PAGE * PAGE)
        self.assertGreater(self.assert_accounted_for([*readings(COUNT), "new"]), 0)

    def test_a_file_of_a_later_release_is_left_alone(self):
        self.send(readings(7), self.writer())
        with contextlib.closing(sqlite3.connect(self.database)) as connection:
            connection.execute("PRAGMA user_version = 2")
        self.assertIn("use the version that wrote it", self.drain(self.reader(), file("out"), code=1).text)
        self.assertEqual(list(self.queue.glob("*damaged*")), [])


class Buffer(Damage, local_queues.Buffer, local_queues.Case):
    def test_an_emptied_file_of_release_0_4_is_a_gap_of_unknown_size(self):
        self.queue.mkdir()
        self.database.touch()
        (self.queue / "backlog").touch()
        self.assertEqual(self.empty()[:2], ([], {"source_gaps": 1}))
        self.assert_works()

    def test_a_second_damage_counts_only_its_own_loss(self):
        self.send(readings(300), self.writer())
        overwrite(self.database, offset_of(self.database, readings(1, 100)[0]), b"x")
        self.assertEqual(self.empty(delete_after_read=False)[1], {"source_gaps": 1, "messages_missed": 1})
        overwrite(self.database, offset_of(self.database, readings(1, 200)[0]), b"x")
        received, counts, _ = self.empty()
        self.assertEqual((len(set(received)), counts), (298, {"source_gaps": 1, "messages_missed": 1}))

    def test_the_forwarding_route_continues(self):
        self.send(readings(COUNT), self.writer())
        self.change_one_payload()
        running = self.send(["new"], self.writer(to=file("out")), reconnect_interval="50ms")
        self.assertEqual(set(self.lines()), {*readings(COUNT), "new"} - set(readings(1, COUNT // 2)))
        self.assertEqual(running.ledgers()["r_buffer"]["counts"], {"source_gaps": 1, "messages_missed": 1})


class Sled(Damage, local_queues.Sled, local_queues.Case):
    def test_only_the_queue_that_has_lost_a_message_reports_it(self):
        for tree, first in (("a", 0), ("b", 100), ("c", 200)):
            self.send(readings(100, first), self.writer(tree=tree))
        self.empty(tree="a")
        overwrite(self.database, offset_of(self.database, readings(1, 199)[0]), b"x")
        received, counts, _ = self.empty(tree="b")
        self.assertEqual((received, counts), (readings(99, 100), {"source_gaps": 1}))
        self.assertEqual(self.empty(tree="a")[:2], ([], {}))
        self.assertEqual(self.empty(tree="c")[:2], (readings(100, 200), {}))


class DeadLetters(local_queues.LetterCase):
    def test_an_interrupted_recovery_is_repeated(self):
        self.reject_300(size=2000)
        self.damage_one_page()
        local_queues.start_with_size_limit(self, 200_000, "run", self.routes([]), "--drain").end()
        self.assert_recovers(270, 299)

    def test_a_recovery_that_was_killed_among_its_renames_is_finished(self):
        self.reject_300()
        self.database.rename(self.database.with_suffix(".rebuilt"))
        self.assert_recovers(300, 300)

    def test_another_command_starts_no_new_store_during_a_recovery(self):
        self.reject_300()
        self.database.rename(self.database.with_suffix(".rebuilt"))
        self.write("lines.txt", "one\n")
        done = self.bridge("transfer", "lines.txt", "copied.txt", "--state-dir", "state")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertFalse(self.database.exists())
        self.assert_recovers(300, 300)

    def test_a_file_that_has_lost_its_end_keeps_the_others(self):
        self.reject_300(size=1000)
        self.database.write_bytes(self.database.read_bytes()[:-4096])
        self.assert_recovers(270, 299)

    def test_the_warning_names_no_kept_file_if_there_was_none(self):
        self.reject_300()
        for path in self.database.parent.glob("letters.db*"):
            path.unlink()
        self.assertNotIn("kept", self.assert_recovers(0, 0))

    def test_a_start_reads_a_sound_store_once(self):
        self.reject_300(size=50_000)
        running = self.start("run", self.routes([]))
        running.state = "state"
        self.until_state(running)
        bytes_read = int(re.search(r"rchar: (\d+)", pathlib.Path(f"/proc/{running.process.pid}/io").read_text())[1])
        self.assertEqual(round(bytes_read / self.database.stat().st_size), 1)

    def test_the_host_starts_with_the_readable_ones(self):
        self.reject_300()
        self.damage_one_page()
        damaged = self.database.read_bytes()
        self.assert_recovers(270, 299)
        self.assertEqual(self.database.with_name("letters.db.damaged-1").read_bytes(), damaged)

    def test_an_empty_file_is_reported(self):
        self.reject(["bad"] * 300)
        self.database.write_bytes(b"")
        self.assert_recovers(0, 0)

    def test_a_damaged_log_is_reported_and_kept(self):
        running = self.start("run", self.routes([f"bad {number:03}" for number in range(200)]))
        running.state = "state"
        self.until(lambda: self.status(running).get("dead_lettered") == 200)  # otherwise one transaction can have all
        self.append(f"bad {number:03}" for number in range(200, 300))
        self.until(lambda: self.status(running).get("dead_lettered") == 300)
        self.until(lambda: self.status(running).get("lag", {}).get("bytes") == 0)
        running.close()
        log = self.database.with_name("letters.db-wal")
        overwrite(log, log.read_bytes().index(b"bad 250"))
        damaged = log.read_bytes()
        self.write("in", "")
        self.assert_recovers(200, 299)
        self.assertEqual(log.with_name("letters.db.damaged-1-wal").read_bytes(), damaged)


if __name__ == "__main__":
    bridge.main()
