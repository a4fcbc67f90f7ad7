"""The number of unacknowledged MQTT messages, and links and routes that stall."""

import collections
import threading

import bridge
import broker_faults
import proxy
import servers
from routes import file, numbers

PUBLISH, PUBACK = 3, 4


def take_packet(buffer):
    """Removes the first packet and returns its type, or None if it is incomplete."""
    length = 0
    for position, byte in enumerate(buffer[1:5]):
        length |= (byte & 127) << 7 * position
        if byte < 128:
            end, kind = position + 2 + length, buffer[0] >> 4
            if len(buffer) < end:
                return None
            del buffer[:end]
            return kind
    return None


class Counter:
    """Counts the unacknowledged messages that pass a proxy, which has one thread for each direction."""

    def __init__(self):
        self.buffers, self.lock = collections.defaultdict(bytearray), threading.Lock()
        self.outstanding = self.peak = 0

    def __call__(self, data):
        with self.lock:
            buffer = self.buffers[threading.current_thread()]
            buffer += data
            while kind := take_packet(buffer):
                self.outstanding += (kind == PUBLISH) - (kind == PUBACK)
                self.peak = max(self.peak, self.outstanding)
        return data


class Window(broker_faults.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Mosquitto("max_inflight_messages 10000\nset_tcp_nodelay true"))

    def link(self, round_trip=0):
        front = self.enterContext(proxy.Proxy())
        front.target, front.round_trip, front.rewrite = self.server.port, round_trip, Counter()
        return front, self.server.url(port=front.port)

    def peak_of_output(self, messages, **options):
        front, url = self.link(0.1)
        self.send(numbers(messages), self.server.output(self.name, url=url, **options))
        return front.rewrite.peak

    def assert_stalled_input_holds(self, expected, **options):
        front, url = self.link()
        source = self.server.input(self.name, url=url, **options)
        running = self.until_state(self.stall(source, 0))
        self.send(numbers(1200), self.server.output(self.name))
        self.until(lambda: front.rewrite.peak >= expected)
        running.close()
        self.assertEqual(front.rewrite.peak, expected)
        self.assertEqual(self.drain_again(source), (numbers(1200), {}))

    def test_the_window_of_an_output_grows(self):
        self.assertGreater(self.peak_of_output(4000), 200)

    def test_an_output_obeys_its_options(self):
        self.assertEqual(self.peak_of_output(200, max_in_flight=30), 30)
        self.assertEqual(self.peak_of_output(600, queue_capacity=100), 100)
        self.assertEqual(self.peak_of_output(600, protocol="v3"), 100)

    def test_an_input_asks_for_a_large_window(self):
        self.assert_stalled_input_holds(900)

    def test_an_input_obeys_max_in_flight(self):
        self.assert_stalled_input_holds(30, max_in_flight=30)

    def test_a_shared_subscription_keeps_a_small_window(self):
        self.assert_stalled_input_holds(100, topic=f"$share/g/{self.name}")

    def test_a_slow_route_with_a_backlog_keeps_its_connection(self):
        self.drain_again(self.server.input(self.name))
        self.send(numbers(30), self.server.output(self.name))
        front, url = self.link()
        source = self.server.input(self.name, url=url, keep_alive="5s")
        self.drain(source, file("out") | {"steps": [{"delay": {"delay": "6s"}}]}, batch_size=10)
        self.assertEqual((self.lines(), front.accepted), (numbers(30), 1))

    def test_a_stalled_socket_does_not_block_the_route(self):
        front, url = self.link()
        resumed = threading.Event()
        self.addCleanup(resumed.set)

        def stall_at_first_message(data):
            if b"xxxx" in data:
                resumed.wait()
            return data

        front.rewrite = stall_at_first_message
        self.write("in", ("x" * 60_000 + "\n") * 400)
        source = file("in") | {"steps": [{"delay": {"delay": "1ms"}}]}  # each send finds the output's thread idle
        running = self.resume(source, self.server.output(self.name, url=url, max_in_flight=400), "--drain", batch_size=1, send_window=400)
        self.until(lambda: running.wait_a_moment() and self.status(running).get("in_flight", 0) == 400)
        resumed.set()
        self.assertEqual(running.end(), 0, running.text)
        self.assert_delivered(running.ledgers()["r"], 400)


if __name__ == "__main__":
    bridge.main()
