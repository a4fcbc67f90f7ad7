"""page: the text of docs/compatibility.md, of rows and their results."""
import collections

SAME, DIFFERS, NEEDS, FAILS = "as the peer", "differs on purpose", "needs an endpoint that is not there yet", "**fails**"

INTRODUCTION = """\
# Compatibility with mq-bridge

<!-- written by: tests/compatibility/compatibility_test.py --write -->

mqbridge takes the route files of mq-bridge, here *the peer*. Such a file should load and do what its author meant; where the peer loses
messages or hides an error, mqbridge does the safe thing and says so.

What the peer does was observed by running its version 1.3.0 ([tests/golden](../tests/golden)). **BUG** marks what looked wrong to us and
is not copied, *trap* what is surprising. The last column is written by [a test](../tests/compatibility) that runs mqbridge for each row:

- *as the peer*: the same values. An error has the same cause, but words of our own; a mistake in a route file is told before anything
  runs, with exit code 2; a message that fails is a [dead letter](dead-letters.md).
- *differs on purpose*: the test asserts what the row says that we do.
- *needs an endpoint that is not there yet*: not run. Of a route file it is asserted that `check` misses these endpoints and nothing else.\
"""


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
    return table(["Section", "rows", *kinds], [[title, count.total(), *(count[kind] for kind in kinds)] for title, count in counts.items()])


def render(sections, failed):
    blocks = [INTRODUCTION, "## Totals", totals(sections, failed)]
    for section in sections:
        body = [[line.case, line.peer, result_of(line.row, failed)] for line in section.lines]
        blocks += [f"## {section.title}", *section.notes, table([*section.heads, "mqbridge"], body)]
    return "\n\n".join(blocks) + "\n"
