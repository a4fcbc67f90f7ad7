"""The pages on configuration have all their tables and quotations. site/examples.py checks their routes."""
import json
import os
import pathlib
import re
import runpy
import subprocess

import bridge

DOCS = pathlib.Path(os.environ["MQB_TEST_DOCS"])
OPTION_TABLES = runpy.run_path(str(DOCS.parent / "site/option_tables.py"))


def table_of(selector):
    """The rows of a generated option table."""
    return [line for line in OPTION_TABLES["block"](bridge.BINARY, selector).splitlines() if line.startswith("|")]


class Docs(bridge.Case):
    def test_tables_of_stores_and_plugins(self):
        self.assert_tables("components/stores.md", "embedded://", "memory://", "mongodb://")
        for name in ("otel", "split", "json_schema", "compression", "encryption", "pack", "dir_spool", "memory"):
            self.assert_tables(f"../plugins/{name}/README.md", name)
        self.assert_tables("../plugins/pack/README.md", "unpack")

    def assert_tables(self, page, *selectors):
        for selector in selectors:
            self.assertTrue("\n".join(table_of(selector)) in (DOCS / page).read_text(), f"{page} lacks the current table of {selector}")

    def test_the_file_page_has_its_tables(self):
        self.assert_tables("../plugins/file/README.md", "file", "file.csv", "file.rolling", "file.encryption")

    def test_associations_and_rpc(self):
        for page, example in (("associations.md", "rabbitmq-kafka.yaml"), ("ibm-mq.md", "rpc.yaml")):
            self.assertIn((DOCS / "../examples/associations" / example).read_text(), (DOCS / "components" / page).read_text())

    def test_each_endpoint_made_of_endpoints_has_its_table(self):
        text = (DOCS / "components/structural-endpoints.md").read_text()
        for name in ("switch", "fanout", "request", "response", "reader", "fanin", "sequence", "stream_buffer"):
            with self.subTest(name):
                section = re.search(rf"(?m)^## {name}\n(.*?)(?=^## |\Z)", text, flags=re.S | re.M)[1]
                said = json.loads(self.bridge("describe", name, "--json").stdout)
                rows = [line for line in section.splitlines() if line.startswith("|")]
                self.assertEqual(rows, table_of(name) if "properties" in said["schema"] else [])

    def test_each_middleware_that_is_built_in_has_its_table(self):
        text = (DOCS / "components/steps.md").read_text()
        no_plugins = bridge.environment() | {"MQB_PLUGIN_PATH": "/nowhere"}
        schema = subprocess.run([bridge.BINARY, "schema"], cwd=self.folder, env=no_plugins, capture_output=True, text=True, timeout=bridge.PATIENCE)
        built_in = set(re.findall(r'"(?:input|output)-middleware-(\w+)":', schema.stdout))
        # The plugins beside the program are found in any case: they have pages of their own.
        plugins = json.loads(self.bridge("plugins", "--json").stdout)
        built_in -= {offer["name"] for plugin in plugins for offer in plugin.get("offers", []) if offer["kind"] == "middleware"}
        sections = dict(re.findall(r"(?m)^## (\w+)\n(.*?)(?=^## |\Z)", text, flags=re.S | re.M))
        self.assertEqual(set(sections), built_in, schema.stderr)
        for name, section in sections.items():
            with self.subTest(name):
                rows = [line for line in section.splitlines() if line.startswith("|")]
                self.assertEqual(rows, table_of(name))


if __name__ == "__main__":
    bridge.main()
