"""Each broker as source and as sink, against a file, under each fault at random moments: nothing is missing. README.md says how to add yours."""
import ctypes
import json
import os
import random
import shutil
import subprocess
import time
import unittest

import bridge
import proxy
import routes
import servers
from routes import LONG, file, route

SEED = int(os.environ.get("MQB_SEED", random.randrange(1 << 32)))
MESSAGES, KEYS = int(os.environ.get("MQB_MESSAGES", 1_000_000)), 16
RECOVERY = 30  # seconds
# The method of Chaos, and how often. Finding a half-open connection takes two heartbeats, 40 s in MQTT.
FAULTS = {"kill_bridge": 50, "restart_broker": 5, "kill_broker": 5, "cut": 3, "freeze_broker": 2, "slow_down": 2, "half_open": 1, "fill_disk": 1}
if "MQB_FAULTS" in os.environ:
    FAULTS = json.loads(os.environ["MQB_FAULTS"])
# Messages that a source may redeliver besides those in flight. Mosquitto 2.0.11 ignores the window, so it has no bound.
UNCOMMITTED = {"kafka": 10000, "nats": 10000, "amqp": 100, "mqtt": 100 if servers.Mosquitto.is_newest else MESSAGES}
# A static member takes its partitions over at once; else each kill costs a session timeout.
INPUT_FIELDS = {"kafka": {"consumer_options": [["group.instance.id", "one"]]}}


class Disk:
    """A context manager: a file system in memory, which only this process and its children see."""

    def __init__(self, folder):
        self.folder = folder

    @staticmethod
    def is_possible():
        own_mounts = 0x20000  # CLONE_NEWNS
        return ctypes.CDLL(None).unshare(own_mounts) == 0 and subprocess.run(["mount", "--make-rprivate", "/"]).returncode == 0

    def __enter__(self):
        subprocess.run(["mount", "--mkdir", "-t", "tmpfs", "tmpfs", self.folder], check=True)
        return self

    def __exit__(self, *_):
        subprocess.run(["umount", "--lazy", self.folder], check=True)

    def resize(self, size):
        """It may have grown since it was measured."""
        while subprocess.run(["mount", "-o", f"remount,size={size or 4096}", self.folder], capture_output=True).returncode:
            size = shutil.disk_usage(self.folder).used + (256 << 10)


