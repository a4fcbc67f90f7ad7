// Converts JSON fields to the values of a table's columns, and reports each value that the database would change.
#pragma once

#include "changes/change.hpp"
#include "options/config.hpp"
#include "sql/dialect.hpp"
#include "sql/json_fields.hpp"

#include <set>

namespace mqb::sqlx::schema {

// Threads: one. Errors: rejected, with the name of the column.
class field_converter {
public:
    // `settings` must outlive it.
    field_converter(sdk::host_ref host, const config& settings, const dialect& language)
        : host_(host), config_(settings), language_(language) {}

    void adopt(const table_description& table);
    // The server that the following fields were captured from.
    void set_source(changes::origin server) noexcept { source_ = server; }
    // The result borrows from `field` or `scratch`. `json_nulls` names the fields whose `null` is the JSON value.
    value convert(const json_field& field, std::size_t column_index, std::string& scratch, std::span<const std::string> json_nulls = {});

private:
    struct target {
        std::string title;  // for messages
        sql_type declared;
        type kind;
        bool has_numeric_affinity;  // on SQLite
    };

    value to_column(const json_field& field, const target& to, std::string& scratch);
    std::optional<value> by_declared_type(value given, const target& to, std::string& scratch);
    void check_amount(std::string_view text, const target& to);
    value to_scalar(value given, const target& to, std::string& scratch);
    value to_boolean(value given, const target& to) const;
    value to_number(value given, const target& to, std::string& scratch);
    value to_time(value given, const target& to, std::string& scratch);
    value to_bits(value given, const target& to, std::string& scratch) const;
    value to_binary(value given, const target& to, std::string& scratch) const;
    value to_text(value given, const target& to, std::string& scratch);
    value to_json(std::string_view json, const target& to);
    std::string_view with_iso_date(std::string_view text, const target& to, std::string& scratch);
    void append_array(std::string& literal, std::string_view json, const target& to, std::size_t depth);

    bool is_source_text(const target& to) const;
    void check_affinity(std::string_view text, const target& to);
    bool rejects_rounding(const target& to) const;
    void report_rounding(std::string_view text, const target& to);
    void report_invalid(std::string_view what, std::string_view replacement, const target& to);
    void warn_once(const target& to, std::string_view problem);

    sdk::host_ref host_;
    const config& config_;
    const dialect& language_;
    changes::origin source_ = changes::origin::unknown;
    std::vector<target> targets_;
    money_format money_;
    const types::field* declared_ = nullptr;  // the message's type for the current field
    std::set<std::string> warnings_;
};

}  // namespace mqb::sqlx::schema
