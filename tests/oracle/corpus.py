"""The routes of the oracle. A case has `files`, the name of the `main` one, and optionally `variables`."""

import copy
import importlib
import json
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

FILE_INPUT = {"file": {"path": "in.jsonl"}}
FILE_OUTPUT = {"file": {"path": "out.jsonl"}}
KAFKA_INPUT = {"kafka": {"url": "localhost:9092", "topic": "orders"}}
CAPTURE = {"postgres_cdc": {"url": "postgres://localhost/shop", "publication": "orders"}}
LISTENER = {"http": {"listen": "127.0.0.1:8080"}}
MIRROR = {"sqlx": {"url": "postgres://localhost/copy", "table": "orders", "mirror": True, "create": True}}
PARTNERS = {
    "input": [{"kafka": {"url": "localhost:9092", "topic": "events"}}, MIRROR, {"stdout": {}}],
    "output": [KAFKA_INPUT, CAPTURE, LISTENER],
}
ROUTE_OPTIONS = [{"ordered": True}, {"require": ["at_least_once"]}, {"require": ["exactly_once"]}]


def text_files(directory):
    files = {}
    for path in Path(directory).rglob("*"):
        if path.is_file() and path.stat().st_size < 20_000 and path.suffix not in (".md", ".cpp", ".sh", ".py"):
            files[str(path.relative_to(directory))] = path.read_text(errors="replace")
    return files


def manual_routes(release, program):
    """Each YAML block of the release's manual, completed as its own checker does it."""
    sys.path.insert(0, str(release / "site"))
    examples = importlib.import_module("examples")
    cases = {}

    class Collector(examples.Checker):
        def check_route(self, page, block, text, directory):
            if re.search(r"^edition: 2\b", text, re.M):
                name = block.file_name or "routes.yaml"
                examples.save_file(directory / name, examples.supply_secrets(text, directory))
                case = {"main": name, "files": text_files(directory), "variables": block.variables}
                cases[f"manual {page.relative_to(release)}:{block.line}"] = case

    collector = Collector(program)
    for page in examples.manual_pages():
        collector.check_page(page)
    return cases


def example_routes(release):
    return {
        f"example {path.relative_to(release)}": {"main": path.name, "files": text_files(path.parent)}
        for path in sorted(release.glob("examples/**/*.yaml"))
        if re.search(r"^edition: 2\b", path.read_text(), re.M)
    }


def upgraded(program, directory, name):
    """None if the release's `upgrade` refuses the file."""
    variables = {"MQB_STATE_DIR": "state"}
    done = subprocess.run([program, "upgrade", "--write", name], cwd=directory, env=variables, capture_output=True, check=False)
    return {"main": name, "files": {name: Path(directory, name).read_text()}} if done.returncode == 0 else None


def upgraded_routes(release, program, components):
    """What `upgrade` makes of the golden files, and of each component's example, also without the options that the first edition chose."""
    texts = {path.name: path.read_text() for path in sorted(release.glob("tests/golden/*.yaml"))}
    for name, side, options, component in component_examples(components):
        variants = [options] + [
            {key: value for key, value in options.items() if key != left_out} for left_out in asked_options(component, options)
        ]
        for number, variant in enumerate(variants):
            texts[f"{name}-{number}.yaml"] = "routes:\n  orders: " + json.dumps(route_with(component, side, variant)) + "\n"
    cases = {}
    for name, text in texts.items():
        directory = tempfile.mkdtemp(prefix="mqb-oracle-")
        Path(directory, name).write_text(text)
        if case := upgraded(program, directory, name):
            cases[f"upgraded {name}"] = case
        shutil.rmtree(directory)
    return cases


def surface_of(component):
    return component["schema"].get("x-mqb-surface", {})


def asked_options(component, options):
    return sorted({rule["option"] for rule in surface_of(component).get("rules", []) if "ask" in rule} & set(options))


