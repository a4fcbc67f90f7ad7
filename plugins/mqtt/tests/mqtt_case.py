"""A base for MQTT tests with Paho at the other end."""

import json
import subprocess
from typing import Any

from paho.mqtt import client as paho

import broker_faults
from routes import route


class Case(broker_faults.Case):
    def paho_client(self, topic: str = "none", **login: str) -> tuple[paho.Client, list[paho.MQTTMessage]]:
        """Returns a subscribed client, and the list to which its messages are added."""
        client = paho.Client(protocol=paho.MQTTv5)
        messages: list[paho.MQTTMessage] = []
        grants: list[bool] = []
        client.on_message = lambda _client, _data, message: messages.append(message)
        client.on_subscribe = lambda *_: grants.append(True)
        if login:
            client.username_pw_set(**login)
        client.connect("127.0.0.1", self.server.port)
        client.subscribe(topic, 1)
        client.loop_start()
        self.addCleanup(client.loop_stop)
        self.addCleanup(client.disconnect)
        self.until(lambda: grants)
        return client, messages

    def routes_file(self, **routes: dict[str, Any]) -> str:
        return str(self.write("routes.json", json.dumps({"routes": routes})))

    def check_routes(self, *options: str, **routes: dict[str, Any]) -> subprocess.CompletedProcess[str]:
        return self.bridge("check", self.routes_file(**routes), *options)

    def assert_cannot_connect(self, source: Any, target: Any, pattern: str) -> None:
        done = self.check(source, target, "--connect")
        self.assertNotEqual(done.returncode, 0, done.stdout)
        self.assertRegex(done.stdout + done.stderr, pattern)

    def assert_logs_connect_error(self, source: Any, reason: str) -> None:
        running = self.host(r=route(source, None))
        self.assertTrue(running.wait_for(rf"cannot connect to [\w.]+:\d+: {reason}"), running.text)
        running.close()
