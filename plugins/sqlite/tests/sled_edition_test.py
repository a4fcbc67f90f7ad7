"""Where the sled input starts in each edition."""

import json

import bridge
import editions

PRINT = {"file": {"path": "-", "format": "lines"}}


class Start(bridge.Case):
    def routes(self, source, target, edition=2):
        document = {"edition": 2} if edition == 2 else {}
        document["routes"] = {"r": {"input": source, "output": target}}
        return self.write("routes.json", json.dumps(document, indent=2))

    def drain(self, path):
        result = self.bridge("run", path, "--drain")
        self.assertEqual(result.returncode, 0, result.stderr)
        return result

    def put(self, line):
        self.write("in", line)
        self.assertEqual(self.bridge("copy", "in", "sled:queues").returncode, 0)

    def test_only_edition_2_reads_existing_messages_by_default(self):
        self.put("1\n")
        for edition, options, expected in ((1, {}, ""), (1, {"start": "earliest"}, "1\n"), (2, {}, "1\n"), (2, {"start": "latest"}, "")):
            result = self.drain(self.routes({"sled": {"path": "queues"} | options}, PRINT, edition))
            self.assertEqual(result.stdout, expected)
            self.assertIn("from its oldest message" if expected else "from its end", result.stderr)

    def test_an_upgraded_route_keeps_its_start(self):
        for options, expected in (({}, ""), ({"delete_after_read": True}, "2\n")):
            self.put("1\n")
            path = self.routes({"sled": {"path": "queues"} | options}, PRINT, edition=1)
            self.drain(path)
            editions.upgrade(self, path)
            self.put("2\n")
            self.assertEqual(self.drain(path).stdout, expected)


if __name__ == "__main__":
    bridge.main()
