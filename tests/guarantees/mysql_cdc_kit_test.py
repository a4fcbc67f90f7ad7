"""The conformance suite on mysql_cdc. The suite writes its messages to a file, and the proxy inserts them before the next request."""

import collections
import json
import threading

import bridge
import database_kit_test
from binlog_servers import LoggingServer
from link import Link


class Kit(bridge.Case):
    run_kit = database_kit_test.Kit.run_kit

    def test_mysql_cdc(self):
        server = self.enterContext(LoggingServer())
        inserted = collections.Counter()
        lock = threading.Lock()

        def insert_new_lines(request):
            with lock:
                for path in self.folder.glob("*.rows"):
                    for line in path.read_text().splitlines()[inserted[path] :]:
                        server.sql(f"INSERT INTO {path.stem} VALUES ({json.loads(line)['n']})")
                        inserted[path] += 1
            return request

        link = self.enterContext(Link())
        link.target = server.port
        link.rewrite = insert_new_lines
        client = f"mariadb --no-defaults -h127.0.0.1 -P{server.port} -uroot mqb"
        subject = {
            "endpoint": "mysql_cdc",
            "consumer": {"url": server.url(port=link.port), "tables": ["${TOPIC}"], "start_gtids": server.gtids()},
            "prepare": {
                "command": client + " -e 'CREATE TABLE ${TOPIC} (n INT PRIMARY KEY)'",
                "file": str(self.folder / "${TOPIC}.rows"),
                "line": '{"n":${N}}',
            },
            "quirks": database_kit_test.PATIENT,
        }
        self.run_kit("sqlx", [subject], 24)


if __name__ == "__main__":
    bridge.main()
