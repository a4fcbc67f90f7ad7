"""The row for unusual session settings: an input, an output and a lookup give the same values as with the server's defaults.

An adapter's `sensitive_columns` maps names to a definition with a default, and to a value for a message.
Its `unusual_session` gives the bridge's new sessions those settings until the cell ends."""

import json

import verdict
from routes import file


def read_values(cell, _):
    cell.run_route()
    count = len(cell.sink.read())
    cell.send(1)
    cell.wait("the row", lambda: len(cell.sink.read()) > count)
    cell.stop()
    row = json.loads(cell.sink.read()[-1], parse_float=lambda text: ("number", text))
    return {name: row[name] for name in cell.endpoint.sensitive_columns}


def write_and_look_up(cell, number):
    endpoint = cell.endpoint
    values = {name: value for name, (_, value) in endpoint.sensitive_columns.items()}
    cell.source.write([json.dumps(json.loads(verdict.payload_of(number)) | values)])
    cell.launch("--drain")
    cell.assertEqual(cell.host.end(), 0)

    ((kind, options),) = endpoint.output().items()
    options = {name: value for name, value in options.items() if name not in ("key", "bulk_copy")}
    options["lookup_query"] = f"SELECT {', '.join(values)} FROM {endpoint.name} WHERE n = {number}"
    request = file(cell.write("request", "{}\n"), resume=False)
    reply = file(cell.write("reply", ""))
    cell.launch("--drain", input=request, output=reply, steps=[{"lookup": {"from": {kind: options}, "into": "row"}}])
    cell.assertEqual(cell.host.end(), 0)
    text = (cell.folder / "reply").read_text()
    cell.assertCountEqual(json.loads(text)["row"], values)
    return text


def unusual_session(cell):
    endpoint = cell.endpoint
    additions = ", ".join(f"ADD COLUMN {name} {definition}" for name, (definition, _) in endpoint.sensitive_columns.items())
    cell.server.sql(f"ALTER TABLE {endpoint.name} {additions}")
    observe = read_values if cell.side == "input" else write_and_look_up
    expected = observe(cell, 0)
    endpoint.unusual_session()
    cell.assertEqual(observe(cell, 1), expected)
    if cell.side == "output":
        usual, unusual = cell.server.sql(f"SELECT {', '.join(endpoint.sensitive_columns)} FROM {endpoint.name}")
        cell.assertEqual(usual, unusual)
