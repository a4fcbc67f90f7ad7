"""Idle clients and listeners have no tick, and still follow their secrets and time limits."""

import concurrent.futures
import contextlib
import pathlib
import re
import resource
import time

import bridge
import web
from routes import route

REQUEST = b"POST / HTTP/1.1\r\nhost: h\r\nconnection: close\r\ncontent-length: 1\r\n\r\nx"


def wake_ups(running):
    """Of the threads of listeners and clients."""
    counts = []
    for path in pathlib.Path(f"/proc/{running.process.pid}/task").glob("*/status"):
        with contextlib.suppress(OSError):
            counts += re.findall(r"(?s)^Name:\s*mqb-(?:network|http-client).*?\nvoluntary_ctxt_switches:\s*(\d+)", path.read_text())
    return counts


class Idle(web.Case):
    def until_asleep(self, running):
        def has_slept():
            before = wake_ups(running)
            time.sleep(0.4)
            return before and wake_ups(running) == before

        self.until(has_slept)

    def test_a_sleeping_listener_and_output_use_the_current_secret(self):
        stub = self.stub()
        token = self.secret("old-key")
        output = {"http": {"url": stub.url, "token": token}}
        running = self.until_state(self.host_with_files(route(self.listener(token=token), output)))
        client = self.enterContext(contextlib.closing(self.client()))

        def post(key):
            return self.post(headers={"authorization": f"Bearer {key}"}, client=client).status

        self.assertEqual([post("old-key") for _ in range(3)], [200] * 3)
        self.until_asleep(running)
        self.secret("new-key")
        self.assertEqual((post("old-key"), post("new-key")), (401, 200))
        self.assertEqual(stub.requests[-1].headers["authorization"], "Bearer new-key")

    def test_a_sleeping_listener_keeps_its_time_limits(self):
        running = self.listen(header_read_timeout="200ms", idle_timeout="2s")
        self.until_asleep(running)
        self.assertEqual(web.statuses_in(self.exchange(b"POST / HT")), [408])
        self.assertEqual(self.exchange(b""), b"")

    def test_polling_inputs_sleep_between_requests(self):
        stub = self.stub(lambda request: request.reply(200, b'{"items":[]}'))
        poll = {"url": stub.url, "mode": "poll", "poll_interval": "1h"}
        pages = poll | {"pages": {"items": "/items", "cursor": {"link": True}}}
        running = self.host(r=route({"http": poll}, None), pages=route({"http": pages}, None))
        self.until(lambda: len(stub.requests) == 2)
        self.until_asleep(running)

    def test_a_listener_without_descriptors_accepts_later(self):
        running = self.listen()
        self.until_asleep(running)
        limits = resource.prlimit(running.process.pid, resource.RLIMIT_NOFILE)
        taken = {int(path.name) for path in pathlib.Path(f"/proc/{running.process.pid}/fd").iterdir()}
        first_free = min(set(range(len(taken) + 1)) - taken)
        resource.prlimit(running.process.pid, resource.RLIMIT_NOFILE, (first_free, limits[1]))
        links = [self.connect() for _ in range(8)]
        self.assertTrue(running.wait_for("new connections must wait"), running.text)
        resource.prlimit(running.process.pid, resource.RLIMIT_NOFILE, limits)
        links[-1].sendall(REQUEST)
        self.assertEqual(web.statuses_in(web.read_to_end(links[-1])), [200])


class Budget(web.Case):
    def test_bodies_beyond_the_budget_wait_and_pass(self):
        self.until_state(self.host(r=route(self.listener(), web.ECHO, max_in_flight_bytes="256KiB")))
        body = b"x" * 400_000
        with concurrent.futures.ThreadPoolExecutor(16) as pool:
            self.assertTrue(all(pool.map(lambda _: self.post(body).body == body, range(48))))

    def test_a_blocked_route_stops_reading_bodies(self):
        output = {"http": {"url": self.stub(web.Handler.hang).url}}
        self.until_state(self.host(r=route(self.listener(), output, max_in_flight_bytes="256KiB")))
        head = b"POST / HTTP/1.1\r\nhost: h\r\ncontent-length: %d\r\n\r\n"
        for _ in range(40):
            self.connect().sendall(head % 30_000 + bytes(30_000))
        link = self.connect()
        link.settimeout(1)
        self.assertRaises(TimeoutError, link.sendall, head % 100_000_000 + bytes(100_000_000))


if __name__ == "__main__":
    bridge.main()
