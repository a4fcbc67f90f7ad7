"""Plugin files that change under a running host. MQB_LONG=1: 20 replacements under load instead of 3."""

import contextlib
import ctypes
import itertools
import json
import os
import pathlib
import platform
import re
import resource
import shutil
import signal
import struct
import subprocess
import sys
import threading

import bridge
import routes
import servers
from routes import LONG, file, numbers, route

BUILT = bridge.BUILD / "versioned-plugin"
LIBRARY, HELPER = "libmqb_versioned.so", "libversioned_helper.so"
FIRST, SECOND = "1.00-good", "2.00-good"
TREE = pathlib.Path(__file__).resolve().parents[2]
SDK_VERSION = re.search(r'MQB_SDK_VERSION "(.*)"', (TREE / "sdk/include/mqb/sdk/version.hpp").read_text())[1]
OTHER_VERSION = "9" + SDK_VERSION[1:]

# Another version of the plugin, without components.
BARE_PLUGIN = """
#include <mqb/plugin.h>
#include <mqb/reloadable.h>
#include <stdlib.h>
%s
static const mqb_reloadable declaration = {sizeof declaration, 0};
static const void* table(mqb_text id) { return %s && id.size == 14 && !memcmp(id.data, MQB_RELOADABLE_ID, 14) ? &declaration : 0; }
static const mqb_plugin plugin = {sizeof plugin, MQB_ABI_DRAFT, {"versioned", 9}, {"bare", 4}, {"MIT", 3}, 0, 0, 0, table};
const mqb_plugin* mqb_plugin_v1() { return &plugin; }
"""


def edited(path, old, new):
    image = path.read_bytes()
    assert old.encode() in image and len(old) == len(new)
    return image.replace(old.encode(), new.encode())


def version(text):
    return edited(BUILT / LIBRARY, FIRST, text)


def next_release_of(plugin):
    return edited(bridge.PLUGINS / f"libmqb_{plugin}.so", SDK_VERSION + "\0", OTHER_VERSION + "\0")


def prctl(*arguments):
    padded = [*arguments, 0, 0, 0, 0][:5]
    return ctypes.CDLL(None).prctl(*map(ctypes.c_ulong, padded))


def refuse_memfd():
    """Installs a seccomp filter in which memfd_create fails with EPERM."""
    number = {"x86_64": 319, "aarch64": 279}[platform.machine()]
    steps = [(0x20, 0, 0, 0), (0x15, 0, 1, number), (0x06, 0, 0, 0x50001), (0x06, 0, 0, 0x7FFF0000)]
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
    program = ctypes.create_string_buffer(struct.pack("HP", len(steps), ctypes.addressof(code)))
    assert prctl(38, 1) == 0 and prctl(22, 2, ctypes.addressof(program)) == 0


def refuse_new_executable_memory():
    """As systemd's MemoryDenyWriteExecute. Linux before 6.3 ignores it."""
    prctl(65, 1)


def limit_file_size():
    resource.setrlimit(resource.RLIMIT_FSIZE, (200_000, 200_000))


