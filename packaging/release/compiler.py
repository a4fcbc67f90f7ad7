"""The run-time libraries of the compiler that built the release. Debian's are too old for it."""

import re
from pathlib import Path

from common import ReleaseError, run

# file: its name in the notices
LIBRARIES = {"libgcc_s.so.1": "libgcc", "libstdc++.so.6": "libstdcxx"}
# The GCC Runtime Library Exception, which is the same for Debian's version.
LICENSE = Path("/usr/share/doc/libstdc++6/copyright")


def program(build: Path) -> str:
    found = re.search(r"^CMAKE_CXX_COMPILER:\w+=(.+)", (build / "CMakeCache.txt").read_text(), re.M)
    if not found:
        raise ReleaseError(f"{build} is not configured. Run ./dev release.")
    return found[1]


def version(build: Path) -> str:
    return run(program(build), "-dumpfullversion").strip()


def libraries(build: Path) -> dict[str, Path]:
    return {name: Path(run(program(build), f"-print-file-name={name}").strip()) for name in LIBRARIES}
