// Chooses the fields of a row by the options `fields` and `key_from`.
#pragma once

#include "options/config.hpp"
#include "outgoing.hpp"
#include "sql/json_fields.hpp"

namespace mqb::sqlx {

// Threads: one. Errors: rejected.
class field_selection {
public:
    // `options` must outlive it.
    explicit field_selection(const config& options);

    // Valid until the next call, and while `fields` is. `key` is the message's decoded key, if that is an object.
    std::span<const json_field> apply(const outgoing& item, std::span<const json_field> fields, std::string_view key);

private:
    bool is_key_column(std::string_view name) const { return std::ranges::count(key_columns_, name) != 0; }
    std::string_view message_key(const outgoing& item, std::string_view decoded) const;
    std::string_view kafka_position(const outgoing& item);
    void add_key(std::string_view object);

    const config& config_;
    std::vector<std::string> key_columns_;  // empty for `auto`
    std::vector<json_field> selected_;
    json_fields key_fields_;
    row_encoder position_;
};

}  // namespace mqb::sqlx
