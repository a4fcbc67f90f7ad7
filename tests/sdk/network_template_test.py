"""The project of `mqbridge new plugin --network`, built against an installation, and the conformance suite's cut of its connection."""

import json
import pathlib
import re
import shutil
import subprocess
import sys
import tarfile

import bridge
import installed_sdk
import servers

TEMPLATE_PORT = "7400"
PAGES = [pathlib.Path(__file__).resolve().parents[2] / name for name in ("docs/extend/writing-a-plugin.md", "sdk/lib/tcp/README.md")]

# A second plugin, whose option `fault` selects a way of not reconnecting.
FAULTS = {
    "    std::string queue;\n\n    static": "    std::string queue, fault;\n\n    static",
    "sdk::options(sdk::option(": 'sdk::options(sdk::option("fault", &config::fault), sdk::option(',
    "MQB_PLUGIN(": """
template <class Side>
struct faulty : Side {
    faulty(const sdk::context& context, const config& c) : Side(context, c), fault(c.fault) {}
    void connect() override {
        if (this->server.generation() == 0 || fault != "connects_once") Side::connect();
        if (this->server.generation() > 1 && fault == "forgets_queue") const_cast<config&>(this->settings()).queue += "-other";
    }
    auto guard(const auto& work) {
        try {
            return work();
        } catch (const sdk::failure& error) {
            if (fault == "retries") throw sdk::retry_later(error.what());
            throw;
        }
    }
    std::string fault;
};
struct faulty_input : faulty<input> {
    using faulty::faulty;
    std::optional<delivery> next(std::chrono::milliseconds wait) override { return guard([&] { return input::next(wait); }); }
    void ack(std::uint64_t& id) override { guard([&] { input::ack(id); }); }
    void give_back(std::uint64_t& id) override { server.try_quietly([&] { input::give_back(id); }); }
};
struct faulty_output : faulty<output> {
    using faulty::faulty;
    void publish(sdk::message_view message) override { guard([&] { output::publish(message); }); }
};
MQB_PLUGIN(""",
    '("demo", ': '("faulty", ',
    "config, input, output>": "config, faulty_input, faulty_output>",
}


