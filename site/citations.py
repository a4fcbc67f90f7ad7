"""Checks the pages and headings that messages, schemas and comments cite."""

import re
from pathlib import Path

from site_pages import LISTED_SOURCES, link_error

CITATION = re.compile(r"(?<![\w/])((?:docs|plugins)/[\w/-]+\.md)(#[\w-]+)?")
SOURCE_DIRECTORIES = ("bindings", "cmake", "core", "examples", "host", "packaging", "plugin-api", "plugins", "sdk")


def broken_citations(root: Path) -> list[str]:
    errors = []
    for file in sorted(file for directory in SOURCE_DIRECTORIES for file in (root / directory).rglob("*")):
        name = file.relative_to(root)
        if file.suffix not in LISTED_SOURCES or not file.is_file() or {"build", "node_modules", "target"} & set(name.parts):
            continue
        text = file.read_text(errors="replace")
        for citation in CITATION.finditer(text):
            if error := link_error(root, citation[1], citation[2]):
                line = text.count("\n", 0, citation.start()) + 1
                errors.append(f"{name}:{line}: {citation[1]} {error}")
    return errors
