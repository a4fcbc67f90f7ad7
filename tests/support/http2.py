"""A small HTTP/2 client on the h2 library, for one connection."""

import dataclasses

import h2.connection
import h2.events


@dataclasses.dataclass
class Response:
    headers: dict = dataclasses.field(default_factory=dict)
    trailers: dict = dataclasses.field(default_factory=dict)
    body: bytes = b""
    is_complete: bool = False

    @property
    def status(self):
        return int(self.headers[":status"])


class Client:
    def __init__(self, link):
        self.link, self.responses, self.has_goaway = link, {}, False
        self.connection = h2.connection.H2Connection(h2.config.H2Configuration(header_encoding="utf-8"))
        self.connection.initiate_connection()
        self.flush()

    def flush(self):
        self.link.sendall(self.connection.data_to_send())

    def begin(self, *headers):
        stream = self.connection.get_next_available_stream_id()
        self.connection.send_headers(stream, [(":method", "POST"), (":scheme", "http"), (":authority", "bridge"), (":path", "/"), *headers])
        self.responses[stream] = Response()
        self.flush()
        return stream

    def send(self, stream, body):
        """Stops early if the response arrives first."""
        body = memoryview(body)
        while not self.responses[stream].is_complete:
            size = min(len(body), self.connection.local_flow_control_window(stream), self.connection.max_outbound_frame_size)
            if body and size == 0:
                self.receive()
                continue
            self.connection.send_data(stream, body[:size].tobytes(), end_stream=size == len(body))
            self.flush()
            if not (body := body[size:]):
                break
        return stream

    def receive(self):
        data = self.link.recv(1 << 16)
        assert data, "the connection has ended"
        for event in self.connection.receive_data(data):
            response = self.responses.get(getattr(event, "stream_id", 0))
            if isinstance(event, h2.events.ResponseReceived):
                response.headers = dict(event.headers)
            elif isinstance(event, h2.events.TrailersReceived):
                response.trailers = dict(event.headers)
            elif isinstance(event, h2.events.DataReceived):
                response.body += event.data
                self.connection.acknowledge_received_data(event.flow_controlled_length, event.stream_id)
            elif isinstance(event, h2.events.StreamEnded | h2.events.StreamReset):
                response.is_complete = True
            elif isinstance(event, h2.events.ConnectionTerminated):
                self.has_goaway = True
        self.flush()

    def response(self, stream):
        while not self.responses[stream].is_complete:
            self.receive()
        return self.responses[stream]

    def post(self, body, *headers):
        return self.response(self.send(self.begin(*headers), body))
