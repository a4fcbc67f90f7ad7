"""Generates the option tables of the manual from `mqbridge describe --json`.

usage: option_tables.py check|write MQBRIDGE DIRECTORY…

A table stands between the lines `<!-- options: TYPE -->` and `<!-- end -->`. TYPE.OPTION selects the options inside an option.
"""

import difflib
import json
import pathlib
import re
import subprocess
import sys
from typing import Any

Schema = dict[str, Any]

BLOCK = re.compile(r"^<!-- options: (\S+) -->\n.*?^<!-- end -->$", re.M | re.S)
SIDES = {"consumer": "input", "publisher": "output"}
TYPES = {"array": "list", "object": "map"}


def type_text(option: Schema) -> str:
    for keyword in ("size", "store", "endpoint"):
        if option.get(f"x-mqb-{keyword}"):
            return keyword
    if option.get("x-mqb-template") is True:
        return "template"
    declared = option.get("type", "anything")
    names: list[str] = [declared] if isinstance(declared, str) else declared
    return " or ".join(TYPES.get(name, name) for name in names if name != "null")


def default_text(option: Schema) -> str:
    if "default" not in option:
        return "–"
    value = option["default"]
    if option.get("x-mqb-size") and value:
        for unit, size in (("GiB", 1 << 30), ("MiB", 1 << 20), ("KiB", 1 << 10)):
            if value % size == 0:
                return f"`{value // size} {unit}`"
    return f"`{json.dumps(value, ensure_ascii=False)}`"


def code_list(names: list[str]) -> str:
    return ", ".join(f"`{name}`" for name in names)


def meaning(option: Schema) -> str:
    text: str = option.get("description", "")
    if option.get("deprecated") and not text.startswith("Deprecated"):
        text = f"Deprecated. {text}"
    if option.get("x-mqb-secret"):
        text = f"Secret. {text}"
    if values := option.get("enum") or option.get("items", {}).get("enum"):
        supported = [value for value in values if f". {value} is not supported" not in text.lower()]
        plugins = ", or a format plugin" if option.get("x-mqb-format-plugins") else ""
        text += f" One of {code_list(supported)}{plugins}."
    return re.sub(r"(?<!\\)\|", r"\\|", text)


def has_no_effect(option: Schema) -> bool:
    rules = option.get("x-mqb-warnings", [])
    return any(list(rule) == ["text"] and rule["text"].startswith("has no effect; it is accepted") for rule in rules)


def with_common_names(description: Schema) -> Schema:
    """The component's schema, in which each map lists the common names of its level under `common_names`."""
    schema: Schema = description["schema"]
    declared = schema.get("x-mqb-surface", {}).get("names", [])
    negated = [name["option"] for name in declared if name.get("values", {}).get("false") in (True, "true")]
    for name in description["common_names"]:
        name["negates"] = name.get("option") in negated or name.get("option", "").startswith("no_")
        *parents, key = name["name"].split(".")
        own_path = name.get("option", "").split(".")
        level = schema
        for parent in own_path[: len(parents)] if "option" in name else parents:
            inner = level.get("properties", {}).get(parent.removesuffix("[]")) or level.get("additionalProperties") or {}
            level = inner.get("items", inner)
        level.setdefault("common_names", []).append(name | {"name": key, "option": ".".join(own_path[len(parents) :])})
    return schema


def common_form(name: Schema, option: Schema) -> str:
    """A sentence on how the option is written under a common name; empty if that makes no difference."""
    values = [value for value in name.get("enum", []) if value not in option.get("enum", [])]
    if name["name"] == name["option"]:
        if values:
            return f" It also takes {code_list(values)}."
        return " It also takes a list." if "list" in name["type"] and "list" not in type_text(option) else ""
    form = ""
    if values:
        form = f" ({code_list(name['enum'])})"
    elif name["negates"]:
        form = ", with the opposite value"
    elif name["type"] in ("duration", "boolean") and name["type"] != type_text(option):
        form = f", a {name['type']}"
    return f" {'Edition 2' if name['replaces'] else 'Common name'}: `{name['name']}`{form}."


def table(schema: Schema, has_both_sides: bool) -> str:
    options: dict[str, Schema] = schema.get("properties", {})
    ignored = [name for name, option in options.items() if has_no_effect(option)]
    common_names: list[Schema] = schema.get("common_names", [])
    rows = [["Option", "Type", "Default", "Side", "Meaning"]]
    for name, option in options.items():
        if name in ignored:
            continue
        aliases = option.get("x-mqb-aliases")
        title = f"`{name}` (also {code_list(aliases)})" if aliases else f"`{name}`"
        default = "required" if name in schema.get("required", []) else default_text(option)
        side = SIDES[option["x-mqb-sides"][0]] if "x-mqb-sides" in option else "both"
        forms = dict.fromkeys(common_form(common, option) for common in common_names if common["option"] == name)
        rows.append([title, type_text(option), default, side, meaning(option) + "".join(forms)])
    for common in common_names:
        if common["option"] not in options:
            rows.append([f"`{common['name']}`", common["type"], "–", SIDES.get(common.get("side", ""), "both"), meaning(common)])
    if not has_both_sides or len({row[3] for row in rows[1:]}) == 1:
        for row in rows:
            del row[3]
    lines = [f"| {' | '.join(row)} |" for row in rows]
    lines.insert(1, "|---" * len(rows[0]) + "|")
    if ignored:
        lines += ["", f"Accepted for compatibility with mq-bridge, with no effect: {code_list(ignored)}."]
    return "\n".join(lines)


def block(program: str, selector: str) -> str:
    name, *path = selector.split(".")
    process = subprocess.run([program, "describe", name, "--json"], stdout=subprocess.PIPE, check=True)
    description = json.loads(process.stdout)
    has_both_sides = len(description["sides"]) == 2
    schema = with_common_names(description)
    for option in path:
        schema = schema["properties"][option]
    return f"<!-- options: {selector} -->\n{table(schema, has_both_sides)}\n\n<!-- end -->"


def main(action: str, program: str, directories: list[str]) -> None:
    tables = 0
    for page in (page for directory in directories for page in pathlib.Path(directory).rglob("*.md")):
        text = page.read_text()
        generated, count = BLOCK.subn(lambda match: block(program, match[1]), text)
        tables += count
        if generated == text:
            continue
        if action == "check":
            print("\n".join(difflib.unified_diff(text.splitlines(), generated.splitlines(), n=0, lineterm="")))
            sys.exit(f"{page}: an option table is out of date; run ./dev docs")
        page.write_text(generated)
    if tables == 0:
        sys.exit(f"there is no option table in {' '.join(directories)}")


if __name__ == "__main__":
    if len(sys.argv) < 4 or sys.argv[1] not in ("check", "write"):
        sys.exit(__doc__)
    main(sys.argv[1], sys.argv[2], sys.argv[3:])
