"""Inspects ELF files with ldd and binutils."""

import re
from pathlib import Path

from common import ReleaseError, run

GLIBC = (2, 34)
GLIBC_LIBRARY = re.compile(r"ld-linux|lib(c|m|dl|rt|pthread|resolv|util)\.so")


def is_elf(path: Path) -> bool:
    with path.open("rb") as file:
        return file.read(4) == b"\x7fELF"


def needed(path: Path) -> list[str]:
    """The names of the direct dependencies."""
    return re.findall(r"NEEDED +(\S+)", run("objdump", "-p", path))


def dependencies(path: Path) -> dict[str, Path]:
    """All libraries that the dynamic linker loads for the file, except those of glibc."""
    listing = run("ldd", path)
    if missing := re.findall(r"(\S+) => not found", listing):
        raise ReleaseError(f"{path.name} needs {', '.join(missing)}, which the dynamic linker does not find.")
    return {name: Path(file) for name, file in re.findall(r"(\S+) => (.+) \(0x", listing) if not GLIBC_LIBRARY.match(Path(name).name)}


def symbols(path: Path, *options: str) -> set[str]:
    """The dynamic symbols, without the absolute ones that name versions. The options are those of nm."""
    listing = run("nm", "--dynamic", "--portability", "--without-symbol-versions", *options, path)
    return set(re.findall(r"^(\S+) [^A]", listing, re.M))


def check_glibc(path: Path) -> None:
    listing = run("objdump", "-T", "-p", path)
    too_new = set(re.findall(r"GLIBC_(?:PRIVATE|ABI_\w+)", listing))
    for major, minor, symbol in re.findall(r"\(GLIBC_(\d+)\.(\d+)[.\d]*\) +(\S+)", listing):
        if (int(major), int(minor)) > GLIBC:
            too_new.add(f"{symbol} ({major}.{minor})")
    if too_new:
        raise ReleaseError(f"{path.name} does not run on glibc {GLIBC[0]}.{GLIBC[1]}. Build it without: {', '.join(sorted(too_new))}")
