"""The http output's requests in flight, its single requests at low load, and the system's certificate authorities."""

import ctypes
import shutil
import subprocess
import threading
import time

import bridge
import web
from routes import numbers, route


class DistantServer:
    """A script that counts the requests in flight."""

    def __init__(self):
        self.lock = threading.Lock()
        self.in_flight = 0
        self.peak = 0

    def __call__(self, handler):
        with self.lock:
            self.in_flight += 1
            self.peak = max(self.peak, self.in_flight)
        time.sleep(0.1)
        with self.lock:
            self.in_flight -= 1
        handler.reply()


class Window(web.Case):
    def peak_of(self, count, **options):
        server = DistantServer()
        stub = self.stub(server)
        self.send(numbers(count), {"http": {"url": stub.url} | options})
        self.assert_all(stub.bodies(), numbers(count))
        return server.peak

    def test_an_unset_concurrency_grows(self):
        self.assertIn(self.peak_of(1000), range(21, 129))

    def test_a_set_concurrency_is_obeyed(self):
        self.assertLessEqual(self.peak_of(200, concurrency=20), 20)


class LowLoad(web.Case):
    def test_single_requests_survive_rejections_and_closed_connections(self):
        def respond(handler):
            handler.reply()
            handler.close_connection = handler.seen.body == b"close"

        for ignores_response in (False, True):
            stub = self.stub(respond)
            running = self.listen({"http": {"url": stub.url, "forward_method": True, "ignore_response": ignores_response}})
            bodies = ["1", "2", "3", "close", "4", "5", "6"]
            for body in bodies:
                self.assertLess(self.post(body.encode()).status, 300)
            self.post(method="TRACE")
            self.assertLess(self.post(b"7").status, 300)
            self.stop(running)
            self.assertIn("not a supported method", running.text)
            self.assertEqual(stub.bodies(), [*bodies, "7"])


class SystemAuthorities(web.Case):
    def test_both_the_bundle_and_the_directory_are_trusted(self):
        new_mount_namespace = 0x20000
        if ctypes.CDLL(None).unshare(new_mount_namespace) != 0:
            self.skipTest("this user cannot create a mount namespace")
        subprocess.run(["mount", "--make-rprivate", "/"], check=True)
        stub = self.stub(tls=self.server_tls())
        target = {"http": {"url": stub.url, "tls": self.certificates("client")}}
        store = self.folder / "store"
        store.mkdir()
        subprocess.run(["mount", "--bind", store, "/etc/ssl/certs"], check=True)
        self.addCleanup(subprocess.run, ["umount", "/etc/ssl/certs"], check=True)

        shutil.copy(self.folder / "ca.pem", store / "ca-certificates.crt")
        self.send(["bundle"], target)

        shutil.copy(self.folder / "client.pem", store / "ca-certificates.crt")
        running = self.host(r=route(self.append(["untrusted"]), target))
        running.wait_for("not trusted")
        running.close()

        shutil.copy(self.folder / "ca.pem", store)
        subprocess.run(["openssl", "rehash", store], check=True)
        self.assertNotIn("not trusted", self.send(numbers(5), target).text)
        self.assertCountEqual(stub.bodies(), ["bundle", *numbers(5)])


if __name__ == "__main__":
    bridge.main()
