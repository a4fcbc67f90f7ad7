"""Plugin archives: building one, `plugins install`, and the versions and checksums that a route file requires."""

import contextlib
import fcntl
import gzip
import hashlib
import io
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tarfile
import unittest
import urllib.request

import bridge
import servers
import upgrade_test
from routes import route
from upgrade_test import BUILT, FIRST, HELPER, LIBRARY, SDK_VERSION, SECOND, TREE, edited, version

TOP = "mqbridge-plugin-versioned"
INDEX = "libmqb_versioned.json"

# The plugin needs libclient, which needs libinner.
PROJECT = f"""
cmake_minimum_required(VERSION 4.4)
project(bundling C)
add_library(mqb::plugin_api INTERFACE IMPORTED)
target_include_directories(mqb::plugin_api INTERFACE "{TREE}/plugin-api/include")
add_library(mqb::sdk ALIAS mqb::plugin_api)
set(mqbridge-sdk_VERSION {SDK_VERSION})
set(MQB_INSTALL_PKGLIBDIR lib/mqbridge)
include("{TREE}/sdk/cmake/mqb_add_plugin.cmake")
add_library(inner SHARED inner.c)
add_library(client SHARED client.c)
target_link_libraries(client PRIVATE inner)
mqb_add_plugin(tiny ARCHIVE SOURCES tiny.c use.c LIBS client BUNDLE ${{NAMES}} TESTED stand_in)
"""
SOURCES = {
    "CMakeLists.txt": PROJECT,
    "inner.c": "int inner(void) { return 1; }",
    "client.c": "int inner(void); int client(void) { return inner(); }",
    "use.c": 'int client(void); const char* use(void) { return client() ? __FILE__ : ""; }',
}


def sha256(content):
    return hashlib.sha256(content).hexdigest()


def has_open(pid, path):
    for descriptor in pathlib.Path(f"/proc/{pid}/fd").iterdir():
        with contextlib.suppress(OSError):
            if descriptor.samefile(path):
                return True
    return False


def special(kind, target=""):
    member = tarfile.TarInfo()
    member.type, member.linkname = kind, target
    return member


def tar_of(entries):
    """`entries` are pairs of a path and either its content or a result of `special`."""
    image = io.BytesIO()
    with tarfile.open(fileobj=image, mode="w") as archive:
        for name, content in entries:
            is_file = isinstance(content, bytes)
            member = tarfile.TarInfo() if is_file else content
            member.name, member.mode, member.uid, member.size = name, 0o6777, 4711, len(content) if is_file else 0
            archive.addfile(member, io.BytesIO(content) if is_file else None)
    return image.getvalue()


def entries_of(text=FIRST, helper=None, **statements):
    index = json.loads((BUILT / INDEX).read_text()) | {"version": text} | statements
    files = {LIBRARY: version(text), HELPER: helper or (BUILT / HELPER).read_bytes(), INDEX: json.dumps(index).encode()}
    return [(f"{TOP}/{name}", content) for name, content in files.items()]


