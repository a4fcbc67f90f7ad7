"""Sockets between processes: who may speak, how many are served, and what happens when one side does not keep up."""
import json
import os
import pathlib
import re
import shutil
import socket
import stat
import threading
import unittest

import bridge
import ipc
from ipc import frame, message

UUID = "0199f3ab-0000-7000-8000-000000000001"
NOBODY = 65534


class Users(ipc.Case):
    def test_folders_are_made_for_their_user_alone(self):
        self.path = self.folder / "a" / "b" / "s.sock"
        running = self.run_routes("r.yaml", self.reader(), "state")
        self.until_listening()
        for path, mode in ((self.path, 0o600), (self.path.parent, 0o700), (self.path.parent.parent, 0o700)):
            self.assertEqual(stat.S_IMODE(path.stat().st_mode), mode, path)
        running.process.terminate()
        self.assertEqual(running.end(), 0, running.text)

    def test_a_folder_in_which_everybody_may_replace_files_is_refused(self):
        self.path = self.folder / "open" / "s.sock"
        self.path.parent.mkdir()
        self.path.parent.chmod(0o777)
        running = self.run_routes("r.yaml", self.reader(), "state")
        self.assertEqual(running.end(), 1)
        self.assertRegex(running.text, r"open: any user can replace files in it: chmod o-w")

    @unittest.skipIf(os.geteuid() != 0, "needs root, to be two users")
    def test_a_listener_of_another_user_gets_nothing(self):
        self.folder.chmod(0o777)
        listener = socket.socket(socket.AF_UNIX)
        self.addCleanup(listener.close)
        os.seteuid(NOBODY)  # who listens is whoever called listen
        try:
            listener.bind(str(self.path))
            listener.listen()
        finally:
            os.seteuid(0)
        listener.settimeout(bridge.PATIENCE)
        running = self.run_routes("w.yaml", self.writer(b"secret\n"), "state")
        self.assertTrue(running.wait_for(rf"the listener at .*s\.sock belongs to user {NOBODY}, not to 0"))
        peer, _ = listener.accept()
        self.addCleanup(peer.close)
        self.assertEqual(peer.recv(1), b"")
        running.process.terminate()
        running.end()

    @unittest.skipIf(os.geteuid() != 0, "needs root, to be two users")
    def test_a_publisher_of_another_user_is_sent_away(self):
        self.write_routes("r.yaml", self.reader())
        os.chown(self.folder, NOBODY, NOBODY)
        # From a copy in the scratch folder: the folders above the build may be closed to others.
        plugins = self.folder / "plugins"
        plugins.mkdir()
        for name in ("memory", "file"):
            shutil.copy(bridge.PLUGINS / f"libmqb_{name}.so", plugins)
        binary = shutil.copy(bridge.BINARY, self.folder / "mqbridge")
        running = bridge.Running(self.folder, ["run", "r.yaml", "--state-dir", "state"], binary=binary, plugins=plugins, user=NOBODY)
        self.addCleanup(running.close)
        self.until_listening()
        peer = self.connect()  # root may
        self.assertEqual(peer.recv(1), b"")
        self.assertTrue(running.wait_for(rf"process \d+ of user 0 is refused: only user {NOBODY} may write here"))
        running.process.terminate()
        self.assertEqual(running.end(), 0, running.text)


