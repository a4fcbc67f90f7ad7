"""The route in docs/operate/security.md is valid, and its secrets are redacted as the page describes."""
import base64
import os
import pathlib
import re

import bridge

PAGE = (pathlib.Path(os.environ["MQB_TEST_DOCS"]) / "operate/security.md").read_text()
PASSWORD = "correct-horse"
KEY = base64.b64encode(bytes(range(32))).decode()


class SecurityPage(bridge.Case):
    def setUp(self):
        super().setUp()
        self.write("rabbit.password", PASSWORD + "\n")
        self.write("archive.key", KEY + "\n")
        [self.example] = re.findall(r"```yaml\n(.*?)```", PAGE, re.S)

    def test_the_example_passes_check_without_warnings(self):
        self.write("routes.yaml", self.example)
        done = self.bridge("check", "routes.yaml")
        self.assertEqual((done.returncode, done.stderr), (0, ""))

    def test_a_value_from_a_file_is_redacted_in_an_ordinary_option(self):
        self.write("routes.yaml", self.example.replace("path: spool", 'path: "spool-${file:rabbit.password}"'))
        shown = self.bridge("explain", "routes.yaml").stdout
        self.assertIn("spool-***", shown)
        self.assertNotIn(PASSWORD, shown)
        self.assertNotIn(KEY, shown)


if __name__ == "__main__":
    bridge.main()
