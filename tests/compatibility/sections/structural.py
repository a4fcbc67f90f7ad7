"""Section 8 of behaviour.md: endpoints that are made of others, and http."""
import http.client
import json
import socket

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


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return probe.getsockname()[1]


def request_to_dead_http(s):
    to = {"http": {"url": f"http://127.0.0.1:{free_port()}"}}
    return s.drain(file("in.jsonl"), {"request": {"to": to, "forward_to": file("out")}}).lines()


def post(s, output, body="{}", path="/in"):
    """The status, headers and body of the response of a listener with this output."""
    port = free_port()
    running = s.start("run", s.write("routes.json", json.dumps({"r": {"input": {"http": {"url": f"127.0.0.1:{port}", "path": "/in"}}, "output": output}})))
    link = http.client.HTTPConnection("127.0.0.1", port)

    def connects():
        try:
            return link.connect() is None
        except ConnectionRefusedError:
            return False

    s.until(connects)
    link.putrequest("POST", path, skip_accept_encoding=True)
    for name, value in {"User-Agent": "u", "Accept": "*/*", "Content-Type": "text/x", "Content-Length": len(body), "X-Req": "1", "Authorization": "a"}.items():
        link.putheader(name, value)
    link.endheaders(body.encode())
    response = link.getresponse()
    seen = response.status, {name: response.headers[name] for name in ("content-type", "x-req", "x-a") if name in response.headers}, response.read()
    link.close()
    running.process.terminate()
    s.assertEqual(running.end(), 0)
    return seen


ROWS = [
    Row("fanout [raw, csv]", fanout, (SIX, ["a", "1", "2", "3", "4"], [saying("JSON object")] * 2),
        differs="raw has all six; the two are dead letters; exit 0"),
    Row("switch when without default", lambda s: switch_when(s, "amount > 100"), ([IN[0], IN[3]], [saying("unmatched")] * 3),
        differs="dead letters with the reason `unmatched`; exit 0"),
    Row("switch when on text field", lambda s: (*switch_when(s, "name > 3", default=file("rest")), s.lines("rest")),
        ([], [saying('the string in "name" is not a number')] * 4, [IN[3]]), differs="every message with a name is a dead letter; exit 0"),
    Row("switch cases US and us", switch_cases, (["x"], [])),
    Row("request to a dead http", request_to_dead_http, IN),
    Row("sequence of two files", lambda s: (s.golden("19-sequence.yaml").lines("out19.jsonl"), json.loads(s.bytes("seq19.json"))),
        (IN + MORE, {"sequence:s19": "1 file,file"})),
    Row("static input in a drain", static_in_a_drain, (7, 0, 512), differs="exactly `batch_size` too, whose default is 512"),
    Row("POST to http → response", lambda s: post(s, {"response": {}}), (200, {"content-type": "text/x"}, b"{}")),
    Row("wrong path", lambda s: post(s, {"response": {}}, path="/other")[0], 404),
    Row("POST to http → file", lambda s: (post(s, file("out", format="json"))[::2], sorted(s.records()[0]["metadata"])),
        ((202, b"Message processed"),
         ["accept", "content-length", "content-type", "host", "http_method", "http_path", "http_query", "http_version", "user-agent", "x-req"])),
    Row("POST notjson", lambda s: (post(s, file("out", format="csv"), "notjson")[0], s.dead_letters()), (422, [saying("JSON object")]),
        differs="422, and the message is a dead letter"),
    Row("static reply with http_status_code", lambda s: post(s, {"static": {"body": "x", "raw": True, "metadata": {"http_status_code": "201", "x-a": "b"}}}),
        (201, {"content-type": "application/octet-stream", "x-a": "b"}, b"x")),
]
