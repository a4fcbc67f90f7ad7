"""Section 8 of behaviour.md: endpoints that are made of others, and http."""
import json

from rows import Row, saying
from scratch import IN, MORE, file

SIX = ['{"a":1}', "not json", '{"a":2}', "[1]", '{"a":3}', '{"a":4}']


def fanout(s):
    s.drain(file(s.put("in", SIX)), {"fanout": [file("raw"), file("csv", format="csv")]})
    return s.lines("raw"), s.lines("csv"), s.dead_letters()


def switch_when(s, condition, **fields):
    s.drain(file("in.jsonl"), {"switch": {"when": [{"if": condition, "to": file("out")}], **fields}})
    return s.lines(), s.dead_letters()


def switch_cases(s):
    s.put("in", ['{"message_id":1,"payload":"x","metadata":{"country":"US"}}'])
    s.drain(file("in", format="normal"), {"switch": {"metadata_key": "country", "cases": {"us": file("lower"), "US": file("upper")}}})
    return s.lines("upper"), s.lines("lower")


def static_in_a_drain(s):
    s.drain({"static": "x"}, file("out"), batch_size=7)
    return len(s.lines()), s.copy("static:?body=x", "file:copied?format=raw").code, len(s.lines("copied"))


ROWS = [
    Row("fanout [raw, csv]", fanout, (SIX, ["a", "1", "2", "3", "4"], [saying("JSON object")] * 2),
        differs="raw has all six; the two are dead letters; exit 0"),
    Row("switch when without default", lambda s: switch_when(s, "amount > 100"), ([IN[0], IN[3]], [saying("unmatched")] * 3),
        differs="dead letters with the reason `unmatched`; exit 0"),
    Row("switch when on text field", lambda s: (*switch_when(s, "name > 3", default=file("rest")), s.lines("rest")),
        ([], [saying('the string in "name" is not a number')] * 4, [IN[3]]), differs="every message with a name is a dead letter; exit 0"),
    Row("switch cases US and us", switch_cases, (["x"], [])),
    Row("request to a dead http", needs="http"),
    Row("sequence of two files", lambda s: (s.golden("19-sequence.yaml").lines("out19.jsonl"), json.loads(s.bytes("seq19.json"))),
        (IN + MORE, {"sequence:s19": "1 file,file"})),
    Row("static input in a drain", static_in_a_drain, (7, 0, 512), differs="exactly `batch_size` too, whose default is 512"),
    Row("POST to http → response", needs="http"),
    Row("wrong path", needs="http"),
    Row("POST to http → file", needs="http"),
    Row("POST notjson", needs="http"),
    Row("static reply with http_status_code", needs="http"),
]
