"""A base for tests of requests and replies within one broker."""

import routes
from routes import route

TO = "${metadata:mqb.src.association_to}"
STORE = "sqlite://index.db?table=pending"


class Case(routes.Case):
    def run_routes(self, **all_routes):
        running = self.host(**all_routes)
        for name in all_routes:
            self.until_state(running, name=name)
        return running

    def associate(self, requests, service, reply_queue, replies, requesters, **reply_options):
        forward = {"association": {"store": STORE, "reply_queue": reply_queue, "return_to": requesters}}
        back = {"association_reply": {"store": STORE} | reply_options}
        return self.run_routes(
            requests=route(requests, service | {"steps": [forward]}),
            replies=route(replies, requesters | {"steps": [back]}),
        )

    def assert_dead_letters(self, running, *reasons):
        self.until(lambda: len(self.dead_letters(running)) >= len(reasons))
        errors = [letter["error"] for letter in self.dead_letters(running)]
        self.assertEqual(len(errors), len(reasons), errors)
        for reason in reasons:
            self.assertEqual(sum(reason in error for error in errors), reasons.count(reason), errors)

    def assert_dropped_replies(self, running, count):
        self.until(lambda: self.status(running).get("counts", {}).get("replies_dropped", 0) >= count)
        self.stop(running)
        self.assertEqual(self.counts(running)["replies_dropped"], count)
