"""Parquet bodies, with pyarrow at the other end."""

import io
import json

import bridge
import web
from parquet_oracles import pa, pq
from routes import file, route

ROWS = [{"id": 2**62 + n, "name": f"row {n}"} for n in range(10_000)]


def as_parquet(rows):
    body = io.BytesIO()
    pq.write_table(pa.Table.from_pylist(rows), body, row_group_size=5000, compression="none", write_page_checksum=True)
    return body.getvalue()


def damaged_in_second_group():
    return as_parquet(ROWS).replace(b"row 7777", b"wor 7777")


class Parquet(web.Case):
    def poll(self, body):
        stub = self.stub(lambda handler: handler.reply(200, body))
        return {"http": {"url": stub.url, "mode": "poll", "format": "parquet"}}

    def test_a_listener_reads_a_file_and_refuses_a_truncated_one(self):
        self.listen(file("out"), format="parquet")
        self.assertEqual([self.post(body).status for body in (as_parquet(ROWS)[:-5], as_parquet(ROWS))], [400, 202])
        self.assertTrue(self.messages() == ROWS)

    def test_a_listener_reports_how_many_records_precede_damage(self):
        self.listen(file("out"), format="parquet")
        response = self.post(damaged_in_second_group())
        self.assertEqual(response.status, 400)
        self.assertIn(b"not valid parquet after 5000 records", response.body)
        self.assertTrue(self.messages() == ROWS[:5000])

    def test_a_poll_reads_a_file(self):
        self.drain(self.poll(as_parquet(ROWS)), file("out"))
        self.assertTrue(self.messages() == ROWS)

    def test_types_pass_from_a_poll_to_a_request(self):
        rows, stub = [{"bytes": b"\xff"}], self.stub()
        source = self.poll(as_parquet(rows))
        source["http"]["source_types"] = True
        self.drain(source, {"http": {"url": stub.url, "format": "parquet"}})
        self.assertEqual(pq.read_table(io.BytesIO(stub.requests[0].body)).to_pylist(), rows)

    def test_damage_fails_a_drain_and_nothing_behind_it_is_delivered(self):
        running = self.drain(self.poll(damaged_in_second_group()), file("out"), 1)
        self.assertIn("not valid parquet after 5000 records", running.text)
        delivered = self.messages() if (self.folder / "out").exists() else []
        self.assertTrue(delivered == ROWS[:5000][: len(delivered)])

    def test_requests_share_a_schema_and_are_compressed_inside(self):
        stub = self.stub()
        target = {"http": {"url": stub.url, "format": "parquet", "compression": "gzip", "concurrency": 1}}
        running = self.send([json.dumps(row) for row in [*ROWS, {"id": "text"}]], target, batch_size=1000)
        files = [pq.ParquetFile(io.BytesIO(request.body)) for request in stub.requests]
        self.assertTrue([row for body in files for row in body.read().to_pylist()] == ROWS)
        self.assertEqual({body.metadata.row_group(0).column(0).compression for body in files}, {"GZIP"})
        self.assertEqual({request.headers["content-encoding"] for request in stub.requests}, {None})
        self.assertEqual(len(self.dead_letters(running)), 1)

    def test_an_inferred_schema_is_reported_and_survives_a_restart(self):
        stub, logs = self.stub(), []
        for row in ('{"v":1.5}', '{"v":2}'):
            routes = {"r": route(self.append([row]), {"http": {"url": stub.url, "format": "parquet"}})}
            logs.append(self.bridge("run", self.write("r.json", json.dumps({"routes": routes})), "--drain", "--state-dir", "kept").stderr)
        self.assertEqual([pq.read_schema(io.BytesIO(request.body)).types for request in stub.requests], [[pa.float64()]] * 2)
        self.assertEqual(["may infer others" in log for log in logs], [True, False])

    def test_a_declared_schema_is_not_reported(self):
        target = {"http": {"url": self.stub().url, "format": "parquet", "format_options": {"schema": {"v": "double"}}}}
        self.assertNotIn("may infer", self.send(['{"v":2}'], target).text)


if __name__ == "__main__":
    bridge.main()
