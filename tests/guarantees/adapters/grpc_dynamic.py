"""Methods that the bridge knows from a descriptor set, with grpcio as the server."""

import concurrent.futures
import contextlib
import json
import queue

import grpc
from endpoint import SIZE_LIMIT
from google.protobuf import descriptor_pb2, json_format, message_factory, text_format

from adapters.grpc import Service, Topic

DESCRIPTORS = text_format.Parse(
    """file {
      name: "updates.proto"
      message_type {
        name: "Update"
        field { name: "n" number: 1 type: TYPE_INT32 }
        field { name: "k" number: 2 type: TYPE_INT32 }
        field { name: "text" number: 3 type: TYPE_STRING }
      }
      service {
        name: "S"
        method { name: "Put" input_type: ".Update" output_type: ".Update" }
        method { name: "Load" input_type: ".Update" output_type: ".Update" client_streaming: true }
        method { name: "Watch" input_type: ".Update" output_type: ".Update" server_streaming: true }
      }
    }""",
    descriptor_pb2.FileDescriptorSet(),
)
Update = message_factory.GetMessages(DESCRIPTORS.file)["Update"]
ROW = 'grpc: {url: "http://g", reflection: true, service_name: S, method_name: M}'


class Method(Service):
    """A subclass has `method`, its `shape`, and the handler `respond`."""

    def create(self):
        self.path.write_bytes(DESCRIPTORS.SerializeToString())
        handler = getattr(grpc, self.shape + "_rpc_method_handler")(self.respond, Update.FromString, Update.SerializeToString)
        service = grpc.method_handlers_generic_handler("S", {self.method: handler})
        options = [("grpc.max_receive_message_length", SIZE_LIMIT), ("grpc.so_reuseport", 0)]
        server = grpc.server(concurrent.futures.ThreadPoolExecutor(16), [service], options=options)
        self.link.target = server.add_insecure_port("127.0.0.1:0")
        server.start()
        self.cell.addCleanup(lambda: server.stop(0).wait())

    def output(self):
        return self.config(descriptor_set_path=str(self.path), service_name="S", method_name=self.method)

    input = output


class Unary(Method):
    output_row = ROW
    method = "Put"
    shape = "unary_unary"
    is_full = False
    full = Topic.full

    def respond(self, request, context):
        self.authenticate(context)
        self.check_number(request.n, context)
        if self.is_full:
            context.abort(grpc.StatusCode.RESOURCE_EXHAUSTED, "the quota is used up")
        self.arrived.append(json_format.MessageToDict(request))
        return Update()


class ClientStream(Unary):
    method = "Load"
    shape = "stream_unary"
    request_factor = 2  # a failed batch of 10 is halved down to one message, which takes four calls
    is_atomic = True

    def apply_in_part(self):
        self.is_atomic = False
        self.oversize = SIZE_LIMIT // 2

    def respond(self, requests, context):
        requests = list(requests)
        for request in requests:
            self.check_number(request.n, context)
        for request in requests:
            if not self.is_atomic and len(request.text) >= self.oversize:
                context.abort(grpc.StatusCode.INVALID_ARGUMENT, "the text is too long")
            super().respond(request, context)
        return Update()


class ServerStream(Method):
    input_row = ROW
    method = "Watch"
    shape = "unary_stream"
    is_durable = False

    def create(self):
        self.outboxes = []
        super().create()

    def write(self, payloads):
        for outbox in list(self.outboxes):
            outbox.put([Update(**json.loads(payload)) for payload in payloads])

    def respond(self, _request, context):
        self.authenticate(context)
        outbox = queue.SimpleQueue()
        self.outboxes.append(outbox)
        while context.is_active():
            with contextlib.suppress(queue.Empty):
                yield from outbox.get(timeout=0.05)
