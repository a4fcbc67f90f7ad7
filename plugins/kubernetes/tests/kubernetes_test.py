"""The Helm chart and exclusive routes on a real kube-apiserver. The hosts have the permissions that the chart grants. No pod runs."""

import json
import os
import ssl
import subprocess
from unittest import mock

import bridge
import failover
import operations
import servers
import yaml
from routes import route

PROGRAMS = f"{servers.CACHE}/kubernetes/bin"
CHART = operations.TREE / "packaging/helm/mqbridge"
IDLE = route({"memory": {"topic": "t"}}, {"null": {}})
LEASES = "/apis/coordination.k8s.io/v1/namespaces/default/leases"


class Kubernetes(failover.Case):
    def setUp(self):
        super().setUp()
        servers.make_certificates(self.folder)
        self.tls = ssl.create_default_context(cafile=self.folder / "ca.pem")
        self.tls.verify_flags &= ~ssl.VERIFY_X509_STRICT
        self.coordinator_port = servers.free_port()
        self.write("tokens.csv", "admin-token,admin,1,system:masters\n")
        options = f"""--etcd-servers=http://127.0.0.1:{self.start_etcd()} --bind-address=127.0.0.1 --advertise-address=127.0.0.1
            --endpoint-reconciler-type=none --secure-port={self.coordinator_port} --tls-cert-file=server.pem
            --tls-private-key-file=server.key --token-auth-file=tokens.csv --authorization-mode=RBAC
            --service-cluster-ip-range=10.0.0.0/24 --service-account-key-file=stranger.pem
            --service-account-signing-key-file=stranger.key --service-account-issuer=https://localhost"""
        server = self.spawn(f"{PROGRAMS}/kube-apiserver", *options.split())
        administrator = {"Authorization": "Bearer admin-token"}

        def serves(path):
            self.assertIsNone(server.poll(), (self.folder / "kube-apiserver.log").read_text()[-1000:])
            return operations.responds(self.coordinator_port, path, headers=administrator, tls=self.tls)

        self.until(lambda: serves("/readyz") and serves("/api/v1/namespaces/default"))
        self.helm("install", {"routes": {"Orders_EU": IDLE | {"exclusive": True}}})
        request = {"apiVersion": "authentication.k8s.io/v1", "kind": "TokenRequest", "spec": {}}
        self.token = self.api("/api/v1/namespaces/default/serviceaccounts/test-mqbridge/token", "POST", request)["status"]["token"]
        self.write("token", self.token)

    def api(self, path, method="GET", body=None, token="admin-token"):
        headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
        return json.loads(operations.fetch(self.coordinator_port, path, headers, method, body and json.dumps(body), self.tls).text)

    def helm(self, command, values):
        """Leaves the chart's route file in routes.yaml."""
        self.write("values.json", json.dumps(values))
        server = [f"--kube-apiserver=https://localhost:{self.coordinator_port}", "--kube-token=admin-token", "--kube-ca-file=ca.pem"]
        for words in (["lint", "--strict", CHART], [command, "test", CHART, *server]):
            done = subprocess.run(
                [f"{PROGRAMS}/helm", *words, "--values=values.json"],
                cwd=self.folder,
                env={"HOME": self.folder},
                capture_output=True,
                text=True,
                check=False,
            )
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return self.write("routes.yaml", self.api("/api/v1/namespaces/default/configmaps/test-mqbridge")["data"]["routes.yaml"])

    def coordinator(self, port):
        return {"kubernetes": {"url": f"https://localhost:{port}", "namespace": "default", "token_file": "token", "ca_file": "ca.pem"}}

    def test_failover(self):
        self.assert_failover(10)

    def test_routes_are_balanced(self):
        self.assert_balanced_without_a_state_server()

    def test_a_thawed_holder_starts_no_new_read(self):
        self.assert_thawed_holder_reads_nothing()

    def test_the_route_file_of_the_chart_runs_with_the_settings_of_a_pod(self):
        account = "/var/run/secrets/kubernetes.io/serviceaccount"
        script = f"""mount -t tmpfs none /var/run && mkdir -p {account} && cp token {account} && cp ca.pem {account}/ca.crt &&
            printf default >{account}/namespace && exec "$0" run routes.yaml --state-dir pod --metrics-addr 127.0.0.1:{self.port}"""
        pod = bridge.environment() | {"KUBERNETES_SERVICE_HOST": "localhost", "KUBERNETES_SERVICE_PORT": str(self.coordinator_port)}
        with mock.patch.dict(os.environ, pod):
            host = self.spawn("unshare", "--map-root-user", "--mount", "sh", "-c", script, bridge.BINARY)
        self.until(lambda: operations.responds(self.port, "/healthz"))
        self.wait_for_route("Orders_EU", state="running")
        [lease] = self.api(LEASES)["items"]
        self.assertEqual(
            (lease["metadata"]["name"], lease["spec"]["leaseDurationSeconds"]), ("test-mqbridge-orders-eu-16285062256659662186", 15)
        )
        host.terminate()
        self.assertEqual(host.wait(bridge.PATIENCE), 0)
        self.assertNotIn("holderIdentity", self.api(LEASES)["items"][0]["spec"])
        self.assertEqual([self.api(path, token=self.token)["code"] for path in (LEASES, "/api/v1/namespaces/default/secrets")], [403, 403])

    def test_kafka_inputs_get_instance_ids_and_no_exclusive_route_means_no_permissions(self):
        def reading(options):
            return route({"kafka": {"url": "k:9092", "topic": "t", "group": "g"} | options}, {"null": {}}, batch_bytes=10_000_000)

        definitions = {
            "a b": reading({}),
            "pairs": reading({"consumer_options": [["client.rack", "r"]]}),
            "own": reading({"consumer_options": {"group.instance.id": "x${POD_NAME}"}}),
        }
        values = {"routes": definitions, "replicaCount": 3, "admin": {"tokenSecret": "s"}, "ports": [{"name": "hooks", "port": 8080}]}
        written = yaml.safe_load(self.helm("upgrade", values).read_text())["routes"]
        self.assertEqual(
            {name: dict(one["input"]["kafka"]["consumer_options"])["group.instance.id"] for name, one in written.items()},
            {"a b": "${POD_NAME}.a_b", "pairs": "${POD_NAME}.pairs", "own": "x${POD_NAME}"},
        )
        with mock.patch.dict(os.environ, POD_NAME="test-mqbridge-0", ADMIN_TOKEN=operations.TOKEN):
            done = self.bridge("check", "routes.yaml")
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        spec = self.api("/apis/apps/v1/namespaces/default/statefulsets/test-mqbridge")["spec"]
        self.assertEqual((spec["replicas"], spec["template"]["spec"]["automountServiceAccountToken"]), (3, False))
        host = self.add_host("a", IDLE)
        self.until(lambda: "status 403" in (host.status().get("cause") or ""))
        probe = spec["template"]["spec"]["containers"][0]["readinessProbe"]["httpGet"]["path"]
        self.assertEqual(operations.fetch(host.port, probe).status, 503)
        self.assertEqual(self.bridge("check", "--connect", "a.json").returncode, 1)


