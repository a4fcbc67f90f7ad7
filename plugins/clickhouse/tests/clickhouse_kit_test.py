"""The conformance suite on the clickhouse plugin."""

import bridge
import clickhouse_server
import database_kit_test


class Kit(clickhouse_server.Case):
    run_kit = database_kit_test.Kit.run_kit

    def test_clickhouse(self):
        create = "CREATE TABLE mqb.`${TOPIC}` (id UInt64 MATERIALIZED generateSnowflakeID(), n String) ENGINE = MergeTree ORDER BY id"
        rows_only = {"keeps_null": False, "keeps_empty": False, "keeps_binary": False, "json_payload": True}
        subject = database_kit_test.Kit.endpoint(self.server, database_kit_test.PAYLOAD_ONLY | rows_only)
        subject["quirks"]["payload"] = '{"n":"message-${N}"}'
        subject["consumer"] |= {"group": "c", "checkpoint_store": "${SCRATCH}/saved.json"}  # the suite has no route to name a group
        subject["prepare"] = {"command": f"curl -fsS {self.server.url()} -d '{create}'"}
        subject["skip"] = {"round_trip_large": "it sends a JSON string, which is not a row"}
        self.run_kit("clickhouse", [subject], 30)


if __name__ == "__main__":
    bridge.main()
