"""Runs the parts of docs/getting-started.md that need no broker, as printed. tests/brokers/getting_started_test.py runs the rest."""
import json
import pathlib
import re
import subprocess

import bridge

ROOT = pathlib.Path(__file__).resolve().parents[2]
INTRODUCTION, *PARTS = (ROOT / "docs/getting-started.md").read_text().split("\n## ")
SECTIONS = {part.partition("\n")[0]: part for part in PARTS}
BRIDGE_SECTION = "Bridge RabbitMQ to Kafka"
BLOCK = re.compile(r"```(yaml|sh)\n(.*?)```\n(?:\n```text\n(.*?)```\n)?", re.DOTALL)


class Tutorial(bridge.Case):
    """Follows the page in the directory and environment that its introduction sets up."""

    def setUp(self):
        super().setUp()
        programs = self.folder / "bin"
        programs.mkdir()
        (programs / "mqbridge").symlink_to(bridge.BINARY)
        self.environment = bridge.environment()
        self.environment["PATH"] = f"{programs}:{self.environment['PATH']}"
        [(_, setup, _)] = BLOCK.findall(INTRODUCTION)
        directory, state = self.shell(setup + "pwd; printenv MQB_STATE_DIR").stdout.splitlines()
        self.folder = pathlib.Path(directory)
        self.environment["MQB_STATE_DIR"] = state

    def shell(self, script):
        done = subprocess.run(["bash", "-e", "-o", "pipefail", "-c", script], cwd=self.folder, env=self.environment, check=False,
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=bridge.PATIENCE)
        self.assertEqual(done.returncode, 0, script + done.stdout + done.stderr)
        return done

    def follow(self, section):
        """Saves each YAML block under the name in its first line, and runs each shell block. Returns the results of the shell blocks.

        A text block after a shell block is the whole output of its last command.
        """
        blocks = BLOCK.findall(section)
        self.assertEqual(len(blocks) + sum(bool(expected) for _, _, expected in blocks), section.count("```") // 2)
        results = []
        for language, body, expected in blocks:
            if language == "yaml":
                self.write(body.splitlines()[0].removeprefix("# "), body)
            elif expected:
                *earlier, last = body.splitlines()
                results.append(self.shell("\n".join(earlier)))
                self.assertEqual(self.shell(last).stdout, expected)
            else:
                results.append(self.shell(body))
        return results

    def dead_letters(self):
        return json.loads(self.shell("mqbridge dlq list --json").stdout)


class WithoutBrokers(Tutorial):
    def test_copy_route_and_replay(self):
        copy, route, replay, *others = SECTIONS
        self.assertEqual([title for title in others if "```" in SECTIONS[title]], [BRIDGE_SECTION])
        self.follow(SECTIONS[copy])
        self.follow(SECTIONS[route])
        failed, inspected, _ = self.follow(SECTIONS[replay])
        self.assertIn("dead-lettered", failed.stderr)
        quotations = re.findall(r"^\| `(.+?)` \|", SECTIONS[replay], re.MULTILINE)
        self.assertEqual([quoted in inspected.stdout for quoted in quotations], [True] * 4, inspected.stdout)
        self.assertEqual([json.loads(line)["id"] for line in (self.folder / "large.jsonl").read_text().splitlines()], [2, 3, "A-4"])
        self.assertEqual(self.dead_letters(), [])

    def test_the_readme_shows_the_tested_bridge(self):
        [route] = re.findall(r"```yaml\n.*?```", (ROOT / "README.md").read_text(), re.DOTALL)
        self.assertIn(route, SECTIONS[BRIDGE_SECTION])


if __name__ == "__main__":
    bridge.main()
