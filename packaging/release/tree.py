"""Stages a relocatable installation: the program, plugins, their libraries and the notices."""

import json
from collections.abc import Mapping, Sequence
from pathlib import Path

import bundle
import manifests
import notices
from common import copy_file, run

PLUGINS = "lib/mqbridge/plugins"


def install(build: Path, destination: Path, component: str) -> None:
    run("cmake", "--install", build, "--prefix", destination.resolve(), "--component", component)


def rewrite_index(build: Path, library: Path) -> None:
    """An index records its plugin's size. Writing it also proves that the rewritten plugin loads."""
    index = library.with_suffix(".json")
    statements = [f"--{key}={text}" for key, text in json.loads(index.read_text()).items() if key in ("oldest_host", "tested")]
    run(build / "tools/mqb_plugin_index", *statements, library, index)


def stage(build: Path, destination: Path, plugins: Sequence[str], modules: Mapping[str, Path] | None = None) -> None:
    """`modules` are extensions for an interpreter, by their path in the destination. The result has no symbolic links."""
    install(build, destination, "runtime")
    for plugin in plugins:
        if manifests.field(plugin, "Package") != "mqbridge":
            install(build, destination, f"plugin_{plugin}")
    for file in list((destination / PLUGINS).iterdir()):
        if file.stem.removeprefix("libmqb_") not in plugins:
            file.unlink()
    for name, module in (modules or {}).items():
        copy_file(module, destination / name)

    origins = bundle.add_libraries(build, destination, is_embedded=bool(modules))
    for plugin in plugins:
        rewrite_index(build, destination / PLUGINS / f"libmqb_{plugin}.so")
    notices.add(destination, notices.libraries_of(build, plugins, origins))
