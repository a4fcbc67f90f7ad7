"""asking: routes that ask and answer, what they count and what they write."""
import json

import bridge
import dead_letters


class Asking(dead_letters.Letters):
    def run_routes(self, text, code=0, **files):
        for name, lines in files.items():
            (self.folder / f"{name}.jsonl").write_bytes(b"".join(line + b"\n" for line in lines))
        self.write_routes(text)
        running = self.start("run", "routes.yaml")
        self.assert_ended(running, code)
        self.said = running.text
        return running.ledgers()

    def counts(self, ledger):
        self.assertEqual(ledger["received"], sum(ledger[name] for name in bridge.COUNTERS), ledger)
        return {name: ledger[name] for name in bridge.COUNTERS if ledger[name]}

    def rows(self, name="out.jsonl"):
        path = self.folder / name
        return [json.loads(line) for line in path.read_text().splitlines()] if path.exists() else []
