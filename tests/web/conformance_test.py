"""The conformance suite on each plugin, with its output sending to its input."""

import subprocess

import bridge
import servers
import web


class Suite(web.Case):
    def run_suite(self, name, subject="conformance.json"):
        text = (servers.HERE / "../../plugins" / name / subject).read_text()
        config = self.write("conformance.json", text.replace("${PORT}", str(self.port)))
        done = subprocess.run(
            [bridge.BINARY, "conformance", bridge.PLUGINS / f"libmqb_{name}.so", "--config", config, "--limit", "90000"],
            cwd=self.folder,
            env=bridge.environment(),
            stdout=subprocess.PIPE,
            text=True,
            check=False,
        )
        print(done.stdout)
        self.assertEqual(done.returncode, 0)
        self.assertGreaterEqual(sum(line.startswith("pass") for line in done.stdout.splitlines()), 30)

    def test_grpc(self):
        self.run_suite("grpc")

    def test_http(self):
        self.run_suite("http")

    def test_socket(self):
        self.run_suite("socket")

    def test_udp_socket(self):
        self.run_suite("socket", "tests/conformance_udp.json")

    def test_unix_socket(self):
        self.run_suite("socket", "tests/conformance_unix.json")

    def test_unixgram_socket(self):
        self.run_suite("socket", "tests/conformance_unixgram.json")

    def test_websocket(self):
        self.run_suite("websocket")


if __name__ == "__main__":
    bridge.main()
