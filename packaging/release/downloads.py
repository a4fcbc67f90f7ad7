"""The pinned downloads of a release: GCC's run-time libraries, which conda-forge builds for an old glibc, and patchelf."""

import functools
import sys
import tempfile
import zipfile
from pathlib import Path

from common import CACHE, MACHINE, ROOT, ReleaseError, run

GCC_VERSION = "16.2.0"
GCC_LIBRARIES = {"libgcc_s.so.1": "libgcc", "libstdc++.so.6": "libstdcxx"}
# (package, machine): (platform, build, SHA-256)
GCC_BUILDS = {
    ("libgcc", "x86_64"): ("linux-64", "ha9f2e26_7", "e031634c3a928f9594eba868bc46ef5230d6571a364a0c63215b06c4563bfcea"),
    ("libstdcxx", "x86_64"): ("linux-64", "h934c35e_7", "fa7018298629fc429971fffd6ecba3d27a7b02e4e890d6a93ea01ffebe8cb745"),
    ("libgcc", "aarch64"): ("linux-aarch64", "h205dda4_7", "eae7a3449d5a3b5351c5427137c076cc3fc826645c7bfc42dc10772b783826f1"),
    ("libstdcxx", "aarch64"): ("linux-aarch64", "hef695bb_7", "b241a3acfa9cdb1359112864a1241225533c92642de3000d52ae65ef5d3a9786"),
}


@functools.cache
def gcc_package(name: str) -> Path:
    """Returns the directory of the unpacked package."""
    if (name, MACHINE) not in GCC_BUILDS:
        raise ReleaseError(f"no build of {name} is pinned for {MACHINE}. Add one to packaging/release/downloads.py, or use ./dev package.")
    platform, build, checksum = GCC_BUILDS[name, MACHINE]
    stem = f"{name}-{GCC_VERSION}-{build}"
    unpacked = CACHE / "downloads" / stem
    if unpacked.exists():
        return unpacked
    archive = unpacked.with_name(f"{stem}.conda")
    run(ROOT / "packages/download.sh", name, checksum, archive, f"https://conda.anaconda.org/conda-forge/{platform}/{archive.name}")
    with zipfile.ZipFile(archive) as package, tempfile.TemporaryDirectory(dir=archive.parent) as scratch:
        content = Path(scratch, "content")
        content.mkdir()
        run("tar", "-xf", package.extract(f"pkg-{stem}.tar.zst", scratch), "-C", content)
        content.rename(unpacked)
    return unpacked


@functools.cache
def patchelf() -> Path:
    """Debian 12's patchelf cannot rename symbols."""
    requirements = ROOT / "packages/patchelf-python.txt"
    environment = CACHE / "patchelf"
    installed = environment / "installed.txt"
    if not installed.exists() or installed.read_text() != requirements.read_text():
        run(sys.executable, "-m", "venv", "--clear", environment)
        run(environment / "bin/pip", "install", "--disable-pip-version-check", "--require-hashes", "-r", requirements)
        installed.write_text(requirements.read_text())
    return environment / "bin/patchelf"
