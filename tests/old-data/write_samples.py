"""Writes COMMIT.tar.gz with the build of a release that has all plugins and the tests' helpers. Run it once:

/usr/bin/python3 tests/old-data/write_samples.py BUILD COMMIT [SUITE]

An archive is never rewritten. With SUITE, the script writes only COMMIT-SUITE.tar.gz, with the samples of old_SUITE_test.py.
The archive for tests/old-plugins comes from `git archive -o COMMIT-sdk.tar.gz COMMIT plugin-api/include sdk/include sdk/template`.
COMMIT-guides.tar.gz is made in the same way, from the files that tests/sdk/released_guides_test.py names.
"""

import os
import pathlib
import subprocess
import sys
import tarfile
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
SUITES = ("files", "databases", "brokers", "kafka", "sources", "state", "mirrors", "parts", "children", "routes")


def run_suites(build, commit, suites, staging):
    environment = os.environ | {
        "MQB_BINARY": str(build / "bin/mqbridge"),
        "MQB_TEST_PLUGINS": str(build / "plugins"),
        "MQB_TEST_BUILD": str(build),
        "MQB_RELEASE": commit,
        "MQB_WRITE_SAMPLES": str(staging),
        "PYTHONPATH": str(HERE.parent / "support"),
    }
    for suite in suites:
        subprocess.run([sys.executable, "-B", HERE / f"old_{suite}_test.py"], env=environment, check=True)


def pack(staging, target):
    def anonymous(entry):
        if entry.isfile() and not entry.name.endswith("/backup"):  # a checksum covers the path of its route file
            content = (staging / entry.name).read_bytes()
            assert b"mqb-e2e-" not in content, f"{entry.name} contains the path of its scratch directory"
        entry.uid = entry.gid = 0
        entry.uname = entry.gname = ""
        return entry

    with tarfile.open(target, "x:gz") as archive:
        for sample in sorted(staging.iterdir()):
            archive.add(sample, sample.name, filter=anonymous)


def write_archive(build, commit, suites, name):
    with tempfile.TemporaryDirectory() as scratch:
        run_suites(build, commit, suites, pathlib.Path(scratch))
        pack(pathlib.Path(scratch), HERE / f"{name}.tar.gz")


def main(build, commit, suite=None):
    if suite:
        write_archive(build, commit, [suite], f"{commit}-{suite}")
        return
    write_archive(build, commit, SUITES, commit)


if __name__ == "__main__":
    main(pathlib.Path(sys.argv[1]).resolve(), *sys.argv[2:])
