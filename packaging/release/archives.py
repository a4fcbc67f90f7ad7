"""Writes tar archives whose owners, modes and times do not depend on who built them."""

import gzip
import hashlib
import os
import tarfile
import time
from collections.abc import Mapping
from pathlib import Path

TIMESTAMP = int(os.environ.get("SOURCE_DATE_EPOCH") or time.time())


def write_tar(target: Path, directory: Path, top: str = "", access: Mapping[str, tuple[int, int]] | None = None) -> None:
    """Archives the directory's content under `top`. Members belong to root, unless `access` gives their owner and mode."""

    def normalise(member: tarfile.TarInfo) -> tarfile.TarInfo:
        mode = 0o755 if member.mode & 0o100 else 0o644
        member.uid, member.mode = (access or {}).get(member.name, (0, mode))
        member.gid = member.uid
        member.uname = member.gname = ""
        member.mtime = TIMESTAMP
        return member

    entries = {top: directory} if top else {path.name: path for path in sorted(directory.iterdir())}
    with tarfile.open(target, "w") as archive:
        for name, path in entries.items():
            archive.add(path, name, filter=normalise)


def compress(content: bytes) -> bytes:
    return gzip.compress(content, compresslevel=6, mtime=0)


def write_tarball(target: Path, directory: Path, top: str) -> None:
    write_tar(target, directory, top)
    target.write_bytes(compress(target.read_bytes()))


def write_plugin_archive(dist: Path, directory: Path, plugin: str, suffix: str) -> Path:
    """Packs the directory in the layout of docs/operate/managing-plugins.md, and writes the archive's checksum beside it."""
    target = dist / f"mqbridge-plugin-{plugin}-{suffix}.tar.gz"
    write_tarball(target, directory, f"mqbridge-plugin-{plugin}")
    Path(f"{target}.sha256").write_text(f"{hashlib.sha256(target.read_bytes()).hexdigest()}  {target.name}\n")
    return target
