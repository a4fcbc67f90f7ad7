"""Compares an outcome of 0.5.0 with today's. A difference is one line: `SUBJECT: OLD -> NEW`."""

import json
import re

ABSENT = "absent"
MILLISECONDS = re.compile(r"_ms\b")


def leaves(value, path=""):
    """Null counts as unset, and so does an empty map or list."""
    if isinstance(value, dict):
        for key, member in value.items():
            yield from leaves(member, f"{path}.{key}" if path else key)
    elif isinstance(value, list) and any(isinstance(item, dict) for item in value):
        for number, item in enumerate(value):
            yield from leaves(item, f"{path}[{number}]")
    elif value not in (None, []):
        yield path, value


def renamed_option(path, value, renamings):
    """0.5.0 prints the names and the units that its plugins declared, which route files did not use."""
    pattern = re.sub(r"\[\d+\]", "[]", path)
    own = next((own for own in renamings if pattern == own), None) or next((own for own in renamings if pattern.startswith(own + ".")), None)
    if own is None:
        return MILLISECONDS.sub("", path), value
    spelled = str(value).lower()
    renaming = next((one for one in renamings[own] if spelled in one["values"]), renamings[own][0])
    value = renaming["values"].get(spelled, value)
    if value in ("true", "false"):
        value = value == "true"
    numbers = iter(re.findall(r"\[\d+\]", path))
    name = re.sub(r"\[\]", lambda _: next(numbers), renaming["name"] + pattern[len(own) :])
    return name, value * renaming["factor"] if renaming["factor"] != 1 else value


def component_facts(component, place, renamings):
    """Yields the place, the subject and the value of each fact about a component and those within it."""
    kind = component["type"]
    for path, value in leaves(component["options"]):
        name, shown = renamed_option(path, value, renamings.get(kind, {})) if renamings else (path, value)
        yield place, f"{kind}.{name}", shown
    for key in component.keys() - {"options", "steps", "nested"}:
        yield place, f"{kind} {key}", component[key]
    for number, step in enumerate(component["steps"]):
        yield from component_facts(step, f"{place}.steps[{number}]", renamings)
    for where, nested in component["nested"].items():
        yield from component_facts(nested, f"{place}.{where}", renamings)


def facts(outcome, renamings):
    """`renamings` is empty for today's build."""
    found = {}
    check = outcome["check"]
    for finding in check["findings"]:
        subject = finding["path"].rpartition("put.")[2]
        found[finding["path"], finding["text"], f"{finding['severity']} at {subject}"] = finding["text"]
    if not check["ok"]:
        return found
    for route in check["routes"]:
        found |= {(route["name"], "", f"check {path}"): value for path, value in leaves(route)}
    resolved = outcome["resolved"]
    found |= {("", "", f"settings.{path}"): value for path, value in leaves(resolved["settings"])}
    for name, route in resolved["routes"].items():
        for path, value in leaves(route["options"]):
            found[name, "", "route." + MILLISECONDS.sub("", path)] = value
        for part in route.keys() - {"options"}:
            found |= {(place, "", subject): value for place, subject, value in component_facts(route[part], f"{name}.{part}", renamings)}
    found |= {("", "", f"position {path}"): value for path, value in leaves(outcome.get("positions", {}))}
    return found


def differences(old, new, renamings):
    if old["check"]["ok"] != new["check"]["ok"]:
        verdict, refusal = ("refused -> accepted", old) if new["check"]["ok"] else ("accepted -> refused", new)
        errors = [finding for finding in refusal["check"]["findings"] if finding["severity"] == "error"]
        return [f"{verdict} at {error['path'].rpartition('put.')[2]}: {error['text']}" for error in errors]
    before, after = facts(old, renamings), facts(new, {})

    def shown(known, key):
        return json.dumps(known[key], ensure_ascii=False) if key in known else ABSENT

    changed = [key for key in sorted(before.keys() | after.keys()) if key not in before or key not in after or before[key] != after[key]]
    return [f"{key[2]}: {shown(before, key)} -> {shown(after, key)}" for key in changed]
