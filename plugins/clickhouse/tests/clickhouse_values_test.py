"""Random values around the limits of each type: one that fits reads back equal, and any other is a dead letter that names its column.

A generator returns JSON text and the value that must be read back, or MISFIT. MQB_SEED changes the values."""

import collections
import datetime
import decimal
import ipaddress
import json
import os
import random
import re
import struct
import uuid
import zoneinfo

import bridge
import clickhouse_server

RANDOM = random.Random(int(os.environ.get("MQB_SEED", "1")))
MISFIT = object()
EPOCH = datetime.datetime(1970, 1, 1, tzinfo=datetime.UTC)
WIDE_SECONDS = (-2208988800, 10413791999)
decimal.getcontext().prec = 200


def around(low, high):
    return RANDOM.choice([low - 1, low, high, high + 1, 0, -1, *(RANDOM.randint(low, high) for _ in range(6))])


def spelled(number):
    return RANDOM.choice([f"{number:f}", f'"{number:f}"', f"{number:e}"])


def fixed_point(name, low, high, scale):
    def generate():
        units = decimal.Decimal(around(low, high)) + RANDOM.choice([0] * 7 + [decimal.Decimal("0.5")])
        number = units.scaleb(-scale)
        return spelled(number), number if low <= units <= high and units % 1 == 0 else MISFIT

    return name, generate


def double():
    number = struct.unpack("d", struct.pack("Q", RANDOM.randrange(0x7FF << 52)))[0]
    return repr(number), decimal.Decimal(repr(number))


def single():
    number = decimal.Decimal(RANDOM.randint(-999999, 999999)).scaleb(RANDOM.randint(-30, 30))
    return spelled(number), number


def string():
    text = "".join(RANDOM.choices("a\"'\\/\n\t\0é😀{}[],N", k=RANDOM.randrange(6)))
    return json.dumps(text), text


def printed(kind, bits):
    def generate():
        text = str(kind(RANDOM.getrandbits(bits)))
        return json.dumps(text), text

    return generate


def either(name, generate, *misfits):
    return name, lambda: (RANDOM.choice(misfits), MISFIT) if RANDOM.random() < 0.2 else generate()


def one_of(pairs):
    return lambda: RANDOM.choice(list(pairs.items()))


def day(name, low, high):
    def generate():
        days = around(low, high)
        text = str((EPOCH + datetime.timedelta(days)).date())
        return json.dumps(RANDOM.choice([text, days])), text if low <= days <= high else MISFIT

    return either(name, generate, '"2023-02-29"', '"2024-01-01T10:00:00Z"', "20260131", '"19000"', "1.5")


