"""The ACL file of the page is enough for a default route, and each of its lines is needed."""

import subprocess

import bridge
import mqtt_case
import servers
from permissions import permission_blocks

ADMINISTRATOR = {"username": "admin", "password": servers.PASSWORD}


class Permissions(mqtt_case.Case):
    def serve(self, without: str = "") -> None:
        acl = permission_blocks("mqtt")[0].splitlines()
        if without:
            acl.remove(without)
        self.server = servers.Mosquitto()
        folder = self.server.folder
        (folder / "acl").write_text("\n".join([*acl, "user admin", "topic readwrite #", ""]))
        (folder / "users").touch()
        for user in ("admin", "bridge-in", "bridge-out"):
            subprocess.run(["mosquitto_passwd", "-b", folder / "users", user, servers.PASSWORD], check=True, capture_output=True)
        (folder / "extra.conf").write_text(f"allow_anonymous false\npassword_file {folder}/users\nacl_file {folder}/acl\n")
        self.enterContext(self.server)
        self.administrator, self.delivered = self.paho_client("events/#", **ADMINISTRATOR)

    def route_file(self, output_topic: str = "events/readings") -> str:
        login = {"url": self.server.url(), "password": servers.PASSWORD}
        source = {"mqtt": login | {"username": "bridge-in", "topic": "sensors/#"}}
        target = {"mqtt": login | {"username": "bridge-out", "topic": output_topic}}
        return self.routes_file(r={"input": source, "output": target})

    def copy_one_message(self, output_topic: str = "events/readings") -> bridge.Running:
        """The first drain creates the session."""
        path = self.route_file(output_topic)
        self.assertEqual(self.start("run", path, "--drain").end(), 0)
        self.administrator.publish("sensors/1", "21.5", 1).wait_for_publish()
        running = self.start("run", path, "--drain")
        running.end()
        return running

    def test_the_page_lists_the_permissions_that_this_file_removes(self) -> None:
        rules = [line for line in permission_blocks("mqtt")[0].splitlines() if line.startswith("topic")]
        self.assertEqual(rules, ["topic read sensors/#", "topic write events/#"])

    def test_the_listed_permissions_are_enough(self) -> None:
        self.serve()
        done = self.bridge("check", self.route_file(), "--connect", "--strict")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        running = self.copy_one_message()
        self.assert_delivered(running.ledgers()["r"], 1)
        self.assertNotIn("warning", running.text)
        self.until(lambda: [message.payload for message in self.delivered] == [b"21.5"])

    def test_without_write_the_route_fails_and_names_the_topic(self) -> None:
        self.serve(without="topic write events/#")
        running = self.copy_one_message()
        self.assertEqual(running.end(), 1)
        self.assertRegex(running.text, 'topic "events/readings": Not authorized.*write access')

    def test_a_forbidden_topic_of_a_template_is_named_in_the_dead_letter(self) -> None:
        self.serve()
        self.copy_one_message("other/${metadata:mqb.src.topic | raw}")
        self.assertRegex(self.bridge("dlq", "list", "--json").stdout, "other/sensors/1.*Not authorized.*write access")

    def test_without_read_mosquitto_accepts_the_subscription_and_sends_nothing(self) -> None:
        self.serve(without="topic read sensors/#")
        self.assert_delivered(self.copy_one_message().ledgers()["r"], 0)


if __name__ == "__main__":
    bridge.main()
