"""The Helm chart's pod under Podman, with the image in MQB_DIST. pod.sh starts this. The tests do a kubelet's part themselves."""

import copy
import json
import os
import signal
import tempfile
import time
import unittest
import urllib.error
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any

import yaml  # type: ignore[import-untyped]
from common import MACHINE, ROOT, ReleaseError, run
from podman import Podman

HELM = Path(os.environ["MQB_BROKER_CACHE"], "kubernetes/bin/helm")
CHART = ROOT / "packaging/helm/mqbridge"
POD = "test-mqbridge-0"
CONTAINER = f"{POD}-mqbridge"
USER = 10001
POD_ADDRESS = "127.0.0.2"  # like a kubelet, the probes do not reach a server that listens only on 127.0.0.1
# Without its saved position, the input would skip the lines that were written while no pod ran.
ROUTE = {"input": {"file": {"path": "/data/in.log", "start": "latest"}}, "output": {"file": {"path": "/data/out.log"}}}

Manifest = dict[str, Any]


def render_chart(values: Path) -> dict[str, Manifest]:
    """Returns the chart's objects by kind."""
    objects = yaml.safe_load_all(run(HELM, "template", "test", CHART, "--values", values))
    return {manifest["kind"]: manifest for manifest in objects}


def create_pod(stateful_set: Manifest, volumes: Path) -> Manifest:
    """Returns the first pod. Each claim becomes a directory in `volumes`, with the access that a kubelet gives to the pod's fsGroup."""
    template = stateful_set["spec"]["template"]
    spec = template["spec"]
    for claim in stateful_set["spec"]["volumeClaimTemplates"]:
        name = claim["metadata"]["name"]
        directory = volumes / name
        directory.mkdir()
        os.chown(directory, 0, spec["securityContext"].get("fsGroup", 0))
        directory.chmod(0o2775)
        spec["volumes"].append({"name": name, "hostPath": {"path": str(directory)}})
    return {"apiVersion": "v1", "kind": "Pod", "metadata": template["metadata"] | {"name": POD}, "spec": spec}


def adapt_to_podman(original: Manifest) -> Manifest:
    pod = copy.deepcopy(original)
    del pod["metadata"]["annotations"]["checksum/settings"]  # Podman 4.3 refuses a value of more than 63 characters
    del pod["spec"]["containers"][0]["ports"]  # Podman would publish them, which needs a bridge network
    return pod


def numbers(start: int, stop: int) -> list[str]:
    return [str(number) for number in range(start, stop)]


