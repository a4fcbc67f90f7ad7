"""The common names and edition 2 defaults of the steps that plugins provide."""

import json

import bridge
import editions

URL = "http://127.0.0.1:9"
CACHE = {"store": "values", "key": "${payload:id}"}
COPYBOOK = {"to": "copybook", "layout": "01 PART. 05 ID PIC 9(4)."}
# The step, its options, an own option, and that option's value in editions 1 and 2.
ROWS = [
    # The upgrade pins null here. The rule for set.forward keeps the loader from removing the empty block with that pin.
    ("cache", CACHE | {"set": {}}, "set.on_delete", None, "delete"),
    ("cache", CACHE | {"get": {"into": "value"}}, "set", None, None),
    ("copybook", COPYBOOK | {"on_unknown_field": "ignore"}, "ignore_unknown_keys", True, True),
    ("json_schema", {"schema": {"type": "object"}, "on_error": "fail"}, "on_error", "reject", "reject"),
    ("otel", {"url": URL}, "endpoint", URL, URL),
    ("schema_registry", {"url": URL}, "avro_bytes_length", None, False),
    ("split", {"format": "csv", "csv": {"trim": True}}, "csv.on_mismatch", "warn", "fail"),
    ("split", {"format": "csv", "on_unknown_field": "reject"}, "csv.on_mismatch", "fail", "fail"),
    ("split", {"format": "lines"}, "csv", None, None),
]


class Steps(bridge.Case):
    def value(self, path, option):
        value = editions.resolved(self, path)["routes"]["r"]["input"]["steps"][0]["options"]
        for name in option.split("."):
            value = (value or {}).get(name)
        return value

    def test_names_and_defaults_resolve_and_an_upgrade_keeps_the_old_ones(self):
        for step, options, option, old, new in ROWS:
            with self.subTest(step=step, options=options):
                source = {"file": {"path": "in", "format": "lines"}, "steps": [{step: options}]}
                document = {"routes": {"r": {"input": source, "output": {"file": {"path": "out", "format": "lines"}}}}}
                path = self.write("routes.json", json.dumps(document, indent=2))
                self.assertEqual(self.value(path, option), old)
                editions.upgrade(self, path)
                self.assertEqual(self.value(path, option), old)
                path = self.write("routes.json", json.dumps({"edition": 2} | document))
                self.assertEqual(self.value(path, option), new)


if __name__ == "__main__":
    bridge.main()
