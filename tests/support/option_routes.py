"""The base of the tests that run one route of a broker or a web endpoint and check its options."""

import json

import resolving
import web

LINES = {"file": {"path": "out", "format": "lines"}}


class Case(web.Case):
    def write_routes(self, routes):
        return self.write("routes.json", json.dumps({"routes": routes}, indent=2))

    def write_route(self, source, target=LINES, **more):
        return self.write_routes({self.name: {"input": source, "output": target} | more})

    def source_of(self, *lines):
        return {"file": {"path": str(self.write("in", "".join(line + "\n" for line in lines))), "format": "lines", "resume": False}}

    def run_file(self, path, *options):
        running = self.start("run", path, "--state-dir", "state", *options)
        running.state = "state"
        return running

    def drain_file(self, path):
        running = self.run_file(path, "--drain")
        self.assert_ended(running)
        return running

    def write_endpoint(self, side, endpoint, **more):
        return self.write_route(endpoint, **more) if side == "input" else self.write_route(self.source_of(), endpoint, **more)

    def assert_options(self, path, side, expected):
        """None stands for an option that is not set."""
        options = resolving.resolved(self, path)["routes"][self.name][side]["options"]
        self.assertEqual({name: options.get(name) for name in expected}, expected)

    def assert_cases(self, type, common, cases):
        """A case has a side, options, and either some of the resolved options or a part of the error or warning."""
        for side, options, expected in cases:
            with self.subTest(side=side, options=options):
                path = self.write_endpoint(side, {type: common | options})
                if isinstance(expected, str):
                    self.assert_reported(path, expected)
                else:
                    self.assert_options(path, side, expected)

    def assert_reported(self, path, text):
        result = self.bridge("check", "--strict", path)
        self.assertIn(text, result.stdout + result.stderr)
        self.assertNotEqual(result.returncode, 0)
