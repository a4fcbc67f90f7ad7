"""Builds and runs the plugin guide's HTTP sink with the optional components of the SDK that is installed in MQB_TEST_PREFIX."""

import gzip
import json
import os
import pathlib
import re
import shutil
import subprocess

import bridge
import web
from routes import file, route

TREE = pathlib.Path(__file__).resolve().parents[2]
EXAMPLE = TREE / "examples/http-sink-plugin"


class Components(web.Case):
    def cmake(self, *arguments, code=0):
        done = subprocess.run(["cmake", *arguments], cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stderr

    def configure(self, *options, code=0):
        return self.cmake("-B", "build", "-G", "Ninja", f"-DCMAKE_PREFIX_PATH={os.environ['MQB_TEST_PREFIX']}", *options, code=code)

    def test_the_sink_settles_each_line_by_its_own_status(self):
        shutil.copytree(EXAMPLE, self.folder, dirs_exist_ok=True)
        self.configure()
        self.cmake("--build", "build")
        failures = [(503, b""), (200, b"[]"), (200, b"[201,")]
        first_statuses = {"busy": 429, "refused": 400}
        stored = []

        def respond(request):
            if failures:
                return request.reply(*failures.pop(0))
            lines = json.loads(gzip.decompress(request.seen.body))
            statuses = [first_statuses.pop(line, 201) for line in lines]
            stored.extend(line for line, status in zip(lines, statuses, strict=True) if status == 201)
            return request.reply(200, json.dumps(statuses).encode())

        service = self.stub(respond)
        (self.folder / "in").write_bytes(b'"first"\nbusy\nrefused\n\xff\nlast\n')
        target = {"logbook": {"url": service.url, "token": "token", "compression": "gzip"}}
        running = self.host("--drain", "--plugin", "build/libmqb_logbook.so", r=route(file("in"), target))
        self.assertEqual(running.end(), 3, running.text)
        self.assertCountEqual(stored, ['"first"', "busy", "last"])
        self.assertEqual([running.ledgers()["r"][count] for count in ("delivered", "dead_lettered")], [3, 2])
        self.assertEqual({(seen.target, seen.headers["authorization"]) for seen in service.requests}, {("/lines", "Bearer token")})

    def test_a_missing_library_is_named(self):
        shutil.copytree(EXAMPLE, self.folder, dirs_exist_ok=True)
        self.assertIn("http_sink needs libcurl", self.configure("-DCMAKE_DISABLE_FIND_PACKAGE_CURL=ON", code=1))

    def test_json_and_payload_build_without_the_libraries_of_the_others(self):
        project = """
            cmake_minimum_required(VERSION 4.4)
            project(middleware LANGUAGES CXX)
            find_package(mqbridge-sdk REQUIRED COMPONENTS payload OPTIONAL_COMPONENTS http_client)
            find_package(mqbridge-sdk REQUIRED COMPONENTS json payload)
            mqb_add_plugin(reverse SOURCES plugin.cpp LIBS mqb::payload)
        """
        guide = (TREE / "docs/extend/writing-a-stateless-step.md").read_text()
        self.write("plugin.cpp", guide.partition("```cpp\n")[2].partition("```")[0])
        self.write("CMakeLists.txt", project)
        self.configure("-DCMAKE_DISABLE_FIND_PACKAGE_CURL=ON")
        self.cmake("--build", "build", "--target", "mqb_json", "mqb_payload", "all")
        report = self.bridge("conformance", "build/libmqb_reverse.so", "--case", "middleware_stateless").stdout
        self.assertRegex(report, "pass +reverse/middleware_stateless")

    def test_an_endpoint_reads_and_writes_the_formats(self):
        page = (TREE / "sdk/lib/formats/README.md").read_text()
        project = "cmake_minimum_required(VERSION 4.4)\nproject(body LANGUAGES CXX)\n"
        self.write("CMakeLists.txt", project + page.partition("```cmake\n")[2].partition("```")[0])
        self.write("plugin.cpp", page.partition("```cpp\n")[2].partition("```")[0])
        self.configure()
        self.cmake("--build", "build")
        source = {"body": {"text": 'id;name\n1;"a;b"\n2;c,d\n', "format": "csv", "csv": {"separator": ";"}}}
        for name, expected in {"jsonl": '{"id":"1","name":"a;b"}\n{"id":"2","name":"c,d"}\n', "csv": 'id,name\n1,a;b\n2,"c,d"\n'}.items():
            self.write("routes.json", json.dumps({"routes": {"r": route(source, {"body": {"format": name}})}}))
            done = self.bridge("run", "routes.json", "--drain", "--plugin", "build/libmqb_body.so")
            self.assertEqual((done.returncode, done.stdout), (0, expected), done.stderr)

    def test_the_components_that_share_libraries_link_into_one_plugin(self):
        shutil.copytree(EXAMPLE, self.folder, dirs_exist_ok=True)
        with (self.folder / "CMakeLists.txt").open("a") as file:
            file.write("""
                find_package(mqbridge-sdk REQUIRED COMPONENTS conversion tcp)
                target_link_libraries(plugin_logbook PRIVATE "$<LINK_LIBRARY:WHOLE_ARCHIVE,mqb::conversion,mqb::tcp>")
            """)
        self.configure()
        self.cmake("--build", "build")

    def test_each_installed_header_of_the_libraries_compiles_alone(self):
        include = pathlib.Path(os.environ["MQB_TEST_PREFIX"]) / "include"
        compiler = ["c++", "-std=c++23", f"-I{include}", f"-I{include}/mqb/lib"]
        standard = ("algorithm", "chrono", "filesystem", "functional", "map", "memory", "mutex", "random", "set", "thread", "vector")
        self.write("standard.hpp", "".join(f"#include <{name}>\n" for name in standard))
        subprocess.run([*compiler, "-x", "c++-header", "standard.hpp"], cwd=self.folder, check=True)
        headers = sorted((include / "mqb/lib").rglob("*.hpp"))
        self.assertIn(include / "mqb/lib/support/id_stamper.hpp", headers)
        for header in headers:
            command = [*compiler, "-fsyntax-only", "-include", "standard.hpp", "-include", header, "-x", "c++", "/dev/null"]
            with self.subTest(header.name):
                done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, check=False)
                self.assertEqual(done.returncode, 0, done.stderr)

    def test_the_installed_headers_of_the_host_are_those_that_its_main_header_reaches(self):
        include = pathlib.Path(os.environ["MQB_TEST_PREFIX"]) / "include"
        self.write("all.cpp", "#include <mqbridge.hpp>\n")
        command = ["c++", "-std=c++23", f"-I{include}", f"-I{include}/mqbridge", "-M", "all.cpp"]
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        installed = {str(header.relative_to(include)) for header in (include / "mqbridge").rglob("*.hpp")}
        self.assertEqual(installed, set(re.findall(r"/include/(mqbridge/\S+)", done.stdout)))


if __name__ == "__main__":
    bridge.main()
