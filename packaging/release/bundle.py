"""Copies the libraries of an installed tree into it, and rewrites its ELF files so that they need only glibc from the system.

Foreign code in the same process (a third-party plugin, a vendor's client, Python, Node.js) may use another version of a bundled library.
The dynamic linker would mix the two, so bundled libraries get private file and symbol names."""

import os
import tempfile
from collections.abc import Iterable
from pathlib import Path

import compiler
import downloads
import elf
from common import ReleaseError, copy_file, files_under, run

LIBRARIES = "lib/mqbridge/deps"
# What a library loads at run time, relative to its directory. defaults.c directs it to the copies.
MODULES = {
    "libcrypto.so.3": ["ossl-modules/legacy.so"],
    "libmariadb.so.3": ["libmariadb3/plugin/*.so"],
    "libsasl2.so.2": ["sasl2/libgssapiv2.so", "sasl2/libplain.so"],
}
DEFAULTS = "libdefaults.so"
CURL_DEFAULTS = "libcurl_defaults.so"
# function: (its replacement, the library that has it). GETENV_REDIRECTS applies only to the libraries in MODULES.
REDIRECTS = {"X509_get_default_cert_file": ("bundle_ca_file", DEFAULTS), "curl_easy_init": ("bundle_curl_easy_init", CURL_DEFAULTS)}
GETENV_REDIRECTS = dict.fromkeys(["getenv", "secure_getenv"], ("bundle_getenv", DEFAULTS))
# A process has one allocator and one unwinder, so these keep their names.
PUBLIC_LIBRARIES = ("libgcc_s.", "libmimalloc.")
# Two copies of SQLite in one process would release each other's file locks, so the one that is loaded first serves all callers.
PUBLIC_SYMBOLS = "sqlite3"
UNWINDER = "libgcc_s.so.1"


def find_libraries(binaries: Iterable[Path]) -> dict[str, Path]:
    """Returns the origin of each library and module, by its path in the bundle."""
    origins: dict[str, Path] = {}
    pending = list(binaries)
    while pending:
        for name, library in elf.dependencies(pending.pop()).items():
            if name in origins:
                continue
            origins[name] = library
            for pattern in MODULES.get(name, []):
                modules = sorted(library.parent.glob(pattern))
                if not modules:
                    raise ReleaseError(f"{library.parent / pattern} is missing. Add its package to packages/release.txt.")
                origins |= {str(module.relative_to(library.parent)): module for module in modules}
                pending += modules
    return origins


def exports(libraries: Iterable[Path]) -> set[str]:
    return {symbol for library in libraries for symbol in elf.symbols(library, "--defined-only")}


def rewrite(file: Path, directory: Path, library_names: dict[str, str], symbol_names: dict[str, str]) -> None:
    def patch(*options: str) -> None:
        run(downloads.patchelf(), *options, file)

    renamed = {symbol: symbol_names[symbol] for symbol in sorted(elf.symbols(file)) if symbol in symbol_names}
    redirects = REDIRECTS | GETENV_REDIRECTS if file.name in MODULES else REDIRECTS
    for function in sorted(elf.symbols(file, "--undefined-only") & redirects.keys()):
        replacement, library = redirects[function]
        if library != file.name:
            patch("--clear-symbol-version", function, "--add-needed", library)
            renamed[function] = symbol_names[replacement]

    # Unlike RUNPATH, RPATH takes precedence over LD_LIBRARY_PATH, which may hold an older libstdc++.
    options = ["--force-rpath", "--set-rpath", f"$ORIGIN/{os.path.relpath(directory, file.parent)}"]
    for name in elf.needed(file):
        if name in library_names:
            options += ["--replace-needed", name, library_names[name]]
    patch(*options)
    if file.name in library_names:
        patch("--set-soname", library_names[file.name])

    # Each patch appends a copy of the string table, so the one that doubles it comes last.
    if renamed:
        with tempfile.NamedTemporaryFile("w") as table:
            table.writelines(f"{old} {new}\n" for old, new in renamed.items())
            table.flush()
            patch("--rename-dynamic-symbols", table.name)
    if file.name in library_names:
        file.rename(directory / library_names[file.name])


def binaries_under(tree: Path) -> list[Path]:
    return [file for file in files_under(tree) if elf.is_elf(file)]


def check(tree: Path) -> None:
    for file in binaries_under(tree):
        elf.check_glibc(file)
        for library in elf.dependencies(file).values():
            if library.name != UNWINDER and not library.resolve().is_relative_to(tree.resolve()):
                raise ReleaseError(f"{file.name} still loads {library} from outside the bundle.")


def remove_installed(origins: dict[str, Path], tree: Path) -> dict[str, Path]:
    """Deletes the libraries that plugins installed from their recipes, and returns the other origins."""
    installed = {name: origin.resolve() for name, origin in origins.items() if origin.resolve().is_relative_to(tree.resolve())}
    for library in installed.values():
        library.unlink()
        if not any(library.parent.iterdir()):
            library.parent.rmdir()
    return {name: origin for name, origin in origins.items() if name not in installed}


def add_libraries(build: Path, tree: Path, is_embedded: bool) -> dict[str, Path]:
    """Returns the origin of each added library, by its original name. An embedded tree is loaded into another program."""
    directory = tree / LIBRARIES
    origins = find_libraries(binaries_under(tree)) | compiler.libraries(build)
    if is_embedded:
        del origins[UNWINDER]
    for name, origin in origins.items():
        copy_file(origin, directory / name)
    origins = remove_installed(origins, tree)
    for name in [DEFAULTS, CURL_DEFAULTS] if "libcurl.so.4" in origins else [DEFAULTS]:
        copy_file(build / "packaging/release" / name, directory / name)
    run("strip", "--strip-unneeded", *binaries_under(tree))

    # Third-party plugins share the program's libstdc++. An interpreter may already have loaded one that is too old.
    public_names = PUBLIC_LIBRARIES if is_embedded else (*PUBLIC_LIBRARIES, "libstdc++.")
    libraries = set(directory.glob("*.so*"))
    public = {library for library in libraries if library.name.startswith(public_names)}
    private = libraries - public
    glibc = Path(run("cc", "-print-file-name=libc.so.6").strip())
    private_symbols = exports(private) - exports([*public, glibc, glibc.with_name("libm.so.6")])

    tag = "mqbe" if is_embedded else "mqb"  # one process can load plugins from both kinds of tree
    library_names = {library.name: library.name.replace(".so", f"-{tag}.so") for library in private}
    symbol_names = {symbol: f"{tag}_{symbol}" for symbol in private_symbols if not symbol.startswith(PUBLIC_SYMBOLS)}
    for file in binaries_under(tree):
        rewrite(file, directory, library_names, symbol_names)
    check(tree)
    return origins
