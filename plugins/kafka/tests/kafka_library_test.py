"""The warnings about a librdkafka without the patches. ./dev ci conda has such a library, and ./dev test has the patched one."""

import os
import pathlib
import socket
import subprocess

import bridge
from routes import Case, file, route

TREE = pathlib.Path(__file__).resolve().parents[3]
WARNING = r"librdkafka \S+ lacks mqbridge's patches, so (this|a Kafka) input can skip or repeat records after a rebalance"


class Library(Case):
    def log_until_connection(self, side):
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        listener.settimeout(bridge.PATIENCE)
        endpoint = {"kafka": {"url": f"127.0.0.1:{listener.getsockname()[1]}", "topic": "t"}}
        running = self.host(r=route(endpoint, file("out")) if side == "input" else route(self.append("1"), endpoint))
        self.enterContext(listener.accept()[0])
        running.process.kill()
        running.end()
        return running.text

    def test_an_input_warns_at_start_exactly_if_cmake_found_an_unpatched_library(self):
        check = self.assertRegex if os.environ["MQB_KAFKA_IS_UNPATCHED"] else self.assertNotRegex
        check(self.log_until_connection("input"), WARNING)

    def test_an_output_does_not_warn(self):
        self.assertNotRegex(self.log_until_connection("output"), WARNING)

    def test_cmake_warns_unless_the_system_library_is_patched(self):
        self.write("rdkafka.pc", f"Name: rdkafka\nDescription: a stand-in\nVersion: 2.14.2\nLibs: -L{self.folder} -lrdkafka\n")
        command = ["cmake", "-S", TREE, "-B", "build", "-DMQB_BUILD_TESTS=OFF", "-DMQB_PLUGINS=kafka"]
        for name, check in (("fetch.max.bytes", self.assertRegex), ("fetch.max.unpacked.bytes", self.assertNotRegex)):
            (self.folder / "librdkafka.so").write_bytes(b"\x7fELF\0" + name.encode() + b"\0")
            done = subprocess.run(
                command,
                cwd=self.folder,
                env=os.environ | {"PKG_CONFIG_PATH": str(self.folder)},
                capture_output=True,
                text=True,
                timeout=300,
                check=False,
            )
            self.assertEqual(done.returncode, 0, done.stderr)
            check(" ".join(done.stderr.split()), WARNING)


if __name__ == "__main__":
    bridge.main()
