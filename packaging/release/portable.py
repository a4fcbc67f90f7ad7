"""Builds the tarballs, the image and their notices."""

import shutil
import tempfile
from collections.abc import Sequence
from pathlib import Path

import archives
import bundle
import downloads
import elf
import image
import notices
import tree
from common import MACHINE, copy_file, run


def add_plugin_sdk(build: Path, destination: Path) -> None:
    """Leaves out the C++ embedding library, which links only with the libraries of the system that built it."""
    tree.install(build, destination, "development")
    shutil.rmtree(destination / "include/mqbridge")
    shutil.rmtree(destination / "lib/cmake/mqbridge")
    for library in destination.glob("lib/*.a"):
        library.unlink()


def extract_plugin(build: Path, staged: Path, plugin: str, directory: Path) -> None:
    """Copies a plugin of a staged tree into `directory`, with its notices and the libraries that a host does not bring."""
    source = staged / tree.PLUGINS / f"libmqb_{plugin}.so"
    library = directory / source.name
    copy_file(source, library)
    copy_file(source.with_suffix(".json"), library.with_suffix(".json"))
    run(downloads.patchelf(), "--force-rpath", "--set-rpath", "$ORIGIN/lib", library)
    for name, origin in elf.dependencies(source).items():
        # libstdc++ is included, because the Python and Node packages have theirs under a private name.
        if not name.startswith(bundle.PUBLIC_LIBRARIES):
            copy_file(origin, directory / "lib" / name)
            run(downloads.patchelf(), "--force-rpath", "--set-rpath", "$ORIGIN", directory / "lib" / name)
    shutil.copytree(staged / notices.DOCUMENTS, directory, dirs_exist_ok=True)
    tree.rewrite_index(build, library)


def build_archives(build: Path, dist: Path, version: str, bundled: Sequence[str], separate: Sequence[str]) -> None:
    suffix = f"{version}-linux-{MACHINE}"
    name = f"mqbridge-{suffix}"
    with tempfile.TemporaryDirectory() as scratch:
        base = Path(scratch, "base")
        image_root = Path(scratch, "image")
        all_notices = Path(scratch, "notices")
        tree.stage(build, base, bundled)

        image.stage(base, image_root)
        image.write_archive(dist / f"{name}.oci.tar", image_root, version)
        notices.collect(image_root / "usr", all_notices)

        add_plugin_sdk(build, base)
        archives.write_tarball(dist / f"{name}.tar.gz", base, name)

        for plugin in separate:
            staged = Path(scratch, f"staged-{plugin}")
            packed = Path(scratch, f"packed-{plugin}")
            tree.stage(build, staged, [plugin])
            notices.collect(staged, all_notices)
            extract_plugin(build, staged, plugin, packed)
            archives.write_plugin_archive(dist, packed, plugin, suffix)

        shutil.copyfile(all_notices / "libraries.tsv", dist / f"libraries-{suffix}.tsv")
        archives.write_tarball(dist / f"notices-{suffix}.tar.gz", all_notices, f"notices-{suffix}")
