// Reads and writes the value of one field.
#pragma once

#include "decimal.hpp"
#include "item.hpp"
#include "settings.hpp"
#include "text_codec.hpp"

#include <span>

namespace mqb::copybook {

// `bytes` always has the size of the field. Errors are thrown as sdk::rejected, without the field's name. Threads: one at a time.
class field_codec {
public:
    // The settings must outlive the codec.
    explicit field_codec(const record_settings& settings);

    void append_json(const item& field, std::string_view bytes, std::string& json);
    // Null if the bytes are invalid. The result is valid until the next call.
    const decimal* read_number(const item& field, std::string_view bytes);
    // The number of occurrences of a table, from the bytes of its counter. They are empty if the record lacks them.
    std::size_t read_count(const item& table, std::string_view bytes);

    void write_json(const item& field, const sdk::json_value& value, std::span<char> bytes);
    void write_number(const item& field, std::string_view text, std::span<char> bytes);
    void write_literal(const item& field, const literal& value, std::span<char> bytes);
    // Zero or spaces.
    void write_default(const item& field, std::span<char> bytes);

    // The bytes of a literal with the text that the JSON shows.
    std::string as_literal(const item& field, std::string_view bytes);
    float_format floats() const noexcept { return floats_; }
    std::string number_text(const literal& value) const;
    bool is_ebcdic() const noexcept { return text_.is_ebcdic(); }
    char space() const noexcept { return text_.byte_of(' '); }

private:
    bool read_zoned(const item& field, std::string_view bytes);
    bool read_padded(const item& field, std::string_view bytes);
    char read_signed_digit(char byte);
    bool read_packed(const item& field, std::string_view bytes);
    void read_binary(const item& field, std::string_view bytes);
    std::uint64_t read_bits(const item& field, std::string_view bytes) const;

    void write_text(const item& field, std::string_view text, std::span<char> bytes);
    void write_zoned(const item& field, std::span<char> bytes) const;
    void write_packed(const item& field, std::span<char> bytes) const;
    void write_binary(const item& field, std::string_view text, std::span<char> bytes) const;
    void write_bits(const item& field, std::uint64_t bits, std::span<char> bytes) const;
    bool is_little_endian(const item& field) const noexcept;

    const record_settings& settings_;
    float_format floats_;
    text_codec text_;
    decimal number_;
    std::string edited_;
};

// As in X'12345D'.
std::string hex_literal(std::string_view bytes);

}  // namespace mqb::copybook
