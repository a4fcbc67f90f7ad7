"""Paths, errors and subprocesses for the scripts that build a release."""

import os
import platform
import shutil
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "mqbridge"
MACHINE = platform.machine()


class ReleaseError(Exception):
    """A failure that is reported without a traceback."""


def run(*command: str | Path, cwd: Path | None = None) -> str:
    """Returns the command's output."""
    result = subprocess.run(command, cwd=cwd, env=os.environ | {"LC_ALL": "C"}, capture_output=True, text=True, check=False)
    if result.returncode != 0:
        raise ReleaseError(f"{' '.join(map(str, command))} failed:\n{(result.stderr or result.stdout).strip()}")
    return result.stdout


def copy_file(source: Path, target: Path) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copyfile(source, target)


def files_under(directory: Path) -> list[Path]:
    return sorted(path for path in directory.rglob("*") if path.is_file())
