"""The local queue. Its only client is mqbridge itself."""

import promise
from endpoint import ACCEPTS_ALL, NO_RETENTION, Local, NotApplicable, complete_lines
from routes import file


class Queue(Local):
    input_row = "sled: {path: q, delete_after_read: true}"
    output_row = "sled: {path: q}"
    is_main = True
    expire = NO_RETENTION
    recreate = NotApplicable("no operation deletes a queue, and the input keeps no position outside its file")
    oversize = ACCEPTS_ALL

    def input(self):
        return {"sled": {"path": str(self.path), "delete_after_read": True}}

    def output(self):
        return {"sled": {"path": str(self.path)}}

    def copy(self, source, target):
        routes = self.cell.write("client.json", promise.route_file({"client": {"input": source, "output": target}}))
        self.cell.command("run", routes, "--drain", "--state-dir", "client-state")

    def write(self, payloads):
        self.copy(file(self.cell.write("written", "\n".join(payloads) + "\n"), resume=False), self.output())

    def read(self):
        copy = self.cell.write("read", "")
        self.copy({"sled": {"path": str(self.path)}}, file(copy))
        return complete_lines(copy)