def timestamp(name, limits, scale, zone="UTC"):
    unit = 10**scale
    low, high = limits[0] * unit, min((limits[1] + 1) * unit - 1, 2**63 - 1)

    def generate():
        ticks = around(low, high)
        time = EPOCH + datetime.timedelta(seconds=ticks // unit)
        fraction = f".{ticks % unit:0{scale}}" if scale else ""
        shifted = time.astimezone(datetime.timezone(datetime.timedelta(minutes=15 * RANDOM.randint(-48, 56))))
        forms = [f'"{shifted:%FT%T}{fraction}{shifted:%z}"', f"{decimal.Decimal(ticks).scaleb(-scale):f}"]
        local = time.astimezone(zoneinfo.ZoneInfo(zone))
        if 1971 < time.year < 2100 and not local.fold:
            forms += [f'"{local:%F %T}{fraction}"', str(ticks)]
        return RANDOM.choice(forms), f"{time:%FT%T}{fraction}Z" if low <= ticks <= high else MISFIT

    return either(name, generate, '"2024-01-01T00:00:00.0000000001Z"', '"2024-01-01 24:00:01"', '""')


def nullable(inner):
    return f"Nullable({inner[0]})", lambda: ("null", None) if RANDOM.random() < 0.2 else inner[1]()


def combine(parts, keys=None):
    texts = [text for text, _ in parts]
    values = [value for _, value in parts]
    if keys is None:
        return "[" + ", ".join(texts) + "]", MISFIT if MISFIT in values else values
    members = ", ".join(f"{json.dumps(key)}: {text}" for key, text in zip(keys, texts, strict=True))
    return "{" + members + "}", MISFIT if MISFIT in values else dict(zip(keys, values, strict=True))


def nested(depth):
    if depth == 0:
        return RANDOM.choice([RANDOM.choice(SCALARS), nullable(RANDOM.choice(SCALARS))])
    (name, generate), (other_name, other) = nested(depth - 1), nested(0)
    choices = [
        (f"Array({name})", lambda: combine([generate() for _ in range(RANDOM.randrange(3))]), "{}", "null"),
        (f"Map(UInt8, {name})", lambda: combine([generate()], ["255"]), f'{{"256": {generate()[0]}}}'),
        (f"Map(LowCardinality(String), {name})", lambda: combine([generate()], [string()[1]]), "[]"),
        (f"Tuple({name}, {other_name})", lambda: combine([generate(), other()]), "[]"),
        (f"Tuple(a {name}, `b, (c` {other_name})", lambda: combine([generate(), other()], ["a", "b, (c"]), '{"x": 1}'),
    ]
    return either(*RANDOM.choice(choices))


BITS = (8, 16, 32, 64, 128, 256)
DECIMALS = ((3, 3), (9, 2), (18, 0), (38, 10), (76, 40))
SCALARS = [
    *(fixed_point(f"UInt{bits}", 0, 2**bits - 1, 0) for bits in BITS),
    *(fixed_point(f"Int{bits}", -(2 ** (bits - 1)), 2 ** (bits - 1) - 1, 0) for bits in BITS),
    *(fixed_point(f"Decimal({digits}, {scale})", 1 - 10**digits, 10**digits - 1, scale) for digits, scale in DECIMALS),
    either("Float64", double, "1e309", "1e-400", "9007199254740993", "12345678901234567.89", '"x"'),
    either("Float32", single, "1e39", "1e-50", "16777217", "0.123456789"),
    ("String", string),
    either("FixedString(2)", one_of({'"é"': "é", "12": "12"}), '"éa"'),
    either("Bool", one_of({"true": True, "0": False, '"true"': True}), "2", '"yes"'),
    either(r"Enum8('a\', (' = -1, '-1' = 2)", one_of({'"a\', ("': "a', (", "-1": "a', (", '"-1"': "-1"}), "258", '"b"'),
    either("UUID", printed(lambda number: uuid.UUID(int=number), 128), '"zzzzzzzz-0000-0000-0000-000000000000"'),
    either("IPv4", printed(ipaddress.IPv4Address, 32), '"1.2.3.256"', '"::1"'),
    either("IPv6", printed(ipaddress.IPv6Address, 128), '"1::2::3"'),
    day("Date", 0, 65535),
    day("Date32", -25567, 120529),
    timestamp("DateTime", (0, 2**32 - 1), 0),
    either(*timestamp("DateTime('Europe/Berlin')", (0, 2**32 - 1), 0, "Europe/Berlin"), '"2024-03-31 02:30:00"', '"1970-01-01 00:30:00"'),
    timestamp("DateTime64(3, 'America/New_York')", WIDE_SECONDS, 3, "America/New_York"),
    *(timestamp(f"DateTime64({scale})", WIDE_SECONDS, scale) for scale in (0, 6, 9)),
]
DOCUMENT = {"a": {"b": 7}, "at": "2024-01-01T00:00:00+02:00", "n": 2**64 - 1}
OTHERS = [
    either("JSON(a.b Decimal(9, 2))", one_of({json.dumps(DOCUMENT): DOCUMENT}), '{"a": {"b": 1.239}}', '{"n": [12345678901234567.89]}'),
    either("Point", lambda: combine([double(), double()]), "[1]"),
    fixed_point("SimpleAggregateFunction(max, UInt8)", 0, 255, 0),
    ("LowCardinality(Nullable(String))", nullable(("String", string))[1]),
]


class Values(clickhouse_server.Case):
    def test_every_accepted_value_reads_back_equal(self):
        types = SCALARS + OTHERS + [nested(depth) for depth in (1, 1, 2, 3) * 8]
        columns = ", ".join(f"c{index} {name}" for index, (name, _) in enumerate(types))
        self.sql(f"CREATE TABLE $T (id UInt32, kind UInt8, {columns}) ENGINE = Memory")
        count = 400 if os.environ.get("MQB_LONG") else 40
        samples = [(index, *generate()) for index, (_, generate) in enumerate(types) for _ in range(count)]
        reasons = self.insert(f'{{"id": {row}, "kind": {index}, "c{index}": {text}}}' for row, (index, text, _) in enumerate(samples))

        stored = {}
        for index in range(len(types)):
            stored.update(self.sql(f"SELECT id, c{index} FROM $T WHERE kind = {index}"))
        differences = [
            f"{types[index][0]}: {text} became {stored.get(row, 'a dead letter')}"
            for row, (index, text, expected) in enumerate(samples)
            if stored.get(row, MISFIT) != expected
        ]
        self.assertFalse(len(differences), "\n".join(differences[:30]))
        named = collections.Counter(int(index) for reason in reasons for index in re.findall(r'column "c(\d+)', reason))
        self.assertEqual(named, collections.Counter(index for index, _, expected in samples if expected is MISFIT))


if __name__ == "__main__":
    bridge.main()
