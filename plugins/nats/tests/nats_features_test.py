"""What NATS 2.11 and later put into a stream or ask of a reader: their own headers, removal markers and priority groups."""

import json
from typing import Any

import bridge
import nats_case
import routes
import servers
from nats_case import Options

SECOND = 10**9


@routes.only_newest(servers.Nats)
class Features(nats_case.Case):
    @classmethod
    def setUpClass(cls) -> None:
        cls.server = cls.enterClassContext(servers.Nats())

    def call(self, operation: str, body: Options) -> Any:
        """Takes settings that nats-py does not know."""
        return self.administer(lambda api: api._api_request(f"$JS.API.{operation}", json.dumps(body).encode()))

    def create(self, name: str, **settings: Any) -> None:
        self.call(f"STREAM.CREATE.{name}", {"name": name, "subjects": [f"{name}.>"], **settings})

    def put(self, subject: str, payload: str, headers: dict[str, str]) -> None:
        self.administer(lambda api: api.publish(subject, payload.encode(), headers=headers))

    def wait_for_sequence(self, stream: str, sequence: int) -> None:
        self.until(lambda: self.call(f"STREAM.INFO.{stream}", {})["state"]["last_seq"] >= sequence)

    def source(self, **more: Any) -> Options:
        return {"nats": {"url": self.server.url(), "stream": self.name, "subject": ">", "group": "billing"} | more}

    def copy(self, **settings: Any) -> list[tuple[str, Options]]:
        """Returns the payloads and headers that a new stream with these settings gets."""
        name = f"{self.name}-copy"
        self.create(name, **settings)
        running = self.drain(self.source(), self.server.output(name))
        self.assertEqual((self.dead_letters(running), self.counts(running)), ([], {}))
        copies = [self.administer(lambda api, n=n: api.get_msg(name, n + 1)) for n in range(len(self.stored(name)))]
        return [(copy.data.decode(), {name: value for name, value in copy.headers.items() if name != "mqb.hops"}) for copy in copies]

    def test_a_message_that_came_from_another_stream_is_copied(self) -> None:
        self.create(f"{self.name}-origin")
        self.create(self.name, sources=[{"name": f"{self.name}-origin"}])
        self.publish(f"{self.name}-origin.new", "a")
        self.wait_for_sequence(self.name, 1)
        ((payload, headers),) = self.copy()
        self.assertEqual((payload, list(headers)), ("a", ["mq_bridge.nats.Stream-Source"]))

    def test_the_target_does_not_wait_for_the_rest_of_an_atomic_batch(self) -> None:
        self.create(self.name, allow_atomic=True)

        async def publish_batch(api: Any) -> None:
            first = {"Nats-Batch-Id": "x", "Nats-Batch-Sequence": "1"}
            await api._nc.request(f"{self.name}.new", b"a", bridge.PATIENCE, headers=first)
            await api.publish(f"{self.name}.new", b"b", headers=first | {"Nats-Batch-Sequence": "2", "Nats-Batch-Commit": "1"})

        self.administer(publish_batch)
        copies = self.copy(allow_atomic=True)
        self.assertEqual([(payload, headers["mq_bridge.nats.Batch-Sequence"]) for payload, headers in copies], [("a", "1"), ("b", "2")])

    def test_the_values_of_a_counter_are_copied(self) -> None:
        self.create(self.name, allow_msg_counter=True)
        self.put(f"{self.name}.visits", "", {"Nats-Incr": "+2"})
        self.assertEqual(self.copy(), [('{"val":"2"}', {"mq_bridge.nats.Incr": "+2"})])

    def test_the_target_does_not_run_a_schedule(self) -> None:
        self.create(self.name, allow_msg_schedules=True)
        self.put(f"{self.name}.plan", "job", {"Nats-Schedule": "@at 2100-01-01T00:00:00Z", "Nats-Schedule-Target": f"{self.name}.due"})
        ((_, headers),) = self.copy(allow_msg_schedules=True)
        self.assertEqual(sorted(headers), ["mq_bridge.nats.Rollup", "mq_bridge.nats.Schedule", "mq_bridge.nats.Schedule-Target"])

    def test_an_unknown_name_of_the_server_is_renamed_and_a_harmless_one_is_not(self) -> None:
        self.create(self.name)
        self.put(f"{self.name}.new", "a", {"Nats-Future": "1", "Nats-Service-Error": "no", "Natsu": "2"})
        self.assertEqual(self.copy(), [("a", {"mq_bridge.nats.Future": "1", "Nats-Service-Error": "no", "Natsu": "2"})])

    def test_a_route_can_give_the_server_an_instruction(self) -> None:
        self.create(self.name, allow_msg_counter=True)
        self.append([json.dumps({"message_id": 1, "payload": "", "metadata": {"nats.header.Nats-Incr": "+3"}})])
        self.drain(routes.file("in", format="envelope_text"), self.server.output(self.name))
        self.assertEqual(self.stored(self.name), ['{"val":"3"}'])

    def expire_one(self, stream: str, prefix: str) -> None:
        """Leaves the marker of PREFIX.gone, and a message behind it."""
        self.create(stream, subjects=[f"{prefix}.>"], allow_msg_ttl=True, subject_delete_marker_ttl=3600 * SECOND, max_msgs_per_subject=1)
        self.put(f"{prefix}.gone", "old", {"Nats-TTL": "1s"})
        self.wait_for_sequence(stream, 2)
        self.publish(f"{prefix}.kept", "new")

    def test_the_marker_of_an_emptied_subject_is_no_message(self) -> None:
        self.expire_one(self.name, self.name)
        running = self.drain(self.source(), routes.file("out"))
        self.assertEqual((self.lines(), self.counts(running)), (["new"], {"markers_skipped": 1}))
        self.until(lambda: self.call(f"CONSUMER.INFO.{self.name}.billing", {})["num_ack_pending"] == 0)

    def test_an_expired_key_of_a_bucket_is_a_deletion(self) -> None:
        self.expire_one(f"KV_{self.name}", f"$KV.{self.name}")
        rows = self.received(self.source(stream=f"KV_{self.name}"), "envelope_text")
        self.assertEqual([(row["payload"], row["metadata"].get("KV-Operation")) for row in rows], [("", "DEL"), ("new", None)])

    def test_a_purge_erases_the_values_of_its_key_in_the_copy_of_a_bucket(self) -> None:
        origin, copy = self.name, f"{self.name}-copy"
        for bucket in (origin, copy):
            self.administer(lambda api, bucket=bucket: api.create_key_value(bucket=bucket, history=5))
        self.put(f"$KV.{copy}.other", "kept", {})
        source = self.source(stream=f"KV_{origin}", subject=f"$KV.{origin}.>")
        target = {"nats": {"url": self.server.url(), "stream": f"KV_{copy}", "subject": f"$KV.{copy}.key"}}

        async def purge(api: Any) -> None:
            await (await api.key_value(origin)).purge("key")

        async def values(api: Any, key: str) -> list[bytes]:
            return [entry.value or b"" for entry in await (await api.key_value(copy)).history(key)]

        self.put(f"$KV.{origin}.key", "secret", {})
        self.drain(source, target)
        self.assertEqual(self.administer(lambda api: values(api, "key")), [b"secret"])
        self.administer(purge)
        self.drain(source, target)
        self.assertEqual([self.administer(lambda api, key=key: values(api, key)) for key in ("key", "other")], [[b""], [b"kept"]])

    def create_prioritized_consumer(self, policy: str) -> None:
        settings = {"durable_name": policy, "ack_policy": "explicit", "priority_policy": policy, "priority_groups": ["jobs"]}
        self.call(f"CONSUMER.CREATE.{self.name}.{policy}", {"stream_name": self.name, "config": settings})

    def test_a_consumer_with_a_priority_group_is_read(self) -> None:
        self.create(self.name)
        self.publish(f"{self.name}.new", "a", "b")
        for policy in ("overflow", "prioritized"):
            self.create_prioritized_consumer(policy)
            self.assertEqual(self.received(self.source(group=policy)), ["a", "b"])

    def test_a_consumer_that_pins_a_client_is_refused_by_the_check_and_the_run(self) -> None:
        self.create(self.name)
        self.create_prioritized_consumer("pinned_client")
        options = self.source(group="pinned_client")["nats"]
        for text in (self.check_input(options, code=1), self.read(options, code=1)):
            self.assertIn("has the priority_policy pinned_client", text)


if __name__ == "__main__":
    bridge.main()
