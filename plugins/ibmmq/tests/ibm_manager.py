"""The queue manager of the oracle tests: the one that the MQB_TEST_IBMMQ_… variables name, or else the simulated one."""
import contextlib
import ctypes
import os
import struct
import unittest

import ibm_oracle
import mqi
import routes
import servers

PREFIX = "MQB_TEST_IBMMQ_"
CONNECTION_OPTIONS = ("url", "queue_manager", "channel", "username", "password")
IS_EXTERNAL = any(name.startswith(PREFIX) for name in os.environ)
QUEUES = IN, OUT, BACK, REPLIES = [os.environ.get(PREFIX + "QUEUE_PREFIX", "MQB.TEST.") + name for name in ("IN", "OUT", "BACK", "REPLIES")]
CLIENT_BINDING, INPUT_SHARED, OUTPUT, INQUIRE = 0x800, 2, 16, 32
FORCE_RFH2, PROPERTIES_IN_HANDLE, CONVERT = 0x2000000, 0x8000000, 0x4000
NO_MESSAGE, NO_PROPERTY = 2033, 2471
STRING, BYTE_STRING, NULL = 1024, 8, 2
NUMBER_LAYOUTS = {4: "?3x", 16: "b", 32: "h", 64: "i", 128: "q", 256: "f", 512: "d"}


def ibm_structure(name, **fields):
    return ctypes.create_string_buffer(ibm_oracle.shared().structure(name, **fields))


def point_to(structure, offset, buffer, layout="P4xi"):
    """Sets a pointer and the length that follows it. The structure keeps the buffer alive."""
    vars(structure).setdefault("buffers", []).append(buffer)
    struct.pack_into(layout, structure, offset, ctypes.addressof(buffer), len(buffer) - 1)


def set_variable_text(structure, offset, text):
    """Fills an MQCHARV."""
    point_to(structure, offset, ctypes.create_string_buffer(text.encode()), "P8xi")
    struct.pack_into("i", structure, offset + 20, 1208)
    return structure


class Client(mqi.Program):
    """A program with a client connection, selectors, conversion and message handles. It opens each queue once."""

    def __init__(self, url, queue_manager, channel, username=None, password="", token=None, application=""):
        self.library = ctypes.CDLL(os.environ["MQB_IBMMQ_LIBRARY"])
        self.handle = ctypes.c_int()
        self.objects = {}
        definition = ibm_structure("MQCD", Version=9, ChannelName=channel, ConnectionName=url)
        login = mqi.structure(104, "4s2i", b"CSP ", 3 if token else 1, 2 if token else 1 if username else 0)
        for offset, text in ((16, username), (40, password), (88, token)):
            if text:
                point_to(login, offset, ctypes.create_string_buffer(text.encode()))
        options = mqi.structure(256, "4s2i4xQ168xQ24x28s", b"CNO ", 7 if application else 5, CLIENT_BINDING, ctypes.addressof(definition),
                                ctypes.addressof(login), application.encode().ljust(28))
        self.call("MQCONNX", queue_manager.encode().ljust(48), options, ctypes.byref(self.handle))

    def open(self, queue, options, selector=""):
        key = queue, options, selector
        if key not in self.objects:
            descriptor = ibm_structure("MQOD", Version=4, ObjectName=queue)
            if selector:
                set_variable_text(descriptor, 368, selector)
            handle = ctypes.c_int()
            self.call("MQOPEN", self.handle, descriptor, options, ctypes.byref(handle))
            self.objects[key] = handle
        return self.objects[key]

    def depth(self, queue):
        current_depth, depth = ctypes.c_int(3), ctypes.c_int()
        self.call("MQINQ", self.handle, self.open(queue, INQUIRE), 1, ctypes.byref(current_depth), 1, ctypes.byref(depth), 0, None)
        return depth.value

    def receive(self, queue, options=FORCE_RFH2, selector="", message_handle=0, room=1 << 19, **wanted):
        """The next message with the `warning` of the call, or None."""
        descriptor, data = mqi.descriptor(**wanted), ctypes.create_string_buffer(room)
        get_options = mqi.structure(112, "4s2i92xq", b"GMO ", 4, options | mqi.NO_SYNCPOINT, message_handle)
        size, code, reason = ctypes.c_int(), ctypes.c_int(), ctypes.c_int()
        source = self.open(queue, INPUT_SHARED, selector)
        self.library.MQGET(self.handle, source, descriptor, get_options, room, data, *map(ctypes.byref, (size, code, reason)))
        if reason.value == NO_MESSAGE:
            return None
        if code.value == 2 or size.value > room:
            raise mqi.Failed(reason.value)
        return mqi.fields_of(descriptor) | {"data": data[:size.value], "warning": reason.value}

    def receive_all(self, queue, **options):
        return list(iter(lambda: self.receive(queue, **options), None))

    def new_message_handle(self):
        handle = ctypes.c_int64()
        self.call("MQCRTMH", self.handle, ibm_structure("MQCMHO"), ctypes.byref(handle))
        return handle

    def receive_with_properties(self, queue):
        """The next message, with the `properties` that MQINQMP lists."""
        handle = self.new_message_handle()
        message = self.receive(queue, PROPERTIES_IN_HANDLE, message_handle=handle.value)
        properties = {}
        while entry := self.inquire_property(handle, is_first=not properties):
            properties[entry[0]] = entry[1]
        return message | {"properties": properties}

    def inquire_property(self, handle, is_first):
        name, value = ctypes.create_string_buffer(4096), ctypes.create_string_buffer(4096)
        inquire_next, convert_value = 8, 32
        options = mqi.structure(64, "4s4i", b"IMPO", 1, convert_value | (0 if is_first else inquire_next), 546, 1208)
        point_to(options, 32, name)
        pattern = set_variable_text(ctypes.create_string_buffer(24), 0, "%")
        kind, size = ctypes.c_int(), ctypes.c_int()
        try:
            self.call("MQINQMP", self.handle, handle, options, pattern, ibm_structure("MQPD"), ctypes.byref(kind), len(value), value,
                      ctypes.byref(size))
        except mqi.Failed as failure:
            if failure.args[0] != NO_PROPERTY:
                raise
            return None
        if kind.value in NUMBER_LAYOUTS:
            return name.value.decode(), struct.unpack_from(NUMBER_LAYOUTS[kind.value], value)[0]
        return name.value.decode(), {STRING: bytes.decode, BYTE_STRING: bytes, NULL: lambda _: None}[kind.value](value[:size.value])

    def put_with_properties(self, queue, data, properties, **fields):
        """Sets string properties with MQSETMP."""
        handle = self.new_message_handle()
        for name, value in properties.items():
            variable = set_variable_text(ctypes.create_string_buffer(24), 0, name)
            options = mqi.structure(20, "4s4i", b"SMPO", 1, 0, 546, 1208)
            self.call("MQSETMP", self.handle, handle, options, variable, ibm_structure("MQPD"), STRING, len(value.encode()), value.encode())
        options = mqi.structure(184, "4s2i148xq12xi", b"PMO ", 3, mqi.NO_SYNCPOINT, handle.value, 9)
        self.call("MQPUT", self.handle, self.open(queue, OUTPUT), mqi.descriptor(**fields), options, len(data), data)


