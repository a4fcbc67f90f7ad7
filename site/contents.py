"""Checks that the index, the directories and the file names of the manual agree with each other and with the pages' titles."""

import re
from pathlib import Path

from page_blocks import CONTENTS, listed_pages, parts_of


def title_of(page: Path) -> str:
    return page.read_text().partition("\n")[0].removeprefix("# ").replace("`", "")


def name_for(title: str) -> str:
    return "-".join(re.findall(r"[a-z0-9]+", title.lower()))


def placement_error(path: Path, title: str, part: str) -> str | None:
    """A README.md stands for its directory, which then has the name of the title."""
    directory = Path("docs", name_for(part))
    if not path.is_relative_to(directory):
        return f"{CONTENTS} lists this page under {part}, so it belongs in {directory}"
    named = path.parent if path.name == "README.md" else path
    if named.stem != name_for(title):
        return f'the title is "{title}", so {named.name} must be named {name_for(title)}{named.suffix}'
    return None


def contents_errors(root: Path) -> list[str]:
    """Pages outside docs/ stay beside their code, so only the rules for the index apply to them."""
    errors = []
    listed: set[Path] = set()
    for part, text in parts_of((root / CONTENTS).read_text()).items():
        for path, link_text in listed_pages(text, CONTENTS):
            if path in listed:
                errors.append(f"{path}:1: {CONTENTS} lists this page more than once")
                continue
            listed.add(path)
            if not (root / path).is_file():
                errors.append(f"{CONTENTS}:1: {path} is not a page")
                continue
            title = title_of(root / path)
            if link_text != title:
                errors.append(f'{path}:1: the title is "{title}", but {CONTENTS} has "{link_text}"')
            if path.is_relative_to("docs") and (error := placement_error(path, title, part)):
                errors.append(f"{path}:1: {error}")
    pages = {page.relative_to(root) for page in root.glob("docs/**/*.md")} - {Path(CONTENTS)}
    unlisted = sorted(page for page in pages - listed if not page.is_relative_to("docs/decisions"))
    return errors + [f"{page}:1: {CONTENTS} does not list this page" for page in unlisted]
