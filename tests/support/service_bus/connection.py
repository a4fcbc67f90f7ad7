"""The namespace's side of one connection. It does no I/O: `receive` takes bytes, and `output` collects the response.

It mirrors the client's channel and handle numbers. A link that it has detached is forgotten at once, and later frames for it are ignored.
A violation of the protocol raises an exception, which fails the test."""

import dataclasses
import time
import uuid

import proton

from . import frames, tokens

CBS = "$cbs"
MANAGEMENT = "/$management"
WINDOW = 5000
CREDIT = 300
FIRST_TOKEN_SECONDS = 20
SETTLED_MODE = 1
UNAUTHORIZED = "amqp:unauthorized-access"
LOCK_LOST = "com.microsoft:message-lock-lost"


@dataclasses.dataclass
class Session:
    channel: int
    next_incoming_id: int
    next_outgoing_id: int = 0
    next_delivery_id: int = 0
    unsettled: dict = dataclasses.field(default_factory=dict)  # link and lock token by delivery id


@dataclasses.dataclass(eq=False)
class Link:
    session: Session
    attach: object  # the client's frame
    path: str
    delivery_count: int
    credit: int = 0
    transfers: list = dataclasses.field(default_factory=list)  # of an incomplete message
    responses: list = dataclasses.field(default_factory=list)  # that wait for credit

    @property
    def is_for_requests(self):
        return self.path == CBS or self.path.endswith(MANAGEMENT)


