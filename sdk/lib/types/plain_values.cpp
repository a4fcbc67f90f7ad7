#include "types/plain_values.hpp"

#include "json/document.hpp"
#include "json/text.hpp"
#include "types/decimal_scale.hpp"
#include "types/infinity.hpp"
#include "types/time_offset.hpp"

#include <mqb/base/decimal.hpp>
#include <mqb/base/hex.hpp>
#include <mqb/base/text.hpp>
#include <mqb/base/time_printer.hpp>
#include <mqb/base/twos_complement.hpp>
#include <mqb/base/utf8.hpp>
#include <mqb/sdk/base64.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::types {

namespace {

// Each of the following `append` functions returns false if the value does not have its encoding.

void append_binary(std::string& to, std::string_view bytes) {
    to += '"';
    sdk::append_base64(to, bytes);
    to += '"';
}

bool append_from_hex(std::string& to, std::string_view digits) {
    if (digits.starts_with("\\x") || digits.starts_with("0x")) digits.remove_prefix(2);
    const auto bytes = base::from_hex(digits);
    if (bytes) append_binary(to, *bytes);
    return bytes.has_value();
}

// The text is valid UTF-8.
bool append_from_latin1(std::string& to, std::string_view text) {
    std::string bytes;
    while (!text.empty()) {
        const char32_t code = base::take_code_point(text);
        if (code > 0xff) return false;
        bytes += static_cast<char>(code);
    }
    append_binary(to, bytes);
    return true;
}

bool append_from_unscaled(std::string& to, const json::node& value, const value_type& type) {
    constexpr std::size_t max_characters = 82'000;  // enough for PostgreSQL's largest numeric
    if (value.is_number()) {                        // Connect's decimal.format=NUMERIC has the same schema
        to += value.raw;
        return true;
    }
    if (!value.is_object() && type.width == 0) return false;
    const std::string_view encoded = value.is_object() ? value["value"].string() : value.string();
    std::optional<int> scale = type.scale;
    if (value.is_object()) scale = base::parse_integer<std::int16_t>(value["scale"].text);
    if (!scale || encoded.empty() || encoded.size() > max_characters) return false;

    std::string bytes(encoded.size(), '\0');
    const auto size = sdk::read_base64(bytes.data(), encoded);
    if (!size) return false;
    bytes.resize(*size);
    base::append_scaled(to, base::twos_complement_text(bytes), *scale);
    if (type.scale > max_decimal_digits && *scale == type.scale) {  // the places of a negative scale that has lost its sign
        const std::size_t last = to.find_last_not_of('0');
        if (to[last] == '.') to.resize(last);
    }
    return true;
}

bool append_from_json_text(std::string& to, std::string_view text) {
    json::document inner({.levels = 0});
    const json::node root = inner.try_read(text);
    if (root.exists()) json::append_on_one_line(to, root.raw);
    return root.exists();
}

bool append_from_flag(std::string& to, std::string_view text) {
    const bool is_true = text == "1" || text == "true";
    to += is_true ? "true" : "false";
    return is_true || text == "0" || text == "false";
}

void append_in_utc(std::string& to, const json::node& value, type_kind kind) {
    to += value.raw;
    const bool keeps_zone = kind == type_kind::timestamp || kind == type_kind::string;
    if (keeps_zone && lacks_offset(value.string())) to.insert(to.end() - 1, 'Z');
    if (!keeps_zone && value.raw.ends_with("Z\"")) to.erase(to.end() - 2);
}

bool append_day(std::string& to, std::int64_t days) {
    if (days < INT32_MIN || days > INT32_MAX) return false;
    const base::civil_date date = base::date_of(days);
    if (date.year > 9999) to += '+';
    base::append_date(to, date);
    return true;
}

int digits_of_unit(encoding unit) {
    if (unit == encoding::milliseconds) return 3;
    if (unit == encoding::microseconds) return 6;
    return unit == encoding::nanoseconds ? 9 : 0;
}

void append_duration(std::string& to, std::int64_t ticks, int digits) {
    const std::int64_t ticks_per_second = base::power_of_ten(digits);
    if (ticks < 0) to += '-';
    base::append_clock(to, std::abs(ticks / ticks_per_second));
    base::append_fraction(to, std::abs(ticks % ticks_per_second), digits);
}

// In nanoseconds, the limits of an int64 are times in 1677 and 2262.
std::string_view infinity_of(std::int64_t count, const value_type& type) noexcept {
    if (type.kind == type_kind::time || type.form == encoding::nanoseconds || type.form == encoding::seconds) return {};
    return type.kind == type_kind::date ? infinity_of_days(count) : infinity_of_ticks(count);
}

bool append_count(std::string& to, std::int64_t count, const value_type& type) {
    if (const std::string_view infinity = infinity_of(count, type); !infinity.empty()) {
        to += infinity;
        return true;
    }
    if (type.kind == type_kind::date) return append_day(to, count);
    const int digits = digits_of_unit(type.form);
    if (type.kind == type_kind::time) {
        if (count == INT64_MIN) return false;
        append_duration(to, count, digits);
        return true;
    }
    const auto [days, time] = base::floor_divide(count, base::seconds_per_day * base::power_of_ten(digits));
    if (!append_day(to, days)) return false;
    to += 'T';
    append_duration(to, time, digits);
    if (type.kind == type_kind::timestamp) to += 'Z';
    return true;
}

bool append_from_count(std::string& to, const json::node& value, const value_type& type) {
    const auto count = base::parse_integer<std::int64_t>(value.text);
    if (!count) {
        to += value.raw;
        return value.is_string();
    }
    to += '"';
    const bool is_in_range = append_count(to, *count, type);
    to += '"';
    return is_in_range;
}

bool append_scalar(std::string& to, const json::node& value, const value_type& type) {
    switch (type.form) {
        case encoding::hex: return value.is_string() && append_from_hex(to, value.text);
        case encoding::latin1: return value.is_string() && append_from_latin1(to, value.text);
        case encoding::unscaled: return append_from_unscaled(to, value, type);
        case encoding::text: return value.is_string() && append_from_json_text(to, value.text);
        case encoding::number: return append_from_flag(to, value.text);
        case encoding::utc: append_in_utc(to, value, type.kind); return true;
        default: return append_from_count(to, value, type);
    }
}

// The path to a value, as a chain on the stack. Its root may have a place for the JSON nulls.
struct value_path {
    const value_path* parent = nullptr;
    std::string_view name = {};
    std::optional<std::size_t> index = {};
    json_nulls* nulls = parent != nullptr ? parent->nulls : nullptr;

