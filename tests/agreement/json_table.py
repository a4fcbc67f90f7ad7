"""JSON texts that every component must judge alike, and each intended difference with its reason (Y11).

`N` stands for the row's number. Targets with a schema have the integer `n`, the string `s` and, if they can, the list of numbers `x`."""

from tables import Difference, Refused, Row

DELIVERED = "delivered"
MARK = "\ufeff"


def nested(levels):
    return '{"n":N,"s":"a","x":' + "[" * (levels - 1) + "]" * (levels - 1) + "}"


FORWARDS = Difference(
    "debezium mariadb postgres split sql_query sqlite",
    DELIVERED,
    "They pass nested text on as it is written, so a mirror copies whatever a JSON column holds.",
)
FLAT = Difference("copybook", Refused(), "The layout has no list.")
LENIENT = Difference("protobuf", DELIVERED, "Released routes rely on the wider grammar of libprotobuf 3.21. The values are not changed.")
PROTOBUF_DEPTH = Difference("protobuf", Refused("256 levels"), "Protobuf's readers accept only 100 nested messages.")

JSON_TEXTS = [
    Row('{"n":N,"s":"a"}', DELIVERED),
    Row(' {\r\n\t"\\u006e" : N , "s" : "\\u00e4\\/" }\n', DELIVERED),
    Row(MARK + '{"n":N,"s":"a"}', DELIVERED),
    Row('{"n":N,"s":"a","x":[0,-1.5E+2]}', DELIVERED, FLAT),
    Row(
        '{"n":N,"s":"a","s":"b"}',
        DELIVERED,
        Difference(
            "amqp1 clickhouse connect copybook grpc line_protocol opensearch parquet protobuf_step xml",
            Refused(),
            "The target holds a key once, and they report the lost value. Released routes rely on the others to take the last.",
        ),
    ),
    Row(
        nested(1000),
        DELIVERED,
        FLAT,
        Difference(
            "amqp1 avro clickhouse grpc mongodb protobuf protobuf_step xml",
            Refused(),
            "The target's type or format cannot nest this deep.",
        ),
    ),
    Row(nested(1001), Refused("it is nested deeper than 1000 levels at byte 1019"), FORWARDS, PROTOBUF_DEPTH),
    Row('{"n":N,"s":"a","x":["cut \\ud83d"]}', Refused("unpaired surrogate, which is half of a character, at byte 26"), FORWARDS),
    Row(
        '{"n":N,"s":"cut \\ud83d"}',
        Refused("unpaired surrogate, which is half of a character, at byte 17"),
        Difference("split", DELIVERED, "It does not decode the string, so the other elements are still delivered."),
    ),
    Row('{"n":N,"s":"a","x":[1,]}', Refused("it has a trailing comma at byte 23"), LENIENT),
    Row(MARK + '{"n":N,"s":"a","x":[1}}', Refused("it has a syntax error at byte 25")),
    Row('{"n":N,"s":"a","x":[{[1]]}', Refused("it has a syntax error at byte 22")),
    Row('{"n":N,"s":"a","x":[01]}', Refused("it has a syntax error at byte 22")),
    Row('{"n":N,"s":"a","x":[tru]}', Refused("it has a syntax error at byte 21")),
    Row('{"n":N,"s":"a","x":[Infinity]}', Refused("it has NaN or Infinity, which JSON does not allow, at byte 21")),
    Row('{"n":N,"s":"a","x":["\\q"]}', Refused("it has an invalid escape sequence at byte 22")),
    Row('{"n":N,"s":"a\tb"}', Refused("it has an unescaped control character in a string at byte 14"), LENIENT),
    Row('{"n":N,"s":"\udce4"}', Refused("it is not UTF-8 at byte 13")),
    Row('{"n":N,"s":"a"} {}', Refused("it has more text after its value at byte 17")),
    Row('{"n":N,"s":"a"', Refused("it ends before its value is complete at byte 15")),
]

# 14 MB, between two small messages, in a host that is limited to 512 MiB.
MANY_NUMBERS = Row(
    '{"n":N,"s":"a","x":[' + "0," * 6_999_999 + "0]}",
    DELIVERED,
    Difference(
        "avro clickhouse connect copybook grpc json_schema line_protocol mongodb parquet protobuf_step xml",
        Refused("has more than"),
        "They build a much larger object for each value, so they limit the number of values.",
    ),
)