class NetworkTemplate(installed_sdk.Case):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.succeed("mqbridge", "new", "plugin", "demo", "--network")
        cls.project = cls.home / "demo"
        source = (cls.project / "plugin.cpp").read_text()
        for old, new in FAULTS.items():
            assert source.count(old) == 1, old
            source = source.replace(old, new)
        (cls.project / "faulty.cpp").write_text(source)
        with (cls.project / "CMakeLists.txt").open("a") as file:
            file.write("mqb_add_plugin(faulty SOURCES faulty.cpp LIBS mqb::tcp)\n")
        cls.succeed("cmake", "-B", "build", cwd=cls.project)
        cls.succeed("cmake", "--build", "build", cwd=cls.project)
        cls.library = cls.project / "build/libmqb_demo.so"

    def setUp(self):
        super().setUp()
        self.port = servers.free_port()

    def serve(self, *tls_file):
        server = subprocess.Popen([sys.executable, self.project / "server.py", str(self.port), *tls_file], stdout=subprocess.PIPE)
        self.enterContext(server)
        self.addCleanup(server.kill)
        self.assertEqual(server.stdout.readline(), b"listening\n")
        return server

    def conformance(self, *options, library=None, quirks=None, **keys):
        subject = json.loads((self.project / "conformance.json").read_text().replace(TEMPLATE_PORT, str(self.port)))
        subject["quirks"] |= quirks or {}
        subject |= {key: subject["config"] | value for key, value in keys.items()}
        config = self.write("conformance.json", json.dumps(subject))
        done = self.attempt("mqbridge", "conformance", library or self.library, "--config", config, "--json", *options)
        return {case["case"]: case for case in json.loads(done.stdout)["cases"]}

    def assert_passes(self, case):
        self.assertEqual((case["result"], case["warnings"]), ("pass", []), case)

    def test_it_conforms_and_reconnects(self):
        self.serve()
        cases = self.conformance()
        self.assertEqual([case for case in cases.values() if case["result"] not in ("pass", "skip")], [])
        for name in ("reconnect", "free_unsettled", "settle_parts", "round_trip_large", "ordered", "receive_limits"):
            self.assert_passes(cases[name])

    def test_a_side_that_does_not_reconnect_fails_conformance(self):
        self.serve()
        for side, fault, evidence in [
            ("publisher", "retries", "no call returned DISCONNECTED"),
            ("publisher", "connects_once", "publisher.send returned DISCONNECTED"),
            ("consumer", "retries", "consumer.(receive|settle) returned"),
            ("consumer", "connects_once", "returned DISCONNECTED"),
            ("consumer", "forgets_queue", "returned DISCONNECTED"),
        ]:
            with self.subTest(side=side, fault=fault):
                library = self.project / "build/libmqb_faulty.so"
                keys = {side: {"fault": fault}}
                case = self.conformance("--case", "reconnect", library=library, quirks={"reconnect_ms": 2000}, **keys)["reconnect"]
                self.assertEqual(case["result"], "fail", case)
                self.assertRegex(case["reason"], f"^the {side} delivered nothing for 2000 ms .*{evidence}")
                self.assertIn("sdk::disconnected", case["hint"])

    def test_a_command_that_restarts_the_server_passes_conformance(self):
        restart = self.write(
            "restart.sh",
            f"""cd {self.folder}
            if [ -f pid ]; then kill -9 $(cat pid); while ! flock -n running true; do sleep 0.05; done; fi
            rm -f ready; mkfifo ready
            (flock 9; exec {sys.executable} {self.project}/server.py {self.port}) 9>running >ready 2>/dev/null &
            echo $! >pid
            read line <ready
            """,
        )
        subprocess.run(["sh", restart], check=True)
        self.addCleanup(subprocess.run, ["sh", "-c", "kill -9 $(cat pid)"], cwd=self.folder, check=True)
        case = self.conformance("--case", "reconnect", quirks={"disconnect": f"sh {restart}"})["reconnect"]
        self.assertEqual(case["result"], "pass", case)
        self.assertRegex(" ".join(case["warnings"]), "GONE .* not redelivered", "this server keeps its messages in memory")

    def test_tls_verifies_the_server(self):
        servers.make_certificates(self.folder)
        self.serve(self.folder / "server.both")
        trusted = {"url": f"localhost:{self.port}", "tls": {"ca_file": str(self.folder / "ca.pem")}}
        for name in ("round_trip_large", "reconnect"):
            self.assert_passes(self.conformance("--case", name, config=trusted)[name])
        for change, error in [
            ({"tls": {"ca_file": str(self.folder / "stranger.pem")}}, "certificate verify failed"),
            ({"url": f"tls://127.0.0.1:{self.port}"}, "IP address mismatch"),
        ]:
            route = {"input": {"demo": trusted | {"queue": "q"} | change}, "output": {"stdout": {}}}
            self.write("routes.json", json.dumps({"routes": {"r": route}}))
            done = self.bridge("run", "routes.json", "--plugin", self.library)
            self.assertNotEqual(done.returncode, 0)
            self.assertIn(error, done.stderr)

    def test_the_commands_of_the_readme_deliver_a_message(self):
        self.serve()
        shutil.copytree(self.project / "build", self.folder / "build", ignore=shutil.ignore_patterns("CMakeFiles"))
        self.write("routes.yaml", (self.project / "routes.yaml").read_text().replace(TEMPLATE_PORT, str(self.port)))
        commands = re.findall(r"(?m)^(?:echo|mqbridge run) .*", (self.project / "README.md").read_text())
        output = self.succeed("bash", "-e", "-c", "\n".join(commands).replace(TEMPLATE_PORT, str(self.port)), cwd=self.folder)
        self.assertIn("hello", output.splitlines())

    def test_the_archive_has_a_loadable_plugin_and_its_options(self):
        self.succeed("cmake", "--build", "build", "--target", "archive", cwd=self.project)
        [path] = (self.project / "build").glob("mqbridge-plugin-demo-0.1.0-linux-*.tar.gz")
        with tarfile.open(path) as archive:
            self.assertEqual({(member.uid, member.mode & 0o022) for member in archive}, {(0, 0)})
        self.succeed("tar", "-xf", path, cwd=self.folder)
        unpacked = self.folder / "mqbridge-plugin-demo"
        self.assertEqual({file.name for file in unpacked.iterdir()}, {"OPTIONS.md", "README.md", "libmqb_demo.json", "libmqb_demo.so"})
        page = (unpacked / "OPTIONS.md").read_text()
        self.assertRegex(page, r"(?s)^# The options of demo 0\.1\.0\n.*queue +string +required +The queue\..*request_timeout +duration")
        self.assertNotIn(str(self.home), page)
        self.assertIn("usable as: input and output", self.succeed("mqbridge", "describe", "demo", "--plugin-dir", unpacked))

    def test_the_guide_and_the_template_are_short(self):
        files = [self.project / name for name in ("plugin.cpp", "README.md", "CMakeLists.txt", "conformance.json")]
        self.assertLessEqual(len(files[0].read_text().splitlines()), 80)
        self.assertLessEqual(sum(len(file.read_text().split()) for file in PAGES + files), 3000)

    def test_python_has_no_network_template(self):
        done = self.bridge("new", "plugin", "other", "--network", "--language", "python")
        self.assertEqual((done.returncode, list(self.folder.iterdir())), (2, []))
        self.assertIn("--network is only for C++", done.stderr)


if __name__ == "__main__":
    bridge.main()
