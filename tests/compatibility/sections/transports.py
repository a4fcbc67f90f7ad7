"""Section 9 of behaviour.md: what is on a socket, in a spool and in the frames of ZeroMQ."""
import contextlib
import json
import os
import pathlib
import signal
import socket
import stat

import zmq

import bridge
from rows import FIRST_ID, Like, Row, envelope, saying, small_id
from scratch import ENVELOPES, IN, file
from sections import tables

FRAME = (b"\x00\x00\x00\x80\x92"
         b"\x93\xd9\x24" + FIRST_ID.encode() + b'\xc4\x07{"v":1}\x82\xa5order\xa2o1\xa4part\xa1a'
         b"\x93\xd9\x24" + small_id(2).encode() + b"\xc4\x04text\x82\xa5order\xa2o1\xa4part\xa1b")


def envelopes(s, lines):
    return file(s.put("in", lines), format="normal")


def unix_socket(s):
    made = s.enterContext(socket.socket(socket.AF_UNIX))
    made.settimeout(bridge.PATIENCE)
    return made


def frame_sent(s):
    listener = unix_socket(s)
    listener.bind(f"{s.folder}/s.sock")
    listener.listen()
    s.drain(envelopes(s, ENVELOPES[:2]), {"memory": {"url": "ipc://${PWD}/s.sock"}})
    with listener.accept()[0] as connection, connection.makefile("rb") as stream:
        return stream.read()


def connected(s, running, path):
    client = unix_socket(s)
    s.until(lambda: running.wait_a_moment() and client.connect_ex(str(path)) == 0)
    return client


def frame_received(s):
    frame = b"\x92\x93\xd9\x24" + FIRST_ID.encode() + b"\xa2hi\x81\xa1k\xa1v" + b"\x92\xa17\xa1x"
    running = s.start("copy", f"ipc://{s.folder}/s.sock", "file:out", "--limit", 2)
    with connected(s, running, s.folder / "s.sock") as client:
        client.sendall(len(frame).to_bytes(4, "big") + frame)
    return running.end(), s.records()


def named_socket(s):
    """Where /run cannot be written it is in XDG_RUNTIME_DIR. The name is that of the scratch folder, which no other run has."""
    folder = pathlib.Path("/run" if os.access("/run", os.W_OK) else s.folder) / "mq-bridge"
    path = folder / f"{s.folder.name}.sock"
    if not folder.exists():
        s.addCleanup(remove_if_empty, folder)
    command = [f"XDG_RUNTIME_DIR={s.folder}", bridge.BINARY, "copy", f"ipc://{path.stem}", "null:"]
    with contextlib.closing(bridge.Running(s.folder, command, binary="env")) as running:
        connected(s, running, path).close()
        mode = stat.filemode(path.stat().st_mode)
        running.process.send_signal(signal.SIGTERM)
        return mode, running.end(), list(folder.glob(path.name + "*"))


def remove_if_empty(folder):
    with contextlib.suppress(OSError):
        folder.rmdir()


def without_listener(s):
    """With a limit it fails; without one it is still there when a listener comes."""
    limited = s.attempt(file("in.jsonl"), {"memory": {"url": "ipc://${PWD}/s.sock"}}, startup_timeout_ms=300)
    waiting = s.start("copy", "file:in.jsonl?format=raw", f"ipc://{s.folder}/s.sock", "--drain")
    assert waiting.wait_for("s.sock"), waiting.text
    s.command("copy", f"ipc://{s.folder}/s.sock", "file:out?format=raw", "--limit", "5")
    return limited, waiting.end(), s.lines()


def spool(s):
    s.drain(envelopes(s, ENVELOPES[:1]), {"dir_spool": {"path": "spool"}})
    first = s.names("spool"), s.bytes("spool/000000000.bin"), json.loads(s.bytes("spool/000000000.json"))
    second = s.drain(envelopes(s, ENVELOPES[1:2]), {"dir_spool": {"path": "spool", "emit_done": "success"}}).names("spool")
    s.drain({"dir_spool": {"path": "spool", "stop_on_done": True}}, file("out"))
    return first, second, (s.lines(), s.names("spool"))


def pushed(s, source, count):
    """Metadata and other frames of each message, which are asked for when the program has ended."""
    with zmq.Context() as context, context.socket(zmq.PULL) as pull:
        pull.rcvtimeo = bridge.PATIENCE * 1000
        pull.bind(f"ipc://{s.folder}/z.sock")
        s.drain(source, {"zeromq": {"url": "ipc://${PWD}/z.sock", "socket_type": "push", "format": "raw_framed"}})
        messages = [pull.recv_multipart() for _ in range(count)]
    return [[json.loads(metadata), *frames] for metadata, *frames in messages]


ROWS = [
    Row("IPC frame of two", frame_sent, FRAME),
    Row("receiver fed", frame_received, (0, [envelope("hi", {"k": "v"}, FIRST_ID), {"message_id": small_id(7), "payload": "x"}])),
    Row("ipc://golden-t", named_socket, ("srw-------", 0, [])),
    Row("sender without listener", without_listener, ((1, saying("No such file or directory")), 0, IN),
        differs="logs the error and waits for a listener; with `startup_timeout_ms` it fails, exit 1"),
    Row("spool", spool,
        ((["000000000.bin", "000000000.json"], b'{"v":1}', {"message_id": FIRST_ID, "metadata": {"order": "o1", "part": "a"}}),
         ["000000000.bin", "000000000.json", "000000001.bin", "000000001.json", "DONE"],
         (['{"v":1}', "text"], ["DONE"]))),
    Row("spool done_file", lambda s: s.attempt(file("in.jsonl"), {"dir_spool": {"path": "spool", "done_file": "x.bin"}}),
        (2, Like("done_file.*payload.extension"))),
    Row("zeromq push raw_framed", lambda s: pushed(s, envelopes(s, ENVELOPES[:1]), 1), [[{"part": "a", "order": "o1"}, b'{"v":1}']]),
    Row("zeromq push in a drain", lambda s: [[payload.decode() for _, payload in pushed(s, file("in.jsonl"), 5)] for _ in range(4)],
        [IN] * 4, differs="everything arrives, in 4 of 4 runs"),
    *tables.ROWS,
]
