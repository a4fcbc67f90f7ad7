"""The seeded messages of all benchmarks: orders as nested JSON that compresses about threefold, each with a key and five headers.

usage: real_messages.py lines SIZE FILE COUNT   JSON lines of SIZE bytes, including the line feed
       real_messages.py pool SIZE FILE          the parts from which bench_probe builds its messages

A payload is a benchmark's own fields, followed by a body that ends in free text, which is cut to give the exact size. Bodies repeat after
more bytes than a compressor looks back. They are ASCII without escapes, apostrophes or fractions, and their keys are sorted, so that they
pass through SQL and BSON unchanged.
"""

import functools
import itertools
import json
import pathlib
import random
import sys
from typing import NamedTuple

SEED = 113
POOL_BYTES, FEWEST_IN_POOL = 4_000_000, 8
FIELD_BYTES = 48  # are left for a benchmark's own fields
SMALLEST = 180
ITEM_SHARE = 0.7  # of a large body
SYLLABLES = [start + vowel + end for start in "bdfgklmnprstv" for vowel in "aeiou" for end in ("", "", "n", "r", "s")]
COUNTRIES = ("US", "US", "US", "DE", "DE", "GB", "FR", "JP", "BR", "IN", "NL", "SE")
EVENTS = ("order.created", "order.created", "order.paid", "order.shipped", "order.cancelled")
STATES = ("reserved", "picked", "packed", "backordered")


class Parts(NamedTuple):
    key: str
    headers: dict[str, str]
    body: str  # the members after a benchmark's own, with too much text and without the closing quote and brace


class Pool:
    """Makes the messages of one size in order, as far as they are asked for."""

    def __init__(self, size: int) -> None:
        if size < SMALLEST:
            raise ValueError(f"a message needs at least {SMALLEST} bytes")
        self.size = size
        self.length = max(POOL_BYTES // size, FEWEST_IN_POOL)
        self.made: list[Parts] = []
        self.chance = random.Random(SEED)
        self.words = ["".join(self.chance.choices(SYLLABLES, k=1 + min(rank // 60, 2))) for rank in range(8000)]
        self.frequencies = list(itertools.accumulate(1 / (rank + 5) for rank in range(len(self.words))))  # Zipf's law

    def __getitem__(self, number: int) -> Parts:
        while len(self.made) <= number % self.length:
            self.made.append(self.next_parts())
        return self.made[number % self.length]

    def text(self, words: int) -> str:
        return " ".join(self.chance.choices(self.words, cum_weights=self.frequencies, k=words))

    def item(self, is_detailed: bool) -> str:
        chance = self.chance
        cents, count, sku = chance.randrange(99, 20_000), chance.randint(1, 5), chance.randrange(100_000)
        if not is_detailed:
            return f'{{"cents":{cents},"qty":{count},"sku":"P{sku:05}"}}'
        stock = f'{{"lot":"{chance.getrandbits(32):08x}","state":"{chance.choice(STATES)}"}}'
        return f'{{"cents":{cents},"qty":{count},"sku":"P{sku:05}","stock":{stock},"title":"{self.text(chance.randint(3, 9))}"}}'

    def next_parts(self) -> Parts:
        chance = self.chance
        name = " ".join(chance.choices(self.words[60:400], k=2)).title()
        items = [self.item(is_detailed=False)]
        room = int((self.size - 2 * SMALLEST) * ITEM_SHARE)
        while room > 0:
            items.append(self.item(is_detailed=True))
            room -= len(items[-1]) + 1
        body = f'"customer":{{"country":"{chance.choice(COUNTRIES)}","name":"{name}"}},"items":[{",".join(items)}],"note":"'
        while len(body) < self.size:
            body += self.text((self.size - len(body)) // 5 + 1) + ". "
        headers = {
            "event-type": chance.choice(EVENTS),
            "producer": f"checkout-{chance.randrange(8)}",
            "request-id": f"{chance.getrandbits(64):016x}",
            "schema-version": "3",
            "tenant": self.words[200 + chance.randrange(40)],
        }
        return Parts(f"customer-{chance.randrange(100_000):05}", headers, body[: self.size])


@functools.cache
def pool(size: int) -> Pool:
    return Pool(size)


def payload(number: int, size: int, **fields: object) -> str:
    """Exactly `size` bytes. It starts with `fields`, or else with the number as `id`."""
    start = json.dumps(fields or {"id": number}, separators=(",", ":"))[:-1] + ","
    if len(start) > FIELD_BYTES:
        raise ValueError(f"the fields {start} take more than {FIELD_BYTES} bytes")
    return start + pool(size)[number].body[: size - len(start) - 2] + '"}'


def line(number: int, size: int) -> str:
    """`size` includes the line feed. Half of the amounts are above 500."""
    return payload(number, size - 1, id=number, amount=(number * 37 + 50_000) % 100_000 / 100) + "\n"


def write_pool(size: int, file: pathlib.Path) -> None:
    """A line has the key, the name and value of each header, and the body, separated by tabs."""
    messages = pool(size)
    with file.open("w") as lines:
        for number in range(messages.length):
            key, headers, body = messages[number]
            print(key, *itertools.chain.from_iterable(headers.items()), body, sep="\t", file=lines)


def main() -> None:
    match sys.argv[1:]:
        case ["lines", size, file, count]:
            with open(file, "w") as lines:
                lines.writelines(line(number, int(size)) for number in range(int(count)))
        case ["pool", size, file]:
            write_pool(int(size), pathlib.Path(file))
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    main()
