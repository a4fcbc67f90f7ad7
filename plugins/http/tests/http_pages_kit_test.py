"""The conformance suite on the paged input. A server lists the lines that the suite appends to a file."""

import json

import bridge
import listings


class Suite(listings.Case):
    def respond(self, handler):
        parameters = listings.query(handler.seen)
        handler.reply(*listings.page(self.lines(parameters["file"])[int(parameters["from"]) :][:7]))

    def test_the_paged_input_conforms(self):
        url = self.stub(self.respond).url + "/?file=${TOPIC}&from={cursor}"
        config = {
            "endpoint": "http",
            "sides": ["consumer"],
            "config": listings.poll(url, {"items": "", "payload": "", "checkpoint_store": "${SCRATCH}/positions.json"})["http"],
            "prepare": {"file": f"{self.folder}/${{TOPIC}}", "line": '{"n":${N}}'},
        }
        path = self.write("conformance.json", json.dumps(config))
        done = self.bridge("conformance", bridge.PLUGINS / "libmqb_http.so", "--config", path, "--limit", "90000")
        print(done.stdout)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertRegex(done.stdout, "pass.*settle_parts")


if __name__ == "__main__":
    bridge.main()
