#!/usr/bin/python3
"""Runs every row of docs/migrate/from-mq-bridge.md on the real program, and compares the page with the results.

The program is that of build/test, unless MQB_BINARY and MQB_TEST_PLUGINS say otherwise.
"""
import argparse
import difflib
import os
import pathlib
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
PAGE = ROOT / "docs/migrate/from-mq-bridge.md"

# The helpers of the end-to-end tests read these when they are imported.
BUILD = os.environ.setdefault("MQB_TEST_BUILD", str(ROOT / "build/test"))
os.environ["MQB_BINARY"] = os.path.abspath(os.environ.get("MQB_BINARY", f"{BUILD}/bin/mqbridge"))
os.environ["MQB_TEST_PLUGINS"] = os.path.abspath(os.environ.get("MQB_TEST_PLUGINS", f"{BUILD}/plugins"))
os.environ["MQB_TEST_GOLDEN"] = str(ROOT / "tests/golden")
sys.path.append(str(ROOT / "tests/end-to-end"))
sys.path.append(str(ROOT / "tests/support"))
sys.dont_write_bytecode = True

import observations
import page
from scratch import Scratch
from sections import bad_files, command_line, csv_files, expressions, file_formats, filters, middlewares
from sections import route_files, structural, transforms, transports, variables

BEHAVIOUR = [file_formats, csv_files, variables, expressions, filters, transforms, middlewares, structural, transports, command_line]


def failure_of(row):
    """Runs a row in a folder of its own; what is wrong, or None."""
    with Scratch() as scratch:
        try:
            seen = row.observe(scratch)
        except Exception as error:
            seen = error
        if seen != row.expected:
            return f"  expected {row.expected!r}\n  seen     {seen!r}\n{scratch.transcript}"
    return None


def page_is(text):
    before = PAGE.read_text() if PAGE.exists() else ""
    if before != text:
        sys.stdout.writelines(difflib.unified_diff(before.splitlines(True), text.splitlines(True), str(PAGE), "results", n=0))
        print("the page is not what the results say; tests/compatibility/compatibility_test.py --write rewrites it")
    return before == text


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    choice = parser.add_mutually_exclusive_group()
    choice.add_argument("--write", action="store_true", help="rewrite the page")
    choice.add_argument("--only", metavar="TEXT", default="", help="run the rows that have this in section or case; leave the page alone")
    options = parser.parse_args()

    sections = [route_files.SECTION, bad_files.SECTION, *observations.sections([module.ROWS for module in BEHAVIOUR])]
    named = [(f"{section.title}: {line.case}", line.row) for section in sections for line in section.lines]
    chosen = [(name, row) for name, row in named if row.observe and options.only in name]
    failed = set()
    for name, row in chosen:
        if failure := failure_of(row):
            print(f"FAILS {name}\n{failure}", flush=True)
            failed.add(row)
    print(f"{len(named)} rows, {len(chosen)} run, {len(failed)} failed")

    text = page.render(sections, failed)
    if options.write:
        PAGE.write_text(text)
    is_current = options.only or page_is(text)
    return 0 if chosen and not failed and is_current else 1


if __name__ == "__main__":
    sys.exit(main())
