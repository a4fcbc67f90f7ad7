"""The names of positions on brokers: who shares them, and what a restart or a new route name does to them."""

import json
import re

import bridge
import databases
import routes
import servers
from routes import file, numbers


class Positions:
    """A subclass has a `server_type`, and a `source` that sets no option of the position."""

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(cls.server_type())

    def publish(self, lines):
        self.send(lines, self.server.output(self.name))

    def define(self, *names, **options):
        defined = {name: {"input": self.source(**options), "output": file(name)} for name in names}
        return self.write("routes.yaml", json.dumps({"routes": defined}, indent=2) + "\n")

    def run_routes(self, code=0):
        done = self.bridge("run", "routes.yaml", "--drain")
        self.assert_ended(done, code)
        return done.stderr

    def read_three_of_five(self, **options):
        self.define(self.name, **options)
        self.run_routes()
        self.publish(numbers(3))
        self.run_routes()
        self.publish(numbers(2, 3))

    def test_a_restarted_route_misses_and_repeats_nothing(self):
        self.read_three_of_five()
        self.run_routes()
        self.assertEqual(self.lines(self.name), numbers(5))


class NamedByRoute(Positions):
    def advised_option(self, text):
        return dict(re.findall(r'To continue from it, set "(\w+): ([^"]+)"', text))

    def test_a_renamed_route_is_refused_until_it_names_its_position(self):
        self.read_three_of_five()
        self.define("renamed")
        self.define("renamed", **self.advised_option(self.run_routes(code=2)))
        self.run_routes()
        self.assertEqual(self.lines(self.name, "renamed"), numbers(5))

    def test_the_default_position_needs_a_name_for_the_route(self):
        done = self.bridge("check", self.write("lone.json", json.dumps({"input": self.source(), "output": file("out")})))
        self.assertEqual(done.returncode, 2)
        self.assertIn('only a route under "routes" has a default', done.stderr)


class Streams(NamedByRoute):
    def test_routes_share_a_position_only_if_they_ask_for_it(self):
        refused = self.bridge("check", self.define("a", "b", group=None))
        self.assertEqual(refused.returncode, 2, refused.stderr)
        self.assertRegex(refused.stderr, "shares the position .* with the route a")
        self.assertEqual(self.bridge("check", self.define("a", "b", group="both")).stderr, "")
        self.publish(numbers(1000))
        self.define("a.b", "a_b")
        self.run_routes()
        self.assertEqual((self.lines("a.b"), self.lines("a_b")), (numbers(1000), numbers(1000)))

    def test_transfer_moves_no_position(self):
        self.publish(numbers(3))
        for _ in range(2):
            done = self.bridge("transfer", self.uri(), "-", "--drain")
            self.assertEqual(done.stdout.split(), numbers(3), done.stderr)
            self.assertNotIn("warning", done.stderr)

    def test_removing_a_null_group_is_refused_and_both_ways_continue(self):
        self.read_three_of_five(group=None)
        self.define(self.name)
        refusal = self.run_routes(code=2)
        self.define(self.name, **self.advised_option(refusal))
        self.run_routes()
        self.assertEqual(self.lines(self.name), numbers(5))
        self.define(self.name, **dict(re.findall(r'To start with a new position, set "(\w+): ([^"]+)"', refusal)))
        self.run_routes()
        self.assertEqual(self.lines(self.name), numbers(5) * 2)

    def test_the_log_says_where_the_input_starts_and_why(self):
        self.publish(["old"])
        self.define("r", start="latest")
        self.assertRegex(self.run_routes(), r"starts after the existing \w+ \(start: latest\), because the .* is new")
        self.define("r", start="earliest")
        self.assertRegex(self.run_routes(), "continues after .* the saved position .*; start: earliest applies only to a new")