class Case(upgrade_test.Case):
    def setUp(self):
        super().setUp()
        for file in self.plugins.iterdir():
            file.unlink()

    def publish(self, content):
        """Takes the bytes of an archive, or its entries."""
        content = content if isinstance(content, bytes) else gzip.compress(tar_of(content), 1, mtime=0)
        (self.folder / "a.tar.gz").write_bytes(content)
        self.write("a.tar.gz.sha256", f"{sha256(content)}  a.tar.gz\n")
        return "a.tar.gz"

    def install(self, content):
        done = self.bridge("plugins", "install", self.publish(content), "--to", self.plugins)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done

    def listed(self, name="versioned"):
        files = json.loads(self.bridge("plugins", "--json", "--verify", "--plugin-dir", self.plugins).stdout)
        [found] = [file for file in files if name in pathlib.Path(file["file"]).name]
        return found

    def succeed(self, *command):
        done = subprocess.run(list(map(str, command)), cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def require(self, requirements, output=None):
        writer = route(self.append([]), output) if output else self.writer()
        self.write("routes.json", json.dumps({"required_plugins": requirements, "routes": {"r": writer}}))

    def check(self):
        return self.bridge("check", "routes.json", "--plugin-dir", self.plugins)


@unittest.skipIf(os.environ.get("MQB_SANITIZED"), "the project is built without sanitizers")
class Building(Case):
    def test_an_archive_runs_without_its_build_tree_and_has_no_path_of_it(self):
        project = self.folder / "project"
        project.mkdir()
        shutil.copy(TREE / "tests/c-plugin/tiny.c", project)
        for name, text in SOURCES.items():
            (project / name).write_text(text)
        self.succeed("cmake", "-S", project, "-B", "build", "-G", "Ninja", f"-DMQBRIDGE_EXECUTABLE={bridge.BINARY}", "-DNAMES=inner")
        attempt = subprocess.run(["ninja", "-C", self.folder / "build", "archive"], capture_output=True, text=True, check=False)
        self.assertRegex(attempt.stdout, r"(?s)name it after\s+BUNDLE.*libclient\.so")
        self.succeed("cmake", "build", "-DNAMES=client")
        self.succeed("ninja", "-C", "build", "archive")
        self.assertEqual(self.bridge("conformance", "build/libmqb_tiny.so", "--case", "search_path").returncode, 0)

        [archive] = (self.folder / "build").glob("mqbridge-plugin-tiny-0.1.0-linux-*.tar.gz")
        self.assertNotIn(self.folder.name.encode(), gzip.decompress(archive.read_bytes()))
        self.assertEqual(self.bridge("plugins", "install", archive, "--to", self.plugins).returncode, 0)
        shutil.rmtree(self.folder / "build")
        installed = self.plugins / "mqbridge-plugin-tiny"
        self.assertEqual(sorted(os.listdir(installed / "lib")), ["libclient.so", "libinner.so"])
        self.assertNotIn(".symtab", self.succeed("readelf", "--sections", installed / "libmqb_tiny.so"))
        plugin = self.listed("tiny")
        self.assertEqual((plugin["state"], plugin["oldest_host"], plugin["tested"]), ("ok", SDK_VERSION, "stand_in"))
        self.assertEqual(self.bridge("transfer", "tiny:?to=3", "-", "--drain", "--plugin-dir", self.plugins).stdout, "1\n2\n3\n")

        (installed / "lib/libinner.so").chmod(0o666)
        self.assertIn("libinner.so is world-writable", self.listed("tiny")["why"])

    def test_a_search_path_with_the_working_directory_is_reported(self):
        for path, problem in (("/opt/a:", "an empty entry"), ("$ORIGIN:lib", 'the relative entry "lib"')):
            with self.subTest(path):
                source, headers = TREE / "tests/c-plugin/tiny.c", f"-I{TREE}/plugin-api/include"
                self.succeed("cc", "-shared", "-fPIC", headers, source, f"-Wl,-rpath,{path}", "-o", "libmqb_tiny.so")
                expected = f'loads libraries from the working directory, because its search path "{path}" has {problem}'
                suite = self.bridge("conformance", "./libmqb_tiny.so", "--case", "search_path")
                self.assertEqual(suite.returncode, 1)
                self.assertIn(expected, suite.stdout)
                self.write("routes.yaml", "input: {tiny: {}}\noutput: {tiny: {}}\n")
                checked = self.bridge("check", "routes.yaml", "--plugin", "./libmqb_tiny.so")
                self.assertEqual(checked.returncode, 0)
                self.assertIn(expected, checked.stderr)
                archive = self.publish([("mqbridge-plugin-tiny/libmqb_tiny.so", (self.folder / "libmqb_tiny.so").read_bytes())])
                self.assertIn(expected, self.bridge("plugins", "install", archive, "--to", self.plugins).stderr)
                self.assertEqual(os.listdir(self.plugins), [])


class Installing(Case):
    def test_an_ordinary_user_installs_where_the_host_looks_by_default(self):
        home = self.folder / "home"
        home.mkdir()
        self.folder.chmod(0o755)
        user = {"user": 65534, "group": 65534, "extra_groups": []} if os.geteuid() == 0 else {}
        if user:
            os.chown(home, 65534, 65534)
        program = shutil.copy(bridge.BINARY, self.folder)
        how = {"cwd": self.folder, "env": bridge.environment() | {"HOME": str(home), "MQB_PLUGIN_PATH": ""}, "umask": 0, **user}
        archive = self.publish(entries_of(tested="real_server"))
        done = subprocess.run([program, "plugins", "install", archive], capture_output=True, text=True, check=False, **how)
        installed = home / ".local/share/mqbridge/plugins" / TOP
        self.assertEqual((done.stdout.splitlines()[:1], done.stderr), ([f"versioned {FIRST} is installed in {installed}"], ""))
        self.assertEqual((installed / LIBRARY).stat().st_mode & 0o7777, 0o755)
        listing = subprocess.run([program, "plugins"], capture_output=True, text=True, check=True, **how).stdout
        self.assertRegex(listing, rf"versioned {FIRST} +host {SDK_VERSION} or later, tested against a real server\n")

    def test_an_unpacked_archive_is_found_and_can_be_upgraded(self):
        self.succeed("tar", "-xf", self.publish(entries_of()), "-C", self.plugins, "--no-same-owner")
        self.succeed("chmod", "-R", "u=rwX,go=rX", self.plugins)
        running = self.serve({"r": self.writer()})
        self.install(entries_of(SECOND))
        self.assert_runs(FIRST)
        self.replace()
        self.assert_runs(SECOND)
        self.stop(running)

    def test_a_running_host_keeps_its_version_until_it_is_reloaded(self):
        self.install(entries_of())
        running = self.serve({"r": self.writer(), "isolated": self.writer("2", isolate=True)})
        for text in ("1.50-good", "1.60-good", SECOND):
            self.assertIn("mqbridge reload --plugins", self.install(entries_of(text)).stdout)
        self.assertEqual(len(os.listdir(self.plugins / ".archives")), 2)
        self.reload("--restart", "r", "--restart", "isolated")
        self.assert_runs(FIRST)
        self.assert_runs(FIRST, "2")
        self.assertEqual(self.replace()["plugins"], [{"name": "versioned", "from": FIRST, "to": SECOND}])
        self.assert_runs(SECOND)
        self.assert_runs(SECOND, "2")
        self.install(entries_of(SECOND, helper=edited(BUILT / HELPER, "helper-a", "helper-b")))
        self.assertEqual(self.plugin_state(), (SECOND, SECOND, "needs_restart"))
        self.stop(running)

    def test_the_same_archive_changes_nothing_unless_its_files_are_damaged(self):
        self.install(entries_of())
        library = self.plugins / TOP / LIBRARY
        first = library.stat()
        self.assertIn("was already installed", self.install(entries_of()).stdout)
        self.assertEqual((library.stat().st_ino, library.stat().st_ctime_ns), (first.st_ino, first.st_ctime_ns))
        library.write_bytes(b"")
        self.install(entries_of())
        self.assertEqual(self.listed()["state"], "ok")

    def test_links_within_the_archive_and_names_of_any_language_are_kept(self):
        links = [("docs/here", special(tarfile.SYMTYPE, "../größe.txt")), ("same", special(tarfile.LNKTYPE, f"{TOP}/größe.txt"))]
        self.install(entries_of() + [(f"./{TOP}/{name}", content) for name, content in [("größe.txt", b"text"), *links]])
        self.assertEqual([(self.plugins / TOP / name).read_text() for name, _ in links], ["text", "text"])

    def test_the_checksum_comes_from_the_option_or_from_a_file_as_people_save_it(self):
        archive = self.publish(entries_of())
        digits = sha256((self.folder / archive).read_bytes()).upper()
        for encoding in ("utf-8-sig", "utf-16"):
            (self.folder / "a.tar.gz.sha256").write_bytes(f"{digits}\r\n".encode(encoding))
            self.assertEqual(self.bridge("plugins", "install", archive, "--to", self.plugins).returncode, 0)
        (self.folder / "a.tar.gz.sha256").unlink()
        self.assertIn("has no checksum", self.bridge("plugins", "install", archive, "--to", self.plugins).stderr)
        self.assertEqual(self.bridge("plugins", "install", archive, "--to", self.plugins, "--sha256", digits).returncode, 0)

    def test_a_plugin_that_needs_a_later_host_is_refused_by_this_one(self):
        for name, content in entries_of(oldest_host="99.1", offers="of a later form"):
            self.overwrite(content, pathlib.Path(name).name)
        self.configure({"r": self.writer()})
        done = self.check()
        self.assertNotEqual(done.returncode, 0)
        self.assertIn(f"{LIBRARY}: needs mqbridge 99.1 or later, and this is {SDK_VERSION}; upgrade mqbridge", done.stderr)

    def test_each_bundled_plugin_states_its_oldest_host_and_its_tests(self):
        for manifest in TREE.glob("plugins/*/manifest"):
            self.assertRegex(manifest.read_text(), r"(?m)^Tested: (real_server|partly|stand_in|never|not_applicable)$")
        plugin = self.listed("libmqb_file")
        self.assertEqual((plugin["oldest_host"], plugin["tested"]), (SDK_VERSION, "not_applicable"))


class BadArchives(Case):
    def snapshot(self):
        files = (path for path in self.folder.rglob("*") if not path.name.startswith("a.tar.gz"))
        return {path: os.readlink(path) if path.is_symlink() else path.is_file() and sha256(path.read_bytes()) for path in files}

    def bad_archives(self):
        good = entries_of(SECOND)
        whole = gzip.compress(tar_of(good), 1)
        machine = (183 if version(SECOND)[18] == 62 else 62).to_bytes(2, "little")
        foreign = [(name, content[:18] + machine + content[20:] if name.endswith(HELPER) else content) for name, content in good]

        def adding(*entries):
            return good + [(name if name.startswith("/") else f"{TOP}/{name}", content) for name, content in entries]

        return [
            (whole[: len(whole) // 2], "is truncated"),
            (whole[:-1], "is truncated"),
            (whole[:-8] + bytes(8), "is damaged"),
            (gzip.compress(tar_of(good)[:5000]), "does not hold a whole tar archive"),
            (b"<html>Not found</html>", "is not compressed with gzip"),
            (b"", "is not compressed with gzip"),
            (foreign, f"{HELPER}: is built for another architecture"),
            (entries_of(SECOND, oldest_host="99"), "needs mqbridge 99 or later"),
            (entries_of(SECOND, size=1), "its index does not fit it"),
            ([entry for entry in good if not entry[0].endswith(HELPER)], HELPER),
            ([(f"{TOP}/README.md", b"")], "must have one libmqb_NAME.so or NAME.plugin.json, and has 0"),
            ([(LIBRARY, version(SECOND))], "is outside the one directory"),
            ([*good, ("mqbridge-plugin-other/file", b"")], "is outside the one directory"),
            (adding(("../../../../outside", b"")), "leaves the archive's directory"),
            (adding((f"{self.folder}/outside", b"")), "leaves the archive's directory"),
            (adding(("link", special(tarfile.SYMTYPE, str(self.folder)))), "can leave the archive's directory"),
            (adding(("a/link", special(tarfile.SYMTYPE, "../.."))), "can leave the archive's directory"),
            (adding(("a", special(tarfile.SYMTYPE, ".")), ("b", special(tarfile.SYMTYPE, "a/.."))), "can leave the archive's directory"),
            (adding(("a", special(tarfile.SYMTYPE, ".")), ("a/file", b"")), "lies below a link"),
            (adding(("link", special(tarfile.LNKTYPE, f"{self.folder}/a.tar.gz"))), "leaves the archive's directory"),
            (adding(("pipe", special(tarfile.FIFOTYPE))), "is not a file, a directory or a link"),
            (adding((LIBRARY, b"")), "repeats another entry"),
            (adding(("zeros", bytes(33 << 20))), "expands to more than 33554432 bytes"),
            (whole + gzip.compress(bytes(33 << 20), 1), "expands to more than 33554432 bytes"),
        ]

    def assert_refused(self, expected, *options):
        before = self.snapshot()
        done = self.bridge("plugins", "install", "a.tar.gz", "--max-size", "32MiB", *options)
        self.assertEqual((done.returncode, len(done.stderr.splitlines())), (2, 1), done.stderr)
        self.assertIn(expected, done.stderr)
        self.assertEqual(self.snapshot(), before)

    def test_a_bad_archive_is_refused_and_changes_nothing(self):
        self.install(entries_of())
        for content, expected in self.bad_archives():
            with self.subTest(expected):
                self.publish(content)
                self.assert_refused(expected, "--to", self.plugins)

    def test_a_sparse_file_counts_with_its_whole_size(self):
        (self.folder / TOP).mkdir()
        self.succeed("truncate", "--size=40M", f"{TOP}/holes")
        self.succeed("tar", "--sparse", "-czf", "a.tar.gz", TOP, "--remove-files")
        self.publish((self.folder / "a.tar.gz").read_bytes())
        self.assert_refused("expands to more than", "--to", "new/plugins")

    def test_an_archive_that_changes_after_its_checksum_was_verified_is_refused(self):
        archive = self.publish(entries_of())
        directory = os.open(self.plugins, os.O_RDONLY)
        self.addCleanup(os.close, directory)
        fcntl.flock(directory, fcntl.LOCK_EX)
        command = [bridge.BINARY, "plugins", "install", archive, "--to", self.plugins]
        with subprocess.Popen(command, cwd=self.folder, env=bridge.environment(), stderr=subprocess.PIPE, text=True) as installer:
            try:
                self.until(lambda: has_open(installer.pid, self.plugins))
                self.publish(entries_of(SECOND))
            finally:
                fcntl.flock(directory, fcntl.LOCK_UN)
            self.assertIn("a.tar.gz: has changed since its checksum was verified", installer.stderr.read())
        self.assertEqual((installer.returncode, os.listdir(self.plugins)), (2, []))

    def test_a_wrong_checksum_or_an_unsafe_directory_is_refused(self):
        self.publish(entries_of())
        self.assert_refused(f"not {'0' * 64}", "--to", self.plugins, "--sha256", "0" * 64)
        self.assert_refused("--sha256 must have", "--to", self.plugins, "--sha256", "abc")
        self.plugins.chmod(0o777)
        self.assert_refused("is world-writable", "--to", self.plugins)


class Pins(Case):
    def test_a_version_must_be_in_the_required_range(self):
        self.install(entries_of("1.10.0-r9"))
        for wanted in ("1.10.0-r9", "=1.10-r9", ">=1.9, <1.10", "<1.10.0-r10", ">1.2"):
            self.require({"versioned": {"version": wanted}})
            self.assertEqual(self.check().returncode, 0, wanted)
        for wanted in ("1.10.0", ">=1.10", "<1.9", ">1, <=1.10-r8"):
            self.require({"versioned": {"version": wanted}})
            self.assertIn(f"{LIBRARY} has the version 1.10.0-r9, not {wanted}; install", self.check().stderr)

    def test_a_wrong_requirement_gets_one_error(self):
        self.install(entries_of())
        for requirements, expected in (
            (["versioned"], "required_plugins: must be a map of plugins"),
            ({"versioned": "1.0"}, "required_plugins.versioned: must be a map with version"),
            ({"versioned": {"version": "^1.0"}}, "required_plugins.versioned.version: must be a version"),
            ({"versioned": {"version": ""}}, "required_plugins.versioned.version: must be a version"),
            ({"versioned": {"sha256": "0" * 64}}, "expected version or checksum"),
            ({"versioned": {"checksum": []}}, "must be the 64 hexadecimal digits"),
            ({"versionned": {"version": "1"}}, "no plugin of this name is installed; did you mean versioned?"),
        ):
            self.require(requirements)
            done = self.check()
            self.assertEqual((done.returncode, done.stderr.count("routes.json:1:")), (2, 1), done.stderr)
            self.assertIn(expected, done.stderr)

    def test_the_checksum_covers_the_bundled_libraries_and_no_route_starts_without_it(self):
        entries = entries_of()
        checksum = sha256("".join(f"{sha256(content)}  {name.partition('/')[2]}\n" for name, content in sorted(entries)).encode())
        self.assertIn(f"checksum {checksum}\n", self.install(entries).stdout)
        self.assertEqual(self.listed()["checksum"], checksum)
        self.require({"versioned": {"checksum": ["0" * 64, checksum.upper()]}})
        self.assertEqual(self.check().returncode, 0)
        self.install(entries_of(helper=edited(BUILT / HELPER, "helper-a", "helper-b")))
        done = self.bridge("run", "routes.json", "--drain", "--plugin-dir", self.plugins)
        self.assertEqual(done.returncode, 2)
        self.assertIn(f"has the checksum {self.listed()['checksum']}", done.stderr)
        self.assertFalse((self.folder / "events").exists())

    def test_a_reload_compares_the_version_that_would_run(self):
        self.install(entries_of())
        running = self.serve({"r": self.writer()})
        self.require({"versioned": {"version": FIRST, "checksum": self.listed()["checksum"]}})
        self.reload()
        self.install(entries_of("1.50-good"))
        self.install(entries_of(SECOND))
        self.reload()
        self.assertIn(f"has the version {SECOND}, not {FIRST}", self.reload("--plugins", code=2).stderr)
        self.require({"versioned": {"version": SECOND, "checksum": self.listed()["checksum"]}})
        self.assertIn(f"has the version {FIRST}, not {SECOND}", self.reload(code=2).stderr)
        self.assert_runs(FIRST)
        self.replace()
        self.assert_runs(SECOND)
        self.stop(running)


class DropIns(Case):
    def notes(self, text, opened='{"protocol": 1}', **keys):
        manifest = {"protocol": 1, "version": text, "licence": "MIT", "run": [sys.executable, "-B", "./notes"], "output": {}} | keys
        files = {"notes.plugin.json": json.dumps(manifest), "notes": upgrade_test.DropIns.PROGRAM % (opened, text)}
        return [(f"mqbridge-plugin-notes/{name}", content.encode()) for name, content in files.items()]

    def test_the_old_program_runs_until_the_reload_and_after_a_rollback(self):
        self.install(self.notes("1"))
        running = self.serve({"r": route(self.append([]), {"notes": {}})})
        self.install(self.notes("2"))
        self.reload("--restart", "r")
        self.assert_runs("1")
        self.replace()
        self.assert_runs("2")
        self.install(self.notes("3", opened='{"error": "broken", "permanent": True}'))
        self.assertEqual(self.replace(code=1)["result"], "rolled_back")
        self.assert_runs("2")
        self.stop(running)

    def test_no_installation_deletes_the_program_of_a_running_host(self):
        self.install(self.notes("1"))
        running = self.serve({"r": route(self.append([]), {"notes": {}})})
        for text in ("2", "3", "4"):
            self.install(self.notes(text))
        self.assertEqual(len(os.listdir(self.plugins / ".archives")), 3)
        self.reload("--restart", "r")
        self.assert_runs("1")
        self.stop(running)
        self.install(self.notes("5"))
        self.assertEqual(len(os.listdir(self.plugins / ".archives")), 2)

    def test_a_later_host_is_named_before_the_keys_that_only_it_knows(self):
        done = self.bridge("plugins", "install", self.publish(self.notes("1", oldest_host="99", new_key=1)), "--to", self.plugins)
        self.assertIn("a.tar.gz: notes.plugin.json: needs mqbridge 99 or later", done.stderr)

    def test_the_python_template_packs_as_its_readme_says_and_its_code_is_pinned(self):
        self.assertEqual(self.bridge("new", "plugin", "jobs", "--language", "python").returncode, 0)
        lines = (self.folder / "jobs/README.md").read_text().splitlines()
        self.succeed("sh", "-ec", "\n".join(["cd jobs", *(line for line in lines if line.startswith(("tar ", "sha256sum ")))]))
        self.assertEqual(self.bridge("plugins", "install", "jobs/mqbridge-plugin-jobs-0.1.0.tar.gz", "--to", self.plugins).returncode, 0)
        plugin = self.listed("jobs")
        self.assertEqual((plugin["state"], plugin["oldest_host"], plugin["tested"]), ("ok", SDK_VERSION, "never"))
        self.require({"jobs": {"version": "0.1", "checksum": plugin["checksum"]}}, {"jobs": {"path": "queue.db"}})
        self.assertEqual(self.check().returncode, 0)
        (self.plugins / "mqbridge-plugin-jobs/jobs/__main__.py").write_text("")
        self.assertIn("jobs.plugin.json has the checksum", self.check().stderr)


class Metrics(Case):
    def test_the_metrics_have_the_loaded_version(self):
        self.install(entries_of())
        address = f"127.0.0.1:{servers.free_port()}"
        running = self.serve({"r": self.writer()}, "--metrics-addr", address)
        self.install(entries_of(SECOND))
        for expected in (FIRST, SECOND):
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{address}/metrics") as answer:
                lines = [line for line in answer.read().decode().splitlines() if 'plugin="versioned"' in line]
            self.assertEqual(lines, [f'mqbridge_plugin_info{{plugin="versioned",version="{expected}"}} 1'])
            self.replace()
        self.stop(running)


if __name__ == "__main__":
    bridge.main()
