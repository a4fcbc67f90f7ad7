"""Bad input to ./dev and to CMake, the plugins' manifests, and the project's own linters."""

import hashlib
import importlib.util
import json
import os
import pathlib
import re
import shutil
import subprocess
from contextlib import chdir

import bridge

TREE = pathlib.Path(__file__).resolve().parents[2]
SETUP_COMMANDS = ("cmake", "install_packages", "install_node_tools", "install_python_linters", "manifest_field",
                  "tests/support/install-jq.sh")


class Tooling(bridge.Case):
    def call(self, *words, user=None, **environment):
        options = {"cwd": self.folder, "env": os.environ | environment, "user": user, "timeout": 300}
        return subprocess.run([str(word) for word in words], capture_output=True, text=True, check=False, **options)

    def configure(self, *options, **environment):
        return self.call("cmake", "-S", TREE, "-B", "a build", "-DMQB_BUILD_TESTS=OFF", *options, **environment)

    def copy_dev(self):
        """A copy that an unprivileged user can read."""
        self.folder.chmod(0o755)
        for source in [TREE / "dev", *TREE.glob("packages/*"), *TREE.glob("plugins/*/manifest")]:
            target = self.folder / source.relative_to(TREE)
            target.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(source, target)

    def fake_toolchain(self, **versions):
        """Returns a PATH whose tools only print their versions."""
        for name, text in ({"c++": "16.1.0", "cmake": "cmake version 4.10.0", "python3": "Python 3.15.0"} | versions).items():
            self.write(name, f"#!/bin/sh\necho '{text}'\n").chmod(0o755)
        return f"{self.folder}:/usr/bin:/bin"

    def assert_one_error(self, done, text):
        self.assertEqual((done.returncode, done.stdout, done.stderr.count("dev: ")), (1, "", 1), done.stderr)
        self.assertIn(text, done.stderr)

    def test_each_manifest_names_the_types_that_its_plugin_offers(self):
        offered = {one["name"]: {offer["name"] for offer in one["offers"]} for one in json.loads(self.bridge("plugins", "--json").stdout)}
        built = [manifest for manifest in TREE.glob("plugins/*/manifest") if manifest.parent.name in offered]
        self.assertTrue(built)
        for manifest in built:
            field, names = re.search("^(Types|Services|Formats): (.*)", manifest.read_text(), re.M).groups()
            is_service = field == "Services" and not offered[manifest.parent.name]
            self.assertEqual(set(names.split()), {manifest.parent.name} if is_service else offered[manifest.parent.name])
        optional = [path.name for path in (TREE / "plugins").iterdir() if not (path / "manifest").exists()]
        self.assertCountEqual(optional, ["bento", "debezium"])

    def test_a_plugin_without_its_client_library_is_left_out_unless_it_is_requested(self):
        hidden = {"PKG_CONFIG_LIBDIR": str(self.folder), "PKG_CONFIG_PATH": ""}
        plain = self.configure(**hidden)
        self.assertEqual(plain.returncode, 0, plain.stderr)
        self.assertIn("Leaving out the plugin kafka: it needs librdkafka", plain.stdout)
        self.assertNotIn("Leaving out the plugin file", plain.stdout)
        for plugins, error in (("file;kafka", "The plugin kafka needs librdkafka"), ("kafak", "there is no plugin 'kafak'")):
            requested = self.configure(f"-DMQB_PLUGINS={plugins}", **hidden)
            self.assertNotEqual(requested.returncode, 0)
            self.assertIn(error, requested.stderr)

    def test_the_quick_start_builds_only_the_host_and_the_file_plugin(self):
        done = self.configure("--preset", "quick")
        self.assertEqual(done.returncode, 0, done.stderr)
        commands = self.call("ninja", "-C", "a build", "-t", "commands", "product").stdout
        self.assertEqual(set(re.findall(r"-o plugins/libmqb_(\w+)\.so", commands)), {"file"})
        self.assertNotIn("conformance", commands)

    def test_each_tier_exits_with_the_status_of_ctest(self):
        self.copy_dev()
        self.write("packages/install.sh", "all_plugins() { ls plugins; }\n")
        (self.folder / "tests/support").mkdir(parents=True)
        for name in SETUP_COMMANDS:
            self.write(name, "#!/bin/sh\n").chmod(0o755)
        for status in (0, 8):
            self.write("ctest", f"#!/bin/sh\nmkdir -p build/test\ntouch build/test/tests.log\nexit {status}\n").chmod(0o755)
            for tier in ([], ["--all"], ["nats"]):
                done = self.call("./dev", "test", *tier, PATH=f"{self.folder}:/usr/bin:/bin")
                self.assertEqual(done.returncode, status, (tier, done.stderr))

    def test_a_test_that_an_earlier_job_has_run_is_not_repeated(self):
        self.copy_dev()
        self.write("packages/install.sh", "all_plugins() { ls plugins; }\n")
        (self.folder / "tests/support").mkdir(parents=True)
        (self.folder / "build/test").mkdir(parents=True)
        for name in SETUP_COMMANDS:
            self.write(name, "#!/bin/sh\n").chmod(0o755)
        preset = {"version": 3, "configurePresets": [{"name": "test", "binaryDir": "build/test"}],
                  "testPresets": [{"name": "test", "configurePreset": "test"}]}
        self.write("CMakePresets.json", json.dumps(preset))
        labels = {"a.b": "plugin.nats", "a_b": "e2e", "a.bc": "e2e"}
        self.write("build/test/CTestTestfile.cmake", "".join(
            f'add_test({name} /bin/sh -c "echo {name} >>ran")\nset_tests_properties({name} PROPERTIES LABELS {label})\n'
            for name, label in labels.items()))
        finished = self.write("finished", "")
        ran = self.folder / "build/test/ran"
        for job, expected in (("plugin.nats", ["a.b"]), ("plugin.nats", ["a.b"]), ("all", labels)):
            done = self.call("./dev", "ci", job, PATH=f"{self.folder}:{os.environ['PATH']}", MQB_FINISHED_TESTS=str(finished))
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertCountEqual(ran.read_text().split(), expected)

    def test_the_server_scripts_of_the_tutorial_run_those_of_the_harness(self):
        for name in ("start-kafka.sh", "start-rabbitmq.sh", "stop.sh"):
            self.assertIn(f"usage: {name} DIR", self.call(TREE / "tests/brokers" / name).stderr)
        for link in (TREE / "tests/brokers").glob("st*.sh"):
            self.assertTrue(os.access(TREE / "tests/support" / link.name, os.X_OK), link)

    def test_a_prefix_that_cannot_be_written_is_refused_before_the_build(self):
        self.copy_dev()
        self.write("a file", "")
        self.assert_one_error(self.call("./dev", "install", "a file/prefix"), "a file is not a writable directory. Choose another prefix")
        self.assertFalse((self.folder / "build").exists())

    def test_missing_packages_without_root_or_sudo_give_the_command_for_root(self):
        if not shutil.which("dpkg-query"):
            self.skipTest("only for Debian systems")
        self.copy_dev()
        self.write("packages/run.txt", "bash\nmqbridge-not-a-package\n")
        self.write("sudo", "#!/bin/sh\nexit 1\n").chmod(0o755)
        done = self.call("./dev", "run", user=65534 if os.geteuid() == 0 else None, PATH=self.fake_toolchain(), CXX="")
        self.assert_one_error(done, "apt-get install --no-install-recommends mqbridge-not-a-package\n")

    def test_dev_refuses_an_old_toolchain_before_it_installs_or_builds(self):
        self.copy_dev()
        for versions, error in (
            ({"c++": "12.2.0"}, "needs GCC 16 or later, but 'c++' is version 12.2.0"),
            ({"c++": "clang version 14.0.6"}, "needs Clang 22 or later, but 'c++' is version 14.0.6"),
            ({"cmake": "cmake version 3.25.1"}, "needs CMake 4.4 or later, but 'cmake' is version 3.25.1"),
            ({"python3": "Python 3.9.2"}, "needs Python 3.15 or later, but 'python3' is version 3.9.2"),
        ):
            with self.subTest(error):
                self.assert_one_error(self.call("./dev", "run", PATH=self.fake_toolchain(**versions), CXX=""), error)
        self.assert_one_error(self.call("./dev", "run", PATH=self.fake_toolchain(), CXX="g++-none"), "'g++-none' is missing")
        self.assertFalse((self.folder / "build").exists())

    def test_cmake_refuses_an_old_compiler(self):
        for name, version, is_refused in (("GNU", "15.2.0", True), ("Clang", "14.0.6", True), ("GNU", "16.1.0", False)):
            compiler = [f"-DCMAKE_CXX_COMPILER_ID={name}", f"-DCMAKE_CXX_COMPILER_VERSION={version}"]
            done = self.call("cmake", *compiler, "-P", TREE / "sdk/cmake/mqb_toolchain.cmake")
            self.assertEqual((done.returncode != 0, "needs GCC 16 or Clang 22" in done.stderr), (is_refused, is_refused), done.stderr)

    def test_a_long_expression_of_a_surface_is_refused_unless_it_is_listed(self):
        shutil.copy(TREE / ".ci/lint_surfaces.py", self.folder)

        def lint(component, exempt=""):
            self.write("long-rules.txt", exempt)
            self.write("surface.json", json.dumps({"a": component}))
            done = self.call("./lint_surfaces.py", "surface.json")
            self.assertEqual((done.returncode, done.stderr), (int(bool(done.stdout)), ""))
            return done.stdout

        long = "x" * 121
        self.assertEqual(lint({"rules": [{"when": long[1:], "error": long}]}), "")
        for component in ({"terms": {"t": long}}, *({"rules": [{key: long}]} for key in ("when", "expression", "position"))):
            self.assertIn("surface.json: an expression has 121 characters", lint(component))
        listed = f"surface.json {hashlib.sha256(long.encode()).hexdigest()[:12]}\n"
        self.assertEqual(lint({"rules": [{"when": long}]}, listed), "")
        self.assertRegex(lint({"rules": [{"when": long + "x"}]}, listed), "(?s)has 122 characters.*remove that line")

    def test_iconv_and_byte_order_marks_are_refused_outside_their_headers(self):
        def lint(source, text):
            (self.folder / source).parent.mkdir(parents=True, exist_ok=True)
            self.write(source, f"// A file.\n{text}\n")
            done = self.call(TREE / ".ci/lint_decoding.py", source)
            self.assertEqual((done.returncode, done.stderr), (int(bool(done.stdout)), ""))
            return done.stdout

        marks = [r'"\xef\xbb\xbf"', r'"\xFF\xFE"', r'"\0\0\xfe\xff"', r'"\ufeff"', '"\ufeff"']
        for text, header in [("::iconv_open(a, b)", "encoding_converter"), *((mark, "byte_order_mark") for mark in marks)]:
            for source in ("core/a.cpp", "plugins/a/b.hpp", "sdk/include/mqb/base/text.hpp"):
                self.assertRegex(lint(source, text), f"^lint: {source}:2: .*; use <mqb/base/{header}.hpp>\n$")
            for source in (f"sdk/include/mqb/base/{header}.hpp", "tests/mqi/a.cpp", "core/a_test.cpp"):
                self.assertEqual(lint(source, text), "")
        self.assertEqual(lint("core/a.cpp", r'"\\ufeff"'), "")

    def test_only_files_added_after_the_release_are_linted_even_if_old_ones_move_and_change(self):
        spec = importlib.util.spec_from_file_location("lint_new", TREE / ".ci/lint_new.py")
        lint = importlib.util.module_from_spec(spec)
        spec.loader.exec_module(lint)

        def commit(script):
            commands = f"{script} && git add -A && git -c user.name=test -c user.email=test@example.org commit -qm step"
            self.assertEqual(self.call("sh", "-c", commands).returncode, 0)

        commit("git init -q && seq 50 >moved.py && seq 100 150 >kept.py && seq 200 250 >deleted.py")
        lint.RELEASE = self.call("git", "rev-parse", "HEAD").stdout.strip()
        commit("git mv moved.py target.py && git rm -q deleted.py")
        commit("echo rewritten >target.py && echo new >moved.py && echo other >deleted.py")
        self.write("untracked.sh", "")
        with chdir(self.folder):
            self.assertEqual(lint.new_files(), ["deleted.py", "moved.py", "untracked.sh"])


if __name__ == "__main__":
    bridge.main()
