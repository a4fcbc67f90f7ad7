// Undoes Debezium's encodings in a row or a key.
#pragma once

#include "field_type.hpp"
#include "json/document.hpp"

namespace mqb::changes {

struct decoded_row {
    std::string json;
    std::vector<std::string> unavailable;  // columns that had Debezium's placeholder, and are left out
    std::vector<std::string> json_nulls;
};

// The start of a text from a message, for an error.
std::string_view excerpt(std::string_view text) noexcept;

// Errors: rejected. Threads: one.
class row_decoder {
public:
    // `assumption` is a string literal.
    using assumption_handler = std::function<void(std::string_view column, std::string_view assumption)>;

    row_decoder(origin source, const target& table, assumption_handler on_assumption)
        : table_(table), on_assumption_(std::move(on_assumption)), source_(source) {}

    // Without a `schema`, the target's types are used. A member of `exact` replaces the field of its name.
    decoded_row decode_row(const json::nodes& fields, const field_type* schema, bool has_placeholders, const json::nodes& exact = {});
    std::string decode_value(const json::node& value, const field_type& type);

private:
    std::string decode_field(const json::node& field, const field_type* type);
    std::string decode_plain(const json::node& value, const field_type& type);
    std::string decode_children(const json::node& value, const field_type& type, int dimension = 1);
    std::string decode_decimal(const json::node& value, const field_type& type);
    std::string decode_temporal(const json::node& value, const field_type& type);
    std::string decode_json(const json::node& value);
    std::string decode_bits(const json::node& value, const field_type& type) const;
    std::string decode_geometry(const json::node& value);
    void check_assumed_unit(std::int64_t ticks, const field_type& type) const;

    json::document content_{{.rules = base::json_rules::forwarding, .levels = 1}};  // of a string that contains JSON
    const target& table_;
    assumption_handler on_assumption_;
    std::string_view column_name_;  // of the field being decoded
    sql_type column_type_;          // its type in the target
    origin source_;
    bool uses_target_type_ = false;
};

}  // namespace mqb::changes
