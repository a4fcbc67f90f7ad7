"""The plugin guides: their code matches its sources, and their examples build and run as printed."""
import json
import os
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import tempfile
import unittest
from xml.etree import ElementTree

import bridge

TREE = pathlib.Path(os.environ["MQB_TEST_DOCS"]).parent
EXAMPLE = TREE / "examples/udp-plugin"
INBOX = TREE / "examples/inbox-plugin"
GUIDE = (TREE / "docs/extend/writing-a-plugin.md").read_text()
REFERENCE = (TREE / "docs/extend/batch-interfaces.md").read_text()
GEARMAN = TREE / "examples/gearman-plugin"
UDP_PORT = "9514"


def block(label):
    """The fenced block of the reference that follows the comment with this label."""
    return re.search(rf"<!-- {label} -->\n```\w+\n(.*?)```", REFERENCE, re.S)[1]


def quotations(page):
    return re.findall(r"<!-- from (\S+) -->\n```\w+\n(.*?)```", page, re.S)


def unindented(text):
    return "\n".join(line.strip() for line in text.strip().splitlines())


class Guides(bridge.Case):
    def test_the_guide_contains_every_file_of_the_example_exactly(self):
        self.assertEqual({file.name for file in GEARMAN.iterdir() if file.is_file()}, {"CMakeLists.txt", "conformance.json", "plugin.cpp"})
        for file in filter(pathlib.Path.is_file, GEARMAN.iterdir()):
            parts = [text for name, text in quotations(GUIDE) if TREE / name == file]
            self.assertEqual("\n".join(parts), file.read_text(), file)

    def test_the_examples_and_the_reading_are_short(self):
        self.assertLessEqual(len((GEARMAN / "plugin.cpp").read_text().splitlines()), 80)
        self.assertLessEqual(len((TREE / "sdk/template/step/plugin.cpp").read_text().splitlines()), 30)
        names = ("plugin.cpp", "README.md", "CMakeLists.txt", "conformance.json", "routes.yaml")
        templates = [TREE / "sdk/template" / kind / name for kind in ("input", "output", "step") for name in names]
        self.assertLessEqual(len(GUIDE.split()) + sum(len(file.read_text().split()) for file in templates), 3000)

    def test_the_reference_contains_the_whole_input_with_acknowledgements(self):
        self.assertIn((INBOX / "plugin.cpp").read_text(), REFERENCE)

    def test_the_reference_lists_every_capability_with_a_default(self):
        header = (TREE / "sdk/include/mqb/sdk/promises.hpp").read_text()
        methods = set(re.findall(r"promises& (\w+)\(", header)) - {"set", "clear"}
        section = REFERENCE.partition("## Declare capabilities")[2].partition("\n## ")[0]
        defaults = dict(re.findall(r"^\| `(\w+)\(.*?\)` \| .+ \| (.+) \|$", section, re.M))
        self.assertEqual(set(defaults), methods)
        self.assertEqual((defaults["acknowledges"], defaults["unconfirmed"]), ("At most once", "**At least once**"))

    def test_the_generated_plugin_shows_the_choice_of_guarantee(self):
        for kind, choice in [("input", "takes no acknowledgements"), ("output", r"unconfirmed\(\)")]:
            self.assertEqual(self.bridge("new", "plugin", kind, "--" + kind).returncode, 0)
            self.assertRegex((self.folder / kind / "plugin.cpp").read_text(), "(?s)At least once.*" + choice)

    def test_conformance_reports_the_default_guarantee_of_a_publisher_in_every_format(self):
        self.write("conformance.json", json.dumps({"endpoint": "file", "sides": ["publisher"], "config": {"path": "${SCRATCH}/out"}}))
        command = ["conformance", bridge.PLUGINS / "libmqb_file.so", "--config", "conformance.json", "--case", "promises_pure"]
        line = r"claim   file publisher: at least once \(the default: .* declare UNCONFIRMED\)"
        self.assertRegex(self.bridge(*command).stdout, line)
        self.assertRegex(ElementTree.fromstring(self.bridge(*command, "--junit").stdout).findtext("testcase/system-out"), line)
        claims = json.loads(self.bridge(*command, "--json").stdout)["claims"]
        self.assertEqual([(c["factory"], c["side"], c["guarantee"]) for c in claims], [("file", "publisher", "at_least_once")])

    def test_a_claim_says_whether_redelivery_was_verified(self):
        config = {"path": "${SCRATCH}/in", "format": "lines", "resume": True, "group": "g"}
        subject = {"endpoint": "file", "sides": ["consumer"], "config": config, "prepare": {"file": "${SCRATCH}/in"}}
        for redelivers in (True, False):
            self.write("conformance.json", json.dumps(subject | {"quirks": {"redelivers": redelivers}}))
            report = self.bridge("conformance", bridge.PLUGINS / "libmqb_file.so", "--config", "conformance.json").stdout
            self.assertRegex(report, ("pass" if redelivers else "skip") + " +file/free_unsettled")
            self.assertEqual("file consumer: at least once (not verified" in report, not redelivers, report)

    def test_the_broker_guide_quotes_its_sources(self):
        page = (TREE / "docs/extend/writing-a-broker-plugin.md").read_text()
        quoted = quotations(page)
        self.assertEqual(len(quoted), len(re.findall(r"^```\w", page, re.M)))
        self.assertGreater(len(quoted), 5)
        for name, text in quoted:
            rest = unindented((TREE / name).read_text())
            for part in re.split(r"^\s*…\n", text, flags=re.M):
                _, found, rest = rest.partition(unindented(part))
                self.assertTrue(found, f"{name} does not contain:\n{part}")


