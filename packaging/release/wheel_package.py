"""Packs the Python package, the program and the plugins as one wheel for all supported versions of Python."""

import base64
import hashlib
import shutil
import tempfile
import tomllib
import zipfile
from collections.abc import Sequence
from pathlib import Path

import elf
import tree
from common import MACHINE, ROOT, files_under

SOURCE = ROOT / "bindings/python"
PYTHON_TAG = "cp315-abi3"  # Py_LIMITED_API in bindings/python/object.hpp


def write_metadata(directory: Path, version: str, tag: str) -> None:
    project = tomllib.loads((SOURCE / "pyproject.toml").read_text())["project"]
    headers = [
        "Metadata-Version: 2.1",
        f"Name: {project['name']}",
        f"Version: {version}",
        f"Summary: {project['description']}",
        f"License: {project['license']}; bundled libraries: see mqbridge/share/doc/mqbridge",
        f"Requires-Python: {project['requires-python']}",
        "Description-Content-Type: text/markdown",
    ]
    directory.mkdir()
    (directory / "METADATA").write_bytes("\n".join(headers).encode() + b"\n\n" + (SOURCE / project["readme"]).read_bytes())
    (directory / "WHEEL").write_text(f"Wheel-Version: 1.0\nGenerator: mqbridge\nRoot-Is-Purelib: false\nTag: {tag}\n")
    (directory / "entry_points.txt").write_text("[console_scripts]\nmqbridge = mqbridge.__main__:main\n")
    shutil.copy(ROOT / "LICENSE", directory)


def write_archive(root: Path, record_name: str, wheel: Path) -> None:
    record = ""
    with zipfile.ZipFile(wheel, "w", zipfile.ZIP_DEFLATED, strict_timestamps=False) as archive:
        for file in files_under(root):
            name = file.relative_to(root)
            content = file.read_bytes()
            digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).decode().rstrip("=")
            record += f"{name},sha256={digest},{len(content)}\n"
            archive.write(file, name)
        archive.writestr(record_name, f"{record}{record_name},,\n")


def build(build: Path, dist: Path, version: str, plugins: Sequence[str]) -> None:
    # tree.stage checks this tag. auditwheel suggests a later one, because it counts the versions of the bundled libstdc++ as external.
    tag = f"{PYTHON_TAG}-manylinux_{elf.GLIBC[0]}_{elf.GLIBC[1]}_{MACHINE}"
    metadata = f"mqbridge-{version}.dist-info"
    # The file is named after the interpreter that CMake found, and an earlier configuration may have left another one.
    module = max(build.glob("bindings/_native.*.so"), key=lambda file: file.stat().st_mtime)
    with tempfile.TemporaryDirectory() as scratch:
        root = Path(scratch)
        tree.stage(build, root / "mqbridge", plugins, {"_native.abi3.so": module})
        shutil.copytree(SOURCE / "mqbridge", root / "mqbridge", ignore=shutil.ignore_patterns("__pycache__"), dirs_exist_ok=True)
        write_metadata(root / metadata, version, tag)
        write_archive(root, f"{metadata}/RECORD", dist / f"mqbridge-{version}-{tag}.whl")
