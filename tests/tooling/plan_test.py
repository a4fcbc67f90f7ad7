"""How .ci/run chooses its jobs and reports them. A script that prints CTest's closing line stands in for ./dev."""

import importlib.util
import json
import os
import pathlib
import shutil
import subprocess
import sys

import bridge

TREE = pathlib.Path(__file__).resolve().parents[2]
MINUTE = 60
PASSES = 'echo "100% tests passed out of 10"'


class Scratch(bridge.Case):
    def setUp(self):
        super().setUp()
        shutil.copytree(TREE / ".ci", self.folder / ".ci")
        self.write(".ci/passed", "")
        self.write(".ci/jobs.toml", '[lint]\nseconds = 100\npaths = ["core/"]\n')
        self.git("init")

    def git(self, *words):
        return subprocess.check_output(["git", "-c", "user.name=test", "-c", "user.email=test@example.org", *words], cwd=self.folder,
                                       text=True, stderr=subprocess.DEVNULL)

    def put(self, name, text=""):
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        return self.write(name, text)

    def commit(self, *names):
        for name in names:
            self.put(name, "changed")
        self.git("add", "-A")
        self.git("commit", "--allow-empty", "-m", "step")

    def add_plugins(self, *names, build=100, test=100, fields=""):
        for name in names:
            self.put(f"plugins/{name}/manifest", f"Build-Seconds: {build}\nTest-Seconds: {test}\n{fields}")

    def record_as_passed(self, *jobs):
        self.commit()
        self.plan("record", *(jobs or self.plan("left").stdout.split())).check_returncode()

    def plan(self, *words):
        return subprocess.run([self.folder / ".ci/plan.py", *map(str, words)], capture_output=True, text=True, check=False)

    def next(self, seconds, *done):
        result = self.plan("next", seconds, *done)
        self.assertEqual(result.returncode, 0, result.stderr)
        return result.stdout.split()

    def order(self):
        done = []
        while batch := self.next(100_000, *done):
            done += batch
        return done


class Planner(Scratch):
    def test_the_latest_changed_plugin_is_first_and_users_of_a_changed_library_precede_the_rest(self):
        self.add_plugins(*"abcdefgh")
        self.put("plugins/g/CMakeLists.txt", "mqb_add_plugin(g LIBS mqb::sink)")
        self.put("sdk/lib/sink/CMakeLists.txt", "mqb_add_room(sdk/lib/client)")
        self.record_as_passed()
        self.commit("plugins/c/plugin.cpp")
        self.commit("plugins/e/tests/e_test.py", "core/route.cpp", "sdk/lib/client/client.cpp")
        self.put("plugins/d/uncommitted.cpp")
        order = self.order()
        self.assertEqual(order[:5], ["plugin.d", "plugin.e", "plugin.c", "lint", "plugin.g"])
        self.assertCountEqual(order, self.plan("left").stdout.split())

    def test_the_order_of_unchanged_jobs_differs_between_commits(self):
        self.add_plugins(*"abcdefghijklmnop")
        self.record_as_passed()
        order = self.order()
        self.assertEqual(self.order(), order)
        self.commit()
        self.assertNotEqual(self.order(), order)

    def test_without_a_known_passed_commit_every_job_has_changed(self):
        self.add_plugins("a", "b")
        self.commit("core/route.cpp")
        self.commit("plugins/b/plugin.cpp")
        self.write(".ci/passed", f"plugin.a {'0' * 40}\n")
        self.assertEqual(self.order(), ["plugin.b", "plugin.a", "lint"])

    def test_a_job_has_changed_only_since_it_last_passed_itself(self):
        self.add_plugins("a", "b")
        self.record_as_passed()
        self.commit("plugins/a/plugin.cpp")
        self.commit("plugins/b/plugin.cpp")
        self.assertEqual(self.order()[0], "plugin.b")
        self.record_as_passed("plugin.b")
        self.assertEqual(self.order(), ["plugin.a", "lint", "plugin.b"])

    def test_of_two_changed_jobs_the_one_that_passed_longer_ago_is_first(self):
        self.write(".ci/jobs.toml", "".join(f'[{name}]\nseconds = 100\npaths = ["core/"]\n' for name in ("lint", "asan", "tsan")))
        self.record_as_passed("asan")
        self.record_as_passed("lint")
        self.commit("core/route.cpp")
        self.assertEqual(self.order(), ["tsan", "asan", "lint"])

    def test_a_job_marked_as_first_precedes_changed_plugins_only_if_it_has_changed_too(self):
        self.write(".ci/jobs.toml", '[host]\nseconds = 100\npaths = ["core/"]\nfirst = true\n')
        self.add_plugins("a")
        self.record_as_passed()
        self.commit("plugins/a/plugin.cpp")
        self.assertEqual(self.order(), ["plugin.a", "host"])
        self.commit("core/route.cpp")
        self.assertEqual(self.order(), ["host", "plugin.a"])

    def test_uncommitted_changes_and_unknown_jobs_are_not_recorded(self):
        self.commit()
        self.assertIn("there is no job 'lnit'", self.plan("record", "lnit").stderr)
        self.put("core/route.cpp")
        self.assertIn("Nothing is recorded", self.plan("record", "lint").stdout)
        self.assertEqual(self.plan("ages", "lint").stdout, "No pass on record: lint\n")

    def test_a_job_pays_only_for_the_plugins_that_no_earlier_job_has_built(self):
        self.add_plugins("large", build=1000)
        self.add_plugins("small", fields="Test-Plugins: large\n")
        self.assertEqual(self.next(1099, "lint"), [])
        self.assertEqual(self.next(199, "lint", "plugin.large"), [])
        self.assertEqual(self.next(200, "lint", "plugin.large"), ["plugin.small"])

    def test_more_plugins_do_not_lengthen_the_run(self):
        self.add_plugins(*(f"p{number}" for number in range(83)))
        left, done = 2300, ["lint"]
        while batch := self.next(left, *done):
            self.assertLessEqual(200 * len(batch), max(200, left / 2))
            left -= 200 * len(batch)
            done += batch
        self.assertEqual(left, 100)

    def test_a_manifest_without_its_costs_is_refused(self):
        self.put("plugins/new/manifest", "Types: new\n")
        result = self.plan("left")
        self.assertEqual(result.returncode, 1)
        self.assertIn("plugins/new/manifest: add 'Build-Seconds: N'", result.stderr)


