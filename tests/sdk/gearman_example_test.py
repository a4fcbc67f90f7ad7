"""Follows the plugin guide from its Gearman example to an installed archive, against a real gearmand."""

import os
import pathlib
import re
import shutil
import socket
import subprocess

import bridge
import installed_sdk
import servers

TREE = pathlib.Path(__file__).resolve().parents[2]
GUIDE = (TREE / "docs/extend/writing-a-plugin.md").read_text()
GUIDE_PORT = "4730"


class GearmanExample(installed_sdk.Case):
    def serve(self):
        program = shutil.which("gearmand", path=os.environ["PATH"] + ":/usr/sbin")
        self.assertIsNotNone(program, "install the packages of packages/test-all.txt")
        server = subprocess.Popen([program, "-L", "127.0.0.1", "-p", self.port, "-l", self.folder / "gearmand.log"])
        self.enterContext(server)
        self.addCleanup(server.kill)

        def is_listening():
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", int(self.port))) == 0

        self.until(is_listening)

    def follow(self, step):
        script = re.search(rf"<!-- step: {step} -->\n```sh\n(.*?)```", GUIDE, re.DOTALL)[1].replace(GUIDE_PORT, self.port)
        # The installation and this home directory hold all plugins, whoever runs the test.
        command = ["env", "-u", "MQB_PLUGIN_PATH", f"HOME={self.home}", "bash", "-e", "-c", script]
        return self.succeed(*command, cwd=self.folder)

    def test_it_conforms_and_runs_from_its_installed_archive(self):
        self.port = str(servers.free_port())
        self.serve()
        for file in filter(pathlib.Path.is_file, (TREE / "examples/gearman-plugin").iterdir()):
            self.write(file.name, file.read_text().replace("127.0.0.1:" + GUIDE_PORT, "127.0.0.1:" + self.port))
        report = self.follow("build")
        for case in ("receive_limits", "free_unsettled", "settle_parts", "drain_end", "round_trip_large", "reconnect"):
            self.assertRegex(report, rf"(?m)^pass +gearman/{case} ")
        self.assertIn("gearman consumer: at least once (ACKNOWLEDGES is declared", report)
        self.assertIn("hello", self.follow("publish").splitlines())


if __name__ == "__main__":
    bridge.main()
