"""mqi: a program of the old school at the queue manager: no message handles, and the published offsets instead of our headers."""
import ctypes
import os
import struct

DESCRIPTOR = {"version": (4, "i"), "report": (8, "i"), "type": (12, "i"), "expiry": (16, "i"), "feedback": (20, "i"), "encoding": (24, "i"), "ccsid": (28, "i"),
              "format": (32, "8s"), "priority": (40, "i"), "persistence": (44, "i"), "id": (48, "24s"), "correlation": (72, "24s"), "backouts": (96, "i"),
              "reply_to": (100, "48s"), "reply_manager": (148, "48s"), "identity": (240, "32s"), "origin": (320, "4s"), "application": (276, "28s"), "put_at": (304, "16s"), "group": (324, "24s"),
              "sequence": (348, "i"), "offset": (352, "i"), "flags": (356, "i"), "original_length": (360, "i")}
USUAL = {"version": 2, "type": 8, "expiry": -1, "format": b"", "encoding": 546, "ccsid": 1208, "persistence": 1, "sequence": 1, "original_length": -1}
SYNCPOINT, NO_SYNCPOINT, SET_ALL_CONTEXT = 2, 4, 0x800


class Failed(Exception):
    """With the reason."""


def structure(size, layout, *values):
    return ctypes.create_string_buffer(struct.pack("<" + layout, *values), size)


def descriptor(**fields):
    made = structure(364, "4s", b"MD  ")
    for name, value in (USUAL | fields).items():
        offset, layout = DESCRIPTOR[name]
        is_text = isinstance(value, bytes) and layout != "24s"
        struct.pack_into(layout, made, offset, value.ljust(struct.calcsize(layout)) if is_text else value)
    return made


def fields_of(descriptor):
    """The fields of an MQMD without their padding."""
    fields = {name: struct.unpack_from(form, descriptor, at)[0] for name, (at, form) in DESCRIPTOR.items()}
    return {name: value.rstrip(b"\0" if len(value) == 24 else b" \0") if isinstance(value, bytes) else value for name, value in fields.items()}


def rfh2(*folders, format=b"MQSTR"):
    padded = [folder.encode() + b" " * (-len(folder.encode()) % 4) for folder in folders]
    rest = b"".join(struct.pack("<i", len(folder)) + folder for folder in padded)
    return struct.pack("<4s4i8s2i", b"RFH ", 2, 36 + len(rest), 546, 1208, format.ljust(8), 0, 1208) + rest


class Program:
    def __init__(self):
        self.library, self.handle = ctypes.CDLL(os.environ["MQB_IBMMQ_LIBRARY"]), ctypes.c_int()
        self.call("MQCONNX", b"QM1".ljust(48), structure(12, "4s2i", b"CNO ", 1, 0x400), ctypes.byref(self.handle))

    def call(self, verb, *arguments):
        code, reason = ctypes.c_int(), ctypes.c_int()
        getattr(self.library, verb)(*arguments, ctypes.byref(code), ctypes.byref(reason))
        if code.value and verb != "MQDISC":
            raise Failed(reason.value)

    def close(self):
        if self.handle.value != -1:
            self.call("MQDISC", ctypes.byref(self.handle))

    def open(self, queue, options):
        opened = ctypes.c_int()
        self.call("MQOPEN", self.handle, structure(168, "4s2i48s", b"OD  ", 1, 1, queue.encode()), options, ctypes.byref(opened))
        return opened

    def put(self, queue, data, options=NO_SYNCPOINT, opened_for=16, **fields):
        """Returns the fields of the descriptor after the call, which include the new `id`."""
        sent = descriptor(**fields)
        self.call("MQPUT", self.handle, self.open(queue, opened_for), sent, structure(128, "4s2i", b"PMO ", 1, options), len(data), data)
        return fields_of(sent)

    def put_with_context(self, queue, data, **fields):
        self.put(queue, data, NO_SYNCPOINT | SET_ALL_CONTEXT, 16 | SET_ALL_CONTEXT, **fields)

    def get(self, queue, options=NO_SYNCPOINT, wait_ms=0, room=1 << 16):
        """Its fields and its `data`."""
        got, data, size = descriptor(), ctypes.create_string_buffer(room), ctypes.c_int()
        self.call("MQGET", self.handle, self.open(queue, 2), got, structure(72, "4s3i", b"GMO ", 1, options | 1, wait_ms), room, data, ctypes.byref(size))
        return fields_of(got) | {"data": data.raw[:size.value]}
