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


def spellings(path, value, renamings):
    """The ways to write an option that 0.5.0 prints with the name and the unit that its plugin declared. The manual's come first."""
    pattern = re.sub(r"\[\d+\]", "[]", path)
    for own, names in renamings.items():
        if pattern != own and not pattern.startswith(own + "."):
            continue
        for renaming in names:
            mapped = renaming["values"].get(str(value).lower(), value)
            name = renaming["name"] + pattern[len(own) :]
            for index in re.findall(r"\[\d+\]", path):
                name = name.replace("[]", index, 1)
            if renaming["factor"] != 1 and not isinstance(mapped, str):
                mapped *= renaming["factor"]
            yield name, mapped == "true" if mapped in ("true", "false") else mapped
    yield MILLISECONDS.sub("", path), value


def component_facts(component, place):
    """Yields the place, the component's type, the name and the value of each fact about a component and those within it."""
    kind = component["type"]
    for path, value in leaves(component["options"]):
        yield (place, kind, path), value
    for key in component.keys() - {"options", "steps", "nested"}:
        yield (place, kind, f"({key})"), component[key]
    for number, step in enumerate(component["steps"]):
        yield from component_facts(step, f"{place}.steps[{number}]")
    for where, nested in component["nested"].items():
        yield from component_facts(nested, f"{place}.{where}")


def facts(outcome):
    found = {}
    check = outcome["check"]
    for finding in check["findings"]:
        place = finding["path"]
        found[f"{place} {finding['text']}", finding["severity"], place.rpartition("put.")[2]] = finding["text"]
    if not check["ok"]:
        return found
    for route in check["routes"]:
        found |= {(route["name"], "check", path): value for path, value in leaves(route)}
    resolved = outcome["resolved"]
    found |= {("", "settings", path): value for path, value in leaves(resolved["settings"])}
    for name, route in resolved["routes"].items():
        found |= {(name, "route", path): value for path, value in leaves(route["options"])}
        for part in route.keys() - {"options"}:
            found |= dict(component_facts(route[part], f"{name}.{part}"))
    found |= {("", "position", path): value for path, value in leaves(outcome.get("positions", {}))}
    return found


def in_todays_spelling(before, after, renamings):
    """Of several spellings, it takes one that today's build prints."""
    result = {}
    for (place, kind, path), value in before.items():
        choices = [((place, kind, name), spelled) for name, spelled in spellings(path, value, renamings.get(kind, {}))]
        equal = [(key, spelled) for key, spelled in choices if key in after and after[key] == spelled]
        key, spelled = (equal or [choice for choice in choices if choice[0] in after] or choices)[0]
        result[key] = spelled
    return result


def differences(old, new, renamings, defaults_of):
    """`defaults_of` gives today's defaults of a component."""
    if old["check"]["ok"] != new["check"]["ok"]:
        verdict, refusal = ("refused -> accepted", old) if new["check"]["ok"] else ("accepted -> refused", new)
        errors = [finding for finding in refusal["check"]["findings"] if finding["severity"] == "error"]
        return [f"{verdict} at {error['path'].rpartition('put.')[2]}: {error['text']}" for error in errors]
    after = facts(new)
    before = in_todays_spelling(facts(old), after, renamings)
    for key in before.keys() - after.keys():
        if key[1] in renamings and key[2] in defaults_of(key[1]):
            after[key] = defaults_of(key[1])[key[2]]

    def shown(known, key):
        return json.dumps(known[key], ensure_ascii=False) if key in known else ABSENT

    changed = [key for key in sorted(before.keys() | after.keys()) if key not in before or key not in after or before[key] != after[key]]
    return [f"{key[1]}.{key[2]}: {shown(before, key)} -> {shown(after, key)}" for key in changed]
