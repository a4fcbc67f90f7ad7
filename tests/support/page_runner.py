"""Runs a page of the manual from top to bottom, as a reader would in one terminal. CONTRIBUTING.md describes the markers."""

import contextlib
import os
import pathlib
import re
import select
import signal
import socket
import subprocess
import sys
import tempfile

import bridge
import servers

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "site"))

import page_advice  # noqa: E402, F401
import page_blocks  # noqa: E402

BASH = ["bash", "-a", "-e", "-o", "pipefail", "-c"]
LOCAL_PORT = re.compile(r"((?:127\.0\.0\.1|localhost|0\.0\.0\.0):|http\.server (?:.* )?)(\d{4,5})\b")
LISTENER_PORTS = ("8080", "8081", "9090", "5556", "5557")


def split_commands(script):
    """Bash decides where a command ends, because quotes, loops and here-documents span lines."""
    commands = []
    pending = ""
    for line in script.splitlines(keepends=True):
        if not pending and re.match(r"\s*(#|$)", line):
            continue
        pending += line
        if not line.endswith("\\\n") and not subprocess.run(["bash", "-n", "-c", pending], capture_output=True, check=False).stderr:
            commands.append(pending)
            pending = ""
    return [*commands, pending] if pending else commands


def output_matches(expected, actual):
    """`…` stands for any text within a line, and alone on its line for any lines. White space at the ends of lines is ignored."""
    pattern = ""
    for line in expected.rstrip().splitlines():
        pattern += r"(?:.*\n)*" if line.strip() == "…" else re.escape(line.rstrip()).replace("…", ".*") + "\n"
    return re.fullmatch(pattern, "".join(line.rstrip() + "\n" for line in actual.rstrip().splitlines())) is not None


class Background:
    """A command in another terminal. A host reports its state as it would to systemd; any other is ready once it listens."""

    def __init__(self, command, directory, environment):
        self.command = command
        self.is_host = "mqbridge run " in command
        self.log = tempfile.TemporaryFile()  # noqa: SIM115
        self.reports = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.reports.bind("")
        environment = environment | {"NOTIFY_SOCKET": "@" + self.reports.getsockname()[1:].decode()}
        streams = {"stdin": subprocess.DEVNULL, "stdout": self.log, "stderr": self.log}
        script = "exec env " + command.rstrip("& \n")
        self.process = subprocess.Popen([*BASH, script], cwd=directory, env=environment, start_new_session=True, **streams)

    def text(self):
        return os.pread(self.log.fileno(), 1 << 20, 0).decode(errors="replace")

    def is_ready(self):
        assert self.process.poll() is None, "the background command has ended"
        if self.is_host:
            has_report = select.select([self.reports], [], [], 0)[0]
            return has_report and re.fullmatch(rb"STATUS=(\d+ completed \(.*\), )?\d+ running", self.reports.recv(4096))
        for _, port in LOCAL_PORT.findall(self.command):
            with socket.socket() as probe:
                if probe.connect_ex(("127.0.0.1", int(port))) != 0:
                    return False
        return True

    def await_end(self):
        code = self.process.wait(bridge.PATIENCE)
        assert code == 0 or not self.is_host, f"the background host exits with {code}"

    def close(self):
        if self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGKILL)
            self.process.wait()
        self.reports.close()
        self.log.close()


class Case(bridge.Case):
    def setUp(self):
        super().setUp()
        self.private = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="mqb-page-")))
        (self.private / "mqbridge").symlink_to(bridge.BINARY)
        (self.private / "python3").symlink_to(sys.executable)  # it has the servers' clients
        self.environment = bridge.environment() | {"PATH": f"{self.private}:{os.environ['PATH']}", "no_proxy": "*"}
        self.ports = {port: servers.free_port() for port in LISTENER_PORTS}
        self.backgrounds = []
        self.results = []  # of all commands so far

    def with_test_ports(self, text):
        for _, port in LOCAL_PORT.findall(text):
            assert port in self.ports, f"the test has no server for port {port}; name one in `<!-- servers: … -->`"
        return LOCAL_PORT.sub(lambda address: f"{address[1]}{self.ports[address[2]]}", text)

    def shell(self, command):
        """The next command inherits the variables and the directory."""
        saved = self.private / "environment"
        arguments = [*BASH, f"trap 'env -0 >{saved}' EXIT\n{command}"]
        result = subprocess.run(
            arguments, cwd=self.folder, env=self.environment, input="", capture_output=True, text=True, timeout=bridge.PATIENCE, check=False
        )
        self.environment = dict(entry.split("=", 1) for entry in saved.read_text().split("\0") if entry)
        self.folder = pathlib.Path(self.environment["PWD"])
        result.args = command
        return result

    def run_command(self, command, output=None, repeats=False):
        stated_code = re.search(r"# exit code (\d+)", command)
        code = int(stated_code[1]) if stated_code else 0

        def succeeds():
            result = self.shell(command)
            self.results.append(result)
            return result.returncode == code and (output is None or output_matches(output, result.stdout))

        try:
            if repeats:
                self.until(succeeds)
            else:
                self.assertTrue(succeeds())
        except AssertionError:
            result = self.results[-1]
            self.fail(f"{command}exits with {result.returncode} and prints:\n{result.stdout}standard error:\n{result.stderr}")

    def start_background(self, command):
        background = Background(command, self.folder, self.environment)
        self.addCleanup(background.close)
        self.backgrounds.append(background)
        self.environment["host"] = str(background.process.pid)
        self.until(background.is_ready)

    def end_background(self):
        self.backgrounds[-1].await_end()
        self.backgrounds.pop()

    def run_block(self, block):
        self.environment |= {name: self.with_test_ports(value) for name, value in block.variables.items()}
        if block.file_name:
            page_blocks.save_file(self.folder / block.file_name, self.with_test_ports(block.body))
            return
        assert block.language not in ("bash", "shell", "console"), "write commands in an `sh` block, so that they are run"
        if block.language != "sh" or "not run" in block.markers:
            return
        *earlier, last = split_commands(self.with_test_ports(block.body))
        for command in earlier:
            self.run_command(command)
        if "background" in block.markers:
            self.start_background(last)
        else:
            self.run_command(last, block.output and self.with_test_ports(block.output), "eventually" in block.markers)
        if "stop" in block.markers:
            self.end_background()

    @contextlib.contextmanager
    def located(self, page, block):
        try:
            yield
        except (AssertionError, subprocess.TimeoutExpired) as error:
            logs = "".join(f"\nlog of {background.command}{background.text()}" for background in self.backgrounds)
            raise page_blocks.PageError(page.path, block.line, f"{error}{logs}") from None

    def follow(self, page):
        commands = "".join(block.body for block in page.blocks if block.language == "sh" and "not run" not in block.markers)
        for block in page.blocks:
            with self.located(page, block):
                if block.file_name and "\nroutes:" in block.body:
                    assert block.file_name in commands, f"no command uses {block.file_name}"
                self.run_block(block)
        while self.backgrounds:
            with self.located(page, page.blocks[-1]):
                self.backgrounds[-1].process.terminate()
                self.end_background()

    def printed_by(self, words):
        """Returns both streams of the commands that contain these words."""
        results = [result for result in self.results if words in result.args]
        self.assertTrue(results, f"no command contains `{words}`")
        return "".join(result.stdout + result.stderr for result in results)