class Case(routes.Case):
    def setUp(self):
        super().setUp()
        self.plugins = self.folder / "plugins"
        self.plugins.mkdir(mode=0o755)
        for name in (LIBRARY, HELPER):
            self.overwrite((BUILT / name).read_bytes(), name)
        self.payloads = itertools.count()

    def overwrite(self, content, name=LIBRARY):
        """As `cp` does."""
        (self.plugins / name).write_bytes(content)
        (self.plugins / name).chmod(0o644)

    def rename(self, content, name=LIBRARY):
        self.overwrite(content, ".new")
        (self.plugins / ".new").rename(self.plugins / name)

    def own_copy_of(self, plugin):
        name = f"libmqb_{plugin}.so"
        self.overwrite((bridge.PLUGINS / name).read_bytes(), name)
        return name

    def bare_plugin(self, code="", declares="true"):
        source = self.write("bare.cpp", BARE_PLUGIN % (code, declares))
        command = ["c++", "-std=c++17", "-shared", "-fPIC", f"-I{TREE}/plugin-api/include", source, "-o", self.folder / "bare.so"]
        subprocess.run(command, check=True)
        return (self.folder / "bare.so").read_bytes()

    def writer(self, name="", **options):
        return route(self.append([], "in" + name), {"versioned": {"path": "out" + name}}, **options)

    def configure(self, definitions, name="routes.json"):
        self.write(name, json.dumps({"routes": definitions}))

    def serve(self, definitions, *arguments, **how):
        self.configure(definitions)
        self.running = bridge.Running(self.folder, ["run", "routes.json", "--plugin-dir", self.plugins, *arguments], **how)
        self.addCleanup(self.running.close)
        self.until(lambda: self.running.wait_a_moment() and self.have_all_started())
        return self.running

    def have_all_started(self):
        done = self.bridge("status", "--json")
        return done.returncode == 0 and all(one["state"] != "starting" for one in json.loads(done.stdout)["routes"].values())

    def report(self):
        return json.loads(self.bridge("status", "--json").stdout)

    def plugin_state(self, name="versioned"):
        plugin = self.report()["plugins"][name]
        return plugin["loaded"], plugin["installed"], plugin["state"]

    def reload(self, *options, code=0):
        done = self.bridge("reload", *options)
        self.running.wait_a_moment()
        self.assertEqual(done.returncode, code, done.stdout + done.stderr + self.running.text)
        return done

    def replace(self, code=0):
        return json.loads(self.reload("--plugins", "--json", code=code).stdout)

    def assert_runs(self, expected, name=""):
        """A new message is written by that version."""
        payload = f"message{next(self.payloads)}"
        self.append([payload], "in" + name)
        self.until(lambda: self.running.wait_a_moment() and any(line.startswith(payload + " ") for line in self.lines("out" + name)))
        self.assertIn(f"{payload} {expected} helper-a", self.lines("out" + name))

    def assert_versions_never_overlap(self):
        living = []
        for event, text in map(str.split, self.lines("events")):
            living.append(text) if event == "create" else living.remove(text)
            self.assertLessEqual(len(set(living)), 1, self.lines("events"))


