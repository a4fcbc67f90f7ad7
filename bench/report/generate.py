"""Replaces the tables of docs/details/performance.md and bench/README.md for which a file has results. It prints the tables that they lack.

A table and its caption stand between the lines `<!-- Results: NAME -->` and `<!-- End of results -->`.
"""

import argparse
import collections
import pathlib
import re
import sys

from rows import Row, read_rows
from tables import exactly_once_table, many_routes_table, rates_table
from targets import has_target, target_table

PAGES = ("docs/details/performance.md", "bench/README.md")
SECTION = re.compile(r"^<!-- Results: (\w+) -->\n.*?^<!-- End of results -->$", re.M | re.S)
FORMATS = {"cost": target_table, "exactly_once": exactly_once_table, "many_routes": many_routes_table}


def section(name: str, rows: list[Row]) -> str:
    versions = ", ".join(sorted({row.versions["current"] for row in rows if row.versions}))
    caption = f"Measured {f'with version {versions} ' if versions else ''}on {rows[0].machine}."
    return "\n\n".join([f"<!-- Results: {name} -->", FORMATS.get(name, rates_table)(rows), caption, "<!-- End of results -->"])


def write_report(rows: list[Row], root: pathlib.Path) -> None:
    groups: dict[str, list[Row]] = collections.defaultdict(list)
    for row in rows:
        groups["cost" if has_target(row) else row.table].append(row)
    pages = {root / page: (root / page).read_text() for page in PAGES}
    names = [name for text in pages.values() for name in SECTION.findall(text)]
    sections = {name: section(name, group) for name, group in groups.items()}
    for path, text in pages.items():
        path.write_text(SECTION.sub(lambda found: sections.get(found[1], found[0]), text))
    for name, text in sections.items():
        print(f"replaced: {name}" if name in names else text)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("results", type=pathlib.Path, help="the file that MQB_BENCH_RESULTS named during the run")
    parser.add_argument("--root", type=pathlib.Path, default=pathlib.Path(__file__).resolve().parents[2], help="of the repository")
    options = parser.parse_args()
    try:
        write_report(read_rows(options.results), options.root)
    except (OSError, ValueError) as error:
        sys.exit(f"{options.results}: {error}")


if __name__ == "__main__":
    main()
