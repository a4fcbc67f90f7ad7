#include "field_codec.hpp"

#include "edited_number.hpp"
#include "floating_point.hpp"

#include <mqb/base/hex.hpp>
#include <mqb/base/text.hpp>
#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::copybook {

namespace {

// The digits 0 to 9 with a sign. The first two are EBCDIC's zones C and D, read as text.
constexpr std::string_view positive_overpunch = "{ABCDEFGHI";
constexpr std::string_view negative_overpunch = "}JKLMNOPQR";
constexpr std::string_view negative_ascii = "pqrstuvwxy";

unsigned nibble_at(std::string_view bytes, std::size_t position) {
    const unsigned byte = static_cast<unsigned char>(bytes[position / 2]);
    return position % 2 == 0 ? byte >> 4 : byte & 0xF;
}

bool is_minus_nibble(unsigned nibble) { return nibble == 0xB || nibble == 0xD; }

bool is_filled_with(std::string_view bytes, char byte) { return bytes.find_first_not_of(byte) == std::string_view::npos; }

std::uint64_t all_bits(std::size_t size) { return UINT64_MAX >> (64 - 8 * size); }

std::string_view without_padding(const item& field, std::string_view text) {
    const auto is_padding = [](char letter) { return letter == ' ' || letter == '\0'; };
    if (field.is_justified) {
        while (!text.empty() && is_padding(text.front())) text.remove_prefix(1);
    } else {
        while (!text.empty() && is_padding(text.back())) text.remove_suffix(1);
    }
    return text;
}

void fill_with(std::string_view pattern, std::span<char> bytes) {
    if (pattern.size() == 1) {
        std::ranges::fill(bytes, pattern.front());
        return;
    }
    for (std::size_t offset = 0; offset < bytes.size(); ++offset) bytes[offset] = pattern[offset % pattern.size()];
}

}  // namespace

std::string hex_literal(std::string_view bytes) {
    constexpr std::size_t max_shown = 40;
    return "X'" + base::to_hex(bytes.substr(0, max_shown), base::letter_case::upper) + (bytes.size() > max_shown ? "…'" : "'");
}

field_codec::field_codec(const record_settings& settings)
    : settings_(settings), floats_(settings.floats.value_or(settings.dialect == compiler::ibm ? float_format::hex : float_format::ieee)),
      text_(settings.encoding.value_or(settings.dialect == compiler::ibm ? "ibm037" : "utf-8")) {}

void field_codec::append_json(const item& field, std::string_view bytes, std::string& json) {
    if (!field.is_number()) {
        if (settings_.blank_as_null && text_.is_utf8() && is_filled_with(bytes, '\xff')) {
            json += "null";
            return;
        }
        const std::string_view text = text_.decode(bytes, field.format.type == category::national_text);
        return sdk::append_json_text(json, settings_.trim ? without_padding(field, text) : text);
    }
    if (field.is_float()) return append_float(read_bits(field, bytes), field.size, floats_, json);
    if (read_number(field, bytes)) return number_.append_json(field.format.scale, json);

    const bool is_blank = is_filled_with(bytes, space()) || is_filled_with(bytes, '\0') || is_filled_with(bytes, '\xff');
    if (is_blank && settings_.blank_as_null) {
        json += "null";
        return;
    }
    std::string_view advice = "; check the data, the copybook and `encoding`";
    if (is_blank) advice = "; set `blank_as_null: true` to read it as null";
    if (!settings_.padded_numbers && read_padded(field, bytes)) advice = "; if it is only padded, set `padded_numbers: true`";
    throw sdk::rejected(hex_literal(bytes), " is not a valid ", field.usage == storage::display ? "" : "packed ", "number for PIC ",
                        field.picture_text, advice);
}

std::string field_codec::as_literal(const item& field, std::string_view bytes) {
    const std::string_view text = text_.decode(bytes, field.format.type == category::national_text);
    std::string result(bytes);
    write_literal(field, {literal::kind::text, std::string(without_padding(field, text))}, result);
    return result;
}

