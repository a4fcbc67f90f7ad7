// Values as they pass between SQL and JSON. Numbers stay text, so no digit is lost.
#pragma once

#include <mqb/base/decimal.hpp>
#include <mqb/base/json_string.hpp>

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::sqlx {

// A `timestamp` has a zone only if its text has one. A `utc_timestamp`, which is MySQL's TIMESTAMP, is in UTC without saying so.
enum class type : std::uint8_t { null, text, integer, number, boolean, binary, json, timestamp, array, utc_timestamp };

constexpr bool is_timestamp(type kind) noexcept { return kind == type::timestamp || kind == type::utc_timestamp; }

// `data` is borrowed. A boolean is "true" or "false", and binary data is not encoded.
struct value {
    type kind = type::null;
    std::string_view data;
    bool is_null() const noexcept { return kind == type::null; }
};
using values = std::span<const value>;

struct owned_value {
    explicit owned_value(value from) : kind(from.kind), data(from.data) {}
    value view() const noexcept { return {kind, data}; }
    type kind;
    std::string data;
};

struct column {
    std::string name;
    type kind = type::text;
    std::string declared_type = {};  // in the result of a server, only as exact as logical_type_of needs it
    bool is_generated = false;
    // Only connection::describe sets the following members.
    bool is_nullable = true;
    bool has_default = false;         // also for an identity or AUTO_INCREMENT column
    bool is_always_identity = false;  // GENERATED ALWAYS AS IDENTITY, which an UPDATE cannot assign
    bool is_invisible = false;        // SELECT * omits it
    type element_kind = type::text;   // of an array
    std::string base_type = {};       // `declared_type` with all levels of domains resolved
    std::string default_sql = {};     // as the catalog prints it
    std::string collation = {};       // on MariaDB and MySQL
    bool operator==(const column&) const = default;
};
using columns = std::span<const column>;

using base::is_json_number;
using base::lower_case;

bool has_any_part(std::string_view text, std::initializer_list<std::string_view> parts);
// A stable 128-bit hash, several times faster than sdk::id_from_text for a whole row. Stored deduplication keys depend on it.
std::array<std::uint8_t, 16> content_id(std::string_view text) noexcept;
using base::append_json_string;

// The number in the bytes of a MySQL BIT value.
std::uint64_t number_of_bits(std::string_view bytes) noexcept;
// The text of a value, with binary data as base64.
std::string printable(value cell);

// Writes rows as JSON objects.
class row_encoder {
public:
    explicit row_encoder(bool has_rfc3339_timestamps = false) noexcept : has_rfc3339_timestamps_(has_rfc3339_timestamps) {}

    void clear() {
        text_ = '{';
        local_time_ends_.clear();
    }
    void add(std::string_view name, value cell);
    // Valid until the next call.
    std::string_view finish() { return text_ += '}'; }
    std::string_view encode(columns names, values row);
    // What a message id hashes: the finished row with a `Z` after each local timestamp. Stored deduplication keys depend on that form.
    // Valid until the next call.
    std::string_view identity();

private:
    void append_timestamp(value cell);

    bool has_rfc3339_timestamps_;
    std::string text_, identity_;
    std::vector<std::size_t> local_time_ends_;  // offsets in `text_`
};

// The kind of a built-in PostgreSQL type; `text` for all others.
type postgres_type(std::uint32_t oid) noexcept;
// Converts PostgreSQL's text format. Binary data is decoded into `scratch`.
value postgres_value(type kind, std::string_view text, std::string& scratch);

}  // namespace mqb::sqlx
