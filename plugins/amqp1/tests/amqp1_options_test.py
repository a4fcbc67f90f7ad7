"""The options of amqp1 and their defaults."""

import amqp1_servers
import bridge
import option_routes

SERVER = {"url": "amqp://localhost"}


class Surface(option_routes.Case):
    def test_names_and_defaults(self):
        cases = [
            ("input", {"queue": "q"}, {"group": None, "plain_headers": True}),
            ("input", {"topic": "t"}, {"group": self.name}),
            ("input", {"topic": "t", "group": "g"}, {"group": "g"}),
            ("input", {"topic": "t", "subscription": "g"}, {"group": "g"}),
            ("input", {"topic": "t", "token": "t"}, "needs group"),
            ("input", {"queue": "q", "token": "t", "azure": {"token": "t"}}, "remove one of them"),
            ("input", {"topic": "t", "resume": False}, {"group": None}),
            ("input", {"queue": "q", "resume": False}, "only for a topic"),
            ("output", {"queue": "q", "key": "id"}, {"key": "${payload:id}"}),
            ("output", {"queue": "q", "group_id": "id"}, {"group_id": "id"}),
            ("output", {"queue": "q", "key": "id", "group_id": "id"}, "remove one of them"),
            ("output", {}, "name a queue or a topic"),
        ]
        self.assert_cases("amqp1", SERVER, cases)


class Subscriptions(option_routes.Case):
    def test_a_subscription_with_the_name_of_the_route_resumes(self):
        server = self.enterContext(amqp1_servers.Artemis.shared())
        topic = {"url": server.url(), "username": server.username, "password": server.password, "topic": self.name}
        path = self.write_route({"amqp1": topic})
        self.drain_file(path)
        for line in ("before", "after"):
            self.drain(self.source_of(line), {"amqp1": topic})
            self.drain_file(path)
        self.assertEqual(self.lines(), ["before", "after"])


if __name__ == "__main__":
    bridge.main()
