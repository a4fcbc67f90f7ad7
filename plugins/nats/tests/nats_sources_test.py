"""Streams that are misspelt, changed or limited, or that lie in another domain or account."""

import json
import re
import socket
import unittest
from typing import Any

import bridge
import nats_case
import routes
import servers
from nats_case import Options


def server_in_domain(test: unittest.TestCase, domain: str, extra: str) -> Any:
    """The second block replaces that of the start script."""
    server = servers.Nats()
    storage = f'jetstream {{store_dir: "{server.folder}/data", domain: {domain}, max_file_store: 1000GB}}'
    (server.folder / "extra.conf").write_text(f"server_name: {domain}\n{storage}\n{extra}\n")
    return test.enterContext(server)


class Case(nats_case.Case):
    def source(self, **more: Any) -> Options:
        return {"url": self.server.url(), "stream": self.name, "subject": f"{self.name}.new"} | more


class Changes(Case):
    @classmethod
    def setUpClass(cls) -> None:
        cls.server = cls.enterClassContext(servers.Nats())

    def test_what_is_created_is_logged_once(self) -> None:
        text = self.read(self.source())
        self.assertIn(f'the stream "{self.name}" does not exist, so it is created for "{self.name}.>"', text)
        self.assertEqual(re.findall(r"created the (\w+) .(\w+)", text), [("stream", self.name), ("consumer", "billing")])
        self.assertNotIn("created the", self.read(self.source()))
        self.assertRegex(self.send_lines(self.source(stream="fresh", subject="fresh.a"), "x"), "created the stream .fresh")

    def test_a_filtered_transfer_empties_a_stream_only_on_request(self) -> None:
        for retention, group in (("workqueue", ""), ("workqueue", "&group=g"), ("interest", "&group=g"), ("limits", "&group=g")):
            with self.subTest(retention, group=group):
                name = f"{self.name}{next(self.hosts)}"
                self.add_stream(name, retention=retention)
                if group:
                    self.add_consumer(name, "g", f"{name}.new")
                self.publish(f"{name}.new", "1", "2", "3")
                source = f"{self.server.url()}?stream={name}&subject={name}.new{group}"
                search = ["transfer", source, "-", "--drain", "--filter", "$text == '2'"]
                done = self.bridge(*search)
                self.assertEqual(self.administer(lambda api, name=name: api.stream_info(name)).state.messages, 3)
                if retention != "limits":
                    self.assertIn("add --discard-unmatched", self.finish(done, 1))
                    done = self.bridge(*search, "--discard-unmatched")
                self.assertEqual((done.returncode, done.stdout), (0, "2\n"), done.stderr)

    def test_the_error_for_a_misspelt_stream_names_the_stream_of_the_subject(self) -> None:
        self.add_stream(self.name)
        misspelt = self.source(stream="rwos")
        for text in (self.read(misspelt, code=1), self.check_input(misspelt, code=1), self.send_lines(misspelt, "x", code=1)):
            self.assertRegex(text, f'the stream "rwos" does not exist.*the stream "{self.name}" stores the subject "{self.name}.new"')

    def test_a_changed_subject_stops_the_route_until_the_consumer_is_changed_too(self) -> None:
        self.read(self.source())
        self.publish(f"{self.name}.paid", "paid")
        changed = self.source(subject=f"{self.name}.paid")
        for text in (self.read(changed, code=1), self.check_input(changed, code=1)):
            self.assertRegex(text, f'"billing" reads the subject "{self.name}.new".*set another group')
        self.add_consumer(self.name, "billing", f"{self.name}.paid")
        self.publish(f"{self.name}.paid", "later")
        self.read(changed)
        self.assertIn("later", self.lines())

    def test_a_consumer_without_a_filter_needs_a_subject_that_covers_the_stream(self) -> None:
        self.add_stream(self.name)
        self.add_consumer(self.name, "billing", "")
        self.publish(f"{self.name}.paid", "paid")
        self.assertRegex(self.read(self.source(), code=1), '"billing" has no filter.*set subject: ">"')
        self.read(self.source(subject=">"))
        self.assertEqual(self.lines(), ["paid"])

    def test_a_consumer_that_has_left_the_route_is_reported_once_and_kept(self) -> None:
        self.read(self.source())
        self.publish(f"{self.name}.new", "a", "b")
        changed = self.source(subject=f"{self.name}.paid", group="payments")
        self.assertRegex(self.read(changed), 'no longer reads the consumer "billing" .* has 2 unacknowledged messages')
        self.assertNotIn("no longer reads", self.read(changed))
        self.assertEqual(self.administer(lambda api: api.consumer_info(self.name, "billing")).num_pending, 2)

    def test_a_stream_that_confirms_nothing_is_refused(self) -> None:
        self.add_stream(self.name, no_ack=True)
        self.assertIn("has no_ack", self.send_lines(self.source(), "x", code=1))
        self.assertEqual(self.stored(self.name), [])

    @routes.only_newest(servers.Nats)
    def test_a_paused_consumer_is_reported(self) -> None:
        self.read(self.source())
        until = b'{"pause_until":"2100-01-01T00:00:00Z"}'
        self.administer(lambda api: api._api_request(f"$JS.API.CONSUMER.PAUSE.{self.name}.billing", until))
        self.assertIn('the consumer "billing" is paused', self.read(self.source()))

    def test_a_new_consumer_stays_within_the_limit_of_the_server(self) -> None:
        self.server = servers.Nats()
        limited = f'jetstream {{store_dir: "{self.server.folder}/data", limits: {{max_ack_pending: 50}}}}\n'
        (self.server.folder / "extra.conf").write_text(limited)
        self.enterContext(self.server)
        self.add_stream(self.name)
        self.publish(f"{self.name}.new", "a")
        self.assertIn("limits the consumer to 50 unacknowledged messages", self.read(self.source()))
        self.assertEqual(self.lines(), ["a"])

    def test_a_temporary_consumer_stays_within_the_inactivity_limit_of_the_stream(self) -> None:
        self.server = self.enterContext(servers.Nats())
        self.add_stream(self.name)
        self.update_stream(self.name, consumer_limits={"inactive_threshold": 60 * 10**9})
        self.publish(f"{self.name}.new", "a")
        self.read(self.source(resume=False))
        self.assertEqual(self.lines(), ["a"])

    def test_a_former_consumer_that_does_not_respond_holds_nothing_up(self) -> None:
        """The mapping stands for a consumer whose server is offline."""
        self.server = self.enterContext(servers.Nats())
        self.add_stream(self.name)
        self.read(self.source(group="old"))
        with self.server.down():
            mapping = f'mappings {{"$JS.API.CONSUMER.INFO.{self.name}.old": "nowhere"}}'
            (self.server.folder / "extra.conf").write_text(mapping + "\n")
        self.publish(f"{self.name}.new", "a")
        self.assertNotIn("no longer reads", self.read(self.source(group="new")))
        self.assertEqual(self.lines(), ["a"])

    def test_connection_errors_name_the_address_and_a_plain_reason(self) -> None:
        stub = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        stub.settimeout(bridge.PATIENCE)
        address = f"127.0.0.1:{stub.getsockname()[1]}"
        for greeting, reason in ((b"220 mail ready\r\n", "does not speak the NATS protocol"), (b"", "closed the connection")):
            running = self.start("run", self.route_file({"nats": self.source(url=f"nats://{address}")}, routes.file("out")))
            with stub.accept()[0] as link:
                link.sendall(greeting)
            self.assertTrue(running.wait_for(f"cannot connect to {address}: the server {reason}"), running.text)
            running.close()

    def test_the_same_consumer_name_in_two_domains_is_no_shared_position(self) -> None:
        def check(*domains: str, code: int = 0) -> str:
            both = {
                f"r{n}": {"input": {"nats": self.source(domain=one, group=None)}, "output": routes.file(n)} for n, one in enumerate(domains)
            }
            return self.finish(self.bridge("check", self.write("two.json", json.dumps({"routes": both}))), code)

        self.assertIn("shares the position", check("hub", "hub", code=2))
        self.assertNotIn("shares the position", check("hub", "edge"))

    def test_bad_prefixes_are_refused(self) -> None:
        rows: list[tuple[Options, str]] = [
            ({"domain": "a.b"}, "not a valid name"),
            ({"api_prefix": "JS.hub."}, "not a valid prefix"),
            ({"inbox_prefix": "a.>"}, "not a valid prefix"),
            ({"domain": "hub", "api_prefix": "JS.hub"}, "cannot be combined"),
        ]
        for options, error in rows:
            self.assertIn(error, self.check_input(self.source(**options), code=2))


