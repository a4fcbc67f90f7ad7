"""What `mqbridge check --json` promises for an endpoint, and what docs/details/delivery-guarantees.md says about it."""

import dataclasses
import json
import pathlib
import re

ROOT = pathlib.Path(__file__).resolve().parents[2]


@dataclasses.dataclass(frozen=True)
class Promise:
    delivery: str
    is_ordered: bool

    @property
    def is_lossless(self):
        return self.delivery != "at most once"

    @property
    def is_once(self):
        return self.delivery in ("effectively once", "exactly once")


def unlimited_route(side, config):
    """A route whose other end does not limit the guarantee."""
    return {"input": {"memory": {"topic": "unlimited"}}, "output": {"null": {}}} | {side: config}


def route_file(routes):
    return re.sub(r"\$(?!\{file:)", "$$", json.dumps({"routes": routes}))


def promise_of(case, route):
    """None if the route requires an order that it cannot have."""
    result = case.bridge("check", "--json", case.write("check.json", route_file({"r": route})))
    if result.returncode != 0 and "requires ordered, but" in result.stdout:
        return None
    case.assertEqual(result.returncode, 0, result.stdout + result.stderr)
    (report,) = json.loads(result.stdout)["routes"]
    return Promise(report["delivery"], report["ordered"])


def capabilities(case, side, config, is_durable):
    """The columns of the endpoint's row."""
    route = unlimited_route(side, config) | {"require": ["at_most_once"]}
    promise = promise_of(case, route)
    order = "yes"
    if not promise.is_ordered:
        requested = promise_of(case, route | {"require": ["at_most_once", "ordered"]})
        order = "on request" if requested and requested.is_ordered else "no"
    return ["yes" if value else "no" for value in (promise.is_lossless, promise.is_once, is_durable)] + [order]


def documented_rows(side):
    """The capability columns by configuration."""
    page = (ROOT / "docs/details/delivery-guarantees.md").read_text()
    section = page.split(f"\n### {side.title()}s\n")[1].split("\n#")[0]
    rows = [line.split(" | ") for line in section.splitlines() if line.startswith("| `")]
    return {row[0].strip("|` "): row[1:5] for row in rows}
