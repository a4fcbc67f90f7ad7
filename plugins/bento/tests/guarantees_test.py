"""The faults of the guarantee suite on Pulsar and OpenSSH, and ten kills each of the child and of the host."""

import contextlib
import os
import pathlib
import signal

import bridge
import faults
import suite
import systems
from cell import Cell
from link import Link

SHARED_FAULTS = ("crash", "cut", "server_crash", "stall", "refused_message", "pause")


def runners_below(pid):
    for child in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            name, _, fields = pathlib.Path(f"/proc/{child}/stat").read_text().rpartition(") ")
            if int(fields.split()[1]) == pid:
                yield from [int(child)] if name.endswith("(mqbridge-bento") else runners_below(int(child))


def kills(cell):
    cell.assertTrue(cell.promise.is_lossless)
    slowed = {"input": faults.limited(cell.source.input(), 200)}
    faults.begin(cell, **slowed)
    for _ in range(10):
        faults.send_and_await_first(cell, 60)
        (runner,) = runners_below(cell.host.process.pid)
        os.kill(runner, signal.SIGKILL)
        cell.interrupted()
        faults.send_and_await_first(cell, 60)
        cell.kill()
        cell.run_route(**slowed)
    cell.transfer(20)
    cell.verify()


def table_of(kind, server):
    class Table(Cell):
        @classmethod
        def setUpClass(cls):
            cls.secrets = {}
            cls.link = cls.enterClassContext(Link())
            cls.server = server(front=cls.link.port)
            cls.link.target = cls.server.port
            cls.enterClassContext(cls.server)

    shared = [fault for fault in faults.FAULTS if fault.name in SHARED_FAULTS]
    for fault in [*shared, faults.Fault("kills", kills, faults.BOTH)]:
        for side in fault.sides:
            setattr(Table, f"test_{kind.__name__}_{side}_{fault.name}", suite.test_of(kind, side, fault))
    return Table


Pulsar = table_of(systems.Pulsar, systems.PulsarServer)
Sftp = table_of(systems.Sftp, systems.OpenSsh)

if __name__ == "__main__":
    bridge.PATIENCE = 120
    bridge.main()
