"""Builds the tarballs, the image and their notices."""

import shutil
import tempfile
from collections.abc import Sequence
from pathlib import Path

import archives
import image
import manifests
import notices
import tree
from common import MACHINE, files_under


def add_plugin_sdk(build: Path, destination: Path) -> None:
    """Leaves out the C++ embedding library, which links only with the libraries of the system that built it."""
    tree.install(build, destination, "development")
    shutil.rmtree(destination / "include/mqbridge")
    shutil.rmtree(destination / "lib/cmake/mqbridge")
    for library in destination.glob("lib/*.a"):
        library.unlink()


def reduce_to_addition(addition: Path, base: Path, plugin: str) -> None:
    """Removes the files that `base` has, so that the rest can be unpacked over it."""
    documents = addition / notices.DOCUMENTS
    (documents / "libraries.tsv").rename(documents / f"libraries-{plugin}.tsv")
    for file in files_under(addition):
        if (base / file.relative_to(addition)).exists():
            file.unlink()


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
            package = manifests.field(plugin, "Package")
            addition = Path(scratch, package)
            tree.stage(build, addition, [plugin])
            notices.collect(addition, all_notices)
            reduce_to_addition(addition, base, plugin)
            archives.write_tarball(dist / f"{package}-{suffix}.tar.gz", addition, name)

        shutil.copyfile(all_notices / "libraries.tsv", dist / f"libraries-{suffix}.tsv")
        archives.write_tarball(dist / f"notices-{suffix}.tar.gz", all_notices, f"notices-{suffix}")