class Serving(ipc.Case):
    def test_a_flood_of_one_publisher_keeps_no_other_waiting(self):
        running = self.run_routes("r.yaml", self.reader(), "state")
        self.until_listening()
        flood = self.connect()
        ended = threading.Event()

        def send_always():
            many = frame(*(message(UUID, b"flood") for _ in range(1000)))
            while not ended.is_set():
                flood.sendall(many)
            flood.close()
        sender = threading.Thread(target=send_always)
        sender.start()
        self.addCleanup(sender.join)
        self.addCleanup(ended.set)
        self.until((self.folder / "out.txt").exists)
        arrived, cut = set(), b""
        with open(self.folder / "out.txt", "rb") as out:
            def has(one):
                nonlocal cut
                *lines, cut = (cut + out.read()).split(b"\n")
                arrived.update(lines)
                return one in arrived
            for k in range(50):  # each from a publisher that comes anew, while the socket of the first is never empty
                with self.connect() as peer:
                    peer.sendall(frame(message(UUID, b"number %03d" % k)))
                self.until(lambda: has(b"number %03d" % k))
        self.assertTrue(sender.is_alive())
        ended.set()
        sender.join()
        running.process.terminate()
        self.assertEqual(running.end(), 0, running.text)

    def test_a_reader_whose_output_hangs_takes_as_much_as_its_capacity(self):
        self.write("never.json", '[{"answer": "never"}]')
        reader = self.reader(more="  batch_size: 10\n  send_window: 1\n  shutdown_timeout: 300ms\n").replace(
            "{file: {path: out.txt, format: lines}}", "{scripted: {script: never.json, log: log.txt}}").replace("ack: false", "capacity: 4, capacity_bytes: 1 MiB")
        running = self.run_routes("r.yaml", reader, "state")
        self.until_listening()
        peer = self.connect()
        one = frame(message(UUID, b"x" * 200))
        sent = 0
        peer.settimeout(1)
        try:
            while sent < 100 << 20:
                sent += peer.send(one * 100)
        except TimeoutError:
            pass
        # What the kernel keeps, one block of reading and what the channel and the route may have.
        self.assertLess(sent, 4 << 20)
        running.process.terminate()
        running.end()
        self.assertEqual(running.ledgers()["reader"]["delivered"], 0)


class Blocked(ipc.Case):
    def test_a_reader_that_does_not_read_is_named_after_five_seconds_and_nothing_is_dropped(self):
        listener = socket.socket(socket.AF_UNIX)
        self.addCleanup(listener.close)
        listener.bind(str(self.path))
        listener.listen()
        listener.settimeout(bridge.PATIENCE)
        lines = [b"%07d" % n + b"x" * 200 for n in range(20_000)]
        running = self.run_routes("w.yaml", self.writer(b"\n".join(lines) + b"\n", ack=False, more="  exit_on_empty: true\n"), "state")
        peer, _ = listener.accept()
        self.addCleanup(peer.close)
        self.assertTrue(running.wait_for(r"s\.sock: a send has been blocked for 5 s: the reader does not read; still waiting"))
        self.assertEqual(running.text.count("has been blocked"), 1)
        peak = int(re.search(r"VmHWM:\s+(\d+)", pathlib.Path(f"/proc/{running.process.pid}/status").read_text())[1])
        if not os.environ.get("MQB_SANITIZED"):
            self.assertLess(peak, 64 << 10)
        peer.settimeout(bridge.PATIENCE)
        payloads = []
        while (body := self.take(peer)) is not None:
            payloads += re.findall(rb"\xc4\xcf(\d{7}x{200})", body)
        self.assertEqual(payloads, lines)
        self.assertEqual(running.end(), 0, running.text)

    def test_a_writer_without_a_reader_fails_when_it_has_waited_long_enough(self):
        running = self.run_routes("w.yaml", self.writer(b"1\n", more="  startup_timeout: 300ms\n  exit_on_empty: true\n"), "state")
        self.assertEqual(running.end(), 1)
        self.assertRegex(running.text, r"no consumer is listening at .*s\.sock \(No such file or directory\): start the consumer")
        self.assertEqual(running.ledgers()["writer"]["state"], "failed")


