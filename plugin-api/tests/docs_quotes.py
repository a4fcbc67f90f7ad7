#!/usr/bin/env python3
"""Checks that the pages for plugin authors quote truly.

A fenced block of code comes from a file that is built, named by a comment in front of it, "<!-- from tests/c-plugin/tiny.c -->";
a line "…" leaves lines out. Routes need no source, because site/examples.py checks them.

usage: docs_quotes.py SOURCE_DIR"""
import pathlib
import re
import sys
import textwrap

PAGES = [
    "README.md",
    "docs/extend/plugin-abi.md",
    "docs/extend/writing-a-plugin.md",
    "docs/extend/architecture.md",
    "docs/extend/handlers.md",
    "plugins/memory/README.md",
    "docs/extend/writing-a-format.md",
    "docs/extend/batch-interfaces.md",
]
CODE = {"c", "cpp", "cmake", "json"}

root = pathlib.Path(sys.argv[1])
faults = []
counts = {"snippets": 0}


def in_order(parts, text):
    at = 0
    for part in parts:
        found = text.find(part, at)
        if found < 0:
            return part
        at = found + len(part)
    return None


def check_snippets(page, text):
    for match in re.finditer(r"(?:^<!-- from (\S+) -->\n)?^```(\w+)\n(.*?)^```$", text, re.M | re.S):
        source, language, code = match.groups()
        if not source:
            if language in CODE:
                faults.append(f"{page}: a block of {language} that says not where it comes from: {code.splitlines()[0]}")
            continue
        counts["snippets"] += 1
        file = root / source
        if not file.exists():
            faults.append(f"{page}: there is no {source}")
            continue
        there = "\n".join(line.strip() for line in file.read_text().splitlines())
        parts = [p.strip("\n") for p in re.split(r"^\s*…\s*$", textwrap.dedent(code), flags=re.M)]
        parts = ["\n".join(line.strip() for line in p.splitlines()) for p in parts if p.strip()]
        missing = in_order(parts, there)
        if missing:
            faults.append(f"{page}: {source} does not have:\n{missing}")


for page in PAGES + sorted(str(p.relative_to(root)) for p in (root / "docs" / "decisions").glob("*.md")):
    if not (root / page).exists():
        faults.append(f"{page} is missing")
        continue
    text = (root / page).read_text()
    check_snippets(page, text)

print(", ".join(f"{n} {what}" for what, n in counts.items()))
print("\n".join(faults))
sys.exit(1 if faults else 0)
