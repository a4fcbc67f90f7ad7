"""A Python publisher and consumer whose PostgreSQL table is created late."""

import os
import pathlib
import shutil
import subprocess
import sys

import bridge
import databases

PROGRAM = """
import subprocess, sys, time
from mqbridge import BridgeError, Consumer, Publisher

def succeeds(call):
    try:
        return call() or True
    except BridgeError as error:
        assert "does not exist" in str(error), error
        return False

table = {"url": sys.argv[1], "table": "orders"}
with (
    Publisher.from_config({"sqlx": table}) as publisher,
    Consumer.from_config({"sqlx": table | {"cursor_column": "id", "group": "application"}}) as consumer,
):
    calls = (lambda: publisher.send_json({"id": 7}), consumer.poll)
    assert not any(succeeds(call) for call in calls)
    subprocess.run(["psql", "-qc", "CREATE TABLE orders (id bigint PRIMARY KEY)", sys.argv[1]], check=True)
    for call in calls:
        while not (result := succeeds(call)):
            time.sleep(0.05)
    print([message.json() for message in result])
"""


class Reopening(bridge.Case):
    def test_later_calls_connect_again(self):
        server = self.enterContext(databases.Postgres())
        shutil.copytree(pathlib.Path(__file__).resolve().parents[2] / "bindings/python/mqbridge", self.folder / "mqbridge")
        subprocess.run(["cmake", "--install", bridge.BUILD, "--component", "python", "--prefix", self.folder], check=True)
        command = [os.environ.get("MQB_TEST_PYTHON", sys.executable), "-c", PROGRAM, server.url()]
        printed = subprocess.check_output(command, cwd=self.folder, env=bridge.environment(), text=True, timeout=bridge.PATIENCE)
        self.assertEqual(printed, "[{'id': 7}]\n")
        self.assertEqual(server.sql("SELECT id FROM orders"), [(7,)])


if __name__ == "__main__":
    bridge.main()
