"""Patterns in the path of an http listener."""

import bridge
import web
from routes import route


class Paths(web.Case):
    def test_the_most_specific_pattern_gets_the_request(self):
        targets = {
            "/hooks/**": ["/hooks/", "/hooks/7/8/9", "/hooks/7/log"],
            "/*/7/log": ["/jobs/7/log"],
            "/hooks/*": ["/hooks/7", "/hooks/7?a=/b", "/hooks/*", "/hooks/..."],
            "/hooks/new": ["/hooks/new"],
            "/hooks": ["/hooks"],
            "/files/**": ["/files"],
            "/a*b": ["/a*b"],
        }
        routes = {f"r{n}": route(self.listener(path=path), {"static": {"body": path, "raw": True}}) for n, path in enumerate(targets)}
        running = self.host(**routes)
        for name in routes:
            self.until_state(running, name=name)
        for path, examples in targets.items():
            self.assertEqual([self.post(target=target).body.decode() for target in examples], [path] * len(examples))
        for target in ("/", "/hooks2", "/hooks/..", "/hooks/7/%2e%2E/x", "/jobs/7", "/axb"):
            self.assertEqual(self.post(target=target).status, 404, target)

    def test_check_warns_about_other_kinds_of_pattern(self):
        for path in ("/hooks*", "/*.json", "/**/log", "/hooks/:id"):
            self.assertIn("is literal", self.check(self.listener(path=path), None).stderr, path)
        self.assertNotIn("is literal", self.check(self.listener(path="/*/a:b/**"), None).stderr)


if __name__ == "__main__":
    bridge.main()
