"""Section 5 of behaviour.md: what a filter keeps, drops, and has no answer for."""
from rows import Row, error, saying
from scratch import file

KEEP, DROP = "keep", "drop"


def verdict(s, payload, expression):
    result = s.through({"filter": expression}, payload)
    return {payload: KEEP, None: DROP}.get(result, result)


def row(*cases, differs=""):
    """Each case is a payload, an expression and the verdict."""
    return Row(cases[0][0], lambda s: [(payload, text, verdict(s, payload, text)) for payload, text, _ in cases], list(cases), differs)


def error_on_an_input(s):
    s.put("in", ['{"amount":150}', '{"amount":"abc"}', '{"amount":200}'])
    return s.drain(file("in", {"filter": "amount > 100"}), file("out")).lines(), s.dead_letters()


ROWS = [
    row(('{"amount":"150"}', "amount > 100", KEEP),
        ('{"amount":" 150 "}', "amount > 100", KEEP),
        ('{"amount":"1e3"}', "amount > 100", KEEP)),
    row(('{"amount":"abc"}', "amount > 100", error('the string in "amount" is not a number'))),
    row(('{"amount":null}', "amount > 100", DROP),
        ("{}", "amount > 100", DROP)),
    row(("{}", "amount != 5", KEEP),
        ("{}", "amount == null", KEEP)),
    row(("{}", "not (amount > 100)", KEEP), differs="keep"),
    row(("{}", "amount > 100 or true", KEEP), differs="keep"),
    row(('{"a":1,"b":"1"}', "a == b", DROP),
        ('{"a":1,"b":"1"}', "a > b", error("only two numbers, two strings or two dates can be ordered"))),
    row(('{"zip":"01234"}', 'zip == "01234"', KEEP),
        ('{"zip":"01234"}', "zip == 1234", KEEP)),
    row(('{"x":1}', "x", error("must be a boolean")),
        ('{"x":true}', "x", KEEP)),
    row(("[1]", "x == 1", error("must be a JSON object"))),
    row(("text", "meta[\"mq_bridge.original_format\"] == 'raw'", KEEP)),
    row(('{"meta":{"q":1}}', "meta.q == 1", DROP)),
    Row('{"a":1} with a = 1', lambda s: s.attempt(file(s.put("in", ['{"a":1}']), {"filter": "a = 1"}), None), (2, saying('"=="'))),
    row(('{"a":1}', "a == 1 || b > 2", KEEP)),
    row(('{"amount":"99"}', "amount * 2 > 100", error('"*" does not work with the types string and number'))),
    row(('{"n":1.0}', "n == 1", KEEP),
        ('{"n":1e2}', "n == 100", KEEP)),
    Row("Error with the default on_error", error_on_an_input, (['{"amount":150}', '{"amount":200}'], [saying("is not a number")]),
        differs="that message is a dead letter with the reason, the others are written; exit 0"),
]
