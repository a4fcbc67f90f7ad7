// xml_text: any bytes as text of XML 1.0, in an element or an attribute.
#pragma once

#include "core/text/readable.hpp"

namespace mqb::host {

[[nodiscard]] inline std::string xml_text(std::string_view text) {
    std::string out;
    for (const char c : core::readable(text))
        out += c == '&' ? "&amp;" : c == '<' ? "&lt;" : c == '>' ? "&gt;" : c == '"' ? "&quot;" : std::string(1, c);
    for (const char* no_character : {"\xef\xbf\xbe", "\xef\xbf\xbf"})
        for (std::size_t at = 0; (at = out.find(no_character, at)) != out.npos;) out[at + 2] = '\xbd';
    return out;
}

}  // namespace mqb::host
