// Converts an encoding of iconv to UTF-8, one character at a time, so that positions in the text map to positions in the file.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::formats {

// In lower case, without separators.
std::string comparable_encoding_name(std::string_view name);

class iconv_decoder {
public:
    // Throws sdk::bad_config if the encoding is unknown, or if reading could not resume after a delimiter byte.
    explicit iconv_decoder(const std::string& name);

    // Appends the complete characters of `bytes` and returns their size in `bytes`. An invalid byte becomes U+FFFD.
    std::size_t append(std::string_view bytes, std::string& text);
    // True once, after the first invalid byte.
    bool take_first_invalid() noexcept;

    // The size in the file of a range of the text that has not been dropped.
    std::size_t source_size(std::size_t offset, std::size_t size) const noexcept;
    void drop(std::size_t size);

    // The bytes that each stand for this ASCII character.
    std::string bytes_of(char letter) const;

private:
    struct character {
        enum { valid, incomplete, invalid } state = invalid;
        std::string text;
    };
    struct closer {
        void operator()(void* handle) const noexcept;
    };
    void open(const std::string& name);
    character convert(std::string_view code);

    std::unique_ptr<void, closer> handle_;
    std::array<character, 256> single_bytes_;
    std::vector<std::uint8_t> widths_;  // for each byte of text: the size in the file of the character that it starts, or 0
    std::size_t dropped_ = 0;           // entries at the front of widths_
    bool has_invalid_ = false;
    bool has_reported_invalid_ = false;
};

}  // namespace mqb::formats
