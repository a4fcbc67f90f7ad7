// What a capture or a Connect schema declares about a table.
#pragma once

#include "changes/change.hpp"

#include <optional>
#include <vector>

namespace mqb::clickhouse::mirroring {

// A foreign key whose actions the source does not log.
struct cascade {
    std::string schema = {}, table = {};  // of the parent
    std::vector<std::string> referenced = {};
    bool on_delete = false, on_update = false;

    bool operator==(const cascade&) const = default;
};

struct source_table {
    types::field row = types::object_of({});
    std::vector<std::string> sql_types;           // of the row's members
    std::optional<std::vector<std::string>> key;  // nothing if it is unknown
    std::vector<cascade> cascades;

    // From the metadata cdc.columns. Throws rejected.
    static source_table parse(std::string_view definition);
    static source_table from_connect_schema(std::span<const changes::column> columns);
};

}  // namespace mqb::clickhouse::mirroring
