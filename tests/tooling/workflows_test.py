"""The GitHub workflows and the commands of ./dev that serve them. A script that records its input stands in for gh."""

import hashlib
import os
import pathlib
import re
import shutil
import subprocess

import bridge
import yaml

TREE = pathlib.Path(__file__).resolve().parents[2]


class Workflows(bridge.Case):
    def setUp(self):
        super().setUp()
        shutil.copytree(TREE / ".ci", self.folder / ".ci")
        (self.folder / "sdk/include/mqb/sdk").mkdir(parents=True)
        self.write("sdk/include/mqb/sdk/version.hpp", '#define MQB_SDK_VERSION "1.2.3"\n')
        (self.folder / "changelog").mkdir()
        self.write("changelog/1.2.30.md", "# 1.2.30\nlater\n")
        self.write("changelog/1.2.3.md", "# 1.2.3\n## Added\n[new](../docs/a.md#b), [more](../docs/c.md)\n")
        self.write("gh", '#!/bin/sh\necho "$*" >arguments\ncat >notes\n').chmod(0o755)
        (self.folder / "build/dist").mkdir(parents=True)

    def command(self, *arguments, tree=None, code=0):
        variables = os.environ | {"PATH": f"{self.folder}:{os.environ['PATH']}", "LC_ALL": "C"}
        done = subprocess.run([(tree or self.folder) / ".ci/github", *arguments], env=variables, capture_output=True, text=True,
                              timeout=bridge.PATIENCE, check=False)
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stderr

    def add_release(self, architecture):
        tarball = self.write(f"build/dist/mqbridge-1.2.3-linux-{architecture}.tar.gz", architecture)
        self.write(f"build/dist/SHA256SUMS-{architecture}", f"{hashlib.sha256(tarball.read_bytes()).hexdigest()}  {tarball.name}\n")
        return tarball

    def test_each_step_runs_one_command_of_dev(self):
        usage = subprocess.check_output([TREE / "dev", "help"], text=True)
        jobs = [job for path in TREE.glob(".github/workflows/*") for job in yaml.safe_load(path.read_text())["jobs"].values()]
        commands = [step["run"] for job in jobs for step in job.get("steps", []) if "run" in step]
        self.assertTrue(commands)
        for command in commands:
            self.assertRegex(command, r"\A\./dev [^;&|\n]+\Z")
            self.assertIn(f"./dev {command.split()[1]} ", usage)

    def test_the_version_of_the_program_is_a_valid_tag(self):
        self.command("check-tag", "v" + self.bridge("--version").stdout.split()[1], tree=TREE)

    def test_a_tag_needs_the_version_and_release_notes(self):
        for tag in ("v1.2.30", "v1.2", "1.2.3", "v1.2.3-rc1", "v*", ""):
            self.assertIn("Tag v1.2.3", self.command("check-tag", tag, code=1))
        notes = self.write("changelog/1.2.3.md", "# 1.2.3\n\n")
        self.assertIn("changelog/1.2.3.md is missing or has only a title", self.command("check-tag", "v1.2.3", code=1))
        notes.unlink()
        self.assertIn("changelog/1.2.3.md is missing or has only a title", self.command("check-tag", "v1.2.3", code=1))

    def test_the_index_of_the_changelog_lists_every_release(self):
        listed = re.findall(r"^\| \[.+?\]\(changelog/(.+?)\)", (TREE / "CHANGELOG.md").read_text(), flags=re.M)
        self.assertIn("0.1.0.md", listed)
        self.assertCountEqual(listed, [page.name for page in (TREE / "changelog").iterdir()])

    def test_only_a_complete_and_unaltered_release_is_published(self):
        self.add_release("x86_64")
        self.assertIn("has no v1.2.3 for aarch64", self.command("publish", "v1.2.3", code=1))
        self.add_release("aarch64").write_text("altered")
        self.assertIn("aarch64.tar.gz: FAILED", self.command("publish", "v1.2.3", code=1))
        self.assertFalse((self.folder / "arguments").exists())
        self.add_release("aarch64")
        self.command("publish", "v1.2.3")
        self.assertRegex((self.folder / "arguments").read_text(), r"^release create v1.2.3 .* -( build/dist/\S+){4}$")
        self.assertEqual((self.folder / "notes").read_text(), "## Added\n[new](docs/a.md#b), [more](docs/c.md)\n")

    def test_a_copy_works_and_overwrites_nothing(self):
        copy = self.folder.with_suffix(".copy")
        self.addCleanup(shutil.rmtree, copy)
        self.command("copy-to", copy)
        self.command("check-tag", "v1.2.3", tree=copy)
        self.assertIn("does not exist yet", self.command("copy-to", copy, code=1))


if __name__ == "__main__":
    bridge.main()
