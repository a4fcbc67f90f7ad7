"""Reads plugins/NAME/manifest."""

import re

from common import ROOT, ReleaseError


def field(plugin: str, name: str) -> str:
    match = re.search(rf"^{name}: (.*)", (ROOT / "plugins" / plugin / "manifest").read_text(), re.M)
    return match[1].strip() if match else ""


def has_own_archive(plugin: str) -> bool:
    value = field(plugin, "Archive")
    if value not in ("", "separate"):
        raise ReleaseError(f"plugins/{plugin}/manifest: 'Archive: {value}' is unknown. Write 'Archive: separate' or remove the line.")
    if value and field(plugin, "Package") == "mqbridge":
        raise ReleaseError(f"plugins/{plugin}/manifest: a separate archive needs its own name. Write 'Package: mqbridge-plugin-NAME'.")
    return bool(value)


def bundled_plugins() -> list[str]:
    names = sorted(path.parent.name for path in ROOT.glob("plugins/*/manifest"))
    return [name for name in names if not has_own_archive(name)]
