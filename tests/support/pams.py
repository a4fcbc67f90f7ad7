"""The MessageQ group of tests/pams, and a program on it that uses the published offsets instead of the plugin's header."""

import contextlib
import ctypes
import fcntl
import os
import sqlite3
import struct

import servers

PRIMARY, SECONDARY, MULTIREADER = -200, -201, -207
GROUP, LARGE = 7, -2
CONFIRMREQ, POSSDUPL, NOMOREMSG = 37, -158, 7


class Group(servers.Server):
    """Programs find the one that was started last."""

    type, script, has_socket = "messageq", "pams", False

    def start(self):
        os.environ.update(MQB_TEST_PAMS=str(self.folder), MQB_MESSAGEQ_LIBRARY=os.environ["MQB_TEST_BUILD"] + "/tests/pams/libpams.so")
        super().start()

    def stop(self, *_):
        self.sql("UPDATE bus SET state = -138")
        self.sql("UPDATE programs SET is_broken = 1")

    def sql(self, statement, *values):
        with (
            open(self.folder / "locks", "a") as locks,
            contextlib.closing(sqlite3.connect(self.folder / "bus.db", 60, isolation_level=None)) as bus,
        ):
            fcntl.lockf(locks, fcntl.LOCK_EX, 1)
            bus.execute("PRAGMA synchronous = OFF")
            return bus.execute(statement, values).fetchall()

    def define(self, name, kind=MULTIREADER):
        """Returns the number of the queue."""
        self.sql("INSERT INTO queues (name, type) SELECT ?1, ?2 WHERE ?1 NOT IN (SELECT name FROM queues WHERE name NOTNULL)", name, kind)
        return self.sql("SELECT number FROM queues WHERE name = ?", name)[0][0]

    def depth(self, name):
        return self.sql("SELECT count(*) FROM messages JOIN queues ON queue = number WHERE name = ?", name)[0][0]

    def input(self, name, **more):
        self.define(name)
        return {"messageq": {"queue": name} | more}

    output = input


class Failed(Exception):
    """Its argument is the status."""


def int32(value):
    return ctypes.byref(ctypes.c_int32(value))


def short(value):
    return ctypes.byref(ctypes.c_int16(value))


def address(queue, group=GROUP):
    return struct.pack("<HH", queue, group)


class Program:
    """Queues are numbers. A process has one program at a time."""

    def __init__(self, primary=""):
        self.library = ctypes.CDLL(os.environ["MQB_MESSAGEQ_LIBRARY"])
        self.area = ctypes.create_string_buffer(4 << 20)
        self.primary = self.attach(primary, PRIMARY)

    def call(self, name, *arguments):
        status = getattr(self.library, "pams_" + name)(*arguments)
        if status % 2 == 0:
            raise Failed(status)
        return status

    def close(self):
        self.call("exit")

    def attach(self, name, kind=MULTIREADER):
        attached = ctypes.create_string_buffer(4)
        self.call("attach_q", int32(-210 if name else -212), attached, int32(kind), name.encode(), int32(len(name)), *[None] * 5)
        return struct.unpack("<HH", attached)[0]

    def put(self, queue, data, cls=1, type=1, priority=0, recoverable=True, correlation=None, source=None):
        mode, action = (b"\x1a", b"\x04") if recoverable else (b"\x1d", b"\x05")
        size, large = (LARGE, int32(len(data))) if len(data) > 32767 else (len(data), None)
        self.call(
            "put_msg",
            data,
            bytes([priority]),
            address(queue),
            short(cls),
            short(type),
            mode,
            short(size),
            int32(0),
            ctypes.create_string_buffer(32),
            action,
            source and address(source, 0),
            large,
            correlation and correlation.ljust(32, b"\0"),
            None,
        )

    def get(self, queue=0, confirms=True):
        """Reads any attached queue by default. Returns None if there is no message."""
        source, block, show = (ctypes.create_string_buffer(size) for size in (4, 32, 100))
        cls, kind, size = ctypes.c_uint16(), ctypes.c_int16(), ctypes.c_int32()
        selection = int32(queue and -3 << 16 | queue)
        if (
            self.call(
                "get_msg",
                self.area,
                b"\0",
                source,
                ctypes.byref(cls),
                ctypes.byref(kind),
                short(LARGE),
                short(0),
                selection,
                block,
                show,
                int32(100),
                int32(len(self.area)),
                ctypes.byref(size),
                None,
            )
            == NOMOREMSG
        ):
            return None
        recoverable = struct.unpack_from("<i", block, 4)[0] in (CONFIRMREQ, POSSDUPL)
        if recoverable and confirms:
            self.call("confirm_msg", block.raw[8:16], int32(0), b"\0")
        priority, endian = struct.unpack_from("<2i", show, 60)
        return {
            "data": ctypes.string_at(self.area, size.value),
            "target": struct.unpack_from("<H", show, 40)[0],
            "source": struct.unpack("<HH", source)[0],
            "cls": cls.value,
            "type": kind.value,
            "priority": priority,
            "recoverable": recoverable,
            "endian": endian,
            "correlation": show.raw[68:].rstrip(b"\0"),
        }
