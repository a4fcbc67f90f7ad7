"""Values that every component must read alike, and each intended difference with its reason."""

import dataclasses
import datetime
import json
from decimal import Decimal


@dataclasses.dataclass(frozen=True)
class Refused:
    """In a table, `message` is a part of the error."""

    message: str = ""


@dataclasses.dataclass(frozen=True)
class Difference:
    readers: str  # names, separated by spaces
    result: object
    reason: str


class Row:
    """`text` is JSON."""

    def __init__(self, text, result, *differences):
        self.text, self.result, self.differences = text, result, differences

    def expected_of(self, reader):
        return next((one.result for one in self.differences if reader in one.readers.split()), self.result)


def milliseconds(text):
    epoch = datetime.datetime(1970, 1, 1, tzinfo=datetime.UTC)
    return (datetime.datetime.fromisoformat(text) - epoch) // datetime.timedelta(milliseconds=1)


def time(text, result, *differences):
    return Row(json.dumps(text), result if isinstance(result, Refused) else milliseconds(result), *differences)


def number(text, result, *differences):
    return Row(text, result if isinstance(result, Refused) else Decimal(result), *differences)


TEN = "2024-03-01T10:00:00Z"
NO_SUCH_DAY = Refused("the calendar has no such day at character 9")
NEEDS_OFFSET = Difference(
    "avro kafka_start line_protocol mongodb parquet redis_start",
    Refused(),
    "They store or compare an instant and have no zone to assume. The others use UTC or their configured zone.",
)

POSTGRES_GRAMMAR = Difference("postgres", Refused(), "sqlx passes the text to the server, whose grammar lacks this form.")
SERVER_ERROR = Difference("mariadb postgres", Refused(), "sqlx refuses impossible days, and leaves other faults to the server's message.")

# Columns have milliseconds.
TIMESTAMPS = [
    time("2024-03-01T10:00:00Z", TEN),
    time("2024-03-01t10:00:00z", TEN),
    time("2024-03-01 10:00:00+00", TEN),
    time("2024-03-01 10:00:00 +0000", TEN),
    time("2024-03-01 10:00:00 UTC", TEN),
    time("2024-03-01T10:00Z", TEN),
    time("2024-03-01T10Z", TEN, POSTGRES_GRAMMAR),
    time("2024-03-01T15:30:00+05:30", TEN),
    time("2024-02-29T23:00:00-1100", TEN),
    time("2024-03-01 10:53:28+00:53:28", TEN),
    time("2024/03/01 10:00:00Z", TEN, Difference("parseDate", Refused(), "Its caller can give a format with the day before the month.")),
    time("2024-3-1T10:0:0Z", TEN),
    time("20240301T100000Z", TEN),
    time("2024-02-29T24:00:00-10:00", TEN, Difference("d parseDate", Refused(), "isValid is released, and is false for the hour 24.")),
    time("2024-03-01T10:00:00.12Z", "2024-03-01T10:00:00.120Z"),
    time("2024-03-01T10:00:00,120000Z", "2024-03-01T10:00:00.120Z", POSTGRES_GRAMMAR),
    time("2024-03-01 10:00:00", TEN, NEEDS_OFFSET),
    time("2024-03-01", "2024-03-01T00:00:00Z", NEEDS_OFFSET),
    time(
        "2024-03-01T10:00:00.1201Z",
        "2024-03-01T10:00:00.120Z",
        Difference("avro clickhouse mariadb parquet postgres", Refused(), "A typed column never drops a digit unless an option allows it."),
    ),
    time(
        "2016-12-31T23:59:60Z",
        "2017-01-01T00:00:00Z",
        Difference("avro clickhouse parquet", Refused(), "A typed column has no value for a leap second, and never changes a value."),
        Difference("window", milliseconds("2016-12-31T23:59:59Z"), "An event stays in the window of its minute."),
    ),
    time(
        "1969-12-31T23:59:59.5Z",
        "1969-12-31T23:59:59.500Z",
        Difference("dlq_since kafka_start redis_start", Refused(), "No position is older than 1970."),
    ),
    time("20240-03-01T10:00:00Z", Refused(), Difference("postgres", 576_550_692_000_000, "PostgreSQL has years after 9999.")),
    time("2024-02-30T10:00:00Z", NO_SUCH_DAY),
    time("2023-02-29 10:00:00+00", NO_SUCH_DAY),
    time("2024-13-01T10:00:00Z", Refused("expected a month from 01 to 12 at character 6"), SERVER_ERROR),
    time("2024-03-01T24:00:01Z", Refused("expected an hour from 00 to 23 at character 12"), SERVER_ERROR),
    time("2024-03-01T10:60:00Z", Refused("expected a minute from 00 to 59 at character 15"), SERVER_ERROR),
    time("2024-03-01T10:00:00+25:00", Refused("at character 21"), SERVER_ERROR),
    time("2024-03-01T10:00:00Zx", Refused("at character 21"), SERVER_ERROR),
    time("01.03.2024 10:00:00Z", Refused()),
]

JSON_FORM_ONLY = Difference("clickhouse", Refused(), "It takes a string for a number only in JSON's form.")
NO_COLUMN = "They have no column, and compute with 38 digits."

# Columns have 21 digits before the point and 10 after it.
NUMBERS = [
    number("0", "0"),
    number("-0.0", "0"),
    number("-128", "-128"),
    number("12.50", "12.5"),
    number("1.25e2", "125"),
    number("125E-3", "0.125"),
    number("0.1000000000000", "0.1"),
    number("9007199254740993", "9007199254740993"),
    number("-18446744073709551616", "-18446744073709551616"),
    number("999999999999999999999.9999999999", "999999999999999999999.9999999999"),
    number('"-12.5"', "-12.5"),
    number('"1e+3"', "1000"),
    number('"007"', "7", JSON_FORM_ONLY, Difference("parquet", Refused(), "Leading zeros suggest a code, which would lose them.")),
    number('"+49"', "49", JSON_FORM_ONLY),
    number('".5"', "0.5", JSON_FORM_ONLY, Difference("expression", Refused(), "isNumeric is released, and is false for this text.")),
    number('"5."', "5", JSON_FORM_ONLY, Difference("expression parquet window", Refused(), "A point without digits may be a cut value.")),
    number("1e21", Refused(), Difference("expression window", Decimal("1e21"), NO_COLUMN)),
    number("1e-11", Refused(), Difference("expression window", Decimal("1e-11"), NO_COLUMN)),
    number('"1,5"', Refused()),
    number('"1e"', Refused()),
    number('"0x10"', Refused()),
    number('"--1"', Refused()),
]
