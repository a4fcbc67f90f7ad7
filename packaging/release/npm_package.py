"""Packs the Node package, the program and the plugins as an npm tarball without install scripts."""

import json
import shutil
import tempfile
from collections.abc import Sequence
from pathlib import Path

import archives
import tree
from common import MACHINE, ROOT, run

SOURCE = ROOT / "bindings/node"


def write_manifest(file: Path, version: str) -> None:
    manifest = json.loads((SOURCE / "package.json").read_text())
    del manifest["scripts"], manifest["devDependencies"]
    manifest["version"] = version
    manifest["bin"] = {"mqbridge": "native/bin/mqbridge"}
    manifest["cpu"] = [run("node", "--print", "process.arch").strip()]
    manifest["libc"] = ["glibc"]
    file.write_text(json.dumps(manifest, indent=2) + "\n")


def build(build: Path, dist: Path, version: str, plugins: Sequence[str]) -> None:
    with tempfile.TemporaryDirectory() as scratch:
        root = Path(scratch)
        tree.stage(build, root / "native", plugins, {"mqbridge.node": build / "bindings/mqbridge.node"})
        run(SOURCE / "node_modules/.bin/tsc", "--project", SOURCE, "--outDir", root / "lib")
        shutil.copy(SOURCE / "README.md", root)
        shutil.copy(ROOT / "LICENSE", root)
        write_manifest(root / "package.json", version)
        archives.write_tarball(dist / f"mqbridge-{version}-node-linux-{MACHINE}.tgz", root, "package")
