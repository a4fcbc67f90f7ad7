"""docs/operate/operating-a-host.md and docs/operate/dead-letters.md are run as written, and the table of variables is complete."""
import os
import pathlib
import re
import unittest

import bridge
import page_runner
from page_runner import page_blocks

DOCS = pathlib.Path(os.environ["MQB_TEST_DOCS"])
ROWS = "id,note\n1,short\n2," + "long " * 60 + "\n3,short\n"


class Operating(page_runner.Case):
    def test_the_page(self):
        self.assertGreater(self.run_page("operate/operating-a-host.md"), 15)

    def test_the_dead_letters_page(self):
        self.assertGreater(self.run_page("operate/dead-letters.md"), 8)

    def run_page(self, page):
        """Returns the number of commands."""
        self.write("orders.csv", ROWS)
        self.follow(page_blocks.parse_page(DOCS / page))
        return len(self.results)

    def start_background(self, command):
        super().start_background(command)
        self.until(lambda: "refused" in self.shell("mqbridge dlq list").stdout)


class Environment(unittest.TestCase):
    READ = re.compile(r'(?:getenv|\benvironment|variable_is|number_in_environment)\("(\w+)"[,)]')
    OTLP = re.compile(r'exporter_setting\("(\w+)"\)')

    def test_each_variable(self):
        """The table of docs/operate/operating-a-host.md has what the program and its plugins read, and nothing else."""
        read = set()
        for room in ("host", "plugins", "sdk/include"):
            for file in (DOCS.parent / room).rglob("*.?pp"):
                if not file.name.endswith("_test.cpp"):
                    read |= set(self.READ.findall(file.read_text()))
                    read |= {"OTEL_EXPORTER_OTLP_" + name for name in self.OTLP.findall(file.read_text())}
        section = (DOCS / "operate/operating-a-host.md").read_text().split("\n## Environment\n")[1].split("\n## ")[0]
        told = {name for row in re.findall(r"^\| (`.*?) \|.*$", section, re.M) for name in re.findall(r"`([A-Z_]+)`", row)}
        told |= set(re.findall(r"`(MQB_[A-Z_]+)`", section))
        self.assertGreater(len(read), 8)
        self.assertEqual(told - {"MQB__PATH__TO__KEY"}, read)


if __name__ == "__main__":
    bridge.main()
