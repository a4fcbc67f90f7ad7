"""Installs each package outside the checkout, and runs its cases there with a NATS server."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys

import bridge
import servers

HERE = pathlib.Path(__file__).resolve().parent
TREE = HERE.parents[1]
PYTHON = os.environ.get("MQB_TEST_PYTHON", "python3")  # this file runs on an older one


def examples_in(binding, language):
    return "\n".join(re.findall(f"(?s)```{language}\n(.*?)```", (TREE / "bindings" / binding / "README.md").read_text()))


class Packages(bridge.Case):
    def setUp(self):
        super().setUp()
        self.server = self.enterContext(servers.Nats())
        self.environment = {key: value for key, value in os.environ.items() if key != "PYTHONPATH"} | {
            "MQB_PLUGIN_PATH": str(bridge.PLUGINS),
            "MQB_STATE_DIR": str(self.folder / "state"),
            "MQB_TEST_ENDS": json.dumps([self.server.input("orders", group="application"), self.server.output("orders")]),
        }

    def do(self, *command, cwd=None, timeout=600, **environment):
        done = subprocess.run(
            command,
            cwd=cwd or self.folder,
            env=self.environment | environment,
            capture_output=True,
            text=True,
            timeout=timeout,
            check=False,
        )
        self.assertEqual(done.returncode, 0, f"{command}\n{done.stdout[-6000:]}\n{done.stderr[-6000:]}")
        return done.stdout

    def run_cases(self, python):
        shutil.copy(HERE / "python_cases_test.py", self.folder)
        self.do(python, "python_cases_test.py")
        shutil.copy(HERE / "python_idioms_test.py", self.folder)
        self.do(python, "python_idioms_test.py")
        self.write("orders.jsonl", '{"price": 2, "count": 3}\n')
        self.assertEqual(self.do(python, "-c", examples_in("python", "python")), "order {'id': 1}\n")
        self.assertEqual((self.folder / "totals.jsonl").read_text(), '{"price":2,"count":3,"total":6}\n')

    def test_python_from_this_build(self):
        shutil.copytree(TREE / "bindings/python/mqbridge", self.folder / "mqbridge")
        self.do("cmake", "--install", bridge.BUILD, "--component", "python", "--prefix", self.folder)
        self.run_cases(PYTHON)

    def test_python_mypy_checks_annotated_configurations(self):
        linters = os.environ.get("MQB_LINTERS", pathlib.Path.home() / ".cache/mqbridge/lint/bin")
        mypy = shutil.which("mypy", path=linters) or shutil.which("mypy")
        if not mypy:
            self.skipTest("needs mypy, which ./dev setup installs")
        self.do(mypy, "--strict", f"--cache-dir={bridge.BUILD}/mypy", HERE / "types_test.py", MYPYPATH=str(TREE / "bindings/python"))

    def test_types_of_both_languages_match_the_schema(self):
        self.do(sys.executable, TREE / "bindings/config_types.py", "check", os.environ["MQB_BINARY"], bridge.PLUGINS)

    def test_node_from_a_tarball(self):
        source = self.folder / "source"
        shutil.copytree(TREE / "bindings/node", source, ignore=shutil.ignore_patterns("node_modules", "lib", "native"))
        if (TREE / "bindings/node/node_modules").exists():
            (source / "node_modules").symlink_to(TREE / "bindings/node/node_modules")
        tarball = self.do("npm", "pack", "--silent", cwd=source, MQB_BUILD_DIR=str(bridge.BUILD)).strip()
        self.write("package.json", "{}")
        self.do("npm", "install", "--offline", "--no-audit", "--no-fund", source / tarball)
        for name in ("node_cases.test.mjs", "types.test.mts"):
            shutil.copy(HERE / name, self.folder)
        types = ["--types", "node", "--typeRoots", source / "node_modules/@types"]
        self.do(source / "node_modules/.bin/tsc", "--strict", "--noEmit", "--module", "nodenext", *types, "types.test.mts")
        self.do("node", "node_cases.test.mjs")
        self.assertEqual(self.do("node", self.write("example.mjs", examples_in("node", "js"))), "4\n1\n0\n")

    def install_with_pip(self, *what):
        self.do(PYTHON, "-m", "venv", "venv")
        self.do("venv/bin/pip", "install", "--quiet", *what, timeout=3000)
        self.run_cases("venv/bin/python")

    def test_pip_installs_the_directory(self):
        self.install_with_pip(TREE / "bindings/python")

    def test_pip_installs_a_wheel(self):
        self.do(PYTHON, "-m", "venv", "builder")
        self.do("builder/bin/pip", "wheel", "--quiet", TREE / "bindings/python", timeout=3000)
        self.install_with_pip("--no-index", *self.folder.glob("mqbridge-*.whl"))

    def test_pip_installs_a_git_url(self):
        self.environment |= {"TMPDIR": str(self.folder), "CCACHE_BASEDIR": str(self.folder)}  # pip clones into it
        self.install_with_pip(f"git+{TREE.as_uri()}#subdirectory=bindings/python")


if __name__ == "__main__":
    bridge.main()
