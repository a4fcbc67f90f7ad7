// Converts text in another encoding to UTF-8, and maps sizes of the result back to sizes in the source.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include <mqb/base/encoding_converter.hpp>

#include "text_encoding.hpp"

namespace mqb::formats {

// It keeps no state between calls, so each call must start at a character. Threads: one at a time.
class text_decoder {
public:
    // Stands for one invalid code unit of the source. It is not valid UTF-8, so the reader rejects the record around it.
    static constexpr char invalid_byte = '\xff';

    // Throws sdk::bad_config if the encoding is unknown, or if reading could not resume after a delimiter.
    explicit text_decoder(const text_encoding& encoding);

    // Returns the number of converted bytes. An incomplete character at the end is left, unless `is_last` makes it invalid.
    std::size_t append(std::string_view bytes, std::string& text, bool is_last = false);
    // How many of `bytes` produce `text`, which is the start of their conversion.
    std::size_t source_size(std::string_view text, std::string_view bytes);

    // The bytes that each stand for this ASCII character. It requires code units of one byte.
    std::string bytes_of(char letter) const;

private:
    struct character {
        std::array<char, 4> bytes{invalid_byte};
        std::uint8_t size = 1;
    };

    void probe_single_bytes(const std::string& name);
    void append_single_bytes(std::string_view bytes, std::string& text) const;
    base::conversion_status convert(std::string_view& bytes, std::string& text);
    std::size_t multibyte_size(std::size_t characters, std::string_view bytes);

    base::encoding_converter converter_;
    std::size_t unit_size_;
    // What iconv makes of each byte alone. In a block, it would join the letters and accents of Windows-1255 and 1258.
    std::array<character, 256> single_bytes_;
    bool is_single_byte_ = false;
    std::string scratch_;
};

}  // namespace mqb::formats
