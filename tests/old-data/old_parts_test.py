"""Samples of files and objects that are named by source position. Each test reads its source again, and only new records are written."""

import json

import bridge
import samples
from routes import file
from samples import HERE, through, whole

KAFKA_POSITION = {
    "mqb.src.kafka_topic": "orders",
    "mqb.src.kafka_partition": "3",
    "mqb.src.kafka_offset": "${payload:n}",
    "timestamp": "2020-03-01T10:00:00Z",
}


class Parts:
    def assert_adopts(self, source, old, new):
        def write():
            self.feed(*({"n": n} for n in old))
            self.finish(source, self.target, batch_size=2)

        self.restore(write)
        self.feed(*({"n": n} for n in new))
        self.finish(source, self.target)
        lines = self.lines(*(self.folder / "parts").glob("part-*"))
        self.assertEqual(sorted(json.loads(line)["n"] for line in lines), sorted(old + new))

    def test_file_records(self):
        self.assert_adopts(whole(f"{HERE}/in", source_metadata=True), old=[0, 1, 2], new=[3, 4])

    def test_kafka_offsets(self):
        self.assert_adopts(
            through(whole(f"{HERE}/in", source_metadata=False), {"metadata": {"set": KAFKA_POSITION}}), old=[0, 1, 2, 5, 7], new=[3, 8]
        )


class FileParts(Parts, samples.Case):
    target = file("parts", name_by="source_position")


def objects(**options):
    return {"object_store": {"url": f"local-store://{HERE}/parts", "format": "lines", "name_by": "source_position"} | options}


class ObjectRanges(Parts, samples.Case):
    target = objects(position_index=False)


class ObjectIndex(Parts, samples.Case):
    target = objects(position_index=True)


if __name__ == "__main__":
    bridge.main()
