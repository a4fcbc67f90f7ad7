"""A fanin of a Redis stream, which acknowledges each message, and a file, which acknowledges a prefix. Server faults hit the stream."""

from endpoint import append_lines, key_of
from routes import file

from adapters import redis_streams

serve = redis_streams.serve


class StreamAndFile(redis_streams.Stream):
    input_row = "fanin: {endpoints: {a: {redis_streams: {url: r, stream: s}}, b: {file: {path: f.csv}}}}"
    output_row = None
    has_lane_per_key = True  # the stream has the even keys

    def create(self):
        super().create()
        self.path.touch()

    def input(self):
        log = file(self.path)
        return {"fanin": {"endpoints": {"stream": super().input(), "log": log}}}

    def write(self, payloads):
        super().write([payload for payload in payloads if int(key_of(payload)) % 2 == 0])
        append_lines(self.path, [payload for payload in payloads if int(key_of(payload)) % 2 == 1])
