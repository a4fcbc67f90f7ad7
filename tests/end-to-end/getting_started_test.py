"""Runs the parts of docs/start/getting-started.md that need no broker, as printed. tests/brokers/manual_pages_test.py runs all of it."""
import json
import re

import bridge
import page_runner
from page_runner import ROOT, page_blocks

PAGE = ROOT / "docs/start/getting-started.md"
LOCAL_PART, BRIDGE_PART = PAGE.read_text().split("\n## Bridge RabbitMQ to Kafka\n")


class WithoutBrokers(page_runner.Case):
    def test_copy_route_and_replay(self):
        page = page_blocks.parse_page(PAGE)
        page.blocks = [block for block in page.blocks if block.line <= LOCAL_PART.count("\n")]
        self.follow(page)
        self.assertIn("dead-lettered", self.printed_by("mqbridge run"))
        inspected = self.printed_by("dlq list") + self.printed_by("dlq show")
        quotations = re.findall(r"^\| `(.+?)` \|", LOCAL_PART, re.MULTILINE)
        self.assertEqual([quoted in inspected for quoted in quotations], [True] * 4, inspected)
        self.assertEqual([json.loads(line)["id"] for line in (self.folder / "large.jsonl").read_text().splitlines()], [2, 3, "A-4"])
        self.assertEqual(json.loads(self.shell("mqbridge dlq list --json").stdout), [])

    def test_the_readme_shows_the_tested_bridge(self):
        [route] = re.findall(r"```yaml\n.*?```", (ROOT / "README.md").read_text(), re.DOTALL)
        self.assertIn(route, BRIDGE_PART)


if __name__ == "__main__":
    bridge.main()
