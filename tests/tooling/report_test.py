"""The generator of docs/performance.md."""

import json
import pathlib
import subprocess
import sys
import tempfile
import unittest
from xml.etree import ElementTree

GENERATOR = pathlib.Path(__file__).resolve().parents[2] / "bench/report/generate.py"


def row(work, ours, peer, table="rates", machine="2 cores"):
    figure = "p50_ms" if table == "latency" else "per_second"
    rounds = {"mqbridge": [{figure: value} for value in ours], "Bento": [{figure: value} for value in peer]}
    return json.dumps({"table": table, "work": work, "machine": machine, "rounds": rounds})


class Report(unittest.TestCase):
    def generate(self, *lines, status=0):
        """Returns the page, or the error."""
        with tempfile.TemporaryDirectory() as scratch:
            results = pathlib.Path(scratch, "results")
            results.write_text("\n".join(lines))
            done = subprocess.run(
                [sys.executable, "-B", GENERATOR, results, "--docs", scratch], capture_output=True, text=True, check=False
            )
            self.assertEqual(done.returncode, status, done.stderr)
            if status:
                return done.stderr
            ElementTree.parse(f"{scratch}/images/peers.svg")
            return pathlib.Path(scratch, "performance.md").read_text()

    def test_overlapping_rounds_are_a_tie(self):
        page = self.generate(row("a < b", [30, 40], [10, 20]), row("close", [9, 10, 13], [11, 12, 14]), row("lost", [1, 2], [3, 4]))
        self.assertIn("| 1 | close (behind) | lost |", page)
        self.assertIn("| close | 3 | 10 ±20% | 12 ±12% | 0.83, tie |", page)

    def test_higher_latency_loses(self):
        self.assertIn("| 2 ms | 1 ms | **0.50, slower** |", self.generate(row("w", [2], [1], "latency")))

    def test_own_failure_is_a_loss_and_that_of_a_peer_no_win(self):
        self.assertIn("| 0 | – | ours |", self.generate(row("ours", [], [1]), row("theirs", [1], [])))

    def test_a_repeated_row_replaces_the_first(self):
        page = self.generate(row("w", [7771], [1]), row("w", [1234567], [1]))
        self.assertIn("| 1,230,000 |", page)
        self.assertNotIn("7,770", page)

    def test_costs_of_many_routes_have_their_own_table(self):
        rounds = {"mqbridge": [{"core_percent": 1.26, "resident_mib": 99.7, "failed_routes": 4}], "a": [], "b": [{"capped_mib": 4096}]}
        costs = json.dumps({"table": "many_routes", "work": "idle", "machine": "2 cores", "rounds": rounds})
        page = self.generate(row("w", [2], [1]), costs)
        self.assertIn("| idle | 1.3 % of a core; 100 MiB; **4 did not deliver** | Failed | Stopped at 4,096 MiB |", page)

    def test_bad_results_are_refused(self):
        self.assertIn("line 2 is not a row", self.generate(row("w", [1], [1]), "{", status=1))
        self.assertIn("one machine", self.generate(row("a", [1], [1]), row("b", [1], [1], machine="other"), status=1))
        self.assertIn("no section for typo", self.generate(row("w", [1], [1], "typo"), status=1))


if __name__ == "__main__":
    unittest.main()