// Without a point, decimal places are counted from the end of the field, so padding there would leave the value open.
bool field_codec::read_padded(const item& field, std::string_view bytes) {
    const std::string padding{space(), '\0'};
    const std::string_view content = base::trim(bytes, padding);
    if (field.usage != storage::display || content.empty()) return false;
    edited_ = content;
    for (char& byte : edited_) byte = text_.symbol_of(byte);
    if (settings_.decimal_comma) swap_decimal_marks(edited_);
    const bool is_zoned = field.format.type == category::number;
    const bool has_point = edited_.find('.') != std::string::npos;
    const bool has_implied_point = is_zoned && content.end() == bytes.end();
    if (field.format.scale != 0 && !has_point && !has_implied_point) return false;
    number_.clear();
    if (edited_.find_first_not_of("0123456789+-. ") != std::string::npos)
        return is_zoned && field.format.is_signed && read_zoned(field, content);
    if (edited_.ends_with('+') || edited_.ends_with('-')) std::rotate(edited_.begin(), edited_.end() - 1, edited_.end());
    if (edited_.starts_with('+') || edited_.starts_with('-')) edited_.erase(1, edited_.find_first_not_of(' ', 1) - 1);
    try {
        number_.parse(edited_, has_point ? field.format.scale : 0);
    } catch (const sdk::failure&) { return false; }
    return number_.digits.size() <= field.format.digits;
}

const decimal* field_codec::read_number(const item& field, std::string_view bytes) {
    number_.clear();
    if (field.is_blank_when_zero && is_filled_with(bytes, space())) return &number_;
    bool is_valid = true;
    if (field.is_binary()) {
        read_binary(field, bytes);
    } else if (field.usage != storage::display) {
        is_valid = read_packed(field, bytes);
    } else if (field.format.type == category::number) {
        is_valid = read_zoned(field, bytes);
    } else {
        edited_ = bytes;
        for (char& byte : edited_) byte = text_.symbol_of(byte);
        if (settings_.decimal_comma) swap_decimal_marks(edited_);
        is_valid = read_edited(field.format, edited_, number_);
    }
    if (!is_valid && settings_.padded_numbers) is_valid = read_padded(field, bytes);
    if (number_.is_negative && !field.format.is_signed) return nullptr;
    return is_valid ? &number_ : nullptr;
}

std::size_t field_codec::read_count(const item& table, std::string_view bytes) {
    const item& counter = *table.counter;
    if (bytes.empty() || !read_number(counter, bytes))
        throw sdk::rejected("its counter ", counter.name, " is not a number: ", hex_literal(bytes));
    std::string text;
    number_.append_json(0, text);
    std::size_t count = SIZE_MAX;
    std::from_chars(text.data(), text.data() + text.size(), count);
    if (count < table.min_occurs || count > table.max_occurs)
        throw sdk::rejected(counter.name, " is ", text, ", but the table has ", table.min_occurs, " to ", table.max_occurs, " elements");
    return count;
}

bool field_codec::read_zoned(const item& field, std::string_view bytes) {
    std::size_t sign_offset = field.sign->is_leading ? 0 : bytes.size() - 1;
    // IBM's programs can leave a positive zone in an unsigned field. In ASCII that would be a stray letter.
    if (!field.format.is_signed && !text_.is_ebcdic()) sign_offset = SIZE_MAX;
    for (std::size_t offset = 0; offset < bytes.size(); ++offset) {
        char symbol = text_.symbol_of(bytes[offset]);
        if (offset == sign_offset && field.sign->is_separate) {
            if (symbol != '+' && symbol != '-') return false;
            number_.is_negative = symbol == '-';
            continue;
        }
        if (offset == sign_offset) symbol = read_signed_digit(bytes[offset]);
        if (symbol < '0' || symbol > '9') return false;
        number_.push_digit(symbol);
    }
    return true;
}

// Sets the sign and returns the digit, or another character if the byte is invalid.
char field_codec::read_signed_digit(char byte) {
    if (text_.is_ebcdic()) {
        const unsigned zone = nibble_at({&byte, 1}, 0);
        number_.is_negative = is_minus_nibble(zone);
        return zone > 9 ? static_cast<char>('0' + (byte & 0xF)) : '?';
    }
    for (const std::string_view digits : {positive_overpunch, negative_overpunch, negative_ascii}) {
        const std::size_t digit = digits.find(byte);
        if (digit == std::string_view::npos) continue;
        number_.is_negative = digits != positive_overpunch;
        return static_cast<char>('0' + digit);
    }
    return byte;
}