class LeafNode(Case):
    def setUp(self) -> None:
        super().setUp()
        port = servers.free_port()
        self.server = server_in_domain(self, "hub", f'leafnodes {{listen: "127.0.0.1:{port}"}}')
        self.leaf = server_in_domain(self, "edge", f'leafnodes {{remotes: [{{url: "nats://127.0.0.1:{port}"}}]}}')
        self.until(self.is_linked)
        self.add_stream(self.name)
        self.publish(f"{self.name}.new", "a", "b")

    def is_linked(self) -> bool:
        try:
            self.administer(lambda api: api._api_request("$JS.hub.API.INFO"), self.leaf)
        except nats_case.nats.js.errors.ServiceUnavailableError:
            return False
        return True

    def test_a_route_reads_and_writes_the_stream_of_the_hub(self) -> None:
        through_leaf = self.source(url=self.leaf.url(), domain="hub")
        self.check_input(through_leaf)
        self.send_lines(through_leaf, "c")
        self.read(through_leaf, require=["ordered"])
        self.assertEqual(self.lines(), ["a", "b", "c"])
        self.until(lambda: self.administer(lambda api: api.consumer_info(self.name, "billing")).ack_floor.stream_seq == 3)
        self.assertEqual(self.administer(lambda api: api.streams_info(), self.leaf), [])

    def test_an_output_writes_a_bucket_of_the_hub(self) -> None:
        async def price(api: Any) -> bytes:
            return bytes((await (await api.key_value("prices")).get("tea")).value)

        self.administer(lambda api: api.create_key_value(bucket="prices"))
        self.send_lines({"url": self.leaf.url(), "domain": "hub", "stream": "KV_prices", "subject": "$KV.prices.tea"}, "4")
        self.assertEqual(self.administer(price), b"4")

    def test_a_missing_or_misspelt_domain_is_noticed(self) -> None:
        self.assertRegex(self.read(self.source(url=self.leaf.url())), 'does not exist in the JetStream domain "edge", so it is created')
        self.assertIn('no server of the JetStream domain "hbu"', self.check_input(self.source(url=self.leaf.url(), domain="hbu"), code=1))


