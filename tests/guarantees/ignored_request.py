"""The fault in which a service ignores one request. Routes of the same host are the requester and the service.

tests/replies/ignored_request_test.py has each broker's own clients in both roles."""

import json

import promise
import servers
import verdict
from cell import Journal

PATIENT = {"request_reply": True, "request_timeout": "1h"}
ONE_BY_ONE = {"batch_size": 1, "send_window": 100}
BROKERS = ("amqp", "amqp1", "ibmmq", "kafka", "mongodb", "mqtt")


def channel(name):
    return {"memory": {"topic": name} | PATIENT}, {"memory": {"topic": name}}


def first_apart(first, others):
    return {"switch": {"when": [{"if": "n == 0", "to": first}], "default": others}}


def ends_of(cell):
    """An output that sends requests, and the input that receives them."""
    endpoint = cell.endpoint
    name = next(iter(cell.config()))
    address = f"127.0.0.1:{servers.free_port()}"
    if (name == "nats" and not endpoint.is_durable) or (name in BROKERS and endpoint.is_main):
        if name == "kafka":
            endpoint.create_topic(endpoint.name + ".replies")
        return {name: endpoint.output()[name] | PATIENT}, endpoint.input()
    if name == "memory" and endpoint.input_row == "memory: {topic: t}":
        return channel("tested")
    if name == "zeromq" and "router" in endpoint.input_row:
        client = {"url": address, "socket_type": "req", "request_timeout": "1h"}
        return {name: client}, {name: {"listen": address, "socket_type": "rep"}}
    if name in ("http", "grpc") and cell.side == "input" and type(endpoint).__name__ == "Listener":
        return {name: {"url": "http://" + address}}, {name: {"listen": address}}
    return cell.skipTest("does not apply: this configuration has no request_reply, or no output can send it a request")


def ignored_request(cell):
    """The replies to the rest of its batch and to later requests do not wait for it."""
    if cell.side == "input":
        (requester, source), (target, service) = ends_of(cell), channel("service")
    else:
        (requester, source), (target, service) = channel("requests"), ends_of(cell)
    # Some inputs tell the requester of a message that is settled without a reply. These two read nothing until it is settled.
    never = {"null": {}} if set(service) & {"ibmmq", "mqtt"} else channel("nobody")[0]
    requests, replies = Journal(cell), Journal(cell)
    # `request` forwards in order, so the ignored request bypasses it.
    asking = {"request": {"to": requester, "forward_to": replies.output()}}
    routes = {
        "requester": {"input": requests.input(), "output": first_apart(requester, asking)} | ONE_BY_ONE,
        "r": {"input": source, "output": target},
        "service": {"input": service, "output": first_apart(never, {"response": {}})} | ONE_BY_ONE,
    }
    cell.host = cell.start("run", cell.write("routes.json", promise.route_file(routes)))

    def status(name):
        return json.loads(cell.bridge("status", "--json").stdout or "{}").get("routes", {}).get(name, {})

    cell.wait("the start", lambda: all(status(name).get("state") == "running" for name in routes))
    cell.pause()
    requests.write([verdict.payload_of(number) for number in range(6)])
    cell.wait("the requests", lambda: status("requester")["received"] == 6)
    cell.resume()
    cell.wait("the replies to its batch", lambda: len(replies.read()) == 5)
    requests.write([verdict.payload_of(number) for number in range(6, 11)])
    cell.wait("the later replies", lambda: len(replies.read()) == 10)
    cell.assertCountEqual(map(verdict.number_of, replies.read()), range(1, 11))
