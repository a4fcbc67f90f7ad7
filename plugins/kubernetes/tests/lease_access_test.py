"""The Kubernetes coordinator against a stub that refuses tokens. kubernetes_test.py repeats the refusal on a real API server."""

import http.server
import json
import threading

import bridge
import operations
from routes import route


class HeldLease(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        is_allowed = self.headers["Authorization"] == f"Bearer {self.server.token}"
        lease = {"kind": "Lease", "metadata": {"resourceVersion": "1"}, "spec": {"holderIdentity": "other", "leaseDurationSeconds": 3600}}
        self.rfile.read(int(self.headers["Content-Length"] or 0))
        self.send_response(200 if is_allowed else 403)
        self.end_headers()
        self.wfile.write(json.dumps(lease if is_allowed else {"message": "leases are forbidden"}).encode())

    def log_message(self, *_):
        pass


class Access(operations.Case):
    def test_a_refused_standby_is_not_ready_until_its_token_is_replaced(self):
        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), HeldLease))
        server.token = "first"
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        self.write("token", "first")
        options = {"url": f"http://127.0.0.1:{server.server_port}", "namespace": "default", "token_file": "token"}
        self.settings["coordinator"] = {"kubernetes": options}
        self.serve({"r": route({"memory": {"topic": "t"}}, {"null": {}}, exclusive=True)})
        self.until(lambda: operations.responds(self.port, "/readyz?strict=true"))
        server.token = "second"
        done = self.bridge("check", "--connect", "routes.json")
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stdout, "r: coordinator.kubernetes: does not connect: .*leases are forbidden")
        self.until(lambda: self.get("/readyz?strict=true").status == 503)
        self.write("token", "second")
        self.until(lambda: operations.responds(self.port, "/readyz?strict=true"))


if __name__ == "__main__":
    bridge.main()
