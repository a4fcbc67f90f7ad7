"""Set-ups that would lose or repeat messages although each component can take part in exactly once."""

import json

import bridge
import routes
from routes import file, route

AMQP = {"amqp": {"url": "amqp://127.0.0.1", "queue": "q"}}
CAPTURE = {"url": "mysql://u@127.0.0.1/d", "tables": ["t"], "start": "latest"}
KAFKA = {"url": "127.0.0.1:9092", "topic": "t"}


def table(**options):
    return {"sqlx": {"url": "sqlite://ledger.db", "table": "t"} | options}


def by_id(source, template="${payload:id}", **options):
    return source | {"steps": [{"unique_id": {"id": template} | options}]}


def once(source, output=None):
    return route(source, output or table(), require=["exactly_once"])


class Check(routes.Case):
    def check(self, code, *flags, settings=None, **definitions):
        self.write("in", "")
        self.write("r.json", json.dumps((settings or {}) | {"routes": definitions}))
        done = self.bridge("check", "r.json", *flags)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def test_two_routes_cannot_share_a_scope_of_one_destination(self):
        first = once(file("in"))
        second = once(file("in"), table(table="u", exactly_once_scope="a"))
        self.assertIn("shares the scope 'a' with the route a", self.check(2, a=first, b=second))
        self.check(0, a=first | {"enabled": False}, b=second)
        self.check(0, a=first, b=once(file("in"), table(url="sqlite://other.db", exactly_once_scope="a")))

    def test_mysql_cdc_needs_a_position_that_outlives_the_host_and_the_name(self):
        name, store = {"group": "c"}, {"checkpoint_store": "shared/positions.json"}
        for options in ({}, name, store):
            refusal = self.check(2, r=once({"mysql_cdc": CAPTURE | options}, table(key="id")))
            self.assertRegex(refusal, "needs a group, a checkpoint_store.* start: latest")
        self.assertRegex(self.check(0, r=once({"mysql_cdc": CAPTURE | name | store}, table(key="id"))), "limit: .*another checkpoint_store")

    def test_an_exclusive_mysql_cdc_route_warns_of_a_local_position(self):
        coordinator = {"etcd": {"url": "http://127.0.0.1:2379"}}
        for options, place in (({}, "the state directory"), ({"checkpoint_store": "./p.json"}, "a file")):
            definition = route({"mysql_cdc": CAPTURE | options}, table(key="id"), exclusive=True)
            self.assertIn(f"the position is saved in {place}", self.check(0, settings={"coordinator": coordinator}, r=definition))

    def test_refusals_name_the_option(self):
        uncommitted = {"kafka": KAFKA | {"group": "g", "consumer_options": [["isolation.level", "read_uncommitted"]]}}
        for definition, text in (
            (once(by_id(AMQP, "${metadata:mqb.src.amqp_delivery_tag}")), "delivery tags start again"),
            (once(by_id(AMQP, "${gen:uuid}")), "does not identify a message"),
            (once(by_id(uncommitted)), "aborted transactions"),
            (once(file("in"), {"kafka": KAFKA | {"producer_options": [["acks", "1"]]}}), "needs acks=all"),
        ):
            with self.subTest(text):
                self.assertIn(text, self.check(2, r=definition))

    def test_the_records_of_a_request_need_their_index_in_the_id(self):
        header = "${metadata:idempotency-key}"
        webhook = {"listen": "127.0.0.1:8080"}
        self.check(0, r=once(by_id({"http": webhook}, header)))
        for options in ({"format": "jsonl"}, {"receive_streamable": True}):
            source = {"http": webhook | options}
            self.assertIn("append /${metadata:http_stream_index}", self.check(2, r=once(by_id(source, header))))
            self.check(0, r=once(by_id(source, header + "/${metadata:http_stream_index}")))

    def test_a_scope_without_the_requirement_warns(self):
        self.assertIn("exactly_once_scope has no effect", self.check(0, r=route(file("in"), table(exactly_once_scope="s"))))

    def test_ids_on_an_input_that_starts_again_warn(self):
        self.assertIn("saves no position", self.check(2, "--strict", r=once(by_id(file("in", resume=False)))))
        for source in (file("in"), AMQP, {"http": {"listen": "127.0.0.1:8080"}}):
            self.assertNotIn("saves no position", self.check(0, r=once(by_id(source))))

    def test_a_raised_retention_warns_of_the_stored_ids(self):
        for retention, warns in (("1h", False), ("30d", True), ("1d", False)):
            self.check(0, r=once(by_id(file("in"), retention=retention), {"null": {}}))
            done = self.bridge("run", "r.json", "--drain", "--state-dir", "state")
            self.assertEqual((done.returncode, "the retention was raised" in done.stderr), (0, warns), done.stderr)


if __name__ == "__main__":
    bridge.main()