@unittest.skipIf(os.environ.get("MQB_SANITIZED"), "the example is built without sanitizers")
class Examples(bridge.Case):
    """Builds and runs copies of the examples, with a free port and a scratch home directory."""

    @classmethod
    def setUpClass(cls):
        cls.home = pathlib.Path(tempfile.mkdtemp(prefix="mqb-e2e-"))
        cls.addClassCleanup(shutil.rmtree, cls.home, ignore_errors=True)
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as probe:
            probe.bind(("127.0.0.1", 0))
            cls.port = probe.getsockname()[1]
        cls.project = cls.home / "udp"
        cls.project.mkdir()
        for file in filter(pathlib.Path.is_file, EXAMPLE.iterdir()):
            (cls.project / file.name).write_text(file.read_text().replace(UDP_PORT, str(cls.port)))
        subprocess.run(["cmake", "--install", bridge.BUILD, "--prefix", cls.home / "mqb"], check=True, stdout=subprocess.DEVNULL)
        cls.environment = bridge.environment() | {"HOME": str(cls.home), "PATH": f"{cls.home}/mqb/bin:{os.environ['PATH']}"}
        del cls.environment["MQB_PLUGIN_PATH"]
        cls.library = cls.project / "build/libmqb_udp.so"
        cls.follow("cmake -B build && cmake --build build")

    @classmethod
    def follow(cls, script, project=None):
        done = subprocess.run(["bash", "-e", "-c", script], cwd=project or cls.project, env=cls.environment, capture_output=True,
                              text=True, timeout=500, check=False)
        assert done.returncode == 0, f"{script}\n{done.stdout}\n{done.stderr}"
        return done.stdout

    def failure_without(self, quirk, case, *options):
        settings = json.loads((self.project / "conformance.json").read_text())
        del settings["quirks"][quirk]
        settings["quirks"]["patience_ms"] = 1500  # a case waits this long for messages that never arrive
        self.write("conformance.json", json.dumps(settings))
        done = self.bridge("conformance", self.library, "--config", "conformance.json", "--case", case, *options)
        self.assertEqual(done.returncode, 1, done.stdout)
        return done.stdout

    def test_it_conforms_and_claims_at_most_once(self):
        report = self.follow("mqbridge conformance build/libmqb_udp.so --config conformance.json")
        self.assertIn("claim   udp consumer: at most once (ACKNOWLEDGES is not declared", report)
        self.assertIn("claim   udp publisher: at most once (UNCONFIRMED is declared", report)
        self.assertNotIn("hint:", report)
        for case in ("receive", "receive_cancel", "drain_end", "send", "round_trip", "round_trip_large"):
            self.assertRegex(report, rf"(?m)^pass +udp/{case} ")

    def test_a_route_to_it_is_at_most_once(self):
        route = {"input": {"file": {"path": "in", "format": "lines"}}, "output": {"udp": {"address": f"127.0.0.1:{self.port}"}}}
        self.write("in", "")
        self.write("routes.json", json.dumps({"routes": {"r": route}}))
        self.assertIn("at most once", self.bridge("check", "routes.json", "--plugin", self.library).stdout)

    def test_the_route_of_the_example_has_no_warning(self):
        done = self.bridge("check", "--strict", self.project / "routes.yaml", "--plugin", self.library)
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_the_inbox_deletes_exactly_the_acknowledged_jobs(self):
        shutil.copytree(INBOX, self.folder, dirs_exist_ok=True)
        jobs = self.folder / "jobs"
        self.assertEqual(self.follow(block("step: inbox"), self.folder).splitlines()[-1], "hello")
        self.assertEqual(list(jobs.iterdir()), [])

        route = {"input": {"inbox": {"path": "jobs"}}, "steps": [{"filter": "n >= 0"}], "output": {"stdout": {}},
                 "batch_size": 7, "on_error": "stop"}
        self.write("routes.json", json.dumps({"routes": {"jobs": route}}))
        command = ["run", "routes.json", "--drain", "--plugin", "build/libmqb_inbox.so"]
        payloads = [json.dumps({"n": number}) for number in range(500)]
        for number, payload in enumerate(payloads):
            self.write(f"jobs/{number}.job", payload)
        done = self.bridge(*command)
        self.assertCountEqual(done.stdout.splitlines(), payloads, done.stderr)
        self.assertEqual(list(jobs.iterdir()), [])

        malformed = self.write("jobs/malformed.job", "not JSON")
        self.assertEqual(self.bridge(*command).returncode, 1)
        self.assertTrue(malformed.exists())

    def test_an_invalid_address_is_a_configuration_error(self):
        for address in ("127.0.0.1", "9514", "localhost:9514", "127.0.0.1:0", "127.0.0.1:65536"):
            self.write("routes.json", json.dumps({"routes": {"r": {"input": {"udp": {"address": address}}, "output": {"null": {}}}}}))
            done = self.bridge("check", "routes.json", "--plugin", self.library)
            self.assertNotEqual(done.returncode, 0)
            self.assertIn("expected an IPv4 address and a port", done.stdout + done.stderr)

    def test_a_failure_names_the_missing_quirk(self):
        report = self.failure_without("max_payload", "round_trip_large")
        self.assertRegex(report, r'(?s)fail +udp/round_trip_large .*UDP limit.*rule: publisher.h.*hint: set the quirk "max_payload"')
        for quirk, case in [("keeps_metadata", "round_trip_metadata"), ("consumer_first", "receive"), ("consumer_first", "drain_end")]:
            [result] = json.loads(self.failure_without(quirk, case, "--json"))["cases"]
            self.assertRegex(result["hint"], f'^set the quirk "{quirk}"', result)

    def test_it_runs_from_the_plugin_directory(self):
        self.follow("install -D -m 644 -t ~/.local/share/mqbridge/plugins build/libmqb_udp.so build/libmqb_udp.json")
        self.assertIn(f"{self.home}/.local/share/mqbridge/plugins/libmqb_udp.so", self.follow("mqbridge describe udp"))
        with subprocess.Popen(["bash", "-c", "exec mqbridge run routes.yaml"], cwd=self.project, env=self.environment) as host:
            try:
                self.until(lambda: f"0100007F:{self.port:04X} " in pathlib.Path("/proc/net/udp").read_text())
                self.follow(f"echo hello | mqbridge transfer '-?format=raw' udp://127.0.0.1:{self.port} --drain")
                received = self.project / "received.txt"
                self.until(lambda: received.exists() and received.read_text() == "hello\n")
                host.send_signal(signal.SIGTERM)
                self.assertEqual(host.wait(bridge.PATIENCE), 0)
            finally:
                host.kill()


if __name__ == "__main__":
    bridge.main()
