"""The socket endpoint against rsyslog, logger and Python's sockets."""

import logging.handlers
import os
import signal
import socket
import subprocess

import bridge
import servers
import web
from routes import file, route

RSYSLOGD = "/usr/sbin/rsyslogd"


class Sockets(web.Case):
    def listener(self, **options):
        return {"socket": {"listen": f"tcp://127.0.0.1:{self.port}"} | options}

    def collect(self, **options):
        return self.listen(file("out", delimiter="0x00"), **options)

    def records(self, count):
        path = self.folder / "out"
        self.until(lambda: path.exists() and path.read_bytes().count(b"\0") >= count)
        return path.read_bytes().split(b"\0")[:-1]

    def until_rejected(self, running, count):
        self.until(lambda: self.status(running).get("dead_lettered") == count)

    def remote(self):
        server = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        server.settimeout(bridge.PATIENCE)
        return server, {"socket": {"url": f"tcp://127.0.0.1:{server.getsockname()[1]}"}}

    def test_logger_reaches_every_kind_of_listener(self):
        network = ["--server", "127.0.0.1", "--port", str(self.port)]
        local = ["--socket", str(self.folder / "log.sock"), "--socket-errors=on"]
        for count, (address, flags, text) in enumerate(
            (
                (f"tcp://127.0.0.1:{self.port}", [*network, "--tcp"], "line"),
                (f"tcp://127.0.0.1:{self.port}", [*network, "--tcp", "--octet-count"], "two\nlines"),
                (f"udp://127.0.0.1:{self.port}", [*network, "--udp"], "one\ndatagram"),
                (f"unix://{self.folder}/log.sock", [*local, "--tcp"], "local"),
                (f"unixgram://{self.folder}/log.sock", [*local, "--udp"], "on a stale file"),
            ),
            start=1,
        ):
            running = self.collect(listen=address, format="syslog")
            subprocess.run(["logger", *flags, text], check=True)
            self.assertRegex(self.records(count)[-1].decode(), rf"^<13>.* {text}\Z")
            self.stop(running)

    def test_pythons_syslog_handler_ends_messages_with_nul(self):
        expected = []
        for scheme, kind in (("tcp", socket.SOCK_STREAM), ("udp", socket.SOCK_DGRAM)):
            running = self.collect(listen=f"{scheme}://127.0.0.1:{self.port}", format="syslog", max_message_bytes=100)
            handler = logging.handlers.SysLogHandler(("127.0.0.1", self.port), socktype=kind)
            for text in ("one", "x" * 200, "two\n", "three"):
                handler.emit(logging.makeLogRecord({"msg": text, "levelname": "WARNING"}))
            expected += [b"<12>one", b"<12>two", b"<12>three"]
            self.assertEqual(self.records(len(expected)), expected)
            handler.close()
            self.stop(running)

    def test_a_syslog_message_has_one_payload_in_every_framing(self):
        messages = [b"<13>text" + trailer for trailer in (b"\n", b"\r\n", b"\0", b"\n\0", b"\r\n\0")]
        counted = [b"%d %s" % (len(message), message) for message in messages]
        expected = []
        for scheme, kind, frames in (("tcp", socket.SOCK_STREAM, messages + counted), ("udp", socket.SOCK_DGRAM, messages)):
            running = self.collect(listen=f"{scheme}://127.0.0.1:{self.port}", format="syslog")
            with socket.socket(type=kind) as sender:
                sender.connect(("127.0.0.1", self.port))
                for frame in frames:
                    sender.sendall(frame)
            expected += [b"<13>text"] * len(frames)
            self.assertEqual(self.records(len(expected)), expected)
            self.stop(running)

    def test_rsyslog_relays_from_the_output_to_the_input(self):
        if not os.path.exists(RSYSLOGD):
            self.skipTest("needs rsyslog")
        self.collect(format="syslog")
        port = servers.free_port()
        config = self.write(
            "rsyslog.conf",
            f"""global(workDirectory="{self.folder}")
            module(load="imtcp")
            template(name="same" type="string" string="%rawmsg%")
            ruleset(name="relay") {{
              action(type="omfwd" target="127.0.0.1" port="{self.port}" protocol="tcp" TCP_Framing="octet-counted" template="same")
            }}
            input(type="imtcp" address="127.0.0.1" port="{port}" ruleset="relay")
            """,
        )
        relay = self.enterContext(subprocess.Popen([RSYSLOGD, "-n", "-f", config, "-i", self.folder / "rsyslog.pid"]))
        self.addCleanup(relay.kill)
        messages = [f"<13>1 2026-01-01T00:00:00Z host app - - - {n}" for n in range(100)]
        self.host(r=route(self.append(messages), {"socket": {"url": f"tcp://127.0.0.1:{port}", "format": "syslog"}}))
        self.assertCountEqual([record.decode() for record in self.records(100)], messages)

    def test_a_client_drains_a_server(self):
        server, endpoint = self.remote()
        endpoint["socket"]["on_partial_record"] = "pass"
        running = self.host("--drain", r=route(endpoint, file("out")))
        with server.accept()[0] as link:
            link.sendall(b"a\nb")
        self.assertEqual(running.end(), 0, running.text)
        self.assertEqual(self.lines(), ["a", "b"])

    def test_a_stream_with_a_byte_order_mark_is_text(self):
        server, endpoint = self.remote()
        running = self.host("--drain", r=route(endpoint, file("out")))
        with server.accept()[0] as link:
            link.sendall("Жук\n\ud800\nb\n".encode("utf-16", "surrogatepass"))
        self.assert_ended(running)
        self.assertEqual(self.lines(), ["Жук", "b"])
        self.assertRegex("".join(letter["error"] for letter in self.dead_letters(running)), "not valid UTF-16LE$")

    def test_a_mark_applies_only_to_its_datagram(self):
        self.collect(listen=f"udp://127.0.0.1:{self.port}", format="lines")
        with socket.socket(type=socket.SOCK_DGRAM) as sender:
            for datagram in ("Жук\n".encode("utf-16"), b"\xfc\n", "ü".encode("utf-16")):
                sender.sendto(datagram, ("127.0.0.1", self.port))
        self.assertEqual(self.records(3), ["Жук".encode(), b"\xfc", "ü".encode()])

    def test_a_client_keeps_its_records_and_reconnects_after_a_close(self):
        server, endpoint = self.remote()
        self.host(r=route(endpoint, file("out")))
        for data in (b"a\nb\n", b"c\n"):
            with server.accept()[0] as link:
                link.sendall(data)
        self.until(lambda: self.lines() == ["a", "b", "c"])

    def test_an_output_rejects_what_does_not_fit_into_a_datagram(self):
        server = self.enterContext(socket.socket(type=socket.SOCK_DGRAM))
        server.bind(("127.0.0.1", 0))
        server.settimeout(bridge.PATIENCE)
        endpoint = {"socket": {"url": f"udp://127.0.0.1:{server.getsockname()[1]}", "format": "datagram"}}
        running = self.host(r=route(self.append(["a", "x" * 70_000, "b"]), endpoint))
        self.assertCountEqual([server.recv(100), server.recv(100)], [b"a", b"b"])
        self.until_rejected(running, 1)

    def test_a_drain_ends_only_when_the_kernel_has_sent_everything(self):
        server, endpoint = self.remote()
        server.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
        lines = [f"{n:099}" for n in range(500)]
        running = self.host("--drain", r=route(self.append(lines), endpoint))
        with server.accept()[0] as link, link.makefile() as stream:
            link.settimeout(bridge.PATIENCE)
            self.until(lambda: running.process.poll() is not None or self.status(running).get("received") == len(lines))
            link.sendall(b"this would reset a closed socket\n")
            self.assertEqual([stream.readline().strip() for _ in lines], lines)
        self.assertEqual(running.end(), 0, running.text)

    def test_a_check_does_not_connect_an_input(self):
        server, endpoint = self.remote()
        done = self.check(endpoint, None, "--connect")
        self.assertEqual((done.returncode, "not tried" in done.stdout), (0, True), done.stdout + done.stderr)
        server.setblocking(False)
        self.assertRaises(BlockingIOError, server.accept)

    def test_an_output_does_not_divide_a_payload(self):
        server, endpoint = self.remote()
        self.write("in", "a;b\nc;d;")
        running = self.host(r=route(file("in", delimiter=";"), endpoint))
        with server.accept()[0] as link, link.makefile("rb") as stream:
            link.settimeout(bridge.PATIENCE)
            self.assertEqual(stream.read(4), b"a\nd\n")
            self.until_rejected(running, 1)

    def test_tls_requires_the_client_certificate(self):
        running = self.collect(tls=self.certificates("server") | {"ca_file": "ca.pem"})
        self.enterContext(self.client_tls().wrap_socket(self.connect(), server_hostname="localhost"))
        self.assertTrue(running.wait_for("a connection was cut"))
        with self.client_tls("client").wrap_socket(self.connect(), server_hostname="localhost") as link:
            link.sendall(b"python\n")
        self.send(["ours"], {"socket": {"url": f"tls://localhost:{self.port}", "tls": self.certificates("client") | {"ca_file": "ca.pem"}}})
        self.assertCountEqual(self.records(2), [b"python", b"ours"])

    def test_connections_are_joined_separately(self):
        self.collect(record_start="^[0-9]", record_timeout="100ms")
        self.connect().sendall(b"1\n a\n")
        self.connect().sendall(b" b\n2\n c\n")
        self.assertCountEqual(self.records(3), [b"1\n a", b" b", b"2\n c"])

    def test_long_and_truncated_frames_are_dead_letters(self):
        running = self.collect(format="rdw", length_prefix="uint32", length_includes_rdw=False, max_message_bytes=100)
        with self.connect() as link:
            link.sendall(b"\0\x10\0\0" + bytes(1 << 20) + b"\0\0\0\2ok\0\0\0\5cut")
        self.until_rejected(running, 2)
        self.assertEqual(self.records(1), [b"ok"])

    def test_half_a_line_is_a_dead_letter(self):
        running = self.collect()
        with self.connect() as link:
            link.sendall(b"whole\nhal")
        self.until_rejected(running, 1)
        self.assertEqual(self.records(1), [b"whole"])

    def test_a_connection_over_the_limit_waits(self):
        running = self.collect(max_connections=1)
        with self.connect() as first:
            self.connect().sendall(b"second\n")
            self.assertTrue(running.wait_for("max_connections is reached"))
            first.sendall(b"first\n")
        self.assertEqual(self.records(2), [b"first", b"second"])

    def test_an_idle_connection_is_closed(self):
        self.collect(idle_timeout="100ms")
        self.assertEqual(web.read_to_end(self.connect()), b"")

    def test_datagrams_that_the_kernel_drops_are_counted(self):
        running = self.collect(listen=f"udp://127.0.0.1:{self.port}", format="datagram")
        running.process.send_signal(signal.SIGSTOP)
        os.waitpid(running.process.pid, os.WUNTRACED)
        with socket.socket(type=socket.SOCK_DGRAM) as sender:
            for _ in range(400):
                sender.sendto(b"x" * 60_000, ("127.0.0.1", self.port))
        running.process.send_signal(signal.SIGCONT)
        self.assertTrue(running.wait_for("the kernel has dropped datagrams"), running.text)
        self.stop(running)
        self.assertGreater(self.counts(running)["datagrams_dropped"], 0)

    def send_datagrams(self, *datagrams):
        with socket.socket(type=socket.SOCK_DGRAM) as sender:
            for datagram in datagrams:
                sender.sendto(datagram, ("127.0.0.1", self.port))

    def parse_syslog(self, **options):
        source = self.listener(listen=f"udp://127.0.0.1:{self.port}", format="syslog")
        steps = [{"transform": "parseSyslog($bytes).message"}]
        return self.until_state(self.host(r=route(source, file("out"), steps=steps, **options)))

    def test_the_dead_letters_of_one_sender_do_not_pause_the_others(self):
        running = self.parse_syslog()
        for count in range(100, 1200, 100):  # so many fit into the socket
            self.send_datagrams(*[b"no priority"] * 100)
            self.until_rejected(running, count)
        self.send_datagrams(b"<13>Mar  1 10:00:00 h app: caf\xe9", b"<189>date=2026-03-01 action=accept")
        self.until_rejected(running, 1101)
        self.until(lambda: self.lines() == ['"date=2026-03-01 action=accept"'])

    def test_a_full_dead_letter_store_does_not_pause_the_other_senders(self):
        running = self.parse_syslog(dead_letters={"max_bytes": 1})
        self.send_datagrams(b"no priority")
        self.assertTrue(running.wait_for("messages that fail are discarded"), running.text)
        self.send_datagrams(b"<13>good")
        self.until(lambda: self.lines() == ['"good"'])
        self.stop(running)
        ledger = running.ledgers()["r"]
        self.assertEqual((ledger["discarded"], ledger["dead_lettered"], ledger["returned"]), (1, 0, 0))

    def test_dead_letters_still_pause_senders_that_can_wait(self):
        running = self.until_state(self.host(r=route(self.listener(), file("out"), steps=[{"transform": "parseSyslog($bytes)"}])))
        with socket.create_connection(("127.0.0.1", self.port)) as sender:
            sender.sendall(b"no priority\n" * 1000)
            self.until_state(running, "paused")

    def test_a_stop_reports_the_datagrams_that_a_paused_route_discards(self):
        running = self.parse_syslog(dead_letters={"stop_after": 1})
        self.send_datagrams(b"no priority")
        self.until_state(running, "paused")
        self.send_datagrams(*[b"<13>lost"] * 20)
        running.process.terminate()
        running.end()
        self.assertIn("stops with 20 unread datagrams", running.text)

    def test_both_sides_are_at_most_once(self):
        for ends in ((self.listener(), file("out")), (self.append(["a"]), self.remote()[1])):
            self.assertIn("at most once", self.check(*ends, "--json").stdout)


if __name__ == "__main__":
    bridge.main()
