"""Lists the third-party code of a tree with its versions, and copies its licences."""

import email
import functools
import re
import shutil
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple
from urllib.parse import quote

import compiler
import manifests
from common import CACHE, ROOT, ReleaseError, copy_file, files_under, run

DOCUMENTS = "share/doc/mqbridge"
HEADER = "name\tversion\tlinkage\tsource\n"


class Library(NamedTuple):
    name: str
    version: str
    linkage: str
    source: str
    licenses: tuple[Path, ...]


def debian_library(control: str, linkage: str, root: Path = Path("/")) -> Library:
    """Describes the package that has this control paragraph and is unpacked in `root`."""
    fields = email.message_from_string(control)
    name = fields["Package"]
    source, _, source_version = fields.get("Source", name).partition(" ")
    address = f"https://snapshot.debian.org/package/{source}/{quote(source_version.strip('()') or fields['Version'])}/"
    return Library(name, fields["Version"], linkage, address, (root / "usr/share/doc" / name / "copyright",))


@functools.cache
def installed_packages() -> dict[str, str]:
    """The control paragraph of each package."""
    paragraphs = run("dpkg-query", "--status").split("\n\n")
    return {paragraph.split()[1]: paragraph for paragraph in paragraphs if " ok installed\n" in paragraph}


def shared_libraries(build: Path, origins: Mapping[str, Path]) -> set[Library]:
    # dpkg knows some files under /lib and others under /usr/lib.
    patterns = ["*" + str(path.resolve()).removeprefix("/usr") for name, path in origins.items() if name not in compiler.LIBRARIES]
    packages = re.findall(r"^([^ :]+):", run("dpkg-query", "--search", *patterns), re.M)
    libraries = {debian_library(installed_packages()[package], "shared") for package in packages}
    version = compiler.version(build)
    source = f"https://ftp.gnu.org/gnu/gcc/gcc-{version}/"
    for name in compiler.LIBRARIES.keys() & origins.keys():
        libraries.add(Library(compiler.LIBRARIES[name], version, "shared", source, (compiler.LICENSE,)))
    return libraries


def development_packages(plugins: Sequence[str]) -> set[Library]:
    requirements = [(ROOT / "packages/run.txt").read_text(), *(manifests.field(plugin, "Build-Depends") for plugin in plugins)]
    libraries = set()
    for package in set(re.findall(r"\S+-dev\b", " ".join(requirements))):
        if package in installed_packages():
            libraries.add(debian_library(installed_packages()[package], "static"))
        elif (CACHE / "unpacked" / f"{package}.done").exists():
            libraries.add(debian_library(run("apt-cache", "show", "--no-all-versions", package), "static", CACHE / "unpacked"))
    return libraries


def recipe_library(plugin: str, name: str, linkage: str) -> Library:
    prefix = ROOT / "build/libraries" / name
    version = (prefix / "version").read_text().strip()
    return Library(name, version, linkage, f"plugins/{plugin}/{name}.sh", tuple(files_under(prefix / "licenses")))


def libraries_of(build: Path, plugins: Sequence[str], origins: Mapping[str, Path]) -> set[Library]:
    libraries = shared_libraries(build, origins)
    shared_sources = {library.source for library in libraries}
    libraries |= {library for library in development_packages(plugins) if library.source not in shared_sources}
    for plugin in plugins:
        for linkage in ("static", "shared"):
            names = manifests.field(plugin, f"{linkage.title()}-Libraries").split()
            libraries |= {recipe_library(plugin, name, linkage) for name in names}
    return libraries


def add_rows(table: Path, rows: Iterable[str]) -> None:
    existing = table.read_text().splitlines(keepends=True) if table.exists() else []
    table.write_text(HEADER + "".join(sorted({*existing, *rows} - {HEADER})))


def add(tree: Path, libraries: set[Library]) -> None:
    documents = tree / DOCUMENTS
    for library in libraries:
        if not library.licenses or not all(file.is_file() for file in library.licenses):
            raise ReleaseError(f"the licence of {library.name} is missing. Reinstall it with its documentation.")
        for file in library.licenses:
            copy_file(file, documents / "licenses" / library.name / file.name)
    shutil.copytree("/usr/share/common-licenses", documents / "licenses/common-licenses", dirs_exist_ok=True)
    copy_file(Path(__file__).with_name("BUNDLED-LIBRARIES"), documents / "BUNDLED-LIBRARIES")
    add_rows(documents / "libraries.tsv", (f"{row.name}\t{row.version}\t{row.linkage}\t{row.source}\n" for row in libraries))


def collect(tree: Path, collection: Path) -> None:
    """Merges the tree's notices into a directory."""
    shutil.copytree(tree / DOCUMENTS, collection, dirs_exist_ok=True, ignore=shutil.ignore_patterns("libraries.tsv"))
    add_rows(collection / "libraries.tsv", (tree / DOCUMENTS / "libraries.tsv").read_text().splitlines(keepends=True))
