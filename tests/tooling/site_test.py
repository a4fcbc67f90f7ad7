"""The parts of the site's build that need no MkDocs. `./dev ci docs` builds the whole site."""

import pathlib
import sys

import bridge
import page_runner

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "site"))

from build_site import navigation  # noqa: E402
from check_links import broken_links  # noqa: E402
from citations import broken_citations  # noqa: E402
from component_reference import component_pages, metadata_page  # noqa: E402
from contents import contents_errors  # noqa: E402
from examples import Checker  # noqa: E402
from option_tables import block, meaning_cell, with_unit  # noqa: E402
from page_blocks import PageError, parse_page, save_file  # noqa: E402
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

    def test_a_missing_heading_is_reported_with_page_and_line(self):
        self.write("a.md", "# A `b`, c\n[x](#a-b-c)\n[x](#gone)\n[x](b.md#comment)\n")
        self.write("b.md", "```sh\n# comment\n```\n")
        manual = Manual(self.folder, {})
        manual.add("a.md")
        self.assertEqual(manual.errors, ["a.md:3: a.md has no heading #gone", "a.md:4: b.md has no heading #comment"])

    def test_pages_that_sources_cite_must_exist(self):
        (self.folder / "host").mkdir()
        self.write("host/a.cpp", "\n// See docs/gone.md.\n")
        self.assertEqual(broken_citations(self.folder), ["host/a.cpp:2: docs/gone.md is not in the repository"])

    def test_the_navigation_has_the_pages_of_the_index_and_of_the_list_of_endpoints(self):
        index = "# Manual\n## Components\n| [Steps](components/steps.md) |\n"
        pages = {"docs/README.md": index, "docs/components/endpoints.md": "| [`kafka`](../../plugins/kafka/README.md) |\n"}
        entries = navigation(pages)[-1]["Components"]
        self.assertEqual(entries[:2], [{"Steps": "docs/components/steps.md"}, {"kafka": "plugins/kafka/README.md"}])

    def test_metadata_keys_are_indexed_in_every_part_of_the_manual(self):
        pages = {"docs/details/types.md": "# Types\n`mqb.types`", "docs/decisions/0001-a.md": "# A\n`mqb.gone`"}
        self.assertEqual(metadata_page(pages).splitlines()[4:], ["| `mqb.types` | [Types](../docs/details/types.md) |"])

    def test_tables_have_durations_and_mark_defaults_that_depend_on_the_route(self):
        table = block(bridge.BINARY, "file")
        self.assertIn("| `fsync_interval` | duration | `1s` | output |", table)
        self.assertIn("| `format` | string | `jsonl`\\* | both |", table)
        self.assertNotIn("`fsync_interval`", block(bridge.BINARY, "file output", "common"))

    def test_numbers_get_their_units_and_aliases_follow_the_choices(self):
        for default, type_name, expected in (
            ("90000", "duration", "90s"),
            ("0", "duration", "0s"),
            ("5s", "duration", "5s"),
            ("1048576", "size", "1MiB"),
            ("1024", "integer", "1024"),
        ):
            self.assertEqual(with_unit(default, type_name), expected)
        self.assertEqual(meaning_cell("A mode. [a, b] (input only) (alias: kind)"), "A mode. One of `a`, `b`. Also written `kind`.")


