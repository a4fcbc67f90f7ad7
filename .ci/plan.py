#!/usr/bin/env python3
"""Chooses the jobs of .ci/run: changed ones first, then the rest while they fit. `./dev ci JOB…` runs them.

usage: plan.py next SECONDS [DONE…]    prints the jobs to run next in the time that is left, or nothing if none fits
       plan.py left [DONE…]            prints every job that is not done

Each plugin is a job, with its costs in its manifest. The other jobs are in .ci/jobs.toml."""

import hashlib
import re
import subprocess
import sys
import tomllib
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
PLUGIN_PREFIX = "plugin."


@dataclass(frozen=True)
class Job:
    name: str
    seconds: int  # with empty caches, without building `plugins`
    plugins: frozenset[str]  # what it builds
    paths: tuple[str, ...]  # a change below one of these changes the job
    library_paths: tuple[str, ...] = ()
    after: frozenset[str] = frozenset()  # jobs that must be done first

    @property
    def is_plugin(self) -> bool:
        return self.name.startswith(PLUGIN_PREFIX)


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
        after = plugin_jobs if part.get("after_plugins") else frozenset()
        jobs.append(Job(name, part["seconds"], plugins, tuple(part["paths"]), after=after))
    return jobs


def git(*arguments: str) -> list[str] | None:
    done = subprocess.run(["git", "-c", "core.quotePath=off", *arguments], cwd=ROOT, capture_output=True, text=True, check=False)
    return done.stdout.splitlines() if done.returncode == 0 else None


def changed_paths() -> list[str]:
    """What has changed since the commit in .ci/passed, the latest change first. Without that commit, everything has."""
    record = ROOT / ".ci/passed"
    passed = record.read_text().strip() if record.exists() else ""
    log = ("log", "--format=", "--name-only", "--no-renames")
    committed = git(*log, f"{passed}..HEAD") if passed else None
    if committed is None:
        committed = git(*log) or []
    modified = git("diff", "--name-only", "--no-renames", "HEAD") or []
    added = git("ls-files", "--others", "--exclude-standard") or []
    return list(dict.fromkeys(filter(None, modified + added + committed)))


def by_priority(jobs: Iterable[Job], changes: list[str], commit: str) -> list[Job]:
    """Changed plugins, the latest first; other changed jobs; users of changed libraries; the rest, in an order that each commit changes."""

    def rank(job: Job) -> tuple[int, int]:
        age = next((index for index, path in enumerate(changes) if path.startswith(job.paths)), None)
        if age is not None:
            return (0, age) if job.is_plugin else (1, 0)
        rotation = int(hashlib.sha256(f"{commit} {job.name}".encode()).hexdigest(), 16)
        return (2 if any(path.startswith(job.library_paths) for path in changes) else 3, rotation)

    return sorted(jobs, key=rank)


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
    match arguments:
        case ["left", *done]:
            chosen = [job for job in jobs if job.name not in done]
        case ["next", seconds, *done]:
            commit = "".join(git("rev-parse", "HEAD") or [])
            build_seconds = {name: int(fields["Build-Seconds"]) for name, fields in manifests.items()}
            chosen = next_batch(by_priority(jobs, changed_paths(), commit), set(done), build_seconds, int(seconds))
        case _:
            sys.exit(__doc__)
    print(*(job.name for job in chosen))


if __name__ == "__main__":
    main(sys.argv[1:])
