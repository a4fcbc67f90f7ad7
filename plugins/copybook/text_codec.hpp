// Converts between UTF-8 and the code page of a record, with lookup tables for ASCII.
#pragma once

#include "code_page/code_page.hpp"

#include <array>

namespace mqb::copybook {

// Threads: one at a time.
class text_codec {
public:
    // Throws sdk::bad_config.
    explicit text_codec(const std::string& encoding);

    // National text is UTF-16BE. The result is valid until the next call. Both throw sdk::rejected.
    std::string_view decode(std::string_view bytes, bool is_national);
    std::string_view encode(std::string_view text, bool is_national);

    // For the characters of numbers, which have the same bytes in every EBCDIC page. Any other byte gives one that no number has.
    char symbol_of(char byte) const noexcept { return symbols_[static_cast<unsigned char>(byte)]; }
    char byte_of(char symbol) const noexcept { return symbol_bytes_[static_cast<unsigned char>(symbol)]; }
    bool is_utf8() const noexcept;
    bool is_ebcdic() const noexcept { return is_ebcdic_; }

private:
    using byte_table = std::array<char, 256>;  // 0 for a byte that has no entry
    void fill_tables(int ccsid, byte_table& to_ascii, byte_table& from_ascii);
    bool translate(std::string_view input, const byte_table& table);
    std::string_view convert(std::string_view input, int from, int to);

    code_pages::converter converter_;
    int ccsid_ = 0;
    bool is_ebcdic_ = false;
    byte_table to_ascii_{};
    byte_table from_ascii_{};
    byte_table symbols_{};
    byte_table symbol_bytes_{};
    std::string translated_;
};

}  // namespace mqb::copybook
