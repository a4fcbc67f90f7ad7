"""Writes the files of a release. ./dev release calls this after the build.

usage: release.py BUILD_DIRECTORY DIST_DIRECTORY PLUGIN…"""

import os
import shutil
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

import manifests
import npm_package
import portable
import wheel_package
from common import MACHINE, ReleaseError, run


def build_debian_packages(build: Path, dist: Path) -> None:
    with tempfile.TemporaryDirectory() as scratch:
        run("cpack", "--config", build / "CPackConfig.cmake", "-G", "DEB", "-B", scratch)
        for package in Path(scratch).glob("*.deb"):
            shutil.move(package, dist)


def build_release(build: Path, dist: Path, plugins: Sequence[str]) -> None:
    version = run(build / "bin/mqbridge", "--version").split()[1]
    separate = [plugin for plugin in plugins if manifests.has_own_archive(plugin)]
    bundled = [plugin for plugin in plugins if plugin not in separate]
    shutil.rmtree(dist, ignore_errors=True)
    dist.mkdir()
    print("dev: packing the tarball and the image", file=sys.stderr)
    portable.build_archives(build, dist, version, bundled, separate)
    print("dev: packing the Python and Node packages", file=sys.stderr)
    wheel_package.build(build, dist, version, bundled)
    npm_package.build(build, dist, version, bundled)
    print("dev: packing the Debian packages", file=sys.stderr)
    build_debian_packages(build, dist)
    # Written last, so that it marks a complete release.
    (dist / f"SHA256SUMS-{MACHINE}").write_text(run("sha256sum", *sorted(os.listdir(dist)), cwd=dist))


if __name__ == "__main__":
    os.umask(0o022)
    try:
        build_release(Path(sys.argv[1]).resolve(), Path(sys.argv[2]).resolve(), sys.argv[3:])
    except ReleaseError as error:
        sys.exit(f"dev: {error}")
