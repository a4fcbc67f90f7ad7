"""Uses the wheel and the npm package that packages.sh has installed in a bare system. The servers run outside it."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import unittest
import urllib.parse
import uuid

import databases
import servers

APP = pathlib.Path(os.environ["system"]) / "app"  # noqa: SIM112 (the variable of tests/bare/system.sh)
PYTHON_PACKAGE = "venv/lib/python3*/site-packages/mqbridge"
SYSTEM_LIBRARY = re.compile(r"/(ld-linux[^/]*|lib(c|m|dl|rt|pthread|resolv|gcc_s))\.so")


def run(*command):
    result = subprocess.run(command, cwd=APP, capture_output=True, text=True, timeout=600, check=False)
    assert result.returncode == 0, f"{command}: exit code {result.returncode}\n{result.stdout}\n{result.stderr}"
    return result.stdout


def inside(command_line):
    return run("bash", "-c", 'inside /app "$0"', f". venv/bin/activate; {command_line}")


class Routes(unittest.TestCase):
    """Each application publishes to NATS, and runs a route from there through a handler to PostgreSQL. All connections use TLS."""

    @classmethod
    def setUpClass(cls):
        cls.nats = cls.enterClassContext(servers.Nats(is_secure=True))
        cls.postgres = cls.enterClassContext(databases.Postgres(is_secure=True))
        cls.postgres.add_user()
        for name in ("ca.pem", "client.pem", "client.key"):
            shutil.copy(cls.nats.folder / name, APP / f"nats-{name}")
        for name in ("ca.pem", "server.pem", "server.key", "client.pem", "client.key"):
            shutil.copy(cls.postgres.folder / name, APP)

    def setUp(self):
        self.name = "run_" + uuid.uuid4().hex
        self.postgres.sql(f"CREATE TABLE {self.name} (square integer)")
        nats = {"url": self.nats.url("localhost"), "username": "ada", "password": servers.PASSWORD, "tls": self.tls("nats-")}
        url = self.postgres.url("localhost", user="ada:" + urllib.parse.quote(servers.PASSWORD))
        output = {"sqlx": {"url": url, "table": self.name, "tls": self.tls("")}}
        settings = {
            "name": self.name,
            "postgres": url + "?sslcert=client.pem&sslkey=client.key",
            "publisher": self.nats.output(self.name, **nats),
            "route": {"input": self.nats.input(self.name, **nats), "output": output, "exit_on_empty": True},
        }
        (APP / "settings.json").write_text(json.dumps(settings))

    @staticmethod
    def tls(prefix):
        return {"required": True, "ca_file": f"{prefix}ca.pem", "cert_file": f"{prefix}client.pem", "key_file": f"{prefix}client.key"}

    def assert_delivered(self):
        self.assertEqual(self.postgres.sql(f"SELECT square FROM {self.name} ORDER BY 1"), [(1,), (4,), (9,)])

    def test_python_loads_its_own_libraries_later(self):
        inside("python packages_app.py")
        self.assert_delivered()

    def test_python_has_loaded_its_own_libraries(self):
        inside("python packages_app.py ssl sqlite3 zlib psycopg2")
        self.assert_delivered()

    def test_node(self):
        inside("node packages_app.mjs")
        self.assert_delivered()

    def test_a_node_that_exports_openssl(self):
        if run("node", "--print", "String(process.config.variables.node_shared_openssl)") != "false\n":
            self.skipTest("needs an official build of Node on the PATH")
        run("node", "packages_app.mjs")
        self.assert_delivered()


class Contents(unittest.TestCase):
    def test_the_program_runs_with_its_plugins(self):
        (APP / "in.csv").write_text("name\nAda\n")
        for program in ("mqbridge", "python -m mqbridge", "npx --offline mqbridge"):
            with self.subTest(program):
                inside(f"rm -f out.jsonl; {program} transfer in.csv out.jsonl --drain")
                self.assertEqual((APP / "out.jsonl").read_text(), '{"name":"Ada"}\n')
                listing = inside(f"{program} plugins --all")
                for plugin in ("amqp", "amqp1", "kafka", "mongodb", "mqtt", "nats", "redis_streams", "sqlx"):
                    self.assertIn(f"/libmqb_{plugin}.so\n    ok\n", listing)

    def test_a_plugin_on_the_search_path_replaces_that_of_the_package(self):
        inside(f"mkdir -p own; cp {PYTHON_PACKAGE}/lib/mqbridge/plugins/libmqb_timer.* own")
        script = 'import mqbridge; mqbridge.Consumer.from_str("timer: {interval: 10ms}"); print(open("/proc/self/maps").read())'
        mappings = inside(f"MQB_PLUGIN_PATH=/app/own python -c '{script}'")
        files = set(re.findall(r"\S*libmqb_timer.so", mappings))
        self.assertEqual(files, {"/app/own/libmqb_timer.so", "/memfd:libmqb_timer.so"})  # the second is the host's copy in memory

    def test_the_packages_need_only_what_manylinux_provides(self):
        listing = inside(f"find {PYTHON_PACKAGE} node_modules/mqbridge -name '*.so*' -o -name '*.node' | xargs ldd")
        libraries = set(re.findall(r"=> (not found|\S+)", listing))
        self.assertGreater(len(libraries), 20)
        self.assertEqual([path for path in libraries if "/mqbridge/" not in path and not SYSTEM_LIBRARY.search(path)], [])

    def test_node_cannot_replace_a_symbol_of_a_bundled_library(self):
        def exports(*files):
            listing = run("nm", "--dynamic", "--defined-only", "--without-symbol-versions", *files)
            return set(re.findall(r"(?m)^\w+ [TDBR] (?!sqlite3|_(?:init|fini|end|edata|_bss_start)$)(\S+)$", listing))

        bundled = exports(*APP.glob("node_modules/mqbridge/native/lib/mqbridge/deps/*.so*"))
        self.assertGreater(len(bundled), 1000)
        self.assertEqual(bundled & exports(shutil.which("node")), set())


if __name__ == "__main__":
    unittest.main()
