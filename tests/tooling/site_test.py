"""The parts of the site's build that need no MkDocs. `./dev ci docs` builds the whole site."""

import pathlib
import sys

import bridge

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "docs"))

from check_links import broken_links  # noqa: E402
from component_reference import component_pages  # noqa: E402
from site_pages import Manual, convert  # noqa: E402


class Site(bridge.Case):
    def test_missing_pages_and_anchors_and_external_scripts_are_reported(self):
        self.write("b.html", '<h1 id="here">B</h1><a href="#here"></a><a href="https://example.invalid"></a>')
        self.write("a.html", '<a href="b.html#here"><a href="b.html#gone"><a href="c.html"><script src="//example.invalid/x.js"></script>')
        expected = [
            "a.html: b.html#gone names a heading that does not exist",
            "a.html: c.html does not exist",
            "a.html: //example.invalid/x.js is loaded from another host; add the file to docs/",
        ]
        self.assertEqual(broken_links(self.folder), expected)

    def test_links_outside_code_are_followed(self):
        self.write("a.md", "[`source`](b.hpp) `[x](y)`\n```\n[x](y)\n```\n[gone](c.md#d)\n")
        self.write("b.hpp", "int answer();")
        manual = Manual(self.folder, {})
        manual.add("a.md")
        self.assertEqual(manual.errors, ["a.md:5: c.md is not in the repository"])
        self.assertIn("[`source`](source/b.hpp.md)", manual.pages["a.md"])
        self.assertIn("int answer();", manual.pages["source/b.hpp.md"])

    def test_lists_and_tables_are_converted_and_code_is_kept(self):
        self.assertEqual(convert("Text:\n- a\n  - b\n- c\n"), "Text:\n\n- a\n    - b\n- c\n")
        self.assertEqual(convert("| `a \\| b` | c \\| d |\n"), "| `a | b` | c \\| d |\n")
        code = "```yaml\nsteps:\n  - a\n  - b\n```\n"
        self.assertEqual(convert(code), code)

    def test_the_reference_has_each_kind_and_nested_options(self):
        pages = component_pages(ROOT, bridge.BINARY)
        for name in ("endpoint-switch", "endpoint-memory", "store-memory", "middleware-filter"):
            self.assertIn(f"]({name}.md)", pages["reference/index.md"])
        self.assertIn("| `separator` | string |", pages["reference/endpoint-file.md"].split("## `csv`")[1])
        self.assertIn("same options: `sled`, `sqlite`", pages["reference/store-embedded.md"])
        self.assertNotIn("reference/endpoint-scripted.md", pages)


if __name__ == "__main__":
    bridge.main()
