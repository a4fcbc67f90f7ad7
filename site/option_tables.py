"""Generates the option tables of the manual from `mqbridge describe`.

usage: option_tables.py check|write MQBRIDGE DIRECTORY|PAGE…

A table stands between one of these lines and `<!-- end -->`:
  <!-- options: TYPE -->                all options; TYPE.OPTION selects those inside an option
  <!-- common: TYPE [input|output] -->  the common options
"""

import difflib
import functools
import json
import re
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[1]
BLOCK = re.compile(r"^<!-- (options|common): ([^\n]+) -->\n.*?^<!-- end -->$", re.M | re.S)
SIDES = {"consumer": "input", "publisher": "output"}
VARYING_DEFAULT = "\\* The default depends on the other options or on the route."
UNITS = {
    "size": {"GiB": 1 << 30, "MiB": 1 << 20, "KiB": 1 << 10},
    "duration": {"d": 86_400_000, "h": 3_600_000, "m": 60_000, "s": 1000, "ms": 1},
}


@dataclass(frozen=True)
class Option:
    parent: str  # the path of the map that contains it
    name: str
    type: str
    default: str
    meaning: str


Options = dict[Option, str]  # with the side of each: input, output or both


@functools.cache
def output_of(program: str, *arguments: str) -> str:
    return subprocess.run([program, *arguments], capture_output=True, text=True, check=True).stdout


def query(program: str, *arguments: str) -> Any:
    return json.loads(output_of(program, *arguments))


def code_list(names: list[str]) -> str:
    return ", ".join(f"`{name}`" for name in names)


def default_cell(text: str) -> str:
    value = text.removesuffix("*")
    if value and value != "required":
        value = f"`{value}`"
    value = value.replace("`route_name`", "the route's name")
    return value + "\\*" if text.endswith("*") else value or "–"


def meaning_cell(text: str) -> str:
    aliases = re.findall(r" \(alias: (\S+)\)", text)
    text = re.sub(r" \((?:alias: \S+|\w+put only)\)", "", text)
    for remark in ("Deprecated", "Secret"):
        text, count = re.subn(rf" \({remark.lower()}\)$", "", text)
        if count and not text.startswith(remark):
            text = f"{remark}. {text}"
    if choices := re.fullmatch(r"(.*) \[([^\[]*?)(, or a format plugin)?\]", text):
        supported = [value for value in choices[2].split(", ") if f". {value} is not supported" not in text.lower()]
        text = f"{choices[1]} One of {code_list(supported)}{choices[3] or ''}."
    return f"{text} Also written {code_list(aliases)}." if aliases else text


def split_row(line: str, widths: list[int]) -> list[str]:
    """A cell can be empty, or wider than its column. Two spaces follow it."""
    cells = []
    for width in widths:
        end = line.index("  ", width - 2)
        cells.append(line[:end].strip())
        line = line[end + 2 :]
    return [*cells, line]


def with_unit(default: str, type_name: str) -> str:
    """For a store, a format or a service, `describe` prints sizes in bytes and durations in milliseconds."""
    if not default.isdigit():
        return default
    if default == "0":
        return "0s" if type_name == "duration" else default
    for unit, size in UNITS.get(type_name, {}).items():
        if int(default) % size == 0:
            return f"{int(default) // size}{unit}"
    return default


def described_options(program: str, name: str, *flags: str) -> Options:
    """Reads the text of `describe`, because its JSON lacks the defaults that depend on the route."""
    text = output_of(program, "describe", name, *flags)
    tables = re.findall(r"^  (option +)(type +)(default +)description\n((?:  +[^* ].*\n)+)", text, re.M)
    options: Options = {}
    for table_side, (*titles, lines) in zip(SIDES.values() if len(tables) == 2 else ["both"], tables, strict=False):
        for line in lines.splitlines():
            path, type_name, default, meaning = split_row(line[2:], [len(title) for title in titles])
            parent, _, key = path.rpartition(".")
            option = Option(parent, key, type_name, default_cell(with_unit(default, type_name)), meaning_cell(meaning))
            only = re.search(r" \((\w+put) only\)", meaning)
            side = only[1] if only else table_side
            options[option] = side if options.get(option, side) == side else "both"
    return options


