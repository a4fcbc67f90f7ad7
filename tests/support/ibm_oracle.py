"""IBM's Java classes as the reference for JMS messages, headers, code pages, constants and structures. See docs/components/ibm-mq.md.

A message is a dictionary of descriptor fields and `data`, as mqi.Program puts and gets it.
"""
import atexit
import collections
import fcntl
import functools
import hashlib
import json
import pathlib
import subprocess
import tempfile
import threading
import time

import mqi
import servers

HOME = pathlib.Path(servers.CACHE) / "ibm-oracle"
SOURCES = sorted(pathlib.Path(__file__).resolve().with_name("ibm-oracle").glob("*.java"))
JAVA_OPTIONS = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx512m"]
KINDS = {str: "text", bytes: "bytes", dict: "map", list: "stream", type(None): "none"}
JAVA_TYPES = {str: "string", bool: "boolean", float: "double", type(None): "null"}
READERS = {"null": lambda _: None, "bytes": bytes.fromhex, "boolean": lambda text: text == "true", "float": float, "double": float,
           "byte": int, "short": int, "int": int, "long": int}

# A value of a Java type that Python does not distinguish: byte, short, long, float or char.
Typed = collections.namedtuple("Typed", "type value")


class Refused(Exception):
    """IBM's classes threw an exception."""


def to_java(value):
    if isinstance(value, Typed):
        return [value.type, str(value.value)]
    if isinstance(value, bytes):
        return ["bytes", value.hex()]
    if type(value) is int:
        return ["int" if -2**31 <= value < 2**31 else "long", str(value)]
    return [JAVA_TYPES[type(value)], str(value)]


def from_java(pair):
    return READERS.get(pair[0], str)(pair[1])


def map_values(function, dictionary):
    return {name: function(value) for name, value in dictionary.items()}


def uri_of(destination):
    return destination if destination is None or "://" in destination else "queue:///" + destination