class Connection:
    def __init__(self, namespace):
        self.namespace = namespace
        self.input = self.output = b""
        self.expected_header = frames.SASL_HEADER
        self.is_open = self.is_closed = False
        self.connected_at = self.heartbeat_at = time.time()
        self.max_frame_size = frames.MAX_FRAME_SIZE
        self.sessions = {}  # by channel
        self.links = {}  # by channel and handle
        self.claims = {}  # the expiry of a token by its path

    def receive(self, data):
        self.input += data
        while len(self.input) >= 8 and not self.is_closed:
            size = 8 if self.expected_header else int.from_bytes(self.input[:4])
            assert 8 <= size <= frames.MAX_FRAME_SIZE, f"a frame of {size} bytes"
            if len(self.input) < size:
                return
            encoded, self.input = self.input[:size], self.input[size:]
            if self.expected_header:
                self.on_header(encoded)
            elif size > 8:
                frame = frames.decode_frame(encoded)
                getattr(self, "on_" + frame.kind)(frame)

    def tick(self):
        if not self.is_open or self.is_closed:
            return
        now = time.time()
        if now > self.heartbeat_at + 1:
            self.heartbeat_at = now
            self.output += frames.HEARTBEAT
        for link in self.links.values():
            self.deliver(link)

    def expire_tokens(self, now):
        for link in list(self.links.values()):
            if not self.is_authorized(link.path, now):
                self.detach(link, UNAUTHORIZED, "ExpiredToken: the token has expired")
        if self.is_open and not self.claims and now > self.connected_at + FIRST_TOKEN_SECONDS:
            self.close(frames.error(UNAUTHORIZED, "no token was put in time"))
        self.claims = {path: expiry if expiry > now else 0 for path, expiry in self.claims.items()}

    def is_authorized(self, path, now=0):
        return path == CBS or any(tokens.covers(scope, path) and expiry > now for scope, expiry in self.claims.items())

    def send(self, kind, channel=0, payload=b"", **fields):
        if not self.is_closed:
            self.output += frames.encode_frame(kind, channel, payload, fields)

    # The connection and its sessions

    def on_header(self, header):
        assert header == self.expected_header, header
        self.expected_header = None
        self.output += header
        if header == frames.SASL_HEADER:
            names = map(proton.symbol, ("MSSBCBS", "PLAIN", "ANONYMOUS", "EXTERNAL"))
            self.send("sasl_mechanisms", mechanisms=proton.Array(proton.UNDESCRIBED, proton.Data.SYMBOL, *names))

    def on_sasl_init(self, frame):
        assert frame.mechanism in ("ANONYMOUS", "MSSBCBS"), f"tokens cannot be used with SASL {frame.mechanism}"
        self.send("sasl_outcome", code=proton.ubyte(0))
        self.expected_header = frames.AMQP_HEADER

    def on_open(self, frame):
        assert frame.hostname, "the host name selects the namespace"
        self.is_open = True
        self.max_frame_size = min(self.max_frame_size, frame.max_frame_size or self.max_frame_size)
        self.send("open", container_id="gateway", max_frame_size=self.max_frame_size, channel_max=proton.ushort(4999), idle_timeout=120_000)

    def on_close(self, _frame):
        self.close(None)

    def close(self, error):
        self.send("close", error=error)
        self.is_closed = True

    def on_begin(self, frame):
        self.sessions[frame.channel] = Session(frame.channel, frame.next_outgoing_id)
        limits = {"incoming_window": WINDOW, "outgoing_window": WINDOW, "handle_max": 255}
        self.send("begin", frame.channel, remote_channel=proton.ushort(frame.channel), next_outgoing_id=0, **limits)

    def on_end(self, frame):
        session = self.sessions.pop(frame.channel)
        self.links = {key: link for key, link in self.links.items() if link.session is not session}
        self.send("end", frame.channel)

    # Links

    def on_attach(self, frame):
        path = tokens.path_of(frames.field(frame.source if frame.is_receiver else frame.target, 0))
        link = Link(self.sessions[frame.channel], frame, path, 0 if frame.is_receiver else frame.delivery_count)
        self.links[frame.channel, frame.handle] = link
        fields = {"name": frame.name, "handle": frame.handle, "is_receiver": not frame.is_receiver, "delivery_count": 0}
        if refusal := self.refusal_of(link):
            self.send("attach", frame.channel, **fields)
            self.detach(link, *refusal)
            return
        fields |= {name: getattr(frame, name) for name in ("source", "target", "send_mode", "receive_mode")}
        self.send("attach", frame.channel, max_message_size=proton.ulong(self.namespace.max_message_size), **fields)
        if not frame.is_receiver:
            self.grant_credit(link)

    def refusal_of(self, link):
        if link.path == CBS:
            return None
        if not self.is_authorized(link.path):
            return UNAUTHORIZED, f"no token covers '{link.path}'"
        if self.namespace.link_refusal:
            return self.namespace.link_refusal, "the link is refused"
        entity = link.path.removesuffix(MANAGEMENT)
        if entity not in self.namespace.sources | self.namespace.targets:
            return "amqp:not-found", f"the messaging entity '{entity}' could not be found"
        if not link.is_for_requests and entity not in (self.namespace.sources if link.attach.is_receiver else self.namespace.targets):
            return "amqp:not-allowed", f"'{entity}' does not support this direction"
        return None

    def detach(self, link, condition, description):
        self.namespace.errors.append(condition)
        del self.links[link.session.channel, link.attach.handle]
        self.send("detach", link.session.channel, handle=link.attach.handle, closed=True, error=frames.error(condition, description))

    def on_detach(self, frame):
        if self.links.pop((frame.channel, frame.handle), None):
            self.send("detach", frame.channel, handle=frame.handle, closed=frame.closed)

    def on_flow(self, frame):
        link = self.links.get((frame.channel, frame.handle))
        if not link or not link.attach.is_receiver:
            return
        link.credit = max(0, (frame.delivery_count or 0) + frame.credit - link.delivery_count)
        self.deliver(link)
        if frame.drain:
            link.delivery_count += link.credit
            link.credit = 0
        if frame.drain or frame.echo:
            self.send_flow(link, drain=frame.drain)

    def grant_credit(self, link):
        link.credit = CREDIT
        self.send_flow(link)

    def send_flow(self, link, **fields):
        session = link.session
        fields |= {"next_incoming_id": session.next_incoming_id, "next_outgoing_id": session.next_outgoing_id}
        fields |= {"handle": link.attach.handle, "delivery_count": link.delivery_count, "credit": link.credit}
        self.send("flow", session.channel, incoming_window=WINDOW, outgoing_window=WINDOW, **fields)

    # Messages to the client

    def deliver(self, link):
        while link.credit and link.responses:
            self.transfer(link, link.responses.pop(0), uuid.uuid4(), is_settled=True)
        if link.is_for_requests or not link.attach.is_receiver:
            return
        queue = self.namespace.sources[link.path]
        deletes_on_receipt = link.attach.send_mode == SETTLED_MODE
        while link.credit and (message := queue.lock_next()):
            self.transfer(link, message.encode(), message.lock_token, deletes_on_receipt)
            if deletes_on_receipt:
                queue.messages.remove(message)

    def transfer(self, link, encoded, lock_token, is_settled):
        session = link.session
        fields = {"handle": link.attach.handle, "delivery_id": session.next_delivery_id, "tag": lock_token.bytes_le, "format": 0}
        if not is_settled:
            session.unsettled[session.next_delivery_id] = (link, lock_token)
        session.next_delivery_id += 1
        link.delivery_count += 1
        link.credit -= 1
        room = self.max_frame_size - 100
        while encoded:
            part, encoded = encoded[:room], encoded[room:]
            self.send("transfer", session.channel, part, settled=is_settled, more=bool(encoded), **fields)
            session.next_outgoing_id += 1

    def on_disposition(self, frame):
        if not frame.is_receiver or not frame.state:
            return
        for delivery_id in range(frame.first, (frame.last or frame.first) + 1):
            link, lock_token = self.sessions[frame.channel].unsettled.pop(delivery_id, (None, None))
            if link not in self.links.values():
                continue
            state = frames.described(frame.state.descriptor)
            if not self.namespace.sources[link.path].settle(lock_token, frame.state):
                state = self.rejection(LOCK_LOST, "the lock has expired")
            if not frame.settled:
                self.send("disposition", frame.channel, is_receiver=False, first=delivery_id, settled=True, state=state)

    def rejection(self, condition, description):
        self.namespace.errors.append(condition)
        return frames.described(frames.REJECTED, frames.error(condition, description))

    # Messages from the client

    def on_transfer(self, frame):
        self.sessions[frame.channel].next_incoming_id += 1
        link = self.links.get((frame.channel, frame.handle))
        if not link:
            return
        link.transfers.append(frame)
        if frame.more:
            return
        transfers, link.transfers = link.transfers, []
        encoded = b"".join(transfer.payload for transfer in transfers)
        if len(encoded) > self.namespace.max_message_size:
            self.detach(link, "amqp:link:message-size-exceeded", f"a message of {len(encoded)} bytes exceeds the limit")
            return
        link.delivery_count += 1
        link.credit -= 1
        state = self.accept(link, encoded)
        if not transfers[0].settled:
            self.send("disposition", frame.channel, is_receiver=True, first=transfers[0].delivery_id, settled=True, state=state)
        if link.credit < CREDIT // 2:
            self.grant_credit(link)

    def accept(self, link, encoded):
        if link.is_for_requests:
            self.respond(link.path, frames.decode_message(encoded))
        elif self.namespace.send_refusal:
            return self.rejection(self.namespace.send_refusal, "the message is refused")
        else:
            for queue in self.namespace.targets[link.path]:
                queue.add(encoded)
        return frames.described(frames.ACCEPTED)

    # Requests to $cbs and $management

    def respond(self, path, request):
        assert request.id is not None, "a request needs a message id"
        status, body = self.put_token(request) if path == CBS else self.renew_locks(path.removesuffix(MANAGEMENT), request)
        properties = [None] * 5 + [proton.ulong(request.id) if isinstance(request.id, int) else request.id] + [None] * 7
        sections = {frames.PROPERTIES: properties, frames.APPLICATION_PROPERTIES: status, frames.VALUE: body}
        for link in self.links.values():
            if link.path == path and link.attach.is_receiver and request.reply_to in (None, frames.field(link.attach.target, 0)):
                link.responses.append(b"".join(frames.encode(code, value) for code, value in sections.items()))
                return
        raise AssertionError(f"no link from {path} has the target {request.reply_to}")

    def put_token(self, request):
        assert request.properties["operation"] == "put-token" and isinstance(request.body, str), request
        audience = request.properties["name"]
        if tokens.path_of(audience) == self.namespace.busy_audience:
            self.namespace.errors.append("com.microsoft:server-busy")
            return {"status-code": proton.int32(503), "status-description": "the server is busy"}, None
        expiry = self.namespace.verify(request.properties["type"], request.body, audience)
        if not expiry:
            self.namespace.errors.append(UNAUTHORIZED)
            return {"status-code": proton.int32(401), "status-description": "InvalidSignature: the token is not valid"}, None
        self.claims[tokens.path_of(audience)] = expiry
        self.namespace.accepted_tokens.append(request.body)
        return {"status-code": proton.int32(202), "status-description": "Accepted"}, None

    def renew_locks(self, entity, request):
        """One lost lock fails the whole request."""
        assert request.properties["operation"] == "com.microsoft:renew-lock", request
        lock_tokens = request.body["lock-tokens"]
        assert isinstance(lock_tokens, proton.Array) and lock_tokens.type == proton.Data.UUID, lock_tokens
        queue = self.namespace.sources[entity]
        messages = [queue.find(lock_token) for lock_token in lock_tokens.elements]
        if self.namespace.renewal_refusal:
            return self.failure(503, self.namespace.renewal_refusal), None
        if not all(messages):
            return self.failure(410, LOCK_LOST), None
        expirations = proton.Array(proton.UNDESCRIBED, proton.Data.TIMESTAMP, *map(queue.renew, messages))
        return {"statusCode": proton.int32(200), "statusDescription": "OK"}, {"expirations": expirations}

    def failure(self, code, condition):
        self.namespace.errors.append(condition)
        return {"statusCode": proton.int32(code), "statusDescription": "no lock was renewed", "errorCondition": proton.symbol(condition)}