bool field_codec::read_packed(const item& field, std::string_view bytes) {
    std::size_t width = 2 * bytes.size();
    if (field.usage == storage::packed) {
        --width;
        const unsigned sign = nibble_at(bytes, width);
        if (sign <= 9) return false;
        number_.is_negative = is_minus_nibble(sign);
    }
    for (std::size_t position = 0; position < width; ++position) {
        const unsigned digit = nibble_at(bytes, position);
        if (digit > 9) return false;
        number_.push_digit(static_cast<char>('0' + digit));
    }
    return number_.digits.size() <= field.format.digits;
}

void field_codec::read_binary(const item& field, std::string_view bytes) {
    std::uint64_t magnitude = read_bits(field, bytes);
    number_.is_negative = field.format.is_signed && magnitude > all_bits(field.size) / 2;
    if (number_.is_negative) magnitude = all_bits(field.size) - magnitude + 1;
    for (; magnitude > 0; magnitude /= 10) number_.digits += static_cast<char>('0' + magnitude % 10);
    std::ranges::reverse(number_.digits);
}

bool field_codec::is_little_endian(const item& field) const noexcept {
    const bool is_native = field.usage == storage::native_binary || (field.is_float() && floats_ == float_format::ieee);
    return is_native && settings_.dialect == compiler::gnucobol;
}

std::uint64_t field_codec::read_bits(const item& field, std::string_view bytes) const {
    const bool is_reversed = is_little_endian(field);
    std::uint64_t bits = 0;
    for (std::size_t offset = 0; offset < bytes.size(); ++offset)
        bits = bits << 8 | static_cast<unsigned char>(bytes[is_reversed ? bytes.size() - 1 - offset : offset]);
    return bits;
}

void field_codec::write_bits(const item& field, std::uint64_t bits, std::span<char> bytes) const {
    for (char& byte : bytes) {
        byte = static_cast<char>(bits);
        bits >>= 8;
    }
    if (!is_little_endian(field)) std::ranges::reverse(bytes);
}

void field_codec::write_json(const item& field, const sdk::json_value& value, std::span<char> bytes) {
    const bool is_null = value.is(sdk::json_kind::null);
    if (!is_null && !value.is(sdk::json_kind::text) && !value.is(sdk::json_kind::number))
        throw sdk::rejected("expected ", field.is_number() ? "a number" : "a string", ", but found ", sdk::name_of(value.kind));
    if (field.format.is_external_float && !value.text.empty()) {
        const bool has_form = value.is(sdk::json_kind::text) && value.text.size() == field.size;
        if (!has_form) throw sdk::rejected("expected a string in the form of PIC ", field.picture_text);
    }
    if (!field.is_number()) return write_text(field, value.text, bytes);
    if (!is_null) return write_number(field, value.text, bytes);
    if (field.usage != storage::display && field.usage != storage::packed) throw sdk::rejected("a number of this USAGE cannot be null");
    if (!settings_.blank_as_null) throw sdk::rejected("the number is null; set `blank_as_null: true` to write spaces");
    std::ranges::fill(bytes, space());
}

void field_codec::write_text(const item& field, std::string_view text, std::span<char> bytes) {
    const bool is_national = field.format.type == category::national_text;
    fill_with(text_.encode(" ", is_national), bytes);
    if (!field.is_justified) text = text.substr(0, text.find_last_not_of(' ') + 1);
    const std::string_view encoded = text_.encode(text, is_national);
    if (encoded.size() > bytes.size()) throw sdk::rejected("a text of ", encoded.size(), " bytes does not fit in ", bytes.size());
    std::ranges::copy(encoded, bytes.data() + (field.is_justified ? bytes.size() - encoded.size() : 0));
}