class OwnDomain(Case):
    def test_a_denial_is_recognized_although_the_server_renames_its_subject(self) -> None:
        limited = '{user: limited, password: limited, permissions: {publish: {deny: "$JS.API.STREAM.>"}}}'
        users = f"authorization {{users: [{{user: admin, password: admin}}, {limited}]}}\nno_auth_user: admin"
        self.server = server_in_domain(self, "hub", users)
        self.add_stream(self.name)
        self.publish(f"{self.name}.new", "a")
        text = self.read(self.source(username="limited", password="limited", domain="hub"))
        self.assertEqual((self.lines(), text.count("Permissions Violation")), (["a"], 1))


class OtherAccount(Case):
    admin_login = {"user": "owner", "password": "owner"}

    def test_an_input_reads_a_consumer_that_another_account_exports(self) -> None:
        info, pull, ack = "CONSUMER.INFO.orders.billing", "CONSUMER.MSG.NEXT.orders.billing", "$JS.ACK.orders.billing.>"
        accounts = f"""accounts {{
            shop: {{jetstream: enabled, users: [{{user: owner, password: owner}}], exports: [
                {{service: "$JS.API.{info}"}}, {{service: "$JS.API.{pull}", response_type: stream}}, {{service: "{ack}"}}]}}
            guest: {{users: [{{user: guest, password: guest}}], imports: [
                {{service: {{account: shop, subject: "$JS.API.{info}"}}, to: "JS.shop.{info}"}}
                {{service: {{account: shop, subject: "$JS.API.{pull}"}}, to: "JS.shop.{pull}"}}
                {{service: {{account: shop, subject: "{ack}"}}}}]}}
        }}"""
        self.server = self.enterContext(servers.Nats(accounts))
        self.name = "orders"
        self.add_stream("orders")
        self.add_consumer("orders", "billing", "orders.new")
        self.publish("orders.new", "a", "b")
        text = self.read(self.source(username="guest", password="guest", api_prefix="JS.shop"))
        self.assertEqual((self.lines(), text.count("JS.shop.STREAM.INFO.orders")), (["a", "b"], 1))
        self.until(lambda: self.administer(lambda api: api.consumer_info("orders", "billing")).ack_floor.stream_seq == 2)


if __name__ == "__main__":
    bridge.main()
