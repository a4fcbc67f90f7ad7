#include "typed_document.hpp"

#include "exact_number.hpp"
#include "types/message_types.hpp"

#include <mqb/base/decimal.hpp>
#include <mqb/base/text.hpp>
#include <mqb/base/time_scanner.hpp>
#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/values.hpp>

namespace mqb::mongodb {

namespace {

using types::type_kind;

[[noreturn]] void refuse_value(const std::string& path, std::string_view problem) {
    throw sdk::rejected("the field ", sdk::broker::quoted(path), ' ', problem);
}

// The digits of a whole number, which may be written as 7.0 or 1e3. Empty for any other text.
std::string whole_number_text(std::string_view text) {
    constexpr std::int64_t max_digits = 20;
    const auto number = base::scan_number(text);
    if (!number) return {};
    const base::decimal_digits digits = number->digits();
    if (digits.is_zero()) return "0";
    if (!digits.is_exact_at(0) || digits.whole_digits() > max_digits) return {};
    std::string result = digits.is_negative ? "-" : "";
    digits.append_unscaled(result, 0);
    return result;
}

// BSON has only int32 and int64. A uint64 beyond them becomes a decimal.
std::optional<value> integer_of_type(std::string_view text, const types::value_type& type) {
    constexpr int small_bits = 32, large_bits = 64;
    const bool is_signed = type.kind == type_kind::signed_integer;
    const int value_bits = is_signed ? type.width - 1 : type.width;
    const auto number = base::parse_integer<std::int64_t>(text);
    if (!number && value_bits == large_bits && base::parse_integer<std::uint64_t>(text)) return exact_number(text);
    if (!number || (*number < 0 && !is_signed)) return std::nullopt;
    const auto magnitude = static_cast<std::uint64_t>(*number < 0 ? -(*number + 1) : *number);
    if (std::cmp_greater(std::bit_width(magnitude), value_bits)) return std::nullopt;
    return value_bits < small_bits ? value(static_cast<std::int32_t>(*number)) : value(*number);
}

std::optional<value> double_of_text(std::string_view text) {
    double number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
    return value(bson_value_t{BSON_TYPE_DOUBLE, 0, {.v_double = number}});
}

const types::field* type_of_member(const types::field& parent, std::string_view name) {
    return parent.type.is_repeated() ? &parent.children.back() : parent.find(name);
}

}  // namespace

std::optional<document> type_applier::apply(sdk::message_view message, std::string_view row, const parser& parse) try {
    const std::string_view notation = types::notation_in(message.metadata());
    if (notation.empty()) return std::nullopt;
    const std::shared_ptr<types::schema> known = schemas_.get(notation, [](std::string_view text) { return types::schema(text); });
    const std::string_view plain = known->plain_payload(row, plain_);
    const document stored = parse(plain);
    document converted = convert_members(stored, json_.read(plain), known->root(), {});
    json_.clear();
    return converted;
} catch (const types::type_error& error) { throw sdk::rejected(error.what()); }

// Both forms have the same members in the same order. The text has the digits that a BSON number may have lost.
// A value in Extended JSON already has its type.
document type_applier::convert_members(value stored, const json::node& written, const types::field& parent, const std::string& path) {
    document result = stored.is(BSON_TYPE_ARRAY) ? document::array() : document();
    auto next = written.begin();
    stored.each([&](std::string_view name, value member) {
        const json::node text = *next;
        ++next;
        const types::field* const declared = path.empty() && name == "_id" ? nullptr : type_of_member(parent, name);
        const bool is_wrapped = text.is_object() && !member.has_members();
        if (declared == nullptr || text.is_null() || is_wrapped) {
            result.add(name, member);
            return;
        }
        const std::string place = path.empty() ? std::string(name) : sdk::join(path, '.', name);
        if (declared->type.is_nested() && member.has_members()) {
            result.add(name, convert_members(member, text, *declared, place));
            return;
        }
        const value converted = convert_scalar(text, declared->type, place);
        result.add(name, converted.exists() ? converted : member);
    });
    return result;
}

value type_applier::convert_scalar(const json::node& written, const types::value_type& type, const std::string& path) {
    std::optional<value> converted;
    switch (type.kind) {
        case type_kind::date:
        case type_kind::timestamp:
        case type_kind::local_timestamp: return date_of(written, type.kind, path);
        case type_kind::signed_integer:
        case type_kind::unsigned_integer: converted = integer_of_type(whole_number_text(written.text), type); break;
        case type_kind::floating: converted = double_of_text(written.text); break;
        case type_kind::decimal: converted = exact_decimal(written.text); break;
        case type_kind::binary:
            if (written.is_string() && sdk::broker::decode_base64(written.text, bytes_)) converted = value::binary(sdk::bytes_of(bytes_));
            break;
        case type_kind::uuid: {
            constexpr std::size_t hex_digits = 32;
            bytes_ = written.string();
            std::erase(bytes_, '-');
            const auto id = bytes_.size() == hex_digits ? sdk::id_from_digits(bytes_, 16) : std::nullopt;
            if (!id) break;
            bytes_ = sdk::view(*id);
            converted = value::binary(sdk::bytes_of(bytes_), BSON_SUBTYPE_UUID);
            break;
        }
        default: return {};
    }
    if (!converted) refuse_value(path, sdk::join("does not fit its type ", type.name(), "; change the type, or convert it in a transform"));
    return *converted;
}

value type_applier::date_of(const json::node& written, type_kind kind, const std::string& path) {
    constexpr int millisecond_digits = 3;
    if (written.string() == "infinity" || written.string() == "-infinity") return {};  // BSON has no such dates
    if (written.is_number()) refuse_value(path, "is a number; name its unit in its type, as in `timestamp as ms` or `date as days`");
    const base::scanned_time time = base::scan_time(written.string());
    if (!time) refuse_value(path, sdk::join("is not an ISO 8601 time: ", time.fault(), "; convert it with parseDate"));
    if (kind == type_kind::timestamp && !time.offset)
        refuse_value(path, "has no offset; if it is in UTC, declare it as `timestamp as utc`");
    const auto milliseconds = time.utc_ticks(millisecond_digits);
    if (!milliseconds) refuse_value(path, "is out of the range of a BSON date");
    if (!time.is_exact_at(millisecond_digits) && !std::exchange(has_warned_of_precision_, true))
        host_.warn(sdk::join("a BSON date has whole milliseconds, so further digits of the field ", sdk::broker::quoted(path),
                             " are cut off; to keep them, declare it as a string"));
    return value::date(*milliseconds);
}

}  // namespace mqb::mongodb
