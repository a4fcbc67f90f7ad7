"""Writes of every kind and of every BSON type, for tests that capture a collection."""

import datetime
import uuid

import bson
from bson.raw_bson import RawBSONDocument

OBJECT_ID = bson.ObjectId("65937f250000000000000001")
VALUES = {
    "text": 'a"\\/\n\t\b\f\x01\x7f é€中\u0301\u2028😀',
    "numbers": [1, bson.Int64(2), 2**62, bson.Decimal128("12.340")],
    "doubles": [0.1, 1.0, -0.0, 1234567.0, 12345678.0, 1e300, 0.001, 0.00015, 1e6],
    "dates": [datetime.datetime.fromtimestamp(seconds, datetime.UTC) for seconds in (1704164645.125, -86400)],
    "bytes": [b"\0\xff", bson.Binary(b"x", 0x8A), bson.Binary(uuid.UUID(int=1).bytes, 4)],
    "others": [None, True, {}, [], OBJECT_ID, bson.Timestamp(1, 2), bson.Regex("^a", "i"), bson.MinKey(), bson.MaxKey()],
    "code": [bson.Code("f()"), bson.Code("g()", {"a": 1})],
    "nested": {"a": {"b": 1}},
}


def fill(collection):
    collection.insert_many([{"_id": 1} | VALUES, {"_id": 2, "v": [float("inf"), float("-inf")]}, {"_id": 3}])


def change(collection):
    """No document changes after its update, so a lookup finds the same whenever it runs."""
    ids = [OBJECT_ID, "a", bson.Int64(7), 1.5, {"a": 1, "b": "c"}, b"\1", VALUES["dates"][0], bson.Decimal128("2.5")]
    collection.insert_many([{"_id": key} for key in ids])
    collection.insert_many([{"_id": n, "v": 1, "gone": 1, "list": ["x" * 50] * 9} for n in range(10, 15)])
    collection.update_one({"_id": 10}, {"$set": {"v": bson.Int64(2), "a.b": [1]}, "$unset": {"gone": 1}})
    collection.update_one({"_id": 11}, {"$unset": {"gone": 1}})
    collection.update_one({"_id": 12}, [{"$set": {"list": {"$slice": ["$list", 8]}}}])
    collection.replace_one({"_id": 13}, {"w": 1})
    with collection.database.client.start_session() as session, session.start_transaction():
        collection.update_one({"_id": 14}, {"$inc": {"v": 1}}, session=session)
    for key in ids:
        collection.delete_one({"_id": key})
    collection.insert_one({"_id": "end"})


def contents(collection):
    """As BSON, which tells all types apart."""
    raw = collection.with_options(bson.CodecOptions(document_class=RawBSONDocument))
    return sorted(bytes(document.raw) for document in raw.find())
