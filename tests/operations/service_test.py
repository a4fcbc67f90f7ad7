"""The host as a service: environment files, journal priorities and the status line. tests/bare/service.sh uses a real systemd."""

import json
import os
import shutil
import socket
import subprocess
import threading
from unittest import mock

import bridge
import operations
from operations import TREE, copying
from routes import file


def keeping(expression, target="out"):
    return copying() | {"output": operations.with_steps(file(target), {"filter": expression})}


class Service(operations.Case):
    def serve_with(self, variables, definitions, *options):
        self.write("environment", variables)
        running = self.serve(definitions, "--env-file", "environment", *options)
        self.wait_for_route(state="running")
        return running

    def test_check_reads_the_file_or_suggests_it(self):
        self.write("environment", "TARGET=out\nexport PASSWORD=hunter2\n")
        self.configure({"r": copying(target="${TARGET}")})
        done = self.bridge("check", "routes.json")
        self.assertEqual(done.returncode, 2)
        self.assertIn("add --env-file environment", done.stderr)
        done = self.bridge("check", "--env-file", "environment", "routes.json")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertRegex(done.stderr, "environment:2:1: warning: the line is ignored")
        self.assertNotIn("hunter2", done.stderr)

    def test_a_bad_file_is_one_error_unless_it_is_optional(self):
        self.configure({"r": copying()})
        self.write("wide", "A\0=\0")
        for command in ("run", "check", "explain"):
            for name, error in [("absent", ": cannot be read: No such file"), ("wide", ":1:2: the text has a NUL character")]:
                done = self.bridge(command, "routes.json", "--env-file", name)
                self.assertEqual((done.returncode, done.stderr.count(name + error)), (2, 1), done.stderr)
        self.assertEqual(self.bridge("check", "routes.json", "--env-file=-absent").returncode, 0)

    def test_commands_for_a_running_host_read_the_file(self):
        self.serve_with("TARGET=out\n", {"r": copying(target="${TARGET}")})
        for command in ("status", "pause r", "resume r", "reload", "dlq list", "dlq purge --all"):
            done = self.bridge(*command.split(), "routes.json", "--env-file", "environment")
            self.assertEqual(done.returncode, 0, done.stderr)

    def test_a_pipe_is_read_once_and_its_variables_survive_a_reload(self):
        pipe = self.folder / "pipe"
        os.mkfifo(pipe)
        threading.Thread(target=pipe.write_text, args=["TARGET=out\n"], daemon=True).start()
        self.serve({"r": copying(target="${TARGET}")}, "--env-file", "pipe")
        self.wait_for_route(state="running")
        self.assertEqual(json.loads(self.reload("--json").stdout)["changed"], [])
        threading.Thread(target=pipe.write_text, args=["#" * (2**20 + 1)], daemon=True).start()
        self.assertIn("pipe: cannot be read: is larger than", self.bridge("check", "routes.json", "--env-file", "pipe").stderr)

    def test_the_syntax_is_that_of_systemd(self):
        values = {"PLAIN": 'two words # and "more"', "EMPTY": "", "SINGLE": "a\\n $HOME\nb", "DOUBLE": 'a\\n "b" \\ $ ${HOME} c',
                  "JOINED": "abc", "CONTINUED": "ab c", "EXPORTED": "unset"}
        self.append([json.dumps(values)])
        self.configure({name: keeping(f'{name} == env("V_{name}", "unset")', name) | {"input": file("in")} for name in values})
        done = self.bridge("run", "routes.json", "--drain", "--env-file", TREE / "tests/fuzz/corpus/env_file/syntax")
        self.assertEqual([name for name in values if self.lines(name)], list(values), done.stderr)

    def test_files_alone_define_a_route_and_the_last_wins(self):
        self.append(["a"])
        self.write("first", "MQB__ROUTES__R__INPUT__FILE__PATH=in\nMQB__ROUTES__R__INPUT__FILE__FORMAT=lines\n"
                            "MQB__ROUTES__R__OUTPUT__FILE__PATH=x\n")
        self.write("second", "MQB__ROUTES__R__OUTPUT__FILE__PATH=out\r\nMQB__ROUTES__R__OUTPUT__FILE__FORMAT=lines")
        done = self.bridge("run", "--drain", "--env-file", "first", "--env-file", "second")
        self.assertEqual(self.lines(), ["a"], done.stderr)

    def test_a_reload_replaces_only_inherited_values_that_came_from_the_file(self):
        with mock.patch.dict(os.environ, STEM="old", SUFFIX="own"):
            self.serve_with("STEM=old\nSUFFIX=a\n", {"r": copying(target="${STEM}.${SUFFIX}")})
        self.write("environment", "STEM=new\nSUFFIX=b\nFOR_A_LIBRARY=1\n")
        warnings = self.reload().stderr
        self.assertIn("SUFFIX: the change has no effect", warnings)
        self.assertIn("FOR_A_LIBRARY has changed, but no route file names it", warnings)
        self.assertNotIn("STEM", warnings)
        self.append(["a"])
        self.until(lambda: self.lines("new.own") == ["a"])
        self.write("environment", "")
        self.assertIn("STEM is not set", self.reload(code=2).stderr)

    def test_an_isolated_expression_follows_a_reload_and_a_rollback(self):
        self.append([], "idle")
        definitions = {"r": keeping('kind == env("KIND")') | {"isolate": True}, "other": copying("idle", "${TARGET}")}
        self.serve_with("KIND=a\nTARGET=other\n", definitions)
        self.write("environment", "KIND=b\nTARGET=other\n")
        self.assertEqual(json.loads(self.reload("--json").stdout)["changed"], ["r"])
        messages = [json.dumps({"kind": kind}) for kind in "acb"]
        self.append(messages)
        self.until(lambda: self.lines() == [messages[2]])
        self.write("environment", "KIND=c\nTARGET=in/not-a-directory\n")
        self.assertIn("rolled back", self.reload(code=1).stderr)
        self.append(messages)
        self.until(lambda: self.lines() == [messages[2]] * 2)

    def test_watch_notices_the_file(self):
        running = self.serve_with("TARGET=old\n", {"r": copying(target="${TARGET}")}, "--watch")
        self.write("environment", "TARGET=out\n")
        running.wait_for("reloaded")
        self.append(["a"])
        self.until(lambda: self.lines() == ["a"])

    def journal_of(self, *arguments, stream=None):
        with open(self.folder / "journal", "w") as journal:
            facts = os.fstat(journal.fileno())
            variables = bridge.environment() | {"JOURNAL_STREAM": stream or f"{facts.st_dev}:{facts.st_ino}"}
            subprocess.run([bridge.BINARY, "run", "--drain", *arguments], cwd=self.folder, env=variables, stderr=journal,
                           timeout=bridge.PATIENCE, check=False)
        return (self.folder / "journal").read_text()

    def test_lines_have_a_priority_only_in_the_journal(self):
        self.write(".env", "A=1\nA=2\n")
        self.configure({"r": copying(target="in/not-a-directory")})
        for form in ("human", "json"):
            journal = self.journal_of("routes.json", "--log-format", form)
            for priority, level in [(3, "error"), (4, "warning"), (6, "info")]:
                self.assertRegex(journal, f"(?m)^<{priority}>[^<].*{level}")
            self.assertRegex(self.journal_of("absent.json", "--log-format", form), "(?m)^<3>.*absent.json")
        self.assertNotRegex(self.journal_of("routes.json", stream="1:1"), "(?m)^<")

    def test_a_crash_is_an_error_in_the_journal(self):
        self.configure({"r": {"input": file("in"), "output": {"unstable": {"path": "out"}}}})
        for fault, report in [("segfault", "SIGSEGV in plugin unstable"), ("exit", "called exit")]:
            self.write("in", fault + "\n")
            self.assertRegex(self.journal_of("routes.json"), f"(?m)^<3>mqbridge: .*{report}")

    def test_the_status_has_the_route_states(self):
        manager = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        manager.bind("\0" + self.name)
        manager.settimeout(bridge.PATIENCE)
        self.append([], "idle")
        with mock.patch.dict(os.environ, NOTIFY_SOCKET="@" + self.name):
            self.serve({"r": copying(), "other": copying("idle", "other")})
        self.wait_for_route(state="running")
        self.bridge("pause", "r")
        self.write("routes.json", "{")
        self.reload(code=2)
        self.until(lambda: manager.recv(200) == b"STATUS=1 paused (r), 1 running; the last reload failed")

    def test_the_summary_aligns_names_that_are_not_ascii(self):
        self.append(["a"])
        self.configure({"grüße": copying()})
        done = self.bridge("run", "routes.json", "--drain")
        header, row = (line for line in (done.stdout + done.stderr).splitlines() if line.startswith(("route ", "grüße ")))
        self.assertEqual(len(header), len(row))

    def test_a_refused_transfer_warns_of_uncounted_messages(self):
        self.append(['{"a":1}', "not an object", '{"a":2}'], "in.txt")
        done = self.bridge("transfer", "file:in.txt?format=lines", "out.csv")
        self.assertIn("may also have stored later messages", done.stderr)

    def test_writable_plugins_get_one_warning_whose_command_corrects_them(self):
        directory = self.folder / "Ann's files" / "plugins"
        directory.mkdir(parents=True)
        for name in ("libmqb_file.so", "libmqb_file.json", "libmqb_admin.so", "libmqb_admin.json"):
            shutil.copy(bridge.PLUGINS / name, directory)
        for path in (directory.parent, directory, *directory.iterdir()):
            path.chmod(0o777)
        self.configure({"r": copying()})
        (warning,) = (line for line in self.bridge("check", "routes.json", "--plugin-dir", directory).stderr.splitlines()
                      if "warning" in line and "Ann's" in line)
        command = warning.split("run: ")[1]
        self.assertEqual(command.count(str(self.folder)), 3)
        subprocess.run(["sh", "-c", command], check=True)
        done = self.bridge("check", "routes.json", "--plugin-dir", directory)
        self.assertEqual((done.returncode, "Ann's" in done.stderr), (0, False), done.stderr)

    def test_root_can_run_the_installation_of_another_user(self):
        if os.geteuid() != 0:
            self.skipTest("needs root")
        prefix = self.folder / "prefix"
        installed = (bridge.BUILD / "CMakeCache.txt").read_text().split("\nMQB_INSTALL_PKGLIBDIR:STRING=")[1].split()[0]
        for source, directory in ((bridge.BINARY, "bin"), (bridge.PLUGINS / "libmqb_file.so", f"{installed}/plugins")):
            (prefix / directory).mkdir(parents=True)
            shutil.copy(source, prefix / directory)
        for path in (prefix, *prefix.rglob("*")):
            os.chown(path, 12345, 0)
        program = prefix / "bin/mqbridge"
        for owner, is_trusted in ((12345, True), (0, False)):
            os.chown(program, owner, 0)
            done = subprocess.run([program, "describe", "file"], env=bridge.environment() | {"MQB_PLUGIN_PATH": ""},
                                  capture_output=True, text=True, timeout=bridge.PATIENCE, check=False)
            self.assertEqual(done.returncode == 0, is_trusted, done.stderr)

    def test_a_missing_plugin_names_its_package(self):
        (self.folder / "bin").mkdir()
        program = shutil.copy(bridge.BINARY, self.folder / "bin")  # away from the plugins of the build
        self.write_routes("r: {input: {postgres: {}}, output: {null: {}}}\n")
        for arguments in (["check", "routes.yaml"], ["describe", "postgres"], ["transfer", "postgres://127.0.0.1/db", "null:"]):
            done = subprocess.run([program, *arguments], cwd=self.folder, env=bridge.environment() | {"MQB_PLUGIN_PATH": ""},
                                  capture_output=True, text=True, timeout=bridge.PATIENCE, check=False)
            self.assertIn("the plugin sqlx is in the package mqbridge-plugin-sqlx", done.stderr)
        self.configure({"r": copying() | {"output": operations.with_steps(file("out"), {"file": {}})}})
        errors = self.bridge("check", "routes.json").stderr
        self.assertIn('no plugin offers the middleware "file"', errors)
        self.assertNotIn("in the package", errors)


if __name__ == "__main__":
    bridge.main()
