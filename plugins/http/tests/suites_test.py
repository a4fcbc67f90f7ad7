"""The protocol test suites h2spec and Autobahn against echo routes. install-suites.sh installs them."""

import collections
import json
import re
import subprocess

import bridge
import servers
import web
from routes import route

PROGRAMS = f"{servers.CACHE}/suites/bin"


class Suites(web.Case):
    def h2spec(self, *options):
        done = subprocess.run(
            [f"{PROGRAMS}/h2spec", "-h", "127.0.0.1", "-p", str(self.port), *options], capture_output=True, text=True, check=False
        )
        print(done.stdout[done.stdout.find("Failures:") :] if "Failures:" in done.stdout else done.stdout[-100:])
        total, passed = map(int, re.search(r"(\d+) tests, (\d+) passed", done.stdout).groups())
        self.assertEqual(total, 145)
        self.assertGreaterEqual(passed, 144)  # nghttp2 ignores a stream id that is smaller than an earlier one

    def listen_with_body(self, **options):
        """Some cases need a response with a body."""
        self.listen({"static": {"body": "a response body", "raw": True}}, **options)

    def test_h2spec_without_tls(self):
        self.listen_with_body(server_protocol="http2_only")
        self.h2spec()

    def test_h2spec_with_tls(self):
        self.listen_with_body(tls=self.certificates("server"))
        self.h2spec("--tls", "--insecure")

    def test_autobahn(self):
        self.until_state(self.host(r=route({"websocket": {"url": f"127.0.0.1:{self.port}"}}, web.ECHO)))
        compression = ["12.*", "13.*"]  # it is not offered
        self.write(
            "spec.json",
            json.dumps(
                {
                    "outdir": "report",
                    "servers": [{"agent": "mqbridge", "url": f"ws://127.0.0.1:{self.port}"}],
                    "cases": ["*"],
                    "exclude-cases": compression,
                }
            ),
        )
        subprocess.run(
            [f"{PROGRAMS}/wstest", "-m", "fuzzingclient", "-s", "spec.json"], cwd=self.folder, stdout=subprocess.DEVNULL, check=True
        )
        cases = json.loads((self.folder / "report/index.json").read_text())["mqbridge"]
        print(collections.Counter(one["behavior"] for one in cases.values()))
        good = {"OK", "NON-STRICT", "INFORMATIONAL"}
        self.assertEqual({name: one for name, one in cases.items() if not {one["behavior"], one["behaviorClose"]} <= good}, {})
        self.assertEqual(len(cases), 301)


if __name__ == "__main__":
    bridge.main()
