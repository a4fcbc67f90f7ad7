"""What `check` says about an ObjectId that becomes a Kafka key."""

import bridge
from database_options import Case


class Keys(Case):
    def test_an_object_id_as_a_key_gets_a_note(self):
        capture = {"url": "mongodb://127.0.0.1:1", "database": "shop", "collection": "orders"}
        topic = {"url": "127.0.0.1:1", "topic": "orders"}
        cases = [
            ({"mongodb": capture}, "_id", True),
            ({"mongodb": capture | {"extended_json": "plain"}}, "_id", False),
            ({"mongodb": capture}, "order_id", False),
            ({"file": {"path": "in.jsonl"}}, "_id", False),
        ]
        for source, key, has_note in cases:
            with self.subTest(source=source, key=key):
                output = self.assert_check(self.route_file(source, {"kafka": topic | {"key": key}}))
                self.assertEqual("set extended_json: plain on the input" in output, has_note, output)


if __name__ == "__main__":
    bridge.main()
