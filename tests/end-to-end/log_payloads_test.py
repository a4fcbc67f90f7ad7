"""The log and the status quote no payload, while a dead letter keeps the whole error."""

import json

import bridge
import routes

CARD = "4111111111111111"
AS_NUMBER = {"transform": {"expression": "{n: number(card)}"}}


class LogPayloads(routes.Case):
    def fail_on(self, name, text, target=None, code=3, csv=None, **options):
        """Drains a file with one bad record, and returns the log and the dead letters."""
        self.write(name, text)
        source = {"file": {"path": name} | ({"csv": csv} if csv else {})}
        running = self.drain(source, target or {"file": {"path": "out.jsonl"}}, code, **options)
        return running.text, self.bridge("dlq", "list", "--json", "--state-dir", running.state).stdout

    def test_only_the_dead_letter_quotes_the_record(self):
        for name, text, options, logged in (
            ("in.jsonl", f'{{"card": {CARD},}}\n', {}, r"`\*\*\*` is not valid JSON"),
            ("in.csv", f"card\nx{CARD}\n", {"csv": {"types": {"card": "integer"}}}, r'"\*\*\*" in column \'card\''),
            ("in.txt", f"card {CARD}\n", {"target": {"file": {"path": "out.csv"}}}, r"the payload is `\*\*\*`"),
            ("step.jsonl", f'{{"card": "x{CARD}"}}\n', {"steps": [AS_NUMBER]}, r"transform: .*\*\*\*"),
        ):
            with self.subTest(name):
                log, letters = self.fail_on(name, text, **options)
                self.assertNotIn(CARD, log)
                self.assertRegex(log, logged)
                error = json.loads(letters)[0]["error"]
                self.assertIn(CARD, error)
                self.assertTrue(error.isprintable(), error)

    def test_a_route_that_stops_or_drops_quotes_nothing(self):
        record = f'{{"card": "x{CARD}"}}\n'
        for options in ({"steps": [AS_NUMBER], "on_error": "stop", "code": 1}, {"steps": [AS_NUMBER | {"on_error": "drop"}], "code": 0}):
            log, _ = self.fail_on("in.jsonl", record, **options)
            self.assertRegex(log, r"transform: .*\*\*\*")
            self.assertNotIn(CARD, log)


if __name__ == "__main__":
    bridge.main()
