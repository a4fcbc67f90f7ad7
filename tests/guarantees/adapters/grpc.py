"""The four roles of the Bridge service, each with grpcio on the other side."""

import contextlib
import json
import time
import uuid

import grpc
import grpc_bridge
import peers
import servers
from endpoint import NAMES_MESSAGE, SIZE_LIMIT, Peer
from grpc_bridge import ACK, NACK, proto


class Listener(peers.Caller):
    input_row = 'grpc: {listen: "g:1"}'

    def create(self):
        self.client = grpc_bridge.Client(self.link.port)
        super().create()
        self.cell.addCleanup(self.client.close)

    def input(self):
        return {"grpc": self.address()}

    def deliver(self, payload):
        try:
            return grpc_bridge.status_of(self.client.publish(payload)) == ACK
        except (grpc.RpcError, ValueError):  # the latter after close()
            return False


class Topic(peers.Caller):
    output_row = 'grpc: {listen: "g:1"}'
    is_full = False
    failing = None
    fatal = ()
    fail_all = NAMES_MESSAGE

    def create(self):
        self.link.target = servers.free_port()
        self.client = grpc_bridge.Client(self.link.port)
        self.cell.enterContext(peers.repeating(self.consume))
        self.cell.addCleanup(self.client.close)

    def output(self):
        return {"grpc": self.address() | {"max_encoding_message_size": SIZE_LIMIT}}

    def consume(self):
        with contextlib.suppress(grpc.RpcError, ValueError):  # the latter after close()
            subscription = self.client.subscribe("reader")
            for message in subscription:
                number = json.loads(message.payload)["n"]
                if number in self.fatal:
                    subscription.cancel()
                    return
                status = NACK if self.is_full or number == self.failing else ACK
                if status == ACK:
                    self.arrived.append(message.payload)
                self.client.acknowledge(message, "reader", status)

    def fail_one(self, number):
        self.failing = number

    def disconnect_at(self, numbers):
        self.fatal = numbers

    @contextlib.contextmanager
    def full(self):
        self.is_full = True
        yield
        self.is_full = False


class Service(Peer):
    """The bridge is the client."""

    failing = None
    failure_needs_witness = True
    is_unavailable = False

    def fail_one(self, number):
        self.failing = number

    @contextlib.contextmanager
    def fail_all(self):
        self.is_unavailable = True
        yield
        self.is_unavailable = False

    def check_number(self, number, context):
        if self.is_unavailable or number == self.failing:
            context.abort(grpc.StatusCode.UNAVAILABLE, "its shard is down")

    def start_server(self, **handlers):
        self.link.target = self.cell.enterContext(contextlib.closing(grpc_bridge.Server(SIZE_LIMIT, **handlers))).port

    def authenticate(self, context):
        if dict(context.invocation_metadata())["authorization"] != "Bearer " + self.cell.secrets["password"]:
            context.abort(grpc.StatusCode.UNAUTHENTICATED, "the token has expired")

    def config(self, **options):
        return {"grpc": {"url": f"127.0.0.1:{self.link.port}", "token": self.secret()} | self.tls | options}


class Publisher(Service):
    output_row = 'grpc: {url: "http://g"}'
    is_main = True
    is_full = False
    full = Topic.full

    def create(self):
        self.start_server(**grpc_bridge.publish_methods(self.respond))

    def output(self):
        return self.config()

    def fail_one(self, number):
        self.repeats_at_failure = True
        super().fail_one(number)

    def respond(self, request, context):
        self.authenticate(context)
        self.check_number(json.loads(request.payload)["n"], context)
        if self.is_full:
            return grpc_bridge.ack(request, NACK)
        self.arrived.append(request.payload)
        return grpc_bridge.ack(request)


class Subscriber(Service):
    input_row = 'grpc: {url: "http://g"}'

    def create(self):
        self.messages = []
        self.acknowledged = set()
        self.start_server(Subscribe=self.subscribe, Acknowledge=self.acknowledge)

    def input(self):
        return self.config()

    def write(self, payloads):
        self.messages += [grpc_bridge.message(payload, str(uuid.uuid4())) for payload in payloads]

    def subscribe(self, _request, context):
        self.authenticate(context)
        position = 0
        while context.is_active():
            for message in self.messages[position:]:
                position += 1
                if message.id not in self.acknowledged:
                    yield message
            time.sleep(0.02)

    def acknowledge(self, request, context):
        self.authenticate(context)
        self.acknowledged.add(request.id)
        return proto.AckResponse(success=True, durable=True)
