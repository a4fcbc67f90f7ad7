"""The everyday bridging tasks, as one table over the broker plugins. The contract mixes these classes into each broker's test."""

import json

import proxy
import servers
from routes import numbers, route


def orders(*apps):
    return [json.dumps({"app": app, "n": n}) for n, app in enumerate(apps)]


class Destinations:
    # Values that must not become part of a destination, besides those that no protocol takes.
    forbidden_values = ()

    def templated_output(self, **more):
        return self.server.output(self.name + "_${payload:app}", **more)

    def prepare_destination(self, value):
        """The input for the destination that the template yields for this value."""
        return self.prepare(f"{self.name}_{value}")[0]

    def test_each_message_goes_to_the_destination_of_its_template(self):
        web, db = map(self.prepare_destination, ("web", "db"))
        lines = orders("web", "db", "web")
        self.send(lines, self.templated_output())
        self.assertEqual((sorted(self.received(web)), self.received(db)), ([lines[0], lines[2]], [lines[1]]))

    def test_a_message_without_a_valid_destination_is_dead_lettered_alone(self):
        web = self.prepare_destination("web")
        bad = [*orders(None, "", "a\nb", "a\0b", "x" * 70000, *self.forbidden_values), "no JSON"]
        good = orders("web", "web")
        running = self.send([good[0], *bad, good[1]], self.templated_output())
        self.assertEqual((len(self.dead_letters(running)), sorted(self.received(web))), (len(bad), good))

    def test_an_input_refuses_a_template(self):
        endpoint = self.server.input(self.name)
        field = next(name for name in ("topic", "subject", "queue", "collection", "table", "stream") if name in endpoint[self.server.type])
        self.assert_refused([("input", {field: "${payload:app}"}, "templates are supported only on outputs")])


class Maintenance:
    def server_list(self, *ports):
        return ",".join(self.server.url(port=port) for port in ports)

    def test_a_route_uses_the_server_that_is_up_at_its_start_and_after_a_lost_connection(self):
        source, _ = self.prepare()
        second = self.enterContext(proxy.Proxy())
        with proxy.Proxy() as first:
            first.target = second.target = self.server.port
            url = self.server_list(servers.free_port(), first.port, second.port)
            running = self.host(r=route(self.append(numbers(5)), self.server.output(self.name, url=url)))
            self.until(lambda: self.status(running).get("delivered") == 5)
        self.append(numbers(5, 5))
        self.until(lambda: self.status(running)["delivered"] == 10)
        self.assert_all(self.received(self.server.input(self.name, url=url)), numbers(10), most_repeats=5)

    def assert_rereads_secrets(self, server, fields):
        """The first attempts meet a balancer without a backend, which ends the TLS handshake. The password changes meanwhile."""
        front, secret = self.enterContext(proxy.Proxy()), self.write("password", "outdated\n")
        front.target = servers.free_port()
        fields = fields | {
            "url": server.url(port=front.port),
            "password": "SECRET",
            "connect_timeout": "1500ms",
            "tls": fields["tls"] | {"accept_invalid_certs": True},
        }
        text = json.dumps({"routes": {"r": route(self.append(["x"], "rotated"), server.output(self.name + "r", **fields))}})
        running = self.start("run", self.write("rotation.json", text.replace("SECRET", f"${{file:{secret}}}")), "--drain")
        running.state = "state"
        self.until(lambda: running.wait_a_moment() and self.status(running).get("next_try"))
        secret.write_text(servers.PASSWORD + "\n")
        # An attempt that is under way may have the old password, so the backend comes up after the next one has failed.
        failed_at = self.status(running)["next_try"]
        for _ in range(2):
            self.until(lambda known=failed_at: self.status(running)["next_try"] not in (None, known))
            failed_at = self.status(running)["next_try"]
        front.target = server.front
        self.assertEqual(running.end(), 0, running.text)

    def assert_sizes_around(self, limit, source, target, overhead):
        """Every size from `overhead` + 16 bytes below the server's limit to 16 above it is delivered or dead-lettered."""
        sizes = list(range(limit - overhead - 16, limit + 17))
        running = self.send(["a"] * 30 + ["x" * size for size in sizes] + ["z"], target)
        got = self.received(source)
        delivered = sorted({len(line) for line in got} - {1})
        self.assertEqual((delivered, "z" in got), (sizes[: len(delivered)], True))
        self.assertEqual(len(self.dead_letters(running)), len(sizes) - len(delivered))
        self.assertTrue(16 <= len(delivered) <= len(sizes) - 16, delivered)
