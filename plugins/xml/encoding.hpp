// Converts documents between their character encoding and UTF-8. Errors are thrown as sdk::rejected.
#pragma once

#include "code_page/code_page.hpp"

#include <mqb/sdk/status.hpp>
#include <mqb/sdk/utf8.hpp>

namespace mqb::xml {

namespace ccsid {
inline constexpr int utf16_with_mark = 1200;
inline constexpr int utf16_big_endian = 1201;
inline constexpr int utf16_little_endian = 1202;
inline constexpr int utf8 = 1208;
}  // namespace ccsid

// False for UTF-16 and EBCDIC.
bool has_ascii_markup(int page);

// Threads: one at a time.
class transcoder {
public:
    // Throws sdk::bad_config if the charset is not known.
    explicit transcoder(const std::optional<std::string>& charset);

    // Uses the byte order mark, else the configured charset, else the declaration. The result is valid until the next call.
    std::string_view to_utf8(std::string_view document);
    // Converts to the configured charset.
    void from_utf8(std::string& document);
    bool writes_utf8() const noexcept;

    // The steps of to_utf8, for a document that is read in parts. `read_code_page` removes the byte order mark from its start.
    int read_code_page(std::string_view& start);
    void refuse_mislabelled(std::string_view text) const;
    std::string_view part_to_utf8(std::string_view part, int page);

private:
    int unmarked_code_page(std::string_view document);
    sdk::failure declaration_error(std::string_view problem) const;

    std::optional<int> configured_ccsid_;
    std::string declared_charset_;  // the last one, whose lookup is kept
    std::optional<int> declared_ccsid_;
    code_pages::converter tables_;
};

}  // namespace mqb::xml
