"""What becomes of each file of an inbox, and what is read again."""

import gzip
import json
import os
import re
from typing import Any

import bridge
from routes import Case, file

OUT = {"file": {"path": "out.jsonl"}}


class Files(Case):
    def put(self, name: str, content: bytes) -> None:
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / "staged").write_bytes(content)
        (self.folder / "staged").rename(self.folder / name)

    def drain_again(self, source: dict[str, Any], code: int = 0, **more: Any) -> str:
        """With the state of the earlier drains."""
        routes = {"routes": {"r": {"input": {"file": source}, "output": OUT} | more}}
        done = self.bridge("run", "--drain", self.write("routes.json", json.dumps(routes)))
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stderr

    def names(self, directory: str) -> list[str]:
        return sorted(str(path.relative_to(self.folder / directory)) for path in (self.folder / directory).rglob("*") if path.is_file())


class Outcomes(Files):
    def test_a_file_with_dead_letters_is_put_aside_and_each_file_is_reported(self) -> None:
        self.put("inbox/acme/good.csv", b"qty\n1\n2\n")
        self.put("inbox/zenith/bad.csv", b'qty,note\n3,"two\nlines"\n\nmany,x\n4,y,z\n')
        source = {"path": "inbox/*/*.csv", "move_to": "archive", "failed_to": "failed", "report_to": {"file": {"path": "reports.jsonl"}}}
        log = self.drain_again(source, 3, steps=[{"filter": "number(qty) + 1 > 0"}])
        self.assertEqual((self.names("inbox"), self.names("archive"), self.names("failed")), ([], ["acme/good.csv"], ["zenith/bad.csv"]))
        reports = [json.loads(line) for line in self.lines("reports.jsonl")]
        self.assertEqual(
            [[report[key] for key in ("file", "status", "records", "accepted", "dead_letters")] for report in reports],
            [["acme/good.csv", "done", 2, 2, 0], ["zenith/bad.csv", "failed", 3, 1, 2]],
        )
        self.assertIn("'inbox/zenith/bad.csv' is finished and moved to 'failed/zenith/bad.csv': 3 records, 2 dead letters", log)
        sources = [letter["source"] for letter in json.loads(self.bridge("dlq", "list", "--json").stdout)]
        places = sorted((source["mqb.src.file_path"], source["mqb.src.file_line"]) for source in sources)
        self.assertEqual(places, [("inbox/zenith/bad.csv", "5"), ("inbox/zenith/bad.csv", "6")])
        self.assertIn(" inbox/zenith/bad.csv:5: ", self.bridge("dlq", "list").stdout)

    def test_the_lines_of_a_followed_file_are_counted_across_runs(self) -> None:
        source, steps = {"path": "a.csv"}, [{"filter": "number(qty) + 1 > 0"}]
        for more in ('qty,note\n1,"two\nlines"\nbad,x\n\n', "2,x\nworse,x", "\n\nworst,x\n"):
            with open(self.folder / "a.csv", "a") as writer:
                writer.write(more)
            self.drain_again(source, 3, steps=steps)
        listed = self.bridge("dlq", "list").stdout
        self.assertEqual(sorted(re.findall(r" a\.csv:(\d+): ", listed)), ["4", "7", "9"], listed)

    def test_the_counts_of_a_file_outlast_a_restart(self) -> None:
        self.put("in/a.jsonl", b"bad\n" + b"1\n" * 30)
        source = {"path": "in/", "delete": True, "failed_to": "failed"}
        route = {"batch_size": 1, "input": {"file": source}, "steps": [{"limiter": {"messages_per_second": 5}}], "output": OUT}
        running = self.start("run", self.write("routes.json", json.dumps({"routes": {"r": route}})))
        self.until(lambda: len(self.lines("out.jsonl")) > 1)
        self.stop(running)
        self.assertEqual(self.names("in"), ["a.jsonl"])
        self.assertIn("31 records, 1 dead letter", self.drain_again(source))
        self.assertEqual((self.names("failed"), len(self.lines("out.jsonl"))), (["a.jsonl"], 30))

    def test_a_file_stays_until_its_report_is_sent(self) -> None:
        self.put("in/a.jsonl", b"1\n")
        source = {"path": "in/", "delete": True, "report_to": {"file": {"path": "reports.jsonl", "max_message_bytes": 1}}}
        self.assertIn("the report of 'in/a.jsonl' was not sent", self.drain_again(source, 1))
        self.assertEqual(self.names("in"), ["a.jsonl"])

    def test_an_archive_keeps_an_earlier_whole_file_of_the_same_name(self) -> None:
        for day in (b"Monday", b"Tuesday"):
            self.put("in/report.txt", day)
            self.drain_again({"path": "in/", "format": "whole", "move_to": "done"}, output=file("out"))
        self.assertEqual([(self.folder / "done" / name).read_bytes() for name in self.names("done")], [b"Tuesday", b"Monday"])

    def test_options_that_need_an_inbox_are_refused(self) -> None:
        for options, text in (
            ({"failed_to": "failed"}, "failed_to: needs an inbox"),
            ({"report_to": OUT}, "report_to: needs an inbox"),
            ({"done_marker": ".done"}, "done_marker: needs `move_to`"),
            ({"delete": True, "failed_to": "in"}, "failed_to: the input would read 'in' again"),
            ({"delete": True, "done_marker": "a/b"}, "the ending of a name"),
        ):
            with self.subTest(text):
                self.assertIn(text, self.check(file("in/*.csv", **options), OUT).stderr)