class Subscribers(ipc.Case):
    def test_every_route_that_subscribes_gets_everything(self):
        lines = [b"%d" % n for n in range(20_000)]
        (self.folder / "in.txt").write_bytes(b"".join(b"%s\n" % one for one in lines))
        for ack in ("false", "true"):
            with self.subTest(ack=ack):
                topic = f"{{memory: {{topic: t, subscribe_mode: true, capacity: 10, ack: {ack}}}}}"
                self.write_routes("r.yaml", f"writer:\n  batch_size: 50\n  input: {{file: {{path: in.txt, resume: false}}}}\n  output: {topic}\n" + "".join(
                    f"reader{k}:\n  input: {topic}\n  output: {{file: {{path: out{k}-{ack}.txt, format: lines}}}}\n" for k in range(3)))
                done = self.bridge("run", "r.yaml", "--drain")
                self.assertEqual(done.returncode, 0, done.stderr)
                for k in range(3):
                    self.assertEqual(self.lines(f"out{k}-{ack}.txt"), lines)

    def test_a_name_with_and_without_subscribers_is_refused(self):
        self.write_routes("r.yaml", "a:\n  input: {memory: {topic: t, subscribe_mode: true}}\n  output: {null: {}}\n"
                   "b:\n  input: {memory: {topic: t}}\n  output: {null: {}}\n")
        running = self.start("run", "r.yaml")
        self.assertTrue(running.wait_for('topic: "t" is used with and without subscribe_mode; the setting must be the same on all endpoints of a topic'))
        running.process.terminate()
        self.assertEqual(running.end(), 1)
        self.assertEqual(sorted(one["state"] for one in running.ledgers().values()), ["failed", "stopped"])


class Pending(ipc.Case):
    def test_the_status_counts_what_the_route_has_not_taken(self):
        reader = self.reader(more="  batch_size: 10\n  send_window: 1\n  shutdown_timeout: 300ms\n")
        self.run_routes("r.yaml", reader.replace("format: lines}", "format: lines}, steps: [{delay: {delay: 10m}}]"), "state")
        self.until_listening()
        self.connect().sendall(frame(*[message(UUID, b"x")] * 1000))

        def accounts_for_all():
            done = self.bridge("status", "--json", "--state-dir", "state")
            status = json.loads(done.stdout)["routes"].get("reader", {}) if done.returncode == 0 else {}
            return status.get("lag") and 0 < status["lag"]["messages"] == 1000 - status["received"]
        self.until(accounts_for_all)


class Unconfirmed(ipc.Case):
    def test_a_writer_without_ack_loses_nothing_at_a_reader_with_ack(self):
        lines = [b"%d" % n for n in range(2000)]
        reader = self.run_routes("r.yaml", self.reader(ack=True), "state")
        writer = self.run_routes("w.yaml", self.writer(b"\n".join(lines) + b"\n", ack=False, more="  exit_on_empty: true\n"), "state2")
        self.assertEqual(writer.end(), 0, writer.text)
        self.assertIn("at most once (output.memory does not confirm delivery)", writer.text)
        self.assertTrue(reader.wait_for("does not ask for confirmations.*set `ack: true` there too"))
        self.until(lambda: self.lines() == lines)

    def test_a_reader_that_is_stopped_reads_all_that_was_written_and_the_next_one_the_rest(self):
        lines = [b"%d" % n for n in range(200_000)]
        slow = self.reader().replace("format: lines}", "format: lines}, steps: [{delay: {delay: 200ms}}]")
        for ack in (False, True):
            with self.subTest(ack=ack):
                (self.folder / "out.txt").write_text("")
                writer = self.run_routes("w.yaml", self.writer(b"\n".join(lines) + b"\n", ack, "  exit_on_empty: true\n", resume=False), "state2")
                reader = self.run_routes("r.yaml", slow, "state")
                self.until(self.lines)
                reader.process.terminate()
                self.assertEqual(reader.end(), 0, reader.text)
                self.assertLess(len(self.lines()), len(lines))
                reader = self.run_routes("r.yaml", self.reader(), "state")
                self.assertEqual(writer.end(), 0, writer.text)
                reader.process.terminate()
                self.assertEqual(reader.end(), 0, reader.text)
                self.assertTrue(sorted(self.lines(), key=int) == lines, f"{len(self.lines())} lines, {len(set(self.lines()))} different")


if __name__ == "__main__":
    bridge.main()