class Nats(Streams, routes.Case):
    server_type = servers.Nats

    def source(self, **options):
        return {"nats": {"url": self.server.url(), "stream": self.name, "subject": f"{self.name}.*"} | options}

    def uri(self):
        return f"{self.server.url()}/{self.name}.all?stream={self.name}"

    def test_the_record_has_the_name_that_the_plugin_derives(self):
        self.define("r", group=None, subject=f'{self.name}.größe/"\\.{"x" * 90}.>')
        log = self.run_routes()
        (position,) = json.loads((self.folder / "state/readers.json").read_text())["routes"]["r"]
        self.assertIn(f'the consumer "{position["name"]}" is new', log)

    def test_credentials_are_no_part_of_the_record(self):
        records = []
        for password in ("first-secret", "second-secret"):
            self.define("r", url=f"nats://ada:{password}@127.0.0.1:{self.server.port}")
            self.run_routes()
            records.append((self.folder / "state/readers.json").read_text())
        self.assertEqual(records[0], records[1])


class Redis(Streams, routes.Case):
    server_type = databases.Redis

    def source(self, **options):
        return {"redis_streams": {"url": self.server.url(), "stream": self.name} | options}

    def uri(self):
        return f"{self.server.url()}?stream={self.name}"


class Mqtt(NamedByRoute, routes.Case):
    server_type = servers.Mosquitto

    def source(self, **options):
        return {"mqtt": {"url": self.server.url(), "topic": self.name} | options}

    def test_a_message_of_an_unrecorded_filter_stays_in_the_session(self):
        shared = self.source(topic=f"$share/g/{self.name}", client_id=self.name)
        self.drain(shared, file("out"))
        self.publish(["inside"])
        self.assertEqual(self.counts(self.drain(shared, file("out"))), {})
        self.publish(["outside"])
        running = self.drain(self.source(topic="other", client_id=self.name), file("out"), code=1)
        self.assertRegex(running.text, f"{self.name}.*never subscribed")
        self.assertEqual((self.lines(), self.received(shared)), (["inside"], ["outside"]))

    def test_transfer_keeps_a_session_only_for_a_group(self):
        uri = f"{self.server.url()}/{self.name}"
        for expected in ("", "queued\n"):
            for query, wanted in (("", ""), (f"?group={self.name}", expected)):
                done = self.bridge("transfer", uri + query, "-", "--drain")
                self.assertEqual((done.returncode, done.stdout), (0, wanted), done.stderr)
            self.publish(["queued"])

    def test_a_route_reads_the_topic(self):
        steps = [{"transform": '{topic: meta["mqb.src.mqtt_topic"]}'}]
        content = {"routes": {self.name: {"input": self.source(), "steps": steps, "output": file("out")}}}
        self.write("routes.yaml", json.dumps(content))
        self.run_routes()
        self.publish(["{}"])
        self.run_routes()
        self.assertEqual(list(map(json.loads, self.lines())), [{"topic": self.name}])


class IbmMq(Positions, routes.Case):
    server_type = servers.QueueManager

    def source(self):
        return self.server.input(self.name, queue=None, topic=self.name)

    def publish(self, lines):
        self.send(lines, self.server.output(self.name, queue=None, topic=self.name))


class Grpc(routes.Case):
    def test_a_restarted_route_misses_and_repeats_nothing(self):
        address = f"127.0.0.1:{servers.free_port()}"
        self.until_state(self.host(r=routes.route(self.append([]), {"grpc": {"listen": address, "subscribers": ["r"]}})))
        reader = routes.route({"grpc": {"url": f"http://{address}"}}, file("out"))
        path = self.write("routes.yaml", json.dumps({"routes": {"r": reader}}, indent=2))
        self.pass_through(path, numbers(3))
        self.pass_through(path, numbers(2, 3))
        self.assertEqual(self.lines(), numbers(5))

    def pass_through(self, path, lines):
        self.append(lines)
        running = self.start("run", path)
        self.until(lambda: lines[-1] in self.lines())
        self.stop(running)


if __name__ == "__main__":
    bridge.main()
