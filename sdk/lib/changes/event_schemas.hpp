// The parts of the Connect schema that the events of all Debezium connectors share.
#pragma once

#include "types/connect_schema.hpp"

namespace mqb::changes {

// A connector adds its own fields.
inline types::connect_schema common_source_schema(std::string_view connector) {
    types::connect_schema snapshot("string", types::presence::optional, "io.debezium.data.Enum", 1);
    snapshot.add_parameter("allowed", "true,first,first_in_data_collection,last_in_data_collection,last,false,incremental");
    snapshot.default_value = types::string_value("false");

    const std::string name = std::string("io.debezium.connector.").append(connector).append(".Source");
    types::connect_schema schema("struct", types::presence::required, name, 1);
    schema.required("version", "string").required("connector", "string").required("name", "string").required("ts_ms", "int64");
    schema.add("snapshot", std::move(snapshot));
    schema.required("db", "string").optional("sequence", "string").optional("ts_us", "int64").optional("ts_ns", "int64");
    return schema;
}

inline types::connect_schema transaction_schema() {
    types::connect_schema schema("struct", types::presence::optional, "event.block", 1);
    schema.required("id", "string").required("total_order", "int64").required("data_collection_order", "int64");
    return schema;
}

}  // namespace mqb::changes
