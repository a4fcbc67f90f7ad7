"""The names and defaults of the options of websocket."""

import bridge
import option_routes


class Surface(option_routes.Case):
    def test_names_and_defaults(self):
        cases = [
            ("input", {"ping_interval": "5s"}, {"url": "127.0.0.1:8080", "ping_interval": 5000}),
            ("input", {"token": None}, "the listener has none"),
            ("input", {"mode": "connect"}, "makes the input a client"),
        ]
        self.assert_cases("websocket", {"listen": "127.0.0.1:8080"}, cases)


if __name__ == "__main__":
    bridge.main()
