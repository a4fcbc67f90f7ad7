"""Runs commands on a route between two files."""
import json

import bridge

SOURCE = {"file": {"path": "in", "format": "lines", "resume": False}}
TARGET = {"file": {"path": "out", "format": "lines"}}
DLQ = {"dlq": {"endpoint": {"file": {"path": "dead", "format": "lines"}}}}


def route(**keys):
    return {"input": SOURCE, "output": TARGET} | keys


class StepsCase(bridge.Case):
    def command(self, name, document, *words, code=0):
        self.write("r.yaml", document if isinstance(document, str) else json.dumps(document))
        done = self.bridge(*name.split(), "r.yaml", *words)
        self.assert_ended(done, code)
        return done

    def diagnostics(self, document, code=0):
        return self.command("check", document, code=code).stderr

    def drain(self, document, text='{"n":0}\n'):
        self.write("in", text)
        self.write("out", "")
        self.command("run", document, "--drain")
        return self.rows()

    def rows(self, name="out"):
        return [json.loads(line) for line in (self.folder / name).read_text().splitlines()]
