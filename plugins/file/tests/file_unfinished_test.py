"""Files whose writers have not finished, read by a user to whom the kernel does not show those writers."""

import gzip
import json
import os
import pathlib
import signal
import time
from typing import Any

import bridge
from other_user import OtherUser
from routes import file

OUT = {"file": {"path": "out.jsonl"}}
ROWS = "n,amount\n" + "".join(f"{n},{100_000 + n}\n" for n in range(2000))
INSIDE_A_ROW = ROWS.index("1000,101") + len("1000,101")


class Unfinished(OtherUser):
    def setUp(self) -> None:
        super().setUp()
        self.inbox = self.folder / "in"
        self.inbox.mkdir()

    def run_routes(self, *options: str, **routes: Any) -> bridge.Running:
        return self.start("run", self.write("routes.json", json.dumps({"routes": routes})), *options)

    def amounts(self, name: str = "out.jsonl") -> list[str]:
        return [json.loads(line)["amount"] for line in self.lines(name)]

    def put_old(self, name: str, text: str) -> None:
        self.write(f"in/{name}", text)
        os.utime(self.inbox / name, (time.time() - 61,) * 2)

    def suspend(self, running: bridge.Running) -> None:
        running.process.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, running.process.pid, os.WSTOPPED | os.WNOWAIT)

    def test_an_inbox_waits_for_the_end_of_an_upload(self) -> None:
        packed = gzip.compress(ROWS.encode())
        uploads = {"a.csv": (ROWS.encode(), INSIDE_A_ROW), "b.csv": (ROWS.encode(), 0), "c.csv.gz": (packed, len(packed) // 2)}
        running = self.run_routes(r={"input": {"file": {"path": "in/", "delete": True}}, "output": OUT})
        self.assertTrue(running.wait_for("waits for new files"), running.text)
        writers = {name: self.enterContext(open(self.inbox / name, "wb", buffering=0)) for name in uploads}
        for name, (content, pause) in uploads.items():
            writers[name].write(content[:pause])
        # A later file that is closed passes them, so their pause has lasted longer than that file's wait.
        self.write("in/later.csv", "n,amount\n0,later\n")
        self.until(lambda: not (self.inbox / "later.csv").exists())
        self.assertEqual((self.amounts(), sorted(os.listdir(self.inbox))), (["later"], sorted(uploads)))
        for name, (content, pause) in uploads.items():
            writers[name].write(content[pause:])
            writers[name].close()
        self.until(lambda: not os.listdir(self.inbox))
        self.stop(running)
        self.assertEqual(self.amounts(), ["later"] + [str(100_000 + n) for n in range(2000)] * 3)
        self.assertEqual(self.counts(running), {})

    def test_a_closing_does_not_end_an_upload_that_another_opening_continues(self) -> None:
        running = self.run_routes(r={"input": {"file": {"path": "in/", "delete": True}}, "output": OUT})
        self.assertTrue(running.wait_for("waits for new files"), running.text)
        self.suspend(running)  # the kernel would merge the event of the host's opening with that of a writer's
        self.write("in/reopened.csv", "n,amount\n1,12")
        with open(self.inbox / "reopened.csv", "a") as returned, open(self.inbox / "touched.csv", "w") as first:
            print("n,amount\n2,13", end="", file=first, flush=True)
            open(self.inbox / "touched.csv", "a").close()
            self.write("in/later.csv", "n,amount\n0,later\n")
            running.process.send_signal(signal.SIGCONT)
            self.until(lambda: not (self.inbox / "later.csv").exists())
            returned.write("50\n")
            first.write("50\n")
        self.until(lambda: not os.listdir(self.inbox))
        self.stop(running)
        self.assertEqual((sorted(self.amounts()), self.counts(running)), (["1250", "1350", "later"], {}))

    def test_an_open_file_that_is_moved_into_the_inbox_is_read_to_its_end(self) -> None:
        running = self.run_routes(r={"input": {"file": {"path": "in/", "delete": True, "stable_for": "20ms"}}, "output": OUT})
        self.assertTrue(running.wait_for("waits for new files"), running.text)
        with open(self.folder / "a.csv", "w") as writer:
            print("n,amount\n1,10", file=writer, flush=True)
            (self.folder / "a.csv").rename(self.inbox / "a.csv")
            self.until(lambda: not os.listdir(self.inbox))
            print("2,20", file=writer)
        self.until(lambda: self.amounts() == ["10", "20"])
        self.stop(running)

    def test_a_stop_reports_what_a_deleted_file_still_had(self) -> None:
        with open(self.inbox / "a.csv", "w") as writer:
            self.put_old("a.csv", "n,amount\n1,10\n")
            running = self.run_routes(r={"input": {"file": {"path": "in/", "delete": True}}, "output": OUT})
            self.assertTrue(running.wait_for("is finished and deleted"), running.text)
            writer.seek(0, os.SEEK_END)
            print("2,20", file=writer, flush=True)
            running.process.terminate()
            self.assertEqual(running.end(), 0, running.text)
        self.assertIn("'in/a.csv' was written after its deletion", running.text)
        self.assertEqual(self.counts(running), {"source_gaps": 1})

    def test_a_file_that_cannot_be_removed_is_delivered_once_and_the_others_continue(self) -> None:
        for name, options in (("deleted", {"delete": True}), ("moved", {"move_to": "done"})):
            with self.subTest(name):
                for sender, mode in (("a", 0o755), ("b", 0o777)):
                    (self.inbox / name / sender).mkdir(mode, parents=True)
                    self.put_old(f"{name}/{sender}/x.csv", f"amount\n{sender}\n")
                route = {"input": {"file": {"path": f"in/{name}/*/*.csv"} | options}, "output": {"file": {"path": f"{name}.jsonl"}}}
                for _ in range(2):
                    running = self.run_routes("--drain", r=route)
                    self.assertEqual(running.end(), 1, running.text)
                    self.assertIn(f"cannot delete or move 'in/{name}/a/x.csv': Permission denied", running.text)
                    self.assertNotIn("source_gaps", self.counts(running))
                self.assertEqual(self.amounts(f"{name}.jsonl"), ["a", "b"])
                self.assertEqual(list((self.inbox / name).glob("*/*")), [self.inbox / name / "a/x.csv"])

    def test_an_open_log_keeps_its_unfinished_line_although_events_were_lost(self) -> None:
        max_events = int(pathlib.Path("/proc/sys/fs/inotify/max_queued_events").read_text())
        log, *neighbours = (self.enterContext(open(self.inbox / name, "wb", buffering=0)) for name in ("a.log", "x", "y"))
        log.write(b"1000\n")
        running = self.run_routes(r={"input": file("in/*.log", stable_for="20ms"), "output": file("out")})
        self.until(lambda: self.lines() == ["1000"])
        self.suspend(running)
        for number in range(max_events + 1):  # the kernel merges equal events that follow each other
            neighbours[number % 2].write(b".")
        log.write(b"12")
        running.process.send_signal(signal.SIGCONT)
        # The first file shows that events are read again, and the second has waited for the quiet time after that.
        for name, text in (("b.log", "next\n"), ("c.log", "later")):
            self.write(f"in/{name}", text)
            self.until(lambda text=text: text.strip() in self.lines())
        log.write(b"50\n")
        self.until(lambda: self.lines()[-1].endswith("50"))
        self.stop(running)
        self.assertEqual(self.lines(), ["1000", "next", "later", "1250"])

    def test_touching_an_archived_file_repeats_nothing(self) -> None:
        route = {"input": {"file": {"path": "in/*.csv", "move_to": "done"}}, "output": OUT}
        self.put_old("a.csv", "n,amount\n1,10\n")
        self.assertEqual(self.run_routes("--drain", r=route).end(), 0)
        os.utime(self.folder / "done/a.csv", (time.time() - 100,) * 2)
        self.assertEqual((self.run_routes("--drain", r=route).end(), self.amounts()), (0, ["10"]))

    def test_without_evidence_only_a_file_that_has_been_quiet_for_a_minute_is_taken(self) -> None:
        self.write("in/fresh.csv", "n,amount\n1,12")
        self.put_old("old.csv", "n,amount\n1,1000\n")
        running = self.run_routes(r={"input": {"file": {"path": "in/*.csv", "move_to": "done"}}, "output": OUT})
        self.assertTrue(running.wait_for("'in/fresh.csv' may still have a writer, so it is read when it has not changed for 60 s"))
        self.until((self.folder / "done/old.csv").exists)
        self.stop(running)
        self.assertEqual((self.amounts(), os.listdir(self.inbox)), (["1000"], ["fresh.csv"]))

    def test_what_is_written_after_the_removal_is_still_delivered(self) -> None:
        for name, options in (("deleted", {"delete": True}), ("moved", {"move_to": "done"})):
            with self.subTest(name), open(self.inbox / "a.csv", "w") as writer:
                print("n,amount\n1,1000\n2,12", end="", file=writer, flush=True)
                source = {"file": {"path": "in/*.csv", "stable_for": "20ms"} | options}
                running = self.run_routes(r={"input": source, "output": {"file": {"path": f"{name}.jsonl"}}})
                self.assertTrue(running.wait_for(f"is finished and {name}"), running.text)
                print("50\n3,3000", file=writer, flush=True)
                self.until(lambda name=name: "3000" in self.amounts(f"{name}.jsonl"))
                self.stop(running)
                self.assertEqual((self.amounts(f"{name}.jsonl"), self.counts(running)), (["1000", "12", "1250", "3000"], {}))

    def test_a_whole_file_that_is_written_after_its_removal_is_delivered_again(self) -> None:
        for name, options in (("deleted", {"delete": True}), ("moved", {"move_to": "done"})):
            with self.subTest(name), open(self.inbox / "a", "wb", buffering=0) as writer:
                writer.write(b"first")
                running = self.run_routes(r={"input": file("in/", format="whole", stable_for="20ms", **options), "output": file(name)})
                self.assertTrue(running.wait_for(f"is finished and {name}"), running.text)
                writer.write(b" second")
                self.until(lambda name=name: self.lines(name) == ["first", "first second"])
                self.stop(running)

    def test_a_drain_leaves_an_unfinished_record_for_the_next_run(self) -> None:
        route = {"input": {"file": {"path": "in/*.csv"}}, "output": OUT}
        self.write("in/a.csv", "id,amount\n1,1000\n2,12")
        self.assertEqual((self.run_routes("--drain", r=route).end(), self.amounts()), (0, ["1000"]))
        self.put_old("a.csv", "id,amount\n1,1000\n2,1250\n3,3000")
        self.assertEqual((self.run_routes("--drain", r=route).end(), self.amounts()), (0, ["1000", "1250", "3000"]))

    def test_a_transfer_waits_until_the_writer_closes_the_file(self) -> None:
        with open(self.inbox / "a.csv", "w") as writer:
            print("id,amount\n1,1000\n2,12", end="", file=writer, flush=True)
            running = self.start("transfer", "in/a.csv", "out.jsonl", "--log-level", "info")
            self.assertTrue(running.wait_for("the last record has no delimiter"), running.text)
            writer.write("50")
        self.assertEqual((running.end(), self.amounts()), (0, ["1000", "1250"]))

    def test_a_marker_is_evidence(self) -> None:
        for name, text in (("a.csv", "amount\n1"), ("a.csv.done", ""), ("b.csv", "amount\n2"), ("b.done", ""), ("c.csv", "amount\n3")):
            self.write(f"in/{name}", text)
        source = file("in/", format="csv", delete=True, done_marker=".done")
        self.assertEqual(self.run_routes("--drain", r={"input": source, "output": OUT}).end(), 0)
        self.assertEqual((self.amounts(), os.listdir(self.inbox)), (["1", "2"], ["c.csv"]))


if __name__ == "__main__":
    bridge.main()
