"""Parses the code blocks of a page and the markers before them, which CONTRIBUTING.md describes."""

import os
import re
import shlex
import textwrap
from dataclasses import dataclass, field
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
CONTENTS = "docs/README.md"
BLOCK_OR_COMMENT = re.compile(
    r"^ *(?P<fence>`{3,})(?P<language>\w*)\n(?P<body>.*?)^ *(?P=fence)$|^ *<!-- (?P<comment>[a-z][^\n]*) -->$", re.M | re.S
)
BLOCK_MARKERS = ("file", "diagnostics", "foreign", "from", "background", "stop", "eventually", "not run", "step", "output")
PAGE_MARKERS = ("servers", "run by", "options", "common", "end", "what follows is printed by")


class PageError(Exception):
    def __init__(self, page: Path, line: int, text: str) -> None:
        super().__init__(f"{os.path.relpath(page)}:{line}: {text.rstrip()}")


@dataclass
class Block:
    line: int  # of the opening fence
    language: str
    body: str
    markers: dict[str, str]
    variables: dict[str, str]
    output: str | None = None  # the text block that follows directly

    @property
    def file_name(self) -> str | None:
        title = re.match(r"# ([\w./-]+\.yaml)\n", self.body)
        return self.markers.get("file") or (title[1] if title else None)


@dataclass
class Page:
    path: Path
    blocks: list[Block] = field(default_factory=list)
    markers: dict[str, str] = field(default_factory=dict)


def parse_page(path: Path) -> Page:
    text = path.read_text()
    page = Page(path)
    markers: dict[str, str] = {}
    variables: dict[str, str] = {}
    previous_end = 0
    block_end = 0
    for match in BLOCK_OR_COMMENT.finditer(text):
        line = text.count("\n", 0, match.start()) + 1
        if markers and text[previous_end : match.start()].strip():
            break
        previous_end = match.end()
        if match["fence"]:
            block = Block(line, match["language"], textwrap.dedent(match["body"]), markers, variables)
            if block.language == "text" and page.blocks and not text[block_end : match.start()].strip():
                page.blocks[-1].output = block.body
            else:
                page.blocks.append(block)
            markers = {}
            block_end = match.end()
            continue
        name, _, value = re.sub("^from ", "from: ", match["comment"]).partition(": ")
        if name == "env":
            variables = variables | dict(word.partition("=")[::2] for word in shlex.split(value))
        elif name in BLOCK_MARKERS:
            markers[name] = value
        elif name in PAGE_MARKERS:
            page.markers[name] = value
        else:
            raise PageError(path, line, f"unknown marker `{name}`; CONTRIBUTING.md lists the markers")
    if markers:
        raise PageError(path, text.count("\n", 0, previous_end) + 1, "this marker must stand directly before a code block")
    return page


def save_file(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def manual_pages() -> list[Path]:
    pages = [ROOT / "README.md", *ROOT.glob("docs/**/*.md"), *ROOT.glob("plugins/**/*.md")]
    return sorted(page for page in pages if not {"decisions", "tests"} & set(page.relative_to(ROOT).parts))


def listed_pages(text: str, page: str) -> list[tuple[Path, str]]:
    """Returns the links that start the table rows in a text of this page, as paths in the repository with their link texts."""
    links = re.findall(r"^\| \[`?(.+?)`?\]\(([^)#]+)", text, re.M)
    return [(Path(os.path.normpath(Path(page).parent / path)), title) for title, path in links]


def parts_of(contents: str) -> dict[str, str]:
    """Returns the sections of the index by their titles."""
    return {part.partition("\n")[0]: part for part in contents.split("\n## ")[1:]}


def pages_of_part(title: str) -> list[Path]:
    return [ROOT / path for path, _ in listed_pages(parts_of((ROOT / CONTENTS).read_text())[title], CONTENTS)]
