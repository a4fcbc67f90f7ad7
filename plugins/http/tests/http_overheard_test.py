"""A route that copies a broker's messages to a web server neither answers their senders nor passes on their credentials."""

import json
import socket

import bridge
import servers
import web
from routes import route

HEADERS = {"Authorization": "Bearer a", "cookie": "b=1", "x-api-key": "c", "x-amzn-oidc-data": "d", "access_token": "e"}


class Case(web.Case):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.Nats())

    def source(self):
        return {"nats": {"url": f"nats://127.0.0.1:{self.server.port}", "subject": "svc.>", "jetstream": False}}

    def replies_to_request(self, output, headers=None):
        """Sends one request past the route, and returns the replies that its requester has got when the route has stopped."""
        running = self.until_state(self.host(r=route(self.source(), output)))
        link = self.enterContext(socket.create_connection(("127.0.0.1", self.server.port), bridge.PATIENCE))
        head = ("NATS/1.0\r\n" + "".join(f"{name}: {value}\r\n" for name, value in (headers or {"a": "1"}).items()) + "\r\n").encode()
        link.sendall(b'CONNECT {"verbose":false,"headers":true}\r\nSUB inbox 1\r\n')
        link.sendall(b"HPUB svc.price inbox %d %d\r\n%sping\r\n" % (len(head), len(head) + 4, head))
        self.until(lambda: sum(self.status(running).get(fate, 0) for fate in ("delivered", "replied")) == 1)
        self.stop(running)
        replies = []
        with link.makefile("rb") as lines:
            if not running.ledgers()["r"]["replied"]:
                link.sendall(b"PING\r\n")
            for line in lines:
                if line.startswith((b"MSG", b"HMSG")):
                    replies.append(lines.read(int(line.split()[-1])).rpartition(b"\r\n\r\n")[2])
                if replies or line.startswith(b"PONG"):
                    return replies

    def collector(self, **options):
        self.api = self.stub(lambda request: request.reply(200, b"stored"))
        return {"http": {"url": self.api.url + "/audit"} | options}


class Replies(Case):
    def test_a_copy_to_http_does_not_answer_the_requester(self):
        self.assertEqual(self.replies_to_request(self.collector()), [])
        self.assertEqual(self.api.bodies(), ["ping"])

    def test_a_cookie_jar_does_not_make_the_route_answer(self):
        self.assertEqual(self.replies_to_request(web.with_steps(self.collector(), {"cookie_jar": {}})), [])

    def test_a_copy_to_grpc_does_not_answer_the_requester(self):
        self.until_state(self.host(r=route({"grpc": {"listen": f"127.0.0.1:{self.port}"}}, web.ECHO)))
        target = {"url": f"http://127.0.0.1:{self.port}"}
        self.assertEqual(self.replies_to_request({"grpc": target}), [])
        self.assertEqual(self.replies_to_request({"grpc": target | {"ignore_response": False}}), [b"ping"])

    def test_a_route_answers_if_its_file_asks_for_that(self):
        self.assertEqual(self.replies_to_request(self.collector(ignore_response=False)), [b"stored"])
        self.assertEqual(self.replies_to_request({"request": {"to": self.collector(), "forward_to": web.ECHO}}), [b"stored"])

    def test_check_says_which_routes_reply(self):
        feed = {"websocket": {"url": "ws://127.0.0.1:1", "mode": "connect"}}
        api = {"url": "http://127.0.0.1:1/audit"}
        routes = {
            "copy": route(self.source(), {"http": api}),
            "feed": route(feed, {"http": api}),
            "session": route(self.source(), web.with_steps({"http": api}, {"cookie_jar": {}})),
            "replay": route(self.source(), web.with_steps({"http": api | {"forward_method": True}}, {"cookie_jar": {}})),
            "gateway": route(self.source(), {"http": api | {"ignore_response": False}}),
            "listener": route(self.listener(), {"http": api}),
        }
        path = self.write("routes.json", json.dumps({"routes": routes}))
        report = json.loads(self.bridge("check", "--json", path).stdout)
        self.assertEqual([one["name"] for one in report["routes"] if one.get("replies")], ["gateway", "listener"])
        said = [line.partition(":")[0] for line in self.bridge("check", path).stdout.splitlines() if ": replies: " in line]
        self.assertEqual(said, ["gateway", "listener"])


class Credentials(Case):
    def forwarded(self, **options):
        self.replies_to_request(self.collector(**options), HEADERS | {"region": "EU", "referer": "/p?token=f"})
        seen = self.api.requests[0].headers
        self.assertEqual(seen["region"], "EU")
        return [name for name in HEADERS if name in seen], seen["referer"]

    def test_the_credentials_of_a_brokers_message_do_not_reach_a_web_server(self):
        self.assertEqual(self.forwarded(), ([], "/p?token=***"))

    def test_they_are_sent_on_request(self):
        self.assertEqual(self.forwarded(keep_names=["x-api-key"]), (["x-api-key"], "/p?token=***"))
        self.assertEqual(self.forwarded(forward_credentials=True), (list(HEADERS), "/p?token=f"))


if __name__ == "__main__":
    bridge.main()
