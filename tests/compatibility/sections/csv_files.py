"""Section 2 of behaviour.md: reading and writing CSV."""
from rows import Row, saying
from scratch import file

FIRST = '{"id":1,"o":{"x":1,"y":{"z":[1,2]}},"s":"a,b","n":null,"t":true,"f":1.50}'
SECOND = r'{"id":2,"s":"q\"uote","extra":9}'
THIRD = r'{"id":3,"o":5,"s":"line\nbreak"}'
HEADER = "id,o.x,o.y.z,s,n,t,f"
FIRST_LINE = '1,1,"[1,2]","a,b",,true,1.50'


def read(s, *lines, **dialect):
    return s.drain(file(s.put("in", lines), format="csv", csv=dialect), file("out")).lines()


def write(s, *records, **dialect):
    return s.drain(file(s.put("in", records)), file("out", format="csv", csv=dialect)).lines()


def source_row(line, payload):
    return Row(line.replace("\n", "⏎"), lambda s: read(s, "a,b,c", line), [payload])


def mismatched(begins, observe, lenient):
    """`observe` takes the options of `csv`. By default it gives nothing, and each such record is a dead letter."""
    def both(s):
        strict = observe(s), bool(s.dead_letters())
        s.write("out", "")
        return strict, observe(s, on_mismatch="warn")

    return Row(begins, both, (([], True), lenient), differs="a dead letter; the same with `on_mismatch: warn`")


def extra_cell(s, **dialect):
    lines = read(s, "a,b,c", "4,q,r,extra", "4,q,r,extra", **dialect)
    assert len(s.warnings()) == 1, s.log
    return lines


def extra_key(s, **dialect):
    lines = write(s, FIRST, SECOND, SECOND, **dialect)[2:]
    assert sum("extra" in line for line in s.warnings()) == 1, s.log
    return lines


def headless_short_row(s, **dialect):
    return read(s, "3;'O''Neil'", separator=";", header=False, quote="'", columns=["id", "name", "note"], **dialect)


def strict_columns(s):
    lines = write(s, FIRST, SECOND, '{"id":4,"o":5,"s":"t","extra":9}', columns=["id", "o", "s"], nested="json", on_mismatch="fail")
    return lines, s.dead_letters()


ROWS = [
    source_row('1,"x,y",z', '{"a":"1","b":"x,y","c":"z"}'),
    source_row('2,"he said ""hi""",', r'{"a":"2","b":"he said \"hi\"","c":""}'),
    mismatched("3,short", lambda s, **dialect: read(s, "a,b,c", "3,short", **dialect), ['{"a":"3","b":"short","c":""}']),
    mismatched("4,q,r,extra", extra_cell, ['{"a":"4","b":"q","c":"r"}'] * 2),
    source_row('"5","multi\nline",end', r'{"a":"5","b":"multi\nline","c":"end"}'),
    Row("header id;name;name", lambda s: read(s, "id;name;name", "1;a;b", separator="auto"), ['{"id":"1","name":"a","name_2":"b"}']),
    mismatched("header false", headless_short_row, ['{"id":"3","name":"O\'Neil","note":""}']),

    Row("header", lambda s: write(s, FIRST)[0], HEADER),
    Row("the first", lambda s: write(s, FIRST)[1:], [FIRST_LINE], differs=f"null is an empty cell, `{FIRST_LINE}`"),
    mismatched(SECOND, extra_key, ['2,,,"q""uote",,,'] * 2),
    mismatched(THIRD, lambda s, **dialect: write(s, FIRST, THIRD, **dialect)[2:], ['3,,,"line', 'break",,,']),
    Row("not json", lambda s: (write(s, FIRST, "not json", "[1]", "{}"), s.dead_letters()),
        ([HEADER, FIRST_LINE], [saying("JSON object")] * 3)),
    Row('{"a":null,"b":""}', lambda s: write(s, '{"a":null,"b":""}'), ["a,b", ","], differs="null is an empty cell, `,`"),
    Row("second run", lambda s: [write(s, FIRST), write(s, FIRST)], [[HEADER, FIRST_LINE], [HEADER, FIRST_LINE, FIRST_LINE]]),
    Row("columns [id,o,s]", strict_columns,
        (["id,o,s", '1,"{""x"":1,""y"":{""z"":[1,2]}}","a,b"', "4,5,t"], [saying("the column 'o' has no value")])),
    Row("separator tab", lambda s: write(s, '{"id":1,"name":"Ada"}', separator="tab", columns=["name", "id"]), ["name\tid", "Ada\t1"]),
]