class Contents(bridge.Case):
    def errors(self, titles, *links):
        """Writes the pages with these titles, and an index with the links under Tasks."""
        for path, title in titles.items():
            save_file(self.folder / path, f"# {title}\n")
        save_file(self.folder / "docs/README.md", "# Manual\n\n## Tasks\n\n" + "".join(f"| {link} |\n" for link in links))
        return contents_errors(self.folder)

    def test_subdirectories_decisions_and_pages_beside_their_code_are_accepted(self):
        titles = {
            "docs/tasks/keys-ids-and-s3.md": "Keys, ids and S3",
            "docs/tasks/logs/README.md": "Logs",
            "docs/decisions/0001-a.md": "0001: B",
            "plugins/a/README.md": "b",
        }
        links = ("[Keys, ids and S3](tasks/keys-ids-and-s3.md)", "[Logs](tasks/logs/README.md)", "[`b`](../plugins/a/README.md)")
        self.assertEqual(self.errors(titles, *links), [])

    def test_a_page_is_in_the_directory_of_its_section(self):
        self.assertEqual(
            self.errors({"docs/start/a.md": "A"}, "[A](start/a.md)"),
            ["docs/start/a.md:1: docs/README.md lists this page under Tasks, so it belongs in docs/tasks"],
        )

    def test_a_file_is_named_after_its_title(self):
        self.assertEqual(
            self.errors({"docs/tasks/a.md": "B c", "docs/tasks/d/README.md": "E"}, "[B c](tasks/a.md)", "[E](tasks/d/README.md)"),
            [
                'docs/tasks/a.md:1: the title is "B c", so a.md must be named b-c.md',
                'docs/tasks/d/README.md:1: the title is "E", so d must be named e',
            ],
        )

    def test_the_index_lists_each_page_once_under_its_title(self):
        self.assertEqual(
            self.errors({"docs/tasks/a.md": "A", "docs/tasks/b.md": "B"}, "[Other](tasks/a.md)", "[A](tasks/a.md#c)", "[D](tasks/d.md)"),
            [
                'docs/tasks/a.md:1: the title is "A", but docs/README.md has "Other"',
                "docs/tasks/a.md:1: docs/README.md lists this page more than once",
                "docs/README.md:1: docs/tasks/d.md is not a page",
                "docs/tasks/b.md:1: docs/README.md does not list this page",
            ],
        )


class Examples(page_runner.Case):
    WARNING = "```yaml\nsteps:\n  - types: {id: int64}\n```\n"

    def errors(self, text):
        checker = Checker(bridge.BINARY)
        checker.check_page(self.write("a.md", "# A\n" + text))
        return "\n".join(checker.errors)

    def run_text(self, text):
        self.follow(parse_page(self.write("a.md", "# A\n" + text)))

    def test_fragments_are_completed(self):
        for fragment in ("steps: [{filter: a > 1}]", "log: {level: debug}", "file: {path: a.csv}"):
            self.assertEqual(self.errors(f"```yaml\n{fragment}\n```\n"), "")

    def test_a_bad_example_is_reported_with_page_and_line(self):
        for text, error in (
            ("```yaml\ninput: {file: {paht: a}}\n```\n", "2: check .*paht"),
            (self.WARNING, "2: check .*warning"),
            (f"<!-- diagnostics -->\n{self.WARNING}```text\nanother\n```\n", "3: check "),
            ("```yaml\nroutes: {a: {input: {file: {paht: a}}}}\n```\n", "2: check .*paht"),
            ("```yaml\n# b.yaml\ninput: {file: {paht: a}}\noutput: {stdout: {}}\n```\n", "2: check .*b.yaml:2:.*paht"),
            ("<!-- skip -->\n", "2: unknown marker"),
            ("<!-- background -->\nText\n```sh\ntrue\n```\n", "2: this marker must"),
        ):
            with self.subTest(text):
                self.assertRegex(self.errors(text), f"(?s)a.md:{error}")

    def test_commands_share_their_variables_and_directory(self):
        self.run_text("```sh\nmkdir b; cd b\nn=1\nfalse # exit code 1\ncat <<END\n$n $PWD\nEND\n```\n\n```text\n1 …/b\n```\n")

    def test_a_bad_command_is_reported_with_page_and_line(self):
        for text, error in (
            ("```sh\necho 1; echo 2\n```\n\n```text\n1…\n```\n", "prints:\n1\n2"),
            ("```sh\nfalse | cat\ntrue\n```\n", "exits with 1"),
            ("```sh\necho 127.0.0.1:5432\n```\n", "no server for port 5432"),
            ("```yaml\n# b.yaml\nroutes: {}\n```\n", "no command uses b.yaml"),
        ):
            with self.subTest(text), self.assertRaisesRegex(PageError, f"(?s)a.md:2: .*{error}"):
                self.run_text(text)


if __name__ == "__main__":
    bridge.main()
