#!/usr/bin/env python3
"""Chooses the jobs of .ci/run: changed ones first, then the rest while they fit. `./dev ci JOB…` runs them.

usage: plan.py next SECONDS [DONE…]    prints the jobs to run next in the time that is left, or nothing if none fits
       plan.py left [DONE…]            prints every job that is not done
       plan.py ages JOB…               prints when each job last passed
       plan.py record JOB…             notes in .ci/passed that these jobs have passed at HEAD

Each plugin is a job, with its costs in its manifest. The other jobs are in .ci/jobs.toml."""

import functools
import hashlib
import math
import re
import subprocess
import sys
import tomllib
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
PLUGIN_PREFIX = "plugin."
RECORD = ROOT / ".ci/passed"  # each line has a job and the last commit at which it passed


@dataclass(frozen=True)
class Job:
    name: str
    seconds: int  # with empty caches, without building `plugins`
    plugins: frozenset[str]  # what it builds
    paths: tuple[str, ...]  # a change below one of these changes the job
    library_paths: tuple[str, ...] = ()
    after: frozenset[str] = frozenset()  # jobs that must be done first
    is_first: bool = False  # if it has changed

    @property
    def is_plugin(self) -> bool:
        return self.name.startswith(PLUGIN_PREFIX)


@dataclass(frozen=True)
class History:
    """What has happened since a job last passed."""

    commits: float  # infinite if it has never passed
    paths: tuple[str, ...]  # those that have changed, the latest change first


def read_manifest(path: Path) -> dict[str, str]:
    fields = dict(re.findall(r"^([\w-]+): (.*)", path.read_text(), re.M))
    for name in ("Build-Seconds", "Test-Seconds"):
        if not fields.get(name, "").isdigit():
            sys.exit(f"{path.relative_to(ROOT)}: add '{name}: N', as measured by the stages of ./dev test {path.parent.name}")
    return fields


def libraries_used_by(directory: Path) -> tuple[str, ...]:
    """The directories in sdk/lib that this one's CMake files name, directly or through another library."""
    found: set[str] = set()
    pending = [directory]
    while pending:
        text = "".join(path.read_text() for path in pending.pop().glob("**/CMakeLists.txt"))
        names = {f"sdk/lib/{name}/" for name in re.findall(r"(?:mqb::|sdk/lib/)(\w+)", text)}
        pending += [ROOT / name for name in names - found]
        found |= names
    return tuple(found)


def read_jobs(manifests: dict[str, dict[str, str]]) -> list[Job]:
    jobs = []
    for name, fields in manifests.items():
        plugins = frozenset([name, *fields.get("Test-Plugins", "").split()])
        libraries = libraries_used_by(ROOT / "plugins" / name)
        jobs.append(Job(PLUGIN_PREFIX + name, int(fields["Test-Seconds"]), plugins, (f"plugins/{name}/",), libraries))
    plugin_jobs = frozenset(job.name for job in jobs)
    for name, part in tomllib.loads((ROOT / ".ci/jobs.toml").read_text()).items():
        plugins = frozenset(manifests if part.get("builds_plugins") else ())
        after = frozenset(part.get("after", ())) | (plugin_jobs if part.get("after_plugins") else frozenset())
        jobs.append(Job(name, part["seconds"], plugins, tuple(part["paths"]), after=after, is_first=part.get("first", False)))
    return jobs


def git(*arguments: str) -> list[str] | None:
    done = subprocess.run(["git", "-c", "core.quotePath=off", *arguments], cwd=ROOT, capture_output=True, text=True, check=False)
    return done.stdout.splitlines() if done.returncode == 0 else None


def read_record() -> dict[str, str]:
    text = RECORD.read_text() if RECORD.exists() else ""
    return dict(re.findall(r"^(\S+) (\w+)$", text, re.M))


@functools.cache
def uncommitted_paths() -> list[str]:
    modified = git("diff", "--name-only", "--no-renames", "HEAD") or []
    added = git("ls-files", "--others", "--exclude-standard") or []
    return [path for path in modified + added if ROOT / path != RECORD]


