// Converts documents between their character encoding and UTF-8. Errors are thrown as sdk::rejected.
#pragma once

#include "code_page/code_page.hpp"

namespace mqb::xml {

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

private:
    int detect(std::string_view document);

    std::optional<int> configured_ccsid_;
    std::string declared_charset_;  // the last one, whose lookup is kept
    std::optional<int> declared_ccsid_;
    code_pages::converter tables_;
};

}  // namespace mqb::xml
