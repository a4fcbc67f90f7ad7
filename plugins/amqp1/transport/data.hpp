// Reads and writes the AMQP values in frames and management messages, which Proton holds as pn_data_t.
#pragma once

#include <mqb/sdk/utf8.hpp>

#include <proton/codec.h>
#include <proton/condition.h>

#include <optional>
#include <vector>

namespace mqb::amqp1 {

inline std::string_view view_of(pn_bytes_t bytes) noexcept { return {bytes.start, bytes.size}; }
inline std::string_view view_of(const char* text) noexcept { return text != nullptr ? text : ""; }

inline void put_string(pn_data_t* data, std::string_view text) { pn_data_put_string(data, pn_bytes(text.size(), text.data())); }
inline void put_symbol(pn_data_t* data, std::string_view text) { pn_data_put_symbol(data, pn_bytes(text.size(), text.data())); }

inline void enter_new_map(pn_data_t* data) {
    pn_data_put_map(data);
    pn_data_enter(data);
}

// The cursor stays inside the map.
inline void put_string_map(pn_data_t* data, std::initializer_list<std::pair<std::string_view, std::string_view>> entries) {
    enter_new_map(data);
    for (const auto& [key, value] : entries) {
        put_string(data, key);
        put_string(data, value);
    }
}

inline void put_symbols(pn_data_t* data, const std::vector<std::string_view>& symbols) {
    if (symbols.empty()) return;
    pn_data_put_array(data, false, PN_SYMBOL);
    pn_data_enter(data);
    for (const std::string_view symbol : symbols) put_symbol(data, symbol);
    pn_data_exit(data);
}

// The string or symbol at the cursor; empty for another type.
inline std::string_view text_at(pn_data_t* data) { return view_of(pn_data_get_bytes(data)); }

// In one symbol or an array of them.
inline bool has_symbol(pn_data_t* data, std::string_view symbol) {
    pn_data_rewind(data);
    if (!pn_data_next(data)) return false;
    if (pn_data_type(data) != PN_ARRAY) return text_at(data) == symbol;
    pn_data_enter(data);
    while (pn_data_next(data))
        if (text_at(data) == symbol) return true;
    return false;
}

// Moves the cursor to the value of a key, if the data is a map that has it.
inline bool find_entry(pn_data_t* map, std::string_view key) {
    pn_data_rewind(map);
    if (!pn_data_next(map) || pn_data_type(map) != PN_MAP) return false;
    pn_data_enter(map);
    while (pn_data_next(map)) {
        const bool is_match = text_at(map) == key;
        if (pn_data_next(map) && is_match) return true;
    }
    return false;
}

inline std::string_view text_entry(pn_data_t* map, std::string_view key) { return find_entry(map, key) ? text_at(map) : ""; }
inline bool flag_entry(pn_data_t* map, std::string_view key) { return find_entry(map, key) && pn_data_get_bool(map); }

// The integer at the cursor.
inline std::optional<std::int64_t> number_at(pn_data_t* data) {
    switch (pn_data_type(data)) {
        case PN_BYTE: return pn_data_get_byte(data);
        case PN_SHORT: return pn_data_get_short(data);
        case PN_INT: return pn_data_get_int(data);
        case PN_UINT: return pn_data_get_uint(data);
        case PN_LONG: return pn_data_get_long(data);
        case PN_ULONG: return static_cast<std::int64_t>(pn_data_get_ulong(data));
        default: return {};
    }
}

inline std::optional<std::int64_t> number_entry(pn_data_t* map, std::string_view key) {
    return find_entry(map, key) ? number_at(map) : std::nullopt;
}

// A server's text, as UTF-8 of a length that suits a log line.
inline std::string excerpt(std::string_view text) {
    std::string result;
    sdk::append_as_utf8(text.substr(0, 600), result);
    return result;
}

// Why a connection or link has ended, or a message was rejected. Both parts may be empty.
struct error_condition {
    std::string name, description;

    static error_condition of(pn_condition_t* condition) {
        if (!pn_condition_is_set(condition)) return {};
        return {excerpt(view_of(pn_condition_get_name(condition))), excerpt(view_of(pn_condition_get_description(condition)))};
    }
    std::string text() const {
        if (name.empty()) return description.empty() ? "the server gave no reason" : description;
        return description.empty() ? name : description + " (" + name + ')';
    }
    bool is_missing() const { return name == "amqp:not-found" || name == "amqp:resource-deleted"; }
    bool is_forbidden() const { return name == "amqp:unauthorized-access"; }
    // The same request would fail again.
    bool is_invalid() const {
        return name == "amqp:invalid-field" || name == "amqp:decode-error" || name == "amqp:not-allowed" ||
               name == "amqp:not-implemented" || name == "amqp:link:message-size-exceeded" || name.starts_with("com.microsoft:argument-");
    }
    // The server's own trouble, which says nothing about the destination or the message.
    bool is_transient() const { return name == "com.microsoft:server-busy" || name == "com.microsoft:timeout"; }
    bool is_overload() const {
        return name == "amqp:resource-limit-exceeded" || name == "com.microsoft:server-busy" || name == "com.microsoft:entity-disabled";
    }
};

}  // namespace mqb::amqp1
