"""Every bundled endpoint has an adapter, and the tables of docs/details/delivery-guarantees.md agree with the adapters and with `check`."""

import importlib
import json
import pkgutil
import re

import adapters
import bridge
import promise
import suite
import yaml

SIDES = ("input", "output")
ADAPTERS = {module.name: importlib.import_module(f"adapters.{module.name}") for module in pkgutil.iter_modules(adapters.__path__)}
ENDPOINTS = [kind for adapter in ADAPTERS.values() for kind in suite.endpoints_of(adapter)]
WITHOUT_ADAPTER = {
    "static": "it generates its messages, so there is no source that could fail",
    "timer": "it generates its messages; plugins/timer/tests/timer_test.py has its crash and restart",
    "null": "it discards its messages, so there is no destination that could fail",
    "file_table": "it responds to lookups from a file that it only reads, and stores no message",
    "association_control": "it executes commands on the associations of its own host, and carries no messages",
    "ibmmq_rpc": "it returns each outcome to its caller, who decides whether to retry; plugins/ibmmq/tests has its faults",
    **dict.fromkeys(("meilisearch", "qdrant", "typesense"), "it is http_bulk with fixed requests, which plugins/http_bulk/tests checks"),
}


def type_of(row):
    (name,) = yaml.safe_load(row)
    return name


def tested_rows(side):
    return {getattr(kind, side + "_row") for kind in ENDPOINTS} - {None}


class Coverage(bridge.Case):
    def options_of(self, name):
        """The same for all names of one endpoint."""
        description = json.loads(self.bridge("describe", name, "--json").stdout)
        return description["file"], tuple(description["schema"]["properties"])

    def test_every_bundled_endpoint_has_an_adapter_or_a_reason(self):
        bundled = {manifest.parent.name for manifest in promise.ROOT.glob("plugins/*/manifest")}
        plugins = [plugin for plugin in json.loads(self.bridge("plugins", "--json").stdout) if plugin["name"] in bundled]
        self.assertEqual({plugin["name"] for plugin in plugins}, bundled)
        offers = [offer for plugin in plugins for offer in plugin["offers"] if offer["kind"] == "endpoint"]
        for side, role in zip(SIDES, ("consumer", "publisher"), strict=True):
            tested = {self.options_of(name) for name in set(map(type_of, tested_rows(side)))}
            names = {offer["name"] for offer in offers if role in offer["sides"]} - WITHOUT_ADAPTER.keys()
            self.assertEqual([name for name in names if self.options_of(name) not in tested], [], f"{side}s without an adapter")

    def test_every_adapter_is_registered(self):
        registrations = (promise.ROOT / "tests/guarantees/CMakeLists.txt").read_text()
        self.assertCountEqual(re.findall(r"^mqb_add_adapter\((\w+)", registrations, re.M), ADAPTERS)

    def test_the_documented_rows_are_those_of_the_adapters(self):
        for side in SIDES:
            documented = {row for row in promise.documented_rows(side) if type_of(row) not in WITHOUT_ADAPTER}
            self.assertEqual(documented, tested_rows(side))

    def test_each_row_has_the_capabilities_that_check_prints_and_the_suite_tests(self):
        for side in SIDES:
            durability = {getattr(kind, side + "_row"): kind.is_durable for kind in ENDPOINTS}
            for row, columns in promise.documented_rows(side).items():
                with self.subTest(f"{side} {row}"):
                    is_durable = durability.get(row, type_of(row) == "static")
                    self.assertEqual(promise.capabilities(self, side, yaml.safe_load(row), is_durable), columns)


if __name__ == "__main__":
    bridge.main()
