"""The common names of the timer, and its position across an upgrade."""

import json

import bridge
import editions

PRINT = {"file": {"path": "-", "format": "lines"}}


class Timer(bridge.Case):
    def routes(self, source, target, edition=2):
        document = {"edition": 2} if edition == 2 else {}
        document["routes"] = {"r": {"input": source, "output": target}}
        return self.write("routes.json", json.dumps(document, indent=2))

    def drain(self, path):
        result = self.bridge("run", path, "--drain")
        self.assertEqual(result.returncode, 0, result.stderr)
        return result

    def test_only_resume_saves_a_position(self):
        for written, name in (({"interval": "2s"}, None), ({"every": "2s", "resume": True}, "r")):
            options = editions.resolved(self, self.routes({"timer": written}, PRINT))["routes"]["r"]["input"]["options"]
            self.assertEqual((options["interval_ms"], options.get("cursor_id")), (2000, name))

    def test_an_upgraded_route_does_not_repeat_its_tick(self):
        path = self.routes({"timer": {"interval_ms": 3_600_000, "cursor_id": "c"}}, PRINT, edition=1)
        first = self.drain(path)
        editions.upgrade(self, path)
        second = self.drain(path)
        self.assertEqual((first.stdout, second.stdout), ("{}\n", ""))
        self.assertIn("no position is saved", first.stderr)
        self.assertIn("resumes after the saved time", second.stderr)


if __name__ == "__main__":
    bridge.main()
