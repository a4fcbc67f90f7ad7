"""buffer in routes: single sends of workers become batches, where it may stand, and what is said of wrong settings."""
import json

import bridge


class Buffer(bridge.Case):
    def test_single_sends_become_batches(self):
        self.write("requests.json", json.dumps([{"payload": f"m{i}"} for i in range(40)]))
        self.write("answers.json", "[]")
        for more in ("", "  concurrency: 4\n"):
            with self.subTest(more):
                (self.folder / "publisher.log").unlink(missing_ok=True)
                self.write_routes(f"r:\n  exit_on_empty: true\n  batch_size: 1\n{more}  input: {{scripted: {{script: requests.json, log: consumer.log}}}}\n"
                                          "  output:\n    scripted: {script: answers.json, log: publisher.log}\n    steps: [buffer: {max_messages: 4, every: 20ms}]\n")
                running = self.start("run", "routes.yaml")
                self.assertEqual(running.end(), 0, running.text)
                self.assert_delivered(running.ledgers()["r"], 40)
                answered = [line for line in (self.folder / "publisher.log").read_text().splitlines() if " answered " in line]
                sizes = [int(line.rsplit(" ", 1)[1]) for line in answered]
                self.assertEqual(sum(sizes), 40)
                self.assertLessEqual(max(sizes), 4)
                self.assertGreater(max(sizes), 1)

    def test_between_two_routes_over_memory(self):
        (self.folder / "in.txt").write_text("".join(f"{i}\n" for i in range(1000)))
        self.write_routes("""
a:
  exit_on_empty: true
  batch_size: 3
  input: {file: {path: in.txt, format: lines}}
  output: {memory: {topic: t}}
b:
  input:
    memory: {topic: t}
    steps:
      - buffer: {max_messages: 50, every: 5ms}
      - filter: "true"
  output: {file: {path: out.txt, format: lines}}
""".replace('filter: "true"', "filter: \"meta['none'] == null\""))
        running = self.start("run", "routes.yaml")
        out = self.folder / "out.txt"
        self.until(lambda: out.exists() and out.read_text().count("\n") == 1000)
        running.process.terminate()
        self.assertEqual(running.end(), 0, running.text)
        self.assertEqual(out.read_text(), (self.folder / "in.txt").read_text())

    def test_where_it_may_not_stand_and_wrong_settings(self):
        needs = "cannot be used on this input: it needs an in-process source, such as memory"
        rows = [("file: {path: a.txt}", ["buffer: {max_messages: 5, every: 5ms}"], [f"6:11: routes.r.input.steps[0].buffer: {needs}"]),
                ("memory: {topic: t}", ["delay: {delay: 1ms}", "buffer: {max_messages: 5, every: 5ms}"],
                 ["7:11: routes.r.input.steps[1].buffer: must be the first step of the input"]),
                ("memory: {topic: t}", ["buffer: {max_messages: 5, every: 0s}"], ["6:37: routes.r.input.steps[0].buffer.every: must be greater than 0 on an input"]),
                ("memory: {topic: t}", ["buffer: {max_messages: 0}"],
                 ["6:11: routes.r.input.steps[0].buffer.every: missing", "6:34: routes.r.input.steps[0].buffer.max_messages: must be at least 1"])]
        for source, entries, said in rows:
            with self.subTest(entries):
                self.write_routes(f"r:\n  input:\n    {source}\n    steps:\n" + "".join(f"      - {entry}\n" for entry in entries) + "  output: {file: {path: b.txt}}\n")
                done = self.bridge("check", "routes.yaml")
                self.assertEqual((done.returncode, sorted(done.stderr.splitlines())), (2, sorted(f"routes.yaml:{line}" for line in said)))


if __name__ == "__main__":
    bridge.main()