class Pod(unittest.TestCase):
    podman: Podman

    @classmethod
    def setUpClass(cls) -> None:
        (image,) = Path(os.environ["MQB_DIST"]).glob(f"*-{MACHINE}.oci.tar")
        cls.podman = Podman(Path(tempfile.mkdtemp(), "podman"))
        cls.podman("load", cls.podman.policy, "--input", image)

    def setUp(self) -> None:
        self.scratch = Path(tempfile.mkdtemp())
        self.data = self.scratch / "data"
        self.data.mkdir()
        os.chown(self.data, USER, USER)
        (self.data / "in.log").touch()
        values = {
            "routes": {"lines": ROUTE},
            "volumes": [{"name": "data", "hostPath": {"path": str(self.data)}}],
            "volumeMounts": [{"name": "data", "mountPath": "/data"}],
        }
        (self.scratch / "values.json").write_text(json.dumps(values))
        objects = render_chart(self.scratch / "values.json")
        pod = create_pod(objects["StatefulSet"], self.scratch)
        (self.container,) = pod["spec"]["containers"]
        self.grace_period = pod["spec"]["terminationGracePeriodSeconds"]
        self.manifests = self.scratch / "pod.yaml"
        self.manifests.write_text(yaml.safe_dump_all([objects["ConfigMap"], adapt_to_podman(pod)]))
        self.addCleanup(self.podman.remove_pod, POD)
        self.start()

    def start(self) -> None:
        self.podman("kube", "play", self.podman.policy, "--network=host", self.manifests)
        self.until(lambda: self.probe("readinessProbe") == 200, "the pod is not ready")

    def probe(self, name: str) -> int | None:
        """Returns the status of the probe's request, or None if nothing listens."""
        probe = self.container[name]
        request = probe["httpGet"]
        ports = {port["name"]: port["containerPort"] for port in self.container["ports"]}
        url = f"{request['scheme']}://{POD_ADDRESS}:{ports[request['port']]}{request['path']}"
        try:
            with urllib.request.urlopen(url, timeout=probe["timeoutSeconds"]) as response:
                return int(response.status)
        except urllib.error.HTTPError as error:
            return error.code
        except OSError:
            return None

    def until(self, condition: Callable[[], bool], problem: str) -> None:
        deadline = time.monotonic() + 30
        while not condition():
            if time.monotonic() > deadline:
                self.fail(f"{problem}. Its log:\n{self.podman.log(CONTAINER)}")
            time.sleep(0.05)

    def execute(self, *command: str) -> str:
        return self.podman("exec", CONTAINER, *command)

    def send(self, lines: list[str]) -> None:
        with (self.data / "in.log").open("a") as file:
            file.writelines(f"{line}\n" for line in lines)

    def received(self) -> list[str]:
        output = self.data / "out.log"
        return output.read_text().splitlines() if output.exists() else []

    def wait_for(self, line: str) -> None:
        self.until(lambda: line in self.received(), f"the message {line} did not arrive")

    def exit_code(self) -> int:
        return int(self.podman("wait", CONTAINER))

    def test_both_probes_succeed(self) -> None:
        self.assertEqual(self.probe("livenessProbe"), 200)
        self.assertEqual(self.probe("readinessProbe"), 200)

    def test_status_finds_the_host_from_inside_the_container(self) -> None:
        self.assertRegex(self.execute("mqbridge", "status"), r"\nlines +\S+ +running ")

    def test_the_host_runs_as_user_10001_without_privileges(self) -> None:
        lines = self.execute("cat", "/proc/1/status").splitlines()
        status = {name: values for name, *values in map(str.split, lines)}
        self.assertEqual(status["Name:"], ["mqbridge"])
        self.assertEqual(status["Uid:"], [str(USER)] * 4)
        self.assertEqual(status["Gid:"], [str(USER)] * 4)
        self.assertEqual(status["CapBnd:"], ["0" * 16])
        self.assertEqual(status["NoNewPrivs:"], ["1"])

    def test_the_root_and_the_route_file_are_read_only(self) -> None:
        for path in ("/new", "/usr/bin/new", "/etc/mqbridge/new"):
            with self.subTest(path), self.assertRaisesRegex(ReleaseError, "Read-only file system"):
                self.execute("touch", path)

    def test_the_state_volume_and_tmp_are_writable(self) -> None:
        self.execute("touch", "/var/lib/mqbridge/new", "/tmp/new")
        self.assertEqual((self.scratch / "state/new").stat().st_uid, USER)

    def test_a_pod_that_replaces_a_stopped_one_loses_and_repeats_no_message(self) -> None:
        self.send(numbers(0, 100))
        self.wait_for("99")
        self.podman("stop", f"--time={self.grace_period}", CONTAINER)
        self.assertEqual(self.exit_code(), 0)
        self.podman.remove_pod(POD)
        self.send(numbers(100, 200))
        self.start()
        self.send(numbers(200, 300))
        self.wait_for("299")
        self.assertEqual(self.received(), numbers(0, 300))

    def test_a_pod_that_replaces_a_killed_one_loses_no_message(self) -> None:
        self.send(numbers(0, 100))
        self.wait_for("99")
        self.podman("kill", CONTAINER)
        self.assertEqual(self.exit_code(), 128 + signal.SIGKILL)
        self.podman.remove_pod(POD)
        self.send(numbers(100, 200))
        self.start()
        self.send(numbers(200, 300))
        self.wait_for("299")
        self.assertEqual(list(dict.fromkeys(self.received())), numbers(0, 300))


if __name__ == "__main__":
    if not os.statvfs("/").f_flag & os.ST_RDONLY:
        raise SystemExit("Run this with pod.sh, which keeps Podman from changing the machine.")
    unittest.main()
