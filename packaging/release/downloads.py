"""The pinned download of a release: patchelf."""

import functools
import sys
from pathlib import Path

from common import CACHE, ROOT, run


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
