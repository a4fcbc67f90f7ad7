#include "core/expressions/library/text_support.hpp"

#include "core/expressions/json_text.hpp"

#include <mqb/base/base64.hpp>
#include <mqb/base/decimals/digits.hpp>
#include <mqb/base/hex.hpp>
#include <mqb/base/utf8.hpp>

#include <bit>

namespace mqb::core::expressions::text_library {

namespace {

std::string expected_choices(choice_names names) {
    std::string text = "must be one of";
    for (const std::string_view name : names) text.append(" \"").append(name).append("\",");
    text.pop_back();
    return text;
}

std::string_view charged_bytes(const call& c, const value& item) {
    c.by.spend(c.at, item.text.size / 8);
    return item.text.size == 0 ? std::string_view{""} : c.by.text_of(item);
}

}  // namespace

void reject(const call& c, std::size_t i, std::string_view problem) {
    const node& argument = c.by.argument_node(c.at, i);
    std::string source = c.by.described(argument);
    if (!source.starts_with('"') && !source.starts_with('\'')) source = '"' + source + '"';
    c.by.fail(argument, std::string{all_functions()[c.at.data].name} + ": " + source + ' ' + std::string{problem});
}

void reject_type(const call& c, std::size_t i, std::string_view expected) {
    reject(c, i, "must be " + std::string{expected} + ", but is of type " + std::string{type_name(c[i].what)});
}

void reject_syntax(const call& c, std::string_view format, std::string_view problem, std::size_t offset) {
    reject(c, 0, "is not valid " + std::string{format} + ": " + std::string{problem} + " at offset " + std::to_string(offset));
}

std::string_view read_bytes(const call& c, std::size_t i) {
    if (!c[i].is_text() && !c[i].is_bytes()) reject_type(c, i, "a string or bytes");
    return charged_bytes(c, c[i]);
}

std::string_view read_text(const call& c, std::size_t i, std::string_view if_absent) {
    if (i >= c.size()) return if_absent;
    if (!c[i].is_text() && !c[i].is_bytes()) reject_type(c, i, "a string");
    return read_scalar(c, i, c[i]);
}

std::string_view read_nonempty(const call& c, std::size_t i, std::string_view if_absent) {
    const std::string_view text = read_text(c, i, if_absent);
    if (text.empty()) reject(c, i, "must not be empty");
    return text;
}

std::string_view read_scalar(const call& c, std::size_t i, const value& item) {
    if (item.is_text()) return charged_bytes(c, item);
    if (item.is_null()) return "";
    const node& argument = c.by.argument_node(c.at, i);
    if (item.is_bytes()) return c.by.utf8_of(argument, charged_bytes(c, item));
    if (item.is_list() || item.is_object())
        reject(c, i, "has an " + std::string{type_name(item.what)} + " where a single value is needed; convert it with toJson(x)");
    return c.by.memory().copy(c.by.text_form(argument, item));
}

std::string_view read_bytes_or_scalar(const call& c, std::size_t i) { return c[i].is_bytes() ? read_bytes(c, i) : read_scalar(c, i, c[i]); }

decimal read_number(const call& c, std::size_t i) {
    if (!c[i].is_number()) reject_type(c, i, "a number");
    return c.by.number_of(c.by.argument_node(c.at, i), c[i]);
}

wide_integer read_integer(const call& c, std::size_t i) {
    const decimal operand = read_number(c, i);
    if (operand.is_zero()) return 0;
    u128 magnitude = operand.coefficient();
    const std::int32_t exponent = operand.exponent + base::decimals::strip_zeros(magnitude, -operand.exponent);
    if (exponent < 0 || !base::decimals::scale_up(magnitude, exponent)) reject(c, i, "must be an integer of at most 38 digits");
    return operand.is_negative ? -static_cast<wide_integer>(magnitude) : static_cast<wide_integer>(magnitude);
}

std::size_t read_count(const call& c, std::size_t i, std::size_t if_absent, std::size_t max) {
    if (i >= c.size()) return if_absent;
    const std::int64_t count = whole(read_number(c, i)).value_or(-1);
    if (count < 0 || static_cast<std::size_t>(count) > max)
        reject(c, i, max == npos ? "must be a non-negative integer" : "must be an integer from 0 to " + std::to_string(max));
    return static_cast<std::size_t>(count);
}

std::span<const value> read_array(const call& c, std::size_t i) {
    if (!c[i].is_list() && c[i].what != kind::range) reject_type(c, i, "an array");
    const auto items = c.by.elements_of(c.at, c[i]);
    c.by.spend(c.at, items.size());
    return items;
}

std::span<const member> read_object(const call& c, std::size_t i) {
    if (!c[i].is_object()) reject_type(c, i, "an object");
    const auto fields = c.by.members_of(c[i]);
    for (const member& field : fields) c.by.spend(c.at, 1 + field.key.size() / 8);
    return fields;
}

std::size_t read_choice(const call& c, std::size_t i, choice_names names) {
    if (i >= c.size()) return 0;
    const auto found = std::ranges::find(names, read_text(c, i));
    if (found == names.end()) reject(c, i, expected_choices(names));
    return static_cast<std::size_t>(found - names.begin());
}

void check_choice(const call_site& site, std::size_t i, choice_names names) {
    if (site.literal(i) && std::ranges::find(names, site.literal_text(i).value_or("")) == names.end())
        site.fail(i, "argument " + std::to_string(i + 1) + ' ' + expected_choices(names));
}

void text_builder::append_character(char32_t character) {
    char bytes[4];
    append({bytes, base::put_code_point(bytes, character)});
}

void text_builder::append_copies(std::string_view text, std::size_t count) {
    if (text.empty()) return;
    if (count > workspace::most_memory / text.size()) throw arena::exhausted{};
    char* next = extend(text.size() * count).data();
    if (text.size() == 1) {
        std::fill_n(next, count, text[0]);
        return;
    }
    for (std::size_t i = 0; i < count; ++i) next = std::copy_n(text.data(), text.size(), next);
}

void text_builder::append_quoted(std::string_view text) {
    push('"');
    for (const char byte : text) {
        if (byte == '"' || byte == '\\' || static_cast<unsigned char>(byte) < 0x20) {
            std::string sequence;
            append_escaped(sequence, {&byte, 1});
            append(sequence);
        } else {
            push(byte);
        }
    }
    push('"');
}

value object_of_pairs(const call& c, std::span<member> pairs) {
    c.by.spend(c.at, pairs.size() * static_cast<std::size_t>(std::bit_width(pairs.size())));
    const auto by_key = c.by.memory().array<member*>(pairs.size());
    for (std::size_t i = 0; i < pairs.size(); ++i) by_key[i] = &pairs[i];
    std::ranges::sort(by_key, [](const member* a, const member* b) { return a->key == b->key ? a < b : a->key < b->key; });
    // The first pair of each key takes all values. The others become null, which no parsed value is, and are then removed.
    std::size_t end = 0;
    for (std::size_t start = 0; start < by_key.size(); start = end) {
        while (end < by_key.size() && by_key[end]->key == by_key[start]->key) ++end;
        if (end - start == 1) continue;
        builder<value> repeats{c, end - start};
        for (member* pair : by_key.subspan(start, end - start)) {
            repeats.push(pair->what);
            pair->what = {};
        }
        by_key[start]->what = repeats.finish();
    }
    const auto last = std::remove_if(pairs.begin(), pairs.end(), [](const member& pair) { return pair.what.is_null(); });
    return value::of(std::span<const member>{pairs.begin(), last});
}

std::string_view strip_start(const call& c, std::string_view text, std::string_view characters) {
    while (!text.empty()) {
        const std::string_view character = base::first_characters(text, 1);
        c.by.spend(c.at, characters.size() / 16);
        if (characters.find(character) == npos) break;
        text.remove_prefix(character.size());
    }
    return text;
}

std::string_view strip_end(const call& c, std::string_view text, std::string_view characters) {
    while (!text.empty()) {
        std::size_t start = text.size() - 1;
        while (start > 0 && base::is_utf8_continuation(text[start])) --start;
        c.by.spend(c.at, characters.size() / 16);
        if (characters.find(text.substr(start)) == npos) break;
        text = text.substr(0, start);
    }
    return text;
}

bool take_prefix(std::string_view& rest, std::string_view prefix) noexcept {
    if (!rest.starts_with(prefix)) return false;
    rest.remove_prefix(prefix.size());
    return true;
}

std::string_view take_bytes(std::string_view& rest, std::size_t max) noexcept {
    const std::string_view part = rest.substr(0, max);
    rest.remove_prefix(part.size());
    return part;
}

std::string_view take_until(std::string_view& rest, std::string_view separator) noexcept {
    const std::string_view part = take_bytes(rest, place_of(separator, rest));
    take_bytes(rest, separator.size());
    return part;
}

std::string_view take_digits(std::string_view& rest, unsigned base) noexcept {
    std::size_t end = 0;
    while (end < rest.size() && digit_value(rest[end]) < base) ++end;
    return take_bytes(rest, end);
}

std::optional<std::string_view> take_quoted(std::string_view& rest, char quote) noexcept {
    for (std::size_t end = 0; end < rest.size(); ++end) {
        if (rest[end] == quote) return take_bytes(rest, end + 1).substr(0, end);
        if (rest[end] == '\\') ++end;
    }
    return std::nullopt;
}

std::optional<std::size_t> parse_count(std::string_view digits, std::size_t max, unsigned base) noexcept {
    if (digits.empty()) return std::nullopt;
    std::size_t count = 0;
    for (const char digit : digits) {
        count = count * base + digit_value(digit);
        if (digit_value(digit) >= base || count > max) return std::nullopt;
    }
    return count;
}

value hex_value(const call& c, std::string_view bytes) {
    const auto digits = c.by.memory().array<char>(bytes.size() * 2);
    for (std::size_t i = 0; i < bytes.size(); ++i) {
        const auto byte = static_cast<unsigned char>(bytes[i]);
        digits[2 * i] = base::hex_digit(byte / 16U);
        digits[2 * i + 1] = base::hex_digit(byte);
    }
    return value::of(std::string_view{digits.data(), digits.size()});
}

value base64_value(const call& c, std::string_view bytes, bool is_for_url) {
    text_builder out{c, base::base64_size(bytes.size())};
    const std::span<char> digits = out.extend(base::base64_size(bytes.size()));
    base::put_base64(digits.data(), bytes);
    if (!is_for_url) return out.finish();
    std::ranges::replace(digits, '+', '-');
    std::ranges::replace(digits, '/', '_');
    return value::of(out.view().substr(0, out.view().find('=')));
}

}  // namespace mqb::core::expressions::text_library
