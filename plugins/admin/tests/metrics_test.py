"""Metrics, health checks and systemd notifications, with a real Prometheus."""

import json
import os
import re
import socket
import subprocess
import urllib.parse
from unittest import mock

import bridge
import operations
import servers
from operations import TREE, copying, with_steps
from proxy import Proxy
from routes import file, route

ODD_NAME = 'a "b" \\ <c>'
MONITORING = TREE / "packaging/monitoring"


class Metrics(operations.Case):
    def serve_mixed_outcomes(self):
        """Of 100 messages, 10 are filtered and 3 dead-lettered."""
        self.append(json.dumps({"n": n, "note": "x" * 200 * (n > 96)}) for n in range(100))
        mixed = copying(max_message_bytes=100)
        mixed["input"] = with_steps(mixed["input"], {"filter": "n >= 10"})
        running = self.serve({"r": mixed, ODD_NAME: route({"static": {"body": "x", "count": 7}}, {"null": {}})})
        self.wait_for_route(received=100, in_flight=0)
        self.wait_for_route(ODD_NAME, state="completed")
        return running

    def promtool(self, *words, text=None):
        done = subprocess.run(["promtool", *words], input=text, cwd=MONITORING, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_promtool_accepts_the_metrics_and_every_rule_is_tested(self):
        self.serve_mixed_outcomes()
        self.promtool("check", "metrics", text=self.get("/metrics").text)
        self.promtool("test", "rules", "alerts.test.yml")
        alerts = re.findall(r"- alert: (\w+)", (MONITORING / "alerts.yml").read_text())
        self.assertEqual(re.findall(r"- alertname: (\w+)", (MONITORING / "alerts.test.yml").read_text()), alerts)

    def test_the_manual_the_rules_and_the_dashboard_name_real_metrics(self):
        self.serve_mixed_outcomes()
        exposed = set(re.findall(r"# TYPE (\w+)", self.get("/metrics").text))
        self.assertEqual(set(re.findall(r"`(mqbridge_\w+)", (TREE / "docs/operate/monitoring.md").read_text())), exposed)
        for name in ("alerts.yml", "dashboard.json"):
            self.assertLessEqual(set(re.findall(r"mqbridge_\w+", (MONITORING / name).read_text().replace("_bucket", ""))), exposed)

    def test_prometheus_scrapes_the_ledger_and_runs_the_queries_of_the_dashboard(self):
        running, port = self.serve_mixed_outcomes(), servers.free_port()
        job = {"job_name": "j", "scrape_interval": "1s", "static_configs": [{"targets": [f"127.0.0.1:{self.port}"]}]}
        self.write("prometheus.yml", json.dumps({"scrape_configs": [job]}))
        self.spawn("prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=data", f"--web.listen-address=127.0.0.1:{port}")
        self.until(lambda: operations.responds(port, "/-/ready"))

        def query(expression, **more):
            response = operations.fetch(port, "/api/v1/query?" + urllib.parse.urlencode({"query": expression} | more))
            self.assertEqual(response.status, 200, response.text)
            return json.loads(response.text)["data"]["result"]

        self.until(lambda: query("rate(mqbridge_messages_received_total[1m])"))
        scraped = {"r": {}, ODD_NAME: {}}
        for name, key in (("messages_received_total", "received"), ("messages_settled_total", None), ("in_flight_messages", "in_flight")):
            for series in query("mqbridge_" + name):
                scraped[series["metric"]["route"]][key or series["metric"]["outcome"]] = int(series["value"][1])
        # A scrape lacks the lag if the source is slow to respond, so the panels are evaluated at the time of one that has it.
        lag_times, ready_at = [], query("time()")[0]
        self.until(lambda: lag_times.extend(query(f"timestamp(mqbridge_lag_bytes) > {ready_at}")) or lag_times)
        for panel in json.loads((MONITORING / "dashboard.json").read_text())["panels"]:
            for target in panel["targets"]:
                found = query(re.sub(r"\$\w+", ".*", target["expr"].replace("$__rate_interval", "1m")), time=lag_times[0]["value"][1])
                self.assertEqual(bool(found), "lag_messages" not in target["expr"], target["expr"])
        self.stop(running)
        self.assertEqual(
            scraped, {name: {key: ledger[key] for key in ("received", *bridge.COUNTERS)} for name, ledger in running.ledgers().items()}
        )
        self.assertEqual([scraped["r"][key] for key in ("delivered", "filtered", "dead_lettered")], [87, 10, 3])

    def test_state_dead_letters_and_routes(self):
        self.serve_mixed_outcomes()
        metrics = self.metrics()
        self.assertEqual(
            [name for name, value in metrics.items() if name.startswith('mqbridge_route_state{route="r"') and value],
            ['mqbridge_route_state{route="r",state="running"}'],
        )
        self.assertEqual(metrics['mqbridge_dead_letters{route="r"}'], 3)
        self.assertEqual(metrics['mqbridge_message_latency_seconds_count{route="r"}'], 90)
        over_http, on_socket = (
            json.loads(self.get("/routes", operations.AUTHORIZED).text),
            json.loads(self.bridge("status", "--json").stdout),
        )
        for status in (over_http, on_socket):
            del status["routes"]["r"]["lag"]  # null if the source is slow to respond
            del status["host"]["now"]
            for each in status["routes"].values():
                del each["health"]  # it changes with time
        self.assertEqual(over_http, on_socket)
        self.bridge("dlq", "purge", "--all")
        self.assertEqual(self.metrics()['mqbridge_dead_letters{route="r"}'], 0)

    def test_the_lag_of_a_paused_route(self):
        self.serve({"r": copying()})
        self.bridge("pause", "r")
        self.wait_for_route(state="paused")
        self.append(["x" * 99] * 5000)
        self.until(lambda: self.metrics().get('mqbridge_lag_bytes{route="r"}', 0) > 0)

    def test_retries_and_latency(self):
        for steps in ([], [{"retry": {"max_attempts": 5, "initial_interval": "1ms"}}]):
            with self.subTest(steps):
                output = self.scripted({"answer": "again"}, {"answer": "again"}, {"delay_ms": 300})
                once = route({"static": {"body": "x", "count": 1}}, with_steps(output, *steps))
                running = self.serve({"r": once, "other": copying()})
                self.wait_for_route(state="completed")
                metrics = self.metrics()
                self.assertEqual(metrics['mqbridge_retries_total{route="r"}'], 2)
                buckets = [metrics[f'mqbridge_message_latency_seconds_bucket{{route="r",le="{bound}"}}'] for bound in ("0.25", "+Inf")]
                self.assertEqual(buckets, [0, 1])
                self.assertGreaterEqual(metrics['mqbridge_send_duration_seconds_sum{route="r"}'], 0.3)
                self.stop(running)

    def test_readiness_follows_the_connections_and_reconnects_are_counted(self):
        nats, proxy = self.enterContext(servers.Nats()), self.enterContext(Proxy())
        proxy.target = servers.free_port()
        self.serve({"r": route(nats.input("q", url=nats.url(port=proxy.port)), file("received")), "other": copying()})
        self.wait_for_route(state="reconnecting")
        self.wait_for_route("other", state="running")
        unready = self.get("/readyz")
        self.assertEqual((unready.status, unready.text), (503, "r: reconnecting\n"))
        self.assertEqual([self.get(path).status for path in ("/healthz", "/readyz?route=other", "/readyz?route=none")], [200, 200, 404])
        proxy.target = nats.port
        self.until(lambda: self.get("/readyz").status == 200)
        self.assertEqual(self.metrics()['mqbridge_reconnects_total{route="r"}'], 0)
        proxy.cut()
        self.until(lambda: self.metrics()['mqbridge_reconnects_total{route="r"}'] == 1)

    def test_systemd_is_notified(self):
        manager = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        manager.bind("\0" + self.name)
        manager.settimeout(bridge.PATIENCE)
        with mock.patch.dict(os.environ, NOTIFY_SOCKET="@" + self.name, WATCHDOG_USEC="3000000"):
            running = self.serve({"r": copying()})

        notifications = (state for state in iter(lambda: manager.recv(100), None) if not state.startswith(b"STATUS="))

        def next_state():
            return next(state for state in notifications if state != b"WATCHDOG=1")

        self.assertEqual(next_state(), b"READY=1")
        self.assertEqual(next(notifications), b"WATCHDOG=1")
        self.reload()
        self.assertRegex(next_state(), rb"\ARELOADING=1\nMONOTONIC_USEC=\d+\Z")
        self.assertEqual(next_state(), b"READY=1")
        running.process.terminate()
        self.assertEqual(next_state(), b"STOPPING=1")


if __name__ == "__main__":
    bridge.main()
