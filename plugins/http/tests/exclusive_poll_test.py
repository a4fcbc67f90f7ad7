"""Exclusive routes that poll a URL, on a real etcd."""

import contextlib
import signal
import time

import bridge
import failover
import operations
import web
from routes import route

LEASE_SECONDS = failover.LEASE_SECONDS


class Freeze(failover.Case):
    def test_a_host_that_was_frozen_past_its_lease_sends_no_request(self):
        """Each route is one more chance for a request to overtake the fence."""
        port = self.start_etcd()
        self.until(lambda: operations.responds(port, "/health"))
        link = self.enterContext(failover.Proxy())
        link.target = port
        stub = self.enterContext(contextlib.closing(web.Stub(lambda handler: handler.reply(200, b"[]"))))
        routes = {}
        for number, options in enumerate([{}, {"pages": {"cursor": {"link": True}}}] * 3):
            source = {"http": {"url": f"{stub.url}/{number}", "mode": "poll", "poll_interval": f"{LEASE_SECONDS}s"} | options}
            routes[f"r{number}"] = route(source, {"null": {}}, exclusive=True)
        self.settings["coordinator"] = {"etcd": {"url": f"http://127.0.0.1:{link.port}"}, "lease_seconds": LEASE_SECONDS}
        running = self.serve(routes)
        self.until(lambda: all(self.route_status(name)["received"] for name in routes))

        running.process.send_signal(signal.SIGSTOP)
        link.target = stub.server_port  # not etcd, so the host cannot acquire a lease again
        link.silence()
        time.sleep(LEASE_SECONDS + 0.2)
        stub.requests.clear()
        running.process.send_signal(signal.SIGCONT)
        self.until(lambda: all(self.route_status(name)["state"] == "standby" for name in routes))
        self.assertEqual([seen.target for seen in stub.requests if seen.method == "GET"], [])


if __name__ == "__main__":
    bridge.main()
