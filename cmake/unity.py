#!/usr/bin/env python3
"""Writes the translation units of a unity build: sources of one target that mean the same together as alone.

usage: unity.py MAX_LINES rename|keep OUTPUT_PREFIX SOURCE…     prints what to compile, as a CMake list

What a file keeps to itself (unnamed namespaces, statics, aliases, using-directives) is seen by the files behind it in a unit. So a file joins a
unit only if it uses none of the private names in there, and has all of its using-directives itself. Names are found by the layout that
clang-format gives: what belongs to a namespace begins in the first column.

With `rename`, a macro gives a private name that another file uses too a suffix, so that the two can share a unit. That is done only where it cannot
touch anything else: the file never qualifies the name, and none of the project's headers that it includes mentions it."""
import functools
import os
import pathlib
import re
import sys

NOISE = re.compile(r'''//[^\n]*|/\*.*?\*/|R"(\w*)\(.*?\)\1"|"(?:\\.|[^"\\\n])*"|(?<!\w)'(?:\\.|[^'\\\n])+\'''', re.S)
TYPE = re.compile(r"(?:struct|class|union|concept|enum(?: class)?) (\w+)")
OTHER = re.compile(r"(\w+) ?[(=\[{;]")
QUALIFIED = re.compile(r"(?:\.|->|::)(\w+)")
ROOT = pathlib.Path(__file__).resolve().parent.parent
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


@functools.cache
def headers_of(path):
    """The project's headers that the file includes directly."""
    folders = [path.parent, path.parent.parent, ROOT, ROOT / "sdk/include", ROOT / "sdk/lib"]
    candidates = (folder / (own or system[1:-1]) for system, own in INCLUDE.findall(path.read_text(errors="replace")) for folder in folders)
    return {header.resolve() for header in candidates if header.is_file()}


@functools.cache
def words_of(header):
    return set(re.findall(r"\w+", NOISE.sub("", header.read_text(errors="replace"))))


def is_in_headers(name, path):
    seen, pending = set(), set(headers_of(path))
    while pending:
        header = pending.pop()
        if name in words_of(header):
            return True
        seen.add(header)
        pending |= headers_of(header) - seen
    return False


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
        self.qualified = set(QUALIFIED.findall(code))
        self.private = set()
        self.renamed = set()
        is_unnamed = False
        for line in NOISE.sub("", re.sub(r"^\}  // namespace$", "@", self.text, flags=re.M)).splitlines():
            if line in ("namespace {", "@"):
                is_unnamed = line != "@"
            elif re.match(r"(?!template|namespace|using namespace|using [\w:]+;)[a-z_\[]", line):
                if is_unnamed or re.match(r"static |constexpr |using ", line):
                    self.private |= declared_in(line)

    def rename_conflicts(self, sources):
        conflicts = {name for other in sources if other is not self for name in self.private & other.used}
        self.renamed = {name for name in conflicts - self.qualified if not is_in_headers(name, self.path)}
        self.private -= self.renamed

    def inclusion(self, folder):
        suffix = re.sub(r"\W", "_", f"{self.path.parent.name}_{self.path.stem}")
        defines = "".join(f"#define {name} {name}_in_{suffix}\n" for name in sorted(self.renamed))
        undefines = "".join(f"#undef {name}\n" for name in sorted(self.renamed))
        return f'{defines}#include "{os.path.relpath(self.path, folder)}"\n{undefines}'

    def may_follow(self, other):
        has_same_aliases = all(self.aliases.get(name, target) == target and name not in self.private for name, target in other.aliases.items())
        return has_same_aliases and not other.private & (self.used - self.renamed) and other.directives <= self.directives

    def join(self, unit, max_lines):
        """Takes a place in the unit, if there is one."""
        if self.stands_alone or unit[0].stands_alone:
            return False
        if sum(one.lines for one in unit) + self.lines > max_lines:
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
    text = "".join(f"#include {name}\n" for name in dict.fromkeys(headers)) + "".join(one.inclusion(path.parent) for one in unit)
    if not path.exists() or path.read_text() != text:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    return path


def main(max_lines, conflicts, prefix, *paths):
    sources = [Source(path) for path in sorted(paths)]
    if conflicts == "rename":
        for source in sources:
            source.rename_conflicts(sources)
    units = []
    for source in sources:
        if not any(source.join(unit, int(max_lines)) for unit in units):
            units.append([source])
    files = [write(unit, pathlib.Path(f"{prefix}-{unit[0].path.parent.name}-{min(one.path.name for one in unit)}")) if len(unit) > 1 else unit[0].path
             for unit in units]
    print(*files, sep=";", end="")


if __name__ == "__main__":
    main(*sys.argv[1:])
