"""shared_server.py start|stop TYPE RECORD: the CTest fixture behind Server.shared().

A background process owns the server while the file RECORD exists and CTest runs, so an interrupted run leaves no server behind."""

import json
import os
import pathlib
import select
import sys
import time

import search_servers
import servers


def kind_of(name):
    if name == "amqp1":
        import amqp1_servers  # needs a client library that only this plugin's tests install

        return amqp1_servers.Artemis
    if name == "opensearch":
        return search_servers.OpenSearch
    return next(kind for kind in servers.ALL if kind.type == name)


def serve(kind, record, ctest, ready):
    os.setsid()
    with kind() as server:
        record.write_text(json.dumps({"folder": str(server.folder), "port": server.port}))
        nowhere = os.open(os.devnull, os.O_RDWR)
        for stream in (0, 1, 2):  # CTest waits until they are closed
            os.dup2(nowhere, stream)
        os.write(ready, b"1")
        while record.exists():
            has_ended, _, _ = select.select([ctest], [], [], 0.2)
            if has_ended:
                break


def start(kind, record):
    os.closerange(3, 1024)  # CTest also waits for the pipes that a test inherits
    ctest = os.pidfd_open(os.getppid())
    waiting, ready = os.pipe()
    if os.fork() == 0:
        serve(kind, record, ctest, ready)
        return
    os.close(ready)
    if not os.read(waiting, 1):
        sys.exit(f"the shared {kind.type} server did not start")


def stop(record):
    folder = pathlib.Path(json.loads(record.read_text())["folder"])
    record.unlink()
    while folder.exists():
        time.sleep(0.05)


if __name__ == "__main__":
    step, name, path = sys.argv[1:]
    if step == "start":
        start(kind_of(name), pathlib.Path(path))
    else:
        stop(pathlib.Path(path))
