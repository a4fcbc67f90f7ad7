"""Builds routes from the tables of docs/components/associations.md, so that the tests run what the manual says."""

import pathlib
import re

import yaml

ROOT = pathlib.Path(__file__).resolve().parents[2]
PAGE = (ROOT / "docs/components/associations.md").read_text()
STORE = "sqlite://index.db?table=prices"
TO = '"${metadata:mqb.src.association_to}"'


def row(heading, broker, name):
    """The options in each cell of a broker's row, with `name` as the name of the service."""
    section = PAGE.partition(f"\n### {heading}\n")[2]
    line = re.search(rf"(?m)^\| `{broker}` \|(.*)\|$", section)[1]
    line = re.sub(r"\bTO\b", TO, re.sub("(?i)prices", name, line))
    return [yaml.safe_load("{" + cell.strip(" `") + "}") for cell in line.split("|")]


def association(requesters, service, name, **options):
    """`requesters` and `service` are brokers: they have `type`, `input(options)` and `output(options)`."""
    request_input, reply_output = row("The requesters' broker", requesters.type, name)
    request_output, forwarding, reply_input, replying = row("The service's broker", service.type, name)
    forwarding |= {"store": STORE, "return_to": requesters.output(reply_output)} | options
    replying |= {"store": STORE}
    return {
        "requests": {
            "input": requesters.input(request_input),
            "output": service.output(request_output) | {"steps": [{"association": forwarding}]},
        },
        "replies": {
            "input": service.input(reply_input),
            "output": requesters.output(reply_output) | {"steps": [{"association_reply": replying}]},
        },
    }


def request_reply(requesters, service, name, **options):
    request_input = row("The requesters' broker", requesters.type, name)[0]
    request_output = row("The service's broker", service.type, name)[0]
    example = yaml.safe_load(re.search(r"(?s)### Without an association\n.*?```yaml\n(.*?)```", PAGE)[1])["routes"]["requests"]
    output = service.output(request_output | {"request_reply": True} | options)
    return {"requests": example | {"input": requesters.input(request_input), "output": output}}
