"""OpenSearch. The server has no logins, so a gateway in front of it checks the API key."""

import contextlib

import search_servers
from aws_stub import Stub
from endpoint import FIRST_PASSWORD, Endpoint, NotApplicable
from routes import LONG


@contextlib.contextmanager
def behind_gateway(link, server_context):
    def admit(call):
        if call.headers["authorization"] == f"ApiKey {server.api_key}":
            server.relay(call)
        else:
            call.reply({"error": {"type": "security_exception"}}, 401)

    with server_context as server, Stub(admit) as gateway:
        server.api_key = FIRST_PASSWORD
        server.front = link.port
        link.target = gateway.server_port
        yield server


def serve(link):
    return behind_gateway(link, search_servers.OpenSearch() if LONG else search_servers.OpenSearch.shared())


class Index(Endpoint):
    output_row = 'elasticsearch: {url: "http://e", index: i, concurrency: 1}'
    is_main = True
    long_faults = ("output_server_crash", "output_refused_login")
    options = {"concurrency": 1}
    index = None  # a template in place of the name

    @property
    def repeats_at_failure(self):
        return "ordered" in self.cell.options["require"]

    def create(self):
        """A keyword has at most 32,766 bytes."""
        self.server.call("PUT", f"/{self.name}", {"mappings": {"properties": {"text": {"type": "keyword"}}}})
        self.cell.addCleanup(self.server.call, "DELETE", f"/{self.name}")

    def output(self):
        url = self.server.url().replace("http", "https" if self.tls else "http")
        return self.server.output(self.index or self.name, url=url, api_key=self.secret(), **self.tls, **self.options)

    def fail_one(self, number):
        """The template sends that document to a blocked index."""
        blocked = f"{self.name}-old"
        self.server.call("PUT", f"/{blocked}", {"settings": {"index.blocks.write": True}})
        self.cell.addCleanup(self.server.call, "DELETE", f"/{blocked}")
        self.index = f"${{expr:n == {number} ? '{blocked}' : '{self.name}'}}"

    def apply_in_part(self):
        """The server has a result for each message of a request."""

    def read(self):
        return [hit["_source"] for hit in sorted(self.server.hits(self.name), key=lambda hit: hit["_seq_no"])]

    def full(self):
        return self.server.blocked(self.name)

    def set_password(self, password):
        self.server.api_key = password


class Mirror(Index):
    output_row = 'elasticsearch: {url: "http://e", index: i, mirror: true, concurrency: 1}'
    is_main = False
    long_faults = ("output_crash",)
    stops_at_refusal = True
    apply_in_part = NotApplicable("a mirror stops at a refused change instead of storing a dead letter")
    options = {"mirror": True, "key": "n", "concurrency": 1}


class GeneratedIds(Index):
    output_row = 'elasticsearch: {url: "http://e", index: i, generate_ids: true}'
    is_main = False
    long_faults = ("output_crash",)
    options = {"generate_ids": True}
