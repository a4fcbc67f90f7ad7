"""record.py RELEASE PROGRAM: records what PROGRAM, a build of the checkout RELEASE of 0.5.0 with all plugins, makes of the corpus."""

import concurrent.futures
import gzip
import json
import os
import re
import subprocess
import sys
from pathlib import Path

import corpus
from outcome import outcome_of

RECORDINGS = Path(__file__).with_name("811e4341.json.gz")
DEFINITION = re.compile(r"(?:input|output)-(?P<step>middleware-)?(?P<name>\w+)")


def described_components(program):
    schema = json.loads(subprocess.run([program, "schema"], capture_output=True, check=True).stdout)
    matches = filter(None, map(DEFINITION.fullmatch, schema["$defs"]))
    names = {("middleware" if match["step"] else "endpoint", match["name"]) for match in matches}
    components = []
    for kind, name in sorted(names):
        done = subprocess.run(
            [program, "describe", "--json", name if kind == "endpoint" else f"step:{name}"], capture_output=True, check=False
        )
        if done.returncode == 0 and (component := json.loads(done.stdout))["kind"] == kind:
            components.append(component)
    return components


def renamings(component):
    """For each option that route files spelled differently: that name, the factor to milliseconds, and the other spelling of values."""
    declared = corpus.surface_of(component).get("names", [])
    result = {}
    for name in component["common_names"]:
        own = name.get("option")
        if own is None:
            continue
        entries = [entry for entry in declared if (entry["name"], entry.get("option")) == (name["name"], own)]
        in_seconds = own.endswith(("_seconds", "_secs")) or any(entry.get("unit") == "s" for entry in entries)
        values = {str(old).lower(): new for entry in entries for new, old in entry.get("values", {}).items()}
        if not values and own.startswith("no_"):
            values = {"true": "false", "false": "true"}
        result.setdefault(own, []).append({"name": name["name"], "factor": 1000 if in_seconds else 1, "values": values})
    return result


def main(release, program):
    components = described_components(program)
    cases = corpus.manual_routes(release, program) | corpus.example_routes(release)
    cases |= corpus.upgraded_routes(release, program, components) | corpus.varied_routes(components)
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        outcomes = dict(zip(cases, pool.map(lambda case: outcome_of(program, case), cases.values()), strict=True))
    names = {}
    for component in components:
        names.setdefault(component["name"], {}).update(renamings(component))
    recordings = {"cases": cases, "outcomes": outcomes, "renamings": names}
    RECORDINGS.write_bytes(gzip.compress(json.dumps(recordings, sort_keys=True).encode(), mtime=0))
    print(f"recorded {len(cases)} routes")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(Path(sys.argv[1]).resolve(), os.path.abspath(sys.argv[2]))
