"""The route states the framing of a body, whatever its content type."""

import bridge
import web
from routes import file, route


def endless(handler):
    handler.reply(200, b'{"n":1}\n{"n":2}\n', ("content-type", "application/json"), length=False)
    handler.hang()


class Framing(web.Case):
    def poll(self, **options):
        source = {"url": self.stub(endless).url, "mode": "poll", "receive_streamable": True} | options
        return self.host(r=route({"http": source}, file("out")))

    def test_an_endless_body_is_read_as_lines(self):
        self.poll(stream_format="lines")
        self.until(lambda: self.lines()[:2] == ['{"n":1}', '{"n":2}'])

    def test_the_timeout_names_the_option(self):
        self.assertTrue(self.poll(request_timeout="2s").wait_for("stream_format: lines"))

    def test_a_listener_joins_records(self):
        self.listen(file("out"), format="raw", delimiter="||", record_start="^[0-9]")
        self.post(b"1||a||2")
        self.until(lambda: self.lines() == ["1||a", "2"])


if __name__ == "__main__":
    bridge.main()
