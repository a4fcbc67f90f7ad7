"""sequence in routes: one input after the other, the mark that is kept, and what is said of wrong ones."""
import json
import os
import pathlib
import shutil
import unittest.mock

import bridge

GOLDEN = pathlib.Path(os.environ["MQB_TEST_GOLDEN"])
ROUTE = """
r:
  exit_on_empty: true
  %s
  input:
    sequence:
      endpoints: [%s]
      %s
  output: {file: {path: out.txt}}
"""
FILE = "{file: {path: %s, resume: false}}"
MARKED = 'group: s\n      checkpoint_store: "file://%s"'


class Sequence(bridge.Case):
    def files(self, **texts):
        for name, lines in texts.items():
            self.write(name + ".txt", "".join(line + "\n" for line in lines))

    def run_route(self, names, more="", keys="", code=0):
        endpoints = ", ".join(FILE % f"{name}.txt" for name in names)
        self.write_routes(ROUTE % (keys, endpoints, more))
        running = self.start("run", "routes.yaml")
        self.assert_ended(running, code)
        ledger = running.ledgers()["r"]
        self.assert_exact(ledger)
        return running, ledger

    def out(self):
        return (self.folder / "out.txt").read_text().splitlines()

    def test_inputs_are_read_one_after_the_other(self):
        count = 3000
        self.files(a=[f"a{i}" for i in range(count)], b=[], c=[f"c{i}" for i in range(count)])
        _, ledger = self.run_route("abc", keys="batch_size: 10")
        self.assertEqual(self.out(), [f"a{i}" for i in range(count)] + [f"c{i}" for i in range(count)])
        self.assertEqual(ledger["delivered"], 2 * count)

    def test_golden_19(self):
        shutil.copy(GOLDEN / "19-sequence.yaml", self.folder / "routes.yaml")
        self.write("in.jsonl", "".join(f'{{"n":{i}}}\n' for i in range(5)))
        self.write("more.jsonl", "".join(f'{{"m":{i}}}\n' for i in range(3)))
        with unittest.mock.patch.dict(os.environ, PWD=str(self.folder)):
            running = self.start("run", "routes.yaml")
        self.assertEqual(running.end(), 0, running.text)
        self.assertEqual((self.folder / "out19.jsonl").read_text(), (self.folder / "in.jsonl").read_text() + (self.folder / "more.jsonl").read_text())
        self.assertEqual(json.loads((self.folder / "seq19.json").read_text()), {"sequence:s19": "1 file,file"})

    def test_the_next_start_goes_on_where_the_mark_says(self):
        marks = self.folder / "marks.json"
        self.files(a=["a"], b=["b"])
        self.run_route("ab", MARKED % marks)
        self.assertEqual(json.loads(marks.read_text()), {"sequence:s": "1 file,file"})
        _, ledger = self.run_route("ab", MARKED % marks)
        self.assertEqual(self.out(), ["a", "b", "b"])
        self.assertEqual(ledger["received"], 1)

    def test_a_mark_of_another_list_stops_the_route(self):
        marks = self.folder / "marks.json"
        marks.write_text('{"sequence:s":"1 file,file"}')
        self.files(a=["a"], b=["b"], c=["c"])
        running, ledger = self.run_route("abc", MARKED % marks, code=1)
        self.assertIn('was saved by a sequence of file,file, but this sequence reads file,file,file: use a different group', running.text)
        self.assertEqual(ledger["received"], 0)

    def test_a_mark_that_cannot_be_kept_is_told_and_nothing_is_lost(self):
        self.files(a=["a"], b=["b"])
        self.write_routes(ROUTE % ("", ", ".join(FILE % f"{n}.txt" for n in "ab"), MARKED % (self.folder / "later" / "marks.json")))
        running = self.start("run", "routes.yaml")
        running.wait_for("cannot save the checkpoint before switching to the next endpoint: .*marks.json: cannot be written: No such file or directory")
        self.assertEqual(self.out(), ["a"])
        (self.folder / "later").mkdir()
        self.assertEqual(running.end(), 0, running.text)
        self.assertEqual(self.out(), ["a", "b"])

    def test_files_and_a_channel_one_after_the_other(self):
        self.files(a=["a0", "a1"], live=["l0", "l1"])
        self.write_routes("""
feed:
  exit_on_empty: true
  input: {file: {path: live.txt}}
  output: {memory: {topic: live}}
r:
  exit_on_empty: true
  input: {sequence: {endpoints: [{file: {path: a.txt}}, {memory: {topic: live}}]}}
  output: {file: {path: out.txt}}
""")
        running = self.start("run", "routes.yaml")
        self.assertEqual(running.end(), 0, running.text)
        self.assertEqual(self.out(), ["a0", "a1", "l0", "l1"])

    def test_wrong_ones_are_told_with_their_place(self):
        for text, said in [("input: {sequence: {endpoints: []}}", "r.input.sequence.endpoints: needs at least one endpoint"),
                           ("input: {sequence: {}}", "r.input.sequence.endpoints: missing"),
                           ("input: {sequence: {endpoints: [{file: {path: a.txt}}], checkpoint_store: file:///m}}", "r.input.sequence.checkpoint_store: requires group"),
                           ("input: {sequence: {endpoints: [{file: {path: a.txt}}], group: x, checkpoint_store: 'file:m'}}",
                            'r.input.sequence.checkpoint_store: "file:m" does not name a file: use file:///PATH'),
                           ("input: null\n  output: {sequence: {endpoints: [{file: {path: a.txt}}]}}", 'r.output.sequence: "sequence" cannot be used on an output: it is for inputs'),
                           ("input: {sequence: {endpoints: [{file: {path: a.txt}, steps: [{filter: 'true'}]}]}}",
                            '"filter" cannot be used on a nested input; move it to the input of the route')]:
            with self.subTest(text):
                self.write_routes(f"r:\n  {text}\n" + ("" if "output:" in text else "  output: {null: {}}\n"))
                done = self.bridge("check", "routes.yaml")
                self.assertEqual(done.returncode, 2)
                self.assertIn(said, done.stderr)


if __name__ == "__main__":
    bridge.main()