void field_codec::write_number(const item& field, std::string_view text, std::span<char> bytes) {
    if (field.is_float()) return write_bits(field, float_bits(text, field.size, floats_), bytes);
    number_.parse(text, field.format.scale);
    if (number_.is_negative && !field.format.is_signed)
        throw sdk::rejected(sdk::broker::quoted(text), " does not fit in an unsigned field");
    const bool is_limited_by_size = field.usage == storage::native_binary || field.usage == storage::compact_binary;
    if (!is_limited_by_size && number_.digits.size() > field.format.digits)
        throw sdk::rejected(sdk::broker::quoted(text), " does not fit in PIC ", field.picture_text);

    if (field.is_blank_when_zero && number_.digits.empty()) {
        std::ranges::fill(bytes, space());
    } else if (field.is_binary()) {
        write_binary(field, text, bytes);
    } else if (field.usage != storage::display) {
        write_packed(field, bytes);
    } else if (field.format.type == category::number) {
        write_zoned(field, bytes);
    } else {
        write_edited(field.format, number_, edited_);
        if (settings_.decimal_comma) swap_decimal_marks(edited_);
        std::ranges::transform(edited_, bytes.begin(), [this](char symbol) { return text_.byte_of(symbol); });
    }
}

void field_codec::write_zoned(const item& field, std::span<char> bytes) const {
    const std::size_t width = field.format.digits;
    const std::span<char> digits = field.sign->is_leading ? bytes.last(width) : bytes.first(width);
    for (std::size_t position = 0; position < width; ++position) digits[position] = text_.byte_of(number_.digit_at(position, width));
    if (!field.format.is_signed) return;
    char& sign = field.sign->is_leading ? bytes.front() : bytes.back();
    const auto digit = static_cast<std::size_t>(sign & 0xF);
    if (field.sign->is_separate)
        sign = text_.byte_of(number_.is_negative ? '-' : '+');
    else if (text_.is_ebcdic() || settings_.dialect == compiler::ibm)
        sign = text_.byte_of(number_.is_negative ? negative_overpunch[digit] : positive_overpunch[digit]);
    else if (number_.is_negative)
        sign = negative_ascii[digit];
}

void field_codec::write_packed(const item& field, std::span<char> bytes) const {
    const std::size_t width = 2 * bytes.size() - (field.usage == storage::packed ? 1 : 0);
    const int positive_sign = field.format.is_signed ? 0xC : 0xF;
    const int sign = number_.is_negative ? 0xD : positive_sign;
    const auto nibble = [&](std::size_t position) { return position < width ? number_.digit_at(position, width) - '0' : sign; };
    for (std::size_t offset = 0; offset < bytes.size(); ++offset)
        bytes[offset] = static_cast<char>(nibble(2 * offset) << 4 | nibble(2 * offset + 1));
}

void field_codec::write_binary(const item& field, std::string_view text, std::span<char> bytes) const {
    std::uint64_t limit = all_bits(field.size);
    if (field.format.is_signed) limit = limit / 2 + (number_.is_negative ? 1 : 0);
    std::uint64_t magnitude = 0;
    const std::errc error = std::from_chars(number_.digits.data(), number_.digits.data() + number_.digits.size(), magnitude).ec;
    if (error == std::errc::result_out_of_range || magnitude > limit)
        throw sdk::rejected(sdk::broker::quoted(text), " does not fit in a binary field of ", field.size, " bytes");
    write_bits(field, number_.is_negative ? 0 - magnitude : magnitude, bytes);
}

std::string field_codec::number_text(const literal& value) const {
    std::string text = value.text;
    if (settings_.decimal_comma) std::ranges::replace(text, ',', '.');
    return text;
}

// JUSTIFIED does not apply to a literal.
void field_codec::write_literal(const item& field, const literal& value, std::span<char> bytes) {
    if (value.type == literal::kind::number && field.is_number()) return write_number(field, number_text(value), bytes);
    const bool is_national = field.format.type == category::national_text;
    write_text(field, "", bytes);
    const std::string_view encoded =
        value.type == literal::kind::bytes ? std::string_view(value.text) : text_.encode(value.text, is_national);
    if (value.repeats && !encoded.empty()) return fill_with(encoded, bytes);
    if (encoded.size() > bytes.size()) throw sdk::rejected("a value of ", encoded.size(), " bytes does not fit in ", bytes.size());
    std::ranges::copy(encoded, bytes.begin());
}

void field_codec::write_default(const item& field, std::span<char> bytes) {
    if (field.is_number()) return write_number(field, "0", bytes);
    write_text(field, "", bytes);
}

}  // namespace mqb::copybook
