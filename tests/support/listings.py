"""Scripted listings, and routes that read them with one state directory."""

import json
import urllib.parse

import web
from routes import file, route


def query(request):
    return dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(request.target).query, keep_blank_values=True))


def page(body, *headers):
    return (200, json.dumps(body, indent=1).encode(), *headers)


def link(target):
    return ("link", f'<{target}>; rel="next"')


def rows(count):
    return [{"id": number} for number in range(1, count + 1)]


def poll(url, pages=None, **options):
    return {"http": {"url": url, "mode": "poll", "poll_interval": "100ms"} | ({"pages": pages} if pages else {}) | options}


class Case(web.Case):
    def script(self, *steps):
        """Gives these responses in turn, and then repeats the last."""
        return self.stub(lambda handler: handler.reply(*steps[min(len(handler.server.requests), len(steps)) - 1]))

    def targets(self, stub):
        return [request.target for request in stub.requests]

    def read(self, source, code=0, **options):
        """Drains the input, and returns its messages. `self.log` is the host's log."""
        self.write("out", "")
        running = self.host_with_files(route(source, file("out"), **options), "--drain")
        self.assert_ended(running, code)
        self.log = running.text
        return self.messages()

    def checkpoint(self, action, *options, code=0):
        done = self.bridge("checkpoint", action, "r", "routes.json", "--state-dir", "state", *options)
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stdout + done.stderr
