"""Checks everything that the manual's advice quotes: settings, options, commands, flags and error texts.

usage: advice.py check MQBRIDGE [PAGE…]
"""

import functools
import json
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml  # type: ignore[import-untyped]
from examples import Checker
from page_advice import Advice, edited_block, parse_advice, route_block
from page_blocks import ROOT, Page, PageError, manual_pages, pages_of_part, parse_page, save_file

SOURCE_DIRECTORIES = ("core", "host", "plugins", "sdk")
STRING_LITERAL = re.compile(r'"((?:[^"\\\n]|\\.)*)"')
SETTING = re.compile(r"([a-z_][\w.]*): (.+)")


@functools.cache
def product_texts() -> str:
    """The string literals of the product, one on each line. Retired names and those of mq-bridge do not count."""
    literals = []
    for directory in SOURCE_DIRECTORIES:
        for path in (ROOT / directory).rglob("*"):
            if path.suffix in (".cpp", ".hpp", ".json") and not re.search(
                r"test|mq_bridge|retired_names|conformance", str(path.relative_to(ROOT))
            ):
                joined = re.sub(r'"\s*\n\s*"', "", path.read_text(errors="replace"))
                literals += STRING_LITERAL.findall(joined)
    return "\n".join(literals).replace('\\"', '"')


def occurs_in(quotation: str, text: str) -> bool:
    """The product composes its messages, so the parts between `…`, numbers and colons are searched separately."""
    parts = [part.strip() for part in re.split(r"…|\b\d+\b|: ", quotation) if re.search(r"\w", part)]
    return all(re.search(rf"(?<!\w){re.escape(part)}(?!\w)", text, re.IGNORECASE) for part in parts)


def options_in(tree: Any, prefix: str = "") -> Iterator[tuple[str, Any]]:
    """Each dotted path in the tree, with a leading dot, and its value."""
    if isinstance(tree, list):
        for item in tree:
            yield from options_in(item, prefix)
    elif isinstance(tree, dict):
        for key, value in tree.items():
            yield f"{prefix}.{key}", value
            yield from options_in(value, f"{prefix}.{key}")


class AdviceChecker(Checker):
    @functools.cached_property
    def option_names(self) -> set[str]:
        paths = (path for path, _ in options_in(json.loads(self.output_of("schema"))))
        return {match[1] for path in paths if (match := re.search(r"\.properties\.(\w+)$", path))}

    def output_of(self, *arguments: str) -> str:
        return subprocess.run([self.program, *arguments], capture_output=True, text=True, check=True).stdout

    @functools.cached_property
    def help_texts(self) -> dict[str, str]:
        """By the words of each command; the program's own is under the empty string."""
        texts = {}
        pending = [""]
        while pending:
            command = pending.pop()
            texts[command] = self.output_of(*command.split(), "--help")
            if "SUBCOMMAND" in texts[command]:
                pending += [f"{command} {name}".strip() for name in re.findall(r"^  ([a-z][a-z-]*)  ", texts[command], re.M)]
        return texts

    def command_fault(self, words: list[str]) -> str | None:
        command = ""
        while words and (longer := f"{command} {words[0]}".strip()) in self.help_texts:
            command, words = longer, words[1:]
        if words and not words[0].startswith("-") and re.search(r"Usage:.* SUBCOMMAND", self.help_texts[command]):
            return f"has no command {words[0]}"
        known = self.help_texts[command] if command else "".join(self.help_texts.values())
        flags = [word.partition("=")[0] for word in words if word.startswith("--")]
        unknown = [flag for flag in flags if not re.search(rf"(?m)^  (-\w,)?{re.escape(flag)}[ ,\n]", known)]
        return f"has the unknown flag {unknown[0]}" if unknown else None

    def span_fault(self, span: str, advice: Advice, page: Page) -> str | None:
        tried = [option for edit in advice.edits for option in options_in(edit.settings)]
        values = [value for path, value in tried if path.endswith("." + span.partition(": ")[0])]
        setting = SETTING.fullmatch(span)
        if span in advice.foreign or (values and (not setting or yaml.safe_load(setting[2]) in values)):
            return None
        if any(span == value for _, value in tried):
            return None
        words = span.split()
        if words[0] == "mqbridge" or words[0] in self.help_texts or span.startswith("--"):
            return self.command_fault(words[1:] if words[0] == "mqbridge" else words)
        code = "".join(block.body for block in page.blocks)
        is_remedy = not advice.text.startswith("|") or f"`{span}`" in advice.text.partition(" | ")[2]
        is_option = all(name in self.option_names for name in span.split("."))
        if is_remedy and (setting or is_option) and not re.search(rf"\b{re.escape(span)}(?!\w)", code):
            return "is not tested; add it to the line in a marker such as <!-- try: output.file.OPTION: VALUE -->"
        if occurs_in(span, code) or occurs_in(span, product_texts()):
            return None
        return f"is neither in the product nor in the page's examples; if it is another program's, add <!-- foreign: {span} -->"

    def check_edits(self, advice: Advice, page: Page, directory: Path) -> None:
        for edit in advice.edits:
            if edit.keeps_result and ("run by" in page.markers or page.path not in pages_of_part("Start") + pages_of_part("Tasks")):
                self.report(page.path, advice.line, "e2e.manual_pages does not run this page; write `check:` instead of `try:`")
            try:
                block = edited_block(route_block(page, edit), edit)
            except LookupError as error:
                self.report(page.path, advice.line, str(error))
                continue
            block.line = advice.line
            self.check_route(page.path, block, block.body, directory)

    def check_advice(self, path: Path) -> None:
        page = parse_page(path)
        with tempfile.TemporaryDirectory() as scratch:
            for block in page.blocks:
                if block.file_name:
                    save_file(Path(scratch, block.file_name), block.body)
            for advice in parse_advice(path):
                self.check_edits(advice, page, Path(scratch))
                for span in advice.code_spans:
                    if fault := self.span_fault(span, advice, page):
                        self.report(path, advice.line, f"`{span}` {fault}")
                for quotation in advice.quotations:
                    if quotation not in advice.foreign and not occurs_in(quotation, product_texts()):
                        self.report(path, advice.line, f'the product has no text "{quotation}"')


def main(program: str, pages: list[Path]) -> None:
    checker = AdviceChecker(program)
    for page in pages or manual_pages():
        try:
            checker.check_advice(page)
        except PageError as error:
            checker.errors.append(str(error))
    print(*checker.unchecked, f"{checker.count} edits checked", sep="\n")
    if checker.errors:
        sys.exit("\n".join(checker.errors))


if __name__ == "__main__":
    if len(sys.argv) < 3 or sys.argv[1] != "check":
        sys.exit(__doc__)
    main(sys.argv[2], [Path(page).resolve() for page in sys.argv[3:]])