    std::string text() const {
        const std::string outer = parent != nullptr ? parent->text() : "";
        return index ? sdk::join(outer, '[', *index, ']') : sdk::join(outer, outer.empty() ? "" : ".", name);
    }
};

void append_value(std::string& to, const json::node& value, const field& described, const value_path& path);

void append_elements(std::string& to, const json::node& list, const field& element_type, const value_path& path) {
    std::size_t index = 0;
    to += '[';
    for (const json::node element : list) {
        json::begin_element(to);
        append_value(to, element, element_type, {.parent = &path, .index = index++});
    }
    to += ']';
}

void append_entries(std::string& to, const json::node& map, const field& described, const value_path& path) {
    to += '{';
    for (const json::node entry : map) {
        const std::string quoted = json::string_of(entry.name);
        std::string key;
        value_path key_path = path;
        key_path.nulls = nullptr;
        append_value(key, {.raw = quoted, .text = entry.name, .kind = sdk::json_kind::text}, described.children.front(), key_path);
        json::begin_member(to, json::unquoted(key));
        append_value(to, entry, described.children.back(), {&path, entry.name});
    }
    to += '}';
}

void append_fields(std::string& to, const json::node& object, const field& described, const value_path& path) {
    std::size_t next = 0;
    to += '{';
    for (const json::node member : object) {
        const bool is_in_order = next < described.children.size() && described.children[next].name == member.name;
        const field* const known = is_in_order ? &described.children[next] : described.find(member.name);
        json::begin_member(to, member.name);
        if (known == nullptr) {
            to += member.raw;
            continue;
        }
        next = static_cast<std::size_t>(known - described.children.data()) + 1;
        append_value(to, member, *known, {&path, member.name});
    }
    to += '}';
}

bool is_json_null(const json::node& value, const field& described) {
    if (value.is_null()) return has_null_as_value(described);
    return described.type.form == encoding::text && base::trim(value.text) == "null";
}

void append_value(std::string& to, const json::node& value, const field& described, const value_path& path) {
    const type_kind kind = described.type.kind;
    if (kind == type_kind::list && value.is_array()) return append_elements(to, value, described.children.front(), path);
    if (kind == type_kind::map && value.is_object()) return append_entries(to, value, described, path);
    if (kind == type_kind::object && value.is_object()) return append_fields(to, value, described, path);
    if (path.nulls != nullptr && is_json_null(value, described)) path.nulls->offsets.push_back(to.size());
    if (described.type.form == encoding::plain || value.is_null()) {
        to += value.raw;
        return;
    }
    if (append_scalar(to, value, described.type)) return;
    throw type_error(sdk::join("the field \"", path.text(), "\" has ", sdk::name_of(value.kind), " that is not of its type ",
                               notation_of({.type = described.type}), "; correct the value, or declare its type in a `types` step"));
}

}  // namespace

bool has_encodings(const field& root) noexcept {
    return root.type.form != encoding::plain || std::ranges::any_of(root.children, has_encodings);
}

bool needs_decoding(const field& root) noexcept {
    return root.type.form != encoding::plain || has_null_as_value(root) || std::ranges::any_of(root.children, needs_decoding);
}

field with_zoned_times_as_text(field root) {
    if (root.type.kind == type_kind::time && root.type.form == encoding::utc)
        root.type = {.kind = type_kind::string, .form = encoding::utc};
    for (field& child : root.children) child = with_zoned_times_as_text(std::move(child));
    return root;
}

field without_encodings(field root) {
    root.type = without_negative_scale(root.type);
    root.type.form = encoding::plain;
    for (field& child : root.children) child = without_encodings(std::move(child));
    return root;
}

void append_plain(std::string& to, std::string_view json, const field& root, json_nulls* nulls) {
    try {
        json::document parsed;
        append_value(to, parsed.read(json), root, {.name = root.name, .nulls = nulls});
        if (nulls != nullptr) nulls->payload = to;
    } catch (const sdk::failure& error) { throw type_error(error.what()); }
}

schema::schema(std::string_view notation)
    : encoded_(with_zoned_times_as_text(parse_notation(notation, metadata_key))), plain_(without_encodings(encoded_)),
      needs_decoding_(needs_decoding(encoded_)) {}

std::string_view schema::plain_payload(std::string_view payload, std::string& scratch, json_nulls* nulls) const {
    if (!needs_decoding_) return payload;
    scratch.clear();
    append_plain(scratch, payload, encoded_, nulls);
    return scratch;
}

}  // namespace mqb::types
