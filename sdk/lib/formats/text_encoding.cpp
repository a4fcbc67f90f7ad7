#include "text_encoding.hpp"

#include <mqb/base/encoding_converter.hpp>

namespace mqb::formats {

bool text_encoding::is_utf8() const { return base::comparable_encoding_name(name) == "utf8"; }

std::size_t text_encoding::unit_size() const {
    const std::string comparable = base::comparable_encoding_name(name);
    if (comparable.starts_with("utf16")) return 2;
    return comparable.starts_with("utf32") ? 4 : 1;
}

std::string text_encoding::why_invalid() const {
    if (!is_stated()) return "the text is not valid UTF-8; set `encoding` to the one that it has, such as windows-1252";
    const std::string problem = "the text is not valid " + name;
    return problem + (is_marked ? ", which its byte order mark declares in place of `encoding`" : "; check `encoding`");
}

}  // namespace mqb::formats
