"""page: the text of docs/migrate/from-mq-bridge.md, of rows and their results."""
import collections
import pathlib

SAME, DIFFERS, NEEDS, FAILS = "same", "differs", "endpoint not available", "**fails**"

INTRODUCTION = pathlib.Path(__file__).with_name("introduction.md").read_text().rstrip()

# The records in tests/golden are not edited. The page shows these of their phrases in the manual's terms.
TERMS = {"sealed file": "encrypted file", "not told from": "indistinguishable from", "a text is no endpoint": "a string is not an endpoint",
         "caller told success": "the caller sees success"}


def kind_of(row, failed):
    return FAILS if row in failed else NEEDS if row.needs else DIFFERS if row.differs else SAME


def result_of(row, failed):
    kind = kind_of(row, failed)
    return f"{kind}: {row.needs or row.differs}" if kind in (NEEDS, DIFFERS) else kind


def table(heads, body):
    head, *lines = ("| " + " | ".join(str(cell).replace("|", "\\|") for cell in cells) + " |" for cells in [heads, *body])
    return "\n".join([head, "|" + "---|" * len(heads), *lines])


def totals(sections, failed):
    kinds = [SAME, DIFFERS, NEEDS] + ([FAILS] if failed else [])
    counts = {section.title: collections.Counter(kind_of(line.row, failed) for line in section.lines) for section in sections}
    counts["**All**"] = sum(counts.values(), collections.Counter())
    return table(["Section", "cases", *kinds], [[title, count.total(), *(count[kind] for kind in kinds)] for title, count in counts.items()])


def render(sections, failed):
    blocks = [INTRODUCTION, "## Totals", totals(sections, failed)]
    for section in sections:
        body = [[line.case, line.peer, result_of(line.row, failed)] for line in section.lines]
        blocks += [f"## {section.title}", *section.notes, table([*section.heads, "mqbridge"], body)]
    text = "\n\n".join(blocks) + "\n"
    for recorded, shown in TERMS.items():
        text = text.replace(recorded, shown)
    return text
