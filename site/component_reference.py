"""Generates the site's reference of all components from `mqbridge describe`, and its index of metadata keys."""

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

from option_tables import SIDES, Options, code_list, described_options, manifest_field, offered_names, query, table

KINDS = {
    "endpoint": "Endpoints",
    "middleware": "Steps",
    "handler": "Handlers",
    "store": "Stores",
    "format": "Formats",
    "service": "Services",
}


@dataclass
class Component:
    name: str
    kind: str
    plugin: str  # empty if the component is built in
    sides: list[str]
    summary: str
    options: Options
    aliases: list[str] = field(default_factory=list)

    @property
    def page(self) -> str:
        return f"{self.kind}-{self.name}.md"


def find_components(root: Path, program: str) -> list[Component]:
    """Names of one plugin with the same kind, sides and schema are listed under the first of them."""
    components: dict[str, Component] = {}
    for argument, plugin in offered_names(root, program):
        description = query(program, "describe", argument, "--json")
        sides = [SIDES[side] for side in description["sides"]]
        name = description["name"].removesuffix("://")
        schema = description["schema"]
        options = described_options(program, argument, "--all")
        component = Component(name, description["kind"], plugin, sides, schema.get("description", ""), options)
        identity = json.dumps([plugin or argument, component.kind, sides, schema])
        if identity in components:
            components[identity].aliases.append(component.name)
        else:
            components[identity] = component
    return sorted(components.values(), key=lambda component: component.name)


def guide(root: Path, component: Component) -> str:
    if component.kind == "store":
        return "docs/components/stores.md"
    for page in ("docs/components/steps.md", "docs/components/structural-endpoints.md"):
        if f"\n## {component.name}\n" in (root / page).read_text():
            return f"{page}#{component.name}"
    if not component.plugin:
        return "docs/components/route-files.md"
    for readme in (root / "plugins" / component.plugin).rglob("*.md"):
        if f"<!-- options: {component.name} -->" in readme.read_text():
            return str(readme.relative_to(root))
    return f"plugins/{component.plugin}/README.md"


def option_sections(options: Options) -> Iterator[str]:
    for parent in dict.fromkeys(option.parent for option in options):
        yield f"## `{parent}`" if parent else "## Options"
        yield table(options, parent)


def package(root: Path, component: Component) -> str:
    return f"`{manifest_field(root, component.plugin, 'Package')}`" if component.plugin else "built in"


def component_page(root: Path, component: Component) -> str:
    facts = [f"- Package: {package(root, component)}"]
    if component.sides:
        facts.append(f"- Sides: {', '.join(component.sides)}")
    if component.aliases:
        facts.append(f"- Names with the same options: {code_list(component.aliases)}")
    facts.append(f"- [Examples, behaviour and limits](../{guide(root, component)})")
    sections = option_sections(component.options)
    return "\n\n".join([f"# {component.name} ({component.kind})", component.summary, "\n".join(facts), *sections])


def component_pages(root: Path, program: str) -> dict[str, str]:
    """Returns the index and a page for each component, by their paths in the site."""
    components = find_components(root, program)
    index = ["# All components", "", "Each page lists all options of a component, as `mqbridge describe NAME --all` does."]
    for kind, title in KINDS.items():
        rows = [
            f"| [`{component.name}`]({component.page}) | {', '.join(component.sides) or '–'} | {package(root, component)} |"
            for component in components
            if component.kind == kind
        ]
        if rows:
            index += ["", f"## {title}", "", "| Name | Sides | Package |", "|---|---|---|", *rows]
    pages = {f"reference/{component.page}": component_page(root, component) for component in components}
    return pages | {"reference/index.md": "\n".join(index)}


def metadata_page(pages: dict[str, str]) -> str:
    """Indexes the first column of metadata tables, a plugin's own keys in its metadata section, and every `mqb.` key."""
    links: dict[str, list[str]] = {}
    for path, text in sorted(pages.items()):
        if not re.fullmatch(r"docs/(?!decisions/).+\.md|plugins/.*README\.md", path):
            continue
        tables = re.findall(r"^\| Metadata \|.*?(?:\n\n|\Z)|^## Metadata\n.*?(?=^#|\Z)", text, re.M | re.S)
        cells = " ".join(re.findall(r"^\|([^|]*)", "\n".join(tables), re.M))
        keys = re.findall(r"`([a-z][\w.*-]*)`", cells) + re.findall(r"`(mqb\.[\w.]*\w)`", text)
        keys += re.findall(rf"`({Path(path).parent.name}\.[\w.]*\w)`", "\n".join(tables))
        title = text.partition("\n")[0].removeprefix("# ")
        for key in set(keys):
            links.setdefault(key, []).append(f"[{title}](../{path})")
    rows = [f"| `{key}` | {', '.join(links[key])} |" for key in sorted(links)]
    return "\n".join(["# Metadata keys", "", "| Key | Pages |", "|---|---|", *rows])
