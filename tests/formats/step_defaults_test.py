"""The names and defaults of the steps that plugins provide."""

import json

import bridge
import resolving

URL = "http://127.0.0.1:9"
CACHE = {"store": "values", "key": "${payload:id}"}
COPYBOOK = {"to": "copybook", "layout": "01 PART. 05 ID PIC 9(4)."}
# The step, its options, an option, and the value that the step gets for it.
ROWS = [
    ("cache", CACHE | {"set": {}}, "set.on_delete", "delete"),
    ("cache", CACHE | {"get": {"into": "value"}}, "set", None),
    ("copybook", COPYBOOK | {"on_unknown_field": "ignore"}, "on_unknown_field", "ignore"),
    ("json_schema", {"schema": {"type": "object"}}, "on_error", "fail"),
    ("otel", {"url": URL}, "url", URL),
    ("schema_registry", {"url": URL}, "avro_bytes_length", False),
    ("split", {"format": "csv", "csv": {"on_mismatch": "warn"}}, "csv.on_mismatch", "warn"),
    ("split", {"format": "csv", "on_unknown_field": "reject"}, "on_unknown_field", "reject"),
    ("split", {"format": "lines"}, "csv", None),
]


class Steps(bridge.Case):
    def test_names_and_defaults_resolve(self):
        for step, options, option, expected in ROWS:
            with self.subTest(step=step, options=options):
                route = {"input": {"file": {"path": "in.txt"}, "steps": [{step: options}]}, "output": {"file": {"path": "out.txt"}}}
                path = self.write("routes.json", json.dumps({"routes": {"r": route}}))
                value = resolving.resolved(self, path)["routes"]["r"]["input"]["steps"][0]["options"]
                for name in option.split("."):
                    value = (value or {}).get(name)
                self.assertEqual(value, expected)


if __name__ == "__main__":
    bridge.main()
