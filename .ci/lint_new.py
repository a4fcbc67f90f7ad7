#!/usr/bin/env python3
"""Runs clang-tidy, Ruff, ShellCheck and mypy on the files added after the release a78fc15. Older files are exempt, also after a move.

usage: lint_new.py BUILD_DIRECTORY [PREFIX…]

The build is configured and has compile_commands.json. With prefixes, only the files whose paths begin with one are checked.
MQB_LINTERS is the directory of ruff and mypy.
MQB_ANALYZER_NODES is the static analyzer's budget for each function. At Clang's default, 225000, it takes three quarters of the time."""

import functools
import hashlib
import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

RELEASE = "a78fc15"
FROZEN = "tests/old-plugins/v1/"  # unchanged copies of released files
ROOT = Path(__file__).resolve().parent.parent
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "mqbridge/tidy"
STARTED = time.time()

Command = list[str]


def git(*arguments: str) -> list[str]:
    done = subprocess.run(["git", "-c", "core.quotePath=off", *arguments], capture_output=True, text=True, check=False)
    if done.returncode != 0:
        sys.exit(f"lint: {done.stderr.strip()}\nlint: this needs the history since {RELEASE}; in a shallow clone run git fetch --unshallow")
    return done.stdout.splitlines()


def new_files() -> list[str]:
    """Follows renames commit by commit, so that a moved file stays exempt however much it changes later."""
    exempt = set(git("ls-tree", "-r", "--name-only", RELEASE))
    changes = ["--name-status", "--find-renames=30%", "-l0", "--diff-filter=RD"]
    history = git("log", "--reverse", "--first-parent", "-m", "--format=", *changes, f"{RELEASE}..HEAD")
    for line in filter(None, history + git("diff", *changes, "HEAD")):
        _, old, *new = line.split("\t")
        if old in exempt:
            exempt.remove(old)
            exempt.update(new)
    present = git("ls-files", "--cached", "--others", "--exclude-standard")
    return sorted(name for name in present if name not in exempt and not name.startswith(FROZEN) and Path(name).is_file())


def is_script(name: str, suffix: str, interpreter: str) -> bool:
    with open(name, "rb") as file:
        return name.endswith(suffix) or bool(re.match(rf"#!.*\b{interpreter}\b".encode(), file.readline(200)))


def is_test(name: str) -> bool:
    return bool(re.search(r"(^|/)tests/|_test\.py$", name))


def included_by(path: Path) -> list[str]:
    return re.findall(r'^#include ["<](.+?)[">]', path.read_text(), re.M)


def without_root(text: str) -> str:
    """Clones in other directories share the record of passed runs."""
    return text.replace(str(ROOT), "${ROOT}")


def digest(*parts: object) -> str:
    return hashlib.sha256(without_root(repr(parts)).encode()).hexdigest()


@functools.cache
def content_digest(path: str) -> str:
    return digest(Path(path).read_text(encoding="latin-1")) if os.path.isfile(path) else ""


def tidy_commands(files: list[str], build: Path, prefixes: tuple[str, ...]) -> list[Command]:
    """Lints the new sources of each unity unit together, because parsing their headers takes most of the time."""

    def is_selected(path: Path) -> bool:
        return os.path.relpath(path, ROOT).startswith(prefixes)

    sources = {ROOT / name for name in files if name.endswith((".c", ".cpp"))}
    headers = [ROOT / name for name in files if name.endswith((".h", ".hpp"))]
    own = "|".join(re.escape(name) for name in files if name.endswith((".c", ".cpp", ".h", ".hpp")))
    tidy = ["clang-tidy-22", "--quiet", f"--config-file={ROOT / '.clang-tidy'}", f"--header-filter=({own})$", "--extra-arg=-w"]
    tidy.append("--extra-arg=-fconstexpr-steps=50000000")
    budget = f"max-nodes={os.environ.get('MQB_ANALYZER_NODES', '10000')}"
    tidy += [f"--extra-arg={word}" for word in ("-Xclang", "-analyzer-config", "-Xclang", budget)]
    commands: list[Command] = []
    unbuilt = set(sources)
    for entry in json.loads((build / "compile_commands.json").read_text()):
        unit = Path(entry["file"])
        members = [(unit.parent / name).resolve() for name in included_by(unit)] if unit.parent == build / "unity" else [unit]
        members = [member for member in members if member in unbuilt]
        if not members:
            continue
        unbuilt.difference_update(members)
        if not any(map(is_selected, members)):
            continue
        # The static analyzer examines included sources only if the main file has "UnifiedSource" in its name.
        main = build / f"UnifiedSource-{digest(*members)[:16]}{unit.suffix}"
        main.write_text("".join(f'#include "{member}"  // NOLINT(bugprone-suspicious-include)\n' for member in members))
        words = shlex.split(entry["command"])
        commands.append([*tidy, str(main), "--", *words[1 : words.index("-o")]])
    covered = {name for source in sources for name in included_by(source)}
    alone = headers
    while reached := [header for header in alone if any(str(header).endswith("/" + name) for name in covered)]:
        alone = [header for header in alone if header not in reached]
        covered = {name for header in reached for name in included_by(header)}
    # For these, clang-tidy takes the flags of the nearest file in the database, which may lack these directories.
    borrowed_flags = ["-p", str(build)]
    borrowed_flags += [f"--extra-arg=-I{ROOT / name}" for name in ("sdk/lib", "sdk/include", "plugin-api/include")]
    borrowed_flags.append(f"--extra-arg=-isystem{ROOT / 'build/libraries/librdkafka/include'}")
    return commands + [[*tidy, *borrowed_flags, str(path)] for path in sorted(unbuilt) + alone if is_selected(path)]


