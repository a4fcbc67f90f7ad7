"""The common names of amqp1, and its defaults in edition 2."""

import amqp1_servers
import bridge
import edition_routes

SERVER = {"url": "amqp://localhost"}


class Surface(edition_routes.Case):
    def test_names_and_defaults(self):
        cases = [
            ("input", {"queue": "q"}, {"subscription": None, "plain_headers": True}),
            ("input", {"topic": "t"}, {"subscription": self.name}),
            ("input", {"topic": "t", "group": "g"}, {"subscription": "g"}),
            ("input", {"topic": "t", "resume": False}, {"subscription": None}),
            ("input", {"queue": "q", "resume": False}, "only for a topic"),
            ("output", {"queue": "q", "key": "id"}, {"group_id": "${payload:id}"}),
            ("output", {}, "name a queue or a topic"),
        ]
        self.assert_cases("amqp1", SERVER, cases)

    def test_an_upgrade_keeps_the_options(self):
        self.assert_upgrades("amqp1", SERVER, [("input", {}), ("input", {"topic": "t"}), ("output", {"group_id": "g"})])


class Subscriptions(edition_routes.Case):
    def test_a_subscription_resumes_after_an_upgrade(self):
        server = self.enterContext(amqp1_servers.Artemis.shared())
        topic = {"url": server.url(), "username": server.username, "password": server.password, "topic": self.name}
        source = {"amqp1": topic | {"subscription": f"{self.name}-s"}}
        self.assert_resumes_after_upgrade(source, lambda line: self.drain(self.source_of(line), {"amqp1": topic}))


if __name__ == "__main__":
    bridge.main()
