"""How ./dev downloads and builds a plugin's static library, and what it does without apt."""

import hashlib
import os
import pathlib
import shutil
import subprocess
import tarfile

import bridge

TREE = pathlib.Path(__file__).resolve().parents[2]


class Libraries(bridge.Case):
    def setUp(self):
        super().setUp()
        shutil.copy(TREE / "dev", self.folder)
        shutil.copytree(TREE / "packages", self.folder / "packages")
        (self.folder / "plugins/demo").mkdir(parents=True)
        self.write("packages/run.txt", "bash\n")
        self.write("plugins/demo/manifest", "Static-Libraries: libdemo\n")
        with tarfile.open(self.folder / "good.tgz", "w:gz") as archive:
            archive.add(self.write("content", "code"), "top/content")
        self.library = self.folder / "build/libraries/libdemo"

    def write_recipe(self, *sources, version="1.0", step="true"):
        self.write("plugins/demo/libdemo.sh", f"""version={version}
sha256={hashlib.sha256((self.folder / "good.tgz").read_bytes()).hexdigest()}
sources=({" ".join((self.folder / source).as_uri() for source in sources)})
build() {{ {step}; echo "$version" >>'{self.folder}/builds'; cp content "$1/lib/"; }}
""")

    def start_setup(self, **environment):
        environment = os.environ | {"XDG_CACHE_HOME": f"{self.folder}/a cache"} | environment
        process = subprocess.Popen(["./dev", "setup", "demo"], cwd=self.folder, env=environment, stderr=subprocess.PIPE, text=True)
        return self.enterContext(process)

    def assert_ends(self, process, code, pattern="."):
        text = process.communicate(timeout=bridge.PATIENCE)[1]
        self.assertEqual(process.returncode, code, text)
        self.assertRegex(text, pattern)

    def test_concurrent_runs_build_once_from_the_second_source_and_a_new_version_is_built_again(self):
        for version in ("1.0", "2.0"):
            self.write_recipe("absent.tgz", "good.tgz", version=version, step="sleep 0.3")
            for process in [self.start_setup() for _ in range(3)]:
                self.assert_ends(process, 0)
            self.assertEqual((self.library / "version").read_text(), version + "\n")
        self.assertEqual((self.folder / "builds").read_text(), "1.0\n2.0\n")
        self.assertEqual((self.library / "lib/content").read_text(), "code")

    def test_patches_reach_the_build_in_order_and_a_changed_one_is_built_again(self):
        self.write_recipe("good.tgz", step='cat >"$1/lib/patches"')
        (self.folder / "plugins/demo/libdemo-patches").mkdir()
        self.write("plugins/demo/libdemo-patches/README.md", "not a patch\n")
        self.write("plugins/demo/libdemo-patches/2-b.patch", "second\n")
        for first in ("first\n", "changed\n"):
            self.write("plugins/demo/libdemo-patches/1-a.patch", first)
            self.assert_ends(self.start_setup(), 0)
            self.assertEqual((self.library / "lib/patches").read_text(), first + "\nsecond\n")

    def test_a_failed_download_names_the_package_and_accepts_a_saved_file(self):
        self.write_recipe("absent.tgz", "gone.tgz")
        self.assert_ends(self.start_setup(), 1, r"(?s)cannot download libdemo 1.0:.*absent.*gone.*save the file as .*downloads/libdemo-1.0")
        shutil.copy(self.folder / "good.tgz", self.folder / "a cache/mqbridge/downloads/libdemo-1.0")
        self.assert_ends(self.start_setup(), 0)

    def test_an_altered_download_stops_the_build_and_is_discarded(self):
        self.write_recipe("content", "good.tgz")
        self.assert_ends(self.start_setup(), 1, "the download of libdemo 1.0 from .* was altered")
        self.assertEqual(list(self.folder.glob("a cache/mqbridge/downloads/*")), [])
        self.assertFalse(self.library.exists())

    def test_a_failed_build_shows_its_error_and_is_repeated(self):
        self.write_recipe("good.tgz", step=f"cat '{self.folder}/header.h'")
        self.assert_ends(self.start_setup(), 1, r"cannot build libdemo 1.0.*\n.*header.h")
        self.assertFalse(self.library.exists())
        self.write("header.h", "")
        self.assert_ends(self.start_setup(), 0, "building libdemo")

    def test_without_apt_it_names_the_packages_and_continues_once_the_tools_exist(self):
        self.write("plugins/demo/manifest", "Build-Depends: libdemo-dev | libother-dev\n")
        tools = self.folder / "tools"
        tools.mkdir()
        for name in ("awk", "basename", "bash", "c++", "cmake", "dirname", "echo", "fold", "grep", "sed", "sort", "tr", "xargs"):
            (tools / name).symlink_to(shutil.which(name))
        self.write("tools/python3", "#!/bin/sh\necho Python 3.15.0\n").chmod(0o755)  # a version manager would need more of the PATH
        environment = {"PATH": str(tools), "CXX": ""}
        self.assert_ends(self.start_setup(**environment), 1, r"no apt, and lacks ninja\..*run the command again:\n  bash libdemo-dev\n")
        (tools / "ninja").symlink_to(shutil.which("ninja"))
        self.assert_ends(self.start_setup(**environment), 0, r"no apt, so nothing is installed.*\n  bash libdemo-dev\n")


if __name__ == "__main__":
    bridge.main()
