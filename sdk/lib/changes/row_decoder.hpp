// Undoes Debezium's encodings in a row or a key.
#pragma once

#include "field_type.hpp"
#include "json/document.hpp"

#include <set>

namespace mqb::changes {

inline constexpr std::size_t max_columns = 4096;

// What is known of a row's fields. Each part can be null, and the first that gives a field an encoding counts.
struct row_description {
    const field_type* schema = nullptr;
    const field_type* declared = nullptr;      // by mqb.types
    const field_type* captured = nullptr;      // by cdc.encodings
    const field_type* source_table = nullptr;  // by cdc.columns, if the capture had the default settings
    bool is_flattened = false;
};

struct decoded_row {
    std::string json;
    std::vector<std::string> unavailable;  // columns that had Debezium's placeholder, and are left out
    std::vector<std::string> json_nulls;
};

// The start of a text from a message, for an error.
std::string_view excerpt(std::string_view text) noexcept;

// Warns once of each assumption, which is a string literal. Threads: one.
class assumption_log {
public:
    explicit assumption_log(std::function<void(const std::string&)> warn = {}) : warn_(std::move(warn)) {}

    bool is_new(std::string_view assumption) const { return warn_ && !reported_.contains(assumption); }
    void report(std::string_view column, std::string_view assumption, std::string_view advice = {});

private:
    std::function<void(const std::string&)> warn_;
    std::set<std::string_view> reported_;
};

// Errors: rejected. Threads: one.
class row_decoder {
public:
    row_decoder(origin source, const target& table, event_settings settings, assumption_log& log)
        : table_(table), log_(log), settings_(settings), source_(source) {}

    // A field that is not described gets the target's type. A member of `exact` replaces the field of its name.
    decoded_row decode_row(const json::nodes& fields, const row_description& known, bool has_placeholders, const json::nodes& exact = {});
    std::string decode_value(const json::node& value, const field_type& type);

private:
    // What the type of the current field rests on. With `plain_value`, a column gives the type, and the value is known not to be encoded.
    enum class basis : std::uint8_t { statement, plain_value, source_column, target_column };

    std::string decode_field(const json::node& field, const row_description& known);
    const field_type* stated_type(const row_description& known) const;
    bool is_text_key() const;
    bool undoes_captured(encoding kind, bool has_source_column) const;
    std::string decode_plain(const json::node& value, const field_type& type);
    std::string decode_children(const json::node& value, const field_type& type, int dimension = 1);
    std::string decode_decimal(const json::node& value, const field_type& type);
    std::string decode_temporal(const json::node& value, const field_type& type);
    std::string decode_json(const json::node& value);
    std::string decode_bits(const json::node& value, const field_type& type) const;
    std::string decode_geometry(const json::node& value);
    void check_assumed_unit(std::int64_t ticks, const field_type& type) const;
    void report_guess(std::string_view assumption, std::string_view likely_type, bool is_suspect = false) const;
    std::string declaration_advice(std::string_view likely_type) const;

    json::document content_{{.rules = base::json_rules::forwarding, .levels = 1}};  // of a string that contains JSON
    const target& table_;
    assumption_log& log_;
    std::string_view column_name_;  // of the field being decoded
    sql_type column_type_;          // its type in the target
    event_settings settings_;
    origin source_;
    basis basis_ = basis::statement;
    bool is_described_ = false;  // the current field, by mqb.types or cdc.encodings
    bool is_flattened_ = false;
};

}  // namespace mqb::changes
