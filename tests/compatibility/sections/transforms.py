"""Section 6 of behaviour.md: mappings and schemas."""
from rows import MARKED_RAW, Like, Row, envelope, error, saying
from scratch import file

NESTED = '{"a":{"b":[1,{"c":2}]},"d.e":5}'
SCHEMA = {
    "type": "object",
    "required": ["id"],
    "properties": {
        "id": {"type": "integer"},
        "n": {"type": "number"},
        "b": {"type": "boolean"},
        "s": {"type": "string"},
        "e": {"enum": ["a", "b"]},
        "l": {"type": "array", "items": {"type": "integer"}},
        "o": {"type": "string", "contentMediaType": "application/json", "contentSchema": {"properties": {"q": {"type": "integer"}}}},
        "d": {"default": "x"},
        "u": {"type": ["string", "null"]},
    },
}


def mapped(payload, mapping, result):
    return Row(payload, lambda s: s.through({"transform": {"mapping": mapping}}, payload), result)


def checked(begins, results, differs="", **fields):
    """Of payloads and what the schema makes of them."""
    transform = {"transform": {"schema": SCHEMA} | fields}
    return Row(begins, lambda s: {payload: s.through(transform, payload) for payload in results}, results, differs)


def failing(s, on_error):
    source = file(s.put("in", ['{"id": "x"}']), {"transform": {"schema": SCHEMA, "on_error": on_error}})
    return s.drain(source, file("out", format="normal")).records()


ROWS = [
    mapped(NESTED, {"x": "$.a.b[1].c", "y.z": "a.b[0]", "w": "$.d.e", "q": "$.none", "all": "$"}, '{"all":%s,"x":2,"y":{"z":1}}' % NESTED),
    mapped('{"a":1}', {"x": {"path": "b", "default": [1]}, "y": {"path": "a", "required": True}}, '{"x":[1],"y":1}'),
    mapped('{"a":1}', {"y": {"path": "b", "required": True}}, error("failed at b [missing_required]: ")),
    mapped('{"a":null}', {"y": "a"}, '{"y":null}'),

    checked('{"id":"42"', {'{"id":"42","n":"1.50","b":"1","s":7}': '{"id":42,"n":1.5,"b":true,"s":"7","d":"x"}'}),
    checked('id "4.0"', {'{"id":%s}' % v: error("$.id [coercion]") for v in ('"4.0"', '"x"', "1.5")} | {'{"id":1.0}': '{"id":1.0,"d":"x"}'},
            differs="1.0 is an integer; the others are coercion errors"),
    checked('id "+5"', {'{"id":"+5"}': '{"id":5,"d":"x"}', '{"id":" 5"}': '{"id":5,"d":"x"}'}),
    checked("{}", {"{}": error("$.id [missing_required]")}),
    checked('b "yes"', {'{"id":1,"b":%s}' % value: error("$.b [coercion]") for value in ('"yes"', '"TRUE"', "1")}),
    checked('n "9007199254740993"', {'{"id":1,"n":"9007199254740993"}': '{"id":1,"n":9007199254740993,"d":"x"}'}),
    checked('e "c"', {'{"id":1,"e":"c"}': error('$.e [enum]: value is not one of ["a","b"]')}),
    checked('l ["1",2]', {'{"id":1,"l":["1",2]}': '{"id":1,"l":[1,2],"d":"x"}', '{"id":1,"l":["1","z"]}': error("$.l[1] [coercion]")}),
    checked('o "{', {r'{"id":1,"o":"{\"q\":\"7\"}"}': '{"id":1,"o":{"q":7},"d":"x"}', '{"id":1,"o":"{bad"}': error("$.o [content]")}),
    checked("s null", {'{"id":1,"s":null}': error("$.s [type_mismatch]"), '{"id":1,"s":true}': error("$.s [coercion]")}),
    checked("extra 9", {'{"id":1,"extra":9}': '{"id":1,"extra":9,"d":"x"}'}),
    checked("[1]", {"[1]": error("$ [coercion]"), "notjson": error("$ [parse]")}),
    checked('n ""', {'{"id":1,"n":""}': ("error", Like(r"\$\.n \[type_mismatch\].*coerce_empty_as_null"))}, coerce_empty_as_null=True),
    Row("on_error pass_through", lambda s: failing(s, "pass_through"),
        [envelope('{"id": "x"}', MARKED_RAW | {"mqb.transform_error": saying("$.id [coercion]")})]),
    Row("input side, reject", lambda s: (failing(s, "reject"), s.dead_letters()), ([], [saying("$.id [coercion]")]),
        differs="a dead letter with the reason; exit 0"),
    checked('{"b":1,"a":2}', {'{"b":1,"a":2}': '{"b":1,"a":2}'}, schema={"type": "object"}),
]
