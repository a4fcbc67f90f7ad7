// Reads the messages of a mirror: their target, their table's definition and their values.
#pragma once

#include "changes/reader.hpp"
#include "json/tree.hpp"
#include "source_table.hpp"
#include "stored_table.hpp"
#include "types/plain_values.hpp"
#include "types/schema_cache.hpp"

#include <mqb/sdk/broker/destination.hpp>

namespace mqb::clickhouse::mirroring {

// All results concern the last message, and are valid until the next one. Errors: rejected. Threads: one.
class incoming {
public:
    incoming(sdk::host_ref host, const config& settings);

    void read(sdk::message_view message);
    sdk::message_view message() const { return message_.value(); }
    const changes::change& change() const noexcept { return *change_; }
    std::string_view metadata(std::string_view key) const;
    // Of a partition, these are its root's.
    std::string_view schema() const noexcept { return change_->root_table.empty() ? change_->schema : change_->root_schema; }
    std::string_view table() const noexcept { return change_->root_table.empty() ? change_->table : change_->root_table; }
    const source_table& source() const noexcept { return *source_; }
    table_name target();
    bool is_removal() const noexcept;
    // For a marker: no step changes the rows, so its definition describes them.
    bool describes_rows() const { return source_->key && metadata("mqb.reshaped").empty(); }

    // Not for a marker. `destination` may be null.
    void decode(const stored_table* destination);
    const changes::row_values& values() const noexcept { return values_; }
    const sdk::json_value& fields() const noexcept { return *fields_; }
    // Null unless the row may have had another key.
    const sdk::json_value* old_fields() const noexcept { return old_fields_; }

    // Null if it is unknown.
    const types::field* type_of(std::string_view column, std::size_t likely_index = 0) const;
    // Empty if the message does not tell. Throws rejected for a table that has none.
    const std::vector<std::string>& key() const;
    // For the decoded fields, or else for the definition.
    std::vector<new_column> columns() const;

private:
    const sdk::json_value& read_object(json::tree_reader& reader, std::string_view text);
    std::string_view sql_type_of(std::string_view column, const stored_table* destination);

    const config& settings_;
    const std::vector<std::string> configured_key_;
    const source_table undeclared_;
    sdk::broker::destination names_;
    changes::reader reader_;
    types::schema_cache<source_table> definitions_, connect_schemas_;
    types::schema_cache<types::schema> schemas_;
    json::tree_reader row_reader_, old_reader_;
    json::document key_reader_;
    std::string scratch_;

    std::optional<sdk::message_view> message_;
    const changes::change* change_ = nullptr;
    const source_table* source_ = &undeclared_;
    const types::schema* schema_ = nullptr;
    changes::row_values values_;
    const sdk::json_value* fields_ = nullptr;
    const sdk::json_value* old_fields_ = nullptr;
    std::vector<std::string> message_key_;
};

}  // namespace mqb::clickhouse::mirroring
