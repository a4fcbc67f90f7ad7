"""Builds the manual as a site with MkDocs, and checks its links. docs/README.md defines the navigation.

usage: build_site.py MQBRIDGE DIRECTORY      replaces the content of DIRECTORY
"""

import json
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from check_links import broken_links
from citations import broken_citations
from component_reference import component_pages, metadata_page
from contents import contents_errors
from page_blocks import CONTENTS, ROOT, listed_pages, manual_pages, parts_of
from site_pages import Manual, convert

ENDPOINTS = "docs/components/endpoints.md"


def navigation(pages: dict[str, str]) -> list[object]:
    parts = {title: dict(listed_pages(text, CONTENTS)) for title, text in parts_of(pages[CONTENTS]).items()}
    parts["Components"] |= listed_pages(pages[ENDPOINTS], ENDPOINTS)
    sections = {part: [{title: str(path)} for path, title in listed.items()] for part, listed in parts.items()}
    sections["Components"] += [{"All components": "reference/index.md"}, {"Metadata keys": "reference/metadata.md"}]
    return [{"Home": "README.md"}, {"Contents": CONTENTS}, *({title: entries} for title, entries in sections.items())]


def linked_manual() -> Manual:
    """Collects the written pages, with the errors of the index and of all links to them."""
    manual = Manual(ROOT, {})
    manual.add("README.md")
    for page in manual_pages():
        if str(page.relative_to(ROOT)) not in manual.pages:
            manual.errors.append(f"{page.relative_to(ROOT)}:1: no link leads to this page; list it in {CONTENTS}")
    for pattern in ("*.md", "docs/**/*.md", "plugins/**/README.md"):
        for page in sorted(ROOT.glob(pattern)):
            manual.add(str(page.relative_to(ROOT)))
    manual.errors += contents_errors(ROOT) + broken_citations(ROOT)
    return manual


def run_mkdocs(manual: Manual, site: Path) -> None:
    files = {path: convert(text).encode() for path, text in manual.pages.items()}
    files |= {path: (ROOT / path).read_bytes() for path in [*manual.images, "site/site.css"]}
    with tempfile.TemporaryDirectory() as scratch:
        for path, content in files.items():
            file = Path(scratch, "pages", path)
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(content)
        config = Path(shutil.copy(ROOT / "site/mkdocs.yml", scratch))
        config.write_text(f"{config.read_text()}docs_dir: pages\nnav: {json.dumps(navigation(manual.pages))}\n")
        if subprocess.run(["mkdocs", "build", "--quiet", "--config-file", config, "--site-dir", site], check=False).returncode:
            sys.exit("MkDocs could not build the site")


def exclude_sources_from_search(site: Path) -> None:
    file = site / "search/search_index.json"
    index = json.loads(file.read_text())
    index["docs"] = [entry for entry in index["docs"] if not entry["location"].startswith(("source/", "tests/"))]
    file.write_text(json.dumps(index))


def main(program: str, site: Path) -> None:
    if any(site.glob("*")) and not (site / "assets/javascripts").exists():
        sys.exit(f"{site} has other content, which MkDocs would delete; name a new directory")
    manual = linked_manual()
    if manual.errors:
        sys.exit("\n".join(manual.errors))
    manual.pages |= component_pages(ROOT, program)
    manual.pages["reference/metadata.md"] = metadata_page(manual.pages)
    run_mkdocs(manual, site)
    exclude_sources_from_search(site)
    if errors := broken_links(site):
        sys.exit("\n".join(errors))
    print(f"{len(manual.pages)} pages, no broken links. To read them: python3 -m http.server --bind 127.0.0.1 --directory {site}")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(sys.argv[1], Path(sys.argv[2]).resolve())
