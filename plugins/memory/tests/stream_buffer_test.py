"""stream_buffer in routes: a partition for each correlation id, read by routes of its own."""
import json
import signal
import textwrap

import bridge


class StreamBuffer(bridge.Case):
    def write_messages(self, ids):
        """A message for each id, its number as the payload; without one: no metadata."""
        lines = [{"message_id": f"0190163d-8694-739b-aea5-{n:012}", "payload": str(n)} | ({"metadata": {"correlation_id": one}} if one else {})
                 for n, one in enumerate(ids)]
        (self.folder / "in.jsonl").write_text("".join(json.dumps(line) + "\n" for line in lines))

    def write_routes(self, readers, settings="", more="  exit_on_empty: true\n"):
        text = f"fill:\n{more}  input: {{file: {{path: in.jsonl, format: envelope}}}}\n  output: {{stream_buffer: {{topic: s{settings}}}}}\n"
        for one in readers:
            text += f"{one}:\n{more}  input: {{stream_buffer: {{topic: s, correlation_id: {one}{settings}}}}}\n  output: {{file: {{path: {one}.txt, format: lines}}}}\n"
        self.write("routes.yaml", "routes:\n" + textwrap.indent(text, "  "))

    def lines(self, name):
        path = self.folder / f"{name}.txt"
        return path.read_text().splitlines() if path.exists() else []

    def test_each_partition_has_its_reader(self):
        ids = ["abc"[n * 7 % 3] for n in range(3000)]
        self.write_messages(ids)
        self.write_routes("abc", ", capacity: 5")
        running = self.start("run", "routes.yaml")
        self.assertEqual(running.end(), 0, running.text)
        ledgers = running.ledgers()
        self.assert_delivered(ledgers["fill"], 3000)
        for one in "abc":
            wanted = [str(n) for n in range(3000) if ids[n] == one]
            self.assertEqual(self.lines(one), wanted)
            self.assert_delivered(ledgers[one], len(wanted))

    def test_a_message_without_a_partition_is_a_dead_letter(self):
        self.write_messages(["a", None, "a"])
        self.write_routes("a")
        running = self.start("run", "routes.yaml")
        self.assertEqual(running.end(), 3, running.text)
        self.assertEqual(self.lines("a"), ["0", "2"])
        self.assertEqual(running.ledgers()["fill"]["dead_lettered"], 1)
        letters = json.loads(self.bridge("dlq", "list", "--json", "--state-dir", "state").stdout)
        self.assertEqual([one["error"] for one in letters], ["has no correlation_id in its metadata, which is needed to select its partition"])

    def test_what_nobody_reads_is_dropped_in_time_and_told(self):
        self.write_messages(["a"] * 3 + ["b"] * 5)
        self.write_routes("a", ", capacity: 2, idle_ttl: 1s")
        running = self.start("run", "routes.yaml")
        self.assertTrue(running.wait_for(r'stream_buffer "s": 2 messages are dropped: their partitions had no reader for idle_ttl \(1 s\)'))
        self.assertEqual(running.end(), 0, running.text)
        self.assert_delivered(running.ledgers()["fill"], 8)
        self.assertEqual(self.lines("a"), ["0", "1", "2"])

    def test_a_stop_reads_first_what_is_in_a_partition_and_ends_a_sender_that_waits(self):
        self.write_messages(["a"] * 50 + ["b"] * 5)
        self.write_routes("a", ", capacity: 2", more="  shutdown_timeout: 3s\n")
        running = self.start("run", "routes.yaml")
        self.until(lambda: len(self.lines("a")) == 50)
        running.process.send_signal(signal.SIGTERM)
        self.assertEqual(running.end(), 1, running.text)
        ledgers = running.ledgers()
        self.assert_exact(ledgers["fill"])
        self.assertEqual(self.lines("a"), [str(n) for n in range(50)])
        self.assertGreater(ledgers["fill"]["returned"], 0)

    def test_wrong_settings_are_named_with_their_place(self):
        self.write("routes.yaml", "routes:\n  r:\n    input: {stream_buffer: {topic: s}}\n    output: {file: {path: out.txt}}\n")
        done = self.bridge("check", "routes.yaml")
        self.assertEqual(done.returncode, 2)
        self.assertIn("routes.yaml:3:13: routes.r.input.stream_buffer: correlation_id: is required on an input", done.stderr)
        self.write("routes.yaml", "routes:\n  r:\n    input: {file: {path: in.jsonl, resume: false}}\n    output: {stream_buffer: {topic: s, correlation_id: a}}\n")
        done = self.bridge("check", "routes.yaml")
        self.assertEqual((done.returncode, done.stderr), (0, ""))


if __name__ == "__main__":
    bridge.main()