class ChangedFiles(Case):
    def damage_files(self):
        for name in (LIBRARY, HELPER):
            whole = (BUILT / name).read_bytes()
            for content in (whole, whole[: len(whole) // 2], b"", b"\xff" * len(whole)):
                self.overwrite(content, name)
                self.assert_runs(FIRST)
            (self.plugins / name).unlink()
            self.assert_runs(FIRST)

    def test_a_host_survives_whatever_happens_to_a_plugin_and_its_private_library(self):
        running = self.serve({"r": self.writer()})
        self.damage_files()
        self.assertEqual(self.plugin_state(), (FIRST, None, "missing"))
        self.assertIn("no longer exists", self.reload("--restart", "r").stderr)
        self.assert_runs(FIRST)
        self.stop(running)
        self.assertIn(f"uses {self.plugins.resolve() / HELPER}", running.text)

    def test_it_survives_in_restricted_processes(self):
        for restriction in (refuse_memfd, refuse_new_executable_memory, limit_file_size):
            with self.subTest(restriction.__name__):
                for name in (LIBRARY, HELPER):
                    self.overwrite((BUILT / name).read_bytes(), name)
                running = self.serve({"r": self.writer()}, preexec_fn=restriction)
                self.damage_files()
                self.stop(running)

    def test_an_isolated_route_starts_with_the_version_of_its_host(self):
        running = self.serve({"r": self.writer(isolate=True)})
        self.overwrite(version(SECOND))
        self.overwrite(edited(BUILT / HELPER, "helper-a", "helper-b"), HELPER)
        self.assert_runs(FIRST)
        self.reload("--restart", "r")
        self.assert_runs(FIRST)
        shutil.rmtree(self.plugins)
        self.reload("--restart", "r")
        self.assert_runs(FIRST)
        self.stop(running)

    def test_a_plugin_that_starts_threads_at_load_runs_with_a_warning(self):
        for thread_name in ("", "own-runtime"):
            with self.subTest(thread_name=thread_name):
                self.write("start-thread", thread_name)
                self.rename(version(FIRST))
                running = self.serve({"r": self.writer()})
                self.assertTrue(running.wait_for("plugin versioned: overwriting .* would crash the host, because it starts threads"))
                self.rename(version(SECOND))
                self.assert_runs(FIRST)
                self.stop(running)

    def test_a_reload_and_the_status_report_the_installed_version(self):
        running = self.serve({"r": self.writer()})
        self.assertTrue(running.wait_for(f"plugins: .*versioned {FIRST}"))
        self.overwrite(version(FIRST))
        self.assertEqual(self.plugin_state(), (FIRST, FIRST, "current"))
        self.assertRegex(self.bridge("status").stdout, f"plugins: .*versioned {FIRST}")
        self.assertEqual(self.replace()["changed"], [])

        self.rename(version(SECOND))
        notice = f"plugin versioned: {FIRST} is loaded, {SECOND} is installed; run `mqbridge reload --plugins`"
        self.assertEqual(self.plugin_state(), (FIRST, SECOND, "reloadable"))
        self.assertIn(notice, self.bridge("status").stdout)
        self.assertIn(notice, self.reload("--restart", "r").stderr)
        self.assert_runs(FIRST)
        self.stop(running)


class Replacements(Case):
    def test_only_the_routes_of_the_plugin_restart(self):
        plain = route(self.append([], "other"), file("copied"))
        running = self.serve({"r": self.writer(), "apart": self.writer("2", isolate=True), "plain": plain})
        self.overwrite(version(SECOND))
        printed = self.reload("--plugins").stdout.splitlines()
        self.assertEqual(printed[0], f"plugin versioned: replaced {FIRST} with {SECOND}")
        self.assertEqual(sorted(printed[1:]), ["apart: changed", "r: changed", "reloaded; 1 unchanged"])
        self.assertEqual(self.plugin_state(), (SECOND, SECOND, "current"))
        self.overwrite(b"")
        self.reload("--restart", "r", "--restart", "apart")
        self.assert_runs(SECOND)
        self.assert_runs(SECOND, "2")
        self.stop(running)
        self.assert_versions_never_overlap()

    def test_all_routes_stop_before_one_starts(self):
        running = self.serve({f"r{number}": self.writer(str(number)) for number in range(40)})
        self.rename(version(SECOND))
        self.assertEqual(len(self.replace()["changed"]), 40)
        self.stop(running)
        self.assert_versions_never_overlap()

    def test_a_completed_route_does_not_run_again(self):
        self.write("once", "first\n")
        running = self.serve({"r": self.writer(), "batch": route(file("once"), {"versioned": {"path": "done"}}, exit_on_empty=True)})
        self.until(lambda: self.report()["routes"]["batch"]["state"] == "completed")
        self.rename(version(SECOND))
        self.replace()
        self.assert_runs(SECOND)
        self.stop(running)
        self.assertEqual(self.lines("done"), [f"first {FIRST} helper-a"])

    def test_the_routes_that_use_a_format_or_a_store_restart(self):
        counted, sqlite = self.own_copy_of("counted"), self.own_copy_of("sqlite")
        step = {"deduplication": {"store": "seen", "ttl": "1m"}}
        running = self.serve(
            {
                "format": route(self.append([], "a"), file("a.out", format="counted")),
                "isolated": route(self.append([], "b"), file("b.out", format="counted"), isolate=True),
                "store": route(self.append([], "c") | {"steps": [step]}, file("c.out")),
            }
        )
        self.overwrite(edited(self.plugins / counted, "1.0.0\0", "2.0.0\0"), counted)
        outcome = self.replace()
        self.assertEqual(outcome["plugins"], [{"name": "counted", "from": "1.0.0", "to": "2.0.0"}])
        self.assertEqual(sorted(outcome["changed"]), ["format", "isolated"])
        self.overwrite(next_release_of("sqlite"), sqlite)
        self.assertEqual(self.replace()["changed"], ["store"])
        for name in "abc":
            self.append(["after"], name)
        outputs = [self.folder / f"{name}.out" for name in "abc"]
        self.until(lambda: all(path.exists() and b"after" in path.read_bytes() for path in outputs))
        self.stop(running)

    def test_a_route_file_can_name_the_new_version_in_another_directory(self):
        self.plugins = self.plugins.rename(self.folder / "v1")
        shutil.copytree(self.plugins, self.folder / "v2")
        (self.folder / "v2" / LIBRARY).write_bytes(version(SECOND))
        self.write("host.json", json.dumps({"plugins": [f"v1/{LIBRARY}"], "routes": {}}))
        self.plugins = self.folder / "none"
        self.plugins.mkdir()
        running = self.serve({"r": self.writer()}, "host.json")
        self.write("host.json", json.dumps({"plugins": [f"v2/{LIBRARY}"], "routes": {}}))
        self.replace()
        self.assert_runs(SECOND)
        self.stop(running)

    @contextlib.contextmanager
    def steady_input(self):
        """Yields the payloads that have been written so far."""
        written, finished = [], threading.Event()

        def write():
            while not finished.wait(0.01):
                written.extend(batch := numbers(100, len(written)))
                self.append(batch)

        thread = threading.Thread(target=write)
        thread.start()
        try:
            yield written
        finally:
            finished.set()
            thread.join()

    def kept_kib(self):
        """The host's private memory, and its copies of the plugin."""
        descriptors = pathlib.Path(f"/proc/{self.running.process.pid}/fd")
        copies = 0
        for link in descriptors.iterdir():
            with contextlib.suppress(FileNotFoundError):
                copies += link.stat().st_blocks // 2 if LIBRARY in str(link.readlink()) else 0
        return self.memory_of(self.running), copies

    def test_no_message_is_lost_under_load_or_from_a_full_channel(self):
        rounds = 20 if LONG else 3
        channel = {"memory": {"topic": "full", "capacity": 2}}
        running = self.serve(
            {
                "feeder": route(self.append([]), channel, batch_size=50),
                "r": route(channel, {"versioned": {"path": "out", "delay_ms": 10}}, batch_size=50),
            }
        )
        with self.steady_input() as written:
            self.until(lambda: len(written) - len(self.lines()) > 5000)
            before = self.kept_kib()
            for number in range(rounds):
                text = f"2.{number:02}-good"
                broken = (version(text)[:50_000], version(f"2.{number:02}-fail"))[number % 3 == 2]
                self.overwrite(broken)
                self.assertEqual(self.replace(code=1 if number % 3 == 2 else 2)["plugins"], [])
                (self.overwrite, self.rename)[number % 2](version(text))
                self.assertEqual(self.replace()["changed"], ["r"])
                self.until(lambda text=text: text in self.lines()[-1])
            after = self.kept_kib()
            self.assertGreater(len(written) - len(self.lines()), 1000, "the channel was not full")
        self.until(lambda: running.wait_a_moment() and len({line.split()[0] for line in self.lines()}) == len(written))
        self.stop(running)
        self.assert_all([line.split()[0] for line in self.lines()], written)
        self.assertEqual(running.text.count("file to memory"), 1, "the feeder was restarted")
        self.assert_versions_never_overlap()
        versions = rounds + rounds // 3
        private, copies = ((now - then) // versions for now, then in zip(after, before, strict=True))
        print(f"{len(written)} messages; each of {versions} versions kept {copies} KiB of copies and {private} KiB more", file=sys.stderr)
        self.assertLessEqual(copies, (BUILT / LIBRARY).stat().st_size // 1024 + 64)


class Refusals(Case):
    def assert_refused(self, pattern):
        outcome = self.replace(code=2)
        self.assertRegex("\n".join(outcome["errors"]), pattern)
        self.assert_runs(FIRST)

    def assert_needs_restart(self, pattern):
        outcome = self.replace(code=1)
        self.assertEqual((outcome["result"], outcome["changed"]), ("applied", []))
        self.assertRegex("\n".join(outcome["errors"]), "is installed; restart the host, because " + pattern)
        self.assert_runs(FIRST)

    def test_a_broken_version_changes_nothing(self):
        running = self.serve({"r": self.writer()})
        whole = version(SECOND)
        for content, pattern in (
            (b"", "is empty"),
            (whole[:-1], "is truncated"),
            (whole[:-4096] + bytes(4096), "may still be being written"),
            ((bridge.PLUGINS / "libmqb_framed.so").read_bytes(), "is another plugin, framed"),
            (self.bare_plugin("__attribute__((constructor)) static void crash() { abort(); }"), "crashes with SIGABRT"),
            (self.bare_plugin("inline int shared; int* use = &shared;"), "exports the unique symbol shared"),
            (self.bare_plugin(), 'no plugin offers the endpoint "versioned"'),
            (version("2.00-deny"), "this version takes no route"),
            (version("2.00-dies"), f"versioned.promises crashes with SIGABRT, called from offset 0x.* of {LIBRARY}, version 2.00-dies"),
        ):
            with self.subTest(pattern):
                self.overwrite(content)
                self.assert_refused(pattern)
        self.assertEqual(self.lines("events"), [f"create {FIRST}"])
        self.stop(running)

    def test_a_file_that_is_being_written_or_is_not_trusted_is_refused(self):
        running = self.serve({"r": self.writer()})
        with open(self.plugins / LIBRARY, "wb") as unfinished:
            unfinished.write(version(SECOND))
            unfinished.flush()
            self.assert_refused("is still open for writing; reload when it is complete")
            self.assertEqual(self.plugin_state(), (FIRST, None, "unusable"))
        self.assertEqual(self.plugin_state(), (FIRST, SECOND, "reloadable"))
        (self.plugins / LIBRARY).chmod(0o666)
        self.assert_refused("is not trusted: .* is world-writable")
        self.stop(running)

    def test_a_version_that_cannot_connect_is_rolled_back(self):
        running = self.serve({"r": self.writer(), "apart": self.writer("2", isolate=True)})
        self.overwrite(version("2.00-fail"))
        outcome = self.replace(code=1)
        self.assertEqual((outcome["result"], outcome["failed"]), ("rolled_back", []))
        self.assert_runs(FIRST)
        self.assert_runs(FIRST, "2")
        self.assertEqual(self.plugin_state(), (FIRST, "2.00-fail", "reloadable"))
        self.stop(running)
        self.assert_versions_never_overlap()

    def test_a_failed_replacement_names_the_version_that_the_next_start_would_load(self):
        running = self.serve({"r": self.writer()})
        for text, code in (("2.00-deny", 2), ("2.00-fail", 1)):
            self.overwrite(version(text))
            warning = f"warning: plugin versioned: {FIRST} was not replaced with {text}, which the host's next start will load"
            self.assertIn(warning, self.reload("--plugins", code=code).stderr)
        self.stop(running)

    def test_a_separate_file_that_the_new_version_refuses_keeps_the_old_one_for_all(self):
        (self.folder / "teams").mkdir()
        self.configure({"r": self.writer()}, "teams/a.json")
        running = self.serve({"plain": route(self.append([], "other"), file("copied"))}, "teams", "--separate-files")
        self.overwrite(version("2.00-deny"))
        self.assert_refused('(?s)this version takes no route.*route "r" cannot get the new version')
        self.overwrite(version(SECOND))
        self.replace()
        self.assert_runs(SECOND)
        self.stop(running)

    def test_a_changed_private_library_or_a_missing_declaration_needs_a_restart(self):
        running = self.serve({"r": self.writer()})
        self.overwrite(edited(BUILT / HELPER, "helper-a", "helper-b"), HELPER)
        self.assert_needs_restart(f"its private library .*/{HELPER} is new or has changed")
        self.overwrite(version(SECOND))
        self.assert_needs_restart("its private library")
        self.overwrite((BUILT / HELPER).read_bytes(), HELPER)
        self.overwrite(self.bare_plugin(declares="false"))
        self.assert_needs_restart("the installed version does not declare")
        self.overwrite(version(SECOND))
        self.replace()
        self.assert_runs(SECOND)
        self.stop(running)

    def test_memory_needs_a_restart_while_other_plugins_are_replaced(self):
        memory = self.own_copy_of("memory")
        running = self.serve({"r": self.writer(), "channel": route({"memory": {"topic": "t"}}, file("copied"))})
        self.overwrite(next_release_of("memory"), memory)
        self.overwrite(version(SECOND))
        outcome = self.replace(code=1)
        self.assertEqual(outcome["changed"], ["r"])
        reason = "restart the host, because the loaded version does not declare that it is reloadable"
        self.assertEqual(outcome["errors"], [f"plugin memory: {SDK_VERSION} is loaded, {OTHER_VERSION} is installed; {reason}"])
        self.assertEqual(self.plugin_state("memory"), (SDK_VERSION, OTHER_VERSION, "needs_restart"))
        self.assert_runs(SECOND)
        self.stop(running)

    def test_without_files_in_memory_a_replacement_is_refused(self):
        running = self.serve({"r": self.writer()}, preexec_fn=refuse_memfd)
        self.overwrite(self.bare_plugin())
        self.assert_refused("allow memfd_create, or restart the host")
        self.stop(running)


class Services(Case):
    def test_the_plugin_of_a_service_needs_a_restart(self):
        admin = self.own_copy_of("admin")
        running = self.serve({"r": self.writer()}, "--metrics-addr", f"127.0.0.1:{servers.free_port()}")
        self.overwrite(next_release_of("admin"), admin)
        self.assertRegex(self.replace(code=1)["errors"][0], "^plugin admin: .*restart the host, because the host itself uses the plugin")
        self.stop(running)


class OwnThreads(Case):
    def function_at(self, offset):
        command = ["addr2line", "--functions", "--demangle", "--exe", BUILT / LIBRARY, offset]
        return subprocess.run(command, capture_output=True, text=True, check=True).stdout

    def test_a_crash_names_the_function_the_version_and_the_offset(self):
        running = self.serve({"r": self.writer()})
        self.overwrite(version(SECOND))
        self.replace()
        self.append(["segfault"])
        self.assertNotEqual(running.end(), 0)
        self.assertRegex(running.text, r"mqbridge: SIG(SEGV|ILL) in plugin versioned\.send \(route r\)\n")
        location = re.search(f"mqbridge: at offset (0x[0-9a-f]+) of {LIBRARY}, version {SECOND}, build id [0-9a-f]{{40}}\n", running.text)
        self.assertIn("write_through_null", self.function_at(location[1]))

    def test_the_conformance_suite_names_them_too(self):
        config = self.write("conformance.json", json.dumps({"config": {"path": "out"}, "quirks": {"payload": "segfault"}}))
        report = self.bridge("conformance", BUILT / LIBRARY, "--config", config, "--case", "send").stdout
        location = re.search(rf"in publisher\.send, at offset (0x[0-9a-f]+) of {LIBRARY}, build id [0-9a-f]{{40}}\n", report)
        self.assertIsNotNone(location, report)
        self.assertIn("write_through_null", self.function_at(location[1]))

    def test_an_isolated_route_names_them_too(self):
        running = self.serve({"r": self.writer(isolate=True)})
        self.append(["segfault"])
        self.assertTrue(running.wait_for(rf"in plugin versioned\.send, at offset 0x[0-9a-f]+ of {LIBRARY}, version {FIRST}"))
        self.append(["exit"])
        self.assertTrue(running.wait_for(r"crashed: versioned\.send called exit\(\)"))

    def test_a_hang_is_logged_and_named_at_shutdown(self):
        running = self.serve(
            {"r": self.writer(shutdown_timeout="500ms"), "apart": self.writer("2", isolate=True, shutdown_timeout="500ms")}
        )
        self.append(["hang"])
        self.append(["hang"], "in2")
        self.assertTrue(running.wait_until(lambda: running.text.count("versioned.send has been running for 10 s") == 2))
        os.kill(running.process.pid, signal.SIGTERM)
        self.assertEqual(running.end(), 1)
        for ledger in running.ledgers().values():
            self.assertIn("versioned.send is still running", ledger["cause"])


class DropIns(Case):
    PROGRAM = """
import socket, struct, msgpack
host = socket.socket(fileno=3).makefile("rwb")
while length := host.read(4):
    request = msgpack.unpackb(host.read(struct.unpack(">I", length)[0]))
    reply = %s if request["op"] == "open" else {}
    with open("out", "ab") as out:
        out.writelines(message["payload"] + b" %s helper-a\\n" for message in request.get("messages", []))
    frame = msgpack.packb(reply)
    host.write(struct.pack(">I", len(frame)) + frame)
    host.flush()
"""

    def install(self, text, opened='{"protocol": 1}'):
        """Each version has a program of its own."""
        self.overwrite((self.PROGRAM % (opened, text)).encode(), f"notes-{text}")
        manifest = {"protocol": 1, "version": text, "licence": "MIT", "run": [sys.executable, "-B", f"./notes-{text}"], "output": {}}
        self.overwrite(json.dumps(manifest).encode(), "notes.plugin.json")

    def serve_notes(self, **options):
        self.install("1")
        return self.serve({"r": route(self.append([]), {"notes": {}}, **options), "other": self.writer("2")})

    def test_a_drop_in_is_replaced_like_a_library(self):
        for isolate in (False, True):
            with self.subTest(isolate=isolate):
                running = self.serve_notes(isolate=isolate)
                self.install("2")
                self.assertEqual(self.plugin_state("notes"), ("1", "2", "reloadable"))
                self.assertIn("plugin notes: 1 is loaded, 2 is installed", self.reload("--restart", "r").stderr)
                self.assert_runs("1")
                self.assertEqual(self.replace()["changed"], ["r"])
                self.assert_runs("2")

                self.overwrite(b'{"protocol": 1, "ver', "notes.plugin.json")
                self.assertIn("is not valid JSON", self.replace(code=2)["errors"][0])
                self.install("3", opened='{"error": "broken", "permanent": True}')
                self.assertEqual(self.replace(code=1)["result"], "rolled_back")
                self.assert_runs("2")
                self.stop(running)

    def test_an_edited_program_or_a_new_command_plugin_restarts_its_routes(self):
        command = self.own_copy_of("command")
        running = self.serve_notes()
        self.overwrite((self.PROGRAM % ('{"protocol": 1}', "edited")).encode(), "notes-1")
        self.assertIn("1 is loaded, another build of 1 is installed", self.bridge("status").stdout)
        self.assertEqual(self.replace()["changed"], ["r"])
        self.assert_runs("edited")
        self.overwrite(next_release_of("command"), command)
        self.assertEqual(self.replace()["changed"], ["r"])
        self.assert_runs("edited")
        self.stop(running)


if __name__ == "__main__":
    bridge.main()
