"""The common names of websocket, and its defaults in edition 2."""

import bridge
import edition_routes


class Surface(edition_routes.Case):
    def test_names_and_defaults(self):
        cases = [
            ("input", {"ping_interval": "5s"}, {"url": "127.0.0.1:8080", "ping_interval_ms": 5000, "require_credentials": False}),
            ("input", {"token": None}, "the listener has none"),
            ("input", {"mode": "connect"}, "makes the input a client"),
        ]
        self.assert_cases("websocket", {"listen": "127.0.0.1:8080"}, cases)

    def test_an_upgrade_keeps_the_options(self):
        self.assert_upgrades("websocket", {"url": "ws://127.0.0.1:8080"}, [("input", {"bearer_token": None}), ("output", {})])


if __name__ == "__main__":
    bridge.main()