class Repeats(Files):
    def test_a_compressed_earlier_target_of_a_link_is_no_gap(self) -> None:
        """As the kubelet rotates: it compresses the earlier rotation, with a new time, and then renames the log."""
        self.put("pod/0.log", b"0\n")
        (self.folder / "c.log").symlink_to("pod/0.log")
        log = self.drain_again({"path": "c.log"})
        for number in range(1, 4):
            for earlier in list(self.folder.glob("pod/0.log.*[0-9]")):
                self.put(f"pod/{earlier.name}.gz", gzip.compress(earlier.read_bytes()))
                earlier.unlink()
            (self.folder / "pod/0.log").rename(self.folder / f"pod/0.log.20270108-12000{number}")
            self.put("pod/0.log", b"%d\n" % number)
            log += self.drain_again({"path": "c.log"})
        self.assertEqual(self.lines("out.jsonl"), ["0", "1", "2", "3"])
        self.assertNotIn("source_gaps", log)
        self.assertNotIn("was not read", log)

    def test_compressed_files_are_delivered_once(self) -> None:
        self.put("in/a.csv.gz", gzip.compress(b"n\n1\n2\n"))
        for path in ("in/*.csv.gz", "in/a.csv.gz"):
            with self.subTest(path):
                self.write("out.jsonl", "")
                for _ in range(2):
                    self.drain_again({"path": path, "group": str(len(path)) + path[3].replace("*", "all")})
                self.assertEqual(self.lines("out.jsonl"), ['{"n":"1"}', '{"n":"2"}'])

    def test_a_file_that_differs_only_in_its_middle_is_read_again(self) -> None:
        rows = [f"{n:07}\n" for n in range(2000)]
        for name, replace in (("renamed", self.put), ("rewritten", lambda path, content: (self.folder / path).write_bytes(content))):
            with self.subTest(name):
                self.write("out.jsonl", "")
                source = {"path": f"{name}.log"}
                replace(source["path"], "".join(rows).encode())
                os.utime(self.folder / source["path"], (0, 1_700_000_000))
                self.drain_again(source, output=file(f"{name}.out"))
                replace(source["path"], "".join([*rows[:700], "changed\n", *rows[701:]]).encode())
                self.drain_again(source, 3, output=file(f"{name}.out"))
                self.assertEqual((len(self.lines(f"{name}.out")), self.lines(f"{name}.out")[2700]), (4000, "changed"))


if __name__ == "__main__":
    bridge.main()
