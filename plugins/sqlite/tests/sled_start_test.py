"""Where the sled input starts."""

import json

import bridge

PRINT = {"file": {"path": "-", "format": "lines"}}


class Start(bridge.Case):
    def routes(self, source, target):
        return self.write("routes.json", json.dumps({"routes": {"r": {"input": source, "output": target}}}))

    def drain(self, path):
        result = self.bridge("run", path, "--drain")
        self.assert_ended(result)
        return result

    def put(self, line):
        self.write("in.txt", line)
        self.assertEqual(self.bridge("transfer", "in.txt", "sled:queues").returncode, 0)

    def test_existing_messages_are_read_by_default(self):
        self.put("1\n")
        for options, expected in (({}, "1\n"), ({"start": "earliest"}, "1\n"), ({"start": "latest"}, "")):
            result = self.drain(self.routes({"sled": {"path": "queues"} | options}, PRINT))
            self.assertEqual(result.stdout, expected)
            self.assertIn("from its oldest message" if expected else "from its end", result.stderr)


if __name__ == "__main__":
    bridge.main()
