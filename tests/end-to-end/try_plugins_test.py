"""`mqbridge try` with steps that create messages or use servers."""
import socket

import bridge
from try_test import Trying


class Plugins(Trying):
    def test_parts_of_a_split_have_their_own_histories(self):
        self.route({"split": {"path": "items"}}, {"filter": "n > 1"})
        messages = self.report('{"items":[{"n":1},{"n":2}]}\n{"items":[{"n":3}]}')["messages"]
        self.assertEqual([(message["number"], message["steps"][-1]["result"]) for message in messages],
                         [("1", "replaced"), ("1.1", "dropped"), ("1.2", "delivered"), ("2", "replaced"), ("2.1", "delivered")])

    def test_each_dropped_failure_has_its_error(self):
        self.route({"on_error": "drop", "split": {"path": "items"}})
        for message in self.report("a\nb")["messages"]:
            self.assertIn("JSON", message["steps"][-1]["reason"])

    def test_no_step_connects(self):
        with socket.create_server(("127.0.0.1", 0)) as server:
            address = f"127.0.0.1:{server.getsockname()[1]}"
            url = f"http://{address}"
            self.route({"otel": {"url": url}}, {"deduplication": {"store": f"redis://{address}", "key": "${payload:a}", "ttl": "1h"}},
                       output={"http": {"url": url}, "steps": [{"schema_registry": {"url": url, "subject": "s"}}]})
            report = self.report('{"a":1}\n{"a":1}', "--save", "t")
            self.assertEqual([message["outcome"] for message in report["messages"]], ["delivered", "duplicate"])
            self.assertIn("output.steps[0]: schema_registry needs a server, so messages bypass it here", report["warnings"])
            self.assert_tests_pass(1)
            server.setblocking(False)
            self.assertRaises(BlockingIOError, server.accept)


if __name__ == "__main__":
    bridge.main()
