"""gRPC over HTTP/2: TLS, compression, deadlines and GOAWAY with grpcio, and malformed traffic with h2."""

import contextlib
import gzip
import json
import socket
import threading

import bridge
import grpc
import h2.config
import h2.connection
import h2.events
import http2
import shop
from routes import file, route
from shop import Order, orders

HEAD = [(":status", "200"), ("content-type", "application/grpc")]
OK = [("grpc-status", "0")]


def frame(message, flag=0):
    return bytes([flag]) + len(message).to_bytes(4, "big") + message


class Client(shop.Case):
    def serve_frames(self, on_event):
        """Serves one connection after another. If `on_event` returns true, nothing is written."""
        listener = self.enterContext(socket.create_server(("127.0.0.1", self.port)))
        self.addCleanup(listener.shutdown, socket.SHUT_RDWR)

        def converse(link):
            session = h2.connection.H2Connection(h2.config.H2Configuration(client_side=False))
            session.initiate_connection()
            while data := link.recv(1 << 16):
                silences = [on_event(session, event) for event in session.receive_data(data)]
                if not any(silences):
                    link.sendall(session.data_to_send())

        def accept():
            with contextlib.suppress(OSError):
                while True:
                    with listener.accept()[0] as link, contextlib.suppress(ConnectionError):
                        converse(link)

        threading.Thread(target=accept, daemon=True).start()

    def test_incomplete_responses_confirm_nothing(self):
        faults = [
            (HEAD, frame(b""), None),
            (HEAD, frame(b"abc")[:-1], OK),
            (HEAD, b"", OK),
            (HEAD, frame(b"") * 2, OK),
            (HEAD, frame(b""), [("grpc-status", "0x")]),
            ([(":status", "200"), ("content-type", "text/html")], b"<html>", None),
            ([(":status", "404")], b"", None),
        ]
        count = len(faults)

        def respond(session, event):
            if isinstance(event, h2.events.DataReceived) and event.data:
                self.seen.append(Order.FromString(event.data[5:]))
            if isinstance(event, h2.events.StreamEnded):
                head, body, trailers = faults.pop() if faults else (HEAD, frame(b""), OK)
                session.send_headers(event.stream_id, head)
                session.send_data(event.stream_id, body, end_stream=not trailers)
                if trailers:
                    session.send_headers(event.stream_id, trailers, end_stream=True)

        self.serve_frames(respond)
        self.assertEqual(self.errors(self.send(orders(count), self.endpoint())), [])
        self.assertEqual(self.seen_numbers(), sorted([*range(1, count + 1)] * 2))

    def test_a_silent_server_is_detected(self):
        self.serve_frames(lambda _, event: isinstance(event, h2.events.PingReceived))
        keepalive = {"http2_keepalive_interval": "100ms", "http2_keepalive_timeout": "100ms"}
        for options, text in ((keepalive, "keepalive PING"), ({"request_timeout": "100ms"}, "DEADLINE_EXCEEDED")):
            running = self.host(r=route(self.endpoint(**options), file("out")))
            self.assertTrue(running.wait_for(text), running.text)
            running.process.kill()

    def test_an_http_1_server_is_named_as_such(self):
        running = self.host(r=route(self.endpoint(url=self.stub().url), file("out")))
        self.assertTrue(running.wait_for("did not answer in HTTP/2"), running.text)

    def test_goaway_and_a_low_stream_limit_lose_and_repeat_nothing(self):
        peers = set()

        def put(request, context):
            peers.add(context.peer())
            threading.Event().wait(0.005)
            return self.echo(request, context)

        self.serve(put, options=[("grpc.max_connection_age_ms", 300), ("grpc.max_concurrent_streams", 2)])
        self.send(orders(200), self.endpoint())
        self.assertEqual(self.seen_numbers(), list(range(1, 201)))
        self.assertGreater(len(peers), 1)

    def test_trap_5_gzip_in_both_directions(self):
        self.serve(compression=grpc.Compression.Gzip)
        request = {"text": "abc" * 50_000}
        self.drain(self.endpoint(request=request, compression="gzip"), file("out"))
        self.assertEqual([json.loads(line)["text"] for line in self.lines()], [request["text"]])

    def test_mutual_tls_and_an_untrusted_server(self):
        identity = self.certificates("client")
        key, chain, authority = ((self.folder / name).read_bytes() for name in ("server.key", "server.pem", "ca.pem"))
        self.serve(credentials=grpc.ssl_server_credentials([(key, chain)], authority, True))
        url = f"https://localhost:{self.port}"
        self.send(orders(2), self.endpoint(url=url, tls=identity | {"ca_file": "ca.pem"}))
        running = self.host(r=route(self.endpoint(url=url, tls=identity), file("out")))
        self.assertTrue(running.wait_for("certificate is not trusted"), running.text)
        self.assertEqual(self.seen_numbers(), [1, 2])


class Server(shop.Case):
    def setUp(self):
        super().setUp()
        self.until_state(self.host(r=route({"grpc": {"url": f"127.0.0.1:{self.port}", "server_mode": True}}, file("out"))))
        self.peer = http2.Client(self.connect())
        self.peer.link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def begin(self, encoding="gzip", content_type="application/grpc"):
        stream = self.peer.connection.get_next_available_stream_id()
        target = [(":method", "POST"), (":scheme", "http"), (":authority", "bridge"), (":path", "/mqbridge.Bridge/Publish")]
        self.peer.connection.send_headers(stream, [*target, ("content-type", content_type), ("grpc-encoding", encoding)])
        self.peer.responses[stream] = http2.Response()
        return stream

    def status_of(self, stream):
        response = self.peer.response(stream)
        return int((response.headers | response.trailers).get("grpc-status", response.status))

    def test_trap_5_a_malformed_or_oversized_call_fails_alone(self):
        packed = gzip.compress(b"\n\2ok")
        for body, options, status in (
            (b"\0\xff\xff\xff\xff", {}, 11),
            (frame(gzip.compress(bytes(5 << 20)), 1), {}, 11),
            (frame(packed[:-1], 1), {}, 13),
            (frame(packed, 1), {"encoding": "snappy"}, 12),
            (frame(b"\n\2no")[:-1], {}, 13),
            (b"plain text", {}, 13),
            (b"{}", {"content_type": "application/json"}, 415),
            (frame(packed, 1), {}, 0),
        ):
            self.assertEqual(self.status_of(self.peer.send(self.begin(**options), body)), status, body[:20])
        self.assertEqual(self.lines(), ["ok"])

    def test_incomplete_messages_share_a_budget_that_a_reset_returns(self):
        session, piece = self.peer.connection, frame(bytes(4 << 20))[:16384]
        streams = [self.begin() for _ in range(17)]
        for stream in streams:
            response = self.peer.responses[stream]
            for _ in range(250):
                while not response.is_complete and session.local_flow_control_window(stream) < len(piece):
                    self.peer.receive()
                if not response.is_complete:
                    session.send_data(stream, piece)
                    self.peer.flush()
        self.assertEqual(self.status_of(streams[-1]), 14)
        session.reset_stream(streams[0])
        self.assertEqual(self.status_of(self.peer.send(self.begin(), frame(b"\n\x80\x80\xc0\1" + b"x" * (3 << 20)))), 0)


if __name__ == "__main__":
    bridge.main()
