#!/usr/bin/env python3
"""Refuses a call of iconv_open, or a byte order mark in a literal, outside the header of the base library that has that job.

usage: lint_decoding.py SOURCE…

Tests are exempt, because they need both to check the product independently."""

import re
import sys
from collections.abc import Iterator
from pathlib import Path

TESTS = re.compile(r"(^|/)tests/|_test\.|^sdk/conformance/")
# By the one header that may contain the pattern.
RULES = {
    "mqb/base/encoding_converter.hpp": (re.compile(r"\biconv_open\b"), "opens iconv itself"),
    "mqb/base/byte_order_mark.hpp": (
        re.compile(r"(?<!\\)(\\xef\\xbb\\xbf|\\xff\\xfe|\\xfe\\xff|\\357\\273\\277|\\u(0000)?feff)|\ufeff", re.IGNORECASE),
        "spells a byte order mark",
    ),
}


def problems(source: str) -> Iterator[str]:
    lines = Path(source).read_text(encoding="utf-8", errors="replace").split("\n")
    for header, (pattern, problem) in RULES.items():
        if source == f"sdk/include/{header}":
            continue
        for number, line in enumerate(lines, 1):
            if pattern.search(line):
                yield f"{source}:{number}: {problem}; use <{header}>"


def main(sources: list[str]) -> int:
    lines = [f"lint: {problem}\n" for source in sources if not TESTS.search(source) for problem in problems(source)]
    sys.stdout.writelines(lines)
    return int(bool(lines))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
