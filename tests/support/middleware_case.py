"""A base for tests that drain lines through one middleware, or check its configuration."""

import json

import bridge


class Case(bridge.Case):
    def routes(self, routes):
        self.write("r.yaml", json.dumps({"routes": routes}, ensure_ascii=False))

    def route(self, middleware, side="input", source="lines", name="r"):
        ends = {
            "input": {"file": {"path": f"{name}.in", "format": source}},
            "output": {"file": {"path": f"{name}.out", "format": "lines"}},
        }
        ends[side]["steps"] = [middleware]
        return ends

    def delivered(self, name="r"):
        path = self.folder / f"{name}.out"
        return path.read_text().split("\n")[:-1] if path.exists() else []

    def drain(self, lines, middleware, **how):
        """The delivered lines. Sets the log, the ledger and the errors of the dead letters."""
        self.setUp()
        self.write("r.in", "".join(line + "\n" for line in lines))
        # A drain abandons a call after this time, and an unoptimised build needs seconds to reach the validator's step limit.
        self.routes({"r": self.route(middleware, **how) | {"shutdown_timeout": f"{bridge.PATIENCE}s"}})
        running = self.start("run", "r.yaml", "--drain")
        self.assert_ended(running)
        self.log, self.ledger = running.text, running.ledgers()["r"]
        self.assert_exact(self.ledger)
        self.errors = (
            [one["error"] for one in json.loads(self.bridge("dlq", "list", "--json").stdout)] if self.ledger["dead_lettered"] else []
        )
        return self.delivered()

    def check(self, middleware, code=0):
        self.routes({"r": {"input": {"memory": {"topic": "t"}, "steps": [middleware]}, "output": {"null": {}}}})
        done = self.bridge("check", "r.yaml")
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stderr
