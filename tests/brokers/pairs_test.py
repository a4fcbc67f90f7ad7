"""`mqbridge copy` from each broker to each: payloads, ids and canonical keys arrive as they were."""
import json
import urllib.parse
import uuid

import bridge
import routes
import servers

METADATA = {"key": "k", "content_type": "text/plain", "correlation_id": "c", "reply_to": "back", "priority": "5", "type": "t",
            "timestamp": "2030-01-02T03:04:05Z", "name": "Zoë"}
ROWS = [{"message_id": str(uuid.uuid4()), "metadata": METADATA} | body
        for body in ({"payload": "text"}, {"payload_base64": "/wA="}, {"payload": ""}, {"payload": "", "metadata": METADATA | {"mqb.kafka.tombstone": "true"}})]


def uri(endpoint):
    ((kind, fields),) = endpoint.items()
    fields = dict(fields)
    return f"{kind}://{fields.pop('url').split('//')[-1]}?{urllib.parse.urlencode(fields)}"


class Pairs(routes.Case):
    def test_all_sixteen(self):
        running = [self.enterContext(kind()) for kind in servers.ALL]
        self.append(map(json.dumps, ROWS))
        firsts, seconds = ([self.prepare(name, server) for server in running] for name in ("first", "second"))
        for source, before in firsts:
            for behind, target in seconds:
                with self.subTest(f"{uri(source)} {uri(target)}"):
                    self.drain(routes.file("in", format="normal"), before)
                    done = self.bridge("copy", uri(source), uri(target), "--drain")
                    self.assertEqual(done.returncode, 0, done.stderr)
                    got = self.received(behind, "normal")
                    for row in got:
                        row["metadata"] = {key: value for key, value in row["metadata"].items() if key not in ("amqp_message_id", "persistent")}
                    self.assertEqual(got, ROWS)


if __name__ == "__main__":
    bridge.main()