class Run(Scratch):
    def run_ci(self, dev, minutes=60):
        self.write("dev", f'#!/bin/sh\necho "$*" >>calls\n{dev}\n').chmod(0o755)
        done = subprocess.run([self.folder / ".ci/run"], env=os.environ | {"MQB_CI_MINUTES": str(minutes)}, capture_output=True, text=True,
                              timeout=bridge.PATIENCE, check=False)
        return done.returncode, done.stdout.splitlines()

    def test_a_deferred_job_is_named_and_not_counted_as_passed(self):
        self.add_plugins("quick")
        self.add_plugins("slow", test=61 * MINUTE)
        code, lines = self.run_ci(PASSES)
        self.assertEqual((self.folder / "calls").read_text().splitlines(), ["test", "ci format", "ci plugin.quick", "ci lint"])
        self.assertRegex(lines[-2], r"Deferred.* \./dev ci plugin\.slow$")
        self.assertEqual((code, lines[-1]), (0, "40 passed, 0 failed, 1 skipped"))

    def test_a_run_records_its_jobs_and_says_how_long_ago_a_deferred_one_passed(self):
        self.add_plugins("quick")
        self.add_plugins("slow", "untried", test=61 * MINUTE)
        self.write(".gitignore", "dev\ncalls\n")
        self.record_as_passed("plugin.slow")
        first = self.git("rev-parse", "HEAD")[:8]
        self.commit()
        self.commit()
        self.run_ci("exit 1")
        self.assertEqual(self.plan("ages", "lint").stdout, "No pass on record: lint\n")
        _, lines = self.run_ci(PASSES)
        self.assertEqual(lines[-4:-2], ["== No pass on record: plugin.untried", f"== Last passed at {first}, 2 commits ago: plugin.slow"])
        self.assertRegex(self.plan("ages", "lint", "plugin.quick").stdout, r"^Last passed at \w+, 0 commits ago: lint plugin\.quick\n$")

    def test_a_failed_job_fails_the_run_and_later_jobs_still_run(self):
        self.add_plugins("broken")
        for output, last in (("true", "30 passed, 1 failed"), ('echo "80% tests passed, 2 tests failed out of 10"', "38 passed, 2 failed")):
            code, lines = self.run_ci(f'case "$*" in *broken) {output}; exit 8 ;; esac\n{PASSES}')
            self.assertEqual((code, lines[-2:]), (1, ["== ./dev ci plugin.broken failed", last]))

    def test_a_step_that_hangs_has_failed(self):
        code, lines = self.run_ci('test "$1" = ci || sleep 600', minutes=0)
        self.assertEqual(code, 1)
        self.assertIn("== ./dev test did not finish in time", lines)

    def test_a_broken_planner_fails_the_run(self):
        self.put("plugins/new/manifest", "Types: new\n")
        code, lines = self.run_ci(PASSES)
        self.assertEqual((code, lines[-1]), (1, "20 passed, 1 failed"))


class RealJobs(bridge.Case):
    def setUp(self):
        super().setUp()
        spec = importlib.util.spec_from_file_location("plan", TREE / ".ci/plan.py")
        self.plan = sys.modules["plan"] = importlib.util.module_from_spec(spec)
        spec.loader.exec_module(self.plan)
        manifests = {path.parent.name: self.plan.read_manifest(path) for path in TREE.glob("plugins/*/manifest")}
        self.build_seconds = {name: int(fields["Build-Seconds"]) for name, fields in manifests.items()}
        self.jobs = self.plan.read_jobs(manifests)

    def test_any_changed_plugin_fits_after_the_job_host(self):
        for job in filter(lambda job: job.is_plugin, self.jobs):
            history = self.plan.History(1, (job.paths[0] + "plugin.cpp",))
            ordered = self.plan.by_priority(self.jobs, {other.name: history for other in self.jobs}, "")
            self.assertEqual(self.plan.next_batch(ordered, {"host"}, self.build_seconds, 30 * MINUTE)[0], job)

    def test_dev_and_the_workflow_know_every_job(self):
        listed = json.loads(subprocess.check_output([TREE / "dev", "list-jobs"], text=True).removeprefix("jobs="))
        self.assertCountEqual(listed, ["quick", *(job.name for job in self.jobs)])
        refused = subprocess.run([TREE / "dev", "ci", *listed, "unknown"], capture_output=True, text=True, check=False)
        self.assertEqual(refused.stderr, "dev: there is no CI part 'unknown'. ./dev help lists them.\n")


if __name__ == "__main__":
    bridge.main()
