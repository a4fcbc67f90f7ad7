#!/usr/bin/env python3
"""Writes the translation units of a unity build: sources of one target that mean the same together as alone.

usage: unity.py OUTPUT_PREFIX SOURCE…     prints what to compile, as a CMake list

What a file keeps to itself (unnamed namespaces, statics, aliases, using-directives) is seen by the files behind it in a unit. So a file joins a
unit only if it uses none of the private names in there, and has all of its using-directives itself. Names are found by the layout that
clang-format gives: what belongs to a namespace begins in the first column."""
import os
import pathlib
import re
import sys

MOST_LINES = 5000  # of a unit: what one changed file costs
NOISE = re.compile(r'''//[^\n]*|/\*.*?\*/|R"(\w*)\(.*?\)\1"|"(?:\\.|[^"\\\n])*"|(?<!\w)'(?:\\.|[^'\\\n])+\'''', re.S)
TYPE = re.compile(r"(?:struct|class|union|concept|enum(?: class)?) (\w+)")
OTHER = re.compile(r"(\w+) ?[(=\[{;]")
INCLUDE = re.compile(r'^#include (?:(<.+?>)|"(.+?)")', re.M)


def declared_in(line):
    if found := TYPE.match(line):
        return set(re.findall(r"[{,] (\w+)", line) if re.match(r"enum (?!class)", line) else ()) | {found[1]}
    count = 1
    while count:
        line, count = re.subn(r"<[^<>]*>|\[\[.*?\]\]", " ", line)
    found = OTHER.search(line)
    if not found or found[1].isupper() or found[1] in ("static_assert", "operator"):
        return set()
    return {found[1], *re.findall(r", (\w+) =", line)}


class Source:
    def __init__(self, path):
        self.path = pathlib.Path(path)
        self.text = self.path.read_text(errors="replace")
        self.lines = self.text.count("\n")
        code = NOISE.sub("", INCLUDE.sub("", self.text))
        self.stands_alone = bool(re.search(r"^#\s*(define|undef|pragma|if.*\n#include)", self.text, re.M))
        self.directives = set(re.findall(r"^using namespace (?!std::)([\w:]+)", code, re.M))
        self.aliases = dict(re.findall(r"^namespace (\w+) = ([\w:]+)", code, re.M))
        self.used = set(re.findall(r"(?<![\w.])(?<!::)(?<!->)[a-zA-Z_]\w*", code))
        self.private = set()
        is_unnamed = False
        for line in NOISE.sub("", re.sub(r"^\}  // namespace$", "@", self.text, flags=re.M)).splitlines():
            if line in ("namespace {", "@"):
                is_unnamed = line != "@"
            elif re.match(r"(?!template|namespace|using namespace|using [\w:]+;)[a-z_\[]", line):
                if is_unnamed or re.match(r"static |constexpr |using ", line):
                    self.private |= declared_in(line)

    def may_follow(self, other):
        has_same_aliases = all(self.aliases.get(name, target) == target and name not in self.private for name, target in other.aliases.items())
        return has_same_aliases and not other.private & self.used and other.directives <= self.directives

    def join(self, unit):
        """Takes a place in the unit, if there is one."""
        if self.stands_alone or unit[0].stands_alone:
            return False
        if sum(one.lines for one in unit) + self.lines > MOST_LINES:
            return False
        for at in range(len(unit), -1, -1):
            if all(self.may_follow(one) for one in unit[:at]) and all(one.may_follow(self) for one in unit[at:]):
                unit.insert(at, self)
                return True
        return False


def write(unit, path):
    """All headers come first, so that none sees a private name. Paths are relative, so that ccache serves other clones."""
    headers = []
    for one in unit:
        for system, own in INCLUDE.findall(one.text):
            beside = one.path.parent / own
            headers.append(system or f'"{os.path.relpath(beside, path.parent) if beside.exists() else own}"')
    names = [*dict.fromkeys(headers), *(f'"{os.path.relpath(one.path, path.parent)}"' for one in unit)]
    text = "".join(f"#include {name}\n" for name in names)
    if not path.exists() or path.read_text() != text:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    return path


def main(prefix, *paths):
    units = []
    for source in map(Source, sorted(paths)):
        if not any(source.join(unit) for unit in units):
            units.append([source])
    files = [write(unit, pathlib.Path(f"{prefix}-{unit[0].path.parent.name}-{min(one.path.name for one in unit)}")) if len(unit) > 1 else unit[0].path
             for unit in units]
    print(*files, sep=";", end="")


if __name__ == "__main__":
    main(*sys.argv[1:])
