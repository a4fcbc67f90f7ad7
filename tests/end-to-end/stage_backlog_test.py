"""Adjacent stages and reading ahead: a backlog gives the results of one message at a time, and a stop loses nothing."""

import json
import signal

import bridge

COUNT = 40_000
# In the order in which a message passes them.
STAGES = [
    {"filter": {"expression": "amount > 20", "on_error": "drop"}},
    {"filter": "id % 7 != 0"},
    {"transform": {"mapping": {"n": "$.id", "text": "$.text"}}},
    {"filter": "n % 5 != 0"},
    {"transform": {"schema": {"type": "object", "properties": {"n": {"type": "string"}}}}},
]


def line_of(n):
    if n % 1000 == 999:
        return b"not json\n"
    return json.dumps({"id": n, "amount": n % 100, "text": "x" * (n % 50 if n % 997 else 3000)}).encode() + b"\n"


def expected(count):
    passing = [json.loads(line_of(n)) for n in range(count) if n % 1000 != 999 and n % 100 > 20 and n % 7 and n % 5]
    return [{"n": str(one["id"]), "text": one["text"]} for one in passing]


class StageBacklog(bridge.Case):
    def start_route(self, on_input, on_output, *options, target="out"):
        route = {
            "input": {"file": {"path": "in", "format": "lines", "resume": False}, "steps": on_input},
            "output": {"file": {"path": target, "format": "lines"}, "steps": on_output},
        }
        self.write("routes.json", json.dumps({"routes": {"r": route}}))
        return self.start("run", "routes.json", *options)

    def assert_complete(self, running):
        """The number of messages that were read."""
        self.assertEqual(running.end(), 0, running.text)
        ledger = running.ledgers()["r"]
        count = ledger["received"]
        self.assertEqual([json.loads(line) for line in (self.folder / "out").read_bytes().splitlines()], expected(count))
        self.assertEqual(ledger["discarded"], count // 1000)
        self.assertEqual(ledger["delivered"] + ledger["filtered"] + ledger["discarded"], count, ledger)
        return count

    def test_a_chain_on_either_side(self):
        (self.folder / "in").write_bytes(b"".join(map(line_of, range(COUNT))))
        for on_input in (5, 2, 0):
            with self.subTest(on_input=on_input):
                (self.folder / "out").unlink(missing_ok=True)
                running = self.start_route(STAGES[:on_input], STAGES[on_input:], "--drain")
                self.assertEqual(self.assert_complete(running), COUNT)
                self.assertRegex(running.text, r"put\.steps.*filter: .*not structured JSON.*discarded")

    def test_a_stop_delivers_what_was_read_ahead(self):
        (self.folder / "in").write_bytes(b"".join(map(line_of, range(5 * COUNT))))
        running = self.start_route(STAGES, [], target="/dev/stdout")
        out = bytearray()
        running.on_output = out.extend
        running.wait_until(lambda: len(out) > 500_000)
        running.process.send_signal(signal.SIGTERM)
        running.wait_until(lambda: False)
        (self.folder / "out").write_bytes(out)
        self.assertLess(self.assert_complete(running), 5 * COUNT)


if __name__ == "__main__":
    bridge.main()