def markdown_table(rows: list[list[str]]) -> str:
    lines = ["| " + " | ".join(re.sub(r"(?<!\\)\|", r"\\|", cell) for cell in row) + " |" for row in rows]
    lines.insert(1, "|---" * len(rows[0]) + "|")
    return "\n".join(lines)


def table(options: Options, parent: str = "") -> str:
    """An option that differs between the sides has two adjacent rows."""
    level = [option for option in options if option.parent.removesuffix("[]") == parent.removesuffix("[]")]
    if not level and not parent:
        return "It has no named options."
    if not level:
        raise LookupError("`mqbridge describe` shows no such options")
    names = [option.name for option in level]
    rows = [["Option", "Type", "Default", "Side", "Meaning"]]
    for option in sorted(level, key=lambda option: names.index(option.name)):
        rows.append([f"`{option.name}`", option.type, option.default, options[option], option.meaning])
    if len({options[option] for option in level}) == 1:
        for row in rows:
            del row[3]
    has_varying_default = any(option.default.endswith("*") for option in level)
    return markdown_table(rows) + (f"\n\n{VARYING_DEFAULT}" if has_varying_default else "")


def common_table(program: str, name: str, side: str = "") -> str:
    options = described_options(program, name, *([f"--{side}"] if side else []))
    return table({replace(option, parent="", name=f"{option.parent}.{option.name}".lstrip(".")): options[option] for option in options})


def manifest_field(root: Path, plugin: str, name: str) -> str:
    match = re.search(rf"^{name}: (.*)", (root / "plugins" / plugin / "manifest").read_text(), re.M)
    return match[1] if match else ""


def offered_names(root: Path, program: str) -> Iterator[tuple[str, str]]:
    """Yields each argument for `describe` with its plugin. Test plugins have no manifest and are left out."""
    built_in = set(re.findall(r'"(?:input|output)-(?:middleware-)?(\w+)":', json.dumps(query(program, "schema")))) - {"middleware"}
    for plugin in query(program, "plugins", "--json"):
        built_in -= {offer["name"] for offer in plugin["offers"]}
        if not (root / "plugins" / plugin["name"] / "manifest").exists():
            continue
        for offer in plugin["offers"]:
            prefix = offer["kind"] + ":" if offer["kind"] in ("format", "middleware") else ""
            yield prefix + offer["name"] + ("://" if offer["kind"] == "store" else ""), plugin["name"]
        for service in manifest_field(root, plugin["name"], "Services").split():
            yield service, plugin["name"]
    for name in built_in:
        yield name, ""


def block(program: str, selector: str, kind: str = "options") -> str:
    if kind == "common":
        content = common_table(program, *selector.split())
    else:
        name, _, parent = selector.partition(".")
        content = table(described_options(program, name, "--all"), parent)
    return f"<!-- {kind}: {selector} -->\n{content}\n\n<!-- end -->"


def update_page(action: str, program: str, page: Path) -> list[str]:
    """Returns the errors."""
    text = page.read_text()
    errors = []

    def current_block(match: re.Match[str]) -> str:
        line = text.count("\n", 0, match.start()) + 1
        try:
            generated = block(program, match[2], match[1])
        except (subprocess.CalledProcessError, LookupError) as error:
            errors.append(f"{page}:{line}: {match[2]}: {getattr(error, 'stderr', error)}")
            return match[0]
        if action == "check" and generated != match[0]:
            errors.extend(difflib.unified_diff(match[0].splitlines(), generated.splitlines(), n=0, lineterm=""))
            errors.append(f"{page}:{line}: an option table is out of date; run ./dev docs")
        return generated

    updated = BLOCK.sub(current_block, text)
    if action == "write" and updated != text:
        page.write_text(updated)
    return errors


def main(action: str, program: str, paths: list[Path]) -> None:
    pages = [page for path in paths for page in (sorted(path.rglob("*.md")) if path.is_dir() else [path])]
    if not any(BLOCK.search(page.read_text()) for page in pages):
        sys.exit(f"there is no option table in {' '.join(map(str, paths))}")
    if errors := [error for page in pages for error in update_page(action, program, page)]:
        sys.exit("\n".join(errors))


if __name__ == "__main__":
    if len(sys.argv) < 4 or sys.argv[1] not in ("check", "write"):
        sys.exit(__doc__)
    main(sys.argv[1], sys.argv[2], [Path(path) for path in sys.argv[3:]])
