"""`cache_ttl` shares the result of a query between exactly those messages that bind the same values."""

import json
import re

import bridge
import routes


class LookupCache(routes.Case):
    def look_up(self, query, documents):
        """Returns the results, and the number of queries."""
        source = {"sqlx": {"url": f"sqlite://{self.write('empty.db', '')}", "table": "t", "lookup_query": query}}
        step = {"lookup": {"from": source, "into": "row", "cache_ttl": "1h"}}
        running = self.send(map(json.dumps, documents), routes.file("out"), steps=[step], batch_size=1)
        return [json.loads(line)["row"]["v"] for line in self.lines()], int(re.search(r"lookup.asked (\d+)", running.text)[1])

    def test_only_the_bound_fields_count_with_their_types(self):
        documents = [{"id": n, "c": value} for n, value in enumerate([7, "7", "", None] * 2)]
        self.assertEqual(self.look_up("SELECT quote(${payload:c}) AS v", documents), (["7", "'7'", "''", "NULL"] * 2, 4))

    def test_a_value_is_not_taken_for_a_field_inside_it(self):
        self.assertEqual(self.look_up("SELECT quote(${payload:c.id}) AS v", [{"c": {"id": 7}}, {"c": 7}]), (["7", "NULL"], 2))

    def test_a_placeholder_makes_the_whole_payload_count(self):
        self.assertEqual(self.look_up("SELECT length(?) AS v", [{"a": 1}, {"a": 10}, {"a": 1}]), ([8, 9, 8], 2))


if __name__ == "__main__":
    bridge.main()
