"""The generator of the tables in docs/details/performance.md and bench/README.md."""

import json
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
PAGES = ("docs/details/performance.md", "bench/README.md")


def line(table, work, rounds, machine="2 cores", **more):
    return json.dumps({"table": table, "work": work, "machine": machine, "rounds": rounds, **more})


def row(work, ours, peer, table="rates", machine="2 cores"):
    figure = "p50_ms" if table == "latency" else "per_second"
    return line(table, work, {"mqbridge": [{figure: value} for value in ours], "Bento": [{figure: value} for value in peer]}, machine)


def cost(*microseconds, rate=1000, mib=50):
    return [{"per_cpu_second": 1e6 / value, "per_second": rate, "peak_mib": mib} for value in microseconds]


def generate(*lines, status=0):
    """Returns both pages and the output as one text, or the error."""
    with tempfile.TemporaryDirectory() as scratch:
        copies = [pathlib.Path(scratch, page) for page in PAGES]
        for page, copy in zip(PAGES, copies, strict=True):
            copy.parent.mkdir(parents=True)
            shutil.copy(ROOT / page, copy)
        results = pathlib.Path(scratch, "results")
        results.write_text("\n".join(lines))
        command = [sys.executable, "-B", ROOT / "bench/report/generate.py", results, "--root", scratch]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        if done.returncode != status:
            raise AssertionError(f"status {done.returncode}: {done.stderr}")
        return done.stderr if status else "".join(copy.read_text() for copy in copies) + done.stdout


class Targets(unittest.TestCase):
    def test_the_ratio_is_of_the_cheaper_peer_and_the_rate_ratio_of_the_faster(self):
        rounds = {
            "mqbridge": cost(2, 2, 2.5),
            "mqbridge, earlier build": cost(3),
            "bare client": cost(1, rate=9000),
            "mq-bridge": cost(8, rate=500, mib=90),
            "Bento": cost(20, rate=2000),
        }
        page = generate(line("cost", "Kafka, 200 B", rounds, versions={"current": "9.1", "earlier": "9.0"}))
        self.assertIn(
            "| Kafka, 200 B | 2 µs ±10% | 8 µs, mq-bridge | 4.00 | 3, met | 1 µs | 3 µs | 1,000 | **0.50, behind** | 50; 90 |", page
        )
        self.assertIn("| Bare client | mqbridge 9.0 |", page)
        self.assertIn("Measured with version 9.1 on 2 cores.", page)

    def test_a_missed_target_is_bold(self):
        page = generate(line("cost", "Kafka, 10 kB", {"mqbridge": cost(10, mib=129), "mq-bridge": cost(14, mib=100)}))
        self.assertIn("| 1.40 | **2, missed** |", page)
        self.assertIn("| Memory of Kafka, 10 kB | 129 MiB | 100 MiB, mq-bridge | **0.78, behind** | **128 MiB, missed** |", page)

    def test_failed_and_missing_rows_stay_visible(self):
        ours = line("cost", "MQTT, 200 B", {"mqbridge": [], "Bento": cost(5)})
        theirs = line("cost", "MQTT, 10 kB", {"mqbridge": cost(1), "mq-bridge": [], "Bento": cost(5)})
        page = generate(ours, theirs)
        self.assertIn("| MQTT, 200 B | **Failed** | 5 µs, Bento | – | **2, missed** |", page)
        self.assertIn("| MQTT, 10 kB | 1 µs | 5 µs, Bento; mq-bridge failed | 5.00 |", page)
        self.assertIn("| MQTT, 1 MB | Not measured |", page)

    def test_idle_routes_meet_their_target_only_if_all_deliver(self):
        for failed, verdict in ((0, "| 2.00 | 400 MiB, met |"), (1, "| – | **400 MiB, missed** |")):
            rounds = {"mqbridge": [{"resident_mib": 300, "failed_routes": failed}], "a": [{"resident_mib": 600}], "b": [{"capped_mib": 9}]}
            self.assertIn(f"| 600 MiB, a {verdict}", generate(line("many_routes", "1,000 idle JetStream routes", rounds)))


class Report(unittest.TestCase):
    def test_only_tables_with_results_are_replaced(self):
        before = "".join((ROOT / page).read_text() for page in PAGES)
        after = generate(row("w", [2], [1], "distance"))
        start, end = "<!-- Results: distance -->", "## Latency"
        self.assertEqual(after.partition(start)[0], before.partition(start)[0])
        self.assertEqual(after.partition(end)[2], before.partition(end)[2] + "replaced: distance\n")
        self.assertIn("| w | 1 | 2 | 1 | 2.00 |", after)
        self.assertNotIn("| Kafka, reading, 40 ms |", after)

    def test_a_table_that_no_page_has_is_printed(self):
        before = "".join((ROOT / page).read_text() for page in PAGES)
        printed = generate(row("w", [2], [1], "mirror")).removeprefix(before)
        self.assertTrue(printed.startswith("<!-- Results: mirror -->"), printed)
        self.assertIn("| w | 1 | 2 | 1 | 2.00 |", printed)

    def test_overlapping_rounds_are_a_tie(self):
        page = generate(row("won", [30, 40], [10, 20]), row("close", [9, 10, 13], [11, 12, 14]))
        self.assertIn("| won | 2 | 35 ±14% | 15 ±33% | 2.33 |", page)
        self.assertIn("| close | 3 | 10 ±20% | 12 ±12% | 0.83, tie |", page)

    def test_higher_latency_loses(self):
        self.assertIn("| 2 ms | 1 ms | **0.50, slower** |", generate(row("w", [2], [1], "latency")))

    def test_a_failure_gives_no_ratio(self):
        page = generate(row("ours", [], [1]), row("theirs", [1], []))
        self.assertIn("| ours | 0 | Failed | 1 | – |\n| theirs | 1 | 1 | Failed | – |", page)

    def test_a_repeated_row_replaces_the_first(self):
        page = generate(row("w", [7771], [1]), row("w", [1234567], [1]))
        self.assertIn("| 1,230,000 |", page)
        self.assertNotIn("7,770", page)

    def test_costs_of_many_routes_have_their_own_table(self):
        rounds = {"mqbridge": [{"core_percent": 1.26, "resident_mib": 99.7, "failed_routes": 4}], "a": [], "b": [{"capped_mib": 4096}]}
        costs = json.dumps({"table": "many_routes", "work": "idle", "machine": "2 cores", "rounds": rounds})
        page = generate(row("w", [2], [1]), costs)
        self.assertIn("| idle | 1.3 % of a core; 100 MiB; **4 did not deliver** | Failed | Stopped at 4,096 MiB |", page)

    def test_bad_results_are_refused(self):
        self.assertIn("line 2 is not a row", generate(row("w", [1], [1]), "{", status=1))
        self.assertIn("one machine", generate(row("a", [1], [1]), row("b", [1], [1], machine="other"), status=1))
        self.assertIn("no target for w", generate(line("cost", "w", {"mqbridge": cost(1)}), status=1))


if __name__ == "__main__":
    unittest.main()
