// Turns messages into rows of one table: by column name with `columns: auto`, and otherwise into the column `payload`.
#pragma once

#include "bulk.hpp"
#include "json_fields.hpp"
#include "truncate_guard.hpp"

#include <mqb/sdk/message.hpp>

#include <map>
#include <set>

namespace mqb::sqlx {

// Threads: one. Errors: bad_config if the table does not suit the configuration, rejected for a message that does not suit the table.
class table_mapper {
public:
    // `describe` reads the table's current definition. `with` and `database` must outlive the mapper.
    table_mapper(sdk::host_ref host, const config& with, const connection& database, std::function<table_description()> describe);

    // False: the configuration says to ignore this message. It may have added rows when it throws.
    bool map(std::uint64_t ticket, sdk::message_view message, bulk& to);
    bool has_changed() const { return describe_() != table_; }
    // A statement that needs the privileges for writing, and changes nothing.
    std::string permission_probe() const;

private:
    enum class action : char { insert, update, remove, remove_all };

    void adopt(table_description table);
    std::size_t index_of(std::string_view option, std::string_view name) const;
    const column* column_for(std::string_view name, std::size_t position) const;
    std::span<const json_field> read_object(std::string_view json);
    void notice_new_columns(std::span<const json_field> fields);
    void assign(std::span<const json_field> fields, bool only_key);
    bool names_key(std::span<const json_field> fields) const;
    void drop_field(std::string_view name);
    value convert(const json_field& field, const column& to, std::string& scratch) const;
    void map_payload(std::uint64_t ticket, sdk::message_view message, bulk& to);
    bool map_truncate(std::uint64_t ticket, sdk::message_view message, bulk& to);
    void map_new_row(std::uint64_t ticket, sdk::message_view message, bulk& to);
    void assign_payload(sdk::message_view message, bool only_key);
    void notice_source_table(sdk::message_view message);
    bool has_version() const { return version_ && is_present_[*version_] != 0 && !cells_[*version_].is_null(); }
    void require_version() const;
    void add_row(std::uint64_t ticket, action what, bulk& to);
    std::string upsert_clause(std::span<const std::string> key, std::span<const std::string> others) const;
    row_shape make_shape(action what) const;

    sdk::host_ref host_;
    const config& config_;
    const connection& database_;
    std::function<table_description()> describe_;
    table_description table_;
    std::vector<std::size_t> key_;  // indexes of columns
    std::optional<std::size_t> extra_, payload_, version_;
    std::map<std::string, std::shared_ptr<const row_shape>, std::less<>> shapes_;  // by action and `is_present_`
    std::set<std::string, std::less<>> unknown_names_;
    broker::pace described_;
    bool has_warned_ = false, has_warned_of_changes_ = false, has_warned_of_sources_ = false, has_warned_of_deletes_ = false;
    std::string source_schema_, source_table_;  // of the first captured change
    truncate_guard truncates_{host_};

    // The current row, by column.
    std::string is_present_;
    std::vector<value> cells_, ordered_;
    std::vector<std::string> scratch_;
    json_fields reader_;
    std::string signature_;
};

}  // namespace mqb::sqlx
