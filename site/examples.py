"""Checks each YAML block of the manual with `mqbridge check --strict`. A fragment is first completed to a route file.

usage: examples.py check MQBRIDGE [PAGE…]
"""

import base64
import os
import re
import subprocess
import sys
import tempfile
import textwrap
from pathlib import Path

from page_blocks import ROOT, Block, PageError, manual_pages, parse_page, save_file

SIDES = {"input": "input: {file: {path: in.jsonl}}\n", "output": "output: {file: {path: out.jsonl}}\n"}
CAPTURE_OUTPUT = "output: {file: {path: out.jsonl, format: envelope}}\n"  # it must be able to mark a delete
SECRET_PATH = re.compile(r"(\$\{file:|\b(?:ca|cert|\w*key|\w*token)_file: \"?)/?(\w[\w./-]*)")
SECRET = base64.b64encode(bytes(range(32))).decode()  # also valid as an encryption key
MAX_WORDS_BEFORE_EXAMPLE = 80


def top_level_keys(text: str) -> set[str]:
    return set(re.findall(r"^(\w+):", text, re.M))


def file_with_route(route: str) -> str:
    sides = SIDES | {"output": CAPTURE_OUTPUT} if re.search(r"(?m)^input:.*\n?\s*(\w+_cdc|mongodb):", route) else SIDES
    missing = [text for side, text in sides.items() if side not in top_level_keys(route)]
    return "routes:\n  example:\n" + textwrap.indent(route + "".join(missing), "    ")


def supply_secrets(text: str, directory: Path) -> str:
    """Creates the secret files that a route names, and returns the route with their paths made relative."""
    for _, path in SECRET_PATH.findall(text):
        if not (directory / path).exists():
            save_file(directory / path, SECRET)
    return SECRET_PATH.sub(r"\1\2", text)


def missing_optional_plugin(diagnostics: str) -> str | None:
    """A normal build lacks the optional plugins and the example plugins, which have builds and tests of their own."""
    for name in re.findall(r'no plugin offers the \w+ "(\w+)"', diagnostics):
        if (ROOT / f"plugins/{name}/build.sh").exists() or (ROOT / f"examples/{name}-plugin").exists():
            return str(name)
    return None


class Checker:
    def __init__(self, program: str) -> None:
        self.program = os.path.abspath(program)
        self.route_keys = set(re.findall(r"^  (\w+)  ", self.describe("route").partition("\nBeside")[0], re.M))
        self.errors: list[str] = []
        self.unchecked: list[str] = []
        self.count = 0

    def describe(self, name: str) -> str:
        return subprocess.run([self.program, "describe", name, "--all"], capture_output=True, text=True, check=False).stdout

    def route_file(self, block: Block, previous_file: str) -> str:
        fragment = block.body
        keys = top_level_keys(fragment)
        is_file_of_one_route = block.file_name and keys >= SIDES.keys()
        if "routes" in keys or is_file_of_one_route:
            return fragment
        if keys == {"tests"}:
            return previous_file + fragment
        if keys & self.route_keys:
            return file_with_route(fragment)
        if len(keys) == 1 and re.match(r"\w+: endpoint", self.describe(*keys)):
            return file_with_route("output:\n" + textwrap.indent(fragment, "  "))
        return fragment + file_with_route("")

    def report(self, page: Path, line: int, text: str) -> None:
        self.errors.append(str(PageError(page, line, text)))

    def check_route(self, page: Path, block: Block, text: str, directory: Path) -> None:
        name = block.file_name or "routes.yaml"
        save_file(directory / name, supply_secrets(text, directory))
        environment = {key: os.environ[key] for key in ("PATH", "MQB_PLUGIN_PATH") if key in os.environ}
        environment |= {"HOME": str(directory), "PWD": str(directory), "MQB_STATE_DIR": "state", "MQB_CONTAINER_MEMORY": "none"}
        environment |= block.variables
        command = [self.program, "check", "--strict", name]
        result = subprocess.run(command, cwd=directory, env=environment, input="", capture_output=True, text=True, check=False)
        if plugin := missing_optional_plugin(result.stderr):
            self.unchecked.append(str(PageError(page, block.line, f"not checked, because the plugin {plugin} is not built")))
            return
        self.count += 1
        expected = (2, block.output) if "diagnostics" in block.markers else (0, "")
        if (result.returncode, result.stderr) != expected:
            self.report(page, block.line, f"check --strict exits with {result.returncode}:\n{textwrap.indent(result.stderr, '    ')}")

    def check_introduction(self, page: Path) -> None:
        text = page.read_text()
        is_component = page.is_relative_to(ROOT / "plugins") and "<!-- options: " in text
        introduction = re.sub("<!--.*-->", "", text.partition("```")[0])
        if is_component and len(introduction.split()) > MAX_WORDS_BEFORE_EXAMPLE:
            self.report(page, 1, f"a component's page needs an example within its first {MAX_WORDS_BEFORE_EXAMPLE} words")

    def check_page(self, page: Path) -> None:
        self.check_introduction(page)
        try:
            blocks = parse_page(page).blocks
        except PageError as error:
            self.errors.append(str(error))
            return
        with tempfile.TemporaryDirectory() as scratch:
            for block in blocks:
                if block.file_name:
                    save_file(Path(scratch, block.file_name), block.body)
            text = ""
            for block in blocks:
                if block.language in ("yaml", "yml") and "foreign" not in block.markers:
                    text = self.route_file(block, text)
                    self.check_route(page, block, text, Path(scratch))


def main(program: str, pages: list[Path]) -> None:
    checker = Checker(program)
    for page in pages or manual_pages():
        checker.check_page(page)
    print(*checker.unchecked, f"{checker.count} examples checked", sep="\n")
    if checker.errors:
        sys.exit("\n".join(checker.errors))


if __name__ == "__main__":
    if len(sys.argv) < 3 or sys.argv[1] != "check":
        sys.exit(__doc__)
    main(sys.argv[2], [Path(page).resolve() for page in sys.argv[3:]])
