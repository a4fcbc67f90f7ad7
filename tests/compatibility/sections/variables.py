"""Section 3 of behaviour.md: variables, templates, overrides and the forms of a file."""
import base64
import json

from rows import Row, saying
from scratch import IN, file

ASKED = r'{"n":"a\"b"}'
# In a drain `static` gives one batch: the number of lines is the batch size.
ROUTE = "{batch_size: 1, input: {static: x}, output: {file: {path: out, format: raw}}}"


def body(text, count=1):
    def observe(s):
        s.environment |= {"EA": "one", "EB": "two"}
        return s.drain({"static": text}, file("out"), batch_size=count).lines()
    return observe


def answer(text, **fields):
    def observe(s):
        s.put("in", [json.dumps({"message_id": 1, "payload": ASKED, "metadata": {"http_path": "/pp"}})])
        request = {"to": {"static": {"body": text, **fields}}, "forward_to": file("out")}
        return s.drain(file("in", format="normal"), {"request": request}).lines()
    return observe


def route_file(text, **overrides):
    def observe(s):
        s.environment |= overrides
        return s.attempt_file(text).code, s.lines()
    return observe


def id_without_name(s):
    s.put("in", [json.dumps({"message_id": number, "payload": '{"country":"US"}'}) for number in (1, 2, 1)])
    once = {"deduplication": {"store": "memory://", "ttl_seconds": 60, "key": "${metadata:mqb.id}"}}
    s.drain(file("in", once, {"id": "${payload:country}-${payload:name}"}, format="normal"), file("out", format="normal"))
    return [(record["message_id"][-1], record.get("metadata")) for record in s.records()]


def override_in_a_list(s):
    """The file does not load with its own delay, and all five pass without its filter."""
    s.environment["MQB__R__OUTPUT__MIDDLEWARES__1__DELAY__DELAY_MS"] = "7"
    return s.drain(file("in.jsonl"), file("out", {"filter": "id == 1"}, {"delay": {"delay_ms": "none"}})).lines()


ROWS = [
    Row("${EA} $EB", lambda s: (body("${EA} $EB")(s), s.warnings()), (["one $EB"], [saying("$EB")]),
        differs="one, `$EB`; without braces it is not expanded, with a warning if the name is set"),
    Row("${NOPE}", lambda s: s.attempt({"static": "${NOPE}"}, None), (2, saying("the variable NOPE is not set")),
        differs="a variable that is not set is a route file error"),
    Row("${NOPE:-dflt}", body("${NOPE:-dflt}"), ["dflt"]),
    Row("$$EA", body("$$EA"), ["$EA"]),
    Row("$${EA}", body("$${EA}"), ["${EA}"]),
    Row("$${payload:x}", body("<$${payload:x}>"), ["<>"]),
    Row("$$${payload:x}", body("$$${payload:x}"), ["${payload:x}"]),
    Row("${env:EA}", body("${env:EA}"), ["one"]),
    Row("${other:x}", body("${other:x} $5"), ["${other:x} $5"]),
    Row("${gen:counter}", body("${gen:counter} ${gen:random(5,5)}", count=3), ["0 5", "1 5", "2 5"]),
    Row("output static raw false", answer('hi ${payload:n} "${message:payload}" ${metadata:http_path}', raw=False),
        [r'"hi a\"b \"{\"n\":\"a\\\"b\"}\" /pp"']),
    Row("raw true, content-type JSON",
        answer('"${payload:n}"\n${payload:n | raw}\n${message:payload | base64}\n<${payload:zz}>',
               raw=True, metadata={"content-type": "application/json"}),
        [r'"a\"b"', 'a"b', base64.b64encode(ASKED.encode()).decode(), "<null>"],
        differs="outside quotes a missing value is `null`, so the JSON stays valid; `| raw` leaves it empty"),
    Row("static input", body("hello"), ["hello"]),
    Row('id "${payload:country}', id_without_name, [("1", None), ("2", None)]),
    Row("YAML merge key", route_file("r: {<<: %s, batch_size: 2}" % ROUTE), (0, ["x"] * 2), differs="applied; the map's own keys take precedence"),
    Row("MQB__R__BATCH_SIZE=2",
        route_file("r: {input: {static: x}, output: {file: {path: out}}}", MQB__R__BATCH_SIZE="2", MQB__R__OUTPUT__FILE__FORMAT="raw"),
        (0, ["x"] * 2)),
    Row("MQB__ROUTES__LOW__", route_file("routes: {low: %s}" % ROUTE, MQB__ROUTES__LOW__BATCH_SIZE="3"), (0, ["x"] * 3)),
    Row("MQB__ROUTES__MY_ROUTE__", route_file("routes: {My-Route: %s}" % ROUTE, MQB__ROUTES__MY_ROUTE__BATCH_SIZE="3"), (0, ["x"] * 3),
        differs="applied to `My-Route`"),
    Row("…__MIDDLEWARES__1__", override_in_a_list, IN[:1], differs="that entry is changed, the other one stays"),
    Row("top-level config:", route_file("config: {routes: {r: %s}}" % ROUTE), (0, ["x"]),
        differs="the wrapper is ignored and the routes run, as in the mq-bridge library"),
    Row("empty file", lambda s: s.command("run", s.put("empty.yaml", [])), (2, saying("nothing would run")),
        differs="exit 2, because waiting would hide a truncated file"),
]
