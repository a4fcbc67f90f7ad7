#include "binary_json.hpp"

#include "scalars.hpp"
#include "table_map.hpp"

#include <mqb/base/hex.hpp>
#include <mqb/sdk/base64.hpp>

#include <array>
#include <bit>

namespace mqb::sqlx::binlog {

namespace {

enum class json_tag : std::uint8_t {
    small_object,
    large_object,
    small_array,
    large_array,
    literal,
    int16,
    uint16,
    int32,
    uint32,
    int64,
    uint64,
    real,
    string,
    opaque = 15
};

// Seven bits of the length in each byte, the lowest first.
std::string_view read_json_bytes(byte_reader& input) {
    std::size_t size = 0;
    for (unsigned shift = 0;; shift += 7) {
        require_valid(shift <= 28, "JSON string");
        const std::size_t part = input.byte();
        size |= (part & 0x7f) << shift;
        if (part < 0x80) return input.bytes(size);
    }
}

// The size limit matters only for a damaged document, whose members can share their bytes.
class json_printer {
public:
    json_printer(std::string& to, std::size_t document_size) noexcept : text_(to), max_size_(to.size() + 16 * document_size) {}

    void print(json_tag tag, byte_reader input, std::size_t depth) {
        constexpr std::size_t max_depth = 128;
        require_valid(depth <= max_depth && text_.size() <= max_size_, "JSON document");
        switch (tag) {
            case json_tag::small_object: return print_container(input.rest(), true, 2, depth);
            case json_tag::large_object: return print_container(input.rest(), true, 4, depth);
            case json_tag::small_array: return print_container(input.rest(), false, 2, depth);
            case json_tag::large_array: return print_container(input.rest(), false, 4, depth);
            case json_tag::literal: return print_literal(input.byte());
            case json_tag::int16: return append_integer(text_, input.little_signed(2));
            case json_tag::uint16: return append_integer(text_, input.little(2));
            case json_tag::int32: return append_integer(text_, input.little_signed(4));
            case json_tag::uint32: return append_integer(text_, input.little(4));
            case json_tag::int64: return append_integer(text_, input.little_signed(8));
            case json_tag::uint64: return append_integer(text_, input.little(8));
            case json_tag::real: return print_real(std::bit_cast<double>(input.little(8)));
            case json_tag::string: return print_string(read_json_bytes(input));
            case json_tag::opaque: return print_sql_value(input);
        }
        require_valid(false, "JSON type");
    }

private:
    // The count and size are followed by a table of keys and a table of values. An entry has an offset of `width` bytes, or a small value.
    void print_container(std::string_view bytes, bool is_object, std::size_t width, std::size_t depth) {
        const auto follow = [&](byte_reader& entry) {
            byte_reader target(bytes);
            target.bytes(entry.little(width));
            return target;
        };
        byte_reader entries(bytes);
        const std::size_t count = entries.little(width);
        entries.bytes(width);
        byte_reader keys(entries.bytes(is_object ? count * (width + 2) : 0));
        text_ += is_object ? '{' : '[';
        for (std::size_t i = 0; i < count; ++i) {
            if (i > 0) text_ += ", ";
            if (is_object) {
                byte_reader key = follow(keys);
                print_string(key.bytes(keys.little(2)));
                text_ += ": ";
            }
            const auto tag = static_cast<json_tag>(entries.byte());
            const bool is_inline = tag >= json_tag::literal && tag <= (width == 2 ? json_tag::uint16 : json_tag::uint32);
            print(tag, is_inline ? byte_reader(entries.bytes(width)) : follow(entries), depth + 1);
        }
        text_ += is_object ? '}' : ']';
    }

    void print_literal(std::size_t code) {
        constexpr std::array<std::string_view, 3> literals = {"null", "true", "false"};
        require_valid(code < literals.size(), "JSON literal");
        text_ += literals.at(code);
    }

    void print_real(double number) {
        const std::size_t begin = text_.size();
        append_real(text_, number);
        if (text_.find_first_of(".e", begin) == std::string::npos) text_ += ".0";
    }

    void print_string(std::string_view utf8) {
        constexpr std::string_view special = "\"\\\b\f\n\r\t", escapes = "\"\\bfnrt";
        text_ += '"';
        for (const char character : utf8) {
            const std::size_t code = static_cast<unsigned char>(character);
            if (code >= 0x20 && character != '"' && character != '\\')
                text_ += character;
            else if (const std::size_t index = special.find(character); index != std::string_view::npos)
                text_ += {'\\', escapes[index]};
            else
                text_ += sdk::join("\\u00", base::hex_digit(code / 16), base::hex_digit(code));
        }
        text_ += '"';
    }

    void print_sql_value(byte_reader input) {
        const auto sql_type = static_cast<column_type>(input.byte());
        byte_reader content(read_json_bytes(input));
        if (sql_type == column_type::decimal) {
            const std::size_t precision = content.byte();
            const std::size_t scale = content.byte();
            return append_decimal(text_, content, precision, scale);
        }
        text_ += '"';
        if (sql_type == column_type::date) {
            append_packed_date(text_, content.little(8));
        } else if (sql_type == column_type::old_datetime || sql_type == column_type::old_timestamp) {
            append_packed_datetime(text_, content.little(8), 6);
        } else if (sql_type == column_type::old_time) {
            const std::uint64_t packed = content.little(8);
            const bool is_negative = packed >> 63 != 0;
            if (is_negative) text_ += '-';
            append_packed_time(text_, is_negative ? 0 - packed : packed, 6);
        } else {
            text_ += sdk::join("base64:type", static_cast<int>(sql_type), ':');
            sdk::append_base64(text_, content.rest());
        }
        text_ += '"';
    }

    std::string& text_;
    std::size_t max_size_;
};

}  // namespace

void append_binary_json(std::string& to, std::string_view document) {
    if (document.empty()) {  // the implicit default of a NOT NULL column
        to += "null";
        return;
    }
    json_printer(to, document.size()).print(static_cast<json_tag>(document[0]), byte_reader(document.substr(1)), 0);
}

}  // namespace mqb::sqlx::binlog