@unittest.skipUnless(LONG, "runs with MQB_LONG=1; tests/guarantees has the short form")
class Chaos(routes.Case):
    def kill_bridge(self):
        self.running.close()
        self.running = self.host(r=self.route)

    def restart_broker(self):
        self.server.stop()
        self.server.start()

    def kill_broker(self):
        self.server.stop(*["kill"] * self.server.keeps_all_when_killed)
        self.server.start()

    def cut(self):
        self.proxy.cut()

    def half_open(self):
        self.proxy.silence()

    def freeze_broker(self):
        with self.server.frozen():
            time.sleep(7)

    def slow_down(self):
        self.proxy.delay = 0.1
        time.sleep(0.5)
        self.proxy.delay = 0

    def fill_disk(self):
        """Kafka and JetStream give up then, and need a restart."""
        if not self.disk:
            return print("\nfill_disk is left out: it needs root")
        self.disk.resize(shutil.disk_usage(self.disk.folder).used + self.server.least_disk)
        time.sleep(12 if self.server.least_disk else 3)  # RabbitMQ looks every ten seconds
        self.disk.resize("50%")
        self.restart_broker()

    def progress(self):
        """Distinct messages that are acknowledged, or written. A repeat is no progress."""
        if "file" not in self.route["output"]:
            return sum(int(one.read_text()) for one in self.folder.glob("in*.offset")) * self.total // (self.folder / "in").stat().st_size
        with open(self.folder / "out", "rb") as out:
            out.seek(self.counted)
            more = out.read()
        self.written.update(int(more[at:at + 99]) for at in range(0, len(more) - 99, 100))
        self.counted += len(more) // 100 * 100
        return len(self.written)

    def until_recovered(self, condition):
        try:
            self.until(lambda: self.running.wait_a_moment() and condition())
        except AssertionError:
            print(f"\nMQB_SEED={SEED}: stalled at {self.progress()} of {self.total} after {self.past_faults}\n{self.running.text}", flush=True)
            raise

    def until_moved(self, count):
        wanted = min(self.progress() + count, self.total)
        self.until_recovered(lambda: self.progress() >= wanted)

    def add_messages(self, count):
        lines = [json.dumps({"message_id": n + 1, "payload": f"{n:099}", "metadata": {"key": str(n % KEYS)}}) for n in range(self.total, self.total + count)]
        self.total += count
        self.append(lines)
        return lines

    def refill(self):
        """The route keeps running during a fault, so slow faults can use up the messages. Killing it to add more counts as a fault."""
        self.running.close()
        self.faults += 1
        lines = self.add_messages(MESSAGES // 2)
        if "file" in self.route["output"]:
            self.write("more", "\n".join(lines))
            self.drain(file("more", format="envelope_text"), self.broker_output)
        self.running = self.host(r=self.route)
        self.until_moved(MESSAGES // 400)

    def suffer(self, source, target):
        """Runs the route through all faults, at a pace that leaves work for each, then to its end. The longest wait for it to go on."""
        faults = [name for name, count in FAULTS.items() for _ in range(count) if self.server.has_socket or name.startswith(("kill", "restart"))]
        self.random.shuffle(faults)
        self.route = route(source | {"steps": [{"limiter": {"messages_per_second": MESSAGES // 50}}]}, target, batch_size=100)
        self.running, longest = self.host(r=self.route), 0
        self.written, self.counted, self.faults, self.forgotten = set(), 0, len(faults), 0
        self.past_faults = []
        for fault in faults:
            self.until_moved(self.random.randrange(1, MESSAGES // len(faults) // 2))
            if self.total - self.progress() < MESSAGES // 100:
                self.refill()
            self.assertLess(self.progress(), self.total, f"{fault} would hit an idle bridge")
            repeats = self.counted // 100 - len(self.written)
            connections = self.proxy.accepted
            self.past_faults.append(fault)
            getattr(self, fault)()
            began = time.monotonic()
            if fault == "half_open":  # buffered messages still arrive, so progress alone does not show a recovery
                self.until_recovered(lambda: self.proxy.accepted > connections)
            self.until_moved(MESSAGES // 400)
            if fault in ("kill_broker", "fill_disk"):  # a broker may lose the acknowledgements that it has not written yet
                self.forgotten += self.counted // 100 - len(self.written) - repeats
            longest = max(longest, waited := time.monotonic() - began)
            self.assertLess(waited, RECOVERY * (2 if fault == "half_open" else 1), f"{fault}\n{self.running.text}")
        self.running.close()
        self.drain(source, target)
        return longest

    def count(self, what, recovery):
        got = [int(line) for line in self.lines()]
        firsts, last, disordered = dict.fromkeys(got), {}, 0
        for n in firsts:
            disordered += n < last.get(n % KEYS, -1)
            last[n % KEYS] = max(n, last.get(n % KEYS, -1))
        missing = len(set(range(self.total)) - firsts.keys())
        print(f"\n{what}, MQB_SEED={SEED}: {missing} of {self.total} missing, {len(got) - len(firsts)} repeated, {disordered} out of order by key, "
              f"went on within {recovery:.1f} s", flush=True)
        self.assertEqual((missing, len(firsts)), (0, self.total))
        # The bound of docs/details/delivery-guarantees.md, for each fault and for the kill at the end.
        window = 32 if "kafka" in self.route["output"] else 8
        in_flight = self.route["batch_size"] * (window + 2) + (UNCOMMITTED.get(self.server.type, 0) if "file" in self.route["output"] else 0)
        self.assertLessEqual(len(got) - len(firsts) - self.forgotten, (self.faults + 1) * in_flight, "repeats")

    def run_all(self, kind):
        self.random, self.proxy = random.Random(SEED), self.enterContext(proxy.Proxy())
        self.server = kind(front=self.proxy.port)
        self.proxy.target = self.server.port
        self.addCleanup(self.server.__exit__)
        self.disk = "fill_disk" in FAULTS and Disk.is_possible() and self.enterContext(Disk(self.server.folder / "data"))
        self.server.start()
        self.total = 0
        self.add_messages(MESSAGES)
        source, target = self.prepare()
        recovery = self.suffer(file("in", format="envelope_text", group="g", position_in_state_dir=False), target)
        self.drain(source, file("out"))
        self.count(f"file -> {kind.type}", recovery)
        self.write("out", "")
        self.name += "2"
        _, self.broker_output = self.prepare()
        self.drain(file("in", format="envelope_text"), self.broker_output)
        self.count(f"{kind.type} -> file", self.suffer(self.server.input(self.name, **INPUT_FIELDS.get(kind.type, {})), file("out")))


for one in servers.ALL:
    setattr(Chaos, f"test_{one.type}", lambda self, kind=one: self.run_all(kind))
Chaos.test_mongodb_changes = lambda self: self.run_all(servers.MongoDbChanges)

if __name__ == "__main__":
    bridge.PATIENCE *= 10
    bridge.main()
