"""MQTT with a lost session, a crash and a forbidden topic."""

import subprocess

import bridge
import broker_faults
import servers
from routes import file, numbers


class Mosquitto(broker_faults.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Mosquitto())

    def test_a_session_that_was_lost_between_runs_is_reported_once(self):
        source = self.server.input(self.name)
        self.assertEqual(self.drain_again(source), ([], {}))
        subprocess.run(["mosquitto_pub", "-L", f"{self.server.url()}/{self.name}", "-i", self.name, "-q", "1", "-m", "lost"], check=True)
        self.assertEqual(self.drain_again(source), ([], {"source_gaps": 1}))
        self.assertEqual(self.drain_again(source), ([], {}))

    def test_pending_messages_come_first_except_in_a_shared_subscription(self):
        source, target = self.server.input(self.name), self.server.output(self.name, protocol="v3")
        self.drain_again(source)
        self.send(numbers(300), target, require=["ordered"])
        self.stall(source, 1).close()
        self.send(numbers(5, 300), target, require=["ordered"])
        self.assertEqual(self.drain_again(source), (numbers(305), {}))
        self.assertNotIn("not ordered", self.check(source, file("out")).stdout)
        self.assertIn("not ordered", self.check(self.server.input(self.name, topic="$share/g/t"), file("out")).stdout)

    def test_a_forbidden_topic_fails_the_route_and_blames_no_message(self):
        for qos in (1, 2):
            running = self.send(numbers(3), self.server.output("$SYS/x", qos=qos), code=1)
            self.assertIn("Not authorized", running.text)
            self.assertEqual(self.dead_letters(running), [])


if __name__ == "__main__":
    bridge.main()
