"""observations: reads the tables of tests/golden, and pairs each row of behaviour.md with the Row that runs it, so that none is missed."""
import itertools
import re

from rows import Line, Section
from scratch import GOLDEN

# Observations that are a sentence below a table: how it begins, which is its case.
SENTENCES = ("Source format json", "Error with the default on_error on an input")


def table(text):
    """The heads and the rows, as lists of cells. A bar in code, or behind a backslash, ends no cell."""
    heads, _, *body = ([cell.strip().replace("\\|", "|") for cell in re.findall(r"(?:``.*?``|`.*?`|\\\||[^|])+", line)]
                       for line in text.strip().splitlines())
    return heads, body


def cases_of(heads, cells):
    """The pairs of a case and what the peer does with it that one row of a table holds."""
    assert len(cells) == len(heads), cells
    if heads[:2] == heads[2:]:
        return [cells[:2], cells[2:]]
    if heads[0] == "Line read":
        return [(cells[0], "<br>".join(f"*{head}* {cell}" for head, cell in zip(heads[1:], cells[1:])))]
    return [(" with ".join(cells[:-1]), cells[-1])]


def section(text, rows):
    heading, *blocks = text.strip().split("\n\n")
    title, _, remark = heading.partition(" (")
    notes, cases = [f"`{remark[:-1]}`"] if remark else [], []
    for block in blocks:
        if block.startswith("|"):
            heads, body = table(block)
            cases += [case for cells in body for case in cases_of(heads, cells)]
        elif block.startswith(SENTENCES):
            case = next(filter(block.startswith, SENTENCES))
            cases.append((case, block.removeprefix(case).lstrip(": ")))
        else:
            notes.append(block.rstrip(":.") + ".")
    for case, row in itertools.zip_longest(cases, rows):
        assert case and row and case[0].replace("`", "").strip().startswith(row.begins), f"{title}: {case} is not run by {row}"
        assert bool(row.observe) != bool(row.needs), f"{title}: {case} is either run or needs an endpoint"
        assert "**BUG**" not in case[1] or row.differs or row.needs, f"{title}: {case} is not to be copied"
    return Section(title, notes, ("Case", "mq-bridge"), [Line(*case, row) for case, row in zip(cases, rows)])


def sections(rows_of_each):
    texts = (GOLDEN / "behaviour.md").read_text().split("\n## ")[1:]
    return [section(text, rows) for text, rows in zip(texts, rows_of_each, strict=True)]
