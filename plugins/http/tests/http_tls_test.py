"""The connections on which the output writes HTTP/1.1 itself, with libcurl's TLS."""

import gzip
import json
import ssl

import bridge
import web
from routes import route


class OwnConnections(web.Case):
    def output(self, stub, **options):
        tls = self.certificates("client") | {"ca_file": "ca.pem"}
        return {"http": {"url": stub.url, "tls": tls, "concurrency": 1} | options}

    def test_requests_of_any_size_share_a_connection_and_keep_their_headers(self):
        stub = self.stub(lambda request: request.reply(200, request.seen.body), self.server_tls())
        bodies = ["x" * size for size in (1, 1, 16_000, 17_000, 6_000_000, 2)]
        self.send(bodies, self.output(stub))
        self.assertEqual(stub.bodies(), bodies)
        trial, first, *others = stub.requests
        self.assertNotEqual(trial.port, first.port)
        self.assertEqual({seen.port for seen in others}, {first.port})
        self.assertCountEqual(trial.headers.keys(), first.headers.keys())
        self.assertEqual(trial.headers["host"], first.headers["host"])

    def test_a_compressed_refusal_is_readable(self):
        def script(request):
            request.reply(int(request.seen.body), gzip.compress(b"no such order"), ("content-encoding", "gzip"))

        output = self.output(self.stub(script, self.server_tls()), ignore_response=True)
        running = self.host("--drain", r=route(self.append(["200", "400"]), output))
        running.end()
        self.assertIn("no such order", json.dumps(self.dead_letters(running)))

    def test_each_new_connection_verifies_the_server(self):
        def script(request):
            request.reply()
            request.close_connection = True

        stub = self.stub(script, self.server_tls())
        running = self.until_state(self.host(r=route(self.append("123"), self.output(stub))))
        self.until(lambda: self.status(running)["delivered"] == 3)
        impostor = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        impostor.load_cert_chain(self.folder / "stranger.both")
        stub.socket._context = impostor
        self.append("4")
        self.assertTrue(running.wait_for("not trusted"), running.text)
        self.assertEqual(stub.bodies(), list("123"))

    def test_a_replaced_authority_ends_the_use_of_open_connections(self):
        stub = self.stub(tls=self.server_tls())
        running = self.until_state(self.host(r=route(self.append("123"), self.output(stub))))
        self.until(lambda: self.status(running)["delivered"] == 3)
        (self.folder / "stranger.pem").replace(self.folder / "ca.pem")
        self.append("4")
        self.assertTrue(running.wait_for("not trusted"), running.text)
        self.assertEqual(stub.bodies(), list("123"))


if __name__ == "__main__":
    bridge.main()
