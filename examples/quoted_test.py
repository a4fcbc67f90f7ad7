"""What docs/extend/embedding.md and docs/extend/handlers.md quote stands in the file that they name, line by line."""
import pathlib
import re
import sys

tree = pathlib.Path(sys.argv[1])
page = (tree / "docs/extend/embedding.md").read_text() + (tree / "docs/extend/handlers.md").read_text()
quotes = re.findall(r"<!-- from (\S+) -->\n```\w+\n(.*?)```\n", page, re.S)
assert len(quotes) >= 2 and len(quotes) == page.count("<!-- from "), quotes


def plain(text):
    """Without the indentation that all of it has."""
    return "\n".join(line.strip() for line in text.strip().splitlines())


for name, text in quotes:
    assert plain(text) in plain((tree / name).read_text()), f"the manual quotes what is not in {name}:\n{text}"