class ExternalManager:
    """The queue manager that the variables name. A test that has to administer it is skipped."""

    def __init__(self):
        required = ["MQB_IBMMQ_LIBRARY", *(PREFIX + name for name in ("URL", "QUEUE_MANAGER", "CHANNEL"))]
        if missing := [name for name in required if not os.environ.get(name)]:
            raise ValueError(f"to test your own queue manager, also set {', '.join(missing)}")
        self.connection = {option: value for option in CONNECTION_OPTIONS if (value := os.environ.get(PREFIX + option.upper()))}

    def input(self, queue, /, **options):
        if queue not in QUEUES or options.keys() & {"topic", "token"}:
            raise unittest.SkipTest("needs another queue, a topic or a token")
        return {"ibmmq": self.connection | {"queue": queue, "wait_timeout": "100ms"} | options}

    def output(self, queue, /, **options):
        return self.input(queue, **{"target": "mq"} | options)

    def sql(self, *_):
        raise unittest.SkipTest("administers the simulated queue manager")


class Case(routes.Case):
    """Has the empty QUEUES and a `program` that is connected to their queue manager."""

    def setUp(self):
        super().setUp()
        self.oracle = ibm_oracle.shared()
        if IS_EXTERNAL:
            self.server = ExternalManager()
            self.connection = self.server.connection
        else:
            self.server = self.enterContext(servers.QueueManager())
            self.connection = {"url": self.server.url(), "queue_manager": "QM1", "channel": "APP.SVRCONN"}
            for queue in QUEUES:
                self.alter(queue)
        self.program = self.enterContext(contextlib.closing(Client(**self.connection)))
        for queue in QUEUES:
            self.assertEqual(self.depth(queue), 0, f"{queue} must be empty, because the tests remove all messages from it")
        self.name = IN
        self.source = self.server.input(IN)

    def tearDown(self):
        if IS_EXTERNAL:
            self.doCleanups()  # ends the hosts first, which returns their uncommitted messages
            with contextlib.closing(Client(**self.connection)) as program:
                for queue in QUEUES:
                    program.receive_all(queue)
        else:
            misuses = self.sql("SELECT * FROM calls WHERE reason IN (2018, 2019, 2026, 2044, 2046, 2173, 2186, 2460)")
            self.assertEqual(misuses, [], "rules of the MQI")

    def sql(self, statement, *values):
        return self.server.sql(statement, *values)

    def alter(self, queue=IN, **attributes):
        self.sql("INSERT OR IGNORE INTO queues (name) VALUES (?)", queue)
        for name, value in attributes.items():
            self.sql(f"UPDATE queues SET {name} = ? WHERE name = ?", value, queue)

    def depth(self, queue=IN):
        return self.program.depth(queue)

    def put(self, *bodies, **fields):
        for body in bodies:
            self.program.put(IN, body if isinstance(body, bytes) else body.encode(), **fields)

    def uri_of(self, queue):
        return f"queue://{self.connection['queue_manager']}/{queue}"
