// Decides how a table is created or extended so that it holds a message.
#pragma once

#include "options/config.hpp"
#include "source_table.hpp"
#include "sql/json_fields.hpp"
#include "table_editor.hpp"

#include <mqb/sdk/message.hpp>

namespace mqb::sqlx::schema {

struct sample {
    sdk::message_view message;
    const changes::change& change;
    std::span<const json_field> fields;                   // of the row
    std::string_view key;                                 // a JSON object, or empty
    const std::shared_ptr<const types::field>& row_type;  // null without types
};

// The fields of a message decide which columns exist, and its declared types or its values decide their types. A column is widened only
// for a value that it cannot hold, or if a mirror's padding or collation would change rows. Each statement is planned from a fresh
// description, so that a redelivered message repeats none.
// Threads: one. Errors: bad_config for a missing privilege, rejected for a message that no table can hold.
class table_builder {
public:
    // `drain` makes the connection idle. `settings` and `database` must outlive the builder.
    table_builder(sdk::host_ref host, const config& settings, connection& database, std::string table_name, std::function<void()> drain);

    table_description create(const sample& row);
    // True: `table` is outdated. It uses the connection only if the message differs from the table or declares other types than the last.
    bool extend(const table_description& table, const sample& row);
    // For rows that go to a work table, which has the source's key: extend() then neither checks nor adds keys.
    void ignore_keys() noexcept { ignores_keys_ = true; }
    // For the message of an ALTER TABLE, which has no fields.
    void follow_foreign_keys(const table_description& table, const sample& notice);

private:
    struct column_state {
        sql_type current;
        std::optional<sql_type> wider = {};  // if the declared type has values that the column lacks
        const source_column* source = nullptr;
        bool changes_padding = false;  // it has a fixed length, unlike its source
        bool needs_source_collation = false;
    };
    struct plan {
        std::vector<const json_field*> additions;
        std::vector<std::pair<std::size_t, sql_type>> widenings;  // by the index of the column
        bool is_empty() const noexcept { return additions.empty() && widenings.empty(); }
    };

    void read_declarations(const sample& row);
    std::vector<std::string> choose_key(const sample& row) const;
    void check_key(const table_description& table) const;
    void check_encoding(const std::string& name, const sql_type& current, const sql_type& declared) const;
    void compare_kind(const column& target, column_state& state) const;
    void compare_collation(const table_description& table, const column& target, column_state& state) const;
    void compare_types(const table_description& table);
    plan plan_for(const table_description& table, std::span<const json_field> fields);
    std::optional<sql_type> widening_for(const column_state& state, value given) const;
    void plan_addition(const table_description& table, const json_field& field, plan& steps) const;
    sql_type new_column_type(const json_field& field, const source_column* source);
    new_column define_column(const json_field& field, std::span<const std::string> key, const sample& row);
    void apply(const table_description& table, const plan& steps, const sample& row);
    table_description alter(const sample& row);
    bool awaits_primary_key(const table_description& table, const sample& row);
    bool add_cascades(const table_description& table, const sample& row);

    sdk::host_ref host_;
    const config& config_;
    const write_policy policy_ = config_.policy();
    connection& database_;
    std::string name_;
    std::function<void()> drain_;
    table_editor editor_;
    bool ignores_keys_ = false;

    // What the last message declared, as received and parsed.
    std::string definition_;
    std::vector<changes::column> connect_columns_;
    std::shared_ptr<const types::field> row_type_;
    types::field event_type_;  // of the row in a Debezium event
    source_table source_;
    bool are_cascades_checked_ = true;
    bool has_decimals_in_strings_ = false;  // as MongoDB's plain JSON has

    // For each column of this version of the table, compared with `source_`.
    std::optional<std::string> compared_version_;
    std::vector<column_state> states_;
    std::vector<const json_field*> claims_;  // the field of the current message that goes there
};

}  // namespace mqb::sqlx::schema
