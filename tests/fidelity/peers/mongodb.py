"""MongoDB through PyMongo: plain documents, and envelopes in a collection that is a queue."""

import json
import uuid

import bridge
import bson
import pymongo
import servers
from parts import Message, compact_json

from peers import byte_pairs, text_pairs

start_server = servers.MongoDb


class Client:
    stores = True

    def __init__(self, server, name):
        self.link = pymongo.MongoClient(server.url(), serverSelectionTimeoutMS=bridge.PATIENCE * 1000)
        self.collection = self.link.d[name]
        self.options = {"url": server.url(), "database": "d", "collection": name}
        self.seen = []

    def new_documents(self):
        documents = list(self.collection.find({"_id": {"$nin": self.seen}}))
        self.seen += [document["_id"] for document in documents]
        return documents

    def close(self):
        self.link.close()


class Sender(Client):
    @property
    def input(self):
        return {"mongodb": self.options}

    def send(self, message):
        self.collection.insert_one(json.loads(message.payload))


class Receiver(Client):
    @property
    def output(self):
        return {"mongodb": self.options}

    def poll(self):
        return [Message(compact_json(document)) for document in self.new_documents()]


class EnvelopeSender(Client):
    @property
    def input(self):
        return {"mongodb": self.options | {"consume": "delete"}}

    def send(self, message):
        id = bson.Binary(uuid.uuid4().bytes, bson.binary.UUID_SUBTYPE)
        envelope = {"_id": id, "payload": message.payload, "metadata": dict(text_pairs(message.headers))}
        result = self.link.d.command("insert", self.collection.name, documents=[envelope])  # insert_one() refuses a dot in a name
        assert result["n"] == 1, result


class EnvelopeReceiver(Client):
    @property
    def output(self):
        return {"mongodb": self.options | {"format": "envelope"}}

    def poll(self):
        return [Message(document["payload"], byte_pairs(document["metadata"].items())) for document in self.new_documents()]
