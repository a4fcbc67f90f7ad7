"""Every example of the pages on configuration: a yaml block loads without a finding, or with those of the text block behind it. The tables
of middlewares, and of endpoints that are made of others, are those of the schemas."""
import json
import os
import pathlib
import re
import runpy
import subprocess

import bridge

DOCS = pathlib.Path(os.environ["MQB_TEST_DOCS"])
# An optional line of variables, the file, and optionally what is said of it.
EXAMPLE = re.compile(r"(?:<!-- env: (.*?) -->\n)?```yaml\n(.*?)```\n(?:\n```text\n(.*?)```\n)?", re.S)


OPTION_TABLES = runpy.run_path(str(DOCS / "option_tables.py"))


def table_of(selector):
    """The rows of a generated option table."""
    return [line for line in OPTION_TABLES["block"](bridge.BINARY, selector).splitlines() if line.startswith("|")]


class Docs(bridge.Case):
    def check(self, name, least):
        self.check_text((DOCS / name).read_text(), least)

    def check_text(self, text, least):
        examples = EXAMPLE.findall(text)
        self.assertEqual(len(examples), text.count("```yaml\n"))
        self.assertEqual(sum(1 for _, _, found in examples if found), text.count("```text\n"))
        self.assertGreaterEqual(len(examples), least)
        for variables, routes, found in examples:
            with self.subTest(routes):
                self.write("routes.yaml", routes)
                extra = dict(one.split("=", 1) for one in variables.split())
                done = subprocess.run([bridge.BINARY, "check", "routes.yaml"], cwd=self.folder, env=bridge.environment() | extra,
                                      stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=bridge.PATIENCE)
                self.assertEqual(done.stderr, found)
                is_wrong = any(": warning: " not in line for line in found.splitlines() if not line.startswith(" "))
                self.assertEqual(done.returncode, 2 if is_wrong else 0)

    def test_examples_of_route_files(self):
        self.check("routes.md", 11)

    def test_examples_of_middlewares(self):
        self.check("middleware.md", 5)

    def test_examples_of_kafka_guides(self):
        for plugin, page in (("kafka", "exactly-once.md"), ("schema_registry", "../plugins/schema_registry/README.md")):
            if all((bridge.PLUGINS / f"libmqb_{name}.so").exists() for name in ("kafka", plugin)):
                self.check(page, 1)

    def test_the_example_of_a_test_passes(self):
        self.check("testing.md", 1)
        self.assertIn("1 passed, 0 failed", self.bridge("test", "routes.yaml").stdout)

    def test_examples_and_tables_of_stores_and_otel(self):
        for page, names in (("stores.md", ("embedded://", "memory://", "mongodb://")), ("../plugins/otel/README.md", ("otel",)),
                            ("../plugins/split/README.md", ("split",)), ("../plugins/json_schema/README.md", ("json_schema",))):
            self.check(page, 1)
            for name in names:
                self.assertIn("\n".join(table_of(name)), (DOCS / page).read_text())

    def test_the_file_page_has_its_tables(self):
        for part in ("file", "file.csv", "file.rolling", "file.encryption"):
            self.assertIn("\n".join(table_of(part)), (DOCS / "../plugins/file/README.md").read_text())

    def test_recipes_for_brokers(self):
        self.check("brokers.md", 2)
        for name in ("amqp", "amqp1", "grpc", "http", "ibmmq", "kafka", "mongodb", "mqtt", "nats", "websocket", "zeromq"):
            # Blocks copied from examples/ have tests of their own.
            text = re.sub(r"<!-- from .*?\n```\n", "", (DOCS.parent / "plugins" / name / "README.md").read_text(), flags=re.S)
            # Kafka's login recipes are single endpoints, which kafka_logins_test checks.
            text = re.sub(r"```yaml\nkafka:\n.*?```\n", "", text, flags=re.S)
            self.check_text(text, 1)

    def test_examples_of_templates(self):
        # The blocks of text there are templates and what they give, which templates_test tries.
        text = re.sub(r"```text\n.*?```", "", (DOCS / "templates.md").read_text(), flags=re.S)
        self.check_text(text, 1)

    def test_examples_of_endpoints_made_of_endpoints(self):
        self.check("structural.md", 12)

    def test_associations_and_rpc(self):
        for page in ("associations.md", "ibm-mq-rpc.md", "../plugins/messageq/README.md"):
            self.check(page, 1)
        for page, example in (("associations.md", "rabbitmq-kafka.yaml"), ("ibm-mq-rpc.md", "rpc.yaml")):
            self.assertIn((DOCS / "../examples/associations" / example).read_text(), (DOCS / page).read_text())

    def test_each_endpoint_made_of_endpoints_has_its_table(self):
        text = (DOCS / "structural.md").read_text()
        for name in ("switch", "fanout", "request", "response", "reader", "fanin", "sequence", "stream_buffer"):
            with self.subTest(name):
                section = re.search(rf"(?m)^## {name}\n(.*?)(?=^## |\Z)", text, flags=re.S | re.M)[1]
                said = json.loads(self.bridge("describe", name, "--json").stdout)
                rows = [line for line in section.splitlines() if line.startswith("|")]
                self.assertEqual(rows, table_of(name) if "properties" in said["schema"] else [])

    def test_each_middleware_that_is_built_in_has_its_table(self):
        text = (DOCS / "middleware.md").read_text()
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
