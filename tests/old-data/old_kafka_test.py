"""Samples of Kafka's state topic, the index of ids and a mirror's offset map. The test puts the release's records into new clusters."""

import base64
import itertools
import socket
import struct

import bridge
import confluent_kafka as kafka
import mirroring
import samples
from samples import BY_ID, HERE, ONCE, group, through


def topic_id(cluster, topic):
    """In librdkafka's alphabet. Debian's client has no call for it."""
    (path,) = cluster.folder.glob(f"**/{topic}-0/partition.metadata")
    return path.read_text().split()[-1].replace("-", "+").replace("_", "/")


def string(text):
    return struct.pack(">h", len(text)) + text.encode()


def request(cluster, key, version, body):
    message = struct.pack(">hhih", key, version, 1, -1) + body
    with socket.create_connection(("127.0.0.1", cluster.port), bridge.PATIENCE) as link, link.makefile("rb") as response:
        link.sendall(struct.pack(">i", len(message)) + message)
        return response.read(struct.unpack(">i", response.read(4))[0])


class Kafka(samples.Case):
    @classmethod
    def setUpClass(cls):
        cls.source, cls.target = (cls.enterClassContext(mirroring.Cluster(letter)) for letter in "AB")

    def read(self, topic):
        """The offset, key and value of each committed record."""
        records = []
        with self.target.consumer() as consumer:
            consumer.assign([kafka.TopicPartition(topic, 0, 0)])
            while not (record := consumer.poll(bridge.PATIENCE)).error():
                records.append((record.offset(), record.key(), record.value()))
        return records

    def save_state(self, topic):
        (name,) = (name for name in self.target.topics() if name.startswith(f"mqbridge-state-orders-{topic}-"))
        records = [(offset, key.hex(), None if value is None else value.hex()) for offset, key, value in self.read(name)]
        return {"name": name, "id": topic_id(self.target, name), "records": records}

    def load_state(self, state, value_of=lambda _, value: value):
        """A commit marker follows each run of offsets, so each record gets its former offset."""
        self.target.create(state["name"], settings={"cleanup.policy": "compact"})
        producer = kafka.Producer(self.target.client | {"transactional.id": "restore"})
        producer.init_transactions(bridge.PATIENCE)
        for _, run in itertools.groupby(enumerate(state["records"]), lambda item: item[1][0] - item[0]):
            producer.begin_transaction()
            for _, (_, key, value) in run:
                producer.produce(
                    state["name"], value_of(bytes.fromhex(key), None if value is None else bytes.fromhex(value)), bytes.fromhex(key)
                )
            producer.commit_transaction(bridge.PATIENCE)
        self.replace_in_state("source-*", state["id"], topic_id(self.target, state["name"]))

    def assert_writes(self, source, topic, *values):
        self.finish(source, self.target.output(topic, partitions=1), **ONCE)
        self.assertEqual([value for _, _, value in self.read(topic)], list(values))
        self.assertNotIn("has lost records", self.log)

    def restore_ids(self, topic):
        def write():
            with self.in_sixty_years():
                self.assert_writes(through(self.feed({"id": 1}, {"id": 2}), BY_ID), topic, b'{"id":1}', b'{"id":2}')
            return self.save_state(topic)

        return self.restore(write)

    def test_ids_in_the_state_topic(self):
        self.load_state(self.restore_ids("topic"))
        (index,) = self.folder.rglob("ids.sqlite")
        index.unlink()
        self.assert_writes(through(self.feed({"id": 3}), BY_ID), "topic", b'{"id":3}')

    def test_ids_in_the_index(self):
        """The topic's own ids are made unreadable, so the output must take them from the index."""
        self.load_state(self.restore_ids("index"), lambda key, value: b"unreadable" if key.startswith(b"I") else value)
        self.assert_writes(through(self.feed({"id": 3}), BY_ID), "index", b'{"id":3}')

    def test_positions_in_the_state_topic(self):
        source = group(f"{HERE}/in")

        def write():
            """The input's position is set back, as after a crash between the commit and the acknowledgement."""
            self.feed(1)
            self.assert_writes(source, "positions", b"1")
            positions = {path: path.read_bytes() for path in self.folder.glob("in.g.*")}
            self.feed(2)
            self.assert_writes(source, "positions", b"1", b"2")
            for path, content in positions.items():
                path.write_bytes(content)
            return self.save_state("positions")

        self.load_state(self.restore(write))
        self.feed(3)
        self.assert_writes(source, "positions", b"3")

    def commit(self, cluster, group_id, offset, metadata=""):
        """OffsetCommit, version 2, because Debian's client cannot send metadata. A new cluster must first load its coordinator."""
        request(cluster, 10, 0, string(group_id))
        partition = struct.pack(">iiq", 1, 0, offset) + string(metadata)
        body = string(group_id) + struct.pack(">ihqi", -1, 0, -1, 1) + string("orders") + partition
        self.until(lambda: request(cluster, 8, 2, body).endswith(b"\0\0"))

    def committed(self, group_id):
        """The offset and its metadata on the target, by OffsetFetch, version 1."""
        response = request(self.target, 9, 1, string(group_id) + struct.pack(">i", 1) + string("orders") + struct.pack(">ii", 1, 0))
        entry = response.partition(string("orders"))[2][8:-2]
        return struct.unpack(">q", entry[:8])[0], entry[10:].decode()

    def test_offset_map_of_a_mirror(self):
        """The mirror copied the source's offsets 4 to 9 to the offsets 0 to 5. A group that is at 7 must get 3."""
        source = self.source.input("orders", group="mirror", mirror={})
        target = {"kafka": {"url": self.target.url(), "mirror": {"groups": ["billing"]}}}
        map_group = f"mirror.{self.source.id}.offset-map"
        self.source.create("orders")
        self.source.produce("orders", *({"value": str(n)} for n in range(10)))
        self.source.delete_records("orders", 4)

        def topic_ids():
            """The map has their lower halves."""
            ids = [base64.b64decode(topic_id(cluster, "orders") + "==") for cluster in (self.source, self.target)]
            return [str(int.from_bytes(one[8:], signed=True)) for one in ids]

        def write():
            self.finish(source, target, require=["ordered"])
            return {"ids": topic_ids(), "map": self.committed(map_group)}

        saved = self.restore(write)
        self.target.create("orders")
        self.target.produce("orders", *({"value": str(n)} for n in range(4, 10)))
        offset, text = saved["map"]
        for old, new in zip(saved["ids"], topic_ids(), strict=True):
            text = text.replace(old, new)
        self.commit(self.target, map_group, offset, text)
        self.commit(self.source, "mirror", 10)
        self.commit(self.source, "billing", 7)
        self.source.produce("orders", {"value": "10"})
        self.finish(source, target, require=["ordered"])
        self.assertEqual((self.committed("billing")[0], len(self.read("orders")), self.gaps), (3, 7, 0))


if __name__ == "__main__":
    bridge.main()
