"""Dead letters that are replayed into a window."""

import json

import bridge
from message_case import Case


class Replay(Case):
    def test_a_late_event_gives_no_second_result_of_a_window_in_memory(self):
        window = {"size": "1m", "time": "t", "fields": {"n": "count"}, "in_memory": True, "partitions": 1}
        results = self.drain([json.dumps({"t": 1772359200 + offset}) for offset in (0, 100, 1)], {"window": window})
        done = self.bridge("dlq", "replay", "1", "r.json")
        self.assertIn("second, partial result", done.stdout + done.stderr)
        self.assertEqual(len((self.folder / "out.jsonl").read_text().splitlines()), len(results))


if __name__ == "__main__":
    bridge.main()