def component_examples(components):
    """Yields a name, the side, the options and the component. Of the aliases of a component, only the first is used."""
    seen = set()
    for component in components:
        for number, example in enumerate(surface_of(component).get("examples", [])):
            sides = [side for side, role in (("input", "consumer"), ("output", "publisher")) if role in component["sides"]]
            for side in sides:
                identity = json.dumps([component["file"], example, side, sorted(component["schema"].get("properties", {}))])
                fits = example.get("side", side) == side and component["name"] in example.get("types", [component["name"]])
                if fits and isinstance(example["options"], dict) and identity not in seen:
                    seen.add(identity)
                    yield f"{component['kind']}-{component['name']}-{side}-{number}", side, example["options"], component


def route_with(component, side, options):
    part = {component["name"]: options}
    route = {"input": FILE_INPUT, "output": FILE_OUTPUT}
    if component["kind"] == "endpoint":
        return route | {side: part}
    return route | {side: route[side] | {"steps": [part]}}


def trial_values(component, side):
    """The flags and choices that a rule reads or sets, under the manual's names, and null for each option with a default by rule."""
    role = "consumer" if side == "input" else "publisher"
    rules = [rule for rule in surface_of(component).get("rules", []) if rule.get("side", side) == side and rule.get("edition") != 1]
    words = set(re.findall(r"\w+", json.dumps([[rule.get(key) for key in ("option", "when", "expression")] for rule in rules])))
    words |= set(re.findall(r"\w+", json.dumps(surface_of(component).get("terms", {}))))
    pinned = {rule["option"] for rule in rules if rule.get("edition") == 2 and {"value", "expression", "ask"} & set(rule)}
    names = [name for name in component["common_names"] if name.get("side", role) == role and "." not in name["name"]]
    replaced = {name.get("option") for name in names if name["replaces"]}
    options = [(name["name"], name.get("option", name["name"]), name) for name in names]
    for name, schema in component["schema"].get("properties", {}).items():
        if name not in replaced and role in schema.get("x-mqb-sides", [role]):
            options.append((name, name, schema))
    for name, own_name, schema in options:
        if own_name in pinned:
            yield name, None
        if name in words or own_name in words or name != own_name:
            if schema.get("type") == "boolean":
                yield from ((name, True), (name, False))
            elif schema.get("type") == "duration" and name != own_name:
                yield name, "7s"
            elif name == "group":
                yield name, "billing"
            else:
                yield from ((name, choice) for choice in schema.get("enum", []))


def route_case(route, is_named=True, has_positions=False):
    text = (
        "routes:\n  orders: " + json.dumps(route) if is_named else "\n".join(f"{key}: {json.dumps(value)}" for key, value in route.items())
    )
    return {"main": "routes.yaml", "files": {"routes.yaml": f"edition: 2\n{text}\n"}, "has_positions": has_positions}


def varied_routes(components):
    """Each example of each component, in the routes and with the options that make its rules fire."""
    cases = {}
    tried = set()
    for name, side, options, component in component_examples(components):
        rules = surface_of(component).get("rules", [])
        has_positions = side == "input" and any("position" in rule for rule in rules)
        route = route_with(component, side, options)
        cases[f"varied {name}"] = route_case(route, has_positions=has_positions)
        for option, value in trial_values(component, side):
            if (trial := (component["kind"], component["name"], side, option, value)) not in tried:
                tried.add(trial)
                changed = route_with(component, side, copy.deepcopy(options) | {option: value})
                names_position = has_positions and option in ("group", "resume")
                cases[f"varied {name} {option}={json.dumps(value)}"] = route_case(changed, has_positions=names_position)
        if component["kind"] != "endpoint" or not rules:
            continue
        cases[f"varied {name} unnamed"] = route_case(route, is_named=False)
        other_side = "output" if side == "input" else "input"
        for extra in ROUTE_OPTIONS + [{other_side: partner} for partner in PARTNERS[side]]:
            cases[f"varied {name} {json.dumps(extra)}"] = route_case(route | extra)
        if side == "output":
            cases[f"varied {name} dead letters"] = route_case(route | {"output": FILE_OUTPUT, "dead_letters": route["output"]})
    return cases
