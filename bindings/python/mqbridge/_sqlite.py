"""Makes the engine use the interpreter's SQLite library. It must be imported before `_native`.

File locks belong to a process, so two copies of SQLite in it do not see each other's locks and can lose writes to a common database.
"""

import functools
import importlib
import logging
import os
import sys

OLDEST_VERSION = [3, 37]  # for sqlite3_changes64


def _share_library() -> bool:
    """Global symbols take precedence over those of the wheel's copy."""
    try:
        ctypes = importlib.import_module("ctypes")
        version = importlib.import_module("_sqlite3").sqlite_version
        if [int(part) for part in version.split(".")] < OLDEST_VERSION:
            return False
        ctypes.CDLL("libsqlite3.so.0", os.RTLD_NOLOAD | os.RTLD_GLOBAL)
    except (ImportError, OSError):  # both modules are optional, and some interpreters link SQLite statically
        return False
    return True


_is_shared = _share_library()


def warn_of_second_copy(configuration: str) -> None:
    if "sqlite" not in configuration:
        return
    for module in ["apsw"] if _is_shared else ["apsw", "sqlite3"]:
        if module in sys.modules:
            _warn_once(module)


@functools.cache
def _warn_once(module: str) -> None:
    logging.getLogger("mqbridge").warning(
        "the module %s has its own copy of SQLite; writes can be lost if it opens a database that mqbridge has open in this process, "
        "so use such a database from another process",
        module,
    )
