#!/usr/bin/env python3
"""Refuses a rule of a plugin's surface whose expression is too long to read.

usage: lint_surfaces.py SURFACE…

A term counts as its name, and is checked by itself. long-rules.txt lists the expressions that were too long before there was a limit."""

import hashlib
import json
import sys
from collections.abc import Iterator
from pathlib import Path

MAX_LENGTH = 120
EXEMPT = Path(__file__).with_name("long-rules.txt")


def expressions(surface: Path) -> Iterator[str]:
    for component in json.loads(surface.read_text()).values():
        yield from component.get("terms", {}).values()
        for rule in component.get("rules", []):
            yield from (rule[key] for key in ("when", "expression", "position") if key in rule)


def entry(surface: str, expression: str) -> str:
    return f"{surface} {hashlib.sha256(expression.encode()).hexdigest()[:12]}"


def problems(surfaces: list[str], exempt: set[str]) -> Iterator[str]:
    found = {entry(name, text): (name, text) for name in surfaces for text in expressions(Path(name)) if len(text) > MAX_LENGTH}
    for key, (name, text) in found.items():
        if key not in exempt:
            yield f"{name}: an expression has {len(text)} characters; use terms or C++ to keep it within {MAX_LENGTH}: {text[:60]}…"
    for key in sorted(exempt - found.keys()):
        yield f'{EXEMPT.name}: the expression "{key}" is gone; remove that line'


def main(surfaces: list[str]) -> int:
    exempt = {line for line in EXEMPT.read_text().splitlines() if not line.startswith("#")}
    lines = [f"lint: {problem}\n" for problem in problems(surfaces, exempt)]
    sys.stdout.writelines(lines)
    return int(bool(lines))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
