"""mqbridge top and mqbridge tap."""

import json
import os
import pty
import signal
import subprocess
import termios

import bridge
import operations
from operations import copying, with_steps
from routes import file, route


def ticking(source, per_second=200):
    return route(source, with_steps({"null": {}}, {"limiter": {"messages_per_second": per_second}}), batch_size=5)


class Top(operations.Case):
    def test_problems_come_first_then_busy_routes(self):
        self.append([], "other")
        self.serve({"idle": copying(), "busy": ticking({"static": "x"}), "stuck": copying("other", "other.out")})
        self.bridge("pause", "stuck")
        self.wait_for_route("stuck", state="paused")
        _, header, *rows = self.bridge("top", "--count", "1").stdout.strip().splitlines()
        stuck, busy, idle = (dict(zip(header.split(), row.split(), strict=False)) for row in rows)
        self.assertEqual((stuck["route"], stuck["state"], busy["route"], idle["out/s"], idle["p99"]), ("stuck", "paused", "busy", "0", "-"))
        self.assertGreater(int(busy["out/s"]), 0)
        self.assertRegex(busy["p99"], r"\A<[\d.]+m?s\Z")
        self.assertEqual(len(self.bridge("top", "idle", "--count", "1", "--interval", "0.1").stdout.strip().splitlines()), 3)

    def test_columns_and_the_cause_fit_the_terminal(self):
        self.serve({"orders-from-the-webhook": copying("missing-file"), "é" * 60: copying(target="other")})
        self.wait_for_route("orders-from-the-webhook", state="reconnecting")
        ours, theirs = pty.openpty()
        termios.tcsetwinsize(theirs, (24, 80))
        command = [bridge.BINARY, "top", "--count", "1", "--interval", "0.1"]
        environment = bridge.environment() | {"TERM": "dumb"}
        subprocess.run(command, cwd=self.folder, env=environment, stdout=theirs, check=True, timeout=bridge.PATIENCE)
        os.close(theirs)
        lines = bridge.shown_on(ours).splitlines()
        self.assertLessEqual(max(map(len, lines)), 80, lines)
        self.assertRegex(lines[1], "^route +health .* dead_letters$")
        self.assertIn("missing-file", "".join(line[2:] for line in lines if line.startswith("  ")))

    def test_q_quits_and_restores_the_terminal(self):
        self.serve({"r": copying()})
        ours, theirs = pty.openpty()
        before = termios.tcgetattr(theirs)
        environment = bridge.environment() | {"TERM": "xterm"}
        with subprocess.Popen([bridge.BINARY, "top"], cwd=self.folder, env=environment, stdin=theirs, stdout=theirs) as process:
            self.assertIn(b"\x1b[H", os.read(ours, 1000))
            os.write(ours, b"q")
            self.assertEqual(process.wait(bridge.PATIENCE), 0)
        self.assertEqual(termios.tcgetattr(theirs), before)


class Tap(operations.Case):
    def tap(self, *options):
        done = self.bridge("tap", *options)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.splitlines()

    def test_a_sample_is_bounded_and_safe_to_print(self):
        (self.folder / "binary").write_bytes(b"\xff\xfd\x00\x01\n" * 100000)
        self.write("secret", "top-secret-value")
        marked = with_steps(
            {"static": {"body": "\x1b[2Jé top-secret-value", "raw": True}}, {"metadata": {"set": {"key": "${file:secret}"}}}
        )
        self.serve({"r": ticking(marked), "binary": ticking(file("binary"))})
        lines = self.tap("r")
        self.assertEqual((len(lines), "\x1b" in lines[0], lines[0].endswith("é ***")), (10, False, True))
        [message] = map(json.loads, self.tap("r", "--json", "--limit", "1", "--max-bytes", "5"))
        self.assertEqual((message["payload"], message["truncated"], message["size"]), ("\x1b[2J", True, 23))
        self.assertIn({"key": "key", "type": "text", "value": "***"}, message["metadata"])
        self.assertEqual(self.tap("binary", "--limit", "1"), ["(base64) //0AAQ=="])

    def test_a_tap_takes_nothing_and_a_suspended_one_holds_nothing_up(self):
        self.serve({"r": copying()})
        tap = bridge.Running(self.folder, ["tap", "r", "--limit", "1000000"], summary=False)
        self.addCleanup(tap.close)
        self.until(lambda: self.append(["x"]) and tap.wait_a_moment() and tap.output_size)
        tap.process.send_signal(signal.SIGSTOP)
        self.append(["y"] * 100000)
        self.until(lambda: self.lines() == self.lines("in"))

    def test_an_idle_or_unknown_route(self):
        self.serve({"orders": copying()})
        self.assertEqual(self.tap("orders", "--timeout", "0.1"), [])
        done = self.bridge("tap", "order")
        self.assertEqual((done.returncode, done.stderr), (1, 'mqbridge tap: the host has no route "order" (did you mean "orders"?)\n'))


if __name__ == "__main__":
    bridge.main()
