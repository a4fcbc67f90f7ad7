"""Qpid JMS for tests. All clients of a process share one JVM, which runs JmsDriver.java.

A message is a dict. It has `kind` (text, the default, bytes, object, map, stream or none), `body`, `properties`, `correlation_id`, `type`,
`reply_to`, `priority`, `delivery_mode` and `ttl`. Once sent, it also has `message_id`, `destination`, `timestamp` and `expiration`.
A value is None, a str, bytes, or a Java class and its text, such as ("Integer", "5"). A destination is an address, or topic:ADDRESS."""

import atexit
import functools
import hashlib
import pathlib
import shutil
import subprocess
import tempfile
import threading
import urllib.parse
import uuid

import amqp1_servers
import servers

NON_PERSISTENT, PERSISTENT = 1, 2
JAVA = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xmx256m", "-Dslf4j.internal.verbosity=ERROR"]
NUMERIC_FIELDS = {"priority", "delivery_mode", "timestamp", "expiration"}
LOCK = threading.Lock()


def compiled(source):
    """Returns a class path with Qpid JMS and the classes of a source file."""
    classes = pathlib.Path(servers.CACHE, "jms-classes-" + hashlib.sha256(source.read_bytes()).hexdigest()[:16])
    if not classes.exists():
        scratch = pathlib.Path(tempfile.mkdtemp(dir=servers.CACHE))
        subprocess.run(["javac", "-J-XX:TieredStopAtLevel=1", "-cp", amqp1_servers.JMS_CLASSPATH, "-d", scratch, source], check=True)
        try:
            scratch.rename(classes)
        except OSError:  # another test has compiled it meanwhile
            shutil.rmtree(scratch)
    return f"{classes}:{amqp1_servers.JMS_CLASSPATH}"


@functools.cache
def driver():
    classpath = compiled(pathlib.Path(__file__).with_name("JmsDriver.java"))
    process = subprocess.Popen([*JAVA, "-cp", classpath, "JmsDriver"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    atexit.register(process.communicate)
    atexit.register(process.kill)
    return process


def format_value(value):
    if value is None:
        return "null:"
    if isinstance(value, bytes):
        return "bytes:" + value.hex()
    return "String:" + value if isinstance(value, str) else ":".join(value)


def parse_value(typed):
    java_class, text = typed.split(":", 1)
    if java_class == "null":
        return None
    if java_class == "bytes":
        return bytes.fromhex(text)
    return text if java_class == "String" else (java_class, text)


def form_of(message):
    form = {"kind": "text", **message}
    body = form.pop("body", None)
    values = {f"property.{name}": value for name, value in form.pop("properties", {}).items()}
    if form["kind"] == "map":
        values |= {f"entry.{name}": value for name, value in body.items()}
    elif form["kind"] == "stream":
        values |= {f"item.{index}": value for index, value in enumerate(body)}
    else:
        values["body"] = body
    return form | {name: format_value(value) for name, value in values.items()}


def message_of(form):
    message = {"body": {"map": {}, "stream": []}.get(form["kind"]), "properties": {}}
    for field, text in form.items():
        group, _, name = field.partition(".")
        if group == "property":
            message["properties"][name] = parse_value(text)
        elif group == "entry":
            message["body"][name] = parse_value(text)
        elif group == "item":
            message["body"].append(parse_value(text))
        elif group == "body":
            message["body"] = parse_value(text)
        else:
            message[field] = int(text) if field in NUMERIC_FIELDS else text
    return message


def read_form():
    line = driver().stdout.readline()
    assert line, "the JMS driver has exited"
    return dict(urllib.parse.parse_qsl(line.strip(), keep_blank_values=True))


class Client:
    """One JMS connection. Calls of all clients run one at a time; services run in the background."""

    def __init__(self, server, url_options=""):
        self.name = uuid.uuid4().hex
        url = f"{server.url(port=server.port)}?jms.connectTimeout=120000&jms.receiveNoWaitLocalOnly=true{url_options and '&'}{url_options}"
        self.call("connect", {"url": url, "username": server.username, "password": server.password})

    def call(self, command, arguments, messages=()):
        forms = [{"command": command, "client": self.name, "messages": len(messages), **arguments}, *map(form_of, messages)]
        with LOCK:
            for form in forms:
                fields = {name: value for name, value in form.items() if value is not None}
                print(urllib.parse.urlencode(fields), file=driver().stdin, flush=True)
            response = read_form()
            assert "error" not in response, response["error"]
            return [message_of(read_form()) for _ in range(int(response["messages"]))]

    def send(self, destination, messages):
        """Returns the messages as they were sent."""
        return self.call("send", {"to": destination}, messages)

    def receive(self, destination, count, selector=None):
        """The consumer stays open, so a count of 0 subscribes to a topic."""
        return self.call("receive", {"from": destination, "count": count, "selector": selector})

    def request(self, destination, messages):
        """Like send, with this client's temporary queue as JMSReplyTo."""
        return self.call("request", {"to": destination}, messages)

    def replies(self, count):
        return self.call("replies", {"count": count})

    def poll(self, destination=None):
        """Returns what has arrived, by default on the temporary queue."""
        return self.call("receive" if destination else "replies", {"from": destination})

    def serve(self, destination, prefix="", correlate="correlation_id"):
        """Answers each request with a TextMessage of the prefix and its body. `correlate` may also be "message_id"."""
        self.call("serve", {"from": destination, "prefix": prefix, "correlate": correlate})

    def close(self):
        """Also deletes the temporary queue and stops the services."""
        self.call("close", {})
