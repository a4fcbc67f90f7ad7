"""What a packager relies on: one version, the checked range of simdjson, the directory for plugins, the bundled libstdc++, and
the edit of Arrow's binary."""

import json
import pathlib
import re
import shutil
import subprocess
import tomllib

import bridge
import yaml

TREE = pathlib.Path(__file__).resolve().parents[2]


class Packaging(bridge.Case):
    def call(self, *words):
        done = subprocess.run(words, cwd=self.folder, capture_output=True, text=True, timeout=300, check=False)
        return done.returncode, " ".join(done.stderr.split())

    def assert_configuration_fails(self, option, text):
        status, errors = self.call("cmake", "-S", TREE, "-B", "build", "-DMQB_BUILD_TESTS=OFF", "-DMQB_PLUGINS=file", option)
        self.assertNotEqual(status, 0)
        self.assertIn(text, errors)

    def test_the_plugins_and_the_manifests_of_other_package_formats_have_the_version_of_the_program(self):
        version = self.bridge("--version").stdout.split()[1]
        plugins = json.loads(self.bridge("plugins", "--json").stdout)
        versions = {plugin["name"]: plugin["version"] for plugin in plugins if (TREE / "plugins" / plugin["name"]).is_dir()}
        self.assertIn("file", versions)
        chart = yaml.safe_load((TREE / "packaging/helm/mqbridge/Chart.yaml").read_text())
        versions |= {
            "Chart.yaml": chart["version"],
            "appVersion": chart["appVersion"],
            "package.json": json.loads((TREE / "bindings/node/package.json").read_text())["version"],
            "package-lock.json": json.loads((TREE / "bindings/node/package-lock.json").read_text())["version"],
            "pyproject.toml": tomllib.loads((TREE / "bindings/python/pyproject.toml").read_text())["project"]["version"],
            "__init__.py": re.search('__version__ = "(.*)"', (TREE / "bindings/python/mqbridge/__init__.py").read_text())[1],
        }
        self.assertEqual(versions, dict.fromkeys(versions, version))

    def test_simdjson_outside_the_range_is_refused(self):
        self.write("simdjson-config.cmake", "")
        for version in ("3.0.0", "5.0.0"):
            self.write("simdjson-config-version.cmake", f"set(PACKAGE_VERSION {version})\nset(PACKAGE_VERSION_COMPATIBLE TRUE)\n")
            self.assert_configuration_fails(
                f"-Dsimdjson_DIR={self.folder}", f"needs simdjson 3.0.1 to 4.x, but {self.folder} has {version}"
            )

    def test_the_directory_for_plugins_must_be_below_the_prefix(self):
        for directory in ("/usr/lib64/mqbridge", "../mqbridge", ""):
            self.assert_configuration_fails(f"-DMQB_INSTALL_PKGLIBDIR={directory}", "Use a plain path below the prefix")

    def test_a_packaged_program_loads_the_libstdcxx_of_its_compiler_from_the_package(self):
        self.write("main.cpp", "#include <string>\nint main(int, char** words) { return std::string(words[0]).empty(); }\n")
        self.write("CMakeLists.txt", f"""
            cmake_minimum_required(VERSION 4.4)
            project(mqbridge LANGUAGES CXX)
            add_executable(mqbridge main.cpp)
            install(TARGETS mqbridge COMPONENT runtime)
            set(CPACK_PACKAGE_FILE_NAME package)
            set(CPACK_PRE_BUILD_SCRIPTS [[{TREE}/cmake/package_runtime.cmake]])
            set(CPACK_MQB_COMPILER "${{CMAKE_CXX_COMPILER}}")
            set(CPACK_MQB_RUNTIME_DIR lib/mqbridge/runtime)
            set(CPACK_PACKAGE_CONTACT test)
            set(CPACK_DEB_COMPONENT_INSTALL ON)
            set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS {bool(shutil.which("dpkg-shlibdeps") and shutil.which("file"))})
            include(CPack)
        """)
        script = """cmake -B build && cmake --build build && cpack --config build/CPackConfig.cmake -G 'TGZ;DEB' &&
            tar -xf package.tar.gz && ar -x ./*.deb && tar -xf data.tar.*"""
        status, errors = self.call("sh", "-c", script)
        self.assertEqual(status, 0, errors)
        for prefix in ("package", "usr"):
            status, listing = self.call("sh", "-c", '"$0" && ldd "$0" >&2', f"{prefix}/bin/mqbridge")
            self.assertEqual(status, 0, listing)
            for name in ("libstdc++.so.6", "libgcc_s.so.1"):
                self.assertIn(f"/{prefix}/bin/../lib/mqbridge/runtime/{name}", listing)

    def test_the_recipe_of_arrow_fails_unless_it_turns_the_thread_of_jemalloc_off(self):
        script = """set -e; die() { echo "$*" >&2; exit 1; }; uname() { echo "$machine"; }; machine=$1; . "$0"
            mkdir -p out/{lib,include,licenses} pyarrow/include/{arrow,parquet} "pyarrow-$version.dist-info/licenses"
            touch "pyarrow-$version.dist-info"/licenses/{LICENSE,NOTICE}.txt
            printf 'a\\0%s\\0' "$2" | tee pyarrow/lib{arrow,parquet}.so."${version%%.*}00" >/dev/null
            build out; tr -d '\\0' <out/lib/libarrow.so."${version%%.*}00" >&2"""
        for machine, options, status, text in (
            ("x86_64", "muzzy_decay_ms:1000,background_thread:true", 0, "muzzy_decay_ms:999,background_thread:false"),
            ("x86_64", "muzzy_decay_ms:0", 1, "does not contain the expected options"),
            ("aarch64", "no allocator", 0, "no allocator"),
            ("aarch64", "background_thread:true", 1, "would start a thread"),
        ):
            with self.subTest(machine=machine, options=options):
                result = self.call("bash", "-c", script, TREE / "plugins/parquet/arrow.sh", machine, options)
                self.assertEqual(result[0], status, result[1])
                self.assertIn(text, result[1])


if __name__ == "__main__":
    bridge.main()