def is_about_exempt_files(output: str, files: list[str]) -> bool:
    """The static analyzer ignores the header filter, and reports in an exempt header when a new file calls it."""
    errors = [line for line in output.splitlines() if "error: " in line]
    found = [re.match(r"(.+?):\d+:\d+: error: .*\[clang-analyzer-", line) for line in errors]
    return bool(found) and all(one and os.path.relpath(one[1], ROOT) not in files for one in found)


def passes(command: Command, files: list[str]) -> bool:
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    if done.returncode == 0 or (done.returncode == 1 and is_about_exempt_files(done.stdout, files)):
        return True
    print(f"lint: {Path(command[0]).name} failed:\n{done.stdout}", flush=True)
    return False


def passes_tidy(command: Command, files: list[str]) -> bool:
    """Skips a run that has passed before, if every file that it read is unchanged and is still exempt or new."""
    record = CACHE / digest([word for word in command if not word.startswith("--header-filter")])

    def state_of(inputs: list[str]) -> list[str]:
        return [digest(content_digest(path), os.path.relpath(path, ROOT) in files) for path in inputs]

    if record.exists():
        saved = json.loads(record.read_text().replace("${ROOT}", str(ROOT)))
        if state_of(saved["inputs"]) == saved["state"]:
            return True
    with tempfile.TemporaryDirectory(dir=CACHE) as scratch:
        dependencies = Path(scratch, "dependencies")
        if not passes([command[0], f"--extra-arg=-Wp,-MD,{dependencies}", *command[1:]], files):
            return False
        inputs = [*shlex.split(dependencies.read_text().replace("\\\n", " "))[1:], str(ROOT / ".clang-tidy"), f"/usr/bin/{command[0]}"]
        if "-p" in command:
            inputs.append(command[command.index("-p") + 1] + "/compile_commands.json")
        dependencies.write_text(without_root(json.dumps({"inputs": inputs, "state": state_of(inputs)})))
        if all(os.path.getmtime(path) < STARTED for path in inputs if "UnifiedSource" not in path):  # otherwise it may have read older text
            dependencies.replace(record)
    return True


def main(build: Path, prefixes: tuple[str, ...]) -> int:
    os.chdir(ROOT)
    CACHE.mkdir(parents=True, exist_ok=True)
    files = new_files()
    tools = Path(os.environ.get("MQB_LINTERS", ""))
    selected = [name for name in files if name.startswith(prefixes)]
    python = [name for name in selected if is_script(name, ".py", "python3")]
    typed = [name for name in python if not is_test(name)]
    shell = [name for name in selected if is_script(name, ".sh", "(ba)?sh")]
    tidy = tidy_commands(files, build, prefixes)
    commands = list(tidy)
    if python:
        commands.append([str(tools / "ruff"), "check", "--no-cache", *python])
    if shell:
        commands.append(["shellcheck", "--external-sources", "--source-path=SCRIPTDIR", *shell])
    # One call for each script: two scripts may have the same module name.
    mypy = [str(tools / "mypy"), "--strict", "--follow-imports=silent", f"--cache-dir={build / 'mypy'}"]
    commands += [[*mypy, name] for name in typed]
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        failures = list(pool.map(lambda command: (passes_tidy if command in tidy else passes)(command, files), commands)).count(False)
    print(f"lint: {len(selected)} new files, {len(commands)} linter runs, {failures} with findings")
    return int(failures > 0)


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]).resolve(), tuple(sys.argv[2:]) or ("",)) if len(sys.argv) > 1 else __doc__)
