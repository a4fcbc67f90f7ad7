"""Sources that follow the guides of a release compile with today's SDK. They are in tests/old-data/COMMIT-guides.tar.gz."""

import pathlib
import re
import subprocess
import tarfile

import bridge

TREE = pathlib.Path(__file__).resolve().parents[2]
HEADERS = [f"-I{TREE / folder}" for folder in ("plugin-api/include", "sdk/include", "sdk/lib")]
SOURCES = ["sdk/template/plugin.cpp", "sdk/template/plugin_test.cpp", "sdk/template-network/plugin.cpp"]
SOURCES += [f"examples/{name}-plugin/plugin.cpp" for name in ("udp", "inbox", "format")]
# These are paths in the archive, not in today's tree. The first block of C++ in each is a whole plugin.
PAGES = ["sdk/README.md", "docs/stateless-steps.md"]


class ReleasedGuides(bridge.Case):
    def test_the_sources_of_811e4341_compile_without_a_mistake(self):
        with tarfile.open(TREE / "tests/old-data/811e4341-guides.tar.gz") as archive:
            texts = {name: archive.extractfile(name).read().decode() for name in SOURCES + PAGES}
        compiler = re.search(r"(?m)^CMAKE_CXX_COMPILER:\w+=(.*)", (bridge.BUILD / "CMakeCache.txt").read_text())[1]
        for name, text in texts.items():
            source = re.search(r"```cpp\n(.*?)```", text, re.DOTALL)[1] if name in PAGES else text
            with self.subTest(name):
                command = [compiler, "-std=c++23", "-fsyntax-only", "-DMQB_SDK_STRICT", *HEADERS, self.write("source.cpp", source)]
                done = subprocess.run(command, capture_output=True, text=True, check=False)
                self.assertEqual((done.returncode, done.stderr), (0, ""))


if __name__ == "__main__":
    bridge.main()
