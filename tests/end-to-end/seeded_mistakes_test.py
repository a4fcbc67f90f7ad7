"""A single mistake in a route file of the manual gets one error, whose fix restores the route's options when a program applies it.

MQB_SEED chooses other mistakes, MQB_LONG=1 makes many more, and MQB_VERBOSE=1 prints those that are not fixed.
"""

import json
import os
import random
import re
import subprocess
import sys
import unittest
from dataclasses import dataclass
from pathlib import Path

import bridge
import yaml
from mistake_makers import MAKERS

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "site"))
import examples
import page_blocks

SEED = int(os.environ.get("MQB_SEED", "1"))
MISTAKES_PER_KIND = 100 if os.environ.get("MQB_LONG") else 8


@dataclass
class Example:
    page: page_blocks.Page
    block: page_blocks.Block
    text: str | None = None  # empty if it is not valid with the plugins of this build
    options: dict | None = None


def scalar_at(text, line, column):
    """The start and end of the key or value at a position."""
    for token in yaml.scan(text):
        if isinstance(token, yaml.ScalarToken) and (token.start_mark.line + 1, token.start_mark.column + 1) == (line, column):
            return token.start_mark.index, token.end_mark.index
    return None


def with_fix(text, error):
    """Follows the error to the letter. None if it has no fix in one of the three forms."""
    if span := re.search(r"; (?:replace|remove) lines? (\d+)(?: to (\d+))?", error["text"]):
        lines = text.split("\n")
        first, last = int(span[1]), int(span[2] or span[1])
        return "\n".join([*lines[: first - 1], *error.get("excerpt", "").splitlines(), *lines[last:]])
    name = re.search(r'(?:did you mean "?|; use ")(\w+)', error["text"])
    value = re.search(r"""; write ("[^"]*"|'[^']*')""", error["text"])
    place = scalar_at(text, error["line"], error["column"]) if name or value else None
    return place and text[: place[0]] + (name or value)[1] + text[place[1] :]


class SeededMistakes(bridge.Case):
    def setUp(self):
        super().setUp()
        os.environ["MQB_PLUGIN_PATH"] = str(bridge.PLUGINS)
        self.checker = examples.Checker(bridge.BINARY)

    def run_on(self, example, text, *command):
        directory = self.directory_of(example)
        (directory / "mistaken.yaml").write_text(text)
        environment = {"MQB_PLUGIN_PATH": str(bridge.PLUGINS), "HOME": str(directory), "PWD": str(directory), "MQB_STATE_DIR": "state"}
        environment |= {"MQB_CONTAINER_MEMORY": "none"} | example.block.variables
        return subprocess.run(
            [bridge.BINARY, *command, "mistaken.yaml"], cwd=directory, env=environment, capture_output=True, text=True, check=False
        )

    def directory_of(self, example):
        directory = Path(self.folder, str(example.page.path.relative_to(page_blocks.ROOT)).replace("/", "-"))
        if not directory.exists():
            directory.mkdir()
            for block in example.page.blocks:
                if block.file_name:
                    page_blocks.save_file(directory / block.file_name, block.body)
        return directory

    def options(self, example, text):
        done = self.run_on(example, text, "explain", "--resolved")
        return json.loads(done.stdout) if done.returncode == 0 else None

    def text_of(self, example):
        if example.text is None:
            text = examples.supply_secrets(self.checker.route_file(example.block, ""), self.directory_of(example))
            example.options = self.options(example, text)
            example.text = text if example.options else ""
        return example.text

    def is_fixed(self, example, text):
        """None if the text is valid, because then the mistake has only changed its meaning."""
        report = json.loads(self.run_on(example, text, "check", "--json").stdout)
        errors = [finding for finding in report["findings"] if finding["severity"] == "error"]
        if not errors:
            return None
        try:
            fixed = with_fix(text, errors[0]) if len(errors) == 1 else None
        except yaml.YAMLError:
            fixed = None
        if fixed and self.options(example, fixed) == example.options:
            return True
        if os.environ.get("MQB_VERBOSE"):
            print(f"--- {example.page.path}:{example.block.line}\n{text}")
            print(*(f"{error['line']}:{error['column']} {error['text']}\n{error.get('excerpt', '')}".strip() for error in errors), sep="\n")
        return False

    def results_of(self, kind, all_examples):
        chance = random.Random(f"{SEED} {kind}")
        results = []
        for example in chance.sample(all_examples, len(all_examples)) * (4 if os.environ.get("MQB_LONG") else 1):
            variants = list(MAKERS[kind](self.text_of(example), chance)) if self.text_of(example) else []
            result = self.is_fixed(example, chance.choice(variants)) if variants else None
            if result is not None:
                results.append(result)
            if len(results) == MISTAKES_PER_KIND:
                break
        return results

    def test_nine_of_ten_mistakes_get_one_error_whose_fix_restores_the_route(self):
        all_examples = [
            Example(page, block)
            for page in map(page_blocks.parse_page, page_blocks.manual_pages())
            for block in page.blocks
            if block.language == "yaml" and not {"foreign", "diagnostics"} & block.markers.keys()
        ]
        total = []
        for kind in MAKERS:
            results = self.results_of(kind, all_examples)
            print(f"{kind}: {sum(results)} of {len(results)}")
            self.assertTrue(results, kind)
            total += results
        print(f"all: {sum(total)} of {len(total)}")
        self.assertGreaterEqual(sum(total), 0.9 * len(total))


if __name__ == "__main__":
    unittest.main()
