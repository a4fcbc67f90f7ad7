"""Parses the advice of a page, and applies its settings to the page's route. CONTRIBUTING.md describes the markers."""

import dataclasses
import re
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml  # type: ignore[import-untyped]
from page_blocks import Block, Page, PageError

MARKER = re.compile(r"<!-- (\w+): (.*?) -->")
REMOVE = "REMOVE"
DEFAULT_ROUTE = "routes: {example: {input: {file: {path: in.jsonl}}, output: {file: {path: out.jsonl}}}}\n"


@dataclass
class Edit:
    settings: dict[str, Any]  # by their dotted paths in the route, or with a leading dot in the file
    file_name: str | None
    keeps_result: bool


@dataclass
class Advice:
    """A row of a table of symptoms, or a line under "If it fails"."""

    line: int
    text: str  # without its markers
    edits: list[Edit] = dataclasses.field(default_factory=list)
    foreign: list[str] = dataclasses.field(default_factory=list)

    @property
    def code_spans(self) -> list[str]:
        return re.findall(r"`([^`]+)`", self.text)

    @property
    def quotations(self) -> list[str]:
        return re.findall(r'"([^"]+)"', re.sub(r"`[^`]+`", "", self.text))


def parse_line(path: Path, number: int, line: str) -> Advice:
    advice = Advice(number, MARKER.sub("", line))
    for name, value in MARKER.findall(line):
        if name == "foreign":
            advice.foreign.append(value)
            continue
        if name not in ("try", "check"):
            raise PageError(path, number, f"unknown marker `{name}`; advice takes try, check and foreign")
        try:
            settings = yaml.safe_load("{" + value + "}")
        except yaml.YAMLError as error:
            raise PageError(path, number, f"the marker is not YAML: {error}") from None
        file_name = settings.pop("file", None)
        advice.edits.append(Edit(settings, file_name, name == "try"))
    return advice


def parse_advice(path: Path) -> list[Advice]:
    found = []
    is_in_section = is_in_table = is_in_block = False
    for number, line in enumerate(path.read_text().splitlines(), 1):
        if line.lstrip().startswith("```"):
            is_in_block = not is_in_block
        elif is_in_block:
            continue
        elif line.startswith("#"):
            is_in_section = line.endswith("# If it fails")
        elif line.startswith("| Symptom |") or not line.strip():
            is_in_table = bool(line.strip())
        elif (is_in_section or is_in_table) and not line.startswith("|-"):
            found.append(parse_line(path, number, line))
    return found


def route_block(page: Page, edit: Edit) -> Block:
    """The file that the edit names, or else the page's first route file. A page without one gets a route between two files."""
    for block in page.blocks:
        if block.language == "yaml" and block.file_name and edit.file_name in (None, block.file_name):
            return block
    if edit.file_name:
        raise LookupError(f"the page has no file {edit.file_name}")
    return Block(1, "yaml", DEFAULT_ROUTE, {}, {})


def set_option(route: Any, path: str, value: Any) -> None:
    """Every key but the last must exist, so that advice cannot outlive the part of the route that it is about."""
    *parents, last = [int(key) if key.isdigit() else key for key in path.split(".")]
    try:
        for key in parents:
            route = route[key]
        if value == REMOVE:
            del route[last]
        else:
            route[last] = value
    except (LookupError, TypeError):
        raise LookupError(f"the page's route has no place for {path}") from None


def edited_block(block: Block, edit: Edit) -> Block:
    document = yaml.safe_load(block.body)
    route = next(iter(document["routes"].values())) if "routes" in document else document
    for path, value in edit.settings.items():
        set_option(document if path.startswith(".") else route, path.removeprefix("."), value)
    markers = block.markers | {"file": block.file_name} if block.file_name else block.markers
    return dataclasses.replace(block, body="# with advice\n" + yaml.safe_dump(document, sort_keys=False), markers=markers)


def with_advice(page: Page) -> Page | None:
    """The page as a reader has it who has followed all advice that keeps its result. None if it has no such advice."""
    edits = [edit for advice in parse_advice(page.path) for edit in advice.edits if edit.keeps_result]
    result = dataclasses.replace(page, blocks=list(page.blocks))
    for edit in edits:
        block = route_block(result, edit)
        result.blocks[result.blocks.index(block)] = edited_block(block, edit)
    return result if edits else None