def compiled_classes():
    """Compiles each version of the sources once for all tests."""
    if not HOME.with_suffix(".done").exists():
        raise FileNotFoundError("IBM's Java client is missing: run tests/support/install-ibm-oracle.sh")
    digest = hashlib.sha256(b"".join(source.read_bytes() for source in SOURCES)).hexdigest()
    classes = HOME / f"classes-{digest[:16]}"
    with open(HOME / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not classes.exists():
            partial = classes.with_suffix(".partial")
            options = ["-J" + option for option in JAVA_OPTIONS]
            subprocess.run(["javac", *options, "-proc:none", "-cp", f"{HOME}/*", "-d", partial, *SOURCES], check=True)
            partial.rename(classes)
    return classes


class Oracle:
    """One JVM, which ends with its standard input. Any thread may call it."""

    def __init__(self):
        command = ["java", *JAVA_OPTIONS, "-cp", f"{compiled_classes()}:{HOME}/*", "Oracle"]
        self.folder = tempfile.TemporaryDirectory()  # IBM's classes write diagnostics to the working directory
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, cwd=self.folder.name)
        self.lock = threading.Lock()

    def close(self):
        self.process.kill()
        self.process.communicate()
        self.folder.cleanup()

    def call(self, operation, **arguments):
        with self.lock:
            self.process.stdin.write(json.dumps({"operation": operation} | arguments).encode() + b"\n")
            self.process.stdin.flush()
            line = self.process.stdout.readline()
        if not line:
            raise EOFError(f"the oracle ended with status {self.process.wait()}")
        response = json.loads(line)
        if "errors" in response:
            raise Refused(": ".join(response["errors"]))
        return response["result"]

    def write_jms(self, body, kind=None, *, correlation_id=None, reply_to=None, type=None, destination="Q", priority=4, persistent=True,
                  expiration=0, timestamp=None, properties=None, ccsid=1208, encoding=273, target="jms"):
        """The message that a JMS producer puts. Times are milliseconds since 1970. With the target "mq", it has no MQRFH2."""
        kind = kind or KINDS[body.__class__]
        if kind == "map":
            content = list(map_values(to_java, body).items())
        elif kind == "stream":
            content = [to_java(element) for element in body]
        else:
            content = to_java(body)
        fields = {
            "JMSCorrelationIDAsBytes" if isinstance(correlation_id, bytes) else "JMSCorrelationID": correlation_id,
            "JMSReplyToAsString": uri_of(reply_to),
            "JMSDestinationAsString": uri_of(destination),
            "JMSType": type,
            "JMSPriority": priority,
            "JMSDeliveryMode": 2 if persistent else 1,
            "JMSExpiration": expiration,
            "JMSTimestamp": int(time.time() * 1000) if timestamp is None else timestamp,
        }
        fields = {name: to_java(value) for name, value in fields.items() if value is not None}
        result = self.call("write_jms", kind=kind, body=content, fields=fields, properties=map_values(to_java, properties or {}),
                           ccsid=ccsid, encoding=encoding, target=target)
        return mqi.fields_of(bytes.fromhex(result["descriptor"])) | {"data": bytes.fromhex(result["data"])}

    def read_jms(self, message):
        """What a JMS consumer sees. The body of an ObjectMessage stays serialized."""
        fields = {name: value for name, value in message.items() if name in mqi.DESCRIPTOR}
        result = self.call("read_jms", descriptor=mqi.descriptor(**fields).raw.hex(), data=message["data"].hex())
        if result["kind"] == "map":
            body = map_values(from_java, result["body"])
        elif result["kind"] == "stream":
            body = [from_java(element) for element in result["body"]]
        else:
            body = from_java(result["body"])
        return map_values(from_java, result["fields"]) | {
            "kind": result["kind"],
            "body": body,
            "properties": map_values(from_java, result["properties"]),
            "property_types": map_values(lambda pair: pair[0], result["properties"]),
        }

    def write_header(self, name, encoding=546, ccsid=1208, *, folders=(), pairs=None, **fields):
        """The bytes of a class of com.ibm.mq.headers. `folders` are those of an MQRFH2, and `pairs` those of an MQRFH."""
        return bytes.fromhex(self.call("write_header", name=name, encoding=encoding, ccsid=ccsid, folders=folders,
                                       pairs=list((pairs or {}).items()), fields=map_values(to_java, fields)))

    def read_header(self, name, data, encoding=546, ccsid=1208):
        """The fields of the header without their padding, and the data after it."""
        result = self.call("read_header", name=name, encoding=encoding, ccsid=ccsid, data=data.hex())
        fields = map_values(from_java, result["fields"])
        fields = map_values(lambda value: value.rstrip(" \0") if isinstance(value, str) else value, fields)
        if "folders" in result:
            fields["folders"] = [folder.rstrip() for folder in result["folders"]]
        return fields, data[result["size"]:]

    def encode(self, text, ccsid):
        return bytes.fromhex(self.call("encode", text=text, ccsid=ccsid))

    def decode(self, data, ccsid):
        return self.call("decode", data=data.hex(), ccsid=ccsid)

    def code_pages(self):
        """The name of the Java charset for each CCSID."""
        return dict(sorted((int(ccsid), name) for ccsid, name in self.call("code_pages").items()))

    def characters(self, ccsid):
        """The bytes of each character that the code page has in the Basic Multilingual Plane."""
        result = self.call("characters", ccsid=ccsid)
        return dict(zip(result["text"], map(bytes.fromhex, result["codes"].split()), strict=True))

    def constants(self):
        return map_values(from_java, self.call("constants"))

    def structure(self, name, **fields):
        """The bytes of an MQI structure with these fields, and with initial values in the others."""
        return bytes.fromhex(self.call("structure", name=name, fields=map_values(to_java, fields)))


@functools.cache
def shared():
    """The oracle of this process."""
    oracle = Oracle()
    atexit.register(oracle.close)
    return oracle
