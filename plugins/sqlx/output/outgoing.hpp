// A message on its way into a table.
#pragma once

#include "changes/reader.hpp"
#include "types/type.hpp"

namespace mqb::sqlx {

struct outgoing {
    // Empty if the message lacks the entry.
    std::string_view metadata(std::string_view key) const {
        const auto entry = message.metadata().get(key);
        return entry ? entry->value() : "";
    }
    // No broker lies between the capture and this output.
    bool is_direct() const { return !metadata("mqb.src.cdc").empty(); }
    // The partitions of a table count as that table.
    std::string_view source_schema() const { return change.root_table.empty() ? change.schema : change.root_schema; }
    std::string_view source_table() const { return change.root_table.empty() ? change.table : change.root_table; }

    std::uint64_t ticket;
    std::uint64_t turn;  // the messages of a turn had all arrived when it began
    sdk::message_view message;
    const changes::change& change;
    changes::reader& reader;                            // which has read the message
    std::shared_ptr<const types::field> row_type = {};  // null without types
    bool is_marker = false;
};

}  // namespace mqb::sqlx
