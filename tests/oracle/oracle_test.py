"""Route files mean what they meant to 0.5.0 with `edition: 2`, apart from the differences in reviewed.txt."""

import concurrent.futures
import functools
import gzip
import json
import os
import re
import unittest
from pathlib import Path

from differences import differences
from outcome import outcome_of, schema_defaults, without_edition

HERE = Path(__file__).parent
RECORDINGS = json.loads(gzip.decompress((HERE / "811e4341.json.gz").read_bytes()))
REVIEWED = [re.compile(line) for line in (HERE / "reviewed.txt").read_text().splitlines() if line and not line.startswith("#")]


def unreviewed_differences(name, case):
    program = os.environ["MQB_BINARY"]
    defaults_of = functools.partial(schema_defaults, program)
    found = differences(RECORDINGS["outcomes"][name], outcome_of(program, case), RECORDINGS["renamings"], defaults_of)
    return [line for line in found if not any(pattern.match(line) for pattern in REVIEWED)]


class Recorded(unittest.TestCase):
    def assert_same_meaning(self, kinds, prepare=lambda case: case):
        cases = {name: prepare(case) for name, case in RECORDINGS["cases"].items() if name.split()[0] in kinds}
        self.assertTrue(cases)
        with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
            results = zip(cases, pool.map(unreviewed_differences, cases, cases.values()), strict=True)
            first_cases = {}
            for name, lines in results:
                for line in lines:
                    first_cases.setdefault(line, name)
        self.assertFalse(first_cases, "".join(f"\n{line}\n    in {name}" for line, name in sorted(first_cases.items())))


class Manual(Recorded):
    def test_routes_with_the_key_mean_the_same(self):
        self.assert_same_meaning({"manual", "example"})

    def test_routes_without_the_key_mean_the_same(self):
        self.assert_same_meaning({"manual", "example"}, without_edition)


class Components(Recorded):
    def test_each_rule_gives_the_same_result(self):
        self.assert_same_meaning({"varied"}, without_edition)

    def test_upgraded_files_mean_the_same_or_are_told_what_to_write(self):
        self.assert_same_meaning({"upgraded"})


if __name__ == "__main__":
    unittest.main(verbosity=2)
