#include "value.hpp"

#include <mqb/sdk/base64.hpp>
#include <mqb/sdk/json.hpp>
#include <mqb/sdk/message_id.hpp>

#include <endian.h>
#include <algorithm>
#include <cstring>

namespace mqb::sqlx {

bool has_any_part(std::string_view text, std::initializer_list<std::string_view> parts) {
    return std::ranges::any_of(parts, [&](std::string_view part) { return text.find(part) != std::string_view::npos; });
}

// Each round is a bijection of the state, so texts that differ in one word never collide.
std::array<std::uint8_t, 16> content_id(std::string_view text) noexcept {
    using number = sdk::detail::number128;
    constexpr number multiplier = number{0x2360ed051fc65da4} << 64 | 0x4385df649fccf645;
    number state = multiplier + text.size();
    const auto mix = [&](std::uint64_t word) {
        state = (state ^ word) * multiplier;
        state ^= state >> 64;
    };
    for (; !text.empty(); text.remove_prefix(std::min<std::size_t>(text.size(), 8))) {
        std::uint64_t word = 0;
        text.size() >= 8 ? std::memcpy(&word, text.data(), 8) : std::memcpy(&word, text.data(), text.size());
        mix(le64toh(word));
    }
    mix(0);
    return sdk::detail::id_of(state);
}

std::uint64_t number_of_bits(std::string_view bytes) noexcept {
    std::uint64_t number = 0;
    for (const char byte : bytes) number = number << 8 | static_cast<unsigned char>(byte);
    return number;
}

std::string printable(value cell) {
    std::string text;
    cell.kind == type::binary ? sdk::append_base64(text, cell.data) : void(text = cell.data);
    return text;
}

void row_encoder::add(std::string_view name, value cell) {
    if (text_.size() > 1) text_ += ',';
    append_json_string(text_, name);
    text_ += ':';
    const bool is_numeric = cell.kind == type::integer || cell.kind == type::number;
    if (cell.is_null()) {
        text_ += "null";
    } else if (cell.kind == type::boolean || (is_numeric && is_json_number(cell.data))) {
        text_ += cell.data;
    } else if (cell.kind == type::json) {
        const auto begin = static_cast<std::ptrdiff_t>(text_.size());
        text_ += cell.data;
        std::replace_if(
            text_.begin() + begin, text_.end(), [](char c) { return c == '\n' || c == '\r'; }, ' ');
    } else if (cell.kind == type::binary) {
        text_ += '"';
        sdk::append_base64(text_, cell.data);
        text_ += '"';
    } else if (has_rfc3339_timestamps_ && is_timestamp(cell.kind)) {
        append_timestamp(cell);
    } else {
        append_json_string(text_, cell.data);
    }
}

// Sessions use UTC. Values that RFC 3339 cannot express, such as `infinity`, keep their text.
void row_encoder::append_timestamp(value cell) {
    const std::string_view text = cell.data;
    const bool has_offset = text.ends_with("+00");
    const std::string_view local = text.substr(0, text.size() - (has_offset ? 3 : 0));
    if (local.size() < 19 || local[4] != '-' || local[10] != ' ' || local.find_first_not_of("0123456789:.", 11) != std::string_view::npos)
        return append_json_string(text_, text);
    text_.append(1, '"').append(local.substr(0, 10)).append(1, 'T').append(local.substr(11));
    if (has_offset || cell.kind == type::utc_timestamp)
        text_ += 'Z';
    else
        local_time_ends_.push_back(text_.size());
    text_ += '"';
}

std::string_view row_encoder::identity() {
    if (local_time_ends_.empty()) return text_;
    identity_.clear();
    std::size_t copied = 0;
    for (const std::size_t end : local_time_ends_) {
        identity_.append(text_, copied, end - copied).append(1, 'Z');
        copied = end;
    }
    return identity_.append(text_, copied);
}

std::string_view row_encoder::encode(columns names, values row) {
    clear();
    for (std::size_t i = 0; i < row.size(); ++i) add(names[i].name, row[i]);
    return finish();
}

// The OIDs of built-in types never change: pg_type.dat in PostgreSQL's source.
type postgres_type(std::uint32_t oid) noexcept {
    switch (oid) {
        case 16: return type::boolean;
        case 17: return type::binary;
        case 20:
        case 21:
        case 23:
        case 26: return type::integer;
        case 700:
        case 701:
        case 1700: return type::number;
        case 114:
        case 3802: return type::json;
        case 1114:
        case 1184: return type::timestamp;
        default: return type::text;
    }
}

value postgres_value(type kind, std::string_view text, std::string& scratch) {
    if (kind == type::boolean) return {kind, text == "t" ? "true" : "false"};
    if (kind != type::binary || !text.starts_with("\\x")) return {kind, text};
    const auto digit = [&](std::size_t at) { return sdk::detail::digit_values[static_cast<unsigned char>(text[at])]; };
    scratch.resize(text.size() / 2 - 1);
    for (std::size_t i = 0; i < scratch.size(); ++i) scratch[i] = static_cast<char>(digit(2 * i + 2) << 4 | digit(2 * i + 3));
    return {kind, scratch};
}

}  // namespace mqb::sqlx
