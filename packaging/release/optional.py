"""Packs an optional plugin as an archive for `mqbridge plugins install`, and adds it to the checksums of a finished release.

usage: optional.py PLUGIN_DIRECTORY DIST_DIRECTORY NAME"""

import re
import shutil
import sys
import tempfile
from pathlib import Path

import archives
from common import MACHINE, ROOT, copy_file, run


def pack(plugins: Path, dist: Path, name: str) -> Path:
    (version,) = re.findall(r'#define MQB_SDK_VERSION "(.*)"', (ROOT / "sdk/include/mqb/sdk/version.hpp").read_text())
    suffix = f"{version}-linux-{MACHINE}"
    dist.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as scratch:
        target = Path(scratch, "plugin")
        # The drivers that a user or a test has added are not ours to distribute.
        shutil.copytree(plugins / name, target / name, ignore=lambda folder, files: files if Path(folder).name == "drivers" else [])
        copy_file(plugins / f"{name}.plugin.json", target / f"{name}.plugin.json")
        copy_file(ROOT / "LICENSE", target / name / "LICENSE")
        archive = archives.write_plugin_archive(dist, target, name, suffix)
    checksums = dist / f"SHA256SUMS-{MACHINE}"
    if checksums.exists():
        others = [line for line in checksums.read_text().splitlines(keepends=True) if archive.name not in line]
        checksums.write_text("".join(others) + run("sha256sum", archive.name, f"{archive.name}.sha256", cwd=dist))
    return archive


if __name__ == "__main__":
    print(pack(Path(sys.argv[1]), Path(sys.argv[2]), sys.argv[3]))