@functools.cache
def history_since(commit: str | None) -> History:
    """If the commit is missing or not in this clone, everything has changed."""
    later_commits = git("rev-list", f"{commit}..HEAD") if commit else None
    revisions = "HEAD" if later_commits is None else f"{commit}..HEAD"
    committed = git("log", "--format=", "--name-only", "--no-renames", revisions) or []
    paths = [path for path in uncommitted_paths() + committed if path and ROOT / path != RECORD]
    return History(math.inf if later_commits is None else len(later_commits), tuple(dict.fromkeys(paths)))


def by_priority(jobs: Iterable[Job], histories: Mapping[str, History], commit: str) -> list[Job]:
    """A changed job with `first`; changed plugins, the latest change first; other changed jobs; users of changed libraries; the rest.

    In the last three groups, the job that passed longest ago is first. Each commit shuffles the ties of the last two."""

    def rank(job: Job) -> tuple[int, float, int]:
        history = histories[job.name]
        latest_change = next((index for index, path in enumerate(history.paths) if path.startswith(job.paths)), None)
        if latest_change is not None and job.is_first:
            return (-1, 0, 0)
        if latest_change is not None:
            return (0, latest_change, 0) if job.is_plugin else (1, -history.commits, 0)
        rotation = int(hashlib.sha256(f"{commit} {job.name}".encode()).hexdigest(), 16)
        uses_changed_library = any(path.startswith(job.library_paths) for path in history.paths)
        return (2 if uses_changed_library else 3, -history.commits, rotation)

    return sorted(jobs, key=rank)


def print_ages(names: list[str], passed: dict[str, str]) -> None:
    """Prints one line for the jobs that share a commit, the oldest first."""
    for commit in sorted({passed.get(name, "") for name in names}, key=lambda commit: -history_since(commit).commits):
        commits = history_since(commit).commits
        age = "No pass on record" if commits == math.inf else f"Last passed at {commit[:8]}, {commits} commits ago"
        print(f"{age}:", *(name for name in names if passed.get(name, "") == commit))


def record(names: list[str], jobs: list[Job], commit: str) -> None:
    known = {job.name for job in jobs}
    if unknown := set(names) - known:
        sys.exit(f"there is no job '{min(unknown)}'. '.ci/plan.py left' lists the jobs.")
    if not commit or uncommitted_paths():
        print("Nothing is recorded in .ci/passed, because the files differ from the last commit.")
        return
    passed = read_record() | dict.fromkeys(names, commit)
    RECORD.write_text("".join(f"{name} {passed[name]}\n" for name in sorted(known & passed.keys())))


def next_batch(jobs: list[Job], done: set[str], build_seconds: dict[str, int], seconds_left: int) -> list[Job]:
    """The first job that fits. Plugin jobs that follow each other run together, because their tests mostly wait.

    Together they take at most half of the time left, so a machine that is slower than the recorded costs does not overrun."""
    built = {plugin for job in jobs if job.name in done for plugin in job.plugins}
    batch: list[Job] = []
    total = 0
    for job in jobs:
        cost = job.seconds + sum(build_seconds[plugin] for plugin in job.plugins - built)
        if job.name in done or not job.after <= done or cost > seconds_left:
            continue
        if batch and not (batch[0].is_plugin and job.is_plugin and total + cost <= seconds_left / 2):
            break
        batch.append(job)
        built |= job.plugins
        total += cost
    return batch


def main(arguments: list[str]) -> None:
    manifests = {path.parent.name: read_manifest(path) for path in sorted(ROOT.glob("plugins/*/manifest"))}
    jobs = read_jobs(manifests)
    commit = "".join(git("rev-parse", "HEAD") or [])
    passed = read_record()
    match arguments:
        case ["left", *done]:
            print(*(job.name for job in jobs if job.name not in done))
        case ["next", seconds, *done]:
            histories = {job.name: history_since(passed.get(job.name)) for job in jobs}
            build_seconds = {name: int(fields["Build-Seconds"]) for name, fields in manifests.items()}
            batch = next_batch(by_priority(jobs, histories, commit), set(done), build_seconds, int(seconds))
            print(*(job.name for job in batch))
        case ["ages", *names]:
            print_ages(names, passed)
        case ["record", *names]:
            record(names, jobs, commit)
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    main(sys.argv[1:])
