// code_page: converts text from one CCSID to another. Unlike MQGMO_CONVERT, it never substitutes a character.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace mqb::code_pages {

// The name of a code page in an XML declaration.
std::string charset_of(int ccsid);
// The code page of such a name, in any case: "windows-1252", "IBM037", "ebcdic-cp-us", "Shift_JIS".
std::optional<int> ccsid_of_charset(std::string_view name);

bool is_known_ccsid(int ccsid);
bool is_ebcdic_ccsid(int ccsid);

// EBCDIC has two line ends, NL (0x15) and LF (0x25). LF is always read as a line feed, and U+0085 is always written as NL.
enum class ebcdic_newline {
    next_line,  // NL is read as U+0085, and a line feed is written as LF
    line_feed,  // NL is read as a line feed, and a line feed is written as IBM's Java classes do: as NL in most pages
};

struct conversion {
    int from = 0;
    int to = 0;
    // The order of UTF-16, unless a byte order mark or the CCSID gives one. No mark is added to the result.
    bool is_little_endian = true;
    // Has no effect between two EBCDIC pages.
    ebcdic_newline newline = ebcdic_newline::next_line;
    // The byte order mark of UTF-16 stays in the text, as U+FEFF.
    bool keeps_byte_order_mark = false;
    // Also refuses a character that IBM maps one way, such as the yen sign to the backslash of Shift_JIS.
    bool requires_round_trip = false;
};

// Threads: one.
class converter {
public:
    converter();
    converter(converter&&) noexcept;
    converter& operator=(converter&&) noexcept;
    ~converter();

    // The result is valid until the next call. Without one, error() has the cause.
    std::optional<std::string_view> convert(std::string_view text, const conversion& request);
    std::optional<std::string_view> convert(std::string_view text, int from, int to, bool is_little_endian = true) {
        return convert(text, conversion{from, to, is_little_endian});
    }

    // For example "code page 500 has no character U+20AC" or "byte 0xFF at offset 3 is not valid in code page 1208".
    const std::string& error() const noexcept { return error_; }
    // Whether the other value of `newline` would have changed the last result.
    bool depended_on_newline() const noexcept { return depended_on_newline_; }
    // Whether the last text was UTF-16 with a byte order mark.
    bool had_byte_order_mark() const noexcept { return had_byte_order_mark_; }

private:
    struct state;
    void transcode(std::string_view text, const conversion& request);

    std::unique_ptr<state> state_;  // created by the first conversion
    std::string error_;
    bool depended_on_newline_ = false;
    bool had_byte_order_mark_ = false;
};

}  // namespace mqb::code_pages
