"""rows: what a row of the page is made of, and what stands in an expectation for a text that is not always the same."""
import collections
import dataclasses
import re
import typing


@dataclasses.dataclass(eq=False)
class Row:
    begins: str  # how its case in behaviour.md begins, without backticks
    observe: typing.Callable | None = None  # runs the program in a Scratch, and gives what was seen
    expected: object = None
    differs: str = ""  # what we do on purpose where the peer does something else; `expected` is then ours
    needs: str = ""  # the endpoints that are not there yet


Line = collections.namedtuple("Line", "case peer row")
Section = collections.namedtuple("Section", "title notes heads lines")


class Like:
    """Equal to a text in which the pattern is found."""

    def __init__(self, pattern):
        self.pattern = pattern

    def __eq__(self, text):
        return isinstance(text, str) and bool(re.search(self.pattern, text))

    def __repr__(self):
        return f"Like({self.pattern!r})"


def saying(words):
    return Like(re.escape(words))


def error(words):
    """What Scratch.through gives for a message that fails with these words."""
    return "error", saying(words)


def envelope(payload, metadata, message_id=None):
    return {"message_id": message_id or FRESH, "payload": payload, "metadata": metadata}


def small_id(number):
    return f"00000000-0000-0000-0000-{number:012x}"


FIRST_ID = "01890a5d-ac96-774b-bcce-b302099a8057"  # of env.jsonl
FRESH = Like(f"^(?!{FIRST_ID})" + "[0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$")
MARKED_RAW = {"mq_bridge.original_format": "raw"}
