"""An application of the wheel: packages_app.py MODULE_TO_IMPORT_FIRST…. It reads settings.json, which packages_test.py writes."""

import contextlib
import importlib
import json
import pathlib
import sys


def main(settings):
    import mqbridge

    with mqbridge.Publisher.from_config(settings["publisher"]) as publisher:
        for number in (1, 2, 3):
            publisher.send_json({"number": number})
    mqbridge.Route.from_config(settings["route"]).with_handler(lambda message: {"square": message.json()["number"] ** 2}).run()

    import sqlite3
    import ssl
    import zlib

    import psycopg2

    assert zlib.decompress(zlib.compress(b"text")) == b"text"
    assert ssl.create_default_context().cert_store_stats()["x509_ca"] > 0
    assert psycopg2.connect(settings["postgres"], sslmode="verify-full", sslrootcert="ca.pem").info.ssl_in_use

    def query(statement):
        with contextlib.closing(sqlite3.connect(database)) as connection:
            return connection.execute(statement).fetchall()

    # A second copy of SQLite would consider its connection the last one, and delete the log to which the publisher writes.
    database = settings["name"] + ".db"
    query("PRAGMA journal_mode = WAL")
    query("CREATE TABLE numbers (number INTEGER)")
    with mqbridge.Publisher.from_config({"sqlx": {"url": f"sqlite://{database}", "table": "numbers"}}) as publisher:
        for number in (1, 2, 3):
            publisher.send_json({"number": number})
            assert query("SELECT count(*) FROM numbers") == [(number,)]


for module in sys.argv[1:]:
    importlib.import_module(module)
main(json.loads(pathlib.Path("settings.json").read_text()))
