"""A client and a server of plugins/grpc/bridge.proto, on grpcio."""

import concurrent.futures
import pathlib
import runpy
import subprocess
import tempfile
import types

import bridge
import grpc

PLUGIN = pathlib.Path(__file__).resolve().parents[2] / "plugins/grpc"
TOPIC = "mq_bridge.topic"
CONSUMER = "mq_bridge.consumer_id"
ACK, NACK, REQUEUE = range(3)

with tempfile.TemporaryDirectory() as folder:
    subprocess.run(["protoc", f"-I{PLUGIN}", f"--python_out={folder}", "bridge.proto"], check=True)
    proto = types.SimpleNamespace(**runpy.run_path(f"{folder}/bridge_pb2.py"))

METHODS = {
    "Publish": ("unary_unary", proto.BridgeMessage, proto.PublishResponse),
    "PublishBatch": ("stream_stream", proto.BridgeMessage, proto.PublishResponse),
    "Subscribe": ("unary_stream", proto.SubscribeRequest, proto.BridgeMessage),
    "Acknowledge": ("unary_unary", proto.Ack, proto.AckResponse),
}


def message(payload, identity="", metadata=None):
    return proto.BridgeMessage(payload=payload.encode() if isinstance(payload, str) else payload, id=identity, metadata=metadata)


def ack(request, status=ACK):
    return proto.PublishResponse(ack=proto.Ack(id=request.id, status=status))


def status_of(response):
    return response.ack.status if response.HasField("ack") else None


class Client:
    def __init__(self, port, **call_options):
        options = {"grpc.enable_http_proxy": 0, "grpc.use_local_subchannel_pool": 1}
        options |= {"grpc.initial_reconnect_backoff_ms": 100, "grpc.max_reconnect_backoff_ms": 100}
        self.channel = grpc.insecure_channel(f"127.0.0.1:{port}", list(options.items()))
        self.options = {"timeout": bridge.PATIENCE, "wait_for_ready": True} | call_options

    def close(self):
        self.channel.close()

    def call(self, name, request, **options):
        """`request` may be serialized already."""
        shape, request_type, response_type = METHODS[name]
        serialize = None if isinstance(request, bytes) else request_type.SerializeToString
        method = getattr(self.channel, shape)(f"/mqbridge.Bridge/{name}", serialize, response_type.FromString)
        return method(request, **self.options | options)

    def publish(self, *fields, **options):
        return self.call("Publish", message(*fields), **options)

    def publish_batch(self, messages):
        return list(self.call("PublishBatch", iter(messages)))

    def subscribe(self, consumer, topic=""):
        return self.call("Subscribe", proto.SubscribeRequest(topic=topic, consumer_id=consumer))

    def acknowledge(self, received, consumer, status=ACK):
        return self.call("Acknowledge", proto.Ack(id=received.id, status=status, metadata={CONSUMER: consumer}))


class Server:
    """Each keyword is a method's name, and its value is the handler."""

    def __init__(self, max_bytes=4 << 20, **handlers):
        methods = {}
        for name, handler in handlers.items():
            shape, request_type, response_type = METHODS[name]
            methods[name] = getattr(grpc, shape + "_rpc_method_handler")(handler, request_type.FromString, response_type.SerializeToString)
        service = grpc.method_handlers_generic_handler("mqbridge.Bridge", methods)
        options = [("grpc.max_receive_message_length", max_bytes), ("grpc.so_reuseport", 0)]
        self.server = grpc.server(concurrent.futures.ThreadPoolExecutor(16), [service], options=options)
        self.port = self.server.add_insecure_port("127.0.0.1:0")
        self.server.start()

    def close(self):
        self.server.stop(0).wait()


def publish_methods(respond):
    """Both methods from the handler of Publish."""
    return {"Publish": respond, "PublishBatch": lambda requests, context: (respond(request, context) for request in requests)}