class Chart(bridge.Case):
    def render(self, **values):
        command = [f"{PROGRAMS}/helm", "template", "test", CHART, "--values", self.write("values.json", json.dumps(values))]
        return subprocess.run(command, env={"HOME": self.folder}, capture_output=True, text=True, check=False)

    def objects(self, **values):
        done = self.render(**values)
        self.assertEqual(done.returncode, 0, done.stderr)
        return {one["kind"]: one for one in yaml.safe_load_all(done.stdout)}

    def test_local_state_of_replicas_is_refused(self):
        totals = {"aggregate": {"store": "sums", "key": "${payload:k}", "into": "t", "fields": {"n": "count"}}}
        definitions = {"r": {"input": {"static": "{}"}, "steps": [totals], "output": {"null": {}}}}
        objects = self.objects(routes=definitions, replicaCount=2)
        done = self.bridge("check", self.write("routes.yaml", objects["ConfigMap"]["data"]["routes.yaml"]))
        self.assertEqual(done.returncode, 2, done.stderr)
        self.assertIn("replicas do not share", done.stderr)

    def test_pods_without_volumes_need_a_state_server(self):
        diskless = {"persistent": False, "urlSecret": "database"}
        objects = self.objects(routes={"r": IDLE}, state=diskless)
        written = yaml.safe_load(objects["ConfigMap"]["data"]["routes.yaml"])
        self.assertEqual(written["state"], {"url": "${STATE_URL}", "deployment": "default.test"})
        self.assertEqual(written["replicas"], {"count": 1, "permanent_paths": []})
        spec = objects["StatefulSet"]["spec"]
        self.assertNotIn("volumeClaimTemplates", spec)
        self.assertIn({"name": "state", "emptyDir": {}}, spec["template"]["spec"]["volumes"])
        self.assertIn("set state.urlSecret", self.render(routes={"r": IDLE}, state={"persistent": False}).stderr)
        buffered = IDLE | {"output": {"disk_buffer": {"path": "buffer", "to": {"null": {}}}}}
        self.assertIn("set state.persistent", self.render(routes={"r": buffered}, state=diskless).stderr)
        volumes = [{"name": "a", "emptyDir": {}}, {"name": "b", "persistentVolumeClaim": {"claimName": "b"}}]
        mounts = [{"name": name, "mountPath": f"/{name}"} for name in "ab"]
        objects = self.objects(routes={"r": IDLE}, state=diskless, volumes=volumes, volumeMounts=mounts, settings={"replicas": 2})
        self.assertEqual(yaml.safe_load(objects["ConfigMap"]["data"]["routes.yaml"])["replicas"], {"count": 2, "permanent_paths": ["/b"]})

    def test_every_form_of_a_group_gets_an_instance_id(self):
        forms = {"default": {}, "named": {"group": "g"}, "none": {"resume": False}, "resumed": {"resume": True}}
        inputs = {name: {"kafka": {"url": "127.0.0.1:9", "topic": "t"} | options} for name, options in forms.items()}
        definitions = {name: {"input": source, "output": {"null": {}}} for name, source in inputs.items()}
        definitions["exclusive"] = definitions["named"] | {"exclusive": True}
        self.enterContext(mock.patch.dict(os.environ, POD_NAME="test-mqbridge-0"))
        text = self.objects(routes=definitions)["ConfigMap"]["data"]["routes.yaml"]
        identified = [name for name, one in yaml.safe_load(text)["routes"].items() if "group.instance.id" in str(one)]
        self.assertEqual(identified, ["default", "named", "resumed"])
        done = self.bridge("check", self.write("routes.yaml", text))
        self.assertEqual(done.returncode, 0, done.stderr)


if __name__ == "__main__":
    bridge.main()
