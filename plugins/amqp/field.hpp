// field: a value of a table of AMQP as a value of metadata, and back (C031).
#pragma once

#include <mqb/sdk/broker/headers.hpp>

#include "client_library.hpp"

namespace mqb::amqp {

inline std::string_view view_of(amqp_bytes_t bytes) noexcept {
    return bytes.len ? std::string_view(static_cast<const char*>(bytes.bytes), bytes.len) : "";
}
inline amqp_bytes_t bytes_of(std::string_view text) noexcept { return {text.size(), const_cast<char*>(text.data())}; }
inline std::span<amqp_table_entry_t> entries_of(const amqp_table_t& table) noexcept {
    return {table.entries, static_cast<std::size_t>(table.num_entries)};
}

// Tables, arrays and decimals become JSON. False: field_of would not make the same type of it again.
bool put_field(sdk::broker::arrival& to, std::string_view key, const amqp_field_value_t& value);
// Points into the entry, or into `scratch`.
amqp_field_value_t field_of(const sdk::metadata_entry& entry, std::string& scratch);

}  // namespace mqb::amqp
